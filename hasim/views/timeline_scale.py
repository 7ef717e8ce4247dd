"""The time scale that all rows of a timeline share, so that a vertical line is one moment.

Column n is centered on x = n, and column 0 has what happened before the first step. The reaction to a step takes about
the first half of its column, and the rest shows the state in which the step ended.
"""

from bisect import bisect_left, bisect_right
from collections.abc import Iterable, Sequence
from itertools import accumulate, pairwise
from math import inf
from typing import Final

from hasim.views.timeline_blocks import Lane, ServiceBlock
from hasim.views.timeline_series import ClientSeries, Outage, StepSeries

_MAX_REACTION_COLUMNS: Final = 0.65
_MAX_INTERVAL_COLUMNS, _HALF_INTERVAL_SECONDS = 0.4, 6
"""Outside outages, an interval approaches this width, and has half of it after this time."""
_LOOP_OUTAGES: Final = 5
"""This many outages of a service in one column become one bar."""
_POSITIONS_PER_COLUMN: Final = 400
"""Rounding to a grid limits the number of marks, however often a resource restarts."""
_EPSILON_SECONDS: Final = 1e-6


class Reaction:
    """The changes within one column. `times` has its start and each change in seconds, with intervals between them."""

    def __init__(self, times: Sequence[float]) -> None:
        self.times = times
        self._seconds = [end - start for start, end in pairwise(times)]
        # These hold the indexes of intervals.
        self._down: set[int] = set()
        self._looping: set[int] = set()
        self._visible: list[range] = []

    @property
    def downtime(self) -> float:
        """The seconds of this column that belong to the outages that end in it."""
        return sum(self._seconds[index] for index in self._down)

    def _find_intervals(self, periods: Iterable[tuple[float, float]]) -> list[range]:
        """Return the intervals of each of the periods that end in this column."""
        times = self.times
        ending = [(start, end) for start, end in periods if times[0] < end <= times[-1]]
        return [range(bisect_left(times, start), bisect_left(times, end)) for start, end in ending]

    def add_outages(self, periods: Iterable[tuple[float, float]], *, may_merge: bool) -> None:
        """Draw the outages of one service in proportion to their lengths."""
        outages = self._find_intervals(periods)
        self._down.update(*outages)
        if may_merge and len(outages) >= _LOOP_OUTAGES:
            outages = [range(outages[0].start, outages[-1].stop)]
            self._looping.update(*outages)
        self._visible += outages

    def keep_visible(self, periods: Iterable[tuple[float, float]]) -> None:
        """Give some other periods the least width of an outage."""
        self._visible += self._find_intervals(periods)

    def measure_intervals(self, columns_per_second: float, min_columns: float) -> list[float]:
        """Return the width of each interval in columns."""
        widths = [_MAX_INTERVAL_COLUMNS * each / (each + _HALF_INTERVAL_SECONDS) for each in self._seconds]
        for index in self._down | self._looping:
            widths[index] = 0
        # The other intervals give way to the outages, whose widths can then be compared between columns.
        widths = _shrink(widths, _MAX_REACTION_COLUMNS - min_columns - self.downtime * columns_per_second)
        for index in self._down:
            widths[index] = self._seconds[index] * columns_per_second

        for intervals in sorted(self._visible, key=len):
            width = sum(widths[index] for index in intervals)
            if 0 < width < min_columns:
                for index in intervals:
                    widths[index] *= min_columns / width
        return _shrink(widths, _MAX_REACTION_COLUMNS)


def _shrink(widths: Sequence[float], limit: float) -> list[float]:
    """Scale some widths down if their sum exceeds a limit."""
    factor = limit / max(sum(widths), limit)
    return [factor * width for width in widths]


def list_reactions(blocks: Sequence[ServiceBlock], origin: float, boundaries: Sequence[float]) -> list[Reaction]:
    """Return the reaction in each column of a history from `origin` seconds. See `list_boundaries`."""
    changes = sorted({time for block in blocks for time in (*block.list_changes(), *block.client.reason.times)})
    starts = [time - _EPSILON_SECONDS for time in (origin, *boundaries, inf)]
    outages = [[(each.start, each.end) for each in block.client.split_outages(origin)] for block in blocks]
    states = {lane.node: lane.state for block in blocks for lane in block.lanes}
    fencings = [
        (start, end) for each in states.values() for start, end, state in each.list_periods() if state == "fenced"
    ]

    reactions = []
    for number, (start, end) in enumerate(pairwise(starts)):
        reaction = Reaction([start, *changes[bisect_right(changes, start) : bisect_right(changes, end)]])
        for periods in outages:
            # Column 0 is no loop. It has the separate failures that have prepared an exercise.
            reaction.add_outages(periods, may_merge=number > 0)
        reaction.keep_visible(fencings)
        reactions.append(reaction)
    return reactions


class ColumnScale:
    """The increasing function from the seconds of a change to its x in columns.

    Parameters
    ----------
    reactions : sequence of Reaction
        The result of `list_reactions`.
    columns_per_second : float
        The width of a second of downtime. No `Reaction.downtime` may get more than half a column.
    min_columns : float
        The least width of an outage, which must be below 0.15.
    left : float
        The x at which column 0 begins. It can be narrower than the others.
    """

    def __init__(
        self, reactions: Sequence[Reaction], columns_per_second: float, min_columns: float, left: float
    ) -> None:
        self._times = [-inf]
        self._positions = [-inf]
        for number, reaction in enumerate(reactions):
            right = number + 0.5
            self._times += reaction.times
            for offset in accumulate(reaction.measure_intervals(columns_per_second, min_columns), initial=0.0):
                share = round(offset * _POSITIONS_PER_COLUMN) / _POSITIONS_PER_COLUMN
                self._positions.append(left + share * (right - left))
            left = right
        self._times.append(inf)
        self._positions.append(inf)

    def locate(self, time: float) -> float:
        """Return the x from which the state at a time is drawn."""
        return self._positions[bisect_right(self._times, time) - 1]

    def locate_next(self, time: float) -> float:
        """Return the x of the next change or step after a finite time, or inf if there is none."""
        return self._positions[bisect_right(self._positions, self.locate(time))]

    def convert_block(self, block: ServiceBlock) -> ServiceBlock:
        """Convert the strip and the lanes of a block from seconds to columns."""
        service, status, reason = block.client
        client = ClientSeries(service, self._convert(status), self._convert(reason))
        return block._replace(client=client, lanes=tuple(map(self._convert_lane, block.lanes)))

    def _convert_lane(self, lane: Lane) -> Lane:
        return lane._replace(
            role=self._convert(lane.role),
            fail_count=self._convert(lane.fail_count),
            threshold=self._convert(lane.threshold),
            is_banned=self._convert(lane.is_banned),
            state=self._convert(lane.state),
        )

    def _convert[V](self, series: StepSeries[V]) -> StepSeries[V]:
        (start, initial), *changes = series.changes
        if start == -inf and not changes:
            return series
        return StepSeries.from_changes(initial, [(self.locate(time), value) for time, value in changes])

    def convert_outages(self, outages: Iterable[Outage]) -> list[Outage]:
        """Convert outages from seconds to columns. Those of one kind that have ended and touch become one bar."""
        bars: list[Outage] = []
        for start, end, state, periods in outages:
            bar = Outage(self.locate(start), self.locate(end), state, periods)
            if bars and end < inf and (bars[-1].end, bars[-1].state) == (bar.start, state):
                previous = bars.pop()
                bar = previous._replace(end=bar.end, periods=previous.periods + periods)
            bars.append(bar)
        return bars
