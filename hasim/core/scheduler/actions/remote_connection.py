"""Determine the state of a remote node's connection and the cluster node that routes its actions.

Corresponds to `get_remote_node_state` and `pcmk__connection_host_for_action` in Pacemaker.
"""

from __future__ import annotations

from enum import Enum
from typing import TYPE_CHECKING

from hasim.core.roles import Role

if TYPE_CHECKING:
    from hasim.core.node import Node
    from hasim.core.scheduler.actions.action import Action


class ConnectionState(Enum):
    """The expected state of a remote node's connection during this transition."""

    ALIVE = "alive"
    RESTING = "resting"
    """The connection must be reestablished first, because its host is lost or it is migrating."""
    UNKNOWN = "unknown"
    """The connection is inactive, and it is unknown whether it can be established."""
    FAILED = "failed"
    """The connection is unrecoverable, so the node's resources can be stopped only by fencing."""
    STOPPED = "stopped"
    """The connection is cleanly stopped or about to be stopped."""


def get_connection_state(node: Node) -> ConnectionState:
    """Return the state of a remote node's connection. The node must have a connection resource."""
    connection = node.connection
    assert connection is not None
    host = connection.current_node
    if connection.next_role is Role.STOPPED or connection.assigned is None:
        if host is not None and host.unclean:
            return ConnectionState.FAILED
        if not connection.failed:
            return ConnectionState.STOPPED
        will_reconnect = connection.next_role is Role.STOPPED and connection.reconnect_interval > 0
        # The node has been fenced, and the connection will be tried again after its reconnect_interval.
        if will_reconnect and node.remote_was_fenced and not node.shutdown_requested:
            return ConnectionState.UNKNOWN
        return ConnectionState.FAILED
    if host is None:
        return ConnectionState.UNKNOWN
    if host.unclean or not host.online:
        return ConnectionState.RESTING
    migrating = connection.partial_source is not None and connection.partial_target is not None
    return ConnectionState.RESTING if len(connection.active_on) > 1 and migrating else ConnectionState.ALIVE


def is_failed_remote(node: Node) -> bool:
    """Return whether `node` is a remote node (not a guest node) with an unrecoverable connection."""
    if not node.is_remote or node.is_guest or node.connection is None:
        return False
    return get_connection_state(node) is ConnectionState.FAILED


_TASKS_BEFORE_MOVE = frozenset({"cancel", "stop", "demote", "migrate_from", "migrate_to"})


def find_router_node(action: Action) -> Node | None:
    """Return the cluster node that routes an action to a remote or guest node, or None for other actions.

    While the connection moves to another cluster node, actions such as stop and demote still use the old host.
    """
    node = action.node
    if node is None or node.connection is None or not node.is_remote or action.task == "stonith":
        return None
    connection = node.connection
    old_host, new_host = connection.current_node, connection.assigned
    if old_host is None or new_host is None or old_host is new_host:
        return old_host if old_host is not None else new_host
    is_migrating = connection.launcher is None and connection.partial_target is not None
    task = action.meta.get("notify_operation", "") if action.task == "notify" else action.task
    return old_host if task in _TASKS_BEFORE_MOVE and not is_migrating else new_host
