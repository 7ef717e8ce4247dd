"""The fail count timelines of a session and its alternative, with their actions aligned.

Both are laid out on a common clock, on which the period after each action lasts as long as in the slower session. Equal
delays after an action therefore have equal widths. Lengths are multiples of the font size, and y points down.
"""

from __future__ import annotations

from bisect import bisect_right
from collections import Counter
from collections.abc import Iterator, Sequence
from itertools import accumulate, pairwise
from math import inf
from typing import Final, NamedTuple, Protocol

from matplotlib.axes import Axes
from matplotlib.figure import Figure

from hasim.i18n import translate
from hasim.plotting._axes import clamp, create_figure, get_font_size, resolve_figsize, select_fonts, wrap_text
from hasim.plotting._block_chart import BlockChart, measure_names
from hasim.plotting._block_selection import MIN_LANE_EM, count_failures, count_lanes, select_blocks, select_lanes
from hasim.plotting._lanes import create_threshold_entry
from hasim.plotting._marks import LINE_HEIGHT, Label, Mark, Rect, Rule, Scene
from hasim.plotting._time_chart import KeyEntry, measure_label
from hasim.plotting._time_scale import MILLISECOND, Span, TimeScale, add_edge_times, fit_time
from hasim.replay.history.actions import HistoryAction
from hasim.replay.history.timeline import Timeline
from hasim.replay.replay import Replay
from hasim.views.alt_text import describe_failcounts
from hasim.views.timeline_blocks import (
    ServiceBlock,
    accumulate_downtime,
    build_blocks,
    crop_actions,
    list_affected_services,
)
from hasim.views.timeline_series import ClientSeries, StepSeries

MAX_ACTIONS: Final = 10
_DEFAULT_WIDTH_EM, _MARGIN_EM, _TEXT_LINE_EM, _MAX_OUTAGE_EM = 50, 0.4, 1.3, 7
_THIN_LANE_EM, _ROOMY_LANE_EM, _DEFAULT_LANE_EM, _MAX_LANE_EM = 1.7, 2.9, 3.4, 4.5
_WRAP_SHARE: Final = 0.95
"""Font hinting can make a line a few percent wider than measured."""
_TIE_SECONDS: Final = 1e-5
"""The offset that separates actions that are simultaneous in only one of the sessions."""


class ComparisonLike(Protocol):
    """The part of `hasim.comparison.Comparison` that the plot reads."""

    lang: str
    resource: str
    primitive: str
    explanation: str
    notes: tuple[str, ...]
    action_times: tuple[tuple[float, float], ...]

    @property
    def original(self) -> Replay:
        """The upper session."""

    @property
    def alternative(self) -> Replay:
        """The lower session."""

    @property
    def titles(self) -> tuple[str, str]:
        """The title of each session."""


class _Column(NamedTuple):
    """An action of the original session: its time in one of the sessions, its verb, and where it is drawn."""

    time: float
    verb: str
    anchor: float


def _list_columns(
    original_actions: Sequence[HistoryAction], action_times: Sequence[tuple[float, float]], side: int
) -> list[_Column]:
    """Return the columns of the original (`side` 0) or the alternative (1), given each action's time in both.

    A column lines up an action in the two charts. Its anchor is the time at which it is drawn.
    """
    pairs = list(dict.fromkeys(action_times))
    own_times = [pair[side] for pair in pairs]
    columns = []
    for index, (original_time, _) in enumerate(pairs):
        time = own_times[index]
        # Actions that are simultaneous only in this session are moved slightly apart, keeping their order.
        later_tie_count = own_times[index + 1 :].count(time)
        anchor = time - _TIE_SECONDS * later_tie_count
        verbs = [action.verb for action in original_actions if action.time == original_time]
        columns += [_Column(time, verb, anchor) for verb in verbs or [""]]
    return columns


