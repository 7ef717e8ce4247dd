"""The worlds that the outage search reaches by sequences of faults and administrator actions."""

from collections import deque
from collections.abc import Iterable, Iterator, Sequence
from concurrent.futures import Executor
from dataclasses import dataclass
from itertools import groupby, islice
from typing import Final, Protocol

from hasim.analysis.fault_injection import InjectionResult, ServiceOutcome, inject_disturbance
from hasim.analysis.faults import Disturbance, iter_admin_actions, iter_major_faults
from hasim.analysis.state_key import compute_state_key, drop_symmetric_events, group_symmetric_nodes
from hasim.analysis.workers import TaskRunner, WorldCache
from hasim.replay.log.inputs import SessionInput
from hasim.replay.replay import Replay
from hasim.simulator.stack.status.http_client import stop_client
from hasim.simulator.stack.status.service_availability import Service, find_services
from hasim.simulator.stack.world import World

EventPath = tuple[Disturbance, ...]

BATCH_SIZE: Final = 4
"""The number of events per task. It is large enough to amortize the transfer and small enough to stop promptly."""
BATCH_PREFETCH: Final = 64
"""The number of batches submitted ahead of the first awaited result. It limits the number of busy workers."""


@dataclass(frozen=True, slots=True)
class InjectionSummary:
    """An `InjectionResult` with a state key in place of the world."""

    event: Disturbance
    inputs: tuple[SessionInput, ...]
    outcomes: tuple[ServiceOutcome, ...]
    providers_before: tuple[tuple[str, ...], ...]
    state_key: str
    hides_failed_fencing: bool = False

    @property
    def outages(self) -> tuple[ServiceOutcome, ...]:
        """The outcomes that require an administrator to intervene."""
        return tuple(outcome for outcome in self.outcomes if outcome.verdict.is_outage)


class HasEventPath(Protocol):
    """Anything that identifies a state by its event path."""

    @property
    def path(self) -> EventPath:
        """The events that lead from the initial world to this state."""


class StateSpace(WorldCache[Disturbance]):
    """The worlds that disturbances reach, and their effects on the services that run at the start."""

    def __init__(self, start: World) -> None:
        super().__init__(stop_client(start))
        self.services: tuple[Service, ...] = find_services(start)
        self._visited: set[str] = set()
        """The keys of all states seen, including evicted ones."""

    def compute_initial_key(self) -> str:
        """Return the state key of the initial world."""
        return compute_state_key(self.start)

    def _simulate_last_event(self, path: EventPath) -> World | None:
        result = self._inject(path[:-1], path[-1])
        return result.world if result is not None else None

    def _inject(self, path: EventPath, event: Disturbance) -> InjectionResult | None:
        world = self.get_world(path)
        return inject_disturbance(world, event, self.services) if world is not None else None

    def list_worlds(self, path: EventPath) -> tuple[World, ...]:
        """Return the world before each event and the final one. Raise KeyError if an event does not apply."""
        worlds = [self.get_world(path[:length]) for length in range(len(path) + 1)]
        if None in worlds:
            raise KeyError(path)
        return tuple(world for world in worlds if world is not None)

    def list_next_events(self, path: EventPath) -> tuple[Disturbance, ...]:
        """List the applicable events, omitting symmetric duplicates.

        Administrator actions come first, because they create the conditions for later faults.
        """
        world, excluded = self.get_world(path), frozenset[str]()
        if world is None:
            return ()
        for event in path:
            excluded = event.update_excluded(excluded)
        events = (*iter_admin_actions(world, [service.name for service in self.services]), *iter_major_faults(world))
        return tuple(drop_symmetric_events(events, group_symmetric_nodes(world, excluded), world.nodes))

    def inject(self, path: EventPath, event: Disturbance) -> InjectionSummary | None:
        """Inject an event after a path. Return None if it does not apply."""
        result = self._inject(path, event)
        if result is None:
            return None
        key = compute_state_key(result.world)
        # The search expands only the first of several equivalent worlds, but diagnosis needs the world after every
        # single fault.
        if not path or key not in self._visited:
            self._visited.add(key)
            self._store((*path, event), result.world)
        return InjectionSummary(
            event, result.inputs, result.outcomes, result.providers_before, key, result.hides_failed_fencing
        )

    def inject_batch(self, task: tuple[EventPath, Sequence[Disturbance]]) -> list[InjectionSummary | None]:
        """Inject each of several events separately into the world at the same path."""
        path, events = task
        return [self.inject(path, event) for event in events]


class InjectionRunner(TaskRunner[StateSpace]):
    """A runner for injections, which remembers their results."""

    def __init__(self, session: Replay, executor: Executor | None = None) -> None:
        super().__init__(StateSpace, session, executor)
        self.injection_count = 0
        """The number of results delivered."""
        self._results: dict[tuple[EventPath, Disturbance], InjectionSummary | None] = {}

    def inject(self, path: EventPath, event: Disturbance) -> InjectionSummary | None:
        """Inject one event in this process, unless its result is cached."""
        if (path, event) not in self._results:
            self._store(path, event, self.state_space.inject(path, event))
        return self._results[path, event]

    def _store(self, path: EventPath, event: Disturbance, summary: InjectionSummary | None) -> None:
        self.injection_count += 1
        self._results[path, event] = summary

    def iter_next_events(self, nodes: Iterable[HasEventPath]) -> Iterator[tuple[Disturbance, ...]]:
        """Yield the applicable events for each search node."""
        return self.map(StateSpace.list_next_events, (node.path for node in nodes))

    def inject_all[HolderT: HasEventPath](
        self, requests: Iterable[tuple[HolderT, Disturbance]]
    ) -> Iterator[tuple[HolderT, Disturbance, InjectionSummary | None]]:
        """Yield each request with its result, which is None if the event does not apply."""
        if self.executor is None:
            for node, event in requests:
                yield node, event, self.inject(node.path, event)
            return
        pending: deque[tuple[HolderT, list[Disturbance], list[Disturbance]]] = deque()
        for summaries in self.map(StateSpace.inject_batch, self._iter_batches(requests, pending), BATCH_PREFETCH):
            node, events, new = pending.popleft()
            results = dict(zip(new, summaries, strict=True))
            for event in events:
                if (node.path, event) not in self._results:
                    self._store(node.path, event, results[event])
                yield node, event, self._results[node.path, event]

    def _iter_batches[HolderT: HasEventPath](
        self,
        requests: Iterable[tuple[HolderT, Disturbance]],
        pending: deque[tuple[HolderT, list[Disturbance], list[Disturbance]]],
    ) -> Iterator[tuple[EventPath, list[Disturbance]]]:
        """Batch the uncached events that share a path, and record each batch in `pending`."""
        for path, pairs in groupby(requests, key=lambda pair: pair[0].path):
            while batch := list(islice(pairs, BATCH_SIZE)):
                events = [event for _, event in batch]
                new = [event for event in events if (path, event) not in self._results]
                pending.append((batch[0][0], events, new))
                yield path, new
