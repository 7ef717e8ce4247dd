"""The lsb resource class.

An init script from a package controls a systemd unit. Any other script runs a daemon with the script's name.
"""

from collections.abc import Mapping

from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.packages.agent_files import render_init_script
from hasim.simulator.linux.process import TERM, kill, spawn
from hasim.simulator.stack.agents import ActionOutcome, ActionResult, AgentCall, ResourceAgent, register_agent
from hasim.simulator.stack.agents.ocf import ERROR, NOT_INSTALLED, NOT_RUNNING, OK
from hasim.simulator.stack.agents.systemd import SystemdUnit

DIRECTORY = "/etc/init.d"
ACTION_MS, STATUS_MS = 150, 30


@register_agent("lsb:*")
class InitScript(ResourceAgent):
    """An executable init script in /etc/init.d, without parameters."""

    def _list_daemon_pids(self, machine: Machine, script: str) -> list[int]:
        return [
            process.pid for process in machine.processes.find_by_name(script) if process.data.get("script") == script
        ]

    def is_running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether the script's daemon is alive."""
        script = parameters.get("#type", "")
        if self._is_packaged(machine, script):
            return SystemdUnit().is_running(machine, parameters)
        return bool(self._list_daemon_pids(machine, script))

    def _is_packaged(self, machine: Machine, script: str) -> bool:
        file = machine.find_file(f"{DIRECTORY}/{script}")
        return file is not None and file.is_executable and str(file.content) == render_init_script(script)

    def execute(self, call: AgentCall) -> ActionOutcome:
        """Run an action. A packaged script delegates it to systemd."""
        is_packaged = self._is_packaged(call.machine, call.request.type)
        return SystemdUnit().execute(call) if is_packaged else super().execute(call)

    def _is_missing(self, call: AgentCall) -> bool:
        file = call.machine.find_file(f"{DIRECTORY}/{call.request.type}")
        return file is None or not file.is_executable

    def monitor(self, call: AgentCall) -> ActionOutcome:
        """Run the script's `status` action, which checks whether the daemon is alive."""
        if self._is_missing(call):
            return ActionResult(NOT_RUNNING if call.probe else NOT_INSTALLED, after=STATUS_MS)
        return ActionResult(
            OK if self._list_daemon_pids(call.machine, call.request.type) else NOT_RUNNING, after=STATUS_MS
        )

    def start(self, call: AgentCall) -> ActionOutcome:
        """Start the daemon unless it is running."""
        if self._is_missing(call):
            return ActionResult(NOT_INSTALLED, after=STATUS_MS)
        if not self._list_daemon_pids(call.machine, call.request.type):
            name = call.request.type
            spawn(call.sim, call.node, name, f"/usr/sbin/{name}", data={"script": name})
        return ActionResult(OK, after=ACTION_MS)

    def stop(self, call: AgentCall) -> ActionOutcome:
        """Stop the daemon. Succeeds if it is already stopped."""
        for pid in self._list_daemon_pids(call.machine, call.request.type):
            kill(call.sim, call.node, pid, TERM)
        return ActionResult(ERROR if self._list_daemon_pids(call.machine, call.request.type) else OK, after=ACTION_MS)
