"""The Apache server as processes: a parent, which reads the configuration and writes the pid file, and its workers.

The workers share the listening sockets with the parent: if only the parent is killed, they continue to serve and occupy
the port until they are ended too.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

from hasim.linux.events import HttpdRespawnDue, HttpdStopDue, ProcessEnded, ProcessSignalled
from hasim.linux.fast_replace import replace
from hasim.linux.log import append_log, syslog
from hasim.linux.machine import Machine
from hasim.linux.mutable_world import on
from hasim.linux.process import HUP, INT, SIGNALS, TERM, WINCH, Process, finish, spawn
from hasim.linux.services.apache_config import ApacheConfig, ApacheConfigError, parse
from hasim.linux.services.launch import LaunchRequest, LaunchResult, daemon
from hasim.linux.time_formats import DAYS, MONTHS, to_local_time

if TYPE_CHECKING:
    from hasim.linux.mutable_world import MutableWorld
    from hasim.linux.world import ScheduledEvent

PROGRAM = "/usr/sbin/httpd"
CONFIGURATION = "/etc/httpd/conf/httpd.conf"
_GRACEFUL_STOP_MS = 1000
_THREADED_WORKER_STOP_MS = 1500
_RESPAWN_MS = 1000
_USR1 = SIGNALS["USR1"]


@dataclass(frozen=True, slots=True)
class HttpdStartResult:
    """The result of starting the server: exit status, text for standard error, and the parent's process id or 0."""

    status: int
    stderr: str = ""
    pid: int = 0


@dataclass(frozen=True, slots=True)
class HttpdOptions:
    """The options of the server's command line that the simulation uses."""

    path: str = CONFIGURATION
    extra: tuple[str, ...] = ()
    defines: tuple[str, ...] = ()


def read_options(arguments: Sequence[str]) -> HttpdOptions:
    """Parse the options ``-f FILE``, ``-c DIRECTIVE`` and ``-D NAME``, also without the space; others are ignored."""
    given: dict[str, list[str]] = {"-f": [], "-c": [], "-D": []}
    words = iter(arguments)
    for word in words:
        if word[:2] in given:
            given[word[:2]].append(word[2:] or next(words, ""))
    path = given["-f"][-1] if given["-f"] else CONFIGURATION
    path = path if path.startswith("/") else f"/etc/httpd/{path}"
    return HttpdOptions(path, tuple(given["-c"]), tuple(given["-D"]))


def check(machine: Machine, options: HttpdOptions) -> ApacheConfig:
    """The configuration that the server would use with these options; raises ConfigError with its error message."""
    return parse(machine.files, options.path, options.extra, options.defines)


def format_name_warning(machine: Machine, configuration: ApacheConfig) -> str:
    """The warning that the server prints when ServerName is not set; "" if it is."""
    if configuration.server_name:
        return ""
    return (
        "AH00558: httpd: Could not reliably determine the server's fully qualified domain name, using"
        f" {machine.name}. Set the 'ServerName' directive globally to suppress this message\n"
    )


def start(
    stage: MutableWorld, node: str, arguments: Sequence[str], *, unit: str = "", parent: int = 1
) -> HttpdStartResult:
    """Start the server as ``httpd ARGUMENTS`` does. Nothing happens if the pid file names a running server."""
    machine = stage.machines[node]
    try:
        configuration = check(machine, read_options(arguments))
    except ApacheConfigError as error:
        return HttpdStartResult(1, f"{error}\n")
    warning = format_name_warning(machine, configuration)
    running = find_server(machine, configuration)
    if running is not None:
        return HttpdStartResult(0, f"{warning}httpd (pid {running.pid}) already running\n")
    if trouble := _binding_trouble(machine, configuration):
        return HttpdStartResult(1, warning + trouble)
    command = " ".join([PROGRAM, *arguments])
    data = {"server": configuration}
    pid = spawn(stage, node, "httpd", command, unit=unit, parent=parent, data=data)
    try:
        stage.machines[node] = _write_pid(stage.machines[node], configuration, pid, stage.now)
    except OSError:
        finish(stage, node, pid, 1)
        text = f"AH00099: could not create {configuration.pid_file}\nAH00100: httpd: could not log pid to file"
        return HttpdStartResult(1, f"{warning}{text} {configuration.pid_file}\n")
    for _ in range(configuration.workers):
        _add_worker(stage, node, pid)
    _log(stage, node, configuration, "AH00094: Command line: '" + command + "'")
    return HttpdStartResult(0, warning, pid)


def _write_pid(machine: Machine, configuration: ApacheConfig, pid: int, now: float) -> Machine:
    return replace(machine, files=machine.files.write(configuration.pid_file, f"{pid}\n", now=now))


def find_server(machine: Machine, configuration: ApacheConfig) -> Process | None:
    """The running parent process whose id is in the pid file, or None."""
    if not machine.files.is_file(configuration.pid_file):
        return None
    text = machine.files.read(configuration.pid_file).strip()
    process = machine.find_process(int(text)) if text.isdigit() else None
    return process if process is not None and process.name == "httpd" else None


def _binding_trouble(machine: Machine, configuration: ApacheConfig) -> str:
    end = "no listening sockets available, shutting down\nAH00015: Unable to open logs\n"
    for address, port in configuration.listen:
        if address and address not in (*machine.addresses, "127.0.0.1"):
            reason = "(99)Cannot assign requested address: AH00072: make_sock: could not bind to address"
            return f"{reason} {address}:{port}\n{end}"
        if find_listeners(machine, address, port, strict=False):
            places = [f"{address}:{port}"] if address else [f"[::]:{port}", f"0.0.0.0:{port}"]
            lines = [
                f"(98)Address already in use: AH00072: make_sock: could not bind to address {each}\n" for each in places
            ]
            return "".join(lines) + end
    return ""


