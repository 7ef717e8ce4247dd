"""Tests for the edges that ``placement_graph(constraints=True)`` adds."""

import pytest

from hasim import Session
from tests.support.sample_sessions import SAMPLE_NAMES, get_sample_session

pytestmark = pytest.mark.slow

CONFIG = """
primitive db ocf:pacemaker:Dummy op monitor interval=10s meta migration-threshold=1
primitive app ocf:pacemaker:Dummy
primitive mail ocf:pacemaker:Dummy
location home db 100: a
location again db 50: a
location never app -inf: c
colocation together inf: app db
order db-first Mandatory: db app
order mail-last Mandatory: app mail
property stonith-enabled=false
"""


@pytest.mark.parametrize("name", SAMPLE_NAMES)
def test_running_edges_are_those_of_default_graph(name: str) -> None:
    session = get_sample_session(name)
    edges = session.placement_graph(constraints=True).edges(data="kinds")
    assert all(isinstance(kinds, tuple) and kinds for *_, kinds in edges)
    assert {edge[:2] for edge in edges if "running" in edge[2]} == set(session.placement_graph().edges)


def test_pair_has_one_edge_with_all_its_kinds() -> None:
    session = Session.from_config(CONFIG, nodes=["a", "b", "c"])
    session.kill("db")
    graph = session.placement_graph(constraints=True)
    assert {(source, target): kinds for source, target, kinds in graph.edges(data="kinds") if source != "mail"} == {
        ("db", "a"): ("threshold", "prefers"),
        ("db", "b"): ("running",),
        ("app", "b"): ("running",),
        ("app", "c"): ("ban",),
        ("app", "db"): ("colocation", "order"),
        ("app", "mail"): ("order",),
    }
    assert graph.edges["db", "a"]["scores"] == {"prefers": 150}
    assert (graph.edges["app", "db"]["first"], graph.edges["app", "mail"]["first"]) == ("db", "app")


def test_ban_of_promoted_role_does_not_ban_resource() -> None:
    config = """
primitive pg ocf:pacemaker:Stateful
clone pg-clone pg meta promotable=true
location no-primary pg-clone role=Promoted -inf: a
property stonith-enabled=false
"""
    graph = Session.from_config(config, nodes=["a", "b"]).placement_graph(constraints=True)
    assert sorted(graph.edges(data="kinds")) == [
        ("pg", "a", ("running", "promotion")),
        ("pg", "b", ("running", "promoted")),
    ]
