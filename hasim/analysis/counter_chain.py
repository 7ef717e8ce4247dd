"""Extend the simulated states with the counters that they leave out, without simulating anything.

Below its threshold, a fail count changes nothing, so the simulated states do not include it. Here it selects which of
two simulated kills happens: the one that leads to a restart, or the one that reaches the threshold.

A failure timeout is a fixed time, which a Markov chain can only approximate by a series of exponential stages. The
error shrinks in proportion to their number, so the results for a few numbers are extrapolated to infinitely many.
"""

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from heapq import heappop, heappush
from math import expm1, log
from typing import Final, NamedTuple

import numpy as np

from hasim.analysis.failure_model import EventKind, FailureEvent, FailureModel
from hasim.analysis.occupancy import UNKNOWN, ChainFlow, Vector, compute_occupancy
from hasim.analysis.reaction import CountKey, CountRule
from hasim.analysis.resting_states import EventResult, RestingState

MAX_COUNTER_STATES: Final = 30_000
"""The limit that keeps a solution within a few seconds."""
_STAGES: Final = (1, 2, 3, 4, 6, 8, 12, 16, 24, 32)
_MAX_ORDER: Final = 2
_NO_EDGE: Final = -1


class FailureCounter(NamedTuple):
    """A fail count, or 0 if the simulated state has it, and the stages of its failure timeout that have passed."""

    failures: int = 0
    stage: int = 0


Counters = dict[CountKey, FailureCounter]
_ZERO: Final = FailureCounter()


@dataclass(slots=True)
class ChainEdge:
    """An event in a state. `target` is `UNKNOWN` until the event has been simulated, and if its result is unknown.

    `successors` maps each node that keeps its fail counts to the node that has its role in the target state.
    """

    source: int
    event: FailureEvent
    factor: float
    target: int = UNKNOWN
    result: EventResult | None = None
    successors: Mapping[str, str] = field(default_factory=dict)

    def compute_rate(self, model: FailureModel) -> float:
        """Return how often per second the event happens in its state, provided that the counters allow it."""
        if self.event.kind is EventKind.EXPIRE:
            return self.factor
        mean = model.get_mean_seconds(self.event)
        return self.factor / mean if mean else 0


def estimate_rate(edge: ChainEdge, rules: Mapping[str, CountRule], model: FailureModel) -> float:
    """Return the mean rate of an event, assuming that only the failure timeout resets a fail count."""
    rate = edge.compute_rate(model)
    rule = rules.get(edge.event.resource)
    if edge.event.kind is not EventKind.KILL or rule is None or not rate:
        return rate
    in_time = -expm1(-rate * rule.timeout) if rule.timeout else 1  # The probability that the next kill adds up.
    weights = in_time ** np.arange(rule.threshold)
    share = float(weights[-1] / weights.sum())
    return rate * (share if edge.event.reaches_threshold else 1 - share)


