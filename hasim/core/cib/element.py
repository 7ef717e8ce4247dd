"""An immutable XML element.

The XML tree itself is the model of a configuration, so reading and writing it loses nothing.
"""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import field
from typing import Any

from hasim.util.value_class import value_class


@value_class
class Element:
    """An XML element with its tag, attributes in document order, children, and text.

    A comment is an element with the tag ``#comment``, so code that iterates over all children must skip it.
    The attributes must not be changed in place; the ``with_...`` methods return changed copies that share
    everything else.

    >>> Element("nvpair", {"id": "a", "name": "b"}).with_attributes({"value": "1", "name": None})
    Element(tag='nvpair', attributes={'id': 'a', 'value': '1'}, children=(), text='')
    """

    tag: str
    attributes: Mapping[str, str] = field(default_factory=dict)
    children: tuple[Element, ...] = ()
    text: str = ""

    def get(self, name: str, default: str | None = None) -> str | None:
        """Return the value of an attribute, or `default`."""
        return self.attributes.get(name, default)

    @property
    def id(self) -> str:
        """The ``id`` attribute, or an empty string."""
        return self.attributes.get("id", "")

    def first(self, tag: str) -> Element | None:
        """Return the first child with this tag, or None."""
        for child in self.children:
            if child.tag == tag:
                return child
        return None

    def all(self, *tags: str) -> list[Element]:
        """Return the children with any of these tags, in document order."""
        return [child for child in self.children if child.tag in tags]

    def find(self, *path: str) -> Element | None:
        """Return the first descendant along a path of tags, or None."""
        element: Element | None = self
        for tag in path:
            element = element.first(tag) if element is not None else None
        return element

    def walk(self) -> Iterator[Element]:
        """Yield this element and all its descendants in document order."""
        stack = [self]
        while stack:
            element = stack.pop()
            yield element
            if element.children:
                stack += element.children[::-1]

    def with_attributes(self, changes: Mapping[str, str | None]) -> Element:
        """Return a copy with attributes set, or removed if their value is None."""
        merged: dict[str, Any] = {**self.attributes, **changes}
        for name, value in changes.items():
            if value is None:
                del merged[name]
        return Element(self.tag, merged, self.children, self.text)

    def with_children(self, children: Iterable[Element]) -> Element:
        """Return a copy with different children."""
        return Element(self.tag, self.attributes, tuple(children), self.text)

    def with_child(self, child: Element) -> Element:
        """Return a copy with a child appended."""
        return Element(self.tag, self.attributes, (*self.children, child), self.text)
