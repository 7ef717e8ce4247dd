"""Tests that the graphs of a session can be saved as GraphML."""

import json
from pathlib import Path

import networkx as nx
import pytest

from tests.support.sample_sessions import get_sample_session


@pytest.mark.parametrize("name", ["failover", "outage", "split"])
@pytest.mark.parametrize("kind", ["placement", "constraint", "transition"])
def test_attributes_survive_graphml(name: str, kind: str, tmp_path: Path) -> None:
    graph = getattr(get_sample_session(name), f"{kind}_graph")()
    nx.write_graphml(graph, tmp_path / "graph.xml")
    loaded = nx.read_graphml(tmp_path / "graph.xml", node_type=int if kind == "transition" else str)
    assert dict(loaded.nodes(data=True)) == dict(graph.nodes(data=True))
    assert list(loaded.edges(data=True)) == list(graph.edges(data=True))
    assert graph.graph.items() <= loaded.graph.items()


def test_containers_become_text() -> None:
    httpd = get_sample_session("failover").placement_graph().nodes["httpd"]
    assert (httpd["parents"], json.loads(httpd["fail_counts"])) == ("web", {"node1": 3})
