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
from hasim.pacemaker.cluster_status import configuration
from hasim.session.inputs import Fault, Run
from hasim.session.steps import Step
from hasim.tools.equivalents.changes import Change, Cleared, Created, Deleted, Kind, Replaced, ValueChange, Wrapped
from hasim.tools.equivalents.diff import changes, is_made_by_hand
from hasim.views.animation.caption_context import Cast
from hasim.views.animation.captions import CAUSE, Line
from hasim.views.configuration import CONTAINERS

TOLD: Final = 3
"""The greatest number of configuration changes that are described one by one; of more, only the number is given."""
OWN: Final = frozenset({"have-watchdog", "dc-version", "cluster-infrastructure", "cluster-name", "last-lrm-refresh"})
"""Properties that the cluster sets itself."""
SERVICES: Final = {"httpd.service": "httpd", "firewalld.service": "firewalld"}
"""Units outside the cluster software that a learner starts and stops, with the names for the film."""
ON: Final = frozenset({"true", "on", "yes", "y", "1"})


def deeds(before: World, step: Step, known: Cast, number: int, lang: str) -> Iterator[Line]:
    """The lines about what an input did to the cluster. `number` is the index of the step in the film."""
    make = partial(Line, weight=CAUSE, time=before.time, step=number, seen=1 if step.records else None)
    action, after = step.input.action, step.world
    if isinstance(action, Fault) and _felt(before, action, after):
        where = action.where
        values = {"host": known.host(str(where["host"]), lang)} if "host" in where else {}
        names = where.get("between") or ([where["node"]] if "node" in where else [])
        yield make(f"fault.{action.fault}", nodes=tuple(names), values=values)
    yield from _restarts(before, step, make)
    if not isinstance(action, Run):
        return
    died = {record.node for record in step.records if record.kind == "killed" and "pid" not in record.details}
    for name in after.nodes:
        if before.machines[name] is not after.machines[name]:
            yield from _machine(name, before.machines[name], after.machines[name], make)
        old, new = before.stacks[name].launcher, after.stacks[name].launcher
        if name in died:  # which has a line of its own; systemd may start it again
            continue
        if (old is None) != (new is None) and after.machines[name].on:
            yield make("software.started" if old is None else "software.stopped", nodes=(name,))
        elif old is not None and new is not None and old.pid != new.pid:
            yield make("software.restarted", nodes=(name,))
    old_cib, new_cib = configuration(before), configuration(after)
    if new_cib is not None and old_cib is not None and old_cib.configuration is not new_cib.configuration:
        yield from configured(old_cib, new_cib, make)


def configured(before: Cib, after: Cib, make: Callable[..., Line]) -> list[Line]:
    """What somebody changed in a configuration, each change as `make` makes it; one line with their number for many."""
    names = {each.id: each.get("uname") or each.id for each in after.nodes.children}
    found = [line for each in changes(before, after) if (line := _changed(each, names, make)) is not None]
    return [make("changed", values={"count": len(found)})] if len(found) > TOLD else found


def _felt(before: World, fault: Fault, after: World) -> bool:
    """Whether a fault changed anything: plugging in a cable that is plugged in does not."""
    if fault.fault not in ("power-off", "power-on", "broken"):
        return before.network != after.network
    if fault.fault == "broken":
        return not before.machines[fault.where["node"]].broken
    return (before.machines[fault.where["node"]].power == "off") != (fault.fault == "power-off")


def _restarts(before: World, step: Step, make: Callable[..., Line]) -> Iterator[Line]:
    """Lines about machines that a user restarted or shut down, which happens some time after the command."""
    forced = {each.node for each in step.records if each.kind in ("fault", "fenced", "panic", "watchdog")}
    for name, new in step.world.machines.items():
        old = before.machines[name]
        if name in forced or not old.on or (new.on and new.booted == old.booted):
            continue
        gone = next((i for i, r in enumerate(step.records) if name in r.details.get("left", ())), None)
        key = "machine.off" if new.power == "off" else "machine.restarted"
        if gone is None:
            yield make(key, nodes=(name,))
        else:
            yield make(key, nodes=(name,), time=step.records[gone].time, seen=gone + 1)


def _machine(name: str, old: Machine, new: Machine, make: Callable[..., Line]) -> Iterator[Line]:
    """Lines about software and services that were changed on a machine."""
    if new.packages.keys() - old.packages.keys():
        yield make("packages", nodes=(name,))
    for unit, service in SERVICES.items():
        was, now = (unit in each.units and each.units[unit].active == "active" for each in (old, new))
        if was != now:
            yield make(f"service.{'started' if now else 'stopped'}", nodes=(name,), values={"service": service})


def _changed(change: Change, names: Mapping[str, str], make: Callable[..., Line]) -> Line | None:
    """The line about one change of the configuration, if any; `names` are the names of the nodes by their ids."""
    match change:
        case ValueChange():
            return _value(change, names, make)
        case Created("constraints" | "resources", element) | Deleted("constraints" | "resources", element):
            return _element(element, make, new=isinstance(change, Created))
        case Wrapped(element):
            members = tuple(each.id for each in element.children if each.tag in ("primitive", "group"))
            return make("wrapped", what=members, values={"id": element.id})
        case Replaced("constraints", _, element) if is_made_by_hand(element):
            return _element(element, make, new=True)
        case Cleared(resource):
            return make("cleared", what=(resource,))
        case Created("nodes") | Deleted("nodes"):
            return None
    return make("changed", values={"count": 1})


def _element(element: Element, make: Callable[..., Line], *, new: bool) -> Line:
    """The line about a resource or constraint that was added or removed."""
    if element.tag not in ("primitive", *CONTAINERS):
        named = (each.get("value") for each in element.walk() if each.get("attribute") == "#uname")
        resource, node = element.get("rsc") or "", element.get("node") or next(named, None) or ""
        if is_made_by_hand(element) and node:
            key = ("ban" if new else "allowed") if element.id.startswith("cli-ban") else "prefer" if new else "cleared"
            return make(key, what=(resource,), nodes=(node,))
        kind = element.tag.removeprefix("rsc_")
        return make("rule.added" if new else "rule.removed", values={"kind": kind, "id": element.id})
    inside = tuple(each.id for each in element.walk() if each.tag == "primitive") or (element.id,)
    return make("added" if new else "removed", what=inside)


def _value(change: ValueChange, names: Mapping[str, str], make: Callable[..., Line]) -> Line | None:
    """The line about an option with a new value; None if it is not worth mentioning."""
    on = (change.new or "").lower() in ON
    if change.name in OWN:
        return None
    if change.kind is Kind.NODE_ATTRIBUTE and change.name in ("standby", "maintenance"):
        return make(f"node.{change.name}.{'on' if on else 'off'}", nodes=(names.get(change.owner, change.owner),))
    if change.name == "maintenance-mode":
        return make(f"maintenance.{'on' if on else 'off'}")
    if change.kind is Kind.META and change.name == "target-role":
        if change.new is None and change.old != "Stopped":
            return None  # the container's value applies, and has a line of its own
        return make("role.stopped" if change.new == "Stopped" else "role.started", what=(change.owner,))
    if change.kind is Kind.META and change.name == "is-managed":
        return make("managed" if change.new is None or on else "unmanaged.now", what=(change.owner,))
    about = "of." if change.owner and change.kind.section == "resources" else ""
    what = (change.owner,) if about else ()
    if change.new is None:
        return make(f"{about}unset", what=what, values={"name": change.name})
    return make(f"{about}set", what=what, values={"name": change.name, "value": change.new})
