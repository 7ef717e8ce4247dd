"""Start, monitor, respawn and stop pacemakerd and its six child daemons."""

from collections.abc import Iterable, Mapping
from dataclasses import replace
from types import MappingProxyType

from hasim.core.cib import Dialect
from hasim.core.cib.value_parsing import is_true
from hasim.simulator.engine import ScheduledEvent, on
from hasim.simulator.linux.events import ProcessEnded, ProcessReady, ProcessSignaled, ProcessStarted, ProcessTimer
from hasim.simulator.linux.power import power_reset
from hasim.simulator.linux.process import INT, KILL, TERM, finish, kill, spawn
from hasim.simulator.stack.daemons import events
from hasim.simulator.stack.daemons.backlog import requires
from hasim.simulator.stack.daemons.cibstore import start_manager
from hasim.simulator.stack.daemons.daemon_log import LogMessage, log_pacemaker
from hasim.simulator.stack.daemons.daemon_state import AttrdState, ExecutorState, PacemakerdState, update_stack
from hasim.simulator.stack.daemons.exit_log import format_lost_connection, format_recovery_exit
from hasim.simulator.stack.status.records import KillRecord, PanicRecord, WatchdogRecord
from hasim.simulator.stack.world import Simulation

ROLES = ("based", "fenced", "execd", "attrd", "schedulerd", "controld")
"""The roles of the child daemons in the order in which they are started; they are stopped in reverse order."""
_OLD_NAMES = MappingProxyType(dict(zip(ROLES, ("cib", "stonithd", "lrmd", "attrd", "pengine", "crmd"), strict=True)))
COROSYNC_CLIENT_ROLES = frozenset({"based", "fenced", "attrd", "controld"})
"""The daemons that exit when Corosync stops and are respawned only after it restarts."""
AS_ROOT = frozenset({"fenced", "execd"})

STARTUP_MS = 150
RESPAWN_DELAY_MS = 20
RECONNECT_DELAY_MS = 850
"""Time in ms from a Corosync restart until pacemakerd, which retries once a second, reconnects."""
CHILD_STOP_MS = 15
EXIT_ERROR = 1
NOT_CONNECTED = 102
"""The exit status of a daemon that has lost a connection that it needs."""
NO_CLUSTER = 76
"""The exit status of a pacemakerd that does not find Corosync when it starts."""
MAX_RESPAWN = 100
FATAL = 100
"""The exit status of a daemon that must not be restarted."""
_EXIT_TEXTS = {
    0: "OK",
    EXIT_ERROR: "Error occurred",
    NOT_CONNECTED: "Not connected",
}


def daemon_name(dialect: Dialect, role: str) -> str:
    """Return the process name of a daemon's role: ``pacemaker-controld``, or ``crmd`` in dialect 1.1."""
    return _OLD_NAMES[role] if dialect.uses_legacy_daemon_names else f"pacemaker-{role}"


def get_daemon_role(dialect: Dialect, name: str) -> str:
    """Return the role of the daemon with the given process name, or "" if it is not a Pacemaker daemon."""
    return next((role for role in ROLES if daemon_name(dialect, role) == name), "")


def get_child_pid(sim: Simulation, node: str, role: str) -> int:
    """Return the process ID of a child daemon, or 0 if it is not running."""
    launcher = sim.stacks[node].launcher
    return launcher.children.get(role, 0) if launcher else 0


def log(sim: Simulation, node: str, text: str, severity: str = "notice", function: str = "pcmk_process_exit") -> None:
    """Write a log line of pacemakerd."""
    launcher = sim.stacks[node].launcher
    log_pacemaker(sim, node, "pacemakerd", launcher.pid if launcher else 0, function, text, severity)


def log_child(sim: Simulation, node: str, role: str, messages: Iterable[LogMessage]) -> None:
    """Write log lines of a child daemon, if it is running."""
    if not sim.logs:
        return
    name = daemon_name(sim.dialect, role)
    for process in sim.machines[node].processes.find_by_name(name):
        for message in messages:
            log_pacemaker(sim, node, name, process.pid, *message)


def _log_lost_connection(sim: Simulation, node: str, client: str, server: str) -> None:
    log_child(sim, node, client, format_lost_connection(client, server, get_child_pid(sim, node, client)))


