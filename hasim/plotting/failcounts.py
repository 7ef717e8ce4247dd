"""The fail-count timeline."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping, Sequence
from math import ceil

from matplotlib.artist import Artist
from matplotlib.axes import Axes
from matplotlib.collections import LineCollection
from matplotlib.lines import Line2D
from matplotlib.patches import Patch
from matplotlib.ticker import MaxNLocator

from hasim.cib import INFINITY
from hasim.i18n import translate
from hasim.plotting._axes import (
    check_axes,
    create_axes,
    finish_axes,
    get_font_size,
    get_palette,
    get_size,
    measure_text,
    shorten_text,
)
from hasim.plotting._time_axis import (
    draw_actions,
    draw_outages,
    get_action_height,
    get_node_colors,
    get_points_per_second,
    resolve_source,
    set_time_axis,
)
from hasim.replay.replay import Replay
from hasim.replay.timeline import ThresholdInterval, Timeline
from hasim.views.timeline_series import build_failcount_series, describe_failcounts, describe_outages

_Series = Mapping[tuple[str, str], Sequence[tuple[float, int]]]
_LINE_STYLES = ("-", "--", ":", "-.")
_MARKERS = "osD^P"


def suggest_size(source: Replay | Timeline) -> tuple[float, float]:
    """Return a suitable figure size in inches."""
    return 6.4, 3.2 if len(build_failcount_series(resolve_source(source, None)[0])) < 6 else 4.0


def plot_failcounts(
    source: Replay | Timeline, *, ax: Axes | None = None, lang: str | None = None, label_actions: bool = True
) -> Axes:
    """Plot the fail count of each resource on each node over time.

    Dashed lines show ``migration-threshold`` while it is set, bands show service outages, and triangles mark user
    actions and fencing.

    Parameters
    ----------
    source : Session or Timeline
        The history to plot.
    ax : matplotlib.axes.Axes, optional
        The Axes to draw on. By default, a new figure is created.
    lang : {"en", "ja"}, optional
        The language of the labels. Defaults to the session's language.
    label_actions : bool, default True
        Whether to name the actions above the plot.

    Returns
    -------
    matplotlib.axes.Axes
        x is in simulated seconds and y is the fail count. INFINITY, and a threshold far above all counts, have their
        own labeled levels above a break in the axis. Each line has the gid ``failcount:RESOURCE@NODE``.

    Examples
    --------
    >>> from hasim import Session
    >>> session = Session("tutorial")
    >>> session.kill("httpd")
    >>> plot_failcounts(session).lines[0].get_label()
    'httpd on node1'
    """
    timeline, lang = resolve_source(source, lang)
    ax = create_axes(suggest_size(timeline)) if ax is None else check_axes(ax)
    series = build_failcount_series(timeline)
    resources = {resource for resource, _ in series} or set(timeline.primitives)
    thresholds = [row for row in timeline.thresholds if row.resource in resources]
    counts = {count for points in series.values() for _, count in points}
    linear_max, levels = _assign_levels(counts, {row.threshold for row in thresholds})

    set_time_axis(ax, timeline, lang)
    lines = _draw_series(ax, timeline, series, levels, lang)
    outage_label = describe_outages(timeline, lang)
    columns, rows = _fit_legend(ax, [*(str(line.get_label()) for line in lines), *filter(None, [outage_label])])

    # The legend and the labels stay inside the Axes, so that no layout engine is needed.
    height, size = get_size(ax)[1], get_font_size("small")
    reserved = rows * 1.35 * size + 2 + (get_action_height() if label_actions and timeline.actions else 0)
    top = max(0.4, 1 - reserved / height)
    highest = max([linear_max, *levels.values()])
    unit = max(top * height - size - 9, 0.2 * height) / highest
    ax.set_ylim(-4 / unit, (height - 4) / unit)
    _set_count_axis(ax, linear_max, levels, unit, lang)
    _draw_thresholds(ax, timeline, thresholds, resources, levels, unit)
    draw_actions(ax, timeline, lang, top, labels=label_actions)
    _draw_legend(ax, lines, draw_outages(ax, timeline, lang, top), columns, rows, lang)
    return finish_axes(ax, translate("plot.failcounts.title", lang), describe_failcounts(timeline, lang))


def _assign_levels(counts: set[int], thresholds: set[int]) -> tuple[int, dict[int, float]]:
    """Return the maximum of the linear scale, and the y position of each value above that maximum."""
    largest = max([1, *(count for count in counts if count < INFINITY)])
    linear_max = max([largest, *(value for value in thresholds if value <= max(10, 3 * largest))])
    beyond = sorted(value for value in counts | thresholds if value > linear_max)
    return linear_max, {value: linear_max * (1 + 0.6 * rank) for rank, value in enumerate(beyond, 1)}


def _set_count_axis(ax: Axes, linear_max: int, levels: Mapping[int, float], unit: float, lang: str) -> None:
    bins = max(1, min(5, int(linear_max * unit / get_font_size())))
    values = MaxNLocator(bins, integer=True).tick_values(0, linear_max) if bins > 1 else (0, linear_max)
    highest = max(0, min([linear_max, *(level - get_font_size() / unit for level in levels.values())]))
    ticks = {float(value): f"{value:.0f}" for value in values if 0 <= value <= highest}
    ticks |= {level: "INFINITY" if value >= INFINITY else str(value) for value, level in levels.items()}
    ax.set_yticks(list(ticks), list(ticks.values()))
    ax.set_ylabel(translate("plot.failcounts.axis", lang))
    if levels:
        x, y, step = 3 / get_size(ax)[0], 1.3 * linear_max, 1.2 / unit
        slashes = [[(-x, y + shift - step), (x, y + shift + step)] for shift in (-step, step)]
        color = ax.spines["left"].get_edgecolor()
        axis_break = LineCollection(slashes, transform=ax.get_yaxis_transform(), color=color, lw=0.8, clip_on=False)
        ax.add_collection(axis_break, autolim=False)


def _draw_series(ax: Axes, timeline: Timeline, series: _Series, levels: Mapping[int, float], lang: str) -> list[Line2D]:
    if not series:
        label = translate("plot.failcounts.empty", lang)
        return ax.plot([timeline.start, timeline.end], [0, 0], color=get_palette(ax).ok, label=label)
    colors = get_node_colors(ax, timeline)
    lines = []
    for index, ((resource, node), points) in enumerate(series.items()):
        lines += ax.step(
            [time for time, _ in points],
            [levels.get(count, count) for _, count in points],
            where="post",
            color=colors.get(node),
            linestyle=_LINE_STYLES[index % len(_LINE_STYLES)],
            marker=_MARKERS[index % len(_MARKERS)],
            markersize=4,
            markevery=[position for position, (_, count) in enumerate(points[:-1]) if count],
            label=translate("plot.failcounts.series", lang, resource=resource, node=node),
            gid=f"failcount:{resource}@{node}",
        )
    return lines


def _draw_thresholds(
    ax: Axes,
    timeline: Timeline,
    thresholds: Sequence[ThresholdInterval],
    resources: set[str],
    levels: Mapping[int, float],
    unit: float,
) -> None:
    by_value = defaultdict(list)
    for row in thresholds:
        by_value[row.threshold].append(row)
    color, size, width = get_palette(ax).muted, get_font_size("small"), get_size(ax)[0]
    ceiling, right = float("inf"), ax.get_xlim()[1]
    for value, rows in sorted(by_value.items(), reverse=True):
        y = levels.get(value, value)
        periods = sorted({(max(row.start, timeline.start), right if row.end is None else row.end) for row in rows})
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
        scale = get_points_per_second(ax)
        left = max(3, min((periods[0][0] - timeline.start) * scale, width - measure_text(label, size)))
        ax.text(timeline.start + left / scale, y + 3.5 / unit, label, size=size, color=color)
        ceiling = y


def _fit_legend(ax: Axes, labels: Sequence[str]) -> tuple[int, int]:
    """Return the column and row counts that keep the legend within about a third of the Axes height."""
    (width, height), size = get_size(ax), get_font_size("small")
    widths = sorted((measure_text(label, size) + 3.1 * size for label in labels), reverse=True)
    columns = max([1, *(count for count in range(1, len(widths) + 1) if sum(widths[:count]) <= width + size)])
    return columns, min(ceil(len(labels) / columns), max(ceil(3 / columns), int(height / (3.9 * size))))


def _draw_legend(ax: Axes, lines: list[Line2D], bands: Sequence[Artist], columns: int, rows: int, lang: str) -> None:
    handles: list[Artist] = list(lines)
    capacity, size = columns * rows - len(bands), get_font_size("small")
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
