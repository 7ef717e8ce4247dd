"""What an input changed: faults, kills, and changes to the configuration, the software, or the power.

The worlds before and after the input are compared. Kills and freezes come from the simulator's records.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Any, Final, Protocol, cast

from hasim.core.cib import Cib, Element
from hasim.core.cib.edits.nvpairs import find_pairs
from hasim.core.cib.secrets import mask_value
from hasim.core.cib.value_parsing import parse_boolean
from hasim.core.moves import BAN_PREFIX, is_clearable
from hasim.data import load_table, split_toml
from hasim.replay.history.kinds import EffectCategory, EffectKind
from hasim.replay.log.inputs import HOST_FAULTS, RESOURCE_FAULTS, FaultAction, RunAction
from hasim.replay.log.partitions import Sides, find_partition_changes
from hasim.replay.log.steps import Step, replay_snapshots
from hasim.simulator.linux.events import ShutdownCheckDue
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.process import CONT, STOP
from hasim.simulator.linux.services.httpd import PROCESS_NAMES
from hasim.simulator.stack import World, primitive_lookup
from hasim.simulator.stack.status import records
from hasim.simulator.stack.status.cluster_status import get_node_cib, read_statuses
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
FREEZES: Final[dict[tuple[str, int], EffectKind]] = {
    ("corosync", STOP): "frozen.corosync",
    ("corosync", CONT): "resumed.corosync",
    **{(name, STOP): "frozen" for name in PROCESS_NAMES},
    **{(name, CONT): "resumed" for name in PROCESS_NAMES},
}
"""The kind of effect of a signal that freezes or resumes a process, for the programs that effects mention."""
SWITCHES: Final[dict[tuple[changes.AttributeKind, str], tuple[bool, tuple[EffectKind, EffectKind]]]] = {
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
WATCHDOG_RESETS: Final[dict[str, EffectKind]] = {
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

    kind: EffectKind
    resources: tuple[str, ...] = ()
    nodes: tuple[str, ...] = ()
    values: Mapping[str, Any] = field(default_factory=dict)
    time: int = 0
    event_count: int | None = None
    side: str = ""
    is_transient: bool = False

    @property
    def category(self) -> EffectCategory:
        """The first part of `kind`, such as "fault" or "node"."""
        category, _, _ = self.kind.partition(".")
        return cast("EffectCategory", category)


class _EffectFactory(Protocol):
    """The constructor of `Effect`, with defaults such as the time of the step filled in."""

    def __call__(self, kind: EffectKind, **fields: Any) -> Effect: ...


def list_effects(before: World, steps: Sequence[Step]) -> list[Sequence[Effect]]:
    """Return the effects of each step. The link faults of a partition share one effect, listed for the last step."""
    worlds = [before, *(step.world for step in steps)]
    effects = [_get_step_effects(world, step) for world, step in zip(worlds, steps, strict=False)]
    for positions, sides in find_partition_changes(steps):
        partition = _describe_partition(worlds[positions.start], worlds[positions.stop], sides)
        if partition:
            for index in positions:
                effects[index] = ()
            effects[positions[-1]] = (partition,)
    return effects


def classify_reset(record: records.PanicRecord | records.WatchdogRecord) -> EffectKind:
    """Return the kind of effect for a node that has reset itself."""
    if isinstance(record, records.PanicRecord):
        return "reset" if record.message is None else "reset.message"
    return WATCHDOG_RESETS.get(str(record.why), "reset")


def _get_step_effects(before: World, step: Step) -> Sequence[Effect]:
    """Return the effects of a step, which are cached in it."""
    if "effects" not in step._derived:
        # By default, an effect dates from the start of the step, and is visible after its first event record.
        make_effect = partial(Effect, time=before.time, event_count=1 if step.records else None)
        found = tuple(_find_changes(before, step, make_effect))
        # Other changes, such as a new parameter or a stopped service, are better explanations of a dead resource.
        if not found:
            found = tuple(_find_kills(before, step))
        step._derived["effects"] = found
    effects: Sequence[Effect] = step._derived["effects"]
    return effects


def _find_kills(before: World, step: Step) -> Iterator[Effect]:
    """Yield the resources that a command took down, except for copies that the cluster did not know about."""
    for count, record in enumerate(step.records, 1):
        if isinstance(record, records.TakedownRecord) and _is_reported_running(record, before, step.world):
            effect = Effect("killed.resource", (record.resource,), (record.node,), time=record.time, event_count=count)
            is_kill = record.signal or step.input.call.get("verb") == "kill"
            yield effect if is_kill else replace(effect, kind="killed.indirectly", values={"command": record.command})


def _is_reported_running(record: records.TakedownRecord, *worlds: World) -> bool:
    statuses = (status for world in worlds for status in read_statuses(world).values())
    return any(record.node in status.settled.get(record.resource, ()) for status in statuses)


def _is_same_boot(old: Machine, new: Machine) -> bool:
    """Return whether a machine is on and has not booted since its `old` state."""
    return new.on and new.booted == old.booted


def _find_changes(before: World, step: Step, make_effect: _EffectFactory) -> Iterator[Effect]:
    """Yield the effects of a step: its fault, or its changes to the machines and the configuration."""
    action = step.input.action
    after = step.world
    if isinstance(action, FaultAction):
        if action.kind in RESOURCE_FAULTS:
            yield from _describe_crash_loop(before, action, step, make_effect)
        elif _has_effect(before, action, after):
            yield from _describe_fault(before, action, after, make_effect)
    yield from _find_restarts(before, step, make_effect)
    if not isinstance(action, RunAction):
        return
    yield from _find_power_cuts(step, make_effect)
    yield from _find_freezes(step)
    yield from _find_node_changes(before, step, make_effect)
    quorate = tuple(name for name in after.nodes if _has_gained_quorum_in_place(before, after, name))
    if quorate:
        yield make_effect("quorum.gained", nodes=quorate)
    yield from _find_cib_changes(before, step, action.node, make_effect)


def _find_node_changes(before: World, step: Step, make_effect: _EffectFactory) -> Iterator[Effect]:
    """Yield the changes to each node's machine and cluster software, except those by a kill or by the cluster."""
    after = step.world
    kills = [record for record in step.records if isinstance(record, records.KillRecord)]
    nodes_with_dead_daemon = {kill.node for kill in kills if kill.is_cluster_daemon}
    killed_processes = {(kill.node, kill.process) for kill in kills}
    shutting_down = {event.node for event in after.agenda if isinstance(event.data, ShutdownCheckDue)}

    for name in after.nodes:
        old, new = before.machines[name], after.machines[name]
        if old is not new and name not in shutting_down:  # A shutdown is reported as a whole.
            for effect in _find_machine_changes(name, old, new, make_effect):
                service = effect.values.get("service")
                is_killed = effect.kind == "service.stopped" and (name, service) in killed_processes
                if not is_killed and not (service and _has_cluster_operated(before, step, name, service)):
                    yield effect
        # The exit of a daemon has its own record, and systemd may restart the service.
        if name not in nodes_with_dead_daemon:
            yield from _find_software_changes(before, after, name, make_effect)


