"""The fail count timeline: a whole session on a linear axis, or its last actions on a compressed one."""

from __future__ import annotations

from collections.abc import Sequence
from math import inf
from typing import NamedTuple

import matplotlib as mpl
from matplotlib.artist import Artist
from matplotlib.axes import Axes

from hasim.i18n import translate
from hasim.plotting._axes import (
    check_axes,
    create_axes,
    finish_axes,
    get_font_size,
    get_size_in_ems,
    measure_text,
    shorten_text,
)
from hasim.plotting._block_chart import BlockChart, measure_height
from hasim.plotting._marks import Mark
from hasim.plotting._time_axis import ChartUpdater, set_time_axis
from hasim.plotting._time_chart import resolve_source
from hasim.plotting._time_scale import MILLISECOND, TimeScale
from hasim.plotting.rendering import OutageDetails
from hasim.replay.history.timeline import Timeline
from hasim.replay.replay import Replay
from hasim.views.alt_text import describe_failcounts
from hasim.views.cluster import ClusterView
from hasim.views.timeline_blocks import RECENT_ACTIONS, ServiceBlock, build_blocks
from hasim.views.timeline_series import (
    Moment,
)


class Page(NamedTuple):
    """The scale of some moments on the Board, and the extent of its blocks and actions as fractions of the Axes."""

    scale: TimeScale
    moments: list[int]
    top: float
    bottom: float
    outages: list[OutageDetails]


def suggest_size(source: Replay | Timeline, blocks: Sequence[ServiceBlock] = ()) -> tuple[float, float]:
    """Return a figure size in inches that fits `blocks`, or else the default ones."""
    timeline, _ = resolve_source(source, None)
    return 6.4, 1 + measure_height(blocks or build_blocks(timeline)) * max(10, get_font_size()) / 72


def plot_failcounts(
    source: Replay | Timeline,
    *,
    ax: Axes | None = None,
    lang: str | None = None,
    legend: bool = True,
    resources: Sequence[str] | None = None,
    indent: float | None = None,
) -> Axes:
    """Plot a whole session on a linear axis. See `PlotAccessor.failcounts`, and `TimeChart` for `indent`."""
    timeline, lang = resolve_source(source, lang)
    blocks = build_blocks(timeline, resources)
    axes = create_axes(suggest_size(timeline, blocks)) if ax is None else check_axes(ax)
    present_width = BlockChart(axes, timeline, lang, indent, blocks).measure_present()
    set_time_axis(axes, timeline, lang, margin=present_width)

    def draw_chart() -> list[Artist]:
        chart = BlockChart(axes, timeline, lang, indent, blocks, legend=legend)
        chart.has_counts = True  # Show the fail counts even if all are zero, because they are the subject of this plot.
        scale = chart.get_linear_scale()
        state = chart.crop()
        chart.arrange_rows(scale, [state])
        return chart.draw([chart.list_marks(scale, state, chart.find_highest_counts(scale))])

    axes.add_artist(ChartUpdater(axes, draw_chart))
    return _add_title(axes, _name_subject(blocks), describe_failcounts(timeline, lang, blocks), lang, indent or 0)


def build_recent_blocks(session: Replay, selected: str) -> tuple[ServiceBlock, ...]:
    """Return the blocks of the services that were down or had a fail count during the last actions."""
    timeline = session.replay.timeline(actions=RECENT_ACTIONS + 1)
    return build_blocks(timeline, selected=selected, since=_find_recent_start(timeline, inf))


def _find_recent_start(timeline: Timeline, end: float) -> float:
    """Return the earliest time at which a page that ends at `end` seconds can begin."""
    times = [action.time for action in timeline.actions if action.time <= end]
    return times[-RECENT_ACTIONS] if len(times) > RECENT_ACTIONS else -inf


