"""Discrete-event simulation of random failures and repairs over many years."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field
from heapq import heappop, heappush
from itertools import combinations
from random import Random
from typing import Final

from hasim.analysis.availability.failure_rates import YEAR, FailureModel, FailureRates
from hasim.analysis.availability.state_graph import PHASE_COUNT, StateChange, SteadyStateGraph
from hasim.analysis.faults import Disturbance, list_required_hosts
from hasim.pacemaker.cluster_status import get_current_cib
from hasim.pacemaker.primitives import list_primitives
from hasim.pacemaker.world import World

REPAIR_KINDS: Final = {"broken": "power-on", "unplug": "plug", "cut": "heal", "host-down": "host-up"}
CAUSES: Final = {"broken": "machine", "unplug": "link", "cut": "link", "host-down": "host", "fails": "program"}
REPAIR: Final = "repair"
"""The cause assigned to downtime that a repair triggers, such as a failback."""


@dataclass(frozen=True, slots=True)
class FailingComponent:
    """A component, identified by its failure event, and its failure model."""

    event: Disturbance
    rate: FailureModel

    @property
    def repair(self) -> Disturbance | None:
        """The event that repairs it; None if the cluster recovers it without help."""
        kind = REPAIR_KINDS.get(self.event.kind)
        return Disturbance(kind, self.event.node, self.event.other) if kind else None


def list_components(world: World, rates: FailureRates) -> list[FailingComponent]:
    """List the nodes, links, hosts and resources that can fail at these rates."""
    cib = get_current_cib(world)
    resources = (
        [resource.id for resource in list_primitives(cib) if resource.get("class") != "stonith"]
        if cib is not None
        else []
    )
    components = [FailingComponent(Disturbance("broken", name), rates.machine) for name in world.nodes]
    components += [FailingComponent(Disturbance("unplug", name), rates.link) for name in world.nodes]
    components += [FailingComponent(Disturbance("cut", *pair), rates.link) for pair in combinations(world.nodes, 2)]
    components += [
        FailingComponent(Disturbance("host-down", other=host), rates.host) for host in list_required_hosts(world)
    ]
    components += [
        FailingComponent(Disturbance("fails", name, resource), rates.program)
        for resource in resources
        for name in world.nodes
    ]
    return [component for component in components if component.rate.mttf]


@dataclass(slots=True)
class YearTotals:
    """Per service: seconds of downtime by cause, the number of outages, and the number of concurrent writes."""

    downtime: list[defaultdict[str, float]]
    outages: list[int] = field(default_factory=list)
    concurrent_writes: list[int] = field(default_factory=list)


class MonteCarloRun:
    """An endless simulation. A seed gives each component its own random stream, whatever the configuration."""

    def __init__(self, states: SteadyStateGraph, rates: FailureRates, seed: int) -> None:
        self._states, self._rates, self._seed = states, rates, seed
        self._state = states.initial
        self._time = 0.0
        self._broken: list[Disturbance] = []
        self._call_pending = self._inspection_pending = False
        self._causes = [REPAIR] * len(states.services)
        self._year = self._create_totals()
        self._agenda: list[tuple[float, int, FailingComponent | str]] = []
        self._rngs: dict[str, Random] = {}
        self._sequence = 0
        for component in list_components(states.initial.world, rates):
            self._schedule_failure(component, 0)

    def iter_years(self) -> Iterator[YearTotals]:
        """Yield the totals of each year indefinitely."""
        end = YEAR
        while True:
            while self._agenda and self._agenda[0][0] < end:
                when, _, item = heappop(self._agenda)
                self._advance_to(when)
                if isinstance(item, FailingComponent):
                    self._toggle_component(item)
                else:
                    self._handle_visit(item)
                self._call_operator()
            self._advance_to(end)
            yield self._year
            self._year = self._create_totals()
            end += YEAR

    def _create_totals(self) -> YearTotals:
        count = len(self._states.services)
        return YearTotals([defaultdict(float) for _ in range(count)], [0] * count, [0] * count)

    # -- time ----------------------------------------------------------------------------------------------------------

    def _advance_to(self, when: float) -> None:
        """Stay in the current state until `when`, letting failures expire."""
        gap = when - self._time
        expiry = self._states.failure_expiry
        if expiry and gap > expiry:
            self._apply_change(self._states.expire_failures(self._state), REPAIR)
            gap = when - self._time
        if gap <= 0:
            return
        for index, served in enumerate(self._state.served):
            if not served:
                self._year.downtime[index][self._causes[index]] += gap
        self._time = when

    def _apply_change(self, change: StateChange, cause: str) -> None:
        """Move to the next state and account for the downtime on the way."""
        before = self._state
        for index, seconds in enumerate(change.downtime):
            begins = before.served[index] and (seconds or not change.target.served[index])
            if begins:
                self._causes[index] = cause
                self._year.outages[index] += 1
            if seconds:
                self._year.downtime[index][self._causes[index]] += seconds
        for index in change.concurrent_writes:
            self._year.concurrent_writes[index] += 1
        self._state = change.target
        self._time += change.seconds

    # -- failures and repairs ------------------------------------------------------------------------------------------

    def _toggle_component(self, component: FailingComponent) -> None:
        event = component.event
        if event in self._broken:  # The repair is due.
            self._broken.remove(event)
            repair = component.repair
            self._apply_change(self._states.repair(self._state, [repair] if repair else []), REPAIR)
            self._schedule_failure(component, self._time)
            return
        phase = (
            self._get_rng(f"{event.key} phase").randrange(PHASE_COUNT) if event.kind in ("fails", "host-down") else 0
        )
        change = self._inject(event, phase)
        if change is not None:
            self._apply_change(change, CAUSES[event.kind])
        if change is None or component.repair is None:
            self._schedule_failure(component, self._time)
            if change is not None and not self._inspection_pending:
                self._inspection_pending = True
                self._schedule(self._time + self._get_rng("look").expovariate(1 / component.rate.mttr), "look")
            return
        self._broken.append(event)
        self._schedule(self._time + self._get_rng(f"{event.key} lasts").expovariate(1 / component.rate.mttr), component)

    def _inject(self, event: Disturbance, phase: int) -> StateChange | None:
        """Return the effect of a failure; None if its node is already off or its resource runs elsewhere."""
        off = {failure.node for failure in self._broken if failure.kind == "broken"}
        if event.node in off or (event.kind == "cut" and event.other in off):
            return None
        return self._states.inject(self._state, event, phase)

    def _call_operator(self) -> None:
        """Schedule an operator's visit if a service is down."""
        if not all(self._state.served) and not self._call_pending:
            self._call_pending = True
            self._schedule(self._time + self._get_rng("call").expovariate(1 / self._rates.call.mttr), "call")

    def _handle_visit(self, reason: str) -> None:
        """Clean up failures, and reset the cluster if a service stays down although nothing is broken."""
        if reason == "look":
            self._inspection_pending = False
        else:
            self._call_pending = False
        self._apply_change(self._states.repair(self._state, []), REPAIR)
        if reason == "call" and not self._broken and not all(self._state.served):
            self._state = self._states.initial

    # -- scheduling ----------------------------------------------------------------------------------------------------

    def _get_rng(self, name: str) -> Random:
        """Return the independent random stream with this name."""
        if name not in self._rngs:
            self._rngs[name] = Random(f"{self._seed} {name}")
        return self._rngs[name]

    def _schedule_failure(self, component: FailingComponent, now: float) -> None:
        self._schedule(now + self._get_rng(component.event.key).expovariate(1 / component.rate.mttf), component)

    def _schedule(self, when: float, item: FailingComponent | str) -> None:
        self._sequence += 1
        heappush(self._agenda, (when, self._sequence, item))
