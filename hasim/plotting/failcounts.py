"""The fail-count timeline."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping, Sequence
from functools import partial
from math import ceil
from typing import Any, Final

from matplotlib.artist import Artist
from matplotlib.axes import Axes
from matplotlib.cbook import normalize_kwargs
from matplotlib.collections import LineCollection
from matplotlib.colors import to_hex
from matplotlib.lines import Line2D
from matplotlib.patches import Patch
from matplotlib.text import Text
from matplotlib.ticker import MaxNLocator

from hasim.cib import INFINITY
from hasim.i18n import translate
from hasim.plotting._axes import (
    LabelUpdater,
    check_axes,
    create_axes,
    finish_axes,
    get_font_size,
    get_palette,
    get_size,
    get_small_font_size,
    get_title,
    measure_text,
    shorten_text,
)
from hasim.plotting._time_axis import (
    add_label,
    convert_to_points,
    draw_actions,
    draw_outages,
    get_action_height,
    get_node_colors,
    get_series_colors,
    place_label,
    resolve_source,
    set_time_axis,
)
from hasim.replay.replay import Replay
from hasim.replay.timeline import ThresholdInterval, Timeline
from hasim.views.timeline_series import build_failcount_series, describe_failcounts, describe_outages

STRIP_HEIGHT = 2.3
"""The height of a plot without failures in a combined figure, as a multiple of the font size."""
_DECORATIONS = ("outages", "action", "threshold", "axis-break")
_LINE_STYLES: Final = ("-", "--", ":", "-.")
_MARKERS = "osD^P"


class _CountLine(Line2D):
    """A line that keeps its data, so that the axis can be rescaled when another session is added to the Axes."""

    counts: Sequence[int] = ()
    thresholds: Sequence[ThresholdInterval] = ()
    resources: Sequence[str] = ()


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
    label_actions: bool = True,
    **style: Any,
) -> Axes:
    """Plot the fail counts of a session or timeline. See `PlotAccessor.failcounts`."""
    timeline, lang = resolve_source(source, lang)
    style = normalize_kwargs(style, Line2D)
    Line2D([], [], **style)  # Fail before a figure is created.
    ax = create_axes(suggest_size(timeline)) if ax is None else check_axes(ax)
    earlier = [line for line in ax.lines if isinstance(line, _CountLine)]
    for artist in ax.get_children() if earlier else ():
        if str(artist.get_gid()).startswith(_DECORATIONS):
            artist.remove()
    set_time_axis(ax, timeline, lang)
    lines = [*earlier, *_draw_series(ax, timeline, earlier, label, style, lang)]
    alt_text = describe_failcounts(timeline, lang)
    if earlier:
        timeline = Timeline(timeline.start, timeline.end)
    height, size = get_size(ax)[1], get_small_font_size()
    counts = {count for line in lines for count in line.counts}
    is_strip = counts == {0} and height < 2 * STRIP_HEIGHT * size
    thresholds = [] if is_strip else [row for line in lines for row in line.thresholds]
    linear_max, levels = _assign_levels(counts, {row.threshold for row in thresholds})
    for line in lines:
        line.set_ydata([levels.get(count, count) for count in line.counts])
    labeled = [line for line in ax.lines if not str(line.get_label()).startswith("_")]
    labels = [*(str(line.get_label()) for line in labeled), *filter(None, [describe_outages(timeline, lang)])]
    columns, rows = _fit_legend(ax, labels)

    # The legend and the labels stay inside the Axes, so that no layout engine is needed.
    reserved = legend * rows * 1.35 * size + 2 + (get_action_height() if label_actions and timeline.actions else 0)
    top = max(0.3, 1 - reserved / height)
    highest = max([linear_max, *levels.values()])
    unit = 2 * height if is_strip else max(top * height - size - 9, 0.2 * height) / highest
    ax.set_ylim(-4 / unit, (height - 4) / unit)
    _set_count_axis(ax, 0 if is_strip else linear_max, levels, unit)
    ax.set_ylabel("" if is_strip else translate("plot.failcounts.axis", lang))
    _draw_thresholds(ax, thresholds, {name for line in lines for name in line.resources}, levels, unit)
    draw_actions(ax, timeline, lang, top, labels=label_actions)
    bands = draw_outages(ax, timeline, lang, top)
    if legend:
        _draw_legend(ax, labeled, bands, columns, rows, lang)
    elif previous := ax.get_legend():
        previous.remove()
    title = (earlier and get_title(ax)) or translate("plot.failcounts.title", lang)
    return finish_axes(ax, title, f"{ax.get_label()} {alt_text}" if earlier else alt_text)


def _assign_levels(counts: set[int], thresholds: set[int]) -> tuple[int, dict[int, float]]:
    """Return the maximum of the linear scale, and the y position of each value above that maximum."""
    largest = max([1, *(count for count in counts if count < INFINITY)])
    linear_max = max([largest, *(value for value in thresholds if value <= max(10, 3 * largest))])
    beyond = sorted(value for value in counts | thresholds if value > linear_max)
    return linear_max, {value: linear_max * (1 + 0.6 * rank) for rank, value in enumerate(beyond, 1)}


def _set_count_axis(ax: Axes, linear_max: int, levels: Mapping[int, float], unit: float) -> None:
    bins = max(1, min(5, int(linear_max * unit / (1.2 * get_font_size()))))
    values = MaxNLocator(bins, integer=True).tick_values(0, linear_max) if bins > 1 else (0, linear_max)
    highest = max(0, min([linear_max, *(level - get_font_size() / unit for level in levels.values())]))
    ticks = {float(value): f"{value:.0f}" for value in values if 0 <= value <= highest}
    ticks |= {level: "INFINITY" if value >= INFINITY else str(value) for value, level in levels.items()}
    ax.set_yticks(list(ticks), list(ticks.values()))
    if levels:
        x, y, step = 3 / get_size(ax)[0], 1.3 * linear_max, 1.2 / unit
        slashes = [[(-x, y + shift - step), (x, y + shift + step)] for shift in (-step, step)]
        color = ax.spines["left"].get_edgecolor()
        axis_break = LineCollection(slashes, transform=ax.get_yaxis_transform(), color=color, lw=0.8, clip_on=False)
        axis_break.set_gid("axis-break")
        ax.add_collection(axis_break, autolim=False)


def _draw_series(
    ax: Axes, timeline: Timeline, earlier: list[_CountLine], label: str | None, style: dict[str, Any], lang: str
) -> list[_CountLine]:
    colors, lines = get_node_colors(ax, timeline), []
    if earlier:
        used = {to_hex(line.get_color()) for line in earlier}
        unused = sorted(get_series_colors(ax), key=lambda color: to_hex(color) in used)
        failed = dict.fromkeys([row.node for row in timeline.fail_counts] or [""])
        colors = {node: unused[index % len(unused)] for index, node in enumerate(failed)}
    series = build_failcount_series(timeline) or {("", ""): [(timeline.start, 0), (timeline.end, 0)]}
    for index, ((resource, node), points) in enumerate(series.items(), len(earlier)):
        times, counts = zip(*points, strict=True)
        name = translate(
            "plot.failcounts.series" if node else "plot.failcounts.empty", lang, resource=resource, node=node
        )
        line = _CountLine(
            times,
            [0] * len(times),
            drawstyle="steps-post",
            color=colors.get(node, get_palette(ax).ok),
            linestyle=_LINE_STYLES[index % len(_LINE_STYLES)],
            marker=_MARKERS[index % len(_MARKERS)] if node else "",
            markersize=4,
            markevery=[position for position, count in enumerate(counts[:-1]) if count],
            label=name if label is None else label if len(series) == 1 else f"{label}: {name}",
            gid=f"failcount:{resource}@{node}" if node else None,
        )
        line.set(**style)
        line.counts, line.resources = counts, [resource] if node else timeline.primitives
        line.thresholds = [row for row in timeline.thresholds if row.resource in line.resources]
        ax.add_line(line)
        lines.append(line)
    return lines


def _draw_thresholds(
    ax: Axes, thresholds: Sequence[ThresholdInterval], resources: set[str], levels: Mapping[int, float], unit: float
) -> None:
    by_value = defaultdict(list)
    for row in thresholds:
        by_value[row.threshold].append(row)
    color, size, width = get_palette(ax).muted, get_small_font_size(), get_size(ax)[0]
    ceiling, (left, right) = float("inf"), ax.get_xlim()
    for value, rows in sorted(by_value.items(), reverse=True):
        y = levels.get(value, value)
        periods = sorted({(max(row.start, left), right if row.end is None else row.end) for row in rows})
        merged = [periods[0]]  # Overlapping dashed lines would look solid.
        for start, end in periods[1:]:
            if end > merged[-1][1]:
                merged.append((max(start, merged[-1][1]), end))
        segments = [[(start, y), (end, y)] for start, end in merged]
        line = LineCollection(segments, color=color, ls="--", lw=0.9, zorder=1.8, gid=f"threshold:{value}")
        ax.add_collection(line, autolim=False)
        if (ceiling - y) * unit < size:
            continue
        names = list(dict.fromkeys(row.resource for row in rows))
        label = f"migration-threshold={value}"
        if set(names) != resources:
            owners = ", ".join(names) if len(names) < 3 else f"{names[0]} +{len(names) - 1}"
            label += f" ({shorten_text(owners, width - measure_text(label, size) - 2 * size, size)})"
        text = add_label(ax, y + 3.5 / unit, label, color=color, gid="threshold-label")
        arrange = partial(_arrange_threshold, ax, text, merged[0][0], merged[-1][1])
        ax.add_artist(LabelUpdater(arrange, "threshold-updater"))
        ceiling = y


def _arrange_threshold(ax: Axes, label: Text, start: float, end: float) -> None:
    (left, right), (bottom, top) = ax.get_xlim(), ax.get_ylim()
    limit = get_size(ax)[0] - measure_text(label.get_text(), float(label.get_fontsize()))
    is_visible = start < right and end > left and bottom < label.get_position()[1] < top
    place_label(ax, label, max(3, min(convert_to_points(ax, start), limit)) if is_visible else None)


def _fit_legend(ax: Axes, labels: Sequence[str]) -> tuple[int, int]:
    """Return the column and row counts that keep the legend within about a third of the Axes height."""
    (width, height), size = get_size(ax), get_small_font_size()
    widths = sorted((measure_text(label, size) + 3.1 * size for label in labels), reverse=True)
    columns = max([1, *(count for count in range(1, len(widths) + 1) if sum(widths[:count]) <= width + size)])
    return columns, min(ceil(len(labels) / columns), max(ceil(3 / columns), int(height / (3.9 * size))))


def _draw_legend(ax: Axes, lines: list[Line2D], bands: Sequence[Artist], columns: int, rows: int, lang: str) -> None:
    handles: list[Artist] = list(lines)
    capacity, size = columns * rows - len(bands), get_small_font_size()
    if len(lines) > capacity:
        highest = sorted(lines, key=lambda line: -line.get_path().get_extents().y1)[: capacity - 1]
        handles = [*highest, Patch(visible=False, label=translate("plot.more", lang, count=len(lines) - len(highest)))]
    handles += bands
    ax.legend(
        handles,
        [shorten_text(str(handle.get_label()), get_size(ax)[0] - 3 * size, size) for handle in handles],
        loc="upper left",
        ncols=columns,
        fontsize=size,
        frameon=False,
        bbox_to_anchor=(0.015, 1),
        borderaxespad=0,
        borderpad=0,
        columnspacing=0.8,
        handlelength=1.8,
        handletextpad=0.4,
        labelspacing=0.25,
    )
