"""pacemakerd and its six child daemons as processes: starting, monitoring, respawning and stopping them."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from types import MappingProxyType

from hasim.cib import Dialect
from hasim.cib.value_parsing import is_true
from hasim.linux.events import ProcessEnded, ProcessReady, ProcessSignalled, ProcessStarted, ProcessTimer
from hasim.linux.fast_replace import replace
from hasim.linux.mutable_world import on
from hasim.linux.power import power_reset
from hasim.linux.process import KILL, TERM, finish, kill, spawn
from hasim.linux.world import ScheduledEvent
from hasim.pacemaker import events
from hasim.pacemaker.backlog import requires
from hasim.pacemaker.daemon_log import LogMessage, log_pacemaker
from hasim.pacemaker.daemon_state import AttrdState, ExecutorState, PacemakerdState, update_stack
from hasim.pacemaker.daemons.cibstore import start_manager
from hasim.pacemaker.daemons.exit_log import format_lost_connection, format_recovery_exit
from hasim.pacemaker.records import KillRecord, PanicRecord, WatchdogRecord
from hasim.pacemaker.world import MutableCluster

ROLES = ("based", "fenced", "execd", "attrd", "schedulerd", "controld")
"""The roles of the child daemons in the order in which they are started; they are stopped in reverse order."""
_OLD_NAMES = MappingProxyType(dict(zip(ROLES, ("cib", "stonithd", "lrmd", "attrd", "pengine", "crmd"), strict=True)))
NEED_CLUSTER = frozenset({"based", "fenced", "attrd", "controld"})
"""The daemons that exit when Corosync is gone, and are only started again when it is back."""
AS_ROOT = frozenset({"fenced", "execd"})

STARTUP = 150
RESPAWN = 20
RECONNECT = 850
"""Time in ms from the return of Corosync until pacemakerd finds it; pacemakerd tries once a second."""
STOP_EACH = 15
NOT_CONNECTED = 102
NO_CLUSTER = 76
"""The exit status of a pacemakerd that does not find Corosync when it starts."""
MAX_RESPAWN = 100
FATAL = 100
"""The exit status of a daemon that must not be restarted."""
_EXIT_TEXTS = {
    0: "OK",
    1: "Error occurred",
    NOT_CONNECTED: "Not connected",
}


def daemon_name(dialect: Dialect, role: str) -> str:
    """Return the process name of a daemon's role: ``pacemaker-controld``, or ``crmd`` in dialect 1.1."""
    return _OLD_NAMES[role] if dialect.has_early_daemons else f"pacemaker-{role}"


def get_daemon_role(dialect: Dialect, name: str) -> str:
    """Return the role of the daemon with this process name; "" if it is none."""
    return next((role for role in ROLES if daemon_name(dialect, role) == name), "")


def get_child_pid(stage: MutableCluster, node: str, role: str) -> int:
    """Return the process ID of a child daemon, 0 if it does not run."""
    launcher = stage.stacks[node].launcher
    return launcher.children.get(role, 0) if launcher else 0


def log(
    stage: MutableCluster, node: str, text: str, severity: str = "notice", function: str = "pcmk_process_exit"
) -> None:
    """Write a log line of pacemakerd."""
    launcher = stage.stacks[node].launcher
    log_pacemaker(stage, node, "pacemakerd", launcher.pid if launcher else 0, function, text, severity)


def log_child(stage: MutableCluster, node: str, role: str, messages: Iterable[LogMessage]) -> None:
    """Write log lines of a child daemon, if it is running."""
    name = daemon_name(stage.dialect, role)
    for process in stage.machines[node].processes.find_by_name(name) if stage.logs else ():
        for message in messages:
            log_pacemaker(stage, node, name, process.pid, *message)


def _log_lost_connection(stage: MutableCluster, node: str, client: str, server: str) -> None:
    log_child(stage, node, client, format_lost_connection(client, server, get_child_pid(stage, node, client)))


