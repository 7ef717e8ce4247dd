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
    return [key for key, data in graph.nodes.items() if "parent" in data and data["parent"] is None]


def _find_root(graph: nx.MultiDiGraph[str], key: str) -> str:
    parent = graph.nodes[key].get("parent")
    return _find_root(graph, parent) if parent else key


def _list_unconstrained(graph: nx.MultiDiGraph[str], edges: list[_Hyperedge]) -> list[str]:
    constrained = {_find_root(graph, key) for edge in edges for key in (*edge.sources, *edge.targets)}
    return [key for key in _list_top_level(graph) if key not in constrained]


def _group_edges(graph: nx.MultiDiGraph[str]) -> list[_Hyperedge]:
    groups: dict[object, _Hyperedge] = {}
    for source, attributes in graph.nodes.items():
        rules = attributes.get("unmatched_rules", ())
        outgoing: dict[tuple[tuple[str, Any], ...], list[str]] = {tuple(rule.items()): [] for rule in rules}
        for _, target, data in graph.out_edges(source, data=True):
            if data["implicit"]:
                continue  # A group is drawn as one box.
            outgoing.setdefault(tuple(data.items()), []).append(target)
        for items, targets in outgoing.items():
            groups.setdefault((items, *targets), _Hyperedge([], targets, dict(items))).sources.append(source)
    return list(groups.values())


def _fit(graph: nx.MultiDiGraph[str], max_size: tuple[float, float], lang: str, *, legend: bool = True) -> GraphDiagram:
    edges = _group_edges(graph)
    unconstrained = _list_unconstrained(graph, edges)

    def arrange(limit: int, *, compact: bool) -> GraphDiagram:
        shown = edges[:limit]
        kinds = {edge.data["kind"] for edge in shown if legend and not compact}
        arrows = [translate(f"constraints.legend.{kind}", lang) for kind in STYLES if kind in kinds]
        notes = arrows if edges else [translate("constraints.none", lang)]
        if hidden := {edge.data["id"] for edge in edges[limit:]}:
            notes.append(translate("constraints.omitted", lang, count=len(hidden)))
        isolated = [] if compact or len(unconstrained) > MAX_NAMES else unconstrained
        if unconstrained and not isolated:
            notes.append(
                translate("constraints.unconstrained", lang, resources=abbreviate_list(unconstrained, 4, lang))
            )
        return _diagram.arrange_graph(_build_boxes(graph, shown, isolated, lang, compact=compact), notes, max_size)

    limits = _diagram.generate_limits(min(len(edges), MAX_CONSTRAINTS))
    return _diagram.select_diagram((arrange(n, compact=compact) for n in limits for compact in (False, True)), max_size)


def _build_boxes(
    graph: nx.MultiDiGraph[str], edges: list[_Hyperedge], isolated: list[str], lang: str, *, compact: bool
) -> nx.DiGraph[Any]:
    boxes: nx.DiGraph[Any] = nx.DiGraph()
    roots = [_find_root(graph, key) for edge in edges for key in (*edge.sources, *edge.targets)]
    for key in dict.fromkeys([*roots, *isolated]):
        data = graph.nodes[key]
        lines = [BoxLine(data["name"], heading=True)]
        if not compact:
            lines += [
                BoxLine(translate(f"constraints.kind.{data['kind']}", lang), "muted"),
                *_list_members(graph, key, lang),
            ]
        if "state" in data:
            lines.append(BoxLine(translate(f"constraints.ticket.{data['state']}", lang)))
        color = {"node": "accent", "ticket": "series5"}.get(data["kind"], "muted")
        add_box(boxes, key, lines, color, fill=0.16, rounding=0.35 if "parent" in data else 0)
    for index, edge in enumerate(edges):
        color, linestyle = STYLES[edge.data["kind"]]
        if (edge.data.get("score") or 0) < 0:
            color = "error"
        lines = list(_label_constraint(graph, edge, color, lang, compact=compact))
        add_box(boxes, index, lines, color, linestyle=linestyle, rounding=0.9)
        # The primary usually starts first, so laying out a colocation backward avoids a cycle with the ordering.
        reverse = edge.data["kind"] == "colocation"
        before, after = (edge.targets, edge.sources) if reverse else (edge.sources, edge.targets)
        style = {"color": color, "linestyle": linestyle, "reverse": reverse}
        boxes.add_edges_from([(_find_root(graph, key), index) for key in before], arrow=reverse, **style)
        boxes.add_edges_from([(index, _find_root(graph, key)) for key in after], arrow=not reverse, **style)
    _merge_cluster_nodes(graph, boxes, lang)
    return boxes


