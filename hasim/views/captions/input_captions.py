"""Caption input effects that emit no event, such as faults and configuration, software, or power changes.

The worlds before and after the input are compared. Commands are never interpreted.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from functools import partial
from typing import Final

from hasim.cib import Cib, Element
from hasim.cib.secrets import mask_value
from hasim.cib.value_parsing import parse_boolean
from hasim.cluster import World, primitive_lookup
from hasim.cluster.status import records
from hasim.cluster.status.cluster_status import find_running, get_current_cib, get_node_cib
from hasim.cluster.status.service_availability import read_part
from hasim.cluster.status.viewpoint import find_viewpoint
from hasim.cluster.support.settings import SettingScope, SettingUse
from hasim.data import load_table, split_toml
from hasim.linux.events import ShutdownCheckDue
from hasim.linux.machine import Machine
from hasim.replay.inputs import FaultAction, RunAction
from hasim.replay.partitions import find_partition_changes
from hasim.replay.state_sampling import StateSampler
from hasim.replay.steps import Step, replay_snapshots
from hasim.tools.equivalents import changes
from hasim.tools.equivalents.diff import diff_configurations, is_cli_constraint
from hasim.views.captions.claims import CAUSE, Claim
from hasim.views.captions.context import CaptionContext
from hasim.views.cluster_builder import build_cluster_view
from hasim.views.resource_hierarchy import list_primitives

MAX_DESCRIBED_CHANGES: Final = 2
"""The maximum number of configuration changes to describe. Beyond this, none is described."""
MAX_COMMAND_MS: Final = 3000
"""The simulated time within which the cluster sees a change that was made at the start of a command line."""
AUTOMATIC_PROPERTIES: Final = frozenset(
    {"have-watchdog", "dc-version", "cluster-infrastructure", "cluster-name", "last-lrm-refresh"}
)
"""Properties that the cluster sets itself."""
SERVICES: Final = {"httpd.service": "httpd", "firewalld.service": "firewalld"}
"""The units outside the cluster software that claims mention, with their display names."""
SWITCHES: Final = {
    (changes.AttributeKind.NODE_ATTRIBUTE, "standby"): (False, ("node.standby.off", "node.standby.on")),
    (changes.AttributeKind.NODE_ATTRIBUTE, "maintenance"): (False, ("node.maintenance.off", "node.maintenance.on")),
    (changes.AttributeKind.PROPERTY, "maintenance-mode"): (False, ("maintenance.off", "maintenance.on")),
    (changes.AttributeKind.META, "is-managed"): (True, ("unmanaged.enabled", "managed")),
}
"""The Boolean options that have their own claims, with the default value and the keys for false and true."""
SCOPES: Final = {
    changes.AttributeKind.PROPERTY: SettingScope.CLUSTER,
    changes.AttributeKind.RSC_DEFAULT: SettingScope.RESOURCE,
    changes.AttributeKind.META: SettingScope.RESOURCE,
    changes.AttributeKind.OP_DEFAULT: SettingScope.OPERATION,
}
"""The kinds of attribute whose names Pacemaker defines."""


def caption_input(before: World, step: Step, context: CaptionContext, step_index: int) -> Iterator[Claim]:
    """Caption the effects of one step's input."""
    make = partial(Claim, priority=CAUSE, time=before.time, step=step_index, event_count=1 if step.records else None)
    claims = list(_caption_changes(before, step, context, make))
    # Other changes, such as a new parameter or a stopped service, are better explanations of a dead resource.
    yield from claims or _caption_kills(before, step, make)


