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
    draw_actions,
    draw_outages,
    get_action_height,
    get_node_colors,
    place_label,
    resolve_source,
    set_time_axis,
)
from hasim.replay.replay import Replay
from hasim.replay.timeline import Timeline
from hasim.views.timeline_series import PlacementSegment, build_placement_segments, describe_history, list_outages

LEAD_IN_FRACTION = 0.13
"""The space for the initial placement and its label, as a fraction of the elapsed time."""
MAX_LABEL_WIDTH = 9
"""The width of a resource label, as a multiple of the font size."""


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
    return 6.0, 1.4 + 0.24 * min(max(rows, 3), 30)  # In a lower figure, the legend overlaps the action labels.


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
    legend = legend and bool(list_outages(timeline))
    top = max(0.4, 1 - (bool(timeline.actions) * get_action_height() + legend * 1.4 * size) / height)
    lanes = _select_lanes(lanes, timeline, max(2, int(top * height / (1.25 * tick_size))))
    hidden = total - sum(len(lane.names) for lane in lanes)

    limit = max(0.27 * width, 5 * size)
    endings = [lane.bars[-1].labels for lane in lanes]
    current = [_fit_label(labels, limit, size) or shorten_text(labels[-1], limit, size) for labels in endings]
    set_time_axis(ax, timeline, lang, margin=max(measure_text(label, size) for label in current) + 6)
    rows = len(lanes) + bool(hidden)
    ax.set_ylim(rows - 0.45, rows - 0.45 - (rows + 0.2) / top)
    ax.set_yticks(range(len(lanes)), [_format_lane(lane, tick_size) for lane in lanes])
    ax.tick_params(axis="y", length=0)
    labels = _draw_bars(ax, lanes)
    for y, (lane, label) in enumerate(zip(lanes, current, strict=True)):
        color, gid = None if lane.bars[-1].color else palette.error, "votes" if lane.is_node else "current"
        text = add_label(ax, y, label, va="center", color=color, gid=f"{gid}:{lane.names[0]}")
        labels.append((text, _Bar(timeline.end, inf, (label,), "")))
    ax.add_artist(LabelUpdater(partial(_arrange_labels, ax, labels), "bar-updater"))
    if hidden:
        note = translate("plot.history.hidden", lang, count=hidden)
        ax.text(0.01, rows - 1, note, size=size, va="center", color=palette.muted, transform=ax.get_yaxis_transform())
    bands = draw_outages(ax, timeline, lang, top)
    draw_actions(ax, timeline, lang, top)
    if legend:
        ax.legend(handles=bands, loc="upper right", fontsize=size, frameon=False, borderaxespad=0, borderpad=0)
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
    boxes = [
        [(bar.start, y - 0.42), (bar.start, y + 0.42), (bar.end, y + 0.42), (bar.end, y - 0.42)] for y, bar in bars
    ]
    colors = [bar.color for _, bar in bars]
    fills = {color: blend(ax, color, 0.28) for color in set(colors)}
    shapes = PolyCollection(boxes, facecolors=[fills[color] for color in colors], edgecolors=colors, lw=0.7, zorder=2)
    shapes.set_gid("placement")
    ax.add_collection(shapes, autolim=False)
    return [(add_label(ax, y, va="center"), bar) for y, bar in bars]


def _arrange_labels(ax: Axes, labels: list[tuple[Text, _Bar]]) -> None:
    """Center each label in the visible part of its bar. The labels after the last bars are aligned to the left."""
    width = get_size(ax)[0]
    for text, bar in labels:
        size = float(text.get_fontsize())
        left, right = max(0, convert_to_points(ax, bar.start)), min(width, convert_to_points(ax, bar.end))
        label = _fit_label(bar.labels, right - left - (4 if bar.color else -4), size)
        x = (left + right - measure_text(label, size)) / 2 if bar.color else left + 4
        place_label(ax, text, x if label else None, label)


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


def _fit_label(labels: tuple[str, ...], width: float, size: float) -> str:
    """Return the first label that fits in `width` points, or "" if none does."""
    return next((label for label in labels if measure_text(label, size) <= width), "")
