"""The worlds that series of events lead to: played where they are asked for, here or in other processes.

A world is large and stays where it was played. What is sent is small: the text of the session (which each process plays
once), series of events, and what became of services. A process that lacks a world plays the series again up to there.
"""

from __future__ import annotations

from collections import OrderedDict, deque
from collections.abc import Callable, Iterable, Iterator, Sequence
from concurrent.futures import BrokenExecutor, Executor, Future, wait
from dataclasses import dataclass
from itertools import groupby, islice
from typing import Final, Protocol, TypeVar

from hasim.analysis.fault_injection import Outcome, Trial, attempt
from hasim.analysis.faults import Event, faults, steps
from hasim.analysis.node_symmetry import different, twins
from hasim.analysis.state_key import essence
from hasim.pacemaker.http_client import end
from hasim.pacemaker.services import Service, services
from hasim.pacemaker.world import World
from hasim.session import Session
from hasim.session.inputs import Input

Path = tuple[Event, ...]

MOST_KEPT: Final = 1000
"""Worlds that a process keeps. The search goes on from them in the order in which it has met them."""
AT_ONCE: Final = 4
"""Events that are sent together: enough that sending them costs nothing, few enough that the end is not waited for."""
AHEAD: Final = 64
"""Tasks that an executor is given before the result of the first is needed: enough for as many processes."""
FEW: Final = 8
"""The same for tasks that lead to more of them."""


@dataclass(frozen=True, slots=True)
class Reached:
    """What an event made of a world, without that world. `before` has who served each service until then."""

    event: Event
    inputs: tuple[Input, ...]
    outcomes: tuple[Outcome, ...]
    before: tuple[tuple[str, ...], ...]
    essence: str

    @property
    def lost(self) -> tuple[Outcome, ...]:
        """The services that it takes down, or runs twice."""
        return tuple(each for each in self.outcomes if each.verdict.lost)


class Place(Protocol):
    """Where a series of events has led."""

    @property
    def path(self) -> Path:
        """The events."""


Where = TypeVar("Where", bound=Place)
Given = TypeVar("Given")
Made = TypeVar("Made")


class Worlds:
    """The worlds that can be reached from one, by the events that lead there."""

    def __init__(self, start: World) -> None:
        self.start = end(start)
        self.services: tuple[Service, ...] = services(start)
        self._kept: OrderedDict[Path, World] = OrderedDict()
        self._met: set[str] = set()
        """The essences of all worlds that were reached, also of those that are no longer kept."""

    def essence(self) -> str:
        """That of the first world."""
        return essence(self.start)

    def at(self, path: Path) -> World | None:
        """The world after these events; None where one of them cannot happen."""
        if not path:
            return self.start
        if path not in self._kept:
            trial = self._trial(path[:-1], path[-1])
            if trial is not None:
                self._keep(path, trial.world)
        return self._kept.get(path)

    def _trial(self, path: Path, event: Event) -> Trial | None:
        world = self.at(path)
        return attempt(world, event, self.services) if world is not None else None

    def _keep(self, path: Path, world: World) -> None:
        self._kept[path] = world
        if len(self._kept) > MOST_KEPT:
            self._kept.popitem(last=False)

    def along(self, path: Path) -> tuple[World, ...]:
        """The worlds before each of these events, and the last one. KeyError where one of them cannot happen."""
        found = [self.at(path[:length]) for length in range(len(path) + 1)]
        if None in found:
            raise KeyError(path)
        return tuple(each for each in found if each is not None)

    def possible(self, path: Path) -> tuple[Event, ...]:
        """What can happen next, each to one of several machines that do not differ.

        What people do comes first: what they leave behind is what later faults meet.
        """
        world, held = self.at(path), frozenset[str]()
        if world is None:
            return ()
        for event in path:
            held = event.held(held)
        events = (*steps(world, [each.name for each in self.services]), *faults(world))
        return tuple(different(events, twins(world, held), world.nodes))

    def reached(self, path: Path, event: Event) -> Reached | None:
        """What the event does after those before it; None where it cannot happen."""
        trial = self._trial(path, event)
        if trial is None:
            return None
        found = essence(trial.world)
        # Of equal worlds the search goes on from the first. Those of single faults are needed for their causes.
        if not path or found not in self._met:
            self._met.add(found)
            self._keep((*path, event), trial.world)
        return Reached(event, trial.inputs, trial.outcomes, trial.before, found)

    def all_reached(self, task: tuple[Path, Sequence[Event]]) -> list[Reached | None]:
        """The same for several events, each of them alone."""
        path, events = task
        return [self.reached(path, event) for event in events]


