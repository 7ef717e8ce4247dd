"""Finalize the state of a resource on a node after its operation history has been unpacked.

Corresponds to `process_rsc_state` in Pacemaker.
"""

from hasim.core.resource import Primitive, Resource
from hasim.core.roles import OnFail, Role
from hasim.core.scheduler.ban_scores import ban
from hasim.core.scheduler.history.evaluation import HistoryState
from hasim.core.scheduler.history.mark_active import add_running
from hasim.core.scheduler.reason import ActionReason, ReasonKind
from hasim.core.scheduler.unclean_nodes import request_fencing, request_stop
from hasim.core.scheduler.working_set import RequestedAction, RequestedActionKind
from hasim.core.scores import CauseDetail, CauseKind


def finalize_state(state: HistoryState) -> None:
    """Determine whether the resource is active or failed on the node, and apply its failure policy."""
    resource, node, cluster = state.resource, state.history.node, state.resource.cluster
    if resource.role is not Role.UNKNOWN:
        # No probe is needed on the node. What is known of an anonymous instance also holds for its clone.
        ancestor: Resource | None = resource
        while ancestor is not None:
            ancestor.known_on.add(node)
            ancestor = None if ancestor.unique else ancestor.parent
    active = resource.role > Role.STOPPED
    if active and not node.online and not node.maintenance and resource.managed:
        _fence_offline_node(state)
    # Fencing recovers everything on an unclean node, so no other reaction is needed.
    on_fail = OnFail.IGNORE if node.unclean else state.worst_on_fail
    failed = on_fail is not OnFail.IGNORE
    if failed:
        _apply_on_fail(state, on_fail)
    if resource.failed:
        _confirm_remote_fencing(state)
    if active:
        add_running(resource, node)
        if failed:
            resource.failed = True
            if on_fail not in (OnFail.DEMOTE, OnFail.BLOCK):
                resource.stop_if_failed = True
    elif resource.history_name is not None and ":" in resource.history_name:
        # A stopped instance gives up the instance number under which it was recorded.
        cluster.by_history_name.pop(resource.history_name, None)
        resource.history_name = None
    elif resource.has_stop_request:
        cluster.requested_actions.append(RequestedAction(RequestedActionKind.STOPS_OPTIONAL, resource, node))
    # The resource has left the source of an unfinished migration, but is still active on the target.
    if resource.partial_source is node:
        _keep_migration_target_active(resource)


def _keep_migration_target_active(resource: Primitive) -> None:
    """Count a resource as started if it is active on the target of its unfinished migration."""
    if resource.partial_target is not None and resource.active_on and resource.role is Role.STOPPED:
        resource.role = Role.STARTED


def _confirm_remote_fencing(state: HistoryState) -> None:
    """Have the unclean node of a failed connection fenced, even if the connection can be reestablished."""
    if not state.resource.is_remote_connection:
        return
    remote = state.cluster.node(state.resource.id)
    if remote is not None and remote.unclean:
        remote.remote_state_unknown = False


def _fence_offline_node(state: HistoryState) -> None:
    """Mark an offline node for fencing, because the history shows the resource as active there."""
    resource, node, cluster = state.resource, state.node, state.cluster
    kind = ReasonKind.THOUGHT_ACTIVE
    if node.is_guest:  # Recovering the guest erases its history.
        resource.failed = resource.stop_if_failed = True
    elif not cluster.options.fencing_enabled:
        return
    elif node.is_remote and node.connection is not None and not node.connection.failed:
        node.remote_state_unknown = True
        kind = ReasonKind.REMOTE_ACTIVE
    request_fencing(cluster, node, ActionReason(kind, resource.id))


def _apply_on_fail(state: HistoryState, on_fail: OnFail) -> None:
    """Carry out the most severe failure policy that the history calls for."""
    resource, node, cluster = state.resource, state.node, state.cluster
    match on_fail:
        case OnFail.DEMOTE:
            resource.failed = True
            cluster.requested_actions.append(RequestedAction(RequestedActionKind.DEMOTE, resource, node))
        case OnFail.FENCE:
            request_fencing(cluster, node, ActionReason(ReasonKind.FAILED_THERE, resource.id))
        case OnFail.STANDBY:
            node.standby = node.standby_on_fail = True
        case OnFail.BLOCK:
            resource.managed = False
            resource.blocked = True
        case OnFail.BAN:
            ban(resource, node, CauseKind.FAILURE, detail=CauseDetail.of("on-fail", response="migrate"))
        case OnFail.STOP:
            resource.next_role = Role.STOPPED
        case OnFail.RESTART if resource.role > Role.STOPPED:
            resource.failed = resource.stop_if_failed = True
            request_stop(cluster, resource, node)
        case OnFail.RESET_REMOTE:
            _reset_remote(state)
        case OnFail.RESTART_CONTAINER:
            resource.failed = resource.stop_if_failed = True
            if resource.launcher is not None and resource.bundle is not None:
                # The container's node is known only after all histories have been read.
                cluster.containers_to_stop.insert(0, resource.launcher)
            elif resource.launcher is not None:
                request_stop(cluster, resource.launcher, node)
            elif resource.role > Role.STOPPED:
                request_stop(cluster, resource, node)


def _reset_remote(state: HistoryState) -> None:
    """Handle a lost connection by fencing its node and keeping the connection stopped for its reconnect_interval."""
    resource, cluster = state.resource, state.cluster
    resource.failed = resource.stop_if_failed = True
    remote = cluster.node(resource.id)
    if cluster.options.fencing_enabled and remote is not None and remote.is_remote and not remote.is_guest:
        if not remote.remote_was_fenced:
            request_fencing(cluster, remote, ActionReason(ReasonKind.CONNECTION))
    if resource.role > Role.STOPPED:
        request_stop(cluster, resource, state.node)
    if resource.reconnect_interval:
        resource.next_role = Role.STOPPED
