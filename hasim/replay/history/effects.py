"""What an input changed: faults, kills, and changes to the configuration, the software, or the power.

The worlds before and after the input are compared. Only a resumed process is recognized by the command line.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Any, Final

from hasim.core.cib import Cib, Element
from hasim.core.cib.secrets import mask_value
from hasim.core.cib.value_parsing import parse_boolean
from hasim.core.moves import BAN_PREFIX, is_clearable
from hasim.data import load_table, split_toml
from hasim.replay.history.state_sampling import StateSampler
from hasim.replay.log.inputs import HOST_FAULTS, RESOURCE_FAULTS, FaultAction, RunAction
from hasim.replay.log.partitions import Sides, find_partition_changes
from hasim.replay.log.steps import Step, replay_snapshots
from hasim.simulator.linux.events import ShutdownCheckDue
from hasim.simulator.linux.machine import Machine
from hasim.simulator.stack import World, primitive_lookup
from hasim.simulator.stack.status import records
from hasim.simulator.stack.status.cluster_status import find_running, get_current_cib, get_node_cib, read_statuses
from hasim.simulator.stack.status.service_availability import read_part
from hasim.simulator.stack.status.viewpoint import find_viewpoint, is_outside_partition
from hasim.simulator.stack.support.settings import SettingScope, SettingUse
from hasim.simulator.tools.equivalents import changes
from hasim.simulator.tools.equivalents.diff import diff_configurations

MAX_DESCRIBED_CHANGES: Final = 2
"""The maximum number of configuration changes to describe. Beyond this, none is described."""
MAX_COMMAND_MS: Final = 3000
"""The simulated time within which the cluster sees a change that was made at the start of a command line."""
AUTOMATIC_PROPERTIES: Final = frozenset(
    {"have-watchdog", "dc-version", "cluster-infrastructure", "cluster-name", "last-lrm-refresh"}
)
"""Properties that the cluster sets itself."""
SERVICES: Final = {"httpd.service": "httpd", "firewalld.service": "firewalld"}
"""The units outside the cluster software that effects mention, with their display names."""
FREEZES: Final = {
    "corosync": ("frozen.corosync", "resumed.corosync"),
    **dict.fromkeys(("httpd", "apache2"), ("frozen", "resumed")),
}
"""The programs that effects mention when they hang, with the kinds of effect for SIGSTOP and SIGCONT."""
SWITCHES: Final = {
    (changes.AttributeKind.NODE_ATTRIBUTE, "standby"): (False, ("node.standby.off", "node.standby.on")),
    (changes.AttributeKind.NODE_ATTRIBUTE, "maintenance"): (False, ("node.maintenance.off", "node.maintenance.on")),
    (changes.AttributeKind.PROPERTY, "maintenance-mode"): (False, ("maintenance.off", "maintenance.on")),
    (changes.AttributeKind.META, "is-managed"): (True, ("unmanaged.enabled", "managed")),
}
"""The Boolean options that have their own effects, with the default value and the keys for false and true."""
SCOPES: Final = {
    changes.AttributeKind.PROPERTY: SettingScope.CLUSTER,
    changes.AttributeKind.RSC_DEFAULT: SettingScope.RESOURCE,
    changes.AttributeKind.META: SettingScope.RESOURCE,
    changes.AttributeKind.OP_DEFAULT: SettingScope.OPERATION,
}
"""The kinds of attribute whose names Pacemaker defines."""
WATCHDOG_RESETS: Final = {
    **dict.fromkeys(("quorum", "alone"), "reset.quorum"),
    "disks": "reset.disks",
    **dict.fromkeys(("corosync", "pacemaker", "killed"), "reset.software"),
}
"""The kind of effect for each reason why sbd stops feeding the watchdog."""


@dataclass(frozen=True, slots=True)
class Effect:
    """A change that the cluster may react to. ``caption.<kind>`` is its message.

    Attributes
    ----------
    kind : str
        The type of the change, such as "fault.power-off" or "node.standby.on".
    resources, nodes : tuple of str
        What it concerns.
    values : mapping
        The other fields of the message. A tuple lists nodes.
    time : int
        Simulated milliseconds.
    event_count : int or None
        The number of the step's records after which the change is visible, or None for the end of the step.
    side : str
        For a configuration change that other running nodes did not receive, a node that did.
    is_transient : bool
        Whether the same input also reverted it, as ``pcs resource move`` does with its constraint.
    """

    kind: str
    resources: tuple[str, ...] = ()
    nodes: tuple[str, ...] = ()
    values: Mapping[str, Any] = field(default_factory=dict)
    time: int = 0
    event_count: int | None = None
    side: str = ""
    is_transient: bool = False


def list_effects(before: World, steps: Sequence[Step]) -> list[Sequence[Effect]]:
    """Return the effects of each step. The link faults of a partition have one effect, which the last of them gets."""
    worlds = [before, *(step.world for step in steps)]
    effects = [_get_step_effects(world, step) for world, step in zip(worlds, steps, strict=False)]
    for run, sides in find_partition_changes(steps):
        if partition := _describe_partition(worlds[run.start], worlds[run.stop], sides):
            for index in run:
                effects[index] = ()
            effects[run[-1]] = (partition,)
    return effects


def classify_reset(record: records.PanicRecord | records.WatchdogRecord) -> str:
    """Return the kind of effect for a node that has reset itself."""
    if isinstance(record, records.PanicRecord):
        return "reset" if record.message is None else "reset.message"
    return WATCHDOG_RESETS.get(str(record.why), "reset")


def _get_step_effects(before: World, step: Step) -> Sequence[Effect]:
    """Return the effects of a step, which are cached in it."""
    if "effects" not in step._derived:
        make = partial(Effect, time=before.time, event_count=1 if step.records else None)
        # Other changes, such as a new parameter or a stopped service, are better explanations of a dead resource.
        step._derived["effects"] = tuple(_find_changes(before, step, make)) or tuple(_find_kills(before, step, make))
    effects: Sequence[Effect] = step._derived["effects"]
    return effects


def _find_kills(before: World, step: Step, make: Callable[..., Effect]) -> Iterator[Effect]:
    """Yield the resources that a command took down without the cluster's knowledge, unless a record reports it."""
    after = step.world
    if not isinstance(step.input.action, RunAction):
        return
    if any(isinstance(record, records.KillRecord) for record in step.records):
        return
    was_running = find_running(before)
    for name, nodes in find_running(after).items():
        for node in was_running.get(name, ()):
            if node in nodes or not _has_died(before, after, name, node):
                continue
            if not any(node in status.settled.get(name, ()) for status in read_statuses(after).values()):
                continue  # The cluster has stopped it, or is doing so.
            time, count = _date_kill(before, step, name, node)
            yield make("killed.resource", resources=(name,), nodes=(node,), time=time, event_count=count)


