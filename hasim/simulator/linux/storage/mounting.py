"""Mounting and unmounting of volumes.

While a volume is mounted, its files live in the machine's file system. They are written back on unmount or power
loss, so the last writer wins if two machines mount it. Cluster file systems propagate every change immediately
instead, and so do NFS mounts that were made with :func:`mount_nfs`.
"""

from __future__ import annotations

import errno
import re
from collections.abc import Mapping
from dataclasses import replace
from typing import TYPE_CHECKING

from hasim.core.cib import Unsupported
from hasim.core.cib.value_parsing import parse_integer
from hasim.simulator.engine import on
from hasim.simulator.linux.events import DrbdGenerationChanged, MachineOff
from hasim.simulator.linux.filesystem import FileEntry, FileSystem, FileType, make_file_error
from hasim.simulator.linux.log import syslog
from hasim.simulator.linux.process import find_pids
from hasim.simulator.linux.storage import mount_table
from hasim.simulator.linux.storage.device_paths import (
    can_reach,
    close_device,
    explain_missing_disk,
    get_volume_key,
    read_volume,
    resolve_device,
)
from hasim.simulator.linux.storage.disks import EMPTY_FILE_SYSTEM, LVM_MEMBER, MountedVolume, Volume
from hasim.simulator.linux.storage.drbd import open_device
from hasim.simulator.linux.storage.nfs import find_export, find_server, is_serving, list_exports

if TYPE_CHECKING:
    from hasim.simulator.engine import ScheduledEvent
    from hasim.simulator.linux.machine import Machine
    from hasim.simulator.linux.mutable_world import MutableWorld

CLUSTER_TYPES = frozenset({"gfs2", "ocfs2"})
"""File systems that several machines may mount at the same time."""
NFS_TYPES = ("nfs", "nfs4")
_NEWER_DRIVER = {"ext2": "ext4", "ext3": "ext4"}


class MountError(Exception):
    """A failed mount. The message is the part of mount(8)'s output after the directory."""


def mount(sim: MutableWorld, node: str, entry: mount_table.MountEntry) -> None:
    """Mount a device or a virtual file system. Raises MountError."""
    machine = sim.machines[node]
    if not machine.files.is_dir(entry.directory):
        raise MountError("mount point does not exist.")
    entry = replace(entry, device=find_tagged_device(sim, node, entry.device) or entry.device)
    if not mount_table.is_local(entry.device, entry.fstype):
        sim.machines[node] = mount_table.add_mount(machine, entry, sim.now)
        return
    if not mount_table.is_block_device(machine, entry.device):
        raise MountError(f"special device {entry.device} does not exist.{explain_missing_disk(machine, entry.device)}")
    if not open_device(sim, node, resolve_device(machine, entry.device)):
        raise MountError(f"mount({entry.device}) failed: Wrong medium type")
    key = get_volume_key(sim, node, entry.device)
    try:
        volume = _check_mountable(sim, node, entry, key)
    except MountError:
        close_device(sim, node, entry.device)
        raise
    if key not in sim.storage.volumes:  # a new DRBD generation
        sim.storage = sim.storage.with_volume(key, volume)
    resolved = replace(entry, fstype=volume.fstype or entry.fstype)
    sim.machines[node] = mount_table.add_mount(sim.machines[node], resolved, sim.now)
    _attach(sim, node, resolved, key, volume)


def mount_nfs(sim: MutableWorld, node: str, entry: mount_table.MountEntry) -> None:
    """Mount a directory that another simulated machine exports. Raises MountError."""
    if not sim.machines[node].files.is_dir(entry.directory):
        raise MountError("mount point does not exist.")
    if not find_server(sim, node, entry.device.partition(":")[0]):
        raise MountError("Connection refused")
    found = find_export(sim, node, entry.device)
    if found is None:
        raise MountError(f"access denied by server while mounting {entry.device}")
    files = _read_tree(sim.machines[found[0]].files, found[1])
    sim.machines[node] = mount_table.add_mount(sim.machines[node], entry, sim.now)
    _attach(sim, node, entry, entry.device, Volume(entry.fstype, files=files))


