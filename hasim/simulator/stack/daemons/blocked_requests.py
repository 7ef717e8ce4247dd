"""Synchronous requests of the controller to a frozen executor or attribute daemon, as recorded from Pacemaker 2.1.5.

The controller handles nothing else until the daemon continues or the request times out. After a timeout:

* For the executor, the operation fails. A controller that is not the DC exits; the DC waits for a new executor.
* For the attribute daemon, the DC exits with a fatal error, and pacemakerd shuts the node's cluster software down.
"""

from dataclasses import replace

from hasim.core.scheduler.history.result_codes import ExecutionStatus
from hasim.simulator.engine import ScheduledEvent, on
from hasim.simulator.linux.process import finish
from hasim.simulator.stack.agents.ocf import ERROR
from hasim.simulator.stack.daemons import events, executor
from hasim.simulator.stack.daemons.backlog import requires
from hasim.simulator.stack.daemons.controller import is_dc, log
from hasim.simulator.stack.daemons.daemon_state import OperationRequest, get_controller, set_controller
from hasim.simulator.stack.daemons.executor import OperationResult
from hasim.simulator.stack.daemons.exit_log import format_recovery_exit
from hasim.simulator.stack.daemons.pacemakerd import EXIT_ERROR, FATAL, log_child
from hasim.simulator.stack.world import Simulation

IPC_TIMEOUT_MS = 5000
"""The default request timeout in ms."""
CANCEL_TIMEOUT_MS = IPC_TIMEOUT_MS + 1000
"""The measured time in ms until the cancellation of a recurring operation fails."""
TIMEOUT_TEXT = "Connection timed out"


def wait_for_executor(sim: Simulation, node: str, request: OperationRequest, *, known: bool, canceled: bool) -> None:
    """Send an operation to a frozen executor, and block the controller until it answers.

    ``known`` is false for a resource's first operation. ``canceled`` means that recurring operations were canceled
    first, which adds a timeout of its own.
    """
    frozen_executor = executor.get_executor(sim, node)
    call_id = frozen_executor.next_call if frozen_executor else 0  # A failure is recorded with this ID.
    request = replace(request, call=call_id)
    timeout = request.timeout + (CANCEL_TIMEOUT_MS if canceled else 0)
    _begin_wait(sim, node, "execd", timeout, request)
    # This event stays in the backlog until the executor continues or is replaced.
    sim.emit(events.OperationSubmitted(get_controller(sim, node).pid, request, known), node)


def wait_for_attrd(sim: Simulation, dc: str) -> None:
    """Block the DC, which has sent an update to its frozen attribute daemon."""
    _begin_wait(sim, dc, "attrd", IPC_TIMEOUT_MS, request=None)


def _begin_wait(sim: Simulation, node: str, role: str, timeout: int, request: OperationRequest | None) -> None:
    """Block a controller on the daemon with this role, and start the timeout (ms) of its request."""
    timer = sim.schedule(timeout, events.RequestTimeout(request), node)
    set_controller(sim, node, waiting_for=role, request_timer=timer)


def end_wait(sim: Simulation, node: str) -> None:
    """Unblock a controller."""
    sim.cancel(get_controller(sim, node).request_timer)
    set_controller(sim, node, waiting_for="", request_timer=0)


@on(events.OperationSubmitted)
@requires("execd")
def on_executor_back(sim: Simulation, event: ScheduledEvent[events.OperationSubmitted]) -> None:
    """Run the operation that a controller is waiting for, or record its failure if the request has timed out."""
    node, controller = event.node, sim.stacks[event.node].controller
    if controller is None or controller.pid != event.data.pid:
        return
    is_in_time = controller.request_timer != 0  # The timeout clears the timer.
    end_wait(sim, node)
    if is_in_time:
        executor.submit(sim, node, event.data.request, known=event.data.known)
    else:
        sim.emit(events.OperationCompleted(_build_failure(sim, event.data.request)), node)


def _build_failure(sim: Simulation, request: OperationRequest) -> OperationResult:
    """Return the result of an operation that never reached the executor."""
    return OperationResult(request, ERROR, ExecutionStatus.NOT_CONNECTED, TIMEOUT_TEXT, sim.time, exec_ms=0)


@on(events.RequestTimeout)
def on_timeout(sim: Simulation, event: ScheduledEvent[events.RequestTimeout]) -> None:
    """Abandon a request that a frozen daemon has not answered."""
    node, request, controller = event.node, event.data.request, sim.stacks[event.node].controller
    if controller is None or controller.request_timer != event.number:
        return
    set_controller(sim, node, request_timer=0)
    if request is None:  # The request went to the attribute daemon.
        _log_attrd_timeout(sim, node)
        finish(sim, node, controller.pid, FATAL)
        return
    _log_executor_timeout(sim, node, request)
    if is_dc(sim, node):  # The DC stays blocked, and `on_executor_back` reports the failure.
        log(sim, node, "do_log", f"Input I_FAIL received in state {controller.state} from do_lrm_rsc_op", "warning")
        return
    _log_controller_exit(sim, node, request, controller.state)
    finish(sim, node, controller.pid, EXIT_ERROR)
    sim.emit(events.OperationResultRecorded(result=_build_failure(sim, request), host=node), node)


def _log_ipc_timeout(sim: Simulation, node: str, channel: str, timeout_ms: int) -> None:
    request_id = get_controller(sim, node).updates
    text = f"{channel} IPC request {request_id} failed: {TIMEOUT_TEXT} after {timeout_ms}ms | rc=-110"
    log(sim, node, "crm_ipc_send", text, "warning")


def _log_attrd_timeout(sim: Simulation, node: str) -> None:
    _log_ipc_timeout(sim, node, "attrd", IPC_TIMEOUT_MS)
    log(sim, node, "update_attrd_list", f"Could not update multiple node attributes: {TIMEOUT_TEXT} | rc=110", "crit")


def _log_executor_timeout(sim: Simulation, node: str, request: OperationRequest) -> None:
    _log_ipc_timeout(sim, node, "lrmd", request.timeout)
    text = f"Couldn't perform lrmd_rsc_exec operation (timeout={request.timeout}): -110: {TIMEOUT_TEXT} (110)"
    log(sim, node, "lrmd_send_command", text, "error")
    text = f"Could not initiate {request.operation} action for resource {request.resource} locally"
    log(sim, node, "do_lrm_rsc_op", f"{text}: {TIMEOUT_TEXT} | rc=110", "error")


def _log_controller_exit(sim: Simulation, node: str, request: OperationRequest, state: str) -> None:
    text = f"Result of {request.operation} operation for {request.resource} on {node}"
    log(sim, node, "log_executor_event", f"{text}: Internal communication failure ({TIMEOUT_TEXT})", "error")
    log_child(sim, node, "controld", format_recovery_exit(state, "do_lrm_rsc_op", "I_FAIL"))
