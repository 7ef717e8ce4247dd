"""The corosync-qdevice and corosync-qnetd daemons and the connection between them."""

from dataclasses import replace
from typing import Any

from hasim.simulator.engine import ScheduledEvent, on
from hasim.simulator.linux.events import (
    MachineOff,
    NetworkChanged,
    ProcessEnded,
    ProcessReady,
    ProcessStarted,
)
from hasim.simulator.linux.log import syslog
from hasim.simulator.linux.process import find_pids, finish
from hasim.simulator.stack.corosync.qdevice import (
    QDEVICE,
    QNETD,
    can_reach_qnetd,
    get_expiry_wait,
    get_loss_delay,
    get_reconnect_delay,
    gives_vote,
    start_client_timeout,
)
from hasim.simulator.stack.corosync.totem import find_partitions
from hasim.simulator.stack.corosync.votequorum import recalculate_quorum
from hasim.simulator.stack.daemons import events
from hasim.simulator.stack.daemons.daemon_state import CorosyncState, update_stack
from hasim.simulator.stack.world import Simulation

STARTUP_MS = 100
"""Time in ms from the start of either daemon until it is ready."""


@on(ProcessStarted)
def start_daemon(sim: Simulation, event: ScheduledEvent[ProcessStarted]) -> None:
    """Start qnetd, or connect a new corosync-qdevice, which exits if Corosync has no quorum device."""
    if event.data.name not in (QDEVICE, QNETD):
        return
    corosync = sim.stacks[event.node].corosync
    if event.data.name == QDEVICE and (corosync is None or corosync.conf.device is None):
        syslog(sim, event.node, QDEVICE, "Can't read quorum.device.model cmap key.", event.data.pid)
        finish(sim, event.node, event.data.pid, 1)
        return
    sim.schedule(STARTUP_MS, ProcessReady(event.data.pid), event.node)
    check_reachability(sim, is_immediate=event.data.name == QDEVICE)


@on(ProcessEnded)
def close_connections(sim: Simulation, event: ScheduledEvent[ProcessEnded]) -> None:
    """Drop the votes immediately when a daemon exits and closes its socket. corosync-qdevice exits with Corosync."""
    if event.data.name in (QDEVICE, QNETD):
        check_reachability(sim, is_immediate=True)
    elif event.data.name == "corosync":
        for pid in find_pids(sim, event.node, QDEVICE):
            finish(sim, event.node, pid, 1)


def check_heartbeats(sim: Simulation, event: ScheduledEvent[Any]) -> None:
    """Check the connections after a change that the nodes can detect only through heartbeats."""
    check_reachability(sim)


on(NetworkChanged)(check_heartbeats)
on(MachineOff)(check_heartbeats)


def check_reachability(sim: Simulation, *, is_immediate: bool = False) -> None:
    """Schedule the time at which each node detects that the arbiter has become reachable or unreachable.

    `is_immediate` means that corosync-qdevice has started or either daemon has exited, which is detected at once.
    """
    gaining_votes = []
    for node in sim.nodes:
        corosync = sim.stacks[node].corosync
        if corosync is None or corosync.conf.device is None:
            continue
        is_up = can_reach_qnetd(sim, node)
        if is_up != corosync.device_connected:
            if not is_immediate:
                start_client_timeout(sim, node)
            update_stack(sim, node, corosync=replace(corosync, device_connected=is_up))
            delay = get_reconnect_delay(corosync.conf.device) if is_up else get_loss_delay(corosync.conf.device)
            sim.schedule(0 if is_immediate else delay, events.QnetdStatusDue(pid=corosync.pid, is_up=is_up), node)
        elif _inherits_vote(sim, node, corosync):
            gaining_votes.append((node, corosync.pid))
    # The votes move only after the arbiter has dropped the silent nodes, whose timeouts were started above.
    for node, pid in gaining_votes:
        sim.schedule(get_expiry_wait(sim, sim.nodes), events.QnetdStatusDue(pid=pid, is_up=True), node)


def _inherits_vote(sim: Simulation, node: str, corosync: CorosyncState) -> bool:
    """Return whether a node gets the votes of a partition that is gone. lms does not reconsider a refusal."""
    device = corosync.conf.device
    if device is None or device.algorithm == "lms" or corosync.has_device_vote:
        return False
    return gives_vote(sim, node, corosync.members, find_partitions(sim))


@on(events.MembershipChanged)
def connect(sim: Simulation, event: ScheduledEvent[events.MembershipChanged]) -> None:
    """Connect a node's quorum device to the arbiter, or disconnect it, when the membership changes."""
    corosync = sim.stacks[event.node].corosync
    if (
        corosync is not None
        and corosync.conf.device is not None
        and corosync.device_connected != can_reach_qnetd(sim, event.node)
    ):
        update_stack(sim, event.node, corosync=replace(corosync, device_connected=can_reach_qnetd(sim, event.node)))


@on(events.QnetdStatusDue)
def update_votes(sim: Simulation, event: ScheduledEvent[events.QnetdStatusDue]) -> None:
    """Add or remove the arbiter's votes, unless its reachability has changed again in the meantime."""
    corosync = sim.stacks[event.node].corosync
    if corosync is None or corosync.pid != event.data.pid or can_reach_qnetd(sim, event.node) != event.data.is_up:
        return
    has_vote = gives_vote(sim, event.node, corosync.members, find_partitions(sim))
    if has_vote == corosync.has_device_vote:
        return
    ids = corosync.member_ids
    new = recalculate_quorum(replace(corosync, has_device_vote=has_vote), corosync.members, ids)
    update_stack(sim, event.node, corosync=new)
    quorum_changed = new.quorate != corosync.quorate
    sim.emit(events.MembershipChanged(joined=(), left=(), quorum_changed=quorum_changed), event.node)
