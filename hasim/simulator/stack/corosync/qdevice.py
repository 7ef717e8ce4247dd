"""The quorum device: corosync-qdevice on each node asks an arbiter (qnetd) whether its partition gets the votes.

The arbiter is either corosync-qnetd on one of the machines, or an external host that is always set up. A node gets
its votes only while corosync-qdevice runs there. The arbiter answers immediately when the membership changes. Nodes
detect its loss through missed heartbeats, and its recovery at the next connection attempt.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

from hasim.core.cib import is_number
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.network.reachability import ConnectFailure, connect, passes_firewalls, resolve
from hasim.simulator.linux.process import find_pids
from hasim.simulator.stack.corosync.conf import DeviceConf
from hasim.simulator.stack.daemons.daemon_state import CorosyncState

if TYPE_CHECKING:
    from hasim.simulator.stack.world import Simulation

Partition = tuple[str, ...]

QDEVICE, QNETD = "corosync-qdevice", "corosync-qnetd"
QDEVICE_PROGRAM = f"/usr/sbin/{QDEVICE}"
QNETD_DATABASE = "/etc/corosync/qnetd/nssdb/cert9.db"


def get_loss_delay(device: DeviceConf) -> int:
    """Return the time in ms from the loss of the arbiter until its votes expire (two heartbeat intervals)."""
    return 2 * device.timeout * 8 // 10


def get_reconnect_delay(device: DeviceConf) -> int:
    """Return the time in ms from the recovery of the arbiter until a node regains its votes."""
    return device.timeout // 2


@dataclass(frozen=True, slots=True)
class PartitionInfo:
    """A partition as the arbiter sees it: its node ids, and how many of its nodes are connected to the arbiter."""

    ids: tuple[int, ...]
    clients: int


def is_registered(sim: Simulation, node: str) -> bool:
    """Return whether a quorum device is registered with this node's Corosync."""
    corosync, machine = sim.stacks[node].corosync, sim.machines[node]
    if corosync is None or corosync.conf.device is None or not machine.on:
        return False
    return bool(find_pids(sim, node, QDEVICE))


def find_qnetd_port(machine: Machine) -> int | None:
    """Return the port that a machine's qnetd listens on, or None if qnetd is not running."""
    for process in machine.processes.find_by_name(QNETD):
        option = re.search(r" -p ?(\d+)", process.command)
        return int(option[1]) if option else DeviceConf(0, "").port
    return None


def find_qnetd(sim: Simulation, node: str) -> str:
    """Return the machine or external host whose qnetd this node reaches, or "" if there is none."""
    corosync = sim.stacks[node].corosync
    if corosync is None or (device := corosync.conf.device) is None or not is_registered(sim, node):
        return ""
    address = device.host if device.host in sim.network.hosts else resolve(sim, node, device.host) or ""
    if not address or address in sim.network.hosts:
        is_reachable = sim.network.is_host_reachable(node, address)
        return address if is_reachable and passes_firewalls(sim, node, address, "tcp", device.port) else ""
    target = connect(sim, node, address, device.port)
    return "" if isinstance(target, ConnectFailure) or find_qnetd_port(sim.machines[target]) != device.port else target


def can_reach_qnetd(sim: Simulation, node: str) -> bool:
    """Return whether this node's corosync-qdevice can reach its arbiter."""
    return bool(find_qnetd(sim, node))


def gives_vote(sim: Simulation, node: str, group: Partition, groups: Sequence[Partition]) -> bool:
    """Return whether the arbiter votes for a node in ``group``, given the list of all partitions in ``groups``."""
    corosync = sim.stacks[node].corosync
    if corosync is None or corosync.conf.device is None or not can_reach_qnetd(sim, node):
        return False
    sides = [_describe_partition(sim, partition) for partition in groups]
    return choose_partition(corosync.conf.device, sides, len(corosync.conf.nodes)) == _describe_partition(sim, group)


def _describe_partition(sim: Simulation, group: Partition) -> PartitionInfo:
    corosyncs: list[CorosyncState] = [c for name in group if (c := sim.stacks[name].corosync) is not None]
    return PartitionInfo(tuple(c.node_id for c in corosyncs), sum(can_reach_qnetd(sim, name) for name in group))


def choose_partition(device: DeviceConf, sides: Sequence[PartitionInfo], nodes: int) -> PartitionInfo | None:
    """Return the partition that gets the votes, or None. ``nodes`` is the size of the nodelist.

    With ffsplit, the largest partition wins if it has at least half of the nodes. With lms, the largest partition that
    is connected to the arbiter wins. Ties are resolved by the number of connected nodes, then by the tie breaker.

    >>> device = DeviceConf(1, "192.168.0.1")
    >>> choose_partition(device, [PartitionInfo((1,), 1), PartitionInfo((2,), 1)], 2)
    PartitionInfo(ids=(1,), clients=1)
    >>> choose_partition(device, [PartitionInfo((1,), 0), PartitionInfo((2,), 1)], 2)
    PartitionInfo(ids=(2,), clients=1)
    """
    able = [side for side in sides if side.clients]
    if device.algorithm == "ffsplit":
        able = [side for side in able if 2 * len(side.ids) >= nodes]
    if not able:
        return None
    everyone = [number for side in able for number in side.ids]
    return max(able, key=lambda side: (len(side.ids), side.clients, _get_tie_breaker(device, everyone) in side.ids))


def _get_tie_breaker(device: DeviceConf, ids: Sequence[int]) -> int:
    if device.tie_breaker == "highest":
        return max(ids)
    return int(device.tie_breaker) if is_number(device.tie_breaker) else min(ids)
