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
from hasim.plotting._axes import create_figure, get_font_size, resolve_figsize, select_fonts, wrap_text
from hasim.plotting._block_chart import BlockChart, measure_names
from hasim.plotting._block_selection import MIN_LANE_EM, count_failures, count_lanes, select_blocks, select_lanes
from hasim.plotting._marks import LINE_HEIGHT, Label, Mark, Rule, Scene
from hasim.plotting._time_axis import KeyEntry, measure_label
from hasim.plotting._time_scale import MILLISECOND, Span, TimeScale, fit_time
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


def _align_actions(actions: Sequence[HistoryAction], columns: Sequence[_Column]) -> tuple[HistoryAction, ...]:
    """Move each action to its anchor. Among simultaneous ones the verb decides, as one may have been overridden."""
    aligned = []
    for action in actions:
        simultaneous = [column for column in columns if column.time == action.time]
        matching = [column for column in simultaneous if column.verb == action.verb] or simultaneous
        if matching:
            action = action._replace(time=matching[0].anchor)
            columns = columns[columns.index(matching[0]) + 1 :]
        aligned.append(action)
    return tuple(aligned)


class _AlignedChart(BlockChart):
    """One of the timelines. `anchors` are its start and the times of the visible actions, in seconds."""

    labels_every_action = True

    def __init__(
        self, ax: Axes, blocks: tuple[ServiceBlock, ...], comparison: ComparisonLike, side: int, indent: float
    ) -> None:
        timelines = comparison.original.replay.timeline(), comparison.alternative.replay.timeline()
        super().__init__(ax, timelines[side], comparison.lang, indent, blocks, selected=comparison.primitive)
        pairs = list(dict.fromkeys(comparison.action_times[-MAX_ACTIONS:]))
        times = [pair[side] for pair in pairs]
        columns = []
        for index, time in enumerate(times):
            verbs = [action.verb for action in timelines[0].actions if action.time == pairs[index][0]]
            anchor = time - _TIE_SECONDS * times[index + 1 :].count(time)
            columns += [_Column(time, verb, anchor) for verb in verbs or [""]]
        self.anchors = [self.timeline.start - MILLISECOND, *dict.fromkeys(column.anchor for column in columns)]
        self.start = self.anchors[1] if len(comparison.action_times) > MAX_ACTIONS else -inf
        self.actions = _align_actions(crop_actions(self.actions, self.start, inf), columns)
        self.blocks, self.has_clock = blocks, False
        self.state = self.crop(self.start)
        self.times = sorted({*self.state.list_times(), *self.anchors[1:]})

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
            yield Span(action.time, following.time, max(2.9, measure_label(self.label_verb(action)) + 0.6), False)


def _build_both_sides(timelines: Sequence[Timeline], comparison: ComparisonLike) -> list[tuple[ServiceBlock, ...]]:
    """Return the blocks of each session, for the services that were affected in either."""
    services = [name for each in timelines for name in list_affected_services(each, comparison.primitive)]
    return [_build_compared_blocks(each, [*services, comparison.primitive], comparison) for each in timelines]


def _build_compared_blocks(
    timeline: Timeline, services: Sequence[str], comparison: ComparisonLike
) -> tuple[ServiceBlock, ...]:
    """Return the blocks of one session."""
    blocks = []
    for block in build_blocks(timeline, services, selected=comparison.primitive):
        if comparison.resource and block.includes(comparison.resource):
            client = _restrict_outages(block.client, timeline, comparison.resource)
            block = block._replace(client=client, downtime=accumulate_downtime(timeline, client))
        blocks.append(block)
    return tuple(blocks)


def _restrict_outages(client: ClientSeries, timeline: Timeline, resource: str) -> ClientSeries:
    """Return a strip with the outages that the titles count, which are those of `resource` and not of its service."""
    periods = [(each.start, inf if each.end is None else each.end) for each in timeline.select_outages([resource])]
    if periods != [(start, end) for start, end, status in client.status.list_periods() if status == "down"]:
        up_status = "address" if "address" in client.status.values else "served"
        times = {time for time, _ in client.status.changes} | {time for period in periods for time in period}
        changes = []
        for time in sorted(times - {-inf, inf}):
            is_down = any(start <= time < end for start, end in periods)
            changes.append((time, "down" if is_down else client.status.get(time) and up_status))
        status = StepSeries.from_changes(client.status.values[0] and up_status, changes)
        client = ClientSeries(resource, status, client.reason)
    return client