def fail_controller(stage: MutableCluster, node: str, server: str, origin: str) -> None:
    """End the controller because it has lost the daemon ``server``; ``origin`` is the function that reports it."""
    controller = stage.stacks[node].controller
    if controller is not None:
        _log_lost_connection(stage, node, "controld", server)
        log_child(stage, node, "controld", format_recovery_exit(controller.state, origin))
        finish(stage, node, controller.pid, 1)


@on(ProcessStarted)
def on_start(stage: MutableCluster, event: ScheduledEvent[ProcessStarted]) -> None:
    """Initialise a new pacemakerd; it adopts daemons that an earlier one has left running."""
    if event.data.name != "pacemakerd":
        return
    node, pid = event.node, event.data.pid
    table = stage.machines[node].processes
    orphans = {role: table.find_by_name(daemon_name(stage.dialect, role)) for role in ROLES}
    children = {role: processes[0].pid for role, processes in orphans.items() if processes}
    launcher = PacemakerdState(pid, children, connected=bool(children), fail_fast=_fail_fast(stage, node))
    update_stack(stage, node, launcher=launcher)
    stage.schedule(STARTUP, events.PacemakerdReady(pid), node)


def _fail_fast(stage: MutableCluster, node: str) -> bool:
    """Return the value of PCMK_fail_fast in the environment files that the unit reads; the last assignment counts."""
    answer = ""
    for path in ("/etc/sysconfig/pacemaker", "/etc/default/pacemaker"):
        file = stage.machines[node].find_file(path)
        lines = str(file.content).splitlines() if file else []
        values = [line.partition("=")[2].strip().strip("\"'") for line in lines if line.startswith("PCMK_fail_fast=")]
        answer = values[-1] if values else answer
    return is_true(answer)


def _get_active_pacemakerd(
    stage: MutableCluster, event: ScheduledEvent[ProcessTimer | ProcessSignalled | events.RespawnDue]
) -> PacemakerdState | None:
    launcher = stage.stacks[event.node].launcher
    return launcher if launcher and launcher.pid == event.data.pid else None


@on(events.PacemakerdReady)
@requires("pacemakerd")
def on_ready(stage: MutableCluster, event: ScheduledEvent[events.PacemakerdReady]) -> None:
    """Connect to Corosync and start the missing daemons; without Corosync, pacemakerd exits."""
    launcher = _get_active_pacemakerd(stage, event)
    if launcher is None or launcher.stopping:
        return
    corosync = stage.stacks[event.node].corosync
    if corosync is None or not corosync.ring[1]:
        _log_no_corosync(stage, event.node)
        update_stack(stage, event.node, launcher=None)
        finish(stage, event.node, launcher.pid, NO_CLUSTER)
        return
    log(stage, event.node, "Starting Pacemaker", function="main")
    update_stack(stage, event.node, launcher=replace(launcher, connected=True))
    for role in ROLES:
        if role not in launcher.children:
            launch(stage, event.node, role)
    if "attrd" in launcher.children or "controld" in launcher.children:
        _log_adoption(stage, event.node, launcher.children)


def _log_adoption(stage: MutableCluster, node: str, children: Mapping[str, int]) -> None:
    for role, pid in children.items():
        name = daemon_name(stage.dialect, role)
        log(stage, node, f"Tracking existing {name} process (pid={pid})", function="find_and_track_existing_processes")


def launch(stage: MutableCluster, node: str, role: str) -> None:
    """Start one child daemon."""
    launcher = stage.stacks[node].launcher
    if launcher is None:
        return
    name = daemon_name(stage.dialect, role)
    user = "root" if role in AS_ROOT else "hacluster"
    directory = stage.machines[node].os.get_daemon_directory(stage.dialect)
    pid = spawn(stage, node, name, f"{directory}/{name}", parent=launcher.pid, user=user)
    update_stack(stage, node, launcher=replace(launcher, children={**launcher.children, role: pid}))
    if role == "based":
        start_manager(stage, node)
    elif role == "execd":
        update_stack(stage, node, executor=ExecutorState(pid))
    elif role == "attrd":
        update_stack(stage, node, attributes=AttrdState(pid))
        stage.emit(events.AttrdStarted(), node)
    elif role == "controld":
        stage.emit(events.ControllerStarted(pid), node)


