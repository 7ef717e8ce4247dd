"""The network of a session: the addresses of its machines, gateway and fencing hardware."""

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from ipaddress import IPv4Address, IPv4Interface, IPv4Network
from itertools import chain
from typing import Any, Final

from hasim.i18n import translate
from hasim.simulator.linux.network.hosts_file import is_address
from hasim.simulator.linux.network.state import GATEWAY, HYPERVISOR, POWER_SWITCH, Network
from hasim.simulator.linux.packages.base_image import SECOND_INTERFACE
from hasim.simulator.stack.fencing.hardware import get_bmc_address
from hasim.simulator.stack.sbd.disk import STORAGE_HOSTS

FIRST_HOST: Final = 201
VIRTUAL_ADDRESS: Final = "192.168.0.203"
"""The tutorial's virtual IP address, which is never assigned to a machine."""
QNETD_ADDRESS: Final = "192.168.0.252"
"""A host outside the cluster that runs corosync-qnetd."""
DEFAULT_PREFIX: Final = 24


@dataclass(frozen=True, slots=True)
class SiteNetwork:
    """The validated network settings of a session header. Addresses are stored as pairs to keep it hashable."""

    addresses: tuple[tuple[str, str], ...]
    bmcs: tuple[tuple[str, str], ...]
    interface: str
    prefix: int = DEFAULT_PREFIX
    gateway: str = GATEWAY
    power_switch: str = POWER_SWITCH
    named_bmcs: tuple[str, ...] = field(default=(), kw_only=True)
    """The BMCs that the header lists, as it spells them."""
    hypervisor: str = HYPERVISOR
    hardware_names: tuple[tuple[str, str], ...] = ()
    """The host names of fencing hardware, with their addresses."""
    second_interface: str = ""
    """The interface of the second link, if specified in the header."""
    second_addresses: tuple[IPv4Interface, ...] = ()
    """The machines' addresses on the second link, if specified in the header."""
    domains: tuple[str, ...] = ()
    """The hypervisor's name for each machine, if specified in the header."""

    @property
    def second_prefix(self) -> int:
        """The prefix length of the second network."""
        return self.second_addresses[0].network.prefixlen if self.second_addresses else self.prefix

    @property
    def subnet(self) -> IPv4Network:
        """The subnet of the machines."""
        _, address = self.addresses[0]
        return IPv4Interface(f"{address}/{self.prefix}").network

    def get_second_address(self, address: str) -> str:
        """Return a machine's address on the second network, which defaults to the next subnet."""
        if self.second_addresses:
            position = [own for _, own in self.addresses].index(address)
            return str(self.second_addresses[position].ip)
        in_next_subnet = int(IPv4Address(address)) + self.subnet.num_addresses
        return str(IPv4Address(in_next_subnet % 2**32))

    def find_virtual_address(self) -> str:
        """Return the lessons' virtual IP address if it is free, or else the highest free address in the subnet."""
        taken = {*dict(self.addresses).values(), *self.build_network(second_addresses={}).hosts}
        subnet = self.subnet
        # `subnet[-1]` is the broadcast address.
        highest_first = (subnet[-offset] for offset in range(2, subnet.num_addresses))
        for candidate in chain([IPv4Address(VIRTUAL_ADDRESS)], highest_first):
            if candidate in subnet and str(candidate) not in taken:
                return str(candidate)
        raise ValueError(f"the subnet {subnet} has no address left for the web server; use a shorter prefix")

    def build_network(self, second_addresses: Mapping[str, str]) -> Network:
        """Return the network without faults."""
        addresses = dict(self.addresses)
        bmcs = dict(self.bmcs)
        hosts = {
            self.gateway,
            self.power_switch,
            self.hypervisor,
            QNETD_ADDRESS,
            *bmcs.values(),
            *STORAGE_HOSTS.values(),
        }
        name = self.second_interface or SECOND_INTERFACE
        second = Network(dict(second_addresses), interface=name, prefix=self.second_prefix)
        return Network(
            addresses,
            hosts=frozenset(hosts - set(addresses.values())),
            interface=self.interface,
            prefix=self.prefix,
            second=second if second_addresses else None,
            gateway=self.gateway,
            power_switch=self.power_switch,
            hypervisor=self.hypervisor,
            bmcs=bmcs,
            domains=dict(sorted(zip(self.domains, addresses, strict=False))),
        )


