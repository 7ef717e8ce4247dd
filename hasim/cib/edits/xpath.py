"""Selecting elements of a CIB by XPath 1.0."""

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
    """An element that was found, with its ancestors from the root down."""

    element: Element
    ancestors: tuple[Element, ...] = ()

    @property
    def path(self) -> str:
        """The path from the root to the element: tags, with ids where there are any."""
        way = (*self.ancestors, self.element)
        return "".join(f"/{each.tag}" + (f"[@id='{each.id}']" if each.id else "") for each in way)


def select(root: Element, expression: str) -> list[XPathMatch]:
    """The elements that `expression` selects, in document order. Raises XPathError if it is not valid.

    An expression that ends with an attribute selects the elements that have it, as in Pacemaker's tools. One that
    yields a number or a boolean selects nothing.
    """
    import elementpath  # not at the top: takes tenths of a second, and few commands need it
    from elementpath.xpath1 import XPath1Parser

    known: dict[ElementTree.Element, XPathMatch] = {}
    tree = ElementTree.ElementTree(_copy_to_etree(root, (), known))
    try:
        found = elementpath.select(tree, _LAST_ATTRIBUTE.sub(r"[@\1]", expression), parser=XPath1Parser)
    except (elementpath.ElementPathError, ArithmeticError, ValueError, TypeError) as error:
        raise XPathError(expression) from error
    return [known[each] for each in found if each in known] if isinstance(found, list) else []


def _copy_to_etree(
    element: Element, ancestors: tuple[Element, ...], known: dict[ElementTree.Element, XPathMatch]
) -> ElementTree.Element:
    """A copy of the element for ``elementpath``; `known` maps each copy to its original."""
    copy = ElementTree.Element(element.tag, dict(element.attributes))
    copy.text = element.text
    known[copy] = XPathMatch(element, ancestors)
    below = (child for child in element.children if not child.tag.startswith("#"))
    copy.extend(_copy_to_etree(child, (*ancestors, element), known) for child in below)
    return copy
