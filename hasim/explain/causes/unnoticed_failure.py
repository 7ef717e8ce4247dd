"""The cause of an outage that the cluster has not detected."""

from hasim.core.cib import Cib
from hasim.core.cib.score import INFINITY
from hasim.core.node import Node
from hasim.core.resource import Primitive
from hasim.core.scheduler.placement.node_criteria import count_failures
from hasim.core.scheduler.unpack.cib import unpack_cluster
from hasim.explain.cause import Cause
from hasim.explain.causes.membership import read_enablement
from hasim.explain.context import Context
from hasim.explain.evidence import EvidenceFinder
from hasim.explain.explanation import Explanation
from hasim.explain.mistakes.cib_hazards import build_hazard
from hasim.explain.mistakes.resources import list_recurring_monitors
from hasim.explain.scheduling.transition_prediction import resolve_primitives
from hasim.explain.scheduling.what_if import keep_cib
from hasim.explain.situations import Situation
from hasim.explain.statement import HIDDEN_CAUSE, Statement
from hasim.i18n import format_list
from hasim.simulator.linux.time_formats import get_timezone
from hasim.simulator.stack.agents.node_attributes import PING_AGENTS
from hasim.simulator.stack.agents.script import is_crash_overlooked
from hasim.simulator.stack.agents.systemd import resolve_unit
from hasim.simulator.stack.status.cluster_status import find_running, read_node_parameters
from hasim.simulator.stack.status.service_availability import WEB_AGENT_PREFIXES, find_blocked_port
from hasim.simulator.stack.world import World

_SITUATION_BY_CAUSE: dict[str, Situation] = {
    "monitor-ignored": "failure-ignored",
    "crash-loop": "crash-loop",
    "crash-loop.unlimited": "crash-loop",
}


def find_unnoticed_failure(world: World, cib: Cib, name: str, lang: str) -> Explanation | None:
    """Explain why a failed primitive is still reported as running, or return None if there is no such primitive.

    If `name` is a group or clone, the first such member is explained.
    """
    zone = get_timezone(world.timezone)
    cluster = unpack_cluster(cib, int(world.now), zone=zone)
    dead = _find_dead_instance(world, resolve_primitives(cluster, name))
    if dead is None:
        return None
    leaf, node = dead
    cause = _blame_detection(world, cib, leaf, node)
    causes = (cause,)
    return Explanation(
        leaf.name,
        _SITUATION_BY_CAUSE.get(cause.key, "undetected"),
        {"nodes": node.name},
        causes,
        lang=lang,
        primitive=leaf.configured_id,
        nodes=(node.name,),
        event_settings=("on-fail",) if leaf.failure_ignored else (),
        find_evidence=lambda: EvidenceFinder(cluster, zone).find_lines(causes, lang),
    )


def _find_dead_instance(world: World, leaves: list[Primitive]) -> tuple[Primitive, Node] | None:
    """Return the first primitive that does not run on a node where the cluster reports it, and that node."""
    running = find_running(world)
    for leaf in leaves:
        if leaf.configured_id not in running or leaf.pending_task:
            continue  # Its actual state is unknown, or an operation on it is still in progress.
        for node in leaf.active_on:
            if node.name in world.machines and node.name not in running[leaf.configured_id]:
                return leaf, node
    return None


def find_hidden_cause(context: Context, name: str) -> Statement | None:
    """Describe a fault that affects a running resource although no monitor can detect it, or return None.

    The faults are a frozen Corosync, an unplugged cable that no resource watches, and a firewall that blocks a web
    server. The first one found is reported.
    """
    world = context.world
    cluster = context.cluster
    running = find_running(world)
    is_network_watched = any(leaf.type in (*PING_AGENTS, "ethmonitor") for leaf in cluster.leaves())
    for leaf in resolve_primitives(cluster, name):
        if leaf.is_fence_device:
            continue
        nodes = running.get(leaf.configured_id, ())
        has_extra_copy = len(nodes) > 1 and not leaf.in_clone  # Clients may reach the other copy.
        must_serve_clients = leaf.type.startswith(WEB_AGENT_PREFIXES) and not has_extra_copy
        for node in nodes:
            if node not in world.stacks:
                continue
            if "corosync" in world.stacks[node].frozen:
                return Statement(HIDDEN_CAUSE, "hidden_cause.frozen", {"node": node})
            if not is_network_watched and _is_member_while_unplugged(world, node):
                return Statement(HIDDEN_CAUSE, "hidden_cause.network", {"node": node})
            port = find_blocked_port(world.machines[node]) if must_serve_clients else None
            if port:
                fields = {"node": node, "port": port, "resource": leaf.name}
                return Statement(HIDDEN_CAUSE, "hidden_cause.firewall", fields)
    return None


