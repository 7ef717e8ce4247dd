"""The layout of the timeline: the key, and a block for each service, over columns of steps or over time.

Lengths are multiples of the font size, and y points down.
"""

from __future__ import annotations

import re
from bisect import bisect_right
from collections.abc import Iterator, Sequence
from math import inf
from typing import Final, NamedTuple

from matplotlib.axes import Axes

from hasim.core.cib import INFINITY
from hasim.i18n import translate
from hasim.plotting._axes import SMALL_FONT_SCALE, clamp, shorten_names, wrap_text
from hasim.plotting._block_selection import STRIP_EM, measure_blocks, measure_lane, select_blocks
from hasim.plotting._lanes import LaneChart, LaneRow, format_current_count
from hasim.plotting._marks import LINE_HEIGHT, Box, Label, Mark, Rect, Rule, Scene, Shapes
from hasim.plotting._time_chart import (
    MAX_NAME_EM,
    NAME_GAP_EM,
    PADDING_EM,
    SYMBOL_EM,
    KeyEntry,
    format_total,
    measure_label,
    shorten_node_names,
)
from hasim.replay.history.timeline import Timeline
from hasim.replay.history.timeline_steps import TimelineStep
from hasim.views.cluster import ClusterView
from hasim.views.labels import join_with_commas
from hasim.views.timeline_blocks import Lane, ServiceBlock
from hasim.views.timeline_columns import (
    StepLabel,
    label_steps,
    list_boundaries,
    measure_longest,
    sample_block,
    sample_outages,
)
from hasim.views.timeline_series import Outage

_MIN_COLUMN_EM, _MIN_WORD_COLUMN_EM, _MAX_WORD_EM, _WORD_GAP_EM = 1.2, 2.6, 10, 0.35
_MAX_MEMBER_EM, _DURATION_EM = 4.5, 3.4
_ROOMY_LANE_EM, _MAX_LANE_EM, _MAX_EXTRA_STRIP_EM, _GAP_EM = 3.2, 4.8, 0.6, 0.15
_FULL_OUTAGE_SECONDS: Final = 5
"""A shorter outage does not get the full width, even if it is the longest."""
_MAX_LABEL_LINES: Final = 5
_KEY_ORDER: Final = ("verb", "key", "downtime")
_MAX_KEY_ROWS: Final = 2
"""The key explains fail counts and thresholds only within this many rows."""


class _BlockRows(NamedTuple):
    """The top and bottom of a block's strip, and its lanes."""

    top: float
    bottom: float
    lanes: tuple[LaneRow, ...]


def name_lanes(nodes: Sequence[str], blocks: Sequence[ServiceBlock]) -> dict[tuple[str, str], str]:
    """Return the name of each (primitive, node) lane, with the member that failed unless the title names it."""
    node_names = shorten_node_names(nodes)
    names = {}
    for block in blocks:
        is_ambiguous = len(block.members) > 1 and (len(blocks) > 1 or block.shows_several_members)
        members = shorten_names(block.members, _MAX_MEMBER_EM, SMALL_FONT_SCALE) if is_ambiguous else {}
        for lane in block.lanes:
            member = members.get(lane.resource, "") if lane.has_failed else ""
            names[lane.resource, lane.node] = f"{member} {node_names[lane.node]}".strip()
    return names


def _name_blocks(blocks: Sequence[ServiceBlock], lang: str) -> dict[str, str]:
    if len(blocks) == 1:  # The title names it.
        return {blocks[0].name: translate("plot.client", lang)}
    return shorten_names([block.name for block in blocks], MAX_NAME_EM, SMALL_FONT_SCALE, bold=True)


def measure_names(nodes: Sequence[str], blocks: Sequence[ServiceBlock], lang: str) -> float:
    """Return the width of the names to the left of the blocks."""
    widths = [measure_label(name) for name in name_lanes(nodes, blocks).values()]
    widths += [measure_label(name, bold=len(blocks) > 1) for name in _name_blocks(blocks, lang).values()]
    return max([3, *widths]) + NAME_GAP_EM + 0.05


def measure_margin(blocks: Sequence[ServiceBlock], lang: str) -> float:
    """Return the width of the totals and the fail counts to the right of the blocks."""
    widths = [measure_label(format_total(seconds, lang)) for block in blocks for seconds in block.downtime.values[-3:]]
    for lane in (lane for block in blocks for lane in block.lanes):
        text = "INFINITY" if max(lane.fail_count.values) >= INFINITY else format_current_count(lane, lang)
        widths.append(measure_label(text, bold=True))
    return max([measure_label(format_total(10.5, lang)), *widths]) + 2 * PADDING_EM


