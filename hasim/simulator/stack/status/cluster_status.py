"""The status of a cluster as each node's CIB reports it, and the resources that are actually running."""

import json
import zlib
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from hasim.core.cib import INFINITY, Cib, Element
from hasim.core.cib.ids import ElementIdIndex
from hasim.core.cib.rule import RuleContext
from hasim.core.cib.score import format_score
from hasim.core.cib.tree_search import select_elements
from hasim.core.failcount import FAILURE_PREFIXES, read_set_fail_counts, sum_fail_counts
from hasim.core.node import Node
from hasim.core.resource import Primitive
from hasim.core.roles import Role
from hasim.core.scheduler.time_dependence import find_stable_end
from hasim.core.scheduler.unpack.cib import unpack_cluster
from hasim.core.scheduler.working_set import WorkingSet
from hasim.i18n.display import display_text
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.machine_memo import MachineMemo
from hasim.simulator.linux.time_formats import get_timezone
from hasim.simulator.stack.agents import find_agent, is_running
from hasim.simulator.stack.agents.base import ResourceAgent
from hasim.simulator.stack.daemons.daemon_state import list_internal_resources
from hasim.simulator.stack.primitive_lookup import (
    has_parameter_rules,
    list_instance_parameters,
    list_primitives,
    read_agent_names,
    read_parameters,
)
from hasim.simulator.stack.status.cluster_nodes import list_cluster_nodes
from hasim.simulator.stack.status.viewpoint import find_viewpoint
from hasim.simulator.stack.support.settings import SettingSupport, SettingUse, find_unsimulated_settings
from hasim.simulator.stack.world import Simulation, World
from hasim.util.caching import cache_by_identity, cache_by_value

Table = dict[str, dict[str, str]]
_MAX_REMEMBERED_MACHINES = 64


@dataclass(frozen=True, slots=True)
class ClusterStatus:
    """The state of the cluster according to one node's copy of the CIB.

    Attributes
    ----------
    dc : str or None
        The name of the Designated Controller.
    quorate : bool
        Whether the partition has quorum.
    nodes : dict
        The state of each node: "online", "offline", "standby", "maintenance", "unclean", or "pending".
    resources : dict
        For each primitive, its role on each node.
    failcounts : dict
        For each primitive, its nonzero fail counts by node. INFINITY is 1000000.
    attributes : dict
        For each node, its transient attributes, except those that record failures.
    changing : frozenset
        The (primitive, node) pairs that have an operation in progress.
    seen_from : str
        The node that `Session.view` asked, if the cluster is partitioned.
    """

    dc: str | None
    quorate: bool
    nodes: dict[str, str] = field(default_factory=dict)
    resources: Table = field(default_factory=dict)
    failcounts: dict[str, dict[str, int]] = field(default_factory=dict)
    attributes: Table = field(default_factory=dict)
    changing: frozenset[tuple[str, str]] = frozenset()
    seen_from: str = field(default="", compare=False)

    @property
    def settled(self) -> Table:
        """The roles in ``resources``, excluding instances that have an operation in progress."""
        return {
            resource: {node: role for node, role in places.items() if (resource, node) not in self.changing}
            for resource, places in self.resources.items()
        }

    _repr_pretty_ = display_text

    def __repr__(self) -> str:
        source = f"seen_from={self.seen_from!r}, " if self.seen_from else ""
        counts = f"nodes={len(self.nodes)}, resources={len(self.resources)}"
        return f"<View {source}dc={self.dc!r}, quorate={self.quorate}, {counts}>"

    def __str__(self) -> str:
        lines = [repr(self), *(f"  {node}: {state}" for node, state in self.nodes.items())]
        for resource, roles in self.resources.items():
            places = ", ".join(f"{role} {node}" for node, role in roles.items()) or "-"
            counts = ", ".join(
                f"{node}={format_score(count)}" for node, count in self.failcounts.get(resource, {}).items()
            )
            lines.append(f"  {resource}: {places}" + (f" (fail-count {counts})" if counts else ""))
        return "\n".join(lines)


def get_node_cib(world: World | Simulation, node: str) -> Cib | None:
    """Return the node's copy of the CIB; None if no CIB manager is running."""
    return world.stacks[node].cib if node in world.stacks and world.machines[node].on else None


