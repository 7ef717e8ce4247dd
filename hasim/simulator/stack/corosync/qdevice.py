"""The quorum device: corosync-qdevice on each node asks an arbiter (qnetd) whether its partition gets the votes.

The arbiter is either corosync-qnetd on one of the machines, or an external host that is always set up. A node gets
its votes only while corosync-qdevice runs there.

Each side detects the silent loss of the other through missed heartbeats, and a new ring has no effect until then.
Single heartbeats are not simulated: a connection always fails halfway between two of them, which gives the average of
the delays that were measured with corosync-qdevice 3.0.3.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from math import ceil
from typing import TYPE_CHECKING

from hasim.core.cib import is_number
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.network.reachability import ConnectFailure, connect, passes_firewalls, resolve
from hasim.simulator.linux.process import find_pids
from hasim.simulator.stack.corosync.conf import DEFAULT_QNETD_PORT, DeviceConf
from hasim.simulator.stack.daemons import events
from hasim.simulator.stack.daemons.backlog import is_frozen

if TYPE_CHECKING:
    from hasim.simulator.stack.world import Simulation

Partition = tuple[str, ...]

QDEVICE, QNETD = "corosync-qdevice", "corosync-qnetd"
QDEVICE_PROGRAM = f"/usr/sbin/{QDEVICE}"
QNETD_DATABASE = "/etc/corosync/qnetd/nssdb/cert9.db"


def get_heartbeat_interval(device: DeviceConf) -> int:
    """Return the time in ms between two heartbeats from a node to the arbiter."""
    return device.timeout * 8 // 10


def get_loss_delay(device: DeviceConf) -> int:
    """Return the time in ms from the loss of the arbiter until a node finds that its next heartbeat got no reply."""
    return get_heartbeat_interval(device) * 3 // 2


def get_expiry_delay(device: DeviceConf) -> int:
    """Return the time in ms from the loss of a node until the arbiter drops it, 1.5 intervals after its heartbeat."""
    return get_heartbeat_interval(device)


def get_reconnect_delay(device: DeviceConf) -> int:
    """Return the time in ms from the recovery of the arbiter until a node regains its votes."""
    return device.timeout // 2


@dataclass(frozen=True, slots=True)
class PartitionInfo:
    """A partition as the arbiter sees it: its node ids, its number of connected nodes, and whether one has the vote."""

    ids: tuple[int, ...]
    clients: int
    is_active: bool = False


def is_registered(sim: Simulation, node: str) -> bool:
    """Return whether a quorum device is registered with this node's Corosync."""
    corosync, machine = sim.stacks[node].corosync, sim.machines[node]
    if corosync is None or corosync.conf.device is None or not machine.on:
        return False
    return bool(find_pids(sim, node, QDEVICE))


def find_qnetd_port(machine: Machine) -> int | None:
    """Return the port that a machine's qnetd listens on, or None if qnetd is not running."""
    for process in machine.processes.find_by_name(QNETD):
        option = re.search(r" -p ?(\d+)", process.command)  # The port option, as in "-p 5404" or "-p5404".
        return int(option[1]) if option else DEFAULT_QNETD_PORT
    return None


def find_qnetd(sim: Simulation, node: str) -> str:
    """Return the machine or external host whose qnetd this node reaches, or "" if there is none."""
    corosync = sim.stacks[node].corosync
    if corosync is None or (device := corosync.conf.device) is None or not is_registered(sim, node):
        return ""
    address = device.host if device.host in sim.network.hosts else resolve(sim, node, device.host) or ""
    # An external host is not a simulated machine, so only the way to it can fail.
    if not address or address in sim.network.hosts:
        is_reachable = sim.network.is_host_reachable(node, address)
        return address if is_reachable and passes_firewalls(sim, node, address, "tcp", device.port) else ""
    target = connect(sim, node, address, device.port)
    if isinstance(target, ConnectFailure):
        return ""
    return target if find_qnetd_port(sim.machines[target]) == device.port else ""


def can_reach_qnetd(sim: Simulation, node: str) -> bool:
    """Return whether this node's corosync-qdevice can reach its arbiter."""
    return bool(find_qnetd(sim, node))


def start_client_timeout(sim: Simulation, node: str) -> None:
    """Schedule the time at which the arbiter drops a node that has just gone silent, if that node was connected."""
    corosync = sim.stacks[node].corosync
    if corosync is None or (device := corosync.conf.device) is None or not corosync.device_connected:
        return
    delay_ms = get_expiry_delay(device)
    if sim.machines[node].on and is_frozen(sim, node, "corosync"):
        delay_ms += device.timeout // 4  # corosync-qdevice hangs only when it next casts its vote, twice per timeout.
    sim.schedule(delay_ms, events.QnetdClientExpired(), node)