def _align_actions(actions: Sequence[HistoryAction], columns: Sequence[_Column]) -> tuple[HistoryAction, ...]:
    """Return the actions, each moved to the time at which its column is drawn (the anchor)."""
    aligned = []
    unused = columns
    for action in actions:
        simultaneous = [column for column in unused if column.time == action.time]
        if simultaneous:
            # Prefer the same verb, because one of several simultaneous actions may have been overridden.
            same_verb = (column for column in simultaneous if column.verb == action.verb)
            chosen = next(same_verb, simultaneous[0])
            action = action._replace(time=chosen.anchor)
            # Columns are matched in order, and each only once.
            unused = unused[unused.index(chosen) + 1 :]
        aligned.append(action)
    return tuple(aligned)


class _AlignedChart(BlockChart):
    """One of the timelines. `anchors` are its start and the times of the visible actions, in seconds."""

    labels_every_action = True

    def __init__(
        self, ax: Axes, blocks: tuple[ServiceBlock, ...], comparison: ComparisonLike, side: int, indent: float
    ) -> None:
        """Create the chart of the original session (`side` 0) or of the alternative (1)."""
        original, alternative = _get_timelines(comparison)
        timeline = alternative if side else original
        super().__init__(ax, timeline, comparison.lang, indent, blocks, selected=comparison.primitive)
        self.blocks = blocks  # `_arrange_rows` decides later what fits.
        self.has_clock = False

        # The anchors are the times that line up with the other chart: the start, and each visible action.
        columns = _list_columns(original.actions, comparison.action_times[-MAX_ACTIONS:], side)
        action_anchors = dict.fromkeys(column.anchor for column in columns)
        self.anchors = [timeline.start - MILLISECOND, *action_anchors]
        omits_earlier_actions = len(comparison.action_times) > MAX_ACTIONS
        self.start = columns[0].anchor if omits_earlier_actions else -inf
        self.actions = _align_actions(crop_actions(self.actions, self.start, inf), columns)
        self.state = self.crop(self.start)
        self.times = sorted({*self.state.list_times(), *action_anchors})

    def convert_time(self, time: float, common: Sequence[float]) -> float:
        """Return a time on the clock on which the anchors are at the `common` times."""
        index = max(bisect_right(self.anchors, time) - 1, 0)
        return round(common[index] + time - self.anchors[index], 3)

    def list_recoveries(self) -> Iterator[tuple[float, float]]:
        """Yield the start and end of each outage that ended before the next action."""
        for block in self.state.blocks:
            for start, end, _ in block.client.list_outages():
                if end < inf and not any(start < time <= end for time in self.anchors):
                    yield start, end

    def list_essential_spans(self) -> Iterator[Span]:
        """Yield the room for the verbs and the current state, and a little for everything else."""
        for span in self.list_spans(self.state):
            yield span if span.end == inf else span._replace(width=min(span.width, 0.3))
        for action, following in pairwise(self.state.actions):
            width = max(2.9, measure_label(self.label_verb(action)) + 0.6)
            yield Span(action.time, following.time, width, is_period=False)

    def list_common_spans(self, common: Sequence[float], *, is_crowded: bool) -> Iterator[Span]:
        """Yield the spans of the labels on the common clock. A crowded chart has only the essential ones."""
        spans = self.list_essential_spans() if is_crowded else self.list_spans(self.state)
        for span in spans:
            yield span._replace(start=self.convert_time(span.start, common), end=self.convert_time(span.end, common))

    def add_to_scene(self, scene: Scene, scale: TimeScale, highest: Counter[str]) -> None:
        """Add the marks of the chart, and a note that counts the lanes that a single service has no room for."""
        marks = self.list_marks(scale, self.crop(self.start), highest)
        scene.marks += _interrupt_thresholds(marks)
        omitted = count_lanes(self.all_blocks) - count_lanes(self.blocks)
        if omitted and not self.has_several_services:
            text = translate("plot.omitted_lanes", self.lang, number=omitted)
            scene.add(Label(-self.indent, self.lanes_bottom + 0.45, text, self.palette.muted, "left", gid="omitted"))


def _get_timelines(comparison: ComparisonLike) -> tuple[Timeline, Timeline]:
    return comparison.original.replay.timeline(), comparison.alternative.replay.timeline()


