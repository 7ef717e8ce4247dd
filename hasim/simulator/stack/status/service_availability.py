"""What a service is, and whether it is up.

A service is a top-level resource: a group, a clone, a bundle, or a primitive outside these. Fence devices and agents
that only monitor the cluster are not services. The service that contains the website's server (`find_website`) is up
while a client's request succeeds. Any other is up while a machine runs its required parts (`assess_service`).
"""

from collections import defaultdict, deque
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from enum import StrEnum
from itertools import takewhile
from math import inf
from typing import Final, NamedTuple

from hasim.core.cib import Cib, Element
from hasim.core.resource import Clone
from hasim.core.roles import Role
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.network.state import Network
from hasim.simulator.stack.agents import ResourceAgent, find_agent, resolve_agent
from hasim.simulator.stack.agents.filesystem import CLUSTER_AWARE
from hasim.simulator.stack.primitive_lookup import (
    list_instance_parameters,
    list_primitives,
    read_agent_names,
    read_parameters,
)
from hasim.simulator.stack.status.cluster_status import (
    get_current_cib,
    read_parameters_by_node,
    read_unique_instances,
    unpack_cached,
)
from hasim.simulator.stack.world import Simulation, World
from hasim.util.caching import make_recent_results
from hasim.util.value_class import value_class

CLIENT_ADDRESS: Final = "192.168.0.10"
MONITORING_AGENTS: Final = frozenset(
    {
        *("ping", "pingd", "ifspeed", "attribute", "SysInfo", "ClusterMon", "MailTo"),
        *("HealthCPU", "HealthIOWait", "HealthSMART"),
    }
)
"""Agent types that only report to the cluster or its administrators."""
FLOATING_IPV4_AGENTS: Final = ("IPaddr2", "IPaddr")
ADDRESS_AGENTS: Final = frozenset({*FLOATING_IPV4_AGENTS, "IPv6addr", "IPsrcaddr"})
STORAGE_AGENTS: Final = frozenset({"Filesystem", "LVM", "LVM-activate", "ZFS", "Raid1", "VirtualDomain", "Xen"})
"""Agent types that give a machine write access to a disk that may be shared."""
IGNORED_DIRECTORIES: Final = ("/var/log/", "/var/lib/pacemaker/")
"""Directories whose files change frequently and do not affect any resource."""
DATABASE_AGENT_PREFIXES: Final = (
    "mysql",
    "mariadb",
    "pgsql",
    "postgresql",
    "oracle",
    "db2",
    "sybase",
    "sapdatabase",
    "mongod",
)
"""The name prefixes of agent types whose programs write their own data."""
WEB_AGENT_PREFIXES: Final = ("apache", "httpd", "nginx", "haproxy")
"""The name prefixes of agent types whose programs have simulated sockets."""
SERVER_AGENT_PREFIXES: Final = (*WEB_AGENT_PREFIXES, "lighttpd", "tomcat", "squid", "nfsserver", "oralsnr")
"""The name prefixes of agent types, other than databases, whose programs accept connections from clients."""
_LAST_WEBSITE: deque[tuple[Element, Website | None]] = make_recent_results(1)


class ServicePartKind(StrEnum):
    """The kind of a service part (data, address or program), which determines the harm of running it twice."""

    DATA = "data"
    ADDRESS = "address"
    PROGRAM = "program"


