"""Functions that change the configuration or the status in a CIB, as the tools' commands would."""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from itertools import chain, count

from hasim.cib import Cib, Element

FAILURE_PREFIXES = ("fail-count-", "last-failure-")
_UP = {"in_ccm": "true", "crmd": "online", "join": "member", "expected": "member"}
_NODE_SPECIFIC_PREFIXES = ("shutdown", "standby", "maintenance", "terminate", *FAILURE_PREFIXES)
"""The beginnings of the names of transient attributes that concern only one node."""


def remove_element(cib: Cib, id: str) -> Cib:
    """Remove the element with this id from the configuration; the same CIB is returned if there is none."""
    found = cib.by_id(id)
    return cib if found is None else cib.edit(found, None)


def put_constraint(cib: Cib, constraint: Element) -> Cib:
    """Add a constraint, or replace the one with the same id."""
    kept = remove_element(cib, constraint.id)
    return kept.with_section(kept.constraints.with_child(constraint))


def build_location(id: str, resource: str, node: str, score: str) -> Element:
    """A location constraint with a node and a score."""
    return Element("rsc_location", {"id": id, "rsc": resource, "node": node, "score": score})


def set_nvpair(cib: Cib, holder: Element, tag: str, name: str, value: str, set_id: str) -> Cib:
    """Set a name-value pair in the holder's sets with this tag: where it is, else in the first set or a new one."""
    sets = [each for each in holder.all(tag) if each.first("rule") is None and not each.get("id-ref")]
    for each in sets:
        for pair in each.all("nvpair"):
            if pair.get("name") == name:
                return cib.edit(pair, pair.with_attributes({"value": value}))
    set_id = sets[0].id if sets else find_free_id(cib, set_id)
    pair = Element("nvpair", {"id": find_free_id(cib, f"{set_id}-{name}"), "name": name, "value": value})
    if sets:
        return cib.edit(sets[0], sets[0].with_child(pair))
    return cib.edit(holder, holder.with_child(Element(tag, {"id": set_id}, (pair,))))


def find_free_id(cib: Cib, id: str) -> str:
    """An id that is not in use: the given one, if necessary with a number."""
    return next(each for each in chain((id,), (f"{id}-{number}" for number in count(1))) if cib.by_id(each) is None)


def set_meta_attribute(cib: Cib, resource: str, name: str, value: str) -> Cib:
    """Set a resource's meta-attribute."""
    found = cib.by_id(resource)
    if found is None:
        return cib
    return set_nvpair(cib, found, "meta_attributes", name, value, f"{resource}-meta_attributes")


def set_property(cib: Cib, name: str, value: str) -> Cib:
    """Set a cluster property."""
    if cib.configuration.first("crm_config") is None:
        cib = cib.with_section(Element("crm_config"))
    return set_nvpair(cib, cib.crm_config, "cluster_property_set", name, value, "cib-bootstrap-options")


def _select_nodes(parent: Element, tag: str, name: str) -> Iterator[Element]:
    yield from (each for each in parent.all(tag) if (each.get("uname") or each.id) == name)


def set_node_attribute(cib: Cib, node: str, name: str, value: str, tag: str = "instance_attributes") -> Cib:
    """Set a node's permanent attribute or, by `tag`, its capacity."""
    for found in _select_nodes(cib.nodes, "node", node):
        return set_nvpair(cib, found, tag, name, value, f"nodes-{found.id}")
    return cib


def remove_node_attribute(cib: Cib, node: str, name: str) -> Cib:
    """Remove a node's attribute, whether it is permanent or transient."""

    def drop(sets: Element) -> Element:
        return sets.with_children(each for each in sets.children if each.get("name") != name)

    for found in _select_nodes(cib.nodes, "node", node):
        cib = cib.edit(found, _map_descendants(found, "instance_attributes", drop))
    for state in _select_nodes(cib.status, "node_state", node):
        cib = cib.edit(state, _map_descendants(state, "instance_attributes", drop))
    return cib


def override_node_attribute(cib: Cib, node: str, name: str, value: str | None) -> Cib:
    """Replace a node's attribute everywhere by one value, transient if the node has a state; None removes it."""
    cib = remove_node_attribute(cib, node, name)
    if value is None:
        return cib
    for state in _select_nodes(cib.status, "node_state", node):
        block = state.first("transient_attributes") or Element("transient_attributes", {"id": state.id})
        sets = block.first("instance_attributes") or Element("instance_attributes", {"id": f"status-{state.id}"})
        pair = Element("nvpair", {"id": f"{sets.id}-{name}", "name": name, "value": value})
        block = block.with_children([sets.with_child(pair), *(each for each in block.children if each.id != sets.id)])
        kept = [each for each in state.children if each.tag != block.tag]
        return cib.edit(state, state.with_children([block, *kept]))
    if next(_select_nodes(cib.nodes, "node", node), None) is None:  # a guest node without a state
        guest = Element("node_state", {"remote_node": "true", "id": node, "uname": node})
        return override_node_attribute(cib.with_section(cib.status.with_child(guest)), node, name, value)
    return set_node_attribute(cib, node, name, value)


