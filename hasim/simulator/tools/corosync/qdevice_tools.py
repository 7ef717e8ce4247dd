"""The status and certificate tools of corosync-qdevice and corosync-qnetd."""

from collections.abc import Iterable, Mapping
from getopt import GetoptError, getopt

from hasim.core.cib import Unsupported
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.linux.programs.registry import program
from hasim.simulator.stack.corosync import qdevice
from hasim.simulator.stack.corosync.conf import DeviceConf
from hasim.simulator.stack.daemons.daemon_state import CorosyncState
from hasim.simulator.tools.corosync.quorumtool import format_ring_id
from hasim.simulator.tools.runtime.live_access import NodeContext, require_node_context

_ALGORITHMS = {"ffsplit": "Fifty-Fifty split", "lms": "LMS"}
_EPHEMERAL_PORTS = 40000


def _parse_options(name: str, arguments: list[str], letters: str) -> dict[str, str]:
    """Parse the options. Return an empty dictionary if they are invalid."""
    try:
        options = dict(getopt(arguments, letters)[0])
    except GetoptError:
        return {}
    for option in sorted(options.keys() & {"-H", "-p"}):
        raise Unsupported(f"{name} {option}")
    return options


def _format_rows(rows: Mapping[str, object], column: int, indent: int = 0) -> list[str]:
    """Return ``label: value`` lines, using tabs to align the values at `column`."""
    labels = {f"{' ' * indent}{label}:": value for label, value in rows.items()}
    return [label + "\t" * (column // 8 - len(label) // 8) + str(value) for label, value in labels.items()]


def _join(numbers: Iterable[int]) -> str:
    return ", ".join(map(str, numbers))


def _list_configured_ids(corosync: CorosyncState) -> list[int]:
    return [node.node_id for node in corosync.conf.nodes]


def _format_member_ids(corosync: CorosyncState) -> str:
    return _join(corosync.seen[name].node_id for name in corosync.members)


def _describe_algorithm(device: DeviceConf) -> dict[str, str]:
    choice = device.tie_breaker
    tie_breaker = f"Node with node ID {choice}" if choice.isdecimal() else f"Node with {choice} node ID"
    return {"Algorithm": _ALGORITHMS.get(device.algorithm, device.algorithm), "Tie-breaker": tie_breaker}


@program("corosync-qdevice-tool")
def corosync_qdevice_tool(context: ProgramContext, arguments: list[str]) -> int:
    """Print the status of this node's qnetd connection (``-s``). ``-v`` adds details."""
    context = require_node_context(context)
    options = _parse_options("corosync-qdevice-tool", arguments, "Hhsvp:")
    if "-s" not in options:
        return context.fail("usage: corosync-qdevice-tool [-Hhsv] [-p qdevice_ipc_socket_path]")
    corosync = context.sim.stacks[context.node].corosync
    if corosync is None or corosync.conf.device is None or not qdevice.is_registered(context.sim, context.node):
        return context.fail(
            "corosync-qdevice-tool: Can't connect to QDevice socket (is QDevice running?): No such file or directory", 2
        )
    device, is_verbose = corosync.conf.device, "-v" in options
    head = {"Model": "Net", "Node ID": corosync.node_id}
    head |= {"HB interval": f"{device.timeout}ms", "Sync HB interval": f"{device.sync_timeout}ms"} if is_verbose else {}
    members: dict[str, object] = {"Membership node list": _format_member_ids(corosync)}
    if is_verbose:
        members = {"Heuristics": "Disabled", "Ring ID": format_ring_id(context.dialect, corosync), **members}
        members |= {"Quorate": "Yes" if corosync.quorate else "No", "Expected votes": corosync.expected}
    net = {"Cluster name": corosync.conf.cluster_name, "QNetd host": f"{device.host}:{device.port}"}
    net |= _describe_algorithm(device)
    net["State"] = "Connected" if qdevice.can_reach_qnetd(context.sim, context.node) else "Connect failed"
    lines = ["Qdevice information", "-" * 19, *_format_rows(head, 24), "Configured node list:"]
    lines += [f"    {index}\tNode ID = {number}" for index, number in enumerate(_list_configured_ids(corosync))]
    lines += [*_format_rows(members, 24), "", "Qdevice-net information", "-" * 22, *_format_rows(net, 24)]
    context.out("\n".join(lines) + "\n")
    return 0


@program("corosync-qnetd-tool")
def corosync_qnetd_tool(context: ProgramContext, arguments: list[str]) -> int:
    """Print the status of the local qnetd (``-s``) or list its clients (``-l``). ``-v`` adds details."""
    context = require_node_context(context)
    options = _parse_options("corosync-qnetd-tool", arguments, "Hhlsvc:p:")
    if not options.keys() & {"-s", "-l"}:
        return context.fail("usage: corosync-qnetd-tool [-Hhlsv] [-c cluster_name] [-p qnetd_ipc_socket_path]")
    port = qdevice.find_qnetd_port(context.machine)
    if port is None:
        return context.fail(
            "corosync-qnetd-tool: Can't connect to qnetd socket (is QNetd running?): No such file or directory", 2
        )
    clusters: dict[str, list[CorosyncState]] = {}
    for node, stack in context.sim.stacks.items():
        if stack.corosync is not None and qdevice.find_qnetd(context.sim, node) == context.node:
            clusters.setdefault(stack.corosync.conf.cluster_name, []).append(stack.corosync)
    lines = []
    if "-s" in options:
        rows = {
            "QNetd address": f"*:{port}",
            "TLS": "Supported (client certificate required)",
            "Connected clients": sum(map(len, clusters.values())),
            "Connected clusters": len(clusters),
        }
        lines = _format_rows(rows | ({"Maximum send/receive size": "32768/32768 bytes"} if "-v" in options else {}), 32)
    else:
        for name, clients in clusters.items():
            if options.get("-c", name) == name:
                lines += [f'Cluster "{name}":', *_format_clients(context, clients, "-v" in options)]
    context.out("".join(f"{line}\n" for line in lines))
    return 0


def _format_clients(context: NodeContext, clients: list[CorosyncState], is_verbose: bool) -> list[str]:
    device = clients[0].conf.device
    assert device is not None
    lines = _format_rows(_describe_algorithm(device), 24, 4)
    for client in clients:
        rows = {"Client address": f"::ffff:{client.bind_address}:{_EPHEMERAL_PORTS + client.pid % 20000}"}
        rows |= {"HB interval": f"{device.timeout * 8 // 10}ms"} if is_verbose else {}
        rows["Configured node list"] = _join(_list_configured_ids(client))
        rows |= {"Ring ID": format_ring_id(context.dialect, client)} if is_verbose else {}
        rows["Membership node list"] = _format_member_ids(client)
        rows["Vote"] = "ACK (ACK)" if client.has_device_vote else "NACK (NACK)"
        lines += [f"    Node ID {client.node_id}:", *_format_rows(rows, 32, 8)]
    return lines


@program("corosync-qnetd-certutil")
def corosync_qnetd_certutil(context: ProgramContext, arguments: list[str]) -> int:
    """Accept any request, since TLS is not simulated. ``-i`` creates the file that pcs looks for."""
    context = require_node_context(context)
    if "-i" in arguments:
        context.sim.machines[context.node] = context.machine.with_file(qdevice.QNETD_DATABASE, "", now=context.now)
    return context.report_no_effect("corosync-qnetd", kind="certificate")


@program("corosync-qdevice-net-certutil")
def corosync_qdevice_net_certutil(context: ProgramContext, arguments: list[str]) -> int:
    """Accept any request, since TLS is not simulated."""
    return context.report_no_effect("corosync-qdevice", kind="certificate")
