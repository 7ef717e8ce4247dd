"""Read the fence device configuration, and select devices and executing nodes by target and topology level.

The fencer of every node registers each configured device, unless the device is disabled or location constraints ban it
from that node. A device can be used without being started; starting it only makes the cluster monitor it.
"""

import hashlib
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace

from hasim.core.cib import INFINITY, Cib, Element, is_number
from hasim.core.cib.duration import parse_duration
from hasim.core.cib.score import add
from hasim.core.cib.tree_search import select_elements
from hasim.core.resource import Primitive
from hasim.core.roles import Role
from hasim.core.scheduler.resource_attributes import get_parameters, iter_ancestry
from hasim.core.scheduler.unpack.cib import unpack_cluster
from hasim.core.scheduler.unpack.location import unpack_location
from hasim.core.scheduler.working_set import WorkingSet
from hasim.simulator.linux.time_formats import get_timezone
from hasim.simulator.stack.daemons.backlog import is_frozen
from hasim.simulator.stack.fencing.agents import (
    DEFAULT_RETRIES,
    NOT_INSTALLED,
    FenceAgent,
    FenceCall,
    MissingFenceAgent,
    is_fence_agent_missing,
)
from hasim.simulator.stack.fencing.state import FenceAttempt, FenceOperation, list_fencers
from hasim.simulator.stack.fencing.stubs import find_fence_agent
from hasim.simulator.stack.world import Simulation
from hasim.util.caching import cache_by_identity, cache_by_value
from hasim.util.posix_regex import PatternError, compile_pattern


@dataclass(frozen=True, slots=True)
class FenceDevice:
    """A configured fence device with its parameters."""

    id: str
    type: str
    parameters: Mapping[str, str] = field(default_factory=dict)
    banned: frozenset[str] = frozenset()
    """The nodes on which the device must not be used."""
    agent: FenceAgent | None = None
    """The device's agent, or None if it is not installed."""

    @property
    def priority(self) -> int:
        """The device's priority. If several devices can fence a target, the highest priority is tried first."""
        text = self.parameters.get("priority", "0")
        return int(text) if is_number(text.removeprefix("-")) else 0

    @property
    def hosts(self) -> tuple[str, ...]:
        """The targets listed in pcmk_host_list."""
        text = self.parameters.get("pcmk_host_list", "").strip()
        return tuple(re.split(r"[\s,;]+", text)) if text else ()

    @property
    def _has_host_list(self) -> bool:
        return bool(self.parameters.get("pcmk_host_list", "").strip())

    @property
    def aliases(self) -> dict[str, str]:
        """The device-specific names of the targets, from pcmk_host_map."""
        return parse_host_map(self.parameters.get("pcmk_host_map", ""))

    @property
    def check(self) -> str:
        """The method that determines the device's targets: static-list, dynamic-list, status, or none."""
        configured = self.parameters.get("pcmk_host_check", "")
        if configured:
            return configured
        if self._has_host_list or self.aliases:
            return "static-list"
        return "dynamic-list" if self.agent is not None and self.agent.lists else "status"

    def action(self, wanted: str) -> str:
        """Return the action to pass to the agent, which pcmk_ACTION_action may override."""
        wanted = "off" if wanted == "poweroff" else wanted
        return self.parameters.get(f"pcmk_{wanted}_action", wanted)

    def timeout(self, action: str, default: int) -> int:
        """Return how long (ms) the agent may take for an action."""
        return parse_duration(self.parameters.get(f"pcmk_{action}_timeout")) or default

    def tries(self, action: str) -> int:
        """Return the maximum number of attempts for an action."""
        text = self.parameters.get(f"pcmk_{action}_retries", "")
        return max(1, int(text)) if is_number(text) else DEFAULT_RETRIES

    @property
    def limit(self) -> int:
        """The maximum number of concurrent actions on the device, or -1 for no limit."""
        text = self.parameters.get("pcmk_action_limit", "1")
        return int(text) if is_number(text.removeprefix("-")) else 1

    def get_delay_range(self, target: str) -> tuple[int, int]:
        """Return the shortest and the longest delay (ms) before the device acts on a target."""
        base = _parse_delay_base(self.parameters.get("pcmk_delay_base", ""), target)
        return base, max(base, parse_duration(self.parameters.get("pcmk_delay_max")) or 0)

    def delay(self, target: str, seed: str) -> int:
        """Return the delay (ms) before the device acts: the base, plus a random part up to the maximum.

        The random part is calculated from ``seed``, so that the same world always has the same delay.
        """
        base, maximum = self.get_delay_range(target)
        if maximum == base:
            return base
        random_number = int(hashlib.md5(f"{seed} {self.id}".encode(), usedforsecurity=False).hexdigest()[:8], 16)
        spread_seconds = (maximum - base) // 1000
        return base + 1000 * (random_number % (spread_seconds + 1))


