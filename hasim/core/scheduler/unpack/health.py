"""Create location constraints from node health attributes.

Corresponds to `pcmk__apply_node_health` and `pe__sum_node_health_scores` in Pacemaker.
"""

from hasim.core.cib.score import add, parse_score
from hasim.core.constraints import Location, NodeScore
from hasim.core.node import Node
from hasim.core.scheduler.unpack.location import add_location
from hasim.core.scheduler.working_set import WorkingSet
from hasim.core.scores import CauseKind

_PREFIX = "#health"


def measure_health(cluster: WorkingSet) -> None:
    """Set each node's health to the sum of its health attributes, or None if there is no health strategy."""
    if cluster.options.health_strategy != "none":
        for node in cluster.nodes:
            node.health = _sum_health(cluster, node)


def _sum_health(cluster: WorkingSet, node: Node) -> int:
    """Add up a node's ``#health`` attributes, each of which is a color or a score."""
    options = cluster.options
    colors = {"red": options.health_red, "yellow": options.health_yellow, "green": options.health_green}
    total = options.health_base if options.health_strategy == "progressive" else 0
    for name, value in node.attributes.items():
        if name.startswith(_PREFIX):
            color_score = colors.get(value.lower())
            total = add(total, parse_score(value) if color_score is None else color_score)
    return total


def constrain_by_health(cluster: WorkingSet) -> None:
    """Give each top-level resource a location constraint for each node whose health is not 0."""
    for node in cluster.nodes:
        health = node.health
        if not health:
            continue
        for resource in cluster.resources:
            if health > 0 or not resource.allow_unhealthy_nodes:
                entries = (NodeScore(node, health),)
                add_location(cluster, Location(node.name, resource, entries, kind=CauseKind.HEALTH))
