"""Plot resource placement over time."""

from __future__ import annotations

from collections import defaultdict
from math import inf
from typing import Final, NamedTuple

from matplotlib.artist import Artist
from matplotlib.axes import Axes

from hasim.i18n import translate
from hasim.plotting._axes import (
    SMALL_FONT_SCALE,
    check_axes,
    create_axes,
    finish_axes,
    shorten_names,
    shorten_text,
    show_message,
)
from hasim.plotting._marks import LINE_HEIGHT, Label, Mark, Scene
from hasim.plotting._time_axis import (
    MAX_PRESENT_EM,
    NAME_GAP_EM,
    STRIP_HEIGHT_EM,
    ChartUpdater,
    TimeChart,
    measure_label,
    resolve_source,
    set_time_axis,
    shorten_node_names,
)
from hasim.plotting._time_scale import TimeScale
from hasim.replay.history.timeline import Timeline
from hasim.replay.replay import Replay
from hasim.views.alt_text import describe_history
from hasim.views.states import RESOURCE_STATES
from hasim.views.timeline_series import (
    PlacementSegment,
    StepSeries,
    build_client_series,
    build_placement_series,
    is_exclusive,
)

_MIN_ROW_EM, _MAX_NAME_EM, _MIN_PRESENT_EM = 1.3, 9, 6
_ROW_FILL: Final = 0.86
"""The height of a bar, as a fraction of its row."""


class _Row(NamedTuple):
    names: list[str]
    series: StepSeries[PlacementSegment]


def suggest_size(source: Replay | Timeline) -> tuple[float, float]:
    """Return a suitable figure size in inches."""
    rows = len(resolve_source(source, None)[0].primitives)
    return 6.4, 2.5 + 0.26 * min(max(rows, 1), 30)


def plot_history(
    source: Replay | Timeline, *, ax: Axes | None = None, lang: str | None = None, legend: bool = True
) -> Axes:
    """Plot where each primitive ran over time. See `PlotAccessor.history`."""
    timeline, lang = resolve_source(source, lang)
    axes = create_axes(suggest_size(timeline)) if ax is None else check_axes(ax)
    title = translate("plot.history.title", lang)
    rows = [_Row([name], series) for name, series in build_placement_series(timeline).items()]
    if not rows:
        return show_message(axes, title, translate("plot.history.empty", lang))
    names = shorten_node_names(timeline.nodes)
    present = max(measure_label(_list_labels(row.series.current, names, lang)[0]) + 1 for row in rows)
    set_time_axis(axes, timeline, lang, max(_MIN_PRESENT_EM, min(present, MAX_PRESENT_EM)))

    def draw_chart() -> list[Artist]:
        chart = _HistoryChart(axes, timeline, lang)
        return chart.draw([chart.list_marks(rows, legend=legend)])

    axes.add_artist(ChartUpdater(axes, draw_chart))
    return finish_axes(axes, title, describe_history(timeline, lang))


