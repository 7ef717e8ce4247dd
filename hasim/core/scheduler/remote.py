"""Remote and guest nodes, which do not run the full cluster stack and are managed through a connection resource.

A remote node is a top-level ``ocf:pacemaker:remote`` primitive. A guest node is launched by a resource, usually a
virtual machine. That resource's ``remote-node`` meta-attribute names the node, and the connection is implicit.

Corresponds to `link_rsc2remotenode` and `pe_create_remote_xml` in Pacemaker.
"""

from collections.abc import Iterator

from hasim.core.cib.edits.nvpairs import build_set
from hasim.core.cib.element import Element
from hasim.core.node import Node, NodeKind
from hasim.core.resource import Primitive, Resource
from hasim.core.scheduler.working_set import WorkingSet
from hasim.util.caching import cache_by_identity

_CONNECTION = {"class": "ocf", "provider": "pacemaker", "type": "remote"}
_INHERITED_META = {"remote-allow-migrate": "allow-migrate", "is-managed": "is-managed"}
"""Maps the launcher's meta-attributes to the corresponding meta-attributes of its connection."""


def is_connection(element: Element) -> bool:
    """Return whether a primitive or resource history element is a remote connection."""
    return _CONNECTION.items() <= element.attributes.items()


def add_remote_nodes(cluster: WorkingSet) -> list[Element]:
    """Add the remote and guest nodes that resources define, and return the guest nodes' implicit connections."""
    connections = _list_connections(cluster.cib.resources)
    for element, _ in connections:
        add_remote_node(cluster, element.id)
    if connections:
        cluster.sort_nodes()
    return [element for element, is_implied in connections if is_implied]


@cache_by_identity(16)
def _list_connections(resources: Element) -> tuple[tuple[Element, bool], ...]:
    """Return all connections to remote and guest nodes, each with a flag for whether it is implicit."""
    connections = []
    for element in resources.all("primitive", "group"):
        if is_connection(element):
            connections.append((element, False))
            continue
        primitives = [element] if element.tag == "primitive" else element.all("primitive")
        for primitive in primitives:
            connection = _build_implied_connection(primitive)
            if connection is not None:
                connections.append((connection, True))
    return tuple(connections)


def add_remote_node(cluster: WorkingSet, name: str) -> Node:
    """Return the node `name`, adding it as a remote node if missing. The caller must call `WorkingSet.sort_nodes`."""
    node = cluster.node(name)
    if node is None:
        node = Node(name, name, NodeKind.REMOTE)
        node.attributes["#kind"] = node.kind.value
        cluster.add_node(node)
    return node


def _build_implied_connection(launcher: Element) -> Element | None:
    """Return the implicit connection to the guest node that a primitive launches, or None."""
    meta = dict(_read_literal_meta(launcher))
    name = meta.get("remote-node")
    if name is None:
        return None
    options = {option: meta[meta_name] for meta_name, option in _INHERITED_META.items() if meta_name in meta}
    parameters = {key: meta[f"remote-{key}"] for key in ("addr", "port") if f"remote-{key}" in meta}
    return build_connection(
        name, launcher.id, options, parameters, start_timeout=meta.get("remote-connect-timeout", "")
    )


def _read_literal_meta(element: Element) -> Iterator[tuple[str, str]]:
    """Yield the meta-attributes as they are written, without applying rules, references, or defaults."""
    for block in element.all("meta_attributes"):
        for pair in block.all("nvpair"):
            yield pair.get("name") or "", pair.get("value") or ""


def build_connection(
    name: str,
    launcher: str,
    options: dict[str, str],
    parameters: dict[str, str],
    *,
    start_timeout: str = "",
) -> Element:
    """Return the configuration of the implicit connection to the guest node `name`, launched by `launcher`."""
    meta = {"container": launcher, "internal-rsc": "true", **options}
    operations = [
        Element("op", {"id": f"{name}-monitor-interval-30s", "name": "monitor", "interval": "30s", "timeout": "30s"})
    ]
    if start_timeout:
        start = {"id": f"{name}-start-interval-0", "name": "start", "interval": "0", "timeout": start_timeout}
        operations.append(Element("op", start))
    children = [
        build_set("meta_attributes", f"{name}-meta_attributes", meta),
        Element("operations", {}, tuple(operations)),
    ]
    if parameters:
        children.append(build_set("instance_attributes", f"{name}-instance_attributes", parameters))
    return Element("primitive", {"id": name, **_CONNECTION}, tuple(children))


def link_connection(cluster: WorkingSet, resource: Primitive) -> None:
    """Link a connection and its node to each other. The connection's `launcher` must have been set before."""
    node = cluster.node(resource.id)
    if node is None or not resource.is_remote_connection:
        return
    node.connection = resource
    if resource.launcher is not None:
        node.kind = NodeKind.GUEST
        node.attributes["#kind"] = node.kind.value
    elif not node.seen:
        # Like a cluster node, a remote node that has never been seen could be running anything.
        node.unclean = cluster.options.startup_fencing
        node.remote_state_unknown = True


def find_guest_connection(resource: Resource) -> Primitive | None:
    """Return the connection to the guest node that a resource launches, or None."""
    for launched in resource.launched:
        if isinstance(launched, Primitive) and launched.is_remote_connection:
            return launched
    return None
