"""Explanation of why a resource runs on one node rather than another, or restarts in place."""

from __future__ import annotations

from collections.abc import Sequence

from hasim.core.cib.score import INFINITY, format_score
from hasim.core.resource import Clone, Primitive
from hasim.core.roles import Role
from hasim.core.scheduler.actions.config_changes import DEFINITION_CHANGE, DigestComparison, compare_digests
from hasim.core.scheduler.history.mark_active import is_multiply_active
from hasim.core.scheduler.placement.node_criteria import count_failures
from hasim.core.scheduler.summary import ResourceRow
from hasim.core.scheduler.working_set import FailedOperation, WorkingSet
from hasim.explain import categories
from hasim.explain.cause import Cause, CauseDepth, ResourceDependency, merge_causes
from hasim.explain.causes.blockers import BlockerSearch
from hasim.explain.causes.preference import demote_idle_bans, explain_absence
from hasim.explain.explanation import Explanation, describe_links
from hasim.explain.scheduling.reason_text import describe_reason
from hasim.explain.scheduling.transition_prediction import PredictedResourceRoles
from hasim.explain.scheduling.what_if import WhatIfScheduler
from hasim.i18n import format_list, translate

RESTART_VERBS = ("Restart", "Recover", "Reload", "Re-promote")
"""The verbs of the transition summary for resources that stay on their node."""


def explain_restart(search: BlockerSearch, leaf: Primitive, lang: str) -> str:
    """Describe the root cause of a restart and the resources that propagate it. Return "" if there is no restart."""
    rows = {row.resource: row for row in search.decision.summary.resources}
    row, links = rows.get(leaf.id), list[ResourceDependency]()
    if row is None or row.verb not in RESTART_VERBS:
        return ""
    seen = {leaf.id}
    while True:
        other = search.cluster.resource(row.reason.resource if row.reason else "")
        related = [rows[part.id] for part in other.leaves() if part.id in rows] if other is not None else []
        following = next((candidate for candidate in related if candidate.resource not in seen), None)
        if other is None or following is None:
            break
        top = dependent.top if (dependent := search.cluster.resource(row.resource)) else None
        is_clone_pair = isinstance(other.top, Clone) and other.top is not top and following.origin != row.origin
        key = "after-all" if is_clone_pair and isinstance(top, Clone) and not top.interleave else "after"
        links.append(ResourceDependency(key, row.resource, following.resource))
        seen.add(following.resource)
        row = following
    root = _explain_root(search, row, lang)
    if row.reason and links:
        root = translate("restart.root", lang, resource=row.resource, reason=root)
    clauses = [root, *(link.describe(lang) for link in links)]
    return translate("why.separator", lang).join(filter(None, clauses))


def _explain_root(search: BlockerSearch, row: ResourceRow, lang: str) -> str:
    """Describe what happens to the first resource in a restart chain, or return "" if that is unknown."""
    if row.reason:
        return translate("placement_reason.reason", lang, reason=describe_reason(row.reason, lang))
    leaf = next((leaf for leaf in search.cluster.leaves() if leaf.id == row.resource), None)
    if leaf is None:
        return ""
    failed = [
        failure for failure in search.cluster.failures if failure.resource is leaf and failure.node in leaf.active_on
    ]
    if row.verb == "Recover" and failed:
        return search.failures.blame_operation(failed[0], "failed").describe(lang)
    if is_multiply_active(leaf):
        return next((cause.describe(lang) for cause in search.find_multiple_active(leaf)), "")
    if leaf.dangling_sources or leaf.partial_source is not None or leaf.partial_target is not None:
        return translate("placement_reason.reason", lang, reason=translate("reason.unfinished-migration", lang))
    # In a group, the scheduler discards the reason for the restart of a member whose parameters have changed.
    histories = (item for item in search.cluster.histories if item.resource is leaf and item.node in leaf.active_on)
    starts = ((item.node, entry) for item in histories for entry in item.operations if entry.operation == "start")
    if row.verb == "Restart" and any(compare_digests(leaf, *start) is not DigestComparison.NONE for start in starts):
        return translate("restart.changed", lang, resource=row.resource, reason=DEFINITION_CHANGE)
    fields = {"resource": row.resource, "before": row.origin, "node": row.destination}
    if row.verb == "Start":
        return translate("restart.start", lang, **fields)
    return translate("restart.move", lang, **fields) if row.verb in ("Move", "Migrate") else ""


MAX_OTHER_NODES = 32
"""The maximum number of other nodes to examine, which only clusters with many remote nodes exceed."""
MAX_HEADLINE_CAUSES = 2


