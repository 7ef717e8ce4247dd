"""Recognize equivalent states, so that the search visits each only once.

The state key ignores timestamps, process ids and logs. Symmetry reduction injects a fault into only one of several
interchangeable nodes.
"""

import re
from collections.abc import Collection, Hashable, Iterable, Iterator, Mapping
from dataclasses import fields, is_dataclass
from hashlib import blake2b
from typing import Any, Final

from hasim.analysis.faults import Disturbance
from hasim.core.cib import Cib, Element
from hasim.core.cib.value_parsing import is_true
from hasim.core.failcount import LAST_FAILURE_PREFIX
from hasim.core.moves import is_from_move
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.process import ProcessTable
from hasim.simulator.stack.daemons.daemon_state import NodeDaemonStates
from hasim.simulator.stack.world import Simulation, World
from hasim.util.caching import cache_by_identity, cache_by_value

_BOOLEAN_OPTIONS: Final = frozenset({"standby", "maintenance", "maintenance-mode"})
"""Attributes and properties for which false is equivalent to absent."""
_VOLATILE_PREFIXES: Final = (LAST_FAILURE_PREFIX, "last-lrm-refresh", "probe_complete", "shutdown")
_OPERATION: Final = ("operation", "interval", "rc-code", "op-status")
_STATE: Final = ("uname", "in_ccm", "crmd", "join", "expected")


def compute_state_key(world: World | Simulation) -> str:
    """Return a key that is equal for equivalent worlds, even in different processes."""
    machines = sorted(world.machines)
    nodes = tuple(
        (name, compute_digest(normalize_machine(world.machines[name])), _digest_stack(world.stacks[name]))
        for name in machines
    )
    return compute_digest((compute_digest(normalize_network(world)), nodes, frozenset(world.imported_status.failures)))


@cache_by_value(2000)
def compute_digest(value: Hashable) -> str:
    """Hash a value independently of the hash seed. Cached, because worlds share most of their parts."""
    return blake2b(_serialize(value).encode(), digest_size=16).hexdigest()


def _serialize(value: Hashable) -> str:
    """Serialize a value independently of set iteration order."""
    if isinstance(value, (tuple, frozenset)):
        parts = [repr(item) if type(item) is str else _serialize(item) for item in value]  # Fast path for strings.
        return f"({','.join(parts)})" if isinstance(value, tuple) else f"{{{','.join(sorted(parts))}}}"
    return repr(value)


def normalize_network(world: World | Simulation) -> tuple[Hashable, ...]:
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
    return (
        (machine.power, machine.broken, machine.is_bmc_down, machine.storage_fenced, *sorted(machine.chains)),
        _normalize_processes(machine.processes),
        addresses,
        units,
    )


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


def _digest_stack(stack: NodeDaemonStates) -> Hashable:
    cib = stack.cib or stack.disk
    return compute_digest(normalize_stack(stack)), cib and compute_digest(_digest_cib(cib)), stack.cib is not None


def normalize_stack(stack: NodeDaemonStates) -> Hashable:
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
    return compute_digest(normalize_section(element))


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
    return compute_digest(normalize_node_state(element))


SymmetryGroups = tuple[frozenset[str], ...]
_HOST_LIST_PARAMETERS: Final = frozenset({"pcmk_host_list", "pcmk_host_map"})
"""Resource parameters that hold an unordered list of nodes."""


def group_symmetric_nodes(world: World, excluded: Collection[str] = ()) -> SymmetryGroups:
    """Partition the nodes into groups of interchangeable nodes. `excluded` lists nodes not expected to serve."""
    state, groups = normalize_world(world, frozenset(excluded)), list[list[str]]()
    signatures = _compute_signatures(world)
    for name in world.nodes:
        candidates = (members for members in groups if signatures[members[0]] == signatures[name])
        group = next((members for members in candidates if swap_nodes(world, state, members[0], name) == state), None)
        if group is None:
            groups.append([name])
        else:
            group.append(name)
    return tuple(map(frozenset, groups))


def drop_symmetric_events(
    events: Iterable[Disturbance], groups: SymmetryGroups, nodes: Collection[str]
) -> Iterator[Disturbance]:
    """Yield only the events that involve the first nodes of each symmetric group."""
    order = {name: number for number, name in enumerate(nodes)}
    for event in events:
        named = event.names & order.keys()
        representatives: set[str] = set()
        for group in groups:
            representatives.update(sorted(group, key=order.__getitem__)[: len(named & group)])
        if named == representatives:
            yield event


def _compute_signatures(world: World) -> dict[str, Hashable]:
    """Return a name-independent signature for each node. Only nodes with equal signatures can be symmetric."""
    names = {identifier: "" for name in world.nodes for identifier in (name, *_list_addresses(world, name))}
    pattern, signatures = _compile_pattern(frozenset(names)), dict[str, Hashable]()
    for name in world.nodes:
        stack = world.stacks[name]
        cib = stack.cib or stack.disk
        states = cib.status.all("node_state") if cib is not None else ()
        own = tuple(normalize_node_state(state) for state in states if state.get("uname") == name)
        signatures[name] = _rename((normalize_machine(world.machines[name]), own), names, pattern)
    return signatures


