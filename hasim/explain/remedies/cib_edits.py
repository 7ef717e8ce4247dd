"""Pure functions that edit a CIB's configuration or status the way the tools would."""

import re
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from functools import partial

from hasim.core.cib import Cib, Element
from hasim.core.cib.edits.nvpairs import NvpairMatch, find_pairs
from hasim.core.failcount import FAILURE_PREFIXES
from hasim.simulator.stack.agents.node_attributes import iter_published_attributes

_UP = {"in_ccm": "true", "crmd": "online", "join": "member", "expected": "member"}
_NODE_SPECIFIC_PREFIXES = ("shutdown", "standby", "maintenance", "terminate", *FAILURE_PREFIXES)
"""The name prefixes of transient attributes that are specific to one node."""


def remove_element(cib: Cib, id: str) -> Cib:
    """Remove an element by id; return the same CIB if it does not exist."""
    element = cib.by_id(id)
    return cib if element is None else cib.edit(element, None)


def move_element(cib: Cib, id: str, parent: str) -> Cib:
    """Make an element the last child of another; return the same CIB if either does not exist."""
    element = cib.by_id(id)
    rest = remove_element(cib, id)
    target = rest.by_id(parent)
    return cib if element is None or target is None else rest.edit(target, target.with_child(element))


def put_constraint(cib: Cib, constraint: Element) -> Cib:
    """Add a constraint, or replace the one with the same id."""
    kept = remove_element(cib, constraint.id)
    return kept.with_section(kept.constraints.with_child(constraint))


def build_location(id: str, resource: str, node: str, score: str) -> Element:
    """Build a location constraint."""
    return Element("rsc_location", {"id": id, "rsc": resource, "node": node, "score": score})


def set_nvpair(cib: Cib, holder: Element, tag: str, name: str, value: str, set_id: str) -> Cib:
    """Set a name-value pair in the `tag` attribute sets of `holder`, creating the pair or set if necessary.

    `tag` is the kind of set, such as "meta_attributes". `set_id` is used only if a new set is needed.
    """
    # Sets that depend on a rule, or only refer to another set, are left alone.
    blocks = [block for block in holder.all(tag) if block.first("rule") is None and not block.get("id-ref")]
    for block in blocks:
        for pair in block.all("nvpair"):
            if pair.get("name") == name:
                return cib.edit(pair, pair.with_attributes({"value": value}))
    block_id = blocks[0].id if blocks else find_free_id(cib, set_id)
    new_pair = Element("nvpair", {"id": find_free_id(cib, f"{block_id}-{name}"), "name": name, "value": value})
    if blocks:
        return cib.edit(blocks[0], blocks[0].with_child(new_pair))
    return cib.edit(holder, holder.with_child(Element(tag, {"id": block_id}, (new_pair,))))


def find_free_id(cib: Cib, id: str) -> str:
    """Return `id`, with a numeric suffix if it is in use."""
    candidate = id
    number = 0
    while cib.by_id(candidate) is not None:
        number += 1
        candidate = f"{id}-{number}"
    return candidate


def find_meta_pairs(cib: Cib, resource: str, name: str) -> list[NvpairMatch]:
    """Return the pairs with which a resource sets a meta-attribute itself, as opposed to inheriting it."""
    element = cib.by_id(resource)
    return find_pairs(element, "meta_attributes", name) if element else []


def set_meta_attribute(cib: Cib, resource: str, name: str, value: str) -> Cib:
    """Set a resource's meta-attribute."""
    element = cib.by_id(resource)
    if element is None:
        return cib
    return set_nvpair(cib, element, "meta_attributes", name, value, f"{resource}-meta_attributes")


def remove_stickiness(cib: Cib, names: Iterable[str]) -> Cib:
    """Set the stickiness of resources to 0."""
    for name in names:
        cib = set_meta_attribute(cib, name, "resource-stickiness", "0")
    return cib


