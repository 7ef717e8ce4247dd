"""Synchronous requests of the controller to a frozen executor or attribute daemon, as recorded from Pacemaker 2.1.5.

The controller handles nothing else until the daemon continues or the request times out. After a timeout:

* For the executor, the operation fails. A controller that is not the DC exits; the DC waits for a new executor.
* For the attribute daemon, the DC exits with a fatal error, and pacemakerd shuts the node's cluster software down.
"""

from __future__ import annotations

from hasim.simulator.engine import ScheduledEvent, on
from hasim.simulator.linux.process import finish
from hasim.simulator.stack.daemons import events, executor
from hasim.simulator.stack.daemons.backlog import requires
from hasim.simulator.stack.daemons.controller import is_dc, log
from hasim.simulator.stack.daemons.daemon_state import OperationRequest, get_controller, set_controller
from hasim.simulator.stack.daemons.executor import NOT_CONNECTED, OperationResult
from hasim.simulator.stack.daemons.exit_log import format_recovery_exit
from hasim.simulator.stack.daemons.pacemakerd import FATAL, log_child
from hasim.simulator.stack.world import Simulation
from hasim.util.fast_replace import replace

IPC_TIMEOUT_MS = 5000
"""The default request timeout in ms."""
CANCEL_TIMEOUT_MS = IPC_TIMEOUT_MS + 1000
"""The measured time in ms until the cancellation of a recurring operation fails."""
TIMED_OUT = "Connection timed out"


def wait_for_executor(sim: Simulation, node: str, request: OperationRequest, *, known: bool, canceled: bool) -> None:
    """Send an operation to a frozen executor. ``canceled`` indicates that recurring operations were canceled first."""
    frozen = executor.get_executor(sim, node)
    request = replace(request, call=frozen.next_call if frozen else 0)  # The call ID to record on failure.
    _begin_wait(sim, node, "execd", request.timeout + (CANCEL_TIMEOUT_MS if canceled else 0), request)
    sim.emit(events.OperationSubmitted(get_controller(sim, node).pid, request, known), node)


def wait_for_attrd(sim: Simulation, dc: str) -> None:
    """Block the DC, which has sent an update to its frozen attribute daemon."""
    _begin_wait(sim, dc, "attrd", IPC_TIMEOUT_MS, None)


def _begin_wait(sim: Simulation, node: str, role: str, timeout: int, request: OperationRequest | None) -> None:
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
    end_wait(sim, node)
    if controller.request_timer:
        executor.submit(sim, node, event.data.request, known=event.data.known)
    else:
        sim.emit(events.OperationCompleted(_build_failure(sim, event.data.request)), node)


def _build_failure(sim: Simulation, request: OperationRequest) -> OperationResult:
    return OperationResult(request, 1, NOT_CONNECTED, TIMED_OUT, sim.time, 0)


@on(events.RequestTimeout)
def on_timeout(sim: Simulation, event: ScheduledEvent[events.RequestTimeout]) -> None:
    """Abandon a request that a frozen daemon has not answered."""
    node, request, controller = event.node, event.data.request, sim.stacks[event.node].controller
    if controller is None or controller.request_timer != event.number:
        return
    set_controller(sim, node, request_timer=0)
    channel, timeout = ("lrmd", request.timeout) if request else ("attrd", IPC_TIMEOUT_MS)
    text = f"{channel} IPC request {controller.updates} failed: {TIMED_OUT} after {timeout}ms | rc=-110"
    log(sim, node, "crm_ipc_send", text, "warning")
    if request is None:
        log(sim, node, "update_attrd_list", f"Could not update multiple node attributes: {TIMED_OUT} | rc=110", "crit")
        finish(sim, node, controller.pid, FATAL)
        return
    text = f"Couldn't perform lrmd_rsc_exec operation (timeout={timeout}): -110: {TIMED_OUT} (110)"
    log(sim, node, "lrmd_send_command", text, "error")
    text = f"Could not initiate {request.operation} action for resource {request.resource} locally"
    log(sim, node, "do_lrm_rsc_op", f"{text}: {TIMED_OUT} | rc=110", "error")
    if is_dc(sim, node):
        log(sim, node, "do_log", f"Input I_FAIL received in state {controller.state} from do_lrm_rsc_op", "warning")
        return
    text = f"Result of {request.operation} operation for {request.resource} on {node}"
    log(sim, node, "log_executor_event", f"{text}: Internal communication failure ({TIMED_OUT})", "error")
    log_child(sim, node, "controld", format_recovery_exit(controller.state, "do_lrm_rsc_op", "I_FAIL"))
    finish(sim, node, controller.pid, 1)
    sim.emit(events.OperationResultRecorded(result=_build_failure(sim, request), host=node), node)
