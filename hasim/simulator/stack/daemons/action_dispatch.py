"""Dispatch of transition graph actions to the executors and controllers."""

from dataclasses import replace

from hasim.core.failcount import parse_name
from hasim.core.scheduler.history.result_codes import ExecutionStatus
from hasim.core.scheduler.reason import ActionReason, ReasonKind
from hasim.core.scheduler.transition import GraphAction
from hasim.simulator.engine import ScheduledEvent, on
from hasim.simulator.stack.agents.ocf import ERROR
from hasim.simulator.stack.corosync.totem import get_delivery_delay
from hasim.simulator.stack.daemons import attributes, events, executor, operation_history
from hasim.simulator.stack.daemons.backlog import is_frozen, requires
from hasim.simulator.stack.daemons.blocked_requests import wait_for_executor
from hasim.simulator.stack.daemons.cibstore import update_status
from hasim.simulator.stack.daemons.controller import list_controllers, log, schedule_exit
from hasim.simulator.stack.daemons.daemon_state import (
    ActiveTransition,
    OperationRequest,
    get_controller,
    list_peers,
    set_controller,
)
from hasim.simulator.stack.daemons.executor import NO_CALL_ID, OperationResult
from hasim.simulator.stack.daemons.status_edits import put_operation, put_resource, put_state
from hasim.simulator.stack.daemons.transition_engine import abort, confirm
from hasim.simulator.stack.remote.router_node import find_router_node, is_linked
from hasim.simulator.stack.status.cluster_status import unpack_cached
from hasim.simulator.stack.status.records import MonitorFailureRecord, OperationRecord, OperationStartRecord
from hasim.simulator.stack.world import Simulation

MONITOR_CANCELING_OPERATIONS = frozenset({"stop", "demote", "promote", "migrate_to", "reload", "reload-agent"})
"""Operations before which a resource's recurring operations are canceled."""

RECORDED_OPERATIONS = MONITOR_CANCELING_OPERATIONS | {"start", "migrate_from"}
"""Operations whose start is recorded as an event."""

_STOP_PARAMETER_SOURCES = frozenset({"start", "reload", "reload-agent", "monitor"})
"""Operations whose parameters are used for the next stop (`update_history_cache` in controld_execd.c)."""

RESEND_DELAY_MS = 500
"""Time in ms after which a result that could not be delivered from a Pacemaker Remote node is sent again."""

_STATUS_TEXTS = {
    ExecutionStatus.TIMEOUT: "Timed Out",
    ExecutionStatus.NOT_INSTALLED: "Not installed",
    ExecutionStatus.NOT_CONNECTED: "Internal communication failure",
}
"""The log's summary of an operation that has no exit status of its own."""


def _list_involved_nodes(sim: Simulation, event: ScheduledEvent[events.ActionDispatched]) -> list[str]:
    """Return the DC and, if the action is sent to a controller in its partition, that controller's node."""
    dc, action = event.node, event.data.action
    host = action.router_node or action.node
    is_sent = action.operation != "stonith" and action.mode != "cib" and host in list_peers(sim, dc)
    return [dc, host] if is_sent else [dc]


@on(events.ActionDispatched)
@requires("controld", "corosync", nodes=_list_involved_nodes)
def dispatch(sim: Simulation, event: ScheduledEvent[events.ActionDispatched]) -> None:
    """Execute an action of the transition graph that the DC has started."""
    dc, action = event.node, event.data.action
    controller = sim.stacks[dc].controller
    run = controller.run if controller else None
    if run is None or run.number != event.data.transition or action.id in run.confirmed:
        return
    if action.operation == "stonith":
        sim.emit(events.FenceActionDispatched(transition=run.number, action=action), dc)
    elif action.mode == "cib" and action.primitive is not None:
        # This action changes only the CIB, so its node need not be online.
        operation_history.drop_recorded_history(sim, dc, action.node, action.primitive.id)
        confirm(sim, dc, run.number, action.id)
        abort(sim, dc, "Resource state removal")
    elif (action.router_node or action.node) not in list_controllers(sim, dc):
        # No controller is left to execute the action. For a shutdown, that is not a failure.
        if action.operation != "do_shutdown":
            confirm(sim, dc, run.number, action.id, failed=True)
    elif action.operation in _CONTROLLER_ACTIONS:
        _CONTROLLER_ACTIONS[action.operation](sim, dc, run, action)
    elif action.kind == "rsc_op":
        _submit_operation(sim, dc, run, action)
    else:
        confirm(sim, dc, run.number, action.id)


