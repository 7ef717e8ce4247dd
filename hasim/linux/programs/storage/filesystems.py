"""Making and showing file systems: mkfs and its kind, wipefs, blkid, lsblk, df."""

from __future__ import annotations

from collections.abc import Iterator

from hasim.linux.mount_table import is_block_device, list_mounts
from hasim.linux.programs.command import CommandUsageError, command, getopt
from hasim.linux.programs.machine_context import MachineContext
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
from hasim.linux.storage.mkfs import format_device, make_uuid

_BLOCK = 4096


def _checked(context: MachineContext, name: str, device: str, force: bool) -> str:
    """The device's path without links. Raises UsageFault if no file system can be made on it."""
    path = resolve_device(context.machine, device)
    if not is_block_device(context.machine, path):
        raise CommandUsageError(f"{name}: {device}: No such file or directory")
    if any(resolve_device(context.machine, one.device) == path for one in list_mounts(context.machine)) or is_system(
        path
    ):
        raise CommandUsageError(f"{name}: {device} contains a mounted filesystem")
    if not can_reach(context.stage, context.node, get_volume_key(context.stage, context.node, path)):
        raise CommandUsageError(f"{name}: {device}: Input/output error")
    found = read_volume(context.stage, context.node, path).fstype
    if found and not force:
        text = f"{device} appears to contain an existing filesystem ({found})."
        raise CommandUsageError(f"{name}: {text}\n{name}: Use the -f option to force overwrite.")
    return path


def _size(context: MachineContext, path: str) -> int:
    """The size of a device in MiB."""
    place = get_volume_key(context.stage, context.node, path)
    if not place.startswith("lv:"):
        return get_size(path)
    key, _, name = place[3:].rpartition("/")
    return context.stage.storage.groups[key].volumes[name] * EXTENT


@command("mkfs.xfs")
def mkfs_xfs(context: MachineContext, arguments: list[str]) -> int:
    """mkfs.xfs [-f] [-L LABEL] DEVICE"""
    given = getopt("mkfs.xfs", arguments, "fL:", idle="q K N b= d= i= l= m= n= r= s=")
    if not given.operands:
        raise CommandUsageError("no device name given in argument list")
    device = given.operands[0]
    path = _checked(context, "mkfs.xfs", device, "f" in given)
    format_device(context.stage, context.node, path, "xfs", label=given.get("L"))
    blocks = _size(context, path) * 1024 * 1024 // _BLOCK
    context.out(f"meta-data={device:<22} isize=512    agcount=4, agsize={-(-blocks // 4)} blks\n")
    context.out(f"data     =                       bsize={_BLOCK}   blocks={blocks}, imaxpct=25\n")
    return 0


@command("mkfs.ext4", "mkfs.ext3", "mke2fs")
def mkfs_ext4(context: MachineContext, arguments: list[str]) -> int:
    """mkfs.ext4 [-F] [-L LABEL] DEVICE"""
    given = getopt("mkfs.ext4", arguments, "FL:jt:", idle="q v b= c D E= g= G= i= I= J= m= M= N= O= U=")
    if not given.operands:
        raise CommandUsageError("Usage: mkfs.ext4 [-L volume-label] [-F] device")
    path = _checked(context, "mkfs.ext4", given.operands[0], force=True)
    uuid = format_device(context.stage, context.node, path, "ext4", label=given.get("L"))
    blocks = _size(context, path) * 1024 * 1024 // _BLOCK
    context.out(f"Creating filesystem with {blocks} 4k blocks and {blocks // 4} inodes\nFilesystem UUID: {uuid}\n")
    context.out("Writing superblocks and filesystem accounting information: done\n\n")
    return 0


@command("mkfs.gfs2")
def mkfs_gfs2(context: MachineContext, arguments: list[str]) -> int:
    """mkfs.gfs2 -j JOURNALS -p lock_dlm -t CLUSTER:NAME DEVICE"""
    given = getopt("mkfs.gfs2", arguments, "j:p:t:O", idle="q K D J= b= r= c= o=")
    protocol, table = given.get("p", "lock_dlm"), given.get("t")
    if not given.operands:
        raise CommandUsageError("No device specified. Use -h for help")
    if protocol not in ("lock_dlm", "lock_nolock"):
        raise CommandUsageError(f"Invalid lock protocol: {protocol}", 255)
    if protocol == "lock_dlm" and table.count(":") != 1:
        text = "Invalid lock table: The lock table must be in the form 'clustername:fsname'"
        raise CommandUsageError(text if table else "No lock table specified.", 255)
    device = given.operands[0]
    path = _checked(context, "mkfs.gfs2", device, force=True)
    options = {"protocol": protocol, "table": table, "journals": given.get("j", "1")}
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
    given = getopt("wipefs", arguments, "af", ("all", "force"), idle="q quiet n no-act")
    for device in given.operands:
        path = resolve_device(context.machine, device)
        if not is_block_device(context.machine, path):
            return context.fail(f"wipefs: error: {device}: probing initialization failed: No such file or directory")
        volume, place = (
            read_volume(context.stage, context.node, path),
            get_volume_key(context.stage, context.node, path),
        )
        if not volume.fstype:
            continue
        used = any(place in group.places for group in context.stage.storage.groups.values())
        if given.has("a", "all") and used and not given.has("f", "force"):
            text = f"wipefs: error: {device}: probing initialization failed: Device or resource busy"
            return context.fail(text)
        if given.has("a", "all"):
            context.stage.storage = context.stage.storage.without_volumes(place)
            context.out(f"{device}: the signature of {volume.fstype} was erased\n")
        else:
            context.out(f"{path.rpartition('/')[2]} {volume.fstype} {volume.uuid}\n")
    return 0


