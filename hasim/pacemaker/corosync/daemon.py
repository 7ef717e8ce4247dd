"""Corosync as a daemon: how it starts, stops and dies."""

from __future__ import annotations

from hasim.linux.events import MachineOff, NetworkChanged, ProcessEnded, ProcessReady, ProcessSignalled, ProcessStarted
from hasim.linux.fast_replace import replace
from hasim.linux.log import syslog
from hasim.linux.mutable_world import on
from hasim.linux.process import finish
from hasim.linux.world import ScheduledEvent
from hasim.pacemaker import events
from hasim.pacemaker.backlog import requires
from hasim.pacemaker.corosync.conf import LOOPBACK, ConfError, CorosyncConf, is_loopback
from hasim.pacemaker.corosync.startup import StartupError, read_files
from hasim.pacemaker.corosync.totem import count_links, form_ring, is_link_up, update_membership
from hasim.pacemaker.corosync.votequorum import can_lower_expected_votes, lower_expected_votes
from hasim.pacemaker.daemon_log import log_corosync
from hasim.pacemaker.daemon_state import CorosyncState, NodeDaemonStates, update_stack
from hasim.pacemaker.records import KillRecord
from hasim.pacemaker.world import MutableCluster

STARTUP = 400
"""Time in ms from the start of the process until it forms a single-node ring."""
STOPPING = 100
"""Time in ms from SIGTERM to the end of an orderly shutdown."""
SOFTDOG = 6000
"""The watchdog's timeout in ms: it resets the machine this long after the death of a Corosync that had opened it."""

CONFIG_ERROR, SERVICE_ERROR = 8, 20
"""Corosync's exit statuses for an invalid configuration, and for a service that fails to load."""


@on(ProcessStarted)
def start(stage: MutableCluster, event: ScheduledEvent[ProcessStarted]) -> None:
    """Read the configuration of a new corosync process, which exits if it is invalid."""
    if event.data.name != "corosync":
        return
    node, pid = event.node, event.data.pid
    try:
        corosync = read_files(stage, node, pid)
    except (ConfError, StartupError) as error:
        _exit_with_error(stage, node, pid, str(error), error.status if isinstance(error, ConfError) else CONFIG_ERROR)
        return
    update_stack(stage, node, corosync=corosync)
    _log_start(stage, node)
    stage.schedule(STARTUP, events.CorosyncReady(pid), node)


def _exit_with_error(stage: MutableCluster, node: str, pid: int, reason: str, status: int) -> None:
    syslog(stage, node, "corosync", f"[MAIN  ] {reason}", pid)
    place = "service.c:356" if status == SERVICE_ERROR else "main.c:1417"
    last = f"[MAIN  ] Corosync Cluster Engine exiting with status {status} at {place}."
    syslog(stage, node, "corosync", last, pid)
    finish(stage, node, pid, status)


def _log_start(stage: MutableCluster, node: str) -> None:
    package = stage.machines[node].packages.get("corosync", "")
    version = package.partition("-")[0] or ("2.4.5" if stage.dialect.has_corosync_2 else "3.1.7")
    log_corosync(stage, node, "MAIN", f"Corosync Cluster Engine {version} starting up")
    corosync = stage.stacks[node].corosync
    bound = corosync.bound if corosync else ""
    if corosync and is_loopback(bound) and corosync.conf.transport != "knet":
        bound = LOOPBACK
    log_corosync(stage, node, "TOTEM", f"The network interface [{bound}] is now up.")
    conf = _find_conf(stage.stacks[node])
    if conf and conf.provider:
        log_corosync(stage, node, "QUORUM", f"Using quorum provider {conf.provider}")


def _find_conf(stack: NodeDaemonStates) -> CorosyncConf | None:
    return stack.corosync.conf if stack.corosync else None


@on(events.CorosyncReady)
@requires("corosync")
def on_ready(stage: MutableCluster, event: ScheduledEvent[events.CorosyncReady]) -> None:
    """Form a single-node ring when Corosync has started, and begin communicating with other nodes."""
    corosync = stage.stacks[event.node].corosync
    if corosync is None or corosync.pid != event.data.pid:
        return
    if _rejects_itself(stage, corosync):
        return
    form_ring(stage, (event.node,))
    stage.emit(ProcessReady(corosync.pid), event.node)
    update_membership(stage)


def _rejects_itself(stage: MutableCluster, corosync: CorosyncState) -> bool:
    """Return whether Corosync waits forever for its own token.

    With udp and udpu, Corosync 3 sends from 127.0.0.1 if the nodelist gives its node any loopback address, but drops
    packets from an address that is not in the nodelist.
    """
    by_socket = not stage.dialect.has_corosync_2 and corosync.conf.transport != "knet"
    return by_socket and is_loopback(corosync.bound) and corosync.bound != LOOPBACK


