"""Tests for the way to a given node: remove what is in the way there, move, wait, and clear."""

import warnings

import pytest
from hypothesis import given
from hypothesis import strategies as st

from hasim import Cluster, Session
from hasim.core.cib import Cib
from hasim.explain.advice.propose_route import RouteProposer
from hasim.explain.remedies import Remedy
from hasim.explain.runtime_facts import NO_FACTS
from hasim.explain.scheduling.what_if import WhatIfScheduler
from tests.support.cib_strategies import make_settings
from tests.support.scheduler_inputs import NOW, cib, collective, primitive


def list_keys(remedy: Remedy) -> list[str]:
    return [change.key for change in remedy.changes]


def predict_route(document: Cib, resource: str, node: str) -> list[str]:
    """Return the kinds of the steps of the first route that works according to the scheduler."""
    proposer = RouteProposer(WhatIfScheduler(document, NOW), resource, node, NO_FACTS, "en")
    return next((list_keys(route) for route in proposer.propose_routes() if proposer.is_predicted(route)), [])


def paste(session: Session, remedy: Remedy, tools: str) -> Session:
    """Return a copy in which the commands have run without a pause between them."""
    copy = session.fork()
    result = copy.run(copy.nodes[-1], " && ".join(remedy.pcs if tools == "pcs" else remedy.commands))
    assert result.exit == 0, result
    copy.settle()
    return copy


def list_constraints(session: Session) -> list[str]:
    return [constraint.id for constraint in session.cib().constraints.children]


def request_move(session: Session, resource: str, node: str) -> None:
    with warnings.catch_warnings():
        warnings.simplefilter("ignore")
        session.move(resource, node)


@pytest.mark.parametrize("dialect", ["2.1", *(pytest.param(each, marks=pytest.mark.slow) for each in ("1.1", "3.0"))])
@pytest.mark.parametrize("tools", ["crm", "pcs"])
def test_failback_leaves_no_constraint_and_can_fail_over(tools: str, dialect: str) -> None:
    session = Session("tutorial", dialect=dialect)
    for _ in range(3):
        session.kill("httpd")
    request_move(session, "web", "node1")
    remedy = session.remedies("httpd")[0]
    assert list_keys(remedy) == ["cleanup", "move-force", "clear"]
    done = paste(session, remedy, tools)
    assert done.running()["httpd"] == ["node1"]
    assert list_constraints(done) == ["web_location"]
    done.power("node1", on=False)
    assert done.running()["httpd"] == ["node2"]


@pytest.mark.parametrize("lang", ["en", "ja"])
def test_refused_move_warns_in_three_lines(lang: str) -> None:
    session = Session("tutorial", lang=lang)
    for _ in range(3):
        session.kill("httpd")
    with pytest.warns(UserWarning, match="web") as caught:
        session.move("web", "node1")
    _, reason, reference = str(caught[0].message).splitlines()
    assert "migration-threshold" in reason
    assert 'why("web")' in reference


@pytest.mark.slow
@make_settings(15)
@given(
    node_count=st.integers(2, 3),
    stickiness=st.sampled_from([1, 100, "INFINITY"]),
    kind=st.sampled_from(["group", "colocation", "promoted"]),
    obstacle=st.sampled_from(["", "failures", "standby", "ban"]),
    is_requested=st.booleans(),
    tools=st.sampled_from(["crm", "pcs"]),
)
def test_route_arrives_and_changes_nothing_else(
    node_count: int, stickiness: int | str, kind: str, obstacle: str, is_requested: bool, tools: str
) -> None:
    cluster = Cluster(node_count, stickiness=stickiness)
    cluster.add_resource("base")
    cluster.add_resource("app", migration_threshold=1)
    if kind == "group":
        cluster.add_group("stack", ["base", "app"])
    elif kind == "colocation":
        cluster.add_colocation("app", "base")
    else:
        cluster.add_clone("bases", "base", promotable=True)
        cluster.run("node1", "crm configure colocation with-primary inf: app bases:Promoted")
        cluster.settle()
    constraints = list_constraints(cluster)
    counts = {name: len(nodes) for name, nodes in cluster.running().items()}
    (home,) = cluster.running()["app"]
    target = home if obstacle else next(node for node in cluster.nodes if node != home)
    moved = "stack" if kind == "group" else "app"
    if obstacle == "failures":
        cluster.kill("app")
    elif obstacle == "standby":
        cluster.standby(home)
    elif obstacle == "ban":
        cluster.ban(moved, home)
    if is_requested and obstacle in ("failures", "standby"):
        request_move(cluster, moved, target)

    (remedy,) = cluster.remedies("app", target)
    done = cluster.fork()
    for change in remedy.changes:
        assert done.run("node1", change.get_command(tools)).exit == 0
        done.settle()
    assert done.running()["app"] == [target]
    assert {name: len(nodes) for name, nodes in done.running().items()} == counts
    assert list_constraints(done) == constraints