@on(ProcessEnded)
def on_exit(stage: MutableCluster, event: ScheduledEvent[ProcessEnded]) -> None:
    """Handle the end of pacemakerd or of one of its child daemons."""
    node, pid = event.node, event.data.pid
    launcher = stage.stacks[node].launcher
    if event.data.name == "pacemakerd" and launcher and launcher.pid == pid:
        update_stack(stage, node, launcher=None)
        _record_kill(stage, event)
        return
    role = get_daemon_role(stage.dialect, event.data.name)
    if not role or _is_replaced(stage, node, role, pid):
        return
    watched = launcher is not None and launcher.children.get(role) == pid
    if launcher is not None and watched:
        rest = {child_role: number for child_role, number in launcher.children.items() if child_role != role}
        update_stack(stage, node, launcher=replace(launcher, children=rest))
    _record_kill(stage, event)
    discard_daemon_state(stage, node, role)
    if watched:
        _handle_child_exit(stage, node, role, event)


def _is_replaced(stage: MutableCluster, node: str, role: str, pid: int) -> bool:
    """Return whether the role's present state belongs to another process than the one that has ended."""
    stack = stage.stacks[node]
    owner = {"execd": stack.executor, "attrd": stack.attributes, "controld": stack.controller}.get(role)
    return owner is not None and owner.pid != pid


def _record_kill(stage: MutableCluster, event: ScheduledEvent[ProcessEnded]) -> None:
    if event.data.signal:
        name = event.data.name
        stage.record(KillRecord(stage.time, event.node, f"{name} on {event.node} was killed", process=name))


def discard_daemon_state(stage: MutableCluster, node: str, role: str) -> None:
    """Drop the state that a dead daemon had in memory, and notify the daemons that depend on it."""
    stack = stage.stacks[node]
    if role == "based":
        update_stack(stage, node, cib=None)
        stage.emit(events.BasedExited(), node)
    elif role == "execd" and stack.executor:
        update_stack(stage, node, executor=None)
        stage.emit(events.ExecdExited(), node)
    elif role == "schedulerd":
        stage.emit(events.SchedulerdExited(), node)
    elif role == "fenced" and stack.cib is not None:
        _log_lost_connection(stage, node, "controld", "fenced")
    elif role == "attrd":
        update_stack(stage, node, attributes=None)
        stage.emit(events.AttrdExited(), node)
    elif role == "controld" and stack.controller:
        update_stack(stage, node, controller=None)
        if not stack.controller.stopping:
            text = "Could not notify client crmd: Bad file descriptor | rc=9"
            log_child(stage, node, "execd", [LogMessage("send_client_notify", text, "warning")])
        stage.emit(events.ControllerExited(stack.controller), node)


@on(events.BasedExited)
def on_based_exit(stage: MutableCluster, event: ScheduledEvent[events.BasedExited]) -> None:
    """End the clients of the CIB manager when it is gone, as they lose their connection."""
    node = event.node
    for role in ("fenced", "attrd"):
        _log_lost_connection(stage, node, role, "based")
        _exit_child(stage, node, role)
    if stage.stacks[node].corosync is not None:
        fail_controller(stage, node, "based", "crmd_cib_connection_destroy")
    else:
        _log_lost_connection(stage, node, "controld", "based")
        _log_lost_connection(stage, node, "controld", "corosync")
        _exit_child(stage, node, "controld")


@on(events.ExecdExited)
def on_execd_exit(stage: MutableCluster, event: ScheduledEvent[events.ExecdExited]) -> None:
    """End the controller when the executor is gone, unless it is not connected to it."""
    controller = stage.stacks[event.node].controller
    if controller is not None and "execd" in stage.stacks[event.node].frozen:
        has_given_up = controller.waiting_for == "execd" and not controller.request_timer
        if has_given_up or controller.state == "S_STARTING":
            return
    fail_controller(stage, event.node, "execd", "lrm_connection_destroy")


