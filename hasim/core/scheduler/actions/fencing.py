"""Schedule node fencing and shutdown, and order other actions relative to them.

Corresponds to `pe_fence_op`, `pcmk__order_vs_fence`, `pcmk__new_shutdown_action` and `pcmk__fence_guest` in Pacemaker.
Also corresponds to `node_priority_fencing_delay` in Pacemaker.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from hasim.core.cib.duration import parse_duration, to_seconds
from hasim.core.cib.value_parsing import is_true
from hasim.core.node import NodeKind
from hasim.core.properties import get_property
from hasim.core.resource import Clone, Primitive
from hasim.core.roles import Requires, Role
from hasim.core.scheduler.actions.action import connect, make_key
from hasim.core.scheduler.actions.flags import (
    FIRST_IMPLIES_THEN,
    GUEST_ALLOWED,
    OPTIONAL,
    ORDERED,
    PSEUDO,
    RUNNABLE,
    UNRUNNABLE_FIRST_BLOCKS,
)
from hasim.core.scheduler.actions.notify import notify_fencing
from hasim.core.scheduler.actions.plan import set_reason
from hasim.core.scheduler.reason import ActionReason, ReasonKind
from hasim.core.scheduler.unclean_nodes import can_fence

if TYPE_CHECKING:
    from hasim.core.node import Node
    from hasim.core.scheduler.actions.action import Action
    from hasim.core.scheduler.actions.plan import ActionPlan
    from hasim.core.scheduler.working_set import WorkingSet


def fence_and_shut_down(plan: ActionPlan) -> None:
    """Schedule fencing for unclean nodes and shutdown for nodes that requested it, with the DC last."""
    cluster = plan.cluster
    # Fencing protects resources, so a cluster that manages none does not fence.
    any_managed = any(leaf.managed for leaf in cluster.leaves())
    dc_down: Action | None = None
    dc_fenced = False
    fences: list[Action] = []
    shutdowns: list[Action] = []
    for node in cluster.nodes:
        if node.is_guest:
            if node.needs_reset and any_managed and can_fence(cluster, node):
                _fence_guest(plan, node)
            continue
        if node.unclean and any_managed and can_fence(cluster, node):
            fence = plan.get_fencing(node, optional=False)
            set_reason(fence, ActionReason(ReasonKind.UNCLEAN))
            _order_around_fencing(plan, node, fence)
            if node.is_dc:
                dc_down, dc_fenced = fence, True
            else:
                if not cluster.options.concurrent_fencing and fences:
                    connect(fences[-1], fence, ORDERED)
                fences.append(fence)
        elif not node.is_remote and node.online and node.shutting_down:
            shutdown = _create_shutdown(plan, node)
            if node.is_dc:
                dc_down = shutdown
            else:
                shutdowns.append(shutdown)
    if dc_down is not None:
        _order_dc_last(plan, dc_down, fences, shutdowns, dc_fenced=dc_fenced)


def _fence_guest(plan: ActionPlan, node: Node) -> None:
    """Schedule the fencing of a guest node, as a pseudo-action that follows the stop of its launcher."""
    connection, launcher = node.connection, node.launcher
    stop = plan.find_newest(launcher, "stop") if launcher is not None else None
    restarts = launcher is not None and plan.find_newest(launcher, "start") is not None
    fence = plan.get_fencing(
        node, optional=False, reason=ActionReason(ReasonKind.GUEST_UNCLEAN), operation="reboot" if restarts else "off"
    )
    fence.flags |= PSEUDO | RUNNABLE
    if stop is not None and stop.flags & PSEUDO and stop.node is not None:
        # The launcher's stop is itself implied by the fencing of its host.
        host_fenced = plan.get_fencing(stop.node, optional=False)
        connect(host_fenced, fence, UNRUNNABLE_FIRST_BLOCKS | FIRST_IMPLIES_THEN)
    elif stop is not None:
        connect(stop, fence, UNRUNNABLE_FIRST_BLOCKS | FIRST_IMPLIES_THEN)
    # The guest may still be active, and its launcher is probed before the connection stops.
    elif connection is not None:
        connect(plan.find_newest(connection, "stop"), fence, ORDERED)
    _order_around_fencing(plan, node, fence)


def _order_dc_last(
    plan: ActionPlan, dc_down: Action, fences: list[Action], shutdowns: list[Action], *, dc_fenced: bool
) -> None:
    """Take the DC down after the other nodes, because it is the node that runs the transition."""
    if not dc_fenced:
        for shutdown in reversed(shutdowns):
            connect(shutdown, dc_down, ORDERED)
    # Without concurrent fencing, the fencing actions form a chain, so the last one stands for all.
    awaited = reversed(fences) if plan.cluster.options.concurrent_fencing else fences[-1:]
    for fence in awaited:
        connect(fence, dc_down, ORDERED)


def _create_shutdown(plan: ActionPlan, node: Node) -> Action:
    """Return a node's shutdown action, ordered after all stops on that node."""
    action = plan.get(None, "do_shutdown", node, optional=False, key=f"do_shutdown-{node.name}")
    action.meta["op_no_wait"] = "true"
    for stop in reversed(list(plan.actions)):
        resource = stop.resource
        if not isinstance(resource, Primitive) or stop.task != "stop" or stop.node is not node:
            continue
        if resource.maintenance or node.maintenance or not (resource.managed or resource.blocked):
            continue
        stop.flags &= ~OPTIONAL
        plan.order(resource, stop, None, action, ORDERED | UNRUNNABLE_FIRST_BLOCKS)
    return action


