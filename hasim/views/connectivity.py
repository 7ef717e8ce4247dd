"""Which machines hear each other: the sides into which a network has fallen, and the paths that are cut within one."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from itertools import combinations

from hasim.views.cluster import ClusterView


def find_partitions(names: Sequence[str], cut: Collection[frozenset[str]]) -> list[list[str]]:
    """The machines in groups that hear each other, if only through others of the group.

    `cut` are the pairs between which nothing passes. Neighbours in a group hear each other wherever that is possible.
    """
    left, found = list(names), []
    while left:
        side = [left.pop(0)]
        for one in side:  # which grows meanwhile
            side += [other for other in left if frozenset((one, other)) not in cut]
            left = [other for other in left if other not in side]
        found.append(_order_by_links(sorted(side, key=names.index), cut))
    return found


def _order_by_links(side: list[str], cut: Collection[frozenset[str]]) -> list[str]:
    """The machines of a side, each beside one that it hears."""
    line = [side.pop(0)]
    while side:
        line.append(next((each for each in side if frozenset((line[-1], each)) not in cut), side[0]))
        side.remove(line[-1])
    return line


def find_broken_links(groups: Sequence[Sequence[str]], cut: Collection[frozenset[str]]) -> list[list[str]]:
    """The pairs of machines that do not hear each other, although they are on the same side."""
    return [sorted(pair) for side in groups for pair in combinations(side, 2) if frozenset(pair) in cut]


def group_connected_nodes(view: ClusterView) -> list[list[str]]:
    """Group the running machines, other than guests, by network connectivity."""
    return find_partitions(
        [node.name for node in view.nodes if not node.host and node.state not in ("off", "booting")], view.cut
    )


def format_connectivity(view: ClusterView) -> str:
    """Format the connectivity as one line, such as "[node1 – node2] ✂ [node3]"."""
    groups = group_connected_nodes(view)
    whole = " ✂ ".join(f"[{' – '.join(group)}]" for group in groups)
    return ", ".join((whole, *(f"{one} ✂ {other}" for one, other in find_broken_links(groups, view.cut))))
