"""Programs that create and mount file systems: mkfs, wipefs, mount and umount."""

from __future__ import annotations

import hashlib
from collections.abc import Mapping
from typing import TYPE_CHECKING

from hasim.core.cib import Unsupported
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import CommandUsageError, command, getopt
from hasim.simulator.linux.programs.storage.partitions import claim_device, read_answers
from hasim.simulator.linux.storage import mounting
from hasim.simulator.linux.storage.device_paths import (
    can_reach,
    close_device,
    explain_missing_disk,
    get_size,
    get_system_mounts,
    get_volume_key,
    is_in_use,
    is_system,
    read_volume,
    resolve_device,
)
from hasim.simulator.linux.storage.disks import PartitionTable, Volume
from hasim.simulator.linux.storage.drbd import open_device
from hasim.simulator.linux.storage.layout import read_used_table, write_table
from hasim.simulator.linux.storage.mount_table import (
    MountEntry,
    find_mount,
    is_block_device,
    is_local,
    list_mounts,
    list_submounts,
)
from hasim.simulator.linux.storage.mounting import MountError, find_holders, read_fstab, unmount

if TYPE_CHECKING:
    from hasim.simulator.linux.mutable_world import MutableWorld

_FAILED = 32


def list_all_mounts(context: MachineContext) -> list[MountEntry]:
    """Return the operating system's mounts and the mounts added since boot, with resolved device paths."""
    system = get_system_mounts(context.sim, context.node)
    mounts = [MountEntry(device, use, "xfs") for device, use in system.items() if use.startswith("/")]
    for entry in list_mounts(context.machine):
        device = resolve_device(context.machine, entry.device) if entry.device.startswith("/") else entry.device
        mounts.append(MountEntry(device, entry.directory, entry.fstype, entry.options))
    return mounts


@command("mount")
def mount(context: MachineContext, arguments: list[str]) -> int:
    """Mount a file system or list the mounts (``mount [-t TYPE] [-o OPTIONS] DEVICE DIRECTORY``)."""
    parsed = getopt(
        "mount", arguments, "at:o:r", ("all", "types=", "options=", "bind", "read-only"), ignored="v verbose n l"
    )
    if len(parsed.operands) > 1:
        return _mount(context, parsed.operands, parsed.get_either("t", "types"), _options(parsed.options))
    if parsed.operands and "remount" in parsed.get_either("o", "options").split(","):
        raise Unsupported("mount -o remount")
    if parsed.operands or parsed.has("a", "all"):
        return _mount_from_fstab(context, parsed.operands)
    kind = parsed.get_either("t", "types")
    for entry in list_all_mounts(context):
        if kind in ("", entry.fstype):
            context.out(f"{entry.device} on {entry.directory} type {entry.fstype} ({entry.options})\n")
    return 0


def _mount_from_fstab(context: MachineContext, operands: list[str]) -> int:
    """Mount the fstab entry for a device or directory. Without an operand, mount all automatic entries."""
    entries = read_fstab(context.machine, automatic=not operands)
    if operands:
        entries = [entry for entry in entries if context.resolve_path(operands[0]) in (entry.device, entry.directory)]
        if not entries:
            return context.fail(f"mount: {operands[0]}: can't find in /etc/fstab.", 1)
    pending = (entry for entry in entries if find_mount(context.machine, entry.directory) is None)
    return max((_mount(context, [e.device, e.directory], e.fstype, e.options) for e in pending), default=0)


def _options(options: list[tuple[str, str]]) -> str:
    words = [value for name, value in options if name in ("o", "options")]
    words += [word for name, word in (("r", "ro"), ("read-only", "ro"), ("bind", "bind")) if (name, "") in options]
    return ",".join(words) or "rw"


def _mount(context: MachineContext, operands: list[str], kind: str, options: str) -> int:
    device, directory = operands[0], context.resolve_path(operands[1])
    if device.startswith(("UUID=", "LABEL=")):
        device = mounting.find_tagged_device(context.sim, context.node, device)
        if not device:
            return context.fail(f"mount: {operands[1]}: can't find {operands[0]}.", 1)
    kind = kind or ("nfs" if ":" in device else "none" if "bind" in options.split(",") else "auto")
    if kind in mounting.NFS_TYPES and ":/" not in device:
        device = device.replace(":", ":/", 1)
    if not is_local(device, kind) and kind not in ("tmpfs", *mounting.NFS_TYPES):
        raise Unsupported(f"mount of {kind if ':' in device else 'a directory'}: {device}")
    try:
        attach = mounting.mount_nfs if kind in mounting.NFS_TYPES else mounting.mount
        attach(context.sim, context.node, MountEntry(device, directory, kind, options))
    except MountError as error:
        return context.fail(f"mount: {operands[1]}: {error}", _FAILED)
    return 0


