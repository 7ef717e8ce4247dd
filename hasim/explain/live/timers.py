"""What happens to a resource if nobody intervenes, found by running a copy of the cluster past its deadlines."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

from hasim.core.cib.score import INFINITY
from hasim.core.failcount import get_fail_count
from hasim.core.resource import Primitive
from hasim.explain.cause import format_names, join_clauses
from hasim.explain.explanation import Explanation
from hasim.explain.live.history import format_time
from hasim.explain.live.trial import Trial, is_failure, list_leaves, run_scheduler, run_until
from hasim.explain.scheduling.transition_prediction import resolve_primitives, strip_instance
from hasim.explain.statement import FORECAST, Statement
from hasim.i18n import translate
from hasim.simulator.stack import Simulation, World
from hasim.simulator.stack.daemons.events import RecheckDue
from hasim.simulator.stack.settle import is_only_monitoring
from hasim.simulator.stack.status.cluster_status import find_running
from hasim.simulator.stack.status.records import FailCountRecord, OperationResultRecord

MAX_RECHECKS: Final = 6
"""The number of deadlines that are examined. Some of them concern only other resources."""
MAX_EVENTS: Final = 2
HORIZON_SECONDS: Final = 31 * 86_400


def forecast_resource(explanation: Explanation, world: World) -> list[Statement]:
    """State what will expire and what follows from that, or else that the failures of a resource never expire."""
    if not explanation.primitive or not is_only_monitoring(Simulation(world)):
        return []
    leaves = list_leaves(world, explanation.primitive)
    if not leaves:
        return []
    # The failures of its group count, and so do those of the resources that it waits for.
    related = {leaf.configured_id for leaf in leaves[0].top.leaves()}
    related.update(cause.fields.get("resource", "") for cause in explanation.causes)

    statements: list[Statement] = []
    for before, time_ms, trial in _pass_deadlines(world):
        fields = _describe_deadline(explanation, related, before, trial)
        if fields:
            key = "forecast.later" if statements else "forecast.first"
            statements.append(Statement(FORECAST, key, {**fields, "when": format_time(world, time_ms)}))
        if len(statements) == MAX_EVENTS or _has_failure(trial):
            break
    if statements and not Simulation(world).dialect.uses_dynamic_recheck:
        statements.append(Statement(FORECAST, "forecast.recheck"))
    if _do_failures_add_up(leaves[0]):
        statements.append(Statement(FORECAST, "forecast.never", {"resource": explanation.primitive}))
    return statements


def _pass_deadlines(world: World) -> Iterator[tuple[World, int, Trial]]:
    """Yield a world before each deadline, the time in ms at which the scheduler notices it, and the trial from then."""
    horizon = world.now + HORIZON_SECONDS
    for _ in range(MAX_RECHECKS):
        decision = run_scheduler(world) if _find_recheck_ms(world) else None
        if decision is None:
            return
        deadline = decision.recheck_by or world.now  # It may have passed without the cluster noticing.
        if deadline > horizon:
            return
        # The periodic runs before the deadline change nothing.
        early = run_until(world, int((deadline - world.start) * 1000) - 1)
        waited = run_until(early.world, _find_recheck_ms(early.world) - 1)
        if _has_failure(early) or _has_failure(waited) or not _find_recheck_ms(waited.world):
            return  # A fault that is still undetected decides what happens first.
        time_ms = _find_recheck_ms(waited.world)
        trial = run_until(waited.world, time_ms, should_settle=True)
        yield world, time_ms, trial
        world = trial.world


def _find_recheck_ms(world: World) -> int:
    """Return the simulated time of the next timed run of the scheduler, or 0."""
    return min((event.time for event in world.agenda if isinstance(event.data, RecheckDue)), default=0)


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
    old_ids = _list_applying_locations(before, name)
    new_ids = _list_applying_locations(trial.world, name)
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
