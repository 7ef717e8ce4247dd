"""Causes and remedies for failed operations, including starts that failed because a constraint is missing."""

from __future__ import annotations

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
from hasim.explain.cause import Cause, Setting
from hasim.explain.remedies import changes
from hasim.explain.remedies.candidates import CandidateGenerator, iter_lineage, list_referenced_ids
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
    """
    leaf, node, operation = failure.resource, failure.node.name, failure.operation
    prerequisites = read_prerequisites(cluster.cib.configuration).get(leaf.configured_id, ())
    if operation.operation != "start" or any(prerequisite.promoted for prerequisite in prerequisites):
        return None
    for prerequisite in prerequisites:
        ids = {provider.id for provider in prerequisite.on}
        providers = [leaf for leaf in cluster.leaves() if leaf.configured_id in ids]
        if (
            prerequisite.missing.rc != operation.rc
            or not providers
            or any(provider.top is leaf.top for provider in providers)
        ):
            continue
        if any(_has_started_before(cluster.cib, node, provider.attribute_name, operation) for provider in providers):
            continue
        presence = {tag: _check_constraint(cluster.cib, tag, leaf, providers[0]) for tag in _ENDPOINT_ATTRIBUTES}
        missing = tuple(tag for tag, state in presence.items() if state is ConstraintPresence.MISSING)
        if missing and ConstraintPresence.CONFLICTING not in presence.values():
            return providers[0].top, missing
    return None


def _check_constraint(cib: Cib, tag: str, dependent: Resource, primary: Resource) -> ConstraintPresence:
    sides = [{ancestor.configured_id for ancestor in iter_lineage(resource)} for resource in (dependent, primary)]
    presence = ConstraintPresence.MISSING
    for constraint in cib.constraints.all(tag):
        referenced = list_referenced_ids(constraint)
        if not all(referenced & side for side in sides):
            continue
        if _is_mandatory(constraint) and all(
            constraint.get(name) in side for name, side in zip(_ENDPOINT_ATTRIBUTES[tag], sides, strict=True)
        ):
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
    for state in cib.status.all("node_state"):
        for history in state.walk() if state.get("uname") == node else ():
            if history.tag == "lrm_resource" and history.id == resource:
                operations = [HistoryEntry.from_element(entry) for entry in history.all("lrm_rsc_op")]
                successful = [
                    entry
                    for entry in operations
                    if not entry.interval_ms and entry.rc == 0 and entry.operation != "stop"
                ]
                earlier = (entry for entry in successful if entry.last_rc_change <= failure.last_rc_change)
                return any(_get_transition_id(entry) != _get_transition_id(failure) for entry in earlier)
    return False


def _get_transition_id(operation: HistoryEntry) -> str:
    """Return the transition number and DC UUID of an operation."""
    _, _, rest = operation.transition_key.partition(":")
    number, _, rest = rest.partition(":")
    return f"{number}:{rest.partition(':')[2]}"


@dataclass(frozen=True, slots=True)
class FailureCauseBuilder:
    """A builder of causes for failed operations."""

    cluster: WorkingSet
    cib: Cib
    candidates: CandidateGenerator

    def blame_operation(self, failure: FailedOperation, key: str, **extra_fields: str) -> Cause:
        """Return a failed operation as a cause with the given message key."""
        operation, node = failure.operation, failure.node
        result = describe_result(operation.rc, operation.status, operation.exit_reason)
        fixes = self._suggest_repairs(failure, result)
        fields = {"resource": failure.resource.name, "operation": operation.operation, "result": result, **extra_fields}
        if key == "not-installed" and operation.status == AGENT_MISSING and failure.resource.agent_class == "ocf":
            key, fields["agent"] = "no-agent", f"ocf:{failure.resource.provider}:{failure.resource.type}"
        configured = failure.resource.operation_by_key.get((operation.operation, operation.interval_ms))
        policy = configured.get("on-fail") if configured is not None else None
        if key in ("failed", "blocked", "blocked-other") and policy in ("stop", "block"):
            key, fields["policy"] = "failed-policy", policy
        elif key == "failed" and policy == "fence" and not self.cluster.options.fencing_enabled:
            key, fields["policy"] = "failed-policy", "fence (stonith-enabled=false)"
        if dependency := find_missing_constraints(self.cluster, failure):
            other, missing = dependency
            fixes = (self._suggest_constraints(failure.resource, other, missing), *fixes)
            kinds = "/".join(tag.removeprefix("rsc_") for tag in missing)
            key, fields = "missing-constraint", fields | {"other": other.configured_id, "missing": kinds}
        settings = (Setting(_OPTION_BY_KEY[key]),) if key in _OPTION_BY_KEY else ()
        if not settings and policy not in (None, "restart") and policy == failure.on_fail.name.lower():
            settings = (Setting("on-fail", "on-fail", {**fields, "policy": policy}),)
        return Cause(key, fields, fixes[-1].edit, (node.name,), fixes, elements=(operation.id,), settings=settings)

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
        operation, leaf = failure.operation, failure.resource
        cleanup = self.candidates.suggest_cleanup(leaf, failure.node)
        fixes = [changes.repair(cleanup, result)]
        configured = leaf.operation_by_key.get((operation.operation, operation.interval_ms))
        if operation.status == TIMED_OUT and configured is not None:
            seconds = 2 * (parse_duration(configured.get("timeout")) or 20_000) // 1000
            fixes.insert(0, changes.extend_timeout(leaf.configured_id, configured, seconds))
        return tuple(fixes)

    def blame_threshold(self, owner: Resource, node: Node) -> Cause:
        """Return the cause for a resource that has reached its migration threshold on a node."""
        failed = [leaf for leaf in owner.leaves() if count_failures(leaf, node)] or [next(owner.leaves())]
        leaf = next((leaf for leaf in failed if 0 < leaf.migration_threshold <= count_failures(leaf, node)), failed[0])
        recorded = [
            failure for failure in self.cluster.failures if failure.node is node and failure.resource.name == leaf.name
        ]
        fix = self.candidates.suggest_cleanup(leaf, node)
        count, threshold = format_score(count_failures(leaf, node)), format_score(leaf.migration_threshold)
        key, fields = "failures", {"resource": leaf.name, "count": count, "threshold": threshold}
        limit = Setting("migration-threshold")
        expiry = {"resource": leaf.name, "seconds": str(leaf.failure_timeout)}
        timeout = Setting("failure-timeout", "expires" if leaf.failure_timeout else "never-expires", expiry)
        if recorded:
            last = min((failure.operation for failure in recorded), key=lambda entry: entry.operation != "start")
            result = describe_result(last.rc, last.status, last.exit_reason)
            fix = changes.repair(fix, result)
            if last.operation == "start":
                limit = Setting("migration-threshold", "start-counted", fields)
                setting = f"migration-threshold={threshold}"
                if self.cluster.options.start_failure_is_fatal and count == "INFINITY":
                    limit, setting = Setting("start-failure-is-fatal", "start-fatal"), "start-failure-is-fatal=true"
                key, fields = "start-failed", {"resource": leaf.name, "result": result, "setting": setting}
        ids = tuple(failure.operation.id for failure in recorded)
        return Cause(key, fields, fix.edit, (node.name,), (fix,), elements=ids, settings=(limit, timeout))

    def find_banning_failures(self, cause: ScoreCause, owner: Resource, node: Node) -> Iterator[Cause]:
        """Yield the failures that ban a resource from a node regardless of its threshold."""
        names = {leaf.name for leaf in owner.top.leaves()}
        related = [failure for failure in self.cluster.failures if failure.resource.name in names]
        exact = [failure for failure in related if failure.operation.id == cause.id] or [
            failure for failure in related if failure.node is node
        ]
        for failure in exact:
            key = "not-installed" if failure.operation.rc == NOT_INSTALLED else "failed"
            yield self.blame_operation(failure, key)
