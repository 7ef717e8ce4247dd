"""A fencing operation from its request to its result.

The fencer that receives the request queries all fencers in its partition for their devices and delegates the action to
one of them. On failure, it retries the device, then tries another device, then the next topology level. All reachable
fencers are informed of the operation. `FencingEnded` is emitted on completion.

With ``stonith-watchdog-timeout`` and no working device, the fencer waits until the target's watchdog must have reset
it (`check_watchdog_fencing_and_wait` in `daemons/fenced/fenced_remote.c`).
"""

from dataclasses import replace

from hasim.simulator.engine import ScheduledEvent, on
from hasim.simulator.stack.daemons import events
from hasim.simulator.stack.daemons.backlog import requires
from hasim.simulator.stack.daemons.daemon_log import log_pacemaker
from hasim.simulator.stack.daemons.pacemakerd import daemon_name
from hasim.simulator.stack.fencing.agents import HANG_MS, RETRY_DELAY_MS, UNREACHABLE, SbdFenceAgent
from hasim.simulator.stack.fencing.devices import (
    build_call,
    compute_total_timeout,
    find_device,
    list_configured_devices,
    plan_next_level,
)
from hasim.simulator.stack.fencing.state import (
    FenceAttempt,
    FenceOperation,
    FencePhase,
    find_operation,
    list_fencers,
    store_operation,
)
from hasim.simulator.stack.sbd.watchdog_checks import get_watchdog_timeout
from hasim.simulator.stack.status.records import (
    FenceAttemptFailureRecord,
    FenceFailureRecord,
    FenceRequestRecord,
    FenceSuccessRecord,
)
from hasim.simulator.stack.uuids import derive_uuid
from hasim.simulator.stack.world import Simulation

WATCHDOG_AGENT = "fence_watchdog"
SELF_RESET_MS = 1000
"""Time in ms that a node takes to reset itself on request."""


def can_self_fence(sim: Simulation, node: str, target: str) -> bool:
    """Return whether the fencer on `node` may rely on the target's watchdog, which needs stonith-watchdog-timeout.

    If a fence_watchdog device has a pcmk_host_list, only the nodes in that list qualify.
    """
    if not get_watchdog_timeout(sim, node):
        return False
    host_lists = [device.hosts for device in list_configured_devices(sim, node) if device.type == WATCHDOG_AGENT]
    return all(target in hosts for hosts in host_lists if hosts)


def wait_for_reset(sim: Simulation, operation: FenceOperation) -> None:
    """Wait stonith-watchdog-timeout for the target to reset itself, and ask it to do so if it is reachable."""
    owner, target = operation.owner, operation.target
    if target in list_fencers(sim, owner):
        sim.schedule(SELF_RESET_MS, events.SelfFenceDue(sim.machines[target].booted), target)
    wait_ms = get_watchdog_timeout(sim, owner)
    waiting = replace(operation, phase=FencePhase.EXECUTING, delegate="", steps=())
    store_operation(sim, owner, waiting)
    sim.schedule(wait_ms, events.WatchdogFencingAssumed(operation.id), owner)
    text = f"Waiting {wait_ms // 1000}s for {target} to self-fence ({operation.action}) for client {operation.client}"
    log(sim, owner, "check_watchdog_fencing_and_wait", text)


QUERY_MS, LIST_MS, REPLY_MS, BUSY_RETRY_MS = 5, 100, 5, 100
"""Durations of a query, of listing a device's targets, of a reply, and of the wait for a busy device, in ms."""
TIMEOUT_FACTOR = 1.2
"""The factor by which an operation may exceed the timeout of its actions."""
RETRY_WINDOW = 0.7
"""The fraction of the timeout after which a failed action is no longer retried (``update_remaining_timeout``)."""
NO_DEVICE = "No fence device"
HUMAN = "a human"
"""The `delegate` of a manual confirmation."""
GAVE_UP = "No data available"
NO_DEVICE_STATUS, FAILED_STATUS = 105, 1
"""A tool's exit statuses when fencing fails because no device is available, and when it fails for another reason."""

_FenceStep = events.FenceTimer | events.FenceAgentDue | events.FencePowerCut | events.FenceAgentExited


def log(sim: Simulation, node: str, function: str, text: str, severity: str = "notice") -> None:
    """Write a log line of the fencer."""
    fencer = sim.stacks[node].fencer
    name = daemon_name(sim.dialect, "fenced")
    log_pacemaker(sim, node, name, fencer.pid if fencer else 0, function, text, severity)


