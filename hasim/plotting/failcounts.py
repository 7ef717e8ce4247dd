"""The fail count timeline: a strip for the client above one lane per node.

A lane shows where one resource ran, its fail count against the migration threshold, and the state of the node.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from itertools import product
from math import inf, isclose
from typing import Any, Final, NamedTuple

import matplotlib as mpl
from matplotlib.artist import Artist
from matplotlib.axes import Axes

from hasim.core.cib import INFINITY
from hasim.i18n import translate
from hasim.plotting._axes import (
    blend,
    check_axes,
    create_axes,
    finish_axes,
    get_font_size,
    get_size,
    measure_text,
    mix_colors,
    shorten_text,
)
from hasim.plotting._marks import LINE_HEIGHT, Box, Label, Mark, Rect, Rule, Scene
from hasim.plotting._outage_details import list_outage_details
from hasim.plotting._time_axis import (
    NAME_GAP_EM,
    PADDING_EM,
    SKIPPED_SIGN,
    STRIP_HEIGHT_EM,
    ChartUpdater,
    KeyEntry,
    TimeChart,
    measure_label,
    resolve_source,
    set_time_axis,
    shorten_node_names,
)
from hasim.plotting._time_scale import MILLISECOND, Span, TimeScale, compress_time
from hasim.plotting.rendering import OutageDetails
from hasim.replay.history.timeline import WEBSITE, Timeline
from hasim.replay.replay import Replay
from hasim.views.alt_text import describe_failcounts
from hasim.views.cluster import ClusterView
from hasim.views.labels import abbreviate_list, format_fail_count
from hasim.views.states import NODE_STATES, RESOURCE_STATES
from hasim.views.timeline_series import (
    RECENT_ACTIONS,
    Moment,
    NodeSeries,
    Period,
    ResourceSelection,
    ResourceSeries,
    StepSeries,
    build_resource_series,
    choose_resource,
    find_latest_outage,
    format_threshold,
    list_failed,
)

_MIN_LANE_EM, _ROOMY_LANE_EM, _MAX_LANE_EM, _LANE_GAP_EM = 1.7, 3.0, 5.2, 0.4
_BAR_HEIGHT_EM, _THIN_BAR_HEIGHT_EM, _PRESENT_EM = 1.2, 0.4, 6
_MIN_CLOCK_WIDTH_EM: Final = 24
"""A narrower timeline omits the clock, so that more actions fit."""
_PALE_ROLES: Final = ("unpromoted", "workers")
_BRIEF_SECONDS: Final = 1
"""A shorter overlap of two instances gets no room for a label, which would make it look like a split brain."""
_SIMULTANEOUS_SECONDS: Final = 1.5
"""The nodes of a partition notice a change within this time."""


class LaneState(NamedTuple):
    """The history up to a moment, and the primitives that have a fail count then."""

    series: ResourceSeries
    failed: tuple[str, ...]


class _Lane(NamedTuple):
    """The heights in a lane. The bar of the resource is below `floor`, and counts up to `highest` are above it."""

    top: float
    floor: float
    bottom: float
    highest: int

    @property
    def label_y(self) -> float:
        """The height of the labels above the bar."""
        return self.floor - min(0.6, (self.floor - self.top) / 2 - 0.05)

    def locate(self, count: int) -> float:
        """Return the height of a fail count."""
        headroom = min(0.35, max(0.05, self.floor - self.top - 1.25))
        return self.floor - max(0.15, (self.floor - self.top - headroom) * min(1, count / self.highest))


class _Block(NamedTuple):
    """A period in which the nodes of the lanes from `first` to `last` were in the same state."""

    period: Period[str]
    first: int
    last: int


class Page(NamedTuple):
    """The scale of some moments on the Board, and the extent of its strip and lanes as fractions of the Axes."""

    scale: TimeScale
    moments: list[int]
    top: float
    bottom: float
    strip_bottom: float
    outages: list[OutageDetails]


def suggest_size(source: Replay | Timeline) -> tuple[float, float]:
    """Return a suitable figure size in inches."""
    nodes = len(resolve_source(source, None)[0].nodes)
    return 6.4, 2.4 + min(0.55 * nodes, 1.4 + 0.27 * min(nodes, 32))


def measure_names(nodes: Sequence[str]) -> float:
    """Return the width of the column of names, as a multiple of the font size."""
    return max([3, *map(measure_label, shorten_node_names(nodes).values())]) + NAME_GAP_EM + 0.05


def plot_failcounts(
    source: Replay | Timeline,
    *,
    ax: Axes | None = None,
    lang: str | None = None,
    legend: bool = True,
    resource: str | None = None,
    indent: float | None = None,
) -> Axes:
    """Plot a whole session on a linear axis. See `PlotAccessor.failcounts`, and `TimeChart` for `indent`."""
    timeline, lang = resolve_source(source, lang)
    if resource is None or resource not in timeline.primitives:
        resource = choose_resource(timeline, ResourceSelection(resource) if resource else None)
    series = build_resource_series(timeline, resource)
    axes = create_axes(suggest_size(timeline)) if ax is None else check_axes(ax)
    set_time_axis(axes, timeline, lang, _PRESENT_EM)

    def draw_chart() -> list[Artist]:
        chart = LaneChart(axes, timeline, lang, indent, series, legend=legend)
        chart.has_counts = True  # This plot was asked for by name.
        scale, moment = chart.get_linear_scale(), LaneState(series, tuple(list_failed(timeline)))
        chart.arrange_rows(scale, [moment])
        return chart.draw([chart.list_marks(scale, moment)])

    axes.add_artist(ChartUpdater(axes, draw_chart))
    return _add_title(axes, resource, describe_failcounts(timeline, lang, series), lang, indent or 0)


def plot_recent_failcounts(
    session: Replay,
    ax: Axes,
    lang: str,
    indent: float,
    *,
    selection: ResourceSelection | None = None,
    moments: Sequence[Moment] = (),
    controls: float = 0,
) -> list[Page]:
    """Plot the last actions on a compressed axis, as they appear at each of the `moments` or else at the present.

    The history is divided into pages from the present backward, and each moment is shown on its own page. `controls` is
    the width that the title leaves free, as a multiple of the font size.
    """
    timeline = session.replay.timeline(actions=RECENT_ACTIONS + 1)
    resource = choose_resource(timeline, selection)
    views: Sequence[ClusterView | None] = [moment.view for moment in moments] or [None]
    ax.set_axis_off()
    chart = LaneChart(ax, timeline, lang, indent, build_resource_series(timeline, resource))
    scales = [chart.compress(timeline.end)]
    alt_text = describe_failcounts(timeline, lang, chart.series.crop(scales[0].start, timeline.end))
    if timeline.is_partial and any(moment.time / 1000 < scales[0].start for moment in moments):
        chart = LaneChart(
            ax, session.replay.timeline(), lang, indent, build_resource_series(session.replay.timeline(), resource)
        )
    times = chart.locate_moments(moments) or [timeline.end]
    while min(times) < scales[-1].start and chart.has_earlier(scales[-1]):
        scales.append(chart.compress(scales[-1].start - MILLISECOND / 2))
    numbers = [sum(time < scale.start for scale in scales[:-1]) for time in times]
    marks: list[list[Mark]] = [[] for _ in views]
    pages = []
    for number in sorted(set(numbers)):
        scale = scales[number]
        shown = {
            index: LaneState(chart.series.crop(scale.start, time, view), tuple(list_failed(timeline, view)))
            for index, (time, view) in enumerate(zip(times, views, strict=True))
            if numbers[index] == number
        }
        chart.arrange_rows(scale, set(shown.values()))
        links = chart.list_links(scale, scales[number - 1] if number else None) if moments else []
        distinct = {moment: chart.list_marks(scale, moment) + links for moment in set(shown.values())}
        for index, moment in shown.items():
            marks[index] = distinct[moment] + chart.list_cursor(scale, times[index])
        outages = list_outage_details(chart.timeline, chart.series.client, scale, lang)
        pages.append(Page(scale, list(shown), *chart.get_extent(), outages))
    chart.draw(marks)
    _add_title(ax, resource, alt_text, lang, indent, controls, has_counts=chart.has_counts)
    return pages


def _add_title(
    ax: Axes, resource: str, alt_text: str, lang: str, indent: float, controls: float = 0, *, has_counts: bool = True
) -> Axes:
    title, em = translate("plot.failcounts.title" if has_counts else "plot.timeline.title", lang), get_font_size()
    width, size = get_size(ax)[0] / em, get_font_size(mpl.rcParams["axes.titlesize"]) / em
    indent *= mpl.rcParams["axes.titlelocation"] == "left"
    if resource:
        if has_counts and measure_text(f"{title}: {resource}", size) > width + indent - controls:
            title = translate("plot.failcounts.short_title", lang)
        room = width + indent - controls - measure_text(f"{title}: ", size)
        title += f": {shorten_text(resource, max(room, 4), size)}"
    if indent:
        ax.set_title(title, x=-indent / width, y=1)
    return finish_axes(ax, title, alt_text)


def _list_blocks(nodes: Sequence[NodeSeries]) -> list[_Block]:
    """Return the periods in which nodes were not online, joining those that neighbors had as a partition."""
    blocks: list[_Block] = []
    for index, node in enumerate(nodes):
        for period in node.state.list_periods():
            if period.value == "online":
                continue
            above = next((each for each in blocks if each.last == index - 1 and _are_alike(each.period, period)), None)
            if above:
                blocks.remove(above)
            blocks.append(above._replace(last=index) if above else _Block(period, index, index))
    return sorted(blocks, key=lambda block: -block.period.end)  # The latest state gets its label first.


def _are_alike(one: Period[str], other: Period[str]) -> bool:
    pairs = (one.start, other.start), (one.end, other.end)
    is_simultaneous = all(isclose(*pair, abs_tol=_SIMULTANEOUS_SECONDS) for pair in pairs)
    # Any other state has its own cause on each node, however soon one follows the other.
    return one.value == other.value and one.value in ("inquorate", "split") and is_simultaneous


class LaneChart(TimeChart):
    """The layout of the timeline. `arrange_rows` sets the heights that the moments of one page share."""

    def __init__(
        self,
        ax: Axes,
        timeline: Timeline,
        lang: str,
        indent: float | None,
        series: ResourceSeries,
        *,
        legend: bool = True,
    ) -> None:
        super().__init__(ax, timeline, lang, indent)
        self.series, self.legend = series, legend
        self.has_counts = series.needs_fail_counts
        palette, configuration = self.palette, timeline.configuration
        measured = configuration.members.get(configuration.website, [series.resource])
        self.is_named = series.client.service != WEBSITE or series.resource not in measured
        self.count_fills = blend(ax, palette.warning, 0.38), blend(ax, palette.error, 0.27)
        self.lane_fill = blend(ax, NODE_STATES["online"].get_color(palette), 0.07)
        capacity, total = int((self.height - 7.5) / _MIN_LANE_EM), len(series.nodes)
        self.nodes = self.select_nodes(total if total <= max(capacity, 2) else max(capacity - 1, 1))
        self.has_clock = self.width >= _MIN_CLOCK_WIDTH_EM and self.height - 8.2 >= _ROOMY_LANE_EM * len(self.nodes)

    def select_nodes(self, capacity: int) -> list[str]:
        """Return the nodes that fit, preferring those on which something happened most recently."""

        def rank(node: NodeSeries) -> tuple[bool, float]:
            is_notable = (self.series.is_exclusive and node.role.current) or node.fail_count.current
            return not (is_notable or node.state.current != "online"), -max(
                each.changes[-1][0] for each in (node.role, node.fail_count, node.state)
            )

        nodes = self.series.nodes
        kept = sorted(nodes, key=rank)[:capacity]
        return [node.name for node in nodes if node in kept]

    # The time scale

    def compress(self, end: float) -> TimeScale:
        """Return the scale of the page that ends at `end` seconds."""
        actions = [action.time for action in self.series.actions if action.time <= end]
        starts = actions[-RECENT_ACTIONS:]
        if len(actions) <= RECENT_ACTIONS and not self.timeline.is_partial:
            starts.insert(0, -inf)  # Nothing was cut off, so the page may start before the first action.
        series = self.series.crop(starts[0] if starts else -inf, end)
        changes = self.list_changes(series)
        spans = self.list_spans(series)
        changes += [action.time for action in series.actions]
        outage = find_latest_outage(self.timeline, series.client) if end == self.timeline.end else None
        return compress_time(changes, spans, starts, end, self.width, outage)

    def list_spans(self, series: ResourceSeries) -> list[Span]:
        """Return the room that the labels need."""
        return [
            *self.list_client_spans(series.client, is_named=self.is_named),
            *self.list_action_spans(series.actions, self.list_changes(series), has_clock=self.has_clock),
            *(span for node in series.nodes if node.name in self.nodes for span in self._list_lane_spans(series, node)),
        ]

    def locate_moments(self, moments: Sequence[Moment]) -> list[float]:
        """Return the time of each moment in seconds."""
        changes = self.list_changes(self.series)
        return [min(moment.locate(changes, self.series.actions), self.timeline.end) for moment in moments]

    def has_earlier(self, scale: TimeScale) -> bool:
        """Return whether anything happened before the left edge."""
        firsts = [each.changes[1][0] for each in self._list_series(self.series) if len(each.changes) > 1]
        firsts += [action.time for action in self.series.actions[:1]]
        return self.timeline.is_partial or min(firsts, default=inf) < scale.start

    def _list_series(self, series: ResourceSeries) -> list[StepSeries[Any]]:
        lanes = (each for node in series.nodes if node.name in self.nodes for each in node[1:])
        return [series.client.status, series.threshold, *lanes]

    def list_changes(self, series: ResourceSeries) -> list[float]:
        """Return the times at which the strip or a visible lane changes."""
        return sorted({time for each in self._list_series(series) for time, _ in each.changes[1:]})

    def _list_lane_spans(self, series: ResourceSeries, node: NodeSeries) -> Iterator[Span]:
        padding = 2 * PADDING_EM
        for start, end, role in node.role.list_periods():
            is_conflict = role and RESOURCE_STATES[role].tone == "error" and end - start > _BRIEF_SECONDS
            is_labeled = is_conflict or (role and end == inf)
            yield Span(start, end, measure_label(self._label_role(role)) + padding if is_labeled else 0.4)
        current = self._label_count(node.fail_count.current, series.threshold.current)[0]
        current_width = measure_label(current, bold=True) + padding if series.resource and self.has_counts else 0
        counts = []
        for start, end, count in node.fail_count.list_periods():
            width = measure_label(self._label_count(count, 0)[-1], bold=True) + padding if count else 0
            counts.append(Span(start, end, current_width if end == inf else width))
        yield from counts
        for start, end, state in node.state.list_periods():
            beside = sum(count.width for count in counts if count.start < end and count.end > start)
            width = measure_label(self._label_state(state)) + padding + beside if state != "online" else 0.3
            yield Span(start, end, width, is_period=state != "online")

    def _label_role(self, role: str) -> str:
        return RESOURCE_STATES[role].format_word(self.lang)

    def _get_role_fill(self, role: str) -> str:
        color = RESOURCE_STATES[role].get_color(self.palette)
        return mix_colors(color, self.background, 0.35) if role in _PALE_ROLES else color

    def _label_state(self, state: str) -> str:
        return NODE_STATES[state].format_word(self.lang)

    def _label_count(self, count: int, threshold: int) -> tuple[str, str]:
        """Return the label of a current fail count, and a short one."""
        text = format_fail_count(count)
        if threshold and count < INFINITY:
            text = translate("plot.count_of_threshold", self.lang, number=count, threshold=threshold)
        return text, "∞" if count >= INFINITY else str(count)

    # The rows

    def arrange_rows(self, scale: TimeScale, moments: Collection[LaneState]) -> None:
        """Divide the height among the key, the strip, the lanes and the actions, dropping details if it is small."""
        lanes = max(len(self.nodes), 1)
        full = (True, 2, min(3, len(self.series.actions))) if scale.is_linear else (True, 1, 2 + self.has_clock)
        if self.is_crowded(scale):
            full = (True, 2, 1)
        for layout in (full, (True, 1, 2), (False, 1, 2)):
            self.is_roomy, self.duration_rows, self.action_rows = layout
            self.key_rows = max(len(self.wrap_key(self.list_key(scale, *moment))) for moment in moments)
            if self._measure_lanes() / lanes >= _ROOMY_LANE_EM:
                break
        if self._measure_lanes() / lanes < _MIN_LANE_EM:
            self.action_rows = 1
        if self._measure_lanes() / lanes < _MIN_LANE_EM:
            self.key_rows = max(0, self.key_rows + int((self._measure_lanes() - lanes * _MIN_LANE_EM) // LINE_HEIGHT))
        self.lane_height = max(1.2, min(self._measure_lanes() / lanes, inf if scale.is_linear else _MAX_LANE_EM))
        self.place_rows(self.key_rows * LINE_HEIGHT + 0.2)

    def place_rows(self, top: float) -> None:
        """Stack the durations, the strip and the lanes below `top`."""
        self.strip_top = top
        self.lanes_top = self.strip_top + self.duration_rows * LINE_HEIGHT + STRIP_HEIGHT_EM + _LANE_GAP_EM
        self.lanes_bottom = self.lanes_top + len(self.nodes) * self.lane_height

    def _measure_lanes(self) -> float:
        rows = self.key_rows + self.duration_rows + self.action_rows
        return self.height - rows * LINE_HEIGHT - STRIP_HEIGHT_EM - _LANE_GAP_EM - 0.6

    def get_extent(self) -> tuple[float, float, float]:
        """Return the top of the strip, the bottom of the actions, and that of the strip, as fractions of the height."""
        strip_bottom = self.lanes_top - _LANE_GAP_EM
        bottom = min(self.height, self.lanes_bottom + 0.3 + self.action_rows * LINE_HEIGHT)
        return (strip_bottom - STRIP_HEIGHT_EM) / self.height, bottom / self.height, strip_bottom / self.height

    def list_key(self, scale: TimeScale, series: ResourceSeries, failed: Sequence[str]) -> list[KeyEntry]:
        """Return the notes, and an entry for each color that may appear without a label."""
        entries, lang = [], self.lang
        nodes = [node for node in series.nodes if node.name in self.nodes]
        if hidden := len(series.nodes) - len(nodes):
            entries.append(KeyEntry(translate("placement.more_nodes", lang, count=hidden), gid="omitted"))
        if self.legend:
            entries += self._list_legend(scale, series, nodes)
        if not scale.is_linear and len(scale.times) > 2:
            entries.append(KeyEntry(translate("plot.not_to_scale", lang)))
        if others := [name for name in failed if name != series.resource]:
            text = translate("plot.other_failures", lang, names=abbreviate_list(others, 2, lang))
            entries.append(KeyEntry(text, color=self.palette.error, gid=f"select:{others[0]}"))
        return entries

    def _list_legend(self, scale: TimeScale, series: ResourceSeries, nodes: Sequence[NodeSeries]) -> list[KeyEntry]:
        """Return the entries of the key that ``legend=False`` leaves out."""
        entries = []
        may_lack_room = scale.is_linear or scale.is_squeezed
        if series.resource:
            omit_current, has_outage = self.is_roomy and not may_lack_room, "down" in series.client.status.values
            entries += self._list_role_key(nodes, omit_current=omit_current, has_outage=has_outage)
            entries += self._list_count_key(series.threshold.current)
        if may_lack_room:
            entries += self._list_state_key(scale, nodes)
        if any(action.is_skipped for action in series.actions):
            entries.append(KeyEntry(f"{SKIPPED_SIGN} {translate('plot.skipped', self.lang)}", gid="skipped"))
        if scale.is_linear:
            entries += self.format_downtime(scale, series.client)
        return entries

    def _list_role_key(self, nodes: Sequence[NodeSeries], *, omit_current: bool, has_outage: bool) -> list[KeyEntry]:
        """Return an entry for each role that the resource has had on the nodes."""
        roles = {role for node in nodes for _, role in node.role.changes}
        if omit_current:
            roles -= {node.role.current for node in nodes}
        entries = []
        for role in filter(roles.__contains__, RESOURCE_STATES):
            text = self._label_role(role)
            if has_outage and RESOURCE_STATES[role].tone == "error":  # The strip has the same red.
                text = translate("plot.outage_or", self.lang, state=text)
            entries.append(KeyEntry(text, self._get_role_fill(role)))
        return entries

    def _list_state_key(self, scale: TimeScale, nodes: Sequence[NodeSeries]) -> list[KeyEntry]:
        """Return an entry for each color in the visible period, which names the node states that have it."""
        periods = (period for node in nodes for period in node.state.list_periods())
        states = {state for start, end, state in periods if start <= scale.times[-1] and end >= scale.start}
        words: dict[str, list[str]] = {}
        for state, style in NODE_STATES.items():
            if state in states and state != "online":
                words.setdefault(style.tone, []).append(self._label_state(state))
        return [KeyEntry(" / ".join(each), self.pale_fills[tone]) for tone, each in words.items()]

    def _list_count_key(self, threshold: int) -> list[KeyEntry]:
        if not self.has_counts:
            return []
        return [
            KeyEntry(translate("plot.fail_count", self.lang), self.count_fills[0]),
            KeyEntry(format_threshold(threshold, self.lang), "dashed" if threshold else "", gid="threshold"),
        ]

    # The marks

    def find_highest_count(self, scale: TimeScale) -> int:
        """Return the highest finite fail count or threshold on a page."""
        whole = self.series.crop(scale.start, scale.end)  # The heights of the counts must not change during a step.
        counts = [count for node in whole.nodes for _, count in node.fail_count.changes if count < INFINITY]
        return max([*counts, *(threshold or 3 for _, threshold in whole.threshold.changes)])

    def list_marks(self, scale: TimeScale, moment: LaneState, highest: int | None = None) -> list[Mark]:
        """Return the marks of one moment. `highest` is the fail count that fills a lane."""
        scene, series = Scene(self.width, self.height), moment.series
        self.add_key(scene, self.wrap_key(self.list_key(scale, *moment))[: self.key_rows], 0)
        self.add_client(scene, scale, series.client, self.strip_top, self.duration_rows, is_named=self.is_named)
        height = self.lane_height - _LANE_GAP_EM * (1 if self.is_roomy else 0.5)
        highest = highest or self.find_highest_count(scale)
        nodes, lanes = [node for node in series.nodes if node.name in self.nodes], []
        for index, node in enumerate(nodes):
            top = self.lanes_top + index * self.lane_height
            floor = top + height - (_BAR_HEIGHT_EM if self.is_roomy else _THIN_BAR_HEIGHT_EM)
            lane = _Lane(top, floor, top + height, highest)
            lanes.append(lane)
            rect = Rect(scale.width / 2, top + height / 2, scale.width, height)
            scene.marks.append(Box(rect, self.lane_fill, zorder=1, gid="lane"))
            scene.marks.append(Label(-NAME_GAP_EM, rect.y, self.node_names[node.name], align="right", gid="name"))
            self._add_roles(scene, scale, node, lane)
            if series.resource and self.has_counts:
                self._add_counts(scene, scale, node, lane, series.threshold)
        self._add_states(scene, scale, nodes, lanes)
        self._label_returns(scene, scale, nodes, lanes)
        heights = self.lanes_top - _LANE_GAP_EM - STRIP_HEIGHT_EM, self.lanes_bottom - _LANE_GAP_EM
        self.add_present(scene, scale, heights)
        self.add_actions(scene, scale, series.actions, self.list_changes(series), heights, self.action_rows)
        return scene.marks

    def _add_roles(self, scene: Scene, scale: TimeScale, node: NodeSeries, lane: _Lane) -> None:
        for start, end, role in (period for period in node.role.list_periods() if period.value):
            prefix = "current-" if end == inf else ""
            gid = f"{prefix}role:{node.name}={role}"
            heights, fill = (lane.floor, lane.bottom), self._get_role_fill(role)
            rect = self.add_bar(scene, scale, (start, end), heights, fill, gid, style=RESOURCE_STATES[role])
            if self.is_roomy and (end == inf or role != "running"):
                self.label_bar(scene, rect, [self._label_role(role)], None if role in _PALE_ROLES else self.background)

    def _add_counts(
        self, scene: Scene, scale: TimeScale, node: NodeSeries, lane: _Lane, thresholds: StepSeries[int]
    ) -> None:
        error = self.palette.error
        for start, end, count in reversed(node.fail_count.list_periods()):
            threshold = thresholds.get(end - MILLISECOND / 2)
            is_reached, left, right = count >= (threshold or INFINITY), scale.locate(start), scale.locate(end)
            rect, texts = Rect((left + right) / 2, lane.label_y, right - left, 1), self._label_count(count, threshold)
            color = error if is_reached else None
            if count:
                heights = lane.locate(count), lane.floor
                for first, last, limit in thresholds.list_periods():
                    fill = self.count_fills[count >= (limit or INFINITY)]
                    since, until = max(start, first), min(end, last)
                    if since < until:
                        self.add_bar(scene, scale, (since, until), heights, fill, f"failcount:{node.name}", 1.6)
            if end == inf:
                self.label_bar(scene, rect, texts, color, "right", bold=bool(count), gid=f"current-count:{node.name}")
            elif count:
                self.label_bar(scene, rect, texts[1:], color, "left", gid=f"count:{node.name}")
        for start, end, threshold in thresholds.list_periods():
            left, right, y = scale.locate(start), scale.locate(end), lane.locate(threshold)
            if threshold and right > left:
                scene.marks.append(Rule((left, y), (right, y), error, is_dashed=True, gid=f"threshold:{threshold}"))

    def _add_states(self, scene: Scene, scale: TimeScale, nodes: Sequence[NodeSeries], lanes: Sequence[_Lane]) -> None:
        """Add a block for each state other than online. Neighbors that share a state share the block and its label."""
        for (start, end, state), first, last in _list_blocks(nodes):
            style, heights = NODE_STATES[state], (lanes[first].top, lanes[last].bottom)
            prefix = "current-" if end == inf else ""
            gid = f"{prefix}state:{','.join(node.name for node in nodes[first : last + 1])}={state}"
            fill, zorder = self.pale_fills[style.tone], 1.4 if state == "fenced" else 1.3
            rect = self.add_bar(scene, scale, (start, end), heights, fill, gid, zorder, style, has_outline=True)
            if rect is None:
                continue
            places = []
            for index in sorted(range(first, last + 1), key=lambda index: abs(2 * index + 1 - first - last)):
                lane = lanes[index]
                if self.is_roomy:  # Where the resource does not run, the label takes the place of its bar.
                    runs = (run for run in nodes[index].role.list_periods() if run.value and run.start < end)
                    left, right = scale.locate(max([start, *(run.end for run in runs)])), rect.x + rect.width / 2
                    places.append(Rect((left + right) / 2, (lane.floor + lane.bottom) / 2, right - left, 1))
                places.append(rect._replace(y=lane.label_y))
            for place, align in product(places, ("left", "center", "right")):
                if self.label_bar(scene, place, [self._label_state(state)], align=align, gid="state"):
                    break

    def _label_returns(
        self, scene: Scene, scale: TimeScale, nodes: Sequence[NodeSeries], lanes: Sequence[_Lane]
    ) -> None:
        """Say which nodes are online again. Otherwise, the last word in their lanes would be a past state."""
        for node, lane in zip(nodes, lanes, strict=True):
            *earlier, current = node.state.list_periods()
            if current.value == "online" and earlier and earlier[-1].end > scale.start:
                left = scale.locate(current.start)
                rect = Rect((left + scale.width) / 2, lane.label_y, scale.width - left, 1)
                self.label_bar(scene, rect, [self._label_state("online")], self.palette.muted, "left", gid="return")

    def list_links(self, scale: TimeScale, later: TimeScale | None) -> list[Mark]:
        """Return links to the neighboring pages. The gid of a link has the time to show, in milliseconds."""
        times = {"earlier": scale.start - MILLISECOND / 2} if self.has_earlier(scale) else {}
        times |= {"later": later.end} if later else {}
        links: list[Mark] = []
        for row, (key, time) in zip(range(self.action_rows), times.items(), strict=False):
            y, text = self.lanes_bottom + (row + 0.4) * LINE_HEIGHT, translate(f"plot.page.{key}", self.lang)
            links.append(
                Label(-(self.indent or 0), y, text, self.palette.accent, "left", gid=f"seek:{1000 * time:.0f}")
            )
        return links

    def list_cursor(self, scale: TimeScale, time: float) -> list[Mark]:
        """Return a dot at a moment before the present. It lies below the lanes, where it covers no data."""
        if time >= self.timeline.end:
            return []
        x = round(4 * scale.locate(time)) / 4  # Events in quick succession share their artist.
        rect = Rect(min(x, self.width - 0.3), self.lanes_bottom - _LANE_GAP_EM, 0.6, 0.6)
        return [Box(rect, self.palette.text, rounding=0.3, zorder=2.6, gid="cursor")]