@on(events.CorosyncExited)
def on_corosync_exit(stage: MutableCluster, event: ScheduledEvent[events.CorosyncExited]) -> None:
    """End the daemons that need Corosync when it is gone; the executor and its resources continue."""
    launcher = stage.stacks[event.node].launcher
    if launcher is None:
        for role in ROLES:
            if role in NEED_CLUSTER:
                _exit_orphan(stage, event.node, role)
        return
    update_stack(stage, event.node, launcher=replace(launcher, connected=False))
    text = "Lost connection to cluster layer (connection will be reattempted once per second)"
    log(stage, event.node, text, "warning", "cfg_connection_destroy")
    _log_lost_connection(stage, event.node, "based", "corosync")
    for role in ROLES:
        if role in NEED_CLUSTER:
            _exit_child(stage, event.node, role)
    _log_no_corosync(stage, event.node)  # A real pacemakerd repeats this every second.


def _log_no_corosync(stage: MutableCluster, node: str) -> None:
    log(stage, node, "Could not connect to Corosync CFG: CS_ERR_LIBRARY | rc=2", "crit", "cluster_connect_cfg")


def _exit_child(stage: MutableCluster, node: str, role: str) -> None:
    pid = get_child_pid(stage, node, role)
    if pid:
        finish(stage, node, pid, NOT_CONNECTED)
    else:
        _exit_orphan(stage, node, role)


def _exit_orphan(stage: MutableCluster, node: str, role: str) -> None:
    for process in stage.machines[node].processes.find_by_name(daemon_name(stage.dialect, role)):
        finish(stage, node, process.pid, NOT_CONNECTED)


def _handle_child_exit(stage: MutableCluster, node: str, role: str, event: ScheduledEvent[ProcessEnded]) -> None:
    launcher = stage.stacks[node].launcher
    if launcher is None:
        return
    name = daemon_name(stage.dialect, role)
    if launcher.stopping:
        if event.data.signal:
            _log_death(stage, node, name, event)
        if role == "controld":
            stage.schedule(STOP_EACH, events.PacemakerdStopDue(launcher.pid), node)
        return
    if event.data.status == FATAL:
        text = f"Shutting cluster down because {name}[{event.data.pid}] had fatal failure"
        log(stage, node, text, "warning", "pcmk_child_exit")
        update_stack(stage, node, launcher=replace(launcher, stopping=True, fatal=True))
        stage.schedule(STOP_EACH, events.PacemakerdStopDue(launcher.pid), node)
        return
    _log_death(stage, node, name, event)
    if launcher.fail_fast:
        _panic(stage, node, name)
    elif not launcher.connected and role in NEED_CLUSTER:
        log(stage, node, f"Not respawning {name} subdaemon until cluster returns")
    elif launcher.respawns.get(role, 0) >= MAX_RESPAWN:
        log(stage, node, f"{name} exceeded maximum respawn count", "error")
    else:
        log(stage, node, f"Respawning {name} subdaemon after unexpected exit")
        count = {**launcher.respawns, role: launcher.respawns.get(role, 0) + 1}
        update_stack(stage, node, launcher=replace(launcher, respawns=count))
        stage.schedule(RESPAWN, events.RespawnDue(pid=launcher.pid, role=role), node)


def _log_death(stage: MutableCluster, node: str, name: str, event: ScheduledEvent[ProcessEnded]) -> None:
    pid = event.data.pid
    if event.data.signal:
        names = {9: "Killed", 15: "Terminated", 11: "Segmentation fault", 6: "Aborted"}
        number = event.data.signal
        text = f"{name}[{pid}] terminated with signal {number} ({names.get(number, 'Unknown')})"
        log(stage, node, text, "warning" if number == KILL else "error", "pcmk_child_exit")
    else:
        status = event.data.status or 0
        text = f"{name}[{pid}] exited with status {status} ({_EXIT_TEXTS.get(status, 'Unknown exit status')})"
        log(stage, node, text, "error", "pcmk_child_exit")


