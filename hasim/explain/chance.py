"""Where a resource might as well have been started: of equally good nodes, the scheduler takes the first by name."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import tzinfo

from hasim.explain.history import CHANGES
from hasim.linux.world import Record
from hasim.pacemaker.scheduler import schedule
from hasim.pacemaker.scheduler.resource import Primitive
from hasim.pacemaker.scheduler.unpack.colocation import this_with


def as_good(records: Sequence[Record], resource: str, start: float, zone: tzinfo) -> frozenset[str]:
    """The nodes that were as good as the one on which a primitive was last started according to these records.

    `start` is when the time of the records begins (epoch seconds). After a split each side decides, so the decision is
    the last one that chose this node.
    """
    node = ""
    for record in reversed(records):
        if record.kind == "operation" and not node:
            if record.details.get("resource") == resource and record.details.get("operation") in CHANGES:
                node = record.node
        elif record.kind == "transition" and node:
            cib, now = record.details["cib"], int(start + record.time / 1000)
            leaf = schedule(cib, now, explain=True, zone=zone).cluster.resource(resource)
            if not isinstance(leaf, Primitive) or leaf.assigned is None or leaf.assigned.name != node:
                continue
            if leaf.current_node is None or leaf.current_node.name != node:
                return frozenset(each.name for each in _leader(leaf).equals)
    return frozenset()


def _leader(leaf: Primitive) -> Primitive:
    """The primitive that was placed first of those that have to be where this one is, such as the first of a group."""
    seen = [leaf]
    while True:
        bound = (each.primary for each in this_with(seen[-1]) if each.mandatory and each.score > 0)
        ahead = next((first for each in bound if (first := next(each.leaves(), None)) and first not in seen), None)
        if ahead is None:
            return seen[-1]
        seen.append(ahead)
