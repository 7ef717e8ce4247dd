"""The log lines of the daemons about nodes that join or leave."""

from __future__ import annotations

from typing import TYPE_CHECKING

from hasim.simulator.stack.daemons import events
from hasim.simulator.stack.daemons.daemon_log import log_pacemaker
from hasim.simulator.stack.daemons.pacemakerd import daemon_name, get_child_pid

if TYPE_CHECKING:
    from hasim.simulator.engine import ScheduledEvent
    from hasim.simulator.stack.world import Simulation

PEER_LOGGING_ROLES = ("attrd", "fenced", "based")


def log_peers(sim: Simulation, event: ScheduledEvent[events.MembershipChanged]) -> None:
    """Log a membership change from every daemon on a node."""
    node, left, joined = event.node, event.data.left, event.data.joined
    new_peers = [name for name in joined if name != node]
    if event.data.quorum_changed:
        _log_quorum(sim, node)
    for name in left:
        _log_all_daemons(sim, node, name, "lost")
    for name in new_peers:
        _log_all_daemons(sim, node, name, "member")


def log_initial_membership(sim: Simulation, node: str) -> None:
    """Log the quorum state and the current members from a new controller."""
    corosync = sim.stacks[node].corosync
    if corosync is None:
        return
    message = "Quorum acquired" if corosync.quorate else "No quorum"
    severity = "notice" if corosync.quorate else "warning"
    _log_from_daemon(sim, node, "controld", "pcmk__corosync_quorum_connect", message, severity)
    for name in corosync.members:
        node_id = corosync.seen[name].node_id
        text = f"Node {name} state is now member | nodeid={node_id} previous=unknown source=quorum_notification_cb"
        _log_from_daemon(sim, node, "controld", "update_peer_state_iter", text)


def _log_quorum(sim: Simulation, node: str) -> None:
    corosync = sim.stacks[node].corosync
    if corosync is None:
        return
    details = f"membership={corosync.ring[1]} members={len(corosync.members)}"
    severity, message = ("notice", "Quorum acquired") if corosync.quorate else ("warning", "Quorum lost")
    _log_from_daemon(sim, node, "controld", "quorum_notification_cb", f"{message} | {details}", severity)


def _log_all_daemons(sim: Simulation, node: str, name: str, state: str) -> None:
    """Log in each daemon on `node` that the peer `name` is now "lost" or a "member"."""
    corosync = sim.stacks[node].corosync
    if corosync is None or name not in corosync.seen:
        return
    node_id, lost = corosync.seen[name].node_id, state == "lost"
    text = f"Node {name} state is now {state} | nodeid={node_id}"
    previous, source = ("member", "pcmk__reap_unseen_nodes") if lost else ("lost", "quorum_notification_cb")
    _log_from_daemon(sim, node, "controld", "update_peer_state_iter", f"{text} previous={previous} source={source}")
    # The other daemons purge a lost peer, so it is unknown to them when it returns.
    previous = "member" if lost else "unknown"
    for role in PEER_LOGGING_ROLES:
        _log_from_daemon(
            sim, node, role, "update_peer_state_iter", f"{text} previous={previous} source=crm_update_peer_proc"
        )
        if lost and role == "attrd":
            _log_from_daemon(sim, node, role, "attrd_peer_remove", f"Removing all {name} attributes for peer loss")
        if lost:
            purged = f"Purged 1 peer with id={node_id} and/or uname={name} from the membership cache"
            _log_from_daemon(sim, node, role, "reap_crm_member", purged)


def _log_from_daemon(sim: Simulation, node: str, role: str, function: str, text: str, severity: str = "notice") -> None:
    pid = get_child_pid(sim, node, role)
    if pid:
        log_pacemaker(sim, node, daemon_name(sim.dialect, role), pid, function, text, severity)
