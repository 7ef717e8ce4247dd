"""The ``own`` scenario: servers built to fit an imported configuration.

The servers get the configured node names, an interface for each virtual IP address, the packages that provide the
agents, and the systemd units and init scripts used as resources. Agents that cannot be simulated are replaced by
stubs.
"""

import re
from collections.abc import Collection, Iterable
from contextlib import suppress
from dataclasses import replace
from ipaddress import IPv4Address, IPv4Network

from hasim.core.cib import Cib
from hasim.core.properties import has_older_dc, read_properties, respell_properties
from hasim.replay.scenarios.header_validation import ScenarioOptions
from hasim.replay.scenarios.host_requirements import (
    DEFAULT_PREFIX,
    HostRequirements,
    VirtualIp,
    find_addresses,
    get_agent_name,
    list_parameter_values,
    read_first_property,
)
from hasim.replay.scenarios.recorded_status import unpack_recorded_status
from hasim.replay.scenarios.restore_status import find_recorded_dc, restore_status
from hasim.replay.scenarios.running_cluster import apply_initial_config, start_cluster
from hasim.simulator.linux.filesystem import get_parent, normalize_path
from hasim.simulator.linux.machine import InterfaceAddress, Machine, NetworkInterface
from hasim.simulator.linux.network.hosts_file import is_address
from hasim.simulator.linux.packages.agent_files import render_program
from hasim.simulator.linux.packages.base_image import install
from hasim.simulator.linux.packages.catalog import get_catalog
from hasim.simulator.linux.packages.spellings import add_stub_unit
from hasim.simulator.linux.services.systemd import reload_unit_files
from hasim.simulator.stack.daemons.daemon_state import NodeDaemonStates
from hasim.simulator.stack.fencing.agents import FENCE_AGENTS, BmcAgent
from hasim.simulator.stack.support.unsupported import get_agent_path
from hasim.simulator.stack.world import World

SCRIPT_TEXT = "#!/bin/sh\n# a stand-in: starts, stops and watches a daemon that does nothing\n"


def build_imported(options: ScenarioOptions) -> World:
    """Run the header's CIB on suitable servers, resuming from its status if it has one."""
    if options.cib is None:
        raise ValueError('the scenario "own" needs a "cib"')
    if not (options.dialect.accepts_fencing_enabled or has_older_dc(read_properties(options.cib))):
        options = replace(options, cib=respell_properties(options.cib))  # Keep newer names in effect.
    assert options.cib is not None
    requirements = HostRequirements(options.cib)
    status = unpack_recorded_status(options.cib, options.start)
    dc = "" if status is None else find_recorded_dc(status)
    world = start_cluster(options, dc, options.sbd)

    # Add the software, addresses, and hosts that the configuration expects.
    reserved = {*find_addresses(options.cib), *options.addresses.values()}
    machines = {}
    for name, machine in world.machines.items():
        prepared = _meet_requirements(machine, requirements, reserved, options.start)
        machines[name] = _set_pacemaker_release(prepared, options.cib)
    machines = _configure_remote_addresses(machines, requirements, options.start)
    ports = {name: port for name, (_, port) in requirements.connections.items()}
    stacks = {name: _set_remote_port(stack, ports.get(name, "")) for name, stack in world.stacks.items()}
    network = replace(world.network, hosts=world.network.hosts | requirements.hosts, power_switch_login=None)
    stub_agents = requirements.stub_agents - _find_wired_agents(requirements, options.network.named_bmcs)
    provisioned = replace(world, machines=machines, stacks=stacks, network=network, stub_agents=stub_agents)

    if status is None:
        return apply_initial_config(provisioned, options, default="")
    return restore_status(provisioned, options.cib, status)


def _find_wired_agents(requirements: HostRequirements, bmcs: Collection[str]) -> set[str]:
    """Return the BMC agents whose devices all use one of `bmcs`. Unlike a stub, they reset the server behind it."""
    is_wired: dict[str, bool] = {}
    for primitive in requirements.primitives:
        if isinstance(FENCE_AGENTS.get(primitive.get("type") or ""), BmcAgent):
            addresses = list_parameter_values(primitive, "ip", "ipaddr")
            agent = get_agent_name(primitive)
            is_wired[agent] = is_wired.get(agent, True) and any(address in bmcs for address in addresses)
    return {agent for agent in is_wired if is_wired[agent]}


def _set_pacemaker_release(machine: Machine, cib: Cib) -> Machine:
    """Set the installed Pacemaker version to the CIB's ``dc-version``, or else to the dialect."""
    dc_version = read_first_property(cib, "dc-version")
    match = re.match(r"\d+\.\d+\.\d+", dc_version)  # For example, "2.1.5" in "2.1.5-a3f44794f94".
    release = match[0] if match else str(machine.dialect)
    packages = dict(machine.packages)
    for name, version in machine.packages.items():
        if name.startswith("pacemaker"):
            packages[name] = re.sub(r"^[\d.]+", release, version)  # Keeps a suffix such as "-1.el9".
    return replace(machine, packages=packages)