def _date_kill(before: World, step: Step, resource: str, node: str) -> tuple[int, int | None]:
    """Return the `time` and the `event_count` of a kill. In a long command line, it may have followed a pause."""
    if step.world.time - before.time <= MAX_COMMAND_MS:
        return before.time, None
    samples, _ = StateSampler().sample_step(before, step)
    # The kill happened at the first sample in which the resource no longer runs there.
    times_gone = (round(1000 * sample.time) for sample in samples if (resource, node) not in sample.roles)
    time = next(times_gone, step.world.time)
    later_counts = (count for count, record in enumerate(step.records, 1) if record.time > time)
    return time, next(later_counts, None)


def _is_same_boot(old: Machine, new: Machine) -> bool:
    """Return whether a machine is on and has not booted since its `old` state."""
    return new.on and new.booted == old.booted


def _has_died(before: World, after: World, resource: str, node: str) -> bool:
    """Return whether a resource no longer serves on a machine that stayed on. A daemon outlives its PID file."""
    old, new = before.machines.get(node), after.machines.get(node)
    cib = get_current_cib(after)
    if old is None or new is None or cib is None or not _is_same_boot(old, new):
        return False
    primitives = (each for each in primitive_lookup.list_primitives(cib) if each.id == resource)
    parts = (read_part(after, cib, each, ()) for each in primitives)
    return not any(part.is_serving(new) for part in parts if part)


def _find_changes(before: World, step: Step, make: Callable[..., Effect]) -> Iterator[Effect]:
    """Describe a fault, or the changes to the machines and the configuration."""
    action, after = step.input.action, step.world
    if isinstance(action, FaultAction) and action.kind in RESOURCE_FAULTS:
        yield from _describe_crash_loop(before, action, step, make)
    elif isinstance(action, FaultAction) and _has_effect(before, action, after):
        yield from _describe_fault(before, action, after, make)
    yield from _find_restarts(before, step, make)
    if not isinstance(action, RunAction):
        return
    yield from _find_freezes(before, action, after, make)
    yield from _find_node_changes(before, step, make)
    if quorate := tuple(name for name in after.nodes if _has_gained_quorum_in_place(before, after, name)):
        yield make("quorum.gained", nodes=quorate)
    yield from _find_cib_changes(before, step, action.node, make)


