"""Group nodes into network partitions and find the cut links within them."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from itertools import combinations


def find_partitions(names: Sequence[str], cut: Collection[frozenset[str]]) -> list[list[str]]:
    """Return the connected components after removing the `cut` links.

    Where possible, each component is ordered so that adjacent nodes are directly linked.
    """
    remaining, partitions = list(names), []
    while remaining:
        partition = [remaining.pop(0)]
        for member in partition:  # The list grows during the loop.
            partition += [other for other in remaining if frozenset((member, other)) not in cut]
            remaining = [other for other in remaining if other not in partition]
        partitions.append(_order_by_links(sorted(partition, key=names.index), cut))
    return partitions


def _order_by_links(partition: list[str], cut: Collection[frozenset[str]]) -> list[str]:
    """Order a partition greedily so that each node is linked to the previous one."""
    ordered = [partition.pop(0)]
    while partition:
        ordered.append(next((name for name in partition if frozenset((ordered[-1], name)) not in cut), partition[0]))
        partition.remove(ordered[-1])
    return ordered


def find_broken_links(partitions: Sequence[Sequence[str]], cut: Collection[frozenset[str]]) -> list[list[str]]:
    """Return the cut pairs whose nodes are in the same partition."""
    return [sorted(pair) for partition in partitions for pair in combinations(partition, 2) if frozenset(pair) in cut]