def plot_comparison(
    comparison: ComparisonLike,
    size: tuple[float, float] | None = None,
    *,
    figure: Figure | None = None,
    with_notes: bool = True,
) -> Figure:
    """Plot both timelines at `size` inches. See `Comparison.plot`."""
    lang, em, size = comparison.lang, get_font_size() / 72, resolve_figsize(size)
    width = size[0] / em if size else _DEFAULT_WIDTH_EM
    figure = figure or create_figure(size or (1, 1), layout="none")
    figure.set_figwidth(width * em)
    timelines = comparison.original.replay.timeline(), comparison.alternative.replay.timeline()
    blocks = _build_both_sides(timelines, comparison)
    indent = max(measure_names(each.nodes, own, lang) for each, own in zip(timelines, blocks, strict=True))
    text_width = width - 2 * _MARGIN_EM
    ax = figure.add_axes(((_MARGIN_EM + indent) / width, 0, (text_width - indent) / width, 1))
    ax.set_axis_off()
    charts = [_AlignedChart(ax, own, comparison, side, indent) for side, own in enumerate(blocks)]
    has_counts = any(chart.has_counts for chart in charts)
    for chart in charts:
        chart.has_counts = has_counts
    scales, palette = _align_scales(charts), charts[0].palette

    titles = [wrap_text(title, _WRAP_SHARE * text_width, 1, bold=True) for title in comparison.titles]
    paragraphs = [comparison.explanation, *comparison.notes] if with_notes else []
    notes = [line for paragraph in paragraphs for line in wrap_text(paragraph, _WRAP_SHARE * text_width, 1)]
    text_height = _TEXT_LINE_EM * sum(map(len, [*titles, notes])) + 2 * _MARGIN_EM * bool(notes)
    entries = _list_key(charts, scales, len(comparison.action_times))
    key, gap, height = _arrange_rows(charts, entries, size[1] / em - text_height if size else None)
    height += text_height
    figure.set_figheight(height * em)

    scene, y, descriptions = Scene(width, height), 0.0, []
    highest = _find_highest_counts(charts, scales)
    for side, (chart, scale) in enumerate(zip(charts, scales, strict=True)):
        style = Label(-indent, y, "", palette.accent if side else None, "left", 1, bold=True, gid="title")
        chart.height = height
        chart.place_rows(_add_lines(scene, titles[side], style))
        scene.marks += _interrupt_thresholds(chart.list_marks(scale, chart.crop(chart.start), highest))
        omitted = count_lanes(chart.all_blocks) - count_lanes(chart.blocks)
        if omitted and not chart.has_several_services:
            text = translate("plot.omitted_lanes", lang, number=omitted)
            scene.add(Label(-indent, chart.lanes_bottom + 0.45, text, palette.muted, "left", gid="omitted"))
        y = chart.lanes_bottom + chart.action_rows * LINE_HEIGHT + gap
        descriptions += [
            comparison.titles[side],
            describe_failcounts(chart.timeline, lang, chart.all_blocks, chart.start),
        ]
    charts[0].add_key(scene, key, y)
    _add_lines(scene, notes, Label(-indent, y + len(key) * LINE_HEIGHT + _MARGIN_EM, "", None, "left", 1, gid="note"))
    for artist in charts[0].draw([scene.marks]):
        artist.set_in_layout(True)  # Notebooks crop the figure to these artists.
    select_fonts(ax.texts)
    ax.set_label("\n".join([*descriptions, *(entry.text for entry in entries if entry.gid == "recent"), *paragraphs]))
    return figure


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
    """Leave gaps for the labels, which the lower of two thresholds would otherwise strike through."""
    labels = sorted(mark.rect._replace(height=0.9) for mark in marks if isinstance(mark, Label))
    for mark in marks:
        if not (isinstance(mark, Rule) and mark.gid.startswith("threshold:")):
            yield mark
            continue
        left, y = mark.start
        gaps = [rect for rect in labels if rect.is_crossed_by(mark.start, mark.end)]
        for x, width in [*((rect.x, rect.width) for rect in gaps), (mark.end[0], 0)]:
            if x - width / 2 > left + 0.3:
                yield mark._replace(start=(left, y), end=(x - width / 2, y))
            left = x + width / 2


def _list_outage_spans(charts: Sequence[_AlignedChart], common: list[float], times: Sequence[float]) -> list[Span]:
    """Return spans on the shared axis that give each recovery a width in proportion to its duration."""
    longest = max((late - early for chart in charts for early, late in chart.list_recoveries()), default=0)
    em_per_second = min(_MAX_OUTAGE_EM, 0.45 * charts[0].width / len(common)) / max(longest, 10)
    spans = []
    for chart in charts:
        for recovery in chart.list_recoveries():
            first, last = (chart.convert_time(time, common) for time in recovery)
            parts = pairwise(time for time in times if first <= time <= last)
            spans += [Span(early, late, (late - early) * em_per_second) for early, late in parts]
    return spans


