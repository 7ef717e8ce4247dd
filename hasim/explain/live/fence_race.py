"""Detect nodes that would fence each other at the same time after a network partition.

The simulation always lets one node win the race, so it cannot show that both may be powered off.
"""

from collections.abc import Collection, Sequence
from itertools import combinations
from typing import Final

from hasim.core.scheduler.actions.fencing import compute_node_priority, get_priority_fencing_delay
from hasim.core.scheduler.working_set import WorkingSet
from hasim.explain.runtime_facts import unpack_now
from hasim.i18n import translate
from hasim.simulator.stack.fencing.catalog import FenceDependency, FenceEffect, classify_agent
from hasim.simulator.stack.fencing.devices import FenceDevice, build_call, list_capable_devices, read_topology
from hasim.simulator.stack.primitive_lookup import has_stonith_primitive
from hasim.simulator.stack.status.cluster_status import get_current_cib
from hasim.simulator.stack.world import Simulation, World

REQUEST_SPREAD_MS: Final = 1000
"""The longest gap between the two fencing requests that was measured on real nodes."""


def has_fencing(world: World) -> bool:
    """Return whether fencing is enabled and a fence device is configured."""
    cib = get_current_cib(world)
    if cib is None or not has_stonith_primitive(cib):
        return False
    return unpack_now(cib, world).options.fencing_enabled


def find_fence_race(world: World) -> tuple[str, str] | None:
    """Return two nodes that could fence each other simultaneously in a network partition, or None.

    Both nodes must be allowed to fence, through ``two_node`` or ``no-quorum-policy=ignore``. The race is avoided by a
    random delay, by different static delays, or by different node priorities with ``priority-fencing-delay``.
    """
    cib = get_current_cib(world)
    confs = {name: stack.corosync.conf for name, stack in world.stacks.items() if stack.corosync is not None}
    if cib is None or not has_fencing(world):
        return None
    cluster = unpack_now(cib, world)
    can_fence_alone = cluster.options.no_quorum_policy == "ignore" or all(conf.two_node for conf in confs.values())
    if not can_fence_alone:
        return None
    priority_delays = _compute_priority_delays(cluster, confs)
    sim = Simulation(world)
    for first, second in combinations(confs, 2):
        first_delay_ms = _compute_delay(sim, node=second, target=first)
        second_delay_ms = _compute_delay(sim, node=first, target=second)
        if first_delay_ms is None or second_delay_ms is None:
            continue
        first_delay_ms += priority_delays.get(first, 0)
        second_delay_ms += priority_delays.get(second, 0)
        if abs(first_delay_ms - second_delay_ms) <= REQUEST_SPREAD_MS:
            return first, second
    return None


def _compute_priority_delays(cluster: WorkingSet, names: Collection[str]) -> dict[str, int]:
    """Return the ``priority-fencing-delay`` in ms for each of the named nodes that has the highest priority."""
    priorities = {node.name: compute_node_priority(node) for node in cluster.nodes if node.name in names}
    highest = max(priorities.values(), default=0)
    delay_ms = 1000 * get_priority_fencing_delay(cluster)
    return {name: delay_ms for name, priority in priorities.items() if priority == highest}


def describe_fence_race(world: World, lang: str) -> list[str]:
    """Return a sentence about the fence race in the language `lang`, or an empty list if there is none."""
    race = find_fence_race(world)
    return [] if race is None else [translate("check.gap.race", lang, first=race[0], second=race[1])]


def _compute_delay(sim: Simulation, node: str, target: str) -> int | None:
    """Return the static delay (ms) before `node` fences `target`, or None if it is random or no race is possible."""
    devices = select_racing_devices(sim, node, target)
    # Each range is from pcmk_delay_base to pcmk_delay_max. A narrow one cannot reliably separate the requests.
    ranges = [device.get_delay_range(target) for device in devices]
    is_random = any(longest - base > REQUEST_SPREAD_MS for base, longest in ranges)
    if not devices or is_random:
        return None
    agent_delays = (build_call(sim, node, device).get_milliseconds("delay") for device in devices)
    return sum(base for base, _ in ranges) + sum(agent_delays)


def select_racing_devices(sim: Simulation, node: str, target: str) -> Sequence[FenceDevice]:
    """Return the devices with which `node` would fence `target` in a race, or [] if no race is possible.

    They form the first level of the fencing topology that `node` can use and that has a device prone to a race.
    Without a topology, each device counts as a level.
    """
    capable = {device.id: device for device in list_capable_devices(sim, node, target)}
    levels = list(read_topology(sim, node, target).values()) or [(name,) for name in capable]
    for level in levels:
        if capable.keys() >= set(level):
            devices = [capable[name] for name in level]
            if any(map(_can_race, devices)):
                return devices
    return []


def _can_race(device: FenceDevice) -> bool:
    """Return whether two nodes can use this kind of device against each other at the same time.

    They cannot if the agent needs the target's cooperation or uses SCSI reservations, which the disk serializes.
    """
    dependency, effect = classify_agent(device.type)
    if effect is FenceEffect.STORAGE:
        return dependency is not FenceDependency.SHARED_STORAGE
    return effect is FenceEffect.POWER and dependency is not FenceDependency.TARGET_OS
