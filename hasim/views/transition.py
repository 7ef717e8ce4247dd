"""The actions of a transition as a networkx graph."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from itertools import product
from typing import TYPE_CHECKING, Any, Final

from hasim.core.cib import Cib
from hasim.core.scheduler import Decision, Transition
from hasim.core.scheduler.transition import GraphAction
from hasim.i18n import translate
from hasim.replay.replay import Replay
from hasim.simulator.engine import EventRecord
from hasim.simulator.stack import World
from hasim.simulator.stack.status.records import (
    FenceResultRecord,
    FenceSuccessRecord,
    OperationResultRecord,
    TransitionEndRecord,
    TransitionRecord,
)
from hasim.simulator.stack.status.viewpoint import is_outside_partition
from hasim.views.labels import abbreviate_list
from hasim.views.session_protocol import SchedulerInput, SchedulerSource, find_scheduler_input, get_language

if TYPE_CHECKING:
    import networkx as nx

MAX_REDUCED_ACTIONS: Final = 400
"""The maximum graph size for transitive reduction, which takes quadratic time."""


def build_transition_graph(
    source: SchedulerSource, number: int | None = None, seen_from: str | None = None
) -> nx.DiGraph[int]:
    """Build the graph of a transition of a session, world, or CIB.

    Parameters
    ----------
    source : Session, World or Cib
        A world provides only the transitions of its last input, and a CIB provides only the next transition.
    number : int, optional
        The transition number in the log. Each DC counts from 0; the latest match is used. Defaults to the running
        transition, then to the one that the scheduler would start now, then to the most recent one with actions.
    seen_from : str, optional
        The viewpoint. If the cluster is partitioned, the graph attribute ``seen_from`` names it.

    Returns
    -------
    networkx.DiGraph
        Nodes are action ids, with an edge to each action that waits for them. Node attributes are ``key`` (such as
        ``"vip_start_0"``), ``operation``, ``detail`` (fencing action or notification type), ``resource``, ``node``,
        ``interval`` (seconds), ``pseudo``, and ``state`` (pending, in-flight, completed, failed, skipped, or
        unconfirmed if no result was recorded).

        Graph attributes are ``status`` (planned, running, past, or unavailable), ``number``, ``dc``, ``time``
        (session time of a past transition in seconds, negative during startup) and ``blocked``. Unless `number` is
        given, ``blocked`` lists the ``operation``, ``resource``, ``node``, and ``reason`` of required actions that
        currently cannot run.
        Attributes that do not apply are None.

    Raises
    ------
    ValueError
        If no transition with this number was recorded.

    Examples
    --------
    >>> session = Session("tutorial")
    >>> _ = session.run("node1", "crm resource stop httpd"), session.settle()
    >>> [(a["key"], a["state"]) for a in build_transition_graph(session).nodes.values() if not a["pseudo"]]
    [('httpd_stop_0', 'completed')]
    """
    current = find_scheduler_input(source, seen_from)
    if isinstance(source, Cib):
        world = None
    elif isinstance(source, World):
        world = source
    else:
        world = source.world
    records: Sequence[EventRecord] = world.records if world else ()
    if isinstance(source, Replay):
        records = [*source.replay.scenario_world.setup_transitions, *source.records()]
    starts = {index: record for index, record in enumerate(records) if isinstance(record, TransitionRecord)}
    if current and current.seen_from:
        starts = {i: start for i, start in starts.items() if not is_outside_partition(start.cib, current.seen_from)}
    matches = [index for index, start in starts.items() if number in (None, start.number)]

    graph = _read_running(world, current.node, number) if world and current else None
    is_planned = number is None and current is not None and bool(current.decision.graph.synapses)
    if graph is None and world and not is_planned:
        past = (_read_past(world, starts[index], records[index + 1 :]) for index in reversed(matches))
        graph = next((candidate for candidate in past if candidate or number is not None), None)
    if graph is None and number is not None:
        lang = get_language(source)
        known = list(dict.fromkeys(str(start.number) for start in reversed(starts.values())))
        key = "transition.unknown" if known else "transition.no_history"
        raise ValueError(translate(key, lang, number=repr(number), known=abbreviate_list(known, 10, lang)))
    if graph is None:
        graph = _convert(current.decision.graph if current else Transition())
        graph.graph.update(status="planned" if current else "unavailable", dc=current.node or None if current else None)
    if current and current.seen_from:
        graph.graph["seen_from"] = current.seen_from
    if current and number is None:
        graph.graph["blocked"] = _list_blocked(current.decision)
    return graph


def _convert(transition: Transition, state: str = "pending", **attributes: Any) -> nx.DiGraph[int]:
    import networkx as nx

    graph: nx.DiGraph[int] = nx.DiGraph()
    graph.graph.update({"number": None, "time": None, "blocked": [], **attributes})
    for action in transition.actions.values():
        graph.add_node(action.id, **_describe_action(action), state=state)
    for synapse in transition.synapses:
        graph.add_edges_from((first, then.id) for first in synapse.inputs if first in graph for then in synapse.actions)
    return graph


def _describe_action(action: GraphAction) -> dict[str, Any]:
    names = {"notify": ("notify_type", "notify_operation"), "stonith": ("stonith_action",)}.get(action.operation, ())
    return {
        "key": action.operation_key,
        "operation": action.operation,
        "detail": "-".join(action.attributes.get(f"CRM_meta_{name}", "") for name in names).strip("-") or None,
        "resource": (action.primitive.long_id or action.primitive.id) if action.primitive else None,
        "node": action.node or None,
        "interval": action.interval_ms / 1000,
        "pseudo": action.kind == "pseudo_event",
    }


def _set_state(graph: nx.DiGraph[int], actions: Collection[int], state: str) -> None:
    for action in actions:
        graph.nodes[action]["state"] = state


def _read_running(world: World, dc: str, number: int | None) -> nx.DiGraph[int] | None:
    controller = world.stacks[dc].controller
    run = controller.run if controller else None
    if run is None or not run.graph.synapses or number not in (None, run.number):
        return None
    graph = _convert(run.graph, status="running", number=run.number, dc=dc)
    _set_state(graph, run.confirmed, "completed")
    _set_state(graph, run.pending, "in-flight")
    _set_state(graph, run.failed, "failed")
    return graph


def _read_past(world: World, start: TransitionRecord, records: Sequence[EventRecord]) -> nx.DiGraph[int]:
    """Recompute a transition from its saved input, and read its results from the later records."""
    import networkx as nx

    time = start.time / 1000
    transition = SchedulerInput(start.cib, int(world.start + time), start.node, world.timezone).decision.graph
    graph = _convert(transition, "unconfirmed", status="past", number=start.number, dc=start.node, time=time)
    # Another partition may run its own transitions at the same time.
    end = next(
        (r for r in records if r.node == start.node and isinstance(r, TransitionRecord | TransitionEndRecord)), None
    )
    if isinstance(end, TransitionEndRecord) and end.number == start.number:
        _set_state(graph, graph, "skipped")
        _set_state(graph, end.confirmed & set(graph), "completed")
        _set_state(graph, end.failed_actions & set(graph), "failed")
        return graph
    # No end is recorded if the DC was lost or every initiated action failed.
    results = _read_results(records)
    for action in transition.actions.values():
        key = (action.primitive.id if action.primitive else "", action.operation, action.node, action.interval_ms)
        if key in results:
            graph.nodes[action.id]["state"] = results[key]
    for failed in [action for action, data in graph.nodes.items() if data["state"] == "failed"]:
        waiting = [action for action in nx.descendants(graph, failed) if graph.nodes[action]["state"] == "unconfirmed"]
        _set_state(graph, waiting, "skipped")
    return graph


def _read_results(records: Sequence[EventRecord]) -> dict[tuple[str, str, str, int], str]:
    """Return the results up to the next transition, by resource, operation, node and interval."""
    results: dict[tuple[str, str, str, int], str] = {}
    for record in records:
        if isinstance(record, TransitionRecord):
            break
        if isinstance(record, OperationResultRecord):
            key = (record.resource, record.operation, record.node, record.interval)
            results.setdefault(key, "failed" if record.failed else "completed")
        elif isinstance(record, FenceResultRecord):
            results["", "stonith", record.node, 0] = "completed" if isinstance(record, FenceSuccessRecord) else "failed"
    return results


def _list_blocked(decision: Decision) -> list[dict[str, str | None]]:
    return [
        {
            "operation": action.task,
            "resource": action.resource.id,
            "node": action.node.name if action.node else None,
            "reason": str(action.reason) if action.reason else None,
        }
        for action in decision.actions
        if action.resource is not None and action.required and not (action.runnable or action.pseudo or action.interval)
    ]


def simplify_transition(graph: nx.DiGraph[int]) -> nx.DiGraph[int]:
    """Return a smaller graph with the same dependencies between real actions.

    Redundant edges and most pseudo-actions are removed, a recurring monitor joins the action that it follows, and
    actions that differ only in their resource are merged.

    Parameters
    ----------
    graph : networkx.DiGraph
        The result of `build_transition_graph`. It is not modified.

    Returns
    -------
    networkx.DiGraph
        Nodes have the additional attributes ``actions`` (merged ids), ``resources`` (their resources), ``monitors``
        (pairs of an action and its monitor) and ``junction`` (a pseudo-action that only orders other actions).
    """
    import networkx as nx

    result = graph.copy()
    for action, data in result.nodes.items():
        data.update(actions=[action], resources=[data["resource"]] if data["resource"] else [], monitors=[])
        data["junction"] = data["pseudo"] and data["operation"] != "stonith"  # Guest fencing is a pseudo-action.
    reducible = len(result) <= MAX_REDUCED_ACTIONS and nx.is_directed_acyclic_graph(result)
    size = None
    while size != len(result):
        size = len(result)
        if reducible:
            result.remove_edges_from(set(result.edges) - set(nx.transitive_reduction(result).edges))
        for action, data in list(result.nodes.items()):
            inputs, outputs = len(result.pred[action]), len(result.succ[action])
            if data["junction"] and inputs * outputs <= inputs + outputs:
                bypass_action(result, action)
    _merge_monitors(result)
    _merge_parallel_actions(result)
    return result


def bypass_action(graph: nx.DiGraph[int], action: int) -> None:
    """Remove an action and connect its predecessors to its successors."""
    graph.add_edges_from([(a, b) for a, b in product(graph.pred[action], graph.succ[action]) if a != b])
    graph.remove_node(action)


def _merge_monitors(graph: nx.DiGraph[int]) -> None:
    for action, data in list(graph.nodes.items()):
        if data["operation"] == "monitor" and data["interval"] and len(graph.pred[action]) == 1 and not graph[action]:
            (first,) = graph.pred[action]
            owner = graph.nodes[first]
            if all(owner[name] == data[name] for name in ("resource", "node", "state")):
                owner["monitors"].append((first, action))
                graph.remove_node(action)


def _merge_parallel_actions(graph: nx.DiGraph[int]) -> None:
    groups: dict[tuple[object, ...], list[int]] = {}
    for action, data in graph.nodes.items():
        if data["resource"] and not data["junction"]:
            label = [data[name] for name in ("operation", "detail", "node", "state")]
            neighbors = frozenset(graph.pred[action]), frozenset(graph.succ[action])
            groups.setdefault((*label, bool(data["interval"]), bool(data["monitors"]), *neighbors), []).append(action)
    for group in groups.values():
        for name in ("actions", "resources", "monitors"):
            graph.nodes[group[0]][name] = list(dict.fromkeys(item for a in group for item in graph.nodes[a][name]))
        graph.remove_nodes_from(group[1:])
