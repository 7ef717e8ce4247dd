"""Schedule probes, the one-time monitors that determine whether a resource is active on a node.

Corresponds to `pcmk__schedule_probes` and `pcmk__probe_rsc_on_node` in Pacemaker.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from hasim.core.resource import Bundle, Clone, Group, Primitive, Replica, Resource
from hasim.core.roles import Role
from hasim.core.scheduler.actions.action import make_key
from hasim.core.scheduler.actions.flags import (
    IF_ON_SAME_NODE,
    NESTED_REMOTE_PROBE,
    OPTIONAL,
    ORDERED,
    UNRUNNABLE_FIRST_BLOCKS,
)
from hasim.core.scheduler.actions.remote_connection import is_failed_remote
from hasim.core.scheduler.actions.unfencing import order_unfencing
from hasim.core.scheduler.history.result_codes import AgentStatus
from hasim.core.scheduler.reason import ActionReason, ReasonKind
from hasim.core.scheduler.remote import find_guest_connection
from hasim.core.scores import ResourceDiscovery

if TYPE_CHECKING:
    from hasim.core.node import Node
    from hasim.core.scheduler.actions.plan import ActionPlan


def create_probes(plan: ActionPlan) -> None:
    """Schedule the required probes for all resources on all nodes that can be probed."""
    if not plan.cluster.options.enable_startup_probes:
        return
    for node in plan.cluster.nodes:
        if not node.online and is_failed_remote(node):
            plan.mark_for_fencing(node, ActionReason(ReasonKind.CONNECTION_BEFORE_PROBES))
        if not node.online or node.unclean or not node.probes_allowed:
            continue
        for resource in plan.cluster.resources:
            if node not in resource.known_on or not isinstance(resource, Primitive):
                _probe(plan, resource, node)


def _probe(plan: ActionPlan, resource: Resource, node: Node) -> bool:
    """Schedule the probes that a resource needs on a node, and return whether any were scheduled."""
    if isinstance(resource, Clone):
        return _probe_clone(plan, resource, node)
    if isinstance(resource, Bundle):
        # Build a list, because `any` would stop a generator after the first probe.
        scheduled = [_probe_replica(plan, replica, node) for replica in resource.replicas]
        return any(scheduled)
    if isinstance(resource, Group):
        scheduled = [_probe(plan, member, node) for member in resource.children]
        return any(scheduled)
    assert isinstance(resource, Primitive)
    return _probe_primitive(plan, resource, node)


def _probe_replica(plan: ActionPlan, replica: Replica, node: Node) -> bool:
    """Probe the parts of a bundle replica on a node, and return whether any probe was scheduled."""
    container, child = replica.container, replica.child
    scheduled = replica.ip is not None and _probe(plan, replica.ip, node)
    if child is not None and node is replica.node:
        scheduled = _probe(plan, child, node) or scheduled
    container_probe = make_key(container.id, "monitor")
    if _probe(plan, container, node):
        scheduled = True
        # No other container may start on this node until this one is known to be inactive.
        if replica.bundle.per_host == 1:
            for other in replica.bundle.replicas:
                if other is not replica:
                    start = make_key(other.container.id, "start")
                    plan.order(container, container_probe, other.container, start, ORDERED | IF_ON_SAME_NODE)
    connection = replica.connection
    if connection is not None and _probe(plan, connection, node):
        scheduled = True
        # The connection can be probed only once its container is up.
        probes = plan.find_exact(connection, make_key(connection.id, "monitor"), node)
        if probes:
            plan.order(container, make_key(container.id, "start"), connection, probes[-1], NESTED_REMOTE_PROBE)
    return scheduled


def _get_discovery(resource: Resource, node: Node) -> ResourceDiscovery:
    entry = resource.scores.get(node)
    return entry.discovery if entry is not None else node.default_entry.discovery


def _should_skip_probe(resource: Primitive, node: Node) -> bool:
    """Return whether to skip a probe because the state is already known or probing is not allowed."""
    if resource.removed or node in resource.known_on:
        return True
    # Fence devices and connections run only on cluster nodes, and a guest node cannot launch another guest.
    if node.is_remote and (resource.is_fence_device or resource.is_remote_connection):
        return True
    if node.is_guest and find_guest_connection(resource) is not None:
        return True
    if resource.launcher is not None and not resource.is_remote_connection:
        return True
    if resource.exclusive_discovery or resource.top.exclusive_discovery:
        entry = resource.scores.get(node)
        if entry is None or entry.discovery is not ResourceDiscovery.EXCLUSIVE:
            return True
    return _get_discovery(resource, node) is ResourceDiscovery.NEVER


def _check_guest_down(plan: ActionPlan, resource: Primitive, node: Node) -> bool:
    """Return whether a guest node is down or about to stop, and if so, order starts after it has stopped."""
    launcher = node.launcher
    assert launcher is not None
    start = make_key(resource.top.id, "start")
    if launcher.role is Role.STOPPED:
        # Until the launcher has been probed, the guest could turn out to be running after all.
        if launcher.assigned is not None and launcher.assigned not in launcher.known_on:
            plan.order(launcher, make_key(launcher.id, "monitor"), resource.top, start, ORDERED)
        return True
    has_new_node = launcher.assigned is not None and launcher.assigned not in launcher.active_on
    moving = launcher.role > Role.STOPPED and has_new_node
    if node.needs_reset or node.unclean or launcher.failed or launcher.next_role is Role.STOPPED or moving:
        plan.order(launcher, make_key(launcher.id, "stop"), resource.top, start, ORDERED)
        return True
    return False


def _probe_primitive(plan: ActionPlan, resource: Primitive, node: Node) -> bool:
    """Schedule a probe unless it can be skipped, and return whether one was scheduled."""
    if _should_skip_probe(resource, node) or (node.is_guest and _check_guest_down(plan, resource, node)):
        return False
    probe = plan.get(resource, "monitor", node, optional=False)
    probe.flags &= ~OPTIONAL  # Probe even if the resource is unmanaged.
    order_unfencing(plan, resource, node, probe, ORDERED)
    # The transition is planned on the assumption that the probe has this result.
    if node not in resource.active_on:
        probe.meta["op_target_rc"] = str(AgentStatus.NOT_RUNNING)
    elif resource.role is Role.PROMOTED:
        probe.meta["op_target_rc"] = str(AgentStatus.PROMOTED)
    # The start waits for the probe, so that a resource that is already running is not started a second time.
    waiting_resource = resource.top if isinstance(resource.top, Clone) else resource
    flags = ORDERED
    if not probe.runnable and not waiting_resource.is_active():
        flags |= UNRUNNABLE_FIRST_BLOCKS
    plan.order(resource, probe, waiting_resource, make_key(waiting_resource.id, "start"), flags)
    plan.order(resource, probe, waiting_resource, make_key(resource.id, "reload-agent"), ORDERED)
    return True


def _probe_clone(plan: ActionPlan, clone: Clone, node: Node) -> bool:
    """Probe every instance of a unique clone. Anonymous instances are interchangeable, so one probe covers them all."""
    if clone.exclusive_discovery:
        entry = clone.scores.get(node)
        if entry is None or entry.discovery is not ResourceDiscovery.EXCLUSIVE:
            clone.scores.pop(node, None)
            return False
    clone.children.sort(key=lambda child: child.instance or 0)
    if clone.unique:
        scheduled = [_probe(plan, child, node) for child in clone.children]
        return any(scheduled)
    return bool(clone.children) and _probe(plan, _choose_instance(clone, node), node)


def _choose_instance(clone: Clone, node: Node) -> Resource:
    """Return the anonymous instance to probe: one with a history on the node, one assigned to it, or the first."""
    for child in clone.children:
        if any(node in part.known_on for part in child.walk()):
            return child
    for child in clone.children:
        if child.assigned_nodes == [node]:
            return child
    return clone.children[0]
