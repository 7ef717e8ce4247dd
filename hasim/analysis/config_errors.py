"""Configuration errors that fail a check even if no simulated fault interrupts a service."""

from __future__ import annotations

from collections.abc import Hashable, Iterable, Iterator, Mapping, Set
from dataclasses import dataclass, field
from ipaddress import ip_interface
from typing import Final

from hasim.cib import Cib
from hasim.cib.duration import parse_duration
from hasim.cib.value_parsing import is_true
from hasim.cluster.agents.filesystem import CLUSTER_AWARE, SINGLE_NODE_TYPES
from hasim.cluster.fencing.catalog import AGENT_CLASSES, FenceDependency, FenceEffect
from hasim.cluster.fencing.devices import FenceDevice, read_devices
from hasim.cluster.primitive_lookup import list_primitives
from hasim.cluster.sbd.state import read_sysconfig
from hasim.cluster.sbd.watchdog_checks import read_configured_timeout
from hasim.cluster.world import World
from hasim.core.resource import Clone, Primitive
from hasim.core.roles import Role
from hasim.core.scheduler.constraint_targets import resolve
from hasim.core.scheduler.resource_attributes import get_parameters
from hasim.core.scheduler.unpack.cib import unpack_cluster
from hasim.core.scheduler.working_set import WorkingSet
from hasim.explain.impossible_roles import find_impossible_roles
from hasim.i18n import translate

CLONEABLE_FILE_SYSTEMS: Final = CLUSTER_AWARE | {"efs", "overlay", "overlayfs", "cvfs", "lustre"}
"""The file system types that the Filesystem agent of resource-agents 4.12 allows in a clone."""
UNFENCED_MESSAGE: Final = "check.error.unfenced"
ADDRESS_TYPES: Final = ("IPaddr", "IPaddr2")
BLOCK_DEVICE_PREFIXES: Final = ("/dev/", "-U", "-L", "UUID=", "LABEL=")
DEVICE_ADDRESS_PARAMETERS: Final = ("ip", "ipaddr", "ipport", "port", "plug", "target", "systems_uri")
"""The parameters that together identify a management board. The first two specify its host."""


@dataclass(frozen=True, slots=True)
class ConfigError:
    """A mistake in a configuration.

    Attributes
    ----------
    key : str
        The identifier in a baseline.
    subject : str
        The misconfigured constraint, resource or node.
    related : frozenset of str
        Ids of the affected top-level resources.
    message : str
        The key of the message.
    fields : mapping
        Values for the message.
    """

    key: str
    subject: str
    related: frozenset[str]
    message: str
    fields: Mapping[str, str] = field(default_factory=dict)

    def describe(self, lang: str) -> str:
        """Describe the mistake, its effect and the correction."""
        return translate(self.message, lang, id=self.subject, **self.fields)


def find_config_errors(cib: Cib, now: int) -> tuple[ConfigError, ...]:
    """Find the mistakes that need no simulation; `now` is in epoch seconds."""
    cluster = unpack_cluster(cib, now)
    errors = [
        ConfigError(
            f"constraint:{role.constraint} {role.resource}=not-promotable",
            role.constraint,
            role.related,
            role.message,
            {"resource": role.resource, "setting": role.setting},
        )
        for role in find_impossible_roles(cluster)
    ]
    for leaf in cluster.leaves():
        if leaf.provider == "heartbeat" and not leaf.removed and leaf.target_role is not Role.STOPPED:
            errors += (error for node in cluster.nodes for error in _check_parameters(leaf, get_parameters(leaf, node)))
    errors += _check_duplicate_addresses(cluster.leaves())
    errors += _check_drbd_colocation(cluster)
    members = {node.name for node in cluster.nodes if not node.is_remote}  # A remote node may share a member's machine.
    errors += _check_fence_targets(read_devices(cib, now), members)
    return tuple({error.key: error for error in errors}.values())


def build_unfenced_error(node: str) -> ConfigError:
    """Return the error for a node that the cluster does not fence after it loses power."""
    return ConfigError(f"node:{node} unfenced", node, frozenset(), UNFENCED_MESSAGE)


