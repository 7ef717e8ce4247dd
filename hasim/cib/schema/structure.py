"""Validate the children, attributes and attribute values of each element.

Only violations of every ``pacemaker-3.*`` schema are reported. See `enumerations` for enumerated attributes.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field

from hasim.cib import Element
from hasim.cib.identity_cache import cache_by_identity
from hasim.cib.ids import is_id
from hasim.cib.schema.enumerations import ENUMERATIONS

ValueCheck = Callable[[str], object]


def _text(_value: str) -> bool:
    return True


_id: ValueCheck = is_id
_score: ValueCheck = re.compile(r"\s*[+-]?\d+\s*|[+-]?INFINITY").fullmatch
_integer: ValueCheck = re.compile(r"\s*[+-]?\d+\s*").fullmatch


@dataclass(frozen=True, slots=True)
class _ElementRule:
    """The rule for one element type: its allowed attributes with their validators, and its allowed child tags."""

    required: dict[str, ValueCheck] = field(default_factory=dict)
    optional: dict[str, ValueCheck] = field(default_factory=dict)
    children: tuple[str, ...] = ()


_ID: dict[str, ValueCheck] = {"id": _id}
_ABOUT: dict[str, ValueCheck] = {"description": _text}
_SETS = ("meta_attributes", "instance_attributes")
_SET = _ElementRule({}, {"id": _id, "id-ref": _text, "score": _score}, ("rule", "nvpair"))
_PRIMITIVE: dict[str, ValueCheck] = {
    "provider": _text,
    "type": _text,
    "template": _text,
}
_UNITS = ("seconds", "minutes", "hours", "days", "weeks", "months", "years", "moon", "monthdays", "weekdays")
_DATE: dict[str, ValueCheck] = dict.fromkeys((*_UNITS, "yeardays", "yearsdays", "weekyears"), _text)
_RULES = ("expression", "date_expression", "rsc_expression", "op_expression", "rule")
_CONTAINER = _ElementRule(
    {"image": _text},
    {
        **dict.fromkeys(("replicas", "replicas-per-host", "masters", "promoted-max"), _integer),
        **dict.fromkeys(("run-command", "network", "options"), _text),
    },
)
_COLLECTIVE = (*_SETS, "primitive", "group")

_ELEMENT_RULES: dict[str, _ElementRule] = {
    "crm_config": _ElementRule(children=("cluster_property_set",)),
    "rsc_defaults": _ElementRule(children=("meta_attributes",)),
    "op_defaults": _ElementRule(children=("meta_attributes",)),
    "nodes": _ElementRule(children=("node",)),
    "node": _ElementRule(
        {"id": _text, "uname": _text},
        {**_ABOUT, "score": _score},
        ("instance_attributes", "utilization"),
    ),
    "resources": _ElementRule(children=("primitive", "template", "group", "clone", "master", "bundle")),
    "primitive": _ElementRule(_ID, {**_ABOUT, **_PRIMITIVE}, (*_SETS, "operations", "utilization")),
    "template": _ElementRule(_ID, {**_ABOUT, **_PRIMITIVE}, (*_SETS, "operations", "utilization")),
    "operations": _ElementRule({}, {"id": _id, "id-ref": _text}, ("op",)),
    "group": _ElementRule(_ID, _ABOUT, (*_SETS, "primitive")),
    "clone": _ElementRule(_ID, _ABOUT, _COLLECTIVE),
    "master": _ElementRule(_ID, _ABOUT, _COLLECTIVE),
    "bundle": _ElementRule(_ID, _ABOUT, (*_SETS, "docker", "rkt", "podman", "network", "storage", "primitive")),
    "docker": _CONTAINER,
    "rkt": _CONTAINER,
    "podman": _CONTAINER,
    "network": _ElementRule(
        {},
        {
            "ip-range-start": _text,
            "control-port": _integer,
            "host-interface": _text,
            "host-netmask": _integer,
        },
        ("port-mapping",),
    ),
    "port-mapping": _ElementRule(_ID, {"port": _integer, "internal-port": _integer, "range": _text}),
    "storage": _ElementRule(children=("storage-mapping",)),
    "storage-mapping": _ElementRule(
        {**_ID, "target-dir": _text}, {"source-dir": _text, "source-dir-root": _text, "options": _text}
    ),
    "cluster_property_set": _SET,
    "meta_attributes": _SET,
    "instance_attributes": _SET,
    "utilization": _SET,
    "nvpair": _ElementRule({}, {"id": _id, "id-ref": _text, "name": _text, "value": _text}),
    "constraints": _ElementRule(children=("rsc_location", "rsc_colocation", "rsc_order", "rsc_ticket")),
    "rsc_location": _ElementRule(
        _ID,
        {
            "rsc": _text,
            "rsc-pattern": _text,
            "score": _score,
            "node": _text,
            "score-attribute": _text,
        },
        ("resource_set", "rule", "lifetime"),
    ),
    "rsc_colocation": _ElementRule(
        _ID,
        {
            "rsc": _text,
            "with-rsc": _text,
            "score": _score,
            "influence": _text,
            "node-attribute": _text,
            "rsc-instance": _text,
            "with-rsc-instance": _text,
            "score-attribute": _text,
            "score-attribute-mangle": _text,
        },
        ("resource_set", "lifetime", "rule"),
    ),
    "rsc_order": _ElementRule(
        _ID,
        {
            "first": _text,
            "then": _text,
            "score": _score,
            "score-attribute": _text,
            "first-instance": _text,
            "then-instance": _text,
        },
        ("resource_set", "lifetime", "rule"),
    ),
    "rsc_ticket": _ElementRule(
        {**_ID, "ticket": _text},
        {"rsc": _text},
        ("resource_set",),
    ),
    "resource_ref": _ElementRule({"id": _text}),
    "tags": _ElementRule(children=("tag",)),
    "tag": _ElementRule(_ID, {}, ("obj_ref",)),
    "obj_ref": _ElementRule({"id": _text}),
    "expression": _ElementRule(
        {
            **_ID,
            "attribute": _text,
            "operation": _text,
        },
        {
            "value": _text,
        },
    ),
    "date_spec": _ElementRule(_ID, _DATE),
    "duration": _ElementRule(_ID, _DATE),
    "rule": _ElementRule(
        {},
        {
            "id": _id,
            "id-ref": _text,
            "score": _score,
            "score-attribute": _text,
            "role": _text,
        },
        _RULES,
    ),
    "fencing-topology": _ElementRule(children=("fencing-level",)),
    "alerts": _ElementRule(children=("alert",)),
    "alert": _ElementRule({**_ID, "path": _text}, _ABOUT, (*_SETS, "select", "recipient")),
    "recipient": _ElementRule({**_ID, "value": _text}, _ABOUT, _SETS),
    "acls": _ElementRule(children=("acl_target", "acl_group", "acl_role")),
    "acl_target": _ElementRule({"id": _text}, {"name": _text}, ("role",)),
    "acl_group": _ElementRule(_ID, {"name": _text}, ("role",)),
    "acl_role": _ElementRule(_ID, _ABOUT, ("acl_permission",)),
    "acl_permission": _ElementRule(
        {**_ID, "kind": _text},
        {**_ABOUT, "xpath": _text, "reference": _text, "object-type": _text, "attribute": _text},
    ),
    "role": _ElementRule({"id": _text}),
}
_SECTIONS = ("crm_config", "nodes", "resources", "constraints", "fencing-topology", "tags", "alerts", "acls")
_CONFIGURATION = _ElementRule(children=(*_SECTIONS, "rsc_defaults", "op_defaults"))


def find_structure_violations(root: Element) -> Iterator[str]:
    """Yield one message per structural violation, in the wording of libxml2."""
    for child in root.children:
        if child.tag not in ("configuration", "status") and not child.tag.startswith("#"):
            yield f"element {child.tag}: Relax-NG validity error : Element cib has extra content: {child.tag}"
    configuration = root.first("configuration")
    if configuration is not None:
        yield from _check_children(configuration, _CONFIGURATION)
        yield from (line for section in configuration.children for line in _check_section(section))


@cache_by_identity(50)
def _check_section(section: Element) -> tuple[str, ...]:
    """Check one section. Cached, because most commands leave most sections unchanged."""
    return tuple(_check_element(section))


def _check_element(element: Element) -> Iterator[str]:
    rule = _ELEMENT_RULES.get(element.tag)
    if rule is not None:
        yield from _check_attributes(element, rule)
        yield from _check_children(element, rule)
        yield from _check_choices(element)
        yield from (line for child in element.children for line in _check_element(child))


def _check_attributes(element: Element, rule: _ElementRule) -> Iterator[str]:
    known: dict[str, ValueCheck] = (
        dict.fromkeys(ENUMERATIONS.get(element.tag, ()), _text) | rule.required | rule.optional
    )
    for name, value in element.attributes.items():
        if name not in known:
            yield _line(element, f"Invalid attribute {name} for element {element.tag}")
        elif not known[name](value):
            yield _line(element, f"Element {element.tag} failed to validate attributes")
    if any(name not in element.attributes for name in rule.required):
        yield _line(element, f"Element {element.tag} failed to validate attributes")


def _check_children(element: Element, rule: _ElementRule) -> Iterator[str]:
    for child in element.children:
        if child.tag not in rule.children and not child.tag.startswith("#"):
            yield _line(element, f"Element {element.tag} has extra content: {child.tag}")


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
    violations = {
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
    if violations.get(element.tag, False) or lacks_resources:
        yield _line(element, f"Element {element.tag} failed to validate attributes")


def _has_agent(element: Element) -> bool:
    given = element.attributes
    return "type" in given and "class" in given and (given["class"] == "ocf") == ("provider" in given)


def _line(element: Element, text: str) -> str:
    return f"element {element.tag}: Relax-NG validity error : {text}"