def _has_cluster_operated(before: World, step: Step, node: str, service: str) -> bool:
    """Return whether the cluster started or stopped a service on a node while a command, such as a move, waited."""
    operated = {
        record.resource
        for record in step.records
        if isinstance(record, records.OperationStartRecord) and record.node == node
    }
    # The command may have created or deleted the resource.
    for cib in filter(None, [_read_cib(before, node), _read_cib(step.world, node)]):
        for primitive in primitive_lookup.list_primitives(cib):
            if primitive.id in operated and primitive.get("type") in (service, f"{service}.service"):
                return True
    return False


def _find_software_changes(before: World, after: World, node: str, make_effect: _EffectFactory) -> Iterator[Effect]:
    """Yield an effect if Pacemaker was started, stopped, or restarted on a node."""
    # The launcher is pacemakerd, which starts the other daemons. It is None while Pacemaker is stopped.
    old, new = before.stacks[node].launcher, after.stacks[node].launcher
    is_on = after.machines[node].on
    if not old and new and is_on:
        yield make_effect("software.started", nodes=(node,))
    elif old and not new and is_on:
        yield make_effect("software.stopped", nodes=(node,))
    elif old and new and old.pid != new.pid:
        yield make_effect("software.restarted", nodes=(node,))


def _find_cib_changes(before: World, step: Step, typed_on: str, make_effect: _EffectFactory) -> Iterator[Effect]:
    """Yield the changes to the configuration of the main partition, or else of the node that ran the command."""
    viewpoint = find_viewpoint(before)
    main_node = viewpoint.node if viewpoint else typed_on
    # Each partition has its own CIB, so only copies of the same node can be compared.
    for node in (main_node, typed_on):
        old, new = _read_cib(before, node), _read_cib(step.world, node)
        if old is not None and new is not None and old.configuration is not new.configuration:
            # If the change cannot reach all nodes, the effect names a node that has it.
            side = node if _is_cut_off(step.world, node) else ""
            yield from _find_timed_changes(before, step, node, old, new, partial(make_effect, side=side))
            return