def request(
    sim: Simulation,
    node: str,
    target: str,
    action: str,
    client: str,
    *,
    timeout: int,
    delay: int = 0,
    tolerance: int = 0,
) -> FenceOperation:
    """Ask the fencer on ``node`` to fence a target, and return the operation, which may already have ended.

    ``timeout``, ``delay`` and ``tolerance`` are in ms. If an identical operation is in progress or has succeeded within
    ``tolerance``, it is returned instead.
    """
    log(sim, node, "handle_fence_request", f"Client {client} wants to fence ({action}) {target} using any device")
    duplicate = _find_duplicate(sim, node, target, action, tolerance)
    if duplicate is not None:
        return duplicate
    owner = _choose_owner(sim, node, target)
    if owner == target and action != "on":
        log(sim, node, "check_alternate_host", "Will handle own fencing because no peer can", "warning")
    operation_id = _make_operation_id(sim, target, action, client)
    operation = FenceOperation(operation_id, target, action, client, node, timeout, sim.time, owner, delay)
    text = f"Requesting peer fencing ({action}) targeting {target}"
    details = f"id={operation_id[:8]} state=querying base_timeout={timeout // 1000}"
    log(sim, owner, "initiate_remote_stonith_op", f"{text} | {details}")
    store_operation(sim, owner, operation)
    text = f"{node} requested fencing ({action}) of {target}"
    delays = _list_delays(sim, operation)
    can_succeed = _has_working_level(sim, operation)
    sim.record(FenceRequestRecord(sim.time, target, text, target, action, client, node, delays, can_succeed))
    must_query_devices = any(
        device.check in ("dynamic-list", "status") for device in list_configured_devices(sim, owner)
    )
    sim.schedule(QUERY_MS + (LIST_MS if must_query_devices else 0), events.FenceQueryCompleted(id=operation_id), owner)
    return operation


def _has_working_level(sim: Simulation, operation: FenceOperation) -> bool:
    """Return whether some level of an operation has, for each of its steps, a device that answers now."""

    def answers(peer: str, name: str) -> bool:
        device = find_device(sim, peer, name)
        if device is None or device.agent is None:
            return False
        return not device.agent.find_problem(build_call(sim, peer, device, operation.target))

    level, steps = plan_next_level(sim, operation)
    while steps:
        if all(any(answers(attempt.peer, attempt.device) for attempt in step) for step in steps):
            return True
        if not level:  # There is no topology.
            break
        level, steps = plan_next_level(sim, operation, level)
    return False


def _list_delays(sim: Simulation, operation: FenceOperation) -> tuple[tuple[str, int], ...]:
    """Return the options that will postpone the first attempt of an operation, each with its share in ms."""
    _, steps = plan_next_level(sim, operation)
    if not steps or operation.action == "on":
        return ()
    attempt = steps[0][0]
    if (device := find_device(sim, attempt.peer, attempt.device)) is None:
        return ()
    delays = {}
    if operation.allows_delays:
        is_from_controller = operation.client.startswith(daemon_name(sim.dialect, "controld"))
        delays["priority-fencing-delay" if is_from_controller else "--delay"] = operation.delay
        base, _ = device.get_delay_range(operation.target)
        delays["pcmk_delay_base"] = base
        delays["pcmk_delay_max"] = device.delay(operation.target, operation.id) - base
    if not isinstance(device.agent, SbdFenceAgent):  # That agent writes its message immediately.
        delays["delay"] = build_call(sim, attempt.peer, device, operation.target).get_milliseconds("delay")
    return tuple((name, ms) for name, ms in delays.items() if ms)


def _find_duplicate(sim: Simulation, node: str, target: str, action: str, tolerance: int) -> FenceOperation | None:
    """Return an operation with this target and action that is in progress, or succeeded within `tolerance` ms."""
    fencer = sim.stacks[node].fencer
    if fencer is None:
        return None
    for other in fencer.history(target):
        if other.action != action:
            continue
        if not other.ended or (other.phase is FencePhase.DONE and sim.time - other.completed < tolerance):
            return other
    return None


def _choose_owner(sim: Simulation, node: str, target: str) -> str:
    """Return the node that handles the request. If the local node is the target, a peer is preferred."""
    if node != target:
        return node
    return next((name for name in list_fencers(sim, node) if name != target), node)


