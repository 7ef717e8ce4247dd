"""Simulate one failure or repair until the cluster has come to rest, and measure the downtime on the way."""

from collections import Counter, defaultdict
from collections.abc import Collection, Hashable, Sequence
from typing import Final, NamedTuple

from hasim.analysis.failure_model import InputData, list_crash_loops
from hasim.analysis.fault_injection import LivelockDetector
from hasim.core.cib import INFINITY
from hasim.core.failcount import get_fail_count
from hasim.replay.history.state_sampling import StateSample, StateSampler
from hasim.replay.log.admin_node import read_resources
from hasim.replay.sandbox import Sandbox
from hasim.simulator.engine import EventRecord
from hasim.simulator.linux.events import UnitRestartDue
from hasim.simulator.stack import Simulation, World
from hasim.simulator.stack.daemons.decisions import schedule_cached
from hasim.simulator.stack.daemons.events import RecheckDue
from hasim.simulator.stack.settle import is_only_monitoring
from hasim.simulator.stack.status.cluster_status import get_current_cib, unpack_cached
from hasim.simulator.stack.status.viewpoint import find_viewpoint

CountKey = tuple[str, str]
"""The primitive and the node of a fail count."""

SHORT_TIMEOUT_SECONDS: Final = 600
"""The longest ``failure-timeout`` that is simulated as a part of the reaction. A longer one is an event of its own."""
_WAIT_SECONDS: Final = 30
_MAX_WAITS: Final = 120
"""The limit for a reaction that neither ends nor repeats itself, which gives it at least an hour."""


class CountRule(NamedTuple):
    """The ``migration-threshold`` of a primitive, its ``failure-timeout`` in seconds or 0, and its group's members."""

    threshold: int
    timeout: int
    group: tuple[str, ...]


class FailureTimer(NamedTuple):
    """A fail count that will expire: its ``failure-timeout`` and the time that is left, in seconds."""

    resource: str
    node: str
    timeout: int
    remaining: float


class SimulatedReaction(NamedTuple):
    """The result of an event.

    Attributes
    ----------
    world : World
        The cluster at rest, or somewhere in its endless cycle.
    sample : StateSample
        The state of that world.
    inputs : tuple of dict
        The inputs that led there, including the waits.
    downtime : dict
        The seconds of downtime on the way, by the services that were down together.
    cycle : dict or None
        If the cluster keeps retrying, the fraction of each cycle in which those services are down.
    is_finished : bool
        False if the simulation ended before the cluster rested or repeated itself.
    looping : tuple of str
        The primitives whose crash loops cause the cycle.
    records : tuple of EventRecord
        The events on the way.
    """

    world: World
    sample: StateSample
    inputs: tuple[InputData, ...]
    downtime: dict[tuple[str, ...], float]
    cycle: dict[tuple[str, ...], float] | None
    is_finished: bool
    looping: tuple[str, ...] = ()
    records: tuple[EventRecord, ...] = ()


