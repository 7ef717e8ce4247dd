"""Finds resources in a configuration, and the containers around them."""

from __future__ import annotations

from hasim.cib import Cib, Element
from hasim.pacemaker.primitives import primitives
from hasim.pacemaker.scheduler.remote import is_connection
from hasim.pacemaker.scheduler.unpack.resources import RESOURCE_TAGS

__all__ = ["RESOURCE_TAGS", "any_resource", "bundle_around", "clone_around", "members", "node", "parent", "resource"]

_CLONES = ("clone", "master")


def resource(cib: Cib, id: str, *tags: str) -> Element | None:
    """The resource with this id and one of these tags; None if there is none."""
    return next((each for each in cib.resources.walk() if each.tag in tags and each.id == id), None)


def any_resource(cib: Cib, id: str) -> Element | None:
    """The resource with this id; None if there is none."""
    return resource(cib, id, *RESOURCE_TAGS)


def parent(cib: Cib, element: Element) -> Element | None:
    """The resource that directly contains this one; None if there is none."""
    for each in cib.resources.walk():
        if each.tag in RESOURCE_TAGS and any(child is element for child in each.children):
            return each
    return None


def _around(cib: Cib, element: Element, tags: tuple[str, ...]) -> Element | None:
    """The innermost container with one of these tags around a resource."""
    found = parent(cib, element)
    while found is not None and found.tag not in tags:
        found = parent(cib, found)
    return found


def clone_around(cib: Cib, element: Element) -> Element | None:
    """The clone that contains the resource, directly or in a group; None if there is none."""
    return _around(cib, element, _CLONES)


def bundle_around(cib: Cib, element: Element) -> Element | None:
    """The bundle that contains the resource; None if there is none."""
    return _around(cib, element, ("bundle",))


def members(element: Element) -> list[Element]:
    """The resources directly inside this one."""
    return element.all(*RESOURCE_TAGS)


def node(cib: Cib, name: str) -> Element | None:
    """The node with this name; None if there is none.

    Of a remote or guest node that the nodes section does not have yet, it is the element that belongs there.
    """
    known = next((each for each in cib.nodes.all("node") if each.get("uname") == name), None)
    if known is None and any(name == (one.id if is_connection(one) else guest_name(one)) for one in primitives(cib)):
        return Element("node", {"id": name, "type": "remote", "uname": name})
    return known


def guest_name(primitive: Element) -> str:
    """The guest node that a resource launches; "" if it launches none."""
    pairs = (pair for block in primitive.all("meta_attributes") for pair in block.all("nvpair"))
    return next((pair.get("value") or "" for pair in pairs if pair.get("name") == "remote-node"), "")
