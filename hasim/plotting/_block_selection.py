"""The choice of the blocks and lanes that fit into the timeline. Lengths are multiples of the font size."""

from collections.abc import Collection, Sequence
from math import inf
from typing import Final, NamedTuple

from hasim.views.timeline_blocks import Lane, ServiceBlock

ONE_LINE_EM, _TWO_LINES_EM = 1.1, 2.15
_QUIET_LANE_EM: Final = 2.3
ROOMY_LANE_EM: Final = 6
"""The height up to which a lane with failures grows faster than the others."""
EQUAL_STRETCH_EM: Final = 2 * ROOMY_LANE_EM - _QUIET_LANE_EM
"""The stretch at which all lanes are roomy."""
type Row = tuple[ServiceBlock, Lane | None]
"""A lane of a block, or None for its strip."""


class RowHeights(NamedTuple):
    """The least heights of the rows, with the gaps between them.

    Attributes
    ----------
    count_lane : float
        The height of a lane that has fail counts. They stand above the bar, or on it in a single line.
    tall_strips : collection of str
        The services whose margin has a second line, for the length of their last outage.
    headings : collection of (str, str)
        The (service, member) pairs that have a line for their name. See `RowNames`.
    """

    count_lane: float = _TWO_LINES_EM
    tall_strips: Collection[str] = ()
    headings: Collection[tuple[str, str]] = ()

    def measure_heading(self, block: ServiceBlock, member: str = "") -> float:
        """Return the height of the name above a block's strip, or above the lanes of a member."""
        return ONE_LINE_EM if (block.service, member) in self.headings else 0

    def measure_headings(self, block: ServiceBlock) -> float:
        """Return the height of all names above the rows of a block."""
        members = {"", *(lane.resource for lane in block.lanes)}
        return sum(self.measure_heading(block, member) for member in members)

    def measure_strip(self, block: ServiceBlock) -> float:
        """Return the least height of a block's strip."""
        return 2 * ONE_LINE_EM if block.service in self.tall_strips else ONE_LINE_EM

    def measure_lane(self, lane: Lane, stretch: float = 0) -> float:
        """Return the height of a lane. With growing `stretch`, the lanes that have failures become roomy first."""
        if lane.has_failed:
            return max(self.count_lane, min(stretch, ROOMY_LANE_EM)) + max(0, stretch - EQUAL_STRETCH_EM)
        has_ban = any(lane.is_banned.values)  # Its word needs a second line.
        early = min(stretch if has_ban else stretch * _QUIET_LANE_EM / ROOMY_LANE_EM, _QUIET_LANE_EM)
        return max(ONE_LINE_EM, early + max(0, stretch - ROOMY_LANE_EM))

    def measure_blocks(self, blocks: Sequence[ServiceBlock]) -> float:
        """Return the least height of some blocks."""
        lanes = sum(self.measure_lane(lane) for block in blocks for lane in block.lanes)
        return lanes + sum(self.measure_strip(block) + self.measure_headings(block) for block in blocks)


def select_blocks(
    blocks: Sequence[ServiceBlock], rows: Sequence[Row], heights: RowHeights, room: float
) -> tuple[ServiceBlock, ...]:
    """Return the blocks with those of their ranked `rows` that fit into the height `room`."""
    kept: dict[str, list[Lane | None]] = {}
    for block, lane in rows:
        if kept and room < ONE_LINE_EM:  # No row is lower.
            break
        height = heights.measure_lane(lane) if lane else 0
        if block.service not in kept:
            height += heights.measure_strip(block) + heights.measure_heading(block)
        if lane and not any(other and other.resource == lane.resource for other in kept.get(block.service, ())):
            height += heights.measure_heading(block, lane.resource)
        if height <= room or not kept:
            kept.setdefault(block.service, []).append(lane)
            room -= height
    shown = [block for block in blocks if block.service in kept]
    return tuple(
        block._replace(lanes=tuple(lane for lane in block.lanes if lane in kept[block.service])) for block in shown
    )


def rank_rows(blocks: Sequence[ServiceBlock], selected: str, marked: Collection[Lane]) -> list[Row]:
    """Return the rows of some blocks, ending with the services and nodes that nothing happened to.

    `marked` are the lanes that have symbols. The block of the `selected` resource goes before similar blocks.
    """
    ranked = sorted(blocks, key=lambda block: _rank_block(block, selected, marked), reverse=True)
    lanes = [(block, lane) for block in ranked for lane in _sort_lanes(block, marked)]
    # A service is misread without a node that it ran on, so each block is completed before the next begins.
    needed = find_needed_lanes(ranked, marked)
    rows: list[Row] = []
    rows += [(block, lane) for block, lane in lanes if (lane.resource, lane.node) in needed]
    rows += [(block, None) for block in ranked if _is_eventful(block, marked)]
    rows += [(block, lane) for block, lane in lanes if (lane.resource, lane.node) not in needed]
    rows += [(block, None) for block in ranked]
    return rows


def find_needed_lanes(blocks: Sequence[ServiceBlock], marked: Collection[Lane]) -> set[tuple[str, str]]:
    """Return the (primitive, node) lanes of the services that anything happened to, unless nothing happened there."""
    lanes = [lane for block in blocks if _is_eventful(block, marked) for lane in block.lanes]
    used = [
        lane for lane in lanes if any(lane.role.values) or lane.has_failed or lane.is_banned.times or lane in marked
    ]
    for lane in lanes:  # One lane is enough to show the states of a node.
        if lane.state.times and all(lane.node != other.node for other in used):
            used.append(lane)
    return {(lane.resource, lane.node) for lane in used}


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
