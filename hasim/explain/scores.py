"""Shows what the scheduler's scores are made of.

Pacemaker places a resource on the node with the highest score. A :class:`ScoreBreakdown` lists the additions to that score,
each with its cause, so that the lines add up to the score.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from datetime import UTC, tzinfo

from hasim.cib import INFINITY, Cib
from hasim.cib.score import format_score
from hasim.explain.wording import describe_reason as told_reason
from hasim.i18n import format_list, has_message, translate
from hasim.i18n.display import display_text
from hasim.pacemaker.scheduler import Decision, schedule
from hasim.pacemaker.scheduler.actions.action import Action
from hasim.pacemaker.scheduler.reason import Reason
from hasim.pacemaker.scheduler.resource import Primitive
from hasim.pacemaker.scheduler.scores import CauseDetail, CauseKind, ScoreCause, ScoreRecord


@dataclass(frozen=True, slots=True)
class ScoreBreakdown:
    """The additions that make up one score; `score` is None if the node is not considered for the resource."""

    resource: str
    node: str
    score: int | None
    causes: tuple[ScoreCause, ...] = ()
    lang: str = "en"

    def format_lines(self, lang: str = "") -> list[str]:
        """The receipt in the learner's language: a heading, then one line for each cause, its own causes below it."""
        lang = lang or self.lang
        if self.score is None:
            return [translate("receipt.not_considered", lang, resource=self.resource, node=self.node)]
        head = translate("receipt.head", lang, resource=self.resource, node=self.node, score=format_score(self.score))
        bill = [
            f"{'  ' * depth}{format_score(cause.score):>9}  {describe_score_cause(cause, lang)}"
            for depth, cause in self.flatten()
        ]
        return [head, *(bill or ["  " + translate("receipt.nothing", lang)])]

    def flatten(self) -> list[tuple[int, ScoreCause]]:
        """(depth, cause) for each line: depth 1 for the additions, more for the causes behind the line above."""
        return list(_flatten(self.causes, 1))

    def __str__(self) -> str:
        return "\n".join(self.format_lines())

    _repr_pretty_ = display_text

    def __repr__(self) -> str:
        return f"<ScoreBreakdown: {self.format_lines()[0]}>"


def _flatten(causes: Iterable[ScoreCause], depth: int) -> Iterator[tuple[int, ScoreCause]]:
    for cause in causes:
        yield depth, cause
        yield from _flatten(cause.because, depth + 1)


def describe_score_cause(cause: ScoreCause, lang: str = "en") -> str:
    """A cause as text, without its score."""
    if cause.detail is not None and cause.detail.key == "apart":
        return translate("cause.apart", lang, id=cause.id, resource=cause.resource)
    through = f"cause.{cause.kind}.of"
    key = through if cause.resource and has_message(through) else f"cause.{cause.kind}"
    words = translate(key, lang, id=cause.id, resource=cause.resource)
    detail = describe_fact(cause.detail, lang) if cause.detail is not None else ""
    rule = translate("cause.rule", lang, rule=cause.rule) if cause.rule else ""
    notes = translate("cause.and", lang).join(note for note in (rule, detail) if note)
    return words + (translate("cause.notes", lang, notes=notes) if notes else "")


def describe_fact(fact: CauseDetail, lang: str = "en") -> str:
    """A fact as text."""
    return translate(f"fact.{fact.key}", lang, **dict(fact.values))


def list_scores(cib: Cib, now: int, *, zone: tzinfo = UTC) -> list[tuple[str, str, str, int]]:
    """All scores that the scheduler computes for `cib` at `now` (epoch seconds), as (step, resource, node, score)."""
    return [(r.function, r.resource, r.node, r.score) for r in schedule(cib, now, zone=zone).scores]


def break_down_score(cib: Cib, now: int, resource: str, node: str, *, zone: tzinfo = UTC) -> ScoreBreakdown:
    """The receipt for `resource` on `node`. Raises KeyError if the CIB has no such resource or node.

    The scheduler may compute several scores for a pair; the last one counts.
    """
    decision = schedule(cib, now, explain=True, zone=zone)
    if decision.cluster.resource(resource) is None:
        raise KeyError(f"no such resource: {resource}")
    if decision.cluster.node(node) is None:
        raise KeyError(f"no such node: {node}")
    found = _find_last_record(decision.scores, resource, node)
    return (
        ScoreBreakdown(resource, node, None)
        if found is None
        else ScoreBreakdown(resource, node, found.score, found.causes)
    )


def _find_last_record(records: Iterable[ScoreRecord], resource: str, node: str) -> ScoreRecord | None:
    matching = [r for r in records if r.function and r.resource == resource and r.node == node]
    return matching[-1] if matching else None


