"""Explanation of why a resource runs on one node rather than another, or restarts in place."""

from collections.abc import Sequence
from typing import Final, NamedTuple

from hasim.core.cib.score import INFINITY, format_score
from hasim.core.cib.status import HistoryEntry
from hasim.core.node import Node
from hasim.core.resource import Clone, Group, Primitive, Resource
from hasim.core.roles import Role
from hasim.core.scheduler.actions.config_changes import DEFINITION_CHANGE, DigestComparison, compare_digests
from hasim.core.scheduler.history.mark_active import is_multiply_active
from hasim.core.scheduler.placement.node_criteria import count_failures
from hasim.core.scheduler.summary import ResourceRow
from hasim.core.scheduler.working_set import FailedOperation, WorkingSet
from hasim.explain import categories
from hasim.explain.cause import (
    Cause,
    CauseDepth,
    ResourceDependency,
    join_clauses,
    list_cause_nodes,
    merge_causes,
    select_causes,
)
from hasim.explain.causes.blockers import BlockerSearch
from hasim.explain.causes.preference import deprioritize_redundant_bans, explain_absence
from hasim.explain.causes.promotion import verify_promotion
from hasim.explain.explanation import Explanation
from hasim.explain.remedies.candidates import find_ordering_id
from hasim.explain.scheduling.reason_text import describe_reason
from hasim.explain.scheduling.transition_prediction import PredictedResourceRoles, select_instances
from hasim.explain.scheduling.what_if import WhatIfScheduler
from hasim.explain.situations import Situation
from hasim.i18n import format_list, translate

RESTART_VERBS = ("Restart", "Recover", "Reload", "Re-promote")
"""The verbs of the transition summary for resources that stay on their node."""


class _Change(NamedTuple):
    """What happens to a resource, on which nodes, and the clauses that say why."""

    situation: Situation
    nodes: list[str]
    reasons: Sequence[Cause | str]


def explain_restart(search: BlockerSearch, leaf: Primitive, lang: str) -> str:
    """Describe the root cause of a restart and the resources that propagate it. Return "" if there is no restart."""
    rows = {row.resource: row for row in search.decision.summary.resources}
    row = rows.get(leaf.id)
    if row is None or row.verb not in RESTART_VERBS:
        return ""
    root_row, links = _trace_restart(search.cluster, rows, row)
    root = _explain_root(search, root_row, lang)
    if root_row.reason and links:
        root = translate("restart.root", lang, resource=root_row.resource, reason=root)
    clauses = [root, *(link.describe(lang) for link in links)]
    return join_clauses(filter(None, clauses), lang)


def _trace_restart(
    cluster: WorkingSet, rows: dict[str, ResourceRow], row: ResourceRow
) -> tuple[ResourceRow, list[ResourceDependency]]:
    """Trace a restart back to the resource that set it off. Return that resource's row and the links to it.

    `rows` holds the lines of the transition summary by resource. For example, "Restart httpd due to required vip start"
    leads to the row of vip.
    """
    links: list[ResourceDependency] = []
    seen = {row.resource}
    while row.reason:
        other = cluster.resource(row.reason.resource)
        if other is None:
            break
        unseen = [rows[part.id] for part in other.leaves() if part.id in rows and part.id not in seen]
        if not unseen:
            break
        cause_row = unseen[0]
        is_on_other_node = cause_row.origin != row.origin
        dependent = cluster.resource(row.resource)
        ordering_id = find_ordering_id(other, dependent) if dependent else ""
        if is_on_other_node and _waits_for_all_instances(dependent, other):
            key = "after-all"
        elif _is_same_group(dependent, other):
            key = "after-member"
        else:
            key = "after-constraint" if ordering_id else "after"
        links.append(ResourceDependency(key, row.resource, cause_row.resource, ordering_id))
        seen.add(cause_row.resource)
        row = cause_row
    return row, links


def _is_same_group(dependent: Resource | None, other: Resource) -> bool:
    return dependent is not None and isinstance(other.parent, Group) and dependent.parent is other.parent


