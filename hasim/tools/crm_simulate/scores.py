"""The rows with scores and utilization that crm_simulate prints (-s and -U)."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from hasim.cib import Element
from hasim.cib.score import format_score
from hasim.pacemaker.scheduler.cluster import WorkingSet
from hasim.pacemaker.scheduler.decide import Decision
from hasim.pacemaker.scheduler.node import Node
from hasim.pacemaker.scheduler.resource import Primitive
from hasim.pacemaker.scheduler.scores import ScoreRecord

_PLACING = "pcmk__assign_resource"


@dataclass(frozen=True, slots=True)
class CapacityRow:
    """The capacity of a node; `comment` is Original or Remaining."""

    comment: str
    node: str
    amounts: Mapping[str, int]


@dataclass(frozen=True, slots=True)
class UtilizationRow:
    """The utilization of a resource on the node that it was assigned to."""

    resource: str
    node: str
    amounts: Mapping[str, int]


Row = ScoreRecord | CapacityRow | UtilizationRow


def collect_score_rows(decision: Decision, *, scores: bool, utilization: bool) -> Iterator[Row]:
    """Yield the requested rows in the order in which the scheduler made them."""
    if not utilization:
        yield from decision.scores
        return
    cluster = decision.cluster
    last = {record.resource: number for number, record in enumerate(decision.scores) if record.function}
    yield from (CapacityRow("Original", node.name, _get_original_capacity(cluster, node)) for node in cluster.nodes)
    for number, record in enumerate(decision.scores):
        if scores:
            yield record
        leaf = cluster.by_id.get(record.resource)
        if isinstance(leaf, Primitive) and leaf.assigned is not None and last.get(record.resource) == number:
            yield UtilizationRow(leaf.id, leaf.assigned.name, leaf.utilization)
    yield from (CapacityRow("Remaining", node.name, node.capacity) for node in cluster.nodes)


def _get_original_capacity(cluster: WorkingSet, node: Node) -> dict[str, int]:
    """Return the capacity of a node before any resource was assigned."""
    placed = [leaf.utilization for leaf in cluster.leaves() if leaf.assigned is node]
    return {name: left + sum(used.get(name, 0) for used in placed) for name, left in node.capacity.items()}


def format_score_row(row: Row) -> str:
    """Return the text of a row."""
    if isinstance(row, ScoreRecord):
        return row.text()
    amounts = "".join(f" {name}={value}" for name, value in row.amounts.items())
    if isinstance(row, CapacityRow):
        return f"{row.comment}: {row.node} capacity:{amounts}"
    return f"{_PLACING}: {row.resource} utilization on {row.node}:{amounts}"


def build_score_element(row: Row) -> Element:
    """Return the XML element of a row."""
    if isinstance(row, ScoreRecord):
        score = format_score(row.score)
        if row.function:
            weight = {"function": row.function, "node": row.node, "score": score, "id": row.resource}
            return Element("node_weight", weight)
        node = {"node": row.node} if row.node else {}
        return Element("promotion_score", {"id": row.resource, "score": score, **node})
    below = tuple(Element(name, {}, (), str(value)) for name, value in row.amounts.items())
    if isinstance(row, CapacityRow):
        return Element("capacity", {"node": row.node, "comment": row.comment}, below)
    return Element("utilization", {"resource": row.resource, "node": row.node, "function": _PLACING}, below)
