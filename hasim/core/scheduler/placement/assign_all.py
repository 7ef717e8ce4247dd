"""Unpack the constraints and assign each primitive to a node.

================ ======================================================================
node_criteria    applies stickiness, migration thresholds, and exclusive discovery
colocated_scores adds the scores of dependents to the scores of their primaries
colocate         applies colocations to the dependents of an assigned primary
primitive        assigns a primitive (`node_assignment`, `node_order`, `utilization`)
group, clone     assign groups and clones (`instance_order`)
bundle           assigns containers and bundled resources (`launchers`)
promotable       chooses the instances to promote
================ ======================================================================

Corresponds to `assign_resources` and `apply_node_criteria` in Pacemaker.
"""

from functools import cmp_to_key

from hasim.core.cib.score import INFINITY
from hasim.core.constraints import OrderingConstraint
from hasim.core.node import Node
from hasim.core.resource import Bundle, Clone, Group, Primitive, Resource
from hasim.core.scheduler.history.shutdown_lock import apply_locks
from hasim.core.scheduler.placement.bundle import assign_bundle
from hasim.core.scheduler.placement.clone import assign_clone
from hasim.core.scheduler.placement.colocated_scores import ScoreMergeOptions, add_colocated_scores
from hasim.core.scheduler.placement.group import assign_group
from hasim.core.scheduler.placement.launchers import bind_replica, bind_to_launcher
from hasim.core.scheduler.placement.node_assignment import ASSIGNERS, assign
from hasim.core.scheduler.placement.node_criteria import add_stickiness, check_thresholds
from hasim.core.scheduler.placement.node_order import sort_by_preference
from hasim.core.scheduler.placement.primitive import assign_primitive
from hasim.core.scheduler.unpack.colocation import add_group_colocations, unpack_colocation
from hasim.core.scheduler.unpack.health import constrain_by_health, measure_health
from hasim.core.scheduler.unpack.location import apply_locations, unpack_location
from hasim.core.scheduler.unpack.tickets import unpack_ticket
from hasim.core.scheduler.working_set import WorkingSet
from hasim.core.scores import ScoreTable

ASSIGNERS.update({Primitive: assign_primitive, Group: assign_group, Clone: assign_clone, Bundle: assign_bundle})


def prepare(cluster: WorkingSet) -> None:
    """Unpack the constraints, and apply all scores that do not depend on the placement of other resources."""
    measure_health(cluster)
    constrain_by_health(cluster)
    for element in cluster.cib.constraints.children:
        match element.tag:
            case "rsc_location":
                unpack_location(cluster, element)
            case "rsc_colocation":
                unpack_colocation(cluster, element)
            case "rsc_ticket":
                unpack_ticket(cluster, element)
            case "rsc_order":
                ordering = OrderingConstraint(element.id, element)
                cluster.orderings.append(ordering)
                cluster.constraint_log.append(ordering)
    apply_locks(cluster)
    apply_locations(cluster)
    add_stickiness(cluster)
    check_thresholds(cluster)


def assign_all(cluster: WorkingSet) -> None:
    """Assign all resources, starting with remote connections, and append their scores to `WorkingSet.records`."""
    for resource in cluster.resources:
        _add_internal_colocations(cluster, resource)
    if cluster.options.placement_strategy != "default":
        _sort_by_scores(cluster)
    connections = [
        resource for resource in cluster.resources if isinstance(resource, Primitive) and resource.is_remote_connection
    ]
    for connection in connections:  # Connections determine which remote nodes are available.
        assign(connection, connection.partial_target)
    for resource in cluster.resources:
        if resource not in connections:
            assign(resource)


def _add_internal_colocations(cluster: WorkingSet, resource: Resource) -> None:
    """Add the colocations that groups, bundles, and launchers imply."""
    if isinstance(resource, Clone) and resource.ordered:
        resource.children.sort(key=lambda instance: instance.instance or 0)
    for child in resource.children:
        _add_internal_colocations(cluster, child)
        if isinstance(child, Primitive) and child.replica is not None and child is child.replica.ip:
            bind_replica(child.replica)
    if isinstance(resource, Group):
        add_group_colocations(cluster, resource)
    elif isinstance(resource, Primitive) and resource.managed:
        bind_to_launcher(resource)


def _sort_by_scores(cluster: WorkingSet) -> None:
    """Sort resources of equal priority so that those with the highest scores are assigned first."""
    nodes = [entry.node for entry in sort_by_preference(cluster, (node.default_entry for node in cluster.nodes))]
    tables = {resource: _get_preferences(resource) for resource in cluster.resources}

    def compare(left: Resource, right: Resource) -> int:
        if left.priority != right.priority:
            return right.priority - left.priority
        # Compare the scores on each resource's current node, and then on every node from best to worst.
        by_current = _get_score(tables[right], right.current_node) - _get_score(tables[left], left.current_node)
        if by_current:
            return by_current
        for node in nodes:
            difference = _get_score(tables[right], node) - _get_score(tables[left], node)
            if difference:
                return difference
        return 0

    cluster.resources.sort(key=cmp_to_key(compare))


def _get_preferences(resource: Resource) -> ScoreTable:
    """Return a resource's scores combined with those of the resources that it is colocated with."""
    return add_colocated_scores(resource, None, None, 1.0, ScoreMergeOptions(resource, follow_primaries=True))


def _get_score(table: ScoreTable, node: Node | None) -> int:
    entry = table.get(node) if node is not None else None
    return -INFINITY if entry is None else entry.score
