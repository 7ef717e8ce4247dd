"""A continuous-time Markov reward model of a cluster, which is explored on demand, and its solution.

A state is a cluster at rest. Each event is simulated once from each state, which gives the next state and the downtime
on the way. The rates are applied afterward, so other rates need no new simulation unless they make other states likely.
"""

from __future__ import annotations

import sys
from collections import defaultdict
from collections.abc import Iterator, Sequence
from contextlib import AbstractContextManager, nullcontext
from dataclasses import dataclass
from functools import cache
from math import expm1
from typing import Any, Final, NamedTuple

import numpy as np
from numpy.typing import NDArray

from hasim.analysis.failure_model import EventKind, FailureEvent, FailureModel
from hasim.analysis.resting_states import EventResult, FailurePath, OutageCause, RestingState, RestingStateSpace
from hasim.analysis.workers import TaskRunner
from hasim.replay.history.state_sampling import StateSampler
from hasim.replay.replay import Replay

Vector = NDArray[np.float64]

TOLERANCE: Final = 0.01
"""The distance between the bounds, relative to the lower one, at which a result is complete."""
_CAUSE_TOLERANCE: Final = 0.1
MAX_WORK: Final = 90_000
"""The work after which exploration stops, in simulated events on a small cluster. It takes about a minute."""
_MAX_STATES: Final = 1000
"""The limit that keeps the dense linear algebra within a second."""
_DOUBLINGS: Final = 10
"""The period is divided into 2**10 steps, which changes the result by about 0.1% at most."""
_BATCH_FLOW_RATIO: Final = 10
"""Events are simulated together if they are no more than this many times rarer than the likeliest one."""
_MIN_CAUSE_SHARE: Final = 0.0001
"""The share of the downtime below which a cause is not listed."""
_MAX_EXPONENT: Final = 50
_UNKNOWN: Final = -1


@dataclass(slots=True)
class ChainEdge:
    """An event in a state. `target` is negative until the event has been simulated, and if its result is unknown."""

    source: int
    event: FailureEvent
    factor: float
    target: int = _UNKNOWN
    result: EventResult | None = None


class CauseTotal(NamedTuple):
    """The expected number of outages with one cause, their seconds, and the edges of a typical way into them."""

    cause: OutageCause
    services: tuple[str, ...]
    frequency: float
    downtime: float
    route: tuple[ChainEdge, ...]


class Solution(NamedTuple):
    """The expected seconds of downtime with their bounds, and the expected seconds and the cause of each state.

    `causes` has the largest first. `can_improve` is whether more exploration can narrow the bounds.
    """

    downtime: float
    low: float
    high: float
    occupancy: Vector
    state_causes: list[OutageCause | None]
    causes: list[CauseTotal]
    can_improve: bool

    @property
    def is_complete(self) -> bool:
        """Whether the states that were not explored can hardly change the result."""
        return _are_close(self.low, self.high)

    @property
    def has_reliable_causes(self) -> bool:
        """Whether the causes that were found account for nearly all of the downtime."""
        return _are_close(self.low, self.high, _CAUSE_TOLERANCE)


