"""Tests of whether the fault behind a recorded failure still exists."""

from __future__ import annotations

import re
from dataclasses import dataclass, replace
from shlex import quote

from hasim.core.cib import Cib, Element
from hasim.core.cib.duration import parse_duration
from hasim.core.node import Node
from hasim.core.resource import Primitive
from hasim.core.roles import Role
from hasim.core.scheduler.resource_attributes import get_parameters
from hasim.explain.causes.agent_error import read_logged_error
from hasim.explain.live.trial import Trial, TrialStep, run_trial
from hasim.explain.mistakes.dependencies import find_later_storage
from hasim.explain.remedies import RemedyChange, changes
from hasim.explain.remedies.candidates import iter_lineage
from hasim.explain.scheduling.reason_text import AGENT_MISSING, TIMED_OUT, describe_result
from hasim.simulator.stack.agents import ocf
from hasim.simulator.stack.observation import Observation
from hasim.simulator.stack.status.cluster_status import unpack_cached
from hasim.simulator.stack.status.records import OperationResultRecord
from hasim.simulator.stack.status.service_availability import FLOATING_IPV4_AGENTS
from hasim.simulator.stack.status.viewpoint import Viewpoint
from hasim.simulator.stack.world import World

GENEROUS_TIMEOUT_S = 120
"""The least timeout with which an operation that timed out is tried again."""
_PROBE_ERROR = ("monitor", 0, ocf.ERROR, 0)
"""The operation, interval, exit status, and execution status of a probe that returns a generic error."""


@dataclass(frozen=True, slots=True)
class Retest:
    """The result of running a resource on a node again after a cleanup.

    `repair` is None if the resource worked. `error` is what its agent saw, if anything.
    """

    repair: RemedyChange | None = None
    error: Observation | None = None


def retest_failure(world: World, viewpoint: Viewpoint, resource: str, node: str) -> Retest | None:
    """Clean up a primitive on a copy of the world and send it to a node. Return None if it does not get to run.

    If it has failed to stop on that node, the stop is tested instead of the start.
    """
    cluster = unpack_cached(viewpoint.cib, int(world.now), world.timezone)
    leaf = next((leaf for leaf in cluster.leaves() if leaf.configured_id == resource), None)
    host = cluster.node(node)
    if leaf is None or host is None or not host.online:
        return None
    must_stop = _has_failed_to_stop(leaf, host)
    steps = _list_retest_steps(leaf, host, viewpoint.node, must_stop=must_stop)
    trial = run_trial(world, steps)
    result = _judge_trial(trial, leaf, node, must_stop=must_stop)
    # A timeout without an error from the agent may only mean that the operation needs more time.
    failures = _list_decisive_failures(trial, resource, node, must_stop=must_stop)
    is_unexplained = result is not None and result.error is None
    if is_unexplained and failures and failures[0].status == TIMED_OUT:
        return _retest_with_more_time(world, viewpoint, leaf, failures[0], steps, must_stop=must_stop) or result
    return result


def _has_failed_to_stop(leaf: Primitive, host: Node) -> bool:
    for failure in leaf.cluster.failures:
        is_own = failure.resource.configured_id == leaf.configured_id and failure.node is host
        if is_own and failure.operation.operation == "stop":
            return True
    return False


def _list_retest_steps(leaf: Primitive, host: Node, admin_node: str, *, must_stop: bool) -> list[TrialStep]:
    """Return the steps that clean up a primitive, force it onto a node and, if `must_stop`, stop it there."""
    lines = [f"crm_resource --cleanup --resource {leaf.configured_id} --node {host.name}"]
    if host.standby:
        lines.append(f"crm_standby --node {host.name} --delete")
    if not must_stop:
        lines += _list_enabling_commands(leaf, host)
    # A single resource is forced onto the node by banning it from the others.
    if leaf.in_clone is None and leaf.bundle is None:
        lines.append(f"crm_resource --clear --resource {leaf.top.id}")
        for other in leaf.cluster.nodes:
            if other is not host and other.online:
                lines.append(f"crm_resource --ban --resource {leaf.top.id} --node {other.name}")
    steps = [TrialStep(admin_node, "; ".join(lines))]
    if must_stop:  # Standby makes the cluster stop it.
        steps.append(TrialStep(admin_node, f"crm_standby --node {host.name} --update on"))
    return steps


