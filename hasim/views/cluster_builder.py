"""Build the `ClusterView` of a session, a world or a CIB."""

import re
from collections import deque
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import lru_cache
from typing import Final, TypeAlias, TypeVar

from hasim.core.cib import Cib
from hasim.core.cib.timestamp import read_timestamp
from hasim.core.node import NodeKind
from hasim.core.resource import Primitive
from hasim.core.roles import Role
from hasim.simulator.linux.time_formats import to_local_time
from hasim.simulator.stack import Simulation, World
from hasim.simulator.stack.sbd.state import list_sbd_storage
from hasim.simulator.stack.status import cluster_status
from hasim.simulator.stack.status.http_client import OK, REFUSED, WEB_SERVER_PREFIXES, probe_website
from hasim.simulator.stack.status.service_availability import find_website
from hasim.simulator.stack.status.viewpoint import find_viewpoint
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
from hasim.views.resource_hierarchy import list_primitives, read_bans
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


@dataclass(frozen=True, slots=True)
class ClusterConditions:
    """The flags of each configured or active primitive, and the kind of each node (see `NodeView`)."""

    resources: Mapping[str, ResourceConditions] = field(default_factory=dict)
    kinds: Mapping[str, str] = field(default_factory=dict)


@lru_cache(maxsize=16)
def read_conditions(source: SchedulerInput) -> ClusterConditions:
    """Unpack the CIB without scheduling. The result is cached and must not be modified."""
    cluster = cluster_status.unpack_cached(source.cib, source.now, source.timezone)
    resources: dict[str, ResourceConditions] = {}
    for leaf in cluster.leaves():
        if leaf.implied or (leaf.removed and not leaf.active_on):
            continue
        _add_instance(resources.setdefault(leaf.configured_id, ResourceConditions()), leaf)
    return ClusterConditions(resources, {node.name: _NODE_KINDS[node.kind] for node in cluster.nodes})


def _add_instance(condition: ResourceConditions, leaf: Primitive) -> None:
    active = {node.name for node in leaf.active_on if leaf.role > Role.STOPPED}
    condition.blocked |= active if leaf.blocked else set()
    condition.failed |= active if leaf.failed else set()
    condition.managed = condition.managed and leaf.managed
    condition.orphan = leaf.removed and leaf.instance is None
    bundle = leaf.bundle
    condition.bundle = bundle.configured_id if bundle is not None else ""
    if leaf.pending_task and leaf.pending_node is not None:
        condition.pending[leaf.pending_node.name] = leaf.pending_task


ViewSource: TypeAlias = SessionLike | World | Cib | ClusterView
_T = TypeVar("_T")

_HOST_NAME: Final = re.compile(r"[\w.:-]+")
# Cache recent views, because several renderers read each world and consecutive animations share one. Worlds are not
# hashable.
_RECENT: Final[deque[tuple[World, ClusterView]]] = deque(maxlen=4)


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
    for cached, result in tuple(_RECENT):
        if cached is world:
            return result
    result = _collect_world(world)
    _RECENT.append((world, result))
    return result


def _collect_cib(cib: Cib) -> ClusterView:
    current = SchedulerInput(cib, read_timestamp(cib))
    report, status = cluster_status.read_cib_status(cib, current.now, current.timezone), read_conditions(current)
    nodes = tuple(
        NodeView(name, state, report.dc == name, report.quorate if report.dc == name else None, status.kinds[name])
        for name, state in report.nodes.items()
    )
    actual = {name: sorted(roles) for name, roles in report.resources.items()}
    return ClusterView(
        nodes,
        tuple(_collect_resources(cib, current, {"": report}, actual, {})),
        has_network=False,
        scheduler_input=current,
    )


