"""The scale of a time axis: linear, or compressed so that every event has room for its label."""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections.abc import Iterable, Sequence
from itertools import accumulate, pairwise
from math import inf, log1p
from typing import Final, NamedTuple

_MIN_GAP_EM: Final = 0.08
_LEAD_IN_EM: Final = 2.0
_MAX_SQUEEZE: Final = 1.6
"""By how much the labels since the last action or outage may exceed the width before the axis begins after it."""
_MAX_OUTAGE_SQUEEZE: Final = 2.0
"""By how much the labels may exceed the width before the end of the latest outage is left to an earlier page."""
_REACTION_SECONDS: Final = 120
"""The time after an action within which changes are drawn as the cluster's reaction to it."""
_MIN_DISTANCE_RATIO: Final = 1.5
"""How many times farther the start of an outage is from the next action than from the previous one."""
MILLISECOND: Final = 0.001


class Span(NamedTuple):
    """The width that a label needs between two times. An `end` of inf is the right edge.

    With `is_period`, the label is also needed if only the end of the span is visible. An outage that ends before the
    next action grows beyond `width` only as far as the labels within it require, so that recoveries can be compared.
    """

    start: float
    end: float
    width: float
    is_period: bool = True
    is_outage: bool = False


class TimeScale(NamedTuple):
    """A piecewise linear map from seconds to positions, which are multiples of the font size.

    The time between `end` and the right edge shows the state at `end`. `is_squeezed` means that labels may not fit.
    """

    times: tuple[float, ...]
    positions: tuple[float, ...]
    width: float
    end: float
    is_linear: bool = False
    is_squeezed: bool = False

    @property
    def start(self) -> float:
        """The time at the left edge."""
        return self.times[0]

    def locate(self, time: float) -> float:
        """Return the position of a time, or that of the nearest edge if it is not visible."""
        index = bisect_right(self.times, time)
        if not 0 < index < len(self.times):
            return self.width if index else 0
        (early, late), (left, right) = self.times[index - 1 : index + 1], self.positions[index - 1 : index + 1]
        return left + (right - left) * (time - early) / (late - early)


def compress_time(
    changes: Iterable[float],
    spans: Sequence[Span],
    actions: Sequence[float],
    end: float,
    width: float,
    outage: tuple[float, float] | None = None,
) -> TimeScale:
    """Return a scale that ends at `end` and begins at the earliest of the `actions` for which all `spans` fit.

    `changes` are the times at which anything is drawn. An action at -inf stands for the whole history. The space that
    no label needs goes mostly to the state that each action led to, so that an effect stays next to its cause.
    The labels are squeezed to show an `outage`, given as its start and end, from its cause or at least from its end.
    """
    times = sorted({time for time in (*changes, *actions) if -inf < time <= end})
    starts = sorted({bisect_left(times, time) for time in actions}, reverse=True)
    first = len(times)
    for index in starts:
        widths = _allocate(times[index:], spans, actions, end) if len(times) - index < 20 * width else [inf]
        if sum(widths) > width * (_MAX_SQUEEZE if index == starts[0] else 1):
            break
        first = index
    if first == len(times):  # No action fits, so show as many of the last changes as do, and at least one.
        for index in reversed(range(len(times))):
            widths = _allocate(times[index:], spans, actions, end)
            if sum(widths) > width and first < len(times):
                break
            first = index
    if outage is not None:
        cause = next((index for index in starts if index < bisect_right(times, outage[0])), first)
        last_period = max(bisect_left(times, outage[1]) - 1, 0)
        for index, squeeze in ((cause, _MAX_SQUEEZE), (last_period, _MAX_OUTAGE_SQUEEZE)):
            if index < first and sum(_allocate(times[index:], spans, actions, end)) <= width * squeeze:
                first = index
    return fit_time(times[first:], spans, actions, end, width)


def fit_time(
    times: Sequence[float], spans: Sequence[Span], actions: Sequence[float], end: float, width: float
) -> TimeScale:
    """Return a scale that shows all the sorted `times`, even if it must be squeezed. See `compress_time`."""
    best = _allocate(times, spans, actions, end)
    needed = sum(best)
    weights = _weigh(times, spans, actions, end)
    slack = max(0, width - needed) / sum(weights)
    widths = [each + slack * weight for each, weight in zip(best, weights, strict=True)]
    if needed > width:  # The current state matters most, so it is squeezed last.
        present = min(best[-1], width / 2) if best[1:] else width
        widths = [*(each * (width - present) / (needed - best[-1]) for each in best[:-1]), present]
    knots = (times[0] if times else end) - MILLISECOND / 2, *times, end + MILLISECOND / 2
    return TimeScale(knots, (0, *accumulate(widths)), width, end, is_squeezed=needed > width)


def _weigh(times: Sequence[float], spans: Sequence[Span], actions: Sequence[float], end: float) -> list[float]:
    """Return the weight of the lead-in and of the period after each time. Long periods shrink logarithmically."""
    finished = (span for span in spans if span.is_outage and span.end < inf)
    recoveries = [span for span in finished if not any(span.start < time <= span.end for time in actions)]
    weights, last_action = [1.0], -inf
    for early, late in pairwise([*times, inf]):
        weight = 0.05 + log1p(min(late, end) - early)
        if early in actions:
            last_action = early
        if late == inf or late in actions:  # This is the state that the last action led to.
            weight += 2
        elif any(span.start <= early < span.end for span in recoveries):
            weight /= 10_000
        elif late - last_action < _REACTION_SECONDS:
            weight /= 5
        weights.append(weight)
    return _pad_after_outages(weights, times, spans, actions)


def _pad_after_outages(
    widths: Sequence[float], times: Sequence[float], spans: Sequence[Span], actions: Sequence[float]
) -> list[float]:
    """Widen the period before each action until no earlier outage seems to begin with that action."""
    padded = list(widths)
    onsets = [bisect_right(times, span.start) for span in spans if span.is_outage]
    for cause, following in pairwise(bisect_right(times, time) for time in actions):
        for onset in (onset for onset in onsets if 0 < cause < onset < following):
            lack = _MIN_DISTANCE_RATIO * sum(padded[cause:onset]) - sum(padded[onset:following])
            padded[following - 1] += max(0, lack)
    return padded


def _allocate(times: Sequence[float], spans: Sequence[Span], actions: Sequence[float], end: float) -> list[float]:
    """Return the least width of the lead-in and of the period after each time."""
    widths, weights, ranges = [_LEAD_IN_EM] + [_MIN_GAP_EM] * len(times), _weigh(times, spans, actions, end), []
    for span in spans:
        first, last = bisect_right(times, span.start), len(widths) if span.end == inf else bisect_right(times, span.end)
        if first < last and (first or span.is_period):
            ranges.append((last - first, first, last, span.width))
    for _, first, last, needed in sorted(ranges):
        if (lack := needed - sum(widths[first:last])) > 0:
            share = lack / sum(weights[first:last])
            widths[first:last] = [widths[index] + share * weights[index] for index in range(first, last)]
    return _pad_after_outages(widths, times, spans, actions)
