"""Guest nodes, which are virtual machines or containers running on another machine.

A guest is a process on its host, with a :class:`GuestMachineSpec` in its process data. The guest boots when the
process starts, and powers off when the process exits for any reason.
"""

import re
from collections.abc import Mapping
from dataclasses import dataclass, replace
from ipaddress import IPv4Address, IPv4Network

from hasim.simulator.engine import ScheduledEvent, on
from hasim.simulator.linux.events import MachineOff, ProcessEnded, ProcessStarted
from hasim.simulator.linux.log import syslog
from hasim.simulator.linux.machine import Boot, InterfaceAddress, Machine, NetworkInterface, PowerState
from hasim.simulator.linux.network.hosts_file import is_address
from hasim.simulator.linux.network.reachability import lookup_hosts_file
from hasim.simulator.linux.packages.base_image import install
from hasim.simulator.linux.power import power_off, power_on, without_power
from hasim.simulator.linux.process import Process, finish
from hasim.simulator.linux.services.libvirt import MOVED
from hasim.simulator.stack.daemons.daemon_state import NodeDaemonStates
from hasim.simulator.stack.world import Simulation

GUEST_SPEC_KEY = "inside"
"""The process data key for the :class:`GuestMachineSpec`."""
VM_BOOT_MS, CONTAINER_BOOT_MS = 8000, 300
"""The delay in milliseconds between the process start and the start of the guest's services."""
WANTS_DIRECTORY = "/etc/systemd/system/multi-user.target.wants"
FIRST_GUEST_OCTET = 230
_PUBLISHED = re.compile(r"(?:^| )-p (?:([\d.]+):)?(\d+):(\d+)(?:/\w+)?(?= |$)")


@dataclass(frozen=True, slots=True)
class GuestMachineSpec:
    """The name, address, and pacemaker-remoted port of a guest machine. Empty strings select the defaults.

    A container has no address of its own. ``published`` lists the host's (address, port) pairs that forward to it.
    """

    name: str
    address: str = ""
    port: str = ""
    container: bool = False
    published: frozenset[tuple[str, int]] = frozenset()


def read_guest_spec(meta: Mapping[str, str]) -> GuestMachineSpec | None:
    """Return the guest node that a resource's meta-attributes define, or None."""
    name = meta.get("CRM_meta_remote_node")
    if not name:
        return None
    return GuestMachineSpec(name, meta.get("CRM_meta_remote_addr", ""), meta.get("CRM_meta_remote_port", ""))


def read_container_spec(parameters: Mapping[str, str]) -> GuestMachineSpec | None:
    """Return the guest node defined by a bundle container's options, or None for other containers."""
    options = parameters.get("run_opts", "")
    name, port = re.search(r"(?:^| )-h (\S+)", options), re.search(r"PCMK_remote_port=(\d+)", options)
    # Without ip-range-start, there is no host name, so take the replica's name from its log directory.
    name = name or re.search(r" -v /var/log/pacemaker/bundles/([^\s:]+):", options)
    if name is None or port is None:
        return None
    ports = frozenset((address, int(host_port)) for address, host_port, _ in _PUBLISHED.findall(options))
    # If no port is published, forward the daemon's port from the host's main address.
    published = ports or frozenset({("", int(port[1]))})
    return GuestMachineSpec(name[1], port=port[1], container=True, published=published)


def find_guest_process(sim: Simulation, name: str) -> tuple[str, Process] | None:
    """Return the host and process of a guest machine, or None if it is not a running guest."""
    host = sim.network.carriers.get(name, "")
    processes = sim.machines[host].processes.by_pid.values() if host in sim.machines else ()
    matches = (process for process in processes if (spec := _get_guest_spec(process)) and spec.name == name)
    return next(((host, process) for process in matches), None)


def _get_guest_spec(process: Process) -> GuestMachineSpec | None:
    spec = process.data.get(GUEST_SPEC_KEY)
    return spec if isinstance(spec, GuestMachineSpec) else None


@on(ProcessStarted)
def on_start(sim: Simulation, event: ScheduledEvent[ProcessStarted]) -> None:
    """Boot the guest machine of a new process, or resume a guest that migrated from another host.

    If two hosts start the same guest, as in a split brain, the second copy replaces the first.
    """
    process = sim.machines[event.node].find_process(event.data.pid)
    guest = _get_guest_spec(process) if process is not None else None
    if process is None or guest is None:
        return
    machine = sim.machines.get(guest.name)
    is_already_running = machine is not None and machine.power is not PowerState.OFF
    if is_already_running and not process.data.get(MOVED):
        # Detach the first copy from its host, so that powering it off does not end the process there.
        rest = {name: host for name, host in sim.network.carriers.items() if name != guest.name}
        sim.network = replace(sim.network, carriers=rest)
        power_off(sim, guest.name)
    if machine is None or guest.container:  # A virtual machine keeps its files between starts; a container does not.
        _install(sim, event.node, guest)
    network = sim.network
    forwards = {endpoint: name for endpoint, name in network.forwards.items() if name != guest.name}
    host_address = sim.network.addresses[event.node]
    forwards |= {(address or host_address, port): guest.name for address, port in guest.published}
    carriers = {**network.carriers, guest.name: event.node}
    sim.network = replace(network, carriers=carriers, forwards=forwards)
    if sim.machines[guest.name].power is PowerState.OFF:
        power_on(sim, guest.name, CONTAINER_BOOT_MS if guest.container else VM_BOOT_MS)