def _find_node_changes(before: World, step: Step, make: Callable[..., Effect]) -> Iterator[Effect]:
    """Describe the changes to each node's machine and cluster software, except those that a kill explains."""
    after = step.world
    kills = [record for record in step.records if isinstance(record, records.KillRecord)]
    nodes_with_dead_daemon = {kill.node for kill in kills if kill.pid is None}
    killed_processes = {(kill.node, kill.process) for kill in kills}
    shutting_down = {event.node for event in after.agenda if isinstance(event.data, ShutdownCheckDue)}
    for name in after.nodes:
        old, new = before.machines[name], after.machines[name]
        if old is not new and name not in shutting_down:
            for effect in _find_machine_changes(name, old, new, make):
                is_killed = effect.kind == "service.stopped" and (name, effect.values["service"]) in killed_processes
                if not is_killed:
                    yield effect
        # The exit of a daemon has its own record, and systemd may restart the service.
        if name not in nodes_with_dead_daemon:
            yield from _find_software_changes(before, after, name, make)


def _find_software_changes(before: World, after: World, node: str, make: Callable[..., Effect]) -> Iterator[Effect]:
    """Describe a start, stop, or restart of Pacemaker on a node."""
    old, new = before.stacks[node].launcher, after.stacks[node].launcher
    is_on = after.machines[node].on
    if old is None and new is not None and is_on:
        yield make("software.started", nodes=(node,))
    elif old is not None and new is None and is_on:
        yield make("software.stopped", nodes=(node,))
    elif old is not None and new is not None and old.pid != new.pid:
        yield make("software.restarted", nodes=(node,))


def _find_cib_changes(before: World, step: Step, typed_on: str, make: Callable[..., Effect]) -> Iterator[Effect]:
    """Describe the changes to the configuration of the main partition, or else of the node that ran the command."""
    viewpoint = find_viewpoint(before)
    main_node = viewpoint.node if viewpoint else typed_on
    # Each partition has its own CIB, so only copies of the same node can be compared.
    for node in (main_node, typed_on):
        old, new = _read_cib(before, node), _read_cib(step.world, node)
        if old is not None and new is not None and old.configuration is not new.configuration:
            side = node if _is_cut_off(step.world, node) else ""
            yield from _date_changes(before, step, node, (old, new), partial(make, side=side))
            return


def _find_freezes(before: World, command: RunAction, after: World, make: Callable[..., Effect]) -> Iterator[Effect]:
    """Describe the programs in `FREEZES` that a command froze or resumed."""
    for node, old in before.machines.items():
        new = after.machines[node]
        if old.processes is new.processes or not _is_same_boot(old, new):
            continue
        for program, (frozen, resumed) in FREEZES.items():
            old_pids, new_pids = _find_frozen_pids(old, program), _find_frozen_pids(new, program)
            if new_pids - old_pids:
                yield make(frozen, nodes=(node,), values={"process": program})
            # A resumed process exits if the cluster has tried to stop it, so only the signal tells this from a kill.
            elif old_pids - new_pids and "CONT" in command.line:
                yield make(resumed, nodes=(node,), values={"process": program})


def _find_frozen_pids(machine: Machine, program: str) -> set[int]:
    return {process.pid for process in machine.processes.find_by_name(program) if process.stopped}


def _describe_partition(before: World, after: World, sides: Sides) -> Effect | None:
    """Return the effect of simultaneous link faults, or None if they concern one pair of nodes, which they name."""
    links = zip(before.network.links, after.network.links, strict=True)
    # Collect the pairs of nodes that were cut or healed, each with its link.
    changed = [(new, pair) for old, new in links for pair in old.cuts ^ new.cuts]
    if len({pair for _, pair in changed}) < 2:
        return None
    make = partial(Effect, time=after.time)
    if len(sides) > 2:
        return make("fault.cut.multiple", values={"number": len(sides)})
    if len(sides) == 2:
        return make("fault.cut.sides", values={"one": sides[0], "other": sides[1]})
    # Only one side is left, so the partition has healed. Another fault may still keep nodes apart.
    if all(link.is_connected(*pair) for link, pair in changed):
        return make("fault.heal.all")
    return make("fault.heal.all.masked")


