"""The immutable state of all disks, volume groups and mounts.

Each machine has a system disk and an empty local disk. Two more disks are shared by all machines until they are made
local (see :mod:`hasim.simulator.linux.storage.layout`). Volumes are identified by the keys that
:mod:`hasim.simulator.linux.storage.device_paths` defines.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from types import MappingProxyType

from hasim.simulator.linux.filesystem import FileEntry, FileType

EXTENT_MIB = 4
"""The size of a physical extent in MiB, LVM's default; all sizes here are in MiB."""
DISKS: Mapping[str, int] = MappingProxyType(
    {"/dev/sda": 65536, "/dev/sdb": 10240, "/dev/sdc": 10240, "/dev/sdd": 10240}
)
SHARED_DISKS = ("/dev/sdb", "/dev/sdc")
"""The disks that are attached to all machines."""
SYSTEM = "/dev/sda"
DEFAULT_SIZE_MIB = 10240
"""The default size of a device."""
SYSTEM_PARTITION = "/dev/sda2"
"""The partition with the root file system or the system volume group."""
DRBD_MEMBER = "drbd-pv"
"""The key prefix for physical volumes on DRBD devices."""
LVM_MEMBER = "LVM2_member"
EMPTY_FILE_SYSTEM: Mapping[str, FileEntry] = MappingProxyType({"": FileEntry(FileType.DIRECTORY, mode=0o755)})
"""The contents of a new file system."""


def get_parent_disk(path: str) -> str:
    """Return the disk of a partition; any other path is returned unchanged."""
    return next((disk for disk in DISKS if path.startswith(disk) and path[len(disk) :].isdecimal()), path)


@dataclass(frozen=True, slots=True)
class Partition:
    """A partition, with its offset and size in MiB."""

    number: int
    start: int
    size: int
    lvm: bool = False


@dataclass(frozen=True, slots=True)
class PartitionTable:
    """A partition table: the label type ("msdos", "gpt" or "" for none) and the partitions."""

    label: str = ""
    partitions: tuple[Partition, ...] = ()


INITIAL_TABLES: Mapping[str, PartitionTable] = MappingProxyType(
    {
        SYSTEM: PartitionTable("msdos", (Partition(1, 1, 1024), Partition(2, 1025, 64511))),
        "/dev/sdb": PartitionTable("msdos", (Partition(1, 1, 10239),)),
    }
)
PARTITIONS = tuple(f"{disk}{part.number}" for disk, table in INITIAL_TABLES.items() for part in table.partitions)
"""The partitions of a new machine."""


@dataclass(frozen=True, slots=True)
class Volume:
    """The contents of a block device.

    `fstype` is a file system type, ``LVM2_member``, or empty. `files` is keyed by relative path, with "" for the root.
    `options` holds the mkfs options that affect mounting, such as the number of GFS2 journals.
    """

    fstype: str = ""
    uuid: str = ""
    label: str = ""
    files: Mapping[str, FileEntry] = field(default_factory=lambda: EMPTY_FILE_SYSTEM)
    options: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True, slots=True)
class VolumeGroup:
    """An LVM volume group.

    Physical volumes are stored by key and logical volumes by name, each with its size in extents. `host` is empty for a
    group on shared disks. `lock_type` is "dlm" if lvmlockd manages the group, and `clustered` is True if clvmd does.
    """

    name: str
    uuid: str
    places: Mapping[str, int]
    host: str = ""
    volumes: Mapping[str, int] = field(default_factory=dict)
    system_id: str = ""
    lock_type: str = ""
    autoactivation: bool = True
    tags: frozenset[str] = frozenset()
    clustered: bool = False

    @property
    def key(self) -> str:
        """The unique name of the group, qualified by its host if it is local."""
        return f"{self.host}:{self.name}" if self.host else self.name

    @property
    def extents(self) -> int:
        """The total number of extents, excluding LVM metadata."""
        return sum(self.places.values())

    @property
    def free(self) -> int:
        """The number of unallocated extents."""
        return self.extents - sum(self.volumes.values())


def count_extents(size: int) -> int:
    """Return the number of extents on a physical volume of `size` MiB."""
    return (size - 1) // EXTENT_MIB


@dataclass(frozen=True, slots=True)
class MountedVolume:
    """A mounted volume. `covered` holds the files that the mount hides."""

    place: str
    fstype: str
    covered: Mapping[str, FileEntry]
    readonly: bool = False


@dataclass(frozen=True, slots=True)
class DiskStorage:
    """The state of all volumes, volume groups and mounts.

    `lost` holds the (machine, shared disk) pairs that have lost their path. `attached` holds the mounts by (machine,
    directory). `tables` holds the written partition tables by disk key. `authors` maps a shared disk to the first
    machine that initialized it. `local` holds the disks that are no longer shared.
    """

    volumes: Mapping[str, Volume] = field(default_factory=dict)
    groups: Mapping[str, VolumeGroup] = field(default_factory=dict)
    lost: frozenset[tuple[str, str]] = frozenset()
    attached: Mapping[tuple[str, str], MountedVolume] = field(default_factory=dict)
    tables: Mapping[str, PartitionTable] = field(default_factory=dict)
    authors: Mapping[str, str] = field(default_factory=dict)
    local: frozenset[str] = frozenset()

    def is_shared(self, path: str) -> bool:
        """Return whether a disk or partition is attached to all machines."""
        disk = get_parent_disk(path)
        return disk in SHARED_DISKS and disk not in self.local

    def get_key(self, machine: str, path: str) -> str:
        """Return the key of a machine's disk or partition."""
        return path if self.is_shared(path) else f"{machine}:{path}"

    def get_table(self, machine: str, disk: str) -> PartitionTable:
        """Return the partition table of a machine's disk."""
        return self.tables.get(self.get_key(machine, disk), INITIAL_TABLES.get(disk, PartitionTable()))

    def list_partitions(self, machine: str, disk: str) -> dict[str, Partition]:
        """Return the partitions of a machine's disk by device path."""
        return {f"{disk}{part.number}": part for part in self.get_table(machine, disk).partitions}

    def get_volume(self, key: str) -> Volume:
        """Return the contents of a volume, which are empty until it is written."""
        return self.volumes.get(key, Volume())

    def with_volume(self, key: str, volume: Volume) -> DiskStorage:
        """Return a copy with the contents of a volume replaced."""
        return replace(self, volumes={**self.volumes, key: volume})

    def without_volumes(self, *keys: str) -> DiskStorage:
        """Return a copy with these volumes erased."""
        return replace(self, volumes={key: volume for key, volume in self.volumes.items() if key not in keys})

    def with_group(self, group: VolumeGroup) -> DiskStorage:
        """Return a copy with a volume group added or replaced."""
        return replace(self, groups={**self.groups, group.key: group})

    def without_group(self, group: VolumeGroup) -> DiskStorage:
        """Return a copy without a volume group."""
        return replace(self, groups={key: other for key, other in self.groups.items() if key != group.key})

    def disconnect_disk(self, machine: str, disk: str) -> DiskStorage:
        """Return a copy in which a machine has no path to a shared disk."""
        return replace(self, lost=self.lost | {(machine, disk)})

    def reconnect_disk(self, machine: str, disk: str) -> DiskStorage:
        """Return a copy in which a machine's path to a shared disk is restored."""
        return replace(self, lost=self.lost - {(machine, disk)})