def _retest_with_more_time(
    world: World,
    viewpoint: Viewpoint,
    leaf: Primitive,
    failed: OperationResultRecord,
    steps: list[TrialStep],
    *,
    must_stop: bool,
) -> Retest | None:
    """Repeat a retest with a longer timeout for the operation that timed out. Return None if that does not help."""
    if (extension := _extend_timeout(leaf, failed)) is None:
        return None
    change, setting = extension
    repair = changes.adapt_changes([change], viewpoint.cib)[0]
    trial = run_trial(world, [TrialStep(viewpoint.node, repair.low), *steps])
    resource, node = leaf.configured_id, failed.node
    was_probe = failed.operation == "monitor" and failed.interval == 0
    remaining = _list_decisive_failures(trial, resource, node, must_stop=must_stop)
    has_passed_probe = was_probe and trial.list_results(resource, node) and not remaining
    has_worked = has_passed_probe or _judge_trial(trial, leaf, node, must_stop=must_stop) == Retest()
    if not has_worked:
        return None
    error = Observation("timeout", setting) if setting else None
    return Retest(repair, error)


def _extend_timeout(leaf: Primitive, failed: OperationResultRecord) -> tuple[RemedyChange, str] | None:
    """Return a change that gives an operation much more time, and the setting that limits it now, if there is one."""
    operation = _find_operation(leaf, failed)
    default = _find_default_timeout(leaf.cluster.cib)
    if operation is not None:
        own_timeout = operation.get("timeout")
        setting = f"op {failed.operation} timeout={own_timeout}" if own_timeout else ""
        timeout_s = _choose_timeout_s(own_timeout or default)
        return changes.extend_timeout(leaf.configured_id, operation, timeout_s), setting
    if default:  # There is no op element to change, so the default is raised.
        return changes.extend_default_timeout(_choose_timeout_s(default)), f"op_defaults timeout={default}"
    return None


def _find_operation(leaf: Primitive, failed: OperationResultRecord) -> Element | None:
    """Return the ``op`` element that sets the timeout of an operation, or that could set it."""
    operation = leaf.operation_by_key.get((failed.operation, failed.interval))
    if operation is not None or failed.operation != "monitor":
        return operation
    # A probe inherits the timeout of the most frequent monitor.
    intervals = [interval for task, interval in leaf.operation_by_key if task == "monitor"]
    if not intervals:
        return None
    monitor = leaf.operation_by_key["monitor", min(intervals)]
    return monitor if monitor.get("timeout") else None


def _find_default_timeout(cib: Cib) -> str | None:
    for block in cib.configuration.all("op_defaults"):
        for pair in block.walk():
            if pair.get("name") == "timeout":
                return pair.get("value")
    return None


