"""The layout of the timeline: the key, and a block for each service, over columns of steps or over time.

Lengths are multiples of the font size, and y points down.
"""

from bisect import bisect_right
from collections import defaultdict
from collections.abc import Iterator, Sequence
from functools import cached_property
from itertools import pairwise
from math import inf
from typing import Final, NamedTuple

from matplotlib.axes import Axes

from hasim.core.cib import INFINITY
from hasim.i18n import translate
from hasim.i18n.display import format_duration
from hasim.plotting._axes import SMALL_FONT_SCALE, clamp, shorten_text, wrap_text
from hasim.plotting._block_selection import (
    EQUAL_STRETCH_EM,
    ONE_LINE_EM,
    ROOMY_LANE_EM,
    Row,
    RowHeights,
    find_needed_lanes,
    rank_rows,
    select_blocks,
)
from hasim.plotting._column_labels import Caption, add_overhangs, format_columns, measure_words
from hasim.plotting._lanes import LaneChart, LaneRow, LaneSpace, format_current_count, number_variants
from hasim.plotting._marks import LINE_HEIGHT, Box, Label, Mark, Rect, Rule, Scene, Shapes, list_tooltip_marks
from hasim.plotting._row_names import RowNames
from hasim.plotting._time_chart import (
    NAME_GAP_EM,
    PADDING_EM,
    SYMBOL_EM,
    KeyEntry,
    condense_key,
    format_total,
    measure_label,
    split_key,
)
from hasim.replay.history.timeline import Timeline
from hasim.replay.history.timeline_steps import TimelineStep, list_boundaries
from hasim.views.cluster import ClusterView
from hasim.views.labels import join_with_commas
from hasim.views.timeline_blocks import Lane, ServiceBlock
from hasim.views.timeline_columns import OTHER_SYMBOL, SETUP_VERB, label_steps
from hasim.views.timeline_labels import ColumnLabel
from hasim.views.timeline_scale import ColumnScale, list_reactions
from hasim.views.timeline_series import Outage

_MIN_SYMBOL_COLUMN_EM, _MIN_THIN_COLUMN_EM, _DURATION_EM, _MIN_OUTAGE_EM, _SPARE_EM = 2.6, 2.4, 3.1, 1.3, 0.4
_STRIP_EM, _MAX_EXTRA_STRIP_EM, _MAX_GAP_EM = 1.45, 0.5, 0.5
_MAX_STRETCH_EM, _MAX_PLAIN_STRETCH_EM = EQUAL_STRETCH_EM + 6, EQUAL_STRETCH_EM + 2
"""The limits of the stretch with fail counts, and without them."""
_WIDE_STRETCH_EM, _MEDIUM_STRETCH_EM, _CROWDED_STRETCH_EM = 7, 5.5, 3.2
"""The stretch of a figure whose height is free: with few lanes, with more, and with many that have failures."""
_FEW_LANES, _MANY_FAILED_LANES = 3, 8
_FULL_OUTAGE_COLUMNS, _FULL_OUTAGE_SECONDS = 0.48, 5
"""The width of the longest outage, unless it is shorter than this time."""
_BRIEF_OUTAGE_EM, _MAX_BRIEF_OUTAGE_COLUMNS = 0.3, 0.12
"""The least width of an outage, and its limit in a narrow column."""
_RUN_GAP_EM: Final = 0.35
"""The room for the rule above a caption that several columns share."""
_KEY_ORDER: Final = ("verb", "key")
type _Bars = tuple[ServiceBlock, list[Outage]]
"""A block and its outages in the unit of the x axis."""


class _BlockRows(NamedTuple):
    """The top and bottom of a block's strip, and its lanes."""

    top: float
    bottom: float
    lanes: tuple[LaneRow, ...]


def _format_last(seconds: float, lang: str) -> str:
    return translate("plot.last", lang, duration=format_duration(seconds, lang))