def _submit_operation(sim: Simulation, dc: str, run: ActiveTransition, action: GraphAction) -> None:
    """Pass an operation to the executor of its node, through the controller that serves the node."""
    node = action.node
    host = action.router_node or node
    request = build_request(sim, dc, run, action)
    if request.operation == "stop":  # The configuration may have changed since the resource was started.
        started_with = get_controller(sim, host).stop_parameters.get((node, request.resource), request.parameters)
        request = replace(request, parameters=started_with)
    lacks_remote_connection = host != node and find_router_node(sim, node) != host
    if lacks_remote_connection:
        text = f"Failing {request.name} because remote node {node} has no connection to cluster node {host}"
        log(sim, host, "do_lrm_invoke", text, "error")
        outcome = OperationResult(
            request, ERROR, ExecutionStatus.NOT_CONNECTED, "Local node has no connection to remote", sim.time, exec_ms=0
        )
        operation_history.store_result(sim, node, outcome, host)
        sim.emit(events.OperationResultRecorded(result=outcome, host=host), node)
        return
    canceled = []
    if request.operation in MONITOR_CANCELING_OPERATIONS:  # A monitor would report the intended change as a failure.
        canceled = executor.cancel(sim, node, request.resource)
    is_registered = request.resource in operation_history.get_history(sim, node)
    text = f"Requesting local execution of {_describe_operation(request)} operation for {request.resource} on {node}"
    log(sim, host, "do_lrm_rsc_op", f"{text} | transition_key={request.key} op_key={request.name}")
    if request.meta.get("CRM_meta_record_pending") != "false" and request.operation != "notify":
        _record_pending(sim, node, request)
    if request.operation in RECORDED_OPERATIONS:
        message = f"{request.operation} of {request.resource} on {node} began"
        sim.record(
            OperationStartRecord(sim.time, node, message, resource=request.resource, operation=request.operation)
        )
    if is_frozen(sim, node, "execd"):
        wait_for_executor(sim, node, request, known=is_registered, canceled=bool(canceled))
    elif executor.submit(sim, node, request, known=is_registered) == NO_CALL_ID:
        confirm(sim, dc, run.number, action.id, failed=True)
    elif executor.is_postponed(request):  # The transition does not wait for its first result.
        confirm(sim, dc, run.number, action.id)


def _describe_operation(request: OperationRequest) -> str:
    return "probe" if request.is_probe else request.operation


def build_request(sim: Simulation, dc: str, run: ActiveTransition, action: GraphAction) -> OperationRequest:
    """Return the executor's request for an action of the graph."""
    primitive = action.primitive
    assert primitive is not None, f"{action.operation_key} has no resource"
    meta = {name: text for name, text in action.attributes.items() if name.startswith("CRM_meta_")}
    parameters = {
        name: text for name, text in action.attributes.items() if name not in meta and name != "crm_feature_set"
    }
    uuid = get_controller(sim, dc).uuid
    is_legacy_reload = action.operation == "reload-agent" and not sim.dialect.has_reload_agent
    return OperationRequest(
        resource=primitive.id,
        agent_class=primitive.agent_class,
        provider=primitive.provider,
        type=primitive.type,
        operation="reload" if is_legacy_reload else action.operation,
        interval=action.interval_ms,
        timeout=action.timeout_ms,
        key=f"{action.id}:{run.number}:{action.target_rc}:{uuid}",
        target=action.target_rc,
        parameters=parameters,
        meta=meta,
        lock_time=action.shutdown_lock,
    )