def fail_controller(sim: Simulation, node: str, server: str, origin: str) -> None:
    """Terminate the controller after it lost its connection to ``server``. ``origin`` is the reporting function."""
    controller = sim.stacks[node].controller
    if controller is not None:
        _log_lost_connection(sim, node, "controld", server)
        log_child(sim, node, "controld", format_recovery_exit(controller.state, origin))
        finish(sim, node, controller.pid, EXIT_ERROR)


@on(ProcessStarted)
def on_start(sim: Simulation, event: ScheduledEvent[ProcessStarted]) -> None:
    """Initialize a new pacemakerd, adopting any daemons that a previous instance left running."""
    if event.data.name != "pacemakerd":
        return
    node, pid = event.node, event.data.pid
    table = sim.machines[node].processes
    orphans = {role: table.find_by_name(daemon_name(sim.dialect, role)) for role in ROLES}
    children = {role: processes[0].pid for role, processes in orphans.items() if processes}
    launcher = PacemakerdState(pid, children, connected=bool(children), fail_fast=_is_fail_fast_enabled(sim, node))
    update_stack(sim, node, launcher=launcher)
    sim.schedule(STARTUP_MS, events.PacemakerdReady(pid), node)


def _is_fail_fast_enabled(sim: Simulation, node: str) -> bool:
    """Return whether PCMK_fail_fast is enabled in the unit's environment files. The last assignment wins."""
    setting = ""
    for path in ("/etc/sysconfig/pacemaker", "/etc/default/pacemaker"):
        file = sim.machines[node].find_file(path)
        lines = str(file.content).splitlines() if file else []
        values = [line.partition("=")[2].strip().strip("\"'") for line in lines if line.startswith("PCMK_fail_fast=")]
        setting = values[-1] if values else setting
    return is_true(setting)


def _get_active_pacemakerd(
    sim: Simulation, event: ScheduledEvent[ProcessTimer | ProcessSignaled | events.RespawnDue]
) -> PacemakerdState | None:
    """Return the pacemakerd that an event belongs to, or None if it has exited."""
    launcher = sim.stacks[event.node].launcher
    return launcher if launcher and launcher.pid == event.data.pid else None


@on(events.PacemakerdReady)
@requires("pacemakerd")
def on_ready(sim: Simulation, event: ScheduledEvent[events.PacemakerdReady]) -> None:
    """Connect to Corosync and start the missing daemons; without Corosync, pacemakerd exits."""
    launcher = _get_active_pacemakerd(sim, event)
    if launcher is None or launcher.stopping:
        return
    corosync = sim.stacks[event.node].corosync
    if corosync is None or not corosync.has_ring:
        _log_no_corosync(sim, event.node)
        update_stack(sim, event.node, launcher=None)
        finish(sim, event.node, launcher.pid, NO_CLUSTER)
        return
    log(sim, event.node, "Starting Pacemaker", function="main")
    update_stack(sim, event.node, launcher=replace(launcher, connected=True))
    for role in ROLES:
        if role not in launcher.children:
            launch(sim, event.node, role)
    # Both exit with Corosync, so they are left from an earlier pacemakerd rather than from before a reconnection.
    if "attrd" in launcher.children or "controld" in launcher.children:
        _log_adoption(sim, event.node, launcher.children)


def _log_adoption(sim: Simulation, node: str, children: Mapping[str, int]) -> None:
    for role, pid in children.items():
        name = daemon_name(sim.dialect, role)
        log(sim, node, f"Tracking existing {name} process (pid={pid})", function="find_and_track_existing_processes")


def launch(sim: Simulation, node: str, role: str) -> None:
    """Start one child daemon."""
    launcher = sim.stacks[node].launcher
    if launcher is None:
        return
    name = daemon_name(sim.dialect, role)
    user = "root" if role in AS_ROOT else "hacluster"
    directory = sim.machines[node].os.get_daemon_directory(sim.dialect)
    pid = spawn(sim, node, name, f"{directory}/{name}", parent=launcher.pid, user=user)
    update_stack(sim, node, launcher=replace(launcher, children={**launcher.children, role: pid}))
    if role == "based":
        start_manager(sim, node)
    elif role == "execd":
        update_stack(sim, node, executor=ExecutorState(pid))
    elif role == "attrd":
        update_stack(sim, node, attributes=AttrdState(pid))
        sim.emit(events.AttrdStarted(), node)
    elif role == "controld":
        sim.emit(events.ControllerStarted(pid), node)


