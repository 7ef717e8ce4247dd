"""corosync-quorumtool: show the votes and quorum state of the local Corosync."""

from getopt import GetoptError, getopt

from hasim.core.cib import Dialect, Unsupported, is_number
from hasim.core.quorum import can_set_expected_votes
from hasim.data import load_table
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.linux.programs.registry import program
from hasim.simulator.stack.corosync.qdevice import is_registered
from hasim.simulator.stack.corosync.totem import set_expected_votes
from hasim.simulator.stack.corosync.votequorum import count_votes, list_flags
from hasim.simulator.stack.daemons.backlog import reject_hanging_command
from hasim.simulator.stack.daemons.daemon_state import CorosyncState
from hasim.simulator.tools.runtime.live_access import NodeContext, require_node_context

USAGE: str = load_table("texts", "usage")["corosync-quorumtool"]
NOT_QUORATE = 2


@program("corosync-quorumtool")
def corosync_quorumtool(context: ProgramContext, arguments: list[str]) -> int:
    """Print the quorum status (the default) or only the members (``-l``), or set the expected votes (``-e``)."""
    return _run(require_node_context(context), arguments)


def _run(context: NodeContext, arguments: list[str]) -> int:
    reject_hanging_command(context.sim, context.node, "corosync")
    corosync = context.sim.stacks[context.node].corosync
    try:
        given, _ = getopt(arguments, "amspliHfhVv:e:n:o:")
    except GetoptError as error:
        context.err(f"corosync-quorumtool: {error.msg}\n")
        context.out(USAGE)
        return 1
    options = dict(given)
    if "-h" in options:
        context.out(USAGE)
        return 0
    if options.get("-o", "a") not in ("a", "n", "i"):
        return context.fail("Invalid ordering option. valid orders are a(address), i(node ID) or n(name)")
    if "-e" in options and not (is_number(options["-e"]) and int(options["-e"]) > 0):
        return context.fail("New expected votes value was not valid, try a positive number")
    if corosync is None or not corosync.ring[1]:
        old = context.dialect.has_corosync_2
        return context.fail("Cannot initialize QUORUM service" if old else "Cannot initialize CMAP service")
    if not corosync.conf.provider or not corosync.conf.votes:
        return context.fail("Unable to start votequorum status tracking: CS_ERR_BAD_HANDLE")
    for option, feature in _UNMODELED.items():
        if option in options:
            raise Unsupported(f"corosync-quorumtool {option} ({feature})", "quorum", "")
    return _show(context, corosync, options)


_UNMODELED = {
    "-v": "changing a node's votes while it runs",
    "-f": "removing a quorum device while it runs",
    "-a": "all names of a node",
    "-V": "its version",
}


def _show(context: NodeContext, corosync: CorosyncState, options: dict[str, str]) -> int:
    if "-e" in options:
        return _set_expected_votes(context, corosync, int(options["-e"]))
    listed = _format_members(context, corosync, options)
    if "-l" in options:
        context.out("\n" + listed)
        return 0
    context.out(_format_status(context, corosync) + listed)
    return 0 if corosync.quorate else NOT_QUORATE


def _set_expected_votes(context: NodeContext, corosync: CorosyncState, votes: int) -> int:
    """Set the expected votes on all members without modifying corosync.conf."""
    if not can_set_expected_votes(corosync.total, votes):
        return context.fail("Unable to set expected votes: CS_ERR_INVALID_PARAM")
    set_expected_votes(context.sim, corosync.members, votes)
    return 0


def _format_status(context: NodeContext, corosync: CorosyncState) -> str:
    blocked = "" if corosync.quorate else "Activity blocked"
    ring = format_ring_id(context.dialect, corosync)
    flags = [word for word in list_flags(corosync) if word != "Qdevice" or is_registered(context.sim, context.node)]
    rows = [
        "Quorum information",
        "------------------",
        f"Date:             {context.format_ctime(context.now)}",
        "Quorum provider:  corosync_votequorum",
        f"Nodes:            {len(corosync.members)}",
        f"Node ID:          {corosync.node_id}",
        f"Ring ID:          {ring}",
        f"Quorate:          {'Yes' if corosync.quorate else 'No'}",
        "",
        "Votequorum information",
        "----------------------",
        f"Expected votes:   {corosync.expected}",
        f"Highest expected: {corosync.highest_expected}",
        f"Total votes:      {corosync.total}",
        f"Quorum:           {corosync.quorum} {blocked or ' '}",
        f"Flags:            {''.join(word + ' ' for word in flags)}",
        "",
    ]
    return "\n".join(rows) + "\n"


def format_ring_id(dialect: Dialect, corosync: CorosyncState) -> str:
    """Format the ring ID as hexadecimal with a dot or, for Corosync 2, as decimal with a slash."""
    lowest, sequence = corosync.ring
    return f"{lowest}/{sequence}" if dialect.has_corosync_2 else f"{lowest:x}.{sequence:x}"


def _get_address(context: NodeContext, name: str) -> str:
    """Return the address that a member's Corosync is bound to."""
    corosync = context.sim.stacks[name].corosync
    return corosync.bind_address if corosync is not None else context.sim.network.addresses[name]


def _format_members(context: NodeContext, corosync: CorosyncState, options: dict[str, str]) -> str:
    device = corosync.conf.device
    wide = device is not None or "-p" in options
    head = "    Nodeid      Votes    Qdevice Name" if wide else "    Nodeid      Votes Name"
    lines = ["Membership information", "----------------------", head]
    rows = []
    for name in corosync.members:
        number = corosync.seen[name].node_id
        votes = count_votes(corosync, (name,), (number,))
        shown = _get_address(context, name) if "-i" in options else name
        local = " (local)" if name == context.node else ""
        column = f" {_format_device_flags(context, name):>10}" if wide else ""
        text = f"0x{number:08x}" if "-H" in options else f"{number:>10}"
        rows.append((number, name, f"{text} {votes:>10}{column} {shown}{local}"))
    rows.sort(key=lambda row: row[1] if options.get("-o") == "n" else f"{row[0]:>10}")
    lines += [text for _, _, text in rows]
    if device is not None:
        given = device.votes if corosync.has_device_vote else 0
        note = "" if corosync.has_device_vote else f" (votes {device.votes})"
        lines.append(f"{0:>10} {given:>10}            Qdevice{note}")
    return "\n".join(lines) + "\n"


def _format_device_flags(context: NodeContext, node: str) -> str:
    """Format the quorum device flags that a node reports.

    The flags are A (alive), V (voting), NV (not voting), NMW (no master wins), and NR (not registered).
    """
    corosync = context.sim.stacks[node].corosync
    if corosync is None or not is_registered(context.sim, node):
        return "NR"
    return "A,V,NMW" if corosync.has_device_vote else "A,NV,NMW"