class MarkovChain:
    """The states of a healthy session under failures, as far as they have been explored. State 0 is the session's."""

    def __init__(self, session: Replay, services: Sequence[str]) -> None:
        self.services = tuple(services)
        self.runner = TaskRunner(RestingStateSpace, session)
        self.states: list[RestingState] = []
        self.edges: list[ChainEdge] = []
        self.work = 0.0
        self._routes: list[tuple[ChainEdge, ...]] = []
        self._numbers: dict[tuple[str, ...], int] = {}
        # Each simulated event takes longer in a large cluster.
        size = len(session.nodes) * len(StateSampler().sample(session.world).catalog.primitives)
        self._work_per_event = 1 + size / 2000
        self._add_state(self.runner.state_space.describe_start(services), ())

    # Exploration

    def explore(self, model: FailureModel, duration: float, max_work: float) -> Iterator[None]:
        """Simulate the likeliest events until the bounds are close, or `work` reaches a limit. Yield after each."""
        while not self._is_at_limit(max_work) and (batch := self._choose_batch(model, duration)):
            tasks = [(self._get_path(edge), self.services) for edge in batch]
            for edge, result in zip(batch, self.runner.map(RestingStateSpace.simulate, tasks), strict=True):
                self._add_result(edge, result)
                yield
                if self._is_at_limit(max_work):
                    return

    def _is_at_limit(self, max_work: float) -> bool:
        return self.work >= max_work or len(self.states) >= _MAX_STATES

    def _choose_batch(self, model: FailureModel, duration: float) -> list[ChainEdge]:
        """Return the unexplored events that are expected to happen most often, or none if the bounds are close."""
        rates = self._compute_rates(model)
        occupancy = self._compute_occupancy(rates, duration, unknown=len(self.states))
        if _are_close(*self._compute_bounds(rates, occupancy, duration)):
            return []
        flows = rates * occupancy[[edge.source for edge in self.edges]]
        candidates = [number for number, edge in enumerate(self.edges) if edge.result is None and flows[number] > 0]
        # Rounding keeps the order, and thereby the representative of each state, the same on every computer.
        candidates.sort(key=lambda number: -float(f"{flows[number]:.6g}"))
        likely = [number for number in candidates if flows[number] * _BATCH_FLOW_RATIO > flows[candidates[0]]]
        # A large chain is expensive to solve, so it needs large batches.
        return [self.edges[number] for number in candidates[: max(len(likely), len(self.states) // 8)]]

    def _get_path(self, edge: ChainEdge) -> FailurePath:
        return tuple(each.event for each in (*self._routes[edge.source], edge))

    def _add_result(self, edge: ChainEdge, result: EventResult) -> None:
        if result.state is not None:
            if result.state.key not in self._numbers:
                self._add_state(result.state, (*self._routes[edge.source], edge))
            edge.target = self._numbers[result.state.key]
        edge.result = result._replace(state=None)  # The first equivalent state stands for it.
        self.work += result.work * self._work_per_event

    def _add_state(self, state: RestingState, route: tuple[ChainEdge, ...]) -> None:
        number = len(self.states)
        self.states.append(state)
        self._routes.append(route)
        self._numbers[state.key] = number
        self.edges += [ChainEdge(number, event, factor) for event, factor in state.events.items()]

    # Solution

    def solve(self, model: FailureModel, duration: float) -> Solution:
        """Return the downtime in `duration` seconds.

        After an event whose result is unknown, the lower bound assumes that the services are up for the rest of the
        period, and the upper bound that they are down. The estimate between them assumes a healthy cluster.
        """
        rates = self._compute_rates(model)
        absorbing = self._compute_occupancy(rates, duration, unknown=len(self.states))
        low, high = self._compute_bounds(rates, absorbing, duration)
        occupancy = self._compute_occupancy(rates, duration, unknown=0)[:-1]
        state_causes = self._list_state_causes(rates)
        causes = self._add_up_causes(rates, occupancy, state_causes)
        downtime = min(max(sum(cause.downtime for cause in causes), low), high)
        causes = [cause for cause in causes if cause.downtime > _MIN_CAUSE_SHARE * downtime]
        has_unexplored = any(rate and edge.result is None for edge, rate in zip(self.edges, rates, strict=True))
        can_improve = has_unexplored and len(self.states) < _MAX_STATES
        return Solution(downtime, low, high, occupancy, state_causes, causes, can_improve)

    def _compute_rates(self, model: FailureModel) -> Vector:
        return np.array([self.compute_rate(edge, model) for edge in self.edges])

    def compute_rate(self, edge: ChainEdge, model: FailureModel) -> float:
        """Return how often per second an event happens while the cluster is in its source state."""
        if edge.event.kind is not EventKind.EXPIRE:
            mean = model.get_mean_seconds(edge.event.kind)
            return edge.factor / mean if mean else 0
        racing = self.states[edge.source].racing_resources
        if not (racing and model.resource_mttf):
            return edge.factor
        # A timeout is a fixed time. This rate gives it the true probability of ending before the next failure.
        failure_rate = racing / model.resource_mttf
        return failure_rate / expm1(min(failure_rate / edge.factor, _MAX_EXPONENT))

    def _compute_occupancy(self, rates: Vector, duration: float, unknown: int) -> Vector:
        """Return the expected seconds in each state, and in one more. Unknown events lead to the state `unknown`."""
        size = len(self.states) + 1
        sources = [edge.source for edge in self.edges]
        targets = [unknown if edge.target == _UNKNOWN else edge.target for edge in self.edges]
        generator = np.zeros((size, size))
        np.add.at(generator, (sources, targets), rates)
        np.fill_diagonal(generator, 0)
        np.fill_diagonal(generator, -generator.sum(axis=1))

        # An implicit Euler step is stable however much the rates differ, and keeps tiny probabilities accurate.
        step = duration / 2**_DOUBLINGS
        with _use_one_thread():
            transition = np.linalg.inv(np.eye(size) - step * generator)
            occupancy: Vector = step * transition[0]
            for _ in range(_DOUBLINGS):
                occupancy = occupancy + occupancy @ transition
                transition = transition @ transition
        return np.maximum(occupancy, 0)

    def _compute_bounds(self, rates: Vector, occupancy: Vector, duration: float) -> tuple[float, float]:
        low = float(occupancy[:-1] @ [state.down_fraction for state in self.states])
        for edge, rate in zip(self.edges, rates, strict=True):
            low += occupancy[edge.source] * rate * sum(self.get_recovery_seconds(edge).values())
        return float(min(low, duration)), float(min(low + occupancy[-1], duration))

    def get_recovery_seconds(self, edge: ChainEdge) -> dict[tuple[str, ...], float]:
        """Return the downtime of an event by services. If it ends in an outage, the time in that state includes it."""
        if edge.result is None or edge.target == _UNKNOWN or self.states[edge.target].down:
            return {}
        return edge.result.downtime

    # Causes

    def _list_state_causes(self, rates: Vector) -> list[OutageCause | None]:
        """Return the cause of each state, which is NEVER_RECOVERS if no sequence of repairs can end its outage."""
        repairs = [
            edge for edge, rate in zip(self.edges, rates, strict=True) if rate and not edge.event.kind.is_failure
        ]
        recovering = {_UNKNOWN, *(number for number, state in enumerate(self.states) if state.down_fraction < 1)}
        while found := {edge.source for edge in repairs if edge.target in recovering} - recovering:
            recovering |= found
        causes = [state.cause for state in self.states]
        for number, cause in enumerate(causes):
            if number not in recovering and cause is not OutageCause.SPLIT_BRAIN:
                causes[number] = OutageCause.NEVER_RECOVERS
        return causes

    def _add_up_causes(
        self, rates: Vector, occupancy: Vector, causes: Sequence[OutageCause | None]
    ) -> list[CauseTotal]:
        rows = [(cause, state.down) if cause else None for cause, state in zip(causes, self.states, strict=True)]
        frequencies: dict[tuple[OutageCause, tuple[str, ...]], float] = defaultdict(float)
        parts: dict[tuple[OutageCause, tuple[str, ...]], list[tuple[float, tuple[ChainEdge, ...]]]] = defaultdict(list)
        for number, row in enumerate(rows):
            if row:
                parts[row].append((occupancy[number] * self.states[number].down_fraction, self._routes[number]))
        if rows[0]:
            frequencies[rows[0]] = 1

        for edge, rate in zip(self.edges, rates, strict=True):
            count = occupancy[edge.source] * rate
            before, after = rows[edge.source], rows[edge.target] if edge.target != _UNKNOWN else None
            if after and after != before:
                frequencies[after] += count
            if not (recovery := self.get_recovery_seconds(edge)):
                continue
            seconds, route = count * sum(recovery.values()), self._routes[edge.source]
            if before:  # The outage goes on until the cluster has recovered.
                parts[before].append((seconds, route))
            else:
                affected = tuple(name for name in self.services if any(name in names for names in recovery))
                row = _name_recovery(edge.event.kind), affected
                frequencies[row] += count
                parts[row].append((seconds, (*route, edge)))

        totals = [
            CauseTotal(*row, float(frequencies[row]), float(sum(seconds for seconds, _ in items)), _choose_route(items))
            for row, items in parts.items()
        ]
        return sorted(totals, key=lambda total: -total.downtime)


def _use_one_thread() -> AbstractContextManager[object]:
    """Limit BLAS to one thread. For such small matrices, more threads are slower and keep the other cores busy."""
    if sys.platform == "emscripten":
        return nullcontext()
    limiter: AbstractContextManager[object] = _load_thread_controller().limit(limits=1, user_api="blas")
    return limiter


@cache
def _load_thread_controller() -> Any:
    from threadpoolctl import ThreadpoolController

    return ThreadpoolController()


def _are_close(low: float, high: float, tolerance: float = TOLERANCE) -> bool:
    return high - low <= tolerance * max(low, 1)


def _name_recovery(kind: EventKind) -> OutageCause:
    """Return the cause of an outage that an event starts, and that ends by itself."""
    if kind is EventKind.KILL:
        return OutageCause.PROCESS_RECOVERY
    return OutageCause.FAILOVER if kind.is_failure else OutageCause.FAILBACK


def _choose_route(parts: Sequence[tuple[float, tuple[ChainEdge, ...]]]) -> tuple[ChainEdge, ...]:
    """Return the shortest route to any of the parts that contribute much to a cause."""
    largest = max(seconds for seconds, _ in parts)
    return min((route for seconds, route in parts if seconds >= largest / 4), key=len)
