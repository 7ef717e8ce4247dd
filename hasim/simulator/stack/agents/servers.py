"""The agents of nginx, HAProxy and MariaDB. Each starts a server and monitors the process in its pid file."""

import re
from collections.abc import Mapping
from typing import ClassVar

from hasim.core.cib import is_number
from hasim.core.cib.value_parsing import is_true
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.process import HUP, KILL, TERM, Process, kill
from hasim.simulator.linux.services.servers import haproxy, mysql, nginx
from hasim.simulator.linux.services.servers.config import ServerError
from hasim.simulator.linux.services.servers.lifecycle import find_mysqld, find_server, start_server
from hasim.simulator.stack.agents import (
    ActionOutcome,
    ActionPending,
    ActionResult,
    AgentCall,
    ResourceAgent,
    register_agent,
)
from hasim.simulator.stack.agents.ocf import ERROR, NOT_CONFIGURED, NOT_INSTALLED, NOT_RUNNING, OK
from hasim.simulator.stack.agents.status_page import fetch_page, has_match
from hasim.simulator.stack.agents.stub import StubAgent, find_promotable
from hasim.simulator.stack.observation import Observation

MONITOR_MS, START_MS, STOP_MS, DATABASE_START_MS = 60, 200, 1100, 2100
"""Durations in ms. The real agents sleep for one second after a stop and two seconds after starting a database."""
KILL_MARGIN_MS = 5000
"""Time in ms before the operation timeout at which a server that ignores SIGTERM is killed."""


def _stop_process(call: AgentCall, process: Process | None) -> ActionOutcome:
    """Send SIGTERM and wait for the process to exit, sending SIGKILL shortly before the timeout."""
    if process is None:
        return ActionResult(OK, after=MONITOR_MS)
    is_out_of_time = call.elapsed >= call.request.timeout - KILL_MARGIN_MS
    if not call.phase or is_out_of_time:
        kill(call.sim, call.node, process.pid, KILL if call.phase else TERM)
    return ActionPending("stopping", STOP_MS)


class PidFileAgent(ResourceAgent):
    """Base class of the agents that run one program and find its process by the pid file."""

    fits_any_server = False
    program: ClassVar[str]

    def build_command(self, parameters: Mapping[str, str]) -> list[str]:
        """Return the command line of the server."""
        raise NotImplementedError

    def get_pid_file(self, machine: Machine, parameters: Mapping[str, str]) -> str:
        """Return the path of the pid file."""
        raise NotImplementedError

    def validate_all(self, call: AgentCall) -> ActionResult:
        """Check that the server is installed."""
        if call.machine.find_file(self.program) is None:
            return ActionResult(NOT_INSTALLED, f"{self.program} is not installed")
        return ActionResult(OK)

    def _find_process(self, machine: Machine, parameters: Mapping[str, str]) -> Process | None:
        if not machine.processes.find_by_name(self.program.rpartition("/")[2]):
            return None
        return find_server(machine, self.get_pid_file(machine, parameters))

    def is_running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether the process in the pid file is alive."""
        return self._find_process(machine, parameters) is not None

    def is_serving(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether the process is alive and not frozen."""
        process = self._find_process(machine, parameters)
        return process is not None and not process.stopped

    def monitor(self, call: AgentCall) -> ActionOutcome:
        """Return OK if the process is alive, else NOT_RUNNING."""
        return ActionResult(OK if self.is_running(call.machine, call.parameters) else NOT_RUNNING, after=MONITOR_MS)

    def start(self, call: AgentCall) -> ActionOutcome:
        """Start the server unless it is running."""
        if not self.is_running(call.machine, call.parameters):
            if (result := self.validate_all(call)).rc:
                return result
            try:
                start_server(call.sim, call.node, self.build_command(call.parameters))
            except ServerError as error:
                return ActionResult(ERROR, str(error), START_MS)
        return ActionResult(OK, after=START_MS)

    def stop(self, call: AgentCall) -> ActionOutcome:
        """Stop the server. Succeeds if it is already stopped."""
        return _stop_process(call, self._find_process(call.machine, call.parameters))


