"""Create the implicit orderings among a resource's own actions and among the children of collective resources.

Corresponds to `pcmk__primitive_internal_constraints`, `pcmk__group_internal_constraints` and
`pcmk__clone_internal_constraints` in Pacemaker.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from hasim.core.resource import Bundle, Clone, Group, Primitive, Replica, Resource
from hasim.core.roles import Requires, Role
from hasim.core.scheduler.actions.action import make_key
from hasim.core.scheduler.actions.flags import (
    FIRST_IMPLIES_SAME_NODE_THEN,
    FIRST_IMPLIES_THEN,
    FIRST_IMPLIES_THEN_GRAPHED,
    GUEST_ALLOWED,
    IF_ON_SAME_NODE,
    IF_ON_SAME_NODE_OR_TARGET,
    INTERMEDIATE_STOP,
    ORDERED,
    PROMOTED_THEN_IMPLIES_FIRST,
    PSEUDO,
    RUNNABLE,
    THEN_CANCELS_FIRST,
    THEN_IMPLIES_FIRST,
    THEN_IMPLIES_FIRST_GRAPHED,
    UNRUNNABLE_FIRST_BLOCKS,
)
from hasim.core.scheduler.actions.unfencing import get_unfence_action
from hasim.core.scheduler.placement.launchers import find_host_connection

if TYPE_CHECKING:
    from hasim.core.node import Node
    from hasim.core.scheduler.actions.action import Action
    from hasim.core.scheduler.actions.plan import ActionPlan


def order_internally(plan: ActionPlan, resource: Resource) -> None:
    """Add the implicit orderings of a resource and its descendants."""
    if isinstance(resource, Primitive):
        _order_primitive(plan, resource)
    elif isinstance(resource, Group):
        _order_group(plan, resource)
    elif isinstance(resource, Clone):
        _order_clone(plan, resource)
    elif isinstance(resource, Bundle):
        _order_bundle(plan, resource)


def _order_primitive(plan: ActionPlan, resource: Primitive) -> None:
    """Order a primitive's own actions: demote, stop, start, and promote. A launcher starts first and stops last."""
    if not resource.managed:
        return
    plan.order_tasks(resource, "stop", resource, "start", ORDERED | FIRST_IMPLIES_THEN | INTERMEDIATE_STOP)
    if resource.top.promotable or resource.role > Role.UNPROMOTED:
        plan.order_tasks(resource, "demote", resource, "stop", PROMOTED_THEN_IMPLIES_FIRST)
        plan.order_tasks(resource, "start", resource, "promote", UNRUNNABLE_FIRST_BLOCKS)
    # Do not erase the history on a node where a probe is about to record a new result.
    plan.order_tasks(resource, "lrm_delete", resource, "monitor", IF_ON_SAME_NODE | THEN_CANCELS_FIRST)
    if resource.requires is Requires.UNFENCING and not resource.is_fence_device:
        _order_unfencing(plan, resource)
    if resource.utilization and plan.cluster.options.placement_strategy != "default":
        _order_utilization(plan, resource)
    launcher = resource.launcher
    if launcher is not None and resource.is_remote_connection:
        plan.order_tasks(launcher, "monitor", resource, "stop", ORDERED)
    if launcher is not None and find_host_connection(resource) is None:
        plan.order_tasks(launcher, "start", resource, "start", FIRST_IMPLIES_THEN | UNRUNNABLE_FIRST_BLOCKS)
        plan.order_tasks(resource, "stop", launcher, "stop", THEN_IMPLIES_FIRST)


def _sort_allowed_nodes(resource: Resource) -> list[Node]:
    return [entry.node for entry in sorted(resource.scores.values(), key=lambda entry: entry.node.name)]


def _order_unfencing(plan: ActionPlan, resource: Primitive) -> None:
    """Unfence a node between the resource's stop and start there, so that unfencing restarts the resource."""
    for node in _sort_allowed_nodes(resource):
        unfence = get_unfence_action(plan, node, optional=True)
        stop, start = make_key(resource.id, "stop"), make_key(resource.id, "start")
        plan.order(resource, stop, None, unfence, ORDERED | IF_ON_SAME_NODE)
        plan.order(None, unfence, resource, start, FIRST_IMPLIES_SAME_NODE_THEN | IF_ON_SAME_NODE)


def _order_utilization(plan: ActionPlan, resource: Primitive) -> None:
    """Order stops on a node before starts there, so that the capacity is free in time."""
    for node in resource.active_on:
        stop = make_key(resource.id, "stop")
        plan.order(resource, stop, None, _get_load_stopped(plan, node), IF_ON_SAME_NODE_OR_TARGET)
    for node in _sort_allowed_nodes(resource):
        load_stopped = _get_load_stopped(plan, node)
        for task in ("start", "migrate_to"):
            plan.order(None, load_stopped, resource, make_key(resource.id, task), IF_ON_SAME_NODE_OR_TARGET)


