"""Notices about resources that behave differently in hasim than on real servers, such as those run by a stub."""

from __future__ import annotations

from collections.abc import Container, Mapping
from dataclasses import dataclass
from ipaddress import ip_address, ip_network
from typing import TYPE_CHECKING

from hasim.core.cib import Cib, Element
from hasim.data import load_toml
from hasim.i18n import translate
from hasim.simulator.linux.network.interface_limits import format_interface_arguments
from hasim.simulator.linux.network.reachability import is_internet_host, resolve
from hasim.simulator.linux.packages.agent_files import read_agent_script
from hasim.simulator.linux.packages.spellings import find_skipped_package, is_skipped_unit
from hasim.simulator.linux.services.servers.lifecycle import find_placeholder_port, is_stub_unit
from hasim.simulator.linux.services.unitfile import normalize_unit_name
from hasim.simulator.linux.storage import drbd
from hasim.simulator.linux.storage.mount_table import is_local
from hasim.simulator.stack.agents import find_agent, format_agent_name, is_stub
from hasim.simulator.stack.agents.ipaddr2 import IPaddr2, split_nic
from hasim.simulator.stack.agents.ping import Ping
from hasim.simulator.stack.agents.servers import MysqlAgent
from hasim.simulator.stack.agents.stub import read_promoted_max
from hasim.simulator.stack.fencing.agents import FENCE_AGENTS, BmcAgent, FenceCall
from hasim.simulator.stack.primitive_lookup import list_primitives, read_agent_names
from hasim.simulator.stack.status.cluster_status import read_node_parameters

if TYPE_CHECKING:
    from hasim.simulator.stack.world import Simulation

COMMON_MOUNT_OPTIONS = (
    *("defaults", "ro", "rw", "bind", "rbind", "sync", "async", "auto", "noauto", "nofail", "_netdev", "discard"),
    *("atime", "noatime", "nodiratime", "relatime", "dev", "nodev", "exec", "noexec", "suid", "nosuid"),
)
"""The options of mount(8) that do not make a local mount fail. A real mount rejects one that it does not know."""


@dataclass(frozen=True, slots=True)
class AgentNotice:
    """A notice about one resource. `key` is the suffix of the message key."""

    key: str
    fields: Mapping[str, str]

    def describe(self, lang: str = "en") -> str:
        """Return the notice as one line."""
        return translate(f"agent-notice.{self.key}", lang, **self.fields)


def find_agent_notices(
    sim: Simulation, node: str, cib: Cib, names: Container[str] | None = None
) -> dict[str, AgentNotice]:
    """Return the notices of all or the named primitives, except for the stubs that an import has already reported."""
    notices = {}
    for primitive in list_primitives(cib):
        if names is not None and primitive.id not in names:
            continue
        parameters = read_node_parameters(sim, node, primitive, cib)
        notice = _find_notice(sim, node, primitive, parameters, cib.resources)
        notice = notice or _find_ignored_parameters(sim, node, primitive, parameters)
        if notice is not None:
            notices[primitive.id] = notice
    return notices


def describe_stub(agent: str) -> str:
    """Return a one-line description of what an agent's stub does."""
    return _make_stub_notice(agent).describe()


def _make_stub_notice(agent: str) -> AgentNotice:
    return AgentNotice("fence-stub" if agent.startswith("stonith:") else "stub", {"agent": agent})


def _find_notice(
    sim: Simulation, node: str, primitive: Element, parameters: Mapping[str, str], resources: Element
) -> AgentNotice | None:
    """Return a notice if a resource's agent is a stub, or needs something that the session lacks."""
    standard, provider, type_ = read_agent_names(primitive)
    agent = format_agent_name(standard, provider, type_)
    if agent in sim.stub_agents:  # The import has already reported it.
        return None
    if is_stub(agent) and not read_agent_script(sim.machines[node].files, provider, type_):
        return _make_stub_notice(agent)
    model = find_agent(standard, provider, type_)
    if isinstance(model, IPaddr2) and sim.machines[node].os.is_stock:
        return _find_missing_network(sim, node, primitive, parameters)
    if isinstance(model, Ping) and sim.machines[node].os.is_stock:
        return _find_missing_ping_host(sim, node, primitive, parameters, resources)
    if isinstance(model, MysqlAgent) and primitive.id in read_promoted_max(resources):
        return AgentNotice("replication", {"resource": primitive.id})
    if type_ == "drbd":
        return _find_missing_drbd_address(sim, node, parameters)
    if standard in ("systemd", "service", "lsb"):
        return _find_service_notice(sim, node, type_)
    if standard == "stonith":
        return find_missing_hardware(primitive.id, type_, FenceCall(sim, node, parameters))
    return None


