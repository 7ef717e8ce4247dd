"""``crm_resource --validate`` and ``--force-*``, which run a resource agent directly, without the cluster.

On a simulated node, the agent runs locally. With a CIB file, no agent can run, so only the real tool's errors are
reproduced and everything else is reported as not simulated.
"""

from dataclasses import dataclass, field, replace

from hasim.core.cib import Unsupported
from hasim.core.cib.duration import parse_duration
from hasim.core.scheduler.configured_operations import read_op_options
from hasim.core.scheduler.graph import format_meta_attributes
from hasim.core.scheduler.history.parameter_changes import DEFAULT_TIMEOUT_MS
from hasim.core.scheduler.model import Bundle, Clone, Group, Primitive, Resource
from hasim.core.scheduler.resource_attributes import get_parameters
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.time_formats import format_journal_time
from hasim.simulator.stack.agents import ActionResult, AgentCall, find_installed_agent
from hasim.simulator.stack.daemons.daemon_state import OperationRequest
from hasim.simulator.stack.support.unsupported import get_agent_path
from hasim.simulator.tools.common.exit_codes import ToolError, describe_exit_status
from hasim.simulator.tools.crm.language.agents import list_agent_names
from hasim.simulator.tools.pacemaker.crm_resource.invocation import USAGE, Invocation, parse_overrides
from hasim.simulator.tools.pacemaker.crm_resource.query import list_locations
from hasim.simulator.tools.pacemaker.status_format.labels import describe_agent_exit, describe_execution_status
from hasim.simulator.tools.runtime.live_access import NodeContext

_UNIMPLEMENTED, _NOT_INSTALLED, _UNSAFE = 3, 5, 107
_TIMED_OUT, _ERROR, _MISSING = 2, 4, 7
"""Execution statuses of an operation (``op-status``)."""
_ACTIONS = {"validate": "validate-all", "force-check": "monitor"}
_CLUSTER_ONLY_CLASSES = ("systemd", "service", "stonith", "upstart", "nagios")
AGENT_OPTIONS = ("class", "agent", "provider")
"""Options that name an agent instead of a resource."""


@dataclass(frozen=True, slots=True)
class _AgentCall:
    """An agent invocation, with its parameters, timeout in milliseconds, and resource ID (which may be empty)."""

    resource: str
    standard: str
    provider: str
    type: str
    parameters: dict[str, str]
    timeout: int
    meta: dict[str, str] = field(default_factory=dict)

    @property
    def name(self) -> str:
        """The full name of the agent."""
        return ":".join(part for part in (self.standard, self.provider, self.type) if part)


def execute(run: Invocation, command: str) -> int:
    """Run the agent action for a command such as ``force-start``, and return the agent's exit status."""
    level = _parse_check_level(run, command)
    if any(name in run.parsed for name in AGENT_OPTIONS):
        agent = _make_call_from_options(run)
    else:
        agent = _make_call_from_resource(run, run.require_resource(), command)
    given = parse_overrides(run)
    agent.parameters.update(given | level)
    about = f" for '{agent.resource}'" if agent.resource else ""
    for name, value in given.items():
        run.out(f"Overriding the cluster configuration{about} with '{name}' = '{value}'")
    done = _call_agent(run, agent, _ACTIONS.get(command, command.removeprefix("force-")))
    _print_result(run, agent, command, done)
    if done.rc and not run.dialect.uses_legacy_messages:
        raise ToolError(f"crm_resource: Error performing operation: {describe_exit_status(done.rc)}", done.rc)
    return done.rc


def _parse_check_level(run: Invocation, command: str) -> dict[str, str]:
    level = run.parsed.get(command)
    if level and not level.removeprefix("+").isdecimal():
        raise ToolError(f"crm_resource: Invalid check level setting: {level}", USAGE)
    return {"OCF_CHECK_LEVEL": level.lstrip("+")} if level else {}


def _make_call_from_options(run: Invocation) -> _AgentCall:
    """Build an agent call from --class, --provider, and --agent, with the parameters from --option."""
    if run.resource_id:
        raise ToolError("crm_resource: --resource cannot be used with --class, --agent, and --provider", USAGE)
    standard, provider, type_ = (run.parsed.get(name) for name in ("class", "provider", "agent"))
    if standard == "stonith" and provider:
        raise ToolError("crm_resource: stonith does not support providers", USAGE)
    if standard not in (*_CLUSTER_ONLY_CLASSES, "ocf", "lsb") or (standard == "ocf" and not (provider and type_)):
        known = False
    elif standard == "stonith":
        known = f"stonith:{type_}" in list_agent_names()
    elif isinstance(run.context, NodeContext):
        known = standard in _CLUSTER_ONLY_CLASSES or _is_installed(run.context.machine, standard, provider, type_)
    else:
        raise Unsupported(f"{standard}:{provider}:{type_} without a machine to run it on")
    if not known:
        description = f"{type_} is not a known stonith agent" if standard == "stonith" else ""
        raise ToolError(
            f"crm_resource: {description or f'{standard}:{provider}:{type_} is not a known resource'}", USAGE
        )
    pairs = (word.partition("=") for word in run.parsed.get_all("option"))
    return _AgentCall(
        "",
        standard,
        provider,
        type_,
        {name: value for name, _, value in pairs},
        _parse_timeout(run) or DEFAULT_TIMEOUT_MS,
    )


