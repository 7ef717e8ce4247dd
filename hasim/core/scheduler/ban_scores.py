"""Banning resources from nodes, by scores of -INFINITY.

Corresponds to `resource_location` in Pacemaker.
"""

from __future__ import annotations

from hasim.cib.score import INFINITY
from hasim.core.node import Node
from hasim.core.resource import Resource
from hasim.core.scores import CauseDetail, CauseKind


def ban(
    resource: Resource,
    node: Node,
    kind: CauseKind,
    *,
    id: str = "",
    through: str = "",
    detail: CauseDetail | None = None,
) -> None:
    """Make the score of the resource and all its parts on `node` -INFINITY."""
    cause = resource.cluster.cause(kind, -INFINITY, id, through, detail=detail)
    for part in resource.walk():
        part.scores.ban(node, cause)


def ban_everywhere(
    resource: Resource, kind: CauseKind, *, id: str = "", through: str = "", detail: CauseDetail | None = None
) -> None:
    """Ban the resource and all its parts from all nodes of the cluster, and take back its assignment to a node."""
    cause = resource.cluster.cause(kind, -INFINITY, id, through, detail=detail)
    for part in resource.walk():
        for node in part.cluster.nodes:
            part.scores.ban(node, cause)
    resource.assigned = None


def reset_to_banned(
    resource: Resource, kind: CauseKind, *, id: str = "", through: str = "", detail: CauseDetail | None = None
) -> None:
    """Replace the score table of the resource by one that bans it from all nodes; its parts keep theirs."""
    resource.scores.clear()
    cause = resource.cluster.cause(kind, -INFINITY, id, through, detail=detail)
    for node in resource.cluster.nodes:
        resource.scores.ban(node, cause)
