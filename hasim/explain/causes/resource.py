"""Explanations and remedies for resources."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import UTC, tzinfo
from functools import partial
from itertools import product
from typing import Final, cast

from hasim.core.cib import Cib
from hasim.core.resource import Primitive
from hasim.core.roles import Role
from hasim.core.scheduler import Decision
from hasim.core.scheduler.unclean_nodes import can_fence
from hasim.core.scheduler.version_policy import PACEMAKER_3_0, VersionPolicy
from hasim.core.scheduler.working_set import WorkingSet
from hasim.explain import categories
from hasim.explain.cause import Cause, CauseDepth, ResourceDependency, list_cause_changes, merge_causes, select_causes
from hasim.explain.causes.activity import Activity, note_operations, rank_activity
from hasim.explain.causes.blockers import BlockerSearch, blame_influence
from hasim.explain.causes.counterfactual import CounterfactualRunner, StatePredicate, prove_causes
from hasim.explain.causes.ordering_cycle import find_ordering_cycle
from hasim.explain.causes.placement import explain_placement
from hasim.explain.evidence import EvidenceFinder
from hasim.explain.explanation import Explanation, add_statements, screen_remedies
from hasim.explain.mistakes.checks import add_mistakes, find_config_errors
from hasim.explain.remedies import Remedy, RemedyChange
from hasim.explain.remedies.candidates import iter_lineage
from hasim.explain.remedies.changes import adapt_changes, assess_risk
from hasim.explain.remedies.cib_edits import find_meta_pairs
from hasim.explain.remedies.gate import Protection
from hasim.explain.remedies.remedy import find_side_effects, prefer_safe_remedies
from hasim.explain.runtime_facts import NO_FACTS, RuntimeFacts
from hasim.explain.scheduling.transition_prediction import (
    Placement,
    PredictedResourceRoles,
    TransitionPrediction,
    count_expected_instances,
    resolve_primitives,
    select_instances,
)
from hasim.explain.scheduling.what_if import CibEdit, WhatIfScheduler
from hasim.explain.situations import Situation
from hasim.explain.statement import HIDDEN_CAUSE, NOTE, Statement
from hasim.i18n import format_list

SITUATIONS: Final[tuple[Situation, ...]] = (
    "blocked",
    "stop-blocked",
    "stopped",
    "stopping",
    "waiting",
    "unpromoted",
    "unmanaged",
    "instance",
    "running",
    "removed",
)
"""All situations of a resource, most serious first."""
HEALTHY_SITUATIONS: Final[tuple[Situation, ...]] = ("instance", "running", "removed")
"""Situations that are not problems; "instance" is a spare clone instance without a node."""
_INHERITED_OPTIONS = ("target-role", "is-managed", "migration-threshold", "failure-timeout", "resource-stickiness")
MAX_REMEDIES = 4
MAX_SEARCH_ROUNDS = 3
"""The maximum number of searches for causes that are masked by the causes already found."""


def explain_resource(
    cib: Cib,
    now: int,
    resource: str,
    *,
    lang: str = "en",
    facts: RuntimeFacts = NO_FACTS,
    zone: tzinfo = UTC,
    policy: VersionPolicy = PACEMAKER_3_0,
) -> Explanation:
    """Explain why a resource runs where it does, does not run, or is not promoted.

    Parameters
    ----------
    cib : Cib
        Configuration and status.
    now : int
        Time of the decision in seconds since the epoch.
    resource : str
        Resource id. For a group, clone, or bundle, the member with the most serious problem is explained.
    lang : str, default "en"
        Language of the text.
    facts : RuntimeFacts, optional
        Quorum votes and fencing problems, which the CIB does not contain.
    zone : datetime.tzinfo, default UTC
        Time zone for date rules and for times in the text.
    policy : VersionPolicy, optional
        How to read the CIB where Pacemaker releases differ. Defaults to the behavior of Pacemaker 3.0.

    Returns
    -------
    Explanation

    Raises
    ------
    KeyError
        If the resource does not exist.

    Examples
    --------
    >>> from hasim import Session
    >>> session = Session("tutorial")
    >>> explain_resource(session.cib(), int(session.world.now), "httpd").nodes
    ('node1',)
    """
    return ResourceExplainer(WhatIfScheduler(cib, now, zone, policy), resource, lang, facts).explain()


@dataclass(slots=True)
class PrimitiveSituation:
    """The state and situation of a primitive. `is_resolved` tests whether the problem is solved in another state."""

    leaf: Primitive
    state: PredictedResourceRoles
    situation: Situation
    is_resolved: StatePredicate


def classify_resource(prediction: TransitionPrediction, leaf: Primitive) -> PrimitiveSituation:
    """Return the most serious situation of a primitive.

    The first test that applies wins. Each lambda tells whether another predicted state has left that situation.
    """
    state = prediction.get_state(leaf.configured_id)
    expected, expected_promoted = count_expected_instances(prediction.cluster, [leaf])
    if leaf.removed and (expected or leaf.in_clone is None):  # With clone-max=0, the only instance counts as removed.
        return PrimitiveSituation(leaf, state, "removed", lambda other: False)
    if state.blocked:
        return PrimitiveSituation(leaf, state, "blocked", lambda other: not other.blocked)
    if not state.managed and state.current:
        return PrimitiveSituation(leaf, state, "unmanaged", lambda other: other.managed)
    if not state.planned and any(node.unclean for node in leaf.active_on):
        return PrimitiveSituation(leaf, state, "stop-blocked", lambda other: not other.current)
    if not state.planned:
        situation: Situation = "stopping" if state.current else "stopped"
        return PrimitiveSituation(leaf, state, situation, lambda other: bool(other.planned))
    if state.awaited_fencing:
        return PrimitiveSituation(
            leaf, state, "waiting", lambda other: bool(other.planned) and not other.awaited_fencing
        )
    if expected_promoted and not state.promoted:
        return PrimitiveSituation(leaf, state, "unpromoted", lambda other: other.promoted)
    # The clone runs, but with fewer instances than configured, and this one has no node.
    if leaf.assigned is None and len(state.planned) < expected and leaf.in_clone is not None:
        return PrimitiveSituation(leaf, state, "instance", lambda other: len(other.planned) > len(state.planned))
    return PrimitiveSituation(leaf, state, "running", lambda other: other.planned != state.planned)


def find_unsettled_resources(decision: Decision) -> list[str]:
    """Return one member id per top-level resource that has a problem, has failed, or has actions planned."""
    ids = _list_problems(TransitionPrediction(decision))
    covered = {leaf.top for name in ids for leaf in resolve_primitives(decision.cluster, name)}
    activities = rank_activity(decision)
    # Add the resources that have failed or are changing, each through its most serious member.
    for leaf in sorted(activities, key=lambda leaf: activities[leaf]):
        if leaf.top not in covered and activities[leaf] in (Activity.FAILED, Activity.CHANGING):
            covered.add(leaf.top)
            ids.append(leaf.id)
    return ids


def _list_problems(prediction: TransitionPrediction) -> list[str]:
    """Return the id of the member with the most serious problem, for each top-level resource that has one."""
    ids = []
    for top in prediction.cluster.resources:
        last_instances = {leaf.configured_id: leaf for leaf in top.leaves()}
        statuses = [classify_resource(prediction, leaf) for leaf in last_instances.values()]
        worst = min(statuses, key=lambda status: SITUATIONS.index(status.situation), default=None)
        if worst is not None and worst.situation not in HEALTHY_SITUATIONS:
            ids.append(worst.leaf.id)
    return ids


def _find_worst_activities(decision: Decision) -> dict[str, Activity]:
    """Return the most serious activity among the instances of each primitive, by configured id."""
    activities: dict[str, Activity] = {}
    for leaf, activity in rank_activity(decision).items():
        known = activities.get(leaf.configured_id, Activity.NONE)
        activities[leaf.configured_id] = min(activity, known)
    return activities


class ResourceExplainer:
    """An analyzer that finds the causes of one resource's state, and remedies for them."""

    def __init__(
        self,
        scheduler: WhatIfScheduler,
        resource: str,
        lang: str,
        facts: RuntimeFacts,
        decision: Decision | None = None,
    ) -> None:
        self._scheduler = scheduler
        self._resource = resource
        self._lang = lang
        self._facts = facts
        self._decision = decision or scheduler.schedule(explain=True)
        self._prediction = TransitionPrediction(self._decision)
        leaves = resolve_primitives(self._decision.cluster, resource)
        if not leaves:
            raise KeyError(f"no such resource: {resource}")
        self._ids = {leaf.configured_id for leaf in leaves}
        self._status = self._select_worst(leaves)
        self._runner = CounterfactualRunner(scheduler, self._prediction, self._status.leaf.configured_id)

    def _select_worst(self, leaves: Sequence[Primitive]) -> PrimitiveSituation:
        """Return the status of the first primitive with the most serious situation."""
        # In reverse order, the first instance of each primitive overwrites the later ones.
        first_instances = {leaf.configured_id: leaf for leaf in reversed(leaves)}
        statuses = [classify_resource(self._prediction, leaf) for leaf in reversed(first_instances.values())]
        activities = _find_worst_activities(self._decision)

        def rank(status: PrimitiveSituation) -> tuple[int, Activity]:
            severity = SITUATIONS.index(status.situation)
            if status.situation == "running":  # Prefer a member that has failed or is about to change.
                return severity, activities.get(status.leaf.configured_id, Activity.NONE)
            return severity, Activity.NONE

        return min(statuses, key=rank)

    # -- explanation --

    def explain(self) -> Explanation:
        """Return the resource's state and its causes, with notes on its operations and any related mistakes."""
        leaf = self._status.leaf
        explanation = self._build_explanation()
        members = dict.fromkeys(other for other in self._decision.cluster.leaves() if other.configured_id in self._ids)
        notes = note_operations(self._decision, members, explanation.causes, self._scheduler.zone)
        notes += self._note_simulation_limits()
        notes += dict.fromkeys(_iter_overrides(members, self._scheduler.cib))
        if self._facts.is_status_assumed:
            notes.append(Statement(NOTE, "explanation.no-status"))
            if explanation.situation == "running":
                explanation = replace(explanation, situation="running.assumed")
        explanation = add_statements(explanation, *notes)
        explanation = replace(explanation, primitive=leaf.configured_id, nodes=tuple(self._status.state.current))
        explanation = self._compare_with_machines(explanation)
        return screen_remedies(add_mistakes(explanation, self._decision, leaf, self._changes_outcome), self._scheduler)

    def _note_simulation_limits(self) -> list[Statement]:
        """Return the notices about the agents of the resource and of the fence devices that it waits for."""
        related = set(self._ids)
        if self._status.situation in ("stop-blocked", "waiting"):
            for problem in self._facts.fencing.values():
                related.update(problem.devices)
        notices = (notice for name, notice in self._facts.notices.items() if name in related)
        return [Statement(NOTE, f"agent-notice.{notice.key}", notice.fields) for notice in notices]

    def _compare_with_machines(self, explanation: Explanation) -> Explanation:
        """Mark an explanation if the primitive actually runs on other nodes than the cluster reports."""
        running = self._facts.running.get(self._status.leaf.configured_id)
        if running is None:
            return explanation  # Where it actually runs is unknown, as with a CIB file.
        actual = set(running)
        reported = set(self._status.state.current)
        planned = set(self._status.state.planned)
        if explanation.situation == "unpromoted":
            differing = actual - reported  # An instance that the cluster does not know of may be promoted.
        else:
            differing = reported - actual
        explanation = replace(explanation, is_outdated=bool(differing))
        # It already runs on all planned nodes, but the cluster reports only some of them, or none.
        has_started_unreported = reported < planned <= actual
        if explanation.situation == "starts" and has_started_unreported:
            fields = {**explanation.fields, "nodes": format_list(list(running), self._lang)}
            return replace(explanation, situation="starts.unconfirmed", fields=fields)
        return explanation

    def _changes_outcome(self, edit: CibEdit) -> bool:
        """Return whether an edit solves the resource's problem or, if there is none, changes its placement."""
        decision = self._scheduler.try_schedule(edit)
        return decision is not None and self._is_resolved_in(TransitionPrediction(decision))

    def _is_resolved_in(self, prediction: TransitionPrediction) -> bool:
        return self._status.is_resolved(prediction.get_state(self._status.leaf.configured_id))

    def _build_explanation(self) -> Explanation:
        """Return the explanation without its notes and mistakes."""
        if self._status.situation == "removed":
            return Explanation(self._status.leaf.name, "removed", lang=self._lang)
        if self._status.situation != "running":
            return self._explain_problem()
        cycle = self._find_cycle()
        if cycle:
            return self._explain_cycle(cycle)
        return self.explain_destination()

    def _explain_cycle(self, cycle: list[Cause]) -> Explanation:
        """Explain a resource that keeps running because an ordering cycle blocks its stop."""
        return Explanation(
            self._status.leaf.name,
            "stopping.impossible",
            {"nodes": format_list(list(self._status.state.current), self._lang)},
            tuple(cycle),
            lang=self._lang,
            find_evidence=lambda: self._find_evidence(cycle),
            find_remedies=lambda: list_single_remedies(cycle, self._scheduler.cib, self._lang),
        )

    def explain_destination(self) -> Explanation:
        """Explain the placement of a resource that runs or is going to run, even if that has to wait for fencing."""
        status = self._status
        search = BlockerSearch(self._decision, self._facts)
        placement = explain_placement(self._scheduler, search, status.leaf, status.state, self._lang)
        repairable = select_causes(placement.causes, *categories.REPAIRABLE)
        return replace(
            placement,
            subject=status.leaf.name,
            find_evidence=lambda: self._find_evidence(placement.causes),
            find_remedies=lambda: list_single_remedies(repairable, self._scheduler.cib, self._lang),
        )

    def _explain_problem(self) -> Explanation:
        """Explain a resource that does not run as configured.

        The situation selects the message. Each special case below replaces it with a more specific one.
        """
        status = self._status
        causes, is_proven = self.find_causes()
        situation = status.situation if causes else cast("Situation", f"{status.situation}.unknown")
        targets = self._list_targets()
        # It should stop, but the transition has no stop that can run.
        if situation == "stopping" and "stop" not in status.state.tasks:
            situation = "stopping.impossible"
            causes = self._find_cycle() or self._find_stop_holders() or causes
        if situation == "stopped":
            causes += self._find_missing_influence()
        # Every instance runs already, so only the promotion has to wait.
        if situation == "waiting" and status.state.promoted and not status.state.new_nodes:
            situation = "waiting.promotion"
            targets = [node for node, role in status.state.planned.items() if role is Role.PROMOTED]
        unverifiable = _select_unverifiable(causes)
        # A clone instance has no node, but is still active.
        if situation == "instance" and status.leaf.active_on:
            targets = [node.name for node in status.leaf.active_on]
            situation, causes = self._explain_instance_stop(causes)
        if _is_undetermined(causes):
            situation = "undetermined.promotion" if status.situation == "unpromoted" else "undetermined"
            # Put the uncertain causes first.
            causes.sort(key=lambda cause: not cause.is_uncertain)
        return Explanation(
            status.leaf.name,
            situation,
            {"nodes": format_list(targets, self._lang)},
            tuple(causes),
            is_proven,
            lang=self._lang,
            targets=tuple(targets),
            find_evidence=partial(self._find_evidence, causes),
            find_remedies=partial(self._list_remedies, causes, unverifiable),
        )

    def _explain_instance_stop(self, causes: list[Cause]) -> tuple[Situation, list[Cause]]:
        """Return the situation and the causes of an active clone instance for which `causes` leave no node."""
        leaf = self._status.leaf
        if all(node.unclean and not can_fence(self._decision.cluster, node) for node in leaf.active_on):
            search = BlockerSearch(self._decision, self._facts)
            return "stopping.impossible", merge_causes(search.find_stop_blockers(leaf))
        return "instance.stops", causes

    def _find_evidence(self, causes: Iterable[Cause]) -> tuple[str, ...]:
        finder = EvidenceFinder(self._decision.cluster, self._scheduler.zone, self._facts)
        return finder.find_lines(causes, self._lang)

    def _list_remedies(self, causes: list[Cause], unverifiable: list[Cause]) -> list[Remedy]:
        """Return the verified remedies for `causes` or, if there are none, the changes that `unverifiable` suggest."""
        return self.find_remedies(causes) or list_single_remedies(unverifiable, self._scheduler.cib, self._lang)

    def _list_targets(self) -> list[str]:
        """Return the nodes that the resource's problem is about."""
        state = self._status.state
        match self._status.situation:
            case "waiting":  # Some instances of a clone may be running already.
                return state.new_nodes or list(state.planned)
            case "unpromoted":
                return list(state.planned)
            case "unmanaged":  # Some instances of a clone may be managed.
                instances = self._list_instances(self._decision.cluster)
                unmanaged = {node.name for leaf in instances if not leaf.managed for node in leaf.active_on}
                return [node for node in state.current if node in unmanaged] or list(state.current)
            case _:
                return list(state.current)

    def _list_instances(self, cluster: WorkingSet) -> list[Primitive]:
        """Return all instances of the explained primitive."""
        return select_instances(cluster, self._status.leaf.configured_id)

    def _find_cycle(self) -> list[Cause]:
        """Return the ordering cycle that keeps a planned stop from running, if any."""
        status = self._status
        is_due = any(row.resource == status.leaf.id and row.verb == "Stop" for row in self._decision.summary.resources)
        if not is_due or "stop" in status.state.tasks:
            return []
        return list(find_ordering_cycle(self._decision, status.leaf, self._scheduler.try_schedule))

    def _find_missing_influence(self) -> list[Cause]:
        """Return the colocation whose primary would move for a stopped resource, if the resource had influence."""
        lineage = set(iter_lineage(self._status.leaf))
        for colocation in self._decision.cluster.colocations:
            if colocation.dependent in lineage and colocation.score > 0 and not colocation.influence:
                cause = blame_influence(self._scheduler.cib, colocation)
                if self._changes_outcome(cause.edit):
                    return [cause]
        return []

    def _find_stop_holders(self) -> list[Cause]:
        """Return why another resource, which has to stop first, does not. Removing that must let this one stop."""
        leaf = self._status.leaf
        search = BlockerSearch(self._decision, self._facts)
        for other in self._decision.cluster.leaves():
            if other is leaf or other.managed or not other.active_on:
                continue
            causes = merge_causes(each for each in search.find_unmanaged_causes(other) if each.key != "target-role")
            state = self._runner.predict_without(causes)
            if state is not None and "stop" in state.tasks:
                link = ResourceDependency("stops-after", leaf.name, other.name)
                return [cause.with_link(link) for cause in causes]
        return []

    def find_causes(self) -> tuple[list[Cause], bool]:
        """Return the causes and whether they are proven.

        Causes are proven if removing them from a copy of the CIB solves the problem. If it does not, the causes that
        they were masking are added, and the proof is tried again.
        """
        visible = merge_causes(self.find_suspects(BlockerSearch(self._decision, self._facts)))
        if self._status.situation == "stop-blocked":  # The failed stop and the lost node form a single cause.
            state = self._runner.predict_without(visible)
            is_proven = state is not None and self._status.is_resolved(state)
            return visible, is_proven
        suspects = visible
        for _ in range(MAX_SEARCH_ROUNDS):
            proven = prove_causes(suspects, self._runner, self._status.is_resolved)
            if proven:
                # If the colocation is with the promoted instance of a disabled clone, blame the clone instead. The
                # proof misses it, because a clone has no promotion score until it runs.
                if all(cause.key == "colocation" for cause in proven):
                    proven = _select_before_promotion(suspects) or proven
                return self._add_quorum(proven, suspects), True
            masked = self._find_masked_causes(suspects)
            if not masked:
                break
            suspects = [*suspects, *masked]
        # Nothing could be proven, so report the most direct suspects.
        return _select_shallowest(visible), False

    def _find_masked_causes(self, suspects: Sequence[Cause]) -> list[Cause]:
        """Return the causes that appear only once the suspects are removed."""
        decision = self._scheduler.try_schedule(*(cause.edit for cause in suspects), explain=True)
        if decision is None:
            return []
        known = {cause.identity for cause in suspects}
        remaining = merge_causes(self.find_suspects(BlockerSearch(decision, self._facts)))
        return [cause for cause in remaining if cause.identity not in known]

    def _add_quorum(self, proven: list[Cause], suspects: Sequence[Cause]) -> list[Cause]:
        """Put a lack of quorum first if the proof omits it because the return of a node restores quorum as well."""
        if self._status.situation != "stopped" or any(cause.key in categories.LACKS_QUORUM for cause in proven):
            return proven
        return select_causes(suspects, *categories.NO_QUORUM) + proven

    def find_suspects(self, search: BlockerSearch) -> Iterable[Cause]:
        """Yield everything that may cause the resource's problem, without proof."""
        status = self._status
        if status.situation == "stop-blocked":
            yield from search.find_stop_blockers(status.leaf)
        elif status.situation == "waiting":
            for name in status.state.awaited_fencing:
                node = search.cluster.node(name)
                if node is not None:
                    yield search.lost_nodes.blame_pending_fencing(node, status.leaf)
        elif status.situation in ("blocked", "unmanaged"):
            for leaf in self._list_instances(search.cluster):
                yield from search.find_unmanaged_causes(leaf)
        else:
            for leaf in self._list_instances(search.cluster):
                yield from search.find_blockers(leaf, promoted=status.situation == "unpromoted")
                yield from find_ordering_cycle(search.decision, leaf, self._scheduler.try_schedule)

    # -- remedies --

    def find_remedies(self, causes: Sequence[Cause]) -> list[Remedy]:
        """Return verified remedies. Changes are combined only if no single change is sufficient."""
        changes = tuple(dict.fromkeys(list_cause_changes(causes)))
        # Verifying a change takes a scheduler run. At least one is tried, even if no runs are left.
        limit = min(MAX_REMEDIES, max(1, self._runner.runs_left))
        remedies = self._verify_remedies((change,) for change in changes[:limit])
        if self._status.situation == "unmanaged":
            remedies = self._enable_first(remedies) or remedies
        if not remedies:  # Try one change for each cause.
            remedies = self._verify_combinations(_combine_first_changes(causes))
        if not remedies:  # Try all changes at once.
            remedies = self._verify_combinations([changes])
        offered = prefer_safe_remedies(remedies, self._scheduler.cib)
        return sorted(offered, key=lambda remedy: (remedy.is_destructive, bool(remedy.risk)))

    def _enable_first(self, remedies: list[Remedy]) -> list[Remedy]:
        """Return remedies that first enable a disabled resource, which would stop as soon as it is managed again."""
        settings = BlockerSearch(self._decision, self._facts).find_unmanaged_causes(self._status.leaf)
        enabling = [cause.remedies[0] for cause in settings if cause.key == "target-role" and cause.remedies]
        if not enabling:
            return []
        return self._verify_remedies((*enabling, *remedy.changes) for remedy in remedies)

    def _verify_combinations(self, combinations: Iterable[tuple[RemedyChange, ...]]) -> list[Remedy]:
        """Return a remedy for each distinct combination of a few changes that solves the problem."""
        distinct = dict.fromkeys(combinations)
        return self._verify_remedies(changes for changes in distinct if 1 < len(changes) <= MAX_REMEDIES)

    def _verify_remedies(self, candidates: Iterable[tuple[RemedyChange, ...]]) -> list[Remedy]:
        """Return a remedy for each sequence of changes that solves the problem."""
        results = (self._verify_remedy(changes) for changes in candidates)
        return [remedy for remedy in results if remedy is not None]

    def _verify_remedy(self, changes: tuple[RemedyChange, ...]) -> Remedy | None:
        """Return the changes as a remedy with its side effects, or None if they do not solve the problem."""
        decision = self._scheduler.try_schedule(*(change.edit for change in changes))
        if decision is None:
            return None
        prediction = TransitionPrediction(decision)
        if not self._is_resolved_in(prediction):
            return None
        before = self._predict_placement(self._prediction)
        after = self._predict_placement(prediction)
        effects = tuple(find_side_effects(before, after, {self._status.leaf.name}))
        cib = self._scheduler.cib
        return Remedy(adapt_changes(changes, cib), effects, assess_risk(cib, changes), self._lang)

    def _predict_placement(self, prediction: TransitionPrediction) -> Placement:
        """Return the planned placement, in which the resources that wait for a failing fencing stay where they are."""
        placement = prediction.get_placement()
        unfenceable_nodes = self._facts.fencing
        if not unfenceable_nodes:
            return placement
        for leaf in prediction.cluster.leaves():
            state = prediction.get_state(leaf.configured_id)
            awaits_failing_fencing = any(name in unfenceable_nodes for name in state.awaited_fencing)
            if leaf.in_clone is None and awaits_failing_fencing:
                placement[leaf.name, False] = list(state.current)
            # A copy on a node that cannot be fenced still counts as active.
            stuck = (node.name for node in leaf.active_on if node.unclean and node.name in unfenceable_nodes)
            placement[leaf.name, False] = sorted({*placement[leaf.name, False], *stuck})
        return placement

    def correct_mistakes(self, node: str) -> Iterator[Remedy]:
        """Yield the corrections of configuration mistakes that place the resource on `node`."""
        if node in self._status.state.planned:
            return
        leaf = self._status.leaf
        before = self._prediction.get_placement()
        for error in find_config_errors(self._decision):
            if not error.fix or leaf.top.id not in error.related:
                continue
            decision = self._scheduler.try_schedule(error.fix.edit)
            if decision is None:
                continue
            prediction = TransitionPrediction(decision)
            if node in prediction.get_state(leaf.configured_id).planned:
                effects = tuple(find_side_effects(before, prediction.get_placement(), {leaf.name}))
                yield Remedy(adapt_changes([error.fix], self._scheduler.cib), effects, lang=self._lang)

    @property
    def is_waiting(self) -> bool:
        """Whether the resource is only waiting for a node to be fenced."""
        return self._status.situation == "waiting"

    @property
    def is_held(self) -> bool:
        """Whether the cluster cannot act on the resource, wherever it should run."""
        return self._status.situation in ("blocked", "stop-blocked", "waiting", "unmanaged")

    @property
    def has_problem(self) -> bool:
        """Whether the resource is not running as configured."""
        return self._status.situation != "running"


