"""What a user's own configuration needs on its servers, read from the configuration alone."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cached_property
from ipaddress import IPv4Address, IPv4Network
from typing import Final

from hasim.cib import Cib, Element
from hasim.pacemaker.agents import full_name, registered
from hasim.pacemaker.primitives import primitives

FENCES_ALONE: Final = frozenset({"stonith:null", "stonith:fence_dummy", "stonith:ssh", "stonith:external/ssh"})
"""Fence agents that need no hardware."""
FENCES_BY_SBD: Final = frozenset({"stonith:external/sbd", "stonith:fence_sbd", "stonith:fence_watchdog"})
"""Fence agents that need SBD, which the servers get."""

APACHE: Final = "ocf:heartbeat:apache"
APACHE_FILE: Final = "/etc/httpd/conf/httpd.conf"
APACHE_STATUS: Final = re.compile(r"(http://(localhost|127\.0\.0\.1)(:80)?/server-status)?")
ADDRESS_AGENTS: Final = frozenset({"ocf:heartbeat:IPaddr2", "ocf:heartbeat:IPaddr"})
PING: Final = "ocf:pacemaker:ping"
UNIT: Final = re.compile(r"[\w@:-]+(\.[\w-]+)*")
OTHER_UNITS: Final = (".socket", ".mount", ".automount", ".timer", ".path", ".slice", ".scope", ".swap", ".target")
USUAL_PREFIX: Final = 24


@dataclass(frozen=True, slots=True)
class Floating:
    """A floating address, its network, and the interface that it must be on ("" for any)."""

    ip: IPv4Address
    network: IPv4Network
    nic: str


def agent_of(primitive: Element) -> str:
    """The full name of a primitive's agent."""
    return full_name(primitive.get("class") or "", primitive.get("provider") or "", primitive.get("type") or "")


def values(primitive: Element, *names: str) -> list[str]:
    """All values of a primitive's parameters with these names; there can be several if rules select them."""
    pairs = [pair for block in primitive.all("instance_attributes") for pair in block.all("nvpair")]
    return [(pair.get("value") or "").strip() for pair in pairs if pair.get("name") in names]


class Needs:
    """What one configuration needs on its servers."""

    def __init__(self, cib: Cib) -> None:
        self.primitives = [one for one in primitives(cib) if one.get("class") and one.get("type")]

    @cached_property
    def stand_ins(self) -> frozenset[str]:
        """The agents that a stand-in has to replace."""
        return frozenset(agent_of(one) for one in self.primitives if not self._modelled(agent_of(one)))

    def _modelled(self, agent: str) -> bool:
        kind, _, name = agent.partition(":")
        if kind in ("systemd", "service"):
            return UNIT.fullmatch(name) is not None and not name.endswith(OTHER_UNITS)
        if kind == "lsb":
            return UNIT.fullmatch(name) is not None
        if agent in ADDRESS_AGENTS:
            return all(_floating(one) is not None for one in self._of(agent))
        if agent == APACHE:
            return all(_usual_apache(one) for one in self._of(agent))
        known = registered().get(agent)
        return agent in FENCES_ALONE | FENCES_BY_SBD or (known is not None and known.fits_any_server)

    def _of(self, *agents: str) -> Iterator[Element]:
        return (one for one in self.primitives if agent_of(one) in agents)

    def names(self, *classes: str) -> list[str]:
        """The names of the systemd units or init scripts that are resources, without those that have a stand-in."""
        chosen = (one for one in self.primitives if one.get("class") in classes)
        return sorted({one.get("type") or "" for one in chosen if agent_of(one) not in self.stand_ins})

    @cached_property
    def floating(self) -> list[Floating]:
        """The floating addresses."""
        agents = ADDRESS_AGENTS - self.stand_ins
        return [found for one in self._of(*agents) for found in _floating(one) or ()]

    @cached_property
    def connections(self) -> dict[str, tuple[str, str]]:
        """Where each Pacemaker Remote node is looked for: an address or a name, and a port ("" for the usual ones)."""
        found = {}
        for one in self._of("ocf:pacemaker:remote"):
            found[one.id] = next(iter(values(one, "server", "addr")), ""), next(iter(values(one, "port")), "")
        return found

    @cached_property
    def hosts(self) -> frozenset[str]:
        """The other hosts on the network: those that are pinged, and fence devices with an address."""
        pinged = (word for one in self._of(PING) for text in values(one, "host_list") for word in text.split())
        fences = (one for one in self.primitives if one.get("class") == "stonith")
        devices = (text for one in fences for text in values(one, "ip", "ipaddr"))
        return frozenset({*pinged, *devices} - {""})


def _floating(primitive: Element) -> list[Floating] | None:
    """The addresses of an IPaddr2 resource; None if hasim does not support one of them (IPv6, or a name)."""
    nic = next(iter(values(primitive, "nic")), "")
    mask = next(iter(values(primitive, "cidr_netmask", "netmask")), "")
    found = []
    for text in values(primitive, "ip"):
        try:
            ip = IPv4Address(text)
            network = IPv4Network(f"{text}/{mask or USUAL_PREFIX}", strict=False)
        except ValueError:
            return None
        found.append(Floating(ip, network, nic))
    return found


def _usual_apache(primitive: Element) -> bool:
    """Whether the resource uses Apache as it is configured on the simulated servers."""
    files = values(primitive, "configfile")
    urls = values(primitive, "statusurl")
    own = values(primitive, "httpd", "envfiles", "options", "port", "testurl", "testregex", "use_ipv6")
    return all(each == APACHE_FILE for each in files) and all(map(APACHE_STATUS.fullmatch, urls)) and not own


def addresses_in(cib: Cib) -> frozenset[str]:
    """All IPv4 addresses in a configuration."""
    pairs = (element.get("value") or "" for element in cib.configuration.walk() if element.tag == "nvpair")
    return frozenset(word for text in pairs for word in re.findall(r"\d+\.\d+\.\d+\.\d+", text))


def cluster_name_in(cib: Cib) -> str:
    """The cluster's name from its properties; "" if there is none, or none that corosync.conf can have."""
    pairs = (pair for block in cib.crm_config.all("cluster_property_set") for pair in block.all("nvpair"))
    name = next((pair.get("value") or "" for pair in pairs if pair.get("name") == "cluster-name"), "")
    return name if re.fullmatch(r"[\w.-]+", name) else ""
