"""What a resource needs on a machine, and the command line that takes it away.

It is the process, the address, the mount or the file without which the resource no longer runs.

It works for any agent: it removes one thing after another from a copy of the machine, and asks the agent whether the
resource still runs.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from itertools import chain

from hasim.cib import Element
from hasim.linux.fast_replace import replace
from hasim.linux.filesystem import Kind
from hasim.linux.machine import Machine
from hasim.linux.mount_table import mounts, unmounted
from hasim.linux.process import Process, ProcessTable
from hasim.pacemaker.agents import find, is_running
from hasim.pacemaker.primitives import parameters_of
from hasim.pacemaker.world import World
from hasim.tools.quoting import typed

_VOLATILE = ("/run/", "/tmp/", "/var/lib/")


@dataclass(frozen=True, slots=True)
class OwnAddress:
    """An address that a resource needs, and the interface that has it."""

    ip: str
    prefix: int
    interface: str


@dataclass(frozen=True, slots=True)
class StateFile:
    """A file that a resource needs."""

    path: str


@dataclass(frozen=True, slots=True)
class MountedOn:
    """A mount that a resource needs."""

    directory: str


Vital = Process | OwnAddress | StateFile | MountedOn


def vital(world: World, node: str, primitive: Element) -> Vital | None:
    """What the resource needs to run on the node; None if it does not run, or if no single loss would end it."""
    names = primitive.get("class") or "", primitive.get("provider") or "", primitive.get("type") or ""
    agent = find(*names, world.stand_ins)
    machine, parameters = world.machines[node], parameters_of(primitive)
    if agent is None or agent.in_executor or not is_running(machine, agent, parameters):
        return None
    if primitive.get("class") in ("systemd", "service"):
        return _main_process(machine, primitive.get("type") or "")
    idle = replace(machine, processes=ProcessTable())
    processes = () if agent.running(idle, parameters) else _processes(machine)
    without = chain(processes, _things(machine, parameters))
    return next((thing for thing, rest in without if not agent.running(rest, parameters)), None)


def _main_process(machine: Machine, name: str) -> Process | None:
    state = machine.units.get(name if "." in name else f"{name}.service")
    return machine.process(state.main_pid) if state is not None else None


def _processes(machine: Machine) -> Iterator[tuple[Vital, Machine]]:
    """Each process with a copy of the machine that lacks it."""
    for process in machine.processes.by_pid.values():
        yield process, replace(machine, processes=machine.processes.remove(process.pid))


def _things(machine: Machine, parameters: Mapping[str, str]) -> Iterator[tuple[Vital, Machine]]:
    """Each address, mount and file that a resource might need, with a copy of the machine that lacks it."""
    for interface in machine.interfaces:
        for address in interface.addresses:
            if not address.permanent:
                yield OwnAddress(address.ip, address.prefix, interface.name), machine.without_address(address.ip)
    for mount in mounts(machine):
        yield MountedOn(mount.directory), unmounted(machine, mount)
    named = set(parameters.values())
    for path, entry in machine.files.entries.items():
        if entry.kind is Kind.FILE and (path.startswith(_VOLATILE) or path in named):
            yield StateFile(path), machine.without_file(path)


def pid_file(machine: Machine, process: Process) -> str:
    """The file that contains a process's ID, preferably one named in its command line; "" if there is none."""
    text = str(process.pid)
    words = (word.strip("\"'") for word in process.command.split())
    for path in (*(word for word in words if word.startswith("/")), *sorted(machine.files.entries)):
        entry = machine.file(path) if "pid" in path.rpartition("/")[2] else None
        if entry is not None and entry.kind is Kind.FILE and str(entry.content).strip() == text:
            return path
    return ""


def break_line(primitive: Element, node: str, world: World) -> str | None:
    """The command that takes from a resource what it lives by on the node; None where there is no such command."""
    match vital(world, node, primitive):
        case Process() as process:
            return signal_line(process, world.machines[node], "9")
        case OwnAddress(ip, prefix, interface):
            return typed("ip", "addr", "del", f"{ip}/{prefix}", "dev", interface)
        case MountedOn(directory):
            return typed("umount", "-l", directory)
        case StateFile(path):
            return typed("rm", "-f", path)
    return None


def signal_line(process: Process, machine: Machine, signal: str) -> str:
    """The command that sends a signal (``9``, ``STOP``) to a process, as a person would name the process."""
    alike = machine.processes.named(process.name)
    if path := pid_file(machine, process):
        return f"kill -{signal} $(cat {typed(path)})"
    if alike == [process]:
        return f"kill -{signal} $(pidof {typed(process.name)})"
    if sum(other.command == process.command for other in alike) == 1:
        pattern = re.sub(r"([\\^$*+?()\[\]{}|])", r"\\\1", process.command)
        return f"pkill -{signal} -f -x {typed(pattern)}"
    return f"kill -{signal} {process.pid}"