def _find_freezes(step: Step) -> Iterator[Effect]:
    """Yield an effect for each program in `FREEZES` that a command froze or resumed."""
    for program in step.programs:
        for process, signal in dict.fromkeys((signal.process, signal.number) for signal in program.signals):
            if program.has_intervened and (process, signal) in FREEZES:
                time = round(1000 * program.start)
                later = (count for count, record in enumerate(step.records, 1) if record.time >= time)
                kind, values = FREEZES[process, signal], {"process": process}
                yield Effect(kind, nodes=(program.node,), values=values, time=time, event_count=next(later, None))


def _describe_partition(before: World, after: World, sides: Sides) -> Effect | None:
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


def _is_cut_off(world: World, node: str) -> bool:
    """Return whether another node has a live CIB that the changes on this node do not reach."""
    memberships = {}
    for name in world.nodes:
        corosync = world.stacks[name].corosync
        if corosync and get_node_cib(world, name):
            memberships[name] = corosync.members
    if node not in memberships:
        return False
    return any(name not in memberships[node] for name in memberships)


def _find_timed_changes(
    before: World, step: Step, node: str, old: Cib, new: Cib, make_effect: _EffectFactory
) -> Iterator[Effect]:
    """Yield the changes from a node's `old` to its `new` CIB, each with the time at which it was made.

    In a long command line, a change gets the time of the first transition that saw it. The changes that no transition
    saw come last. A change that a transition saw but the final CIB lacks is marked as transient.
    """
    undated = _find_config_changes(old, new, make_effect)
    reported: list[Effect] = []
    for count, record in _list_transitions_with_new_config(step, node, old):
        is_late = record.time - before.time > MAX_COMMAND_MS
        for effect in _find_config_changes(old, record.cib, make_effect):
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

    is_long_command = step.world.time - before.time > MAX_COMMAND_MS
    if not (undated and step.records and is_long_command):
        yield from undated
        return

    # No transition saw these changes, so replay the step to learn which of them were made after its last event.
    last_count = len(step.records)
    snapshots = replay_snapshots(before, step.input, [last_count])
    cib_at_last_event = _read_cib(snapshots.get(last_count, step.world), node) or new
    already_visible = _find_config_changes(old, cib_at_last_event, make_effect)
    for effect in undated:
        if effect in already_visible:
            yield effect
        else:
            yield replace(effect, time=step.world.time, event_count=last_count)


def _is_restart(effect: Effect, final: Cib) -> bool:
    """Return whether an effect disabled a resource that still exists in the `final` CIB and is enabled again."""
    if effect.kind != "role.stopped":
        return False
    resource = final.by_id(effect.resources[0])
    if resource is None:
        return False
    roles = find_pairs(resource, "meta_attributes", "target-role")
    return all(role.value.lower() != "stopped" for role in roles)