def _get_load_stopped(plan: ActionPlan, node: Node) -> Action:
    """Return the pseudo-action that marks the point at which all stops on a node have freed their capacity."""
    key = f"load_stopped_{node.name}"
    action = plan.get(None, key, node, optional=False, key=key)
    action.flags |= PSEUDO | RUNNABLE
    return action


def _order_group(plan: ActionPlan, group: Group) -> None:
    """Order a group's pseudo-actions (stop, stopped, start, running), and its members between them."""
    plan.order_tasks(group, "stop", group, "stopped", UNRUNNABLE_FIRST_BLOCKS)
    plan.order_tasks(group, "stopped", group, "start", ORDERED)
    plan.order_tasks(group, "start", group, "running", UNRUNNABLE_FIRST_BLOCKS)
    previous: Resource | None = None
    last_active: Resource | None = None
    for member in group.children:
        order_internally(plan, member)
        _order_member(plan, group, member, is_first=previous is None)
        if previous is not None and group.ordered:
            _order_after_previous(plan, group, member, previous)
            # An inactive member has no stop, which would leave a gap in the chain of stops.
            if member.active_on and not previous.active_on and last_active is not None:
                plan.order_tasks(member, "stop", last_active, "stop", ORDERED)
        if member.active_on:
            last_active = member
        previous = member


def _order_member(plan: ActionPlan, group: Group, member: Resource, *, is_first: bool) -> None:
    """Place each action of a member between the group's pseudo-actions that begin and complete that task."""
    before_stop, after_stop = THEN_IMPLIES_FIRST_GRAPHED, FIRST_IMPLIES_THEN_GRAPHED
    if is_first and group.ordered:
        before_stop, after_stop = before_stop | ORDERED, FIRST_IMPLIES_THEN
    after_start = UNRUNNABLE_FIRST_BLOCKS | FIRST_IMPLIES_THEN | FIRST_IMPLIES_THEN_GRAPHED
    promotable = group.top.promotable
    if promotable:
        plan.order_tasks(group, "demote", member, "demote", before_stop)
        plan.order_tasks(member, "demote", group, "demoted", after_stop)
        plan.order_tasks(member, "promote", group, "promoted", after_start)
        plan.order_tasks(group, "promote", member, "promote", THEN_IMPLIES_FIRST_GRAPHED)
    plan.order_tasks(group, "stop", member, "stop", before_stop)
    plan.order_tasks(member, "stop", group, "stopped", after_stop)
    plan.order_tasks(group, "start", member, "start", THEN_IMPLIES_FIRST_GRAPHED)
    plan.order_tasks(member, "start", group, "running", after_start)
    if not group.ordered:
        # No chain of members passes the group's start along, so each member depends on it directly.
        before_start = THEN_IMPLIES_FIRST_GRAPHED | FIRST_IMPLIES_THEN | UNRUNNABLE_FIRST_BLOCKS
        plan.order_tasks(group, "start", member, "start", before_start)
        if promotable:
            plan.order_tasks(group, "promote", member, "promote", before_start)


def _order_after_previous(plan: ActionPlan, group: Group, member: Resource, previous: Resource) -> None:
    """Start a group member after the previous one, and stop it before."""
    plan.order_tasks(previous, "start", member, "start", FIRST_IMPLIES_THEN | UNRUNNABLE_FIRST_BLOCKS)
    plan.order_tasks(member, "stop", previous, "stop", ORDERED | INTERMEDIATE_STOP)
    # A member that is running out of turn must stop before its predecessor starts.
    if member.active_on and not previous.active_on:
        plan.order_tasks(member, "stop", previous, "start", THEN_IMPLIES_FIRST | UNRUNNABLE_FIRST_BLOCKS)
    if group.top.promotable:
        plan.order_tasks(previous, "promote", member, "promote", FIRST_IMPLIES_THEN | UNRUNNABLE_FIRST_BLOCKS)
        plan.order_tasks(member, "demote", previous, "demote", ORDERED)


