"""Programs that create, mount and inspect file systems: mkfs, wipefs, mount, umount, blkid, lsblk and df."""

from __future__ import annotations

import hashlib
from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING

from hasim.cib import Unsupported
from hasim.linux.mount_table import MountEntry, find_mount, is_block_device, is_local, list_mounts, list_submounts
from hasim.linux.programs.machine_context import MachineContext
from hasim.linux.programs.program_base import CommandUsageError, command, getopt
from hasim.linux.storage import mounting
from hasim.linux.storage.device_paths import (
    can_reach,
    get_mapper_path,
    get_volume_key,
    is_system,
    read_volume,
    resolve_device,
)
from hasim.linux.storage.disks import DISKS, EXTENT, LVM_MEMBER, Volume, get_size, list_partitions
from hasim.linux.storage.lvm import is_active
from hasim.linux.storage.mounting import MountError, find_holders, unmount

if TYPE_CHECKING:
    from hasim.linux.mutable_world import MutableWorld

_FAILED = 32


@command("mount")
def mount(context: MachineContext, arguments: list[str]) -> int:
    """mount [-t TYPE] [-o OPTIONS] DEVICE DIRECTORY; without arguments, lists the mounts made since the boot."""
    parsed = getopt("mount", arguments, "t:o:r", ("types=", "options=", "bind", "read-only"), idle="v verbose n")
    if len(parsed.operands) > 1:
        return _mount(context, parsed.operands, parsed.get("t") or parsed.get("types"), _options(parsed.options))
    if parsed.operands:
        return context.fail(f"mount: {parsed.operands[0]}: can't find in /etc/fstab.", 1)
    kind = parsed.get("t") or parsed.get("types")
    for entry in list_mounts(context.machine):
        if kind in ("", entry.fstype):
            context.out(f"{entry.device} on {entry.directory} type {entry.fstype} ({entry.options})\n")
    return 0


def _options(options: list[tuple[str, str]]) -> str:
    words = [value for name, value in options if name in ("o", "options")]
    words += [word for name, word in (("r", "ro"), ("read-only", "ro"), ("bind", "bind")) if (name, "") in options]
    return ",".join(words) or "rw"


def _mount(context: MachineContext, operands: list[str], kind: str, options: str) -> int:
    device, directory = operands[0], context.resolve_path(operands[1])
    kind = kind or ("nfs" if ":" in device else "none" if "bind" in options.split(",") else "auto")
    if not is_local(device, kind) and kind != "tmpfs":
        raise Unsupported(f"mount of {kind if ':' in device else 'a label, a UUID or a directory'}: {device}")
    try:
        mounting.mount(context.stage, context.node, MountEntry(device, directory, kind, options))
    except MountError as error:
        return context.fail(f"mount: {operands[1]}: {error}", _FAILED)
    return 0


@command("umount")
def umount(context: MachineContext, arguments: list[str]) -> int:
    """umount [-f] [-l] DIRECTORY|DEVICE..."""
    parsed = getopt("umount", arguments, "l", ("lazy",), idle="f force")
    if not parsed.operands:
        raise CommandUsageError("umount: bad usage\nTry 'umount --help' for more information.")
    return max(_unmount(context, name, lazy=parsed.has("l", "lazy")) for name in parsed.operands)


def _unmount(context: MachineContext, name: str, *, lazy: bool) -> int:
    """Remove the newest mount of a device or directory. A lazy unmount also removes its submounts."""
    machine = context.machine
    table = reversed(list_mounts(machine))
    mount = next((entry for entry in table if entry.device == name), None) or find_mount(
        machine, context.resolve_path(name)
    )
    if mount is None:
        exists = machine.files.exists(context.resolve_path(name))
        return context.fail(f"umount: {name}: {'not mounted.' if exists else 'no mount point specified.'}", _FAILED)
    inside = list_submounts(machine, mount.directory)
    busy = inside or f"{context.cwd}/".startswith(mount.directory + "/") or find_holders(machine, mount.directory)
    if busy and not lazy:
        return context.fail(f"umount: {name}: target is busy.", _FAILED)
    for entry in (*reversed(inside), mount):
        unmount(context.stage, context.node, entry)
    return 0


