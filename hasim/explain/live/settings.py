"""The settings that decided past events, of which the current CIB has no trace."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from dataclasses import replace
from functools import partial

from hasim.cluster.status import records
from hasim.cluster.status.cluster_status import unpack_cached
from hasim.core.roles import OnFail
from hasim.explain.cause import Cause, Setting
from hasim.explain.context import Context
from hasim.explain.explanation import Explanation
from hasim.explain.live.history import find_fencing_transitions, to_epoch
from hasim.explain.remedies.cib_edits import set_meta_attribute
from hasim.explain.scheduling.transition_prediction import TransitionPrediction, resolve_primitives
from hasim.i18n import translate

_FENCING_KEYS = ("summary.fenced", "actual_state.fenced", "actual_state.fenced.instance")


def add_event_settings(explanation: Explanation, context: Context) -> Explanation:
    """Name the settings behind a resource's last placement, and behind each fencing that an explanation mentions."""
    fencings = (item.fields for item in explanation.statements if item.key in _FENCING_KEYS)
    nodes = dict.fromkeys(str(fields.get("node", explanation.subject)) for fields in fencings)
    settings = [setting for node in nodes for setting in _find_fencing_settings(context, node)]
    if explanation.situation in ("running", "moves", "starts") and (expiry := _find_expiry(explanation, context)):
        clauses = expiry.describe(context.lang), explanation.fields["reason"]
        fields = {**explanation.fields, "reason": translate("why.separator", context.lang).join(clauses)}
        explanation = replace(explanation, fields=fields, causes=(expiry, *explanation.causes))
        settings = [*expiry.settings, *settings]
    return replace(explanation, event_settings=(*settings, *explanation.event_settings))


def _find_expiry(explanation: Explanation, context: Context) -> Cause | None:
    """Return the expiry of failures without which the scheduler would not have placed the resource as it last did."""
    name = explanation.primitive
    for transition, expiry in _list_expiries(context, name):
        scheduler = replace(context.scheduler, cib=transition.cib, now=to_epoch(context.world, transition.time))
        actual = TransitionPrediction(scheduler.schedule())
        for leaf in resolve_primitives(actual.cluster, expiry.resource)[:1]:
            edit = partial(set_meta_attribute, resource=leaf.configured_id, name="failure-timeout", value="0")
            without = TransitionPrediction(scheduler.try_schedule(edit) or scheduler.schedule())
            gained = actual.get_state(name).planned.keys() - without.get_state(name).planned.keys()
            # A resource that is about to leave the node again has a newer reason.
            if gained and gained.issubset(explanation.nodes) == (explanation.situation == "running"):
                fields = {"resource": leaf.name, "seconds": str(leaf.failure_timeout)}
                return Cause("expired", fields, edit, (expiry.node,), settings=(Setting("failure-timeout"),))
    return None


def _list_expiries(context: Context, name: str) -> Iterator[tuple[records.TransitionRecord, records.FailCountRecord]]:
    """Yield the expiries in the last transitions that acted on a primitive. An expiry aborts its own transition."""
    expiries: list[records.FailCountRecord] = []
    has_acted = False
    for record in reversed(context.records):
        if isinstance(record, records.OperationRecord) and record.resource.partition(":")[0] == name:
            if has_acted and record.operation in ("start", "migrate_from"):
                return  # This completed an earlier placement.
        elif isinstance(record, records.FailCountRecord) and record.cause == "expired":
            expiries.append(record)
        elif isinstance(record, records.TransitionRecord):
            if any(row.split()[1].partition(":")[0] == name for row in record.actions):
                has_acted = True
                yield from ((record, expiry) for expiry in expiries)
            expiries = []


def _find_fencing_settings(context: Context, node: str) -> Iterator[Setting]:
    """Yield the delays that made a node lose its last fence race, and on-fail if a failure had it fenced."""
    if (fencing := next(find_fencing_transitions(context.records, node), None)) is None:
        return
    past = (item for item in reversed(context.records) if item.time <= fencing.completed_ms)
    requests = [item for item in past if isinstance(item, records.FenceRequestRecord)]
    won = next((item for item in requests if item.target == node), None)
    lost = next((item for item in requests if won and (item.asker, item.target) == (node, won.asker)), None)
    if won and lost:
        short, long = Counter(dict(won.delays)), Counter(dict(lost.delays))
        # A delay that ended before the winner's did not hold the loser back.
        if long.total() > short.total() and lost.time + long.total() > won.time + short.total():
            for name, ms in (long - short).most_common():
                yield Setting(name, "fence-delay", {"node": node, "winner": won.asker, "seconds": f"{ms / 1000:g}"})
    cluster = unpack_cached(fencing.cib, to_epoch(context.world, fencing.decided_ms), context.world.timezone)
    if any(failure.node.name == node and failure.on_fail is OnFail.FENCE for failure in cluster.failures):
        yield Setting("on-fail")
