"""The services and ports allowed in firewalld's public zone."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

from hasim.linux.events import NetworkChanged, UnitChanged
from hasim.linux.fast_replace import replace
from hasim.linux.filesystem import FileSystem
from hasim.linux.mutable_world import on

if TYPE_CHECKING:
    from hasim.linux.mutable_world import MutableWorld
    from hasim.linux.world import ScheduledEvent

ZONE = "/etc/firewalld/zones/public.xml"
STOCK = frozenset({"ssh", "dhcpv6-client"})
SERVICES = frozenset(
    {*STOCK, "high-availability", "http", "https", "dns", "nfs", "ntp", "mysql", "postgresql", "samba"}
)
"""The services that firewalld knows by name, as far as they matter here."""


def read_permanent_rules(files: FileSystem) -> frozenset[str]:
    """Return the services and ports (such as ``80/tcp``) in the zone file, or the defaults without one."""
    if not files.is_file(ZONE):
        return STOCK
    text = files.read(ZONE)
    ports = {f"{port}/{protocol}" for protocol, port in re.findall(r'<port protocol="(\w+)" port="([\d-]+)"', text)}
    return frozenset(re.findall(r'<service name="([\w-]+)"', text)) | ports


def format_zone_file(opened: frozenset[str]) -> str:
    """Return the text of the zone's file for these services and ports."""
    lines = ['<?xml version="1.0" encoding="utf-8"?>', "<zone>", "  <short>Public</short>"]
    for rule in sorted(opened):
        port, slash, protocol = rule.partition("/")
        lines.append(f'  <port protocol="{protocol}" port="{port}"/>' if slash else f'  <service name="{rule}"/>')
    return "\n".join([*lines, "</zone>", ""])


@on(UnitChanged)
def _on_firewalld_change(stage: MutableWorld, event: ScheduledEvent[UnitChanged]) -> None:
    """Apply the zone file when firewalld starts or stops, and emit a network change."""
    if event.data.unit == "firewalld.service":
        machine = stage.machines[event.node]
        stage.machines[event.node] = replace(machine, opened=read_permanent_rules(machine.files))
        stage.emit(NetworkChanged(), event.node)
