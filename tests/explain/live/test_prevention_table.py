"""Tests that a prevention is offered only if the same fault does less harm after its commands have been typed."""

import pytest

from hasim import Session
from hasim.explain.remedies import Remedy
from tests.explain.live.test_remedy_trials import play, type_remedy

pytestmark = pytest.mark.slow

DUMMY = "ocf:pacemaker:Dummy op monitor interval=10s"
A, B = f"primitive a {DUMMY}", f"primitive b {DUMMY}"
ORDER = "order o Mandatory: a b"
FRAGILE = "meta migration-threshold=1"
DB = "primitive db ocf:pacemaker:Stateful op monitor interval=10s role=Promoted op monitor interval=11s role=Unpromoted"
PROMOTABLE = "clone dbs db meta promotable=true"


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
        ("interleave", [A, B, "clone as a", "clone bs b", "order o Mandatory: as bs"]),
        ("on-fail", [f"{A} on-fail=standby", B, "group g b a"]),
    ],
)
def test_prevention_spares_the_bystander(key: str, lines: list[str], tools: str, dialect: str) -> None:
    healthy = build(*lines, dialect=dialect)
    session = healthy.fork()
    kill(session, "a")
    (prevention,) = list_preventions(session, "b")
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
    ("lines", "constraint"),
    [
        ([A, B, "order a-first Mandatory: a b"], "a-first"),
        ([A, B, "order a-first Mandatory: a b", "colocation together inf: b a"], "a-first"),
        ([f"{A} {FRAGILE}", B, "order a-first Mandatory: a b", "location pin a -inf: node2"], "a-first"),
        ([f"{A} {FRAGILE}", B, "colocation together inf: a b"], "together"),
    ],
)
def test_constraint_that_passed_a_failure_on_is_named_but_not_weakened(lines: list[str], constraint: str) -> None:
    session = build(*lines)
    kill(session, "a")
    explanation = session.why("b")
    assert "a was killed" in explanation.summary
    assert constraint in " ".join([explanation.summary, *explanation.evidence])
    assert {remedy.changes[0].key for remedy in list_preventions(session, "b")} <= {"prevent.failure-timeout"}


@pytest.mark.parametrize(("meta", "threshold"), [("", 3), ("meta migration-threshold=2", 2)])
def test_restart_on_failure_keeps_the_failover(meta: str, threshold: int) -> None:
    healthy = build(f"{A} on-fail=standby {meta}", B, "group g b a")
    session = healthy.fork()
    kill(session, "a")
    (prevention,) = list_preventions(session, "b")
    assert f"migration-threshold={threshold}" in str(prevention)
    protected = type_remedy(healthy, prevention, "crm")
    protected.fault("crash-loop", node="node1", resource="a")
    protected.wait(120)
    assert protected.running()["a"] == ["node2"]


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


def test_killed_corosync_names_the_restarts_and_is_prevented_by_fencing() -> None:
    session = play(build(A, B, "group g a b"), ["killall -9 corosync"])
    session.wait(60)
    repair, prevention = session.remedies("a")
    assert {"a restarts on node2", "b restarts on node2"} <= {effect.describe() for effect in repair.effects}
    assert "a が node2 で再起動" in str(session.why("a", lang="ja"))
    assert prevention.is_prevention
    assert prevention.changes[0].key == "prevent.fencing"


def test_remedy_that_moves_the_resource_itself_says_so() -> None:
    session = build(f"{A} {FRAGILE}", "location home a 500: node1")
    session.kill("a")
    cleanup = next(remedy for remedy in session.remedies("a") if remedy.changes[0].key == "cleanup")
    assert [effect.describe() for effect in cleanup.effects] == ["a moves from node2 to node1"]


def test_unit_that_starts_at_boot_is_disabled() -> None:
    session = build("primitive web systemd:httpd op monitor interval=10s", "location home web 10: node1")
    play(session, ["@all systemctl enable httpd pacemaker corosync", "@node2 reboot"]).wait(120)
    (prevention,) = list_preventions(session, "web")
    assert "自動起動を無効" in prevention.describe("ja")
    fixed = type_remedy(session, prevention, "pcs")
    play(fixed, ["@node2 reboot"]).wait(120)
    assert count_stops(fixed, "web") == count_stops(session, "web") > 0


STATEFUL = "primitive a ocf:pacemaker:Stateful op monitor interval=10s role=Promoted op monitor interval=11s"


