"""The choice of the blocks and lanes that fit into the timeline. Lengths are multiples of the font size."""

from __future__ import annotations

from collections.abc import Sequence
from math import inf
from typing import Final

from hasim.views.timeline_blocks import Lane, ServiceBlock

MIN_LANE_EM: Final = 1.4
MIN_STRIP_EM: Final = 1.55
"""The height of one of several strips, with the gaps above and below it."""
_MANY_STRIPS: Final = 4
"""More strips than these leave room for two lanes, so that the most important failover is visible."""


def count_lanes(blocks: Sequence[ServiceBlock]) -> int:
    """Return the number of lanes in all blocks."""
    return sum(len(block.lanes) for block in blocks)


def count_failures(blocks: Sequence[ServiceBlock]) -> int:
    """Return the number of lanes that have ever had a fail count."""
    return sum(lane.has_failed for block in blocks for lane in block.lanes)


def select_lanes(block: ServiceBlock, capacity: int) -> ServiceBlock:
    """Return a block with at most `capacity` lanes, keeping the most important ones."""
    if len(block.lanes) <= capacity:
        return block
    kept = sorted(block.lanes, key=_rank_lane, reverse=True)[:capacity]
    return block._replace(lanes=tuple(lane for lane in block.lanes if lane in kept))


def select_blocks(blocks: Sequence[ServiceBlock], height: float, selected: str) -> tuple[ServiceBlock, ...]:
    """Return what fits into `height`. Idle lanes are dropped first, then all lanes of a block, and then its strip.

    A block is the status strip of a service above a lane for each node. That of the `selected` resource is kept first.
    """
    strip_count = max(1, int(height / MIN_STRIP_EM))
    if strip_count > _MANY_STRIPS:
        # Leave room for two lanes, so that the most important failover is visible.
        strip_count = max(_MANY_STRIPS, int((height - 2 * MIN_LANE_EM) / MIN_STRIP_EM))
    ranked = sorted(blocks, key=lambda block: _rank_block(block, selected), reverse=True)[:strip_count]
    free_lanes = max(0, int((height - len(ranked) * MIN_STRIP_EM) / MIN_LANE_EM))
    capacities = _distribute_lanes(ranked, free_lanes)
    return tuple(select_lanes(block, capacities[block.service]) for block in blocks if block.service in capacities)


def _distribute_lanes(ranked: Sequence[ServiceBlock], free_lanes: int) -> dict[str, int]:
    """Return how many of the free lanes each service gets. The most important block comes first in `ranked`."""
    # First, each block gets the lanes in which something happened. If those do not fit, any block but the first gets
    # only the lanes whose fail count has reached the migration threshold.
    capacities = {}
    for block in ranked:
        wanted = sum(not lane.is_idle for lane in block.lanes)
        if wanted > free_lanes and block is not ranked[0]:
            wanted = sum(lane.is_at_threshold() for lane in block.lanes)
        capacities[block.service] = min(wanted, free_lanes)
        free_lanes -= capacities[block.service]

    # Use the rest to complete whole blocks.
    for block in ranked:
        missing = len(block.lanes) - capacities[block.service]
        if missing <= free_lanes:
            capacities[block.service] += missing
            free_lanes -= missing
    return capacities


def _rank_block(block: ServiceBlock, selected: str) -> tuple[float, ...]:
    """Return a sort key that is larger for a more important block."""
    is_at_threshold = any(lane.is_at_threshold() for lane in block.lanes)
    is_down = block.client.status.current == "down"
    has_fail_count = any(lane.fail_count.current for lane in block.lanes)
    return block.includes(selected), is_at_threshold, is_down, has_fail_count, max(block.list_changes(), default=-inf)


def _rank_lane(lane: Lane) -> tuple[float, ...]:
    """Return a sort key that is larger for a more important lane."""
    is_host = lane.is_exclusive and bool(lane.role.current)
    is_notable = is_host or lane.fail_count.current > 0 or lane.state.current != "online"
    return lane.is_at_threshold(), not lane.is_idle, is_notable, max(lane.list_changes(), default=-inf)