@pytest.mark.slow
@pytest.mark.parametrize("tools", ["crm", "pcs"])
def test_preference_is_kept_if_the_resource_would_go_back(tools: str) -> None:
    cluster = Cluster(2, stickiness=0)
    cluster.add_resource("app")
    cluster.add_location("app", "node1", 50)
    (home,) = list_constraints(cluster)
    (remedy,) = cluster.remedies("app", "node2")
    assert list_keys(remedy) == ["move.keep"]
    assert f"the constraint {home} makes app prefer node1" in str(remedy)
    done = paste(cluster, remedy, tools)
    assert done.running()["app"] == ["node2"]
    assert list_constraints(done) == [home, "cli-prefer-app"]


@pytest.mark.slow
def test_lost_link_is_restored_before_the_move() -> None:
    session = Session("tutorial")
    session.fault("unreachable", node="node1", host="192.168.0.1")
    session.wait(90)
    (remedy,) = session.remedies("httpd", "node1")
    assert list_keys(remedy) == ["reconnect", "move-force", "clear"]
    assert remedy.commands == ()
    session.fault("reachable", node="node1", host="192.168.0.1")
    session.wait(30)
    for change in remedy.afterward:
        assert session.run("node2", change.crm).exit == 0
    session.settle()
    assert session.running()["httpd"] == ["node1"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("constraint", "risks"), [("-inf: node2", ["protection"]), ("rule -inf: '#uname' eq node2", [])]
)
def test_written_ban_is_named_and_deleted_only_with_a_warning(constraint: str, risks: list[str]) -> None:
    cluster = Cluster(2, stickiness=100)
    cluster.add_resource("app")
    assert cluster.run("node1", f"crm configure location not-there app {constraint}").exit == 0
    cluster.settle()
    request_move(cluster, "app", "node2")
    assert "not-there" in cluster.why("app").summary
    assert [remedy.risk for remedy in cluster.remedies("app", "node2")] == risks
    assert cluster.remedies("app")[0].commands == ("crm resource clear app",)


def test_clone_gets_another_instance_instead_of_a_ban() -> None:
    clone = collective("clone", "c", primitive("a"), clone_max=1)
    assert predict_route(cib(clone, running={"a": "n1"}), "a", "n2") == ["clone-max"]


def test_offline_node_is_started_first() -> None:
    document = cib(primitive("a", resource_stickiness=100), offline=["n2"], running={"a": "n1"})
    assert predict_route(document, "a", "n2") == ["start-node", "move", "clear"]


def test_ticket_and_capacity_are_obstacles() -> None:
    ticket = '<rsc_ticket id="t" rsc="a" ticket="gold" loss-policy="stop"/>'
    assert predict_route(cib(primitive("a"), ticket), "a", "n1") == ["ticket"]
    need = '<utilization id="u"><nvpair id="u-cpu" name="cpu" value="2"/></utilization>'
    document = cib(primitive("a", need), options={"placement-strategy": "utilization"})
    assert predict_route(document, "a", "n1") == ["capacity"]


def test_side_effects_are_listed() -> None:
    (effect,) = Session("tutorial").remedies("vip", "node2")[0].effects
    assert effect.describe() == "httpd moves from node1 to node2"
    assert effect.describe("ja") == "httpd が node1 から node2 へ移動"
