"""What happens to a resource if nobody intervenes, found by running a copy of the cluster past its deadlines."""

from collections.abc import Iterator
from dataclasses import replace
from typing import Final

from hasim.core.cib.score import INFINITY
from hasim.core.failcount import get_fail_count
from hasim.core.resource import Primitive
from hasim.explain.cause import format_names, join_clauses
from hasim.explain.cluster_copy import Trial, is_failure, list_leaves, run_scheduler, run_until
from hasim.explain.explanation import Explanation
from hasim.explain.live.history import format_time
from hasim.explain.scheduling.transition_prediction import resolve_primitives, strip_instance
from hasim.i18n import join_sentences, translate
from hasim.simulator.engine.events import ScheduledEvent
from hasim.simulator.stack import Simulation, World
from hasim.simulator.stack.daemons.events import RecheckDue
from hasim.simulator.stack.daemons.transition_engine import get_recheck_interval
from hasim.simulator.stack.settle import is_only_monitoring
from hasim.simulator.stack.status.cluster_status import find_running
from hasim.simulator.stack.status.records import FailCountRecord, OperationResultRecord

MAX_RECHECKS: Final = 6
"""The number of deadlines that are examined. Some of them concern only other resources."""
MAX_EVENTS: Final = 2
HORIZON_SECONDS: Final = 10 * 365 * 86_400
MIN_SIMULATED_MS: Final = 15 * 60_000
"""The time before a deadline that is never skipped."""


class _TrialInterruptedError(Exception):
    """Raised when a copy of the cluster has used up its execution budget before a deadline."""


def forecast_resource(explanation: Explanation, world: World) -> str:
    """Say what will expire and what follows from that, or else that the failures of a resource never expire."""
    if not explanation.primitive or not is_only_monitoring(Simulation(world)):
        return ""
    leaves = list_leaves(world, explanation.primitive)
    if not leaves:
        return ""
    # The failures of its group count, and so do those of the resources that it waits for.
    related = {leaf.configured_id for leaf in leaves[0].top.leaves()}
    related.update(cause.fields.get("resource", "") for cause in explanation.causes)

    lang = explanation.lang
    sentences: list[str] = []
    try:
        for before, time_ms, trial in _pass_deadlines(world):
            fields = _describe_deadline(explanation, related, before, trial)
            if fields:
                key = "forecast.later" if sentences else "forecast.first"
                sentences.append(translate(key, lang, **fields, when=format_time(world, time_ms)))
            if len(sentences) == MAX_EVENTS or _has_failure(trial):
                break
    except _TrialInterruptedError:
        sentences.append(translate("forecast.unknown", lang))
    if sentences and not Simulation(world).dialect.uses_dynamic_recheck:
        sentences.append(translate("forecast.recheck", lang))
    if _do_failures_add_up(leaves[0]):
        sentences.append(translate("forecast.never", lang, resource=explanation.primitive))
    return join_sentences(sentences, lang)


def _pass_deadlines(world: World) -> Iterator[tuple[World, int, Trial]]:
    """Yield a world before each deadline, the time in ms at which the scheduler notices it, and the trial from then."""
    horizon = world.now + HORIZON_SECONDS
    original_start = world.start
    for _ in range(MAX_RECHECKS):
        decision = run_scheduler(world) if _find_recheck(world) else None
        if decision is None:
            return
        deadline = decision.recheck_by or world.now  # It may have passed without the cluster noticing.
        if deadline > horizon:
            return
        advanced = _advance_clock(world, deadline)
        early = _run_until_before(advanced, int((deadline - advanced.start) * 1000))
        recheck = _find_recheck(early.world)
        if _has_failure(early) or recheck is None:
            return  # A fault that is still undetected decides what happens first.
        waited = _run_until_before(early.world, recheck.time)
        recheck = _find_recheck(waited.world)
        if _has_failure(waited) or recheck is None:
            return
        trial = run_until(waited.world, recheck.time, should_settle=True)
        skipped_ms = (advanced.start - original_start) * 1000
        yield world, recheck.time + skipped_ms, trial
        world = trial.world


