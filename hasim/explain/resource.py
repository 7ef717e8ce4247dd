"""Answers questions about resources: `explain_resource` finds the causes of a state, `suggest_remedies` what would change it."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import UTC, tzinfo

from hasim.cib import Cib
from hasim.explain.cause import Cause, CauseDepth, merge_causes
from hasim.explain.causes.blockers import BlockerSearch
from hasim.explain.causes.ordering_cycle import find_ordering_cycle
from hasim.explain.causes.placement import explain_placement
from hasim.explain.counterfactual import CounterfactualRunner, StatePredicate, prove_causes
from hasim.explain.evidence import EvidenceFinder
from hasim.explain.explanation import Explanation
from hasim.explain.predicted_state import (
    PredictedState,
    TransitionPrediction,
    count_expected_instances,
    resolve_primitives,
)
from hasim.explain.remedies import Remedy, RemedyChange, find_remedies
from hasim.explain.remedies.changes import assess_risk, combine_edits
from hasim.explain.remedies.remedy import prefer_safe_remedies
from hasim.explain.remedies.search import find_side_effects
from hasim.explain.runtime_facts import NO_FACTS, RuntimeFacts
from hasim.explain.what_if import WhatIfScheduler
from hasim.i18n import format_list
from hasim.pacemaker.scheduler import schedule
from hasim.pacemaker.scheduler.resource import Primitive
from hasim.pacemaker.scheduler.version_policy import PACEMAKER_3_0, VersionPolicy

SITUATIONS = (
    "blocked",
    "stuck",
    "nowhere",
    "stopping",
    "waiting",
    "unpromoted",
    "unmanaged",
    "instance",
    "here",
    "removed",
)
"""All situations of resources, the most serious first."""
HEALTHY_SITUATIONS = ("instance", "here", "removed")
"""Situations that are no problem; "instance" is a spare instance that has no node."""
FAILURE_CAUSES = ("restarted", "recovers", "recovers-again")
"""The causes for which a resource that runs has remedies: its failures."""
MAX_REMEDIES = 4
MAX_SEARCH_ROUNDS = 3
"""How often to search for further causes behind the ones that were found."""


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
    """Explain why a resource is where it is, or nowhere, or not promoted. Raises KeyError for an unknown name.

    For a group, clone or bundle, the answer is about the first member that is not as it should be. `now` is in epoch
    seconds.
    """
    return ResourceExplainer(WhatIfScheduler(cib, now, zone, policy), resource, lang, facts).explain()


@dataclass(slots=True)
class ResourceStatus:
    """A primitive, its state and situation; `reached` tells of another state whether the problem is solved in it."""

    leaf: Primitive
    state: PredictedState
    situation: str
    is_resolved: StatePredicate


def classify_resource(outcome: TransitionPrediction, leaf: Primitive) -> ResourceStatus:
    """The most serious situation that a primitive is in."""
    state = outcome.get_state(leaf.configured_id)
    most, promoted = count_expected_instances(outcome.cluster, [leaf])
    if leaf.removed:
        return ResourceStatus(leaf, state, "removed", lambda other: False)
    if state.blocked:
        return ResourceStatus(leaf, state, "blocked", lambda other: not other.blocked)
    if not state.managed and state.current:
        return ResourceStatus(leaf, state, "unmanaged", lambda other: other.managed)
    if not state.planned and any(node.unclean for node in leaf.active_on):
        return ResourceStatus(leaf, state, "stuck", lambda other: not other.current)
    if not state.planned:
        situation = "stopping" if state.current else "nowhere"
        return ResourceStatus(leaf, state, situation, lambda other: bool(other.planned))
    if state.awaited_fencing:
        return ResourceStatus(leaf, state, "waiting", lambda other: bool(other.planned) and not other.awaited_fencing)
    if promoted and not state.promoted:
        return ResourceStatus(leaf, state, "unpromoted", lambda other: other.promoted)
    if leaf.assigned is None and len(state.planned) < most and leaf.in_clone is not None:
        return ResourceStatus(leaf, state, "instance", lambda other: len(other.planned) > len(state.planned))
    return ResourceStatus(leaf, state, "here", lambda other: other.planned != state.planned)


def find_problem_resources(
    cib: Cib, now: int, *, zone: tzinfo = UTC, policy: VersionPolicy = PACEMAKER_3_0
) -> list[str]:
    """For each top-level resource that is not as it should be, the id of the member with the most serious situation."""
    outcome = TransitionPrediction(schedule(cib, now, zone=zone, policy=policy))
    found = []
    for top in outcome.cluster.resources:
        cases = [
            classify_resource(outcome, leaf) for leaf in {leaf.configured_id: leaf for leaf in top.leaves()}.values()
        ]
        worst = min(cases, key=lambda case: SITUATIONS.index(case.situation), default=None)
        if worst is not None and worst.situation not in HEALTHY_SITUATIONS:
            found.append(worst.leaf.id)
    return found


class ResourceExplainer:
    """A question about one resource, with the scheduler's decision."""

    def __init__(self, scheduler: WhatIfScheduler, resource: str, lang: str, facts: RuntimeFacts) -> None:
        self._scheduler, self._lang, self._facts = scheduler, lang, facts
        self._decision = scheduler.schedule(explain=True)
        self._prediction = TransitionPrediction(self._decision)
        leaves = resolve_primitives(self._decision.cluster, resource)
        if not leaves:
            raise KeyError(f"no such resource: {resource}")
        self._status = self._select_worst(leaves)
        self._runner = CounterfactualRunner(scheduler, self._prediction, self._status.leaf.configured_id)

    def _select_worst(self, leaves: Sequence[Primitive]) -> ResourceStatus:
        """The case with the most serious situation; the first one if several are equal."""
        cases = [
            classify_resource(self._prediction, leaf)
            for leaf in {leaf.configured_id: leaf for leaf in reversed(leaves)}.values()
        ]
        cases.reverse()
        return min(cases, key=lambda case: SITUATIONS.index(case.situation))

    # -- the answer --

    def explain(self) -> Explanation:
        """The answer, with the resource's id and its nodes."""
        own = self._status.leaf.configured_id
        return replace(self._build_explanation(), primitive=own, nodes=tuple(self._status.state.current))

    def _build_explanation(self) -> Explanation:
        case, lang = self._status, self._lang
        evidence = EvidenceFinder(self._decision.cluster, self._scheduler.zone)
        if case.situation == "here":
            situation, fields, causes = explain_placement(self._decision, case.leaf, case.state, lang)
            found = tuple(causes)
            return Explanation(
                case.leaf.name,
                situation,
                fields,
                found,
                lang=lang,
                find_evidence=lambda: evidence.find_lines(found, lang),
                find_remedies=lambda: [
                    Remedy((each,), lang=lang) for one in found if one.key in FAILURE_CAUSES for each in one.remedies
                ],
            )
        if case.situation == "removed":
            return Explanation(case.leaf.name, "removed", lang=lang)
        causes, sure = self.find_causes()
        places = case.state.planned if case.situation in ("waiting", "unpromoted") else case.state.current
        fields = {"nodes": format_list(list(places), lang)}
        situation = case.situation if causes else f"{case.situation}.unknown"
        if situation == "stopping" and "stop" not in case.state.tasks:
            situation = "stopping.impossible"
        if situation == "instance" and case.leaf.active_on:
            situation, fields = (
                "instance.stops",
                {"nodes": format_list([node.name for node in case.leaf.active_on], lang)},
            )
        return Explanation(
            case.leaf.name,
            situation,
            fields,
            tuple(causes),
            sure,
            lang=lang,
            find_evidence=lambda: evidence.find_lines(causes, lang),
            find_remedies=lambda: self.find_remedies(causes),
        )

    def find_causes(self) -> tuple[list[Cause], bool]:
        """The causes, and whether they are proven.

        Other causes may be hidden behind the first ones. If removing all that were found does not solve the problem,
        those that appear then are added.
        """
        suspects = merge_causes(self._find_suspects(BlockerSearch(self._decision, self._facts)))
        first = suspects
        if self._status.situation == "stuck":  # the failed stop and the lost node belong together
            state = self._runner.predict_without(suspects)
            return suspects, state is not None and self._status.is_resolved(state)
        for _ in range(MAX_SEARCH_ROUNDS):
            found = prove_causes(suspects, self._runner, self._status.is_resolved)
            if found:
                return found, True
            decision = self._scheduler.try_schedule(*(each.edit for each in suspects), explain=True)
            behind = (
                merge_causes(self._find_suspects(BlockerSearch(decision, self._facts))) if decision is not None else []
            )
            known = {each.identity for each in suspects}
            more = [each for each in behind if each.identity not in known]
            if not more:
                break
            suspects = [*suspects, *more]
        return _select_shallowest(first), False

    def _find_suspects(self, walk: BlockerSearch) -> Iterable[Cause]:
        case = self._status
        if case.situation == "stuck":
            yield from walk.find_stop_blockers(case.leaf)
            return
        if case.situation == "waiting":
            for name in case.state.awaited_fencing:
                node = walk.cluster.node(name)
                if node is not None:
                    yield walk.lost_nodes.blame_pending_fencing(node, case.leaf)
            return
        if case.situation in ("blocked", "unmanaged"):
            for leaf in walk.cluster.leaves():
                if leaf.configured_id == case.leaf.configured_id:
                    yield from walk.find_unmanaged_causes(leaf)
            return
        promoted = case.situation == "unpromoted"
        for leaf in walk.cluster.leaves():
            if leaf.configured_id == case.leaf.configured_id:
                yield from walk.find_blockers(leaf, promoted=promoted)
                yield from find_ordering_cycle(walk.decision, leaf, self._scheduler.try_schedule)

    # -- what helps --

    def find_remedies(self, causes: Sequence[Cause]) -> list[Remedy]:
        """The remedies for the causes; each was tried on a copy and solves the problem.

        Single changes are tried first, then several together. Remedies that give up a protection are only returned if
        there are no others.
        """
        changes = list(dict.fromkeys(each for cause in causes for each in cause.remedies))
        tried = (self._verify_remedy((each,)) for each in changes[: min(MAX_REMEDIES, max(1, self._runner.runs_left))])
        found = [each for each in tried if each is not None]
        first = tuple(dict.fromkeys(cause.remedies[0] for cause in causes if cause.remedies))
        for several in dict.fromkeys((first, tuple(changes))) if not found else ():
            together = self._verify_remedy(several) if 1 < len(several) <= MAX_REMEDIES else None
            if together is not None:
                return prefer_safe_remedies([together])
        return prefer_safe_remedies(found)

    def _verify_remedy(self, changes: tuple[RemedyChange, ...]) -> Remedy | None:
        decision = self._scheduler.try_schedule(*(each.edit for each in changes))
        outcome = TransitionPrediction(decision) if decision is not None else None
        if outcome is None or not self._status.is_resolved(outcome.get_state(self._status.leaf.configured_id)):
            return None
        effects = tuple(
            find_side_effects(self._prediction.get_placement(), outcome.get_placement(), {self._status.leaf.name})
        )
        return Remedy(changes, effects, assess_risk(self._scheduler.cib, changes), self._lang)

    def extend_to_node(self, remedy: Remedy, node: str) -> Iterator[Remedy]:
        """Complete a remedy with the changes that bring the resource to this node; nothing if that is not possible."""
        cib = combine_edits(remedy.changes)(self._scheduler.cib)
        found = find_remedies(
            cib, self._scheduler.now, self._status.leaf.configured_id, node, zone=self._scheduler.zone
        )
        if found.is_satisfied:
            yield remedy
        for offer in found.remedies[:1]:
            changes = (*remedy.changes, *offer.changes)
            yield Remedy(changes, offer.effects, remedy.risk or assess_risk(cib, offer.changes), self._lang)

    @property
    def is_waiting(self) -> bool:
        """Whether the resource can run as soon as a node has been fenced."""
        return self._status.situation == "waiting"

    @property
    def has_problem(self) -> bool:
        """Whether the resource is not as it should be."""
        return self._status.situation != "here"


def _select_shallowest(causes: Sequence[Cause]) -> list[Cause]:
    """Of causes that could not be proven, those with the lowest depth."""
    least = min((each.depth for each in causes), default=CauseDepth.STATE)
    return [each for each in causes if each.depth == least]


def suggest_remedies(
    cib: Cib,
    now: int,
    resource: str,
    node: str | None = None,
    *,
    lang: str = "en",
    facts: RuntimeFacts = NO_FACTS,
    zone: tzinfo = UTC,
) -> list[Remedy]:
    """What would bring the resource into its proper state or, with `node`, onto that node; the best remedy first."""
    question = ResourceExplainer(WhatIfScheduler(cib, now, zone), resource, lang, facts)
    causes = question.find_causes()[0] if question.has_problem else []
    if node is None:
        return question.find_remedies(causes)
    found = question.find_remedies(
        [each for each in causes if not each.nodes or node in each.nodes or question.is_waiting]
    )
    there = [each for remedy in found for each in question.extend_to_node(remedy, node)]
    offers = find_remedies(cib, now, resource, node, zone=zone).remedies
    others = [replace(remedy, lang=lang) for remedy in offers]
    return prefer_safe_remedies({each.changes: each for each in (*there, *others)}.values())