def add_fence_device(cib: Cib, id: str, agent: str) -> Cib:
    """Add a fence device that the cluster may use."""
    device = Element("primitive", {"id": id, "class": "stonith", "type": agent})
    return cib.with_section(cib.resources.with_child(device))


def _map_descendants(element: Element, tag: str, change: Callable[[Element], Element]) -> Element:
    """Apply `change` to every element with this tag inside an element, or to the element itself."""
    if element.tag == tag:
        return change(element)
    return element.with_children(_map_descendants(each, tag, change) for each in element.children)


def clear_failures(cib: Cib, node: str, active: Mapping[str, bool], failed: Iterable[Element]) -> Cib:
    """Delete the failures of resources on a node; `active` maps their names in the status to whether they are running.

    A running resource keeps the rest of its history, since a probe would find it running; the history of any other is
    deleted.
    """
    gone = {(each.get("operation_key"), each.get("call-id")) for each in failed}
    names = "|".join(map(re.escape, active))
    counts = re.compile(rf"(?:{'|'.join(FAILURE_PREFIXES)})(?:{names})(?::\d+)?(?:#.+)?")

    def forget(sets: Element) -> Element:
        return sets.with_children(each for each in sets.children if not counts.fullmatch(each.get("name") or ""))

    def tidy(histories: Element) -> Element:
        kept = []
        for each in histories.children:
            left = [entry for entry in each.children if (entry.get("operation_key"), entry.get("call-id")) not in gone]
            if each.id not in active or len(left) == len(each.children):
                kept.append(each)
            elif active[each.id]:
                kept.append(each.with_children(left or [_build_probe_entry(each.children[0], each.id)]))
        return histories.with_children(kept)

    for state in _select_nodes(cib.status, "node_state", node):
        cib = cib.edit(
            state, _map_descendants(_map_descendants(state, "instance_attributes", forget), "lrm_resources", tidy)
        )
    return cib


def remove_history(cib: Cib, node: str, names: Collection[str]) -> Cib:
    """Delete all that the status of a node knows of these resources, as if they had never run there."""

    def forget(histories: Element) -> Element:
        return histories.with_children(each for each in histories.children if each.id not in names)

    for state in _select_nodes(cib.status, "node_state", node):
        cib = cib.edit(state, _map_descendants(state, "lrm_resources", forget))
    return cib


def _build_probe_entry(entry: Element, resource: str) -> Element:
    """The entry that a probe of a running resource leaves in its history, made from another entry."""
    run, _, identity = (entry.get("transition-key") or "0:0:0:0").rpartition(":")
    key = f"{run.rpartition(':')[0]}:7:{identity}"
    look = {"operation": "monitor", "operation_key": f"{resource}_monitor_0", "interval": "0"}
    result = {"rc-code": "0", "op-status": "0", "exit-reason": None, "transition-key": key}
    return entry.with_attributes({**look, **result, "id": f"{resource}_last_0", "transition-magic": f"0:0;{key}"})


def add_expected_attributes(cib: Cib, node: str) -> Cib:
    """Add the attributes that agents running everywhere will set once the node may run resources again.

    These are the attributes that are equal on all other members, unless the node has its own; if no member has any,
    those that ``ping`` sets when all its hosts answer.
    """
    for state in _select_nodes(cib.status, "node_state", node):
        sets = [each for block in state.all("transient_attributes") for each in block.all("instance_attributes")]
        own = {pair.get("name") for each in sets for pair in each.children}
        said = {name: value for name, value in _predict_attributes(cib, node).items() if name not in own}
        if sets and said:
            return cib.edit(sets[0], sets[0].with_children([*sets[0].children, *_build_nvpairs(state.id, said)]))
    return cib


def _predict_attributes(cib: Cib, node: str) -> dict[str, str]:
    others = _list_online_peers(cib, node)
    told = {name for state in others for name in _read_transient_attributes(state)}
    return {name: value for name, value in _predict_ping_attributes(cib) if name not in told} | _find_common_attributes(
        others
    )


def _predict_ping_attributes(cib: Cib) -> Iterator[tuple[str, str]]:
    """The attributes that resources with the agent ``ping`` set when all their hosts answer."""
    for primitive in cib.resources.walk():
        if primitive.tag == "primitive" and primitive.get("type") in PING_AGENTS:
            given = {pair.get("name"): pair.get("value") or "" for pair in primitive.walk() if pair.tag == "nvpair"}
            each, hosts = given.get("multiplier", "1"), given.get("host_list", "").split()
            if each.isdecimal():
                yield given.get("name", "pingd"), str(int(each) * len(hosts))