def _advance_clock(world: World, deadline: float) -> World:
    """Return a copy whose wall clock is set forward to shortly before a deadline, given in epoch seconds.

    Waiting would be too slow, because a monitor that changes its machine is simulated every time. Skipping whole
    recheck intervals keeps the times of the later rechecks, and the rest lets the monitors find an undetected fault.
    """
    recheck = _find_recheck(world)
    if recheck is None:
        return world
    interval_ms = get_recheck_interval(Simulation(world), recheck.node)
    remaining_ms = int((deadline - world.now) * 1000)
    skipped_intervals = max(0, (remaining_ms - max(interval_ms, MIN_SIMULATED_MS)) // interval_ms)
    return replace(world, start=world.start + skipped_intervals * interval_ms // 1000)


def _run_until_before(world: World, time_ms: int) -> Trial:
    """Continue a copy up to the last ms before a simulated time. Only failures may end it earlier."""
    trial = run_until(world, time_ms - 1)
    if trial.world.time < time_ms - 1 and not _has_failure(trial):
        raise _TrialInterruptedError
    return trial


def _find_recheck(world: World) -> ScheduledEvent[object] | None:
    """Return the next timed run of the scheduler, if any."""
    return min((event for event in world.agenda if isinstance(event.data, RecheckDue)), default=None)


def _has_failure(trial: Trial) -> bool:
    return any(isinstance(record, OperationResultRecord) and is_failure(record) for record in trial.world.records)


def _describe_deadline(explanation: Explanation, related: set[str], before: World, trial: Trial) -> dict[str, str]:
    """Return the clauses for what has expired in a trial and for the result, or {} if neither concerns the resource."""
    name = explanation.primitive
    lang = explanation.lang
    key, nodes = _classify_result(name, before, trial)
    has_changed = key not in ("stays", "stays_down")

    events = []
    for resource, hosts in _list_expiries(trial).items():
        if resource in related or has_changed:
            events.append(translate("forecast.event.expiry", lang, resource=resource, nodes=format_names(hosts, lang)))
    # Only the time may differ. A rule that follows a node attribute changes as a result, and is not a deadline.
    old_ids = _list_applying_locations(before, name)
    new_ids = _list_applying_locations(replace(before, start=trial.world.start, time=trial.world.time), name)
    events += [translate("forecast.event.ends", lang, id=id) for id in sorted(old_ids - new_ids)]
    events += [translate("forecast.event.begins", lang, id=id) for id in sorted(new_ids - old_ids)]
    if not events and not has_changed:
        return {}
    event = join_clauses(events, lang) or translate("forecast.event.other", lang)
    result = translate(f"forecast.result.{key}", lang, resource=name, nodes=format_names(nodes, lang))
    return {"event": event, "result": result}


def _classify_result(name: str, before: World, trial: Trial) -> tuple[str, list[str]]:
    """Return the message key for what a trial does to a primitive, and the nodes that the message names."""
    old = find_running(before).get(name, [])
    new = find_running(trial.world).get(name, [])
    failed_on = sorted({failure.node for failure in trial.list_failures(name)})
    if failed_on:
        return "fails", failed_on
    if new == old:
        return ("stays" if new else "stays_down"), new
    if set(old) < set(new):
        return "starts", [node for node in new if node not in old]
    if set(new) < set(old):
        return "stops", [node for node in old if node not in new]
    return "moves", new


def _list_expiries(trial: Trial) -> dict[str, list[str]]:
    """Return the nodes on which the failures of each primitive have expired in a trial."""
    expired: dict[str, set[str]] = {}
    for record in trial.world.records:
        if isinstance(record, FailCountRecord) and record.cause == "expired":
            expired.setdefault(strip_instance(record.resource), set()).add(record.node)
    return {resource: sorted(nodes) for resource, nodes in expired.items()}


def _list_applying_locations(world: World, name: str) -> set[str]:
    """Return the ids of the location constraints that give a primitive, or its group or clone, a score on some node."""
    decision = run_scheduler(world)
    if decision is None:
        return set()
    tops = {leaf.top for leaf in resolve_primitives(decision.cluster, name)}
    return {
        location.id for location in decision.cluster.locations if location.resource.top in tops and location.entries
    }


def _do_failures_add_up(leaf: Primitive) -> bool:
    """Return whether a primitive has failures that count toward a threshold and never expire."""
    counts = (get_fail_count(leaf, node).count for node in leaf.cluster.nodes)
    has_threshold = 1 < leaf.migration_threshold < INFINITY
    return has_threshold and not leaf.failure_timeout and any(0 < count < INFINITY for count in counts)
