"""Selection of the node whose copy of the CIB answers a query. The copies differ while the cluster is partitioned."""

from dataclasses import dataclass

from hasim.core.cib import Cib
from hasim.i18n import translate
from hasim.simulator.stack.status.cluster_nodes import list_cluster_nodes
from hasim.simulator.stack.world import Simulation, World
from hasim.util.caching import cache_by_identity


@dataclass(frozen=True, slots=True)
class Viewpoint:
    """A node that runs Pacemaker, with its copy of the CIB and the Corosync membership of its partition."""

    node: str
    cib: Cib
    members: tuple[str, ...]
    is_quorate: bool
    is_partitioned: bool
    """Whether Pacemaker also runs in another partition."""

    @property
    def label(self) -> str:
        """The node that the output must name, or "" if the cluster is not partitioned."""
        return self.node if self.is_partitioned else ""


def find_viewpoint(world: World | Simulation, seen_from: str | None = None) -> Viewpoint | None:
    """Return the viewpoint of `seen_from`, or None if Pacemaker is not running there.

    The default is the first node of the quorate partition, or else of the largest one.
    """
    if seen_from is None and isinstance(world, World):
        return _recall_viewpoint(world)
    return _choose_viewpoint(world, seen_from)


@cache_by_identity(4)
def _recall_viewpoint(world: World) -> Viewpoint | None:
    return _choose_viewpoint(world, None)


def _choose_viewpoint(world: World | Simulation, seen_from: str | None) -> Viewpoint | None:
    nodes = list_cluster_nodes(world)
    if seen_from in world.nodes and seen_from not in nodes:  # A quorum server sees only itself.
        nodes = (seen_from,)
    copies = {node: cib for node in nodes if (cib := world.stacks[node].cib) and world.machines[node].on}
    rings = {node: corosync for node in copies if (corosync := world.stacks[node].corosync) is not None}
    links = world.network.links
    has_link_fault = any(link.unplugged or link.cuts or link.unreachable for link in links)

    def rank(node: str) -> tuple[bool, bool, int, int, bool, bool]:
        """Return a key that is highest for the node whose CIB is most likely to be up to date."""
        quorate, size = (rings[node].quorate, len(rings[node].members)) if node in rings else (False, 0)
        # A node that was just cut off still has quorum, and a node that is joining still has an old CIB.
        peers = sum(any(link.is_connected(node, peer) for link in links) for peer in copies) if has_link_fault else 0
        has_address = world.network.addresses.get(node) in world.machines[node].addresses
        is_current = "corosync" not in world.stacks[node].frozen  # A frozen Corosync keeps its last membership.
        cib_has_quorum = copies[node].root.get("have-quorum") == "1"
        return is_current, quorate, size, peers, has_address, cib_has_quorum

    node = seen_from or max(copies, key=rank, default="")
    if node not in copies:
        return None
    members = (rings[node].members if node in rings else ()) or (node,)
    is_quorate = node in rings and rings[node].quorate
    is_partitioned = any(other not in members for other in rings)
    return Viewpoint(node, copies[node], members, is_quorate, is_partitioned)


def append_viewpoint(text: str, node: str, lang: str) -> str:
    """Append "(as seen from NODE)" to a text, unless `node` is empty."""
    return translate("viewpoint.suffix", lang, text=text, node=node) if node else text


def is_outside_partition(cib: Cib, node: str) -> bool:
    """Return whether a CIB records that the node is not a member."""
    return any(state.get("uname") == node and state.get("in_ccm") in ("false", "0") for state in cib.status.children)