@value_class
class ServicePart:
    """A primitive that belongs to a service.

    `instances` holds one parameter set per distinct instance. Where rules apply, `instances_by_node` overrides it.
    """

    id: str
    agent: ResourceAgent
    instances: tuple[Mapping[str, str], ...]
    kind: ServicePartKind
    has_clients: bool = True
    is_web_server: bool = False
    instances_by_node: Mapping[str, tuple[Mapping[str, str], ...]] = field(default_factory=dict)

    def get_instances(self, node: str) -> tuple[Mapping[str, str], ...]:
        """Return the parameters of each distinct instance on a node."""
        return self.instances_by_node.get(node, self.instances)

    def _resolve(self, machine: Machine) -> ResourceAgent:
        return resolve_agent(machine, self.agent, self.get_instances(machine.name)[0])

    def is_running(self, machine: Machine) -> bool:
        """Return whether any instance is running on the machine."""
        agent = self._resolve(machine)
        return any(agent.is_running(machine, parameters) for parameters in self.get_instances(machine.name))

    def is_serving(self, machine: Machine) -> bool:
        """Return whether any instance is serving on the machine."""
        agent = self._resolve(machine)
        for parameters in self.get_instances(machine.name):  # noqa: SIM110  A generator would double the time.
            if agent.is_serving(machine, parameters):
                return True
        return False

    def list_unique_instances(self, machine: Machine) -> list[str]:
        """Return the IDs of the globally unique instances serving on the machine, if the agent distinguishes them."""
        primitive, *unique = self.get_instances(machine.name)
        # An agent that also finds the resource under its plain ID does not tell the instances apart.
        if not unique or self._resolve(machine).is_serving(machine, primitive):
            return []
        return [parameters["#id"] for parameters in unique if self._resolve(machine).is_serving(machine, parameters)]

    def is_promoted(self, machine: Machine) -> bool:
        """Return whether any instance is promoted on the machine."""
        agent = self._resolve(machine)
        return any(agent.is_promoted(machine, parameters) for parameters in self.get_instances(machine.name))


@value_class
class Service:
    """A service and its required parts.

    For a clone, `clone_max` is the maximum number of machines, if set, and `promoted` is the number to promote.
    """

    name: str
    parts: tuple[ServicePart, ...]
    clone: bool = False
    promoted: int = 0
    clone_max: int | None = None


@value_class
class ServiceState:
    """A snapshot of a service: the machines that provide it, and any parts that are active on too many machines."""

    by: tuple[str, ...] = ()
    twice: ServicePartKind | None = None
    holders: tuple[str, ...] = ()

    @property
    def is_available(self) -> bool:
        """Whether the service is working for its users."""
        return bool(self.by) and self.twice not in (ServicePartKind.ADDRESS, ServicePartKind.DATA)


@dataclass(frozen=True, slots=True)
class Website:
    """A floating address and the web servers behind it.

    Attributes
    ----------
    address, address_id : str
        The IP address that the client requests, and its primitive.
    aliases : tuple of str
        Other IP addresses that are tied to the server equally closely.
    servers : tuple of str
        The primitives, starting with the closest to the address. A server that is not a resource may also answer.
    services : tuple of str
        The top-level resources that contain the servers and the address, in this order.
    is_certain : bool
        Whether there is a server, and no server could belong to another address.
    """

    address: str
    address_id: str
    aliases: tuple[str, ...]
    servers: tuple[str, ...]
    services: tuple[str, ...]
    is_certain: bool


def find_website(cib: Cib) -> Website | None:
    """Pair a web server with the address in its group or, failing that, the closest one that is colocated with it.

    A server with neither is paired with an address that belongs to no other kind of server, such as a database. Of
    several websites, the client visits the most closely tied one, and then the first.
    """
    for configuration, website in tuple(_LAST_WEBSITE):
        if configuration is cib.configuration:
            return website
    website = _read_website(cib)
    _LAST_WEBSITE.append((cib.configuration, website))
    return website


class _ColocationGraph:
    """The top-level resources, connected by the colocations that have a positive score."""

    def __init__(self, cib: Cib) -> None:
        self.top_level = {element.id: top.id for top in cib.resources.children for element in top.walk()}
        self._neighbors: dict[str, set[str]] = defaultdict(set)
        for names in _list_colocated(cib):
            together = {self.top_level[name] for name in names if name in self.top_level}
            for name in together:
                self._neighbors[name] |= together

    def find_closest(self, server: str, addresses: list[str]) -> tuple[float, list[str]]:
        """Return the number of colocations between a server and its closest addresses, and those addresses."""
        distance, current, visited = 0, {self.top_level[server]}, set()
        while current:
            if found := [name for name in addresses if self.top_level[name] in current]:
                return distance, found
            visited |= current
            current = {other for name in current for other in self._neighbors[name]} - visited
            distance += 1
        return inf, []


