"""Hardware that can switch servers off: one power switch, one hypervisor, and a management board in each server.

Each is a host of its own on the network. The faults ``host-down`` and ``unreachable`` make a fence device fail. A board
has standby power, so it answers while its server is off, but not when that has broken down (the fault ``broken``).
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING

from hasim.linux.power import power_off, power_on

if TYPE_CHECKING:
    from hasim.pacemaker.world import MutableCluster

POWER_SWITCH = "192.168.0.250"
HYPERVISOR = "192.168.0.251"
BMC_OFFSET = 100
"""The difference between the last numbers of a server's address and its board's: .201 has its board at .101."""


def get_bmc_address(address: str) -> str:
    """The address of the management board of the server at ``address``.

    >>> board_of("192.168.0.201")
    '192.168.0.101'
    """
    network, _, number = address.rpartition(".")
    return f"{network}.{int(number) - BMC_OFFSET}"


def hardware_hosts(addresses: Iterable[str]) -> frozenset[str]:
    """The addresses of all hardware that can fence the servers at these addresses."""
    return frozenset({POWER_SWITCH, HYPERVISOR, *(get_bmc_address(address) for address in addresses)})


def find_server_by_bmc(addresses: Mapping[str, str], board: str) -> str:
    """The machine whose board has this address; "" if there is none."""
    return next((name for name, address in addresses.items() if get_bmc_address(address) == board), "")


def find_server_by_outlet(stage: MutableCluster, plug: str) -> str:
    """The machine at an outlet of the power switch, given by name or by number from 1; "" if there is none."""
    if plug.isdecimal() and 1 <= int(plug) <= len(stage.nodes):
        return stage.nodes[int(plug) - 1]
    return plug if plug in stage.nodes else ""


def cut_power(stage: MutableCluster, name: str) -> None:
    """Switch a machine off at once."""
    power_off(stage, name)
    stage.wake_dormant()


def restore_power(stage: MutableCluster, name: str) -> None:
    """Switch a machine on, so that it boots."""
    power_on(stage, name)