def _build_both_sides(timelines: Sequence[Timeline], comparison: ComparisonLike) -> list[tuple[ServiceBlock, ...]]:
    """Return the blocks of each session, for the services that were affected in either."""
    services = [name for each in timelines for name in list_affected_services(each, comparison.primitive)]
    return [_build_compared_blocks(each, [*services, comparison.primitive], comparison) for each in timelines]


def _build_compared_blocks(
    timeline: Timeline, services: Sequence[str], comparison: ComparisonLike
) -> tuple[ServiceBlock, ...]:
    """Return the blocks of one session. The strip of the compared resource shows only that resource's outages."""
    blocks = []
    for block in build_blocks(timeline, services, selected=comparison.primitive):
        if comparison.resource and block.includes(comparison.resource):
            client = _restrict_outages(block.client, timeline, comparison.resource)
            block = block._replace(client=client, downtime=accumulate_downtime(timeline, client))
        blocks.append(block)
    return tuple(blocks)


def _restrict_outages(client: ClientSeries, timeline: Timeline, resource: str) -> ClientSeries:
    """Return a strip with the outages of `resource` instead of those of its whole service, to match the titles."""
    outages = [(each.start, inf if each.end is None else each.end) for each in timeline.select_outages([resource])]
    service_outages = [(each.start, each.end) for each in client.list_outages()]
    if outages == service_outages:
        return client

    # Outside those outages, the resource is up unless the service is not offered, which has the status "".
    # A service that is up has the status "served", or "address" if it consists only of IP addresses.
    up_status = "address" if "address" in client.status.values else "served"
    times = {time for time, _ in client.status.changes}
    times.update(*outages)
    changes = []
    for time in sorted(times - {-inf, inf}):
        if any(start <= time < end for start, end in outages):
            status = "down"
        else:
            status = up_status if client.status.get(time) else ""
        changes.append((time, status))
    initial = up_status if client.status.values[0] else ""
    return ClientSeries(resource, StepSeries.from_changes(initial, changes), client.reason)


def plot_comparison(
    comparison: ComparisonLike,
    size: tuple[float, float] | None = None,
    *,
    figure: Figure | None = None,
    with_notes: bool = True,
) -> Figure:
    """Plot both timelines at `size` inches. See `Comparison.plot`."""
    em_inches = get_font_size() / 72
    size = resolve_figsize(size)
    width = size[0] / em_inches if size else _DEFAULT_WIDTH_EM
    figure = figure or create_figure(size or (1, 1), layout="none")
    figure.set_figwidth(width * em_inches)
    charts = _create_charts(comparison, figure, width)
    scales = _align_scales(charts)
    upper = charts[0]  # The charts share their Axes, indent and palette.

    # The text takes the height that it needs, and the charts and the key get the rest.
    text_width = _WRAP_SHARE * (width - 2 * _MARGIN_EM)
    titles = [wrap_text(title, text_width, 1, bold=True) for title in comparison.titles]
    paragraphs = [comparison.explanation, *comparison.notes] if with_notes else []
    note_lines = [line for paragraph in paragraphs for line in wrap_text(paragraph, text_width, 1)]
    text_height = _TEXT_LINE_EM * sum(map(len, [*titles, note_lines]))
    if note_lines:
        text_height += 2 * _MARGIN_EM
    available_height = size[1] / em_inches - text_height if size else None
    entries = _list_key(charts, scales, len(comparison.action_times))
    key_rows, gap, charts_height = _arrange_rows(charts, entries, available_height)
    height = charts_height + text_height
    figure.set_figheight(height * em_inches)

    # From top to bottom: each title with its chart, the key, and the notes.
    scene = Scene(width, height)
    highest = _find_highest_counts(charts, scales)
    title_colors = (None, upper.palette.accent)
    y = 0.0
    for chart, scale, title, color in zip(charts, scales, titles, title_colors, strict=True):
        title_style = Label(-chart.indent, y, "", color, align="left", scale=1, bold=True, gid="title")
        chart.height = height
        chart.place_rows(top=_add_lines(scene, title, title_style))
        chart.add_to_scene(scene, scale, highest)
        y = chart.lanes_bottom + chart.action_rows * LINE_HEIGHT + gap
    upper.add_key(scene, key_rows, y)
    notes_top = y + len(key_rows) * LINE_HEIGHT + _MARGIN_EM
    _add_lines(scene, note_lines, Label(-upper.indent, notes_top, "", align="left", scale=1, gid="note"))

    for artist in upper.draw([scene.marks]):
        artist.set_in_layout(True)  # Notebooks crop the figure to these artists.
    select_fonts(upper.ax.texts)
    upper.ax.set_label("\n".join([*_describe_charts(charts, comparison.titles, entries), *paragraphs]))
    return figure


