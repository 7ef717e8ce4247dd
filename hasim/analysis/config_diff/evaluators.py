"""One of two configurations that are compared, and what each fault does to it.

How long users wait depends on the moment: a failure right after a monitor is found an interval later. So faults that a
monitor has to find are played at several moments, and the worst of them counts.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import Final, Protocol

from hasim.analysis.advisories import came_back
from hasim.analysis.fault_injection import Outcome, Verdict, attempt
from hasim.analysis.faults import Event, faults, small_faults
from hasim.analysis.outage_search import Check
from hasim.analysis.static_failover import decided
from hasim.analysis.trace_search import Way
from hasim.cib.duration import parse_duration
from hasim.importers import Taken
from hasim.importers.scheduler_forecast import has_status, started
from hasim.pacemaker.cluster_status import configuration
from hasim.pacemaker.services import Kind, Watcher
from hasim.pacemaker.world import World
from hasim.session.inputs import Input, Wait
from hasim.session.steps import Step, play

MOMENTS: Final = (0.0, 0.618, 0.236, 0.854, 0.472)
"""Parts of the longest monitor interval; multiples of the golden section also spread over every shorter interval."""
LONGEST_INTERVAL: Final = 300_000
"""No failure is waited for longer than that (ms)."""
FOUND_BY_MONITORS: Final = frozenset({"fails", "killed", "host-down", "unreachable"})
BEGINS: Final = Event("begins")
"""Nothing has happened yet."""
HARM: Final = {Verdict.DOWN: 2, Verdict.RESTLESS: 3}
HARM_TWICE: Final = {Kind.PROGRAM: 1, Kind.ADDRESS: 4, Kind.DATA: 5}


@dataclass(frozen=True, slots=True)
class Played:
    """The worst that a fault does to a service, with the way that leads there; without one where nothing was played.

    `worlds` are those before and after the fault.
    """

    outcome: Outcome
    way: Way | None = field(default=None, repr=False)
    worlds: tuple[World, ...] = field(default=(), repr=False)

    @property
    def harm(self) -> int:
        """How bad it is; 0 where the cluster has mended it."""
        if self.outcome.verdict is Verdict.TWICE and self.outcome.kind is not None:
            return HARM_TWICE[self.outcome.kind]
        return HARM.get(self.outcome.verdict, 0)

    @property
    def severity(self) -> tuple[int, float]:
        """Orders outcomes that are alike by how long users wait."""
        return self.harm, self.outcome.waited or 0


class Side(Protocol):
    """What is asked of a configuration."""

    nodes: tuple[str, ...]
    services: tuple[str, ...]
    silent: tuple[str, ...]
    homes: Mapping[str, str]
    """The machine that serves a service to begin with, if it is a single one."""
    events: tuple[Event, ...]

    def play(self, event: Event, *, often: bool) -> Mapping[str, Played]:
        """The worst that a fault does to each service; `often`: at whatever moment it happens.

        Nothing for a fault that cannot happen here.
        """

    def idle(self, service: str) -> Played:
        """What becomes of a service that runs nowhere to begin with."""


class Running:
    """A configuration that runs on simulated machines."""

    def __init__(self, taken: Taken, lang: str) -> None:
        self.check = Check(taken.session(lang))
        start = self._start = self.check.start
        self.nodes = tuple(self.check.nodes)
        self.services = tuple(each.name for each in self.check.services)
        self.silent = self.check.silent
        served = Watcher(self.check.services).look(start.machines, start.network)
        self.homes: Mapping[str, str] = {
            name: one.by[0] for name, one in zip(self.services, served, strict=True) if len(one.by) == 1
        }
        self.events = (*faults(start), *small_faults(start), *(Event("returns", name) for name in self.nodes))
        self._played: dict[tuple[Event, bool], Mapping[str, Played]] = {}

    def play(self, event: Event, *, often: bool) -> Mapping[str, Played]:
        there = event.node in ("", *self.nodes) and (event.kind != "cut" or event.other in self.nodes)
        there &= set(event.among) <= set(self.nodes)
        if there and (event, often) not in self._played:
            self._played[event, often] = self._play(event, often)
        return self._played.get((event, often), {})

    def idle(self, service: str) -> Played:
        outcome = Outcome(service, Verdict.DOWN)
        return Played(outcome, Way((BEGINS,), (outcome,), ((),)), (self._start, self._start))

    def _play(self, event: Event, often: bool) -> Mapping[str, Played]:
        if event.kind == "returns":
            return self._return(event.node)
        found: dict[str, Played] = {}
        for waited in self._moments if often else self._moments[:1]:
            trial = attempt(waited.world, event, self.check.services)
            for outcome in trial.outcomes if trial is not None else ():
                known = found.get(outcome.service)
                if trial is None:
                    continue
                way = Way((event,), (outcome,), ((waited.input, *trial.inputs),))
                played = Played(outcome, way, (waited.world, trial.world))
                if known is None or played.severity > known.severity:
                    found[outcome.service] = played
        return found

    def _return(self, node: str) -> Mapping[str, Played]:
        """What becomes of the services when a machine is there again: those that moved away may move once more."""
        trials = came_back(self._start, node, self.check.services)
        if trials is None:
            return {}
        off, back = trials
        lost = {one.service for one in off.lost}  # that is told of its loss
        found = {}
        for one in back.outcomes:
            if one.service not in lost:
                way = Way((off.event, back.event), (one,), (off.inputs, back.inputs))
                found[one.service] = Played(one, way, (self._start, off.world, back.world))
        return found

    @cached_property
    def _moments(self) -> tuple[Step, ...]:
        """The cluster at rest, at several moments."""
        known = configuration(self._start)
        operations = [one for one in known.resources.walk() if one.tag == "op"] if known is not None else []
        intervals = (parse_duration(one.get("interval")) for one in operations)
        longest = min(max(intervals, default=0), LONGEST_INTERVAL) / 1000
        return tuple(play(self._start, Input(Wait(round(longest * part, 1)))) for part in MOMENTS)


class Decided:
    """A configuration that only the scheduler can answer: the loss of machines, without times."""

    def __init__(self, taken: Taken) -> None:
        cib = taken.cib if has_status(taken.cib) else started(taken.cib)
        rows = decided(replace(taken, cib=cib))
        self._rows = {row.event: row.outcomes for row in rows}
        self.nodes = taken.nodes
        self.services = tuple(dict.fromkeys(each.service for row in rows for each in row.outcomes))
        self.silent: tuple[str, ...] = ()
        self.homes: Mapping[str, str] = {}
        self.events = tuple(self._rows)

    def play(self, event: Event, *, often: bool) -> Mapping[str, Played]:
        return {each.service: Played(each) for each in self._rows.get(event, ())}

    def idle(self, service: str) -> Played:
        return Played(Outcome(service, Verdict.DOWN))
