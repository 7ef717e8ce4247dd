"""Ban resources from nodes by setting their scores to -INFINITY.

Corresponds to `resource_location` in Pacemaker.
"""

from hasim.core.cib.score import INFINITY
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
    """Set the score of a resource and its descendants on `node` to -INFINITY."""
    cause = resource.cluster.cause(kind, -INFINITY, id, through, detail=detail)
    for part in resource.walk():
        part.scores.ban(node, cause)


def ban_everywhere(
    resource: Resource, kind: CauseKind, *, id: str = "", through: str = "", detail: CauseDetail | None = None
) -> None:
    """Ban a resource and its descendants from all nodes, and unassign it."""
    cause = resource.cluster.cause(kind, -INFINITY, id, through, detail=detail)
    for part in resource.walk():
        for node in part.cluster.nodes:
            part.scores.ban(node, cause)
    resource.assigned = None


def reset_to_banned(
    resource: Resource, kind: CauseKind, *, id: str = "", through: str = "", detail: CauseDetail | None = None
) -> None:
    """Replace a resource's score table with one that bans all nodes. Its children are not affected."""
    resource.scores.clear()
    cause = resource.cluster.cause(kind, -INFINITY, id, through, detail=detail)
    for node in resource.cluster.nodes:
        resource.scores.ban(node, cause)
