"""Propagate flags between two actions according to their ordering edge.

Each edge flag is applied separately, in a way that depends on the resource type. For a primitive, only its action is
updated. For a group, clone, or bundle, its own action is updated first, followed by those of its children. Between
interleaved clones, the flag is instead applied to each pair of instances on the same node.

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

if TYPE_CHECKING:
    from hasim.core.node import Node
    from hasim.core.scheduler.ordering.update import ActionUpdater

FIRST: int = 1
"""The "first" action was updated."""
THEN: int = 2
"""The "then" action was updated."""


def propagate(
    updater: ActionUpdater, first: Action, then: Action, first_flags: int, then_flags: int, edge: OrderingEdge
) -> int:
    """Apply all flags of an edge, and return a bitmask of `FIRST` and `THEN` for the updated actions."""
    node = then.node
    if edge.flags & FIRST_IMPLIES_SAME_NODE_THEN:
        edge.flags = (edge.flags & ~FIRST_IMPLIES_SAME_NODE_THEN) | FIRST_IMPLIES_THEN
        node = first.node
    edge_flags = edge.flags
    changed = 0
    if edge_flags & FIRST_IMPLIES_THEN:
        if then.resource is not None:
            flags = first_flags & OPTIONAL
            changed |= apply(updater, first, then, node, flags, OPTIONAL, FIRST_IMPLIES_THEN, then.resource)
        elif not first_flags & OPTIONAL and clear(then, OPTIONAL, first):
            changed |= THEN
    if edge_flags & INTERMEDIATE_STOP and then.resource is not None:
        changed |= apply(updater, first, then, node, first_flags, OPTIONAL | RUNNABLE, INTERMEDIATE_STOP, then.resource)
    if edge_flags & THEN_IMPLIES_FIRST:
        if first.resource is not None:
            changed |= apply(updater, first, then, node, first_flags, OPTIONAL, THEN_IMPLIES_FIRST, first.resource)
        elif not first_flags & OPTIONAL and clear(first, RUNNABLE, then):
            changed |= FIRST
    if edge_flags & PROMOTED_THEN_IMPLIES_FIRST and then.resource is not None:
        flags = first_flags & OPTIONAL
        changed |= apply(updater, first, then, node, flags, OPTIONAL, PROMOTED_THEN_IMPLIES_FIRST, then.resource)
    if edge_flags & MIN_RUNNABLE:
        changed |= _count(updater, first, then, first_flags, node)
    if edge_flags & NESTED_REMOTE_PROBE:
        _resolve_nested_probe(first, first_flags, edge)
    changed |= _propagate_gates(updater, first, then, first_flags, edge.flags, node)
    if edge.flags & (FIRST_IMPLIES_THEN_GRAPHED | THEN_IMPLIES_FIRST_GRAPHED):
        _force_into_graph(first, then, first_flags, then_flags, edge.flags)
    if first.resource is not None and first.resource.blocked:
        changed |= _block_after_blocked_stop(first, then, first.resource, edge.flags)
    return changed


def _count(updater: ActionUpdater, first: Action, then: Action, first_flags: int, node: Node | None) -> int:
    if then.resource is not None:
        return apply(updater, first, then, node, first_flags, RUNNABLE, MIN_RUNNABLE, then.resource)
    if first_flags & RUNNABLE:
        then.runnable_count += 1
        if then.runnable_count >= then.required_runnable and not then.flags & RUNNABLE:
            then.flags |= RUNNABLE
            return THEN
    return 0


def _resolve_nested_probe(first: Action, first_flags: int, edge: OrderingEdge) -> None:
    if not first_flags & RUNNABLE and first.resource is not None and first.resource.active_on:
        edge.flags = NONE
    else:
        edge.flags |= UNRUNNABLE_FIRST_BLOCKS


_GATES = (
    (UNMIGRATABLE_THEN_BLOCKS, OPTIONAL),
    (FIRST_ELSE_THEN, OPTIONAL),
    (ORDERED, RUNNABLE),
    (ASYMMETRIC, RUNNABLE),
)


def _propagate_gates(
    updater: ActionUpdater, first: Action, then: Action, first_flags: int, edge_flags: int, node: Node | None
) -> int:
    changed = 0
    if edge_flags & UNRUNNABLE_FIRST_BLOCKS:
        if then.resource is not None:
            changed |= apply(updater, first, then, node, first_flags, RUNNABLE, UNRUNNABLE_FIRST_BLOCKS, then.resource)
        elif not first_flags & RUNNABLE and clear(then, RUNNABLE, first):
            changed |= THEN
    if then.resource is not None:
        for step, wanted in _GATES:
            if edge_flags & step:
                changed |= apply(updater, first, then, node, first_flags, wanted, step, then.resource)
    return changed


def _force_into_graph(first: Action, then: Action, first_flags: int, then_flags: int, edge_flags: int) -> None:
    if edge_flags & FIRST_IMPLIES_THEN_GRAPHED and first.flags & RUNNABLE and not first_flags & OPTIONAL:
        then.flags |= FORCED
    if edge_flags & THEN_IMPLIES_FIRST_GRAPHED and not then_flags & OPTIONAL:
        first.flags |= FORCED


def _block_after_blocked_stop(first: Action, then: Action, blocked: Resource, edge_flags: int) -> int:
    if not edge_flags & (FIRST_IMPLIES_THEN | THEN_IMPLIES_FIRST | INTERMEDIATE_STOP):
        return 0
    stuck = not blocked.managed and not first.flags & RUNNABLE and first.task == "stop"
    if not stuck or not then.flags & RUNNABLE:
        return 0
    then.flags &= ~RUNNABLE  # Calling `clear` would also set a reason.
    return THEN


def apply(
    updater: ActionUpdater,
    first: Action,
    then: Action,
    node: Node | None,
    flags: int,
    wanted: int,
    step: int,
    by: Resource,
) -> int:
    """Apply one edge flag (`step`) according to the type of the resource `by`.

    `flags` holds the effective flags of `first` for this edge, and `wanted` masks the action flags to consider. The
    return value is the same as for `propagate`.
    """
    if isinstance(by, Primitive):
        return _apply_primitive(updater, first, then, flags, wanted, step)
    if isinstance(by, Group):
        return _apply_group(updater, first, then, node, flags, wanted, step)
    return _apply_clone(updater, first, then, node, flags, wanted, step)


def _apply_primitive(updater: ActionUpdater, first: Action, then: Action, flags: int, wanted: int, step: int) -> int:
    first_before, then_before = first.flags, then.flags
    # The rules of an ordinary ordering come first and are written inline, for speed.
    if step == UNRUNNABLE_FIRST_BLOCKS:
        if wanted & RUNNABLE and then.flags & RUNNABLE and not flags & RUNNABLE:
            clear(then, RUNNABLE, first)
            clear(then, MIGRATABLE, first)
    elif step == FIRST_IMPLIES_THEN:
        if wanted & OPTIONAL and then.flags & OPTIONAL and not flags & OPTIONAL and not first.flags & MIGRATABLE:
            clear(then, OPTIONAL, first)
    elif step == THEN_IMPLIES_FIRST:
        _require_first(first, then, flags, wanted)
    elif step == INTERMEDIATE_STOP:
        _apply_restart(first, then, wanted)
    elif step == ASYMMETRIC:
        _apply_asymmetric(first, then)
    elif step == PROMOTED_THEN_IMPLIES_FIRST:
        _require_first_if_promoted(first, then, wanted)
    elif step == UNMIGRATABLE_THEN_BLOCKS:
        _block_first_if_unmigratable(first, then, wanted)
    elif step == FIRST_ELSE_THEN:
        _fall_back_to_then(first, then, wanted)
    changed = 0
    if then.flags != then_before:
        changed |= THEN
        if then.resource is not None and then.resource.parent is not None:
            updater.update(then)
    if first.flags != first_before:
        changed |= FIRST
    return changed


def _block_first_if_unmigratable(first: Action, then: Action, wanted: int) -> None:
    """Make `first` unrunnable unless `then` is both migratable and runnable, and required if `then` is."""
    if not wanted & OPTIONAL:
        return
    if not then.flags & MIGRATABLE or not then.flags & RUNNABLE:
        clear(first, RUNNABLE, then)
    if not then.flags & OPTIONAL:
        clear(first, OPTIONAL, then)


def _fall_back_to_then(first: Action, then: Action, wanted: int) -> None:
    """If `first` is unrunnable, turn `then` into a real action that is not part of a migration."""
    if wanted & OPTIONAL and not first.flags & RUNNABLE:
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
        stopped = resource.current_role is Role.STOPPED and then.task == "stop"
        started = (
            resource.current_role >= Role.STARTED and then.task == "start" and resource.current_nodes == [then.node]
        )
        if stopped or started:
            return
    clear(then, OPTIONAL, first)
    clear(then, RUNNABLE, first)


def _require_first(first: Action, then: Action, flags: int, wanted: int) -> None:
    if then.flags & OPTIONAL:
        return
    if wanted & OPTIONAL and not flags & OPTIONAL and first.flags & OPTIONAL:
        clear(first, OPTIONAL, then)
    if flags & MIGRATABLE and not then.flags & MIGRATABLE:
        clear(first, MIGRATABLE, then)


def _require_first_if_promoted(first: Action, then: Action, wanted: int) -> None:
    resource = then.resource
    if resource is None or resource.current_role is not Role.PROMOTED:
        return
    if wanted & OPTIONAL and not then.flags & OPTIONAL:
        clear(first, OPTIONAL, then)
        if not then.flags & MIGRATABLE:
            clear(first, MIGRATABLE, then)


def _apply_restart(first: Action, then: Action, wanted: int) -> None:
    """Apply the ordering between a stop (`first`) and the action that follows it in a restart.

    The stop becomes required if `then` is required or unrunnable. If a required stop is unrunnable, `then` becomes
    unrunnable too.
    """
    resource = then.resource
    pulled = wanted & OPTIONAL and not then.flags & OPTIONAL
    stuck = (
        wanted & RUNNABLE
        and not then.flags & RUNNABLE
        and resource is not None
        and resource.managed
        and resource is first.resource
    )
    if not pulled and not stuck:
        return
    if first.flags & RUNNABLE:
        clear(first, OPTIONAL, then)
    if not then.flags & OPTIONAL:
        clear(first, OPTIONAL, then)
    if not then.flags & MIGRATABLE:
        clear(first, MIGRATABLE, then)
    if not first.flags & OPTIONAL and not first.flags & RUNNABLE:
        clear(then, RUNNABLE, first)


def _apply_group(
    updater: ActionUpdater, first: Action, then: Action, node: Node | None, flags: int, wanted: int, step: int
) -> int:
    changed = _apply_primitive(updater, first, then, flags, wanted, step)
    resource = then.resource
    if resource is None:
        return changed
    for member in resource.children:
        action = updater.plan.find_newest(member, then.task, node)
        if action is not None:
            changed |= apply(updater, first, action, node, flags, wanted, step, member)
    return changed


def _apply_clone(
    updater: ActionUpdater, first: Action, then: Action, node: Node | None, flags: int, wanted: int, step: int
) -> int:
    resource = then.resource
    if resource is None:
        return 0
    if _is_interleaved(first, then):
        return _apply_interleaved(updater, first, then, node, wanted, step)
    changed = _apply_primitive(updater, first, then, flags, wanted, step)
    for instance in resource.instances:
        action = updater.plan.find_newest(instance, then.task, node)
        if action is None or not get_action_flags(updater.plan, action, node) & RUNNABLE:
            continue
        result = apply(updater, first, action, node, flags, wanted, step, instance)
        changed |= result
        if result & THEN:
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
    concerned = first_resource if then.key.endswith(("_stop_0", "_demote_0")) else then_resource
    return is_true(concerned.meta.get("interleave", ""))


def _apply_interleaved(
    updater: ActionUpdater, first: Action, then: Action, node: Node | None, wanted: int, step: int
) -> int:
    assert isinstance(first.resource, (Clone, Bundle))
    assert isinstance(then.resource, (Clone, Bundle))
    current = first.key.endswith(("_stopped_0", "_demoted_0"))
    changed = 0
    for then_instance in then.resource.instances:
        first_instance = updater.find_compatible_instance(then_instance, first.resource, current=current)
        if first_instance is None:
            if not current and step & (UNRUNNABLE_FIRST_BLOCKS | FIRST_IMPLIES_THEN):
                changed |= THEN if updater.unassign(then_instance) else 0
            continue
        inside = first.task not in ("stop", "stopped")
        first_action = _find_instance_action(updater, first_instance, get_instance_task(first), node, inside=inside)
        inside = then.task in ("promote", "promoted", "demote", "demoted")
        then_action = _find_instance_action(updater, then_instance, then.task, node, inside=inside)
        if first_action is None or then_action is None:
            continue
        if connect(first_action, then_action, step):
            changed |= FIRST | THEN
        flags = get_action_flags(updater.plan, first_action, node)
        changed |= apply(updater, first_action, then_action, node, flags, wanted, step, then_instance)
    return changed


def _find_instance_action(
    updater: ActionUpdater, instance: Resource, task: str, node: Node | None, *, inside: bool
) -> Action | None:
    """Return an instance's latest action for `task`. If `inside` is true, search the container's bundled resource."""
    if inside and isinstance(instance, Primitive) and instance.bundled_or_self is not instance:
        return updater.plan.find_newest(instance.bundled_or_self, task)
    return updater.plan.find_newest(instance, task, node)
