"""The disks of all machines as one frozen value: what each volume holds, where it is mounted, and who reaches it.

Every machine has a system disk and an empty disk of its own; two more disks are shared by all machines. A
volume is named by its *place*: the device path for a shared disk, ``node:path`` for a machine's own, and names of their
own for logical volumes and DRBD devices (:mod:`hasim.linux.storage.device_paths`).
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
"""The disks that all machines reach."""
SYSTEM = "/dev/sda"
USUAL_SIZE = 10240
"""The size of a device that is not in the tables."""
LVM_MEMBER = "LVM2_member"
EMPTY: Mapping[str, FileEntry] = MappingProxyType({"": FileEntry(FileType.DIRECTORY, mode=0o755)})
"""The files of a new file system: its root directory."""


def get_parent_disk(path: str) -> str:
    """The disk that a partition is on; the path itself for a disk or any other device."""
    return next((disk for disk in DISKS if path.startswith(disk) and path[len(disk) :].isdecimal()), path)


def list_partitions(disk: str) -> list[str]:
    """The partitions of a disk."""
    return [path for path in PARTITIONS if get_parent_disk(path) == disk]


def get_size(path: str) -> int:
    """The size of a disk or a partition in MiB."""
    return PARTITIONS.get(path) or DISKS.get(path, USUAL_SIZE)


@dataclass(frozen=True, slots=True)
class Volume:
    """What a block device holds.

    ``fstype`` is that of its file system, ``LVM2_member`` for a physical volume, "" for nothing that is known.
    ``files`` are those of the file system by their paths below its root, which is "". ``options`` has what was given to
    mkfs and matters when the volume is mounted: the lock table and the journals of GFS2.
    """

    fstype: str = ""
    uuid: str = ""
    label: str = ""
    files: Mapping[str, FileEntry] = field(default_factory=lambda: EMPTY)
    options: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True, slots=True)
class VolumeGroup:
    """A volume group: its physical volumes by place, and the sizes of its logical volumes in extents.

    ``host`` is the machine on whose own disks it is, "" for a group on shared disks. ``system_id`` names the machine
    that may use the group, ``lock_type`` is "dlm" for a shared group; ``autoactivation`` says whether a boot activates
    it.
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
        """The name by which :class:`DiskStorage` knows it: two machines may have own groups of the same name."""
        return f"{self.host}:{self.name}" if self.host else self.name

    @property
    def extents(self) -> int:
        """All its extents; each physical volume uses a little of its space for LVM's own data."""
        return sum(count_extents(place) for place in self.places)

    @property
    def free(self) -> int:
        """The extents that no logical volume has."""
        return self.extents - sum(self.volumes.values())


def count_extents(place: str) -> int:
    """The extents of a physical volume."""
    return (get_size(place.rpartition(":")[2]) - 1) // EXTENT


@dataclass(frozen=True, slots=True)
class MountedVolume:
    """A mounted volume whose files a machine sees in a directory; ``covered`` are the files that it hides there."""

    place: str
    fstype: str
    covered: Mapping[str, FileEntry]
    readonly: bool = False


@dataclass(frozen=True, slots=True)
class DiskStorage:
    """The contents of all disks, the volume groups, and what is mounted where.

    ``lost`` are pairs of a machine and a shared disk that it does not reach; ``attached`` has the mounted volumes by
    machine and directory.
    """

    volumes: Mapping[str, Volume] = field(default_factory=dict)
    groups: Mapping[str, VolumeGroup] = field(default_factory=dict)
    lost: frozenset[tuple[str, str]] = frozenset()
    attached: Mapping[tuple[str, str], MountedVolume] = field(default_factory=dict)

    def get_volume(self, place: str) -> Volume:
        """What is on a volume; an empty one if nothing was ever written there."""
        return self.volumes.get(place, Volume())

    def with_volume(self, place: str, volume: Volume) -> DiskStorage:
        """A copy with the contents of a volume replaced."""
        return replace(self, volumes={**self.volumes, place: volume})

    def without_volumes(self, *places: str) -> DiskStorage:
        """A copy in which these volumes are empty."""
        return replace(self, volumes={place: one for place, one in self.volumes.items() if place not in places})

    def with_group(self, group: VolumeGroup) -> DiskStorage:
        """A copy with a volume group added or replaced."""
        return replace(self, groups={**self.groups, group.key: group})

    def without_group(self, group: VolumeGroup) -> DiskStorage:
        """A copy without a volume group."""
        return replace(self, groups={key: one for key, one in self.groups.items() if key != group.key})

    def disconnect_disk(self, machine: str, disk: str) -> DiskStorage:
        """Take away a machine's path to a shared disk."""
        return replace(self, lost=self.lost | {(machine, disk)})

    def reconnect_disk(self, machine: str, disk: str) -> DiskStorage:
        """Give a machine its path to a shared disk back."""
        return replace(self, lost=self.lost - {(machine, disk)})