def _waits_for_all_instances(dependent: Resource | None, other: Resource) -> bool:
    """Return whether two resources are in different clones, and that of the dependent one is not interleaved."""
    if dependent is None or not isinstance(dependent.top, Clone):
        return False
    return isinstance(other.top, Clone) and other.top is not dependent.top and not dependent.top.interleave


def _explain_root(search: BlockerSearch, row: ResourceRow, lang: str) -> str:
    """Describe what happens to the first resource in a restart chain, or return "" if that is unknown.

    The scheduler's own reason comes first. Without one, look for a failure, a multiple-active state, an unfinished
    migration and changed parameters, in this order, and finally just name the start or move.
    """
    if row.reason:
        return translate("placement_reason.reason", lang, reason=describe_reason(row.reason, lang))
    leaf = next((leaf for leaf in search.cluster.leaves() if leaf.id == row.resource), None)
    if leaf is None:
        return ""
    if row.verb == "Recover":
        for failure in search.cluster.failures:
            if failure.resource is leaf and failure.node in leaf.active_on:
                return search.failures.blame_operation(failure, "failed").describe(lang)
    if is_multiply_active(leaf):
        return next((cause.describe(lang) for cause in search.find_multiple_active(leaf)), "")
    if leaf.dangling_sources or leaf.partial_source is not None or leaf.partial_target is not None:
        return translate("placement_reason.reason", lang, reason=translate("reason.unfinished-migration", lang))
    # In a group, the scheduler discards the reason for the restart of a member whose parameters have changed.
    if row.verb == "Restart" and _has_changed_parameters(search.cluster, leaf):
        return translate("restart.changed", lang, resource=row.resource, reason=DEFINITION_CHANGE)
    fields = {"resource": row.resource, "before": row.origin, "node": row.destination}
    if row.verb == "Start":
        return translate("restart.start", lang, **fields)
    if row.verb in ("Move", "Migrate"):
        return translate("restart.move", lang, **fields)
    return ""


def _has_changed_parameters(cluster: WorkingSet, leaf: Primitive) -> bool:
    """Return whether a primitive was started with other parameters than it has now."""
    for history in cluster.histories:
        if history.resource is not leaf or history.node not in leaf.active_on:
            continue
        for entry in history.operations:
            if entry.operation == "start" and compare_digests(leaf, history.node, entry) is not DigestComparison.NONE:
                return True
    return False


MAX_OTHER_NODES = 32
"""The maximum number of other nodes to examine, which only clusters with many remote nodes exceed."""


def explain_placement(
    scheduler: WhatIfScheduler, search: BlockerSearch, leaf: Primitive, state: PredictedResourceRoles, lang: str
) -> Explanation:
    """Explain where a resource runs or is going. The causes are what keeps it off the other nodes.

    Two lists are built: `causes` holds all that was found, and `reasons` the clauses of the first line.
    """
    multiple_active = _explain_multiple_active(search, leaf, lang)
    if multiple_active is not None:
        return multiple_active
    instances = select_instances(search.cluster, leaf.configured_id)
    subject = _find_changing_instance(instances, state) or leaf

    # Failures come before the reasons against the other nodes, unless those already explain the move.
    causes, reasons = _explain_other_nodes(scheduler, search, subject, state, lang)
    failures = _find_failures(search, subject, state)
    recovers = bool(failures) and "stop" in state.tasks
    leaves_after_failure = recovers and bool(state.old_nodes)
    is_move_explained = leaves_after_failure and _can_omit_failures(subject, causes)
    if failures and not is_move_explained:
        causes = [*failures, *causes]
        reasons = failures[:1]

    # A restart gets a single reason: a current failure, or else the root of the restart chain.
    # The restart of the remaining instances does not explain why another one leaves its node.
    restart_reason = "" if leaf.in_clone and state.old_nodes else explain_first_restart(search, instances, lang)
    restarts = bool(restart_reason) or recovers
    has_current_failure = failures and subject.failed
    if restart_reason and not has_current_failure:
        reasons = [restart_reason]
    elif restarts:
        reasons = reasons[:1]

    situation, nodes = _classify_placement(instances, state, restarts=restarts)
    change = _Change(situation, nodes, reasons)
    if situation == "running":  # The nodes stay the same, but an instance may still change.
        change = _explain_other_change(search, instances, failures, lang) or change
    return _describe_change(search.cluster, subject, state, change, causes, lang)