def make_uuid(seed: str) -> str:
    """Return a deterministic UUID."""
    digits = hashlib.sha256(seed.encode()).hexdigest()
    return f"{digits[:8]}-{digits[8:12]}-{digits[12:16]}-{digits[16:20]}-{digits[20:32]}"


def format_device(
    stage: MutableWorld,
    node: str,
    device: str,
    fstype: str,
    *,
    label: str = "",
    options: Mapping[str, str] | None = None,
) -> str:
    """Create an empty file system on a device and return its UUID."""
    key = get_volume_key(stage, node, device)
    uuid = make_uuid(f"{key}|{fstype}|{stage.time}")
    stage.storage = stage.storage.with_volume(key, Volume(fstype, uuid, label, options=options or {}))
    return uuid


_BLOCK = 4096


def _validate_device(context: MachineContext, name: str, device: str, force: bool) -> str:
    """Resolve a device path, raising CommandUsageError if a file system cannot be created on it."""
    path = resolve_device(context.machine, device)
    if not is_block_device(context.machine, path):
        raise CommandUsageError(f"{name}: {device}: No such file or directory")
    if any(
        resolve_device(context.machine, mount.device) == path for mount in list_mounts(context.machine)
    ) or is_system(path):
        raise CommandUsageError(f"{name}: {device} contains a mounted filesystem")
    if not can_reach(context.stage, context.node, get_volume_key(context.stage, context.node, path)):
        raise CommandUsageError(f"{name}: {device}: Input/output error")
    existing = read_volume(context.stage, context.node, path).fstype
    if existing and not force:
        text = f"{device} appears to contain an existing filesystem ({existing})."
        raise CommandUsageError(f"{name}: {text}\n{name}: Use the -f option to force overwrite.")
    return path


def _get_size(context: MachineContext, path: str) -> int:
    """The size of a device in MiB."""
    volume_key = get_volume_key(context.stage, context.node, path)
    if not volume_key.startswith("lv:"):
        return get_size(path)
    key, _, name = volume_key[3:].rpartition("/")
    return context.stage.storage.groups[key].volumes[name] * EXTENT


@command("mkfs.xfs")
def mkfs_xfs(context: MachineContext, arguments: list[str]) -> int:
    """mkfs.xfs [-f] [-L LABEL] DEVICE"""
    parsed = getopt("mkfs.xfs", arguments, "fL:", idle="q K N b= d= i= l= m= n= r= s=")
    if not parsed.operands:
        raise CommandUsageError("no device name given in argument list")
    device = parsed.operands[0]
    path = _validate_device(context, "mkfs.xfs", device, "f" in parsed)
    format_device(context.stage, context.node, path, "xfs", label=parsed.get("L"))
    blocks = _get_size(context, path) * 1024 * 1024 // _BLOCK
    context.out(f"meta-data={device:<22} isize=512    agcount=4, agsize={-(-blocks // 4)} blks\n")
    context.out(f"data     =                       bsize={_BLOCK}   blocks={blocks}, imaxpct=25\n")
    return 0


@command("mkfs.ext4", "mkfs.ext3", "mke2fs")
def mkfs_ext4(context: MachineContext, arguments: list[str]) -> int:
    """mkfs.ext4 [-F] [-L LABEL] DEVICE"""
    parsed = getopt("mkfs.ext4", arguments, "FL:jt:", idle="q v b= c D E= g= G= i= I= J= m= M= N= O= U=")
    if not parsed.operands:
        raise CommandUsageError("Usage: mkfs.ext4 [-L volume-label] [-F] device")
    path = _validate_device(context, "mkfs.ext4", parsed.operands[0], force=True)
    uuid = format_device(context.stage, context.node, path, "ext4", label=parsed.get("L"))
    blocks = _get_size(context, path) * 1024 * 1024 // _BLOCK
    context.out(f"Creating filesystem with {blocks} 4k blocks and {blocks // 4} inodes\nFilesystem UUID: {uuid}\n")
    context.out("Writing superblocks and filesystem accounting information: done\n\n")
    return 0


