"""Read the scheduler's flags for resources and nodes (failed, blocked, unmanaged and so on) from a CIB."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import lru_cache

from hasim.pacemaker.cluster_status import unpack_cached
from hasim.pacemaker.scheduler.history.failcount import fail_count
from hasim.pacemaker.scheduler.node import NodeKind
from hasim.pacemaker.scheduler.resource import Primitive
from hasim.pacemaker.scheduler.roles import Role
from hasim.views.scheduler_input import SchedulerInput

_NODE_KINDS = {NodeKind.CLUSTER: "", NodeKind.REMOTE: "remote", NodeKind.GUEST: "guest"}


@dataclass(slots=True)
class ResourceConditions:
    """The flags of all instances of a primitive (see `ResourceView`) and the bundle that contains it."""

    blocked: set[str] = field(default_factory=set)
    failed: set[str] = field(default_factory=set)
    pending: dict[str, str] = field(default_factory=dict)
    managed: bool = True
    bundle: str = ""
    orphan: bool = False


@dataclass(frozen=True, slots=True)
class ClusterConditions:
    """The flags of each configured or active primitive, and the kind of each node (see `NodeView`).

    `expiries` maps primitives and nodes to the time in epoch seconds at which the failures expire.
    """

    resources: Mapping[str, ResourceConditions] = field(default_factory=dict)
    kinds: Mapping[str, str] = field(default_factory=dict)
    expiries: Mapping[tuple[str, str], int] = field(default_factory=dict)


@lru_cache(maxsize=16)
def read_conditions(source: SchedulerInput) -> ClusterConditions:
    """Unpack the CIB without scheduling. The result is cached and must not be modified."""
    cluster = unpack_cached(source.cib, source.now, source.timezone)
    resources: dict[str, ResourceConditions] = {}
    for leaf in cluster.leaves():
        if leaf.implied or (leaf.removed and not leaf.active_on):
            continue
        _add_instance(resources.setdefault(leaf.configured_id, ResourceConditions()), leaf)
    expiries = {}
    for leaf in cluster.leaves():
        for node in cluster.nodes if leaf.failure_timeout > 0 else ():
            failures = fail_count(leaf, node, effective=False)
            if failures.count > 0 and failures.last > 0 and leaf.failure_timeout > 0:
                expiries[leaf.configured_id, node.name] = failures.last + leaf.failure_timeout
    return ClusterConditions(resources, {node.name: _NODE_KINDS[node.kind] for node in cluster.nodes}, expiries)


def _add_instance(condition: ResourceConditions, leaf: Primitive) -> None:
    active = {node.name for node in leaf.active_on if leaf.role > Role.STOPPED}
    condition.blocked |= active if leaf.blocked else set()
    condition.failed |= active if leaf.failed else set()
    condition.managed = condition.managed and leaf.managed
    condition.orphan = leaf.removed and leaf.instance is None
    bundle = leaf.bundle
    condition.bundle = bundle.configured_id if bundle is not None else ""
    if leaf.pending_task and leaf.pending_node is not None:
        condition.pending[leaf.pending_node.name] = leaf.pending_task
