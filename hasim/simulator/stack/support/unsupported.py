"""Detect configurations that cannot run in a simulated cluster before they are stored."""

from collections.abc import Collection, Iterator

from hasim.core.cib import Cib, Element, Unsupported
from hasim.core.cib.tree_search import select_elements
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.packages.agent_files import AGENT_DIRECTORY, read_agent_script
from hasim.simulator.stack.agents import find_agent
from hasim.simulator.stack.agents.script import ScriptAgent
from hasim.simulator.stack.primitive_lookup import list_primitives, read_agent_names

MAX_CLONE_INSTANCES = 100
MAX_INSTANCES = 500
MAX_GUESTS = 24
"""The maximum number of guest machines, counting both guest nodes and bundle containers."""

_select_clones = select_elements(lambda element: element.tag in ("clone", "master"))
_select_primitives = select_elements(lambda element: element.tag == "primitive")
_select_guest_names = select_elements(lambda element: element.tag == "nvpair" and element.get("name") == "remote-node")


def reject_unsupported(cib: Cib, machine: Machine, stub_agents: Collection[str] = ()) -> None:
    """Raise Unsupported for features and resource agents that hasim does not simulate in a running cluster.

    Agents in ``stub_agents`` and user-written OCF scripts are allowed. An agent that is not installed on ``machine``
    is also allowed, and its operations fail as they would in a real cluster.
    """
    for feature in find_unsupported_features(cib):
        raise feature
    for primitive in list_primitives(cib):
        names = read_agent_names(primitive)
        agent = find_agent(*names, stub_agents)
        if isinstance(agent, ScriptAgent):  # This is the fallback for every OCF agent without a model.
            _, provider, type_ = names
            is_unknown = not read_agent_script(machine.files, provider, type_)
        else:
            is_unknown = agent is None
        if is_unknown and _is_installed(primitive, machine):
            agent_name = ":".join(name for name in names if name)
            raise Unsupported(f"the resource agent {agent_name} in a running cluster", "primitive", primitive.id)


def find_unsupported_features(cib: Cib) -> Iterator[Unsupported]:
    """Yield an error for each feature that the scheduler supports but the running cluster does not simulate.

    These are the instance counts at which each scheduler run would take minutes.
    """
    for clone in _select_clones(cib.resources):
        if _get_clone_max(cib, clone) > MAX_CLONE_INSTANCES:
            yield Unsupported(
                f"more than {MAX_CLONE_INSTANCES} instances of a clone in a running cluster", clone.tag, clone.id
            )
    instances = 0
    for resource in cib.resources.children:
        copies = _get_clone_max(cib, resource) if resource.tag in ("clone", "master") else 1
        instances += copies * len(_select_primitives(resource))
    if instances > MAX_INSTANCES:
        yield Unsupported(f"more than {MAX_INSTANCES} instances of resources in a running cluster")
    if _count_guests(cib) > MAX_GUESTS:
        yield Unsupported(f"more than {MAX_GUESTS} instances of bundles and virtual machines in a running cluster")


def _count_guests(cib: Cib) -> int:
    """Return the maximum number of guest machines that the configuration can start."""
    guests = len(_select_guest_names(cib.resources))
    for bundle in cib.resources.all("bundle"):
        for container in bundle.children:
            if container.get("image") is not None:  # Only the docker, podman or rkt child has an image.
                replicas = container.get("replicas") or container.get("promoted-max") or ""
                guests += int(replicas[:9]) if replicas.isdecimal() else 1
    return guests


def _get_clone_max(cib: Cib, clone: Element) -> int:
    """Return the highest clone-max that can apply to a clone, which defaults to the number of nodes."""
    places = [cib.configuration.first("rsc_defaults"), clone]
    pairs = (pair for place in places if place is not None for pair in place.walk() if pair.get("name") == "clone-max")
    limits = [int(text[:9]) for pair in pairs if (text := pair.get("value") or "").isdecimal()]
    return max(limits, default=len(cib.nodes.all("node")))


def get_agent_path(agent_class: str, provider: str, type_: str) -> str | None:
    """Return the path of an agent's file, or None if agents of its class are not files."""
    if agent_class == "ocf":
        return f"{AGENT_DIRECTORY}/{provider}/{type_}"
    return f"/etc/init.d/{type_}" if agent_class == "lsb" else None


def _is_installed(primitive: Element, machine: Machine) -> bool:
    """Return whether a real cluster would find the agent. Agents that are not files count as installed."""
    names = read_agent_names(primitive)
    path = get_agent_path(*names)
    return path is None or machine.find_file(path) is not None
