"""Fencing that repeats whenever a node starts its cluster services, and the advice that ends it."""

from collections.abc import Sequence
from dataclasses import dataclass, replace

from hasim.explain.cause import list_cause_nodes
from hasim.explain.causes.membership import CLUSTER_UNITS, read_enablement
from hasim.explain.context import Context
from hasim.explain.explanation import Explanation, add_statements
from hasim.explain.remedies import Remedy, changes
from hasim.explain.scheduling.transition_prediction import strip_instance
from hasim.explain.scheduling.what_if import keep_cib
from hasim.explain.statement import HIDDEN_CAUSE, Statement
from hasim.simulator.engine import EventRecord
from hasim.simulator.stack.status.records import FaultRecord, FenceSuccessRecord, OperationRecord
from hasim.simulator.stack.world import World

CONTROLLERS = ("pacemaker-controld", "crmd")
LOOP_MS = 600_000
"""The period within which three alternating fencings count as a loop."""


@dataclass(frozen=True, slots=True)
class FencingLoop:
    """The nodes that are fenced repeatedly, and the resource whose failure causes this, if any.

    Its message is ``hidden_cause.<key>``.
    """

    key: str
    nodes: tuple[str, ...]
    resource: str = ""


def find_fencing_loop(context: Context) -> FencingLoop | None:
    """Return the fencing loop that the cluster is in, if any."""
    records = context.records
    view = context.viewpoint
    # The action "on" is unfencing, which takes no node down.
    fencings = [record for record in records if isinstance(record, FenceSuccessRecord) and record.action != "on"]
    # First look for two nodes that fence each other in turn, without a new fault in between.
    faults = [record for record in records if isinstance(record, FaultRecord) and record.fault != "power-on"]
    last_fault_ms = max((fault.time for fault in faults), default=-1)
    unprovoked = [fencing for fencing in fencings if fencing.time > last_fault_ms]
    pair = _find_alternating_targets(unprovoked, context.world.time)
    if pair and not all(node in view.members for node in pair):
        ignores_quorum = context.cluster.options.no_quorum_policy == "ignore"
        return FencingLoop("loop.ignore" if ignores_quorum else "loop", pair)
    # Then look for a node that is fenced repeatedly for the same failure, starting with the last one fenced.
    for node in dict.fromkeys(record.target for record in reversed(fencings)):
        resource = _find_recurring_failure(records, node)
        if resource and view.cib.by_id(resource) is not None:
            return FencingLoop("loop.failure", (node,), resource)
    return None


def _find_alternating_targets(fencings: Sequence[FenceSuccessRecord], now_ms: int) -> tuple[str, ...]:
    """Return the two nodes, sorted, that the cluster has recently fenced in turn, or ().

    The last three targets must have the form A, B, A. Only the controller's requests count, not an administrator's.
    """
    recent = [record for record in fencings[-3:] if now_ms - record.time < LOOP_MS]
    targets = [record.target for record in recent if record.client.startswith(CONTROLLERS)]
    if len(targets) < 3:
        return ()
    first, second, third = targets
    if first == third and first != second:
        return tuple(sorted([first, second]))
    return ()


def _find_recurring_failure(records: Sequence[EventRecord], node: str) -> str:
    """Return the resource that got a node fenced twice in a row without ever running there, and has not recovered.

    A resource that fails to start and then fails to stop gets its node fenced after every boot. Return "" if none does.
    """
    periods: list[list[OperationRecord]] = [[]]  # Each fencing of the node begins a new period.
    for record in records:
        if isinstance(record, FenceSuccessRecord) and record.target == node and record.action != "on":
            periods.append([])
        elif isinstance(record, OperationRecord) and record.node == node:
            periods[-1].append(record)
    if len(periods) < 3:  # The node has not been fenced twice.
        return ""
    before, last, current = periods[-3:]
    for resource in sorted(_list_unstoppable(before) & _list_unstoppable(last)):
        attempts = [record for record in current if record.resource == resource]
        has_recovered = bool(attempts) and not any(record.failed for record in attempts)
        if not has_recovered:
            return strip_instance(resource)
    return ""


def _list_unstoppable(operations: Sequence[OperationRecord]) -> set[str]:
    """Return the resources that failed their probe or start, as well as their stop."""
    failed = {(record.resource, record.operation) for record in operations if record.failed}
    return {name for name, operation in failed if operation in ("monitor", "start") and (name, "stop") in failed}


def add_fencing_loop(explanation: Explanation, context: Context) -> Explanation:
    """Start an explanation with a loop that concerns it, and replace the advice that would continue the loop."""
    loop = find_fencing_loop(context)
    if loop is None:
        return explanation
    named = {explanation.subject, *list_cause_nodes(explanation.causes)}
    is_involved = explanation.primitive == loop.resource or any(node in named for node in loop.nodes)
    concerns_everything = not loop.resource  # The nodes fence each other, whatever runs on them.
    if not (concerns_everything or is_involved):
        return explanation
    fields = {"node": loop.nodes[0], "peer": loop.nodes[-1], "resource": loop.resource}
    fixes = [changes.disable_at_boot(node) for node in loop.nodes if _starts_at_boot(context.world, node)]
    advice_key = "end-loop.failure" if loop.resource else "end-loop"
    fixes.append(changes.advise(advice_key, fields, edit=keep_cib))

    def list_remedies() -> list[Remedy]:
        others = [remedy for remedy in explanation.remedies if not _continues_loop(remedy, loop)]
        return [Remedy(tuple(fixes), lang=explanation.lang), *others]

    statement = Statement(HIDDEN_CAUSE, f"hidden_cause.{loop.key}", fields)
    return add_statements(replace(explanation, find_remedies=list_remedies), statement)


def _continues_loop(remedy: Remedy, loop: FencingLoop) -> bool:
    """Return whether a remedy starts a node that is part of a loop."""
    started = changes.list_started_nodes(remedy.changes)
    return any(node in loop.nodes for node in started)


def _starts_at_boot(world: World, node: str) -> bool:
    return any(read_enablement(world, node, unit) == "enabled" for unit in CLUSTER_UNITS)