@register_agent("ocf:heartbeat:nginx")
class NginxAgent(PidFileAgent):
    """ocf:heartbeat:nginx: the web server, monitored through its PID file and, at depth 10, its status page."""

    checks = "nginx"
    program = "/usr/sbin/nginx"

    def build_command(self, parameters: Mapping[str, str]) -> list[str]:
        """Return the command line with the configuration file."""
        return [self.program, "-c", parameters.get("configfile") or nginx.CONFIG]

    def get_pid_file(self, machine: Machine, parameters: Mapping[str, str]) -> str:
        """Return the path in the ``pid`` directive, which the agent finds even if the file has errors."""
        path = self.build_command(parameters)[-1]
        text = machine.files.read(path) if machine.files.is_file(path) else ""
        match = re.search(r"(?m)^\s*pid\s+\"?([^\s;\"]+)", text)
        return match[1] if match else nginx.PID_FILE

    def validate_all(self, call: AgentCall) -> ActionResult:
        """Check the configuration, as ``nginx -t`` does."""
        command = self.build_command(call.parameters)
        try:
            nginx.read_config(call.machine, command)
        except ServerError as error:
            if call.request.operation != "validate-all":  # A start also runs this check.
                return ActionResult(NOT_INSTALLED, str(error))
            reason = f"{self.program}  -t -c {command[-1]} reported a configuration error."
            return ActionResult(NOT_CONFIGURED, reason, log=(f"ERROR: {error}",))
        return ActionResult(OK)

    def monitor(self, call: AgentCall) -> ActionOutcome:
        """Check the process. At depth 10 or above, also check that the status page matches ``status10regex``."""
        process = self._find_process(call.machine, call.parameters)
        depth = call.parameters.get("OCF_CHECK_LEVEL") or call.request.meta.get("OCF_CHECK_LEVEL", "")
        if process is None or not is_number(depth) or int(depth[:9]) < 10:
            return super().monitor(call)
        address, port = next(iter(process.data["server"].listen), ("", 80))
        url = call.parameters.get("status10url") or f"http://{address or 'localhost'}:{port}/nginx_status"
        response = fetch_page(call.sim, call.node, url)
        if response is not None and not response.status:  # The server accepted the connection, but does not answer.
            return ActionPending("silent", STOP_MS)
        pattern = call.parameters.get("status10regex") or "Reading: [0-9]+ Writing: [0-9]+ Waiting: [0-9]+"
        if has_match(response, pattern):
            return ActionResult(OK, after=MONITOR_MS)
        return ActionResult(ERROR, after=MONITOR_MS, observation=Observation("status.nginx", url))

    def reload(self, call: AgentCall) -> ActionOutcome:
        """Reload the server's configuration, or start the server if it is not running."""
        process = self._find_process(call.machine, call.parameters)
        if process is None:
            return self.start(call)
        kill(call.sim, call.node, process.pid, HUP)
        return ActionResult(OK, after=MONITOR_MS)


@register_agent("ocf:heartbeat:haproxy")
class HaproxyAgent(PidFileAgent):
    """ocf:heartbeat:haproxy: the load balancer. This third-party agent must be downloaded with curl or wget."""

    program = "/usr/sbin/haproxy"
    has_metadata = False
    parameters = ("binpath", "conffile", "extraconf")

    def build_command(self, parameters: Mapping[str, str]) -> list[str]:
        """Return the command line with the configuration and pid files."""
        return [self.program, "-f", parameters.get("conffile") or haproxy.CONFIG, "-p", "/run/haproxy.pid"]

    def get_pid_file(self, machine: Machine, parameters: Mapping[str, str]) -> str:
        """Return the pid file specified on the command line."""
        return self.build_command(parameters)[-1]


@register_agent("ocf:heartbeat:mysql", "ocf:heartbeat:mariadb", "ocf:heartbeat:galera")
class MysqlAgent(StubAgent):
    """A MariaDB or MySQL server with its data directory. Instances can be promoted but do not replicate."""

    checks = "mysql"
    fits_any_server = False

    def _get_pid_file(self, machine: Machine, parameters: Mapping[str, str]) -> str:
        default = "/run/mysqld/mysqld.pid" if machine.os.family == "debian" else "/run/mysql/mysqld.pid"
        return parameters.get("pid") or default

    def _get_config(self, call: AgentCall) -> str:
        is_debian = call.machine.os.family == "debian"
        return call.parameters.get("config") or ("/etc/mysql/my.cnf" if is_debian else "/etc/my.cnf")

    def _find_process(self, call: AgentCall) -> Process | None:
        return find_server(call.machine, self._get_pid_file(call.machine, call.parameters))

    def is_running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether the process in the pid file is alive."""
        return find_server(machine, self._get_pid_file(machine, parameters)) is not None

    def is_serving(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether the process is alive and not frozen."""
        process = find_server(machine, self._get_pid_file(machine, parameters))
        return process is not None and not process.stopped

    def get_defaults(self, call: AgentCall) -> Mapping[str, str]:
        """Return the distribution's program, option file, and data directory."""
        binary = find_mysqld(call.machine) or "/usr/bin/mysqld_safe"
        return {"binary": binary, "config": self._get_config(call), "datadir": mysql.DATADIR}

    def start(self, call: AgentCall) -> ActionOutcome:
        """Start the server unless it is running; ``enable_creation`` initializes an empty data directory."""
        if self._find_process(call) is not None:
            return ActionResult(OK)
        datadir = call.parameters.get("datadir") or mysql.DATADIR
        is_promotable = call.request.primitive_id in find_promotable(call)
        words = [
            find_mysqld(call.machine),
            f"--defaults-file={self._get_config(call)}",
            f"--pid-file={self._get_pid_file(call.machine, call.parameters)}",
            f"--socket={call.parameters.get('socket') or mysql.SOCKETS[call.machine.os.family]}",
            f"--datadir={datadir}",
            *call.parameters.get("additional_parameters", "").split(),
        ]
        if is_promotable:
            words.append("--skip-slave-start")
        may_create = is_true(call.parameters.get("enable_creation"))
        try:
            if may_create and not mysql.is_initialized(call.machine.files, datadir):
                mysql.create_databases(call.sim, call.node, datadir)
            start_server(call.sim, call.node, words, resource=call.request.resource)
        except (ServerError, OSError) as error:
            return ActionResult(ERROR, f"MySQL server failed to start: {error}", DATABASE_START_MS)
        self._update_score(call, promoted=False)
        return ActionResult(OK, after=DATABASE_START_MS)

    def stop(self, call: AgentCall) -> ActionOutcome:
        """Stop the server. Succeeds if it is already stopped."""
        self._update_score(call, promoted=None)  # Delete the score.
        return _stop_process(call, self._find_process(call))