def _caption_kills(before: World, step: Step, make: Callable[..., Claim]) -> Iterator[Claim]:
    """Caption the resources that a command took down without the cluster's knowledge, unless an event reports it."""
    after = step.world
    if not isinstance(step.input.action, RunAction):
        return
    was_running, running = find_running(before), find_running(after)
    ended = {(name, node) for name, nodes in running.items() for node in was_running.get(name, ()) if node not in nodes}
    if not ended or any(isinstance(record, records.KillRecord) for record in step.records):
        return
    for instance in build_cluster_view(after).instances:
        name, node = instance.resource.id, instance.node.name
        if instance.state != "dead" or (name, node) not in ended or not _has_died(before, after, name, node):
            continue
        time, count = before.time, None
        if after.time - before.time > MAX_COMMAND_MS:  # The kill may have followed a pause.
            samples, _ = StateSampler().sample_step(before, step)
            time = next((round(1000 * each.time) for each in samples if (name, node) not in each.roles), after.time)
            count = next((count for count, record in enumerate(step.records, 1) if record.time > time), None)
        yield make("killed.resource", resources=(name,), nodes=(node,), time=time, event_count=count)


def _has_died(before: World, after: World, resource: str, node: str) -> bool:
    """Return whether a resource no longer serves on a machine that stayed on. A daemon outlives its PID file."""
    old, new, cib = before.machines.get(node), after.machines.get(node), get_current_cib(after)
    if old is None or new is None or cib is None or not new.on or new.booted != old.booted:
        return False
    primitives = (each for each in primitive_lookup.list_primitives(cib) if each.id == resource)
    parts = (read_part(each, after.stub_agents, ()) for each in primitives)
    return not any(part.is_serving(new) for part in parts if part)


def _caption_changes(before: World, step: Step, context: CaptionContext, make: Callable[..., Claim]) -> Iterator[Claim]:
    """Caption a fault, or the changes to the machines and the configuration."""
    action, after = step.input.action, step.world
    if isinstance(action, FaultAction) and _has_effect(before, action, after):
        yield from _caption_fault(before, action, after, context, make)
    yield from _caption_restarts(before, step, make)
    if not isinstance(action, RunAction):
        return
    died = {record.node for record in step.records if isinstance(record, records.KillRecord) and record.pid is None}
    killed = {(record.node, record.process) for record in step.records if isinstance(record, records.KillRecord)}
    shutting_down = {event.node for event in after.agenda if isinstance(event.data, ShutdownCheckDue)}
    for name in after.nodes:
        if before.machines[name] is not after.machines[name] and name not in shutting_down:
            for claim in _caption_machine(name, before.machines[name], after.machines[name], make):
                if claim.key != "service.stopped" or (name, claim.values["service"]) not in killed:
                    yield claim
        old, new = before.stacks[name].launcher, after.stacks[name].launcher
        if name in died:  # The exit is already captioned, and systemd may restart the service.
            continue
        if (old is None) != (new is None) and after.machines[name].on:
            yield make("software.started" if old is None else "software.stopped", nodes=(name,))
        elif old is not None and new is not None and old.pid != new.pid:
            yield make("software.restarted", nodes=(name,))
    if quorate := tuple(name for name in after.nodes if _has_gained_quorum_in_place(before, after, name)):
        yield make("quorum.gained", nodes=quorate)
    # Each partition has its own CIB, so only copies of the same node can be compared.
    for name in (viewpoint.node if (viewpoint := find_viewpoint(before)) else action.node, action.node):
        old_cib, new_cib = (_read_cib(world, name) for world in (before, after))
        if new_cib is not None and old_cib is not None and old_cib.configuration is not new_cib.configuration:
            side = name if _is_cut_off(after, name) else ""
            yield from _date_changes(before, step, name, (old_cib, new_cib), partial(make, side=side))
            break


