"""Assign the members of a group in order.

Corresponds to `pcmk__group_assign` in Pacemaker.
"""

from __future__ import annotations

from hasim.core.node import Node
from hasim.core.resource import Group
from hasim.core.scheduler.placement.node_assignment import assign, record_tables

FUNCTION = "pcmk__group_assign"


def assign_group(resource: Group, prefer: Node | None = None, stop_if_fail: bool = True) -> Node | None:
    """Assign a group's members in order, and return the node of the first assigned member."""
    if resource.decided or resource.deciding or not resource.children:
        resource.decided = resource.decided or not resource.children
        return _node(resource) if resource.decided else None
    resource.deciding = True
    first = resource.children[0]
    resource.role = first.current_role
    record_tables(resource, FUNCTION)
    node: Node | None = None
    for member in resource.children:
        assigned = assign(member, prefer, stop_if_fail)
        node = node or assigned
    resource.next_role = first.coming_role
    resource.deciding, resource.decided = False, True
    return node if resource.colocated else None


def _node(group: Group) -> Node | None:
    return next((member.assigned for member in group.children if member.assigned is not None), None)
