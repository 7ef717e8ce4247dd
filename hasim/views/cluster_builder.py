"""Build the `ClusterView` of a session, a world or a CIB."""

import re
from collections import deque
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import combinations
from typing import Final

from hasim.core.cib import Cib, Element
from hasim.core.cib.timestamp import read_timestamp
from hasim.core.moves import read_bans
from hasim.core.node import NodeKind
from hasim.core.resource import Primitive
from hasim.core.roles import Role
from hasim.simulator.linux.time_formats import to_local_time
from hasim.simulator.stack import Simulation, World
from hasim.simulator.stack.sbd.state import list_sbd_storage
from hasim.simulator.stack.status import cluster_status
from hasim.simulator.stack.status.cluster_nodes import list_cluster_nodes
from hasim.simulator.stack.status.http_client import OK, REFUSED, WEB_SERVER_PREFIXES, probe_website
from hasim.simulator.stack.status.service_availability import find_website
from hasim.simulator.stack.status.viewpoint import find_viewpoint
from hasim.util.caching import cache_by_identity, cache_by_value, make_recent_results
from hasim.views.cluster import (
    FENCE,
    MEMBER_STATES,
    ROLE_OPERATIONS,
    ClientView,
    ClusterView,
    HostView,
    NodeView,
    ResourceView,
)
from hasim.views.mechanisms import collect_mechanisms
from hasim.views.resource_hierarchy import list_primitives
from hasim.views.session_protocol import SchedulerInput, SessionLike, find_scheduler_input, get_world

_NODE_KINDS = {NodeKind.CLUSTER: "", NodeKind.REMOTE: "remote", NodeKind.GUEST: "guest"}


@dataclass(slots=True)
class ResourceConditions:
    """The flags of all instances of a primitive (see `ResourceView`) and the bundle that contains it."""

    blocked: set[str] = field(default_factory=set)
    failed: set[str] = field(default_factory=set)
    pending: dict[str, str] = field(default_factory=dict)
    managed: bool = True
    bundle: str = ""
    orphan: bool = False
    failure_ignored: bool = False
    is_idle: bool = False


@dataclass(frozen=True, slots=True)
class ClusterConditions:
    """The flags of each configured or active primitive, and the kind of each node (see `NodeView`)."""

    resources: Mapping[str, ResourceConditions] = field(default_factory=dict)
    kinds: Mapping[str, str] = field(default_factory=dict)


@cache_by_value(64)  # The diagram reads them again after all views of an animation have been built.
def read_conditions(source: SchedulerInput) -> ClusterConditions:
    """Return the flags of each primitive and the kind of each node. The result is cached and must not be modified."""
    cluster = cluster_status.unpack_cached(source.cib, source.now, source.timezone)
    resources: dict[str, ResourceConditions] = {}
    for leaf in cluster.leaves():
        # Skip implicit resources, such as the connection to a guest node, and deleted ones that no longer run.
        if leaf.implied or (leaf.removed and not leaf.active_on):
            continue
        _add_instance(resources.setdefault(leaf.configured_id, ResourceConditions()), leaf)
    return ClusterConditions(resources, {node.name: _NODE_KINDS[node.kind] for node in cluster.nodes})


def is_idle(leaf: Primitive) -> bool:
    """Return whether a primitive is outside clones, and enabled but not active."""
    return not (leaf.active_on or leaf.in_clone or leaf.removed) and leaf.target_role is not Role.STOPPED


def _add_instance(condition: ResourceConditions, leaf: Primitive) -> None:
    """Add the flags of one instance to those of its primitive."""
    if leaf.role > Role.STOPPED:
        active = {node.name for node in leaf.active_on}
        if leaf.blocked:
            condition.blocked |= active
        if leaf.failed:
            condition.failed |= active
    condition.managed = condition.managed and leaf.managed
    condition.failure_ignored = condition.failure_ignored or leaf.failure_ignored
    condition.is_idle = condition.is_idle or is_idle(leaf)
    # An orphan is no longer configured. A surplus clone instance, which has an instance number, does not count.
    condition.orphan = leaf.removed and leaf.instance is None
    bundle = leaf.bundle
    condition.bundle = bundle.configured_id if bundle is not None else ""
    if leaf.pending_task and leaf.pending_node is not None:
        condition.pending[leaf.pending_node.name] = leaf.pending_task


