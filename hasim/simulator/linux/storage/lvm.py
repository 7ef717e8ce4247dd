"""LVM system ids, locking and activation; see lvmsystemid(7), lvmlockd(8) and lvmautoactivation(7).

A logical volume is active on a machine if its device exists in /dev/mapper.
"""

from __future__ import annotations

import hashlib
import re
from dataclasses import replace
from typing import TYPE_CHECKING

from hasim.simulator.engine import on
from hasim.simulator.linux.events import MachineBooted, MachineOff
from hasim.simulator.linux.filesystem import FileEntry, FileType
from hasim.simulator.linux.process import find_pids
from hasim.simulator.linux.storage.device_paths import (
    MAPPER,
    SYSTEM_VOLUMES,
    get_mapper_path,
    is_in_use,
    is_system_group,
    list_reachable_groups,
    resolve_device,
)
from hasim.simulator.linux.storage.disks import VolumeGroup
from hasim.simulator.linux.storage.iscsi import list_exported_devices
from hasim.simulator.linux.storage.lvm_conf import (
    AUTO_ACTIVATION_VOLUME_LIST,
    SYSTEM_ID_SOURCE,
    VOLUME_LIST,
    read_setting,
)
from hasim.simulator.linux.storage.mounting import mount_fstab

if TYPE_CHECKING:
    from hasim.simulator.engine import ScheduledEvent
    from hasim.simulator.linux.machine import Machine
    from hasim.simulator.linux.mutable_world import MutableWorld

LOCKS = "/run/lvm/locks"
"""The file in which lvmlockd stores started lockspaces (``vg``) and volume locks (``vg/lv=ex``)."""


class LvmError(Exception):
    """A failed LVM operation. The message is LVM's output without its indentation."""

    def __init__(self, text: str, status: int = 5) -> None:
        super().__init__(text)
        self.status = status


def get_system_id(machine: Machine) -> str:
    """Return the machine's system id, or "" if it has none."""
    source = read_setting(machine, SYSTEM_ID_SOURCE, "none")
    if not machine.is_first_edition:
        source = source.lower()
    return machine.name if source in ("uname", "machineid", "lvmlocal") else ""


def make_uuid(*seed: object) -> str:
    """Return a deterministic UUID in LVM's format."""
    digits = hashlib.sha256("|".join(map(str, seed)).encode()).hexdigest()[:32]
    text = "".join(chr(ord("A") + int(digit, 16)) if index % 2 else digit for index, digit in enumerate(digits))
    return "-".join((text[:6], text[6:10], text[10:14], text[14:18], text[18:22], text[22:26], text[26:]))


# -- access control --


def is_foreign(machine: Machine, group: VolumeGroup) -> bool:
    """Return whether the group's system id belongs to another machine."""
    return bool(group.system_id) and group.system_id != get_system_id(machine)


def format_foreign_error(machine: Machine, group: VolumeGroup) -> str:
    """Return LVM's error message for a foreign group."""
    system_id = get_system_id(machine)
    local = f"local system ID {system_id}" if system_id else "unknown local system ID"
    return f"Cannot access VG {group.name} with system ID {group.system_id} with {local}."


def get_group(sim: MutableWorld, node: str, name: str, *, others: bool = False) -> VolumeGroup:
    """Return a reachable group by name; `others` allows foreign groups. Raises LvmError."""
    group = next((candidate for candidate in list_reachable_groups(sim, node) if candidate.name == name), None)
    if group is None:
        raise LvmError(f'Volume group "{name}" not found\n  Cannot process volume group {name}')
    if is_foreign(sim.machines[node], group) and not others:
        raise LvmError(format_foreign_error(sim.machines[node], group))
    return group


def is_active(machine: Machine, group: VolumeGroup, volume: str) -> bool:
    """Return whether a logical volume is active on the machine."""
    return machine.find_file(get_mapper_path(group.name, volume)) is not None


def has_active_volumes(machine: Machine, group: str) -> bool:
    """Return whether any logical volume of the named group is active on the machine."""
    names = machine.files.listdir(MAPPER.rstrip("/")) if machine.files.is_dir(MAPPER.rstrip("/")) else []
    return any(re.match(re.escape(group.replace("-", "--")) + "-[^-]", name) for name in names)


def is_open(sim: MutableWorld, node: str, group: VolumeGroup, volume: str) -> bool:
    """Return whether a logical volume is in use or exported through iSCSI."""
    machine, path = sim.machines[node], get_mapper_path(group.name, volume)
    exported = {resolve_device(machine, device) for device in list_exported_devices(machine)}
    return path in exported or is_in_use(sim, node, path)


def is_listed(machine: Machine, setting: str, group: VolumeGroup, volume: str) -> bool:
    """Return whether a volume passes an lvm.conf filter such as ``volume_list``. An unset filter allows all volumes."""
    listed = read_setting(machine, setting)
    names = group.name, f"{group.name}/{volume}", *(f"@{tag}" for tag in group.tags)
    return not listed or any(f'"{name}"' in listed for name in names)


def get_locks(machine: Machine) -> frozenset[str]:
    """Return the machine's entries in `LOCKS`."""
    return frozenset(machine.files.read(LOCKS).split()) if machine.files.is_file(LOCKS) else frozenset()


