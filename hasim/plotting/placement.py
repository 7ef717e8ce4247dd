"""The placement plot, which draws the graph of `build_placement_graph`.

The resources form a column. Two nodes stand on both sides of it, and any other number on its left. The positions depend
on which nodes and resources exist, so a failover moves nothing but edges, unless a node needs more room for its notes.

A label lies on its own edge if it touches no other. Otherwise, it becomes a note that names its resource, either under
the node or in the last line of the plot.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from itertools import accumulate, cycle, groupby, pairwise, product
from math import copysign, inf
from typing import Any, Final, NamedTuple, TypeAlias

import networkx as nx
from matplotlib.axes import Axes
from matplotlib.figure import Figure

from hasim.cib import INFINITY
from hasim.i18n import translate
from hasim.plotting._axes import (
    SMALL_FONT_SCALE,
    blend,
    check_axes,
    create_figure,
    finish_axes,
    get_background,
    get_font_size,
    get_palette,
    get_size,
    measure_text,
    shorten_names,
    shorten_text,
    show_message,
)
from hasim.plotting._marks import (
    DASHED,
    LINE_HEIGHT,
    Box,
    Edge,
    Label,
    LineStyle,
    Mark,
    Rect,
    Rule,
    VertexLabel,
    draw_marks,
)
from hasim.plotting._sugiyama import Point
from hasim.plotting._time_axis import get_series_colors
from hasim.views.alt_text import describe_placement
from hasim.views.cluster import ABSENT_STATES, ClusterView
from hasim.views.cluster_builder import ViewSource, build_cluster_view
from hasim.views.connectivity import label_sides
from hasim.views.placement import RESOURCE_KINDS, build_placement_graph
from hasim.views.session_protocol import get_language

_Graph: TypeAlias = "nx.DiGraph[str]"

# These lengths are multiples of the font size.
_MARGIN, _TITLE_HEIGHT, _MAX_HEIGHT, _MAX_WIDTH = 0.5, 2.4, 160, 34
_MIN_ROW, _MAX_ROW, _MIN_NODE_ROW, _BOX_HEIGHT, _TALL_BOX_HEIGHT = 1.2, 5.2, 2.9, 1.7, 2.5
_NOTE_WIDTH, _STATE_WIDTH, _NOTE_HEIGHT, _FOOTER_HEIGHT, _MIN_EDGE_SPAN = 6.8, 7.3, 1.08, 1.2, 2.4
_BADGE_WIDTH = 1.2
_DOTTED: Final = (0, (1, 1.5))
_INSTANCE_STYLES: Final[dict[str, tuple[str, float, LineStyle]]] = {
    "duplicate": ("error", 0.2, "-"),
    "blocked": ("error", 0.2, _DOTTED),
    "failed": ("error", 0.2, _DOTTED),
    "dead": ("error", 0.2, _DOTTED),
    "untracked": ("warning", 0.2, "-"),
    "pending": ("warning", 0.2, _DOTTED),
    "promoted": ("ok", 0.38, "-"),
    "running": ("ok", 0.2, "-"),
    "reported": ("ok", 0.2, "-"),
}
_STYLES: Final[dict[str, tuple[str, float, LineStyle]]] = {
    **_INSTANCE_STYLES,
    "threshold": ("error", 0.11, DASHED),
    "ban": ("error", 0.11, DASHED),
    "prefers": ("accent", 0.11, DASHED),
    "avoids": ("warning", 0.11, DASHED),
    "promotion": ("accent", 0.11, DASHED),
    "apart": ("error", 0.11, "-"),
    "colocation": ("accent", 0.11, "-"),
    "order": ("muted", 0.11, "-"),
}
"""The palette color, width and line style of each kind, by importance. An edge has the style of its first kind."""
_RANKS: Final = {kind: rank for rank, kind in enumerate(_STYLES)}


class _Phrase(NamedTuple):
    """What one kind of an edge says about its resource. Phrases sort by importance."""

    rank: int
    text: str
    color: str


def measure_graph(view: ClusterView) -> tuple[float, float]:
    """Return the size that the graph needs, in multiples of the font size."""
    node = max((measure_text(item.name, 1, bold=True) for item in view.nodes), default=0)
    resource = max((measure_text(item.id, 1) for item in view.resources), default=0)
    rows = len(view.resources)
    height = max(14, min(3.9 * rows, 13 + 1.4 * rows), 4.2 * len(view.nodes) + _FOOTER_HEIGHT)
    return min(_MAX_WIDTH, 2 * node + resource + 15), min(height, _MAX_HEIGHT)


def suggest_size(source: ViewSource) -> tuple[float, float]:
    """Return a figure size in inches at which the plot and its title fit at the current font size."""
    (width, height), em = measure_graph(build_cluster_view(source)), get_font_size() / 72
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
    view, lang = build_cluster_view(source), lang or get_language(source)
    title = translate("placement.title", lang)
    ax = add_fixed_axes(create_figure(suggest_size(view), layout="none")) if ax is None else check_axes(ax)
    if not view.nodes:
        return show_message(ax, title, translate("placement.no_nodes", lang))
    ax.set_axis_off()
    graphs, indices = _build_graphs(moments or [view])
    layout = _GraphLayout(ax, [graphs[indices[-1]], *graphs], lang, legend=legend)  # The result decides the order.
    ax.set_xlim(0, layout.width)
    ax.set_ylim(layout.height, 0)
    marks = [_Drawing(layout, graph).marks for graph in graphs]
    draw_marks(ax, [marks[index] for index in indices], ax.transData)
    return finish_axes(ax, title, describe_placement(view, lang))


def _build_graphs(views: Sequence[ClusterView]) -> tuple[list[_Graph], list[int]]:
    """Return the distinct graphs, and the index of each view's graph. Many events leave the graph unchanged."""
    graphs: dict[str, _Graph] = {}
    keys: dict[int, str] = {}
    for identity, view in {id(view): view for view in views}.items():
        graph = build_placement_graph(view, constraints=True)
        nx.set_node_attributes(graph, label_sides(view), "side")
        keys[identity] = repr((graph.nodes(data=True), graph.edges(data=True)))
        graphs.setdefault(keys[identity], graph)
    return list(graphs.values()), [list(graphs).index(keys[id(view)]) for view in views]