def _is_cut_off(world: World, node: str) -> bool:
    """Return whether another node has a live CIB that the changes on this node do not reach."""
    rings = {}
    for name in world.nodes:
        ring = world.stacks[name].corosync
        if ring and get_node_cib(world, name):
            rings[name] = ring
    if node not in rings:
        return False
    return any(name not in rings[node].members for name in rings)


def _date_changes(
    before: World, step: Step, node: str, cibs: tuple[Cib, Cib], make: Callable[..., Effect]
) -> Iterator[Effect]:
    """Describe the changes to a node's CIB. One that followed a pause is dated at the first transition that saw it.

    Changes are yielded in the order in which transitions saw them, followed by those that none saw. A change that a
    transition saw but the final CIB lacks is marked as transient.
    """
    old, new = cibs
    undated = _find_config_changes(old, new, make)
    reported: list[Effect] = []
    for count, record in _list_informed_transitions(step, node, old):
        is_late = record.time - before.time > MAX_COMMAND_MS
        for effect in _find_config_changes(old, record.cib, make):
            if effect in reported:
                continue
            reported.append(effect)
            if effect in undated:
                undated.remove(effect)
            else:  # The final configuration no longer has this change.
                kind = "restart_requested" if _is_restart(effect, new) else effect.kind
                effect = replace(effect, kind=kind, is_transient=True)
            if is_late:
                effect = replace(effect, time=record.time, event_count=count)
            yield effect

    last_count, end = len(step.records), step.world.time
    if undated and last_count and end - before.time > MAX_COMMAND_MS:
        # No transition saw these changes, so they may have followed the last event.
        at_last_event = replay_snapshots(before, step.input, [last_count]).get(last_count, step.world)
        visible = _find_config_changes(old, _read_cib(at_last_event, node) or new, make)
        undated = [
            effect if effect in visible else replace(effect, time=end, event_count=last_count) for effect in undated
        ]
    yield from undated


def _is_restart(effect: Effect, final: Cib) -> bool:
    """Return whether an effect disabled a resource that is enabled again. A deletion also begins by disabling it."""
    if effect.kind != "role.stopped":
        return False
    resource = final.by_id(effect.resources[0])
    if resource is None:
        return False
    pairs = (pair for block in resource.all("meta_attributes") for pair in block.all("nvpair"))
    roles = (pair.get("value") or "" for pair in pairs if pair.get("name") == "target-role")
    return all(role.lower() != "stopped" for role in roles)


def _list_informed_transitions(step: Step, node: str, old: Cib) -> Iterator[tuple[int, records.TransitionRecord]]:
    """Yield the event count and the record of each transition in a node's partition that saw a new configuration."""
    seen = old.configuration
    for count, record in enumerate(step.records, 1):
        if not isinstance(record, records.TransitionRecord) or record.cib.configuration is seen:
            continue
        if not is_outside_partition(record.cib, node):
            seen = record.cib.configuration
            yield count, record


def _read_cib(world: World, node: str) -> Cib | None:
    """Return the live CIB of a node, or else the one on its disk."""
    if node not in world.stacks:
        return None
    return get_node_cib(world, node) or world.stacks[node].disk


def _has_gained_quorum_in_place(before: World, after: World, node: str) -> bool:
    """Return whether a partition gained quorum without a new member, as it does when ``wait_for_all`` is canceled."""
    old, new = before.stacks[node].corosync, after.stacks[node].corosync
    return old is not None and new is not None and old.members == new.members and new.quorate and not old.quorate


def _is_quorum_device(world: World, host: str) -> bool:
    devices = (stack.corosync.conf.device for stack in world.stacks.values() if stack.corosync)
    return any(device and device.host == host for device in devices)


def _describe_crash_loop(
    before: World, fault: FaultAction, step: Step, make: Callable[..., Effect]
) -> Iterator[Effect]:
    """Describe the beginning or the end of a crash loop, unless the record of its first crash does."""
    node = fault.where["node"]
    has_changed = before.machines[node].crash_loops != step.world.machines[node].crash_loops
    if has_changed and not any(isinstance(record, records.CrashRecord) for record in step.records):
        kind = "crash_loop" if fault.kind == "crash-loop" else "crash_loop.end"
        yield make(kind, resources=(fault.where["resource"],), nodes=(node,))


