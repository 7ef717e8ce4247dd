"""The pacemaker-remoted daemon, which executes operations for the cluster node that connects to it."""

from dataclasses import replace

from hasim.core.cib import is_number
from hasim.simulator.engine import ScheduledEvent, on
from hasim.simulator.linux.events import ProcessEnded, ProcessSignaled, ProcessStarted
from hasim.simulator.linux.process import INT, TERM, finish
from hasim.simulator.stack.daemons import events
from hasim.simulator.stack.daemons.daemon_log import log_pacemaker
from hasim.simulator.stack.daemons.daemon_state import ExecutorState, RemotedState, update_stack
from hasim.simulator.stack.remote.router_node import find_router_node, is_linked
from hasim.simulator.stack.status.records import KillRecord
from hasim.simulator.stack.world import Simulation

PROCESS_NAMES = ("pacemaker-remoted", "pacemaker_remoted")
"""The current program name and the name in Pacemaker 1.1."""
PORT = 3121
AUTHKEY_PATH = "/etc/pacemaker/authkey"
EXIT_DELAY_MS = 20
"""The exit delay in milliseconds after the last client disconnects, or after a signal if no client is connected."""


def read_environment(sim: Simulation, node: str) -> dict[str, str]:
    """Return the variables that the unit's environment file sets."""
    file = sim.machines[node].find_file("/etc/sysconfig/pacemaker")
    lines = str(file.content).splitlines() if file is not None else []
    pairs = (line.partition("=") for line in lines if line.startswith("PCMK_"))
    return {name: value.strip().strip("\"'") for name, _, value in pairs}


def read_authkey(sim: Simulation, node: str) -> str:
    """Return the contents of a machine's authkey file, or an empty string if it does not exist."""
    file = sim.machines[node].find_file(read_environment(sim, node).get("PCMK_authkey_location") or AUTHKEY_PATH)
    return str(file.content) if file is not None else ""


def log(sim: Simulation, node: str, function: str, text: str, severity: str = "notice") -> None:
    """Write a pacemaker-remoted log message."""
    remoted = sim.stacks[node].remoted
    current_name, legacy_name = PROCESS_NAMES
    name = legacy_name if sim.dialect.uses_legacy_daemon_names else current_name
    log_pacemaker(sim, node, name, remoted.pid if remoted else 0, function, text, severity)


@on(ProcessStarted)
def on_start(sim: Simulation, event: ScheduledEvent[ProcessStarted]) -> None:
    """Initialize a new pacemaker-remoted process with no registered resources."""
    if event.data.name not in PROCESS_NAMES:
        return
    node, pid = event.node, event.data.pid
    text = read_environment(sim, node).get("PCMK_remote_port", "")
    port = int(text) if is_number(text) and 0 < int(text) < 65536 else PORT
    update_stack(sim, node, remoted=RemotedState(pid, port), executor=ExecutorState(pid))
    log(sim, node, "main", "Starting Pacemaker remote executor")
    log(sim, node, "main", "Pacemaker remote executor successfully started and accepting connections")


@on(ProcessEnded)
def on_exit(sim: Simulation, event: ScheduledEvent[ProcessEnded]) -> None:
    """Discard the state of an exited pacemaker-remoted, and close its connection as the kernel would."""
    stack = sim.stacks[event.node]
    if stack.remoted is None or stack.remoted.pid != event.data.pid:
        return
    if event.data.signal:
        sim.record(
            KillRecord(sim.time, event.node, f"{event.data.name} on {event.node} was killed", process=event.data.name)
        )
    client = stack.remoted.client
    reachable = client and is_linked(sim, client, event.node)
    update_stack(sim, event.node, remoted=None, executor=None)
    if reachable:
        sim.emit(events.RemoteConnectionClosed(remote=event.node), client)


@on(ProcessSignaled)
def on_signal(sim: Simulation, event: ScheduledEvent[ProcessSignaled]) -> None:
    """Handle SIGTERM by asking the cluster to stop local resources, or exit immediately if disconnected.

    Pacemaker 2.1.5 sends the request but, unlike earlier and later releases, does not wait for the reply.
    """
    remoted = sim.stacks[event.node].remoted
    if remoted is None or remoted.pid != event.data.pid or event.data.signal not in (INT, TERM) or remoted.leaving:
        return
    host = find_router_node(sim, event.node)
    is_connected = remoted.client and remoted.client == host and is_linked(sim, host, event.node)
    if not is_connected:
        sim.schedule(EXIT_DELAY_MS, events.RemotedExitDue(remoted.pid), event.node)
        return
    log(sim, event.node, "handle_shutdown_ack", "Sending shutdown request to cluster", "info")
    update_stack(sim, event.node, remoted=replace(remoted, leaving=True))
    sim.emit(events.RemoteShutdownRequested(remote=event.node), host)
    if sim.machines[event.node].packages.get("pacemaker-libs", "").startswith("2.1.5-"):
        finish(sim, event.node, remoted.pid, 0)


def cancel_recurring(sim: Simulation, node: str) -> None:
    """Cancel the recurring operations when the connection that requested them closes."""
    executor = sim.stacks[node].executor
    if executor is not None:
        for monitor in executor.recurring.values():
            sim.cancel(monitor.event)
        update_stack(sim, node, executor=replace(executor, recurring={}))


def on_disconnect(sim: Simulation, node: str) -> None:
    """Finish a pending shutdown once the cluster has closed its connection."""
    remoted = sim.stacks[node].remoted
    if remoted is None:
        return
    cancel_recurring(sim, node)
    update_stack(sim, node, remoted=replace(remoted, client=""))
    if remoted.leaving:
        sim.schedule(EXIT_DELAY_MS, events.RemotedExitDue(remoted.pid), node)


@on(events.RemotedExitDue)
def on_exit_due(sim: Simulation, event: ScheduledEvent[events.RemotedExitDue]) -> None:
    """Exit the process cleanly."""
    remoted = sim.stacks[event.node].remoted
    if remoted is not None and remoted.pid == event.data.pid:
        finish(sim, event.node, remoted.pid, 0)
