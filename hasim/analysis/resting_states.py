"""The states of the Markov chain: a cluster at rest, and what can happen to it."""

from collections.abc import Collection, Hashable, Iterator, Mapping, Sequence
from typing import Final, NamedTuple

from hasim.analysis.failure_model import (
    PROCESS_RATES,
    EventKind,
    FailureEvent,
    InputData,
    build_event_inputs,
    build_visit_inputs,
    find_instances,
    list_failing_nodes,
    list_failing_primitives,
    needs_cleanup,
)
from hasim.analysis.node_signatures import SignatureReader
from hasim.analysis.outage_causes import NamedCause, OutageCause, name_outage, name_recovery
from hasim.analysis.reaction import (
    SHORT_TIMEOUT_SECONDS,
    CountKey,
    ReactionSimulator,
    SimulatedReaction,
    list_failure_timers,
    read_count_rules,
    select_decisive_counts,
)
from hasim.analysis.workers import WorldCache
from hasim.core.failcount import format_name
from hasim.replay.history.state_sampling import StateSample
from hasim.replay.log.board_actions import build_command
from hasim.simulator.stack import World
from hasim.simulator.stack.faults.kill_commands import measure_time_to_mid_interval
from hasim.simulator.stack.status.cluster_status import read_fail_counts

FailurePath = tuple[FailureEvent, ...]

_TIMER_SPACING_SECONDS: Final = 60
"""The pause before an event while failures are waiting to expire, so that they expire one at a time."""
_MAX_SHOWN_KILLS: Final = 10
"""The number of kills that an example shows on the way to a threshold. Beyond that, it sets the fail count."""


class RestingState(NamedTuple):
    """A cluster in which nothing more happens until the next failure or repair.

    Attributes
    ----------
    key : tuple of str
        The sorted signatures of the nodes, which are equal for equivalent states.
    nodes : tuple of str
        The nodes, in the order of their signatures.
    events : dict of FailureEvent to float
        What can happen next, with a factor for its rate. One event stands for those of all equivalent nodes. For the
        expiry of a failure, the factor is the rate.
    decisive_counts : frozenset of (str, str)
        The primitives and the nodes of the fail counts that are a part of the state.
    needs_cleanup : bool
        Whether the administrator would clear the fail counts.
    down : tuple of str
        The services that are unavailable.
    down_fraction : float
        The fraction of the time in which they are. It is 0 or 1, unless the cluster keeps retrying.
    cause : OutageCause or None
        Why they are.
    members : tuple of str
        The primitives that have failed, if the cause is about them.
    nodes_up, isolated : int
        The numbers of nodes that are powered on, and that are cut off.
    """

    key: tuple[str, ...]
    nodes: tuple[str, ...]
    events: dict[FailureEvent, float]
    decisive_counts: frozenset[CountKey]
    needs_cleanup: bool
    down: tuple[str, ...]
    down_fraction: float
    cause: OutageCause | None
    members: tuple[str, ...]
    nodes_up: int
    isolated: int

    def list_equivalent_nodes(self, node: str) -> list[str]:
        """Return the nodes for which an event on `node` stands, including itself."""
        signatures = dict(zip(self.nodes, self.key, strict=False))
        return [other for other in self.nodes if signatures[other] == signatures.get(node)] or [node]


class EventResult(NamedTuple):
    """The state after an event, or None if it is unknown, and the downtime on the way, as in `SimulatedReaction`.

    `work` is the number of simulated events, which does not depend on the computer. `increments` are those of the fail
    counts that are not a part of the state, and `restarted_nodes` have lost all their fail counts. `recovery` is
    the cause of the downtime.
    """

    state: RestingState | None
    downtime: dict[tuple[str, ...], float]
    work: int
    increments: dict[CountKey, int]
    restarted_nodes: tuple[str, ...] = ()
    recovery: NamedCause = NamedCause(OutageCause.OTHER)


