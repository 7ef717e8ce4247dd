"""corosync-cfgtool: the state of the local Corosync's links."""

from hasim.core.cib import Unsupported
from hasim.simulator.linux.process import TERM, kill
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.linux.programs.registry import program
from hasim.simulator.stack.corosync.conf import ConfError, NodeEntry, is_loopback
from hasim.simulator.stack.corosync.reload import reload_configuration
from hasim.simulator.stack.corosync.startup import StartupError
from hasim.simulator.stack.corosync.totem import can_communicate, count_links, is_link_up
from hasim.simulator.stack.daemons.backlog import reject_hanging_command
from hasim.simulator.stack.daemons.daemon_log import log_corosync
from hasim.simulator.stack.daemons.daemon_state import CorosyncState
from hasim.simulator.tools.runtime.live_access import NodeContext, require_node_context

USAGE = "corosync-cfgtool [[-i <interface ip>] [-b] -s] [-n] [-R] [-H] [-h]\n"

BRIEF = {"localhost": "n", "connected": "3", "disconnected": "1"}


@program("corosync-cfgtool")
def corosync_cfgtool(context: ProgramContext, arguments: list[str]) -> int:
    """Print the local links (``-s``) or the links to other nodes (``-n``, Corosync 3), or stop Corosync (``-H``)."""
    return _run(require_node_context(context), arguments)


def _run(context: NodeContext, arguments: list[str]) -> int:
    if not arguments or "-h" in arguments:
        context.out(USAGE)
        return 0 if "-h" in arguments else 1
    reject_hanging_command(context.sim, context.node, "corosync")
    corosync = context.sim.stacks[context.node].corosync
    if corosync is None or not corosync.ring[1]:
        return context.fail("Could not initialize corosync configuration API error 2")
    if sorted(set(arguments)) == ["-b", "-s"] and not context.dialect.has_corosync_2:
        context.out(_format_links(context, corosync, brief=True))
        return 0
    further = [argument for argument in arguments[1:] if argument != arguments[0]]
    if arguments[0][:2] in ("-a", "-b", "-i", "-k", "-L", "-r", "--") or arguments[0][2:] or further:
        raise Unsupported(f"corosync-cfgtool {' '.join(arguments)}")
    if arguments[0] == "-s":
        context.out(
            _format_legacy_links(context, corosync)
            if context.dialect.has_corosync_2
            else _format_links(context, corosync)
        )
        return 0
    if arguments[0] == "-n" and not context.dialect.has_corosync_2:
        context.out(_format_nodes(context, corosync))
        return 0
    if arguments[0] == "-H":
        context.out("Shutting down corosync\n")
        kill(context.sim, context.node, corosync.pid, TERM)
        return 0
    if arguments[0] == "-R":
        return _reload(context)
    context.err(f"corosync-cfgtool: invalid option -- '{arguments[0].lstrip('-')}'\n{USAGE}")
    return 1


def _reload(context: NodeContext) -> int:
    context.out("Reloading corosync.conf...\n")
    try:
        reload_configuration(context.sim, context.node)
    except (ConfError, StartupError) as error:
        log_corosync(context.sim, context.node, "CFG", str(error))
        return context.fail("Could not reload configuration. Error CS_ERR_INVALID_PARAM", 7)
    context.out("Done\n")
    return 0


def _get_local_id(context: NodeContext, link: int = 0) -> str:
    return context.sim.network.links[link].addresses[context.node]


def _format_legacy_links(context: NodeContext, corosync: CorosyncState) -> str:
    """Return the output of `-s` in Corosync 2."""
    text = f"Printing ring status.\nLocal node ID {corosync.node_id}\n"
    for link in range(count_links(context.sim, context.node)):
        address = _get_local_id(context, link) if link else corosync.bind_address
        faulty = address not in context.machine.addresses and not is_loopback(address)
        if corosync.conf.links > 1:  # A ring is faulty on all nodes as soon as one member stops responding on it.
            others = [name for name in corosync.members if name != context.node]
            faulty = faulty or not all(is_link_up(context.sim, context.node, name, link) for name in others)
        state = f"Marking ringid {link} interface {address} FAULTY" if faulty else f"ring {link} active with no faults"
        text += f"RING ID {link}\n\tid\t= {address}\n\tstatus\t= {state}\n"
    return text


