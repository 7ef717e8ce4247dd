"""The effects of a fault or its repair."""

from collections.abc import Iterator
from functools import partial
from typing import cast

from hasim.replay.history.effects import Effect, EffectFactory
from hasim.replay.history.kinds import EffectKind
from hasim.replay.log.inputs import HOST_FAULTS, FaultAction
from hasim.replay.log.partitions import Sides
from hasim.replay.log.steps import Step
from hasim.simulator.stack import World
from hasim.simulator.stack.status import records


def describe_partition(before: World, after: World, sides: Sides) -> Effect | None:
    """Return the combined effect of simultaneous link faults, or None if they concern only one pair of nodes.

    `sides` are the groups of nodes that the cuts leave connected, such as ``(("node1",), ("node2", "node3"))``.
    """
    # Collect the pairs of nodes that were cut or healed, each with its link.
    changed = []
    for old_link, new_link in zip(before.network.links, after.network.links, strict=True):
        changed += [(new_link, pair) for pair in old_link.cuts ^ new_link.cuts]
    node_pairs = {pair for _, pair in changed}
    if len(node_pairs) < 2:
        return None
    make_effect = partial(Effect, time=after.time)
    if len(sides) > 2:
        return make_effect("fault.cut.multiple", values={"number": len(sides)})
    if len(sides) == 2:
        return make_effect("fault.cut.sides", values={"one": sides[0], "other": sides[1]})
    # Only one side is left, so the partition has healed. Another fault may still keep nodes apart.
    if all(link.is_connected(*pair) for link, pair in changed):
        return make_effect("fault.heal.all")
    return make_effect("fault.heal.all.masked")


def _is_quorum_device(world: World, host: str) -> bool:
    devices = (stack.corosync.conf.device for stack in world.stacks.values() if stack.corosync)
    return any(device and device.host == host for device in devices)


def describe_crash_loop(before: World, fault: FaultAction, step: Step, make_effect: EffectFactory) -> Iterator[Effect]:
    """Yield an effect if a crash loop began or ended, unless the step already has a record of a crash."""
    node = fault.where["node"]
    has_changed = before.machines[node].crash_loops != step.world.machines[node].crash_loops
    if has_changed and not any(isinstance(record, records.CrashRecord) for record in step.records):
        kind: EffectKind = "crash_loop" if fault.kind == "crash-loop" else "crash_loop.end"
        yield make_effect(kind, resources=(fault.where["resource"],), nodes=(node,))


def describe_fault(before: World, fault: FaultAction, after: World, make_effect: EffectFactory) -> Iterator[Effect]:
    """Yield the effect of a fault or its repair, unless it makes no difference to the node.

    The kind of the effect selects its caption. For example, the fault "host-down" gives "fault.host-down", or
    "fault.host-down.gateway" if the host is the gateway.
    """
    where = fault.where  # For example, {"node": "node1"} or {"between": ["node1", "node2"], "link": 1}.
    kind = f"fault.{fault.kind}"
    nodes = (where["node"],) if "node" in where else tuple(where.get("between", ()))
    link = where.get("link") or 0
    has_two_links = before.network.second is not None

    # Say which host or link was hit.
    values = {}
    if "host" in where:
        values["host"] = where["host"]
        if any(machine.gateway == where["host"] for machine in after.machines.values()):
            kind += ".gateway"
        elif fault.kind in HOST_FAULTS and _is_quorum_device(after, where["host"]):
            kind += ".qdevice"
    elif fault.kind in ("cut", "heal", "unplug", "plug") and has_two_links:
        values["link"] = link
        kind += ".link"

    # A repair is "masked" if it restores nothing, as when another fault still blocks the connection.
    if fault.kind == "heal" and not after.network.links[link].is_connected(*nodes):
        kind = "fault.heal.masked"
    elif fault.kind in ("unreachable", "reachable"):
        node = where["node"]
        host = where["host"]
        if not after.machines[node].on:
            return  # A node that is not running notices nothing.
        is_unchanged = _can_reach(before, node, host) == _can_reach(after, node, host)
        if is_unchanged and fault.kind == "unreachable":
            return  # The host was already unreachable.
        if is_unchanged:
            kind = "fault.reachable.masked"
    yield make_effect(cast("EffectKind", kind), nodes=nodes, values=values)


def _can_reach(world: World, node: str, host: str) -> bool:
    """Return whether the network connects a node to an external host, or to another machine given by its address."""
    other = world.network.find_machine_name(host)
    return world.network.is_connected(node, other) if other else world.network.is_host_reachable(node, host)


def has_fault_changed_state(before: World, fault: FaultAction, after: World) -> bool:
    """Return whether a fault changed the state. For example, plugging in a connected cable has no effect."""
    if fault.kind in ("disk-lost", "disk-found"):
        return before.storage != after.storage
    if fault.kind not in ("power-off", "power-on", "broken"):
        # The remaining faults concern the network.
        return before.network != after.network
    machine = before.machines[fault.where["node"]]
    if fault.kind == "broken":
        return not machine.broken
    if fault.kind == "power-off":
        return machine.power != "off"
    return machine.power == "off"
