"""The known resource agents, with their parameters and recommended timeouts and intervals."""

import tomllib
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass
from difflib import get_close_matches
from functools import cache

from hasim.core.cib import Element, Unsupported
from hasim.data import load_toml, split_toml
from hasim.i18n.notices import format_notice
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.packages.agent_files import list_agent_scripts, read_agent_script
from hasim.simulator.linux.packages.executables import AGENTS
from hasim.simulator.linux.packages.fence_programs import COMMON_PACKAGE, get_fence_package
from hasim.simulator.linux.services.unitfile import list_units
from hasim.simulator.stack.agents import ResourceAgent
from hasim.simulator.stack.agents.import_all import list_agents
from hasim.simulator.stack.agents.lsb import DIRECTORY as INIT_DIRECTORY
from hasim.simulator.stack.agents.script import run_metadata_action
from hasim.simulator.stack.agents.script_metadata import list_entries, parse_metadata
from hasim.simulator.stack.fencing.agents import is_fence_agent_missing
from hasim.simulator.stack.support.unsupported import get_agent_path
from hasim.simulator.stack.world import Simulation

FENCING_PARAMETERS = (
    "pcmk_host_argument",
    "pcmk_host_map",
    "pcmk_host_list",
    "pcmk_host_check",
    "pcmk_delay_max",
    "pcmk_delay_base",
    "pcmk_action_limit",
    *(
        f"pcmk_{action}_{setting}"
        for action in ("reboot", "off", "on", "list", "monitor", "status")
        for setting in ("action", "timeout", "retries")
    ),
)
"""Parameters that every fence device accepts, because the fencer reads them."""

_MIN_SIMILARITY = 0.75
"""The minimum `difflib` ratio at which an agent type counts as a misspelling of another."""


@dataclass(frozen=True, slots=True)
class AgentParameter:
    """An agent parameter. If `unique` is true, no two resources may have the same value."""

    name: str
    required: bool = False
    unique: bool = False


@dataclass(frozen=True, slots=True)
class AgentAction:
    """An agent action with its recommended timeout, interval, role, and depth."""

    name: str
    advised: Mapping[str, str]


@dataclass(frozen=True, slots=True)
class AgentMetadata:
    """The metadata of a resource agent; its name is ``class:[provider:]type``."""

    name: str
    parameters: Mapping[str, AgentParameter]
    actions: tuple[AgentAction, ...]

    @property
    def class_(self) -> str:
        """The agent class, such as ocf, stonith, or systemd."""
        return self.name.split(":", 1)[0]

    def describe_parameter(self, name: str) -> str:
        """Return the description of a parameter, or "" if there is none."""
        table = "stonith" if self.class_ == "stonith" else self.name.rpartition(":")[2]
        return str(load_toml("parameter_help").get(table, {}).get(name, ""))

    def get_advised(self, action: str, attribute: str, role: str | None = None, depth: str | None = None) -> str | None:
        """Return the recommended value of an action's attribute, or None. `role` and `depth` select among monitors."""
        named = [candidate for candidate in self.actions if candidate.name == action]
        if not named:
            return None
        if action != "monitor" or (role is None and depth is None):
            return (named[0] if action == "monitor" else named[-1]).advised.get(attribute)
        if role is not None:
            for candidate in named:
                if "role" not in candidate.advised:
                    return None
                if candidate.advised["role"] == role:
                    return candidate.advised.get(attribute)
            return None
        return next(
            (candidate.advised.get(attribute) for candidate in named if candidate.advised.get("depth") == depth), None
        )


_node: ContextVar[tuple[Simulation, str] | None] = ContextVar("node", default=None)


@contextmanager
def use_node_agents(sim: Simulation, node: str) -> Iterator[None]:
    """Temporarily register the agents installed on a node, including additional packages and user scripts."""
    token = _node.set((sim, node))
    try:
        yield
    finally:
        _node.reset(token)


def _get_machine() -> Machine | None:
    current = _node.get()
    return current[0].machines[current[1]] if current is not None else None


def is_imported_stub(name: str) -> bool:
    """Return whether an import has replaced an agent with a stub. It counts as installed, but may have no metadata."""
    current = _node.get()
    return current is not None and name in current[0].stub_agents


