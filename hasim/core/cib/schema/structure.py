"""Validate the children, attributes and attribute values of each element against ``data/schema.toml``.

Only violations of every ``pacemaker-3.*`` schema are reported. See `enumerations` for enumerated attributes.
"""

import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from functools import cache

from hasim.core.cib import Element
from hasim.core.cib.ids import is_id
from hasim.core.cib.schema.enumerations import ENUMERATIONS
from hasim.data import load_table, split_toml
from hasim.util.caching import cache_by_identity

_VALUE_CHECKS: dict[str, Callable[[str], object]] = {
    "id": is_id,
    "score": re.compile(r"\s*[+-]?\d+\s*|[+-]?INFINITY").fullmatch,
    "integer": re.compile(r"\s*[+-]?\d+\s*").fullmatch,
}
_REMOVED_OPTIONS = {tag: names.split() for tag, names in load_table("schema", "removed options").items()}


@dataclass(frozen=True, slots=True)
class _ElementRule:
    """The rule for one element type: its allowed attributes, the types of their values, and its allowed child tags."""

    required: tuple[str, ...] = ()
    optional: tuple[str, ...] = ()
    types: dict[str, str] = field(default_factory=dict)
    children: tuple[str, ...] = ()


@cache
def _load_rule(tag: str) -> _ElementRule:
    table = load_table("schema", tag)
    return _load_rule(table["like"]) if "like" in table else _ElementRule(**table)


def find_structure_violations(root: Element) -> Iterator[str]:
    """Yield one message per structural violation, in the wording of libxml2."""
    for child in root.children:
        if child.tag not in ("configuration", "status") and not child.tag.startswith("#"):
            yield f"element {child.tag}: Relax-NG validity error : Element cib has extra content: {child.tag}"
    configuration = root.first("configuration")
    if configuration is not None:
        yield from _check_children(configuration, _load_rule("configuration"))
        yield from (line for section in configuration.children for line in _check_subtree(section))


@cache_by_identity(1000)
def _check_subtree(element: Element) -> tuple[str, ...]:
    """Check a section or a primitive. Cached, because most commands leave most of them unchanged."""
    return tuple(_check_element(element))


def _check_element(element: Element) -> Iterator[str]:
    """Check an element and its descendants. An element whose tag has no rule is skipped with all that it contains."""
    if element.tag in split_toml("schema") and element.tag != "configuration":
        rule = _load_rule(element.tag)
        yield from _check_attributes(element, rule)
        yield from _check_children(element, rule)
        yield from _check_choices(element)
        yield from _check_removed_options(element)
        for child in element.children:
            yield from _check_subtree(child) if child.tag == "primitive" else _check_element(child)


def _check_attributes(element: Element, rule: _ElementRule) -> Iterator[str]:
    known = (*ENUMERATIONS.get(element.tag, ()), *rule.required, *rule.optional)
    for name, value in element.attributes.items():
        if name not in known:
            yield _format_error(element, f"Invalid attribute {name} for element {element.tag}")
        elif name in rule.types and not _VALUE_CHECKS[rule.types[name]](value):
            yield _format_error(element, f"Element {element.tag} failed to validate attributes")
    if any(name not in element.attributes for name in rule.required):
        yield _format_error(element, f"Element {element.tag} failed to validate attributes")


def _check_children(element: Element, rule: _ElementRule) -> Iterator[str]:
    for child in element.children:
        if child.tag not in rule.children and not child.tag.startswith("#"):
            yield _format_error(element, f"Element {element.tag} has extra content: {child.tag}")


def has_removed_options(configuration: Element) -> bool:
    """Return whether a configuration has an option that only the schemas of Pacemaker 1.1 allow."""
    return any(any(_check_removed_options(element)) for element in configuration.walk())


def _check_removed_options(element: Element) -> Iterator[str]:
    """Check the names of the cluster properties or meta-attributes that an element holds."""
    removed = _REMOVED_OPTIONS.get(element.tag, ())
    if not removed:
        return
    for block in element.all("cluster_property_set", "meta_attributes"):
        if any(pair.get("name") in removed for pair in block.all("nvpair")):
            yield _format_error(block, f"Element {element.tag} has extra content: {block.tag}")


_SIDES = {
    "rsc_location": (("rsc",), ("rsc-pattern",)),
    "rsc_colocation": (("rsc", "with-rsc"),),
    "rsc_order": (("first", "then"),),
    "rsc_ticket": (("rsc",),),
}
"""The attribute groups for each constraint type. A constraint without resource sets needs one complete group."""


def _check_choices(element: Element) -> Iterator[str]:
    """Check the rules that involve several attributes or children of an element."""
    has = element.attributes.__contains__
    is_invalid_by_tag = {
        "primitive": not has("template") and not _has_agent(element),
        "template": not _has_agent(element),
        "nvpair": not has("id-ref") and not (has("id") and has("name")),
        "rsc_order": has("kind") and has("score"),
        "rule": not has("id-ref") and not (has("id") and element.children),
        "group": not element.all("primitive"),
        "clone": len(element.all("primitive", "group")) != 1,
        "master": len(element.all("primitive", "group")) != 1,
        "tag": not element.all("obj_ref"),
        "rsc_location": not (has("node") and has("score")) and not element.all("rule", "lifetime"),
        "resource_set": not has("id-ref") and not element.all("resource_ref"),
    }
    sides = _SIDES.get(element.tag, ())
    lacks_resources = bool(sides) and not element.all("resource_set") and not any(all(map(has, side)) for side in sides)
    if is_invalid_by_tag.get(element.tag, False) or lacks_resources:
        yield _format_error(element, f"Element {element.tag} failed to validate attributes")


def _has_agent(element: Element) -> bool:
    """Return whether an element names a class and a type, and a provider exactly if the class is ``ocf``."""
    given = element.attributes
    return "type" in given and "class" in given and (given["class"] == "ocf") == ("provider" in given)


def _format_error(element: Element, text: str) -> str:
    return f"element {element.tag}: Relax-NG validity error : {text}"
