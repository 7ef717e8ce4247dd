"""The lanes of the timeline: where a primitive ran, its fail count against the threshold, and the state of the node.

Lengths are multiples of the font size, and y points down.
"""

from __future__ import annotations

from collections.abc import Sequence
from math import floor, inf
from typing import Final, NamedTuple

from hasim.core.cib import INFINITY
from hasim.core.cib.score import format_score
from hasim.i18n import translate
from hasim.plotting._axes import blend, clamp, mix_colors
from hasim.plotting._marks import Box, Label, Rect, Rule, Scene, list_state_marks
from hasim.plotting._time_chart import PADDING_EM, SWATCH, SYMBOL_EM, KeyEntry, TimeChart, measure_label
from hasim.views.states import RESOURCE_STATES, StateStyle
from hasim.views.timeline_blocks import Lane
from hasim.views.timeline_series import LANE_STATES

_TWO_LINES_EM: Final = 1.85
_NUMBER_GAP_EM: Final = 0.2
_ZERO_GAP_EM: Final = 0.45
"""The additional gap before a count of 0, without which 1 and 0 would read as 10."""
_BAN_STYLE: Final = StateStyle("plot.banned", "error", "solid")


class LaneRow(NamedTuple):
    """The heights in a lane. The bar of the resource is at its bottom, and counts rise above it."""

    top: float
    bottom: float

    @property
    def has_two_lines(self) -> bool:
        """Whether labels fit above the bar."""
        return self.bottom - self.top >= _TWO_LINES_EM

    @property
    def bar_height(self) -> float:
        """The height of the bar of the resource."""
        return clamp((self.bottom - self.top) / 5, 0.4, 0.8)

    @property
    def bar_y(self) -> float:
        """The middle of the bar of the resource."""
        return self.bottom - SYMBOL_EM / 2

    @property
    def floor(self) -> float:
        """The height of a fail count of 0."""
        return self.bar_y - self.bar_height / 2

    @property
    def label_y(self) -> float:
        """The middle of the labels and symbols above the bar, or on it in a thin lane."""
        return max(self.bar_y - 1.15, self.top + 0.45) if self.has_two_lines else self.bar_y

    def locate(self, count: int, highest: int) -> float:
        """Return the height of a fail count, if `highest` fills the lane."""
        return self.floor - max(0.15, (self.floor - self.top) * min(1, count / highest))


def format_current_count(lane: Lane, lang: str) -> str:
    """Return the fail count of a lane against its threshold, as in "2 of 3"."""
    count = lane.fail_count.current
    if lane.threshold.current and count < INFINITY:
        return translate("plot.count_of_threshold", lang, number=count, threshold=lane.threshold.current)
    return format_score(count)