@on(ProcessEnded)
def on_exit(sim: Simulation, event: ScheduledEvent[ProcessEnded]) -> None:
    """Handle the exit of pacemakerd or one of its child daemons."""
    node, pid = event.node, event.data.pid
    launcher = sim.stacks[node].launcher
    if event.data.name == "pacemakerd" and launcher and launcher.pid == pid:
        update_stack(sim, node, launcher=None)
        _record_kill(sim, event)
        return
    role = get_daemon_role(sim.dialect, event.data.name)
    if not role or _is_replaced(sim, node, role, pid):
        return
    is_child = launcher is not None and launcher.children.get(role) == pid
    if launcher is not None and is_child:
        rest = {child_role: child_pid for child_role, child_pid in launcher.children.items() if child_role != role}
        update_stack(sim, node, launcher=replace(launcher, children=rest))
    _record_kill(sim, event)
    discard_daemon_state(sim, node, role)
    if is_child:
        _handle_child_exit(sim, node, role, event)


def _is_replaced(sim: Simulation, node: str, role: str, pid: int) -> bool:
    """Return whether the role's current state belongs to a process other than the one that exited."""
    stack = sim.stacks[node]
    owner = {"execd": stack.executor, "attrd": stack.attributes, "controld": stack.controller}.get(role)
    return owner is not None and owner.pid != pid


def _record_kill(sim: Simulation, event: ScheduledEvent[ProcessEnded]) -> None:
    if event.data.signal:
        name = event.data.name
        sim.record(KillRecord(sim.time, event.node, f"{name} on {event.node} was killed", process=name))


def discard_daemon_state(sim: Simulation, node: str, role: str) -> None:
    """Drop the state that a dead daemon had in memory, and notify the daemons that depend on it."""
    stack = sim.stacks[node]
    if role == "based":
        update_stack(sim, node, cib=None)
        sim.emit(events.BasedExited(), node)
    elif role == "execd" and stack.executor:
        update_stack(sim, node, executor=None)
        sim.emit(events.ExecdExited(), node)
    elif role == "schedulerd":
        sim.emit(events.SchedulerdExited(), node)
    elif role == "fenced" and stack.cib is not None:
        _log_lost_connection(sim, node, "controld", "fenced")
    elif role == "attrd":
        update_stack(sim, node, attributes=None)
        sim.emit(events.AttrdExited(), node)
    elif role == "controld" and stack.controller:
        update_stack(sim, node, controller=None)
        if not stack.controller.stopping:
            text = "Could not notify client crmd: Bad file descriptor | rc=9"
            log_child(sim, node, "execd", [LogMessage("send_client_notify", text, "warning")])
        sim.emit(events.ControllerExited(stack.controller), node)


@on(events.BasedExited)
def on_based_exit(sim: Simulation, event: ScheduledEvent[events.BasedExited]) -> None:
    """Terminate the clients of the CIB manager when it exits."""
    node = event.node
    for role in ("fenced", "attrd"):
        _log_lost_connection(sim, node, role, "based")
        _exit_child(sim, node, role)
    if sim.stacks[node].corosync is not None:
        fail_controller(sim, node, "based", "crmd_cib_connection_destroy")
    else:  # Corosync is gone, too, so the controller has lost both connections.
        _log_lost_connection(sim, node, "controld", "based")
        _log_lost_connection(sim, node, "controld", "corosync")
        _exit_child(sim, node, "controld")


@on(events.ExecdExited)
def on_execd_exit(sim: Simulation, event: ScheduledEvent[events.ExecdExited]) -> None:
    """Terminate the controller when the executor that it is connected to exits."""
    controller = sim.stacks[event.node].controller
    if controller is not None and "execd" in sim.stacks[event.node].frozen:
        # A controller that gave up on the frozen executor, or is still connecting to it, waits for its successor.
        has_given_up = controller.waiting_for == "execd" and not controller.request_timer
        if has_given_up or controller.state == "S_STARTING":
            return
    fail_controller(sim, event.node, "execd", "lrm_connection_destroy")


