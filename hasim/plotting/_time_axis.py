"""The time axis, outage bands and action markers of the time plots."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial
from itertools import groupby
from typing import Any

import matplotlib as mpl
from matplotlib.axes import Axes
from matplotlib.collections import LineCollection, PolyCollection
from matplotlib.lines import Line2D
from matplotlib.text import Text
from matplotlib.ticker import MaxNLocator
from matplotlib.transforms import ScaledTranslation

from hasim.core.errors import check_name
from hasim.i18n import LANGUAGES, translate
from hasim.plotting._axes import (
    LabelUpdater,
    blend,
    get_font_size,
    get_palette,
    get_size,
    get_small_font_size,
    measure_text,
    select_fonts,
    shorten_text,
)
from hasim.replay.replay import Replay
from hasim.replay.timeline import Timeline
from hasim.views.timeline_series import add_lead_in, describe_outages, format_action, list_outages

_MIN_SECONDS = 20


def resolve_source(source: Replay | Timeline, lang: str | None, lead_in: float = 0.04) -> tuple[Timeline, str]:
    """Return the timeline to plot and the language of its labels."""
    check_name("language", lang or "en", LANGUAGES, "en")  # Fail before a figure is created.
    if isinstance(source, Timeline):
        return add_lead_in(source, lead_in), lang or "en"
    return add_lead_in(source.timeline(), lead_in), lang or source.lang


def get_series_colors(ax: Axes) -> Sequence[str]:
    """Return the categorical colors, which are those of the matplotlib color cycle if the user has customized it."""
    cycle = mpl.rcParams["axes.prop_cycle"]
    is_default = cycle == mpl.rcParamsDefault["axes.prop_cycle"] or "color" not in cycle.keys
    blue, purple, teal, pink, indigo, brown, *others = get_palette(ax).series  # Pale blue and teal look alike.
    return [blue, purple, brown, teal, pink, indigo, *others] if is_default else list(cycle.by_key()["color"])


def get_node_colors(ax: Axes, timeline: Timeline) -> dict[str, str]:
    """Assign a color to each node."""
    colors = get_series_colors(ax)
    return {node: colors[index % len(colors)] for index, node in enumerate(timeline.nodes)}


def set_time_axis(ax: Axes, timeline: Timeline, lang: str, margin: float = 6) -> None:
    """Label the x axis in seconds, leaving `margin` points after the current time."""
    width = get_size(ax)[0]
    span = max((timeline.end - timeline.start) / max(0.5, 1 - margin / width), _MIN_SECONDS)
    right = timeline.start + span
    limits = timeline.start, right, *(() if ax.get_autoscalex_on() else ax.get_xlim())  # The axis may be shared.
    ax.set_xlim(min(limits), max(limits))
    label_width = measure_text(f"{right:.0f}000", get_font_size(mpl.rcParams["xtick.labelsize"]))
    ax.xaxis.set_major_locator(MaxNLocator(max(2, min(7, int(width / label_width))), steps=[1, 2, 5, 10]))
    ax.xaxis.set_major_formatter("{x:.10g}")
    ax.set_gid("time")
    ax.set_xlabel(translate("plot.time", lang))
    ax.spines[["top", "right"]].set_visible(False)


def get_points_per_second(ax: Axes) -> float:
    """Return the scale of the x axis."""
    left, right = ax.get_xlim()
    return get_size(ax)[0] / (right - left)


def add_label(ax: Axes, y: float, text: str = "", **style: Any) -> Text:
    """Add small text whose x position a `LabelUpdater` sets."""
    return ax.text(0, y, text, size=get_small_font_size(), in_layout=False, **style)


def place_label(ax: Axes, label: Text, left: float | None, text: str = "") -> None:
    """Move a label to `left` points from the left edge of the Axes, or hide it if `left` is None."""
    label.set_visible(left is not None)
    if text:
        label.set_text(text)
        select_fonts([label])
    if left is not None:
        label.set_x(ax.get_xlim()[0] + left / get_points_per_second(ax))


def convert_to_points(ax: Axes, time: float) -> float:
    """Return the distance of a time from the left edge of the Axes."""
    return (time - ax.get_xlim()[0]) * get_points_per_second(ax)


def draw_outages(ax: Axes, timeline: Timeline, lang: str, top: float = 1) -> list[PolyCollection]:
    """Shade the outages up to `top` (a fraction of the height) and return the legend handle, if any."""
    periods = list_outages(timeline)
    if not periods:
        return []
    bands = PolyCollection(
        [[(start, 0), (start, top), (end, top), (end, 0)] for start, end in periods],
        transform=ax.get_xaxis_transform(),
        color=blend(ax, get_palette(ax).error, 0.22),
        linewidth=0.6,  # Keeps very short outages visible.
        zorder=0.4,
        label=describe_outages(timeline, lang),
        gid="outages",
    )
    ax.add_collection(bands, autolim=False)
    return [bands]


def get_action_height() -> float:
    """Return the height in points that the action labels need."""
    return get_small_font_size() + 7


def draw_actions(ax: Axes, timeline: Timeline, lang: str, top: float) -> None:
    """Mark each action with a vertical line up to `top`. Actions that are close together share a label."""
    if not timeline.actions:
        return
    palette, transform = get_palette(ax), ax.get_xaxis_transform()
    times = [action.time for action in timeline.actions]
    segments = [[(time, 0), (time, top)] for time in times]
    lines = LineCollection(segments, transform=transform, color=palette.border, lw=0.7, ls=":", zorder=0.6)
    lines.set_gid("action-lines")
    ax.add_collection(lines, autolim=False)
    markers = Line2D(times, [top] * len(times), ls="", marker="v", ms=4, color=palette.muted)
    markers.set(transform=transform, in_layout=False, gid="actions")
    ax.add_artist(markers)
    transform += ScaledTranslation(0, 5 / 72, ax.figure.dpi_scale_trans)
    names = [format_action(action, lang) for action in timeline.actions]
    texts = [add_label(ax, top, name, transform=transform, color=palette.muted, gid="action-label") for name in names]
    ax.add_artist(LabelUpdater(partial(_arrange_actions, ax, times, names, texts), "action-updater"))


def _arrange_actions(ax: Axes, times: list[float], names: list[str], texts: list[Text]) -> None:
    """Place labels from right to left. Each label also names the earlier markers below it."""
    size, limit = float(texts[0].get_fontsize()), get_size(ax)[0]
    positions = [convert_to_points(ax, time) for time in times]
    pending = [index for index, x in enumerate(positions) if 0 <= x <= limit]
    for text in texts:
        text.set_visible(False)
    placed: tuple[int, float] | None = None
    while pending:
        first = last = pending.pop()
        while True:
            label = _join_actions(names[first : last + 1])
            width = measure_text(label, size)
            left = (positions[first] + positions[last] - width) / 2
            if label.startswith("…"):  # Keep the last name above its marker.
                left = positions[last] + measure_text(names[last], size) / 2 - width
            elif pending:  # Shift the label to the right if that leaves space for the previous label.
                previous = measure_text(names[first - 1], size)
                left = max(left, min(positions[first], max(previous + 2, positions[first - 1] + previous / 2) + 7))
            left = max(2, min(left, limit - width))
            if placed and left + width > limit + 0.01:  # There is no space left, so extend the label to the right.
                (last, limit), placed = placed, None
            elif pending and positions[first - 1] >= left - 5:
                first = pending.pop()
            else:
                break
        place_label(ax, texts[last], left, shorten_text(label, limit - 1, size))
        placed, limit = (last, limit), left - 7


def _join_actions(names: list[str]) -> str:
    runs = [(name, len(list(run))) for name, run in groupby(names)]
    labels = [name if count == 1 else f"{name} ×{count}" for name, count in runs]
    return ", ".join(labels if len(labels) < 3 else ["…", *labels[-2:]])
