"""OCF agents that are shell scripts on a simulated machine.

The shell belongs to a higher layer, so scripts are passed to it as a `ScriptRequest`.
"""

from collections import deque
from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Any, NamedTuple

from hasim.core.cib import Element
from hasim.simulator.linux.machine import AgentReport, Machine
from hasim.simulator.linux.network.state import Network
from hasim.simulator.linux.packages.agent_files import AGENT_DIRECTORY, OCF_ROOT, read_agent_script
from hasim.simulator.stack.agents.base import (
    SCRIPT,
    ActionOutcome,
    ActionPending,
    ActionResult,
    AgentCall,
    ResourceAgent,
    register_agent,
)
from hasim.simulator.stack.agents.ocf import (
    DEGRADED,
    DEGRADED_PROMOTED,
    ERROR,
    EXIT_REASON_PREFIX,
    NOT_INSTALLED,
    NOT_RUNNING,
    OK,
    PROMOTED,
)
from hasim.simulator.stack.agents.script_metadata import has_legacy_reload, parse_metadata
from hasim.simulator.stack.daemons.cibstore import FEATURE_SETS
from hasim.simulator.stack.daemons.daemon_log import log_pacemaker
from hasim.simulator.stack.daemons.daemon_state import NodeDaemonStates, OperationRequest
from hasim.simulator.stack.daemons.pacemakerd import daemon_name
from hasim.simulator.stack.world import Simulation, World
from hasim.util.caching import make_recent_results
from hasim.util.execution_budget import charge, charge_work

_RUNNING, _ENDLESS = "script running", "script endless"
_STARTUP_MS = 20
_FOREVER_MS = 10**13
_MAX_REASON_LENGTH = 128
_MAX_LOGGED_LINES = 20
_STEPS_PER_CHARGE = 10
"""The divisor for script steps charged to an input's budget, which lets one input span many monitor runs."""
_DEGRADED = {DEGRADED: OK, DEGRADED_PROMOTED: PROMOTED}
_STATUS_AFTER = {
    "start": OK, "demote": OK, "migrate_from": OK, "promote": PROMOTED, "stop": NOT_RUNNING, "migrate_to": NOT_RUNNING
}  # fmt: skip
"""The expected monitor status after each successful action."""


class ScriptCommand(NamedTuple):
    """A script's path, its arguments, such as an agent's action, and its environment."""

    path: str
    arguments: tuple[str, ...]
    environment: Mapping[str, str]


@dataclass(frozen=True, slots=True)
class ScriptRun:
    """The result of running a script until it exits or blocks.

    A blocked script resumes from ``continuation`` after ``delay`` ms. ``refusal`` is the reason it could not be
    simulated, and ``is_endless`` is true if it exceeded its budget. ``is_local`` is true if it read only the state of
    its machine. ``steps`` is the number of steps executed in this run.
    """

    status: int = ERROR
    stdout: str = ""
    stderr: str = ""
    continuation: Any = None
    delay: int = 0
    refusal: str = ""
    is_endless: bool = False
    is_local: bool = True
    steps: int = 0


class ScriptRequest(NamedTuple):
    """A request to start a script or, with a ``continuation``, to resume it. The handler returns a `ScriptRun`."""

    command: ScriptCommand
    continuation: Any = None


class ScratchCluster(Simulation):
    """A disposable world with one machine and no cluster, in which a script never waits."""

    logs = False

    def __init__(self, machine: Machine) -> None:
        name = machine.name
        stacks = {name: NodeDaemonStates()}
        super().__init__(World(0, "UTC", machine.dialect, (name,), Network({}), {name: machine}, stacks=stacks))


class _Progress(NamedTuple):
    """The command, initial machine state, and continuation of an action in progress."""

    command: ScriptCommand
    before: Machine
    continuation: Any