@on(events.CorosyncExited)
def on_corosync_exit(sim: Simulation, event: ScheduledEvent[events.CorosyncExited]) -> None:
    """Terminate the daemons that depend on Corosync when it exits. The executor and its resources keep running."""
    launcher = sim.stacks[event.node].launcher
    if launcher is None:
        for role in ROLES:
            if role in COROSYNC_CLIENT_ROLES:
                _exit_orphan(sim, event.node, role)
        return
    update_stack(sim, event.node, launcher=replace(launcher, connected=False))
    text = "Lost connection to cluster layer (connection will be reattempted once per second)"
    log(sim, event.node, text, "warning", "cfg_connection_destroy")
    _log_lost_connection(sim, event.node, "based", "corosync")
    for role in ROLES:
        if role in COROSYNC_CLIENT_ROLES:
            _exit_child(sim, event.node, role)
    _log_no_corosync(sim, event.node)  # A real pacemakerd repeats this every second.


def _log_no_corosync(sim: Simulation, node: str) -> None:
    log(sim, node, "Could not connect to Corosync CFG: CS_ERR_LIBRARY | rc=2", "crit", "cluster_connect_cfg")


def _exit_child(sim: Simulation, node: str, role: str) -> None:
    """Make a daemon exit because it has lost a connection, whether or not pacemakerd tracks it."""
    pid = get_child_pid(sim, node, role)
    if pid:
        finish(sim, node, pid, NOT_CONNECTED)
    else:
        _exit_orphan(sim, node, role)


def _exit_orphan(sim: Simulation, node: str, role: str) -> None:
    for process in sim.machines[node].processes.find_by_name(daemon_name(sim.dialect, role)):
        finish(sim, node, process.pid, NOT_CONNECTED)


def _handle_child_exit(sim: Simulation, node: str, role: str, event: ScheduledEvent[ProcessEnded]) -> None:
    """React to the exit of a child: continue a shutdown, begin one, reset the node, or respawn the child."""
    launcher = sim.stacks[node].launcher
    if launcher is None:
        return
    name = daemon_name(sim.dialect, role)
    if launcher.stopping:
        if event.data.signal:
            _log_death(sim, node, name, event)
        if role == "controld":  # The other daemons are stopped only after the controller.
            sim.schedule(CHILD_STOP_MS, events.PacemakerdStopDue(launcher.pid), node)
        return
    if event.data.status == FATAL:
        text = f"Shutting cluster down because {name}[{event.data.pid}] had fatal failure"
        log(sim, node, text, "warning", "pcmk_child_exit")
        update_stack(sim, node, launcher=replace(launcher, stopping=True, fatal=True))
        sim.schedule(CHILD_STOP_MS, events.PacemakerdStopDue(launcher.pid), node)
        return
    _log_death(sim, node, name, event)
    if launcher.fail_fast:
        _panic(sim, node, name)
    elif not launcher.connected and role in COROSYNC_CLIENT_ROLES:
        log(sim, node, f"Not respawning {name} subdaemon until cluster returns")
    elif launcher.respawns.get(role, 0) >= MAX_RESPAWN:
        log(sim, node, f"{name} exceeded maximum respawn count", "error")
    else:
        log(sim, node, f"Respawning {name} subdaemon after unexpected exit")
        respawns = {**launcher.respawns, role: launcher.respawns.get(role, 0) + 1}
        update_stack(sim, node, launcher=replace(launcher, respawns=respawns))
        sim.schedule(RESPAWN_DELAY_MS, events.RespawnDue(pid=launcher.pid, role=role), node)


def _log_death(sim: Simulation, node: str, name: str, event: ScheduledEvent[ProcessEnded]) -> None:
    pid = event.data.pid
    if event.data.signal:
        signal_descriptions = {9: "Killed", 15: "Terminated", 11: "Segmentation fault", 6: "Aborted"}
        signal = event.data.signal
        text = f"{name}[{pid}] terminated with signal {signal} ({signal_descriptions.get(signal, 'Unknown')})"
        log(sim, node, text, "warning" if signal == KILL else "error", "pcmk_child_exit")
    else:
        status = event.data.status or 0
        text = f"{name}[{pid}] exited with status {status} ({_EXIT_TEXTS.get(status, 'Unknown exit status')})"
        log(sim, node, text, "error", "pcmk_child_exit")


