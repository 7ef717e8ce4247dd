"""Parses the rules of location constraints: comparisons joined by `and`, `or` and parentheses."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass, field

from hasim.cib import Element
from hasim.cib.dates import parse_date
from hasim.tools.pcs.errors import PcsError
from hasim.tools.pcs.ids import make_unique_id

_COMPARISONS = ("eq", "ne", "lt", "gt", "lte", "gte")
_PREFIXES = ("defined", "not_defined")
_TYPES = {
    "string": re.compile(r""),
    "integer": re.compile(r"[-+]?\d+$"),
    "number": re.compile(r"[-+]?(\d+|\d*\.\d+|\d+\.\d*)([eE][+-]?\d+)?$"),
    "version": re.compile(r"\d+(\.\d+)*$"),
}
_DATE_PARTS = ("hours", "monthdays", "weekdays", "yeardays", "months", "weeks", "years", "weekyears", "moon")
_KEYWORDS = (*_COMPARISONS, *_PREFIXES, *_TYPES, "in_range", "to", "and", "or", "(", ")", "date-spec", "duration")
_LIMITS = {"hours": (0, 23), "monthdays": (0, 31), "weekdays": (1, 7), "yeardays": (1, 366), "months": (1, 12)}
_LIMITS |= {"weeks": (1, 53), "weekyears": (1, 53), "moon": (0, 7)}


class _RuleSyntaxError(Exception):
    """The rule is wrong; the message says why."""


@dataclass(frozen=True, slots=True)
class _RuleNode:
    """A node of a parsed rule.

    `kind` is an operator (`and`, `or`), a type of expression, or `literal` for a word that is no complete expression.
    """

    kind: str
    words: tuple[str, ...] = ()
    parts: tuple[_RuleNode, ...] = ()
    values: tuple[tuple[str, str], ...] = ()


@dataclass(slots=True)
class _RuleParser:
    """A recursive-descent parser for the words of a rule; its methods raise _RuleSyntaxError."""

    words: list[str]
    at: int = 0
    label: str = field(default="", init=False)

    def peek(self) -> str:
        return self.words[self.at] if self.at < len(self.words) else ""

    def is_done(self) -> bool:
        return self.at >= len(self.words)

    def take(self) -> str:
        if self.is_done():
            raise _RuleSyntaxError("unexpected end of rule")
        self.at += 1
        return self.words[self.at - 1]

    def parse(self) -> _RuleNode:
        """Parse the whole rule."""
        tree = self.parse_boolean()
        if not self.is_done():
            raise _RuleSyntaxError(f"unexpected '{self.peek()}'")
        if tree.kind == "literal":
            known = [*_COMPARISONS, "in_range", *_PREFIXES, "date-spec"]
            listed = "', '".join(known)
            raise _RuleSyntaxError(f"missing one of '{listed}'")
        return tree

    def parse_boolean(self) -> _RuleNode:
        """Parse expressions joined by `and` and `or`, which have the same precedence and associate to the left."""
        left = self.parse_term()
        while self.peek() in ("and", "or"):
            operator = self.take()
            if left.kind == "literal":
                raise _RuleSyntaxError(f"unexpected '{left.words[0]}' before '{operator}'")
            right = self.parse_term()
            if right.kind == "literal":
                raise _RuleSyntaxError(f"unexpected '{right.words[0]}' after '{operator}'")
            left = _RuleNode(operator, parts=(left, right))
        return left

    def parse_term(self) -> _RuleNode:
        """Parse one expression, or a rule in parentheses."""
        word = self.take()
        if word == "(":
            inner = self.parse_boolean()
            if self.is_done():
                raise _RuleSyntaxError("missing ')'")
            closing = self.take()
            if closing != ")":
                raise _RuleSyntaxError(f"expecting ')', got '{closing}'")
            return inner
        if word in _PREFIXES:
            return _RuleNode(word, (self.parse_literal(word),))
        if word == "date-spec":
            return _RuleNode(word, values=_parse_date_parts(self.parse_date_words(), word))
        if word in _KEYWORDS:
            raise _RuleSyntaxError(f"unexpected '{word}'")
        if self.peek() == "in_range":
            return self.parse_range(word)
        if self.peek() in _COMPARISONS:
            return self.parse_comparison(word)
        return _RuleNode("literal", (word,))

    def parse_literal(self, after: str) -> str:
        word = self.take()
        if word in _KEYWORDS:
            raise _RuleSyntaxError(f"unexpected '{word}'" + (f" after '{after}'" if after in _PREFIXES else ""))
        return word

    def parse_comparison(self, left: str) -> _RuleNode:
        operator = self.take()
        type_ = self.take() if self.peek() in _TYPES else ""
        value = self.take() if type_ else self.parse_literal(operator)
        if type_ and not _TYPES[type_].match(value):
            raise _RuleSyntaxError(f"invalid {type_} value '{value}'")
        if left == "date" and operator in ("gt", "lt") and not type_:
            if parse_date(value) is None:
                raise _RuleSyntaxError(f"'{value}' is not an ISO 8601 date")
            return _RuleNode("date", (operator, value))
        return _RuleNode("comparison", (left, operator, type_, value))

    def parse_range(self, left: str) -> _RuleNode:
        self.take()
        if left != "date":
            raise _RuleSyntaxError(f"unexpected '{left}' before 'in_range'")
        start = self.parse_literal("in_range")
        if self.is_done():
            raise _RuleSyntaxError("missing 'to'")
        word = self.take()
        if word != "to":
            raise _RuleSyntaxError(f"expecting 'to', got '{word}'")
        if self.peek() == "duration":
            self.take()
            parts = _parse_date_parts(self.parse_date_words(), "duration")
            self.check_date(start)
            return _RuleNode("range", (start,), values=parts)
        end = self.parse_literal("to")
        self.check_date(start)
        self.check_date(end)
        return _RuleNode("range", (start, end))

    def check_date(self, text: str) -> None:
        if parse_date(text) is None:
            raise _RuleSyntaxError(f"invalid date '{text}' in 'in_range ... to'")

    def parse_date_words(self) -> list[str]:
        words: list[str] = []
        if self.is_done():
            raise _RuleSyntaxError("unexpected end of rule")
        while not self.is_done() and self.peek().split("=")[0] in _DATE_PARTS:
            words.append(self.take())
        return words


def _parse_date_parts(words: Sequence[str], keyword: str) -> tuple[tuple[str, str], ...]:
    """The `name=value` options of a date specification or duration; raises _RuleSyntaxError if one is invalid."""
    parts: dict[str, str] = {}
    for word in words:
        name, sign, value = word.partition("=")
        if not sign:
            raise _RuleSyntaxError(f"missing =value after '{word}' in {keyword}")
        if not value:
            raise _RuleSyntaxError(f"missing value after '{word}' in {keyword}")
        parts[name] = value
    if not parts:
        listed = "=', '".join(_DATE_PARTS)
        raise _RuleSyntaxError(f"missing one of '{listed}=' in {keyword}")
    for name, value in parts.items():
        valid = value.isdigit() if keyword == "duration" else _is_spec(name, value)
        if not valid:
            raise _RuleSyntaxError(f"invalid {name} '{value}' in '{keyword}'")
    return tuple(parts.items())


def _is_spec(name: str, value: str) -> bool:
    match = re.match(r"(\d+)(?:-(\d+))?$", value)
    if match is None:
        return False
    low, high = _LIMITS.get(name, (0, 10**9))
    if not low <= int(match[1]) <= high:
        return False
    return match[2] is None or int(match[1]) < int(match[2])


def _tokenize(words: Sequence[str]) -> list[str]:
    """Return the words with parentheses split off as words of their own."""
    tokens: list[str] = []
    for word in words:
        tokens += [part for part in re.split(r"([()])", word) if part] if "(" in word or ")" in word else [word]
    return tokens


def build_rule_element(words: Sequence[str], holder_id: str, id: str, used: set[str]) -> Element:
    """Return the rule that the words describe, as an element without a score; raises PcsError if they are wrong.

    The ids of all its elements are added to `used`.
    """
    typed = " ".join(words)
    if not words:
        raise PcsError("no rule expression was specified")
    try:
        tree = _RuleParser(_tokenize(words)).parse()
    except _RuleSyntaxError as fault:
        raise PcsError(f"'{typed}' is not a valid rule expression: {fault}") from fault
    return _build_rule(tree, id or _reserve_id(f"{holder_id}-rule", used), used)


def _reserve_id(wanted: str, used: set[str]) -> str:
    """Return a free id, which is added to `used`."""
    id = make_unique_id(wanted, used)
    used.add(id)
    return id


def _build_rule(tree: _RuleNode, id: str, used: set[str]) -> Element:
    used.add(id)
    if tree.kind not in ("and", "or"):
        return Element("rule", {"id": id}, (_build_expression(tree, id, used),))
    return Element("rule", {"id": id, "boolean-op": tree.kind}, tuple(_build_children(tree, tree.kind, id, used)))


def _build_children(tree: _RuleNode, operator: str, id: str, used: set[str]) -> list[Element]:
    """Return the child elements for the parts of a rule; parts with the same operator are merged into it."""
    children: list[Element] = []
    for part in tree.parts:
        if part.kind == operator:
            children += _build_children(part, operator, id, used)
        elif part.kind in ("and", "or"):
            inner = _build_rule(part, _reserve_id(f"{id}-rule", used), used)
            children.append(inner.with_attributes({"score": "0"}))
        else:
            children.append(_build_expression(part, id, used))
    return children


def _build_expression(tree: _RuleNode, id: str, used: set[str]) -> Element:
    expression_id = _reserve_id(f"{id}-expr", used)
    if tree.kind in _PREFIXES:
        return Element("expression", {"id": expression_id, "operation": tree.kind, "attribute": tree.words[0]})
    if tree.kind == "comparison":
        attribute, operation, type_, value = tree.words
        typed = {"type": type_} if type_ else {}
        return Element(
            "expression", {"id": expression_id, "operation": operation, "attribute": attribute, **typed, "value": value}
        )
    if tree.kind == "date":
        end = {"start" if tree.words[0] == "gt" else "end": tree.words[1]}
        return Element("date_expression", {"id": expression_id, "operation": tree.words[0], **end})
    if tree.kind == "date-spec":
        spec = Element("date_spec", {"id": _reserve_id(f"{expression_id}-datespec", used), **dict(tree.values)})
        return Element("date_expression", {"id": expression_id, "operation": "date_spec"}, (spec,))
    attributes = {"id": expression_id, "operation": "in_range", "start": tree.words[0]}
    if len(tree.words) > 1:
        return Element("date_expression", {**attributes, "end": tree.words[1]})
    duration = Element("duration", {"id": _reserve_id(f"{expression_id}-duration", used), **dict(tree.values)})
    return Element("date_expression", attributes, (duration,))
