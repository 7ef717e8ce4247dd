"""Derive the state of a resource from its recorded operations.

History entries are processed from oldest to newest, and a `HistoryState` accumulates the result. After the last
entry, `hasim.core.scheduler.history.end_state` finalizes the state.

Corresponds to `unpack_rsc_op`, `update_resource_state` and `check_operation_expiry` in Pacemaker.
"""

from dataclasses import dataclass, replace

from hasim.core.cib.status import HistoryEntry
from hasim.core.node import Node
from hasim.core.resource import Primitive, Resource
from hasim.core.roles import OnFail, Role
from hasim.core.scheduler.ban_scores import ban, ban_everywhere, reset_to_banned
from hasim.core.scheduler.configured_operations import get_on_fail, get_role_after_failure
from hasim.core.scheduler.diagnostics import FailureDiagnostic, FailureEffect
from hasim.core.scheduler.failure_expiry import apply_failure_timeout
from hasim.core.scheduler.history.migrations import unpack_failed_migration, unpack_successful_migration
from hasim.core.scheduler.history.parameter_changes import has_definition_changed
from hasim.core.scheduler.history.result_codes import (
    RECORDED_TASKS,
    AgentStatus,
    ExecutionStatus,
    RecordedResult,
    read_result,
)
from hasim.core.scheduler.history.sorting import find_active_range
from hasim.core.scheduler.reason import ActionReason, ReasonKind
from hasim.core.scheduler.unclean_nodes import can_fence, request_stop
from hasim.core.scheduler.working_set import (
    FailedOperation,
    RequestedAction,
    RequestedActionKind,
    ResourceHistory,
    WorkingSet,
)
from hasim.core.scores import CauseDetail, CauseKind

_PACEMAKER_3_FEATURE_SET = (3, 20)
_KNOWN_STATUSES = frozenset(
    {ExecutionStatus.PENDING, ExecutionStatus.DONE, *range(ExecutionStatus.TIMEOUT, ExecutionStatus.NO_SECRETS + 1)}
)
_EXPECTED_PROBE_RESULTS = frozenset(
    {AgentStatus.OK, AgentStatus.NOT_RUNNING, AgentStatus.PROMOTED, AgentStatus.DEGRADED, AgentStatus.DEGRADED_PROMOTED}
)
_CLEARED_BY_SUCCESS = frozenset({OnFail.BLOCK, OnFail.IGNORE, OnFail.DEMOTE, OnFail.RESTART, OnFail.RESTART_CONTAINER})
"""The failure policies that a later successful operation cancels."""


@dataclass(slots=True)
class HistoryState:
    """The state of a resource on a node according to the entries read so far."""

    resource: Primitive
    history: ResourceHistory
    worst_on_fail: OnFail = OnFail.IGNORE
    """The most severe failure policy among the failures seen so far."""
    last_failure: HistoryEntry | None = None

    @property
    def node(self) -> Node:
        """The node that the history belongs to."""
        return self.history.node

    @property
    def cluster(self) -> WorkingSet:
        """The working set."""
        return self.resource.cluster


def unpack_operation(state: HistoryState, operation: HistoryEntry) -> None:
    """Update the history state with one history entry."""
    is_recorded_task = operation.operation in RECORDED_TASKS or _affects_old_cluster(state.cluster, operation)
    if not is_recorded_task or operation.status not in _KNOWN_STATUSES:
        return
    if not 0 <= operation.rc <= 255 and not state.cluster.policy.takes_any_exit_status:
        return
    result = read_result(operation)
    # A masked probe failure counts as "stopped" rather than "failed". This does not apply within a bundle.
    result.masked = result.masked and state.resource.bundle is None
    expired = operation.status != ExecutionStatus.NOT_INSTALLED and _check_expiry(state, operation)
    _remap_result(state, result, expired)
    if expired and _is_ignored(state, result):
        return
    if result.masked:
        # The probe found that the resource cannot run on this node, so there is nothing to stop.
        _update_role(state, result, result.expected)
        record_failure(state, operation)
        banned = state.resource.ban_target
        ban(banned, state.node, CauseKind.FAILURE, id=operation.id, through=_get_cause_name(state, banned))
    elif result.status == ExecutionStatus.PENDING:
        _handle_pending(state, operation)
    elif result.status == ExecutionStatus.DONE:
        _update_role(state, result, result.rc)
    else:
        _handle_failure(state, result)


