"""The lanes of the timeline: where a primitive ran, its fail count against the threshold, and the state of the node.

Lengths are multiples of the font size, and y points down.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import product
from math import inf, isclose
from typing import Final, NamedTuple

from matplotlib.axes import Axes

from hasim.core.cib import INFINITY
from hasim.i18n import translate
from hasim.i18n.display import format_duration
from hasim.plotting._axes import (
    SMALL_FONT_SCALE,
    blend,
    mix_colors,
    shorten_names,
)
from hasim.plotting._marks import Box, Label, Rect, Rule, Scene
from hasim.plotting._time_axis import (
    MAX_NAME_EM,
    NAME_GAP_EM,
    PADDING_EM,
    KeyEntry,
    TimeChart,
    measure_label,
)
from hasim.plotting._time_scale import MILLISECOND, Span, TimeScale
from hasim.replay.history.timeline import Timeline
from hasim.views.labels import format_fail_count
from hasim.views.states import NODE_STATES, RESOURCE_STATES
from hasim.views.timeline_blocks import Lane, ServiceBlock
from hasim.views.timeline_series import (
    Period,
)

LANE_GAP_EM: Final = 0.4
_BAR_HEIGHT_EM, _THIN_BAR_HEIGHT_EM = 1.2, 0.4
_EXPIRY_EM, _SHORT_EXPIRY_EM = 11, 7
"""The least width of the time in which a fail count waited to expire."""
_EXPIRY_SIGN: Final = "▼"
_PALE_ROLES: Final = ("unpromoted", "workers")
_BRIEF_SECONDS: Final = 1
"""A shorter overlap of two instances gets no room for a label, which would make it look like a split brain."""
_SIMULTANEOUS_SECONDS: Final = 1.5
"""The nodes of a partition notice a change within this time."""


class _LaneHeights(NamedTuple):
    """The heights in a lane. The bar of the resource is below `floor`, and counts up to `highest` are above it."""

    top: float
    floor: float
    bottom: float
    highest: int

    @property
    def label_y(self) -> float:
        """The height of the labels above the bar."""
        return self.floor - min(0.6, (self.floor - self.top) / 2 - 0.05)

    def locate(self, count: int) -> float:
        """Return the height of a fail count."""
        headroom = min(0.35, max(0.05, self.floor - self.top - 1.25))
        return self.floor - max(0.15, (self.floor - self.top - headroom) * min(1, count / self.highest))


class _SharedState(NamedTuple):
    """A period in which the nodes of the lanes from `first` to `last` were in the same state."""

    period: Period[str]
    first: int
    last: int


def _list_shared_states(lanes: Sequence[Lane]) -> list[_SharedState]:
    """Return the periods in which nodes were not online, joining those that neighbors had as a partition."""
    states: list[_SharedState] = []
    for index, lane in enumerate(lanes):
        for period in lane.state.list_periods():
            if period.value == "online":
                continue
            above = next((each for each in states if each.last == index - 1 and _are_alike(each.period, period)), None)
            if above:
                states.remove(above)
            states.append(above._replace(last=index) if above else _SharedState(period, index, index))
    return sorted(states, key=lambda state: -state.period.end)  # The latest state gets its label first.


def _are_alike(one: Period[str], other: Period[str]) -> bool:
    pairs = (one.start, other.start), (one.end, other.end)
    is_simultaneous = all(isclose(*pair, abs_tol=_SIMULTANEOUS_SECONDS) for pair in pairs)
    # Any other state has its own cause on each node, however soon one follows the other.
    return one.value == other.value and one.value in ("inquorate", "split") and is_simultaneous


class LaneChart(TimeChart):
    """A time plot that can measure and draw the lanes of a block, and list their key."""

    is_roomy = False
    """Whether the lanes are tall enough for a label in the bar of the resource."""
    has_counts = True
    """Whether the lanes show fail counts and thresholds."""
    lane_height = 0.0

    def __init__(self, ax: Axes, timeline: Timeline, lang: str, indent: float | None) -> None:
        super().__init__(ax, timeline, lang, indent)
        self.count_fill = blend(ax, self.palette.warning, 0.38)
        self.reached_fill = blend(ax, self.palette.error, 0.27)
        self.lane_fill = blend(ax, NODE_STATES["online"].get_color(self.palette), 0.07)

    @property
    def has_threshold_lines(self) -> bool:
        """Whether thresholds are drawn. In many thin lanes, they would strike through the labels."""
        return self.is_roomy or not self.has_several_services

    # The labels

    def _label_role(self, role: str) -> str:
        return RESOURCE_STATES[role].format_word(self.lang)

    def _get_role_fill(self, role: str) -> str:
        color = RESOURCE_STATES[role].get_color(self.palette)
        return mix_colors(color, self.background, 0.35) if role in _PALE_ROLES else color

    def _label_state(self, state: str) -> str:
        return NODE_STATES[state].format_word(self.lang)

    def label_current_count(self, block: ServiceBlock, lane: Lane) -> list[str]:
        """Return the labels of a lane's current fail count from long to short, or none if it needs no label."""
        is_needed = lane.has_failed or block.shows_several_members or not self.has_several_services
        if not (is_needed and lane.resource and self.has_counts):
            return []
        count, threshold = lane.fail_count.current, lane.threshold.current
        text = format_fail_count(count)
        if threshold and count < INFINITY:
            text = translate("plot.count_of_threshold", self.lang, number=count, threshold=threshold)
        labels = [text, _abbreviate_count(count)]
        if block.shows_several_members or (self.has_several_services and len(block.members) > 1):
            member = shorten_names(block.members, MAX_NAME_EM, SMALL_FONT_SCALE)[lane.resource]
            return [f"{member}: {label}" for label in labels] + labels
        return labels

    def list_lane_spans(self, block: ServiceBlock, lane: Lane) -> Iterator[Span]:
        """Yield the room that the labels in a lane need."""
        padding = 2 * PADDING_EM
        for start, end, role in lane.role.list_periods():
            is_conflict = role and RESOURCE_STATES[role].tone == "error" and end - start > _BRIEF_SECONDS
            is_labeled = is_conflict or (role and end == inf)
            yield Span(start, end, measure_label(self._label_role(role)) + padding if is_labeled else 0.4)
        counts = []
        for start, end, count in lane.fail_count.list_periods():
            texts = [_abbreviate_count(count)] if count else []
            if end == inf:
                texts = self.label_current_count(block, lane)[:1]
            if end in lane.expiries:
                yield Span(start, end, _SHORT_EXPIRY_EM if self.has_several_services else _EXPIRY_EM)
            counts += [Span(start, end, measure_label(text, bold=True) + padding) for text in texts]
        yield from counts
        yield from self._list_state_spans(lane, counts)

    def _list_state_spans(self, lane: Lane, counts: Sequence[Span]) -> Iterator[Span]:
        """Yield the room for the states of a node, whose labels share a row with those of the `counts`."""
        padding = 2 * PADDING_EM
        current_width = sum(count.width for count in counts if count.end == inf)
        for start, end, state in lane.state.list_periods():
            # The label of the current count is at the right edge, and the others are where their count begins.
            beside = sum(count.width for count in counts if count.end < inf and count.start < end and count.end > start)
            if end == inf:
                beside += current_width
            elif state != "online":
                yield Span(end, inf, current_width)
            width = measure_label(self._label_state(state)) + padding + beside if state != "online" else 0.3
            yield Span(start, end, width, is_period=state != "online")
            for count in counts:  # A count that begins during the state divides the room for its label.
                if state != "online" and start < count.start < end and count.end < inf:
                    yield Span(count.start, end, width)

    # The key

    def list_role_key(self, lanes: Sequence[Lane], *, omit_current: bool, has_outage: bool) -> list[KeyEntry]:
        """Return an entry for each role that the resource has had on the nodes."""
        roles = {role for lane in lanes for _, role in lane.role.changes}
        if omit_current:
            roles -= {lane.role.current for lane in lanes}
        entries = []
        for role in filter(roles.__contains__, RESOURCE_STATES):
            text = self._label_role(role)
            if has_outage and RESOURCE_STATES[role].tone == "error":  # The strip has the same red.
                text = translate("plot.outage_or", self.lang, state=text)
            entries.append(KeyEntry(text, self._get_role_fill(role)))
        return entries

    def list_state_key(self, scale: TimeScale, lanes: Sequence[Lane]) -> list[KeyEntry]:
        """Return an entry for each color in the visible period, which names the node states that have it."""
        periods = (period for lane in lanes for period in lane.state.list_periods())
        states = {state for start, end, state in periods if start <= scale.times[-1] and end >= scale.start}
        words: dict[str, list[str]] = {}
        for state, style in NODE_STATES.items():
            if state in states and state != "online":
                words.setdefault(style.tone, []).append(self._label_state(state))
        return [KeyEntry(" / ".join(each), self.pale_fills[tone]) for tone, each in words.items()]

    def list_count_key(self, lanes: Sequence[Lane]) -> list[KeyEntry]:
        """Return the entries for the fail counts and thresholds."""
        thresholds = {lane.threshold.current for lane in lanes if lane.resource}
        if not self.has_counts or not thresholds:
            return []
        entries = [KeyEntry(translate("plot.fail_count", self.lang), self.count_fill)]
        if self.has_threshold_lines:
            values = " / ".join(str(value or "∞") for value in sorted(thresholds))
            text = translate("plot.threshold", self.lang, threshold=values)
            entries.append(KeyEntry(text, "dashed" if any(thresholds) else "", gid="threshold"))
        if any(lane.is_at_threshold(time) for lane in lanes for time in (-inf, *lane.list_changes())):
            entries.append(KeyEntry(translate("plot.at_threshold", self.lang), self.reached_fill))
        return entries

    def list_expiry_key(self, lanes: Sequence[Lane]) -> list[KeyEntry]:
        """Return the entry that explains the sign of an expiry, if there is one."""
        if not any(lane.expiries for lane in lanes):
            return []
        return [KeyEntry(f"{_EXPIRY_SIGN} {translate('plot.expired', self.lang)}", color=self.palette.accent)]

    # The marks

    def add_lanes(self, scene: Scene, scale: TimeScale, block: ServiceBlock, top: float, highest: int) -> None:
        """Add the lanes of a block below `top`. `highest` is the fail count that fills a lane."""
        height = self.lane_height - (LANE_GAP_EM if self.is_roomy else min(0.2, self.lane_height / 12))
        bar_height = _BAR_HEIGHT_EM if self.is_roomy else min(_THIN_BAR_HEIGHT_EM, height / 4)
        rows = []
        for lane in block.lanes:
            row = _LaneHeights(top, top + height - bar_height, top + height, highest)
            rows.append(row)
            rect = Rect(scale.width / 2, top + height / 2, scale.width, height)
            scene.marks.append(Box(rect, self.lane_fill, zorder=1, gid="lane"))
            scene.marks.append(Label(-NAME_GAP_EM, rect.y, self.node_names[lane.node], align="right", gid="name"))
            self._add_roles(scene, scale, lane, row)
            if labels := self.label_current_count(block, lane):
                self._add_counts(scene, scale, lane, row, labels)
                self._add_thresholds(scene, scale, lane, row)
            top += self.lane_height
        self._add_states(scene, scale, block.lanes, rows)
        self._label_returns(scene, scale, block.lanes, rows)

    def _add_roles(self, scene: Scene, scale: TimeScale, lane: Lane, row: _LaneHeights) -> None:
        for start, end, role in (period for period in lane.role.list_periods() if period.value):
            prefix = "current-" if end == inf else ""
            gid = f"{prefix}role:{lane.resource}@{lane.node}={role}"
            heights, fill = (row.floor, row.bottom), self._get_role_fill(role)
            rect = self.add_bar(scene, scale, (start, end), heights, fill, gid, style=RESOURCE_STATES[role])
            if self.is_roomy and (end == inf or role != "running"):
                self.label_bar(scene, rect, [self._label_role(role)], None if role in _PALE_ROLES else self.background)

    def _add_counts(
        self, scene: Scene, scale: TimeScale, lane: Lane, row: _LaneHeights, current_labels: Sequence[str]
    ) -> None:
        for start, end, count in reversed(lane.fail_count.list_periods()):
            left, right = scale.locate(start), scale.locate(end)
            rect = Rect((left + right) / 2, row.label_y, right - left, 1)
            color = self.palette.error if lane.is_at_threshold(end - MILLISECOND / 2) else None
            for first, last, _ in lane.threshold.list_periods():
                since, until = max(start, first), min(end, last)
                if count and since < until:
                    fill = self.reached_fill if lane.is_at_threshold(since) else self.count_fill
                    heights = row.locate(count), row.floor
                    self.add_bar(scene, scale, (since, until), heights, fill, f"failcount:{lane.node}", 1.6)
            if end in lane.expiries and scale.start <= end <= scale.times[-1]:
                self._label_expiry(scene, rect, end - start)
            if end == inf:
                gid = f"current-count:{lane.resource}@{lane.node}"
                self.label_bar(scene, rect, current_labels, color, "right", bold=bool(count), gid=gid)
            elif count:
                self.label_bar(scene, rect, [_abbreviate_count(count)], color, "left", gid=f"count:{lane.node}")

    def _label_expiry(self, scene: Scene, bar: Rect, seconds: float) -> None:
        """Mark the end of a fail count's bar, with a word if there is room."""
        right = bar.x + bar.width / 2 + measure_label(_EXPIRY_SIGN) / 2
        sign = Label(right, bar.y, _EXPIRY_SIGN, self.palette.accent, "right", gid="expiry")
        texts = [translate("plot.expired", self.lang)]
        if seconds < inf:  # Otherwise, the failure precedes the timeline.
            texts.insert(
                0, translate("plot.expired_after", self.lang, duration=format_duration(round(seconds), self.lang))
            )
        labels = [sign._replace(text=f"{text} {_EXPIRY_SIGN}") for text in texts]
        scene.add(next((label for label in labels if label.rect.width + 1 < bar.width), sign))

    def _add_thresholds(self, scene: Scene, scale: TimeScale, lane: Lane, row: _LaneHeights) -> None:
        error = self.palette.error
        for start, end, threshold in lane.threshold.list_periods():
            left, right, y = scale.locate(start), scale.locate(end), row.locate(threshold)
            if self.has_threshold_lines and threshold and right > left:
                scene.marks.append(Rule((left, y), (right, y), error, is_dashed=True, gid=f"threshold:{threshold}"))

    def _add_states(self, scene: Scene, scale: TimeScale, lanes: Sequence[Lane], rows: Sequence[_LaneHeights]) -> None:
        """Add a box for each state other than online. Neighbors that share a state share the box and its label."""
        for (start, end, state), first, last in _list_shared_states(lanes):
            style, heights = NODE_STATES[state], (rows[first].top, rows[last].bottom)
            prefix = "current-" if end == inf else ""
            gid = f"{prefix}state:{','.join(lane.node for lane in lanes[first : last + 1])}={state}"
            fill, zorder = self.pale_fills[style.tone], 1.4 if state == "fenced" else 1.3
            rect = self.add_bar(scene, scale, (start, end), heights, fill, gid, zorder, style, has_outline=True)
            if rect is None:
                continue
            places = []
            for index in sorted(range(first, last + 1), key=lambda index: abs(2 * index + 1 - first - last)):
                row = rows[index]
                if self.is_roomy:  # Where the resource does not run, the label takes the place of its bar.
                    runs = (run for run in lanes[index].role.list_periods() if run.value and run.start < end)
                    left, right = scale.locate(max([start, *(run.end for run in runs)])), rect.x + rect.width / 2
                    places.append(Rect((left + right) / 2, (row.floor + row.bottom) / 2, right - left, 1))
                places.append(rect._replace(y=row.label_y))
            for place, align in product(places, ("left", "center", "right")):
                if self.label_bar(scene, place, [self._label_state(state)], align=align, gid="state"):
                    break

    def _label_returns(
        self, scene: Scene, scale: TimeScale, lanes: Sequence[Lane], rows: Sequence[_LaneHeights]
    ) -> None:
        """Say which nodes are online again. Otherwise, the last word in their lanes would be a past state."""
        for lane, row in zip(lanes, rows, strict=True):
            *earlier, current = lane.state.list_periods()
            if current.value == "online" and earlier and earlier[-1].end > scale.start:
                left = scale.locate(current.start)
                rect = Rect((left + scale.width) / 2, row.label_y, scale.width - left, 1)
                self.label_bar(scene, rect, [self._label_state("online")], self.palette.muted, "left", gid="return")


def _abbreviate_count(count: int) -> str:
    return "∞" if count >= INFINITY else str(count)
