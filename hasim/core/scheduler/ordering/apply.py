"""Convert orderings to edges between actions, order probes, and propagate action flags along the edges.

Corresponds to `pcmk__apply_orderings` and `pcmk__order_probes` in Pacemaker.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from hasim.core.resource import Bundle, Clone, Primitive, Resource
from hasim.core.roles import Role
from hasim.core.scheduler.actions.action import (
    Action,
    OrderingEdge,
    PendingOrdering,
    connect,
    make_key,
    split_key,
)
from hasim.core.scheduler.actions.flags import (
    ABORTS_MIGRATION,
    FIRST_IMPLIES_THEN,
    GUEST_ALLOWED,
    IF_FIRST_UNMIGRATABLE,
    IF_ON_SAME_NODE,
    IF_ON_SAME_NODE_OR_TARGET,
    IF_REQUIRED_ON_SAME_NODE,
    NONE,
    ORDERED,
    PSEUDO,
    RUNNABLE,
    UNRUNNABLE_FIRST_BLOCKS,
)
from hasim.core.scheduler.ordering.graph_inputs import is_input
from hasim.core.scheduler.ordering.interleave import find_interleave_partner
from hasim.core.scheduler.ordering.update import ActionUpdater

if TYPE_CHECKING:
    from hasim.core.scheduler.actions.plan import ActionPlan


def apply_orderings(plan: ActionPlan) -> None:
    """Create the edges for all orderings, and propagate action flags until nothing changes."""
    for relation in list(plan.relations):
        _create_edges(plan, relation)
    updater = ActionUpdater(plan)
    for action in reversed(plan.actions):
        updater.block_colocated(action)
    _order_probes(plan)
    for action in reversed(plan.actions):
        updater.update(action)
    _drop_invalid_edges(plan)


def _create_edges(plan: ActionPlan, relation: PendingOrdering) -> None:
    """Connect every action on the "first" side of an ordering to every action on its "then" side."""
    if relation.first_resource is not None:
        for first in _find_first_actions(plan, relation):
            if relation.then_resource is None:
                connect(first, relation.then_action, relation.flags)
            else:
                _order_after(plan, first, relation)
    elif relation.then_resource is not None:
        _order_after(plan, relation.first_action, relation)
    else:
        connect(relation.first_action, relation.then_action, relation.flags)


def _find_actions(plan: ActionPlan, resource: Resource, key: str) -> list[Action]:
    """Return a resource's actions for a key, even if the key uses another name for it, such as that of an instance."""
    actions = plan.find(resource, key)
    if actions or key.startswith(f"{resource.id}_"):
        return actions
    _, task, interval = split_key(key)
    return plan.find(resource, make_key(resource.id, task, interval))


def _find_first_actions(plan: ActionPlan, relation: PendingOrdering) -> list[Action]:
    """Return the "first" actions of an ordering. A missing action may be created as optional, without a node."""
    resource = relation.first_resource
    assert resource is not None
    if relation.first_action is not None:
        return [relation.first_action]
    actions = _find_actions(plan, resource, relation.first_key)
    if actions or resource is relation.then_resource:
        return actions
    _, task, interval = split_key(relation.first_key)
    # There is nothing to wait for if the resource is already in the role that the task leads to.
    if task == "stop" and resource.current_role is Role.STOPPED:
        return []
    if task == "demote" and resource.current_role is Role.UNPROMOTED:
        return []
    return [plan.get(resource, task, None, optional=True, interval=interval)]


def _order_after(plan: ActionPlan, first: Action | None, relation: PendingOrdering) -> None:
    """Connect `first` to the "then" actions of an ordering. If it is missing, a mandatory ordering blocks them."""
    resource = relation.then_resource
    assert resource is not None
    flags = relation.flags
    # Cleaning up after a dangling migration must not restart the resource on its new node.
    if first is not None and first.flags & ABORTS_MIGRATION and first.resource is resource:
        flags &= ~FIRST_IMPLIES_THEN
    then_action = relation.then_action
    then_actions = [then_action] if then_action is not None else _find_actions(plan, resource, relation.then_key)
    for then in then_actions:
        if first is not None:
            connect(first, then, flags)
        elif flags & FIRST_IMPLIES_THEN:
            then.flags &= ~RUNNABLE


# Probe ordering


def _order_probes(plan: ActionPlan) -> None:
    """Make actions wait for the probes whose results could change the plan."""
    if not any(action.key.endswith("_monitor_0") for action in plan.actions):
        return
    for leaf in plan.cluster.leaves():
        _order_probes_of(plan, leaf)
    for relation in list(plan.relations):
        _order_probes_like_stop(plan, relation)


def _list_probes(plan: ActionPlan, resource: Resource) -> list[Action]:
    return plan.find(resource, make_key(resource.id, "monitor"))


def _order_probes_of(plan: ActionPlan, resource: Primitive) -> None:
    """Order a resource's probes before the stop of any resource that would restart when this resource starts."""
    for probe in _list_probes(plan, resource):
        visited: set[int] = set()
        for edge in reversed(probe.after):
            _block_inactive_instances(plan, probe, edge)
            _order_before_restarts(plan, probe, edge.action, visited)


