"""Lock resources to a node that was shut down cleanly (the ``shutdown-lock`` option).

Corresponds to `unpack_shutdown_lock` and `pcmk__primitive_shutdown_lock` in Pacemaker.
"""

from hasim.core.cib.element import Element
from hasim.core.cib.value_parsing import parse_integer
from hasim.core.node import Node
from hasim.core.resource import Group, Primitive, Resource
from hasim.core.scheduler.ban_scores import ban
from hasim.core.scheduler.working_set import RequestedAction, RequestedActionKind, WorkingSet
from hasim.core.scores import CauseDetail, CauseKind


def read_lock_time(history: Element) -> int:
    """Return the Unix time of the shutdown lock in an ``lrm_resource`` element, or 0 if there is no lock."""
    return parse_integer(history.get("shutdown-lock")) or 0


def read_lock(cluster: WorkingSet, resource: Primitive, node: Node, history: Element) -> None:
    """Apply the shutdown lock recorded in a history, or delete the lock if it is older than shutdown-lock-limit."""
    since = read_lock_time(history)
    if not since:
        return
    limit = cluster.options.shutdown_lock_limit
    if limit > 0 and cluster.now > since + limit:
        cluster.requested_actions.append(RequestedAction(RequestedActionKind.LRM_DELETE, resource, node))
        return
    resource.lock_node, resource.lock_time = node, since
    if limit > 0:
        cluster.rules.boundaries.append(since + limit + 1)


def apply_locks(cluster: WorkingSet) -> None:
    """Ban locked resources from all other nodes."""
    if cluster.options.shutdown_lock:
        for resource in cluster.resources:
            _apply_lock(cluster, resource)


def _apply_lock(cluster: WorkingSet, resource: Resource) -> None:
    """Lock a primitive or the members of a group. Clones, bundles, fence devices, and connections are never locked."""
    if isinstance(resource, Group):
        for member in resource.children:
            _apply_lock(cluster, member)
    elif isinstance(resource, Primitive) and not (resource.is_fence_device or resource.is_remote_connection):
        _lock_primitive(cluster, resource)


def _lock_primitive(cluster: WorkingSet, resource: Primitive) -> None:
    """Lock a resource to a node that is shutting down cleanly, so that it waits for the node instead of moving."""
    if resource.lock_node is not None:
        if resource.active_on:  # Starting the resource on any node releases the lock.
            cluster.constraint_log.append(RequestedAction(RequestedActionKind.LRM_DELETE, resource, resource.lock_node))
            resource.lock_node, resource.lock_time = None, 0
    elif len(resource.active_on) == 1:
        node = resource.active_on[0]
        if node.shutting_down and not node.unclean:
            resource.lock_node = node
            resource.lock_time = parse_integer(node.attributes.get("shutdown")) or cluster.now
    if resource.lock_node is not None:
        for node in cluster.nodes:
            if node is not resource.lock_node:
                ban(
                    resource, node, CauseKind.SHUTDOWN_LOCK, detail=CauseDetail.of("node", node=resource.lock_node.name)
                )