def find_tagged_device(sim: MutableWorld, node: str, source: str) -> str:
    """Return the device that ``UUID=...``, ``LABEL=...``, ``-U ...`` or ``-L ...`` names, or "" if there is none."""
    match = re.fullmatch(r'(?:(UUID|LABEL)=|-([UL]) *)"?([^"]+)"?', source)
    if match is None:
        return ""
    machine = sim.machines[node]
    for path in machine.files.list_tree("/dev"):
        if mount_table.is_block_device(machine, path) and resolve_device(machine, path) == path:
            volume = read_volume(sim, node, path)
            if match[3] == (volume.uuid if (match[1] or match[2]).startswith("U") else volume.label):
                return path
    return ""


def read_fstab(machine: Machine, *, automatic: bool) -> list[mount_table.MountEntry]:
    """Read the entries of /etc/fstab. With `automatic`, skip entries that have the ``noauto`` option."""
    text = machine.files.read("/etc/fstab") if machine.files.is_file("/etc/fstab") else ""
    rows = (line.partition("#")[0].split()[:4] for line in text.splitlines())
    entries = [mount_table.MountEntry(*row) for row in rows if len(row) > 2 and row[1].startswith("/")]
    return [entry for entry in entries if not automatic or "noauto" not in entry.options.split(",")]


def is_mountable_as(actual: str, requested: str) -> bool:
    """Return whether the driver of the requested type accepts a file system of the actual type."""
    return requested in ("auto", "", actual, _NEWER_DRIVER.get(actual))


def _check_mountable(sim: MutableWorld, node: str, entry: mount_table.MountEntry, key: str) -> Volume:
    """Return the volume to mount. Raises MountError if it cannot be mounted."""
    if not can_reach(sim, node, key):
        raise MountError(f"can't read superblock on {entry.device}.")
    volume = read_volume(sim, node, entry.device)
    if volume.fstype == LVM_MEMBER:
        raise MountError(f"unknown filesystem type '{LVM_MEMBER}'.")
    if not volume.fstype or not is_mountable_as(volume.fstype, entry.fstype):
        text = f"wrong fs type, bad option, bad superblock on {entry.device}, missing codepage or helper program"
        raise MountError(f"{text}, or other error.")
    if volume.fstype == "gfs2" and volume.options.get("protocol") == "lock_dlm":
        _check_locking(sim, node, volume, key)
    return volume


def _check_locking(sim: MutableWorld, node: str, volume: Volume, key: str) -> None:
    """Raise MountError unless the DLM is running for the cluster in the lock table and a GFS2 journal is free."""
    pids = find_pids(sim, node, "dlm_controld")
    if not pids:
        raise MountError("mount(2) system call failed: Transport endpoint is not connected.")
    wanted = volume.options.get("table", "").partition(":")[0]
    actual = sim.machines[node].processes.by_pid[pids[0]].data.get("cluster", wanted)
    if wanted != actual:
        text = f"dlm: dlm cluster name '{actual}' does not match the application cluster name '{wanted}'"
        syslog(sim, node, "kernel", text)
        raise MountError("mount(2) system call failed: Invalid request descriptor.")
    users = {name for (name, _), mounted in sim.storage.attached.items() if mounted.place == key}
    if len(users - {node}) >= (parse_integer(volume.options.get("journals")) or 1):
        raise MountError("mount(2) system call failed: Too many users.")


def find_holders(machine: Machine, directory: str) -> list[int]:
    """Return the PIDs of the processes that keep a mount busy. An NFS export or bind mount is listed as PID 0."""
    start = directory.rstrip("/") + "/"

    def is_inside(path: str) -> bool:
        return path == directory or path.startswith(start)

    exported = is_serving(machine) and any(is_inside(entry.directory) for entry in list_exports(machine))
    bound = any(entry.fstype == "none" and is_inside(entry.device) for entry in mount_table.list_mounts(machine))
    pids = [
        process.pid
        for process in machine.processes.by_pid.values()
        if any(map(is_inside, (*process.command.split(), process.data.get("directory", ""))))
    ]
    return [0, *pids] if exported or bound else pids