def _describe_fault(before: World, fault: FaultAction, after: World, make: Callable[..., Effect]) -> Iterator[Effect]:
    """Describe a fault or its repair. Connectivity is said to be lost or restored only if no other fault masks that.

    The kind is "fault.KIND", with the suffix ".gateway" or ".qdevice" for such a host, ".link" for one of two links,
    or ".masked" for a repair that restores nothing. Nothing is yielded if a host becomes reachable or unreachable for
    a node that is off, or becomes unreachable when it already was.
    """
    where, key = fault.where, f"fault.{fault.kind}"
    nodes = (where["node"],) if "node" in where else tuple(where.get("between", ()))
    link = where.get("link") or 0
    values = {}
    if "host" in where:
        values["host"] = where["host"]
        if any(machine.gateway == where["host"] for machine in after.machines.values()):
            key += ".gateway"
        elif fault.kind in HOST_FAULTS and _is_quorum_device(after, where["host"]):
            key += ".qdevice"
    elif fault.kind in ("cut", "heal", "unplug", "plug") and before.network.second is not None:
        values["link"] = link
        key += ".link"
    if fault.kind == "heal" and not after.network.links[link].is_connected(*nodes):
        key = "fault.heal.masked"
    elif fault.kind in ("unreachable", "reachable"):
        node, host = where["node"], where["host"]
        if not after.machines[node].on:
            return
        is_masked = _can_reach(before, node, host) == _can_reach(after, node, host)
        if is_masked:
            if fault.kind == "unreachable":
                return
            key = "fault.reachable.masked"
    yield make(key, nodes=nodes, values=values)


def _can_reach(world: World, node: str, host: str) -> bool:
    """Return whether the network connects a node to an external host, or to another machine given by its address."""
    other = world.network.find_machine_name(host)
    return world.network.is_connected(node, other) if other else world.network.is_host_reachable(node, host)


def _find_config_changes(before: Cib, after: Cib, make: Callable[..., Effect]) -> list[Effect]:
    """Describe the differences between two configurations. `make` constructs the effects."""
    structural = _find_resource_changes(before, after, make)
    described = (_describe_change(change, after, make) for change in diff_configurations(before, after))
    others = [effect for effect in described if effect]
    # Many changes are summed up as one, unless all of them add, or all of them remove, a constraint.
    can_be_counted = {effect.kind for effect in others} in ({"constraint.added"}, {"constraint.removed"})
    if len(others) > MAX_DESCRIBED_CHANGES and not can_be_counted:
        others = [make("changed")]
    if structural or any(effect.kind == "operation.set" for effect in others):
        # These effects already tell what the vague "changed" stands for.
        others = [effect for effect in others if effect.kind != "changed"]
    return structural + others


def _find_resource_changes(before: Cib, after: Cib, make: Callable[..., Effect]) -> list[Effect]:
    """Describe the primitives that were removed, added, or put into a group, clone, or bundle."""
    old, new = _find_parents(before), _find_parents(after)
    effects = []
    if removed := tuple(name for name in old if name not in new):
        effects.append(make("removed", resources=removed))
    if added := tuple(name for name in new if name not in old):
        effects.append(make("added", resources=added))
    nested: dict[str, list[str]] = {}
    for name, parents in new.items():
        # An existing primitive is nested if its innermost container is new to it.
        if name in old and parents and parents[-1] not in old[name]:
            nested.setdefault(parents[-1], []).append(name)
    for id, members in nested.items():
        effects.append(make("nested", resources=tuple(members), values={"id": id}))
    return effects


def _find_parents(cib: Cib) -> dict[str, list[str]]:
    """Return the groups, clones, and bundles around each primitive, outermost first."""
    parents: dict[str, list[str]] = {each.id: [] for each in cib.resources.walk() if each.tag == "primitive"}
    for container in cib.resources.walk():
        if container.tag in ("group", "clone", "master", "bundle"):
            for member in container.walk():
                if member.tag == "primitive":
                    parents[member.id].append(container.id)
    return parents


