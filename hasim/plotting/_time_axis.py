"""The time axis, service strip and action markers of the time plots."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import product
from typing import Any, NamedTuple

import matplotlib as mpl
from matplotlib.axes import Axes
from matplotlib.collections import LineCollection
from matplotlib.text import Text
from matplotlib.ticker import MaxNLocator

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
)
from hasim.plotting._marks import Label, Rect
from hasim.replay.replay import Replay
from hasim.replay.timeline import ActionMarker, Timeline
from hasim.views.timeline_series import add_lead_in, format_action

_MIN_SECONDS = 20
_ACTION_ROWS = 3
_ROW_PITCH = 1.25  # a multiple of the font size


class Period(NamedTuple):
    """A part of a strip, in seconds. `labels` are ordered from long to short."""

    start: float
    end: float
    labels: tuple[str, ...]
    fill: str
    gid: str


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


def fit_label(labels: Sequence[str], width: float, size: float) -> str:
    """Return the first label that fits in `width` at a font size, or "" if none does."""
    return next((label for label in labels if measure_text(label, size) <= width), "")


def format_service(timeline: Timeline, lang: str) -> str:
    """Return the name of the service strip."""
    return timeline.main_resource or translate("plot.service.website", lang)


def list_service_periods(ax: Axes, timeline: Timeline, lang: str) -> Iterator[Period]:
    """Yield the parts of the service strip: the nodes that provided the service, or an outage."""
    palette, colors = get_palette(ax), get_node_colors(ax, timeline)
    for span in timeline.service_spans:
        labels: tuple[str, ...] = (translate("plot.service.down", lang),)
        fill = palette.error
        if span.nodes:
            count = [translate("plot.history.nodes", lang, count=len(span.nodes))] if span.nodes[1:] else []
            labels = (" + ".join(span.nodes), *count)
            fill = blend(ax, palette.muted if count else colors.get(span.nodes[0], palette.muted), 0.22)
        yield Period(span.start / 1000, span.end / 1000, labels, fill, f"service:{','.join(span.nodes)}")


def count_action_rows(timeline: Timeline, height: float) -> int:
    """Return the number of rows of action labels in an Axes that is `height` points high."""
    return min(len(timeline.actions), _ACTION_ROWS, max(1, int(0.25 * height / get_row_height())))


def get_row_height() -> float:
    """Return the height of a row of labels in points."""
    return _ROW_PITCH * get_small_font_size()


def draw_actions(ax: Axes, timeline: Timeline, lang: str, top: float, rows: int) -> None:
    """Mark each action with a tick at `top` (a fraction of the height), which extends to its label if there is room."""
    if not timeline.actions:
        return
    color, transform = get_palette(ax).muted, ax.get_xaxis_transform()
    lines = LineCollection([], transform=transform, color=color, lw=0.7, gid="actions")
    ax.add_collection(lines, autolim=False)
    names = [format_action(action, lang) for action in timeline.actions]
    texts = [add_label(ax, top, transform=transform, color=color, va="center", gid="action-label") for _ in names]

    def arrange() -> None:
        pitch = float(texts[0].get_fontsize()) * _ROW_PITCH / get_size(ax)[1]
        labels = _place_actions(ax, timeline.actions, names, float(texts[0].get_fontsize()), rows)
        ends = [top + 0.3 * pitch] * len(names)
        for index, text in enumerate(texts):
            text.set_visible(False)
            if label := labels.get(index):
                place_label(ax, text, label.x, label.text)
                text.set_y(top + label.y / get_size(ax)[1])
                ends[index] = text.get_position()[1] + 0.35 * pitch
        lines.set_segments([[(at, top), (at, end)] for (at, _, _), end in zip(timeline.actions, ends, strict=True)])

    ax.add_artist(LabelUpdater(arrange, "action-updater"))


def _place_actions(
    ax: Axes, actions: Sequence[ActionMarker], names: Sequence[str], size: float, rows: int
) -> dict[int, Label]:
    """Return the labels that fit, by the index of their action. Lengths are in points, and y points up.

    Faults and fencing take precedence over commands, and later actions over earlier ones.
    """
    width, pitch = get_size(ax)[0], _ROW_PITCH * size
    positions = [convert_to_points(ax, action.time) for action in actions]
    runs: list[list[int]] = []  # An action that is repeated in quick succession has one label.
    for index in (index for index, x in enumerate(positions) if 0 <= x <= width):
        if runs and names[first := runs[-1][0]] == names[index] and positions[index] - positions[first] < 2 * size:
            runs[-1].append(index)
        else:
            runs.append([index])
    labels: dict[int, Label] = {}
    taken: list[Rect] = []
    waiting = [positions[run[0]] for run in runs]
    for first, *repeats in sorted(runs, key=lambda run: (actions[run[0]].is_command, -run[0])):
        text = f"{names[first]} ×{len(repeats) + 1}" if repeats else names[first]
        x, length = positions[first], measure_text(text, size)
        waiting.remove(x)
        # A label blocks the lines of the actions that it spans, unless their labels fit below it.
        options = sorted(
            (max(0, sum(left - 4 < other < left + length + 4 for other in waiting) - row), row, left < x, left)
            for row, left in product(range(rows), (x + 2.5, x - 2.5 - length))
        )
        for _, row, _, left in options:
            y = (row + 0.8) * pitch
            # The wider margin at the far end shows which line a label belongs to.
            box = Rect(left + length / 2 + (2.5 if left > x else -2.5), y, length + 8, 0.9 * pitch)
            line = Rect(x, y / 2, 0, y)
            if 0 <= left <= width - length and not any(box.overlaps(rect) or line.overlaps(rect) for rect in taken):
                labels[first] = Label(left, y, text)
                taken += [box, line]
                break
    return labels
