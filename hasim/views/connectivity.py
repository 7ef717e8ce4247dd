"""Group nodes into network partitions and find the cut links that the partitions do not imply."""

from collections.abc import Collection, Sequence
from itertools import combinations, product

from hasim.views.cluster import ClusterView


def find_partitions(names: Sequence[str], cut: Collection[frozenset[str]]) -> list[list[str]]:
    """Return the connected components after removing the `cut` links."""
    remaining = list(names)
    partitions = []
    while remaining:
        partition = [remaining.pop(0)]
        for member in partition:  # A breadth-first search: the list grows during the loop.
            partition += [other for other in remaining if frozenset((member, other)) not in cut]
            remaining = [other for other in remaining if other not in partition]
        partitions.append(sorted(partition, key=names.index))
    return partitions


def group_nodes(view: ClusterView) -> list[list[str]]:
    """Group the running machines by connectivity, then split the groups by Corosync membership."""
    # Guest nodes, which have a host, are left out.
    nodes = {node.name: node for node in view.nodes if node.is_up and not node.host}
    groups: list[list[str]] = []
    for connected in find_partitions(list(nodes), view.mechanisms.severed):
        # A machine that is in no Corosync partition joins the first one that it can reach.
        numbers = [nodes[name].partition for name in connected]  # 0 stands for no partition.
        first_number = next((number for number in numbers if number), 0)
        by_partition: dict[int, list[str]] = {}
        for name, number in zip(connected, numbers, strict=True):
            by_partition.setdefault(number or first_number, []).append(name)
        groups += by_partition.values()
    return groups


def label_sides(view: ClusterView) -> dict[str, str]:
    """Return the letter of each running node's partition, as in the diagram, if there are several partitions."""
    groups = group_nodes(view)
    if len(groups) < 2:
        return {}
    return {name: chr(ord("A") + index) for index, group in enumerate(groups) for name in group}


def find_broken_links(partitions: Sequence[Sequence[str]], cut: Collection[frozenset[str]]) -> list[list[str]]:
    """Return the cut pairs within a partition, and between partitions that other links still connect.

    If all links between two partitions are cut, the split itself already shows that.
    """
    pairs = [pair for partition in partitions for pair in combinations(partition, 2)]
    for one, other in combinations(partitions, 2):
        crossing = list(product(one, other))
        has_working_link = any(frozenset(pair) not in cut for pair in crossing)
        if has_working_link:
            pairs += crossing
    return [sorted(pair) for pair in pairs if frozenset(pair) in cut]
