"""The lanes of the timeline: where a primitive ran, its fail count against the threshold, and the state of the node.

Lengths are multiples of the font size, and y points down.
"""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cached_property
from math import floor, inf, nextafter
from types import MappingProxyType
from typing import Final, NamedTuple

from hasim.core.cib import INFINITY
from hasim.core.cib.score import format_score
from hasim.i18n import translate
from hasim.plotting._axes import blend, clamp, mix_colors
from hasim.plotting._marks import Box, Label, Mark, Rect, Rule, Scene, Segments, Shapes, list_state_marks
from hasim.plotting._sugiyama import Point
from hasim.plotting._time_chart import NAME_GAP_EM, PADDING_EM, SWATCH, SYMBOL_EM, KeyEntry, TimeChart, measure_label
from hasim.views.states import RESOURCE_STATES, StateStyle
from hasim.views.timeline_blocks import Lane
from hasim.views.timeline_series import LANE_STATES, Period

_TWO_LINES_EM: Final = 1.85
_MIN_TALL_LANE_EM, _HEADROOM_EM = 4.1, 1.1
"""A tall lane has room above its threshold, for the word and for the highest number."""
_COUNT_LINE_EM, _LINE_GAP_EM, _NUMBER_GAP_EM = 0.19, 0.12, 0.25
_DIGIT_HEIGHT_EM, _WORD_HEIGHT_EM = 0.68, 0.9
_PHRASE_GAP_EM: Final = 0.7
"""A word that is nearer to a number would be read with it, as in "0 running"."""
_CONFLICT_ROLES: Final = frozenset({"duplicate", "overpromoted"})
_VARIANT_OPACITIES: Final = (0.45, 0, 0.7, 0.1)
"""The fills that tell further states of one style from the first."""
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
    def floor(self) -> float:
        """The top of the bar of the resource."""
        return self.bottom - clamp((self.bottom - self.top) / 7, 0.4, 0.7)

    @property
    def label_y(self) -> float:
        """The middle of the labels and symbols above the bar, or on it in a thin lane."""
        return self.floor - 0.62 if self.has_two_lines else (self.top + self.bottom) / 2

    def locate(self, count: int, highest: int) -> float:
        """Return the height of a fail count, if `highest` fills the lane."""
        zero = self.floor - _LINE_GAP_EM
        ceiling = self.top + (_HEADROOM_EM if self.bottom - self.top >= _MIN_TALL_LANE_EM else _LINE_GAP_EM / 2)
        return zero - max(0.15, (zero - ceiling) * min(1, count / highest)) if count else zero


class LaneSpace:
    """The numbers and words of a lane, which keep clear of its lines and of each other."""

    def __init__(self, row: LaneRow) -> None:
        self.row = row
        self.marks: list[Mark] = []
        self._lines: list[Rect] = []
        self._texts: list[Rect] = []

    def reserve_line(self, start: Point, end: Point, width: float) -> None:
        """Keep later labels off a horizontal or vertical line."""
        (x, y), (end_x, end_y) = start, end
        self._lines.append(Rect((x + end_x) / 2, (y + end_y) / 2, abs(end_x - x) + width, abs(end_y - y) + width))

    def reserve(self, rect: Rect) -> None:
        """Keep later labels out of a rectangle."""
        self._texts.append(rect)

    def place(
        self, candidates: Iterable[Label], height: float = _WORD_HEIGHT_EM, *, hides_lines: bool = False
    ) -> Label | None:
        """Add and return the first label that has free space for letters of this height, if there is one."""
        for label in candidates:
            rect = label.rect._replace(height=height)
            is_inside = self.row.top <= rect.top and rect.bottom <= self.row.bottom and rect.left >= -NAME_GAP_EM
            if not is_inside or any(map(rect.overlaps, self._texts)):
                continue
            if hides_lines or not any(map(rect.overlaps, self._lines)):
                self.marks.append(label)
                self._texts.append(rect._replace(height=1))
                return label
        return None


