"""Rules of constraints and of attribute sets as the text that pcs prints."""

from __future__ import annotations

from collections.abc import Callable

from hasim.cib import Element
from hasim.tools.pcs.quoting import format_pairs, quote_if_needed
from hasim.tools.pcs.roles import format_attribute_value

State = Callable[[Element], str]


def _format_options(element: Element) -> list[str]:
    return [
        f"{name}={format_attribute_value(name, value)}"
        for name, value in sorted(element.attributes.items())
        if name != "id"
    ]


def _indent(lines: list[str]) -> list[str]:
    return [f"  {line}" for line in lines]


def _format_id(element: Element, with_ids: bool) -> list[str]:
    return [f"(id:{element.id})"] if with_ids else []


def format_rule_details(rule: Element, *, with_ids: bool, expired: bool = False) -> list[str]:
    """Return a rule of a location constraint with one line for each expression."""
    head = "Rule (expired):" if expired else "Rule:"
    lines = [" ".join([head, *_format_options(rule), *_format_id(rule, with_ids)])]
    for child in rule.children:
        if child.tag == "expression":
            lines += _indent([" ".join(["Expression:", *_format_comparison(child), *_format_id(child, with_ids)])])
        elif child.tag == "date_expression":
            lines += _indent(_format_date_lines(child, with_ids))
        elif child.tag == "rule":
            lines += _indent(format_rule_details(child, with_ids=with_ids, expired=expired))
    return lines


def _format_comparison(expression: Element, *, normal: bool = False) -> list[str]:
    attribute, operation = expression.get("attribute") or "", expression.get("operation") or ""
    value = expression.get("value")
    if value is None:
        return [operation, attribute]
    type_ = expression.get("type") or ("string" if normal else "")
    return [attribute, operation, *([type_] if type_ else []), value]


def _format_date_lines(expression: Element, with_ids: bool) -> list[str]:
    operation = expression.get("operation") or ""
    spec, duration = expression.first("date_spec"), expression.first("duration")
    if operation == "date_spec" and spec is not None:
        inner = " ".join(["Date Spec:", *_format_options(spec), *_format_id(spec, with_ids)])
        return [" ".join(["Expression:", *_format_id(expression, with_ids)]), *_indent([inner])]
    start, end = expression.get("start"), expression.get("end")
    parts = ["Expression:", "date", operation]
    parts += [start, "to"] if start and operation == "in_range" else [start] if start else []
    parts += [end] if end else []
    if operation != "in_range" or duration is None:
        return [" ".join([*parts, *_format_id(expression, with_ids)])]
    inner = " ".join(["Duration:", *_format_options(duration), *_format_id(duration, with_ids)])
    return [" ".join([*parts, "duration", *_format_id(expression, with_ids)]), *_indent([inner])]


def unparse_rule(part: Element) -> str:
    """Return a rule, or one of its expressions, in the syntax in which it is typed."""
    return _TYPED[part.tag](part)


def _unparse_boolean(rule: Element) -> str:
    parts = [
        f"({unparse_rule(child)})" if child.tag == "rule" else unparse_rule(child)
        for child in rule.children
        if child.tag in _TYPED
    ]
    return f" {rule.get('boolean-op') or 'and'} ".join(parts)


def _unparse_comparison(expression: Element) -> str:
    words = _format_comparison(expression)
    if expression.get("value") is not None:
        words[-1] = quote_if_needed(words[-1], " ")
    return " ".join(words)


def _unparse_date(expression: Element) -> str:
    spec, duration = expression.first("date_spec"), expression.first("duration")
    operation = expression.get("operation") or ""
    dates = [value for value in (expression.get("start"), expression.get("end")) if value is not None]
    if operation == "date_spec":
        return " ".join(["date-spec", *([_unparse_parts(spec)] if spec is not None else [])])
    if operation != "in_range":
        return " ".join(["date", operation, *dates])
    start, end = expression.get("start"), expression.get("end")
    words = ["date", "in_range", *([start] if start is not None else []), "to", *([end] if end is not None else [])]
    return " ".join([*words, *(["duration", _unparse_parts(duration)] if duration is not None else [])])


def _unparse_parts(element: Element) -> str:
    return " ".join(format_pairs(sorted((name, value) for name, value in element.attributes.items() if name != "id")))


def _unparse_operation(expression: Element) -> str:
    interval = expression.get("interval")
    return " ".join(["op", expression.get("name") or "", *([f"interval={interval}"] if interval is not None else [])])


def _unparse_resource(expression: Element) -> str:
    return "resource " + ":".join(expression.get(name) or "" for name in ("class", "provider", "type"))


_TYPED: dict[str, Callable[[Element], str]] = {
    "rule": _unparse_boolean,
    "expression": _unparse_comparison,
    "date_expression": _unparse_date,
    "op_expression": _unparse_operation,
    "rsc_expression": _unparse_resource,
}


def format_set_rule(rule: Element, *, with_ids: bool, state: State) -> list[str]:
    """Return a rule of an attribute set as lines; `state` returns a note on a rule, such as "expired", or ""."""
    if rule.tag == "rule":
        note = state(rule)
        options = format_pairs(sorted((name, value) for name, value in rule.attributes.items() if name != "id"))
        head = " ".join([f"Rule ({note}):" if note else "Rule:", *options, *_format_id(rule, with_ids)])
        parts = [child for child in rule.children if child.tag in _TYPED]
        inner = [line for child in parts for line in format_set_rule(child, with_ids=with_ids, state=state)]
        return [head, *_indent(inner)]
    operation, spec, duration = rule.get("operation"), rule.first("date_spec"), rule.first("duration")
    if operation == "date_spec":
        below = ["Date Spec:", *([_unparse_parts(spec), *_format_id(spec, with_ids)] if spec is not None else [])]
        return [" ".join(["Expression:", *_format_id(rule, with_ids)]), *_indent([" ".join(below)])]
    if operation == "in_range" and duration is not None:
        start = [value for value in (rule.get("start"),) if value is not None]
        head = " ".join(["Expression:", "date", "in_range", *start, "to", "duration", *_format_id(rule, with_ids)])
        return [head, *_indent([" ".join(["Duration:", _unparse_parts(duration), *_format_id(duration, with_ids)])])]
    return [" ".join(["Expression:", unparse_rule(rule), *_format_id(rule, with_ids)])]


def format_canonical_rule(rule: Element) -> str:
    """Return a rule on one line with its parts sorted, so that equivalent rules have the same text."""
    parts: list[str] = []
    for child in rule.children:
        if child.tag == "expression":
            words = _format_comparison(child, normal=True)
            words[-1] = f'"{words[-1]}"' if " " in words[-1] else words[-1]
            parts.append(" ".join(words))
        elif child.tag == "date_expression":
            parts.append(" ".join(_format_date_words(child)))
        elif child.tag == "rule":
            parts.append(f"({format_canonical_rule(child)})")
    return f" {rule.get('boolean-op') or 'or'} ".join(sorted(parts))


def _format_date_words(expression: Element) -> list[str]:
    spec, duration = expression.first("date_spec"), expression.first("duration")
    if spec is not None:
        return ["date-spec", *_format_options(spec)]
    start, end = expression.get("start"), expression.get("end")
    operation = expression.get("operation") or ""
    words = ["date", operation]
    words += [start, "to"] if start and operation == "in_range" else [start] if start else []
    words += [end] if end else []
    return [*words, "duration", *_format_options(duration)] if duration is not None else words
