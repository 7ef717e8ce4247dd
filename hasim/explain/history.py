"""Finds the last change of a resource or node in the records of a session."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from hasim.cib import Cib
from hasim.linux.world import Record

CHANGES = ("start", "promote", "migrate_from")


@dataclass(frozen=True, slots=True)
class Change:
    """Something that happened on `node` at `time` (ms since the start), and the CIB of the decision at `decided`."""

    node: str
    time: int
    decided: int
    cib: Cib


def last_change(records: Sequence[Record], resource: str) -> Change | None:
    """The last start, promotion or migration of a primitive; None if there was none, or no transition before it."""
    found: Record | None = None
    for record in reversed(records):
        if found is None:
            about = str(record.details.get("resource", "")).partition(":")[0]
            if record.kind == "operation" and about == resource and record.details.get("operation") in CHANGES:
                found = record
        elif record.kind == "transition":
            return Change(found.node, found.time, record.time, record.details["cib"])
    return None


def last_fencing(records: Sequence[Record], node: str) -> Iterator[Change]:
    """The last fencing of the node, once for each of the six decisions before it, the latest first.

    After a split both partitions make decisions, so the one that led to the fencing may not be the last.
    """
    left = 6
    found: Record | None = None
    for record in reversed(records):
        if found is None:
            found = record if record.kind == "fenced" and record.node == node else None
        elif record.kind == "transition" and left:
            left -= 1
            yield Change(node, found.time, record.time, record.details["cib"])
