"""Totem membership: which nodes can communicate, and when they form a new ring.

Code that changes connectivity (a process, a cable, a firewall) must call :func:`update_membership`. The loss of a
node is detected after the token and consensus timeouts; an orderly leave or a new node is detected immediately.
All nodes of a partition install the new ring at the same time. While they wait for a quorum device to vote on it, the
old membership and quorum stay in effect, and no messages are delivered.
"""

from collections.abc import Sequence
from dataclasses import replace

from hasim.simulator.engine import ScheduledEvent, on
from hasim.simulator.linux.machine import COROSYNC_PORT
from hasim.simulator.linux.network.reachability import lookup_hosts_file, passes_firewalls
from hasim.simulator.stack.corosync.conf import LOOPBACK, NodeEntry, is_loopback
from hasim.simulator.stack.corosync.qdevice import get_expiry_wait, get_sync_wait, gives_vote, is_registered
from hasim.simulator.stack.corosync.votequorum import adopt_expected_votes, can_lower_expected_votes, recalculate_quorum
from hasim.simulator.stack.daemons import events
from hasim.simulator.stack.daemons.backlog import is_frozen
from hasim.simulator.stack.daemons.daemon_log import log_corosync
from hasim.simulator.stack.daemons.daemon_state import CorosyncState, KnownPeer, get_corosync, update_stack
from hasim.simulator.stack.status.records import MembershipRecord
from hasim.simulator.stack.world import Simulation
from hasim.util.execution_budget import charge_work

LEAVE_DELAY_MS = 60
"""Time in ms from an announced leave to the new ring."""
TOKEN_ROTATION_MS = 60
"""Time in ms between the last token and a failure. It is subtracted from the detection time."""
MERGE_DELAY_MS = 300
"""Time in ms from a new node's first message until the merged ring forms."""
RELINK_DELAY_MS = 1400
"""Time in ms until the merged ring forms if the link between the nodes was down."""
RING_SEQUENCE_STEP = 4
"""The amount by which the sequence number grows from one ring to the next."""


def can_communicate(sim: Simulation, node: str, other: str) -> bool:
    """Return whether two Corosync daemons can reach each other and accept each other's messages."""
    if node == other:
        return True
    charge_work(25)  # Forming a ring repeats this test for every pair of nodes.
    local, remote = sim.stacks[node].corosync, sim.stacks[other].corosync
    if local is None or remote is None or not (local.has_ring and remote.has_ring):
        return False
    if is_frozen(sim, node, "corosync") or is_frozen(sim, other, "corosync"):
        return False
    if is_loopback(local.bind_address) or is_loopback(remote.bind_address):
        return False
    return (
        _has_working_link(sim, node, other)
        and not find_mismatch(local, remote)
        and is_listed(sim, node, other)
        and is_listed(sim, other, node)
    )


def _has_working_link(sim: Simulation, node: str, other: str) -> bool:
    """Return whether at least one link shared by the two nodes is up."""
    links = range(min(count_links(sim, node), count_links(sim, other)))
    return any(is_link_up(sim, node, other, link) for link in links)


def count_links(sim: Simulation, node: str) -> int:
    """Return the number of rings or links of a node's Corosync."""
    corosync = sim.stacks[node].corosync
    return min(corosync.conf.links, len(sim.network.links)) if corosync else 0


def is_link_up(sim: Simulation, node: str, other: str, link: int) -> bool:
    """Return whether two machines can exchange packets over the given link."""
    network = sim.network.links[link]
    for name, peer in ((node, other), (other, node)):
        machine = sim.machines[name]
        if not machine.on or network.addresses[name] not in machine.addresses:
            return False
        if link == 0 and has_foreign_address(sim, name, sim.stacks[name].corosync):
            return False
        if not passes_firewalls(sim, name, network.addresses[peer], "udp", COROSYNC_PORT):
            return False
    return network.is_connected(node, other)


def has_foreign_address(sim: Simulation, node: str, corosync: CorosyncState | None) -> bool:
    """Return whether the nodelist gives a node's Corosync an address that is not the machine's."""
    if corosync is None or corosync.bind_address == sim.network.addresses[node]:
        return False
    return not is_loopback(corosync.bind_address)