def _create_charts(comparison: ComparisonLike, figure: Figure, width: float) -> list[_AlignedChart]:
    """Add one Axes to a figure that is `width` wide, and return the charts of both sessions on it."""
    timelines = _get_timelines(comparison)
    blocks_by_side = _build_both_sides(timelines, comparison)
    sides = zip(timelines, blocks_by_side, strict=True)
    indent = max(measure_names(timeline.nodes, blocks, comparison.lang) for timeline, blocks in sides)
    axes_left = _MARGIN_EM + indent
    axes_width = width - 2 * _MARGIN_EM - indent
    ax = figure.add_axes((axes_left / width, 0, axes_width / width, 1))
    ax.set_axis_off()
    charts = [_AlignedChart(ax, blocks, comparison, side, indent) for side, blocks in enumerate(blocks_by_side)]
    # If either chart shows fail counts, both do.
    has_counts = any(chart.has_counts for chart in charts)
    for chart in charts:
        chart.has_counts = has_counts
    return charts


def _describe_charts(charts: Sequence[_AlignedChart], titles: Sequence[str], key: Sequence[KeyEntry]) -> Iterator[str]:
    """Yield the lines of the alternative text: each title and chart, and the note about omitted actions."""
    for title, chart in zip(titles, charts, strict=True):
        yield title
        yield describe_failcounts(chart.timeline, chart.lang, chart.all_blocks, chart.start)
    yield from (entry.text for entry in key if entry.gid == "recent")


def _find_highest_counts(charts: Sequence[_AlignedChart], scales: Sequence[TimeScale]) -> Counter[str]:
    """Return the fail count that fills a lane of each service, which must be the same in both charts."""
    highest: Counter[str] = Counter()
    for chart, scale in zip(charts, scales, strict=True):
        highest |= Counter(chart.find_highest_counts(scale))
    return highest


def _add_lines(scene: Scene, lines: Sequence[str], style: Label) -> float:
    """Add lines of text below the position of `style`, and return their bottom."""
    for index, line in enumerate(lines):
        scene.add(style._replace(y=style.y + (index + 0.5) * _TEXT_LINE_EM, text=line))
    return style.y + len(lines) * _TEXT_LINE_EM


def _interrupt_thresholds(marks: Sequence[Mark]) -> Iterator[Mark]:
    """Yield the marks, with gaps in the threshold lines where they would strike through a label."""
    label_rects = sorted(mark.rect._replace(height=0.9) for mark in marks if isinstance(mark, Label))
    for mark in marks:
        if isinstance(mark, Rule) and mark.gid.startswith("threshold:"):
            yield from _split_line(mark, label_rects)
        else:
            yield mark


def _split_line(line: Rule, obstacles: Sequence[Rect]) -> Iterator[Rule]:
    """Yield the parts of a horizontal line between the obstacles, which are sorted from left to right."""
    left, y = line.start
    right, _ = line.end
    gaps = [(rect.left, rect.right) for rect in obstacles if rect.is_crossed_by(line.start, line.end)]
    gaps.append((right, right))  # An empty gap ends the last part.
    for gap_left, gap_right in gaps:
        if gap_left > left + 0.3:  # Skip very short parts.
            yield line._replace(start=(left, y), end=(gap_left, y))
        left = gap_right


