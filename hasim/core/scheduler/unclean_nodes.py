"""Mark nodes for fencing, and determine whether they can be fenced.

Corresponds to `pe_fence_node` and `pe_can_fence` in Pacemaker.
"""

from hasim.core.node import Node
from hasim.core.resource import Primitive
from hasim.core.scheduler.diagnostics import FencingDiagnostic
from hasim.core.scheduler.reason import ActionReason, ReasonKind
from hasim.core.scheduler.working_set import RequestedAction, RequestedActionKind, WorkingSet


def request_fencing(
    cluster: WorkingSet, node: Node, reason: ActionReason, *, priority_delay: bool = False
) -> RequestedAction | None:
    """Mark `node` as unclean and request its fencing because of `reason`.

    Returns the request, which is also added to `WorkingSet.requested_actions`, or None if no fencing action is needed
    (see `mark_unclean`).
    """
    if not mark_unclean(cluster, node, reason):
        return None
    request = RequestedAction(
        RequestedActionKind.FENCE, node=node, reason=reason, priority_delay=priority_delay and not node.is_remote
    )
    cluster.requested_actions.append(request)
    return request


def mark_unclean(cluster: WorkingSet, node: Node, reason: ActionReason) -> bool:
    """Mark `node` as unclean, and return whether it needs a fencing action.

    A cluster node that is already unclean needs no new action. A guest node is fenced by recovering its launcher, so
    the launcher is marked as failed instead, or the connection if the launcher is no longer configured.
    """
    if _is_newly_unclean(node):
        cluster.diagnostics.append(FencingDiagnostic(node, reason, can_fence(cluster, node)))
    connection = node.connection
    if node.is_guest:
        launcher = node.launcher
        if launcher is not None and not launcher.failed and launcher.managed:
            node.needs_reset = True
            launcher.failed = launcher.stop_if_failed = True
        return False
    if connection is not None and connection.was_launched:
        node.needs_reset = True
        connection.failed = connection.stop_if_failed = True
        return False
    if node.is_remote:
        if connection is not None and connection.managed:
            node.needs_reset = True
    elif node.unclean:
        return False
    node.unclean = True
    return True


def _is_newly_unclean(node: Node) -> bool:
    """Return whether `node` has no earlier reason to be fenced. Pacemaker logs only the first reason."""
    if node.is_guest:
        return node.launcher is not None and not node.launcher.failed
    if node.is_remote:
        return not node.needs_reset and not (node.connection is not None and node.connection.was_launched)
    return not node.unclean


def request_stop(cluster: WorkingSet, resource: Primitive, node: Node) -> None:
    """Request a stop of `resource` on `node`, and the fencing of the node if the stop cannot be run there."""
    resource.has_stop_request = True
    cluster.requested_actions.append(RequestedAction(RequestedActionKind.STOP, resource, node))
    if resource.managed and not node.online and not node.unclean and not is_unstarted_guest(node):
        request_fencing(cluster, node, ActionReason(ReasonKind.STOP_UNRUNNABLE))


def is_unstarted_guest(node: Node) -> bool:
    """Return whether `node` is a guest node that needs no recovery. If it is offline, it has simply not started yet."""
    return node.is_guest and not node.needs_reset


def can_fence(cluster: WorkingSet, node: Node, seen: frozenset[Node] = frozenset()) -> bool:
    """Return whether `node` can be fenced: fence devices exist, and this partition may use them.

    A guest node can be fenced if each host of its launcher is online or can be fenced. `seen` holds the guest nodes
    examined so far, because a status section can claim that guests host each other.
    """
    if node.is_guest:
        hosts = node.launcher.active_on if node.launcher is not None else []
        now_seen = seen | {node}
        return all(host.online or (host not in now_seen and can_fence(cluster, host, now_seen)) for host in hosts)
    if not cluster.options.fencing_enabled or not cluster.has_fence_device:
        return False
    if cluster.quorate or cluster.options.no_quorum_policy == "ignore":
        return True
    # Without quorum, a partition may fence only its own members.
    return node.online and (not node.is_remote or _can_fence_remote_without_quorum(cluster, node))


def _can_fence_remote_without_quorum(cluster: WorkingSet, node: Node) -> bool:
    """Return whether a remote node can be fenced without quorum, which requires all its possible hosts to be online."""
    if cluster.options.fence_remote_without_quorum:
        return True
    connection = node.connection
    return connection is not None and all(allowed.online for allowed in connection.scores)