def _match_addresses(
    graph: _ColocationGraph, types: Mapping[str, str], addresses: list[str]
) -> tuple[dict[str, list[str]], list[str]]:
    """Return the possible addresses of each web server, closest tie first, and those that no other server claims."""
    distances, closest, taken = {}, {}, set()
    for name, type_ in types.items():
        if type_.startswith(WEB_AGENT_PREFIXES):
            distances[name], closest[name] = graph.find_closest(name, addresses)
        elif is_server(type_):
            _, claimed = graph.find_closest(name, addresses)
            taken.update(claimed)
    free = [name for name in addresses if name not in taken]
    web_servers = sorted(closest, key=lambda name: distances[name])
    return {name: closest[name] or free for name in web_servers}, free


def _read_website(cib: Cib) -> Website | None:
    """Compute the result of `find_website` without the cache."""
    primitives = {primitive.id: primitive for primitive in list_primitives(cib)}
    types = {name: primitive.get("type") or "" for name, primitive in primitives.items()}
    addresses = [name for name in types if types[name] in FLOATING_IPV4_AGENTS]
    if not addresses:
        return None
    graph = _ColocationGraph(cib)
    candidates, free = _match_addresses(graph, types, addresses)
    # Take the addresses of the most closely tied web server or, if there is no web server, the unclaimed ones.
    chosen = next(iter(candidates.values()), free)
    if not chosen:
        return None
    address_id = chosen[0]
    address, *aliases = (read_parameters(primitives[name], cib.configuration).get("ip", "") for name in chosen)
    servers = tuple(name for name in candidates if address_id in candidates[name])
    services = tuple(dict.fromkeys(graph.top_level[name] for name in (*servers, address_id)))
    possible_addresses = {name for found in candidates.values() for name in found}
    is_certain = possible_addresses == {address_id}
    return Website(address, address_id, tuple(aliases), servers, services, is_certain) if address else None


def _list_colocated(cib: Cib) -> Iterator[list[str]]:
    """Yield the resources of each colocation that has a positive score."""
    for colocation in cib.constraints.all("rsc_colocation"):
        scores = [score for element in colocation.walk() if (score := element.get("score"))]
        if any(score != "0" and not score.startswith("-") for score in scores):
            in_sets = [element.id for element in colocation.walk() if element.tag == "resource_ref"]
            yield in_sets or [colocation.get("rsc") or "", colocation.get("with-rsc") or ""]


def select_required_parts(
    members: Mapping[str, ServicePart | None], enabled: Collection[str]
) -> tuple[ServicePart, ...]:
    """Return the members that must run for a resource to be up, or none if an agent is missing (None).

    A disabled member of a group also stops those after it. The group can do without them only if they include no
    server, address or data, and a known server remains.
    """
    installed = {name: part for name, part in members.items() if part}
    servers = {name for name, part in installed.items() if is_server(part.instances[0]["#type"])}
    essential = servers | {name for name, part in installed.items() if part.kind is not ServicePartKind.PROGRAM}
    remaining = list(takewhile(enabled.__contains__, members))
    works_without_rest = servers and essential.issubset(remaining)
    required = remaining if works_without_rest else list(members)
    if any(name not in installed for name in required):
        return ()
    parts = tuple(installed[name] for name in required)
    # Members without clients count only if the resource has no others.
    return tuple(part for part in parts if part.has_clients) or parts


def find_services(world: World) -> tuple[Service, ...]:
    """Return the services that are currently available, each with its running parts."""
    cib = get_current_cib(world)
    if cib is None:
        return ()
    candidates = [_build_service(world, element, cib) for element in cib.resources.children]
    return tuple(service for service in candidates if service is not None)


