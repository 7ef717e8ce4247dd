"""Count the configured nodes and resources."""

from collections.abc import Iterator
from dataclasses import dataclass

from hasim.core.scheduler.model import Primitive, Resource, Role, WorkingSet
from hasim.simulator.tools.pacemaker.status_format.display_options import DisplayOptions
from hasim.simulator.tools.pacemaker.status_format.primitive import is_disabled


@dataclass(frozen=True, slots=True)
class ResourceCounts:
    """The total, disabled, and blocked counts of resource instances."""

    instances: int
    disabled: int
    blocked: int


def count_resources(cluster: WorkingSet) -> ResourceCounts:
    """Count resource instances, excluding inactive instances that were removed from the configuration."""
    counted = list(_iter_leaves(cluster))
    return ResourceCounts(len(counted), sum(map(is_disabled, counted)), sum(leaf.blocked for leaf in counted))


def _iter_leaves(cluster: WorkingSet) -> Iterator[Resource]:
    """Yield the primitives, and other resources without members."""
    for top in cluster.resources:
        for part in top.walk():
            if isinstance(part, Primitive):
                if not part.removed or part.role > Role.STOPPED:
                    yield part
            elif not part.children and not part.removed:
                yield part


def format_node_count(cluster: WorkingSet) -> str:
    """Return the text for the number of nodes, such as `2 nodes configured`."""
    number = len(cluster.nodes)
    return f"{number} node{'' if number == 1 else 's'} configured"


def format_resource_count(counts: ResourceCounts, style: DisplayOptions) -> str:
    """Return the text for the numbers of resources, such as `4 resource instances configured (1 DISABLED)`."""
    plain = style.dialect.uses_legacy_status_format
    noun = "resource" if plain else "resource instance"
    text = f"{counts.instances} {noun}{'' if counts.instances == 1 else 's'} configured"
    wording = "BLOCKED from starting due to failure" if plain else "BLOCKED from further action due to failure"
    remarks = [f"{counts.disabled} DISABLED"] if counts.disabled else []
    remarks += [f"{counts.blocked} {wording}"] if counts.blocked else []
    return text + (f" ({', '.join(remarks)})" if remarks else "")
