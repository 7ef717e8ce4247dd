"""Detection of a lost or restored connection between a quorum device and its arbiter (qnetd)."""

from __future__ import annotations

from hasim.linux.events import NetworkChanged
from hasim.linux.fast_replace import replace
from hasim.linux.mutable_world import on
from hasim.linux.world import ScheduledEvent
from hasim.pacemaker import events
from hasim.pacemaker.corosync.qdevice import can_reach_qnetd, get_loss_delay, get_reconnect_delay, gives_vote
from hasim.pacemaker.corosync.totem import find_partitions
from hasim.pacemaker.corosync.votequorum import recalculate_quorum
from hasim.pacemaker.daemon_state import update_stack
from hasim.pacemaker.world import MutableCluster


@on(NetworkChanged)
def check_reachability(stage: MutableCluster, event: ScheduledEvent[NetworkChanged]) -> None:
    """Schedule the moment at which each node notices that its arbiter can, or cannot, be reached."""
    for node in stage.nodes:
        corosync = stage.stacks[node].corosync
        if corosync is None or corosync.conf.device is None:
            continue
        there = can_reach_qnetd(stage, node)
        if there != corosync.device:
            update_stack(stage, node, corosync=replace(corosync, device=there))
            delay = get_reconnect_delay(corosync.conf.device) if there else get_loss_delay(corosync.conf.device)
            stage.schedule(delay, events.QnetdStatusDue(pid=corosync.pid, there=there), node)


@on(events.MembershipChanged)
def connect(stage: MutableCluster, event: ScheduledEvent[events.MembershipChanged]) -> None:
    """Connect a node's quorum device to the arbiter, or disconnect it, when the membership changes."""
    corosync = stage.stacks[event.node].corosync
    if (
        corosync is not None
        and corosync.conf.device is not None
        and corosync.device != can_reach_qnetd(stage, event.node)
    ):
        update_stack(stage, event.node, corosync=replace(corosync, device=can_reach_qnetd(stage, event.node)))


@on(events.QnetdStatusDue)
def update_votes(stage: MutableCluster, event: ScheduledEvent[events.QnetdStatusDue]) -> None:
    """Add or remove the arbiter's votes, unless the situation has changed again meanwhile."""
    corosync = stage.stacks[event.node].corosync
    if corosync is None or corosync.pid != event.data.pid or can_reach_qnetd(stage, event.node) != event.data.there:
        return
    cast = gives_vote(stage, event.node, corosync.members, find_partitions(stage))
    if cast == corosync.cast:
        return
    ids = [corosync.seen[name].node_id for name in corosync.members]
    new = recalculate_quorum(replace(corosync, cast=cast), corosync.members, ids)
    update_stack(stage, event.node, corosync=new)
    turned = new.quorate != corosync.quorate
    stage.emit(events.MembershipChanged(joined=(), left=(), quorum_changed=turned), event.node)
