"""Try the cleanup of a recorded failure, which shows whether its fault still exists and what would repair it."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from shlex import quote

from hasim.core.cib import Cib, Element
from hasim.core.cib.duration import parse_duration
from hasim.core.cib.edits.nvpairs import find_pairs
from hasim.core.cib.value_parsing import is_true
from hasim.core.node import Node
from hasim.core.resource import Group, Primitive
from hasim.core.roles import Role
from hasim.core.scheduler.resource_attributes import get_parameters
from hasim.explain.advice.propose_installations import suggest_installation
from hasim.explain.causes.agent_error import read_logged_error
from hasim.explain.causes.failed_operation import list_missing_constraints
from hasim.explain.cluster_copy import Trial, TrialStep, is_failure, run_trial
from hasim.explain.mistakes.dependencies import find_later_storage
from hasim.explain.remedies import RemedyChange, changes
from hasim.explain.remedies.candidates import iter_lineage
from hasim.explain.runtime_facts import unpack_now
from hasim.explain.scheduling.reason_text import AGENT_MISSING, NOT_INSTALLED, TIMED_OUT, describe_result
from hasim.explain.scheduling.transition_prediction import resolve_primitives, select_instances, strip_instance
from hasim.explain.scheduling.what_if import keep_cib
from hasim.simulator.engine import EventRecord
from hasim.simulator.stack.agents import ocf
from hasim.simulator.stack.agents.base import find_agent
from hasim.simulator.stack.observation import Observation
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

    `repairs` is empty if the resource worked. `error` is what its agent saw, if anything.
    """

    repairs: tuple[RemedyChange, ...] = ()
    error: Observation | None = None


class CleanupTester:
    """Retests the failures of one world, each at most once."""

    def __init__(self, world: World, records: Sequence[EventRecord], viewpoint: Viewpoint | None) -> None:
        self._world = world
        self._records = records
        self._viewpoint = viewpoint
        self._retests: dict[tuple[str, str], Retest | None] = {}

    @cached_property
    def simulated_failures(self) -> set[tuple[str, str]]:
        """The failures that happened in the simulation. An imported one says nothing about the simulated machines."""
        records = (*self._world.setup_transitions, *self._records)
        failed = (item for item in records if isinstance(item, OperationResultRecord) and is_failure(item))
        return {(strip_instance(item.resource), item.node) for item in failed}

    def retest(self, change: RemedyChange) -> Retest | None:
        """Test the failure that a change cleans up. Return None for other changes, and if the test tells nothing."""
        resource = change.fields.get("resource", "")
        node = change.fields.get("node", "")
        is_testable = change.key in changes.CLEANUPS and (resource, node) in self.simulated_failures
        if not is_testable or self._viewpoint is None:
            return None
        if (resource, node) not in self._retests:
            self._retests[resource, node] = retest_failure(self._world, self._viewpoint, resource, node)
        return self._retests[resource, node]


def retest_failure(
    world: World, viewpoint: Viewpoint, resource: str, node: str, *, must_stop: bool = False
) -> Retest | None:
    """Clean up a primitive on a copy of the world and send it to a node. Return None if it does not get to run.

    With `must_stop`, or if it has failed to stop on that node, the stop is tested instead of the start.
    """
    cluster = unpack_now(viewpoint.cib, world)
    instances = select_instances(cluster, resource)
    host = cluster.node(node)
    if not instances or host is None or not host.online:
        return None
    leaf = instances[0]
    must_stop = must_stop or _has_failed_to_stop(leaf, host)
    steps = _list_retest_steps(leaf, host, viewpoint.node, must_stop=must_stop)
    trial = run_trial(world, steps)
    failures = _list_decisive_failures(trial, resource, node, must_stop=must_stop)
    if not failures:
        # A Retest without repairs means that the resource works again.
        return Retest() if _has_run(trial, resource, node, must_stop=must_stop) else None
    failed = failures[0]
    error = _find_error(trial.world, leaf, failed)

    # The fault persists. Repeat the trial after each change of the configuration that may repair it.
    was_probe = failed.operation == "monitor" and not failed.interval
    for change, reason in _iter_repairs(leaf, failed, error):
        (repair,) = changes.adapt_changes([change], viewpoint.cib)
        repair_step = TrialStep(viewpoint.node, line=repair.low)
        repaired = run_trial(world, [repair_step, *steps])
        # The absence of failures only counts if the operation has run again.
        has_probed = was_probe and repaired.list_results(resource, node)
        has_run = has_probed or _has_run(repaired, resource, node, must_stop=must_stop)
        if has_run and not _list_decisive_failures(repaired, resource, node, must_stop=must_stop):
            return Retest(repairs=(repair,), error=reason)
    return _suggest_repair(world, leaf, failed, error)


