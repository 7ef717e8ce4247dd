"""Clone notifications, which inform all instances before and after one of them changes state.

Corresponds to `pe__action_notif_pseudo_ops` and `pe__create_action_notifications` in Pacemaker.
"""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from hasim.core.cib.score import INFINITY
from hasim.core.roles import Role
from hasim.core.scheduler.actions.action import Action, connect, make_notify_key
from hasim.core.scheduler.actions.collective_flags import get_collective_flags
from hasim.core.scheduler.actions.flags import FIRST_IMPLIES_THEN, OPTIONAL, ORDERED, PSEUDO, RUNNABLE

if TYPE_CHECKING:
    from hasim.core.node import Node
    from hasim.core.resource import Clone, Primitive, Resource
    from hasim.core.scheduler.actions.plan import ActionPlan


@dataclass(slots=True, eq=False)
class NotifyActions:
    """The pseudo-actions that delimit the pre- and post-notifications for a clone task."""

    task: str
    pre: Action
    pre_done: Action
    post: Action
    post_done: Action

    def list_milestones(self) -> tuple[Action, Action, Action, Action]:
        """Return the four pseudo-actions in creation order."""
        return self.pre, self.pre_done, self.post, self.post_done


@dataclass(slots=True, eq=False)
class CloneNotifications:
    """The notification pseudo-actions of a clone, keyed by task."""

    by_task: dict[str, NotifyActions] = field(default_factory=dict)

    def add(self, plan: ActionPlan, clone: Resource, task: str, action: Action, complete: Action) -> None:
        """Create the notification pseudo-actions for a clone task."""
        self.by_task[task] = create_notify_actions(plan, clone, task, action, complete)

    def order_promotions(self, clone: Resource) -> None:
        """Order promote notifications after all others, and start and stop notifications after demotions."""
        known = self.by_task
        for task in ("start", "stop", "demote"):
            if task in known:
                connect(known[task].post_done, known["promote"].pre, ORDERED)
        connect(known["demote"].post_done, known["start"].pre, ORDERED)
        connect(known["demote"].post_done, known["stop"].pre, ORDERED)


def create_notifications(
    plan: ActionPlan, clone: Clone, start: Action, running: Action, stop: Action, stopped: Action
) -> CloneNotifications | None:
    """Create the start and stop notifications for a clone. Return None if notifications are disabled."""
    if not clone.notify:
        return None
    notifications = CloneNotifications()
    notifications.add(plan, clone, "start", start, running)
    notifications.add(plan, clone, "stop", stop, stopped)
    connect(notifications.by_task["stop"].post_done, notifications.by_task["start"].pre, ORDERED)
    plan.notifications[clone] = notifications
    return notifications


def create_notify_actions(
    plan: ActionPlan, resource: Resource, task: str, action: Action | None, complete: Action
) -> NotifyActions:
    """Create the pseudo-actions for the notifications before `action` (if given) and after `complete`."""
    # The sequence is pre, pre_done, action, complete, post, post_done. The instances are notified within each pair.
    pre = pre_done = None
    if action is not None:
        pre = _create_pseudo_action(plan, resource, "pre", "notify", action)
        pre.flags |= RUNNABLE
        pre_done = _create_pseudo_action(plan, resource, "confirmed-pre", "notified", action)
        pre_done.flags |= RUNNABLE
        for milestone in (pre, pre_done):
            milestone.meta |= {"notify_type": "pre", "notify_operation": task}
        connect(pre, pre_done, ORDERED)
        connect(pre_done, action, ORDERED)
    post = _create_pseudo_action(plan, resource, "post", "notify", complete)
    post_done = _create_pseudo_action(plan, resource, "confirmed-post", "notified", complete)
    for milestone in (post, post_done):
        milestone.priority = INFINITY
        # A task that cannot complete is not announced as completed.
        milestone.flags = (milestone.flags & ~RUNNABLE) | (complete.flags & RUNNABLE)
        milestone.meta |= {"notify_type": "post", "notify_operation": task}
    connect(complete, post, FIRST_IMPLIES_THEN)
    connect(post, post_done, FIRST_IMPLIES_THEN)
    if pre_done is not None:
        connect(pre_done, post, ORDERED)
    # Without `action`, the post-notifications fill the empty fields. `_notify_stop_or_demote` checks for this.
    return NotifyActions(task, pre or post, pre_done or post_done, post, post_done)


