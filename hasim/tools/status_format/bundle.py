"""The entries of bundles: one line per replica, with the name of its guest node."""

from __future__ import annotations

from collections.abc import Iterator

from hasim.pacemaker.scheduler.model import Bundle, Primitive, Replica
from hasim.tools.status_format.display_options import DisplayOptions
from hasim.tools.status_format.list_entry import ListEntry
from hasim.tools.status_format.primitive import build_primitive_entry, format_primitive, get_css_class


def build_bundle_entry(bundle: Bundle, style: DisplayOptions, *, chosen: bool = True) -> ListEntry | None:
    """Return the entry of a bundle with its replicas; None if no replica is shown.

    Each replica is one line, or with details a line for each of its parts. Unless the bundle itself is `chosen`, only
    chosen parts are shown.
    """
    if not list_visible_replicas(bundle, style):
        return None
    if (style.detail or not chosen) and not style.dialect.has_plain_lists:
        return ListEntry(
            _format_heading(bundle, style), tuple(_build_detailed_entries(bundle, style, chosen)), heading=True
        )
    below = tuple(_build_replica_entry(replica, style) for replica in list_visible_replicas(bundle, style))
    return ListEntry(_format_heading(bundle, style), below, heading=True)


def _build_detailed_entries(bundle: Bundle, style: DisplayOptions, chosen: bool) -> Iterator[ListEntry]:
    """Yield the parts of each replica; if there are several replicas, below a line with the number."""
    for replica in list_visible_replicas(bundle, style):
        shown = (
            part
            for part in list_replica_parts(replica)
            if chosen or style.is_resource_visible(part.id, part.configured_id)
        )
        parts = tuple(build_primitive_entry(part, style) for part in shown)
        if parts:
            yield ListEntry(f"Replica[{replica.number}]" if len(bundle.replicas) > 1 else "", parts)


def list_visible_replicas(bundle: Bundle, style: DisplayOptions) -> list[Replica]:
    """Return the replicas whose container is inactive or on a node that is shown."""
    if style.nodes is None:
        return bundle.replicas
    return [
        replica
        for replica in bundle.replicas
        if not replica.container.is_active() or _is_on_visible_node(replica, style)
    ]


def _is_on_visible_node(replica: Replica, style: DisplayOptions) -> bool:
    return any(style.is_node_visible(node.name) for node in replica.container.active_on)


def list_replica_parts(replica: Replica) -> Iterator[Primitive]:
    """Yield the resources of a replica in the order in which the tools list them."""
    yield from (part for part in (replica.ip, replica.child, replica.container, replica.connection) if part is not None)


def _format_heading(bundle: Bundle, style: DisplayOptions) -> str:
    kind = f"{bundle.agent.capitalize()} container" if style.dialect.has_plain_lists else "Container bundle"
    several = " set" if len(bundle.replicas) > 1 else ""
    flags = " (unique)" if bundle.unique else ""
    if bundle.maintenance and style.dialect.has_fuller_lists:
        flags += " (maintenance)"
    elif not bundle.managed:
        flags += " (unmanaged)"
    return f"{kind}{several}: {bundle.id} [{bundle.image}]{flags}"


def _build_replica_entry(replica: Replica, style: DisplayOptions) -> ListEntry:
    """Return the line for the resource in the container (or the container itself), with the container's node."""
    shown = replica.child or replica.container
    name = (replica.connection or replica.container).name
    if replica.address:
        name += f" ({replica.address})"
    text = format_primitive(shown, style, name, replica.container.current_node, full=False)
    return ListEntry(text, css=get_css_class(shown))