def find_mismatch(a: CorosyncState, b: CorosyncState) -> str:
    """Return the first setting on which two daemons must agree but do not, or "" if there is none."""
    pairs = {
        "transport": (a.conf.transport, b.conf.transport),
        "crypto_cipher": (a.conf.cipher, b.conf.cipher),
        "crypto_hash": (a.conf.hash, b.conf.hash),
        "authkey": (a.key, b.key),
        "mcastaddr/mcastport": (a.conf.group, b.conf.group) if a.conf.transport == "udp" else ("", ""),
    }
    return next((name for name, (first, second) in pairs.items() if first != second), "")


def is_listed(sim: Simulation, node: str, other: str) -> bool:
    """Return whether `node` accepts `other`, which requires multicast or an entry in the nodelist."""
    corosync = sim.stacks[node].corosync
    if corosync is None or corosync.conf.transport == "udp":
        return True
    return any(is_entry_for(sim, node, entry, other) for entry in corosync.conf.peers)


def is_entry_for(sim: Simulation, reader: str, entry: NodeEntry, node: str) -> bool:
    """Return whether an entry of `reader`'s nodelist refers to `node`, by address or by name.

    A machine resolves its own name regardless of /etc/hosts. Names missing from /etc/hosts are assumed to resolve.
    """
    if entry.address == LOOPBACK:
        return reader == node
    address = lookup_hosts_file(sim, reader, entry.address)
    if entry.address == node and (address is None or reader == node):
        return True
    return (address or entry.address) == sim.network.addresses[node]


def find_partitions(sim: Simulation) -> list[tuple[str, ...]]:
    """Return the groups of nodes that can all communicate, each sorted by node id.

    If connectivity is not transitive (one of three connections is cut), the node with the lowest id forms its
    group first.
    """
    running = [node for node in sim.nodes if (corosync := sim.stacks[node].corosync) is not None and corosync.has_ring]
    running = [name for name in running if not is_frozen(sim, name, "corosync")]
    ungrouped = sorted(running, key=lambda node: _get_node_id(sim, node))
    groups = []
    while ungrouped:
        group: list[str] = []
        for name in ungrouped:
            if all(can_communicate(sim, name, member) for member in group):
                group.append(name)
        groups.append(tuple(group))
        ungrouped = [name for name in ungrouped if name not in group]
    return groups


def _get_node_id(sim: Simulation, node: str) -> int:
    corosync = sim.stacks[node].corosync
    return corosync.node_id if corosync else 0


def update_membership(sim: Simulation, orderly: str = "") -> None:
    """Compare the connectivity with the current rings, and schedule new rings where they differ.

    `orderly` names a node that announced its leave, so that the others need not wait for the token to time out.
    """
    end_interrupted_syncs(sim)
    for group in find_partitions(sim):
        if _has_own_ring(sim, group) or _is_syncing(sim, group):
            continue
        departed = _find_departed(sim, group)
        delay = _get_ring_delay(sim, group, lost=departed - {orderly})
        awaits_token_timeout = departed and delay > LEAVE_DELAY_MS
        if awaits_token_timeout:
            for name in group:
                _schedule_token_messages(sim, name)
        sim.schedule(delay, events.RingFormationDue(group=group, announced=orderly), group[0])


def _has_own_ring(sim: Simulation, group: tuple[str, ...]) -> bool:
    """Return whether every node of a group already has exactly that group as its ring."""
    return all(set(_get_members(sim, name)) == set(group) for name in group)


def _is_syncing(sim: Simulation, group: tuple[str, ...]) -> bool:
    """Return whether a group has formed a ring that is waiting for its quorum device."""
    return any(sync.data.group == group for sync in sim.list_pending(events.SyncCompletionDue))


def end_interrupted_syncs(sim: Simulation) -> None:
    """Stop waiting for the quorum device in each ring whose partition has changed.

    If the partition has only grown, the waiting ring is installed first, so that a returning node leaves and rejoins.
    """
    merging_rings = []
    for sync in sim.list_pending(events.SyncCompletionDue):
        partitions = find_partitions(sim)
        if sync.data.group in partitions:
            continue
        sim.cancel(sync.number)
        has_grown = any(set(sync.data.group) < set(partition) for partition in partitions)
        if has_grown:
            merging_rings.append(sync.data.group)
    if not merging_rings:
        return
    # A ring that has already received the votes keeps them.
    rings_with_votes = []
    for name in sim.nodes:
        corosync = sim.stacks[name].corosync
        if corosync is not None and corosync.has_device_vote and not any(name in group for group in merging_rings):
            rings_with_votes.append(corosync.members)
    for group in merging_rings:
        _install_ring(sim, group, candidates=rings_with_votes or merging_rings)


