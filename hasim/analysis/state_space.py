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

from hasim.analysis.fault_injection import InjectionResult, ServiceOutcome, inject_disturbance
from hasim.analysis.faults import Disturbance, iter_admin_actions, iter_major_faults
from hasim.analysis.node_symmetry import drop_symmetric_events, group_symmetric_nodes
from hasim.analysis.state_key import compute_state_key
from hasim.pacemaker.http_client import stop_client
from hasim.pacemaker.services import Service, find_services
from hasim.pacemaker.world import World
from hasim.session import Session
from hasim.session.inputs import SessionInput

EventPath = tuple[Disturbance, ...]

MAX_CACHED_WORLDS: Final = 1000
"""Worlds that a process keeps. The search goes on from them in the order in which it has met them."""
BATCH_SIZE: Final = 4
"""Events that are sent together: enough that sending them costs nothing, few enough that the end is not waited for."""
BATCH_PREFETCH: Final = 64
"""Tasks that an executor is given before the result of the first is needed: enough for as many processes."""
DEFAULT_PREFETCH: Final = 8
"""The same for tasks that lead to more of them."""


@dataclass(frozen=True, slots=True)
class InjectionSummary:
    """What an event made of a world, without that world. `before` has who served each service until then."""

    event: Disturbance
    inputs: tuple[SessionInput, ...]
    outcomes: tuple[ServiceOutcome, ...]
    providers_before: tuple[tuple[str, ...], ...]
    state_key: str

    @property
    def outages(self) -> tuple[ServiceOutcome, ...]:
        """The services that it takes down, or runs twice."""
        return tuple(each for each in self.outcomes if each.verdict.is_outage)


class PathHolder(Protocol):
    """Where a series of events has led."""

    @property
    def path(self) -> EventPath:
        """The events."""


HolderT = TypeVar("HolderT", bound=PathHolder)
TaskT = TypeVar("TaskT")
ResultT = TypeVar("ResultT")


class StateSpace:
    """The worlds that can be reached from one, by the events that lead there."""

    def __init__(self, start: World) -> None:
        self.start = stop_client(start)
        self.services: tuple[Service, ...] = find_services(start)
        self._cache: OrderedDict[EventPath, World] = OrderedDict()
        self._visited: set[str] = set()
        """The essences of all worlds that were reached, also of those that are no longer kept."""

    def compute_initial_key(self) -> str:
        """That of the first world."""
        return compute_state_key(self.start)

    def get_world(self, path: EventPath) -> World | None:
        """The world after these events; None where one of them cannot happen."""
        if not path:
            return self.start
        if path not in self._cache:
            trial = self._inject(path[:-1], path[-1])
            if trial is not None:
                self._store(path, trial.world)
        return self._cache.get(path)

    def _inject(self, path: EventPath, event: Disturbance) -> InjectionResult | None:
        world = self.get_world(path)
        return inject_disturbance(world, event, self.services) if world is not None else None

    def _store(self, path: EventPath, world: World) -> None:
        self._cache[path] = world
        if len(self._cache) > MAX_CACHED_WORLDS:
            self._cache.popitem(last=False)

    def list_worlds(self, path: EventPath) -> tuple[World, ...]:
        """The worlds before each of these events, and the last one. KeyError where one of them cannot happen."""
        found = [self.get_world(path[:length]) for length in range(len(path) + 1)]
        if None in found:
            raise KeyError(path)
        return tuple(each for each in found if each is not None)

    def list_next_events(self, path: EventPath) -> tuple[Disturbance, ...]:
        """What can happen next, each to one of several machines that do not differ.

        What people do comes first: what they leave behind is what later faults meet.
        """
        world, held = self.get_world(path), frozenset[str]()
        if world is None:
            return ()
        for event in path:
            held = event.update_excluded(held)
        events = (*iter_admin_actions(world, [each.name for each in self.services]), *iter_major_faults(world))
        return tuple(drop_symmetric_events(events, group_symmetric_nodes(world, held), world.nodes))

    def inject(self, path: EventPath, event: Disturbance) -> InjectionSummary | None:
        """What the event does after those before it; None where it cannot happen."""
        trial = self._inject(path, event)
        if trial is None:
            return None
        found = compute_state_key(trial.world)
        # Of equal worlds the search goes on from the first. Those of single faults are needed for their causes.
        if not path or found not in self._visited:
            self._visited.add(found)
            self._store((*path, event), trial.world)
        return InjectionSummary(event, trial.inputs, trial.outcomes, trial.providers_before, found)

    def inject_batch(self, task: tuple[EventPath, Sequence[Disturbance]]) -> list[InjectionSummary | None]:
        """The same for several events, each of them alone."""
        path, events = task
        return [self.inject(path, event) for event in events]


