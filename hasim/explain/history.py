"""Finds the last change of a resource or node in the records of a session."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import tzinfo

from hasim.cib import Cib
from hasim.linux.world import EventRecord
from hasim.pacemaker.records import FenceSuccessRecord, OperationRecord, TransitionRecord
from hasim.pacemaker.scheduler import schedule
from hasim.pacemaker.scheduler.resource import Primitive
from hasim.pacemaker.scheduler.unpack.colocation import this_with

PLACEMENT_OPERATIONS = ("start", "promote", "migrate_from")


@dataclass(frozen=True, slots=True)
class PastTransition:
    """Something that happened on `node` at `time` (ms since the start), and the CIB of the decision at `decided`."""

    node: str
    completed_ms: int
    decided_ms: int
    cib: Cib


def find_last_placement(records: Sequence[EventRecord], resource: str) -> PastTransition | None:
    """The last start, promotion or migration of a primitive; None if there was none, or no transition before it."""
    found: EventRecord | None = None
    for record in reversed(records):
        if found is None:
            if not isinstance(record, OperationRecord):
                continue
            if record.resource.partition(":")[0] == resource and record.operation in PLACEMENT_OPERATIONS:
                found = record
        elif isinstance(record, TransitionRecord):
            return PastTransition(found.node, found.time, record.time, record.cib)
    return None


def find_fencing_transitions(records: Sequence[EventRecord], node: str) -> Iterator[PastTransition]:
    """The last fencing of the node, once for each of the six decisions before it, the latest first.

    After a split both partitions make decisions, so the one that led to the fencing may not be the last.
    """
    left = 6
    found: EventRecord | None = None
    for record in reversed(records):
        if found is None:
            found = record if isinstance(record, FenceSuccessRecord) and record.node == node else None
        elif isinstance(record, TransitionRecord) and left:
            left -= 1
            yield PastTransition(node, found.time, record.time, record.cib)


def find_tied_nodes(records: Sequence[EventRecord], resource: str, start: float, zone: tzinfo) -> frozenset[str]:
    """The nodes that were as good as the one on which a primitive was last started according to these records.

    `start` is when the time of the records begins (epoch seconds). After a split each side decides, so the decision is
    the last one that chose this node.
    """
    node = ""
    for record in reversed(records):
        if isinstance(record, OperationRecord) and not node:
            if record.resource == resource and record.operation in PLACEMENT_OPERATIONS:
                node = record.node
        elif isinstance(record, TransitionRecord) and node:
            cib, now = record.cib, int(start + record.time / 1000)
            leaf = schedule(cib, now, explain=True, zone=zone).cluster.resource(resource)
            if not isinstance(leaf, Primitive) or leaf.assigned is None or leaf.assigned.name != node:
                continue
            if leaf.current_node is None or leaf.current_node.name != node:
                return frozenset(each.name for each in _find_colocation_root(leaf).equals)
    return frozenset()


def _find_colocation_root(leaf: Primitive) -> Primitive:
    """The primitive that was placed first of those that have to be where this one is, such as the first of a group."""
    seen = [leaf]
    while True:
        bound = (each.primary for each in this_with(seen[-1]) if each.mandatory and each.score > 0)
        ahead = next((first for each in bound if (first := next(each.leaves(), None)) and first not in seen), None)
        if ahead is None:
            return seen[-1]
        seen.append(ahead)
