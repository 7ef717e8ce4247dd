"""iSCSI targets and their LUNs, which last until power-off. Initiators only record their sessions."""

from __future__ import annotations

from typing import TYPE_CHECKING

from hasim.simulator.linux.machine import Machine

if TYPE_CHECKING:
    from hasim.simulator.linux.mutable_world import MutableWorld

TARGETS = "/run/target/iscsi"
SESSIONS = "/var/lib/iscsi/sessions"
"""The file that lists the portal and target of each session of the initiator."""


def has_target(machine: Machine, iqn: str) -> bool:
    """Return whether a target exists."""
    return machine.files.is_dir(f"{TARGETS}/{iqn}")


def get_luns(machine: Machine, iqn: str) -> dict[str, str]:
    """Return the exported devices of a target by LUN."""
    folder = f"{TARGETS}/{iqn}"
    names = machine.files.listdir(folder) if machine.files.is_dir(folder) else []
    return {name: machine.files.read(f"{folder}/{name}").strip() for name in names}


def list_exported_devices(machine: Machine) -> set[str]:
    """Return the devices that any target exports."""
    targets = machine.files.listdir(TARGETS) if machine.files.is_dir(TARGETS) else []
    return {path for iqn in targets for path in get_luns(machine, iqn).values()}


def add_target(sim: MutableWorld, node: str, iqn: str) -> None:
    """Create a target without LUNs."""
    machine = sim.machines[node]
    marked = machine.with_file(f"{TARGETS}/{iqn}/0", "", now=sim.now)
    sim.machines[node] = marked.without_file(f"{TARGETS}/{iqn}/0")


def remove_target(sim: MutableWorld, node: str, iqn: str) -> None:
    """Remove a target and its LUNs."""
    for lun in get_luns(sim.machines[node], iqn):
        set_lun(sim, node, iqn, lun, "")
    sim.machines[node] = sim.machines[node].without_file(f"{TARGETS}/{iqn}")


def set_lun(sim: MutableWorld, node: str, iqn: str, lun: str, device: str) -> None:
    """Export a device as a LUN, or remove the LUN if `device` is empty."""
    machine, path = sim.machines[node], f"{TARGETS}/{iqn}/{lun}"
    sim.machines[node] = machine.with_file(path, f"{device}\n", now=sim.now) if device else machine.without_file(path)