def _has_failed_to_stop(leaf: Primitive, host: Node) -> bool:
    for failure in leaf.cluster.failures:
        is_own = failure.resource.configured_id == leaf.configured_id and failure.node is host
        if is_own and failure.operation.operation == "stop":
            return True
    return False


def _list_retest_steps(leaf: Primitive, host: Node, admin_node: str, *, must_stop: bool) -> list[TrialStep]:
    """Return the steps that clean up a primitive, force it onto a node and, if `must_stop`, stop it there."""
    cleanup = f"crm_resource --cleanup --resource {leaf.configured_id}"
    exit_statuses = [failure.operation.rc for failure in leaf.cluster.failures if failure.resource.top is leaf.top]
    # "Not configured" on any node stops an anonymous clone everywhere, so the cleanup must then cover every node.
    is_stopped_everywhere = leaf.in_clone and ocf.NOT_CONFIGURED in exit_statuses
    if not is_stopped_everywhere:
        cleanup += f" --node {host.name}"
    lines = [cleanup]
    if host.standby:
        lines.append(f"crm_standby --node {host.name} --delete")
    if not _has_failed_to_stop(leaf, host):
        lines += _list_enabling_commands(leaf, host)
    # A single resource is forced onto the node by banning it from the others.
    if leaf.in_clone is None and leaf.bundle is None:
        lines.append(f"crm_resource --clear --resource {leaf.top.id}")
        for other in leaf.cluster.nodes:
            if other is not host and other.online:
                lines.append(f"crm_resource --ban --resource {leaf.top.id} --node {other.name}")
    steps = [TrialStep(admin_node, "; ".join(lines))]
    if must_stop:
        # Standby makes the cluster stop it. Any member ("") runs this, since `admin_node` may have been fenced by then.
        steps.append(TrialStep("", f"crm_standby --node {host.name} --update on"))
    return steps


def _iter_repairs(
    leaf: Primitive, failed: OperationResultRecord, error: Observation | None
) -> Iterator[tuple[RemedyChange, Observation | None]]:
    """Yield the configuration changes that may let a failed operation succeed, each with the error that it implies."""
    # A timeout without an error from the agent may only mean that the operation needs more time.
    if error is None and failed.status == TIMED_OUT:
        change, setting = _extend_timeout(leaf, failed)
        too_short = Observation("timeout", setting) if setting else None
        yield change, too_short
    # Make it start after an address or storage that it needs: by the order in their group, or else by constraints.
    for other, reason in _iter_prerequisites(leaf, failed, error):
        name = leaf.configured_id
        cib = leaf.cluster.cib
        if isinstance(leaf.parent, Group) and other.parent is leaf.parent:
            yield changes.move_before(leaf.parent.configured_id, other.configured_id, name), reason
        elif other.top is not leaf.top:
            missing = list_missing_constraints(cib, leaf, other)
            yield changes.add_dependency(cib, leaf.top.id, other.top.id, missing, failed=name, cleanup=keep_cib), reason


def _iter_prerequisites(
    leaf: Primitive, failed: OperationResultRecord, error: Observation | None
) -> Iterator[tuple[Primitive, Observation]]:
    """Yield the floating address or the storage that may have been missing when a primitive failed."""
    if error and "Cannot assign requested address" in error.text:
        # Find the IPv4 addresses in an error such as "could not bind to address 192.0.2.10:80".
        wanted = re.findall(r"\d+(?:\.\d+){3}", error.text)
        addresses = [other for other in leaf.cluster.leaves() if other.type in FLOATING_IPV4_AGENTS]
        for address in addresses:
            # Not every server says which address it wanted.
            if not wanted or get_parameters(address).get("ip") in wanted:
                yield address, Observation("bind", address.configured_id)
    if failed.operation == "start":
        storage = find_later_storage(leaf, failed.rc)
        if storage:
            yield resolve_primitives(leaf.cluster, storage)[0], Observation("storage-order", storage)


def _extend_timeout(leaf: Primitive, failed: OperationResultRecord) -> tuple[RemedyChange, str]:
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
    return changes.add_timeout(leaf.cluster.cib, leaf.configured_id, failed.operation, GENEROUS_TIMEOUT_S), ""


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
    matches = find_pairs(cib.op_defaults, "meta_attributes", "timeout")
    return matches[0].value if matches else None


