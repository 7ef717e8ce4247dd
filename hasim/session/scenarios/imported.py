"""``build_imported``: servers that are made to fit a user's own configuration, which then runs on them.

The servers have the configuration's node names, an interface in the network of every floating address, the packages
with its agents, and the units and init scripts that are resources; the hosts that it pings answer. A stand-in replaces
agents that hasim does not model or that need more on their servers; :class:`~hasim.session.scenarios.host_requirements.HostRequirements` finds
these.
"""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import replace
from ipaddress import IPv4Address, IPv4Network

from hasim.cib import Cib
from hasim.linux.machine import InterfaceAddress, Machine, NetworkInterface
from hasim.linux.packages.base_image import install
from hasim.linux.packages.catalog import get_catalog
from hasim.linux.reachability import is_address
from hasim.linux.services.systemd import reload_unit_files
from hasim.linux.services.unitfile import VENDOR, normalize_unit_name
from hasim.pacemaker.daemon_state import NodeStack
from hasim.pacemaker.unsupported import get_agent_path
from hasim.pacemaker.world import World
from hasim.session.scenarios.host_requirements import DEFAULT_PREFIX, HostRequirements, VirtualIp, find_addresses
from hasim.session.scenarios.options import ScenarioOptions, register_scenario
from hasim.session.scenarios.restore_status import find_recorded_dc, restore_status, unpack_recorded_status
from hasim.session.scenarios.running_cluster import apply_initial_config, start_cluster
from hasim.session.scenarios.sbd import infer_sbd_setup

UNIT_TEXT = "[Unit]\nDescription={name} (a stand-in that does nothing)\n\n[Service]\nType=simple\nExecStart={program}\n"
SCRIPT_TEXT = "#!/bin/sh\n# a stand-in: starts, stops and watches a daemon that does nothing\n"
AGENT_TEXT = "#!/bin/sh\n# a stand-in: starts, stops and watches a process that does nothing\n"
PROGRAM_TEXT = "#!/bin/sh\n# a stand-in: runs on and does nothing\n"


@register_scenario("own")
def build_imported(plan: ScenarioOptions) -> World:
    """Run the configuration from the head on servers that fit it. Raises ValueError if the head has none.

    If the CIB has a status, the cluster continues from it; if not, the configuration is committed and the cluster
    settles.
    """
    if plan.cib is None:
        raise ValueError('the scenario "own" needs a "cib"')
    needs, status = HostRequirements(plan.cib), unpack_recorded_status(plan.cib, plan.start)
    world = start_cluster(plan, find_recorded_dc(status) if status is not None else "", infer_sbd_setup(plan.cib))
    taken = set(find_addresses(plan.cib)) | set(plan.addresses.values())
    machines = {
        name: _set_pacemaker_release(_meet_requirements(machine, needs, taken, plan.start), plan.cib)
        for name, machine in world.machines.items()
    }
    machines = _configure_remote_addresses(machines, needs, plan.start)
    stacks = {
        name: _set_remote_port(stack, needs.connections.get(name, ("", ""))[1]) for name, stack in world.stacks.items()
    }
    network = replace(world.network, hosts=world.network.hosts | needs.hosts)
    fit = replace(world, machines=machines, stacks=stacks, network=network, stub_agents=needs.stub_agents)
    return apply_initial_config(fit, plan, "") if status is None else restore_status(fit, plan.cib, status)


def _set_pacemaker_release(machine: Machine, cib: Cib) -> Machine:
    """The machine with the release of Pacemaker that the configuration names; without one, only its series is known."""
    pairs = (pair for block in cib.crm_config.all("cluster_property_set") for pair in block.all("nvpair"))
    named = next((pair.get("value") or "" for pair in pairs if pair.get("name") == "dc-version"), "")
    found = re.match(r"\d+\.\d+\.\d+", named)
    release = found[0] if found is not None else str(machine.dialect)
    packages = {
        name: re.sub(r"^[\d.]+", release, version) if name.startswith("pacemaker") else version
        for name, version in machine.packages.items()
    }
    return replace(machine, packages=packages)


