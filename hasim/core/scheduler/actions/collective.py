"""Schedule the actions and pseudo-actions of collective resources (groups, clones, and bundles).

Corresponds to `pcmk__create_instance_actions`, `pcmk__group_create_actions` and `pcmk__create_promotable_actions` in
Pacemaker.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING

from hasim.core.cib.score import INFINITY
from hasim.core.cib.value_parsing import is_true
from hasim.core.resource import Bundle, Clone, Group, Primitive, Resource
from hasim.core.scheduler.actions.flags import MIGRATABLE, PSEUDO, RUNNABLE
from hasim.core.scheduler.actions.notify import CloneNotifications, create_notifications
from hasim.core.scheduler.actions.primitive import create_primitive_actions

if TYPE_CHECKING:
    from hasim.core.scheduler.actions.action import Action
    from hasim.core.scheduler.actions.plan import ActionPlan


def create_actions(plan: ActionPlan, resource: Resource) -> None:
    """Schedule all actions for a resource and its descendants."""
    if isinstance(resource, Primitive):
        create_primitive_actions(plan, resource)
    elif isinstance(resource, Group):
        _create_group_actions(plan, resource)
    elif isinstance(resource, Clone):
        _create_clone_actions(plan, resource)
    elif isinstance(resource, Bundle):
        _create_bundle_actions(plan, resource)


def get_pseudo_action(plan: ActionPlan, resource: Resource, task: str, *, optional: bool, runnable: bool) -> Action:
    """Return a collective resource's pseudo-action for a task, creating it if necessary."""
    action = plan.get(resource, task, None, optional=optional)
    action.flags |= PSEUDO | (RUNNABLE if runnable else 0)
    return action


def _create_group_actions(plan: ActionPlan, group: Group) -> None:
    """Schedule the members' actions, and the pseudo-actions that mark the beginning and end of each group task."""
    for member in group.children:
        create_actions(plan, member)
    tasks = ["start", "running", "stop", "stopped"]
    if is_true(group.meta.get("promotable", "")):
        tasks += ["demote", "demoted", "promote", "promoted"]
    for task in tasks:
        get_pseudo_action(plan, group, task, optional=True, runnable=True)


@dataclass(slots=True)
class _InstanceState:
    """A summary of the actions scheduled for a clone's instances."""

    active: bool = False
    starting: bool = False
    stopping: bool = False
    restarting: bool = False


def _update_instance_state(resource: Resource, state: _InstanceState) -> None:
    """Add what one instance is about to do to the summary."""
    for leaf in resource.leaves():
        state.active = state.active or bool(leaf.active_on)
        required = [action for action in leaf.actions if action.required]
        starting = any(action.task == "start" and action.runnable for action in required)
        # A stop that fencing implies is a pseudo-action.
        stopping = any(action.task == "stop" and (action.runnable or action.pseudo) for action in required)
        state.starting = state.starting or starting
        state.stopping = state.stopping or stopping
        state.restarting = state.restarting or (starting and stopping)


def _create_clone_actions(plan: ActionPlan, clone: Clone) -> None:
    milestones = _create_instance_actions(plan, clone)
    notifications = create_notifications(plan, clone, *milestones)
    if clone.promotable:
        _create_promotable_actions(plan, clone, notifications)


def _create_instance_actions(plan: ActionPlan, clone: Resource) -> tuple[Action, Action, Action, Action]:
    """Schedule the instances' actions and the clone's start, running, stop, and stopped pseudo-actions."""
    state = _InstanceState()
    for child in clone.instances:
        create_actions(plan, child)
        _update_instance_state(child, state)
    start = get_pseudo_action(plan, clone, "start", optional=not state.starting, runnable=True)
    running = get_pseudo_action(plan, clone, "running", optional=not state.starting, runnable=False)
    running.priority = INFINITY
    if state.active or state.starting:
        running.flags |= RUNNABLE
    stop = get_pseudo_action(plan, clone, "stop", optional=not state.stopping, runnable=True)
    stopped = get_pseudo_action(plan, clone, "stopped", optional=not state.stopping, runnable=True)
    stopped.priority = INFINITY
    if not state.restarting:
        stop.flags |= MIGRATABLE
    return start, running, stop, stopped


def _create_bundle_actions(plan: ActionPlan, bundle: Bundle) -> None:
    """Schedule the actions of each replica, then the bundle's pseudo-actions and those of the bundled resource."""
    for replica in bundle.replicas:
        for part in (replica.ip, replica.container, replica.connection):
            if part is not None:
                create_actions(plan, part)
    _create_instance_actions(plan, bundle)
    if bundle.inner is None:
        return
    create_actions(plan, bundle.inner)
    if bundle.inner.promotable:
        for task in ("promote", "promoted", "demote", "demoted"):
            action = get_pseudo_action(plan, bundle, task, optional=True, runnable=True)
            action.priority = INFINITY if task in ("promoted", "demoted") else 0


def _create_promotable_actions(plan: ActionPlan, clone: Clone, notifications: CloneNotifications | None) -> None:
    """Create a clone's promote and demote pseudo-actions, which are required if any instance has that task."""
    promoting = demoting = False
    for child in clone.children:
        create_actions(plan, child)
        for leaf in child.leaves():
            promoting = promoting or any(a.task == "promote" and a.required for a in leaf.actions)
            demoting = demoting or any(a.task == "demote" and a.required for a in leaf.actions)
    for task, completion_task, needed in (("promote", "promoted", promoting), ("demote", "demoted", demoting)):
        action = get_pseudo_action(plan, clone, task, optional=not needed, runnable=True)
        complete = get_pseudo_action(plan, clone, completion_task, optional=not needed, runnable=True)
        complete.priority = INFINITY
        if notifications is not None:
            notifications.add(plan, clone, task, action, complete)
    if notifications is not None:
        notifications.order_promotions(clone)
