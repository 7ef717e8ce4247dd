"""The immutable state of all disks, volume groups and mounts.

Each machine has a system disk and an empty local disk, and shares two more disks with all others. Volumes are
identified by the keys that :mod:`hasim.linux.storage.device_paths` defines.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from types import MappingProxyType

from hasim.linux.fast_replace import replace
from hasim.linux.filesystem import FileEntry, FileType

EXTENT = 4
"""The size of a physical extent in MiB, LVM's default; all sizes here are in MiB."""
DISKS: Mapping[str, int] = MappingProxyType(
    {"/dev/sda": 65536, "/dev/sdb": 10240, "/dev/sdc": 10240, "/dev/sdd": 10240}
)
PARTITIONS: Mapping[str, int] = MappingProxyType({"/dev/sda1": 1024, "/dev/sda2": 64511, "/dev/sdb1": 10239})
SHARED = ("/dev/sdb", "/dev/sdc")
"""The disks that are attached to all machines."""
SYSTEM = "/dev/sda"
USUAL_SIZE = 10240
"""The size of any other device."""
LVM_MEMBER = "LVM2_member"
EMPTY: Mapping[str, FileEntry] = MappingProxyType({"": FileEntry(FileType.DIRECTORY, mode=0o755)})
"""The contents of a new file system."""


def get_parent_disk(path: str) -> str:
    """Return the disk of a partition; any other path is returned unchanged."""
    return next((disk for disk in DISKS if path.startswith(disk) and path[len(disk) :].isdecimal()), path)


def list_partitions(disk: str) -> list[str]:
    """Return the partitions of a disk."""
    return [path for path in PARTITIONS if get_parent_disk(path) == disk]


def get_size(path: str) -> int:
    """Return the size of a disk or partition in MiB."""
    return PARTITIONS.get(path) or DISKS.get(path, USUAL_SIZE)


@dataclass(frozen=True, slots=True)
class Volume:
    """The contents of a block device.

    `fstype` is a file system type, ``LVM2_member``, or empty. `files` is keyed by the path below the root, which
    is "".
    `options` has the mkfs options that affect mounting, such as the number of GFS2 journals.
    """

    fstype: str = ""
    uuid: str = ""
    label: str = ""
    files: Mapping[str, FileEntry] = field(default_factory=lambda: EMPTY)
    options: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True, slots=True)
class VolumeGroup:
    """An LVM volume group: the keys of its physical volumes and the sizes of its logical volumes in extents.

    `host` is empty for a group on shared disks. `lock_type` is "dlm" for a group that lvmlockd manages.
    """

    name: str
    uuid: str
    places: tuple[str, ...]
    host: str = ""
    volumes: Mapping[str, int] = field(default_factory=dict)
    system_id: str = ""
    lock_type: str = ""
    autoactivation: bool = True
    tags: frozenset[str] = frozenset()

    @property
    def key(self) -> str:
        """The unique name of the group, qualified by its host if it is local."""
        return f"{self.host}:{self.name}" if self.host else self.name

    @property
    def extents(self) -> int:
        """The total number of extents, excluding LVM metadata."""
        return sum(count_extents(key) for key in self.places)

    @property
    def free(self) -> int:
        """The number of unallocated extents."""
        return self.extents - sum(self.volumes.values())


def count_extents(key: str) -> int:
    """Return the number of extents on a physical volume."""
    return (get_size(key.rpartition(":")[2]) - 1) // EXTENT


@dataclass(frozen=True, slots=True)
class MountedVolume:
    """A mounted volume. `covered` holds the files that the mount hides."""

    place: str
    fstype: str
    covered: Mapping[str, FileEntry]
    readonly: bool = False


@dataclass(frozen=True, slots=True)
class DiskStorage:
    """All volumes, volume groups and mounts.

    `lost` has the (machine, shared disk) pairs without a path. `attached` is keyed by (machine, directory).
    """

    volumes: Mapping[str, Volume] = field(default_factory=dict)
    groups: Mapping[str, VolumeGroup] = field(default_factory=dict)
    lost: frozenset[tuple[str, str]] = frozenset()
    attached: Mapping[tuple[str, str], MountedVolume] = field(default_factory=dict)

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