def find_unserved(world: World) -> tuple[str, ...]:
    """Return the names of the configured services that are unavailable without having been stopped deliberately."""
    cib = get_current_cib(world)
    if cib is None:
        return ()
    served = {service.name for service in find_services(world)}
    served_or_stopped = served | find_stopped_ids(cib, int(world.now), world.timezone)
    down = (element for element in cib.resources.children if element.id not in served_or_stopped)
    # A resource without parts that have clients, such as a fence device, is not a service.
    return tuple(element.id for element in down if _list_client_parts(world, element, cib))


def find_missing_members(world: World, services: Iterable[Service]) -> tuple[str, ...]:
    """Return the inactive primitives of running services.

    Group members that are inactive because they or an earlier member were deliberately stopped are omitted.
    """
    cib = get_current_cib(world)
    if cib is None:
        return ()
    running = {service.name: {part.id for part in service.parts} for service in services}
    leaves = unpack_cached(cib, int(world.now), world.timezone).leaves()
    stopped = {leaf.configured_id for leaf in leaves if leaf.target_role is Role.STOPPED}
    missing: list[str] = []
    for element in (element for element in cib.resources.children if element.id in running):
        members = (primitive.id for primitive in element.walk() if primitive.tag == "primitive")
        expected = set(takewhile(lambda name: name not in stopped, members))
        inactive = expected - running[element.id]
        missing += (part.id for part in _list_client_parts(world, element, cib) if part.id in inactive)
    return tuple(missing)


def find_stopped_ids(cib: Cib, now: int, timezone: str = "UTC") -> set[str]:
    """Return the ids of the top-level resources that are stopped by target-role."""
    return {
        resource.configured_id
        for resource in unpack_cached(cib, now, timezone).resources
        if resource.target_role is Role.STOPPED
    }


def _build_service(world: World, element: Element, cib: Cib) -> Service | None:
    """Return the running parts of a top-level resource as a service, or None if no client could use it."""
    machines = [machine for machine in world.machines.values() if machine.on]
    parts = [part for part in _list_client_parts(world, element, cib) if _is_running(part, machines)]
    web_hosts = [
        machine for machine in machines if any(part.is_web_server and part.is_running(machine) for part in parts)
    ]
    is_firewalled = web_hosts and all(find_blocked_port(machine) for machine in web_hosts)
    if not parts or is_firewalled:
        return None
    clone = element.tag in ("clone", "master", "bundle")
    promoted_count = sum(any(part.is_promoted(machine) for part in parts) for machine in machines)
    clone_max = read_clone_max(element, cib, int(world.now), world.timezone)
    return Service(element.id, tuple(parts), clone, promoted_count, clone_max)


def read_clone_max(element: Element, cib: Cib, now: int, timezone: str) -> int | None:
    """Return the ``clone-max`` of a top-level resource, or None if it is not a clone or the option is unset."""
    if element.tag != "clone" or not any(child.get("name") == "clone-max" for child in element.walk()):
        return None
    resources = unpack_cached(cib, now, timezone).resources
    return next((clone.clone_max for clone in resources if isinstance(clone, Clone) and clone.id == element.id), None)


def _is_running(part: ServicePart, machines: Collection[Machine]) -> bool:
    return any(part.is_running(machine) for machine in machines)


def _list_client_parts(world: World, element: Element, cib: Cib) -> list[ServicePart]:
    """Return the primitives of a top-level resource that are installed and have clients."""
    inside = {primitive.id for primitive in element.walk() if primitive.tag == "primitive"}
    unique = read_unique_instances(cib, int(world.now), world.timezone)
    parts = (
        read_part(world, cib, primitive, unique.get(primitive.id, ()))
        for primitive in list_primitives(cib)
        if primitive.id in inside
    )
    return [part for part in parts if part is not None and part.has_clients]