def _panic(sim: Simulation, node: str, name: str) -> None:
    """Reset the node because a daemon has died and PCMK_fail_fast is set."""
    is_reset_pending = any(event.node == node for event in sim.list_pending(events.FailFastResetDue))
    if is_reset_pending:
        return
    log(sim, node, f"Rebooting system because of {name}", "error")
    log(sim, node, "Panicking the system directly: pcmk_process_exit", "emerg", "pcmk__panic")
    sim.record(
        PanicRecord(sim.time, node, f"{node} reset itself because {name} crashed (PCMK_fail_fast)", process=name)
    )
    sim.schedule(0, events.FailFastResetDue(sim.machines[node].booted), node)


@on(events.FailFastResetDue)
@requires("pacemakerd")
def panic(sim: Simulation, event: ScheduledEvent[events.FailFastResetDue]) -> None:
    """Reset the machine."""
    if sim.machines[event.node].on:
        power_reset(sim, event.node)


@on(events.WatchdogExpired)
def on_watchdog_expired(sim: Simulation, event: ScheduledEvent[events.WatchdogExpired]) -> None:
    """Reset the machine when a watchdog left open by Corosync expires, unless it was powered off in the meantime."""
    machine = sim.machines[event.node]
    if machine.on and machine.booted == event.data.booted:
        sim.record(WatchdogRecord(sim.time, event.node, f"the watchdog reset {event.node}"))
        power_reset(sim, event.node)


@on(events.RespawnDue)
@requires("pacemakerd")
def respawn(sim: Simulation, event: ScheduledEvent[events.RespawnDue]) -> None:
    """Respawn a daemon that exited unexpectedly."""
    launcher = _get_active_pacemakerd(sim, event)
    if launcher and event.data.role not in launcher.children and not launcher.stopping:
        launch(sim, event.node, event.data.role)


@on(ProcessReady)
def on_corosync_ready(sim: Simulation, event: ScheduledEvent[ProcessReady]) -> None:
    """Schedule the reconnection of a pacemakerd that is waiting for Corosync."""
    launcher = sim.stacks[event.node].launcher
    is_connecting = any(pending.node == event.node for pending in sim.list_pending(events.PacemakerdReady))
    if launcher and not launcher.connected and not is_connecting:
        sim.schedule(RECONNECT_DELAY_MS, events.PacemakerdReady(launcher.pid), event.node)


@on(ProcessSignaled)
def on_signal(sim: Simulation, event: ScheduledEvent[ProcessSignaled]) -> None:
    """Shut Pacemaker down on SIGTERM or SIGINT: the controller first, then the other daemons."""
    launcher = _get_active_pacemakerd(sim, event)
    if event.data.name != "pacemakerd" or event.data.signal not in (INT, TERM) or launcher is None:
        return
    if launcher.stopping:
        return
    log(sim, event.node, "Shutting down Pacemaker", function="pcmk_shutdown_worker")
    update_stack(sim, event.node, launcher=replace(launcher, stopping=True))
    if sim.stacks[event.node].controller is None:
        sim.schedule(CHILD_STOP_MS, events.PacemakerdStopDue(launcher.pid), event.node)
    else:
        sim.emit(events.ControllerShutdownRequested(), event.node)


@on(events.PacemakerdStopDue)
@requires("pacemakerd", *ROLES)
def stop(sim: Simulation, event: ScheduledEvent[events.PacemakerdStopDue]) -> None:
    """Stop the remaining daemons in reverse order after the controller has exited, then exit pacemakerd.

    If a daemon's fatal error caused the shutdown, Corosync is stopped as well.
    """
    launcher = _get_active_pacemakerd(sim, event)
    if launcher is None:
        return
    for role in reversed(ROLES):
        pid = get_child_pid(sim, event.node, role)
        if pid and role != "controld":
            name = daemon_name(sim.dialect, role)
            log(sim, event.node, f"Stopping {name} | sent signal 15 to process {pid}", function="stop_child")
            finish(sim, event.node, pid, 0)
    log(sim, event.node, "Shutdown complete", function="pcmk_shutdown_worker")
    finish(sim, event.node, launcher.pid, FATAL if launcher.fatal else 0)
    corosync = sim.stacks[event.node].corosync
    if launcher.fatal and corosync is not None:
        kill(sim, event.node, corosync.pid, TERM)