def find_listeners(machine: Machine, address: str, port: int, *, strict: bool = True) -> list[Process]:
    """The server processes that listen on a port at ``address``.

    Without ``strict``, an empty ``address`` stands for all addresses, as for a server that is about to use them.
    """
    found = []
    for process in machine.processes.find_by_name("httpd"):
        for at, number in process.data["server"].listen if "server" in process.data else ():
            if number == port and (at in ("", address) or (not strict and not address)):
                found.append(process)
                break
    return found


def _add_worker(stage: MutableWorld, node: str, parent: int) -> None:
    above = stage.machines[node].find_process(parent)
    if above is not None:
        user = above.data["server"].user
        spawn(stage, node, "httpd", above.command, parent=parent, user=user, data=above.data)


def _log(stage: MutableWorld, node: str, configuration: ApacheConfig, text: str) -> None:
    moment = to_local_time(stage.now, stage.timezone)
    day = f"{DAYS[moment.weekday()]} {MONTHS[moment.month - 1]} {moment.day:02d}"
    clock = f"{moment:%H:%M:%S}.{stage.time % 1000:03d}000 {moment.year}"
    append_log(stage, node, configuration.error_log, f"[{day} {clock}] [core:notice] {text}")


@daemon(PROGRAM)
def _as_unit(stage: MutableWorld, node: str, request: LaunchRequest) -> LaunchResult:
    started = start(stage, node, request.words[1:], unit=request.unit.name)
    for line in started.stderr.splitlines():
        syslog(stage, node, "httpd", line, started.pid)
    return LaunchResult(started.pid, status=started.status)


# -- signals and endings -------------------------------------------------------------------------------------------


@on(ProcessSignalled)
def _signalled(stage: MutableWorld, event: ScheduledEvent[ProcessSignalled]) -> None:
    if event.data.name != "httpd":
        return
    node, signal = event.node, event.data.signal
    process = stage.machines[node].find_process(event.data.pid)
    if process is None or "server" not in process.data:
        finish(stage, node, event.data.pid, 0)
    elif is_worker(stage.machines[node], process):
        _worker_signalled(stage, node, process, signal)
    elif signal in (TERM, INT):
        _stop_server(stage, node, process.pid)
    elif signal == WINCH:
        stage.schedule(_GRACEFUL_STOP_MS, HttpdStopDue(process.pid), node)
    elif signal in (HUP, _USR1):
        _reread(stage, node, process)


def is_worker(machine: Machine, process: Process) -> bool:
    """Whether a server process is a worker: its user is not root, or process 1 is not its parent."""
    return process.user != "root" or process.parent != 1


def _worker_signalled(stage: MutableWorld, node: str, process: Process, signal: int) -> None:
    if signal not in (TERM, INT, HUP, _USR1, WINCH):
        return
    slow = "mpm_prefork" not in process.data["server"].modules
    stage.schedule(_THREADED_WORKER_STOP_MS if slow else 0, HttpdStopDue(process.pid), node)


@on(HttpdStopDue)
def _stop_now(stage: MutableWorld, event: ScheduledEvent[HttpdStopDue]) -> None:
    process = stage.machines[event.node].find_process(event.data.pid)
    if process is None or process.name != "httpd":
        return
    if is_worker(stage.machines[event.node], process):
        finish(stage, event.node, process.pid, 0)
    else:
        _stop_server(stage, event.node, process.pid)


def _stop_server(stage: MutableWorld, node: str, pid: int) -> None:
    """End the parent: it removes the pid file, exits and ends its workers."""
    server = stage.machines[node].processes.by_pid[pid].data["server"]
    if find_server(stage.machines[node], server) is not None:
        stage.machines[node] = stage.machines[node].without_file(server.pid_file)
    workers = stage.machines[node].processes.list_children(pid)
    finish(stage, node, pid, 0)
    for worker in workers:
        finish(stage, node, worker.pid, 0)


def _reread(stage: MutableWorld, node: str, process: Process) -> None:
    """Reload the server: it reads its configuration again and ends if that is invalid."""
    old: ApacheConfig = process.data["server"]
    arguments = process.command.split()[1:]
    try:
        configuration = check(stage.machines[node], read_options(arguments))
    except ApacheConfigError as error:
        _log(stage, node, old, str(error))
        _stop_server(stage, node, process.pid)
        return
    machine = stage.machines[node]
    renewed = replace(process, data={"server": configuration})
    stage.machines[node] = replace(machine, processes=machine.processes.add(renewed))
    for worker in stage.machines[node].processes.list_children(process.pid):
        finish(stage, node, worker.pid, 0)


@on(ProcessEnded)
def _ended(stage: MutableWorld, event: ScheduledEvent[ProcessEnded]) -> None:
    """Plan the replacement of a worker that ended, about a second later, if its parent still runs."""
    process: Process = event.data.process
    above = stage.machines[event.node].find_process(process.parent)
    if process.name == "httpd" and above is not None and above.name == "httpd":
        stage.schedule(_RESPAWN_MS, HttpdRespawnDue(above.pid), event.node)


@on(HttpdRespawnDue)
def _respawn(stage: MutableWorld, event: ScheduledEvent[HttpdRespawnDue]) -> None:
    _add_worker(stage, event.node, event.data.pid)