def read_part(world: World | Simulation, cib: Cib, primitive: Element, instances: Sequence[str]) -> ServicePart | None:
    """Look up the agent and parameters of a primitive. Return None if the agent is not installed."""
    standard, provider, type_ = read_agent_names(primitive)
    agent = find_agent(standard, provider, type_, world.stub_agents)
    parameters = list_instance_parameters(read_parameters(primitive, cib.configuration), instances)
    if agent is None:
        return None
    has_clients = standard != "stonith" and type_ not in MONITORING_AGENTS and not agent.in_executor
    kind = _classify_part(type_, parameters[0])
    by_node = read_parameters_by_node(world, primitive, cib, instances)
    is_web_server = type_.startswith(WEB_AGENT_PREFIXES)
    return ServicePart(primitive.id, agent, parameters, kind, has_clients, is_web_server, by_node)


def _classify_part(type_: str, parameters: Mapping[str, str]) -> ServicePartKind:
    if type_ in ADDRESS_AGENTS:
        return ServicePartKind.ADDRESS
    allows_concurrent_mounts = type_ == "Filesystem" and parameters.get("fstype") in CLUSTER_AWARE
    if (type_ in STORAGE_AGENTS and not allows_concurrent_mounts) or type_.lower().startswith(DATABASE_AGENT_PREFIXES):
        return ServicePartKind.DATA
    return ServicePartKind.PROGRAM


def is_server(type_: str) -> bool:
    """Return whether an agent type or unit name is known to run a program that clients connect to."""
    return type_.lower().startswith(SERVER_AGENT_PREFIXES + DATABASE_AGENT_PREFIXES)


def find_blocked_port(machine: Machine) -> str:
    """Return a port of the web servers if the firewall blocks them all (a proxy needs only one open), else ""."""
    processes = machine.processes.by_pid.values() if machine.chains else ()  # Without chains, there is no firewall.
    sockets = (socket for process in processes if "server" in process.data for socket in process.data["server"].listen)
    ports = [f"{port}/tcp" for address, port in sockets if not address.startswith("127.")]
    return ports[0] if ports and all(machine.is_blocking(port, CLIENT_ADDRESS) for port in ports) else ""


class ServingPrimitives(NamedTuple):
    """The IDs of the serving primitives, unique instances, and promoted instances on one machine."""

    serving: frozenset[str] = frozenset()
    promoted: frozenset[str] = frozenset()
    storage_fenced: bool = False
    instances: frozenset[str] = frozenset()
    is_firewalled: bool = False


class PartActivity(NamedTuple):
    """What a part does on a machine where it serves. A web server can serve without its main process running."""

    is_running: bool
    is_promoted: bool
    unique_instances: list[str]


def inspect_part(machine: Machine, part: ServicePart) -> PartActivity | None:
    """Return what a part does on a machine, or None if it does not serve there."""
    if not machine.on or not part.is_serving(machine):
        return None
    return PartActivity(part.is_running(machine), part.is_promoted(machine), part.list_unique_instances(machine))


def read_activity(machine: Machine, parts: Iterable[ServicePart]) -> ServingPrimitives:
    """Return the primitives that are actually serving on a machine, regardless of the status in the CIB."""
    return combine_activity(machine, {part.id: found for part in parts if (found := inspect_part(machine, part))})


def combine_activity(machine: Machine, serving: Mapping[str, PartActivity]) -> ServingPrimitives:
    """Return the result of `read_activity`, given the parts that serve on the machine."""
    if not machine.on:
        return ServingPrimitives()
    promoted = frozenset(name for name, part in serving.items() if part.is_promoted)
    instances = frozenset(name for part in serving.values() for name in part.unique_instances)
    is_firewalled = bool(find_blocked_port(machine))
    return ServingPrimitives(frozenset(serving), promoted, machine.storage_fenced, instances, is_firewalled)


