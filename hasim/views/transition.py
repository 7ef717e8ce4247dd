"""The actions of a transition as a networkx graph."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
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
from hasim.views.session_protocol import SchedulerInput, SchedulerSource, find_scheduler_input, get_language, get_world

if TYPE_CHECKING:
    import networkx as nx

MAX_REDUCED_ACTIONS: Final = 400
"""The maximum graph size for transitive reduction, which takes quadratic time."""
_DETAIL_ATTRIBUTES: Final[Mapping[str, tuple[str, ...]]] = {
    "notify": ("CRM_meta_notify_type", "CRM_meta_notify_operation"),
    "stonith": ("CRM_meta_stonith_action",),
}
"""The attributes that make up the ``detail`` of an action, by operation."""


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
    world = None if isinstance(source, Cib) else get_world(source)
    records = _list_records(source)
    starts = _find_starts(records, current.seen_from if current else "")

    # Try the running transition, then a past one unless the planned one takes precedence, then the planned one.
    graph = None
    if world and current:
        graph = _read_running(world, current.node, number)
    # The planned transition takes precedence if it has any actions (synapses) and no number was requested.
    prefers_planned = number is None and current is not None and bool(current.decision.graph.synapses)
    if graph is None and world and not prefers_planned:
        graph = _find_past(world, records, starts, number)
    if graph is None:
        if number is not None:
            raise ValueError(_describe_unknown_number(number, starts, get_language(source)))
        graph = _read_planned(current)

    if current:
        if current.seen_from:
            graph.graph["seen_from"] = current.seen_from
        if number is None:
            graph.graph["blocked"] = _list_blocked(current.decision)
    return graph


def _list_records(source: SchedulerSource) -> Sequence[EventRecord]:
    """Return the records of a whole session, those of a world's last input, or none for a CIB."""
    if isinstance(source, Cib):
        return ()
    if isinstance(source, Replay):
        return [*source.replay.scenario_world.setup_transitions, *source.records()]
    return get_world(source).records


def _find_starts(records: Sequence[EventRecord], seen_from: str) -> dict[int, TransitionRecord]:
    """Return the starts of transitions by their index in `records`, except those of other partitions."""
    starts = {index: record for index, record in enumerate(records) if isinstance(record, TransitionRecord)}
    if not seen_from:
        return starts
    return {index: start for index, start in starts.items() if not is_outside_partition(start.cib, seen_from)}


def _find_past(
    world: World, records: Sequence[EventRecord], starts: dict[int, TransitionRecord], number: int | None
) -> nx.DiGraph[int] | None:
    """Return the latest transition with this number or, if `number` is None, the latest one with actions."""
    for index, start in reversed(starts.items()):
        if number in (None, start.number):
            graph = _read_past(world, start, records[index + 1 :])
            if number is not None or len(graph) > 0:
                return graph
    return None


def _describe_unknown_number(number: int, starts: Mapping[int, TransitionRecord], lang: str) -> str:
    """Return the error message for a transition that was not recorded, which lists the latest known numbers."""
    numbers = [str(start.number) for start in starts.values()]
    known = list(dict.fromkeys(reversed(numbers)))
    key = "transition.unknown" if known else "transition.no_history"
    return translate(key, lang, number=repr(number), known=abbreviate_list(known, 10, lang))


def _read_planned(current: SchedulerInput | None) -> nx.DiGraph[int]:
    """Return the transition that the scheduler would start now, which is empty if no cluster is running."""
    if current is None:
        return _convert_to_graph(Transition(), status="unavailable", dc=None)
    return _convert_to_graph(current.decision.graph, status="planned", dc=current.node or None)


