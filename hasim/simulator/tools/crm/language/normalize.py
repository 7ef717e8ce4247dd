"""Normalize elements for display, storage, and comparison, and serialize them as crm does."""

from collections.abc import Callable
from functools import wraps

from hasim.core.cib import Element, write_xml
from hasim.core.cib.xml import round_trip_value
from hasim.simulator.tools.crm.language.object_kinds import (
    BY_TAG,
    CHILD_TAGS,
    COMMENT_TAG,
    CONTAINER_TAGS,
    DEFAULTS_TAGS,
)
from hasim.util.caching import cache_by_identity

_DEFAULTS = {
    "node": {"type": "normal"},
    "resource_set": {"sequential": "true", "require-all": "true"},
    "rule": {"boolean-op": "and"},
    "expression": {"type": "string"},
}


def _remember_primitives(convert: Callable[[Element], Element]) -> Callable[[Element], Element]:
    """Convert each primitive once, because most of a large configuration is primitives that a command leaves alone."""
    recall = cache_by_identity(2000)(convert)

    @wraps(convert)
    def dispatch(element: Element) -> Element:
        return recall(element) if element.tag == "primitive" else convert(element)

    return dispatch


@_remember_primitives
def normalize_element(element: Element) -> Element:
    """Remove attributes that have their default value, and move a container's members after its other children."""
    children = [normalize_element(child) for child in element.children]
    if element.tag in CONTAINER_TAGS:
        children.sort(key=lambda child: child.tag in CHILD_TAGS)
    defaults = _DEFAULTS.get(element.tag, {})
    kept = {name: value for name, value in element.attributes.items() if defaults.get(name) != value}
    text = element.text if element.tag == COMMENT_TAG else ""
    return Element(element.tag, kept, tuple(children), text)


@_remember_primitives
def normalize_for_storage(element: Element) -> Element:
    """Apply the normalization that crm performs on the whole configuration at every commit.

    crm puts the members of every container after its attribute sets, and removes the default type from expressions
    of rules. An element that needs no change is returned as the same object.
    """
    children = [normalize_for_storage(child) for child in element.children]
    if element.tag in CONTAINER_TAGS:
        children.sort(key=lambda child: child.tag in CHILD_TAGS)
    if element.tag == "expression" and element.get("type") == "string":
        element = element.with_attributes({"type": None})
    if all(new is old for new, old in zip(children, element.children, strict=True)):
        return element
    return element.with_children(children)


@_remember_primitives
def normalize_cibadmin_output(element: Element) -> Element:
    """Return the element as crm reads it from cibadmin, which does not preserve control characters."""
    values = {name: round_trip_value(value) for name, value in element.attributes.items() if not value.isprintable()}
    if values:
        element = element.with_attributes(values)
    children = [normalize_cibadmin_output(child) for child in element.children]
    if all(new is old for new, old in zip(children, element.children, strict=True)):
        return element
    return element.with_children(children)


def mark_comments(element: Element) -> Element:
    """Return the object with its comments normalized as in crmsh.

    Each comment starts with ``#``. crmsh finds the first element after index 0, and moves all later comments before it.
    """
    return element.with_children([child for child, _ in _arrange_children(element, 0)])


def _arrange_children(element: Element, depth: int) -> list[tuple[Element, str]]:
    """Mark and reorder the comments among an object's children, pairing each with its trailing whitespace.

    This is the whitespace that precedes the next element or the closing tag in the original document.
    """
    last = len(element.children) - 1
    rows = [
        (Element(COMMENT_TAG, {}, (), _mark_comment(child.text)), _make_line_break(depth + (index < last)))
        if child.tag == COMMENT_TAG
        else (child, "")
        for index, child in enumerate(element.children)
    ]
    first = 0
    moved: list[tuple[Element, str]] = []
    for index, row in enumerate(rows):
        if row[0].tag == COMMENT_TAG:
            moved += [row] if first else []
        elif not first:
            first = index
    kept = [row for row in rows if not any(row is comment for comment in moved)]
    return [*kept[:first], *moved, *kept[first:]]