class _Observer:
    """An observer of a simulation, which records when services are unavailable and notices an endless cycle."""

    def __init__(self, services: Sequence[str], sampler: StateSampler, count_sampler: StateSampler) -> None:
        self._services, self._sampler, self._count_sampler = services, sampler, count_sampler
        self._livelock = LivelockDetector()
        self._changes: list[tuple[int, tuple[str, ...]]] = []
        self.cycle_ms: tuple[int, int] | None = None
        self.looping: tuple[str, ...] = ()
        self._idle_visits: dict[Hashable, list[tuple[int, StateSample]]] = defaultdict(list)

    def __call__(self, sim: Simulation) -> bool:
        """Look at the state that lasts until the next event. Return False, so that the simulation continues."""
        if sim.peek_time() != sim.time:
            down = self._sampler.sample(sim).select_unavailable(self._services)
            if not self._changes or down != self._changes[-1][1]:
                self._changes.append((sim.time, down))
            if self.cycle_ms is None and list_crash_loops(sim) and is_only_monitoring(sim):
                self._detect_crash_cycle(sim)
        if self.cycle_ms is None and self._livelock.detect(sim):
            assert self._livelock.start_ms is not None
            self.cycle_ms = self._livelock.start_ms, sim.time
        return False

    def _detect_crash_cycle(self, sim: Simulation) -> None:
        """Notice that an idle cluster is as it was before, except for fail counts that grow without any effect."""
        sample = self._count_sampler.sample(sim)
        key = frozenset(sample.roles.items()), frozenset(select_decisive_counts(sample).items())
        visits = self._idle_visits[key]
        if visits and visits[-1][1].fail_counts == sample.fail_counts:
            return
        visits.append((sim.time, sample))
        if len(visits) > 2:  # The first round began at the event, and is incomplete.
            start_ms, earlier = visits[-2]
            changed = dict(sample.fail_counts.items() - earlier.fail_counts.items())
            self.looping = tuple(sorted({name for name, node in list_crash_loops(sim) if (name, node) in changed}))
            if self.looping:
                self.cycle_ms = start_ms, sim.time

    def measure(self, start_ms: int, end_ms: int) -> dict[tuple[str, ...], float]:
        """Return the seconds of a period in which each set of services was unavailable."""
        milliseconds: Counter[tuple[str, ...]] = Counter()
        ends = [*(time for time, _ in self._changes[1:]), end_ms]
        for (since, down), until in zip(self._changes, ends, strict=False):
            overlap = min(until, end_ms) - max(since, start_ms)
            if down and overlap > 0:
                milliseconds[down] += overlap
        return {down: total / 1000 for down, total in milliseconds.items()}


class ReactionSimulator:
    """A simulator of reactions, which keeps its samplers because they cache what they have read."""

    def __init__(self) -> None:
        self.sampler = StateSampler()
        self._service_sampler = StateSampler(services_only=True)

    def simulate(
        self, world: World, preparation: Sequence[InputData], inputs: Sequence[InputData], services: Sequence[str]
    ) -> SimulatedReaction:
        """Apply inputs, and wait until the cluster rests or is known to repeat itself forever.

        The `preparation` before them is not measured, because it is a part of the time in the previous state.
        """
        before = Sandbox(world, lambda _: False)
        for data in preparation:
            before.apply(data)
        observer = _Observer(services, self._service_sampler, self.sampler)
        sandbox = Sandbox(before.world, observer)
        for data in inputs:
            sandbox.apply(data)

        changed_at = sandbox.world.time
        seconds: float = _WAIT_SECONDS
        for _ in range(_MAX_WAITS):
            sandbox.apply({"wait": seconds})
            if sandbox.world.records:
                changed_at = sandbox.world.records[-1].time
            seconds = measure_time_to_rest(sandbox.world, changed_at, self.sampler)
            if not seconds or observer.cycle_ms or not sandbox.steps[-1].settled:
                break

        cycle = None
        if observer.cycle_ms:
            start_ms, end_ms = observer.cycle_ms
            cycle = {
                down: 1000 * total / (end_ms - start_ms) for down, total in observer.measure(start_ms, end_ms).items()
            }
        return SimulatedReaction(
            world=sandbox.world,
            sample=self.sampler.sample(sandbox.world),
            inputs=tuple(each.to_json() for each in (*before.inputs, *sandbox.inputs)),
            downtime=observer.measure(before.world.time, sandbox.world.time),
            cycle=cycle,
            is_finished=all(step.settled for step in sandbox.steps) and (not seconds or cycle is not None),
            looping=observer.looping,
            records=tuple(record for step in sandbox.steps for record in step.records),
        )


def measure_time_to_rest(world: World, changed_at: int, sampler: StateSampler) -> float:
    """Return the seconds after which to look again, or 0 at rest. `changed_at` is the time of the last change in ms."""
    sim = Simulation(world)
    if not is_only_monitoring(sim) or sim.list_pending(UnitRestartDue):
        return _WAIT_SECONDS
    awaited = _list_awaited_monitors(world, changed_at)
    if rechecks := sim.list_pending(RecheckDue):
        timers = list_failure_timers(world, sampler.sample(world))
        expires_soon = any(timer.timeout <= SHORT_TIMEOUT_SECONDS or timer.remaining <= 0 for timer in timers)
        if expires_soon or _is_recovery_postponed(sim, rechecks[0].node):
            awaited.append(rechecks[0].time)
    return max((min(awaited) - world.time) / 1000, _WAIT_SECONDS) if awaited else 0


