"""Read the resources and constraints of a CIB without running the scheduler."""

from collections.abc import Iterator
from itertools import combinations, product

from hasim.core.cib import Cib, Element
from hasim.core.cib.value_parsing import parse_boolean
from hasim.core.resource import Group, Resource
from hasim.core.scheduler.unpack.cib import unpack_cluster
from hasim.core.scheduler.unpack.colocation import unpack_colocation
from hasim.core.scheduler.unpack.location import unpack_location
from hasim.core.scheduler.working_set import WorkingSet
from hasim.simulator.linux.time_formats import get_timezone
from hasim.simulator.stack.world import World


def list_leaf_ids(resource: Resource) -> list[str]:
    """List the ids of the primitives in a resource. An id occurs once for each instance of a clone."""
    return [leaf.configured_id for leaf in resource.leaves()]


def list_member_ids(group: Group) -> list[str]:
    """List the ids of a group's members, in order."""
    return [member.configured_id for member in group.children]


def iter_ordered_pairs(order: Element) -> Iterator[tuple[tuple[str, str], tuple[str, str]]]:
    """Yield every two (resource, action) pairs that an ``rsc_order`` element orders, the earlier one first."""
    first = order.get("first")
    then = order.get("then")
    if first and then:
        action = order.get("first-action") or "start"
        yield (first, action), (then, order.get("then-action") or action)
    earlier: list[tuple[str, str]] = []  # The members of the previous resource sets.
    for element in order.all("resource_set"):
        action = element.get("action") or "start"
        members = [(member.id, action) for member in element.all("resource_ref")]
        yield from product(earlier, members)
        if parse_boolean(element.get("sequential")) is not False:
            yield from combinations(members, 2)
        earlier += members


def unpack_with_constraints(cib: Cib, world: World) -> WorkingSet:
    """Unpack a CIB, including its location and colocation constraints, at the time of a world."""
    cluster = unpack_cluster(cib, int(world.now), zone=get_timezone(world.timezone))
    for element in cluster.cib.constraints.all("rsc_location"):
        unpack_location(cluster, element)
    for element in cluster.cib.constraints.all("rsc_colocation"):
        unpack_colocation(cluster, element)
    return cluster


def list_resources(cluster: WorkingSet | None) -> list[Resource]:
    """List the configured resources, including the members of groups and clones."""
    if cluster is None:
        return []
    return [each for top in cluster.resources for each in top.walk() if not each.removed]
