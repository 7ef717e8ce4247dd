"""The transition graph as DOT text for Graphviz (``crm_simulate -D``)."""

from __future__ import annotations

from collections.abc import Sequence

from hasim.pacemaker.scheduler.actions.action import Action, notify_key, operation_key
from hasim.pacemaker.scheduler.actions.flags import IF_ON_SAME_NODE_OR_TARGET, IN_GRAPH, NONE, OPTIONAL, PSEUDO
from hasim.pacemaker.scheduler.decide import Decision


def render_transition_dot(decision: Decision, *, all_actions: bool = False) -> str:
    """Return the graph with actions as nodes and orderings as edges; those that are executed are bold, others dashed.

    With `all_actions` it includes actions that are not necessary.
    """
    inputs = {action.id: set(synapse.inputs) for synapse in decision.graph.synapses for action in synapse.actions}
    lines = [' digraph "g" {']
    shown: set[int] = set()
    for action in reversed(decision.actions):
        style = _get_style(action, all_actions=all_actions)
        if style is not None:
            shown.add(action.id)
            lines.append(f'"{_format_name(action)}" [ {style}]')
    for action in reversed(decision.actions):
        lines += _format_edges(action, inputs.get(action.id, set()), shown, all_actions=all_actions)
    return "\n".join([*lines, "}"]) + "\n"


def _get_style(action: Action, *, all_actions: bool) -> str | None:
    """Return the DOT attributes of an action; None if it is left out."""
    font = "orange" if action.flags & PSEUDO else "black"
    if action.flags & IN_GRAPH:
        return _format_attributes("bold", "green", font)
    if action.resource is not None and not action.resource.managed:
        return _format_attributes("dashed", "red", "purple") if all_actions else None
    if action.flags & OPTIONAL:
        return _format_attributes("dashed", "blue", font) if all_actions else None
    return _format_attributes("dashed", "red", font)


def _format_attributes(style: str, color: str, font: str) -> str:
    return f'style={style} color="{color}" fontcolor="{font}"'


def _format_edges(action: Action, inputs: set[int], shown: set[int], *, all_actions: bool) -> Sequence[str]:
    lines = []
    for edge in action.before:
        given = edge.action
        if given.id in inputs:
            style = "bold"
        elif edge.flags == NONE:
            continue
        elif (given.id in shown and action.id in shown and edge.flags != IF_ON_SAME_NODE_OR_TARGET) or all_actions:
            style = "dashed"
        else:
            continue
        lines.append(f'"{_format_name(given)}" -> "{_format_name(action)}" [ style = {style}]')
    return lines


def _format_name(action: Action) -> str:
    base = _format_base_name(action)
    if action.node is not None:
        return f"{base} {action.node.name}"
    return base if action.flags & PSEUDO else f"{base} <none>"


def _format_base_name(action: Action) -> str:
    resource = action.resource
    if action.task == "stonith":
        return f"stonith '{action.meta.get('stonith_action', '')}'"
    if resource is None:
        return action.task if action.node is not None else action.key
    key = action.key
    if resource.history_name:
        name = resource.history_name
        if action.task in ("notify", "notified"):
            meta = action.meta
            key = notify_key(name, meta.get("notify_key_type", ""), meta.get("notify_key_operation", ""))
        else:
            key = operation_key(name, action.cancel_task or action.task, action.interval)
    return f"Cancel {key}" if action.cancel_task else key
