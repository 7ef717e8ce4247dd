"""Propagate flags between two actions according to their ordering edge.

Each edge flag is applied separately, in a way that depends on the resource type. For a primitive, only its action is
updated. For a group, clone, or bundle, its own action is updated first, followed by those of its children. Between
interleaved clones, the flag is instead applied to each pair of instances on the same node.

The functions share these parameters: `rule` is the edge flag being applied, `first_flags` holds the effective flags of
`first` (for a collective resource, derived from its children), and `mask` selects the action flags that the rule
considers. Clearing OPTIONAL makes an action required, and clearing RUNNABLE blocks it.

Corresponds to `pcmk__update_ordered_actions`, `pcmk__group_update_ordered_actions` and
`pcmk__instance_update_ordered_actions` in Pacemaker.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from hasim.core.cib.value_parsing import is_true
from hasim.core.resource import Bundle, Clone, Group, Primitive, Resource
from hasim.core.roles import Role
from hasim.core.scheduler.actions.action import Action, OrderingEdge, connect
from hasim.core.scheduler.actions.collective_flags import get_action_flags, get_instance_task
from hasim.core.scheduler.actions.flags import (
    ASYMMETRIC,
    FIRST_ELSE_THEN,
    FIRST_IMPLIES_SAME_NODE_THEN,
    FIRST_IMPLIES_THEN,
    FIRST_IMPLIES_THEN_GRAPHED,
    FORCED,
    INTERMEDIATE_STOP,
    MIGRATABLE,
    MIN_RUNNABLE,
    NESTED_REMOTE_PROBE,
    NONE,
    OPTIONAL,
    ORDERED,
    PROMOTED_THEN_IMPLIES_FIRST,
    PSEUDO,
    RUNNABLE,
    THEN_IMPLIES_FIRST,
    THEN_IMPLIES_FIRST_GRAPHED,
    UNMIGRATABLE_THEN_BLOCKS,
    UNRUNNABLE_FIRST_BLOCKS,
)
from hasim.core.scheduler.actions.plan import clear
from hasim.core.scheduler.ordering.interleave import find_interleave_partner, withdraw_instance

if TYPE_CHECKING:
    from hasim.core.node import Node
    from hasim.core.scheduler.ordering.update import ActionUpdater

FIRST_CHANGED: int = 1
"""The "first" action was updated."""
THEN_CHANGED: int = 2
"""The "then" action was updated."""


def propagate(
    updater: ActionUpdater, first: Action, then: Action, first_flags: int, then_flags: int, edge: OrderingEdge
) -> int:
    """Apply all flags of an edge, and return a bitmask of `FIRST_CHANGED` and `THEN_CHANGED`."""
    node = then.node
    # Unfencing a node affects only the instances on that node.
    if edge.flags & FIRST_IMPLIES_SAME_NODE_THEN:
        edge.flags = (edge.flags & ~FIRST_IMPLIES_SAME_NODE_THEN) | FIRST_IMPLIES_THEN
        node = first.node
    edge_flags = edge.flags
    changed = 0
    # An action without a resource, such as fencing, has no children to consider and is updated directly.
    if edge_flags & FIRST_IMPLIES_THEN:
        if then.resource is not None:
            optional = first_flags & OPTIONAL
            changed |= apply(updater, first, then, node, optional, OPTIONAL, FIRST_IMPLIES_THEN, then.resource)
        elif not first_flags & OPTIONAL and clear(then, OPTIONAL, first):
            changed |= THEN_CHANGED
    if edge_flags & INTERMEDIATE_STOP and then.resource is not None:
        changed |= apply(updater, first, then, node, first_flags, OPTIONAL | RUNNABLE, INTERMEDIATE_STOP, then.resource)
    if edge_flags & THEN_IMPLIES_FIRST:
        if first.resource is not None:
            changed |= apply(updater, first, then, node, first_flags, OPTIONAL, THEN_IMPLIES_FIRST, first.resource)
        elif not first_flags & OPTIONAL and clear(first, RUNNABLE, then):
            changed |= FIRST_CHANGED
    if edge_flags & PROMOTED_THEN_IMPLIES_FIRST and then.resource is not None:
        optional = first_flags & OPTIONAL
        changed |= apply(updater, first, then, node, optional, OPTIONAL, PROMOTED_THEN_IMPLIES_FIRST, then.resource)
    if edge_flags & MIN_RUNNABLE:
        changed |= _count_runnable(updater, first, then, first_flags, node)
    if edge_flags & NESTED_REMOTE_PROBE:
        _resolve_nested_probe(first, first_flags, edge)
    changed |= _propagate_blocking(updater, first, then, first_flags, edge.flags, node)
    if edge.flags & (FIRST_IMPLIES_THEN_GRAPHED | THEN_IMPLIES_FIRST_GRAPHED):
        _force_into_graph(first, then, first_flags, then_flags, edge.flags)
    if first.resource is not None and first.resource.blocked:
        changed |= _block_after_blocked_stop(first, then, first.resource, edge.flags)
    return changed


def _count_runnable(updater: ActionUpdater, first: Action, then: Action, first_flags: int, node: Node | None) -> int:
    """Count a runnable predecessor, and unblock `then` once it has enough (clone-min or require-all=false)."""
    if then.resource is not None:
        return apply(updater, first, then, node, first_flags, RUNNABLE, MIN_RUNNABLE, then.resource)
    if first_flags & RUNNABLE:
        then.runnable_count += 1
        if then.runnable_count >= then.required_runnable and not then.flags & RUNNABLE:
            then.flags |= RUNNABLE
            return THEN_CHANGED
    return 0


def _resolve_nested_probe(first: Action, first_flags: int, edge: OrderingEdge) -> None:
    """Make a connection's probe depend on its container's start, unless the container is active and cannot restart."""
    if not first_flags & RUNNABLE and first.resource is not None and first.resource.active_on:
        edge.flags = NONE
    else:
        edge.flags |= UNRUNNABLE_FIRST_BLOCKS


_RULE_MASKS = (
    (UNMIGRATABLE_THEN_BLOCKS, OPTIONAL),
    (FIRST_ELSE_THEN, OPTIONAL),
    (ORDERED, RUNNABLE),
    (ASYMMETRIC, RUNNABLE),
)


def _propagate_blocking(
    updater: ActionUpdater, first: Action, then: Action, first_flags: int, edge_flags: int, node: Node | None
) -> int:
    """Apply the edge flags by which an action that cannot run, or cannot migrate, holds back the other one."""
    changed = 0
    if edge_flags & UNRUNNABLE_FIRST_BLOCKS:
        if then.resource is not None:
            changed |= apply(updater, first, then, node, first_flags, RUNNABLE, UNRUNNABLE_FIRST_BLOCKS, then.resource)
        elif not first_flags & RUNNABLE and clear(then, RUNNABLE, first):
            changed |= THEN_CHANGED
    if then.resource is not None:
        for rule, mask in _RULE_MASKS:
            if edge_flags & rule:
                changed |= apply(updater, first, then, node, first_flags, mask, rule, then.resource)
    return changed


def _force_into_graph(first: Action, then: Action, first_flags: int, then_flags: int, edge_flags: int) -> None:
    """Keep an optional action in the graph if the other one is required, like a group's start for a member's start."""
    if edge_flags & FIRST_IMPLIES_THEN_GRAPHED and first.flags & RUNNABLE and not first_flags & OPTIONAL:
        then.flags |= FORCED
    if edge_flags & THEN_IMPLIES_FIRST_GRAPHED and not then_flags & OPTIONAL:
        first.flags |= FORCED


def _block_after_blocked_stop(first: Action, then: Action, blocked: Resource, edge_flags: int) -> int:
    """Block an action that depends on the stop of a blocked resource, because that stop will never happen."""
    if not edge_flags & (FIRST_IMPLIES_THEN | THEN_IMPLIES_FIRST | INTERMEDIATE_STOP):
        return 0
    stuck = not blocked.managed and not first.flags & RUNNABLE and first.task == "stop"
    if not stuck or not then.flags & RUNNABLE:
        return 0
    then.flags &= ~RUNNABLE  # Calling `clear` would also set a reason.
    return THEN_CHANGED


def apply(
    updater: ActionUpdater,
    first: Action,
    then: Action,
    node: Node | None,
    first_flags: int,
    mask: int,
    rule: int,
    resource: Resource,
) -> int:
    """Apply one edge flag in the way that suits the type of `resource`. The result is as for `propagate`."""
    if isinstance(resource, Primitive):
        return _apply_primitive(updater, first, then, first_flags, mask, rule)
    if isinstance(resource, Group):
        return _apply_group(updater, first, then, node, first_flags, mask, rule)
    return _apply_clone(updater, first, then, node, first_flags, mask, rule)


def _apply_primitive(
    updater: ActionUpdater, first: Action, then: Action, first_flags: int, mask: int, rule: int
) -> int:
    """Apply one edge flag to the two actions themselves, and return which of them changed."""
    first_before, then_before = first.flags, then.flags
    # The rules of an ordinary ordering come first and are written inline, for speed.
    if rule == UNRUNNABLE_FIRST_BLOCKS:
        if mask & RUNNABLE and then.flags & RUNNABLE and not first_flags & RUNNABLE:
            clear(then, RUNNABLE, first)
            clear(then, MIGRATABLE, first)
    elif rule == FIRST_IMPLIES_THEN:
        if mask & OPTIONAL and then.flags & OPTIONAL and not first_flags & OPTIONAL and not first.flags & MIGRATABLE:
            clear(then, OPTIONAL, first)
    elif rule == THEN_IMPLIES_FIRST:
        _require_first(first, then, first_flags, mask)
    elif rule == INTERMEDIATE_STOP:
        _apply_restart(first, then, mask)
    elif rule == ASYMMETRIC:
        _apply_asymmetric(first, then)
    elif rule == PROMOTED_THEN_IMPLIES_FIRST:
        _require_first_if_promoted(first, then, mask)
    elif rule == UNMIGRATABLE_THEN_BLOCKS:
        _block_first_if_unmigratable(first, then, mask)
    elif rule == FIRST_ELSE_THEN:
        _fall_back_to_then(first, then, mask)
    changed = 0
    if then.flags != then_before:
        changed |= THEN_CHANGED
        # Pass the change on at once, because the flags of the parent's actions are derived from it.
        if then.resource is not None and then.resource.parent is not None:
            updater.update(then)
    if first.flags != first_before:
        changed |= FIRST_CHANGED
    return changed


def _block_first_if_unmigratable(first: Action, then: Action, mask: int) -> None:
    """Make `first` unrunnable unless `then` is both migratable and runnable, and required if `then` is."""
    if not mask & OPTIONAL:
        return
    if not then.flags & MIGRATABLE or not then.flags & RUNNABLE:
        clear(first, RUNNABLE, then)
    if not then.flags & OPTIONAL:
        clear(first, OPTIONAL, then)


def _fall_back_to_then(first: Action, then: Action, mask: int) -> None:
    """If `first` is unrunnable, turn `then` into a real action that is not part of a migration."""
    if mask & OPTIONAL and not first.flags & RUNNABLE:
        clear(then, MIGRATABLE, first)
        then.flags &= ~PSEUDO


def _apply_asymmetric(first: Action, then: Action) -> None:
    """Apply an asymmetric ordering.

    If `first` is unrunnable, `then` becomes unrunnable too, unless its result is already in effect.
    """
    resource = then.resource
    if resource is None or first.flags & RUNNABLE:
        return
    if then.flags & OPTIONAL:
        already_stopped = resource.current_role is Role.STOPPED and then.task == "stop"
        already_started = (
            resource.current_role >= Role.STARTED and then.task == "start" and resource.current_nodes == [then.node]
        )
        if already_stopped or already_started:
            return
    clear(then, OPTIONAL, first)
    clear(then, RUNNABLE, first)


def _require_first(first: Action, then: Action, first_flags: int, mask: int) -> None:
    """If `then` is required, require `first` as far as its effective flags do, and let it migrate only with `then`."""
    if then.flags & OPTIONAL:
        return
    if mask & OPTIONAL and not first_flags & OPTIONAL and first.flags & OPTIONAL:
        clear(first, OPTIONAL, then)
    if first_flags & MIGRATABLE and not then.flags & MIGRATABLE:
        clear(first, MIGRATABLE, then)


def _require_first_if_promoted(first: Action, then: Action, mask: int) -> None:
    """Require the demote (`first`) of a promoted resource that has to stop (`then`)."""
    resource = then.resource
    if resource is None or resource.current_role is not Role.PROMOTED:
        return
    if mask & OPTIONAL and not then.flags & OPTIONAL:
        clear(first, OPTIONAL, then)
        if not then.flags & MIGRATABLE:
            clear(first, MIGRATABLE, then)


def _apply_restart(first: Action, then: Action, mask: int) -> None:
    """Apply the ordering between a stop (`first`) and the action that follows it in a restart.

    The stop becomes required if `then` is required or unrunnable. If a required stop is unrunnable, `then` becomes
    unrunnable too.
    """
    resource = then.resource
    then_required = mask & OPTIONAL and not then.flags & OPTIONAL
    cannot_start_again = (
        mask & RUNNABLE
        and not then.flags & RUNNABLE
        and resource is not None
        and resource.managed
        and resource is first.resource
    )
    if not then_required and not cannot_start_again:
        return
    if first.runnable or then.required:
        clear(first, OPTIONAL, then)
    if not then.flags & MIGRATABLE:
        clear(first, MIGRATABLE, then)
    if first.required and not first.runnable:
        clear(then, RUNNABLE, first)


def _apply_group(
    updater: ActionUpdater, first: Action, then: Action, node: Node | None, first_flags: int, mask: int, rule: int
) -> int:
    """Apply an edge flag to a group's action, and then to the same task of each member."""
    changed = _apply_primitive(updater, first, then, first_flags, mask, rule)
    resource = then.resource
    if resource is None:
        return changed
    for member in resource.children:
        action = updater.plan.find_newest(member, then.task, node)
        if action is not None:
            changed |= apply(updater, first, action, node, first_flags, mask, rule, member)
    return changed


