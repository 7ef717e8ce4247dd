"""What can happen to a cluster: single faults, and what people ordinarily do with it.

An `Event` is a plain value; what it is as inputs of a session follows from the world in which it happens.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import combinations, product
from typing import Any, Final

from hasim.analysis.sites import sites
from hasim.cib import INFINITY, Cib
from hasim.cib.values import is_true
from hasim.i18n import join, say
from hasim.linux.machine import Power
from hasim.pacemaker.cluster_status import configuration, unpacked, view
from hasim.pacemaker.fault_targets import break_line, signal_line
from hasim.pacemaker.primitives import primitives
from hasim.pacemaker.sbd.state import storages
from hasim.pacemaker.world import World
from hasim.session.scenarios.host_requirements import Needs
from hasim.tools.quoting import typed

MOST_FAILURES: Final = 10
"""A resource is not made to fail more often than that in one go."""
EVERYWHERE: Final = "*"

_HOLDS: Final = frozenset({"power-off", "site-off", "broken", "unplug", "unreachable", "standby"})
_FREES: Final = frozenset({"power-on", "plug", "reachable", "online"})


@dataclass(frozen=True, slots=True, order=True)
class Event:
    """One thing that happens. `node` is where, `other` the other end, host, process or resource; `times` how often.

    What happens to a whole site has its name in `other`, and its machines `among`.
    """

    kind: str
    node: str = ""
    other: str = ""
    times: int = 1
    among: tuple[str, ...] = ()

    def text(self, lang: str) -> str:
        """What happens, as a sentence without its end."""
        kind = "fails-often" if self.kind == "fails" and self.times > 1 else self.kind
        among = join(list(self.among), lang)
        return say(f"check.event.{kind}", lang, node=self.node, other=self.other, times=self.times, among=among)

    @property
    def key(self) -> str:
        """The event in a word that stays the same: ``power-off:node1``."""
        times = str(self.times) if self.times > 1 else ""
        return ":".join(word for word in (self.kind, self.node, self.other, times) if word)

    @property
    def names(self) -> frozenset[str]:
        """The machines that it names; hosts, processes and resources may be among them."""
        return frozenset({self.node, self.other, *self.among})

    @property
    def fault(self) -> bool:
        """Whether it happens by itself; the others are what people do."""
        return self.kind not in _COMMANDS and self.kind not in _FREES | {"heal", "host-up", "reboot"}

    def held(self, before: frozenset[str]) -> frozenset[str]:
        """The machines that nobody expects to serve: people or faults keep them from it. `before`: those until now."""
        if self.kind == "maintenance-on":
            return before | {EVERYWHERE}
        if self.kind == "maintenance-off":
            return before - {EVERYWHERE}
        if self.kind in _HOLDS:
            return before | {self.node, *self.among} - {""}
        return before - {self.node} if self.kind in _FREES else before


def deeds(world: World, event: Event) -> Sequence[Mapping[str, Any]]:
    """The event as inputs of a session, all at the same moment; none where it makes no sense in this world."""
    if event.kind == "site-off":
        return [{"fault": "power-off", "node": name} for name in event.among]
    if event.kind == "site-cut":
        rest = [name for name in world.nodes if name not in event.among]
        return [{"fault": "cut", "between": [one, other]} for one in event.among for other in rest]
    found = _deed(world, event)
    return [found] if found is not None else []


def _deed(world: World, event: Event) -> Mapping[str, Any] | None:
    """The same for what happens in one place."""
    kind, node, other = event.kind, event.node, event.other
    match kind:
        case "power-off" | "power-on" | "broken" | "unplug" | "plug":
            return {"fault": kind, "node": node}
        case "cut" | "heal":
            return {"fault": kind, "between": [node, other]}
        case "unreachable" | "reachable":
            return {"fault": kind, "node": node, "host": other}
        case "host-down" | "host-up":
            return {"fault": kind, "host": other}
        case "reboot":
            return {"at": node, "run": "systemctl reboot"} if world.machines[node].on else None
        case "killed":
            machine = world.machines[node]
            process = next(iter(machine.processes.named(other)), None)
            return {"at": node, "run": signal_line(process, machine, "9")} if process is not None else None
        case "fails":
            known = configuration(world)
            found = next((one for one in primitives(known) if one.id == other), None) if known is not None else None
            line = break_line(found, node, world) if found is not None else None
            return {"at": node, "run": line} if line else None
    at = _member(world, node)
    return {"at": at, "run": typed(*_COMMANDS[kind], *_object(event))} if at else None


_COMMANDS: Final = {
    "standby": ("crm_standby", "--update", "on", "--node"),
    "online": ("crm_standby", "--update", "off", "--node"),
    "move": ("crm_resource", "--move", "--resource"),
    "clear": ("crm_resource", "--clear", "--resource"),
    "cleanup": ("crm_resource", "--cleanup", "--resource"),
    "maintenance-on": ("crm_attribute", "--name", "maintenance-mode", "--update", "true"),
    "maintenance-off": ("crm_attribute", "--name", "maintenance-mode", "--update", "false"),
}


def _object(event: Event) -> tuple[str, ...]:
    if event.kind in ("standby", "online"):
        return (event.node,)
    return (event.other,) if event.other else ()


def _member(world: World, wanted: str) -> str:
    """The node where an administrator would type: the one that it is about, else the first that answers."""
    known = [name for name in world.nodes if view(world, name) is not None]
    return wanted if wanted in known else next(iter(known), "")


# -- single faults ---------------------------------------------------------------------------------------------------


def faults(world: World) -> Iterator[Event]:
    """Every fault of a machine, of the network, and of a resource as often as its threshold allows."""
    up = [name for name in world.nodes if world.machines[name].power is not Power.OFF]
    network = world.network
    for name in up:
        yield Event("power-off", name)
    if fences(world):  # which could start it again; otherwise it does not matter why a machine is off
        for name in up:
            yield Event("broken", name)
    for name in up:
        if name not in network.unplugged:
            yield Event("unplug", name)
    for one, other in combinations(up, 2):
        if network.joined(one, other):
            yield Event("cut", one, other)
    for host in hosts(world):
        yield Event("host-down", other=host)
    for host in hosts(world):
        for name in up:
            if network.host_answers(name, host):
                yield Event("unreachable", name, host)
    yield from _site_faults(world, up)
    for resource, name, threshold in _running(world):
        yield Event("fails", name, resource, threshold)


def _site_faults(world: World, up: Sequence[str]) -> Iterator[Event]:
    """A site loses power, or the others."""
    cuts = set()
    for place, members in sites(configuration(world), world.nodes).items():
        on = tuple(name for name in members if name in up)
        if len(on) < 2:
            continue
        yield Event("site-off", other=place, among=on)
        parts = frozenset({frozenset(on), frozenset(up).difference(on)})
        if parts not in cuts and all(world.network.joined(*pair) for pair in product(*parts)):
            cuts.add(parts)
            yield Event("site-cut", other=place, among=on)


def fences(world: World) -> bool:
    """Whether a failed machine is switched off here: there is a device, and it may be used."""
    known = configuration(world)
    if known is None or not any(one.get("class") == "stonith" for one in primitives(known)):
        return False
    return unpacked(known, int(world.now), world.timezone).options.fencing_enabled


def small_faults(world: World) -> Iterator[Event]:
    """What a cluster is there to mend: a resource that fails once, a daemon that dies, a machine that boots."""
    for resource, name, threshold in _running(world):
        if threshold > 1:
            yield Event("fails", name, resource)
    for name in world.nodes:
        if world.machines[name].on:
            yield Event("reboot", name)
    for name in world.nodes:
        for process in daemons(world, name):
            yield Event("killed", name, process)


def hosts(world: World) -> list[str]:
    """The other hosts that the cluster needs and that answer: who is pinged, fence devices, and storages of SBD."""
    known = configuration(world)
    asked = {*(Needs(known).hosts if known is not None else ()), *storages(world).values()}
    return sorted(host for host in asked if host in world.network.hosts and host not in world.network.down)


def daemons(world: World, node: str) -> list[str]:
    """The names of the node's cluster daemons that run."""
    stack, machine = world.stacks[node], world.machines[node]
    if not machine.on:
        return []
    numbers = [one.pid for one in (stack.sbd, stack.corosync) if one is not None]
    numbers += [stack.launcher.pid, *stack.launcher.children.values()] if stack.launcher is not None else []
    numbers += [stack.remoted.pid] if stack.remoted is not None else []
    found = (machine.process(number) for number in numbers)
    return list(dict.fromkeys(process.name for process in found if process is not None))


