"""Inject one disturbance into a world, measure its effect on each service, and detect endless recovery."""

from collections.abc import Hashable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from enum import StrEnum
from functools import partial
from typing import Final

from hasim.analysis.faults import Disturbance, build_inputs
from hasim.analysis.state_key import compute_state_key
from hasim.core.scheduler import schedule
from hasim.explain.mistakes.dependencies import find_stranded_addresses
from hasim.replay.log.inputs import SessionInput
from hasim.replay.sandbox import Sandbox
from hasim.simulator.stack.daemons import events
from hasim.simulator.stack.daemons.pacemakerd import daemon_name
from hasim.simulator.stack.settle import is_busy
from hasim.simulator.stack.status.cluster_status import get_current_cib, read_status, unpack_cached
from hasim.simulator.stack.status.records import (
    FenceFailureRecord,
    FenceRequestRecord,
    FenceSuccessRecord,
    MembershipRecord,
    TransitionRecord,
)
from hasim.simulator.stack.status.service_availability import (
    Service,
    ServiceMonitor,
    ServicePartKind,
    ServiceState,
    read_activity,
)
from hasim.simulator.stack.world import Simulation, World

WARMUP_TRANSITIONS: Final = 5
"""Number of initial transitions that count as normal recovery."""


class LivelockDetector:
    """A detector of repeated states in a simulation."""

    def __init__(self) -> None:
        self.start_ms: int | None = None
        """The start of the detected livelock, if any."""
        self._simulation: Simulation | None = None
        self._record_count = 0
        self._transition_count = 0
        self._visited: dict[Hashable, tuple[int, frozenset[int]]] = {}

    def detect(self, sim: Simulation) -> bool:
        """Return whether the cluster has returned to an earlier state."""
        if sim is not self._simulation:  # Each input has a simulation of its own.
            self._simulation, self._record_count = sim, 0
        new = sim.records[self._record_count :]
        self._record_count = len(sim.records)
        transitions = sum(isinstance(record, TransitionRecord) for record in new)
        self._transition_count += transitions
        if transitions and self._transition_count > WARMUP_TRANSITIONS:
            awaited, key = sim.get_pending_ids(), (compute_state_key(sim), tuple(_iter_retry_counters(sim)))
            time, awaited_before = self._visited.setdefault(key, (sim.time, awaited))
            if time < sim.time and not awaited_before & awaited:
                self.start_ms = time
        return self.start_ms is not None


def _iter_retry_counters(sim: Simulation) -> Iterator[Hashable]:
    """Yield the counters of failed fencing attempts and daemon respawns."""
    for stack in sim.stacks.values():
        if stack.controller is not None:
            yield frozenset(stack.controller.fence_failures.items())
        if stack.launcher is not None:
            yield frozenset(stack.launcher.respawns.items())


IDLE_THRESHOLD_MS: Final = 240_000
"""The idle time after which an unsettled cluster is assumed to be waiting only for a slow monitor."""
MAX_SELF_RECOVERY_MS: Final = 3_600_000
"""How long to wait for the cluster to end an outage without an administrator."""
MAX_RECHECKS: Final = 3
"""The maximum number of recheck timers to wait for within `MAX_SELF_RECOVERY_MS`."""
MAX_FENCING_WAITS: Final = 6
"""The maximum number of 600-second periods to wait for the DC to give up on fence devices that time out."""
ACTIVITY_KINDS: Final = (TransitionRecord, FenceSuccessRecord, FenceRequestRecord, MembershipRecord)

MONITORED_KINDS: Final = frozenset({"fails", "host-down", "unreachable"})
"""The faults that only a recurring monitor detects."""


class ServiceVerdict(StrEnum):
    """The final state of a service after a disturbance.

    Examples
    --------
    >>> [verdict.name for verdict in ServiceVerdict if verdict.is_outage]
    ['DOWN', 'MULTIPLE_ACTIVE', 'FLAPPING']
    """

    STAYS = "stays"
    RECOVERS = "back"
    MOVES = "moves"
    DOWN = "down"
    MULTIPLE_ACTIVE = "twice"
    FLAPPING = "restless"

    @property
    def is_outage(self) -> bool:
        """Whether an administrator has to intervene."""
        return self in (ServiceVerdict.DOWN, ServiceVerdict.MULTIPLE_ACTIVE, ServiceVerdict.FLAPPING)


