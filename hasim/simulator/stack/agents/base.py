"""The base class of resource agents, the results of their actions, and the registry of agents."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Any, ClassVar

from hasim.core.scheduler.history.result_codes import ExecutionStatus
from hasim.data import load_table
from hasim.simulator.linux.log import syslog
from hasim.simulator.linux.packages.agent_files import format_model_call, read_agent_script
from hasim.simulator.linux.packages.executables import AGENTS
from hasim.simulator.stack.agents.ocf import ERROR, EXIT_REASON_PREFIX, OK, UNIMPLEMENTED
from hasim.simulator.stack.agents.validation import (
    CheckRule,
    iter_failed_rules,
    list_rules,
    merge_values,
    observe_missing_directory,
)
from hasim.simulator.stack.fencing.catalog import AGENT_CLASSES
from hasim.simulator.stack.observation import Observation
from hasim.util.value_class import value_class

if TYPE_CHECKING:
    from hasim.simulator.linux.machine import Machine
    from hasim.simulator.stack.daemons.daemon_state import OperationRequest
    from hasim.simulator.stack.world import Simulation

ACTIONS = ("start", "stop", "monitor", "promote", "demote", "notify", "reload", "migrate_to", "migrate_from")
DEFAULT_TIMEOUT = 20
_OCF_RARUN_AGENTS = ("NodeUtilization", "VirtualDomain", "apache", "exportfs", "oraasm", "oracle", "oralsnr")
"""The agents that dispatch their actions with ``ocf_rarun``, which gives an exit reason for an unknown action."""


@value_class
class ActionResult:
    """The result of a finished action.

    Attributes
    ----------
    rc : int
        The OCF exit status.
    reason : str
        The exit reason.
    after : int
        The delay before the result is available, in milliseconds.
    status : int
        The execution status that the executor reports.
    stdout, stderr : str
        The output of a script agent.
    is_volatile : bool
        Whether the next monitor can return a different result even if its machine does not change.
    log : tuple of str
        The messages that a built-in agent writes before its exit reason, such as ``INFO: apache stopped.``.
    observation : Observation, optional
        What made the action fail. Only explanations show it.
    """

    rc: int
    reason: str = ""
    after: int = 50
    status: int = ExecutionStatus.DONE
    stdout: str = ""
    stderr: str = ""
    is_volatile: bool = False
    log: tuple[str, ...] = ()
    observation: Observation | None = None

    def format_stderr(self, prefix: str = "") -> str:
        """Return what the agent writes to standard error when a user runs it, with `prefix` before each log message."""
        lines = [line if line.startswith(EXIT_REASON_PREFIX) else prefix + line for line in self.log]
        if self.reason and self.status == ExecutionStatus.DONE:  # Any other reason comes from the executor.
            lines.append(EXIT_REASON_PREFIX + self.reason)
        return self.stderr or "".join(f"{line}\n" for line in lines)


@dataclass(frozen=True, slots=True)
class ActionPending:
    """The return value of an action that has not finished.

    Attributes
    ----------
    phase : str
        Passed to the next call as `AgentCall.phase`.
    after : int
        The delay before the next call, in milliseconds.
    progress : object
        An immutable value that is passed to the next call as `AgentCall.progress`.
    note : str
        The exit reason to report if the action times out.
    observation : Observation, optional
        What will have made the action fail, unless a later call observes something else.
    """

    phase: str
    after: int
    progress: Any = None
    note: str = ""
    observation: Observation | None = None


ActionOutcome = ActionResult | ActionPending


@value_class
class AgentCall:
    """One invocation of a resource agent.

    Attributes
    ----------
    sim : Simulation
        The simulated cluster.
    node : str
        The node on which the agent runs.
    request : OperationRequest
        The requested operation and its parameters.
    phase : str
        The phase from the previous `ActionPending`, or an empty string on the first call.
    started_at : int
        The simulated time at which the action began, in milliseconds.
    by_hand : bool
        Whether a user, rather than the cluster, ran the agent.
    progress : object
        The value from the previous `ActionPending`.
    """

    sim: Simulation
    node: str
    request: OperationRequest
    phase: str = ""
    started_at: int = 0
    by_hand: bool = False
    progress: Any = None

    def resume(self, pending: ActionPending) -> AgentCall:
        """Return the call that continues an unfinished action."""
        return replace(self, phase=pending.phase, progress=pending.progress)

    @property
    def machine(self) -> Machine:
        """The machine that the agent runs on, in its current state."""
        return self.sim.machines[self.node]

    def set_machine(self, machine: Machine) -> None:
        """Replace the state of the machine that the agent runs on."""
        self.sim.machines[self.node] = machine

    @property
    def parameters(self) -> Mapping[str, str]:
        """The resource's parameters."""
        return self.request.parameters

    @property
    def identified_parameters(self) -> Mapping[str, str]:
        """The resource's parameters with its ID as ``#id``, as `ResourceAgent.is_running` expects them."""
        return {**self.request.parameters, "#id": self.request.resource}

    @property
    def probe(self) -> bool:
        """Whether the call is a probe, which is a monitor without an interval."""
        return self.request.is_probe

    @property
    def elapsed(self) -> int:
        """Milliseconds since the action began."""
        return self.sim.time - self.started_at


