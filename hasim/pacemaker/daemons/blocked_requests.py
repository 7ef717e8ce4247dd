"""Synchronous requests of the controller to a frozen executor or attribute daemon, as recorded from Pacemaker 2.1.5.

The controller handles nothing else until the daemon continues or the request times out. After a timeout:

* For the executor, the operation fails. A controller that is not the DC exits; the DC waits for a new executor.
* For the attribute daemon, the DC exits with a fatal error, and pacemakerd shuts the node's cluster software down.
"""

from __future__ import annotations

from hasim.linux.fast_replace import replace
from hasim.linux.mutable_world import on
from hasim.linux.process import finish
from hasim.linux.world import ScheduledEvent
from hasim.pacemaker import events
from hasim.pacemaker.backlog import requires
from hasim.pacemaker.daemon_state import OperationRequest, get_controller, set_controller
from hasim.pacemaker.daemons import executor
from hasim.pacemaker.daemons.controller import is_dc, log
from hasim.pacemaker.daemons.executor import NOT_CONNECTED, OperationResult
from hasim.pacemaker.daemons.exit_log import format_recovery_exit
from hasim.pacemaker.daemons.pacemakerd import FATAL, log_child
from hasim.pacemaker.world import MutableCluster

IPC_TIMEOUT = 5000
"""The timeout in ms of a request that has none of its own."""
CANCEL_TIMEOUT = IPC_TIMEOUT + 1000
"""Time in ms until the cancellation of a recurring operation has failed, as measured."""
TIMED_OUT = "Connection timed out"


def wait_for_executor(
    stage: MutableCluster, node: str, request: OperationRequest, *, known: bool, cancelled: bool
) -> None:
    """Send an operation to a frozen executor; ``cancelled`` means that recurring operations were cancelled first."""
    frozen = executor.get_executor(stage, node)
    request = replace(request, call=frozen.next_call if frozen else 0)  # the call id of a failure
    _begin_wait(stage, node, "execd", request.timeout + (CANCEL_TIMEOUT if cancelled else 0), request)
    stage.emit(events.OperationSubmitted(get_controller(stage, node).pid, request, known), node)


def wait_for_attrd(stage: MutableCluster, dc: str) -> None:
    """Block the DC, which has sent an update to its frozen attribute daemon."""
    _begin_wait(stage, dc, "attrd", IPC_TIMEOUT, None)


def _begin_wait(stage: MutableCluster, node: str, role: str, timeout: int, request: OperationRequest | None) -> None:
    timer = stage.schedule(timeout, events.RequestTimeout(request), node)
    set_controller(stage, node, waiting_for=role, request_timer=timer)


def end_wait(stage: MutableCluster, node: str) -> None:
    """Let a blocked controller continue."""
    stage.cancel(get_controller(stage, node).request_timer)
    set_controller(stage, node, waiting_for="", request_timer=0)


@on(events.OperationSubmitted)
@requires("execd")
def on_executor_back(stage: MutableCluster, event: ScheduledEvent[events.OperationSubmitted]) -> None:
    """Run the operation that a controller is waiting for, or record its failure if the request has timed out."""
    node, controller = event.node, stage.stacks[event.node].controller
    if controller is None or controller.pid != event.data.pid:
        return
    end_wait(stage, node)
    if controller.request_timer:
        executor.submit(stage, node, event.data.request, known=event.data.known)
    else:
        stage.emit(events.OperationCompleted(_build_failure(stage, event.data.request)), node)


def _build_failure(stage: MutableCluster, request: OperationRequest) -> OperationResult:
    return OperationResult(request, 1, NOT_CONNECTED, TIMED_OUT, stage.time, 0)


@on(events.RequestTimeout)
def on_timeout(stage: MutableCluster, event: ScheduledEvent[events.RequestTimeout]) -> None:
    """Give up a request that a frozen daemon has not answered."""
    node, request, controller = event.node, event.data.request, stage.stacks[event.node].controller
    if controller is None or controller.request_timer != event.number:
        return
    set_controller(stage, node, request_timer=0)
    channel, timeout = ("lrmd", request.timeout) if request else ("attrd", IPC_TIMEOUT)
    text = f"{channel} IPC request {controller.updates} failed: {TIMED_OUT} after {timeout}ms | rc=-110"
    log(stage, node, "crm_ipc_send", text, "warning")
    if request is None:
        log(
            stage, node, "update_attrd_list", f"Could not update multiple node attributes: {TIMED_OUT} | rc=110", "crit"
        )
        finish(stage, node, controller.pid, FATAL)
        return
    text = f"Couldn't perform lrmd_rsc_exec operation (timeout={timeout}): -110: {TIMED_OUT} (110)"
    log(stage, node, "lrmd_send_command", text, "error")
    text = f"Could not initiate {request.operation} action for resource {request.resource} locally"
    log(stage, node, "do_lrm_rsc_op", f"{text}: {TIMED_OUT} | rc=110", "error")
    if is_dc(stage, node):
        log(stage, node, "do_log", f"Input I_FAIL received in state {controller.state} from do_lrm_rsc_op", "warning")
        return
    text = f"Result of {request.operation} operation for {request.resource} on {node}"
    log(stage, node, "log_executor_event", f"{text}: Internal communication failure ({TIMED_OUT})", "error")
    log_child(stage, node, "controld", format_recovery_exit(controller.state, "do_lrm_rsc_op", "I_FAIL"))
    finish(stage, node, controller.pid, 1)
    stage.emit(events.OperationResultRecorded(result=_build_failure(stage, request), host=node), node)
