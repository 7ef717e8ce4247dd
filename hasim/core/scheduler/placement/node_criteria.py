"""Apply stickiness, migration thresholds, and exclusive discovery, which do not depend on other resources.

Corresponds to `apply_stickiness`, `check_failure_threshold`, `pcmk__threshold_reached` and `apply_exclusive_discovery`
in Pacemaker.
"""

from hasim.core.cib.score import INFINITY, format_score
from hasim.core.failcount import index_failure_nodes, is_fail_count
from hasim.core.node import Node
from hasim.core.resource import Primitive, Resource
from hasim.core.scheduler.ban_scores import ban
from hasim.core.scheduler.failure_expiry import apply_failure_timeout
from hasim.core.scheduler.working_set import WorkingSet
from hasim.core.scores import CauseDetail, CauseKind, ResourceDiscovery


def add_stickiness(cluster: WorkingSet) -> None:
    """Add each resource's stickiness to its score on its only active node. Negative stickiness has no effect."""
    for leaf in cluster.leaves():
        if leaf.managed and leaf.stickiness >= 1 and len(leaf.active_on) == 1:
            node = leaf.active_on[0]
            if cluster.options.symmetric or node in leaf.scores:
                cause = cluster.cause(CauseKind.STICKINESS, leaf.stickiness)
                leaf.scores.add(node, leaf.stickiness, cause)


def check_thresholds(cluster: WorkingSet) -> None:
    """Ban resources from nodes where they have reached migration-threshold or are excluded by exclusive discovery."""
    any_exclusive = any(resource.exclusive_discovery for top in cluster.resources for resource in top.walk())
    failure_nodes = index_failure_nodes(cluster)
    # The primitives that may have failures, by top-level resource.
    failed: dict[Resource, list[Primitive]] = {}
    for leaf in cluster.leaves():
        if leaf.launched or leaf in failure_nodes:
            failed.setdefault(leaf.bundle or leaf.top, []).append(leaf)
    candidates = cluster.resources if any_exclusive else failed
    for node in cluster.nodes:
        has_failures = any(is_fail_count(name) for name in node.attributes)
        if not has_failures and not any_exclusive:
            continue
        for resource in candidates:
            if has_failures:
                for leaf in failed.get(resource, ()):
                    if leaf.launched or node in failure_nodes[leaf]:
                        _check_threshold(leaf, node)
            if any_exclusive:
                _check_discovery(resource, node)


def _check_threshold(leaf: Primitive, node: Node) -> None:
    """Ban a resource from a node where it has failed too often, unless those failures are about to be cleared."""
    threshold = leaf.migration_threshold
    if threshold == 0 or leaf.failure_ignored or (leaf, node) in leaf.cluster.clearing:
        return
    if is_threshold_reached(leaf, node):
        banned = leaf.ban_target
        detail = _explain_threshold(leaf, node) if leaf.cluster.explain else None
        ban(banned, node, CauseKind.THRESHOLD, through="" if banned is leaf else leaf.name, detail=detail)


def _explain_threshold(leaf: Primitive, node: Node) -> CauseDetail:
    count, threshold = format_score(count_failures(leaf, node)), format_score(leaf.migration_threshold)
    return CauseDetail.of("threshold", count=count, threshold=threshold)


def is_threshold_reached(leaf: Primitive, node: Node) -> bool:
    """Return whether the fail count of `leaf` on `node` has reached its migration-threshold."""
    count = count_failures(leaf, node)
    return count > 0 and 0 < leaf.migration_threshold <= count


def count_failures(leaf: Primitive, node: Node) -> int:
    """Return the total fail count on `node` of `leaf` and the resources that it launches."""
    if not leaf.launched or leaf.bundle is not None:
        return apply_failure_timeout(leaf, node).count
    launched = (child for child in leaf.launched if isinstance(child, Primitive))
    return apply_failure_timeout(leaf, node).count + sum(apply_failure_timeout(child, node).count for child in launched)


def _check_discovery(resource: Resource, node: Node) -> None:
    """Ban a resource that uses resource-discovery=exclusive from a node on which it is not probed."""
    if resource.exclusive_discovery or resource.top.exclusive_discovery:
        for child in resource.children:
            _check_discovery(child, node)
        entry = resource.scores.get(node)
        if entry is not None and entry.discovery is not ResourceDiscovery.EXCLUSIVE:
            entry.ban(resource.cluster.cause(CauseKind.DISCOVERY, -INFINITY))
