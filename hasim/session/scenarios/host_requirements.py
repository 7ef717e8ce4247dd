"""What a user's own configuration needs on its servers, read from the configuration alone."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cached_property
from ipaddress import IPv4Address, IPv4Network
from typing import Final

from hasim.cib import Cib, Element
from hasim.pacemaker.agents import format_agent_name, list_agents
from hasim.pacemaker.primitives import list_primitives

SOFTWARE_FENCE_AGENTS: Final = frozenset({"stonith:null", "stonith:fence_dummy", "stonith:ssh", "stonith:external/ssh"})
"""Fence agents that need no hardware."""
SBD_FENCE_AGENTS: Final = frozenset({"stonith:external/sbd", "stonith:fence_sbd", "stonith:fence_watchdog"})
"""Fence agents that need SBD, which the servers get."""

APACHE: Final = "ocf:heartbeat:apache"
APACHE_FILE: Final = "/etc/httpd/conf/httpd.conf"
APACHE_STATUS: Final = re.compile(r"(http://(localhost|127\.0\.0\.1)(:80)?/server-status)?")
ADDRESS_AGENTS: Final = frozenset({"ocf:heartbeat:IPaddr2", "ocf:heartbeat:IPaddr"})
PING: Final = "ocf:pacemaker:ping"
UNIT_NAME: Final = re.compile(r"[\w@:-]+(\.[\w-]+)*")
NON_SERVICE_SUFFIXES: Final = (
    ".socket",
    ".mount",
    ".automount",
    ".timer",
    ".path",
    ".slice",
    ".scope",
    ".swap",
    ".target",
)
DEFAULT_PREFIX: Final = 24


@dataclass(frozen=True, slots=True)
class VirtualIp:
    """A floating address, its network, and the interface that it must be on ("" for any)."""

    ip: IPv4Address
    network: IPv4Network
    nic: str


def get_agent_name(primitive: Element) -> str:
    """The full name of a primitive's agent."""
    return format_agent_name(primitive.get("class") or "", primitive.get("provider") or "", primitive.get("type") or "")


def list_parameter_values(primitive: Element, *names: str) -> list[str]:
    """All values of a primitive's parameters with these names; there can be several if rules select them."""
    pairs = [pair for block in primitive.all("instance_attributes") for pair in block.all("nvpair")]
    return [(pair.get("value") or "").strip() for pair in pairs if pair.get("name") in names]


class HostRequirements:
    """What one configuration needs on its servers."""

    def __init__(self, cib: Cib) -> None:
        self.primitives = [one for one in list_primitives(cib) if one.get("class") and one.get("type")]

    @cached_property
    def stub_agents(self) -> frozenset[str]:
        """The agents that a stand-in has to replace."""
        return frozenset(get_agent_name(one) for one in self.primitives if not self._is_simulated(get_agent_name(one)))

    def _is_simulated(self, agent: str) -> bool:
        kind, _, name = agent.partition(":")
        if kind in ("systemd", "service"):
            return UNIT_NAME.fullmatch(name) is not None and not name.endswith(NON_SERVICE_SUFFIXES)
        if kind == "lsb":
            return UNIT_NAME.fullmatch(name) is not None
        if agent in ADDRESS_AGENTS:
            return all(_parse_virtual_ips(one) is not None for one in self._select_by_agent(agent))
        if agent == APACHE:
            return all(_is_default_apache(one) for one in self._select_by_agent(agent))
        known = list_agents().get(agent)
        return agent in SOFTWARE_FENCE_AGENTS | SBD_FENCE_AGENTS or (known is not None and known.fits_any_server)

    def _select_by_agent(self, *agents: str) -> Iterator[Element]:
        return (one for one in self.primitives if get_agent_name(one) in agents)

    def list_service_names(self, *classes: str) -> list[str]:
        """The names of the systemd units or init scripts that are resources, without those that have a stand-in."""
        chosen = (one for one in self.primitives if one.get("class") in classes)
        return sorted({one.get("type") or "" for one in chosen if get_agent_name(one) not in self.stub_agents})

    @cached_property
    def virtual_ips(self) -> list[VirtualIp]:
        """The floating addresses."""
        agents = ADDRESS_AGENTS - self.stub_agents
        return [found for one in self._select_by_agent(*agents) for found in _parse_virtual_ips(one) or ()]

    @cached_property
    def connections(self) -> dict[str, tuple[str, str]]:
        """Where each Pacemaker Remote node is looked for: an address or a name, and a port ("" for the usual ones)."""
        found = {}
        for one in self._select_by_agent("ocf:pacemaker:remote"):
            found[one.id] = (
                next(iter(list_parameter_values(one, "server", "addr")), ""),
                next(iter(list_parameter_values(one, "port")), ""),
            )
        return found

    @cached_property
    def hosts(self) -> frozenset[str]:
        """The other hosts on the network: those that are pinged, and fence devices with an address."""
        pinged = (
            word
            for one in self._select_by_agent(PING)
            for text in list_parameter_values(one, "host_list")
            for word in text.split()
        )
        fences = (one for one in self.primitives if one.get("class") == "stonith")
        devices = (text for one in fences for text in list_parameter_values(one, "ip", "ipaddr"))
        return frozenset({*pinged, *devices} - {""})


def _parse_virtual_ips(primitive: Element) -> list[VirtualIp] | None:
    """The addresses of an IPaddr2 resource; None if hasim does not support one of them (IPv6, or a name)."""
    nic = next(iter(list_parameter_values(primitive, "nic")), "")
    mask = next(iter(list_parameter_values(primitive, "cidr_netmask", "netmask")), "")
    found = []
    for text in list_parameter_values(primitive, "ip"):
        try:
            ip = IPv4Address(text)
            network = IPv4Network(f"{text}/{mask or DEFAULT_PREFIX}", strict=False)
        except ValueError:
            return None
        found.append(VirtualIp(ip, network, nic))
    return found


def _is_default_apache(primitive: Element) -> bool:
    """Whether the resource uses Apache as it is configured on the simulated servers."""
    files = list_parameter_values(primitive, "configfile")
    urls = list_parameter_values(primitive, "statusurl")
    own = list_parameter_values(primitive, "httpd", "envfiles", "options", "port", "testurl", "testregex", "use_ipv6")
    return all(each == APACHE_FILE for each in files) and all(map(APACHE_STATUS.fullmatch, urls)) and not own


def find_addresses(cib: Cib) -> frozenset[str]:
    """All IPv4 addresses in a configuration."""
    pairs = (element.get("value") or "" for element in cib.configuration.walk() if element.tag == "nvpair")
    return frozenset(word for text in pairs for word in re.findall(r"\d+\.\d+\.\d+\.\d+", text))


def read_cluster_name(cib: Cib) -> str:
    """The cluster's name from its properties; "" if there is none, or none that corosync.conf can have."""
    pairs = (pair for block in cib.crm_config.all("cluster_property_set") for pair in block.all("nvpair"))
    name = next((pair.get("value") or "" for pair in pairs if pair.get("name") == "cluster-name"), "")
    return name if re.fullmatch(r"[\w.-]+", name) else ""