def caption_partitions(before: World, steps: Sequence[Step]) -> dict[int, list[Claim]]:
    """Return the claims of the steps that partition or heal the network, by index. Only the last of a run has one."""
    claims: dict[int, list[Claim]] = {}
    for run, sides in find_partition_changes(steps):
        start, end = steps[run.start - 1].world if run.start else before, steps[run[-1]].world
        links = zip(start.network.links, end.network.links, strict=True)
        changed = [(new, pair) for old, new in links for pair in old.cuts ^ new.cuts]
        if len({pair for _, pair in changed}) < 2:
            continue  # The claims of one pair name its nodes.
        make = partial(Claim, priority=CAUSE, time=end.time, step=run[-1])
        if len(sides) > 2:
            claim = make("fault.cut.multiple", values={"number": len(sides)})
        elif len(sides) == 2:
            claim = make("fault.cut.sides", values={"one": sides[0], "other": sides[1]})
        elif all(link.is_connected(*pair) for link, pair in changed):
            claim = make("fault.heal.all")
        else:
            claim = make("fault.heal.all.masked")
        claims |= {index: [] for index in run} | {run[-1]: [claim]}
    return claims


def _is_cut_off(world: World, node: str) -> bool:
    """Return whether another node has a live CIB that the changes on this node do not reach."""
    rings = {name: ring for name in world.nodes if (ring := world.stacks[name].corosync) and get_node_cib(world, name)}
    return node in rings and not rings.keys() <= set(rings[node].members)


def _date_changes(
    before: World, step: Step, node: str, cibs: tuple[Cib, Cib], make: Callable[..., Claim]
) -> Iterator[Claim]:
    """Caption the changes to a node's CIB. One that followed a pause is dated at the first transition that saw it."""
    old, new = cibs
    seen, waiting = old.configuration, caption_config_changes(old, new, make)
    for count, record in enumerate(step.records, 1):
        if not (waiting and isinstance(record, records.TransitionRecord)) or record.cib.configuration is seen:
            continue
        seen = record.cib.configuration
        is_late = record.time - waiting[0].time > MAX_COMMAND_MS
        visible = caption_config_changes(old, record.cib, make)
        for claim in [claim for claim in waiting if claim in visible]:
            waiting.remove(claim)
            yield replace(claim, time=record.time, event_count=count) if is_late else claim
    count, end = len(step.records), step.world.time
    if waiting and count and end - before.time > MAX_COMMAND_MS:
        # No transition saw these changes, so they may have followed the last event.
        last = _read_cib(replay_snapshots(before, step.input, [count]).get(count, step.world), node)
        visible = caption_config_changes(old, last or new, make)
        waiting = [claim if claim in visible else replace(claim, time=end, event_count=count) for claim in waiting]
    yield from waiting


def _read_cib(world: World, node: str) -> Cib | None:
    """Return the live CIB of a node, or else the one on its disk."""
    return (get_node_cib(world, node) or world.stacks[node].disk) if node in world.stacks else None


def _has_gained_quorum_in_place(before: World, after: World, node: str) -> bool:
    """Return whether a partition gained quorum without a new member, as it does when ``wait_for_all`` is canceled."""
    old, new = before.stacks[node].corosync, after.stacks[node].corosync
    return old is not None and new is not None and old.members == new.members and new.quorate and not old.quorate


def _caption_fault(
    before: World, fault: FaultAction, after: World, context: CaptionContext, make: Callable[..., Claim]
) -> Iterator[Claim]:
    """Caption a fault or its repair. Connectivity is said to be lost or restored only if no other fault masks that."""
    where, key, values = fault.where, f"fault.{fault.kind}", {}
    nodes, link = tuple(where.get("between") or ([where["node"]] if "node" in where else [])), where.get("link") or 0
    if "host" in where:
        values["host"] = where["host"]
        key += ".gateway" if where["host"] in context.gateways else ""
    elif fault.kind in ("cut", "heal", "unplug", "plug") and before.network.second is not None:
        values["link"] = link
        key += ".link"
    if fault.kind == "heal" and not after.network.links[link].is_connected(*nodes):
        key = "fault.heal.masked"
    elif fault.kind in ("unreachable", "reachable"):
        if not after.machines[nodes[0]].on:
            return
        if _can_reach(before, nodes[0], where["host"]) == _can_reach(after, nodes[0], where["host"]):
            if fault.kind == "unreachable":
                return
            key = "fault.reachable.masked"
    yield make(key, nodes=nodes, values=values)


