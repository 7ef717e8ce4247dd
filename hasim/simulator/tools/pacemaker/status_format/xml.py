"""The XML elements of resources and nodes."""

from hasim.core.cib import Element
from hasim.core.scheduler import model
from hasim.simulator.tools.common.xml_output import format_boolean
from hasim.simulator.tools.pacemaker.status_format.collectives import (
    get_target_role,
    is_selected,
    list_replica_parts,
    list_visible_replicas,
)
from hasim.simulator.tools.pacemaker.status_format.display_options import DisplayOptions
from hasim.simulator.tools.pacemaker.status_format.labels import format_agent, format_role
from hasim.simulator.tools.pacemaker.status_format.nodes import get_node_feature_set, get_node_health
from hasim.simulator.tools.pacemaker.status_format.primitive import PENDING_STATES, get_displayed_role, is_disabled

_HEALTH = {1: "green", 0: "yellow", -1: "red"}


def build_resource_element(resource: model.Resource, style: DisplayOptions, *, chosen: bool = False) -> Element | None:
    """Return the XML element for a resource and its descendants, or None if they are all hidden."""
    chosen = chosen or style.is_resource_visible(resource.id, resource.configured_id)
    if isinstance(resource, model.Primitive):
        return build_primitive_element(resource, style) if chosen else None
    if isinstance(resource, model.Bundle):
        return _build_bundle(resource, style, chosen)
    shown = [child for child in resource.children if _is_visible(child, style, chosen)]
    chosen = chosen or isinstance(resource, model.Clone)
    children = (build_resource_element(child, style, chosen=chosen) for child in shown)
    below = tuple(child for child in children if child is not None)
    if isinstance(resource, model.Group):
        return Element("group", _build_group(resource), below) if below else None
    return Element("clone", _build_clone(resource, style), below) if shown else None


def _is_visible(child: model.Resource, style: DisplayOptions, chosen: bool) -> bool:
    """Return whether a child is shown, according to its state, its nodes and the selected names."""
    active = child.is_active()
    if not active and not style.inactive:
        return False
    if not isinstance(child.parent, model.Clone):
        return True
    if active and not any(style.is_node_visible(node.name) for node in child.active_on):
        return False
    return chosen or is_selected(child, style)


def build_primitive_element(resource: model.Primitive, style: DisplayOptions) -> Element:
    """Return the element of a primitive, with the nodes where it is active."""
    target = resource.meta.get("target-role")
    pending = PENDING_STATES.get(resource.pending_task) if style.pending else None
    attributes = {
        "id": resource.name,
        "resource_agent": format_agent(resource, style.dialect).strip("()"),
        "role": pending or format_role(get_displayed_role(resource), style.dialect),
        **({"target_role": target} if target is not None else {}),
        "active": format_boolean(resource.is_active(fully=True)),
        "orphaned": format_boolean(resource.removed),
        "blocked": format_boolean(resource.blocked),
        "managed": format_boolean(resource.managed),
        "failed": format_boolean(resource.failed),
        "failure_ignored": format_boolean(resource.failure_ignored),
        "nodes_running_on": str(len(resource.active_on)),
    }
    if style.pending and resource.pending_task == "monitor":
        attributes["pending"] = "Monitoring"
    places = (
        Element("node", {"name": node.name, "id": node.id, "cached": format_boolean(node.online)})
        for node in resource.active_on
    )
    return Element("resource", attributes, tuple(places))


def _build_group(group: model.Resource) -> dict[str, str]:
    return {
        "id": group.id,
        "number_resources": str(len(group.children)),
        "managed": format_boolean(group.managed),
        "disabled": format_boolean(is_disabled(group)),
    }


def _build_clone(clone: model.Resource, style: DisplayOptions) -> dict[str, str]:
    target = get_target_role(clone)
    return {
        "id": clone.id,
        "multi_state": format_boolean(clone.promotable),
        "unique": format_boolean(clone.unique),
        "managed": format_boolean(clone.managed),
        "disabled": format_boolean(is_disabled(clone)),
        "failed": format_boolean(clone.failed),
        "failure_ignored": format_boolean(clone.failure_ignored),
        **({"target_role": target} if target else {}),
    }


def _build_bundle(bundle: model.Bundle, style: DisplayOptions, chosen: bool) -> Element | None:
    below = [
        element
        for replica in list_visible_replicas(bundle, style)
        if (element := _build_replica(replica, style, chosen)) is not None
    ]
    if not below:
        return None
    attributes = {
        "id": bundle.id,
        "type": bundle.agent,
        "image": bundle.image,
        "unique": format_boolean(bundle.unique),
        "managed": format_boolean(bundle.managed),
        "failed": format_boolean(bundle.failed),
    }
    return Element("bundle", attributes, tuple(below))


def _build_replica(replica: model.Replica, style: DisplayOptions, chosen: bool) -> Element | None:
    parts = [
        part for part in list_replica_parts(replica) if chosen or style.is_resource_visible(part.id, part.configured_id)
    ]
    if not parts:
        return None
    below = tuple(build_primitive_element(part, style) for part in parts)
    return Element("replica", {"id": str(replica.number)}, below)


def build_node_element(node: model.Node, cluster: model.WorkingSet, style: DisplayOptions) -> Element:
    """Build the XML element for a node, including its resources if the output is grouped by node."""
    attributes = {
        "name": node.name,
        "id": node.id,
        "online": format_boolean(node.online),
        "standby": format_boolean(node.standby),
        "standby_onfail": format_boolean(node.standby_on_fail),
        "maintenance": format_boolean(node.maintenance),
        "pending": format_boolean(node.pending),
        "unclean": format_boolean(node.unclean),
        "health": _HEALTH[get_node_health(node, cluster)],
    }
    if node.kind is model.NodeKind.CLUSTER and node.online:
        attributes["feature_set"] = get_node_feature_set(node)
    attributes |= {
        "shutdown": format_boolean(node.shutting_down),
        "expected_up": format_boolean(_is_expected_up(node, cluster)),
        "is_dc": format_boolean(node.is_dc),
        "resources_running": str(len(node.running)),
        "type": "member" if node.kind is model.NodeKind.CLUSTER else "remote",
    }
    if node.is_guest and node.launcher is not None:
        attributes["id_as_resource"] = node.launcher.id
    below: tuple[Element, ...] = ()
    if style.by_node:
        leaves = [leaf for part in node.running for leaf in part.leaves()]
        below = tuple(build_primitive_element(leaf, style) for leaf in leaves if _is_selected(leaf, style))
    return Element("node", attributes, below)


def _is_selected(leaf: model.Primitive, style: DisplayOptions) -> bool:
    """Return whether the options select a resource, or anything in the container that it belongs to."""
    return is_selected(leaf.bundle or leaf.top, style)


def _is_expected_up(node: model.Node, cluster: model.WorkingSet) -> bool:
    """Return whether a cluster node's controller is expected to be running."""
    state = next((node_state for node_state in cluster.cib.status.all("node_state") if node_state.id == node.id), None)
    if node.shutting_down:
        return False
    return state is not None and node.kind is model.NodeKind.CLUSTER and state.get("expected") == "member"
