"""The choice of the blocks and lanes that fit into the timeline. Lengths are multiples of the font size."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from math import inf
from typing import Final

from hasim.views.timeline_blocks import Lane, ServiceBlock

STRIP_EM: Final = 1.45
"""The least height of a strip, with the gaps above and below it."""
_COUNT_LANE_EM, _PLAIN_LANE_EM = 1.9, 1.2
_MIN_STRIP_SHARE: Final = 0.5


def measure_lane(lane: Lane) -> float:
    """Return the least height of a lane, which needs a second line only for fail counts."""
    return _COUNT_LANE_EM if lane.has_failed else _PLAIN_LANE_EM


def measure_blocks(blocks: Sequence[ServiceBlock]) -> float:
    """Return the least height of some blocks."""
    return sum(STRIP_EM + sum(map(measure_lane, block.lanes)) for block in blocks)


def select_blocks(
    blocks: Sequence[ServiceBlock], height: float, selected: str, marked: Collection[Lane]
) -> tuple[ServiceBlock, ...]:
    """Return what fits into `height`: the strips first, then the `marked` lanes, which have symbols, then the others.

    The block of the `selected` resource goes before the other blocks.
    """
    if measure_blocks(blocks) <= height:
        return tuple(blocks)
    # The strips leave room for the marked lanes, unless those would take most of it.
    strips_height = max(height - sum(map(measure_lane, marked)), _MIN_STRIP_SHARE * height)
    ranked = sorted(blocks, key=lambda block: _rank_block(block, selected, marked), reverse=True)
    del ranked[max(1, int(strips_height / STRIP_EM)) :]
    room = height - len(ranked) * STRIP_EM

    def rank(lane: Lane) -> tuple[float, ...]:
        """Return a sort key that is larger for a more important lane."""
        is_host = lane.is_exclusive and bool(lane.role.current)
        last_change = max(lane.list_changes(), default=-inf)
        return lane.is_at_threshold(), lane in marked, lane.has_failed, is_host, bool(lane.role.times), last_change

    kept: set[Lane] = set()
    for lane in sorted((lane for block in ranked for lane in block.lanes), key=rank, reverse=True):
        if measure_lane(lane) <= room or not kept:
            kept.add(lane)
            room -= measure_lane(lane)
    shown = [block for block in blocks if block in ranked]
    return tuple(block._replace(lanes=tuple(lane for lane in block.lanes if lane in kept)) for block in shown)


def _rank_block(block: ServiceBlock, selected: str, marked: Collection[Lane]) -> tuple[float, ...]:
    """Return a sort key that is larger for a more important block."""
    is_at_threshold = any(lane.is_at_threshold() for lane in block.lanes)
    is_down = block.client.status.current == "down"
    has_fail_count = any(lane.fail_count.current for lane in block.lanes)
    is_marked = any(lane in marked for lane in block.lanes)
    last_change = max(block.list_changes(), default=-inf)
    was_down = "down" in block.client.status.values  # A failed fence device must not displace an outage.
    return block.includes(selected), was_down, is_at_threshold, is_down, is_marked, has_fail_count, last_change
