"""The order in which the instances of a clone are assigned.

Corresponds to `pcmk__cmp_instance` in Pacemaker.
"""

from hasim.core.cib.score import INFINITY
from hasim.core.node import Node
from hasim.core.resource import Primitive, Resource
from hasim.core.scheduler.placement.colocated_scores import ScoreMergeOptions, add_colocated_scores
from hasim.core.scheduler.unpack.colocation import has_influence, list_this_with, list_with_this
from hasim.core.scores import ScoreEntry, ScoreTable


class InstanceOrder:
    """A comparator for clone instances. Scores are cached, so the score tables must not change during sorting."""

    def __init__(self) -> None:
        self._colocation_scores: dict[Resource, int] = {}

    def compare(self, left: Resource, right: Resource) -> int:
        """Return a negative number if `left` chooses its node before `right`.

        Instances with the best claim to their current node go first, so that as few as possible have to move.
        """
        left_count, right_count = len(left.current_nodes), len(right.current_nodes)
        if left_count and right_count and left_count != right_count:
            return left_count - right_count
        left_node, left_may_stay = _get_allowed_node(left)
        right_node, right_may_stay = _get_allowed_node(right)
        if left_may_stay is not right_may_stay:
            return -1 if left_may_stay else 1
        if left.priority != right.priority:
            return right.priority - left.priority
        if left_node is None or right_node is None:
            return (left_node is None) - (right_node is None)  # An instance without a node goes last.
        return self._compare_active(left, left_node, right, right_node)

    def _compare_active(self, left: Resource, left_node: Node, right: Resource, right_node: Node) -> int:
        """Prefer an available node, an allowed one, fewer instances, no failure, and a higher colocation score."""
        if left_node.available is not right_node.available:
            return -1 if left_node.available else 1
        left_entry, right_entry = _get_clone_entry(left, left_node), _get_clone_entry(right, right_node)
        if left_entry is None or right_entry is None:
            return (left_entry is None) - (right_entry is None)
        if left_entry.count != right_entry.count:
            return left_entry.count - right_entry.count
        if left.is_failed is not right.is_failed:
            return -1 if right.is_failed else 1
        difference = self._get_colocation_score(right, right_node) - self._get_colocation_score(left, left_node)
        return difference or _get_number(left) - _get_number(right)

    def _get_colocation_score(self, instance: Resource, node: Node) -> int:
        """Return the colocation score of `instance` on `node`, its current node."""
        known = self._colocation_scores.get(instance)
        if known is None:
            known = self._colocation_scores[instance] = _compute_colocation_score(instance, node)
        return known


def _get_number(instance: Resource) -> int:
    if isinstance(instance, Primitive) and instance.replica is not None:
        return instance.replica.number
    return instance.instance or 0


def _get_allowed_node(instance: Resource) -> tuple[Node | None, bool]:
    """Return the instance's current node (None if it is not allowed) and whether the instance may stay there."""
    node = instance.current_node
    if node is None:
        return None, True
    entry = instance.scores.get(node)
    return (node, True) if entry is not None and entry.score >= 0 else (None, False)


def _get_clone_entry(instance: Resource, node: Node) -> ScoreEntry | None:
    assert instance.parent is not None
    return instance.parent.scores.get(node)


def _compute_colocation_score(instance: Resource, node: Node) -> int:
    """Return how strongly an instance's primaries and dependents favor `node`."""
    table = ScoreTable({node: node.default_entry.copy()})
    for colocation in list_this_with(instance):
        table = add_colocated_scores(
            colocation.primary, table, colocation, colocation.score / INFINITY, ScoreMergeOptions(instance)
        )
    for colocation in list_with_this(instance):
        if has_influence(colocation, instance):
            table = add_colocated_scores(
                colocation.dependent,
                table,
                colocation,
                colocation.score / INFINITY,
                ScoreMergeOptions(instance, nonnegative=True),
            )
    return table[node].score