class _HistoryChart(TimeChart):
    """The layout of the history: the strip for the client above one row per primitive."""

    def list_marks(self, rows: list[_Row], *, legend: bool) -> list[Mark]:
        """Return the marks."""
        scene, scale = Scene(self.width, self.height), self.get_linear_scale()
        client = build_client_series(self.timeline)
        min_rows_height = _MIN_ROW_EM * min(len(rows), 3)
        is_small = self.height < 9 + min_rows_height
        has_strip = self.height > 5 + min_rows_height and any(status for _, status in client.status.changes)
        key = self.wrap_key(self.format_downtime(scale, client) if legend and not is_small else [])
        self.add_key(scene, key, 0)
        top = first = len(key) * LINE_HEIGHT + 0.1
        if has_strip:
            label_rows = 1 if is_small else 2
            self.add_client(scene, scale, client, top, label_rows, is_named=False)
            first = top + label_rows * LINE_HEIGHT
            top = first + STRIP_HEIGHT_EM + 0.3
        if is_small or self.is_crowded(scale):
            max_action_rows = 1
        else:
            max_action_rows = 3 if self.height > 14 else 2
        action_rows = min(len(self.timeline.actions), max_action_rows)
        bottom = self.height - action_rows * LINE_HEIGHT - 0.4
        self._add_rows(scene, scale, rows, top, bottom)
        self.add_present(scene, scale, (first, bottom))
        self.add_actions(scene, scale, self.timeline.actions, (), (first, bottom), action_rows)
        return scene.marks

    def _add_rows(self, scene: Scene, scale: TimeScale, rows: list[_Row], top: float, bottom: float) -> None:
        """Add the rows that fit between `top` and `bottom`, and a note that counts the others."""
        shown = _select_rows(rows, self.timeline, max(2, int((bottom - top) / _MIN_ROW_EM)))
        hidden = len(rows) - sum(len(row.names) for row in shown)
        line_count = len(shown) + 1 if hidden else len(shown)
        pitch = (bottom - top) / line_count
        labels = shorten_names((row.names[0] for row in shown), _MAX_NAME_EM, SMALL_FONT_SCALE)
        for index, row in enumerate(shown):
            heights = top + index * pitch, top + (index + _ROW_FILL) * pitch
            name, *others = row.names
            text = f"{labels[name]} +{len(others)}" if others else labels[name]
            scene.marks.append(Label(-NAME_GAP_EM, sum(heights) / 2, text, align="right", gid="name"))
            self._add_periods(scene, scale, row, heights)
        if hidden:
            note = shorten_text(translate("plot.history.hidden", self.lang, count=hidden), self.width, SMALL_FONT_SCALE)
            scene.add(Label(0, bottom - pitch / 2, note, self.palette.muted, "left"))

    def _add_periods(self, scene: Scene, scale: TimeScale, row: _Row, heights: tuple[float, float]) -> None:
        """Add a labeled bar for each period of a row. An outline separates the bars of different nodes."""
        name = row.names[0]
        for start, end, segment in row.series.list_periods():
            state = self._classify(name, segment)
            style, is_duplicate = RESOURCE_STATES[state], state == "duplicate"
            fill = self.palette.error if is_duplicate else self.pale_fills[style.tone]
            gid, zorder = (f"placement:{name}", 2.1 if is_duplicate else 2) if segment.nodes else ("stopped", 1)
            rect = self.add_bar(scene, scale, (start, end), heights, fill, gid, zorder, style, has_outline=True)
            labels, color = _list_labels(segment, self.node_names, self.lang), self.background if is_duplicate else None
            self.label_bar(scene, rect, labels, color, gid=f"current:{name}" if end == inf else "label")

    def _classify(self, name: str, segment: PlacementSegment) -> str:
        """Return the key of a bar's state in `RESOURCE_STATES`."""
        if len(segment.nodes) > 1 and is_exclusive(self.timeline, name):
            return "duplicate"
        return "running" if segment.nodes else "stopped"


def _select_rows(rows: list[_Row], timeline: Timeline, capacity: int) -> list[_Row]:
    if len(rows) <= capacity:
        return rows
    shared: dict[StepSeries[PlacementSegment], list[str]] = defaultdict(list)
    for row in rows:
        shared[row.series] += row.names
    rows = [_Row(names, series) for series, names in shared.items()]
    failed = {row.resource for row in timeline.fail_counts if row.fail_count}
    last_action = max((action.time for action in timeline.actions), default=inf)

    def rank(row: _Row) -> tuple[float, ...]:
        changed = row.series.changes[-1][0]
        return changed < last_action, row.names[0] in timeline.cloned, failed.isdisjoint(row.names), -changed

    kept = rows if len(rows) <= capacity else sorted(rows, key=rank)[: capacity - 1]
    return [row for row in rows if row in kept]


def _list_labels(segment: PlacementSegment, names: dict[str, str], lang: str) -> tuple[str, ...]:
    """Return the labels of a bar, from long to short."""
    nodes, promoted = ([names[node] for node in each] for each in segment)
    if promoted:
        text = translate("plot.history.promoted", lang, nodes=" + ".join(promoted))
        return ", ".join([text, *(node for node in nodes if node not in promoted)]), text, f"★ {' + '.join(promoted)}"
    if len(nodes) > 1:
        return ", ".join(nodes), translate("plot.history.nodes", lang, count=len(nodes))
    return tuple(nodes) or (RESOURCE_STATES["stopped"].format_word(lang),)
