"""Derive cluster-wide membership changes from the membership events of individual nodes."""

from __future__ import annotations

from collections.abc import Collection, Sequence

from hasim.pacemaker import World
from hasim.pacemaker.records import MembershipRecord

Partitions = frozenset[frozenset[str]]
"""The groups of nodes that can reach each other."""
SAME_CHANGE_MS = 100
"""Membership events within this time belong to the same change."""


class MembershipTracker:
    """Tracks the members that each running Corosync sees."""

    def __init__(self, world: World) -> None:
        rings = {name: stack.corosync for name, stack in world.stacks.items()}
        self.members = {name: frozenset(ring.members) for name, ring in rings.items() if ring is not None}

    @property
    def partitions(self) -> Partitions:
        """The current partitions."""
        return frozenset(self.members.values())

    def remove(self, node: str) -> None:
        """Forget a node that is off."""
        self.members.pop(node, None)

    def classify_change(
        self, records: Sequence[MembershipRecord], leaving: Collection[str]
    ) -> tuple[str, tuple[str, ...], list[tuple[str, ...]]]:
        """Apply the events of one change and return its message key, the affected nodes and the partitions.

        The key is "" if a node was only briefly absent. `leaving` are the nodes that announced a shutdown.
        """
        before, lost = self.partitions, set[str]()
        for record in records:
            lost |= set(record.left)
            self.members[record.node] = frozenset(record.members)
        lost -= {record.node for record in records}
        for node in lost:
            self.remove(node)
        after = self.partitions
        partitions = sorted(tuple(sorted(part)) for part in after)
        if lost:
            return ("leaves" if lost <= set(leaving) else "left"), tuple(sorted(lost)), partitions
        if len(after) > max(1, len(before)):
            return "split", (), partitions
        largest = max(before, key=lambda part: (len(part), sorted(part)), default=frozenset[str]())
        all_nodes = frozenset(node for part in after for node in part)
        outside = frozenset(node for part in before for node in part) - largest
        if len(largest) < 2 and (outside or not largest):
            return "met", tuple(sorted(all_nodes)), partitions
        return ("joined" if all_nodes - largest else ""), tuple(sorted(all_nodes - largest)), partitions
