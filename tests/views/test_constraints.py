"""Tests that the constraint graph contains every constraint that the scheduler reads."""

from itertools import product

import pytest

from hasim import Session
from hasim.core.cib import INFINITY, Cib
from hasim.core.scheduler.constraint_targets import resolve
from hasim.views.constraints import build_constraint_graph
from tests.support.configurations import ALL_CONSTRAINT_KINDS, load_case
from tests.support.sample_sessions import RECORDED


def test_graph_includes_all_constraint_kinds() -> None:
    graph = build_constraint_graph(Cib.parse(ALL_CONSTRAINT_KINDS))
    configured = [edge for edge in graph.edges(data=True) if not edge[2]["implicit"]]
    assert sorted((d["id"], d["kind"], a, b, d.get("score")) for a, b, d in configured) == [
        ("after", "order", "a", "g", None),
        ("likes", "location", "a", "n1", 100),
        ("never", "location", "g", "n2", -INFINITY),
        ("roles", "colocation", "a", "k", -5),
        ("ruled", "location", "b", "n2", 50),
        ("sets", "order", "a", "b", None),
        ("sets", "order", "b", "g", None),
        ("sets", "order", "b", "k", None),
        ("tick", "ticket", "k", "T", None),
        ("with", "colocation", "d", "a", INFINITY),
    ]
    assert [rule["rule"] for rule in graph.nodes["b"]["unmatched_rules"]] == ["-inf: disk eq full"]
    assert [data["with_rsc_role"] for data in graph["a"]["k"].values()] == ["Promoted"]
    assert (graph.nodes["d"]["parent"], graph.nodes["T"]["state"]) == ("g", "revoked")


def test_resource_node_and_ticket_with_same_name_are_distinct() -> None:
    graph = build_constraint_graph(Cib.parse(ALL_CONSTRAINT_KINDS.replace('"n1"', '"a"').replace('"T"', '"a"')))
    assert graph.nodes["a"]["kind"] == "primitive"
    assert {("a", "node:a"), ("k", "ticket:a")} <= set(graph.edges())


def test_order_set_options_are_copied_to_edges() -> None:
    text = ALL_CONSTRAINT_KINDS.replace('id="s1"', 'id="s1" sequential="false" require-all="false" action="promote"')
    edges = build_constraint_graph(Cib.parse(text)).edges(data=True)
    actual = {(a, b, d["first_action"], d["then_action"], d["require_all"]) for a, b, d in edges if d["id"] == "sets"}
    assert actual == {(a, b, "promote", "start", False) for a, b in product("ab", "gk")}


@pytest.mark.slow
def test_rule_has_edge_only_when_it_matches() -> None:
    session = Session("tutorial")
    assert list(session.constraint_graph().edges(data="kind")) == [
        ("vip", "httpd", "order"),
        ("httpd", "vip", "colocation"),
    ]
    session.fault("unreachable", node="node1", host="192.168.0.1")
    session.settle()
    graph = build_constraint_graph(session)
    assert list(graph.edges("web", data="score")) == [("web", "node1", -INFINITY)]
    assert graph.nodes["web"]["unmatched_rules"] == []


@pytest.mark.conformance
@pytest.mark.parametrize("case", RECORDED)
def test_graph_matches_scheduler(case: str) -> None:
    cib, decision = load_case(case)
    graph, cluster = build_constraint_graph(cib), decision.cluster
    edges = {(d["kind"], a, graph.nodes[b]["name"], d.get("score")) for a, b, d in graph.edges(data=True)}
    for location in cluster.locations:
        for entry in location.entries if location.kind == "location" else ():
            assert ("location", location.resource.configured_id, entry.node.name, entry.score) in edges
    for item in cluster.colocations:
        if item.explicit:
            assert ("colocation", item.dependent.configured_id, item.primary.configured_id, item.score) in edges
    for element in cib.constraints.all("rsc_order"):
        for first, then in product(*(resolve(cluster, element.get(side) or "") for side in ("first", "then"))):
            assert ("order", first.configured_id, then.configured_id, None) in edges
    for ticket in cluster.ticket_constraints:
        assert ("ticket", ticket.resource.configured_id, ticket.ticket, None) in edges