@command("mkfs.gfs2")
def mkfs_gfs2(context: MachineContext, arguments: list[str]) -> int:
    """mkfs.gfs2 -j JOURNALS -p lock_dlm -t CLUSTER:NAME DEVICE"""
    parsed = getopt("mkfs.gfs2", arguments, "j:p:t:O", idle="q K D J= b= r= c= o=")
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
    options = {"protocol": protocol, "table": table, "journals": parsed.get("j", "1")}
    uuid = format_device(context.stage, context.node, path, "gfs2", options=options)
    context.out(f"Device:                    {device}\nJournals:                  {options['journals']}\n")
    context.out(f'Locking protocol:          "{protocol}"\nLock table:                "{table}"\n')
    context.out(f"UUID:                      {uuid}\n")
    return 0


@command("mkfs")
def mkfs(context: MachineContext, arguments: list[str]) -> int:
    """mkfs [-t TYPE] [OPTIONS] DEVICE"""
    kind = "ext4"
    rest = list(arguments)
    if rest[:1] == ["-t"] and len(rest) > 1:
        kind, rest = rest[1], rest[2:]
    makers = {"xfs": mkfs_xfs, "ext4": mkfs_ext4, "ext3": mkfs_ext4, "gfs2": mkfs_gfs2}
    if kind not in makers:
        return context.fail(f"mkfs: failed to execute mkfs.{kind}: No such file or directory")
    return makers[kind](context, rest)


@command("wipefs")
def wipefs(context: MachineContext, arguments: list[str]) -> int:
    """wipefs [-a] [-f] DEVICE...: show or remove the signatures of file systems and physical volumes."""
    parsed = getopt("wipefs", arguments, "af", ("all", "force"), idle="q quiet n no-act")
    for device in parsed.operands:
        path = resolve_device(context.machine, device)
        if not is_block_device(context.machine, path):
            return context.fail(f"wipefs: error: {device}: probing initialization failed: No such file or directory")
        volume, volume_key = (
            read_volume(context.stage, context.node, path),
            get_volume_key(context.stage, context.node, path),
        )
        if not volume.fstype:
            continue
        used = any(volume_key in group.places for group in context.stage.storage.groups.values())
        if parsed.has("a", "all") and used and not parsed.has("f", "force"):
            text = f"wipefs: error: {device}: probing initialization failed: Device or resource busy"
            return context.fail(text)
        if parsed.has("a", "all"):
            context.stage.storage = context.stage.storage.without_volumes(volume_key)
            context.out(f"{device}: the signature of {volume.fstype} was erased\n")
        else:
            context.out(f"{path.rpartition('/')[2]} {volume.fstype} {volume.uuid}\n")
    return 0


def _list_devices(context: MachineContext) -> Iterator[tuple[str, str, str]]:
    """The devices of a machine in the order of lsblk: indentation, path, type."""
    for disk in DISKS:
        if not is_block_device(context.machine, disk):
            continue
        yield "", disk, "disk"
        parts = list_partitions(disk)
        for part in parts:
            yield "└─" if part == parts[-1] else "├─", part, "part"
            yield from _list_volumes_on(context, part, "  ")
        if not parts:
            yield from _list_volumes_on(context, disk, "")


def _list_volumes_on(context: MachineContext, device: str, indent: str) -> Iterator[tuple[str, str, str]]:
    volume_key = get_volume_key(context.stage, context.node, device)
    groups = [
        volume_group for volume_group in context.stage.storage.groups.values() if volume_key in volume_group.places[:1]
    ]
    active = [
        (volume_group, name)
        for volume_group in groups
        for name in volume_group.volumes
        if is_active(context.machine, volume_group, name)
    ]
    for group, name in active:
        mark = "└─" if (group, name) == active[-1] else "├─"
        yield indent + mark, get_mapper_path(group.name, name), "lvm"


def _format_size(mib: int) -> str:
    return f"{mib}M" if mib < 1024 else f"{mib / 1024:.1f}".removesuffix(".0") + "G"


