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

from hasim.analysis.faults import Event
from hasim.analysis.state_key import machine_part, network_part, node_part, section_part, stack_part
from hasim.cib import Cib, Element
from hasim.cib.cache import by_identity
from hasim.pacemaker.world import World

Twins = tuple[frozenset[str], ...]
_LISTS: Final = frozenset({"pcmk_host_list"})
"""Parameters that are lists of machines, whose order means nothing."""


def twins(world: World, held: Collection[str] = ()) -> Twins:
    """The machines in groups of twins; `held` are those that nobody expects to serve."""
    said, groups = whole(world, frozenset(held)), list[list[str]]()
    looks = _looks(world)
    for name in world.nodes:
        alike = (each for each in groups if looks[each[0]] == looks[name])
        group = next((each for each in alike if exchanged(world, said, each[0], name) == said), None)
        if group is None:
            groups.append([name])
        else:
            group.append(name)
    return tuple(map(frozenset, groups))


def different(events: Iterable[Event], groups: Twins, nodes: Collection[str]) -> Iterator[Event]:
    """Of events that only happen to other twins, the one that names the first of them."""
    order = {name: number for number, name in enumerate(nodes)}
    for event in events:
        named = event.names & order.keys()
        firsts: set[str] = set()
        for group in groups:
            firsts.update(sorted(group, key=order.__getitem__)[: len(named & group)])
        if named == firsts:
            yield event


def _looks(world: World) -> dict[str, Hashable]:
    """What each machine is like where none has a name: those of twins are equal, and most others are told apart."""
    names = {each: "" for name in world.nodes for each in (name, *_addresses(world, name))}
    pattern, found = _pattern(frozenset(names)), dict[str, Hashable]()
    for name in world.nodes:
        stack = world.stacks[name]
        known = stack.cib or stack.disk
        states = known.status.all("node_state") if known is not None else ()
        own = tuple(node_part(one) for one in states if one.get("uname") == name)
        found[name] = _renamed((machine_part(world.machines[name]), own), names, pattern)
    return found


def exchanged(world: World, said: Hashable, one: str, other: str) -> Hashable:
    """What is `said` of a world with the names of two machines exchanged everywhere, and their addresses."""
    mine, yours = _addresses(world, one), _addresses(world, other)
    if len(mine) != len(yours):
        return None
    names = {one: other, **dict(zip(mine, yours, strict=True))}
    names |= {new: old for old, new in names.items()}
    return _renamed(said, names, _pattern(frozenset(names)))


def _addresses(world: World, name: str) -> list[str]:
    """The addresses that are a machine's own; 127.0.0.1 is everybody's."""
    interfaces = (each for each in world.machines[name].interfaces if each.name != "lo")
    return [a.ip for each in interfaces for a in (*each.addresses, *each.lacking) if a.permanent]


@lru_cache(maxsize=1024)
def _pattern(names: frozenset[str]) -> re.Pattern[str]:
    return re.compile(r"(?<![\w.])(?:" + "|".join(map(re.escape, sorted(names))) + r")(?![\w.])")


def _renamed(value: Hashable, names: Mapping[str, str], pattern: re.Pattern[str]) -> Hashable:
    if isinstance(value, str):
        return pattern.sub(lambda found: names[found[0]], value)
    if type(value) is tuple:
        return tuple(_renamed(each, names, pattern) for each in value)
    if isinstance(value, frozenset):
        return frozenset(_renamed(each, names, pattern) for each in value)
    return value


def whole(world: World, held: frozenset[str] = frozenset()) -> Hashable:
    """All that is known of a world, without the order of machines."""
    machines, holders = set(), dict[int, tuple[Cib, set[str]]]()
    for name in world.nodes:
        stack = world.stacks[name]
        machines.add((name, machine_part(world.machines[name]), stack_part(stack), stack.cib is not None))
        known = stack.cib or stack.disk
        if known is not None:
            holders.setdefault(id(known), (known, set()))[1].add(name)
    documents = frozenset((_document(known), frozenset(names)) for known, names in holders.values())
    brought = frozenset(world.brought.failures), str(world.brought.promotion)
    return network_part(world), frozenset(machines), documents, brought, held


def _document(known: Cib) -> Hashable:
    sections = tuple(_configured(one) for one in known.configuration.children)
    return sections, frozenset(node_part(one) for one in known.status.all("node_state"))


@by_identity(500)
def _configured(element: Element) -> Hashable:
    """A section of the configuration, without the order of nodes and of rules for places, and their ids."""
    section: Any = section_part(element)
    tag, _, children = section
    if tag == "nodes":
        return frozenset(map(_without_ids, children))
    if tag == "constraints":
        places = frozenset(_without_ids(one) for one in children if one[0] == "rsc_location")
        return places, tuple(one for one in children if one[0] != "rsc_location")
    return tag, tuple(map(_lists, children))


def _without_ids(part: Any) -> Any:
    """A part without its id, unless that tells what a move or ban has made."""
    if len(part) != 3:
        return part
    tag, attributes, children = part
    kept = tuple(each for each in attributes if each[0] != "id" or each[1].startswith("cli-"))
    return tag, kept, tuple(map(_without_ids, children))


def _lists(part: Any) -> Any:
    if len(part) == 3:
        return (*part[:2], tuple(map(_lists, part[2])))
    return (part[0], frozenset(re.split(r"[\s,;]+", str(part[1])))) if part[0] in _LISTS else part
