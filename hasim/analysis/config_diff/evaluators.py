"""One of two configurations that are compared, and what each fault does to it.

How long users wait depends on the moment: a failure right after a monitor is found an interval later. So faults that a
monitor has to find are played at several moments, and the worst of them counts.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import Final, Protocol

from hasim.analysis.advisories import cycle_standby
from hasim.analysis.fault_injection import ServiceOutcome, ServiceVerdict, inject_disturbance
from hasim.analysis.faults import Disturbance, iter_major_faults, iter_minor_faults
from hasim.analysis.outage_search import OutageSearch
from hasim.analysis.static_failover import build_static_table
from hasim.analysis.trace_search import FaultTrace
from hasim.cib.duration import parse_duration
from hasim.importers import ImportedConfig
from hasim.importers.scheduler_forecast import has_status, simulate_startup
from hasim.pacemaker.cluster_status import get_current_cib
from hasim.pacemaker.services import PartKind, ServiceMonitor
from hasim.pacemaker.world import World
from hasim.session.inputs import SessionInput, WaitAction
from hasim.session.steps import Step, run_step

PHASES: Final = (0.0, 0.618, 0.236, 0.854, 0.472)
"""Parts of the longest monitor interval; multiples of the golden section also spread over every shorter interval."""
MAX_INTERVAL_MS: Final = 300_000
"""No failure is waited for longer than that (ms)."""
MONITORED_KINDS: Final = frozenset({"fails", "killed", "host-down", "unreachable"})
STARTUP: Final = Disturbance("begins")
"""Nothing has happened yet."""
HARM: Final = {ServiceVerdict.DOWN: 2, ServiceVerdict.FLAPPING: 3}
CONFLICT_HARM: Final = {PartKind.PROGRAM: 1, PartKind.ADDRESS: 4, PartKind.DATA: 5}


@dataclass(frozen=True, slots=True)
class WorstOutcome:
    """The worst that a fault does to a service, with the way that leads there; without one where nothing was played.

    `worlds` are those before and after the fault.
    """

    outcome: ServiceOutcome
    trace: FaultTrace | None = field(default=None, repr=False)
    worlds: tuple[World, ...] = field(default=(), repr=False)

    @property
    def harm(self) -> int:
        """How bad it is; 0 where the cluster has mended it."""
        if self.outcome.verdict is ServiceVerdict.MULTIPLE_ACTIVE and self.outcome.conflict is not None:
            return CONFLICT_HARM[self.outcome.conflict]
        return HARM.get(self.outcome.verdict, 0)

    @property
    def severity(self) -> tuple[int, float]:
        """Orders outcomes that are alike by how long users wait."""
        return self.harm, self.outcome.downtime or 0


class ConfigEvaluator(Protocol):
    """What is asked of a configuration."""

    nodes: tuple[str, ...]
    services: tuple[str, ...]
    inactive: tuple[str, ...]
    homes: Mapping[str, str]
    """The machine that serves a service to begin with, if it is a single one."""
    events: tuple[Disturbance, ...]

    def evaluate(self, event: Disturbance, *, often: bool) -> Mapping[str, WorstOutcome]:
        """The worst that a fault does to each service; `often`: at whatever moment it happens.

        Nothing for a fault that cannot happen here.
        """

    def evaluate_inactive(self, service: str) -> WorstOutcome:
        """What becomes of a service that runs nowhere to begin with."""


class SimulatedEvaluator:
    """A configuration that runs on simulated machines."""

    def __init__(self, taken: ImportedConfig, lang: str) -> None:
        self.search = OutageSearch(taken.create_session(lang))
        start = self._start = self.search.initial_world
        self.nodes = tuple(self.search.nodes)
        self.services = tuple(each.name for each in self.search.services)
        self.inactive = self.search.inactive
        served = ServiceMonitor(self.search.services).assess(start.machines, start.network)
        self.homes: Mapping[str, str] = {
            name: one.by[0] for name, one in zip(self.services, served, strict=True) if len(one.by) == 1
        }
        self.events = (
            *iter_major_faults(start),
            *iter_minor_faults(start),
            *(Disturbance("returns", name) for name in self.nodes),
        )
        self._cache: dict[tuple[Disturbance, bool], Mapping[str, WorstOutcome]] = {}

    def evaluate(self, event: Disturbance, *, often: bool) -> Mapping[str, WorstOutcome]:
        there = event.node in ("", *self.nodes) and (event.kind != "cut" or event.other in self.nodes)
        there &= set(event.site_nodes) <= set(self.nodes)
        if there and (event, often) not in self._cache:
            self._cache[event, often] = self._evaluate(event, often)
        return self._cache.get((event, often), {})

    def evaluate_inactive(self, service: str) -> WorstOutcome:
        outcome = ServiceOutcome(service, ServiceVerdict.DOWN)
        return WorstOutcome(outcome, FaultTrace((STARTUP,), (outcome,), ((),)), (self._start, self._start))

    def _evaluate(self, event: Disturbance, often: bool) -> Mapping[str, WorstOutcome]:
        if event.kind == "returns":
            return self._evaluate_rejoin(event.node)
        found: dict[str, WorstOutcome] = {}
        for waited in self._phases if often else self._phases[:1]:
            trial = inject_disturbance(waited.world, event, self.search.services)
            for outcome in trial.outcomes if trial is not None else ():
                known = found.get(outcome.service)
                if trial is None:
                    continue
                way = FaultTrace((event,), (outcome,), ((waited.input, *trial.inputs),))
                played = WorstOutcome(outcome, way, (waited.world, trial.world))
                if known is None or played.severity > known.severity:
                    found[outcome.service] = played
        return found

    def _evaluate_rejoin(self, node: str) -> Mapping[str, WorstOutcome]:
        """What becomes of the services when a machine is there again: those that moved away may move once more."""
        trials = cycle_standby(self._start, node, self.search.services)
        if trials is None:
            return {}
        off, back = trials
        lost = {one.service for one in off.outages}  # that is told of its loss
        found = {}
        for one in back.outcomes:
            if one.service not in lost:
                way = FaultTrace((off.event, back.event), (one,), (off.inputs, back.inputs))
                found[one.service] = WorstOutcome(one, way, (self._start, off.world, back.world))
        return found

    @cached_property
    def _phases(self) -> tuple[Step, ...]:
        """The cluster at rest, at several moments."""
        known = get_current_cib(self._start)
        operations = [one for one in known.resources.walk() if one.tag == "op"] if known is not None else []
        intervals = (parse_duration(one.get("interval")) for one in operations)
        longest = min(max(intervals, default=0), MAX_INTERVAL_MS) / 1000
        return tuple(run_step(self._start, SessionInput(WaitAction(round(longest * part, 1)))) for part in PHASES)


class SchedulerEvaluator:
    """A configuration that only the scheduler can answer: the loss of machines, without times."""

    def __init__(self, taken: ImportedConfig) -> None:
        cib = taken.cib if has_status(taken.cib) else simulate_startup(taken.cib)
        rows = build_static_table(replace(taken, cib=cib))
        self._rows = {row.event: row.outcomes for row in rows}
        self.nodes = taken.nodes
        self.services = tuple(dict.fromkeys(each.service for row in rows for each in row.outcomes))
        self.inactive: tuple[str, ...] = ()
        self.homes: Mapping[str, str] = {}
        self.events = tuple(self._rows)

    def evaluate(self, event: Disturbance, *, often: bool) -> Mapping[str, WorstOutcome]:
        return {each.service: WorstOutcome(each) for each in self._rows.get(event, ())}

    def evaluate_inactive(self, service: str) -> WorstOutcome:
        return WorstOutcome(ServiceOutcome(service, ServiceVerdict.DOWN))