@dataclass(frozen=True, slots=True)
class ServiceOutcome:
    """The effect of a disturbance on one service.

    Attributes
    ----------
    service : str
        Id of a top-level resource.
    verdict : ServiceVerdict
        The final state.
    nodes : tuple of str
        The nodes that run the service afterward.
    downtime : float or None
        Seconds without correct service. None if only the scheduler was consulted.
    conflict : str or None
        What is active on several nodes: "data", "address", or "program".
    """

    service: str
    verdict: ServiceVerdict
    nodes: tuple[str, ...] = ()
    downtime: float | None = 0
    conflict: ServicePartKind | None = None


@dataclass(frozen=True, slots=True)
class InjectionResult:
    """The result of an injection: the resulting world, the inputs that produced it, and each service's outcome."""

    event: Disturbance
    world: World = field(repr=False)
    inputs: tuple[SessionInput, ...] = ()
    outcomes: tuple[ServiceOutcome, ...] = ()
    providers_before: tuple[tuple[str, ...], ...] = ()

    @property
    def outages(self) -> tuple[ServiceOutcome, ...]:
        """The outcomes that require an administrator to intervene."""
        return tuple(outcome for outcome in self.outcomes if outcome.verdict.is_outage)

    @property
    def hides_failed_fencing(self) -> bool:
        """Whether a node that lost power remains unfenced without causing an outage."""
        if self.event.kind != "power-off" or self.outages or (cib := get_current_cib(self.world)) is None:
            return False
        cluster = unpack_cached(cib, int(self.world.now), self.world.timezone)
        is_unclean = any(node.unclean for node in cluster.nodes if node.name == self.event.node)
        # In maintenance mode, the lost node is reported with maintenance mode as the cause instead.
        return is_unclean and cluster.options.fencing_enabled and not cluster.options.maintenance_mode


class DowntimeMeter:
    """An accumulator for the downtime of each service during a simulation."""

    def __init__(self, watcher: ServiceMonitor, world: World) -> None:
        self._watcher = watcher
        self._since = world.time
        self.initial = self.current = watcher.assess(world.machines, world.network)
        self.downtime_ms = [0] * len(self.current)
        self.last_down_ms = [0] * len(self.current)
        self.concurrent_writes: dict[int, ServiceState] = {}
        """The first state with two writers, by service index. Even a brief overlap corrupts data."""

    def observe(self, sim: Simulation) -> bool:
        """Add the downtime since the last call. Always return False, so that the simulation continues."""
        elapsed = sim.time - self._since
        if elapsed:
            for index, served in enumerate(self.current):
                if not served.is_available:
                    self.downtime_ms[index] += elapsed
                    self.last_down_ms[index] = sim.time
                if served.twice is ServicePartKind.DATA:
                    self.concurrent_writes.setdefault(index, served)
            self._since = sim.time
        self.current = self._watcher.assess(sim.machines, sim.network)
        return False


def inject_disturbance(world: World, event: Disturbance, services: Sequence[Service]) -> InjectionResult | None:
    """Inject an event and settle. Return None if it does not apply, has no effect, or a command fails.

    The simulated DC always wins a fence race, whereas a real one may lose. A partition is therefore also tried with
    another DC, and the worse result is returned, including the inputs that force the election.
    """
    result = _inject_once(world, event, services)
    is_partition = event.kind in ("cut", "site-cut", "isolated")
    if result is None or not is_partition or not _has_activity(result.world, (FenceSuccessRecord,), world.time):
        return result
    election = _elect_other_dc(world, services)
    alternative = _inject_once(election.world, event, services) if election is not None else None
    if election is None or alternative is None or _measure_impact(alternative) <= _measure_impact(result):
        return result
    return replace(alternative, inputs=(*election.inputs, *alternative.inputs))


