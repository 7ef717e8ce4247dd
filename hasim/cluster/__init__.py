"""The simulated cluster stack: Corosync, Pacemaker and their behavior over time.

============== ==================================================================================
world          `World`, the frozen state, and `Simulation`, to which one input is applied
daemon_state   the in-memory state of each daemon on a node
events         the types of scheduled events; `records` has those of the visible history
scheduler      a pure function from a CIB and a time to a transition
daemons        pacemakerd, CIB manager, attribute daemon, executor and controller
corosync       configuration, membership and quorum
fencing        the fencer, fence devices and fence agents
remote         Pacemaker Remote nodes and guest nodes
sbd            self-fencing by watchdog and shared disks
agents         resource agents
backlog        events that wait for a frozen daemon
simulate       execution of a transition on a CIB without machines, as in ``crm_simulate``
faults         fault injection; `settle` advances time until the cluster is idle
cluster_status the status according to each node; `live_cluster` is the connection for the tools
============== ==================================================================================
"""

from hasim.cluster.corosync import daemon as _corosync
from hasim.cluster.corosync import qnetd_connection as _arbiter
from hasim.cluster.daemons import action_dispatch as _dispatch
from hasim.cluster.daemons import alerts as _alerts
from hasim.cluster.daemons import cleanup as _cleanup
from hasim.cluster.daemons import election as _election
from hasim.cluster.daemons import freezing as _freezing
from hasim.cluster.daemons import operation_results as _results
from hasim.cluster.daemons import pacemakerd as _pacemakerd
from hasim.cluster.faults.injection import apply_fault
from hasim.cluster.fencing import daemon as _fencer
from hasim.cluster.fencing import fence_action as _fencing
from hasim.cluster.remote import agent as _remote
from hasim.cluster.sbd import inquisitor as _watch
from hasim.cluster.sbd import watchdog_checks as _demand
from hasim.cluster.settle import settle
from hasim.cluster.status.cluster_status import ClusterStatus, find_running, read_statuses
from hasim.cluster.world import Simulation, World
from hasim.linux import power as _power
from hasim.linux.mutable_world import on
from hasim.linux.network import firewall as _firewall
from hasim.linux.network.state import Network
from hasim.linux.world import EventRecord, ScheduledEvent

_HANDLERS = (
    *(_alerts, _arbiter, _cleanup, _corosync, _dispatch, _election, _fencer, _fencing, _firewall, _pacemakerd, _power),
    *(_freezing, _remote, _results, _demand, _watch),
)
"""Modules that must be imported because they register event handlers."""

__all__ = [
    "ClusterStatus",
    "EventRecord",
    "Network",
    "ScheduledEvent",
    "Simulation",
    "World",
    "apply_fault",
    "find_running",
    "on",
    "read_statuses",
    "settle",
]
