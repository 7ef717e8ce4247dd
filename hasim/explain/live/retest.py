"""Tests of whether the fault behind a recorded failure still exists."""

from __future__ import annotations

import re
from dataclasses import dataclass, replace
from shlex import quote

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
    """Clean up a primitive on a copy of the world and send it to a node. Return None if it does not get to run."""
    cluster = unpack_cached(viewpoint.cib, int(world.now), world.timezone)
    leaf = next((leaf for leaf in cluster.leaves() if leaf.configured_id == resource), None)
    if leaf is None or (host := cluster.node(node)) is None or not host.online:
        return None
    lines = [f"crm_resource --cleanup --resource {resource} --node {node}"]
    lines += [f"crm_standby --node {node} --delete"] if host.standby else []
    failures = (item for item in cluster.failures if item.resource.configured_id == resource and item.node is host)
    must_stop = any(item.operation.operation == "stop" for item in failures)
    lines += [] if must_stop else _list_enabling_commands(leaf, host)
    if leaf.in_clone is None and leaf.bundle is None:
        others = (other.name for other in cluster.nodes if other is not host and other.online)
        lines.append(f"crm_resource --clear --resource {leaf.top.id}")
        lines += (f"crm_resource --ban --resource {leaf.top.id} --node {other}" for other in others)
    steps = [TrialStep(viewpoint.node, "; ".join(lines))]
    if must_stop:
        steps.append(TrialStep(viewpoint.node, f"crm_standby --node {node} --update on"))
    trial = run_trial(world, steps)
    result = _judge_trial(trial, leaf, node, must_stop=must_stop)
    decisive = _list_decisive_failures(trial, resource, node, must_stop=must_stop)
    for failed in decisive[:1] if result and result.error is None else ():
        if failed.status == TIMED_OUT and (found := _extend_timeout(leaf, failed)):
            longer, setting = changes.adapt_changes([found[0]], viewpoint.cib)[0], found[1]
            trial = run_trial(world, [TrialStep(viewpoint.node, longer.low), *steps])
            remaining = _list_decisive_failures(trial, resource, node, must_stop=must_stop)
            is_probed = (failed.operation, failed.interval) == ("monitor", 0) and trial.list_results(resource, node)
            if (is_probed and not remaining) or _judge_trial(trial, leaf, node, must_stop=must_stop) == Retest():
                return Retest(longer, Observation("timeout", setting) if setting else None)
    return result


def _extend_timeout(leaf: Primitive, failed: OperationResultRecord) -> tuple[RemedyChange, str] | None:
    """Return a change that gives an operation much more time, and the setting that limits it now, if there is one."""
    operation = leaf.operation_by_key.get((failed.operation, failed.interval))
    monitors = [key for key in leaf.operation_by_key if key[0] == "monitor"]
    if operation is None and failed.operation == "monitor" and monitors:
        shortest = leaf.operation_by_key[min(monitors)]  # A probe inherits the timeout of the most frequent monitor.
        operation = shortest if shortest.get("timeout") else None
    own = operation.get("timeout") if operation is not None else None
    defaults = (pair for block in leaf.cluster.cib.configuration.all("op_defaults") for pair in block.walk())
    default = next((pair.get("value") for pair in defaults if pair.get("name") == "timeout"), None)
    seconds = max(GENEROUS_TIMEOUT_S, 2 * parse_duration(own or default) // 1000)
    if operation is not None:
        setting = f"op {failed.operation} timeout={own}" if own else ""
        return changes.extend_timeout(leaf.configured_id, operation, seconds), setting
    return (changes.extend_default_timeout(seconds), f"op_defaults timeout={default}") if default else None


def _list_enabling_commands(leaf: Primitive, host: Node) -> list[str]:
    """Return the commands that lift the requests under which the cluster would not start a primitive on a node."""
    options = leaf.cluster.options
    properties = {"maintenance-mode": options.maintenance_mode, "stop-all-resources": options.stop_all_resources}
    lines = [f"crm_attribute --name {name} --update false" for name, is_set in properties.items() if is_set]
    lines += [f"crm_attribute --node {host.name} --name maintenance --update false"] if host.maintenance else []
    for resource in iter_lineage(leaf):
        wanted = {"target-role": "Started"} if Role.parse(resource.meta.get("target-role")) is Role.STOPPED else {}
        wanted |= {} if resource.managed else {"is-managed": "true", "maintenance": "false"}
        command = f"crm_resource --force --meta --resource {resource.configured_id}"
        lines += (f"{command} --set-parameter {name} --parameter-value {value}" for name, value in wanted.items())
    return list(dict.fromkeys(lines))


def _list_decisive_failures(trial: Trial, resource: str, node: str, *, must_stop: bool) -> list[OperationResultRecord]:
    """Return the failures that decide a retest. After a failed stop, a probe may only trip over what the stop left."""
    failures = trial.list_failures(resource, node)
    return [
        item
        for item in failures
        if not (must_stop and (item.operation, item.interval, item.rc, item.status) == _PROBE_ERROR)
    ]


def _judge_trial(trial: Trial, leaf: Primitive, node: str, *, must_stop: bool) -> Retest | None:
    name, world = leaf.configured_id, trial.world
    if (failed := next(iter(_list_decisive_failures(trial, name, node, must_stop=must_stop)), None)) is None:
        done = {
            item.operation for item in trial.list_results(name, node) if item.interval or item.operation != "monitor"
        }
        return Retest() if done & ({"stop"} if must_stop else {"start", "monitor"}) else None
    logged = read_logged_error(world, leaf, node, failed.operation, failed.reason)
    error = failed.observation or (Observation("error", logged) if logged else None)
    text = error.text if error else describe_result(failed.rc, failed.status, failed.reason).rstrip(".!")
    command = ""
    if failed.status == AGENT_MISSING and leaf.agent_class == "ocf":
        key, text = "install.agent", f"ocf:{leaf.provider}:{leaf.type}"
    elif "Cannot assign requested address" in text and (provider := _find_address_resource(leaf, text)):
        key, text, error = "repair.order", provider, Observation("bind", provider)
    elif failed.operation == "start" and (provider := find_later_storage(leaf, failed.rc)):
        key, text, error = "repair.order", provider, Observation("storage-order", provider)
    elif error and error.kind.startswith("status."):
        key = "repair.testregex" if error.kind == "status.200" else "repair.status"
    elif error and error.kind == "subnet":
        key = "repair.subnet"
    elif error and error.kind == "directory":
        key, command = "repair.directory", f"mkdir -p {quote(text)}"
    else:
        key = "repair.manually" if error or (failed.reason and failed.status != TIMED_OUT) else "repair.unknown"
    fields = {"node": node, "resource": name, "text": text}
    return Retest(changes.advise(key, fields, lambda cib: cib, command), error)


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