@command("umount")
def umount(context: MachineContext, arguments: list[str]) -> int:
    """Unmount file systems (``umount [-f] [-l] DIRECTORY|DEVICE...``)."""
    parsed = getopt("umount", arguments, "l", ("lazy",), ignored="f force")
    if not parsed.operands:
        raise CommandUsageError("umount: bad usage\nTry 'umount --help' for more information.")
    return max(_unmount(context, name, lazy=parsed.has("l", "lazy")) for name in parsed.operands)


def _unmount(context: MachineContext, name: str, *, lazy: bool) -> int:
    """Remove the newest mount of a device or directory. A lazy unmount also removes its submounts."""
    machine = context.machine
    table = reversed(list_mounts(machine))
    path = resolve_device(machine, name) if name.startswith("/") else name
    by_device = (entry for entry in table if path in (entry.device, resolve_device(machine, entry.device)))
    mount = next(by_device, None) or find_mount(machine, context.resolve_path(name))
    if mount is None:
        exists = machine.files.exists(context.resolve_path(name))
        return context.fail(f"umount: {name}: {'not mounted.' if exists else 'no mount point specified.'}", _FAILED)
    inside = list_submounts(machine, mount.directory)
    busy = inside or f"{context.cwd}/".startswith(mount.directory + "/") or find_holders(machine, mount.directory)
    if busy and not lazy:
        return context.fail(f"umount: {name}: target is busy.", _FAILED)
    for entry in (*reversed(inside), mount):
        unmount(context.sim, context.node, entry)
    return 0


def make_uuid(seed: str) -> str:
    """Return a deterministic UUID."""
    digits = hashlib.sha256(seed.encode()).hexdigest()
    return f"{digits[:8]}-{digits[8:12]}-{digits[12:16]}-{digits[16:20]}-{digits[20:32]}"


def format_device(
    sim: MutableWorld,
    node: str,
    device: str,
    fstype: str,
    *,
    label: str = "",
    options: Mapping[str, str] | None = None,
) -> str:
    """Create an empty file system on a device and return its UUID."""
    key = get_volume_key(sim, node, device)
    uuid = make_uuid(f"{key}|{fstype}|{sim.time}")
    sim.storage = sim.storage.with_volume(key, Volume(fstype, uuid, label, options=options or {}))
    close_device(sim, node, device)
    return uuid


_BLOCK_BYTES = 4096


def _validate_device(context: MachineContext, name: str, device: str, force: bool) -> str:
    """Resolve a device path, raising CommandUsageError if a file system cannot be created on it."""
    path = resolve_device(context.machine, device)
    if not is_block_device(context.machine, path):
        hint = explain_missing_disk(context.machine, device)
        raise CommandUsageError(f"{name}: {device}: No such file or directory{hint}")
    if is_in_use(context.sim, context.node, path) or is_system(path):
        raise CommandUsageError(f"{name}: {device} contains a mounted filesystem")
    if not can_reach(context.sim, context.node, get_volume_key(context.sim, context.node, path)):
        raise CommandUsageError(f"{name}: {device}: Input/output error")
    if not force or not read_volume(context.sim, context.node, path).fstype:
        claim_device(context, path)
    existing = read_volume(context.sim, context.node, path).fstype
    if existing and not force:
        text = f"{device} appears to contain an existing filesystem ({existing})."
        raise CommandUsageError(f"{name}: {text}\n{name}: Use the -f option to force overwrite.")
    if not open_device(context.sim, context.node, path):
        raise CommandUsageError(f"{name}: {device}: Read-only file system")
    if context.machine.os.name and context.sim.storage.list_partitions(context.node, path):
        if read_used_table(context.sim, context.node, path).partitions and not force:
            raise CommandUsageError(f"{name}: {device} appears to contain a partition table.")
        write_table(context.sim, context.node, path, PartitionTable())
    return path


@command("mkfs.xfs")
def mkfs_xfs(context: MachineContext, arguments: list[str]) -> int:
    """Create an XFS file system (``mkfs.xfs [-f] [-L LABEL] DEVICE``)."""
    parsed = getopt("mkfs.xfs", arguments, "fL:", ignored="q K N b= d= i= l= m= n= r= s=")
    if not parsed.operands:
        raise CommandUsageError("no device name given in argument list")
    device = parsed.operands[0]
    path = _validate_device(context, "mkfs.xfs", device, "f" in parsed)
    format_device(context.sim, context.node, path, "xfs", label=parsed.get("L"))
    blocks = get_size(context.sim, context.node, path) * 1024 * 1024 // _BLOCK_BYTES
    context.out(f"meta-data={device:<22} isize=512    agcount=4, agsize={-(-blocks // 4)} blks\n")
    context.out(f"data     =                       bsize={_BLOCK_BYTES}   blocks={blocks}, imaxpct=25\n")
    return 0


@command("mkfs.ext3")
def mkfs_ext3(context: MachineContext, arguments: list[str]) -> int:
    """Create an ext3 file system (``mkfs.ext3 [-F] [-L LABEL] DEVICE``)."""
    return mkfs_ext4(context, ["-t", "ext3", *arguments])


