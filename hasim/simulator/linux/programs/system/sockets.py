"""Socket commands: ss, netstat, lsof and ``nc -z``. Only listening sockets are simulated."""

import re
from typing import NamedTuple

from hasim.core.cib import Unsupported, is_number
from hasim.simulator.linux.machine import COROSYNC_PORT
from hasim.simulator.linux.network.reachability import ConnectFailure, connect, resolve
from hasim.simulator.linux.process import Process
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import ParsedOptions, command, getopt
from hasim.simulator.linux.services import postgres

_FIXED_PORTS = {
    "sshd": ("tcp", 22),
    "pcsd": ("tcp", 2224),
    "corosync": ("udp", COROSYNC_PORT),
    "corosync-qnetd": ("tcp", 5403),
    "pacemaker-remoted": ("tcp", 3121),
    "pacemaker_remoted": ("tcp", 3121),
}


class _Socket(NamedTuple):
    protocol: str
    address: str
    process: Process


def _list_sockets(context: MachineContext, node: str = "") -> list[_Socket]:
    """Return each listening socket of a node (by default the local node) with the oldest process that holds it."""
    node = node or context.node
    owners: dict[tuple[str, str], Process] = {}
    machine = context.sim.machines[node]
    for _, process in sorted(machine.processes.by_pid.items()):
        if "server" in process.data:
            for address, port in process.data["server"].listen:
                owners.setdefault(("tcp", f"{address or '0.0.0.0'}:{port}"), process)
        if process.name in postgres.PROGRAMS:
            for address in postgres.list_addresses(machine, postgres.get_data_directory(process)):
                owners.setdefault(("tcp", f"{address}:{postgres.get_port(machine, process)}"), process)
        if process.name in _FIXED_PORTS:
            protocol, port = _FIXED_PORTS[process.name]
            address = context.sim.network.addresses[node] if protocol == "udp" else "0.0.0.0"
            owners.setdefault((protocol, f"{address}:{port}"), process)
    return [_Socket(*key, process) for key, process in owners.items()]


def _select_sockets(context: MachineContext, parsed: ParsedOptions) -> list[_Socket]:
    protocols = [name for name in ("tcp", "udp") if parsed.has(name[0], name)] or ["tcp", "udp"]
    is_listed = parsed.has("l", "a", "listening", "all")
    return [socket for socket in _list_sockets(context) if is_listed and socket.protocol in protocols]


@command("ss")
def ss(context: MachineContext, arguments: list[str]) -> int:
    """List sockets (``ss [-tulap]``)."""
    parsed = getopt("ss", arguments, "tulap", ("tcp", "udp", "listening", "all"), ignored="n numeric 4 w")
    if parsed.operands:
        raise Unsupported("ss filters")
    form = "{0:<6}" * (parsed.has("t", "tcp") == parsed.has("u", "udp")) + "{1:<7}{2:<7}{3:<7}{4:>21} {5:>17} {6}\n"
    context.out(form.format("Netid", "State", "Recv-Q", "Send-Q", "Local Address:Port", "Peer Address:Port", "Process"))
    for protocol, address, process in _select_sockets(context, parsed):
        state, backlog = ("LISTEN", 128) if protocol == "tcp" else ("UNCONN", 0)
        users = f'users:(("{process.name}",pid={process.pid},fd=3))' if "p" in parsed else ""
        context.out(form.format(protocol, state, 0, backlog, address, "0.0.0.0:*", users))
    return 0


@command("netstat")
def netstat(context: MachineContext, arguments: list[str]) -> int:
    """List sockets (``netstat [-tulap]``)."""
    parsed = getopt("netstat", arguments, "tulap", ("tcp", "udp", "listening", "all"), ignored="n numeric 4 inet")
    form = "{0:<5} {1:>6} {1:>6} {2:<23} {3:<23} {4:<11} " + "{5}" * ("p" in parsed) + "\n"
    header = form.format("Proto", "Recv-Q", "Local Address", "Foreign Address", "State", "PID/Program name")
    context.out("Active Internet connections\n" + header.replace("Q Recv", "Q Send"))
    for protocol, address, process in _select_sockets(context, parsed):
        state = "LISTEN" if protocol == "tcp" else ""
        context.out(form.format(protocol, 0, address, "0.0.0.0:*", state, f"{process.pid}/{process.name}"))
    return 0


@command("lsof")
def lsof(context: MachineContext, arguments: list[str]) -> int:
    """List the processes that have sockets open (``lsof [-nP] -i [PROTOCOL][:PORT]``)."""
    text = "".join(word for word in arguments if not re.fullmatch("-[nP]+|-sTCP:LISTEN", word))
    match = re.fullmatch(r"-[nP]*i4?(tcp|udp|)(:\d+|)", text, re.IGNORECASE)
    if match is None:
        raise Unsupported(f"lsof {' '.join(arguments)}".strip())
    sockets = [s for s in _list_sockets(context) if match[1].lower() in s.protocol and s.address.endswith(match[2])]
    if sockets:
        context.out("COMMAND     PID USER      FD TYPE NODE NAME\n")
    for protocol, address, process in sockets:
        name = address.replace("0.0.0.0", "*") + " (LISTEN)" * (protocol == "tcp")
        context.out(f"{process.name:<9.9} {process.pid:5} {process.user:<9} 3u IPv4 {protocol.upper():>4} {name}\n")
    return int(not sockets)


@command("nc", "ncat")
def nc(context: MachineContext, arguments: list[str]) -> int:
    """Test whether a TCP port is open (``nc -z [-v] HOST PORT``)."""
    parsed = getopt("nc", arguments, "zv", ignored="w= n 4")
    if "z" not in parsed or len(parsed.operands) != 2 or not is_number(parsed.operands[1]):
        raise Unsupported("nc, other than nc -z HOST PORT")
    host, port = parsed.operands
    address = resolve(context.sim, context.node, host)
    if address is None:
        return context.fail(f'Ncat: Could not resolve hostname "{host}": Name or service not known. QUITTING.', 2)
    target = connect(context.sim, context.node, address, int(port))
    if not isinstance(target, ConnectFailure):
        wanted = {("tcp", f"{address}:{port}"), ("tcp", f"0.0.0.0:{port}")}
        if not any(socket[:2] in wanted for socket in _list_sockets(context, target)):
            target = ConnectFailure.REFUSED
    has_failed = isinstance(target, ConnectFailure)
    if "v" in parsed:
        context.err(f"Ncat: {target}.\n" if has_failed else f"Ncat: Connected to {address}:{port}.\n")
    return int(has_failed)
