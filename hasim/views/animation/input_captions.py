"""Finds what an input did that no record mentions: network faults, changes of configuration, software and machines.

It compares the worlds before and after the input, and never interprets the command.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from functools import partial
from typing import Final

from hasim.cib import Cib, Element
from hasim.linux.machine import Machine
from hasim.pacemaker import World
from hasim.pacemaker.cluster_status import get_current_cib
from hasim.pacemaker.records import (
    FaultRecord,
    FenceSuccessRecord,
    KillRecord,
    MembershipRecord,
    PanicRecord,
    WatchdogRecord,
)
from hasim.session.inputs import FaultAction, RunAction
from hasim.session.steps import Step
from hasim.tools.equivalents.changes import (
    Change,
    ConstraintClearing,
    ContainerCreation,
    ObjectCreation,
    ObjectDeletion,
    ObjectReplacement,
    ValueChange,
    ValueKind,
)
from hasim.tools.equivalents.diff import diff_configurations, is_cli_constraint
from hasim.views.animation.caption_context import CaptionContext
from hasim.views.animation.captions import CAUSE, Caption
from hasim.views.configuration import CONTAINERS

MAX_DESCRIBED_CHANGES: Final = 3
"""The greatest number of configuration changes that are described one by one; of more, only the number is given."""
AUTOMATIC_PROPERTIES: Final = frozenset(
    {"have-watchdog", "dc-version", "cluster-infrastructure", "cluster-name", "last-lrm-refresh"}
)
"""Properties that the cluster sets itself."""
SERVICES: Final = {"httpd.service": "httpd", "firewalld.service": "firewalld"}
"""Units outside the cluster software that a learner starts and stops, with the names for the film."""
TRUE_VALUES: Final = frozenset({"true", "on", "yes", "y", "1"})


def caption_input(before: World, step: Step, known: CaptionContext, number: int, lang: str) -> Iterator[Caption]:
    """The lines about what an input did to the cluster. `number` is the index of the step in the film."""
    make = partial(Caption, weight=CAUSE, time=before.time, step=number, seen=1 if step.records else None)
    action, after = step.input.action, step.world
    if isinstance(action, FaultAction) and _has_effect(before, action, after):
        where = action.where
        values = {"host": known.format_host(str(where["host"]), lang)} if "host" in where else {}
        names = where.get("between") or ([where["node"]] if "node" in where else [])
        yield make(f"fault.{action.kind}", nodes=tuple(names), values=values)
    yield from _caption_restarts(before, step, make)
    if not isinstance(action, RunAction):
        return
    died = {record.node for record in step.records if isinstance(record, KillRecord) and record.pid is None}
    for name in after.nodes:
        if before.machines[name] is not after.machines[name]:
            yield from _caption_machine(name, before.machines[name], after.machines[name], make)
        old, new = before.stacks[name].launcher, after.stacks[name].launcher
        if name in died:  # which has a line of its own; systemd may start it again
            continue
        if (old is None) != (new is None) and after.machines[name].on:
            yield make("software.started" if old is None else "software.stopped", nodes=(name,))
        elif old is not None and new is not None and old.pid != new.pid:
            yield make("software.restarted", nodes=(name,))
    old_cib, new_cib = get_current_cib(before), get_current_cib(after)
    if new_cib is not None and old_cib is not None and old_cib.configuration is not new_cib.configuration:
        yield from caption_config_changes(old_cib, new_cib, make)


def caption_config_changes(before: Cib, after: Cib, make: Callable[..., Caption]) -> list[Caption]:
    """What somebody changed in a configuration, each change as `make` makes it; one line with their number for many."""
    names = {each.id: each.get("uname") or each.id for each in after.nodes.children}
    found = [
        line for each in diff_configurations(before, after) if (line := _caption_change(each, names, make)) is not None
    ]
    return [make("changed", values={"count": len(found)})] if len(found) > MAX_DESCRIBED_CHANGES else found


def _has_effect(before: World, fault: FaultAction, after: World) -> bool:
    """Whether a fault changed anything: plugging in a cable that is plugged in does not."""
    if fault.kind not in ("power-off", "power-on", "broken"):
        return before.network != after.network
    if fault.kind == "broken":
        return not before.machines[fault.where["node"]].broken
    return (before.machines[fault.where["node"]].power == "off") != (fault.kind == "power-off")


def _caption_restarts(before: World, step: Step, make: Callable[..., Caption]) -> Iterator[Caption]:
    """Lines about machines that a user restarted or shut down, which happens some time after the command."""
    forced = {
        each.node
        for each in step.records
        if isinstance(each, FaultRecord | FenceSuccessRecord | PanicRecord | WatchdogRecord)
    }
    for name, new in step.world.machines.items():
        old = before.machines[name]
        if name in forced or not old.on or (new.on and new.booted == old.booted):
            continue
        gone = next((i for i, r in enumerate(step.records) if isinstance(r, MembershipRecord) and name in r.left), None)
        key = "machine.off" if new.power == "off" else "machine.restarted"
        if gone is None:
            yield make(key, nodes=(name,))
        else:
            yield make(key, nodes=(name,), time=step.records[gone].time, seen=gone + 1)


def _caption_machine(name: str, old: Machine, new: Machine, make: Callable[..., Caption]) -> Iterator[Caption]:
    """Lines about software and services that were changed on a machine."""
    if new.packages.keys() - old.packages.keys():
        yield make("packages", nodes=(name,))
    for unit, service in SERVICES.items():
        was, now = (unit in each.units and each.units[unit].active == "active" for each in (old, new))
        if was != now:
            yield make(f"service.{'started' if now else 'stopped'}", nodes=(name,), values={"service": service})


def _caption_change(change: Change, names: Mapping[str, str], make: Callable[..., Caption]) -> Caption | None:
    """The line about one change of the configuration, if any; `names` are the names of the nodes by their ids."""
    match change:
        case ValueChange():
            return _caption_option(change, names, make)
        case ObjectCreation("constraints" | "resources", element) | ObjectDeletion(
            "constraints" | "resources", element
        ):
            return _caption_element(element, make, new=isinstance(change, ObjectCreation))
        case ContainerCreation(element):
            members = tuple(each.id for each in element.children if each.tag in ("primitive", "group"))
            return make("wrapped", what=members, values={"id": element.id})
        case ObjectReplacement("constraints", _, element) if is_cli_constraint(element):
            return _caption_element(element, make, new=True)
        case ConstraintClearing(resource):
            return make("cleared", what=(resource,))
        case ObjectCreation("nodes") | ObjectDeletion("nodes"):
            return None
    return make("changed", values={"count": 1})


def _caption_element(element: Element, make: Callable[..., Caption], *, new: bool) -> Caption:
    """The line about a resource or constraint that was added or removed."""
    if element.tag not in ("primitive", *CONTAINERS):
        named = (each.get("value") for each in element.walk() if each.get("attribute") == "#uname")
        resource, node = element.get("rsc") or "", element.get("node") or next(named, None) or ""
        if is_cli_constraint(element) and node:
            key = ("ban" if new else "allowed") if element.id.startswith("cli-ban") else "prefer" if new else "cleared"
            return make(key, what=(resource,), nodes=(node,))
        kind = element.tag.removeprefix("rsc_")
        return make("rule.added" if new else "rule.removed", values={"kind": kind, "id": element.id})
    inside = tuple(each.id for each in element.walk() if each.tag == "primitive") or (element.id,)
    return make("added" if new else "removed", what=inside)


def _caption_option(change: ValueChange, names: Mapping[str, str], make: Callable[..., Caption]) -> Caption | None:
    """The line about an option with a new value; None if it is not worth mentioning."""
    on = (change.new or "").lower() in TRUE_VALUES
    if change.name in AUTOMATIC_PROPERTIES:
        return None
    if change.kind is ValueKind.NODE_ATTRIBUTE and change.name in ("standby", "maintenance"):
        return make(f"node.{change.name}.{'on' if on else 'off'}", nodes=(names.get(change.owner, change.owner),))
    if change.name == "maintenance-mode":
        return make(f"maintenance.{'on' if on else 'off'}")
    if change.kind is ValueKind.META and change.name == "target-role":
        if change.new is None and change.old != "Stopped":
            return None  # the container's value applies, and has a line of its own
        return make("role.stopped" if change.new == "Stopped" else "role.started", what=(change.owner,))
    if change.kind is ValueKind.META and change.name == "is-managed":
        return make("managed" if change.new is None or on else "unmanaged.now", what=(change.owner,))
    about = "of." if change.owner and change.kind.section == "resources" else ""
    what = (change.owner,) if about else ()
    if change.new is None:
        return make(f"{about}unset", what=what, values={"name": change.name})
    return make(f"{about}set", what=what, values={"name": change.name, "value": change.new})