def measure_margin(blocks: Sequence[ServiceBlock], lang: str) -> float:
    """Return the width of the totals and the fail counts to the right of the blocks."""
    widths = [measure_label(_format_last(10.5, lang))]
    for totals in {tuple(block.downtime.values[-3:]) for block in blocks}:
        widths += [measure_label(format_total(seconds, lang)) for seconds in totals]
        widths += [measure_label(_format_last(new - old, lang)) for old, new in pairwise(totals)]
    for lane in {(lane.fail_count, lane.threshold): lane for block in blocks for lane in block.lanes}.values():
        text = "INFINITY" if max(lane.fail_count.values) >= INFINITY else format_current_count(lane, lang)
        widths.append(measure_label(text, bold=True))
    return max([measure_label(format_total(10.5, lang)), *widths]) + 2 * PADDING_EM


def _choose_stretch(blocks: Sequence[ServiceBlock]) -> float:
    """Return the stretch of a figure whose height is free."""
    lanes = [lane for block in blocks for lane in block.lanes]
    failed_count = sum(lane.has_failed for lane in lanes)
    if len(lanes) <= _FEW_LANES:
        return _WIDE_STRETCH_EM
    return _MEDIUM_STRETCH_EM if failed_count <= _MANY_FAILED_LANES else _CROWDED_STRETCH_EM


def measure_height(blocks: Sequence[ServiceBlock], names: RowNames) -> float:
    """Return a height at which the key and all lanes have ample room."""
    stretch = _choose_stretch(blocks)
    lanes = sum(RowHeights().measure_lane(lane, stretch) for block in blocks for lane in block.lanes)
    strips = len(blocks) * (_STRIP_EM + _MAX_EXTRA_STRIP_EM)
    return 1.5 * LINE_HEIGHT + len(names.headings) * ONE_LINE_EM + strips + lanes


def measure_full_column(labels: Sequence[ColumnLabel]) -> float:
    """Return the width of a column in which every label has its words, and every outage its length."""
    return max(_DURATION_EM + _MIN_OUTAGE_EM + _SPARE_EM, measure_words(labels)) + _SPARE_EM