def _list_transitions_with_new_config(
    step: Step, node: str, old: Cib
) -> Iterator[tuple[int, records.TransitionRecord]]:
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
    before: World, fault: FaultAction, step: Step, make_effect: _EffectFactory
) -> Iterator[Effect]:
    """Yield an effect if a crash loop began or ended, unless the step already has a record of a crash."""
    node = fault.where["node"]
    has_changed = before.machines[node].crash_loops != step.world.machines[node].crash_loops
    if has_changed and not any(isinstance(record, records.CrashRecord) for record in step.records):
        kind: EffectKind = "crash_loop" if fault.kind == "crash-loop" else "crash_loop.end"
        yield make_effect(kind, resources=(fault.where["resource"],), nodes=(node,))


def _describe_fault(before: World, fault: FaultAction, after: World, make_effect: _EffectFactory) -> Iterator[Effect]:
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


def _find_config_changes(before: Cib, after: Cib, make_effect: _EffectFactory) -> list[Effect]:
    """Return the differences between two configurations as effects."""
    resource_effects = _find_resource_changes(before, after, make_effect)
    described = (_describe_change(change, after, make_effect) for change in diff_configurations(before, after))
    others = [effect for effect in described if effect]
    # Many changes are summed up as one, unless all of them add, or all of them remove, a constraint.
    kinds = {effect.kind for effect in others}
    can_be_counted = kinds in ({"constraint.added"}, {"constraint.removed"})
    if len(others) > MAX_DESCRIBED_CHANGES and not can_be_counted:
        others = [make_effect("changed")]
    if resource_effects or any(effect.kind == "operation.set" for effect in others):
        # These effects already tell what the vague "changed" stands for.
        others = [effect for effect in others if effect.kind != "changed"]
    return resource_effects + others


def _find_resource_changes(before: Cib, after: Cib, make_effect: _EffectFactory) -> list[Effect]:
    """Return the effects for the primitives that were removed, added, or put into a group, clone, or bundle."""
    old, new = _find_parents(before), _find_parents(after)
    effects = []
    removed = tuple(name for name in old if name not in new)
    if removed:
        effects.append(make_effect("removed", resources=removed))
    added = tuple(name for name in new if name not in old)
    if added:
        effects.append(make_effect("added", resources=added))
    nested: dict[str, list[str]] = {}
    for name, parents in new.items():
        # An existing primitive is nested if its innermost container is new to it.
        if name in old and parents and parents[-1] not in old[name]:
            nested.setdefault(parents[-1], []).append(name)
    for id, members in nested.items():
        effects.append(make_effect("nested", resources=tuple(members), values={"id": id}))
    return effects


def _find_parents(cib: Cib) -> dict[str, list[str]]:
    """Return the groups, clones, and bundles around each primitive, outermost first."""
    parents: dict[str, list[str]] = {element.id: [] for element in cib.resources.walk() if element.tag == "primitive"}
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
        # The remaining faults concern the network.
        return before.network != after.network
    machine = before.machines[fault.where["node"]]
    if fault.kind == "broken":
        return not machine.broken
    if fault.kind == "power-off":
        return machine.power != "off"
    return machine.power == "off"


def _find_power_cuts(step: Step, make_effect: _EffectFactory) -> Iterator[Effect]:
    """Yield an effect for each machine that a command has switched off with a fence agent."""
    for count, record in enumerate(step.records):
        if isinstance(record, records.FaultRecord) and record.fault == "power-off":
            effect = make_effect("fault.power-off", nodes=(record.node,))
            yield replace(effect, time=record.time, event_count=count)


