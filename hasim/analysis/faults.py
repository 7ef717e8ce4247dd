"""What can happen to a cluster: single faults, and what people ordinarily do with it.

An `Disturbance` is a plain value; what it is as inputs of a session follows from the world in which it happens.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import combinations, product
from typing import Any, Final

from hasim.cib import INFINITY, Cib
from hasim.cib.values import is_true
from hasim.i18n import format_list, translate
from hasim.linux.machine import PowerState
from hasim.linux.shell_quoting import quote_command
from hasim.pacemaker.cluster_status import get_current_cib, read_status, unpack_cached
from hasim.pacemaker.fault_targets import build_break_command, build_signal_command
from hasim.pacemaker.primitives import list_primitives
from hasim.pacemaker.sbd.state import list_sbd_storage
from hasim.pacemaker.world import World
from hasim.session.scenarios.host_requirements import HostRequirements

_SITE_ATTRIBUTE: Final = re.compile(
    r"(?:^|[-_.])(?:site|data-?cent(?:er|re)|dc|zone|az|region|location|building|room|rack)$", re.I
)
"""Names of node attributes that say where a machine stands. Others, such as a role, say nothing of that."""


def find_sites(known: Cib | None, machines: Collection[str]) -> Mapping[str, tuple[str, ...]]:
    """The machines of each place, by ``attribute=value``: where several of them stand, but not all."""
    found: dict[str, list[str]] = defaultdict(list)
    for node in known.nodes.all("node") if known is not None else ():
        pairs = (pair for block in node.all("instance_attributes") for pair in block.all("nvpair"))
        for pair in pairs:
            if _SITE_ATTRIBUTE.search(pair.get("name") or "") and node.get("uname") in machines:
                found[f"{pair.get('name')}={pair.get('value')}"].append(node.get("uname") or "")
    return {place: tuple(names) for place, names in found.items() if 1 < len(names) < len(machines)}


MAX_FAILURES: Final = 10
"""A resource is not made to fail more often than that in one go."""
ALL_NODES: Final = "*"

_EXCLUDING_KINDS: Final = frozenset({"power-off", "site-off", "broken", "unplug", "unreachable", "standby"})
_RESTORING_KINDS: Final = frozenset({"power-on", "plug", "reachable", "online"})


@dataclass(frozen=True, slots=True, order=True)
class Disturbance:
    """One thing that happens. `node` is where, `other` the other end, host, process or resource; `times` how often.

    What happens to a whole site has its name in `other`, and its machines `among`.
    """

    kind: str
    node: str = ""
    other: str = ""
    times: int = 1
    site_nodes: tuple[str, ...] = ()

    def describe(self, lang: str) -> str:
        """What happens, as a sentence without its end."""
        kind = "fails-often" if self.kind == "fails" and self.times > 1 else self.kind
        among = format_list(list(self.site_nodes), lang)
        return translate(f"check.event.{kind}", lang, node=self.node, other=self.other, count=self.times, among=among)

    @property
    def key(self) -> str:
        """The event in a word that stays the same: ``power-off:node1``."""
        times = str(self.times) if self.times > 1 else ""
        return ":".join(word for word in (self.kind, self.node, self.other, times) if word)

    @property
    def names(self) -> frozenset[str]:
        """The machines that it names; hosts, processes and resources may be among them."""
        return frozenset({self.node, self.other, *self.site_nodes})

    @property
    def is_fault(self) -> bool:
        """Whether it happens by itself; the others are what people do."""
        return self.kind not in _COMMANDS and self.kind not in _RESTORING_KINDS | {"heal", "host-up", "reboot"}

    def update_excluded(self, before: frozenset[str]) -> frozenset[str]:
        """The machines that nobody expects to serve: people or faults keep them from it. `before`: those until now."""
        if self.kind == "maintenance-on":
            return before | {ALL_NODES}
        if self.kind == "maintenance-off":
            return before - {ALL_NODES}
        if self.kind in _EXCLUDING_KINDS:
            return before | {self.node, *self.site_nodes} - {""}
        return before - {self.node} if self.kind in _RESTORING_KINDS else before


def build_inputs(world: World, event: Disturbance) -> Sequence[Mapping[str, Any]]:
    """The event as inputs of a session, all at the same moment; none where it makes no sense in this world."""
    if event.kind == "site-off":
        return [{"fault": "power-off", "node": name} for name in event.site_nodes]
    if event.kind == "site-cut":
        rest = [name for name in world.nodes if name not in event.site_nodes]
        return [{"fault": "cut", "between": [one, other]} for one in event.site_nodes for other in rest]
    found = _build_input(world, event)
    return [found] if found is not None else []


def _build_input(world: World, event: Disturbance) -> Mapping[str, Any] | None:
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
            process = next(iter(machine.processes.find_by_name(other)), None)
            return {"at": node, "run": build_signal_command(process, machine, "9")} if process is not None else None
        case "fails":
            known = get_current_cib(world)
            found = (
                next((one for one in list_primitives(known) if one.id == other), None) if known is not None else None
            )
            line = build_break_command(found, node, world) if found is not None else None
            return {"at": node, "run": line} if line else None
    at = _choose_admin_node(world, node)
    return {"at": at, "run": quote_command(*_COMMANDS[kind], *_list_arguments(event))} if at else None


_COMMANDS: Final = {
    "standby": ("crm_standby", "--update", "on", "--node"),
    "online": ("crm_standby", "--update", "off", "--node"),
    "move": ("crm_resource", "--move", "--resource"),
    "clear": ("crm_resource", "--clear", "--resource"),
    "cleanup": ("crm_resource", "--cleanup", "--resource"),
    "maintenance-on": ("crm_attribute", "--name", "maintenance-mode", "--update", "true"),
    "maintenance-off": ("crm_attribute", "--name", "maintenance-mode", "--update", "false"),
}


def _list_arguments(event: Disturbance) -> tuple[str, ...]:
    if event.kind in ("standby", "online"):
        return (event.node,)
    return (event.other,) if event.other else ()


def _choose_admin_node(world: World, wanted: str) -> str:
    """The node where an administrator would type: the one that it is about, else the first that answers."""
    known = [name for name in world.nodes if read_status(world, name) is not None]
    return wanted if wanted in known else next(iter(known), "")


# -- single faults ---------------------------------------------------------------------------------------------------


def iter_major_faults(world: World) -> Iterator[Disturbance]:
    """Every fault of a machine, of the network, and of a resource as often as its threshold allows."""
    up = [name for name in world.nodes if world.machines[name].power is not PowerState.OFF]
    network = world.network
    for name in up:
        yield Disturbance("power-off", name)
    if has_fencing(world):  # which could start it again; otherwise it does not matter why a machine is off
        for name in up:
            yield Disturbance("broken", name)
    for name in up:
        if name not in network.unplugged:
            yield Disturbance("unplug", name)
    for one, other in combinations(up, 2):
        if network.is_connected(one, other):
            yield Disturbance("cut", one, other)
    for host in list_required_hosts(world):
        yield Disturbance("host-down", other=host)
    for host in list_required_hosts(world):
        for name in up:
            if network.is_host_reachable(name, host):
                yield Disturbance("unreachable", name, host)
    yield from _iter_site_faults(world, up)
    for resource, name, threshold in _iter_running_resources(world):
        yield Disturbance("fails", name, resource, threshold)


def _iter_site_faults(world: World, up: Sequence[str]) -> Iterator[Disturbance]:
    """A site loses power, or the others."""
    cuts = set()
    for place, members in find_sites(get_current_cib(world), world.nodes).items():
        on = tuple(name for name in members if name in up)
        if len(on) < 2:
            continue
        yield Disturbance("site-off", other=place, site_nodes=on)
        parts = frozenset({frozenset(on), frozenset(up).difference(on)})
        if parts not in cuts and all(world.network.is_connected(*pair) for pair in product(*parts)):
            cuts.add(parts)
            yield Disturbance("site-cut", other=place, site_nodes=on)


def has_fencing(world: World) -> bool:
    """Whether a failed machine is switched off here: there is a device, and it may be used."""
    known = get_current_cib(world)
    if known is None or not any(one.get("class") == "stonith" for one in list_primitives(known)):
        return False
    return unpack_cached(known, int(world.now), world.timezone).options.fencing_enabled


def iter_minor_faults(world: World) -> Iterator[Disturbance]:
    """What a cluster is there to mend: a resource that fails once, a daemon that dies, a machine that boots."""
    for resource, name, threshold in _iter_running_resources(world):
        if threshold > 1:
            yield Disturbance("fails", name, resource)
    for name in world.nodes:
        if world.machines[name].on:
            yield Disturbance("reboot", name)
    for name in world.nodes:
        for process in list_daemons(world, name):
            yield Disturbance("killed", name, process)


def list_required_hosts(world: World) -> list[str]:
    """The other hosts that the cluster needs and that answer: who is pinged, fence devices, and storages of SBD."""
    known = get_current_cib(world)
    asked = {*(HostRequirements(known).hosts if known is not None else ()), *list_sbd_storage(world).values()}
    return sorted(host for host in asked if host in world.network.hosts and host not in world.network.down)


def list_daemons(world: World, node: str) -> list[str]:
    """The names of the node's cluster daemons that run."""
    stack, machine = world.stacks[node], world.machines[node]
    if not machine.on:
        return []
    numbers = [one.pid for one in (stack.sbd, stack.corosync) if one is not None]
    numbers += [stack.launcher.pid, *stack.launcher.children.values()] if stack.launcher is not None else []
    numbers += [stack.remoted.pid] if stack.remoted is not None else []
    found = (machine.find_process(number) for number in numbers)
    return list(dict.fromkeys(process.name for process in found if process is not None))