def get_delivery_delay(sim: Simulation, node: str) -> int:
    """Return the time in ms until a node's messages are delivered again after its ring has lost the token."""
    members = set(_get_members(sim, node))
    pending_rings = [(event.time, event.data.group) for event in sim.list_pending(events.RingFormationDue)]
    pending_rings += [(event.time, event.data.group) for event in sim.list_pending(events.SyncCompletionDue)]
    # Only a ring that loses members holds messages back. They arrive just after the new ring is installed.
    install_times = [time for time, group in pending_rings if node in group and members - set(group)]
    return max(install_times) - sim.time + 1 if install_times else 0


def _get_members(sim: Simulation, node: str) -> tuple[str, ...]:
    corosync = sim.stacks[node].corosync
    return corosync.members if corosync else ()


def _get_ring_delay(sim: Simulation, group: tuple[str, ...], lost: set[str]) -> int:
    """Return the time in ms until a group forms its ring. `lost` are the nodes that vanished without notice."""
    confs = [corosync.conf for name in group if (corosync := sim.stacks[name].corosync)]
    if lost:
        return max(conf.token + conf.consensus for conf in confs) - TOKEN_ROTATION_MS
    # Any node that is missing has announced its leave.
    if set(_get_members(sim, group[0])) - set(group):
        return LEAVE_DELAY_MS
    return RELINK_DELAY_MS if _needs_relink(sim, group) else MERGE_DELAY_MS


def _list_known_peers(sim: Simulation, node: str) -> list[KnownPeer]:
    corosync = sim.stacks[node].corosync
    return list(corosync.seen.values()) if corosync else []


def _needs_relink(sim: Simulation, group: tuple[str, ...]) -> bool:
    """Return whether the merge is delayed because knet must first detect that its links are up again."""
    if not any(corosync.conf.transport == "knet" for name in group if (corosync := sim.stacks[name].corosync)):
        return False
    # Nodes that all know each other have been in one ring before, so their links went down.
    return all({peer.name for peer in _list_known_peers(sim, name)} >= set(group) for name in group)


def _schedule_token_messages(sim: Simulation, node: str) -> None:
    """Schedule the log messages about a late token, unless token_warning is 0, and about its loss."""
    corosync = sim.stacks[node].corosync
    if corosync is None:
        return
    conf = corosync.conf
    if warning_ms := conf.token * conf.warning // 100:
        sim.schedule(warning_ms, events.TokenWarning(pid=corosync.pid, waited=warning_ms), node)
    sim.schedule(conf.token, events.TokenLost(corosync.pid), node)


@on(events.TokenWarning)
def on_token_warning(sim: Simulation, event: ScheduledEvent[events.TokenWarning]) -> None:
    """Log that the token is late, by default after three quarters of its timeout."""
    if _is_token_still_lost(sim, event):
        log_corosync(sim, event.node, "TOTEM", f"Token has not been received in {event.data.waited} ms ")


@on(events.TokenLost)
def on_token_loss(sim: Simulation, event: ScheduledEvent[events.TokenLost]) -> None:
    """Log that the token has timed out; the remaining nodes then agree on the new membership."""
    corosync = sim.stacks[event.node].corosync
    if corosync is not None and _is_token_still_lost(sim, event):
        conf = corosync.conf
        text = f"token timed out ({conf.token}ms), waiting {conf.consensus}ms for consensus."
        log_corosync(sim, event.node, "TOTEM", f"A processor failed, forming new configuration: {text}")


def _is_token_still_lost(sim: Simulation, event: ScheduledEvent[events.TokenWarning | events.TokenLost]) -> bool:
    """Return whether the Corosync that set a token timer still runs, and still misses a member of its ring."""
    corosync = sim.stacks[event.node].corosync
    if corosync is None or corosync.pid != event.data.pid or is_frozen(sim, event.node, "corosync"):
        return False
    return not all(can_communicate(sim, event.node, member) for member in corosync.members)