def _can_reach(world: World, node: str, host: str) -> bool:
    """Return whether the network connects a node to an external host, or to another machine given by its address."""
    other = world.network.find_machine_name(host)
    return world.network.is_connected(node, other) if other else world.network.is_host_reachable(node, host)


def caption_config_changes(before: Cib, after: Cib, make: Callable[..., Claim]) -> list[Claim]:
    """Caption the differences between two configurations. `make` constructs the claims."""
    old, new = ({item.id: item for item in list_primitives(cib)} for cib in (before, after))
    claims = [
        make(key, resources=names)
        for key, first, second in (("removed", old, new), ("added", new, old))
        if (names := tuple(name for name in first if name not in second))
    ]
    for container in after.resources.walk():
        members = tuple(
            name
            for name, item in new.items()
            if name in old
            and item.parents[-1:] == (container,)
            and container.id not in (each.id for each in old[name].parents)
        )
        claims += [make("nested", resources=members, values={"id": container.id})] if members else []
    others = [claim for item in diff_configurations(before, after) if (claim := _caption_change(item, after, make))]
    if len(others) > MAX_DESCRIBED_CHANGES:
        others = [make("changed")]
    return claims + [claim for claim in others if claim.key != "changed" or not claims]


def _has_effect(before: World, fault: FaultAction, after: World) -> bool:
    """Return whether a fault changed the state. For example, plugging in a connected cable has no effect."""
    if fault.kind in ("disk-lost", "disk-found"):
        return before.storage != after.storage
    if fault.kind not in ("power-off", "power-on", "broken"):
        return before.network != after.network
    if fault.kind == "broken":
        return not before.machines[fault.where["node"]].broken
    return (before.machines[fault.where["node"]].power == "off") != (fault.kind == "power-off")


def _caption_restarts(before: World, step: Step, make: Callable[..., Claim]) -> Iterator[Claim]:
    """Caption reboots and shutdowns by the user, which take effect some time after the command."""
    forced = {
        record.node
        for record in step.records
        if isinstance(
            record, records.FaultRecord | records.FenceSuccessRecord | records.PanicRecord | records.WatchdogRecord
        )
    }
    # A command that fences its own node ends before the result is recorded.
    forced |= {r.target for r in step.records if isinstance(r, records.FenceRequestRecord) and r.asker == r.target}
    for name, new in step.world.machines.items():
        old = before.machines[name]
        if name in forced or not old.on or (new.on and new.booted == old.booted):
            continue
        left_index = next(
            (i for i, r in enumerate(step.records) if isinstance(r, records.MembershipRecord) and name in r.left), None
        )
        key = "machine.off" if new.power == "off" else "machine.restarted"
        if left_index is None:
            yield make(key, nodes=(name,))
        else:
            yield make(key, nodes=(name,), time=step.records[left_index].time, event_count=left_index + 1)


def _caption_machine(name: str, old: Machine, new: Machine, make: Callable[..., Claim]) -> Iterator[Claim]:
    """Caption installed packages, switched interfaces, and started or stopped services."""
    was_up = {interface.name: interface.up for interface in old.interfaces}
    for interface in new.interfaces if old.on and new.on and new.booted == old.booted else ():
        if was_up.get(interface.name, interface.up) != interface.up:
            yield make(
                f"interface.{'up' if interface.up else 'down'}", nodes=(name,), values={"device": interface.name}
            )
    if new.packages.keys() - old.packages.keys():
        yield make("packages", nodes=(name,))
    for unit, service in SERVICES.items():
        was_active, is_active = (
            unit in machine.units and machine.units[unit].active == "active" for machine in (old, new)
        )
        if was_active != is_active and new.on and new.booted == old.booted:
            yield make(f"service.{'started' if is_active else 'stopped'}", nodes=(name,), values={"service": service})


