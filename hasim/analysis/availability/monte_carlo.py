"""Years of a cluster's life: failures drawn from their rates, one after the other, and people who mend them."""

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
"""The cause of waits that begin when something is mended: services that move back."""


@dataclass(frozen=True, slots=True)
class FailingComponent:
    """Something that fails by itself."""

    event: Disturbance
    rate: FailureModel

    @property
    def repair(self) -> Disturbance | None:
        """What mends it; None for what the cluster itself starts again."""
        kind = REPAIR_KINDS.get(self.event.kind)
        return Disturbance(kind, self.event.node, self.event.other) if kind else None


def list_components(world: World, rates: FailureRates) -> list[FailingComponent]:
    """All machines, cables, paths, hosts and resources that can fail at these rates."""
    known = get_current_cib(world)
    served = [one.id for one in list_primitives(known) if one.get("class") != "stonith"] if known is not None else []
    found = [FailingComponent(Disturbance("broken", name), rates.machine) for name in world.nodes]
    found += [FailingComponent(Disturbance("unplug", name), rates.link) for name in world.nodes]
    found += [FailingComponent(Disturbance("cut", *pair), rates.link) for pair in combinations(world.nodes, 2)]
    found += [FailingComponent(Disturbance("host-down", other=host), rates.host) for host in list_required_hosts(world)]
    found += [
        FailingComponent(Disturbance("fails", name, one), rates.program) for one in served for name in world.nodes
    ]
    return [each for each in found if each.rate.mttf]


@dataclass(slots=True)
class YearTotals:
    """What happened to each service: seconds in which it was not served, by cause; how often that began; and how often
    two machines wrote its data."""

    downtime: list[defaultdict[str, float]]
    outages: list[int] = field(default_factory=list)
    concurrent_writes: list[int] = field(default_factory=list)


class MonteCarloRun:
    """A cluster that lives for as many years as one likes. The same `seed` has the same things fail at the same times,
    whatever the configuration: so two of them can be compared."""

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
        for part in list_components(states.initial.world, rates):
            self._schedule_failure(part, 0)

    def iter_years(self) -> Iterator[YearTotals]:
        """One year after the other, without an end."""
        end = YEAR
        while True:
            while self._agenda and self._agenda[0][0] < end:
                when, _, what = heappop(self._agenda)
                self._advance_to(when)
                if isinstance(what, FailingComponent):
                    self._toggle_component(what)
                else:
                    self._handle_visit(what)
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
        """The cluster rests until something happens; what it forgets by itself it has then forgotten."""
        gap = when - self._time
        forgets = self._states.failure_expiry
        if forgets and gap > forgets:
            self._apply_change(self._states.expire_failures(self._state), REPAIR)
            gap = when - self._time
        if gap <= 0:
            return
        for index, served in enumerate(self._state.served):
            if not served:
                self._year.downtime[index][self._causes[index]] += gap
        self._time = when

    def _apply_change(self, passage: StateChange, cause: str) -> None:
        """Go on to the next state."""
        before = self._state
        for index, seconds in enumerate(passage.downtime):
            begins = before.served[index] and (seconds or not passage.target.served[index])
            if begins:
                self._causes[index] = cause
                self._year.outages[index] += 1
            if seconds:
                self._year.downtime[index][self._causes[index]] += seconds
        for index in passage.concurrent_writes:
            self._year.concurrent_writes[index] += 1
        self._state = passage.target
        self._time += passage.seconds

    # -- what happens --------------------------------------------------------------------------------------------------

    def _toggle_component(self, part: FailingComponent) -> None:
        event = part.event
        if event in self._broken:  # its time to be mended
            self._broken.remove(event)
            mended = part.repair
            self._apply_change(self._states.repair(self._state, [mended] if mended else []), REPAIR)
            self._schedule_failure(part, self._time)
            return
        phase = (
            self._get_rng(f"{event.key} phase").randrange(PHASE_COUNT) if event.kind in ("fails", "host-down") else 0
        )
        passage = self._inject(event, phase)
        if passage is not None:
            self._apply_change(passage, CAUSES[event.kind])
        if passage is None or part.repair is None:
            self._schedule_failure(part, self._time)
            if passage is not None and not self._inspection_pending:
                self._inspection_pending = True
                self._schedule(self._time + self._get_rng("look").expovariate(1 / part.rate.mttr), "look")
            return
        self._broken.append(event)
        self._schedule(self._time + self._get_rng(f"{event.key} lasts").expovariate(1 / part.rate.mttr), part)

    def _inject(self, event: Disturbance, phase: int) -> StateChange | None:
        """What the failure does now; None for a machine that is off already, or a resource that runs elsewhere."""
        off = {each.node for each in self._broken if each.kind == "broken"}
        if event.node in off or (event.kind == "cut" and event.other in off):
            return None
        return self._states.inject(self._state, event, phase)

    def _call_operator(self) -> None:
        """Where a service is down, somebody is called."""
        if not all(self._state.served) and not self._call_pending:
            self._call_pending = True
            self._schedule(self._time + self._get_rng("call").expovariate(1 / self._rates.call.mttr), "call")

    def _handle_visit(self, why: str) -> None:
        """Failures are cleaned up. If nothing is broken and it still does not run, everything is put right."""
        if why == "look":
            self._inspection_pending = False
        else:
            self._call_pending = False
        self._apply_change(self._states.repair(self._state, []), REPAIR)
        if why == "call" and not self._broken and not all(self._state.served):
            self._state = self._states.initial

    # -- chance --------------------------------------------------------------------------------------------------------

    def _get_rng(self, name: str) -> Random:
        """Everything has a series of draws of its own, so that it fails at the same times whatever else there is."""
        if name not in self._rngs:
            self._rngs[name] = Random(f"{self._seed} {name}")
        return self._rngs[name]

    def _schedule_failure(self, part: FailingComponent, now: float) -> None:
        self._schedule(now + self._get_rng(part.event.key).expovariate(1 / part.rate.mttf), part)

    def _schedule(self, when: float, what: FailingComponent | str) -> None:
        self._sequence += 1
        heappush(self._agenda, (when, self._sequence, what))