def read_unsimulated_settings(world: World) -> dict[SettingUse, SettingSupport]:
    """Return the settings that cause a warning."""
    viewpoint = find_viewpoint(world)
    return find_unsimulated_settings(viewpoint.cib) if viewpoint else {}


def read_status(world: World, node: str) -> ClusterStatus | None:
    """Return the state of the cluster according to a node; None if no CIB manager is running."""
    cib = get_node_cib(world, node)
    return read_cib_status(cib, int(world.now), world.timezone) if cib is not None else None


def read_cib_status(cib: Cib, now: int, timezone: str = "UTC") -> ClusterStatus:
    """Return the state of the cluster according to a copy of the CIB, at a time in epoch seconds."""
    if now < find_stable_end(cib):  # sbd asks every second, and an animation for every frame.
        now = _get_first_times(cib).setdefault(timezone, now)
    return _build_status(_StatusKey(cib, now, timezone))


_get_first_times: Callable[[Cib], dict[str, int]] = cache_by_identity(64)(lambda _: {})


def read_statuses(world: World) -> dict[str, ClusterStatus]:
    """Return the cluster status according to each node that has a CIB, by node name."""
    statuses = {name: read_status(world, name) for name in sorted(list_cluster_nodes(world))}
    return {name: status for name, status in statuses.items() if status is not None}


class _StatusKey:
    """A CIB as a cache key, compared by identity: unchanged CIBs are shared."""

    __slots__ = ("cib", "now", "timezone")

    def __init__(self, cib: Cib, now: int, timezone: str) -> None:
        self.cib, self.now, self.timezone = cib, now, timezone

    def __hash__(self) -> int:
        return hash((id(self.cib), self.now))

    def __eq__(self, other: object) -> bool:
        if not isinstance(other, _StatusKey):
            return False
        return other.cib is self.cib and (other.now, other.timezone) == (self.now, self.timezone)


@cache_by_value(4)
def _unpack(key: _StatusKey) -> WorkingSet:
    return unpack_cluster(key.cib, key.now, zone=get_timezone(key.timezone))


def unpack_cached(cib: Cib, now: int, timezone: str = "UTC") -> WorkingSet:
    """Return the unpacked working set of a CIB before scheduling. The result is cached and must not be modified."""
    return _unpack(_StatusKey(cib, now, timezone))


@cache_by_value(64)
def _build_status(key: _StatusKey) -> ClusterStatus:
    """Summarize the unpacked CIB, merging the instances of a clone under the ID of their primitive."""
    cib = key.cib
    cluster = _unpack(key)
    dc = next((node.name for node in cluster.nodes if node.id == cib.root.get("dc-uuid")), None)
    # A resource that was deleted from the configuration is listed only while it still runs.
    resources: Table = {leaf.configured_id: {} for leaf in cluster.leaves() if leaf.active_on or not leaf.removed}
    for leaf in cluster.leaves():
        if leaf.configured_id in resources:
            resources[leaf.configured_id] |= _read_roles(leaf)
    attributes, failcounts = _read_transient_attributes(cib)
    nodes = {node.name: read_node_state(node) for node in cluster.nodes}
    busy = [leaf for leaf in cluster.leaves() if leaf.pending_task and leaf.pending_task != "monitor"]
    changing = frozenset((leaf.configured_id, node.name) for leaf in busy for node in leaf.active_on)
    return ClusterStatus(dc, cib.root.get("have-quorum") == "1", nodes, resources, failcounts, attributes, changing)


def _read_roles(leaf: Primitive) -> dict[str, str]:
    """Return a resource's roles by node, omitting failed instances that await recovery."""
    if leaf.failed or leaf.role <= Role.STOPPED:
        return {}
    role = Role.UNPROMOTED if leaf.role is Role.STARTED and leaf.top.promotable else leaf.role
    return {node.name: role.text for node in leaf.active_on}


def read_node_state(node: Node) -> str:
    """Return the state of a node, as in `ClusterStatus.nodes`."""
    if node.unclean:
        return "unclean"
    if node.pending:
        return "pending"
    if not node.online:
        return "offline"
    if node.standby:
        return "standby"
    return "maintenance" if node.maintenance else "online"


