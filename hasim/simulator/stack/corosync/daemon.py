"""The life cycle of the Corosync daemon."""

from dataclasses import replace

from hasim.simulator.engine import ScheduledEvent, on
from hasim.simulator.linux.events import (
    MachineOff,
    NetworkChanged,
    ProcessEnded,
    ProcessReady,
    ProcessSignaled,
    ProcessStarted,
)
from hasim.simulator.linux.log import syslog
from hasim.simulator.linux.process import HUP, INT, QUIT, TERM, finish
from hasim.simulator.stack.corosync.conf import LOOPBACK, ConfError, is_loopback
from hasim.simulator.stack.corosync.qdevice import start_client_timeout
from hasim.simulator.stack.corosync.startup import StartupError, get_exit_status, list_exit_messages, read_files
from hasim.simulator.stack.corosync.totem import (
    count_links,
    form_ring,
    has_foreign_address,
    is_link_up,
    update_membership,
)
from hasim.simulator.stack.corosync.votequorum import can_lower_expected_votes, lower_expected_votes
from hasim.simulator.stack.daemons import events
from hasim.simulator.stack.daemons.backlog import requires
from hasim.simulator.stack.daemons.daemon_log import log_corosync
from hasim.simulator.stack.daemons.daemon_state import CorosyncState, NodeDaemonStates, update_stack
from hasim.simulator.stack.status.records import KillRecord
from hasim.simulator.stack.world import Simulation

STARTUP_MS = 400
"""Time in ms from the start of the process until it forms a single-node ring."""
SHUTDOWN_MS = 100
"""Time in ms from SIGTERM to the end of an orderly shutdown."""
WATCHDOG_TIMEOUT_MS = 6000
"""The watchdog timeout in ms, after which the machine is reset if Corosync died with the watchdog open."""


@on(ProcessStarted)
def start(sim: Simulation, event: ScheduledEvent[ProcessStarted]) -> None:
    """Read the configuration of a new corosync process, which exits if it is invalid."""
    if event.data.name != "corosync":
        return
    node, pid = event.node, event.data.pid
    try:
        corosync = read_files(sim, node, pid)
    except (ConfError, StartupError) as error:
        messages = [f"[MAIN  ] {message}" for message in list_exit_messages(error)]
        is_file_unparsed = str(error).startswith(("parser error", "Can't read file"))
        if is_file_unparsed:  # Logging has not been set up yet, so only the bare error appears.
            messages = [str(error)]
        for message in messages:
            syslog(sim, node, "corosync", message, pid)
        finish(sim, node, pid, get_exit_status(error))
        return
    update_stack(sim, node, corosync=corosync)
    _log_start(sim, node)
    sim.schedule(STARTUP_MS, events.CorosyncReady(pid), node)


def _log_start(sim: Simulation, node: str) -> None:
    """Log Corosync's version, the address that it sends from, and its quorum provider."""
    package = sim.machines[node].packages.get("corosync", "")
    version = package.partition("-")[0] or ("2.4.5" if sim.dialect.has_corosync_2 else "3.1.7")
    log_corosync(sim, node, "MAIN", f"Corosync Cluster Engine {version} starting up")
    corosync = sim.stacks[node].corosync
    address = corosync.bind_address if corosync else ""
    if corosync and is_loopback(address) and corosync.conf.transport != "knet":
        address = LOOPBACK  # See `_rejects_itself`.
    if not has_foreign_address(sim, node, corosync):
        log_corosync(sim, node, "TOTEM", f"The network interface [{address}] is now up.")
    if corosync and corosync.conf.provider:
        log_corosync(sim, node, "QUORUM", f"Using quorum provider {corosync.conf.provider}")


@on(events.CorosyncReady)
@requires("corosync")
def on_ready(sim: Simulation, event: ScheduledEvent[events.CorosyncReady]) -> None:
    """Form a single-node ring when Corosync has started, and begin communicating with other nodes."""
    corosync = sim.stacks[event.node].corosync
    if corosync is None or corosync.pid != event.data.pid:
        return
    if _rejects_itself(sim, event.node, corosync):
        return
    form_ring(sim, (event.node,))
    sim.emit(ProcessReady(corosync.pid), event.node)
    update_membership(sim)


def _rejects_itself(sim: Simulation, node: str, corosync: CorosyncState) -> bool:
    """Return whether Corosync drops its own packets and therefore waits forever for the token.

    With udp and udpu, Corosync 3 sends from 127.0.0.1 if the nodelist gives its node any loopback address. It then
    drops these packets if that address is not in the nodelist. The token does not arrive either if the nodelist gives
    the node an address that it does not have.
    """
    uses_udp = not sim.dialect.has_corosync_2 and corosync.conf.transport != "knet"
    is_other_loopback = is_loopback(corosync.bind_address) and corosync.bind_address != LOOPBACK
    return uses_udp and (is_other_loopback or has_foreign_address(sim, node, corosync))


