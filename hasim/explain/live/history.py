"""What the records of a simulation add to an explanation: past placements, restarts, and fencing."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import datetime, tzinfo

from hasim.cib import Cib
from hasim.cluster.status.cluster_status import unpack_cached
from hasim.cluster.status.records import (
    FenceSuccessRecord,
    MembershipRecord,
    OperationRecord,
    OperationStartRecord,
    TransitionRecord,
)
from hasim.cluster.status.viewpoint import is_outside_partition
from hasim.cluster.world import World
from hasim.core.resource import Primitive
from hasim.core.scheduler import schedule
from hasim.core.scheduler.unpack.colocation import list_this_with
from hasim.engine import EventRecord
from hasim.explain import categories
from hasim.explain.cause import CauseDepth, Setting
from hasim.explain.causes.node import explain_fencing
from hasim.explain.causes.resource import explain_resource
from hasim.explain.causes.unnoticed_failure import find_enabled_unit
from hasim.explain.context import Context
from hasim.explain.explanation import Explanation, add_statements, note_omitted, select_statements
from hasim.explain.scheduling.transition_prediction import resolve_primitives
from hasim.explain.statement import ACTUAL_STATE, FENCING, HIDDEN_CAUSE, MISTAKE, Statement
from hasim.i18n import translate
from hasim.linux.time_formats import get_timezone

PLACEMENT_OPERATIONS = ("start", "promote", "migrate_from")


@dataclass(frozen=True, slots=True)
class PastTransition:
    """A past transition: its input CIB, and the time at which its action completed on `node`."""

    node: str
    completed_ms: int
    decided_ms: int
    cib: Cib


def find_last_placement(
    records: Sequence[EventRecord], resource: str, nodes: Sequence[str] = ()
) -> PastTransition | None:
    """Return the transition that last started, promoted or migrated a primitive on one of `nodes`, or on any node.

    During a network partition, the transitions of the other partitions are ignored.
    """
    operation: EventRecord | None = None
    for record in reversed(records):
        if operation is None:
            if not isinstance(record, OperationRecord) or (nodes and record.node not in nodes):
                continue
            if record.resource.partition(":")[0] == resource and record.operation in PLACEMENT_OPERATIONS:
                operation = record
        elif isinstance(record, TransitionRecord) and not is_outside_partition(record.cib, operation.node):
            return PastTransition(operation.node, operation.time, record.time, record.cib)
    return None


def find_fencing_transitions(records: Sequence[EventRecord], node: str) -> Iterator[PastTransition]:
    """Yield the six transitions before a node was last fenced, newest first.

    In a split cluster, both partitions run transitions, so the newest transition may not be the one that caused the
    fencing.
    """
    remaining = 6
    fencing: EventRecord | None = None
    for record in reversed(records):
        if fencing is None:
            fencing = record if isinstance(record, FenceSuccessRecord) and record.node == node else None
        elif isinstance(record, TransitionRecord) and remaining:
            remaining -= 1
            yield PastTransition(node, fencing.time, record.time, record.cib)


def find_tied_nodes(records: Sequence[EventRecord], resource: str, start: float, zone: tzinfo) -> frozenset[str]:
    """Return the nodes whose score tied with the node on which a primitive was last started.

    `start` is the session start in epoch seconds. In a split cluster, the last transition that chose the node is used.
    """
    node = ""
    for record in reversed(records):
        if isinstance(record, OperationRecord) and not node:
            if record.resource == resource and record.operation in PLACEMENT_OPERATIONS:
                node = record.node
        elif isinstance(record, TransitionRecord) and node:
            cib, now = record.cib, int(start + record.time / 1000)
            leaf = schedule(cib, now, explain=True, zone=zone).cluster.resource(resource)
            if not isinstance(leaf, Primitive) or leaf.assigned is None or leaf.assigned.name != node:
                continue
            if leaf.current_node is None or leaf.current_node.name != node:
                return frozenset(node.name for node in find_colocation_root(leaf).tied_nodes)
    return frozenset()


def find_colocation_root(leaf: Primitive) -> Primitive:
    """Follow mandatory colocations to the primitive that was placed first, such as a group's first member."""
    chain = [leaf]
    while True:
        primaries = (item.primary for item in list_this_with(chain[-1]) if item.mandatory and item.score > 0)
        following = next(
            (first for primary in primaries if (first := next(primary.leaves(), None)) and first not in chain), None
        )
        if following is None:
            return chain[-1]
        chain.append(following)