def _make_operation_id(sim: Simulation, target: str, action: str, client: str) -> str:
    return derive_uuid(f"{sim.time} {target} {action} {client} {len(sim.records)}")


def get_active_operation(sim: Simulation, event: ScheduledEvent[_FenceStep]) -> FenceOperation | None:
    """Return the operation that an event belongs to; None if it has ended."""
    operation = find_operation(sim, event.node, event.data.id)
    return operation if operation is not None and not operation.ended else None


@on(events.FenceQueryCompleted)
@requires("fenced", "corosync")
def on_query_complete(sim: Simulation, event: ScheduledEvent[events.FenceQueryCompleted]) -> None:
    """Choose nodes and devices after all fencers have reported their devices."""
    operation = get_active_operation(sim, event)
    if operation is None:
        return
    level, steps = plan_next_level(sim, operation)
    if not steps:
        if can_self_fence(sim, operation.owner, operation.target) and operation.action != "on":
            wait_for_reset(sim, operation)
            return
        text = f"Couldn't find anyone to fence ({operation.action}) {operation.target} using any device"
        log(sim, operation.owner, "stonith_choose_peer", text)
        finish(sim, operation, NO_DEVICE, NO_DEVICE_STATUS)
        return
    _schedule_agent_run(sim, replace(operation, phase=FencePhase.EXECUTING, level=level, steps=steps))


def _schedule_agent_run(sim: Simulation, operation: FenceOperation) -> None:
    """Schedule the next run of the agent for the operation's current choice of node and device."""
    choice, earlier_runs = operation.current_attempt, operation.attempt
    device = find_device(sim, choice.peer, choice.device)
    if device is None:
        _handle_failure(sim, operation, "No such device")
        return
    # The fencer's own delays apply once per operation, and never to unfencing.
    is_delay_due = operation.allows_delays and not operation.delayed and choice.action != "on"
    if earlier_runs:
        delay_ms = RETRY_DELAY_MS
    elif is_delay_due:
        delay_ms = operation.delay + device.delay(operation.target, operation.id)
    else:
        delay_ms = 0
    run_number = earlier_runs + 1
    operation = replace(operation, attempt=run_number, delegate=choice.peer, delayed=True)
    store_operation(sim, operation.owner, operation)
    if not earlier_runs:
        _log_request(sim, operation, delay_ms)
    sim.schedule(delay_ms, events.FenceAgentDue(id=operation.id, attempt=run_number), operation.owner)


def _log_request(sim: Simulation, operation: FenceOperation, delay_ms: int) -> None:
    attempt = operation.current_attempt
    action = f"'{attempt.action}' action targeting {operation.target}"
    timeout_seconds = round(operation.timeout * TIMEOUT_FACTOR) // 1000
    requested_delay_seconds = max(0, operation.delay) // 1000
    details = f"for client {operation.client} ({timeout_seconds}s, {requested_delay_seconds}s)"
    log(sim, operation.owner, "request_peer_fencing", f"Requesting that {attempt.peer} perform {action} | {details}")
    if delay_ms:
        text = f"Delaying {action} using {attempt.device} for {delay_ms // 1000}s"
        log(sim, attempt.peer, "schedule_stonith_command", text)