def _collect_world(world: World) -> ClusterView:
    # The default viewpoint reports on the nodes that have no CIB, as in read_fail_counts.
    first = viewpoint.node if (viewpoint := find_viewpoint(world)) else ""
    statuses = cluster_status.read_statuses(world).items()
    reports = dict(sorted(statuses, key=lambda item: (item[0] != first, not item[1].quorate)))
    current, cib = find_scheduler_input(world), cluster_status.get_current_cib(world)
    kinds = read_conditions(current).kinds if current else {}
    partitions, targets = _number_partitions(world), _find_fencing_targets(world)
    nodes = [
        replace(
            _collect_node(name, str(world.machines[name].power), reports, kinds.get(name, "")),
            partition=partitions.get(name, 0),
            fencing=name in targets,
            is_broken=world.machines[name].broken,
        )
        for name in world.nodes
    ]
    # The CIB of a starting node lacks quorum until its DC records what Corosync has already established.
    quorate = {name for name in world.nodes if (ring := world.stacks[name].corosync) and ring.quorate}
    nodes = [replace(node, quorate=True) if node.quorate is False and node.name in quorate else node for node in nodes]
    actual = cluster_status.find_running(world)
    nodes += _collect_remote_nodes(world, reports, kinds)
    # A guest keeps running its services after the cluster software on its host has stopped.
    unlisted = {name for names in actual.values() for name in names} - {node.name for node in nodes}
    nodes += [NodeView(name, "stopped", host=world.network.carriers.get(name, "")) for name in sorted(unlisted)]
    on = [name for name in world.nodes if world.machines[name].power != "off"]
    mechanisms = collect_mechanisms(world, reports)
    return ClusterView(
        nodes=tuple(nodes),
        resources=tuple(_collect_resources(cib, current, reports, actual, _find_pending(world))) if cib else (),
        hosts=tuple(_collect_hosts(world, cib if reports else None, mechanisms.quorum_device)),
        cut=frozenset(frozenset((a, b)) for a in on for b in on if a < b and not world.network.is_connected(a, b)),
        client=_collect_client(world, cib, actual),
        has_status=bool(reports),
        time=world.time,
        clock=f"{to_local_time(world.now, world.timezone):%H:%M:%S}",
        mechanisms=mechanisms,
        scheduler_input=current,
    )


def _collect_node(name: str, power: str, reports: Mapping[str, cluster_status.ClusterStatus], kind: str) -> NodeView:
    if power != "on":
        return NodeView(name, power, kind=kind)
    if not reports:
        return NodeView(name, "stopped", kind=kind)
    own = None if kind else reports.get(name)
    report = own or next(iter(reports.values()))
    state = report.nodes.get(name, "offline")
    if kind:
        return NodeView(name, state, kind=kind)
    if own is None and state not in MEMBER_STATES:
        return NodeView(name, "stopped" if state == "offline" else state)
    return NodeView(name, state, dc=report.dc == name, quorate=own.quorate if own else None)


def _collect_remote_nodes(
    world: World, reports: Mapping[str, cluster_status.ClusterStatus], kinds: Mapping[str, str]
) -> Iterator[NodeView]:
    """Yield the guest nodes, and the remote nodes that have no simulated machine."""
    report = next(iter(reports.values()), None)
    for name, state in report.nodes.items() if report else ():
        if name not in world.nodes and kinds.get(name):
            power = str(world.machines[name].power) if name in world.machines else "off"
            host = world.network.carriers.get(name, "") if power != "off" else ""
            yield NodeView(name, power if power == "booting" else state, kind=kinds[name], host=host)


def _number_partitions(world: World) -> dict[str, int]:
    """Map nodes to their Corosync partition, if there are several."""
    rings = {name: stack.corosync.members for name, stack in world.stacks.items() if stack.corosync is not None}
    groups = list(dict.fromkeys(rings[name] for name in world.nodes if rings.get(name)))
    if len(groups) < 2:
        return {}
    return {name: groups.index(members) + 1 for name, members in rings.items() if members}


def _find_fencing_targets(world: World) -> set[str]:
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
    """Simulate a client request now, because the last periodic result may contradict the rest of the view."""
    response = probe_website(Simulation(world))
    if response is None or cib is None or (website := find_website(cib)) is None:
        return None
    client = ClientView(response.address, response.seen, response.servers)
    servers = (item for item in list_primitives(cib) if item.id in website.servers)
    names = [item.id for item in servers if (item.element.get("type") or "").startswith(WEB_SERVER_PREFIXES)]
    if not names or any(node in running.get(name, ()) for name in names for node in response.servers):
        return client
    if response.seen == REFUSED:
        return replace(client, misplaced=next((name for name in names if running.get(name)), ""))
    return replace(client, is_served_by_workers=response.seen == OK and not any(map(running.get, names)))