def format_current_count(lane: Lane, lang: str) -> str:
    """Return the fail count of a lane against its threshold, as in "2 of 3"."""
    count = lane.fail_count.current
    if lane.threshold.current and count < INFINITY:
        return translate("plot.count_of_threshold", lang, number=count, threshold=lane.threshold.current)
    return format_score(count)


def number_variants(states: Iterable[str]) -> dict[str, int]:
    """Return how many different states of the same style precede each state of a node."""
    counts: Counter[StateStyle] = Counter()
    variants = {}
    for state in dict.fromkeys(states):
        look = LANE_STATES[state]._replace(message="")
        variants[state] = counts[look]
        counts[look] += 1
    return variants


class LaneChart(TimeChart):
    """A time plot that can draw lanes, and list their key."""

    state_variants: Mapping[str, int] = MappingProxyType({})
    """The result of `number_variants` for all charts that share a key."""

    @cached_property
    def _lane_fill(self) -> str:
        return blend(self.ax, self.palette.muted, 0.1)

    def _list_role_boxes(self, rect: Rect, role: str) -> tuple[Box, ...]:
        """Return the bar of a role: solid while it runs, striped lengthwise if promoted, and otherwise hollow."""
        color = RESOURCE_STATES[role].get_color(self.palette)
        if role in ("unpromoted", "workers"):
            return (Box(rect, self.background, color),)
        if role == "promoted":
            stripe = rect._replace(height=rect.height / 4)
            return Box(rect, self.palette.accent), Box(stripe, self.background, zorder=2.01)
        return (Box(rect, color),)

    def _create_state_box(self, rect: Rect, state: str) -> Box:
        """Return the box of a node's state. Pale red would look like a count at its threshold."""
        style = LANE_STATES[state]
        tone = style.tone
        if tone == "error":  # A fenced node is known to be off, whereas one that is not may still run resources.
            tone = "muted" if style.line == "dashed" else "warning"
        fill = self.pale_fills[tone]
        if variant := self.state_variants.get(state):
            fill = mix_colors(getattr(self.palette, tone), self.background, _VARIANT_OPACITIES[variant - 1])
        return Box(rect, fill, style.get_color(self.palette), zorder=1.3)

    def _create_ban_box(self, rect: Rect) -> Box:
        """Return the hollow bar that takes the place of a banned resource's bar."""
        return Box(rect, self.background, self.palette.error, zorder=1.9)

    def _get_count_color(self, *, is_at_threshold: bool) -> str:
        return self.palette.error if is_at_threshold else self.palette.warning

    def list_lane_key(self, lanes: Sequence[Lane], *, has_conflict: bool) -> list[KeyEntry]:
        """Return an entry for each visible role, ban and state of a node.

        `has_conflict` is whether the key explains a strip's split brain, which also covers the bars below it.
        """
        visible = set()
        for lane in lanes:
            periods = [*lane.role.list_periods(), *lane.state.list_periods()]
            visible |= {value for start, end, value in periods if self.scale.overlaps(start, end)}
        if has_conflict:
            visible -= _CONFLICT_ROLES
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
        for state, style in LANE_STATES.items():
            if state in visible and state != "online":
                entries.append(KeyEntry(style.format_word(self.lang), (self._create_state_box(SWATCH, state),), style))
        return entries

    def list_count_key(self, lanes: Sequence[Lane]) -> list[KeyEntry]:
        """Return the entries for the threshold and, in a comparison, whose titles do not name it, the fail count."""
        bars = (bar for lane in lanes for bar in lane.list_count_bars())
        entries = []
        if self.is_compared and any(self.scale.overlaps(start, end) for start, end, _ in bars):
            line = Rule((0, 0), (0, 0), self.palette.warning, _COUNT_LINE_EM)
            entries.append(KeyEntry(translate("plot.fail_count", self.lang), (line,)))
        thresholds = (period for lane in lanes for period in lane.threshold.list_periods() if period.value)
        if any(self.scale.overlaps(start, end) for start, end, _ in thresholds):
            line = Rule((0, 0), (0, 0), self.palette.error, is_dashed=True)
            entries.append(KeyEntry(translate("plot.threshold_line", self.lang), (line,)))
        return entries

    def add_lane(self, scene: Scene, lane: Lane, row: LaneRow) -> None:
        """Add the background of a lane, and a bar for each period in which the resource had a role or a ban there."""
        width = self.full_scale.locate(inf)
        background = Rect(width / 2, (row.top + row.bottom) / 2, width, row.bottom - row.top)
        scene.marks.append(Box(background, self._lane_fill, zorder=1, gid="lane"))
        for start, end, is_banned in lane.is_banned.list_periods():
            rect = self.locate_bar(start, end, row.floor, row.bottom)
            if is_banned and rect:
                box = self._create_ban_box(rect)._replace(gid=f"ban:{lane.resource}@{lane.node}")
                scene.marks += list_state_marks(box, _BAN_STYLE)
        for start, end, role in lane.role.list_periods():
            rect = self.locate_bar(start, end, row.floor, row.bottom)
            if role and rect:
                prefix = "current-" if end == inf else ""
                bar, *stripes = self._list_role_boxes(rect, role)
                bar = bar._replace(gid=f"{prefix}role:{lane.resource}@{lane.node}={role}")
                scene.marks += [*list_state_marks(bar, RESOURCE_STATES[role]), *stripes]

    def add_counts(self, space: LaneSpace, lane: Lane, highest: int) -> None:
        """Add the thresholds, and the fail count as a step line with its numbers. `highest` fills the lane."""
        row = space.row
        for start, end, threshold in lane.threshold.list_periods():
            if threshold and self.scale.overlaps(start, end):
                y = row.locate(threshold, highest)
                ends = (self.scale.locate(start), y), (self.full_scale.locate(end), y)
                rule = Rule(*ends, self.palette.error, is_dashed=True, gid=f"threshold:{threshold}")
                space.marks.append(rule)
                space.reserve_line(*ends, rule.width)

        lines: dict[str, list[tuple[Point, Point]]] = {}
        for start, end, is_at_threshold in lane.list_count_bars():
            count = lane.fail_count.get(start)
            rect = self.locate_bar(start, end, row.locate(count, highest), row.floor)
            if rect:
                color = self._get_count_color(is_at_threshold=is_at_threshold)
                fill = mix_colors(color, self.background, 0.24)
                space.marks.append(Box(rect, fill, zorder=1.6, gid=f"failcount:{lane.node}"))
                lines.setdefault(color, []).extend(self._trace_step(lane, row, start, end, highest))
        width = _COUNT_LINE_EM if row.has_two_lines else _COUNT_LINE_EM / 2
        for color, segments in lines.items():
            space.marks.append(Segments(tuple(segments), color, width, gid=f"count-line:{lane.node}"))
            for segment in segments:
                space.reserve_line(*segment, width)
        # The later numbers come first, because they matter more.
        for period in reversed(lane.fail_count.list_periods()):
            if self.scale.overlaps(period.start, period.end) and (period.value or period.start > self.scale.left):
                self._add_number(space, lane, period, row.locate(period.value, highest))
        for number in (mark.rect for mark in space.marks if isinstance(mark, Label)):
            space.reserve(number._replace(width=number.width + 2 * _PHRASE_GAP_EM, height=_DIGIT_HEIGHT_EM))

    def _trace_step(
        self, lane: Lane, row: LaneRow, start: float, end: float, highest: int
    ) -> Iterator[tuple[Point, Point]]:
        """Yield the lines of one fail count: from the previous count, along its own level, and down to 0."""
        left, right = self.scale.locate(start), self.scale.locate(end)
        y = row.locate(lane.fail_count.get(start), highest)
        if start > self.scale.left:
            yield (left, row.locate(lane.fail_count.get(nextafter(start, -inf)), highest)), (left, y)
        yield (left, y), (right, y)
        if end <= self.scale.right and not lane.fail_count.get(end):
            yield (right, y), (right, row.locate(0, highest))

    def _add_number(self, space: LaneSpace, lane: Lane, period: Period[int], level: float) -> None:
        """Write a fail count where it begins, above or below its `level`, unless it is soon exceeded."""
        start, end, count = period
        text = "∞" if count >= INFINITY else str(count)
        width = measure_label(text, bold=True)
        left, right = self.full_scale.locate(start), self.full_scale.locate(end)
        after = left + _NUMBER_GAP_EM + width / 2
        x = min(after, right - width / 2 - (0 if end == inf else _NUMBER_GAP_EM))
        label = Label(x, space.row.label_y, text, bold=True, gid=f"count:{lane.node}")
        if space.row.has_two_lines and (right - left > width / 2 or end == inf):
            offset = (_DIGIT_HEIGHT_EM + _COUNT_LINE_EM) / 2
            ys = [level + side * (offset + gap) for gap in (_LINE_GAP_EM, 0.02) for side in (-1, 1)]
            spots = [label._replace(y=y) for y in ys if y + _DIGIT_HEIGHT_EM / 2 < space.row.floor]
            if space.place(spots, _DIGIT_HEIGHT_EM):
                return
        is_exceeded = end < inf and lane.fail_count.get(end) > count
        is_brief = right - left < width + _NUMBER_GAP_EM
        ends_column = self.has_columns and end >= floor(max(start, self.scale.left) + 0.5) + 0.5
        if is_exceeded and is_brief and not ends_column:
            return
        # The number has no free place, so it interrupts the lines.
        spots = [label._replace(x=x - shift) for shift in (0, width / 2, width)]
        if placed := space.place(spots if self.has_columns else spots[:1], _DIGIT_HEIGHT_EM, hides_lines=True):
            rect = placed.rect._replace(height=_WORD_HEIGHT_EM)
            space.marks.append(Box(rect, self.background, rounding=0.2, zorder=2.4, gid="count-background"))

    def add_symbol(self, space: LaneSpace, column: int, symbol: str) -> None:
        """Add the symbol of a step on a disc, as near to the start of its column as the fail count allows."""
        row = space.row
        left = self.full_scale.locate(column - 0.5) + SYMBOL_EM / 2 + 0.05
        xs = [left + share * (self.scale.unit - SYMBOL_EM - 0.1) for share in (0, 0.3, 0.6, 1)]
        ys = [row.label_y, row.top + SYMBOL_EM / 2] if row.has_two_lines else [row.label_y]
        spots = [Label(x, y, symbol, gid=f"symbol:{column}") for x in xs for y in ys]
        if label := space.place(spots) or space.place(spots, hides_lines=True):
            disc = Rect(label.x, label.y, SYMBOL_EM - 0.05, SYMBOL_EM - 0.05)
            space.marks.append(Shapes((disc,), self.background, self.palette.border, is_round=True, zorder=2.5))
            space.reserve(disc)

    def add_states(self, space: LaneSpace, lane: Lane) -> None:
        """Add a box for each state of the node other than online, and the words of states and bans that fit."""
        for start, end, state in lane.state.list_periods():
            rect = self.locate_bar(start, end, *space.row)
            # A node that is back says so, because the last word in its lane would otherwise be a past state.
            is_back = state == "online" and start > self.scale.left and end == inf
            if rect is None or (state == "online" and not is_back):
                continue
            style = LANE_STATES[state]
            if not is_back:
                prefix = "current-" if end == inf else ""
                box = self._create_state_box(rect, state)._replace(gid=f"{prefix}state:{lane.node}={state}")
                space.marks += list_state_marks(box, style)

            color = self.palette.muted if is_back else None
            self._name_state(space, lane, start, end, Label(0, 0, style.format_word(self.lang), color, gid="state"))
        for start, end, is_banned in lane.is_banned.list_periods():
            if is_banned and space.row.has_two_lines:
                word = Label(0, 0, _BAN_STYLE.format_word(self.lang), self.palette.error, gid="banned")
                self._add_word(space, start, end, word, [space.row.label_y])

    def _name_state(self, space: LaneSpace, lane: Lane, start: float, end: float, word: Label) -> None:
        """Write the word of a node's state within its period, away from any fail count."""
        row = space.row
        bars = [*lane.role.list_periods(), *lane.is_banned.list_periods()]
        has_bar = any(value and since < end and until > start for since, until, value in bars)
        if has_bar and not row.has_two_lines:  # In a thin lane, the word would take the place of the bar.
            return
        ys = [row.label_y, (row.top + row.floor) / 2, row.top + 0.55]
        has_count = any(since < end and until > start for since, until, _ in lane.list_count_bars())
        self._add_word(space, start, end, word, ys[::-1] if has_count else ys)

    def name_marks(self, space: LaneSpace, lane: Lane, highest: int, named: set[str]) -> None:
        """Name the bars and lines of a lane where there is room, unless they are `named` already, and add to those.

        `highest` is the fail count that fills the lane, or 0 if the lane shows no counts.
        """
        row = space.row
        if not row.has_two_lines:
            return

        def name(start: float, end: float, message: str, color: str, *ys: float) -> None:
            word = Label(0, 0, translate(message, self.lang), color, gid="word")
            if word.text not in named and self._add_word(space, start, end, word, ys):
                named.add(word.text)

        # Any other word on the area of a count or on the outline of a state would seem to name that.
        count_bars = lane.list_count_bars() if highest else []
        for start, end, is_at_threshold in count_bars:
            rect = self.locate_bar(start, end, row.locate(lane.fail_count.get(start), highest), row.floor)
            if rect and is_at_threshold:
                name(start, end, "plot.at_threshold", self.palette.error, rect.y)
            if rect:
                space.reserve(rect)
        for time in lane.state.times:
            x = self.scale.locate(time)
            space.reserve_line((x, row.top), (x, row.bottom), 0)
        for start, end, role in lane.role.list_periods():
            if role and role not in _CONFLICT_ROLES:  # A split brain has one name, which is that of its strip.
                style = RESOURCE_STATES[role]
                color = self.palette.accent if role == "promoted" else style.get_color(self.palette)
                name(start, end, style.message, color, row.label_y)
        for start, end, threshold in lane.threshold.list_periods():
            if threshold and highest:
                y = row.locate(threshold, highest)
                name(start, end, "plot.threshold_line", self.palette.error, y - 0.58, y + 0.62)

    def mask_grid(self, space: LaneSpace, grid: Sequence[float]) -> None:
        """Interrupt the vertical lines at the positions `grid` where they would cross a number or a word."""
        rects = (mark.rect._replace(height=_WORD_HEIGHT_EM) for mark in space.marks if isinstance(mark, Label))
        crossed = tuple(rect for rect in rects if any(rect.left < x < rect.right for x in grid))
        if crossed:
            space.marks.append(Shapes(crossed, self._lane_fill, zorder=1.15, gid="grid-mask"))

    def _add_word(self, space: LaneSpace, start: float, end: float, word: Label, ys: Sequence[float]) -> bool:
        """Write a word at one of some heights within a period, from the left, and return whether there was room."""
        left = self.scale.locate(start)
        spare = self.scale.locate(end) - left - measure_label(word.text)
        if spare < 0:
            return False
        padding = min(PADDING_EM, spare / 2)
        offsets = [padding, min(padding + SYMBOL_EM, spare - padding), spare / 2, spare - padding]
        return bool(space.place(word._replace(x=left + offset, y=y, align="left") for y in ys for offset in offsets))