def _affects_old_cluster(cluster: WorkingSet, operation: HistoryEntry) -> bool:
    """Return whether an entry counts because a cluster older than 3.0 reacts to a recurring operation of any name."""
    return operation.interval_ms > 0 and cluster.cib.feature_set < _PACEMAKER_3_FEATURE_SET


# Expired failures


def _check_expiry(state: HistoryState, operation: HistoryEntry) -> bool:
    """Return whether an entry is older than failure-timeout, and request that expired fail counts be cleared."""
    resource, node = state.resource, state.history.node
    is_last_failure = operation.id.endswith("_last_failure_0")
    if not resource.failure_timeout and not is_last_failure:
        return False
    expired = _is_past_failure_timeout(resource, operation) and not _is_exempt_from_expiry(resource, operation)
    if expired:
        has_stored_count = apply_failure_timeout(resource, node, effective=False, entry=operation).count != 0
        if has_stored_count:
            # Failures expire together, so a later or blocking failure keeps this one in effect.
            expired = apply_failure_timeout(resource, node, entry=operation).count == 0
            if expired:
                _request_clearing(resource, node, ReasonKind.EXPIRED)
        elif resource.reconnect_interval and is_last_failure:
            _request_clearing(resource, node, ReasonKind.RECONNECT)
    if not expired and is_last_failure and operation.operation in ("start", "monitor"):
        # New parameters may have fixed the problem, so the resource gets another chance.
        if has_definition_changed(resource, node, operation):
            _request_clearing(resource, node, ReasonKind.PARAMETERS)
    # A probe that merely reported the resource's state is no failure, so it never expires.
    return expired and not (operation.is_probe and operation.rc in _EXPECTED_PROBE_RESULTS)


def _request_clearing(resource: Primitive, node: Node, reason: ReasonKind) -> None:
    """Request that a resource's fail count on a node be cleared, unless that has already been requested."""
    cluster = resource.cluster
    if (resource, node) not in cluster.clearing:
        cluster.clearing.add((resource, node))
        request = RequestedAction(RequestedActionKind.CLEAR_FAILCOUNT, resource, node, reason=ActionReason(reason))
        cluster.requested_actions.append(request)


def _is_past_failure_timeout(resource: Primitive, operation: HistoryEntry) -> bool:
    changed, timeout = operation.last_rc_change, resource.failure_timeout
    return timeout > 0 and changed > 0 and resource.cluster.now >= changed + timeout


def _is_exempt_from_expiry(resource: Primitive, operation: HistoryEntry) -> bool:
    """Return whether an entry is a connection monitor that must not expire until its node has been fenced."""
    if not resource.reconnect_interval or not resource.cluster.options.fencing_enabled:
        return False
    node = resource.cluster.node(resource.id)
    recurring = operation.operation == "monitor" and operation.interval_ms > 0
    return recurring and node is not None and not node.remote_was_fenced


def _is_ignored(state: HistoryState, result: RecordedResult) -> bool:
    """Return whether an expired entry is to be ignored. Only failures are, because a success still tells the role."""
    operation = result.operation
    if result.masked and operation.rc != result.expected:
        if state.resource.role <= Role.STOPPED:
            state.resource.role = Role.UNKNOWN  # This causes a new probe.
        return True
    if result.rc == result.expected:
        return False
    if operation.interval_ms == 0:
        return True
    # The failed monitor is still running and reports only changes, so it must be restarted to report again.
    if state.node.online and not state.node.unclean:
        _force_reschedule(state.history, operation)
        return True
    return False


