"""The disk layout of machines: device names, the system volume group, partition tables and sharing.

Tutorials use the same name, usually /dev/sdb, for a shared LUN and for a local disk below DRBD. A data disk
therefore starts out shared, and becomes a separate disk on each machine once its usage implies a local disk.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from typing import TYPE_CHECKING

from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.storage.device_paths import MAPPER, get_volume_key
from hasim.simulator.linux.storage.disks import (
    DISKS,
    INITIAL_TABLES,
    LVM_MEMBER,
    PARTITIONS,
    SHARED_DISKS,
    SYSTEM,
    SYSTEM_PARTITION,
    DiskStorage,
    PartitionTable,
    Volume,
    VolumeGroup,
    count_extents,
    get_parent_disk,
)
from hasim.simulator.linux.storage.iscsi import SESSIONS
from hasim.simulator.linux.storage.lvm import make_uuid, remove_device, with_volume_device
from hasim.simulator.linux.storage.mount_table import with_device

if TYPE_CHECKING:
    from hasim.simulator.linux.mutable_world import MutableWorld

BY_ID = "/dev/disk/by-id"
_SYSTEM_EXTENTS = {"root": 5120, "swap": 512}


def _list_stable_names(disk: str) -> list[str]:
    """Return the names that udev derives from a disk's serial number."""
    serial = f"6001405{int(disk[-1], 36):025x}"
    return [f"{BY_ID}/scsi-3{serial}", f"{BY_ID}/wwn-0x{serial}"]


def with_stable_names(machine: Machine, disks: Iterable[str], now: float) -> Machine:
    """Return a copy of a new machine with links to these disks in ``/dev/disk/by-id``."""
    files = machine.files.mkdir(BY_ID, now=now, parents=True)
    for disk in disks:
        for name in _list_stable_names(disk):
            files = files.link(name, disk.replace("/dev/", "../../"), now=now)
    return replace(machine, files=files)


def _list_aliases(path: str) -> list[str]:
    """Return the names that virtio, Xen, NVMe, udev and multipath give to a disk or partition."""
    disk = get_parent_disk(path)
    letter, number, index = disk[-1], path.removeprefix(disk), list(DISKS).index(disk)
    # Each name is paired with the separator that precedes a partition number.
    names = [(f"/dev/vd{letter}", ""), (f"/dev/xvd{letter}", "")]
    names += [(f"/dev/nvme{index}n1", "p"), (f"/dev/nvme0n{index + 1}", "p")]
    names += [(name, "-part") for name in _list_stable_names(disk)]
    if disk in SHARED_DISKS:
        names += [(f"{MAPPER}mpath{'ab'[SHARED_DISKS.index(disk)]}", separator) for separator in ("", "p", "-part")]
    return [f"{name}{separator}{number}" if number else name for name, separator in names]


def _with_aliases(machine: Machine, paths: Iterable[str], now: float) -> Machine:
    if not machine.os.name:
        return machine
    files = machine.files.mkdir(BY_ID, now=now, parents=True).mkdir(MAPPER, now=now, parents=True)
    for path in paths:
        for alias in _list_aliases(path):
            if files.find(alias, follow=False) is None:
                files = files.link(alias, path, now=now)
    return replace(machine, files=files)


def _get_group_name(machine: Machine, system_vg: str) -> str:
    return (system_vg or machine.os.system_vg).replace("{node}", machine.name.partition(".")[0])


def prepare_disks(machine: Machine, system_vg: str, now: float) -> Machine:
    """Return a copy of a new machine with its disk aliases and system volume group devices added."""
    if group := _get_group_name(machine, system_vg):
        for volume in _SYSTEM_EXTENTS:
            machine = with_volume_device(machine, group, volume, now)
    return _with_aliases(machine, (*DISKS, *PARTITIONS), now)


def create_storage(machines: Iterable[Machine], system_vg: str) -> DiskStorage:
    """Create the storage of new machines.

    Parameters
    ----------
    machines : iterable of Machine
        The machines.
    system_vg : str
        The name of the volume group on each system disk, in which ``{node}`` stands for the short host name.
        If it is empty, the name comes from the machine's OS profile, which may have none.
    """
    storage = DiskStorage()
    extents = count_extents(INITIAL_TABLES[SYSTEM].partitions[-1].size)
    for machine in machines:
        if name := _get_group_name(machine, system_vg):
            key = f"{machine.name}:{SYSTEM_PARTITION}"
            group = VolumeGroup(name, make_uuid(name, key), {key: extents}, machine.name, _SYSTEM_EXTENTS)
            storage = storage.with_volume(key, Volume(LVM_MEMBER, make_uuid(key))).with_group(group)
    return storage


