"""The time axis, outage bands and action markers of the time plots."""

from __future__ import annotations

import matplotlib as mpl
from matplotlib.axes import Axes
from matplotlib.collections import LineCollection, PolyCollection
from matplotlib.lines import Line2D
from matplotlib.ticker import MaxNLocator
from matplotlib.transforms import ScaledTranslation

from hasim.i18n import LANGUAGES, translate
from hasim.plotting._axes import blend, get_font_size, get_palette, get_size, measure_text
from hasim.replay.errors import check_name
from hasim.replay.replay import Replay
from hasim.replay.timeline import Timeline
from hasim.views.timeline_series import add_lead_in, describe_outages, format_action, merge_outages

_MIN_SECONDS = 20


def resolve_source(source: Replay | Timeline, lang: str | None, lead_in: float = 0.04) -> tuple[Timeline, str]:
    """Return the timeline to plot and the language of its labels."""
    check_name("language", lang or "en", LANGUAGES, "en")  # Fail before a figure is created.
    if isinstance(source, Timeline):
        return add_lead_in(source, lead_in), lang or "en"
    return add_lead_in(source.timeline(), lead_in), lang or source.lang


def get_node_colors(ax: Axes, timeline: Timeline) -> dict[str, str]:
    """Assign a color to each node, using the matplotlib color cycle if the user has customized it."""
    cycle = mpl.rcParams["axes.prop_cycle"]
    is_default = cycle == mpl.rcParamsDefault["axes.prop_cycle"] or "color" not in cycle.keys
    colors = get_palette(ax).series if is_default else cycle.by_key()["color"]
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
    ax.xaxis.set_major_formatter("{x:.0f}")
    ax.set_xlabel(translate("plot.time", lang))
    ax.spines[["top", "right"]].set_visible(False)


def get_points_per_second(ax: Axes) -> float:
    """Return the scale of the x axis."""
    left, right = ax.get_xlim()
    return get_size(ax)[0] / (right - left)


def draw_outages(ax: Axes, timeline: Timeline, lang: str, top: float = 1) -> list[PolyCollection]:
    """Shade the outages up to `top` (a fraction of the height) and return the legend handle, if any."""
    periods = merge_outages(timeline)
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
    return get_font_size("small") + 7


def draw_actions(ax: Axes, timeline: Timeline, lang: str, top: float, *, labels: bool = True) -> None:
    """Mark each action with a vertical line up to `top`. If labels overlap, only the most recent is shown."""
    if not timeline.actions:
        return
    palette, transform = get_palette(ax), ax.get_xaxis_transform()
    times = [action.time for action in timeline.actions]
    segments = [[(time, 0), (time, top)] for time in times]
    lines = LineCollection(segments, transform=transform, color=palette.border, lw=0.7, ls=":", zorder=0.6)
    ax.add_collection(lines, autolim=False)
    if not labels:
        return
    markers = Line2D(times, [top] * len(times), ls="", marker="v", ms=4, color=palette.muted)
    markers.set(transform=transform, clip_on=False, gid="actions")
    ax.add_artist(markers)
    size, scale, limit = get_font_size("small"), get_points_per_second(ax), get_size(ax)[0] + 4
    names = [format_action(action, lang) for action in timeline.actions]
    widths = {name: measure_text(name, size) for name in set(names)}
    positions = [(time - ax.get_xlim()[0]) * scale for time in times]
    for index in reversed(range(len(times))):
        label, width, x = names[index], widths[names[index]], positions[index]
        left = x - width / 2
        if index:  # Shift the label to the right if that leaves space for the previous label.
            previous = widths[names[index - 1]]
            left = max(left, min(x, max(previous + 2, positions[index - 1] + previous / 2) + 5))
        left = max(2, min(left, limit - width))
        if x - 2 <= left + width <= limit + 0.01:
            offset = ScaledTranslation((left - x) / 72, 5 / 72, ax.figure.dpi_scale_trans)
            ax.text(times[index], top, label, transform=transform + offset, size=size, color=palette.muted)
            limit = left - 5