def _apply_clone(
    updater: ActionUpdater, first: Action, then: Action, node: Node | None, first_flags: int, mask: int, rule: int
) -> int:
    """Apply an edge flag to a clone's action, and then to the same task of each instance that can perform it."""
    resource = then.resource
    if resource is None:
        return 0
    if _is_interleaved(first, then):
        return _apply_interleaved(updater, first, then, node, mask, rule)
    changed = _apply_primitive(updater, first, then, first_flags, mask, rule)
    for instance in resource.instances:
        action = updater.plan.find_newest(instance, then.task, node)
        if action is None or not get_action_flags(updater.plan, action, node) & RUNNABLE:
            continue
        instance_changed = apply(updater, first, action, node, first_flags, mask, rule, instance)
        changed |= instance_changed
        if instance_changed & THEN_CHANGED:
            updater.update_after(action)
    return changed


def _is_interleaved(first: Action, then: Action) -> bool:
    """Return whether an ordering of two clones (or bundles) applies to pairs of instances on the same node."""
    first_resource, then_resource = first.resource, then.resource
    if (
        not isinstance(first_resource, (Clone, Bundle))
        or not isinstance(then_resource, (Clone, Bundle))
        or first_resource is then_resource
    ):
        return False
    # The dependent clone's option decides. It starts last, but stops first.
    dependent = first_resource if then.key.endswith(("_stop_0", "_demote_0")) else then_resource
    return is_true(dependent.meta.get("interleave", ""))