def read_used_table(sim: MutableWorld, node: str, disk: str) -> PartitionTable:
    """Return a disk's partition table, omitting a data disk's default partition while that partition is blank."""
    storage = sim.storage
    is_written = storage.get_key(node, disk) in storage.tables or disk == SYSTEM
    is_used = any(storage.get_key(node, path) in storage.volumes for path in storage.list_partitions(node, disk))
    return storage.get_table(node, disk) if is_written or is_used else PartitionTable()


def write_table(sim: MutableWorld, node: str, disk: str, table: PartitionTable) -> None:
    """Write a partition table, erase the partitions that it drops, and update the devices of all attached machines."""
    storage = sim.storage
    old = storage.list_partitions(node, disk)
    starts = {(part.number, part.start) for part in table.partitions}
    dropped = [path for path, part in old.items() if (part.number, part.start) not in starts]
    storage = storage.without_volumes(*(storage.get_key(node, path) for path in dropped))
    sim.storage = replace(storage, tables={**storage.tables, storage.get_key(node, disk): table})
    attached_nodes = list(sim.machines) if storage.is_shared(disk) else [node]
    for name in attached_nodes:
        _update_devices(sim, name, disk, old)


def _update_devices(sim: MutableWorld, node: str, disk: str, old: Iterable[str]) -> None:
    machine, new = sim.machines[node], sim.storage.list_partitions(node, disk)
    for path in old:
        if path in new:
            continue
        for name in (*_list_aliases(path), path):
            machine = machine.without_file(name)
    for path in new:
        machine = with_device(machine, path)
    sim.machines[node] = _with_aliases(machine, new, sim.now)


def list_shared_disks(sim: MutableWorld, node: str, device: str) -> list[str]:
    """Return the shared disks that hold a disk, partition or logical volume."""
    key = get_volume_key(sim, node, device)
    keys = sim.storage.groups[key[3:].rpartition("/")[0]].places if key.startswith("lv:") else [key]
    return sorted({get_parent_disk(place) for place in keys if sim.storage.is_shared(place)})


def claim_disk(sim: MutableWorld, node: str, path: str) -> bool:
    """Record that a machine is initializing a disk or partition, and return whether the disk became local.

    With an OS profile, a disk becomes local when a second machine initializes it, unless it is evidently meant to be
    shared: the machine has an iSCSI session, or the disk has an SBD header or a cluster's volume group.
    """
    storage, machine, disk = sim.storage, sim.machines[node], get_parent_disk(path)
    if not machine.os.name or not storage.is_shared(disk):
        return False
    if disk not in storage.authors:
        sim.storage = replace(storage, authors={**storage.authors, disk: node})
        return False
    groups = (group for group in storage.groups.values() if disk in map(get_parent_disk, group.places))
    is_clustered = any(group.system_id or group.lock_type or group.clustered for group in groups)
    is_clustered |= any(map(sim.has_cluster_data, (disk, *storage.list_partitions(node, disk))))
    if storage.authors[disk] == node or is_clustered or machine.files.exists(SESSIONS):
        return False
    make_local(sim, node, disk, copy_table=path != disk)
    return True


def make_local(sim: MutableWorld, node: str, disk: str, *, copy_table: bool = True) -> None:
    """Give each machine its own disk in place of a shared one.

    The machine that initialized the disk, or else `node`, keeps the contents. The others get a blank disk, with the
    same partitions if `copy_table` is true.
    """
    storage = sim.storage
    owner, old = storage.authors.get(disk, node), storage.list_partitions(node, disk)
    moved = {group.key for group in storage.groups.values() if disk in map(get_parent_disk, group.places)}
    moved -= {group.key for group in storage.groups.values() if group.host}

    def rename(key: str) -> str:
        if key.startswith("lv:") and key[3:].rpartition("/")[0] in moved:
            return f"lv:{owner}:{key[3:]}"
        return f"{owner}:{key}" if get_parent_disk(key) == disk else key

    groups = [
        replace(
            group,
            host=owner if group.key in moved else group.host,
            places={rename(key): size for key, size in group.places.items()},
        )
        for group in storage.groups.values()
    ]
    tables = {rename(key): table for key, table in storage.tables.items()}
    if copy_table and disk in storage.tables:
        tables |= {f"{name}:{disk}": storage.tables[disk] for name in sim.machines}
    sim.storage = replace(
        storage,
        volumes={rename(key): volume for key, volume in storage.volumes.items()},
        groups={group.key: group for group in groups},
        attached={where: replace(mount, place=rename(mount.place)) for where, mount in storage.attached.items()},
        tables=tables,
        local=storage.local | {disk},
    )
    for name in sim.machines:
        _update_devices(sim, name, disk, old)
        if name == owner:
            continue
        for key in sorted(moved):
            for volume in storage.groups[key].volumes:
                remove_device(sim, name, key, volume)
