"""Assign a bundle's containers, then their addresses and connections, and finally the bundled resource.

Corresponds to `pcmk__bundle_assign` in Pacemaker.
"""

from functools import cmp_to_key

from hasim.core.cib.score import INFINITY
from hasim.core.constraints import Colocation
from hasim.core.node import Node
from hasim.core.resource import Bundle, Clone, Replica
from hasim.core.scheduler.placement.clone import InstanceAssigner
from hasim.core.scheduler.placement.instance_order import InstanceOrder
from hasim.core.scheduler.placement.node_assignment import assign, record_tables
from hasim.core.scheduler.placement.node_criteria import is_threshold_reached
from hasim.core.scheduler.unpack.colocation import add_colocation
from hasim.core.scores import CauseDetail, CauseKind

SCORE_LABEL = "pcmk__bundle_assign"


def assign_bundle(resource: Bundle, prefer: Node | None = None, stop_if_fail: bool = True) -> Node | None:
    """Assign the containers like clone instances, then assign the rest of each replica accordingly."""
    if resource.assigning:
        return None
    # Record the scores even if the bundle was already assigned on behalf of a dependent.
    record_tables(resource, SCORE_LABEL)
    if resource.assignment_final:
        return None
    resource.assigning = True
    containers = sorted(resource.instances, key=cmp_to_key(InstanceOrder().compare))
    InstanceAssigner(resource, containers, len(resource.replicas), resource.per_host).run()
    for replica in resource.replicas:
        _assign_replica(replica, prefer, stop_if_fail)
    if resource.inner is not None:
        _allow_on_guest_nodes(resource, resource.inner)
        assign(resource.inner, prefer, stop_if_fail)
    resource.assigning, resource.assignment_final = False, True
    return None


def _assign_replica(replica: Replica, prefer: Node | None, stop_if_fail: bool) -> None:
    """Assign the address, connection and bundled resource of a replica whose container has been assigned."""
    cluster = replica.bundle.cluster
    if replica.ip is not None:
        assign(replica.ip, prefer, stop_if_fail)
    host = replica.container.assigned
    if replica.connection is not None:
        if host is not None and host.connection is not None:  # Nested connections must run on the same node.
            with_host = Colocation(
                "#replica-remote-with-host-remote", replica.connection, host.connection, INFINITY, explicit=False
            )
            add_colocation(cluster, with_host)
        assign(replica.connection, prefer, stop_if_fail)
    child = replica.child
    if child is None or child.parent is None:
        return
    # The bundled instance can run only in its own container.
    for node, entry in child.scores.items():
        if node is not replica.node:
            entry.ban(cluster.cause(CauseKind.LAUNCHER, -INFINITY))
        elif not is_threshold_reached(child, node):
            detail = CauseDetail.of("container", container=replica.container.id)
            entry.put(INFINITY, cluster.cause(CauseKind.LAUNCHER, INFINITY, detail=detail))
    # Otherwise, assigning this instance would first assign its whole clone.
    child.parent.assigning = True
    assign(child, replica.node, stop_if_fail)
    child.parent.assigning = False


def _allow_on_guest_nodes(bundle: Bundle, clone: Clone) -> None:
    """Allow the bundled resource on the bundle's own guest nodes, and ban it from all others."""
    own = {replica.node for replica in bundle.replicas}
    for node, entry in clone.scores.items():
        if node in own:
            entry.put(0)
        else:
            entry.ban(bundle.cluster.cause(CauseKind.LAUNCHER, -INFINITY))
