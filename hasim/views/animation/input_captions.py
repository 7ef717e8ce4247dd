"""Caption input effects that emit no event, such as faults and configuration, software, or power changes.

The worlds before and after the input are compared. Commands are never interpreted.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from functools import partial
from typing import Final

from hasim.cib import Cib, Element
from hasim.cib.secrets import mask_value
from hasim.cluster import World
from hasim.cluster.status import records
from hasim.cluster.status.cluster_status import get_node_cib
from hasim.cluster.status.viewpoint import find_viewpoint
from hasim.linux.events import ShutdownCheckDue
from hasim.linux.machine import Machine
from hasim.replay.inputs import FaultAction, RunAction
from hasim.replay.steps import Step
from hasim.tools.equivalents import changes
from hasim.tools.equivalents.diff import diff_configurations, is_cli_constraint
from hasim.views.animation.caption_context import CaptionContext
from hasim.views.animation.captions import CAUSE, Caption
from hasim.views.resource_hierarchy import CONTAINERS

MAX_DESCRIBED_CHANGES: Final = 3
"""The maximum number of configuration changes to describe. Beyond this, only the count is reported."""
AUTOMATIC_PROPERTIES: Final = frozenset(
    {"have-watchdog", "dc-version", "cluster-infrastructure", "cluster-name", "last-lrm-refresh"}
)
"""Properties that the cluster sets itself."""
SERVICES: Final = {"httpd.service": "httpd", "firewalld.service": "firewalld"}
"""The units outside the cluster software that captions mention, with their display names."""
TRUE_VALUES: Final = frozenset({"true", "on", "yes", "y", "1"})


def caption_input(before: World, step: Step, context: CaptionContext, step_index: int) -> Iterator[Caption]:
    """Caption the effects of one step's input."""
    make = partial(Caption, priority=CAUSE, time=before.time, step=step_index, event_count=1 if step.records else None)
    action, after = step.input.action, step.world
    if isinstance(action, FaultAction) and _has_effect(before, action, after):
        yield _caption_fault(before, action, context, make)
    yield from _caption_restarts(before, step, make)
    if not isinstance(action, RunAction):
        return
    died = {record.node for record in step.records if isinstance(record, records.KillRecord) and record.pid is None}
    shutting_down = {event.node for event in after.agenda if isinstance(event.data, ShutdownCheckDue)}
    for name in after.nodes:
        if before.machines[name] is not after.machines[name] and name not in shutting_down:
            yield from _caption_machine(name, before.machines[name], after.machines[name], make)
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
            yield from caption_config_changes(old_cib, new_cib, make)
            break


def _read_cib(world: World, node: str) -> Cib | None:
    """Return the live CIB of a node, or else the one on its disk."""
    return (get_node_cib(world, node) or world.stacks[node].disk) if node in world.stacks else None


def _has_gained_quorum_in_place(before: World, after: World, node: str) -> bool:
    """Return whether a partition gained quorum without a new member, as it does when ``wait_for_all`` is canceled."""
    old, new = before.stacks[node].corosync, after.stacks[node].corosync
    return old is not None and new is not None and old.members == new.members and new.quorate and not old.quorate


def _caption_fault(before: World, fault: FaultAction, context: CaptionContext, make: Callable[..., Caption]) -> Caption:
    """Caption a fault or its repair."""
    where, key, values = fault.where, f"fault.{fault.kind}", {}
    if "host" in where:
        values["host"] = where["host"]
        key += ".gateway" if where["host"] in context.gateways else ""
    elif fault.kind in ("cut", "heal", "unplug", "plug") and before.network.second is not None:
        values["link"] = where.get("link") or 0
        key += ".link"
    nodes = where.get("between") or ([where["node"]] if "node" in where else [])
    return make(key, nodes=tuple(nodes), values=values)


def caption_config_changes(before: Cib, after: Cib, make: Callable[..., Caption]) -> list[Caption]:
    """Caption the differences between two configurations. `make` constructs the captions."""
    names = {item.id: item.get("uname") or item.id for item in after.nodes.children}
    remaining = {element.id for element in after.resources.walk() if element.tag == "primitive"}
    captions = [
        caption
        for item in diff_configurations(before, after)
        if (caption := _caption_deleted_members(item, remaining, make) or _caption_change(item, names, make))
    ]
    return [make("changed", values={"count": len(captions)})] if len(captions) > MAX_DESCRIBED_CHANGES else captions


def _has_effect(before: World, fault: FaultAction, after: World) -> bool:
    """Return whether a fault changed the state. For example, plugging in a connected cable has no effect."""
    if fault.kind in ("disk-lost", "disk-found"):
        return before.storage != after.storage
    if fault.kind not in ("power-off", "power-on", "broken"):
        return before.network != after.network
    if fault.kind == "broken":
        return not before.machines[fault.where["node"]].broken
    return (before.machines[fault.where["node"]].power == "off") != (fault.kind == "power-off")


