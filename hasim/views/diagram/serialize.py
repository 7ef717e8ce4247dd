"""Convert a `ClusterView` to the JSON that the front end draws, including the description of an outage."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from textwrap import shorten
from typing import Final

from hasim.core.moves import is_from_move
from hasim.i18n import join_sentences, translate
from hasim.simulator.stack.world import World
from hasim.views import cluster
from hasim.views.captions.context import CaptionContext
from hasim.views.captions.event_captions import caption_misplaced_server
from hasim.views.captions.reasons import describe_obstacle
from hasim.views.captions.sentences import format_sentence
from hasim.views.diagram.data import (
    ClientData,
    DiagramLabels,
    InactiveData,
    InstanceData,
    InventoryData,
    NodeData,
    RestrictionData,
    SceneData,
)
from hasim.views.diagram.mechanism_labels import serialize_mechanisms
from hasim.views.diagram.obstacles import label_obstacle
from hasim.views.labels import (
    label_client,
    label_instance,
    label_node,
    label_role,
    label_unmanaged,
    list_bans,
    list_node_labels,
    list_restrictions,
)
from hasim.views.states import NODE_STATES, classify_node

_MAX_REASON_LENGTH: Final = 110


def describe_outage(view: cluster.ClusterView, lang: str, world: World | None = None) -> str:
    """Describe what clients experience and which resources are stopped, or return "" if there is no outage.

    With the `world` of the view, the text also names the obstacle, which requires running the scheduler.
    """
    if view.client is None or view.client.served:
        return ""
    misplaced = caption_misplaced_server(view)
    if misplaced:  # The web server and its address are on different nodes.
        return format_sentence([misplaced], CaptionContext(kinds={view.client.misplaced: ""}), lang)
    symptom = translate(f"caption.availability.{view.client.result}", lang)
    down = [resource.id for resource in view.inactive if resource.kind not in (cluster.CLONE, cluster.FENCE)]
    if not down:
        return symptom
    cause = translate("caption.inactive.hint", lang, what=CaptionContext().format_resources(down, lang))
    obstacle = describe_obstacle(world, down[0], lang) if world else ""
    return join_sentences([symptom, cause, obstacle], lang)


def serialize_view(view: cluster.ClusterView, lang: str, stopped: Sequence[cluster.InstanceView] = ()) -> SceneData:
    """Serialize a view with labels in `lang`. The `stopped` instances are drawn grayed out where they last ran."""
    # Without quorum everything stops, so a stopped fence device or ping resource is not worth listing.
    has_quorum = any(node.quorate for node in view.nodes)
    inactive = [resource for resource in view.inactive if has_quorum or not resource.is_helper]
    positions = {item.id: position for position, item in enumerate(view.resources)}
    return {
        "time": view.time,
        "clock": view.clock,
        "inventory": _serialize_inventory(view) if view.has_status else None,
        "nodes": [_serialize_node(view, node, stopped, positions, lang) for node in view.nodes],
        **serialize_mechanisms(view, lang),
        "client": _serialize_client(view.client, lang) if view.client else None,
        "inactive": [_serialize_inactive(resource, lang) for resource in inactive],
    }


def _serialize_inventory(view: cluster.ClusterView) -> InventoryData:
    return {
        "resources": [resource.id for resource in view.resources if not resource.is_helper],
        "group_count": len({resource.group for resource in view.resources if resource.group}),
    }


def _serialize_node(
    view: cluster.ClusterView,
    node: cluster.NodeView,
    stopped: Sequence[cluster.InstanceView],
    positions: dict[str, int],
    lang: str,
) -> NodeData:
    """Serialize the card of a node, with its instances and the `stopped` ones that last ran on it."""
    resources = [_serialize_instance(instance, positions, lang) for instance in view.instances if instance.node is node]
    has_resources = bool(resources)
    for instance in stopped:
        if instance.node.name == node.name:
            resources.append({**_serialize_instance(instance, positions, lang), "state": "stopped", "note": ""})
    # A fence device that is drawn as a host appears on a card only if its resource has a problem.
    drawn_devices = {device for host in view.hosts for device in host.devices}
    resources = [item for item in resources if not (item["is_helper"] and item["id"] in drawn_devices)]
    # Leave quorum out of the short label if the diagram draws partitions, because they already show it.
    labeled_node = replace(node, quorate=None) if view.has_network else node
    short_label = list_node_labels(labeled_node, lang, has_resources=has_resources)[-1]  # The most important label.
    style = classify_node(view, node)
    if style == "fenced":
        short_label = NODE_STATES[style].format_word(lang) + translate("list.separator", lang) + short_label
    return {
        "name": node.name,
        "state": node.display_state,
        "style": style,
        "kind": node.kind,
        "host": node.host,
        "label": label_node(node, lang, has_resources=has_resources),
        "short_label": short_label,
        "dc": node.dc,
        "quorate": node.quorate,
        "partition": node.partition,
        "selection": str(cluster.Selection("node", (node.name,))),
        "resources": sorted(resources, key=lambda item: item["position"]),
        "restrictions": _serialize_restrictions(view, node.name, lang),
    }


def _serialize_restrictions(view: cluster.ClusterView, node: str, lang: str) -> list[RestrictionData]:
    """Serialize a node's rows for the resources that have failed there, are banned from it, or were moved to it.

    Any other obstacle of a stopped service gets a row too. `allowed` is whether the resource may still run there.
    `can_unmove` is whether a move created the constraint.
    """

    def create_row(name: str, note: str, *, allowed: bool, can_unmove: bool) -> RestrictionData:
        selection = str(cluster.Selection("resource", (name, node)))
        return RestrictionData(
            id=name, note=note, detail="", allowed=allowed, can_unmove=can_unmove, selection=selection
        )

    allowed = {item.id for item in view.resources if node in item.fail_counts and not item.has_reached_threshold(node)}
    rows = []
    fatal_failures = {failure.resource: failure for failure in view.mechanisms.failures if failure.node == node}
    for name, note in list_restrictions(view, node, lang):
        row = create_row(name, note, allowed=name in allowed, can_unmove=False)
        if failure := fatal_failures.get(name):
            reason = shorten(failure.reason, _MAX_REASON_LENGTH, placeholder=" …")
            row["note"] = translate("diagram.failure", lang, operation=failure.operation)
            row["detail"] = f"({note}): {reason}" if reason else f"({note})"
        rows.append(row)
    for name, constraint in list_bans(view, node):
        note = translate("caption.banned", lang, constraint=constraint)
        rows.append(create_row(name, note, allowed=False, can_unmove=is_from_move(constraint)))
    for name, destination in view.mechanisms.moves.items():
        if destination == node:
            rows.append(create_row(name, translate("diagram.move", lang), allowed=True, can_unmove=True))
    excluded = {row["id"] for row in rows if not row["allowed"]}
    for name, note in _list_other_obstacles(view, node, excluded, lang):
        rows.append(create_row(name, note, allowed=False, can_unmove=False))
    return rows


def _list_other_obstacles(
    view: cluster.ClusterView, node: str, excluded: set[str], lang: str
) -> Iterator[tuple[str, str]]:
    """Yield each stopped service with what keeps it off a node, unless a part of it is among the `excluded`."""
    # While operations run, most stopped resources are about to start, which is not worth running the scheduler for.
    if view.scheduler_input is None or any(resource.pending for resource in view.resources):
        return
    explained = set(excluded)
    explained.update(resource.group for resource in view.resources if resource.group and resource.id in excluded)
    for resource in view.inactive:
        names = {resource.id, *resource.parents}
        if resource.is_helper or resource.cloned or not explained.isdisjoint(names):
            continue
        explained.update(names)  # The first stopped member of a group holds back the later ones.
        note = label_obstacle(view.scheduler_input, resource.id, node, lang)
        if note:
            yield resource.id, note


def _serialize_instance(instance: cluster.InstanceView, positions: dict[str, int], lang: str) -> InstanceData:
    """Serialize a resource on a node. `positions` has the index of each resource in the configuration."""
    return {
        "id": instance.resource.id,
        "key": instance.key,
        "kind": instance.resource.kind,
        "group": instance.resource.group,
        "clone": instance.resource.parents[0] if instance.resource.cloned else "",
        "role": label_role(instance),
        "state": instance.state,
        "untracked": instance.state == "untracked",
        "is_helper": instance.resource.is_helper and not _needs_attention(instance),
        "has_failed": any(instance.resource.fail_counts.values()),
        "note": label_instance(instance, lang),
        "selection": str(cluster.Selection("resource", (instance.resource.id, instance.node.name))),
        "position": positions.get(instance.resource.id, 0),
    }


def _needs_attention(instance: cluster.InstanceView) -> bool:
    """Return whether an instance has a problem other than the loss of its node."""
    resource = instance.resource
    node = instance.node
    has_failed = instance.state not in ("running", "pending") or node.name in resource.fail_counts
    return has_failed and node.display_state in cluster.MEMBER_STATES


def _serialize_inactive(resource: cluster.ResourceView, lang: str) -> InactiveData:
    return {
        "id": resource.id,
        "kind": resource.kind,
        "has_failed": any(resource.fail_counts.values()),
        "note": label_unmanaged(resource, lang),
        "selection": str(cluster.Selection("resource", (resource.id,))),
    }


def _serialize_client(client: cluster.ClientView, lang: str) -> ClientData:
    return {
        "address": client.address,
        "served": client.served,
        "result": client.result,
        "label": label_client(client, lang),
        "servers": list(client.servers),
    }


def translate_labels(lang: str, hint: str = "") -> DiagramLabels:
    """Return the labels of the cluster view. `hint` replaces the default caption."""
    return {
        "region": translate("diagram.region", lang),
        "hint": hint or translate("diagram.hint", lang),
        "client": translate("diagram.client", lang),
        "inactive": translate("diagram.inactive", lang),
        "group": translate("diagram.group", lang),
        "clone": translate("diagram.clone", lang),
        "split": translate("diagram.split", lang),
        "cut": translate("diagram.cut", lang),
        "up": translate("diagram.up", lang),
        "link": translate("diagram.link", lang, number="#"),
        "why": translate("panel.why", lang),
        "unmove": translate("menu.unmove", lang),
        "rebooted": translate("diagram.rebooted", lang),
    }
