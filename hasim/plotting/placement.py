"""The placement plot, which draws the graph of `build_placement_graph`."""

from collections.abc import Collection, Mapping, Sequence
from functools import partial

import networkx as nx
from matplotlib.axes import Axes
from matplotlib.figure import Figure

from hasim.i18n import translate
from hasim.plotting._artists import draw_marks
from hasim.plotting._axes import (
    check_axes,
    clamp,
    create_figure,
    finish_axes,
    get_font_size,
    measure_widest,
    show_message,
)
from hasim.plotting._placement_layout import (
    FOOTER_HEIGHT,
    MAX_WIDTH,
    GraphLayout,
    PlacementGraph,
    list_kinds,
    measure_least_height,
)
from hasim.plotting._placement_marks import Drawing
from hasim.plotting._placement_names import MAX_NAME_CHARACTERS, NameWidths
from hasim.views.alt_text import describe_placement
from hasim.views.cluster import ClusterView
from hasim.views.cluster_builder import ViewSource, build_cluster_view
from hasim.views.connectivity import label_sides
from hasim.views.placement import build_placement_graph
from hasim.views.session_protocol import get_language

# These lengths are multiples of the font size.
_MARGIN, _TITLE_HEIGHT, _MAX_HEIGHT, _MIN_WIDTH = 0.5, 2.4, 160, 16.5
_FEW_BOXES, _ARCS_WIDTH, _SPARE_WIDTH = 3, 4, 3


def measure_graph(view: ClusterView) -> tuple[float, float]:
    """Return the size that the graph needs, in multiples of the font size."""
    node_width = measure_widest((node.name for node in view.nodes), 1, bold=True)
    resource_width = measure_widest(view.resources_by_id, 1)
    width = 2 * node_width + resource_width + 15  # There may be a node on each side, and the edges need room.
    rows = len(view.resources)
    resources_height = min(3.9 * rows, 13 + 1.4 * rows)  # Many rows are closer together than a few.
    nodes_height = 4.2 * len(view.nodes) + FOOTER_HEIGHT
    height = max(14, resources_height, nodes_height)
    names_width = NameWidths.from_views([view]).measure_graph(has_sides=len(view.nodes) == 2)
    return max(min(MAX_WIDTH, width), names_width + _SPARE_WIDTH), min(height, _MAX_HEIGHT)


def measure_least_size(view: ClusterView) -> tuple[float, float]:
    """Return the size, in multiples of the font size, below which the graph shortens ordinary names or omits boxes."""
    names = NameWidths.from_views([view], MAX_NAME_CHARACTERS)
    height = measure_least_height(len(view.nodes), len(view.resources))
    return max(names.measure_graph(has_sides=False), _MIN_WIDTH), height


def measure_useful_width(view: ClusterView) -> float:
    """Return the width, in multiples of the font size, that leaves room for the edges and the notes."""
    node_width = measure_widest((node.name for node in view.nodes), 1, bold=True)
    resource_width = max(3.3, measure_widest(view.resources_by_id, 1))
    # Many resources have many edges and labels between them, and many nodes have their notes in long lines.
    crowding = clamp(len(view.resources) - _FEW_BOXES, 0, 4) * 1.4 + (2.5 if len(view.nodes) > _FEW_BOXES else 0)
    if len(view.nodes) == 2 and _has_arcs(view):
        crowding += _ARCS_WIDTH
    return max(2 * node_width + resource_width + 6.7 + crowding, _MIN_WIDTH)


def _has_arcs(view: ClusterView) -> bool:
    """Return whether an arrow joins two resources that are not in one group. It shares the room of a node's edges."""
    graph = build_placement_graph(view, constraints=True)
    groups = nx.get_node_attributes(graph, "group")
    arrows = (pair for pair, data in graph.edges.items() if list_kinds(data, to_node=False))
    return any(not groups[source] or groups[source] != groups[target] for source, target in arrows)


