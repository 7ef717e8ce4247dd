"""Causes and remedies for failed operations, including starts that failed because a constraint is missing."""

from collections.abc import Iterator
from dataclasses import dataclass
from enum import Enum, auto

from hasim.core.cib import INFINITY, Cib, Element
from hasim.core.cib.duration import parse_duration
from hasim.core.cib.score import format_score, parse_score
from hasim.core.cib.status import HistoryEntry
from hasim.core.node import Node
from hasim.core.resource import Primitive, Resource
from hasim.core.scheduler.placement.node_criteria import count_failures
from hasim.core.scheduler.working_set import FailedOperation, WorkingSet
from hasim.core.scores import ScoreCause
from hasim.explain.cause import Cause
from hasim.explain.remedies import changes
from hasim.explain.remedies.candidates import CandidateGenerator, list_lineage_ids, list_referenced_ids
from hasim.explain.scheduling.reason_text import AGENT_MISSING, NOT_INSTALLED, TIMED_OUT, describe_result
from hasim.simulator.stack.agents.storage_prerequisites import read_prerequisites

_ENDPOINT_ATTRIBUTES = {"rsc_colocation": ("rsc", "with-rsc"), "rsc_order": ("then", "first")}
"""The attributes that name the dependent resource and its prerequisite, by constraint tag."""
_OPTION_BY_KEY = {
    "restarted": "migration-threshold",
    "stop-unfenced": "stonith-enabled",
    **dict.fromkeys(("failed-policy", "failed-fence", "standby-on-fail", "ignored"), "on-fail"),
}
"""The option that chose the response to a failure, by the key of the message that names it."""
_DEFAULT_TIMEOUT_MS = 20_000


class ConstraintPresence(Enum):
    """Whether a mandatory constraint makes a resource depend on another."""

    PRESENT = auto()
    MISSING = auto()
    CONFLICTING = auto()
    """A different constraint relates the two resources."""


def find_missing_constraints(cluster: WorkingSet, failure: FailedOperation) -> tuple[Resource, tuple[str, ...]] | None:
    """Return the prerequisite resource that a failed start lacked, and the tags of the missing constraints.

    Return None if the failure had another cause, the prerequisite may have been running, or a different constraint
    relates the two resources.

    For example, a database that was started without its file system may give (fs, ("rsc_colocation", "rsc_order")).
    """
    leaf = failure.resource
    node = failure.node.name
    operation = failure.operation
    prerequisites = read_prerequisites(cluster.cib.configuration).get(leaf.configured_id, ())
    if operation.operation != "start" or any(prerequisite.promoted for prerequisite in prerequisites):
        return None
    for prerequisite in prerequisites:
        # `on` lists the resources that can provide the storage, and `missing` is the result of a start without it.
        provider_ids = {provider.id for provider in prerequisite.on}
        providers = [other for other in cluster.leaves() if other.configured_id in provider_ids]
        if prerequisite.missing.rc != operation.rc or not providers:
            continue  # The start failed in another way, or no resource provides the prerequisite.
        if any(provider.top is leaf.top for provider in providers):
            continue  # A group needs no constraints between its members.
        if any(_has_started_before(cluster.cib, node, provider.attribute_name, operation) for provider in providers):
            continue
        presence = _check_constraints(cluster.cib, leaf, providers[0])
        missing = tuple(tag for tag, state in presence.items() if state is ConstraintPresence.MISSING)
        if missing and ConstraintPresence.CONFLICTING not in presence.values():
            return providers[0].top, missing
    return None


def list_missing_constraints(cib: Cib, dependent: Resource, primary: Resource) -> list[str]:
    """Return the tags of the mandatory constraints that `dependent` lacks to start after `primary` on the same node."""
    presence = _check_constraints(cib, dependent, primary)
    return [tag for tag, state in presence.items() if state is not ConstraintPresence.PRESENT]


def _check_constraints(cib: Cib, dependent: Resource, primary: Resource) -> dict[str, ConstraintPresence]:
    """Return the presence of the colocation and of the ordering between two resources, by constraint tag."""
    return {tag: _check_constraint(cib, tag, dependent, primary) for tag in _ENDPOINT_ATTRIBUTES}


