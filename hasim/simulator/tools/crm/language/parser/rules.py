"""Parse rules: ``rule [$id=X] [$role=R] [score:] EXPRESSION [and EXPRESSION]...``."""

import re

from hasim.core.cib import Element
from hasim.simulator.tools.crm.language.object_kinds import BINARY_OPERATIONS, DATE_FIELDS, UNARY_OPERATIONS
from hasim.simulator.tools.crm.language.parser.cursor import TokenCursor
from hasim.simulator.tools.crm.language.parser.scores import SCORE, parse_score

ROLE = re.compile(r"\$?role=(.+)", re.I)
_BOOLEAN = re.compile(r"or|and", re.I)
_UNARY = re.compile("|".join(UNARY_OPERATIONS), re.I)
_VALUE_SOURCE = re.compile(r"([^\s{}]+){(\S+)}")
_DATE_OPERATIONS = ("in_range", "gt", "lt", "date_spec", "spec", "in")
_DATE_NAMES = {"in": "in_range", "spec": "date_spec"}
_RANGE = ("start", "end")


def parse_rules(cursor: TokenCursor) -> list[Element]:
    """Parse consecutive rules."""
    rules: list[Element] = []
    while cursor.accept_word("rule"):
        rules.append(_parse_rule(cursor))
    return rules


def _parse_rule(cursor: TokenCursor) -> Element:
    attributes: dict[str, str] = {}
    spec = cursor.take_id_spec()
    if spec is not None:
        name, value = spec
        attributes[name] = cursor.context.resolve("rule", "rule", value) if name == "id-ref" else value
    role = cursor.accept(ROLE)
    if role is not None:
        attributes["role"] = cursor.context.normalize_role(role[1])
    if spec is not None and spec[0] == "id-ref":
        return Element("rule", attributes)
    score = cursor.accept(SCORE)
    attributes |= parse_score(score[1]) if score else {"score": "INFINITY"}
    operator, expressions = _parse_expressions(cursor)
    if operator and operator.lower() != "and":
        attributes["boolean-op"] = operator
    return Element("rule", attributes, tuple(expressions))


def _parse_expressions(cursor: TokenCursor) -> tuple[str | None, list[Element]]:
    operator: str | None = None
    expressions = [_parse_expression(cursor)]
    while match := cursor.accept(_BOOLEAN):
        if operator and match[0] != operator:
            raise cursor.make_error(f"Mixing bool ops not allowed: {operator} != {match[0]}")
        operator = match[0]
        expressions.append(_parse_expression(cursor))
    return operator, expressions


def _parse_expression(cursor: TokenCursor) -> Element:
    if cursor.accept_word("date"):
        return _parse_date(cursor)
    unary = cursor.accept(_UNARY)
    if unary is not None:
        return Element("expression", {"operation": unary[0], "attribute": cursor.take_identifier()})
    attribute = cursor.take_identifier()
    pattern = f"(({'|'.join(cursor.context.schema.expression_types)}):)?({'|'.join(BINARY_OPERATIONS)})"
    match = cursor.expect(re.compile(pattern, re.I), f"Expected {pattern}")
    attributes = {"operation": match[3], "attribute": attribute}
    if match[2]:
        attributes["type"] = match[2]
    value = cursor.take()
    source = _VALUE_SOURCE.fullmatch(value)
    if source is not None:
        return Element("expression", attributes | {"value": source[2], "value-source": source[1]})
    return Element("expression", attributes | {"value": value})


def _parse_date(cursor: TokenCursor) -> Element:
    pattern = f"({'|'.join(_DATE_OPERATIONS)})"
    operation = cursor.expect(re.compile(pattern, re.I), f"Expected {pattern}$")[1]
    attributes = {"operation": _DATE_NAMES.get(operation, operation)}
    if operation.lower() in ("lt", "gt"):
        return Element("date_expression", attributes | {"end" if operation.lower() == "lt" else "start": cursor.take()})
    if operation in ("in_range", "in"):
        pairs = _parse_named_pairs(cursor, (*_RANGE, *DATE_FIELDS), 2)
        return _parse_date_fields(attributes, "duration", pairs)
    return _parse_date_fields(attributes, "date_spec", _parse_named_pairs(cursor, DATE_FIELDS, 1))


def _parse_named_pairs(cursor: TokenCursor, names: tuple[str, ...], least: int) -> list[tuple[str, str]]:
    pattern = re.compile(f"({'|'.join(names)})(?:=(.+))?")
    pairs: list[tuple[str, str]] = []
    while match := cursor.accept(pattern):
        pairs.append((match[1], match[2] or ""))
    if len(pairs) < least:
        raise cursor.make_error(
            "Expected at least one name-value pair" if least == 1 else f"Expected at least {least} name-value pairs"
        )
    return pairs


def _parse_date_fields(attributes: dict[str, str], tag: str, pairs: list[tuple[str, str]]) -> Element:
    range_fields = {name: value for name, value in pairs if name in _RANGE}
    if {name for name, _ in pairs} == set(_RANGE):
        return Element("date_expression", attributes | range_fields)
    fields = {name: value for name, value in pairs if name not in _RANGE}
    return Element("date_expression", attributes | range_fields, (Element(tag, fields),))
