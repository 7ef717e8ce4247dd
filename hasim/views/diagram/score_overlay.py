"""The scores of one resource, as the localized JSON that the diagram draws."""

from __future__ import annotations

from collections import deque
from collections.abc import Iterable
from typing import Final

from hasim.core.breakdown import describe_score_cause
from hasim.core.cib import INFINITY
from hasim.core.resource import Resource
from hasim.core.roles import Role
from hasim.core.scheduler import Decision, schedule
from hasim.core.scores import CauseKind, ScoreCause, ScoreRecord
from hasim.i18n import translate
from hasim.simulator.linux.time_formats import get_timezone
from hasim.simulator.stack import World
from hasim.views.diagram.data import ScoreData, ScoreOverlayData
from hasim.views.session_protocol import SchedulerInput, find_scheduler_input

MAX_TERMS: Final = 3
_RECENT: Final[deque[tuple[SchedulerInput, Decision]]] = deque(maxlen=1)


def build_score_overlay(world: World, name: str, lang: str) -> ScoreOverlayData | None:
    """Run the scheduler and describe a resource's placement, or return None if the cluster has no such resource.

    A group is represented by its first member, and a promotable clone by its promotion scores.
    """
    current = find_scheduler_input(world)
    if current is None:
        return None
    decision = _schedule_with_causes(current)
    matches = [item for top in decision.cluster.resources for item in top.walk() if item.configured_id == name]
    leaves = [leaf for item in matches for leaf in item.leaves()]
    if not leaves:
        return None
    top, members = leaves[0].top, list(dict.fromkeys(leaf.configured_id for leaf in leaves))
    instances = [leaf for leaf in leaves if leaf.configured_id == members[0]]
    records = _find_promotion_scores(decision, top) if top.promotable else _find_scores(decision, instances)
    leaders = _find_scores(decision, [next(iter(leaf.parent.leaves())) for leaf in instances if leaf.parent])
    for node, leader in leaders.items():
        if leader.score <= -INFINITY and node in records and _follows_group(records[node]):
            records[node] = leader  # A ban on a group is a score of its first member.
    online = {node.name for node in decision.cluster.nodes if node.online}
    winners = [leaf for leaf in instances if not top.promotable or leaf.next_role is Role.PROMOTED]
    chosen = {leaf.assigned.name for leaf in winners if leaf.assigned}
    nodes = {node: _serialize_score(item, node in chosen, lang) for node, item in records.items() if node in online}
    for node in chosen & nodes.keys():
        if any(records[other].score == records[node].score for other in nodes.keys() - chosen):
            nodes[node]["terms"].append(["", translate("diagram.scores.tie", lang)])
    return {
        "title": translate("diagram.scores.promotion" if top.promotable else "diagram.scores", lang, resource=name),
        "members": members,
        "nodes": nodes,
    }


def _schedule_with_causes(current: SchedulerInput) -> Decision:
    """Run the scheduler, or reuse the last decision if it is still valid (which is true for most clock ticks)."""
    for previous, decision in _RECENT:
        if previous.cib is current.cib and previous.now <= current.now < (decision.recheck_by or current.now + 1):
            return decision
    decision = schedule(current.cib, current.now, explain=True, zone=get_timezone(current.timezone))
    _RECENT.append((current, decision))
    return decision


def _find_scores(decision: Decision, instances: Iterable[Resource]) -> dict[str, ScoreRecord]:
    """Return the highest final score on each node across all the instances."""
    ids = {instance.id for instance in instances}
    final = {(item.resource, item.node): item for item in decision.scores if item.function and item.resource in ids}
    return {record.node: record for record in sorted(final.values(), key=lambda record: record.score)}


def _find_promotion_scores(decision: Decision, clone: Resource) -> dict[str, ScoreRecord]:
    ids = {instance.id for instance in clone.children}
    return {item.node: item for item in decision.scores if not item.function and item.node and item.resource in ids}


def _format_signed(score: int, plus: str = "") -> str:
    return ("−" if score < 0 else plus if score else "") + ("INF" if abs(score) >= INFINITY else str(abs(score)))


def _serialize_score(record: ScoreRecord, chosen: bool, lang: str) -> ScoreData:
    causes = sorted((cause for cause in record.causes if cause.score), key=lambda cause: -abs(cause.score))
    if record.score <= -INFINITY:  # Nothing outweighs a ban.
        causes = sorted((cause for cause in causes if cause.score <= -INFINITY), key=_is_group_colocation)[:1]
    if _follows_group(record):  # The node is usable, but the member has no choice of its own.
        return {"total": "", "negative": False, "chosen": chosen, "terms": [["", _describe_term(causes[0], lang)]]}
    terms = [[_format_signed(cause.score, "+"), _describe_term(cause, lang)] for cause in causes[:MAX_TERMS]]
    if len(causes) > MAX_TERMS:
        terms.append(["", "…"])
    return {"total": _format_signed(record.score), "negative": record.score < 0, "chosen": chosen, "terms": terms}


def _is_group_colocation(cause: ScoreCause) -> bool:
    """Return whether a cause is the implicit constraint between two members of a group."""
    return cause.kind is CauseKind.COLOCATION and cause.id.startswith("#")


def _follows_group(record: ScoreRecord) -> bool:
    """Return whether a node is excluded only because the previous member of the group is not on it."""
    bans = [cause for cause in record.causes if cause.score <= -INFINITY]
    return record.score <= -INFINITY and bool(bans) and all(map(_is_group_colocation, bans))


def _describe_term(cause: ScoreCause, lang: str) -> str:
    if cause.kind is CauseKind.DEPENDENT:
        return translate("diagram.scores.dependent", lang, resource=cause.resource)
    if _is_group_colocation(cause):
        return translate("diagram.scores.group", lang, resource=cause.resource)
    if cause.kind is CauseKind.COLOCATION and cause.score <= -INFINITY and cause.detail is None:
        return translate("diagram.scores.elsewhere", lang, resource=cause.resource, id=cause.id)
    return describe_score_cause(cause, lang)