def _collect_hosts(world: World, cib: Cib | None, arbiter: str) -> Iterator[HostView]:
    """Yield gateways, the quorum device, SBD storage, unreachable hosts and hosts that the configuration names."""
    network = world.network
    gateways = {machine.gateway for machine in world.machines.values()}
    storage = set(list_sbd_storage(world).values())
    names = {host for _, host in network.unreachable} | network.down | storage | {arbiter}
    devices = _find_fence_addresses(cib) if cib else {}
    kinds = dict.fromkeys((network.power_switch, network.hypervisor, *devices), "fence")
    kinds |= dict.fromkeys(storage, "sbd")
    kinds |= dict.fromkeys(gateways, "gateway") | {arbiter: "quorum"}
    for element in cib.configuration.walk() if cib else ():
        if element.tag == "nvpair":
            names.update(_HOST_NAME.findall(element.get("value") or ""))
    for name in sorted((names | gateways) & network.hosts):
        nodes = sorted(node for node in world.nodes if not network.is_host_reachable(node, name))
        kind = kinds.get(name, "other")
        yield HostView(name, kind, name in network.down, tuple(nodes), devices.get(name, ()), is_needed=name in names)


def _find_fence_addresses(cib: Cib) -> dict[str, tuple[str, ...]]:
    """Return the ids of the fence resources by the address of their hardware."""
    devices: dict[str, tuple[str, ...]] = {}
    for primitive in list_primitives(cib):
        for pair in primitive.element.walk() if primitive.kind == FENCE else ():
            if pair.get("name") in ("ip", "ipaddr") and (address := pair.get("value")):
                devices[address] = (*devices.get(address, ()), primitive.id)
    return devices


def _collect_resources(
    cib: Cib,
    current: SchedulerInput | None,
    reports: Mapping[str, cluster_status.ClusterStatus],
    actual: Mapping[str, Sequence[str]],
    operations: Mapping[str, Mapping[str, str]],
) -> Iterator[ResourceView]:
    """Yield the configured primitives, followed by orphans and the implicit members of bundles."""
    status = read_conditions(current) if current else ClusterConditions()
    thresholds = cluster_status.read_thresholds(current.cib, current.now, current.timezone) if current else {}
    bans = read_bans(cib) if current else {}
    primitives = {primitive.id: primitive for primitive in list_primitives(cib)}
    for name in dict.fromkeys((*primitives, *status.resources)):
        primitive, flags = primitives.get(name), status.resources.get(name, ResourceConditions())
        if primitive:
            parents = [parent.id for parent in primitive.parents]
        elif flags.bundle:
            parents = [flags.bundle]
        else:
            parents = []
        roles = _merge_reports({node: report.resources.get(name, {}) for node, report in reports.items()})
        pending = {**flags.pending, **operations.get(name, {})}
        yield ResourceView(
            id=name,
            parents=tuple(parents),
            roles=roles,
            fail_counts=_merge_reports({node: report.failcounts.get(name, {}) for node, report in reports.items()}),
            threshold=thresholds.get(name),
            banned={node: ban for target in (*parents, name) for node, ban in bans.get(target, {}).items()},
            running=tuple(actual.get(name, ())),
            dead=frozenset(roles.keys() - actual.get(name, roles) - pending.keys()),
            blocked=frozenset(flags.blocked),
            failed=frozenset(flags.failed - roles.keys() - flags.blocked),
            pending=pending,
            managed=flags.managed,
            orphan=flags.orphan,
            kind=primitive.kind if primitive else "",
            cloned=primitive is not None and primitive.cloned,
            group=next((parent.id for parent in primitive.parents if parent.tag == "group"), "") if primitive else "",
        )


def _merge_reports(reports: Mapping[str, Mapping[str, _T]]) -> dict[str, _T]:
    """Merge the reports, using each node's own report for its value. Nodes without a report use the first report."""
    first: Mapping[str, _T] = next(iter(reports.values()), {})
    others = {node: value for node, value in first.items() if node not in reports}
    return others | {node: report[node] for node, report in reports.items() if node in report}
