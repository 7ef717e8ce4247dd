"""Symmetry reduction: inject a fault into only one of several interchangeable nodes.

Two nodes are symmetric if swapping their names and addresses leaves the configuration, the status and the state of all
machines unchanged. A name embedded in a longer word is not swapped, so such nodes count as different.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Hashable, Iterable, Iterator, Mapping
from functools import lru_cache
from typing import Any, Final

from hasim.analysis.faults import Disturbance
from hasim.analysis.state_key import (
    normalize_machine,
    normalize_network,
    normalize_node_state,
    normalize_section,
    normalize_stack,
)
from hasim.cib import Cib, Element
from hasim.cib.cache import cache_by_identity
from hasim.pacemaker.world import World

SymmetryGroups = tuple[frozenset[str], ...]
_HOST_LIST_PARAMETERS: Final = frozenset({"pcmk_host_list"})
"""Resource parameters that hold an unordered list of nodes."""


def group_symmetric_nodes(world: World, excluded: Collection[str] = ()) -> SymmetryGroups:
    """Partition the nodes into symmetric groups; `excluded` nodes are not expected to serve."""
    state, groups = normalize_world(world, frozenset(excluded)), list[list[str]]()
    signatures = _compute_signatures(world)
    for name in world.nodes:
        candidates = (members for members in groups if signatures[members[0]] == signatures[name])
        group = next((members for members in candidates if swap_nodes(world, state, members[0], name) == state), None)
        if group is None:
            groups.append([name])
        else:
            group.append(name)
    return tuple(map(frozenset, groups))


def drop_symmetric_events(
    events: Iterable[Disturbance], groups: SymmetryGroups, nodes: Collection[str]
) -> Iterator[Disturbance]:
    """Yield only the events that involve the first nodes of each symmetric group."""
    order = {name: number for number, name in enumerate(nodes)}
    for event in events:
        named = event.names & order.keys()
        representatives: set[str] = set()
        for group in groups:
            representatives.update(sorted(group, key=order.__getitem__)[: len(named & group)])
        if named == representatives:
            yield event


def _compute_signatures(world: World) -> dict[str, Hashable]:
    """Return a name-independent signature per node, as a cheap necessary condition for symmetry."""
    names = {identifier: "" for name in world.nodes for identifier in (name, *_list_addresses(world, name))}
    pattern, signatures = _compile_pattern(frozenset(names)), dict[str, Hashable]()
    for name in world.nodes:
        stack = world.stacks[name]
        cib = stack.cib or stack.disk
        states = cib.status.all("node_state") if cib is not None else ()
        own = tuple(normalize_node_state(state) for state in states if state.get("uname") == name)
        signatures[name] = _rename((normalize_machine(world.machines[name]), own), names, pattern)
    return signatures


def swap_nodes(world: World, state: Hashable, first: str, second: str) -> Hashable:
    """Swap the names and addresses of two nodes in the result of `normalize_world`."""
    first_addresses, second_addresses = _list_addresses(world, first), _list_addresses(world, second)
    if len(first_addresses) != len(second_addresses):
        return None
    names = {first: second, **dict(zip(first_addresses, second_addresses, strict=True))}
    names |= {new: old for old, new in names.items()}
    return _rename(state, names, _compile_pattern(frozenset(names)))


def _list_addresses(world: World, name: str) -> list[str]:
    """List the permanent addresses of a machine, excluding loopback."""
    interfaces = (interface for interface in world.machines[name].interfaces if interface.name != "lo")
    return [
        address.ip
        for interface in interfaces
        for address in (*interface.addresses, *interface.lacking)
        if address.permanent
    ]


@lru_cache(maxsize=1024)
def _compile_pattern(names: frozenset[str]) -> re.Pattern[str]:
    return re.compile(r"(?<![\w.])(?:" + "|".join(map(re.escape, sorted(names))) + r")(?![\w.])")


def _rename(value: Hashable, names: Mapping[str, str], pattern: re.Pattern[str]) -> Hashable:
    if isinstance(value, str):
        return pattern.sub(lambda match: names[match[0]], value)
    if type(value) is tuple:
        return tuple(_rename(item, names, pattern) for item in value)
    if isinstance(value, frozenset):
        return frozenset(_rename(item, names, pattern) for item in value)
    return value


def normalize_world(world: World, excluded: frozenset[str] = frozenset()) -> Hashable:
    """Return a hashable form of a world that does not depend on node order."""
    machines, holders = set(), dict[int, tuple[Cib, set[str]]]()
    for name in world.nodes:
        stack = world.stacks[name]
        machines.add((name, normalize_machine(world.machines[name]), normalize_stack(stack), stack.cib is not None))
        cib = stack.cib or stack.disk
        if cib is not None:
            holders.setdefault(id(cib), (cib, set()))[1].add(name)
    documents = frozenset((_normalize_cib(cib), frozenset(names)) for cib, names in holders.values())
    imported = frozenset(world.imported_status.failures), str(world.imported_status.promotion)
    return normalize_network(world), frozenset(machines), documents, imported, excluded


def _normalize_cib(cib: Cib) -> Hashable:
    sections = tuple(_normalize_unordered(element) for element in cib.configuration.children)
    return sections, frozenset(normalize_node_state(element) for element in cib.status.all("node_state"))


@cache_by_identity(500)
def _normalize_unordered(element: Element) -> Hashable:
    """Normalize a section, ignoring the order and ids of nodes and location constraints."""
    section: Any = normalize_section(element)
    tag, _, children = section
    if tag == "nodes":
        return frozenset(map(_strip_ids, children))
    if tag == "constraints":
        locations = frozenset(_strip_ids(child) for child in children if child[0] == "rsc_location")
        return locations, tuple(child for child in children if child[0] != "rsc_location")
    return tag, tuple(map(_normalize_host_lists, children))


def _strip_ids(part: Any) -> Any:
    """Remove ids, except those of constraints created by a move or ban."""
    if len(part) != 3:
        return part
    tag, attributes, children = part
    kept = tuple(attribute for attribute in attributes if attribute[0] != "id" or attribute[1].startswith("cli-"))
    return tag, kept, tuple(map(_strip_ids, children))


def _normalize_host_lists(part: Any) -> Any:
    if len(part) == 3:
        return (*part[:2], tuple(map(_normalize_host_lists, part[2])))
    return (part[0], frozenset(re.split(r"[\s,;]+", str(part[1])))) if part[0] in _HOST_LIST_PARAMETERS else part
