"""The lanes of the timeline: where a primitive ran, its fail count against the threshold, and the state of the node.

Lengths are multiples of the font size, and y points down.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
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
    clamp,
    mix_colors,
    shorten_names,
)
from hasim.plotting._marks import Box, Label, Rect, Rule, Scene
from hasim.plotting._time_chart import (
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
        room = self.floor - self.top
        headroom = clamp(room - 1.25, 0.05, 0.35)
        share = min(1, count / self.highest)
        return self.floor - max(0.15, (room - headroom) * share)


class _SharedState(NamedTuple):
    """A period in which the nodes of the lanes from `first` to `last` were in the same state."""

    period: Period[str]
    first: int
    last: int


def _list_shared_states(lanes: Sequence[Lane]) -> list[_SharedState]:
    """Return the periods in which nodes were not online. Adjacent lanes that were cut off together share one."""
    states: list[_SharedState] = []
    for index, lane in enumerate(lanes):
        for period in lane.state.list_periods():
            if period.value == "online":
                continue
            # Extend a matching period of the lane above to this lane, or else start a new one.
            for shared in states:
                ends_in_lane_above = shared.last == index - 1
                if ends_in_lane_above and _are_alike(shared.period, period):
                    states.remove(shared)
                    states.append(shared._replace(last=index))
                    break
            else:
                states.append(_SharedState(period, first=index, last=index))
    return sorted(states, key=lambda state: -state.period.end)  # The latest state gets its label first.


def _are_alike(one: Period[str], other: Period[str]) -> bool:
    """Return whether two nodes were without quorum, or split off, during about the same period."""
    starts_together = isclose(one.start, other.start, abs_tol=_SIMULTANEOUS_SECONDS)
    ends_together = isclose(one.end, other.end, abs_tol=_SIMULTANEOUS_SECONDS)
    # Any other state has its own cause on each node, however soon one follows the other.
    return one.value == other.value and one.value in ("inquorate", "split") and starts_together and ends_together


def create_threshold_entry(thresholds: Collection[int], separator: str, lang: str) -> KeyEntry:
    """Return the entry of the key that lists migration thresholds. A threshold of 0 means that there is none."""
    values = separator.join(str(value or "∞") for value in thresholds)
    text = translate("plot.threshold", lang, threshold=values)
    return KeyEntry(text, "dashed" if any(thresholds) else "", gid="threshold")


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
        """Return the labels of a lane's current fail count from long to short, or none if it needs no label.

        An example is ["2 of 3", "2"], preceded by "httpd: 2 of 3" and "httpd: 2" if the group member must be named.
        """
        is_needed = lane.has_failed or block.shows_several_members or not self.has_several_services
        if not (is_needed and lane.resource and self.has_counts):
            return []
        count = lane.fail_count.current
        threshold = lane.threshold.current
        text = format_fail_count(count)
        if threshold and count < INFINITY:
            text = translate("plot.count_of_threshold", self.lang, number=count, threshold=threshold)
        labels = [text, _abbreviate_count(count)]
        needs_member_name = block.shows_several_members or (self.has_several_services and len(block.members) > 1)
        if needs_member_name:
            member = shorten_names(block.members, MAX_NAME_EM, SMALL_FONT_SCALE)[lane.resource]
            return [f"{member}: {label}" for label in labels] + labels
        return labels

    def list_lane_spans(self, block: ServiceBlock, lane: Lane) -> Iterator[Span]:
        """Yield the widths that the labels of a lane's roles, fail counts and node states need."""
        yield from self._list_role_spans(lane)
        count_spans = []
        for start, end, count in lane.fail_count.list_periods():
            # A count that failure-timeout cleared needs room for the label of its expiry.
            if end in lane.expiries:
                yield Span(start, end, _SHORT_EXPIRY_EM if self.has_several_services else _EXPIRY_EM)
            texts: list[str] = []  # From long to short.
            if end == inf:  # The current count.
                texts = self.label_current_count(block, lane)
            elif count:
                texts = [_abbreviate_count(count)]
            if texts:
                count_spans.append(Span(start, end, measure_label(texts[0], bold=True) + 2 * PADDING_EM))
        yield from count_spans
        yield from self._list_state_spans(lane, count_spans)

    def _list_role_spans(self, lane: Lane) -> Iterator[Span]:
        """Yield the width of each role's bar. Only the current role and lasting conflicts get room for a label."""
        for start, end, role in lane.role.list_periods():
            # The role is "" while the resource is stopped. A conflict is a role such as "duplicate".
            is_conflict = role and RESOURCE_STATES[role].tone == "error" and end - start > _BRIEF_SECONDS
            is_current = role and end == inf
            width = 0.4
            if is_conflict or is_current:
                width = measure_label(self._label_role(role)) + 2 * PADDING_EM
            yield Span(start, end, width)

    def _list_state_spans(self, lane: Lane, counts: Sequence[Span]) -> Iterator[Span]:
        """Yield the widths for the states of a node, whose labels share a row with those of the fail `counts`.

        A span asks for a minimum width between two times. An end of inf stands for the right edge.
        """
        # The label of the current count is at the right edge, and the others are where their count begins.
        current_count_width = sum(count.width for count in counts if count.end == inf)
        past_counts = [count for count in counts if count.end < inf]
        for start, end, state in lane.state.list_periods():
            if state == "online":  # This state has no label.
                yield Span(start, end, 0.3, is_period=False)
                continue
            counts_width = sum(count.width for count in past_counts if count.start < end and count.end > start)
            if end == inf:
                counts_width += current_count_width
            else:
                # Keep the label of the current count clear of a state that has ended.
                yield Span(end, inf, current_count_width)
            width = measure_label(self._label_state(state)) + 2 * PADDING_EM + counts_width
            yield Span(start, end, width)
            for count in past_counts:  # A count that begins during the state divides the room for its label.
                if start < count.start < end:
                    yield Span(count.start, end, width)

    # The key

    def list_role_key(self, lanes: Sequence[Lane], *, omit_current: bool, has_outage: bool) -> list[KeyEntry]:
        """Return a legend entry for each role that the resource has had on the nodes.

        With `omit_current`, the current roles are left out, because their bars are already labeled.
        """
        roles = {role for lane in lanes for role in lane.role.values}
        if omit_current:
            roles -= {lane.role.current for lane in lanes}
        entries = []
        for role, style in RESOURCE_STATES.items():
            if role not in roles:
                continue
            text = self._label_role(role)
            if has_outage and style.tone == "error":  # Outages have the same red, so one entry explains both.
                text = translate("plot.outage_or", self.lang, state=text)
            entries.append(KeyEntry(text, self._get_role_fill(role)))
        return entries

    def list_state_key(self, scale: TimeScale, lanes: Sequence[Lane]) -> list[KeyEntry]:
        """Return an entry for each color in the visible period, which names the node states that have it."""
        periods = (period for lane in lanes for period in lane.state.list_periods())
        visible_states = {period.value for period in periods if scale.overlaps(period.start, period.end)}
        words_by_tone: dict[str, list[str]] = {}
        for state, style in NODE_STATES.items():
            if state in visible_states and state != "online":
                words_by_tone.setdefault(style.tone, []).append(self._label_state(state))
        return [KeyEntry(" / ".join(words), self.pale_fills[tone]) for tone, words in words_by_tone.items()]

    def list_count_key(self, lanes: Sequence[Lane]) -> list[KeyEntry]:
        """Return the entries for the fail counts and thresholds."""
        thresholds = {lane.threshold.current for lane in lanes if lane.resource}
        if not self.has_counts or not thresholds:
            return []
        entries = [KeyEntry(translate("plot.fail_count", self.lang), self.count_fill)]
        if self.has_threshold_lines:
            entries.append(create_threshold_entry(sorted(thresholds), " / ", self.lang))
        if any(lane.was_ever_at_threshold for lane in lanes):
            entries.append(KeyEntry(translate("plot.at_threshold", self.lang), self.reached_fill))
        return entries

    def list_expiry_key(self, lanes: Sequence[Lane]) -> list[KeyEntry]:
        """Return the entry that explains the sign of an expiry, if there is one."""
        if not any(lane.expiries for lane in lanes):
            return []
        return [KeyEntry(f"{_EXPIRY_SIGN} {translate('plot.expired', self.lang)}", color=self.palette.accent)]

    # The marks

    def add_lanes(self, scene: Scene, scale: TimeScale, block: ServiceBlock, top: float, highest: int) -> None:
        """Add the lanes of a block below `top`. `highest` is the fail count that fills a lane.

        Each lane belongs to a node. The bar of the resource's role is at its bottom, and the fail count rises above it.
        """
        if self.is_roomy:
            height = self.lane_height - LANE_GAP_EM
            bar_height = _BAR_HEIGHT_EM
        else:
            height = self.lane_height - min(0.2, self.lane_height / 12)
            bar_height = min(_THIN_BAR_HEIGHT_EM, height / 4)
        rows = []
        for lane in block.lanes:
            bottom = top + height
            row = _LaneHeights(top=top, floor=bottom - bar_height, bottom=bottom, highest=highest)
            rows.append(row)
            rect = Rect(scale.width / 2, top + height / 2, scale.width, height)
            scene.marks.append(Box(rect, self.lane_fill, zorder=1, gid="lane"))
            scene.marks.append(Label(-NAME_GAP_EM, rect.y, self.node_names[lane.node], align="right", gid="name"))
            self._add_roles(scene, scale, lane, row)
            labels = self.label_current_count(block, lane)
            if labels:
                self._add_counts(scene, scale, lane, row, labels)
                self._add_thresholds(scene, scale, lane, row)
            top += self.lane_height
        self._add_states(scene, scale, block.lanes, rows)
        self._label_rejoined_nodes(scene, scale, block.lanes, rows)

    def _add_roles(self, scene: Scene, scale: TimeScale, lane: Lane, row: _LaneHeights) -> None:
        """Add a bar for each period in which the resource had a role on the node."""
        heights = (row.floor, row.bottom)
        for start, end, role in lane.role.list_periods():
            if not role:
                continue
            is_current = end == inf
            prefix = "current-" if is_current else ""
            gid = f"{prefix}role:{lane.resource}@{lane.node}={role}"
            fill = self._get_role_fill(role)
            rect = self.add_bar(scene, scale, (start, end), heights, fill, gid, style=RESOURCE_STATES[role])
            # Only a tall lane has room for text. Past periods of simply running get none.
            if self.is_roomy and (is_current or role != "running"):
                text_color = None if role in _PALE_ROLES else self.background
                self.label_bar(scene, rect, [self._label_role(role)], text_color)

    def _add_counts(
        self, scene: Scene, scale: TimeScale, lane: Lane, row: _LaneHeights, current_labels: Sequence[str]
    ) -> None:
        """Add the bars and labels of a lane's fail counts. The latest count gets its label first."""
        for period in reversed(lane.fail_count.list_periods()):
            start, end, count = period
            self._add_count_bars(scene, scale, lane, row, period)
            rect = Rect.for_label(scale.locate(start), scale.locate(end), row.label_y)
            if end in lane.expiries and scale.shows(end):
                self._label_expiry(scene, rect, end - start)
            # Look just before the end, because the next count already applies at `end`.
            ends_at_threshold = lane.is_at_threshold(end - MILLISECOND / 2)
            color = self.palette.error if ends_at_threshold else None
            if end == inf:  # The current count.
                gid = f"current-count:{lane.resource}@{lane.node}"
                self.label_bar(scene, rect, current_labels, color, "right", bold=bool(count), gid=gid)
            elif count:
                self.label_bar(scene, rect, [_abbreviate_count(count)], color, "left", gid=f"count:{lane.node}")

    def _add_count_bars(
        self, scene: Scene, scale: TimeScale, lane: Lane, row: _LaneHeights, count: Period[int]
    ) -> None:
        """Add the bar of one fail count. It is divided where the threshold changed, which may change its color."""
        for threshold in lane.threshold.list_periods():
            start = max(count.start, threshold.start)
            end = min(count.end, threshold.end)
            if count.value and start < end:
                fill = self.reached_fill if lane.is_at_threshold(start) else self.count_fill
                heights = (row.locate(count.value), row.floor)
                self.add_bar(scene, scale, (start, end), heights, fill, f"failcount:{lane.node}", zorder=1.6)

    def _label_expiry(self, scene: Scene, bar: Rect, seconds: float) -> None:
        """Mark where a fail count expired after `seconds`, with the longest label that fits its bar, or only a sign."""
        right = bar.right + measure_label(_EXPIRY_SIGN) / 2
        sign = Label(right, bar.y, _EXPIRY_SIGN, self.palette.accent, "right", gid="expiry")
        texts = [translate("plot.expired", self.lang)]
        if seconds < inf:  # Otherwise, the failure precedes the timeline.
            duration = format_duration(round(seconds), self.lang)
            texts.insert(0, translate("plot.expired_after", self.lang, duration=duration))
        for text in texts:
            label = sign._replace(text=f"{text} {_EXPIRY_SIGN}")
            if label.rect.width + 1 < bar.width:
                scene.add(label)
                return
        scene.add(sign)

    def _add_thresholds(self, scene: Scene, scale: TimeScale, lane: Lane, row: _LaneHeights) -> None:
        """Add a dashed line at the height of each migration threshold that the lane has had."""
        error = self.palette.error
        for start, end, threshold in lane.threshold.list_periods():
            left = scale.locate(start)
            right = scale.locate(end)
            y = row.locate(threshold)
            if self.has_threshold_lines and threshold and right > left:
                scene.marks.append(Rule((left, y), (right, y), error, is_dashed=True, gid=f"threshold:{threshold}"))

    def _add_states(self, scene: Scene, scale: TimeScale, lanes: Sequence[Lane], rows: Sequence[_LaneHeights]) -> None:
        """Add a box for each state other than online. Neighbors that share a state share the box and its label."""
        for period, first_lane, last_lane in _list_shared_states(lanes):
            start, end, state = period
            style = NODE_STATES[state]
            heights = (rows[first_lane].top, rows[last_lane].bottom)
            prefix = "current-" if end == inf else ""
            nodes = ",".join(lane.node for lane in lanes[first_lane : last_lane + 1])
            gid = f"{prefix}state:{nodes}={state}"
            fill = self.pale_fills[style.tone]
            zorder = 1.4 if state == "fenced" else 1.3
            rect = self.add_bar(scene, scale, (start, end), heights, fill, gid, zorder, style, has_outline=True)
            if rect is None:
                continue

            # The label takes the first free place, starting with the lanes near the middle of the box.
            middle = (first_lane + last_lane - 1) / 2
            places: list[Rect] = []
            for index in sorted(range(first_lane, last_lane + 1), key=lambda index: abs(index - middle)):
                places += self._list_state_places(scale, lanes[index], rows[index], period, rect)
            for place, align in product(places, ("left", "center", "right")):
                if self.label_bar(scene, place, [self._label_state(state)], align=align, gid="state"):
                    break

    def _list_state_places(
        self, scale: TimeScale, lane: Lane, row: _LaneHeights, state: Period[str], box: Rect
    ) -> Iterator[Rect]:
        """Yield the places in one lane for the label of a node state's `box`, starting with the best."""
        if self.is_roomy:  # Where the resource does not run, the label takes the place of its bar.
            role_ends = [role.end for role in lane.role.list_periods() if role.value and role.start < state.end]
            free_since = max([state.start, *role_ends])
            yield Rect.for_label(scale.locate(free_since), box.right, (row.floor + row.bottom) / 2)
        yield box._replace(y=row.label_y)

    def _label_rejoined_nodes(
        self, scene: Scene, scale: TimeScale, lanes: Sequence[Lane], rows: Sequence[_LaneHeights]
    ) -> None:
        """Label the nodes that are online again, so that the last label in their lanes is not a past state."""
        for lane, row in zip(lanes, rows, strict=True):
            *earlier, current = lane.state.list_periods()
            has_visible_change = earlier and earlier[-1].end > scale.start
            if current.value == "online" and has_visible_change:
                rect = Rect.for_label(scale.locate(current.start), scale.width, row.label_y)
                self.label_bar(scene, rect, [self._label_state("online")], self.palette.muted, "left", gid="return")


def _abbreviate_count(count: int) -> str:
    return "∞" if count >= INFINITY else str(count)