def _iter_running_resources(world: World) -> Iterator[tuple[str, str, int]]:
    """Each (primitive, machine where it truly runs, failures until it has to leave); 1 where there is no such limit."""
    known = get_current_cib(world)
    if known is None:
        return
    limits = _read_thresholds(known, int(world.now), world.timezone)
    for one in list_primitives(known):
        for name in world.machines:
            if world.machines[name].on and build_break_command(one, name, world) is not None:
                yield one.id, name, limits.get(one.id, 1)


def _read_thresholds(known: Cib, now: int, timezone: str) -> dict[str, int]:
    leaves = unpack_cached(known, now, timezone).leaves()
    found = {leaf.configured_id: leaf.migration_threshold for leaf in leaves}
    return {name: min(count, MAX_FAILURES) for name, count in found.items() if 0 < count < INFINITY}


# -- what people do --------------------------------------------------------------------------------------------------


def iter_admin_actions(world: World, services: Collection[str]) -> Iterator[Disturbance]:
    """What people ordinarily do: take a machine out and back in, move a service, clean up, mend what is broken."""
    yield from _iter_repairs(world)
    node = _choose_admin_node(world, "")
    seen = read_status(world, node) if node else None
    known = get_current_cib(world)
    if seen is None or known is None:
        return
    for name, state in seen.nodes.items():
        if name in world.nodes and state in ("online", "standby"):
            yield Disturbance("online" if state == "standby" else "standby", name)
    moved = {one.get("rsc") for one in known.constraints.children if one.id.startswith("cli-")}
    for service in services:
        yield Disturbance("clear" if service in moved else "move", other=service)
    for resource in seen.failcounts:
        yield Disturbance("cleanup", other=resource)
    options = (pair for block in known.crm_config.children for pair in block.children)
    waits = any(pair.get("name") == "maintenance-mode" and is_true(pair.get("value")) for pair in options)
    yield Disturbance("maintenance-off" if waits else "maintenance-on")


def _iter_repairs(world: World) -> Iterator[Disturbance]:
    network = world.network
    for name in world.nodes:
        if world.machines[name].power is PowerState.OFF:
            yield Disturbance("power-on", name)
        if name in network.unplugged:
            yield Disturbance("plug", name)
    for one, other in sorted(sorted(each) for each in network.cuts):
        yield Disturbance("heal", one, other)
    for host in sorted(network.down):
        yield Disturbance("host-up", other=host)
    for name, host in sorted(network.unreachable):
        yield Disturbance("reachable", name, host)