def _install(sim: Simulation, host: str, guest: GuestMachineSpec) -> None:
    """Create the guest machine from its host's programs and files, replacing the cluster with Pacemaker Remote."""
    image = without_power(sim.machines[host])
    files = image.files
    for unit in ("corosync", "pacemaker"):
        link = f"{WANTS_DIRECTORY}/{unit}.service"
        files = files.remove(link) if files.find(link, follow=False) is not None else files
    machine = install(replace(image, name=guest.name, files=files), ("pacemaker-remote",), sim.now)
    if machine.files.find(f"{WANTS_DIRECTORY}/pacemaker_remote.service", follow=False) is None:
        unit = "/usr/lib/systemd/system/pacemaker_remote.service"
        machine = replace(machine, files=machine.files.link(f"{WANTS_DIRECTORY}/pacemaker_remote.service", unit))
    machine = machine.with_file("/etc/hostname", f"{guest.name}\n", now=sim.now)
    if guest.port:
        machine = machine.append_to_file("/etc/sysconfig/pacemaker", f"PCMK_remote_port={guest.port}\n", now=sim.now)
    address = _choose_address(sim, host, guest)
    extra_interfaces = () if guest.container else machine.interfaces[2:]  # Those after loopback and the main one.
    others = [_attach_to_network(sim, interface, address) for interface in extra_interfaces]
    sim.machines[guest.name] = replace(
        machine, interfaces=(*_build_interfaces(machine, address), *others), boots=(Boot(),)
    )
    sim.stacks.setdefault(guest.name, NodeDaemonStates())
    sim.network = replace(sim.network, addresses={**sim.network.addresses, guest.name: address})
    if lookup_hosts_file(sim, host, guest.name) is None and not guest.container:
        for name, other in sim.machines.items():
            sim.machines[name] = other.append_to_file("/etc/hosts", f"{address} {guest.name}\n", now=sim.now)


def _build_interfaces(machine: Machine, address: str) -> tuple[NetworkInterface, ...]:
    """Return a loopback interface and a network interface that is named like the host's interface."""
    loopback, interface = machine.interfaces[0], machine.interfaces[1]
    mac = "52:54:" + ":".join(f"{int(part):02x}" for part in address.split("."))
    broadcast = f"{address.rpartition('.')[0]}.255"
    own = InterfaceAddress(address, 24, broadcast, interface.name, permanent=True)
    return loopback, NetworkInterface(interface.name, mac, (own,))


def _attach_to_network(sim: Simulation, interface: NetworkInterface, main_address: str) -> NetworkInterface:
    """Return a guest interface that mirrors an extra host interface, with unused addresses on the same networks."""
    taken = {address for machine in sim.machines.values() for address in machine.addresses} | sim.network.hosts
    addresses = []
    for host_address in interface.addresses:
        # Search downward from the host's address to the start of its network.
        first = IPv4Network(f"{host_address.ip}/{host_address.prefix}", strict=False)[1]
        last = IPv4Address(host_address.ip)
        candidates = (str(IPv4Address(number)) for number in range(int(last), int(first) - 1, -1))
        if host_address.permanent and (free := next((ip for ip in candidates if ip not in taken), None)):
            addresses.append(replace(host_address, ip=free))
    # Keep the host's vendor prefix, and tell guests apart by the last two octets of their main address.
    mac = f"{interface.mac[:9]}fe:" + ":".join(f"{int(part):02x}" for part in main_address.split(".")[2:])
    return NetworkInterface(interface.name, mac, tuple(addresses))


def _choose_address(sim: Simulation, host: str, guest: GuestMachineSpec) -> str:
    """Return the guest's configured address, falling back to /etc/hosts and then to the next free address."""
    if is_address(guest.address):
        return guest.address
    known = lookup_hosts_file(sim, host, guest.address or guest.name)
    if known is not None:
        return known
    network = "10.88.0" if guest.container else "192.168.0"
    taken = {*sim.network.addresses.values(), *sim.network.hosts}
    numbers = (*range(FIRST_GUEST_OCTET, 255), *range(2, FIRST_GUEST_OCTET))
    return next(candidate for octet in numbers if (candidate := f"{network}.{octet}") not in taken)


@on(ProcessEnded)
def on_exit(sim: Simulation, event: ScheduledEvent[ProcessEnded]) -> None:
    """Power off a guest when its process exits, unless it has migrated to another host."""
    guest = _get_guest_spec(event.data.process)
    if guest is not None and sim.network.carriers.get(guest.name) == event.node:
        if sim.machines[guest.name].power is not PowerState.OFF:
            syslog(sim, event.node, "kernel", f"{guest.name} is off")
            power_off(sim, guest.name)


@on(MachineOff)
def on_power_loss(sim: Simulation, event: ScheduledEvent[MachineOff]) -> None:
    """Power off the guests of a powered-off host, or terminate the process of a powered-off guest."""
    for name, host in sim.network.carriers.items():
        if host == event.node:
            power_off(sim, name)
    hosted = find_guest_process(sim, event.node)
    if hosted is not None:
        host, process = hosted
        finish(sim, host, process.pid, 0)