def _choose_timeout_s(current: str | None) -> int:
    """Return a generous timeout in seconds, at least twice the current one."""
    return max(GENEROUS_TIMEOUT_S, 2 * parse_duration(current) // 1000)


def _list_enabling_commands(leaf: Primitive, host: Node) -> list[str]:
    """Return the commands that undo the settings, such as maintenance, that keep a primitive from being started."""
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
    """Return a retest's failures. A test of the stop ignores probe errors, which the earlier failed stop may cause."""
    failures = trial.list_failures(resource, node)
    if not must_stop:
        return failures
    return [item for item in failures if (item.operation, item.interval, item.rc, item.status) != _PROBE_ERROR]


def _has_run(trial: Trial, resource: str, node: str, *, must_stop: bool) -> bool:
    """Return whether the operation that a retest is about has run on a node."""
    expected = ("stop",) if must_stop else ("start", "monitor")
    results = trial.list_results(resource, node)
    return any(item.operation in expected and (item.interval or item.operation != "monitor") for item in results)


def _find_error(world: World, leaf: Primitive, failed: OperationResultRecord) -> Observation | None:
    """Return what the agent saw when an operation failed, or else the error in the service's log."""
    if failed.observation is not None:
        return failed.observation
    logged = read_logged_error(world, leaf, failed.node, failed.operation, failed.reason)
    return Observation("error", logged) if logged else None


def _suggest_repair(world: World, leaf: Primitive, failed: OperationResultRecord, error: Observation | None) -> Retest:
    """Return the repair for an operation that has failed again, and that no change of the configuration has helped."""

    def advise(key: str, text: str, command: str = "") -> tuple[RemedyChange]:
        fields = {"node": failed.node, "resource": leaf.configured_id, "text": text}
        return (changes.advise(key, fields, keep_cib, command),)

    text = error.text if error else describe_result(failed.rc, failed.status, failed.reason).rstrip(".!")

    # Software is missing.
    if failed.rc == NOT_INSTALLED or failed.status == AGENT_MISSING:
        missing = leaf.type if failed.status == AGENT_MISSING else text
        installation = suggest_installation(world, failed.node, missing)
        if installation:
            return Retest(installation, error)
    if failed.status == AGENT_MISSING and leaf.agent_class == "ocf":
        return Retest(advise("install.agent", f"ocf:{leaf.provider}:{leaf.type}"), error)

    # An address or storage was not there yet. It is only named if there is exactly one candidate.
    reasons = {reason for _, reason in _iter_prerequisites(leaf, failed, error)}
    if len(reasons) == 1:
        (reason,) = reasons
        return Retest(advise("repair.order", reason.text), reason)

    # Otherwise, the kind of error selects the advice. Depending on it, `text` is a path, a URL, or other detail.
    error_kind = error.kind if error else ""
    if error_kind == "directory":
        return Retest(advise("repair.directory", text, f"mkdir -p {quote(text)}"), error)
    if error_kind == "status.200":  # The status page was served, but did not match the agent's testregex.
        return Retest(advise("repair.testregex", text), error)
    kind, _, _ = error_kind.partition(".")
    if kind in ("status", "subnet", "unit-timeout"):
        return Retest(advise(f"repair.{kind}", text), error)
    return Retest(_suggest_clone(leaf) or advise("repair.manually", text), error)


def _suggest_clone(leaf: Primitive) -> tuple[RemedyChange, ...]:
    """Suggest the promotable clone or the notifications that a primitive lacks, if its agent has their actions."""
    agent = find_agent(leaf.agent_class, leaf.provider or "", leaf.type)
    if agent is None or not {"promote", "notify"} <= agent.actions().keys():
        return ()
    if not leaf.top.promotable:
        clone = leaf.top.id if leaf.in_clone else ""
        return (changes.make_promotable(leaf.cluster.cib, leaf.configured_id, clone),)
    if not is_true(leaf.top.meta.get("notify")):
        return (changes.set_meta_attribute(leaf.top.id, "notify", "true"),)
    return ()


def convert_cleanup(change: RemedyChange, retest: Retest) -> tuple[RemedyChange, ...]:
    """Return the steps that replace a proposed cleanup or repair, given a retest of the failure.

    A cleanup is enough if the resource works again. Otherwise, the repairs from the retest come first.
    """
    fields = {"resource": change.fields["resource"], "node": change.fields["node"]}
    cleanup = replace(change, key="cleanup", fields=fields)
    if not retest.repairs:
        return (cleanup,)
    # A manual repair already tells the user to clean up, and the commands of "colocate" end with a cleanup.
    if all(repair.is_manual or repair.key == "colocate" for repair in retest.repairs):
        return retest.repairs
    if retest.repairs[0].key == "repair.directory":  # The directory is created on this node only.
        return *retest.repairs, cleanup
    # The repair applies to all nodes, so a failure that is left on another node would only prevent a failover.
    return *retest.repairs, changes.clean_up_everywhere(change.fields["resource"])