def _elect_other_dc(world: World, services: Sequence[Service]) -> InjectionResult | None:
    """Move the DC role to another node without lasting side effects. Return None if that is impossible.

    Restarting a controller clears its node's transient attributes, such as promotion scores. Most agents restore them
    in their next monitor; otherwise, the node must be rebooted.
    """
    dc = next((stack.controller.dc for stack in world.stacks.values() if stack.controller is not None), "")
    expected = _list_attribute_names(world, dc)
    for event in (Disturbance("killed", dc, daemon_name(world.dialect, "controld")), Disturbance("reboot", dc)):
        election = _inject_once(world, event, services)
        if election is None or election.outages:
            continue
        sandbox = Sandbox(election.world)
        if not expected <= _list_attribute_names(sandbox.world, dc):
            due = _find_last_pending_monitor(sandbox.world, sandbox.world.time + 1)
            sandbox.apply({"wait": max(due - sandbox.world.time, 0) / 1000})
            sandbox.settle()
        if expected <= _list_attribute_names(sandbox.world, dc):
            return replace(election, world=sandbox.world, inputs=(*election.inputs, *sandbox.inputs))
    return None


def _list_attribute_names(world: World, node: str) -> set[str]:
    """Return the names of a node's transient attributes, excluding internal and failure-related attributes."""
    status = read_status(world, node)
    names = status.attributes.get(node, ()) if status is not None else ()
    return {name for name in names if not name.startswith("#")}


def _measure_impact(result: InjectionResult) -> tuple[int, int]:
    """Return the number of lost services and the number of affected services."""
    return len(result.outages), sum(outcome.verdict is not ServiceVerdict.STAYS for outcome in result.outcomes)


def _inject_once(world: World, event: Disturbance, services: Sequence[Service]) -> InjectionResult | None:
    """Inject an event without changing the DC."""
    meter = DowntimeMeter(ServiceMonitor(services), world)
    sandbox = Sandbox(world, meter.observe)
    flapping_since: int | None = None
    for _ in range(event.times):
        inputs = build_inputs(sandbox.world, event)
        if not inputs:
            break
        before = sandbox.world
        if not sandbox.apply(*inputs) or _has_no_effect(event, before, sandbox.world, services):
            return None
        injected = sandbox.world.time
        flapping_since = _settle(sandbox, meter)
        if event.kind in MONITORED_KINDS and (due := _find_last_pending_monitor(sandbox.world, injected)):
            sandbox.apply({"wait": (due - sandbox.world.time) / 1000})
            flapping_since = _settle(sandbox, meter)
    if not sandbox.steps:
        return None
    outcomes = tuple(_assess_outcomes(services, meter, sandbox.world, flapping_since))
    outcomes = _mark_unserved(outcomes, services, world, sandbox.world)
    result = InjectionResult(event, sandbox.world, sandbox.inputs, outcomes, tuple(state.by for state in meter.initial))
    if any(outcome.verdict is ServiceVerdict.DOWN for outcome in outcomes):
        return _await_self_recovery(result, sandbox, meter, services)
    return result


def _has_no_effect(event: Disturbance, before: World, after: World, services: Sequence[Service]) -> bool:
    """Return whether a resource still serves after its injected failure, for example through a surviving process."""
    parts = [part for service in services for part in service.parts if event.kind == "fails" and part.id == event.other]
    if not parts:
        return False
    old, new = (read_activity(world.machines[event.node], parts) for world in (before, after))
    return bool(new.serving) and new == old


def _mark_unserved(
    outcomes: tuple[ServiceOutcome, ...], services: Sequence[Service], before: World, after: World
) -> tuple[ServiceOutcome, ...]:
    """Count an address as down if every service runs, but the address no longer leads to its server."""
    if any(outcome.verdict.is_outage for outcome in outcomes) or not (lost := _find_stranded(after, services)):
        return outcomes
    lost -= _find_stranded(before, services)
    return tuple(
        replace(item, verdict=ServiceVerdict.DOWN, nodes=()) if item.service in lost else item for item in outcomes
    )


def _find_stranded(world: World, services: Sequence[Service]) -> set[str]:
    """Return the services whose address is on a node without its server."""
    has_address = {any(part.kind is ServicePartKind.ADDRESS for part in service.parts) for service in services}
    if has_address != {True, False} or (cib := get_current_cib(world)) is None:
        return set()
    return {error.subject for error in find_stranded_addresses(schedule(cib, int(world.now)).cluster)}


