"""The stonith resource class. Starting a fence device only enables its monitoring.

The devices themselves, and what they do to machines, are in :mod:`hasim.simulator.stack.fencing`.
"""

from collections.abc import Mapping
from dataclasses import replace
from typing import ClassVar

from hasim.core.cib import is_number
from hasim.core.scheduler.history.result_codes import ExecutionStatus
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.time_formats import to_local_time
from hasim.simulator.stack.agents import ActionOutcome, ActionResult, AgentCall, ResourceAgent, register_agent
from hasim.simulator.stack.agents.base import FENCE_STUB
from hasim.simulator.stack.agents.ocf import ERROR, NOT_RUNNING, OK, UNIMPLEMENTED
from hasim.simulator.stack.daemons.daemon_state import ExecutorState, update_stack
from hasim.simulator.stack.fencing.agents import (
    DEFAULT_RETRIES,
    FENCE_AGENTS,
    HANG_MS,
    RETRY_DELAY_MS,
    FenceCall,
    FenceResult,
    MissingFenceAgent,
    is_fence_agent_missing,
)
from hasim.simulator.stack.fencing.operation import log
from hasim.simulator.stack.fencing.stubs import find_fence_agent
from hasim.simulator.stack.fencing.validation import format_errors
from hasim.simulator.stack.observation import Observation

NO_OP_MS = 1
"""Duration in ms of operations that do not run the fence agent."""
NO_FENCER = "Lost connection to fencer"


@register_agent(*(f"stonith:{name}" for name in FENCE_AGENTS), FENCE_STUB)
class StonithResource(ResourceAgent):
    """A fence device."""

    fits_any_server = False
    in_executor: ClassVar[bool] = True

    def is_running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return False: a started fence device exists only in the executor."""
        return False

    def reject_action(self, call: AgentCall) -> ActionResult:
        """Refuse to execute an action other than start, stop and monitor."""
        return ActionResult(UNIMPLEMENTED, "Invalid fence device action (bug?)", after=0, status=ExecutionStatus.ERROR)

    def _get_executor(self, call: AgentCall) -> ExecutorState | None:
        return call.sim.stacks[call.node].executor

    def _set_started(self, call: AgentCall, started: bool) -> None:
        executor = self._get_executor(call)
        if executor is not None:
            name = call.request.resource
            devices = executor.devices | {name} if started else executor.devices - {name}
            update_stack(call.sim, call.node, executor=replace(executor, devices=devices))

    def _query_device(self, call: AgentCall) -> FenceResult:
        """Run the fence agent's monitor action, trying an unresponsive device up to `pcmk_monitor_retries` times."""
        agent = find_fence_agent(call.request.type, call.sim.stub_agents)
        assert agent is not None, f"no fence agent {call.request.type}"
        if is_fence_agent_missing(call.sim, call.node, call.request.type):
            agent = MissingFenceAgent(call.request.type)
        result = agent.monitor(FenceCall(call.sim, call.node, call.parameters))
        if not result.reason:  # Only a failure has a reason.
            return result
        if agent.checks and result.after < HANG_MS:  # An agent that hangs never prints its error.
            error = format_errors([result.reason], to_local_time(call.sim.now, call.sim.timezone)).rstrip()
            process = f"{call.request.type}[{call.sim.machines[call.node].processes.next_pid}]"
            log(call.sim, call.node, "log_action", f"{process} stderr: [ {error} ]", "warning")
        retries_text = call.parameters.get("pcmk_monitor_retries", "")
        tries = max(1, int(retries_text)) if is_number(retries_text) else DEFAULT_RETRIES
        return FenceResult(tries * result.after + (tries - 1) * RETRY_DELAY_MS, result.reason)

    def _is_started(self, call: AgentCall) -> bool:
        executor = self._get_executor(call)
        return executor is not None and call.request.resource in executor.devices

    def start(self, call: AgentCall) -> ActionOutcome:
        """Check once that the device responds, then record it as started."""
        if call.sim.stacks[call.node].fencer is None:
            return ActionResult(ERROR, NO_FENCER, NO_OP_MS, ExecutionStatus.ERROR)
        result = self._query_device(call)
        if result.reason:
            return _build_failure(call, result)
        self._set_started(call, started=True)
        return ActionResult(OK, after=result.after)

    def stop(self, call: AgentCall) -> ActionOutcome:
        """Record the device as stopped, which ends its monitoring."""
        self._set_started(call, started=False)
        return ActionResult(OK, after=NO_OP_MS)

    def monitor(self, call: AgentCall) -> ActionOutcome:
        """Return NOT_RUNNING if the device is not started on this node. Except in probes, also query the device."""
        if call.request.interval and call.sim.stacks[call.node].fencer is None:
            return ActionResult(ERROR, NO_FENCER, NO_OP_MS, ExecutionStatus.ERROR)
        if not self._is_started(call):
            return ActionResult(NOT_RUNNING, after=NO_OP_MS)
        if call.probe:
            return ActionResult(OK, after=NO_OP_MS)
        result = self._query_device(call)
        return _build_failure(call, result) if result.reason else ActionResult(OK, after=result.after)


def _build_failure(call: AgentCall, result: FenceResult) -> ActionResult:
    """Return the result of a failed query. Only a missing fence agent can produce an exit reason."""
    observation = Observation("error", result.reason.rstrip(".!"))
    if call.sim.dialect.explains_missing_agents and is_fence_agent_missing(call.sim, call.node, call.request.type):
        return ActionResult(ERROR, result.reason, result.after, ExecutionStatus.NOT_INSTALLED, observation=observation)
    return ActionResult(ERROR, after=result.after, observation=observation)
