"""The ``ip``, ``ifconfig``, ``netplan`` and ``ping`` network commands."""

import re
from collections.abc import Callable
from dataclasses import replace
from ipaddress import ip_network

from hasim.core.cib import Unsupported, is_number
from hasim.simulator.linux.events import NetworkChanged
from hasim.simulator.linux.machine import InterfaceAddress, NetworkInterface
from hasim.simulator.linux.network.hosts_file import find_host_entry, is_address
from hasim.simulator.linux.network.interface_limits import reject_changed_settings, reject_other_interface
from hasim.simulator.linux.network.reachability import (
    can_ping,
    find_machine,
    get_source_address,
    is_internet_host,
    passes_firewalls,
    reject_internet_host,
    resolve,
)
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import CommandUsageError, ParsedOptions, command, getopt, parse_integer
from hasim.util.execution_budget import spend

BRIEF = {"br", "brief"}
_UNSUPPORTED_OBJECTS = """
    addrlabel help maddress monitor mroute mrule netconf netns ntable rule stats tcp_metrics token tunnel tuntap
    vrf xfrm
"""
_UNSUPPORTED_WORDS = {"address": "change help replace restore save", "link": "add del delete help property replace"}


@command("ip")
def ip(context: MachineContext, arguments: list[str]) -> int:
    """Show or change network settings (``ip [-4] [-o] [-br] addr|link|route|neigh [show|add|del|set] ...``)."""
    words = list(arguments)
    parsed: set[str] = set()
    while words and words[0].startswith("-"):
        option = words.pop(0).lstrip("-")
        parsed.add("o" if option == "oneline" else option)
        if option not in ("4", "br", "brief", "o", "oneline", "c", "color", "s", "d", "family", "f", "inet"):
            raise Unsupported(f"ip -{option}")
    if not words:
        raise CommandUsageError("Usage: ip [ OPTIONS ] OBJECT { COMMAND | help }", 255)
    name, rest = words[0], words[1:]
    actions: dict[str, Callable[[MachineContext, list[str], set[str]], int]] = {
        "address": _ip_address, "link": _ip_link, "route": _ip_route, "neighbour": _ip_neigh, "neighbor": _ip_neigh,
    }  # fmt: skip
    matched = next((candidate for candidate in actions if candidate.startswith(name)), None)
    if matched is None and any(other.startswith(name) for other in _UNSUPPORTED_OBJECTS.split()):
        raise Unsupported(f"ip {name}")
    if matched is None:
        raise CommandUsageError(f'Object "{name}" is unknown, try "ip help".', 1)
    if rest and rest[0] in _UNSUPPORTED_WORDS.get(matched, "").split():
        raise Unsupported(f"ip {matched} {rest[0]}")
    return actions[matched](context, rest, parsed)


def _pop_option(words: list[str], name: str) -> str:
    """Remove the option ``name`` and its value from ``words``. Return the value, or "" if the option is absent."""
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
        reject_other_interface(context.machine, name)
        raise CommandUsageError(
            f'Device "{name}" does not exist.' if name else 'Not enough information: "dev" argument is required.', 1
        )
    return interface


def _ip_address(context: MachineContext, words: list[str], parsed: set[str]) -> int:
    verb = (
        words.pop(0)
        if words and words[0] in ("show", "sh", "list", "s", "l", "ls", "add", "a", "del", "delete", "d", "flush")
        else "show"
    )
    device = _pop_option(words, "dev")
    if verb[0] in "sl":
        words = [word for word in words if word != "up"]
        if len(words) > 1 or {"dynamic", "permanent", "primary", "secondary"}.intersection(words):
            raise Unsupported(f"ip address show {' '.join(words)}")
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
        raise CommandUsageError("not simulated by hasim: ip addr flush", 3)
    return _change_address(context, verb, words, device)


def _change_address(context: MachineContext, verb: str, words: list[str], device: str) -> int:
    broadcast, label = _pop_option(words, "brd") or _pop_option(words, "broadcast"), _pop_option(words, "label")
    if not words:
        raise CommandUsageError('Command line is not complete. Try option "help"', 255)
    interface = _get_device(context, device)
    address, _, prefix = words[0].partition("/")
    if not is_address(address) or (prefix and not is_number(prefix)):
        raise CommandUsageError(f'Error: any valid prefix is expected rather than "{words[0]}".', 1)
    held = next((existing for existing in interface.addresses if existing.ip == address), None)
    if verb[0] == "a":
        if held is not None:
            raise CommandUsageError("RTNETLINK answers: File exists", 2)
        length = int(prefix or 32)
        broadcast = _broadcast(address, length) if broadcast == "+" else broadcast
        added = InterfaceAddress(address, length, broadcast, label or device)
        set_interface(context, replace(interface, addresses=(*interface.addresses, added)))
        return 0
    if held is None or (prefix and held.prefix != int(prefix)):
        raise CommandUsageError("RTNETLINK answers: Cannot assign requested address", 2)
    set_interface(context, interface.without_address(held))
    return 0


