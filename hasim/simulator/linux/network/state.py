"""The immutable state of the network, including injected faults.

One switch connects all machines and external hosts (the gateway, ping targets). An optional second switch
provides a redundant link between the machines.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from ipaddress import ip_address, ip_network

GATEWAY = "192.168.0.1"
POWER_SWITCH = "192.168.0.250"
HYPERVISOR = "192.168.0.251"

POWER_SWITCH_LOGIN = ("apc", "apc")
"""The user name and password of the built-in power switch. They are documented, and therefore not secret."""


@dataclass(frozen=True, slots=True)
class Network:
    """The addresses of the hosts on the switch, and the faults between them.

    ``addresses`` maps machine names to permanent addresses, and ``hosts`` holds the addresses of all other hosts that
    respond to ping. ``cuts`` holds pairs of machines whose path is cut, and ``unreachable`` holds (machine, address)
    pairs that cannot communicate. ``unplugged`` holds machines with a disconnected cable, and ``down`` holds external
    hosts that are powered off.

    ``carriers`` maps virtual machines and containers to the hosts whose cables they use. ``forwards`` maps a host's
    address and port to the container that serves it.
    """

    addresses: Mapping[str, str]
    hosts: frozenset[str] = frozenset()
    interface: str = "ens33"
    prefix: int = 24
    unplugged: frozenset[str] = frozenset()
    cuts: frozenset[frozenset[str]] = frozenset()
    unreachable: frozenset[tuple[str, str]] = frozenset()
    down: frozenset[str] = field(default_factory=frozenset)
    carriers: Mapping[str, str] = field(default_factory=dict)
    forwards: Mapping[tuple[str, int], str] = field(default_factory=dict)
    second: Network | None = None
    """An optional second switch, with separate cables and faults, that connects only the machines."""
    gateway: str = GATEWAY
    power_switch: str = POWER_SWITCH
    hypervisor: str = HYPERVISOR
    bmcs: Mapping[str, str] = field(default_factory=dict)
    """The address of each server's baseboard management controller."""
    power_switch_login: tuple[str, str] | None = None
    """The user name and password of the power switch, or None if it accepts any."""
    domains: Mapping[str, str] = field(default_factory=dict)
    """The machine behind each of the hypervisor's domain names. If empty, the hypervisor accepts any login."""
    hypervisor_keys: frozenset[str] = frozenset()
    """The SSH keys with which root can log in to a hypervisor that has `domains`."""

    def get_carrier(self, machine: str) -> str:
        """Return the machine that provides the network cable: a virtual machine's host, or else the machine itself."""
        return self.carriers.get(machine, machine)

    @property
    def links(self) -> tuple[Network, ...]:
        """The networks between the machines, indexed by link number."""
        return (self,) if self.second is None else (self, self.second)

    def get_link_for(self, address: str) -> Network:
        """Return the second network if an address is in its range, or else the first network."""
        if self.second is None:
            return self
        own = next(iter(self.second.addresses.values()))
        return self.second if ip_address(address) in ip_network(f"{own}/{self.second.prefix}", strict=False) else self

    def find_machine_name(self, address: str) -> str:
        """Return the machine that has this permanent address, or "" if there is none."""
        return next((name for name, own in self.addresses.items() if own == address), "")

    def is_connected(self, one: str, other: str) -> bool:
        """Return whether packets can pass between two machines, regardless of their power state."""
        hosts = self.get_carrier(one), self.get_carrier(other)
        pairs = [(one, other)] + ([hosts] if hosts[0] != hosts[1] else [])
        return all(self._open(*pair) for pair in dict.fromkeys(pairs))

    def _open(self, one: str, other: str) -> bool:
        if one in self.unplugged or other in self.unplugged or frozenset((one, other)) in self.cuts:
            return False
        return not {(one, self.addresses[other]), (other, self.addresses[one])} & self.unreachable

    def is_host_reachable(self, machine: str, address: str) -> bool:
        """Return whether an external host responds to ``machine``."""
        hops = {machine, self.get_carrier(machine)}
        return (
            address in self.hosts
            and address not in self.down
            and not hops & self.unplugged
            and not any((hop, address) in self.unreachable for hop in hops)
        )

    def unplug(self, machine: str) -> Network:
        """Unplug the machine's network cable."""
        return replace(self, unplugged=self.unplugged | {machine})

    def plug(self, machine: str) -> Network:
        """Reconnect the machine's network cable."""
        return replace(self, unplugged=self.unplugged - {machine})

    def cut(self, one: str, other: str) -> Network:
        """Cut the path between two machines; both still reach every other host."""
        return replace(self, cuts=self.cuts | {frozenset((one, other))})

    def heal(self, one: str, other: str) -> Network:
        """Repair the path between two machines."""
        return replace(self, cuts=self.cuts - {frozenset((one, other))})

    def block_address(self, machine: str, address: str) -> Network:
        """Drop the packets of ``machine`` to this address silently."""
        return replace(self, unreachable=self.unreachable | {(machine, address)})

    def unblock_address(self, machine: str, address: str) -> Network:
        """Restore the connectivity from ``machine`` to an address."""
        return replace(self, unreachable=self.unreachable - {(machine, address)})

    def switch_off(self, address: str) -> Network:
        """Power off an external host."""
        return replace(self, down=self.down | {address})

    def switch_on(self, address: str) -> Network:
        """Power on an external host."""
        return replace(self, down=self.down - {address})
