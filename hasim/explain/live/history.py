"""What the records of a simulation add to an explanation: past placements, restarts, and fencing."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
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
from hasim.explain.causes.node import explain_fencing
from hasim.explain.causes.resource import explain_resource
from hasim.explain.causes.unnoticed_failure import (
    describe_enabled_unit,
)
from hasim.explain.explanation import Explanation
from hasim.explain.scheduling.transition_prediction import resolve_primitives
from hasim.i18n import join_sentences, translate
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


def describe_fenced_absence(explanation: Explanation, world: World, records: Sequence[EventRecord]) -> str:
    """Say that the node whose absence explains a placement, or is itself explained, has not been back since fencing."""
    first = explanation.causes[0] if explanation.causes and explanation.situation in ("running", "node") else None
    if first is None or first.key not in ("offline-network", "offline-software", "offline-booting"):
        return ""
    node = first.nodes[0]
    for record in reversed(records):
        if isinstance(record, MembershipRecord) and node in record.members and len(record.members) > 1:
            break
        if isinstance(record, FenceSuccessRecord) and record.target == node and record.action != "on":
            return translate("summary.fenced", explanation.lang, node=node, when=_format_time(world, record.time))
    return ""


def add_history(explanation: Explanation, world: World, records: Sequence[EventRecord]) -> Explanation:
    """Extend an explanation with the time and reason of the resource's placement."""
    transition = find_last_placement(records, explanation.primitive, explanation.nodes)
    if transition is None or transition.decided_ms == 0:
        return explanation
    # If a transition is aborted between the stop and the start, only that transition has the reason.
    past = [item for item in records if isinstance(item, TransitionRecord) and item.time <= transition.decided_ms]
    verbs = [row.split()[0] for item in past[-2:] for row in item.actions if explanation.subject in row.split()[1:2]]
    if verbs in (["Move", "Start"], ["Restart", "Start"]) and not is_outside_partition(past[-2].cib, transition.node):
        transition = replace(transition, decided_ms=past[-2].time, cib=past[-2].cib)
    try:
        decided, timezone = to_epoch(world, transition.decided_ms), get_timezone(world.timezone)
        earlier = explain_resource(transition.cib, decided, explanation.subject, lang=explanation.lang, zone=timezone)
    except KeyError:  # the resource did not exist under this name
        return explanation
    if any(cause.key == "multiple-active" for cause in earlier.causes) and not explanation.hidden_cause:
        leaf = resolve_primitives(unpack_cached(transition.cib, decided, world.timezone), earlier.primitive)[0]
        explanation = replace(explanation, hidden_cause=describe_enabled_unit(world, leaf, explanation.lang))
    has_followed = False
    if earlier.situation == "moves" and earlier.causes and (links := earlier.causes[0].links):
        decision = schedule(transition.cib, decided, zone=timezone)
        leaders = {leaf.id for leaf in resolve_primitives(decision.cluster, links[-1].other)}
        has_followed = not any(row.resource in leaders for row in decision.summary.resources)
    return explanation.with_history(_format_time(world, transition.completed_ms), earlier, has_followed=has_followed)


def describe_wait(explanation: Explanation, records: Sequence[EventRecord]) -> str:
    """Describe the pending operation that delays a planned action, or return ""."""
    finished, sentence, lang = set(), "", explanation.lang
    for record in reversed(records) if explanation.situation in ("starts", "restarts", "moves", "stopping") else ():
        if isinstance(record, TransitionRecord):
            return "" if explanation.primitive in " ".join(record.actions).replace(":", " ").split() else sentence
        if isinstance(record, OperationRecord):
            finished.add((record.node, record.resource))
        elif isinstance(record, OperationStartRecord) and (record.node, record.resource) not in finished:
            sentence = translate("hidden_cause.busy", lang, resource=record.resource, operation=record.operation)
    return ""


