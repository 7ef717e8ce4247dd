"""Fencing hardware: one power switch, one hypervisor, and a baseboard management controller (BMC) per server.

Each is a separate host on the network, so the faults ``host-down`` and ``unreachable`` make a fence device fail.
A BMC has standby power and responds while its server is off, except after the fault ``broken``.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from hasim.core.cib import is_number
from hasim.simulator.linux.power import power_off

if TYPE_CHECKING:
    from hasim.simulator.linux.network.state import Network
    from hasim.simulator.stack.world import Simulation

BMC_OFFSET = 100
"""The offset from a server's address to its BMC's address. For example, the BMC of .201 is at .101."""


def get_bmc_address(address: str) -> str:
    """Return the default address of the BMC of the server at ``address``.

    >>> get_bmc_address("192.168.0.201")
    '192.168.0.101'
    """
    network, _, number = address.rpartition(".")
    return f"{network}.{int(number) - BMC_OFFSET}"


def find_server_by_bmc(network: Network, board: str) -> str:
    """Return the machine whose BMC has this address, or ""."""
    return next((name for name, address in network.bmcs.items() if address == board), "")


def find_server_by_outlet(sim: Simulation, plug: str) -> str:
    """Return the machine connected to a power switch outlet, or "". `plug` is a name or a one-based number."""
    if is_number(plug) and 1 <= int(plug) <= len(sim.nodes):
        return sim.nodes[int(plug) - 1]
    return plug if plug in sim.nodes else ""


def cut_power(sim: Simulation, name: str) -> None:
    """Switch a machine off immediately."""
    power_off(sim, name)
    sim.wake_dormant()
