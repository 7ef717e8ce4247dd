"""The partitions that the Board offers."""

from collections.abc import Iterator, Sequence
from typing import Final

from hasim.replay.log.partitions import Sides

MAX_ENUMERATED_NODES: Final = 5
"""Five nodes can be partitioned in 51 ways, and six in 202."""


def list_partitions(nodes: Sequence[str]) -> list[Sides]:
    """Return every partition of a small cluster, or else those that divide the list of nodes at one point."""
    if len(nodes) > MAX_ENUMERATED_NODES:
        return [(tuple(nodes[:count]), tuple(nodes[count:])) for count in range(1, len(nodes))]
    partitions = [tuple(sorted(sides, key=len)) for sides in _iter_partitions(nodes) if len(sides) > 1]
    return sorted(partitions, key=lambda sides: (len(sides), list(map(len, sides)), sides))


def _iter_partitions(nodes: Sequence[str]) -> Iterator[Sides]:
    """Yield every way to divide nodes into sides. The last node is either alone or joins a side of the others."""
    if not nodes:
        yield ()
        return
    *others, last = nodes
    for sides in _iter_partitions(others):
        yield *sides, (last,)
        for index, side in enumerate(sides):
            yield *sides[:index], (*side, last), *sides[index + 1 :]
