"""Unpack the nodes section.

Corresponds to `unpack_nodes` and `pe_create_node` in Pacemaker.
"""

from collections.abc import Mapping

from hasim.core.cib.element import Element
from hasim.core.cib.nvset import unpack_nvpairs
from hasim.core.cib.score import parse_score
from hasim.core.cib.value_parsing import parse_integer
from hasim.core.node import Node, NodeKind
from hasim.core.scheduler.working_set import WorkingSet
from hasim.core.scores import CauseKind


def unpack_nodes(cluster: WorkingSet) -> None:
    """Create the cluster nodes with their permanent attributes, in natural name order."""
    for element in cluster.cib.nodes.all("node"):
        name = element.get("uname") or element.id
        if not name or element.get("type") == "ping":
            continue
        kind = NodeKind.REMOTE if element.get("type") == "remote" else NodeKind.CLUSTER
        # With startup-fencing, a node is unclean until `unpack_node_state` finds it in the status section.
        unclean = kind is NodeKind.CLUSTER and cluster.options.startup_fencing
        node = Node(element.id or name, name, kind, unclean=unclean)
        score = parse_score(element.get("score"))
        node.default_entry.add(score, cluster.cause(CauseKind.NODE, score) if score else None)
        cluster.add_node(node)
        read_attributes(cluster, node, element, "instance_attributes")
    cluster.sort_nodes()


def read_attributes(cluster: WorkingSet, node: Node, parent: Element, tag: str, *, transient: bool = False) -> None:
    """Read the attributes and the capacity of a node from `parent`.

    A transient attribute overrides a permanent one, but a transient capacity applies only if there is no permanent one.
    Rules in these sets are evaluated with the node attributes that were read before.
    """
    node.is_dc = bool(cluster.dc_uuid) and node.id == cluster.dc_uuid
    node.attributes["#kind"] = node.kind.value
    node.attributes |= {"#uname": node.name, "#id": node.id, "#is_dc": "true" if node.is_dc else "false"}
    values = unpack_nvpairs(parent, tag, cluster.rules.for_node(node.attributes))
    if transient:
        node.transient = values
        node.attributes.update(values)
    else:
        node.permanent = values
        for name, value in values.items():
            node.attributes.setdefault(name, value)
    _set_site_name(cluster.options.values, node)
    if parent.first("utilization") is not None:
        _read_capacity(cluster, node, parent)


def _set_site_name(options: Mapping[str, str], node: Node) -> None:
    """Set the built-in attributes ``#cluster-name`` and ``#site-name``. The site defaults to the cluster's name."""
    name = options.get("cluster-name")
    if name:
        node.attributes["#cluster-name"] = name
    site = node.attributes.get("site-name") or name
    if site:
        node.attributes["#site-name"] = site


def _read_capacity(cluster: WorkingSet, node: Node, element: Element) -> None:
    context = cluster.rules.for_node(node.attributes)
    for name, value in unpack_nvpairs(element, "utilization", context).items():
        node.capacity.setdefault(name, parse_integer(value) or 0)