def _settle(sandbox: Sandbox, meter: DowntimeMeter) -> int | None:
    """Let the cluster settle. Return the start (ms) of an endless recovery, or None."""
    livelock = LivelockDetector()
    for _ in range(MAX_FENCING_WAITS):
        if sandbox.settle(partial(_observe, meter, livelock)):
            return None
        if livelock.start_ms is not None or not _is_retrying_fencing(sandbox.world):
            break
    since = livelock.start_ms
    if since is None:
        if not is_busy(Simulation(sandbox.world)):  # The time limit expired before a slow monitor was due.
            return None
        since = sandbox.world.time - IDLE_THRESHOLD_MS
    return since if _has_activity(sandbox.world, ACTIVITY_KINDS, since) else None


def _is_retrying_fencing(world: World) -> bool:
    """Return whether recent activity consists only of failed fencing. The DC stops after ``stonith-max-attempts``."""
    return _has_activity(world, (FenceFailureRecord,), world.time - IDLE_THRESHOLD_MS) and not _has_activity(
        world, (FenceSuccessRecord,), world.time - IDLE_THRESHOLD_MS
    )


def _find_last_pending_monitor(world: World, since: int) -> int:
    """Return the time (ms) by which every monitor will have run again after `since`, or 0 if none is pending."""
    pending = {
        monitor.event
        for stack in world.stacks.values()
        if stack.executor is not None
        for monitor in stack.executor.recurring.values()
        if monitor.last_run_at < since and monitor.request.agent_class != "stonith"
    }
    return max((timer.time for timer in world.agenda if timer.number in pending), default=0)


def _await_self_recovery(
    result: InjectionResult, sandbox: Sandbox, meter: DowntimeMeter, services: Sequence[Service]
) -> InjectionResult:
    """Wait for recheck timers, such as a failure timeout, and return the result with the fewest outages."""
    best = result
    for _ in range(MAX_RECHECKS):
        due = min(
            (timer.time for timer in sandbox.world.agenda if isinstance(timer.data, events.RecheckDue)), default=None
        )
        if due is None or due > result.world.time + MAX_SELF_RECOVERY_MS:
            break
        sandbox.apply({"wait": (due - sandbox.world.time) / 1000})
        sandbox.settle()
        outcomes = tuple(_assess_outcomes(services, meter, sandbox.world, None))
        later = replace(result, world=sandbox.world, inputs=sandbox.inputs, outcomes=outcomes)
        if len(later.outages) < len(best.outages):
            best = later
        if not best.outages:
            break
    return best


def _observe(meter: DowntimeMeter, livelock: LivelockDetector, sim: Simulation) -> bool:
    return meter.observe(sim) or livelock.detect(sim)


def _has_activity(world: World, kinds: tuple[type, ...], since: int) -> bool:
    """Return whether the last input recorded an event of these kinds after `since` (ms)."""
    return any(isinstance(record, kinds) and record.time > since for record in world.records)


def _assess_outcomes(
    services: Sequence[Service], meter: DowntimeMeter, world: World, flapping_since: int | None
) -> list[ServiceOutcome]:
    """Classify each service; `flapping_since` is the start (ms) of a livelock, if any."""
    outcomes = []
    fence_loop = flapping_since is not None and _has_activity(world, (FenceSuccessRecord,), flapping_since)
    for index, service in enumerate(services):
        before, now = meter.initial[index], meter.current[index]
        downtime = meter.downtime_ms[index] / 1000
        writers = meter.concurrent_writes.get(index)
        if writers is not None and before.twice is not ServicePartKind.DATA:
            outcomes.append(
                ServiceOutcome(
                    service.name, ServiceVerdict.MULTIPLE_ACTIVE, writers.holders, downtime, ServicePartKind.DATA
                )
            )
        elif fence_loop or (flapping_since is not None and meter.last_down_ms[index] > flapping_since):
            outcomes.append(ServiceOutcome(service.name, ServiceVerdict.FLAPPING, now.by, downtime))
        elif now.twice is not None:
            outcomes.append(
                ServiceOutcome(service.name, ServiceVerdict.MULTIPLE_ACTIVE, now.holders, downtime, now.twice)
            )
        elif not now.by:
            outcomes.append(ServiceOutcome(service.name, ServiceVerdict.DOWN, (), downtime))
        elif not downtime:
            outcomes.append(ServiceOutcome(service.name, ServiceVerdict.STAYS, now.by))
        else:
            verdict = ServiceVerdict.RECOVERS if set(now.by) == set(before.by) else ServiceVerdict.MOVES
            outcomes.append(ServiceOutcome(service.name, verdict, now.by, downtime))
    return outcomes
