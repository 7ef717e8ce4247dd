"""Breadth-first search for the smallest sets of changes that place a resource on a node.

Each trial applies one more change and runs only the assignment phase. If the resource lands on the node, a full
scheduler run confirms that it can start there. The number of trials depends on the cluster size, never on time.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from datetime import UTC, tzinfo
from itertools import zip_longest

from hasim.core.cib import Cib
from hasim.core.resource import Primitive, Resource
from hasim.core.roles import Role
from hasim.core.scheduler import Decision
from hasim.core.scheduler.actions.action import Action
from hasim.core.scheduler.placement.assign_all import assign_all, prepare
from hasim.core.scheduler.unpack.cib import unpack_cluster
from hasim.core.scheduler.working_set import WorkingSet
from hasim.explain.remedies import cib_edits
from hasim.explain.remedies.candidates import CandidateGenerator, list_candidates, list_instances
from hasim.explain.remedies.changes import PREFERENCES, RemedyChange, adapt_changes, assess_risk, combine_edits
from hasim.explain.remedies.remedy import Remedy, SideEffect
from hasim.explain.scheduling.transition_prediction import resolve_primitives
from hasim.explain.scheduling.what_if import EDIT_ERRORS, WhatIfScheduler, count_affordable_runs, measure_size
from hasim.i18n import translate

MAX_CHANGES = 3
"""The maximum number of changes in a remedy."""
MAX_RESULTS = 6
_WORK_LIMIT = 40_000
"""The work limit of a search, measured as the product of the numbers of trials, nodes and primitives."""
_MIN_TRIALS, _MAX_TRIALS = 16, 160
"""The minimum and the maximum number of trials."""
_SCHEDULE_COST, _SCHEDULE_COST_LARGE, _LARGE_SIZE = 4, 8, 2_000
"""The cost of a full scheduler run, in trials, for small and large clusters, and the size that counts as large."""


@dataclass(frozen=True, slots=True)
class RemedySearchResult:
    """The result of `find_remedies`.

    Attributes
    ----------
    resource, node : str
        The requested placement.
    remedies : tuple of Remedy
        At most six, most advisable first.
    is_satisfied : bool
        Whether the resource is or will be on the node without any change.
    is_truncated : bool
        Whether the search stopped at its limit of trials.
    trial_count : int
        Number of change sets that were tried.
    """

    resource: str
    node: str
    remedies: tuple[Remedy, ...] = ()
    is_satisfied: bool = False
    is_truncated: bool = False
    trial_count: int = 0

    def format_notes(self, lang: str = "en") -> list[str]:
        """Describe a search that was unnecessary, unsuccessful, or truncated.

        Parameters
        ----------
        lang : str, default "en"
            Language of the text.

        Returns
        -------
        list of str
            Sentences; empty after a complete and successful search.
        """
        names = {"resource": self.resource, "node": self.node, "count": self.trial_count, "most": MAX_CHANGES}
        if self.is_satisfied:
            return [translate("whatif.already_running", lang, **names)]
        notes = []
        if not self.remedies:
            notes.append(translate("whatif.no_solution", lang, **names))
        if self.is_truncated:
            notes.append(translate("whatif.truncated", lang, **names))
        return notes


def find_remedies(cib: Cib, now: int, resource: str, node: str, *, zone: tzinfo = UTC) -> RemedySearchResult:
    """Find the smallest sets of up to three changes that place a resource on a node.

    Constraints that a move or ban command left behind are removed first if they oppose the placement.

    Parameters
    ----------
    cib : Cib
        Configuration and status.
    now : int
        Time of the decision in seconds since the epoch.
    resource : str
        Resource id. For a clone, any instance counts. For a group, all members must run on the node.
    node : str
        Destination node.
    zone : datetime.tzinfo, default UTC
        Time zone for date rules.

    Returns
    -------
    RemedySearchResult

    Raises
    ------
    KeyError
        If the resource or node does not exist.

    Examples
    --------
    >>> from hasim import Session
    >>> session = Session("tutorial")
    >>> find_remedies(session.cib(), int(session.world.now), "vip", "node2").remedies[0].pcs
    ('pcs resource ban web node1',)
    """
    return _RemedySearch(WhatIfScheduler(cib, now, zone), resource, node).run()


@dataclass(slots=True)
class _TrialState:
    """A search state: the changes applied, the edited CIB without idle histories, and the resulting assignment."""

    cib: Cib
    cluster: WorkingSet
    changes: tuple[RemedyChange, ...] = ()
    decision: Decision | None = None

    @property
    def key(self) -> frozenset[RemedyChange]:
        return frozenset(self.changes)


class _RemedySearch:
    def __init__(self, scheduler: WhatIfScheduler, resource: str, node: str) -> None:
        self._scheduler = scheduler
        self._resource = resource
        self._node = node
        cib = cib_edits.remove_idle_histories(scheduler.cib)
        self._start = _TrialState(cib, self._run_assignment(cib))
        if not list_instances(self._start.cluster, resource):
            raise KeyError(f"no such resource: {resource}")
        if self._start.cluster.node(node) is None:
            raise KeyError(f"no such node: {node}")

        # The budget is counted in trials, which run only the assignment phase. A full scheduler run costs several.
        self._trials_left = count_affordable_runs(self._start.cluster, _WORK_LIMIT, _MIN_TRIALS, _MAX_TRIALS)
        self._trial_count = 0
        is_large = measure_size(self._start.cluster) > _LARGE_SIZE
        self._schedule_cost = _SCHEDULE_COST_LARGE if is_large else _SCHEDULE_COST
        self._remedies: list[Remedy] = []

    def run(self) -> RemedySearchResult:
        """Try ever larger sets of changes, until one is a safe remedy or no trials are left."""
        # The resource may need no change at all.
        if self._is_assigned(self._start):
            self._run_scheduler(self._start)
        if self._start.decision is not None and self._can_start(self._start):
            return RemedySearchResult(self._resource, self._node, is_satisfied=True)

        # Start without the opposing constraints of earlier moves and bans. None means that this was enough.
        cleared = self._remove_leftovers()
        frontier = [cleared] if cleared is not None else []
        seen = {state.key for state in frontier}
        # Each round adds one change to every state. `_try_change` collects the solutions in `_remedies`.
        for _ in range(MAX_CHANGES):
            frontier = self._expand(frontier, seen)
            if any(not remedy.risk for remedy in self._remedies) or self._trials_left <= 0:
                break
        remedies = sorted(self._remedies, key=lambda remedy: remedy.cost)[:MAX_RESULTS]
        return RemedySearchResult(
            self._resource,
            self._node,
            tuple(remedies),
            is_truncated=self._trials_left <= 0,
            trial_count=self._trial_count,
        )

    def _remove_leftovers(self) -> _TrialState | None:
        """Remove the opposing constraints that move and ban commands left behind. Return None if that suffices.

        All remedies start with these removals, because overriding such a constraint would leave a second one behind.
        """
        state = self._start
        while True:
            leftovers = [change for change in self._iter_candidates(state) if change.key == "remove-cli-constraint"]
            if not leftovers:
                return state
            successor = self._try_change(state, leftovers[0])
            if successor is None:  # The removal has either solved the problem or had no effect.
                return None if self._remedies else state
            state = successor

    def _expand(self, frontier: Iterable[_TrialState], seen: set[frozenset[RemedyChange]]) -> list[_TrialState]:
        """Extend each state by one change. Return the new states that are not yet solutions, most promising first."""
        successors: list[_TrialState] = []
        for state in frontier:
            for change in sorted(self._iter_candidates(state), key=lambda candidate: candidate.rank):
                key = state.key | {change}
                if key in seen or change in state.changes:
                    continue
                if self._trials_left <= 0:
                    return successors
                seen.add(key)
                successor = self._try_change(state, change)
                if successor is not None:
                    successors.append(successor)
        return sorted(successors, key=self._rate, reverse=True)

    def _try_change(self, state: _TrialState, change: RemedyChange) -> _TrialState | None:
        """Apply one more change; return None if it solves the problem, has no effect or is invalid.

        A solution is added to `_remedies`. Every call uses up trials, and a full scheduler run costs extra.
        """
        self._trials_left -= 1
        self._trial_count += 1
        try:
            cib = change.edit(state.cib)
            if cib is state.cib:
                return None
            successor = _TrialState(cib, self._run_assignment(cib), (*state.changes, change))
        except EDIT_ERRORS:
            return None
        if self._is_assigned(successor):
            self._trials_left -= self._schedule_cost
            self._run_scheduler(successor)
            if self._can_start(successor):
                self._remedies.append(self._build_remedy(successor))
                return None
        return successor

    def _iter_candidates(self, state: _TrialState) -> Iterator[RemedyChange]:
        """Yield the changes that may improve the assignment or, once that is right, unblock the start."""
        node = state.cluster.node(self._node)
        if node is None:
            return
        yield from list_candidates(state.cluster, self._resource, node)
        if state.decision is not None:  # The full scheduler is run only once the assignment is right.
            generator = CandidateGenerator(state.cluster)
            for leaf in list_instances(state.cluster, self._resource):
                # The decision has its own copies of the resources.
                blockers = _find_blocking_resources(state.decision, leaf.id)
                counterparts = [state.cluster.resource(blocker.id) for blocker in blockers]
                blocking = [resource for resource in counterparts if resource is not None]
                yield from generator.suggest_for_orderings(leaf, blocking)

    def _run_assignment(self, cib: Cib) -> WorkingSet:
        """Run only the scheduler's assignment phase."""
        cluster = unpack_cluster(cib, self._scheduler.now, explain=True, zone=self._scheduler.zone)
        prepare(cluster)
        assign_all(cluster)
        return cluster

    def _run_scheduler(self, state: _TrialState) -> None:
        """Run the full scheduler with a state's changes, and store its decision in the state."""
        state.decision = self._scheduler.schedule(combine_edits(self._order_changes(state.changes)), explain=True)

    def _order_changes(self, changes: tuple[RemedyChange, ...]) -> tuple[RemedyChange, ...]:
        """Order changes so that each can take effect.

        For a running resource, node preferences come last, once the new node is ready. For a stopped resource, they
        come first, so that the resource does not start on another node and stay there because of stickiness.
        """
        is_running = any(leaf.active_on for leaf in list_instances(self._start.cluster, self._resource))
        preferences = [change for change in changes if change.key in PREFERENCES]
        others = [change for change in changes if change.key not in PREFERENCES]
        return (*others, *preferences) if is_running else (*preferences, *others)

    def _is_assigned(self, state: _TrialState) -> bool:
        """Return whether the resource is assigned to the node."""
        return any(_is_assigned_to(leaf, self._node) for leaf in list_instances(state.cluster, self._resource))

    def _can_start(self, state: _TrialState) -> bool:
        """Return whether the full transition keeps or starts the resource on the node."""
        decision = state.decision
        assert decision is not None
        leaves = list_instances(decision.cluster, self._resource)
        # The transition may name a clone instance with or without its number, as ping:0 or ping.
        names = {name for leaf in leaves for name in (leaf.id, leaf.attribute_name)}
        # The operations that the transition runs for the resource on the node.
        tasks = set()
        for action in decision.graph.list_executable_actions():
            if action.primitive is None or action.node != self._node:
                continue
            if action.primitive.id in names or action.primitive.long_id in names:
                tasks.add(action.operation)
        if tasks & {"start", "migrate_from"}:  # migrate_from runs on the destination of a live migration.
            return True
        if "stop" in tasks:
            return False
        return any(_is_assigned_to(leaf, self._node) and _is_staying(leaf, self._node) for leaf in leaves)

    def _rate(self, state: _TrialState) -> tuple[bool, int]:
        """Return a sort key made of the node's availability and the resource's score on that node."""
        node = state.cluster.node(self._node)
        if node is None:
            return False, -1
        leaves = list_instances(state.cluster, self._resource)
        scores = [leaf.scores[node].score for leaf in leaves if node in leaf.scores]
        return node.available, max(scores, default=-1)

    def _build_remedy(self, state: _TrialState) -> Remedy:
        """Return the changes of a solved state as a remedy, with their effects on other resources."""
        before = _read_placement(self._start.cluster)
        after = _read_placement(state.cluster)
        leaves = (*list_instances(state.cluster, self._resource), *resolve_primitives(state.cluster, self._resource))
        own = {leaf.name for leaf in leaves}
        cib = self._scheduler.cib
        changes = adapt_changes(self._order_changes(state.changes), cib)
        effects = tuple(find_side_effects(before, after, own))
        return Remedy(changes, effects, assess_risk(cib, state.changes))