def _list_nodes(graph: _Graph) -> list[str]:
    return [name for name, data in graph.nodes.items() if data["is_node"]]


def _list_resources(graph: _Graph) -> list[str]:
    positions = {name: data["position"] for name, data in graph.nodes.items() if data["is_resource"]}
    return sorted(positions, key=positions.__getitem__)


def _list_instances(graph: _Graph, resource: str) -> list[tuple[str, str]]:
    """Return the (node, kind) pairs that say where a resource runs or is believed to run."""
    edges = graph[resource].items()
    return [(node, kind) for node, data in edges for kind in data["kinds"] if kind in _INSTANCE_STYLES]


def _select_nodes(graphs: Sequence[_Graph], names: list[str], capacity: int) -> list[str]:
    """Return the nodes that fit, in order. Those that are not online or that run a single instance are preferred."""
    unusual, hosts = set(), set()
    for graph in graphs if len(names) > capacity else ():
        unusual |= {name for name in _list_nodes(graph) if graph.nodes[name]["state"] != "online"}
        single = (name for name in _list_resources(graph) if not graph.nodes[name]["cloned"])
        hosts |= {node for name in single for node, _ in _list_instances(graph, name)}
    return sorted(sorted(names, key=lambda name: (name not in unusual, name not in hosts))[:capacity], key=names.index)


def _select_resources(graphs: Sequence[_Graph], names: list[str], capacity: int) -> list[str]:
    """Return the resources that fit, in order. Those that have changed, failed or stopped are preferred."""

    def rank(name: str) -> tuple[bool, ...]:
        states = [(each.nodes[name].get("fail_counts"), _list_instances(each, name)) for each in graphs if name in each]
        return all(state == states[0] for state in states), not states[0][0], bool(states[0][1])

    return names if len(names) <= capacity else sorted(sorted(names, key=rank)[:capacity], key=names.index)


def _share_height(needs: Sequence[float], height: float) -> list[float]:
    """Divide a height equally, except that rows give up room that they do not need to those that do."""
    equal = height / len(needs)
    spare, missing = sum(max(0, equal - need) for need in needs), sum(max(0, need - equal) for need in needs)
    return [equal - (equal - need) * (missing / spare if need < equal else 1) for need in needs]


def _wrap(text: str, width: float) -> list[str]:
    lines = [""]
    for word in re.findall(r"[^ 、]+[ 、]?", text):
        if lines[-1] and measure_text(lines[-1] + word.strip(), SMALL_FONT_SCALE) > width:
            lines.append("")
        lines[-1] += word
    return [line.strip() for line in lines]


def _format_score(score: int) -> str:
    return ("+" if score > 0 else "−") + ("∞" if abs(score) >= INFINITY else str(abs(score)))


