"""Detection of mistakes in the definitions and location constraints of individual resources."""

from collections.abc import Hashable, Iterable, Iterator, Mapping
from difflib import get_close_matches
from ipaddress import ip_interface
from itertools import product
from typing import Final

from hasim.core.cib.value_parsing import is_true, parse_boolean
from hasim.core.moves import is_clearable
from hasim.core.resource import Clone, Primitive
from hasim.core.roles import Role
from hasim.core.scheduler.constraint_targets import resolve
from hasim.core.scheduler.resource_attributes import get_parameters
from hasim.core.scheduler.working_set import WorkingSet
from hasim.explain.mistakes.mistake import Mistake, Symptom
from hasim.explain.remedies import changes
from hasim.simulator.stack.agents.filesystem import CLUSTER_AWARE, SINGLE_NODE_TYPES
from hasim.simulator.stack.agents.ipaddr2 import split_nic
from hasim.simulator.stack.agents.node_attributes import (
    PING_AGENTS,
    find_external_attributes,
    iter_published_attributes,
    iter_tested_attributes,
)
from hasim.simulator.stack.fencing.catalog import AGENT_CLASSES, FenceDependency, FenceEffect
from hasim.simulator.stack.fencing.devices import FenceDevice, read_devices
from hasim.simulator.stack.status.service_availability import MONITORING_AGENTS

CLONEABLE_FILE_SYSTEMS: Final = CLUSTER_AWARE | {"efs", "overlay", "overlayfs", "cvfs", "lustre"}
"""The file system types that the Filesystem agent of resource-agents 4.12 allows in a clone."""
ADDRESS_TYPES: Final = ("IPaddr", "IPaddr2")
BLOCK_DEVICE_PREFIXES: Final = ("/dev/", "-U", "-L", "UUID=", "LABEL=")
DEVICE_ADDRESS_PARAMETERS: Final = ("ip", "ipaddr", "ipport", "port", "plug", "target", "systems_uri")
"""The parameters that together identify a management board."""


def get_ping_attribute(ping: Primitive) -> str:
    """Return the name of the node attribute that a ping resource sets."""
    return get_parameters(ping).get("name", "pingd")


def list_enabled(cluster: WorkingSet) -> list[Primitive]:
    """Return the configured primitives that are not disabled, with one instance for each cloned primitive."""
    leaves = (leaf for leaf in cluster.leaves() if not leaf.removed and leaf.target_role is not Role.STOPPED)
    return list({leaf.configured_id: leaf for leaf in leaves}.values())


def check_failed_stops(cluster: WorkingSet) -> Iterator[Mistake]:
    """Yield an error for each resource that is blocked because its stop failed while fencing is disabled."""
    if cluster.options.fencing_enabled:
        return
    for failure in cluster.failures:
        name = failure.resource.configured_id
        related = frozenset({failure.resource.top.id})
        if failure.operation.operation == "stop" and failure.resource.blocked:
            fields = {"node": failure.node.name, "element": failure.operation.id}
            yield Mistake(f"resource:{name} blocked", name, related, "check.error.stop", fields)


def list_recurring_monitors(leaf: Primitive) -> list[tuple[Role, bool]]:
    """Return the role of each recurring monitor of an active primitive, and whether the monitor is enabled."""
    monitors: list[tuple[Role, bool]] = []
    for (task, interval), operation in leaf.operation_by_key.items():
        if task not in ("monitor", "status") or not interval:
            continue
        role = Role.parse(operation.get("role"))
        is_enabled = parse_boolean(operation.get("enabled")) is not False
        if role is not Role.STOPPED:
            monitors.append((role, is_enabled))
    return monitors


def check_monitors(cluster: WorkingSet) -> Iterator[Mistake]:
    """Yield an error for each service, ping resource or promoted role that no recurring monitor watches."""
    for leaf in list_enabled(cluster):
        is_passive = leaf.is_fence_device or (leaf.type in MONITORING_AGENTS and leaf.type not in PING_AGENTS)
        # An implied resource is created by Pacemaker rather than by the user.
        if is_passive or leaf.implied or leaf.is_container or not leaf.managed:
            continue
        message = _find_monitoring_gap(leaf)
        if message:
            name = leaf.configured_id
            yield Mistake(f"resource:{name} monitor", name, frozenset({leaf.top.id}), message)