def _create_pseudo_action(plan: ActionPlan, resource: Resource, kind: str, task: str, announced: Action) -> Action:
    """Create one notification milestone, which is optional if the action that it announces is."""
    key = make_notify_key(resource.id, kind, announced.task)
    action = plan.get(resource, task, None, optional=announced.optional, key=key)
    action.flags |= PSEUDO
    action.meta |= {"notify_key_type": kind, "notify_key_operation": announced.task}
    return action


# Per-instance notifications, created when the graph is built


_LISTS = ("inactive", "active", "unpromoted", "promoted", "start", "stop", "promote", "demote")


@dataclass(slots=True)
class _NotifyEntry:
    resource: Primitive
    node: Node | None


@dataclass(slots=True)
class _NotifyData:
    """A clone's primitives, grouped by current role and by scheduled task for use in notifications."""

    lists: dict[str, list[_NotifyEntry]] = field(default_factory=lambda: {name: [] for name in _LISTS})

    def add(self, name: str, resource: Primitive, node: Node | None) -> None:
        self.lists[name].append(_NotifyEntry(resource, node))


_TASKS = ("start", "stop", "promote", "demote")
_SPELLINGS = (
    ("stop", ("stop",)),
    ("start", ("start",)),
    ("demote", ("demote",)),
    ("promote", ("promote",)),
    ("active", ("active",)),
    ("unpromoted", ("unpromoted", "slave")),
    ("promoted", ("promoted", "master")),
)


def send_notifications(plan: ActionPlan, clone: Clone) -> None:
    """Schedule the notifications for a clone's instances in this transition."""
    # Called for its side effect: the clone's pseudo-actions take on the final flags of the instances.
    for action in list(clone.actions):
        get_collective_flags(plan, action, None)
    notifications = plan.notifications.get(clone)
    if notifications is None:
        return
    for task in _TASKS:
        notify_actions = notifications.by_task.get(task)
        if notify_actions is not None:
            _send_for_task(plan, clone, notify_actions)


def notify_fencing(plan: ActionPlan, stop: Action, fencing: Action) -> None:
    """Schedule the notifications for an instance that is stopped by fencing."""
    instance = stop.resource
    assert instance is not None
    notify_actions = create_notify_actions(plan, instance, "stop", None, fencing)
    notify_data = _collect_notify_data(instance)
    notify_meta = {
        name: value
        for name, value in _build_notify_meta(plan, instance, notify_data).items()
        if name.startswith("notify_stop_")
    }
    for leaf in instance.top.leaves():
        _notify_instance(plan, leaf, notify_actions, notify_data, notify_meta)


def _send_for_task(plan: ActionPlan, clone: Resource, notify_actions: NotifyActions) -> None:
    """Schedule the notifications about one task. They are required if any instance performs it."""
    notify_data = _collect_notify_data(clone)
    notify_meta = _build_notify_meta(plan, clone, notify_data)
    if notify_data.lists[notify_actions.task]:
        for milestone in notify_actions.list_milestones():
            milestone.flags &= ~OPTIONAL
    for leaf in clone.leaves():
        _notify_instance(plan, leaf, notify_actions, notify_data, notify_meta)


def _collect_notify_data(collective: Resource) -> _NotifyData:
    """Sort the instances into the lists that an agent receives: by current role, and by what is about to happen."""
    notify_data = _NotifyData()
    for leaf in collective.leaves():
        node = leaf.active_on[0] if leaf.active_on else None
        if leaf.role is Role.STOPPED:
            notify_data.add("inactive", leaf, None)
        else:
            notify_data.add("active", leaf, node)
            if leaf.role is Role.UNPROMOTED:
                notify_data.add("unpromoted", leaf, node)
            elif leaf.role is Role.PROMOTED:
                notify_data.add("promoted", leaf, node)
        for action in reversed(leaf.actions):
            if action.optional or action.node is None:
                continue
            stopped_by_fencing = action.task == "stop" and action.node.unclean
            if action.task in _TASKS and (action.runnable or stopped_by_fencing):
                notify_data.add(action.task, leaf, action.node)
    return notify_data


def _format_names(entries: list[_NotifyEntry]) -> tuple[str, str]:
    """Return space-separated resource IDs, sorted and without duplicates, and their node names in the same order."""
    ordered = sorted(entries, key=lambda entry: (entry.resource.id, entry.node.id if entry.node else ""))
    resources: list[str] = []
    nodes: list[str] = []
    previous_id = ""
    for entry in ordered:
        if entry.resource.id == previous_id:
            continue
        previous_id = entry.resource.id
        resources.append(entry.resource.id)
        if entry.node is not None:
            nodes.append(entry.node.name)
    # Pacemaker writes an empty list as a single space.
    return " ".join(resources) or " ", " ".join(nodes) or " "


