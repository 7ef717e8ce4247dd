"""Tests of whether the fault behind a recorded failure still exists."""

from __future__ import annotations

from dataclasses import dataclass, replace

from hasim.cib.duration import parse_duration
from hasim.cluster.observation import Observation
from hasim.cluster.status.cluster_status import unpack_cached
from hasim.cluster.status.viewpoint import Viewpoint, find_viewpoint
from hasim.cluster.world import World
from hasim.core.resource import Primitive
from hasim.explain.causes.agent_error import read_logged_error
from hasim.explain.reason_text import AGENT_MISSING, NOT_INSTALLED, TIMED_OUT, describe_result
from hasim.explain.remedies import RemedyChange, changes
from hasim.explain.trial import Trial, TrialStep, run_trial

GENEROUS_TIMEOUT_S = 120
"""The least timeout with which an operation that timed out is tried again."""


@dataclass(frozen=True, slots=True)
class Retest:
    """The result of running a resource on a node again after a cleanup.

    `repair` is None if the resource worked. `error` is what its agent saw, if anything.
    """

    repair: RemedyChange | None = None
    error: Observation | None = None


def retest_failure(world: World, viewpoint: Viewpoint, resource: str, node: str) -> Retest | None:
    """Clean up a primitive on a copy of the world and send it to a node. Return None if it does not get to run."""
    cluster = unpack_cached(viewpoint.cib, int(world.now), world.timezone)
    leaf = next((leaf for leaf in cluster.leaves() if leaf.configured_id == resource), None)
    if leaf is None or (host := cluster.node(node)) is None or not host.online:
        return None
    lines = [f"crm_resource --cleanup --resource {resource} --node {node}"]
    lines += [f"crm_standby --node {node} --delete"] if host.standby else []
    if leaf.in_clone is None and leaf.bundle is None:
        others = (other.name for other in cluster.nodes if other is not host and other.online)
        lines.append(f"crm_resource --clear --resource {leaf.top.id}")
        lines += (f"crm_resource --ban --resource {leaf.top.id} --node {other}" for other in others)
    step = TrialStep(viewpoint.node, "; ".join(lines))
    trial = run_trial(world, [step])
    result = _judge_trial(trial, leaf, node)
    failed = next((item for item in trial.list_results(resource, node) if item.failed), None)
    if result and failed and failed.status == TIMED_OUT and result.error is None:
        operation = leaf.operation_by_key.get((failed.operation, failed.interval))
        if operation is not None:
            old = operation.get("timeout")
            seconds = max(GENEROUS_TIMEOUT_S, 2 * parse_duration(old) // 1000)
            longer = changes.adapt_changes([changes.extend_timeout(resource, operation, seconds)], viewpoint.cib)[0]
            trial = run_trial(world, [step._replace(line=f"{longer.low}; {step.line}")])
            if _judge_trial(trial, leaf, node) == Retest():
                return Retest(longer, Observation("timeout", f"op {failed.operation} timeout={old}") if old else None)
    return result


def _judge_trial(trial: Trial, leaf: Primitive, node: str) -> Retest | None:
    name, world = leaf.configured_id, trial.world
    results = trial.list_results(name, node)
    failed = next((item for item in results if item.failed), None)
    if failed is None:
        has_run = any(item.operation == "start" or (item.interval and not item.rc) for item in results)
        return Retest() if has_run and find_viewpoint(world) else None
    logged = read_logged_error(world, leaf, node, failed.operation, failed.reason)
    error = failed.observation or (Observation("error", logged) if logged else None)
    text = error.text if error else describe_result(failed.rc, failed.status, failed.reason).rstrip(".!")
    if failed.status == AGENT_MISSING and leaf.agent_class == "ocf":
        key, text = "install.agent", f"ocf:{leaf.provider}:{leaf.type}"
    elif error and error.kind.startswith("status."):
        key = "repair.status"
    else:
        key = "install.manually" if failed.rc == NOT_INSTALLED else "repair.manually"
    return Retest(changes.advise(key, {"node": node, "resource": name, "text": text}, lambda cib: cib), error)


def convert_cleanup(change: RemedyChange, retest: Retest) -> tuple[RemedyChange, ...]:
    """Return what a cleanup or repair has to be: the cleanup alone, a manual repair, or a change and the cleanup."""
    cleanup = replace(change, key="cleanup", fields={name: change.fields[name] for name in ("resource", "node")})
    if retest.repair is None:
        return (cleanup,)
    return (retest.repair, cleanup) if retest.repair.crm else (retest.repair,)
