"""Group nodes into network partitions and find the cut links that the partitions do not imply."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from itertools import combinations, product

from hasim.views.cluster import ClusterView


def find_partitions(names: Sequence[str], cut: Collection[frozenset[str]]) -> list[list[str]]:
    """Return the connected components after removing the `cut` links."""
    remaining = list(names)
    partitions = []
    while remaining:
        partition = [remaining.pop(0)]
        for member in partition:  # The list grows during the loop.
            partition += [other for other in remaining if frozenset((member, other)) not in cut]
            remaining = [other for other in remaining if other not in partition]
        partitions.append(sorted(partition, key=names.index))
    return partitions


def group_nodes(view: ClusterView) -> list[list[str]]:
    """Group the running machines by connectivity, then split the groups by Corosync membership."""
    nodes = {node.name: node for node in view.nodes if not node.host and node.state not in ("off", "booting")}
    groups: list[list[str]] = []
    for connected in find_partitions(list(nodes), view.mechanisms.severed):
        # A machine that is in no Corosync partition joins the first one that it can reach.
        first = next((nodes[name].partition for name in connected if nodes[name].partition), 0)
        rings: dict[int, list[str]] = {}
        for name in connected:
            rings.setdefault(nodes[name].partition or first, []).append(name)
        groups += rings.values()
    return groups


def label_sides(view: ClusterView) -> dict[str, str]:
    """Return the letter of each running node's partition, as in the diagram, if there are several partitions."""
    groups = group_nodes(view)
    if len(groups) < 2:
        return {}
    return {name: chr(ord("A") + index) for index, group in enumerate(groups) for name in group}


def find_broken_links(partitions: Sequence[Sequence[str]], cut: Collection[frozenset[str]]) -> list[list[str]]:
    """Return the cut pairs within a partition, and between partitions that other links still connect."""
    pairs = [pair for partition in partitions for pair in combinations(partition, 2)]
    for one, other in combinations(partitions, 2):
        if any(frozenset(pair) not in cut for pair in product(one, other)):
            pairs += product(one, other)
    return [sorted(pair) for pair in pairs if frozenset(pair) in cut]