class ScoreIndex:
    """The receipts of all pairs of a resource and a node, each for the last score that the scheduler computed."""

    def __init__(self, scores: Iterable[ScoreRecord]) -> None:
        self._last = {(each.resource, each.node): each for each in scores if each.function}

    def get_breakdown(self, resource: str, node: str) -> ScoreBreakdown:
        """The receipt for a resource on a node."""
        found = self._last.get((resource, node))
        return (
            ScoreBreakdown(resource, node, None)
            if found is None
            else ScoreBreakdown(resource, node, found.score, found.causes)
        )

    def trace_dominant_cause(self, resource: str, node: str) -> tuple[ScoreCause, ...]:
        """The cause with the most weight in the score, then the main cause behind it, and so on.

        Other resources are followed through colocations, each at most once.
        """
        found: list[ScoreCause] = []
        asked = {resource}
        bill = self.get_breakdown(resource, node)
        causes, positive = bill.causes, (bill.score or 0) >= 0
        while causes:
            cause = _find_dominant_cause(causes, positive)
            if cause is None:
                break
            found.append(cause)
            causes = cause.because
            if not causes and cause.kind is CauseKind.COLOCATION and cause.resource not in asked:
                asked.add(cause.resource)
                causes = self.get_breakdown(cause.resource, node).causes
        return tuple(found)


def _find_dominant_cause(causes: Iterable[ScoreCause], positive: bool) -> ScoreCause | None:
    """The cause with the highest absolute score on the side of `positive`; None if there is none."""
    pulling = [cause for cause in causes if cause.score and (cause.score > 0) == positive]
    return max(pulling, key=lambda cause: abs(cause.score), default=None)


@dataclass(frozen=True, slots=True)
class PlannedAction:
    """A planned action: its name, node and reason, the actions that it waits for, and whether it can be executed."""

    name: str
    node: str
    reason: Reason | None
    waits_for: tuple[str, ...]
    is_runnable: bool

    def describe(self, lang: str = "en") -> str:
        """The action as one line of text."""
        parts = [translate("why.action", lang, action=self.name, node=self.node)]
        parts += [translate("why.action.reason", lang, reason=told_reason(self.reason, lang))] if self.reason else []
        parts += (
            [translate("why.action.waits", lang, actions=format_list(list(self.waits_for), lang))]
            if self.waits_for
            else []
        )
        parts += [] if self.is_runnable else [translate("why.action.impossible", lang)]
        return translate("why.separator", lang).join(parts)


@dataclass(frozen=True, slots=True)
class ResourceScores:
    """The receipts of one resource, one for each node; `node` is where it will run, `down` the unavailable nodes."""

    resource: str
    node: str | None
    breakdowns: tuple[ScoreBreakdown, ...]
    actions: tuple[PlannedAction, ...] = ()
    unavailable_nodes: frozenset[str] = frozenset()

    def compute_margin(self, other: ScoreBreakdown) -> int | None:
        """By how much the chosen node's score exceeds that of `other`; INFINITY if they differ and one is infinite."""
        best = next((each.score for each in self.breakdowns if each.node == self.node), None)
        if best is None or other.score is None:
            return None
        infinite = abs(best) >= INFINITY or abs(other.score) >= INFINITY
        return INFINITY if infinite and best != other.score else best - other.score


def list_primitives(cib: Cib, now: int, *, zone: tzinfo = UTC) -> list[str]:
    """The ids of all primitives and of all instances of clones."""
    return [leaf.id for leaf in schedule(cib, now, zone=zone).cluster.leaves()]


def compare_scores(cib: Cib, now: int, resource: str, *, zone: tzinfo = UTC) -> ResourceScores:
    """Compare the receipts of `resource` (a primitive or an instance such as ``ping:0``). KeyError if unknown."""
    decision = schedule(cib, now, explain=True, zone=zone)
    leaf = decision.cluster.resource(resource)
    if not isinstance(leaf, Primitive):
        raise KeyError(f"no such resource: {resource}")
    bills, nodes = ScoreIndex(decision.scores), decision.cluster.nodes
    return ResourceScores(
        resource,
        leaf.assigned.name if leaf.assigned is not None else None,
        tuple(bills.get_breakdown(resource, node.name) for node in nodes),
        tuple(_list_planned_actions(decision, leaf)),
        frozenset(node.name for node in nodes if not node.available),
    )


def _list_planned_actions(decision: Decision, leaf: Primitive) -> Iterator[PlannedAction]:
    """The planned actions of the resource."""
    for action in decision.actions:
        if action.resource is leaf and action.required and not action.pseudo:
            waits = [edge.action for edge in action.before if edge.action.required and not edge.action.pseudo]
            node = action.node.name if action.node is not None else ""
            yield PlannedAction(
                _format_action(action),
                node,
                action.reason,
                tuple(dict.fromkeys(map(_format_action, waits))),
                action.runnable,
            )


def _format_action(action: Action) -> str:
    return f"{action.task} {action.resource.id}" if action.resource is not None else action.key
