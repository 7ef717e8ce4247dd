"""What connects a tool to a simulated node: its access to the running cluster, and its program context."""

from __future__ import annotations

from dataclasses import dataclass

from hasim.cib.connection import Launcher, Member, NotConnected
from hasim.linux.programs.context import Context
from hasim.linux.programs.machine_context import MachineContext
from hasim.pacemaker.live_cluster import LiveCluster
from hasim.pacemaker.world import Stage


class LiveAccess(LiveCluster):
    """`ClusterAccess` for a program that runs on a simulated node."""

    error = NotConnected

    def launcher(self) -> Launcher | None:
        """The state of the local pacemakerd; None on a Pacemaker Remote node that is connected to the cluster."""
        if self.node != self.local:
            return None
        return Launcher(self.launcher_state(), self.stage.now)

    def members(self) -> list[Member]:
        """All nodes that the local membership layer has ever seen, by id."""
        return [Member(number, name, "member" if there else "lost") for number, name, there in self.seen()]


@dataclass(kw_only=True)
class NodeContext(MachineContext):
    """The context of a program on a simulated machine whose `Stage` also holds the cluster software."""

    stage: Stage


def on_node(context: Context) -> NodeContext:
    """The context as a `NodeContext`; TypeError if the program runs on a plain CIB file."""
    if not isinstance(context, NodeContext):
        raise TypeError("this program needs a simulated node")
    return context
