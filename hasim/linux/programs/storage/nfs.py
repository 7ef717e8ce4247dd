"""exportfs and showmount: what NFS servers export."""

from __future__ import annotations

from hasim.linux.programs.command import CommandUsageError, command, getopt
from hasim.linux.programs.machine_context import MachineContext
from hasim.linux.reachability import find_machine, resolve
from hasim.linux.storage.nfs import NfsExport, export, is_serving, list_exports, set_exports, unexport

_DEFAULTS = ("sync", "wdelay", "hide", "no_subtree_check")


def _all_options(given: str) -> str:
    """The options as ``exportfs -v`` shows them: the given ones with the defaults of exports(5)."""
    words = [word for word in given.split(",") if word]
    fsid = [word for word in words if word.startswith("fsid=")]
    mode = "rw" if "rw" in words else "ro"
    squash = "no_root_squash" if "no_root_squash" in words else "root_squash"
    first = "async" if "async" in words else "sync"
    return ",".join((first, *_DEFAULTS[1:], *fsid, "sec=sys", mode, squash, "no_all_squash"))


def _line(directory: str, rest: str) -> str:
    """A directory and who may mount it; after a long name on a line of its own."""
    return f"{directory:<14}\t{rest}\n" if len(directory) < 15 else f"{directory}\n\t\t{rest}\n"


@command("exportfs")
def exportfs(context: MachineContext, arguments: list[str]) -> int:
    """exportfs [-v]; exportfs -o OPTIONS CLIENT:DIRECTORY...; exportfs -u CLIENT:DIRECTORY...; exportfs -ua|-r|-a"""
    given = getopt("exportfs", arguments, "vo:uari", idle="f s")
    if given.operands:
        return max(_change(context, operand, given.get("o"), "u" in given, "v" in given) for operand in given.operands)
    if "r" in given or "a" in given:
        listed = [] if "u" in given else _configured(context)
        kept = [] if "r" in given or "u" in given else list_exports(context.machine)
        set_exports(context.stage, context.node, [*kept, *(one for one in listed if one not in kept)])
        return 0
    for one in list_exports(context.machine):
        client = "<world>" if one.client == "*" else one.client
        context.out(_line(one.directory, f"{client}({_all_options(one.options)})" if "v" in given else client))
    return 0


def _configured(context: MachineContext) -> list[NfsExport]:
    """What /etc/exports lists."""
    text = context.tree.read("/etc/exports") if context.tree.is_file("/etc/exports") else ""
    rows = [line.partition("#")[0].split() for line in text.splitlines()]
    pairs = [(row[0], word) for row in rows for word in row[1:]]
    return [NfsExport(directory, *[*word.rstrip(")").split("(", 1), ""][:2]) for directory, word in pairs]


def _change(context: MachineContext, operand: str, options: str, away: bool, chatty: bool) -> int:
    client, colon, directory = operand.partition(":")
    if not colon or not directory.startswith("/"):
        raise CommandUsageError(f"exportfs: Invalid exporting option: {operand}")
    if chatty:
        context.out(f"{'unexporting' if away else 'exporting'} {operand}\n")
    if away:
        unexport(context.stage, context.node, directory, client or "*")
        return 0
    if not context.tree.is_dir(directory):
        return context.fail(f"exportfs: Failed to stat {directory}: No such file or directory")
    export(context.stage, context.node, NfsExport(directory, client or "*", options))
    return 0


@command("showmount")
def showmount(context: MachineContext, arguments: list[str]) -> int:
    """showmount -e [HOST]: what a server exports."""
    given = getopt("showmount", arguments, "e", ("exports",), idle="no-headers", refused="a d all directories")
    host = given.operands[0] if given.operands else "localhost"
    address = resolve(context.stage, context.node, host)
    if address is None:
        return context.fail("clnt_create: RPC: Unknown host")
    server = find_machine(context.stage, context.node, address)
    machine = context.stage.machines[server] if server else None
    if machine is None or not is_serving(machine):
        return context.fail("clnt_create: RPC: Unable to receive")
    if server != context.node and machine.is_blocking("mountd", "20048/tcp"):
        return context.fail("clnt_create: RPC: Unable to receive")
    context.out(f"Export list for {host}:\n")
    listed = list_exports(machine)
    width = max((len(one.directory) for one in listed), default=0)
    for one in reversed(listed):
        context.out(f"{one.directory:<{width}} {'(everyone)' if one.client == '*' else one.client}\n")
    return 0
