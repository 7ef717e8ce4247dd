"""The programs ip and ss: addresses, interfaces, routes, neighbours and listening sockets."""

from __future__ import annotations

from collections.abc import Callable

from hasim.linux.events import NetworkChanged
from hasim.linux.fast_replace import replace
from hasim.linux.machine import InterfaceAddress, NetworkInterface
from hasim.linux.programs.command import CommandUsageError, command
from hasim.linux.programs.machine_context import MachineContext
from hasim.linux.reachability import can_ping, is_address

BRIEF = {"br", "brief"}


@command("ip")
def ip(context: MachineContext, arguments: list[str]) -> int:
    """ip [-4] [-o] [-br] addr|link|route|neigh [show|add|del|set] ..."""
    words = list(arguments)
    parsed: set[str] = set()
    while words and words[0].startswith("-"):
        option = words.pop(0).lstrip("-")
        parsed.add(option)
        if option not in ("4", "br", "brief", "o", "c", "color", "s", "d", "family", "f", "inet"):
            raise CommandUsageError(f'Option "-{option}" is unknown, try "ip -help".', 255)
    if not words:
        raise CommandUsageError("Usage: ip [ OPTIONS ] OBJECT { COMMAND | help }", 255)
    name, rest = words[0], words[1:]
    actions: dict[str, Callable[[MachineContext, list[str], set[str]], int]] = {
        "address": _ip_address, "link": _ip_link, "route": _ip_route, "neighbour": _ip_neigh, "neighbor": _ip_neigh,
    }  # fmt: skip
    matched = next((candidate for candidate in actions if candidate.startswith(name)), None)
    if matched is None:
        raise CommandUsageError(f'Object "{name}" is unknown, try "ip help".', 1)
    return actions[matched](context, rest, parsed)


def _pop_option(words: list[str], name: str) -> str:
    """Remove the option ``name`` and its value from the words and return the value; "" if the option was not given."""
    if name not in words:
        return ""
    position = words.index(name)
    if position + 1 >= len(words):
        raise CommandUsageError('Command line is not complete. Try option "help"', 255)
    value = words[position + 1]
    del words[position : position + 2]
    return value


def _get_device(context: MachineContext, name: str) -> NetworkInterface:
    interface = context.machine.find_interface(name)
    if interface is None:
        raise CommandUsageError(
            f'Device "{name}" does not exist.' if name else 'Not enough information: "dev" argument is required.', 1
        )
    return interface


def _ip_address(context: MachineContext, words: list[str], parsed: set[str]) -> int:
    verb = (
        words.pop(0)
        if words and words[0] in ("show", "list", "s", "l", "ls", "add", "a", "del", "delete", "d", "flush")
        else "show"
    )
    device = _pop_option(words, "dev")
    if verb[0] in "sl":
        device = device or (words[0] if words else "")
        chosen = [_get_device(context, device)] if device else list(context.machine.interfaces)
        for index, candidate in enumerate(context.machine.interfaces, 1):
            if candidate in chosen:
                context.out(
                    _format_brief(context, candidate)
                    if parsed & BRIEF
                    else _format_addresses(context, index, candidate, parsed)
                )
        return 0
    if verb == "flush":
        raise CommandUsageError("ip: hasim does not model this: ip addr flush", 3)
    return _change_address(context, verb, words, device)


def _change_address(context: MachineContext, verb: str, words: list[str], device: str) -> int:
    broadcast, label = _pop_option(words, "brd") or _pop_option(words, "broadcast"), _pop_option(words, "label")
    if not words:
        raise CommandUsageError('Command line is not complete. Try option "help"', 255)
    interface = _get_device(context, device)
    address, _, prefix = words[0].partition("/")
    if not is_address(address) or (prefix and not prefix.isdigit()):
        raise CommandUsageError(f'Error: any valid prefix is expected rather than "{words[0]}".', 1)
    held = next((existing for existing in interface.addresses if existing.ip == address), None)
    if verb[0] == "a":
        if held is not None:
            raise CommandUsageError("RTNETLINK answers: File exists", 2)
        length = int(prefix or 32)
        broadcast = _broadcast(address, length) if broadcast == "+" else broadcast
        added = InterfaceAddress(address, length, broadcast, label or device)
        _set_machine(context, replace(interface, addresses=(*interface.addresses, added)))
        return 0
    if held is None or (prefix and held.prefix != int(prefix)):
        raise CommandUsageError("RTNETLINK answers: Cannot assign requested address", 2)
    _set_machine(context, interface.without_address(held))
    return 0


def _broadcast(address: str, prefix: int) -> str:
    value = int.from_bytes(bytes(int(part) for part in address.split(".")), "big") | ((1 << (32 - prefix)) - 1)
    return ".".join(str(byte) for byte in value.to_bytes(4, "big"))


def _set_machine(context: MachineContext, interface: NetworkInterface) -> None:
    context.stage.machines[context.node] = context.machine.with_interface(interface)
    context.stage.emit(NetworkChanged(), context.node)


def _has_carrier(context: MachineContext, interface: NetworkInterface) -> bool:
    return interface.name == "lo" or context.node not in context.stage.network.unplugged


def _flags(context: MachineContext, interface: NetworkInterface) -> tuple[str, str]:
    if interface.name == "lo":
        return ("LOOPBACK,UP,LOWER_UP", "UNKNOWN")
    if not interface.up:
        return ("BROADCAST,MULTICAST", "DOWN")
    if not _has_carrier(context, interface):
        return ("NO-CARRIER,BROADCAST,MULTICAST,UP", "DOWN")
    return ("BROADCAST,MULTICAST,UP,LOWER_UP", "UP")


