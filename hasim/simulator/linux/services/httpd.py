"""The Apache server: its HTTP responses, a parent process that reads the configuration, and its workers.

Workers inherit the listening sockets, so they keep serving and hold the port if only the parent is killed.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, NamedTuple

from hasim.core.cib import is_number
from hasim.simulator.engine import on
from hasim.simulator.linux.events import HttpdRespawnDue, HttpdStopDue, ProcessEnded, ProcessSignaled
from hasim.simulator.linux.filesystem import normalize_path
from hasim.simulator.linux.log import append_log, syslog
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.network.hosts_file import find_host_entry
from hasim.simulator.linux.process import HUP, INT, SIGNALS, TERM, WINCH, Process, finish, spawn
from hasim.simulator.linux.services.apache_config import ApacheConfig, ApacheConfigError, find_denying_module, parse
from hasim.simulator.linux.services.exec_lines import LaunchRequest, LaunchResult, daemon
from hasim.simulator.linux.time_formats import DAYS, MONTHS, to_local_time

if TYPE_CHECKING:
    from hasim.simulator.engine import ScheduledEvent
    from hasim.simulator.linux.mutable_world import MutableWorld

PROCESS_NAMES = ("httpd", "apache2")
_GRACEFUL_STOP_MS = 1000
_THREADED_WORKER_STOP_MS = 1500
_RESPAWN_MS = 1000
_USR1 = SIGNALS["USR1"]


@dataclass(frozen=True, slots=True)
class HttpdStartResult:
    """The result of starting httpd: its exit status, standard error and parent PID (0 if none)."""

    status: int
    stderr: str = ""
    pid: int = 0


@dataclass(frozen=True, slots=True)
class HttpdOptions:
    """The simulated command-line options of httpd."""

    path: str = ""
    """The configuration file; empty for the default of the distribution."""
    extra: tuple[str, ...] = ()
    defines: tuple[str, ...] = ()


def read_options(arguments: Sequence[str]) -> HttpdOptions:
    """Parse ``-f FILE``, ``-c DIRECTIVE`` and ``-D NAME``, with or without the space. Ignore other options."""
    values: dict[str, list[str]] = {"-f": [], "-c": [], "-D": []}
    words = iter(arguments)
    for word in words:
        if word[:2] in values:
            values[word[:2]].append(word[2:] or next(words, ""))
    return HttpdOptions(values["-f"][-1] if values["-f"] else "", tuple(values["-c"]), tuple(values["-D"]))


def check(machine: Machine, options: HttpdOptions) -> ApacheConfig:
    """Parse the configuration that these options select. Raises ApacheConfigError."""
    layout = machine.os.apache
    path = normalize_path(options.path or layout.config, layout.root)
    defaults = ApacheConfig(layout.root, layout.document_root, layout.pid_file)
    return parse(machine.files, path, options.extra, options.defines, defaults)


def format_name_warning(machine: Machine, configuration: ApacheConfig) -> str:
    """Return the warning about a missing ServerName, or "" if it is set or /etc/hosts has a domain for the host."""
    address, *names = find_host_entry(machine, machine.name) or ["127.0.0.1"]
    if configuration.server_name or any("." in name for name in (machine.name, *names)):
        return ""
    return (
        f"AH00558: {machine.os.apache.process}: Could not reliably determine the server's fully qualified"
        f" domain name, using {address}. Set the 'ServerName' directive globally to suppress this message\n"
    )


def start(
    sim: MutableWorld, node: str, arguments: Sequence[str], *, unit: str = "", parent: int = 1
) -> HttpdStartResult:
    """Start the server as ``httpd ARGUMENTS`` does. Nothing happens if the pid file names a running server."""
    machine = sim.machines[node]
    try:
        configuration = check(machine, read_options(arguments))
    except ApacheConfigError as error:
        return HttpdStartResult(1, f"{error}\n")
    warning = format_name_warning(machine, configuration)
    running = find_server(machine, configuration)
    if running is not None:
        return HttpdStartResult(0, f"{warning}httpd (pid {running.pid}) already running\n")
    if bind_error := _find_bind_error(machine, configuration):
        return HttpdStartResult(1, warning + bind_error)
    command = " ".join([machine.os.apache.program, *arguments])
    data = {"server": configuration, "arguments": tuple(arguments)}
    pid = spawn(sim, node, machine.os.apache.process, command, unit=unit, parent=parent, data=data)
    try:
        sim.machines[node] = _write_pid(sim.machines[node], configuration, pid, sim.now)
    except OSError:
        finish(sim, node, pid, 1)
        text = f"AH00099: could not create {configuration.pid_file}\nAH00100: httpd: could not log pid to file"
        return HttpdStartResult(1, f"{warning}{text} {configuration.pid_file}\n")
    for _ in range(configuration.workers):
        _add_worker(sim, node, pid)
    _log(sim, node, configuration, "AH00094: Command line: '" + command + "'")
    return HttpdStartResult(0, warning, pid)


def _write_pid(machine: Machine, configuration: ApacheConfig, pid: int, now: float) -> Machine:
    return replace(machine, files=machine.files.write(configuration.pid_file, f"{pid}\n", now=now))


def find_server(machine: Machine, configuration: ApacheConfig) -> Process | None:
    """Return the running process that the pid file names, if any."""
    if not machine.files.is_file(configuration.pid_file):
        return None
    text = machine.files.read(configuration.pid_file).strip()
    process = machine.find_process(int(text)) if is_number(text) else None
    return process if process is not None and process.name in PROCESS_NAMES else None


def _find_bind_error(machine: Machine, configuration: ApacheConfig) -> str:
    end = "no listening sockets available, shutting down\nAH00015: Unable to open logs\n"
    for address, port in configuration.listen:
        if address and address not in (*machine.addresses, "127.0.0.1"):
            reason = "(99)Cannot assign requested address: AH00072: make_sock: could not bind to address"
            return f"{reason} {address}:{port}\n{end}"
        if find_listeners(machine, address, port, strict=False):
            sockets = [f"{address}:{port}"] if address else [f"[::]:{port}", f"0.0.0.0:{port}"]
            lines = [
                f"(98)Address already in use: AH00072: make_sock: could not bind to address {socket}\n"
                for socket in sockets
            ]
            return "".join(lines) + end
    return ""


def find_listeners(machine: Machine, address: str, port: int, *, strict: bool = True) -> list[Process]:
    """Return the processes listening on an address and port. If `strict` is False, "" matches any address."""
    listeners = []
    for process in machine.processes.by_pid.values():
        if "server" not in process.data:
            continue
        for bound_address, bound_port in process.data["server"].listen:
            if bound_port == port and (bound_address in ("", address) or (not strict and not address)):
                listeners.append(process)
                break
    return listeners


def _add_worker(sim: MutableWorld, node: str, parent: int) -> None:
    parent_process = sim.machines[node].find_process(parent)
    if parent_process is not None:
        user = parent_process.data["server"].user
        name, command = parent_process.name, parent_process.command
        spawn(sim, node, name, command, parent=parent, user=user, data=parent_process.data)


def _log(sim: MutableWorld, node: str, configuration: ApacheConfig, text: str, tag: str = "core:notice") -> None:
    timestamp = to_local_time(sim.now, sim.timezone)
    day = f"{DAYS[timestamp.weekday()]} {MONTHS[timestamp.month - 1]} {timestamp.day:02d}"
    clock = f"{timestamp:%H:%M:%S}.{sim.time % 1000:03d}000 {timestamp.year}"
    append_log(sim, node, configuration.error_log, f"[{day} {clock}] [{tag}] {text}")


@daemon("/usr/sbin/httpd", "/usr/sbin/apache2")
def _launch_unit(sim: MutableWorld, node: str, request: LaunchRequest) -> LaunchResult:
    started = start(sim, node, request.words[1:], unit=request.unit.name)
    for line in started.stderr.splitlines():
        syslog(sim, node, sim.machines[node].os.apache.process, line, started.pid)
    return LaunchResult(started.pid, status=started.status)


# -- signals and exits --


@on(ProcessSignaled)
def _on_signal(sim: MutableWorld, event: ScheduledEvent[ProcessSignaled]) -> None:
    if event.data.name not in PROCESS_NAMES:
        return
    node, signal = event.node, event.data.signal
    process = sim.machines[node].find_process(event.data.pid)
    if process is None or "server" not in process.data:
        finish(sim, node, event.data.pid, 0)
    elif is_worker(sim.machines[node], process):
        _signal_worker(sim, node, process, signal)
    elif signal in (TERM, INT):
        _stop_server(sim, node, process.pid)
    elif signal == WINCH:
        sim.schedule(_GRACEFUL_STOP_MS, HttpdStopDue(process.pid), node)
    elif signal in (HUP, _USR1):
        _reload(sim, node, process)


def is_worker(machine: Machine, process: Process) -> bool:
    """Return whether an httpd process is a worker rather than the parent."""
    return process.user != "root" or process.parent != 1


def _signal_worker(sim: MutableWorld, node: str, process: Process, signal: int) -> None:
    if signal not in (TERM, INT, HUP, _USR1, WINCH):
        return
    slow = "mpm_prefork" not in process.data["server"].modules
    sim.schedule(_THREADED_WORKER_STOP_MS if slow else 0, HttpdStopDue(process.pid), node)


@on(HttpdStopDue)
def _on_stop_due(sim: MutableWorld, event: ScheduledEvent[HttpdStopDue]) -> None:
    process = sim.machines[event.node].find_process(event.data.pid)
    if process is None or process.name not in PROCESS_NAMES:
        return
    if is_worker(sim.machines[event.node], process):
        finish(sim, event.node, process.pid, 0)
    else:
        _stop_server(sim, event.node, process.pid)


def _stop_server(sim: MutableWorld, node: str, pid: int) -> None:
    """Stop the parent and its workers, and remove the pid file."""
    server = sim.machines[node].processes.by_pid[pid].data["server"]
    if find_server(sim.machines[node], server) is not None:
        sim.machines[node] = sim.machines[node].without_file(server.pid_file)
    workers = sim.machines[node].processes.list_children(pid)
    finish(sim, node, pid, 0)
    for worker in workers:
        finish(sim, node, worker.pid, 0)


def _reload(sim: MutableWorld, node: str, process: Process) -> None:
    """Reload the configuration, and stop the server if it is invalid."""
    old: ApacheConfig = process.data["server"]
    arguments = process.data["arguments"]
    try:
        configuration = check(sim.machines[node], read_options(arguments))
    except ApacheConfigError as error:
        _log(sim, node, old, str(error))
        _stop_server(sim, node, process.pid)
        return
    machine = sim.machines[node]
    renewed = replace(process, data={**process.data, "server": configuration})
    sim.machines[node] = replace(machine, processes=machine.processes.add(renewed))
    for worker in sim.machines[node].processes.list_children(process.pid):
        finish(sim, node, worker.pid, 0)


@on(ProcessEnded)
def _on_process_exit(sim: MutableWorld, event: ScheduledEvent[ProcessEnded]) -> None:
    """Schedule the replacement of a worker whose parent is still running."""
    process: Process = event.data.process
    parent = sim.machines[event.node].find_process(process.parent)
    if process.name in PROCESS_NAMES and parent is not None and parent.name in PROCESS_NAMES:
        sim.schedule(_RESPAWN_MS, HttpdRespawnDue(parent.pid), event.node)


@on(HttpdRespawnDue)
def _respawn(sim: MutableWorld, event: ScheduledEvent[HttpdRespawnDue]) -> None:
    _add_worker(sim, event.node, event.data.pid)


class HttpRequest(NamedTuple):
    """The path and the Host header of a GET request, and whether the server may log it."""

    path: str = "/"
    host: str = ""
    is_logged: bool = True


@dataclass(frozen=True, slots=True)
class HttpResponse:
    """An HTTP response. Status 0 means that the connection is accepted, but never answered."""

    status: int
    body: str = ""
    reason: str = ""
    kind: str = "text/html; charset=UTF-8"
    server: str = "Apache"
    lacks_index: bool = False
    """Whether the request was refused because it names a directory without an index page."""
    unsimulated: tuple[str, ...] = ()
    """The directives that could have made a real server answer differently."""


_REASONS = {200: "OK", 403: "Forbidden", 404: "Not Found"}
_DENIAL_CODES = {"access_compat": "AH01797", "authz_core": "AH01630"}


def request(
    sim: MutableWorld, node: str, address: str, port: int, message: HttpRequest, source: str
) -> HttpResponse | None:
    """Return the response to a request from the address `source`, or None if no server is listening."""
    machine = sim.machines[node]
    listeners = find_listeners(machine, address, port)
    if not listeners:
        return None
    workers = [process for process in listeners if is_worker(machine, process) and not process.stopped]
    if not workers:
        return HttpResponse(0)
    return _handle_request(sim, machine, workers[0].data["server"], message, source)


def _handle_request(
    sim: MutableWorld, machine: Machine, server: ApacheConfig, message: HttpRequest, source: str
) -> HttpResponse:
    path, _, query = message.path.partition("?")
    locations = [section for section in server.sections if section.kind == "location" and _is_under(section.path, path)]
    file = (server.site_root or server.document_root).rstrip("/") + path
    folders = sorted(
        (section for section in server.sections if section.kind == "directory" and _is_under(section.path, file)),
        key=lambda section: len(section.path),
    )
    if module := find_denying_module([*folders, *locations], source):
        if message.is_logged:
            text = f"[client {source}] {_DENIAL_CODES[module]}: client denied by server configuration: {file}"
            _log(sim, machine.name, server, text, f"{module}:error")
        return _build_error(403, path)
    handlers = [section.handler for section in locations if section.handler]
    if handlers and handlers[-1] == "server-status" and "status" in server.modules:
        return _serve_status_page(sim, machine, server, query == "auto")
    return _serve_document(machine, server, file, path)


def _is_under(prefix: str, path: str) -> bool:
    prefix = prefix.rstrip("/")
    return path == prefix or path.startswith(prefix + "/")


def _serve_document(machine: Machine, server: ApacheConfig, file: str, path: str) -> HttpResponse:
    files = machine.files
    if files.is_dir(file):
        names = [f"{file.rstrip('/')}/{name}" for name in server.index]
        index = next((name for name in names if files.is_file(name)), None)
        if index is None:
            return replace(_build_error(403, path), lacks_index=True)
        return HttpResponse(200, files.read(index), "OK")
    if files.is_file(file):
        kind = "text/html; charset=UTF-8" if file.endswith((".html", ".htm")) else "text/plain; charset=UTF-8"
        return HttpResponse(200, files.read(file), "OK", kind)
    return _build_error(404, path)


def _build_error(status: int, path: str) -> HttpResponse:
    reason = _REASONS[status]
    message = f"You have no access to {path}." if status == 403 else f"There is no {path} on this server."
    head = f"<!DOCTYPE HTML>\n<html><head>\n<title>{status} {reason}</title>\n</head><body>\n"
    return HttpResponse(status, f"{head}<h1>{reason}</h1>\n<p>{message}</p>\n</body></html>\n", reason)


def _serve_status_page(sim: MutableWorld, machine: Machine, server: ApacheConfig, plain: bool) -> HttpResponse:
    parents = [
        process
        for process in machine.processes.find_by_name(machine.os.apache.process)
        if not is_worker(machine, process)
    ]
    uptime = (sim.time - min((process.started for process in parents), default=sim.time)) // 1000
    idle = (
        sum(1 for process in machine.processes.find_by_name(machine.os.apache.process) if is_worker(machine, process))
        - 1
    )
    if plain:
        text = f"ServerUptimeSeconds: {uptime}\nBusyWorkers: 1\nIdleWorkers: {max(idle, 0)}\n"
        return HttpResponse(200, text, "OK", "text/plain; charset=ISO-8859-1")
    name = server.server_name or machine.name
    return HttpResponse(
        200,
        f"<!DOCTYPE HTML>\n<html><head>\n<title>Apache Status</title>\n</head><body>\n"
        f"<h1>Apache Server Status for {name}</h1>\n<dl><dt>Server uptime: {uptime} seconds</dt>\n"
        f"<dt>1 requests currently being processed, {max(idle, 0)} idle workers</dt></dl>\n</body></html>\n",
        "OK",
    )
