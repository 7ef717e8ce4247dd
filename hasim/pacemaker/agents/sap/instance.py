"""SAPInstance and SAPStartSrv: central services (ASCS), their enqueue replication (ERS), other SAP instances."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import ClassVar

from hasim.cib.values import is_true
from hasim.linux.machine import Machine
from hasim.linux.process import TERM, Process, kill, spawn
from hasim.pacemaker.agents.base import ERROR, NOT_RUNNING, OK, Agent, Call, Done, Outcome, agent
from hasim.pacemaker.daemons import attributes

QUICK, START, STOP = 250, 6000, 4000
ARGUMENTS = 2
"""The exit status for a parameter without the right form."""
PROFILE = re.compile(r"([A-Z][A-Z0-9]{2})_([A-Z]\w*\d\d)_([A-Za-z][\w-]*)")
"""The name of an instance profile: system id, instance with its number, virtual host name."""


class Sap(Agent):
    """Base class of both agents: a process named ``program`` for each instance profile."""

    fits_any_server = False
    program: ClassVar[str] = ""

    def _process(self, machine: Machine, parameters: Mapping[str, str]) -> Process | None:
        name = parameters.get("InstanceName", "")
        return next((one for one in machine.processes.named(self.program) if one.data.get("instance") == name), None)

    def running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Whether the instance's process is alive."""
        return self._process(machine, parameters) is not None

    def _lacking(self, call: Call) -> Done | None:
        name = call.parameters.get("InstanceName", "")
        if PROFILE.fullmatch(name):
            return None
        return Done(ARGUMENTS, f"'{name}' is not the name of an instance profile", QUICK)

    def monitor(self, call: Call) -> Outcome:
        """Look for the process."""
        up = self.running(call.machine, call.parameters)
        return self._lacking(call) or Done(OK if up else NOT_RUNNING, after=QUICK)

    def start(self, call: Call) -> Outcome:
        """Start the process."""
        lacking = self._lacking(call)
        if not lacking and not self.running(call.machine, call.parameters):
            name = call.parameters["InstanceName"]
            system = name[:3]
            profile = call.parameters.get("START_PROFILE") or f"/usr/sap/{system}/SYS/profile/{name}"
            user = f"{system.lower()}adm"
            spawn(
                call.stage, call.node, self.program, f"{self.program} pf={profile}", user=user, data={"instance": name}
            )
        return lacking or Done(OK, after=START)

    def stop(self, call: Call) -> Outcome:
        """End the process."""
        lacking = self._lacking(call)
        process = self._process(call.machine, call.parameters)
        if process is not None and not lacking:
            kill(call.stage, call.node, process.pid, TERM)
        left = self.running(call.machine, call.parameters)
        return lacking or Done(ERROR if left else OK, after=STOP if process else QUICK)


@agent("ocf:heartbeat:SAPInstance")
class SapInstance(Sap):
    """ocf:heartbeat:SAPInstance: an instance that counts as installed everywhere; whether locks survive is not seen."""

    program = "sapstart"
    parameters = ("InstanceName", "START_PROFILE", "AUTOMATIC_RECOVER", "IS_ERS", "MINIMAL_PROBE")
    required = ("InstanceName",)
    timeouts: ClassVar[Mapping[str, int]] = {"start": 180, "stop": 240, "monitor": 60}

    def _tell(self, call: Call, value: str) -> None:
        """Say where the enqueue replication runs, for rules that send the central services there (ENSA1)."""
        if is_true(call.parameters.get("IS_ERS")):
            name = f"runs_ers_{call.parameters.get('InstanceName', '')[:3]}"
            attributes.update(call.stage, call.node, call.node, name, value)

    def start(self, call: Call) -> Outcome:
        """Start the instance; with IS_ERS, also set the node's attribute runs_ers_SID to 1."""
        outcome = super().start(call)
        if isinstance(outcome, Done) and outcome.rc == OK:
            self._tell(call, "1")
        return outcome

    def stop(self, call: Call) -> Outcome:
        """Stop the instance; with IS_ERS, also set the attribute to 0."""
        outcome = super().stop(call)
        self._tell(call, "0")
        return outcome


@agent("ocf:suse:SAPStartSrv")
class SapStartSrv(Sap):
    """ocf:suse:SAPStartSrv: the start service of an instance, for file systems that all nodes have mounted."""

    has_metadata = False
    program = "sapstartsrv"
    parameters = ("InstanceName", "START_PROFILE")
    required = ("InstanceName",)
