"""Finds the node attribute that makes a location rule apply."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from hasim.cib import Element
from hasim.cib.rule import evaluate_rule
from hasim.explain.remedies.changes import BUILT_IN_ATTRIBUTES
from hasim.pacemaker.scheduler.cluster import WorkingSet
from hasim.pacemaker.scheduler.node import Node


def find_deciding_attribute(
    cluster: WorkingSet, rule: Element | None, node: Node
) -> tuple[str, str | None, str | None] | None:
    """Return (attribute, its value, a value with which the rule would not apply); None if no attribute is the cause.

    A value of None means that the attribute is not set. The function tries other values for each attribute in the rule
    until the rule does not apply. If the rule takes its score from an attribute, that attribute is the cause.
    """
    found = cluster.rules.references.resolve(rule) if rule is not None else None
    if found is None:
        return None
    scoring = found.get("score-attribute") if found.get("score") is None else None
    if scoring:
        return scoring, node.attributes.get(scoring), "0"
    context = replace(cluster.rules, groups=())
    for name, value in _iter_alternative_values(found):
        attributes = {each: text for each, text in node.attributes.items() if each != name}
        if value is not None:
            attributes[name] = value
        if node.attributes.get(name) != value and not evaluate_rule(found, context.for_node(attributes)):
            return name, node.attributes.get(name), value
    return None


def _iter_alternative_values(rule: Element) -> Iterator[tuple[str, str | None]]:
    """The attributes that the rule tests, each with values that may change the result."""
    for each in rule.walk():
        name, value = each.get("attribute"), each.get("value") or ""
        if each.tag != "expression" or not name or name in BUILT_IN_ATTRIBUTES:
            continue
        number = int(value) if value.lstrip("-").isdecimal() else None
        if number is not None:
            yield from ((name, str(number + step)) for step in (1, 0, -1))
        yield from ((name, text) for text in (value or "1", "0", None, f"not-{value}"))
