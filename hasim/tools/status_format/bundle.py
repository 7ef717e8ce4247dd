"""The entries of bundles: one line per replica, with the name of its guest node."""

from __future__ import annotations

from collections.abc import Iterator

from hasim.pacemaker.scheduler.model import Bundle, Primitive, Replica
from hasim.tools.status_format.display_options import Style
from hasim.tools.status_format.list_entry import Entry
from hasim.tools.status_format.primitive import css_class, primitive_entry, primitive_line

__all__ = ["bundle_entry", "replica_parts", "shown_replicas"]


def bundle_entry(bundle: Bundle, style: Style, *, chosen: bool = True) -> Entry | None:
    """The entry of a bundle with its replicas; None if no replica is shown.

    Each replica is one line, or with details a line for each of its parts. Unless the bundle itself is `chosen`, only
    chosen parts are shown.
    """
    if not shown_replicas(bundle, style):
        return None
    if (style.detail or not chosen) and not style.dialect.has_plain_lists:
        return Entry(_heading(bundle, style), tuple(_in_detail(bundle, style, chosen)), heading=True)
    below = tuple(_replica_entry(replica, style) for replica in shown_replicas(bundle, style))
    return Entry(_heading(bundle, style), below, heading=True)


def _in_detail(bundle: Bundle, style: Style, chosen: bool) -> Iterator[Entry]:
    """The parts of each replica; if there are several replicas, below a line with the number."""
    for replica in shown_replicas(bundle, style):
        shown = (part for part in replica_parts(replica) if chosen or style.shows_resource(part.id, part.configured_id))
        parts = tuple(primitive_entry(part, style) for part in shown)
        if parts:
            yield Entry(f"Replica[{replica.number}]" if len(bundle.replicas) > 1 else "", parts)


def shown_replicas(bundle: Bundle, style: Style) -> list[Replica]:
    """The replicas whose container is inactive or on a node that is shown."""
    if style.nodes is None:
        return bundle.replicas
    return [each for each in bundle.replicas if not each.container.is_active() or _on_shown(each, style)]


def _on_shown(replica: Replica, style: Style) -> bool:
    return any(style.shows_node(node.name) for node in replica.container.active_on)


def replica_parts(replica: Replica) -> Iterator[Primitive]:
    """The resources of a replica in the order in which the tools list them."""
    yield from (each for each in (replica.ip, replica.child, replica.container, replica.connection) if each is not None)


def _heading(bundle: Bundle, style: Style) -> str:
    kind = f"{bundle.agent.capitalize()} container" if style.dialect.has_plain_lists else "Container bundle"
    several = " set" if len(bundle.replicas) > 1 else ""
    flags = " (unique)" if bundle.unique else ""
    if bundle.maintenance and style.dialect.has_fuller_lists:
        flags += " (maintenance)"
    elif not bundle.managed:
        flags += " (unmanaged)"
    return f"{kind}{several}: {bundle.id} [{bundle.image}]{flags}"


def _replica_entry(replica: Replica, style: Style) -> Entry:
    """The line for the resource in the container (or the container itself), with the container's node."""
    shown = replica.child or replica.container
    name = (replica.connection or replica.container).name
    if replica.address:
        name += f" ({replica.address})"
    text = primitive_line(shown, style, name, replica.container.current_node, whole=False)
    return Entry(text, css=css_class(shown))
