"""The table of server programs, and the start, reload and exit of their processes."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Any

from hasim.i18n.notices import format_notice
from hasim.simulator.engine import on
from hasim.simulator.linux.events import ProcessSignaled
from hasim.simulator.linux.log import syslog
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.network.reachability import resolve
from hasim.simulator.linux.process import HUP, INT, SIGNALS, TERM, Process, finish, spawn
from hasim.simulator.linux.services.exec_lines import LaunchRequest, LaunchResult, daemon, launch_idle_process
from hasim.simulator.linux.services.httpd import find_listeners
from hasim.simulator.linux.services.servers import haproxy, mysql, nginx
from hasim.simulator.linux.services.servers.config import ServerConfig, ServerError
from hasim.simulator.linux.services.unitfile import read_unit

if TYPE_CHECKING:
    from hasim.simulator.engine import ScheduledEvent
    from hasim.simulator.linux.mutable_world import MutableWorld


@dataclass(frozen=True, slots=True)
class ServerProgram:
    """A server program, with its configuration reader and its error message for a failed bind."""

    read_config: Callable[[Machine, list[str]], ServerConfig]
    user: str = "root"
    bind_error: str = "cannot bind to {socket}: {reason}"
    title: str = "{command}"
    """The command line that ps shows."""
    placeholder_port: int = 0
    """The listening port of a placeholder program, or 0 for a simulated server."""


def _listen_on(port: int, user: str = "root") -> ServerProgram:
    return ServerProgram(lambda machine, arguments: ServerConfig((("", port),)), user, placeholder_port=port)


_MYSQL = ServerProgram(mysql.read_config, "mysql", "[ERROR] Can't start server: Bind on TCP/IP port: {reason}")
SERVER_PROGRAMS: Mapping[str, ServerProgram] = {
    "/usr/sbin/nginx": ServerProgram(
        nginx.read_config,
        bind_error="nginx: [emerg] bind() to {socket} failed ({number}: {reason})",
        title="nginx: master process {command}",
    ),
    "/usr/sbin/haproxy": ServerProgram(
        haproxy.read_config, bind_error="[ALERT] : cannot bind socket ({reason}) for [{socket}]"
    ),
    "/usr/sbin/mariadbd": _MYSQL,
    "/usr/sbin/mysqld": _MYSQL,
    "/usr/bin/memcached": _listen_on(11211, "memcached"),
    "/usr/bin/redis-server": _listen_on(6379, "redis"),
    "/usr/libexec/postfix/master": _listen_on(25),
    "/usr/libexec/tomcat/java": _listen_on(8080, "tomcat"),
    "/usr/sbin/dovecot": _listen_on(143),
    "/usr/sbin/named": _listen_on(53, "named"),
    "/usr/sbin/smbd": _listen_on(445),
    "/usr/sbin/squid": _listen_on(3128),
    "/usr/sbin/vsftpd": _listen_on(21),
    "/usr/sbin/zabbix_server": _listen_on(10051, "zabbix"),
}
"""The servers by program path. Servers with a fixed port do not read their configuration files."""
STUB_DIRECTORY = "/usr/libexec/hasim"
"""The directory of the idle programs that replace the services of packages outside the catalog."""
_NONLOCAL_BIND = "/proc/sys/net/ipv4/ip_nonlocal_bind"
_STOP_SIGNALS = (TERM, INT, SIGNALS["QUIT"])
_RELOAD_SIGNALS = (HUP, SIGNALS["USR2"])


def start_server(sim: MutableWorld, node: str, words: Sequence[str], *, unit: str = "", **data: Any) -> int:
    """Start a server and return its PID.

    Parameters
    ----------
    sim : MutableWorld
        The simulation.
    node : str
        The machine.
    words : sequence of str
        A key of `SERVER_PROGRAMS` and its arguments.
    unit : str, optional
        The systemd unit that the process belongs to.
    **data
        Further entries for `Process.data`.

    Raises
    ------
    ServerError
        If the configuration is invalid, or a socket cannot be bound.
    """
    program, config = SERVER_PROGRAMS[words[0]], _load_config(sim, node, words)
    name, title = words[0].rpartition("/")[2], program.title.format(command=" ".join(words))
    data = {**data, "server": config, "words": tuple(words), "directory": config.directory}
    pid = spawn(sim, node, name, title, user=program.user, unit=unit, data=data)
    try:
        if config.pid_file:
            with suppress(OSError):
                sim.machines[node] = sim.machines[node].with_file(config.pid_file, f"{pid}\n", now=sim.now)
    except OSError as error:
        finish(sim, node, pid, 1)
        raise ServerError(f"{name}: cannot create {config.pid_file}: {error.strerror}") from None
    return pid


def _load_config(sim: MutableWorld, node: str, words: Sequence[str], own_pid: int = 0) -> ServerConfig:
    """Read the configuration and check that its sockets are available."""
    machine, program = sim.machines[node], SERVER_PROGRAMS[words[0]]
    config = program.read_config(machine, list(words[1:]))
    sockets = tuple((resolve(sim, node, host) or host, port) for host, port in config.listen)
    for address, port in sockets:
        is_local = not address or address.startswith("127.") or address in machine.addresses
        if not is_local and not (
            machine.files.is_file(_NONLOCAL_BIND) and machine.files.read(_NONLOCAL_BIND).strip() == "1"
        ):
            number, reason = 99, "Cannot assign requested address"
        elif any(other.pid != own_pid for other in find_listeners(machine, address, port, strict=False)):
            number, reason = 98, "Address already in use"
        else:
            continue
        socket = f"{address or '0.0.0.0'}:{port}"
        raise ServerError(program.bind_error.format(socket=socket, number=number, reason=reason))
    return replace(config, listen=sockets)


def find_server(machine: Machine, pid_file: str) -> Process | None:
    """Return the running process that a pid file names, if any."""
    text = machine.files.read(pid_file).strip() if machine.files.is_file(pid_file) else ""
    process = machine.find_process(int(text[:9])) if text.isdecimal() else None
    return process if process is not None and "words" in process.data else None


@daemon(*SERVER_PROGRAMS)
def _launch_unit(sim: MutableWorld, node: str, request: LaunchRequest) -> LaunchResult:
    if sim.machines[node].files.read(request.words[0]):  # a script, such as the placeholder of an imported cluster
        return launch_idle_process(sim, node, request)
    try:
        return LaunchResult(start_server(sim, node, request.words, unit=request.unit.name))
    except ServerError as error:
        syslog(sim, node, request.words[0].rpartition("/")[2], str(error))
        return LaunchResult(status=1)


@on(ProcessSignaled)
def _on_signal(sim: MutableWorld, event: ScheduledEvent[ProcessSignaled]) -> None:
    node, machine = event.node, sim.machines[event.node]
    process = machine.find_process(event.data.pid)
    if process is None or "words" not in process.data:
        return
    if event.data.signal in _RELOAD_SIGNALS:
        try:
            config = _load_config(sim, node, process.data["words"], process.pid)
        except ServerError as error:  # The server keeps its old configuration.
            syslog(sim, node, process.name, str(error), process.pid)
            return
        reloaded = replace(process, data={**process.data, "server": config})
        sim.machines[node] = replace(machine, processes=machine.processes.add(reloaded))
    elif event.data.signal in _STOP_SIGNALS:
        if pid_file := process.data["server"].pid_file:
            sim.machines[node] = machine.without_file(pid_file)
        finish(sim, node, process.pid)


def find_placeholder_port(machine: Machine, unit: str) -> int:
    """Return the port of a placeholder service, given its full unit name, or 0 for any other unit."""
    unit_file = read_unit(machine.files, unit)
    path = unit_file.get("Service", "ExecStart").partition(" ")[0] if unit_file else ""
    is_model = path in SERVER_PROGRAMS and machine.files.is_file(path) and not machine.files.read(path)
    return SERVER_PROGRAMS[path].placeholder_port if is_model else 0


def is_stub_unit(machine: Machine, unit: str) -> bool:
    """Return whether a unit replaces the service of a package that is not in the catalog."""
    unit_file = read_unit(machine.files, unit)
    return unit_file is not None and unit_file.get("Service", "ExecStart").startswith(STUB_DIRECTORY)


def describe_placeholder(machine: Machine, unit: str) -> str:
    """Return the notice to print when a placeholder service starts, or "" for any other unit."""
    if is_stub_unit(machine, unit):
        return format_notice("placeholder", unit=unit) + "\n"
    port = find_placeholder_port(machine, unit)
    return format_notice("placeholder-port", unit=unit, port=port) + "\n" if port else ""


def find_mysqld(machine: Machine) -> str:
    """Return the path of the installed database server, or ""."""
    return next(filter(machine.files.is_file, ("/usr/sbin/mariadbd", "/usr/sbin/mysqld")), "")