def _convert_to_graph(transition: Transition, state: str = "pending", **attributes: Any) -> nx.DiGraph[int]:
    """Return the graph of a transition, with every action in `state` and with the given graph attributes."""
    import networkx as nx

    graph: nx.DiGraph[int] = nx.DiGraph()
    graph.graph.update({"number": None, "time": None, "blocked": [], **attributes})
    for action in transition.actions.values():
        graph.add_node(action.id, **_describe_action(action), state=state)
    # In Pacemaker's graph, a synapse holds actions and the ids of those that they wait for (its inputs).
    for synapse in transition.synapses:
        for first, then in product(synapse.inputs, synapse.actions):
            if first in graph:
                graph.add_edge(first, then.id)
    return graph


def _describe_action(action: GraphAction) -> dict[str, Any]:
    """Return the attributes of an action's node in the graph."""
    details = [action.attributes.get(name, "") for name in _DETAIL_ATTRIBUTES.get(action.operation, ())]
    return {
        "key": action.operation_key,
        "operation": action.operation,
        "detail": "-".join(details).strip("-") or None,
        "resource": (action.primitive.long_id or action.primitive.id) if action.primitive else None,
        "node": action.node or None,
        "interval": action.interval_ms / 1000,
        "pseudo": action.kind == "pseudo_event",
    }


def _set_state(graph: nx.DiGraph[int], actions: Collection[int], state: str) -> None:
    for action in actions:
        graph.nodes[action]["state"] = state


def _read_running(world: World, dc: str, number: int | None) -> nx.DiGraph[int] | None:
    """Return the transition that the DC is running, or None if there is none or it has another number."""
    controller = world.stacks[dc].controller
    run = controller.run if controller else None
    # A transition without synapses has no actions.
    if run is None or not run.graph.synapses or number not in (None, run.number):
        return None
    graph = _convert_to_graph(run.graph, status="running", number=run.number, dc=dc)
    _set_state(graph, run.confirmed, "completed")
    _set_state(graph, run.pending, "in-flight")
    _set_state(graph, run.failed, "failed")
    return graph


def _read_past(world: World, start: TransitionRecord, later_records: Sequence[EventRecord]) -> nx.DiGraph[int]:
    """Recompute a transition from its saved input, and read its results from the later records."""
    time = start.time / 1000
    saved_input = SchedulerInput(start.cib, now=int(world.start + time), node=start.node, timezone=world.timezone)
    transition = saved_input.decision.graph
    graph = _convert_to_graph(
        transition, state="unconfirmed", status="past", number=start.number, dc=start.node, time=time
    )
    # Another partition may run its own transitions at the same time.
    dc_records = (record for record in later_records if record.node == start.node)
    end = next((record for record in dc_records if isinstance(record, TransitionRecord | TransitionEndRecord)), None)
    if isinstance(end, TransitionEndRecord) and end.number == start.number:
        actions = set(graph)
        _set_state(graph, actions, "skipped")  # This remains for those that neither completed nor failed.
        _set_state(graph, end.confirmed & actions, "completed")
        _set_state(graph, end.failed_actions & actions, "failed")
    else:
        # No end is recorded if the DC was lost or every initiated action failed.
        _infer_states(graph, transition, later_records)
    return graph


def _infer_states(graph: nx.DiGraph[int], transition: Transition, records: Sequence[EventRecord]) -> None:
    """Set the state of each action that has a result in `records`, and skip those that wait for a failed one."""
    import networkx as nx

    results = _read_results(records)
    for action in transition.actions.values():
        resource = action.primitive.id if action.primitive else ""
        key = (resource, action.operation, action.node, action.interval_ms)
        if key in results:
            graph.nodes[action.id]["state"] = results[key]
    failed_actions = [action for action, data in graph.nodes.items() if data["state"] == "failed"]
    for failed in failed_actions:
        waiting = [action for action in nx.descendants(graph, failed) if graph.nodes[action]["state"] == "unconfirmed"]
        _set_state(graph, waiting, "skipped")


