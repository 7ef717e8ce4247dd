"""Detect whether a resource's parameters have changed since an operation was recorded.

Corresponds to `pcmk__check_action_config` and `rsc_action_digest_cmp` in Pacemaker.
Also corresponds to `fencing_action_digest_cmp` in Pacemaker.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING

from hasim.core.cib.duration import parse_duration
from hasim.core.cib.nvset import unpack_nvpairs
from hasim.core.cib.status import HistoryEntry
from hasim.core.node import Node
from hasim.core.resource import Primitive
from hasim.core.scheduler.configured_operations import find_operation, read_op_options
from hasim.core.scheduler.history.digest import compute_parameter_digest
from hasim.core.scheduler.resource_attributes import get_parameters

if TYPE_CHECKING:
    from hasim.core.node import Node
    from hasim.core.scheduler.working_set import WorkingSet

DEFAULT_TIMEOUT_MS = 20_000
"""The default operation timeout, in milliseconds."""


def merge_operation_parameters(resource: Primitive, node: Node, name: str, interval: int) -> dict[str, str]:
    """Return the current parameters for an operation on `node`, merged from the resource and the operation.

    The parameters of a recurring operation include its timeout. `interval` is in milliseconds.
    """
    values = dict(get_parameters(resource, node))
    element = find_operation(resource, name, interval)
    if element is not None and element.first("instance_attributes") is not None:
        context = resource.cluster.rules.for_agent(resource.agent, (name, interval), node.attributes)
        unpack_nvpairs(element, "instance_attributes", context, into=values)
    if interval > 0:
        timeout = parse_duration(read_op_options(resource, name, interval).get("timeout"))
        values["CRM_meta_timeout"] = str(timeout if timeout > 0 else DEFAULT_TIMEOUT_MS)
    if is_addressed_by_host(resource):
        host = get_container_host(resource)
        if host is not None:
            values["addr"] = host.name
    return values


def is_addressed_by_host(resource: Primitive) -> bool:
    """Return whether a connection uses the address of its container's host because the container has no address."""
    return resource.is_remote_connection and get_parameters(resource).get("addr") == "#uname"


def get_container_host(connection: Primitive) -> Node | None:
    """Return the assigned node of a connection's container, falling back to its current node."""
    container = connection.replica.container if connection.replica is not None else None
    if container is None:
        return None
    return container.assigned or container.current_node


def has_restart_digest_changed(operation: HistoryEntry, values: dict[str, str]) -> bool:
    """Return whether `values` differs from what was recorded in a parameter that a reload cannot change."""
    recorded = operation.other.get("op-restart-digest")
    if recorded is None:
        return False
    restart_parameters = operation.other.get("op-force-restart")
    only = restart_parameters.split() if restart_parameters is not None else None
    return compute_parameter_digest(values, recurring=operation.interval_ms > 0, only=only) != recorded


def has_definition_changed(resource: Primitive, node: Node, operation: HistoryEntry) -> bool:
    """Return whether a digest recorded for `operation` differs from the digest of the current parameters."""
    restart_digest, digest = operation.other.get("op-restart-digest"), operation.other.get("op-digest")
    if (restart_digest is None and digest is None) or is_addressed_by_host(resource):
        return False
    values = merge_operation_parameters(resource, node, operation.operation, operation.interval_ms)
    if has_restart_digest_changed(operation, values):
        return True
    return digest is not None and compute_parameter_digest(values, recurring=operation.interval_ms > 0) != digest


_NODE_ALL, _NODE_SECURE = "#digests-all", "#digests-secure"
_PRIVATE_PARAMETERS = frozenset({"passwd", "password", "user"})
_FENCER_DIGEST_FEATURE_SET = (3, 16, 0)
"""The first feature set whose public digest includes the ``pcmk_`` parameters, which only the fencer uses."""


@dataclass(frozen=True, slots=True)
class DeviceDigests:
    """The digests of all unfencing devices, as comma-separated ``device:agent:digest`` strings."""

    everything: str
    public: str
    """The digests excluding the user and password parameters. Older feature sets also exclude ``pcmk_`` parameters."""
    changed: bool
    """Whether the node was unfenced with different parameters."""


def compute_device_digests(cluster: WorkingSet, node: Node) -> DeviceDigests:
    """Return the unfencing device digests for a node, and whether they have changed since it was unfenced.

    A device is unchanged if either of its two digests matches (`pe__compare_fencing_digest` in
    lib/pengine/pe_digest.c).
    """
    everything, public = [], []
    changed = False
    features = cluster.cib.feature_set
    hides_pcmk = bool(features) and features < _FENCER_DIGEST_FEATURE_SET
    recorded_everything = node.attributes.get(_NODE_ALL)
    recorded_public = node.attributes.get(_NODE_SECURE) or ""
    devices = [leaf for leaf in cluster.leaves() if leaf.is_fence_device and leaf.meta.get("provides") == "unfencing"]
    for device in reversed(devices):
        values = get_parameters(device, node)
        hidden = [name for name in values if name in _PRIVATE_PARAMETERS or (hides_pcmk and name.startswith("pcmk_"))]
        prefix = f"{device.id}:{device.type}:"
        everything.append(f"{prefix}{compute_parameter_digest(values)}")
        public.append(f"{prefix}{compute_parameter_digest(values, without=hidden)}")
        if (
            recorded_everything is not None
            and everything[-1] not in recorded_everything
            and public[-1] not in recorded_public
        ):
            changed = True
    return DeviceDigests(
        "".join(f"{digest}," for digest in everything), "".join(f"{digest}," for digest in public), changed
    )
