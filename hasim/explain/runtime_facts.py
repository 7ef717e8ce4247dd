"""Facts that the CIB does not have: votes, and which node can be fenced by whom."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field

from hasim.cib import Cib
from hasim.pacemaker.cluster_status import read_status, read_statuses
from hasim.pacemaker.fencing.devices import (
    FenceDevice,
    can_fence,
    list_capable_devices,
    list_configured_devices,
    read_devices,
)
from hasim.pacemaker.world import MutableCluster, World


@dataclass(frozen=True, slots=True)
class QuorumVotes:
    """The votes of a partition; `waiting` says that wait_for_all prevents quorum until all nodes were seen once."""

    present: int
    expected: int
    waiting: bool = False
    two_node: bool = False
    missing: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class FencingProblem:
    """Why a node is not fenced; `devices` are the devices in question, `key` ends the message's name."""

    key: str
    devices: tuple[str, ...] = ()
    reason: str = ""


@dataclass(frozen=True, slots=True)
class RuntimeFacts:
    """All such facts; it is empty if only a CIB file is known."""

    votes: QuorumVotes | None = None
    fencing: Mapping[str, FencingProblem] = field(default_factory=dict)
    missing_nodes: Mapping[str, str] = field(default_factory=dict)
    """The real cause for each missing node: ``power``, ``software`` or ``network``."""


NO_FACTS = RuntimeFacts()


def collect_runtime_facts(world: World) -> RuntimeFacts:
    """Votes and fencing problems as the first node with a CIB knows them, and what is wrong with missing nodes."""
    node = next(iter(read_statuses(world)), None)
    seen = read_status(world, node) if node is not None else None
    if node is None or seen is None:
        return RuntimeFacts()
    unclean = [name for name, state in seen.nodes.items() if state == "unclean"]
    stage = MutableCluster(world)
    fencing = {name: _diagnose_fencing(stage, node, name) for name in unclean}
    known = {name: found for name, found in fencing.items() if found is not None}
    return RuntimeFacts(_count_votes(world, node), known, dict(_diagnose_missing_nodes(world, node)))


def _diagnose_missing_nodes(world: World, node: str) -> Iterator[tuple[str, str]]:
    """What is really wrong with the machines that are not members: power, software or network."""
    corosync = world.stacks[node].corosync
    for name in world.nodes:
        if corosync is None or name in corosync.members:
            continue
        other = world.stacks[name]
        if not world.machines[name].on:
            yield name, "power"
        else:
            yield name, "software" if other.corosync is None or other.launcher is None else "network"


def _count_votes(world: World, node: str) -> QuorumVotes | None:
    corosync = world.stacks[node].corosync
    if corosync is None:
        return None
    missing = tuple(name for name in world.nodes if name not in corosync.members)
    return QuorumVotes(corosync.total, corosync.expected, corosync.waiting, corosync.conf.two_node, missing)


def _diagnose_fencing(stage: MutableCluster, node: str, target: str) -> FencingProblem | None:
    """Why the target cannot be fenced; None if no problem is known.

    No device knows the target, or none may be used, or the last attempt has failed.
    """
    devices = list_configured_devices(stage, node)
    knowing = tuple(each.id for each in devices if can_fence(stage, node, each, target))
    if not knowing:
        missing = tuple(each.id for each in devices if each.agent is None)
        return (
            FencingProblem("no-agent", missing)
            if missing
            else FencingProblem("unknown", tuple(each.id for each in devices))
        )
    if not any(
        list_capable_devices(stage, each, target) for each in stage.nodes if stage.stacks[each].fencer is not None
    ):
        return FencingProblem("banned", knowing)
    fencer = stage.stacks[node].fencer
    for operation in fencer.history(target) if fencer is not None else ():
        if operation.ended and operation.reason:
            return FencingProblem("failed", operation.used or tuple(each.id for each in devices), operation.reason)
    return None


def infer_runtime_facts(cib: Cib, now: int) -> RuntimeFacts:
    """The facts that a CIB alone tells: nodes that no fence device has in its list."""
    devices = read_devices(cib, now)
    names = [each.get("uname") or each.id for each in cib.nodes.all("node")]
    unknown = tuple(each.id for each in devices)
    return RuntimeFacts(
        fencing={
            name: FencingProblem("unknown", unknown) for name in names if devices and not _can_any_fence(devices, name)
        }
    )


def _can_any_fence(devices: tuple[FenceDevice, ...], name: str) -> bool:
    return any(_may_fence(each, name) for each in devices)


def _may_fence(device: FenceDevice, target: str) -> bool:
    """Whether a device may be able to fence a target: its lists have it, or the device would have to be asked."""
    if device.check != "static-list":
        return True
    return target in (device.hosts or device.aliases)
