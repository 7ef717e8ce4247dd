"""When two worlds are the same for all that may still happen to them: times, numbers and logs set aside.

Worlds that are reached in several ways (node1 fails, then node2; or the other way round) are gone on from once.
"""

from __future__ import annotations

from collections.abc import Hashable, Mapping
from dataclasses import fields, is_dataclass
from functools import lru_cache
from hashlib import blake2b
from typing import Any, Final

from hasim.cib import Cib, Element
from hasim.cib.cache import by_identity
from hasim.cib.values import is_true
from hasim.linux.machine import Machine
from hasim.linux.process import ProcessTable
from hasim.pacemaker.daemon_state import NodeStack
from hasim.pacemaker.world import Stage, World

_SWITCHES: Final = frozenset({"standby", "maintenance", "maintenance-mode"})
"""Attributes and properties that say the same when they are false as when they are absent."""
_PASSING: Final = ("last-failure-", "last-lrm-refresh", "probe_complete", "shutdown")
_OPERATION: Final = ("operation", "interval", "rc-code", "op-status")
_STATE: Final = ("uname", "in_ccm", "crmd", "join", "expected")


def essence(world: World | Stage) -> str:
    """Equal for two worlds that go on in the same way, in whatever process they are."""
    machines = sorted(world.machines)
    nodes = tuple((name, _digest(machine_part(world.machines[name])), _stack(world.stacks[name])) for name in machines)
    return _digest((_digest(network_part(world)), nodes, frozenset(world.brought.failures)))


@lru_cache(maxsize=2000)
def _digest(value: Hashable) -> str:
    """A hash of the value that is the same in every process; cached, since many worlds have equal parts."""
    return blake2b(_text(value).encode(), digest_size=16).hexdigest()


def _text(value: Hashable) -> str:
    """A value as a text that does not depend on the order in which a set gives its elements."""
    if isinstance(value, (tuple, frozenset)):
        parts = [repr(each) if type(each) is str else _text(each) for each in value]  # most are texts
        return f"({','.join(parts)})" if isinstance(value, tuple) else f"{{{','.join(sorted(parts))}}}"
    return repr(value)


def network_part(world: World | Stage) -> tuple[Hashable, ...]:
    """What is cut, unplugged or out of reach, which host has which guest, and who may use which disks."""
    network, storage = world.network, world.storage
    owners = frozenset((key, group.system_id) for key, group in storage.groups.items())
    disks = storage.lost, frozenset(storage.attached), owners
    return (
        tuple((one.unplugged, one.cuts, one.unreachable, one.down) for one in network.links),
        frozenset(network.carriers.items()),
        disks,
    )


def machine_part(machine: Machine) -> Hashable:
    """Its power, what runs on it (by command, not by number), its addresses and its units."""
    addresses = tuple((one.up, one.active, frozenset(a.ip for a in one.addresses)) for one in machine.interfaces)
    units = tuple(sorted((name, state.active) for name, state in machine.units.items() if state.active != "inactive"))
    return (machine.power, machine.broken), _commands(machine.processes), addresses, units


@by_identity(500)
def _commands(table: ProcessTable) -> Hashable:
    return tuple(sorted((one.name, _told(one.data) if one.data else "") for one in table.by_pid.values()))


@by_identity(500)
def _told(data: Mapping[str, Any]) -> str:
    """What a program has read from its files."""
    return _text(_firm(data))


def _firm(value: Any) -> Hashable:
    """A value that may be changed, as one that cannot."""
    if isinstance(value, Mapping):
        return frozenset((name, _firm(one)) for name, one in value.items())
    if isinstance(value, (set, frozenset)):
        return frozenset(map(_firm, value))
    if isinstance(value, (list, tuple)):
        return tuple(map(_firm, value))
    if is_dataclass(value):
        return tuple(_firm(getattr(value, one.name)) for one in fields(value))
    found: Hashable = value
    return found


def _stack(stack: NodeStack) -> Hashable:
    known = stack.cib or stack.disk
    return _digest(stack_part(stack)), known and _digest(_document(known)), stack.cib is not None


def stack_part(stack: NodeStack) -> Hashable:
    """What the daemons of a node believe, the configuration aside."""
    corosync, controller, attributes = stack.corosync, stack.controller, stack.attributes
    ring = corosync and (frozenset(corosync.members), corosync.quorate, corosync.waiting, corosync.expected)
    leads = controller and (controller.state, controller.dc, controller.joined)
    connections = controller and frozenset(controller.connections)
    client = stack.remoted and stack.remoted.client
    values = attributes and frozenset(
        (name, frozenset(one.values.items()))
        for name, one in attributes.attributes.items()
        if not name.startswith(_PASSING)
    )
    return ring, leads, connections, client, values


def _document(cib: Cib) -> Hashable:
    status = frozenset(_node_digest(one) for one in cib.status.all("node_state"))
    return tuple(_section_digest(one) for one in cib.configuration.children), status


@by_identity(500)
def section_part(element: Element) -> Hashable:
    """What a section of the configuration says."""
    return _plain(element)


@by_identity(500)
def _section_digest(element: Element) -> str:
    return _digest(section_part(element))


def _plain(element: Element) -> Hashable:
    """An element without the switches that are off and the times that are noted."""
    children = tuple(found for one in element.children if (found := _plain(one)) is not None)
    if element.tag == "nvpair":
        name, value = element.get("name") or "", element.get("value")
        if name.startswith(_PASSING) or (name in _SWITCHES and not is_true(value)):
            return None
        return name, value
    if element.tag in ("instance_attributes", "meta_attributes") and not children:
        return None
    return element.tag, tuple(sorted(element.attributes.items())), children


@by_identity(500)
def node_part(state: Element) -> Hashable:
    """What the status says of a node: its state, and how each operation went last."""
    history = frozenset(
        (resource.id, *map(one.attributes.get, _OPERATION))
        for resource in state.walk()
        if resource.tag == "lrm_resource"
        for one in resource.children
    )
    section = state.find("transient_attributes", "instance_attributes")
    pairs = section.children if section is not None else ()
    values = frozenset(
        (one.get("name"), one.get("value")) for one in pairs if not (one.get("name") or "").startswith(_PASSING)
    )
    return tuple(state.get(name) for name in _STATE), history, values


@by_identity(500)
def _node_digest(element: Element) -> str:
    return _digest(node_part(element))