def assess_service(
    service: Service, activity: Mapping[str, ServingPrimitives], unplugged: Collection[str]
) -> ServiceState:
    """Determine which machines provide a service.

    A machine provides it if it is connected to the network and runs all of its parts or, for a promotable clone, a
    promoted instance. The service is available if there is such a machine, unless two machines hold the same address
    or write the same data. A machine that is fenced from storage can neither read nor write data. A clone is active
    twice if it exceeds ``clone-max``, or if a globally unique instance runs on two machines. A web server also needs
    a port that the firewall leaves open.
    """
    connected = tuple(name for name in activity if name not in unplugged)
    if service.promoted:
        return _assess_promotable(service, activity, connected)
    has_data = any(part.kind is ServicePartKind.DATA for part in service.parts)
    usable = tuple(name for name, state in activity.items() if not (has_data and state.storage_fenced))
    providers = tuple(name for name in connected if name in usable and _can_provide(service, activity[name]))
    for kind in ServicePartKind:  # The most harmful kind comes first.
        # An unplugged machine can still write to a shared disk.
        candidates = usable if kind is ServicePartKind.DATA else connected
        if holders := _find_excess_holders(service, kind, activity, candidates):
            return ServiceState(providers, kind, holders)
    return ServiceState(providers)


def _assess_promotable(
    service: Service, activity: Mapping[str, ServingPrimitives], connected: Collection[str]
) -> ServiceState:
    """Assess a promotable clone. Too many promoted instances write conflicting data, even if they are unplugged."""
    part_ids = {part.id for part in service.parts}
    promoted = tuple(name for name, state in activity.items() if part_ids & state.promoted)
    providers = tuple(name for name in promoted if name in connected)
    if len(promoted) > service.promoted:
        return ServiceState(providers, ServicePartKind.DATA, promoted)
    return ServiceState(providers)


def _find_excess_holders(
    service: Service, kind: ServicePartKind, activity: Mapping[str, ServingPrimitives], machines: Collection[str]
) -> tuple[str, ...]:
    """Return the machines that run the first part of this kind that is active too often, if there is one."""
    limit = service.clone_max if service.clone else 1
    for part in service.parts:
        if part.kind is not kind:
            continue
        holders = tuple(name for name in machines if part.id in activity[name].serving)
        if limit is not None and len(holders) > limit:
            return holders
        unique_instances = part.instances[1:]
        for parameters in unique_instances:
            holders = tuple(name for name in machines if parameters["#id"] in activity[name].instances)
            if len(holders) > 1:
                return holders
    return ()


def _can_provide(service: Service, activity: ServingPrimitives) -> bool:
    """Return whether a machine runs all parts of a service, with no firewall in front of its web server."""
    if activity.is_firewalled and any(part.is_web_server for part in service.parts):
        return False
    return bool(service.parts) and all(part.id in activity.serving for part in service.parts)


def has_same_resources(old: Machine, new: Machine) -> bool:
    """Return whether two states of a machine differ only in ways that cannot affect resources, such as log lines."""
    return old is new or (
        old.power is new.power
        and old.storage_fenced == new.storage_fenced
        and old.processes is new.processes
        and old.interfaces is new.interfaces
        and old.units is new.units
        and old.chains is new.chains
        and old.files.has_same_entries(new.files, *IGNORED_DIRECTORIES)
    )


class ServiceMonitor:
    """A monitor that repeatedly assesses a fixed set of services, inspecting only the machines that have changed."""

    def __init__(self, known: Collection[Service]) -> None:
        self.services = tuple(known)
        self._parts = [part for service in known for part in service.parts]
        self._machines: dict[str, Machine] = {}
        self._activity: dict[str, ServingPrimitives] = {}
        self._network: Network | None = None
        self._last: tuple[ServiceState, ...] = ()

    def assess(self, machines: Mapping[str, Machine], network: Network) -> tuple[ServiceState, ...]:
        """Return the state of each service. The same tuple object is returned as long as nothing has changed."""
        changed = network is not self._network
        for name, machine in machines.items():
            old = self._machines.get(name)
            if old is machine:
                continue
            self._machines[name] = machine
            if old is None or not has_same_resources(old, machine):
                activity = read_activity(machine, self._parts)
                changed = changed or activity != self._activity.get(name)
                self._activity[name] = activity
        if changed:
            self._network = network
            self._last = tuple(assess_service(service, self._activity, network.unplugged) for service in self.services)
        return self._last
