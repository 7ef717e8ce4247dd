"""Connections from controllers to Pacemaker Remote nodes, and the handling of connects and disconnects.

Corresponds to `remote_node_up` and `remote_node_down` in Pacemaker's controller.
"""

from collections.abc import Iterator
from dataclasses import replace

from hasim.core.cib import Element
from hasim.core.scheduler.history.result_codes import ExecutionStatus
from hasim.core.scheduler.remote import is_connection
from hasim.simulator.engine import ScheduledEvent, on
from hasim.simulator.stack.agents.ocf import ERROR, OK
from hasim.simulator.stack.daemons import attributes, daemon_state, events, status_edits
from hasim.simulator.stack.daemons.cibstore import get_cib, update_status
from hasim.simulator.stack.daemons.controller import (
    find_dc,
    is_shutdown_lock_enabled,
    list_controllers,
    log,
)
from hasim.simulator.stack.daemons.executor import OperationResult
from hasim.simulator.stack.daemons.operation_history import get_history, store_result
from hasim.simulator.stack.daemons.transition_engine import abort, fail_actions_on, schedule_recheck
from hasim.simulator.stack.primitive_lookup import list_primitives
from hasim.simulator.stack.remote import daemon
from hasim.simulator.stack.remote.router_node import is_linked, is_remote
from hasim.simulator.stack.status.records import JoinRecord, NodeLossRecord
from hasim.simulator.stack.world import Simulation

DROPPED = "Action was pending when executor connection was dropped"


def get_connection(sim: Simulation, host: str, node: str) -> daemon_state.RemoteConnection | None:
    """Return the connection from the controller on ``host`` to a node, or None."""
    controller = sim.stacks[host].controller
    return controller.connections.get(node) if controller is not None else None


def _store_connection(sim: Simulation, host: str, node: str, connection: daemon_state.RemoteConnection | None) -> None:
    kept = {name: other for name, other in daemon_state.get_controller(sim, host).connections.items() if name != node}
    daemon_state.set_controller(sim, host, connections=kept if connection is None else {**kept, node: connection})


def connect(sim: Simulation, host: str, node: str) -> None:
    """Connect the controller on ``host`` to a node, replacing any previous connection."""
    remoted = sim.stacks[node].remoted
    if remoted is None:
        return
    previous_host = remoted.client
    daemon_state.update_stack(sim, node, remoted=replace(remoted, client=host))
    _store_connection(sim, host, node, daemon_state.RemoteConnection())
    old = get_connection(sim, previous_host, node) if previous_host not in ("", host) else None
    if old is not None and is_linked(sim, previous_host, node):
        if old.awaited:  # A planned migration is not a failure of the old connection.
            _store_connection(sim, previous_host, node, replace(old, awaited=False, taken=True))
        else:
            log(
                sim,
                previous_host,
                "remote_lrm_op_callback",
                f"Disconnecting from Pacemaker Remote node {node}",
                "error",
            )
            _mark_broken(sim, previous_host, node)


def close(sim: Simulation, host: str, node: str) -> None:
    """Close the connection of the controller on ``host``, and notify the node if it is reachable."""
    if get_connection(sim, host, node) is None:
        return
    is_reachable = is_linked(sim, host, node)
    _store_connection(sim, host, node, None)
    remoted = sim.stacks[node].remoted
    if remoted is not None and remoted.client == host and is_reachable:
        daemon.on_disconnect(sim, node)


def drop_unresponsive(sim: Simulation, host: str, node: str) -> None:
    """Drop an unresponsive connection, and report the node's recurring operations as failed.

    This is skipped if the remote end closed the connection, because the node usually returns soon in that case.
    """
    monitors = list(_list_healthy_monitors(sim, host, node))
    close(sim, host, node)
    for request, started_at in monitors:
        outcome = OperationResult(
            request, ERROR, ExecutionStatus.NOT_CONNECTED, DROPPED, started_at, exec_ms=0, repeat=True
        )
        text = (
            f"Result of monitor operation for {request.resource} on {node}: Internal communication failure ({DROPPED})"
        )
        log(sim, host, "log_executor_event", f"{text} | call={request.call} key={request.name}", "error")
        store_result(sim, node, outcome, host)
        sim.emit(events.OperationResultRecorded(result=outcome, host=host), node)


