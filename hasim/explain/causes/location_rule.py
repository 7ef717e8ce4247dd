"""Identification of the node attribute that makes a location rule match."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from hasim.cib import Element
from hasim.cib.rule import evaluate_rule
from hasim.explain.remedies.changes import BUILT_IN_ATTRIBUTES
from hasim.pacemaker.scheduler.node import Node
from hasim.pacemaker.scheduler.working_set import WorkingSet


def find_deciding_attribute(
    cluster: WorkingSet, rule: Element | None, node: Node
) -> tuple[str, str | None, str | None] | None:
    """Return (name, value, a value for which the rule would not match), or None if no attribute decides.

    A value of None means unset. A rule's ``score-attribute`` always counts as deciding.
    """
    resolved = cluster.rules.references.resolve(rule) if rule is not None else None
    if resolved is None:
        return None
    score_attribute = resolved.get("score-attribute") if resolved.get("score") is None else None
    if score_attribute:
        return score_attribute, node.attributes.get(score_attribute), "0"
    context = replace(cluster.rules, groups=())
    for name, value in _iter_alternative_values(resolved):
        attributes = {key: text for key, text in node.attributes.items() if key != name}
        if value is not None:
            attributes[name] = value
        if node.attributes.get(name) != value and not evaluate_rule(resolved, context.for_node(attributes)):
            return name, node.attributes.get(name), value
    return None


def _iter_alternative_values(rule: Element) -> Iterator[tuple[str, str | None]]:
    """Yield (attribute, value) pairs that may change the result of a rule."""
    for expression in rule.walk():
        name, value = expression.get("attribute"), expression.get("value") or ""
        if expression.tag != "expression" or not name or name in BUILT_IN_ATTRIBUTES:
            continue
        number = int(value) if value.lstrip("-").isdecimal() else None
        if number is not None:
            yield from ((name, str(number + step)) for step in (1, 0, -1))
        yield from ((name, text) for text in (value or "1", "0", None, f"not-{value}"))