def _merge_cluster_nodes(graph: nx.MultiDiGraph[str], boxes: nx.DiGraph[Any], lang: str) -> None:
    """Merge cluster nodes that have the same constraints into one box if there are many of them."""
    groups: dict[frozenset[int], list[str]] = {}
    for key, data in graph.nodes.items():
        if data["kind"] == "node" and key in boxes:
            groups.setdefault(frozenset(boxes.pred[key]), []).append(key)
    for keys in groups.values():
        if len(keys) >= MAX_NAMES:
            names = wrap_text(", ".join(graph.nodes[key]["name"] for key in keys), max_lines=6)
            heading = BoxLine(translate("constraints.nodes", lang, count=len(keys)), heading=True)
            add_box(boxes, keys[0], [heading, *map(BoxLine, names)], "accent")
            boxes.remove_nodes_from(keys[1:])


def _list_members(graph: nx.MultiDiGraph[str], key: str, lang: str) -> Iterator[BoxLine]:
    children = graph.nodes[key].get("children", [])
    for position, child in enumerate(children[:MAX_NAMES], 1):
        yield BoxLine(f"{position}. {child}" if graph.nodes[key]["kind"] == "group" else child)
        yield from _list_members(graph, child, lang)
    if len(children) > MAX_NAMES:
        yield BoxLine(translate("plot.more_items", lang, count=len(children) - MAX_NAMES), "muted")


def _label_constraint(
    graph: nx.MultiDiGraph[str], edge: _Hyperedge, color: str, lang: str, *, compact: bool
) -> Iterator[BoxLine]:
    kind = translate(f"constraints.kind.{edge.data['kind']}", lang)
    yield BoxLine(f"{kind} {_format_strength(edge.data)}".strip(), color)
    details = _list_options(edge.data)
    if any(graph.nodes[key].get("parent") for key in (*edge.sources, *edge.targets)):
        sides = [edge.sources, edge.targets] if edge.data["kind"] in ("order", "colocation") else [edge.sources]
        details.insert(0, " → ".join(", ".join(side) for side in sides))
    yield from (BoxLine(line) for detail in details for line in wrap_text(detail, max_lines=4))
    if not edge.targets:
        yield BoxLine(translate("constraints.unmatched", lang), "warning")
    if not compact:
        yield BoxLine(edge.data["id"], "muted")


def _format_strength(data: dict[str, Any]) -> str:
    return str(data.get("order_kind", "")) if data.get("score") is None else format_score(data["score"])


def _list_options(data: dict[str, Any]) -> list[str]:
    options = [f"rule {data['rule']}"] if data.get("rule") else []
    if data["kind"] == "order" and {data["first_action"], data["then_action"]} != {"start"}:
        options.append(f"{data['first_action']} → {data['then_action']}")
    for name, default in DEFAULT_OPTIONS.items():
        if data.get(name, default) != default:
            options.append(f"{name.replace('_', '-')}={data[name] or 'false'}")
    return options


def _describe(graph: nx.MultiDiGraph[str], lang: str) -> str:
    edges = _group_edges(graph)
    sentences = [] if edges else [translate("constraints.none", lang)]
    for sources, targets, data in edges:
        details = [_format_strength(data), *_list_options(data)]
        if data["kind"] == "ticket":
            details.append(translate(f"constraints.ticket.{graph.nodes[targets[0]]['state']}", lang))
        fields = {
            "id": data["id"],
            "sources": format_list(sources, lang),
            "targets": format_list([graph.nodes[key]["name"] for key in targets], lang),
            "details": ", ".join(filter(None, details)),
        }
        sentences.append(translate(f"constraints.alt.{data['kind'] if targets else 'unmatched'}", lang, **fields))
    if unconstrained := _list_unconstrained(graph, edges):
        sentences.append(translate("constraints.unconstrained", lang, resources=format_list(unconstrained, lang)))
    return " ".join(sentences)