def find_fenced_absence(explanation: Explanation, context: Context) -> Statement | None:
    """Say that the node whose absence explains a placement, or is itself explained, has not been back since fencing."""
    first = explanation.causes[0] if explanation.causes and explanation.situation in ("running", "node") else None
    if first is None or first.key not in ("offline-network", "offline-software", "offline-booting"):
        return None
    node = first.nodes[0]
    for record in reversed(context.records):
        if isinstance(record, MembershipRecord) and node in record.members and len(record.members) > 1:
            break
        if isinstance(record, FenceSuccessRecord) and record.target == node and record.action != "on":
            fields = {"node": node, "when": _format_time(context.world, record.time)}
            return Statement(FENCING, "summary.fenced", fields)
    return None


def add_history(explanation: Explanation, context: Context) -> Explanation:
    """Extend an explanation with the time and reason of the resource's placement."""
    world, records = context.world, context.records
    transition = find_last_placement(records, explanation.primitive, explanation.nodes)
    if transition is None or transition.decided_ms == 0:
        return explanation
    # If a transition is aborted between the stop and the start, only that transition has the reason.
    past = [item for item in records if isinstance(item, TransitionRecord) and item.time <= transition.decided_ms]
    verbs = [row.split()[0] for item in past[-2:] for row in item.actions if explanation.subject in row.split()[1:2]]
    if verbs in (["Move", "Start"], ["Restart", "Start"]) and not is_outside_partition(past[-2].cib, transition.node):
        transition = replace(transition, decided_ms=past[-2].time, cib=past[-2].cib)
    decided = to_epoch(world, transition.decided_ms)
    try:
        then = explain_resource(transition.cib, decided, explanation.subject, lang=context.lang, zone=context.zone)
    except KeyError:  # the resource did not exist under this name
        return explanation
    if "multiple-active" in then.cause_keys and not explanation.hidden_cause:
        leaf = resolve_primitives(unpack_cached(transition.cib, decided, world.timezone), then.primitive)[0]
        explanation = add_statements(explanation, find_enabled_unit(world, leaf, context.lang))
    for mistake in select_statements(then, MISTAKE):
        if mistake in explanation.statements and not explanation.mistake:  # Only a warning now, but it decided then.
            explanation = add_statements(explanation, mistake)
    has_followed = False
    if then.situation == "moves" and then.causes and (links := then.causes[0].links):
        decision = schedule(transition.cib, decided, zone=context.zone)
        leaders = {leaf.id for leaf in resolve_primitives(decision.cluster, links[-1].other)}
        has_followed = not any(row.resource in leaders for row in decision.summary.resources)
    return _add_past_reason(explanation, then, _format_time(world, transition.completed_ms), has_followed)


def _add_past_reason(now: Explanation, then: Explanation, when: str, has_followed: bool) -> Explanation:
    """Mention what placed a resource, if that differs. `has_followed` means that it joined one that stayed in place."""
    current = now.cause_keys.union(*(keys for keys in categories.VARIANTS if keys & now.cause_keys))
    gone = (cause for cause in then.causes if cause.key not in current | categories.RECOVERING)
    earlier = [cause.describe(now.lang) for cause in gone if cause.depth < CauseDepth.DETAIL]
    if then.situation.startswith("restarts"):
        if then.cause_keys & categories.RECOVERING and "restarted" in current:  # The restart is already told.
            return now
        earlier = [then.fields["reason"]]
        if current <= {"sticky", *categories.EQUAL_SCORES}:  # The restart says more than the reason for staying.
            now = _reword(replace(now, cited=then.cited), "restarted", when=when, reason=earlier[0])
            return add_statements(now, *note_omitted(now, now.causes), first=True)
    elif len(now.nodes) > 1:  # The instances of a clone were placed at different times.
        return now
    elif then.situation == "moves" and then.causes and then.causes[0].key in {"preferred", *categories.EQUAL_SCORES}:
        first = then.causes[0]
        # Stickiness could not have prevented these moves.
        is_forced = has_followed or any(name.startswith("cli-") for name in first.elements)
        is_forced |= any(link.key == "with-promoted" for link in first.links)
        if not is_forced and first.key in current and then.fields["nodes"] in now.nodes:
            now = replace(now, cited=then.cited, event_settings=(Setting("resource-stickiness"),))
            return _reword(now, "moved", when=when, **then.fields)
    causes = translate("why.separator", now.lang).join(earlier[:2])
    return _reword(now, "since", reason=now.fields["reason"], when=when, causes=causes) if earlier else now


def _reword(explanation: Explanation, key: str, **fields: str) -> Explanation:
    reason = translate(f"placement_reason.{key}", explanation.lang, **fields)
    return replace(explanation, fields={**explanation.fields, "reason": reason})


