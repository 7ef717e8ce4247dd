"""libvirt domains, modeled as host processes with an XML definition.

The guest is simulated only if it is a cluster node. It honors a shutdown request unless its process is stopped.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from types import MappingProxyType
from typing import TYPE_CHECKING

from hasim.simulator.engine import on
from hasim.simulator.linux.events import DomainShutdownDue
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.network.reachability import ConnectFailure, connect_ssh, resolve
from hasim.simulator.linux.process import KILL, Process, kill, spawn

if TYPE_CHECKING:
    from hasim.simulator.engine import ScheduledEvent
    from hasim.simulator.linux.mutable_world import MutableWorld

DEFINED = "/etc/libvirt/qemu"
SERVICE = "libvirtd.service"
PROGRAM = "qemu-kvm"
MOVED = "moved"
"""The process data key that marks a domain as migrated from another host while running."""
SHUTDOWN_MS = 4000
"""Time in ms from a shutdown request until the virtual machine powers off."""


class DomainError(Exception):
    """A libvirt error. The message is virsh's error text without the ``error: `` prefix."""


def parse_name(xml: str) -> str:
    """Return the name of the domain in an XML text, or "" if there is none."""
    match = re.search(r"<name>\s*([^<\s]+)\s*</name>", xml)
    return match[1] if match else ""


def parse_disks(xml: str) -> list[str]:
    """Return the files and devices that are the domain's disks."""
    return re.findall(r"<source\s+(?:file|dev)=['\"]([^'\"]+)['\"]", xml)


def find_process(machine: Machine, name: str) -> Process | None:
    """Return the process of a running domain."""
    return next(
        (process for process in machine.processes.find_by_name(PROGRAM) if process.data.get("domain") == name), None
    )


def list_domains(machine: Machine) -> list[Process]:
    """Return the processes of all running domains."""
    return [process for process in machine.processes.find_by_name(PROGRAM) if process.data.get("domain")]


def start(sim: MutableWorld, node: str, xml: str, more: Mapping[str, object] = MappingProxyType({})) -> None:
    """Start a domain; `more` is added to the data of its process.

    Raises DomainError if libvirt is not running, or if a disk is missing.
    """
    machine, name = sim.machines[node], parse_name(xml)
    if not machine.is_active(SERVICE):
        raise DomainError("failed to connect to the hypervisor")
    if find_process(machine, name) is not None:
        raise DomainError(f"operation failed: domain '{name}' already exists")
    missing = next((path for path in parse_disks(xml) if machine.find_file(path) is None), None)
    if missing is not None:
        raise DomainError(f"Cannot access storage file '{missing}' (as uid:107, gid:107): No such file or directory")
    disks = "".join(f" -hda {path}" for path in parse_disks(xml))
    command = f"/usr/libexec/qemu-kvm -name guest={name},debug-threads=on -S{disks}"
    spawn(sim, node, PROGRAM, command, user="qemu", data={**more, "domain": name, "xml": xml})


def destroy(sim: MutableWorld, node: str, name: str) -> None:
    """Power off a domain immediately."""
    process = find_process(sim.machines[node], name)
    if process is not None:
        kill(sim, node, process.pid, KILL)


@on(DomainShutdownDue)
def _shut_down(sim: MutableWorld, event: ScheduledEvent[DomainShutdownDue]) -> None:
    """Complete a requested shutdown, unless the domain is paused."""
    process = find_process(sim.machines[event.node], event.data.name)
    if process is not None and not process.stopped:
        destroy(sim, event.node, event.data.name)


def migrate(sim: MutableWorld, node: str, name: str, host: str) -> None:
    """Migrate a running domain; raise DomainError and leave it in place if the target rejects it."""
    process = find_process(sim.machines[node], name)
    if process is None:
        raise DomainError(f"failed to get domain '{name}'")
    address = resolve(sim, node, host)
    target = connect_ssh(sim, node, address) if address else ConnectFailure.NO_ROUTE
    if isinstance(target, ConnectFailure):
        raise DomainError(f"Cannot recv data: ssh: connect to host {host} port 22: {target}: Connection reset by peer")
    start(sim, target, str(process.data["xml"]), {**process.data, MOVED: True})
    destroy(sim, node, name)


def get_definition(machine: Machine, name: str) -> str:
    """Return the XML text of a defined domain, or "" if it is not defined."""
    path = f"{DEFINED}/{name}.xml"
    return machine.files.read(path) if machine.files.is_file(path) else ""


def define(sim: MutableWorld, node: str, xml: str) -> str:
    """Define a domain and return its name; raise DomainError if the XML is invalid."""
    name = parse_name(xml)
    if not name or "<domain" not in xml:
        raise DomainError(
            "XML error: missing domain name" if "<domain" in xml else "XML error: unexpected root element"
        )
    sim.machines[node] = sim.machines[node].with_file(f"{DEFINED}/{name}.xml", xml, now=sim.now)
    return name
