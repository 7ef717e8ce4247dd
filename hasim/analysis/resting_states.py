"""The states of the Markov chain: a cluster at rest, what can happen to it, and why a service is down in it."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from enum import StrEnum
from typing import Final, NamedTuple

from hasim.analysis.failure_model import (
    EventKind,
    FailureEvent,
    InputData,
    build_event_inputs,
    build_visit_inputs,
    find_instances,
    list_failing_nodes,
    list_failing_primitives,
)
from hasim.analysis.node_signatures import SignatureReader
from hasim.analysis.reaction import SHORT_TIMEOUT_SECONDS, ReactionSimulator, SimulatedReaction, list_failure_timers
from hasim.analysis.workers import WorldCache
from hasim.core.cib import Cib
from hasim.core.scheduler import schedule
from hasim.core.settings import read_property
from hasim.core.simulate.partition import clear_failures
from hasim.replay.history.state_sampling import MULTIPLE_ACTIVE, StateSample
from hasim.simulator.stack import World
from hasim.simulator.stack.faults.kill_commands import measure_time_to_mid_interval
from hasim.simulator.stack.status.cluster_status import unpack_cached
from hasim.simulator.stack.status.viewpoint import find_viewpoint

FailurePath = tuple[FailureEvent, ...]

_TIMER_SPACING_SECONDS: Final = 60
"""The pause before an event while failures are waiting to expire, so that they expire one at a time."""


class OutageCause(StrEnum):
    """Why a service is unavailable. The first three end by themselves, and the others last until a repair."""

    FAILOVER = "failover"
    PROCESS_RECOVERY = "process_recovery"
    FAILBACK = "failback"
    ALL_NODES_DOWN = "all_nodes_down"
    NO_QUORUM = "no_quorum"
    WAIT_FOR_ALL = "wait_for_all"
    NO_ELIGIBLE_NODE = "no_eligible_node"
    FAIL_COUNT = "fail_count"
    UNFENCED = "unfenced"
    RETRYING = "retrying"
    OTHER = "other"
    SPLIT_BRAIN = "split_brain"
    NEVER_RECOVERS = "never_recovers"


class RestingState(NamedTuple):
    """A cluster in which nothing more happens until the next failure or repair.

    Attributes
    ----------
    key : tuple of str
        The sorted signatures of the nodes, which are equal for equivalent states.
    events : dict of FailureEvent to float
        What can happen next, with a factor for its rate. One event stands for those of all equivalent nodes. For the
        expiry of a failure, the factor is the sum of the reciprocals of the timeouts.
    racing_resources : int
        The number of running resources whose next failure adds to a fail count, unless that expires first.
    down : tuple of str
        The services that are unavailable.
    down_fraction : float
        The fraction of the time in which they are. It is 0 or 1, unless the cluster keeps retrying.
    cause : OutageCause or None
        Why they are.
    is_restless : bool
        Whether the cluster keeps retrying.
    nodes_up, isolated : int
        The numbers of nodes that are powered on, and that are cut off.
    """

    key: tuple[str, ...]
    events: dict[FailureEvent, float]
    racing_resources: int
    down: tuple[str, ...]
    down_fraction: float
    cause: OutageCause | None
    is_restless: bool
    nodes_up: int
    isolated: int


class EventResult(NamedTuple):
    """The state after an event, or None if it is unknown, and the `SimulatedReaction` that led there.

    `work` is the number of simulated events, which does not depend on the computer.
    """

    state: RestingState | None
    inputs: tuple[InputData, ...]
    downtime: dict[tuple[str, ...], float]
    work: int


class RestingStateSpace(WorldCache[FailureEvent]):
    """The worlds that failures and repairs reach from a healthy one."""

    def __init__(self, start: World) -> None:
        super().__init__(start)
        self.nodes = list_failing_nodes(start)
        self._signatures = SignatureReader(start, self.nodes)
        self._simulator = ReactionSimulator()
        self._visited: set[tuple[str, ...]] = set()

    def describe_start(self, services: Sequence[str]) -> RestingState:
        """Return the initial state."""
        sample = self._simulator.sampler.sample(self.start)
        return self._describe(SimulatedReaction(self.start, sample, (), {}, None, True), (), services)

    def simulate(self, task: tuple[FailurePath, Sequence[str]]) -> EventResult:
        """Simulate the last event of a path, and measure the given services."""
        path, services = task
        reaction = self._react(path, services)
        before = self._get_known_world(path[:-1])
        work = reaction.world.number - before.number
        if not reaction.is_finished:
            return EventResult(None, reaction.inputs, reaction.downtime, work)
        state = self._describe(reaction, path, services)
        if state.key not in self._visited:  # Only the first of several equivalent worlds is explored.
            self._visited.add(state.key)
            self._store(path, reaction.world)
        return EventResult(state, reaction.inputs, reaction.downtime, work)

    def _simulate_last_event(self, path: FailurePath) -> World:
        return self._react(path, ()).world

    def _get_known_world(self, path: FailurePath) -> World:
        world = self.get_world(path)
        assert world is not None
        return world

    def _react(self, path: FailurePath, services: Sequence[str]) -> SimulatedReaction:
        world, event = self._get_known_world(path[:-1]), path[-1]
        sample = self._simulator.sampler.sample(world)
        if event.kind is EventKind.EXPIRE:
            inputs = []
        elif event.kind is EventKind.VISIT:
            inputs = build_visit_inputs(world, sample)
        else:
            inputs = build_event_inputs(world, event, self.nodes, _find_isolated(path[:-1]))
        return self._simulator.simulate(world, _choose_pause(world, sample, event), inputs, services)

    def _describe(self, reaction: SimulatedReaction, path: FailurePath, services: Sequence[str]) -> RestingState:
        world, sample, cycle = reaction.world, reaction.sample, reaction.cycle
        isolated = _find_isolated(path)
        signatures = self._signatures.read(world, sample, isolated)

        # Equivalent nodes have equivalent futures, so the event of the first one stands for them all.
        firsts = {signature: node for node, signature in reversed(signatures.items())}
        events: dict[FailureEvent, float] = {}
        for event, factor in self._list_events(world, sample, isolated):
            if event.node in signatures:
                event = event._replace(node=firsts[signatures[event.node]])
            events[event] = events.get(event, 0) + factor

        down = sample.select_unavailable(services)
        fraction = float(bool(down))
        cause = _find_cause(world, sample, self.nodes, down) if down else None
        if cycle and cycle.get(down, 0) < 1:
            down = tuple(name for name in services if any(name in names for names in cycle))
            fraction, cause = sum(cycle.values()), OutageCause.RETRYING
        return RestingState(
            key=(*sorted(signatures.values()), f"{cause} {down}"),
            events=events,
            racing_resources=_count_racing_resources(world, sample),
            down=down,
            down_fraction=fraction,
            cause=cause,
            is_restless=cycle is not None,
            nodes_up=sum(world.machines[node].on for node in self.nodes),
            isolated=len(isolated),
        )

    def _list_events(
        self, world: World, sample: StateSample, isolated: set[str]
    ) -> Iterator[tuple[FailureEvent, float]]:
        for node in self.nodes:
            yield FailureEvent(EventKind.REPAIR if world.machines[node].broken else EventKind.FAIL, node), 1
            yield FailureEvent(EventKind.RECONNECT if node in isolated else EventKind.ISOLATE, node), 1
        for primitive in list_failing_primitives(sample.catalog):
            hosts = find_instances(world, primitive)
            for node in hosts:
                yield FailureEvent(EventKind.KILL, node, primitive), 1 / len(hosts)
        if build_visit_inputs(world, sample):
            yield FailureEvent(EventKind.VISIT), 1
        for timer in list_failure_timers(world, sample):
            if timer.timeout > SHORT_TIMEOUT_SECONDS:
                yield FailureEvent(EventKind.EXPIRE), 1 / timer.timeout


def _count_racing_resources(world: World, sample: StateSample) -> int:
    timed = {timer.resource for timer in list_failure_timers(world, sample)}
    running = {name for name, _ in sample.roles}
    return sum(sample.catalog.thresholds.get(name, 1) > 1 for name in timed & running)


def _choose_pause(world: World, sample: StateSample, event: FailureEvent) -> float:
    """Return the seconds to wait before an event."""
    remaining = min((timer.remaining for timer in list_failure_timers(world, sample)), default=0)
    if event.kind is EventKind.EXPIRE:
        return max(remaining, 0)
    pause: float = _TIMER_SPACING_SECONDS if remaining > 2 * _TIMER_SPACING_SECONDS else 0
    if event.kind is EventKind.KILL:  # On average, a process fails halfway between two monitors.
        pause += measure_time_to_mid_interval(world, find_instances(world, event.resource)[event.node], after=pause)
    return pause


def _find_isolated(path: FailurePath) -> set[str]:
    isolated: set[str] = set()
    for event in path:
        if event.kind in (EventKind.ISOLATE, EventKind.RECONNECT):
            isolated ^= {event.node}
    return isolated


def _find_cause(world: World, sample: StateSample, nodes: Sequence[str], down: Sequence[str]) -> OutageCause:
    """Return why services are unavailable, or OTHER if that is not certain."""
    if any(sample.down[name] == MULTIPLE_ACTIVE for name in down):
        return OutageCause.SPLIT_BRAIN
    if not any(world.machines[node].on and not world.stacks[node].remoted for node in nodes):
        return OutageCause.ALL_NODES_DOWN
    viewpoint = find_viewpoint(world)
    if viewpoint is None:
        return OutageCause.OTHER

    if not viewpoint.is_quorate and read_property(viewpoint.cib, "no_quorum_policy") != "ignore":
        corosync = world.stacks[viewpoint.node].corosync
        has_enough_votes = corosync is not None and corosync.waiting and corosync.total >= corosync.quorum
        return OutageCause.WAIT_FOR_ALL if has_enough_votes else OutageCause.NO_QUORUM
    cluster = unpack_cached(viewpoint.cib, int(world.now), world.timezone)
    if cluster.options.fencing_enabled and any(node.unclean for node in cluster.nodes):
        return OutageCause.UNFENCED
    return _find_placement_cause(viewpoint.cib, world, sample, down)


def _find_placement_cause(cib: Cib, world: World, sample: StateSample, down: Sequence[str]) -> OutageCause:
    """Return why services are unavailable in a partition that may run them, by asking the scheduler."""
    members = {member for name in down for member in sample.catalog.members[name]}
    if _can_place(cib, world, members):
        return OutageCause.OTHER
    if sample.fail_counts:
        failed = {name for name, _ in sample.fail_counts}
        if _can_place(clear_failures(cib, failed, list(world.machines)), world, members):
            return OutageCause.FAIL_COUNT
    return OutageCause.NO_ELIGIBLE_NODE


def _can_place(cib: Cib, world: World, primitives: set[str]) -> bool:
    """Return whether the scheduler finds a node for each of the primitives."""
    placed = {leaf.configured_id for leaf in schedule(cib, int(world.now)).cluster.leaves() if leaf.assigned}
    return primitives <= placed