def _find_changing_instance(instances: list[Primitive], state: PredictedResourceRoles) -> Primitive | None:
    """Return the instance of a running resource that goes to a new node, if any."""
    if not state.current:
        return None
    new_nodes = state.new_nodes
    for instance in instances:
        if instance.assigned is not None and instance.assigned.name in new_nodes:
            return instance
    return None


def _can_omit_failures(leaf: Primitive, causes: list[Cause]) -> bool:
    """Return whether the causes explain a move after a failure. A ban on the old node says more than the failure."""
    if leaf.failed:
        return any(cause.key in categories.FAILURE_BAN for cause in causes)
    return bool(causes)


def explain_first_restart(search: BlockerSearch, instances: list[Primitive], lang: str) -> str:
    """Describe the restart of the first instance that has one, or return ""."""
    for instance in instances:
        restart = explain_restart(search, instance, lang)
        if restart:
            return restart
    return ""


def _classify_placement(
    instances: list[Primitive], state: PredictedResourceRoles, *, restarts: bool
) -> tuple[Situation, list[str]]:
    """Return the situation of a resource that is going to run, and the nodes that the situation is about.

    A change of nodes takes precedence over a restart, and a restart over a start or a promotion.
    """
    if state.old_nodes and state.new_nodes:
        return "moves", state.new_nodes
    if state.old_nodes:
        return "instance.leaves", state.old_nodes
    if restarts:
        return "restarts", [node for node in state.planned if node in state.current]
    if state.new_nodes:
        return "starts", state.new_nodes
    for instance in reversed(instances):
        is_being_promoted = instance.next_role is Role.PROMOTED and instance.role is not Role.PROMOTED
        if is_being_promoted and instance.assigned is not None:
            return "promotes", [instance.assigned.name]
    return "running", list(state.planned)


def _describe_change(
    cluster: WorkingSet, leaf: Primitive, state: PredictedResourceRoles, change: _Change, causes: list[Cause], lang: str
) -> Explanation:
    """Return a change as an explanation, with a general reason if it has none of its own."""
    situation = change.situation
    unclean = {node.name for node in cluster.nodes if node.unclean}
    if situation == "instance.leaves" and unclean.issuperset(change.nodes):
        situation = "instance.leaves.unclean"  # Only fencing ends it there, and that may fail.
    reasons = [reason for reason in change.reasons if reason]
    if not reasons and situation == "promotes":
        reasons = [translate("placement_reason.unexplained", lang)]
    elif not reasons:
        key = "placement_reason.clone" if len(state.planned) > 1 else "placement_reason.single_node"
        reasons = [translate(key, lang)]
    clauses = (reason.describe(lang) if isinstance(reason, Cause) else reason for reason in reasons)
    fields = {
        "nodes": format_list(change.nodes, lang),
        "before": format_list(state.old_nodes, lang),
        "reason": join_clauses(clauses, lang),
    }
    return Explanation(leaf.name, situation, fields, tuple(causes), lang=lang, targets=tuple(change.nodes))


def _explain_other_nodes(
    scheduler: WhatIfScheduler, search: BlockerSearch, leaf: Primitive, state: PredictedResourceRoles, lang: str
) -> tuple[list[Cause], Sequence[Cause | str]]:
    """Return why the resource does not run, or is not promoted, on each of the other nodes.

    The first list holds all causes. The second holds the few causes and texts that make up the opening sentence.
    """
    # A remote connection cannot run on the node that it connects.
    nodes = [node for node in search.cluster.nodes if node.connection is not leaf]
    others = [node for node in nodes if node.name not in state.planned][:MAX_OTHER_NODES]
    absences = _explain_absences(scheduler, search, leaf, others, lang)
    causes = deprioritize_redundant_bans(scheduler, search, leaf, _sort_by_relevance(absences, state), lang)
    clauses = []
    # For a promotable clone, add why the other instances are not promoted.
    promoted = [node for node in nodes if state.planned.get(node.name) is Role.PROMOTED]
    instance = search.find_instance(leaf, promoted[0]) if promoted else None
    if instance:
        rivals = [node for node in nodes if node.name in state.planned and node not in promoted]
        rivals.sort(key=lambda node: state.current.get(node.name) is not Role.PROMOTED)  # The old primary comes first.
        causes += _explain_absences(scheduler, search, instance, rivals, lang, promoted=True)
        if instance.role is Role.PROMOTED:
            names = format_list([node.name for node in promoted], lang)
            clauses.append(translate("placement_reason.promoted", lang, nodes=names))
    main = _select_main_causes(causes, state)
    dependencies = [cause.dependency.describe(lang) for cause in main if cause.dependency]
    return causes, [*clauses, *main, *dependencies[:1]]


