"""The configuration of firewalld and ufw, and its translation into packet filter rules."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import replace
from html import escape, unescape
from typing import TYPE_CHECKING

from hasim.core.cib import Unsupported
from hasim.i18n.notices import format_notice
from hasim.simulator.engine import on
from hasim.simulator.linux.events import MachineBooted, NetworkChanged, UnitChanged
from hasim.simulator.linux.machine import COROSYNC_PORT
from hasim.simulator.linux.network.packet_filter import SERVICES, FilterRule, parse_rule

if TYPE_CHECKING:
    from hasim.simulator.engine import ScheduledEvent
    from hasim.simulator.linux.filesystem import FileSystem
    from hasim.simulator.linux.machine import Machine, ZoneSettings
    from hasim.simulator.linux.mutable_world import MutableWorld

ZONES = ("block", "dmz", "drop", "external", "home", "internal", "public", "trusted", "work")
FIREWALLD = "/etc/firewalld"
OPEN_MARKER = f"{FIREWALLD}/hasim-open"
"""The path of a marker file that disables all firewalld filtering while it exists.

Some tutorials add rules, which requires a running firewalld. Others assume an image that has no firewall.
"""
ALLOW_CLUSTER = "firewall-cmd --permanent --add-service=high-availability && firewall-cmd --reload"
UFW_CONF, UFW_RULES = "/etc/ufw/ufw.conf", "/etc/ufw/user.rules"
_TARGETS = {"block": "REJECT", "drop": "DROP", "trusted": "ACCEPT"}
_ATTRIBUTES = {"source": "address", "service": "name", "interface": "name"}
_ALWAYS_ACCEPTED = FilterRule("ACCEPT", states="ESTABLISHED")
_PING = FilterRule("ACCEPT", "icmp")
_RICH_RULE = re.compile(
    r"rule(?: family=ipv4)?(?: source address=(?P<source>\S+))?(?: destination address=(?P<destination>\S+))?"
    r"(?: service name=(?P<service>\S+)| port (?=.*\bport=(?P<port>\S+))(?=.*\bprotocol=(?P<transport>\S+))\S+ \S+"
    r"| protocol value=(?P<protocol>\S+))?(?: log(?: \w+=\S+)*)? (?P<target>accept|drop|reject)(?: type=\S+)?"
)


def set_chains(sim: MutableWorld, node: str, changes: dict[str, tuple[FilterRule, ...]]) -> None:
    """Replace some of a machine's chains and emit a network change."""
    machine = sim.machines[node]
    chains = {name: rules for name, rules in {**machine.chains, **changes}.items() if rules}
    sim.machines[node] = replace(machine, chains=chains)
    sim.emit(NetworkChanged(), node)


def read_option(files: FileSystem, path: str, name: str, default: str) -> str:
    """Return the last value of ``NAME=VALUE`` in a file, or the default."""
    values = re.findall(rf"^{name}=(\w+)", files.read(path) if files.is_file(path) else "", re.MULTILINE)
    return values[-1] if values else default


# -- firewalld --


def get_default_zone(files: FileSystem) -> str:
    """Return the default zone, which applies to interfaces without an assigned zone."""
    return read_option(files, f"{FIREWALLD}/firewalld.conf", "DefaultZone", "public")


def _get_zone_path(zone: str) -> str:
    return f"{FIREWALLD}/zones/{zone}.xml" if zone else f"{FIREWALLD}/direct.xml"


def _read_elements(files: FileSystem, path: str) -> Iterator[tuple[str, str]]:
    """Yield the kind and value of each empty element of a zone or service file."""
    for kind, text in re.findall(r"<([\w-]+) ([^<>]*)/>", files.read(path)):
        values = dict(re.findall(r'(\w+)="([^"]*)"', text))
        if kind == "port":
            yield kind, f"{values.get('port')}/{values.get('protocol')}"
        else:
            yield kind, unescape(values.get(_ATTRIBUTES.get(kind, "value"), ""))


def read_permanent_settings(files: FileSystem) -> ZoneSettings:
    """Return firewalld's permanent configuration. Zones without a file have their default services."""
    settings: set[tuple[str, str, str]] = set()
    for zone in ("", *ZONES):
        if files.is_file(_get_zone_path(zone)):
            settings.update((zone, *element) for element in _read_elements(files, _get_zone_path(zone)))
        elif zone and zone not in _TARGETS:
            settings.update((zone, "service", name) for name in ("dhcpv6-client", "ssh"))
    return frozenset(settings)


