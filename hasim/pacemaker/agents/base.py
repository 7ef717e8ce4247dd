"""The base class of resource agents, their exit statuses, and the registry of agents."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING, ClassVar

if TYPE_CHECKING:
    from hasim.linux.machine import Machine
    from hasim.pacemaker.daemon_state import OperationRequest
    from hasim.pacemaker.world import MutableCluster

OK, ERROR, UNIMPLEMENTED, NOT_INSTALLED, NOT_CONFIGURED, NOT_RUNNING, PROMOTED = 0, 1, 3, 5, 6, 7, 8
"""Exit statuses of the OCF resource agent API."""

ACTIONS = ("start", "stop", "monitor", "promote", "demote", "notify", "reload", "migrate_to", "migrate_from")
DEFAULT_TIMEOUT = 20


@dataclass(frozen=True, slots=True)
class ActionResult:
    """The action ends with exit status ``rc`` in ``after`` ms; ``reason`` is the exit reason that it prints.

    ``status`` is the execution status (op-status): 0 if the agent ran to its end.
    """

    rc: int
    reason: str = ""
    after: int = 50
    status: int = 0


@dataclass(frozen=True, slots=True)
class ActionPending:
    """The action is not finished: call it again in ``after`` ms, with this phase."""

    phase: str
    after: int


ActionOutcome = ActionResult | ActionPending


@dataclass(frozen=True, slots=True)
class AgentCall:
    """One call of an agent.

    ``phase`` is "" on the first call, then the one of the agent's last :class:`ActionPending`; ``begun`` is when the action
    began, in ms. ``by_hand`` is true if a person runs the action directly, without the cluster.
    """

    stage: MutableCluster
    node: str
    request: OperationRequest
    phase: str = ""
    begun: int = 0
    by_hand: bool = False

    @property
    def machine(self) -> Machine:
        """The machine that the agent runs on, in its present state."""
        return self.stage.machines[self.node]

    def set_machine(self, machine: Machine) -> None:
        """Replace the machine by a changed one."""
        self.stage.machines[self.node] = machine

    @property
    def parameters(self) -> Mapping[str, str]:
        """The resource's parameters."""
        return self.request.parameters

    @property
    def probe(self) -> bool:
        """Whether the call is a probe: a monitor without interval that the cluster has ordered."""
        return self.request.operation == "monitor" and self.request.interval == 0 and not self.by_hand

    @property
    def elapsed(self) -> int:
        """Milliseconds since the action began."""
        return self.stage.time - self.begun


class ResourceAgent:
    """The base class of agents; a subclass has a method of a :class:`AgentCall` for each action that it supports.

    ``wide`` says that a monitor looks at more than its own machine, ``in_executor`` that the resource is no process on
    the machine but only known to the executor. ``reloadable`` names the parameters that can change without a restart;
    it is None for an agent without a reload action. ``fits_any_server`` says that every server has, or can be given,
    all that the agent needs; in a cluster made from a user's own CIB, other agents are replaced by a stand-in.

    The tools read the rest: ``parameters``, which of them are ``required``, and the ``timeouts`` in seconds that the
    agent advises for its actions (:data:`DEFAULT_TIMEOUT` for the others). ``has_metadata`` is False if the tools
    have metadata of the agent only on a machine that has its file, because it comes with a package of its own.
    """

    wide: ClassVar[bool] = False
    in_executor: ClassVar[bool] = False
    reloadable: ClassVar[frozenset[str] | None] = None
    fits_any_server: ClassVar[bool] = True
    has_metadata: ClassVar[bool] = True
    parameters: tuple[str, ...] = ()
    required: tuple[str, ...] = ()
    timeouts: ClassVar[Mapping[str, int]] = {}

    def is_running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Whether the resource really runs on that machine, whatever the cluster believes."""
        raise LookupError(f"{type(self).__name__} cannot tell whether it runs")

    def is_serving(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether clients are served. Override this if worker processes can outlive the resource."""
        return self.is_running(machine, parameters)

    def is_promoted(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Whether it is truly promoted there; never, for an agent that knows no promotion."""
        return False

    def actions(self) -> dict[str, int]:
        """The actions that the agent implements, each with its advised timeout in seconds."""
        return {name: self.timeouts.get(name, DEFAULT_TIMEOUT) for name in ACTIONS if hasattr(self, name)}

    def execute(self, call: AgentCall) -> ActionOutcome:
        """Run the requested action; UNIMPLEMENTED if the agent does not have it."""
        method: Callable[[AgentCall], ActionOutcome] | None = getattr(
            self, call.request.operation.replace("-", "_"), None
        )
        return method(call) if method is not None else ActionResult(UNIMPLEMENTED)


_agents: dict[str, ResourceAgent] = {}
FENCE_STUB = "stonith:stand-in"


def register_agent(*names: str) -> Callable[[type[ResourceAgent]], type[ResourceAgent]]:
    """Register a class under names such as ``ocf:heartbeat:apache``; ``systemd:*`` means that whole standard."""

    def register(kind: type[ResourceAgent]) -> type[ResourceAgent]:
        for name in names:
            _agents[name] = kind()
        return kind

    return register


def format_agent_name(agent_class: str, provider: str, type_: str) -> str:
    """The full name of an agent, such as ``ocf:heartbeat:apache`` or ``systemd:httpd``."""
    return f"{agent_class}:{provider}:{type_}" if provider else f"{agent_class}:{type_}"


def list_agents() -> Mapping[str, ResourceAgent]:
    """All agents by name whose modules are loaded; ``systemd:*`` means all agents of that standard."""
    return dict(_agents)


def find_agent(agent_class: str, provider: str, type_: str, stand_ins: Collection[str] = ()) -> ResourceAgent | None:
    """The agent of that name, or its stand-in if the name is in ``stand_ins``; None if it is not installed."""
    name = format_agent_name(agent_class, provider, type_)
    if name in stand_ins:
        return _agents[FENCE_STUB if agent_class == "stonith" else "stand-in"]
    return _agents.get(name) or _agents.get(f"{agent_class}:*")


def is_running(machine: Machine, kind: ResourceAgent, parameters: Mapping[str, str]) -> bool:
    """Whether a resource really runs on a machine; false if the machine is off."""
    return machine.on and kind.is_running(machine, parameters)
