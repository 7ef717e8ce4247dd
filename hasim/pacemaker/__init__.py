"""The simulated cluster: Corosync, Pacemaker, and what they do as time passes.

========= =====================================================================================================
world     `World`, a frozen cluster with its machines, and `MutableCluster`, the mutable form in which one input is played
stack     what Corosync and each daemon of a node hold in memory
scheduler a pure function from a CIB and a time to the actions that the cluster needs
daemons   CIB manager, attribute daemon, executor; the controller with elections, transitions and their results
corosync  its configuration, membership, votes and quorum
fencing   the fencer, fence devices and fence agents
remote    nodes without Corosync, which a cluster node serves through a connection
sbd       machines that reset themselves: shared disks, the daemon sbd, and the watchdog that it feeds
agents    resource agents: what the executor runs to start, stop and monitor a resource
rehearsal plays a transition on a copy of the CIB, without machines
faults    faults that a user can cause; `settle` waits until the cluster has nothing left to do
view      how a node sees the cluster; `access` is the interface for programs, `clients` what visitors see
========= =====================================================================================================
"""

from hasim.linux import firewall as _firewall
from hasim.linux import power as _power
from hasim.linux.mutable_world import on
from hasim.linux.network import Network
from hasim.linux.world import EventRecord, ScheduledEvent
from hasim.pacemaker.cluster_status import ClusterStatus, find_running, read_statuses
from hasim.pacemaker.corosync import daemon as _corosync
from hasim.pacemaker.corosync import qnetd_connection as _arbiter
from hasim.pacemaker.daemons import alerts as _alerts
from hasim.pacemaker.daemons import cleanup as _cleanup
from hasim.pacemaker.daemons import dispatch as _dispatch
from hasim.pacemaker.daemons import election as _election
from hasim.pacemaker.daemons import operation_results as _results
from hasim.pacemaker.daemons import pacemakerd as _pacemakerd
from hasim.pacemaker.faults import apply_fault
from hasim.pacemaker.fencing import daemon as _fencer
from hasim.pacemaker.fencing import transition as _fencing
from hasim.pacemaker.remote import agent as _remote
from hasim.pacemaker.sbd import inquisitor as _watch
from hasim.pacemaker.sbd import watchdog_checks as _demand
from hasim.pacemaker.settle import settle
from hasim.pacemaker.world import MutableCluster, World

_HANDLERS = (
    *(_alerts, _arbiter, _cleanup, _corosync, _dispatch, _election, _fencer, _fencing, _firewall, _pacemakerd, _power),
    *(_remote, _results, _demand, _watch),
)
"""Modules that must be imported because they register event handlers."""

__all__ = [
    "ClusterStatus",
    "EventRecord",
    "MutableCluster",
    "Network",
    "ScheduledEvent",
    "World",
    "apply_fault",
    "find_running",
    "on",
    "read_statuses",
    "settle",
]