def set_property(cib: Cib, name: str, value: str) -> Cib:
    """Set a cluster property."""
    cib = cib.with_section(cib.crm_config)  # A fragment may lack the section.
    return set_nvpair(cib, cib.crm_config, "cluster_property_set", name, value, "cib-bootstrap-options")


def _select_nodes(parent: Element, tag: str, name: str) -> Iterator[Element]:
    yield from (element for element in parent.all(tag) if (element.get("uname") or element.id) == name)


def set_node_attribute(cib: Cib, node: str, name: str, value: str, tag: str = "instance_attributes") -> Cib:
    """Set a node's permanent attribute or, with the tag ``utilization``, its capacity."""
    for element in _select_nodes(cib.nodes, "node", node):
        return set_nvpair(cib, element, tag, name, value, f"nodes-{element.id}")
    return cib


def remove_node_attribute(cib: Cib, node: str, name: str) -> Cib:
    """Remove a node attribute, permanent or transient."""

    def drop(block: Element) -> Element:
        return block.with_children(child for child in block.children if child.get("name") != name)

    for element in (*_select_nodes(cib.nodes, "node", node), *_select_nodes(cib.status, "node_state", node)):
        cib = cib.edit(element, _map_descendants(element, "instance_attributes", drop))
    return cib


def override_node_attribute(cib: Cib, node: str, name: str, value: str | None) -> Cib:
    """Replace all values of a node attribute with one value, preferably transient. None removes the attribute."""
    cib = remove_node_attribute(cib, node, name)
    if value is None:
        return cib
    state = next(_select_nodes(cib.status, "node_state", node), None)
    if state is not None:
        return cib.edit(state, _add_transient_attribute(state, name, value))
    is_configured = next(_select_nodes(cib.nodes, "node", node), None) is not None
    if is_configured:
        return set_node_attribute(cib, node, name, value)
    # A guest node without a state gets one first.
    guest = Element("node_state", {"remote_node": "true", "id": node, "uname": node})
    return override_node_attribute(cib.with_section(cib.status.with_child(guest)), node, name, value)


def _add_transient_attribute(state: Element, name: str, value: str) -> Element:
    """Return a ``node_state`` with one more transient attribute, creating the enclosing elements if necessary.

    The nesting is node_state > transient_attributes > instance_attributes > nvpair.
    """
    block = state.first("transient_attributes") or Element("transient_attributes", {"id": state.id})
    attributes = block.first("instance_attributes") or Element("instance_attributes", {"id": f"status-{state.id}"})
    pair = Element("nvpair", {"id": f"{attributes.id}-{name}", "name": name, "value": value})
    other_sets = [child for child in block.children if child.id != attributes.id]
    updated = block.with_children([attributes.with_child(pair), *other_sets])
    kept = [child for child in state.children if child.tag != block.tag]
    return state.with_children([updated, *kept])


def add_fence_device(cib: Cib, id: str, agent: str) -> Cib:
    """Add a fence device without parameters."""
    device = Element("primitive", {"id": id, "class": "stonith", "type": agent})
    return cib.with_section(cib.resources.with_child(device))


def _map_descendants(element: Element, tag: str, transform: Callable[[Element], Element]) -> Element:
    """Apply `transform` to the outermost elements with this tag, which may be the element itself."""
    if element.tag == tag:
        return transform(element)
    return element.with_children(_map_descendants(child, tag, transform) for child in element.children)


def clear_failures(cib: Cib, node: str, active: Mapping[str, bool], failed: Iterable[Element]) -> Cib:
    """Clear failures on a node. `active` maps resource names in the status to whether they are running.

    A running resource keeps the rest of its history, because a probe would find it running. The histories of stopped
    resources are deleted.
    """
    clear_counts = partial(_remove_fail_counts, resources=active)
    clear_histories = partial(_remove_failed_calls, active=active, failed=tuple(failed))

    for state in _select_nodes(cib.status, "node_state", node):
        without_counts = _map_descendants(state, "instance_attributes", clear_counts)
        cib = cib.edit(state, _map_descendants(without_counts, "lrm_resources", clear_histories))
    return cib


