"""Assign the members of a group in order.

Corresponds to `pcmk__group_assign` in Pacemaker.
"""

from hasim.core.node import Node
from hasim.core.resource import Group
from hasim.core.scheduler.placement.node_assignment import assign, record_tables

SCORE_LABEL = "pcmk__group_assign"


def assign_group(resource: Group, prefer: Node | None = None, stop_if_fail: bool = True) -> Node | None:
    """Assign a group's members in order, and return the node of the first assigned member."""
    if resource.assignment_final or not resource.children:
        resource.assignment_final = True
        return _get_node(resource)
    if resource.assigning:  # The colocations form a loop.
        return None
    resource.assigning = True
    first = resource.children[0]
    resource.role = first.current_role
    record_tables(resource, SCORE_LABEL)
    node: Node | None = None
    for member in resource.children:
        assigned = assign(member, prefer, stop_if_fail)
        node = node or assigned
    resource.next_role = first.effective_next_role
    resource.assigning, resource.assignment_final = False, True
    return node if resource.colocated else None


def _get_node(group: Group) -> Node | None:
    return next((member.assigned for member in group.children if member.assigned is not None), None)
