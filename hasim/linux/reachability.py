"""Which machine or other host answers at an address, and connections to it.

If two machines have the same address (in a split cluster), a machine that has it reaches itself, any other the first of
them that it can reach.
"""

from __future__ import annotations

import re
from enum import StrEnum
from typing import TYPE_CHECKING

from hasim.linux.process import find_pids
from hasim.linux.services.http_responses import HttpResponse, request

if TYPE_CHECKING:
    from hasim.linux.mutable_world import MutableWorld
    from hasim.linux.network import Network

SSH = 22
_SERVICES = {SSH: "ssh", 80: "http", 443: "https"}


class ConnectFailure(StrEnum):
    """Why a connection fails, in the words of connect(2)."""

    REFUSED = "Connection refused"
    NO_ROUTE = "No route to host"
    UNREACHABLE = "Network is unreachable"


def is_address(text: str) -> bool:
    """Whether this is an IPv4 address in dotted numbers."""
    return bool(re.fullmatch(r"\d+(\.\d+){3}", text)) and all(int(part) < 256 for part in text.split("."))


def resolve(stage: MutableWorld, node: str, host: str) -> str | None:
    """The address of a host name by the machine's /etc/hosts; None for an unknown name."""
    if is_address(host):
        return host
    return lookup_hosts_file(stage, node, host) or ("127.0.0.1" if host in (node, "localhost") else None)


def lookup_hosts_file(stage: MutableWorld, node: str, host: str) -> str | None:
    """The first address that the machine's /etc/hosts has for a name; None if the name is not in it."""
    files = stage.machines[node].files
    text = files.read("/etc/hosts") if files.is_file("/etc/hosts") else ""
    for line in text.splitlines():
        address, *names = line.partition("#")[0].split() or [""]
        if host in names and is_address(address):
            return address
    return None


def find_machine(stage: MutableWorld, node: str, address: str) -> str:
    """The running machine that answers ``node`` at this address, which may be ``node`` itself; "" if there is none."""
    if address.startswith("127."):
        return node
    holders = [name for name, machine in stage.machines.items() if machine.on and address in machine.addresses]
    if node in holders:
        return node
    way = stage.network.get_link_for(address)
    reachable = (name for name in holders if _linked(stage, node, name, way) and _path_open(stage, node, name, address))
    return next(reachable, "")


def _linked(stage: MutableWorld, node: str, other: str, way: Network) -> bool:
    return stage.machines[node].addresses != () and way.is_connected(node, other)


def _path_open(stage: MutableWorld, node: str, other: str, address: str) -> bool:
    lost = stage.network.unreachable
    return (node, address) not in lost and not any((other, own) in lost for own in stage.machines[node].addresses)


def can_ping(stage: MutableWorld, node: str, address: str) -> bool:
    """Whether a ping from ``node`` to the address is answered. firewalld does not matter: it allows pings."""
    if find_machine(stage, node, address):
        return True
    return stage.machines[node].addresses != () and stage.network.is_host_reachable(node, address)


def get_source_address(stage: MutableWorld, node: str, address: str) -> str:
    """The source address of a connection from ``node`` to ``address``."""
    if address.startswith("127."):
        return "127.0.0.1"
    own = stage.machines[node].addresses
    return address if address in own else (own[0] if own else "")


def connect(stage: MutableWorld, node: str, address: str, port: int) -> str | ConnectFailure:
    """The machine that a TCP connection reaches, or why the connection fails.

    A port that firewalld blocks fails with "No route to host". Whether a program listens on the port is not looked at.
    """
    target = find_machine(stage, node, address)
    if not target:
        if stage.machines[node].addresses == ():
            return ConnectFailure.UNREACHABLE
        return ConnectFailure.REFUSED if stage.network.is_host_reachable(node, address) else ConnectFailure.NO_ROUTE
    if target != node and stage.machines[target].is_blocking(_SERVICES.get(port, ""), f"{port}/tcp"):
        return ConnectFailure.NO_ROUTE
    behind = stage.network.forwards.get((address, port), "")
    return behind if behind and stage.network.get_carrier(behind) == target and stage.machines[behind].on else target


def connect_ssh(stage: MutableWorld, node: str, address: str) -> str | ConnectFailure:
    """The machine that ssh from ``node`` to an address reaches, or why it fails: sshd has to run there."""
    target = connect(stage, node, address, SSH)
    if isinstance(target, ConnectFailure) or find_pids(stage, target, "sshd"):
        return target
    return ConnectFailure.REFUSED


def http_get(stage: MutableWorld, node: str, address: str, port: int, path: str) -> HttpResponse | ConnectFailure:
    """The answer to an HTTP GET request from a machine to an address, or why the connection fails."""
    target = connect(stage, node, address, port)
    if isinstance(target, ConnectFailure):
        return target
    answer = request(stage, target, address, port, path, get_source_address(stage, node, address))
    return answer or ConnectFailure.REFUSED
