"""Resolution of device paths to volume keys.

A key is ``/dev/sdb1`` on a shared disk, ``node1:/dev/sdd`` on a local disk, ``lv:my_vg/my_lv`` for a logical
volume, or ``drbd:r0:3`` for the third data generation of a DRBD resource.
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
    """Return the device-mapper path of a logical volume."""
    return f"{MAPPER}{group.replace('-', '--')}-{volume.replace('-', '--')}"


def resolve_device(machine: Machine, path: str) -> str:
    """Resolve symbolic links in a device path."""
    try:
        return machine.files.resolve(normalize_path(path))
    except OSError:
        return normalize_path(path)


def list_reachable_groups(stage: MutableWorld, node: str) -> list[VolumeGroup]:
    """Return the volume groups whose disks a machine can reach, sorted by name."""
    groups = (group for group in stage.storage.groups.values() if group.host in ("", node))
    return sorted(
        (group for group in groups if all(can_reach(stage, node, key) for key in group.places)), key=_get_name
    )


def _get_name(group: VolumeGroup) -> str:
    return group.name


def can_reach(stage: MutableWorld, node: str, volume_key: str) -> bool:
    """Return whether a machine can access a volume."""
    if volume_key.startswith("lv:"):
        key = volume_key[3:].rpartition("/")[0]
        group = stage.storage.groups.get(key)
        return group is not None and all(can_reach(stage, node, member) for member in group.places)
    return (node, get_parent_disk(volume_key)) not in stage.storage.lost


def _iter_logical_volumes(stage: MutableWorld, node: str) -> Iterator[tuple[str, str]]:
    """Yield the device path and key of each logical volume that is visible to a machine."""
    for group in stage.storage.groups.values():
        if group.host in ("", node):
            for name in group.volumes:
                yield get_mapper_path(group.name, name), f"lv:{group.key}/{name}"


def get_volume_key(stage: MutableWorld, node: str, device: str) -> str:
    """Return the key for a device path, even if the device does not exist."""
    path = resolve_device(stage.machines[node], device)
    if path.startswith(MAPPER):
        return next(
            (key for mapper_path, key in _iter_logical_volumes(stage, node) if mapper_path == path), f"{node}:{path}"
        )
    if path.startswith("/dev/drbd") and (resource := drbd.find_resource(stage.machines[node], path)):
        return _get_newest_generation_key(stage, node, resource)
    return path if get_parent_disk(path) in SHARED else f"{node}:{path}"


def _get_newest_generation_key(stage: MutableWorld, node: str, resource: str) -> str:
    """Return the key of a machine's newest generation of a DRBD resource."""
    numbers = drbd.load(stage.machines[node], resource).generations
    return get_drbd_volume_key(resource, numbers[-1] if numbers else 0)


def get_drbd_volume_key(resource: str, generation: int) -> str:
    """Return the key of a DRBD data generation."""
    return f"drbd:{resource}:{generation}"


def read_volume(stage: MutableWorld, node: str, device: str) -> Volume:
    """Return the contents of a device; for DRBD, the newest generation that has data."""
    key = get_volume_key(stage, node, device)
    resource = drbd.find_resource(stage.machines[node], resolve_device(stage.machines[node], device))
    if resource and key.startswith("drbd:"):
        numbers = drbd.load(stage.machines[node], resource).generations
        keys = (get_drbd_volume_key(resource, number) for number in reversed(numbers))
        key = next((candidate for candidate in keys if candidate in stage.storage.volumes), key)
    return stage.storage.get_volume(key)


def is_system(path: str) -> bool:
    """Return whether a device is the boot disk or one of its partitions."""
    return get_parent_disk(path) == SYSTEM
