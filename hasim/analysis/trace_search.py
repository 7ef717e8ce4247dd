"""The shortest ways to an outage: series of ordinary events, tried in the order of their length.

Nothing is known beforehand about what is dangerous. Every event that is possible in a world is tried on it; worlds that
are the same are gone on from once; and what ends in an outage is told only if no event of it can be left out.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from itertools import combinations

from hasim.analysis.fault_injection import InjectionResult, ServiceOutcome, ServiceVerdict
from hasim.analysis.faults import ALL_NODES, Disturbance
from hasim.analysis.state_space import EventPath, InjectionRunner, InjectionSummary
from hasim.session.inputs import SessionInput


@dataclass(frozen=True, slots=True)
class FaultTrace:
    """A way to an outage: what happens, what it does to which services, and the inputs that play it."""

    events: EventPath = ()
    outcomes: tuple[ServiceOutcome, ...] = ()
    inputs: tuple[tuple[SessionInput, ...], ...] = ()

    @property
    def path(self) -> EventPath:
        """The events."""
        return self.events


@dataclass(frozen=True, slots=True)
class _SearchNode:
    """A world that was reached, how, and which machines nobody expects to serve in it."""

    steps: tuple[InjectionSummary, ...] = ()
    excluded: frozenset[str] = frozenset()
    lost_services: frozenset[str] = frozenset()

    @property
    def path(self) -> EventPath:
        return tuple(each.event for each in self.steps)


@dataclass
class TraceSearch:
    """A search that can be stopped at any moment; what it has found until then stays.

    `length` is that of the series that are tried now, `left` how many worlds have not been gone on from, `tried` how
    many events have been played.
    """

    runner: InjectionRunner
    traces: list[FaultTrace] = field(default_factory=list)
    depth: int = 1
    unexpanded: int = 0
    _lost_by_path: dict[EventPath, frozenset[str]] = field(default_factory=dict)
    _initial_count: int | None = None

    @property
    def injection_count(self) -> int:
        """How many events have been played since the search began."""
        return self.runner.injection_count - self._initial_count if self._initial_count is not None else 0

    def run(self, longest: int, more: Callable[[], bool]) -> Iterator[FaultTrace]:
        """Try all series up to a length, as long as `more` says so. Gives each way to an outage as it is found."""
        return (each for each in self.iter_steps(longest, more) if isinstance(each, FaultTrace))

    def iter_steps(self, longest: int, more: Callable[[], bool]) -> Iterator[InjectionSummary | FaultTrace]:
        """The same, with what each event did, so that whoever asks can do something else in between."""
        self._initial_count = self.runner.injection_count
        seen = {(self.runner.state_space.compute_initial_key(), frozenset[str](), frozenset[tuple[str, object]]())}
        places = [_SearchNode()]
        for self.depth in range(1, longest + 1):
            following: list[_SearchNode] = []
            for place, event, reached in self._expand_level(places, more):
                if reached is None:
                    continue
                yield reached
                held = event.update_excluded(place.excluded)
                lost = self.find_outages(reached, held)
                self._lost_by_path[*place.path, event] = frozenset(each.service for each in lost)
                new = [each for each in lost if each.service not in place.lost_services]
                # Data that was torn shows in no world that follows, so what was lost belongs to it.
                key = reached.state_key, held, frozenset((each.service, each.conflict) for each in lost)
                if key in seen:
                    continue
                seen.add(key)
                here = _SearchNode((*place.steps, reached), held, place.lost_services | {each.service for each in lost})
                new = [each for each in new if self._is_minimal(here.path, each.service)]
                if new:
                    self.traces.append(FaultTrace(here.path, tuple(new), tuple(each.inputs for each in here.steps)))
                    yield self.traces[-1]
                if len(here.lost_services) < len(self.runner.state_space.services):
                    following.append(here)
            if self.unexpanded:
                return
            places = following

    def _expand_level(
        self, places: Sequence[_SearchNode], more: Callable[[], bool]
    ) -> Iterator[tuple[_SearchNode, Disturbance, InjectionSummary | None]]:
        """Every event that is possible at each place, and what it does; `left` stays above 0 if `more` ends it."""
        possible = zip(places, self.runner.iter_next_events(places), strict=True)
        found = self.runner.inject_all((place, event) for place, events in possible for event in events)
        self.unexpanded, here = len(places), places[0] if places else None
        while more():
            one = next(found, None)
            if one is None:
                self.unexpanded = 0
                return
            if one[0] is not here:
                self.unexpanded, here = self.unexpanded - 1, one[0]
            yield one

    def find_outages(
        self, reached: InjectionSummary | InjectionResult, held: frozenset[str]
    ) -> tuple[ServiceOutcome, ...]:
        """What counts as an outage: nobody serves although a machine is left that could, or something is worse.

        Where a resource keeps failing at this moment, or what it is just being moved away from, is none that could.
        """
        event, found = reached.event, []
        for index, each in enumerate(reached.outcomes):
            now = held
            if event.kind == "fails":
                now |= {event.node}
            elif event.kind == "move" and event.other == each.service:
                now |= set(reached.providers_before[index])
            all_held = ALL_NODES in now or now.issuperset(self.runner.state_space.start.nodes)
            if each.verdict.is_outage and (each.verdict is not ServiceVerdict.DOWN or not all_held):
                found.append(each)
        return tuple(found)

    def _is_minimal(self, path: EventPath, service: str) -> bool:
        """Whether the service would be there still if any of the events had not happened."""
        shorter = (each for length in range(1, len(path)) for each in combinations(path, length))
        return not any(service in self._find_lost_services(each) for each in shorter)

    def _find_lost_services(self, path: EventPath) -> frozenset[str]:
        """The services that a series takes down at its end; played only if it was not yet."""
        if path not in self._lost_by_path:
            reached, held = self.runner.inject(path[:-1], path[-1]), frozenset[str]()
            for event in path:
                held = event.update_excluded(held)
            lost = self.find_outages(reached, held) if reached is not None else ()
            self._lost_by_path[path] = frozenset(each.service for each in lost)
        return self._lost_by_path[path]
