"""Match interleaved clone instances by node, and unassign instances that have no match.

Corresponds to `pcmk__find_compatible_instance` and `unassign_if_mandatory` in Pacemaker.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from hasim.core.roles import Role
from hasim.core.scheduler.actions.flags import OPTIONAL, RUNNABLE
from hasim.core.scheduler.history.result_codes import AgentStatus
from hasim.core.scheduler.placement.node_assignment import unassign
from hasim.core.scheduler.placement.node_order import sort_by_preference

if TYPE_CHECKING:
    from hasim.core.node import Node
    from hasim.core.resource import Bundle, Clone, Primitive, Resource


def get_single_node(resource: Resource, *, current: bool) -> Node | None:
    """Return a resource's assigned node, or its active node if `current`. Return None unless there is exactly one."""
    nodes = resource.current_nodes if current else resource.assigned_nodes
    return nodes[0] if len(nodes) == 1 else None


def find_interleave_partner(resource: Resource, clone: Clone | Bundle, *, current: bool) -> Resource | None:
    """Return the first instance of `clone` on the same node as `resource`, or else on its best allowed node."""
    node = get_single_node(resource, current=current)
    if node is not None:
        return next((instance for place, instance in _list_placed(clone, current=current) if place is node), None)
    instance_by_node: dict[Node, Resource] = {}
    for place, instance in _list_placed(clone, current=current):
        instance_by_node.setdefault(place, instance)
    if not instance_by_node:
        return None
    nodes = (entry.node for entry in sort_by_preference(resource.cluster, resource.scores.values()))
    return next((instance_by_node[node] for node in nodes if node in instance_by_node), None)


def _list_placed(clone: Clone | Bundle, *, current: bool) -> Iterator[tuple[Node, Resource]]:
    """Yield (node, instance) for each unblocked instance that is on exactly one node, in list order."""
    for instance in clone.instances:
        node = get_single_node(instance, current=current)
        if node is not None and not instance.is_blocked:
            yield node, instance


def withdraw_instance(instance: Resource) -> bool:
    """Unassign an instance so that it cannot run, and return whether it was assigned to a node."""
    changed = False
    for leaf in instance.leaves():
        changed = changed or leaf.assigned is not None
        unassign(leaf)
        leaf.assignment_final = True
        leaf.next_role = Role.STOPPED
        adapt_to_no_node(leaf)
    return changed


def adapt_to_no_node(leaf: Primitive) -> None:
    """Update the actions of an unassigned primitive so that it must stop and cannot start."""
    for action in leaf.actions:
        expects_stopped = action.meta.get("op_target_rc") == str(AgentStatus.NOT_RUNNING)
        if action.task == "stop":
            action.flags &= ~OPTIONAL
        elif action.task == "start" or (action.interval and not expects_stopped):
            action.flags &= ~RUNNABLE
