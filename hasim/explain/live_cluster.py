"""Explains the state of a world from its configuration, its machines and its records."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from hasim.explain.explanation import Answer
from hasim.explain.history import last_change, last_fencing
from hasim.explain.node import reason_of_fencing, why_node
from hasim.explain.observed import witness
from hasim.explain.resource import in_trouble, why
from hasim.linux.time_formats import zone
from hasim.linux.world import Record
from hasim.pacemaker.cluster_status import cib as cib_of
from hasim.pacemaker.cluster_status import running, view, views
from hasim.pacemaker.world import World


def answer(world: World, records: Sequence[Record], name: str, lang: str) -> Answer:
    """Explain the state of a resource or a node in a world; `records` are all records up to that moment.

    Raises KeyError for an unknown name, or if no node has a running CIB manager.
    """
    node = next(iter(views(world)), None)
    cib = cib_of(world, node) if node is not None else None
    if cib is None:
        raise KeyError("no node has a configuration now: the cluster is down everywhere")
    now, known, where = int(world.now), witness(world), zone(world.timezone)
    if name in world.nodes and cib.by_id(name) is None:
        return _fenced(why_node(cib, now, name, lang=lang, witness=known, zone=where), world, records)
    found = why(cib, now, name, lang=lang, witness=known, zone=where)
    truth = running(world).get(found.primitive)
    found = found.really(truth) if truth is not None else found
    return _since(found, world, records) if found.situation == "here" else found


def troubles(world: World, records: Sequence[Record], lang: str) -> list[Answer]:
    """The answers about all resources and nodes that are not as they should be; [] if no CIB manager is running."""
    node = next(iter(views(world)), None)
    cib = cib_of(world, node) if node is not None else None
    seen = view(world, node) if node is not None else None
    if cib is None or seen is None:
        return []
    names = in_trouble(cib, int(world.now), zone=zone(world.timezone))
    names += [name for name, state in seen.nodes.items() if state != "online"]
    return [answer(world, records, name, lang) for name in names]


def _since(found: Answer, world: World, records: Sequence[Record]) -> Answer:
    """Add when the resource came to its node, and the cause that this had, if there was one."""
    change = last_change(records, found.primitive)
    if change is None or change.decided == 0:
        return found
    try:
        decided, where = _epoch(world, change.decided), zone(world.timezone)
        then = why(change.cib, decided, found.subject, lang=found.lang, zone=where)
    except KeyError:  # it had another name then, or did not exist
        return found
    return found.since(_clock(world, change.time), then)


def _fenced(found: Answer, world: World, records: Sequence[Record]) -> Answer:
    """Add when and why the node was last fenced, if it was."""
    when = reason = ""
    for change in last_fencing(records, found.subject):
        when = _clock(world, change.time)
        decided, where = _epoch(world, change.decided), zone(world.timezone)
        reason = reason_of_fencing(change.cib, decided, found.subject, found.lang, zone=where)
        if reason:
            break
    return found.fenced(when, reason) if when else found


def _epoch(world: World, moment: int) -> int:
    """Convert ms since the start to epoch seconds."""
    return int(world.start + moment / 1000)


def _clock(world: World, moment: int) -> str:
    """The time of day, given in ms since the start."""
    return f"{datetime.fromtimestamp(world.start + moment / 1000, zone(world.timezone)):%H:%M:%S}"
