"""The changes that keep a fencing or a split brain from happening again.

The cluster is made whole on a copy of the world, and the fault is repeated there with the change in place.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence

from hasim.explain.live.fence_race import find_fence_race
from hasim.explain.live.preventions import prevent_fence_race, prevent_split_brain
from hasim.explain.live.retest import retest_failure
from hasim.explain.live.trial import list_start_steps, run_trial
from hasim.explain.remedies import RemedyChange
from hasim.explain.scheduling.reason_text import TIMED_OUT
from hasim.explain.scheduling.transition_prediction import strip_instance
from hasim.replay.history.episodes import list_fencings
from hasim.simulator.engine import EventRecord
from hasim.simulator.stack import Simulation, World, apply_fault
from hasim.simulator.stack.status.cluster_nodes import list_cluster_nodes
from hasim.simulator.stack.status.cluster_status import find_running
from hasim.simulator.stack.status.records import OperationRecord
from hasim.simulator.stack.status.viewpoint import find_viewpoint


def find_fencing_prevention(
    world: World, records: Sequence[EventRecord], names: Collection[str]
) -> RemedyChange | None:
    """Return the change that prevents the last fencing of a node, if `names` has that node or the resource behind it.

    The fencing must be due to a stop that timed out, or to a fence race.
    """
    stops = (item for item in records if isinstance(item, OperationRecord) and item.operation == "stop")
    last_stops = {(strip_instance(item.resource), item.node): item for item in stops}
    fencings = {fencing.node: fencing for fencing in list_fencings(records)}

    for (resource, node), stop in last_stops.items():
        has_caused_fencing = stop.status == TIMED_OUT and node in fencings and fencings[node].time > stop.time
        if has_caused_fencing and (resource in names or node in names):
            return _find_longer_timeout(_restore_cluster(world), resource, node)

    for node, fencing in fencings.items():
        was_race = fencing.rival is not None
        if was_race and node in names:
            delay = _find_fencing_delay(_restore_cluster(world), node)
            if delay:
                return delay
    return None


def _find_fencing_delay(world: World, node: str) -> RemedyChange | None:
    """Return the delay with which only one side is fenced when a node is cut off, if there is one."""
    for change, apply in prevent_fence_race(world):
        delayed = apply(world)
        if delayed and _is_race_decided(delayed, node):
            return change
    return None


def _find_longer_timeout(world: World, resource: str, node: str) -> RemedyChange | None:
    """Return the longer timeout with which a primitive stops on a node, or None if that is not the repair."""
    viewpoint = find_viewpoint(world)
    if viewpoint is None:
        return None
    retest = retest_failure(world, viewpoint, resource, node, must_stop=True)
    if retest and retest.repairs and retest.repairs[0].category == "timeout":
        return retest.repairs[0]
    return None


def _is_race_decided(world: World, node: str) -> bool:
    """Return whether the delays rule out a race, and a partition leads to exactly one fencing."""
    return find_fence_race(world) is None and len(list(list_fencings(_isolate(world, node).records))) == 1


def find_split_brain_prevention(world: World, resource: str, node: str) -> RemedyChange | None:
    """Return the change with which a primitive runs only once when a node is cut off."""
    restored = _restore_cluster(world)
    for change, apply in prevent_split_brain(restored):
        protected = apply(restored)
        if protected is None:
            continue
        running = find_running(_isolate(protected, node))
        if len(running.get(resource, ())) == 1:
            return change
    return None


def repair_network(world: World) -> World:
    """Return the world at the moment when all cables and links have been repaired."""
    sim = Simulation(world)
    for node in sorted(world.network.unplugged):
        apply_fault(sim, "plug", {"node": node})
    for pair in sorted(map(sorted, world.network.cuts)):
        apply_fault(sim, "heal", {"between": pair})
    return sim.freeze()


def _restore_cluster(world: World) -> World:
    """Return the world after the network has been repaired, and the missing nodes have been started."""
    without_pacemaker = (node for node in list_cluster_nodes(world) if world.stacks[node].launcher is None)
    steps = [step for node in without_pacemaker for step in list_start_steps(node)]
    return run_trial(repair_network(world), steps).world


def _isolate(world: World, node: str) -> World:
    """Return the world after a node has been cut off from the others."""
    sim = Simulation(world)
    for other in world.nodes:
        if other != node:
            apply_fault(sim, "cut", {"between": [node, other]})
    return run_trial(sim.freeze(), steps=[]).world
