"""What a real cluster decided, read from the inputs that its scheduler kept."""

from __future__ import annotations

import re
from collections.abc import Callable
from pathlib import Path

import pytest

from hasim.importers.pe_inputs import Incident, incident, is_input
from hasim.session import Session
from hasim.views.animation.incident import chapters
from tests.support.pe_inputs import inputs

ROW = re.compile(r"\s*(\* )?(Start|Stop|Move|Migrate|Recover|Restart|Reload|Promote|Re-promote|Demote|Fence)\b.*\(")


@pytest.fixture(scope="module")
def failover() -> Incident:
    """The web server dies three times on node1, as its DC has recorded it."""
    session = Session("tutorial")
    for _ in range(3):
        session.run("node1", "pkill -9 httpd")
        session.settle()
    return incident(reversed(inputs(session)))


@pytest.mark.conformance
@pytest.mark.unpublished
def test_each_decision_is_the_recorded_one(shared: Callable[..., Path]) -> None:
    root = shared("real-cluster")
    paths = [path for path in sorted(root.rglob("*")) if is_input(path.name)]
    found = incident((str(path), path.read_bytes) for path in paths)
    assert () == found.left_out
    assert len({path.read_bytes() for path in paths}) == len(found.decisions) > 50
    for each in found.decisions:
        recorded = Path(each.file).with_suffix(".simulate.txt").read_text(encoding="utf-8").splitlines()
        assert tuple(" ".join(line.split()) for line in recorded if ROW.match(line)) == each.forecast.actions


def test_decisions_are_in_their_order_and_counted_once(failover: Incident) -> None:
    times = [each.now for each in failover.decisions]
    assert times == sorted(times)
    one = failover.decisions[0]
    again = incident([("a/pe-input-1.xml", one.cib.text().encode), ("b/pe-input-1.xml", one.cib.text().encode)])
    assert 1 == len(again.decisions)


def test_what_cannot_be_used_is_left_out_with_its_reason() -> None:
    def gone() -> bytes:
        raise FileNotFoundError(2, "No such file or directory")

    found = incident([("pe-input-1.bz2", lambda: b"hello"), ("pe-input-2.bz2", gone)])
    assert () == found.decisions
    (_, first), second = found.left_out
    assert "CIB" in first
    assert ("pe-input-2.bz2", "No such file or directory") == second


@pytest.mark.parametrize("lang", ["en", "ja"])
def test_the_film_tells_the_failures_and_the_move_with_its_cause(failover: Incident, lang: str) -> None:
    told = list(chapters(failover, lang))
    assert len(failover.decisions) == len(told)
    moved = [each for each in told if any("Move" in action for action in each.decided.forecast.actions)]
    assert 1 == len(moved)
    before, after = moved[0].frames
    where = [
        {instance.resource.id: instance.node.name for instance in frame.view.instances} for frame in (before, after)
    ]
    assert ("node1", "node2") == (where[0]["vip"], where[1]["vip"])
    assert {"httpd", "3"} <= set(re.findall(r"[a-z]+|\d", before.text))
    assert "migration-threshold 3" in after.text


def test_what_somebody_changed_between_two_decisions_is_told() -> None:
    session = Session("tutorial")
    for line in ("pkill -9 httpd", "crm node standby node1"):
        session.run("node1", line)
        session.settle()
    told = [frame.text for each in chapters(incident(inputs(session)), "en") for frame in each.frames]
    assert "node1 went on standby." in told