@register_agent(SCRIPT)
class ScriptAgent(ResourceAgent):
    """An OCF agent whose script runs in the simulated shell."""

    can_validate = True
    has_metadata = False
    phases = (_RUNNING, _ENDLESS)

    def is_running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether the script's monitor would find the resource running, and its process has not ended."""
        return not _has_lost_process(machine, parameters) and _query_status(machine, parameters) in (OK, PROMOTED)

    def is_promoted(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether the script's monitor would find the resource promoted."""
        return _query_status(machine, parameters) == PROMOTED

    def execute(self, call: AgentCall) -> ActionOutcome:
        """Run the script until it exits or blocks."""
        if not call.phase:
            # The script must run in an event of its own, not within the daemon that requested the action.
            return ActionPending(_RUNNING, _STARTUP_MS)
        if call.phase == _ENDLESS:  # Only the operation's timeout ends it.
            return ActionPending(_ENDLESS, _FOREVER_MS)
        command, before, continuation = call.progress or _Progress(_build_command(call), call.machine, None)
        if continuation is None and not call.machine.files.is_file(command.path):
            return ActionResult(NOT_INSTALLED, after=0)
        run: ScriptRun = call.sim.request(ScriptRequest(command, continuation), call.node)
        charge(run.steps // _STEPS_PER_CHARGE)
        charge_work(run.steps)
        if run.continuation is not None:
            return ActionPending(_RUNNING, run.delay, _Progress(command, before, run.continuation))
        if run.refusal:
            _log(call, run.refusal, "error")
            if run.is_endless:
                return ActionPending(_ENDLESS, _FOREVER_MS, note=run.refusal)
            return ActionResult(ERROR, run.refusal, after=0, stderr=f"{run.stderr}{run.refusal}\n")
        return _finish_action(call, run, before)


def _finish_action(call: AgentCall, run: ScriptRun, before: Machine) -> ActionResult:
    """Log the errors of a script that has exited, and return its result. `before` is the machine at its start."""
    # A script that reads other machines or changes its own may answer differently next time.
    is_volatile = not run.is_local or call.machine is not before
    severity = "info" if run.status == call.request.target else "notice"
    for line in run.stderr.splitlines()[:_MAX_LOGGED_LINES]:
        _log(call, f"error output [ {line} ]", severity)
    _store_report(call, run.status)
    _, prefix, after_last_prefix = run.stderr.rpartition(EXIT_REASON_PREFIX)
    reason = after_last_prefix.partition("\n")[0][:_MAX_REASON_LENGTH] if prefix else ""
    return ActionResult(run.status, reason, after=0, stdout=run.stdout, stderr=run.stderr, is_volatile=is_volatile)


def _log(call: AgentCall, text: str, severity: str) -> None:
    executor = call.sim.stacks[call.node].executor
    if executor is not None and not call.by_hand:
        daemon, message = daemon_name(call.sim.dialect, "execd"), f"{call.request.name} {text}"
        log_pacemaker(call.sim, call.node, daemon, executor.pid, "log_op_output", message, severity)


def _build_command(call: AgentCall) -> ScriptCommand:
    """Return the command for an action. An agent that predates ``reload-agent`` gets ``reload`` instead."""
    request, action = call.request, call.request.operation
    if action == "reload-agent" and has_legacy_reload(read_metadata(call.machine, request.provider, request.type)):
        action = "reload"
    environment = build_environment(call.machine, request)
    if not call.by_hand:
        environment["HA_LOGFACILITY"] = "daemon"
    return ScriptCommand(f"{AGENT_DIRECTORY}/{request.provider}/{request.type}", (action,), environment)


def build_environment(machine: Machine, request: OperationRequest) -> dict[str, str]:
    """Return the variables that Pacemaker passes to an agent; see the OCF Resource Agent API."""
    values = {
        "CRM_meta_timeout": str(request.timeout),
        "crm_feature_set": FEATURE_SETS[machine.dialect],
        **request.meta,
        **request.parameters,
    }
    return {
        "OCF_ROOT": OCF_ROOT,
        "OCF_RA_VERSION_MAJOR": "1",
        "OCF_RA_VERSION_MINOR": "0" if machine.dialect.has_legacy_agents else "1",
        **({} if machine.dialect.has_legacy_agents else {"OCF_OUTPUT_FORMAT": "text"}),
        "OCF_EXIT_REASON_PREFIX": EXIT_REASON_PREFIX,
        "OCF_RESOURCE_INSTANCE": request.resource,
        "OCF_RESOURCE_PROVIDER": request.provider,
        "OCF_RESOURCE_TYPE": request.type,
        **{name if name == "OCF_CHECK_LEVEL" else f"OCF_RESKEY_{name}": value for name, value in values.items()},
    }


def _store_report(call: AgentCall, rc: int) -> None:
    """Store the resource status that this action implies, for use by :func:`_query_status`."""
    request, reports = call.request, call.machine.agent_reports
    if request.operation == "monitor":
        status = _DEGRADED.get(rc, rc)
    elif rc == OK and request.operation in _STATUS_AFTER:
        status = _STATUS_AFTER[request.operation]
    else:
        return
    old = reports.get(request.resource)
    needs_process = (old is not None and old.needs_process) or request.resource in _list_owners(call.machine)
    if call.machine.on and (old is None or (old.status, old.needs_process) != (status, needs_process)):
        report = AgentReport(status, request.meta or (old.meta if old else {}), needs_process)
        call.set_machine(replace(call.machine, agent_reports={**reports, request.resource: report}))


def _list_owners(machine: Machine) -> set[str]:
    """Return the resources for which background processes were started. One that a user has started gives ""."""
    return {each.data["started_for"] for each in machine.processes.by_pid.values() if "started_for" in each.data}


def _has_lost_process(machine: Machine, parameters: Mapping[str, str]) -> bool:
    """Return whether a resource's process has ended, and no process that was started by hand could replace it."""
    resource = parameters.get("#id", "")
    report = machine.agent_reports.get(resource)
    if report is None or not report.needs_process:
        return False
    other_resources = machine.agent_reports.keys() - {resource}
    return _list_owners(machine) <= other_resources


def is_crash_overlooked(machine: Machine, parameters: Mapping[str, str]) -> bool:
    """Return whether a script's monitor reports success although the resource's process has ended."""
    return _has_lost_process(machine, parameters) and _query_status(machine, parameters) in (OK, PROMOTED)


_recent_runs: deque[tuple[ScriptCommand, Machine, ScriptRun]] = make_recent_results(64)


def _run_on_copy(machine: Machine, command: ScriptCommand) -> ScriptRun:
    """Run an action on a copy of a machine. Results are cached because views query the status after every event."""
    for cached_command, cached_machine, cached_run in tuple(_recent_runs):
        if cached_command == command and _is_equivalent(machine, cached_machine):
            return cached_run
    run: ScriptRun = ScratchCluster(machine).request(ScriptRequest(command), machine.name)
    _recent_runs.appendleft((command, machine, run))
    return run


def _is_equivalent(first: Machine, second: Machine) -> bool:
    """Return whether two machines are equal apart from Pacemaker's files, the logs, and the login shell."""
    return first is second or (
        first.processes is second.processes
        and first.units is second.units
        and first.interfaces is second.interfaces
        and first.files.has_same_entries(second.files, first.os.syslog, "/var/log/pacemaker", "/var/lib/pacemaker/")
    )


def _query_status(machine: Machine, parameters: Mapping[str, str]) -> int:
    """Return the exit status that a monitor would currently return.

    A monitor that accesses anything outside its machine cannot run on a copy, so the latest action's status is used.
    """
    resource, provider, type_ = (parameters.get(name, "") for name in ("#id", "#provider", "#type"))
    report = machine.agent_reports.get(resource, AgentReport(NOT_RUNNING, {}))
    path = f"{AGENT_DIRECTORY}/{provider}/{type_}"
    if not read_agent_script(machine.files, provider, type_) or not machine.files.get_entry(path).is_executable:
        return report.status
    values = {name: value for name, value in parameters.items() if not name.startswith("#")}
    meta = {**report.meta, "CRM_meta_name": "monitor", "CRM_meta_interval": "10000"}
    request = OperationRequest(
        resource,
        "ocf",
        provider,
        type_,
        "monitor",
        interval=10_000,
        timeout=20_000,
        key="",
        target=OK,
        parameters=values,
        meta=meta,
    )
    run = _run_on_copy(machine, ScriptCommand(path, ("monitor",), build_environment(machine, request)))
    if run.refusal or not run.is_local:
        return report.status
    return _DEGRADED.get(run.status, run.status)


def run_metadata_action(machine: Machine, provider: str, type_: str) -> ScriptRun:
    """Run a script's ``meta-data`` action without changing the machine."""
    environment = {"OCF_ROOT": OCF_ROOT, "OCF_RESOURCE_PROVIDER": provider, "OCF_RESOURCE_TYPE": type_}
    return _run_on_copy(machine, ScriptCommand(f"{AGENT_DIRECTORY}/{provider}/{type_}", ("meta-data",), environment))


def read_metadata(machine: Machine, provider: str, type_: str) -> Element | None:
    """Return a script's metadata, or None if its ``meta-data`` action fails or prints invalid XML."""
    if not read_agent_script(machine.files, provider, type_):
        return None
    run = run_metadata_action(machine, provider, type_)
    return parse_metadata(run.stdout) if run.status == OK else None
