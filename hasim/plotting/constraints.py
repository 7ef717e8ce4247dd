"""Plot of the constraints between resources, nodes and tickets."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any, Final, NamedTuple

import networkx as nx
from matplotlib.axes import Axes

from hasim.core.cib.score import format_score
from hasim.i18n import format_list, translate
from hasim.plotting import _diagram
from hasim.plotting._axes import check_axes, create_axes, show_message
from hasim.plotting._diagram import BoxLine, GraphDiagram, add_box, wrap_text
from hasim.views.constraints import build_constraint_graph
from hasim.views.labels import abbreviate_list
from hasim.views.session_protocol import SchedulerSource, get_language

MAX_CONSTRAINTS: Final = 36
MAX_NAMES: Final = 6
STYLES: Final = {
    "location": ("accent", "-"),
    "colocation": ("series1", "--"),
    "order": ("series2", "-"),
    "ticket": ("series5", ":"),
}
DEFAULT_OPTIONS: Final = {
    "role": None,
    "rsc_role": None,
    "with_rsc_role": None,
    "node_attribute": "#uname",
    "resource_discovery": None,
    "symmetrical": True,
    "require_all": True,
    "loss_policy": None,
}


class _Hyperedge(NamedTuple):
    """A set of identical edges from every source to every target, drawn with a single label."""

    sources: list[str]
    targets: list[str]
    data: dict[str, Any]

    @property
    def ends(self) -> list[str]:
        """The sources, followed by the targets."""
        return self.sources + self.targets


def plot_constraints(
    source: SchedulerSource,
    *,
    ax: Axes | None = None,
    lang: str | None = None,
    legend: bool = True,
    seen_from: str | None = None,
) -> Axes:
    """Plot the constraints of a session, world or CIB. See `PlotAccessor.constraints`."""
    lang = lang or get_language(source)
    graph = build_constraint_graph(source, seen_from)
    ax = create_axes(suggest_size(source, lang=lang)) if ax is None else check_axes(ax)
    title = translate("constraints.title", lang)
    if not _list_top_level(graph):
        key = "constraints.none" if graph.graph["available"] else "plot.no_cluster"
        return show_message(ax, title, translate(key, lang))
    diagram = _fit(graph, _diagram.get_available_size(ax), lang, legend=legend)
    return _diagram.draw_graph(ax, diagram, title, _describe(graph, lang))


def suggest_size(source: SchedulerSource, *, lang: str | None = None) -> tuple[float, float]:
    """Return a suitable figure width and height in inches."""
    graph = build_constraint_graph(source)
    if not _list_top_level(graph):
        return _diagram.MESSAGE_SIZE
    return _diagram.compute_figure_size(_fit(graph, _diagram.MAX_SIZE, lang or get_language(source)))


def _list_top_level(graph: nx.MultiDiGraph[str]) -> list[str]:
    """Return the resources that are not part of a group, clone or bundle."""
    return [key for key, data in graph.nodes.items() if "parent" in data and data["parent"] is None]


def _find_root(graph: nx.MultiDiGraph[str], key: str) -> str:
    """Return the top-level resource that contains a vertex, or else the vertex itself."""
    parent = graph.nodes[key].get("parent")
    return _find_root(graph, parent) if parent else key


def _list_unconstrained(graph: nx.MultiDiGraph[str], edges: list[_Hyperedge]) -> list[str]:
    """Return the top-level resources that no constraint refers to."""
    constrained = {_find_root(graph, key) for edge in edges for key in edge.ends}
    return [key for key in _list_top_level(graph) if key not in constrained]


def _group_edges(graph: nx.MultiDiGraph[str]) -> list[_Hyperedge]:
    """Merge the edges that have the same attributes: first those of each source, then those with the same targets.

    For example, a rule that gives a resource the same score on three nodes becomes one edge with three targets.
    """
    groups: dict[object, _Hyperedge] = {}
    for source, vertex in graph.nodes.items():
        targets_by_attributes: dict[tuple[tuple[str, Any], ...], list[str]] = {}
        # A location rule that matches no node becomes an edge without targets.
        for rule in vertex.get("unmatched_rules", ()):
            targets_by_attributes[tuple(rule.items())] = []
        for _, target, data in graph.out_edges(source, data=True):
            if not data["implicit"]:  # A group is drawn as one box, without its implicit constraints.
                targets_by_attributes.setdefault(tuple(data.items()), []).append(target)

        for attributes, targets in targets_by_attributes.items():
            empty = _Hyperedge(sources=[], targets=targets, data=dict(attributes))
            group = groups.setdefault((attributes, *targets), empty)
            group.sources.append(source)
    return list(groups.values())


def _fit(graph: nx.MultiDiGraph[str], max_size: tuple[float, float], lang: str, *, legend: bool = True) -> GraphDiagram:
    """Return the fullest diagram that is legible at `max_size`. Details are dropped first, and then constraints."""
    edges = _group_edges(graph)
    unconstrained = _list_unconstrained(graph, edges)

    def arrange(limit: int, *, compact: bool) -> GraphDiagram:
        """Lay out the first `limit` constraints."""
        notes = _list_notes(edges, limit, lang, legend=legend and not compact)
        isolated = unconstrained
        if unconstrained and (compact or len(unconstrained) > MAX_NAMES):  # A note replaces their boxes.
            isolated = []
            names = abbreviate_list(unconstrained, 4, lang)
            notes.append(translate("constraints.unconstrained", lang, resources=names))
        boxes = _build_boxes(graph, edges[:limit], isolated, lang, compact=compact)
        return _diagram.arrange_graph(boxes, notes, max_size)

    limits = _diagram.generate_limits(min(len(edges), MAX_CONSTRAINTS))
    candidates = (arrange(limit, compact=compact) for limit in limits for compact in (False, True))
    return _diagram.select_diagram(candidates, max_size)


def _list_notes(edges: list[_Hyperedge], limit: int, lang: str, *, legend: bool) -> list[str]:
    """Return the notes that explain the arrows of the first `limit` constraints, and count the others."""
    if not edges:
        return [translate("constraints.none", lang)]
    shown_kinds = {edge.data["kind"] for edge in edges[:limit]}
    notes = [translate(f"constraints.legend.{kind}", lang) for kind in STYLES if legend and kind in shown_kinds]
    hidden_ids = {edge.data["id"] for edge in edges[limit:]}
    if hidden_ids:
        notes.append(translate("constraints.omitted", lang, count=len(hidden_ids)))
    return notes


def _build_boxes(
    graph: nx.MultiDiGraph[str], edges: list[_Hyperedge], isolated: list[str], lang: str, *, compact: bool
) -> nx.DiGraph[Any]:
    """Return the graph to draw, in which each constraint is a box between those of its sources and targets."""
    boxes: nx.DiGraph[Any] = nx.DiGraph()
    roots = [_find_root(graph, key) for edge in edges for key in edge.ends]
    for key in dict.fromkeys([*roots, *isolated]):
        _add_vertex_box(boxes, graph, key, lang, compact=compact)
    for index, edge in enumerate(edges):
        _add_constraint_box(boxes, graph, index, edge, lang, compact=compact)
    _merge_cluster_nodes(graph, boxes, lang)
    return boxes


def _add_vertex_box(boxes: nx.DiGraph[Any], graph: nx.MultiDiGraph[str], key: str, lang: str, *, compact: bool) -> None:
    """Add the box of a top-level resource, a cluster node or a ticket."""
    data = graph.nodes[key]
    lines = [BoxLine(data["name"], heading=True)]
    if not compact:
        lines.append(BoxLine(translate(f"constraints.kind.{data['kind']}", lang), "muted"))
        lines += _list_members(graph, key, lang)
    if "state" in data:  # Only tickets have a state.
        lines.append(BoxLine(translate(f"constraints.ticket.{data['state']}", lang)))
    color = {"node": "accent", "ticket": "series5"}.get(data["kind"], "muted")
    is_resource = "parent" in data  # Every resource has this key, even if its value is None.
    add_box(boxes, key, lines, color, fill=0.16, rounding=0.35 if is_resource else 0)


def _add_constraint_box(
    boxes: nx.DiGraph[Any], graph: nx.MultiDiGraph[str], index: int, edge: _Hyperedge, lang: str, *, compact: bool
) -> None:
    """Add the box of a constraint under the key `index`, with lines from its sources and arrows to its targets."""
    color, linestyle = STYLES[edge.data["kind"]]
    score = edge.data.get("score") or 0
    if score < 0:
        color = "error"
    lines = _label_constraint(graph, edge, color, lang, compact=compact)
    add_box(boxes, index, lines, color, linestyle=linestyle, rounding=0.9)
    # "web with ip" usually comes with "ip then web". Laying out the colocation backward avoids a cycle between them.
    reverse = edge.data["kind"] == "colocation"
    before, after = (edge.targets, edge.sources) if reverse else (edge.sources, edge.targets)
    style = {"color": color, "linestyle": linestyle, "reverse": reverse}
    for key in before:
        boxes.add_edge(_find_root(graph, key), index, arrow=reverse, **style)
    for key in after:
        boxes.add_edge(index, _find_root(graph, key), arrow=not reverse, **style)


def _merge_cluster_nodes(graph: nx.MultiDiGraph[str], boxes: nx.DiGraph[Any], lang: str) -> None:
    """Merge cluster nodes that have the same constraints into one box if there are many of them."""
    groups: dict[frozenset[int], list[str]] = {}
    for key, data in graph.nodes.items():
        if data["kind"] == "node" and key in boxes:
            constraints = frozenset(boxes.pred[key])
            groups.setdefault(constraints, []).append(key)
    for keys in groups.values():
        if len(keys) >= MAX_NAMES:
            names = wrap_text(", ".join(graph.nodes[key]["name"] for key in keys), max_lines=6)
            heading = BoxLine(translate("constraints.nodes", lang, count=len(keys)), heading=True)
            # The combined box replaces that of the first node, and so keeps its arrows.
            add_box(boxes, keys[0], [heading, *map(BoxLine, names)], "accent")
            boxes.remove_nodes_from(keys[1:])


def _list_members(graph: nx.MultiDiGraph[str], key: str, lang: str) -> Iterator[BoxLine]:
    """Yield a line for each descendant of a resource. The members of a group are numbered."""
    children = graph.nodes[key].get("children", [])
    for position, child in enumerate(children[:MAX_NAMES], 1):
        yield BoxLine(f"{position}. {child}" if graph.nodes[key]["kind"] == "group" else child)
        yield from _list_members(graph, child, lang)
    if len(children) > MAX_NAMES:
        yield BoxLine(translate("plot.more_items", lang, count=len(children) - MAX_NAMES), "muted")


def _label_constraint(
    graph: nx.MultiDiGraph[str], edge: _Hyperedge, color: str, lang: str, *, compact: bool
) -> Iterator[BoxLine]:
    """Yield the lines in the box of a constraint: its kind and strength, its options, and its id."""
    kind = translate(f"constraints.kind.{edge.data['kind']}", lang)
    yield BoxLine(f"{kind} {_format_strength(edge.data)}".strip(), color)
    details = _list_options(edge.data)
    names_member = any(graph.nodes[key].get("parent") for key in edge.ends)
    if names_member:  # The arrows only reach the box of the whole group or clone.
        resources = ", ".join(edge.sources)
        if edge.data["kind"] in ("order", "colocation"):
            resources += " → " + ", ".join(edge.targets)
        details.insert(0, resources)
    for detail in details:
        yield from map(BoxLine, wrap_text(detail, max_lines=4))
    if not edge.targets:
        yield BoxLine(translate("constraints.unmatched", lang), "warning")
    if not compact:
        yield BoxLine(edge.data["id"], "muted")


def _format_strength(data: dict[str, Any]) -> str:
    """Return the score of a constraint, the kind of an ordering, or ""."""
    return str(data.get("order_kind", "")) if data.get("score") is None else format_score(data["score"])


def _list_options(data: dict[str, Any]) -> list[str]:
    """Return the rule of a constraint, and the options that differ from their defaults."""
    options = [f"rule {data['rule']}"] if data.get("rule") else []
    if data["kind"] == "order" and {data["first_action"], data["then_action"]} != {"start"}:
        options.append(f"{data['first_action']} → {data['then_action']}")
    for name, default in DEFAULT_OPTIONS.items():
        if data.get(name, default) != default:
            options.append(f"{name.replace('_', '-')}={data[name] or 'false'}")
    return options


def _describe(graph: nx.MultiDiGraph[str], lang: str) -> str:
    """Return the alternative text, with a sentence for each constraint."""
    edges = _group_edges(graph)
    sentences = [] if edges else [translate("constraints.none", lang)]
    for sources, targets, data in edges:
        details = [_format_strength(data), *_list_options(data)]
        if data["kind"] == "ticket":
            ticket = graph.nodes[targets[0]]
            details.append(translate(f"constraints.ticket.{ticket['state']}", lang))
        fields = {
            "id": data["id"],
            "sources": format_list(sources, lang),
            "targets": format_list([graph.nodes[key]["name"] for key in targets], lang),
            "details": ", ".join(filter(None, details)),
        }
        kind = data["kind"] if targets else "unmatched"
        sentences.append(translate(f"constraints.alt.{kind}", lang, **fields))
    unconstrained = _list_unconstrained(graph, edges)
    if unconstrained:
        sentences.append(translate("constraints.unconstrained", lang, resources=format_list(unconstrained, lang)))
    return " ".join(sentences)