@on(events.RingFormationDue)
def on_ring_due(sim: Simulation, event: ScheduledEvent[events.RingFormationDue]) -> None:
    """Form the new ring that was scheduled, unless the partition has changed again."""
    group = event.data.group
    if group not in find_partitions(sim) or _is_syncing(sim, group):
        return
    if _has_own_ring(sim, group):
        return
    if wait_ms := get_sync_wait(sim, group, _find_departed(sim, group)):
        _log_new_ring(sim, group, event.data.announced)
        sim.schedule(wait_ms, events.SyncCompletionDue(group, event.data.announced, wait_ms), group[0])
    else:
        form_ring(sim, group, event.data.announced)


@on(events.SyncCompletionDue)
def on_sync_completion(sim: Simulation, event: ScheduledEvent[events.SyncCompletionDue]) -> None:
    """Install a ring that has waited for its quorum device. If ``sync_timeout`` ended the wait, the votes follow."""
    group = event.data.group
    vote_delay_ms = get_expiry_wait(sim, _find_departed(sim, group))
    candidates = [] if vote_delay_ms else find_partitions(sim)  # No partition gets the votes until the arbiter decides.
    _install_ring(sim, group, candidates, event.data.announced)
    if vote_delay_ms:
        for name in group:
            sim.schedule(vote_delay_ms, events.QnetdStatusDue(pid=get_corosync(sim, name).pid, is_up=True), name)


def _find_departed(sim: Simulation, group: tuple[str, ...]) -> set[str]:
    """Return the nodes that are in the current ring of any node of a group, but not in the group."""
    return {member for name in group for member in _get_members(sim, name)} - set(group)


def _get_next_sequence(sim: Simulation, group: tuple[str, ...]) -> int:
    return max(sim.stacks[name].ring_sequence for name in group) + RING_SEQUENCE_STEP


def form_ring(sim: Simulation, group: tuple[str, ...], announced: str = "") -> None:
    """Form a ring that takes effect at once. ``announced`` names the node that left in an orderly way, if any."""
    _log_new_ring(sim, group, announced)
    _install_ring(sim, group, find_partitions(sim), announced)


def _install_ring(
    sim: Simulation, group: tuple[str, ...], candidates: Sequence[tuple[str, ...]], announced: str = ""
) -> None:
    """Give all nodes of a partition the same new ring, then notify the daemons on each of them.

    A quorum device votes for one of the `candidates`.
    """
    sequence = _get_next_sequence(sim, group)
    ids = [_get_node_id(sim, name) for name in group]
    changes = []
    quorate_member = next(
        (corosync for node in group if (corosync := sim.stacks[node].corosync) is not None and corosync.quorate), None
    )
    for name in group:
        old = sim.stacks[name].corosync
        assert old is not None
        if quorate_member is not None:
            old = adopt_expected_votes(old, quorate_member)
        left = [member for member in old.members if member not in group]
        joined = [member for member in group if member not in old.members]
        old = replace(old, has_device_vote=gives_vote(sim, name, group, candidates))
        orderly = left == [announced]
        counted = recalculate_quorum(old, group, ids, orderly=orderly)
        new = replace(counted, ring=(min(ids), sequence), seen=_update_known_peers(old, group, ids, sim.time))
        update_stack(sim, name, corosync=new, ring_sequence=sequence)
        _log_quorum(sim, name, old, new)
        _schedule_last_man_standing(sim, name, new)
        changes.append((name, tuple(joined), tuple(left), old.quorate != new.quorate))
    # The handlers read the state of other nodes, so every node must have the ring before any is notified.
    for name, joined_now, left_now, quorum_changed in changes:
        _record_membership(sim, name, group, joined_now, left_now)
        sim.emit(events.MembershipChanged(joined=joined_now, left=left_now, quorum_changed=quorum_changed), name)


def _update_known_peers(old: CorosyncState, group: tuple[str, ...], ids: list[int], time: int) -> dict[str, KnownPeer]:
    """Return a node's table of peers after `group` has formed a ring. Nodes that left stay in the table."""
    seen = {name: replace(peer, joined=name in group) for name, peer in old.seen.items()}
    for name, node_id in zip(group, ids, strict=True):
        before = old.seen.get(name)
        if before is None:
            seen[name] = KnownPeer(name, node_id, joined=True, joined_at=time)
        elif not before.joined:
            seen[name] = KnownPeer(name, node_id, joined=True, join_count=before.join_count + 1, joined_at=time)
    return seen


