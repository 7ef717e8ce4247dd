"""Checks the rule of a set of defaults, and makes its element."""

from __future__ import annotations

import re
from collections.abc import Iterator

from hasim.cib import Element
from hasim.tools.pcs.error_messages import format_invalid_options, format_invalid_value
from hasim.tools.pcs.ids import make_child_id
from hasim.tools.pcs.invocation import format_quoted_list
from hasim.tools.pcs.settings.defaults_rule_parser import RuleNode, RuleSyntaxError, parse_defaults_rule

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
_ATTRIBUTE_TYPES = {
    "integer": (re.compile(r"[-+]?\d+"), "an integer"),
    "number": (re.compile(r"[-+]?(\d+|\d*\.\d+|\d+\.\d*)([eE][+-]?\d+)?"), "a floating-point number"),
    "version": (re.compile(r"\d+(\.\d+)*"), "a version number (e.g. 1, 1.2, 1.23.45, ...)"),
}
_KEYWORDS = {
    "attribute": "Keywords 'defined', 'not_defined', 'eq', 'ne', 'gte', 'gt', 'lte' and 'lt'",
    "op": "Keyword 'op'",
    "resource": "Keyword 'resource'",
}


def parse(text: str) -> tuple[RuleNode | None, str]:
    """Parse a rule: (rule, ""), or (None, the error message)."""
    try:
        return parse_defaults_rule(text), ""
    except RuleSyntaxError as error:
        mark = "-" * error.at + "^"
        return None, (
            f"'{text}' is not a valid rule expression, parse error near or after line 1 column {error.at + 1}\n"
            f"  {text}\n  {mark}"
        )


def iter_rule_errors(rule: RuleNode, allowed: tuple[str, ...]) -> Iterator[str]:
    """Yield what is wrong with a rule; `allowed` names the kinds of expression that it may contain besides dates."""
    yield from _iter_errors(rule, allowed)
    used = {child.kind for child in _walk(rule)}
    for kind, words in _KEYWORDS.items():
        if kind in used and kind not in allowed:
            yield f"{words} cannot be used in a rule in this command"


def _walk(part: RuleNode) -> Iterator[RuleNode]:
    """Yield a part of a rule and all parts inside it."""
    yield part
    for child in part.parts:
        yield from _walk(child)


def _iter_errors(part: RuleNode, allowed: tuple[str, ...]) -> Iterator[str]:
    for child in part.parts:
        yield from _iter_errors(child, allowed)
    if part.kind == "date":
        yield from _iter_date_errors(part.words[1])
    elif part.kind == "range":
        yield from _iter_range_errors(part)
    elif part.kind == "date-spec":
        yield from _iter_pair_errors(part, "datespec")
    elif part.kind == "attribute" and "attribute" in allowed:
        _, _, type_, value = part.words
        if type_ in _ATTRIBUTE_TYPES and not _ATTRIBUTE_TYPES[type_][0].fullmatch(value):
            yield format_invalid_value(f"{type_} attribute", value, _ATTRIBUTE_TYPES[type_][1])


def _iter_date_errors(*dates: str) -> Iterator[str]:
    for date in dates:
        if date and not _ISO.fullmatch(date):
            yield format_invalid_value("date", date, "ISO 8601 date")


def _iter_range_errors(part: RuleNode) -> Iterator[str]:
    start, end = part.words
    errors = list(_iter_date_errors(start, end))
    yield from errors
    if start and end and not errors and re.sub(r"\D", "", start) >= re.sub(r"\D", "", end):
        yield f"Since '{start}' is not sooner than until '{end}'"
    if part.pairs:
        yield from _iter_pair_errors(part, "duration")