def _is_assigned_to(leaf: Primitive, node: str) -> bool:
    return leaf.assigned is not None and leaf.assigned.name == node and leaf.next_role is not Role.STOPPED


def _is_staying(leaf: Primitive, node: str) -> bool:
    return [node.name for node in leaf.active_on] == [node] and not leaf.failed


def _list_starts(decision: Decision, leaf: Resource) -> list[Action]:
    return [
        action for action in decision.actions if action.resource is leaf and action.task == "start" and action.required
    ]


def _find_blocking_resources(decision: Decision, leaf: str) -> list[Resource]:
    """Return the resources whose unrunnable actions block a start."""
    resource = decision.cluster.resource(leaf)
    blocking: dict[Resource, None] = {}  # An ordered set.
    # Walk backward from the starts through the actions that cannot run.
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
                blocking.setdefault(other.resource)
    return list(blocking)


def _read_placement(cluster: WorkingSet) -> dict[str, tuple[str, ...]]:
    """Return the assigned nodes of each primitive. Instances of an anonymous clone share one entry."""
    placement: dict[str, tuple[str, ...]] = {}
    for leaf in cluster.leaves():
        nodes = set(placement.get(leaf.name, ()))
        if leaf.assigned is not None and leaf.next_role is not Role.STOPPED:
            nodes.add(leaf.assigned.name)
        placement[leaf.name] = tuple(sorted(nodes))
    return placement


def find_side_effects(
    before: Mapping[str, tuple[str, ...]], after: Mapping[str, tuple[str, ...]], ignored: set[str]
) -> Iterator[SideEffect]:
    """Yield the moves, starts and stops of other resources, ignoring instances that only swap nodes."""
    for name in dict.fromkeys([*before, *after]):
        if name not in ignored:
            old = before.get(name, ())
            new = after.get(name, ())
            sources = [node for node in old if node not in new]
            destinations = [node for node in new if node not in old]
            for source, destination in zip_longest(sources, destinations):
                yield SideEffect(name, source, destination)