def _remove_fail_counts(block: Element, resources: Iterable[str]) -> Element:
    """Return a set of node attributes without those that record the failures of the resources."""
    prefixes = "|".join(FAILURE_PREFIXES)
    names = "|".join(map(re.escape, resources))
    # The name of an attribute may end in an instance number and an operation: fail-count-web:0#start_0.
    pattern = re.compile(rf"(?:{prefixes})(?:{names})(?::\d+)?(?:#.+)?")
    return block.with_children(pair for pair in block.children if not pattern.fullmatch(pair.get("name") or ""))


def _remove_failed_calls(histories: Element, active: Mapping[str, bool], failed: Iterable[Element]) -> Element:
    """Return a node's histories without the `failed` entries. A stopped resource loses its whole history.

    `histories` is the ``lrm_resources`` element, with one child per resource. `active` maps the resources that are
    being cleaned up to whether they are running.
    """
    failed_calls = {_identify_call(entry) for entry in failed}
    kept = []
    for history in histories.children:
        remaining = [entry for entry in history.children if _identify_call(entry) not in failed_calls]
        has_failure = history.id in active and len(remaining) < len(history.children)
        if not has_failure:
            kept.append(history)
        elif active[history.id]:
            if not remaining:  # An empty history would make the resource look stopped.
                remaining = [_build_probe_entry(history.children[0], history.id)]
            kept.append(history.with_children(remaining))
    return histories.with_children(kept)


def _identify_call(entry: Element) -> tuple[str | None, str | None]:
    """Return the operation key and the call id of a history entry."""
    return entry.get("operation_key"), entry.get("call-id")


def remove_history(cib: Cib, node: str, names: Collection[str]) -> Cib:
    """Delete the operation histories of these resources on a node."""

    def remove(histories: Element) -> Element:
        return histories.with_children(child for child in histories.children if child.id not in names)

    for state in _select_nodes(cib.status, "node_state", node):
        cib = cib.edit(state, _map_descendants(state, "lrm_resources", remove))
    return cib


def _build_probe_entry(entry: Element, resource: str) -> Element:
    """Convert a history entry into the result of a probe that found the resource running."""
    # The key has the form action:transition:expected-rc:uuid. A probe expects 7, "not running".
    before_uuid, _, uuid = (entry.get("transition-key") or "0:0:0:0").rpartition(":")
    action_and_transition, _, _ = before_uuid.rpartition(":")
    key = f"{action_and_transition}:7:{uuid}"
    probe = {"operation": "monitor", "operation_key": f"{resource}_monitor_0", "interval": "0"}
    result = {"rc-code": "0", "op-status": "0", "exit-reason": None, "transition-key": key}
    return entry.with_attributes({**probe, **result, "id": f"{resource}_last_0", "transition-magic": f"0:0;{key}"})


def add_expected_attributes(cib: Cib, node: str) -> Cib:
    """Add the transient attributes that cloned agents will set once the node can run resources.

    Use the values that all other members share. If there are none, use the values that monitoring agents set on a
    healthy node.
    """
    for state in _select_nodes(cib.status, "node_state", node):
        blocks = _list_transient_sets(state)
        existing = {pair.get("name") for attributes in blocks for pair in attributes.children}
        expected = {name: value for name, value in _predict_attributes(cib, node).items() if name not in existing}
        if blocks and expected:
            first = blocks[0]
            new_pairs = _build_nvpairs(state.id, expected)
            return cib.edit(first, first.with_children([*first.children, *new_pairs]))
    return cib


def _predict_attributes(cib: Cib, node: str) -> dict[str, str]:
    """Return the transient attributes that a node will probably have once it runs its clone instances.

    These are the values that all online peers share, such as pingd=100, except node-specific ones. An attribute that no
    peer has gets its healthy value, unless its agent sets another value when it stops.
    """
    peers = _list_online_peers(cib, node)
    reported = {name for state in peers for name in _read_transient_attributes(state)}
    healthy = {}
    for attribute in iter_published_attributes(cib):
        if attribute.name not in reported and attribute.stopped is None:
            healthy[attribute.name] = attribute.healthy
    return healthy | _find_common_attributes(peers)