def suggest_size(source: ViewSource) -> tuple[float, float]:
    """Return a figure size in inches at which the plot and its title fit at the current font size."""
    width, height = measure_graph(build_cluster_view(source))
    em = get_font_size() / 72
    return (max(width, 28) + 2 * _MARGIN) * em, (height + _MARGIN + _TITLE_HEIGHT) * em


def add_fixed_axes(figure: Figure) -> Axes:
    """Add an Axes that fills the figure. The plot's layout depends on its size, so no layout engine may change it."""
    x, y = (get_font_size() / 72 / length for length in figure.get_size_inches())
    return figure.add_axes((_MARGIN * x, _MARGIN * y, 1 - 2 * _MARGIN * x, 1 - (_MARGIN + _TITLE_HEIGHT) * y))


def plot_placement(
    source: ViewSource,
    *,
    ax: Axes | None = None,
    lang: str | None = None,
    legend: bool = True,
    moments: Sequence[ClusterView] = (),
    selected: str = "",
) -> Axes:
    """Plot what runs where in a `Cluster` or a `Session`. `PlotAccessor.placement` describes the lines.

    Parameters
    ----------
    source : Cluster or Session
        The cluster to plot, including its partitions and the nodes that are powered off.
    ax : matplotlib.axes.Axes, optional
        The Axes to draw on. By default, a new figure is created.
    lang : {"en", "ja"}, optional
        The language of the labels. By default, that of `source`.
    legend : bool, default True
        Whether to label the edges.
    moments : sequence, optional
        For internal use: the states that lead to `source`, which the Board draws into one image.
    selected : str, optional
        A fence device or a ping resource to draw in full. These are otherwise pale.

    Returns
    -------
    matplotlib.axes.Axes
        Its label describes the plot, for use as alternative text.

    Examples
    --------
    >>> from hasim import Cluster, plot_placement
    >>> cluster = Cluster(["a", "b"])
    >>> cluster.add_resource("web")
    >>> cluster.power("a", on=False)
    >>> plot_placement(cluster).get_label()
    'a is powered off; b is online (DC); web runs on b.'
    """
    view = build_cluster_view(source)
    lang = lang or get_language(source)
    title = translate("placement.title", lang)
    ax = add_fixed_axes(create_figure(suggest_size(view), layout="none")) if ax is None else check_axes(ax)
    if not view.nodes:
        return show_message(ax, title, translate("placement.no_nodes", lang))
    ax.set_axis_off()
    views = moments or [view]
    distinct_views = {id(each): each for each in views}  # Views are not hashable.
    create_layout = partial(
        GraphLayout, ax, [views[-1], *distinct_views.values()], lang, legend=legend, selected=selected
    )
    layout = create_layout()
    graphs, indices = _build_graphs(distinct_views, layout.resources)
    drawings = [Drawing(layout, graph, selected) for graph in graphs]
    # Lower rows can send more labels to the footer, which then needs another line.
    while added := min(max(each.missing_lines for each in drawings), layout.count_spare_lines()):
        layout = create_layout(footer_lines=layout.footer_lines + added)
        drawings = [Drawing(layout, graph, selected) for graph in graphs]
    ax.set_xlim(0, layout.width)
    ax.set_ylim(layout.height, 0)
    draw_marks(ax, [drawings[indices[id(each)]].marks for each in views], ax.transData)
    return finish_axes(ax, title, describe_placement(view, lang))


def _build_graphs(
    views: Mapping[int, ClusterView], resources: Collection[str]
) -> tuple[list[PlacementGraph], dict[int, int]]:
    """Return the distinct graphs of some resources, and the index of each view's graph. Many events change none."""
    graphs: list[PlacementGraph] = []
    distinct_contents: list[object] = []  # Graphs compare by identity.
    indices = {}
    for key, view in views.items():
        graph = build_placement_graph(view, constraints=True, only=resources)
        nx.set_node_attributes(graph, label_sides(view), "side")
        contents = list(graph.nodes(data=True)), list(graph.edges(data=True))
        if contents not in distinct_contents:
            distinct_contents.append(contents)
            graphs.append(graph)
        indices[key] = distinct_contents.index(contents)
    return graphs, indices
