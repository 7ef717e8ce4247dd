"""Assign resources to nodes, and unassign them.

Corresponds to `pcmk__assign_resource` and `pcmk__unassign_resource` in Pacemaker.
"""

from collections.abc import Callable

from hasim.core.node import Node
from hasim.core.resource import Primitive, Resource
from hasim.core.roles import Role
from hasim.core.scores import ScoreEntry, ScoreRecord

ASSIGNERS: dict[type[Resource], Callable[..., Node | None]] = {}
"""The assignment function for each resource type. `assign_all` fills it in to avoid a circular import."""


def assign(resource: Resource, prefer: Node | None = None, stop_if_fail: bool = True) -> Node | None:
    """Assign `resource` to a node, after the resources that it depends on, and return the (first) assigned node.

    `prefer` is chosen if no other node is better. With `stop_if_fail`, a resource that cannot run anywhere is
    scheduled to stop. Otherwise, it is left unassigned for now.
    """
    return ASSIGNERS[type(resource)](resource, prefer, stop_if_fail)


def place(resource: Resource, entry: ScoreEntry | None, *, force: bool = False, stop: bool = True) -> None:
    """Assign `resource` and its descendants to the node of `entry`, or to no node.

    Unless `force` is true, a node that is unavailable or has a negative score is rejected. A guest node does not have
    to be available yet. With `stop`, a resource that gets no node is scheduled to stop.
    """
    if resource.children:
        for child in resource.children:
            place(child, entry, force=force, stop=stop)
        return
    if entry is not None and not force and (entry.score < 0 or not (entry.node.available or entry.node.is_guest)):
        entry = None
    if resource.assigned is not None:
        _release(resource)
    resource.assignment_final = True
    if entry is None:
        if stop:
            resource.next_role = Role.STOPPED
        return
    resource.assigned, resource.assigned_score = entry.node, entry.score
    entry.count += 1
    entry.node.assigned_count += 1
    _use_capacity(resource, entry.node, 1)


def unassign(resource: Resource) -> None:
    """Unassign `resource` and its descendants so that they can be assigned again."""
    for child in resource.children:
        unassign(child)
    resource.assignment_final = False
    if resource.assigned is not None:
        _release(resource)


def _release(resource: Resource) -> None:
    node = resource.assigned
    assert node is not None  # Checked by the caller.
    node.assigned_count -= 1
    _use_capacity(resource, node, -1)
    resource.assigned = None


def _use_capacity(resource: Resource, node: Node, sign: int) -> None:
    """Subtract a resource's utilization from a node's free capacity, or give it back if `sign` is -1."""
    if isinstance(resource, Primitive):
        for name, amount in resource.utilization.items():
            if name in node.capacity:
                node.capacity[name] -= sign * amount


def record_table(resource: Resource, function: str) -> None:
    """Record a resource's scores for ``crm_simulate -s``, unless the resource was removed."""
    if resource.removed or not resource.cluster.keeps_scores:
        return
    records = resource.cluster.records
    for entry in resource.scores.sort_by_node():
        records.append(ScoreRecord(function, resource.id, entry.node.name, entry.score, entry.causes))


def record_tables(resource: Resource, function: str) -> None:
    """Record the scores of a resource and its descendants for ``crm_simulate -s``."""
    if not resource.removed:
        record_table(resource, function)
        for child in resource.children:
            record_tables(child, function)