def _list_online_peers(cib: Cib, node: str) -> list[Element]:
    return [state for state in cib.status.all("node_state") if state.get("uname") != node and _is_online(state)]


def _build_nvpairs(node_id: str, values: Mapping[str, str]) -> tuple[Element, ...]:
    return tuple(
        Element("nvpair", {"id": f"status-{node_id}-{name}", "name": name, "value": value})
        for name, value in values.items()
    )


def mark_online(cib: Cib, node: str) -> Cib:
    """Give a node the status of a newly joined member, with the attributes that its agents will set."""
    id_ = _find_node_id(cib, node)
    pairs = _build_nvpairs(id_, _predict_attributes(cib, node))
    blocks = (Element("instance_attributes", {"id": f"status-{id_}"}, pairs),) if pairs else ()
    attributes = Element("transient_attributes", {"id": id_}, blocks)
    empty_history = Element("lrm", {"id": id_}, (Element("lrm_resources"),))
    state = Element("node_state", {"id": id_, "uname": node, **_UP}, (attributes, empty_history))

    # The partition gains quorum if it has a majority with this node.
    online_count = len(_list_online_peers(cib, node)) + 1
    voters = [element for element in cib.nodes.all("node") if element.get("type") in (None, "member")]
    quorum = {"have-quorum": "1"} if 2 * online_count > len(voters) else {}
    return _replace_node_state(cib, node, state).with_root_attributes(quorum)


def mark_fenced(cib: Cib, node: str) -> Cib:
    """Give a node the status that it has after fencing."""
    offline = {"in_ccm": "false", "crmd": "offline", "join": "down", "expected": "down"}
    state = Element("node_state", {"id": _find_node_id(cib, node), "uname": node, **offline})
    return _replace_node_state(cib, node, state)


def _find_node_id(cib: Cib, node: str) -> str:
    """Return the id of a node, or its name if the ``nodes`` section does not list it."""
    configured = next(_select_nodes(cib.nodes, "node", node), None)
    return configured.id if configured is not None else node


def _replace_node_state(cib: Cib, node: str, state: Element) -> Cib:
    kept = [child for child in cib.status.children if child.tag != "node_state" or child.get("uname") != node]
    return cib.with_section(cib.status.with_children([*kept, state]))


def _is_online(state: Element) -> bool:
    return state.get("crmd") not in (None, "offline", "0") and state.get("in_ccm") not in (None, "false", "0")


def _list_transient_sets(state: Element) -> list[Element]:
    """Return the sets of transient attributes in a ``node_state``."""
    return [block for section in state.all("transient_attributes") for block in section.all("instance_attributes")]


def _read_transient_attributes(state: Element) -> dict[str, str]:
    values = {}
    for block in _list_transient_sets(state):
        for pair in block.all("nvpair"):
            name = pair.get("name") or ""
            values[name] = pair.get("value") or ""
    return values


def _find_common_attributes(states: list[Element]) -> dict[str, str]:
    """Return the transient attributes that have the same value on all these nodes, except node-specific ones."""
    if not states:
        return {}
    first, *others = [_read_transient_attributes(state) for state in states]
    common = {}
    for name, value in first.items():
        is_shared = all(other.get(name) == value for other in others)
        if is_shared and not name.startswith(_NODE_SPECIFIC_PREFIXES):
            common[name] = value
    return common


def grant_ticket(cib: Cib, ticket: str) -> Cib:
    """Grant a ticket to this site."""
    tickets = cib.status.first("tickets") or Element("tickets")
    others = [child for child in tickets.children if child.id != ticket]
    granted = Element("ticket_state", {"id": ticket, "granted": "true", "standby": "false"})
    changed = tickets.with_children([*others, granted])
    kept = [child for child in cib.status.children if child.tag != "tickets"]
    return cib.with_section(cib.status.with_children([*kept, changed]))