def _apply_interleaved(
    updater: ActionUpdater, first: Action, then: Action, node: Node | None, mask: int, rule: int
) -> int:
    """Order each instance of `then` after only the instance of `first` that is on the same node."""
    assert isinstance(first.resource, (Clone, Bundle))
    assert isinstance(then.resource, (Clone, Bundle))
    # Instances stop where they are now, and start where they are assigned.
    is_stopping = first.key.endswith(("_stopped_0", "_demoted_0"))
    changed = 0
    for then_instance in then.resource.instances:
        first_instance = find_interleave_partner(then_instance, first.resource, current=is_stopping)
        if first_instance is None:
            # Under a mandatory ordering, an instance cannot run without a partner.
            if not is_stopping and rule & (UNRUNNABLE_FIRST_BLOCKS | FIRST_IMPLIES_THEN):
                changed |= THEN_CHANGED if withdraw_instance(then_instance) else 0
            continue
        # In a bundle, the task determines whether the container or the resource inside it is meant.
        first_inside = first.task not in ("stop", "stopped")
        first_task = get_instance_task(first)
        first_action = _find_instance_action(updater, first_instance, first_task, node, inside=first_inside)
        then_inside = then.task in ("promote", "promoted", "demote", "demoted")
        then_action = _find_instance_action(updater, then_instance, then.task, node, inside=then_inside)
        if first_action is None or then_action is None:
            continue
        if connect(first_action, then_action, rule):
            changed |= FIRST_CHANGED | THEN_CHANGED
        first_flags = get_action_flags(updater.plan, first_action, node)
        changed |= apply(updater, first_action, then_action, node, first_flags, mask, rule, then_instance)
    return changed


def _find_instance_action(
    updater: ActionUpdater, instance: Resource, task: str, node: Node | None, *, inside: bool
) -> Action | None:
    """Return an instance's latest action for `task`. If `inside` is true, search the container's bundled resource."""
    if inside and isinstance(instance, Primitive) and instance.bundled_or_self is not instance:
        return updater.plan.find_newest(instance.bundled_or_self, task)
    return updater.plan.find_newest(instance, task, node)