class RestingStateSpace(WorldCache[FailureEvent]):
    """The worlds that failures and repairs reach from a healthy one."""

    def __init__(self, start: World) -> None:
        super().__init__(start)
        self.nodes = list_failing_nodes(start)
        self._signatures = SignatureReader(start, self.nodes)
        self._simulator = ReactionSimulator()
        self.rules = read_count_rules(start, self._simulator.sampler.sample(start))
        self._hosts: dict[Hashable, list[str]] = {}
        self._visited: set[tuple[str, ...]] = set()

    def describe_start(self, services: Sequence[str]) -> RestingState:
        """Return the initial state."""
        sample = self._simulator.sampler.sample(self.start)
        return self._describe(SimulatedReaction(self.start, sample, (), {}, None, True), (), services)

    def simulate(self, task: tuple[FailurePath, Sequence[str]]) -> EventResult:
        """Simulate the last event of a path, and measure the given services."""
        path, services = task
        before = self._get_known_world(path[:-1])
        reaction = self._react(before, path, services)
        work = reaction.world.number - before.number
        if not reaction.is_finished:
            return EventResult(None, reaction.downtime, work, {})
        state = self._describe(reaction, path, services)
        if state.key not in self._visited:  # Only the first of several equivalent worlds is explored.
            self._visited.add(state.key)
            self._store(path, reaction.world)

        event = path[-1]
        counts = read_fail_counts(before) if reaction.sample.fail_counts else {}
        counts[event.resource, event.node] = self._choose_count(counts, event)
        increments = {}
        for key, count in reaction.sample.fail_counts.items():
            if key[0] in self.rules and key not in state.decisive_counts and count > counts.get(key, 0):
                increments[key] = count - counts.get(key, 0)
        restarted = tuple(node for node in self.nodes if _has_restarted(before, reaction.world, node))
        return EventResult(state, reaction.downtime, work, increments, restarted, name_recovery(event, reaction))

    def list_example_inputs(self, path: FailurePath) -> Iterator[Sequence[InputData]]:
        """Yield the inputs of each event of a path, and of the earlier kills that the threshold requires."""
        world = self.start
        for position, event in enumerate(path):
            sample = self._simulator.sampler.sample(world)
            count = sample.fail_counts.get((event.resource, event.node), 0)
            missing = self._choose_count(sample.fail_counts, event) - count
            for _ in range(min(missing, _MAX_SHOWN_KILLS)):
                reaction = self._react(world, (*path[:position], event._replace(reaches_threshold=False)), ())
                if reaction.sample.roles != sample.roles:
                    break
                world = reaction.world
                yield reaction.inputs
            reaction = self._react(world, path[: position + 1], ())
            world = reaction.world
            yield reaction.inputs

    def _simulate_last_event(self, path: FailurePath) -> World:
        return self._react(self._get_known_world(path[:-1]), path, ()).world

    def _get_known_world(self, path: FailurePath) -> World:
        world = self.get_world(path)
        assert world is not None
        return world

    def _react(self, world: World, path: FailurePath, services: Sequence[str]) -> SimulatedReaction:
        """Simulate the last event of a path in the world before it."""
        event = path[-1]
        sample = self._simulator.sampler.sample(world)
        pause = _choose_pause(world, sample, event)
        if event.kind is EventKind.EXPIRE:
            pause, inputs = self._plan_expiry(world, sample, event)
        elif event.kind is EventKind.VISIT:
            inputs = build_visit_inputs(world, sample)
        else:
            inputs = build_event_inputs(world, event, self.nodes, _find_isolated(path[:-1]))
        preparation: list[InputData] = [{"wait": round(pause, 3)}] if pause else []
        count = self._choose_count(sample.fail_counts, event)
        if count != sample.fail_counts.get((event.resource, event.node), 0):
            preparation += _build_count_inputs(world, event, count)
        return self._simulator.simulate(world, preparation, inputs, services)

    def _choose_count(self, counts: Mapping[CountKey, int], event: FailureEvent) -> int:
        """Return the fail count that an event needs. It is the present one, unless a kill would have another result."""
        count = counts.get((event.resource, event.node), 0)
        rule = self.rules.get(event.resource)
        if event.kind is not EventKind.KILL or rule is None or count >= rule.threshold:
            return count
        return rule.threshold - 1 if event.reaches_threshold else min(count, rule.threshold - 2)

    def _plan_expiry(self, world: World, sample: StateSample, event: FailureEvent) -> tuple[float, list[InputData]]:
        """Return the pause and the inputs that end a fail count. A cleanup does it if another would expire first."""
        decisive = select_decisive_counts(sample, self.rules)
        timers = [timer for timer in list_failure_timers(world, sample) if (timer.resource, timer.node) in decisive]
        first = min(timers, key=lambda timer: timer.remaining, default=None)
        if first and (first.resource, first.node) == (event.resource, event.node):
            return max(first.remaining, 0), []
        node, line = build_command(world, {"verb": "cleanup", "target": event.resource, "node": event.node}, "en")
        return 0, [{"at": node, "run": line}]

    def _describe(self, reaction: SimulatedReaction, path: FailurePath, services: Sequence[str]) -> RestingState:
        world, sample, cycle = reaction.world, reaction.sample, reaction.cycle
        isolated = _find_isolated(path)
        counts = select_decisive_counts(sample, self.rules)
        for name, node in list(counts):
            if name in reaction.looping and name not in sample.catalog.thresholds and counts[name, node] == 1:
                del counts[name, node]  # The primitive is only between two restarts.
        signatures = self._signatures.read(world, sample, isolated, counts)

        # Equivalent nodes have equivalent futures, so the event of the first one stands for them all.
        firsts = {signature: node for node, signature in reversed(signatures.items())}
        events: dict[FailureEvent, float] = {}
        for event, factor in self._list_events(world, sample, isolated, counts):
            if event.node in signatures:
                event = event._replace(node=firsts[signatures[event.node]])
            events[event] = events.get(event, 0) + factor

        down = sample.select_unavailable(services)
        fraction = float(bool(down))
        if cycle and cycle.get(down, 0) < 1:
            down = tuple(name for name in services if any(name in names for names in cycle))
            fraction = sum(cycle.values())
        cause, members = name_outage(reaction, down) if down else (None, ())
        if cause is OutageCause.FAIL_COUNT:
            members = tuple(name for name, _ in counts if any(name in sample.catalog.members[each] for each in down))
        return RestingState(
            key=(*sorted(signatures.values()), f"{cause} {down}"),
            nodes=tuple(sorted(signatures, key=signatures.__getitem__)),
            events=events,
            decisive_counts=frozenset(counts),
            needs_cleanup=needs_cleanup(sample),
            down=down,
            down_fraction=fraction,
            cause=cause,
            members=members,
            nodes_up=sum(world.machines[node].on for node in self.nodes),
            isolated=len(isolated),
        )

    def _find_hosts(self, world: World, sample: StateSample, primitive: str) -> list[str]:
        """Return the nodes on which a primitive can crash. Reading them is slow, and many states share a placement."""
        key = primitive, frozenset(sample.roles), frozenset(sample.providers.items())
        if key not in self._hosts:
            self._hosts[key] = list(find_instances(world, primitive))
        return self._hosts[key]

    def _list_events(
        self, world: World, sample: StateSample, isolated: set[str], decisive: Collection[CountKey]
    ) -> Iterator[tuple[FailureEvent, float]]:
        for node in self.nodes:
            yield FailureEvent(EventKind.REPAIR if world.machines[node].broken else EventKind.FAIL, node), 1
            yield FailureEvent(EventKind.RECONNECT if node in isolated else EventKind.ISOLATE, node), 1
        for primitive in list_failing_primitives(sample.catalog):
            hosts = self._find_hosts(world, sample, primitive)
            # Each instance of a clone has the full rate. The copies in a split brain share it, as in a random history.
            factor = 1 if sample.catalog.resources[primitive].clone else 1 / max(len(hosts), 1)
            for node in hosts:
                if primitive in world.machines[node].crash_loops:
                    continue
                yield FailureEvent(EventKind.KILL, node, primitive), factor
                yield FailureEvent(EventKind.CRASH_LOOP, node, primitive), factor
                if primitive in self.rules:
                    yield FailureEvent(EventKind.KILL, node, primitive, reaches_threshold=True), factor
        if build_visit_inputs(world, sample):
            yield FailureEvent(EventKind.VISIT), 1
        for timer in list_failure_timers(world, sample):
            if timer.timeout > SHORT_TIMEOUT_SECONDS and (timer.resource, timer.node) in decisive:
                yield FailureEvent(EventKind.EXPIRE, timer.node, timer.resource), 1 / timer.timeout


