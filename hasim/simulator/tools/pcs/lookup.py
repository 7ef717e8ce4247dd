"""Find resources and their containers in a configuration, and describe missing elements as pcs does."""

from collections.abc import Collection

from hasim.core.cib import Cib, Element
from hasim.core.scheduler.remote import is_connection
from hasim.core.scheduler.unpack.resources import RESOURCE_TAGS
from hasim.simulator.stack.primitive_lookup import list_primitives
from hasim.simulator.tools.pcs.cib_edits import find_element
from hasim.simulator.tools.pcs.errors import PcsError

_CLONES = ("clone", "master")


def find_resource(cib: Cib, id: str, *tags: str) -> Element | None:
    """Return the resource with this id and one of these tags, or None if there is none."""
    return next((candidate for candidate in cib.resources.walk() if candidate.tag in tags and candidate.id == id), None)


def find_any_resource(cib: Cib, id: str) -> Element | None:
    """Return the resource with this id, or None if there is none."""
    return find_resource(cib, id, *RESOURCE_TAGS)


def get_resource(cib: Cib, id: str) -> Element:
    """Return the resource with this id, which must exist."""
    resource = find_any_resource(cib, id)
    assert resource is not None
    return resource


def find_parent(cib: Cib, element: Element) -> Element | None:
    """Return the direct parent of a resource, or None for a top-level resource."""
    for candidate in cib.resources.walk():
        if candidate.tag in RESOURCE_TAGS and any(child is element for child in candidate.children):
            return candidate
    return None


def _find_ancestor(cib: Cib, element: Element, tags: tuple[str, ...]) -> Element | None:
    """Return the resource's nearest ancestor that has one of the given tags."""
    ancestor = find_parent(cib, element)
    while ancestor is not None and ancestor.tag not in tags:
        ancestor = find_parent(cib, ancestor)
    return ancestor


def find_parent_clone(cib: Cib, element: Element) -> Element | None:
    """Return the clone that contains the resource, directly or in a group, or None if there is none."""
    return _find_ancestor(cib, element, _CLONES)


def find_parent_bundle(cib: Cib, element: Element) -> Element | None:
    """Return the bundle that contains the resource, or None if there is none."""
    return _find_ancestor(cib, element, ("bundle",))


def list_members(element: Element) -> list[Element]:
    """Return the direct members of a resource."""
    return element.all(*RESOURCE_TAGS)


def find_node(cib: Cib, name: str) -> Element | None:
    """Return the node with the given name, or None.

    For a remote or guest node that is not in the nodes section yet, return a new element for that section.
    """
    known = next((entry for entry in cib.nodes.all("node") if entry.get("uname") == name), None)
    if known is None and any(
        name == (primitive.id if is_connection(primitive) else get_guest_name(primitive))
        for primitive in list_primitives(cib)
    ):
        return Element("node", {"id": name, "type": "remote", "uname": name})
    return known


def get_guest_name(primitive: Element) -> str:
    """Return the name of the guest node that a resource launches, or an empty string."""
    pairs = (pair for block in primitive.all("meta_attributes") for pair in block.all("nvpair"))
    return next((pair.get("value") or "" for pair in pairs if pair.get("name") == "remote-node"), "")


def describe_tag(tag: str) -> str:
    """Return the tag with its indefinite article."""
    return f"{'an' if tag[0] in 'aeiou' else 'a'} {tag}"


def find_defining_element(cib: Cib, id: str) -> Element | None:
    """Return the element with this id, ignoring references to other elements, or None if there is none."""
    names = ("acl_target", "obj_ref", "resource_ref", "role")
    return next(
        (candidate for candidate in cib.configuration.walk() if candidate.id == id and candidate.tag not in names), None
    )


_NAMES = {
    "acl_group": "ACL group",
    "acl_permission": "ACL permission",
    "acl_role": "ACL role",
    "acl_target": "ACL user",
    "master": "clone",
    "primitive": "resource",
}


def format_type_names(tags: Collection[str]) -> str:
    """Return the names that pcs uses for elements with these tags, joined by slashes."""
    return "/".join(sorted({_NAMES.get(tag, tag) for tag in tags}))


def has_other_type(cib: Cib, id: str, tags: Collection[str]) -> bool:
    """Return whether the ID belongs to an element whose tag is not in `tags`."""
    element = find_defining_element(cib, id)
    return element is not None and element.tag not in tags


def format_not_found(cib: Cib, id: str, tags: Collection[str]) -> str:
    """Return the error message for an ID that does not exist or belongs to an element of another type."""
    type_names = format_type_names(tags)
    if not has_other_type(cib, id, tags):
        return f"{type_names} '{id}' does not exist"
    article = "an" if type_names.startswith(("ACL", "options set")) else "a"
    return f"'{id}' is not {article} {type_names}"


def require_element(cib: Cib, tag: str, id: str) -> Element:
    """Return the element with this tag and id. Raises PcsError if there is none."""
    element = find_element(cib, tag, id)
    if element is None:
        raise PcsError(format_not_found(cib, id, (tag,)))
    return element
