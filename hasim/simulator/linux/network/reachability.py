"""Name resolution, reachability and TCP connections between hosts.

If an address is duplicated, as in a partitioned cluster, a machine that has it reaches itself. Any other machine
reaches the first reachable owner.
"""

from __future__ import annotations

import re
from dataclasses import replace
from enum import StrEnum
from ipaddress import ip_address, ip_network
from typing import TYPE_CHECKING, NamedTuple

from hasim.core.cib import Unsupported
from hasim.simulator.linux.network.hosts_file import find_host_entry, is_address
from hasim.simulator.linux.network.packet_filter import Packet
from hasim.simulator.linux.process import Process, find_pids
from hasim.simulator.linux.services import httpd
from hasim.simulator.linux.services.httpd import HttpRequest, HttpResponse
from hasim.simulator.linux.services.servers.config import Endpoint, Forward, ServerConfig

if TYPE_CHECKING:
    from hasim.simulator.linux.mutable_world import MutableWorld
    from hasim.simulator.linux.network.state import Network

SSH_PORT = 22
_MAX_PROXIES = 2
_PRIVATE_DOMAINS = (".arpa", ".example", ".internal", ".invalid", ".lab", ".lan", ".local", ".localdomain", ".test")


class ConnectFailure(StrEnum):
    """The reason for a failed connection, worded as by connect(2)."""

    REFUSED = "Connection refused"
    RESET = "Connection reset by peer"
    NO_ROUTE = "No route to host"
    UNREACHABLE = "Network is unreachable"


def resolve(sim: MutableWorld, node: str, host: str) -> str | None:
    """Resolve a host name through the machine's /etc/hosts, or return None if it is unknown."""
    if is_address(host):
        return host
    return lookup_hosts_file(sim, node, host) or ("127.0.0.1" if host in (node, "localhost") else None)


def is_external_host(sim: MutableWorld, node: str, host: str) -> bool:
    """Return whether a host is a public address or a domain name that belongs to no simulated host."""
    address = resolve(sim, node, host)
    if address is None:
        nodes = {name.partition(".")[0] for name in sim.machines}
        return bool(re.search(r"\.[a-z]{2,}$", host)) and host.partition(".")[0] not in nodes
    own = f"{sim.network.addresses.get(node, '0.0.0.0')}/{sim.network.prefix}"
    known = {*sim.network.hosts, *(ip for machine in sim.machines.values() for ip in machine.addresses)}
    ip = ip_address(".".join(str(int(part)) for part in address.split(".")))
    is_local = ip in ip_network(own, strict=False) or sim.network.get_link_for(str(ip)) is not sim.network
    return ip.is_global and address not in known and not is_local


def is_internet_host(sim: MutableWorld, node: str, host: str) -> bool:
    """Return whether a host is external and not in a private domain, so that the gateway answers pings for it."""
    is_private = host.endswith(_PRIVATE_DOMAINS) or host in sim.network.hosts
    return not is_private and is_external_host(sim, node, host)


def reject_internet_host(sim: MutableWorld, node: str, host: str) -> None:
    """Raise Unsupported for an external host."""
    if is_external_host(sim, node, host):
        raise Unsupported(f"DNS and internet access ({host} is not a simulated host)")


def lookup_hosts_file(sim: MutableWorld, node: str, host: str) -> str | None:
    """Return the first address that the machine's /etc/hosts has for a name, or None if the name is not in it."""
    entry = find_host_entry(sim.machines[node], host)
    return entry[0] if host in entry[1:] else None


def find_machine(sim: MutableWorld, node: str, address: str) -> str:
    """Return the running machine that ``node`` reaches at an address (possibly itself), or ""."""
    if address.startswith("127."):
        return node
    holders = [name for name, machine in sim.machines.items() if machine.on and address in machine.addresses]
    if node in holders:
        return node
    network = sim.network.get_link_for(address)
    reachable = (name for name in holders if _linked(sim, node, name, network) and _path_open(sim, node, name, address))
    return next(reachable, "")


def _linked(sim: MutableWorld, node: str, other: str, network: Network) -> bool:
    return sim.machines[node].addresses != () and network.is_connected(node, other)


def _path_open(sim: MutableWorld, node: str, other: str, address: str) -> bool:
    lost = sim.network.unreachable
    return (node, address) not in lost and not any((other, own) in lost for own in sim.machines[node].addresses)


def passes_firewalls(sim: MutableWorld, node: str, address: str, protocol: str, port: int = 0) -> bool:
    """Return whether the firewalls at both ends allow a packet from ``node`` to an address, and the reply."""
    sender = sim.machines[node]
    if not any(machine.chains for machine in sim.machines.values()):
        return True
    if address.startswith("127.") or address in sender.addresses:
        return True
    source = sim.network.get_link_for(address).addresses.get(node) or get_source_address(sim, node, address)
    packet = Packet(protocol, port, source, address, source_port=port if protocol == "udp" else 0)
    if not sender.accepts(packet, outgoing=True) or not sender.accepts(packet.reverse()):
        return False
    receiver = sim.machines.get(find_machine(sim, node, address))
    return receiver is None or (receiver.accepts(packet) and receiver.accepts(packet.reverse(), outgoing=True))


def can_reach_peer(sim: MutableWorld, node: str, peer: str, protocol: str = "icmp", port: int = 0) -> bool:
    """Return whether the network and firewalls allow packets to another machine, regardless of its power state."""
    return sim.network.is_connected(node, peer) and passes_firewalls(
        sim, node, sim.network.addresses[peer], protocol, port
    )


