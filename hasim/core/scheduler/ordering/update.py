"""Update the flags of actions according to their predecessors.

Corresponds to `pcmk__update_action_for_orderings` and `pcmk__block_colocated_starts` in Pacemaker.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING

from hasim.core.cib.score import INFINITY
from hasim.core.resource import Bundle, Clone, Group, Primitive, Resource
from hasim.core.roles import Role
from hasim.core.scheduler.actions.action import Action, connect, make_key, make_notify_key
from hasim.core.scheduler.actions.collective_flags import COMPLETION, get_ordering_flags
from hasim.core.scheduler.actions.flags import IF_ON_SAME_NODE, NONE, OPTIONAL, RUNNABLE, THEN_CANCELS_FIRST
from hasim.core.scheduler.actions.plan import ActionPlan, set_reason
from hasim.core.scheduler.ordering.propagation import FIRST_CHANGED, THEN_CHANGED, propagate
from hasim.core.scheduler.reason import ActionReason, ReasonKind

if TYPE_CHECKING:
    from hasim.core.node import Node
    from hasim.core.scheduler.actions.action import OrderingEdge

_TASKS_WITH_COMPLETION = frozenset(COMPLETION) | frozenset(COMPLETION.values())


@dataclass(slots=True, eq=False)
class ActionUpdater:
    """An updater that propagates action flags along ordering edges until nothing changes."""

    plan: ActionPlan

    def update(self, then: Action) -> None:
        """Apply an action's incoming edges, and update all affected actions.

        An edge can change the action at either end. Each changed action is updated in turn, as are its successors.
        """
        old_flags = then.flags
        changed = 0
        if then.required_runnable:
            # The edges count the runnable predecessors afresh, and restore the flag if there are enough.
            then.runnable_count = 0
            then.flags &= ~RUNNABLE
        for edge in reversed(then.before):
            changed &= ~FIRST_CHANGED  # Each edge has its own "first" action.
            changed |= self._apply_edge(edge, then)
            if changed & FIRST_CHANGED:
                self.update_after(edge.action)
                self.update(edge.action)
        if then.required_runnable:
            # Restoring the flag is not a change. Treating it as one would recurse forever.
            changed = THEN_CHANGED if then.flags != old_flags else 0
        if changed & THEN_CHANGED:
            if old_flags & RUNNABLE and not then.flags & RUNNABLE:
                self.block_colocated(then)
            self.update(then)
            self.update_after(then)

    def update_after(self, action: Action) -> None:
        """Update everything that is ordered after an action."""
        for edge in reversed(action.after):
            self.update(edge.action)

    def _apply_edge(self, edge: OrderingEdge, then: Action) -> int:
        """Apply one incoming edge of `then`, and return which of the two actions changed."""
        first = edge.action
        first_node, then_node = _get_action_node(first), _get_action_node(then)
        if edge.flags & IF_ON_SAME_NODE and first_node is not None and then_node is not None:
            if first_node is not then_node:
                edge.flags = NONE
                return 0
        if edge.flags & THEN_CANCELS_FIRST and first.resource is not None and not then.flags & OPTIONAL:
            first.flags |= OPTIONAL
            if first.task == "reload-agent":
                self.plan.reloading.discard(first.resource)
        first_resource, then_resource = first.resource, then.resource
        if (
            first_resource is not None
            and then_resource is not None
            and first_resource is not then_resource
            and not first_resource.contains(then_resource)
        ):
            # For an outsider, "after the group starts" means after all of it is running.
            first = self._get_completion_action(first)
        if first is edge.action:
            first_flags = get_ordering_flags(self.plan, first, then_node)
            then_flags = get_ordering_flags(self.plan, then, first_node)
            return propagate(self, first, then, first_flags, then_flags, edge)
        # Replace the edge with one from the completion action.
        changed = THEN_CHANGED if connect(first, then, edge.flags) else 0
        edge.flags = NONE
        return changed

    def _get_completion_action(self, action: Action) -> Action:
        """Return the pseudo-action that completes a collective resource's task, or `action` itself otherwise."""
        resource = action.resource
        if (
            isinstance(resource, Primitive)
            or resource is None
            or action.task not in _TASKS_WITH_COMPLETION
            or action.interval
        ):
            return action
        done = COMPLETION.get(action.task, action.task)
        key = make_key(resource.id, done)
        if isinstance(resource, (Clone, Bundle)) and resource.notify:  # For a bundle, no action with this key exists.
            key = make_notify_key(resource.id, "confirmed-post", done)
        actions = self.plan.find(resource, key)
        return actions[0] if actions else action

    def block_colocated(self, action: Action) -> None:
        """Block the mandatory colocation dependents of a resource that cannot start or be promoted."""
        resource = action.resource
        if resource is None or action.flags & RUNNABLE or action.task not in ("start", "promote"):
            return
        top = resource.bundle or resource.top
        # A collective resource blocks its dependents only if none of its children can perform the task.
        for child in top.children:
            child_action = self.plan.find_newest(child, action.task)
            if child_action is None or child_action.flags & RUNNABLE:
                return
        for colocation in top.with_this:
            if colocation.score < INFINITY:
                continue
            if action.task == "promote" and colocation.primary_role is not Role.PROMOTED:
                continue
            task = "promote" if colocation.dependent_role is Role.PROMOTED else "start"
            self._block_dependent(action, colocation.dependent, task)

    def _block_dependent(self, action: Action, dependent: Resource, task: str) -> None:
        """Make `task` unrunnable for a dependent and its descendants, and pass that on to whatever depends on them."""
        assert action.resource is not None
        for candidate in reversed(dependent.actions):
            if candidate.task != task or not candidate.flags & RUNNABLE:
                continue
            candidate.flags &= ~RUNNABLE
            set_reason(candidate, ActionReason(ReasonKind.COLOCATION, action.resource.id))
            self.block_colocated(candidate)
            self.update(candidate)
        for child in dependent.children:
            self._block_dependent(action, child, task)


def _get_action_node(action: Action) -> Node | None:
    """Return an action's node. For a group start, return the group's assigned node."""
    if isinstance(action.resource, Group) and action.task == "start":
        nodes = action.resource.assigned_nodes
        return nodes[0] if len(nodes) == 1 else None
    return action.node