def _set_locks(sim: MutableWorld, node: str, locks: frozenset[str]) -> None:
    machine = sim.machines[node]
    if get_locks(machine) != locks:
        sim.machines[node] = machine.with_file(LOCKS, " ".join(sorted(locks)) + "\n", now=sim.now)


def is_lock_started(sim: MutableWorld, node: str, group: VolumeGroup) -> bool:
    """Return whether lvmlockd is running and has started the group's lockspace."""
    return bool(find_pids(sim, node, "lvmlockd")) and group.name in get_locks(sim.machines[node])


def start_locks(sim: MutableWorld, node: str, group: VolumeGroup, start: bool = True) -> None:
    """Start or stop the lockspace of a shared group."""
    locks = get_locks(sim.machines[node])
    _set_locks(sim, node, locks | {group.name} if start else locks - {group.name})


def activate(sim: MutableWorld, node: str, group: VolumeGroup, volume: str, *, shared: bool = False) -> None:
    """Activate a logical volume. Raises LvmError if it cannot be locked."""
    if is_active(sim.machines[node], group, volume):
        return
    if group.lock_type:
        _lock(sim, node, group, volume, shared)
    sim.machines[node] = with_volume_device(sim.machines[node], group.name, volume, sim.now)


def with_volume_device(machine: Machine, group: str, volume: str, now: float) -> Machine:
    """Return a copy with the device of a logical volume and its link in the group's directory."""
    path, link = get_mapper_path(group, volume), f"/dev/{group}/{volume}"
    files = machine.files.mkdir(MAPPER.rstrip("/"), parents=True).mkdir(f"/dev/{group}", parents=True)
    files = files.put(path, FileEntry(FileType.DEVICE, mode=0o660, group="disk", mtime=now))
    if files.find(link, follow=False) is None:
        files = files.link(link, path, now=now)
    return replace(machine, files=files)


def _lock(sim: MutableWorld, node: str, group: VolumeGroup, volume: str, shared: bool) -> None:
    """Acquire a volume lock. Raise LvmError if another machine holds a conflicting lock."""
    if not is_lock_started(sim, node, group):
        raise LvmError(f"Cannot access VG {group.name} due to failed lock.")
    lock = f"{group.name}/{volume}"
    held = {
        entry for name, machine in sim.machines.items() if name != node and machine.on for entry in get_locks(machine)
    }
    if f"{lock}=ex" in held or (not shared and f"{lock}=sh" in held):
        raise LvmError(f"LV locked by other host: {lock}")
    _set_locks(sim, node, get_locks(sim.machines[node]) | {f"{lock}={'sh' if shared else 'ex'}"})


def deactivate(sim: MutableWorld, node: str, group: VolumeGroup, volume: str) -> None:
    """Deactivate a logical volume. Raises LvmError if it is mounted."""
    if not is_active(sim.machines[node], group, volume):
        return
    if is_open(sim, node, group, volume):
        raise LvmError(f"Logical volume {group.name}/{volume} contains a filesystem in use.")
    remove_device(sim, node, group.name, volume)
    lock = f"{group.name}/{volume}"
    _set_locks(sim, node, get_locks(sim.machines[node]) - {f"{lock}=ex", f"{lock}=sh"})


def remove_device(sim: MutableWorld, node: str, group: str, volume: str) -> None:
    """Remove the device of a logical volume, and the group's directory if it becomes empty."""
    files = sim.machines[node].files
    for path in (f"/dev/{group}/{volume}", get_mapper_path(group, volume)):
        if files.find(path, follow=False) is not None:
            files = files.remove(path)
    if files.is_dir(f"/dev/{group}") and not files.listdir(f"/dev/{group}"):
        files = files.remove(f"/dev/{group}")
    sim.machines[node] = replace(sim.machines[node], files=files)


@on(MachineOff)
def _on_power_off(sim: MutableWorld, event: ScheduledEvent[MachineOff]) -> None:
    """Deactivate all logical volumes of a machine."""
    files = sim.machines[event.node].files
    if not files.is_dir(MAPPER.rstrip("/")):
        return
    for group in sim.storage.groups.values():
        for volume in group.volumes:
            if files.find(get_mapper_path(group.name, volume)) is not None:
                remove_device(sim, event.node, group.name, volume)


@on(MachineBooted)
def _on_boot(sim: MutableWorld, event: ScheduledEvent[MachineBooted]) -> None:
    """Activate the groups that qualify for autoactivation, then mount the file systems in /etc/fstab."""
    machine = sim.machines[event.node]
    filters = VOLUME_LIST, AUTO_ACTIVATION_VOLUME_LIST
    for group in list_reachable_groups(sim, event.node):
        automatic = group.autoactivation and not (group.lock_type or group.clustered or is_foreign(machine, group))
        for volume in group.volumes:
            is_needed = is_system_group(group) and volume in SYSTEM_VOLUMES
            if is_needed or (automatic and all(is_listed(machine, name, group, volume) for name in filters)):
                activate(sim, event.node, group, volume)
    mount_fstab(sim, event.node)