def _order_clone(plan: ActionPlan, clone: Clone) -> None:
    """Order a clone's pseudo-actions, and its instances between them. Only an ordered clone chains its instances."""
    plan.order_tasks(clone, "stopped", clone, "start", ORDERED)
    plan.order_tasks(clone, "start", clone, "running", UNRUNNABLE_FIRST_BLOCKS)
    plan.order_tasks(clone, "stop", clone, "stopped", UNRUNNABLE_FIRST_BLOCKS)
    if clone.promotable:
        plan.order_tasks(clone, "demoted", clone, "stop", ORDERED)
        plan.order_tasks(clone, "running", clone, "promote", UNRUNNABLE_FIRST_BLOCKS)
    if clone.ordered:
        clone.children.sort(key=lambda child: child.instance or 0)
    for index, child in enumerate(clone.children):
        order_internally(plan, child)
        plan.order_tasks(clone, "start", child, "start", UNRUNNABLE_FIRST_BLOCKS | THEN_IMPLIES_FIRST_GRAPHED)
        plan.order_tasks(child, "start", clone, "running", FIRST_IMPLIES_THEN_GRAPHED)
        plan.order_tasks(clone, "stop", child, "stop", THEN_IMPLIES_FIRST_GRAPHED)
        plan.order_tasks(child, "stop", clone, "stopped", FIRST_IMPLIES_THEN_GRAPHED)
        if clone.ordered:
            for later in clone.children[index + 1 :]:
                plan.order_tasks(child, "start", later, "start", ORDERED)
                plan.order_tasks(later, "stop", child, "stop", ORDERED)
    if clone.promotable:
        _order_promotions(plan, clone)


def _order_bundle(plan: ActionPlan, bundle: Bundle) -> None:
    """Place the actions of the replicas and of the bundled clone between the bundle's pseudo-actions."""
    for replica in bundle.replicas:
        _order_replica(plan, bundle, replica)
    clone = bundle.inner
    if clone is None:
        return
    plan.order_tasks(bundle, "start", clone, "start", THEN_IMPLIES_FIRST_GRAPHED)
    plan.order_tasks(clone, "running", bundle, "running", FIRST_IMPLIES_THEN_GRAPHED)
    plan.order_tasks(bundle, "stop", clone, "stop", THEN_IMPLIES_FIRST_GRAPHED)
    plan.order_tasks(clone, "stopped", bundle, "stopped", FIRST_IMPLIES_THEN_GRAPHED)
    order_internally(plan, clone)
    if clone.promotable:
        _order_restart(plan, bundle)
        for task, done in (("demote", "demoted"), ("promote", "promoted")):
            plan.order_tasks(bundle, task, clone, task, THEN_IMPLIES_FIRST_GRAPHED)
            plan.order_tasks(clone, done, bundle, done, FIRST_IMPLIES_THEN_GRAPHED)


def _order_replica(plan: ActionPlan, bundle: Bundle, replica: Replica) -> None:
    """Place a container between the bundle's pseudo-actions. Its IP address starts before it and stops after it."""
    container = replica.container
    order_internally(plan, container)
    plan.order_tasks(bundle, "start", container, "start", UNRUNNABLE_FIRST_BLOCKS | THEN_IMPLIES_FIRST_GRAPHED)
    for part in (replica.child, container):
        if part is not None:
            plan.order_tasks(bundle, "stop", part, "stop", THEN_IMPLIES_FIRST_GRAPHED)
    plan.order_tasks(container, "start", bundle, "running", FIRST_IMPLIES_THEN_GRAPHED)
    plan.order_tasks(container, "stop", bundle, "stopped", FIRST_IMPLIES_THEN_GRAPHED)
    if replica.ip is not None:
        order_internally(plan, replica.ip)
        plan.order_tasks(replica.ip, "start", container, "start", UNRUNNABLE_FIRST_BLOCKS | GUEST_ALLOWED)
        plan.order_tasks(container, "stop", replica.ip, "stop", THEN_IMPLIES_FIRST | GUEST_ALLOWED)
    if replica.connection is not None:
        order_internally(plan, replica.connection)


_PROMOTABLE_RESTART = (
    ("stopped", "start"),
    ("stopped", "promote"),
    ("demoted", "stop"),
    ("demoted", "start"),
    ("demoted", "promote"),
    ("running", "promote"),
    ("demote", "demoted"),
)


def _order_restart(plan: ActionPlan, collective: Resource) -> None:
    """Order the pseudo-actions of a promotable clone or bundle: demote, stop, start, and promote."""
    for first, then in _PROMOTABLE_RESTART:
        plan.order_tasks(collective, first, collective, then, ORDERED)


def _order_promotions(plan: ActionPlan, clone: Clone) -> None:
    """Order all demotions before any promotion, so that old and new promoted instances never overlap."""
    _order_restart(plan, clone)
    previous: Resource | None = None
    for child in clone.children:
        plan.order_tasks(child, "demote", child, "promote", ORDERED)
        plan.order_tasks(clone, "promote", child, "promote", ORDERED)
        plan.order_tasks(child, "promote", clone, "promoted", ORDERED)
        if clone.ordered and previous is not None:
            plan.order_tasks(previous, "promote", child, "promote", ORDERED)
        plan.order_tasks(clone, "demote", child, "demote", THEN_IMPLIES_FIRST_GRAPHED)
        plan.order_tasks(child, "demote", clone, "demoted", FIRST_IMPLIES_THEN_GRAPHED)
        if clone.ordered and previous is not None:
            plan.order_tasks(child, "demote", previous, "demote", ORDERED)
        previous = child
