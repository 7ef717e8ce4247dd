"""The known resource agents with their parameters and the timeouts and intervals that they advise."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass
from functools import cache

from hasim.cib import Element
from hasim.pacemaker.agents import ResourceAgent as Simulated
from hasim.pacemaker.agents.all import list_agents
from hasim.tools.crmsh.agent_data import AGENTS

FENCING_PARAMETERS = (
    "pcmk_host_argument",
    "pcmk_host_map",
    "pcmk_host_list",
    "pcmk_host_check",
    "pcmk_delay_max",
    "pcmk_delay_base",
    "pcmk_action_limit",
    *(
        f"pcmk_{action}_{what}"
        for action in ("reboot", "off", "on", "list", "monitor", "status")
        for what in ("action", "timeout", "retries")
    ),
)
"""Parameters that every fence device accepts, because the fencer reads them."""


@dataclass(frozen=True, slots=True)
class AgentParameter:
    """A parameter of an agent; `unique` says that no two resources may have the same value."""

    name: str
    required: bool = False
    unique: bool = False


@dataclass(frozen=True, slots=True)
class AgentAction:
    """An action of an agent, and the values that the agent advises for it: timeout, interval, role, depth."""

    name: str
    advised: Mapping[str, str]


@dataclass(frozen=True, slots=True)
class AgentMetadata:
    """The meta-data of a resource agent; its name is ``class:[provider:]type``."""

    name: str
    parameters: Mapping[str, AgentParameter]
    actions: tuple[AgentAction, ...]

    @property
    def class_(self) -> str:
        """The class of the agent: ocf, stonith, systemd, ..."""
        return self.name.split(":", 1)[0]

    def get_advised(self, action: str, what: str, role: str | None = None, depth: str | None = None) -> str | None:
        """The advised value of an action, for a monitor the one for this role or depth; None if there is no advice."""
        named = [each for each in self.actions if each.name == action]
        if not named:
            return None
        if action != "monitor" or (role is None and depth is None):
            return (named[0] if action == "monitor" else named[-1]).advised.get(what)
        if role is not None:
            for each in named:
                if "role" not in each.advised:
                    return None
                if each.advised["role"] == role:
                    return each.advised.get(what)
            return None
        return next((each.advised.get(what) for each in named if each.advised.get("depth") == depth), None)


@cache
def _load_table() -> dict[str, tuple[list[str], list[str]]]:
    """The parsed table: full name -> (parameters, actions), both still with the marks of the table."""
    table: dict[str, tuple[list[str], list[str]]] = {}
    name = ""
    for line in AGENTS.strip("\n").split("\n"):
        if not line.startswith(" "):
            name = line
            table[name] = ([], [])
        elif line.startswith("  @ "):
            table[name][1].append(line[4:])
        else:
            table[name][0].extend(line.split())
    return table


_added: ContextVar[Callable[[str], bool]] = ContextVar("added", default=lambda name: False)


@contextmanager
def use_extra_agents(there: Callable[[str], bool]) -> Iterator[None]:
    """Let the tools know the agents of further packages, as far as ``there`` says that they are on the machine."""
    token = _added.set(there)
    try:
        yield
    finally:
        _added.reset(token)


def _list_simulated_agents() -> dict[str, Simulated]:
    """Simulated OCF agents that are not in the table, such as those of a lesson; their classes describe them."""
    found = {
        name: each for name, each in list_agents().items() if name.startswith("ocf:") and name not in _load_table()
    }
    return {name: each for name, each in found.items() if each.has_metadata or _added.get()(name)}


def find_providers(type_: str) -> list[str]:
    """The providers that have an OCF agent of this type, sorted."""
    names = (
        name
        for name in (*_load_table(), *_list_simulated_agents())
        if name.startswith("ocf:") and name.endswith(f":{type_}")
    )
    return sorted(name.split(":")[1] for name in names)


def list_agent_names() -> list[str]:
    """The full names of all known agents, sorted."""
    return sorted([*_load_table(), *_list_simulated_agents()])


def get_agent(name: str) -> AgentMetadata | None:
    """The agent with this full name; None if it is not installed.

    Services of systemd (classes systemd and service) have no parameters and all the same advised values.
    """
    found = _list_simulated_agents().get(name)
    return _make_table_metadata(name) if found is None else _make_simulated_metadata(name, found)


def _make_simulated_metadata(name: str, simulated: Simulated) -> AgentMetadata:
    parameters = {each: AgentParameter(each, each in simulated.required) for each in simulated.parameters}
    interval = {"monitor": {"interval": "10s"}}
    actions = simulated.actions().items()
    listed = (AgentAction(each, {"timeout": f"{timeout}s", **interval.get(each, {})}) for each, timeout in actions)
    return AgentMetadata(name, parameters, tuple(listed))


@cache
def _make_table_metadata(name: str) -> AgentMetadata | None:
    class_ = name.split(":", 1)[0]
    if class_ in ("systemd", "service"):
        return _make_service_metadata(name)
    if name not in _load_table():
        return None
    parameters, actions = _load_table()[name]
    listed = [_parse_parameter(each) for each in parameters]
    if class_ == "stonith":
        listed += [AgentParameter(each) for each in FENCING_PARAMETERS]
    actions_listed = tuple(_parse_action(each) for each in " ".join(actions).split("; ") if each)
    return AgentMetadata(name, {each.name: each for each in listed}, actions_listed)


def _parse_parameter(text: str) -> AgentParameter:
    name = text.rstrip("!~")
    marks = text[len(name) :]
    return AgentParameter(name, "!" in marks, "~" in marks)


def _parse_action(text: str) -> AgentAction:
    name, *advice = text.split()
    return AgentAction(name, dict(each.split("=", 1) for each in advice))


def _make_service_metadata(name: str) -> AgentMetadata:
    advice = {"start": "100", "stop": "100", "status": "100"}
    monitor = AgentAction("monitor", {"timeout": "100", "interval": "60"})
    return AgentMetadata(name, {}, (*(AgentAction(each, {"timeout": advice[each]}) for each in advice), monitor))


def get_resource_agent(element: Element) -> AgentMetadata | None:
    """The agent of a primitive or template; None if it is not installed."""
    return get_agent(get_agent_name(element))


def get_agent_name(element: Element) -> str:
    """The full name of the agent of a primitive or template; the provider of an OCF agent defaults to heartbeat."""
    class_, type_ = element.get("class") or "", element.get("type") or ""
    return f"ocf:{element.get('provider') or 'heartbeat'}:{type_}" if class_ == "ocf" else f"{class_}:{type_}"