def _align_scales(charts: Sequence[_AlignedChart]) -> list[TimeScale]:
    """Return the scale of each chart, on which corresponding anchors have the same position."""
    periods = [[late - early for early, late in pairwise([*chart.anchors, chart.timeline.end])] for chart in charts]
    *common, end = (round(time, 3) for time in accumulate(map(max, *periods), initial=0))
    common = [round(time + index * MILLISECOND, 3) for index, time in enumerate(common)]  # Keep them distinct.
    end, width = end + len(common) * MILLISECOND, charts[0].width
    times = sorted({chart.convert_time(time, common) for chart in charts for time in chart.times})
    outages = _list_outage_spans(charts, common, times)
    for is_crowded in (False, True):
        spans = list(outages)
        for chart in charts:
            own = list(chart.list_essential_spans() if is_crowded else chart.list_spans(chart.state))
            spans += [
                span._replace(start=chart.convert_time(span.start, common), end=chart.convert_time(span.end, common))
                for span in own
            ]
        shared = fit_time(times, spans, [-inf, *common[1:]], end, width)
        if not shared.is_squeezed:
            break
    scales = []
    for chart in charts:
        now = chart.timeline.end
        knots = min(chart.times, default=now) - MILLISECOND / 2, *chart.times, now + MILLISECOND / 2
        positions = 0, *(shared.locate(chart.convert_time(time, common)) for time in chart.times), width
        scales.append(TimeScale(knots, positions, width, now, is_squeezed=is_crowded))
    return scales


def _list_key(charts: Sequence[_AlignedChart], scales: Sequence[TimeScale], action_count: int) -> list[KeyEntry]:
    """Return the key of both charts, starting with what a small figure must not omit."""
    lang = charts[0].lang
    entries = [each for chart, scale in zip(charts, scales, strict=True) for each in chart.list_key(scale, chart.state)]
    thresholds = dict.fromkeys(lane.threshold.current for chart in charts for lane in chart.blocks[0].lanes[:1])
    text = translate("plot.threshold", lang, threshold=" → ".join(str(each or "∞") for each in thresholds))
    threshold = KeyEntry(text, "dashed" if any(thresholds) else "", gid="threshold")
    entries = [threshold if entry.gid == "threshold" else entry for entry in entries]
    entries.sort(key=lambda entry: (entry.gid != "skipped", not entry.swatch))
    if action_count > MAX_ACTIONS:
        text = translate("plot.recent_actions", lang, shown=MAX_ACTIONS, total=action_count)
        entries.insert(0, KeyEntry(text, color=charts[0].palette.text, gid="recent"))
    return list(dict.fromkeys(entries))


def _arrange_rows(
    charts: Sequence[_AlignedChart], entries: Sequence[KeyEntry], height: float | None
) -> tuple[list[list[KeyEntry]], float, float]:
    """Give all lanes the same height, dropping details until they fit.

    Return the rows of the key, the gap below each chart, and the total height without titles.
    """
    key = charts[0].wrap_key(entries)
    least_key_rows = int(any(entry.gid in ("recent", "skipped") for entry in entries))
    has_several_services = charts[0].has_several_services
    least_duration_rows = 0 if has_several_services else 1
    layouts = [
        (_THIN_LANE_EM if has_several_services else _ROOMY_LANE_EM, 1, 2, len(key), 0.5),
        (_THIN_LANE_EM, least_duration_rows, 1, len(key), 0.4),
        (MIN_LANE_EM, least_duration_rows, 1, 1, 0.1),
        (MIN_LANE_EM, least_duration_rows, 1, least_key_rows, 0.05),
    ]
    for least, duration_rows, action_rows, key_rows, gap in layouts:
        for chart in charts:
            chart.duration_rows, chart.action_rows = duration_rows, action_rows
        labels = len(charts) * (action_rows * LINE_HEIGHT + gap) + key_rows * LINE_HEIGHT
        if height is None or _measure_lane(charts, height - labels) >= least:
            break
    else:
        assert height is not None
        notes = _reduce_blocks(charts, height - labels)
        if notes:
            labels += (1 - key_rows) * LINE_HEIGHT
            key, key_rows = charts[0].wrap_key([*_reduce_blocks(charts, height - labels), *entries]), 1

    lane_height = _THIN_LANE_EM if has_several_services else _DEFAULT_LANE_EM
    if height is not None:
        lane_height = min(max(_measure_lane(charts, height - labels), MIN_LANE_EM), _MAX_LANE_EM)
    total = labels
    for chart in charts:
        chart.lane_height, chart.is_roomy = lane_height, lane_height >= _ROOMY_LANE_EM and not has_several_services
        total += chart.measure_strips() + count_lanes(chart.blocks) * lane_height
    return key[:key_rows], gap, max(height or 0, total)


def _measure_lane(charts: Sequence[_AlignedChart], room: float) -> float:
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
    fullest = max(charts, key=lambda chart: count_failures(chart.all_blocks) - count_failures(chart.blocks))
    return [note for note in fullest.list_omissions(fullest.blocks) if note.color]
