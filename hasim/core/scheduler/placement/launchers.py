"""Keeping resources with what launches them, and connections and fence devices off remote nodes.

Corresponds to `pcmk__primitive_internal_constraints` in Pacemaker.
"""

from __future__ import annotations

from hasim.cib.score import INFINITY
from hasim.core.constraints import Colocation
from hasim.core.resource import Primitive, Replica
from hasim.core.scheduler.remote import guest_of
from hasim.core.scheduler.unpack.colocation import add_colocation
from hasim.core.scores import CauseDetail, CauseKind

WITH_LAUNCHER = "#resource-with-container"
"""The id of the implied colocations of resources with their launchers."""
_BESIDE_CONTAINER = 10_000
"""The score of a bundle's connection being with its container; not INFINITY, as that may be on a remote node."""


def machine_of(resource: Primitive) -> Primitive | None:
    """The connection to the only node where a resource may run because of its meta-attribute ``container``, or None.

    ``container`` names a remote node, or the launcher of a guest node. For a connection the result is None: it runs on
    the same node as its launcher.
    """
    launcher = resource.launcher
    if launcher is None or resource.is_remote_connection:
        return None
    return launcher if launcher.is_remote_connection else guest_of(launcher)


def bind_to_machine(resource: Primitive) -> None:
    """Keep a resource with its launcher or on the launched node, and connections and fence devices off remote nodes."""
    launcher = resource.launcher
    if launcher is not None:
        if resource.is_remote_connection and not resource.may_nest:
            _avoid_remote_nodes(launcher)
        machine = machine_of(resource)
        if machine is not None:
            cause = resource.cluster.cause(CauseKind.LAUNCHER, -INFINITY, resource=machine.id)
            resource.scores.ban_others(lambda node: node.connection is machine, cause)
        else:
            score = _BESIDE_CONTAINER if resource.may_nest else INFINITY
            colocation = Colocation(WITH_LAUNCHER, resource, launcher, score, explicit=False)
            add_colocation(resource.cluster, colocation)
    if resource.is_remote_connection or resource.is_fence_device:
        _avoid_remote_nodes(resource)


def bind_replica(replica: Replica) -> None:
    """Keep the address of a replica with its container."""
    if replica.ip is not None:
        colocation = Colocation("#ip-with-container", replica.ip, replica.container, INFINITY, explicit=False)
        add_colocation(replica.bundle.cluster, colocation)


def _avoid_remote_nodes(resource: Primitive) -> None:
    cause = resource.cluster.cause(CauseKind.LAUNCHER, -INFINITY, detail=CauseDetail.of("remote-node"))
    resource.scores.ban_others(lambda node: node.connection is None, cause)
