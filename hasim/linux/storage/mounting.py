"""Mounting a volume: its files appear in the directory, and go back to the volume when it is unmounted.

What a machine writes there is in its own file system as long as the volume is mounted, and on the volume afterwards,
also after a loss of power. A volume that two machines have mounted at once keeps what the last of them leaves, unless
its file system is made for that (GFS2): then each change is seen by all at once (:func:`propagate_changes`).
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING

from hasim.linux.drbd import is_writable
from hasim.linux.events import DrbdGenerationChanged, MachineOff
from hasim.linux.fast_replace import replace
from hasim.linux.filesystem import FileEntry, FileSystem, FileType
from hasim.linux.mount_table import (
    MountEntry,
    add_mount,
    find_mount,
    is_block_device,
    is_local,
    list_mounts,
    list_submounts,
    remove_mount,
)
from hasim.linux.mutable_world import on
from hasim.linux.process import find_pids
from hasim.linux.storage.device_paths import can_reach, get_drbd_volume_key, get_volume_key, read_volume, resolve_device
from hasim.linux.storage.disks import EMPTY, LVM_MEMBER, MountedVolume, Volume
from hasim.linux.storage.nfs import is_serving, list_exports

if TYPE_CHECKING:
    from hasim.linux.machine import Machine
    from hasim.linux.mutable_world import MutableWorld
    from hasim.linux.world import ScheduledEvent

CLUSTER_TYPES = frozenset({"gfs2", "ocfs2"})
"""File systems that several machines may mount at the same time."""


class MountError(Exception):
    """The reason why a mount fails, in the words of mount(8) after the directory."""


def mount(stage: MutableWorld, node: str, wanted: MountEntry) -> None:
    """Mount a device, or something without a device, on a directory. Raises MountError."""
    machine = stage.machines[node]
    if not machine.files.is_dir(wanted.directory):
        raise MountError("mount point does not exist.")
    if not is_local(wanted.device, wanted.fstype):
        stage.machines[node] = add_mount(machine, wanted, stage.now)
        return
    if not is_block_device(machine, wanted.device):
        raise MountError(f"special device {wanted.device} does not exist.")
    place = get_volume_key(stage, node, wanted.device)
    volume = _checked(stage, node, wanted, place)
    known = replace(wanted, fstype=volume.fstype or wanted.fstype)
    stage.machines[node] = add_mount(machine, known, stage.now)
    _attach(stage, node, known, place, volume)


def _checked(stage: MutableWorld, node: str, wanted: MountEntry, place: str) -> Volume:
    """The volume to be mounted, if it can be."""
    if not can_reach(stage, node, place):
        raise MountError(f"can't read superblock on {wanted.device}.")
    if not is_writable(stage.machines[node], resolve_device(stage.machines[node], wanted.device)):
        raise MountError(f"mount({wanted.device}) failed: Wrong medium type")
    volume = read_volume(stage, node, wanted.device)
    if volume.fstype == LVM_MEMBER:
        raise MountError(f"unknown filesystem type '{LVM_MEMBER}'.")
    if not volume.fstype or wanted.fstype not in ("auto", "", volume.fstype):
        text = f"wrong fs type, bad option, bad superblock on {wanted.device}, missing codepage or helper program"
        raise MountError(f"{text}, or other error.")
    if volume.fstype == "gfs2" and volume.options.get("protocol") == "lock_dlm":
        _check_locking(stage, node, volume, place)
    return volume


def _check_locking(stage: MutableWorld, node: str, volume: Volume, place: str) -> None:
    """GFS2 needs the DLM on the machine, and a journal for each machine that has it mounted."""
    if not find_pids(stage, node, "dlm_controld"):
        raise MountError("mount(2) system call failed: Transport endpoint is not connected.")
    users = {name for (name, _), one in stage.storage.attached.items() if one.place == place}
    if len(users - {node}) >= int(volume.options.get("journals", "1")):
        raise MountError("mount(2) system call failed: Too many users.")


def find_holders(machine: Machine, directory: str) -> list[int]:
    """What keeps a file system from being unmounted: ids of processes that use it, 0 for the NFS server."""
    start = directory.rstrip("/") + "/"

    def inside(path: str) -> bool:
        return path == directory or path.startswith(start)

    exported = is_serving(machine) and any(inside(one.directory) for one in list_exports(machine))
    bound = any(one.fstype == "none" and inside(one.device) for one in list_mounts(machine))
    found = [one.pid for one in machine.processes.by_pid.values() if any(map(inside, one.command.split()))]
    return [0, *found] if exported or bound else found


def unmount(stage: MutableWorld, node: str, wanted: MountEntry) -> None:
    """Take a mount off, and store what is in its directory on its volume."""
    last = [one for one in list_mounts(stage.machines[node]) if one.directory == wanted.directory] == [wanted]
    stage.machines[node] = remove_mount(stage.machines[node], wanted, stage.now)
    if last:
        _detach(stage, node, wanted.directory)


def unmount_all(stage: MutableWorld, node: str, directory: str) -> None:
    """Take everything off that is mounted on a directory or below it, the innermost first."""
    for one in reversed(list_submounts(stage.machines[node], directory)):
        unmount(stage, node, one)
    while (last := find_mount(stage.machines[node], directory)) is not None:
        unmount(stage, node, last)


# -- the files ---------------------------------------------------------------------------------------------------------


def _attach(stage: MutableWorld, node: str, wanted: MountEntry, place: str, volume: Volume) -> None:
    """Show the volume's files in the directory, instead of what is there."""
    if (node, wanted.directory) in stage.storage.attached:
        return
    machine = stage.machines[node]
    top = machine.files.resolve(wanted.directory)
    covered = _tree(machine.files, top)
    readonly = "ro" in wanted.options.split(",")
    attachment = MountedVolume(place, volume.fstype, covered, readonly)
    stage.storage = replace(stage.storage, attached={**stage.storage.attached, (node, wanted.directory): attachment})
    files = volume.files if volume.fstype not in CLUSTER_TYPES else _live(stage, node, place) or volume.files
    stage.machines[node] = replace(machine, files=_with_tree(machine.files, top, files))


