"""Violations of the CIB's schema, with the error messages of libxml2's RelaxNG checker.

Only errors that commands can cause are detected, and only the first is reported, since the checker stops there. The
messages give the element's line number in the text that crm passes to crm_verify. The last message is about the first
element of the section, which the checker reports as extra content.
"""

from collections.abc import Callable, Iterator
from functools import partial

from hasim.core.cib import Cib, Element, write_xml
from hasim.core.cib.schema.enumerations import list_allowed_values
from hasim.core.cib.tree_search import search_tree
from hasim.simulator.tools.crm.language.schema import CibSchema
from hasim.util.caching import cache_by_value

_MEMBERS = {"group": ("primitive",), "clone": ("primitive", "group"), "master": ("primitive", "group")}
_BOOLEAN = ("true", "false", "1", "0")

Fault = list[tuple[Element | None, str]]


def format_schema_errors(cib: Cib) -> list[str]:
    """Return the message lines for the first schema error, or an empty list if there are no errors."""
    search = _make_error_search(CibSchema(cib.root.get("validate-with") or ""))
    for section in (cib.resources, cib.constraints):
        if errors := search(section):
            first = section.children[0]
            lines = [*errors[0], (first, f"Element {section.tag} has extra content: {first.tag}")]
            return [_format_line(cib, *line) for line in lines]
    return []


@cache_by_value(4)
def _make_error_search(schema: CibSchema) -> Callable[[Element], tuple[Fault, ...]]:
    return search_tree(partial(_find_errors, schema=schema))


def _find_errors(element: Element, schema: CibSchema) -> Iterator[Fault]:
    tag = element.tag
    if tag in _MEMBERS and not element.all(*_MEMBERS[tag]):
        yield [
            (element, "Expecting an element meta_attributes, got nothing"),
            (element, "Invalid sequence in interleave"),
            (element, f"Element {tag} failed to validate content"),
        ]
    if tag in ("rsc_colocation", "rsc_order") and element.get("score-attribute") is not None:
        yield [(element, f"Invalid attribute score-attribute for element {tag}")]
    if tag == "rsc_location" and element.get("score-attribute") is not None:
        yield [
            (element, "Expecting an element rule, got nothing"),
            (element, f"Element {tag} failed to validate content"),
        ]
    if tag == "primitive" and element.get("class") not in (None, *list_allowed_values(tag, "class", None)):
        yield [(element, "Invalid sequence in interleave"), (element, f"Element {tag} failed to validate content")]
    if tag in ("primitive", "template"):
        for operations in element.all("operations"):
            for operation in operations.all("op"):
                if not _is_valid(operation, schema):
                    yield [
                        (operation, "Expecting an element meta_attributes, got nothing"),
                        (None, "Extra element operations in interleave"),
                        (operations, f"Element {tag} failed to validate content"),
                    ]


def _is_valid(operation: Element, schema: CibSchema) -> bool:
    for name, value in operation.attributes.items():
        known = _BOOLEAN if name in ("enabled", "record-pending") else schema.get_allowed_values(name)
        if known and value not in known:
            return False
    return True


def _format_line(cib: Cib, element: Element | None, text: str) -> str:
    if element is None:
        return f"Relax-NG validity error : {text}"
    return f"Entity: line {_find_line_number(cib, element)}: element {element.tag}: Relax-NG validity error : {text}"


def _find_line_number(cib: Cib, element: Element) -> int:
    """Return the line number of an element in the document, whose first line is an XML declaration."""
    mark = element.with_attributes({"mark-of-this-element": ""})
    lines = write_xml(cib.edit(element, mark).root).split("\n")
    return next(number for number, line in enumerate(lines, 2) if "mark-of-this-element" in line)
