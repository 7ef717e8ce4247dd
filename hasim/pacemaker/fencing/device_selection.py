"""Chooses which node uses which fence device: by the configured topology, or any that can fence the target."""

from __future__ import annotations

from collections.abc import Sequence

from hasim.cib import Element
from hasim.linux.posix_regex import PatternError, compile_pattern
from hasim.pacemaker.fencing.devices import FenceDevice, can_fence, find_device, list_capable_devices
from hasim.pacemaker.fencing.state import FenceAttempt, FenceOperation, list_fencers
from hasim.pacemaker.world import MutableCluster

Steps = tuple[tuple[FenceAttempt, ...], ...]


def plan_next_level(stage: MutableCluster, operation: FenceOperation, after_level: int = 0) -> tuple[int, Steps]:
    """Return the next usable topology level above ``after_level`` and its steps, or (0, ()).

    Without a topology there is one step at level 0, in which every node tries each of its devices.
    """
    node = operation.owner
    levels = read_topology(stage, node, operation.target)
    if not levels:
        return 0, _plan_without_topology(stage, operation) if not after_level else ()
    for index in sorted(index for index in levels if index > after_level):
        steps = _plan_level(stage, operation, levels[index])
        if steps:
            return index, steps
    return 0, ()


def list_executioners(stage: MutableCluster, operation: FenceOperation) -> list[str]:
    """Return the nodes that may execute the operation, in order of preference.

    The node that received the request comes first; the target itself is used only if it is alone.
    """
    members = list_fencers(stage, operation.owner)
    others = [name for name in members if name != operation.target]
    names = others or members
    return sorted(names, key=lambda name: (name != operation.owner, members.index(name)))


def _plan_without_topology(stage: MutableCluster, operation: FenceOperation) -> Steps:
    ways = {name: list_capable_devices(stage, name, operation.target) for name in list_executioners(stage, operation)}
    ranked = sorted(ways, key=lambda name: -len(ways[name]))
    tries = tuple(FenceAttempt(name, device.id, operation.action) for name in ranked for device in ways[name])
    return (tries,) if tries else ()


def _plan_level(stage: MutableCluster, operation: FenceOperation, names: Sequence[str]) -> Steps:
    """Return the steps of one topology level, all of which must succeed.

    With several devices, a reboot switches all of them off before any is switched on again.
    """
    steps = [_list_attempts(stage, operation, name, operation.action) for name in names]
    if not all(steps):
        return ()
    if operation.action != "reboot" or len(names) == 1:
        return tuple(steps)
    phases = [_list_attempts(stage, operation, name, action) for action in ("off", "on") for name in names]
    return tuple(phases)


def _list_attempts(
    stage: MutableCluster, operation: FenceOperation, name: str, action: str
) -> tuple[FenceAttempt, ...]:
    """Return the nodes that can use a device; those on which the device is started come first."""
    peers = [peer for peer in list_executioners(stage, operation) if _is_usable(stage, peer, name, operation.target)]
    ranked = sorted(peers, key=lambda peer: not _is_monitored(stage, peer, name))
    return tuple(FenceAttempt(peer, name, action) for peer in ranked)


def _is_usable(stage: MutableCluster, peer: str, name: str, target: str) -> bool:
    device: FenceDevice | None = find_device(stage, peer, name)
    return device is not None and can_fence(stage, peer, device, target)


def _is_monitored(stage: MutableCluster, peer: str, name: str) -> bool:
    executor = stage.stacks[peer].executor
    return executor is not None and name in executor.devices


def read_topology(stage: MutableCluster, node: str, target: str) -> dict[int, tuple[str, ...]]:
    """Return the devices of each topology level that applies to a target, by level.

    Levels for the node's name take precedence over those for a pattern, and these over those for an attribute.
    """
    cib = stage.stacks[node].cib
    section = cib.configuration.first("fencing-topology") if cib else None
    levels = section.all("fencing-level") if section is not None else []
    for applies in (_matches_name, _matches_pattern, _matches_attribute):
        by_index = {
            _index(level): tuple((level.get("devices") or "").split(","))
            for level in levels
            if _index(level) and applies(stage, node, level, target)
        }
        if by_index:
            return dict(sorted(by_index.items()))
    return {}


def _index(level: Element) -> int:
    """Return the number of a level, from 1 to 9; 0 if it is invalid, so that the level is ignored."""
    text = level.get("index") or ""
    return int(text) if len(text) == 1 and text in "123456789" else 0


def _matches_name(stage: MutableCluster, node: str, level: Element, target: str) -> bool:
    return level.get("target") == target


def _matches_pattern(stage: MutableCluster, node: str, level: Element, target: str) -> bool:
    pattern = level.get("target-pattern")
    try:
        return pattern is not None and compile_pattern(pattern).search(target) is not None
    except PatternError:
        return False


def _matches_attribute(stage: MutableCluster, node: str, level: Element, target: str) -> bool:
    name, value = level.get("target-attribute"), level.get("target-value")
    return name is not None and value is not None and _get_node_attribute(stage, node, target, name) == value


def _get_node_attribute(stage: MutableCluster, node: str, target: str, name: str) -> str | None:
    """Return the value of a node's permanent attribute."""
    cib = stage.stacks[node].cib
    entry = next((element for element in cib.nodes.children if element.get("uname") == target), None) if cib else None
    for group in entry.all("instance_attributes") if entry is not None else ():
        for pair in group.all("nvpair"):
            if pair.get("name") == name:
                return pair.get("value")
    return None
