"""Select elements by XPath 1.0, and create, modify, replace and delete them as Pacemaker's CIB manager does."""

import re
from dataclasses import dataclass
from xml.etree import ElementTree

from hasim.core.cib import Cib, Element
from hasim.core.cib.score import parse_score


class EditError(Exception):
    """Raised if an edit is impossible. `reason` is the system error text, and `failed` is the offending element."""

    def __init__(self, reason: str, failed: Element | None = None) -> None:
        super().__init__(reason)
        self.reason = reason
        self.failed = failed


def _get_section(cib: Cib, scope: str) -> Element:
    if scope in ("", "cib", "all"):
        return cib.root
    return cib.configuration if scope == "configuration" else cib.section(scope)


def _list_fragments(fragment: Element, section: Element) -> list[Element]:
    """Return the fragment's children if the fragment is a whole section, or else a list with only the fragment."""
    return list(fragment.children) if fragment.tag == section.tag else [fragment]


def _replace_section(cib: Cib, section: Element, changed: Element) -> Cib:
    if section is cib.root:
        return Cib(changed)
    return cib.with_section(changed)


def create_element(cib: Cib, scope: str, fragment: Element) -> Cib:
    """Add a fragment to the section `scope`. Raise EditError if an element already exists."""
    section = _get_section(cib, scope)
    changed = section
    if not scope and fragment.tag != "cib":
        raise EditError("No such device or address", fragment)
    for element in _list_fragments(fragment, section):
        if any(child.tag == element.tag and child.id == element.id for child in changed.children):
            raise EditError("File exists", element)
        changed = changed.with_child(element)
    return _replace_section(cib, section, changed)


def modify_element(cib: Cib, scope: str, fragment: Element, *, create: bool) -> Cib:
    """Merge a fragment into the element with the same tag and id.

    If there is no such element, create it if `create` is true, or else raise EditError.
    """
    if fragment.tag == "cib":
        return _count_update(Cib(_merge(cib.root, fragment)), cib)
    section = _get_section(cib, scope)
    for element in _list_fragments(fragment, section):
        section = _get_section(cib, scope)
        present = _find(section, element)
        if present is not None:
            cib = Cib(_merge(present, element)) if present is cib.root else cib.edit(present, _merge(present, element))
        elif create:
            cib = _replace_section(cib, section, section.with_child(element))
        else:
            raise EditError("No such device or address", element)
    return cib


def _find(section: Element, fragment: Element) -> Element | None:
    for element in section.walk():
        if element.tag == fragment.tag and element.id == fragment.id:
            return element
    return None


def _count_update(changed: Cib, cib: Cib) -> Cib:
    """Increment num_updates if the edit itself changed the CIB version."""
    if changed.version == cib.version:
        return changed
    return changed.with_root_attributes({"num_updates": str(changed.version[2] + 1)})


_INCREMENT = re.compile(r"(?:\+\+|\+=(-?\d+))$")


def expand_increment(present: Element, name: str, value: str) -> str:
    """Return the new value of an attribute, evaluating increments such as ``epoch++`` and ``value+=5``."""
    increment = _INCREMENT.match(value.removeprefix(name)) if value.startswith(name) else None
    if increment is None:
        return value
    return str(parse_score(present.get(name) or "0") + int(increment[1] or 1))


def _merge(present: Element, fragment: Element) -> Element:
    """Merge a fragment's attributes and children into an element. Children are matched by tag and id."""
    changed = present.with_attributes(
        {name: expand_increment(present, name, value) for name, value in fragment.attributes.items()}
    )
    for child in fragment.children:
        match = next(
            (existing for existing in changed.children if existing.tag == child.tag and existing.id == child.id), None
        )
        if match is None:
            changed = changed.with_child(child)
        else:
            changed = changed.with_children(
                _merge(existing, child) if existing is match else existing for existing in changed.children
            )
    return changed


def replace_element(cib: Cib, scope: str, fragment: Element) -> Cib:
    """Replace the element with the same tag and id. Raise EditError if it is missing or the new CIB is older."""
    if fragment.tag == "cib":
        if Cib(fragment).version < cib.version:
            raise EditError("Update was older than existing configuration", fragment)
        return Cib(fragment)
    section = _get_section(cib, scope)
    if fragment.tag == section.tag:
        return _replace_section(cib, section, fragment)
    present = _find(section, fragment)
    if present is None:
        raise EditError("No such device or address", fragment)
    return cib.edit(present, fragment)


def delete_element(cib: Cib, scope: str, fragment: Element) -> Cib:
    """Delete the first element, if any, with the tag and attributes of the fragment.

    If the fragment is a whole section, each of its children is deleted in this way. ``cibadmin --delete-all`` behaves
    the same, because it deletes every match only when it is given an XPath.
    """
    section = _get_section(cib, scope)
    if scope and fragment.tag == section.tag:
        for child in fragment.children:
            cib = delete_element(cib, scope, child)
        return cib
    for element in section.walk():
        if element.tag == fragment.tag and all(
            element.get(name) == value for name, value in fragment.attributes.items()
        ):
            return cib.edit(element, None)
    return cib


_LAST_ATTRIBUTE = re.compile(r"/@([\w.-]+)(?=\s*(?:\||$))")


class XPathError(Exception):
    """The expression is not valid XPath."""


@dataclass(frozen=True, slots=True)
class XPathMatch:
    """A selected element and its ancestors, starting at the root."""

    element: Element
    ancestors: tuple[Element, ...] = ()


def select(root: Element, expression: str) -> list[XPathMatch]:
    """Return the selected elements in document order. Raise XPathError for an invalid expression.

    As in Pacemaker, selecting an attribute returns its element, and a number or boolean returns nothing.
    """
    import elementpath  # Slow to import and rarely needed.
    from elementpath.xpath1 import XPath1Parser

    matches: dict[ElementTree.Element, XPathMatch] = {}
    tree = ElementTree.ElementTree(_copy_to_etree(root, (), matches))
    try:
        # For example, "//op/@name" becomes "//op[@name]".
        element_expression = _LAST_ATTRIBUTE.sub(r"[@\1]", expression)
        result = elementpath.select(tree, element_expression, parser=XPath1Parser)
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