def _force_reschedule(history: ResourceHistory, operation: HistoryEntry) -> None:
    """Force a recurring operation to be rescheduled by recording a digest that matches no parameters.

    Pacemaker calculates the current digests only once per configured operation. This therefore has no effect if
    another entry for that operation, recorded since the resource became active, is compared first.
    """
    start_index, _ = find_active_range(history.sorted_operations)
    for other in history.sorted_operations[max(start_index, 0) :]:
        if (other.operation, other.interval_ms) == (operation.operation, operation.interval_ms):
            if other is not operation:
                return
            break
    changed = replace(operation, other={**operation.other, "op-digest": "calculated-failure-timeout"})
    history.sorted_operations = [changed if other is operation else other for other in history.sorted_operations]


# Result interpretation


def _remap_result(state: HistoryState, result: RecordedResult, expired: bool) -> None:
    """Rewrite `result` so that its status is DONE for a success, based on the type of operation and its exit status."""
    # A degraded resource still works. It is listed among the failures, but is not recovered.
    if result.rc in (AgentStatus.DEGRADED, AgentStatus.DEGRADED_PROMOTED):
        if result.operation.operation == "monitor" or not state.cluster.policy.only_monitors_find_degraded:
            result.rc = AgentStatus.OK if result.rc == AgentStatus.DEGRADED else AgentStatus.PROMOTED
            if not expired:
                record_failure(state, result.operation)
    if result.masked:
        result.status, result.rc = ExecutionStatus.DONE, AgentStatus.NOT_RUNNING
    if result.status in (ExecutionStatus.NO_FENCE_DEVICE, ExecutionStatus.NO_SECRETS):
        result.status = ExecutionStatus.HARD
    if result.status in (ExecutionStatus.DONE, ExecutionStatus.ERROR):
        as_expected = result.rc == result.expected and result.expected >= 0
        result.status = ExecutionStatus.DONE if as_expected else ExecutionStatus.ERROR
        _remap_by_exit_status(state, result, expired)


def _remap_by_exit_status(state: HistoryState, result: RecordedResult, expired: bool) -> None:
    """Grade an exit status as a success, or as an error that is soft (retry), hard (this node), or fatal (all nodes).

    A probe may find the resource started, stopped, or promoted. It fails if a promoted instance is merely started.
    """
    resource = state.resource
    match result.rc:
        case AgentStatus.OK:
            if result.is_probe and result.expected == AgentStatus.NOT_RUNNING:
                result.status = ExecutionStatus.DONE
        case AgentStatus.NOT_RUNNING:
            if result.is_probe or result.expected == AgentStatus.NOT_RUNNING or not resource.managed:
                result.status = ExecutionStatus.DONE
                resource.role, resource.next_role = Role.STOPPED, Role.UNKNOWN
                state.worst_on_fail = OnFail.IGNORE
        case AgentStatus.PROMOTED:
            if result.is_probe and result.rc != result.expected:
                result.status = ExecutionStatus.DONE
            if not expired or result.rc == result.expected:
                resource.role = Role.PROMOTED
        case AgentStatus.FAILED_PROMOTED | AgentStatus.DEGRADED_PROMOTED:
            if not expired:
                resource.role = Role.PROMOTED
            result.status = ExecutionStatus.ERROR
        case AgentStatus.NOT_CONFIGURED:
            result.status = ExecutionStatus.FATAL
        case AgentStatus.UNIMPLEMENTED if result.operation.interval_ms > 0:
            result.status = ExecutionStatus.NOT_SUPPORTED
        case AgentStatus.UNIMPLEMENTED | AgentStatus.INVALID_PARAM | AgentStatus.PERMISSION | AgentStatus.NOT_INSTALLED:
            if not expired or state.cluster.policy.expired_stops_block:
                _block_if_unrecoverable(state, result.operation)
            result.status = ExecutionStatus.HARD
        case _ if result.status == ExecutionStatus.DONE:
            result.status = ExecutionStatus.ERROR


def _block_if_unrecoverable(state: HistoryState, operation: HistoryEntry) -> None:
    """Block the resource if a stop failed on a node that cannot be fenced."""
    if operation.operation == "stop" and not can_fence(state.cluster, state.node):
        state.resource.managed = False
        state.resource.blocked = True
        _report(state, operation, FailureEffect.UNRECOVERABLE)