def _panic(stage: MutableCluster, node: str, name: str) -> None:
    """Reset the node because a daemon has died and PCMK_fail_fast is set."""
    if any(event.node == node for event in stage.list_pending(events.FailFastResetDue)):
        return
    log(stage, node, f"Rebooting system because of {name}", "error")
    log(stage, node, "Panicking the system directly: pcmk_process_exit", "emerg", "pcmk__panic")
    stage.record(
        PanicRecord(stage.time, node, f"{node} reset itself because {name} crashed (PCMK_fail_fast)", process=name)
    )
    stage.schedule(0, events.FailFastResetDue(stage.machines[node].booted), node)


@on(events.FailFastResetDue)
@requires("pacemakerd")
def panic(stage: MutableCluster, event: ScheduledEvent[events.FailFastResetDue]) -> None:
    """Reset the machine."""
    if stage.machines[event.node].on:
        power_reset(stage, event.node)


@on(events.WatchdogExpired)
def on_watchdog_expired(stage: MutableCluster, event: ScheduledEvent[events.WatchdogExpired]) -> None:
    """Reset the machine by the watchdog that a dead Corosync has left open, unless the machine was off meanwhile."""
    machine = stage.machines[event.node]
    if machine.on and machine.booted == event.data.booted:
        stage.record(WatchdogRecord(stage.time, event.node, f"the watchdog reset {event.node}"))
        power_reset(stage, event.node)


@on(events.RespawnDue)
@requires("pacemakerd")
def respawn(stage: MutableCluster, event: ScheduledEvent[events.RespawnDue]) -> None:
    """Start a daemon again that has ended unexpectedly."""
    launcher = _get_active_pacemakerd(stage, event)
    if launcher and event.data.role not in launcher.children and not launcher.stopping:
        launch(stage, event.node, event.data.role)


@on(ProcessReady)
def on_corosync_ready(stage: MutableCluster, event: ScheduledEvent[ProcessReady]) -> None:
    """Let a pacemakerd that waits for Corosync connect at its next attempt."""
    launcher = stage.stacks[event.node].launcher
    trying = any(pending.node == event.node for pending in stage.list_pending(events.PacemakerdReady))
    if launcher and not launcher.connected and not trying:
        stage.schedule(RECONNECT, events.PacemakerdReady(launcher.pid), event.node)


@on(ProcessSignalled)
def on_signal(stage: MutableCluster, event: ScheduledEvent[ProcessSignalled]) -> None:
    """Shut Pacemaker down on SIGTERM or SIGINT: the controller first, then the other daemons."""
    launcher = _get_active_pacemakerd(stage, event)
    if event.data.name != "pacemakerd" or event.data.signal not in (2, 15) or launcher is None:
        return
    if launcher.stopping:
        return
    log(stage, event.node, "Shutting down Pacemaker", function="pcmk_shutdown_worker")
    update_stack(stage, event.node, launcher=replace(launcher, stopping=True))
    if stage.stacks[event.node].controller is None:
        stage.schedule(STOP_EACH, events.PacemakerdStopDue(launcher.pid), event.node)
    else:
        stage.emit(events.ControllerShutdownRequested(), event.node)


@on(events.PacemakerdStopDue)
@requires("pacemakerd", *ROLES)
def stop(stage: MutableCluster, event: ScheduledEvent[events.PacemakerdStopDue]) -> None:
    """Stop the remaining daemons in reverse order after the controller has gone, then end pacemakerd."""
    launcher = _get_active_pacemakerd(stage, event)
    if launcher is None:
        return
    for role in reversed(ROLES):
        pid = get_child_pid(stage, event.node, role)
        if pid and role != "controld":
            name = daemon_name(stage.dialect, role)
            log(stage, event.node, f"Stopping {name} | sent signal 15 to process {pid}", function="stop_child")
            finish(stage, event.node, pid, 0)
    log(stage, event.node, "Shutdown complete", function="pcmk_shutdown_worker")
    finish(stage, event.node, launcher.pid, FATAL if launcher.fatal else 0)
    corosync = stage.stacks[event.node].corosync
    if launcher.fatal and corosync is not None:
        kill(stage, event.node, corosync.pid, TERM)