def _record_pending(sim: Simulation, node: str, request: OperationRequest) -> None:
    """Write an entry for a pending operation to the CIB (not in dialect 1.1).

    The controller's in-memory history normally stores only the result. The pending entry of a recurring operation
    remains if its first run fails, because the failure is stored in a separate entry.
    """
    host = find_router_node(sim, node)
    if not sim.dialect.records_pending or not host or sim.stacks[host].cib is None or is_frozen(sim, host, "based"):
        return
    entry_id = operation_history.get_entry_id(sim.dialect, request)
    pending = OperationResult(request, operation_history.PENDING_RC, ExecutionStatus.PENDING, "", sim.time, 0)
    entry = operation_history.build_entry(sim, node, entry_id, pending, NO_CALL_ID)
    node_id = operation_history.get_node_id(sim, node)
    history = operation_history.get_history(sim, node).get(request.resource)
    if history is None:
        history = operation_history.create_history(request)
    updated = put_operation(history, entry)
    if request.interval and host == node:  # A Pacemaker Remote node has no in-memory history.
        histories = {**get_controller(sim, node).history, request.resource: updated}
        set_controller(sim, node, history=histories)
    update_status(sim, host, lambda section: put_resource(section, node_id, request.resource, updated))


def _cancel(sim: Simulation, dc: str, run: ActiveTransition, action: GraphAction) -> None:
    """Cancel a recurring operation and delete its history entry. A stop, by contrast, keeps the entry."""
    if action.primitive is not None:
        task = action.attributes.get("CRM_meta_operation", "monitor")
        name = f"{action.primitive.id}_{task}_{action.interval_ms}"
        executor.cancel(sim, action.node, action.primitive.id, name)
        operation_history.drop_entries(sim, action.node, action.primitive.id, frozenset({name}))
    confirm(sim, dc, run.number, action.id)


def _delete(sim: Simulation, dc: str, run: ActiveTransition, action: GraphAction) -> None:
    """Delete a resource's history on its node."""
    if action.primitive is not None:
        executor.unregister(sim, action.node, action.primitive.id)
        operation_history.drop_history(sim, action.node, action.primitive.id)
    confirm(sim, dc, run.number, action.id)


def _clear_failcount(sim: Simulation, dc: str, run: ActiveTransition, action: GraphAction) -> None:
    """Delete a resource's fail counts and its last failure from the history, as the scheduler has decided."""
    if action.primitive is not None:
        resource, old_attributes = action.primitive.id, sim.stacks[dc].attributes
        clear_fail_counts(sim, dc, action.node, resource, cause=_find_clearing_cause(sim, dc, resource, action.reason))
        old_cib = sim.stacks[dc].cib
        operation_history.drop_entries(sim, action.node, resource, frozenset({f"{resource}_last_failure_0"}))
        had_fail_count = sim.stacks[dc].attributes != old_attributes
        had_failure_entry = sim.stacks[dc].cib is not old_cib
        # Deleting a fail count makes the scheduler run again, but a failed probe leaves only a history entry.
        if had_failure_entry and not had_fail_count:
            abort(sim, dc, "Resource operation removal")
    confirm(sim, dc, run.number, action.id)


def _find_clearing_cause(sim: Simulation, dc: str, name: str, reason: ActionReason | None) -> str:
    """Return why the scheduler clears a resource's failures: "expired", "deleted", or "reconfigured"."""
    if reason is not None and reason.kind in (ReasonKind.EXPIRED, ReasonKind.RECONNECT):
        return "expired"
    cib = sim.stacks[dc].cib
    resource = unpack_cached(cib, int(sim.now), sim.timezone).resource(name) if cib is not None else None
    return "deleted" if resource is None or resource.removed else "reconfigured"


def clear_fail_counts(
    sim: Simulation, node: str, host: str, resource: str | None, operation: str = "", *, cause: str = "cleanup"
) -> None:
    """Delete the fail counts and last failures of a resource on a host, or of all resources if it is None.

    The attribute daemon on ``node`` performs the deletion. ``operation``, such as ``monitor_10000``, restricts it to
    one operation.
    """
    daemon = sim.stacks[node].attributes
    if daemon is None:
        return
    for name in list(daemon.attributes):
        failure = parse_name(name)
        if failure and resource in (None, failure.resource):
            if operation in ("", f"{failure.operation}_{failure.interval}"):
                attributes.update(sim, node, host, name, None, cause=cause)


def _shut_down(sim: Simulation, dc: str, run: ActiveTransition, action: GraphAction) -> None:
    """Tell a node's controller to exit after all of its resources have stopped.

    The action is confirmed when the controller has exited. The DC's controller exits at the end of the transition.
    """
    node_id = operation_history.get_node_id(sim, action.node)
    update_status(sim, dc, lambda section: put_state(section, node_id, {"expected": "down"}))
    if action.node == dc:
        set_controller(sim, dc, run=replace(run, last=True))
        confirm(sim, dc, run.number, action.id)
    else:
        schedule_exit(sim, action.node)