type ViewSource = SessionLike | World | Cib | ClusterView

_HOST_NAME: Final = re.compile(r"[\w.:-]+")
# Cache recent views, because several renderers read each world and consecutive animations share one. Worlds are not
# hashable.
_RECENT: Final[deque[tuple[World, ClusterView]]] = make_recent_results(8)


def build_cluster_view(source: ViewSource) -> ClusterView:
    """Collect the current state of a cluster.

    Where nodes disagree, as in a split cluster, each node's CIB describes that node. The first node with quorum, or
    else the first node with a CIB, describes the nodes that have none.

    Parameters
    ----------
    source : Session, World, Cib or ClusterView
        For a CIB, the resources are assumed to run where its status section says. A view is returned unchanged.

    Returns
    -------
    ClusterView

    Examples
    --------
    >>> from hasim import Session
    >>> vip = build_cluster_view(Session("tutorial")).resources[0]
    >>> vip.id, vip.running, vip.threshold
    ('vip', ('node1',), 3)
    """
    if isinstance(source, ClusterView):
        return source
    if isinstance(source, Cib):
        return _collect_cib(source)
    world = get_world(source)
    for cached_world, cached_view in tuple(_RECENT):
        if cached_world is world:
            return cached_view
    view = collect_world_view(world)
    _RECENT.append((world, view))
    return view


def _collect_cib(cib: Cib) -> ClusterView:
    """Return the view of a CIB, whose status section is taken for the actual state."""
    current = SchedulerInput(cib, read_timestamp(cib))
    report = cluster_status.read_cib_status(cib, current.now, current.timezone)
    kinds = read_conditions(current).kinds
    nodes = []
    for name, state in report.nodes.items():
        is_dc = report.dc == name
        quorate = report.quorate if is_dc else None
        nodes.append(NodeView(name, state, dc=is_dc, quorate=quorate, kind=kinds[name]))
    actual = {name: sorted(roles) for name, roles in report.resources.items()}
    # The only report belongs to no node, so it describes all of them.
    resources = _collect_resources(cib, current, reports={"": report}, actual=actual, operations={})
    return ClusterView(tuple(nodes), tuple(resources), has_network=False, scheduler_input=current)


def collect_world_view(world: World) -> ClusterView:
    """Return the view of a world, which has both the reported and the actual state, without using the cache."""
    reports = _read_reports(world)
    current = find_scheduler_input(world)
    cib = cluster_status.get_current_cib(world)
    kinds = read_conditions(current).kinds if current else {}
    actual = cluster_status.find_running(world)
    nodes = [*_collect_machines(world, reports, kinds), *_collect_remote_nodes(world, reports, kinds)]
    # A guest keeps running its services after the cluster software on its host has stopped.
    with_resources = {name for names in actual.values() for name in names}
    unlisted_guests = with_resources - {node.name for node in nodes}
    for name in sorted(unlisted_guests):
        nodes.append(NodeView(name, "stopped", host=world.network.carriers.get(name, "")))
    mechanisms = collect_mechanisms(world, reports)
    resources: tuple[ResourceView, ...] = ()
    if cib:
        resources = tuple(_collect_resources(cib, current, reports, actual, operations=_find_pending(world)))
    return ClusterView(
        nodes=tuple(nodes),
        resources=resources,
        hosts=tuple(_collect_hosts(world, cib if reports else None, arbiter=mechanisms.quorum_device)),
        cut=_find_cut_pairs(world),
        client=_collect_client(world, cib, actual),
        has_status=bool(reports),
        time=world.time,
        clock=f"{to_local_time(world.now, world.timezone):%H:%M:%S}",
        mechanisms=mechanisms,
        scheduler_input=current,
    )