def _iter_overrides(leaves: Iterable[Primitive], cib: Cib) -> Iterator[Statement]:
    """Name each meta-attribute of these primitives that overrides another value on their group or clone."""
    for leaf, name in product(leaves, _INHERITED_OPTIONS):
        own = find_meta_pairs(cib, leaf.configured_id, name)
        for parent in iter_lineage(leaf.parent):
            inherited = find_meta_pairs(cib, parent.configured_id, name)
            if own and inherited and own[0].value.lower() != inherited[0].value.lower():
                # If it runs although its group is disabled, that is the answer. Any other override is a detail.
                role = HIDDEN_CAUSE if leaf.active_on and parent.target_role is Role.STOPPED else NOTE
                names = {"resource": leaf.configured_id, "parent": parent.configured_id, "name": name}
                values = {"value": own[0].value, "other": inherited[0].value}
                yield Statement(role, "explanation.overrides", names | values)


def list_single_remedies(causes: Iterable[Cause], cib: Cib, lang: str) -> list[Remedy]:
    """Return each change that the causes suggest as a remedy of its own."""
    changes = dict.fromkeys(list_cause_changes(causes))
    return [Remedy(adapt_changes([change], cib), risk=assess_risk(cib, [change]), lang=lang) for change in changes]


def _combine_first_changes(causes: Sequence[Cause]) -> list[tuple[RemedyChange, ...]]:
    """Return the sets of changes to try together, each with one change per cause.

    The first set has each cause's first change. Each further set swaps one of them for another cleanup or repair. For
    example, causes with the changes [a] and [cleanup1, cleanup2] give (a, cleanup1) and (a, cleanup2).
    """
    first = tuple(dict.fromkeys(cause.remedies[0] for cause in causes if cause.remedies))
    combinations = [first]
    # A failure may have been repaired on any of its nodes, which only a trial can tell.
    for cause in causes:
        for alternative in cause.remedies[1:MAX_REMEDIES]:
            if alternative.key in ("cleanup", "repair"):
                original = cause.remedies[0]
                variant = tuple(alternative if change == original else change for change in first)
                combinations.append(variant)
    return combinations


