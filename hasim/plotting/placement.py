"""The placement graph: resources in a column, with edges to the nodes on both sides of it.

The position of a vertex depends only on which nodes and resources exist, so a failover moves nothing but edges.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from itertools import groupby, pairwise
from math import ceil, copysign, dist
from typing import Final

from matplotlib.axes import Axes
from matplotlib.figure import Figure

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
    shorten_text,
    show_message,
)
from hasim.plotting._marks import DASHED, LINE_HEIGHT, Box, Edge, Label, LineStyle, Mark, Rect, Scene, draw_marks
from hasim.plotting._time_axis import get_series_colors
from hasim.views.alt_text import describe_placement
from hasim.views.cluster import ABSENT_STATES, ClusterView, NodeView, ResourceView
from hasim.views.cluster_builder import ViewSource, build_cluster_view
from hasim.views.relations import RESOURCE_RELATIONS, Relation, list_relations
from hasim.views.session_protocol import get_language

# These lengths are multiples of the font size.
_MARGIN, _TITLE_HEIGHT, _MAX_HEIGHT, _MAX_WIDTH = 0.5, 2.4, 160, 34
_MIN_ROW, _MAX_ROW, _MIN_NODE_ROW, _BOX_HEIGHT, _SIDE_WIDTH = 1.25, 5.2, 2.9, 1.7, 7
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
}
_STYLES: Final[dict[str, tuple[str, float, LineStyle]]] = {
    "ban": ("error", 0.13, DASHED),
    "threshold": ("error", 0.13, DASHED),
    "prefers": ("accent", 0.13, DASHED),
    "avoids": ("warning", 0.13, DASHED),
    "apart": ("error", 0.11, "-"),
    "colocation": ("accent", 0.11, "-"),
    "order": ("muted", 0.11, "-"),
    **_INSTANCE_STYLES,
}
"""The palette color, width and line style of each kind of edge, in the order in which the kinds are labeled."""


def measure_graph(view: ClusterView) -> tuple[float, float]:
    """Return the size that the graph needs, in multiples of the font size."""
    node = max((measure_text(item.name, 1, bold=True) for item in view.nodes), default=0)
    resource = max((measure_text(item.id, 1) for item in view.resources), default=0)
    rows = len(view.resources)
    height = max(13, min(3.4 * rows, 12 + 1.4 * rows), 4.2 * ceil(len(view.nodes) / 2))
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
    """Plot a session, world, CIB or view, or several `moments` that lead to it. See `PlotAccessor.placement`."""
    view, lang = build_cluster_view(source), lang or get_language(source)
    title = translate("placement.title", lang)
    ax = add_fixed_axes(create_figure(suggest_size(view), layout="none")) if ax is None else check_axes(ax)
    if not view.nodes:
        return show_message(ax, title, translate("placement.no_nodes", lang))
    ax.set_axis_off()
    views = moments or [view]
    layout = _GraphLayout(ax, [view, *views], lang)
    ax.set_xlim(0, layout.width)
    ax.set_ylim(layout.height, 0)
    marks = {key: layout.list_marks(each, legend=legend) for key, each in {id(each): each for each in views}.items()}
    draw_marks(ax, [marks[id(each)] for each in views], ax.transData)
    return finish_axes(ax, title, describe_placement(view, lang))


def _select_resources(views: Sequence[ClusterView], capacity: int) -> list[ResourceView]:
    """Return the resources that fit, in configuration order. Those that have changed or failed are preferred."""
    states: dict[str, list[ResourceView]] = defaultdict(list)
    for view in views:
        for resource in view.resources:
            states[resource.id].append(resource)

    def rank(name: str) -> tuple[bool, ...]:
        first = states[name][0]
        return all(other == first for other in states[name]), not first.fail_counts, bool(first.running)

    kept = set(sorted(states, key=rank)[:capacity])
    return [items[0] for name, items in states.items() if name in kept]


class _GraphLayout:
    """The positions of the vertices, which all moments share."""

    def __init__(self, ax: Axes, views: Sequence[ClusterView], lang: str) -> None:
        self.ax, self.lang, self.palette, self.background = ax, lang, get_palette(ax), get_background(ax)
        self.width, self.height = (length / get_font_size() for length in get_size(ax))
        names = list(dict.fromkeys(node.name for view in views for node in view.nodes))
        count = len({resource.id for view in views for resource in view.resources})
        fits = count * _MIN_ROW <= self.height and ceil(len(names) / 2) * _MIN_NODE_ROW <= self.height
        height = self.height - (0 if fits else LINE_HEIGHT + 0.2)
        unusual = {node.name for view in views for node in view.nodes if node.state != "online"}
        hosts = {name for view in views for item in view.resources if not item.cloned for name in item.running}
        ranked = sorted(names, key=lambda name: (name not in unusual, name not in hosts))
        kept = ranked[: 2 * max(1, int(height / _MIN_NODE_ROW))]
        self.nodes = self._arrange_nodes(sorted(kept, key=names.index), height)
        self.resources = self._arrange_resources(_select_resources(views, max(1, int(height / _MIN_ROW))), height)
        self.omitted = {"nodes": len(names) - len(self.nodes), "resources": count - len(self.resources)}
        colors = get_series_colors(ax)
        self.fills = {name: blend(ax, colors[index % len(colors)], 0.22) for index, name in enumerate(names)}
        self.group_fill = blend(ax, self.palette.muted, 0.13)

    def _arrange_nodes(self, names: list[str], height: float) -> dict[str, Rect]:
        width = min(max(measure_text(name, 1, bold=True) for name in names) + 0.8, 0.27 * self.width)
        offset, half = (min(self.width, _MAX_WIDTH) - width) / 2 - 0.1, ceil(len(names) / 2)
        rects = {}
        for side, column in ((-1, names[:half]), (1, names[half:])):
            for row, name in enumerate(column):
                pitch = height / len(column)
                y = row * pitch + max(_BOX_HEIGHT / 2, min(pitch / 2, pitch - 3.3))  # Two notes fit below.
                rects[name] = Rect(self.width / 2 + side * offset, y, width, _BOX_HEIGHT)
        return rects

    def _arrange_resources(self, resources: list[ResourceView], height: float) -> dict[str, Rect]:
        if not resources:
            return {}
        captions = [bool(b.group) and a.group != b.group for a, b in pairwise([ResourceView(""), *resources])]
        self.caption = LINE_HEIGHT if (height - LINE_HEIGHT * sum(captions)) / len(resources) >= 2 else 0
        pitch = min(_MAX_ROW, (height - self.caption * sum(captions)) / len(resources))
        longest = max(measure_text(resource.id, 1) for resource in resources)
        side = max(_SIDE_WIDTH, next(iter(self.nodes.values())).width + 1.5)
        width = min(longest + 0.9, max(4, min(self.width, _MAX_WIDTH) - 2 * side))
        y, rects = (height - pitch * (len(resources) + 1) - self.caption * sum(captions)) / 2, {}
        for resource, has_caption in zip(resources, captions, strict=True):
            y += pitch + self.caption * has_caption
            rects[resource.id] = Rect(self.width / 2, y, width, min(_BOX_HEIGHT, max(1.1, 0.55 * pitch)))
        return rects

    def list_marks(self, view: ClusterView, *, legend: bool) -> list[Mark]:
        """Return the vertices, edges and labels of one moment."""
        scene, muted = Scene(self.ax, self.width, self.height), self.palette.muted
        relations = list_relations(view, self.lang)
        nodes = [node for node in view.nodes if node.name in self.nodes]
        resources = [resource for resource in view.resources if resource.id in self.resources]
        edges = self._add_edges(scene, view, relations)
        for node in nodes:
            self._add_node(scene, node)
        notes = {resource.id: self._add_resource(scene, resource, relations) for resource in resources}
        if omitted := [translate(f"placement.more_{key}", self.lang, count=n) for key, n in self.omitted.items() if n]:
            text = shorten_text(translate("list.separator", self.lang).join(omitted), self.width, SMALL_FONT_SCALE)
            scene.add(Label(self.width / 2, self.height - 0.6, text, muted, gid="omitted"))
        for node in nodes:
            self._add_node_notes(scene, node)
        self._add_groups(scene, resources)
        if not view.resources:
            text = translate("placement.empty", self.lang)
            scene.place(Label(self.width / 2, y, text, muted) for y in (self.height / 2, self.height - 1, 1))
        for name, note in notes.items():
            x, y, width, _ = self.resources[name]
            sides = ((x + width / 2 + 0.5, "left"), (x - width / 2 - 0.5, "right")) if note else ()
            scene.place(Label(at, y + dy, note, muted, align) for dy in (0, -0.6, 0.6) for at, align in sides)
        for (kind, labels), similar in edges.items() if legend else ():
            for shared in [[edge] for edge in similar] if kind in ("prefers", "avoids") else [similar]:
                candidates = (label for text in labels for label in _list_edge_labels(shared, text))
                scene.place(candidates, may_cover=kind not in ("running", "order"))
        return scene.marks

    def _add_node(self, scene: Scene, node: NodeView) -> None:
        rect, gid = self.nodes[node.name], f"node:{node.name}={node.display_state}"
        is_absent = node.state in ABSENT_STATES
        fill = self.background if is_absent else self.fills[node.name]
        scene.add(Box(rect, fill, self._get_node_color(node), style=DASHED if is_absent else "-", gid=gid))
        name = shorten_text(node.name, rect.width - 0.3, 1, bold=True)
        scene.marks.append(Label(rect.x, rect.y, name, scale=1, bold=True))

    def _get_node_color(self, node: NodeView) -> str:
        if node.display_state in ("fencing", "unclean"):
            return self.palette.error
        return self.palette.muted if node.state in {"online", *ABSENT_STATES} else self.palette.warning

    def _add_node_notes(self, scene: Scene, node: NodeView) -> None:
        notes = [(node.display_state, self._get_node_color(node))] if node.display_state != "online" else []
        notes += [("inquorate", self.palette.warning)] if node.quorate is False else []
        x, y, width, height = self.nodes[node.name]
        edge, align = (x - width / 2, "left") if x < self.width / 2 else (x + width / 2, "right")
        for row, (key, color) in enumerate(notes):
            text, at = translate(f"placement.node.{key}", self.lang), y + height / 2 + 0.62 + row * LINE_HEIGHT
            is_narrow = measure_text(text, SMALL_FONT_SCALE) < width
            label = Label(x, at, text, color) if is_narrow else Label(edge, at, text, color, align)
            scene.place([label._replace(gid=f"note:{node.name}")])

    def _add_resource(self, scene: Scene, resource: ResourceView, relations: Sequence[Relation]) -> str:
        """Add a resource in the color of its instances, and return the note that belongs beside it."""
        kinds = {relation.kind for relation in relations if relation.source == resource.id}
        tones = [tone for kind, (tone, _, _) in _INSTANCE_STYLES.items() if kind in kinds]
        rect, gid = self.resources[resource.id], f"resource:{resource.id}"
        color = getattr(self.palette, tones[-1 if resource.cloned else 0] if tones else "muted")
        scene.add(Box(rect, color if tones else self.background, color, 0.35, gid=gid))
        scale = 1 if rect.height > 1.3 and measure_text(resource.id, 1) < rect.width - 0.3 else SMALL_FONT_SCALE
        name = shorten_text(resource.id, rect.width - 0.3, scale)
        scene.marks.append(Label(rect.x, rect.y, name, self.background if tones else color, scale=scale))
        if not tones:
            key = "unmanaged" if resource.is_unmanaged else "stopped"
        elif resource.orphan:
            key = "orphan"
        elif resource.managed:
            key = ""
        else:
            key = "unmanaged"
        return key and translate(f"placement.{key}", self.lang)

    def _add_groups(self, scene: Scene, resources: Sequence[ResourceView]) -> None:
        ordered = sorted(resources, key=lambda resource: self.resources[resource.id].y)
        for group, members in groupby(ordered, lambda resource: resource.group):
            if not group:
                continue
            rects = [self.resources[member.id] for member in members]
            (x, y, width, height), padding = rects[0], 0.3 if self.caption else 0.1
            top, bottom = y - height / 2 - padding - self.caption, rects[-1].y + height / 2 + padding
            rect = Rect(x, (top + bottom) / 2, width + 0.6, bottom - top)
            scene.marks.append(Box(rect, self.group_fill, rounding=0.5, zorder=0.5, gid=f"group:{group}"))
            if self.caption:
                scene.place(
                    [Label(x, top + 0.72, shorten_text(group, width + 2, SMALL_FONT_SCALE), self.palette.muted)]
                )

    def _add_edges(
        self, scene: Scene, view: ClusterView, relations: Sequence[Relation]
    ) -> dict[tuple[str, tuple[str, ...]], list[Edge]]:
        """Add the edges, and group them by the label that they share."""
        edges = defaultdict(list)
        parallel: Counter[tuple[str, str]] = Counter()
        running = {(resource.id, node) for resource in view.resources for node in resource.running}
        for source, target, kind, labels in relations:
            start = self.resources.get(source)
            end = (self.resources if kind in RESOURCE_RELATIONS else self.nodes).get(target)
            if start is None or end is None or start == end:
                continue
            tone, width, style = _STYLES[kind]
            prefix = "reported" if kind == "running" else kind
            prefix = "running" if kind in _INSTANCE_STYLES and (source, target) in running else prefix
            edge = Edge(
                start[:2], end[:2], getattr(self.palette, tone), width, style, gid=f"{prefix}:{source}@{target}"
            )
            if kind in RESOURCE_RELATIONS:
                edge = self._route_between_resources(edge, start, end, is_order=kind == "order")
            else:
                side = copysign(0.5, end.x - start.x)
                first, last = (start.x + side * start.width, start.y), (end.x - side * end.width, end.y)
                rank = parallel[source, target]
                parallel[source, target] += 1
                bend = copysign(1.5, side * (start.y - end.y)) * rank / max(2, dist(first, last))
                edge = edge._replace(start=first, end=last, bend=bend)
            scene.add_line(edge, map(edge.locate, (0, 0.25, 0.5, 0.75, 1) if edge.bend else (0, 1)))
            edges[kind, labels].append(edge)
        return dict(sorted(edges.items(), key=lambda item: list(_STYLES).index(item[0][0])))

    def _route_between_resources(self, edge: Edge, start: Rect, end: Rect, *, is_order: bool) -> Edge:
        """Join neighbors with a straight arrow, and others with an arc."""
        side = 1 if is_order or len(self.nodes) % 2 else -1  # An odd number of nodes leaves more room on the right.
        down, length = copysign(1, end.y - start.y), abs(end.y - start.y)
        is_adjacent = not any((rect.y - start.y) * (rect.y - end.y) < 0 for rect in self.resources.values())
        if is_adjacent and length - start.height > 0.8:
            x, inset = start.x - (0 if is_order else 1), down * (start.height / 2 + 0.05)
            return edge._replace(start=(x, start.y + inset), end=(x, end.y - inset), has_arrow=True)
        bulge = min(3.4, 1 + 0.3 * length) * (1 if is_order else 1.7)
        x, bend = start.x + side * start.width / 2, -side * down * bulge / length
        return edge._replace(start=(x, start.y + 0.2 * down), end=(x, end.y - 0.2 * down), bend=bend, has_arrow=True)


def _list_edge_labels(edges: Sequence[Edge], text: str) -> Iterator[Label]:
    """Yield positions on both sides of the edges, starting in the middle, and finally on the edges."""
    width = measure_text(text, SMALL_FONT_SCALE)
    for fraction in (0.5, 0.35, 0.65, 0.2, 0.8):
        for edge in edges[:6]:
            (x, y), dx, dy = edge.locate(fraction), edge.end[0] - edge.start[0], edge.end[1] - edge.start[1]
            is_flat = abs(dy) < 0.25 * abs(dx)
            across = 0 if is_flat else copysign(width / 2 + (0.25 if dx else 0.4), dy)
            along = copysign(0.8 + width / 2 * abs(dy / dx) if is_flat else 0.6, -dx) if dx else 0
            for side in (-1, 1) if edge.bend > 0 else (1, -1):
                yield Label(x + side * across, y + side * along, text, edge.color)
    yield from (Label(*edge.locate(0.5), text, edge.color) for edge in edges)