def _format_links(context: NodeContext, corosync: CorosyncState, *, brief: bool = False) -> str:
    """Return the output of `-s` (with `-b` if `brief`): the state of the link to each node.

    With a transport other than knet, "addr" is the address of the last other node, as the real tool prints it.
    """
    knet = corosync.conf.transport == "knet"
    states = _list_nodes(context, corosync)
    others = [context.sim.network.addresses[name] for _, name in states if name != context.node]
    text = f"Local node ID {corosync.node_id}, transport {corosync.conf.transport}\n"
    for link in range(count_links(context.sim, context.node)):
        if link:
            address = _get_local_id(context, link)
        elif knet or not others:
            address = corosync.bind_address
        else:
            address = others[-1]
        text += f"LINK ID {link} {'udp' if knet else ''}\n\taddr\t= {address}\n"
        if brief:
            text += f"\tstatus\t= {''.join(BRIEF[_get_link_state(context, name, link)] for _, name in states)}\n"
        else:
            rows = (f"\t\tnodeid:{node_id:>11}:\t{_get_link_state(context, name, link)}\n" for node_id, name in states)
            text += "\tstatus:\n" + "".join(rows)
    return text


def _list_nodes(context: NodeContext, corosync: CorosyncState) -> list[tuple[int, str]]:
    """List (node id, name) for the nodelist or, if it has no ids, for every node that Corosync has seen."""
    listed = [(entry.node_id, _resolve_node(context, entry)) for entry in corosync.conf.nodes]
    if any(node_id == 0 for node_id, _ in listed) or not listed:
        return sorted((seen.node_id, name) for name, seen in corosync.seen.items())
    return listed


def _resolve_node(context: NodeContext, entry: NodeEntry) -> str:
    """Return the node name for a nodelist entry, whose address may be a host name."""
    known = context.sim.network.find_machine_name(entry.address)
    return known or (entry.address if entry.address in context.sim.nodes else entry.name)


def _get_link_state(context: NodeContext, name: str, link: int = 0) -> str:
    if name == context.node:
        return "localhost"
    sim, node = context.sim, context.node
    reachable = name in sim.nodes and can_communicate(sim, node, name) and is_link_up(sim, node, name, link)
    return "connected" if reachable else "disconnected"


def _format_nodes(context: NodeContext, corosync: CorosyncState) -> str:
    """Return the output of `-n`."""
    text = f"Local node ID {corosync.node_id}, transport {corosync.conf.transport}\n"
    if corosync.conf.transport != "knet":  # Other transports list only the current members.
        for node_id, name in _list_nodes(context, corosync):
            if name != context.node and _get_link_state(context, name) == "connected":
                link_status = f"({context.sim.network.addresses[name]}) enabled connected mtu: 1410"
                text += f"nodeid: {node_id} reachable\n   LINK: 0  {link_status}\n\n"
        return text
    for entry in corosync.conf.nodes:
        name = _resolve_node(context, entry)
        if name != context.node:
            links = range(count_links(context.sim, context.node))
            states = [_get_link_state(context, name, link) for link in links]
            text += f"nodeid: {entry.node_id} {'reachable' if 'connected' in states else 'unreachable'}\n"
            for link, state in zip(links, states, strict=True):
                address = context.sim.network.links[link].addresses.get(name, entry.address)
                text += f"   LINK: {link} udp ({_get_local_id(context, link)}->{address}) enabled {state} mtu: 1446\n"
            text += "\n"
    return text
