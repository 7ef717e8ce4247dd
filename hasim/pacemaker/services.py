"""What users have of a cluster: its services, and who truly serves them.

A service is a resource as a person speaks of it: a group, a clone, or a primitive in neither. Fence devices and agents
that only watch the cluster serve nobody.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass
from enum import StrEnum
from typing import Final

from hasim.cib import Cib, Element
from hasim.linux.machine import Machine
from hasim.linux.network import Network
from hasim.pacemaker.agents import find
from hasim.pacemaker.agents.agent import Agent
from hasim.pacemaker.agents.filesystem import CLUSTER_AWARE
from hasim.pacemaker.references import parameters_of, primitives
from hasim.pacemaker.scheduler.roles import Role
from hasim.pacemaker.view import configuration, unpacked
from hasim.pacemaker.world import World

WATCHERS: Final = frozenset(
    {
        *("ping", "pingd", "ifspeed", "attribute", "SysInfo", "ClusterMon", "MailTo"),
        *("HealthCPU", "HealthIOWait", "HealthSMART"),
    }
)
"""Types of agents that tell the cluster, or its administrators, something."""
ADDRESSES: Final = frozenset({"IPaddr2", "IPaddr", "IPv6addr", "IPsrcaddr"})
STORAGE: Final = frozenset({"Filesystem", "LVM", "LVM-activate", "ZFS", "Raid1", "VirtualDomain", "Xen"})
"""Types of agents that let a machine write to a disk which others may reach too."""
ASIDE: Final = ("/var/log/", "/var/lib/pacemaker/")
"""Where files change all the time that no resource lives by."""
DATABASES: Final = ("mysql", "mariadb", "pgsql", "postgresql", "oracle", "db2", "sybase", "sapdatabase", "mongod")
"""How the types of agents begin whose programs write data of their own."""


class Kind(StrEnum):
    """What it is that runs on two machines: data that both write, an address that both answer for, or a program."""

    DATA = "data"
    ADDRESS = "address"
    PROGRAM = "program"


@dataclass(frozen=True, slots=True)
class Part:
    """A primitive of a service."""

    id: str
    agent: Agent
    parameters: Mapping[str, str]
    kind: Kind


@dataclass(frozen=True, slots=True)
class Service:
    """A service with the parts that it needs. A clone runs on several machines, `promoted` on so many of them."""

    name: str
    parts: tuple[Part, ...]
    clone: bool = False
    promoted: int = 0


@dataclass(frozen=True, slots=True)
class Served:
    """Who serves a service at a moment: the machines where users find it, and what runs on more of them than may be."""

    by: tuple[str, ...] = ()
    twice: Kind | None = None
    holders: tuple[str, ...] = ()

    @property
    def well(self) -> bool:
        """Whether users get what they ask for."""
        return bool(self.by) and self.twice not in (Kind.ADDRESS, Kind.DATA)


def services(world: World) -> tuple[Service, ...]:
    """The services that are served now, each with the parts that run."""
    known = configuration(world)
    found = [_service(world, element, known) for element in known.resources.children] if known is not None else []
    return tuple(each for each in found if each is not None)


def silent(world: World) -> tuple[str, ...]:
    """The names of those that are configured and served by nobody now, unless somebody has stopped them."""
    known, served = configuration(world), {each.name for each in services(world)}
    if known is None:
        return ()
    served |= stopped(known, int(world.now), world.timezone)
    return tuple(one.id for one in known.resources.children if one.id not in served and _parts(world, one, known))


def stopped(known: Cib, now: int, timezone: str = "UTC") -> set[str]:
    """What somebody has stopped (target-role), by its ids."""
    return {one.configured_id for one in unpacked(known, now, timezone).resources if one.target_role is Role.STOPPED}


def _service(world: World, element: Element, known: Cib) -> Service | None:
    machines = [one for one in world.machines.values() if one.on]
    parts = [part for part in _parts(world, element, known) if _runs(part, machines)]
    if not parts:
        return None
    clone = element.tag in ("clone", "master", "bundle")
    promoted = sum(any(part.agent.promoted(one, part.parameters) for part in parts) for one in machines)
    return Service(element.id, tuple(parts), clone, promoted)


def _runs(part: Part, machines: Collection[Machine]) -> bool:
    return any(part.agent.running(machine, part.parameters) for machine in machines)


def _parts(world: World, element: Element, known: Cib) -> list[Part]:
    inside = {one.id for one in element.walk() if one.tag == "primitive"}
    found = []
    for one in primitives(known):
        type_ = one.get("type") or ""
        if one.id not in inside or one.get("class") == "stonith" or type_ in WATCHERS:
            continue
        agent = find(one.get("class") or "", one.get("provider") or "", type_, world.stand_ins)
        if agent is not None and not agent.in_executor:
            parameters = parameters_of(one)
            found.append(Part(one.id, agent, parameters, _kind(type_, parameters)))
    return found


def _kind(type_: str, parameters: Mapping[str, str]) -> Kind:
    if type_ in ADDRESSES:
        return Kind.ADDRESS
    shared = type_ == "Filesystem" and parameters.get("fstype") in CLUSTER_AWARE
    if (type_ in STORAGE and not shared) or type_.lower().startswith(DATABASES):
        return Kind.DATA
    return Kind.PROGRAM


class Watcher:
    """Knows who serves each service, and looks again only at machines that have changed."""

    def __init__(self, known: Collection[Service]) -> None:
        self.services = tuple(known)
        self._seen: dict[str, tuple[Machine, tuple[tuple[frozenset[str], bool], ...]]] = {}
        self._network: Network | None = None
        self._last: tuple[Served, ...] = ()

    def look(self, machines: Mapping[str, Machine], network: Network) -> tuple[Served, ...]:
        """For each service who serves it now; the very same value while nothing has changed."""
        changed = network is not self._network
        for name, machine in machines.items():
            known = self._seen.get(name)
            if known is None or known[0] is not machine:
                same = known is not None and _alike(known[0], machine)
                runs = known[1] if known and same else tuple(_on(machine, service) for service in self.services)
                changed = changed or known is None or known[1] != runs
                self._seen[name] = machine, runs
        if changed:
            self._network = network
            self._last = tuple(self._served(index, network) for index in range(len(self.services)))
        return self._last

    def _served(self, index: int, network: Network) -> Served:
        service = self.services[index]
        runs = {name: seen[1][index] for name, seen in self._seen.items()}
        need = {part.id for part in service.parts}
        here = tuple(name for name in runs if name not in network.unplugged)
        if service.promoted:
            leaders = tuple(name for name, (_, leads) in runs.items() if leads)
            twice = Kind.DATA if len(leaders) > service.promoted else None
            return Served(tuple(name for name in leaders if name in here), twice, leaders if twice else ())
        by = tuple(name for name in here if runs[name][0] == need)
        if service.clone:
            return Served(by)
        for kind in Kind:
            parts = [part.id for part in service.parts if part.kind is kind]
            # A disk may be reached where no user is: for data every machine counts.
            among = tuple(runs) if kind is Kind.DATA else here
            holders = next((on for part in parts if len(on := _holding(runs, among, part)) > 1), ())
            if holders:
                return Served(by, kind, holders)
        return Served(by)


def _alike(one: Machine, other: Machine) -> bool:
    """Whether two moments of a machine differ in nothing but what was logged, so that the same runs there."""
    if one.power is not other.power or one.processes is not other.processes or one.interfaces is not other.interfaces:
        return False
    return one.files.alike(other.files, *ASIDE)


def _on(machine: Machine, service: Service) -> tuple[frozenset[str], bool]:
    """The parts of a service that run on a machine, and whether it is promoted there."""
    if not machine.on:
        return frozenset(), False
    running = [part for part in service.parts if part.agent.running(machine, part.parameters)]
    leads = bool(service.promoted) and any(part.agent.promoted(machine, part.parameters) for part in running)
    return frozenset(part.id for part in running), leads


def _holding(runs: Mapping[str, tuple[frozenset[str], bool]], among: Collection[str], part: str) -> tuple[str, ...]:
    return tuple(name for name in among if part in runs[name][0])
