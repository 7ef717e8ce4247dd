"""Machines that do not differ: what happens to one of them need not be tried on the other.

Two machines are twins in a world that says the same when their names and addresses are exchanged in all of it: in the
configuration, the status, what runs, and what each daemon believes. Where a name is part of a longer text whose meaning
is not known here, they are none.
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
"""Parameters that are lists of machines, whose order means nothing."""


def group_symmetric_nodes(world: World, held: Collection[str] = ()) -> SymmetryGroups:
    """The machines in groups of twins; `held` are those that nobody expects to serve."""
    said, groups = normalize_world(world, frozenset(held)), list[list[str]]()
    looks = _compute_signatures(world)
    for name in world.nodes:
        alike = (each for each in groups if looks[each[0]] == looks[name])
        group = next((each for each in alike if swap_nodes(world, said, each[0], name) == said), None)
        if group is None:
            groups.append([name])
        else:
            group.append(name)
    return tuple(map(frozenset, groups))


def drop_symmetric_events(
    events: Iterable[Disturbance], groups: SymmetryGroups, nodes: Collection[str]
) -> Iterator[Disturbance]:
    """Of events that only happen to other twins, the one that names the first of them."""
    order = {name: number for number, name in enumerate(nodes)}
    for event in events:
        named = event.names & order.keys()
        firsts: set[str] = set()
        for group in groups:
            firsts.update(sorted(group, key=order.__getitem__)[: len(named & group)])
        if named == firsts:
            yield event


def _compute_signatures(world: World) -> dict[str, Hashable]:
    """What each machine is like where none has a name: those of twins are equal, and most others are told apart."""
    names = {each: "" for name in world.nodes for each in (name, *_list_addresses(world, name))}
    pattern, found = _compile_pattern(frozenset(names)), dict[str, Hashable]()
    for name in world.nodes:
        stack = world.stacks[name]
        known = stack.cib or stack.disk
        states = known.status.all("node_state") if known is not None else ()
        own = tuple(normalize_node_state(one) for one in states if one.get("uname") == name)
        found[name] = _rename((normalize_machine(world.machines[name]), own), names, pattern)
    return found


def swap_nodes(world: World, said: Hashable, one: str, other: str) -> Hashable:
    """What is `said` of a world with the names of two machines exchanged everywhere, and their addresses."""
    mine, yours = _list_addresses(world, one), _list_addresses(world, other)
    if len(mine) != len(yours):
        return None
    names = {one: other, **dict(zip(mine, yours, strict=True))}
    names |= {new: old for old, new in names.items()}
    return _rename(said, names, _compile_pattern(frozenset(names)))


def _list_addresses(world: World, name: str) -> list[str]:
    """The addresses that are a machine's own; 127.0.0.1 is everybody's."""
    interfaces = (each for each in world.machines[name].interfaces if each.name != "lo")
    return [a.ip for each in interfaces for a in (*each.addresses, *each.lacking) if a.permanent]


@lru_cache(maxsize=1024)
def _compile_pattern(names: frozenset[str]) -> re.Pattern[str]:
    return re.compile(r"(?<![\w.])(?:" + "|".join(map(re.escape, sorted(names))) + r")(?![\w.])")


def _rename(value: Hashable, names: Mapping[str, str], pattern: re.Pattern[str]) -> Hashable:
    if isinstance(value, str):
        return pattern.sub(lambda found: names[found[0]], value)
    if type(value) is tuple:
        return tuple(_rename(each, names, pattern) for each in value)
    if isinstance(value, frozenset):
        return frozenset(_rename(each, names, pattern) for each in value)
    return value


def normalize_world(world: World, held: frozenset[str] = frozenset()) -> Hashable:
    """All that is known of a world, without the order of machines."""
    machines, holders = set(), dict[int, tuple[Cib, set[str]]]()
    for name in world.nodes:
        stack = world.stacks[name]
        machines.add((name, normalize_machine(world.machines[name]), normalize_stack(stack), stack.cib is not None))
        known = stack.cib or stack.disk
        if known is not None:
            holders.setdefault(id(known), (known, set()))[1].add(name)
    documents = frozenset((_normalize_cib(known), frozenset(names)) for known, names in holders.values())
    brought = frozenset(world.brought.failures), str(world.brought.promotion)
    return normalize_network(world), frozenset(machines), documents, brought, held


def _normalize_cib(known: Cib) -> Hashable:
    sections = tuple(_normalize_unordered(one) for one in known.configuration.children)
    return sections, frozenset(normalize_node_state(one) for one in known.status.all("node_state"))


@cache_by_identity(500)
def _normalize_unordered(element: Element) -> Hashable:
    """A section of the configuration, without the order of nodes and of rules for places, and their ids."""
    section: Any = normalize_section(element)
    tag, _, children = section
    if tag == "nodes":
        return frozenset(map(_strip_ids, children))
    if tag == "constraints":
        places = frozenset(_strip_ids(one) for one in children if one[0] == "rsc_location")
        return places, tuple(one for one in children if one[0] != "rsc_location")
    return tag, tuple(map(_normalize_host_lists, children))


def _strip_ids(part: Any) -> Any:
    """A part without its id, unless that tells what a move or ban has made."""
    if len(part) != 3:
        return part
    tag, attributes, children = part
    kept = tuple(each for each in attributes if each[0] != "id" or each[1].startswith("cli-"))
    return tag, kept, tuple(map(_strip_ids, children))


def _normalize_host_lists(part: Any) -> Any:
    if len(part) == 3:
        return (*part[:2], tuple(map(_normalize_host_lists, part[2])))
    return (part[0], frozenset(re.split(r"[\s,;]+", str(part[1])))) if part[0] in _HOST_LIST_PARAMETERS else part