class ResourceAgent:
    """The base class of resource agents. Implement each action as a method that takes an `AgentCall`.

    For an agent in ``data/agents.toml``, the tools take the parameters and timeouts from that file. Its class needs to
    list `parameters` only if it can reload or has a secret parameter, which affects the operation digests.

    Attributes
    ----------
    parameters : tuple of str
        The names of the agent's parameters.
    required : tuple of str
        The names of the required parameters.
    checks : str
        The agent's table in ``data/agent_checks.toml``, whose rules are applied before each action.
    reloadable : frozenset of str or None
        The parameters that can change without a restart, or None if the agent has no reload action.
    legacy_reloadable : frozenset of str or None
        The same for the agent's version in dialect 1.1.
    timeouts : mapping of str to int
        The recommended timeout of each action, in seconds. Other actions use ``DEFAULT_TIMEOUT``.
    advised_actions : tuple
        The recommended operations and their attributes, if they cannot be derived from `timeouts`.
    has_metadata : bool
        False if the metadata is available only where the agent's package is installed.
    wide : bool
        Whether the result of a monitor depends on other machines.
    in_executor : bool
        Whether the resource exists only within the executor.
    fits_any_server : bool
        Whether any server meets the agent's requirements. If not, imported clusters use a stub instead.
    """

    checks: ClassVar[str] = ""
    wide: ClassVar[bool] = False
    in_executor: ClassVar[bool] = False
    reloadable: ClassVar[frozenset[str] | None] = None
    legacy_reloadable: ClassVar[frozenset[str] | None] = None
    fits_any_server: ClassVar[bool] = True
    has_metadata: ClassVar[bool] = True
    parameters: tuple[str, ...] = ()
    required: tuple[str, ...] = ()
    timeouts: ClassVar[Mapping[str, int]] = {}
    advised_actions: ClassVar[tuple[tuple[str, Mapping[str, str]], ...]] = ()

    def is_running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether the resource is actually running on the machine, regardless of the CIB."""
        raise LookupError(f"{type(self).__name__} cannot determine whether it is running")

    def is_serving(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether clients are served. Override this if worker processes can outlive the resource."""
        return self.is_running(machine, parameters)

    def is_promoted(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether the resource is actually promoted on the machine."""
        return False

    def actions(self) -> dict[str, int]:
        """Return the actions that the agent implements, each with its recommended timeout in seconds."""
        return {name: self.timeouts.get(name, DEFAULT_TIMEOUT) for name in ACTIONS if hasattr(self, name)}

    @property
    def can_validate(self) -> bool:
        """Whether the ``validate-all`` action is simulated."""
        return bool(self.checks) or hasattr(self, "validate_all")

    def get_defaults(self, call: AgentCall) -> Mapping[str, str]:
        """Return the values for the agent's checks that depend on the machine or on other parameters."""
        return {}

    def execute(self, call: AgentCall) -> ActionOutcome:
        """Check the parameters and run the action. The exit status is ``UNIMPLEMENTED`` if the agent lacks it."""
        action = call.request.operation
        if self.checks and not call.phase and (failure := self._run_checks(call)):
            return failure
        method: Callable[[AgentCall], ActionOutcome] | None = getattr(self, action.replace("-", "_"), None)
        if method is None:
            return ActionResult(OK) if self.checks and action == "validate-all" else self.reject_action(call)
        return method(call)

    def reject_action(self, call: AgentCall) -> ActionResult:
        """Return the result of an action that the agent lacks."""
        has_reason = call.request.provider == "heartbeat" and call.request.type in _OCF_RARUN_AGENTS
        return ActionResult(UNIMPLEMENTED, f"{call.request.operation}: action not supported" if has_reason else "")

    def _run_checks(self, call: AgentCall) -> ActionResult | None:
        """Return the result of the first check that fails, or None."""
        request = call.request
        action = "probe" if call.probe else request.operation
        if not list_rules(self.checks, action):
            return None
        given = {name: value for name, value in call.parameters.items() if value}
        values = merge_values(self.checks, self.get_defaults(call), given, request.meta, {"#id": request.resource})
        for rule in iter_failed_rules(self.checks, action, values, call.machine):
            # A rule with a method has not failed yet: the method decides.
            result = getattr(self, rule.method)(call) if rule.method else _build_failure(rule, values, call.machine)
            if result is None:
                continue
            result = _apply_handler(rule, action, result)
            if action == "start" and not call.by_hand:
                for line in result.format_stderr().replace(EXIT_REASON_PREFIX, "ERROR: ").splitlines():
                    syslog(call.sim, call.node, f"{request.type}({request.resource})", line)
            return result
        return None


def _build_failure(rule: CheckRule, values: Mapping[str, str], machine: Machine) -> ActionResult:
    """Return the result of a violated rule. If the agent gives no message, an observation may explain it."""
    log = (f"ERROR: {rule.error.format_map(values)}",) if rule.error else ()
    observation = None if rule.reason or rule.error else observe_missing_directory(rule, values, machine)
    return ActionResult(rule.rc, rule.reason.format_map(values), log=log, observation=observation)


def _apply_handler(rule: CheckRule, action: str, result: ActionResult) -> ActionResult:
    """Adapt a failed check to the action. For example, a resource that cannot run is usually reported as stopped."""
    # A handler maps actions to the exit statuses that replace the rule's, and may have a "reason" of its own.
    handler = load_table("agent_checks", "handlers")[rule.handler]
    result = replace(result, rc=handler.get(action, result.rc))
    is_reported_stopped = action in handler and result.rc != ERROR
    if is_reported_stopped:
        return replace(result, reason="") if rule.quiet else result
    if "reason" not in handler:
        return result
    # Only the last exit reason is reported, so the rule's own reason becomes a line of output.
    earlier = (EXIT_REASON_PREFIX + result.reason,) if result.reason else ()
    return replace(result, reason=handler["reason"], log=(*result.log, *earlier))


_agents: dict[str, ResourceAgent] = {}
FENCE_STUB = "stonith:stand-in"
SCRIPT = "script"
_PACKAGED = frozenset(
    [f"ocf:{provider}:{name}" for provider, names in AGENTS.items() for name in names]
    + [f"stonith:{name}" for name in AGENT_CLASSES]
)


def register_agent(*names: str) -> Callable[[type[ResourceAgent]], type[ResourceAgent]]:
    """Register a class under names such as ``ocf:heartbeat:apache``; ``systemd:*`` covers a whole resource class."""

    def register(kind: type[ResourceAgent]) -> type[ResourceAgent]:
        for name in names:
            _agents[name] = kind()
        return kind

    return register


def format_agent_name(agent_class: str, provider: str, type_: str) -> str:
    """Return the full name of an agent, such as ``ocf:heartbeat:apache`` or ``systemd:httpd``."""
    return f"{agent_class}:{provider}:{type_}" if provider else f"{agent_class}:{type_}"


def list_agents() -> Mapping[str, ResourceAgent]:
    """Return the loaded agents by name. A name such as ``systemd:*`` stands for a whole resource class."""
    return dict(_agents)


def is_stub(name: str, stub_agents: Collection[str] = ()) -> bool:
    """Return whether an agent is replaced by a stub because it has no model or is in ``stub_agents``.

    Examples
    --------
    >>> import hasim.simulator.stack.agents.import_all
    >>> is_stub("ocf:heartbeat:tomcat"), is_stub("ocf:heartbeat:IPaddr2"), is_stub("ocf:heartbeat:nosuch")
    (True, False, False)
    """
    return name in stub_agents or (name in _PACKAGED and name not in _agents)


def find_agent(agent_class: str, provider: str, type_: str, stub_agents: Collection[str] = ()) -> ResourceAgent | None:
    """Return the agent with this name, its stub (see `is_stub`), or None if it is not installed.

    Any other OCF agent is run as a script, whose file may be missing on a machine.
    """
    name = format_agent_name(agent_class, provider, type_)
    if name in _agents and name not in stub_agents:
        return _agents[name]
    if is_stub(name, stub_agents):
        return _agents[FENCE_STUB if agent_class == "stonith" else "stand-in"]
    return _agents.get(SCRIPT if agent_class == "ocf" else f"{agent_class}:*")


def find_installed_agent(
    machine: Machine, agent_class: str, provider: str, type_: str, stub_agents: Collection[str] = ()
) -> ResourceAgent | None:
    """Return the agent that runs on a machine. Unless its file was changed, this is the result of `find_agent`."""
    if agent_class == "ocf" and read_agent_script(machine.files, provider, type_):
        return _agents[SCRIPT]
    return find_agent(agent_class, provider, type_, stub_agents)


def resolve_agent(machine: Machine, agent: ResourceAgent, parameters: Mapping[str, str]) -> ResourceAgent:
    """Return the agent that determines a resource's status: the built-in model, or a script that replaced it."""
    provider, type_ = parameters.get("#provider"), parameters.get("#type", "")
    if not provider:
        return agent
    script = read_agent_script(machine.files, provider, type_)
    # An edited file that still calls the model only adds commands to it.
    is_replaced = script and format_model_call(provider, type_) not in script
    return _agents[SCRIPT] if is_replaced else agent


def is_running(machine: Machine, agent: ResourceAgent, parameters: Mapping[str, str]) -> bool:
    """Return whether a resource is running on a machine, or False if the machine is off."""
    return machine.on and resolve_agent(machine, agent, parameters).is_running(machine, parameters)
