"""The scheduler's final allocation scores."""

from collections.abc import Mapping
from dataclasses import dataclass

from hasim.views.session_protocol import SchedulerSource, find_scheduler_input


@dataclass(frozen=True, slots=True)
class ScoreMatrix:
    """The final score of every primitive or clone instance on every node.

    Attributes
    ----------
    nodes : tuple of str
        Node names, in the scheduler's order.
    scores : mapping
        ``scores[resource][node]``, where INFINITY is 1000000. Nodes that were not candidates are absent.
    assignments : mapping
        The node assigned to each resource, or None.
    dc : str
        The node whose CIB was read; empty for a bare CIB.
    """

    nodes: tuple[str, ...]
    scores: Mapping[str, Mapping[str, int]]
    assignments: Mapping[str, str | None]
    dc: str


def build_score_matrix(source: SchedulerSource) -> ScoreMatrix | None:
    """Return the current scores of a session, world or CIB, or None if no cluster is running."""
    current = find_scheduler_input(source)
    if current is None:
        return None
    cluster = current.decision.cluster
    scores: dict[str, dict[str, int]] = {}
    for record in current.decision.scores:
        if record.function and record.node:  # Later steps overwrite earlier ones.
            scores.setdefault(record.resource, {})[record.node] = record.score
    resources = [leaf for leaf in cluster.leaves() if not leaf.removed or leaf.id in scores]
    return ScoreMatrix(
        nodes=tuple(node.name for node in cluster.nodes),
        scores={leaf.id: scores.get(leaf.id, {}) for leaf in resources},
        assignments={leaf.id: leaf.assigned.name if leaf.assigned else None for leaf in resources},
        dc=current.node,
    )
