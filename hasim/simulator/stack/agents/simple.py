"""The anything (runs any program as a daemon), MailTo (reports starts and stops), and Delay (sleeps) agents."""

import re
from collections.abc import Mapping
from typing import ClassVar

from hasim.core.cib import is_number
from hasim.simulator.linux.log import syslog
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.process import TERM, kill, spawn
from hasim.simulator.stack.agents import (
    ActionOutcome,
    ActionPending,
    ActionResult,
    AgentCall,
    ResourceAgent,
    register_agent,
)
from hasim.simulator.stack.agents.ocf import ERROR, INVALID_ARGUMENTS, NOT_RUNNING, OK

ACTION_MS = 60
START_DELAY_PHASE = "startdelay"
_SECONDS = re.compile(r"[0-9]{1,12}(\.[0-9]*)?|\.[0-9]+")


@register_agent("ocf:heartbeat:anything")
class AnythingAgent(ResourceAgent):
    """ocf:heartbeat:anything: a background program that is monitored by its process ID."""

    checks = "anything"
    fits_any_server = False

    def _read_live_pid(self, machine: Machine, parameters: Mapping[str, str], resource: str) -> int | None:
        """Return the process ID in the pid file, or None if that process is not alive."""
        path = parameters.get("pidfile") or f"/run/anything_{resource}.pid"
        text = machine.files.read(path).strip() if machine.files.is_file(path) else ""
        pid = int(text) if is_number(text) else 0
        return pid if machine.find_process(pid) is not None else None

    def is_running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether the process named in the pid file is alive."""
        return self._read_live_pid(machine, parameters, parameters.get("#id", "")) is not None

    def _find_pid(self, call: AgentCall) -> int | None:
        return self._read_live_pid(call.machine, call.parameters, call.request.resource)

    def monitor(self, call: AgentCall) -> ActionOutcome:
        """Return OK if the process is alive."""
        return ActionResult(OK if self._find_pid(call) else NOT_RUNNING, after=ACTION_MS)

    def start(self, call: AgentCall) -> ActionOutcome:
        """Start the program and write its process ID into the pid file."""
        binary = call.parameters.get("binfile", "")
        if self._find_pid(call) is None:
            command = f"{binary} {call.parameters.get('cmdline_options', '')}".strip()
            user = call.parameters.get("user") or "root"
            pid = spawn(call.sim, call.node, binary.rpartition("/")[2], command, user=user)
            path = call.parameters.get("pidfile") or f"/run/anything_{call.request.resource}.pid"
            call.set_machine(call.machine.with_file(path, f"{pid}\n", now=call.sim.now))
        return ActionResult(OK, after=ACTION_MS)

    def stop(self, call: AgentCall) -> ActionOutcome:
        """Send SIGTERM to the process. Fails if it does not exit, for example because it is suspended."""
        pid = self._find_pid(call)
        if pid is not None:
            kill(call.sim, call.node, pid, TERM)
        return ActionResult(ERROR if self._find_pid(call) else OK, after=ACTION_MS)


class StateFileAgent(ResourceAgent):
    """Base class for agents without a process; a state file records that the resource is started."""

    file_name: ClassVar[str] = "{agent}-{resource}.state"

    def _get_state_path(self, resource: str) -> str:
        return "/run/resource-agents/" + self.file_name.format(agent=type(self).__name__, resource=resource)

    def is_running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether the state file exists."""
        return machine.find_file(self._get_state_path(parameters.get("#id", ""))) is not None

    def _is_up(self, call: AgentCall) -> bool:
        return call.machine.find_file(self._get_state_path(call.request.resource)) is not None

    def _set_started(self, call: AgentCall, up: bool) -> None:
        path = self._get_state_path(call.request.resource)
        machine = call.machine
        call.set_machine(machine.with_file(path, "", now=call.sim.now) if up else machine.without_file(path))