def _make_line_break(depth: int) -> str:
    return "\n" + "  " * depth


def format_xml_lines(element: Element, depth: int) -> list[str]:
    """Format an object as lines of XML. If an element contains a comment, its only line break follows that comment.

    `depth` is the object's depth in its document, which determines the whitespace after comments.
    """
    head, end, rest = _format_pretty(element, depth, "", element.tag).partition(">")
    return (_escape_non_ascii(head, "&#x{:X};") + end + _escape_non_ascii(rest)).split("\n")


def serialize_document(root: Element) -> str:
    """Return the XML text of a CIB as crm writes it, with a final newline."""
    return _escape_non_ascii(_format_pretty(root, 0, "", "")) + "\n"


def _escape_non_ascii(text: str, form: str = "&#{};") -> str:
    """Replace non-ASCII characters with character references, which are decimal by default."""
    return "".join(letter if letter.isascii() else form.format(ord(letter)) for letter in text)


def _format_pretty(element: Element, depth: int, lead: str, object_tag: str) -> str:
    if not any(descendant.tag == COMMENT_TAG for descendant in element.walk()):
        return "\n".join(lead + line for line in write_xml(element).rstrip("\n").split("\n"))
    opening, closing = _format_tags(element)
    rows = _format_rows(element, depth, object_tag)
    if any(child.tag == COMMENT_TAG for child, _ in rows):
        return lead + _format_inline(element, depth, object_tag)
    inner = "\n".join(
        _format_pretty(child, depth + 1, lead + "  ", _get_object_tag(element, child)) for child, _ in rows
    )
    return f"{lead}{opening}\n{inner}\n{lead}{closing}"


def _format_inline(element: Element, depth: int, object_tag: str) -> str:
    """Return the element as XML without line breaks, except after comments."""
    if element.tag == COMMENT_TAG:
        return f"<!--{element.text}-->"
    if not element.children:
        return write_xml(element).rstrip("\n")
    opening, closing = _format_tags(element)
    inner = "".join(
        _format_inline(child, depth + 1, _get_object_tag(element, child)) + white
        for child, white in _format_rows(element, depth, object_tag)
    )
    return opening + inner + closing


def _format_tags(element: Element) -> tuple[str, str]:
    opening, _, closing = write_xml(element.with_children([Element("x")])).rstrip("\n").split("\n")
    return opening, closing


def _format_rows(element: Element, depth: int, object_tag: str) -> list[tuple[Element, str]]:
    if object_tag:
        return _arrange_children(element, depth)
    last = len(element.children) - 1
    return [
        (child, _make_line_break(depth + (index < last)) if child.tag == COMMENT_TAG else "")
        for index, child in enumerate(element.children)
    ]


def _get_object_tag(parent: Element, child: Element) -> str:
    """Return the child's tag if it is a configuration object, or an empty string otherwise."""
    if parent.tag in DEFAULTS_TAGS or (child.tag in BY_TAG and child.tag not in DEFAULTS_TAGS):
        return child.tag
    return ""


def _mark_comment(text: str) -> str:
    stripped = text.strip()
    return stripped if stripped.startswith("#") else f"# {stripped}"


def is_equivalent(first: Element, other: Element) -> bool:
    """Return whether two elements are equivalent. Child order matters only for primitives and in resource sets."""
    if first.tag != other.tag or dict(first.attributes) != dict(other.attributes):
        return False
    if first.text.strip() != other.text.strip() or len(first.children) != len(other.children):
        return False
    ours, theirs = list(first.children), list(other.children)
    if first.tag != "resource_set":
        ours.sort(key=_sort_key)
        theirs.sort(key=_sort_key)
    return all(is_equivalent(left, right) for left, right in zip(ours, theirs, strict=True))


def _sort_key(element: Element) -> str:
    if element.tag == "primitive":
        return element.tag
    name = element.text if element.tag == COMMENT_TAG else element.tag
    return name + "".join(sorted([*element.attributes, *element.attributes.values()]))
