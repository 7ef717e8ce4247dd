"""Finds out from the membership messages of all nodes which nodes can reach each other."""

from __future__ import annotations

from collections.abc import Collection, Sequence

from hasim.pacemaker import World
from hasim.pacemaker.records import MembershipRecord

Partitions = frozenset[frozenset[str]]
"""The groups of nodes that can reach each other."""
SAME_CHANGE_MS = 100
"""Ms within which the nodes notice the same change."""


class MembershipTracker:
    """The members that each running Corosync sees."""

    def __init__(self, world: World) -> None:
        rings = {name: stack.corosync for name, stack in world.stacks.items()}
        self.members = {name: frozenset(ring.members) for name, ring in rings.items() if ring is not None}

    @property
    def partitions(self) -> Partitions:
        """The present groups of nodes."""
        return frozenset(self.members.values())

    def remove(self, node: str) -> None:
        """Note that a node is off, and sees no other node."""
        self.members.pop(node, None)

    def classify_change(
        self, records: Sequence[MembershipRecord], leaving: Collection[str]
    ) -> tuple[str, tuple[str, ...], list[tuple[str, ...]]]:
        """What the nodes noticed at one time: the key of a message, the nodes that it is about, and the groups.

        The key is "" if a node was away only for a moment. `leaving` are the nodes that had announced that they would
        leave.
        """
        before, silent = self.partitions, set[str]()
        for record in records:
            silent |= set(record.left)
            self.members[record.node] = frozenset(record.members)
        silent -= {record.node for record in records}
        for node in silent:
            self.remove(node)
        after = self.partitions
        told = sorted(tuple(sorted(each)) for each in after)
        if silent:
            return ("leaves" if silent <= set(leaving) else "left"), tuple(sorted(silent)), told
        if len(after) > max(1, len(before)):
            return "split", (), told
        main = max(before, key=lambda part: (len(part), sorted(part)), default=frozenset[str]())
        everybody = frozenset(node for part in after for node in part)
        apart = frozenset(node for part in before for node in part) - main
        if len(main) < 2 and (apart or not main):
            return "met", tuple(sorted(everybody)), told
        return ("joined" if everybody - main else ""), tuple(sorted(everybody - main)), told