def _iter_pair_errors(part: RuleNode, kind: str) -> Iterator[str]:
    given = dict(part.pairs)
    for name in sorted(_LIMITS):
        limits = _LIMITS[name]
        if name not in given:
            continue
        if kind == "duration":
            if not (given[name].isdigit() and int(given[name]) > 0):
                yield format_invalid_value(name, given[name], "a positive integer")
        elif not _is_spec(given[name], limits):
            yield format_invalid_value(name, given[name], _format_hint(limits))
    unknown = [name for name in given if name not in _LIMITS]
    if unknown:
        yield format_invalid_options(unknown, _LIMITS, kind)
    names = [name for name, _ in part.pairs]
    duplicated = {name for name in names if names.count(name) > 1}
    if duplicated:
        yield f"Duplicate options in a single (sub)expression: {format_quoted_list(duplicated)}"


def _format_hint(limits: tuple[int, int] | None) -> str:
    if limits is None:
        return "an integer or integer-integer"
    low, high = limits
    return f"{low}..{high} or {low}..{high - 1}-{low + 1}..{high}"


def _is_spec(value: str, limits: tuple[int, int] | None) -> bool:
    match = re.fullmatch(r"(\d+)(?:-(\d+))?", value)
    if match is None:
        return False
    numbers = [int(group) for group in match.groups() if group is not None]
    inside = limits is None or all(limits[0] <= number <= limits[1] for number in numbers)
    return inside and (len(numbers) < 2 or numbers[0] < numbers[1])


def build_rule_element(rule: RuleNode, holder: Element, used: set[str]) -> Element:
    """Return the element of a rule for an attribute set. Its ids are added to `used`."""
    return _build_rule(rule, holder, used).with_attributes({"score": "INFINITY"})


def _reserve_id(parent: Element, name: str, used: set[str]) -> str:
    """Return a free id for a child of `parent`, which is added to `used`."""
    id = make_child_id(parent, name, used)
    used.add(id)
    return id


def _build_rule(part: RuleNode, parent: Element, used: set[str]) -> Element:
    rule = Element("rule", {"id": _reserve_id(parent, "rule", used), "boolean-op": part.kind, "score": "0"})
    for child in part.parts:
        make = _build_rule if child.kind in ("and", "or") else _build_expression
        rule = rule.with_child(make(child, rule, used))
    return rule


def _build_expression(part: RuleNode, rule: Element, used: set[str]) -> Element:
    if part.kind == "op":
        interval = {"interval": part.words[1]} if part.words[1] else {}
        return Element(
            "op_expression", {"id": _reserve_id(rule, f"op-{part.words[0]}", used), "name": part.words[0], **interval}
        )
    if part.kind == "resource":
        words = "-".join(word for word in part.words if word)
        agent = {name: word for name, word in zip(("class", "provider", "type"), part.words, strict=True) if word}
        return Element("rsc_expression", {"id": _reserve_id(rule, f"rsc-{words}", used), **agent})
    id = _reserve_id(rule, "expr", used)
    if part.kind == "attribute":
        operator, attribute, type_, value = part.words
        more = {name: text for name, text in (("value", value), ("type", type_)) if text}
        return Element("expression", {"id": id, "attribute": attribute, "operation": operator, **more})
    return _build_date_expression(part, id, used)


def _build_date_expression(part: RuleNode, id: str, used: set[str]) -> Element:
    if part.kind == "date":
        operator, date = part.words
        end = "start" if operator == "gt" else "end"
        return Element("date_expression", {"id": id, "operation": operator, end: date})
    kinds = {"date-spec": ("date_spec", "datespec"), "range": ("duration", "duration")}
    operation = "date_spec" if part.kind == "date-spec" else "in_range"
    start, end = part.words or ("", "")
    dates = {name: text for name, text in (("start", start), ("end", end)) if text}
    expression = Element("date_expression", {"id": id, "operation": operation, **dates})
    if not part.pairs:
        return expression
    tag, name = kinds[part.kind]
    return expression.with_child(Element(tag, {"id": _reserve_id(expression, name, used), **dict(part.pairs)}))
