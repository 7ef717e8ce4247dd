"""The program ping."""

from __future__ import annotations

import re

from hasim.linux.execution_budget import spend
from hasim.linux.programs.command import CommandUsageError, ParsedOptions, command, getopt, parse_integer
from hasim.linux.programs.machine_context import MachineContext
from hasim.linux.reachability import can_ping, find_machine, get_source_address, resolve

_PACKET = 50
"""The steps of the budget that a packet costs."""
_HEADERS = 28
"""The size of a packet's headers in bytes."""
_SCREEN = 4
"""The number of packets that ping sends without ``-c``; the real one would not stop."""


@command("ping")
def ping(context: MachineContext, arguments: list[str]) -> int:
    """ping [-c COUNT] [-i INTERVAL] [-W TIMEOUT] [-w DEADLINE] [-q] [-n] [-s SIZE] HOST"""
    parsed = getopt("ping", arguments, "c:i:W:w:qs:", idle="n 4 t= v", refused="I= b f 6", status=2)
    if not parsed.operands:
        raise CommandUsageError("Usage: ping [-c count] [-i interval] [-W timeout] [-w deadline] [-q] destination", 2)
    host = parsed.operands[-1]
    address = resolve(context.stage, context.node, host)
    if address is None:
        raise CommandUsageError(f"ping: {host}: Name or service not known", 2)
    if not address.startswith("127.") and context.machine.addresses == ():
        raise CommandUsageError("connect: Network is unreachable", 2)
    endless = (
        str(round(_parse_seconds(parsed.get("w")) / _parse_seconds(parsed.get("i") or "1")))
        if "w" in parsed
        else str(_SCREEN)
    )
    count = parse_integer("ping", parsed.get("c") or endless, "bad number of packets to transmit", 2)
    size = parse_integer("ping", parsed.get("s") or "56", "bad packet size", 2)
    context.out(f"PING {host} ({address}) {size}({size + _HEADERS}) bytes of data.\n")
    return _send_packets(context, parsed, host, address, count)


def _send_packets(context: MachineContext, parsed: ParsedOptions, host: str, address: str, count: int) -> int:
    begin = context.stage.time
    interval = _parse_seconds(parsed.get("i") or "1")
    timeout = _parse_seconds(parsed.get("W") or ("10" if count == 1 else "1"))
    deadline = begin + 1000 * _parse_seconds(parsed.get("w")) if "w" in parsed else None
    size = int(parsed.get("s") or "56") + 8
    received, errors, number = 0, 0, 0
    while number < count and (deadline is None or context.stage.time < deadline):
        number += 1
        spend(_PACKET)
        if can_ping(context.stage, context.node, address):
            received += 1
            if "q" not in parsed:
                context.out(
                    f"{size} bytes from {address}: icmp_seq={number} ttl=64 "
                    f"time={_format_round_trip(context, address)} ms\n"
                )
        elif not _is_silently_dropped(context, address):
            errors += 1
            source = get_source_address(context.stage, context.node, address)
            if "q" not in parsed:
                context.out(f"From {source} icmp_seq={number} Destination Host Unreachable\n")
        pause = interval if number < count else 0 if received == number else timeout
        if deadline is not None:
            pause = min(pause, (deadline - context.stage.time) / 1000)
        context.wait(pause)
    count = number
    loss = 100 * (count - received) // count if count else 0
    context.out(f"\n--- {host} ping statistics ---\n")
    shown = f", +{errors} errors" if errors else ""
    elapsed = context.stage.time - begin
    context.out(f"{count} packets transmitted, {received} received{shown}, {loss}% packet loss, time {elapsed}ms\n")
    if received:
        time = _format_round_trip(context, address)
        context.out(f"rtt min/avg/max/mdev = {time}/{time}/{time}/0.000 ms\n")
    return 0 if received else 1


def _parse_seconds(text: str) -> float:
    if not re.fullmatch(r"\d+(\.\d+)?", text):
        raise CommandUsageError(f"ping: bad timing interval: '{text}'", 2)
    return float(text)


def _format_round_trip(context: MachineContext, address: str) -> str:
    return "0.045" if find_machine(context.stage, context.node, address) == context.node else "0.312"


def _is_silently_dropped(context: MachineContext, address: str) -> bool:
    """Whether packets are lost without an error message; a host that is down is reported as unreachable instead."""
    network = context.stage.network
    return (context.node, address) in network.unreachable
