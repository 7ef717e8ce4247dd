"""Handle configuration changes by canceling, cleaning up, reloading, or restarting.

Corresponds to `pcmk__handle_rsc_config_changes` and `pcmk__rsc_agent_changed` in Pacemaker.
"""

from __future__ import annotations

from enum import Enum, auto
from typing import TYPE_CHECKING

from hasim.core.cib.value_parsing import parse_boolean
from hasim.core.properties import get_flag
from hasim.core.resource import Clone, Primitive
from hasim.core.scheduler.actions.action import make_key
from hasim.core.scheduler.actions.flags import FIRST_IMPLIES_THEN, ORDERED, RESCHEDULE, THEN_CANCELS_FIRST
from hasim.core.scheduler.actions.plan import set_reason
from hasim.core.scheduler.actions.recurring import cancel_action
from hasim.core.scheduler.actions.requested import clear_failcount
from hasim.core.scheduler.actions.unfencing import trigger_unfencing
from hasim.core.scheduler.configured_operations import find_operation
from hasim.core.scheduler.definitions import cache_by_definition
from hasim.core.scheduler.failure_expiry import apply_failure_timeout
from hasim.core.scheduler.history.digest import compute_parameter_digest
from hasim.core.scheduler.history.parameter_changes import (
    has_restart_digest_changed,
    is_addressed_by_host,
    merge_operation_parameters,
)
from hasim.core.scheduler.reason import ActionReason, ReasonKind

if TYPE_CHECKING:
    from hasim.core.cib.element import Element
    from hasim.core.cib.status import HistoryEntry
    from hasim.core.node import Node
    from hasim.core.scheduler.actions.plan import ActionPlan
    from hasim.core.scheduler.working_set import ResourceHistory, WorkingSet

_DIGEST_CHECKED_TASKS = frozenset({"monitor", "start", "promote", "migrate_from"})
_START_EQUIVALENT_TASKS = frozenset({"migrate_from", "promote"})
DEFINITION_CHANGE = ActionReason(ReasonKind.DEFINITION)


class DigestComparison(Enum):
    """The result of comparing a recorded operation's parameters with the current configuration."""

    NONE = auto()
    RESTART = auto()
    """A parameter changed that requires a restart."""
    ALL = auto()
    """A parameter changed that may be reloadable, or no digest was recorded."""


def handle_changes(plan: ActionPlan) -> None:
    """Check the history of every available or maintenance-mode node for configuration changes."""
    by_history_name = _index_by_history_name(plan.cluster)
    histories: dict[Node, list[ResourceHistory]] = {}
    for history in plan.cluster.histories:
        histories.setdefault(history.node, []).append(history)
    for node in plan.cluster.nodes:
        if not (node.maintenance or node.available):
            continue
        for history in histories.get(node, ()):
            if history.operations:
                for resource in reversed(by_history_name.get(history.element.id, ())):
                    _compare_history(plan, resource, node, history)


def _index_by_history_name(cluster: WorkingSet) -> dict[str, list[Primitive]]:
    """Map each history name to the primitives that it may refer to, in list order."""
    by_name: dict[str, list[Primitive]] = {}
    for leaf in cluster.leaves():
        for name in {leaf.id, leaf.history_name or leaf.id}:
            by_name.setdefault(name, []).append(leaf)
    return by_name


def _compare_history(plan: ActionPlan, resource: Primitive, node: Node, history: ResourceHistory) -> None:
    """Schedule whatever brings a resource on a node in line with its current definition."""
    if resource.removed:
        is_anonymous_instance = isinstance(resource.top, Clone) and not resource.unique
        if not is_anonymous_instance:  # Such instances share the name of their history.
            clean_up(plan, resource, node, optional=False)
        return
    agent_changed = _has_agent_changed(resource, history.element)
    if agent_changed and resource.is_fence_device and plan.cluster.unfencing_used:
        trigger_unfencing(plan, node, ActionReason(ReasonKind.DEVICE_DEFINITION))
    if node not in resource.active_on:
        if agent_changed:
            clean_up(plan, resource, node, optional=False)
        return
    if agent_changed:
        # Stop the old agent, forget its history, and start the new one.
        plan.get(resource, "stop", node, optional=False)
        plan.start_pending.add(resource)
        clean_up(plan, resource, node, optional=False)
    if history.start_index < history.stop_index:  # No operation is still in effect after a stop.
        return
    for operation in history.sorted_operations[max(history.start_index, 0) :]:
        _compare_operation(plan, resource, node, operation)


