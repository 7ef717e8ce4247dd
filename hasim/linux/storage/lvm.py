"""Volume groups as a machine sees and changes them: LVM's rules about system ids, locks and activation.

A logical volume is active where its device is in /dev/mapper; a boot activates those that may be activated. See
lvmsystemid(7), lvmlockd(8) and lvmautoactivation(7).
"""

from __future__ import annotations

import hashlib
import re
from typing import TYPE_CHECKING

from hasim.linux.events import MachineBooted, MachineOff
from hasim.linux.fast_replace import replace
from hasim.linux.filesystem import FileEntry, FileType
from hasim.linux.mount_table import list_mounts
from hasim.linux.mutable_world import on
from hasim.linux.process import find_pids
from hasim.linux.storage.device_paths import MAPPER, get_mapper_path, list_reachable_groups, resolve_device
from hasim.linux.storage.disks import VolumeGroup
from hasim.linux.storage.iscsi import list_exported_devices

if TYPE_CHECKING:
    from hasim.linux.machine import Machine
    from hasim.linux.mutable_world import MutableWorld
    from hasim.linux.world import ScheduledEvent

CONFIGURATION = "/etc/lvm/lvm.conf"
LOCKS = "/run/lvm/locks"
"""A file with what a machine's lvmlockd has: the names of groups (``vg``), and locks on volumes (``vg/lv=ex``)."""


class LvmError(Exception):
    """A failure; ``str()`` is what LVM prints, without the two spaces at the beginning of its lines."""

    def __init__(self, text: str, status: int = 5) -> None:
        super().__init__(text)
        self.status = status


def read_setting(machine: Machine, name: str, default: str = "") -> str:
    """A setting in lvm.conf, without quotes; the last one counts."""
    text = machine.files.read(CONFIGURATION) if machine.files.is_file(CONFIGURATION) else ""
    found = re.findall(rf"^[^#\n]*?\b{name}\s*=\s*(\[[^\]]*\]|\"[^\"]*\"|[^\s#}}]+)", text, re.MULTILINE)
    return found[-1].strip('"') if found else default


def get_system_id(machine: Machine) -> str:
    """The machine's system id by ``system_id_source``; "" if it has none."""
    source = read_setting(machine, "system_id_source", "none")
    return machine.name if source in ("uname", "machineid", "lvmlocal") else ""


def make_uuid(*seed: object) -> str:
    """A UUID as LVM writes it, the same for the same seed."""
    digits = hashlib.sha256("|".join(map(str, seed)).encode()).hexdigest()[:32]
    text = "".join(chr(ord("A") + int(digit, 16)) if index % 2 else digit for index, digit in enumerate(digits))
    return "-".join((text[:6], text[6:10], text[10:14], text[14:18], text[18:22], text[22:26], text[26:]))


# -- what a machine may use ------------------------------------------------------------------------------------------


def is_foreign(machine: Machine, group: VolumeGroup) -> bool:
    """Whether the group belongs to another machine by its system id."""
    return bool(group.system_id) and group.system_id != get_system_id(machine)


def format_foreign_error(machine: Machine, group: VolumeGroup) -> str:
    """What LVM says about a group of another machine."""
    own = get_system_id(machine)
    local = f"local system ID {own}" if own else "unknown local system ID"
    return f"Cannot access VG {group.name} with system ID {group.system_id} with {local}."


def get_group(stage: MutableWorld, node: str, name: str, *, others: bool = False) -> VolumeGroup:
    """The group of that name, if the machine reaches it and, unless ``others``, may use it. Raises LvmError."""
    group = next((one for one in list_reachable_groups(stage, node) if one.name == name), None)
    if group is None:
        raise LvmError(f'Volume group "{name}" not found\n  Cannot process volume group {name}')
    if is_foreign(stage.machines[node], group) and not others:
        raise LvmError(format_foreign_error(stage.machines[node], group))
    return group


def is_active(machine: Machine, group: VolumeGroup, volume: str) -> bool:
    """Whether a logical volume is active on the machine."""
    return machine.find_file(get_mapper_path(group.name, volume)) is not None


def is_open(stage: MutableWorld, node: str, group: VolumeGroup, volume: str) -> bool:
    """Whether a logical volume is mounted on the machine, or exported by iSCSI."""
    machine = stage.machines[node]
    used = {one.device for one in list_mounts(machine) if one.device.startswith("/dev/")} | list_exported_devices(
        machine
    )
    return get_mapper_path(group.name, volume) in {resolve_device(machine, path) for path in used}


def get_locks(machine: Machine) -> frozenset[str]:
    """The shared groups whose locks were started on a machine, and the locks that it has on their volumes."""
    return frozenset(machine.files.read(LOCKS).split()) if machine.files.is_file(LOCKS) else frozenset()


