"""Assign a primitive to a node.

Corresponds to `pcmk__primitive_assign` in Pacemaker.
"""

from hasim.core.cib.score import INFINITY
from hasim.core.constraints import Colocation
from hasim.core.node import Node
from hasim.core.resource import Clone, Primitive
from hasim.core.roles import Role
from hasim.core.scheduler.ban_scores import ban_everywhere
from hasim.core.scheduler.diagnostics import TieDiagnostic
from hasim.core.scheduler.placement.colocate import apply_colocation, record_ignored
from hasim.core.scheduler.placement.colocated_scores import add_dependent_scores
from hasim.core.scheduler.placement.node_assignment import assign, place, record_table
from hasim.core.scheduler.placement.node_order import find_tied_nodes, sort_by_preference
from hasim.core.scheduler.placement.utilization import ban_insufficient_capacity
from hasim.core.scheduler.unpack.colocation import list_this_with, list_with_this
from hasim.core.scores import CauseDetail, CauseKind, ScoreEntry

SCORE_LABEL = "pcmk__primitive_assign"


def assign_primitive(resource: Primitive, prefer: Node | None = None, stop_if_fail: bool = True) -> Node | None:
    """Assign a primitive to its best node, after assigning its primaries and applying its colocations."""
    # A group or clone decides the order in which its children are assigned.
    if resource.parent is not None and not resource.parent.assigning:
        assign(resource.parent, prefer, stop_if_fail)
    if resource.assignment_final:
        return resource.assigned
    if resource.assigning:  # The colocations form a loop.
        return None
    resource.assigning = True
    _apply_colocations(resource)
    cluster = resource.cluster
    if resource.next_role is Role.STOPPED:
        _ban_if_stopping(resource)
    elif resource.next_role > resource.role and cluster.frozen_without_quorum:
        resource.next_role = resource.role
    record_table(resource, SCORE_LABEL)
    if cluster.options.fencing_enabled and not cluster.has_fence_device:
        # Nothing could be recovered safely, so the cluster neither starts nor stops resources.
        resource.managed = False
    if not resource.managed:
        _assign_unmanaged(resource, stop_if_fail)
    elif cluster.options.stop_all_resources:
        place(resource, None, force=True, stop=stop_if_fail)
    else:
        place(resource, _choose_best_entry(resource, prefer), stop=stop_if_fail)
    resource.assigning = False
    if resource.is_remote_connection:
        _update_remote_node(resource)
    return resource.assigned


def _ban_if_stopping(resource: Primitive) -> None:
    """Ban a resource from all nodes if its target-role or a failure requires it to stop."""
    if resource.target_role is Role.STOPPED or not resource.stopped_by:
        ban_everywhere(resource, CauseKind.TARGET_ROLE)
    else:
        response = CauseDetail.of("on-fail", response="stop")
        ban_everywhere(resource, CauseKind.FAILURE, id=resource.stopped_by, detail=response)


def _update_remote_node(connection: Primitive) -> None:
    """Mark a remote node as online or shutting down, depending on whether its connection was assigned."""
    node = connection.cluster.node(connection.id)
    if node is None:
        return
    if connection.assigned is not None and connection.next_role is not Role.STOPPED:
        node.online = True
        if node.remote_state_unknown:
            node.unclean = False
    else:
        node.shutting_down = True


def _apply_colocations(resource: Primitive) -> None:
    """Apply the colocations of a resource, the mandatory ones first."""
    as_dependent, as_primary = list_this_with(resource), list_with_this(resource)
    if not as_dependent and not as_primary:
        return
    for mandatory in (True, False):
        for colocation in as_dependent:
            if colocation.mandatory is mandatory:
                _apply_this_with(resource, colocation)
        for colocation in as_primary:
            if colocation.mandatory is mandatory:
                add_dependent_scores(colocation, resource)


def _apply_this_with(resource: Primitive, colocation: Colocation) -> None:
    """Assign the primary and apply the colocation.

    An optional anti-colocation, or a colocation of the promoted role, is reverted if it leaves no usable node.
    """
    may_revert = colocation.dependent_role is Role.PROMOTED or -INFINITY < colocation.score < 0
    saved_scores = resource.scores.copy() if may_revert else None
    if not colocation.primary.assignment_final:
        assign(colocation.primary)
    apply_colocation(resource, colocation.primary, colocation)
    if saved_scores is not None and not resource.scores.has_usable_node():
        resource.scores = saved_scores
        record_ignored(resource, colocation.primary, colocation)


def _assign_unmanaged(resource: Primitive, stop_if_fail: bool) -> None:
    """Keep an unmanaged resource in its role and on its current node."""
    resource.next_role = resource.role
    node = resource.current_node
    place(resource, node.default_entry.copy() if node is not None else None, force=True, stop=stop_if_fail)


def _choose_best_entry(resource: Primitive, prefer: Node | None) -> ScoreEntry | None:
    """Return the entry of the best node, or None. `prefer` wins if it is usable and no node has a higher score."""
    freest = ban_insufficient_capacity(resource)
    prefer = prefer or freest
    current = resource.current_node
    ranked = sort_by_preference(resource.cluster, resource.scores.values(), current)
    if not ranked:
        return None
    best = ranked[0]
    preferred = resource.scores.get(prefer) if prefer is not None else None
    if preferred is not None and preferred.node.available and preferred.score >= max(best.score, 0):
        return preferred
    is_unique_instance = isinstance(resource.parent, Clone) and resource.parent.unique
    # A tie at a positive score keeps the resource where it is. At 0, the ranking alone decides.
    if not is_unique_instance and best.score > 0 and best.node.available:
        best = _keep_current(best, ranked, current)
        if best.score >= INFINITY and current is not None and current.available:
            tied_count = sum(entry.score == best.score and entry.node.available for entry in ranked)
            if tied_count > 1:
                resource.cluster.diagnostics.append(TieDiagnostic(resource, best.node, tied_count))
    if resource.cluster.explain and best.node is not current:
        resource.tied_nodes = find_tied_nodes(resource.cluster, best, ranked, current)
    return best


def _keep_current(best: ScoreEntry, ranked: list[ScoreEntry], current: Node | None) -> ScoreEntry:
    """Return the current node's entry if it ties with the best score, or else the best entry."""
    if current is not None and current.available and current.default_entry.score >= 0:
        for entry in ranked:
            if entry.score != best.score:
                break
            if entry.node is current:
                return entry
    return best