def _schedule_last_man_standing(sim: Simulation, node: str, corosync: CorosyncState) -> None:
    """Restart the last_man_standing window after a membership change."""
    sim.cancel(corosync.last_man_standing_timer)
    if can_lower_expected_votes(corosync):
        timer = sim.schedule(corosync.conf.last_man_standing_window, events.LastManStandingDue(), node)
        update_stack(sim, node, corosync=replace(corosync, last_man_standing_timer=timer))


def _record_membership(
    sim: Simulation, node: str, group: tuple[str, ...], joined: tuple[str, ...], left: tuple[str, ...]
) -> None:
    if joined == (node,):  # Corosync has just started, and is alone in its first ring.
        return
    change = f"{', '.join(left)} left" if left else f"{', '.join(joined)} joined"
    text = f"new membership on {node}: {', '.join(group)} ({change})"
    sim.record(MembershipRecord(sim.time, node, text, members=list(group), joined=list(joined), left=list(left)))


def _log_new_ring(sim: Simulation, group: tuple[str, ...], announced: str) -> None:
    """Log a ring that has yet to be installed on each of its nodes."""
    ids = {name: _get_node_id(sim, name) for name in group}
    ring_id = f"{min(ids.values()):x}.{_get_next_sequence(sim, group):x}"
    members = " ".join(str(node_id) for node_id in ids.values())
    for node in group:
        old = get_corosync(sim, node)
        left = [name for name in old.members if name not in group]
        left_ids = " ".join(str(old.seen[name].node_id) for name in left)
        joined_ids = " ".join(str(ids[name]) for name in group if name not in old.members)
        if not sim.dialect.has_corosync_2:
            for word, listed in (("members", members), ("joined", joined_ids), ("left", left_ids)):
                if listed:
                    log_corosync(sim, node, "QUORUM", f"Sync {word}[{len(listed.split())}]: {listed}")
        if old.conf.device is not None and is_registered(sim, node):
            text = f"waiting for quorum device Qdevice poll (but maximum for {old.conf.device.sync_timeout} ms)"
            log_corosync(sim, node, "VOTEQ", text)
        changes = f" Members joined: {joined_ids}" if joined_ids else ""
        changes += f" Members left: {left_ids}" if left_ids else ""
        log_corosync(sim, node, "TOTEM", f"A new membership ({ring_id}) was formed.{changes}")
        if left_ids and left != [announced]:
            log_corosync(sim, node, "TOTEM", f"Failed to receive the leave message. failed: {left_ids}")


def _log_quorum(sim: Simulation, node: str, old: CorosyncState, new: CorosyncState) -> None:
    members = " ".join(str(new.seen[name].node_id) for name in new.members)
    if new.waiting:
        text = f"Waiting for all cluster members. Current votes: {new.total} expected_votes: {new.expected}"
        log_corosync(sim, node, "VOTEQ", text)
    if old.quorate and not new.quorate:
        text = "This node is within the non-primary component and will NOT provide any services."
        log_corosync(sim, node, "QUORUM", text)
    if new.quorate and not old.quorate:
        log_corosync(sim, node, "QUORUM", "This node is within the primary component and will provide service.")
    log_corosync(sim, node, "QUORUM", f"Members[{len(new.members)}]: {members}")
    log_corosync(sim, node, "MAIN", "Completed service synchronization, ready to provide service.")


def set_expected_votes(sim: Simulation, members: Sequence[str], votes: int) -> None:
    """Set the expected votes on all members of a partition and publish the resulting quorum state."""
    for name in members:
        if (corosync := sim.stacks[name].corosync) is not None:
            _publish_quorum(sim, name, replace(corosync, expected=votes))


def cancel_wait_for_all(sim: Simulation, node: str) -> None:
    """Make the members of a node's partition stop waiting for all nodes, and publish the resulting quorum state."""
    own = sim.stacks[node].corosync
    if own is None:
        return
    for name in own.members:
        if (corosync := sim.stacks[name].corosync) is not None:
            _publish_quorum(sim, name, replace(corosync, waiting=False))


def _publish_quorum(sim: Simulation, node: str, changed: CorosyncState) -> None:
    """Store a changed Corosync state with its quorum recalculated, and notify the node's daemons."""
    new = recalculate_quorum(changed, changed.members, changed.member_ids)
    update_stack(sim, node, corosync=new)
    sim.emit(events.MembershipChanged(joined=(), left=(), quorum_changed=new.quorate != changed.quorate), node)