def can_ping(sim: MutableWorld, node: str, address: str) -> bool:
    """Return whether ``node`` can ping the address. An Internet host answers while the gateway is reachable."""
    if not passes_firewalls(sim, node, address, "icmp"):
        return False
    if find_machine(sim, node, address):
        return True
    if is_internet_host(sim, node, address):
        is_blocked = (node, address) in sim.network.unreachable
        has_route = sim.network.addresses.get(node) in sim.machines[node].addresses
        return has_route and not is_blocked and sim.network.is_host_reachable(node, sim.network.gateway)
    return sim.machines[node].addresses != () and sim.network.is_host_reachable(node, address)


def get_source_address(sim: MutableWorld, node: str, address: str) -> str:
    """Return the source address of a connection from ``node`` to ``address``."""
    if address.startswith("127."):
        return "127.0.0.1"
    own = sim.machines[node].addresses
    if address in own:
        return address
    return own[0] if own else ""


def connect(sim: MutableWorld, node: str, address: str, port: int) -> str | ConnectFailure:
    """Return the machine that a TCP connection reaches, or the reason for failure.

    A port blocked by a firewall gives "No route to host". Whether a program is listening is not checked.
    """
    target = find_machine(sim, node, address)
    if not target:
        if sim.machines[node].addresses == ():
            return ConnectFailure.UNREACHABLE
        return ConnectFailure.REFUSED if sim.network.is_host_reachable(node, address) else ConnectFailure.NO_ROUTE
    if not passes_firewalls(sim, node, address, "tcp", port):
        return ConnectFailure.NO_ROUTE
    behind = sim.network.forwards.get((address, port), "")
    return behind if behind and sim.network.get_carrier(behind) == target and sim.machines[behind].on else target


def connect_ssh(sim: MutableWorld, node: str, address: str) -> str | ConnectFailure:
    """Return the machine that ssh from ``node`` reaches, or the reason for failure."""
    target = connect(sim, node, address, SSH_PORT)
    if isinstance(target, ConnectFailure) or find_pids(sim, target, "sshd"):
        return target
    return ConnectFailure.REFUSED


class ServerConnection(NamedTuple):
    """An accepted connection, with the server behind any proxies and, for HTTP, its response."""

    node: str
    process: Process
    response: HttpResponse | None = None


def connect_server(
    sim: MutableWorld, node: str, socket: Endpoint, request: HttpRequest | None = None, *, count: bool = True
) -> ServerConnection | ConnectFailure:
    """Connect from ``node`` to the server at an address and port. See `accept_connection` for the other arguments."""
    return _connect_server(sim, node, socket, request, count, 0)


def _connect_server(
    sim: MutableWorld, node: str, socket: Endpoint, request: HttpRequest | None, count: bool, hops: int
) -> ServerConnection | ConnectFailure:
    target = connect(sim, node, *socket)
    if isinstance(target, ConnectFailure):
        return target
    source = get_source_address(sim, node, socket[0])
    return accept_connection(sim, target, socket, source, request, count=count, hops=hops) or ConnectFailure.REFUSED


def accept_connection(
    sim: MutableWorld,
    node: str,
    socket: Endpoint,
    source: str,
    request: HttpRequest | None,
    *,
    count: bool = False,
    hops: int = 0,
) -> ServerConnection | None:
    """Pass a connection that has reached a machine to the listening server, and on to a proxy's backend.

    Parameters
    ----------
    sim : MutableWorld
        The simulation.
    node : str
        The machine that has the address.
    socket : tuple of (str, int)
        The destination address and port.
    source : str
        The client's address.
    request : HttpRequest or None
        The request, or None for another protocol.
    count : bool, default False
        Whether a load balancer moves on to its next backend. Monitoring clients leave the world unchanged.
    hops : int, default 0
        The number of proxies that the connection has passed.

    Returns
    -------
    ServerConnection or None
        None if nothing listens on the socket.
    """
    machine = sim.machines[node]
    process = next(iter(httpd.find_listeners(machine, *socket)), None)
    if process is None:
        return None
    config = process.data["server"]
    if not isinstance(config, ServerConfig):
        response = httpd.request(sim, node, *socket, request, source) if request else None
        if response is not None and config.unsimulated:
            response = replace(response, unsimulated=config.unsimulated)
        return ServerConnection(node, process, response)
    outcome = HttpResponse(0) if process.stopped else config.route(machine, socket, request)
    if not isinstance(outcome, Forward):
        return ServerConnection(node, process, outcome)
    if request is not None and outcome.path:
        request = request._replace(path=outcome.path)
    total = len(outcome.backends)
    first = process.data.get("turn", 0) % total if total and outcome.rotate else 0
    candidates = (*outcome.backends[first:], *outcome.backends[:first], *outcome.backups)
    for tried, (host, port) in enumerate(candidates if hops < _MAX_PROXIES else (), 1):
        address = resolve(sim, node, host)
        connection = _connect_server(sim, node, (address, port), request, count, hops + 1) if address else None
        if isinstance(connection, ServerConnection):
            if count and outcome.rotate:
                moved = replace(process, data={**process.data, "turn": first + tried})
                sim.machines[node] = replace(sim.machines[node], processes=sim.machines[node].processes.add(moved))
            return connection
    return ServerConnection(node, process, outcome.failure)


def http_get(
    sim: MutableWorld, node: str, address: str, port: int, path: str, host: str = ""
) -> HttpResponse | ConnectFailure:
    """Send an HTTP GET request, and return the response or the reason why the connection failed.

    A load balancer advances to its next backend only if the request has a ``host`` header, as curl's requests do.
    """
    connection = connect_server(sim, node, (address, port), HttpRequest(path, host), count=bool(host))
    return connection if isinstance(connection, ConnectFailure) else connection.response or ConnectFailure.RESET
