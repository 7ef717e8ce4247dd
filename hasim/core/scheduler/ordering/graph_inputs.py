"""Determine which actions are added to the transition graph, and the inputs of each action.

Corresponds to `should_add_input_to_graph` and `pcmk__graph_has_loop` in Pacemaker.
"""

from hasim.core.node import NodeKind
from hasim.core.resource import Clone
from hasim.core.scheduler.actions.action import Action, OrderingEdge
from hasim.core.scheduler.actions.flags import (
    FIRST_IMPLIES_THEN_GRAPHED,
    FORCED,
    IF_FIRST_UNMIGRATABLE,
    IF_ON_SAME_NODE_OR_TARGET,
    IF_REQUIRED_ON_SAME_NODE,
    IN_GRAPH,
    MIGRATABLE,
    MIN_RUNNABLE,
    NONE,
    ON_DC,
    OPTIONAL,
    ORDERED,
    PSEUDO,
    RUNNABLE,
    THEN_IMPLIES_FIRST_GRAPHED,
    UNMIGRATABLE_THEN_BLOCKS,
)

_NON_BLOCKING_FLAGS = THEN_IMPLIES_FIRST_GRAPHED | FIRST_IMPLIES_THEN_GRAPHED | ORDERED


def is_eligible(action: Action) -> bool:
    """Return whether an action belongs in the transition graph."""
    if not action.flags & RUNNABLE:
        return False
    if action.flags & OPTIONAL and not action.flags & FORCED:
        return False
    resource, node = action.resource, action.node
    # An unmanaged resource is still probed and monitored.
    if resource is not None and not resource.managed and action.task != "monitor" and not action.interval:
        return False
    if action.flags & PSEUDO or action.task in ("stonith", "do_shutdown"):
        return True
    if node is None:
        return False
    # A guest node need not be online yet, because this transition can start it.
    if action.flags & ON_DC or (node.kind is NodeKind.GUEST and not node.needs_reset):
        return True
    return node.online and not node.unclean


def is_input(action: Action, edge: OrderingEdge) -> bool:
    """Return whether an action must wait for the predecessor on an edge. An edge that does not apply is disabled."""
    predecessor, flags = edge.action, edge.flags
    if flags == NONE:
        return False
    if not predecessor.flags & RUNNABLE:
        # Waiting for an action that never runs is right only if the edge is meant to block.
        only_orders = not flags & ~_NON_BLOCKING_FLAGS
        if only_orders or flags & (MIN_RUNNABLE | UNMIGRATABLE_THEN_BLOCKS):
            return False
    if predecessor.flags & MIGRATABLE:
        is_plain_stop = flags == ORDERED and predecessor.key.endswith("_stop_0")
        if is_plain_stop or flags & IF_FIRST_UNMIGRATABLE:
            return False
    if flags == IF_ON_SAME_NODE_OR_TARGET:  # From utilization.
        if _frees_capacity_elsewhere(action, predecessor):
            edge.flags = NONE
            return False
    elif flags == IF_REQUIRED_ON_SAME_NODE:  # From an anti-colocation.
        elsewhere = action.node is not None and predecessor.node is not None and action.node is not predecessor.node
        if elsewhere or predecessor.flags & OPTIONAL:
            edge.flags = NONE
            return False
    else:
        return not _is_failed_unmanaged_stop(action, predecessor) and _is_required_or_graphed(predecessor)
    return True


def _is_required_or_graphed(action: Action) -> bool:
    return not action.flags & OPTIONAL or bool(action.flags & (FORCED | IN_GRAPH)) or is_eligible(action)


def _frees_capacity_elsewhere(action: Action, predecessor: Action) -> bool:
    """Return whether a utilization ordering is irrelevant because `predecessor` frees capacity on another node.

    A live migration needs capacity on its target.
    """
    if action.resource is not None and action.task == "migrate_to":
        return predecessor.node is None or action.resource.assigned_nodes[:1] != [predecessor.node]
    return predecessor.node is None or predecessor.node is not action.node or bool(predecessor.flags & OPTIONAL)


def _is_failed_unmanaged_stop(action: Action, predecessor: Action) -> bool:
    """Return whether `predecessor` is the stop of a failed, unmanaged resource, which clone actions do not wait for."""
    resource = predecessor.resource
    if resource is None or resource is action.resource or predecessor.task != "stop":
        return False
    return resource.failed and not resource.managed and isinstance(action.resource, Clone)
