"""Convert a `ClusterView` to the JSON that ``cluster_view.js`` draws."""

from collections.abc import Sequence
from typing import Any, Final

from hasim.views.animation.outage_text import explain_inactive
from hasim.views.cluster import ClientView, ClusterView, HostView, InstanceView, NodeView, ResourceView
from hasim.views.connectivity import find_broken_links, group_connected_nodes
from hasim.views.labels import label_client, label_instance, label_node, label_role, list_node_labels, list_restrictions
from hasim.views.selection import Selection

_CSS_CLASSES: Final = {
    "running": "",
    "duplicate": "duplicate",
    "untracked": "failed",
    "pending": "pending",
    "dead": "dead",
    "failed": "failed",
    "blocked": "failed",
}


def serialize_view(view: ClusterView, lang: str, stopped: Sequence[InstanceView] = ()) -> dict[str, Any]:
    """Serialize a view with labels in `lang`. The `stopped` instances are drawn grayed out where they last ran."""
    timestamp = {"time": view.time, "clock": view.clock}
    if not (view.nodes or view.has_status):
        return timestamp
    groups = group_connected_nodes(view)
    return timestamp | {
        "nodes": [_serialize_node(view, node, stopped, lang) for node in view.nodes],
        "hosts": [_serialize_host(host) for host in view.hosts],
        "cut": sorted(sorted(pair) for pair in view.cut),
        "partitions": groups if view.has_network else None,
        "broken_links": find_broken_links(groups, view.cut),
        "client": _serialize_client(view.client, lang) if view.client else None,
        "inactive": [_serialize_inactive(view, resource, lang) for resource in view.inactive],
    }


def _serialize_node(view: ClusterView, node: NodeView, stopped: Sequence[InstanceView], lang: str) -> dict[str, Any]:
    resources = [_serialize_instance(instance, lang) for instance in view.instances if instance.node is node]
    resources += [
        _serialize_instance(instance, lang) | {"css_class": "stopped", "note": ""}
        for instance in stopped
        if instance.node.name == node.name
    ]
    return {
        "name": node.name,
        "state": node.display_state,
        "kind": node.kind,
        "host": node.host,
        "label": label_node(node, lang),
        "short_label": list_node_labels(node, lang)[-1].partition(":")[0].partition("（")[0],
        "dc": node.dc,
        "quorate": node.quorate,
        "partition": node.partition,
        "selection": str(Selection("node", (node.name,))),
        "resources": resources,
        "restrictions": [
            {"id": name, "note": note, "selection": str(Selection("resource", (name, node.name)))}
            for name, note in list_restrictions(view, node.name, lang)
        ],
    }


def _serialize_instance(instance: InstanceView, lang: str) -> dict[str, Any]:
    return {
        "id": instance.resource.id,
        "key": instance.key,
        "kind": instance.resource.kind,
        "role": label_role(instance),
        "css_class": _CSS_CLASSES[instance.state],
        "untracked": instance.state == "untracked",
        "note": label_instance(instance, lang),
        "selection": str(Selection("resource", (instance.resource.id, instance.node.name))),
    }


def _serialize_inactive(view: ClusterView, resource: ResourceView, lang: str) -> dict[str, Any]:
    return {
        "id": resource.id,
        "kind": resource.kind,
        "reason": explain_inactive(view, resource, lang),
        "selection": str(Selection("resource", (resource.id,))),
    }


def _serialize_host(host: HostView) -> dict[str, Any]:
    return {
        "name": host.name,
        "gateway": host.gateway,
        "down": host.down,
        "unreachable_from": list(host.unreachable_from),
        "selection": str(Selection("host", (host.name,))),
    }


def _serialize_client(client: ClientView, lang: str) -> dict[str, Any]:
    return {
        "address": client.address,
        "served": client.served,
        "result": client.result,
        "label": label_client(client, lang),
        "servers": list(client.servers),
    }