def with_permanent_settings(machine: Machine, settings: ZoneSettings, now: float) -> Machine:
    """Return a copy whose zone files hold these settings."""
    for zone in sorted({setting[0] for setting in settings ^ read_permanent_settings(machine.files)}):
        lines = ['<?xml version="1.0" encoding="utf-8"?>', "<zone>", f"  <short>{zone.capitalize()}</short>"]
        for _, kind, value in sorted(setting for setting in settings if setting[0] == zone):
            port, _, protocol = value.partition("/")
            other = f'{_ATTRIBUTES.get(kind, "value")}="{escape(value)}"'
            lines.append(f'  <port protocol="{protocol}" port="{port}"/>' if kind == "port" else f"  <{kind} {other}/>")
        machine = machine.with_file(_get_zone_path(zone), "\n".join([*lines, "</zone>", ""]), now=now)
    return machine


def list_values(settings: ZoneSettings, zone: str, kind: str) -> list[str]:
    """Return the sorted values of one kind of setting in a zone."""
    return sorted(setting[2] for setting in settings if setting[:2] == (zone, kind))


def get_target(settings: ZoneSettings, zone: str) -> str:
    """Return a zone's target for packets that match no rule."""
    return next(iter(list_values(settings, zone, "target")), _TARGETS.get(zone, "default"))


def find_zone(machine: Machine, settings: ZoneSettings, interface: str) -> str:
    """Return the zone of an interface."""
    assigned = (zone for zone in ZONES if (zone, "interface", interface) in settings)
    return next(assigned, get_default_zone(machine.files))


def translate_setting(files: FileSystem, kind: str, value: str) -> list[FilterRule]:
    """Return the rules for a setting of a zone. Raises ValueError with firewalld's message if it is invalid."""
    if kind == "service":
        path = f"{FIREWALLD}/services/{value}.xml"
        if not files.is_file(path) and value not in SERVICES:
            raise ValueError(f"INVALID_SERVICE: {value}")
        ports = [v for k, v in _read_elements(files, path) if k == "port"] if files.is_file(path) else SERVICES[value]
        return [rule for port in ports for rule in translate_setting(files, "port", port)]
    if kind == "port":
        if (match := re.fullmatch(r"(\d{1,5}(?:-\d{1,5})?)/(tcp|udp|sctp|dccp)", value)) is None:
            raise ValueError(f"INVALID_PORT: {value}")
        return [FilterRule("ACCEPT", match[2], match[1].replace("-", ":"))]
    if kind == "rich-rule":
        return _translate_rich_rule(files, value)
    if kind == "source":
        return [_parse_addresses("ACCEPT", value, None)]
    if kind == "rule":
        return [parse_rule(value.split()[4:])]
    return [FilterRule("ACCEPT", value)] if kind == "protocol" else []


def _parse_addresses(target: str, source: str | None, destination: str | None) -> FilterRule:
    try:
        return parse_rule(["-j", target, "-s", source or "0.0.0.0/0", "-d", destination or "0.0.0.0/0"])
    except ValueError:
        raise ValueError(f"INVALID_ADDR: {source or destination}") from None


def _translate_rich_rule(files: FileSystem, text: str) -> list[FilterRule]:
    match = _RICH_RULE.fullmatch(" ".join(re.sub(r"[\"'\\]", "", text).split()))
    if match is None:
        raise Unsupported(f"the rich rule {text!r}")
    base = _parse_addresses(match["target"].upper(), match["source"], match["destination"])
    values = {**match.groupdict(), "port": match["port"] and f"{match['port']}/{match['transport']}"}
    kinds = [kind for kind in ("service", "port", "protocol") if values[kind]]
    rules = translate_setting(files, kinds[0], values[kinds[0]]) if kinds else [base]
    return [replace(base, protocol=rule.protocol, ports=rule.ports) for rule in rules]


def _translate_all(files: FileSystem, settings: ZoneSettings, zone: str, *kinds: str) -> Iterator[FilterRule]:
    for kind in kinds:
        for value in list_values(settings, zone, kind):
            try:
                yield from translate_setting(files, kind, value)
            except ValueError, Unsupported:
                continue  # firewalld skips invalid entries in files that were edited by hand.


def _build_zone_rules(files: FileSystem, settings: ZoneSettings, zone: str, scope: FilterRule) -> Iterator[FilterRule]:
    """Yield a zone's rules, restricted to the source or interface of ``scope``. Denials come first."""
    rules = list(_translate_all(files, settings, zone, "rich-rule", "service", "port", "protocol"))
    rules.sort(key=lambda rule: rule.target == "ACCEPT")
    target = get_target(settings, zone)
    rules += [_PING, FilterRule("REJECT")] if target == "default" else [FilterRule(target)]
    return (replace(rule, source=rule.source or scope.source, interface=scope.interface) for rule in rules)


def apply_settings(sim: MutableWorld, node: str, settings: ZoneSettings) -> None:
    """Make these settings firewalld's runtime configuration."""
    machine = sim.machines[node] = replace(sim.machines[node], zones=settings)
    set_chains(sim, node, _build_chains(machine, settings))