def _running(world: World) -> Iterator[tuple[str, str, int]]:
    """Each (primitive, machine where it truly runs, failures until it has to leave); 1 where there is no such limit."""
    known = configuration(world)
    if known is None:
        return
    limits = _thresholds(known, int(world.now), world.timezone)
    for one in primitives(known):
        for name in world.machines:
            if world.machines[name].on and break_line(one, name, world) is not None:
                yield one.id, name, limits.get(one.id, 1)


def _thresholds(known: Cib, now: int, timezone: str) -> dict[str, int]:
    leaves = unpacked(known, now, timezone).leaves()
    found = {leaf.configured_id: leaf.migration_threshold for leaf in leaves}
    return {name: min(count, MOST_FAILURES) for name, count in found.items() if 0 < count < INFINITY}


# -- what people do --------------------------------------------------------------------------------------------------


def steps(world: World, services: Collection[str]) -> Iterator[Event]:
    """What people ordinarily do: take a machine out and back in, move a service, clean up, mend what is broken."""
    yield from _mending(world)
    node = _member(world, "")
    seen = view(world, node) if node else None
    known = configuration(world)
    if seen is None or known is None:
        return
    for name, state in seen.nodes.items():
        if name in world.nodes and state in ("online", "standby"):
            yield Event("online" if state == "standby" else "standby", name)
    moved = {one.get("rsc") for one in known.constraints.children if one.id.startswith("cli-")}
    for service in services:
        yield Event("clear" if service in moved else "move", other=service)
    for resource in seen.failcounts:
        yield Event("cleanup", other=resource)
    options = (pair for block in known.crm_config.children for pair in block.children)
    waits = any(pair.get("name") == "maintenance-mode" and is_true(pair.get("value")) for pair in options)
    yield Event("maintenance-off" if waits else "maintenance-on")


def _mending(world: World) -> Iterator[Event]:
    network = world.network
    for name in world.nodes:
        if world.machines[name].power is Power.OFF:
            yield Event("power-on", name)
        if name in network.unplugged:
            yield Event("plug", name)
    for one, other in sorted(sorted(each) for each in network.cuts):
        yield Event("heal", one, other)
    for host in sorted(network.down):
        yield Event("host-up", other=host)
    for name, host in sorted(network.unreachable):
        yield Event("reachable", name, host)
