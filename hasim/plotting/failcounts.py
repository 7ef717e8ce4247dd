"""The timeline: a strip for the service, and optionally one for the votes, above the fail counts."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from functools import partial
from itertools import groupby, pairwise
from math import inf
from typing import Any, Final, NamedTuple
from weakref import WeakKeyDictionary

from matplotlib.artist import Artist
from matplotlib.axes import Axes
from matplotlib.cbook import normalize_kwargs
from matplotlib.colors import to_hex
from matplotlib.lines import Line2D
from matplotlib.text import Text
from matplotlib.ticker import MaxNLocator
from matplotlib.transforms import Affine2D

from hasim.cib import INFINITY
from hasim.i18n import translate
from hasim.plotting._axes import (
    SMALL_FONT_SCALE,
    blend,
    check_axes,
    create_axes,
    finish_axes,
    get_background,
    get_font_size,
    get_palette,
    get_size,
    get_title,
    measure_text,
    shorten_text,
)
from hasim.plotting._marks import DASHED, LINE_HEIGHT, Box, Curve, Label, Mark, Rect, Scene, draw_marks, format_gid
from hasim.plotting._sugiyama import Point
from hasim.plotting._time_axis import (
    Period,
    fit_label,
    format_service,
    get_node_colors,
    get_series_colors,
    list_service_periods,
    resolve_source,
)
from hasim.replay.replay import Replay
from hasim.replay.timeline import ThresholdInterval, Timeline
from hasim.views.cluster import ClusterView
from hasim.views.labels import abbreviate_list
from hasim.views.timeline_series import Moment, build_failcount_series, describe_downtime, describe_failcounts

# These lengths are multiples of the font size.
_STRIP_HEIGHT, _STRIP_PITCH, _MIN_OUTAGE_WIDTH, _BASELINE, _CURRENT_LABEL_WIDTH = 1.6, 3.1, 0.2, 0.5, 3.4
_MIN_SECONDS: Final = 20
_LEAD_IN_FRACTION: Final = 0.2
_LINE_STYLES: Final = ("-", "--", ":", "-.")
_CURSOR_STYLE, _THRESHOLD_STYLE, _ZERO_STYLE, _FIRST_SERIES_STYLE = range(4)


class _Series(NamedTuple):
    resource: str
    node: str
    points: list[tuple[float, int]]
    thresholds: list[ThresholdInterval]
    style: dict[str, Any]


_SERIES: Final[WeakKeyDictionary[Artist, list[_Series]]] = WeakKeyDictionary()
"""The data behind each drawn artist, so that the plot can be rescaled when another session is added to its Axes."""


def suggest_size(source: Replay | Timeline) -> tuple[float, float]:
    """Return a suitable figure size in inches."""
    return 6.0, 3.2 if len(build_failcount_series(resolve_source(source, None)[0])) < 6 else 4.0


def plot_failcounts(
    source: Replay | Timeline,
    *,
    ax: Axes | None = None,
    lang: str | None = None,
    legend: bool = True,
    label: str | None = None,
    votes: bool = False,
    moments: Sequence[Moment] = (),
    since: float = inf,
    **style: Any,
) -> Axes:
    """Plot a session or timeline up to its end, or up to each of the `moments`. See `PlotAccessor.failcounts`."""
    timeline, lang = resolve_source(source, lang, 0)
    style = normalize_kwargs(style, Line2D)
    Line2D([], [], **style)  # Fail before a figure is created.
    ax = create_axes(suggest_size(timeline)) if ax is None else check_axes(ax)
    earlier: list[_Series] = []
    for artist in ax.get_children():
        if artist in _SERIES:
            earlier = _SERIES.pop(artist)
            artist.remove()
    series = [*earlier, *_list_series(ax, timeline, lang, label, style, len(earlier))]
    alt_text = describe_failcounts(timeline, lang)
    if earlier:
        timeline = Timeline(timeline.start, max(item.points[-1][0] for item in series))
    layout = _TimelineLayout(ax, timeline, series, lang, votes=votes)
    times = [moment.locate(timeline) for moment in moments]
    layout.label_axes(times or [timeline.end])
    marks = [
        layout.list_marks(time, moment.view, moment.since / 1000, legend=legend)
        for time, moment in zip(times, moments, strict=True)
    ] or [layout.list_marks(timeline.end, None, since, legend=legend)]
    artists = draw_marks(ax, marks, layout.to_data + ax.transData, layout.styles)
    if not moments:  # The user can edit this plot.
        _SERIES.update(dict.fromkeys(artists, series))
        for event in ("xlim_changed", "ylim_changed"):
            ax.callbacks.connect(event, partial(_clip_artists, artists))
    title = (earlier and get_title(ax)) or translate("plot.failcounts.title", lang)
    return finish_axes(ax, title, f"{ax.get_label()} {alt_text}" if earlier else alt_text)


def _clip_artists(artists: Sequence[Artist], ax: Axes) -> None:
    """Hide what lies outside the limits that the user has set."""
    for artist in artists:
        if isinstance(artist, Text):
            artist.set_visible(ax.bbox.padded(1).contains(*artist.get_transform().transform(artist.get_position())))
        else:
            artist.set_clip_on(True)


def _list_series(
    ax: Axes, timeline: Timeline, lang: str, label: str | None, style: dict[str, Any], offset: int
) -> Iterator[_Series]:
    """Yield the lines of a session. `offset` is the number of lines that the Axes already has."""
    colors, cycle = get_node_colors(ax, timeline), get_series_colors(ax)
    series = build_failcount_series(timeline) or {("", ""): [(timeline.start, 0), (timeline.end, 0)]}
    for index, ((resource, node), points) in enumerate(series.items()):
        key = "plot.failcounts.series" if node else "plot.failcounts.empty"
        name = translate(key, lang, resource=resource, node=node)
        rank = offset + [other for other, at in series if at == node].index(resource)
        is_compared = offset or label is not None
        defaults = {
            "color": cycle[(offset + index) % len(cycle)] if is_compared else colors.get(node, get_palette(ax).muted),
            "linestyle": _LINE_STYLES[rank % len(_LINE_STYLES)],
            "linewidth": 1.8,
            "drawstyle": "steps-post",
            "label": name if label is None else label if len(series) == 1 else f"{label}: {name}",
        }
        owners = [resource] if node else timeline.primitives
        yield _Series(
            resource, node, points, [row for row in timeline.thresholds if row.resource in owners], defaults | style
        )


def _list_vote_periods(ax: Axes, timeline: Timeline, lang: str) -> Iterator[Period]:
    """Yield the votes of the partitions, in the color of the quorate or else the largest one."""

    def count_votes(time: float) -> list[tuple[bool, int, int]]:
        rows = (
            row.membership for row in timeline.membership if row.start <= time and (row.end is None or time < row.end)
        )
        return sorted({(state == "quorate", votes, total) for state, votes, total in rows if total}, reverse=True)

    times, palette = sorted({row.start for row in timeline.membership}), get_palette(ax)
    words = {True: "plot.history.votes.quorate", False: "plot.history.votes.inquorate"}
    join = translate("list.separator", lang).join
    changes = [(next(run), counts) for counts, run in groupby(times, count_votes)]
    ends = [*(time for time, _ in changes[1:]), timeline.end]
    for (start, counts), end in zip(changes, ends, strict=False):
        if not counts:
            continue
        labels = (
            join(f"{votes}/{total} {translate(words[quorate], lang)}" for quorate, votes, total in counts),
            join(f"{votes}/{total}" for _, votes, total in counts),
            join(str(votes) for _, votes, _ in counts),
        )
        is_quorate, votes, total = counts[0]
        is_whole = votes == total and len(counts) == 1
        fill = blend(ax, palette.ok, 0.3 if is_whole else 0.14) if is_quorate else blend(ax, palette.warning, 0.4)
        yield Period(start, end, labels, fill, f"votes:{votes}")


class _TimelineLayout:
    """The scales of the timeline, which all moments share."""

    def __init__(self, ax: Axes, timeline: Timeline, series: list[_Series], lang: str, *, votes: bool) -> None:
        self.ax, self.timeline, self.series, self.lang, self.palette = ax, timeline, series, lang, get_palette(ax)
        self.width, self.height = (length / get_font_size() for length in get_size(ax))
        self.strips: list[tuple[str, list[Period]]] = []
        if timeline.service_spans:
            self.strips.append((format_service(timeline, lang), list(list_service_periods(ax, timeline, lang))))
        if votes:
            self.strips.append((translate("plot.votes", lang), list(_list_vote_periods(ax, timeline, lang))))
        del self.strips[max(0, int((self.height - 4) / _STRIP_PITCH)) :]
        self.top = len(self.strips) * _STRIP_PITCH + 1.4
        self.left, self.right = self._choose_time_range()

        counts = {count for item in series for _, count in item.points}
        thresholds = {row.threshold for item in series for row in item.thresholds}
        largest = max([1, *(count for count in counts if count < INFINITY)])
        self.linear_max = max([largest, *(value for value in thresholds if value <= max(10, 3 * largest))])
        beyond = sorted(value for value in counts | thresholds if value > self.linear_max)
        self.levels = {value: self.linear_max * (1 + 0.5 * rank) for rank, value in enumerate(beyond, 1)}
        self.highest = max([self.linear_max, *self.levels.values()])
        self.unit = max(1, self.height - _BASELINE - self.top - 1.3) / self.highest
        self.y_max = (self.height - _BASELINE) / self.unit
        self.to_data = (
            Affine2D().scale((self.right - self.left) / self.width, -1 / self.unit).translate(self.left, self.y_max)
        )
        self.styles: list[dict[str, Any]] = [
            {"color": self.palette.text, "linewidth": 1, "marker": "o", "markevery": [0], "zorder": 1.9},
            {"color": self.palette.muted, "linewidth": 0.8, "linestyle": DASHED, "zorder": 1.5},
            {"color": self.palette.muted, "linewidth": 1.8},
            *(item.style for item in series),
        ]

    def _choose_time_range(self) -> tuple[float, float]:
        used = max(0.7, 1 - (_CURRENT_LABEL_WIDTH if self.strips else 0.5) / self.width)
        left, span = self.timeline.start, max(_MIN_SECONDS, (self.timeline.end - self.timeline.start) / used)
        limits = [left, left + span, *(() if self.ax.get_autoscalex_on() else self.ax.get_xlim())]  # It may be shared.
        for first in self.timeline.service_spans[:1]:
            if first.nodes and left == first.start == 0 and first.end < 1000:  # Keep the initial state visible.
                limits.append(-_LEAD_IN_FRACTION * span)
        return min(limits), max(limits)

    def _locate(self, time: float, level: float = 0) -> Point:
        return (time - self.left) / (self.right - self.left) * self.width, (self.y_max - level) * self.unit

    def label_axes(self, times: Sequence[float]) -> None:
        """Set the limits and the ticks. The tick of INFINITY appears when a count reaches it."""
        ax, bins = self.ax, max(1, min(4, int(self.linear_max * self.unit / 1.3)))
        ax.set_gid("time")
        ax.set_xlim(self.left, self.right)
        ax.set_ylim(-_BASELINE / self.unit, self.y_max)
        ax.xaxis.set_major_locator(MaxNLocator(max(2, min(7, int(self.width / 5))), steps=[1, 2, 3, 5, 10]))
        ax.xaxis.set_major_formatter(lambda time, _: f"{time:.10g}" if time >= 0 else "")
        ax.set_xlabel(translate("plot.time", self.lang))
        values = MaxNLocator(bins, integer=True).tick_values(0, self.linear_max) if bins > 1 else (0, self.linear_max)
        limit = max(0, min([self.linear_max, *(level - 1 / self.unit for level in self.levels.values())]))
        ticks = {float(value): f"{value:.0f}" for value in values if 0 <= value <= limit}
        ticks |= {level: "∞" if value >= INFINITY else str(value) for value, level in self.levels.items()}
        ax.set_yticks(list(ticks), list(ticks.values()))
        for tick in ax.yaxis.majorTicks:
            tick.set_gid("count")
        if reached := [time for item in self.series for time, count in item.points if count >= INFINITY]:
            ax.yaxis.get_major_ticks()[-1].set_gid(format_gid("infinity", [time >= min(reached) for time in times]))
        ax.spines[["top", "right"]].set_visible(False)
        ax.spines["left"].set_bounds(0, self.linear_max)

    def list_marks(self, time: float, view: ClusterView | None, since: float, *, legend: bool) -> list[Mark]:
        """Return what has happened up to `time`. With a `view`, a cursor marks that time."""
        scene = Scene(self.ax, self.width, self.height)
        for row, (name, periods) in enumerate(self.strips):
            self._add_strip(scene, row * _STRIP_PITCH, name, periods, time)
        if self.strips:
            texts = describe_downtime(self.timeline, time, self.lang, since)
            scene.place(Label(self.width, 0.6, text, self.palette.error, "right", gid="downtime") for text in texts)
        scene.add(Label(0, self.top - 0.7, translate("plot.failcounts.axis", self.lang), align="left"))
        if view is not None:
            ends = ((self._snap(time), -_BASELINE / self.unit), (self._snap(time), self.highest))
            scene.add_line(Curve(ends, _CURSOR_STYLE, "cursor"), [self._locate(*end) for end in ends])
        lines = list(self._add_lines(scene, time, view))
        self._add_thresholds(scene, time)
        for text, color, corners in sorted(lines, key=lambda line: line[2][-1][1]) if legend else ():
            scene.place(self._list_line_labels(shorten_text(text, self.width - 1, SMALL_FONT_SCALE), color, corners))
        return scene.marks

    def _snap(self, time: float) -> float:
        """Round a time to a pixel, so that events in quick succession share their artists."""
        step = (self.right - self.left) / self.width / 12
        return self.timeline.end - step * int((self.timeline.end - time) / step)

    def _add_strip(self, scene: Scene, top: float, name: str, periods: Sequence[Period], time: float) -> None:
        scene.add(Label(0, top + 0.6, shorten_text(name, 0.4 * self.width, SMALL_FONT_SCALE), align="left"))
        y = top + 1.25 + _STRIP_HEIGHT / 2
        scene.reserve(Rect(self.width / 2, y, self.width, _STRIP_HEIGHT))
        visible = [period for period in periods if period.start <= time and period.end >= self.left]
        for period in visible:
            is_down = period.fill == self.palette.error
            left = (
                0 if period is periods[0] and not (period.start or is_down) else max(0, self._locate(period.start)[0])
            )
            width = max(self._locate(min(period.end, self._snap(time)))[0] - left, _MIN_OUTAGE_WIDTH)
            rect = Rect(left + width / 2, y, width, _STRIP_HEIGHT)
            is_current = period is visible[-1] and period.end >= time
            gid = f"current-{period.gid}" if is_current else period.gid
            scene.marks.append(Box(rect, period.fill, zorder=2.1 if is_down else 2, gid=gid))
            if text := fit_label(period.labels, width - 0.4, SMALL_FONT_SCALE):
                scene.marks.append(Label(left + 0.3, y, text, get_background(self.ax) if is_down else None, "left"))
            elif is_current:  # It has only just begun.
                x = left + width + 0.25
                if text := fit_label(period.labels, self.width + 1 - x, SMALL_FONT_SCALE):
                    scene.marks.append(Label(x, y, text, period.fill if is_down else None, "left"))

    def _add_lines(self, scene: Scene, time: float, view: ClusterView | None) -> Iterator[tuple[str, Any, list[Point]]]:
        """Add the fail counts, and yield the label, the color and the corners of each line."""
        counts = {item.id: item.fail_counts for item in view.resources} if view else {}
        curves = []
        for style, item in enumerate(self.series, _FIRST_SERIES_STYLE):
            points = item.points
            if view is not None:  # Several events can share a millisecond, so only the view has the current count.
                current = counts.get(item.resource, {}).get(item.node, 0)
                points = [(at, count) for at, count in points[:-1] if at < time or (at == time and count == current)]
                points.append((self._snap(time), current))
            if not item.node or any(count for _, count in points):
                levels = tuple((at, self.levels.get(count, count)) for at, count in points)
                curves.append(Curve(levels, style, f"failcount:{item.resource}@{item.node}" if item.node else "zero"))
        for curve in curves or [Curve(((self.timeline.start, 0), (self._snap(time), 0)), _ZERO_STYLE, "zero")]:
            corners = [self._locate(*curve.points[0])]
            for x, y in (self._locate(*point) for point in curve.points):
                corners += [(x, corners[-1][1]), (x, y)]
            scene.add_line(curve, corners)
            properties = self.styles[curve.style]
            color = to_hex(properties["color"])
            yield properties.get("label", translate("plot.failcounts.empty", self.lang)), color, corners

    def _list_line_labels(self, text: str, color: str, corners: list[Point]) -> Iterator[Label]:
        """Yield positions along the horizontal parts of a line, from the highest to the lowest."""
        width = measure_text(text, SMALL_FONT_SCALE)
        plateaus = sorted(
            {(a[1], a[0], b[0]) for a, b in pairwise(corners) if a[1] == b[1]}
            | {(corners[-1][1], corners[-1][0], corners[-1][0])}
        )
        raised = [plateau for plateau in plateaus if plateau[0] < self._locate(0)[1]]
        for offsets in ((-0.75, 0.8), (0.8 + LINE_HEIGHT, -0.75 - LINE_HEIGHT, 0.8 + 2 * LINE_HEIGHT)):
            for y, left, right in (raised or plateaus)[:6]:
                for x in (left + 0.3, right - width - 0.4, left - width - 0.4, right + 0.4):
                    if x > 0 and x + width <= self.width:
                        yield from (Label(x, y + offset, text, color, "left") for offset in offsets)
        yield Label(self.width - 0.6, plateaus[0][0] + 0.8, text, color, "right")

    def _add_thresholds(self, scene: Scene, time: float) -> None:
        """Add the thresholds. A label names its resources, unless it applies to all that are plotted."""
        periods, owners = defaultdict(set), defaultdict(set)
        for row in (row for item in self.series for row in item.thresholds if row.start <= time):
            end = self.right if row.end is None or row.end > time else row.end
            periods[row.threshold].add((max(row.start, self.timeline.start), end))
            owners[row.threshold].add(row.resource)
        plotted = {item.resource for item in self.series if item.node}.union(*owners.values())
        for value, spans in sorted(periods.items(), reverse=True):
            level, covered = self.levels.get(value, value), self.left
            for start, end in sorted(spans):
                if end > covered:  # Overlapping dashed lines would look solid.
                    ends, covered = ((max(start, covered), level), (end, level)), end
                    scene.add_line(
                        Curve(ends, _THRESHOLD_STYLE, f"threshold:{value}"), [self._locate(*at) for at in ends]
                    )
            x, y = self._locate(min(spans)[0], level)
            names = "" if owners[value] == plotted else abbreviate_list(sorted(owners[value]), 2, self.lang)
            texts = [f"migration-threshold ({names})", names] if names else ["migration-threshold"]
            for text in texts:
                right = self.width - measure_text(text, 1)
                if scene.place(
                    Label(at, y - 0.65, text, self.palette.muted, "left") for at in (min(x + 0.3, right), right)
                ):
                    break
