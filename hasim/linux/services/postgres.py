"""PostgreSQL servers with streaming replication.

A data directory stores the state that ``pg_controldata`` reports and a list of timeline numbers. Promotion and
crash recovery of a primary each start a new timeline. A standby can follow a primary only if its history is a
prefix of the primary's history. Otherwise it must be rebuilt. Replication lag is not simulated.
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

from hasim.engine import on
from hasim.linux.events import ProcessEnded, ProcessStarted
from hasim.linux.machine import Machine
from hasim.linux.network.reachability import find_machine, resolve
from hasim.linux.process import Process, finish

if TYPE_CHECKING:
    from hasim.engine import ScheduledEvent
    from hasim.linux.mutable_world import MutableWorld

PROGRAMS = ("postgres", "postmaster")
CONTROL, SIGNAL, LABEL = "global/pg_control", "standby.signal", "backup_label"
RECOVERY_CONF = "recovery.conf"
IN_PRODUCTION, IN_RECOVERY = "in production", "in archive recovery"
SHUT_DOWN, SHUT_DOWN_STANDBY = "shut down", "shut down in recovery"
PRIMARY, STANDBY = "primary", "standby"
CONFIG_FILES = {
    "postgresql.conf": "# listen_addresses = 'localhost'\n# wal_level = replica\n",
    "pg_hba.conf": "local   all             all                                     peer\n",
}


def get_data_directory(process: Process) -> str:
    """Return the data directory in a server's command line."""
    match = re.search(r"-D\s*(\S+)", process.command)
    return match[1].rstrip("/") if match else ""


def find_server(machine: Machine, data: str) -> Process | None:
    """Return the running server of a data directory."""
    processes = (process for name in PROGRAMS for process in machine.processes.find_by_name(name))
    return next((process for process in processes if get_data_directory(process) == data.rstrip("/")), None)


def read_control(machine: Machine, data: str) -> tuple[str, tuple[int, ...]]:
    """Return the state and timeline history of a data directory, or ``("", ())`` if it has no database."""
    path = f"{data}/{CONTROL}"
    if not machine.files.is_file(path):
        return "", ()
    state, _, numbers = machine.files.read(path).strip().partition("\n")
    return state, tuple(int(number) for number in numbers.split(","))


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
    if find_server(machine, data) is None:
        return ""
    return STANDBY if _is_standby(machine, data) else PRIMARY


def read_settings(machine: Machine, data: str) -> str:
    """Return the text of postgresql.conf and of the files that it includes."""
    text = read_data_file(machine, f"{data}/postgresql.conf")
    automatic = f"{data}/postgresql.auto.conf"
    included = re.findall(r"^[ \t]*include(?:_if_exists)?\s*+=?\s*'([^']+)'", text, re.MULTILINE)
    paths = [path if path.startswith("/") else f"{data}/{path}" for path in included]
    return "\n".join((text, *(machine.files.read(path) for path in (*paths, automatic) if machine.files.is_file(path))))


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
    """Resume from the state of the data directory, or exit if it has no database or an obsolete recovery.conf."""
    process = sim.machines[event.node].find_process(event.data.pid) if event.data.name in PROGRAMS else None
    data = get_data_directory(process) if process is not None else ""
    if not data or "pgdata" in (process.data if process is not None else {}):
        return
    state, history = read_control(sim.machines[event.node], data)
    if not state:
        finish(sim, event.node, event.data.pid, 2)
        return
    machine = sim.machines[event.node]
    if machine.files.is_file(f"{data}/{RECOVERY_CONF}") and not uses_recovery_conf(machine, data):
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