class _GraphLayout:
    """The positions, names and colors of the vertices, which all moments share."""

    def __init__(self, ax: Axes, graphs: Sequence[_Graph], lang: str, *, legend: bool) -> None:
        self.lang, self.legend, self.palette, self.background = lang, legend, get_palette(ax), get_background(ax)
        self.width, self.height = (length / get_font_size() for length in get_size(ax))
        all_nodes = list(dict.fromkeys(name for graph in graphs for name in _list_nodes(graph)))
        groups = {name: graph.nodes[name]["group"] for graph in graphs for name in _list_resources(graph)}
        height = self.height - _FOOTER_HEIGHT
        self.has_sides = len(all_nodes) == 2
        nodes = all_nodes if self.has_sides else _select_nodes(graphs, all_nodes, max(1, int(height / _MIN_NODE_ROW)))
        resources = _select_resources(graphs, list(groups), max(1, int(height / _MIN_ROW)))
        self.omitted = {"nodes": len(all_nodes) - len(nodes), "resources": len(groups) - len(resources)}
        self.groups = {name: groups[name] for name in resources}
        letters = sorted({letter for graph in graphs for letter in nx.get_node_attributes(graph, "side").values()})
        self.partition_colors = dict(zip(letters, cycle(self.palette.series[:4])))  # As in the diagram.
        self.partition_fills = {letter: blend(ax, color, 0.22) for letter, color in self.partition_colors.items()}
        self.badge_width = _BADGE_WIDTH if letters and not self.has_sides else 0
        self._arrange_columns(nodes, resources, height)
        self._arrange_resources(resources, height)
        self._arrange_nodes(graphs, nodes, height)
        colors = get_series_colors(ax)
        self.fills = {name: blend(ax, colors[index % len(colors)], 0.22) for index, name in enumerate(all_nodes)}
        self.group_fill = blend(ax, self.palette.muted, 0.13)

    def _arrange_columns(self, nodes: list[str], resources: list[str], height: float) -> None:
        width = min(self.width, _MAX_WIDTH)
        self.left, self.right = (self.width - width) / 2 + 0.1, (self.width + width) / 2 - 0.1
        self.node_names = shorten_names(nodes, 0.27 * width - 0.3, 1, bold=True)
        longest = max(measure_text(name, 1, bold=True) for name in self.node_names.values())
        # The edges start at the box of a node, so a wide box keeps them away from the notes under it.
        self._node_width = max(
            longest + 0.6 + self.badge_width, min(_NOTE_WIDTH, (0.22 if self.has_sides else 0.29) * width)
        )
        side = self._node_width + _MIN_EDGE_SPAN
        room = max(4, width - side - (side if self.has_sides else 3))
        is_small = len(resources) * 2.4 > height or any(measure_text(name, 1) > room - 0.5 for name in resources)
        self.thickness = 0.7 if len(resources) * 2 > height else 1  # Thin lines are easier to follow in a crowd.
        self.scale = SMALL_FONT_SCALE if is_small else 1
        self.names = shorten_names(resources, room - 0.4, self.scale)
        self._note_names = shorten_names(resources, min(room - 0.4, side - 0.5), SMALL_FONT_SCALE)
        longest = max((measure_text(name, self.scale) for name in self.names.values()), default=0)
        self._resource_width = min(room, max(3 if is_small else 4.2, longest + 0.9))
        free = width - self._node_width - self._resource_width
        arcs = min(free - _MIN_EDGE_SPAN, (0.25 if is_small else 0.5) * free, 6)
        self.center = self.width / 2 if self.has_sides else self.right - max(0.4, arcs) - self._resource_width / 2
        # A label that reaches into these columns could be taken for part of a box.
        self.columns = [Rect(self.center, height / 2, self._resource_width + 0.4, height)]
        self.columns += [] if self.has_sides else [Rect(self.left, height / 2, 2 * self._node_width + 0.6, height)]

    def _arrange_resources(self, names: list[str], height: float) -> None:
        captions = [bool(group) and group != above for above, group in pairwise([None, *self.groups.values()])]
        count = max(1, len(names))
        self.caption = LINE_HEIGHT if (height - LINE_HEIGHT * sum(captions)) / count >= 2 else 0
        self.pitch = pitch = min(_MAX_ROW, (height - self.caption * sum(captions)) / count)
        y, size = (height - pitch * (count + 1) - self.caption * sum(captions)) / 2, min(_BOX_HEIGHT, 0.55 * pitch)
        self.resources = {}
        for name, has_caption in zip(names, captions, strict=True):
            y += pitch + self.caption * has_caption
            self.resources[name] = Rect(self.center, y, self._resource_width, max(1.1, size))

    def _arrange_nodes(self, graphs: Sequence[_Graph], names: list[str], height: float) -> None:
        width = self._node_width
        size = _BOX_HEIGHT if self.has_sides else min(_BOX_HEIGHT, max(1.3, 0.3 * height / len(names)))
        budget = inf if self.has_sides else (height - len(names) * (size + 0.5)) / _NOTE_HEIGHT
        lines = self._allot_lines(graphs, names, budget)
        needs = [size + 0.5 + count * _NOTE_HEIGHT for count in lines]
        rows = [height] * 2 if self.has_sides else _share_height(needs, height)
        self.nodes, self.floors = {}, {}
        for index, (name, row, need) in enumerate(zip(names, rows, needs, strict=True)):
            top = 0 if self.has_sides else sum(rows[:index])
            x = self.right - width / 2 if self.has_sides and index else self.left + width / 2
            y = top + size / 2 + 0.1 + max(0, min((row - size) / 2, row - max(need, size + 0.5 + 3 * _NOTE_HEIGHT)))
            self.nodes[name], self.floors[name] = Rect(x, y, width, size), top + row - 0.3

    def measure_notes(self, graph: _Graph, node: str) -> list[tuple[int, int]]:
        """Return the rank and the number of lines of each note under a node, if no label fits on its edges."""
        if node not in graph:
            return []
        states = self.list_states(graph.nodes[node])
        notes = [(index - 2, len(_wrap(text, _STATE_WIDTH))) for index, (text, _) in enumerate(states)]
        above: list[str] = []
        for phrase, names in self.collect_notes(graph, node).items():
            subject, above = "" if names == above else self.join_names(names), names
            notes.append((phrase.rank, len(self.wrap_note(subject, phrase.text))))
        return notes

    def _allot_lines(self, graphs: Sequence[_Graph], names: list[str], budget: float) -> list[int]:
        """Share `budget` lines among the nodes, as whole notes and the most important first."""
        allotted, requests = dict.fromkeys(names, 0), []
        for graph, name in product(dict.fromkeys(graphs), names):
            notes = self.measure_notes(graph, name)
            totals = accumulate(lines for _, lines in notes)
            requests += [(rank, total, name) for (rank, _), total in zip(notes, totals, strict=True)]
        for _, total, name in sorted(requests):
            if 0 < total - allotted[name] <= budget - sum(allotted.values()):
                allotted[name] = total
        return list(allotted.values())

    def collect_notes(self, graph: _Graph, node: str) -> dict[_Phrase, list[str]]:
        """Return the phrases of a node's edges by importance, each with the resources to which it applies."""
        notes = defaultdict(list)
        for resource in filter(self.resources.__contains__, graph.predecessors(node)):
            for phrase in self.list_phrases(resource, graph.edges[resource, node], to_node=True):
                notes[phrase].append(resource)
        return {
            phrase: sorted(names, key=lambda name: self.resources[name].y) for phrase, names in sorted(notes.items())
        }

    def wrap_note(self, subject: str, text: str) -> list[str]:
        """Return the lines of a note under a node. Without a subject, it continues the note above it."""
        width = self._node_width + 0.5
        if subject and measure_text(note := f"{subject}: {text}", SMALL_FONT_SCALE) <= width:
            return [note]
        return [*(_wrap(f"{subject}:", width) if subject else ()), *_wrap(text, width + 1.1)]

    def list_states(self, node: Mapping[str, Any]) -> list[tuple[str, str]]:
        """Return the text and color of each state of a node, other than being online."""
        state = "fencing" if node["fencing"] else node["state"]
        states = [(state, self.get_node_color(node))] if state != "online" else []
        states += [("inquorate", self.palette.warning)] if node["quorate"] is False else []
        notes = [(translate(f"placement.node.{key}", self.lang), color) for key, color in states]
        if self.has_sides and (side := node.get("side")):  # In a column of nodes, a badge takes less room.
            notes.append((translate("placement.partition", self.lang, side=side), self.partition_colors[side]))
        return notes

    def get_node_color(self, node: Mapping[str, Any]) -> str:
        """Return the color of a node's outline and state."""
        if node["fencing"] or node["state"] == "unclean":
            return self.palette.error
        return self.palette.muted if node["state"] in {"online", *ABSENT_STATES} else self.palette.warning

    def list_phrases(self, source: str, edge: Mapping[str, Any], *, to_node: bool) -> list[_Phrase]:
        """Return what an edge says about a node or about another resource, apart from simply running."""
        phrases = []
        for kind in edge["kinds"] if self.legend else ():
            if kind in ("running", "reported") or (kind in RESOURCE_KINDS) == to_node:
                continue
            if kind == "pending":
                text = translate(f"caption.pending.{edge['operation']}", self.lang)
            elif kind == "ban" and "rule" in edge:
                text = translate("placement.edge.rule", self.lang)
            elif kind == "order" and edge["first"] != source:
                text = translate("placement.edge.after", self.lang)
            else:
                text = translate(f"placement.edge.{kind}", self.lang)
            if (score := edge.get("scores", {}).get(kind)) and (to_node or abs(score) < INFINITY):
                text += f" {_format_score(score)}"
            phrases.append(_Phrase(_RANKS[kind], text, getattr(self.palette, _STYLES[kind][0])))
        return sorted(phrases)

    def join_names(self, resources: Sequence[str]) -> str:
        """Return the names of resources as a list."""
        return translate("list.separator", self.lang).join(self._note_names[name] for name in resources)

    def list_subjects(self, resources: Sequence[str]) -> list[str]:
        """Return the ways to refer to resources in a note, from long to short."""
        counted = [translate("placement.several", self.lang, number=len(resources))] if len(resources) > 1 else []
        return [self.join_names(resources), *counted]


