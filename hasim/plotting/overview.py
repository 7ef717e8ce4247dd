"""The figure that is shown after each step: the placement graph and the fail count timeline.

It sets its margins directly, because a layout engine would draw everything twice.
"""

from collections.abc import Sequence
from math import inf
from typing import Final, NamedTuple

import matplotlib as mpl
from matplotlib.axes import Axes
from matplotlib.figure import Figure

from hasim.core.errors import check_name
from hasim.i18n import LANGUAGES
from hasim.plotting._axes import DescribedFigure, clamp, convert_bounds, create_figure, get_font_size, select_fonts
from hasim.plotting._block_chart import measure_height
from hasim.plotting._row_names import RowNames, measure_names
from hasim.plotting.failcounts import build_recent_blocks, plan_layout, plot_failcounts, plot_recent_failcounts
from hasim.plotting.placement import measure_graph, measure_least_size, measure_useful_width, plot_placement
from hasim.plotting.timeline_page import TimelinePage
from hasim.replay.replay import Replay
from hasim.views.cluster import ClusterView
from hasim.views.cluster_builder import build_cluster_view
from hasim.views.timeline_series import Moment

_PADDING_EM, _MIN_GRAPH_WIDTH_EM, _MAX_SIDE_WIDTH_EM, _MAX_TIMELINE_HEIGHT_EM = 0.4, 19.5, 52, 60
_NARROW_WIDTH_POINTS, _MIN_STACKED_HEIGHT_POINTS = 345, 225  # 460 and 300 CSS pixels
_CONTROLS_WIDTH_EM: Final = 12.5
"""The space for the Board's buttons in the row of the timeline's title."""
_GRAPH_SHARE, _MAX_GRAPH_WIDTH_EM = 0.42, 23
_LABELS_HEIGHT_EM: Final = 3
_MIN_COLUMNS_WIDTH_EM: Final = 22
"""The width of a timeline without its names that has room for a few columns and the totals."""


class _TimelineSize(NamedTuple):
    """The ems that the timeline needs: for its names, for its Axes, and for its tick labels, if it has any."""

    indent: float
    width: float
    height: float
    footer: float = 0


class _Split(NamedTuple):
    """The widths of the two plots in ems. That of the graph is 0 unless it stands beside the timeline."""

    graph: float
    timeline: float


def plot_overview(
    session: Replay,
    *,
    figure: Figure | None = None,
    width: float | None = None,
    height: float | None = None,
    title: str | None = None,
    lang: str | None = None,
    legend: bool = True,
    resources: Sequence[str] | None = None,
    x: str | None = None,
) -> Figure:
    """Plot the placement graph and the timeline of the whole session. See `PlotAccessor.__call__`.

    `width` and `height` are in inches, and a missing length fits the cluster.
    """
    lang = lang or session.lang
    check_name("language", lang, LANGUAGES, "en")  # Fail before a figure is created.
    view = build_cluster_view(session)
    split = _split_width(view, width, height) if width else None
    layout = plan_layout(session.replay.timeline(), lang, resources, x, split.timeline if split else inf)
    size = _TimelineSize(layout.indent, layout.width, layout.height, layout.footer)
    figure, (graph_ax, timeline_ax) = _arrange(view, size, split, figure, (width, height), title=title)
    if isinstance(figure, DescribedFigure):
        figure.overview_of = session.world
    plot_placement(view, ax=graph_ax, lang=lang, legend=legend)
    plot_failcounts(session, ax=timeline_ax, lang=lang, legend=legend, layout=layout)
    return figure


def plot_recent(
    session: Replay,
    figure: Figure,
    size: tuple[float, float],
    lang: str,
    *,
    selected: str = "",
    moments: Sequence[Moment] = (),
    only: str = "",
    page: int | None = None,
) -> list[TimelinePage]:
    """Plot the placement graph and the last steps, and return the pages of the timeline.

    `size` is in inches, and a height of 0 fits the cluster. With `moments`, the figure has the artists of all of them;
    see `hasim.plotting._marks`. `only` selects either "placement" or "failcounts".
    """
    blocks = build_recent_blocks(session, selected)
    view = build_cluster_view(session)
    split = _split_width(view, *size, is_single=bool(only))
    nodes = tuple(session.world.machines)
    indent = measure_names(nodes, blocks, lang, split.timeline)
    height = measure_height(blocks, RowNames(nodes, blocks, lang, indent)) + _LABELS_HEIGHT_EM
    # The figure may appear below each cell, so it must stay short.
    timeline = _TimelineSize(indent, 0, min(height, _MAX_TIMELINE_HEIGHT_EM))
    _, axes = _arrange(view, timeline, split, figure, size, only=only)
    if only != "failcounts":
        views = [each.view for each in moments] or [view]
        plot_placement(view, ax=axes[0], lang=lang, moments=views, selected=selected)
    if only == "placement":
        return []
    # In an animated figure with both plots, the Board's buttons share the row of the timeline's title.
    controls = _CONTROLS_WIDTH_EM if moments and not only else 0
    return plot_recent_failcounts(
        session, blocks, axes[-1], lang, indent, selected=selected, moments=moments, page=page, controls=controls
    )


