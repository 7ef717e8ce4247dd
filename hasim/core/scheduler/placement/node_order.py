"""Sort nodes by a resource's preference.

Corresponds to `pcmk__sort_nodes` in Pacemaker.
"""

from collections.abc import Iterable, Mapping
from functools import cmp_to_key

from hasim.core.cib.score import INFINITY
from hasim.core.node import Node
from hasim.core.scheduler.working_set import WorkingSet
from hasim.core.scores import ScoreEntry


def sort_by_preference(
    cluster: WorkingSet, entries: Iterable[ScoreEntry], current: Node | None = None
) -> list[ScoreEntry]:
    """Return the score entries in order of preference.

    The sort keys are the score (with unavailable nodes last), the free capacity (if placement-strategy is balanced),
    the number of assigned resources, whether the node is `current`, and finally the node name in byte order.
    """
    strategy = cluster.options.placement_strategy
    if strategy == "minimal":
        return sorted(entries, key=lambda entry: (-get_usable_score(entry), entry.node.name))
    if strategy == "balanced":

        def compare(left: ScoreEntry, right: ScoreEntry) -> int:
            return _compare_balanced(left, right, current)

        return sorted(entries, key=cmp_to_key(compare))
    return sorted(entries, key=lambda entry: (-get_usable_score(entry), _get_tiebreakers(entry, current)))


def find_tied_nodes(
    cluster: WorkingSet, best: ScoreEntry, entries: Iterable[ScoreEntry], current: Node | None
) -> list[Node]:
    """Return the nodes that tie with the best node on every criterion except the name."""
    strategy, tied = cluster.options.placement_strategy, []
    for entry in entries:
        node = entry.node
        if entry is best or get_usable_score(entry) != get_usable_score(best):
            continue
        if strategy == "balanced" and compare_capacity(node.capacity, best.node.capacity) != 0:
            continue
        same_load = node.assigned_count == best.node.assigned_count
        if strategy == "minimal" or (same_load and current not in (node, best.node)):
            tied.append(node)
    return tied


def get_usable_score(entry: ScoreEntry) -> int:
    """Return the score, or -INFINITY if the node is not available."""
    return entry.score if entry.node.available else -INFINITY


def _get_tiebreakers(entry: ScoreEntry, current: Node | None) -> tuple[int, bool, str]:
    """Return the sort key among equally good nodes: the least loaded, then the current one, then by name."""
    node = entry.node
    return node.assigned_count, node is not current, node.name


def _compare_balanced(left: ScoreEntry, right: ScoreEntry, current: Node | None) -> int:
    by_score = get_usable_score(right) - get_usable_score(left)
    if by_score:
        return by_score
    by_capacity = compare_capacity(left.node.capacity, right.node.capacity)
    if by_capacity:
        return by_capacity
    first, second = _get_tiebreakers(left, current), _get_tiebreakers(right, current)
    return (first > second) - (first < second)


def compare_capacity(left: Mapping[str, int], right: Mapping[str, int]) -> int:
    """Compare free capacities attribute by attribute. Return a negative number if `left` wins more comparisons."""
    names = left.keys() | right.keys()
    differences = (right.get(name, 0) - left.get(name, 0) for name in names)
    return sum((difference > 0) - (difference < 0) for difference in differences)