def plot_recent_failcounts(
    session: Replay,
    blocks: tuple[ServiceBlock, ...],
    ax: Axes,
    lang: str,
    indent: float,
    *,
    selected: str = "",
    moments: Sequence[Moment] = (),
    controls: float = 0,
) -> list[Page]:
    """Plot the last actions on a compressed axis, as they appear at each of the `moments` or else at the present.

    The history is divided into pages from the present backward, and each moment is shown on its own page. `controls` is
    the width that the title leaves free, as a multiple of the font size. `blocks` are from `build_recent_blocks`.
    """
    timeline = session.replay.timeline(actions=RECENT_ACTIONS + 1)
    ax.set_axis_off()
    chart = BlockChart(ax, timeline, lang, indent, blocks, selected=selected)
    latest_scale = chart.compress_latest()
    alt_text = describe_failcounts(timeline, lang, blocks, latest_scale.start)

    earliest = min((moment.time / 1000 for moment in moments), default=inf)
    needs_whole_history = len(timeline.actions) > RECENT_ACTIONS and earliest < latest_scale.start
    if needs_whole_history:
        timeline = session.replay.timeline()
        blocks = build_blocks(timeline, selected=selected, since=_find_recent_start(timeline, earliest))
        chart = BlockChart(ax, timeline, lang, indent, blocks, selected=selected)
    pages = _draw_pages(chart, latest_scale, moments)
    _add_title(ax, _name_subject(blocks), alt_text, lang, indent, controls, has_counts=chart.has_counts)
    return pages


def _paginate(
    chart: BlockChart, latest_scale: TimeScale, times: Sequence[float]
) -> tuple[list[TimeScale], dict[int, list[int]]]:
    """Return the scales of the pages from the present backward, and the indexes of the `times` by page number."""
    scales = [latest_scale]
    while min(times) < scales[-1].start and chart.has_earlier(scales[-1]):
        scales.append(chart.compress(end=scales[-1].start - MILLISECOND / 2))
    indexes_by_page: dict[int, list[int]] = {}
    for index, time in enumerate(times):
        # The number of a page is the count of later pages. The oldest one also takes all earlier times.
        number = sum(time < scale.start for scale in scales[:-1])
        indexes_by_page.setdefault(number, []).append(index)
    return scales, indexes_by_page


def _draw_pages(chart: BlockChart, latest_scale: TimeScale, moments: Sequence[Moment]) -> list[Page]:
    """Draw each moment on the page that contains it, or else only the present. Return the pages that are used.

    A moment is a frame of the animation, and a page is a part of the history that fits the axis. Page 0 is the latest.
    """
    times = chart.locate_moments(moments) or [chart.timeline.end]
    views: Sequence[ClusterView | None] = [moment.view for moment in moments] or [None]
    scales, indexes_by_page = _paginate(chart, latest_scale, times)
    marks_by_moment: list[list[Mark]] = [[] for _ in times]
    pages = []
    for number, indexes in sorted(indexes_by_page.items()):
        scale = scales[number]
        later_scale = scales[number - 1] if number else None
        states = [chart.crop(scale.start, times[index], views[index]) for index in indexes]
        distinct_states = set(states)  # Many moments look the same, and are laid out only once.
        chart.arrange_rows(scale, distinct_states)

        links = chart.list_links(scale, later_scale, is_clickable=bool(moments))
        highest = chart.find_highest_counts(scale)  # The heights of the counts must not change during a step.
        marks_by_state = {state: chart.list_marks(scale, state, highest) + links for state in distinct_states}
        for index, state in zip(indexes, states, strict=True):
            marks_by_moment[index] = marks_by_state[state] + chart.list_cursor(scale, times[index])

        top, bottom = chart.get_extent()
        pages.append(Page(scale, indexes, top / chart.height, bottom / chart.height, chart.list_outages(scale)))
    chart.draw(marks_by_moment)
    return pages


def _name_subject(blocks: Sequence[ServiceBlock]) -> str:
    """Return the resource that all lanes belong to, or "" if there are several services."""
    block, *others = blocks
    if others:
        return ""
    return block.service if block.shows_several_members else block.primitive


def _add_title(
    ax: Axes, resource: str, alt_text: str, lang: str, indent: float, controls: float = 0, *, has_counts: bool = True
) -> Axes:
    """Set the alternative text, and a title that names the resource and leaves the width `controls` free.

    `indent` is the width of the row names left of the Axes, and `controls` that of the Board's buttons, both in ems.
    """
    title = translate("plot.failcounts.title" if has_counts else "plot.timeline.title", lang)
    width, _ = get_size_in_ems(ax)
    size = get_font_size(mpl.rcParams["axes.titlesize"]) / get_font_size()
    if mpl.rcParams["axes.titlelocation"] != "left":  # Only a title on the left starts above the names.
        indent = 0
    if resource:
        room = width + indent - controls
        if has_counts and measure_text(f"{title}: {resource}", size) > room:
            title = translate("plot.failcounts.short_title", lang)
        name_room = max(room - measure_text(f"{title}: ", size), 4)
        title += f": {shorten_text(resource, name_room, size)}"
    if indent:
        ax.set_title(title, x=-indent / width, y=1)
    return finish_axes(ax, title, alt_text)