def _list_healthy_monitors(
    sim: Simulation, host: str, node: str
) -> Iterator[tuple[daemon_state.OperationRequest, int]]:
    """Return the recurring operations that the CIB shows as healthy on a node, with the times (ms) of their results."""
    for resource, history in get_history(sim, node, host).items():
        call_ids = {entry.id: int(entry.get("call-id") or 0) for entry in history.children}
        last_stop_id = max(
            (call_ids[entry.id] for entry in history.children if entry.get("operation") == "stop"), default=0
        )
        for entry in history.children:
            if entry.id.endswith("_last_failure_0"):  # This entry duplicates an earlier result.
                continue
            interval = int(entry.get("interval") or 0)
            is_done = entry.get("op-status") == str(ExecutionStatus.DONE)
            # A stop cancels the earlier monitors, but leaves their entries.
            if interval and is_done and call_ids[entry.id] > last_stop_id:
                agent_class, provider, type_ = (history.get(name) or "" for name in ("class", "provider", "type"))
                key = entry.get("transition-key") or ""
                target = int(key.split(":")[2]) if key.count(":") >= 3 else OK  # The key is ACTION:TRANSITION:RC:UUID.
                operation = entry.get("operation") or "monitor"
                request = daemon_state.OperationRequest(
                    resource,
                    agent_class,
                    provider,
                    type_,
                    operation,
                    interval,
                    timeout=0,
                    key=key,
                    target=target,
                    call=call_ids[entry.id],
                )
                yield request, (int(entry.get("last-rc-change") or 0) - sim.start) * 1000


def mark_node_up(sim: Simulation, host: str, node: str) -> None:
    """Record that a remote node is connected, and clear its history so that it is probed again."""
    log(sim, host, "remote_node_up", f"Announcing Pacemaker Remote node {node}", "info")
    attributes.forget_host(sim, host, node)
    present = {
        "in_ccm": _format_membership(sim, present=True),
        "crm-debug-origin": "remote_node_up",
        "node_fenced": "0",
    }

    def edit(section: Element) -> Element:
        status = status_edits.add_remote_state(section, node)
        # The history of resources with a shutdown lock is kept.
        locked = status_edits.find_locked_histories(status, node) if is_shutdown_lock_enabled(sim, host) else {}
        cleared = _clear_node_state(status, node)
        if locked:
            cleared = status_edits.put_section(cleared, node, "lrm", status_edits.build_lrm(node, locked))
        return status_edits.put_state(cleared, node, present)

    update_status(sim, host, edit)
    dc = find_dc(sim, host)
    sim.record(JoinRecord(sim.time, node, f"{host} is connected to {node}", dc=dc))
    if dc:
        abort(sim, dc, "Pacemaker Remote node integrated")


def mark_node_down(sim: Simulation, host: str, node: str, *, erase: bool = False) -> None:
    """Record that a remote node is down. Its history is kept unless it was fenced (``erase``)."""
    is_shutting_down = attributes.get_value(sim, host, node, "shutdown") is not None
    attributes.forget_host(sim, host, node)

    def edit(section: Element) -> Element:
        if status_edits.find_node_state(section, node) is None:
            return section
        if erase:
            section = _clear_node_state(section, node)
        else:
            section = status_edits.put_section(section, node, "transient_attributes", None)
        gone = {"in_ccm": _format_membership(sim, present=False), "crm-debug-origin": "remote_node_down"}
        return status_edits.put_state(section, node, gone)

    update_status(sim, host, edit)
    dc = find_dc(sim, host)
    if dc:
        fail_actions_on(sim, dc, node)
        # The next run of the scheduler reconnects after a shutdown, or recovers the resources of an unfenced node.
        if is_shutting_down or not daemon_state.get_controller(sim, dc).recheck:
            schedule_recheck(sim, dc)