def _select_main_causes(causes: Sequence[Cause], state: PredictedResourceRoles) -> Sequence[Cause]:
    """Return the deciding causes. An unavailable node does not explain why a resource avoids an available one."""
    main = select_deciding(causes)
    if not main or main[0].key not in categories.UNAVAILABLE_NODE or state.old_nodes:
        return main
    on_available_nodes = [cause for cause in causes if cause.key not in categories.UNAVAILABLE_NODE]
    return [*main, *select_deciding(on_available_nodes)]


def select_deciding(causes: Sequence[Cause]) -> Sequence[Cause]:
    """Return the first cause of a placement and the preference that ties with it, or that stickiness has beaten."""
    keys = [cause.key for cause in causes[:2]]
    has_rival = keys in (["sticky", "tied"], ["sticky", "outweighed"], ["preferred", "tied"])
    return causes[:2] if has_rival else causes[:1]


def _explain_absences(
    scheduler: WhatIfScheduler,
    search: BlockerSearch,
    leaf: Primitive,
    nodes: list[Node],
    lang: str,
    *,
    promoted: bool = False,
) -> list[Cause]:
    """Return the merged reasons why a primitive does not run, or is not promoted, on the nodes."""
    causes = []
    for node in nodes:
        found = explain_absence(search, leaf, node, lang, promoted=promoted)
        follows_promotion = any(link.key == "with-promoted" for cause in found for link in cause.links)
        causes += verify_promotion(scheduler, search, found, node) if promoted or follows_promotion else found
    return merge_causes(causes)


def _sort_by_relevance(causes: list[Cause], state: PredictedResourceRoles) -> list[Cause]:
    """Sort causes: first those on the resource's current nodes, then those on nodes with an outweighed preference."""
    contested = list_cause_nodes(select_causes(causes, "tied", "outweighed"))

    def rank(cause: Cause) -> tuple[bool, bool, bool]:
        is_current = any(name in state.current for name in cause.nodes)
        is_contested = any(name in contested for name in cause.nodes)
        return not is_current, not is_contested, cause.depth is CauseDepth.DETAIL

    return sorted(causes, key=rank)


_SITUATION_BY_VERB: Final[dict[str, tuple[Situation, str]]] = {
    "Demote": ("demotes", "placement_reason.rebalanced"),
    "Start": ("starts", "placement_reason.rebalanced"),
    "Stop": ("instance.leaves", "placement_reason.rebalanced"),
    "Move": ("moves.instance", "placement_reason.rebalanced"),
    "Migrate": ("moves.instance", "placement_reason.rebalanced"),
    "Reload": ("reloads", "placement_reason.reloadable"),
}
"""Maps a transition summary verb to a situation and the message to use if the scheduler gives no reason."""


