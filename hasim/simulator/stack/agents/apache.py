"""The apache agent. It reads the pid file path from Apache's configuration, ignoring any errors in that file."""

import re
from collections.abc import Mapping
from fnmatch import fnmatchcase

from hasim.core.cib import is_number
from hasim.simulator.linux.filesystem import FileSystem
from hasim.simulator.linux.log import syslog
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.process import HUP, KILL, TERM, WINCH, kill
from hasim.simulator.linux.services import httpd
from hasim.simulator.stack.agents import (
    ActionOutcome,
    ActionPending,
    ActionResult,
    AgentCall,
    ResourceAgent,
    register_agent,
)
from hasim.simulator.stack.agents.ocf import ERROR, NOT_RUNNING, OK
from hasim.simulator.stack.agents.status_page import fetch_page, has_match, observe_failure
from hasim.simulator.stack.observation import Observation, summarize_errors
from hasim.util.caching import CACHES_ARE_ON

_DIRECTIVE = re.compile(
    r"^[ \t]*(ServerRoot|PidFile|Include(?:Optional)?)\s+\"?([^\"\s]+)", re.IGNORECASE | re.MULTILINE
)
_MAX_INCLUDE_DEPTH = 4
_VOLATILE_DIRECTORIES = "/var/log/", "/run/", "/var/lib/pacemaker/"
"""Directories that change frequently and rarely hold configuration files."""


_cache: dict[tuple[str, str], tuple[FileSystem, tuple[str, ...], str]] = {}
"""Cached (file system, ignored paths, pid file) entries, keyed by machine and configuration file."""


def find_pid_file(machine: Machine, config: str) -> str:
    """Return the absolute path from the last PidFile directive, or "" if there is none.

    Every monitor calls this function, so the result is cached while only logs and pid files change.
    """
    key = machine.name, config
    cached_files, ignored, path = _cache.get(key, (None, (), ""))
    if cached_files is None or not cached_files.has_same_entries(machine.files, *ignored):
        directives = {"serverroot": machine.os.apache.root, "pidfile": ""}
        sources: list[str] = []
        _read_directives(machine, config, directives, sources, _MAX_INCLUDE_DEPTH)
        path = directives["pidfile"] and _make_absolute(directives["pidfile"], directives["serverroot"])
        # Changes in the volatile directories can be ignored only if no part of the configuration is there.
        is_volatile = any(f"{_resolve(machine, source)}/".startswith(_VOLATILE_DIRECTORIES) for source in sources)
        ignored = () if is_volatile else _VOLATILE_DIRECTORIES
    if CACHES_ARE_ON:
        _cache[key] = machine.files, ignored, path
    return path


def _resolve(machine: Machine, path: str) -> str:
    """Resolve symbolic links; a dangling path is returned unchanged."""
    try:
        return machine.files.resolve(path)
    except OSError:
        return path


def _make_absolute(path: str, root: str) -> str:
    return path if path.startswith("/") else f"{root.rstrip('/')}/{path}"


def _read_directives(machine: Machine, path: str, directives: dict[str, str], sources: list[str], depth: int) -> None:
    """Read a file and its includes, appending the path of every file and directory examined to `sources`."""
    sources.append(path)
    file = machine.find_file(path)
    if file is None or depth == 0:
        return
    for match in _DIRECTIVE.finditer(str(file.content)):
        name, value = match[1].lower(), match[2]
        if name in directives:
            directives[name] = value
        else:  # Include or IncludeOptional
            pattern = _make_absolute(value, directives["serverroot"])
            sources.append(pattern.rpartition("/")[0])
            for included in _expand_glob(machine, pattern):
                _read_directives(machine, included, directives, sources, depth - 1)


def _expand_glob(machine: Machine, pattern: str) -> list[str]:
    folder, _, name = pattern.rpartition("/")
    if not machine.files.is_dir(folder):
        return []
    return [f"{folder}/{entry}" for entry in machine.files.listdir(folder) if fnmatchcase(entry, name)]


HTML_END = "</ *html *>"
_PAGE_PARAMETERS = ("statusurl", "testregex", "testregex10", "testurl", "testconffile")

MONITOR_MS, FIRST_CHECK_MS, CHECK_INTERVAL_MS = 80, 150, 1000
"""Times in ms: the duration of a status request, the delay before the first check, and the check interval."""
GRACEFUL_STOP_MS, RETRY_INTERVAL_MS, NO_OP_STOP_MS, ORPHAN_CHECK_MS = 2100, 1000, 80, 1150
"""Durations in ms of a graceful stop, the pause between checks in a forced stop, a no-op stop, and the orphan check."""
TERM_TIMEOUT_MS = 10_000
"""Time in ms allowed for the server to exit after SIGTERM. The graceful stop before it may use half the timeout."""
NO_RESPONSE = -1
"""The status of a server that accepts a request but does not answer. It is never an exit status."""
MAX_MONITOR_RETRIES = 5