def _list_outage_spans(
    charts: Sequence[_AlignedChart], common_anchors: list[float], times: Sequence[float]
) -> list[Span]:
    """Return spans on the shared axis that give each recovery a width in proportion to its duration.

    A recovery is an outage that ended before the next action. `common_anchors` (the start and the actions) and `times`
    (all changes) are on the clock that both charts share.
    """
    durations = [end - start for chart in charts for start, end in chart.list_recoveries()]
    max_width = min(_MAX_OUTAGE_EM, 0.45 * charts[0].width / len(common_anchors))
    em_per_second = max_width / max([10, *durations])  # Only an outage of 10 seconds or more gets the full width.
    spans = []
    for chart in charts:
        for start, end in chart.list_recoveries():
            common_start = chart.convert_time(start, common_anchors)
            common_end = chart.convert_time(end, common_anchors)
            times_within = [time for time in times if common_start <= time <= common_end]
            spans += [Span(early, late, (late - early) * em_per_second) for early, late in pairwise(times_within)]
    return spans


def _build_common_clock(charts: Sequence[_AlignedChart]) -> tuple[list[float], float]:
    """Return the times of the anchors and of the end on a clock that both charts share.

    The anchors are the start and the actions. If an action is followed by 10 seconds in one session and by 30 in the
    other, it is followed by 30 on this clock.
    """
    durations_by_chart = []
    for chart in charts:
        boundaries = [*chart.anchors, chart.timeline.end]
        durations_by_chart.append([late - early for early, late in pairwise(boundaries)])
    longer_durations: Iterator[float] = map(max, *durations_by_chart)
    *starts, end = [round(time, 3) for time in accumulate(longer_durations, initial=0)]
    # One more millisecond in each period keeps the anchors distinct.
    anchors = [round(time + index * MILLISECOND, 3) for index, time in enumerate(starts)]
    return anchors, end + len(anchors) * MILLISECOND


def _align_scales(charts: Sequence[_AlignedChart]) -> list[TimeScale]:
    """Return the time scale of each chart, such that each action has the same position in both."""
    width = charts[0].width
    common_anchors, end = _build_common_clock(charts)
    action_times = [-inf, *common_anchors[1:]]  # The first anchor is the start of the session.
    times = sorted({chart.convert_time(time, common_anchors) for chart in charts for time in chart.times})
    outage_spans = _list_outage_spans(charts, common_anchors, times)

    # Fit one scale to all labels of both charts or, if that fails, to the essential ones.
    for is_crowded in (False, True):
        spans = list(outage_spans)
        for chart in charts:
            spans += chart.list_common_spans(common_anchors, is_crowded=is_crowded)
        shared = fit_time(times, spans, action_times, end, width)
        if not shared.is_squeezed:
            break

    # Convert that scale back to the clock of each session.
    scales = []
    for chart in charts:
        now = chart.timeline.end
        own_times = add_edge_times(chart.times, now)
        positions = [shared.locate(chart.convert_time(time, common_anchors)) for time in chart.times]
        scales.append(TimeScale(own_times, (0, *positions, width), width, now, is_squeezed=is_crowded))
    return scales


def _list_key(charts: Sequence[_AlignedChart], scales: Sequence[TimeScale], action_count: int) -> list[KeyEntry]:
    """Return the key of both charts, starting with what a small figure must not omit."""
    lang = charts[0].lang
    entries: list[KeyEntry] = []
    for chart, scale in zip(charts, scales, strict=True):
        entries += chart.list_key(scale, chart.state)

    # One entry, such as "3 → 1", replaces the thresholds of both charts.
    first_lanes = [chart.blocks[0].lanes[0] for chart in charts if chart.blocks[0].lanes]
    thresholds = dict.fromkeys(lane.threshold.current for lane in first_lanes)
    combined = create_threshold_entry(thresholds, " → ", lang)
    entries = [combined if entry.gid == "threshold" else entry for entry in entries]

    # The sign for skipped actions comes first, then the colors, and then the other notes.
    entries.sort(key=lambda entry: (entry.gid != "skipped", not entry.swatch))
    if action_count > MAX_ACTIONS:
        text = translate("plot.recent_actions", lang, shown=MAX_ACTIONS, total=action_count)
        entries.insert(0, KeyEntry(text, color=charts[0].palette.text, gid="recent"))
    return list(dict.fromkeys(entries))


