"""Tests that an offer has the effects that it lists and leaves no trap, whether it is typed or pasted."""

import random

import pytest

from hasim import Cluster, Session
from hasim.core.roles import Role
from hasim.explain.remedies import Remedy
from hasim.explain.runtime_facts import unpack_now

State = set[tuple[str, str, bool]]
"""Each primitive with each of its nodes, and a second time, with True, if it is promoted there."""


def create_cluster(rng: random.Random) -> Session:
    """Return a cluster with the group web, whose last member is httpd."""
    kind = rng.choice(["tutorial", "group", "primary"])
    if kind == "tutorial":
        return Session("tutorial")
    cluster = Cluster(rng.choice([2, 3]), stickiness=rng.choice([0, 100, "INFINITY"]))
    cluster.add_resource("vip", preferred_node=rng.choice([None, "node2"]))
    cluster.add_resource("httpd", migration_threshold=rng.choice([1, 2]), start_time=rng.choice([0, 5]))
    cluster.add_group("web", ["vip", "httpd"])
    if kind == "primary":
        cluster.add_resource("db")
        cluster.add_clone("dbs", "db", promotable=True)
        run(cluster, ["crm configure colocation with-primary inf: web dbs:Promoted"])
    return cluster


def disturb(session: Session, rng: random.Random) -> None:
    node = rng.choice(session.nodes)
    name = rng.choice(["web", *session.running().keys() & {"db"}, "vip", "httpd"])
    lines = [
        f"crm node standby {node}",
        f"crm resource ban web {node}",
        f"crm resource move web {node}",
        f"crm resource stop {name}",
        f"pcs resource disable {name}",
        f"crm resource unmanage {name}",
        f"ssh {node} systemctl stop pacemaker",
    ]
    if rng.random() < 0.7:
        session.run(find_admin_node(session), rng.choice(lines))
        session.settle()
        return
    for _ in range(rng.choice([1, 3, 6])):
        if session.running().get("httpd"):
            session.kill("httpd")


def find_admin_node(session: Session) -> str:
    return next(node for node in session.nodes if session.view(node))


def run(session: Session, lines: list[str]) -> None:
    for line in lines:
        assert session.run("node1", line).exit == 0, line
        session.settle()


def apply_offer(session: Session, offer: Remedy, tools: str, *, is_pasted: bool) -> Session:
    copy = session.fork()
    for change in offer.changes:
        line = change.get_command(tools)
        assert copy.run(change.node or find_admin_node(session), line).exit == 0, line
        if not is_pasted:
            copy.settle()
    copy.settle()
    return copy


def read_state(session: Session) -> State:
    state = {(name, node, False) for name, nodes in session.running().items() for node in nodes}
    for leaf in unpack_now(session.cib(), session.world).leaves():
        if leaf.role is Role.PROMOTED:
            state |= {(leaf.configured_id, node.name, True) for node in leaf.active_on}
    return state


@pytest.mark.slow
@pytest.mark.exhaustive(sample=6)
@pytest.mark.parametrize("seed", range(60))
def test_side_effects_are_the_difference_between_the_states(seed: int) -> None:
    rng = random.Random(seed)
    session = create_cluster(rng)
    for _ in range(rng.choice([1, 2])):
        disturb(session, rng)
    before = read_state(session)
    resource = rng.choice(["vip", "httpd"])
    offers = [*session.remedies(resource), *(each for n in session.nodes for each in session.remedies(resource, n))]
    for offer in offers:
        if len(offer.commands) < len(offer.changes):
            continue
        moves = [effect for effect in offer.effects if effect.before != effect.after]
        listed = {(e.resource, node, e.is_role_change) for e in moves for node in (e.before, e.after) if node}
        typed = read_state(apply_offer(session, offer, "crm", is_pasted=False))
        own = {(resource, node, False) for node in session.nodes}
        assert listed - own == (before ^ typed) - own, offer.commands
        for tools in ("crm", "pcs"):
            assert read_state(apply_offer(session, offer, tools, is_pasted=True)) == typed, (tools, offer.commands)


def create_group(node_count: int = 2) -> Cluster:
    cluster = Cluster(node_count)
    cluster.add_resource("vip")
    cluster.add_resource("httpd", migration_threshold=1)
    cluster.add_group("web", ["vip", "httpd"])
    return cluster


def test_moving_an_address_lists_the_switchover() -> None:
    cluster = Cluster(2)
    cluster.add_resource("db")
    cluster.add_clone("dbs", "db", promotable=True)
    cluster.add_resource("vip")
    run(cluster, ["crm configure colocation with-primary inf: vip dbs:Promoted"])
    (primary,) = cluster.running()["vip"]
    (other,) = set(cluster.nodes) - {primary}
    (effect,) = cluster.remedies("vip", other)[0].effects
    assert effect.describe() == f"db is demoted on {primary} and promoted on {other}"