def find_watchdog_errors(world: World, cib: Cib) -> tuple[ConfigError, ...]:
    """Return an error if ``stonith-watchdog-timeout`` is below the SBD timeout, or unset when only SBD can fence."""
    name, value = "stonith-watchdog-timeout", read_configured_timeout(cib).strip()
    if value in ("", "0", "0s") and len(world.nodes) > 1 and all(world.stacks[node].sbd for node in world.nodes):
        has_device = any(primitive.get("class") == "stonith" for primitive in list_primitives(cib))
        if not has_device and unpack_cluster(cib, int(world.now)).options.fencing_enabled:
            return (ConfigError(f"property:{name} unset", name, frozenset(), "check.error.watchdog.unset"),)
    settings = (read_sysconfig(world.machines[node].files) for node in world.nodes)
    longest = max((parse_duration(item.get("SBD_WATCHDOG_TIMEOUT")) for item in settings), default=0)
    if value.startswith("-") or not 0 < parse_duration(value) < longest:
        return ()
    fields = {"value": value, "seconds": str(longest // 1000)}
    return (ConfigError(f"property:{name} short", name, frozenset(), "check.error.watchdog", fields),)


def _check_duplicate_addresses(leaves: Iterable[Primitive]) -> Iterator[ConfigError]:
    """Yield an error for each resource whose address another resource holds on a different node."""
    owners: dict[str, Primitive] = {}
    for leaf in leaves:
        values = get_parameters(leaf) if leaf.type in ADDRESS_TYPES and leaf.active_on and not leaf.removed else {}
        if not values.get("ip") or isinstance(leaf.top, Clone) or is_true(values.get("lvs_support")):
            continue
        owner = owners.setdefault(values["ip"], leaf)
        if set(owner.active_on) != set(leaf.active_on):
            name, fields = leaf.configured_id, {"other": owner.configured_id, "address": values["ip"]}
            related = frozenset({leaf.top.id, owner.top.id})
            yield ConfigError(f"resource:{name} duplicate", name, related, "check.error.duplicate", fields)


def _check_drbd_colocation(cluster: WorkingSet) -> Iterator[ConfigError]:
    """Yield an error for each mount of a DRBD device if the DRBD resources appear in no colocation constraint."""
    leaves = [leaf for leaf in cluster.leaves() if not leaf.removed and leaf.target_role is not Role.STOPPED]
    replicas = {leaf.top.id for leaf in leaves if leaf.type == "drbd" and leaf.top.promotable}
    elements = (item for constraint in cluster.cib.constraints.all("rsc_colocation") for item in constraint.walk())
    names = {item.get(name) or "" for item in elements for name in ("rsc", "with-rsc", "id")}
    if not replicas or any(resource.top.id in replicas for name in names for resource in resolve(cluster, name)):
        return
    for leaf in leaves:
        is_mount = leaf.type == "Filesystem" and not isinstance(leaf.top, Clone)
        if is_mount and get_parameters(leaf).get("device", "").startswith("/dev/drbd"):
            name = leaf.configured_id
            yield ConfigError(f"resource:{name} colocation", name, frozenset({leaf.top.id}), "check.error.drbd")


def _check_fence_targets(devices: Iterable[FenceDevice], nodes: Set[str]) -> Iterator[ConfigError]:
    """Yield an error for each node whose power device would switch off another node."""
    owners: dict[Hashable, str] = {}
    for device in devices:
        agent_class = AGENT_CLASSES.get(device.type)
        if agent_class is None or agent_class.effect is not FenceEffect.POWER:
            continue
        address = tuple(device.parameters.get(name) for name in DEVICE_ADDRESS_PARAMETERS)
        is_board = agent_class.dependency is FenceDependency.BMC and any(address[:2])
        for node in (name for name in device.hosts or device.aliases if name in nodes):
            plug = device.aliases.get(node)
            outlet = (device.id, plug) if plug else (device.type, address) if is_board else node
            other = plug if plug in nodes else owners.setdefault(outlet, node)
            if other != node:
                key, fields = f"resource:{device.id} target={node}", {"node": node, "other": str(other)}
                yield ConfigError(key, device.id, frozenset({device.id}), "check.error.target", fields)


def _check_parameters(leaf: Primitive, values: Mapping[str, str]) -> Iterator[ConfigError]:
    """Yield errors for parameters that the stub accepts but the real agent would reject."""
    name, related = leaf.configured_id, frozenset({leaf.top.id})
    if leaf.type in ADDRESS_TYPES and values.get("ip"):
        address = "/".join(filter(None, (values["ip"].strip(), values.get("cidr_netmask", "").strip())))
        try:
            ip_interface(address)
        except ValueError:
            yield ConfigError(f"resource:{name} address", name, related, "check.error.address", {"address": address})
    if leaf.type == "Filesystem" and isinstance(leaf.top, Clone) and _is_exclusive_mount(values):
        setting = f"fstype={values.get('fstype') or 'auto'}"
        yield ConfigError(f"resource:{name} fstype", name, related, "check.error.fstype", {"setting": setting})


def _is_exclusive_mount(values: Mapping[str, str]) -> bool:
    """Return whether the Filesystem agent refuses to run this mount as a clone.

    Read-only mounts are not exempt, because they can still replay a journal.
    """
    fstype = values.get("fstype", "")
    if fstype in SINGLE_NODE_TYPES:
        return not is_true(values.get("force_clones"))
    is_read_only = "ro" in values.get("options", "").split(",")
    is_block_device = values.get("device", "").startswith(BLOCK_DEVICE_PREFIXES)
    return is_block_device and not is_read_only and fstype not in CLONEABLE_FILE_SYSTEMS
