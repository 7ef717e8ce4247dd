"""A continuous-time Markov reward model of a cluster, which is explored on demand, and its solution.

A state is a cluster at rest. Each event is simulated once from each state, which gives the next state and the downtime
on the way. The rates are applied afterward, so other rates need no new simulation unless they make other states likely.
"""

from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from typing import Final, NamedTuple

import numpy as np

from hasim.analysis.counter_chain import ChainEdge, CounterChain, estimate_rate
from hasim.analysis.failure_model import EventKind, FailureEvent, FailureModel
from hasim.analysis.occupancy import MAX_DENSE_STATES, UNKNOWN, ChainFlow, Vector, compute_occupancy
from hasim.analysis.outage_causes import OutageCause
from hasim.analysis.resting_states import EventResult, FailurePath, RestingState, RestingStateSpace
from hasim.analysis.workers import TaskRunner
from hasim.replay.history.state_sampling import StateSampler
from hasim.replay.replay import Replay

TOLERANCE: Final = 0.01
"""The distance between the bounds, relative to the lower one, at which a result is complete."""
_TIMEOUT_TOLERANCE: Final = 0.004
"""The relative error at which the failure timeouts need no more stages."""
_FIGURE_TOLERANCE: Final = 0.1
"""The distance beyond which there is no figure."""
MAX_WORK: Final = 90_000
"""The work after which exploration stops, in simulated events on a small cluster. It takes about a minute."""
_PRECISION_WORK: Final = 10_000
"""The work after which exploration stops as soon as there is a figure."""
_BATCH_FLOW_RATIO: Final = 10
"""Events are simulated together if they are no more than this many times rarer than the likeliest one."""
_MIN_CAUSE_SHARE: Final = 0.0001
"""The share of the downtime below which a cause is not listed."""

_CauseKey = tuple[OutageCause, tuple[str, ...], tuple[str, ...]]


class CauseTotal(NamedTuple):
    """The expected number of outages with one cause, their seconds, and the edges of a typical way into them.

    `members` are the primitives that have failed, if the cause is about them. `ending` is the event that most often
    ends the outage, or None if it needs none or none does.
    """

    cause: OutageCause
    services: tuple[str, ...]
    members: tuple[str, ...]
    frequency: float
    downtime: float
    route: tuple[ChainEdge, ...]
    ending: EventKind | None


