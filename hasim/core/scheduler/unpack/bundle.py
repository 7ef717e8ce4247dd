"""Create a bundle's implicit resources: a clone, and a container, IP address, and connection for each replica.

Corresponds to `pe__unpack_bundle` in Pacemaker.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from hasim.core.cib.score import INFINITY
from hasim.core.cib.value_parsing import is_true
from hasim.core.node import Node, NodeKind
from hasim.core.resource import Bundle, Primitive, Replica, Resource
from hasim.core.scheduler.remote import add_remote_node
from hasim.core.scheduler.unpack.bundle_config import (
    BundleConfig,
    build_address,
    build_clone,
    build_container,
    build_replica_connection,
    read_bundle,
)
from hasim.core.scores import CauseDetail, CauseKind, ResourceDiscovery, ScoreEntry, ScoreTable

if TYPE_CHECKING:
    from hasim.core.cib.element import Element
    from hasim.core.scheduler.unpack.resources import ResourceBuilder
    from hasim.core.scheduler.working_set import WorkingSet

_BUNDLED_RESOURCE_SCORE = 500
"""The score of the bundled resource on its guest node."""


def make_bundle(builder: ResourceBuilder, element: Element) -> Bundle | None:
    """Create a bundle and its implicit resources from `element`. Return None if the configuration is invalid."""
    config = read_bundle(element)
    if config is None:
        return None
    bundle = Bundle(builder.cluster, config.name, element, image=config.image, agent=config.agent)
    bundle.per_host, bundle.promoted_max = config.per_host, config.promoted_max
    builder.set_up(bundle)
    bundle.unique = config.unique
    bundle.interleave = is_true(bundle.meta.get("interleave"))
    bundle.notify = is_true(bundle.meta.get("notify"))
    if config.primitive is not None:
        clone = builder.make_clone(build_clone(config), bundle)
        if clone is None:
            builder.cluster.by_id.pop(bundle.id, None)
            return None
        bundle.inner = clone
    count = len(bundle.inner.children) if bundle.inner is not None else config.replicas
    for number, address in enumerate(config.addresses[:count]):
        _add_replica(builder, bundle, config, number, address)
    if bundle.inner is not None:
        bundle.inner.notify = any(is_true(child.meta.get("notify")) for child in bundle.inner.children)
        bundle.children.append(bundle.inner)
    builder.cluster.sort_nodes()
    # A bundle cannot run inside the containers of a bundle.
    for node in [node for node in bundle.scores if node.default_entry.discovery is ResourceDiscovery.NEVER]:
        del bundle.scores[node]
    return bundle


def _add_replica(builder: ResourceBuilder, bundle: Bundle, config: BundleConfig, number: int, address: str) -> None:
    """Create one container, with its IP address and the connection to its bundled instance if it has them."""
    container = _add_primitive(builder, bundle, build_container(config, number, address))
    replica = Replica(bundle, number, container, address=address)
    container.replica = replica
    bundle.replicas.append(replica)
    if address:
        replica.ip = _add_primitive(builder, bundle, build_address(config, number, address))
        replica.ip.replica = replica
    if bundle.inner is None:
        return
    child = bundle.inner.children[number]
    assert isinstance(child, Primitive)  # Only primitives can be bundled.
    child.replica, replica.child = replica, child
    # It is the container that takes up capacity on the host.
    container.utilization, child.utilization = child.utilization, {}
    _connect(builder, bundle, config, replica)
    if address:
        child.meta["external-ip"] = address


def _add_primitive(builder: ResourceBuilder, bundle: Bundle, element: Element) -> Primitive:
    primitive = builder.make(element, bundle)
    assert isinstance(primitive, Primitive)  # The generated element is always valid.
    bundle.children.append(primitive)
    return primitive


def _connect(builder: ResourceBuilder, bundle: Bundle, config: BundleConfig, replica: Replica) -> None:
    """Create a container's guest node and the connection to it."""
    cluster, child, clone = builder.cluster, replica.child, bundle.inner
    assert child is not None
    assert clone is not None
    name = f"{bundle.id}-{replica.number}"
    if name in cluster.by_id:
        name = f"{bundle.id}-remote-{replica.number}"
    node = _get_guest_node(cluster, name)
    replica.node = node
    # The bundled instance runs and is probed on this guest node only.
    child.exclusive_discovery = True
    entry = ScoreEntry(node, discovery=ResourceDiscovery.EXCLUSIVE)
    detail = CauseDetail.of("container", container=replica.container.id)
    entry.put(_BUNDLED_RESOURCE_SCORE, cluster.cause(CauseKind.LAUNCHER, _BUNDLED_RESOURCE_SCORE, detail=detail))
    child.scores = ScoreTable({node: entry})
    banned = ScoreEntry(node, discovery=ResourceDiscovery.EXCLUSIVE)
    banned.ban(cluster.cause(CauseKind.LAUNCHER, -INFINITY))
    clone.scores[node] = banned
    # The connection itself must run on a cluster node.
    connection = _add_primitive(
        builder, bundle, build_replica_connection(config, name, replica.container.id, replica.address)
    )
    cause = cluster.cause(CauseKind.LAUNCHER, -INFINITY, detail=CauseDetail.of("remote-node"))
    connection.scores.ban_others(lambda allowed: not allowed.is_remote, cause)
    connection.replica, replica.connection = replica, connection
    node.connection, connection.launcher = connection, replica.container
    node.kind = NodeKind.GUEST
    node.attributes["#kind"] = node.kind.value


def _get_guest_node(cluster: WorkingSet, name: str) -> Node:
    """Return a container's guest node, creating it if necessary. All other resources are banned from it."""
    was_known = cluster.node(name) is not None
    node = add_remote_node(cluster, name)
    cause = cluster.cause(CauseKind.LAUNCHER, -INFINITY)
    node.default_entry.put(-INFINITY, cause)
    node.default_entry.discovery = ResourceDiscovery.NEVER
    if was_known:  # No resource has a score on a new node yet.
        for top in cluster.resources:
            for resource in top.walk():
                _ban_and_skip_probes(resource, node)
    return node


def _ban_and_skip_probes(resource: Resource, node: Node) -> None:
    entry = resource.scores.get(node)
    if entry is not None:
        entry.ban(resource.cluster.cause(CauseKind.LAUNCHER, -INFINITY))
        entry.discovery = ResourceDiscovery.NEVER