def with_boot_rules(machine: Machine) -> Machine:
    """Return a copy of a prebuilt machine with firewalld's boot-time rules loaded, if firewalld is running."""
    if not machine.is_active("firewalld.service"):
        return machine
    settings = read_permanent_settings(machine.files)
    chains = {name: rules for name, rules in _build_chains(machine, settings).items() if rules}
    return replace(machine, zones=settings, chains=chains)


def enforce_rules(sim: MutableWorld, node: str, settings: ZoneSettings) -> str:
    """Start enforcing the settings in a firewalld that has allowed all traffic since its installation.

    Return a notice for the user, or "" if the rules are already enforced.
    """
    machine = sim.machines[node]
    if not machine.files.is_file(OPEN_MARKER):
        return ""
    notice = format_notice("firewall-enforced", node=node)
    if machine.is_active("corosync.service") and _would_block(sim, node, settings, f"{COROSYNC_PORT}/udp"):
        notice = format_notice("firewall-blocks", node=node, command=ALLOW_CLUSTER)
    sim.machines[node] = machine.without_file(OPEN_MARKER)
    apply_settings(sim, node, settings)
    return notice + "\n"


def describe_bypass(sim: MutableWorld, node: str, port: str) -> str:
    """Return a notice if a cluster port, such as ``2224/tcp``, is open only because of `OPEN_MARKER`, or else ""."""
    machine = sim.machines[node]
    is_open = machine.is_active("firewalld.service") and machine.files.is_file(OPEN_MARKER)
    if not is_open or not _would_block(sim, node, machine.zones, port):
        return ""
    return format_notice("firewall-bypassed", node=node, port=port, command=ALLOW_CLUSTER) + "\n"


def _would_block(sim: MutableWorld, node: str, settings: ZoneSettings, port: str) -> bool:
    """Return whether these settings reject a port for one of the other machines."""
    machine = replace(sim.machines[node], chains=_translate_settings(sim.machines[node], settings))
    return any(machine.is_blocking(port, address) for name, address in sim.network.addresses.items() if name != node)


def _build_chains(machine: Machine, settings: ZoneSettings) -> dict[str, tuple[FilterRule, ...]]:
    if machine.is_active("firewalld.service") and not machine.files.is_file(OPEN_MARKER):
        return _translate_settings(machine, settings)
    return {"firewalld": (), "firewalld OUTPUT": ()}


def _translate_settings(machine: Machine, settings: ZoneSettings) -> dict[str, tuple[FilterRule, ...]]:
    """Translate firewalld's settings into chains. Zones bound to a source precede the others."""
    chains: dict[str, list[FilterRule]] = {"firewalld": [], "firewalld OUTPUT": []}
    if ("", "panic", "") in settings:
        chains = {name: [FilterRule("DROP")] for name in chains}
    chains["firewalld"].append(_ALWAYS_ACCEPTED)
    for direct in list_values(settings, "", "rule"):
        name = "firewalld OUTPUT" if " OUTPUT" in direct else "firewalld"
        chains[name] += _translate_all(machine.files, frozenset({("", "rule", direct)}), "", "rule")
    scopes = [(zone, rule) for zone in ZONES for rule in _translate_all(machine.files, settings, zone, "source")]
    scopes += [(find_zone(machine, settings, i.name), FilterRule(interface=i.name)) for i in machine.interfaces[1:]]
    for zone, scope in scopes:
        chains["firewalld"] += _build_zone_rules(machine.files, settings, zone, scope)
    return {name: tuple(rules) for name, rules in chains.items()}


@on(UnitChanged)
def _on_firewalld_change(sim: MutableWorld, event: ScheduledEvent[UnitChanged]) -> None:
    if event.data.unit == "firewalld.service":
        apply_settings(sim, event.node, read_permanent_settings(sim.machines[event.node].files))


# -- ufw --


def read_ufw_rules(files: FileSystem) -> list[FilterRule]:
    """Return the rules that were added with ufw, in order."""
    if not files.is_file(UFW_RULES):
        return []
    rules = []
    for line in files.read(UFW_RULES).splitlines():
        try:
            rules.append(parse_rule(line.split()[2:]))
        except ValueError, Unsupported:
            continue
    return rules


def apply_ufw(sim: MutableWorld, node: str) -> None:
    """Load ufw's rules if it is enabled, and unload them otherwise."""
    files = sim.machines[node].files
    if read_option(files, UFW_CONF, "ENABLED", "no") == "yes":
        policy = FilterRule(read_option(files, UFW_CONF, "DEFAULT_INPUT_POLICY", "DROP"))
        set_chains(sim, node, {"ufw": (_ALWAYS_ACCEPTED, _PING, *read_ufw_rules(files), policy)})
    elif "ufw" in sim.machines[node].chains:
        set_chains(sim, node, {"ufw": ()})


@on(MachineBooted)
def _load_ufw(sim: MutableWorld, event: ScheduledEvent[MachineBooted]) -> None:
    apply_ufw(sim, event.node)