def _find_monitoring_gap(leaf: Primitive) -> str:
    """Return the message key for the monitor that a primitive lacks or has disabled, or "" if it is watched."""
    monitors = list_recurring_monitors(leaf)
    configured = {role for role, _ in monitors}
    watched = {role for role, is_enabled in monitors if is_enabled}
    if not watched:
        return "check.error.monitor.disabled" if configured else "check.error.monitor"
    if leaf.top.promotable and Role.PROMOTED not in watched:
        return "check.error.monitor.disabled" if Role.PROMOTED in configured else "check.error.monitor.promoted"
    return ""


def check_maintenance(cluster: WorkingSet) -> Iterator[Mistake]:
    """Yield the members that are still managed although their group is in maintenance mode."""
    for leaf in list_enabled(cluster):
        group = leaf.parent
        if group is not None and is_true(group.meta.get("maintenance")) and leaf.managed:
            name = leaf.configured_id
            related = frozenset({leaf.top.id})
            fields = {"group": group.configured_id}
            key = f"resource:{name} maintenance"
            yield Mistake(key, name, related, "check.error.maintenance", fields, is_certain=False)


def check_locations(cluster: WorkingSet) -> Iterator[Mistake]:
    """Yield the location constraints that a move left behind, or that name an unknown node or node attribute."""
    cib = cluster.cib
    # The attributes that an agent publishes or the configuration sets, and the others that no node has.
    defined = {attribute.name for attribute in iter_published_attributes(cib)}
    defined |= {pair.get("name") or "" for pair in cib.nodes.walk() if pair.tag == "nvpair"}
    unset = find_external_attributes(cib).difference(*(node.attributes for node in cluster.nodes))
    for constraint in cib.constraints.all("rsc_location"):
        name = constraint.id
        node = constraint.get("node")
        resource = constraint.get("rsc") or ""
        related = frozenset(item.top.id for item in resolve(cluster, resource))
        # A move or ban with a lifetime ends by itself. Any other stays until the resource is cleared.
        expires = any(item.tag == "date_expression" for item in constraint.walk())
        if is_clearable(constraint) and not expires:
            fix = changes.unmove(constraint, cib)
            fields = {"resource": resource, "element": name, "command": fix.crm}
            yield Mistake(f"constraint:{name} leftover", name, related, "check.error.leftover", fields, fix=fix)
        if node and cluster.node(node) is None:
            fields = {"node": node}
            yield Mistake(f"constraint:{name} node", name, related, "check.error.node", fields, is_certain=False)
        # A rule tests an attribute that no node has, but whose name resembles a defined one.
        for attribute in sorted(unset.intersection(iter_tested_attributes(constraint))):
            for similar in get_close_matches(attribute, defined, n=1, cutoff=0.8):
                key = f"constraint:{name} attribute"
                fields = {"name": attribute, "similar": similar}
                yield Mistake(key, name, related, "check.error.attribute", fields, is_certain=False)


def check_duplicate_addresses(cluster: WorkingSet) -> Iterator[Mistake]:
    """Yield an error for each resource whose address another active resource has too."""
    owners: dict[str, Primitive] = {}
    for leaf in cluster.leaves():
        is_active_address = leaf.type in ADDRESS_TYPES and leaf.active_on and not leaf.removed
        if not is_active_address or isinstance(leaf.top, Clone):
            continue
        values = get_parameters(leaf)
        # With lvs_support, the nodes behind a load balancer share an address on purpose.
        if not values.get("ip") or is_true(values.get("lvs_support")):
            continue
        # The first resource with an address owns it, and the later ones are reported.
        owner = owners.setdefault(values["ip"], leaf)
        if owner is leaf:
            continue
        if set(owner.active_on) == set(leaf.active_on) and _use_different_interfaces(owner, leaf):
            continue  # One node may have the same address on two interfaces.
        yield Mistake(
            key=f"resource:{leaf.configured_id} duplicate",
            subject=leaf.configured_id,
            related=frozenset({leaf.top.id, owner.top.id}),
            message="check.error.duplicate",
            fields={"other": owner.configured_id, "address": values["ip"]},
            symptom=Symptom.PLACEMENT,
        )


def _use_different_interfaces(first: Primitive, second: Primitive) -> bool:
    """Return whether both addresses name their interface, and not the same one."""
    first_nic = split_nic(get_parameters(first))[0]
    second_nic = split_nic(get_parameters(second))[0]
    return bool(first_nic and second_nic) and first_nic != second_nic


