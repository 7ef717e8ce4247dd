"""Packet filter rules, the common model behind firewalld, ufw and iptables."""

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from ipaddress import IPv4Network, ip_address
from typing import Any, NamedTuple

from hasim.core.cib import Unsupported
from hasim.data import load_toml

SERVICES = {name: tuple(ports) for name, ports in load_toml("firewall_services").items()}
"""The ports of the services that can be opened by name."""

_FIELDS = {
    **dict.fromkeys(("-p", "--protocol"), "protocol"),
    **dict.fromkeys(("-s", "--source", "--src"), "source"),
    **dict.fromkeys(("-d", "--destination", "--dst"), "destination"),
    **dict.fromkeys(("-i", "-o", "--in-interface", "--out-interface"), "interface"),
    **dict.fromkeys(("--dport", "--dports", "--destination-port", "--destination-ports"), "ports"),
    **dict.fromkeys(("--sport", "--sports", "--source-port", "--source-ports"), "source_ports"),
    **dict.fromkeys(("--state", "--ctstate"), "states"),
    **dict.fromkeys(("-j", "--jump"), "target"),
    **dict.fromkeys(("-m", "--match", "--comment", "--reject-with", "--log-prefix"), ""),
}
"""The field of `FilterRule` that each iptables option sets."""


class Packet(NamedTuple):
    """A packet on an interface. Port 0 denotes an ephemeral port, and an empty address denotes an unknown host."""

    protocol: str
    port: int
    source: str = ""
    destination: str = ""
    interface: str = ""
    source_port: int = 0
    state: str = "NEW"

    def reverse(self) -> Packet:
        """Return the reply to this packet."""
        return Packet(self.protocol, self.source_port, self.destination, self.source, "", self.port, "ESTABLISHED")


@dataclass(frozen=True, slots=True)
class FilterRule:
    """An iptables-style filter rule. An empty field matches every packet. Ports are written as ``80,5404:5406``."""

    target: str = ""
    protocol: str = ""
    ports: str = ""
    source: str = ""
    destination: str = ""
    interface: str = ""
    source_ports: str = ""
    states: str = ""

    def matches(self, packet: Packet) -> bool:
        """Return whether the rule applies to a packet."""
        return (
            self.protocol in ("", packet.protocol)
            and self.interface in ("", packet.interface)
            and (not self.states or packet.state in self.states.split(","))
            and _has_port(self.ports, packet.port)
            and _has_port(self.source_ports, packet.source_port)
            and _has_address(self.source, packet.source)
            and _has_address(self.destination, packet.destination)
        )

    def format(self, chain: str) -> str:
        """Return the rule as a line of iptables-save."""
        options = {
            "-A": chain,
            "-s": self.source,
            "-d": self.destination,
            "-o" if chain == "OUTPUT" else "-i": self.interface,
            "-p": self.protocol,
            "-m multiport --sports" if "," in self.source_ports else f"-m {self.protocol} --sport": self.source_ports,
            "-m multiport --dports" if "," in self.ports else f"-m {self.protocol} --dport": self.ports,
            "-m state --state": self.states,
            "-j": self.target,
        }
        return " ".join(f"{option} {value}" for option, value in options.items() if value)


Chains = Mapping[str, tuple[FilterRule, ...]]
"""Rules by chain name: the iptables chains, their policies (such as ``INPUT policy``), ``firewalld`` and ``ufw``."""


def _has_port(ports: str, port: int) -> bool:
    ranges = (part.split(":") for part in ports.split(","))
    return not ports or any(int(limits[0]) <= port <= int(limits[-1]) for limits in ranges)


def _has_address(network: str, address: str) -> bool:
    try:
        return not network or ip_address(address) in IPv4Network(network)
    except ValueError:
        return False


def _split_long_options(words: Sequence[str]) -> list[str]:
    """Return the words with each ``--option=value`` split into the option and its value."""
    parts = []
    for word in words:
        if word.startswith("--"):
            parts += word.split("=", 1)
        else:
            parts.append(word)
    return parts


def parse_rule(words: Sequence[str]) -> FilterRule:
    """Parse the options of an iptables rule.

    Raises
    ------
    ValueError
        If an address or a port is invalid, or a value is missing.
    Unsupported
        If the rule has a match or a target that is not simulated.
    """
    fields: dict[str, Any] = {}
    rest = _split_long_options(words)
    while rest:
        option = rest.pop(0)
        if option not in _FIELDS:
            raise Unsupported(f"firewall rules with {option}")
        if not rest:
            raise ValueError(f'option "{option}" requires an argument')
        fields[_FIELDS[option]] = rest.pop(0)
    fields.pop("", None)
    if fields.get("target") not in ("ACCEPT", "DROP", "REJECT", "LOG"):
        raise Unsupported(f"firewall rules with the target {fields.get('target', '(none)')}")
    fields["protocol"] = fields.get("protocol", "").lower().replace("all", "")
    if fields["protocol"] not in ("", "tcp", "udp", "icmp", "igmp", "sctp", "vrrp"):
        raise Unsupported(f"firewall rules for the protocol {fields['protocol']}")
    for key in fields.keys() & {"source", "destination"}:
        fields[key] = str(IPv4Network(fields[key], strict=False)).replace("0.0.0.0/0", "")
    for key in fields.keys() & {"ports", "source_ports"}:
        if fields[key] in SERVICES:
            fields[key] = SERVICES[fields[key]][0].partition("/")[0].replace("-", ":")
        if not re.fullmatch(r"\d{1,5}(:\d{1,5})?(,\d{1,5}(:\d{1,5})?)*", fields[key]) or not fields["protocol"]:
            raise ValueError(f"invalid port/service `{fields[key]}' specified")
    return FilterRule(**fields)


def find_verdict(chains: Chains, names: Sequence[str], packet: Packet) -> str:
    """Return the target of the first rule in the chains that accepts or denies a packet, or "" if none does."""
    rules = (rule for name in names for rule in chains.get(name, ()))
    return next((rule.target for rule in rules if rule.target != "LOG" and rule.matches(packet)), "")
