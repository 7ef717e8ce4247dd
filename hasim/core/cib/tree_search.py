"""Searches of a whole configuration that skip the parts which an earlier search has seen."""

from collections.abc import Callable, Iterable
from itertools import chain

from hasim.core.cib.element import Element
from hasim.util.caching import cache_by_identity, map_cached

_REMEMBERED_TAGS = frozenset({"resources", "constraints", "primitive"})
"""The elements that make up most of a large configuration, and that most changes leave alone."""


def search_tree[Finding](inspect: Callable[[Element], Iterable[Finding]]) -> Callable[[Element], tuple[Finding, ...]]:
    """Extend a pure function of one element to an element and its descendants, in document order.

    >>> list_tags = search_tree(lambda element: [element.tag])
    >>> list_tags(Element("group", {}, (Element("primitive"),)))
    ('group', 'primitive')
    """

    def search(element: Element) -> tuple[Finding, ...]:
        findings = list(inspect(element))
        if element.tag == "resources":
            return (*findings, *chain.from_iterable(map_cached(recall, element.children)))
        for child in element.children:
            findings += recall(child) if child.tag in _REMEMBERED_TAGS else search(child)
        return tuple(findings)

    recall = cache_by_identity(1000)(search)
    return lambda root: recall(root) if root.tag in _REMEMBERED_TAGS else search(root)


def select_elements(matches: Callable[[Element], object]) -> Callable[[Element], tuple[Element, ...]]:
    """Turn a pure test of one element into a search for the elements of a tree that pass it."""
    return search_tree(lambda element: (element,) if matches(element) else ())