@pytest.mark.parametrize("seconds", [90, 102, 108, 114])
def test_move_after_a_failure_timeout_is_no_side_effect(seconds: int) -> None:
    cluster = Cluster(2)
    cluster.add_resource("other", preferred_node="node1", migration_threshold=1, failure_timeout=120)
    cluster.add_resource("web", start_time=20)
    run(cluster, ["crm resource stop web"])
    cluster.kill("other")
    cluster.wait(seconds)
    assert cluster.running()["other"] == ["node2"]
    (offer,) = cluster.remedies("web")
    assert offer.effects == ()


def test_command_waits_only_if_pasting_would_change_the_result() -> None:
    session = Session("tutorial")
    assert session.remedies("httpd", "node2")[0].commands[0] == "crm --wait resource move web node2 force"
    session.standby("node2")
    assert session.remedies("httpd", "node2")[0].commands[0] == "crm node online node2 && crm_resource --wait"


@pytest.mark.parametrize("tools", ["crm", "pcs"])
@pytest.mark.parametrize("disabled", [["httpd"], ["web"], ["httpd", "web"]], ids="+".join)
def test_group_can_be_stopped_after_the_offer_to_enable(disabled: list[str], tools: str) -> None:
    cluster = create_group()
    run(cluster, [f"pcs resource disable {name}" for name in disabled])
    offer = cluster.remedies("httpd")[0]
    assert offer.pcs == tuple(f"pcs resource enable {name}" for name in disabled)
    enabled = apply_offer(cluster, offer, tools, is_pasted=True)
    assert enabled.running()["httpd"]
    run(enabled, ["pcs resource disable web"])
    assert enabled.running() == {"vip": [], "httpd": []}


def test_offer_to_enable_overrides_a_default_that_disables() -> None:
    cluster = create_group()
    run(cluster, ["crm resource stop web", "crm configure rsc_defaults target-role=Stopped"])
    assert cluster.remedies("vip")[0].pcs == ("pcs resource meta web target-role=Started",)


@pytest.mark.parametrize(("node_count", "kills"), [(2, 2), (3, 2), (3, 3)])
def test_first_offer_cleans_up_every_node_at_its_threshold(node_count: int, kills: int) -> None:
    cluster = create_group(node_count)
    for _ in range(kills):
        cluster.kill("httpd")
    assert cluster.remedies("httpd")[0].commands == ("crm resource cleanup httpd",)


def test_cleanup_leaves_out_a_node_that_is_still_broken() -> None:
    cluster = create_group(3)
    cluster.fault("crash-loop", node="node1", resource="httpd")
    cluster.wait(30)
    cluster.kill("httpd")
    cluster.kill("httpd")
    assert [change.fields["node"] for change in cluster.remedies("httpd")[0].changes] == ["node2", "node3"]


@pytest.mark.parametrize("subject", ["vip", "web"])
def test_why_names_the_setting_that_keeps_a_member_of_a_disabled_group_running(subject: str) -> None:
    cluster = create_group()
    run(cluster, ["crm resource start vip"])
    assert "overrides" not in str(cluster.why(subject))
    run(cluster, ["pcs resource disable web"])
    expected = "vip has its own target-role=Started, which overrides target-role=Stopped on web."
    assert expected in cluster.why(subject).summary


def test_any_other_override_is_a_detail() -> None:
    cluster = create_group()
    run(cluster, ["pcs resource meta web migration-threshold=5"])
    expected = "httpd has its own migration-threshold=1, which overrides migration-threshold=5 on web."
    assert expected in cluster.why("httpd").details


@pytest.mark.parametrize(
    ("threshold", "reason"),
    [("INFINITY", "(fail count 4), because no migration-threshold"), (9, "now 4, reaches migration-threshold (9)")],
)
def test_crash_loop_is_undetected_only_before_its_first_failure(threshold: int | str, reason: str) -> None:
    cluster = Cluster(2)
    cluster.add_resource("web", migration_threshold=threshold)
    cluster.fault("crash-loop", node="node1", resource="web")
    assert cluster.why("web").situation == "undetected"
    cluster.wait(43)
    assert reason in cluster.why("web").summary
    assert "not detected" not in str(cluster.why("web"))


def test_resource_that_leaves_a_blocked_instance_blames_the_failure() -> None:
    cluster = Cluster(3)
    cluster.add_resource("nfsd", on_fail="block")
    cluster.add_clone("nfsd-all", "nfsd")
    cluster.add_resource("vip")
    cluster.add_colocation("vip", "nfsd-all")
    cluster.kill("nfsd", cluster.running()["vip"][0])
    assert "on-fail=block" in cluster.why("vip").summary
    assert "clone-max" not in str(cluster.why("vip"))
