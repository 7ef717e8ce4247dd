"""Which volume a device path means on a machine, and whether the machine reaches it.

A *place* is the name of a volume in :class:`hasim.linux.storage.disks.DiskStorage`: ``/dev/sdb1`` on a shared disk,
``node1:/dev/sdd`` on a machine's own, ``lv:my_vg/my_lv`` for a logical volume, ``drbd:r0:3`` for the third generation
of the data of a DRBD resource.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from hasim.linux import drbd
from hasim.linux.filesystem import normalize_path
from hasim.linux.storage.disks import SHARED, SYSTEM, Volume, VolumeGroup, get_parent_disk

if TYPE_CHECKING:
    from hasim.linux.machine import Machine
    from hasim.linux.mutable_world import MutableWorld

MAPPER = "/dev/mapper/"


def get_mapper_path(group: str, volume: str) -> str:
    """The device of an active logical volume: hyphens in names are doubled there."""
    return f"{MAPPER}{group.replace('-', '--')}-{volume.replace('-', '--')}"


def resolve_device(machine: Machine, path: str) -> str:
    """A device path without symbolic links, such as those of LVM below /dev/VG."""
    try:
        return machine.files.resolve(normalize_path(path))
    except OSError:
        return normalize_path(path)


def list_reachable_groups(stage: MutableWorld, node: str) -> list[VolumeGroup]:
    """The volume groups whose disks a machine reaches, by name."""
    groups = (one for one in stage.storage.groups.values() if one.host in ("", node))
    return sorted((one for one in groups if all(can_reach(stage, node, each) for each in one.places)), key=_name)


def _name(group: VolumeGroup) -> str:
    return group.name


def can_reach(stage: MutableWorld, node: str, place: str) -> bool:
    """Whether a machine can read and write a volume at the moment."""
    if place.startswith("lv:"):
        key = place[3:].rpartition("/")[0]
        group = stage.storage.groups.get(key)
        return group is not None and all(can_reach(stage, node, each) for each in group.places)
    return (node, get_parent_disk(place)) not in stage.storage.lost


def _volumes(stage: MutableWorld, node: str) -> Iterator[tuple[str, str]]:
    """The device and the place of each logical volume that a machine may have."""
    for group in stage.storage.groups.values():
        if group.host in ("", node):
            for name in group.volumes:
                yield get_mapper_path(group.name, name), f"lv:{group.key}/{name}"


def get_volume_key(stage: MutableWorld, node: str, device: str) -> str:
    """The place of a device of a machine, whether there is such a device or not."""
    path = resolve_device(stage.machines[node], device)
    if path.startswith(MAPPER):
        return next((place for own, place in _volumes(stage, node) if own == path), f"{node}:{path}")
    if path.startswith("/dev/drbd") and (resource := drbd.find_resource(stage.machines[node], path)):
        return _generation(stage, node, resource)
    return path if get_parent_disk(path) in SHARED else f"{node}:{path}"


def _generation(stage: MutableWorld, node: str, resource: str) -> str:
    """The place of the newest data that a machine has of a DRBD resource."""
    numbers = drbd.load(stage.machines[node], resource).generations
    return get_drbd_volume_key(resource, numbers[-1] if numbers else 0)


def get_drbd_volume_key(resource: str, generation: int) -> str:
    """The place of one generation of a DRBD resource's data."""
    return f"drbd:{resource}:{generation}"


def read_volume(stage: MutableWorld, node: str, device: str) -> Volume:
    """What is on a device: for a DRBD device, the newest generation of its data in which something was written."""
    place = get_volume_key(stage, node, device)
    resource = drbd.find_resource(stage.machines[node], resolve_device(stage.machines[node], device))
    if resource and place.startswith("drbd:"):
        numbers = drbd.load(stage.machines[node], resource).generations
        places = (get_drbd_volume_key(resource, number) for number in reversed(numbers))
        place = next((one for one in places if one in stage.storage.volumes), place)
    return stage.storage.get_volume(place)


def is_system(path: str) -> bool:
    """Whether a device is the disk that the machine boots from, or a part of it."""
    return get_parent_disk(path) == SYSTEM
