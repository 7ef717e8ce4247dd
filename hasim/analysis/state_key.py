"""Hash the state of a world, ignoring timestamps, process ids and logs, so that the search visits it only once."""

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
"""Attributes and properties for which false is equivalent to absent."""
_VOLATILE_PREFIXES: Final = ("last-failure-", "last-lrm-refresh", "probe_complete", "shutdown")
_OPERATION: Final = ("operation", "interval", "rc-code", "op-status")
_STATE: Final = ("uname", "in_ccm", "crmd", "join", "expected")


def compute_state_key(world: World | MutableCluster) -> str:
    """Return a key that is equal for equivalent worlds, also across processes."""
    machines = sorted(world.machines)
    nodes = tuple(
        (name, _digest(normalize_machine(world.machines[name])), _digest_stack(world.stacks[name])) for name in machines
    )
    return _digest((_digest(normalize_network(world)), nodes, frozenset(world.imported_status.failures)))


@lru_cache(maxsize=2000)
def _digest(value: Hashable) -> str:
    """Hash a value independently of the hash seed. Cached, because worlds share most of their parts."""
    return blake2b(_serialize(value).encode(), digest_size=16).hexdigest()


def _serialize(value: Hashable) -> str:
    """Serialize a value independently of set iteration order."""
    if isinstance(value, (tuple, frozenset)):
        parts = [repr(item) if type(item) is str else _serialize(item) for item in value]  # Fast path for strings.
        return f"({','.join(parts)})" if isinstance(value, tuple) else f"{{{','.join(sorted(parts))}}}"
    return repr(value)


def normalize_network(world: World | MutableCluster) -> tuple[Hashable, ...]:
    """Summarize network faults, guest placement and disk access."""
    network, storage = world.network, world.storage
    owners = frozenset((key, group.system_id) for key, group in storage.groups.items())
    disks = storage.lost, frozenset(storage.attached), owners
    return (
        tuple((link.unplugged, link.cuts, link.unreachable, link.down) for link in network.links),
        frozenset(network.carriers.items()),
        disks,
    )


def normalize_machine(machine: Machine) -> Hashable:
    """Summarize the power state, processes, addresses and systemd units of a machine."""
    addresses = tuple(
        (interface.up, interface.active, frozenset(address.ip for address in interface.addresses))
        for interface in machine.interfaces
    )
    units = tuple(sorted((name, state.active) for name, state in machine.units.items() if state.active != "inactive"))
    return (machine.power, machine.broken), _normalize_processes(machine.processes), addresses, units


@cache_by_identity(500)
def _normalize_processes(table: ProcessTable) -> Hashable:
    return tuple(
        sorted(
            (process.name, _serialize_process_data(process.data) if process.data else "")
            for process in table.by_pid.values()
        )
    )


@cache_by_identity(500)
def _serialize_process_data(data: Mapping[str, Any]) -> str:
    """Serialize the configuration that a process has loaded."""
    return _serialize(_freeze(data))


def _freeze(value: Any) -> Hashable:
    """Convert a nested value to a hashable one."""
    if isinstance(value, Mapping):
        return frozenset((name, _freeze(item)) for name, item in value.items())
    if isinstance(value, (set, frozenset)):
        return frozenset(map(_freeze, value))
    if isinstance(value, (list, tuple)):
        return tuple(map(_freeze, value))
    if is_dataclass(value):
        return tuple(_freeze(getattr(value, item.name)) for item in fields(value))
    leaf: Hashable = value
    return leaf


def _digest_stack(stack: NodeStack) -> Hashable:
    cib = stack.cib or stack.disk
    return _digest(normalize_stack(stack)), cib and _digest(_digest_cib(cib)), stack.cib is not None


def normalize_stack(stack: NodeStack) -> Hashable:
    """Summarize the state of a node's daemons, excluding the CIB."""
    corosync, controller, attributes = stack.corosync, stack.controller, stack.attributes
    ring = corosync and (frozenset(corosync.members), corosync.quorate, corosync.waiting, corosync.expected)
    leadership = controller and (controller.state, controller.dc, controller.joined)
    connections = controller and frozenset(controller.connections)
    client = stack.remoted and stack.remoted.client
    values = attributes and frozenset(
        (name, frozenset(attribute.values.items()))
        for name, attribute in attributes.attributes.items()
        if not name.startswith(_VOLATILE_PREFIXES)
    )
    return ring, leadership, connections, client, values


def _digest_cib(cib: Cib) -> Hashable:
    status = frozenset(_digest_node_state(element) for element in cib.status.all("node_state"))
    return tuple(_digest_section(element) for element in cib.configuration.children), status


@cache_by_identity(500)
def normalize_section(element: Element) -> Hashable:
    """Return a hashable form of a configuration section."""
    return _normalize_element(element)


@cache_by_identity(500)
def _digest_section(element: Element) -> str:
    return _digest(normalize_section(element))


def _normalize_element(element: Element) -> Hashable:
    """Return a hashable form of an element without timestamps and disabled boolean options."""
    children = tuple(normalized for child in element.children if (normalized := _normalize_element(child)) is not None)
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
    """Summarize a node_state element: membership, operation results and transient attributes."""
    history = frozenset(
        (resource.id, *map(child.attributes.get, _OPERATION))
        for resource in state.walk()
        if resource.tag == "lrm_resource"
        for child in resource.children
    )
    section = state.find("transient_attributes", "instance_attributes")
    pairs = section.children if section is not None else ()
    values = frozenset(
        (child.get("name"), child.get("value"))
        for child in pairs
        if not (child.get("name") or "").startswith(_VOLATILE_PREFIXES)
    )
    return tuple(state.get(name) for name in _STATE), history, values


@cache_by_identity(500)
def _digest_node_state(element: Element) -> str:
    return _digest(normalize_node_state(element))
