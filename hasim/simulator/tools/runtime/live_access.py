"""The live cluster connection and program context for tools that run on a simulated node."""

from dataclasses import dataclass

from hasim.core.cib.cluster_connection import ClusterMember, NotConnectedError, PacemakerdStatus
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.stack.live_cluster import LiveCluster
from hasim.simulator.stack.world import Simulation


class LiveClusterConnection(LiveCluster):
    """`ClusterConnection` for a program that runs on a simulated node."""

    error = NotConnectedError

    def launcher(self) -> PacemakerdStatus | None:
        """Return the state of the local pacemakerd, or None on a connected Pacemaker Remote node."""
        if self.node != self.local:
            return None
        return PacemakerdStatus(self.launcher_state(), self.sim.now)

    def members(self) -> list[ClusterMember]:
        """Return all nodes that the local membership layer has ever seen, sorted by ID."""
        return [
            ClusterMember(number, name, "member" if is_member else "lost")
            for number, name, is_member in self.list_known_peers()
        ]


@dataclass(kw_only=True)
class NodeContext(MachineContext):
    """The context of a program on a simulated machine that has the cluster software."""

    sim: Simulation


def require_node_context(context: ProgramContext) -> NodeContext:
    """Return the context as a `NodeContext`. Raises TypeError if the program runs against a CIB file."""
    if not isinstance(context, NodeContext):
        raise TypeError("this program needs a simulated node")
    return context