def _is_undetermined(causes: Sequence[Cause]) -> bool:
    """Return whether a cause rests on an unknown value, and no certain cause applies to all nodes."""
    if any(not cause.nodes and not cause.is_uncertain for cause in causes):
        return False
    return any(cause.is_uncertain for cause in causes)


def _select_unverifiable(causes: Sequence[Cause]) -> list[Cause]:
    """Return the causes whose remedies are offered even if the scheduler does not confirm them."""
    cycles = select_causes(causes, "ordering-cycle")
    # A resource that has to stop stays down after its remedy, which the scheduler would not count as a success.
    holders = [cause for cause in causes if cause.key in categories.UNMANAGED and _holds_stop(cause)]
    return cycles + holders + _select_before_promotion(causes)


def _holds_stop(cause: Cause) -> bool:
    return any(link.key == "stops-after" for link in cause.links)


def _select_before_promotion(causes: Iterable[Cause]) -> list[Cause]:
    """Return the causes that disable a clone whose promoted instance is needed.

    The scheduler cannot prove them, because the agent sets a promotion score only once it runs.
    """
    disabled = select_causes(causes, "target-role")
    return [cause for cause in disabled if any(link.key == "with-promoted" for link in cause.links)]


def _select_shallowest(causes: Sequence[Cause]) -> list[Cause]:
    """Return the causes with the lowest depth."""
    depth = min((cause.depth for cause in causes), default=CauseDepth.STATE)
    return [cause for cause in causes if cause.depth == depth]