@on(ProcessSignaled)
def on_signal(sim: Simulation, event: ScheduledEvent[ProcessSignaled]) -> None:
    """Begin an orderly shutdown on SIGTERM, SIGINT, SIGHUP or SIGQUIT; the other nodes are notified immediately."""
    corosync = sim.stacks[event.node].corosync
    if event.data.name != "corosync" or event.data.signal not in (HUP, INT, QUIT, TERM) or corosync is None:
        return
    log_corosync(sim, event.node, "MAIN", "Node was shut down by a signal")
    log_corosync(sim, event.node, "SERV", "Unloading all Corosync service engines.")
    sim.schedule(SHUTDOWN_MS, events.CorosyncExitDue(corosync.pid), event.node)


@on(events.CorosyncExitDue)
@requires("corosync")
def leave(sim: Simulation, event: ScheduledEvent[events.CorosyncExitDue]) -> None:
    """Exit the process after an orderly shutdown."""
    corosync = sim.stacks[event.node].corosync
    if corosync is None or corosync.pid != event.data.pid:
        return
    log_corosync(sim, event.node, "MAIN", "Corosync Cluster Engine exiting normally")
    finish(sim, event.node, corosync.pid, 0)


@on(ProcessEnded)
def on_exit(sim: Simulation, event: ScheduledEvent[ProcessEnded]) -> None:
    """Discard the state of an exited corosync process. A watchdog left open will reset the machine."""
    corosync = sim.stacks[event.node].corosync
    if event.data.name != "corosync" or corosync is None or corosync.pid != event.data.pid:
        return
    orderly = event.data.signal is None and event.data.status == 0
    update_stack(sim, event.node, corosync=None)
    if not orderly:
        sim.record(KillRecord(sim.time, event.node, f"corosync on {event.node} crashed", process="corosync", died=True))
    if corosync.watchdog and not orderly:
        sim.schedule(WATCHDOG_TIMEOUT_MS, events.WatchdogExpired(sim.machines[event.node].booted), event.node)
    update_membership(sim, orderly=event.node if orderly else "")
    sim.emit(events.CorosyncExited(orderly), event.node)


@on(MachineOff)
def on_power_loss(sim: Simulation, event: ScheduledEvent[MachineOff]) -> None:
    """Discard the in-memory state of all daemons when a machine loses power."""
    start_client_timeout(sim, event.node)
    stack = sim.stacks[event.node]
    sim.stacks[event.node] = NodeDaemonStates(disk=stack.disk, ring_sequence=stack.ring_sequence)
    update_membership(sim)


@on(NetworkChanged)
def on_network_change(sim: Simulation, event: ScheduledEvent[NetworkChanged]) -> None:
    """Update the membership after a change of a cable, network split, firewall or interface."""
    for node in sim.nodes:
        _log_link_changes(sim, node)
    update_membership(sim)


def _log_link_changes(sim: Simulation, node: str) -> None:
    """Log the failed and restored links of a node with redundant links. Such changes do not affect the membership."""
    corosync = sim.stacks[node].corosync
    link_count = count_links(sim, node)
    if corosync is None or link_count < 2:
        return
    others = [name for name in corosync.members if name != node]
    down_links = frozenset(
        (name, link) for name in others for link in range(link_count) if not is_link_up(sim, node, name, link)
    )
    changed_links = down_links ^ corosync.down_links
    for name, link in sorted(changed_links):
        is_down = (name, link) in down_links
        if sim.dialect.has_corosync_2:
            address = sim.network.links[link].addresses[node]
            faulty = f"Marking ringid {link} interface {address} FAULTY"
            log_corosync(sim, node, "TOTEM", faulty if is_down else f"Automatically recovered ring {link}")
        elif name in corosync.seen:
            place = f"host: {corosync.seen[name].node_id} link: {link}"
            log_corosync(sim, node, "KNET", f"link: {place} is down" if is_down else f"rx: {place} is up")
    update_stack(sim, node, corosync=replace(corosync, down_links=down_links))


@on(events.LastManStandingDue)
@requires("corosync")
def on_last_man_standing(sim: Simulation, event: ScheduledEvent[events.LastManStandingDue]) -> None:
    """Reduce the expected votes when the last_man_standing window has passed."""
    corosync = sim.stacks[event.node].corosync
    if corosync and can_lower_expected_votes(corosync):
        update_stack(sim, event.node, corosync=lower_expected_votes(corosync))