def _format_addresses(context: MachineContext, index: int, interface: NetworkInterface, parsed: set[str]) -> str:
    """The output of ``ip address`` for an interface.

    With ``-4`` the line with the hardware address is left out; with ``-o`` each address is on one line with the
    interface's name.
    """
    lines = _format_interface(context, index, interface, addresses=True).splitlines()
    if "o" in parsed:
        pairs = zip(lines[2::2], lines[3::2], strict=True)
        return "".join(f"{index}: {interface.name}{first}\\{second}\n" for first, second in pairs)
    if parsed & {"4", "inet"}:
        del lines[1]
    return "".join(line + "\n" for line in lines)


def _format_interface(context: MachineContext, index: int, interface: NetworkInterface, *, addresses: bool) -> str:
    flags, state = _flags(context, interface)
    loop = interface.name == "lo"
    queue = "mtu 65536 qdisc noqueue" if loop else "mtu 1500 qdisc pfifo_fast"
    mode = "" if addresses else " mode DEFAULT"
    lines = [f"{index}: {interface.name}: <{flags}> {queue} state {state}{mode} group default qlen 1000"]
    kind, hardware = ("loopback", "00:00:00:00:00:00") if loop else ("ether", "ff:ff:ff:ff:ff:ff")
    lines.append(f"    link/{kind} {interface.mac} brd {hardware}")
    for position, address in enumerate(interface.addresses if addresses else ()):
        broadcast = f" brd {address.broadcast}" if address.broadcast else ""
        secondary = " secondary" if position and _is_same_network(address, interface.addresses[0]) else ""
        scope = "host" if loop else "global"
        lines.append(
            f"    inet {address.ip}/{address.prefix}{broadcast} scope {scope}{secondary} "
            f"{address.label or interface.name}"
        )
        lines.append("       valid_lft forever preferred_lft forever")
    return "".join(line + "\n" for line in lines)


def _is_same_network(one: InterfaceAddress, other: InterfaceAddress) -> bool:
    return one.prefix == other.prefix and _broadcast(one.ip, one.prefix) == _broadcast(other.ip, other.prefix)


def _format_brief(context: MachineContext, interface: NetworkInterface) -> str:
    state = _flags(context, interface)[1]
    addresses = " ".join(f"{address.ip}/{address.prefix}" for address in interface.addresses)
    return f"{interface.name:<16} {state:<14} {addresses} \n"


def _ip_link(context: MachineContext, words: list[str], parsed: set[str]) -> int:
    verb = words.pop(0) if words and words[0] in ("show", "list", "ls", "set") else "show"
    device = _pop_option(words, "dev") or (words.pop(0) if words else "")
    if verb != "set":
        chosen = [_get_device(context, device)] if device else list(context.machine.interfaces)
        for index, candidate in enumerate(context.machine.interfaces, 1):
            if candidate in chosen:
                shown = _format_interface(context, index, candidate, addresses=False)
                context.out(shown.replace("\n    ", "\\    ") if "o" in parsed else shown)
        return 0
    interface = _get_device(context, device)
    if words not in (["up"], ["down"]):
        raise CommandUsageError(f"ip: hasim does not model this: ip link set {' '.join(words)}", 3)
    _set_machine(context, replace(interface, up=words == ["up"]))
    return 0


def _ip_route(context: MachineContext, words: list[str], parsed: set[str]) -> int:
    if words and words[0] not in ("show", "list", "ls"):
        raise CommandUsageError(f"ip: hasim does not model this: ip route {words[0]}", 3)
    for interface in context.machine.interfaces:
        if interface.name == "lo" or not interface.up or not interface.addresses:
            continue
        primary = interface.addresses[0]
        if context.machine.gateway:
            context.out(f"default via {context.machine.gateway} dev {interface.name} proto static metric 100 \n")
        value = (
            int.from_bytes(bytes(int(part) for part in primary.ip.split(".")), "big")
            >> (32 - primary.prefix)
            << (32 - primary.prefix)
        )
        network = ".".join(str(byte) for byte in value.to_bytes(4, "big"))
        context.out(
            f"{network}/{primary.prefix} dev {interface.name} proto kernel scope link src {primary.ip} metric 100 \n"
        )
    return 0


def _ip_neigh(context: MachineContext, words: list[str], parsed: set[str]) -> int:
    if words and words[0] not in ("show", "list", "ls"):
        raise CommandUsageError(f"ip: hasim does not model this: ip neigh {words[0]}", 3)
    network = context.stage.network
    for address in sorted({*network.hosts, *network.addresses.values()} - set(context.machine.addresses)):
        if can_ping(context.stage, context.node, address):
            other = network.find_machine_name(address)
            mac = next((i.mac for i in context.stage.machines[other].interfaces if i.name != "lo"), "") if other else ""
            context.out(f"{address} dev {network.interface} lladdr {mac or '02:00:00:00:00:01'} REACHABLE\n")
    return 0


@command("ss")
def ss(context: MachineContext, arguments: list[str]) -> int:
    """ss -tln[p]: lists the listening sockets."""
    context.out("State      Recv-Q Send-Q Local Address:Port               Peer Address:Port\n")
    seen = set()
    for process in context.machine.processes.by_pid.values():
        ports = (
            [("", 22)] if process.name == "sshd" else process.data["server"].listen if "server" in process.data else []
        )
        for address, port in ports:
            if (address, port) not in seen:
                seen.add((address, port))
                context.out(f"LISTEN     0      128    {(address or '*') + ':' + str(port):>20}               *:*\n")
    return 0