def measure_side_by_side(session: Replay) -> tuple[float, float]:
    """Return the least size in inches at which both plots have whole names. It depends only on the configuration."""
    view = build_cluster_view(session)
    graph_width, graph_height = measure_least_size(view)
    graph_width += 2 * _PADDING_EM
    timeline_width = measure_names([node.name for node in view.nodes], (), "en") + _MIN_COLUMNS_WIDTH_EM
    em = get_font_size()
    width = max(graph_width + timeline_width, 2 * graph_width) * em
    return width / 72, ((graph_height + _PADDING_EM) * em + _measure_header()) / 72


def _measure_header() -> float:
    """Return the height of a plot's title in points."""
    return get_font_size(mpl.rcParams["axes.titlesize"]) + float(mpl.rcParams["axes.titlepad"]) + 2


def _split_width(view: ClusterView, width: float, height: float | None, *, is_single: bool = False) -> _Split:
    """Divide the width of a figure, whose size is in inches. With a free height, long names make it two rows."""
    total = 72 * width / get_font_size()
    if is_single:
        return _Split(0, total)
    least = measure_least_size(view)[0] + 2 * _PADDING_EM
    is_stacked = _should_stack(72 * width, 72 * height) if height else least > total / 2
    if is_stacked:
        return _Split(0, total)
    share = clamp(_GRAPH_SHARE * total, _MIN_GRAPH_WIDTH_EM, max(measure_graph(view)[0], _MAX_GRAPH_WIDTH_EM))
    useful = min(share, measure_useful_width(view) + 2 * _PADDING_EM)
    graph = min(max(useful, least), total / 2)
    return _Split(graph, total - graph)


def _arrange(
    view: ClusterView,
    timeline: _TimelineSize,
    split: _Split | None,
    figure: Figure | None,
    size: tuple[float | None, float | None],
    *,
    title: str | None = None,
    only: str = "",
) -> tuple[Figure, list[Axes]]:
    """Size the figure and add its Axes. `size` is in inches, and a missing length fits the cluster.

    A given width has a `split`. Otherwise, a timeline with many columns goes below the graph. The lengths
    in this function are in points.
    """
    em = get_font_size()
    padding = _PADDING_EM * em
    header = _measure_header()
    title_height = 1.3 * header if title else 0
    graph_width, graph_height = (length * em for length in measure_graph(view))
    graph_height += em + header
    timeline_width = (timeline.indent + timeline.width) * em + 3 * padding
    timeline_height = (timeline.height + timeline.footer) * em + header

    width_inches, height_inches = size
    if split:
        width = 72 * (width_inches or 0)
        is_stacked = not split.graph
        graph_width = split.graph * em
    else:
        is_stacked = timeline.width > _MAX_SIDE_WIDTH_EM
        graph_width = max(graph_width, _MIN_GRAPH_WIDTH_EM * em)
        width = max(graph_width, timeline_width) if is_stacked else graph_width + timeline_width
    if height_inches:
        height = 72 * height_inches - title_height
        graph_height = height / 2
    else:
        height = graph_height + timeline_height if is_stacked else max(graph_height, timeline_height)

    figsize = (width / 72, (height + title_height) / 72)
    figure = figure or create_figure(figsize, layout="none")
    figure.set_size_inches(figsize)
    if title:
        select_fonts([figure.suptitle(title, y=1 - padding / (height + title_height))])

    # A single plot fills the figure. Two plots divide either its height or its width.
    graph_right = width
    graph_bottom = 0.0
    timeline_left = 0.0
    timeline_top = height
    if not only and is_stacked:
        graph_bottom = timeline_top = height - graph_height
    elif not only:
        graph_right = timeline_left = graph_width
    axes = []
    if only != "failcounts":
        axes.append(_prepare_axes(figure, 0, padding, graph_bottom + padding, graph_right - padding, height - header))
    if only != "placement":
        left = timeline_left + padding + timeline.indent * em
        top = timeline_top - header
        bottom = max(timeline.footer * em, top - 1.3 * timeline.height * em) if timeline.footer else 1
        axes.append(_prepare_axes(figure, len(axes), left, bottom, width - padding, top))
    return figure, axes


def _should_stack(width: float, height: float) -> bool:
    """Return whether the graph goes above the timeline in a figure of this size in points."""
    is_narrow = width < _NARROW_WIDTH_POINTS
    return height > width or (is_narrow and height >= _MIN_STACKED_HEIGHT_POINTS)


def _prepare_axes(figure: Figure, index: int, left: float, bottom: float, right: float, top: float) -> Axes:
    """Return the figure's Axes number `index`, new or emptied, with its edges at the given points."""
    bounds = convert_bounds(figure, left, bottom, right, top)
    if index == len(figure.axes):
        return figure.add_axes(bounds)
    ax = figure.axes[index]
    for artist in (*ax.texts, *ax.patches, *ax.lines, *ax.collections, *ax.artists):
        artist.remove()
    ax.set_position(bounds)
    return ax