def _meet_requirements(machine: Machine, requirements: HostRequirements, reserved: set[str], now: float) -> Machine:
    """Add the agents, services, directories, and interfaces that the configuration needs to a machine."""
    machine = _install_agents(machine, requirements, now)
    for agent in sorted(requirements.stub_agents):
        machine = _add_stub_agent_file(machine, agent, now)
    for name in requirements.list_service_names("systemd", "service"):
        machine = add_stub_unit(machine, name, now)
    for name in requirements.list_service_names("lsb"):
        machine = machine.with_file(f"/etc/init.d/{name}", SCRIPT_TEXT, now=now, mode=0o755)
    for path in requirements.state_files:
        directory = get_parent(normalize_path(path))
        with suppress(OSError):
            machine = replace(machine, files=machine.files.mkdir(directory, now=now, parents=True))
            if machine.files.resolve(directory).startswith("/run/"):  # It must be created again at each boot.
                machine = replace(machine, tmpfiles=(*machine.tmpfiles, directory))
    for address in requirements.virtual_ips:
        machine = _ensure_interface(machine, address, reserved)
    return reload_unit_files(machine)


def _add_stub_agent_file(machine: Machine, agent: str, now: float) -> Machine:
    """Return the machine with an executable file at the path of an OCF agent. Other agents need none."""
    match = re.fullmatch(r"ocf:(?P<provider>[\w-]+):(?P<type>[\w-]+)", agent)
    if not match:
        return machine
    path = get_agent_path("ocf", match["provider"], match["type"])
    if path is None or machine.find_file(path) is not None:
        return machine
    return machine.with_file(path, render_program(path), now=now, mode=0o755)


def _configure_remote_addresses(
    machines: dict[str, Machine], requirements: HostRequirements, now: float
) -> dict[str, Machine]:
    """Give each remote node the address and port that its connection resource expects."""
    for name, (server, port) in requirements.connections.items():
        machine = machines[name]
        if is_address(server) and server not in machine.addresses:
            nic = machine.interfaces[-1].name
            machine = machine.with_address(nic, InterfaceAddress(server, DEFAULT_PREFIX, permanent=True))
        if port:
            machine = machine.append_to_file("/etc/sysconfig/pacemaker", f"PCMK_remote_port={port}\n", now=now)
        machines[name] = machine
        # If the connection uses another host name, every machine must be able to resolve it.
        if server and not is_address(server) and server != name:
            hosts_line = f"{machine.addresses[0]} {server}\n"
            # The hosts entry goes first, because a former cluster node may have the same name.
            machines = {
                node: host.with_file("/etc/hosts", hosts_line + host.files.read("/etc/hosts"), now=now)
                for node, host in machines.items()
            }
    return machines


def _set_remote_port(stack: NodeDaemonStates, port: str) -> NodeDaemonStates:
    """Make pacemaker-remoted listen on a custom port."""
    if stack.remoted is None or not port.isdecimal():
        return stack
    return replace(stack, remoted=replace(stack.remoted, port=int(port)))


def _install_agents(machine: Machine, requirements: HostRequirements, now: float) -> Machine:
    """Install the packages that provide missing agents, such as DRBD's."""
    missing = set()
    for primitive in requirements.primitives:
        agent = [primitive.get(name) or "" for name in ("class", "provider", "type")]
        path = get_agent_path(*agent)
        if path and machine.find_file(path) is None:
            missing.add(path)
    catalog = get_catalog(machine.dialect, machine.os)
    packages = {package.name for package in catalog if missing.intersection(package.programs)}
    if not packages:
        return machine
    return install(machine, sorted(packages), now)


def _ensure_interface(machine: Machine, virtual_ip: VirtualIp, reserved: set[str]) -> Machine:
    """Ensure that the machine has an interface that can hold a virtual IP address."""
    nic = virtual_ip.nic
    if nic and machine.find_interface(nic) is None:
        machine = _add_interface(machine, nic, addresses=())
    if nic and virtual_ip.has_netmask:  # The agent needs nothing else.
        return machine
    if any(virtual_ip.required_network.subnet_of(existing) for existing in _list_networks(machine, nic)):
        return machine

    # The agent has to find the interface or the netmask, so give the machine its own address in that network.
    network = virtual_ip.network
    if network.prefixlen > 29:  # The network is too small for the servers' own addresses.
        network = IPv4Network(f"{virtual_ip.ip}/24", strict=False)
    host_address = _find_free_address(network, reserved)
    reserved.add(host_address)
    address = InterfaceAddress(host_address, network.prefixlen, str(network.broadcast_address), permanent=True)
    if nic:
        return machine.with_address(nic, address)
    new_nic = f"ens{33 + len(machine.interfaces) - 1}"  # Names count up from ens33, without the loopback interface.
    return _add_interface(machine, new_nic, (address,))


def _list_networks(machine: Machine, nic: str = "") -> Iterable[IPv4Network]:
    """Return the networks of the permanent addresses on one interface, or on all if `nic` is empty."""
    interfaces = (interface for interface in machine.interfaces if nic in ("", interface.name))
    addresses = (address for interface in interfaces for address in interface.addresses if address.permanent)
    return [IPv4Network(f"{address.ip}/{address.prefix}", strict=False) for address in addresses]


def _find_free_address(network: IPv4Network, reserved: set[str]) -> str:
    """Return the highest unreserved host address of a network."""
    number = int(network.broadcast_address) - 1
    while str(IPv4Address(number)) in reserved:
        number -= 1
    return str(IPv4Address(number))


def _add_interface(machine: Machine, name: str, addresses: tuple[InterfaceAddress, ...]) -> Machine:
    mac = f"52:55:{len(machine.interfaces):02x}:" + ":".join(machine.interfaces[-1].mac.split(":")[3:])
    return replace(machine, interfaces=(*machine.interfaces, NetworkInterface(name, mac, addresses)))
