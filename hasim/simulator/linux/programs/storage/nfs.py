"""The ``exportfs`` and ``showmount`` commands, which manage and list NFS exports."""

from hasim.simulator.linux.network.reachability import find_machine, passes_firewalls, resolve
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import CommandUsageError, command, getopt
from hasim.simulator.linux.storage.nfs import NfsExport, export, is_serving, list_exports, set_exports, unexport

_DEFAULTS = ("sync", "wdelay", "hide", "no_subtree_check")


def _add_default_options(parsed: str) -> str:
    """Add the defaults of exports(5) to the given options, as ``exportfs -v`` does."""
    words = [word for word in parsed.split(",") if word]
    fsid = [word for word in words if word.startswith("fsid=")]
    mode = "rw" if "rw" in words else "ro"
    squash = "no_root_squash" if "no_root_squash" in words else "root_squash"
    first = "async" if "async" in words else "sync"
    return ",".join((first, *_DEFAULTS[1:], *fsid, "sec=sys", mode, squash, "no_all_squash"))


def _format_export(directory: str, rest: str) -> str:
    """Format a directory and its client, wrapping after a long name."""
    return f"{directory:<14}\t{rest}\n" if len(directory) < 15 else f"{directory}\n\t\t{rest}\n"


@command("exportfs")
def exportfs(context: MachineContext, arguments: list[str]) -> int:
    """List, add, remove or reload NFS exports."""
    parsed = getopt("exportfs", arguments, "vo:uari", ignored="f s")
    if parsed.operands:
        return max(
            _change(context, operand, parsed.get("o"), "u" in parsed, "v" in parsed) for operand in parsed.operands
        )
    if "r" in parsed or "a" in parsed:
        listed = [] if "u" in parsed else _read_exports_file(context)
        retained = [] if "r" in parsed or "u" in parsed else list_exports(context.machine)
        set_exports(context.sim, context.node, [*retained, *(entry for entry in listed if entry not in retained)])
        return 0
    for entry in list_exports(context.machine):
        client = "<world>" if entry.client == "*" else entry.client
        context.out(
            _format_export(
                entry.directory, f"{client}({_add_default_options(entry.options)})" if "v" in parsed else client
            )
        )
    return 0


def _read_exports_file(context: MachineContext) -> list[NfsExport]:
    """Read the exports in /etc/exports."""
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
        unexport(context.sim, context.node, directory, client or "*")
        return 0
    if not context.tree.is_dir(directory):
        return context.fail(f"exportfs: Failed to stat {directory}: No such file or directory")
    export(context.sim, context.node, NfsExport(directory, client or "*", options))
    return 0


@command("showmount")
def showmount(context: MachineContext, arguments: list[str]) -> int:
    """List a server's exports (``showmount -e [HOST]``)."""
    parsed = getopt("showmount", arguments, "e", ("exports",), ignored="no-headers", refused="a d all directories")
    host = parsed.operands[0] if parsed.operands else "localhost"
    address = resolve(context.sim, context.node, host)
    if address is None:
        return context.fail("clnt_create: RPC: Unknown host")
    server = find_machine(context.sim, context.node, address)
    machine = context.sim.machines[server] if server else None
    if machine is None or not is_serving(machine):
        return context.fail("clnt_create: RPC: Unable to receive")
    if not passes_firewalls(context.sim, context.node, address, "tcp", 20048):
        return context.fail("clnt_create: RPC: Unable to receive")
    context.out(f"Export list for {host}:\n")
    listed = list_exports(machine)
    width = max((len(entry.directory) for entry in listed), default=0)
    for entry in reversed(listed):
        context.out(f"{entry.directory:<{width}} {'(everyone)' if entry.client == '*' else entry.client}\n")
    return 0