def _build_count_inputs(world: World, event: FailureEvent, count: int) -> list[InputData]:
    """Return the input that sets the fail count of a primitive's monitor, if that is running."""
    executor = world.stacks[event.node].executor
    if executor is None:
        return []
    for key in executor.recurring:
        if key.startswith(f"{event.resource}_monitor_"):
            name = format_name(event.resource, "monitor", int(key.rpartition("_")[2]))
            return [{"at": event.node, "run": f"attrd_updater --name '{name}' --update {count}"}]
    return []


def _has_restarted(before: World, after: World, node: str) -> bool:
    machine = after.machines[node]
    return not machine.on or machine.booted != before.machines[node].booted


def _choose_pause(world: World, sample: StateSample, event: FailureEvent) -> float:
    """Return the seconds to wait before an event."""
    remaining = min((timer.remaining for timer in list_failure_timers(world, sample)), default=0)
    pause: float = _TIMER_SPACING_SECONDS if remaining > 2 * _TIMER_SPACING_SECONDS else 0
    if event.kind in PROCESS_RATES.values():  # On average, a process fails halfway between two monitors.
        pause += measure_time_to_mid_interval(world, find_instances(world, event.resource)[event.node], after=pause)
    return pause


def _find_isolated(path: FailurePath) -> set[str]:
    isolated: set[str] = set()
    for event in path:
        if event.kind in (EventKind.ISOLATE, EventKind.RECONNECT):
            isolated ^= {event.node}
    return isolated