class _Drawing:
    """The marks of one graph."""

    def __init__(self, layout: _GraphLayout, graph: _Graph) -> None:
        self.marks: list[Mark] = []
        self._layout, self._graph, self._palette = layout, graph, layout.palette
        self._taken: list[Rect] = []
        self._paths: list[tuple[Edge, list[tuple[Point, Point]]]] = []
        # The notes of the footer, each with the resources that it describes and the names of their targets.
        self._remarks: dict[_Phrase, list[tuple[str, str]]] = defaultdict(list)
        self._nodes = {name: self._add_node(name) for name in _list_nodes(graph) if name in layout.nodes}
        self._resources = {
            name: self._add_resource(name) for name in _list_resources(graph) if name in layout.resources
        }
        self._add_groups()
        self._add_boundaries()
        edges = dict(self._add_edges())
        to_nodes = {(edge.source, edge.target): edge for edge in edges if not edge.has_arrow}
        for node in self._nodes:
            self._label_node(node, to_nodes)
        for edge in sorted((edge for edge in edges if edge.has_arrow and edges[edge]), key=edges.__getitem__):
            self._label_arrow(edge, edges[edge])
        if not self._resources:
            self._add(Label(layout.center, 1, translate("placement.empty", layout.lang), self._palette.muted))
        self._add_footer(has_key=layout.legend and any(edge.gid.startswith("running") for edge in edges))

    def _add(self, mark: Label | Box) -> None:
        self.marks.append(mark)
        self._taken.append(mark.rect)

    def _add_node(self, name: str) -> Rect:
        layout, node, rect = self._layout, self._graph.nodes[name], self._layout.nodes[name]
        gid = f"node:{name}={'fencing' if node['fencing'] else node['state']}"
        # A machine whose cluster services are stopped is still running, so it keeps its outline.
        is_down = node["state"] in ABSENT_STATES - {"stopped"}
        side = node.get("side")
        fill = layout.partition_fills[side] if side else layout.fills[name]
        fill = layout.background if node["state"] in ABSENT_STATES else fill
        self._add(Box(rect, fill, layout.get_node_color(node), style=DASHED if is_down else "-", gid=gid))
        label = Label(rect.x, rect.y, layout.node_names[name], self._palette.muted if is_down else None, "center", 1)
        if side and layout.badge_width:
            badge = rect._replace(x=rect.x - (rect.width - layout.badge_width) / 2, width=layout.badge_width)
            self.marks.append(Box(badge, layout.partition_colors[side], zorder=2.1))
            self.marks.append(Label(badge.x, badge.y, side, layout.background, bold=True, gid=f"partition:{name}"))
            label = label._replace(x=rect.x + layout.badge_width / 2)
        self.marks.append(VertexLabel(self._graph, name, label._replace(bold=True)))
        return rect

    def _add_boundaries(self) -> None:
        """Draw a line between the neighbors in a column of nodes that are in different partitions."""
        sides = nx.get_node_attributes(self._graph, "side") if self._layout.badge_width else {}
        for above, below in pairwise(name for name in self._layout.nodes if name in sides):
            if sides[above] != sides[below]:
                rect = self._nodes[below]
                y = rect.y - rect.height / 2 - 0.3
                start, end = (rect.x - rect.width / 2, y), (rect.x + rect.width / 2, y)
                self.marks.append(Rule(start, end, self._palette.error, 0.16, is_dashed=True, gid="boundary"))

    def _add_resource(self, name: str) -> Rect:
        """Add a resource in the color of its instances. If there is room, its box includes its state."""
        layout, resource, rect = self._layout, self._graph.nodes[name], self._layout.resources[name]
        instances = _list_instances(self._graph, name)
        firsts = [min(_RANKS[kind] for _, kind in each) for _, each in groupby(instances, lambda item: item[0])]
        tone = list(_STYLES.values())[(max if resource["cloned"] else min)(firsts)][0] if firsts else "muted"
        color = getattr(self._palette, tone)
        fill, ink = (color, layout.background) if instances else (layout.background, color)
        is_blocked = any(kind == "blocked" for _, kind in instances)
        holds = {"stopped": not instances, "orphan": resource["orphan"]}
        holds["unmanaged"] = not (resource["managed"] or is_blocked or resource["orphan"])
        states, y = [translate(f"placement.{key}", layout.lang) for key in holds if holds[key]], rect.y
        width = max(rect.width, measure_text(states[0], SMALL_FONT_SCALE) + 0.4) if states else 0
        if states and layout.pitch > _TALL_BOX_HEIGHT + 0.2 and width < rect.width + 1.8:
            rect, y = rect._replace(width=width, height=min(_TALL_BOX_HEIGHT, max(2.2, layout.pitch - 1))), y - 0.53
            self.marks.append(Label(rect.x, rect.y + 0.53, states.pop(0), ink))
        for state in states:
            self._remarks[_Phrase(-1, state, self._palette.muted)].append((name, ""))
        self._add(Box(rect, fill, color, 0.35, gid=f"resource:{name}"))
        self.marks.append(VertexLabel(self._graph, name, Label(rect.x, y, layout.names[name], ink, scale=layout.scale)))
        return rect

    def _add_groups(self) -> None:
        layout, ordered = self._layout, sorted(self._resources, key=lambda name: self._resources[name].y)
        for group, members in groupby(ordered, lambda name: self._graph.nodes[name]["group"]):
            if not group:
                continue
            rects, padding = [self._resources[name] for name in members], 0.3 if layout.caption else 0.1
            top = rects[0].y - rects[0].height / 2 - (layout.caption + 0.1 if layout.caption else padding)
            bottom, width = rects[-1].y + rects[-1].height / 2 + padding, max(rect.width for rect in rects)
            rect = Rect(layout.center, (top + bottom) / 2, width + 0.6, bottom - top)
            self.marks.append(Box(rect, layout.group_fill, rounding=0.5, zorder=0.5, gid=f"group:{group}"))
            label = Label(rect.x, top + 0.62, shorten_text(group, width + 2, SMALL_FONT_SCALE), self._palette.muted)
            if layout.caption and self._is_free(label.rect):
                self._add(label)

    def _add_edges(self) -> Iterator[tuple[Edge, list[_Phrase]]]:
        """Add the edges, and yield each with its phrases."""
        # A remote node and its connection share a vertex but have two boxes, so the kinds decide which one is meant.
        for (source, target, data), to_node in product(self._graph.edges(data=True), (True, False)):
            kinds = [kind for kind in data["kinds"] if (kind in RESOURCE_KINDS) != to_node]
            start, end = self._resources.get(source), (self._nodes if to_node else self._resources).get(target)
            if not (kinds and start and end):
                continue
            kind = min(kinds, key=_RANKS.__getitem__)
            tone, width, style = _STYLES[kind]
            gid = f"{'running' if 'running' in kinds else kind}:{source}@{target}"
            route = self._route_to_node(start, end) if to_node else self._route_between_resources(source, target)
            color = getattr(self._palette, tone)
            width = max(0.1, width * self._layout.thickness) if kind != "promoted" else width
            edge = Edge(self._graph, source, target, *route, color, width, style, has_arrow=not to_node, gid=gid)
            self.marks.append(edge)
            points = map(edge.locate, (0, 0.15, 0.35, 0.65, 0.85, 1) if edge.bend else (0, 1))
            self._paths.append((edge, list(pairwise(points))))
            yield edge, self._layout.list_phrases(source, data, to_node=to_node)

    def _route_to_node(self, start: Rect, end: Rect) -> tuple[Point, Point, float]:
        side = copysign(0.5, end.x - start.x)
        return (start.x + side * start.width, start.y), (end.x - side * end.width, end.y), 0

    def _route_between_resources(self, source: str, target: str) -> tuple[Point, Point, float]:
        """Join neighbors with a straight arrow, and others with an arc on the right."""
        start, end = self._resources[source], self._resources[target]
        down, length = copysign(1, end.y - start.y), abs(end.y - start.y)
        is_adjacent = not any((rect.y - start.y) * (rect.y - end.y) < 0 for rect in self._resources.values())
        is_mutual = down < 0 and self._graph.has_edge(target, source)
        groups = [self._layout.groups[name] for name in (source, target)][:: int(down)]
        has_caption = self._layout.caption and groups[1] and groups[0] != groups[1]
        has_room = length - (start.height + end.height) / 2 > 0.6 or (groups[0] and groups[0] == groups[1])
        if is_adjacent and has_room and not (is_mutual or has_caption):
            return (start.x, start.y + down * start.height / 2), (end.x, end.y - down * end.height / 2), 0
        right = start.x + max(start.width, end.width) / 2
        room = 2.2 if self._layout.has_sides else self._layout.right - right
        bulge = min(room * (0.4 + 0.3 * length / self._layout.height), 0.6 + 0.3 * length) * (1.4 if is_mutual else 1)
        inset = 0.3 * down * min(start.height, end.height)  # The middle of a side belongs to the edges of nodes.
        first, last = (start.x + start.width / 2, start.y + inset), (end.x + end.width / 2, end.y - inset)
        return first, last, -2 * down * bulge / length

    def _is_free(self, rect: Rect) -> bool:
        x, y, width, height = rect
        is_inside = abs(2 * x - self._layout.width) + width <= self._layout.width + 0.3
        is_inside = is_inside and height / 2 <= y <= self._layout.height - _FOOTER_HEIGHT - height / 2 + 0.01
        return is_inside and not any(map(rect.overlaps, self._taken))

    def _is_crossed(self, rect: Rect, own: Edge | None = None) -> bool:
        paths = (path for edge, path in self._paths if edge is not own)
        return any(rect.is_crossed_by(*segment) for path in paths for segment in path)

    def _label_edge(self, edge: Edge, lines: Sequence[str]) -> bool:
        """Put a label on an edge, if enough of the edge stays visible and no other edge comes near the label."""
        layout, (dx, dy) = self._layout, (abs(end - start) for start, end in zip(edge.start, edge.end, strict=True))
        width, height = max(measure_text(line, SMALL_FONT_SCALE) for line in lines) + 0.2, len(lines) * _NOTE_HEIGHT
        share = 0.5 if edge.has_arrow else 0.4
        if width > share * dx and height > share * dy:
            return False
        for fraction in (0.5, 0.4, 0.6, 0.3, 0.7) if dx or edge.bend else (0.45,):
            x, y, _, _ = rect = Rect(*edge.locate(fraction), width, height)
            margin = Rect(x, y, width + 0.3, height + 0.3)
            if not edge.has_arrow and any(map(rect.overlaps, layout.columns)):
                continue
            if self._is_free(rect) and not self._is_crossed(margin, edge):
                group = layout.groups[edge.source]
                is_in_group = edge.has_arrow and not edge.bend and group and group == layout.groups[edge.target]
                self._add(Box(rect, layout.group_fill if is_in_group else layout.background))
                for row, line in enumerate(lines):
                    self.marks.append(Label(x, y - height / 2 + (row + 0.5) * _NOTE_HEIGHT, line, edge.color))
                return True
        return False

    def _label_arrow(self, edge: Edge, phrases: Sequence[_Phrase]) -> None:
        """Label an arrow between resources. A short one has its label beside it, between the two boxes."""
        layout, lines = self._layout, [phrase.text for phrase in phrases]
        text = translate("list.separator", layout.lang).join(lines)
        if self._label_edge(edge, [text]) or (len(lines) > 1 and self._label_edge(edge, lines)):
            return
        x, y = edge.locate(0.5)
        label, group = Label(x + 0.3, y, text, edge.color, "left"), layout.groups[edge.source]
        if not edge.bend and self._is_free(label.rect) and not self._is_crossed(label.rect, edge):
            self._add(label)
        elif not group or group != layout.groups[edge.target]:  # The box of a group explains its arrows.
            self._remarks[phrases[0]._replace(text=text)].append((edge.source, layout.names[edge.target]))

    def _label_node(self, node: str, edges: Mapping[tuple[str, str], Edge]) -> None:
        """Write the states of a node under it, followed by the labels that do not fit on its edges."""
        layout, rect = self._layout, self._nodes[node]
        states, notes = layout.list_states(self._graph.nodes[node]), layout.collect_notes(self._graph, node)
        if not (states or notes):
            return
        top = rect.y + rect.height / 2 + 0.1
        capacity = int((layout.floors[node] - top) / _NOTE_HEIGHT + 0.01)
        lines = [(line, color, f"note:{node}") for text, color in states for line in _wrap(text, _STATE_WIDTH)]
        if len(lines) > capacity and states:
            text = translate("list.separator", layout.lang).join(text for text, _ in states)
            lines = [(text, *lines[0][1:])]
        # No label on an edge may take the room that the notes might need.
        height = min(capacity, sum(count for _, count in layout.measure_notes(self._graph, node))) * _NOTE_HEIGHT
        self._taken.append(reserved := Rect(rect.x, top + height / 2, 2 * _NOTE_WIDTH - rect.width, height))
        above: list[str] = []
        for phrase, names in notes.items():
            edge = edges[names[0], node]
            # A label must match the line on which it lies, so it needs an edge that says nothing else.
            kinds = set(self._graph.edges[names[0], node]["kinds"]) - {"running"}
            if len(names) == len(kinds) == 1 and phrase.color == edge.color and self._label_edge(edge, [phrase.text]):
                continue
            subjects = [""] if names == above else layout.list_subjects(names)
            forms = (layout.wrap_note(subject, phrase.text) for subject in subjects)
            if form := next((form for form in forms if len(lines) + len(form) <= capacity), None):
                lines, above = [*lines, *((line, phrase.color, "label") for line in form)], names
            else:
                self._remarks[phrase] += [(name, layout.node_names[node]) for name in names]
        self._taken.remove(reserved)
        side = copysign(0.5, rect.x - layout.center)
        for row, (text, color, gid) in enumerate(lines[:capacity]):
            y, align = top + (row + 0.5) * _NOTE_HEIGHT, "left" if side < 0 else "right"
            label = Label(rect.x + side * rect.width, y, text, color, align, gid=gid)
            if self._is_crossed(label.rect):
                self.marks.append(Box(label.rect, layout.background + "bb"))
            self._add(label)

    def _add_footer(self, *, has_key: bool) -> None:
        """Write what was left out and the notes that have no other place, from the last line up into free space."""
        layout, muted = self._layout, self._palette.muted
        omitted = [translate(f"placement.more_{key}", layout.lang, count=n) for key, n in layout.omitted.items() if n]
        entries = [([translate("list.separator", layout.lang).join(omitted)], muted, "omitted")] if omitted else []
        for phrase, pairs in sorted(self._remarks.items()):
            subjects = layout.list_subjects(list(dict.fromkeys(name for name, _ in pairs)))
            if pairs[0][1]:  # The short forms leave it to the edges to show which nodes are meant.
                arrows = (f"{layout.names[name]} → {target}" for name, target in pairs)
                is_arrow = list(_STYLES)[phrase.rank] in RESOURCE_KINDS
                subjects = [translate("list.separator", layout.lang).join(arrows), *(() if is_arrow else subjects)]
            entries.append(([f"{subject}: {phrase.text}" for subject in subjects], phrase.color, "label"))
        if has_key and not entries:
            entries.append(([f"— {translate('placement.edge.running', layout.lang)}"], self._palette.ok, "key"))
        letters = sorted(set(nx.get_node_attributes(self._graph, "side").values()))
        if letters and layout.badge_width and layout.legend and all(gid == "key" for *_, gid in entries):
            key = translate("placement.partitions", layout.lang, sides=" | ".join(letters))
            entries = [([key], muted, "key")]
        x, y = layout.left, layout.height - _FOOTER_HEIGHT / 2
        for index, (forms, color, gid) in enumerate(entries):
            room = layout.right - x - (2.2 if index + 1 < len(entries) else 0)
            labels = [Label(x, y, form, color, "left", gid=gid) for form in forms]
            label = next((label for label in labels if label.rect.width <= room + 0.2), None)
            above = labels[0]._replace(x=layout.left, y=y - LINE_HEIGHT - 0.1)
            if label is not labels[0] and self._is_free(above.rect) and not self._is_crossed(above.rect):
                self._add(above)
            elif label or gid == "omitted":  # A shortened note could lose a word such as "not".
                self._add(label := label or labels[0]._replace(text=shorten_text(forms[-1], room, SMALL_FONT_SCALE)))
                x += label.rect.width + 0.5
            else:
                self._add(Label(x, y, f"(+{len(entries) - index})", muted, "left", gid="omitted"))
                break