def _caption_restarts(before: World, step: Step, make: Callable[..., Caption]) -> Iterator[Caption]:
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


def _caption_machine(name: str, old: Machine, new: Machine, make: Callable[..., Caption]) -> Iterator[Caption]:
    """Caption installed packages and started or stopped services."""
    if new.packages.keys() - old.packages.keys():
        yield make("packages", nodes=(name,))
    for unit, service in SERVICES.items():
        was_active, is_active = (
            unit in machine.units and machine.units[unit].active == "active" for machine in (old, new)
        )
        if was_active != is_active and new.on and new.booted == old.booted:
            yield make(f"service.{'started' if is_active else 'stopped'}", nodes=(name,), values={"service": service})


def _caption_deleted_members(
    change: changes.Change, remaining: set[str], make: Callable[..., Caption]
) -> Caption | None:
    """Caption the primitives that were deleted from a group, which the difference shows as a replaced group."""
    if not isinstance(change, changes.ObjectReplacement):
        return None
    deleted = tuple(item.id for item in change.old.walk() if item.tag == "primitive" and item.id not in remaining)
    return make("removed", resources=deleted) if deleted else None


def _caption_change(change: changes.Change, names: Mapping[str, str], make: Callable[..., Caption]) -> Caption | None:
    """Caption one configuration change. `names` maps node ids to names."""
    match change:
        case changes.AttributeChange():
            return _caption_option(change, names, make)
        case changes.ObjectCreation("constraints" | "resources", element) | changes.ObjectDeletion(
            "constraints" | "resources", element
        ):
            return _caption_element(element, make, new=isinstance(change, changes.ObjectCreation))
        case changes.ContainerCreation(element):
            members = tuple(child.id for child in element.children if child.tag in ("primitive", "group"))
            return make("nested", resources=members, values={"id": element.id})
        case changes.ObjectReplacement("constraints", _, element) if is_cli_constraint(element):
            return _caption_element(element, make, new=True)
        case changes.ConstraintClearing(resource):
            return make("cleared", resources=(resource,))
        case changes.ObjectCreation("nodes") | changes.ObjectDeletion("nodes"):
            return None
    return make("changed", values={"count": 1})


def _caption_element(element: Element, make: Callable[..., Caption], *, new: bool) -> Caption:
    """Caption an added or removed resource or constraint."""
    if element.tag not in ("primitive", *CONTAINERS):
        rule_nodes = (child.get("value") for child in element.walk() if child.get("attribute") == "#uname")
        resource, node = element.get("rsc") or "", element.get("node") or next(rule_nodes, None) or ""
        if is_cli_constraint(element) and node:
            if element.id.startswith("cli-ban"):
                key = "ban" if new else "ban_removed"
            else:
                key = "move_requested" if new else "cleared"
            return make(key, resources=(resource,), nodes=(node,))
        kind = element.tag.removeprefix("rsc_")
        return make("constraint.added" if new else "constraint.removed", values={"kind": kind, "id": element.id})
    primitives = tuple(child.id for child in element.walk() if child.tag == "primitive") or (element.id,)
    return make("added" if new else "removed", resources=primitives)


def _caption_option(
    change: changes.AttributeChange, names: Mapping[str, str], make: Callable[..., Caption]
) -> Caption | None:
    """Caption a changed option, or return None if it is not worth mentioning."""
    is_true = (change.new or "").lower() in TRUE_VALUES
    if change.name in AUTOMATIC_PROPERTIES:
        return None
    if change.kind is changes.AttributeKind.NODE_ATTRIBUTE and change.name in ("standby", "maintenance"):
        return make(f"node.{change.name}.{'on' if is_true else 'off'}", nodes=(names.get(change.owner, change.owner),))
    if change.name == "maintenance-mode":
        return make(f"maintenance.{'on' if is_true else 'off'}")
    if change.kind is changes.AttributeKind.META and change.name == "target-role":
        if change.new is None and change.old != "Stopped":
            return None  # The parent's value applies and has its own caption.
        return make("role.stopped" if change.new == "Stopped" else "role.started", resources=(change.owner,))
    if change.kind is changes.AttributeKind.META and change.name == "is-managed":
        return make("managed" if change.new is None or is_true else "unmanaged.enabled", resources=(change.owner,))
    prefix = "resource." if change.owner and change.kind.section == "resources" else ""
    resources = (change.owner,) if prefix else ()
    if change.new is None:
        return make(f"{prefix}unset", resources=resources, values={"name": change.name})
    return make(
        f"{prefix}set", resources=resources, values={"name": change.name, "value": mask_value(change.name, change.new)}
    )
