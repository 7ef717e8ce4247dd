"""The quorum device: corosync-qdevice on each node asks an arbiter (qnetd) whether its partition gets the votes.

It runs on every node whose corosync.conf has a ``quorum.device`` of model net. The arbiter can be any host of the
network. It answers immediately when the membership changes. Nodes notice that it is gone by missing heartbeats, and
that it is back at the next attempt to connect.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

from hasim.pacemaker.corosync.conf import DeviceConf
from hasim.pacemaker.daemon_state import CorosyncState

if TYPE_CHECKING:
    from hasim.pacemaker.world import MutableCluster

Partition = tuple[str, ...]


def get_loss_delay(device: DeviceConf) -> int:
    """Return the time in ms from the loss of the arbiter until its votes are gone: two heartbeat intervals."""
    return 2 * device.timeout * 8 // 10


def get_reconnect_delay(device: DeviceConf) -> int:
    """Return the time in ms from the return of the arbiter until a node has its votes again."""
    return device.timeout // 2


@dataclass(frozen=True, slots=True)
class PartitionInfo:
    """A partition as the arbiter sees it: its node ids, and how many of its nodes are connected to the arbiter."""

    ids: tuple[int, ...]
    clients: int


def can_reach_qnetd(stage: MutableCluster, node: str) -> bool:
    """Return whether this node's corosync-qdevice can reach its arbiter."""
    corosync = stage.stacks[node].corosync
    if corosync is None or corosync.conf.device is None or not stage.machines[node].on:
        return False
    return stage.network.is_host_reachable(node, corosync.conf.device.host)


def gives_vote(stage: MutableCluster, node: str, group: Partition, groups: Sequence[Partition]) -> bool:
    """Whether the arbiter gives its votes to this node, a member of ``group``, if ``groups`` are all partitions."""
    corosync = stage.stacks[node].corosync
    if corosync is None or corosync.conf.device is None or not can_reach_qnetd(stage, node):
        return False
    sides = [_describe_partition(stage, partition) for partition in groups]
    return choose_partition(corosync.conf.device, sides, len(corosync.conf.nodes)) == _describe_partition(stage, group)


def _describe_partition(stage: MutableCluster, group: Partition) -> PartitionInfo:
    corosyncs: list[CorosyncState] = [c for name in group if (c := stage.stacks[name].corosync) is not None]
    return PartitionInfo(tuple(c.node_id for c in corosyncs), sum(can_reach_qnetd(stage, name) for name in group))


def choose_partition(device: DeviceConf, sides: Sequence[PartitionInfo], nodes: int) -> PartitionInfo | None:
    """Return the partition that gets the votes, or None. ``nodes`` is the size of the nodelist.

    With ffsplit it is the largest partition, which must have at least half of the nodes; with lms the largest that is
    connected to the arbiter. Among equally large ones it is the one with more connected nodes, then the tie breaker's.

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
    return int(device.tie_breaker) if device.tie_breaker.isdecimal() else min(ids)
