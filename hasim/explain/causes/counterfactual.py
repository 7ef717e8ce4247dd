"""Verification of causes by removing them from a copy of the CIB and running the scheduler again."""

from collections.abc import Callable, Iterable, Sequence

from hasim.explain.cause import Cause, CauseDepth, list_cause_nodes, merge_causes
from hasim.explain.scheduling.transition_prediction import PredictedResourceRoles, TransitionPrediction
from hasim.explain.scheduling.what_if import WhatIfScheduler, count_affordable_runs

StatePredicate = Callable[[PredictedResourceRoles], bool]
"""A predicate that tests whether the problem is solved in a state."""

SufficiencyTest = Callable[[Sequence[Cause]], bool]
"""A predicate that tests whether removing the given causes solves the problem."""

_WORK_LIMIT = 30_000
_MIN_RUNS, _MAX_RUNS = 2, 24


class CounterfactualRunner:
    """A runner that predicts a resource's state with given causes removed.

    The number of runs is limited by the cluster size rather than by time, which keeps the results deterministic.
    """

    def __init__(self, scheduler: WhatIfScheduler, baseline: TransitionPrediction, resource: str) -> None:
        self._scheduler = scheduler
        self._resource = resource
        self._cache: dict[frozenset[object], PredictedResourceRoles | None] = {
            frozenset(): baseline.get_state(resource)
        }
        self.runs_left = count_affordable_runs(baseline.cluster, _WORK_LIMIT, _MIN_RUNS, _MAX_RUNS)

    def predict_without(self, causes: Sequence[Cause]) -> PredictedResourceRoles | None:
        """Return the state without these causes, or None if the CIB is invalid or no runs are left."""
        key = frozenset((*cause.identity, cause.nodes) for cause in causes)
        if key not in self._cache and self.runs_left > 0:
            self.runs_left -= 1
            decision = self._scheduler.try_schedule(*(cause.edit for cause in causes))
            self._cache[key] = None if decision is None else TransitionPrediction(decision).get_state(self._resource)
        return self._cache.get(key)


def prove_causes(suspects: Sequence[Cause], runner: CounterfactualRunner, is_resolved: StatePredicate) -> list[Cause]:
    """Return the causes whose removal solves the problem, most direct first, or [] if there are none.

    Cluster-wide causes are tried first. If they do not suffice, they are tried together with each node's local
    causes.
    """
    ranked = sorted(merge_causes(suspects), key=lambda cause: cause.depth)

    def suffices(causes: Sequence[Cause]) -> bool:
        state = runner.predict_without(causes)
        return state is not None and is_resolved(state)

    # Blame a dependency only if states and rules alone do not explain the problem.
    for max_depth in (CauseDepth.RULE, CauseDepth.RELATION):
        usable = [cause for cause in ranked if cause.depth <= max_depth]
        cluster_wide = [cause for cause in usable if not cause.nodes]
        if cluster_wide and suffices(cluster_wide):
            return _minimize(cluster_wide, suffices)
        # Clearing any one node may be enough.
        groups = _group_by_nodes(usable)
        sufficient = [local for local in groups if suffices([*cluster_wide, *local])]
        if sufficient:
            return _select_necessary(cluster_wide, sufficient, suffices)
        # The causes of several nodes may have to go together.
        if usable and suffices(usable):
            return _minimize(usable, suffices)
    return []


def _select_necessary(
    cluster_wide: Sequence[Cause], groups: Sequence[Sequence[Cause]], suffices: SufficiencyTest
) -> list[Cause]:
    """Reduce the cluster-wide causes to a minimal set, then do the same for each group of node-specific causes.

    Each group holds the causes on one node. `suffices` tests whether removing some causes solves the problem.
    """
    # Every group suffices together with the cluster-wide causes, so the first one stands for all.
    needed = _minimize(cluster_wide, lambda kept: suffices([*kept, *groups[0]]))
    necessary = {cause.identity: cause for cause in needed}
    for group in groups:
        for cause in _minimize(group, lambda kept: suffices([*needed, *kept])):
            necessary[cause.identity] = cause
    return list(necessary.values())


def _group_by_nodes(causes: Iterable[Cause]) -> list[list[Cause]]:
    """Group the node-specific causes by node, and return the distinct groups."""
    local = [cause for cause in causes if cause.nodes]
    nodes = dict.fromkeys(list_cause_nodes(local))
    groups: dict[tuple[int, ...], list[Cause]] = {}
    for node in nodes:
        # Nodes with the same causes get the same key, and so share a group.
        indices = tuple(index for index, cause in enumerate(local) if node in cause.nodes)
        groups[indices] = [local[index] for index in indices]
    return list(groups.values())


def _minimize(causes: Sequence[Cause], suffices: SufficiencyTest) -> list[Cause]:
    """Return a minimal sufficient subset, preferring earlier causes. This is QuickXplain (Junker, 2004)."""

    def select_needed(background: list[Cause], candidates: list[Cause], *, has_grown: bool) -> list[Cause]:
        """Return the candidates that `background` needs to suffice. It is tested only if it has grown."""
        if has_grown and suffices(background):
            return []
        if len(candidates) == 1:  # The background alone does not suffice, so this one is needed.
            return candidates
        half = (len(candidates) + 1) // 2
        first = candidates[:half]
        second = candidates[half:]
        # Assume the whole first half, and find what the second half must add.
        from_second = select_needed([*background, *first], second, has_grown=True)
        # Then assume only that, and find what the first half must add.
        from_first = select_needed([*background, *from_second], first, has_grown=bool(from_second))
        return [*from_first, *from_second]

    if not causes or suffices([]):
        return []
    return select_needed([], list(causes), has_grown=False)