def _read_results(records: Sequence[EventRecord]) -> dict[tuple[str, str, str, int], str]:
    """Return the results up to the next transition, by resource, operation, node and interval."""
    results: dict[tuple[str, str, str, int], str] = {}
    for record in records:
        if isinstance(record, TransitionRecord):
            break
        if isinstance(record, OperationResultRecord):
            key = (record.resource, record.operation, record.node, record.interval)
            results.setdefault(key, "failed" if record.failed else "completed")  # The first result counts.
        elif isinstance(record, FenceResultRecord):
            key = ("", "stonith", record.node, 0)  # Fencing has no resource and no interval.
            results[key] = "completed" if isinstance(record, FenceSuccessRecord) else "failed"
    return results


def _list_blocked(decision: Decision) -> list[dict[str, str | None]]:
    """Return the required actions of resources that cannot run, except for pseudo-actions and recurring ones."""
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
    result = graph.copy()
    for action, data in result.nodes.items():
        data["actions"] = [action]
        data["resources"] = [data["resource"]] if data["resource"] else []
        data["monitors"] = []
        data["junction"] = data["pseudo"] and data["operation"] != "stonith"  # Guest fencing is a pseudo-action.
    _remove_junctions(result)
    _merge_monitors(result)
    _merge_parallel_actions(result)
    return result


def _remove_junctions(graph: nx.DiGraph[int]) -> None:
    """Remove redundant edges, and the junctions that can be bypassed without adding edges, until none is left.

    A junction is a pseudo-action that only orders other actions.
    """
    import networkx as nx

    # Finding redundant edges takes quadratic time, and requires a graph without cycles.
    is_reducible = len(graph) <= MAX_REDUCED_ACTIONS and nx.is_directed_acyclic_graph(graph)
    previous_size = None
    while len(graph) != previous_size:
        previous_size = len(graph)
        if is_reducible:
            remove_redundant_edges(graph)
        for action, data in list(graph.nodes.items()):
            inputs = len(graph.pred[action])
            outputs = len(graph.succ[action])
            # Bypassing an action replaces its edges with one for each pair of an input and an output.
            if data["junction"] and inputs * outputs <= inputs + outputs:
                bypass_action(graph, action)


def remove_redundant_edges(graph: nx.DiGraph[int]) -> None:
    """Remove the edges of an acyclic graph that a longer path implies."""
    import networkx as nx

    graph.remove_edges_from(set(graph.edges) - set(nx.transitive_reduction(graph).edges))


def bypass_action(graph: nx.DiGraph[int], action: int) -> None:
    """Remove an action and connect its predecessors to its successors."""
    graph.add_edges_from([(a, b) for a, b in product(graph.pred[action], graph.succ[action]) if a != b])
    graph.remove_node(action)


def _merge_monitors(graph: nx.DiGraph[int]) -> None:
    """Merge each recurring monitor into the only action that it follows, unless another action waits for it."""
    for action, data in list(graph.nodes.items()):
        is_recurring = data["operation"] == "monitor" and data["interval"]
        if is_recurring and len(graph.pred[action]) == 1 and not graph.succ[action]:
            (first,) = graph.pred[action]
            owner = graph.nodes[first]
            if all(owner[name] == data[name] for name in ("resource", "node", "state")):
                owner["monitors"].append((first, action))
                graph.remove_node(action)


def _merge_parallel_actions(graph: nx.DiGraph[int]) -> None:
    """Merge the actions that have the same neighbors and differ only in their resource."""
    groups: dict[tuple[object, ...], list[int]] = {}
    for action, data in graph.nodes.items():
        if data["resource"] and not data["junction"]:
            label = [data[name] for name in ("operation", "detail", "node", "state")]
            neighbors = frozenset(graph.pred[action]), frozenset(graph.succ[action])
            signature = (*label, bool(data["interval"]), bool(data["monitors"]), *neighbors)
            groups.setdefault(signature, []).append(action)

    # The first action of each group takes over the lists of the others.
    for group in groups.values():
        kept, *others = group
        for name in ("actions", "resources", "monitors"):
            items = [item for action in group for item in graph.nodes[action][name]]
            graph.nodes[kept][name] = list(dict.fromkeys(items))
        graph.remove_nodes_from(others)