@on(events.FenceAgentDue)
@requires("fenced")
def run_agent(sim: Simulation, event: ScheduledEvent[events.FenceAgentDue]) -> None:
    """Run the fence agent as soon as the device is below its limit on concurrent actions.

    A reboot switches the power off and then on again.
    """
    operation = get_active_operation(sim, event)
    if operation is None or operation.attempt != event.data.attempt:
        return
    choice = operation.current_attempt
    device = find_device(sim, choice.peer, choice.device)
    if device is None or device.agent is None:
        _handle_failure(sim, operation, "No such device")
        return
    if _is_device_busy(sim, choice, device.limit):
        sim.schedule(BUSY_RETRY_MS, event.data, event.node)
        return
    action = device.action(choice.action)
    planned = device.agent.plan_action(build_call(sim, choice.peer, device, operation.target), action)
    # The device failed to start on the real node.
    if (choice.peer, device.id, "start") in sim.imported_status.failures:
        planned = replace(planned, reason=UNREACHABLE)
    timeout_ms = device.timeout(choice.action, operation.timeout)
    run_key = operation.id, choice.device, choice.peer
    is_two_step_reboot = action == "reboot" and device.agent.in_two_steps
    if planned.after > timeout_ms:
        reason = f"Timer expired: agent did not complete within {timeout_ms // 1000}s"
        reason += f"; {planned.reason}" if planned.after >= HANG_MS else ""
        sim.schedule(timeout_ms, events.FenceAgentExited(*run_key, reason, action="", may_retry=False), event.node)
    elif planned.reason or not is_two_step_reboot:
        spent_ms = planned.after * operation.attempt  # Each earlier run is assumed to have taken as long.
        may_retry = spent_ms < timeout_ms * RETRY_WINDOW
        exited = events.FenceAgentExited(*run_key, planned.reason, action, may_retry=may_retry)
        sim.schedule(planned.after, exited, event.node)
    else:
        off_ms = planned.after // 2
        sim.schedule(off_ms, events.FencePowerCut(*run_key, rest=planned.after - off_ms), event.node)


def _is_device_busy(sim: Simulation, attempt: FenceAttempt, limit: int) -> bool:
    """Return whether a node already runs `limit` actions on the device. Each running action has one pending event."""
    calls = [(event.data.device, event.data.peer) for event in sim.list_pending(events.FencePowerCut)]
    calls += [(event.data.device, event.data.peer) for event in sim.list_pending(events.FenceAgentExited)]
    return 0 < limit <= calls.count((attempt.device, attempt.peer))


@on(events.FencePowerCut)
def on_power_cut(sim: Simulation, event: ScheduledEvent[events.FencePowerCut]) -> None:
    """Power off the target as the first half of a reboot. The result does not depend on the power-on."""
    operation = get_active_operation(sim, event)
    if operation is None:
        return
    error = _switch(sim, operation, "off")
    run_key = operation.id, event.data.device, event.data.peer
    delay_ms, next_action = (0, "") if error else (event.data.rest, "on")  # After an error, the agent exits at once.
    sim.schedule(delay_ms, events.FenceAgentExited(*run_key, error, next_action, cut=True), event.node)


def _switch(sim: Simulation, operation: FenceOperation, action: str) -> str:
    """Apply a power action to the target through the device. Return an error message, or "" on success."""
    attempt = operation.current_attempt
    device = find_device(sim, attempt.peer, attempt.device)
    if device is None or device.agent is None:
        return "No such device"
    return device.agent.switch(build_call(sim, attempt.peer, device, operation.target), action)


@on(events.FenceAgentExited)
def on_agent_exit(sim: Simulation, event: ScheduledEvent[events.FenceAgentExited]) -> None:
    """Finish an attempt: execute its last action unless the agent has failed, and evaluate the result."""
    operation = get_active_operation(sim, event)
    if operation is None:
        return
    choice = operation.current_attempt
    reason = event.data.reason
    if not reason and event.data.action:
        error = _switch(sim, operation, event.data.action)
        # Once the power was cut, the target is fenced even if it cannot be switched on again.
        reason = "" if event.data.cut else error
    _log_attempt(sim, operation, choice, reason)
    device = find_device(sim, choice.peer, choice.device)
    has_retries = device is not None and operation.attempt < device.tries(choice.action)
    if not reason:
        _handle_success(sim, operation)
    elif has_retries and event.data.may_retry and not _is_out_of_time(sim, operation):
        _schedule_agent_run(sim, operation)
    else:
        _handle_failure(sim, operation, reason)


def _log_attempt(sim: Simulation, operation: FenceOperation, choice: FenceAttempt, reason: str) -> None:
    """Log a run of the agent, and also record it if it failed. `reason` is "" on success."""
    status = f"returned 1 ({reason})" if reason else "returned 0"
    text = f"Operation '{choice.action}' [{operation.attempt}] targeting {operation.target}"
    text += f" using {choice.device} {status}"
    severity = "error" if reason else "notice"
    log(sim, choice.peer, "log_async_result", f"{text} | call 2 from {operation.client}", severity)
    if reason:
        message = f"{choice.device} on {choice.peer} failed to fence {operation.target} ({choice.action}): {reason}"
        target = operation.target
        sim.record(
            FenceAttemptFailureRecord(
                sim.time, target, message, target, choice.device, choice.peer, choice.action, reason
            )
        )