def is_host_name(name: str) -> bool:
    """Return whether a name is valid for a simulated machine."""
    return re.fullmatch(r"[A-Za-z0-9_][A-Za-z0-9_.-]*", name) is not None


def parse_site_network(
    header: Mapping[str, Any], names: Sequence[str], interface: str, reserved: Iterable[str] = ()
) -> SiteNetwork:
    """Read ``addresses``, ``interface``, ``power_switch`` and ``domains`` from a session header.

    Parameters
    ----------
    header : mapping
        The session header.
    names : sequence of str
        The names of all machines.
    interface : str
        The default interface name.
    reserved : iterable of str, optional
        Addresses that are not assigned to a machine by default.

    Raises
    ------
    ValueError
        If a value is invalid, or two hosts would have the same address.

    Examples
    --------
    >>> parse_site_network({"addresses": ["10.0.0.51/24"]}, ["a"], "eth0").gateway
    '10.0.0.1'
    """
    lang = header.get("lang") or "en"
    interface, second_interface = _parse_interfaces(header.get("interface"), interface, lang)
    defaults = _list_default_addresses(len(names), reserved)
    given = defaults if header.get("addresses") is None else header["addresses"]
    first_link, second_link = _parse_link_addresses(given, names, lang)
    _check_second_link(header, (interface, second_interface), has_addresses=bool(second_link), lang=lang)
    addresses = [str(machine.ip) for machine in first_link]

    # The fencing hardware and the gateway need addresses that no other host has.
    devices = _parse_power_switch(header.get("power_switch"), len(names), lang)
    taken = {*addresses, *STORAGE_HOSTS.values()}
    for device in devices:
        if device in taken or device in names:
            raise ValueError(translate("environment.power_switch_taken", lang, value=device))
        taken.add(device)
    subnet = first_link[0].network
    gateway = _choose_gateway(subnet, taken, lang)
    taken.add(gateway)
    hardware_names = []

    def assign(device: str, default: str) -> str:
        """Return `device` if it is an address. Otherwise, reserve `default` or another free address for it."""
        if is_address(device):
            return device
        spare = (f"192.168.0.{number}" for number in range(150, 200))
        address = next(candidate for candidate in chain([default], spare) if candidate not in taken)
        taken.add(address)
        if device:
            hardware_names.append((device, address))
        return address

    # A string names one device that all machines share, and a list names a BMC for each machine.
    shared_device = devices[0] if isinstance(header.get("power_switch"), str) else ""
    own_devices = devices if devices and not shared_device else [""] * len(names)
    power_switch = assign(shared_device, POWER_SWITCH)
    bmcs = [assign(device, get_bmc_address(default)) for device, default in zip(own_devices, defaults, strict=True)]
    return SiteNetwork(
        addresses=tuple(zip(names, addresses, strict=True)),
        bmcs=tuple(zip(names, bmcs, strict=True)),
        interface=interface,
        prefix=subnet.prefixlen,
        gateway=gateway,
        power_switch=power_switch,
        hypervisor=power_switch if shared_device else assign("", HYPERVISOR),
        hardware_names=tuple(hardware_names),
        named_bmcs=tuple(device for device in own_devices if device),
        second_interface=second_interface,
        second_addresses=tuple(second_link),
        domains=_parse_domains(header.get("domains"), len(names)),
    )


def _parse_link_addresses(
    given: object, names: Sequence[str], lang: str
) -> tuple[list[IPv4Interface], list[IPv4Interface]]:
    """Return the machines' addresses on both links. The second list is empty unless two per machine are given.

    `given` lists the addresses of all machines on the first link, followed by any on the second.
    """
    count = len(names)
    if not isinstance(given, list | tuple) or len(given) != 2 * count:
        return _parse_addresses(given, names, lang), []
    second = _parse_addresses(given[count:], names, lang)
    first = _parse_addresses(given[:count], names, lang)
    if second[0].network.overlaps(first[0].network):
        raise ValueError(translate("environment.second_subnet", lang))
    return first, second


def _check_second_link(header: Mapping[str, Any], interfaces: tuple[str, str], has_addresses: bool, lang: str) -> None:
    """Raise ValueError if a second link conflicts with ``links``, or would use the interface of the first.

    `has_addresses` is whether the header gives addresses for a second link. Its interface is "" unless it is given.
    """
    first, second = interfaces
    is_implied = has_addresses or bool(second)
    if is_implied and header.get("links") == 1:
        raise ValueError(translate("environment.one_link", lang))
    exists = is_implied or header.get("links", 1) != 1
    if exists and first == (second or SECOND_INTERFACE):
        raise ValueError(translate("environment.second_interface", lang, value=first))