def _is_simulated_only(name: str, agent: ResourceAgent) -> bool:
    """Return whether an agent is a simulated OCF agent that is not in the table, such as one defined by a lesson."""
    if not name.startswith("ocf:") or name in split_toml("agents"):
        return False
    machine = _get_machine()
    return agent.has_metadata or bool(machine and machine.find_file(get_agent_path(*name.split(":")) or ""))


def _list_services(machine: Machine) -> list[str]:
    """Return the ``lsb``, ``systemd``, and ``service`` agents of a node."""
    names = machine.files.listdir(INIT_DIRECTORY) if machine.files.is_dir(INIT_DIRECTORY) else []
    scripts = [name for name in names if (file := machine.find_file(f"{INIT_DIRECTORY}/{name}")) and file.mode & 0o111]
    units = [name.removesuffix(".service") for name in list_units(machine.files) if name.endswith(".service")]
    classes = {"lsb": scripts, "systemd": units, "service": scripts + units}
    return [f"{class_}:{name}" for class_, types in classes.items() for name in types]


def find_providers(type_: str) -> list[str]:
    """Return the providers that have an OCF agent of this type, sorted."""
    names = (name for name in list_agent_names() if name.startswith("ocf:") and name.endswith(f":{type_}"))
    return sorted(name.split(":")[1] for name in names)


def list_ocf_providers() -> list[str]:
    """Return the providers of all known OCF agents, sorted."""
    return sorted({name.split(":")[1] for name in list_agent_names() if name.startswith("ocf:")})


def list_agent_names() -> list[str]:
    """Return the full names of all known agents, sorted."""
    machine = _get_machine()
    local = (*list_agent_scripts(machine.files), *_list_services(machine)) if machine is not None else ()
    packaged = (name for name in split_toml("agents") if not _is_missing_fence_agent(name))
    simulated = (name for name, agent in list_agents().items() if _is_simulated_only(name, agent))
    return sorted({*packaged, *simulated, *local})


def _is_missing_fence_agent(name: str) -> bool:
    current, (standard, _, type_) = _node.get(), name.partition(":")
    return current is not None and standard == "stonith" and is_fence_agent_missing(*current, type_)


def format_agent_hint(name: str, *, omit: str = "") -> str:
    """Return a notice that names the agent nearest to an unknown one, without the prefix `omit`, or "" if none is near.

    For a fence agent that is merely not installed, the notice names its package.

    Examples
    --------
    >>> format_agent_hint("ocf:haertbeat:mysql")
    'hasim: did you mean ocf:heartbeat:mysql?'
    """
    if (machine := _get_machine()) is not None and _is_missing_fence_agent(name):
        package = get_fence_package(machine.os, agent := name.removeprefix("stonith:"))
        package = "fence-agents" if package == COMMON_PACKAGE else package
        return format_notice("fence-package", agent=agent, package=package) if agent.startswith("fence_") else ""
    names = {known.lower(): known for known in list_agent_names() if known.startswith(omit)}
    if name in names.values():
        return ""
    # The type decides first, because most full names share a long prefix.
    types = {known.rpartition(":")[2] for known in names}
    nearest = get_close_matches(name.lower().rpartition(":")[2], types, 1, _MIN_SIMILARITY)
    candidates = [known for known in names if known.rpartition(":")[2] in nearest]
    matches = get_close_matches(name.lower() if ":" in name else f"ocf:heartbeat:{name.lower()}", candidates, 1, 0)
    return format_notice("similar-agent", agent=names[matches[0]].removeprefix(omit)) if matches else ""


def query_script_metadata(name: str) -> str | None:
    """Return the output of a script's ``meta-data`` action.

    Return "" if the action fails, or None if the agent is not a script. Raises Unsupported if the script uses a feature
    that is not simulated.
    """
    machine, (standard, *names) = _get_machine(), name.split(":")
    if machine is None or standard != "ocf" or len(names) != 2 or not read_agent_script(machine.files, *names):
        return None
    run = run_metadata_action(machine, *names)
    if run.refusal:
        raise Unsupported(f"{run.refusal.removeprefix('not simulated by hasim: ')} (in the agent {name})")
    return "" if run.status else run.stdout