def measure_height(blocks: Sequence[ServiceBlock]) -> float:
    """Return a height at which the key and all lanes have ample room."""
    lane_count = sum(len(block.lanes) for block in blocks)
    roomy = len(blocks) * (STRIP_EM + _MAX_EXTRA_STRIP_EM) + _ROOMY_LANE_EM * lane_count
    return 3 * LINE_HEIGHT + min(roomy, measure_blocks(blocks) + 6)  # Many lanes are thinner than a few.


def label_columns(
    steps: Sequence[TimelineStep], blocks: Sequence[ServiceBlock], nodes: Sequence[str], lang: str
) -> list[StepLabel]:
    """Return the label of each step. The resource of a single block goes without saying."""
    block, *others = blocks
    is_implied = not others and not block.shows_several_members
    labels = label_steps(steps, lang, implied=(block.service, block.primitive) if is_implied else ())
    names = shorten_node_names(nodes)
    return [label._replace(details=tuple(names.get(text, text) for text in label.details)) for label in labels]


def measure_symbols(labels: Sequence[StepLabel]) -> float:
    """Return the least width of a column."""
    return max([_MIN_COLUMN_EM, *(measure_label(label.repeats) + 0.1 for label in labels)])


def measure_words(labels: Sequence[StepLabel]) -> float:
    """Return the width of a column in which every label has its words."""
    verbs = [word for label in labels for word in (*label.verb.split(), label.repeats)]
    parts = [part for label in labels for text in label.details for part in _split_at_hyphens(text)]
    details = [min(measure_label(part), _MAX_WORD_EM) for part in parts]
    return max([_DURATION_EM + 1, *details, *map(measure_label, verbs)]) + 2 * _WORD_GAP_EM


def format_column(label: StepLabel, width: float, max_lines: int = _MAX_LABEL_LINES) -> list[str]:
    """Return the lines under a column: the verb or else its symbol, followed by the details that fit."""
    lines = list(filter(None, [label.symbol, label.repeats]))
    if width < _MIN_WORD_COLUMN_EM or not label.verb:
        return lines
    room = width - _WORD_GAP_EM
    words = wrap_text(f"{label.verb} {label.repeats}", room, SMALL_FONT_SCALE)
    if len(words) <= max_lines and all(measure_label(word) <= room for word in label.verb.split()):
        lines = words
    for text in label.details:
        parts = [""]
        for part in _split_at_hyphens(text):
            if parts[-1] and measure_label(parts[-1] + part) > room:
                parts.append("")
            parts[-1] += part
        if len(lines) + len(parts) <= max_lines and max(map(measure_label, parts)) <= room:
            lines += parts
    return lines


def _split_at_hyphens(text: str) -> list[str]:
    """Return the parts of a name such as "no-quorum-policy" that may go on separate lines."""
    return re.split(r"(?<=-)(?=.)", text) if measure_label(text) > MAX_NAME_EM else [text]


