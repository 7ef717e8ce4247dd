"""What the records of a simulation add to an explanation: past mistakes, restarts, and fencing."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from datetime import datetime, tzinfo
from typing import Final

from hasim.core.resource import Primitive
from hasim.core.scheduler import schedule
from hasim.core.scheduler.unpack.colocation import list_this_with
from hasim.explain.cause import select_causes
from hasim.explain.causes.node import explain_fencing
from hasim.explain.causes.resource import explain_resource
from hasim.explain.causes.unnoticed_failure import find_enabled_unit
from hasim.explain.context import Context
from hasim.explain.explanation import Explanation, add_statements, select_statements
from hasim.explain.scheduling.transition_prediction import resolve_primitives, select_instances, strip_instance
from hasim.explain.statement import ACTUAL_STATE, HIDDEN_CAUSE, MISTAKE, Statement
from hasim.i18n import translate
from hasim.replay.history.episodes import Fencing, Outcome
from hasim.replay.history.kinds import OutcomeKind
from hasim.simulator.engine import EventRecord
from hasim.simulator.linux.time_formats import get_timezone
from hasim.simulator.stack.status.cluster_status import unpack_cached
from hasim.simulator.stack.status.records import (
    OperationRecord,
    OperationStartRecord,
    TransitionRecord,
)
from hasim.simulator.stack.world import World

STOP_OUTCOMES: Final[tuple[OutcomeKind, ...]] = ("stopped", "demoted")
"""The kinds of outcome in which a resource gives up a node or a role."""


def find_last_transition(records: Sequence[EventRecord]) -> TransitionRecord | None:
    """Return the latest transition among the records, if any."""
    return next((record for record in reversed(records) if isinstance(record, TransitionRecord)), None)


def find_last_placement(outcomes: Iterable[Outcome], resource: str, nodes: Sequence[str] = ()) -> Outcome | None:
    """Return the outcome that last started, moved, or promoted a primitive on one of `nodes`, or on any node."""
    placements = [each for each in outcomes if each.resource == resource and each.kind not in STOP_OUTCOMES]
    return next((each for each in reversed(placements) if not nodes or each.node in nodes), None)


def find_tied_nodes(records: Sequence[EventRecord], resource: str, start: float, zone: tzinfo) -> frozenset[str]:
    """Return the nodes whose score tied with the node on which a primitive was last started.

    `start` is the session start in epoch seconds. In a split cluster, the last transition that chose the node is used.
    """
    # Going back in time, first find the node of the last start, and then the transition that chose it.
    start_node = ""
    for record in reversed(records):
        if isinstance(record, OperationRecord) and not start_node:
            if record.resource == resource and record.operation in ("start", "promote", "migrate_from"):
                start_node = record.node
        elif isinstance(record, TransitionRecord) and start_node:
            cib = record.cib
            now = int(start + record.time / 1000)
            leaf = schedule(cib, now, explain=True, zone=zone).cluster.resource(resource)
            if not isinstance(leaf, Primitive) or leaf.assigned is None or leaf.assigned.name != start_node:
                continue  # This transition did not assign the primitive to that node.
            # A transition that only kept the primitive there did not choose the node.
            was_there = leaf.current_node is not None and leaf.current_node.name == start_node
            if not was_there:
                return frozenset(tied.name for tied in find_colocation_root(leaf).tied_nodes)
    return frozenset()


def find_colocation_root(leaf: Primitive) -> Primitive:
    """Follow mandatory colocations to the primitive that was placed first, such as a group's first member."""
    chain = [leaf]
    while True:
        # These are the colocations that place the last primitive with another resource, which is called the primary.
        colocations = [item for item in list_this_with(chain[-1]) if item.mandatory and item.score > 0]
        primaries = [next(colocation.primary.leaves(), None) for colocation in colocations]
        unvisited = [primary for primary in primaries if primary and primary not in chain]
        if not unvisited:
            return chain[-1]
        chain.append(unvisited[0])


def add_past_mistakes(explanation: Explanation, context: Context) -> Explanation:
    """Add the mistake that caused a resource's last restart or move, if that mistake still exists."""
    outcome = find_last_placement(context.outcomes, explanation.primitive, explanation.nodes)
    # Only a restart, or a present warning about the configuration, suggests that a mistake was involved.
    if outcome is None or not (outcome.kind == "restarted" or explanation.warnings):
        return explanation

    # Explain the resource as it was when the scheduler made that decision.
    cib = outcome.decision.cib
    decided_at = to_epoch(context.world, outcome.decision.time)
    past = explain_resource(cib, decided_at, outcome.resource, lang=context.lang, zone=context.zone)
    # It was active on several nodes then, which an enabled systemd unit may explain.
    if "multiple-active" in past.cause_keys and not explanation.hidden_cause:
        past_cluster = unpack_cached(cib, decided_at, context.world.timezone)
        leaf = resolve_primitives(past_cluster, past.primitive)[0]
        explanation = add_statements(explanation, find_enabled_unit(context.world, leaf, context.lang))
    for mistake in select_statements(past, MISTAKE):
        is_still_present = mistake in explanation.statements  # This also matches if it is only a warning now.
        if is_still_present and not explanation.mistake:
            explanation = add_statements(explanation, mistake)
    return explanation