def _meet_requirements(machine: Machine, needs: HostRequirements, taken: set[str], now: float) -> Machine:
    machine = _install_agents(machine, needs, now)
    for agent in sorted(needs.stub_agents):
        named = re.fullmatch(r"ocf:([\w-]+):([\w-]+)", agent)
        path = get_agent_path("ocf", named[1], named[2]) if named is not None else None
        if path is not None and machine.find_file(path) is None:
            machine = machine.with_file(path, AGENT_TEXT, now=now, mode=0o755)
    for name in needs.list_service_names("systemd", "service"):
        machine = _add_unit(machine, name, now)
    for name in needs.list_service_names("lsb"):
        machine = machine.with_file(f"/etc/init.d/{name}", SCRIPT_TEXT, now=now, mode=0o755)
    for address in needs.virtual_ips:
        machine = _ensure_interface(machine, address, taken)
    return reload_unit_files(machine)


def _configure_remote_addresses(
    machines: dict[str, Machine], needs: HostRequirements, now: float
) -> dict[str, Machine]:
    """Have each Pacemaker Remote node listen where its connection looks for it."""
    for name, (server, port) in needs.connections.items():
        machine = machines[name]
        if is_address(server) and server not in machine.addresses:
            nic = machine.interfaces[-1].name
            machine = machine.with_address(nic, InterfaceAddress(server, DEFAULT_PREFIX, permanent=True))
        if port:
            machine = machine.append_to_file("/etc/sysconfig/pacemaker", f"PCMK_remote_port={port}\n", now=now)
        machines[name] = machine
        if server and not is_address(server) and server != name:
            known = f"{machine.addresses[0]} {server}\n"
            machines = {one: each.append_to_file("/etc/hosts", known, now=now) for one, each in machines.items()}
    return machines


def _set_remote_port(stack: NodeStack, port: str) -> NodeStack:
    """The software of a node whose pacemaker-remoted listens on a port of its own."""
    if stack.remoted is None or not port.isdecimal():
        return stack
    return replace(stack, remoted=replace(stack.remoted, port=int(port)))


def _install_agents(machine: Machine, needs: HostRequirements, now: float) -> Machine:
    """Install the packages with those agents that the cluster software does not include, such as DRBD's."""
    files = {
        get_agent_path(*(one.get(name) or "" for name in ("class", "provider", "type"))) for one in needs.primitives
    }
    missing = {path for path in files if path and machine.find_file(path) is None}
    wanted = [package.name for package in get_catalog(machine.dialect) if missing.intersection(package.programs)]
    return install(machine, sorted(set(wanted)), now) if wanted else machine


def _add_unit(machine: Machine, name: str, now: float) -> Machine:
    """Add a systemd unit of that name, unless there is one."""
    unit = normalize_unit_name(name)
    if machine.find_file(f"{VENDOR}/{unit}") is not None:
        return machine
    program = f"/usr/sbin/{unit.removesuffix('.service').partition('@')[0]}"
    if machine.find_file(program) is None:
        machine = machine.with_file(program, PROGRAM_TEXT, now=now, mode=0o755)
    return machine.with_file(f"{VENDOR}/{unit}", UNIT_TEXT.format(name=name, program=program), now=now)


def _ensure_interface(machine: Machine, floating: VirtualIp, taken: set[str]) -> Machine:
    """Add an interface that can have a floating address, unless there is one."""
    if floating.nic:
        if machine.find_interface(floating.nic) is None:
            return _add_interface(machine, floating.nic, ())
        return machine
    if any(floating.ip in network for network in _list_networks(machine)):
        return machine
    network = floating.network
    if network.prefixlen > 29:  # too small for the servers' own addresses
        network = IPv4Network(f"{floating.ip}/24", strict=False)
    own = _find_free_address(network, taken)
    taken.add(own)
    address = InterfaceAddress(own, network.prefixlen, str(network.broadcast_address), permanent=True)
    return _add_interface(machine, f"ens{33 + len(machine.interfaces) - 1}", (address,))


def _list_networks(machine: Machine) -> Iterable[IPv4Network]:
    own = (address for interface in machine.interfaces for address in interface.addresses if address.permanent)
    return [IPv4Network(f"{address.ip}/{address.prefix}", strict=False) for address in own]


def _find_free_address(network: IPv4Network, taken: set[str]) -> str:
    """The highest address of a network that is not taken."""
    number = int(network.broadcast_address) - 1
    while str(IPv4Address(number)) in taken:
        number -= 1
    return str(IPv4Address(number))


def _add_interface(machine: Machine, name: str, addresses: tuple[InterfaceAddress, ...]) -> Machine:
    mac = f"52:55:{len(machine.interfaces):02x}:" + ":".join(machine.interfaces[-1].mac.split(":")[3:])
    return replace(machine, interfaces=(*machine.interfaces, NetworkInterface(name, mac, addresses)))
