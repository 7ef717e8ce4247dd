"""A machine's mount table and block devices. The table is stored in /run, so a reboot clears it."""

from dataclasses import dataclass, replace

from hasim.simulator.linux.filesystem import FileEntry, FileType
from hasim.simulator.linux.machine import Machine

TABLE = "/run/mount/utab"
WITHOUT_DEVICE = frozenset({"tmpfs", "nfs", "nfs4", "cifs", "smbfs", "none", "glusterfs", "ceph", "efs"})
"""File system types whose source is not a block device of the machine."""


@dataclass(frozen=True, slots=True)
class MountEntry:
    """A mounted file system."""

    device: str
    directory: str
    fstype: str
    options: str = "rw"

    @property
    def line(self) -> str:
        """The mount as a line of the table."""
        return f"{self.device} {self.directory} {self.fstype} {self.options}"


def list_mounts(machine: Machine) -> list[MountEntry]:
    """Return the mounts of a machine, oldest first."""
    if not machine.files.is_file(TABLE):
        return []
    rows = (line.split() for line in machine.files.read(TABLE).splitlines())
    return [MountEntry(*row) for row in rows if len(row) == 4]


def find_mount(machine: Machine, directory: str) -> MountEntry | None:
    """Return the newest mount on a directory, or None if nothing is mounted there."""
    wanted = directory.rstrip("/") or "/"
    return next((mount for mount in reversed(list_mounts(machine)) if mount.directory == wanted), None)


def add_mount(machine: Machine, mount: MountEntry, now: float = 0.0) -> Machine:
    """Return a copy with a mount added."""
    return _with_mounts(machine, [*list_mounts(machine), mount], now)


def list_submounts(machine: Machine, directory: str) -> list[MountEntry]:
    """Return the mounts below a directory."""
    return [mount for mount in list_mounts(machine) if mount.directory.startswith(directory.rstrip("/") + "/")]


def remove_mount(machine: Machine, mount: MountEntry, now: float = 0.0) -> Machine:
    """Return a copy without a mount. Among duplicates, the newest is removed."""
    table = list_mounts(machine)[::-1]
    table.remove(mount)
    return _with_mounts(machine, table[::-1], now)


def _with_mounts(machine: Machine, table: list[MountEntry], now: float) -> Machine:
    return machine.with_file(TABLE, "".join(mount.line + "\n" for mount in table), now=now)


def is_block_device(machine: Machine, path: str) -> bool:
    """Return whether the path is a block device, that is, a device of the group "disk"."""
    entry = machine.find_file(path)
    return entry is not None and entry.kind is FileType.DEVICE and entry.group == "disk"


def is_local(device: str, fstype: str) -> bool:
    """Return whether a mount source is a device path rather than a share, label, UUID or memory."""
    return fstype not in WITHOUT_DEVICE and ":" not in device and not device.startswith(("-U", "-L", "UUID=", "LABEL="))


def with_device(machine: Machine, path: str) -> Machine:
    """Return a copy with a block device at a path, such as a disk that several servers share."""
    folder = path.rpartition("/")[0] or "/"
    files = machine.files if machine.files.is_dir(folder) else machine.files.mkdir(folder, parents=True)
    return replace(machine, files=files.put(path, FileEntry(FileType.DEVICE, mode=0o660, group="disk")))
