"""Derive the state of remote and guest nodes from their connections and launchers.

Corresponds to `determine_remote_online_status` in Pacemaker.
"""

from hasim.core.cib.element import Element
from hasim.core.cib.value_parsing import is_true, parse_integer
from hasim.core.node import Node
from hasim.core.roles import Role
from hasim.core.scheduler.unpack.nodes import read_attributes
from hasim.core.scheduler.working_set import WorkingSet


def is_readable(cluster: WorkingSet, node: Node) -> bool:
    """Return whether the history of a remote or guest node can be relied on, because the node is known to be active."""
    connection = node.connection
    if connection is None:
        return False
    if node.is_guest:
        launcher = connection.launcher
        return connection.role is Role.STARTED and launcher is not None and launcher.role is Role.STARTED
    return cluster.options.shutdown_lock or connection.role is Role.STARTED


def determine_online(node: Node) -> None:
    """Determine whether a remote or guest node is online, based on the roles unpacked so far."""
    connection = node.connection
    if connection is None:
        node.online = False
        return
    launcher = connection.launcher
    if connection.role is Role.STARTED:
        node.online = True
        if connection.next_role is Role.STOPPED:
            node.shutting_down = True
    # A guest node goes down with its launcher or its host, and must be recovered unless it stopped cleanly.
    host = connection.active_on[0] if launcher is not None and len(connection.active_on) == 1 else None
    if launcher is not None and launcher.failed:
        node.online, node.needs_reset = False, True
    elif connection.failed:
        node.online = False
    elif connection.role is Role.STOPPED or (launcher is not None and launcher.role is Role.STOPPED):
        node.online = node.needs_reset = False
    elif host is not None and not host.online and host.unclean:
        node.online, node.needs_reset = False, True


def read_remote_state(cluster: WorkingSet, node: Node, state: Element) -> None:
    """Unpack the status of a remote or guest node, excluding its operation history."""
    determine_online(node)
    node.remote_maintenance = bool(parse_integer(state.get("node_in_maintenance")))
    if not node.needs_reset:
        node.unclean = node.remote_state_unknown = False
    transient = state.first("transient_attributes") or Element("transient_attributes")
    read_attributes(cluster, node, transient, "instance_attributes", transient=True)
    node.seen = True
    if node.shutdown_requested:
        node.shutting_down = True
    if is_true(node.attributes.get("standby")):
        node.standby = True
    connection = node.connection
    if is_true(node.attributes.get("maintenance")) or (connection is not None and not connection.managed):
        node.maintenance = True
    discovery = node.attributes.get("resource-discovery-enabled")
    if discovery is not None and not is_true(discovery) and (node.is_guest or cluster.options.fencing_enabled):
        node.probes_allowed = False


def finalize_remote_nodes(cluster: WorkingSet, read: set[Node]) -> None:
    """Stop the connections of remote nodes that are shutting down, and finalize the nodes that have no history."""
    for node in cluster.nodes:
        if not node.is_remote:
            continue
        if node.shutting_down and node.connection is not None:
            node.connection.next_role = Role.STOPPED
        if node not in read:
            determine_online(node)