def find_crash_loop(world: World, primitive: str) -> Statement | None:
    """Name the nodes on which a primitive crashes after every start, if any."""
    nodes = [node for node, machine in world.machines.items() if primitive in machine.crash_loops]
    if not nodes:
        return None
    return Statement(HIDDEN_CAUSE, "hidden_cause.crash-loop", {"resource": primitive, "nodes": nodes})


def _is_member_while_unplugged(world: World, node: str) -> bool:
    """Return whether another Corosync link keeps a node in the cluster although its cable is unplugged."""
    corosync = world.stacks[node].corosync
    if corosync is None or node not in world.network.unplugged:
        return False
    return corosync.conf.links > 1 and len(corosync.members) > 1


def state_extra_copy(context: Context, name: str, node: str) -> Statement:
    """Describe a primitive that is active on a node where the cluster has not started it."""
    cluster = context.cluster
    running = find_running(context.world)
    leaf = resolve_primitives(cluster, name)[0]
    fields = {"resource": leaf.name, "node": node}
    # What looks like an extra copy may be another resource of the same type that runs on that node.
    for other in cluster.leaves():
        is_alike = other.type == leaf.type and running.get(other.configured_id) == running.get(name)
        is_only_there = len(other.active_on) == 1 and other.active_on[0].name == node
        if is_alike and is_only_there and not other.in_clone:  # A clone instance would be there anyway.
            return Statement(HIDDEN_CAUSE, "hidden_cause.shared", {**fields, "other": other.name})
    return Statement(HIDDEN_CAUSE, "hidden_cause.outside", fields)


def read_enabled_units(world: World, leaf: Primitive) -> dict[str, str]:
    """Return the unit of a primitive's service for each node on which systemd starts it at boot."""
    unit_by_node = {}
    for node, machine in world.machines.items():
        # Apache's unit is httpd or apache2, depending on the distribution.
        name = machine.os.apache.unit if leaf.type == "apache" else resolve_unit(machine, leaf.type)
        if read_enablement(world, node, name) == "enabled":
            unit_by_node[node] = name
    return unit_by_node


def find_enabled_unit(world: World, leaf: Primitive, lang: str) -> Statement | None:
    """Name the nodes on which systemd starts the service of a primitive at boot, if any."""
    unit_by_node = read_enabled_units(world, leaf)
    if not unit_by_node:
        return None
    nodes = format_list(list(unit_by_node), lang)
    return build_hazard("enabled", min(unit_by_node.values()), nodes).to_statement(HIDDEN_CAUSE)


def _blame_detection(world: World, cib: Cib, leaf: Primitive, node: Node) -> Cause:
    """Return the cause that explains why the failure has not been detected."""
    if not world.machines[node.name].on:
        key = "loss-undetected" if world.machines[node.name].power == "off" else "loss-undetected.booting"
        return Cause(key, {}, keep_cib, (node.name,))
    executor = world.stacks[node.name].executor
    active_monitors = executor.recurring if executor is not None else {}
    requests = [monitor.request for monitor in active_monitors.values()]
    configured_monitors = list_recurring_monitors(leaf)
    # The executor may know a clone instance with or without its number, as ping:0 or ping.
    names = (leaf.id, leaf.attribute_name, leaf.configured_id)
    intervals_ms = [request.interval for request in requests if request.resource in names]
    fields = {"resource": leaf.name}
    fail_count = count_failures(leaf, node)
    if leaf.failure_ignored:  # The monitor has found it, so its interval is not to blame.
        key = "monitor-ignored"
    elif intervals_ms and fail_count and leaf.configured_id in world.machines[node.name].crash_loops:
        # The monitor finds every crash. A migration-threshold of 0 means that there is no limit.
        key = "crash-loop" if 0 < leaf.migration_threshold < INFINITY else "crash-loop.unlimited"
        fields |= {"count": str(fail_count), "threshold": str(leaf.migration_threshold)}
    elif is_crash_overlooked(world.machines[node.name], read_node_parameters(world, node.name, leaf.element, cib)):
        key = "monitor-faulty"
    elif intervals_ms:  # A monitor is active, and its next run is still to come.
        key = "monitor-interval"
        fields["seconds"] = f"{min(intervals_ms) / 1000:g}"
    elif configured_monitors:  # Monitors are configured, but none is active.
        key = "monitor-idle" if any(is_enabled for _, is_enabled in configured_monitors) else "monitor-disabled"
    else:
        key = "unmonitored"
    return Cause(key, fields, keep_cib, (node.name,), elements=(leaf.configured_id,))
