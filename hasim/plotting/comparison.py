"""The fail count timelines of a session and its alternative, with their actions aligned.

Both are laid out on a common clock, on which the period after each action lasts as long as in the slower session. Equal
delays after an action therefore have equal widths. Lengths are multiples of the font size, and y points down.
"""

from __future__ import annotations

from bisect import bisect_right
from collections import defaultdict
from collections.abc import Iterator, Sequence
from itertools import accumulate, pairwise
from math import inf
from typing import Final, Protocol

from matplotlib.axes import Axes
from matplotlib.figure import Figure

from hasim.i18n import translate
from hasim.plotting._axes import create_figure, get_font_size, resolve_figsize, select_fonts, wrap_text
from hasim.plotting._marks import LINE_HEIGHT, Label, Mark, Rule, Scene
from hasim.plotting._time_axis import KeyEntry, measure_label
from hasim.plotting._time_scale import MILLISECOND, Span, TimeScale, fit_time
from hasim.plotting.failcounts import LaneChart, LaneState, measure_names
from hasim.replay.history.timeline import Timeline
from hasim.replay.replay import Replay
from hasim.views.alt_text import describe_failcounts
from hasim.views.timeline_series import ClientSeries, StepSeries, build_resource_series

MAX_ACTIONS: Final = 10
_DEFAULT_WIDTH_EM, _MARGIN_EM, _TEXT_LINE_EM, _MAX_OUTAGE_EM = 50, 0.4, 1.3, 7
_MIN_LANE_EM, _THIN_LANE_EM, _ROOMY_LANE_EM, _DEFAULT_LANE_EM, _MAX_LANE_EM = 1.4, 1.7, 2.9, 3.4, 4.5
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


class _AlignedChart(LaneChart):
    """One of the timelines. `anchors` are its start and the times of the visible actions, in seconds."""

    labels_every_action = True

    def __init__(self, ax: Axes, timeline: Timeline, comparison: ComparisonLike, side: int, indent: float) -> None:
        times = [pair[side] for pair in dict.fromkeys(comparison.action_times[-MAX_ACTIONS:])]
        anchors = [time - _TIE_SECONDS * times[index + 1 :].count(time) for index, time in enumerate(times)]
        start = anchors[0] if len(comparison.action_times) > MAX_ACTIONS else -inf
        series = build_resource_series(timeline, comparison.primitive)
        client = _restrict_outages(series.client, timeline, comparison.resource)
        series = series._replace(client=client).crop(start, timeline.end)
        unused = defaultdict(list)
        for time, anchor in zip(times, anchors, strict=True):
            unused[time].append(anchor)
        actions = [
            each._replace(time=unused[each.time].pop(0)) if unused[each.time] else each for each in series.actions
        ]
        super().__init__(ax, timeline, comparison.lang, indent, series._replace(actions=tuple(actions)))
        self.anchors = [timeline.start - MILLISECOND, *anchors]
        self.nodes, self.has_clock = list(timeline.nodes), False
        self.is_roomy, self.key_rows, self.duration_rows, self.lane_height = False, 0, 1, 0
        self.times = sorted({*self.list_changes(series), *anchors, *(each.time for each in actions)})

    def convert_time(self, time: float, common: Sequence[float]) -> float:
        """Return a time on the clock on which the anchors are at the `common` times."""
        index = max(bisect_right(self.anchors, time) - 1, 0)
        return round(common[index] + time - self.anchors[index], 3)

    def list_recoveries(self) -> Iterator[tuple[float, float]]:
        """Yield the start and end of each outage that ended before the next action."""
        for start, end, status in self.series.client.status.list_periods():
            if status == "down" and end < inf and not any(start < time <= end for time in self.anchors):
                yield start, end

    def list_essential_spans(self) -> Iterator[Span]:
        """Yield the room for the verbs and the current state, and a little for everything else."""
        for span in self.list_spans(self.series):
            yield span if span.end == inf else span._replace(width=min(span.width, 0.3))
        for action, following in pairwise(self.series.actions):
            yield Span(action.time, following.time, max(2.9, measure_label(self.label_verb(action)) + 0.6), False)


