"""Plot resource placement over time."""

from collections import defaultdict
from functools import cached_property
from itertools import cycle
from math import inf
from typing import Final, NamedTuple

from matplotlib.artist import Artist
from matplotlib.axes import Axes

from hasim.i18n import translate
from hasim.plotting._axes import (
    SMALL_FONT_SCALE,
    check_axes,
    clamp,
    create_axes,
    finish_axes,
    get_font_size,
    get_size_in_ems,
    is_dark,
    mix_colors,
    shorten_names,
    shorten_text,
    show_message,
)
from hasim.plotting._marks import LINE_HEIGHT, Box, Label, Mark, Scene, list_state_marks
from hasim.plotting._time_axis import ChartUpdater, set_time_axis
from hasim.plotting._time_chart import (
    NAME_GAP_EM,
    PADDING_EM,
    SWATCH,
    KeyEntry,
    TimeChart,
    format_total,
    measure_label,
    resolve_source,
)
from hasim.replay.history.timeline import Timeline
from hasim.replay.replay import Replay
from hasim.views.alt_text import describe_history
from hasim.views.labels import abbreviate_list
from hasim.views.palette import LIGHT, NODE_COLORS
from hasim.views.states import RESOURCE_STATES
from hasim.views.timeline_blocks import accumulate_downtime
from hasim.views.timeline_series import (
    PlacementSegment,
    StepSeries,
    build_client_series,
    build_placement_series,
    is_exclusive,
    name_strip,
)

_MIN_ROW_EM, _STRIP_EM, _ORDINARY_NAME_EM, _MIN_MARGIN_EM, _MAX_MARGIN_EM = 1.3, 1.5, 9, 6, 12
_MAX_NAME_SHARE: Final = 0.3
"""The part of a given Axes that a longer name may take."""
_ROW_FILL: Final = 0.86
"""The height of a bar, as a fraction of its row."""


class _Row(NamedTuple):
    names: list[str]
    series: StepSeries[PlacementSegment]


def suggest_size(source: Replay | Timeline) -> tuple[float, float]:
    """Return a suitable figure size in inches."""
    timeline, _ = resolve_source(source, None)
    names = timeline.nodes, (*timeline.primitives, *timeline.services)
    longest = [max(map(measure_label, each), default=0) for each in names]
    extra = sum(max(0, width - _ORDINARY_NAME_EM) for width in longest) * 1.5
    return 6.4 + extra * get_font_size() / 72, 2.5 + 0.26 * clamp(len(timeline.primitives), 1, 30)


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
    name_room = inf if ax is None else max(_ORDINARY_NAME_EM, _MAX_NAME_SHARE * get_size_in_ems(axes)[0])
    names = shorten_names(timeline.nodes, name_room, SMALL_FONT_SCALE)
    # The margin after the present fits the longest label of a current bar.
    current_labels = [_list_labels(row.series.current, names, lang)[0] for row in rows]
    max_margin = max([_MAX_MARGIN_EM, *(measure_label(name) + 1 for name in names.values())])
    margin = clamp(max(map(measure_label, current_labels)) + 1, _MIN_MARGIN_EM, max_margin)
    end = set_time_axis(axes, timeline, lang, margin)

    def draw_chart() -> list[Artist]:
        chart = _HistoryChart(axes, timeline, lang, end, name_room)
        return chart.draw([chart.list_marks(rows, legend=legend)])

    axes.add_artist(ChartUpdater(axes, draw_chart))
    return finish_axes(axes, title, describe_history(timeline, lang))


