"""Schedule recurring operations, including the Stopped-role monitors on nodes where a resource is inactive.

Corresponds to `pcmk__create_recurring_actions`, `pcmk__schedule_cancel` and `pcmk__reschedule_recurring` in Pacemaker.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING

from hasim.core.cib.value_parsing import is_true
from hasim.core.roles import Role
from hasim.core.scheduler.actions.action import make_key
from hasim.core.scheduler.actions.flags import (
    FIRST_IMPLIES_THEN,
    OPTIONAL,
    ORDERED,
    RESCHEDULE,
    RUNNABLE,
    UNRUNNABLE_FIRST_BLOCKS,
)
from hasim.core.scheduler.definitions import cache_by_definition
from hasim.core.scheduler.history.result_codes import AgentStatus

if TYPE_CHECKING:
    from hasim.core.cib.element import Element
    from hasim.core.node import Node
    from hasim.core.resource import Primitive
    from hasim.core.scheduler.actions.action import Action
    from hasim.core.scheduler.actions.plan import ActionPlan

NEVER_RECURRING = frozenset({"start", "stop", "promote", "demote", "reload-agent", "migrate_to", "migrate_from"})


@dataclass(slots=True)
class RecurringOperation:
    """A valid recurring operation of a resource. `role` is UNKNOWN if it is not configured."""

    name: str
    interval: int
    """The interval in milliseconds."""
    key: str
    role: Role


@cache_by_definition
def list_recurring_operations(resource: Primitive) -> list[RecurringOperation]:
    """Return the recurring operations of a resource in document order.

    Operations with the same name and interval are ambiguous and are all omitted, regardless of their roles.
    """
    operations = []
    for (name, interval), op in resource.operation_by_key.items():
        if interval <= 0 or name in NEVER_RECURRING or (name, interval) in resource.ambiguous or not _is_enabled(op):
            continue
        role_text = op.get("role")
        role = Role.parse(role_text)
        if role_text and role is Role.UNKNOWN:
            continue
        operations.append(RecurringOperation(name, interval, make_key(resource.id, name, interval), role))
    return operations


def _is_enabled(op: Element) -> bool:
    value = op.get("enabled")
    return value is None or is_true(value)


def create_recurring(plan: ActionPlan, resource: Primitive) -> None:
    """Schedule the recurring operations of a primitive."""
    if resource.blocked or resource.maintenance:
        return
    node = resource.assigned
    stays_stopped = resource.next_role is Role.STOPPED and resource.managed
    start = None
    if node is not None and not node.maintenance and not stays_stopped:
        start = plan.get(resource, "start", node, optional=True)
    for operation in list_recurring_operations(resource):
        if operation.role is not Role.STOPPED:
            if start is not None:
                _schedule_on_active_node(plan, resource, operation, start)
        elif resource.unique:
            _schedule_on_inactive_nodes(plan, resource, operation)


def _matches_role(resource: Primitive, operation: RecurringOperation) -> bool:
    """Return whether an operation is meant for the resource's next role. The promoted role needs its own monitor."""
    if operation.role is Role.UNKNOWN:
        return resource.next_role is not Role.PROMOTED
    return operation.role is resource.next_role


def _schedule_on_active_node(
    plan: ActionPlan, resource: Primitive, operation: RecurringOperation, start: Action
) -> None:
    """Schedule a recurring operation on the assigned node, or cancel it there if it is meant for another role."""
    node = resource.assigned
    existing = plan.find_exact(resource, operation.key, node)
    has_changed = any(action.flags & RESCHEDULE for action in existing)
    keeps_running = bool(existing) and start.optional and not has_changed
    if not _matches_role(resource, operation):
        if keeps_running:
            assert node is not None
            _cancel_for_role(plan, resource, operation, node)
        return
    action = plan.get(resource, operation.name, node, optional=keeps_running, interval=operation.interval)
    if not start.runnable or node is None or not node.online or node.unclean:
        action.flags &= ~RUNNABLE
    if resource.next_role is Role.PROMOTED:
        action.meta["op_target_rc"] = str(AgentStatus.PROMOTED)
    if not resource.managed:
        return
    # The operation begins anew after each start or reload, and only once the resource has its new role.
    flags = FIRST_IMPLIES_THEN | UNRUNNABLE_FIRST_BLOCKS
    plan.order(resource, make_key(resource.id, "start"), resource, action, flags)
    plan.order(resource, make_key(resource.id, "reload-agent"), resource, action, flags)
    if resource.next_role is Role.PROMOTED:
        plan.order(resource, make_key(resource.id, "promote"), resource, action, ORDERED | UNRUNNABLE_FIRST_BLOCKS)
    elif resource.role is Role.PROMOTED:
        plan.order(resource, make_key(resource.id, "demote"), resource, action, ORDERED | UNRUNNABLE_FIRST_BLOCKS)


