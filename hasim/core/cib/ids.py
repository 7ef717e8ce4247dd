"""Validate element ids, which every schema version declares as XML IDs, and resolve ``id-ref`` attributes."""

import re
from collections.abc import Iterator
from typing import Final

from hasim.core.cib.element import Element
from hasim.core.cib.tree_search import search_tree, select_elements

_START: Final = (
    "A-Z_a-z\u00c0-\u00d6\u00d8-\u00f6\u00f8-\u02ff\u0370-\u037d\u037f-\u1fff\u200c\u200d\u2070-\u218f\u2c00-\u2fef"
    "\u3001-\ud7ff\uf900-\ufdcf\ufdf0-\ufffd\U00010000-\U000effff"
)
_LATER: Final = "0-9.\u00b7\u0300-\u036f\u203f\u2040-"
_NAME: Final = f"(?![{_LATER}])[{_START}{_LATER}]+"
"""An NCName as defined by "Namespaces in XML 1.0". It is slow to compile, so that is left to its first use."""

_OTHER: Final = f"[^{_START}{_LATER}]"

FREE_FORM_ID_TAGS: Final = frozenset({"node", "acl_target", "resource_ref", "obj_ref", "role", "role_ref"})
"""Elements whose `id` attribute is free text or a reference to another element."""


def is_id(text: str) -> bool:
    """Return whether the schema accepts `text` as an id.

    >>> is_id("web-1"), is_id("1-web"), is_id("web$(reboot)")
    (True, False, False)
    """
    return re.fullmatch(_NAME, text) is not None


def find_invalid_ids(root: Element) -> Iterator[Element]:
    """Yield the elements whose id is invalid in every schema version."""
    return iter(_select_invalid_ids(root))


_select_invalid_ids = select_elements(
    lambda element: element.tag not in FREE_FORM_ID_TAGS and not is_id(element.get("id", "_") or "")
)


list_ids = search_tree(lambda element: [element.id] if element.id else [])
"""Return the IDs in and below an element of a configuration, in document order."""


def sanitize_id(text: str) -> str:
    """Replace each character that is invalid in an ID with a dot, as Pacemaker's `pcmk__xml_sanitize_id` does.

    >>> sanitize_id("nodes-1-#health-azure")
    'nodes-1-.health-azure'
    """
    return re.sub(_OTHER, ".", text)


class ElementIdIndex:
    """A lazily built index of a document's elements by tag and id."""

    __slots__ = ("_index", "_root")

    def __init__(self, root: Element) -> None:
        self._root = root
        self._index: dict[tuple[str, str], Element] | None = None

    def resolve(self, element: Element) -> Element | None:
        """Resolve an element's ``id-ref``. Return the element itself if it has none, or None if it is dangling."""
        target = element.attributes.get("id-ref")
        if target is None:
            return element
        if self._index is None:
            self._index = {}
            for candidate in self._root.walk():
                if candidate.id:
                    self._index.setdefault((candidate.tag, candidate.id), candidate)
        return self._index.get((element.tag, target))
