"""The scores of one resource, as the localized JSON that the diagram draws."""

from collections import deque
from collections.abc import Iterable, Mapping
from typing import Final

from hasim.core.breakdown import describe_score_cause
from hasim.core.cib import INFINITY
from hasim.core.resource import Group, Resource
from hasim.core.roles import Role
from hasim.core.scheduler import Decision, schedule
from hasim.core.scores import CauseKind, ScoreCause, ScoreRecord
from hasim.i18n import translate
from hasim.simulator.linux.time_formats import get_timezone
from hasim.simulator.stack import World
from hasim.util.caching import make_recent_results
from hasim.views.constraints import list_configured_ids
from hasim.views.diagram.data import ScoreData, ScoreOverlayData
from hasim.views.session_protocol import SchedulerInput, find_scheduler_input

MAX_TERMS: Final = 3
_RECENT: Final[deque[tuple[SchedulerInput, Decision]]] = make_recent_results(1)


def build_score_overlay(world: World, name: str, lang: str) -> ScoreOverlayData | None:
    """Run the scheduler and describe a resource's placement, or return None if the cluster has no such resource.

    A group is represented by its first member, and a promotable clone by its promotion scores. The other
    members show the scores of their group, unless they cannot follow it.
    """
    current = find_scheduler_input(world)
    if current is None:
        return None
    decision = _schedule_with_causes(current)
    leaves = _list_leaves(decision, name)
    if not leaves:
        return None
    first = leaves[0]
    parent = first.parent
    # A group member that is on the same node as the first member shows the scores of the group.
    if isinstance(parent, Group) and name == first.configured_id:
        follows_group = first.assigned is parent.children[0].assigned
        if follows_group:
            return build_score_overlay(world, parent.configured_id, lang)

    top = first.top
    members = list_configured_ids(leaves)
    instances = [leaf for leaf in leaves if leaf.configured_id == members[0]]  # Those of the first member.
    if top.promotable:
        title = translate("diagram.scores.promotion", lang, resource=name)
        records = _find_promotion_scores(decision, top)
        winners = [instance for instance in instances if instance.next_role is Role.PROMOTED]
    else:
        title = translate("diagram.scores", lang, resource=name)
        records = _find_scores(decision, instances)
        winners = instances
    chosen = {winner.assigned.name for winner in winners if winner.assigned}
    return {"title": title, "members": members, "nodes": _serialize_scores(decision, records, chosen, lang)}


def _list_leaves(decision: Decision, name: str) -> list[Resource]:
    """Return the primitives of a resource, including all of their clone instances."""
    leaves: list[Resource] = []
    for top in decision.cluster.resources:
        for resource in top.walk():
            if resource.configured_id == name:
                leaves += resource.leaves()
    return leaves


def _serialize_scores(
    decision: Decision, records: Mapping[str, ScoreRecord], chosen: set[str], lang: str
) -> dict[str, ScoreData]:
    """Serialize the scores on the online nodes, with a remark on each chosen node that won a tie."""
    online = {node.name for node in decision.cluster.nodes if node.online}
    shown = {node: record for node, record in records.items() if node in online}
    losing_scores = {record.score for node, record in shown.items() if node not in chosen}
    scores = {}
    for node, record in shown.items():
        scores[node] = _serialize_score(record, node in chosen, lang)
        if node in chosen and record.score in losing_scores:
            scores[node]["terms"].append(["", translate("diagram.scores.tie", lang)])
    return scores


def _schedule_with_causes(current: SchedulerInput) -> Decision:
    """Run the scheduler, or reuse the last decision if it is still valid (which is true for most clock ticks)."""
    for previous, decision in _RECENT:
        # `recheck_by` is when time alone can change the decision, as with a date rule or a failure timeout.
        has_expired = decision.recheck_by and current.now >= decision.recheck_by
        if previous.cib is current.cib and previous.now <= current.now and not has_expired:
            return decision
    decision = schedule(current.cib, current.now, explain=True, zone=get_timezone(current.timezone))
    _RECENT.append((current, decision))
    return decision


def _find_scores(decision: Decision, instances: Iterable[Resource]) -> dict[str, ScoreRecord]:
    """Return the highest final score on each node across all the instances."""
    ids = {instance.id for instance in instances}
    # Only allocation scores name a scheduler function. A later record overwrites an earlier one.
    final = {(item.resource, item.node): item for item in decision.scores if item.function and item.resource in ids}
    ascending = sorted(final.values(), key=lambda record: record.score)
    return {record.node: record for record in ascending}  # A higher score overwrites a lower one.


def _find_promotion_scores(decision: Decision, clone: Resource) -> dict[str, ScoreRecord]:
    """Return the promotion score on each node. These are the records that name no scheduler function."""
    ids = {instance.id for instance in clone.children}
    return {item.node: item for item in decision.scores if not item.function and item.node and item.resource in ids}


def _format_signed(score: int, plus: str = "") -> str:
    """Format a score. `plus` is the sign of a positive one."""
    magnitude = "INF" if abs(score) >= INFINITY else str(abs(score))
    if score < 0:
        return "−" + magnitude
    if score > 0:
        return plus + magnitude
    return magnitude


def _serialize_score(record: ScoreRecord, chosen: bool, lang: str) -> ScoreData:
    """Serialize a score with its largest terms. Each term is a pair of a formatted value and its cause."""
    causes = [cause for cause in record.causes if cause.score]
    causes.sort(key=lambda cause: -abs(cause.score))
    if record.score <= -INFINITY:  # Nothing outweighs a ban, so show only one, preferably not that of the group.
        bans = [cause for cause in causes if cause.score <= -INFINITY]
        causes = sorted(bans, key=_is_group_colocation)[:1]
    elif causes and causes[0].score >= INFINITY:  # Further terms do not change the total.
        causes = causes[:1]
    terms = [[_format_signed(cause.score, plus="+"), _describe_term(cause, lang)] for cause in causes[:MAX_TERMS]]
    if len(causes) > MAX_TERMS:
        terms.append(["", "…"])
    return {"total": _format_signed(record.score), "negative": record.score < 0, "chosen": chosen, "terms": terms}


def _is_group_colocation(cause: ScoreCause) -> bool:
    """Return whether a cause is the implicit constraint between two members of a group."""
    return cause.kind is CauseKind.COLOCATION and cause.id.startswith("#")


def _describe_term(cause: ScoreCause, lang: str) -> str:
    """Return the words for the cause of one term of a score. The id of a group's own constraint starts with "#"."""
    if cause.kind is CauseKind.DEPENDENT:  # The score comes from a resource that is colocated with this one.
        key = "diagram.scores.member" if cause.id.startswith("#") else "diagram.scores.dependent"
        return translate(key, lang, resource=cause.resource)
    if _is_group_colocation(cause):
        return translate("diagram.scores.group", lang, resource=cause.resource)
    # The resource must run with one that is elsewhere. An anti-colocation would have the detail "apart".
    if cause.kind is CauseKind.COLOCATION and cause.score <= -INFINITY and cause.detail is None:
        return translate("diagram.scores.elsewhere", lang, resource=cause.resource, id=cause.id)
    return describe_score_cause(cause, lang)