def _report(state: HistoryState, operation: HistoryEntry, effect: FailureEffect) -> None:
    state.cluster.diagnostics.append(FailureDiagnostic(effect, state.resource, state.node, operation))


def _set_active(resource: Primitive) -> None:
    resource.role = Role.UNPROMOTED if resource.top.promotable else Role.STARTED


def _handle_pending(state: HistoryState, operation: HistoryEntry) -> None:
    """Assume that an operation in progress takes effect, unless its failure has already been recorded."""
    failure, resource = state.last_failure, state.resource
    if (
        failure is not None
        and not state.cluster.policy.pending_outranks_failure
        and (failure.operation, failure.interval_ms) == (operation.operation, operation.interval_ms)
        and failure.last_rc_change >= operation.last_rc_change
    ):
        return
    if operation.operation == "start":
        resource.start_pending = True
        _set_active(resource)
    elif operation.operation == "promote":
        resource.role = Role.PROMOTED
    elif operation.operation == "migrate_to" and state.node.unclean:
        # The source was lost in the middle of a migration, so the resource may be active on the target.
        target = state.cluster.node(operation.other.get("migrate_target", ""))
        if target is not None:
            request_stop(state.cluster, resource, target)
    if not resource.pending_task and not operation.is_probe:
        resource.pending_task, resource.pending_node = operation.operation, state.node


def _update_role(state: HistoryState, result: RecordedResult, rc: int) -> None:
    """Update the resource's role after a successful operation with exit status `rc`."""
    resource, task = state.resource, result.operation.operation
    ends_failure = True
    if rc == AgentStatus.NOT_INSTALLED or result.masked:
        resource.role = Role.STOPPED
        ends_failure = False
    elif rc == AgentStatus.NOT_RUNNING:
        pass  # If the resource really was stopped, `_remap_by_exit_status` has set the role.
    elif task in ("start", "migrate_from"):
        resource.role = Role.STARTED
    elif task == "stop":
        resource.role = Role.STOPPED
    elif task == "promote":
        resource.role = Role.PROMOTED
    elif task == "demote":
        resource.role = Role.UNPROMOTED
        ends_failure = state.worst_on_fail is OnFail.DEMOTE
    elif task == "migrate_to":
        unpack_successful_migration(resource, state.node, result.operation)
        ends_failure = False
    else:
        # A successful monitor makes up only for a failure of the same monitor.
        ends_failure = task == "monitor" and _has_same_key(state.last_failure, result.operation)
        if resource.role < Role.STARTED:
            _set_active(resource)
    if ends_failure:
        _cancel_recovery(state)


def _has_same_key(left: HistoryEntry | None, right: HistoryEntry) -> bool:
    """Return whether two entries are results of the same operation."""
    return left is not None and (left.operation_key or left.id) == (right.operation_key or right.id)


def _cancel_recovery(state: HistoryState) -> None:
    """Drop the reaction to an earlier failure, because the resource has recovered. Bans and fencing remain."""
    forgivable = state.worst_on_fail in _CLEARED_BY_SUCCESS
    if forgivable or (state.worst_on_fail is OnFail.RESET_REMOTE and not state.resource.reconnect_interval):
        state.worst_on_fail = OnFail.IGNORE
        state.resource.next_role = Role.UNKNOWN


# Failure handling


