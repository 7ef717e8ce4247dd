"""The SAPInstance and SAPStartSrv agents, for central services (ASCS), enqueue replication (ERS) and more."""

import re
from collections.abc import Mapping
from typing import ClassVar

from hasim.core.cib.value_parsing import is_true
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.process import TERM, Process, kill, spawn
from hasim.simulator.stack.agents import ActionOutcome, ActionResult, AgentCall, ResourceAgent, register_agent
from hasim.simulator.stack.agents.ocf import ERROR, INVALID_ARGUMENTS, NOT_RUNNING, OK
from hasim.simulator.stack.daemons import attributes

CHECK_MS, START_MS, STOP_MS = 250, 6000, 4000
PROFILE = re.compile(r"([A-Z][A-Z0-9]{2})_([A-Z]\w*\d\d)_([A-Za-z][\w-]*)")
"""The name of an instance profile, consisting of the system ID, the numbered instance, and the virtual host name."""


class SapAgent(ResourceAgent):
    """Base class of the SAP instance agents, which run one ``program`` process per instance profile."""

    fits_any_server = False
    program: ClassVar[str] = ""

    def _find_process(self, machine: Machine, parameters: Mapping[str, str]) -> Process | None:
        name = parameters.get("InstanceName", "")
        processes = machine.processes.find_by_name(self.program)
        return next((process for process in processes if process.data.get("instance") == name), None)

    def is_running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether the instance's process is alive."""
        return self._find_process(machine, parameters) is not None

    def _validate(self, call: AgentCall) -> ActionResult | None:
        name = call.parameters.get("InstanceName", "")
        if PROFILE.fullmatch(name):
            return None
        return ActionResult(INVALID_ARGUMENTS, f"'{name}' is not the name of an instance profile", CHECK_MS)

    def monitor(self, call: AgentCall) -> ActionOutcome:
        """Check that the process is running."""
        up = self.is_running(call.machine, call.parameters)
        return self._validate(call) or ActionResult(OK if up else NOT_RUNNING, after=CHECK_MS)

    def start(self, call: AgentCall) -> ActionOutcome:
        """Start the process."""
        error = self._validate(call)
        if not error and not self.is_running(call.machine, call.parameters):
            name = call.parameters["InstanceName"]
            system_id = name[:3]
            profile = call.parameters.get("START_PROFILE") or f"/usr/sap/{system_id}/SYS/profile/{name}"
            user = f"{system_id.lower()}adm"
            spawn(call.sim, call.node, self.program, f"{self.program} pf={profile}", user=user, data={"instance": name})
        return error or ActionResult(OK, after=START_MS)

    def stop(self, call: AgentCall) -> ActionOutcome:
        """Stop the process."""
        error = self._validate(call)
        process = self._find_process(call.machine, call.parameters)
        if process is not None and not error:
            kill(call.sim, call.node, process.pid, TERM)
        has_survived = self.is_running(call.machine, call.parameters)
        return error or ActionResult(ERROR if has_survived else OK, after=STOP_MS if process else CHECK_MS)


@register_agent("ocf:heartbeat:SAPInstance")
class SapInstance(SapAgent):
    """ocf:heartbeat:SAPInstance: an SAP instance that is installed on every node. Locks are not simulated."""

    program = "sapstart"

    def _publish_ers(self, call: AgentCall, value: str) -> None:
        """Publish the location of enqueue replication, so that rules can move the central services there (ENSA1)."""
        if is_true(call.parameters.get("IS_ERS")):
            name = f"runs_ers_{call.parameters.get('InstanceName', '')[:3]}"
            attributes.update(call.sim, call.node, call.node, name, value)

    def start(self, call: AgentCall) -> ActionOutcome:
        """Start the instance; with IS_ERS, also set the node's attribute runs_ers_SID to 1."""
        outcome = super().start(call)
        if isinstance(outcome, ActionResult) and outcome.rc == OK:
            self._publish_ers(call, "1")
        return outcome

    def stop(self, call: AgentCall) -> ActionOutcome:
        """Stop the instance; with IS_ERS, also set the attribute to 0."""
        outcome = super().stop(call)
        self._publish_ers(call, "0")
        return outcome


@register_agent("ocf:suse:SAPStartSrv")
class SapStartSrv(SapAgent):
    """ocf:suse:SAPStartSrv: the start service of an SAP instance whose file systems are mounted on all nodes."""

    has_metadata = False
    program = "sapstartsrv"
    parameters = ("InstanceName", "START_PROFILE")
    required = ("InstanceName",)
