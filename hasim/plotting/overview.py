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
from hasim.plotting._axes import DescribedFigure, create_figure, get_font_size, get_size, select_fonts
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
    ticks = get_font_size(mpl.rcParams["xtick.labelsize"]) + 9
    axis = ticks + get_font_size(mpl.rcParams["axes.labelsize"]) + 3
    blocks = build_blocks(session.replay.timeline(), resources)
    figure, (left, right), indent = _arrange(session, blocks, figure, (width, height), title, "", axis, lang)
    plot_placement(build_cluster_view(session), ax=left, lang=lang, legend=legend)
    plot_failcounts(session, ax=right, lang=lang, legend=legend, resources=resources, indent=indent)
    right.xaxis.set_label_coords(0.5, -ticks / get_size(right)[1])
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
    _, axes, indent = _arrange(session, blocks, figure, size, None, only, 0, lang)
    if only != "failcounts":
        views = [each.view for each in moments]
        plot_placement(build_cluster_view(session), ax=axes[0], lang=lang, moments=views, selected=selected)
    if only == "placement":
        return []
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
    axis: float,
    lang: str,
) -> tuple[Figure, list[Axes], float]:
    """Return the figure, its Axes, and the indent of the timeline. `axis` is the height of its labels in points."""
    em, nodes, (width, height) = get_font_size(), tuple(session.world.machines), size
    header = get_font_size(mpl.rcParams["axes.titlesize"]) + float(mpl.rcParams["axes.titlepad"]) + 2
    graph_width, graph_height = measure_graph(build_cluster_view(session))
    banner, padding, indent = 1.3 * header if title else 0, _PADDING_EM * em, measure_names(nodes, blocks, lang)
    timeline_height = measure_height(blocks) * em + 2 * axis
    if not axis:  # The figure below a cell must not push the lesson away.
        timeline_height = min(timeline_height, _MAX_TIMELINE_HEIGHT_EM * em)
    share = graph_width / (graph_width + _TIMELINE_WIDTH_EM) if not width else _GRAPH_SHARE
    width = 72 * width if width else (graph_width + _TIMELINE_WIDTH_EM) * em
    is_narrow = width < _NARROW_WIDTH_POINTS
    is_stacked = height and (72 * height > width or (is_narrow and 72 * height >= _MIN_STACKED_HEIGHT_POINTS))
    height = 72 * height - banner if height else max((graph_height + 1) * em, timeline_height) + header
    figure = figure or create_figure((width / 72, (height + banner) / 72), layout="none")
    if isinstance(figure, DescribedFigure):
        figure.overview_of = session.world
    figure.set_size_inches(width / 72, (height + banner) / 72)
    if title:
        select_fonts([figure.suptitle(title, y=1 - padding / (height + banner))])
    split = min(max(share * width, _MIN_GRAPH_WIDTH_EM * em), 0.5 * width)
    x, y = (0, 0) if only else (0, height / 2) if is_stacked else (split, 0)
    axes = []
    if only != "failcounts":
        axes.append(_prepare_axes(figure, 0, padding, y + padding, (x or width) - padding, height - header))
    if only != "placement":
        top = (y or height) - header
        bottom = max(axis + 1, top - 1.3 * timeline_height) if axis else 1
        axes.append(_prepare_axes(figure, len(axes), x + padding + indent * em, bottom, width - padding, top))
    return figure, axes, indent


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
    return ax