def _choose_timeout_s(current: str | None) -> int:
    """Return a generous timeout in seconds, at least twice the current one."""
    return max(GENEROUS_TIMEOUT_S, 2 * parse_duration(current) // 1000)


def _list_enabling_commands(leaf: Primitive, host: Node) -> list[str]:
    """Return the commands that lift the requests under which the cluster would not start a primitive on a node."""
    options = leaf.cluster.options
    properties = {"maintenance-mode": options.maintenance_mode, "stop-all-resources": options.stop_all_resources}
    lines = [f"crm_attribute --name {name} --update false" for name, is_set in properties.items() if is_set]
    if host.maintenance:
        lines.append(f"crm_attribute --node {host.name} --name maintenance --update false")
    for resource in iter_lineage(leaf):
        wanted = {}
        if Role.parse(resource.meta.get("target-role")) is Role.STOPPED:
            wanted["target-role"] = "Started"
        if not resource.managed:
            wanted["is-managed"] = "true"
            wanted["maintenance"] = "false"
        command = f"crm_resource --force --meta --resource {resource.configured_id}"
        lines += (f"{command} --set-parameter {name} --parameter-value {value}" for name, value in wanted.items())
    return list(dict.fromkeys(lines))


def _list_decisive_failures(trial: Trial, resource: str, node: str, *, must_stop: bool) -> list[OperationResultRecord]:
    """Return the failures that decide a retest. After a failed stop, a probe may only trip over what the stop left."""
    failures = trial.list_failures(resource, node)
    if not must_stop:
        return failures
    return [item for item in failures if (item.operation, item.interval, item.rc, item.status) != _PROBE_ERROR]


def _judge_trial(trial: Trial, leaf: Primitive, node: str, *, must_stop: bool) -> Retest | None:
    """Return what a trial shows about a primitive on a node, or None if the operation in question never ran."""
    failures = _list_decisive_failures(trial, leaf.configured_id, node, must_stop=must_stop)
    if failures:
        return _suggest_repair(trial.world, leaf, node, failures[0])
    expected = ("stop",) if must_stop else ("start", "monitor")
    for result in trial.list_results(leaf.configured_id, node):
        is_probe = result.operation == "monitor" and not result.interval
        if result.operation in expected and not is_probe:
            return Retest()  # It worked, so no repair is needed.
    return None


def _suggest_repair(world: World, leaf: Primitive, node: str, failed: OperationResultRecord) -> Retest:
    """Return the repair for an operation that has failed again, and the error that its agent saw.

    Known kinds of errors get specific advice, and the others a manual repair.
    """

    def advise(key: str, text: str, command: str = "") -> RemedyChange:
        fields = {"node": node, "resource": leaf.configured_id, "text": text}
        return changes.advise(key, fields, lambda cib: cib, command)

    # Prefer what the agent saw, then the service's log, and then the bare result of the operation.
    error = failed.observation
    if error is None and (logged := read_logged_error(world, leaf, node, failed.operation, failed.reason)):
        error = Observation("error", logged)
    text = error.text if error else describe_result(failed.rc, failed.status, failed.reason).rstrip(".!")
    if failed.status == AGENT_MISSING and leaf.agent_class == "ocf":
        return Retest(advise("install.agent", f"ocf:{leaf.provider}:{leaf.type}"), error)
    # The service started before the floating address to which it binds.
    if "Cannot assign requested address" in text and (address := _find_address_resource(leaf, text)):
        return Retest(advise("repair.order", address), Observation("bind", address))
    # The service is ordered before the storage that it needs.
    if failed.operation == "start" and (storage := find_later_storage(leaf, failed.rc)):
        return Retest(advise("repair.order", storage), Observation("storage-order", storage))
    if error and error.kind == "directory":
        return Retest(advise("repair.directory", text, f"mkdir -p {quote(text)}"), error)
    return Retest(advise(_choose_manual_repair(failed, error), text), error)


def _choose_manual_repair(failed: OperationResultRecord, error: Observation | None) -> str:
    """Return the message key of the advice for a failure that no command repairs."""
    if error is None:
        has_reason = failed.reason and failed.status != TIMED_OUT
        return "repair.manually" if has_reason else "repair.unknown"
    if error.kind == "status.200":
        return "repair.testregex"
    if error.kind.startswith("status."):
        return "repair.status"
    if error.kind == "subnet":
        return "repair.subnet"
    return "repair.manually"


def _find_address_resource(leaf: Primitive, text: str) -> str:
    """Return the resource whose floating address an error message names, or ""."""
    named = re.findall(r"\d+(?:\.\d+){3}", text)
    addresses = (other for other in leaf.cluster.leaves() if other.type in FLOATING_IPV4_AGENTS)
    return next((other.configured_id for other in addresses if get_parameters(other).get("ip") in named), "")


def convert_cleanup(change: RemedyChange, retest: Retest) -> tuple[RemedyChange, ...]:
    """Return what a cleanup or repair has to be: the cleanup alone, a manual repair, or a change and the cleanup."""
    cleanup = replace(change, key="cleanup", fields={name: change.fields[name] for name in ("resource", "node")})
    if retest.repair is None:
        return (cleanup,)
    return (retest.repair, cleanup) if retest.repair.crm else (retest.repair,)
