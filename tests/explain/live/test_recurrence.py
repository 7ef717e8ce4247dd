"""Tests that a prevention is offered only if the same fault does less harm after its commands have been typed."""

from __future__ import annotations

import pytest

from hasim import Session
from hasim.explain.remedies import Remedy
from tests.explain.live.test_remedy_trials import play, type_remedy

pytestmark = pytest.mark.slow

DUMMY = "ocf:pacemaker:Dummy op monitor interval=10s"
A, B = f"primitive a {DUMMY}", f"primitive b {DUMMY}"
ORDER = "order o Mandatory: a b"
FRAGILE = "meta migration-threshold=1"


def build(*lines: str, dialect: str = "2.1") -> Session:
    common = ["property stonith-enabled=false", "rsc_defaults resource-stickiness=100"]
    return Session("two-servers", configure="\n".join([*common, *lines]), dialect=dialect)


def kill(session: Session, name: str) -> None:
    session.kill(name, session.running()[name][0])


def list_preventions(session: Session, name: str) -> list[Remedy]:
    return [remedy for remedy in session.remedies(name) if remedy.is_prevention]


def count_stops(session: Session, name: str) -> int:
    operations = (record for record in session.records() if getattr(record, "operation", "") == "stop")
    return sum(record.resource.partition(":")[0] == name for record in operations)


@pytest.mark.exhaustive(sample=4)
@pytest.mark.parametrize("dialect", ["2.1", "1.1", "3.0"])
@pytest.mark.parametrize("tools", ["crm", "pcs"])
@pytest.mark.parametrize(
    ("key", "lines"),
    [
        ("optional", [A, B, ORDER]),
        ("interleave", [A, B, "clone as a", "clone bs b", "order o Mandatory: as bs"]),
        ("on-fail", [f"{A} on-fail=standby", B, "group g b a"]),
        ("critical", [f"{A} {FRAGILE}", B, "colocation c inf: a b"]),
        ("critical", [f"{A} {FRAGILE}", B, "group g b a"]),
    ],
)
def test_prevention_spares_the_bystander(key: str, lines: list[str], tools: str, dialect: str) -> None:
    healthy = build(*lines, dialect=dialect)
    session = healthy.fork()
    kill(session, "a")
    preventions = list_preventions(session, "b")
    if (key, dialect) == ("critical", "1.1"):
        assert preventions == []
        return
    (prevention,) = preventions
    assert prevention.changes[0].key == f"prevent.{key}"
    assert "Trade-off" in str(session.why("b")).partition("To prevent a repeat:")[2]
    assert type_remedy(session, prevention, tools).running() == session.running()
    protected = type_remedy(healthy, prevention, tools)
    kill(protected, "a")
    assert count_stops(protected, "b") < count_stops(session, "b")


@pytest.mark.parametrize("is_repaired", [True, False])
def test_failure_timeout_is_offered_only_if_a_retry_would_work(is_repaired: bool) -> None:
    session = build("primitive app systemd:httpd op monitor interval=30s", "location pin app -inf: node2")
    play(session, ["echo Junk > /etc/httpd/conf.d/junk.conf"])
    session.kill("app")
    if is_repaired:
        play(session, ["rm /etc/httpd/conf.d/junk.conf"])
    preventions = list_preventions(session, "app")
    assert len(preventions) == is_repaired
    for prevention in preventions:
        assert session.remedies("app")[-1] == prevention
        fixed = type_remedy(session, prevention, "pcs")
        fixed.wait(660)
        assert fixed.running()["app"]


@pytest.mark.parametrize("tools", ["crm", "pcs"])
def test_node_that_stays_out_after_a_reboot_is_enabled(tools: str) -> None:
    session = play(build(A), ["pcs cluster disable --all", "reboot"])
    session.wait(120)
    assert "not enabled on node1" in session.why("node1").summary
    for remedy in session.remedies("node1"):
        session = type_remedy(session, remedy, tools)
    play(session, ["reboot"]).wait(120)
    assert session.get_node_state("node1") == "online"


@pytest.mark.parametrize(
    "lines",
    [
        ["primitive a ocf:pacemaker:Stateful op monitor interval=10s", "clone as a meta promotable=true"],
        [A, "primitive fs Filesystem params device=tmpfs directory=/srv fstype=tmpfs", "group as fs a"],
        [
            A,
            "primitive fs Filesystem params device=tmpfs directory=/srv fstype=tmpfs",
            "group as a",
            "order p Mandatory: fs as",
        ],
    ],
)
def test_ordering_after_storage_stays_mandatory(lines: list[str]) -> None:
    session = build(*lines, B, "order o Mandatory: as b")
    assert session.running()["b"]
    session.stop("as")
    assert not session.running()["b"]
    assert list_preventions(session, "b") == []


def test_address_keeps_following_its_server() -> None:
    session = Session("tutorial")
    for _ in range(3):
        session.kill("httpd")
    assert list_preventions(session, "vip") == []


def test_fix_of_a_warning_is_dropped_if_it_would_have_changed_nothing() -> None:
    address = "primitive a IPaddr2 params ip=192.168.0.210 cidr_netmask=24 op monitor interval=10s"
    session = build(address, B, ORDER, "location near b 10: node1", "location home a 10: node1")
    session.kill("b")
    explanation = session.why("b")
    assert "No colocation" in str(explanation)
    assert not any("colocation" in str(remedy) for remedy in explanation.remedies)
