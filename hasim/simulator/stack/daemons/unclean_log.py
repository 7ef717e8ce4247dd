"""The scheduler's log messages about unclean nodes: why they need fencing, and whether they are fenced.

The formats match Pacemaker 2.1.5 (`pe_fence_node`, `schedule_fencing_and_shutdowns`) or Pacemaker 1.1.
"""

from collections.abc import Iterator

from hasim.core.cib import Dialect
from hasim.core.resource import Primitive
from hasim.core.scheduler.actions.flags import OPTIONAL
from hasim.core.scheduler.decision import Decision
from hasim.core.scheduler.diagnostics import FencingDiagnostic
from hasim.core.scheduler.reason import ReasonKind
from hasim.core.scheduler.unclean_nodes import can_fence, is_unstarted_guest
from hasim.core.scheduler.working_set import WorkingSet
from hasim.simulator.stack.daemons.daemon_log import LogMessage

_MEMBERSHIP_REASONS = frozenset(
    {
        ReasonKind.NOT_SEEN,
        ReasonKind.CRITERIA,
        ReasonKind.REQUESTED,
        ReasonKind.LEFT,
        ReasonKind.NO_PROCESS,
        ReasonKind.UNEXPECTEDLY_DOWN,
        ReasonKind.UNKNOWN_STATE,
        ReasonKind.PENDING,
    }
)
"""The fencing reasons that depend only on a node's state, not on its resource history."""


def format_fencing_reason(item: FencingDiagnostic, dialect: Dialect) -> Iterator[LogMessage]:
    """Yield the messages that explain why a cluster, remote or guest node needs fencing."""
    node, reason = item.node, str(item.reason)
    if item.reason.kind is ReasonKind.REQUESTED and not dialect.has_revised_log_messages:
        reason = "termination was requested"
    launcher, connection = node.launcher, node.connection
    if launcher is not None and not launcher.managed:
        text = f"Not fencing guest node {node.name} (otherwise would because {reason})"
        yield LogMessage("pe_fence_node", f"{text}: its guest resource {launcher.id} is unmanaged")
    elif launcher is not None:
        text = f"Guest node {node.name} will be fenced (by recovering its guest resource {launcher.id})"
        yield LogMessage("pe_fence_node", f"{text}: {reason}", "warning")
    elif connection is not None and not connection.managed:
        text = f"Not fencing remote node {node.name} (otherwise would because {reason})"
        yield LogMessage("pe_fence_node", f"{text}: connection is unmanaged")
    else:
        kind = "Remote" if node.is_remote else "Cluster"
        outcome = "will be fenced" if item.is_possible else "is unclean"
        yield LogMessage("pe_fence_node", f"{kind} node {node.name} {outcome}: {reason}", "warning")
    if item.reason.kind in _MEMBERSHIP_REASONS:
        prefix = "Node " if dialect.uses_legacy_daemon_names else ""
        yield LogMessage("determine_online_status", f"{prefix}{node.name} is unclean", "warning")


def format_unclean_nodes(decision: Decision, dialect: Dialect) -> Iterator[LogMessage]:
    """Yield the messages about stops that cannot run on offline nodes, and about the fencing of each unclean node."""
    yield from _format_unrunnable_actions(decision, dialect)
    cluster, is_legacy = decision.cluster, dialect.uses_legacy_daemon_names
    function = "stage6" if is_legacy else "schedule_fencing_and_shutdowns"
    has_managed = any(leaf.managed for leaf in cluster.leaves())
    unclean = [node for node in cluster.nodes if node.unclean and not node.is_guest]
    fenced = [node for node in unclean if has_managed and can_fence(cluster, node)]
    for node in unclean:
        if node in fenced and is_legacy:
            yield LogMessage(function, f"Scheduling Node {node.name} for STONITH", "warning")
        elif node in fenced:
            yield LogMessage("schedule_fencing", f"Scheduling node {node.name} for fencing", "warning")
        elif is_legacy:
            yield LogMessage(function, f"Node {node.name} is unclean!", "warning")
        else:
            yield LogMessage(function, f"Node {node.name} is unclean but cannot be fenced", "warning")
    if unclean != fenced:
        yield from _format_fencing_obstacle(cluster, function, is_legacy)


def _format_fencing_obstacle(cluster: WorkingSet, function: str, is_legacy: bool) -> Iterator[LogMessage]:
    """Yield the messages that say why unclean nodes are not fenced."""
    if not cluster.options.fencing_enabled and is_legacy:
        yield LogMessage(function, "YOUR RESOURCES ARE NOW LIKELY COMPROMISED", "warning")
        yield LogMessage(function, "ENABLE STONITH TO KEEP YOUR RESOURCES SAFE", "error")
    elif not cluster.options.fencing_enabled:
        text = "Resource functionality and data integrity cannot be guaranteed"
        yield LogMessage(function, f"{text} (configure, enable, and test fencing to correct this)", "warning")
    elif not cluster.quorate:
        text = "Cannot fence unclean nodes" if is_legacy else "Unclean nodes will not be fenced"
        remedy = "(or no-quorum-policy is set to ignore)" if is_legacy else "or no-quorum-policy is set to ignore"
        yield LogMessage(function, f"{text} until quorum is attained {remedy}")


def _format_unrunnable_actions(decision: Decision, dialect: Dialect) -> Iterator[LogMessage]:
    """Yield a warning for each required stop or demotion of a primitive on an offline node."""
    for action in decision.actions:
        node = action.node
        is_required_stop_or_demote = action.task in ("stop", "demote") and not action.flags & OPTIONAL
        if not is_required_stop_or_demote or not isinstance(action.resource, Primitive):
            continue
        if node is None or node.online or is_unstarted_guest(node):
            continue
        if dialect.uses_legacy_daemon_names:
            yield LogMessage("custom_action", f"Action {action.key} on {node.name} is unrunnable (offline)", "warning")
        else:
            text = f"{action.key} on {node.name} is unrunnable (node is offline)"
            yield LogMessage("update_resource_action_runnable", text, "warning")
