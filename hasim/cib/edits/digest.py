"""The digests with which Pacemaker compares copies of a CIB."""

from __future__ import annotations

import hashlib

from hasim.cib import Element, write_xml

__all__ = ["on_disk_digest", "versioned_digest"]

_IGNORED_ATTRIBUTES = ("crm-debug-origin", "cib-last-written", "update-origin", "update-client", "update-user")
"""Attributes that record only the author and time of the last change."""


def on_disk_digest(root: Element) -> str:
    """Compute the digest that is stored next to the CIB file."""
    return _md5(f" {_serialize(root)}\n")


def versioned_digest(root: Element) -> str:
    """Compute the digest that is sent with a CIB, ignoring comments and change metadata."""
    return _md5(_serialize(_filter_element(root)))


def _md5(text: str) -> str:
    return hashlib.md5(text.encode(), usedforsecurity=False).hexdigest()


def _serialize(element: Element) -> str:
    return write_xml(element, 0, own_writer=True).replace("\n", "")


def _filter_element(element: Element) -> Element:
    changes = dict.fromkeys(name for name in _IGNORED_ATTRIBUTES if name in element.attributes)
    children = tuple(_filter_element(child) for child in element.children if not child.tag.startswith("#"))
    return element.with_attributes(changes).with_children(children)