def explain_placement(
    scheduler: WhatIfScheduler, search: BlockerSearch, leaf: Primitive, state: PredictedResourceRoles, lang: str
) -> Explanation:
    """Explain where a resource runs or is going. The causes are what keeps it off the other nodes."""
    multiple_active = _explain_multiple_active(search, leaf, lang)
    if multiple_active is not None:
        return multiple_active
    instances = [instance for instance in search.cluster.leaves() if instance.configured_id == leaf.configured_id]
    new_nodes = [node for node in state.planned if node not in state.current]
    if state.current:  # for a clone, describe the instance that changes
        leaf = next(
            (
                instance
                for instance in instances
                if instance.assigned is not None and instance.assigned.name in new_nodes
            ),
            leaf,
        )
    old_nodes = [node for node in state.current if node not in state.planned]
    causes, parts = _explain_other_nodes(scheduler, search, leaf, state, lang)
    failed = _find_failures(search, leaf, state)
    recovers = bool(failed) and "stop" in state.tasks
    is_banned = bool(recovers and old_nodes and causes)  # a ban on the old node is more informative than the failure
    if not is_banned or (leaf.failed and not any(cause.key in categories.FAILURE_BAN for cause in causes)):
        parts = [*failed, *parts]
        causes = [*failed, *causes]
    restart = next(filter(None, (explain_restart(search, instance, lang) for instance in instances)), "")
    if restart or recovers:
        parts = [restart] if restart and not failed else parts[:1]
    if old_nodes:
        situation = "moves"
    elif restart or recovers:
        situation = "restarts"
    elif new_nodes:
        situation = "starts"
    else:
        situation = "running"
    if old_nodes and not new_nodes:
        situation = "instance.leaves"
    staying = [node for node in state.planned if node in state.current]
    affected = {"starts": new_nodes, "moves": new_nodes, "restarts": staying, "instance.leaves": old_nodes}
    nodes = affected.get(situation, [*state.planned])
    for instance in instances if situation == "running" else ():
        if instance.next_role is Role.PROMOTED and instance.role is not Role.PROMOTED and instance.assigned is not None:
            situation, nodes = "promotes", [instance.assigned.name]
    if situation == "running" and (change := _explain_other_change(search, instances, failed, lang)):
        situation, nodes, parts = change
    unclean = {node.name for node in search.cluster.nodes if node.unclean}
    if situation == "instance.leaves" and unclean.issuperset(nodes):  # Only fencing ends it there, and that may fail.
        situation = "instance.leaves.unclean"
    parts = [part for part in parts if part] or [
        translate("placement_reason.clone" if len(state.planned) > 1 else "placement_reason.single_node", lang)
    ]
    clauses = (part.describe(lang) if isinstance(part, Cause) else part for part in parts)
    fields = {
        "nodes": format_list(nodes, lang),
        "before": format_list(old_nodes, lang),
        "reason": translate("why.separator", lang).join(clauses),
    }
    cited = tuple(part for part in parts if isinstance(part, Cause))
    return Explanation(leaf.name, situation, fields, tuple(causes), lang=lang, targets=tuple(nodes), cited=cited)


def _explain_other_nodes(
    scheduler: WhatIfScheduler, search: BlockerSearch, leaf: Primitive, state: PredictedResourceRoles, lang: str
) -> tuple[list[Cause], Sequence[Cause | str]]:
    """Return a reason for every node on which the resource does not run or is not promoted, and the main clauses."""
    nodes = [node for node in search.cluster.nodes if node.connection is not leaf]
    others = [node for node in nodes if node.name not in state.planned][:MAX_OTHER_NODES]
    causes = merge_causes(cause for node in others for cause in explain_absence(search, leaf, node, lang))
    # The nodes that the resource is leaving come first, followed by those that a preference favors in vain.
    contested = {name for cause in causes if cause.key in ("tied", "outweighed") for name in cause.nodes}
    causes.sort(
        key=lambda cause: (
            state.current.keys().isdisjoint(cause.nodes),
            contested.isdisjoint(cause.nodes),
            cause.depth is CauseDepth.DETAIL,
        )
    )
    causes = demote_idle_bans(scheduler, search, leaf, causes, lang)
    promoted = [node for node in nodes if state.planned.get(node.name) is Role.PROMOTED]
    parts = []
    if promoted and (instance := search.find_instance(leaf, promoted[0])):
        rivals = [node for node in nodes if node.name in state.planned and node not in promoted]
        causes += merge_causes(
            cause for node in rivals for cause in explain_absence(search, instance, node, lang, promoted=True)
        )
        if instance.role is Role.PROMOTED:
            names = format_list([node.name for node in promoted], lang)
            parts.append(translate("placement_reason.promoted", lang, nodes=names))
    main = causes[:MAX_HEADLINE_CAUSES]
    return causes, [*parts, *main, *describe_links(main, lang)]