def _caption_change(change: changes.Change, after: Cib, make: Callable[..., Claim]) -> Claim | None:
    """Caption one change of an option or a constraint. Any other change is reported without details."""
    match change:
        case changes.AttributeChange():
            return _caption_option(change, after, make)
        case changes.ObjectCreation("constraints", element) | changes.ObjectDeletion("constraints", element):
            return _caption_constraint(element, make, new=isinstance(change, changes.ObjectCreation))
        case changes.ObjectReplacement("constraints", _, element) if is_cli_constraint(element):
            return _caption_constraint(element, make, new=True)
        case changes.ConstraintClearing(resource):
            return make("cleared", resources=(resource,))
        case changes.ObjectCreation("nodes") | changes.ObjectDeletion("nodes"):
            return None
    return make("changed")


def _caption_constraint(element: Element, make: Callable[..., Claim], *, new: bool) -> Claim:
    """Caption an added or removed constraint."""
    rule_nodes = (child.get("value") for child in element.walk() if child.get("attribute") == "#uname")
    resource, node = element.get("rsc") or "", element.get("node") or next(rule_nodes, None) or ""
    is_ban = element.id.startswith("cli-ban")
    # A constraint for the promoted role does not say where the resource runs.
    if is_cli_constraint(element) and node and element.get("role") in (None, "Started") and (new or is_ban):
        key = "ban_removed" if not new else "ban" if is_ban else "move_requested"
        return make(key, resources=(resource,), nodes=(node,))
    kind = element.tag.removeprefix("rsc_")
    return make("constraint.added" if new else "constraint.removed", values={"kind": kind, "id": element.id})


def _caption_option(change: changes.AttributeChange, after: Cib, make: Callable[..., Claim]) -> Claim | None:
    """Caption a changed option, or return None if it is not worth mentioning."""
    kinds, name = changes.AttributeKind, change.name
    if name in AUTOMATIC_PROPERTIES:
        return None
    owner = changes.find_value_owner(after, change.kind, change.owner) if change.owner else None
    resources = (change.owner,) if change.kind.section == "resources" else ()
    nodes = ((owner and owner.get("uname")) or change.owner,) if change.kind.section == "nodes" else ()
    if (change.kind, name) == (kinds.META, "target-role"):
        old, new = ((value or "").lower() for value in (change.old, change.new))
        if not new and old != "stopped":
            return None  # The parent's value applies and has its own claim.
        if new == "stopped" or (old == "stopped" and new in ("", "started")):
            return make("role.stopped" if new == "stopped" else "role.started", resources=resources)
    if switch := SWITCHES.get((change.kind, name)):
        default, keys = switch
        was_on, is_on = (default if value is None else parse_boolean(value) for value in (change.old, change.new))
        if is_on is not None and is_on != (default if was_on is None else was_on):
            return make(keys[is_on], resources=resources, nodes=nodes)
    prefix = "resource." if resources else "node." if nodes else ""
    if change.new is None:
        return make(f"{prefix}unset", resources=resources, nodes=nodes, values={"name": name})
    if not _is_known(change, owner):
        key = "set.unknown_parameter" if change.kind is kinds.PARAMETER else "set.unknown"
        return make(key, resources=resources, values={"name": name})
    values = {"name": name, "value": mask_value(name, change.new)}
    return make(f"{prefix}set", resources=resources, nodes=nodes, values=values)


def _is_known(change: changes.AttributeChange, owner: Element | None) -> bool:
    """Return False if neither Pacemaker nor the OCF agent has an option with this name where it was set."""
    if scope := SCOPES.get(change.kind):
        return SettingUse(scope, change.name, change.new or "").find_setting() is not None
    agent = ":".join(owner.get(part) or "" for part in ("class", "provider", "type")) if owner else ""
    if (
        change.kind is not changes.AttributeKind.PARAMETER
        or not agent.startswith("ocf:")
        or agent not in split_toml("agents")
    ):
        return True
    known = load_table("agents", agent).get("parameters", ())
    return not known or change.name in known or change.name.startswith(("trace_", "OCF_", "CRM_"))
