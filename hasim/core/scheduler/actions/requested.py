"""Create the actions that were requested while unpacking the CIB.

Corresponds to `pe__clear_failcount` in Pacemaker.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from hasim.core.resource import Primitive
from hasim.core.scheduler.actions.action import connect
from hasim.core.scheduler.actions.fencing import compute_fencing_delay, get_priority_fencing_delay
from hasim.core.scheduler.actions.flags import FIRST_IMPLIES_THEN, OPTIONAL
from hasim.core.scheduler.working_set import RequestedAction, RequestedActionKind

if TYPE_CHECKING:
    from collections.abc import Iterable

    from hasim.core.node import Node
    from hasim.core.resource import Resource
    from hasim.core.scheduler.actions.action import Action
    from hasim.core.scheduler.actions.plan import ActionPlan


def create_requested_actions(plan: ActionPlan, requests: Iterable[RequestedAction]) -> None:
    """Create the requested actions, in the order of the requests."""
    for request in requests:
        _create_requested_action(plan, request)


def _create_requested_action(plan: ActionPlan, request: RequestedAction) -> None:
    """Create the action for one request. STOPS_OPTIONAL changes the existing stops instead."""
    resource, node, kind = request.resource, request.node, request.kind
    assert node is not None
    if resource is None:  # Only fencing requests have no resource.
        fence = plan.get_fencing(node, optional=True, reason=request.reason)
        if request.priority_delay and get_priority_fencing_delay(plan.cluster):
            fence.meta["priority-fencing-delay"] = str(compute_fencing_delay(plan.cluster, node))
        return
    if kind is RequestedActionKind.RECURRING:
        plan.get(resource, request.task, node, optional=True, interval=request.interval)
    elif kind is RequestedActionKind.STOP:
        plan.get(resource, "stop", node, optional=False)
    elif kind is RequestedActionKind.STOPS_OPTIONAL:
        for stop in plan.find(resource, f"{resource.id}_stop_0", node):
            stop.flags |= OPTIONAL
    elif kind is RequestedActionKind.DEMOTE:
        plan.get(resource, "demote", node, optional=False)
    elif kind is RequestedActionKind.CLEAR_FAILCOUNT:
        cleared = clear_failcount(plan, resource, node)
        cleared.reason = request.reason
        _clear_after_fencing(plan, resource, cleared)
    elif kind is RequestedActionKind.LRM_DELETE:
        plan.get(resource, "lrm_delete", node, optional=False)


def _clear_after_fencing(plan: ActionPlan, resource: Resource, cleared: Action) -> None:
    """Clear a connection's fail count only after its node is fenced, if the connection has a reconnect_interval."""
    if not isinstance(resource, Primitive) or not resource.reconnect_interval:
        return
    remote = plan.cluster.node(resource.id)
    if remote is not None and plan.cluster.options.fencing_enabled:
        connect(plan.get_fencing(remote, optional=True), cleared, FIRST_IMPLIES_THEN)


def clear_failcount(plan: ActionPlan, resource: Resource, node: Node) -> Action:
    """Schedule an action that clears a resource's fail count on a node."""
    action = plan.get(resource, "clear_failcount", node, optional=False)
    action.meta["op_no_wait"] = "true"
    return action