def _live(stage: MutableWorld, node: str, place: str) -> Mapping[str, FileEntry] | None:
    """The files of a volume as another machine has them mounted; None if no other has."""
    for (name, directory), one in stage.storage.attached.items():
        if name != node and one.place == place:
            return _tree(stage.machines[name].files, stage.machines[name].files.resolve(directory))
    return None


def _detach(stage: MutableWorld, node: str, directory: str) -> None:
    """Store the files of a directory on its volume, and show again what was hidden there."""
    attached = stage.storage.attached.get((node, directory))
    if attached is None:
        return
    save(stage, node, directory)
    machine = stage.machines[node]
    rest = {key: one for key, one in stage.storage.attached.items() if key != (node, directory)}
    stage.storage = replace(stage.storage, attached=rest)
    files = _with_tree(machine.files, machine.files.resolve(directory), attached.covered)
    stage.machines[node] = replace(machine, files=files)


def save(stage: MutableWorld, node: str, directory: str) -> None:
    """Store the files of a mounted directory on its volume, if the machine reaches it."""
    attached = stage.storage.attached[node, directory]
    machine = stage.machines[node]
    if attached.readonly or not can_reach(stage, node, attached.place):
        return
    volume = stage.storage.volumes.get(attached.place) or Volume(attached.fstype)
    tree = _tree(machine.files, machine.files.resolve(directory))
    if tree != volume.files or attached.place not in stage.storage.volumes:
        stage.storage = stage.storage.with_volume(attached.place, replace(volume, files=tree))


def _tree(files: FileSystem, top: str) -> dict[str, FileEntry]:
    """A directory and everything below it, by the paths relative to it."""
    start = top.rstrip("/") + "/"
    length = len(top.rstrip("/"))
    tree = {path[length:]: entry for path, entry in files.entries.items() if path.startswith(start)}
    return {"": files.entries.get(top) or FileEntry(FileType.DIRECTORY, mode=0o755), **tree}


def _with_tree(files: FileSystem, top: str, tree: Mapping[str, FileEntry]) -> FileSystem:
    """The files with a directory and everything below it replaced."""
    start = top.rstrip("/") + "/"
    kept = {path: entry for path, entry in files.entries.items() if path != top and not path.startswith(start)}
    return FileSystem({**kept, **{top.rstrip("/") + path: entry for path, entry in (tree or EMPTY).items()}})


def propagate_changes(stage: MutableWorld, node: str, before: FileSystem) -> None:
    """Let the other machines see what a program has changed on a file system that they share."""
    for (name, directory), own in stage.storage.attached.items():
        if name != node or own.fstype not in CLUSTER_TYPES:
            continue
        top = before.resolve(directory)
        new = _tree(stage.machines[node].files, top)
        if new == _tree(before, top):
            continue
        for (other, place), one in stage.storage.attached.items():
            if other != node and one.place == own.place:
                machine = stage.machines[other]
                files = _with_tree(machine.files, machine.files.resolve(place), new)
                stage.machines[other] = replace(machine, files=files)


@on(MachineOff)
def _power_lost(stage: MutableWorld, event: ScheduledEvent[MachineOff]) -> None:
    """Unmount everything on a machine that is off; what was written there stays on the volumes."""
    for name, directory in reversed([key for key in stage.storage.attached if key[0] == event.node]):
        _detach(stage, name, directory)


@on(DrbdGenerationChanged)
def _new_generation(stage: MutableWorld, event: ScheduledEvent[DrbdGenerationChanged]) -> None:
    """From now on a Primary writes without its peer: what was written before is on both copies."""
    old, new = (get_drbd_volume_key(event.data.resource, number) for number in (event.data.old, event.data.new))
    for (name, directory), one in list(stage.storage.attached.items()):
        if name == event.node and one.place == old:
            save(stage, name, directory)
            attached = {**stage.storage.attached, (name, directory): replace(one, place=new)}
            stage.storage = replace(stage.storage, attached=attached)
