"""One event tried on a world: what becomes of each service, and how long its users wait."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from enum import StrEnum
from functools import partial
from typing import Final

from hasim.analysis.faults import Disturbance, build_inputs
from hasim.analysis.livelock import LivelockDetector
from hasim.linux.fast_replace import replace
from hasim.pacemaker.daemons.pacemakerd import daemon_name
from hasim.pacemaker.services import PartKind, Service, ServiceMonitor, ServiceState
from hasim.pacemaker.world import MutableCluster, World
from hasim.session.inputs import SessionInput
from hasim.session.sandbox import Sandbox

IDLE_THRESHOLD_MS: Final = 240_000
"""A cluster that never settles, but in which nothing has been done for so many ms, only waits for a slow monitor."""
MAX_SELF_RECOVERY_MS: Final = 3_600_000
"""How long an outage may last that the cluster ends by itself, in ms: for longer ones somebody comes."""
MAX_RECHECKS: Final = 3
"""How often the cluster may look again in that time."""
ACTIVITY_KINDS: Final = frozenset({"transition", "fenced", "fencing", "membership"})


class ServiceVerdict(StrEnum):
    """What becomes of a service."""

    STAYS = "stays"
    RECOVERS = "back"
    MOVES = "moves"
    DOWN = "down"
    MULTIPLE_ACTIVE = "twice"
    FLAPPING = "restless"

    @property
    def is_outage(self) -> bool:
        """Whether somebody has to come and mend it."""
        return self in (ServiceVerdict.DOWN, ServiceVerdict.MULTIPLE_ACTIVE, ServiceVerdict.FLAPPING)


@dataclass(frozen=True, slots=True)
class ServiceOutcome:
    """What became of a service. `nodes` are the machines that have it at the end; `kind` says what runs twice.

    `waited` are the seconds in which its users were not served as they should be; None where nobody knows.
    """

    service: str
    verdict: ServiceVerdict
    nodes: tuple[str, ...] = ()
    downtime: float | None = 0
    conflict: PartKind | None = None


@dataclass(frozen=True, slots=True)
class InjectionResult:
    """What an event made of a world: the inputs that it took, and what became of each service, in their order.

    `before` has the machines that served each of them until then.
    """

    event: Disturbance
    world: World = field(repr=False)
    inputs: tuple[SessionInput, ...] = ()
    outcomes: tuple[ServiceOutcome, ...] = ()
    providers_before: tuple[tuple[str, ...], ...] = ()

    @property
    def outages(self) -> tuple[ServiceOutcome, ...]:
        """The services that it takes down, or runs twice."""
        return tuple(each for each in self.outcomes if each.verdict.is_outage)


class DowntimeMeter:
    """Adds up for each service how long it was not served as it should be, while a stage is played."""

    def __init__(self, watcher: ServiceMonitor, world: World) -> None:
        self._watcher = watcher
        self._since = world.time
        self.initial = self.current = watcher.assess(world.machines, world.network)
        self.downtime_ms = [0] * len(self.current)
        self.last_down_ms = [0] * len(self.current)
        """When each of them was not served last (ms)."""
        self.concurrent_writes: dict[int, ServiceState] = {}
        """What two machines wrote, if only for a moment: that harm stays."""

    def observe(self, stage: MutableCluster) -> bool:
        """Called with the stage before each event, which it lets happen."""
        passed = stage.time - self._since
        if passed:
            for index, served in enumerate(self.current):
                if not served.is_available:
                    self.downtime_ms[index] += passed
                    self.last_down_ms[index] = stage.time
                if served.twice is PartKind.DATA:
                    self.concurrent_writes.setdefault(index, served)
            self._since = stage.time
        self.current = self._watcher.assess(stage.machines, stage.network)
        return False


def inject_disturbance(world: World, event: Disturbance, services: Sequence[Service]) -> InjectionResult | None:
    """Let an event happen and the cluster come to rest; None where it cannot happen, or a command is refused.

    Which of two machines that lose each other fences the other is chance. Here it is the DC. So the other one is made
    DC, with which the inputs then begin, if more services are moved or lost by that.
    """
    trial = _inject_once(world, event, services)
    cut = event.kind in ("cut", "site-cut")
    if trial is None or not cut or not _has_activity(trial.world, frozenset({"fenced"}), world.time):
        return trial
    leader = next((one.controller.dc for one in world.stacks.values() if one.controller is not None), "")
    before = _inject_once(world, Disturbance("killed", leader, daemon_name(world.dialect, "controld")), services)
    other = _inject_once(before.world, event, services) if before is not None and not before.outages else None
    if before is None or other is None or _measure_impact(other) <= _measure_impact(trial):
        return trial
    return replace(other, inputs=(*before.inputs, *other.inputs))


def _measure_impact(trial: InjectionResult) -> tuple[int, int]:
    """How many services a trial takes down, and how many it touches."""
    return len(trial.outages), sum(each.verdict is not ServiceVerdict.STAYS for each in trial.outcomes)


def _inject_once(world: World, event: Disturbance, services: Sequence[Service]) -> InjectionResult | None:
    """The same with the DC that there is."""
    clock = DowntimeMeter(ServiceMonitor(services), world)
    sandbox = Sandbox(world, clock.observe)
    restless: int | None = None
    for _ in range(event.times):
        inputs = build_inputs(sandbox.world, event)
        if not inputs:
            break
        if not sandbox.apply(*inputs):
            return None
        circle = LivelockDetector()
        settled = sandbox.settle(partial(_observe, clock, circle))
        since = circle.start_ms if circle.start_ms is not None else sandbox.world.time - IDLE_THRESHOLD_MS
        restless = since if not settled and _has_activity(sandbox.world, ACTIVITY_KINDS, since) else None
    if not sandbox.steps:
        return None
    outcomes = tuple(_assess_outcomes(services, clock, sandbox.world, restless))
    trial = InjectionResult(event, sandbox.world, sandbox.inputs, outcomes, tuple(state.by for state in clock.initial))
    if any(outcome.verdict is ServiceVerdict.DOWN for outcome in outcomes):
        return _await_self_recovery(trial, sandbox, clock, services)
    return trial


def _await_self_recovery(
    trial: InjectionResult, sandbox: Sandbox, clock: DowntimeMeter, services: Sequence[Service]
) -> InjectionResult:
    """What becomes of an outage if nobody comes: a failure may expire, or a connection be tried again.

    Of all that it comes to within :data:`MAX_SELF_RECOVERY_MS` ms the best counts; the trial itself where nothing is mended.
    """
    best = trial
    for _ in range(MAX_RECHECKS):
        due = min((one.time for one in sandbox.world.agenda if one.kind == "recheck"), default=None)
        if due is None or due > trial.world.time + MAX_SELF_RECOVERY_MS:
            break
        sandbox.apply({"wait": (due - sandbox.world.time) / 1000})
        sandbox.settle()
        outcomes = tuple(_assess_outcomes(services, clock, sandbox.world, None))
        later = replace(trial, world=sandbox.world, inputs=sandbox.inputs, outcomes=outcomes)
        if len(later.outages) < len(best.outages):
            best = later
        if not best.outages:
            break
    return best


def _observe(clock: DowntimeMeter, circle: LivelockDetector, stage: MutableCluster) -> bool:
    return clock.observe(stage) or circle.detect(stage)


def _has_activity(world: World, kinds: frozenset[str], since: int) -> bool:
    """Whether such things still happened at the end of a time in which the cluster did not come to rest."""
    return any(one.kind in kinds and one.time > since for one in world.records)


def _assess_outcomes(
    services: Sequence[Service], clock: DowntimeMeter, world: World, restless: int | None
) -> list[ServiceOutcome]:
    """What became of each service; `restless` is since when (ms) the cluster has done the same things for ever."""
    found = []
    fights = restless is not None and _has_activity(world, frozenset({"fenced"}), restless)
    for index, service in enumerate(services):
        before, now = clock.initial[index], clock.current[index]
        waited = clock.downtime_ms[index] / 1000
        torn = clock.concurrent_writes.get(index)
        if torn is not None and before.twice is not PartKind.DATA:
            found.append(
                ServiceOutcome(service.name, ServiceVerdict.MULTIPLE_ACTIVE, torn.holders, waited, PartKind.DATA)
            )
        elif fights or (restless is not None and clock.last_down_ms[index] > restless):
            found.append(ServiceOutcome(service.name, ServiceVerdict.FLAPPING, now.by, waited))
        elif now.twice is not None:
            found.append(ServiceOutcome(service.name, ServiceVerdict.MULTIPLE_ACTIVE, now.holders, waited, now.twice))
        elif not now.by:
            found.append(ServiceOutcome(service.name, ServiceVerdict.DOWN, (), waited))
        elif not waited:
            found.append(ServiceOutcome(service.name, ServiceVerdict.STAYS, now.by))
        else:
            verdict = ServiceVerdict.RECOVERS if set(now.by) == set(before.by) else ServiceVerdict.MOVES
            found.append(ServiceOutcome(service.name, verdict, now.by, waited))
    return found
