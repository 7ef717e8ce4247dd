"""Find the router node, which is the cluster node whose controller manages the operations on a given node.

A cluster node is its own router node. For a Pacemaker Remote node it is the node that holds the connection. Other
modules use :func:`find_router_node` and do not need to distinguish the two cases.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from hasim.core.cib.value_parsing import is_true
from hasim.simulator.linux.network.reachability import connect

if TYPE_CHECKING:
    from hasim.core.cib import Element
    from hasim.simulator.stack.daemons.daemon_state import RemotedState
    from hasim.simulator.stack.world import Simulation


def find_router_node(sim: Simulation, node: str) -> str:
    """Return the cluster node whose controller manages a node, or "" for a disconnected remote node."""
    stack = sim.stacks.get(node)
    if stack is not None and (stack.corosync is not None or stack.launcher is not None or stack.controller is not None):
        return node  # It runs a cluster daemon, so it is a cluster node.
    holders = []
    for name, other in sim.stacks.items():
        connection = other.controller.connections.get(node) if other.controller is not None else None
        if connection is not None and not connection.taken:
            holders.append(name)
    remoted = stack.remoted if stack is not None else None
    # If several controllers believe that they hold the connection, the remote node knows which one does.
    if remoted is not None and remoted.client in holders:
        return remoted.client
    return holders[0] if holders else ""


def get_remoted(sim: Simulation, node: str) -> RemotedState | None:
    """Return the state of pacemaker-remoted on a machine, or None if the daemon or machine does not exist."""
    stack = sim.stacks.get(node)
    return stack.remoted if stack is not None else None


def is_linked(sim: Simulation, host: str, node: str) -> bool:
    """Return whether the controller on ``host`` can reach the executor for ``node``."""
    if host == node:
        return True
    remoted = get_remoted(sim, node)
    if remoted is None or host not in sim.machines or not sim.machines[host].on:
        return False
    endpoints = {(address, remoted.port) for address in sim.machines[node].addresses}
    endpoints |= {endpoint for endpoint, name in sim.network.forwards.items() if name == node}
    return any(connect(sim, host, address, port) == node for address, port in endpoints)


def is_remote(state: Element) -> bool:
    """Return whether a ``node_state`` element belongs to a Pacemaker Remote node."""
    return is_true(state.get("remote_node"))
