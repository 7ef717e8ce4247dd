"""Report failures, pending operations and planned actions, which matter even if every resource ends up running."""

from collections.abc import Collection, Iterable, Iterator
from datetime import datetime, tzinfo
from enum import IntEnum

from hasim.core.cib.score import format_score
from hasim.core.failcount import get_fail_count, get_failure_name, is_fail_count
from hasim.core.node import Node
from hasim.core.resource import Primitive
from hasim.core.scheduler import Decision
from hasim.core.scheduler.history.result_codes import ExecutionStatus
from hasim.core.scheduler.summary import FencingRow
from hasim.core.scheduler.working_set import WorkingSet
from hasim.explain.cause import Cause, find_cited_elements, format_names
from hasim.explain.scheduling.reason_text import describe_reason, describe_result
from hasim.explain.statement import NOTE, Statement
from hasim.i18n import translate


class Activity(IntEnum):
    """The kinds of past or planned activity of a primitive, most serious first."""

    FAILED = 0
    CHANGING = 1
    FAILED_EARLIER = 2
    NONE = 3


def rank_activity(decision: Decision) -> dict[Primitive, Activity]:
    """Map each primitive that has a failure or a planned action to its kind of activity."""
    cluster = decision.cluster
    changing = {row.resource for row in decision.summary.resources}
    ranks = dict.fromkeys((failure.resource for failure in cluster.failures), Activity.FAILED_EARLIER)
    for leaf in cluster.leaves():
        if leaf.failed:
            ranks[leaf] = Activity.FAILED
        elif leaf.id in changing:
            ranks[leaf] = Activity.CHANGING
    return ranks


def note_operations(
    decision: Decision, leaves: Collection[Primitive], causes: Iterable[Cause], zone: tzinfo
) -> list[Statement]:
    """Return notes on the failed and unfinished operations of primitives, omitting any already named in `causes`."""
    mentioned = find_cited_elements(causes)
    cluster = decision.cluster
    failures = [failure for failure in cluster.failures if failure.resource in leaves]
    notes = []
    for failure in failures:
        failed = failure.operation
        if (failed.id, failure.node.name) not in mentioned:
            fields = {"operation": failed.operation, "resource": failure.resource.name, "node": failure.node.name}
            fields["result"] = describe_result(failed.rc, failed.status, failed.exit_reason)
            fields["when"] = f"{datetime.fromtimestamp(max(failed.last_rc_change, 0), zone):%Y-%m-%d %H:%M:%S %Z}"
            notes.append(Statement(NOTE, "explanation.failed", fields))
    explained = {(get_failure_name(failure.resource), failure.node) for failure in failures}
    notes += _note_fail_counts(cluster, leaves, explained)
    notes += _note_pending(cluster, leaves, explained)
    return list(dict.fromkeys(notes))


def _note_fail_counts(
    cluster: WorkingSet, leaves: Collection[Primitive], explained: set[tuple[str, Node]]
) -> Iterator[Statement]:
    """Yield a note for each fail count, except for the (resource name, node) pairs in `explained`."""
    for node in cluster.nodes:
        if not any(is_fail_count(name) for name in node.attributes):
            continue
        for leaf in leaves:
            if (get_failure_name(leaf), node) in explained:
                continue
            count = get_fail_count(leaf, node).count
            if count:
                fields = {"resource": leaf.name, "node": node.name, "value": format_score(count)}
                yield Statement(NOTE, "explanation.fail-count", fields)


def _note_pending(
    cluster: WorkingSet, leaves: Collection[Primitive], explained: set[tuple[str, Node]]
) -> Iterator[Statement]:
    """Yield the operations of primitives that have no result yet.

    `explained` holds the (resource name, node) pairs for which a failed operation is already reported.
    """
    for history in cluster.histories:
        leaf = history.resource
        if leaf is None or leaf not in leaves:
            continue
        for entry in history.operations:
            if entry.status != ExecutionStatus.PENDING:
                continue
            if entry.interval_ms and (get_failure_name(leaf), history.node) in explained:
                continue  # A recurring operation whose first run failed keeps its pending entry.
            fields = {"operation": entry.operation, "resource": leaf.name, "node": history.node.name}
            yield Statement(NOTE, "explanation.pending", fields)


def note_fencing(row: FencingRow, lang: str) -> Statement:
    """Return a note on a planned fencing or unfencing."""
    key = "node.to_unfence" if row.operation == "on" else "node.to_fence"
    return Statement(NOTE, key, {"node": row.node, "reason": describe_reason(row.reason, lang)})


def describe_other_actions(decision: Decision, lang: str) -> Iterator[str]:
    """Yield a sentence if the transition has actions that change no role, such as probes and cancellations."""
    actions = [
        f"{action.operation_key} ({action.node})"
        for action in decision.graph.actions.values()
        if action.kind != "pseudo_event"
    ]
    if actions:
        yield translate("explanation.actions", lang, actions=format_names(actions, lang))