_here: dict[str, Worlds] = {}
"""The worlds of the session that this process was asked about last. A forked process has those of its parent."""


def _there(text: str, function: Callable[[Worlds, Given], Made], task: Given) -> Made:
    """In another process: what the function makes of a task, with the worlds of the session that has this text."""
    if text not in _here:
        _here.clear()
        _here[text] = Worlds(Session.loads(text).world)
    return function(_here[text], task)


class Player:
    """Has events played by an executor, or here without one, and gives what became of them in the order asked for.

    So the results are the same with any executor and any number of processes. If the executor breaks down, the rest is
    played here.
    """

    def __init__(self, session: Session, executor: Executor | None = None) -> None:
        self.worlds = Worlds(session.world)
        self.played = 0
        """How many events were played of which somebody has had the result."""
        self.waiting: Callable[[], None] = lambda: None
        """Called every second in which another process is waited for; what it raises ends the work."""
        self._text = session.dumps()
        self._executor = executor
        self._known: dict[tuple[Path, Event], Reached | None] = {}
        _here.clear()
        _here[self._text] = self.worlds

    def reached(self, path: Path, event: Event) -> Reached | None:
        """What one event does after those before it; played here, unless that is known."""
        if (path, event) not in self._known:
            self._keep(path, event, self.worlds.reached(path, event))
        return self._known[path, event]

    def _keep(self, path: Path, event: Event, found: Reached | None) -> None:
        self.played += 1
        self._known[path, event] = found

    def possible(self, places: Iterable[Place]) -> Iterator[tuple[Event, ...]]:
        """What can happen next at each of these places."""
        return self.each(Worlds.possible, (place.path for place in places))

    def tried(self, wanted: Iterable[tuple[Where, Event]]) -> Iterator[tuple[Where, Event, Reached | None]]:
        """What each event does at its place; None where it cannot happen."""
        if self._executor is None:
            for place, event in wanted:
                yield place, event, self.reached(place.path, event)
            return
        asked: deque[tuple[Where, list[Event], list[Event]]] = deque()
        for found in self.each(Worlds.all_reached, self._tasks(wanted, asked), AHEAD):
            place, events, new = asked.popleft()
            results = dict(zip(new, found, strict=True))
            for event in events:
                if (place.path, event) not in self._known:
                    self._keep(place.path, event, results[event])
                yield place, event, self._known[place.path, event]

    def _tasks(
        self, wanted: Iterable[tuple[Where, Event]], asked: deque[tuple[Where, list[Event], list[Event]]]
    ) -> Iterator[tuple[Path, list[Event]]]:
        """What is sent at once: some events of the same place, those aside whose results are known."""
        for path, pairs in groupby(wanted, key=lambda pair: pair[0].path):
            while some := list(islice(pairs, AT_ONCE)):
                events = [event for _, event in some]
                new = [event for event in events if (path, event) not in self._known]
                asked.append((some[0][0], events, new))
                yield path, new

    def each(
        self, function: Callable[[Worlds, Given], Made], tasks: Iterable[Given], ahead: int = FEW
    ) -> Iterator[Made]:
        """What the function makes of each task, in their order; `ahead` tasks are begun before the first is awaited."""
        waiting: deque[tuple[Given, Future[Made] | None]] = deque()
        try:
            for task in tasks:
                waiting.append((task, self._submitted(function, task)))
                if len(waiting) > ahead or self._executor is None:
                    yield self._made(function, *waiting.popleft())
            while waiting:
                yield self._made(function, *waiting.popleft())
        finally:
            for _, future in waiting:
                if future is not None:
                    future.cancel()

    def _submitted(self, function: Callable[[Worlds, Given], Made], task: Given) -> Future[Made] | None:
        try:
            return self._executor.submit(_there, self._text, function, task) if self._executor is not None else None
        except (BrokenExecutor, OSError):  # no process can be started here, or all have been killed
            self._executor = None
            return None

    def _made(self, function: Callable[[Worlds, Given], Made], task: Given, future: Future[Made] | None) -> Made:
        while future is not None and wait([future], 1).not_done:
            self.waiting()
        try:
            if future is not None:
                return future.result()
        except (BrokenExecutor, OSError):
            self._executor = None
        return function(self.worlds, task)
