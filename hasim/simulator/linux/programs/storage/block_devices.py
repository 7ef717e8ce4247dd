"""Programs that list block devices and mounts: lsblk, blkid, df, findmnt and mountpoint."""

import re
from collections.abc import Iterator, Sequence

from hasim.core.cib import Unsupported
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import CommandUsageError, command, getopt
from hasim.simulator.linux.programs.storage.drbd import format_proc_drbd
from hasim.simulator.linux.programs.storage.filesystems import list_all_mounts, make_uuid
from hasim.simulator.linux.storage import drbd
from hasim.simulator.linux.storage.device_paths import (
    can_reach,
    explain_missing_disk,
    get_mapper_path,
    get_size,
    get_system_mounts,
    get_volume_key,
    read_volume,
    resolve_device,
)
from hasim.simulator.linux.storage.disks import LVM_MEMBER, Volume
from hasim.simulator.linux.storage.lvm import is_active
from hasim.simulator.linux.storage.mount_table import MountEntry, is_block_device, list_mounts

_MAX_INDENT = 16
"""The maximum tree indentation, which stops the recursion if a DRBD device is stacked on itself."""


def _list_children(context: MachineContext, path: str) -> list[tuple[str, str]]:
    """Return the path and type of the partitions, logical volumes and DRBD devices on a device."""
    machine, storage = context.machine, context.sim.storage
    children = [(part, "part") for part in storage.list_partitions(context.node, path)]
    key = get_volume_key(context.sim, context.node, path)
    for group in storage.groups.values():
        if key == next(iter(group.places)):
            names = (name for name in group.volumes if is_active(machine, group, name))
            children += [(get_mapper_path(group.name, name), "lvm") for name in names]
    for name, resource in drbd.list_resources(machine).items():
        if drbd.load(machine, name).role != drbd.DOWN:
            backed = (volume for volume in resource.volumes if resolve_device(machine, volume.disk) == path)
            children += [(volume.device, "disk") for volume in backed if volume.device != path]
    return children


def _walk(
    context: MachineContext, path: str, kind: str = "disk", mark: str = "", indent: str = ""
) -> Iterator[tuple[str, str, str]]:
    """Yield the tree prefix, path and type of a device and of each device stacked on it."""
    yield mark, path, kind
    children = _list_children(context, path) if len(indent) < _MAX_INDENT else []
    for child in children:
        branch, below = ("└─", "  ") if child == children[-1] else ("├─", "│ ")
        yield from _walk(context, *child, indent + branch, indent + below)


def _list_devices(context: MachineContext) -> list[tuple[str, str, str]]:
    disks = (f"/dev/{name}" for name in sorted(context.tree.listdir("/dev")) if re.fullmatch(r"sd[a-z]", name))
    return [row for disk in disks if is_block_device(context.machine, disk) for row in _walk(context, disk)]


def _format_size(mib: int) -> str:
    return f"{mib}M" if mib < 1024 else f"{mib / 1024:.1f}".removesuffix(".0") + "G"


def _print_table(context: MachineContext, rows: Sequence[Sequence[str]]) -> None:
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    for row in rows:
        context.out(" ".join(text.ljust(width) for text, width in zip(row, widths, strict=True)).rstrip() + "\n")


def _read_signature(context: MachineContext, path: str) -> Volume:
    sim, node = context.sim, context.node
    if use := get_system_mounts(sim, node).get(path):
        return Volume("xfs" if use.startswith("/") else "swap", make_uuid(path))
    return read_volume(sim, node, path) if can_reach(sim, node, get_volume_key(sim, node, path)) else Volume()


@command("lsblk")
def lsblk(context: MachineContext, arguments: list[str]) -> int:
    """List the disks and the devices on them (``lsblk [-f] [-d] [-n] [-p] [-o COLUMNS] [DEVICE...]``)."""
    parsed = getopt("lsblk", arguments, "fdnpo:", ("fs",), ignored="a all", refused="J json l list S scsi b")
    usual = "NAME,FSTYPE,UUID,MOUNTPOINTS" if parsed.has("f", "fs") else "NAME,SIZE,TYPE,MOUNTPOINTS"
    chosen = parsed.get("o", usual).upper()
    columns = (f"{usual},{chosen[1:]}" if chosen.startswith("+") else chosen).split(",")
    places = {resolve_device(context.machine, mount.device): mount.directory for mount in list_mounts(context.machine)}
    places |= get_system_mounts(context.sim, context.node)
    devices = _list_devices(context)
    if parsed.operands:
        kinds = {path: kind for _, path, kind in devices}
        for operand in parsed.operands:
            if not is_block_device(context.machine, operand):
                hint = explain_missing_disk(context.machine, operand)
                return context.fail(f"lsblk: {operand}: not a block device{hint}", 32)
        paths = (resolve_device(context.machine, operand) for operand in parsed.operands)
        devices = [row for path in paths for row in _walk(context, path, kinds.get(path, "disk"))]
    rows = [] if "n" in parsed else [columns]
    for mark, path, kind in devices:
        volume = _read_signature(context, path)
        cells = {
            "NAME": mark + (path if "p" in parsed else path.rpartition("/")[2]),
            "SIZE": _format_size(get_size(context.sim, context.node, path)),
            "TYPE": kind,
            "FSTYPE": volume.fstype,
            "LABEL": volume.label,
            "UUID": volume.uuid,
            **dict.fromkeys(("MOUNTPOINT", "MOUNTPOINTS"), places.get(path, "")),
        }
        if unknown := [column for column in columns if column not in cells]:
            raise Unsupported(f"lsblk -o {unknown[0]}")
        if not mark or "d" not in parsed:
            rows.append([cells[column] for column in columns])
    _print_table(context, rows)
    return 0


