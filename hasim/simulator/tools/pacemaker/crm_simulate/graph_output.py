"""The transition graph as XML for the controller (``crm_simulate -G``) and as DOT text for Graphviz (``-D``)."""

from collections.abc import Mapping, Sequence

from hasim.core.cib import Element, write_xml
from hasim.core.scheduler.actions.action import Action, make_key, make_notify_key
from hasim.core.scheduler.actions.flags import IF_ON_SAME_NODE_OR_TARGET, IN_GRAPH, NONE, OPTIONAL, PSEUDO
from hasim.core.scheduler.decision import Decision
from hasim.core.scheduler.transition import GraphAction, Synapse, Transition


def render_transition_xml(transition: Transition) -> str:
    """Return the XML text of the whole graph."""
    known = {**transition.actions, **{action.id: action for action in transition.absent}}
    synapses = tuple(_build_synapse(synapse, known) for synapse in transition.synapses)
    return write_xml(Element("transition_graph", transition.attributes, synapses))


def _build_synapse(synapse: Synapse, known: Mapping[int, GraphAction]) -> Element:
    attributes = {"id": str(synapse.id)}
    if synapse.priority > 0:
        attributes["priority"] = str(synapse.priority)
    actions = Element("action_set", {}, tuple(_build_action(action) for action in synapse.actions))
    triggers = tuple(
        Element("trigger", {}, (Element(given.kind, _get_identity(given)),))
        for given in (known[number] for number in synapse.inputs)
    )
    return Element("synapse", attributes, (actions, Element("inputs", {}, triggers)))


def _get_identity(action: GraphAction) -> dict[str, str]:
    """Return the XML attributes that identify an action, both in its own synapse and as an input."""
    named = {
        "mode": action.mode,
        "id": str(action.id),
        "operation": action.operation,
        "operation_key": action.operation_key,
        "internal_operation_key": action.internal_operation_key,
        "on_node": action.node,
        "on_node_uuid": action.node_id,
        "router_node": action.router_node,
        "shutdown-lock": action.shutdown_lock,
    }
    return {name: value for name, value in named.items() if value}


def _build_action(action: GraphAction) -> Element:
    children = [_build_primitive(action)] if action.primitive else []
    plain = {name: value for name, value in action.attributes.items() if not name[:1].isdecimal()}
    numbered = [
        Element("param", {"name": name, "value": value})
        for name, value in action.attributes.items()
        if name[:1].isdecimal()
    ]
    children.append(Element("attributes", plain, tuple(numbered)))
    if action.downed:
        children.append(Element("downed", {}, tuple(Element("node", {"id": id}) for id in action.downed)))
    if action.maintenance:
        nodes = (Element("node", {"id": id, "node_in_maintenance": str(int(on))}) for id, on in action.maintenance)
        children.append(Element("maintenance", {}, tuple(nodes)))
    return Element(action.kind, _get_identity(action), tuple(children))


def _build_primitive(action: GraphAction) -> Element:
    reference = action.primitive
    assert reference is not None
    named = {
        "id": reference.id,
        "long-id": reference.long_id,
        "class": reference.agent_class,
        "provider": reference.provider,
        "type": reference.type,
    }
    return Element("primitive", {name: value for name, value in named.items() if value})


def render_transition_dot(decision: Decision, *, all_actions: bool = False) -> str:
    """Render the action graph as DOT, with executed actions and orderings in bold and the others dashed.

    With `all_actions`, optional actions are included.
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
    """Return the DOT attributes of an action, or None if the action is omitted from the graph."""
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
            key = make_notify_key(name, meta.get("notify_key_type", ""), meta.get("notify_key_operation", ""))
        else:
            key = make_key(name, action.cancel_task or action.task, action.interval)
    return f"Cancel {key}" if action.cancel_task else key
