"""Years of a cluster's life: failures drawn from their rates, one after the other, and people who mend them."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field
from heapq import heappop, heappush
from itertools import combinations
from random import Random
from typing import Final

from hasim.analysis.availability.failure_rates import YEAR, Rate, Rates
from hasim.analysis.availability.state_graph import PHASES, Passage, States
from hasim.analysis.faults import Event, hosts
from hasim.pacemaker.cluster_status import configuration
from hasim.pacemaker.primitives import primitives
from hasim.pacemaker.world import World

MENDS: Final = {"broken": "power-on", "unplug": "plug", "cut": "heal", "host-down": "host-up"}
CAUSES: Final = {"broken": "machine", "unplug": "link", "cut": "link", "host-down": "host", "fails": "program"}
REPAIR: Final = "repair"
"""The cause of waits that begin when something is mended: services that move back."""


@dataclass(frozen=True, slots=True)
class Part:
    """Something that fails by itself."""

    event: Event
    rate: Rate

    @property
    def mended(self) -> Event | None:
        """What mends it; None for what the cluster itself starts again."""
        kind = MENDS.get(self.event.kind)
        return Event(kind, self.event.node, self.event.other) if kind else None


def parts(world: World, rates: Rates) -> list[Part]:
    """All machines, cables, paths, hosts and resources that can fail at these rates."""
    known = configuration(world)
    served = [one.id for one in primitives(known) if one.get("class") != "stonith"] if known is not None else []
    found = [Part(Event("broken", name), rates.machine) for name in world.nodes]
    found += [Part(Event("unplug", name), rates.link) for name in world.nodes]
    found += [Part(Event("cut", *pair), rates.link) for pair in combinations(world.nodes, 2)]
    found += [Part(Event("host-down", other=host), rates.host) for host in hosts(world)]
    found += [Part(Event("fails", name, one), rates.program) for one in served for name in world.nodes]
    return [each for each in found if each.rate.every]


@dataclass(slots=True)
class Year:
    """What happened to each service: seconds in which it was not served, by cause; how often that began; and how often
    two machines wrote its data."""

    down: list[defaultdict[str, float]]
    outages: list[int] = field(default_factory=list)
    torn: list[int] = field(default_factory=list)


class Life:
    """A cluster that lives for as many years as one likes. The same `seed` has the same things fail at the same times,
    whatever the configuration: so two of them can be compared."""

    def __init__(self, states: States, rates: Rates, seed: int) -> None:
        self._states, self._rates, self._seed = states, rates, seed
        self._state = states.start
        self._time = 0.0
        self._broken: list[Event] = []
        self._called = self._looked = False
        self._causes = [REPAIR] * len(states.services)
        self._year = self._new()
        self._agenda: list[tuple[float, int, Part | str]] = []
        self._draws: dict[str, Random] = {}
        self._number = 0
        for part in parts(states.start.world, rates):
            self._fail_later(part, 0)

    def years(self) -> Iterator[Year]:
        """One year after the other, without an end."""
        end = YEAR
        while True:
            while self._agenda and self._agenda[0][0] < end:
                when, _, what = heappop(self._agenda)
                self._pass(when)
                if isinstance(what, Part):
                    self._happens(what)
                else:
                    self._somebody_comes(what)
                self._attend()
            self._pass(end)
            yield self._year
            self._year = self._new()
            end += YEAR

    def _new(self) -> Year:
        count = len(self._states.services)
        return Year([defaultdict(float) for _ in range(count)], [0] * count, [0] * count)

    # -- time ----------------------------------------------------------------------------------------------------------

    def _pass(self, when: float) -> None:
        """The cluster rests until something happens; what it forgets by itself it has then forgotten."""
        gap = when - self._time
        forgets = self._states.forgets
        if forgets and gap > forgets:
            self._take(self._states.rested(self._state), REPAIR)
            gap = when - self._time
        if gap <= 0:
            return
        for index, served in enumerate(self._state.served):
            if not served:
                self._year.down[index][self._causes[index]] += gap
        self._time = when

    def _take(self, passage: Passage, cause: str) -> None:
        """Go on to the next state."""
        before = self._state
        for index, seconds in enumerate(passage.waited):
            begins = before.served[index] and (seconds or not passage.to.served[index])
            if begins:
                self._causes[index] = cause
                self._year.outages[index] += 1
            if seconds:
                self._year.down[index][self._causes[index]] += seconds
        for index in passage.torn:
            self._year.torn[index] += 1
        self._state = passage.to
        self._time += passage.seconds

    # -- what happens --------------------------------------------------------------------------------------------------

    def _happens(self, part: Part) -> None:
        event = part.event
        if event in self._broken:  # its time to be mended
            self._broken.remove(event)
            mended = part.mended
            self._take(self._states.repaired(self._state, [mended] if mended else []), REPAIR)
            self._fail_later(part, self._time)
            return
        phase = self._drawn(f"{event.key} phase").randrange(PHASES) if event.kind in ("fails", "host-down") else 0
        passage = self._possible(event, phase)
        if passage is not None:
            self._take(passage, CAUSES[event.kind])
        if passage is None or part.mended is None:
            self._fail_later(part, self._time)
            if passage is not None and not self._looked:
                self._looked = True
                self._push(self._time + self._drawn("look").expovariate(1 / part.rate.lasts), "look")
            return
        self._broken.append(event)
        self._push(self._time + self._drawn(f"{event.key} lasts").expovariate(1 / part.rate.lasts), part)

    def _possible(self, event: Event, phase: int) -> Passage | None:
        """What the failure does now; None for a machine that is off already, or a resource that runs elsewhere."""
        off = {each.node for each in self._broken if each.kind == "broken"}
        if event.node in off or (event.kind == "cut" and event.other in off):
            return None
        return self._states.fault(self._state, event, phase)

    def _attend(self) -> None:
        """Where a service is down, somebody is called."""
        if not all(self._state.served) and not self._called:
            self._called = True
            self._push(self._time + self._drawn("call").expovariate(1 / self._rates.call.lasts), "call")

    def _somebody_comes(self, why: str) -> None:
        """Failures are cleaned up. If nothing is broken and it still does not run, everything is put right."""
        if why == "look":
            self._looked = False
        else:
            self._called = False
        self._take(self._states.repaired(self._state, []), REPAIR)
        if why == "call" and not self._broken and not all(self._state.served):
            self._state = self._states.start

    # -- chance --------------------------------------------------------------------------------------------------------

    def _drawn(self, name: str) -> Random:
        """Everything has a series of draws of its own, so that it fails at the same times whatever else there is."""
        if name not in self._draws:
            self._draws[name] = Random(f"{self._seed} {name}")
        return self._draws[name]

    def _fail_later(self, part: Part, now: float) -> None:
        self._push(now + self._drawn(part.event.key).expovariate(1 / part.rate.every), part)

    def _push(self, when: float, what: Part | str) -> None:
        self._number += 1
        heappush(self._agenda, (when, self._number, what))