def _devices(context: MachineContext) -> Iterator[tuple[str, str, str]]:
    """The devices of a machine in the order of lsblk: indentation, path, type."""
    for disk in DISKS:
        if not is_block_device(context.machine, disk):
            continue
        yield "", disk, "disk"
        parts = list_partitions(disk)
        for part in parts:
            yield "└─" if part == parts[-1] else "├─", part, "part"
            yield from _volumes_on(context, part, "  ")
        if not parts:
            yield from _volumes_on(context, disk, "")


def _volumes_on(context: MachineContext, device: str, indent: str) -> Iterator[tuple[str, str, str]]:
    place = get_volume_key(context.stage, context.node, device)
    groups = [one for one in context.stage.storage.groups.values() if place in one.places[:1]]
    active = [(one, name) for one in groups for name in one.volumes if is_active(context.machine, one, name)]
    for group, name in active:
        mark = "└─" if (group, name) == active[-1] else "├─"
        yield indent + mark, get_mapper_path(group.name, name), "lvm"


def _human(mib: int) -> str:
    return f"{mib}M" if mib < 1024 else f"{mib / 1024:.1f}".removesuffix(".0") + "G"


@command("lsblk")
def lsblk(context: MachineContext, arguments: list[str]) -> int:
    """lsblk [-f]: the disks, their parts, and the logical volumes on them that are active."""
    given = getopt("lsblk", arguments, "f", ("fs",), idle="p paths a all", refused="o= J json l list S scsi b n")
    rows = [
        ("NAME", "FSTYPE", "UUID", "MOUNTPOINTS") if given.has("f", "fs") else ("NAME", "SIZE", "TYPE", "MOUNTPOINTS")
    ]
    places = {resolve_device(context.machine, one.device): one.directory for one in list_mounts(context.machine)}
    for indent, path, kind in _devices(context):
        name = indent + path.rpartition("/")[2]
        where = places.get(path, {"/dev/sda1": "/boot", "/dev/sda2": "/"}.get(path, ""))
        if given.has("f", "fs"):
            volume = Volume("xfs", make_uuid(path)) if is_system(path) and kind == "part" else _seen(context, path)
            rows.append((name, volume.fstype, volume.uuid, where))
        else:
            rows.append((name, _human(_size(context, path)), kind, where))
    widths = [max(len(row[column]) for row in rows) for column in range(4)]
    for row in rows:
        cells = [text.ljust(width) for text, width in zip(row, widths, strict=True)]
        context.out(" ".join(cells).rstrip() + "\n")
    return 0


def _seen(context: MachineContext, path: str) -> Volume:
    place = get_volume_key(context.stage, context.node, path)
    return read_volume(context.stage, context.node, path) if can_reach(context.stage, context.node, place) else Volume()


@command("blkid")
def blkid(context: MachineContext, arguments: list[str]) -> int:
    """blkid [DEVICE...]: the types and UUIDs of what is on the devices; status 2 if nothing is found."""
    given = getopt("blkid", arguments, "", refused="s= o= t= L= U= p", idle="c=")
    found = False
    for device in given.operands or [path for _, path, _ in _devices(context)]:
        there = is_block_device(context.machine, resolve_device(context.machine, device))
        volume = _seen(context, device) if there else Volume()
        if volume.fstype:
            found = True
            label = f' LABEL="{volume.label}"' if volume.label else ""
            block = "" if volume.fstype == LVM_MEMBER else f' BLOCK_SIZE="{_BLOCK}"'
            context.out(f'{device}:{label} UUID="{volume.uuid}"{block} TYPE="{volume.fstype}"\n')
    return 0 if found else 2


@command("df")
def df(context: MachineContext, arguments: list[str]) -> int:
    """df [-h] [-T] [FILE...]: the mounted file systems; how full they are is not simulated and not shown."""
    given = getopt("df", arguments, "T", idle="h P k a x= t= human-readable")
    rows = [("/dev/sda2", "xfs", get_size("/dev/sda2"), "/"), ("/dev/sda1", "xfs", get_size("/dev/sda1"), "/boot")]
    for one in list_mounts(context.machine):
        size = _size(context, resolve_device(context.machine, one.device)) if one.device.startswith("/dev/") else 0
        rows.append((resolve_device(context.machine, one.device), one.fstype, size, one.directory))
    if given.operands:
        chosen = [_holding(context.resolve_path(operand), [row[3] for row in rows]) for operand in given.operands]
        rows = [next(row for row in reversed(rows) if row[3] == directory) for directory in chosen]
    width = max(len("Filesystem"), *(len(row[0]) for row in rows))
    context.out(f"{'Filesystem':<{width}} {'Type ' if 'T' in given else ''} Size Mounted on\n")
    for device, fstype, size, directory in rows:
        kind = f"{fstype:<5}" if "T" in given else ""
        context.out(f"{device:<{width}} {kind}{_human(size):>5} {directory}\n")
    return 0


def _holding(path: str, directories: list[str]) -> str:
    """The directory of the mount that a path is in."""
    inside = [one for one in directories if one == "/" or path == one or path.startswith(one + "/")]
    return max(inside, key=len)
