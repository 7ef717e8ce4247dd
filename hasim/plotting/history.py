"""Plot resource placement over time."""

from __future__ import annotations

from collections import defaultdict
from typing import NamedTuple

import matplotlib as mpl
from matplotlib.axes import Axes
from matplotlib.collections import PolyCollection

from hasim.i18n import translate
from hasim.plotting._axes import (
    blend,
    check_axes,
    create_axes,
    finish_axes,
    get_font_size,
    get_palette,
    get_size,
    measure_text,
    shorten_text,
    show_message,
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
from hasim.replay.timeline import Timeline
from hasim.views.timeline_series import PlacementSegment, build_placement_segments, describe_history

LEAD_IN_FRACTION = 0.13
"""The space for the initial placement and its label, as a fraction of the elapsed time."""
MAX_LABEL_WIDTH = 9
"""The width of a resource label, as a multiple of the font size."""


class _Lane(NamedTuple):
    resources: list[str]
    segments: tuple[PlacementSegment, ...]


def suggest_size(source: Replay | Timeline) -> tuple[float, float]:
    """Return a suitable figure size in inches."""
    return 6.4, 1.4 + 0.24 * min(len(resolve_source(source, None)[0].primitives), 30)


def plot_history(
    source: Replay | Timeline, *, ax: Axes | None = None, lang: str | None = None, legend: bool = True
) -> Axes:
    """Plot where each primitive actually ran over time.

    Bars have the color of their node, and the current placement is written after the last bar. A bar is gray for a
    clone on several nodes, and red for any other resource that is active more than once. If the rows do not fit,
    resources with the same history share a row, and those that failed or changed most recently are kept.

    Parameters
    ----------
    source : Session or Timeline
        The history to plot.
    ax : matplotlib.axes.Axes, optional
        The Axes to draw on. By default, a new figure is created.
    lang : {"en", "ja"}, optional
        The language of the labels. Defaults to the session's language.
    legend : bool, default True
        Whether to show a legend for the outage bands.

    Returns
    -------
    matplotlib.axes.Axes
        x is in simulated seconds, and y is the row number, from 0 at the top.

    Examples
    --------
    >>> from hasim import Session
    >>> [label.get_text() for label in plot_history(Session("tutorial")).get_yticklabels()]
    ['vip', 'httpd', 'ping']
    """
    timeline, lang = resolve_source(source, lang, LEAD_IN_FRACTION)
    ax = create_axes(suggest_size(timeline)) if ax is None else check_axes(ax)
    title = translate("plot.history.title", lang)
    if not timeline.primitives:
        return show_message(ax, title, translate("plot.history.empty", lang))
    (width, height), size, palette = get_size(ax), get_font_size("small"), get_palette(ax)
    tick_size = get_font_size(mpl.rcParams["ytick.labelsize"])
    legend = legend and bool(timeline.select_outages(timeline.services))
    top = max(0.4, 1 - (bool(timeline.actions) * get_action_height() + legend * 1.4 * size) / height)
    lanes = _select_lanes(timeline, max(2, int(top * height / (1.15 * tick_size))))
    hidden = len(timeline.primitives) - sum(len(lane.resources) for lane in lanes)

    current = [_format_segment(lane.segments[-1], 0.35 * width, size, lang, force=True) for lane in lanes]
    set_time_axis(ax, timeline, lang, margin=max(measure_text(label, size) for label in current) + 6)
    rows = len(lanes) + bool(hidden)
    ax.set_ylim(rows - 0.45, rows - 0.45 - (rows + 0.2) / top)
    ax.set_yticks(range(len(lanes)), [_format_lane(lane, tick_size) for lane in lanes])
    ax.tick_params(axis="y", length=0)
    _draw_bars(ax, timeline, lanes, lang)
    gap = 4 / get_points_per_second(ax)
    for y, (lane, label) in enumerate(zip(lanes, current, strict=True)):
        color = None if lane.segments[-1].nodes else palette.error
        ax.text(timeline.end + gap, y, label, size=size, va="center", color=color, gid=f"current:{lane.resources[0]}")
    if hidden:
        note = translate("plot.history.hidden", lang, count=hidden)
        ax.text(timeline.start + gap, rows - 1, note, size=size, va="center", color=palette.muted)
    bands = draw_outages(ax, timeline, lang, top)
    draw_actions(ax, timeline, lang, top)
    if legend:
        ax.legend(handles=bands, loc="upper right", fontsize=size, frameon=False, borderaxespad=0, borderpad=0)
    return finish_axes(ax, title, describe_history(timeline, lang))


def _select_lanes(timeline: Timeline, capacity: int) -> list[_Lane]:
    histories = build_placement_segments(timeline)
    if len(histories) <= capacity:
        return [_Lane([name], segments) for name, segments in histories.items()]
    shared = defaultdict(list)
    for name, segments in histories.items():
        shared[segments, name in timeline.cloned].append(name)
    lanes = [_Lane(names, segments) for (segments, _), names in shared.items()]
    if len(lanes) <= capacity:
        return lanes
    failed = {row.resource for row in timeline.fail_counts if row.fail_count}
    ranked = sorted(lanes, key=lambda lane: (failed.isdisjoint(lane.resources), -lane.segments[-1].start))
    return [lane for lane in lanes if lane in ranked[: capacity - 1]]


def _draw_bars(ax: Axes, timeline: Timeline, lanes: list[_Lane], lang: str) -> None:
    palette, node_colors = get_palette(ax), get_node_colors(ax, timeline)
    size, scale = get_font_size("small"), get_points_per_second(ax)
    boxes, colors = [], []
    for y, lane in enumerate(lanes):
        for segment in (segment for segment in lane.segments if segment.nodes):
            start, end, nodes = segment.start, segment.end, segment.promoted or segment.nodes
            several = palette.muted if lane.resources[0] in timeline.cloned else palette.error
            boxes.append([(start, y - 0.42), (start, y + 0.42), (end, y + 0.42), (end, y - 0.42)])
            colors.append(node_colors[nodes[0]] if len(nodes) == 1 else several)
            if label := _format_segment(segment, (end - start) * scale - 4, size, lang):
                ax.text((start + end) / 2, y, label, size=size, ha="center", va="center")
    fills = {color: blend(ax, color, 0.28) for color in set(colors)}
    bars = PolyCollection(boxes, facecolors=[fills[color] for color in colors], edgecolors=colors, lw=0.7, zorder=2)
    bars.set_gid("placement")
    ax.add_collection(bars, autolim=False)


def _format_lane(lane: _Lane, size: float) -> str:
    suffix = f" +{len(lane.resources) - 1}" if len(lane.resources) > 1 else ""
    return shorten_text(lane.resources[0], MAX_LABEL_WIDTH * size - measure_text(suffix, size), size) + suffix


def _format_segment(segment: PlacementSegment, width: float, size: float, lang: str, *, force: bool = False) -> str:
    """Return the most detailed label that fits in `width` points.

    If no label fits, return an elided label if `force` is true, and "" otherwise.
    """
    labels = [", ".join(segment.nodes) or translate("plot.history.stopped", lang)]
    if segment.promoted:
        promoted = translate("plot.history.promoted", lang, nodes=" + ".join(segment.promoted))
        others = [node for node in segment.nodes if node not in segment.promoted]
        labels = [", ".join([promoted, *others]), f"{promoted}, +{len(others)}" if others else promoted]
    elif len(segment.nodes) > 1:
        labels.append(translate("plot.history.nodes", lang, count=len(segment.nodes)))
    fitting = next((label for label in labels if measure_text(label, size) <= width), "")
    return fitting or (shorten_text(labels[-1], width, size) if force else "")
