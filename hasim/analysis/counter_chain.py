"""Extend the simulated states with the counters that they leave out, without simulating anything.

Below its threshold, a fail count changes nothing, so the simulated states do not include it. Here it selects which of
two simulated kills happens: the one that leads to a restart, or the one that reaches the threshold. From then on, the
counter is the stage of the failure timeout, which is a fixed time and is approximated by an Erlang distribution.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from heapq import heappop, heappush
from math import expm1
from typing import Final

import numpy as np

from hasim.analysis.failure_model import EventKind, FailureEvent, FailureModel
from hasim.analysis.occupancy import UNKNOWN, ChainFlow, Vector, compute_occupancy
from hasim.analysis.reaction import CountKey, CountRule
from hasim.analysis.resting_states import EventResult, RestingState

Counters = dict[CountKey, int]

MAX_COUNTER_STATES: Final = 30_000
"""The limit that keeps a solution within a few seconds."""
_TIMEOUT_STAGES: Final = 6
_MAX_EXPONENT: Final = 50
_NO_EDGE: Final = -1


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
        self._kill_rates: dict[tuple[int, CountKey], float] = {}
        for number, edge in enumerate(edges):
            nodes = states[edge.source].list_equivalent_nodes(edge.event.node)
            rate = edge.compute_rate(model) / len(nodes)
            if not rate:
                continue
            for node in nodes:
                self._events[edge.source].append((number, node, rate))
                if edge.event.kind is EventKind.KILL:
                    self._kill_rates[edge.source, (edge.event.resource, node)] = rate

    def solve(self, duration: float, estimate: Vector) -> ChainFlow:
        """Return the flow between the simulated states. Those with the highest `estimate` get their counters first."""
        numbers: dict[tuple[int, frozenset[tuple[CountKey, int]]], int] = {(0, frozenset()): 0}
        queue: list[tuple[float, int, int, Counters]] = [(0, 0, 0, {})]
        priorities = (-estimate).tolist()
        transitions = []
        while queue:
            _, source, state, counters = heappop(queue)
            for edge, rate, target, after in self._list_transitions(state, counters):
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
        source_seconds = occupancy[[edge.source for edge in self._edges]]
        return ChainFlow(counts[:-1] / np.where(source_seconds > 0, source_seconds, 1), occupancy)

    def _list_transitions(self, state: int, counters: Counters) -> Iterator[tuple[int, float, int, Counters]]:
        """Yield the edge's number, the rate, the next state, and the next counters of everything that can happen."""
        decisive = self._states[state].decisive_counts
        for number, node, rate in self._events[state]:
            edge = self._edges[number]
            event = edge.event
            key = event.resource, node
            value = counters.get(key, 0) + 1
            if event.kind is EventKind.EXPIRE:
                rate *= _TIMEOUT_STAGES
                if value < _TIMEOUT_STAGES:
                    yield _NO_EDGE, rate, state, counters | {key: value}
                    continue
            elif event.kind is EventKind.KILL and event.resource in self._rules:
                if event.reaches_threshold != (value >= self._rules[event.resource].threshold):
                    continue
            yield number, rate, edge.target, self.follow_edge(edge, node, counters)

        for key in counters:
            resource, _ = key
            if key not in decisive and (timeout := self._rules[resource].timeout):
                rate = _compute_expiry_rate(timeout, self._kill_rates.get((state, key), 0))
                yield _NO_EDGE, rate, state, {other: value for other, value in counters.items() if other != key}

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
            values[resource, host] = min(
                values.get((resource, host), 0) + increment, self._rules[resource].threshold - 1
            )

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


def _compute_expiry_rate(timeout: int, kill_rate: float) -> float:
    """Return the rate that gives a fixed timeout its true probability of ending before the next kill."""
    if not kill_rate:
        return 1 / timeout
    return kill_rate / expm1(min(kill_rate * timeout, _MAX_EXPONENT))