class BlockChart(LaneChart):
    """The timeline of `all_blocks`, of which `blocks` fit. The block of `selected` is the last to be omitted.

    With `steps`, x counts their columns. Otherwise, x is in seconds, and `end` is where the data stop. Call
    `fit_charts` before listing any marks.
    """

    def __init__(
        self,
        ax: Axes,
        timeline: Timeline,
        lang: str,
        blocks: Sequence[ServiceBlock],
        steps: Sequence[TimelineStep] | None,
        labels: Sequence[ColumnLabel],
        names: RowNames,
        *,
        end: float = inf,
        indent: float = 0,
        selected: str = "",
    ) -> None:
        super().__init__(ax, timeline, lang, end if steps is None else len(steps) + 0.5, indent)
        self.has_columns = steps is not None
        self.steps = self.list_visible_steps() if steps is None else steps
        self.times = [step.time for step in self.steps]
        self.boundaries = list_boundaries(self.steps)
        self.labels = labels
        self.all_blocks = self.blocks = tuple(map(names.sort_lanes, blocks))
        self.selected = selected
        self.has_counts = any(block.needs_fail_counts for block in blocks)
        self._reactions = list_reactions(blocks, timeline.start, self.boundaries) if self.has_columns else []
        self.longest_downtime = max((reaction.downtime for reaction in self._reactions), default=0)
        self.highest_counts = {block.service: block.highest_count for block in blocks}
        self._failed = {block.service for block in blocks if block.has_failed}
        self.rows: list[_BlockRows] = []
        self.heights = RowHeights()
        self.stretch = 0.0
        """The room that the rows get; see `RowHeights.measure_lane`."""
        self.has_labels = not ax.axison
        """Whether the chart writes the labels of its columns. Otherwise, they are the tick labels of the Axes."""
        self._is_low = False
        self._names = names
        self._least_heights: dict[float, float] = {}
        self._captions: dict[bool, list[Caption]] = {}
        self._converted: dict[ServiceBlock, _Bars] = {}
        self._block_marks: dict[object, list[Mark]] = {}

    @cached_property
    def column_scale(self) -> ColumnScale:
        """The scale of all rows. It follows from the complete history, so it stays the same while a step plays."""
        min_columns = clamp(_BRIEF_OUTAGE_EM / self.scale.unit, 0.01, _MAX_BRIEF_OUTAGE_COLUMNS)
        share = _FULL_OUTAGE_COLUMNS
        if self.scale.unit >= _DURATION_EM + _MIN_OUTAGE_EM:  # The longest outage leaves room for its length.
            share = min(share, 1 - _DURATION_EM / self.scale.unit)
        columns_per_second = share / max(self.longest_downtime, _FULL_OUTAGE_SECONDS)
        return ColumnScale(self._reactions, columns_per_second, min_columns, clamp(self.scale.left, -0.5, 0))

    def convert(self, block: ServiceBlock) -> _Bars:
        """Return a block and its outages in the unit of the x axis."""
        if block not in self._converted:  # Fitting, drawing and describing a block each ask for them.
            shown = block
            outages = block.client.split_outages(self.timeline.start)
            if self.has_columns:
                shown = self.column_scale.convert_block(block)
                outages = self.column_scale.convert_outages(outages)
            self._converted[block] = shown, outages
        return self._converted[block]

    def _add_strip(self, scene: Scene, past: ServiceBlock, bars: _Bars, top: float, bottom: float) -> str:
        """Add the strip of a block, and return a label for the margin if the length of its last outage has no room."""
        shown, outages = bars
        has_length = self.has_columns and bool(outages)
        if has_length and outages[-1].end == inf:
            ((start, _),) = outages[-1].periods
            # An open outage has a length only at the present.
            has_length = start < self.timeline.end and self.timeline.end in past.downtime.times
            if has_length:
                outages = [*outages[:-1], outages[-1]._replace(periods=((start, self.timeline.end),))]
        unlabeled = self.add_strip(scene, shown.client, outages, top, bottom)
        if not has_length or outages[-1] not in unlabeled:
            return ""
        start, end = outages[-1].periods[-1]
        is_total = format_total(end - start, self.lang) == format_total(past.downtime.current, self.lang)
        return "" if is_total else _format_last(end - start, self.lang)

    # The key and the rows

    @property
    def captions(self) -> list[Caption]:
        """The captions of the visible columns, with the numbers of these."""
        if self._is_low not in self._captions:  # Fitting the rows asks many times.
            left, right, _, _ = self.scale
            visible = [x for x in range(1, len(self.labels) + 1) if left <= x <= right]
            labels = [self.labels[x - 1] for x in visible]
            captions = format_columns(labels, self.scale.unit, is_low=self._is_low, shares=self.has_labels)
            if self.has_labels and not self._is_low:
                captions = add_overhangs(labels, captions, self.scale.unit, self.width - self.margin_x)
            numbered = [each._replace(first=visible[each.first], last=visible[each.last]) for each in captions]
            self._captions[self._is_low] = numbered
        return self._captions[self._is_low]

    @property
    def column_lines(self) -> dict[int, tuple[str, ...]]:
        """The lines of the caption of each column that has one."""
        return {x: each.lines for each in self.captions for x in range(each.first, each.last + 1)}

    @property
    def has_all_verbs(self) -> bool:
        """Whether every column has a caption."""
        return len(self.column_lines) == len(self.labels)

    def _list_step_key(self) -> list[KeyEntry]:
        """Return the entries for the symbols of a time axis, or for the lengths of the waits that have no room."""
        if not self.has_columns:
            return self.count_symbols(self.steps) if self.list_symbol_rows(self.steps) else []
        verb = ""
        lengths = []
        for x, lines in self.column_lines.items():
            if self.steps[x - 1].seconds:
                verb, (length,) = self.labels[x - 1].wordings[0]
                lengths += [] if length in " ".join(lines) else [length]
        text = f"{verb}: {join_with_commas(lengths, self.lang)}" if lengths else ""
        rows = wrap_text(text, self.key_width, SMALL_FONT_SCALE)
        return [KeyEntry(row, color=self.palette.text, gid="verb") for row in rows]

    def list_states(self) -> list[str]:
        """Return the visible states of the nodes, in the order in which they begin."""
        series = {lane.state for block in self.all_blocks for lane in block.lanes}
        if self.has_columns:  # The blocks are cropped to the columns.
            return [state for _, state in sorted(change for each in series for change in each.changes)]
        periods = sorted(period for each in series for period in each.list_periods())
        return [state for start, end, state in periods if self.scale.overlaps(start, end)]

    def list_notes(self) -> list[KeyEntry]:
        """Return the notes that count the services, lanes and fail counts that do not fit."""
        shown = [lane for block in self.blocks for lane in block.lanes]
        omitted = [lane for block in self.all_blocks for lane in block.lanes if lane not in shown]
        services = {block.service for block in self.blocks}
        lane_count = sum(len(block.lanes) for block in self.all_blocks if block.service in services)
        counts = {
            "plot.more_services": len(self.all_blocks) - len(self.blocks),
            "plot.more_lanes": lane_count - len(shown),
            "plot.more_fail_counts": sum(lane.has_failed for lane in omitted),
        }
        texts = [translate(key, self.lang, number=number) for key, number in counts.items() if number]
        return [KeyEntry(text, color=self.palette.error, gid="omitted") for text in texts]

    def list_legend(self) -> list[KeyEntry]:
        """Return an entry of the key for each kind of mark that is drawn, and is not named where it is."""
        entries: list[KeyEntry] = []
        lanes: list[Lane] = []
        counted: list[Lane] = []
        outages: list[Outage] = []
        for original in self.blocks:
            block, bars = self.convert(original)
            outages += bars
            lanes += block.lanes
            counted += block.lanes if self._shows_counts(block) else ()
        is_named = len(self.all_blocks) > 1
        duplicated = {block.name if is_named else "": block.duplicated.current for block in self.blocks}
        entries += self.list_outage_key(outages, duplicated)
        entries += self.list_lane_key(lanes, has_conflict=any(outage.state == "conflict" for outage in outages))
        entries += self.list_count_key(counted)
        labels = [mark for mark in self.list_marks() if isinstance(mark, Label)]
        named = {label.text for label in labels if label.gid in ("word", "state", "banned")}
        down = translate("plot.down", self.lang)
        if any(label.gid == "status" and down in label.text for label in labels):
            named.add(down)
        return self._list_step_key() + [entry for entry in entries if entry.text not in named]

    @cached_property
    def _tall_strips(self) -> set[str]:
        """The services whose last outage has its length in the margin."""
        services_by_strip = defaultdict(list)  # The services of a failed node often have the same history.
        for block in self.all_blocks:
            client = block.client._replace(service="")
            strip = block._replace(service="", members=(), primitive="", client=client, lanes=())
            services_by_strip[strip].append(block.service)
        return {
            service
            for strip, services in services_by_strip.items()
            if self._add_strip(Scene(self.width, 2), strip, self.convert(strip), 0, 2)
            for service in services
        }

    def fit(self, height: float) -> None:
        """Keep the blocks and lanes that fit into a height. The details of labels and the lanes' heights give way."""
        self.heights = RowHeights(tall_strips=self._tall_strips, headings=self._names.headings)

        def is_crowded() -> bool:
            return self._measure_all(self.heights) + self.measure_labels() > height

        self._select_blocks(height)
        if not is_crowded():
            return
        # They give up more only for a lane that something happened to, or to show all nodes of a single service.
        thin = self.heights._replace(count_lane=ONE_LINE_EM)
        is_wide = self.scale.unit >= _MIN_THIN_COLUMN_EM or not self.has_columns
        least = self._measure_all(thin if is_wide else self.heights)
        can_show_all = len(self.all_blocks) == 1 and least + min(self.measure_labels(), LINE_HEIGHT + 0.1) <= height
        if self.has_labels and (can_show_all or self.hides_events):
            self._is_low = True
            self._select_blocks(height)
        if is_wide and is_crowded() and (can_show_all or self.hides_events):
            self.heights = thin
            self._select_blocks(height)

    def _select_blocks(self, height: float) -> None:
        room = height - self.measure_labels()
        fits = self._measure_all(self.heights) <= room
        self.blocks = self.all_blocks if fits else select_blocks(self.all_blocks, self._ranked_rows, self.heights, room)

    def _measure_all(self, heights: RowHeights) -> float:
        """Return the least height of all blocks. The `heights` of one chart differ only in their `count_lane`."""
        if heights.count_lane not in self._least_heights:
            self._least_heights[heights.count_lane] = heights.measure_blocks(self.all_blocks)
        return self._least_heights[heights.count_lane]

    @cached_property
    def _ranked_rows(self) -> list[Row]:
        return rank_rows(self.all_blocks, self.selected, self._concerned_lanes)

    @cached_property
    def _needed_lanes(self) -> set[tuple[str, str]]:
        return find_needed_lanes(self.all_blocks, self._concerned_lanes)

    @cached_property
    def _concerned_lanes(self) -> set[Lane]:
        return {lane for step in self.steps for lane in self._find_lanes(step, self.all_blocks)}

    @property
    def hides_events(self) -> bool:
        """Whether a lane that something happened to, or a service that has only its strip, does not fit."""
        if any(not block.lanes and block not in self.blocks for block in self.all_blocks):
            return True
        shown = {(lane.resource, lane.node) for block in self.blocks for lane in block.lanes}
        return not shown.issuperset(self._needed_lanes)

    def _find_lanes(self, step: TimelineStep, blocks: Sequence[ServiceBlock]) -> dict[Lane, str]:
        """Return the first lane of each node that a step concerned, with the symbol of the first action there.

        More symbols would look like more actions.
        """
        by_node: dict[str, tuple[Lane, str]] = {}
        actions = () if step.verb == SETUP_VERB else step.commands or [step]
        for action, label in zip(actions, label_steps(actions, self.lang), strict=True):
            for block in blocks:
                for lane in block.find_lanes(action, self.timeline.resources):
                    by_node.setdefault(lane.node, (lane, label.symbol or OTHER_SYMBOL))
        return dict(by_node.values())

    def measure_stretch(self, height: float) -> float:
        """Return the largest stretch at which the blocks fit into `height`."""
        if height == inf:
            return min(_choose_stretch(self.blocks), _MEDIUM_STRETCH_EM)
        height -= self.measure_labels() + sum(map(self.heights.measure_headings, self.blocks))
        lanes = [lane for block in self.blocks for lane in block.lanes]

        def measure_rows(tenths: int) -> float:
            strips = sum(self._measure_strip(block, tenths / 10) for block in self.blocks)
            return strips + sum(self.heights.measure_lane(lane, tenths / 10) for lane in lanes)

        limit = _MAX_STRETCH_EM if self.has_counts else _MAX_PLAIN_STRETCH_EM
        tenths = range(round(10 * (limit if self.has_labels else height + ROOMY_LANE_EM)))
        return max(0, bisect_right(tenths, height, key=measure_rows) - 1) / 10

    def _measure_strip(self, block: ServiceBlock, stretch: float) -> float:
        roomy = clamp(0.6 * stretch, ONE_LINE_EM, _STRIP_EM) + clamp(stretch / 2 - 1.4, 0, 1) * _MAX_EXTRA_STRIP_EM
        return max(roomy, self.heights.measure_strip(block))

    def place_rows(self, top: float) -> None:
        """Set the `rows` from `top` downward, and their `bottom`."""
        self.rows = []
        for block in self.blocks:
            top += self.heights.measure_heading(block)
            height = self._measure_strip(block, self.stretch)
            # A strip is closer to its own lanes than to the rows above it.
            margin = clamp((height - ONE_LINE_EM) / 3, 0.1, 0.3)
            strip = top + margin, top + height - margin
            top += height
            self.bottom = top
            lanes = []
            for lane in block.lanes:
                if _is_first_of_member(block, lane):
                    top += self.heights.measure_heading(block, lane.resource)
                height = self.heights.measure_lane(lane, self.stretch)
                self.bottom = top + height - min(height / 9, _MAX_GAP_EM)
                lanes.append(LaneRow(top, self.bottom))
                top += height
            self.rows.append(_BlockRows(*strip, tuple(lanes)))
        self._marked = [self._find_lanes(step, self.blocks) for step in self.steps]

    # The marks

    def _shows_counts(self, block: ServiceBlock) -> bool:
        is_subject = block.service in self._failed or len(self.all_blocks) == 1
        return bool(block.primitive) and self.has_counts and is_subject

    def list_marks(self, time: float = inf, view: ClusterView | None = None) -> list[Mark]:
        """Return the marks of the blocks as they were at `time`, when the diagram showed `view`."""
        times = [block.locate_view(view, time) if view else time for block in self.blocks]
        reached = min(times)
        if self.has_columns and reached < self.timeline.end:  # The rows grow from left to right.
            self.scale = self.scale._replace(end=min(self.column_scale.locate_next(reached), self.scale.end))
        marks = []
        for block, rows, end in zip(self.blocks, self.rows, times, strict=True):
            past = block.crop(-inf, end)
            key = past, rows, self.scale.end
            if key not in self._block_marks:  # Many moments of an animation look the same.
                self._block_marks[key] = self._list_block_marks(block, past, rows)
            marks += self._block_marks[key]
        self.scale = self.full_scale
        return marks

    def _list_block_marks(self, block: ServiceBlock, past: ServiceBlock, rows: _BlockRows) -> list[Mark]:
        """Return the marks of a block, of which only `past` has happened."""
        scene = Scene(self.width, inf)
        shown, outages = self.convert(past)
        self._add_heading(scene, past, rows, (shown, outages))
        highest = self.highest_counts[block.service] if self._shows_counts(block) else 0
        named: set[str] = set()
        for final, lane, row in zip(block.lanes, shown.lanes, rows.lanes, strict=True):
            space = LaneSpace(row)
            y = (row.top + row.bottom) / 2
            self._name_lane(scene, block, final, row)
            self.add_lane(scene, lane, row)
            if highest:
                self.add_counts(space, lane, highest)
                count = lane.fail_count.current
                color = self.palette.error if lane.is_at_threshold() else None if count else self.palette.muted
                gid = f"current-count:{lane.resource}@{lane.node}"
                text = format_current_count(lane, self.lang)
                scene.marks += self.list_margin_label(y, text, color, gid, bold=bool(count))
            for number, symbol in self._list_symbols(final, row):
                self.add_symbol(space, number, symbol)
            self.add_states(space, lane)
            self.name_marks(space, lane, highest, named)
            self.mask_grid(space, self._grid)
            scene.marks += space.marks
        return scene.marks

    def _name_lane(self, scene: Scene, block: ServiceBlock, lane: Lane, row: LaneRow) -> None:
        """Add the name of a lane, and that of its member if it stands above."""
        text = self._names.lanes[lane.resource, lane.node]
        label = Label(-NAME_GAP_EM, (row.top + row.bottom) / 2, text, align="right", gid="name")
        scene.marks += [label, *list_tooltip_marks(label, lane.node)]
        if self.heights.measure_heading(block, lane.resource) and _is_first_of_member(block, lane):
            self._add_wide_name(scene, Label(0, row.top - ONE_LINE_EM / 2, lane.resource, gid="member"))

    def _add_wide_name(self, scene: Scene, label: Label) -> None:
        """Add a name that has a line of its own."""
        text = shorten_text(label.text, self.key_width, SMALL_FONT_SCALE, bold=label.bold)
        placed = label._replace(x=-self.indent, text=text, align="left")
        scene.marks += [placed, *list_tooltip_marks(placed, label.text)]

    def _add_heading(self, scene: Scene, past: ServiceBlock, rows: _BlockRows, bars: _Bars) -> None:
        """Add the name of a block, and its strip with the downtime if it has one."""
        y = (rows.top + rows.bottom) / 2
        is_named = len(self.all_blocks) > 1
        gid = f"select:{past.name}" if is_named else "name"
        label = Label(-NAME_GAP_EM, y, self._names.strips[past.service], align="right", bold=is_named, gid=gid)
        if not past.has_strip:  # It has no clients, so its name can take the place of the strip.
            self._add_wide_name(scene, label)
            return
        if self.heights.measure_heading(past):
            self._add_wide_name(scene, label._replace(y=rows.top - ONE_LINE_EM / 2 - 0.1))
        else:
            scene.marks.append(label)
        last = self._add_strip(scene, past, bars, rows.top, rows.bottom)
        if last and past.service in self.heights.tall_strips:
            scene.marks += self.list_margin_label(y - 0.52, last, self.palette.error, "last")
            y += 0.52
        total = format_total(past.downtime.current, self.lang)
        scene.marks += self.list_margin_label(y, total, self.palette.error, "total")

    def _list_symbols(self, lane: Lane, row: LaneRow) -> Iterator[tuple[int, str]]:
        """Yield the column and the symbol of each step that concerned a lane, unless that is plain without it."""
        # In a thin lane, a symbol covers a part of the bar, and must leave most of the column free.
        if not self.has_columns or self.scale.unit < (_MIN_SYMBOL_COLUMN_EM if row.has_two_lines else 4 * SYMBOL_EM):
            return
        for number, lines in self.column_lines.items():
            step, symbols = self.steps[number - 1], self._marked[number - 1]
            if step.is_quiet or lane not in symbols:
                continue
            is_named = step.nodes == (lane.node,) and lane.node in " ".join(lines).split()
            is_counted = not step.commands and any(
                bisect_right(self.boundaries, time) == number for time in lane.fail_count.times
            )
            if not (is_named or is_counted):
                yield number, symbols[lane]

    @cached_property
    def _grid(self) -> list[float]:
        """The position at which each visible step begins."""
        starts = [number + 0.5 for number in range(len(self.steps))] if self.has_columns else self.times
        return [self.full_scale.locate(x) for x in starts if self.full_scale.overlaps(x, x)]

    def list_column_marks(self) -> list[Mark]:
        """Return the lines between the columns, behind all bars, and their labels if the Axes has no ticks."""
        top = self.rows[0].top
        gaps = tuple(Rect(x, (top + self.bottom) / 2, 0.1, self.bottom - top) for x in self._grid)
        marks: list[Mark] = [Shapes(gaps, self.background, zorder=1.1, gid="gaps")] if gaps else []
        if self.has_labels:
            for caption in self.captions:
                marks += self._list_caption_marks(caption)
        return marks

    def _list_caption_marks(self, caption: Caption) -> list[Mark]:
        """Return the lines of a caption, and a rule that ties it to its columns unless it is right under one."""
        marks: list[Mark] = []
        top = self.bottom + self._caption_gap
        rule_y = self.bottom + _RUN_GAP_EM / 2
        middle = self.scale.locate((caption.first + caption.last) / 2)
        for row, line in enumerate(caption.lines):
            x = middle + (caption.shift if row == len(caption.lines) - 1 else 0)
            marks += [Label(x, top + (row + 0.5) * LINE_HEIGHT, line, gid=f"column:{caption.last}")] if line else []
        if caption.first < caption.last:
            left, right = self.scale.locate(caption.first - 0.4), self.scale.locate(caption.last + 0.4)
            marks.append(Rule((left, rule_y), (right, rule_y), self.palette.muted, gid="run"))
        upper = [each.locate(0, self.scale.unit) for each in self.captions if each.lines[0]]
        center = (caption.first + caption.last) / 2 * self.scale.unit
        if not caption.lines[0] and not any(left + 0.1 < center < right - 0.1 for left, right in upper):
            marks.append(Rule((middle, rule_y), (middle, top + LINE_HEIGHT), self.palette.muted, gid="leader"))
        return marks

    def measure_labels(self) -> float:
        """Return the height of the labels under the columns."""
        if not self.has_labels:
            return 0
        return max([1, *(len(caption.lines) for caption in self.captions)]) * LINE_HEIGHT + self._caption_gap

    @property
    def _caption_gap(self) -> float:
        return _RUN_GAP_EM if any(caption.first < caption.last for caption in self.captions) else 0.1

    def list_cursor(self, time: float) -> list[Mark]:
        """Return a frame around the column of a moment before the last step."""
        number = bisect_right(self.boundaries, time)
        if number == len(self.steps) or time >= self.timeline.end:
            return []
        rect = self.locate_bar(number - 0.5, number + 0.5, self.rows[0].top, self.bottom)
        return [Box(rect, "none", self.palette.accent, zorder=2.6, gid="cursor")] if rect else []


