"""The search finds exactly what trying everything finds, and the outages that real administrators walked into."""

from __future__ import annotations

from collections.abc import Iterator
from concurrent.futures import Executor, ProcessPoolExecutor
from itertools import combinations

import pytest

from hasim import Session
from hasim.analysis.fault_injection import Verdict, attempt
from hasim.analysis.faults import Event, faults, steps
from hasim.analysis.node_symmetry import exchanged, twins, whole
from hasim.analysis.outage_search import Check
from hasim.analysis.state_space import Player
from hasim.analysis.trace_search import Search, Way
from hasim.importers import take
from hasim.pacemaker.services import Kind
from hasim.pacemaker.world import World

FENCED = """\
node 1: node1
node 2: node2
primitive vip IPaddr2 params ip=192.168.0.203 cidr_netmask=24 op monitor interval=10s
primitive fence1 stonith:fence_ipmilan params ip=192.168.0.101 username=x pcmk_host_list=node1
primitive fence2 stonith:fence_ipmilan params ip=192.168.0.102 username=x pcmk_host_list=node2
location l1 fence1 -inf: node1
location l2 fence2 -inf: node2
property stonith-enabled=true
rsc_defaults resource-stickiness=100
"""
SPARES = """\
node 1: a
node 2: b
node 3: c
primitive app Dummy op monitor interval=10s meta migration-threshold=1
property stonith-enabled=false
"""
TINY = """\
node 1: a
node 2: b
primitive app Dummy op monitor interval=10s meta migration-threshold=1
property stonith-enabled=false no-quorum-policy=ignore
"""


def begun(text: str = "", executor: Executor | None = None) -> Search:
    session = take(text).session() if text else Session("tutorial")
    session.wait(60)
    session.settle()
    return Search(Player(session, executor))


def keys(way: Way) -> list[str]:
    return [event.key for event in way.events]


def everything(search: Search, longest: int) -> Iterator[tuple[tuple[Event, ...], World]]:
    """Each series that ends in an outage and needs all of its events, with the world that it ends in; no short cuts."""
    known = search.player.worlds
    lost: dict[tuple[Event, ...], bool] = {}
    worlds = {(): (known.start, frozenset[str]())}
    for length in range(1, longest + 1):
        for path in [each for each in worlds if len(each) == length - 1]:
            world, held = worlds[path]
            for event in (*steps(world, ["app"]), *faults(world)):
                trial = attempt(world, event, known.services)
                if trial is None:
                    continue
                now = event.held(held)
                worlds[*path, event] = trial.world, now
                lost[*path, event] = bool(search.lost(trial, now))
    for path, bad in lost.items():
        parts = (part for size in range(1, len(path)) for part in combinations(path, size))
        if bad and not any(lost.get(part, False) for part in parts):
            yield path, worlds[path][0]


@pytest.mark.parametrize(("text", "same"), [(TINY, []), (SPARES, ["b", "c"])])
def test_the_search_finds_what_trying_everything_finds(text: str, same: list[str]) -> None:
    """Of worlds that differ in nothing but which of two twins is which, one is enough."""
    search = begun(text)
    ways = list(search.run(2, lambda: True))
    start = search.player.worlds.start
    assert [sorted(each) for each in twins(start) if len(each) > 1] == ([same] if same else [])
    known = dict(everything(search, 2))
    assert {way.events for way in ways} <= known.keys()
    found = {whole(known[way.events]) for way in ways}
    for path, world in known.items():
        said = whole(world)
        assert said in found or (same and exchanged(world, said, *same) in found), path
    assert max(len(way.events) for way in ways) == 2


@pytest.fixture
def two_processes() -> Iterator[Executor]:
    with ProcessPoolExecutor(2) as executor:
        yield executor


def test_it_finds_the_same_in_several_processes(two_processes: Executor) -> None:
    alone, together = begun(TINY), begun(TINY, two_processes)
    for search in (alone, together):
        list(search.run(2, lambda search=search: search.tried < 60))  # type: ignore[misc]
    assert together.ways == alone.ways
    assert (together.tried, together.length, together.left) == (alone.tried, alone.length, alone.left)


def test_where_processes_die_the_rest_is_played_here(two_processes: ProcessPoolExecutor) -> None:
    alone, together = begun(TINY), begun(TINY, two_processes)
    list(alone.run(2, lambda: True))
    for number, _ in enumerate(together.run(2, lambda: True)):
        if not number:
            for process in (two_processes._processes or {}).values():
                process.kill()
    assert together.ways == alone.ways


def test_a_cut_link_without_fencing_gives_two_nodes_the_address() -> None:
    search = begun()
    way = next(way for way in search.run(1, lambda: True) if keys(way) == ["cut:node1:node2"])
    assert [(each.verdict, each.kind, each.nodes) for each in way.outcomes] == [
        (Verdict.TWICE, Kind.ADDRESS, ("node1", "node2"))
    ]


def test_after_a_forgotten_move_one_power_failure_is_enough() -> None:
    ways = begun().run(2, lambda: True)
    way = next(way for way in ways if keys(way) == ["move:web", "power-off:node2"])
    assert [each.verdict for each in way.outcomes] == [Verdict.DOWN]


def test_a_node_in_standby_shoots_the_active_one() -> None:
    ways = begun(FENCED).run(2, lambda: True)
    way = next(way for way in ways if len(way.events) == 2)
    assert keys(way) == ["standby:node1", "cut:node1:node2"]
    assert [each.verdict for each in way.outcomes] == [Verdict.DOWN]


def test_of_ways_that_are_alike_one_that_ends_with_a_fault_is_told() -> None:
    check = Check(take(TINY).session())
    for _ in check.run(lambda: True, 2):
        pass
    series = [each for each in check.findings() if not each.single]
    assert series
    assert all(each.way.events[-1].fault for each in series if any(way.events[-1].fault for way in each.like))
    assert sum(1 + len(each.like) for each in series) == sum(len(way.events) > 1 for way in check.search.ways)


@pytest.mark.parametrize("tries", [0, 5])
def test_a_search_that_is_stopped_keeps_what_it_has(tries: int) -> None:
    search = begun(TINY)
    ways = list(search.run(3, lambda: search.tried < tries))
    assert search.ways == ways
    assert search.tried == tries
    assert search.left == 1
