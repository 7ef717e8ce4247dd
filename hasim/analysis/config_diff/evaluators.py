"""Evaluate the effect of each fault on one configuration.

A failure just after a monitor is detected a whole interval later. Such faults are therefore injected at several phases
of the monitor interval, and the worst outcome counts.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import Final, Protocol

from hasim.analysis.avoidable_interruptions import cycle_standby
from hasim.analysis.config_errors import ConfigError, build_unfenced_error, find_config_errors
from hasim.analysis.failover_table import build_static_table, map_service_primitives
from hasim.analysis.fault_injection import ServiceOutcome, ServiceVerdict, inject_disturbance
from hasim.analysis.faults import Disturbance, iter_major_faults, iter_minor_faults
from hasim.analysis.outage_search import OutageSearch
from hasim.analysis.trace_search import FaultTrace
from hasim.cib.duration import parse_duration
from hasim.cib.timestamp import read_timestamp
from hasim.cluster.status.cluster_status import get_current_cib
from hasim.cluster.status.service_availability import ServiceMonitor, ServicePartKind, find_stopped_ids
from hasim.cluster.world import World
from hasim.importers import ImportedConfig
from hasim.importers.scheduler_forecast import has_status, simulate_startup
from hasim.replay.inputs import SessionInput, WaitAction
from hasim.replay.steps import Step, run_step

PHASES: Final = (0.0, 0.618, 0.236, 0.854, 0.472)
"""Fractions of the longest monitor interval. Multiples of the golden ratio also cover shorter intervals evenly."""
MAX_INTERVAL_MS: Final = 300_000
"""Upper limit on the monitor interval that is sampled."""
MONITORED_KINDS: Final = frozenset({"fails", "killed", "host-down", "unreachable"})
STARTUP: Final = Disturbance("begins")
"""A placeholder event for the initial state."""
HARM: Final = {ServiceVerdict.DOWN: 2, ServiceVerdict.FLAPPING: 3}
CONFLICT_HARM: Final = {ServicePartKind.PROGRAM: 1, ServicePartKind.ADDRESS: 4, ServicePartKind.DATA: 5}


@dataclass(frozen=True, slots=True)
class WorstOutcome:
    """The worst outcome of a fault for a service and, if it was simulated, its trace and the worlds along it."""

    outcome: ServiceOutcome
    trace: FaultTrace | None = field(default=None, repr=False)
    worlds: tuple[World, ...] = field(default=(), repr=False)

    @property
    def harm(self) -> int:
        """The severity, from 0 (recovered) to 5 (concurrent writes)."""
        if self.outcome.verdict is ServiceVerdict.MULTIPLE_ACTIVE and self.outcome.conflict is not None:
            return CONFLICT_HARM[self.outcome.conflict]
        return HARM.get(self.outcome.verdict, 0)

    @property
    def severity(self) -> tuple[int, float]:
        """A sort key: harm, then downtime."""
        return self.harm, self.outcome.downtime or 0


class ConfigEvaluator(Protocol):
    """One side of a comparison."""

    nodes: tuple[str, ...]
    services: tuple[str, ...]
    inactive: tuple[str, ...]
    homes: Mapping[str, str]
    """The initial node of each service that runs on exactly one."""
    events: tuple[Disturbance, ...]
    errors: dict[str, ConfigError]
    """The configuration errors found so far, by key."""

    def evaluate(self, event: Disturbance, *, all_phases: bool) -> Mapping[str, WorstOutcome]:
        """Return the worst outcome per service, at one monitor phase or all; empty if the fault does not apply."""

    def evaluate_inactive(self, service: str) -> WorstOutcome:
        """Return the outcome for a service that never starts."""


class SimulatedEvaluator:
    """Evaluate a configuration on simulated machines."""

    def __init__(self, config: ImportedConfig, lang: str) -> None:
        self.search = OutageSearch(config.create_session(lang))
        start = self._start = self.search.initial_world
        self.nodes = tuple(self.search.nodes)
        self.services = tuple(service.name for service in self.search.services)
        stopped = find_stopped_ids(config.cib, read_timestamp(config.cib)) - {*self.services}
        self.inactive = (*self.search.inactive, *(name for name in map_service_primitives(config) if name in stopped))
        served = ServiceMonitor(self.search.services).assess(start.machines, start.network)
        self.homes: Mapping[str, str] = {
            name: state.by[0] for name, state in zip(self.services, served, strict=True) if len(state.by) == 1
        }
        self.events = (
            *iter_major_faults(start),
            *iter_minor_faults(start),
            *(Disturbance("returns", name) for name in self.nodes),
        )
        self.errors = {error.key: error for error in self.search.config_errors}
        self._cache: dict[tuple[Disturbance, bool], Mapping[str, WorstOutcome]] = {}

    def evaluate(self, event: Disturbance, *, all_phases: bool) -> Mapping[str, WorstOutcome]:
        applies = event.node in ("", *self.nodes) and (event.kind != "cut" or event.other in self.nodes)
        applies &= set(event.site_nodes) <= set(self.nodes)
        if applies and (event, all_phases) not in self._cache:
            self._cache[event, all_phases] = self._evaluate(event, all_phases)
        return self._cache.get((event, all_phases), {})

    def evaluate_inactive(self, service: str) -> WorstOutcome:
        outcome = ServiceOutcome(service, ServiceVerdict.DOWN)
        return WorstOutcome(outcome, FaultTrace((STARTUP,), (outcome,), ((),)), (self._start, self._start))

    def _evaluate(self, event: Disturbance, all_phases: bool) -> Mapping[str, WorstOutcome]:
        if event.kind == "returns":
            return self._evaluate_rejoin(event.node)
        worst: dict[str, WorstOutcome] = {}
        for waited in self._phases if all_phases else self._phases[:1]:
            result = inject_disturbance(waited.world, event, self.search.services)
            if result is not None and result.hides_failed_fencing:
                error = build_unfenced_error(event.node)
                self.errors[error.key] = error
            for outcome in result.outcomes if result is not None else ():
                previous = worst.get(outcome.service)
                if result is None:
                    continue
                trace = FaultTrace((event,), (outcome,), ((waited.input, *result.inputs),))
                candidate = WorstOutcome(outcome, trace, (waited.world, result.world))
                if previous is None or candidate.severity > previous.severity:
                    worst[outcome.service] = candidate
        return worst

    def _evaluate_rejoin(self, node: str) -> Mapping[str, WorstOutcome]:
        """Evaluate the return of a node, which may move services a second time."""
        cycle = cycle_standby(self._start, node, self.search.services)
        if cycle is None:
            return {}
        left, rejoined = cycle
        lost = {outcome.service for outcome in left.outages}  # Already reported for the loss of the node.
        worst = {}
        for outcome in rejoined.outcomes:
            if outcome.service not in lost:
                trace = FaultTrace((left.event, rejoined.event), (outcome,), (left.inputs, rejoined.inputs))
                worst[outcome.service] = WorstOutcome(outcome, trace, (self._start, left.world, rejoined.world))
        return worst

    @cached_property
    def _phases(self) -> tuple[Step, ...]:
        """The idle cluster at each phase of the monitor interval."""
        cib = get_current_cib(self._start)
        operations = [element for element in cib.resources.walk() if element.tag == "op"] if cib is not None else []
        intervals = (parse_duration(element.get("interval")) for element in operations)
        longest = min(max(intervals, default=0), MAX_INTERVAL_MS) / 1000
        return tuple(run_step(self._start, SessionInput(WaitAction(round(longest * phase, 1)))) for phase in PHASES)


class SchedulerEvaluator:
    """Evaluate only the loss of nodes, with the scheduler and without downtimes."""

    def __init__(self, config: ImportedConfig) -> None:
        cib = config.cib if has_status(config.cib) else simulate_startup(config.cib)
        rows = build_static_table(replace(config, cib=cib))
        self._rows = {row.event: row.outcomes for row in rows}
        self.nodes = config.nodes
        self.services = tuple(dict.fromkeys(outcome.service for row in rows for outcome in row.outcomes))
        self.inactive: tuple[str, ...] = ()
        self.homes: Mapping[str, str] = {}
        self.events = tuple(self._rows)
        self.errors = {error.key: error for error in find_config_errors(cib, read_timestamp(cib))}

    def evaluate(self, event: Disturbance, *, all_phases: bool) -> Mapping[str, WorstOutcome]:
        return {outcome.service: WorstOutcome(outcome) for outcome in self._rows.get(event, ())}

    def evaluate_inactive(self, service: str) -> WorstOutcome:
        return WorstOutcome(ServiceOutcome(service, ServiceVerdict.DOWN))