def _read_reports(world: World) -> dict[str, cluster_status.ClusterStatus]:
    """Return each node's status report, starting with the default viewpoint and then the nodes with quorum."""
    # The first report describes the nodes that have no CIB, as in read_fail_counts.
    viewpoint = find_viewpoint(world)
    first = viewpoint.node if viewpoint else ""
    statuses = cluster_status.read_statuses(world)
    names = sorted(statuses, key=lambda name: (name != first, not statuses[name].quorate))
    return {name: statuses[name] for name in names}


def _find_cut_pairs(world: World) -> frozenset[frozenset[str]]:
    """Return the pairs of nodes that have power and cannot reach each other."""
    powered = sorted(name for name in world.nodes if world.machines[name].power != "off")
    return frozenset(frozenset(pair) for pair in combinations(powered, 2) if not world.network.is_connected(*pair))


def _collect_machines(
    world: World, reports: Mapping[str, cluster_status.ClusterStatus], kinds: Mapping[str, str]
) -> Iterator[NodeView]:
    """Yield the views of `world.nodes`."""
    partitions = _number_partitions(world)
    targets = _find_fencing_targets(world)
    for name in world.nodes:
        machine = world.machines[name]
        corosync = world.stacks[name].corosync
        node = _collect_node(name, str(machine.power), reports, kinds.get(name, ""))
        launcher = world.stacks[name].launcher
        if node.state == "stopped" and launcher and not launcher.stopping:  # It has no CIB to report from yet.
            node = replace(node, state="pending" if corosync else "offline")
        # The CIB of a starting node lacks quorum until its DC records what Corosync has already established.
        if node.quorate is False and corosync and corosync.quorate:
            node = replace(node, quorate=True)
        yield replace(node, partition=partitions.get(name, 0), fencing=name in targets, is_broken=machine.broken)


def _collect_node(name: str, power: str, reports: Mapping[str, cluster_status.ClusterStatus], kind: str) -> NodeView:
    """Return the state of a node from its own report or, if it has none, from the first one.

    `kind` is "remote", "guest", or "" for a full cluster node.
    """
    if power != "on":
        return NodeView(name, power, kind=kind)
    if not reports:  # No node runs the cluster software.
        return NodeView(name, "stopped", kind=kind)

    first_report = next(iter(reports.values()))
    reported_state = first_report.nodes.get(name, "offline")
    if kind:
        return NodeView(name, reported_state, kind=kind)
    if name in reports:
        own_report = reports[name]
        own_state = own_report.nodes.get(name, "offline")
        # Until a starting node has a DC, its own CIB has no status and lists every node as UNCLEAN.
        is_lost = first_report.dc and reported_state == "unclean"
        if own_state == "unclean" and not own_report.dc and not is_lost:
            own_state = "pending"
        return NodeView(name, own_state, dc=own_report.dc == name, quorate=own_report.quorate)

    # The machine is on, but has no report of its own.
    if reported_state in MEMBER_STATES:
        return NodeView(name, reported_state, dc=first_report.dc == name)
    return NodeView(name, "stopped" if reported_state == "offline" else reported_state)


def _collect_remote_nodes(
    world: World, reports: Mapping[str, cluster_status.ClusterStatus], kinds: Mapping[str, str]
) -> Iterator[NodeView]:
    """Yield the guest nodes, and the remote nodes that have no simulated machine."""
    if not reports:
        return
    first_report = next(iter(reports.values()))
    for name, reported_state in first_report.nodes.items():
        if name in world.nodes or not kinds.get(name):  # Full cluster nodes have the kind "".
            continue
        power = str(world.machines[name].power) if name in world.machines else "off"
        # The carrier of a virtual machine or a container is the node on which it runs.
        host = world.network.carriers.get(name, "") if power != "off" else ""
        state = "booting" if power == "booting" else reported_state
        yield NodeView(name, state, kind=kinds[name], host=host)


