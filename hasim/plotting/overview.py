"""The figure that is shown after each step: the placement graph and the timeline.

It sets its margins directly, because a layout engine would draw everything twice.
"""

from __future__ import annotations

from collections.abc import Sequence
from math import inf

import matplotlib as mpl
from matplotlib.axes import Axes
from matplotlib.figure import Figure

from hasim.cib import INFINITY
from hasim.plotting._axes import DescribedFigure, create_figure, get_font_size, get_size, measure_text, select_fonts
from hasim.plotting._time_axis import resolve_source
from hasim.plotting.failcounts import plot_failcounts
from hasim.plotting.placement import measure_graph, plot_placement
from hasim.replay.replay import Replay
from hasim.replay.timeline import Timeline
from hasim.views.cluster_builder import build_cluster_view
from hasim.views.timeline_series import Moment, crop_to_recent

# These lengths are multiples of the font size.
_PADDING, _TIMELINE_WIDTH, _TIMELINE_HEIGHT, _MAX_TIMELINE_HEIGHT = 0.4, 29, 16, 30


def plot_overview(
    session: Replay,
    *,
    figure: Figure | None = None,
    width: float | None = None,
    height: float | None = None,
    title: str | None = None,
    lang: str | None = None,
    legend: bool = True,
    recent: bool = False,
    votes: bool = False,
    moments: Sequence[Moment] = (),
    only: str = "",
    since: float = inf,
) -> Figure:
    """Plot the placement graph and the timeline. See `PlotAccessor.__call__`.

    `width` and `height` are in inches, and a missing length fits the cluster. `recent` limits the timeline to the last
    actions. With `moments`, the figure has the artists of all of them; see `hasim.plotting._marks`. `only` selects
    either "placement" or "failcounts". `since` is the time in seconds at which the latest step began.
    """
    timeline, lang = resolve_source(session, lang, 0)
    since = min([since, *(moment.time / 1000 for moment in moments)])
    if recent:
        timeline = crop_to_recent(timeline, since)
    view, em = build_cluster_view(session), get_font_size()
    header = get_font_size(mpl.rcParams["axes.titlesize"]) + float(mpl.rcParams["axes.titlepad"]) + 2
    (graph_width, graph_height), banner, padding = measure_graph(view), 1.3 * header if title else 0, _PADDING * em
    width = 72 * width if width else (graph_width + _TIMELINE_WIDTH) * em
    is_stacked = bool(height and 72 * height > width)
    height = 72 * height - banner if height else max(graph_height + 1, _TIMELINE_HEIGHT + 3 * votes) * em + header
    figure = figure or create_figure((width / 72, (height + banner) / 72), layout="none")
    if isinstance(figure, DescribedFigure):
        figure.overview_of = session.world
    figure.set_size_inches(width / 72, (height + banner) / 72)
    if title:
        select_fonts([figure.suptitle(title, y=1 - padding / (height + banner))])
    x, y = (0, 0) if only else (0, height / 2) if is_stacked else (min(max(0.47 * width, 22 * em), 0.52 * width), 0)
    if only != "failcounts":
        ax = _prepare_axes(figure, 0, padding, y + padding, (x or width) - padding, height - header)
        plot_placement(view, ax=ax, lang=lang, legend=legend, moments=[moment.view for moment in moments])
    if only != "placement":
        top, ticks = (y or height) - header, get_font_size(mpl.rcParams["xtick.labelsize"]) + 9
        bottom = max(ticks + get_font_size(mpl.rcParams["axes.labelsize"]) + 2, top - _MAX_TIMELINE_HEIGHT * em)
        ax = _prepare_axes(figure, 0 if only else 1, x + _measure_count_labels(timeline), bottom, width - 1.2 * em, top)
        plot_failcounts(timeline, ax=ax, lang=lang, legend=legend, votes=votes, moments=moments, since=since)
        # Fixed positions save matplotlib from measuring the ticks.
        ax.xaxis.set_label_coords(0.5, -ticks / get_size(ax)[1])
        ax.yaxis.set_label_coords(-0.1, 0.5)
    return figure


def _prepare_axes(figure: Figure, index: int, left: float, bottom: float, right: float, top: float) -> Axes:
    """Add Axes whose edges are given in points, or empty those of an earlier overview."""
    width, height = 72 * figure.get_size_inches()
    bounds = (left / width, bottom / height, (right - left) / width, (top - bottom) / height)
    if index == len(figure.axes):
        return figure.add_axes(bounds)
    ax = figure.axes[index]
    for artist in (*ax.texts, *ax.patches, *ax.lines, *ax.collections):
        artist.remove()
    ax.set_position(bounds)
    ax.set_autoscalex_on(True)
    return ax


def _measure_count_labels(timeline: Timeline) -> float:
    values = {10, *(row.fail_count for row in timeline.fail_counts), *(row.threshold for row in timeline.thresholds)}
    largest = max(value for value in values if value < INFINITY)
    return measure_text(str(largest), get_font_size(mpl.rcParams["ytick.labelsize"])) + 11