def _has_effect(before: World, fault: FaultAction, after: World) -> bool:
    """Return whether a fault changed the state. For example, plugging in a connected cable has no effect."""
    if fault.kind in ("disk-lost", "disk-found"):
        return before.storage != after.storage
    if fault.kind not in ("power-off", "power-on", "broken"):
        return before.network != after.network
    machine = before.machines[fault.where["node"]]
    if fault.kind == "broken":
        return not machine.broken
    if fault.kind == "power-off":
        return machine.power != "off"
    return machine.power == "off"


def _find_restarts(before: World, step: Step, make: Callable[..., Effect]) -> Iterator[Effect]:
    """Describe reboots and shutdowns by the user, which take effect some time after the command."""
    forced = _list_forced_nodes(step)
    for name, new in step.world.machines.items():
        old = before.machines.get(name)  # A bundle adds a machine for each container.
        if name in forced or old is None or not old.on or _is_same_boot(old, new):
            continue
        key = "machine.off" if new.power == "off" else "machine.restarted"
        effect = make(key, nodes=(name,))
        for count, record in enumerate(step.records, 1):
            # Date it at the moment when the node left the cluster.
            if isinstance(record, records.MembershipRecord) and name in record.left:
                effect = replace(effect, time=record.time, event_count=count)
                break
        yield effect


def _list_forced_nodes(step: Step) -> set[str]:
    """Return the nodes for which a step records a fault, a fencing, or a reset."""
    forcing = (records.FaultRecord, records.FenceSuccessRecord, records.PanicRecord, records.WatchdogRecord)
    nodes = set()
    for record in step.records:
        if isinstance(record, forcing):
            nodes.add(record.node)
        elif isinstance(record, records.FenceRequestRecord) and record.asker == record.target:
            nodes.add(record.target)  # A command that fences its own node ends before the result is recorded.
    return nodes


def _find_machine_changes(name: str, old: Machine, new: Machine, make: Callable[..., Effect]) -> Iterator[Effect]:
    """Describe installed packages, switched interfaces, and started or stopped services."""
    if old.on and _is_same_boot(old, new):
        was_up = {interface.name: interface.up for interface in old.interfaces}
        for interface in new.interfaces:
            if was_up.get(interface.name, interface.up) != interface.up:
                key = "interface.up" if interface.up else "interface.down"
                yield make(key, nodes=(name,), values={"device": interface.name})
    if new.packages.keys() - old.packages.keys():
        yield make("packages", nodes=(name,))
    if _is_same_boot(old, new):
        for unit, service in SERVICES.items():
            is_active = _is_unit_active(new, unit)
            if is_active != _is_unit_active(old, unit):
                key = "service.started" if is_active else "service.stopped"
                yield make(key, nodes=(name,), values={"service": service})


def _is_unit_active(machine: Machine, unit: str) -> bool:
    return unit in machine.units and machine.units[unit].active == "active"


def _describe_change(change: changes.Change, after: Cib, make: Callable[..., Effect]) -> Effect | None:
    """Describe one change of an option or a constraint. Any other change is reported without details."""
    match change:
        case changes.AttributeChange():
            return _describe_option(change, after, make)
        case changes.ObjectCreation("constraints", element) | changes.ObjectDeletion("constraints", element):
            return _describe_constraint(element, make, new=isinstance(change, changes.ObjectCreation))
        case changes.ObjectReplacement("constraints", _, element) if is_clearable(element):
            return _describe_constraint(element, make, new=True)
        case changes.OperationChange(resource, old, new) if new is not None:
            # An operation with another interval counts as a new one.
            edited: dict[str, str | None] = {"interval": new.get("interval")}
            if old is not None:
                edited = dict(new.attributes.items() - old.attributes.items())
            edited.pop("id", None)
            # Only the change of a single option, or a new monitor, is described in detail.
            if len(edited) == 1 and (old is not None or new.get("name") == "monitor"):
                ((name, value),) = edited.items()
                values = {"operation": new.get("name"), "name": name, "value": value}
                return make("operation.set", resources=(resource,), values=values)
        case changes.ConstraintClearing(resource):
            return make("cleared", resources=(resource,))
        case changes.ObjectCreation("nodes") | changes.ObjectDeletion("nodes"):
            return None
    return make("changed")


