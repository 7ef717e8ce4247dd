"""Proves causes: removes them from a copy of the CIB, runs the scheduler again, and compares the results."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field
from datetime import UTC, tzinfo

from hasim.cib import Cib
from hasim.cib.errors import CibError
from hasim.explain.cause import Cause, CauseDepth, merge_causes
from hasim.explain.predicted_state import PredictedState, TransitionPrediction
from hasim.explain.remedies.changes import CibEdit
from hasim.pacemaker.scheduler import Decision, schedule
from hasim.pacemaker.scheduler.version_policy import PACEMAKER_3_0, VersionPolicy

StatePredicate = Callable[[PredictedState], bool]
"""Whether the problem is solved in a state."""

SufficiencyTest = Callable[[Sequence[Cause]], bool]
"""Whether it is sufficient to remove these causes."""

_WORK_LIMIT = 30_000
_MIN_RUNS, _MAX_RUNS = 2, 24


@dataclass(slots=True)
class CounterfactualRunner:
    """Runs the scheduler without certain causes, for one resource; `left` is how many more runs are allowed.

    The limit depends on the size of the cluster, never on time, so that the results are always the same.
    """

    cib: Cib
    now: int
    resource: str
    size: int
    before: PredictedState
    policy: VersionPolicy = PACEMAKER_3_0
    zone: tzinfo = UTC
    runs_left: int = 0
    _cache: dict[frozenset[tuple[object, ...]], PredictedState | None] = field(default_factory=dict)

    def __post_init__(self) -> None:
        self._cache[frozenset()] = self.before
        self.runs_left = max(_MIN_RUNS, min(_MAX_RUNS, _WORK_LIMIT // max(self.size, 1)))

    def predict_without(self, causes: Sequence[Cause]) -> PredictedState | None:
        """The state of the resource without these causes; None if it cannot be determined."""
        key = frozenset((*each.identity, each.nodes) for each in causes)
        if key not in self._cache:
            if self.runs_left <= 0:
                return None
            self.runs_left -= 1
            self._cache[key] = self._predict(causes)
        return self._cache[key]

    def _predict(self, causes: Iterable[Cause]) -> PredictedState | None:
        decision = self.schedule_edited(*(each.edit for each in causes))
        return None if decision is None else TransitionPrediction(decision).get_state(self.resource)

    def schedule_edited(self, *edits: CibEdit, explain: bool = False) -> Decision | None:
        """The scheduler's decision after some edits; None if they make the CIB invalid."""
        cib = self.cib
        try:
            for edit in edits:
                cib = edit(cib)
            return schedule(cib, self.now, explain=explain, policy=self.policy, zone=self.zone)
        except (CibError, KeyError):
            return None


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
