"""Tests for English and Japanese descriptions of event records."""

from pathlib import Path

import pytest

from hasim import Session
from hasim.simulator.engine import EventRecord
from hasim.simulator.stack.status.event_text import describe_kind, describe_record, list_kinds, translate_record
from tests.support import DATA
from tests.support.clusters import after, commit, fault, servers
from tests.support.untranslated_text import find_english

KILL = "kill -9 $(cat /etc/httpd/run/httpd.pid)"
SESSIONS = sorted((DATA / "recorded-sessions").glob("*.session.jsonl"))
FENCED = """\
property no-quorum-policy=ignore stonith-enabled=true stonith-timeout=20s
primitive d ocf:pacemaker:Dummy op monitor interval=10s
location l d 100: node2
primitive sw stonith:fence_apc params ip=192.168.0.250 pcmk_host_map="node1:1;node2:2" op monitor interval=60s
"""


def create_eventful_session() -> Session:
    """Return a session with nearly every kind of event that two nodes can produce without fencing."""
    session = Session("tutorial")
    for _ in range(3):
        session.run("node1", KILL)
        session.settle()
    session.run("node1", "crm resource cleanup web")
    session.kill("vip")
    for kind in ("power-off", "power-on"):
        session.fault(kind, node="node2")
        session.settle()
    session.fault("cut", between=["node1", "node2"])
    session.settle()
    session.fault("heal", between=["node1", "node2"])
    session.settle()
    session.fault("host-down", host="192.168.0.1")
    session.settle()
    session.run("node1", "kill -9 $(pidof corosync)")
    session.settle()
    return session


def assert_translated(records: list[EventRecord]) -> None:
    for record in records:
        assert translate_record(record, "en") == record.text == describe_record(record)
        if record.kind != "transition":  # Output of crm_simulate is not translated.
            output = describe_record(record, "ja")
            assert find_english(output, str(record.details.get("reason") or "_")) == [], output
            assert not output.isascii(), output


def test_every_record_kind_has_label() -> None:
    assert len(list_kinds()) == 29
    assert all(describe_kind(kind, "ja") and describe_kind(kind) == kind for kind in list_kinds())


@pytest.mark.slow
def test_failure_and_recovery_events_are_translated() -> None:
    session = create_eventful_session()
    assert_translated(session.records())
    assert len({record.kind for record in session.records()}) > 14


@pytest.mark.slow
def test_fencing_events_are_translated() -> None:
    world = after(servers(), commit(FENCED), fault("power-off", node="node2"))
    broken = after(world, fault("host-down", host="192.168.0.250"), fault("power-off", node="node1"))
    assert {"fencing", "fenced"} <= {record.kind for record in world.records}
    assert "fence-failed" in {record.kind for record in broken.records}
    assert_translated([*world.records, *broken.records])


@pytest.mark.slow
@pytest.mark.exhaustive(sample=6)
@pytest.mark.parametrize("path", SESSIONS, ids=lambda path: path.stem)
def test_recorded_session_events_are_translated(path: Path) -> None:
    assert_translated(Session.loads(path.read_text(encoding="utf-8")).records())


def test_events_table_uses_session_language() -> None:
    session = Session("tutorial", lang="ja")
    session.fault("power-off", node="node2")
    assert list(session.events()["text"])[:1] == ["node2 の電源断"]
