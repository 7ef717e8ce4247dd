"""Upgrade elements from older schemas to the latest schema.

Corresponds to the stylesheets `upgrade-*.xsl` of Pacemaker's schemas.
"""

from collections.abc import Iterator
from dataclasses import replace

from hasim.core.cib.element import Element

_DROPPED_CLASSES = frozenset({"nagios", "upstart"})


def upgrade_resource(element: Element, *, keep_removed: bool = False) -> Element | None:
    """Upgrade a resource element. Return None for a type that is no longer supported, unless `keep_removed` is true.

    A ``master`` becomes a promotable ``clone``.
    """
    dropped = element.get("class") in _DROPPED_CLASSES or (element.tag == "bundle" and element.first("rkt") is not None)
    if dropped and not keep_removed:
        return None
    if element.tag != "master":
        return element
    promotable = Element("nvpair", {"id": f"{element.id}-promotable", "name": "promotable", "value": "true"})
    block = Element("meta_attributes", {"id": f"{element.id}-promotable-meta", "score": "INFINITY"}, (promotable,))
    return replace(element, tag="clone", children=(block, *element.children))


def upgrade_location(element: Element) -> Iterator[Element]:
    """Upgrade an ``rsc_location`` element, splitting it into one constraint per rule.

    Any ``lifetime`` rules are added to each resulting constraint.
    """
    lifetime = element.first("lifetime")
    if lifetime is not None:
        element = element.with_children(child for child in element.children if child is not lifetime)
    rules = element.all("rule")
    constraints = [element]
    if len(rules) > 1:
        constraints = [
            element.with_children(child for child in element.children if child.tag != "rule" or child is rule)
            for rule in rules
        ]
    for single in constraints:
        yield single if lifetime is None else _apply_lifetime(single, lifetime)


def _apply_lifetime(element: Element, lifetime: Element) -> Element:
    """Return `element` with the lifetime rule added to its rule or node condition, so that both must match."""
    lifetime_rules = lifetime.all("rule")
    if not lifetime_rules:
        return element
    lifetime_rule = (
        lifetime_rules[0] if len(lifetime_rules) == 1 else Element("rule", {"boolean-op": "or"}, tuple(lifetime_rules))
    )
    rule = element.first("rule")
    if rule is None:
        at_node = {"attribute": "#uname", "operation": "eq", "value": element.get("node", "") or ""}
        rule = Element("rule", {"score": element.get("score", "0") or "0"}, (Element("expression", at_node),))
    outer_attributes = {name: value for name, value in rule.attributes.items() if name != "boolean-op"}
    inner_attributes = {name: value for name, value in rule.attributes.items() if name == "boolean-op"}
    # The score and role move to the outer rule, because those of a nested rule are ignored.
    both = Element(
        "rule", {**outer_attributes, "boolean-op": "and"}, (replace(rule, attributes=inner_attributes), lifetime_rule)
    )
    others = tuple(child for child in element.children if child.tag != "rule")
    return element.with_attributes({"node": None, "score": None}).with_children((*others, both))