def _build_notify_meta(plan: ActionPlan, collective: Resource, notify_data: _NotifyData) -> dict[str, str]:
    """Return the ``notify_*`` meta-attributes, which tell an agent what all instances are doing, and where."""
    notify_meta: dict[str, str] = {}
    for name, spellings in _SPELLINGS:
        resources, nodes = _format_names(notify_data.lists[name])
        for spelling in spellings:
            notify_meta[f"notify_{spelling}_resource"] = resources
            notify_meta[f"notify_{spelling}_uname"] = nodes
    notify_meta["notify_inactive_resource"] = _format_names(notify_data.lists["inactive"])[0]
    allowed = sorted((entry.node for entry in collective.scores.values()), key=lambda node: node.name)
    notify_meta["notify_available_uname"] = " ".join(node.name for node in allowed) or " "
    notify_meta["notify_all_uname"] = " ".join(node.name for node in plan.cluster.nodes) or " "
    if collective.meta.get("container-attribute-target") == "host":
        notify_meta["notify_all_hosts"] = notify_meta["notify_all_uname"]
    return notify_meta


def _notify_instance(
    plan: ActionPlan,
    leaf: Primitive,
    notify_actions: NotifyActions,
    notify_data: _NotifyData,
    notify_meta: dict[str, str],
) -> None:
    """Notify an instance of a task: on its current nodes for a stop or demote, and otherwise on its assigned node."""
    for action in leaf.actions:
        if action.required and action.node is not None and action.task in _TASKS:
            action.meta |= notify_meta
    task = notify_actions.task
    if task in ("start", "promote", "demote") and not notify_data.lists[task]:
        return
    if task in ("stop", "demote"):
        if leaf.role is not Role.STOPPED:
            for node in list(leaf.active_on):
                _notify_stop_or_demote(plan, leaf, notify_actions, node, notify_meta)
    elif leaf.next_role is not Role.STOPPED and leaf.assigned is not None and _can_be_notified(plan, leaf.assigned):
        starts = plan.find_exact(leaf, f"{leaf.id}_start_0", leaf.assigned)
        starting = any(start.required for start in starts)
        # An instance that is itself about to start is not running yet, so it misses the pre-notification.
        if task != "start" or not starting:
            _notify(plan, leaf, leaf.assigned, notify_actions, "pre", notify_meta)
        _notify(plan, leaf, leaf.assigned, notify_actions, "post", notify_meta)


def _can_be_notified(plan: ActionPlan, node: Node) -> bool:
    """Return whether a node can receive notifications. A remote node cannot if its connection cannot start."""
    start = plan.find_newest(node.connection, "start") if node.connection is not None else None
    return start is None or start.runnable


def _notify_stop_or_demote(
    plan: ActionPlan, leaf: Primitive, notify_actions: NotifyActions, node: Node, notify_meta: dict[str, str]
) -> None:
    """Notify an instance before a stop or demote in its clone, and afterward if it is still running."""
    stop = plan.find_newest(leaf, "stop")
    if stop is not None and stop.pseudo and (node.unclean or node.needs_reset):  # The node is being fenced.
        return
    if notify_actions.pre is not notify_actions.post:  # Fencing has no pre-notification.
        _notify(plan, leaf, node, notify_actions, "pre", notify_meta)
    keeps_running = notify_actions.task == "demote" or stop is None or stop.optional
    if keeps_running:
        _notify(plan, leaf, node, notify_actions, "post", notify_meta)


def _notify(
    plan: ActionPlan, leaf: Primitive, node: Node, notify_actions: NotifyActions, kind: str, notify_meta: dict[str, str]
) -> None:
    """Schedule one instance's "pre" or "post" notification. Recurring operations wait for all post-notifications."""
    if kind == "pre":
        begin, done = notify_actions.pre, notify_actions.pre_done
    else:
        begin, done = notify_actions.post, notify_actions.post_done
    if not begin.runnable or not node.online:
        return
    announced_task = begin.meta.get("notify_operation", notify_actions.task)
    key = make_notify_key(leaf.id, begin.meta.get("notify_type", kind), announced_task)
    action = plan.get(leaf, "notify", node, optional=begin.optional, key=key)
    action.meta = begin.meta | action.meta | notify_meta
    connect(begin, action, ORDERED)
    connect(action, done, ORDERED)
    if kind == "post":
        action.priority = INFINITY
        for recurring in leaf.actions:
            if recurring.interval and recurring.task != "cancel":
                connect(done, recurring, ORDERED)