def _find_restarts(before: World, step: Step, make_effect: _EffectFactory) -> Iterator[Effect]:
    """Yield an effect for each machine that the user rebooted or shut down."""
    crashed_or_fenced = _list_forced_nodes(step)
    for name, new in step.world.machines.items():
        old = before.machines.get(name)  # A bundle adds a machine for each container.
        if name in crashed_or_fenced or old is None or not old.on or _is_same_boot(old, new):
            continue
        kind: EffectKind = "machine.off" if new.power == "off" else "machine.restarted"
        effect = make_effect(kind, nodes=(name,))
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


def _find_machine_changes(name: str, old: Machine, new: Machine, make_effect: _EffectFactory) -> Iterator[Effect]:
    """Yield the effects for installed packages, switched interfaces, and started or stopped services."""
    if old.on and _is_same_boot(old, new):
        was_up = {interface.name: interface.up for interface in old.interfaces}
        for interface in new.interfaces:
            if was_up.get(interface.name, interface.up) != interface.up:
                kind: EffectKind = "interface.up" if interface.up else "interface.down"
                yield make_effect(kind, nodes=(name,), values={"device": interface.name})
    if new.packages.keys() - old.packages.keys():
        yield make_effect("packages", nodes=(name,))
    if _is_same_boot(old, new):
        for unit, service in SERVICES.items():
            is_active = new.is_active(unit)
            if is_active != old.is_active(unit):
                kind = "service.started" if is_active else "service.stopped"
                yield make_effect(kind, nodes=(name,), values={"service": service})


def _describe_change(change: changes.Change, after: Cib, make_effect: _EffectFactory) -> Effect | None:
    """Return the effect of one configuration change, or None if it is not worth mentioning."""
    match change:
        case changes.AttributeChange():
            return _describe_option(change, after, make_effect)
        case changes.ObjectCreation("constraints", element):
            return _describe_constraint(element, make_effect, is_added=True)
        case changes.ObjectDeletion("constraints", element):
            return _describe_constraint(element, make_effect, is_added=False)
        case changes.ObjectReplacement("constraints", _, element) if is_clearable(element):
            # A repeated move or ban replaces the constraint of the earlier one.
            return _describe_constraint(element, make_effect, is_added=True)
        case changes.OperationChange(resource, old, new) if new is not None:
            # An operation was added or edited. A removed one gets the generic effect below.
            return _describe_operation(resource, old, new, after, make_effect)
        case changes.ConstraintClearing(resource):
            return make_effect("cleared", resources=(resource,))
        case changes.ObjectCreation("nodes") | changes.ObjectDeletion("nodes"):
            return None
    return make_effect("changed")


def _describe_operation(
    resource: str, old: Element | None, new: Element, after: Cib, make_effect: _EffectFactory
) -> Effect:
    """Return the effect of a changed operation. It has details only for a single changed option or a new monitor."""
    edited: dict[str, str | None] = {}
    if old is not None:
        edited = dict(new.attributes.items() - old.attributes.items())
        edited.pop("id", None)
    elif new.get("name") == "monitor":  # A monitor with another interval also counts as a new one.
        names = [element.get("name") for element in (after.by_id(resource) or new).walk()]
        if names.count("monitor") == 1:  # Otherwise, the earlier monitor still runs at its own interval.
            edited = {"interval": new.get("interval")}
    if len(edited) != 1:
        return make_effect("changed")
    name, value = edited.popitem()
    values = {"operation": new.get("name"), "name": name, "value": value}
    return make_effect("operation.set", resources=(resource,), values=values)


def _describe_constraint(element: Element, make_effect: _EffectFactory, *, is_added: bool) -> Effect:
    """Return the effect of adding or removing a constraint."""
    # The node is named either directly or in a rule such as "#uname eq node1".
    rule_nodes = (child.get("value") for child in element.walk() if child.get("attribute") == "#uname")
    node = element.get("node") or next(rule_nodes, None)
    # A constraint for the promoted role does not say where the resource runs.
    is_for_placement = element.get("role") in (None, "Started")
    # The constraints that a move or a ban leaves behind are described as that request.
    if is_clearable(element) and node and is_for_placement:
        resources = (element.get("rsc") or "",)
        if element.id.startswith(BAN_PREFIX):
            return make_effect("ban" if is_added else "ban_removed", resources=resources, nodes=(node,))
        if is_added:
            return make_effect("move_requested", resources=resources, nodes=(node,))
    kind = element.tag.removeprefix("rsc_")
    return make_effect(
        "constraint.added" if is_added else "constraint.removed", values={"kind": kind, "id": element.id}
    )


