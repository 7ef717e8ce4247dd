"""Allocation and validation of CIB ids as in pcs."""

import re
from collections.abc import Collection

from hasim.core.cib import Cib, Element

_INVALID_FIRST_CHARACTER = re.compile(r"[^a-zA-Z_]")
_INVALID_CHARACTER = re.compile(r"[^a-zA-Z0-9_.-]")
_UNCOUNTED = ("acl_target", "obj_ref", "resource_ref", "role")


def collect_used_ids(cib: Cib) -> set[str]:
    """Collect the ids in use, including the names of guest nodes, which identify their connections."""
    return {
        candidate.id for candidate in cib.configuration.walk() if candidate.id and candidate.tag not in _UNCOUNTED
    } | _list_guest_names(cib)


def _list_guest_names(cib: Cib) -> set[str]:
    """Return the names of guest nodes (meta-attribute `remote-node`)."""
    pairs = (
        pair
        for candidate in cib.resources.walk()
        if candidate.tag == "meta_attributes"
        for pair in candidate.all("nvpair")
    )
    return {pair.get("value") or "" for pair in pairs if pair.get("name") == "remote-node"} - {""}


def make_unique_id(wanted: str, used: Collection[str]) -> str:
    """Return `wanted`, with a number appended if it is already in use."""
    candidate, number = wanted, 1
    while candidate in used:
        candidate = f"{wanted}-{number}"
        number += 1
    return candidate


def find_id_error(text: str, description: str = "id") -> str:
    """Return the reason why a string is not a valid ID, or an empty string if it is valid."""
    if not text:
        return f"{description} cannot be empty"
    if _INVALID_FIRST_CHARACTER.match(text[0]):
        return f"invalid {description} '{text}', '{text[0]}' is not a valid first character for a {description}"
    bad = _INVALID_CHARACTER.search(text, 1)
    return f"invalid {description} '{text}', '{bad[0]}' is not a valid character for a {description}" if bad else ""


def sanitize_id(text: str) -> str:
    """Return the text without the characters that an id cannot contain."""
    first = "" if _INVALID_FIRST_CHARACTER.match(text[:1]) else text[:1]
    return first + _INVALID_CHARACTER.sub("", text[1:])


def make_child_id(parent: Element, name: str, used: Collection[str]) -> str:
    """Return an unused ID for a child of an element."""
    return make_unique_id(sanitize_id(f"{parent.id or parent.tag}-{name}"), used)


def find_new_id_error(id: str, used: set[str], description: str = "id") -> str:
    """Return the reason why an ID is invalid or cannot be added to those in use, or an empty string."""
    return find_id_error(id, description) or (f"'{id}' already exists" if id in used else "")
