"""Derivation of the software, addresses and hosts that an imported configuration requires."""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cached_property
from ipaddress import IPv4Address, IPv4Network
from typing import Final

from hasim.core.cib import Cib, Element
from hasim.core.cib.edits.nvpairs import find_pairs
from hasim.core.cib.timestamp import read_timestamp
from hasim.core.scheduler.unpack.bundle_config import build_address, read_bundle
from hasim.core.scheduler.working_set import WorkingSet
from hasim.replay.scenarios.agent_selection import find_unsuitable_agents
from hasim.replay.scenarios.recorded_status import unpack_recorded_status
from hasim.simulator.stack.agents import format_agent_name, list_agents
from hasim.simulator.stack.primitive_lookup import list_primitives

SOFTWARE_FENCE_AGENTS: Final = frozenset({"stonith:null", "stonith:fence_dummy", "stonith:ssh", "stonith:external/ssh"})
"""Fence agents that need no hardware."""
SBD_FENCE_AGENTS: Final = frozenset({"stonith:external/sbd", "stonith:fence_sbd", "stonith:fence_watchdog"})
"""Fence agents that need SBD, which is then set up on the servers."""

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
    """A virtual IP address, its network, and its interface (empty for any)."""

    ip: IPv4Address
    network: IPv4Network
    nic: str
    has_netmask: bool

    @property
    def required_network(self) -> IPv4Network:
        """The addresses that a node's subnet must contain for the agent to find the interface or the netmask."""
        return self.network if self.has_netmask else IPv4Network(self.ip)


def get_agent_name(primitive: Element) -> str:
    """Return the ``class:provider:type`` name of a primitive's agent."""
    return format_agent_name(primitive.get("class") or "", primitive.get("provider") or "", primitive.get("type") or "")


def list_parameter_values(primitive: Element, *names: str) -> list[str]:
    """Return all values of the named parameters. A parameter can have several values if rules select among them."""
    matches = find_pairs(primitive, "instance_attributes")
    return [match.value.strip() for match in matches if match.pair.get("name") in names]


def _get_first_value(primitive: Element, *names: str) -> str:
    """Return the first value of any of the named parameters, or ""."""
    values = list_parameter_values(primitive, *names)
    return values[0] if values else ""


def read_first_property(cib: Cib, name: str) -> str:
    """Return the first value of a cluster property without evaluating rules, or "" if it is not set."""
    matches = find_pairs(cib.crm_config, "cluster_property_set", name)
    return matches[0].value if matches else ""


class HostRequirements:
    """The software, addresses, and hosts that a configuration requires on its servers."""

    def __init__(self, cib: Cib) -> None:
        status = unpack_recorded_status(cib, read_timestamp(cib))
        primitives = [*list_primitives(cib), *_iter_bundle_addresses(cib), *_iter_orphans(status)]
        self.primitives = [primitive for primitive in primitives if primitive.get("class") and primitive.get("type")]
        self._unsuitable = find_unsuitable_agents(status) if status is not None else set()

    @cached_property
    def stub_agents(self) -> frozenset[str]:
        """The agents that must be replaced by stubs."""
        agents = map(get_agent_name, self.primitives)
        return frozenset(agent for agent in agents if not self._is_simulated(agent))

    def _is_simulated(self, agent: str) -> bool:
        """Return whether the simulator can run every resource of an agent, so that it needs no stub.

        `agent` is a full name, such as "ocf:heartbeat:IPaddr2" or "systemd:nginx".
        """
        primitives = list(self._select_by_agent(agent))
        if agent in self._unsuitable or any(map(_launches_guest, primitives)):
            return False
        agent_class, _, name = agent.partition(":")
        if agent_class in ("systemd", "service"):
            return UNIT_NAME.fullmatch(name) is not None and not name.endswith(NON_SERVICE_SUFFIXES)
        if agent_class == "lsb":
            return UNIT_NAME.fullmatch(name) is not None
        if agent in ADDRESS_AGENTS:  # Only IPv4 addresses are supported.
            return all(_parse_virtual_ips(primitive) is not None for primitive in primitives)
        if agent == APACHE:
            return all(map(_is_default_apache, primitives))
        if agent in SOFTWARE_FENCE_AGENTS | SBD_FENCE_AGENTS:
            return True
        model = list_agents().get(agent)
        return model is not None and model.fits_any_server

    def _select_by_agent(self, *agents: str) -> Iterator[Element]:
        return (primitive for primitive in self.primitives if get_agent_name(primitive) in agents)

    def list_service_names(self, *classes: str) -> list[str]:
        """Return the units or init scripts of these resource classes, except those replaced by stubs."""
        services = (primitive for primitive in self.primitives if primitive.get("class") in classes)
        return sorted(
            {service.get("type") or "" for service in services if get_agent_name(service) not in self.stub_agents}
        )

    @cached_property
    def virtual_ips(self) -> list[VirtualIp]:
        """The addresses of the IPaddr and IPaddr2 resources."""
        agents = ADDRESS_AGENTS - self.stub_agents
        addresses: list[VirtualIp] = []
        for primitive in self._select_by_agent(*agents):
            addresses += _parse_virtual_ips(primitive) or []
        return addresses

    @cached_property
    def state_files(self) -> list[str]:
        """The files that resources create in directories that must already exist."""
        return [path for primitive in self.primitives for path in list_parameter_values(primitive, "state", "pidfile")]

    @cached_property
    def connections(self) -> dict[str, tuple[str, str]]:
        """The (server, port) of each remote connection; an empty value means the default."""
        endpoints = {}
        for primitive in self._select_by_agent("ocf:pacemaker:remote"):
            server = _get_first_value(primitive, "server", "addr")
            port = _get_first_value(primitive, "port")
            endpoints[primitive.id] = server, port
        return endpoints

    @cached_property
    def hosts(self) -> frozenset[str]:
        """The ping targets and the addresses of fence devices."""
        hosts: set[str] = set()
        for primitive in self._select_by_agent(PING):
            for text in list_parameter_values(primitive, "host_list"):
                hosts.update(text.split())
        fence_devices = [primitive for primitive in self.primitives if primitive.get("class") == "stonith"]
        for device in fence_devices:
            for text in list_parameter_values(device, "ping_targets"):
                hosts.update(word.strip() for word in text.split(","))
            hosts.update(list_parameter_values(device, "ip", "ipaddr"))
        return frozenset(hosts - {""})


