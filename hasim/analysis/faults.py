"""Enumerate the faults and administrator actions that can happen to a cluster, and convert them to session inputs."""

import re
from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import combinations, product
from typing import Any, Final

from hasim.core.cib import INFINITY, Cib
from hasim.core.moves import is_clearable
from hasim.core.properties import get_flag, read_properties
from hasim.explain.live.fence_race import has_fencing
from hasim.i18n import format_list, translate
from hasim.replay.scenarios.host_requirements import HostRequirements
from hasim.simulator.linux.machine import PowerState
from hasim.simulator.linux.shell.quoting import quote_command
from hasim.simulator.stack.faults.targets import build_break_command, build_signal_command
from hasim.simulator.stack.primitive_lookup import list_primitives
from hasim.simulator.stack.sbd.state import list_sbd_storage
from hasim.simulator.stack.status.cluster_status import get_current_cib, read_status, unpack_cached
from hasim.simulator.stack.world import World

_SITE_ATTRIBUTE: Final = re.compile(
    r"(?:^|[-_.])(?:site|data-?cent(?:er|re)|dc|zone|az|region|location|building|room|rack)$", re.I
)
"""Names of node attributes that denote a physical location."""


def find_sites(cib: Cib | None, machines: Collection[str]) -> Mapping[str, tuple[str, ...]]:
    """Group nodes by a location attribute such as ``site=tokyo``. Omit sites that have one node or every node."""
    if cib is None:
        return {}
    members: dict[str, list[str]] = defaultdict(list)
    for node in cib.nodes.all("node"):
        pairs = (pair for block in node.all("instance_attributes") for pair in block.all("nvpair"))
        for pair in pairs:
            if _SITE_ATTRIBUTE.search(pair.get("name") or "") and node.get("uname") in machines:
                members[f"{pair.get('name')}={pair.get('value')}"].append(node.get("uname") or "")
    return {site: tuple(names) for site, names in members.items() if 1 < len(names) < len(machines)}


MAX_FAILURES: Final = 10
"""Upper limit on consecutive failures injected into one resource."""
ALL_NODES: Final = "*"

_EXCLUDING_KINDS: Final = frozenset({"power-off", "site-off", "broken", "unplug", "unreachable", "standby"})
_RESTORING_KINDS: Final = frozenset({"power-on", "plug", "reachable", "online"})
_OTHER_ADMIN_KINDS: Final = frozenset({"heal", "host-up", "plug-second", "reboot"})


@dataclass(frozen=True, slots=True, order=True)
class Disturbance:
    """A fault or an administrator action.

    Attributes
    ----------
    kind : str
        For example "power-off", "cut", "fails" (a resource fails), "killed" (a daemon is killed) or "standby".
    node : str
        The affected node, if any.
    other : str
        The second node, host, process, resource, or site, depending on `kind`.
    times : int
        Number of repetitions.
    site_nodes : tuple of str
        The members of the site, for "site-off" and "site-cut".

    Examples
    --------
    >>> fault = Disturbance("power-off", "node1")
    >>> fault.key, fault.describe("en")
    ('power-off:node1', 'node1 loses power')
    """

    kind: str
    node: str = ""
    other: str = ""
    times: int = 1
    site_nodes: tuple[str, ...] = ()

    def describe(self, lang: str) -> str:
        """Return a clause that describes the event in the language `lang`."""
        kind = "fails-often" if self.kind == "fails" and self.times > 1 else self.kind
        among = format_list(list(self.site_nodes), lang)
        return translate(f"check.event.{kind}", lang, node=self.node, other=self.other, count=self.times, among=among)

    @property
    def key(self) -> str:
        """A stable identifier such as ``power-off:node1``."""
        times = str(self.times) if self.times > 1 else ""
        return ":".join(word for word in (self.kind, self.node, self.other, times) if word)

    @property
    def names(self) -> frozenset[str]:
        """The names of the nodes, hosts, processes, and resources involved."""
        return frozenset({self.node, self.other, *self.site_nodes})

    @property
    def is_fault(self) -> bool:
        """Whether this is a fault rather than an administrator action."""
        return self.kind not in _COMMANDS and self.kind not in _RESTORING_KINDS | _OTHER_ADMIN_KINDS

    def update_excluded(self, excluded: frozenset[str]) -> frozenset[str]:
        """Update the `excluded` set of nodes that are not expected to serve, and return its value after this event."""
        if self.kind == "maintenance-on":
            return excluded | {ALL_NODES}
        if self.kind == "maintenance-off":
            return excluded - {ALL_NODES}
        if self.kind in _EXCLUDING_KINDS:
            return excluded | {self.node, *self.site_nodes} - {""}
        return excluded - {self.node} if self.kind in _RESTORING_KINDS else excluded