def _make_call_from_resource(run: Invocation, resource: Resource, command: str) -> _AgentCall:
    """Return the agent call for a configured resource, using the first instance of a clone."""
    if isinstance(resource, Clone):
        if command in ("force-start", "force-demote", "force-promote") and list_locations(resource) and not run.force:
            run.warn(f"It is not safe to {command} {resource.id} here: the cluster claims it is already active")
            run.warn("Try setting target-role=Stopped first or specifying the force option")
            raise ToolError("crm_resource: Error performing operation: Operation not safe", _UNSAFE)
        resource = resource.children[0]
    for kind, word in ((Group, "group"), (Bundle, "bundled")):
        if isinstance(resource, kind):
            run.warn(f"Sorry, the {command} option doesn't support {word} resources")
            raise ToolError("crm_resource: Error performing operation: Unimplemented", _UNIMPLEMENTED)
    assert isinstance(resource, Primitive)
    anonymous = isinstance(resource.parent, Clone) and not resource.unique
    name = run.resource_id if anonymous else resource.id
    configured = read_op_options(resource, _ACTIONS.get(command, command.removeprefix("force-")), 0).get("timeout")
    timeout = _parse_timeout(run) or parse_duration(configured)
    standard, provider, type_ = resource.agent
    values = dict(get_parameters(resource))
    meta = format_meta_attributes(resource.meta)
    return _AgentCall(name, standard, provider, type_, values, timeout if timeout > 0 else DEFAULT_TIMEOUT_MS, meta)


def _parse_timeout(run: Invocation) -> int:
    """Return the value of --timeout in ms, or 0 if it is missing or invalid."""
    return max(parse_duration(run.parsed.get("timeout")), 0) if "timeout" in run.parsed else 0


def _is_installed(machine: Machine, standard: str, provider: str, type_: str) -> bool:
    path = get_agent_path(standard, provider, type_)
    return path is not None and machine.find_file(path) is not None


def _call_agent(run: Invocation, agent: _AgentCall, action: str) -> ActionResult:
    """Run the agent, advancing simulated time. If the agent cannot run, return an error result."""
    old = run.dialect.uses_legacy_messages
    if agent.standard in _CLUSTER_ONLY_CLASSES:
        if old:
            raise Unsupported(f"running {agent.name} manually")
        return ActionResult(
            _UNIMPLEMENTED, f"Manual execution of the {agent.standard} standard is unsupported", 0, _ERROR
        )
    if not isinstance(run.context, NodeContext):
        raise Unsupported(f"{agent.name} without a machine to run it on")
    if not _is_installed(run.context.machine, agent.standard, agent.provider, agent.type):
        description = f"/etc/init.d/{agent.type}" if agent.standard == "lsb" else agent.type
        return ActionResult(_NOT_INSTALLED, f"{description}: No such file or directory", 0, _MISSING)
    return _run(run.context, agent, action)


def _run(context: NodeContext, agent: _AgentCall, action: str) -> ActionResult:
    sim, node = context.sim, context.node
    kind = find_installed_agent(context.machine, agent.standard, agent.provider, agent.type, sim.stub_agents)
    if kind is None or (action == "validate-all" and not kind.can_validate):
        raise Unsupported(f"the action {action} of {agent.name}")
    names = agent.resource or "test", agent.standard, agent.provider, agent.type
    request = OperationRequest(*names, action, 0, agent.timeout, "", 0, agent.parameters, agent.meta)
    call = AgentCall(sim, node, request, started_at=sim.time, by_hand=True)
    while True:
        outcome = kind.execute(call)
        left = call.started_at + agent.timeout - sim.time
        context.wait_until(lambda: False, min(outcome.after, left) / 1000)
        if outcome.after > left:
            note = "" if isinstance(outcome, ActionResult) else outcome.note
            return ActionResult(1, note or "Resource agent did not exit within specified timeout", 0, _TIMED_OUT)
        if isinstance(outcome, ActionResult):
            return replace(outcome, stderr=outcome.format_stderr(f"{format_journal_time(sim.now, sim.timezone)} "))
        call = call.resume(outcome)


def _print_result(run: Invocation, agent: _AgentCall, command: str, done: ActionResult) -> None:
    if run.dialect.uses_legacy_messages:
        _print_legacy_result(run, agent, _ACTIONS.get(command, command.removeprefix("force-")), done)
        return
    about = f" for {agent.resource}" if agent.resource else ""
    head = f"Operation {command}{about} ({agent.name})"
    reason = f": {done.reason}" if done.reason else ""
    if done.status:
        run.warn(f"{head} could not be executed ({describe_execution_status(done.status, run.dialect)}{reason})")
    else:
        run.out(f"{head} returned {done.rc} ({describe_agent_exit(done.rc, run.dialect)}{reason})")
    for text in filter(None, (done.stdout, done.stderr)):
        run.out(text)


def _print_legacy_result(run: Invocation, agent: _AgentCall, action: str, done: ActionResult) -> None:
    head = f"Operation {action} for {agent.resource or 'test'} ({agent.standard}:{agent.provider}:{agent.type})"
    if done.status:
        run.out(f"{head} failed: '{describe_execution_status(done.status, run.dialect)}' ({done.status})")
    else:
        run.out(f"{head} returned: '{describe_agent_exit(done.rc, run.dialect)}' ({done.rc})")
    if action != "validate-all" or "verbose" in run.parsed:
        for source, text in (("stdout", done.stdout), ("stderr", done.stderr)):
            for line in text.splitlines():
                run.out(f" >  {source}: {line}")
