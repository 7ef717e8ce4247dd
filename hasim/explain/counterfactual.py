"""Proves causes: removes them from a copy of the CIB, runs the scheduler again, and compares the results."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence

from hasim.explain.cause import Cause, CauseDepth, merge_causes
from hasim.explain.predicted_state import PredictedState, TransitionPrediction
from hasim.explain.what_if import WhatIfScheduler, count_affordable_runs

StatePredicate = Callable[[PredictedState], bool]
"""Whether the problem is solved in a state."""

SufficiencyTest = Callable[[Sequence[Cause]], bool]
"""Whether it is sufficient to remove these causes."""

_WORK_LIMIT = 30_000
_MIN_RUNS, _MAX_RUNS = 2, 24


class CounterfactualRunner:
    """Predicts a resource's state without given causes, within a limited number of scheduler runs."""

    def __init__(self, scheduler: WhatIfScheduler, baseline: TransitionPrediction, resource: str) -> None:
        self._scheduler, self._resource = scheduler, resource
        self._cache: dict[frozenset[object], PredictedState | None] = {frozenset(): baseline.get_state(resource)}
        self.runs_left = count_affordable_runs(baseline.cluster, _WORK_LIMIT, _MIN_RUNS, _MAX_RUNS)

    def predict_without(self, causes: Sequence[Cause]) -> PredictedState | None:
        """Return the state without these causes, or None if the CIB is invalid or no runs are left."""
        key = frozenset((*cause.identity, cause.nodes) for cause in causes)
        if key not in self._cache and self.runs_left > 0:
            self.runs_left -= 1
            decision = self._scheduler.try_schedule(*(cause.edit for cause in causes))
            self._cache[key] = None if decision is None else TransitionPrediction(decision).get_state(self._resource)
        return self._cache.get(key)


def prove_causes(suspects: Sequence[Cause], court: CounterfactualRunner, reached: StatePredicate) -> list[Cause]:
    """The causes without which the wanted state is reached, the true cause first; [] if none can be proven.

    Causes that matter on all nodes are tried first; if these are sufficient, no nodes have to be named. Otherwise each
    group of nodes with the same causes is tried separately, together with the causes that matter on all nodes.
    """
    found = sorted(merge_causes(suspects), key=lambda each: each.depth)

    def decides(causes: Sequence[Cause]) -> bool:
        state = court.predict_without(causes)
        return state is not None and reached(state)

    for most in (CauseDepth.RULE, CauseDepth.RELATION):
        usable = [each for each in found if each.depth <= most]
        everywhere = [each for each in usable if not each.nodes]
        if everywhere and decides(everywhere):
            return _minimize(everywhere, decides)
        groups = _group_by_nodes(usable)
        solved = [local for local in groups if decides([*everywhere, *local])]
        if solved:
            return _select_necessary(everywhere, solved, decides)
        if usable and decides(usable):
            return _minimize(usable, decides)
    return []


def _select_necessary(
    everywhere: Sequence[Cause], groups: Sequence[Sequence[Cause]], decides: SufficiencyTest
) -> list[Cause]:
    """The necessary causes: of those that matter everywhere, and of those of each group of nodes."""
    needed = _minimize(everywhere, lambda kept: decides([*kept, *groups[0]]))
    local = [_minimize(group, lambda kept: decides([*needed, *kept])) for group in groups]
    return deduplicate_causes([*needed, *(each for group in local for each in group)])


def deduplicate_causes(causes: Iterable[Cause]) -> list[Cause]:
    """The causes without repetitions, in order."""
    return list({each.identity: each for each in causes}.values())


def _group_by_nodes(causes: Iterable[Cause]) -> list[list[Cause]]:
    """The local causes of each node, as one group for all nodes with the same ones."""
    local = [each for each in causes if each.nodes]
    nodes = dict.fromkeys(node for each in local for node in each.nodes)
    groups = {tuple(index for index, each in enumerate(local) if node in each.nodes): None for node in nodes}
    return [[local[index] for index in group] for group in groups]


def _minimize(causes: Sequence[Cause], decides: SufficiencyTest) -> list[Cause]:
    """A minimal sufficient subset of the causes, with a preference for the first ones.

    This is the algorithm QuickXplain (Junker, 2004), which divides the causes into halves instead of testing each.
    """

    def needed(given: list[Cause], among: list[Cause], *, grown: bool) -> list[Cause]:
        if grown and decides(given):
            return []
        if len(among) == 1:
            return among
        half = (len(among) + 1) // 2
        first, second = among[:half], among[half:]
        later = needed([*given, *first], second, grown=True)
        return [*needed([*given, *later], first, grown=bool(later)), *later]

    return [] if not causes or decides([]) else needed([], list(causes), grown=False)