def _set_locks(stage: MutableWorld, node: str, wanted: frozenset[str]) -> None:
    machine = stage.machines[node]
    if get_locks(machine) != wanted:
        stage.machines[node] = machine.with_file(LOCKS, " ".join(sorted(wanted)) + "\n", now=stage.now)


def is_lock_started(stage: MutableWorld, node: str, group: VolumeGroup) -> bool:
    """Whether the machine can lock a shared group: lvmlockd runs there, and the group's locks were started."""
    return bool(find_pids(stage, node, "lvmlockd")) and group.name in get_locks(stage.machines[node])


def start_locks(stage: MutableWorld, node: str, group: VolumeGroup, start: bool = True) -> None:
    """Start or stop the locks of a shared group on a machine."""
    own = get_locks(stage.machines[node])
    _set_locks(stage, node, own | {group.name} if start else own - {group.name})


# -- activation --------------------------------------------------------------------------------------------------------


def activate(stage: MutableWorld, node: str, group: VolumeGroup, volume: str, *, shared: bool = False) -> None:
    """Activate a logical volume. Raises LvmError if the group's locks do not allow it."""
    if is_active(stage.machines[node], group, volume):
        return
    if group.lock_type:
        _lock(stage, node, group, volume, shared)
    machine = stage.machines[node]
    files = machine.files.mkdir(MAPPER.rstrip("/"), parents=True).mkdir(f"/dev/{group.name}", parents=True)
    files = files.put(
        get_mapper_path(group.name, volume), FileEntry(FileType.DEVICE, mode=0o660, group="disk", mtime=stage.now)
    )
    link = f"/dev/{group.name}/{volume}"
    if files.find(link, follow=False) is None:
        files = files.link(link, get_mapper_path(group.name, volume), now=stage.now)
    stage.machines[node] = replace(machine, files=files)


def _lock(stage: MutableWorld, node: str, group: VolumeGroup, volume: str, shared: bool) -> None:
    """Raise LvmError unless the machine gets the lock: exclusive ones are held by one machine only."""
    if not is_lock_started(stage, node, group):
        raise LvmError(f"Cannot access VG {group.name} due to failed lock.")
    lock = f"{group.name}/{volume}"
    held = {
        one for name, machine in stage.machines.items() if name != node and machine.on for one in get_locks(machine)
    }
    if f"{lock}=ex" in held or (not shared and f"{lock}=sh" in held):
        raise LvmError(f"LV locked by other host: {lock}")
    _set_locks(stage, node, get_locks(stage.machines[node]) | {f"{lock}={'sh' if shared else 'ex'}"})


def deactivate(stage: MutableWorld, node: str, group: VolumeGroup, volume: str) -> None:
    """Deactivate a logical volume. Raises LvmError if it is mounted."""
    if not is_active(stage.machines[node], group, volume):
        return
    if is_open(stage, node, group, volume):
        raise LvmError(f"Logical volume {group.name}/{volume} contains a filesystem in use.")
    remove_device(stage, node, group.name, volume)
    lock = f"{group.name}/{volume}"
    _set_locks(stage, node, get_locks(stage.machines[node]) - {f"{lock}=ex", f"{lock}=sh"})


def remove_device(stage: MutableWorld, node: str, group: str, volume: str) -> None:
    """Remove the device of a logical volume, and the directory of its group after the last one."""
    files = stage.machines[node].files
    for path in (f"/dev/{group}/{volume}", get_mapper_path(group, volume)):
        if files.find(path, follow=False) is not None:
            files = files.remove(path)
    if files.is_dir(f"/dev/{group}") and not files.listdir(f"/dev/{group}"):
        files = files.remove(f"/dev/{group}")
    stage.machines[node] = replace(stage.machines[node], files=files)


@on(MachineOff)
def _power_lost(stage: MutableWorld, event: ScheduledEvent[MachineOff]) -> None:
    """Deactivate the logical volumes on a machine that is off."""
    files = stage.machines[event.node].files
    if not files.is_dir(MAPPER.rstrip("/")):
        return
    for group in stage.storage.groups.values():
        for volume in group.volumes:
            if files.find(get_mapper_path(group.name, volume)) is not None:
                remove_device(stage, event.node, group.name, volume)


@on(MachineBooted)
def _booted(stage: MutableWorld, event: ScheduledEvent[MachineBooted]) -> None:
    """Activate all groups that may be activated at boot and belong to no other machine."""
    machine = stage.machines[event.node]
    wanted = read_setting(machine, "auto_activation_volume_list", "any")
    for group in list_reachable_groups(stage, event.node):
        listed = wanted == "any" or f'"{group.name}"' in wanted
        if listed and group.autoactivation and not group.lock_type and not is_foreign(machine, group):
            for volume in group.volumes:
                activate(stage, event.node, group, volume)
