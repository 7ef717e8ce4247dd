"""Faults of shared and replicated storage that the cluster does not detect, or reports only vaguely."""

from collections.abc import Iterator
from dataclasses import replace

from hasim.core.resource import Primitive
from hasim.core.scheduler.resource_attributes import get_parameters
from hasim.explain.cause import select_causes
from hasim.explain.context import Context
from hasim.explain.explanation import Explanation, add_statements
from hasim.explain.scheduling.transition_prediction import resolve_primitives
from hasim.explain.statement import HIDDEN_CAUSE, Statement
from hasim.simulator.linux.storage import drbd
from hasim.simulator.linux.storage.device_paths import (
    can_reach,
    get_mapper_path,
    get_volume_key,
    list_reachable_groups,
    read_volume,
)
from hasim.simulator.linux.storage.mount_table import is_block_device, is_local, list_mounts
from hasim.simulator.linux.storage.mounting import is_mountable_as
from hasim.simulator.stack.agents.filesystem import CLUSTER_AWARE
from hasim.simulator.stack.world import Simulation


def add_storage_fault(explanation: Explanation, context: Context) -> Explanation:
    """Start the explanation of a running resource, a failed start or a missing promotion with a storage fault."""
    if explanation.situation == "running":
        lost_disk = _find_lost_disk(explanation, context)
        if lost_disk:  # The scores do not matter then, so the causes and their evidence are dropped.
            brief = replace(explanation, situation="running.brief", causes=(), find_evidence=tuple)
            return add_statements(brief, lost_disk, first=True)

    # Otherwise, look at the storage of the resources that could not be started or promoted.
    symptom_keys = ("start-failed", "not-installed", "no-promotion-score", "promotion-score")
    affected_ids = {cause.fields["resource"] for cause in select_causes(explanation.causes, *symptom_keys)}
    if not affected_ids or not explanation.is_problem:
        return explanation
    faults = (fault for name, fault in find_storage_faults(context) if name in affected_ids)
    return add_statements(explanation, next(faults, None), first=True)


def _find_lost_disk(explanation: Explanation, context: Context) -> Statement | None:
    """Name a file system of a resource or its group that is mounted on a node which has lost the disk."""
    if not context.world.storage.lost:
        return None
    sim = Simulation(context.world)
    top = resolve_primitives(context.cluster, explanation.primitive)[0].top
    file_systems = [leaf for leaf in top.leaves() if leaf.type == "Filesystem"]
    for leaf in file_systems:
        device = get_parameters(leaf).get("device", "")
        if not device.startswith("/"):
            continue  # It is not a device path, but for example an NFS export or a UUID.
        nodes = [node.name for node in leaf.active_on if node.name in sim.stacks]
        for node in nodes:
            if not can_reach(sim, node, get_volume_key(sim, node, device)):
                # A monitor at level 0 does not access the disk.
                key = "storage.lost.unnoticed" if _list_check_levels(sim, node, leaf) == {"0"} else "storage.lost"
                return Statement(HIDDEN_CAUSE, key, {"device": device, "nodes": [node], "resource": leaf.name})
    return None


def _list_check_levels(sim: Simulation, node: str, leaf: Primitive) -> set[str]:
    """Return the ``OCF_CHECK_LEVEL`` of each recurring monitor that a node runs for a primitive."""
    executor = sim.stacks[node].executor
    if executor is None:
        return set()
    requests = [monitor.request for monitor in executor.recurring.values()]
    own = [request for request in requests if request.resource in (leaf.id, leaf.configured_id)]
    return {request.parameters.get("OCF_CHECK_LEVEL", "0") for request in own}


def find_storage_faults(context: Context) -> Iterator[tuple[str, Statement]]:
    """Yield the id of each DRBD or file system resource whose storage has a fault now, with that fault."""
    world = context.world
    sim = Simulation(world)
    nodes = [node for node in world.nodes if world.machines[node].on]
    leaves = list(context.cluster.leaves())
    activates_volumes = any(leaf.type in ("LVM", "LVM-activate") for leaf in leaves)
    configured = {leaf.configured_id: leaf for leaf in leaves if not leaf.removed}
    for name, leaf in configured.items():
        parameters = get_parameters(leaf)
        if leaf.type == "drbd":
            for fault in _check_drbd(sim, nodes, parameters.get("drbd_resource", "")):
                yield name, fault
        elif leaf.type == "Filesystem":
            device = parameters.get("device", "")
            fstype = parameters.get("fstype", "")
            for fault in _check_device(sim, nodes, device, fstype):
                yield name, fault
            if not activates_volumes and _is_inactive_volume(sim, nodes, device):
                yield name, Statement(HIDDEN_CAUSE, "storage.inactive", {"device": device})


