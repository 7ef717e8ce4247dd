"""Searches for the smallest sets of changes that bring a resource to a node.

The search first tries all single changes and then, if none is sufficient, pairs and triples. The next candidates come
from the causes that are left after the changes so far. A trial assigns the resources on the changed CIB. If the
resource is assigned to the node, the scheduler makes a full decision with all actions, to be sure that the resource can
also start there. The number of trials depends on the size of the cluster, never on time.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from datetime import UTC, tzinfo
from itertools import zip_longest

from hasim.cib import Cib
from hasim.explain.remedies import cib_edits
from hasim.explain.remedies.candidates import CandidateGenerator, list_candidates, list_instances
from hasim.explain.remedies.changes import PREFERENCES, RemedyChange, assess_risk, combine_edits
from hasim.explain.remedies.remedy import Remedy, SideEffect
from hasim.explain.what_if import EDIT_ERRORS, WhatIfScheduler, count_affordable_runs, measure_size
from hasim.i18n import translate
from hasim.pacemaker.scheduler import Decision
from hasim.pacemaker.scheduler.actions.action import Action
from hasim.pacemaker.scheduler.cluster import WorkingSet
from hasim.pacemaker.scheduler.placement.assignment import assign_all, prepare
from hasim.pacemaker.scheduler.resource import Primitive, Resource
from hasim.pacemaker.scheduler.roles import Role
from hasim.pacemaker.scheduler.unpack.cib import unpack_cluster

MAX_CHANGES = 3
"""The maximum number of changes in an offer."""
MAX_RESULTS = 6
_WORK_LIMIT = 40_000
"""The limit for the work of a search: trials times nodes times primitives."""
_MIN_TRIALS, _MAX_TRIALS = 16, 160
"""The minimum and the maximum number of trials."""
_SCHEDULE_COST, _SCHEDULE_COST_LARGE, _LARGE_SIZE = 4, 8, 2_000
"""How many trials a full decision counts for in a small and in a large cluster, and from which size it is large."""


@dataclass(frozen=True, slots=True)
class RemedySearchResult:
    """The result: the offers, the smallest first; `already` means no change is needed, `cut` an incomplete search."""

    resource: str
    node: str
    remedies: tuple[Remedy, ...] = ()
    is_satisfied: bool = False
    is_truncated: bool = False
    trial_count: int = 0

    def format_notes(self, lang: str = "en") -> list[str]:
        """Remarks about the result besides the offers, as sentences."""
        names = {"resource": self.resource, "node": self.node, "count": self.trial_count, "most": MAX_CHANGES}
        if self.is_satisfied:
            return [translate("whatif.already", lang, **names)]
        found = [] if self.remedies else [translate("whatif.nothing", lang, **names)]
        return found + ([translate("whatif.cut", lang, **names)] if self.is_truncated else [])


def find_remedies(cib: Cib, now: int, resource: str, node: str, *, zone: tzinfo = UTC) -> RemedySearchResult:
    """Find what would bring the primitive `resource`, or any instance of it, to `node`.

    `now` is in epoch seconds. Raises KeyError if the configuration has no such primitive or node.
    """
    return _RemedySearch(WhatIfScheduler(cib, now, zone), resource, node).run()


@dataclass(slots=True)
class _TrialState:
    """A CIB after some changes, without parts that do not matter for a trial, and the resulting assignment."""

    lean: Cib
    cluster: WorkingSet
    changes: tuple[RemedyChange, ...] = ()
    decision: Decision | None = None

    @property
    def key(self) -> frozenset[RemedyChange]:
        return frozenset(self.changes)


class _RemedySearch:
    def __init__(self, scheduler: WhatIfScheduler, resource: str, node: str) -> None:
        self._scheduler, self._resource, self._node = scheduler, resource, node
        lean = cib_edits.remove_idle_histories(scheduler.cib)
        self._start = _TrialState(lean, self._place(lean))
        if not list_instances(self._start.cluster, resource):
            raise KeyError(f"no such resource: {resource}")
        if self._start.cluster.node(node) is None:
            raise KeyError(f"no such node: {node}")
        self._trials_left = count_affordable_runs(self._start.cluster, _WORK_LIMIT, _MIN_TRIALS, _MAX_TRIALS)
        self._trial_count = 0
        self._schedule_cost = (
            _SCHEDULE_COST_LARGE if measure_size(self._start.cluster) > _LARGE_SIZE else _SCHEDULE_COST
        )
        self._remedies: list[Remedy] = []

    def run(self) -> RemedySearchResult:
        if self._is_assigned(self._start):
            self._decide(self._start)
        if self._start.decision is not None and self._can_start(self._start):
            return RemedySearchResult(self._resource, self._node, is_satisfied=True)
        seen = {self._start.key}
        frontier = [self._start]
        for _ in range(MAX_CHANGES):
            frontier = self._expand(frontier, seen)
            if any(not offer.risk for offer in self._remedies) or self._trials_left <= 0:
                break
        offers = sorted(self._remedies, key=lambda offer: offer.cost)[:MAX_RESULTS]
        return RemedySearchResult(
            self._resource,
            self._node,
            tuple(offers),
            is_truncated=self._trials_left <= 0,
            trial_count=self._trial_count,
        )

    def _expand(self, frontier: Iterable[_TrialState], seen: set[frozenset[RemedyChange]]) -> list[_TrialState]:
        """Try each state with one more change; return the insufficient ones, the most promising first."""
        further: list[_TrialState] = []
        for state in frontier:
            for change in sorted(self._iter_candidates(state), key=lambda each: each.rank):
                key = state.key | {change}
                if key in seen or change in state.changes:
                    continue
                if self._trials_left <= 0:
                    return further
                seen.add(key)
                tried = self._try_change(state, change)
                if tried is not None:
                    further.append(tried)
        return sorted(further, key=self._rate, reverse=True)

    def _try_change(self, state: _TrialState, change: RemedyChange) -> _TrialState | None:
        """The state after one more change; None if it is an offer, has not changed, or has an invalid CIB."""
        self._trials_left -= 1
        self._trial_count += 1
        try:
            lean = change.edit(state.lean)
            if lean is state.lean:
                return None
            tried = _TrialState(lean, self._place(lean), (*state.changes, change))
        except EDIT_ERRORS:
            return None
        if self._is_assigned(tried):
            self._trials_left -= self._schedule_cost
            self._decide(tried)
            if self._can_start(tried):
                self._remedies.append(self._build_remedy(tried))
                return None
        return tried

    def _iter_candidates(self, state: _TrialState) -> Iterator[RemedyChange]:
        node = state.cluster.node(self._node)
        if node is None:
            return
        yield from list_candidates(state.cluster, self._resource, node)
        if state.decision is not None:
            finder = CandidateGenerator(state.cluster)
            for leaf in list_instances(state.cluster, self._resource):
                names = [each.id for each in _find_blocking_resources(state.decision, leaf.id)]
                barred_by = [found for name in names if (found := state.cluster.resource(name)) is not None]
                yield from finder.suggest_for_orderings(leaf, barred_by)

    def _place(self, cib: Cib) -> WorkingSet:
        cluster = unpack_cluster(cib, self._scheduler.now, explain=True, zone=self._scheduler.zone)
        prepare(cluster)
        assign_all(cluster)
        return cluster

    def _decide(self, state: _TrialState) -> None:
        state.decision = self._scheduler.schedule(combine_edits(self._order_changes(state.changes)), explain=True)

    def _order_changes(self, changes: Iterable[RemedyChange]) -> tuple[RemedyChange, ...]:
        """The order in which to make the changes, so that each can take effect before the next.

        For a running resource, preferences for nodes come last, so that its new node is ready by then. For a stopped
        one they come first, so that it does not start on another node and stay there.
        """
        running = any(leaf.active_on for leaf in list_instances(self._start.cluster, self._resource))
        return tuple(sorted(changes, key=lambda each: running == (each.key in PREFERENCES)))

    def _is_assigned(self, state: _TrialState) -> bool:
        """Whether the resource is assigned to the node."""
        return any(_is_assigned_to(leaf, self._node) for leaf in list_instances(state.cluster, self._resource))

    def _can_start(self, state: _TrialState) -> bool:
        """Whether the resource, after a full decision, is already on the node or can start there."""
        decision = state.decision
        assert decision is not None
        leaves = list_instances(decision.cluster, self._resource)
        names = {name for leaf in leaves for name in (leaf.id, leaf.attribute_name)}
        done = [each for each in decision.graph.carried_out() if each.primitive is not None and each.node == self._node]
        tasks = {
            each.operation
            for each in done
            if each.primitive is not None and {each.primitive.id, each.primitive.long_id} & names
        }
        if tasks & {"start", "migrate_from"}:
            return True
        return "stop" not in tasks and any(
            _is_assigned_to(leaf, self._node) and _is_staying(leaf, self._node) for leaf in leaves
        )

    def _rate(self, state: _TrialState) -> tuple[int, int]:
        """How promising a state is: whether the node is available, and the resource's score there."""
        node = state.cluster.node(self._node)
        scores = [
            leaf.scores[node].score
            for leaf in list_instances(state.cluster, self._resource)
            if node is not None and node in leaf.scores
        ]
        return int(node is not None and node.available), max(scores, default=-1)

    def _build_remedy(self, state: _TrialState) -> Remedy:
        before, after = _read_placement(self._start.cluster), _read_placement(state.cluster)
        own = {leaf.name for leaf in list_instances(state.cluster, self._resource)}
        changes, risk = self._order_changes(state.changes), assess_risk(self._scheduler.cib, state.changes)
        return Remedy(changes, tuple(find_side_effects(before, after, own)), risk)


