"""Failed operations as causes, and what helps against them."""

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
    """The causes that have to do with failed operations."""

    cluster: WorkingSet
    cib: Cib
    candidates: CandidateGenerator

    def blame_operation(self, failure: FailedOperation, key: str, **more: str) -> Cause:
        """A failed operation as a cause; `key` selects its message."""
        operation, node = failure.operation, failure.node
        result = describe_result(operation.rc, operation.status, operation.exit_reason)
        mends = self._suggest_repairs(failure, result)
        fields = {"resource": failure.resource.name, "operation": operation.operation, "result": result, **more}
        if missed := find_missing_constraints(self.cluster, failure):
            other, missing = missed
            mends = (self._suggest_constraints(failure.resource, other, missing), *mends)
            kinds = ", ".join(tag.removeprefix("rsc_") for tag in missing)
            key, fields = "alone", fields | {"other": other.configured_id, "missing": kinds}
        return Cause(key, fields, mends[-1].edit, (node.name,), mends, elements=(operation.id,))

    def _suggest_constraints(self, leaf: Primitive, other: Resource, missing: tuple[str, ...]) -> changes.RemedyChange:
        """The missing constraints between a resource and another that it needs, then a clean-up of all its failures."""
        name = leaf.configured_id
        failed = [each for each in self.cluster.failures if each.resource.configured_id == name]
        cleaned = changes.combine_edits([self.candidates.suggest_cleanup(each.resource, each.node) for each in failed])
        return changes.add_dependency(self.cib, leaf.top.configured_id, other.configured_id, missing, name, cleaned)

    def _suggest_repairs(self, failure: FailedOperation, result: str) -> tuple[changes.RemedyChange, ...]:
        """The remedies for a failed operation: a longer timeout if it timed out, and a repair with a clean-up."""
        operation, leaf = failure.operation, failure.resource
        cleanup = self.candidates.suggest_cleanup(leaf, failure.node)
        mends = [changes.repair(cleanup, result, missing=operation.rc == NOT_INSTALLED)]
        configured = leaf.operation_by_key.get((operation.operation, operation.interval_ms))
        if operation.status == TIMED_OUT and configured is not None:
            seconds = 2 * (parse_duration(configured.get("timeout")) or 20_000) // 1000
            mends.insert(0, changes.extend_timeout(leaf.configured_id, configured, seconds))
        return tuple(mends)

    def blame_threshold(self, owner: Resource, node: Node) -> Cause:
        """The cause that a resource has failed on a node as often as its migration-threshold allows."""
        leaf = next((each for each in owner.leaves() if failures(each, node)), next(owner.leaves()))
        seen = [each for each in self.cluster.failures if each.node is node and each.resource.name == leaf.name]
        mend = self.candidates.suggest_cleanup(leaf, node)
        if seen:
            last = seen[0].operation
            result = describe_result(last.rc, last.status, last.exit_reason)
            mend = changes.repair(mend, result, missing=last.rc == NOT_INSTALLED)
        count, most = format_score(failures(leaf, node)), format_score(leaf.migration_threshold)
        key = "start-failed" if any(each.operation.operation == "start" for each in seen) else "failures"
        fields = {"resource": leaf.name, "count": count, "threshold": most}
        ids = [each.operation.id for each in seen]
        return Cause(key, fields, mend.edit, (node.name,), (mend,), elements=("migration-threshold", *ids))

    def find_banning_failures(self, cause: ScoreCause, owner: Resource, node: Node) -> Iterator[Cause]:
        """The failures because of which a resource is kept off a node, whatever its threshold."""
        names = {leaf.name for leaf in owner.top.leaves()}
        found = [each for each in self.cluster.failures if each.resource.name in names]
        exact = [each for each in found if each.operation.id == cause.id] or [e for e in found if e.node is node]
        for each in exact:
            key = "not-installed" if each.operation.rc == NOT_INSTALLED else "failed"
            yield self.blame_operation(each, key)