class _HistoryChart(TimeChart):
    """The layout of the history: the strip for the client above one row per primitive."""

    def __init__(self, ax: Axes, timeline: Timeline, lang: str, end: float, name_room: float) -> None:
        super().__init__(ax, timeline, lang, end)
        self._name_room = name_room
        self.node_names = shorten_names(timeline.nodes, name_room, SMALL_FONT_SCALE)

    @cached_property
    def _node_colors(self) -> dict[str, str]:
        """The color of each node. In a large cluster, the first colors go to the nodes that ran a single instance."""
        nodes = list(self.timeline.nodes)
        if len(nodes) > len(NODE_COLORS):
            hosts = {row.node for row in self.timeline.placement if row.resource not in self.timeline.cloned}
            nodes.sort(key=lambda node: node not in hosts)
        shades = [
            *NODE_COLORS,
            *(mix_colors(color, base, 0.45) for base in ("white", "black") for color in NODE_COLORS),
        ]
        return dict(zip(nodes, cycle(shades), strict=False))

    def _list_node_key(self, rows: list[_Row]) -> list[KeyEntry]:
        """Return an entry for each node that has a bar which is too narrow for its label."""
        unlabeled = set()
        for row in rows:
            for start, end, segment in row.series.list_periods():
                rect = self.locate_bar(start, end, 0, 1)
                label = _list_labels(segment, self.node_names, self.lang)[-1]
                if rect and measure_label(label) + PADDING_EM > rect.width:
                    unlabeled.add(_find_host(segment))
        nodes = [node for node in self.timeline.nodes if node in unlabeled]
        return [KeyEntry(self.node_names[node], (Box(SWATCH, self._node_colors[node]),)) for node in nodes]

    def list_marks(self, rows: list[_Row], *, legend: bool) -> list[Mark]:
        """Return the marks of the key, the strip, the rows and the steps. A small Axes gets fewer details."""
        scene = Scene(self.width, self.height)
        client = build_client_series(self.timeline)
        outages = client.split_outages(self.timeline.start)
        steps = self.list_visible_steps()
        spare_height = self.height - _MIN_ROW_EM * min(len(rows), 3)
        has_strip = spare_height > 5 and any(client.status.values)

        downtime, duplicated = (series.current for series in accumulate_downtime(self.timeline, client))
        entries = self._list_node_key(rows)
        entries += self.list_outage_key(outages, {"": duplicated}) if has_strip else []
        has_key = legend and spare_height > 2
        key = self.wrap_key(self.count_symbols(steps) + entries) if has_key else []
        symbol_rows = self.list_symbol_rows(steps)
        strip_height = _STRIP_EM + PADDING_EM if has_strip else 0
        if not symbol_rows or (len(key) + len(symbol_rows)) * LINE_HEIGHT + strip_height > spare_height:
            symbol_rows = []
            key = self.wrap_key(entries) if has_key else []
        scene.marks += self.list_key_marks(key, top=0)
        top = len(key) * LINE_HEIGHT + 0.2
        if has_strip:
            y = top + _STRIP_EM / 2
            name = shorten_text(name_strip(client.service, self.lang), self._name_room, SMALL_FONT_SCALE)
            scene.marks.append(Label(-NAME_GAP_EM, y, name, align="right", gid="name"))
            self.add_strip(scene, client, outages, top, top + _STRIP_EM)
            total = format_total(downtime, self.lang)
            scene.marks += self.list_margin_label(y, total, self.palette.error, "total")

        bottom = self.height - len(symbol_rows) * LINE_HEIGHT - PADDING_EM
        self._add_rows(scene, rows, top + strip_height, bottom)
        self.add_symbol_rows(scene, steps, symbol_rows, top, bottom)
        return scene.marks

    def _add_rows(self, scene: Scene, rows: list[_Row], top: float, bottom: float) -> None:
        """Add the rows that fit between `top` and `bottom`, and a note that counts the others."""
        capacity = max(2, int((bottom - top) / _MIN_ROW_EM))
        shown = _select_rows(rows, self.timeline, capacity)
        hidden = len(rows) - sum(len(row.names) for row in shown)
        line_count = len(shown) + 1 if hidden else len(shown)
        row_height = (bottom - top) / line_count
        labels = shorten_names((row.names[0] for row in shown), self._name_room, SMALL_FONT_SCALE)
        for index, row in enumerate(shown):
            heights = top + index * row_height, top + (index + _ROW_FILL) * row_height
            # Resources with the same history may share a row, which is labeled as in "vip and 2 more".
            name, *others = row.names
            text = abbreviate_list([labels[name], *others], 1, self.lang)
            scene.marks.append(Label(-NAME_GAP_EM, sum(heights) / 2, text, align="right", gid="name"))
            self._add_periods(scene, row, heights)
        if hidden:
            note = shorten_text(translate("plot.history.hidden", self.lang, count=hidden), self.width, SMALL_FONT_SCALE)
            scene.add(Label(0, bottom - row_height / 2, note, self.palette.muted, "left"))

    def _add_periods(self, scene: Scene, row: _Row, heights: tuple[float, float]) -> None:
        """Add a labeled bar for each period of a row. An outline separates the bars of one node."""
        name = row.names[0]
        for start, end, segment in row.series.list_periods():
            state = self._classify(name, segment, start)
            style = RESOURCE_STATES[state]
            outline = style.get_color(self.palette)
            if state == "duplicate":
                fill = self.palette.error
                text_color: str | None = self.background
                zorder = 2.1
            elif host := _find_host(segment):
                fill = self._node_colors[host]
                text_color = LIGHT.background if is_dark(fill) else LIGHT.text
                outline = self.background
                zorder = 2
            else:
                fill = self.pale_fills[style.tone]
                text_color = None
                zorder = 2 if segment.nodes else 1.2
            gid = f"placement:{name}" if segment.nodes else "stopped"
            rect = self.locate_bar(start, end, *heights)
            labels = _list_labels(segment, self.node_names, self.lang)
            if rect:
                box = Box(rect, fill, outline, zorder=zorder, gid=gid)
                scene.marks += list_state_marks(box, style)
                self.label_bar(scene, rect, labels, text_color, "label")
        fitting = (text for text in labels if measure_label(text) <= self.width - self.margin_x + 0.5)
        scene.marks += self.list_margin_label(sum(heights) / 2, next(fitting, labels[-1]), None, f"current:{name}")

    def _classify(self, name: str, segment: PlacementSegment, time: float) -> str:
        """Return the key of a bar's state in `RESOURCE_STATES`."""
        if len(segment.nodes) > 1 and is_exclusive(self.timeline, name, time):
            return "duplicate"
        return "running" if segment.nodes else "stopped"


