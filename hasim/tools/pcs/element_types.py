"""The names that pcs uses for kinds of CIB elements, and its message for an element that does not exist."""

from __future__ import annotations

from collections.abc import Collection

from hasim.cib import Cib, Element

__all__ = ["describe_tag", "find_defining_element"]


def describe_tag(tag: str) -> str:
    """The tag with its indefinite article."""
    return f"{'an' if tag[0] in 'aeiou' else 'a'} {tag}"


def find_defining_element(cib: Cib, id: str) -> Element | None:
    """The element with this id, ignoring references to other elements; None if there is none."""
    names = ("acl_target", "obj_ref", "resource_ref", "role")
    return next((each for each in cib.configuration.walk() if each.id == id and each.tag not in names), None)


_NAMES = {
    "acl_group": "ACL group",
    "acl_permission": "ACL permission",
    "acl_role": "ACL role",
    "acl_target": "ACL user",
    "master": "clone",
    "primitive": "resource",
}


def format_type_names(tags: Collection[str]) -> str:
    """The names that pcs uses for elements with these tags, joined by slashes."""
    return "/".join(sorted({_NAMES.get(tag, tag) for tag in tags}))


def has_other_type(cib: Cib, id: str, tags: Collection[str]) -> bool:
    """Whether the id belongs to an element with another tag."""
    found = find_defining_element(cib, id)
    return found is not None and found.tag not in tags


def format_not_found(cib: Cib, id: str, tags: Collection[str]) -> str:
    """The message for an id that no element has, or only one with another tag."""
    what = format_type_names(tags)
    if not has_other_type(cib, id, tags):
        return f"{what} '{id}' does not exist"
    article = "an" if what.startswith(("ACL", "options set")) else "a"
    return f"'{id}' is not {article} {what}"
