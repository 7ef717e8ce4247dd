"""One event tried on a world: what becomes of each service, and how long its users wait."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from enum import StrEnum
from functools import partial
from typing import Any, Final

from hasim.analysis.faults import Event, deeds
from hasim.analysis.livelock import Circle
from hasim.linux.fast_replace import replace
from hasim.pacemaker.daemons.pacemakerd import daemon_name
from hasim.pacemaker.services import Kind, Served, Service, Watcher
from hasim.pacemaker.world import Stage, World
from hasim.session.inputs import Input, read_input
from hasim.session.steps import play

SETTLE: Final = {"settle": True}
AT_REST: Final = 240_000
"""A cluster that never settles, but in which nothing has been done for so many ms, only waits for a slow monitor."""
PATIENCE: Final = 3_600_000
"""How long an outage may last that the cluster ends by itself, in ms: for longer ones somebody comes."""
MOST_TIMERS: Final = 3
"""How often the cluster may look again in that time."""
UNREST: Final = frozenset({"transition", "fenced", "fencing", "membership"})


class Verdict(StrEnum):
    """What becomes of a service."""

    STAYS = "stays"
    BACK = "back"
    MOVES = "moves"
    DOWN = "down"
    TWICE = "twice"
    RESTLESS = "restless"

    @property
    def lost(self) -> bool:
        """Whether somebody has to come and mend it."""
        return self in (Verdict.DOWN, Verdict.TWICE, Verdict.RESTLESS)


@dataclass(frozen=True, slots=True)
class Outcome:
    """What became of a service. `nodes` are the machines that have it at the end; `kind` says what runs twice.

    `waited` are the seconds in which its users were not served as they should be; None where nobody knows.
    """

    service: str
    verdict: Verdict
    nodes: tuple[str, ...] = ()
    waited: float | None = 0
    kind: Kind | None = None


@dataclass(frozen=True, slots=True)
class Trial:
    """What an event made of a world: the inputs that it took, and what became of each service, in their order.

    `before` has the machines that served each of them until then.
    """

    event: Event
    world: World = field(repr=False)
    inputs: tuple[Input, ...] = ()
    outcomes: tuple[Outcome, ...] = ()
    before: tuple[tuple[str, ...], ...] = ()

    @property
    def lost(self) -> tuple[Outcome, ...]:
        """The services that it takes down, or runs twice."""
        return tuple(each for each in self.outcomes if each.verdict.lost)


class Clock:
    """Adds up for each service how long it was not served as it should be, while a stage is played."""

    def __init__(self, watcher: Watcher, world: World) -> None:
        self._watcher = watcher
        self._since = world.time
        self.before = self.now = watcher.look(world.machines, world.network)
        self.waited = [0] * len(self.now)
        self.last = [0] * len(self.now)
        """When each of them was not served last (ms)."""
        self.torn: dict[int, Served] = {}
        """What two machines wrote, if only for a moment: that harm stays."""

    def look(self, stage: Stage) -> bool:
        """Called with the stage before each event, which it lets happen."""
        passed = stage.time - self._since
        if passed:
            for index, served in enumerate(self.now):
                if not served.well:
                    self.waited[index] += passed
                    self.last[index] = stage.time
                if served.twice is Kind.DATA:
                    self.torn.setdefault(index, served)
            self._since = stage.time
        self.now = self._watcher.look(stage.machines, stage.network)
        return False


def attempt(world: World, event: Event, services: Sequence[Service]) -> Trial | None:
    """Let an event happen and the cluster come to rest; None where it cannot happen, or a command is refused.

    Which of two machines that lose each other fences the other is chance. Here it is the DC. So the other one is made
    DC, with which the inputs then begin, if more services are moved or lost by that.
    """
    trial = _attempt(world, event, services)
    cut = event.kind in ("cut", "site-cut")
    if trial is None or not cut or not _busy(trial.world, frozenset({"fenced"}), world.time):
        return trial
    leader = next((one.controller.dc for one in world.stacks.values() if one.controller is not None), "")
    before = _attempt(world, Event("killed", leader, daemon_name(world.dialect, "controld")), services)
    other = _attempt(before.world, event, services) if before is not None and not before.lost else None
    if before is None or other is None or _harm(other) <= _harm(trial):
        return trial
    return replace(other, inputs=(*before.inputs, *other.inputs))


def _harm(trial: Trial) -> tuple[int, int]:
    """How many services a trial takes down, and how many it touches."""
    return len(trial.lost), sum(each.verdict is not Verdict.STAYS for each in trial.outcomes)


def _attempt(world: World, event: Event, services: Sequence[Service]) -> Trial | None:
    """The same with the DC that there is."""
    clock = Clock(Watcher(services), world)
    inputs: list[Input] = []
    restless: int | None = None
    for _ in range(event.times):
        given = deeds(world, event)
        if not given:
            break
        for data in given:
            done = play(world, _given(data, world), clock.look)
            if "run" in data and done.result.exit:
                return None
            world = done.world
            inputs.append(done.input)
        circle = Circle()
        rest = play(world, _given(SETTLE, world), partial(_look, clock, circle))
        world = rest.world
        inputs.append(rest.input)
        since = circle.since if circle.since is not None else world.time - AT_REST
        restless = since if not rest.settled and _busy(world, UNREST, since) else None
    if not inputs:
        return None
    outcomes = tuple(_outcomes(services, clock, world, restless))
    trial = Trial(event, world, tuple(inputs), outcomes, tuple(each.by for each in clock.before))
    return _in_time(trial, clock, services) if any(each.verdict is Verdict.DOWN for each in outcomes) else trial


def _in_time(trial: Trial, clock: Clock, services: Sequence[Service]) -> Trial:
    """What becomes of an outage if nobody comes: a failure may expire, or a connection be tried again.

    Of all that it comes to within :data:`PATIENCE` ms the best counts; the trial itself where nothing is mended.
    """
    world, inputs, best = trial.world, trial.inputs, trial
    for _ in range(MOST_TIMERS):
        due = min((one.time for one in world.agenda if one.kind == "recheck"), default=None)
        if due is None or due > trial.world.time + PATIENCE:
            break
        for data in ({"wait": (due - world.time) / 1000}, SETTLE):
            done = play(world, _given(data, world), clock.look)
            world, inputs = done.world, (*inputs, done.input)
        later = replace(trial, world=world, inputs=inputs, outcomes=tuple(_outcomes(services, clock, world, None)))
        if len(later.lost) < len(best.lost):
            best = later
        if not best.lost:
            break
    return best


def _look(clock: Clock, circle: Circle, stage: Stage) -> bool:
    return clock.look(stage) or circle.closed(stage)


def _given(data: Any, world: World) -> Input:
    return read_input(dict(data), world.machines)


def _busy(world: World, kinds: frozenset[str], since: int) -> bool:
    """Whether such things still happened at the end of a time in which the cluster did not come to rest."""
    return any(one.kind in kinds and one.time > since for one in world.records)


def _outcomes(services: Sequence[Service], clock: Clock, world: World, restless: int | None) -> list[Outcome]:
    """What became of each service; `restless` is since when (ms) the cluster has done the same things for ever."""
    found = []
    fights = restless is not None and _busy(world, frozenset({"fenced"}), restless)
    for index, service in enumerate(services):
        before, now = clock.before[index], clock.now[index]
        waited = clock.waited[index] / 1000
        torn = clock.torn.get(index)
        if torn is not None and before.twice is not Kind.DATA:
            found.append(Outcome(service.name, Verdict.TWICE, torn.holders, waited, Kind.DATA))
        elif fights or (restless is not None and clock.last[index] > restless):
            found.append(Outcome(service.name, Verdict.RESTLESS, now.by, waited))
        elif now.twice is not None:
            found.append(Outcome(service.name, Verdict.TWICE, now.holders, waited, now.twice))
        elif not now.by:
            found.append(Outcome(service.name, Verdict.DOWN, (), waited))
        elif not waited:
            found.append(Outcome(service.name, Verdict.STAYS, now.by))
        else:
            verdict = Verdict.BACK if set(now.by) == set(before.by) else Verdict.MOVES
            found.append(Outcome(service.name, verdict, now.by, waited))
    return found