def _describe_constraint(element: Element, make: Callable[..., Effect], *, new: bool) -> Effect:
    """Describe an added or removed constraint."""
    # The node is named either directly or in a rule.
    rule_nodes = (child.get("value") for child in element.walk() if child.get("attribute") == "#uname")
    node = element.get("node") or next(rule_nodes, None)
    # A constraint for the promoted role does not say where the resource runs.
    is_for_placement = element.get("role") in (None, "Started")
    # The constraints that a move or a ban leaves behind are described as that request.
    if is_clearable(element) and node and is_for_placement:
        resources = (element.get("rsc") or "",)
        if element.id.startswith(BAN_PREFIX):
            return make("ban" if new else "ban_removed", resources=resources, nodes=(node,))
        if new:
            return make("move_requested", resources=resources, nodes=(node,))
    kind = element.tag.removeprefix("rsc_")
    return make("constraint.added" if new else "constraint.removed", values={"kind": kind, "id": element.id})


def _describe_option(change: changes.AttributeChange, after: Cib, make: Callable[..., Effect]) -> Effect | None:
    """Describe a changed option, or return None if it is not worth mentioning.

    The first of these that applies is used: a stop, a start, or a switch such as standby; a removed option; an option
    with an unknown name; and a new value.
    """
    name = change.name
    if name in AUTOMATIC_PROPERTIES or _is_role_inherited(change):
        return None
    # Find the resource or the node that the option belongs to. A cluster-wide option has neither.
    owner = changes.find_value_owner(after, change.kind, change.owner) if change.owner else None
    resources: tuple[str, ...] = ()
    nodes: tuple[str, ...] = ()
    prefix = ""
    if change.kind.section == "resources":
        prefix, resources = "resource.", (change.owner,)
    elif change.kind.section == "nodes":
        node_name = owner.get("uname") if owner else None
        prefix, nodes = "node.", (node_name or change.owner,)
    if key := _classify_role_change(change) or _classify_switch(change):
        return make(key, resources=resources, nodes=nodes)
    if change.new is None:
        return make(f"{prefix}unset", resources=resources, nodes=nodes, values={"name": name})
    if not _is_known(change, owner):
        key = "set.unknown_parameter" if change.kind is changes.AttributeKind.PARAMETER else "set.unknown"
        return make(key, resources=resources, values={"name": name})
    values = {"name": name, "value": mask_value(name, change.new)}
    return make(f"{prefix}set", resources=resources, nodes=nodes, values=values)


def _is_target_role(change: changes.AttributeChange) -> bool:
    return change.kind is changes.AttributeKind.META and change.name == "target-role"


def _is_role_inherited(change: changes.AttributeChange) -> bool:
    """Return whether a target role other than Stopped was removed. The parent's value applies, with its own effect."""
    return _is_target_role(change) and not change.new and (change.old or "").lower() != "stopped"


def _classify_role_change(change: changes.AttributeChange) -> str:
    """Return the kind of effect if a change of the target role stops or starts a resource, or else ""."""
    if not _is_target_role(change):
        return ""
    old, new = (change.old or "").lower(), (change.new or "").lower()
    if new == "stopped":
        return "role.stopped"
    if old == "stopped" and new in ("", "started"):
        return "role.started"
    return ""


def _classify_switch(change: changes.AttributeChange) -> str:
    """Return the kind of effect if an option in `SWITCHES` was turned on or off, or else ""."""
    if (change.kind, change.name) not in SWITCHES:
        return ""
    default, (off_key, on_key) = SWITCHES[change.kind, change.name]
    was_on = default if change.old is None else parse_boolean(change.old)
    is_on = default if change.new is None else parse_boolean(change.new)
    if was_on is None:  # The old value was invalid.
        was_on = default
    if is_on is None or is_on == was_on:
        return ""
    return on_key if is_on else off_key


def _is_known(change: changes.AttributeChange, owner: Element | None) -> bool:
    """Return False if neither Pacemaker nor the OCF agent has an option with this name where it was set."""
    if scope := SCOPES.get(change.kind):
        return SettingUse(scope, change.name, change.new or "").find_setting() is not None
    # Otherwise, only the parameters of an OCF agent whose parameters are on record can be checked.
    if change.kind is not changes.AttributeKind.PARAMETER or not owner:
        return True
    agent = ":".join(owner.get(part) or "" for part in ("class", "provider", "type"))
    if not agent.startswith("ocf:") or agent not in split_toml("agents"):
        return True
    known = load_table("agents", agent).get("parameters", ())
    return not known or change.name in known or change.name.startswith(("trace_", "OCF_", "CRM_"))
