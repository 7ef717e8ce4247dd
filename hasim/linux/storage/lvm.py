"""Volume groups as a machine sees and changes them: LVM's rules about system ids, locks and activation.

A logical volume is active where its device is in /dev/mapper; a boot activates those that may be activated. See
lvmsystemid(7), lvmlockd(8) and lvmautoactivation(7).
"""

from __future__ import annotations

import hashlib
import re
from typing import TYPE_CHECKING

from hasim.linux.fast_replace import replace
from hasim.linux.filesystem import File, Kind
from hasim.linux.mount_table import mounts
from hasim.linux.mutable_world import on
from hasim.linux.process import running
from hasim.linux.storage.device_paths import MAPPER, mapper_path, reached_groups, resolved
from hasim.linux.storage.disks import Group
from hasim.linux.storage.iscsi import exported

if TYPE_CHECKING:
    from hasim.linux.machine import Machine
    from hasim.linux.mutable_world import Stage
    from hasim.linux.world import Event

CONFIGURATION = "/etc/lvm/lvm.conf"
LOCKS = "/run/lvm/locks"
"""A file with what a machine's lvmlockd has: the names of groups (``vg``), and locks on volumes (``vg/lv=ex``)."""


class LvmError(Exception):
    """A failure; ``str()`` is what LVM prints, without the two spaces at the beginning of its lines."""

    def __init__(self, text: str, status: int = 5) -> None:
        super().__init__(text)
        self.status = status


def setting(machine: Machine, name: str, default: str = "") -> str:
    """A setting in lvm.conf, without quotes; the last one counts."""
    text = machine.files.read(CONFIGURATION) if machine.files.is_file(CONFIGURATION) else ""
    found = re.findall(rf"^[^#\n]*?\b{name}\s*=\s*(\[[^\]]*\]|\"[^\"]*\"|[^\s#}}]+)", text, re.MULTILINE)
    return found[-1].strip('"') if found else default


def system_id(machine: Machine) -> str:
    """The machine's system id by ``system_id_source``; "" if it has none."""
    source = setting(machine, "system_id_source", "none")
    return machine.name if source in ("uname", "machineid", "lvmlocal") else ""


def uuid_of(*seed: object) -> str:
    """A UUID as LVM writes it, the same for the same seed."""
    digits = hashlib.sha256("|".join(map(str, seed)).encode()).hexdigest()[:32]
    text = "".join(chr(ord("A") + int(digit, 16)) if index % 2 else digit for index, digit in enumerate(digits))
    return "-".join((text[:6], text[6:10], text[10:14], text[14:18], text[18:22], text[22:26], text[26:]))


# -- what a machine may use ------------------------------------------------------------------------------------------


def foreign(machine: Machine, group: Group) -> bool:
    """Whether the group belongs to another machine by its system id."""
    return bool(group.system_id) and group.system_id != system_id(machine)


def complaint(machine: Machine, group: Group) -> str:
    """What LVM says about a group of another machine."""
    own = system_id(machine)
    local = f"local system ID {own}" if own else "unknown local system ID"
    return f"Cannot access VG {group.name} with system ID {group.system_id} with {local}."


def group_of(stage: Stage, node: str, name: str, *, others: bool = False) -> Group:
    """The group of that name, if the machine reaches it and, unless ``others``, may use it. Raises LvmError."""
    group = next((one for one in reached_groups(stage, node) if one.name == name), None)
    if group is None:
        raise LvmError(f'Volume group "{name}" not found\n  Cannot process volume group {name}')
    if foreign(stage.machines[node], group) and not others:
        raise LvmError(complaint(stage.machines[node], group))
    return group


def is_active(machine: Machine, group: Group, volume: str) -> bool:
    """Whether a logical volume is active on the machine."""
    return machine.file(mapper_path(group.name, volume)) is not None


def is_open(stage: Stage, node: str, group: Group, volume: str) -> bool:
    """Whether a logical volume is mounted on the machine, or exported by iSCSI."""
    machine = stage.machines[node]
    used = {one.device for one in mounts(machine) if one.device.startswith("/dev/")} | exported(machine)
    return mapper_path(group.name, volume) in {resolved(machine, path) for path in used}


def locks(machine: Machine) -> frozenset[str]:
    """The shared groups whose locks were started on a machine, and the locks that it has on their volumes."""
    return frozenset(machine.files.read(LOCKS).split()) if machine.files.is_file(LOCKS) else frozenset()


