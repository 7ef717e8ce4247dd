"""PostgreSQL servers with streaming replication.

A data directory stores the state that ``pg_controldata`` reports and a list of timeline numbers. Promotion and
crash recovery of a primary each start a new timeline. A standby can follow a primary only if its history is a
prefix of the primary's history. Otherwise it must be rebuilt. Replication lag is not simulated.

The pgsql agent runs servers without a database. It keeps their ``role``, ``port``, ``addresses``, ``conninfo``, and
the path of an extra settings file (``include``) in `Process.data`.
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, NamedTuple

from hasim.simulator.engine import on
from hasim.simulator.linux.events import ProcessEnded, ProcessStarted
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.network.reachability import can_reach_peer, find_machine, resolve
from hasim.simulator.linux.process import Process, finish

if TYPE_CHECKING:
    from hasim.simulator.engine import ScheduledEvent
    from hasim.simulator.linux.mutable_world import MutableWorld

PROGRAMS = ("postgres", "postmaster")
CONTROL, SIGNAL, LABEL = "global/pg_control", "standby.signal", "backup_label"
RECOVERY_CONF = "recovery.conf"
IN_PRODUCTION, IN_RECOVERY = "in production", "in archive recovery"
SHUT_DOWN, SHUT_DOWN_STANDBY = "shut down", "shut down in recovery"
PRIMARY, STANDBY = "primary", "standby"
DEFAULT_PORT = "5432"
CONFIG_FILES = {
    "postgresql.conf": "# listen_addresses = 'localhost'\n# wal_level = replica\n",
    "pg_hba.conf": "local   all             all                                     peer\n",
}


class StandbyStatus(NamedTuple):
    """The simulated columns of ``pg_stat_replication``."""

    usename: str
    application_name: str
    client_addr: str
    state: str = "streaming"
    sync_priority: int = 0
    sync_state: str = "async"


def get_data_directory(process: Process) -> str:
    """Return the data directory in a server's command line."""
    match = re.search(r"-D\s*(\S+)", process.command)
    return match[1].rstrip("/") if match else ""


def find_server(machine: Machine, data: str) -> Process | None:
    """Return the running server of a data directory."""
    processes = (process for name in PROGRAMS for process in machine.processes.find_by_name(name))
    return next((process for process in processes if get_data_directory(process) == data.rstrip("/")), None)


def find_listener(machine: Machine, port: str = "") -> str:
    """Return the data directory of the server that uses a port, or "" if there is none."""
    servers = (process for name in PROGRAMS for process in machine.processes.find_by_name(name))
    matches = (server for server in servers if get_port(machine, server) == (port or DEFAULT_PORT))
    return next(map(get_data_directory, matches), "")


def get_port(machine: Machine, server: Process) -> str:
    """Return the port of a running server."""
    return server.data.get("port") or get_setting(machine, get_data_directory(server), "port") or DEFAULT_PORT


def list_addresses(machine: Machine, data: str) -> list[str]:
    """Return the addresses on which a server listens. Without a postgresql.conf, it listens on all of them."""
    if (server := find_server(machine, data)) is not None and "addresses" in server.data:
        return list(server.data["addresses"])
    default = "localhost" if machine.files.is_file(f"{data}/postgresql.conf") else "*"
    names = (get_setting(machine, data, "listen_addresses") or default).replace(",", " ").split()
    return [{"*": "0.0.0.0", "localhost": "127.0.0.1"}.get(name, name) for name in names]


def read_control(machine: Machine, data: str) -> tuple[str, tuple[int, ...]]:
    """Return the state and timeline history of a data directory, or ``("", ())`` if it has no database."""
    path = f"{data}/{CONTROL}"
    if not machine.files.is_file(path):
        return "", ()
    state, _, numbers = machine.files.read(path).strip().partition("\n")
    return state, tuple(int(number) for number in numbers.split(","))


def belongs_to_root(machine: Machine, data: str, name: str = "") -> bool:
    """Return whether a database's directory, or a file in it, belongs to root, so that the server cannot use it."""
    entry = machine.find_file(f"{data}/{name}")
    is_database = machine.files.is_file(f"{data}/{CONTROL}")
    return machine.checks_owners and is_database and entry is not None and entry.owner == "root"


def set_control(sim: MutableWorld, node: str, data: str, state: str, history: tuple[int, ...]) -> None:
    """Store the state and the history of a data directory."""
    if read_control(sim.machines[node], data) != (state, history):
        text = f"{state}\n{','.join(map(str, history))}\n"
        sim.machines[node] = sim.machines[node].with_file(f"{data}/{CONTROL}", text, now=sim.now)