def _is_inactive_volume(sim: Simulation, nodes: list[str], device: str) -> bool:
    """Return whether a path names a logical volume that exists but is active on none of the nodes."""
    paths: set[str] = set()
    for node in nodes:
        for group in list_reachable_groups(sim, node):
            for volume in group.volumes:
                paths |= {f"/dev/{group.name}/{volume}", get_mapper_path(group.name, volume)}
    return device in paths and not any(is_block_device(sim.machines[node], device) for node in nodes)


def _check_drbd(sim: Simulation, nodes: list[str], name: str) -> Iterator[Statement]:
    """Yield the faults of a DRBD resource: no replica is up to date, or the replicas are not connected."""
    replicas = {node: drbd.load(sim.machines[node], name) for node in nodes}
    up = [node for node in nodes if replicas[node].role != drbd.DOWN]
    if up and not any(replicas[node].up_to_date for node in up):
        # A replica whose metadata was just created, and which has never been synchronized, has only generation 0.
        histories = (drbd.load(machine, name).generations for machine in sim.machines.values())
        is_new = len(up) > 1 and all(generations == (0,) for generations in histories)
        yield Statement(HIDDEN_CAUSE, "storage.new" if is_new else "storage.outdated", {"name": name, "nodes": up})
    alone = [node for node in up if replicas[node].alone]  # DRBD's StandAlone state, as after a split brain.
    if alone:
        yield Statement(HIDDEN_CAUSE, "storage.standalone", {"name": name, "nodes": alone})
    elif len(up) > 1 and not any(drbd.list_peers(sim, node, name) for node in up):
        # If the network connects the nodes, a firewall must be what separates the replicas.
        key = "storage.firewall" if sim.network.is_connected(up[0], up[1]) else "storage.disconnected"
        yield Statement(HIDDEN_CAUSE, key, {"name": name, "nodes": up[:2]})


def _check_device(sim: Simulation, nodes: list[str], device: str, fstype: str) -> Iterator[Statement]:
    """Yield the faults of the block device behind a file system that only one node may mount."""
    if not is_local(device, fstype) or fstype in CLUSTER_AWARE:
        return
    attached = [node for node in nodes if is_block_device(sim.machines[node], device)]
    # The same path can name one shared volume or a local one on each node. The keys tell them apart.
    volume_keys = {node: get_volume_key(sim, node, device) for node in attached}
    lost = [node for node in attached if not can_reach(sim, node, volume_keys[node])]
    if lost:
        yield Statement(HIDDEN_CAUSE, "storage.lost", {"device": device, "nodes": lost})
    mounted = [node for node in attached if _is_mounted(sim, node, device)]
    mounted_volumes = {volume_keys[node] for node in mounted}
    if len(mounted_volumes) < len(mounted):  # Two nodes have mounted the same volume.
        yield Statement(HIDDEN_CAUSE, "storage.double-mount", {"device": device, "nodes": mounted})
    if not mounted:
        yield from _check_format(sim, [node for node in attached if node not in lost], device, fstype)


def _is_mounted(sim: Simulation, node: str, device: str) -> bool:
    return any(entry.device == device for entry in list_mounts(sim.machines[node]))


def _check_format(sim: Simulation, nodes: list[str], device: str, fstype: str) -> Iterator[Statement]:
    """Yield a fault if a device has no file system, or one that cannot be mounted as `fstype`."""
    type_by_node = {node: read_volume(sim, node, device).fstype for node in nodes}
    blank = [node for node in nodes if not type_by_node[node]]
    types = set(type_by_node.values())
    if blank:
        yield Statement(HIDDEN_CAUSE, "storage.blank", {"device": device, "nodes": blank})
    elif len(types) == 1:
        actual = types.pop()
        if not is_mountable_as(actual, fstype):
            yield Statement(HIDDEN_CAUSE, "storage.fstype", {"device": device, "actual": actual, "fstype": fstype})