@cache_by_identity(16)
def _read_transient_attributes(cib: Cib) -> tuple[Table, dict[str, dict[str, int]]]:
    """Return the ordinary transient attributes by node and name, and the fail counts by primitive and node."""
    attributes: Table = {}
    counts: dict[str, dict[str, int]] = {}
    for state in cib.status.all("node_state"):
        if (pairs := state.find("transient_attributes", "instance_attributes")) is None:
            continue
        node = state.get("uname") or ""
        values, own_counts = _split_attributes(pairs)
        if values:
            attributes.setdefault(node, {}).update(values)
        for instance, count in own_counts.items():
            resource, _, _ = instance.partition(":")  # The instances of a unique clone are counted together.
            by_node = counts.setdefault(resource, {})
            by_node[node] = sum_fail_counts([by_node.get(node, 0), count])
    return attributes, counts


@cache_by_identity(128)
def _split_attributes(pairs: Element) -> tuple[dict[str, str], dict[str, int]]:
    """Return the ordinary attributes and the fail counts in a node's set of transient attributes."""
    values = {pair.get("name") or "": pair.get("value") or "" for pair in pairs.children}
    return {name: values[name] for name in values if not name.startswith(FAILURE_PREFIXES)}, read_set_fail_counts(pairs)


def read_fail_counts(world: World | Simulation) -> dict[tuple[str, str], int]:
    """Return the non-zero fail counts by (primitive, node), as ``crm_failcount`` reports them on that node.

    Copies of the CIB differ during a network partition. For a node without a copy, such as a remote or powered-off
    node, the counts come from the default viewpoint.
    """
    copies = {name: cib for name in sorted(world.nodes) if (cib := get_node_cib(world, name)) is not None}
    fallback = viewpoint.cib if (viewpoint := find_viewpoint(world)) else None
    distinct_copies = {id(cib): cib for cib in copies.values()}
    fail_counts = {}
    for cib in distinct_copies.values():
        _, counts_by_resource = _read_transient_attributes(cib)
        for resource, counts in counts_by_resource.items():
            for node, count in counts.items():
                is_authoritative = copies.get(node, fallback) is cib
                if is_authoritative:
                    fail_counts[resource, node] = count
    return fail_counts


def read_thresholds(cib: Cib, now: int, timezone: str = "UTC") -> dict[str, int]:
    """Return the effective ``migration-threshold`` of each primitive, omitting infinite thresholds."""
    return {
        leaf.configured_id: leaf.migration_threshold
        for leaf in unpack_cached(cib, now, timezone).leaves()
        if 0 < leaf.migration_threshold < INFINITY and not leaf.removed
    }


def get_current_cib(world: World | Simulation) -> Cib | None:
    """Return the CIB of the default viewpoint, or else the newest CIB saved on disk."""
    if viewpoint := find_viewpoint(world):
        return viewpoint.cib
    saved = [stack.disk for stack in world.stacks.values() if stack.disk is not None]
    return max(saved, key=lambda candidate: candidate.version, default=None)


def find_node_rules(world: World | Simulation, node: str, cib: Cib) -> RuleContext | None:
    """Return the context in which the scheduler evaluates parameters for a node, or None if `cib` needs none."""
    if not has_parameter_rules(cib.configuration):  # Unpacking is slow.
        return None
    # Another partition has forgotten the node's transient attributes.
    cluster = unpack_cached(get_node_cib(world, node) or cib, int(world.now), world.timezone)
    member = cluster.node(node)
    attributes = member.attributes if member is not None else {}
    return RuleContext(cluster.now, ElementIdIndex(cib.configuration), attributes, zone=cluster.rules.zone)


def read_node_parameters(
    world: World | Simulation, node: str, primitive: Element, cib: Cib | None = None
) -> Mapping[str, str]:
    """Return the parameters that a primitive's agent gets on a node. `cib` defaults to the current one."""
    cib = cib or get_current_cib(world) or Cib.empty()
    return read_parameters(primitive, cib.configuration, find_node_rules(world, node, cib))


