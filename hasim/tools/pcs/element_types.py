"""The pcs names of CIB element types, and its message for a missing element."""

from __future__ import annotations

from collections.abc import Collection

from hasim.cib import Cib, Element


def describe_tag(tag: str) -> str:
    """Return the tag with its indefinite article."""
    return f"{'an' if tag[0] in 'aeiou' else 'a'} {tag}"


def find_defining_element(cib: Cib, id: str) -> Element | None:
    """Return the element with this id, ignoring references to other elements; None if there is none."""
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
    """Return whether the id belongs to an element with another tag."""
    element = find_defining_element(cib, id)
    return element is not None and element.tag not in tags


def format_not_found(cib: Cib, id: str, tags: Collection[str]) -> str:
    """Return the message for an id that no element has, or only one with another tag."""
    type_names = format_type_names(tags)
    if not has_other_type(cib, id, tags):
        return f"{type_names} '{id}' does not exist"
    article = "an" if type_names.startswith(("ACL", "options set")) else "a"
    return f"'{id}' is not {article} {type_names}"