def build_inputs(world: World, event: Disturbance) -> Sequence[Mapping[str, Any]]:
    """Convert an event to simultaneous session inputs. The result is empty if the event does not apply."""
    if event.kind == "site-off":
        return [{"fault": "power-off", "node": name} for name in event.site_nodes]
    if event.kind in ("site-cut", "isolated"):
        local_nodes = event.site_nodes or (event.node,)
        remote_nodes = [name for name in world.nodes if name not in local_nodes]
        cuts = [{"fault": "cut", "between": [local, remote]} for local in local_nodes for remote in remote_nodes]
        return cuts if world.network.second is None else [*cuts, *({**cut, "link": 1} for cut in cuts)]
    data = _build_input(world, event)
    return [data] if data is not None else []


def _build_input(world: World, event: Disturbance) -> Mapping[str, Any] | None:
    """Convert an event that needs only one session input."""
    kind, node, other = event.kind, event.node, event.other
    match kind:
        case "power-off" | "power-on" | "broken" | "unplug" | "plug":
            return {"fault": kind, "node": node}
        case "unplug-second" | "plug-second":
            has_link = world.network.second is not None
            return {"fault": kind.removesuffix("-second"), "node": node, "link": 1} if has_link else None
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
            cib = get_current_cib(world)
            primitive = (
                next((element for element in list_primitives(cib) if element.id == other), None)
                if cib is not None
                else None
            )
            line = build_break_command(primitive, node, world) if primitive is not None else None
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


def _choose_admin_node(world: World, preferred: str) -> str:
    """Return the preferred node if it runs Pacemaker, or else the first node that runs Pacemaker."""
    members = [name for name in world.nodes if read_status(world, name) is not None]
    return preferred if preferred in members else next(iter(members), "")


def iter_major_faults(world: World) -> Iterator[Disturbance]:
    """Yield all node, network and site faults, and resource failures up to the migration threshold."""
    up = [name for name in world.nodes if world.machines[name].power is not PowerState.OFF]
    network = world.network
    for name in up:
        yield Disturbance("power-off", name)
    if has_fencing(world):  # Without fencing, nothing restarts a node, so "broken" would be equivalent to "power-off".
        for name in up:
            yield Disturbance("broken", name)
    for name in up:
        if name not in network.unplugged:
            yield Disturbance("unplug", name)
        if network.second is not None and name in network.second.addresses.keys() - network.second.unplugged:
            yield Disturbance("unplug-second", name)
    for first, second in combinations(up, 2):
        if network.is_connected(first, second):
            yield Disturbance("cut", first, second)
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
    """Yield the power loss and the isolation of each site."""
    cuts = set()
    for site, members in find_sites(get_current_cib(world), world.nodes).items():
        on = tuple(name for name in members if name in up)
        if len(on) < 2:
            continue
        yield Disturbance("site-off", other=site, site_nodes=on)
        parts = frozenset({frozenset(on), frozenset(up).difference(on)})
        if parts not in cuts and all(world.network.is_connected(*pair) for pair in product(*parts)):
            cuts.add(parts)
            yield Disturbance("site-cut", other=site, site_nodes=on)