def _broadcast(address: str, prefix: int) -> str:
    value = int.from_bytes(bytes(int(part) for part in address.split(".")), "big") | ((1 << (32 - prefix)) - 1)
    return ".".join(str(byte) for byte in value.to_bytes(4, "big"))


def set_interface(context: MachineContext, interface: NetworkInterface) -> None:
    """Replace an interface of the machine and emit a network change event."""
    context.sim.machines[context.node] = context.machine.with_interface(interface)
    context.sim.emit(NetworkChanged(), context.node)


def _has_carrier(context: MachineContext, interface: NetworkInterface) -> bool:
    return interface.name == "lo" or context.node not in context.sim.network.unplugged


def _flags(context: MachineContext, interface: NetworkInterface) -> tuple[str, str]:
    if interface.name == "lo":
        return ("LOOPBACK,UP,LOWER_UP", "UNKNOWN")
    if not interface.up:
        return ("BROADCAST,MULTICAST", "DOWN")
    if not _has_carrier(context, interface):
        return ("NO-CARRIER,BROADCAST,MULTICAST,UP", "DOWN")
    return ("BROADCAST,MULTICAST,UP,LOWER_UP", "UP")


def _format_addresses(context: MachineContext, index: int, interface: NetworkInterface, parsed: set[str]) -> str:
    """Format the output of ``ip address`` for an interface.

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
    verb = words.pop(0) if words and words[0] in ("show", "sh", "list", "ls", "set") else "show"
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
        raise CommandUsageError(f"not simulated by hasim: ip link set {' '.join(words)}", 3)
    set_interface(context, replace(interface, up=words == ["up"]))
    return 0


def _ip_route(context: MachineContext, words: list[str], parsed: set[str]) -> int:
    if words and words[0] not in ("show", "sh", "s", "list", "ls"):
        raise CommandUsageError(f"not simulated by hasim: ip route {words[0]}", 3)
    for interface in context.machine.interfaces:
        if interface.name == "lo" or not interface.up or not interface.addresses:
            continue
        primary = interface.addresses[0]
        if context.machine.gateway and context.sim.network.get_link_for(primary.ip) is context.sim.network:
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
        raise CommandUsageError(f"not simulated by hasim: ip neigh {words[0]}", 3)
    network = context.sim.network
    for address in sorted({*network.hosts, *network.addresses.values()} - set(context.machine.addresses)):
        if can_ping(context.sim, context.node, address):
            other = network.find_machine_name(address)
            mac = next((i.mac for i in context.sim.machines[other].interfaces if i.name != "lo"), "") if other else ""
            context.out(f"{address} dev {network.interface} lladdr {mac or '02:00:00:00:00:01'} REACHABLE\n")
    return 0


@command("ifconfig")
def ifconfig(context: MachineContext, arguments: list[str]) -> int:
    """Show interfaces or set one up or down. As in net-tools, a secondary address is shown only if it has a label."""
    name, *rest = [word for word in arguments if word != "-a"] or [""]
    if rest in (["up"], ["down"]):
        return _ip_link(context, ["set", name, *rest], set())
    if rest or name.startswith("-"):
        reject_other_interface(context.machine, name)
        raise Unsupported(f"ifconfig {' '.join(arguments)} (use ip)")
    interfaces = context.machine.interfaces
    if name:
        interfaces = (_get_device(context, name.partition(":")[0]),)
    for interface in interfaces:
        if not interface.up and not arguments:
            continue
        labeled = {address.label or interface.name: address for address in reversed(interface.addresses)}
        for label in sorted({interface.name, *labeled}):
            context.out(f"{label}: flags=<{_flags(context, interface)[0]}>\n")
            if address := labeled.get(label):
                mask = ip_network(f"0.0.0.0/{address.prefix}").netmask
                context.out(f"        inet {address.ip}  netmask {mask}  broadcast {address.broadcast or '0.0.0.0'}\n")
            context.out(f"        ether {interface.mac}\n\n")
    return 0


@command("netplan")
def run_netplan(context: MachineContext, arguments: list[str]) -> int:
    """Accept settings that leave interfaces and addresses unchanged (``netplan apply|generate|try``)."""
    if not {"apply", "generate", "try"}.intersection(arguments):
        raise Unsupported(" ".join(["netplan", *arguments]))
    reject_changed_settings(context.machine)
    return context.report_no_effect("netplan")


_STEPS_PER_PACKET = 50
"""The number of budget steps charged per packet."""
_HEADER_BYTES = 28
"""The size of a packet's headers in bytes."""
_DEFAULT_PING_COUNT = 4
"""The number of packets that ping sends without ``-c``. The real program would run indefinitely."""