def parse_host_map(text: str) -> dict[str, str]:
    """Parse a map such as ``node1:1;node2:2``; a value with several ports is not split.

    >>> parse_host_map("node1:1;node2:2,3 node3=x")
    {'node1': '1', 'node2': '2,3', 'node3': 'x'}
    """
    ports = {}
    for entry in re.split(r"[;\s]+", text.strip()):
        name, separator, value = re.match(r"([^:=]*)([:=]?)(.*)", entry).groups()  # type: ignore[union-attr]
        if name and separator:
            ports[name] = value
    return ports


def _parse_delay_base(text: str, target: str) -> int:
    """Return a target's pcmk_delay_base in ms, given either a single duration or a map of per-target durations."""
    if ":" in text:
        text = parse_host_map(text).get(target, "")
    return parse_duration(text) or 0


def list_configured_devices(sim: Simulation, node: str) -> list[FenceDevice]:
    """Return the enabled devices in the node's copy of the CIB, sorted by ID."""
    cib = sim.stacks[node].cib
    if cib is None:
        return []
    now = 0 if _is_timeless(cib.configuration) else int(sim.now)  # Otherwise, each second needs a new unpacking.
    return list(_read_devices_cached(_ConfigurationKey(cib), now, sim.timezone, sim.stub_agents))


def list_disabled_devices(sim: Simulation, node: str) -> list[FenceDevice]:
    """Return the devices with ``target-role=Stopped`` in the node's copy of the CIB."""
    cib = sim.stacks[node].cib
    if cib is None:
        return []
    cluster = unpack_cluster(cib.with_section(Element("status")), int(sim.now), zone=get_timezone(sim.timezone))
    disabled = (leaf for leaf in cluster.leaves() if leaf.is_fence_device and leaf.target_role is Role.STOPPED)
    return list({leaf.configured_id: _build_device(leaf, cluster, sim.stub_agents) for leaf in disabled}.values())


def read_devices(cib: Cib, now: int) -> tuple[FenceDevice, ...]:
    """Return the enabled devices in an offline CIB, at a time in epoch seconds."""
    return _read_devices_cached(_ConfigurationKey(cib), now, "UTC", frozenset())


_select_dates = select_elements(lambda element: element.tag == "date_expression")


@cache_by_identity(16)
def _is_timeless(configuration: Element) -> bool:
    return not _select_dates(configuration)


class _ConfigurationKey:
    """A configuration as a cache key, compared by identity: unchanged configurations are shared between CIBs."""

    __slots__ = ("cib", "identity")

    def __init__(self, cib: Cib) -> None:
        self.cib = cib
        # A rule can ask for the DC, and the schema decides how the configuration is read.
        self.identity = id(cib.configuration), cib.root.get("dc-uuid"), cib.root.get("validate-with")

    def __hash__(self) -> int:
        return hash(self.identity)

    def __eq__(self, other: object) -> bool:
        return isinstance(other, _ConfigurationKey) and other.identity == self.identity


@cache_by_value(32)
def _read_devices_cached(
    key: _ConfigurationKey, now: int, timezone: str, stub_agents: frozenset[str]
) -> tuple[FenceDevice, ...]:
    """Return the enabled devices, sorted by ID. Only the configuration counts: a device need not be started."""
    bare = key.cib.with_section(Element("status"))
    cluster = unpack_cluster(bare, now, zone=get_timezone(timezone))
    primitives = [leaf for leaf in cluster.leaves() if leaf.is_fence_device and leaf.target_role is not Role.STOPPED]
    if not primitives:
        return ()
    for element in bare.constraints.all("rsc_location"):
        unpack_location(cluster, element)
    devices = {leaf.configured_id: _build_device(leaf, cluster, stub_agents) for leaf in primitives}
    return tuple(devices[name] for name in sorted(devices))


def _build_device(leaf: Primitive, cluster: WorkingSet, stub_agents: frozenset[str]) -> FenceDevice:
    """Build a device, banning it from the nodes that its own or its parents' location constraints exclude."""
    scores: dict[str, int] = {}
    for location in cluster.locations:
        if location.resource in iter_ancestry(leaf):
            for entry in location.entries:
                scores[entry.node.name] = add(scores.get(entry.node.name, 0), entry.score)
    default_score = 0 if cluster.options.symmetric else -INFINITY
    banned = frozenset(node.name for node in cluster.nodes if scores.get(node.name, default_score) < 0)
    agent = find_fence_agent(leaf.type, stub_agents)
    return FenceDevice(leaf.configured_id, leaf.type, dict(get_parameters(leaf)), banned, agent)