def _find_host(segment: PlacementSegment) -> str:
    """Return the one node on which a resource is promoted or else runs, or "" if there are several or none."""
    nodes = segment.promoted or segment.nodes
    return nodes[0] if len(nodes) == 1 else ""


def _select_rows(rows: list[_Row], timeline: Timeline, capacity: int) -> list[_Row]:
    """Return at most `capacity` rows, by merging those with the same history and then dropping the least important."""
    if len(rows) <= capacity:
        return rows
    shared: dict[StepSeries[PlacementSegment], list[str]] = defaultdict(list)
    for row in rows:
        shared[row.series] += row.names
    rows = [_Row(names, series) for series, names in shared.items()]
    if len(rows) <= capacity:
        return rows

    failed = {row.resource for row in timeline.fail_counts if row.fail_count}
    last_action = max((action.time for action in timeline.actions), default=inf)

    def rank(row: _Row) -> tuple[float, ...]:
        """Return a sort key that is smaller for a more important row."""
        last_change, _ = row.series.changes[-1]
        is_unaffected = last_change < last_action
        is_clone = row.names[0] in timeline.cloned
        has_never_failed = failed.isdisjoint(row.names)
        return is_unaffected, is_clone, has_never_failed, -last_change

    kept = sorted(rows, key=rank)[: capacity - 1]  # One line is left for the note about the others.
    return [row for row in rows if row in kept]


def _list_labels(segment: PlacementSegment, names: dict[str, str], lang: str) -> tuple[str, ...]:
    """Return the labels of a bar, from long to short."""
    nodes = [names[node] for node in segment.nodes]
    promoted = [names[node] for node in segment.promoted]
    if promoted:
        promoted_names = " + ".join(promoted)
        promoted_label = translate("plot.history.promoted", lang, nodes=promoted_names)
        unpromoted = [node for node in nodes if node not in promoted]
        full_label = ", ".join([promoted_label, *unpromoted])
        return full_label, promoted_label, f"★ {promoted_names}"
    if len(nodes) > 1:
        return ", ".join(nodes), translate("plot.history.nodes", lang, count=len(nodes))
    return tuple(nodes) or (RESOURCE_STATES["stopped"].format_word(lang),)