def _has_agent_changed(resource: Primitive, history: Element) -> bool:
    recorded = history.attributes
    return (
        resource.type != recorded.get("type", "")
        or resource.agent_class != recorded.get("class", "")
        or resource.provider != recorded.get("provider", "")
    )


def _compare_operation(plan: ActionPlan, resource: Primitive, node: Node, operation: HistoryEntry) -> None:
    """Check one recorded operation for changes. Maintenance mode cancels a recurring operation instead."""
    if operation.interval_ms > 0 and (resource.maintenance or node.maintenance):
        _cancel(plan, resource, node, operation)
    elif operation.interval_ms > 0 or operation.operation in _DIGEST_CHECKED_TASKS:
        if is_addressed_by_host(resource):  # The address is unknown until the container is assigned.
            plan.deferred.append((resource, node, operation))
        else:
            _check_definition(plan, resource, node, operation)


def _check_definition(plan: ActionPlan, resource: Primitive, node: Node, operation: HistoryEntry) -> None:
    """Handle a changed operation, and forget the failures that happened under its old definition."""
    has_changed = _handle_definition_change(plan, resource, node, operation)
    if has_changed and apply_failure_timeout(resource, node).count:
        clear_failcount(plan, resource, node)


def handle_deferred(plan: ActionPlan) -> None:
    """Check the operations whose comparison was deferred until after assignment (`ActionPlan.deferred`)."""
    for resource, node, operation in plan.deferred:
        _check_definition(plan, resource, node, operation)


def clean_up(plan: ActionPlan, resource: Primitive, node: Node, *, optional: bool) -> None:
    """Schedule the deletion of a resource's history on a node, after the resource stops there."""
    if resource.failed or node.unclean or not node.online:
        return
    plan.get(resource, "delete", node, optional=optional)
    flags = FIRST_IMPLIES_THEN if optional else ORDERED
    plan.order_tasks(resource, "stop", resource, "delete", flags)
    plan.order_tasks(resource, "delete", resource, "start", flags)


def _cancel(plan: ActionPlan, resource: Primitive, node: Node, operation: HistoryEntry) -> None:
    """Cancel a recurring operation that the history shows as active."""
    cancel = cancel_action(plan, resource, operation.operation, operation.interval_ms, node)
    cancel.meta["call_id"] = str(operation.call_id)
    plan.order(resource, make_key(resource.id, "stop"), resource, cancel, ORDERED)


def _handle_definition_change(plan: ActionPlan, resource: Primitive, node: Node, operation: HistoryEntry) -> bool:
    """Handle a change in the definition of a recorded operation, and return whether it changed."""
    task, interval = operation.operation, operation.interval_ms
    if interval > 0 and not _is_configured(resource, task, interval):
        if get_flag(plan.cluster.options.values, "stop-orphan-actions"):
            _cancel(plan, resource, node, operation)
        return True
    change = compare_digests(resource, node, operation)
    if change is DigestComparison.NONE:
        return False
    if plan.sanitized and _is_private_change(resource, node, operation):
        return False
    _apply_change(plan, resource, node, operation, change)
    return True


def _apply_change(
    plan: ActionPlan, resource: Primitive, node: Node, operation: HistoryEntry, change: DigestComparison
) -> None:
    """Take the mildest step that applies a change: reschedule a monitor, reload the agent, or restart."""
    task, interval = operation.operation, operation.interval_ms
    needs_unfencing = resource.is_fence_device and plan.cluster.unfencing_used
    if change is DigestComparison.ALL and interval > 0:
        if needs_unfencing:
            trigger_unfencing(plan, node, ActionReason(ReasonKind.DEVICE_RESCHEDULED))
        plan.get(resource, task, node, optional=True, interval=interval).flags |= RESCHEDULE
    # Only an agent that can reload has a separate digest of the parameters that need a restart.
    elif change is DigestComparison.ALL and "op-restart-digest" in operation.other:
        if needs_unfencing:
            trigger_unfencing(plan, node, ActionReason(ReasonKind.DEVICE_RELOADED))
        reload(plan, resource, node)
    else:
        if needs_unfencing:
            trigger_unfencing(plan, node, ActionReason(ReasonKind.DEVICE_PARAMETERS))
        _force_restart(plan, resource, task, interval)