def swap_nodes(world: World, state: Hashable, first: str, second: str) -> Hashable:
    """Swap the names and addresses of two nodes in the result of `normalize_world`."""
    first_addresses, second_addresses = _list_addresses(world, first), _list_addresses(world, second)
    if len(first_addresses) != len(second_addresses):
        return None
    names = {first: second, **dict(zip(first_addresses, second_addresses, strict=True))}
    names[_format_outlet(world, first)] = _format_outlet(world, second)
    names |= {new: old for old, new in names.items()}
    return _rename(state, names, _compile_pattern(frozenset(names)))


def mask_node_names(world: World, state: Hashable, own: str) -> Hashable:
    """Replace the names of nodes in a normalized value, so that it tells only `own` from the others."""
    names = {}
    for node in world.nodes:
        names[node] = names[_format_outlet(world, node)] = "#own" if node == own else "#other"
    return _rename(state, names, _compile_pattern(frozenset(names)))


def _format_outlet(world: World, name: str) -> str:
    """Return the entry of ``pcmk_host_map`` that connects a node to its own outlet of the power switch."""
    return f"{name}:{world.nodes.index(name) + 1}"


def _list_addresses(world: World, name: str) -> list[str]:
    """List the permanent addresses of a machine, excluding loopback."""
    interfaces = (interface for interface in world.machines[name].interfaces if interface.name != "lo")
    return [
        address.ip
        for interface in interfaces
        for address in (*interface.addresses, *interface.lacking)
        if address.permanent
    ]


@cache_by_value(1024)
def _compile_pattern(names: frozenset[str]) -> re.Pattern[str]:
    longest_first = sorted(names, reverse=True)
    return re.compile(r"(?<![\w.])(?:" + "|".join(map(re.escape, longest_first)) + r")(?![\w.])")


def _rename(value: Hashable, names: Mapping[str, str], pattern: re.Pattern[str]) -> Hashable:
    if isinstance(value, str):
        return pattern.sub(lambda match: names[match[0]], value)
    if type(value) is tuple:
        return tuple(_rename(item, names, pattern) for item in value)
    if isinstance(value, frozenset):
        return frozenset(_rename(item, names, pattern) for item in value)
    return value


def normalize_world(world: World, excluded: frozenset[str] = frozenset()) -> Hashable:
    """Return a hashable form of a world that does not depend on node order."""
    machines, holders = set(), dict[int, tuple[Cib, set[str]]]()
    for name in world.nodes:
        stack = world.stacks[name]
        machines.add((name, normalize_machine(world.machines[name]), normalize_stack(stack), stack.cib is not None))
        cib = stack.cib or stack.disk
        if cib is not None:
            holders.setdefault(id(cib), (cib, set()))[1].add(name)
    documents = frozenset((_normalize_cib(cib), frozenset(names)) for cib, names in holders.values())
    imported = frozenset(world.imported_status.failures), str(world.imported_status.promotion)
    return normalize_network(world), frozenset(machines), documents, imported, excluded


def _normalize_cib(cib: Cib) -> Hashable:
    states = frozenset(normalize_node_state(element) for element in cib.status.all("node_state"))
    return normalize_configuration(cib), states


def normalize_configuration(cib: Cib) -> Hashable:
    """Return a hashable form of the configuration that does not depend on node order."""
    return tuple(_normalize_unordered(element) for element in cib.configuration.children)


@cache_by_identity(500)
def _normalize_unordered(element: Element) -> Hashable:
    """Normalize a section, ignoring the order and ids of nodes and location constraints."""
    section: Any = normalize_section(element)
    tag, _, children = section
    if tag == "nodes":
        return frozenset(map(_strip_ids, children))
    if tag == "constraints":
        locations = frozenset(_strip_ids(child) for child in children if child[0] == "rsc_location")
        return locations, tuple(child for child in children if child[0] != "rsc_location")
    return tag, tuple(map(_normalize_host_lists, children))


def _strip_ids(part: Any) -> Any:
    """Remove all ids, except the ids of constraints created by a move or ban."""
    if len(part) != 3:
        return part
    tag, attributes, children = part
    kept = tuple(attribute for attribute in attributes if attribute[0] != "id" or is_from_move(attribute[1]))
    return tag, kept, tuple(map(_strip_ids, children))


def _normalize_host_lists(part: Any) -> Any:
    if len(part) == 3:
        return (*part[:2], tuple(map(_normalize_host_lists, part[2])))
    return (part[0], frozenset(re.split(r"[\s,;]+", str(part[1])))) if part[0] in _HOST_LIST_PARAMETERS else part
