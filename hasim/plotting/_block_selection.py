"""The choice of the blocks and lanes that fit into the timeline. Lengths are multiples of the font size."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from math import inf
from typing import NamedTuple

from hasim.views.timeline_blocks import Lane, ServiceBlock

ONE_LINE_EM, _TWO_LINES_EM = 1.1, 2.05


class RowHeights(NamedTuple):
    """The least heights of the rows, with the gaps between them.

    Attributes
    ----------
    count_lane : float
        The height of a lane that has fail counts. They stand above the bar, or on it in a single line.
    tall_strips : collection of str
        The services whose margin has a second line, for the length of their last outage.
    """

    count_lane: float = _TWO_LINES_EM
    tall_strips: Collection[str] = ()

    def measure_strip(self, block: ServiceBlock) -> float:
        """Return the least height of a block's strip."""
        return 2 * ONE_LINE_EM if block.service in self.tall_strips else ONE_LINE_EM

    def measure_lane(self, lane: Lane) -> float:
        """Return the least height of a lane."""
        return self.count_lane if lane.has_failed else ONE_LINE_EM

    def measure_blocks(self, blocks: Sequence[ServiceBlock]) -> float:
        """Return the least height of some blocks."""
        return sum(self.measure_strip(block) + sum(map(self.measure_lane, block.lanes)) for block in blocks)


def select_blocks(
    blocks: Sequence[ServiceBlock], heights: RowHeights, room: float, selected: str, marked: Collection[Lane]
) -> tuple[ServiceBlock, ...]:
    """Return what fits into the height `room`. The services and nodes that nothing happened to are the first to go.

    `marked` are the lanes that have symbols. The block of the `selected` resource goes before similar blocks.
    """
    if heights.measure_blocks(blocks) <= room:
        return tuple(blocks)
    ranked = sorted(blocks, key=lambda block: _rank_block(block, selected, marked), reverse=True)
    lanes = [(block, lane) for block in ranked for lane in _sort_lanes(block, marked)]
    # A service is misread without a node that it ran on, so each block is completed before the next begins.
    lanes.sort(key=lambda pair: not is_needed(pair[0], pair[1], marked))
    kept: dict[str, list[Lane]] = {}
    for block, lane in lanes:
        height = heights.measure_lane(lane) + (0 if block.service in kept else heights.measure_strip(block))
        if height <= room or not kept:
            kept.setdefault(block.service, []).append(lane)
            room -= height
    for block in ranked:
        if block.service not in kept and (heights.measure_strip(block) <= room or not kept):
            kept[block.service] = []
            room -= heights.measure_strip(block)
    shown = [block for block in blocks if block.service in kept]
    return tuple(
        block._replace(lanes=tuple(lane for lane in block.lanes if lane in kept[block.service])) for block in shown
    )


def is_needed(block: ServiceBlock, lane: Lane, marked: Collection[Lane]) -> bool:
    """Return whether anything happened to a service, and it ran or failed on a node or anything happened there."""
    has_changed = bool(lane.state.times or lane.is_banned.times)
    is_used = any(lane.role.values) or lane.has_failed or has_changed or lane in marked
    return is_used and _is_eventful(block, marked)


def _is_eventful(block: ServiceBlock, marked: Collection[Lane]) -> bool:
    """Return whether a service was down, failed, moved, or was acted on."""
    was_down = "down" in block.client.status.values
    return was_down or any(lane.has_failed or lane.role.times or lane in marked for lane in block.lanes)


def _sort_lanes(block: ServiceBlock, marked: Collection[Lane]) -> list[Lane]:
    """Return the lanes of a block, beginning with the most important."""

    def rank(lane: Lane) -> tuple[float, ...]:
        is_host = lane.is_exclusive and bool(lane.role.current)
        last_change = max(lane.list_changes(), default=-inf)
        return is_host, lane.is_at_threshold(), lane.has_failed, lane in marked, bool(lane.role.times), last_change

    return sorted(block.lanes, key=rank, reverse=True)


def _rank_block(block: ServiceBlock, selected: str, marked: Collection[Lane]) -> tuple[float, ...]:
    """Return a sort key that is larger for a more important block."""
    was_down = "down" in block.client.status.values  # A failed fence device must not displace an outage.
    is_at_threshold = any(lane.is_at_threshold() for lane in block.lanes)
    last_change = max(block.list_changes(), default=-inf)
    return _is_eventful(block, marked), block.includes(selected), was_down, is_at_threshold, last_change
