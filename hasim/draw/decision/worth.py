"""The scheduler's final scores as plain values for the score map."""

from collections.abc import Mapping
from dataclasses import dataclass

from hasim.pacemaker.scheduler import Decision
from hasim.views.scheduler_input import Decidable, moment


@dataclass(frozen=True, slots=True)
class Worth:
    """A primitive, or an instance of a clone: its final score on each node that was considered, and where it goes."""

    resource: str
    scores: Mapping[str, int]
    chosen: str = ""


@dataclass(frozen=True, slots=True)
class Worths:
    """All scores in the scheduler's order, as the node `seen_by` sees them ("" for a bare CIB)."""

    nodes: tuple[str, ...]
    rows: tuple[Worth, ...]
    seen_by: str = ""


def read_worths(source: Decidable) -> Worths | None:
    """The scores of the present decision; None if no cluster is running."""
    found = moment(source)
    return worths(found.decision, found.node) if found is not None else None


def worths(decision: Decision, seen_by: str = "") -> Worths:
    """The last score that the scheduler computed for each primitive and node, which is the one that decides."""
    final: dict[str, dict[str, int]] = {}
    for record in decision.scores:
        if record.function and record.node:
            final.setdefault(record.resource, {})[record.node] = record.score
    rows = tuple(
        Worth(leaf.id, final.get(leaf.id, {}), leaf.assigned.name if leaf.assigned is not None else "")
        for leaf in decision.cluster.leaves()
        if not leaf.removed or leaf.id in final
    )
    return Worths(tuple(node.name for node in decision.cluster.nodes), rows, seen_by)
