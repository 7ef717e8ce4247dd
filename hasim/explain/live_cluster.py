"""Explains the state of a world from its configuration, its machines and its records."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from hasim.explain.explanation import Explanation
from hasim.explain.history import find_fencing_transitions, find_last_placement
from hasim.explain.node import explain_fencing, explain_node
from hasim.explain.resource import explain_resource, find_problem_resources
from hasim.explain.runtime_facts import collect_runtime_facts
from hasim.linux.time_formats import get_timezone
from hasim.linux.world import EventRecord
from hasim.pacemaker.cluster_status import find_running, read_status, read_statuses
from hasim.pacemaker.cluster_status import get_node_cib as cib_of
from hasim.pacemaker.world import World


def explain_subject(world: World, records: Sequence[EventRecord], name: str, lang: str) -> Explanation:
    """Explain the state of a resource or a node in a world; `records` are all records up to that moment.

    Raises KeyError for an unknown name, or if no node has a running CIB manager.
    """
    node = next(iter(read_statuses(world)), None)
    cib = cib_of(world, node) if node is not None else None
    if cib is None:
        raise KeyError("no node has a configuration now: the cluster is down everywhere")
    now, known, where = int(world.now), collect_runtime_facts(world), get_timezone(world.timezone)
    if name in world.nodes and cib.by_id(name) is None:
        return _add_fencing(explain_node(cib, now, name, lang=lang, facts=known, zone=where), world, records)
    found = explain_resource(cib, now, name, lang=lang, facts=known, zone=where)
    truth = find_running(world).get(found.primitive)
    found = found.with_actual_nodes(truth) if truth is not None else found
    return _add_history(found, world, records) if found.situation == "here" else found


def explain_problems(world: World, records: Sequence[EventRecord], lang: str) -> list[Explanation]:
    """The answers about all resources and nodes that are not as they should be; [] if no CIB manager is running."""
    node = next(iter(read_statuses(world)), None)
    cib = cib_of(world, node) if node is not None else None
    seen = read_status(world, node) if node is not None else None
    if cib is None or seen is None:
        return []
    names = find_problem_resources(cib, int(world.now), zone=get_timezone(world.timezone))
    names += [name for name, state in seen.nodes.items() if state != "online"]
    return [explain_subject(world, records, name, lang) for name in names]


def _add_history(found: Explanation, world: World, records: Sequence[EventRecord]) -> Explanation:
    """Add when the resource came to its node, and the cause that this had, if there was one."""
    change = find_last_placement(records, found.primitive)
    if change is None or change.decided_ms == 0:
        return found
    try:
        decided, where = _to_epoch(world, change.decided_ms), get_timezone(world.timezone)
        then = explain_resource(change.cib, decided, found.subject, lang=found.lang, zone=where)
    except KeyError:  # it had another name then, or did not exist
        return found
    return found.with_history(_format_time(world, change.completed_ms), then)


def _add_fencing(found: Explanation, world: World, records: Sequence[EventRecord]) -> Explanation:
    """Add when and why the node was last fenced, if it was."""
    when = reason = ""
    for change in find_fencing_transitions(records, found.subject):
        when = _format_time(world, change.completed_ms)
        decided, where = _to_epoch(world, change.decided_ms), get_timezone(world.timezone)
        reason = explain_fencing(change.cib, decided, found.subject, found.lang, zone=where)
        if reason:
            break
    return found.with_fencing(when, reason) if when else found


def _to_epoch(world: World, moment: int) -> int:
    """Convert ms since the start to epoch seconds."""
    return int(world.start + moment / 1000)


def _format_time(world: World, moment: int) -> str:
    """The time of day, given in ms since the start."""
    return f"{datetime.fromtimestamp(world.start + moment / 1000, get_timezone(world.timezone)):%H:%M:%S}"