def _order_around_fencing(plan: ActionPlan, node: Node, fence: Action) -> None:
    """Order the starts, promotions, stops, and demotes of all managed resources relative to the fencing of a node."""
    for leaf in plan.cluster.leaves():
        if leaf.managed:
            _order_starts(leaf, node, fence)
            _order_stops_after_fencing(plan, leaf, node, fence)


def _order_starts(leaf: Primitive, node: Node, fence: Action) -> None:
    """Delay a resource's starts and promotions until a node on which it might be active has been fenced."""
    for action in reversed(leaf.actions):
        if action.needs is Requires.FENCING:
            connect(fence, action, ORDERED)
        elif action.needs is Requires.QUORUM and action.task == "start":
            # Even without requires=fencing, wait if the resource is allowed there and was never probed there.
            if node in leaf.scores and not _is_known_on(leaf, node):
                connect(fence, action, ORDERED | UNRUNNABLE_FIRST_BLOCKS)


def _is_known_on(leaf: Primitive, node: Node) -> bool:
    """Return whether a resource's state on a node is known. Any instance of an anonymous clone answers for all.

    This does not extend to a cloned group, of which only some members may have been probed.
    """
    if node in leaf.known_on:
        return True
    clone = leaf.parent
    return isinstance(clone, Clone) and not clone.unique and node in clone.known_on


def _order_stops_after_fencing(plan: ActionPlan, leaf: Primitive, node: Node, fence: Action) -> None:
    """Convert the stops and demotes on a fenced node to pseudo-actions, because fencing implies them."""
    waits_for_fencing = leaf.needs_fencing or node.is_guest
    top = leaf.top
    for stop in list(plan.find_exact(leaf, make_key(leaf.id, "stop"), node)):
        stop.flags |= PSEUDO | RUNNABLE
        if waits_for_fencing:
            if leaf.bundle is None:  # In a bundle, only the collective stop waits for fencing.
                connect(fence, stop, GUEST_ALLOWED)
            top_stop = plan.find_newest(top, "stop")
            if top_stop is not None:
                connect(fence, top_stop, GUEST_ALLOWED)
        if is_true(leaf.meta.get("notify")):
            notify_fencing(plan, stop, fence)
    for demote in list(plan.find_exact(leaf, make_key(leaf.id, "demote"), node)):
        if not node.online or node.unclean or leaf.failed:
            demote.flags |= PSEUDO | RUNNABLE
            if waits_for_fencing and leaf.bundle is None:
                connect(fence, demote, GUEST_ALLOWED | ORDERED)


def get_priority_fencing_delay(cluster: WorkingSet) -> int:
    """Return priority-fencing-delay in seconds, or 0 if it is not set."""
    return to_seconds(parse_duration(get_property(cluster.options.values, "priority-fencing-delay")))


def compute_fencing_delay(cluster: WorkingSet, target: Node) -> int:
    """Return the delay in seconds before fencing a node.

    The delay applies only if the target has the highest priority, the node priorities are not all equal, and this
    partition does not have a majority of the nodes.
    """
    if target.online or target.kind is not NodeKind.CLUSTER:
        return 0
    members = [node for node in cluster.nodes if node.kind is NodeKind.CLUSTER]
    priorities = {node: compute_node_priority(node) for node in members}
    highest = max(priorities.values(), default=0)
    has_majority = sum(node.online for node in members) > len(members) // 2
    if has_majority:
        return 0
    if highest == min(priorities.values(), default=0) or priorities[target] < highest:
        return 0
    return get_priority_fencing_delay(cluster)


def compute_node_priority(node: Node) -> int:
    """Return the total priority of the resources active on a node, adding 1 for each promoted instance."""
    active = [leaf for leaf in node.running if isinstance(leaf, Primitive) and not leaf.failed]
    promoted = [leaf for leaf in active if leaf.role is Role.PROMOTED and leaf.priority != 0]
    return sum(leaf.priority for leaf in active) + len(promoted)
