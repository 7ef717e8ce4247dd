"""The picture to keep: what moved is marked, what did not is not, and it stays small however large the cluster is."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any
from xml.etree import ElementTree

import pytest

from hasim.draw import svg
from hasim.draw.history.before_after import MOST_NODES, MOST_ROWS, before_and_after, differ, in_words, table
from hasim.draw.history.failcounts import read_timeline
from hasim.session import Session
from hasim.text import LANGUAGES
from hasim.views.animation.serialize import serialize_view
from hasim.views.collect import build_cluster_view
from tests.draw.looks import faults, texts

DEEDS: dict[str, Callable[[Session], Any]] = {
    "failure": lambda session: session.run("node1", "pkill -9 httpd"),
    "standby": lambda session: session.run("node1", "crm node standby node1"),
    "power": lambda session: session.fault("power-off", node="node1"),
    "cut": lambda session: session.fault("cut", between=["node1", "node2"]),
    "stop": lambda session: session.run("node1", "crm resource stop web"),
}


@pytest.mark.parametrize("lang", LANGUAGES)
@pytest.mark.parametrize("deed", DEEDS)
def test_it_is_readable(deed: str, lang: str) -> None:
    session = Session("tutorial", lang=lang)
    before = serialize_view(build_cluster_view(session.world), lang)
    DEEDS[deed](session)
    session.settle()
    after = serialize_view(build_cluster_view(session.world), lang)
    counts = read_timeline(session)
    assert faults(before_and_after(before, after, counts if counts.lines else None, lang)) == []
    assert differ(before, after)


def test_what_moved_is_marked_and_nothing_else() -> None:
    session = Session("tutorial")
    before = serialize_view(build_cluster_view(session.world), "en")
    assert not differ(before, before)
    session.run("node1", "crm resource move web node2 force")
    session.settle()
    after = serialize_view(build_cluster_view(session.world), "en")
    marked = {(name, node) for name, row in table(before, after).items() for node, cell in row.items() if cell.changed}
    assert marked == {(name, node) for name in ("vip", "httpd") for node in ("node1", "node2")}
    assert in_words(before, after, "en") == (
        "Before: node1 (online): vip, httpd and ping; node2 (online): ping. "
        "After: node1 (online): ping; node2 (online): vip, httpd and ping."
    )


def large(moved: bool) -> dict[str, Any]:
    """A moment of 16 machines with a resource each, one of which is on the last but one if it has moved."""
    items = [{"id": f"r{n}", "look": "", "note": "", "role": ""} for n in range(16)]
    nodes = [
        {"name": f"n{n}", "state": "online", "words": "online", "brief": "online", "items": [items[n]]}
        for n in range(16)
    ]
    if moved:
        nodes[14]["items"], nodes[15]["items"] = [items[14], items[15]], []
    return {"nodes": nodes, "cut": []}


def test_a_large_cluster_is_cut_down_to_what_changed() -> None:
    figure = before_and_after(large(False), large(True), None, "en")
    assert faults(figure) == []
    shown = texts(figure)
    assert {"n14", "n15", "r15"} <= set(shown)
    assert f"Not shown: {16 - MOST_ROWS} more resources, {16 - MOST_NODES} more machines." in shown
    assert ElementTree.fromstring(svg(figure)).tag.endswith("svg")


@pytest.mark.parametrize("lang", LANGUAGES)
@pytest.mark.parametrize("count", [2, 3])
def test_the_state_of_a_machine_is_not_cut_off(count: int, lang: str) -> None:
    session = Session("tutorial", nodes=[f"node{number}" for number in range(1, count + 1)])
    session.run("node1", "crm configure property no-quorum-policy=stop")
    before = serialize_view(build_cluster_view(session.world), lang)
    session.fault("power-off", node="node1")
    session.fault("unplug", node="node2")
    session.settle()
    after = serialize_view(build_cluster_view(session.world), lang)
    shown = texts(before_and_after(before, after, None, lang))
    assert [each for each in shown if "…" in each] == []
    assert all(any(node["brief"] in each for each in shown) for node in after["nodes"])


def test_without_a_cluster_there_are_still_machines() -> None:
    now = serialize_view(build_cluster_view(Session("bare", dialect="1.1").world), "en")
    assert faults(before_and_after(now, now, None, "en")) == []


@pytest.mark.parametrize(
    ("cuts", "said"),
    [
        ([("node1", "node3"), ("node2", "node3")], ""),  # the scissors between the machines say it
        ([("node1", "node2"), ("node2", "node3")], "[node1 – node3] ✂ [node2]"),
        ([("node1", "node3")], "[node1 – node2 – node3], node1 ✂ node3"),
    ],
)
def test_a_split_that_is_not_between_neighbours_is_told_below(cuts: list[tuple[str, str]], said: str) -> None:
    session = Session("two-servers", nodes=["node1", "node2", "node3"])
    before = serialize_view(build_cluster_view(session.world), "en")
    for pair in cuts:
        session.fault("cut", between=list(pair))
    figure = before_and_after(before, serialize_view(build_cluster_view(session.world), "en"), None, "en")
    assert faults(figure) == []
    assert [each for each in texts(figure) if "[" in each] == ([said] if said else [])
