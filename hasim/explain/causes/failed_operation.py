"""Causes and remedies for failed operations."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

from hasim.cib import Cib
from hasim.cib.duration import parse_duration
from hasim.cib.score import format_score
from hasim.explain.cause import Cause
from hasim.explain.causes.missing_constraint import find_missing_constraints
from hasim.explain.remedies import changes
from hasim.explain.remedies.candidates import CandidateGenerator
from hasim.explain.wording import NOT_INSTALLED, TIMED_OUT, describe_result
from hasim.pacemaker.scheduler.cluster import FailedOperation, WorkingSet
from hasim.pacemaker.scheduler.node import Node
from hasim.pacemaker.scheduler.placement.node_criteria import failures
from hasim.pacemaker.scheduler.resource import Primitive, Resource
from hasim.pacemaker.scheduler.scores import ScoreCause


@dataclass(frozen=True, slots=True)
class FailureCauses:
    """Builds the causes for failed operations."""

    cluster: WorkingSet
    cib: Cib
    candidates: CandidateGenerator

    def blame_operation(self, failure: FailedOperation, key: str, **extra_fields: str) -> Cause:
        """Return a failed operation as a cause with the given message key."""
        operation, node = failure.operation, failure.node
        result = describe_result(operation.rc, operation.status, operation.exit_reason)
        fixes = self._suggest_repairs(failure, result)
        fields = {"resource": failure.resource.name, "operation": operation.operation, "result": result, **extra_fields}
        if dependency := find_missing_constraints(self.cluster, failure):
            other, missing = dependency
            fixes = (self._suggest_constraints(failure.resource, other, missing), *fixes)
            kinds = ", ".join(tag.removeprefix("rsc_") for tag in missing)
            key, fields = "alone", fields | {"other": other.configured_id, "missing": kinds}
        return Cause(key, fields, fixes[-1].edit, (node.name,), fixes, elements=(operation.id,))

    def _suggest_constraints(self, leaf: Primitive, other: Resource, missing: tuple[str, ...]) -> changes.RemedyChange:
        """Return a change that adds the missing constraints and cleans up all failures of the resource."""
        name = leaf.configured_id
        failed = [failure for failure in self.cluster.failures if failure.resource.configured_id == name]
        cleanups = changes.combine_edits(
            [self.candidates.suggest_cleanup(failure.resource, failure.node) for failure in failed]
        )
        return changes.add_dependency(self.cib, leaf.top.configured_id, other.configured_id, missing, name, cleanups)

    def _suggest_repairs(self, failure: FailedOperation, result: str) -> tuple[changes.RemedyChange, ...]:
        """Return a repair with a cleanup, preceded by a longer timeout if the operation timed out."""
        operation, leaf = failure.operation, failure.resource
        cleanup = self.candidates.suggest_cleanup(leaf, failure.node)
        fixes = [changes.repair(cleanup, result, missing=operation.rc == NOT_INSTALLED)]
        configured = leaf.operation_by_key.get((operation.operation, operation.interval_ms))
        if operation.status == TIMED_OUT and configured is not None:
            seconds = 2 * (parse_duration(configured.get("timeout")) or 20_000) // 1000
            fixes.insert(0, changes.extend_timeout(leaf.configured_id, configured, seconds))
        return tuple(fixes)

    def blame_threshold(self, owner: Resource, node: Node) -> Cause:
        """Return the cause for a resource that has reached its migration threshold on a node."""
        leaf = next((leaf for leaf in owner.leaves() if failures(leaf, node)), next(owner.leaves()))
        recorded = [
            failure for failure in self.cluster.failures if failure.node is node and failure.resource.name == leaf.name
        ]
        fix = self.candidates.suggest_cleanup(leaf, node)
        if recorded:
            last = recorded[0].operation
            result = describe_result(last.rc, last.status, last.exit_reason)
            fix = changes.repair(fix, result, missing=last.rc == NOT_INSTALLED)
        count, threshold = format_score(failures(leaf, node)), format_score(leaf.migration_threshold)
        key = "start-failed" if any(failure.operation.operation == "start" for failure in recorded) else "failures"
        fields = {"resource": leaf.name, "count": count, "threshold": threshold}
        ids = [failure.operation.id for failure in recorded]
        return Cause(key, fields, fix.edit, (node.name,), (fix,), elements=("migration-threshold", *ids))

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
