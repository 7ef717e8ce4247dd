"""Plot of the actions of a transition and their dependencies."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any, Final

import networkx as nx
from matplotlib.axes import Axes

from hasim.core.cib.value_parsing import natural_key
from hasim.i18n import format_list, translate
from hasim.plotting import _diagram
from hasim.plotting._axes import check_axes, create_axes, show_message
from hasim.plotting._diagram import BoxLine, GraphDiagram, add_box, wrap_text
from hasim.views.labels import abbreviate_list
from hasim.views.session_protocol import SchedulerSource, get_language
from hasim.views.transition import build_transition_graph, bypass_action, remove_redundant_edges, simplify_transition

MAX_BOXES: Final = 48
OPERATION_COLORS: Final = {
    "start": "ok",
    "stop": "text",
    "promote": "accent",
    "demote": "text",
    "migrate_to": "series1",
    "migrate_from": "series1",
    "stonith": "error",
}
STATE_STYLES: Final = {"completed": ("✓ ", "ok"), "failed": ("× ", "error"), "in-flight": ("▶ ", "warning")}


def plot_transition(
    source: SchedulerSource,
    number: int | None = None,
    *,
    ax: Axes | None = None,
    lang: str | None = None,
    legend: bool = True,
    seen_from: str | None = None,
) -> Axes:
    """Plot a transition of a session, world or CIB. See `PlotAccessor.transition`."""
    lang = lang or get_language(source)
    graph = simplify_transition(build_transition_graph(source, number, seen_from))
    ax = create_axes(_compute_size(graph, lang)) if ax is None else check_axes(ax)
    time = graph.graph["time"] or 0
    status = "startup" if time < 0 else graph.graph["status"]
    title = translate(f"transition.title.{status}", lang, number=graph.graph["number"], time=round(time))
    if status == "unavailable":
        return show_message(ax, title, translate("plot.no_cluster", lang))
    diagram = _fit(graph, _diagram.get_available_size(ax), lang, legend=legend)
    return _diagram.draw_graph(ax, diagram, title, _describe(graph, title, lang))


def suggest_size(source: SchedulerSource, number: int | None = None, *, lang: str | None = None) -> tuple[float, float]:
    """Return a suitable figure width and height in inches."""
    return _compute_size(simplify_transition(build_transition_graph(source, number)), lang or get_language(source))


def _compute_size(graph: nx.DiGraph[int], lang: str) -> tuple[float, float]:
    if not graph:
        return _diagram.MESSAGE_SIZE
    return _diagram.compute_figure_size(_fit(graph, _diagram.MAX_SIZE, lang))


def _sort_actions(graph: nx.DiGraph[int]) -> list[int]:
    """Sort the actions in execution order, unless contradictory constraints have caused a cycle."""
    return list(nx.topological_sort(graph)) if nx.is_directed_acyclic_graph(graph) else sorted(graph)


def _fit(graph: nx.DiGraph[int], max_size: tuple[float, float], lang: str, *, legend: bool = True) -> GraphDiagram:
    """Return the diagram with the most actions that is legible at `max_size`."""
    return _diagram.select_diagram(_generate_diagrams(graph, max_size, lang, legend=legend), max_size)


def _generate_diagrams(
    graph: nx.DiGraph[int], max_size: tuple[float, float], lang: str, *, legend: bool
) -> Iterator[GraphDiagram]:
    """Yield diagrams with fewer and fewer actions, dropping the least important ones first."""
    ranked = sorted(_sort_actions(graph), key=lambda action: _rank_action(graph.nodes[action]))
    visible = graph.copy()
    for limit in _diagram.generate_limits(min(len(ranked), MAX_BOXES)):
        newly_hidden = ranked[limit : len(visible)]
        for action in newly_hidden:
            bypass_action(visible, action)
        if newly_hidden and nx.is_directed_acyclic_graph(visible):
            remove_redundant_edges(visible)

        hidden = [graph.nodes[action] for action in ranked[limit:]]
        for compact in (False, True):  # Omit details rather than shrink the text.
            notes = _list_notes(visible, hidden, lang, compact=compact or not legend)
            diagram = _arrange_actions(visible, notes, max_size, lang, compact=compact)
            if round(diagram.compute_scale(max_size), 2) == 1:
                break
        yield diagram


def _rank_action(data: dict[str, Any]) -> tuple[bool, ...]:
    """Return a sort key that is smaller for a more important action."""
    needs_attention = data["state"] in ("failed", "in-flight")
    is_routine = data["operation"] in ("monitor", "notify")
    return not needs_attention, is_routine, data["junction"]


def _arrange_actions(
    graph: nx.DiGraph[int], notes: list[str], max_size: tuple[float, float], lang: str, *, compact: bool
) -> GraphDiagram:
    """Lay out a box for each action in the lane of its node."""
    lanes = sorted({data["node"] or "" for data in graph.nodes.values()}, key=natural_key)
    is_planned = graph.graph["status"] == "planned"
    boxes: nx.DiGraph[int] = nx.DiGraph()
    for action, data in graph.nodes.items():
        state = None if is_planned else data["state"]
        _add_action(boxes, action, {**data, "state": state}, lang, compact=compact)
        boxes.nodes[action]["lane"] = lanes.index(data["node"] or "")
    boxes.add_edges_from(graph.edges)
    return _diagram.arrange_graph(boxes, notes, max_size, lanes)


def _add_action(boxes: nx.DiGraph[int], action: int, data: dict[str, Any], lang: str, *, compact: bool) -> None:
    """Add a box with the operation, the resources and the state of an action, or a dot for a junction.

    A junction is a pseudo-action that only orders other actions. The state is None in a planned transition.
    """
    if data["junction"]:
        add_box(boxes, action, [], "muted", fill=1)
        return
    state = data["state"]
    symbol, state_color = STATE_STYLES.get(state, ("", "muted"))
    color = "error" if state == "failed" else OPERATION_COLORS.get(data["operation"], "muted")

    heading = _format_operation(data)
    if compact:  # There is no line for the state.
        heading = symbol + heading
    lines = [BoxLine(heading, color, heading=True)]
    resources = abbreviate_list(data["resources"], 1 if compact else 4, lang)
    lines += map(BoxLine, wrap_text(resources, max_lines=5))
    if data["monitors"]:
        lines.append(BoxLine("+ monitor", "muted"))
    if state and not compact:
        lines.append(BoxLine(symbol + translate(f"transition.state.{state}", lang), state_color))

    fill = 0.16 if state in ("failed", "in-flight") else 0
    has_no_progress = state and not symbol  # It is pending, skipped or unconfirmed.
    add_box(boxes, action, lines, color, fill=fill, linestyle="--" if has_no_progress else "-")


def _format_operation(data: dict[str, Any]) -> str:
    name: str = data["operation"]
    if name == "monitor" and not data.get("interval"):
        return "probe"
    name = "fence" if name == "stonith" else name
    return f"{name} ({data['detail']})" if data.get("detail") else name


def _format_action(data: dict[str, Any], lang: str) -> str:
    resources = format_list(data.get("resources", [data["resource"]]), lang)
    key = "transition.action.on_node" if resources and data["node"] else "transition.action"
    text = translate(key, lang, operation=_format_operation(data), target=resources or data["node"], node=data["node"])
    return f"{text} ({data['reason']})" if data.get("reason") else text


def _list_notes(graph: nx.DiGraph[int], hidden: list[dict[str, Any]], lang: str, *, compact: bool) -> list[str]:
    """Return the notes below the diagram: the legend, the count of the `hidden` actions, and the blocked ones."""
    notes = [] if graph else [translate("transition.empty", lang)]
    if graph and not compact:
        applicable = {
            "dc": graph.graph["dc"],
            "arrow": graph.edges,
            "junction": any(data["junction"] for data in graph.nodes.values()),
        }
        topics = [topic for topic, applies in applicable.items() if applies]
        notes.append(" ".join(translate(f"transition.legend.{topic}", lang, **graph.graph) for topic in topics))

    omitted = [data for data in hidden if not data["junction"]]
    if omitted:
        # One box can stand for several merged actions and their recurring monitors.
        count = sum(len(data["actions"]) + len(data["monitors"]) for data in omitted)
        names = list(dict.fromkeys(map(_format_operation, omitted)))
        notes.append(translate("transition.omitted", lang, count=count, operations=abbreviate_list(names, 3, lang)))

    blocked = [_format_action(data, lang) for data in graph.graph["blocked"]]
    if blocked:
        notes.append(translate("transition.blocked", lang, actions=abbreviate_list(blocked, 1 if compact else 4, lang)))
    return notes


def _describe(graph: nx.DiGraph[int], title: str, lang: str) -> str:
    """Return the alternative text, with a sentence for each action and those that it waits for."""
    graph = graph.copy()
    # Leave out the pseudo-actions that only order other actions.
    junctions = [action for action, data in graph.nodes.items() if data["junction"]]
    for action in junctions:
        bypass_action(graph, action)
    labels = {action: _format_action(graph.nodes[action], lang) for action in _sort_actions(graph)}
    sentences = [f"{title}:"]
    for action, label in labels.items():
        inputs = abbreviate_list([labels[first] for first in graph.pred[action]], 3, lang)
        state = translate(f"transition.state.{graph.nodes[action]['state']}", lang)
        key = "transition.alt.after" if inputs else "transition.alt"
        sentences.append(translate(key, lang, action=label, inputs=inputs, state=state))
    sentences += _list_notes(graph, hidden=[], lang=lang, compact=False)
    return " ".join(sentences).strip()