class CounterChain:
    """The chain whose states are pairs of a simulated state and its non-zero counters, for one set of rates."""

    def __init__(
        self,
        states: Sequence[RestingState],
        edges: Sequence[ChainEdge],
        rules: Mapping[str, CountRule],
        model: FailureModel,
    ) -> None:
        self._states, self._edges, self._rules = states, edges, rules
        self._events: dict[int, list[tuple[int, str, float]]] = defaultdict(list)
        """The edge's number, the node, and the rate of each event, by state. Equivalent nodes can differ here."""
        for number, edge in enumerate(edges):
            nodes = states[edge.source].list_equivalent_nodes(edge.event.node)
            rate = edge.compute_rate(model) / len(nodes)
            if not rate:
                continue
            for node in nodes:
                self._events[edge.source].append((number, node, rate))

    def approximate(self, duration: float, estimate: Vector) -> Iterator[ChainFlow]:
        """Yield ever better approximations of the flow between the simulated states, as long as the chain is small.

        The states with the highest `estimate` get their counters first.
        """
        previous: list[Vector] = []
        last_size = 0
        for index, stages in enumerate(_STAGES):
            seconds_and_counts, size = self._solve(duration, estimate, stages)
            if previous and size >= MAX_COUNTER_STATES:
                return
            row = [seconds_and_counts]
            for order, coarser in enumerate(previous[:_MAX_ORDER], 1):  # Richardson extrapolation
                row.append(row[-1] + (row[-1] - coarser) / (stages / _STAGES[index - order] - 1))
            yield self._build_flow(np.maximum(row[-1], 0))
            if 1 < index < len(_STAGES) - 1:  # The size grows with a power of the stages.
                power = log(size / last_size, stages / _STAGES[index - 1])
                if size * (_STAGES[index + 1] / stages) ** power >= MAX_COUNTER_STATES:
                    return
            previous, last_size = row, size

    def _build_flow(self, seconds_and_counts: Vector) -> ChainFlow:
        occupancy, counts = np.split(seconds_and_counts, [len(self._states) + 1])
        source_seconds = occupancy[[edge.source for edge in self._edges]]
        return ChainFlow(counts / np.where(source_seconds > 0, source_seconds, 1), occupancy)

    def _solve(self, duration: float, estimate: Vector, stages: int) -> tuple[Vector, int]:
        """Return the seconds in each simulated state followed by the count of each edge, and the size of the chain."""
        numbers: dict[tuple[int, frozenset[tuple[CountKey, FailureCounter]]], int] = {(0, frozenset()): 0}
        queue: list[tuple[float, int, int, Counters]] = [(0, 0, 0, {})]
        priorities = (-estimate).tolist()
        transitions = []
        while queue:
            _, source, state, counters = heappop(queue)
            for edge, rate, target, after in self._list_transitions(state, counters, stages):
                key = target, frozenset(after.items())
                if target != UNKNOWN and key not in numbers and len(numbers) < MAX_COUNTER_STATES:
                    numbers[key] = len(numbers)
                    heappush(queue, (priorities[target], numbers[key], target, after))
                transitions.append((source, numbers.get(key, UNKNOWN), rate, edge))

        sources, targets, rates, edges = map(list, zip(*transitions, strict=True))
        seconds = compute_occupancy(len(numbers), sources, targets, np.array(rates), duration)
        occupancy = np.zeros(len(self._states) + 1)
        np.add.at(occupancy, [*(state for state, _ in numbers), UNKNOWN], seconds)
        counts = np.zeros(len(self._edges) + 1)  # The last one is that of `_NO_EDGE`.
        np.add.at(counts, edges, seconds[sources] * rates)
        return np.concatenate([occupancy, counts[:-1]]), len(numbers)

    def _list_transitions(
        self, state: int, counters: Counters, stages: int
    ) -> Iterator[tuple[int, float, int, Counters]]:
        """Yield the edge's number, the rate, the next state, and the next counters of everything that can happen."""
        bans: dict[int, dict[CountKey, int]] = defaultdict(dict)  # The edge that ends each ban, by timeout.
        for number, node, rate in self._events[state]:
            edge = self._edges[number]
            event = edge.event
            key = event.resource, node
            if event.kind is EventKind.EXPIRE:
                bans[round(1 / rate)][key] = number
                continue
            if event.kind is EventKind.KILL and event.resource in self._rules:
                is_last = counters.get(key, _ZERO).failures + 1 >= self._rules[event.resource].threshold
                if event.reaches_threshold != is_last:
                    continue
            yield number, rate, edge.target, self.follow_edge(edge, node, counters)

        counts = {key: self._rules[key[0]].timeout for key, counter in counters.items() if counter.failures}
        for timeout in sorted({*bans, *counts.values()} - {0}):
            keys = [key for key in counts if counts[key] == timeout]
            number, target, after = self._pass_stage(state, counters, keys, bans[timeout], stages)
            yield number, stages / timeout, target, after

    def _pass_stage(
        self, state: int, counters: Counters, counts: Sequence[CountKey], bans: Mapping[CountKey, int], stages: int
    ) -> tuple[int, int, Counters]:
        """Return the edge's number, the next state, and the next counters after one stage of equal timeouts.

        They advance together, so that failures expire in the order in which they happened.
        """
        after = dict(counters)
        expired = []
        for key in (*counts, *bans):
            failures, stage = counters.get(key, _ZERO)
            if stage + 1 < stages:
                after[key] = FailureCounter(failures, stage + 1)
            elif key in bans:
                expired.append(key)
            else:
                del after[key]
        if not expired:
            return _NO_EDGE, state, after
        # An edge ends only one ban, so any other waits for the next stage.
        number, (_, node) = bans[expired[0]], expired[0]
        edge = self._edges[number]
        return number, edge.target, self.follow_edge(edge, node, after)

    def follow_edge(self, edge: ChainEdge, node: str, counters: Counters) -> Counters:
        """Return the counters after an event on `node`, which is the edge's own node or an equivalent one."""
        if edge.result is None or edge.target == UNKNOWN:
            return {}
        source, target, event = self._states[edge.source], self._states[edge.target], edge.event
        swap = {node: event.node, event.node: node}
        values = {(resource, swap.get(host, host)): value for (resource, host), value in counters.items()}
        if (event.resource, event.node) in source.decisive_counts:  # The timeout has ended, or starts again.
            values.pop((event.resource, event.node), None)
        for (resource, host), increment in edge.result.increments.items():
            failures = values.get((resource, host), _ZERO).failures + increment
            values[resource, host] = FailureCounter(min(failures, self._rules[resource].threshold - 1))

        after = {}
        for (resource, host), value in values.items():
            if host not in edge.successors:
                continue
            key = resource, edge.successors[host]
            if (resource, host) in source.decisive_counts:
                is_kept = key in target.decisive_counts
            else:
                # Once a group is banned from a node, its other counts there end no later than the ban.
                is_kept = target.decisive_counts.isdisjoint((member, key[1]) for member in self._rules[resource].group)
            if is_kept:
                after[key] = value
        return after