@command("lsblk")
def lsblk(context: MachineContext, arguments: list[str]) -> int:
    """lsblk [-f]: the disks, their parts, and the logical volumes on them that are active."""
    parsed = getopt("lsblk", arguments, "f", ("fs",), idle="p paths a all", refused="o= J json l list S scsi b n")
    rows = [
        ("NAME", "FSTYPE", "UUID", "MOUNTPOINTS") if parsed.has("f", "fs") else ("NAME", "SIZE", "TYPE", "MOUNTPOINTS")
    ]
    places = {resolve_device(context.machine, mount.device): mount.directory for mount in list_mounts(context.machine)}
    for indent, path, kind in _list_devices(context):
        name = indent + path.rpartition("/")[2]
        where = places.get(path, {"/dev/sda1": "/boot", "/dev/sda2": "/"}.get(path, ""))
        if parsed.has("f", "fs"):
            volume = (
                Volume("xfs", make_uuid(path)) if is_system(path) and kind == "part" else _read_signature(context, path)
            )
            rows.append((name, volume.fstype, volume.uuid, where))
        else:
            rows.append((name, _format_size(_get_size(context, path)), kind, where))
    widths = [max(len(row[column]) for row in rows) for column in range(4)]
    for row in rows:
        cells = [text.ljust(width) for text, width in zip(row, widths, strict=True)]
        context.out(" ".join(cells).rstrip() + "\n")
    return 0


def _read_signature(context: MachineContext, path: str) -> Volume:
    volume_key = get_volume_key(context.stage, context.node, path)
    return (
        read_volume(context.stage, context.node, path)
        if can_reach(context.stage, context.node, volume_key)
        else Volume()
    )


@command("blkid")
def blkid(context: MachineContext, arguments: list[str]) -> int:
    """blkid [DEVICE...]: the types and UUIDs of what is on the devices; status 2 if nothing is found."""
    parsed = getopt("blkid", arguments, "", refused="s= o= t= L= U= p", idle="c=")
    any_found = False
    for device in parsed.operands or [path for _, path, _ in _list_devices(context)]:
        exists = is_block_device(context.machine, resolve_device(context.machine, device))
        volume = _read_signature(context, device) if exists else Volume()
        if volume.fstype:
            any_found = True
            label = f' LABEL="{volume.label}"' if volume.label else ""
            block = "" if volume.fstype == LVM_MEMBER else f' BLOCK_SIZE="{_BLOCK}"'
            context.out(f'{device}:{label} UUID="{volume.uuid}"{block} TYPE="{volume.fstype}"\n')
    return 0 if any_found else 2


@command("df")
def df(context: MachineContext, arguments: list[str]) -> int:
    """df [-h] [-T] [FILE...]: the mounted file systems; how full they are is not simulated and not shown."""
    parsed = getopt("df", arguments, "T", idle="h P k a x= t= human-readable")
    rows = [("/dev/sda2", "xfs", get_size("/dev/sda2"), "/"), ("/dev/sda1", "xfs", get_size("/dev/sda1"), "/boot")]
    for entry in list_mounts(context.machine):
        size = (
            _get_size(context, resolve_device(context.machine, entry.device)) if entry.device.startswith("/dev/") else 0
        )
        rows.append((resolve_device(context.machine, entry.device), entry.fstype, size, entry.directory))
    if parsed.operands:
        chosen = [
            _find_mount_point(context.resolve_path(operand), [row[3] for row in rows]) for operand in parsed.operands
        ]
        rows = [next(row for row in reversed(rows) if row[3] == directory) for directory in chosen]
    width = max(len("Filesystem"), *(len(row[0]) for row in rows))
    context.out(f"{'Filesystem':<{width}} {'Type ' if 'T' in parsed else ''} Size Mounted on\n")
    for device, fstype, size, directory in rows:
        kind = f"{fstype:<5}" if "T" in parsed else ""
        context.out(f"{device:<{width}} {kind}{_format_size(size):>5} {directory}\n")
    return 0


def _find_mount_point(path: str, directories: list[str]) -> str:
    """Return the mount point that contains a path."""
    inside = [
        directory
        for directory in directories
        if directory == "/" or path == directory or path.startswith(directory + "/")
    ]
    return max(inside, key=len)