def find_wait(explanation: Explanation, records: Sequence[EventRecord]) -> Statement | None:
    """Name the pending operation that delays a planned action, if any."""
    if explanation.situation not in ("starts", "restarts", "moves", "stopping"):
        return None
    finished, wait = set(), None
    for item in reversed(records):
        if isinstance(item, TransitionRecord):
            return None if explanation.primitive in " ".join(item.actions).replace(":", " ").split() else wait
        if isinstance(item, OperationRecord):
            finished.add((item.node, item.resource))
        elif isinstance(item, OperationStartRecord) and (item.node, item.resource) not in finished:
            fields = {"resource": item.resource, "operation": item.operation}
            wait = Statement(HIDDEN_CAUSE, "hidden_cause.busy", fields)
    return None


def add_restart(explanation: Explanation, context: Context) -> Explanation:
    """Give the reason for a restart if the latest transition has stopped the resource that is about to start."""
    latest = next((record for record in reversed(context.records) if isinstance(record, TransitionRecord)), None)
    verbs = {row.split()[0] for row in (latest.actions if latest else ()) if row.split()[1:2] == [explanation.subject]}
    if latest is None or verbs.isdisjoint(("Restart", "Stop")):
        return explanation
    decided = to_epoch(context.world, latest.time)
    then = explain_resource(latest.cib, decided, explanation.subject, lang=context.lang, zone=context.zone)
    if "Stop" in verbs:
        causes = [cause for cause in then.causes if cause.key == "multiple-active"]
        stop = Statement(HIDDEN_CAUSE, "hidden_cause.stopped", {"cause": causes[0]}) if causes else None
        return add_statements(explanation, stop, first=True)
    reason = then.fields.get("reason")
    return _reword(replace(explanation, cited=then.cited), "restarting", reason=reason) if reason else explanation


def find_fenced_instances(context: Context, name: str) -> Iterator[Statement]:
    """Name the missing nodes that were fenced after their instance of a cloned primitive failed to stop."""
    if not any(leaf.configured_id == name and leaf.in_clone for leaf in context.cluster.leaves()):
        return
    operations = (record for record in context.records if isinstance(record, OperationRecord))
    latest = {record.node: record for record in operations if record.resource.partition(":")[0] == name}
    for node in context.facts.missing_nodes:
        if node in latest and latest[node].operation == "stop" and latest[node].rc:
            fencing = _find_last_fencing(context, node)
            if fencing.get("reason"):
                yield Statement(ACTUAL_STATE, "actual_state.fenced.instance", {"node": node, **fencing})


def find_past_fencing(context: Context, node: str, *, is_unclean: bool) -> Iterator[Statement]:
    """State the time and reason of a node's last fencing, and why Pacemaker exited on it."""
    # On an unclean node, an earlier fencing would be mistaken for the one that is due.
    if not is_unclean and (fencing := _find_last_fencing(context, node)):
        key = "actual_state.fenced" if fencing["reason"] else "actual_state.fenced.no_reason"
        yield Statement(ACTUAL_STATE, key, {"subject": node, **fencing})
    machine = context.world.machines[node]
    latest = {record.kind: record.time for record in context.records if getattr(record, "target", "") == node}
    was_notified = latest.get("fenced-alive", machine.booted) > machine.booted
    if not was_notified or not machine.on or context.world.stacks[node].launcher is not None:
        return
    if machine.storage_fenced:
        kind = "storage"
    elif machine.booted > latest.get("fencing", machine.booted):
        kind = "early"
    else:
        kind = "alive"
    yield Statement(ACTUAL_STATE, f"actual_state.fenced.{kind}", {"node": node})


def to_epoch(world: World, time_ms: int) -> int:
    """Convert a simulation time to epoch seconds."""
    return int(world.start + time_ms / 1000)


def _find_last_fencing(context: Context, node: str) -> dict[str, str]:
    """Return the fields "when" and "reason" of a node's last fencing, if any. An unknown reason is empty."""
    fields = {}
    for transition in find_fencing_transitions(context.records, node):
        decided = to_epoch(context.world, transition.decided_ms)
        fields["when"] = _format_time(context.world, transition.completed_ms)
        fields["reason"] = explain_fencing(transition.cib, decided, node, context.lang, zone=context.zone)
        if fields["reason"]:
            break
    return fields


def _format_time(world: World, time_ms: int) -> str:
    """Format a simulation time as a local time of day."""
    return f"{datetime.fromtimestamp(world.start + time_ms / 1000, get_timezone(world.timezone)):%H:%M:%S}"