def _is_configured(resource: Primitive, task: str, interval: int) -> bool:
    op = find_operation(resource, task, interval)
    return op is not None and parse_boolean(op.get("enabled")) is not False


def compare_digests(resource: Primitive, node: Node, operation: HistoryEntry) -> DigestComparison:
    """Compare the parameter digests recorded for an operation with those of the current configuration."""
    if resource.derived is None or resource.is_remote_connection:
        return _compare_digests(resource, node, operation)
    # Without rules, the parameters are the same on every node.
    get = operation.other.get
    key = (
        operation.operation,
        operation.interval_ms,
        get("op-digest"),
        get("op-restart-digest"),
        get("op-force-restart"),
    )
    known = _get_known_comparisons(resource)
    if key not in known:
        known[key] = _compare_digests(resource, node, operation)
    return known[key]


@cache_by_definition
def _get_known_comparisons(_: Primitive) -> dict[tuple[object, ...], DigestComparison]:
    return {}


def _compare_digests(resource: Primitive, node: Node, operation: HistoryEntry) -> DigestComparison:
    values = merge_operation_parameters(resource, node, operation.operation, operation.interval_ms)
    recurring = operation.interval_ms > 0
    if has_restart_digest_changed(operation, values):
        return DigestComparison.RESTART
    digest = operation.other.get("op-digest")
    if digest is None:
        return DigestComparison.ALL
    if compute_parameter_digest(values, recurring=recurring) == digest:
        return DigestComparison.NONE
    if not recurring and _has_own_parameters(resource, operation):
        return DigestComparison.RESTART
    return DigestComparison.ALL


def _has_own_parameters(resource: Primitive, operation: HistoryEntry) -> bool:
    """Return whether the ``op`` element has instance attributes in addition to those of the resource."""
    op = find_operation(resource, operation.operation, operation.interval_ms)
    return op is not None and any(pairs.children for pairs in op.all("instance_attributes"))


def _is_private_change(resource: Primitive, node: Node, operation: HistoryEntry) -> bool:
    """Return whether only private parameters, such as passwords, differ from those that were recorded."""
    secure_digest = operation.other.get("op-secure-digest")
    if secure_digest is None:
        return False
    values = merge_operation_parameters(resource, node, operation.operation, operation.interval_ms)
    hidden = (operation.other.get("op-secure-params") or "").split()
    if resource.is_fence_device:  # These parameters are used by the fencer, not the agent.
        hidden += [name for name in values if name.startswith("pcmk_")]
    return compute_parameter_digest(values, without=hidden) == secure_digest


def _force_restart(plan: ActionPlan, resource: Primitive, task: str, interval: int) -> None:
    """Require the changed operation again. The implicit orderings add the stop that precedes a start."""
    if task in _START_EQUIVALENT_TASKS or (task == "monitor" and not interval):
        task = "start"
    action = plan.get(resource, task, None, optional=False, interval=interval)
    set_reason(action, DEFINITION_CHANGE, overwrite=True)


def reload(plan: ActionPlan, resource: Primitive, node: Node) -> None:
    """Schedule a reload, which applies changed parameters without a restart."""
    if not resource.managed or resource.failed:
        return
    if resource.start_pending or resource in plan.start_pending:
        plan.get(resource, "stop", node, optional=False)
        return
    plan.reloading.add(resource)
    action = plan.get(resource, "reload-agent", node, optional=False)
    set_reason(action, DEFINITION_CHANGE)
    # A stop or demote in the same transition makes the reload unnecessary.
    for task in ("stop", "demote"):
        plan.order(None, action, resource, make_key(resource.id, task), ORDERED | THEN_CANCELS_FIRST)


def clear_removed_failcounts(plan: ActionPlan) -> None:
    """Clear the fail counts of removed resources."""
    for resource in plan.cluster.resources:
        if not resource.removed or not isinstance(resource, Primitive):
            continue
        for node in plan.cluster.nodes:
            if node.online and apply_failure_timeout(resource, node).count:
                action = clear_failcount(plan, resource, node)
                plan.order(resource, action, resource, make_key(resource.id, "stop"), ORDERED)