@command("mkfs.ext4", "mke2fs")
def mkfs_ext4(context: MachineContext, arguments: list[str]) -> int:
    """Create an ext4 file system (``mkfs.ext4 [-F] [-L LABEL] DEVICE``)."""
    parsed = getopt("mkfs.ext4", arguments, "FL:jt:", ignored="q v b= c D E= g= G= i= I= J= m= M= N= O= U=")
    if not parsed.operands:
        raise CommandUsageError("Usage: mkfs.ext4 [-L volume-label] [-F] device")
    path = _validate_device(context, "mkfs.ext4", parsed.operands[0], force=True)
    fstype = parsed.get("t", "ext3" if "j" in parsed else "ext4")
    uuid = format_device(context.sim, context.node, path, fstype, label=parsed.get("L"))
    blocks = get_size(context.sim, context.node, path) * 1024 * 1024 // _BLOCK_BYTES
    context.out(f"Creating filesystem with {blocks} 4k blocks and {blocks // 4} inodes\nFilesystem UUID: {uuid}\n")
    context.out("Writing superblocks and filesystem accounting information: done\n\n")
    return 0


@command("mkfs.gfs2")
def mkfs_gfs2(context: MachineContext, arguments: list[str]) -> int:
    """Create a GFS2 file system (``mkfs.gfs2 -j JOURNALS -p lock_dlm -t CLUSTER:NAME DEVICE``)."""
    parsed = getopt("mkfs.gfs2", arguments, "j:p:t:O", ignored="q K D J= b= r= c= o=")
    protocol, table = parsed.get("p", "lock_dlm"), parsed.get("t")
    if not parsed.operands:
        raise CommandUsageError("No device specified. Use -h for help")
    if protocol not in ("lock_dlm", "lock_nolock"):
        raise CommandUsageError(f"Invalid lock protocol: {protocol}", 255)
    if protocol == "lock_dlm" and table.count(":") != 1:
        text = "Invalid lock table: The lock table must be in the form 'clustername:fsname'"
        raise CommandUsageError(text if table else "No lock table specified.", 255)
    device = parsed.operands[0]
    path = _validate_device(context, "mkfs.gfs2", device, force=True)
    if existing := read_volume(context.sim, context.node, path).fstype:
        context.out(f"It appears to contain an existing filesystem ({existing})\n")
    context.out(f"This will destroy any data on {device}\n")
    answer = None if "O" in parsed else read_answers(context)("Are you sure you want to proceed? [y/n] ")
    if answer is not None and not answer.lower().startswith("y"):
        close_device(context.sim, context.node, path)
        return 1
    options = {"protocol": protocol, "table": table, "journals": parsed.get("j", "1")}
    uuid = format_device(context.sim, context.node, path, "gfs2", options=options)
    context.out(f"Device:                    {device}\nJournals:                  {options['journals']}\n")
    context.out(f'Locking protocol:          "{protocol}"\nLock table:                "{table}"\n')
    context.out(f"UUID:                      {uuid}\n")
    return 0


@command("mkfs")
def mkfs(context: MachineContext, arguments: list[str]) -> int:
    """Create a file system (``mkfs [-t TYPE] [OPTIONS] DEVICE``)."""
    kind = "ext4"
    rest = list(arguments)
    if rest[:1] in (["-t"], ["--type"]) and len(rest) > 1:
        kind, rest = rest[1], rest[2:]
    makers = {"xfs": mkfs_xfs, "ext4": mkfs_ext4, "ext3": mkfs_ext3, "gfs2": mkfs_gfs2}
    if kind in ("btrfs", "ext2", "ocfs2", "vfat"):
        raise Unsupported(f"mkfs -t {kind}")
    if kind not in makers:
        return context.fail(f"mkfs: failed to execute mkfs.{kind}: No such file or directory")
    return makers[kind](context, rest)


@command("wipefs")
def wipefs(context: MachineContext, arguments: list[str]) -> int:
    """Show or remove the signatures of file systems and physical volumes (``wipefs [-a] [-f] DEVICE...``)."""
    parsed = getopt("wipefs", arguments, "af", ("all", "force"), ignored="q quiet n no-act")
    for device in parsed.operands:
        path = resolve_device(context.machine, device)
        if not is_block_device(context.machine, path):
            return context.fail(f"wipefs: error: {device}: probing initialization failed: No such file or directory")
        volume, volume_key = (
            read_volume(context.sim, context.node, path),
            get_volume_key(context.sim, context.node, path),
        )
        if not volume.fstype:
            continue
        used = any(volume_key in group.places for group in context.sim.storage.groups.values())
        if parsed.has("a", "all") and used and not parsed.has("f", "force"):
            text = f"wipefs: error: {device}: probing initialization failed: Device or resource busy"
            return context.fail(text)
        if parsed.has("a", "all"):
            context.sim.storage = context.sim.storage.without_volumes(volume_key)
            context.out(f"{device}: the signature of {volume.fstype} was erased\n")
        else:
            context.out(f"{path.rpartition('/')[2]} {volume.fstype} {volume.uuid}\n")
    return 0