def suggest_remedies(
    cib: Cib,
    now: int,
    resource: str,
    *,
    lang: str = "en",
    facts: RuntimeFacts = NO_FACTS,
    zone: tzinfo = UTC,
) -> list[Remedy]:
    """Suggest changes that would let a resource run.

    Parameters
    ----------
    cib : Cib
        Configuration and status.
    now : int
        Time of the decision in seconds since the epoch.
    resource : str
        Resource id.
    lang : str, default "en"
        Language of the text.
    facts : RuntimeFacts, optional
        Quorum votes and fencing problems, which the CIB does not contain.
    zone : datetime.tzinfo, default UTC
        Time zone for date rules.

    Returns
    -------
    list of Remedy
        Most advisable first. Remedies that disable a safeguard carry a warning.

    Raises
    ------
    KeyError
        If the resource does not exist.

    Examples
    --------
    >>> from hasim import Session
    >>> session = Session("tutorial")
    >>> session.stop("web")
    >>> suggest_remedies(session.cib(), int(session.world.now), "vip")[0].commands
    ('crm resource start web',)
    """
    scheduler = WhatIfScheduler(cib, now, zone)
    explainer = ResourceExplainer(scheduler, resource, lang, facts)
    if not explainer.has_problem:
        return []
    causes, _ = explainer.find_causes()
    return Protection(scheduler).screen(explainer.find_remedies(causes))
