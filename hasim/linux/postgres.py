"""PostgreSQL servers with streaming replication: their processes, their roles, and whose data they have.

A data directory keeps the server's state as ``pg_controldata`` tells it, and the history of its data as a list of
numbers: a promotion begins a new number, and so does the recovery of a primary that has crashed. A standby can follow a
primary whose history goes on from its own; otherwise it has to be built anew. That a standby lags behind is not
simulated.
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

from hasim.linux.events import ProcessEnded, ProcessStarted
from hasim.linux.machine import Machine
from hasim.linux.mutable_world import on
from hasim.linux.process import Process, finish
from hasim.linux.reachability import find_machine, resolve

if TYPE_CHECKING:
    from hasim.linux.mutable_world import MutableWorld
    from hasim.linux.world import ScheduledEvent

PROGRAMS = ("postgres", "postmaster")
CONTROL, SIGNAL, LABEL = "global/pg_control", "standby.signal", "backup_label"
IN_PRODUCTION, IN_RECOVERY = "in production", "in archive recovery"
SHUT_DOWN, SHUT_DOWN_STANDBY = "shut down", "shut down in recovery"
PRIMARY, STANDBY = "primary", "standby"


def get_data_directory(process: Process) -> str:
    """The data directory in a server's command line."""
    found = re.search(r"-D\s*(\S+)", process.command)
    return found[1].rstrip("/") if found else ""


def find_server(machine: Machine, data: str) -> Process | None:
    """The running server of a data directory."""
    processes = (one for name in PROGRAMS for one in machine.processes.find_by_name(name))
    return next((one for one in processes if get_data_directory(one) == data.rstrip("/")), None)


def read_control(machine: Machine, data: str) -> tuple[str, tuple[int, ...]]:
    """The state of a data directory and the history of its data; ("", ()) if there is no database."""
    path = f"{data}/{CONTROL}"
    if not machine.files.is_file(path):
        return "", ()
    state, _, numbers = machine.files.read(path).strip().partition("\n")
    return state, tuple(int(one) for one in numbers.split(","))


def set_control(stage: MutableWorld, node: str, data: str, state: str, history: tuple[int, ...]) -> None:
    """Store the state and the history of a data directory."""
    if read_control(stage.machines[node], data) != (state, history):
        text = f"{state}\n{','.join(map(str, history))}\n"
        stage.machines[node] = stage.machines[node].with_file(f"{data}/{CONTROL}", text, now=stage.now)


def get_role(machine: Machine, data: str) -> str:
    """The role of the running server of a data directory; "" if none runs."""
    if find_server(machine, data) is None:
        return ""
    return STANDBY if machine.find_file(f"{data}/{SIGNAL}") is not None else PRIMARY


def read_settings(machine: Machine, data: str) -> str:
    """The text of postgresql.conf and of the files that it includes."""
    text = machine.files.read(f"{data}/postgresql.conf") if machine.files.is_file(f"{data}/postgresql.conf") else ""
    automatic = f"{data}/postgresql.auto.conf"
    included = re.findall(r"^\s*include(?:_if_exists)?\s*=?\s*'([^']+)'", text, re.MULTILINE)
    paths = [path if path.startswith("/") else f"{data}/{path}" for path in included]
    return "\n".join((text, *(machine.files.read(path) for path in (*paths, automatic) if machine.files.is_file(path))))


def get_primary_conninfo(machine: Machine, data: str) -> str:
    """The setting primary_conninfo, without its quotes; the last one counts."""
    found = re.findall(r"^\s*primary_conninfo\s*=?\s*'(.*)'", read_settings(machine, data), re.MULTILINE)
    return found[-1] if found else ""


def find_primary(stage: MutableWorld, node: str, data: str) -> str:
    """The machine from which a standby streams, by the host in its primary_conninfo; "" if it gets nothing."""
    machine = stage.machines[node]
    found = re.search(r"\bhost=([\w.-]+)", get_primary_conninfo(machine, data))
    address = resolve(stage, node, found[1]) if found else None
    name = find_machine(stage, node, address) if address else ""
    if not name or name == node or get_role(stage.machines[name], data) != PRIMARY:
        return ""
    own, other = read_control(machine, data)[1], read_control(stage.machines[name], data)[1]
    return name if other[: len(own)] == own else ""


def follow(stage: MutableWorld, node: str, data: str) -> str:
    """Let a standby take over what its primary has; returns the primary's machine, "" if it follows none."""
    name = find_primary(stage, node, data)
    if name:
        state, _ = read_control(stage.machines[node], data)
        set_control(stage, node, data, state, read_control(stage.machines[name], data)[1])
    return name


def allocate_timeline(stage: MutableWorld, data: str) -> int:
    """A number that no history of this database has."""
    return (
        max((number for machine in stage.machines.values() for number in read_control(machine, data)[1]), default=0) + 1
    )


def promote(stage: MutableWorld, node: str, data: str) -> None:
    """Make a running standby a primary with a history of its own from now on."""
    history = (*read_control(stage.machines[node], data)[1], allocate_timeline(stage, data))
    stage.machines[node] = stage.machines[node].without_file(f"{data}/{SIGNAL}")
    set_control(stage, node, data, IN_PRODUCTION, history)


@on(ProcessStarted)
def _started(stage: MutableWorld, event: ScheduledEvent[ProcessStarted]) -> None:
    """Go on from the state of the data directory; the server ends if there is no database in it."""
    process = stage.machines[event.node].find_process(event.data.pid) if event.data.name in PROGRAMS else None
    data = get_data_directory(process) if process is not None else ""
    if not data or "pgdata" in (process.data if process is not None else {}):
        return
    state, history = read_control(stage.machines[event.node], data)
    if not state:
        finish(stage, event.node, event.data.pid, 2)
        return
    standby = stage.machines[event.node].find_file(f"{data}/{SIGNAL}") is not None
    if state == IN_PRODUCTION and stage.machines[event.node].find_file(f"{data}/{LABEL}") is None:
        history = (*history, allocate_timeline(stage, data))
    stage.machines[event.node] = stage.machines[event.node].without_file(f"{data}/{LABEL}")
    set_control(stage, event.node, data, IN_RECOVERY if standby else IN_PRODUCTION, history)


@on(ProcessEnded)
def _ended(stage: MutableWorld, event: ScheduledEvent[ProcessEnded]) -> None:
    """Note an orderly end; after a crash the directory still says that the server runs."""
    data = get_data_directory(event.data.process) if event.data.name in PROGRAMS else ""
    state, history = read_control(stage.machines[event.node], data) if data else ("", ())
    if state and event.data.outcome.clean:
        set_control(stage, event.node, data, SHUT_DOWN if state == IN_PRODUCTION else SHUT_DOWN_STANDBY, history)
