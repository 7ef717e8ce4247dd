"""Tests that the trace search agrees with a brute-force search and finds well-known outages."""

from collections.abc import Iterator
from concurrent.futures import Executor, ProcessPoolExecutor
from itertools import combinations

import pytest

from hasim import Session
from hasim.analysis.fault_injection import ServiceVerdict, inject_disturbance
from hasim.analysis.faults import Disturbance, iter_admin_actions, iter_major_faults
from hasim.analysis.outage_search import OutageSearch
from hasim.analysis.state_key import group_symmetric_nodes, normalize_world, swap_nodes
from hasim.analysis.state_space import InjectionRunner
from hasim.analysis.trace_search import FaultTrace, TraceSearch
from hasim.importers import parse_config
from hasim.simulator.stack.status.service_availability import ServicePartKind
from hasim.simulator.stack.world import World

pytestmark = pytest.mark.slow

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
    session = Session._from_header(parse_config(text).build_header()) if text else Session("tutorial")
    session.wait(60)
    session.settle()
    return TraceSearch(InjectionRunner(session, executor))


def list_keys(trace: FaultTrace) -> list[str]:
    return [event.key for event in trace.events]


def search_exhaustively(search: TraceSearch, max_depth: int) -> Iterator[tuple[tuple[Disturbance, ...], World]]:
    """Yield every minimal event sequence that causes an outage, together with its final world. Nothing is pruned."""
    known = search.runner.state_space
    lost: dict[tuple[Disturbance, ...], bool] = {}
    worlds = {(): (known.start, frozenset[str]())}
    for length in range(1, max_depth + 1):
        for path in [item for item in worlds if len(item) == length - 1]:
            world, excluded = worlds[path]
            for event in (*iter_admin_actions(world, ["app"]), *iter_major_faults(world)):
                result = inject_disturbance(world, event, known.services)
                if result is None:
                    continue
                now = event.update_excluded(excluded)
                worlds[*path, event] = result.world, now
                lost[*path, event] = bool(search.find_outages(result, now))
    for path, bad in lost.items():
        parts = (part for size in range(1, len(path)) for part in combinations(path, size))
        if bad and not any(lost.get(part, False) for part in parts):
            yield path, worlds[path][0]


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(("text", "same"), [(TINY, []), (SPARES, ["b", "c"])])
def test_search_matches_brute_force(text: str, same: list[str]) -> None:
    """Worlds that differ only by a swap of symmetric nodes count as equal."""
    search = create_search(text)
    traces = list(search.run(2, lambda: True))
    start = search.runner.state_space.start
    assert [sorted(group) for group in group_symmetric_nodes(start) if len(group) > 1] == ([same] if same else [])
    expected = dict(search_exhaustively(search, 2))
    assert {trace.events for trace in traces} <= expected.keys()
    states = {normalize_world(expected[trace.events]) for trace in traces}
    for path, world in expected.items():
        state = normalize_world(world)
        assert state in states or (same and swap_nodes(world, state, *same) in states), path
    assert max(len(trace.events) for trace in traces) == 2


@pytest.fixture
def two_processes() -> Iterator[Executor]:
    with ProcessPoolExecutor(2) as executor:
        yield executor


def test_parallel_search_matches_serial(two_processes: Executor) -> None:
    serial, parallel = create_search(TINY), create_search(TINY, two_processes)
    for search in (serial, parallel):
        list(search.run(2, lambda search=search: search.injection_count < 60))  # type: ignore[misc]
    assert parallel.traces == serial.traces
    assert (parallel.injection_count, parallel.depth, parallel.unexpanded) == (
        serial.injection_count,
        serial.depth,
        serial.unexpanded,
    )


def test_search_survives_killed_workers(two_processes: ProcessPoolExecutor) -> None:
    serial, parallel = create_search(TINY), create_search(TINY, two_processes)
    list(serial.run(2, lambda: True))
    for number, _ in enumerate(parallel.run(2, lambda: True)):
        if not number:
            for process in (two_processes._processes or {}).values():
                process.kill()
    assert parallel.traces == serial.traces


def test_partition_without_fencing_duplicates_address() -> None:
    search = create_search()
    trace = next(trace for trace in search.run(1, lambda: True) if list_keys(trace) == ["cut:node1:node2"])
    assert [(outcome.verdict, outcome.conflict, outcome.nodes) for outcome in trace.outcomes] == [
        (ServiceVerdict.MULTIPLE_ACTIVE, ServicePartKind.ADDRESS, ("node1", "node2"))
    ]


def test_leftover_move_constraint_causes_outage_on_power_loss() -> None:
    traces = create_search().run(2, lambda: True)
    trace = next(trace for trace in traces if list_keys(trace) == ["move:web", "power-off:node2"])
    assert [outcome.verdict for outcome in trace.outcomes] == [ServiceVerdict.DOWN]


def test_standby_followed_by_partition_causes_outage() -> None:
    traces = create_search(FENCED).run(2, lambda: True)
    trace = next(trace for trace in traces if len(trace.events) == 2)
    assert list_keys(trace) == ["standby:node1", "cut:node1:node2"]
    assert [outcome.verdict for outcome in trace.outcomes] == [ServiceVerdict.DOWN]


def test_representative_trace_ends_with_fault() -> None:
    search = OutageSearch(Session._from_header(parse_config(TINY).build_header()))
    for _ in search.run(lambda: True, 2):
        pass
    series = [finding for finding in search.list_findings() if not finding.is_single_fault]
    assert series
    assert all(
        finding.trace.events[-1].is_fault
        for finding in series
        if any(trace.events[-1].is_fault for trace in finding.similar)
    )
    assert sum(1 + len(finding.similar) for finding in series) == sum(
        len(trace.events) > 1 for trace in search.trace_search.traces
    )


@pytest.mark.parametrize("tries", [0, 5])
def test_stopped_search_keeps_traces_found_so_far(tries: int) -> None:
    search = create_search(TINY)
    traces = list(search.run(3, lambda: search.injection_count < tries))
    assert search.traces == traces
    assert search.injection_count == tries
    assert search.unexpanded == 1