def _is_assigned_to(leaf: Primitive, node: str) -> bool:
    return leaf.assigned is not None and leaf.assigned.name == node and leaf.next_role is not Role.STOPPED


def _is_staying(leaf: Primitive, node: str) -> bool:
    return [each.name for each in leaf.active_on] == [node] and not leaf.failed


def _list_starts(decision: Decision, leaf: Resource) -> list[Action]:
    return [each for each in decision.actions if each.resource is leaf and each.task == "start" and each.required]


def _find_blocking_resources(decision: Decision, leaf: str) -> list[Resource]:
    """The resources whose actions keep a start from being executed."""
    resource = decision.cluster.resource(leaf)
    found: dict[Resource, None] = {}
    stack = _list_starts(decision, resource) if resource is not None else []
    seen = set(map(id, stack))
    while stack:
        action = stack.pop()
        for edge in action.before:
            other = edge.action
            if other.runnable or id(other) in seen:
                continue
            seen.add(id(other))
            stack.append(other)
            if other.resource is not None and other.resource is not resource:
                found.setdefault(other.resource)
    return list(found)


def _read_placement(cluster: WorkingSet) -> dict[str, tuple[str, ...]]:
    """The future nodes of every primitive, by name; all instances of an anonymous clone have the same name."""
    found: dict[str, tuple[str, ...]] = {}
    for leaf in cluster.leaves():
        running = leaf.assigned is not None and leaf.next_role is not Role.STOPPED
        nodes = (leaf.assigned.name,) if running and leaf.assigned is not None else ()
        found[leaf.name] = tuple(sorted({*found.get(leaf.name, ()), *nodes}))
    return found


def find_side_effects(
    before: Mapping[str, tuple[str, ...]], after: Mapping[str, tuple[str, ...]], own: set[str]
) -> Iterator[SideEffect]:
    """The other resources whose nodes change; instances that only swap their nodes do not count."""
    for name in [*before, *(name for name in after if name not in before)]:
        if name not in own:
            old, new = before.get(name, ()), after.get(name, ())
            left = [node for node in old if node not in new]
            come = [node for node in new if node not in old]
            for leaves, arrives in zip_longest(left, come):
                yield SideEffect(name, leaves, arrives)