def list_registered_devices(sim: Simulation, node: str) -> list[FenceDevice]:
    """Return the devices that the fencer of a node has registered."""
    if sim.stacks[node].fencer is None:
        return []
    return [
        _with_local_agent(sim, node, device)
        for device in list_configured_devices(sim, node)
        if node not in device.banned
    ]


def _with_local_agent(sim: Simulation, node: str, device: FenceDevice) -> FenceDevice:
    """Return the device as a node can use it. The fencer also registers a device whose agent is not installed."""
    is_missing = is_fence_agent_missing(sim, node, device.type)
    return replace(device, agent=MissingFenceAgent(device.type)) if is_missing else device


def find_device(sim: Simulation, node: str, name: str) -> FenceDevice | None:
    """Return the registered device with that name, or None."""
    return next((device for device in list_registered_devices(sim, node) if device.id == name), None)


def build_call(sim: Simulation, node: str, device: FenceDevice, target: str = "") -> FenceCall:
    """Build a fence agent call whose `plug` is the configured one, the target's name in pcmk_host_map, or its name."""
    plug = device.parameters.get("port") or device.parameters.get("plug") or device.aliases.get(target, target)
    return FenceCall(sim, node, device.parameters, target, plug)


def list_device_targets(sim: Simulation, node: str, device: FenceDevice) -> list[str] | None:
    """Return the targets that the device itself lists; None if it cannot list them."""
    agent = device.agent
    if agent is None or not agent.lists or agent.find_problem(build_call(sim, node, device)):
        return None
    return agent.list_targets(build_call(sim, node, device))


def can_fence(sim: Simulation, node: str, device: FenceDevice, target: str) -> bool:
    """Return whether the device can fence this target when it is used from that node."""
    plug = device.aliases.get(target, target)
    if device.agent is None or device.agent.by_target:
        return False
    if device.check == "none":
        return True
    if device.check == "static-list":
        return target in (device.hosts or device.aliases)
    if device.check == "dynamic-list":
        return plug in (list_device_targets(sim, node, device) or ())
    # The "status" check is simplified: a device that responds qualifies, whether or not it knows the target.
    return not device.agent.find_problem(build_call(sim, node, device, target))


def list_capable_devices(sim: Simulation, node: str, target: str) -> list[FenceDevice]:
    """Return the devices with which the fencer of a node can fence a target, highest priority first."""
    devices = [device for device in list_registered_devices(sim, node) if can_fence(sim, node, device, target)]
    return sorted(devices, key=lambda device: -device.priority)


def find_device_problem(sim: Simulation, node: str, device: FenceDevice) -> str:
    """Return the reason a device's monitor fails, or "" if it succeeds."""
    agent = device.agent
    return agent.monitor(build_call(sim, node, device)).reason if agent is not None else NOT_INSTALLED


Steps = tuple[tuple[FenceAttempt, ...], ...]


def plan_next_level(sim: Simulation, operation: FenceOperation, after_level: int = 0) -> tuple[int, Steps]:
    """Return the next usable topology level above ``after_level`` and its steps, or (0, ()).

    Without a topology there is one step at level 0, in which every node tries each of its devices.
    """
    node = operation.owner
    levels = read_topology(sim, node, operation.target)
    if not levels:
        steps = () if after_level else _plan_without_topology(sim, operation)
        return 0, steps
    for index in sorted(index for index in levels if index > after_level):
        steps = _plan_level(sim, operation, levels[index])
        if steps:
            return index, steps
    return 0, ()


def list_executioners(sim: Simulation, operation: FenceOperation) -> list[str]:
    """Return the nodes that may execute the operation, in order of preference.

    The node that received the request comes first; the target itself is used only if it is alone.
    """
    members = list_fencers(sim, operation.owner)
    responsive_peers = [name for name in members if name != operation.target and not is_frozen(sim, name, "fenced")]
    candidates = responsive_peers or members
    return sorted(candidates, key=lambda name: (name != operation.owner, members.index(name)))


def _plan_without_topology(sim: Simulation, operation: FenceOperation) -> Steps:
    """Return a single step in which any device may succeed. Nodes with more capable devices try first."""
    devices_by_node = {
        node: list_capable_devices(sim, node, operation.target) for node in list_executioners(sim, operation)
    }
    ranked_nodes = sorted(devices_by_node, key=lambda node: -len(devices_by_node[node]))
    alternatives = tuple(
        FenceAttempt(node, device.id, operation.action) for node in ranked_nodes for device in devices_by_node[node]
    )
    return (alternatives,) if alternatives else ()


