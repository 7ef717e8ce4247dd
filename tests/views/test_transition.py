"""Tests for the selection, action states, and simplification of transition graphs."""

import networkx as nx
import pytest

from hasim import Session
from hasim.views.transition import build_transition_graph, simplify_transition
from tests.support.configurations import load_case
from tests.support.sample_sessions import RECORDED, get_sample_session


def read_states(graph: nx.DiGraph[int]) -> dict[str, str]:
    return {data["key"]: data["state"] for data in graph.nodes.values()}


@pytest.mark.conformance
@pytest.mark.parametrize("case", RECORDED)
def test_simplification_preserves_actions_and_order(case: str) -> None:
    cib, decision = load_case(case)
    graph = build_transition_graph(cib)
    assert {n: set(graph.pred[n]) for n in graph} == {
        a.id: set(s.inputs) & set(decision.graph.actions) for s in decision.graph.synapses for a in s.actions
    }
    simple = simplify_transition(graph)
    members = {n: [*data["actions"], *(m for _, m in data["monitors"])] for n, data in simple.nodes.items()}
    kept = {action for group in members.values() for action in group}
    assert len(kept) == sum(map(len, members.values()))
    assert all(graph.nodes[action]["pseudo"] for action in set(graph) - kept)
    order = {pair for data in simple.nodes.values() for pair in data["monitors"]}
    for first, then in nx.transitive_closure(simple).edges:
        order |= {(a, b) for a in simple.nodes[first]["actions"] for b in members[then]}
    assert order == {edge for edge in nx.transitive_closure(graph).edges if set(edge) <= kept}


def test_settled_session_defaults_to_last_transition_with_actions() -> None:
    graph = simplify_transition(build_transition_graph(get_sample_session("failover")))
    actions = [graph.nodes[action] for action in nx.dag_longest_path(graph)]
    assert [(a["key"], a["node"], a["state"], bool(a["monitors"])) for a in actions] == [
        ("httpd_stop_0", "node1", "completed", False),
        ("vip_stop_0", "node1", "completed", False),
        ("vip_start_0", "node2", "completed", True),
        ("httpd_start_0", "node2", "completed", True),
    ]


@pytest.mark.slow
def test_new_session_defaults_to_startup_transition() -> None:
    assert read_states(Session("tutorial").transition_graph())["httpd_start_0"] == "completed"
    imported = Session.from_config("primitive a Dummy\nproperty stonith-enabled=false")
    assert read_states(imported.transition_graph())["a_start_0"] == "completed"


def test_running_transition_shows_progress() -> None:
    graph = get_sample_session("halfway").transition_graph()
    states = read_states(graph)
    assert (graph.graph["status"], states["httpd_stop_0"], states["vip_stop_0"]) == ("running", "in-flight", "pending")
    assert read_states(get_sample_session("halfway").transition_graph(graph.graph["number"])) == states


@pytest.mark.slow
def test_actions_after_failure_are_skipped() -> None:
    session = Session("tutorial")
    session.run("node2", "rm /etc/httpd/conf/httpd.conf")
    session.run("node1", "crm node standby node1")
    session.settle()
    number = next(record.details["number"] for record in session.records() if record.kind == "transition")
    states = read_states(session.transition_graph(number))
    assert [states[key] for key in ("vip_start_0", "httpd_start_0", "web_running_0")] == [
        "completed",
        "failed",
        "skipped",
    ]


def test_actions_are_unconfirmed_after_dc_is_lost() -> None:
    session = get_sample_session("halfway").fork("outage")
    for node in session.nodes:
        session.fault("power-off", node=node)
    assert read_states(session.transition_graph())["vip_start_0"] == "unconfirmed"


def test_unknown_transition_error_lists_available_numbers() -> None:
    with pytest.raises(ValueError, match=r"Transition 99 .* 5, 4, 3"):
        get_sample_session("failover").transition_graph(99)