def _block_inactive_instances(plan: ActionPlan, probe: Action, edge: OrderingEdge) -> None:
    """Prevent a clone's inactive instances from starting if a probe is unrunnable."""
    then = edge.action
    assert probe.resource is not None
    own_clone = isinstance(then.resource, Clone) and then.resource is probe.resource.top
    if not own_clone or then.task != "start" or probe.runnable or edge.flags & UNRUNNABLE_FIRST_BLOCKS:
        return
    for start in reversed(then.after):
        resource = start.action.resource
        if resource is None or start.action.task != "start" or resource.is_active():
            continue
        if then.resource is not None and then.resource.contains(resource):
            connect(probe, start.action, ORDERED | UNRUNNABLE_FIRST_BLOCKS)


_INVERSE_TASKS = {"start": "stop", "promote": "demote"}


def _order_before_restarts(plan: ActionPlan, probe: Action, action: Action, visited: set[int]) -> None:
    """Follow the actions that `action` implies, and order the probe before the stop or demote of each restart.

    If the probe finds its resource running, the start is not needed, and neither are the restarts that it causes.
    """
    if action.id in visited:
        return
    visited.add(action.id)
    resource = action.resource
    if isinstance(resource, Primitive) and resource is not probe.resource and action.task in _INVERSE_TASKS:
        for inverse in plan.find(resource, make_key(resource.id, _INVERSE_TASKS[action.task])):
            if not inverse.flags & PSEUDO:
                connect(probe, inverse, ORDERED)
    for edge in reversed(action.after):
        if not edge.flags & FIRST_IMPLIES_THEN and not _leads_to_child(probe, action, edge.action):
            continue
        _order_before_restarts(plan, probe, edge.action, visited)


def _leads_to_child(probe: Action, after: Action, then: Action) -> bool:
    """Return whether an edge leads from a collective resource's action to an action of one of its children.

    The parent of the probed resource is excluded. For an interleaved clone, only the instance on the same node as the
    probed resource is considered.
    """
    collective, part = after.resource, then.resource
    assert probe.resource is not None
    if collective is None or isinstance(collective, Primitive) or part is None or isinstance(part, (Clone, Bundle)):
        return False
    if probe.resource.parent is collective or part.parent is not collective:
        return False
    if isinstance(collective, (Clone, Bundle)) and collective.interleave:
        return find_interleave_partner(probe.resource, collective, current=False) is part
    return True


def _order_probes_like_stop(plan: ActionPlan, relation: PendingOrdering) -> None:
    """Order a resource's probes before every action that is ordered after its stop."""
    # A probe may find the resource active, in which case a stop would have had to come first.
    first, then = relation.first_resource, relation.then_resource
    if first is None or first is then or not _is_stop(relation):
        return
    if then is not None and first.launcher is then and _get_then_task(relation) == "stop":
        return
    # Keep the conditions under which the ordering applies, but do not let a probe require or block anything.
    flags = relation.flags
    if flags not in (IF_REQUIRED_ON_SAME_NODE, IF_ON_SAME_NODE_OR_TARGET):
        flags = ORDERED | (flags & (IF_ON_SAME_NODE | IF_FIRST_UNMIGRATABLE))
    then_actions = [relation.then_action] if relation.then_action is not None else []
    if not then_actions and then is not None:
        then_actions = _find_actions(plan, then, relation.then_key)
    for probe in _list_probes(plan, first):
        for action in then_actions:
            if action is not None and _may_wait_for(probe, action):
                connect(probe, action, flags)


def _may_wait_for(probe: Action, then: Action) -> bool:
    """Return whether `then` may be ordered after a probe.

    This is not allowed if `then` unfences the probe's node or shuts down another node.
    """
    if then.task == "stonith":
        same = then.node is probe.node
        return not (same and then.meta.get("stonith_action") == "on")
    return then.task != "do_shutdown" or then.node is probe.node


def _is_stop(relation: PendingOrdering) -> bool:
    if relation.first_action is not None:
        return relation.first_action.task == "stop"
    assert relation.first_resource is not None
    return relation.first_key == make_key(relation.first_resource.id, "stop")


def _get_then_task(relation: PendingOrdering) -> str:
    if relation.then_action is not None:
        return relation.then_action.task
    return split_key(relation.then_key)[1]


# Invalid edges


def _drop_invalid_edges(plan: ActionPlan) -> None:
    for action in reversed(plan.actions):
        resource = action.resource
        if resource is not None and (resource.launched or action.task == "migrate_to"):
            for edge in action.before:
                if _is_invalid_edge(edge, action, resource):
                    edge.flags = NONE


def _is_invalid_edge(edge: OrderingEdge, action: Action, resource: Resource) -> bool:
    """Return whether an edge would make an action wait for something that in turn depends on it."""
    # Only an edge with GUEST_ALLOWED may make a launcher wait for an action inside its guest node.
    if resource.launched and edge.action.resource is not None and not edge.flags & GUEST_ALLOWED:
        node = edge.action.node
        if node is not None and node.connection is not None and node.connection in resource.launched:
            return True
    if action.task != "migrate_to" or not edge.flags & IF_ON_SAME_NODE_OR_TARGET:
        return False
    # Migrations can each be waiting for the capacity that the other one frees.
    return _closes_loop(action, action, edge, set())


def _closes_loop(goal: Action, action: Action, edge: OrderingEdge, seen: set[int]) -> bool:
    """Return whether following an action's inputs leads back to `goal`."""
    if edge.action.id in seen or not is_input(action, edge):
        return False
    if edge.action is goal:
        return True
    seen.add(edge.action.id)
    return any(_closes_loop(goal, edge.action, earlier, seen) for earlier in reversed(edge.action.before))