def read_parameters_by_node(
    world: World | Simulation, primitive: Element, cib: Cib, instances: Sequence[str]
) -> dict[str, tuple[Mapping[str, str], ...]]:
    """Return the result of `list_instance_parameters` on each machine, or nothing if no parameters have rules."""
    if not has_parameter_rules(cib.configuration):
        return {}
    return {
        node: list_instance_parameters(read_node_parameters(world, node, primitive, cib), instances)
        for node in world.machines
    }


def find_running(world: World) -> dict[str, list[str]]:
    """Map each configured primitive to the nodes on which it is actually running, regardless of the CIB status."""
    return {name: list(nodes) for name, nodes in _find_running(world).items()}


@cache_by_identity(1)  # The checksum and the first animation frame both need this result.
def _find_running(world: World) -> dict[str, list[str]]:
    cib = get_current_cib(world)
    if cib is None:
        return {}
    checks = _list_checks(world, cib)
    running: dict[str, list[str]] = {name: [] for name in checks}
    for node in sorted(world.machines):
        for name in _get_memo(node).answer(world.machines[node], checks):
            running[name].append(node)
    for name, check in checks.items():
        if check.agent is not None and check.agent.in_executor:
            running[name] = sorted(
                node for node, stack in world.stacks.items() if name in list_internal_resources(stack)
            )
    return running


class _RunningCheck(NamedTuple):
    """How to tell whether a primitive runs: its agent, and the parameters of it and its globally unique instances."""

    agent: ResourceAgent | None
    common: tuple[Mapping[str, str], ...]
    by_node: Mapping[str, tuple[Mapping[str, str], ...]]


_get_known_checks: Callable[[Element], dict[frozenset[str], dict[str, _RunningCheck]]]
_get_known_checks = cache_by_identity(8)(lambda _: {})


def _list_checks(world: World, cib: Cib) -> dict[str, _RunningCheck]:
    """Return the check of each primitive. They are reused if they depend only on the configuration."""
    instances = read_unique_instances(cib, int(world.now), world.timezone)
    known = {} if instances or has_parameter_rules(cib.configuration) else _get_known_checks(cib.configuration)
    if world.stub_agents not in known:
        checks = {}
        for primitive in list_primitives(cib):
            unique = instances.get(primitive.id, ())
            checks[primitive.id] = _RunningCheck(
                find_agent(*read_agent_names(primitive), world.stub_agents),
                list_instance_parameters(read_parameters(primitive, cib.configuration), unique),
                read_parameters_by_node(world, primitive, cib, unique),
            )
        known[world.stub_agents] = checks
    return known[world.stub_agents]


@cache_by_value(_MAX_REMEMBERED_MACHINES)
def _get_memo(node: str) -> MachineMemo[_RunningCheck, bool]:
    return MachineMemo(_passes_check)


def _passes_check(machine: Machine, check: _RunningCheck) -> bool:
    agent, common, by_node = check
    if agent is None or agent.in_executor:
        return False
    return any(is_running(machine, agent, parameters) for parameters in by_node.get(machine.name, common))


_select_uniqueness_options = select_elements(
    lambda element: element.get("name") in ("globally-unique", "clone-node-max") or element.get("replicas-per-host")
)


def read_unique_instances(cib: Cib, now: int, timezone: str) -> dict[str, list[str]]:
    """Map the primitives of globally unique clones to the ids that their agents see, such as ``app:0``."""
    instances: dict[str, list[str]] = {}
    # Unpacking is slow, so skip it if none of the options that make a clone unique is set.
    if _select_uniqueness_options(cib.resources) or _select_uniqueness_options(cib.rsc_defaults):
        for leaf in unpack_cached(cib, now, timezone).leaves():
            if leaf.unique and leaf.id != leaf.configured_id:
                instances.setdefault(leaf.configured_id, []).append(leaf.id)
    return instances


def compute_fingerprint(world: World) -> str:
    """Return a checksum of the power states, running resources and fail counts, ignoring time and tool output."""
    machines = {name: machine.on for name, machine in world.machines.items()}
    copies = {name: get_node_cib(world, name) for name in world.nodes}
    failures = {name: _read_transient_attributes(cib)[1] for name, cib in copies.items() if cib is not None}
    data = json.dumps([machines, find_running(world), failures], sort_keys=True)
    return f"{zlib.crc32(data.encode()):08x}"
