"""How the watchers of sbd judge Pacemaker and Corosync on their node.

As `src/sbd-pacemaker.c` and `src/sbd-cluster.c` of sbd do it: a good report counts for some seconds, a bad one cancels
the last good one, and in a temporary state nothing is reported.
"""

from __future__ import annotations

from enum import Enum, auto
from typing import Final

from hasim.pacemaker.cluster_status import ClusterStatus, read_cib_status
from hasim.pacemaker.daemons.controller import get_cluster_option
from hasim.pacemaker.sbd.state import SbdDaemon
from hasim.pacemaker.world import MutableCluster

PACEMAKER, CLUSTER = "pcmk", "cluster"
"""The names of the two watchers; those of the disks have the disks' paths as names."""
SELF_FENCING: Final = frozenset({"suicide", "fence"})
"""The values of no-quorum-policy with which a node without quorum has to be reset immediately."""


class HealthStatus(Enum):
    """The report of a watcher: the node is healthy, nothing is reported, or the node is unhealthy."""

    GOOD = auto()
    SILENT = auto()
    BAD = auto()


def check_pacemaker(stage: MutableCluster, node: str, sbd: SbdDaemon) -> tuple[HealthStatus, bool]:
    """Return the report about Pacemaker, and whether the node has quorum by its copy of the CIB."""
    stack = stage.stacks[node]
    if stack.launcher is None or stack.cib is None:
        return HealthStatus.SILENT, False
    seen = read_cib_status(stack.cib, int(stage.now), stage.timezone)
    if seen.dc is None:
        return HealthStatus.SILENT, False
    return _assess_status(stage, node, sbd, seen), seen.quorate


def _assess_status(stage: MutableCluster, node: str, sbd: SbdDaemon, seen: ClusterStatus) -> HealthStatus:
    state = seen.nodes.get(node, "offline")
    if state == "pending":
        return HealthStatus.SILENT
    if state in ("offline", "unclean"):
        return HealthStatus.BAD
    if seen.quorate:
        return HealthStatus.GOOD
    if sbd.settings.devices:
        return HealthStatus.BAD
    if not sbd.quorate:  # it has never had quorum since the start, so nothing can run on it yet
        return HealthStatus.GOOD
    policy = get_cluster_option(stage, node, "no-quorum-policy", "stop")
    return HealthStatus.BAD if policy in SELF_FENCING else HealthStatus.SILENT


def check_corosync(stage: MutableCluster, node: str, sbd: SbdDaemon) -> HealthStatus:
    """Return the report about Corosync.

    With two_node a single node keeps its quorum, so sbd does not trust that once it has seen both nodes. Nor does it
    trust a quorum device that may take longer than the watchdog to decide.
    """
    corosync = stage.stacks[node].corosync
    if corosync is None or not corosync.ring[1]:
        return HealthStatus.BAD
    if corosync.conf.two_node and sbd.together and len(list_protected_nodes(stage, node)) == 1:
        return HealthStatus.BAD
    device = corosync.conf.device
    late = device is not None and device.sync_timeout > sbd.timeout
    return HealthStatus.BAD if late and not stage.dialect.has_early_daemons else HealthStatus.GOOD


def list_protected_nodes(stage: MutableCluster, node: str) -> list[str]:
    """Return the members of the node's partition on which sbd runs."""
    corosync = stage.stacks[node].corosync
    return [name for name in corosync.members if stage.stacks[name].sbd is not None] if corosync else []