def _explain_other_change(
    search: BlockerSearch, instances: list[Primitive], failures: list[Cause], lang: str
) -> _Change | None:
    """Return a reload, a demotion, a change to a single instance, or an unhandled failure, if there is one.

    The first instance with a planned action decides. Its reason is the failures, or else what blocks the promotion of a
    demoted instance, or else the scheduler's reason.
    """
    rows = {row.resource: row for row in search.decision.summary.resources}
    for instance in instances:
        row = rows.get(instance.id)
        if row is None:
            continue
        situation, key = _SITUATION_BY_VERB.get(row.verb, ("restarts", "placement_reason.unexplained"))
        nodes = [row.origin or row.destination]
        if failures:
            return _Change(situation, nodes, failures)
        if row.verb == "Demote":
            blockers = merge_causes(search.reset().find_blockers(instance, promoted=True))
            if blockers:
                return _Change(situation, nodes, blockers[:1])
        reason = _explain_root(search, row, lang) if row.reason else translate(key, lang)
        return _Change(situation, nodes, [reason])
    # No action is planned, so any failed instance stays as it is.
    failed_on = [node.name for instance in instances if instance.failed for node in instance.active_on]
    if failed_on:
        return _Change("failed", failed_on, failures or [translate("placement_reason.failed", lang)])
    return None


def _explain_multiple_active(search: BlockerSearch, leaf: Primitive, lang: str) -> Explanation | None:
    """Explain the recovery of a multiple-active resource. Return None in other cases, such as a partial migration.

    A multiple-active resource was found running on several nodes. The cluster either stops only the extra copies, or
    stops all of them and starts one again.
    """
    migrating = leaf.partial_source is not None or leaf.partial_target is not None
    if leaf.assigned is None or migrating or not is_multiply_active(leaf):
        return None
    actions = (action for action in search.decision.actions if action.resource is leaf and action.required)
    stopped = [action.node.name for action in actions if action.task == "stop" and action.node is not None]
    causes = tuple(search.find_multiple_active(leaf))
    fields = {
        "nodes": leaf.assigned.name,
        "before": format_list(stopped, lang),
        "reason": join_clauses((cause.describe(lang) for cause in causes), lang),
    }
    keeps_running = leaf.assigned in leaf.active_on and leaf.assigned.name not in stopped
    situation: Situation
    if keeps_running:
        situation = "restarts.stop-unexpected"
        targets = tuple(stopped)
    else:
        situation = "restarts.multiple-active"
        targets = (leaf.assigned.name,)
    return Explanation(leaf.name, situation, fields, causes, lang=lang, targets=targets)


def _was_restarted(cluster: WorkingSet, failure: FailedOperation) -> bool:
    """Return whether the cluster started a resource again where it failed, without running it elsewhere in between."""
    failed = failure.operation
    here: list[HistoryEntry] = []
    elsewhere: list[HistoryEntry] = []
    for history in cluster.histories:
        if history.resource is not failure.resource:
            continue
        if history.node is failure.node:
            here += history.operations
        else:
            elsewhere += history.operations
    # Call ids are comparable only within one node.
    has_started = any(entry.operation in ("start", "promote") and entry.call_id > failed.call_id for entry in here)
    has_left = any(entry.operation == "stop" and entry.last_rc_change > failed.last_rc_change for entry in elsewhere)
    return has_started and not has_left


def _find_failures(search: BlockerSearch, leaf: Primitive, state: PredictedResourceRoles) -> list[Cause]:
    """Return the failures on the resource's current nodes that await recovery, plus earlier monitor failures."""
    causes = []
    for failure in search.cluster.failures:
        if failure.resource.name != leaf.name:
            continue
        is_local = failure.node.name in state.current
        is_local_monitor = is_local and failure.operation.interval_ms > 0
        is_migration = failure.operation.operation.startswith("migrate")
        awaits_recovery = failure.resource.failed and (is_local or is_migration)
        if is_local_monitor or awaits_recovery:
            count = count_failures(leaf, failure.node)
            key = _classify_recovery(search.cluster, failure, state, count)
            # A migration-threshold of 0 means that there is no limit.
            fields = {"count": format_score(count), "threshold": format_score(leaf.migration_threshold or INFINITY)}
            causes.append(search.failures.blame_operation(failure, key, **fields))
    return merge_causes(causes)


def _classify_recovery(cluster: WorkingSet, failure: FailedOperation, state: PredictedResourceRoles, count: int) -> str:
    """Return the message key for the cluster's response to a failure, given the fail count."""
    if "stop" in state.tasks or failure.resource.failed:
        return "recovers-repeatedly" if count > 1 else "recovers"
    if failure.resource.failure_ignored:
        return "ignored"
    return "restarted" if _was_restarted(cluster, failure) else "recovered"