def _describe_option(change: changes.AttributeChange, after: Cib, make_effect: _EffectFactory) -> Effect | None:
    """Return the effect of a changed option, or None if it is not worth mentioning.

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
    set_kind: EffectKind = "set"
    unset_kind: EffectKind = "unset"
    if change.kind.section == "resources":
        set_kind, unset_kind = "resource.set", "resource.unset"
        resources = (change.owner,)
    elif change.kind.section == "nodes":
        node_name = owner.get("uname") if owner else None
        set_kind, unset_kind = "node.set", "node.unset"
        nodes = (node_name or change.owner,)
    kind = _classify_role_change(change) or _classify_switch(change)
    if kind:
        return make_effect(kind, resources=resources, nodes=nodes)
    if change.new is None:
        return make_effect(unset_kind, resources=resources, nodes=nodes, values={"name": name})
    if not _is_known_option(change, owner):
        kind = "set.unknown_parameter" if change.kind is changes.AttributeKind.PARAMETER else "set.unknown"
        return make_effect(kind, resources=resources, values={"name": name})
    values = {"name": name, "value": mask_value(name, change.new)}
    return make_effect(set_kind, resources=resources, nodes=nodes, values=values)


def _is_target_role(change: changes.AttributeChange) -> bool:
    return change.kind is changes.AttributeKind.META and change.name == "target-role"


def _is_role_inherited(change: changes.AttributeChange) -> bool:
    """Return whether a target role other than Stopped was removed. The parent's value applies, with its own effect."""
    return _is_target_role(change) and not change.new and (change.old or "").lower() != "stopped"


def _classify_role_change(change: changes.AttributeChange) -> EffectKind | None:
    """Return the kind of effect if a change of the target role stops or starts a resource."""
    if not _is_target_role(change):
        return None
    old = (change.old or "").lower()
    new = (change.new or "").lower()
    if new == "stopped":
        return "role.stopped"
    if old == "stopped" and new in ("", "started"):
        return "role.started"
    return None


def _classify_switch(change: changes.AttributeChange) -> EffectKind | None:
    """Return the kind of effect if an option in `SWITCHES` was turned on or off.

    For example, setting the node attribute ``standby=on`` gives "node.standby.on".
    """
    if (change.kind, change.name) not in SWITCHES:
        return None
    default, (off_kind, on_kind) = SWITCHES[change.kind, change.name]
    was_on = default if change.old is None else parse_boolean(change.old)
    is_on = default if change.new is None else parse_boolean(change.new)
    if was_on is None:  # The old value was invalid.
        was_on = default
    if is_on is None or is_on == was_on:
        return None
    return on_kind if is_on else off_kind


def _is_known_option(change: changes.AttributeChange, owner: Element | None) -> bool:
    """Return False if neither Pacemaker nor the OCF agent has an option with this name where it was set."""
    scope = SCOPES.get(change.kind)
    if scope:  # Pacemaker defines the names of properties, defaults, and meta-attributes.
        return SettingUse(scope, change.name, change.new or "").find_setting() is not None
    # Otherwise, only the parameters of an OCF agent whose parameters are in the "agents" data file can be checked.
    if change.kind is not changes.AttributeKind.PARAMETER or not owner:
        return True
    agent = ":".join(owner.get(part) or "" for part in ("class", "provider", "type"))
    if not agent.startswith("ocf:") or agent not in split_toml("agents"):
        return True
    known = load_table("agents", agent).get("parameters", ())
    is_valid_for_any_agent = change.name.startswith(("trace_", "OCF_", "CRM_"))
    return not known or change.name in known or is_valid_for_any_agent