@on(ProcessSignalled)
def on_signal(stage: MutableCluster, event: ScheduledEvent[ProcessSignalled]) -> None:
    """Begin an orderly shutdown on SIGTERM, SIGINT, SIGHUP or SIGQUIT; the other nodes are told immediately."""
    corosync = stage.stacks[event.node].corosync
    if event.data.name != "corosync" or event.data.signal not in (1, 2, 3, 15) or corosync is None:
        return
    log_corosync(stage, event.node, "MAIN", "Node was shut down by a signal")
    log_corosync(stage, event.node, "SERV", "Unloading all Corosync service engines.")
    stage.schedule(STOPPING, events.CorosyncExitDue(corosync.pid), event.node)


@on(events.CorosyncExitDue)
@requires("corosync")
def leave(stage: MutableCluster, event: ScheduledEvent[events.CorosyncExitDue]) -> None:
    """End the process after an orderly shutdown."""
    corosync = stage.stacks[event.node].corosync
    if corosync is None or corosync.pid != event.data.pid:
        return
    log_corosync(stage, event.node, "MAIN", "Corosync Cluster Engine exiting normally")
    finish(stage, event.node, corosync.pid, 0)


@on(ProcessEnded)
def on_exit(stage: MutableCluster, event: ScheduledEvent[ProcessEnded]) -> None:
    """Drop the state of a corosync process that has ended; a watchdog that was not closed will reset the machine."""
    corosync = stage.stacks[event.node].corosync
    if event.data.name != "corosync" or corosync is None or corosync.pid != event.data.pid:
        return
    orderly = event.data.signal is None and event.data.status == 0
    update_stack(stage, event.node, corosync=None)
    if not orderly:
        stage.record(
            KillRecord(stage.time, event.node, f"corosync on {event.node} crashed", process="corosync", died=True)
        )
    if corosync.watchdog and not orderly:
        stage.schedule(SOFTDOG, events.WatchdogExpired(stage.machines[event.node].booted), event.node)
    update_membership(stage, orderly=event.node if orderly else "")
    stage.emit(events.CorosyncExited(orderly), event.node)


@on(MachineOff)
def on_power_loss(stage: MutableCluster, event: ScheduledEvent[MachineOff]) -> None:
    """Drop everything that a machine's daemons had in memory when it loses power; files are kept."""
    stack = stage.stacks[event.node]
    stage.stacks[event.node] = NodeDaemonStates(disk=stack.disk, inputs=stack.inputs, ring_sequence=stack.ring_sequence)
    update_membership(stage)


@on(NetworkChanged)
def on_network_change(stage: MutableCluster, event: ScheduledEvent[NetworkChanged]) -> None:
    """Update the membership after a change of a cable, network split, firewall or interface."""
    for node in stage.nodes:
        _log_link_changes(stage, node)
    update_membership(stage)


def _log_link_changes(stage: MutableCluster, node: str) -> None:
    """Log failed and restored links of a node with redundant links, since the membership does not change."""
    corosync = stage.stacks[node].corosync
    links = count_links(stage, node)
    if corosync is None or links < 2:
        return
    others = [name for name in corosync.members if name != node]
    dead = frozenset(
        (name, link) for name in others for link in range(links) if not is_link_up(stage, node, name, link)
    )
    for name, link in sorted(dead ^ corosync.dead):
        down = (name, link) in dead
        if stage.dialect.has_corosync_2:
            own = stage.network.links[link].addresses[node]
            text = f"Marking ringid {link} interface {own} FAULTY" if down else f"Automatically recovered ring {link}"
            log_corosync(stage, node, "TOTEM", text)
        elif name in corosync.seen:
            text = f"host: {corosync.seen[name].node_id} link: {link} is {'down' if down else 'up'}"
            log_corosync(stage, node, "KNET", f"link: {text}" if down else f"rx: {text}")
    update_stack(stage, node, corosync=replace(corosync, dead=dead))


@on(events.LastManStandingDue)
@requires("corosync")
def on_last_man_standing(stage: MutableCluster, event: ScheduledEvent[events.LastManStandingDue]) -> None:
    """Reduce the expected votes when the last_man_standing window has passed."""
    corosync = stage.stacks[event.node].corosync
    if corosync and can_lower_expected_votes(corosync):
        update_stack(stage, event.node, corosync=lower_expected_votes(corosync))