@command("ping")
def ping(context: MachineContext, arguments: list[str]) -> int:
    """Ping a host (``ping [-c COUNT] [-i INTERVAL] [-W TIMEOUT] [-w DEADLINE] [-q] [-n] [-s SIZE] HOST``)."""
    parsed = getopt("ping", arguments, "c:i:W:w:qs:n", ignored="4 t= v", refused="I= b f 6", status=2)
    if not parsed.operands:
        raise CommandUsageError("Usage: ping [-c count] [-i interval] [-W timeout] [-w deadline] [-q] destination", 2)
    host = parsed.operands[-1]
    address = resolve(context.sim, context.node, host)
    if is_internet_host(context.sim, context.node, host):
        gateway = context.sim.network.gateway
        context.report_notice("no-internet", gateway=gateway, host=host)
        address = address or gateway
    else:
        reject_internet_host(context.sim, context.node, host)
    if address is None:
        raise CommandUsageError(f"ping: {host}: Name or service not known", 2)
    if not address.startswith("127.") and context.machine.addresses == ():
        raise CommandUsageError("connect: Network is unreachable", 2)
    endless = (
        str(round(_parse_seconds(parsed.get("w")) / _parse_seconds(parsed.get("i") or "1")))
        if "w" in parsed
        else str(_DEFAULT_PING_COUNT)
    )
    count = parse_integer("ping", parsed.get("c") or endless, "bad number of packets to transmit", 2)
    size = parse_integer("ping", parsed.get("s") or "56", "bad packet size", 2)
    context.out(f"PING {host} ({address}) {size}({size + _HEADER_BYTES}) bytes of data.\n")
    return _send_packets(context, parsed, host, address, count)


def _send_packets(context: MachineContext, parsed: ParsedOptions, host: str, address: str, count: int) -> int:
    begin = context.sim.time
    interval = _parse_seconds(parsed.get("i") or "1")
    timeout = _parse_seconds(parsed.get("W") or ("10" if count == 1 else "1"))
    deadline = begin + 1000 * _parse_seconds(parsed.get("w")) if "w" in parsed else None
    size = int(parsed.get("s") or "56") + 8
    is_numeric = "n" in parsed or is_address(host)
    received, errors, number = 0, 0, 0
    while number < count and (deadline is None or context.sim.time < deadline):
        number += 1
        spend(_STEPS_PER_PACKET)
        if can_ping(context.sim, context.node, address):
            received += 1
            if "q" not in parsed:
                context.out(
                    f"{size} bytes from {_format_sender(context, address, is_numeric)}: icmp_seq={number} ttl=64 "
                    f"time={_format_round_trip(context, address)} ms\n"
                )
        elif not _is_silently_dropped(context, address):
            errors += 1
            source = get_source_address(context.sim, context.node, address)
            if "q" not in parsed:
                sender = _format_sender(context, source, is_numeric)
                context.out(f"From {sender} icmp_seq={number} Destination Host Unreachable\n")
        if number < count:
            pause = interval
        elif received == number:
            pause = 0
        else:
            pause = timeout
        if deadline is not None:
            pause = min(pause, (deadline - context.sim.time) / 1000)
        context.wait(pause)
    context.out(_format_statistics(host, number, received, errors, context.sim.time - begin))
    if received:
        time = _format_round_trip(context, address)
        context.out(f"rtt min/avg/max/mdev = {time}/{time}/{time}/0.000 ms\n")
    return 0 if received else 1


def _format_statistics(host: str, sent: int, received: int, errors: int, elapsed_ms: int) -> str:
    loss = 100 * (sent - received) // sent if sent else 0
    shown = f", +{errors} errors" if errors else ""
    return (
        f"\n--- {host} ping statistics ---\n"
        f"{sent} packets transmitted, {received} received{shown}, {loss}% packet loss, time {elapsed_ms}ms\n"
    )


def _format_sender(context: MachineContext, address: str, is_numeric: bool) -> str:
    names = [] if is_numeric else find_host_entry(context.machine, address)[1:]
    return f"{names[0]} ({address})" if names else address


def _parse_seconds(text: str) -> float:
    if not re.fullmatch(r"\d+(\.\d+)?", text):
        raise CommandUsageError(f"ping: bad timing interval: '{text}'", 2)
    return float(text)


def _format_round_trip(context: MachineContext, address: str) -> str:
    return "0.045" if find_machine(context.sim, context.node, address) == context.node else "0.312"


def _is_silently_dropped(context: MachineContext, address: str) -> bool:
    """Return whether packets are dropped without an error. A host that is down is reported as unreachable instead."""
    network = context.sim.network
    return (context.node, address) in network.unreachable or not passes_firewalls(
        context.sim, context.node, address, "icmp"
    )