PING_AGENTS = ("ping", "pingd")
"""Agents that count the hosts that answer, and store the result in the attribute `name` (default: "pingd")."""


def _list_online_peers(cib: Cib, node: str) -> list[Element]:
    return [each for each in cib.status.all("node_state") if each.get("uname") != node and _is_online(each)]


def _build_nvpairs(node_id: str, values: Mapping[str, str]) -> tuple[Element, ...]:
    return tuple(
        Element("nvpair", {"id": f"status-{node_id}-{name}", "name": name, "value": value})
        for name, value in values.items()
    )


def mark_online(cib: Cib, node: str) -> Cib:
    """Set a node's state to that of a node that has just started and joined: nothing runs there.

    Its attributes are those that all other members have in common, as in `add_expected_attributes`.
    """
    others = _list_online_peers(cib, node)
    said = _predict_attributes(cib, node)
    configured = next(_select_nodes(cib.nodes, "node", node), None)
    id_ = configured.id if configured is not None else node
    pairs = _build_nvpairs(id_, said)
    sets = (Element("instance_attributes", {"id": f"status-{id_}"}, pairs),) if pairs else ()
    state = Element(
        "node_state",
        {"id": id_, "uname": node, **_UP},
        (
            Element("transient_attributes", {"id": id_}, sets),
            Element("lrm", {"id": id_}, (Element("lrm_resources"),)),
        ),
    )
    kept = [each for each in cib.status.children if each.tag != "node_state" or each.get("uname") != node]
    members = len(others) + 1
    known = len([each for each in cib.nodes.all("node") if each.get("type") in (None, "member")])
    quorum = {"have-quorum": "1"} if 2 * members > known else {}
    return cib.with_section(cib.status.with_children([*kept, state])).with_root_attributes(quorum)


def mark_fenced(cib: Cib, node: str) -> Cib:
    """Set a node's state to that after its fencing: it is off, and nothing runs there."""
    configured = next(_select_nodes(cib.nodes, "node", node), None)
    id_ = configured.id if configured is not None else node
    gone = {"in_ccm": "false", "crmd": "offline", "join": "down", "expected": "down"}
    kept = [each for each in cib.status.children if each.tag != "node_state" or each.get("uname") != node]
    return cib.with_section(
        cib.status.with_children([*kept, Element("node_state", {"id": id_, "uname": node, **gone})])
    )


def _is_online(state: Element) -> bool:
    return state.get("crmd") not in (None, "offline", "0") and state.get("in_ccm") not in (None, "false", "0")


def _read_transient_attributes(state: Element) -> dict[str, str]:
    return {
        pair.get("name") or "": pair.get("value") or ""
        for block in state.all("transient_attributes")
        for sets in block.all("instance_attributes")
        for pair in sets.all("nvpair")
    }


def _find_common_attributes(states: list[Element]) -> dict[str, str]:
    found = [_read_transient_attributes(state) for state in states]
    first = found[0] if found else {}
    return {
        name: value
        for name, value in first.items()
        if not name.startswith(_NODE_SPECIFIC_PREFIXES) and all(each.get(name) == value for each in found)
    }


def grant_ticket(cib: Cib, ticket: str) -> Cib:
    """Grant a ticket to this site."""
    tickets = cib.status.first("tickets") or Element("tickets")
    others = [each for each in tickets.children if each.id != ticket]
    granted = Element("ticket_state", {"id": ticket, "granted": "true", "standby": "false"})
    changed = tickets.with_children([*others, granted])
    kept = [each for each in cib.status.children if each.tag != "tickets"]
    return cib.with_section(cib.status.with_children([*kept, changed]))


def remove_idle_histories(cib: Cib) -> Cib:
    """Remove the histories of resources, except clones, that only have a probe which did not find them running.

    They only save the cluster another probe, and have no influence on where the resources run.
    """
    cloned = {each.id for top in cib.resources.all("clone", "master", "bundle") for each in top.walk()}

    def busy(history: Element) -> bool:
        entries = history.all("lrm_rsc_op")
        first = entries[0] if len(entries) == 1 else None
        idle = first is not None and first.get("operation") == "monitor" and first.get("rc-code") == "7"
        return not idle or history.id.partition(":")[0] in cloned or cib.by_id(history.id) is None

    def tidy(histories: Element) -> Element:
        return histories.with_children(each for each in histories.children if busy(each))

    return cib.with_section(_map_descendants(cib.status, "lrm_resources", tidy))