@pytest.mark.parametrize(
    ("lines", "fault"),
    [
        ([A, "location home a 500: node1"], ["crm node standby node1", "crm node online node1"]),
        (
            [
                STATEFUL,
                "clone as a meta promotable=true",
                "location home as role=Promoted 500: node1",
                B,
                "colocation c inf: b as:Promoted",
            ],
            ["systemctl stop pacemaker", "systemctl start pacemaker"],
        ),
    ],
)
def test_stickiness_prevents_failback(lines: list[str], fault: list[str]) -> None:
    session = play(Session("two-servers", configure="\n".join(["property stonith-enabled=false", *lines])), fault)
    (prevention,) = list_preventions(session, "a")
    assert "resource-stickiness=1000" in prevention.describe("ja")
    assert "Trade-off: after a failover" in str(session.why("a"))
    fixed = play(type_remedy(session, prevention, "crm"), fault)
    assert "node2" in fixed.run("node1", "crm_resource --locate --resource a").stdout
    assert "node1 Promoted" not in fixed.run("node1", "crm_resource --locate --resource a").stdout


@pytest.mark.parametrize(
    ("score", "steps"),
    [
        ("inf", ["crm node standby node1", "crm node online node1"]),
        ("10", ["crm configure location new a 500: node2"]),
    ],
)
def test_stickiness_is_not_offered_against_a_mandatory_or_requested_move(score: str, steps: list[str]) -> None:
    session = play(build(A, f"location home a {score}: node1"), steps)
    assert list_preventions(session, "a") == []


def test_preference_of_a_dependent_is_not_quoted_as_a_label() -> None:
    session = build(A, f"{B} {FRAGILE}", f"primitive c {DUMMY}", "group g c b", "colocation apart -5000: g a")
    session.kill("b")
    assert "the preference of the dependent resource b" in session.why("a").summary.lower()
    assert "「" not in session.why("a", lang="ja").summary


@pytest.mark.parametrize(("name", "is_duplicated"), [("db", True), ("a", True), ("b", False)])
def test_fencing_is_offered_after_a_split_brain_has_healed(name: str, is_duplicated: bool) -> None:
    session = build(DB, PROMOTABLE, A, B, "clone bs b")
    session.fault("unplug", node="node2")
    session.wait(40)
    session.fault("plug", node="node2")
    session.wait(60)
    keys = [remedy.changes[0].key for remedy in list_preventions(session, name)]
    assert keys == ["prevent.fencing"] * is_duplicated


def test_clone_that_failed_everywhere_gets_all_instances_back() -> None:
    session = build(f"{DB} {FRAGILE}", PROMOTABLE)
    kill(session, "db")
    kill(session, "db")
    assert session.running()["db"] == []
    assert type_remedy(session, session.remedies("db")[0], "crm").running()["db"] == ["node1", "node2"]
    (prevention,) = list_preventions(session, "db")
    assert "failure-timeout" in prevention.commands[0]


def test_cleanup_is_not_offered_while_the_restart_only_waits() -> None:
    delays = "params startdelay=180 stopdelay=0 mondelay=0 op start timeout=300s"
    session = build(A, f"primitive slow ocf:heartbeat:Delay {delays} meta target-role=Stopped")
    session.run("node1", "crm resource start slow")
    session.wait(5)
    session.kill("a", settle=False)
    session.wait(60)
    assert session.running()["a"] == []
    assert session.remedies("a") == []


def build_with_fencing(*lines: str) -> Session:
    devices = [
        f"primitive fence{number} stonith:fence_ipmilan params ip=192.168.0.10{number} username=admin password=secret"
        f" pcmk_host_list=node{number}"
        for number in (1, 2)
    ]
    return Session("two-servers", configure="\n".join([*devices, *lines]))


def test_running_instance_waits_for_its_promotion_rather_than_its_start() -> None:
    session = build_with_fencing(DB, PROMOTABLE, "location home dbs role=Promoted 100: node2")
    session.fault("host-down", host="192.168.0.102")
    session.power("node2", on=False)
    session.wait(120)
    assert "db cannot be promoted on node1 yet" in str(session.why("db"))


def test_move_mentions_the_fencing_that_its_failed_stop_caused() -> None:
    delays = "params startdelay=0 stopdelay=15 mondelay=0 op stop timeout=10s"
    session = build_with_fencing(f"primitive app ocf:heartbeat:Delay {delays}")
    (node,) = session.running()["app"]
    session.standby(node)
    session.wait(90)
    assert str(session.why("app")).count(f"{node} was fenced at") == 1