def get_agent(name: str) -> AgentMetadata | None:
    """Return the agent with the given full name, or None if it is not installed or its metadata is invalid.

    Agents of the systemd and service classes have no parameters and share the same recommended values.
    """
    machine, (standard, *names) = _get_machine(), name.split(":")
    is_packaged = standard == "ocf" and len(names) == 2 and names[1] in AGENTS.get(names[0], ())
    path = get_agent_path(standard, *names) or "" if is_packaged else ""
    # A provider that is not installed keeps its metadata, which importing pcs commands relies on.
    if path and machine and machine.files.is_dir(path.rpartition("/")[0]) and machine.find_file(path) is None:
        return None
    if _is_missing_fence_agent(name):
        return None
    text = query_script_metadata(name)
    return get_packaged_agent(name) if text is None else _make_script_metadata(name, text)


def get_packaged_agent(name: str) -> AgentMetadata | None:
    """Return the built-in metadata for an agent, ignoring scripts on the node."""
    if name.startswith("lsb:") and name in list_agent_names():
        return _make_service_metadata(name, timeout="15", interval="15", others=("restart", "force-reload"))
    agent = list_agents().get(name)
    if agent is not None and _is_simulated_only(name, agent):
        return _make_simulated_metadata(name, agent)
    return _make_table_metadata(name)


def _make_script_metadata(name: str, text: str) -> AgentMetadata | None:
    root = parse_metadata(text)
    if root is None:
        return None
    parameters = [
        AgentParameter(entry.get("name") or "", entry.get("required") == "1", entry.get("unique") == "1")
        for entry in list_entries(root, "parameter")
    ]
    actions = (
        AgentAction(entry.get("name") or "", {key: value for key, value in entry.attributes.items() if key != "name"})
        for entry in list_entries(root, "action")
        if entry.get("name") not in ("meta-data", "validate-all")
    )
    return AgentMetadata(name, {parameter.name: parameter for parameter in parameters}, tuple(actions))


def _make_simulated_metadata(name: str, simulated: ResourceAgent) -> AgentMetadata:
    parameters = {
        parameter: AgentParameter(parameter, parameter in simulated.required) for parameter in simulated.parameters
    }
    if simulated.advised_actions:
        advised = (AgentAction(action, dict(values)) for action, values in simulated.advised_actions)
        return AgentMetadata(name, parameters, tuple(advised))
    interval = {"monitor": {"interval": "10s"}}
    actions = simulated.actions().items()
    listed = (
        AgentAction(action, {"timeout": f"{timeout}s", **interval.get(action, {})}) for action, timeout in actions
    )
    return AgentMetadata(name, parameters, tuple(listed))


@cache
def _make_table_metadata(name: str) -> AgentMetadata | None:
    class_ = name.split(":", 1)[0]
    if class_ in ("systemd", "service"):
        return _make_service_metadata(name)
    if name not in split_toml("agents"):
        return None
    table = tomllib.loads(split_toml("agents")[name])
    parameters = {
        key: AgentParameter(key, key in table.get("required", ()), key in table.get("unique", ()))
        for key in table["parameters"]
    }
    if class_ == "stonith":
        parameters |= {key: AgentParameter(key) for key in FENCING_PARAMETERS}
    return AgentMetadata(name, parameters, tuple(AgentAction(entry.pop("name"), entry) for entry in table["actions"]))


def _make_service_metadata(
    name: str, timeout: str = "100", interval: str = "60", others: tuple[str, ...] = ()
) -> AgentMetadata:
    advice = dict.fromkeys(("start", "stop", "status", *others), timeout)
    monitor = AgentAction("monitor", {"timeout": timeout, "interval": interval})
    return AgentMetadata(
        name, {}, (*(AgentAction(setting, {"timeout": advice[setting]}) for setting in advice), monitor)
    )


def get_resource_agent(element: Element) -> AgentMetadata | None:
    """Return the agent of a primitive or template, or None if it is not installed."""
    return get_agent(get_agent_name(element))


def get_agent_name(element: Element) -> str:
    """Return the full agent name of a primitive or template; the OCF provider defaults to heartbeat."""
    class_, type_ = element.get("class") or "", element.get("type") or ""
    return f"ocf:{element.get('provider') or 'heartbeat'}:{type_}" if class_ == "ocf" else f"{class_}:{type_}"
