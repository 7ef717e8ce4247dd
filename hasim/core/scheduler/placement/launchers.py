"""Colocate resources with their launchers, and ban connections and fence devices from remote nodes.

Corresponds to `pcmk__primitive_internal_constraints` in Pacemaker.
"""

from hasim.core.cib.score import INFINITY
from hasim.core.constraints import Colocation
from hasim.core.resource import Primitive, Replica
from hasim.core.scheduler.remote import find_guest_connection
from hasim.core.scheduler.unpack.colocation import add_colocation
from hasim.core.scores import CauseDetail, CauseKind

LAUNCHER_COLOCATION_ID = "#resource-with-container"
"""The ID of the implicit colocations between resources and their launchers."""
_CONNECTION_COLOCATION_SCORE = 10_000
"""The score that colocates a connection with its container. It is finite because the host may be a remote node."""


def find_host_connection(resource: Primitive) -> Primitive | None:
    """Return the connection of the node named by a resource's ``container`` meta-attribute, or None.

    ``container`` names a remote node or the launcher of a guest node. If the resource is itself a connection, the
    result is None, because it runs on the same node as its launcher.
    """
    launcher = resource.launcher
    if launcher is None or resource.is_remote_connection:
        return None
    return launcher if launcher.is_remote_connection else find_guest_connection(launcher)


def bind_to_launcher(resource: Primitive) -> None:
    """Tie a resource to its launcher or guest node, and ban connections and fence devices from remote nodes."""
    launcher = resource.launcher
    if launcher is not None:
        if resource.is_remote_connection and not resource.may_nest:
            _avoid_remote_nodes(launcher)
        host_connection = find_host_connection(resource)
        if host_connection is not None:
            cause = resource.cluster.cause(CauseKind.LAUNCHER, -INFINITY, resource=host_connection.id)
            resource.scores.ban_others(lambda node: node.connection is host_connection, cause)
        else:
            score = _CONNECTION_COLOCATION_SCORE if resource.may_nest else INFINITY
            colocation = Colocation(LAUNCHER_COLOCATION_ID, resource, launcher, score, explicit=False)
            add_colocation(resource.cluster, colocation)
    if resource.is_remote_connection or resource.is_fence_device:
        _avoid_remote_nodes(resource)


def bind_replica(replica: Replica) -> None:
    """Colocate a replica's IP address with its container."""
    if replica.ip is not None:
        colocation = Colocation("#ip-with-container", replica.ip, replica.container, INFINITY, explicit=False)
        add_colocation(replica.bundle.cluster, colocation)


def _avoid_remote_nodes(resource: Primitive) -> None:
    cause = resource.cluster.cause(CauseKind.LAUNCHER, -INFINITY, detail=CauseDetail.of("remote-node"))
    resource.scores.ban_others(lambda node: node.connection is None, cause)