def _number_partitions(world: World) -> dict[str, int]:
    """Return the number of each node's Corosync partition, counting from 1, or nothing if the cluster is not split."""
    members_by_node = {}
    for name in list_cluster_nodes(world):
        corosync = world.stacks[name].corosync
        if corosync is not None and corosync.members:
            members_by_node[name] = corosync.members
    partitions = list(dict.fromkeys(members_by_node[name] for name in world.nodes if name in members_by_node))
    if len(partitions) < 2:
        return {}
    return {name: partitions.index(members) + 1 for name, members in members_by_node.items()}


def _find_fencing_targets(world: World) -> set[str]:
    """Return the nodes that are being fenced."""
    fencers = (stack.fencer for stack in world.stacks.values() if stack.fencer is not None)
    operations = (operation for fencer in fencers for operation in fencer.operations.values())
    return {operation.target for operation in operations if not operation.ended and operation.action != "on"}


def _find_pending(world: World) -> dict[str, dict[str, str]]:
    """Return the role changes in progress, by primitive and node."""
    pending: dict[str, dict[str, str]] = {}
    for stack in world.stacks.values():
        if stack.controller is not None and stack.controller.run is not None:
            for action in stack.controller.run.in_flight():
                if action.primitive is not None and action.operation in ROLE_OPERATIONS:
                    pending.setdefault(action.primitive.id, {})[action.node] = action.operation
    return pending


def _collect_client(world: World, cib: Cib | None, running: Mapping[str, Sequence[str]]) -> ClientView | None:
    """Return the result of a request that is sent now, or None if there is no website.

    The result of the last periodic request could contradict the rest of the view.
    """
    response = probe_website(Simulation(world))
    if response is None or cib is None:
        return None
    website = find_website(cib)
    if website is None:
        return None
    client = ClientView(response.address, response.seen, response.servers)
    web_servers = _list_web_servers(cib, website.servers)
    active = [name for name in web_servers if running.get(name)]
    runs_at_address = any(node in response.servers for name in active for node in running[name])
    if not web_servers or runs_at_address:
        return client
    # No web server runs on a node that has the address.
    if response.seen == REFUSED and active:  # One runs on another node.
        return replace(client, misplaced=active[0])
    if response.seen == OK and not active:  # None runs at all, but its child processes still answer.
        return replace(client, is_served_by_workers=True)
    return client


def _list_web_servers(cib: Cib, candidates: Collection[str]) -> list[str]:
    """Return the primitives among `candidates` that have the agent of a web server, in configuration order."""
    primitives = [item for item in list_primitives(cib) if item.id in candidates]
    return [item.id for item in primitives if (item.element.get("type") or "").startswith(WEB_SERVER_PREFIXES)]


def _collect_hosts(world: World, cib: Cib | None, arbiter: str) -> Iterator[HostView]:
    """Yield gateways, the quorum device, SBD storage, unreachable hosts and hosts that the configuration names.

    `arbiter` is the address of the quorum device, or "".
    """
    network = world.network
    gateways = {machine.gateway for machine in world.machines.values()}
    storage = set(list_sbd_storage(world).values())
    needed = {host for _, host in network.unreachable} | network.down | storage | {arbiter}
    fence_ids_by_address: dict[str, tuple[str, ...]] = {}
    if cib:
        fence_ids_by_address = _find_fence_addresses(cib)
        needed |= _find_possible_host_names(cib.configuration)

    # A host that has several purposes gets the last of these kinds.
    kinds = dict.fromkeys((network.power_switch, network.hypervisor, *fence_ids_by_address), "fence")
    kinds |= dict.fromkeys(storage, "sbd")
    kinds |= dict.fromkeys(gateways, "gateway")
    kinds[arbiter] = "quorum"

    # The candidates include arbitrary words from the configuration, so keep only the hosts that exist.
    for name in sorted((needed | gateways) & network.hosts):
        cut_off = sorted(node for node in world.nodes if not network.is_host_reachable(node, name))
        yield HostView(
            name=name,
            kind=kinds.get(name, "other"),
            down=name in network.down,
            unreachable_from=tuple(cut_off),
            devices=fence_ids_by_address.get(name, ()),
            is_used=name in needed,
        )