def _set_locks(stage: Stage, node: str, wanted: frozenset[str]) -> None:
    machine = stage.machines[node]
    if locks(machine) != wanted:
        stage.machines[node] = machine.with_file(LOCKS, " ".join(sorted(wanted)) + "\n", now=stage.now)


def lock_started(stage: Stage, node: str, group: Group) -> bool:
    """Whether the machine can lock a shared group: lvmlockd runs there, and the group's locks were started."""
    return bool(running(stage, node, "lvmlockd")) and group.name in locks(stage.machines[node])


def start_locks(stage: Stage, node: str, group: Group, start: bool = True) -> None:
    """Start or stop the locks of a shared group on a machine."""
    own = locks(stage.machines[node])
    _set_locks(stage, node, own | {group.name} if start else own - {group.name})


# -- activation --------------------------------------------------------------------------------------------------------


def activate(stage: Stage, node: str, group: Group, volume: str, *, shared: bool = False) -> None:
    """Activate a logical volume. Raises LvmError if the group's locks do not allow it."""
    if is_active(stage.machines[node], group, volume):
        return
    if group.lock_type:
        _lock(stage, node, group, volume, shared)
    machine = stage.machines[node]
    files = machine.files.mkdir(MAPPER.rstrip("/"), parents=True).mkdir(f"/dev/{group.name}", parents=True)
    files = files.put(mapper_path(group.name, volume), File(Kind.DEVICE, mode=0o660, group="disk", mtime=stage.now))
    link = f"/dev/{group.name}/{volume}"
    if files.find(link, follow=False) is None:
        files = files.link(link, mapper_path(group.name, volume), now=stage.now)
    stage.machines[node] = replace(machine, files=files)


def _lock(stage: Stage, node: str, group: Group, volume: str, shared: bool) -> None:
    """Raise LvmError unless the machine gets the lock: exclusive ones are held by one machine only."""
    if not lock_started(stage, node, group):
        raise LvmError(f"Cannot access VG {group.name} due to failed lock.")
    lock = f"{group.name}/{volume}"
    held = {one for name, machine in stage.machines.items() if name != node and machine.on for one in locks(machine)}
    if f"{lock}=ex" in held or (not shared and f"{lock}=sh" in held):
        raise LvmError(f"LV locked by other host: {lock}")
    _set_locks(stage, node, locks(stage.machines[node]) | {f"{lock}={'sh' if shared else 'ex'}"})


def deactivate(stage: Stage, node: str, group: Group, volume: str) -> None:
    """Deactivate a logical volume. Raises LvmError if it is mounted."""
    if not is_active(stage.machines[node], group, volume):
        return
    if is_open(stage, node, group, volume):
        raise LvmError(f"Logical volume {group.name}/{volume} contains a filesystem in use.")
    remove_device(stage, node, group.name, volume)
    lock = f"{group.name}/{volume}"
    _set_locks(stage, node, locks(stage.machines[node]) - {f"{lock}=ex", f"{lock}=sh"})


def remove_device(stage: Stage, node: str, group: str, volume: str) -> None:
    """Remove the device of a logical volume, and the directory of its group after the last one."""
    files = stage.machines[node].files
    for path in (f"/dev/{group}/{volume}", mapper_path(group, volume)):
        if files.find(path, follow=False) is not None:
            files = files.remove(path)
    if files.is_dir(f"/dev/{group}") and not files.listdir(f"/dev/{group}"):
        files = files.remove(f"/dev/{group}")
    stage.machines[node] = replace(stage.machines[node], files=files)


@on("machine-off")
def _power_lost(stage: Stage, event: Event) -> None:
    """Deactivate the logical volumes on a machine that is off."""
    files = stage.machines[event.node].files
    if not files.is_dir(MAPPER.rstrip("/")):
        return
    for group in stage.storage.groups.values():
        for volume in group.volumes:
            if files.find(mapper_path(group.name, volume)) is not None:
                remove_device(stage, event.node, group.name, volume)


@on("machine-booted")
def _booted(stage: Stage, event: Event) -> None:
    """Activate all groups that may be activated at boot and belong to no other machine."""
    machine = stage.machines[event.node]
    wanted = setting(machine, "auto_activation_volume_list", "any")
    for group in reached_groups(stage, event.node):
        listed = wanted == "any" or f'"{group.name}"' in wanted
        if listed and group.autoactivation and not group.lock_type and not foreign(machine, group):
            for volume in group.volumes:
                activate(stage, event.node, group, volume)
