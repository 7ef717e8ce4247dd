"""Helpers that create a file system on a shared disk."""

from hasim.simulator.linux.programs.storage.filesystems import format_device
from hasim.simulator.stack import Simulation

BASE = "property stonith-enabled=false no-quorum-policy=ignore\n"
FS = "primitive fs ocf:heartbeat:Filesystem params device=/dev/sdb1 directory=/mnt fstype=xfs op monitor interval=20s"


def format_shared_disk(sim: Simulation) -> None:
    """Create a file system on the shared disk."""
    format_device(sim, sim.nodes[0], "/dev/sdb1", "xfs")
