"""Detection of the process, address, mount, or file whose removal stops a resource.

This works for any agent: candidates are removed one by one from a copy of the machine until the agent reports
that the resource is no longer running.
"""

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from itertools import chain

from hasim.core.cib import Element
from hasim.simulator.linux.filesystem import FileType
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.process import Process, ProcessTable
from hasim.simulator.linux.shell.quoting import quote_command
from hasim.simulator.linux.storage.mount_table import list_mounts, remove_mount
from hasim.simulator.stack.agents import find_agent, is_running, resolve_agent
from hasim.simulator.stack.agents.systemd import resolve_unit
from hasim.simulator.stack.primitive_lookup import list_instance_parameters, read_agent_names
from hasim.simulator.stack.status.cluster_status import get_current_cib, read_node_parameters, read_unique_instances
from hasim.simulator.stack.world import World

_VOLATILE = ("/run/", "/tmp/", "/var/lib/")
_PACEMAKER_DIRECTORY = "/var/lib/pacemaker/"
"""It gains a file with every transition, and holds no state of an agent."""


@dataclass(frozen=True, slots=True)
class AddressFaultTarget:
    """An address that a resource needs, and the interface that has it."""

    ip: str
    prefix: int
    interface: str


@dataclass(frozen=True, slots=True)
class StateFileFaultTarget:
    """A file that a resource needs."""

    path: str


@dataclass(frozen=True, slots=True)
class MountFaultTarget:
    """A mount that a resource needs."""

    directory: str


FaultTarget = Process | AddressFaultTarget | StateFileFaultTarget | MountFaultTarget


def find_fault_target(world: World, node: str, primitive: Element) -> FaultTarget | None:
    """Return the target whose removal stops the resource on a node.

    Return None if the resource is not running or has no such target.
    """
    names = read_agent_names(primitive)
    agent = find_agent(*names, world.stub_agents)
    if agent is None or agent.in_executor:
        return None
    machine, cib = world.machines[node], get_current_cib(world)
    unique = read_unique_instances(cib, int(world.now), world.timezone) if cib is not None else {}
    instances = list_instance_parameters(
        read_node_parameters(world, node, primitive, cib), unique.get(primitive.id, ())
    )
    parameters = next((instance for instance in instances if is_running(machine, agent, instance)), None)
    if parameters is None:
        return None
    if primitive.get("class") in ("systemd", "service"):
        return _find_main_process(machine, primitive.get("type") or "")
    agent = resolve_agent(machine, agent, parameters)
    # If the resource runs without any process, there is no need to try them one by one.
    without_processes = replace(machine, processes=ProcessTable())
    processes = () if agent.is_running(without_processes, parameters) else _list_process_candidates(machine)
    candidates = chain(processes, _list_candidates(machine, parameters))
    return next((target for target, damaged in candidates if not agent.is_running(damaged, parameters)), None)


def _find_main_process(machine: Machine, name: str) -> Process | None:
    state = machine.units.get(resolve_unit(machine, name))
    return machine.find_process(state.main_pid) if state is not None else None


def _list_process_candidates(machine: Machine) -> Iterator[tuple[FaultTarget, Machine]]:
    """Yield each process together with a copy of the machine from which it has been removed."""
    for process in machine.processes.by_pid.values():
        yield process, replace(machine, processes=machine.processes.remove(process.pid))


def _list_candidates(machine: Machine, parameters: Mapping[str, str]) -> Iterator[tuple[FaultTarget, Machine]]:
    """Yield each address, mount and file that a resource might need, with a copy of the machine without it."""
    for interface in machine.interfaces:
        for address in interface.addresses:
            if not address.permanent:
                yield (
                    AddressFaultTarget(address.ip, address.prefix, interface.name),
                    machine.without_address(address.ip),
                )
    for mount in list_mounts(machine):
        yield MountFaultTarget(mount.directory), remove_mount(machine, mount)
    parameter_values = set(parameters.values())
    for path, entry in machine.files.entries.items():
        is_volatile = path.startswith(_VOLATILE) and not path.startswith(_PACEMAKER_DIRECTORY)
        if (is_volatile or path in parameter_values) and entry.kind is FileType.FILE:
            yield StateFileFaultTarget(path), machine.without_file(path)


def find_pid_file(machine: Machine, process: Process) -> str:
    """Return the file that contains a process's ID, preferably one named in its command line, or ""."""
    pid_text = str(process.pid)
    words = (word.strip("\"'") for word in process.command.split())
    named_paths = [word for word in words if word.startswith("/")]
    for path in named_paths + sorted(machine.files.entries):
        entry = machine.find_file(path) if "pid" in path.rpartition("/")[2] else None
        if entry is not None and entry.kind is FileType.FILE and str(entry.content).strip() == pid_text:
            return path
    return ""


def build_break_command(primitive: Element, node: str, world: World) -> str | None:
    """Return a command that removes the resource's fault target on the node, or None."""
    match find_fault_target(world, node, primitive):
        case Process() as process:
            return build_tree_kill(world.machines[node], process)
        case AddressFaultTarget(ip, prefix, interface):
            return quote_command("ip", "addr", "del", f"{ip}/{prefix}", "dev", interface)
        case MountFaultTarget(directory):
            return quote_command("umount", "-l", directory)
        case StateFileFaultTarget(path):
            return quote_command("rm", "-f", path)
    return None


def build_tree_kill(machine: Machine, process: Process) -> str:
    """Return a command that kills a process and its workers, which would otherwise keep serving."""
    workers = {other.pid for other in machine.processes.by_pid.values() if other.parent == process.pid}
    if not workers:
        return build_signal_command(process, machine, "9")
    # Killing by name is safe only if no other process has that name.
    if {other.pid for other in machine.processes.find_by_name(process.name)} == {process.pid, *workers}:
        return quote_command("pkill", "-9", "-x", process.name)
    path = find_pid_file(machine, process)
    pid = f"$(cat {quote_command(path)})" if path else str(process.pid)
    return f"kill -9 {pid} $(pgrep -P {pid})"


def build_signal_command(process: Process, machine: Machine, signal: str) -> str:
    """Return the command that an administrator would use to send a signal (``9``, ``STOP``) to a process."""
    same_name = machine.processes.find_by_name(process.name)
    if path := find_pid_file(machine, process):
        return f"kill -{signal} $(cat {quote_command(path)})"
    if same_name == [process]:
        return f"kill -{signal} $(pidof {quote_command(process.name)})"
    if sum(other.command == process.command for other in same_name) == 1:
        # pkill takes a regular expression, so escape its special characters. A dot matches itself anyway.
        pattern = re.sub(r"([\\^$*+?()\[\]{}|])", r"\\\1", process.command)
        return f"pkill -{signal} -f -x {quote_command(pattern)}"
    return f"kill -{signal} {process.pid}"