def iter_minor_faults(world: World) -> Iterator[Disturbance]:
    """Yield the faults that a cluster routinely recovers from: one resource failure, a reboot, a killed daemon."""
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
    """List the reachable external hosts that the cluster uses: ping targets, fence devices, SBD storage and qnetd."""
    cib = get_current_cib(world)
    required = {*(HostRequirements(cib).hosts if cib is not None else ()), *list_sbd_storage(world).values()}
    confs = (stack.corosync.conf for stack in world.stacks.values() if stack.corosync is not None)
    required |= {conf.device.host for conf in confs if conf.device is not None}
    return sorted(host for host in required if host in world.network.hosts and host not in world.network.down)


def list_daemons(world: World, node: str) -> list[str]:
    """List the names of the cluster daemons running on a node."""
    stack, machine = world.stacks[node], world.machines[node]
    if not machine.on:
        return []
    pids = [daemon.pid for daemon in (stack.sbd, stack.corosync) if daemon is not None]
    pids += [stack.launcher.pid, *stack.launcher.children.values()] if stack.launcher is not None else []
    pids += [stack.remoted.pid] if stack.remoted is not None else []
    processes = (machine.find_process(pid) for pid in pids)
    return list(dict.fromkeys(process.name for process in processes if process is not None))


def _iter_running_resources(world: World) -> Iterator[tuple[str, str, int]]:
    """Yield (primitive, node, migration threshold) for each running resource. An unset threshold is given as 1."""
    cib = get_current_cib(world)
    if cib is None:
        return
    thresholds = _read_thresholds(cib, int(world.now), world.timezone)
    for primitive in list_primitives(cib):
        for name in world.machines:
            if world.machines[name].on and build_break_command(primitive, name, world) is not None:
                yield primitive.id, name, thresholds.get(primitive.id, 1)


def _read_thresholds(cib: Cib, now: int, timezone: str) -> dict[str, int]:
    leaves = unpack_cached(cib, now, timezone).leaves()
    thresholds = {leaf.configured_id: leaf.migration_threshold for leaf in leaves}
    return {name: min(count, MAX_FAILURES) for name, count in thresholds.items() if 0 < count < INFINITY}


def iter_admin_actions(world: World, services: Collection[str]) -> Iterator[Disturbance]:
    """Yield the applicable routine actions: repairs, standby, moves, cleanups and maintenance mode."""
    yield from iter_repairs(world)
    node = _choose_admin_node(world, "")
    status = read_status(world, node) if node else None
    cib = get_current_cib(world)
    if status is None or cib is None:
        return
    for name, state in status.nodes.items():
        if name in world.nodes and state in ("online", "standby"):
            yield Disturbance("online" if state == "standby" else "standby", name)
    moved = {constraint.get("rsc") for constraint in cib.constraints.children if is_clearable(constraint)}
    for service in services:
        yield Disturbance("clear" if service in moved else "move", other=service)
    for resource in status.failcounts:
        yield Disturbance("cleanup", other=resource)
    in_maintenance = get_flag(read_properties(cib), "maintenance-mode")
    yield Disturbance("maintenance-off" if in_maintenance else "maintenance-on")


def iter_repairs(world: World) -> Iterator[Disturbance]:
    """Yield the actions that end the current power and network faults."""
    network = world.network
    for name in world.nodes:
        if world.machines[name].power is PowerState.OFF:
            yield Disturbance("power-on", name)
        if name in network.unplugged:
            yield Disturbance("plug", name)
        if network.second is not None and name in network.second.unplugged:
            yield Disturbance("plug-second", name)
    for first, second in sorted(sorted(cut) for cut in network.cuts):
        yield Disturbance("heal", first, second)
    for host in sorted(network.down):
        yield Disturbance("host-up", other=host)
    for name, host in sorted(network.unreachable):
        yield Disturbance("reachable", name, host)
