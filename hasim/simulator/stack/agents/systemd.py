"""The systemd resource class. Starts and stops run as systemd jobs, and the unit state determines the status."""

from collections.abc import Mapping

from hasim.core.scheduler.history.result_codes import ExecutionStatus
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.services import systemd
from hasim.simulator.linux.services.unitfile import VENDOR
from hasim.simulator.stack.agents import (
    ActionOutcome,
    ActionPending,
    ActionResult,
    AgentCall,
    ResourceAgent,
    register_agent,
)
from hasim.simulator.stack.agents.ocf import ERROR, NOT_INSTALLED, NOT_RUNNING, OK, UNIMPLEMENTED
from hasim.simulator.stack.observation import Observation

QUERY_MS, POLL_INTERVAL_MS = 30, 500
"""Duration in ms of a unit state query, and the interval in ms at which a job is polled."""
_TIMEOUT_REASON = "Investigate reason for timeout, and adjust configured operation timeout if necessary"
"""The exit reason that the executor reports if a job outlasts the operation. The job itself continues."""


def resolve_unit(machine: Machine, name: str) -> str:
    """Return the full name of a resource's unit, following a packaged alias such as ``mysql`` for ``mariadb``."""
    unit = name if "." in name else f"{name}.service"
    path = f"{VENDOR}/{unit}"
    return machine.files.resolve(path).rpartition("/")[2] if machine.files.is_file(path) else unit


@register_agent("systemd:*", "service:*")
class SystemdUnit(ResourceAgent):
    """A systemd unit, without parameters."""

    def is_running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether the unit is active."""
        return machine.is_active(resolve_unit(machine, parameters.get("#type", "")))

    def reject_action(self, call: AgentCall) -> ActionResult:
        """Refuse to execute an action that the executor cannot pass to systemd."""
        reason = f"Action {call.request.operation} not implemented for systemd resources"
        return ActionResult(UNIMPLEMENTED, reason, after=0, status=ExecutionStatus.ERROR)

    def _get_unit(self, call: AgentCall) -> str:
        return resolve_unit(call.machine, call.request.type)

    def _get_active_state(self, call: AgentCall) -> str:
        return systemd.get_state(call.machine, self._get_unit(call)).active

    def _is_missing(self, call: AgentCall) -> bool:
        return systemd.get_unit_file(call.machine, self._get_unit(call)) is None

    def monitor(self, call: AgentCall) -> ActionOutcome:
        """Return OK if the unit is active; waits while it is changing its state."""
        if self._is_missing(call):
            return ActionResult(NOT_RUNNING if call.probe else NOT_INSTALLED, after=QUERY_MS)
        state = self._get_active_state(call)
        if state in ("activating", "deactivating", "reloading") and not self._is_restarting(call):
            return ActionPending("look", POLL_INTERVAL_MS)
        if state == "active":
            return ActionResult(OK, after=QUERY_MS)
        has_reason = call.sim.dialect.explains_missing_agents and not call.probe
        return ActionResult(NOT_RUNNING, state if has_reason else "", QUERY_MS)

    def _is_restarting(self, call: AgentCall) -> bool:
        """Return whether the unit is waiting for RestartSec to elapse before an automatic restart."""
        return systemd.get_state(call.machine, self._get_unit(call)).sub == "auto-restart"

    def start(self, call: AgentCall) -> ActionOutcome:
        """Start the unit and wait for the job to finish."""
        if self._is_missing(call) and call.sim.dialect.explains_missing_agents:
            return ActionResult(
                NOT_INSTALLED, f"systemd unit {call.request.type} not found", QUERY_MS, ExecutionStatus.NOT_INSTALLED
            )
        if self._is_missing(call):
            return ActionResult(NOT_INSTALLED, f"Unit {self._get_unit(call)} not found.", QUERY_MS)
        if self._get_active_state(call) == "active":
            return ActionResult(OK, after=QUERY_MS)
        if call.phase:  # An earlier call has submitted the job.
            return self._wait_for_job(call, failed=("failed", "inactive"))
        try:
            systemd.start(call.sim, call.node, self._get_unit(call))
        except systemd.MaskedUnitError:
            reason = "Unable to invoke systemd DBus method" if call.sim.dialect.explains_missing_agents else ""
            observation = Observation("error", f"Unit {self._get_unit(call)} is masked")
            return ActionResult(ERROR, reason, QUERY_MS, ExecutionStatus.ERROR, observation=observation)
        return ActionPending("look", QUERY_MS)

    def stop(self, call: AgentCall) -> ActionOutcome:
        """Stop the unit and wait for the job to finish. Succeeds if the unit does not exist."""
        if self._is_missing(call) or self._get_active_state(call) in ("inactive", "failed"):
            return ActionResult(OK, after=QUERY_MS)
        if call.phase:
            return self._wait_for_job(call, failed=())
        systemd.stop(call.sim, call.node, self._get_unit(call))
        return ActionPending("look", QUERY_MS)

    def _wait_for_job(self, call: AgentCall, failed: tuple[str, ...]) -> ActionOutcome:
        """Poll the unit again, unless it has reached one of the `failed` states."""
        state = systemd.get_state(call.machine, self._get_unit(call))
        if state.active in failed:
            observation = Observation("unit-timeout", "TimeoutStartSec") if state.result == "timeout" else None
            return ActionResult(ERROR, after=QUERY_MS, observation=observation)
        return ActionPending("look", POLL_INTERVAL_MS, note=_TIMEOUT_REASON)