_process_cache: dict[str, StateSpace] = {}
"""The worlds of the session that this process was asked about last. A forked process has those of its parent."""


def _run_in_worker(text: str, function: Callable[[StateSpace, TaskT], ResultT], task: TaskT) -> ResultT:
    """In another process: what the function makes of a task, with the worlds of the session that has this text."""
    if text not in _process_cache:
        _process_cache.clear()
        _process_cache[text] = StateSpace(Session.loads(text).world)
    return function(_process_cache[text], task)


class InjectionRunner:
    """Has events played by an executor, or here without one, and gives what became of them in the order asked for.

    So the results are the same with any executor and any number of processes. If the executor breaks down, the rest is
    played here.
    """

    def __init__(self, session: Session, executor: Executor | None = None) -> None:
        self.state_space = StateSpace(session.world)
        self.injection_count = 0
        """How many events were played of which somebody has had the result."""
        self.on_wait: Callable[[], None] = lambda: None
        """Called every second in which another process is waited for; what it raises ends the work."""
        self._text = session.dumps()
        self._executor = executor
        self._results: dict[tuple[EventPath, Disturbance], InjectionSummary | None] = {}
        _process_cache.clear()
        _process_cache[self._text] = self.state_space

    def inject(self, path: EventPath, event: Disturbance) -> InjectionSummary | None:
        """What one event does after those before it; played here, unless that is known."""
        if (path, event) not in self._results:
            self._store(path, event, self.state_space.inject(path, event))
        return self._results[path, event]

    def _store(self, path: EventPath, event: Disturbance, found: InjectionSummary | None) -> None:
        self.injection_count += 1
        self._results[path, event] = found

    def iter_next_events(self, places: Iterable[PathHolder]) -> Iterator[tuple[Disturbance, ...]]:
        """What can happen next at each of these places."""
        return self.map(StateSpace.list_next_events, (place.path for place in places))

    def inject_all(
        self, wanted: Iterable[tuple[HolderT, Disturbance]]
    ) -> Iterator[tuple[HolderT, Disturbance, InjectionSummary | None]]:
        """What each event does at its place; None where it cannot happen."""
        if self._executor is None:
            for place, event in wanted:
                yield place, event, self.inject(place.path, event)
            return
        asked: deque[tuple[HolderT, list[Disturbance], list[Disturbance]]] = deque()
        for found in self.map(StateSpace.inject_batch, self._iter_batches(wanted, asked), BATCH_PREFETCH):
            place, events, new = asked.popleft()
            results = dict(zip(new, found, strict=True))
            for event in events:
                if (place.path, event) not in self._results:
                    self._store(place.path, event, results[event])
                yield place, event, self._results[place.path, event]

    def _iter_batches(
        self,
        wanted: Iterable[tuple[HolderT, Disturbance]],
        asked: deque[tuple[HolderT, list[Disturbance], list[Disturbance]]],
    ) -> Iterator[tuple[EventPath, list[Disturbance]]]:
        """What is sent at once: some events of the same place, those aside whose results are known."""
        for path, pairs in groupby(wanted, key=lambda pair: pair[0].path):
            while some := list(islice(pairs, BATCH_SIZE)):
                events = [event for _, event in some]
                new = [event for event in events if (path, event) not in self._results]
                asked.append((some[0][0], events, new))
                yield path, new

    def map(
        self, function: Callable[[StateSpace, TaskT], ResultT], tasks: Iterable[TaskT], ahead: int = DEFAULT_PREFETCH
    ) -> Iterator[ResultT]:
        """What the function makes of each task, in their order; `ahead` tasks are begun before the first is awaited."""
        waiting: deque[tuple[TaskT, Future[ResultT] | None]] = deque()
        try:
            for task in tasks:
                waiting.append((task, self._submit(function, task)))
                if len(waiting) > ahead or self._executor is None:
                    yield self._await_result(function, *waiting.popleft())
            while waiting:
                yield self._await_result(function, *waiting.popleft())
        finally:
            for _, future in waiting:
                if future is not None:
                    future.cancel()

    def _submit(self, function: Callable[[StateSpace, TaskT], ResultT], task: TaskT) -> Future[ResultT] | None:
        try:
            return (
                self._executor.submit(_run_in_worker, self._text, function, task)
                if self._executor is not None
                else None
            )
        except (BrokenExecutor, OSError):  # no process can be started here, or all have been killed
            self._executor = None
            return None

    def _await_result(
        self, function: Callable[[StateSpace, TaskT], ResultT], task: TaskT, future: Future[ResultT] | None
    ) -> ResultT:
        while future is not None and wait([future], 1).not_done:
            self.on_wait()
        try:
            if future is not None:
                return future.result()
        except (BrokenExecutor, OSError):
            self._executor = None
        return function(self.state_space, task)