@register_agent("ocf:heartbeat:apache")
class Apache(ResourceAgent):
    """ocf:heartbeat:apache: the web server, monitored through its PID file and its status page."""

    checks = "apache"
    fits_any_server = False

    def _get_config_path(self, machine: Machine, parameters: Mapping[str, str]) -> str:
        return parameters.get("configfile") or machine.os.apache.config

    def _find_pid_file(self, machine: Machine, parameters: Mapping[str, str]) -> str:
        """Return the configured pid file, or else the agent's own, which a server started by systemd does not write.

        The rule is that of `GetParams` in apache-conf.sh.
        """
        instance = "" if machine.dialect.has_legacy_agents else f"-{parameters.get('#id', '')}"
        default = f"/var/run/{machine.os.apache.process}{instance}.pid"
        return find_pid_file(machine, self._get_config_path(machine, parameters)) or default

    def find_pid(self, machine: Machine, parameters: Mapping[str, str]) -> int:
        """Return the process ID from the pid file if that process is alive, else 0."""
        path = self._get_config_path(machine, parameters)
        if machine.find_file(path) is None:
            return 0
        file = machine.find_file(self._find_pid_file(machine, parameters))
        text = str(file.content).strip() if file else ""
        return int(text) if is_number(text) and machine.find_process(int(text)) is not None else 0

    def is_running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether the process in the pid file is alive.

        If the configuration file is missing, look for an httpd process that was started with it instead.
        """
        path = self._get_config_path(machine, parameters)
        if machine.find_file(path) is None:
            return any(path in process.command for process in machine.processes.find_by_name(machine.os.apache.process))
        return self.find_pid(machine, parameters) != 0

    def is_serving(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether any server process is alive: workers keep answering after their parent is killed.

        A server whose workers are all frozen does not answer.
        """
        path = self._get_config_path(machine, parameters)
        processes = machine.processes.find_by_name(machine.os.apache.process)
        workers = [process for process in processes if httpd.is_worker(machine, process)]
        if workers and all(process.stopped for process in workers):
            return False
        return any(path in process.command for process in processes) or self.is_running(machine, parameters)

    def get_defaults(self, call: AgentCall) -> Mapping[str, str]:
        """Return the distribution's program and configuration file."""
        layout = call.machine.os.apache
        return {"httpd": layout.program, "#httpd": layout.program, "configfile": layout.config}

    def _check_status(self, call: AgentCall) -> tuple[int, Observation | None]:
        """Return the server's status, and what is wrong with its status page.

        The status is ERROR for an invalid status page and NO_RESPONSE without a response.
        """
        process = call.machine.find_process(self.find_pid(call.machine, call.identified_parameters))
        if process is None:
            return NOT_RUNNING, None
        listeners = getattr(process.data.get("server"), "listen", ())
        address, port = listeners[-1] if listeners else ("", 80)
        url = call.parameters.get("statusurl") or f"{address or '127.0.0.1'}:{port}/server-status"
        response = fetch_page(call.sim, call.node, url)
        if response is not None and response.status == 0:
            return NO_RESPONSE, None
        if not any(map(call.parameters.get, _PAGE_PARAMETERS)):  # The real agent then accepts any answer.
            return (ERROR if response is None else OK), None
        if has_match(response, call.parameters.get("testregex") or HTML_END):
            return OK, None
        return ERROR, observe_failure(call.sim, call.node, url, response)

    def monitor(self, call: AgentCall) -> ActionOutcome:
        """Check that the process is alive and that its status page answers."""
        status, observation = self._check_status(call)
        if status == NO_RESPONSE:
            return ActionPending("silent", CHECK_INTERVAL_MS)
        if status == NOT_RUNNING and self._should_retry(call):
            # The phase counts the retries, with one "x" for each.
            return ActionPending(f"retry{call.phase.removeprefix('retry')}x", CHECK_INTERVAL_MS)
        reason = "Failed to access httpd status page." if status == ERROR and not call.probe else ""
        return ActionResult(status, reason, MONITOR_MS, observation=observation)

    def _should_retry(self, call: AgentCall) -> bool:
        """Return whether a recurring monitor that finds no pid file should retry.

        It retries up to five times, except in dialect 1.1.
        """
        retries = len(call.phase) - len("retry")  # The number of "x" suffixes; negative in the first call.
        if call.probe or call.machine.dialect.has_legacy_agents or retries >= MAX_MONITOR_RETRIES:
            return False
        return call.machine.find_file(self._find_pid_file(call.machine, call.identified_parameters)) is None

    def start(self, call: AgentCall) -> ActionOutcome:
        """Start httpd and wait until its status page responds or the operation times out."""
        if not call.phase and self.find_pid(call.machine, call.identified_parameters):
            # The agent does not check the status page if httpd is already running.
            return ActionResult(OK, after=MONITOR_MS)
        status, observation = self._check_status(call)
        if status == OK:
            return ActionResult(OK, after=MONITOR_MS)
        if not call.phase:
            started = httpd.start(call.sim, call.node, self._build_arguments(call))
            if started.status and not call.by_hand:
                message = " ".join(started.stderr.split())
                syslog(call.sim, call.node, f"apache({call.request.resource})", f"ERROR: {message}")
            error = summarize_errors(started.stderr.splitlines()) if started.status else ""
            return ActionPending("check", FIRST_CHECK_MS, observation=Observation("error", error) if error else None)
        if status in (NOT_RUNNING, NO_RESPONSE):
            return ActionPending("check", CHECK_INTERVAL_MS)
        # The server runs, but its status page is wrong.
        kill(call.sim, call.node, self.find_pid(call.machine, call.identified_parameters), KILL)
        return ActionResult(ERROR, "Failed to access httpd status page.", RETRY_INTERVAL_MS, observation=observation)

    def _build_arguments(self, call: AgentCall) -> list[str]:
        path = self._get_config_path(call.machine, call.parameters)
        options = call.parameters.get("options", "").split()
        return [
            "-DSTATUS",
            *options,
            "-f",
            path,
            "-c",
            f"PidFile {self._find_pid_file(call.machine, call.identified_parameters)}",
        ]

    def stop(self, call: AgentCall) -> ActionOutcome:
        """Stop the server gracefully, then with SIGTERM, and finally kill the processes that remain.

        A frozen server ends only with SIGKILL, about 13 seconds after half the timeout. The default timeout of 20
        seconds expires before that.
        """
        pid = self.find_pid(call.machine, call.identified_parameters)
        if not pid or call.phase in _NEXT_SIGNAL_STEP:
            return self._kill_remaining(call)
        # `call.progress` collects the log messages of all phases.
        if not call.phase:
            kill(call.sim, call.node, pid, WINCH)
            return ActionPending("graceful", GRACEFUL_STOP_MS, (f"INFO: Attempting graceful stop of apache PID {pid}",))
        graceful_limit_ms = call.request.timeout // 2
        if call.phase == "graceful":
            if call.elapsed < graceful_limit_ms:
                return ActionPending("graceful", RETRY_INTERVAL_MS, call.progress)
            kill(call.sim, call.node, pid, TERM)
            return ActionPending("forced", RETRY_INTERVAL_MS, (*call.progress, f"INFO: Killing apache PID {pid}"))
        if call.elapsed < graceful_limit_ms + TERM_TIMEOUT_MS:
            return ActionPending("forced", RETRY_INTERVAL_MS, call.progress)
        return self._kill_remaining(call)

    def _kill_remaining(self, call: AgentCall) -> ActionOutcome:
        """Send SIGTERM, SIGHUP and SIGKILL, one second apart, until no process with this configuration remains."""
        remaining = self._find_processes(call)
        if not remaining:
            # The pid file can name a server that was started without the configuration file as an argument.
            if pid := self.find_pid(call.machine, call.identified_parameters):
                return ActionResult(ERROR, f"apache still running ({pid}). Killing pid failed.", log=call.progress)
            log = (*call.progress, "INFO: apache stopped.") if call.progress else ("INFO: apache is not running.",)
            has_signaled = call.phase in _NEXT_SIGNAL_STEP
            return ActionResult(OK, after=ORPHAN_CHECK_MS if has_signaled else NO_OP_STOP_MS, log=log)
        phase, signal = _NEXT_SIGNAL_STEP.get(call.phase, ("terminated", TERM))
        for pid in remaining:
            if pid in call.machine.processes.by_pid:  # Killing a parent may already have terminated this process.
                kill(call.sim, call.node, pid, signal)
        return ActionPending(phase, RETRY_INTERVAL_MS, call.progress)

    def _find_processes(self, call: AgentCall) -> list[int]:
        """Return the IDs of the httpd processes whose command line has this configuration file."""
        path = self._get_config_path(call.machine, call.parameters)
        named = call.machine.processes.find_by_name(call.machine.os.apache.process)
        return [process.pid for process in named if path in process.command]


_NEXT_SIGNAL_STEP: Mapping[str, tuple[str, int]] = {
    "terminated": ("hung up", HUP),
    "hung up": ("killed", KILL),
    "killed": ("killed", KILL),
}
"""Maps each phase of killing the remaining processes to the next phase and the signal to send."""
