"""The scheduler's final allocation scores."""

from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from hasim.core.cib import INFINITY
from hasim.core.resource import Group, Resource
from hasim.core.roles import Role
from hasim.views.session_protocol import SchedulerSource, find_scheduler_input

_ScoreTable = defaultdict[str, dict[str, int]]
"""Scores by resource and node."""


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
    cluster = current.decision.cluster
    scores: _ScoreTable = defaultdict(dict)
    promotion_scores: _ScoreTable = defaultdict(dict)
    for record in current.decision.scores:
        if record.node:  # Later steps overwrite earlier ones.
            # Only allocation scores name the scheduler function that recorded them.
            table = scores if record.function else promotion_scores
            table[record.resource][record.node] = record.score

    rows = []
    for top in cluster.resources:
        # A resource that is no longer configured gets a row only if the scheduler has scored it.
        leaves = [leaf for leaf in top.leaves() if not leaf.removed or leaf.id in scores]
        rows += [_build_row(leaf, leaves, scores) for leaf in leaves]
        promotion_row = _build_promotion_row(top, leaves, promotion_scores)
        if promotion_row:
            rows.append(promotion_row)
    return ScoreMatrix(tuple(node.name for node in cluster.nodes), tuple(rows), current.node)


def _build_row(leaf: Resource, leaves: Sequence[Resource], scores: _ScoreTable) -> ScoreRow:
    """Return the row of a primitive or clone instance. `leaves` are all those of its top-level resource."""
    instances = [other for other in leaves if other.configured_id == leaf.configured_id]
    # A score of -INFINITY is "implied" if it is no real ban: another instance has the node, or the group is elsewhere.
    otherwise_allowed = {instance.assigned.name for instance in instances if instance.assigned}
    if leaf.assigned and isinstance(leaf.parent, Group) and leaf.parent.colocated:
        # The whole group could have run on the nodes that its first member allows.
        leader = leaf.parent.children[0]
        otherwise_allowed |= {node for node, score in scores[leader.id].items() if score > -INFINITY}
    excluded = {node for node, score in scores[leaf.id].items() if score <= -INFINITY}
    return ScoreRow(
        resource=leaf.id,
        primitives=frozenset({leaf.configured_id}),
        scores=scores[leaf.id],
        chosen=(leaf.assigned.name,) if leaf.assigned else (),
        implied=frozenset(otherwise_allowed & excluded),
    )


def _build_promotion_row(top: Resource, leaves: Sequence[Resource], scores: _ScoreTable) -> ScoreRow | None:
    """Return the row with the promotion scores of a top-level resource, or None if it has none."""
    by_node: dict[str, int] = {}
    for resource in top.walk():
        by_node.update(scores[resource.id])
    if not by_node:
        return None
    promoted = [leaf.assigned.name for leaf in leaves if leaf.assigned and leaf.next_role is Role.PROMOTED]
    primitives = frozenset(leaf.configured_id for leaf in leaves)
    return ScoreRow(top.id, primitives, by_node, tuple(dict.fromkeys(promoted)), is_promotion=True)
