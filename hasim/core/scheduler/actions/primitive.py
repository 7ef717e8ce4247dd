"""Schedule the actions that take a primitive from its current role to its next role.

The resource passes through each intermediate role, and each step creates an action on the affected nodes. A resource
that needs no change still gets an optional stop and start, which an ordering can make required.

Corresponds to `pcmk__primitive_create_actions` and `pcmk__schedule_cleanup` in Pacemaker.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING

from hasim.core.roles import MultipleActive, Requires, Role
from hasim.core.scheduler.actions.action import connect
from hasim.core.scheduler.actions.flags import (
    ABORTS_MIGRATION,
    FIRST_IMPLIES_THEN,
    FORCED,
    OPTIONAL,
    PSEUDO,
    RUNNABLE,
    THEN_IMPLIES_FIRST,
)
from hasim.core.scheduler.actions.migration import can_migrate, create_migration
from hasim.core.scheduler.actions.plan import set_reason
from hasim.core.scheduler.actions.recurring import create_recurring
from hasim.core.scheduler.actions.unfencing import get_unfence_action, order_unfencing
from hasim.core.scheduler.reason import ActionReason, ReasonKind

if TYPE_CHECKING:
    from hasim.core.node import Node
    from hasim.core.resource import Primitive
    from hasim.core.scheduler.actions.plan import ActionPlan

_STOPPED, _STARTED, _UNPROMOTED, _PROMOTED = Role.STOPPED, Role.STARTED, Role.UNPROMOTED, Role.PROMOTED

_NEXT_ROLE = {
    _STOPPED: {_STARTED: _STARTED, _UNPROMOTED: _UNPROMOTED, _PROMOTED: _UNPROMOTED},
    _STARTED: {_STOPPED: _STOPPED, _UNPROMOTED: _UNPROMOTED, _PROMOTED: _PROMOTED},
    _UNPROMOTED: {_STOPPED: _STOPPED, _STARTED: _STOPPED, _PROMOTED: _PROMOTED},
    _PROMOTED: {_STOPPED: _UNPROMOTED, _STARTED: _UNPROMOTED, _UNPROMOTED: _UNPROMOTED},
}
"""The next intermediate role, keyed by the current role and then by the target role."""


def find_main_node(resource: Primitive) -> tuple[Node | None, int, int]:
    """Return a resource's main active node, the number of its active nodes, and the number of those that are clean."""
    main_node: Node | None = None
    clean_count = 0
    # The source of a partial migration comes first. Unclean nodes are passed over unless fencing is required.
    migration_source = resource.partial_source if resource.partial_source in resource.active_on else None
    for node in resource.active_on:
        is_clean = node.online and not node.unclean
        clean_count += is_clean
        if main_node is None and (resource.needs_fencing or is_clean):
            main_node = node
    if main_node is None and resource.active_on:
        main_node = resource.active_on[0]
    return migration_source or main_node, len(resource.active_on), clean_count


@dataclass(slots=True)
class _RequiredActions:
    """The actions that a primitive requires in addition to its role change."""

    stop: bool = False
    promote: bool = False
    migrate: bool = False


def create_primitive_actions(plan: ActionPlan, resource: Primitive) -> None:
    """Schedule a primitive's restart or move, then its change of role, and then its monitors."""
    if resource.next_role is Role.UNKNOWN:
        resource.next_role = Role.STOPPED if resource.assigned is None else Role.STARTED
    current, active_count, clean_count = find_main_node(resource)
    # These nodes handed the resource over in a live migration, but never ran the final stop.
    for source in resource.dangling_sources:
        plan.get(resource, "stop", source, optional=False).flags |= ABORTS_MIGRATION
    need = _RequiredActions()
    target = resource.assigned
    moving = current is not None and target is not None and current is not target and resource.next_role >= Role.STARTED
    if moving:
        need.stop = True
        need.migrate = can_migrate(plan, resource, current, target)
    _handle_multiple_active(plan, resource, need, current, active_count, clean_count)
    if resource in plan.start_pending or resource.start_pending:
        # Keep a start that is still in progress in the graph, so that later actions wait for it.
        plan.start_pending.add(resource)
        plan.get(resource, "start", target, optional=True).flags |= FORCED
    if not moving:
        _update_need_in_place(plan, resource, need, current)
    _restart(plan, resource, current, need)
    _schedule_role_changes(plan, resource, resource.role, resource.next_role, target, optional=False)
    create_recurring(plan, resource)
    if need.migrate:
        assert current is not None
        assert target is not None
        create_migration(plan, resource, current, target)


def _handle_multiple_active(
    plan: ActionPlan,
    resource: Primitive,
    need: _RequiredActions,
    current: Node | None,
    active_count: int,
    clean_count: int,
) -> None:
    """Continue or abort a partial migration, and recover a resource that is active on multiple nodes."""
    is_mid_migration = resource.partial_source is not None or resource.partial_target is not None
    if is_mid_migration:
        has_both_ends = resource.partial_source is not None and resource.partial_target is not None
        same_route = current is resource.partial_source and resource.assigned is resource.partial_target
        # Halfway through a migration, it is normal to be active on exactly the source and the target.
        if need.migrate and has_both_ends and active_count == 2 and same_route:
            return
        resource.partial_source = resource.partial_target = None
        need.stop, need.migrate = True, False
        return
    # Offline and unclean nodes count only if the resource requires fencing.
    count = active_count if resource.needs_fencing else clean_count
    if count <= 1:
        plan.stop_unexpected.discard(resource)
    elif resource.multiple_active is MultipleActive.STOP_START:
        need.stop = True
    elif resource.multiple_active is MultipleActive.STOP_UNEXPECTED:
        need.stop = True
        plan.stop_unexpected.add(resource)


