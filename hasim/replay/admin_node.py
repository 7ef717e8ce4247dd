"""Selection of the node on which the actions of a session run their commands."""

from __future__ import annotations

from hasim.cluster import World
from hasim.cluster.faults.kill_commands import index_resources
from hasim.cluster.status.cluster_status import get_current_cib, get_node_cib, unpack_cached
from hasim.core.resource import Resource
from hasim.i18n import translate
from hasim.replay.errors import VerbError


def find_admin_node(world: World) -> str | None:
    """Return the first node in the quorate partition (or else the largest one), or None if the cluster is down."""
    copies = {node: copy for node in world.nodes if (copy := get_node_cib(world, node)) is not None}

    def rank(node: str) -> tuple[bool, int]:
        # A node that was just cut off still reports quorum, so count its reachable peers too.
        peers = sum(any(link.is_connected(node, peer) for link in world.network.links) for peer in copies)
        return copies[node].root.get("have-quorum") == "1", peers

    return max(copies, key=rank, default=None)


def require_admin_node(world: World, lang: str) -> str:
    """Return the node on which to run cluster commands. Raises VerbError if the cluster is down."""
    node = find_admin_node(world)
    if node is None:
        raise VerbError(translate("session.cluster_down", lang))
    return node


def read_resources(world: World) -> dict[str, Resource]:
    """Return all resources by id, from the saved configuration if the cluster is down."""
    node = find_admin_node(world)
    copy = get_node_cib(world, node) if node else get_current_cib(world)
    return index_resources(unpack_cached(copy, int(world.now), world.timezone)) if copy is not None else {}
