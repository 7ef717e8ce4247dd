"""Derive the action flags of groups, clones, and bundles from the actions of their children.

Corresponds to `pcmk__collective_action_flags` and `pcmk__group_action_flags` in Pacemaker.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from hasim.core.resource import Bundle, Clone, Group, Primitive, Resource
from hasim.core.scheduler.actions.flags import OPTIONAL, PSEUDO, RUNNABLE

if TYPE_CHECKING:
    from hasim.core.node import Node
    from hasim.core.scheduler.actions.action import Action
    from hasim.core.scheduler.actions.plan import ActionPlan

COMPLETES = {"running": "start", "stopped": "stop", "promoted": "promote", "demoted": "demote"}
"""Maps each completion pseudo-action to the task that it completes."""
COMPLETION = {task: done for done, task in COMPLETES.items()}


def get_member_task(member: Resource, task: str) -> str:
    """Map a collective resource's task to a member's task, such as ``running`` to ``start`` for a primitive."""
    return COMPLETES.get(task, task) if isinstance(member, Primitive) else task


def get_instance_task(action: Action) -> str:
    """Return the instance task that corresponds to a clone action. For a notification, return the task it announces."""
    task = action.task
    if task in ("notify", "notified"):
        # For example, "db_pre_notify_start_0" announces "start".
        task = action.key.rpartition("_notify_")[2].rpartition("_")[0]
    assert action.resource is not None
    instances = action.resource.instances
    return get_member_task(instances[0], task) if instances else task


def get_action_flags(plan: ActionPlan, action: Action, node: Node | None) -> int:
    """Return an action's flags. For a collective resource, derive them from its children on `node` (None for all)."""
    if action.resource is None or isinstance(action.resource, Primitive):
        return action.flags
    return get_collective_flags(plan, action, node)


def get_collective_flags(plan: ActionPlan, action: Action, node: Node | None) -> int:
    """Derive a collective action's flags from its children. Some flags are also cleared on the action itself."""
    resource = action.resource
    if isinstance(resource, Group):
        return _get_group_flags(plan, action, resource, node)
    if isinstance(resource, Clone):
        return _combine_instance_flags(plan, action, resource.children, get_instance_task(action), node)
    if isinstance(resource, Bundle):
        return _get_bundle_flags(plan, action, resource, node)
    return action.flags


_BUNDLED_RESOURCE_TASKS = frozenset({"notify", "notified", "promote", "promoted", "demote", "demoted"})
"""Tasks of a bundle that concern the bundled resource rather than the containers."""


def _get_bundle_flags(plan: ActionPlan, action: Action, bundle: Bundle, node: Node | None) -> int:
    if bundle.inner is not None and action.task in _BUNDLED_RESOURCE_TASKS:
        instances = bundle.inner.children
    else:
        instances = bundle.instances
    task = get_member_task(instances[0], action.task) if instances else action.task
    return _combine_instance_flags(plan, action, instances, task, node)


def _get_group_flags(plan: ActionPlan, action: Action, group: Group, node: Node | None) -> int:
    """Return the flags of a group action. It is required as soon as one member's action is."""
    flags = OPTIONAL | RUNNABLE | PSEUDO
    task = COMPLETES.get(action.task, action.task)
    is_completion = task != action.task
    for member in group.children:  # Group members are always primitives.
        child_action = plan.find_newest(member, task, node)
        if child_action is None:
            # A member without a stop or demote has nothing to undo, but a missing start holds up the group.
            if task not in ("stop", "demote"):
                flags &= ~RUNNABLE
            continue
        if not child_action.flags & OPTIONAL:
            flags &= ~OPTIONAL
            action.flags &= ~OPTIONAL
        # A completion, such as "running", is reached only if every member can do its part.
        if is_completion and flags & RUNNABLE and not child_action.flags & RUNNABLE:
            flags &= ~RUNNABLE
            action.flags &= ~RUNNABLE
    return flags


def _combine_instance_flags(
    plan: ActionPlan, action: Action, instances: list[Resource], task: str, node: Node | None
) -> int:
    """Return the flags of a clone or bundle action. One instance is enough to make it required, or runnable."""
    flags = OPTIONAL | PSEUDO
    for instance in instances:
        instance_node = node if isinstance(instance, Primitive) else None
        child_action = plan.find_newest(instance, task, instance_node)
        if child_action is None:
            continue
        child_flags = get_action_flags(plan, child_action, node)
        if not child_flags & OPTIONAL:
            flags &= ~OPTIONAL
            action.flags &= ~OPTIONAL
        flags |= child_flags & RUNNABLE
    # The result for a single node says nothing about the clone as a whole.
    if not flags & RUNNABLE and node is None:
        action.flags &= ~RUNNABLE
    return flags


def get_ordering_flags(plan: ActionPlan, action: Action, node: Node | None) -> int:
    """Return the flags of an action for the purpose of ordering it with an action on `node`."""
    if action.resource is None or isinstance(action.resource, Primitive):
        return action.flags
    flags = get_collective_flags(plan, action, None)
    if node is None or not isinstance(action.resource, (Clone, Bundle)):
        return flags
    # An instance that can run on any node keeps the clone's action runnable.
    return get_collective_flags(plan, action, node) | (flags & RUNNABLE)
