"""The running cluster stack: the daemons that drive `hasim.core` on simulated machines over time.

============ ====================================================================================
world        `World`, the immutable state, and `Simulation`, to which one input is applied
daemons      pacemakerd, the CIB manager, the attribute daemon, the executor, and the controller
corosync     Configuration, membership, and the quorum service
agents       Resource agents
fencing      The fencer, fence devices, and fence agents
remote       Pacemaker Remote nodes and guest nodes
sbd          Self-fencing with a watchdog and shared disks
faults       Fault injection
status       The status on each node, service availability, and event records
observation  What an agent saw when its operation failed
support      Errors and notices for features that are not simulated
live_cluster The connection through which the command-line tools reach the daemons
settle       Advancing the time until the cluster is idle
============ ====================================================================================
"""

from hasim.simulator.stack.faults.injection import apply_fault
from hasim.simulator.stack.settle import settle
from hasim.simulator.stack.status.cluster_status import ClusterStatus, find_running, read_statuses
from hasim.simulator.stack.world import Simulation, World

__all__ = ["ClusterStatus", "Simulation", "World", "apply_fault", "find_running", "read_statuses", "settle"]