def _iter_bundle_addresses(cib: Cib) -> Iterator[Element]:
    """Yield the IP address resources that bundles imply."""
    for bundle in filter(None, map(read_bundle, cib.resources.all("bundle"))):
        yield from (build_address(bundle, number, ip) for number, ip in enumerate(bundle.addresses) if ip)


def _iter_orphans(status: WorkingSet | None) -> Iterator[Element]:
    """Yield a primitive without parameters for each resource that is active but no longer configured."""
    if status is None:
        return
    for leaf in status.leaves():
        if leaf.removed and leaf.active_on and leaf.parent is None and not leaf.is_remote_connection:
            agent = {"class": leaf.agent_class, "provider": leaf.provider, "type": leaf.type}
            yield Element("primitive", {"id": leaf.id, **agent})


def _launches_guest(primitive: Element) -> bool:
    """Return whether a resource launches a guest node, which requires a stub agent."""
    return any(
        pair.get("name") == "remote-node" for block in primitive.all("meta_attributes") for pair in block.children
    )


def _parse_virtual_ips(primitive: Element) -> list[VirtualIp] | None:
    """Return the addresses of an IPaddr2 resource, or None if any of them is not IPv4."""
    nic, _, _ = _get_first_value(primitive, "nic").partition(":")  # Drop an alias, as in "eth0:1".
    mask = _get_first_value(primitive, "cidr_netmask", "netmask")
    addresses = []
    for text in list_parameter_values(primitive, "ip"):
        try:
            ip = IPv4Address(text)
            network = IPv4Network(f"{text}/{mask or DEFAULT_PREFIX}", strict=False)
        except ValueError:
            return None
        addresses.append(VirtualIp(ip, network, nic, has_netmask=bool(mask)))
    return addresses


def _is_default_apache(primitive: Element) -> bool:
    """Return whether the resource matches the Apache setup of the simulated servers."""
    files = list_parameter_values(primitive, "configfile")
    urls = list_parameter_values(primitive, "statusurl")
    custom = list_parameter_values(
        primitive, "httpd", "envfiles", "options", "port", "testurl", "testregex", "use_ipv6"
    )
    return all(path == APACHE_FILE for path in files) and all(map(APACHE_STATUS.fullmatch, urls)) and not custom


def find_addresses(cib: Cib) -> frozenset[str]:
    """Return all IPv4 addresses in a configuration."""
    pairs = (element.get("value") or "" for element in cib.configuration.walk() if element.tag == "nvpair")
    return frozenset(word for text in pairs for word in re.findall(r"(?<!\d)\d+\.\d+\.\d+\.\d+", text))


def read_cluster_name(cib: Cib) -> str:
    """Return the ``cluster-name`` property, or "" if it is unset or invalid in corosync.conf."""
    name = read_first_property(cib, "cluster-name")
    return name if re.fullmatch(r"[\w.-]+", name) else ""
