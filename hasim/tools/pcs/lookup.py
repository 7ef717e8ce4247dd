"""Finds resources in a configuration, and the containers around them."""

from __future__ import annotations

from hasim.cib import Cib, Element
from hasim.pacemaker.primitives import list_primitives
from hasim.pacemaker.scheduler.remote import is_connection
from hasim.pacemaker.scheduler.unpack.resources import RESOURCE_TAGS

__all__ = [
    "RESOURCE_TAGS",
    "find_any_resource",
    "find_node",
    "find_parent",
    "find_parent_bundle",
    "find_parent_clone",
    "find_resource",
    "list_members",
]

_CLONES = ("clone", "master")


def find_resource(cib: Cib, id: str, *tags: str) -> Element | None:
    """Return the resource with this id and one of these tags; None if there is none."""
    return next((candidate for candidate in cib.resources.walk() if candidate.tag in tags and candidate.id == id), None)


def find_any_resource(cib: Cib, id: str) -> Element | None:
    """Return the resource with this id; None if there is none."""
    return find_resource(cib, id, *RESOURCE_TAGS)


def find_parent(cib: Cib, element: Element) -> Element | None:
    """Return the resource that directly contains this one; None if there is none."""
    for candidate in cib.resources.walk():
        if candidate.tag in RESOURCE_TAGS and any(child is element for child in candidate.children):
            return candidate
    return None


def _find_ancestor(cib: Cib, element: Element, tags: tuple[str, ...]) -> Element | None:
    """Return the innermost container with one of these tags around a resource."""
    ancestor = find_parent(cib, element)
    while ancestor is not None and ancestor.tag not in tags:
        ancestor = find_parent(cib, ancestor)
    return ancestor


def find_parent_clone(cib: Cib, element: Element) -> Element | None:
    """Return the clone that contains the resource, directly or in a group; None if there is none."""
    return _find_ancestor(cib, element, _CLONES)


def find_parent_bundle(cib: Cib, element: Element) -> Element | None:
    """Return the bundle that contains the resource; None if there is none."""
    return _find_ancestor(cib, element, ("bundle",))


def list_members(element: Element) -> list[Element]:
    """Return the resources directly inside this one."""
    return element.all(*RESOURCE_TAGS)


def find_node(cib: Cib, name: str) -> Element | None:
    """Return the node with this name; None if there is none.

    Of a remote or guest node that the nodes section does not have yet, it is the element that belongs there.
    """
    known = next((entry for entry in cib.nodes.all("node") if entry.get("uname") == name), None)
    if known is None and any(
        name == (primitive.id if is_connection(primitive) else get_guest_name(primitive))
        for primitive in list_primitives(cib)
    ):
        return Element("node", {"id": name, "type": "remote", "uname": name})
    return known


def get_guest_name(primitive: Element) -> str:
    """Return the guest node that a resource launches; "" if it launches none."""
    pairs = (pair for block in primitive.all("meta_attributes") for pair in block.all("nvpair"))
    return next((pair.get("value") or "" for pair in pairs if pair.get("name") == "remote-node"), "")