def read_data_file(machine: Machine, path: str) -> str:
    """Return the text of a file, or "" if it is missing."""
    return machine.files.read(path) if machine.files.is_file(path) else ""


def uses_recovery_conf(machine: Machine, data: str) -> bool:
    """Return whether a data directory predates PostgreSQL 12, which replaced recovery.conf with standby.signal."""
    return re.match(r"(9|10|11)\b", read_data_file(machine, f"{data}/PG_VERSION")) is not None


def has_standby_mode(settings: str) -> bool:
    """Return whether the text of a recovery.conf enables standby_mode."""
    return re.search(r"(?im)^[ \t]*standby_mode[ \t=]+'?(on|true|yes|1)\b", settings) is not None


def _is_standby(machine: Machine, data: str) -> bool:
    if uses_recovery_conf(machine, data):
        return has_standby_mode(read_data_file(machine, f"{data}/{RECOVERY_CONF}"))
    return machine.find_file(f"{data}/{SIGNAL}") is not None


def get_role(machine: Machine, data: str) -> str:
    """Return the role of the server for a data directory, or "" if it is not running."""
    if (server := find_server(machine, data)) is None:
        return ""
    return server.data.get("role") or (STANDBY if _is_standby(machine, data) else PRIMARY)


def read_settings(machine: Machine, data: str) -> str:
    """Return the text of postgresql.conf and of the files that it includes."""
    text = read_data_file(machine, f"{data}/postgresql.conf")
    automatic = f"{data}/postgresql.auto.conf"
    included = re.findall(r"^[ \t]*include(?:_if_exists)?\s*+=?\s*'([^']+)'", text, re.MULTILINE)
    paths = [path if path.startswith("/") else f"{data}/{path}" for path in included]
    if (server := find_server(machine, data)) is not None and "include" in server.data:
        paths.append(server.data["include"])
    return "\n".join((text, *(machine.files.read(path) for path in (*paths, automatic) if machine.files.is_file(path))))


def get_setting(machine: Machine, data: str, name: str) -> str:
    """Return the last value of a setting, unquoted, or "" if it is not set."""
    values = re.findall(rf"(?m)^[ \t]*{name}[ \t=]+(?:'([^'\n]*)'|([^\s#]+))", read_settings(machine, data))
    return "".join(values[-1]) if values else ""


def get_primary_conninfo(machine: Machine, data: str, recovery_file: str = "") -> str:
    """Return the last primary_conninfo, unquoted. Before version 12, `recovery_file` overrides recovery.conf."""
    if uses_recovery_conf(machine, data):
        settings = read_data_file(machine, recovery_file or f"{data}/{RECOVERY_CONF}")
    else:
        settings = read_settings(machine, data)
    values = re.findall(r"^\s*primary_conninfo\s*=?\s*'(.*)'", settings, re.MULTILINE)
    return values[-1] if values else ""


def find_primary(sim: MutableWorld, node: str, data: str) -> str:
    """Return the machine that a standby streams from, or "" if it is not streaming."""
    machine = sim.machines[node]
    match = re.search(r"\bhost=([\w.-]+)", get_primary_conninfo(machine, data))
    address = resolve(sim, node, match[1]) if match else None
    name = find_machine(sim, node, address) if address else ""
    if not name or name == node or get_role(sim.machines[name], data) != PRIMARY:
        return ""
    own, other = read_control(machine, data)[1], read_control(sim.machines[name], data)[1]
    return name if other[: len(own)] == own else ""


def can_stream(sim: MutableWorld, node: str, primary: str, data: str) -> bool:
    """Return whether the pgsql agent's standby on a node can connect to the server on `primary`."""
    server = find_server(sim.machines[node], data)
    hosts = re.findall(r"\bhost=(\S+)", server.data.get("conninfo", "")) if server else []
    is_listening = {"0.0.0.0", *hosts} & set(list_addresses(sim.machines[primary], data))
    return bool(is_listening) and can_reach_peer(sim, node, primary, "tcp", 5432)


