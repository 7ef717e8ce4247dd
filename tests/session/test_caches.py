"""Tests that no result depends on a cache, and that no caller can change a session through a result."""

import dataclasses
import json
import os
import subprocess
import sys
import warnings
from collections.abc import Callable, Iterator
from contextlib import suppress
from pathlib import Path
from random import Random
from typing import Any

import networkx as nx
import pandas as pd
import pytest

from hasim import Cluster, Session
from hasim.core.cib import Element
from hasim.lab import Board
from hasim.session import SessionError
from hasim.simulator.engine import EventRecord
from hasim.util.caching import CACHES_ARE_ON, cache_by_identity, cache_by_value, make_recent_results
from hasim.views.cluster_builder import build_cluster_view
from hasim.views.timeline_blocks import build_blocks
from tests import support
from tests.support.input_strategies import COMMANDS, CONFIGURED

ROOT = Path(__file__).parents[2]
ACTIONS_PER_SESSION = 8
QUERIES: dict[str, Callable[[Session], Any]] = {
    "view": Session.view,
    "running": Session.running,
    "records": Session.records,
    "resources": lambda session: session.resources,
    "constraints": lambda session: session.constraints,
    "events": Session.events,
    "placement": Session.placement,
    "failcounts": Session.failcounts,
    "downtime": Session.downtime,
    "scores": Session.scores,
    "placement_graph": lambda session: session.placement_graph(constraints=True),
    "constraint_graph": Session.constraint_graph,
    "transition_graph": Session.transition_graph,
    "diagnose": Session.diagnose,
    "why": lambda session: [session.why(resource.id) for resource in session.resources[:2]],
    "status": Session.status,
    "to_dataframe": Session.to_dataframe,
    "dumps": Session.dumps,
}


def act_at_random(random: Random, session: Session) -> None:
    """Use a verb, change the configuration, or run a command."""
    name = random.choice([resource.id for resource in session.resources] or ["missing"])
    node = random.choice(session.nodes)
    actions: list[Callable[[], object]] = [
        lambda: session.kill(name),
        lambda: session.cleanup(name),
        lambda: session.move(name, node),
        lambda: session.standby(node),
        lambda: session.online(node),
        lambda: session.power(node, on=not session.world.machines[node].on),
        lambda: session.partition([node], [other for other in session.nodes if other != node]),
        lambda: session.configure(name, migration_threshold=2, failure_timeout=40),
        lambda: session.add_resource(f"app{len(session.history)}"),
        lambda: session.remove_resource(name),
        lambda: session.run(node, random.choice(COMMANDS)),
        lambda: session.run(node, "crm configure show"),
        lambda: session.wait(45),
        session.heal,
        session.undo,
    ]
    with suppress(ValueError), warnings.catch_warnings(action="ignore"):
        random.choice(actions)()


def describe(result: Any) -> str:
    """Return a text that changes with any part of a query's result."""
    if isinstance(result, pd.DataFrame):
        return result.to_csv()
    if isinstance(result, nx.Graph):
        return repr((result.graph, list(result.nodes(data=True)), list(result.edges(data=True))))
    if isinstance(result, list):
        return "\n".join(map(str, result))
    return repr(result)


def iter_results(session: Session) -> Iterator[tuple[str, Any]]:
    """Yield the name and the result of each query that the session can answer."""
    for name, query in QUERIES.items():
        with suppress(SessionError):
            yield name, query(session)


def create_session(random: Random) -> Session:
    """Return the tutorial's cluster, or one with three nodes."""
    text = random.choice([None, *CONFIGURED.values()])
    return Session("two-servers", nodes=["node1", "node2", "node3"], configure=text) if text else Session("tutorial")


def draw_plots(board: Board) -> str:
    """Return the Board's plots as SVG."""
    request = {"width": 640, "height": 245, "dark": False, "only": "", "version": 0, "page": None}
    return board.view.plots.create_reply(request)["svg"]


def play(seed: int) -> dict[str, str]:
    """Return all that a random session prints and reports after each action."""
    random = Random(seed)
    session = create_session(random)
    board = Board(session, autosave=False)
    told = {}
    for number in range(ACTIONS_PER_SESSION):
        act_at_random(random, session)
        told |= {f"{name} {number}": describe(result) for name, result in iter_results(session)}
        told[f"output {number}"] = "".join(str(step.result) for step in session.history)
        told[f"diagram {number}"] = repr(build_cluster_view(session).resources)
        told[f"timeline {number}"] = repr(build_blocks(session.replay.timeline()))
        told[f"plots {number}"] = draw_plots(board)
    return told


def run_without_caches(code: str) -> Any:
    """Return the value of an expression of this module in a process whose caches are off."""
    script = f"import json; from tests.session.test_caches import *; print(json.dumps({code}))"
    environment = os.environ | {"HASIM_CACHES": "off"}
    return json.loads(subprocess.check_output([sys.executable, "-c", script], env=environment, cwd=ROOT))


def count_calls() -> list[int]:
    """Return how often each kind of cache computes a result that is asked for twice."""
    counts = []
    for decorate in cache_by_value(1), cache_by_identity(1):
        calls: list[str] = []
        function = decorate(calls.append)
        function("a"), function("a")
        counts.append(len(calls))
    recent = make_recent_results(1)
    recent.append("a")
    return [*counts, 2 - len(recent)]


@pytest.mark.slow
def test_switch_turns_off_every_kind_of_cache() -> None:
    assert count_calls() == [1 if CACHES_ARE_ON else 2] * 3
    assert run_without_caches("count_calls()") == [2, 2, 2]


@pytest.mark.slow
@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize("number", range(12))
def test_random_session_is_the_same_without_caches(number: int) -> None:
    seed = 100 * support.SEED + number
    assert play(seed) == run_without_caches(f"play({seed})")


def empty_containers(value: Any, seen: dict[int, Any]) -> None:
    """Empty every container that the public attributes of a value lead to, outside the immutable snapshots."""
    if id(value) in seen or isinstance(value, str | int | float | Element | EventRecord | None):
        return
    seen[id(value)] = value
    parts: list[Any] = []
    if isinstance(value, pd.DataFrame):
        parts = [*value.to_numpy(dtype=object).flat, value.attrs]
        value.iloc[:] = value.iloc[::-1].to_numpy()
    elif isinstance(value, nx.Graph):
        parts = [value.graph, *value.nodes.values(), *value.edges.values()]
    elif isinstance(value, dict):
        parts = list(value.values())
    elif isinstance(value, list | tuple | set | frozenset):
        parts = list(value)
    elif dataclasses.is_dataclass(value):
        parts = [getattr(value, each.name) for each in dataclasses.fields(value) if not each.name.startswith("_")]
    for part in parts:
        empty_containers(part, seen)
    if isinstance(value, dict | list | set | nx.Graph):
        value.clear()


@pytest.mark.slow
@pytest.mark.parametrize("name", QUERIES)
def test_changing_a_result_does_not_change_the_session(name: str) -> None:
    cluster = Cluster(3)
    cluster.add_resource("vip")
    cluster.add_resource("web", migration_threshold=1, preferred_node="node1")
    cluster.add_colocation("web", "vip")
    cluster.kill("web")
    before = {name: describe(result) for name, result in iter_results(cluster)}
    assert before.keys() == QUERIES.keys()
    empty_containers(QUERIES[name](cluster), {})
    assert {name: describe(result) for name, result in iter_results(cluster)} == before
