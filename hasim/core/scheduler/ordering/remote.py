"""Order actions on remote and guest nodes after the start of their connection or before its stop.

Corresponds to `pcmk__order_remote_connection_actions` in Pacemaker.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from hasim.core.resource import Primitive
from hasim.core.roles import Role
from hasim.core.scheduler.actions.action import Action, make_key
from hasim.core.scheduler.actions.flags import (
    FIRST_IMPLIES_THEN,
    GUEST_ALLOWED,
    ORDERED,
    PSEUDO,
    THEN_IMPLIES_FIRST,
    UNRUNNABLE_FIRST_BLOCKS,
)
from hasim.core.scheduler.actions.remote_connection import ConnectionState, get_connection_state
from hasim.core.scheduler.reason import ActionReason, ReasonKind

if TYPE_CHECKING:
    from hasim.core.scheduler.actions.plan import ActionPlan

_STOPPING_TASKS = frozenset({"stop", "migrate_to", "migrate_from"})


def order_remote_actions(plan: ActionPlan) -> None:
    """Order the actions on remote and guest nodes relative to the actions of their connections."""
    if not any(node.is_remote for node in plan.cluster.nodes):
        return
    for action in reversed(list(plan.actions)):
        resource, node = action.resource, action.node
        if resource is None:
            continue
        if isinstance(resource, Primitive) and resource.is_remote_connection and action.task == "clear_failcount":
            plan.order(resource, action, resource, make_key(resource.id, "start"), ORDERED)
            continue
        if node is None or not node.is_remote or action.flags & PSEUDO or node.connection is None:
            continue
        if action.task == "start":
            # A resource that moves to a remote node keeps running on its old node until the connection is up.
            for stop in reversed(resource.actions):
                if stop.task == "stop" and stop.node is not None and stop.node is not node:
                    key = make_key(node.connection.id, "start")
                    plan.order(node.connection, key, resource, stop, ORDERED)
        if node.is_guest:
            _order_on_guest(plan, action, node.connection)
        else:
            _order_on_remote(plan, action, node.connection)


def _order_after_start(plan: ActionPlan, first: Primitive, then: Action, flags: int = 0) -> None:
    """Let an action run only after a connection or launcher has started."""
    flags |= GUEST_ALLOWED | UNRUNNABLE_FIRST_BLOCKS
    plan.order(first, make_key(first.id, "start"), then.resource, then, flags)


def _order_before_stop(plan: ActionPlan, first: Action, then: Primitive, flags: int = 0) -> None:
    plan.order(first.resource, first, then, make_key(then.id, "stop"), flags | GUEST_ALLOWED)


def _order_on_guest(plan: ActionPlan, action: Action, connection: Primitive) -> None:
    """Order an action on a guest node so that it runs while the guest and its connection are up."""
    launcher, node = connection.launcher, action.node
    assert launcher is not None
    assert node is not None
    if launcher.failed:
        plan.mark_for_fencing(node, ActionReason(ReasonKind.LAUNCHER_FAILED))
    if action.task in ("start", "promote"):
        # Restarting the guest restarts everything in it.
        _order_after_start(plan, launcher, action, FIRST_IMPLIES_THEN)
        _order_after_start(plan, connection, action)
    elif action.task in _STOPPING_TASKS or action.task == "demote":
        if not launcher.failed:  # Otherwise, the launcher's stop implies these actions.
            _order_before_stop(plan, action, connection)
    elif action.interval <= 0:
        _order_after_start(plan, connection, action)
    elif action.task != "cancel":
        _order_after_start(plan, connection, action, FIRST_IMPLIES_THEN)


def _order_on_remote(plan: ActionPlan, action: Action, connection: Primitive) -> None:
    """Order an action on a remote node so that it runs while the connection is up."""
    assert action.node is not None
    state = get_connection_state(action.node)
    if action.task in ("start", "promote"):
        _order_after_start(plan, connection, action, FIRST_IMPLIES_THEN if state is ConnectionState.FAILED else 0)
    elif action.task in _STOPPING_TASKS:
        _order_stop(plan, action, connection, state)
    elif action.task == "demote":
        if state in (ConnectionState.RESTING, ConnectionState.UNKNOWN):
            _order_after_start(plan, connection, action)
    # Monitors are started again whenever the connection is.
    elif action.interval > 0:
        _order_after_start(plan, connection, action, FIRST_IMPLIES_THEN)
    else:
        _order_one_off(plan, action, connection, state)


def _order_stop(plan: ActionPlan, action: Action, connection: Primitive, state: ConnectionState) -> None:
    """Run a stop before the connection closes or after it is restored. If it cannot be restored, fence the node."""
    assert action.node is not None
    if state is ConnectionState.ALIVE:
        _order_before_stop(plan, action, connection, THEN_IMPLIES_FIRST)
    elif state is ConnectionState.FAILED:
        plan.mark_for_fencing(action.node, ActionReason(ReasonKind.CONNECTION_OF_ACTIVE))
    elif connection.next_role is Role.STOPPED:
        _order_before_stop(plan, action, connection, THEN_IMPLIES_FIRST)
    else:
        _order_after_start(plan, connection, action)


def _order_one_off(plan: ActionPlan, action: Action, connection: Primitive, state: ConnectionState) -> None:
    """Order a probe, notification, or cleanup on a remote node."""
    assert action.node is not None
    if action.task == "monitor" and state is ConnectionState.FAILED:
        plan.mark_for_fencing(action.node, ActionReason(ReasonKind.CONNECTION_OF_UNKNOWN))
    if connection.current_node is not None and state is ConnectionState.STOPPED:
        _order_before_stop(plan, action, connection, UNRUNNABLE_FIRST_BLOCKS)
    else:
        _order_after_start(plan, connection, action)