def check_node_addresses(cluster: WorkingSet, addresses: Mapping[str, str], hosts: Iterable[str]) -> Iterator[Mistake]:
    """Yield an error for each floating address that is the permanent address of a node or of other `hosts`."""
    owners = list(addresses.items())
    owners += [("", address) for address in sorted(hosts)]  # Other hosts have no node name.
    for leaf, (node, address) in product(list_enabled(cluster), owners):
        if leaf.type in ADDRESS_TYPES and get_parameters(leaf).get("ip") == address:
            name = leaf.configured_id
            fields = {"node": node, "address": address}
            message = "check.error.node-address" if node else "check.error.host-address"
            yield Mistake(f"resource:{name} ip", name, frozenset({leaf.top.id}), message, fields)


def check_cloned_addresses(cluster: WorkingSet) -> Iterator[Mistake]:
    """Yield an error for each anonymous clone that holds one address on several nodes.

    A globally unique clone divides the clients among its instances, and a loopback address is not announced.
    """
    holders: dict[tuple[str, str], set[str]] = {}  # The nodes by (resource, address).
    for leaf in cluster.leaves():
        is_anonymous_instance = leaf.in_clone and not leaf.unique
        if leaf.type not in ADDRESS_TYPES or not is_anonymous_instance or leaf.removed:
            continue
        for node in leaf.active_on:
            values = get_parameters(leaf, node)
            interface = split_nic(values)[0]
            # With lvs_support, the nodes behind a load balancer share an address on purpose.
            if not values.get("ip") or interface == "lo" or is_true(values.get("lvs_support")):
                continue
            nodes = holders.setdefault((leaf.configured_id, values["ip"]), set())
            nodes.add(node.name)
            if len(nodes) > 1:
                yield Mistake(
                    key=f"resource:{leaf.configured_id} cloned",
                    subject=leaf.configured_id,
                    related=frozenset({leaf.top.id}),
                    message="check.error.cloned_address",
                    fields={"address": values["ip"]},
                    symptom=Symptom.PLACEMENT,
                )


def check_fence_targets(cluster: WorkingSet) -> Iterator[Mistake]:
    """Yield an error for each node whose power device would switch off another node.

    For example, ``pcmk_host_map`` may be "node1:node2" (another node's plug) or "node1:1;node2:1" (one shared plug).
    """
    owners: dict[Hashable, str] = {}  # The first node that was seen with each outlet.
    nodes = {node.name for node in cluster.nodes if not node.is_remote}  # A remote node may share a member's machine.
    for device in read_devices(cluster.cib, cluster.now):
        agent_class = AGENT_CLASSES.get(device.type)
        if agent_class is None or agent_class.effect is not FenceEffect.POWER:
            continue
        # `hosts` is pcmk_host_list, and `aliases` is pcmk_host_map.
        targets = [name for name in device.hosts or device.aliases if name in nodes]
        for node in targets:
            plug = device.aliases.get(node, "")
            if plug in nodes:  # The plug has the name of a node.
                victim = plug
                message = "check.error.target.mapped"
            else:  # An outlet that an earlier node already has switches off that node.
                outlet = _identify_outlet(device, node, agent_class.dependency)
                victim = owners.setdefault(outlet, node)
                message = "check.error.target"
            if victim != node:
                fields = {"node": node, "other": victim, "parameter": _name_wrong_parameter(device, node, victim)}
                yield Mistake(f"resource:{device.id} target={node}", device.id, frozenset({device.id}), message, fields)


def _name_wrong_parameter(device: FenceDevice, node: str, victim: str) -> str:
    """Return the parameter with which a device selects the machine `victim` when it is to fence `node`."""
    if device.aliases.get(node):
        return "pcmk_host_map"
    if victim in device.hosts:  # A management board switches only one machine.
        return "pcmk_host_list"
    return "ip" if device.parameters.get("ip") else "ipaddr"


def _identify_outlet(device: FenceDevice, node: str, dependency: FenceDependency) -> Hashable:
    """Return a key that is equal for two targets if fencing them switches the same plug or management board."""
    plug = device.aliases.get(node)  # From pcmk_host_map.
    if plug:
        return device.id, plug
    has_host = device.parameters.get("ip") or device.parameters.get("ipaddr")
    if dependency is FenceDependency.BMC and has_host:
        return device.type, tuple(device.parameters.get(name) for name in DEVICE_ADDRESS_PARAMETERS)
    return node  # The outlet is unknown, so assume that the node has its own.