class Solution(NamedTuple):
    """The expected seconds of downtime with their bounds, and the expected seconds and the cause of each state.

    `rates` has the mean rate of each edge, and `causes` has the largest first. `can_improve` is whether more
    exploration can narrow the bounds.
    """

    downtime: float
    low: float
    high: float
    occupancy: Vector
    rates: Vector
    state_causes: list[OutageCause | None]
    causes: list[CauseTotal]
    can_improve: bool

    @property
    def is_complete(self) -> bool:
        """Whether the states that were not explored can hardly change the result."""
        return _are_close(self.low, self.high)

    @property
    def is_reliable(self) -> bool:
        """Whether the causes that were found account for nearly all of the downtime."""
        return _are_close(self.low, self.high, _FIGURE_TOLERANCE)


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
        self._flows: dict[str, ChainFlow] = {}
        catalog = StateSampler().sample(session.world).catalog
        self._has_counters = any(threshold > 1 for threshold in catalog.thresholds.values())
        # Each simulated event takes longer in a large cluster.
        size = len(session.nodes) * len(catalog.primitives)
        self._work_per_event = 1 + size / 2000
        self._add_state(self.runner.state_space.describe_start(services), ())

    # Exploration

    def explore(self, model: FailureModel, duration: float, max_work: float) -> Iterator[None]:
        """Simulate the likeliest events until the bounds are close, or `work` reaches a limit. Yield after each."""
        precise_until = self.work + _PRECISION_WORK
        while not self._is_at_limit(max_work):
            tolerance = TOLERANCE if self.work < precise_until else _FIGURE_TOLERANCE
            # The estimate is much faster, so the counters only have the last word.
            batch = self._choose_batch(self._estimate_flow(model, duration), duration, tolerance)
            batch = batch or self._choose_batch(self._compute_flow(model, duration), duration, tolerance)
            if not batch:
                return
            tasks = [(self._get_path(edge), self.services) for edge in batch]
            for edge, result in zip(batch, self.runner.map(RestingStateSpace.simulate, tasks), strict=True):
                self._add_result(edge, result)
                yield
                if self._is_at_limit(max_work):
                    return

    def _is_at_limit(self, max_work: float) -> bool:
        return self.work >= max_work or len(self.states) >= MAX_DENSE_STATES

    def _choose_batch(self, flow: ChainFlow, duration: float, tolerance: float) -> list[ChainEdge]:
        """Return the unexplored events that are expected to happen most often, or none if they cannot matter."""
        low, high = self._compute_bounds(flow._replace(error=0), duration)  # No event can reduce that error.
        flows = flow.rates * flow.occupancy[[edge.source for edge in self.edges]]
        candidates = [number for number, edge in enumerate(self.edges) if edge.result is None and flows[number] > 0]
        if _are_close(low, high, tolerance) or flows[candidates].sum() * duration < _FIGURE_TOLERANCE * (high - low):
            return []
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
            lost = result.restarted_nodes
            if edge.event.kind is EventKind.VISIT and self.states[edge.source].needs_cleanup:
                lost = result.state.nodes
            pairs = zip(result.state.nodes, self.states[edge.target].nodes, strict=True)
            edge.successors = {node: successor for node, successor in pairs if node not in lost}
        self._flows.clear()
        edge.result = result._replace(state=None)  # The first equivalent state stands for it.
        self.work += result.work * self._work_per_event

    def _add_state(self, state: RestingState, route: tuple[ChainEdge, ...]) -> None:
        number = len(self.states)
        self.states.append(state)
        self._routes.append(route)
        self._numbers[state.key] = number
        self.edges += [ChainEdge(number, event, factor) for event, factor in state.events.items()]
        visit = FailureEvent(EventKind.VISIT)
        if self._has_counters and state.needs_cleanup and visit not in state.events:  # It changes only counters.
            self.edges.append(ChainEdge(number, visit, 1))
            self._add_result(self.edges[-1], EventResult(state, {}, 0, {}))

    # Solution

    def solve(self, model: FailureModel, duration: float) -> Solution:
        """Return the downtime in `duration` seconds.

        After an event whose result is unknown, the lower bound assumes that the services are up for the rest of the
        period, and the upper bound that they are down. The estimate between them extrapolates the known time.
        """
        flow = self._compute_flow(model, duration)
        low, high = self._compute_bounds(flow, duration)
        rates, known = flow.rates, flow.occupancy[:UNKNOWN]
        occupancy = known * duration / known.sum()
        state_causes = self._list_state_causes(rates)
        causes = self._add_up_causes(rates, occupancy, state_causes)
        downtime = min(max(sum(cause.downtime for cause in causes), low), high)
        causes = [cause for cause in causes if cause.downtime > _MIN_CAUSE_SHARE * downtime]
        can_improve = len(self.states) < MAX_DENSE_STATES and bool(self._choose_batch(flow, duration, TOLERANCE))
        return Solution(downtime, low, high, occupancy, rates, state_causes, causes, can_improve)

    def _estimate_flow(self, model: FailureModel, duration: float) -> ChainFlow:
        """Solve the chain without its counters, which is exact if it has none."""
        rates = np.array([estimate_rate(edge, self.runner.state_space.rules, model) for edge in self.edges])
        sources = [edge.source for edge in self.edges]
        targets = [edge.target for edge in self.edges]
        return ChainFlow(rates, compute_occupancy(len(self.states), sources, targets, rates, duration))

    def _compute_flow(self, model: FailureModel, duration: float) -> ChainFlow:
        key = repr((model, duration))
        if key not in self._flows:
            self._flows[key] = self._add_counters(self._estimate_flow(model, duration), model, duration)
        return self._flows[key]

    def _add_counters(self, estimate: ChainFlow, model: FailureModel, duration: float) -> ChainFlow:
        """Solve the chain with its fail counts and failure timeouts, if it has any."""
        rules = self.runner.state_space.rules
        has_counts = self._has_counters and (model.resource_mttf or model.crash_loop_mttf)
        has_expiring_bans = any(edge.event.kind is EventKind.EXPIRE for edge in self.edges)
        if not (has_counts or has_expiring_bans) or not estimate.rates.any():
            return estimate
        flows = CounterChain(self.states, self.edges, rules, model).approximate(duration, estimate.occupancy)
        flow = next(flows)
        if not has_expiring_bans and not any(rule.timeout for rule in rules.values()):
            return flow

        # The last improvement stands for the remaining error. At first, that is all that the timeouts can affect.
        downtimes = [self._sum_downtime(self._omit_bans(flow)), self._sum_downtime(flow)]
        for flow in flows:
            downtimes.append(self._sum_downtime(flow))
            if np.ptp(downtimes[-3:]) <= _TIMEOUT_TOLERANCE * downtimes[-1]:  # Two can agree by chance.
                break
        return flow._replace(error=abs(downtimes[-1] - downtimes[-2]))

    def _omit_bans(self, flow: ChainFlow) -> ChainFlow:
        """Return a flow without the states in which a fail count matters, and without the kills that lead to them."""
        has_ban = [bool(state.decisive_counts) for state in self.states]
        reaches_threshold = [edge.event.reaches_threshold for edge in self.edges]
        return ChainFlow(np.where(reaches_threshold, 0, flow.rates), np.where([*has_ban, False], 0, flow.occupancy))

    def _sum_downtime(self, flow: ChainFlow) -> float:
        """Return the downtime in the states and events that have been explored."""
        seconds = float(flow.occupancy[:UNKNOWN] @ [state.down_fraction for state in self.states])
        for edge, rate in zip(self.edges, flow.rates, strict=True):
            seconds += flow.occupancy[edge.source] * rate * sum(self.get_recovery_seconds(edge).values())
        return float(seconds)

    def _compute_bounds(self, flow: ChainFlow, duration: float) -> tuple[float, float]:
        known = self._sum_downtime(flow)
        low, high = max(known - flow.error, 0), known + flow.error + float(flow.occupancy[UNKNOWN])
        return min(low, duration), min(high, duration)

    def list_state_downtimes(self, solution: Solution) -> list[float]:
        """Return the expected downtime in each state, including the recoveries from the events in it."""
        rates = [state.down_fraction for state in self.states]
        for edge, rate in zip(self.edges, solution.rates, strict=True):
            rates[edge.source] += rate * sum(self.get_recovery_seconds(edge).values())
        return [float(rate * seconds) for rate, seconds in zip(rates, solution.occupancy, strict=True)]

    def get_recovery_seconds(self, edge: ChainEdge) -> dict[tuple[str, ...], float]:
        """Return the downtime of an event by services. If it ends in an outage, the time in that state includes it."""
        if edge.result is None or edge.target == UNKNOWN or self.states[edge.target].down:
            return {}
        return edge.result.downtime

    # Causes

    def _list_state_causes(self, rates: Vector) -> list[OutageCause | None]:
        """Return the cause of each state, which is NEVER_RECOVERS if no sequence of repairs can end its outage."""
        repairs = []
        for edge, rate in zip(self.edges, rates, strict=True):
            # An infinite repair time is an assumption, not a fault of the cluster.
            if edge.event.kind in (EventKind.REPAIR, EventKind.RECONNECT) or (rate and not edge.event.kind.is_failure):
                repairs.append(edge)
        recovering = {UNKNOWN, *(number for number, state in enumerate(self.states) if state.down_fraction < 1)}
        while found := {edge.source for edge in repairs if edge.target in recovering} - recovering:
            recovering |= found
        causes = [state.cause for state in self.states]
        for number, cause in enumerate(causes):
            if number not in recovering and cause not in (OutageCause.SPLIT_BRAIN, OutageCause.NO_MONITOR):
                causes[number] = OutageCause.NEVER_RECOVERS
        return causes

    def _add_up_causes(
        self, rates: Vector, occupancy: Vector, causes: Sequence[OutageCause | None]
    ) -> list[CauseTotal]:
        rows = self._list_cause_keys(causes, occupancy)
        frequencies: dict[_CauseKey, float] = defaultdict(float)
        parts: dict[_CauseKey, list[tuple[float, tuple[ChainEdge, ...]]]] = defaultdict(list)
        for number, row in enumerate(rows):
            if row:
                parts[row].append((occupancy[number] * self.states[number].down_fraction, self._routes[number]))
        if rows[0]:
            frequencies[rows[0]] = 1

        for edge, rate in zip(self.edges, rates, strict=True):
            count = occupancy[edge.source] * rate
            before, after = rows[edge.source], rows[edge.target] if edge.target != UNKNOWN else None
            if after and after != before:
                frequencies[after] += count
            if not (recovery := self.get_recovery_seconds(edge)):
                continue
            seconds, route = count * sum(recovery.values()), self._routes[edge.source]
            if before:  # The outage goes on until the cluster has recovered.
                parts[before].append((seconds, route))
            else:
                affected = tuple(name for name in self.services if any(name in names for names in recovery))
                assert edge.result is not None
                row = edge.result.recovery.cause, affected, edge.result.recovery.members
                frequencies[row] += count
                parts[row].append((seconds, (*route, edge)))

        endings = self._find_endings(rows, rates, occupancy)
        totals = []
        for row, items in parts.items():
            downtime = float(sum(seconds for seconds, _ in items))
            totals.append(CauseTotal(*row, float(frequencies[row]), downtime, _choose_route(items), endings.get(row)))
        return sorted(totals, key=lambda total: -total.downtime)

    def _find_endings(
        self, rows: Sequence[_CauseKey | None], rates: Vector, occupancy: Vector
    ) -> dict[_CauseKey, EventKind]:
        """Return the repair that most often ends each cause. `rows` has the cause of each state."""
        counts: dict[_CauseKey, dict[EventKind, float]] = defaultdict(lambda: defaultdict(float))
        for edge, rate in zip(self.edges, rates, strict=True):
            row = rows[edge.source]
            if row and rate and edge.target != UNKNOWN and rows[edge.target] != row:
                counts[row][edge.event.kind] += occupancy[edge.source] * rate
        likeliest = {row: max(kinds, key=kinds.__getitem__) for row, kinds in counts.items()}
        return {row: kind for row, kind in likeliest.items() if not kind.is_failure}

    def _list_cause_keys(self, causes: Sequence[OutageCause | None], occupancy: Vector) -> list[_CauseKey | None]:
        """Return the cause, the services, and the failed members of each state, or None if nothing is down."""
        # Any members of a group can use up its nodes between them, and that is one cause.
        banned: dict[tuple[str, ...], set[str]] = defaultdict(set)
        for state, seconds in zip(self.states, occupancy, strict=True):
            if state.cause is OutageCause.FAIL_COUNT and seconds > 0:
                banned[state.down].update(state.members)
        keys: list[_CauseKey | None] = []
        for state, cause in zip(self.states, causes, strict=True):
            members = tuple(sorted(banned[state.down])) if state.cause is OutageCause.FAIL_COUNT else state.members
            keys.append((cause, state.down, members) if cause else None)
        return keys


def _are_close(low: float, high: float, tolerance: float = TOLERANCE) -> bool:
    return high - low <= tolerance * max(low, 1)


def _choose_route(parts: Sequence[tuple[float, tuple[ChainEdge, ...]]]) -> tuple[ChainEdge, ...]:
    """Return a typical route to a cause, or one that needs only some of its failures. `parts` have their seconds."""
    ranked = sorted(parts, key=lambda part: -float(f"{part[0]:.6g}"))  # Rounded, to be the same on every computer.
    largest = ranked[0][0]
    typical = min((route for seconds, route in parts if seconds >= largest / 4), key=len)
    # Most of the period follows earlier failures, which have only changed such details as the DC.
    failures = _count_failures(typical)
    simpler = [route for seconds, route in ranked if seconds > 0 and _count_failures(route) < failures]
    return min(simpler, key=lambda route: (_count_failures(route).total(), len(route)), default=typical)


def _count_failures(route: Sequence[ChainEdge]) -> Counter[EventKind]:
    return Counter(edge.event.kind for edge in route if edge.event.kind.is_failure)