def _choose_gateway(subnet: IPv4Network, taken: set[str], lang: str) -> str:
    """Return the first free address of a subnet. Raises ValueError if there is none."""
    for host in subnet.hosts():
        if str(host) not in taken:
            return str(host)
    raise ValueError(translate("environment.gateway", lang, value=subnet))


def _parse_domains(given: object, count: int) -> tuple[str, ...]:
    """Return the hypervisor's name for each machine, or () if none are given. Raises ValueError."""
    if given is None:
        return ()
    names = tuple(map(str, given)) if isinstance(given, list | tuple) else ()
    is_one_per_machine = len(names) == len(set(names)) == count
    if not is_one_per_machine or not all(map(is_host_name, names)):
        raise ValueError(f"domains must be a list with a different name for each machine, not {given!r}")
    return names


def _parse_interfaces(given: object, default: str, lang: str) -> tuple[str, str]:
    """Return the interface names of both links; the second is empty unless it is given.

    `given` is None, a string such as "eth0" or "eth0, eth1", or a list of names.
    """
    names = given
    if given is None:
        names = [default]
    elif isinstance(given, str):
        names = re.split(r",\s*", given)
    if not isinstance(names, list | tuple) or len(names) not in (1, 2):
        raise ValueError(translate("environment.interface", lang, value=given))
    for name in names:
        # Linux limits a name to 15 characters, and "lo" is the loopback interface.
        if not isinstance(name, str) or not re.fullmatch(r"\w[\w.-]{0,14}", name, re.ASCII) or name == "lo":
            raise ValueError(translate("environment.interface", lang, value=name))
    second = names[1] if len(names) == 2 else ""
    return names[0], second


def _list_default_addresses(count: int, reserved: Iterable[str]) -> list[str]:
    excluded = {VIRTUAL_ADDRESS, *reserved}
    hosts = (f"192.168.0.{number}" for number in range(FIRST_HOST, 255))
    return [address for address in hosts if address not in excluded][:count]


def _parse_addresses(given: object, names: Sequence[str], lang: str) -> list[IPv4Interface]:
    """Return one address per machine. Raises ValueError unless they are distinct and in one subnet."""
    if isinstance(given, str) or not isinstance(given, Sequence) or len(given) != len(names):
        raise ValueError(translate("environment.count", lang, names=", ".join(names)))
    addresses = [_parse_address(text, lang) for text in given]
    if len({address.ip for address in addresses}) < len(addresses):
        raise ValueError(translate("environment.duplicate", lang))
    if len({address.network for address in addresses}) > 1:
        raise ValueError(translate("environment.subnets", lang))
    return addresses


def _parse_address(text: object, lang: str) -> IPv4Interface:
    """Parse an address with an optional prefix length. Raises ValueError if a machine cannot have it."""
    try:
        address = IPv4Interface(str(text) if "/" in str(text) else f"{text}/{DEFAULT_PREFIX}")
    except ValueError:
        raise ValueError(translate("environment.address", lang, value=text)) from None
    is_special = address.ip.is_loopback or address.ip.is_multicast or address.ip.is_reserved
    if is_special or address.ip in (address.network.network_address, address.network.broadcast_address):
        raise ValueError(translate("environment.address", lang, value=text))
    if str(address.ip) in STORAGE_HOSTS.values():
        raise ValueError(translate("environment.storage", lang, value=address.ip))
    return address


def _parse_power_switch(given: object, count: int, lang: str) -> list[str]:
    """Return the addresses or host names of the fencing hardware.

    The list is empty, has a single shared device, or has one device per machine.
    """
    if given is None:
        return []
    if isinstance(given, str):
        devices = [given]
    elif isinstance(given, Sequence) and len(given) == count:
        devices = [str(device) for device in given]
    else:
        raise ValueError(translate("environment.power_switch", lang, value=given))
    for device in devices:
        is_malformed_address = re.fullmatch(r"[\d.]+", device) and not is_address(device)
        if is_malformed_address or not is_host_name(device):
            raise ValueError(translate("environment.power_switch", lang, value=device))
    return devices