def list_standbys(sim: MutableWorld, node: str, data: str) -> list[StandbyStatus]:
    """Return the standbys that stream from a server, ranked according to its ``synchronous_standby_names``."""
    rows = []
    for name, machine in sim.machines.items():
        server = find_server(machine, data) if machine.on and name != node else None
        if server is None or (get_role(machine, data), get_role(sim.machines[node], data)) != (STANDBY, PRIMARY):
            continue
        conninfo = server.data.get("conninfo")
        if can_stream(sim, name, node, data) if conninfo else find_primary(sim, name, data) == node:
            options = dict(re.findall(r"(\w+)='*([\w.-]+)", conninfo or get_primary_conninfo(machine, data)))
            user, application = options.get("user", "postgres"), options.get("application_name", "walreceiver")
            rows.append(StandbyStatus(user, application, sim.network.addresses[name]))
    return _rank_standbys(rows, get_setting(sim.machines[node], data, "synchronous_standby_names").lower())


def _rank_standbys(rows: list[StandbyStatus], setting: str) -> list[StandbyStatus]:
    """Set the priority and state of each standby from a setting such as ``a, b`` or ``first 2 (a, b, c)``."""
    prefix = re.match(r"\s*(any|first|)\s*([0-9]{1,9})\s*\(", setting)
    method, count = (prefix[1], int(prefix[2])) if prefix else ("first", 1)
    names = re.findall(r"[\w.*-]+", setting[prefix.end() if prefix else 0 :])
    ranked = list(rows)
    for priority, name in enumerate(names, 1):
        for index, row in enumerate(ranked):
            if not row.sync_priority and name in ("*", row.application_name.lower()):
                if method == "any":
                    state = "quorum"
                elif count > 0:
                    state = "sync"
                else:
                    state = "potential"
                ranked[index] = row._replace(sync_priority=1 if method == "any" else priority, sync_state=state)
                count -= 1
    return ranked


def follow(sim: MutableWorld, node: str, data: str) -> str:
    """Replicate from the primary to a standby; return the primary's machine, or "" if there is none."""
    name = find_primary(sim, node, data)
    if name:
        state, _ = read_control(sim.machines[node], data)
        set_control(sim, node, data, state, read_control(sim.machines[name], data)[1])
    return name


def allocate_timeline(sim: MutableWorld, data: str) -> int:
    """Return an unused timeline number."""
    return (
        max((number for machine in sim.machines.values() for number in read_control(machine, data)[1]), default=0) + 1
    )


def promote(sim: MutableWorld, node: str, data: str) -> None:
    """Promote a running standby and start a new timeline."""
    history = (*read_control(sim.machines[node], data)[1], allocate_timeline(sim, data))
    machine = sim.machines[node].without_file(f"{data}/{SIGNAL}")
    if settings := read_data_file(machine, path := f"{data}/{RECOVERY_CONF}"):
        machine = machine.without_file(path).with_file(f"{data}/recovery.done", settings, now=sim.now)
    sim.machines[node] = machine
    set_control(sim, node, data, IN_PRODUCTION, history)


@on(ProcessStarted)
def _on_started(sim: MutableWorld, event: ScheduledEvent[ProcessStarted]) -> None:
    """Resume from the state of the data directory, or exit if the server cannot use it."""
    process = sim.machines[event.node].find_process(event.data.pid) if event.data.name in PROGRAMS else None
    data = get_data_directory(process) if process is not None else ""
    if not data or "pgdata" in (process.data if process is not None else {}):
        return
    state, history = read_control(sim.machines[event.node], data)
    if not state:
        finish(sim, event.node, event.data.pid, 2)
        return
    machine = sim.machines[event.node]
    is_obsolete = machine.files.is_file(f"{data}/{RECOVERY_CONF}") and not uses_recovery_conf(machine, data)
    if is_obsolete or belongs_to_root(machine, data) or belongs_to_root(machine, data, CONTROL):
        finish(sim, event.node, event.data.pid, 1)
        return
    standby = _is_standby(machine, data)
    if state == IN_PRODUCTION and sim.machines[event.node].find_file(f"{data}/{LABEL}") is None:
        history = (*history, allocate_timeline(sim, data))
    sim.machines[event.node] = sim.machines[event.node].without_file(f"{data}/{LABEL}")
    set_control(sim, event.node, data, IN_RECOVERY if standby else IN_PRODUCTION, history)


@on(ProcessEnded)
def _on_ended(sim: MutableWorld, event: ScheduledEvent[ProcessEnded]) -> None:
    """Record a clean shutdown. After a crash, the directory still shows the server as running."""
    data = get_data_directory(event.data.process) if event.data.name in PROGRAMS else ""
    state, history = read_control(sim.machines[event.node], data) if data else ("", ())
    if state and event.data.outcome.clean:
        set_control(sim, event.node, data, SHUT_DOWN if state == IN_PRODUCTION else SHUT_DOWN_STANDBY, history)
