"""Breadth-first search for the shortest sequences of events that end in an outage.

Equivalent states are expanded once, and a sequence is reported only if none of its events can be omitted.
"""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from itertools import combinations

from hasim.analysis.fault_injection import InjectionResult, ServiceOutcome, ServiceVerdict
from hasim.analysis.faults import ALL_NODES, Disturbance
from hasim.analysis.state_space import EventPath, InjectionRunner, InjectionSummary
from hasim.replay.log.inputs import SessionInput


@dataclass(frozen=True, slots=True)
class FaultTrace:
    """A sequence of events that ends in an outage.

    Attributes
    ----------
    events : tuple of Disturbance
        The events in order.
    outcomes : tuple of ServiceOutcome
        The resulting outages.
    inputs : tuple of tuple of SessionInput
        For each event, the session inputs that reproduce it.
    """

    events: EventPath = ()
    outcomes: tuple[ServiceOutcome, ...] = ()
    inputs: tuple[tuple[SessionInput, ...], ...] = ()

    @property
    def path(self) -> EventPath:
        """The events, as a key into the state space."""
        return self.events


@dataclass(frozen=True, slots=True)
class _SearchNode:
    """A visited state and the steps that led to it."""

    steps: tuple[InjectionSummary, ...] = ()
    excluded: frozenset[str] = frozenset()
    lost_services: frozenset[str] = frozenset()

    @property
    def path(self) -> EventPath:
        return tuple(step.event for step in self.steps)


@dataclass
class TraceSearch:
    """An interruptible search that keeps its partial results.

    `depth` is the current sequence length, and `unexpanded` the number of states left at that depth.
    """

    runner: InjectionRunner
    traces: list[FaultTrace] = field(default_factory=list)
    depth: int = 1
    unexpanded: int = 0
    _lost_by_path: dict[EventPath, frozenset[str]] = field(default_factory=dict)
    _initial_count: int | None = None

    @property
    def injection_count(self) -> int:
        """The number of events injected since the search began."""
        return self.runner.injection_count - self._initial_count if self._initial_count is not None else 0

    def run(self, max_depth: int, should_continue: Callable[[], bool]) -> Iterator[FaultTrace]:
        """Yield each trace of up to `max_depth` events, while `should_continue` returns True."""
        return (step for step in self.iter_steps(max_depth, should_continue) if isinstance(step, FaultTrace))

    def iter_steps(
        self, max_depth: int, should_continue: Callable[[], bool]
    ) -> Iterator[InjectionSummary | FaultTrace]:
        """Run the search as `run` does, but also yield the result of every injection."""
        self._initial_count = self.runner.injection_count
        seen = {(self.runner.state_space.compute_initial_key(), frozenset[str](), frozenset[tuple[str, object]]())}
        frontier = [_SearchNode()]
        for self.depth in range(1, max_depth + 1):
            next_frontier: list[_SearchNode] = []
            for parent, event, summary in self._expand_level(frontier, should_continue):
                if summary is None:
                    continue
                yield summary
                excluded = event.update_excluded(parent.excluded)
                lost = self.find_outages(summary, excluded)
                self._lost_by_path[*parent.path, event] = frozenset(item.service for item in lost)
                new = [item for item in lost if item.service not in parent.lost_services]
                # The world does not record a concurrent write, so the key also includes the outages.
                key = summary.state_key, excluded, frozenset((item.service, item.conflict) for item in lost)
                if key in seen:
                    continue
                seen.add(key)
                node = _SearchNode(
                    (*parent.steps, summary), excluded, parent.lost_services | {item.service for item in lost}
                )
                new = [item for item in new if self._is_minimal(node.path, item.service)]
                if new:
                    self.traces.append(FaultTrace(node.path, tuple(new), tuple(item.inputs for item in node.steps)))
                    yield self.traces[-1]
                if len(node.lost_services) < len(self.runner.state_space.services):
                    next_frontier.append(node)
            if self.unexpanded:
                return
            frontier = next_frontier

    def _expand_level(
        self, frontier: Sequence[_SearchNode], should_continue: Callable[[], bool]
    ) -> Iterator[tuple[_SearchNode, Disturbance, InjectionSummary | None]]:
        """Inject every applicable event at each search node. Stopping early leaves `unexpanded` positive."""
        possible = zip(frontier, self.runner.iter_next_events(frontier), strict=True)
        results = self.runner.inject_all((node, event) for node, events in possible for event in events)
        self.unexpanded, current = len(frontier), frontier[0] if frontier else None
        while should_continue():
            result = next(results, None)
            if result is None:
                self.unexpanded = 0
                return
            if result[0] is not current:
                self.unexpanded, current = self.unexpanded - 1, result[0]
            yield result

    def find_outages(
        self, result: InjectionSummary | InjectionResult, excluded: frozenset[str]
    ) -> tuple[ServiceOutcome, ...]:
        """Return the outcomes that count as outages.

        A stopped service counts only if some node could still run it. This excludes a node on which the resource keeps
        failing or from which it is being moved.
        """
        event, outages = result.event, []
        for index, outcome in enumerate(result.outcomes):
            unavailable = excluded
            if event.kind == "fails":
                unavailable |= {event.node}
            elif event.kind == "move" and event.other == outcome.service:
                unavailable |= set(result.providers_before[index])
            none_left = ALL_NODES in unavailable or unavailable.issuperset(self.runner.state_space.start.nodes)
            if outcome.verdict.is_outage and (outcome.verdict is not ServiceVerdict.DOWN or not none_left):
                outages.append(outcome)
        return tuple(outages)

    def _is_minimal(self, path: EventPath, service: str) -> bool:
        """Return whether every event in the path is needed to cause the loss of the service."""
        shorter = (subsequence for length in range(1, len(path)) for subsequence in combinations(path, length))
        return not any(service in self._find_lost_services(subsequence) for subsequence in shorter)

    def _find_lost_services(self, path: EventPath) -> frozenset[str]:
        """Return the services lost at the end of a path, simulating it if necessary."""
        if path not in self._lost_by_path:
            summary, excluded = self.runner.inject(path[:-1], path[-1]), frozenset[str]()
            for event in path:
                excluded = event.update_excluded(excluded)
            lost = self.find_outages(summary, excluded) if summary is not None else ()
            self._lost_by_path[path] = frozenset(outcome.service for outcome in lost)
        return self._lost_by_path[path]