def unmount(sim: MutableWorld, node: str, entry: mount_table.MountEntry) -> None:
    """Unmount a file system and write its files back to the volume."""
    is_last = [
        other for other in mount_table.list_mounts(sim.machines[node]) if other.directory == entry.directory
    ] == [entry]
    sim.machines[node] = mount_table.remove_mount(sim.machines[node], entry, sim.now)
    if is_last:
        _detach(sim, node, entry.directory)
    close_device(sim, node, entry.device)


def unmount_all(sim: MutableWorld, node: str, directory: str) -> None:
    """Unmount everything at or below a directory, innermost first."""
    for entry in reversed(mount_table.list_submounts(sim.machines[node], directory)):
        unmount(sim, node, entry)
    while (last := mount_table.find_mount(sim.machines[node], directory)) is not None:
        unmount(sim, node, last)


# -- volume contents --


def _attach(sim: MutableWorld, node: str, entry: mount_table.MountEntry, key: str, volume: Volume) -> None:
    """Replace the contents of the mount point with the volume's files."""
    if (node, entry.directory) in sim.storage.attached:
        return
    machine = sim.machines[node]
    top = machine.files.resolve(entry.directory)
    covered = _read_tree(machine.files, top)
    readonly = "ro" in entry.options.split(",")
    attachment = MountedVolume(key, volume.fstype, covered, readonly)
    sim.storage = replace(sim.storage, attached={**sim.storage.attached, (node, entry.directory): attachment})
    files = volume.files if volume.fstype not in CLUSTER_TYPES else _find_live_files(sim, node, key) or volume.files
    sim.machines[node] = replace(machine, files=_replace_tree(machine.files, top, files))


def _find_live_files(sim: MutableWorld, node: str, key: str) -> Mapping[str, FileEntry] | None:
    """Return the files of a volume as mounted on another machine, if any."""
    for (name, directory), mounted in sim.storage.attached.items():
        if name != node and mounted.place == key:
            return _read_tree(sim.machines[name].files, sim.machines[name].files.resolve(directory))
    return None


def _detach(sim: MutableWorld, node: str, directory: str) -> None:
    """Write a mount back to its volume and restore the files that it covered."""
    attached = sim.storage.attached.get((node, directory))
    if attached is None:
        return
    save(sim, node, directory)
    machine = sim.machines[node]
    rest = {key: mounted for key, mounted in sim.storage.attached.items() if key != (node, directory)}
    sim.storage = replace(sim.storage, attached=rest)
    files = _replace_tree(machine.files, machine.files.resolve(directory), attached.covered)
    sim.machines[node] = replace(machine, files=files)


def save(sim: MutableWorld, node: str, directory: str) -> None:
    """Write a mount back to its volume, if it is writable and reachable."""
    attached = sim.storage.attached[node, directory]
    machine = sim.machines[node]
    if attached.readonly or attached.fstype in NFS_TYPES or not can_reach(sim, node, attached.place):
        return
    volume = sim.storage.volumes.get(attached.place) or Volume(attached.fstype)
    tree = _read_tree(machine.files, machine.files.resolve(directory))
    if tree != volume.files or attached.place not in sim.storage.volumes:
        sim.storage = sim.storage.with_volume(attached.place, replace(volume, files=tree))


def _read_tree(files: FileSystem, top: str) -> dict[str, FileEntry]:
    """Return a directory tree, keyed by relative path."""
    start = top.rstrip("/") + "/"
    length = len(top.rstrip("/"))
    tree = {path[length:]: entry for path, entry in files.entries.items() if path.startswith(start)}
    return {"": files.entries.get(top) or FileEntry(FileType.DIRECTORY, mode=0o755), **tree}


