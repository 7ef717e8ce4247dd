"""The scheduler's final allocation scores."""

from collections import defaultdict
from collections.abc import Mapping
from dataclasses import dataclass

from hasim.core.cib import INFINITY
from hasim.core.resource import Group
from hasim.core.roles import Role
from hasim.views.session_protocol import SchedulerSource, find_scheduler_input


@dataclass(frozen=True, slots=True)
class ScoreRow:
    """The final scores of a primitive or clone instance, or the promotion scores of a clone.

    `scores` omits the nodes that were not candidates. `chosen` holds the assigned node or the promoted nodes. `implied`
    holds the nodes that score -INFINITY only because the rest of the group is elsewhere or another instance is there.
    """

    resource: str
    primitives: frozenset[str]
    scores: Mapping[str, int]
    chosen: tuple[str, ...]
    implied: frozenset[str] = frozenset()
    is_promotion: bool = False


@dataclass(frozen=True, slots=True)
class ScoreMatrix:
    """The scores on all nodes, in the scheduler's order. `dc` is the node whose CIB was read, or "" for a bare CIB."""

    nodes: tuple[str, ...]
    rows: tuple[ScoreRow, ...]
    dc: str


def build_score_matrix(source: SchedulerSource, seen_from: str | None = None) -> ScoreMatrix | None:
    """Return the current scores of a session, world or CIB, or None if no cluster is running."""
    current = find_scheduler_input(source, seen_from)
    if current is None:
        return None
    cluster, rows = current.decision.cluster, []
    scores: dict[str, dict[str, int]] = defaultdict(dict)
    promotion: dict[str, dict[str, int]] = defaultdict(dict)
    for record in current.decision.scores:
        if record.node:  # Later steps overwrite earlier ones.
            (scores if record.function else promotion)[record.resource][record.node] = record.score
    for top in cluster.resources:
        leaves = [leaf for leaf in top.leaves() if not leaf.removed or leaf.id in scores]
        assigned = [(leaf, leaf.assigned.name) for leaf in leaves if leaf.assigned]
        for leaf in leaves:
            chosen = (leaf.assigned.name,) if leaf.assigned else ()
            implied = {node for other, node in assigned if other.configured_id == leaf.configured_id}
            if chosen and isinstance(leaf.parent, Group) and leaf.parent.colocated:
                implied |= {node for node, score in scores[leaf.parent.children[0].id].items() if score > -INFINITY}
            implied &= {node for node, score in scores[leaf.id].items() if score <= -INFINITY}
            rows.append(ScoreRow(leaf.id, frozenset({leaf.configured_id}), scores[leaf.id], chosen, frozenset(implied)))
        if by_node := {node: score for item in top.walk() for node, score in promotion[item.id].items()}:
            promoted = tuple(dict.fromkeys(node for leaf, node in assigned if leaf.next_role is Role.PROMOTED))
            primitives = frozenset(leaf.configured_id for leaf in leaves)
            rows.append(ScoreRow(top.id, primitives, by_node, promoted, is_promotion=True))
    return ScoreMatrix(tuple(node.name for node in cluster.nodes), tuple(rows), current.node)