class LaneChart(TimeChart):
    """A time plot that can draw lanes, and list their key."""

    def _list_role_boxes(self, rect: Rect, role: str) -> tuple[Box, ...]:
        """Return the bar of a role: solid while it runs, striped lengthwise if promoted, and otherwise hollow."""
        color = RESOURCE_STATES[role].get_color(self.palette)
        if role in ("unpromoted", "workers"):
            return (Box(rect, self.background, color),)
        if role == "promoted":
            stripe = rect._replace(height=rect.height / 4)
            return Box(rect, self.palette.accent), Box(stripe, self.background, zorder=2.01)
        return (Box(rect, color),)

    def _create_state_box(self, rect: Rect, style: StateStyle) -> Box:
        """Return the box of a node's state. Pale red would look like a count at its threshold."""
        tone = style.tone
        if tone == "error":  # A fenced node is known to be off, whereas one that is not may still run resources.
            tone = "muted" if style.line == "dashed" else "warning"
        return Box(rect, self.pale_fills[tone], style.get_color(self.palette), zorder=1.3)

    def _create_ban_box(self, rect: Rect) -> Box:
        """Return the hollow bar that takes the place of a banned resource's bar."""
        return Box(rect, self.background, self.palette.error, zorder=1.9)

    def _get_count_fill(self, *, is_at_threshold: bool) -> str:
        if is_at_threshold:
            return mix_colors(self.palette.error, self.background, 0.27)
        return mix_colors(self.palette.warning, self.background, 0.38)

    def list_lane_key(self, lanes: Sequence[Lane], *, has_conflict: bool) -> list[KeyEntry]:
        """Return an entry for each visible role, and for each look of the visible states of the nodes.

        `has_conflict` is whether the key explains a strip's split brain, which also covers the bars below it.
        """
        visible = set()
        for lane in lanes:
            periods = [*lane.role.list_periods(), *lane.state.list_periods()]
            visible |= {value for start, end, value in periods if self.scale.overlaps(start, end)}
        if has_conflict:
            visible -= {"duplicate", "overpromoted"}
        entries = []
        for role in ("running", "promoted", "unpromoted", "workers", "duplicate", "overpromoted"):
            if role in visible:
                style = RESOURCE_STATES[role]
                boxes = self._list_role_boxes(SWATCH._replace(height=0.5), role)
                entries.append(KeyEntry(style.format_word(self.lang), boxes, style))
        bans = (period for lane in lanes for period in lane.is_banned.list_periods() if period.value)
        if any(self.scale.overlaps(start, end) for start, end, _ in bans):
            box = self._create_ban_box(SWATCH._replace(height=0.5))
            entries.append(KeyEntry(_BAN_STYLE.format_word(self.lang), (box,), _BAN_STYLE))
        words_by_look: dict[StateStyle, list[str]] = {}
        for state, style in LANE_STATES.items():
            if state in visible and state != "online":
                words_by_look.setdefault(style._replace(message=""), []).append(style.format_word(self.lang))
        for style, words in words_by_look.items():
            entries.append(KeyEntry(" / ".join(words), (self._create_state_box(SWATCH, style),), style))
        return entries

    def list_count_key(self, lanes: Sequence[Lane]) -> list[KeyEntry]:
        """Return the entries for the fail counts and their thresholds, which the lanes also give in numbers."""
        bars = [bar for lane in lanes for bar in lane.list_count_bars() if self.scale.overlaps(bar.start, bar.end)]
        visible = {bar.value for bar in bars}
        entries = []
        for is_at_threshold, message in ((False, "plot.fail_count"), (True, "plot.at_threshold")):
            if is_at_threshold in visible:
                box = Box(SWATCH, self._get_count_fill(is_at_threshold=is_at_threshold))
                entries.append(KeyEntry(translate(message, self.lang), (box,)))
        thresholds = (period for lane in lanes for period in lane.threshold.list_periods() if period.value)
        if any(self.scale.overlaps(start, end) for start, end, _ in thresholds):
            line = Rule((0, 0), (0, 0), self.palette.error, is_dashed=True)
            entries.append(KeyEntry(translate("plot.threshold_line", self.lang), (line,)))
        return entries

    def add_lane(self, scene: Scene, lane: Lane, row: LaneRow) -> None:
        """Add the background of a lane, and a bar for each period in which the resource had a role or a ban there."""
        width = self.full_scale.locate(inf)
        background = Rect(width / 2, (row.top + row.bottom) / 2, width, row.bottom - row.top)
        scene.marks.append(Box(background, blend(self.ax, self.palette.muted, 0.07), zorder=1, gid="lane"))
        for start, end, is_banned in lane.is_banned.list_periods():
            rect = self.locate_bar(start, end, row.floor, row.floor + row.bar_height)
            if is_banned and rect:
                box = self._create_ban_box(rect)._replace(gid=f"ban:{lane.resource}@{lane.node}")
                scene.marks += list_state_marks(box, _BAN_STYLE)
        for start, end, role in lane.role.list_periods():
            rect = self.locate_bar(start, end, row.floor, row.floor + row.bar_height)
            if role and rect:
                prefix = "current-" if end == inf else ""
                bar, *stripes = self._list_role_boxes(rect, role)
                bar = bar._replace(gid=f"{prefix}role:{lane.resource}@{lane.node}={role}")
                scene.marks += [*list_state_marks(bar, RESOURCE_STATES[role]), *stripes]

    def add_counts(self, scene: Scene, lane: Lane, row: LaneRow, highest: int) -> None:
        """Add the thresholds and the bars of the fail counts. `highest` fills the lane."""
        for start, end, threshold in lane.threshold.list_periods():
            if threshold and self.scale.overlaps(start, end):
                y = row.locate(threshold, highest)
                ends = (self.scale.locate(start), y), (self.full_scale.locate(end), y)
                scene.marks.append(Rule(*ends, self.palette.error, is_dashed=True, gid=f"threshold:{threshold}"))

        for start, end, is_at_threshold in lane.list_count_bars():
            rect = self.locate_bar(start, end, row.locate(lane.fail_count.get(start), highest), row.floor)
            if rect:
                fill = self._get_count_fill(is_at_threshold=is_at_threshold)
                scene.marks.append(Box(rect, fill, zorder=1.6, gid=f"failcount:{lane.node}"))

    def add_numbers(self, scene: Scene, lane: Lane, row: LaneRow) -> None:
        """Write each fail count where it begins. Of rising counts that have no room, only the last is written."""
        labels: list[Label] = []
        free_x = 0.0
        locate = self.full_scale.locate
        for start, end, count in lane.fail_count.list_periods():
            if not self.scale.overlaps(start, end) or (not count and start <= self.scale.left):
                continue
            text = "∞" if count >= INFINITY else str(count)
            width = measure_label(text, bold=True)
            left = locate(start) + clamp((locate(end) - locate(start) - width) / 2, 0, _NUMBER_GAP_EM)
            if self.has_columns:
                # The number stays in the column of its step, and right of the step's symbol.
                column = floor(max(start, self.scale.left) + 0.5)
                left = max(locate(start) + _NUMBER_GAP_EM, locate(column - 0.5) + SYMBOL_EM + PADDING_EM)
                left = max(left, free_x + (0 if count else _ZERO_GAP_EM))
                left = max(min(left, locate(column + 0.5) - width - 0.05), free_x)
                is_exceeded = end < column + 0.5 and lane.fail_count.get(end) > count
                if is_exceeded and left + width > locate(end):
                    continue
            labels.append(Label(left + width / 2, row.label_y, text, bold=True, gid=f"count:{lane.node}"))
            free_x = left + width + _NUMBER_GAP_EM
        for label in reversed(labels):
            if self.has_columns or scene.is_free(label):
                scene.add(label)
                if not row.has_two_lines:  # The number interrupts the bar of the resource.
                    rect = label.rect._replace(height=0.9)
                    scene.marks.append(Box(rect, self.background, rounding=0.2, zorder=2.4, gid="count-background"))

    def add_states(self, scene: Scene, lane: Lane, row: LaneRow) -> None:
        """Add a box for each state of the node other than online, and the words of states and bans that fit."""
        for start, end, state in lane.state.list_periods():
            rect = self.locate_bar(start, end, *row)
            # A node that is back says so, because the last word in its lane would otherwise be a past state.
            is_back = state == "online" and start > self.scale.left and end == inf
            if rect is None or (state == "online" and not is_back):
                continue
            style = LANE_STATES[state]
            if not is_back:
                prefix = "current-" if end == inf else ""
                box = self._create_state_box(rect, style)._replace(gid=f"{prefix}state:{lane.node}={state}")
                scene.marks += list_state_marks(box, style)

            color = self.palette.muted if is_back else None
            self._add_word(
                scene, lane, row, (start, end), Label(0, 0, style.format_word(self.lang), color, gid="state")
            )
        for start, end, is_banned in lane.is_banned.list_periods():
            if is_banned and row.has_two_lines:
                word = Label(0, 0, _BAN_STYLE.format_word(self.lang), self.palette.error, gid="banned")
                self._add_word(scene, lane, row, (start, end), word)

    def _add_word(self, scene: Scene, lane: Lane, row: LaneRow, period: tuple[float, float], word: Label) -> None:
        """Write a word at either end of a period, if there is room. In a thin lane, it takes the place of a bar."""
        start, end = period
        bars = [*lane.role.list_periods(), *lane.is_banned.list_periods()]
        has_bar = any(value and since < end and until > start for since, until, value in bars)
        spare = self.scale.locate(end) - self.scale.locate(start) - measure_label(word.text)
        padding = min(PADDING_EM, spare / 2)
        left = self.scale.locate(start) + padding
        last_left = self.scale.locate(start) + spare - padding
        if (row.has_two_lines or not has_bar) and spare >= 0:
            y = row.label_y + (0.1 if row.has_two_lines else 0)
            scene.place(word._replace(x=x, y=y, align="left") for x in (min(left + SYMBOL_EM, last_left), last_left))