def _restrict_outages(client: ClientSeries, timeline: Timeline, resource: str) -> ClientSeries:
    """Return a strip with the outages that the titles count, which are those of `resource` and not of its service."""
    if not resource:
        return client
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
    indent, text_width = max(measure_names(each.nodes) for each in timelines), width - 2 * _MARGIN_EM
    ax = figure.add_axes(((_MARGIN_EM + indent) / width, 0, (text_width - indent) / width, 1))
    ax.set_axis_off()
    charts = [_AlignedChart(ax, timeline, comparison, side, indent) for side, timeline in enumerate(timelines)]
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
    highest = max(chart.find_highest_count(scale) for chart, scale in zip(charts, scales, strict=True))
    for side, (chart, scale) in enumerate(zip(charts, scales, strict=True)):
        style = Label(-indent, y, "", palette.accent if side else None, "left", 1, bold=True, gid="title")
        chart.height = height
        chart.place_rows(_add_lines(scene, titles[side], style))
        scene.marks += _interrupt_thresholds(chart.list_marks(scale, LaneState(chart.series, ()), highest))
        if omitted := len(chart.series.nodes) - len(chart.nodes):
            text = translate("plot.omitted_lanes", lang, number=omitted)
            scene.add(Label(-indent, chart.lanes_bottom + 0.45, text, palette.muted, "left", gid="omitted"))
        y = chart.lanes_bottom + chart.action_rows * LINE_HEIGHT + gap
        descriptions += [comparison.titles[side], describe_failcounts(chart.timeline, lang, chart.series)]
    charts[0].add_key(scene, key, y)
    _add_lines(scene, notes, Label(-indent, y + len(key) * LINE_HEIGHT + _MARGIN_EM, "", None, "left", 1, gid="note"))
    for artist in charts[0].draw([scene.marks]):
        artist.set_in_layout(True)  # Notebooks crop the figure to these artists.
    select_fonts(ax.texts)
    ax.set_label("\n".join([*descriptions, *(entry.text for entry in entries if entry.gid == "recent"), *paragraphs]))
    return figure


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
            own = list(chart.list_essential_spans() if is_crowded else chart.list_spans(chart.series))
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
    entries = [
        each for chart, scale in zip(charts, scales, strict=True) for each in chart.list_key(scale, chart.series, ())
    ]
    thresholds = dict.fromkeys(chart.series.threshold.current for chart in charts)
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
    key, most = charts[0].wrap_key(entries), max(len(chart.nodes) for chart in charts)
    charts[0].place_rows(0)
    least_key_rows = int(any(entry.gid in ("recent", "skipped") for entry in entries))
    layouts = [
        (_ROOMY_LANE_EM, 2, len(key), 0.5, most),
        (_THIN_LANE_EM, 1, len(key), 0.4, most),
        (_MIN_LANE_EM, 1, 1, 0.1, most),
        *((_MIN_LANE_EM, 1, least_key_rows, 0.05, capacity) for capacity in range(most, 1, -1)),
    ]
    for least, action_rows, key_rows, gap, capacity in layouts:
        fixed = len(charts) * (charts[0].lanes_top + action_rows * LINE_HEIGHT + gap) + key_rows * LINE_HEIGHT
        lanes = sum(min(len(chart.nodes), capacity) for chart in charts)
        lane_height = _DEFAULT_LANE_EM if height is None else (height - fixed) / lanes
        if lane_height >= least:
            break
    lane_height = min(max(lane_height, _MIN_LANE_EM), _MAX_LANE_EM)
    for chart in charts:
        chart.nodes, chart.action_rows = chart.select_nodes(capacity), action_rows
        chart.lane_height, chart.is_roomy = lane_height, lane_height >= _ROOMY_LANE_EM
    return key[:key_rows], gap, max(height or 0, fixed + lanes * lane_height)
