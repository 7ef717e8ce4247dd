"""Build the cluster-wide and per-node resource lists."""

from dataclasses import replace

from hasim.core.scheduler.model import Node, Primitive, Resource, WorkingSet
from hasim.simulator.tools.pacemaker.status_format.collectives import (
    build_resource_entry,
    is_selected,
    list_active_nodes,
)
from hasim.simulator.tools.pacemaker.status_format.display_options import DisplayOptions
from hasim.simulator.tools.pacemaker.status_format.list_entry import ListEntry
from hasim.simulator.tools.pacemaker.status_format.primitive import build_brief_entries, format_primitive


def build_resource_entries(cluster: WorkingSet, style: DisplayOptions) -> list[ListEntry]:
    """Return the entries of all top-level resources that the options select, in their order in the working set."""
    entries = []
    if style.brief and not style.by_node:
        primitives = (resource for resource in cluster.resources if isinstance(resource, Primitive))
        entries += build_brief_entries((resource for resource in primitives if is_selected(resource, style)), style)
    for resource in list_visible_resources(cluster, style):
        entry = build_resource_entry(resource, style)
        if entry is not None:
            entries.append(entry)
    return entries


def list_visible_resources(cluster: WorkingSet, style: DisplayOptions) -> list[Resource]:
    """Return the top-level resources whose state makes them visible under the display options."""
    return [resource for resource in cluster.resources if _is_visible(resource, style)]


def _is_visible(resource: Resource, style: DisplayOptions) -> bool:
    if resource.implied and not style.detail:
        return False
    active, fully = resource.is_active(), resource.is_active(fully=True)
    if resource.removed and not fully:
        return False
    if style.by_node:
        return not fully
    if style.brief and isinstance(resource, Primitive):
        return False
    if not active:
        return style.inactive
    return any(style.is_node_visible(node.name) for node in list_active_nodes(resource, style))


def build_node_resource_entries(node: Node, style: DisplayOptions) -> list[ListEntry]:
    """Return the entries of the resources on a node, without the node's name in each line."""
    bare = replace(style, node_names=False)
    running = [leaf for resource in node.running for leaf in resource.leaves()]
    shown = [leaf for leaf in running if is_selected(leaf.bundle or leaf.top, style)]
    if style.brief and not style.dialect.uses_legacy_status_format:
        return build_brief_entries(shown, bare)
    return [ListEntry(format_primitive(leaf, bare)) for leaf in shown if style.detail or not leaf.implied]
