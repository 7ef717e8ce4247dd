"""Resolution of device paths to volume keys.

A key is ``/dev/sdb1`` on a shared disk, ``node1:/dev/sdd`` on a local disk, ``lv:my_vg/my_lv`` for a logical
volume, or ``drbd:r0:3`` for the third data generation of a DRBD resource (``drbd:r0/1:3`` for its
volume 1). A physical volume on a DRBD device is ``drbd-pv:/dev/drbd0``.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import TYPE_CHECKING

from hasim.i18n.notices import format_notice
from hasim.simulator.linux.filesystem import normalize_path
from hasim.simulator.linux.storage import drbd
from hasim.simulator.linux.storage.disks import (
    DEFAULT_SIZE_MIB,
    DISKS,
    DRBD_MEMBER,
    EXTENT_MIB,
    SHARED_DISKS,
    SYSTEM,
    SYSTEM_PARTITION,
    Volume,
    VolumeGroup,
    get_parent_disk,
)
from hasim.simulator.linux.storage.mount_table import list_mounts

if TYPE_CHECKING:
    from hasim.simulator.linux.machine import Machine
    from hasim.simulator.linux.mutable_world import MutableWorld

MAPPER = "/dev/mapper/"
_HARDWARE = re.compile(
    r"(?P<disk>/dev/(?:(?:[shv]|xv)d[a-z]|nvme\d+n\d+|mapper/(?:mpath[a-z]|3[0-9a-f]{16,})|disk/by-(?:id|path)/.+?))"
    r"(?:(?<=/dev/[shv]d[a-z])\d+|(?<=xvd[a-z])\d+|(?<=mpath[a-z])p?\d+|(?<=n\d)p\d+|-part\d+)?"
)
SYSTEM_VOLUMES = {"root": "/", "swap": "[SWAP]"}
"""The mount point of each logical volume in the system volume group."""


def get_mapper_path(group: str, volume: str) -> str:
    """Return the device-mapper path of a logical volume."""
    return f"{MAPPER}{group.replace('-', '--')}-{volume.replace('-', '--')}"


def resolve_device(machine: Machine, path: str) -> str:
    """Resolve symbolic links in a device path."""
    try:
        return machine.files.resolve(normalize_path(path))
    except OSError:
        return normalize_path(path)


def explain_missing_disk(machine: Machine, device: str) -> str:
    """Return a notice to append to a missing-device error if hasim does not simulate that hardware, otherwise "".

    A missing partition of an existing disk, logical volume or DRBD device would be an error on a real machine too.
    """
    match = _HARDWARE.fullmatch(device)
    if not machine.os.name or not match or machine.files.exists(disk := match["disk"]):
        return ""
    return "\n" + format_notice("no-disk", disk=disk, first=SHARED_DISKS[0], second=SHARED_DISKS[1])


def list_reachable_groups(sim: MutableWorld, node: str) -> list[VolumeGroup]:
    """Return the volume groups whose disks a machine can reach, sorted by name."""
    groups = (group for group in sim.storage.groups.values() if group.host in ("", node))
    return sorted((group for group in groups if all(can_reach(sim, node, key) for key in group.places)), key=_get_name)


def _get_name(group: VolumeGroup) -> str:
    return group.name


def can_reach(sim: MutableWorld, node: str, volume_key: str) -> bool:
    """Return whether a machine can access a volume."""
    if volume_key.startswith("lv:"):
        key = volume_key[3:].rpartition("/")[0]
        group = sim.storage.groups.get(key)
        return group is not None and all(can_reach(sim, node, member) for member in group.places)
    if volume_key.startswith(f"{DRBD_MEMBER}:"):
        return drbd.is_writable(sim.machines[node], volume_key.partition(":")[2])
    return (node, get_parent_disk(volume_key)) not in sim.storage.lost


def _iter_logical_volumes(sim: MutableWorld, node: str) -> Iterator[tuple[str, str]]:
    """Yield the device path and key of each logical volume that is visible to a machine."""
    for group in sim.storage.groups.values():
        if group.host in ("", node):
            for name in group.volumes:
                yield get_mapper_path(group.name, name), f"lv:{group.key}/{name}"


def get_volume_key(sim: MutableWorld, node: str, device: str) -> str:
    """Return the key for a device path, even if the device does not exist."""
    path = resolve_device(sim.machines[node], device)
    if path.startswith(MAPPER):
        return next(
            (key for mapper_path, key in _iter_logical_volumes(sim, node) if mapper_path == path), f"{node}:{path}"
        )
    if f"{DRBD_MEMBER}:{path}" in sim.storage.volumes:
        return f"{DRBD_MEMBER}:{path}"
    return next(iter(_list_generation_keys(sim.machines[node], path)), sim.storage.get_key(node, path))


def _list_generation_keys(machine: Machine, path: str) -> list[str]:
    """Return the keys of a DRBD device's data generations, newest first, or an empty list for other devices."""
    found = drbd.find_volume(machine, path)
    if found is None:
        return []
    resource, volume = found
    name = resource if volume.number == "0" else f"{resource}/{volume.number}"
    return [f"drbd:{name}:{number}" for number in reversed(drbd.load(machine, resource).generations)]


