"""Collects facts from the machines that the CIB does not have, for the explanations."""

from __future__ import annotations

from collections.abc import Iterator

from hasim.cib import Cib
from hasim.explain.runtime_facts import Fencing, Votes, Witness
from hasim.pacemaker.cluster_status import view, views
from hasim.pacemaker.fencing.devices import Device, can_fence, capable, configured, configured_in
from hasim.pacemaker.world import Stage, World


def witness(world: World) -> Witness:
    """Votes and fencing problems as the first node with a CIB knows them, and what is wrong with missing nodes."""
    node = next(iter(views(world)), None)
    seen = view(world, node) if node is not None else None
    if node is None or seen is None:
        return Witness()
    unclean = [name for name, state in seen.nodes.items() if state == "unclean"]
    stage = Stage(world)
    fencing = {name: _fencing(stage, node, name) for name in unclean}
    known = {name: found for name, found in fencing.items() if found is not None}
    return Witness(_votes(world, node), known, dict(_missing(world, node)))


def _missing(world: World, node: str) -> Iterator[tuple[str, str]]:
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


def _votes(world: World, node: str) -> Votes | None:
    corosync = world.stacks[node].corosync
    if corosync is None:
        return None
    missing = tuple(name for name in world.nodes if name not in corosync.members)
    return Votes(corosync.total, corosync.expected, corosync.waiting, corosync.conf.two_node, missing)


def _fencing(stage: Stage, node: str, target: str) -> Fencing | None:
    """Why the target cannot be fenced; None if no problem is known.

    No device knows the target, or none may be used, or the last attempt has failed.
    """
    devices = configured(stage, node)
    knowing = tuple(each.id for each in devices if can_fence(stage, node, each, target))
    if not knowing:
        missing = tuple(each.id for each in devices if each.agent is None)
        return Fencing("no-agent", missing) if missing else Fencing("unknown", tuple(each.id for each in devices))
    if not any(capable(stage, each, target) for each in stage.nodes if stage.stacks[each].fencer is not None):
        return Fencing("banned", knowing)
    fencer = stage.stacks[node].fencer
    for operation in fencer.history(target) if fencer is not None else ():
        if operation.ended and operation.reason:
            return Fencing("failed", operation.used or tuple(each.id for each in devices), operation.reason)
    return None


def witness_of(cib: Cib, now: int) -> Witness:
    """The facts that a CIB alone tells: nodes that no fence device has in its list."""
    devices = configured_in(cib, now)
    names = [each.get("uname") or each.id for each in cib.nodes.all("node")]
    unknown = tuple(each.id for each in devices)
    return Witness(
        fencing={name: Fencing("unknown", unknown) for name in names if devices and not _listed(devices, name)}
    )


def _listed(devices: tuple[Device, ...], name: str) -> bool:
    return any(_may_fence(each, name) for each in devices)


def _may_fence(device: Device, target: str) -> bool:
    """Whether a device may be able to fence a target: its lists have it, or the device would have to be asked."""
    if device.check != "static-list":
        return True
    return target in (device.hosts or device.aliases)