@cache_by_identity(4)
def _find_possible_host_names(configuration: Element) -> set[str]:
    """Return every word in the configured values that could be a host name or an address."""
    words: set[str] = set()
    for element in configuration.walk():
        if element.tag == "nvpair":
            words.update(_HOST_NAME.findall(element.get("value") or ""))
    return words


def _find_fence_addresses(cib: Cib) -> dict[str, tuple[str, ...]]:
    """Return the ids of the fence resources by the address of their hardware."""
    devices: dict[str, tuple[str, ...]] = {}
    for primitive in list_primitives(cib):
        if primitive.kind != FENCE:
            continue
        for pair in primitive.element.walk():
            address = pair.get("value")
            if address and pair.get("name") in ("ip", "ipaddr"):
                devices[address] = (*devices.get(address, ()), primitive.id)
    return devices


def _collect_resources(
    cib: Cib,
    current: SchedulerInput | None,
    reports: Mapping[str, cluster_status.ClusterStatus],
    actual: Mapping[str, Sequence[str]],
    operations: Mapping[str, Mapping[str, str]],
) -> Iterator[ResourceView]:
    """Yield the configured primitives, followed by orphans and the implicit members of bundles.

    `reports` has the status according to each node. `actual` has the nodes on which each primitive really runs, and
    `operations` its role changes in progress by node.
    """
    conditions = ClusterConditions()
    thresholds: Mapping[str, int | None] = {}
    bans: Mapping[str, Mapping[str, str]] = {}
    if current:
        conditions = read_conditions(current)
        thresholds = cluster_status.read_thresholds(current.cib, current.now, current.timezone)
        bans = read_bans(cib)
    roles_by_resource = _merge_reports({node: report.resources for node, report in reports.items()})
    fail_counts = _merge_reports({node: report.failcounts for node, report in reports.items()})
    primitives = {primitive.id: primitive for primitive in list_primitives(cib)}
    for name in dict.fromkeys((*primitives, *conditions.resources)):
        flags = conditions.resources.get(name) or ResourceConditions()
        primitive = primitives.get(name)
        if primitive:
            parents = tuple(parent.id for parent in primitive.parents)
            kind = primitive.kind
            is_cloned = primitive.cloned
            group = primitive.group
        else:  # An orphan or an implicit member of a bundle has no element in the CIB.
            parents = (flags.bundle,) if flags.bundle else ()
            kind = ""
            is_cloned = False
            group = ""
        banned: dict[str, str] = {}
        for target in (*parents, name):  # A ban on a parent applies to its members, too.
            banned.update(bans.get(target, {}))
        roles = roles_by_resource.get(name, {})
        pending = {**flags.pending, **operations.get(name, {})}
        # A resource whose actual state is unknown is taken to run where it is reported.
        alive = actual.get(name, roles)
        yield ResourceView(
            id=name,
            parents=parents,
            roles=roles,
            fail_counts=fail_counts.get(name, {}),
            threshold=thresholds.get(name),
            banned=banned,
            running=tuple(actual.get(name, ())),
            dead=frozenset(roles.keys() - alive - pending.keys()),
            blocked=frozenset(flags.blocked),
            failed=frozenset(flags.failed - roles.keys() - flags.blocked),
            pending=pending,
            managed=flags.managed,
            orphan=flags.orphan,
            failure_ignored=flags.failure_ignored,
            kind=kind,
            cloned=is_cloned,
            group=group,
            is_helper=primitive is not None and primitive.is_helper,
        )


def _merge_reports[T](reports: Mapping[str, Mapping[str, Mapping[str, T]]]) -> dict[str, dict[str, T]]:
    """Merge each node's table by resource and node. A node's value is from its own table, or else from the first."""
    merged: dict[str, dict[str, T]] = {}
    for name, values in next(iter(reports.values()), {}).items():
        merged[name] = {node: value for node, value in values.items() if node not in reports}
    for node, table in reports.items():
        for name, values in table.items():
            if node in values:
                merged.setdefault(name, {})[node] = values[node]
    return merged
