"""The figure that is shown after each step: the placement graph and the fail count timeline.

It sets its margins directly, because a layout engine would draw everything twice.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

import matplotlib as mpl
from matplotlib.axes import Axes
from matplotlib.figure import Figure

from hasim.core.errors import check_name
from hasim.i18n import LANGUAGES
from hasim.plotting._axes import DescribedFigure, convert_bounds, create_figure, get_font_size, get_size, select_fonts
from hasim.plotting._block_chart import measure_height, measure_names
from hasim.plotting.failcounts import Page, build_recent_blocks, plot_failcounts, plot_recent_failcounts
from hasim.plotting.placement import measure_graph, plot_placement
from hasim.replay.replay import Replay
from hasim.views.cluster_builder import build_cluster_view
from hasim.views.timeline_blocks import ServiceBlock, build_blocks
from hasim.views.timeline_series import Moment

_PADDING_EM, _TIMELINE_WIDTH_EM, _MIN_GRAPH_WIDTH_EM, _MAX_TIMELINE_HEIGHT_EM = 0.4, 38, 19.5, 60
_NARROW_WIDTH_POINTS, _MIN_STACKED_HEIGHT_POINTS = 345, 225  # 460 and 300 CSS pixels
_CONTROLS_WIDTH_EM: Final = 12.5
"""The space for the Board's buttons in the row of the timeline's title."""
_GRAPH_SHARE: Final = 0.42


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
) -> Figure:
    """Plot the placement graph and the timeline of the whole session. See `PlotAccessor.__call__`.

    `width` and `height` are in inches, and a missing length fits the cluster.
    """
    lang = lang or session.lang
    check_name("language", lang, LANGUAGES, "en")  # Fail before a figure is created.
    ticks_height = get_font_size(mpl.rcParams["xtick.labelsize"]) + 9
    axis_height = ticks_height + get_font_size(mpl.rcParams["axes.labelsize"]) + 3
    blocks = build_blocks(session.replay.timeline(), resources)
    figure, axes, indent = _arrange(
        session, blocks, figure, (width, height), title, only="", axis_height=axis_height, lang=lang
    )
    graph_ax, timeline_ax = axes
    plot_placement(build_cluster_view(session), ax=graph_ax, lang=lang, legend=legend)
    plot_failcounts(session, ax=timeline_ax, lang=lang, legend=legend, resources=resources, indent=indent)
    _, timeline_height = get_size(timeline_ax)
    timeline_ax.xaxis.set_label_coords(0.5, -ticks_height / timeline_height)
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
) -> list[Page]:
    """Plot the placement graph and the last actions, and return the pages of the timeline.

    `size` is in inches, and a height of 0 fits the cluster. With `moments`, the figure has the artists of all of them;
    see `hasim.plotting._marks`. `only` selects either "placement" or "failcounts".
    """
    blocks = build_recent_blocks(session, selected)
    _, axes, indent = _arrange(session, blocks, figure, size, title=None, only=only, axis_height=0, lang=lang)
    if only != "failcounts":
        views = [each.view for each in moments]
        plot_placement(build_cluster_view(session), ax=axes[0], lang=lang, moments=views, selected=selected)
    if only == "placement":
        return []
    # In an animated figure with both plots, the Board's buttons share the row of the timeline's title.
    controls = _CONTROLS_WIDTH_EM if moments and not only else 0
    return plot_recent_failcounts(
        session, blocks, axes[-1], lang, indent, selected=selected, moments=moments, controls=controls
    )


def _arrange(
    session: Replay,
    blocks: Sequence[ServiceBlock],
    figure: Figure | None,
    size: tuple[float | None, float | None],
    title: str | None,
    only: str,
    axis_height: float,
    lang: str,
) -> tuple[Figure, list[Axes], float]:
    """Size the figure and add its Axes. Return the figure, the Axes, and the indent of the timeline.

    `size` is in inches, and a missing length fits the cluster. `axis_height`, the room for the labels of the time
    axis, is in points, as are the lengths below.
    """
    em = get_font_size()
    padding = _PADDING_EM * em
    header_height = get_font_size(mpl.rcParams["axes.titlesize"]) + float(mpl.rcParams["axes.titlepad"]) + 2
    title_height = 1.3 * header_height if title else 0
    graph_width_em, graph_height_em = measure_graph(build_cluster_view(session))
    indent = measure_names(tuple(session.world.machines), blocks, lang)
    timeline_height = measure_height(blocks) * em + 2 * axis_height
    if not axis_height:  # A figure without a time axis may appear below each cell, so it must stay short.
        timeline_height = min(timeline_height, _MAX_TIMELINE_HEIGHT_EM * em)

    width_inches, height_inches = size
    width, graph_width = _divide_width(width_inches, graph_width_em, em)
    if height_inches:
        height = 72 * height_inches - title_height
    else:
        height = max((graph_height_em + 1) * em, timeline_height) + header_height
    figsize = (width / 72, (height + title_height) / 72)
    figure = figure or create_figure(figsize, layout="none")
    figure.set_size_inches(figsize)
    if isinstance(figure, DescribedFigure):
        figure.overview_of = session.world
    if title:
        select_fonts([figure.suptitle(title, y=1 - padding / (height + title_height))])

    # A single plot fills the figure. Two plots divide either its height or its width.
    graph_right = width
    graph_bottom = 0.0
    timeline_left = 0.0
    timeline_top = height
    if not only:
        if height_inches and _should_stack(width, 72 * height_inches):
            graph_bottom = timeline_top = height / 2
        else:
            graph_right = timeline_left = graph_width
    axes = []
    if only != "failcounts":
        top = height - header_height
        axes.append(_prepare_axes(figure, 0, padding, graph_bottom + padding, graph_right - padding, top))
    if only != "placement":
        left = timeline_left + padding + indent * em
        top = timeline_top - header_height
        bottom = max(axis_height + 1, top - 1.3 * timeline_height) if axis_height else 1
        axes.append(_prepare_axes(figure, len(axes), left, bottom, width - padding, top))
    return figure, axes, indent


def _divide_width(width_inches: float | None, graph_width_em: float, em: float) -> tuple[float, float]:
    """Return the width of the figure, and the part of it that the graph gets beside the timeline, in points."""
    if width_inches:
        width = 72 * width_inches
        graph_share = _GRAPH_SHARE
    else:
        width_em = graph_width_em + _TIMELINE_WIDTH_EM
        width = width_em * em
        graph_share = graph_width_em / width_em
    graph_width = max(graph_share * width, _MIN_GRAPH_WIDTH_EM * em)
    return width, min(graph_width, 0.5 * width)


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
    for artist in (*ax.texts, *ax.patches, *ax.lines, *ax.collections):
        artist.remove()
    ax.set_position(bounds)
    return ax