def _is_out_of_time(sim: Simulation, operation: FenceOperation) -> bool:
    return sim.time - operation.started_at >= compute_total_timeout(sim, operation) * TIMEOUT_FACTOR


def _handle_success(sim: Simulation, operation: FenceOperation) -> None:
    """Continue with the next step of the topology level, or end the operation after the last one."""
    used = (*operation.used, operation.current_attempt.device)
    operation = replace(operation, steps=operation.steps[1:], attempt=0, used=used)
    if operation.steps:
        _schedule_agent_run(sim, operation)
    else:
        finish(sim, operation)


def _handle_failure(sim: Simulation, operation: FenceOperation, reason: str) -> None:
    """Fall back to this step's next alternative, the next topology level, or the watchdog; otherwise, fail."""
    current_step, *later_steps = operation.steps
    alternatives = current_step[1:]
    if not _is_out_of_time(sim, operation):
        if alternatives:
            _schedule_agent_run(sim, replace(operation, steps=(alternatives, *later_steps), attempt=0))
            return
        level, steps = plan_next_level(sim, operation, operation.level) if operation.level else (0, ())
        if steps:
            _schedule_agent_run(sim, replace(operation, level=level, steps=steps, attempt=0))
            return
        if can_self_fence(sim, operation.owner, operation.target) and operation.action != "on":
            wait_for_reset(sim, operation)
            return
    finish(sim, operation, reason, FAILED_STATUS)


@on(events.WatchdogFencingAssumed)
def on_watchdog_timeout(sim: Simulation, event: ScheduledEvent[events.WatchdogFencingAssumed]) -> None:
    """Consider the target fenced once its watchdog must have reset it, without verification."""
    operation = get_active_operation(sim, event)
    if operation is not None:
        text = f"Self-fencing ({operation.action}) by {operation.target} for {operation.client} assumed complete"
        log(sim, operation.owner, "remote_op_watchdog_done", f"{text} | id={operation.id[:8]}")
        finish(sim, operation)


def finish(
    sim: Simulation, operation: FenceOperation, reason: str = "", errno: int = 0, *, at: str = ""
) -> FenceOperation:
    """End an operation on every fencer reachable from its owner (or from ``at``), and emit `FencingEnded`.

    The operation has failed if ``reason`` is given. ``errno`` is then the exit status for a tool that waits for it.
    """
    at = at or operation.owner
    phase = FencePhase.FAILED if reason else FencePhase.DONE
    ended = replace(operation, phase=phase, completed=sim.time, reason=reason, errno=errno, steps=())
    store_operation(sim, at, ended)
    _report_result(sim, at, ended)
    sim.schedule(REPLY_MS, events.FencingEnded(operation=ended), at)
    return ended


def _report_result(sim: Simulation, node: str, ended: FenceOperation) -> None:
    """Log and record the result of an operation."""
    if ended.reason:
        outcome, severity = f"Error occurred ({ended.reason})", "error"
        message = f"fencing ({ended.action}) of {ended.target} failed: {ended.reason}"
    else:
        outcome, severity = "OK (complete)", "notice"
        message = f"{ended.target} was fenced ({ended.action})"
        if ended.delegate:
            message += f" by {ended.delegate}"
    by = ended.delegate or "unknown node"
    text = f"Operation '{ended.action}' targeting {ended.target} by {by} for {ended.client}@{ended.origin}: {outcome}"
    log(sim, node, "finalize_op", f"{text} | id={ended.id[:8]}", severity)
    record_type = FenceFailureRecord if ended.reason else FenceSuccessRecord
    result = ended.target, ended.action, ended.delegate, list(ended.used), ended.client, ended.reason
    sim.record(record_type(sim.time, ended.target, message, *result))


def confirm_manually(sim: Simulation, node: str, target: str, client: str) -> FenceOperation:
    """Record a manual confirmation that the target is down, as a successful off operation of its own.

    Nothing checks the confirmation: if it is wrong, resources may run on two nodes at once.
    """
    log(sim, node, "fenced_handle_manual_confirmation", f"Received manual confirmation that {target} has been fenced")
    operation_id = _make_operation_id(sim, target, "off", client)
    operation = FenceOperation(
        operation_id, target, "off", client, origin=node, timeout=0, started_at=sim.time, owner=node, delegate=HUMAN
    )
    return finish(sim, operation)