@register_agent("ocf:heartbeat:MailTo")
class MailTo(StateFileAgent):
    """ocf:heartbeat:MailTo: an email on each start and stop, simulated as a line in the system log."""

    checks = "MailTo"
    file_name = "MailTo_{resource}"

    def _send_mail(self, call: AgentCall, word: str) -> None:
        subject = call.parameters.get("subject") or "Resource Group"
        text = f"to=<{call.parameters['email']}>, subject={subject} {word} on {call.node}"
        syslog(call.sim, call.node, "mail", text)

    def monitor(self, call: AgentCall) -> ActionOutcome:
        """Return OK if the resource was started."""
        return ActionResult(OK if self._is_up(call) else NOT_RUNNING, after=ACTION_MS)

    def start(self, call: AgentCall) -> ActionOutcome:
        """Send an email about the takeover."""
        self._send_mail(call, "Takeover in progress")
        self._set_started(call, True)
        return ActionResult(OK, after=ACTION_MS)

    def stop(self, call: AgentCall) -> ActionOutcome:
        """Send an email reporting that the resource is leaving this node."""
        if self._is_up(call):
            self._send_mail(call, "Migrating resource away")
        self._set_started(call, False)
        return ActionResult(OK, after=ACTION_MS)


@register_agent("ocf:heartbeat:Delay")
class DelayAgent(StateFileAgent):
    """ocf:heartbeat:Delay: a test resource whose actions take a configurable number of seconds."""

    file_name = "Delay_{resource}"
    parameters = ("startdelay", "stopdelay", "mondelay")
    defaults: ClassVar[Mapping[str, str]] = {"startdelay": "20", "stopdelay": "30", "mondelay": "30"}

    def _get_delay(self, call: AgentCall, name: str) -> int:
        """Return the delay in ms that a parameter sets."""
        return round(float(call.parameters.get(name, self.defaults[name]) or 0) * 1000)

    def validate_all(self, call: AgentCall) -> ActionResult:
        """Check that the delays are numbers."""
        if all(_SECONDS.fullmatch(call.parameters.get(name) or "0") for name in self.parameters):
            return ActionResult(OK, after=ACTION_MS)
        return ActionResult(INVALID_ARGUMENTS, "Some of the instance parameters are invalid", ACTION_MS)

    def monitor(self, call: AgentCall) -> ActionOutcome:
        """Return OK if the resource was started, after `mondelay`."""
        if (check := self.validate_all(call)).rc:
            return check
        return ActionResult(
            OK if self._is_up(call) else NOT_RUNNING, after=ACTION_MS + self._get_delay(call, "mondelay")
        )

    def start(self, call: AgentCall) -> ActionOutcome:
        """Start the resource, then sleep for `startdelay`."""
        if call.phase:
            self._end_sleep(call)
            return ActionResult(OK, after=ACTION_MS)
        if self._is_up(call):
            return ActionResult(OK, after=ACTION_MS)
        if (check := self.validate_all(call)).rc:
            return check
        self._set_started(call, True)
        delay_ms = self._get_delay(call, "startdelay")
        spawn(call.sim, call.node, "sleep", f"sleep {delay_ms / 1000:g}", data={"starting": call.request.resource})
        return ActionPending(START_DELAY_PHASE, delay_ms)

    def stop(self, call: AgentCall) -> ActionOutcome:
        """Stop the resource, then sleep for `stopdelay`."""
        self._end_sleep(call)  # The start may have timed out.
        if not self._is_up(call):
            return ActionResult(OK, after=ACTION_MS)
        if (check := self.validate_all(call)).rc:
            return check
        self._set_started(call, False)
        return ActionResult(OK, after=ACTION_MS + self._get_delay(call, "stopdelay"))

    def is_serving(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether the start has finished. The state file exists from its beginning."""
        return self.is_running(machine, parameters) and not self._list_sleeps(machine, parameters.get("#id", ""))

    def _list_sleeps(self, machine: Machine, resource: str) -> list[int]:
        sleeps = machine.processes.find_by_name("sleep")
        return [process.pid for process in sleeps if process.data.get("starting") == resource]

    def _end_sleep(self, call: AgentCall) -> None:
        for pid in self._list_sleeps(call.machine, call.request.resource):
            kill(call.sim, call.node, pid, TERM)