_CONTROLLER_ACTIONS = {
    "cancel": _cancel,
    "delete": _delete,
    "clear_failcount": _clear_failcount,
    "do_shutdown": _shut_down,
}


@on(events.OperationCompleted)
@requires("controld")
def on_result(sim: Simulation, event: ScheduledEvent[events.OperationCompleted]) -> None:
    """Log an operation result and send it to the CIB. Delivery is delayed while the ring has no token."""
    node, outcome = event.node, event.data.result
    host = find_router_node(sim, node)
    controller = sim.stacks[host].controller if host else None
    if controller is None:
        return
    if not is_linked(sim, host, node):
        sim.schedule(RESEND_DELAY_MS, events.OperationCompleted(result=outcome), node)
        return
    updates = controller.updates + 2  # This number appears only in the log.
    request, stop_parameters = outcome.request, controller.stop_parameters
    if request.operation in _STOP_PARAMETER_SOURCES and not operation_history.is_failure(outcome):
        key = node, request.resource
        if stop_parameters.get(key) != request.parameters:
            stop_parameters = {**stop_parameters, key: request.parameters}
    set_controller(sim, host, updates=updates, stop_parameters=stop_parameters)
    _log_result(sim, host, node, outcome, updates)
    _record_result(sim, node, outcome)
    if (delay_ms := get_delivery_delay(sim, host)) or is_frozen(sim, host, "corosync", "based"):
        sim.schedule(delay_ms, events.ResultDelivered(result=outcome, host=host, controller=controller.pid), node)
    else:
        _store(sim, node, outcome)


@on(events.ResultDelivered)
@requires("corosync", "based")
def on_result_delivered(sim: Simulation, event: ScheduledEvent[events.ResultDelivered]) -> None:
    """Deliver a result that was delayed by token loss, if the sending controller is still running."""
    controller = sim.stacks[event.data.host].controller
    if controller is not None and controller.pid == event.data.controller:
        _store(sim, event.node, event.data.result)


def _store(sim: Simulation, node: str, outcome: OperationResult) -> None:
    """Add a result to the history and let the DC evaluate it."""
    operation_history.store_result(sim, node, outcome)
    sim.emit(events.OperationResultRecorded(result=outcome), node)


def _summarize_result(outcome: OperationResult) -> str:
    return _STATUS_TEXTS.get(outcome.status) or operation_history.describe_rc(outcome.rc)


def _log_result(sim: Simulation, host: str, node: str, outcome: OperationResult, cib_update_number: int) -> None:
    request = outcome.request
    operation, summary = _describe_operation(request), _summarize_result(outcome)
    text = f"Result of {operation} operation for {request.resource} on {node}: {summary}"
    action_state = "unconfirmed" if request.interval else "confirmed"
    details = f"CIB update {cib_update_number}, graph action {action_state}; call={request.call} key={request.name}"
    if outcome.status == ExecutionStatus.TIMEOUT:
        text += f" after {request.timeout // 1000}s"
    else:
        details += f" rc={outcome.rc}"
    if outcome.reason:
        text += f" ({outcome.reason})"
    severity = "notice" if outcome.status == ExecutionStatus.DONE else "error"
    log(sim, host, "log_executor_event", f"{text} | {details}", severity)


def _record_result(sim: Simulation, node: str, outcome: OperationResult) -> None:
    """Add an operation that completed or failed to the event records."""
    has_failed = operation_history.is_failure(outcome)
    if outcome.status != ExecutionStatus.DONE and not has_failed:
        return
    request, summary = outcome.request, _summarize_result(outcome)
    record_type = MonitorFailureRecord if has_failed and request.interval else OperationRecord
    record = record_type(
        sim.time,
        node,
        f"{_describe_operation(request)} of {request.resource} on {node}: {summary}",
        resource=request.resource,
        operation=request.operation,
        interval=request.interval,
        rc=outcome.rc,
        status=outcome.status,
        reason=outcome.reason,
        failed=has_failed,
        result=summary,
        observation=outcome.observation if has_failed else None,
    )
    sim.record(record)
