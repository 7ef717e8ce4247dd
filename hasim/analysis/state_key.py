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
from hasim.cib.cache import cache_by_identity
from hasim.cib.values import is_true
from hasim.linux.machine import Machine
from hasim.linux.process import ProcessTable
from hasim.pacemaker.daemon_state import NodeStack
from hasim.pacemaker.world import MutableCluster, World

_BOOLEAN_OPTIONS: Final = frozenset({"standby", "maintenance", "maintenance-mode"})
"""Attributes and properties that say the same when they are false as when they are absent."""
_VOLATILE_PREFIXES: Final = ("last-failure-", "last-lrm-refresh", "probe_complete", "shutdown")
_OPERATION: Final = ("operation", "interval", "rc-code", "op-status")
_STATE: Final = ("uname", "in_ccm", "crmd", "join", "expected")


def compute_state_key(world: World | MutableCluster) -> str:
    """Equal for two worlds that go on in the same way, in whatever process they are."""
    machines = sorted(world.machines)
    nodes = tuple(
        (name, _digest(normalize_machine(world.machines[name])), _digest_stack(world.stacks[name])) for name in machines
    )
    return _digest((_digest(normalize_network(world)), nodes, frozenset(world.brought.failures)))


@lru_cache(maxsize=2000)
def _digest(value: Hashable) -> str:
    """A hash of the value that is the same in every process; cached, since many worlds have equal parts."""
    return blake2b(_serialize(value).encode(), digest_size=16).hexdigest()


def _serialize(value: Hashable) -> str:
    """A value as a text that does not depend on the order in which a set gives its elements."""
    if isinstance(value, (tuple, frozenset)):
        parts = [repr(each) if type(each) is str else _serialize(each) for each in value]  # most are texts
        return f"({','.join(parts)})" if isinstance(value, tuple) else f"{{{','.join(sorted(parts))}}}"
    return repr(value)


def normalize_network(world: World | MutableCluster) -> tuple[Hashable, ...]:
    """What is cut, unplugged or out of reach, which host has which guest, and who may use which disks."""
    network, storage = world.network, world.storage
    owners = frozenset((key, group.system_id) for key, group in storage.groups.items())
    disks = storage.lost, frozenset(storage.attached), owners
    return (
        tuple((one.unplugged, one.cuts, one.unreachable, one.down) for one in network.links),
        frozenset(network.carriers.items()),
        disks,
    )


def normalize_machine(machine: Machine) -> Hashable:
    """Its power, what runs on it (by command, not by number), its addresses and its units."""
    addresses = tuple((one.up, one.active, frozenset(a.ip for a in one.addresses)) for one in machine.interfaces)
    units = tuple(sorted((name, state.active) for name, state in machine.units.items() if state.active != "inactive"))
    return (machine.power, machine.broken), _normalize_processes(machine.processes), addresses, units


@cache_by_identity(500)
def _normalize_processes(table: ProcessTable) -> Hashable:
    return tuple(
        sorted((one.name, _serialize_process_data(one.data) if one.data else "") for one in table.by_pid.values())
    )


@cache_by_identity(500)
def _serialize_process_data(data: Mapping[str, Any]) -> str:
    """What a program has read from its files."""
    return _serialize(_freeze(data))


def _freeze(value: Any) -> Hashable:
    """A value that may be changed, as one that cannot."""
    if isinstance(value, Mapping):
        return frozenset((name, _freeze(one)) for name, one in value.items())
    if isinstance(value, (set, frozenset)):
        return frozenset(map(_freeze, value))
    if isinstance(value, (list, tuple)):
        return tuple(map(_freeze, value))
    if is_dataclass(value):
        return tuple(_freeze(getattr(value, one.name)) for one in fields(value))
    found: Hashable = value
    return found


def _digest_stack(stack: NodeStack) -> Hashable:
    known = stack.cib or stack.disk
    return _digest(normalize_stack(stack)), known and _digest(_digest_cib(known)), stack.cib is not None


def normalize_stack(stack: NodeStack) -> Hashable:
    """What the daemons of a node believe, the configuration aside."""
    corosync, controller, attributes = stack.corosync, stack.controller, stack.attributes
    ring = corosync and (frozenset(corosync.members), corosync.quorate, corosync.waiting, corosync.expected)
    leads = controller and (controller.state, controller.dc, controller.joined)
    connections = controller and frozenset(controller.connections)
    client = stack.remoted and stack.remoted.client
    values = attributes and frozenset(
        (name, frozenset(one.values.items()))
        for name, one in attributes.attributes.items()
        if not name.startswith(_VOLATILE_PREFIXES)
    )
    return ring, leads, connections, client, values


def _digest_cib(cib: Cib) -> Hashable:
    status = frozenset(_digest_node_state(one) for one in cib.status.all("node_state"))
    return tuple(_digest_section(one) for one in cib.configuration.children), status


@cache_by_identity(500)
def normalize_section(element: Element) -> Hashable:
    """What a section of the configuration says."""
    return _normalize_element(element)


@cache_by_identity(500)
def _digest_section(element: Element) -> str:
    return _digest(normalize_section(element))


def _normalize_element(element: Element) -> Hashable:
    """An element without the switches that are off and the times that are noted."""
    children = tuple(found for one in element.children if (found := _normalize_element(one)) is not None)
    if element.tag == "nvpair":
        name, value = element.get("name") or "", element.get("value")
        if name.startswith(_VOLATILE_PREFIXES) or (name in _BOOLEAN_OPTIONS and not is_true(value)):
            return None
        return name, value
    if element.tag in ("instance_attributes", "meta_attributes") and not children:
        return None
    return element.tag, tuple(sorted(element.attributes.items())), children


@cache_by_identity(500)
def normalize_node_state(state: Element) -> Hashable:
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
        (one.get("name"), one.get("value"))
        for one in pairs
        if not (one.get("name") or "").startswith(_VOLATILE_PREFIXES)
    )
    return tuple(state.get(name) for name in _STATE), history, values


@cache_by_identity(500)
def _digest_node_state(element: Element) -> str:
    return _digest(normalize_node_state(element))