def check_parameters(cluster: WorkingSet) -> Iterator[Mistake]:
    """Yield an error for each address or cloned mount that its agent rejects."""
    for leaf in list_enabled(cluster):
        if leaf.provider != "heartbeat":
            continue
        for node in cluster.nodes:
            yield from _check_values(leaf, get_parameters(leaf, node))


def _check_values(leaf: Primitive, values: Mapping[str, str]) -> Iterator[Mistake]:
    """Yield the errors in the parameters that a primitive has on one node."""
    name = leaf.configured_id
    related = frozenset({leaf.top.id})
    if leaf.type in ADDRESS_TYPES and values.get("ip"):
        ip = values["ip"].strip()
        netmask = values.get("cidr_netmask", "").strip()
        address = "/".join(filter(None, (ip, netmask)))
        try:
            ip_interface(address)
        except ValueError:
            fields = {"address": address}
            yield Mistake(f"resource:{name} address", name, related, "check.error.address", fields, Symptom.FAILURE)
    if leaf.type == "Filesystem" and isinstance(leaf.top, Clone) and is_exclusive_mount(values):
        fields = {"setting": f"fstype={values.get('fstype') or 'auto'}"}
        yield Mistake(f"resource:{name} fstype", name, related, "check.error.fstype", fields, Symptom.FAILURE)


def is_exclusive_mount(values: Mapping[str, str]) -> bool:
    """Return whether the Filesystem agent refuses to run this mount as a clone.

    `values` are the resource's parameters. A type that is known to be for a single node, such as ext4, is refused even
    if it is read-only, because mounting it can still replay a journal.
    """
    fstype = values.get("fstype", "")
    if fstype in SINGLE_NODE_TYPES:
        return not is_true(values.get("force_clones"))
    is_read_only = "ro" in values.get("options", "").split(",")
    is_block_device = values.get("device", "").startswith(BLOCK_DEVICE_PREFIXES)
    return is_block_device and not is_read_only and fstype not in CLONEABLE_FILE_SYSTEMS


def check_uncloned_pings(cluster: WorkingSet) -> Iterator[Mistake]:
    """Yield a possible error for each location rule whose attribute only one uncloned ping resource sets."""
    if len(cluster.nodes) < 2:
        return
    pings = [leaf for leaf in list_enabled(cluster) if leaf.type in PING_AGENTS]
    attributes = [get_ping_attribute(leaf) for leaf in pings]
    for leaf, attribute in zip(pings, attributes, strict=True):
        if leaf.in_clone or attributes.count(attribute) > 1:
            continue
        for constraint in cluster.cib.constraints.all("rsc_location"):
            if attribute in iter_tested_attributes(constraint):
                yield Mistake(
                    key=f"resource:{leaf.id} uncloned",
                    subject=leaf.id,
                    related=frozenset(item.top.id for item in resolve(cluster, constraint.get("rsc") or "")),
                    message="check.error.uncloned",
                    fields={"name": attribute, "other": constraint.id},
                    is_certain=False,
                )


def check_ping_hosts(cluster: WorkingSet) -> Iterator[Mistake]:
    """Yield a possible error for each ping resource that has no hosts on any node."""
    if not cluster.nodes:
        return
    pings = [leaf for leaf in list_enabled(cluster) if leaf.type in ("ping", "pingd")]
    for leaf in pings:
        if not any(get_parameters(leaf, node).get("host_list", "").split() for node in cluster.nodes):
            yield Mistake(
                key=f"resource:{leaf.configured_id} hosts",
                subject=leaf.configured_id,
                related=frozenset({leaf.top.id}),
                message="check.error.hosts",
                fields={"name": get_ping_attribute(leaf)},
                is_certain=False,
            )


def check_connectivity(cluster: WorkingSet) -> Iterator[Mistake]:
    """Yield a possible error for each node that is disconnected according to an attribute that no rule reads.

    For example, a ping resource has set pingd=0 on a node, but no constraint moves resources away because of it.
    """
    tested = set(iter_tested_attributes(cluster.cib.configuration))
    for attribute, node in product(iter_published_attributes(cluster.cib), cluster.nodes):
        is_disconnected = node.attributes.get(attribute.name, "") == attribute.disconnected
        if is_disconnected and attribute.name not in tested:
            yield Mistake(
                key=f"node:{node.name} {attribute.name}=unread",
                subject=node.name,
                related=frozenset(leaf.top.id for leaf in node.running),
                message="check.error.unread",
                fields={"name": attribute.name},
                symptom=Symptom.PLACEMENT,
                is_certain=False,
            )
