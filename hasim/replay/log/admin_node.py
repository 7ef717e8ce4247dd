"""Selection of the node that runs the actions of a session and answers its queries."""

from hasim.core.cib import Cib, Element
from hasim.core.errors import UnknownNameError, VerbError, check_name
from hasim.core.resource import Resource
from hasim.core.scheduler.unpack.cib import unpack_cluster
from hasim.i18n import translate
from hasim.simulator.stack import World
from hasim.simulator.stack.faults.kill_commands import index_resources
from hasim.simulator.stack.status.cluster_status import get_current_cib, unpack_cached
from hasim.simulator.stack.status.viewpoint import Viewpoint, find_viewpoint
from hasim.util.caching import cache_by_identity


def choose_viewpoint(world: World, seen_from: str | None, lang: str) -> Viewpoint | None:
    """Return the viewpoint of a query, or None if the cluster is down. Raises UnknownNameError for a bad node."""
    viewpoint = find_viewpoint(world, seen_from)
    if seen_from is not None:
        check_name("node", seen_from, world.machines, lang)
        if viewpoint is None:
            raise UnknownNameError(translate("viewpoint.down", lang, node=seen_from))
    return viewpoint


def require_admin_node(world: World, lang: str) -> str:
    """Return the node on which to run cluster commands. Raises VerbError if the cluster is down."""
    viewpoint = find_viewpoint(world)
    if viewpoint is None:
        raise VerbError(translate("session.cluster_down", lang))
    return viewpoint.node


def read_resources(world: World) -> dict[str, Resource]:
    """Return all resources by id, from the saved configuration if the cluster is down."""
    cib = get_current_cib(world)
    if cib is None:
        return {}
    return index_resources(unpack_cached(cib, int(world.now), world.timezone))


def find_plain_resource(world: World, name: str) -> Resource | None:
    """Return a configured primitive or group without its status, which is slow to read, or None for anything else.

    The instances of a clone or a bundle depend on the status.
    """
    cib = get_current_cib(world)
    return _index_plain_resources(cib.configuration).get(name) if cib is not None else None


@cache_by_identity(4)
def _index_plain_resources(configuration: Element) -> dict[str, Resource]:
    cluster = unpack_cluster(Cib.empty().with_section(configuration), now=0)
    resources = index_resources(cluster)
    return {name: each for name, each in resources.items() if each.top.element.tag in ("primitive", "group")}
