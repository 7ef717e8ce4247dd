"""Recognize the simultaneous link faults that together partition or heal the network."""

from collections.abc import Iterator, Sequence
from itertools import groupby
from typing import NamedTuple

from hasim.replay.log.inputs import PATH_FAULTS, FaultAction
from hasim.replay.log.steps import Step
from hasim.simulator.stack import World

type Sides = tuple[tuple[str, ...], ...]
"""The nodes on each side of a partition. An intact network has one side."""


class PartitionChange(NamedTuple):
    """The indices of consecutive steps that cut or heal links, and the sides that they leave."""

    steps: range
    sides: Sides


def read_sides(world: World) -> Sides:
    """Return the sides that the cut links form, or () if some nodes are only partly separated.

    For example, cutting node1 off from two other nodes gives ``(("node1",), ("node2", "node3"))``.
    """
    sides = []
    for link in world.network.links:
        for node in world.nodes:
            reachable = tuple(other for other in world.nodes if frozenset((node, other)) not in link.cuts)
            if reachable not in sides:
                sides.append(reachable)
    # Every node is on at least one side, so the sizes add up only if none is on two.
    are_disjoint = sum(map(len, sides)) == len(world.nodes)
    return tuple(sides) if are_disjoint else ()


def find_partition_changes(steps: Sequence[Step]) -> Iterator[PartitionChange]:
    """Yield each run of several link faults that leaves the network partitioned or intact."""
    end = 0
    for is_fault, run in groupby(steps, is_link_fault):
        start = end
        end += len(list(run))
        if is_fault and end - start > 1:
            sides = read_sides(steps[end - 1].world)
            if sides:
                yield PartitionChange(range(start, end), sides)


def is_link_fault(step: Step) -> bool:
    """Return whether a step cuts or heals a link."""
    action = step.input.action
    return isinstance(action, FaultAction) and action.kind in PATH_FAULTS