def find_wait(explanation: Explanation, records: Sequence[EventRecord]) -> Statement | None:
    """Name the pending operation that delays a planned action, if any."""
    if explanation.situation not in ("starts", "restarts", "moves", "stopping"):
        return None
    # Go back to the latest transition, and keep the oldest operation since then that has not finished.
    finished = set()
    wait = None
    for item in reversed(records):
        if isinstance(item, TransitionRecord):
            # If the running transition includes the resource, it does not wait for that transition to end.
            is_planned = any(strip_instance(row.resource) == explanation.primitive for row in item.actions)
            return None if is_planned else wait
        if isinstance(item, OperationRecord):
            finished.add((item.node, item.resource))
        elif isinstance(item, OperationStartRecord) and (item.node, item.resource) not in finished:
            fields = {"resource": item.resource, "operation": item.operation}
            wait = Statement(HIDDEN_CAUSE, "hidden_cause.busy", fields)
    return None


def add_restart(explanation: Explanation, context: Context) -> Explanation:
    """Give the reason for a restart if the latest transition has stopped the resource that is about to start."""
    latest = find_last_transition(context.records)
    if latest is None:
        return explanation
    verbs = {row.verb for row in latest.actions if row.resource == explanation.subject}
    if verbs.isdisjoint(("Restart", "Stop")):
        return explanation
    decided_at = to_epoch(context.world, latest.time)
    past = explain_resource(latest.cib, decided_at, explanation.subject, lang=context.lang, zone=context.zone)
    # A plain stop is only explained if it ended one of several copies.
    if "Stop" in verbs:
        causes = select_causes(past.causes, "multiple-active")
        stop = Statement(HIDDEN_CAUSE, "hidden_cause.stopped", {"cause": causes[0]}) if causes else None
        return add_statements(explanation, stop, first=True)
    # The transition planned a restart, so its reason replaces the present one.
    if "reason" not in past.fields:
        return explanation
    reason = translate("placement_reason.restarting", context.lang, reason=past.fields["reason"])
    return replace(explanation, fields={**explanation.fields, "reason": reason})


def find_fenced_instances(context: Context, name: str) -> Iterator[Statement]:
    """Name the missing nodes that were fenced after their instance of a cloned primitive failed to stop."""
    if not any(leaf.in_clone for leaf in select_instances(context.cluster, name)):
        return
    operations = (record for record in context.records if isinstance(record, OperationRecord))
    last_operations = {record.node: record for record in operations if strip_instance(record.resource) == name}
    for node in context.facts.missing_nodes:
        last = last_operations.get(node)
        has_failed_to_stop = last is not None and last.operation == "stop" and last.rc
        if not has_failed_to_stop:
            continue
        fencing = _describe_last_fencing(context, node)
        if fencing.get("reason"):
            yield Statement(ACTUAL_STATE, "actual_state.fenced.instance", {"node": node, **fencing})


def find_past_fencing(context: Context, node: str, *, is_unclean: bool) -> Iterator[Statement]:
    """State the time and reason of a node's last fencing, and why Pacemaker exited on it."""
    # On an unclean node, an earlier fencing would be mistaken for the one that is due.
    fencing = {} if is_unclean else _describe_last_fencing(context, node)
    if fencing:
        key = "actual_state.fenced" if fencing["reason"] else "actual_state.fenced.no_reason"
        yield Statement(ACTUAL_STATE, key, {"subject": node, **fencing})
    yield from _explain_exit_after_fencing(context, node)


def _explain_exit_after_fencing(context: Context, node: str) -> Iterator[Statement]:
    """State why Pacemaker is down on a running machine, if it has learned of its own fencing since the boot."""
    machine = context.world.machines[node]
    targeting_node = (record for record in context.records if getattr(record, "target", "") == node)
    last_times = {record.kind: record.time for record in targeting_node}
    # "fenced-alive" records that a node has learned of its own fencing, and "fencing" records the request.
    was_notified = last_times.get("fenced-alive", machine.booted) > machine.booted
    has_pacemaker_exited = machine.on and context.world.stacks[node].launcher is None
    if not was_notified or not has_pacemaker_exited:
        return
    if machine.storage_fenced:
        kind = "storage"  # The device only cut off the shared storage.
    elif machine.booted > last_times.get("fencing", machine.booted):
        kind = "early"  # The node rebooted and rejoined before the confirmation arrived.
    else:
        kind = "alive"  # The device reported success, but the machine kept running.
    yield Statement(ACTUAL_STATE, f"actual_state.fenced.{kind}", {"node": node})


def to_epoch(world: World, time_ms: int) -> int:
    """Convert a simulation time to epoch seconds."""
    return int(world.start + time_ms / 1000)


def describe_fencing_reason(fencing: Fencing, world: World, lang: str) -> str:
    """Return the scheduler's reason for a fencing as a clause, or "" if the scheduler did not request it."""
    if fencing.decision is None:
        return ""
    decided_at = to_epoch(world, fencing.decision.time)
    zone = get_timezone(world.timezone)
    return explain_fencing(fencing.decision.cib, decided_at, fencing.node, lang, zone=zone)


def _describe_last_fencing(context: Context, node: str) -> dict[str, str]:
    """Return the fields "when" and "reason" of a node's last fencing, if any. An unknown reason is empty."""
    fencing = context.fencings.get(node)
    if fencing is None:
        return {}
    reason = describe_fencing_reason(fencing, context.world, context.lang)
    return {"when": format_time(context.world, fencing.time), "reason": reason}


def format_time(world: World, time_ms: int) -> str:
    """Format a simulation time as a local time of day, with its date unless that is the present one."""
    zone = get_timezone(world.timezone)
    moment = datetime.fromtimestamp(world.start + time_ms / 1000, zone)
    if moment.date() != datetime.fromtimestamp(world.now, zone).date():
        return f"{moment:%Y-%m-%d %H:%M:%S}"
    return f"{moment:%H:%M:%S}"