def _is_first_of_member(block: ServiceBlock, lane: Lane) -> bool:
    return lane is next(each for each in block.lanes if each.resource == lane.resource)


class Key(NamedTuple):
    """The rows of a key, and the entries before them that stand beside the title."""

    rows: list[list[KeyEntry]]
    beside_title: Sequence[KeyEntry] = ()


def fit_charts(
    charts: Sequence[BlockChart], notes: Sequence[KeyEntry], height: float, *, legend: bool = True, title_gap: float = 0
) -> Key:
    """Place what fits into a height that some charts share. Return their key, which begins with `notes`.

    The key uses the free width `title_gap` beside the title, and then narrower gaps, if that saves a row.
    """
    variants = number_variants(state for chart in charts for state in chart.list_states())
    for chart in charts:
        chart.state_variants = variants
    row_count = int(legend)  # The rows keep their place when the key gets its first entry.
    # Omissions need notes, and lower lanes have fewer words. Both can take another row of the key, and so on.
    while True:
        share = (height - row_count * LINE_HEIGHT) / len(charts)
        for chart in charts:
            chart.fit(share)
        stretch = min(chart.measure_stretch(share) for chart in charts)
        entries: list[KeyEntry] = []
        for chart in charts:
            chart.stretch = stretch
            chart.place_rows(row_count * LINE_HEIGHT)
            entries += chart.list_legend() if legend else []
        omissions = max((chart.list_notes() for chart in charts), key=len)
        entries = list(dict.fromkeys([*notes, *omissions, *_sort_key(entries)]))
        for spaced, gap in ((entries, 0), (entries, title_gap), (condense_key(entries), title_gap)):
            beside_title, rest = split_key(spaced, gap)
            rows = charts[0].wrap_key(rest)
            if len(rows) <= row_count:
                return Key(rows, beside_title)
        row_count += 1


def _sort_key(entries: list[KeyEntry]) -> list[KeyEntry]:
    return sorted(entries, key=lambda entry: _KEY_ORDER.index(entry.gid))