def get_expiry_wait(sim: Simulation, nodes: Collection[str]) -> int:
    """Return the time in ms until the arbiter has dropped those of the nodes that are silent, or 0 if it has."""
    wait_ms = 0
    for expiry in sim.list_pending(events.QnetdClientExpired):
        is_silent = is_frozen(sim, expiry.node, "corosync") or not can_reach_qnetd(sim, expiry.node)
        if expiry.node in nodes and is_silent:
            wait_ms = expiry.time - sim.time
    return wait_ms


def get_sync_wait(sim: Simulation, group: Partition, left: Collection[str]) -> int:
    """Return the time in ms for which a new ring waits for its quorum device, at most ``sync_timeout``.

    The arbiter answers once each node that has `left` has either reported its own ring or been dropped. A member that
    has just lost the arbiter waits until it has detected that.
    """
    corosync = sim.stacks[group[0]].corosync
    if corosync is None or (device := corosync.conf.device) is None:
        return 0
    wait_ms = 0
    if any(can_reach_qnetd(sim, name) for name in group):
        wait_ms = get_expiry_wait(sim, left)
        has_rival = any(can_reach_qnetd(sim, name) for name in left)
        if device.algorithm == "lms" and (wait_ms or has_rival):
            # If lms cannot decide at once, it tries again four times per heartbeat interval.
            retry_ms = max(get_heartbeat_interval(device) // 4, 1)
            retries = max(ceil(wait_ms / retry_ms), 1)
            wait_ms = retries * retry_ms
    for detection in sim.list_pending(events.QnetdStatusDue):
        has_undetected_loss = (
            detection.node in group and not detection.data.is_up and is_registered(sim, detection.node)
        )
        if has_undetected_loss and not can_reach_qnetd(sim, detection.node):
            wait_ms = max(wait_ms, detection.time - sim.time)
    return min(wait_ms, device.sync_timeout)


def gives_vote(sim: Simulation, node: str, group: Partition, groups: Sequence[Partition]) -> bool:
    """Return whether the arbiter votes for a node in ``group``, given the list of all partitions in ``groups``."""
    corosync = sim.stacks[node].corosync
    if corosync is None or corosync.conf.device is None or not can_reach_qnetd(sim, node):
        return False
    sides = [_describe_partition(sim, partition) for partition in groups]
    winner = choose_partition(corosync.conf.device, sides, len(corosync.conf.nodes))
    return winner == _describe_partition(sim, group)


def _describe_partition(sim: Simulation, group: Partition) -> PartitionInfo:
    members = {name: corosync for name in group if (corosync := sim.stacks[name].corosync) is not None}
    ids = tuple(corosync.node_id for corosync in members.values())
    votes = [members[name].has_device_vote for name in members if can_reach_qnetd(sim, name)]
    return PartitionInfo(ids, clients=len(votes), is_active=any(votes))


def choose_partition(device: DeviceConf, sides: Sequence[PartitionInfo], nodes: int) -> PartitionInfo | None:
    """Return the partition that gets the votes, or None. ``nodes`` is the size of the nodelist.

    With ffsplit, the largest partition wins if it has at least half of the nodes. With lms, the largest partition that
    is connected to the arbiter wins. Ties are resolved by the number of connected nodes, then in favor of the partition
    that already has the vote (``keep_active_partition_tie_breaker`` in corosync-qdevice(8)), then by the tie breaker.

    >>> device = DeviceConf(1, "192.168.0.1")
    >>> choose_partition(device, [PartitionInfo((1,), 1), PartitionInfo((2,), 1)], 2)
    PartitionInfo(ids=(1,), clients=1, is_active=False)
    >>> choose_partition(device, [PartitionInfo((1,), 0), PartitionInfo((2,), 1)], 2)
    PartitionInfo(ids=(2,), clients=1, is_active=False)
    """
    eligible = [side for side in sides if side.clients]
    if device.algorithm == "ffsplit":
        eligible = [side for side in eligible if 2 * len(side.ids) >= nodes]
    if not eligible:
        return None
    node_ids = [number for side in eligible for number in side.ids]
    tie_breaker_id = _get_tie_breaker(device, node_ids)
    return max(eligible, key=lambda side: (len(side.ids), side.clients, side.is_active, tie_breaker_id in side.ids))


def _get_tie_breaker(device: DeviceConf, ids: Sequence[int]) -> int:
    """Return the ID of the node whose partition wins a tie."""
    if device.tie_breaker == "highest":
        return max(ids)
    return int(device.tie_breaker) if is_number(device.tie_breaker) else min(ids)
