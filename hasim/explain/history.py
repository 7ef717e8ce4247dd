"""Queries on a session's events for the transition that placed a resource or fenced a node."""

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
    """The CIB on which a transition was decided, and when its action completed on `node`."""

    node: str
    completed_ms: int
    decided_ms: int
    cib: Cib


def find_last_placement(records: Sequence[EventRecord], resource: str) -> PastTransition | None:
    """Return the transition that last started, promoted or migrated a primitive, if any."""
    operation: EventRecord | None = None
    for record in reversed(records):
        if operation is None:
            if not isinstance(record, OperationRecord):
                continue
            if record.resource.partition(":")[0] == resource and record.operation in PLACEMENT_OPERATIONS:
                operation = record
        elif isinstance(record, TransitionRecord):
            return PastTransition(operation.node, operation.time, record.time, record.cib)
    return None


def find_fencing_transitions(records: Sequence[EventRecord], node: str) -> Iterator[PastTransition]:
    """Yield the six transitions before a node's last fencing, newest first.

    During a split both partitions run transitions, so the responsible one may not be the newest.
    """
    remaining = 6
    fencing: EventRecord | None = None
    for record in reversed(records):
        if fencing is None:
            fencing = record if isinstance(record, FenceSuccessRecord) and record.node == node else None
        elif isinstance(record, TransitionRecord) and remaining:
            remaining -= 1
            yield PastTransition(node, fencing.time, record.time, record.cib)


def find_tied_nodes(records: Sequence[EventRecord], resource: str, start: float, zone: tzinfo) -> frozenset[str]:
    """Return the nodes that tied with the one on which a primitive was last started.

    `start` is the session start in epoch seconds. During a split, the last transition that chose the node is
    used.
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
                return frozenset(node.name for node in _find_colocation_root(leaf).equals)
    return frozenset()


def _find_colocation_root(leaf: Primitive) -> Primitive:
    """Follow mandatory colocations to the primitive that was placed first, such as the first of a group."""
    chain = [leaf]
    while True:
        primaries = (
            colocation.primary for colocation in this_with(chain[-1]) if colocation.mandatory and colocation.score > 0
        )
        following = next(
            (first for primary in primaries if (first := next(primary.leaves(), None)) and first not in chain), None
        )
        if following is None:
            return chain[-1]
        chain.append(following)
