"""The programs mount and umount."""

from __future__ import annotations

from hasim.cib import Unsupported
from hasim.linux.mount_table import MountEntry, find_mount, is_local, list_mounts, list_submounts
from hasim.linux.programs.command import CommandUsageError, command, getopt
from hasim.linux.programs.machine_context import MachineContext
from hasim.linux.storage.mounting import MountError, find_holders, unmount
from hasim.linux.storage.mounting import mount as attach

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
        attach(context.stage, context.node, MountEntry(device, directory, kind, options))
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