def _check_constraint(cib: Cib, tag: str, dependent: Resource, primary: Resource) -> ConstraintPresence:
    """Return whether a mandatory constraint with this tag makes `dependent` depend on `primary`."""
    dependent_ids = list_lineage_ids(dependent)
    primary_ids = list_lineage_ids(primary)
    dependent_attribute, primary_attribute = _ENDPOINT_ATTRIBUTES[tag]
    presence = ConstraintPresence.MISSING
    for constraint in cib.constraints.all(tag):
        referenced = list_referenced_ids(constraint)
        if referenced.isdisjoint(dependent_ids) or referenced.isdisjoint(primary_ids):
            continue
        has_right_direction = (
            constraint.get(dependent_attribute) in dependent_ids and constraint.get(primary_attribute) in primary_ids
        )
        if _is_mandatory(constraint) and has_right_direction:
            return ConstraintPresence.PRESENT
        presence = ConstraintPresence.CONFLICTING
    return presence


def _is_mandatory(constraint: Element) -> bool:
    """Return whether an ordering or colocation is mandatory."""
    if constraint.tag == "rsc_order":
        return constraint.get("kind", "Mandatory") == "Mandatory" and constraint.get("score", "1") != "0"
    return (parse_score(constraint.get("score")) or 0) >= INFINITY


def _has_started_before(cib: Cib, node: str, resource: str, failure: HistoryEntry) -> bool:
    """Return whether a resource had started on a node before the failed operation began.

    Timestamps have a resolution of one second, so operations of the same transition count as simultaneous.
    """
    for entry in _read_history(cib, node, resource):
        shows_running = not entry.interval_ms and entry.rc == 0 and entry.operation != "stop"
        is_earlier = entry.last_rc_change <= failure.last_rc_change
        if shows_running and is_earlier and _get_transition_id(entry) != _get_transition_id(failure):
            return True
    return False


def _read_history(cib: Cib, node: str, resource: str) -> list[HistoryEntry]:
    """Return the recorded operations of a resource on a node."""
    for state in cib.status.all("node_state"):
        if state.get("uname") != node:
            continue
        for history in state.walk():
            if history.tag == "lrm_resource" and history.id == resource:
                return [HistoryEntry.from_element(entry) for entry in history.all("lrm_rsc_op")]
    return []


def _get_transition_id(operation: HistoryEntry) -> str:
    """Return the transition number and DC UUID of an operation."""
    # The key has the form action:transition:expected-rc:uuid.
    _, _, after_action = operation.transition_key.partition(":")
    number, _, after_number = after_action.partition(":")
    _, _, uuid = after_number.partition(":")
    return f"{number}:{uuid}"