class BlockChart(LaneChart):
    """The timeline of `all_blocks`, of which `blocks` fit. The block of `selected` is the last to be omitted.

    With `steps`, x counts their columns. Otherwise, x is in seconds, and `end` is where the data stop. Call `fit` and
    then `place_rows` before listing any marks.
    """

    def __init__(
        self,
        ax: Axes,
        timeline: Timeline,
        lang: str,
        blocks: Sequence[ServiceBlock],
        steps: Sequence[TimelineStep] | None,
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
        self.labels = label_columns(self.steps, blocks, timeline.nodes, lang)
        self.all_blocks = self.blocks = tuple(blocks)
        self.selected = selected
        self.has_counts = any(block.needs_fail_counts for block in blocks)
        self.longest_outage = max(measure_longest(self._list_outages(block), self.boundaries) for block in blocks)
        self.highest_counts = {block.service: _find_highest_count(block) for block in blocks}
        self.rows: list[_BlockRows] = []
        self.label_lines = _MAX_LABEL_LINES if not ax.axison else 0
        """The most lines under a column, or 0 if the Axes has tick labels instead."""
        self._names = _name_blocks(blocks, lang)
        self._lane_names = name_lanes(timeline.nodes, blocks)
        self._full_scale = self.scale
        self._block_marks: dict[object, list[Mark]] = {}

    @property
    def margin_x(self) -> float:
        """The position of the labels to the right of the last column, even if it has not begun yet."""
        return self._full_scale.locate(inf) + PADDING_EM

    def _list_outages(self, block: ServiceBlock) -> list[Outage]:
        return block.client.split_outages(self.timeline.start)

    def convert(self, block: ServiceBlock, count: int | None = None) -> tuple[ServiceBlock, list[Outage]]:
        """Return a block and its outages in the unit of the x axis, when `count` steps have begun."""
        outages = self._list_outages(block)
        if not self.has_columns:
            return block, outages
        # The longest outage leaves room for its length, if a column is wide enough for that.
        share = 1 - _DURATION_EM / self.scale.unit
        share = min(share, 0.8) if share > 0.3 else 0.75
        times = self.boundaries[:count]
        return sample_block(block, times), sample_outages(
            outages, times, share / max(self.longest_outage, _FULL_OUTAGE_SECONDS)
        )

    # The key and the rows

    def format_columns(self) -> dict[int, list[str]]:
        """Return the lines under each visible column that has a step."""
        left, right, _, _ = self.scale
        visible = {x: label for x, label in enumerate(self.labels, 1) if left <= x <= right and label.verb}
        max_lines = self.label_lines or _MAX_LABEL_LINES
        return {x: format_column(label, self.scale.unit, max_lines) for x, label in visible.items()}

    def _list_symbol_key(self) -> list[KeyEntry]:
        """Return an entry for each symbol that has no word under it, with the lengths of the waits."""
        if not self.has_columns:
            return self.count_symbols(self.steps)
        lengths: dict[str, list[str]] = {}
        for x, lines in self.format_columns().items():
            label = self.labels[x - 1]
            hidden = [text for text in label.details if self.steps[x - 1].seconds and text not in lines]
            if lines[0] == label.symbol or hidden:
                lengths.setdefault(f"{label.symbol} {label.verb}", []).extend(hidden)
        texts = [f"{verb} {join_with_commas(details, self.lang)}".strip() for verb, details in lengths.items()]
        return [KeyEntry(text, color=self.palette.text, gid="verb") for text in texts]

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

    def list_legend(self) -> tuple[list[KeyEntry], list[KeyEntry]]:
        """Return the entries of the key that are needed to read the chart, and those that only help."""
        entries = self._list_symbol_key()
        lanes: list[Lane] = []
        counted: list[Lane] = []
        for original in self.blocks:
            block, outages = self.convert(original)
            totals = original.downtime.current, original.duplicated.current
            service = block.name if len(self.all_blocks) > 1 else block.client.service  # As the strip is named.
            entries += self.list_outage_key(service, outages, *totals)
            lanes += block.lanes
            counted += filter(self._shows_count, original.lanes)
        return entries + self.list_lane_key(lanes), self.list_count_key(counted)

    def fit(self, height: float) -> None:
        """Keep the blocks and lanes that fit into a height with the labels, whose details give way first."""
        while self.label_lines > 1 and measure_blocks(self.all_blocks) + self.measure_labels() > height:
            self.label_lines -= 1
        height -= self.measure_labels()
        marked = {lane for step in self.steps for lane in self._find_lanes(step, self.all_blocks)}
        self.blocks = select_blocks(self.all_blocks, height, self.selected, marked)

    def _find_lanes(self, step: TimelineStep, blocks: Sequence[ServiceBlock]) -> list[Lane]:
        """Return the first lane of each node that a step concerned. More symbols would look like more actions."""
        by_block = [block.find_lanes(step, self.timeline.resources) for block in blocks]
        return list({lane.node: lane for lanes in reversed(by_block) for lane in lanes}.values())

    def arrange(self, height: float, links: Sequence[KeyEntry] = (), *, legend: bool = True) -> list[Mark]:
        """Fit the key and the blocks into a height, and return the marks of the key, which begins with `links`."""
        key = fit_charts([self], links, height, legend=legend)
        top = len(key) * LINE_HEIGHT
        self.place_rows(top, self.measure_stretch(height - top))
        return self.list_key_marks(key, top=0)

    def measure_stretch(self, height: float) -> float:
        """Return the height to which the thinnest lanes can grow if the blocks share `height`."""
        lanes = [lane for block in self.blocks for lane in block.lanes]
        height -= self.measure_labels()
        stretch = min(height / max(len(lanes), 1), _MAX_LANE_EM if self.label_lines else inf)
        while stretch > 1:
            strips = len(self.blocks) * _measure_strip(stretch)
            if strips + sum(max(stretch, measure_lane(lane)) for lane in lanes) <= height:
                break
            stretch -= 0.05
        return stretch

    def place_rows(self, top: float, stretch: float) -> None:
        """Set the `rows` from `top` downward, and their `bottom`. `stretch` is the least height of a lane."""
        gap = clamp(_GAP_EM * (stretch - 1.3), 0.1, 0.35)
        self.rows = []
        for block in self.blocks:
            strip_top = top + gap
            top += _measure_strip(stretch)
            strip_bottom = top - gap
            lanes = []
            for lane in block.lanes:
                height = max(stretch, measure_lane(lane))
                lanes.append(LaneRow(top, top + height - gap))
                top += height
            self.rows.append(_BlockRows(strip_top, strip_bottom, tuple(lanes)))
        self.bottom = top - gap
        self._marked = [self._find_lanes(step, self.blocks) for step in self.steps]

    # The marks

    def _shows_count(self, lane: Lane) -> bool:
        is_single = len(self.all_blocks) == 1
        return bool(lane.resource) and self.has_counts and (lane.has_failed or is_single)

    def _count_begun(self, time: float) -> int:
        return bisect_right(self.boundaries, time) if time < self.timeline.end else len(self.steps)

    def list_marks(self, time: float = inf, view: ClusterView | None = None) -> list[Mark]:
        """Return the marks of the blocks as they were at `time`, when the diagram showed `view`."""
        count = self._count_begun(time)
        if self.has_columns:
            self.scale = self._full_scale._replace(end=count + 0.5)
        marks = []
        for block, rows in zip(self.blocks, self.rows, strict=True):
            past = block.crop(-inf, time)
            if view is not None:
                past = past.match_view(view, time)
            if (past, count) not in self._block_marks:  # Most blocks stay the same during an animation.
                self._block_marks[past, count] = self._list_block_marks(block, past, rows, count)
            marks += self._block_marks[past, count]
        self.scale = self._full_scale
        return marks

    def _list_block_marks(self, block: ServiceBlock, past: ServiceBlock, rows: _BlockRows, count: int) -> list[Mark]:
        """Return the marks of a block, of which only `past` has happened, in `count` steps."""
        scene = Scene(self.width, self.height)
        shown, outages = self.convert(past, count)
        symbols = list(self._list_symbols(block, rows))
        discs = tuple(Rect(label.x, label.y, SYMBOL_EM - 0.05, SYMBOL_EM - 0.05) for label in symbols)
        if symbols:
            scene.marks += [Shapes(discs, self.background, self.palette.border, is_round=True, zorder=2.5), *symbols]
        for disc in discs:
            scene.reserve(disc._replace(height=0.4))  # In a thin lane, a fail count comes close above it.

        y = (rows.top + rows.bottom) / 2
        is_named = len(self.all_blocks) > 1
        gid = f"select:{block.name}" if is_named else "name"
        scene.marks.append(Label(-NAME_GAP_EM, y, self._names[block.name], align="right", bold=is_named, gid=gid))
        if block.service in self.timeline.services or not is_named:
            self.add_strip(scene, shown.client, outages, rows.top, rows.bottom)
            total = format_total(past.downtime.current, self.lang)
            scene.marks += self.list_margin_label(y, total, self.palette.error, "total")
        else:  # It has no clients.
            scene.marks.append(Rule((0, y), (self.scale.locate(inf), y), self.palette.border, gid="separator"))

        for final, lane, row in zip(block.lanes, shown.lanes, rows.lanes, strict=True):
            y = (row.top + row.bottom) / 2
            name = self._lane_names[lane.resource, lane.node]
            scene.marks.append(Label(-NAME_GAP_EM, y, name, align="right", gid="name"))
            self.add_lane(scene, lane, row)
            if self._shows_count(final):
                self.add_counts(scene, lane, row, self.highest_counts[block.service])
                color = self.palette.error if lane.is_at_threshold() else None
                gid = f"current-count:{lane.resource}@{lane.node}"
                text = format_current_count(lane, self.lang)
                scene.marks += self.list_margin_label(y, text, color, gid, bold=bool(lane.fail_count.current))
        for symbol in symbols:  # Unlike a fail count, the name of a state can move out of the way.
            scene.reserve(symbol.rect)
        for lane, row in zip(shown.lanes, rows.lanes, strict=True):
            self.add_states(scene, lane, row)
        return scene.marks

    def _list_symbols(self, block: ServiceBlock, rows: _BlockRows) -> Iterator[Label]:
        """Yield the symbol of each step in the lanes that it concerned, or else in the strip of its service."""
        scale = self._full_scale
        for number, (step, label) in enumerate(zip(self.steps, self.labels, strict=True), 1):
            if not self.has_columns or not scale.left <= number <= scale.right:
                continue
            ys = [
                row.symbol_y
                for lane, row in zip(block.lanes, rows.lanes, strict=True)
                if lane in self._marked[number - 1]
            ]
            if not ys and any(map(block.includes, step.targets)):
                ys = [(rows.top + rows.bottom) / 2]
            x = scale.locate(number - 0.5) + SYMBOL_EM / 2 + 0.05
            for y in ys:
                yield Label(x, y, label.symbol, gid=f"symbol:{number}")

    def list_column_marks(self) -> list[Mark]:
        """Return the gaps between the columns, and their labels if the Axes has no ticks."""
        top = self.rows[0].top
        edges = [number + 0.5 for number in range(len(self.steps)) if self.scale.overlaps(number + 0.5, number + 0.5)]
        gaps = tuple(Rect(self.scale.locate(x), (top + self.bottom) / 2, 0.08, self.bottom - top) for x in edges)
        marks: list[Mark] = [Shapes(gaps, self.background, zorder=2.2, gid="gaps")] if gaps else []
        if not self.label_lines:
            return marks
        for number, lines in self.format_columns().items():
            for index, line in enumerate(lines):
                y = self.bottom + 0.1 + (index + 0.5) * LINE_HEIGHT
                marks.append(Label(self.scale.locate(number), y, line, gid=f"column:{number}"))
        return marks

    def measure_labels(self) -> float:
        """Return the height of the labels under the columns."""
        if not self.label_lines:
            return 0
        return max(map(len, self.format_columns().values()), default=1) * LINE_HEIGHT + 0.1

    def list_cursor(self, time: float) -> list[Mark]:
        """Return a frame around the column of a moment before the last step."""
        number = self._count_begun(time)
        if number == len(self.steps):
            return []
        rect = self.locate_bar(number - 0.5, number + 0.5, self.rows[0].top, self.bottom)
        return [Box(rect, "none", self.palette.accent, zorder=2.6, gid="cursor")] if rect else []


def fit_charts(
    charts: Sequence[BlockChart], notes: Sequence[KeyEntry], height: float, *, legend: bool = True
) -> list[list[KeyEntry]]:
    """Keep what fits into a height that some charts share with their key. Return the key, which begins with `notes`."""
    row_count = 0
    # Omissions need notes, which can take another row and so cause more omissions.
    while True:
        needed: list[KeyEntry] = []
        helpful: list[KeyEntry] = []
        for chart in charts:
            chart.fit((height - row_count * LINE_HEIGHT) / len(charts))
            entries, extras = chart.list_legend() if legend else ([], [])
            needed += entries
            helpful += extras
        omissions = max((chart.list_notes() for chart in charts), key=len)
        short = charts[0].wrap_key([*notes, *omissions, *_sort_key(needed)])
        if len(short) <= row_count:
            break
        row_count = len(short)
    full = charts[0].wrap_key([*notes, *omissions, *_sort_key(needed + helpful)])
    room = (height - len(full) * LINE_HEIGHT) / len(charts)
    has_room = len(full) <= _MAX_KEY_ROWS and all(
        measure_blocks(chart.blocks) + chart.measure_labels() <= room for chart in charts
    )
    return full if has_room or len(full) == len(short) else short


def _sort_key(entries: list[KeyEntry]) -> list[KeyEntry]:
    return sorted(entries, key=lambda entry: _KEY_ORDER.index(entry.gid))


def _measure_strip(stretch: float) -> float:
    return STRIP_EM + clamp(stretch - 2, 0, 2) * _MAX_EXTRA_STRIP_EM / 1.2


def _find_highest_count(block: ServiceBlock) -> int:
    """Return the highest finite fail count or threshold. A lane without a threshold has room for three failures."""
    values = [1]
    for lane in block.lanes:
        values += [count for count in lane.fail_count.values if count < INFINITY]
        values += [threshold or 3 for threshold in lane.threshold.values]
    return max(values)
