"""Makes quorum devices notice when their arbiter (the qnetd host) becomes unreachable or reachable again."""

from __future__ import annotations

from hasim.linux.fast_replace import replace
from hasim.linux.mutable_world import on
from hasim.linux.world import Event
from hasim.pacemaker.corosync.qdevice import gives_vote, reaches, retry, silence
from hasim.pacemaker.corosync.totem import partitions
from hasim.pacemaker.corosync.votequorum import counted
from hasim.pacemaker.daemon_state import change
from hasim.pacemaker.world import Stage


@on("network-changed")
def look(stage: Stage, event: Event) -> None:
    """Schedule the moment at which each node notices that its arbiter can, or cannot, be reached."""
    for node in stage.nodes:
        corosync = stage.stacks[node].corosync
        if corosync is None or corosync.conf.device is None:
            continue
        there = reaches(stage, node)
        if there != corosync.device:
            change(stage, node, corosync=replace(corosync, device=there))
            delay = retry(corosync.conf.device) if there else silence(corosync.conf.device)
            stage.after(delay, "arbiter", node, pid=corosync.pid, there=there)


@on("membership")
def connect(stage: Stage, event: Event) -> None:
    """Connect a node's quorum device to the arbiter, or disconnect it, when the membership changes."""
    corosync = stage.stacks[event.node].corosync
    if corosync is not None and corosync.conf.device is not None and corosync.device != reaches(stage, event.node):
        change(stage, event.node, corosync=replace(corosync, device=reaches(stage, event.node)))


@on("arbiter")
def noticed(stage: Stage, event: Event) -> None:
    """Add or remove the arbiter's votes, unless the situation has changed again meanwhile."""
    corosync = stage.stacks[event.node].corosync
    if corosync is None or corosync.pid != event.data["pid"] or reaches(stage, event.node) != event.data["there"]:
        return
    cast = gives_vote(stage, event.node, corosync.members, partitions(stage))
    if cast == corosync.cast:
        return
    ids = [corosync.seen[name].node_id for name in corosync.members]
    new = counted(replace(corosync, cast=cast), corosync.members, ids)
    change(stage, event.node, corosync=new)
    turned = new.quorate != corosync.quorate
    stage.tell("membership", event.node, joined=(), left=(), quorum_changed=turned)
