"""Validate the rule of a set of defaults."""

import re
from collections.abc import Iterator

from hasim.simulator.tools.pcs.error_messages import format_invalid_options, format_invalid_value
from hasim.simulator.tools.pcs.invocation import format_quoted_list
from hasim.simulator.tools.pcs.rules import (
    TYPE_PATTERNS,
    RuleNode,
    RuleSyntaxError,
    parse_date_range,
    parse_defaults_rule,
)

_LIMITS: dict[str, tuple[int, int] | None] = {
    "hours": (0, 23),
    "monthdays": (1, 31),
    "months": (1, 12),
    "moon": (0, 7),
    "weekdays": (1, 7),
    "weeks": (1, 53),
    "weekyears": None,
    "years": None,
    "yearsdays": (1, 366),
}
_ISO = re.compile(
    r"\d{4}(-?W\d{2}(-?\d)?|-?\d{3}|(-?\d{2})?|-?\d{2}-?\d{2})"
    r"(.\d{2}(:?\d{2}(:?\d{2}([.,]\d+)?)?)?(Z|[+-]\d{2}(:?\d{2})?)?)?"
)
_TYPE_HINTS = {
    "integer": "an integer",
    "number": "a floating-point number",
    "version": "a version number (e.g. 1, 1.2, 1.23.45, ...)",
}
_KEYWORDS = {
    "expression": "Keywords 'defined', 'not_defined', 'eq', 'ne', 'gte', 'gt', 'lte' and 'lt'",
    "op_expression": "Keyword 'op'",
    "rsc_expression": "Keyword 'resource'",
}


def parse(text: str) -> tuple[RuleNode | None, str]:
    """Parse a rule. Return ``(rule, "")`` on success and ``(None, message)`` on failure."""
    try:
        return parse_defaults_rule(text), ""
    except RuleSyntaxError as error:
        mark = "-" * error.at + "^"
        return None, (
            f"'{text}' is not a valid rule expression, parse error near or after line 1 column {error.at + 1}\n"
            f"  {text}\n  {mark}"
        )


def iter_rule_errors(rule: RuleNode, allowed: tuple[str, ...]) -> Iterator[str]:
    """Yield the errors in a rule. `allowed` lists the permitted expression tags other than date expressions."""
    for node in rule.walk():
        type_, value = node.attributes.get("type"), node.attributes.get("value", "")
        if node.tag == "date_expression":
            yield from _iter_date_errors(node)
        elif node.tag == "expression" and node.tag in allowed and type_ and not TYPE_PATTERNS[type_].fullmatch(value):
            yield format_invalid_value(f"{type_} attribute", value, _TYPE_HINTS[type_])
    for tag, words in _KEYWORDS.items():
        if tag not in allowed and any(node.tag == tag for node in rule.walk()):
            yield f"{words} cannot be used in a rule in this command"


def _iter_date_errors(node: RuleNode) -> Iterator[str]:
    start, end = node.attributes.get("start"), node.attributes.get("end")
    invalid = [date for date in (start, end) if date and not _ISO.fullmatch(date)]
    yield from (format_invalid_value("date", date, "ISO 8601 date") for date in invalid)
    if start and end and not invalid and re.sub(r"\D", "", start) >= re.sub(r"\D", "", end):
        yield f"Since '{start}' is not sooner than until '{end}'"
    yield from _iter_pair_errors(node, "duration" if node.attributes["operation"] == "in_range" else "datespec")


def _iter_pair_errors(part: RuleNode, kind: str) -> Iterator[str]:
    given = dict(part.date_parts)
    for name in sorted(_LIMITS):
        limits = _LIMITS[name]
        if name not in given:
            continue
        if kind == "duration":
            if not (given[name].isdecimal() and int(given[name]) > 0):
                yield format_invalid_value(name, given[name], "a positive integer")
        elif not _is_spec(given[name], limits):
            yield format_invalid_value(name, given[name], _format_hint(limits))
    unknown = [name for name in given if name not in _LIMITS]
    if unknown:
        yield format_invalid_options(unknown, _LIMITS, kind)
    names = [name for name, _ in part.date_parts]
    duplicated = {name for name in names if names.count(name) > 1}
    if duplicated:
        yield f"Duplicate options in a single (sub)expression: {format_quoted_list(duplicated)}"


def _format_hint(limits: tuple[int, int] | None) -> str:
    if limits is None:
        return "an integer or integer-integer"
    low, high = limits
    return f"{low}..{high} or {low}..{high - 1}-{low + 1}..{high}"


def _is_spec(value: str, limits: tuple[int, int] | None) -> bool:
    numbers = parse_date_range(value)
    return bool(numbers) and (limits is None or all(limits[0] <= number <= limits[1] for number in numbers))
