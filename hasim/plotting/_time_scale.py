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

    @property
    def last_time(self) -> float:
        """The time at the right edge."""
        return self.times[-1]

    def shows(self, time: float) -> bool:
        """Return whether a time is between the edges."""
        return self.start <= time <= self.last_time

    def overlaps(self, start: float, end: float) -> bool:
        """Return whether any part of a period is between the edges."""
        return end >= self.start and start <= self.last_time

    def locate(self, time: float) -> float:
        """Return the position of a time, or that of the nearest edge if it is not visible."""
        index = bisect_right(self.times, time)
        if not index:
            return 0
        if index == len(self.times):
            return self.width
        # Interpolate between the two neighboring times.
        early, late = self.times[index - 1 : index + 1]
        left, right = self.positions[index - 1 : index + 1]
        return left + (right - left) * (time - early) / (late - early)

    def locate_rounded(self, time: float) -> float:
        """Return the position of a time, rounded so that lines at nearly the same time coincide."""
        return round(self.locate(time), 2)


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

    def fits_from(index: int, squeeze: float = 1) -> bool:
        """Return whether the labels from ``times[index]`` on need at most `squeeze` times the width."""
        return sum(_compute_min_widths(times[index:], spans, actions, end)) <= width * squeeze

    # Go back one action at a time for as long as everything fits. Only the last action may be squeezed in.
    action_indexes = sorted({bisect_left(times, time) for time in actions}, reverse=True)
    count = len(times)
    first = count  # The index of the first time to show.
    for index in action_indexes:
        squeeze = _MAX_SQUEEZE if index == action_indexes[0] else 1
        has_too_many_changes = count - index >= 20 * width
        if has_too_many_changes or not fits_from(index, squeeze):
            break
        first = index

    if first == count:  # No action fits, so show as many of the last changes as do, and at least one.
        first = max(count - 1, 0)
        while first > 0 and fits_from(first - 1):
            first -= 1

    if outage is not None:  # Go back to the action before the outage, or at least to the outage's last period.
        outage_start, outage_end = outage
        after_start = bisect_right(times, outage_start)
        cause = next((index for index in action_indexes if index < after_start), first)
        if cause < first and fits_from(cause, _MAX_SQUEEZE):
            first = cause
        last_period = max(bisect_left(times, outage_end) - 1, 0)
        if last_period < first and fits_from(last_period, _MAX_OUTAGE_SQUEEZE):
            first = last_period
    return fit_time(times[first:], spans, actions, end, width)


def fit_time(
    times: Sequence[float], spans: Sequence[Span], actions: Sequence[float], end: float, width: float
) -> TimeScale:
    """Return a scale that shows all the sorted `times`, even if it must be squeezed. See `compress_time`.

    The `times` divide the axis into periods. Each first gets the width that its labels (`spans`) need.
    """
    min_widths = _compute_min_widths(times, spans, actions, end)
    needed = sum(min_widths)
    is_squeezed = needed > width
    if is_squeezed:  # The current state matters most, so it keeps up to half the width. The past shares the rest.
        *past_widths, min_present_width = min_widths
        present_width = min(min_present_width, width / 2) if past_widths else width
        widths = [each * (width - present_width) / (needed - min_present_width) for each in past_widths]
        widths.append(present_width)
    else:  # The periods share the spare width according to their weights.
        weights = _weigh_periods(times, spans, actions, end)
        spare_per_weight = (width - needed) / sum(weights)
        widths = [each + spare_per_weight * weight for each, weight in zip(min_widths, weights, strict=True)]
    positions = (0, *accumulate(widths))
    return TimeScale(add_edge_times(times, end), positions, width, end, is_squeezed=is_squeezed)


def add_edge_times(times: Sequence[float], end: float) -> tuple[float, ...]:
    """Return sorted times with those of the two edges, which lie just before the first one and just after `end`."""
    start = times[0] if times else end
    return start - MILLISECOND / 2, *times, end + MILLISECOND / 2


def _weigh_periods(times: Sequence[float], spans: Sequence[Span], actions: Sequence[float], end: float) -> list[float]:
    """Return the weights by which the periods of the axis share extra width.

    The first is for the margin before ``times[0]``, and the others are for the period after each time. A weight grows
    with the logarithm of the duration. `actions` are the times of the user's actions.
    """
    # A recovery is an outage that ended before the next action.
    finished = (span for span in spans if span.is_outage and span.end < inf)
    recoveries = [span for span in finished if not any(span.start < time <= span.end for time in actions)]
    weights = [1.0]
    last_action = -inf
    for early, late in pairwise([*times, inf]):
        weight = 0.05 + log1p(min(late, end) - early)
        if early in actions:
            last_action = early
        if late == inf or late in actions:  # This is the state that the last action led to.
            weight += 2
        elif any(span.start <= early < span.end for span in recoveries):  # A recovery keeps its minimum width.
            weight /= 10_000
        elif late - last_action < _REACTION_SECONDS:  # A reaction stays close to its action.
            weight /= 5
        weights.append(weight)
    return _pad_after_outages(weights, times, spans, actions)


def _pad_after_outages(
    widths: Sequence[float], times: Sequence[float], spans: Sequence[Span], actions: Sequence[float]
) -> list[float]:
    """Return the widths, padded so that each outage starts clearly nearer to the previous action than to the next.

    Otherwise, the next action would look like its cause. ``widths[0]`` is the margin before the first of the `times`,
    and ``widths[i]`` is the period that begins at ``times[i - 1]``.
    """
    padded = list(widths)
    # The indexes in `widths` of the periods that begin with an outage or an action.
    outage_indexes = [bisect_right(times, span.start) for span in spans if span.is_outage]
    action_indexes = [bisect_right(times, time) for time in actions]
    for previous_action, next_action in pairwise(action_indexes):
        for outage in outage_indexes:
            if 0 < previous_action < outage < next_action:
                distance_before = sum(padded[previous_action:outage])
                distance_after = sum(padded[outage:next_action])
                padded[next_action - 1] += max(0, _MIN_DISTANCE_RATIO * distance_before - distance_after)
    return padded


def _compute_min_widths(
    times: Sequence[float], spans: Sequence[Span], actions: Sequence[float], end: float
) -> list[float]:
    """Return the minimum width of the margin before ``times[0]``, followed by that of the period after each time.

    Each span asks for a total width between two times, which the periods in between share by weight.
    """
    widths = [_LEAD_IN_EM] + [_MIN_GAP_EM] * len(times)
    weights = _weigh_periods(times, spans, actions, end)

    # Find the slice of `widths` that each visible span covers.
    demands = []
    for span in spans:
        first = bisect_right(times, span.start)
        stop = len(widths) if span.end == inf else bisect_right(times, span.end)
        period_count = stop - first
        is_start_visible = first > 0
        if period_count > 0 and (is_start_visible or span.is_period):
            demands.append((period_count, first, stop, span.width))

    # Widen the shortest slices first, because that also helps the longer ones that contain them.
    for _, first, stop, needed in sorted(demands):
        missing = needed - sum(widths[first:stop])
        if missing > 0:
            missing_per_weight = missing / sum(weights[first:stop])
            for index in range(first, stop):
                widths[index] += missing_per_weight * weights[index]
    return _pad_after_outages(widths, times, spans, actions)