def _plan_level(sim: Simulation, operation: FenceOperation, device_ids: Sequence[str]) -> Steps:
    """Return the steps of one topology level, all of which must succeed.

    With several devices, a reboot switches all of them off before any is switched on again.
    """
    steps = [_list_attempts(sim, operation, name, operation.action) for name in device_ids]
    if not all(steps):  # No node can use one of the devices.
        return ()
    if operation.action != "reboot" or len(device_ids) == 1:
        return tuple(steps)
    devices = list_configured_devices(sim, operation.owner)
    stay_off = {device.id for device in devices if device.agent is not None and device.agent.needs_unfencing}
    phases = [(name, "off") for name in device_ids] + [(name, "on") for name in device_ids if name not in stay_off]
    return tuple(_list_attempts(sim, operation, name, action) for name, action in phases)


def compute_total_timeout(sim: Simulation, operation: FenceOperation) -> int:
    """Return the time limit of an operation in ms: the sum of the timeouts of all devices that it may try.

    See ``get_op_total_timeout`` in daemons/fenced/fenced_remote.c.
    """
    node, target = operation.owner, operation.target
    devices = {device.id: device for device in list_configured_devices(sim, node)}
    names = [name for level in read_topology(sim, node, target).values() for name in level]
    if not names:
        names = [name for name, device in devices.items() if can_fence(sim, node, device, target)]
    total = sum(devices[name].timeout(operation.action, operation.timeout) for name in names if name in devices)
    return max(total, operation.timeout)


def _list_attempts(sim: Simulation, operation: FenceOperation, device_id: str, action: str) -> tuple[FenceAttempt, ...]:
    """Return an attempt for each node that can use a device, starting with the nodes on which it is started."""
    peers = [peer for peer in list_executioners(sim, operation) if _is_usable(sim, peer, device_id, operation.target)]
    ranked = sorted(peers, key=lambda peer: not _is_monitored(sim, peer, device_id))
    return tuple(FenceAttempt(peer, device_id, action) for peer in ranked)


def _is_usable(sim: Simulation, peer: str, name: str, target: str) -> bool:
    device: FenceDevice | None = find_device(sim, peer, name)
    return device is not None and can_fence(sim, peer, device, target)


def _is_monitored(sim: Simulation, peer: str, name: str) -> bool:
    executor = sim.stacks[peer].executor
    return executor is not None and name in executor.devices


def read_topology(sim: Simulation, node: str, target: str) -> dict[int, tuple[str, ...]]:
    """Return the devices of each topology level that applies to a target, by level.

    Levels that match by node name take precedence, followed by pattern matches and then attribute matches.
    """
    cib = sim.stacks[node].cib
    section = cib.configuration.first("fencing-topology") if cib else None
    levels = section.all("fencing-level") if section is not None else []
    for applies in (_matches_name, _matches_pattern, _matches_attribute):
        by_index = {
            _read_level_index(level): tuple((level.get("devices") or "").split(","))
            for level in levels
            if _read_level_index(level) and applies(sim, node, level, target)
        }
        if by_index:
            return dict(sorted(by_index.items()))
    return {}


def _read_level_index(level: Element) -> int:
    """Return a level's index, from 1 to 9. An invalid index is returned as 0, so that the level is ignored."""
    text = level.get("index") or ""
    return int(text) if len(text) == 1 and text in "123456789" else 0


def _matches_name(sim: Simulation, node: str, level: Element, target: str) -> bool:
    return level.get("target") == target


def _matches_pattern(sim: Simulation, node: str, level: Element, target: str) -> bool:
    pattern = level.get("target-pattern")
    try:
        return pattern is not None and compile_pattern(pattern).search(target) is not None
    except PatternError:
        return False


def _matches_attribute(sim: Simulation, node: str, level: Element, target: str) -> bool:
    name, value = level.get("target-attribute"), level.get("target-value")
    return name is not None and value is not None and _get_node_attribute(sim, node, target, name) == value


def _get_node_attribute(sim: Simulation, node: str, target: str, name: str) -> str | None:
    """Return the value of a node's permanent attribute."""
    cib = sim.stacks[node].cib
    if cib is None:
        return None
    entry = next((element for element in cib.nodes.children if element.get("uname") == target), None)
    if entry is None:
        return None
    for group in entry.all("instance_attributes"):
        for pair in group.all("nvpair"):
            if pair.get("name") == name:
                return pair.get("value")
    return None
