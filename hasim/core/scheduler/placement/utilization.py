"""Compare the utilization of resources with the free capacity of nodes.

Corresponds to `pcmk__ban_insufficient_capacity`, `pcmk__consume_node_capacity` and `pcmk__compare_node_capacities` in
Pacemaker.
"""

from collections.abc import Mapping

from hasim.core.cib.score import INFINITY
from hasim.core.constraints import Colocation
from hasim.core.node import Node
from hasim.core.resource import Bundle, Clone, Group, Primitive, Resource
from hasim.core.scheduler.placement.colocate import ColocationEffect, get_colocation_effect
from hasim.core.scheduler.placement.node_order import compare_capacity
from hasim.core.scheduler.unpack.colocation import list_this_with, list_with_this
from hasim.core.scores import CauseDetail, CauseKind


def ban_insufficient_capacity(resource: Primitive) -> Node | None:
    """Ban the nodes that lack the capacity for `resource` and all resources that must be colocated with it.

    If no node can hold all of them, ban only the nodes that cannot hold the resource itself, and return the node with
    the most free capacity as a tiebreaker.
    """
    cluster = resource.cluster
    if cluster.options.placement_strategy == "default":
        return None
    needed = _sum_utilization(_collect_colocated(resource, {}))
    usable = [entry for entry in resource.scores.values() if entry.node.available and entry.score >= 0]
    freest: Node | None = None
    fitting_nodes = 0
    for entry in usable:
        fitting_nodes += _has_capacity(entry.node, needed)
        if freest is None or compare_capacity(entry.node.capacity, freest.capacity) < 0:
            freest = entry.node
    if not fitting_nodes:
        needed = dict(resource.utilization)
    for entry in resource.scores.values():
        if entry.node.available and not _has_capacity(entry.node, needed):
            detail = _describe_shortage(entry.node, needed) if cluster.explain else None
            entry.ban(cluster.cause(CauseKind.CAPACITY, -INFINITY, detail=detail))
    return None if fitting_nodes else freest


def _has_capacity(node: Node, needed: Mapping[str, int]) -> bool:
    return all(node.capacity.get(name, 0) >= amount for name, amount in needed.items())


def _describe_shortage(node: Node, needed: Mapping[str, int]) -> CauseDetail:
    short = (name for name, amount in needed.items() if node.capacity.get(name, 0) < amount)
    shortage = ", ".join(f"{name} {node.capacity.get(name, 0)} < {needed[name]}" for name in short)
    return CauseDetail.of("shortage", found=shortage)


def _collect_colocated(resource: Resource, colocated: dict[Resource, None]) -> dict[Resource, None]:
    """Add `resource` and all resources that must be colocated with it to `colocated`, and return the result."""
    if resource in colocated:
        return colocated
    colocated[resource] = None
    if isinstance(resource, Group):
        for member in _list_counted_members(resource):
            _collect_colocated(member, colocated)
    for colocation in list_this_with(resource):
        if _is_mandatory_colocation(colocation, resource, colocation.primary):
            _collect_colocated(colocation.primary, colocated)
    for colocation in list_with_this(resource):
        any_instance_will_do = isinstance(resource, Clone) and not isinstance(colocation.dependent, Clone)
        if not any_instance_will_do and _is_mandatory_colocation(colocation, colocation.dependent, resource):
            _collect_colocated(colocation.dependent, colocated)
    return colocated


def _is_mandatory_colocation(colocation: Colocation, dependent: Resource, primary: Resource) -> bool:
    if colocation.score < INFINITY:
        return False
    return get_colocation_effect(dependent, primary, colocation, preview=True) is ColocationEffect.LOCATION


def _list_counted_members(group: Group) -> list[Resource]:
    """Return the group members whose utilization counts. In a non-colocated group, only the first member counts."""
    together = group.colocated or isinstance(group.parent, Clone)
    return group.children if together else group.children[:1]


def _sum_utilization(resources: dict[Resource, None]) -> dict[str, int]:
    """Return the total utilization of the unassigned resources. The dictionary serves as an ordered set."""
    total: dict[str, int] = {}
    for resource in resources:
        if not resource.assignment_final:
            _add_utilization(resource, resources, total)
    return total


def _add_utilization(resource: Resource, together: dict[Resource, None], total: dict[str, int]) -> None:
    """Add what a resource needs on one node to `total`, except for children that `together` already counts."""
    match resource:
        case Primitive():
            for name, amount in resource.utilization.items():
                total[name] = total.get(name, 0) + amount
        case Group():
            for member in _list_counted_members(resource):
                if not member.assignment_final and member not in together:
                    _add_utilization(member, together, total)
        case Bundle():
            for container in resource.instances[:1]:
                _add_utilization(container, together, total)
        case Clone():
            _add_clone_utilization(resource, together, total)


def _add_clone_utilization(clone: Clone, together: dict[Resource, None], total: dict[str, int]) -> None:
    """Count a single instance of a clone, preferably one that has a member among the colocated resources."""
    if any(instance in together for instance in clone.children):
        return
    for instance in clone.children:
        if any(member in together for member in instance.children):
            _add_utilization(instance, together, total)
            return
    if clone.children:
        _add_utilization(clone.children[0], together, total)
