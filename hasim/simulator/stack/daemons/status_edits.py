"""Pure functions that edit the status section: node states, operation histories, transient attributes."""

from collections.abc import Mapping
from dataclasses import replace
from types import MappingProxyType

from hasim.core.cib import Element

LOCK = "shutdown-lock"
"""The lrm_resource attribute that holds the start of a shutdown lock in epoch seconds, or 0 once it has ended."""


def _replace_child(parent: Element, old: Element | None, new: Element | None) -> Element:
    """Replace the child ``old`` with ``new``. Remove it if ``new`` is None, or append ``new`` if ``old`` is None."""
    if old is None:
        return parent if new is None else parent.with_child(new)
    if new is None:
        return parent.with_children([child for child in parent.children if child is not old])
    return parent.with_children([new if child is old else child for child in parent.children])


def _find_child(parent: Element, id_: str) -> Element | None:
    for child in parent.children:
        if child.attributes.get("id", "") == id_:  # `child.id` would double the time on a node with many histories.
            return child
    return None


def find_node_state(status: Element, node_id: str) -> Element | None:
    """Return a node's node_state element, or None if it has none."""
    return _find_child(status, node_id)


def put_state(status: Element, node_id: str, values: Mapping[str, str | None]) -> Element:
    """Set attributes of a node's state, which is created if it is missing."""
    old = find_node_state(status, node_id)
    new = (old or Element("node_state", {"id": node_id})).with_attributes(values)
    return status if old is not None and old.attributes == new.attributes else _replace_child(status, old, new)


def add_remote_state(status: Element, node: str) -> Element:
    """Create the state of a Pacemaker Remote node if it is missing, as an update does (`create_node_state_update`)."""
    if find_node_state(status, node) is not None:
        return status
    return status.with_child(Element("node_state", {"remote_node": "true", "id": node, "uname": node}))


def drop_state(status: Element, node_id: str) -> Element:
    """Remove a node's state."""
    old = find_node_state(status, node_id)
    return status if old is None else _replace_child(status, old, None)


def put_section(status: Element, node_id: str, tag: str, section: Element | None) -> Element:
    """Replace the ``lrm`` or ``transient_attributes`` section of a node's state; None removes it."""
    state = find_node_state(status, node_id)
    if state is None:
        return status
    old = state.first(tag)
    return status if old is section else _replace_child(status, state, _replace_child(state, old, section))


def build_lrm(node_id: str, resources: Mapping[str, Element]) -> Element:
    """Return an ``lrm`` section with these operation histories."""
    inner = Element("lrm_resources", {}, tuple(resources.values()))
    return Element("lrm", {"id": node_id}, (inner,))


def find_histories(status: Element, node_id: str) -> dict[str, Element]:
    """Return the lrm_resource elements of a node by resource."""
    state = find_node_state(status, node_id)
    resources = state.find("lrm", "lrm_resources") if state is not None else None
    return {resource.id: resource for resource in resources.children} if resources is not None else {}


def find_locked_histories(status: Element, node_id: str) -> dict[str, Element]:
    """Return the histories of the resources that are locked to a node. These are kept when the node rejoins."""
    histories = find_histories(status, node_id)
    return {name: history for name, history in histories.items() if history.get(LOCK) not in (None, "0")}


def put_resource(
    status: Element,
    node_id: str,
    resource: str,
    history: Element | None,
    values: Mapping[str, str | None] = MappingProxyType({}),
) -> Element:
    """Replace a resource's history on a node, or remove it if None, and set attributes of the node's state.

    An existing shutdown lock is kept unless the new history overrides it.
    """
    state = find_node_state(status, node_id)
    if state is None:
        return status
    lrm = state.first("lrm") or build_lrm(node_id, {})
    resources = lrm.first("lrm_resources") or Element("lrm_resources")
    old = _find_child(resources, resource)
    if old is not None and history is not None and LOCK in old.attributes and LOCK not in history.attributes:
        history = history.with_attributes({LOCK: old.get(LOCK)})
    new_resources = _replace_child(resources, old, history)
    if new_resources is resources:
        return status
    new_lrm = _replace_child(lrm, lrm.first("lrm_resources"), new_resources)
    new_state = _replace_child(state, state.first("lrm"), new_lrm)
    are_values_set = values.items() <= new_state.attributes.items()
    return _replace_child(status, state, new_state if are_values_set else new_state.with_attributes(values))


def put_operation(history: Element, operation: Element) -> Element:
    """Replace the entry with the same id in a resource's history, or add a new one at the end."""
    return _replace_child(history, _find_child(history, operation.id), operation)


def drop_operations(history: Element, ids: frozenset[str]) -> Element:
    """Remove the entries with the given IDs from a resource's history."""
    return replace(history, children=tuple(element for element in history.children if element.id not in ids))


def make_attribute_id(node_id: str, name: str) -> str:
    """Return the id of a transient attribute's nvpair; characters that are not allowed in XML ids become dots."""
    safe = "".join(c if c.isalnum() or c in "-_." else "." for c in name)
    return f"status-{node_id}-{safe}"


def put_attribute(status: Element, node_id: str, name: str, value: str | None) -> Element:
    """Set a node's transient attribute, or delete it if the value is None. Do nothing if the node has no state."""
    state = find_node_state(status, node_id)
    if state is None:
        return status
    section = state.first("transient_attributes")
    if section is None:
        if value is None:
            return status
        section = Element("transient_attributes", {"id": node_id})
    pairs = section.first("instance_attributes") or Element("instance_attributes", {"id": f"status-{node_id}"})
    old = next((pair for pair in pairs.children if pair.get("name") == name), None)
    old_value = old.get("value") if old is not None else None
    if old_value == value:
        return status
    new = None
    if value is not None:
        new = Element("nvpair", {"id": make_attribute_id(node_id, name), "name": name, "value": value})
    new_pairs = _replace_child(pairs, old, new)
    changed = _replace_child(section, section.first("instance_attributes"), new_pairs)
    return put_section(status, node_id, "transient_attributes", changed)