def _find_ignored_parameters(
    sim: Simulation, node: str, primitive: Element, parameters: Mapping[str, str]
) -> AgentNotice | None:
    """Return a notice about the parameters that change what the real agent does, but not what its model does."""
    standard, provider, type_ = read_agent_names(primitive)
    agent = format_agent_name(standard, provider, type_)
    names = [name for name in load_toml("ignored_parameters").get(agent, ()) if parameters.get(name)]
    if agent == "ocf:heartbeat:Filesystem" and is_local(parameters.get("device", ""), parameters.get("fstype", "")):
        options = filter(None, parameters.get("options", "").split(","))
        names += [f"options={option}" for option in options if option not in COMMON_MOUNT_OPTIONS]
    if not names or agent in sim.stub_agents or read_agent_script(sim.machines[node].files, provider, type_):
        return None
    return AgentNotice("ignored", {"resource": primitive.id, "names": ", ".join(names)})


def _find_service_notice(sim: Simulation, node: str, service: str) -> AgentNotice | None:
    """Return a notice if a service is a placeholder, or if its package was skipped on any node."""
    unit = normalize_unit_name(service)
    if port := find_placeholder_port(sim.machines[node], unit):
        return AgentNotice("placeholder", {"service": service, "port": str(port)})
    if is_stub_unit(sim.machines[node], unit):
        return _make_stub_notice(f"systemd:{service}")
    for machine in sim.machines.values():
        if is_skipped_unit(machine, sim.dialect, unit):
            return AgentNotice("skipped-package", {"unit": unit, "package": find_skipped_package(machine, unit)})
    return None


def _find_missing_network(
    sim: Simulation, node: str, primitive: Element, parameters: Mapping[str, str]
) -> AgentNotice | None:
    """Return a notice if a virtual address needs an interface or a subnet that the session does not have."""
    machine = sim.machines[node]
    if nic := split_nic(parameters)[0]:
        if machine.find_interface(nic) is not None:
            return None
        only, second = format_interface_arguments(machine, nic)
        return AgentNotice("no-interface", {"resource": primitive.id, "name": nic, "only": only, "second": second})
    subnets = [
        ip_network(f"{next(iter(link.addresses.values()))}/{link.prefix}", strict=False) for link in sim.network.links
    ]
    try:
        address = ip_address(parameters.get("ip", ""))
    except ValueError:
        return None
    if address.is_loopback or any(address in subnet for subnet in subnets):
        return None
    fields = {"resource": primitive.id, "address": str(address), "subnets": ", ".join(map(str, subnets))}
    return AgentNotice("no-subnet", fields)


def _find_missing_drbd_address(sim: Simulation, node: str, parameters: Mapping[str, str]) -> AgentNotice | None:
    """Return a notice if the ``on`` section of a node has an address that no machine has."""
    name = parameters.get("drbd_resource", "")
    resource = drbd.list_resources(sim.machines[node]).get(name)
    if resource is None or resource.section.body is None:
        return None
    known = {address for link in sim.network.links for address in link.addresses.values()}
    known.update(address for machine in sim.machines.values() for address in machine.addresses)
    for host in resource.section.body:
        is_node_section = host.words[0] == "on" and host.words[-1] in sim.nodes
        if not is_node_section or host.body is None:
            continue
        for setting in host.body:
            address = setting.words[-1].rpartition(":")[0]
            if setting.words[0] == "address" and address not in known:
                return AgentNotice("drbd-address", {"name": name, "address": address})
    return None


def _find_missing_ping_host(
    sim: Simulation, node: str, primitive: Element, parameters: Mapping[str, str], resources: Element
) -> AgentNotice | None:
    """Return a notice about the first host of a ping resource that is neither simulated nor on the Internet."""
    known = {*sim.network.hosts, *sim.machines, "127.0.0.1"}
    known.update(address for link in sim.network.links for address in link.addresses.values())
    # A floating address is simulated too, even while its resource is stopped.
    known.update(pair.get("value") or "" for pair in resources.walk() if pair.get("name") == "ip")
    for host in parameters.get("host_list", "").split():
        known_names = known & {host, resolve(sim, node, host)}
        if not known_names and not is_internet_host(sim, node, host):
            return AgentNotice("no-host", {"resource": primitive.id, "host": host, "gateway": sim.network.gateway})
    return None


def find_missing_hardware(resource: str, type_: str, call: FenceCall) -> AgentNotice | None:
    """Return a notice if a fence agent needs simulated hardware and there is none at the configured address."""
    agent, address = FENCE_AGENTS.get(type_), call.get_parameter("ip", "ipaddr")
    if agent is None or f"stonith:{type_}" in call.sim.stub_agents:  # A stub works at any address.
        return None
    known = agent.list_addresses(call.sim)
    if not known or not address or resolve(call.sim, call.node, address) in known:
        return None
    # The notice suggests a value for `power_switch`. A device for a single host implies one BMC per node.
    is_per_node = isinstance(agent, BmcAgent) and len(call.get_parameter("pcmk_host_list", "hostname").split()) == 1
    placeholders = ", ".join(f"<{name} BMC>" for name in call.sim.nodes)
    value = f"[{placeholders}]" if is_per_node else f'"{address}"'
    fields = {"resource": resource, "address": address, "addresses": " / ".join(known), "value": value}
    return AgentNotice("no-hardware", fields)
