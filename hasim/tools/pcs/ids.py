"""Ids of CIB elements: which are taken, which are valid, and how pcs makes new ones."""

from __future__ import annotations

import re
from collections.abc import Collection

from hasim.cib import Cib, Element

__all__ = ["collect_used_ids", "find_id_error", "make_child_id", "make_unique_id", "sanitize_id"]

_NOT_FIRST = re.compile(r"[^a-zA-Z_]")
_NOT_OTHER = re.compile(r"[^a-zA-Z0-9_.-]")
_UNCOUNTED = ("acl_target", "obj_ref", "resource_ref", "role")


def collect_used_ids(cib: Cib) -> set[str]:
    """All ids that a new element cannot have, including the names of guest nodes, which identify their connections."""
    return {each.id for each in cib.configuration.walk() if each.id and each.tag not in _UNCOUNTED} | _list_guest_names(
        cib
    )


def _list_guest_names(cib: Cib) -> set[str]:
    """The names of guest nodes (meta-attribute `remote-node`)."""
    pairs = (pair for each in cib.resources.walk() if each.tag == "meta_attributes" for pair in each.all("nvpair"))
    return {pair.get("value") or "" for pair in pairs if pair.get("name") == "remote-node"} - {""}


def make_unique_id(wanted: str, used: Collection[str]) -> str:
    """The wanted id; with a number appended if it is taken."""
    found, number = wanted, 1
    while found in used:
        found = f"{wanted}-{number}"
        number += 1
    return found


def find_id_error(text: str, description: str = "id") -> str:
    """Why a text is not a valid id; empty if it is one."""
    if not text:
        return f"{description} cannot be empty"
    if _NOT_FIRST.match(text[0]):
        return f"invalid {description} '{text}', '{text[0]}' is not a valid first character for a {description}"
    bad = _NOT_OTHER.search(text, 1)
    return f"invalid {description} '{text}', '{bad[0]}' is not a valid character for a {description}" if bad else ""


def sanitize_id(text: str) -> str:
    """The text without the characters that an id cannot contain."""
    first = "" if _NOT_FIRST.match(text[:1]) else text[:1]
    return first + _NOT_OTHER.sub("", text[1:])


def make_child_id(parent: Element, name: str, used: Collection[str]) -> str:
    """A free id for a child of an element."""
    return make_unique_id(sanitize_id(f"{parent.id or parent.tag}-{name}"), used)