def _list_layouts(
    key_rows: int, min_key_rows: int, *, has_several_services: bool
) -> list[tuple[float, int, int, int, float]]:
    """Return the layouts to try, from the most detailed to the most compact."""
    best_lane_height = _THIN_LANE_EM if has_several_services else _ROOMY_LANE_EM
    min_duration_rows = 0 if has_several_services else 1
    return [
        # The minimum lane height, the rows of durations, actions and the key, and the gap below each chart.
        (best_lane_height, 1, 2, key_rows, 0.5),
        (_THIN_LANE_EM, min_duration_rows, 1, key_rows, 0.4),
        (MIN_LANE_EM, min_duration_rows, 1, 1, 0.1),
        (MIN_LANE_EM, min_duration_rows, 1, min_key_rows, 0.05),
    ]


def _arrange_rows(
    charts: Sequence[_AlignedChart], entries: Sequence[KeyEntry], height: float | None
) -> tuple[list[list[KeyEntry]], float, float]:
    """Give all lanes the same height, dropping details until they fit.

    Return the rows of the key (legend), the gap below each chart, and the total height without titles.
    `height` is None if the figure may grow.
    """
    key = charts[0].wrap_key(entries)
    has_required_note = any(entry.gid in ("recent", "skipped") for entry in entries)
    min_key_rows = 1 if has_required_note else 0
    has_several_services = charts[0].has_several_services
    layouts = _list_layouts(len(key), min_key_rows, has_several_services=has_several_services)
    # Use the first layout that leaves the lanes tall enough.
    for min_lane_height, duration_rows, action_rows, key_rows, gap in layouts:
        for chart in charts:
            chart.duration_rows = duration_rows
            chart.action_rows = action_rows
        labels_height = len(charts) * (action_rows * LINE_HEIGHT + gap) + key_rows * LINE_HEIGHT
        if height is None or _measure_lane_height(charts, height - labels_height) >= min_lane_height:
            break
    else:  # Not even the most compact layout fits, so drop lanes and blocks.
        assert height is not None
        notes = _reduce_blocks(charts, height - labels_height)
        if notes:  # They need one row of the key, which may leave room for still fewer lanes.
            labels_height += (1 - key_rows) * LINE_HEIGHT
            key_rows = 1
            notes = _reduce_blocks(charts, height - labels_height)
            key = charts[0].wrap_key([*notes, *entries])

    if height is None:
        lane_height = _THIN_LANE_EM if has_several_services else _DEFAULT_LANE_EM
    else:
        lane_height = clamp(_measure_lane_height(charts, height - labels_height), MIN_LANE_EM, _MAX_LANE_EM)
    total = labels_height
    for chart in charts:
        chart.lane_height = lane_height
        chart.is_roomy = lane_height >= _ROOMY_LANE_EM and not has_several_services
        total += chart.measure_strips() + count_lanes(chart.blocks) * lane_height
    return key[:key_rows], gap, max(height or 0, total)


def _measure_lane_height(charts: Sequence[_AlignedChart], room: float) -> float:
    """Return the height of a lane if the blocks of both charts share `room`."""
    lanes = sum(count_lanes(chart.blocks) for chart in charts)
    return (room - sum(chart.measure_strips() for chart in charts)) / max(lanes, 1)


def _reduce_blocks(charts: Sequence[_AlignedChart], room: float) -> list[KeyEntry]:
    """Give each chart half of `room`, and return the notes about the services and fail counts that it loses."""
    for chart in charts:
        if chart.has_several_services:
            chart.blocks = select_blocks(chart.all_blocks, room / 2, chart.selected)
        else:
            capacity = int((room / 2 - chart.measure_strips()) / MIN_LANE_EM)
            chart.blocks = (select_lanes(chart.all_blocks[0], max(capacity, 2)),)
    most_reduced = max(charts, key=lambda chart: count_failures(chart.all_blocks) - count_failures(chart.blocks))
    notes = most_reduced.list_omissions(most_reduced.blocks)
    # Drop the note about omitted nodes, the only one without a color, because each chart counts its own.
    return [note for note in notes if note.color]
