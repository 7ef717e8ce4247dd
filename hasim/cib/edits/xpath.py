"""Select elements by XPath 1.0."""

from __future__ import annotations

import re
from dataclasses import dataclass
from xml.etree import ElementTree

from hasim.cib import Element

__all__ = ["XPathError", "XPathMatch", "select"]

_LAST_ATTRIBUTE = re.compile(r"/@([\w.-]+)(?=\s*(?:\||$))")


class XPathError(Exception):
    """The expression is not valid XPath."""


@dataclass(frozen=True, slots=True)
class XPathMatch:
    """A selected element and its ancestors, starting at the root."""

    element: Element
    ancestors: tuple[Element, ...] = ()

    @property
    def path(self) -> str:
        """The absolute path of the element, with ids where available."""
        chain = (*self.ancestors, self.element)
        return "".join(f"/{element.tag}" + (f"[@id='{element.id}']" if element.id else "") for element in chain)


def select(root: Element, expression: str) -> list[XPathMatch]:
    """Return the selected elements in document order. Raise XPathError for an invalid expression.

    As in Pacemaker, selecting an attribute returns its element, and a number or boolean returns nothing.
    """
    import elementpath  # Slow to import and rarely needed.
    from elementpath.xpath1 import XPath1Parser

    matches: dict[ElementTree.Element, XPathMatch] = {}
    tree = ElementTree.ElementTree(_copy_to_etree(root, (), matches))
    try:
        result = elementpath.select(tree, _LAST_ATTRIBUTE.sub(r"[@\1]", expression), parser=XPath1Parser)
    except (elementpath.ElementPathError, ArithmeticError, ValueError, TypeError) as error:
        raise XPathError(expression) from error
    return [matches[item] for item in result if item in matches] if isinstance(result, list) else []


def _copy_to_etree(
    element: Element, ancestors: tuple[Element, ...], matches: dict[ElementTree.Element, XPathMatch]
) -> ElementTree.Element:
    """Copy an element for ``elementpath``, recording the original of each copy in `matches`."""
    copy = ElementTree.Element(element.tag, dict(element.attributes))
    copy.text = element.text
    matches[copy] = XPathMatch(element, ancestors)
    children = (child for child in element.children if not child.tag.startswith("#"))
    copy.extend(_copy_to_etree(child, (*ancestors, element), matches) for child in children)
    return copy