def cancel_action(
    plan: ActionPlan, resource: Primitive, task: str, interval: int, node: Node, *, optional: bool = False
) -> Action:
    """Return the action that cancels a recurring operation, converting an already scheduled action if there is one."""
    key = make_key(resource.id, task, interval)
    cancel = plan.get(resource, "cancel", node, optional=optional, interval=interval, key=key)
    cancel.task = "cancel"
    cancel.cancel_task = task
    cancel.meta |= {"operation": task, "interval": str(interval)}
    return cancel


def _cancel_for_role(plan: ActionPlan, resource: Primitive, operation: RecurringOperation, node: Node) -> None:
    """Cancel a monitor before the role changes, because it would report the new role as a failure."""
    cancel = cancel_action(plan, resource, operation.name, operation.interval, node)
    role, next_role = resource.role, resource.next_role
    role_change = ""
    if role in (Role.STARTED, Role.UNPROMOTED) and next_role is Role.PROMOTED:
        role_change = "promote"
    elif next_role is Role.STOPPED:
        role_change = "stop"
    elif role is Role.PROMOTED and next_role is not Role.PROMOTED:
        role_change = "demote"
    if role_change:
        plan.order(resource, cancel, resource, make_key(resource.id, role_change), UNRUNNABLE_FIRST_BLOCKS)


def _schedule_on_inactive_nodes(plan: ActionPlan, resource: Primitive, operation: RecurringOperation) -> None:
    for node in plan.cluster.nodes:
        if node is resource.assigned:
            _cancel_inactive(plan, resource, operation, node)
        else:
            _monitor_inactive(plan, resource, operation, node)


def _cancel_inactive(plan: ActionPlan, resource: Primitive, operation: RecurringOperation, node: Node) -> None:
    """Cancel a Stopped-role monitor on the node where the resource is going to run."""
    if not plan.find_exact(resource, operation.key, node):
        return
    cancel = cancel_action(plan, resource, operation.name, operation.interval, node)
    if resource.next_role in (Role.STARTED, Role.UNPROMOTED):
        plan.order(resource, cancel, resource, make_key(resource.id, "start"), UNRUNNABLE_FIRST_BLOCKS)


def _monitor_inactive(plan: ActionPlan, resource: Primitive, operation: RecurringOperation, node: Node) -> None:
    """Schedule a monitor that checks that the resource stays stopped on a node, after any probe or stop there."""
    already_running = bool(plan.find_exact(resource, operation.key, node))
    action = plan.get(resource, operation.name, node, optional=already_running, interval=operation.interval)
    action.meta["op_target_rc"] = str(AgentStatus.NOT_RUNNING)
    if resource.managed:
        for probe in plan.find_exact(resource, make_key(resource.id, "monitor"), node):
            plan.order(resource, probe, resource, action, UNRUNNABLE_FIRST_BLOCKS)
    for stop in plan.find_exact(resource, make_key(resource.id, "stop"), node):
        if stop.required and action.required and not resource.managed:
            action.flags |= OPTIONAL
        if not stop.runnable:
            action.flags &= ~RUNNABLE
        if resource.managed:
            plan.order(resource, stop, resource, action, FIRST_IMPLIES_THEN | UNRUNNABLE_FIRST_BLOCKS)
    if not node.online or node.unclean:
        action.flags &= ~RUNNABLE