def _is_recovery_postponed(sim: Simulation, dc: str) -> bool:
    """Return whether the next recheck will act on a resource, as after the loss of a remote node without fencing."""
    stack = sim.stacks[dc]
    if stack.controller is None or stack.cib is None:
        return False
    # After failed fencing or in a crash loop, each recheck only repeats an attempt that has already failed.
    if stack.controller.fence_failures or list_crash_loops(sim):
        return False
    decision = schedule_cached(sim, stack.cib, int(sim.now))
    return any(row.runnable for row in decision.summary.resources)


def _list_awaited_monitors(world: World, changed_at: int) -> list[int]:
    """Return when the monitors that may find something start or end. Our faults do not affect a fence device."""
    awaited = set()
    for executor in (stack.executor for stack in world.stacks.values() if stack.executor):
        running = {flight.request.name: flight.event for flight in executor.in_flight.values()}
        for name, monitor in executor.recurring.items():
            if monitor.last_run_at < changed_at and monitor.request.agent_class != "stonith":
                awaited.add(running.get(name, monitor.event))
    return [event.time for event in world.agenda if event.number in awaited]


def read_count_rules(world: World, sample: StateSample) -> dict[str, CountRule]:
    """Return the rules of the primitives that are simply restarted until a lasting fail count reaches its threshold."""
    cib, catalog, resources = get_current_cib(world), sample.catalog, read_resources(world)
    assert cib is not None
    if any(element.get("name") == "on-fail" for element in cib.configuration.walk()):  # It may apply to any monitor.
        return {}
    rules = {}
    for service in catalog.services:
        for leaf in resources[service].leaves():
            name = leaf.configured_id
            threshold = catalog.thresholds.get(name, 0)
            monitors = [element for element in leaf.element.walk() if element.get("name") == "monitor"]
            is_restarted = {monitor.get("on-fail") or "restart" for monitor in monitors} == {"restart"}
            is_plain = name == leaf.name and name not in catalog.promotable
            expires_soon = 0 < leaf.failure_timeout <= SHORT_TIMEOUT_SECONDS
            if threshold > 1 and is_restarted and is_plain and not expires_soon:
                rules[name] = CountRule(threshold, leaf.failure_timeout, catalog.members[service])
    return rules


def select_decisive_counts(sample: StateSample, counted: Collection[str] = ()) -> dict[CountKey, int]:
    """Return the fail counts that can affect placement, no higher than they can matter.

    Those of the `counted` primitives are left out until they reach the threshold.
    """
    running = {name for name, _ in sample.roles}
    counts = {}
    for (name, node), count in sample.fail_counts.items():
        if name in sample.catalog.thresholds:
            threshold = sample.catalog.thresholds[name]
            if count >= threshold or name not in counted:
                counts[name, node] = min(count, threshold)
        elif count >= INFINITY:
            counts[name, node] = INFINITY
        elif name not in running or sample.node_states.get(node) == "standby":  # The result of on-fail.
            counts[name, node] = 1
    return counts


def list_failure_timers(world: World, sample: StateSample) -> list[FailureTimer]:
    """Return a timer for each decisive fail count that will expire."""
    counts = select_decisive_counts(sample)
    if not counts or (viewpoint := find_viewpoint(world)) is None:
        return []
    cluster = unpack_cached(viewpoint.cib, int(world.now), world.timezone)
    timers = {}
    for leaf in cluster.leaves():
        for node in cluster.nodes:
            key = leaf.configured_id, node.name
            if key in counts and (expires := get_fail_count(leaf, node, effective=False).expires):
                timers[key] = FailureTimer(*key, leaf.failure_timeout, expires - world.now)
    return list(timers.values())
