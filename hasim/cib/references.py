"""Resolve ``id-ref`` attributes."""

from __future__ import annotations

from hasim.cib.element import Element


class References:
    """A lazily built index of a document's elements by tag and id."""

    __slots__ = ("_index", "_root")

    def __init__(self, root: Element) -> None:
        self._root = root
        self._index: dict[tuple[str, str], Element] | None = None

    def resolve(self, element: Element) -> Element | None:
        """Return the target of an element's ``id-ref``, the element itself if it has none, or None if it dangles."""
        target = element.attributes.get("id-ref")
        if target is None:
            return element
        if self._index is None:
            self._index = {}
            for candidate in self._root.walk():
                if candidate.id:
                    self._index.setdefault((candidate.tag, candidate.id), candidate)
        return self._index.get((element.tag, target))