@dataclass(frozen=True, slots=True)
class FailureCauseBuilder:
    """A builder of causes for failed operations."""

    cluster: WorkingSet
    cib: Cib
    candidates: CandidateGenerator

    def blame_operation(self, failure: FailedOperation, key: str, **extra_fields: str) -> Cause:
        """Return a failed operation as a cause with the given message key, or a more specific one if that applies.

        Each step below may replace the key, so a missing constraint overrides a missing agent and the ``on-fail``
        policy.
        """
        operation = failure.operation
        node = failure.node
        result = describe_result(operation.rc, operation.status, operation.exit_reason)
        fixes = self._suggest_repairs(failure, result)
        fields = {"resource": failure.resource.name, "operation": operation.operation, "result": result, **extra_fields}

        lacks_ocf_agent = operation.status == AGENT_MISSING and failure.resource.agent_class == "ocf"
        if key == "not-installed" and lacks_ocf_agent:
            key = "no-agent"
            fields["agent"] = f"ocf:{failure.resource.provider}:{failure.resource.type}"

        configured = failure.resource.operation_by_key.get((operation.operation, operation.interval_ms))
        policy = configured.get("on-fail") if configured is not None else None
        if key in ("failed", "blocked", "blocked-other") and policy in ("stop", "block"):
            key = "failed-policy"
            fields["policy"] = policy
        elif key == "failed" and policy == "fence" and not self.cluster.options.fencing_enabled:
            key = "failed-policy"
            fields["policy"] = "fence (stonith-enabled=false)"

        dependency = find_missing_constraints(self.cluster, failure)
        if dependency:
            other, missing = dependency
            fixes = (self._suggest_constraints(failure.resource, other, missing), *fixes)
            kinds = "/".join(tag.removeprefix("rsc_") for tag in missing)
            key = "missing-constraint"
            fields |= {"other": other.configured_id, "missing": kinds}

        settings = _name_deciding_options(key, failure, policy)
        cleanup_edit = fixes[-1].edit  # The last fix is always the repair with its cleanup.
        return Cause(key, fields, cleanup_edit, (node.name,), fixes, elements=(operation.id,), settings=settings)

    def _suggest_constraints(self, leaf: Primitive, other: Resource, missing: tuple[str, ...]) -> changes.RemedyChange:
        """Return a change that adds the missing constraints and cleans up all failures of the resource."""
        name = leaf.configured_id
        failed = [failure for failure in self.cluster.failures if failure.resource.configured_id == name]
        cleanups = changes.combine_edits(
            [self.candidates.suggest_cleanup(failure.resource, failure.node) for failure in failed]
        )
        return changes.add_dependency(self.cib, leaf.top.configured_id, other.configured_id, missing, name, cleanups)

    def _suggest_repairs(self, failure: FailedOperation, result: str) -> tuple[changes.RemedyChange, ...]:
        """Suggest a manual repair followed by a cleanup. If the operation timed out, suggest a longer timeout first."""
        operation = failure.operation
        leaf = failure.resource
        cleanup = self.candidates.suggest_cleanup(leaf, failure.node)
        fixes = [changes.repair(cleanup, result)]
        configured = leaf.operation_by_key.get((operation.operation, operation.interval_ms))
        if operation.status == TIMED_OUT and configured is not None:
            timeout_ms = parse_duration(configured.get("timeout")) or _DEFAULT_TIMEOUT_MS
            seconds = 2 * timeout_ms // 1000
            fixes.insert(0, changes.extend_timeout(leaf.configured_id, configured, seconds))
        return tuple(fixes)

    def blame_threshold(self, owner: Resource, node: Node) -> Cause:
        """Return the cause for a resource that has reached its migration threshold on a node.

        The default is to report the fail count. If a start has failed there, report that start instead, with the option
        that turned it into a ban.
        """
        leaf = _find_failed_member(owner, node)
        count = format_score(count_failures(leaf, node))
        threshold = format_score(leaf.migration_threshold)
        local = [failure for failure in self.cluster.failures if failure.node is node]
        recorded = [failure.operation for failure in local if failure.resource.name == leaf.name]
        starts = [entry for entry in recorded if entry.operation == "start"]

        fix = self.candidates.suggest_cleanup(leaf, node)
        result = ""
        if recorded:
            failed = starts[0] if starts else recorded[0]
            result = describe_result(failed.rc, failed.status, failed.exit_reason)
            fix = changes.repair(fix, result)

        # With start-failure-is-fatal, a single failed start sets the fail count to INFINITY.
        is_fatal_start = starts and self.cluster.options.start_failure_is_fatal and count == "INFINITY"
        option = "start-failure-is-fatal" if is_fatal_start else "migration-threshold"
        if starts:
            key = "start-failed"
            value = "true" if is_fatal_start else threshold
            fields = {"resource": leaf.name, "result": result, "setting": f"{option}={value}"}
        else:
            key = "failures"
            fields = {"resource": leaf.name, "count": count, "threshold": threshold}
        ids = tuple(entry.id for entry in recorded)
        return Cause(key, fields, fix.edit, (node.name,), (fix,), elements=ids, settings=(option, "failure-timeout"))

    def find_banning_failures(self, cause: ScoreCause, owner: Resource, node: Node) -> Iterator[Cause]:
        """Yield the failures that ban a resource from a node regardless of its threshold."""
        names = {leaf.name for leaf in owner.top.leaves()}
        related = [failure for failure in self.cluster.failures if failure.resource.name in names]
        # Prefer the operation that the score names to any other failure on the node.
        banning = [failure for failure in related if failure.operation.id == cause.id]
        if not banning:
            banning = [failure for failure in related if failure.node is node]
        for failure in banning:
            key = "not-installed" if failure.operation.rc == NOT_INSTALLED else "failed"
            yield self.blame_operation(failure, key)


def _name_deciding_options(key: str, failure: FailedOperation, policy: str | None) -> tuple[str, ...]:
    """Return the option that chose the response to a failure, if any. `policy` is the configured ``on-fail``."""
    if key in _OPTION_BY_KEY:
        return (_OPTION_BY_KEY[key],)
    is_default = policy in (None, "restart")
    is_applied = policy == failure.on_fail.name.lower()
    return ("on-fail",) if is_applied and not is_default else ()


def _find_failed_member(owner: Resource, node: Node) -> Primitive:
    """Return the first primitive that has reached its threshold on a node, or else has failed there, or else any."""
    failed = [leaf for leaf in owner.leaves() if count_failures(leaf, node)]
    for leaf in failed:
        if 0 < leaf.migration_threshold <= count_failures(leaf, node):
            return leaf
    return failed[0] if failed else next(owner.leaves())
