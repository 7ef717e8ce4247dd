"""The search finds exactly what trying everything finds, and the outages that real administrators walked into."""

from __future__ import annotations

from collections.abc import Iterator
from concurrent.futures import Executor, ProcessPoolExecutor
from itertools import combinations

import pytest

from hasim import Session
from hasim.analysis.fault_injection import ServiceVerdict, inject_disturbance
from hasim.analysis.faults import Disturbance, iter_admin_actions, iter_major_faults
from hasim.analysis.node_symmetry import group_symmetric_nodes, normalize_world, swap_nodes
from hasim.analysis.outage_search import OutageSearch
from hasim.analysis.state_space import InjectionRunner
from hasim.analysis.trace_search import FaultTrace, TraceSearch
from hasim.importers import parse_config
from hasim.pacemaker.services import PartKind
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


def create_search(text: str = "", executor: Executor | None = None) -> TraceSearch:
    session = parse_config(text).create_session() if text else Session("tutorial")
    session.wait(60)
    session.settle()
    return TraceSearch(InjectionRunner(session, executor))


def list_keys(way: FaultTrace) -> list[str]:
    return [event.key for event in way.events]


def search_exhaustively(search: TraceSearch, longest: int) -> Iterator[tuple[tuple[Disturbance, ...], World]]:
    """Each series that ends in an outage and needs all of its events, with the world that it ends in; no short cuts."""
    known = search.runner.state_space
    lost: dict[tuple[Disturbance, ...], bool] = {}
    worlds = {(): (known.start, frozenset[str]())}
    for length in range(1, longest + 1):
        for path in [each for each in worlds if len(each) == length - 1]:
            world, held = worlds[path]
            for event in (*iter_admin_actions(world, ["app"]), *iter_major_faults(world)):
                trial = inject_disturbance(world, event, known.services)
                if trial is None:
                    continue
                now = event.update_excluded(held)
                worlds[*path, event] = trial.world, now
                lost[*path, event] = bool(search.find_outages(trial, now))
    for path, bad in lost.items():
        parts = (part for size in range(1, len(path)) for part in combinations(path, size))
        if bad and not any(lost.get(part, False) for part in parts):
            yield path, worlds[path][0]


@pytest.mark.parametrize(("text", "same"), [(TINY, []), (SPARES, ["b", "c"])])
def test_search_matches_brute_force(text: str, same: list[str]) -> None:
    """Of worlds that differ in nothing but which of two twins is which, one is enough."""
    search = create_search(text)
    ways = list(search.run(2, lambda: True))
    start = search.runner.state_space.start
    assert [sorted(each) for each in group_symmetric_nodes(start) if len(each) > 1] == ([same] if same else [])
    known = dict(search_exhaustively(search, 2))
    assert {way.events for way in ways} <= known.keys()
    found = {normalize_world(known[way.events]) for way in ways}
    for path, world in known.items():
        said = normalize_world(world)
        assert said in found or (same and swap_nodes(world, said, *same) in found), path
    assert max(len(way.events) for way in ways) == 2


@pytest.fixture
def two_processes() -> Iterator[Executor]:
    with ProcessPoolExecutor(2) as executor:
        yield executor


def test_parallel_search_matches_serial(two_processes: Executor) -> None:
    alone, together = create_search(TINY), create_search(TINY, two_processes)
    for search in (alone, together):
        list(search.run(2, lambda search=search: search.injection_count < 60))  # type: ignore[misc]
    assert together.traces == alone.traces
    assert (together.injection_count, together.depth, together.unexpanded) == (
        alone.injection_count,
        alone.depth,
        alone.unexpanded,
    )


def test_search_survives_killed_workers(two_processes: ProcessPoolExecutor) -> None:
    alone, together = create_search(TINY), create_search(TINY, two_processes)
    list(alone.run(2, lambda: True))
    for number, _ in enumerate(together.run(2, lambda: True)):
        if not number:
            for process in (two_processes._processes or {}).values():
                process.kill()
    assert together.traces == alone.traces


def test_cut_without_fencing_duplicates_address() -> None:
    search = create_search()
    way = next(way for way in search.run(1, lambda: True) if list_keys(way) == ["cut:node1:node2"])
    assert [(each.verdict, each.conflict, each.nodes) for each in way.outcomes] == [
        (ServiceVerdict.MULTIPLE_ACTIVE, PartKind.ADDRESS, ("node1", "node2"))
    ]


def test_forgotten_move_then_power_failure() -> None:
    ways = create_search().run(2, lambda: True)
    way = next(way for way in ways if list_keys(way) == ["move:web", "power-off:node2"])
    assert [each.verdict for each in way.outcomes] == [ServiceVerdict.DOWN]


def test_standby_node_fences_active_node() -> None:
    ways = create_search(FENCED).run(2, lambda: True)
    way = next(way for way in ways if len(way.events) == 2)
    assert list_keys(way) == ["standby:node1", "cut:node1:node2"]
    assert [each.verdict for each in way.outcomes] == [ServiceVerdict.DOWN]


def test_representative_trace_ends_with_fault() -> None:
    check = OutageSearch(parse_config(TINY).create_session())
    for _ in check.run(lambda: True, 2):
        pass
    series = [each for each in check.list_findings() if not each.is_single_fault]
    assert series
    assert all(
        each.trace.events[-1].is_fault for each in series if any(way.events[-1].is_fault for way in each.similar)
    )
    assert sum(1 + len(each.similar) for each in series) == sum(
        len(way.events) > 1 for way in check.trace_search.traces
    )


@pytest.mark.parametrize("tries", [0, 5])
def test_stopped_search_keeps_results(tries: int) -> None:
    search = create_search(TINY)
    ways = list(search.run(3, lambda: search.injection_count < tries))
    assert search.traces == ways
    assert search.injection_count == tries
    assert search.unexpanded == 1
