"""corosync-keygen: create the key that Corosync uses to authenticate and encrypt messages."""

from hashlib import sha256

from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.linux.programs.program_base import CommandUsageError, getopt
from hasim.simulator.linux.programs.registry import program
from hasim.simulator.stack.corosync.conf import AUTHKEY
from hasim.simulator.tools.runtime.live_access import NodeContext, require_node_context

ENTROPY_SECONDS = 30
"""The time in seconds that the Corosync 2 tool waits for key presses unless ``-l`` is given."""


@program("corosync-keygen")
def corosync_keygen(context: ProgramContext, arguments: list[str]) -> int:
    """Write a new key. ``-l`` reads /dev/urandom instead of /dev/random, and ``-k`` sets the output file."""
    return _run(require_node_context(context), arguments)


def _run(context: NodeContext, arguments: list[str]) -> int:
    long = ("key-file=", "less-secure", "random-file=", "help")
    try:
        parsed = getopt("corosync-keygen", arguments, "k:lr:h", long, refused="s= size=")
    except CommandUsageError as error:
        return context.fail(str(error))
    path = context.resolve_path(parsed.get("k") or parsed.get("key-file") or AUTHKEY)
    is_fast = parsed.has("l", "less-secure")
    if parsed.has("h", "help"):
        context.out("usage: corosync-keygen [-k <keyfile>] [-s <bits>] [-l] [-h]\n")
        return 0
    old = context.dialect.has_corosync_2
    bits = 1024 if old else 2048
    source = parsed.get("r") or parsed.get("random-file") or ("/dev/random" if old and not is_fast else "/dev/urandom")
    context.out("Corosync Cluster Engine Authentication key generator.\n")
    context.out(f"Gathering {bits} bits for key from {source}.\n")
    if old and not is_fast:
        context.out("Press keys on your keyboard to generate entropy.\n")
        context.wait(ENTROPY_SECONDS)
    context.out(f"Writing corosync key to {path}.\n")
    seed = f"{context.node} {context.sim.time} {path}"
    key = "".join(sha256(f"{seed} {number}".encode()).hexdigest() for number in range(bits // 512))
    folder = path.rpartition("/")[0] or "/"
    if not context.tree.is_dir(folder):
        return context.fail(f"Could not create {path}: No such file or directory")
    tree = context.tree.remove(path) if context.tree.exists(path) else context.tree
    context.disk.change(tree.write(path, key[: bits // 8], now=context.sim.now, mode=0o400))
    return 0