_SITUATION_BY_VERB = {
    "Demote": ("demotes", "placement_reason.rebalanced"),
    "Start": ("starts", "placement_reason.rebalanced"),
    "Stop": ("instance.leaves", "placement_reason.rebalanced"),
    "Move": ("moves.instance", "placement_reason.rebalanced"),
    "Migrate": ("moves.instance", "placement_reason.rebalanced"),
    "Reload": ("reloads", "placement_reason.reloadable"),
}
"""Maps a transition summary verb to a situation and the message to use if the scheduler gives no reason."""


def _explain_other_change(
    search: BlockerSearch, instances: list[Primitive], failed: list[Cause], lang: str
) -> tuple[str, list[str], Sequence[Cause | str]] | None:
    """Explain a demotion, a change to a single instance, or an unhandled failure as (situation, nodes, reasons)."""
    rows = {row.resource: row for row in search.decision.summary.resources}
    for instance in instances:
        row = rows.get(instance.id)
        if row is None:
            continue
        if failed:
            reasons = failed
        elif row.verb == "Demote":
            causes = merge_causes(search.reset().find_blockers(instance, promoted=True))
            reasons = causes[:2]
        else:
            reasons = []
        situation, key = _SITUATION_BY_VERB.get(row.verb, ("restarts", "placement_reason.unexplained"))
        fallback = _explain_root(search, row, lang) if row.reason else translate(key, lang)
        return situation, [row.origin or row.destination], reasons or [fallback]
    nodes = [node.name for instance in instances if instance.failed for node in instance.active_on]
    if nodes:
        return "failed", nodes, failed or [translate("placement_reason.failed", lang)]
    return None


def _explain_multiple_active(search: BlockerSearch, leaf: Primitive, lang: str) -> Explanation | None:
    """Explain the recovery of a multiple-active resource. Return None in other cases, such as a partial migration."""
    migrating = leaf.partial_source is not None or leaf.partial_target is not None
    if leaf.assigned is None or migrating or not is_multiply_active(leaf):
        return None
    actions = (action for action in search.decision.actions if action.resource is leaf and action.required)
    stopped = [action.node.name for action in actions if action.task == "stop" and action.node is not None]
    causes = tuple(search.find_multiple_active(leaf))
    fields = {
        "nodes": leaf.assigned.name,
        "before": format_list(stopped, lang),
        "reason": translate("why.separator", lang).join(cause.describe(lang) for cause in causes),
    }
    situation, targets = "restarts.stop-unexpected", tuple(stopped)
    if leaf.assigned.name in stopped or leaf.assigned not in leaf.active_on:
        situation, targets = "restarts.multiple-active", (leaf.assigned.name,)
    return Explanation(leaf.name, situation, fields, causes, lang=lang, targets=targets, cited=causes)


def _was_restarted(cluster: WorkingSet, failure: FailedOperation) -> bool:
    """Return whether the cluster started a resource again where it failed, without running it elsewhere in between."""
    leaf, failed = failure.resource, failure.operation
    entries = [
        (history.node is failure.node, entry)
        for history in cluster.histories
        if history.resource is leaf
        for entry in history.operations
    ]
    has_started = any(
        is_here and entry.operation in ("start", "promote") and entry.call_id > failed.call_id
        for is_here, entry in entries
    )
    has_left = any(
        not is_here and entry.operation == "stop" and entry.last_rc_change > failed.last_rc_change
        for is_here, entry in entries
    )
    return has_started and not has_left


def _find_failures(search: BlockerSearch, leaf: Primitive, state: PredictedResourceRoles) -> list[Cause]:
    """Return the failures on the resource's current nodes that await recovery, plus earlier monitor failures."""
    causes = []
    for failure in search.cluster.failures:
        is_local_monitor = failure.node.name in state.current and failure.operation.interval_ms > 0
        is_current = failure.node.name in state.current or failure.operation.operation.startswith("migrate")
        if failure.resource.name == leaf.name and (is_local_monitor or (is_current and failure.resource.failed)):
            count = count_failures(leaf, failure.node)
            key = "recovers-repeatedly" if count > 1 else "recovers"
            if "stop" not in state.tasks and not failure.resource.failed:
                key = "restarted" if _was_restarted(search.cluster, failure) else "recovered"
                key = "ignored" if failure.resource.failure_ignored else key
            fields = {"count": format_score(count), "threshold": format_score(leaf.migration_threshold or INFINITY)}
            causes.append(search.failures.blame_operation(failure, key, **fields))
    return merge_causes(causes)
