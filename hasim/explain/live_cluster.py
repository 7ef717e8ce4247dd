"""Explanations for a running simulation, which add runtime facts and history to what the CIB shows."""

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
    """Explain a resource or node. Raises KeyError if the name is unknown or no CIB manager is running."""
    node = next(iter(read_statuses(world)), None)
    cib = cib_of(world, node) if node is not None else None
    if cib is None:
        raise KeyError("no node has a configuration now: the cluster is down everywhere")
    now, facts, timezone = int(world.now), collect_runtime_facts(world), get_timezone(world.timezone)
    if name in world.nodes and cib.by_id(name) is None:
        return _add_fencing(explain_node(cib, now, name, lang=lang, facts=facts, zone=timezone), world, records)
    explanation = explain_resource(cib, now, name, lang=lang, facts=facts, zone=timezone)
    actual = find_running(world).get(explanation.primitive)
    explanation = explanation.with_actual_nodes(actual) if actual is not None else explanation
    return _add_history(explanation, world, records) if explanation.situation == "here" else explanation


def explain_problems(world: World, records: Sequence[EventRecord], lang: str) -> list[Explanation]:
    """Explain every resource and node that has a problem; [] if no CIB manager is running."""
    node = next(iter(read_statuses(world)), None)
    cib = cib_of(world, node) if node is not None else None
    status = read_status(world, node) if node is not None else None
    if cib is None or status is None:
        return []
    names = find_problem_resources(cib, int(world.now), zone=get_timezone(world.timezone))
    names += [name for name, state in status.nodes.items() if state != "online"]
    return [explain_subject(world, records, name, lang) for name in names]


def _add_history(explanation: Explanation, world: World, records: Sequence[EventRecord]) -> Explanation:
    """Add when and why the resource was placed on its node."""
    transition = find_last_placement(records, explanation.primitive)
    if transition is None or transition.decided_ms == 0:
        return explanation
    try:
        decided, timezone = _to_epoch(world, transition.decided_ms), get_timezone(world.timezone)
        earlier = explain_resource(transition.cib, decided, explanation.subject, lang=explanation.lang, zone=timezone)
    except KeyError:  # the resource did not exist under this name
        return explanation
    return explanation.with_history(_format_time(world, transition.completed_ms), earlier)


def _add_fencing(explanation: Explanation, world: World, records: Sequence[EventRecord]) -> Explanation:
    """Add when and why the node was last fenced."""
    when = reason = ""
    for transition in find_fencing_transitions(records, explanation.subject):
        when = _format_time(world, transition.completed_ms)
        decided, timezone = _to_epoch(world, transition.decided_ms), get_timezone(world.timezone)
        reason = explain_fencing(transition.cib, decided, explanation.subject, explanation.lang, zone=timezone)
        if reason:
            break
    return explanation.with_fencing(when, reason) if when else explanation


def _to_epoch(world: World, time_ms: int) -> int:
    """Convert a simulation time to epoch seconds."""
    return int(world.start + time_ms / 1000)


def _format_time(world: World, time_ms: int) -> str:
    """Format a simulation time as a local time of day."""
    return f"{datetime.fromtimestamp(world.start + time_ms / 1000, get_timezone(world.timezone)):%H:%M:%S}"
