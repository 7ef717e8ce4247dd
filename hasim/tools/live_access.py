"""What connects a tool to a simulated node: its access to the running cluster, and its program context."""

from __future__ import annotations

from dataclasses import dataclass

from hasim.cib.connection import ClusterMember, NotConnectedError, PacemakerdStatus
from hasim.linux.programs.context import ProgramContext
from hasim.linux.programs.machine_context import MachineContext
from hasim.pacemaker.live_cluster import LiveCluster
from hasim.pacemaker.world import MutableCluster


class LiveAccess(LiveCluster):
    """`ClusterAccess` for a program that runs on a simulated node."""

    error = NotConnectedError

    def launcher(self) -> PacemakerdStatus | None:
        """The state of the local pacemakerd; None on a Pacemaker Remote node that is connected to the cluster."""
        if self.node != self.local:
            return None
        return PacemakerdStatus(self.launcher_state(), self.stage.now)

    def members(self) -> list[ClusterMember]:
        """All nodes that the local membership layer has ever seen, by id."""
        return [
            ClusterMember(number, name, "member" if there else "lost")
            for number, name, there in self.list_known_peers()
        ]


@dataclass(kw_only=True)
class NodeContext(MachineContext):
    """The context of a program on a simulated machine whose `MutableCluster` also holds the cluster software."""

    stage: MutableCluster


def require_node_context(context: ProgramContext) -> NodeContext:
    """The context as a `NodeContext`; TypeError if the program runs on a plain CIB file."""
    if not isinstance(context, NodeContext):
        raise TypeError("this program needs a simulated node")
    return context