@command("blkid")
def blkid(context: MachineContext, arguments: list[str]) -> int:
    """Print device types and UUIDs, or exit with status 2 if none is found."""
    parsed = getopt("blkid", arguments, "s:o:", refused="t= L= U= p", ignored="c=")
    if parsed.get("o", "full") not in ("full", "value"):
        raise Unsupported(f"blkid -o {parsed.get('o')}")
    status = 2
    for device in parsed.operands or [path for _, path, _ in _list_devices(context)]:
        path = resolve_device(context.machine, device)
        volume = _read_signature(context, path) if is_block_device(context.machine, path) else Volume()
        if not volume.fstype:
            continue
        block_size = "" if volume.fstype == LVM_MEMBER else "4096"
        tags = {"LABEL": volume.label, "UUID": volume.uuid, "BLOCK_SIZE": block_size, "TYPE": volume.fstype}
        tags = {tag: value for tag, value in tags.items() if value and tag in (parsed.get_all("s") or tags)}
        pairs = " ".join(f'{tag}="{value}"' for tag, value in tags.items())
        context.out("\n".join(tags.values()) + "\n" if parsed.get("o") == "value" else f"{device}: {pairs}\n")
        status = 0
    return status


def format_proc_file(context: MachineContext, path: str) -> str | None:
    """Return the text of /proc/mounts, /proc/partitions or /proc/drbd, or None for a file that is not generated."""
    if path == "/proc/mounts":
        return "".join(f"{entry.line} 0 0\n" for entry in list_all_mounts(context))
    if path == "/proc/partitions":
        devices = (device for _, device, _ in _list_devices(context) if device.startswith("/dev/sd"))
        rows = (
            f"{8:>4} {16 * (ord(name[2]) - ord('a')) + int(name[3:] or 0):>7} {size * 1024:>10} {name}\n"
            for name, size in ((device[5:], get_size(context.sim, context.node, device)) for device in devices)
        )
        return "major minor  #blocks  name\n\n" + "".join(rows)
    return format_proc_drbd(context) if path == "/proc/drbd" and "drbd" in context.machine.modules else None


@command("df")
def df(context: MachineContext, arguments: list[str]) -> int:
    """List the mounted file systems (``df [-h] [-T] [FILE...]``). Disk usage is not simulated or shown."""
    parsed = getopt("df", arguments, "T", ignored="h H P k m l a x= t= human-readable")
    mounts = list_all_mounts(context)
    mounts = [_find_containing_mount(context, mounts, operand) for operand in parsed.operands] or mounts
    rows = [("Filesystem", "Type", " Size", "Mounted on")]
    for entry in mounts:
        size = get_size(context.sim, context.node, entry.device) if entry.device.startswith("/dev/") else 0
        rows.append((entry.device, entry.fstype, f"{_format_size(size):>5}", entry.directory))
    _print_table(context, [row if "T" in parsed else (row[0], *row[2:]) for row in rows])
    return 0


def _find_containing_mount(context: MachineContext, mounts: list[MountEntry], operand: str) -> MountEntry:
    """Return the mount of a device, or the innermost mount that contains a file."""
    if not context.tree.exists(context.resolve_path(operand)):
        raise CommandUsageError(f"df: {operand}: No such file or directory")
    path = resolve_device(context.machine, context.resolve_path(operand))
    around = (entry for entry in reversed(mounts) if f"{path}/".startswith(entry.directory.rstrip("/") + "/"))
    innermost = max(around, key=lambda entry: len(entry.directory))
    return next((entry for entry in mounts if entry.device == path), innermost)


@command("findmnt")
def findmnt(context: MachineContext, arguments: list[str]) -> int:
    """List the mounts, or exit with status 1 if none matches (``findmnt [-t TYPE] [DEVICE|DIRECTORY]``)."""
    parsed = getopt("findmnt", arguments, "t:", ignored="l list")
    paths = {resolve_device(context.machine, context.resolve_path(operand)) for operand in parsed.operands}
    rows = [
        (entry.directory, entry.device, entry.fstype, entry.options)
        for entry in list_all_mounts(context)
        if (not paths or paths & {entry.directory, entry.device})
        and entry.fstype in parsed.get("t", entry.fstype).split(",")
    ]
    if rows:
        _print_table(context, [("TARGET", "SOURCE", "FSTYPE", "OPTIONS"), *rows])
    return 0 if rows else 1


@command("mountpoint")
def mountpoint(context: MachineContext, arguments: list[str]) -> int:
    """Test whether something is mounted on a directory (``mountpoint [-q] DIRECTORY``)."""
    parsed = getopt("mountpoint", arguments, "q")
    if len(parsed.operands) != 1:
        raise CommandUsageError("mountpoint: bad usage")
    path = resolve_device(context.machine, context.resolve_path(parsed.operands[0]))
    is_mounted = any(entry.directory == path for entry in list_all_mounts(context))
    if "q" not in parsed:
        context.out(f"{parsed.operands[0]} is {'a' if is_mounted else 'not a'} mountpoint\n")
    return 0 if is_mounted else 32