def record_fencing(sim: Simulation, dc: str, node: str) -> bool:
    """Record the fencing of a Pacemaker Remote node. Return False for any other node.

    The connection is dropped immediately, without waiting for the next monitor to detect the loss.
    """
    cib = get_cib(sim, dc)
    state = status_edits.find_node_state(cib.status, node)
    # A node has no state until it has been connected.
    is_configured = any(primitive.id == node and is_connection(primitive) for primitive in list_primitives(cib))
    if not (is_configured if state is None else is_remote(state)):
        return False
    values = {"node_fenced": str(int(sim.now)), "crm-debug-origin": "send_stonith_update"}

    def edit(section: Element) -> Element:
        cleared = _clear_node_state(status_edits.add_remote_state(section, node), node)
        return status_edits.put_state(cleared, node, values)

    update_status(sim, dc, edit)
    for host in list_controllers(sim, dc):
        _mark_broken(sim, host, node)
    return True


def _clear_node_state(section: Element, node: str) -> Element:
    for tag in ("lrm", "transient_attributes"):
        section = status_edits.put_section(section, node, tag, None)
    return section


def _format_membership(sim: Simulation, present: bool) -> str:
    """Return the value of ``in_ccm``, which is a time or a boolean depending on the dialect."""
    if sim.dialect.records_membership_time:
        return str(int(sim.now)) if present else "0"
    return "true" if present else "false"


@on(events.RemoteConnectionClosed)
def on_connection_lost(sim: Simulation, event: ScheduledEvent[events.RemoteConnectionClosed]) -> None:
    """Handle the closing of the connection by the remote end."""
    if get_connection(sim, event.node, event.data.remote) is not None:
        _mark_broken(sim, event.node, event.data.remote)


def _mark_broken(sim: Simulation, host: str, node: str) -> None:
    """Mark a connection as broken, and run its monitors without waiting for their interval."""
    connection = get_connection(sim, host, node)
    if connection is None or connection.broken:
        return
    _store_connection(sim, host, node, replace(connection, broken=True))
    log(sim, host, "remote_lrm_op_callback", f"Lost connection to Pacemaker Remote node {node}", "error")
    text = f"{host} has lost its connection to {node}"
    sim.record(NodeLossRecord(sim.time, node, text, orderly=False, dc=find_dc(sim, host)))
    executor = sim.stacks[host].executor
    if executor is None:
        return
    recurring = dict(executor.recurring)
    for name, monitor in executor.recurring.items():
        if monitor.request.resource == node:
            sim.cancel(monitor.event)
            recurring[name] = replace(monitor, event=sim.schedule(0, events.MonitorDue(name), host))
    daemon_state.update_stack(sim, host, executor=replace(executor, recurring=recurring))


@on(events.RemoteShutdownRequested)
def on_shutdown_request(sim: Simulation, event: ScheduledEvent[events.RemoteShutdownRequested]) -> None:
    """Ask the DC, on behalf of a remote node, to stop its resources and close the connection."""
    attributes.update(sim, event.node, event.data.remote, "shutdown", str(int(sim.now)))


@on(events.GuestsFenced)
def mark_guests_down(sim: Simulation, event: ScheduledEvent[events.GuestsFenced]) -> None:
    """Treat guest nodes as fenced when their launcher is stopped or their host is fenced."""
    for node in event.data.nodes:
        mark_node_down(sim, event.node, node, erase=True)


@on(events.ControllerExited)
def on_controller_exit(sim: Simulation, event: ScheduledEvent[events.ControllerExited]) -> None:
    """Close the connections of a controller that has died, as the kernel would."""
    controller: daemon_state.ControllerState = event.data.controller
    for node in controller.connections:
        remoted = sim.stacks[node].remoted if node in sim.stacks else None
        if remoted is not None and remoted.client == event.node:
            daemon.on_disconnect(sim, node)