def _replace_tree(files: FileSystem, top: str, tree: Mapping[str, FileEntry]) -> FileSystem:
    """Return the file system with a directory tree replaced."""
    start = top.rstrip("/") + "/"
    kept = files.entries.without([path for path in files.entries if path == top or path.startswith(start)])
    added = {top.rstrip("/") + path: entry for path, entry in (tree or EMPTY_FILE_SYSTEM).items()}
    return FileSystem(kept.with_items(added))


def propagate_changes(sim: MutableWorld, node: str, before: FileSystem) -> None:
    """Copy changes on cluster file systems and NFS exports to the other machines that mount them."""
    _propagate_nfs(sim, node, before)
    for (name, directory), local in sim.storage.attached.items():
        if name != node or local.fstype not in CLUSTER_TYPES:
            continue
        top = before.resolve(directory)
        new = _read_tree(sim.machines[node].files, top)
        if new == _read_tree(before, top):
            continue
        for (other, mount_point), remote in sim.storage.attached.items():
            if other != node and remote.place == local.place:
                machine = sim.machines[other]
                files = _replace_tree(machine.files, machine.files.resolve(mount_point), new)
                sim.machines[other] = replace(machine, files=files)


def _propagate_nfs(sim: MutableWorld, node: str, before: FileSystem) -> None:
    """Send a client's changes to its server, then refresh all clients. A change that cannot be sent is undone."""
    clients = [(*where, mounted) for where, mounted in sim.storage.attached.items() if mounted.fstype in NFS_TYPES]

    def set_tree(name: str, top: str, tree: Mapping[str, FileEntry]) -> None:
        machine = sim.machines[name]
        if _read_tree(machine.files, top) != tree:
            sim.machines[name] = replace(machine, files=_replace_tree(machine.files, top, tree))

    for name, directory, mounted in clients:
        top = before.resolve(directory)
        if name != node or (tree := _read_tree(sim.machines[node].files, top)) == _read_tree(before, top):
            continue
        found = find_export(sim, node, mounted.place)
        if found is None or mounted.readonly or "rw" not in found[2].options.split(","):
            set_tree(node, top, _read_tree(before, top))
            if found is None:
                raise Unsupported(f"waiting for the NFS server of {directory}, which is unavailable")
            raise make_file_error(errno.EROFS, directory)
        set_tree(found[0], found[1], tree)
    for name, directory, mounted in clients:
        if found := find_export(sim, name, mounted.place):
            tree = _read_tree(sim.machines[found[0]].files, found[1])
            set_tree(name, sim.machines[name].files.resolve(directory), tree)


def mount_fstab(sim: MutableWorld, node: str) -> None:
    """Mount the automatic entries of /etc/fstab at boot, and log any failures."""
    for entry in read_fstab(sim.machines[node], automatic=True):
        try:
            (mount_nfs if entry.fstype in NFS_TYPES else mount)(sim, node, entry)
        except MountError as error:
            syslog(sim, node, "mount", f"mount: {entry.directory}: {error}")


@on(MachineOff)
def _on_power_off(sim: MutableWorld, event: ScheduledEvent[MachineOff]) -> None:
    """Write back and detach all volumes of a machine."""
    for name, directory in reversed([key for key in sim.storage.attached if key[0] == event.node]):
        _detach(sim, name, directory)


@on(DrbdGenerationChanged)
def _on_drbd_generation(sim: MutableWorld, event: ScheduledEvent[DrbdGenerationChanged]) -> None:
    """Move mounts to a new DRBD generation after saving the data that both replicas share."""
    for (name, directory), mounted in list(sim.storage.attached.items()):
        volume, _, generation = mounted.place.rpartition(":")
        is_affected = volume.partition("/")[0] == f"drbd:{event.data.resource}" and generation == str(event.data.old)
        if name == event.node and is_affected:
            save(sim, name, directory)
            new = f"{volume}:{event.data.new}"
            sim.storage = sim.storage.with_volume(new, sim.storage.get_volume(mounted.place))
            attached = {**sim.storage.attached, (name, directory): replace(mounted, place=new)}
            sim.storage = replace(sim.storage, attached=attached)