def _handle_failure(state: HistoryState, result: RecordedResult) -> None:
    """Apply the ``on-fail`` policy of a failed operation, and ban the resource where a retry cannot succeed."""
    resource, node, operation = state.resource, state.node, result.operation
    # The operation never reached its remote node, so the connection must be recovered too.
    if result.status == ExecutionStatus.NOT_CONNECTED and node.is_remote and node.connection is not None:
        if node.connection.managed:
            node.connection.failed = node.connection.stop_if_failed = True
    banned = resource.ban_target
    response = get_on_fail(resource, operation.operation, operation.interval_ms)
    through = _get_cause_name(state, banned)
    if result.status == ExecutionStatus.NOT_INSTALLED:
        # A missing agent cannot be ignored.
        if response is OnFail.IGNORE:
            state.worst_on_fail = OnFail.BAN
        ban(banned, node, CauseKind.FAILURE, id=operation.id, through=through, detail=CauseDetail.of("not-installed"))
        _apply_failure(state, result, response)
        return
    restarts_container = response is OnFail.RESTART_CONTAINER and operation.operation == "stop"
    if response is OnFail.IGNORE or restarts_container:
        # Carry on as if the operation had succeeded, but still show the failure.
        _update_role(state, result, result.expected)
        resource.failure_ignored = True
        record_failure(state, operation, response)
        if restarts_container and state.worst_on_fail <= OnFail.RESTART:
            state.worst_on_fail = response
        return
    _apply_failure(state, result, response)
    if result.status == ExecutionStatus.HARD:
        ban(banned, node, CauseKind.FAILURE, id=operation.id, through=through, detail=CauseDetail.of("hard-error"))
        _report(state, operation, FailureEffect.BANNED_FROM_NODE)
    elif result.status == ExecutionStatus.FATAL:
        ban_everywhere(
            banned, CauseKind.FAILURE, id=operation.id, through=through, detail=CauseDetail.of("fatal-error")
        )
        _report(state, operation, FailureEffect.BANNED_EVERYWHERE)


def _get_cause_name(state: HistoryState, banned: Resource) -> str:
    """Return the name of the failed instance if its whole clone is banned, or else an empty string."""
    return "" if banned is state.resource else state.resource.name


def _apply_failure(state: HistoryState, result: RecordedResult, response: OnFail) -> None:
    """Record a failure, and derive the role in which it leaves the resource and the role that must follow."""
    resource, operation = state.resource, result.operation
    state.last_failure = operation
    # A missing agent is expected in an opt-in cluster.
    if result.rc != AgentStatus.NOT_INSTALLED or state.cluster.options.symmetric:
        _report(state, operation, FailureEffect.RECORDED)
        record_failure(state, operation, response)
    state.worst_on_fail = max(state.worst_on_fail, response)
    match operation.operation:
        case "stop":
            ban(resource, state.node, CauseKind.FAILURE, id=operation.id, detail=CauseDetail.of("stop-failed"))
        case "migrate_to" | "migrate_from":
            unpack_failed_migration(resource, state.node, operation)
        case "promote":
            resource.role = Role.PROMOTED  # The recovery must begin with a demote.
        case "demote":
            _fail_demote(resource, result, response)
    if result.is_probe and result.rc == AgentStatus.NOT_INSTALLED:
        resource.role = Role.STOPPED
    elif resource.role < Role.STARTED:
        _set_active(resource)  # A failed resource may be partly running, so it needs a stop.
    next_role = get_role_after_failure(resource, operation.operation, response)
    if next_role is not Role.STARTED and resource.next_role < next_role:
        resource.next_role = next_role
    if next_role is Role.STOPPED:
        resource.stopped_by = operation.id
        banned = resource.ban_target
        reset_to_banned(
            banned,
            CauseKind.FAILURE,
            id=operation.id,
            through=_get_cause_name(state, banned),
            detail=CauseDetail.of("on-fail", response="stop"),
        )


def _fail_demote(resource: Primitive, result: RecordedResult, response: OnFail) -> None:
    """Set the role after a failed demote. Counting it as unpromoted leads to a stop instead of another demote."""
    if response is OnFail.BLOCK:
        resource.role, resource.next_role = Role.PROMOTED, Role.STOPPED
    elif result.rc == AgentStatus.NOT_RUNNING:
        resource.role = Role.STOPPED
    else:
        resource.role = Role.UNPROMOTED


def record_failure(state: HistoryState, operation: HistoryEntry, response: OnFail = OnFail.IGNORE) -> None:
    """Add a failure to the list shown to the user, unless the node is offline or the operation is already listed."""
    failures = state.cluster.failures
    is_listed = any(other.node is state.node and _has_same_key(other.operation, operation) for other in failures)
    if state.node.online and not is_listed:
        element = next((other for other in state.history.element.children if other.id == operation.id), None)
        failures.append(FailedOperation(state.node, operation, state.resource, response, element))
