"""Simulate one failure or repair until the cluster has come to rest, and measure the downtime on the way."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from typing import Final, NamedTuple

from hasim.analysis.failure_model import InputData
from hasim.analysis.fault_injection import LivelockDetector
from hasim.core.cib import INFINITY
from hasim.core.failcount import get_fail_count
from hasim.replay.history.state_sampling import StateSample, StateSampler
from hasim.replay.sandbox import Sandbox
from hasim.simulator.linux.events import UnitRestartDue
from hasim.simulator.stack import Simulation, World
from hasim.simulator.stack.daemons.events import RecheckDue
from hasim.simulator.stack.settle import is_only_monitoring
from hasim.simulator.stack.status.cluster_status import unpack_cached
from hasim.simulator.stack.status.viewpoint import find_viewpoint

SHORT_TIMEOUT_SECONDS: Final = 600
"""The longest ``failure-timeout`` that is simulated as a part of the reaction. A longer one is an event of its own."""
_WAIT_SECONDS: Final = 30
_MAX_WAITS: Final = 120
"""The limit for a reaction that neither ends nor repeats itself, which gives it at least an hour."""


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
    """

    world: World
    sample: StateSample
    inputs: tuple[InputData, ...]
    downtime: dict[tuple[str, ...], float]
    cycle: dict[tuple[str, ...], float] | None
    is_finished: bool


class _Observer:
    """An observer of a simulation, which records when services are unavailable and notices an endless cycle."""

    def __init__(self, services: Sequence[str], sampler: StateSampler) -> None:
        self._services, self._sampler = services, sampler
        self._livelock = LivelockDetector()
        self._changes: list[tuple[int, tuple[str, ...]]] = []
        self.cycle_ms: tuple[int, int] | None = None

    def __call__(self, sim: Simulation) -> bool:
        """Look at the state that lasts until the next event. Return False, so that the simulation continues."""
        if sim.peek_time() != sim.time:
            down = self._sampler.sample(sim).select_unavailable(self._services)
            if not self._changes or down != self._changes[-1][1]:
                self._changes.append((sim.time, down))
        if self.cycle_ms is None and self._livelock.detect(sim):
            assert self._livelock.start_ms is not None
            self.cycle_ms = self._livelock.start_ms, sim.time
        return False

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
        self, world: World, pause: float, inputs: Sequence[InputData], services: Sequence[str]
    ) -> SimulatedReaction:
        """Apply inputs, and wait until the cluster rests or is known to repeat itself forever.

        The `pause` before them, in seconds, is not measured, because it is a part of the time in the previous state.
        """
        before = Sandbox(world, lambda _: False)
        if pause:
            before.apply({"wait": round(pause, 3)})
        observer = _Observer(services, self._service_sampler)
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
        )


def measure_time_to_rest(world: World, changed_at: int, sampler: StateSampler) -> float:
    """Return the seconds after which to look again, or 0 at rest. `changed_at` is the time of the last change in ms."""
    sim = Simulation(world)
    if not is_only_monitoring(sim) or sim.list_pending(UnitRestartDue):
        return _WAIT_SECONDS
    awaited = _list_awaited_monitors(world, changed_at)
    if rechecks := sim.list_pending(RecheckDue):
        timers = list_failure_timers(world, sampler.sample(world))
        if any(timer.timeout <= SHORT_TIMEOUT_SECONDS or timer.remaining <= 0 for timer in timers):
            awaited.append(rechecks[0].time)
    return max((min(awaited) - world.time) / 1000, _WAIT_SECONDS) if awaited else 0


def _list_awaited_monitors(world: World, changed_at: int) -> list[int]:
    """Return when the monitors that may find something start or end. Our faults do not affect a fence device."""
    awaited = set()
    for executor in (stack.executor for stack in world.stacks.values() if stack.executor):
        running = {flight.request.name: flight.event for flight in executor.in_flight.values()}
        for name, monitor in executor.recurring.items():
            if monitor.last_run_at < changed_at and monitor.request.agent_class != "stonith":
                awaited.add(running.get(name, monitor.event))
    return [event.time for event in world.agenda if event.number in awaited]


def select_decisive_counts(sample: StateSample) -> dict[tuple[str, str], int]:
    """Return the fail counts that can affect placement, by (primitive, node), and no higher than they can matter."""
    running = {name for name, _ in sample.roles}
    counts = {}
    for (name, node), count in sample.fail_counts.items():
        if name in sample.catalog.thresholds:
            counts[name, node] = min(count, sample.catalog.thresholds[name])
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
