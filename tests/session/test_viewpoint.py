"""Queries on a partitioned cluster use one viewpoint and name it."""

from itertools import product

import pytest

from hasim import Session
from hasim.course.goals.queries import get_node_state
from hasim.i18n import translate
from hasim.lab.panels.explanation import render_answer
from hasim.session import UnknownNameError

CONFIGURATION = "primitive app ocf:pacemaker:Dummy op monitor interval=10s\nproperty stonith-enabled=false"


def split(*groups: str) -> Session:
    """Return a settled cluster with one partition per group. Each letter is a node."""
    session = Session.from_config(CONFIGURATION, nodes=sorted("".join(groups)))
    for one, other in product(groups, repeat=2):
        for pair in product(one, other) if one < other else ():
            session.fault("cut", between=list(pair))
    session.settle()
    return session


@pytest.fixture(scope="module")
def session() -> Session:
    return split("a", "bc")


@pytest.mark.slow
def test_default_is_quorate_partition(session):
    assert session.running()["app"] == ["b"]
    assert session.view().resources["app"] == {"b": "Started"}
    assert session.cib() is session.cib("b")
    assert session.why("app").nodes == ("b",)
    assert [problem.subject for problem in session.diagnose()] == ["a"]
    assert get_node_state(session, "a") == "offline"


@pytest.mark.slow
def test_default_without_quorum_is_largest_partition():
    view = split("a", "bc", "d").view()
    assert (view.seen_from, view.quorate) == ("b", False)


@pytest.mark.slow
def test_tie_prefers_node_that_is_plugged_in():
    session = Session("tutorial")
    session.fault("unplug", node="node1")
    session.settle()
    assert session.view().seen_from == "node2"
    assert session.why("httpd").nodes == ("node2",)


def test_tie_prefers_node_whose_interface_is_up():
    session = Session("tutorial")
    session.run("node1", "ip link set ens33 down")
    session.wait(60)
    assert session.running()["httpd"] == ["node2"]
    assert session.why("httpd").nodes == ("node2",)


def test_seen_from_selects_minority(session):
    cause, _, note, *_ = str(session.why("app", seen_from="a")).splitlines()
    assert "quorum" in cause
    assert note == translate("viewpoint.inquorate", "en", node="a", members="a")
    assert {problem.subject for problem in session.diagnose(seen_from="a")} == {"app", "b", "c"}


@pytest.mark.parametrize(("seen_from", "node", "operation"), [(None, "b", "start"), ("a", "a", "stop")])
def test_transition_belongs_to_partition(session, seen_from, node, operation):
    graph = session.transition_graph(seen_from=seen_from)
    actions = {(data["operation"], data["node"]) for data in graph.nodes.values() if data["operation"] != "monitor"}
    assert (actions, graph.graph["seen_from"]) == ({(operation, node)}, node)


@pytest.mark.slow
@pytest.mark.parametrize(("seen_from", "node"), [(None, "b"), ("c", "c")])
def test_output_names_viewpoint(session, seen_from, node):
    assert f"seen_from='{node}'" in str(session.view(seen_from))
    assert f"view from {node}" in str(session.why("app", seen_from=seen_from))
    assert f"{node} から見た" in str(session.why("app", seen_from=seen_from, lang="ja"))
    assert f"seen from {node}" in str(session.why("app", "b", seen_from=seen_from))
    assert f"seen from {node}" in str(session.remedies("app", "c", seen_from=seen_from)[0])
    assert f"seen from {node}" in str(session.scores(seen_from=seen_from))
    assert session.constraint_graph(seen_from=seen_from).graph["seen_from"] == node


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("kind", ["scores", "transition", "constraints"])
def test_plot_title_names_viewpoint(session, kind):
    plot = getattr(session.plot, kind)
    assert "seen from b" in " ".join(plot().get_title().split())
    assert "seen from a" in " ".join(plot(seen_from="a").get_title().split())


def test_board_panel_names_viewpoint(session):
    assert "as seen from b" in render_answer(session, "app", "en")


def test_configuration_change_in_majority_is_visible(session):
    branch = session.fork()
    branch.run("b", "crm -w configure primitive extra ocf:pacemaker:Dummy")
    branch.settle()
    assert branch.running()["extra"] == ["c"]
    assert "extra" in branch.constraint_graph()
    assert "extra" not in branch.constraint_graph(seen_from="a")


@pytest.mark.slow
def test_whole_cluster_names_no_viewpoint():
    session = Session("tutorial")
    session.power("node1", on=False)
    assert "seen" not in f"{session.view()} {session.why('httpd', 'node2')} {session.scores()}"
    assert "partitioned" not in str(session.why("httpd"))


@pytest.mark.parametrize(("node", "message"), [("node9", "Unknown node"), ("node1", "not running on node1")])
def test_invalid_viewpoint_is_rejected(node, message):
    session = Session("tutorial")
    session.power("node1", on=False)
    for query in (session.diagnose, session.scores, session.constraint_graph, session.transition_graph):
        with pytest.raises(UnknownNameError, match=message):
            query(seen_from=node)
    with pytest.raises(UnknownNameError, match=message):
        session.why("httpd", seen_from=node)
