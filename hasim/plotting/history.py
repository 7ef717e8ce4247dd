"""Plot resource placement over time."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from functools import partial
from math import inf
from typing import NamedTuple

import matplotlib as mpl
from matplotlib.axes import Axes
from matplotlib.collections import PolyCollection
from matplotlib.text import Text

from hasim.i18n import translate
from hasim.plotting._axes import (
    LabelUpdater,
    blend,
    check_axes,
    create_axes,
    finish_axes,
    get_background,
    get_font_size,
    get_palette,
    get_size,
    get_small_font_size,
    measure_text,
    shorten_text,
    show_message,
)
from hasim.plotting._time_axis import (
    add_label,
    convert_to_points,
    count_action_rows,
    draw_actions,
    fit_label,
    format_service,
    get_node_colors,
    get_row_height,
    list_service_periods,
    place_label,
    resolve_source,
    set_time_axis,
)
from hasim.replay.replay import Replay
from hasim.replay.timeline import Timeline
from hasim.views.timeline_series import PlacementSegment, build_placement_segments, describe_downtime, describe_history

LEAD_IN_FRACTION = 0.13
"""The space for the initial placement and its label, as a fraction of the elapsed time."""
MAX_LABEL_WIDTH = 9
"""The width of a resource label, as a multiple of the font size."""
_STRIP_Y = -1.3


class _Bar(NamedTuple):
    """A period in a row. `labels` are ordered from long to short, and `color` is "" for a stopped resource."""

    start: float
    end: float
    labels: tuple[str, ...]
    color: str


class _Lane(NamedTuple):
    names: list[str]
    bars: tuple[_Bar, ...]
    is_node: bool


def suggest_size(source: Replay | Timeline) -> tuple[float, float]:
    """Return a suitable figure size in inches."""
    rows = len(resolve_source(source, None)[0].primitives)
    return 6.0, 1.9 + 0.24 * min(max(rows, 1), 30)


def plot_history(
    source: Replay | Timeline,
    *,
    ax: Axes | None = None,
    lang: str | None = None,
    legend: bool = True,
    votes: bool = False,
) -> Axes:
    """Plot where each primitive ran over time. See `PlotAccessor.history`."""
    timeline, lang = resolve_source(source, lang, LEAD_IN_FRACTION)
    ax = create_axes(suggest_size(timeline)) if ax is None else check_axes(ax)
    title = translate("plot.history.title", lang)
    lanes = [*(_list_node_lanes(ax, timeline, lang) if votes else ()), *_list_resource_lanes(ax, timeline, lang)]
    if not lanes:
        return show_message(ax, title, translate("plot.history.empty", lang))
    (width, height), size, palette = get_size(ax), get_small_font_size(), get_palette(ax)
    tick_size, total = get_font_size(mpl.rcParams["ytick.labelsize"]), len(lanes)
    action_rows = count_action_rows(timeline, height)
    downtime = describe_downtime(timeline, timeline.end, lang) if legend else []
    # The layout can shrink the Axes later, so the summary gets more than its own row.
    header = (action_rows + 0.4 * bool(action_rows) + 1.5 * bool(downtime)) * get_row_height()
    top = max(0.4, 1 - header / height)
    capacity = max(2, int(top * height / (1.25 * tick_size)))
    has_strip = bool(timeline.service_spans) and timeline.main_resource not in timeline.primitives and capacity > 3
    lanes = _select_lanes(lanes, timeline, capacity - has_strip)
    hidden = total - sum(len(lane.names) for lane in lanes)

    limit = max(0.27 * width, 5 * size)
    endings = [lane.bars[-1].labels for lane in lanes]
    current = [fit_label(labels, limit, size) or shorten_text(labels[-1], limit, size) for labels in endings]
    set_time_axis(ax, timeline, lang, margin=max(measure_text(label, size) for label in current) + 6)
    rows = len(lanes) + bool(hidden)
    ax.set_ylim(rows - 0.45, rows - 0.45 - (rows - _STRIP_Y * has_strip) / top)
    ticks: dict[float, str] = {y: _format_lane(lane, tick_size) for y, lane in enumerate(lanes)}
    labels = _draw_bars(ax, lanes)
    if has_strip:
        ticks[_STRIP_Y] = shorten_text(format_service(timeline, lang), MAX_LABEL_WIDTH * tick_size, tick_size)
        labels += _draw_service(ax, timeline, lang)
    ax.set_yticks(list(ticks), list(ticks.values()))
    ax.tick_params(axis="y", length=0)
    ax.spines["left"].set_visible(False)
    for y, (lane, label) in enumerate(zip(lanes, current, strict=True)):
        color, gid = None if lane.bars[-1].color else palette.error, "votes" if lane.is_node else "current"
        text = add_label(ax, y, label, va="center", color=color, gid=f"{gid}:{lane.names[0]}")
        labels.append((text, _Bar(timeline.end, inf, (label,), "")))
    ax.add_artist(LabelUpdater(partial(_arrange_labels, ax, labels), "bar-updater"))
    if hidden:
        note = translate("plot.history.hidden", lang, count=hidden)
        ax.text(0.01, rows - 1, note, size=size, va="center", color=palette.muted, transform=ax.get_yaxis_transform())
    draw_actions(ax, timeline, lang, top, action_rows)
    if summary := fit_label(downtime, width, size):
        ax.text(1, 1, summary, size=size, ha="right", va="top", color=palette.error, transform=ax.transAxes)
    title = translate("plot.history.votes.title", lang) if votes else title
    return finish_axes(ax, title, describe_history(timeline, lang))


def _list_node_lanes(ax: Axes, timeline: Timeline, lang: str) -> list[_Lane]:
    palette, bars = get_palette(ax), defaultdict(list)
    for node, (state, votes, expected), start, end in timeline.membership:
        name, count = translate(f"plot.history.votes.{state}", lang), f"{votes}/{expected}"
        color = {"quorate": palette.ok, "inquorate": palette.warning}.get(state, get_background(ax))
        labels = (f"{name} {count}", count) if expected else (name,)
        bars[node].append(_Bar(max(start, timeline.start), timeline.resolve_end(end), labels, color))
    return [_Lane([node], tuple(bars[node]), True) for node in timeline.nodes if node in bars]


def _list_resource_lanes(ax: Axes, timeline: Timeline, lang: str) -> Iterator[_Lane]:
    palette, colors = get_palette(ax), get_node_colors(ax, timeline)
    for name, segments in build_placement_segments(timeline).items():
        several, bars = palette.muted if name in timeline.cloned else palette.error, []
        for segment in segments:
            nodes = segment.promoted or segment.nodes
            if len(nodes) > 1:
                color = several
            elif nodes:
                color = colors[nodes[0]]
            else:
                color = ""
            bars.append(_Bar(segment.start, segment.end, _list_labels(segment, lang), color))
        yield _Lane([name], tuple(bars), False)


def _select_lanes(lanes: list[_Lane], timeline: Timeline, capacity: int) -> list[_Lane]:
    if len(lanes) <= capacity:
        return lanes
    shared: dict[tuple[tuple[_Bar, ...], bool], list[str]] = defaultdict(list)
    for lane in lanes:
        shared[lane.bars, lane.is_node] += lane.names
    lanes = [_Lane(names, bars, is_node) for (bars, is_node), names in shared.items()]
    failed = {row.resource for row in timeline.fail_counts if row.fail_count}
    last_action = max((action.time for action in timeline.actions if action.name != "fenced"), default=inf)

    def rank(lane: _Lane) -> tuple[float, ...]:
        changed = lane.bars[-1].start
        return changed < last_action, lane.names[0] in timeline.cloned, failed.isdisjoint(lane.names), -changed

    kept = lanes if len(lanes) <= capacity else sorted(lanes, key=rank)[: capacity - 1]
    return [lane for lane in lanes if lane in kept]


def _draw_bars(ax: Axes, lanes: list[_Lane]) -> list[tuple[Text, _Bar]]:
    bars = [(y, bar) for y, lane in enumerate(lanes) for bar in lane.bars if bar.color]
    boxes = [_list_corners(bar, y) for y, bar in bars]
    colors = [bar.color for _, bar in bars]
    fills = {color: blend(ax, color, 0.22) for color in set(colors)}
    shapes = PolyCollection(boxes, facecolors=[fills[color] for color in colors], edgecolors=colors, lw=0.7, zorder=2)
    shapes.set_gid("placement")
    ax.add_collection(shapes, autolim=False)
    return [(add_label(ax, y, va="center"), bar) for y, bar in bars]


def _draw_service(ax: Axes, timeline: Timeline, lang: str) -> Iterator[tuple[Text, _Bar]]:
    error, bars = get_palette(ax).error, []
    for period in list_service_periods(ax, timeline, lang):
        is_down = period.fill == error
        bar = _Bar(period.start if period.start or is_down else timeline.start, period.end, period.labels, period.fill)
        bars.append(bar)
        yield add_label(ax, _STRIP_Y, va="center", color=get_background(ax) if is_down else None), bar
    bars.sort(key=lambda bar: bar.color == error)  # Outages are on top, and their outlines keep short ones visible.
    boxes = [_list_corners(bar, _STRIP_Y) for bar in bars]
    ax.add_collection(PolyCollection(boxes, color=[bar.color for bar in bars], lw=1, gid="service"), autolim=False)


def _list_corners(bar: _Bar, y: float) -> list[tuple[float, float]]:
    return [(bar.start, y - 0.42), (bar.start, y + 0.42), (bar.end, y + 0.42), (bar.end, y - 0.42)]


def _arrange_labels(ax: Axes, labels: list[tuple[Text, _Bar]]) -> None:
    """Put each label at the start of the visible part of its bar, if it fits."""
    width = get_size(ax)[0]
    for text, bar in labels:
        size = float(text.get_fontsize())
        left, right = max(0, convert_to_points(ax, bar.start)), min(width, convert_to_points(ax, bar.end))
        label = fit_label(bar.labels, right - left - (4 if bar.color else -4), size)
        place_label(ax, text, left + 3 if label else None, label)


def _format_lane(lane: _Lane, size: float) -> str:
    suffix = f" +{len(lane.names) - 1}" if len(lane.names) > 1 else ""
    return shorten_text(lane.names[0], MAX_LABEL_WIDTH * size - measure_text(suffix, size), size) + suffix


def _list_labels(segment: PlacementSegment, lang: str) -> tuple[str, ...]:
    if segment.promoted:
        promoted = translate("plot.history.promoted", lang, nodes=" + ".join(segment.promoted))
        others = [node for node in segment.nodes if node not in segment.promoted]
        return ", ".join([promoted, *others]), promoted, f"★ {' + '.join(segment.promoted)}"
    if len(segment.nodes) > 1:
        return ", ".join(segment.nodes), translate("plot.history.nodes", lang, count=len(segment.nodes))
    return segment.nodes or (translate("plot.history.stopped", lang),)
