"""The shortest ways to an outage: series of ordinary events, tried in the order of their length.

Nothing is known beforehand about what is dangerous. Every event that is possible in a world is tried on it; worlds that
are the same are gone on from once; and what ends in an outage is told only if no event of it can be left out.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from itertools import combinations

from hasim.analysis.fault_injection import Outcome, Trial, Verdict
from hasim.analysis.faults import EVERYWHERE, Event
from hasim.analysis.state_space import Path, Player, Reached
from hasim.session.inputs import Input


@dataclass(frozen=True, slots=True)
class Way:
    """A way to an outage: what happens, what it does to which services, and the inputs that play it."""

    events: Path = ()
    outcomes: tuple[Outcome, ...] = ()
    inputs: tuple[tuple[Input, ...], ...] = ()

    @property
    def path(self) -> Path:
        """The events."""
        return self.events


@dataclass(frozen=True, slots=True)
class _Place:
    """A world that was reached, how, and which machines nobody expects to serve in it."""

    steps: tuple[Reached, ...] = ()
    held: frozenset[str] = frozenset()
    lost: frozenset[str] = frozenset()

    @property
    def path(self) -> Path:
        return tuple(each.event for each in self.steps)


@dataclass
class Search:
    """A search that can be stopped at any moment; what it has found until then stays.

    `length` is that of the series that are tried now, `left` how many worlds have not been gone on from, `tried` how
    many events have been played.
    """

    player: Player
    ways: list[Way] = field(default_factory=list)
    length: int = 1
    left: int = 0
    _known: dict[Path, frozenset[str]] = field(default_factory=dict)
    _begun: int | None = None

    @property
    def tried(self) -> int:
        """How many events have been played since the search began."""
        return self.player.played - self._begun if self._begun is not None else 0

    def run(self, longest: int, more: Callable[[], bool]) -> Iterator[Way]:
        """Try all series up to a length, as long as `more` says so. Gives each way to an outage as it is found."""
        return (each for each in self.trials(longest, more) if isinstance(each, Way))

    def trials(self, longest: int, more: Callable[[], bool]) -> Iterator[Reached | Way]:
        """The same, with what each event did, so that whoever asks can do something else in between."""
        self._begun = self.player.played
        seen = {(self.player.worlds.essence(), frozenset[str](), frozenset[tuple[str, object]]())}
        places = [_Place()]
        for self.length in range(1, longest + 1):
            following: list[_Place] = []
            for place, event, reached in self._level(places, more):
                if reached is None:
                    continue
                yield reached
                held = event.held(place.held)
                lost = self.lost(reached, held)
                self._known[*place.path, event] = frozenset(each.service for each in lost)
                new = [each for each in lost if each.service not in place.lost]
                # Data that was torn shows in no world that follows, so what was lost belongs to it.
                key = reached.essence, held, frozenset((each.service, each.kind) for each in lost)
                if key in seen:
                    continue
                seen.add(key)
                here = _Place((*place.steps, reached), held, place.lost | {each.service for each in lost})
                new = [each for each in new if self._needs_all(here.path, each.service)]
                if new:
                    self.ways.append(Way(here.path, tuple(new), tuple(each.inputs for each in here.steps)))
                    yield self.ways[-1]
                if len(here.lost) < len(self.player.worlds.services):
                    following.append(here)
            if self.left:
                return
            places = following

    def _level(
        self, places: Sequence[_Place], more: Callable[[], bool]
    ) -> Iterator[tuple[_Place, Event, Reached | None]]:
        """Every event that is possible at each place, and what it does; `left` stays above 0 if `more` ends it."""
        possible = zip(places, self.player.possible(places), strict=True)
        found = self.player.tried((place, event) for place, events in possible for event in events)
        self.left, here = len(places), places[0] if places else None
        while more():
            one = next(found, None)
            if one is None:
                self.left = 0
                return
            if one[0] is not here:
                self.left, here = self.left - 1, one[0]
            yield one

    def lost(self, reached: Reached | Trial, held: frozenset[str]) -> tuple[Outcome, ...]:
        """What counts as an outage: nobody serves although a machine is left that could, or something is worse.

        Where a resource keeps failing at this moment, or what it is just being moved away from, is none that could.
        """
        event, found = reached.event, []
        for index, each in enumerate(reached.outcomes):
            now = held
            if event.kind == "fails":
                now |= {event.node}
            elif event.kind == "move" and event.other == each.service:
                now |= set(reached.before[index])
            all_held = EVERYWHERE in now or now.issuperset(self.player.worlds.start.nodes)
            if each.verdict.lost and (each.verdict is not Verdict.DOWN or not all_held):
                found.append(each)
        return tuple(found)

    def _needs_all(self, path: Path, service: str) -> bool:
        """Whether the service would be there still if any of the events had not happened."""
        shorter = (each for length in range(1, len(path)) for each in combinations(path, length))
        return not any(service in self._ends(each) for each in shorter)

    def _ends(self, path: Path) -> frozenset[str]:
        """The services that a series takes down at its end; played only if it was not yet."""
        if path not in self._known:
            reached, held = self.player.reached(path[:-1], path[-1]), frozenset[str]()
            for event in path:
                held = event.held(held)
            lost = self.lost(reached, held) if reached is not None else ()
            self._known[path] = frozenset(each.service for each in lost)
        return self._known[path]
