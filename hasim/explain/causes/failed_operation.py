"""Failed operations as causes, and what helps against them."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

from hasim.cib import Cib
from hasim.cib.duration import parse_duration
from hasim.cib.score import score_text
from hasim.explain.cause import Cause
from hasim.explain.causes.missing_constraint import lacked
from hasim.explain.remedies import changes
from hasim.explain.remedies.candidates import Finder
from hasim.explain.wording import NOT_INSTALLED, TIMED_OUT, result_of
from hasim.pacemaker.scheduler.cluster import Cluster, FailedOperation
from hasim.pacemaker.scheduler.node import Node
from hasim.pacemaker.scheduler.placement.node_criteria import failures
from hasim.pacemaker.scheduler.resource import Primitive, Resource
from hasim.pacemaker.scheduler.scores import ScoreCause


@dataclass(frozen=True, slots=True)
class Failures:
    """The causes that have to do with failed operations."""

    cluster: Cluster
    cib: Cib
    finder: Finder

    def of(self, failure: FailedOperation, key: str, **more: str) -> Cause:
        """A failed operation as a cause; `key` selects its message."""
        operation, node = failure.operation, failure.node
        result = result_of(operation.rc, operation.status, operation.exit_reason)
        mends = self._mends(failure, result)
        fields = {"resource": failure.resource.name, "operation": operation.operation, "result": result, **more}
        if missed := lacked(self.cluster, failure):
            other, missing = missed
            mends = (self._follow(failure.resource, other, missing), *mends)
            kinds = ", ".join(tag.removeprefix("rsc_") for tag in missing)
            key, fields = "alone", fields | {"other": other.configured_id, "missing": kinds}
        return Cause(key, fields, mends[-1].edit, (node.name,), mends, elements=(operation.id,))

    def _follow(self, leaf: Primitive, other: Resource, missing: tuple[str, ...]) -> changes.Change:
        """The missing constraints between a resource and another that it needs, then a clean-up of all its failures."""
        name = leaf.configured_id
        failed = [each for each in self.cluster.failures if each.resource.configured_id == name]
        cleaned = changes.together([self.finder.cleanup(each.resource, each.node) for each in failed])
        return changes.follow(self.cib, leaf.top.configured_id, other.configured_id, missing, name, cleaned)

    def _mends(self, failure: FailedOperation, result: str) -> tuple[changes.Change, ...]:
        """The remedies for a failed operation: a longer timeout if it timed out, and a repair with a clean-up."""
        operation, leaf = failure.operation, failure.resource
        cleanup = self.finder.cleanup(leaf, failure.node)
        mends = [changes.repair(cleanup, result, missing=operation.rc == NOT_INSTALLED)]
        configured = leaf.operation_by_key.get((operation.operation, operation.interval_ms))
        if operation.status == TIMED_OUT and configured is not None:
            seconds = 2 * (parse_duration(configured.get("timeout")) or 20_000) // 1000
            mends.insert(0, changes.timeout(leaf.configured_id, configured, seconds))
        return tuple(mends)

    def too_many(self, owner: Resource, node: Node) -> Cause:
        """The cause that a resource has failed on a node as often as its migration-threshold allows."""
        leaf = next((each for each in owner.leaves() if failures(each, node)), next(owner.leaves()))
        seen = [each for each in self.cluster.failures if each.node is node and each.resource.name == leaf.name]
        mend = self.finder.cleanup(leaf, node)
        if seen:
            last = seen[0].operation
            result = result_of(last.rc, last.status, last.exit_reason)
            mend = changes.repair(mend, result, missing=last.rc == NOT_INSTALLED)
        count, most = score_text(failures(leaf, node)), score_text(leaf.migration_threshold)
        key = "start-failed" if any(each.operation.operation == "start" for each in seen) else "failures"
        fields = {"resource": leaf.name, "count": count, "threshold": most}
        ids = [each.operation.id for each in seen]
        return Cause(key, fields, mend.edit, (node.name,), (mend,), elements=("migration-threshold", *ids))

    def banned_by(self, cause: ScoreCause, owner: Resource, node: Node) -> Iterator[Cause]:
        """The failures because of which a resource is kept off a node, whatever its threshold."""
        names = {leaf.name for leaf in owner.top.leaves()}
        found = [each for each in self.cluster.failures if each.resource.name in names]
        exact = [each for each in found if each.operation.id == cause.id] or [e for e in found if e.node is node]
        for each in exact:
            key = "not-installed" if each.operation.rc == NOT_INSTALLED else "failed"
            yield self.of(each, key)