def _update_need_in_place(plan: ActionPlan, resource: Primitive, need: _RequiredActions, current: Node | None) -> None:
    """Decide whether a resource that stays on its node must be stopped or promoted again."""
    if resource.failed:
        if resource.stop_if_failed:
            need.stop = True
        elif resource.next_role is Role.PROMOTED:
            # With on-fail=demote, the instance recovers without a stop.
            need.promote = True
    elif resource.blocked:
        need.stop = True
    elif resource.role > Role.STARTED and current is not None and resource.assigned is not None:
        start = plan.get(resource, "start", resource.assigned, optional=True)
        if start.required:  # For example, because its definition has changed.
            need.stop = True


def _restart(plan: ActionPlan, resource: Primitive, current: Node | None, need: _RequiredActions) -> None:
    """Schedule a stop and a return to the current role. Both are optional unless `need` requires them."""
    plan.restarting.add(resource)
    role = resource.role
    # Step down to Stopped on the current node.
    while role is not Role.STOPPED:
        new_role = _get_next_role(role, Role.STOPPED)
        _schedule_role_change(plan, resource, role, new_role, current, optional=not need.stop)
        role = new_role
    # Step back up on the assigned node, unless the resource is headed for a lower role anyway.
    while resource.role <= resource.next_role and role is not resource.role and not resource.blocked:
        new_role = _get_next_role(role, resource.role)
        required = need.stop or (new_role is Role.PROMOTED and need.promote)
        if not _schedule_role_change(plan, resource, role, new_role, resource.assigned, optional=not required):
            break
        role = new_role
    plan.restarting.discard(resource)


def _schedule_role_changes(
    plan: ActionPlan, resource: Primitive, role: Role, goal: Role, node: Node | None, *, optional: bool
) -> None:
    """Create the actions from `role` to `goal`, such as a start and a promote from Stopped to Promoted."""
    while role is not goal:
        new_role = _get_next_role(role, goal)
        if not _schedule_role_change(plan, resource, role, new_role, node, optional=optional):
            break
        role = new_role


def _get_next_role(role: Role, goal: Role) -> Role:
    return _NEXT_ROLE[role].get(goal, goal) if role in _NEXT_ROLE else Role.STOPPED


def _schedule_role_change(
    plan: ActionPlan, resource: Primitive, role: Role, new_role: Role, node: Node | None, *, optional: bool
) -> bool:
    """Create the action for one role change. Return False if there is no such action."""
    if role is Role.PROMOTED:
        _demote(plan, resource, optional=optional)
    elif new_role is Role.STOPPED:
        _stop(plan, resource, optional=optional)
    elif new_role is Role.PROMOTED:
        _promote(plan, resource, node, optional=optional)
    elif role is Role.STOPPED:
        _start(plan, resource, node, optional=optional)
    else:
        return False
    return True


def _is_expected_node(plan: ActionPlan, resource: Primitive, node: Node | None) -> bool:
    """Return whether a multiply active resource should keep running on `node` without a restart."""
    return (
        resource in plan.stop_unexpected
        and resource in plan.restarting
        and resource.next_role > Role.STOPPED
        and node is resource.assigned
    )


def _stop(plan: ActionPlan, resource: Primitive, *, optional: bool) -> None:
    """Schedule a stop on each node where the resource is active and is not meant to keep running."""
    for node in resource.active_on:
        if _is_expected_node(plan, resource, node):
            continue
        # A migration that continues leaves the resource on its target, and must stop it on its source.
        if resource.partial_target is not None:
            if node is resource.partial_target and node is resource.assigned:
                continue
            optional = False
        stop = plan.get(resource, "stop", node, optional=optional)
        if resource.assigned is None:
            set_reason(stop, ActionReason(ReasonKind.NODE_AVAILABILITY), overwrite=True)
        elif resource in plan.restarting and resource in plan.stop_unexpected:
            set_reason(stop, ActionReason(ReasonKind.MULTIPLY_ACTIVE), overwrite=True)
        if not resource.managed:
            stop.flags &= ~RUNNABLE
        if resource.requires is Requires.UNFENCING:
            unfence = get_unfence_action(plan, node, optional=True)
            connect(stop, unfence, THEN_IMPLIES_FIRST)


def _start(plan: ActionPlan, resource: Primitive, node: Node | None, *, optional: bool) -> None:
    """Schedule a start, after any unfencing of the node. Only a start that can run becomes required."""
    start = plan.get(resource, "start", node, optional=True)
    order_unfencing(plan, resource, node, start, FIRST_IMPLIES_THEN)
    if start.runnable and not optional:
        start.flags &= ~OPTIONAL
    if _is_expected_node(plan, resource, node):
        start.flags |= PSEUDO  # The resource was never stopped there.


def _promote(plan: ActionPlan, resource: Primitive, node: Node | None, *, optional: bool) -> None:
    """Schedule a promotion, or block it if the resource cannot start on the node."""
    starts = plan.find_exact(resource, f"{resource.id}_start_0", node)
    if all(start.runnable for start in starts):
        promote = plan.get(resource, "promote", node, optional=optional)
        if _is_expected_node(plan, resource, node):
            promote.flags |= PSEUDO
        return
    for promote in plan.find_exact(resource, f"{resource.id}_promote_0", node):
        promote.flags &= ~RUNNABLE


def _demote(plan: ActionPlan, resource: Primitive, *, optional: bool) -> None:
    for node in resource.active_on:
        if not _is_expected_node(plan, resource, node):
            plan.get(resource, "demote", node, optional=optional)