def add_restart(explanation: Explanation, world: World, records: Sequence[EventRecord]) -> Explanation:
    """Give the reason for a restart if the latest transition has stopped the resource that is about to start."""
    latest = next((record for record in reversed(records) if isinstance(record, TransitionRecord)), None)
    verbs = {row.split()[0] for row in (latest.actions if latest else ()) if row.split()[1:2] == [explanation.subject]}
    if latest is None or verbs.isdisjoint(("Restart", "Stop")):
        return explanation
    lang, decided, zone = explanation.lang, to_epoch(world, latest.time), get_timezone(world.timezone)
    earlier = explain_resource(latest.cib, decided, explanation.subject, lang=lang, zone=zone)
    if "Stop" in verbs:
        causes = [cause.describe(lang) for cause in earlier.causes if cause.key == "multiple-active"]
        sentence = translate("hidden_cause.stopped", lang, cause=causes[0]) if causes else ""
        return replace(explanation, hidden_cause=join_sentences([sentence, explanation.hidden_cause], lang))
    reason = earlier.fields.get("reason")
    fields = {**explanation.fields, "reason": translate("placement_reason.restarting", lang, reason=reason)}
    return replace(explanation, fields=fields) if reason else explanation


def add_fenced_instances(
    explanation: Explanation, world: World, records: Sequence[EventRecord], cib: Cib, missing: Iterable[str]
) -> Explanation:
    """Extend the explanation of a clone with the missing nodes that were fenced after its instance failed to stop."""
    name, lang = explanation.primitive, explanation.lang
    leaves = unpack_cached(cib, int(world.now), world.timezone).leaves()
    if not any(leaf.configured_id == name and leaf.in_clone for leaf in leaves):
        return explanation
    operations = (record for record in records if isinstance(record, OperationRecord))
    latest = {record.node: record for record in operations if record.resource.partition(":")[0] == name}
    sentences = [explanation.actual_state]
    for node in missing:
        if node in latest and latest[node].operation == "stop" and latest[node].rc:
            when, reason = _find_last_fencing(world, records, node, lang)
            if reason:
                sentences.append(translate("actual_state.fenced.instance", lang, node=node, when=when, reason=reason))
    return replace(explanation, actual_state=join_sentences(sentences, lang))


def is_unclean(explanation: Explanation) -> bool:
    return any(cause.key.startswith(("unclean", "unfenced")) for cause in explanation.causes)


def add_fencing(explanation: Explanation, world: World, records: Sequence[EventRecord]) -> Explanation:
    """Extend an explanation with the time and reason of the node's last fencing, and why Pacemaker exited on it."""
    node, lang = explanation.subject, explanation.lang
    when, reason = _find_last_fencing(world, records, node, lang)
    if is_unclean(explanation):
        when = ""  # An earlier fencing would be mistaken for the one that is due.
    explanation, machine = explanation.with_fencing(when, reason) if when else explanation, world.machines[node]
    latest = {record.kind: record.time for record in records if getattr(record, "target", "") == node}
    was_notified = latest.get("fenced-alive", machine.booted) > machine.booted
    if not was_notified or not machine.on or world.stacks[node].launcher is not None:
        return explanation
    is_early = machine.booted > latest.get("fencing", machine.booted)
    if machine.storage_fenced:
        kind = "storage"
    elif is_early:
        kind = "early"
    else:
        kind = "alive"
    sentence = translate(f"actual_state.fenced.{kind}", lang, node=node)
    return replace(explanation, actual_state=join_sentences([explanation.actual_state, sentence], lang))


def to_epoch(world: World, time_ms: int) -> int:
    """Convert a simulation time to epoch seconds."""
    return int(world.start + time_ms / 1000)


def _find_last_fencing(world: World, records: Sequence[EventRecord], node: str, lang: str) -> tuple[str, str]:
    """Return the time of day and the reason of a node's last fencing. Each is "" if it is unknown."""
    when = reason = ""
    for transition in find_fencing_transitions(records, node):
        when = _format_time(world, transition.completed_ms)
        decided, timezone = to_epoch(world, transition.decided_ms), get_timezone(world.timezone)
        reason = explain_fencing(transition.cib, decided, node, lang, zone=timezone)
        if reason:
            break
    return when, reason


def _format_time(world: World, time_ms: int) -> str:
    """Format a simulation time as a local time of day."""
    return f"{datetime.fromtimestamp(world.start + time_ms / 1000, get_timezone(world.timezone)):%H:%M:%S}"
