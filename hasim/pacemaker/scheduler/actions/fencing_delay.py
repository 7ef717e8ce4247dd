"""The option priority-fencing-delay, which favours the more important node if two halves fence each other.

Corresponds to `node_priority_fencing_delay` in Pacemaker.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from hasim.cib.duration import parse_duration, to_seconds
from hasim.pacemaker.scheduler.node import NodeKind
from hasim.pacemaker.scheduler.resource import Primitive
from hasim.pacemaker.scheduler.roles import Role

if TYPE_CHECKING:
    from hasim.pacemaker.scheduler.cluster import WorkingSet
    from hasim.pacemaker.scheduler.node import Node


def priority_fencing_delay(cluster: WorkingSet) -> int:
    """Return the configured delay in seconds, 0 for none."""
    return to_seconds(parse_duration(cluster.options.values.get("priority-fencing-delay")))


def delay_for(cluster: WorkingSet, target: Node) -> int:
    """Seconds by which the fencing of a node is to be delayed.

    There is a delay only for a node with the highest priority, only if this partition has no majority of the nodes,
    and only if the nodes have different priorities.
    """
    if target.online or target.kind is not NodeKind.CLUSTER:
        return 0
    members = [node for node in cluster.nodes if node.kind is NodeKind.CLUSTER]
    priorities = {node: _priority(node) for node in members}
    highest = max(priorities.values(), default=0)
    if sum(node.online for node in members) > len(members) // 2:
        return 0
    if highest == min(priorities.values(), default=0) or priorities[target] < highest:
        return 0
    return priority_fencing_delay(cluster)


def _priority(node: Node) -> int:
    """Return the sum of the priorities of the resources active on a node; a promoted instance counts one more."""
    active = [leaf for leaf in node.running if isinstance(leaf, Primitive) and not leaf.failed]
    return sum(leaf.priority + (leaf.priority != 0 and leaf.role is Role.PROMOTED) for leaf in active)
