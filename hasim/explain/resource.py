"""Answers questions about resources: `why` finds the causes of a state, `remedies` what would change it."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import UTC, tzinfo

from hasim.cib import Cib
from hasim.explain.advice import advisable
from hasim.explain.cause import Cause, Depth, merged
from hasim.explain.causes.blockers import Walk
from hasim.explain.causes.ordering_cycle import circle
from hasim.explain.causes.placement import reason_here
from hasim.explain.counterfactual import Court, Reached, proven
from hasim.explain.evidence import Evidence
from hasim.explain.explanation import Answer, Remedy
from hasim.explain.predicted_state import Outcome, State, instances, wanted
from hasim.explain.remedies import Change, effects_of, risk_of, ways
from hasim.explain.remedies.changes import together
from hasim.explain.runtime_facts import NOBODY, Witness
from hasim.i18n import join
from hasim.pacemaker.scheduler import Decision, schedule
from hasim.pacemaker.scheduler.resource import Primitive
from hasim.pacemaker.scheduler.version_policy import PACEMAKER_3_0, ReadingPolicy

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
WELL = ("instance", "here", "removed")
"""Situations that are no problem; "instance" is a spare instance that has no node."""
FAILED = ("restarted", "recovers", "recovers-again")
"""The causes for which a resource that runs has remedies: its failures."""
MOST_REMEDIES = 4
DEEPEST = 3
"""How often to search for further causes behind the ones that were found."""


def why(
    cib: Cib,
    now: int,
    resource: str,
    *,
    lang: str = "en",
    witness: Witness = NOBODY,
    zone: tzinfo = UTC,
    policy: ReadingPolicy = PACEMAKER_3_0,
) -> Answer:
    """Explain why a resource is where it is, or nowhere, or not promoted. Raises KeyError for an unknown name.

    For a group, clone or bundle, the answer is about the first member that is not as it should be. `now` is in epoch
    seconds.
    """
    return Question(cib, now, resource, lang, witness, zone, policy).answer()


@dataclass(slots=True)
class Case:
    """A primitive, its state and situation; `reached` tells of another state whether the problem is solved in it."""

    leaf: Primitive
    state: State
    situation: str
    reached: Reached


def case_of(outcome: Outcome, leaf: Primitive) -> Case:
    """The most serious situation that a primitive is in."""
    state = outcome.state(leaf.configured_id)
    most, promoted = wanted(outcome.cluster, [leaf])
    if leaf.removed:
        return Case(leaf, state, "removed", lambda other: False)
    if state.blocked:
        return Case(leaf, state, "blocked", lambda other: not other.blocked)
    if not state.managed and state.now:
        return Case(leaf, state, "unmanaged", lambda other: other.managed)
    if not state.coming and any(node.unclean for node in leaf.active_on):
        return Case(leaf, state, "stuck", lambda other: not other.now)
    if not state.coming:
        situation = "stopping" if state.now else "nowhere"
        return Case(leaf, state, situation, lambda other: bool(other.coming))
    if state.waiting:
        return Case(leaf, state, "waiting", lambda other: bool(other.coming) and not other.waiting)
    if promoted and not state.promoted:
        return Case(leaf, state, "unpromoted", lambda other: other.promoted)
    if leaf.assigned is None and len(state.coming) < most and leaf.in_clone is not None:
        return Case(leaf, state, "instance", lambda other: len(other.coming) > len(state.coming))
    return Case(leaf, state, "here", lambda other: other.coming != state.coming)


def in_trouble(cib: Cib, now: int, *, zone: tzinfo = UTC, policy: ReadingPolicy = PACEMAKER_3_0) -> list[str]:
    """For each top-level resource that is not as it should be, the id of the member with the most serious situation."""
    outcome = Outcome(schedule(cib, now, zone=zone, policy=policy))
    found = []
    for top in outcome.cluster.resources:
        cases = [case_of(outcome, leaf) for leaf in {leaf.configured_id: leaf for leaf in top.leaves()}.values()]
        worst = min(cases, key=lambda case: SITUATIONS.index(case.situation), default=None)
        if worst is not None and worst.situation not in WELL:
            found.append(worst.leaf.id)
    return found


class Question:
    """A question about one resource, with the scheduler's decision."""

    def __init__(
        self,
        cib: Cib,
        now: int,
        resource: str,
        lang: str,
        witness: Witness,
        zone: tzinfo = UTC,
        policy: ReadingPolicy = PACEMAKER_3_0,
    ) -> None:
        self._cib, self._now, self._lang, self._witness = cib, now, lang, witness
        self._zone = zone
        self._decision: Decision = schedule(cib, now, explain=True, zone=zone, policy=policy)
        self._outcome = Outcome(self._decision)
        leaves = instances(self._decision.cluster, resource)
        if not leaves:
            raise KeyError(f"no such resource: {resource}")
        self._case = self._troubled(leaves)
        nodes = len(self._decision.cluster.nodes)
        size = nodes * sum(1 for _ in self._decision.cluster.leaves())
        self._court = Court(cib, now, self._case.leaf.configured_id, size, self._case.state, policy, zone)

    def _troubled(self, leaves: Sequence[Primitive]) -> Case:
        """The case with the most serious situation; the first one if several are equal."""
        cases = [
            case_of(self._outcome, leaf) for leaf in {leaf.configured_id: leaf for leaf in reversed(leaves)}.values()
        ]
        cases.reverse()
        return min(cases, key=lambda case: SITUATIONS.index(case.situation))

    # -- the answer --

    def answer(self) -> Answer:
        """The answer, with the resource's id and its nodes."""
        own = self._case.leaf.configured_id
        return replace(self._answer(), primitive=own, places=tuple(self._case.state.now))

    def _answer(self) -> Answer:
        case, lang = self._case, self._lang
        evidence = Evidence(self._decision.cluster, self._zone)
        if case.situation == "here":
            situation, fields, causes = reason_here(self._decision, case.leaf, case.state, lang)
            found = tuple(causes)
            return Answer(
                case.leaf.name,
                situation,
                fields,
                found,
                lang=lang,
                show=lambda: evidence.lines(found, lang),
                mend=lambda: [
                    Remedy((each,), lang=lang) for one in found if one.key in FAILED for each in one.remedies
                ],
            )
        if case.situation == "removed":
            return Answer(case.leaf.name, "removed", lang=lang)
        causes, sure = self.causes()
        places = case.state.coming if case.situation in ("waiting", "unpromoted") else case.state.now
        fields = {"nodes": join(list(places), lang)}
        situation = case.situation if causes else f"{case.situation}.unknown"
        if situation == "stopping" and "stop" not in case.state.busy:
            situation = "stopping.impossible"
        if situation == "instance" and case.leaf.active_on:
            situation, fields = "instance.stops", {"nodes": join([node.name for node in case.leaf.active_on], lang)}
        return Answer(
            case.leaf.name,
            situation,
            fields,
            tuple(causes),
            sure,
            lang=lang,
            show=lambda: evidence.lines(causes, lang),
            mend=lambda: self.remedies(causes),
        )

    def causes(self) -> tuple[list[Cause], bool]:
        """The causes, and whether they are proven.

        Other causes may be hidden behind the first ones. If removing all that were found does not solve the problem,
        those that appear then are added.
        """
        suspects = merged(self._suspects(Walk(self._decision, self._witness)))
        first = suspects
        if self._case.situation == "stuck":  # the failed stop and the lost node belong together
            state = self._court.state(suspects)
            return suspects, state is not None and self._case.reached(state)
        for _ in range(DEEPEST):
            found = proven(suspects, self._court, self._case.reached)
            if found:
                return found, True
            decision = self._court.decision(*(each.edit for each in suspects), explain=True)
            behind = merged(self._suspects(Walk(decision, self._witness))) if decision is not None else []
            known = {each.kind for each in suspects}
            more = [each for each in behind if each.kind not in known]
            if not more:
                break
            suspects = [*suspects, *more]
        return _nearest(first), False

    def _suspects(self, walk: Walk) -> Iterable[Cause]:
        case = self._case
        if case.situation == "stuck":
            yield from walk.stuck(case.leaf)
            return
        if case.situation == "waiting":
            for name in case.state.waiting:
                node = walk.cluster.node(name)
                if node is not None:
                    yield walk.lost.unfenced(node, case.leaf)
            return
        if case.situation in ("blocked", "unmanaged"):
            for leaf in walk.cluster.leaves():
                if leaf.configured_id == case.leaf.configured_id:
                    yield from walk.hands_off(leaf)
            return
        promoted = case.situation == "unpromoted"
        for leaf in walk.cluster.leaves():
            if leaf.configured_id == case.leaf.configured_id:
                yield from walk.against(leaf, promoted=promoted)
                yield from circle(walk.decision, leaf, self._court.decision)

    # -- what helps --

    def remedies(self, causes: Sequence[Cause]) -> list[Remedy]:
        """The remedies for the causes; each was tried on a copy and solves the problem.

        Single changes are tried first, then several together. Remedies that give up a protection are only returned if
        there are no others.
        """
        changes = list(dict.fromkeys(each for cause in causes for each in cause.remedies))
        tried = (self._tried((each,)) for each in changes[: min(MOST_REMEDIES, max(1, self._court.left))])
        found = [each for each in tried if each is not None]
        first = tuple(dict.fromkeys(cause.remedies[0] for cause in causes if cause.remedies))
        for several in dict.fromkeys((first, tuple(changes))) if not found else ():
            together = self._tried(several) if 1 < len(several) <= MOST_REMEDIES else None
            if together is not None:
                return advisable([together])
        return advisable(found)

    def _tried(self, changes: tuple[Change, ...]) -> Remedy | None:
        decision = self._court.decision(*(each.edit for each in changes))
        outcome = Outcome(decision) if decision is not None else None
        if outcome is None or not self._case.reached(outcome.state(self._case.leaf.configured_id)):
            return None
        effects = tuple(effects_of(self._outcome.places(), outcome.places(), {self._case.leaf.name}))
        return Remedy(changes, effects, risk_of(self._cib, changes), self._lang)

    def towards(self, remedy: Remedy, node: str) -> Iterator[Remedy]:
        """Complete a remedy with the changes that bring the resource to this node; nothing if that is not possible."""
        cib = together(remedy.changes)(self._cib)
        found = ways(cib, self._now, self._case.leaf.configured_id, node, zone=self._zone)
        if found.already:
            yield remedy
        for offer in found.offers[:1]:
            changes = (*remedy.changes, *offer.changes)
            yield Remedy(changes, offer.effects, remedy.risk or risk_of(cib, offer.changes), self._lang)

    @property
    def waiting(self) -> bool:
        """Whether the resource can run as soon as a node has been fenced."""
        return self._case.situation == "waiting"

    @property
    def troubled(self) -> bool:
        """Whether the resource is not as it should be."""
        return self._case.situation != "here"


def _nearest(causes: Sequence[Cause]) -> list[Cause]:
    """Of causes that could not be proven, those with the lowest depth."""
    least = min((each.depth for each in causes), default=Depth.STATE)
    return [each for each in causes if each.depth == least]


def remedies(
    cib: Cib,
    now: int,
    resource: str,
    node: str | None = None,
    *,
    lang: str = "en",
    witness: Witness = NOBODY,
    zone: tzinfo = UTC,
) -> list[Remedy]:
    """What would bring the resource into its proper state or, with `node`, onto that node; the best remedy first."""
    question = Question(cib, now, resource, lang, witness, zone)
    causes = question.causes()[0] if question.troubled else []
    if node is None:
        return question.remedies(causes)
    found = question.remedies([each for each in causes if not each.nodes or node in each.nodes or question.waiting])
    there = [each for remedy in found for each in question.towards(remedy, node)]
    offers = ways(cib, now, resource, node, zone=zone).offers
    others = [Remedy(each.changes, each.effects, each.risk, lang) for each in offers]
    return advisable({each.changes: each for each in (*there, *others)}.values())