def read_volume(sim: MutableWorld, node: str, device: str) -> Volume:
    """Return the contents of a device. For DRBD, use the newest generation that has data."""
    machine = sim.machines[node]
    keys = get_volume_key(sim, node, device), *_list_generation_keys(machine, resolve_device(machine, device))
    return next((sim.storage.volumes[key] for key in keys if key in sim.storage.volumes), Volume())


def get_size(sim: MutableWorld, node: str, device: str) -> int:
    """Return the size of a device in MiB."""
    machine = sim.machines[node]
    path = resolve_device(machine, device)
    if found := drbd.find_volume(machine, path):
        path = resolve_device(machine, found[1].disk)
    key = get_volume_key(sim, node, path)
    if key.startswith("lv:"):
        group, _, name = key[3:].rpartition("/")
        return sim.storage.groups[group].volumes[name] * EXTENT_MIB
    partition = sim.storage.list_partitions(node, get_parent_disk(path)).get(path)
    return partition.size if partition else DISKS.get(path, DEFAULT_SIZE_MIB)


def is_system_group(group: VolumeGroup) -> bool:
    """Return whether a volume group holds the root file system."""
    return f"{group.host}:{SYSTEM_PARTITION}" in group.places


def get_system_mounts(sim: MutableWorld, node: str) -> dict[str, str]:
    """Return the devices that the operating system itself uses, with their mount points."""
    group = next((item for item in list_reachable_groups(sim, node) if is_system_group(item)), None)
    if group is None:
        return {SYSTEM_PARTITION: "/", f"{SYSTEM}1": "/boot"}
    return {get_mapper_path(group.name, name): use for name, use in SYSTEM_VOLUMES.items()} | {f"{SYSTEM}1": "/boot"}


def is_in_use(sim: MutableWorld, node: str, device: str) -> bool:
    """Return whether a device is mounted, backs a running DRBD resource, or holds an active logical volume."""
    machine = sim.machines[node]
    path = resolve_device(machine, device)
    used = [mount.device for mount in list_mounts(machine) if mount.device.startswith("/dev/")]
    for resource in drbd.list_resources(machine).values():
        if drbd.load(machine, resource.name).role != drbd.DOWN:
            used += [volume.disk for volume in resource.volumes]
    if path in get_system_mounts(sim, node) or any(resolve_device(machine, other) == path for other in used):
        return True
    key = get_volume_key(sim, node, path)
    groups = (group for group in sim.storage.groups.values() if key in group.places)
    return any(machine.files.exists(get_mapper_path(group.name, name)) for group in groups for name in group.volumes)


def is_drbd_in_use(sim: MutableWorld, node: str, resource: str) -> bool:
    """Return whether a device of a DRBD resource is held open."""
    return any(is_in_use(sim, node, device) for device in drbd.list_devices(sim.machines[node], resource))


def close_device(sim: MutableWorld, node: str, device: str) -> None:
    """Demote an automatically promoted DRBD resource once its last device is closed."""
    machine = sim.machines[node]
    found = drbd.find_volume(machine, resolve_device(machine, device))
    if found and drbd.load(machine, found[0]).automatic and not is_drbd_in_use(sim, node, found[0]):
        drbd.set_role(sim, node, found[0], drbd.SECONDARY)


def is_system(path: str) -> bool:
    """Return whether a device is the boot disk or one of its partitions."""
    return get_parent_disk(path) == SYSTEM
