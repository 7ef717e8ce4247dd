"""Parses the rule of a set of defaults: expressions joined by `and`, `or` and parentheses.

Both operators have the same precedence and associate to the left. If an expression can be parsed in several ways, the
longest one is taken. An error is reported at the furthest position that any of them reached.
"""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import dataclass

_COMPARISONS = ("lte", "lt", "gte", "gt", "eq", "ne")
_TYPES = ("integer", "number", "string", "version")
_WORD = re.compile(r"[^\s()]+")
_AGENT = re.compile(r"([^\s:()]+)?:([^\s:()]+)?:([^\s:()]+)?")
_PART = re.compile(r"([^=\s()]+)=\s*([^\s()]+)")
_INTERVAL = re.compile(r"=\s*([0-9]+(?:[A-Za-z]+)?)")


class RuleSyntaxError(Exception):
    """The text is not a valid rule; `at` is the position of the error, counted from 0."""

    def __init__(self, at: int) -> None:
        super().__init__(at)
        self.at = at


@dataclass(frozen=True, slots=True)
class RuleNode:
    """A part of a parsed rule: its kind, its words (empty if left out), inner parts and `name=value` pairs."""

    kind: str
    words: tuple[str, ...] = ()
    parts: tuple[RuleNode, ...] = ()
    pairs: tuple[tuple[str, str], ...] = ()


def parse_defaults_rule(text: str) -> RuleNode:
    """Parse a rule; the result has the kind `and` or `or`. Raises RuleSyntaxError."""
    reader = _RuleParser(text)
    part = reader.parse_boolean()
    if not reader.is_done():
        raise RuleSyntaxError(reader.at)
    return part if part.kind in ("and", "or") else RuleNode("and", parts=(part,))


class _RuleParser:
    """The position in the text, and methods that parse from there; they raise RuleSyntaxError."""

    def __init__(self, text: str) -> None:
        self.text = text
        self.at = 0

    def skip(self) -> None:
        while self.text[self.at : self.at + 1].isspace():
            self.at += 1

    def is_done(self) -> bool:
        self.skip()
        return self.at >= len(self.text)

    def take(self, pattern: re.Pattern[str]) -> re.Match[str]:
        self.skip()
        return self.take_here(pattern)

    def take_here(self, pattern: re.Pattern[str]) -> re.Match[str]:
        match = pattern.match(self.text, self.at)
        if match is None:
            raise RuleSyntaxError(self.at)
        self.at = match.end()
        return match

    def take_word(self) -> str:
        return self.take(_WORD)[0]

    def take_keyword(self, *words: str) -> str:
        """Read one of these words, in any case, and return it in lower case.

        No letter, digit, `_` or `$` may follow it.
        """
        self.skip()
        for word in words:
            end = self.at + len(word)
            after = self.text[end : end + 1]
            if self.text[self.at : end].lower() == word and not (after.isalnum() or (after and after in "_$")):
                self.at = end
                return word
        raise RuleSyntaxError(self.at)

    def accept_keyword(self, *words: str) -> str:
        """Like `take_keyword`, but empty if none of the words follows."""
        start = self.at
        try:
            return self.take_keyword(*words)
        except RuleSyntaxError:
            self.at = start
            return ""

    def parse_boolean(self) -> RuleNode:
        """Parse expressions joined by `and` and `or`."""
        left, operator = self.parse_term(), ""
        stacked: list[RuleNode] = []
        while True:
            self.skip()
            start = self.at
            try:
                next_operator = self.take_keyword("and", "or")
                right = self.parse_term()
            except RuleSyntaxError:
                self.at = start
                break
            if operator not in ("", next_operator):
                left, stacked = RuleNode(operator, parts=(left, *stacked)), []
            operator = next_operator
            stacked.append(right)
        return RuleNode(operator, parts=(left, *stacked)) if stacked else left

    def parse_term(self) -> RuleNode:
        """Parse one expression, in the way that reads furthest, or a rule in parentheses."""
        self.skip()
        start, best, end, furthest = self.at, None, -1, self.at
        for reading in _READINGS:
            self.at = start
            try:
                part = reading(self)
            except RuleSyntaxError as error:
                furthest = max(furthest, error.at)
            else:
                best, end = (part, self.at) if self.at > end else (best, end)
        if best is not None:
            self.at = end
            return best
        self.at = start
        if not self.text.startswith("(", start):
            raise RuleSyntaxError(furthest)
        self.at += 1
        inner = self.parse_boolean()
        self.skip()
        if not self.text.startswith(")", self.at):
            raise RuleSyntaxError(self.at)
        self.at += 1
        return inner


def _parse_date(reader: _RuleParser) -> RuleNode:
    reader.take_keyword("date")
    return RuleNode("date", (reader.take_keyword("gt", "lt"), reader.take_word()))


def _parse_range(reader: _RuleParser) -> RuleNode:
    reader.take_keyword("date")
    reader.take_keyword("in_range")
    start, first = reader.at, ""
    try:
        first = reader.take_word()
        after = reader.at
        reader.take_keyword("to")
        reader.at = after
    except RuleSyntaxError:
        reader.at, first = start, ""
    reader.take_keyword("to")
    start = reader.at
    if reader.accept_keyword("duration"):
        try:
            return RuleNode("range", (first, ""), pairs=_parse_pairs(reader))
        except RuleSyntaxError:
            reader.at = start
    return RuleNode("range", (first, reader.take_word()))


def _parse_date_spec(reader: _RuleParser) -> RuleNode:
    reader.take_keyword("date-spec")
    return RuleNode("date-spec", pairs=_parse_pairs(reader))


def _parse_pairs(reader: _RuleParser) -> tuple[tuple[str, str], ...]:
    pairs: list[tuple[str, str]] = []
    while True:
        reader.skip()
        match = _PART.match(reader.text, reader.at)
        if match is None:
            break
        reader.at = match.end()
        pairs.append((match[1], match[2]))
    if not pairs:
        reader.take(re.compile(r"[^=\s()]+"))
        raise RuleSyntaxError(reader.at)
    return tuple(pairs)


def _parse_defined(reader: _RuleParser) -> RuleNode:
    operator = reader.take_keyword("defined", "not_defined")
    return RuleNode("attribute", (operator, reader.take_word(), "", ""))


def _parse_comparison(reader: _RuleParser) -> RuleNode:
    attribute = reader.take_word()
    operator = reader.take_keyword(*_COMPARISONS)
    type_ = reader.accept_keyword(*_TYPES)
    return RuleNode("attribute", (operator, attribute, type_, reader.take_word()))


def _parse_resource(reader: _RuleParser) -> RuleNode:
    reader.take_keyword("resource")
    match = reader.take(_AGENT)
    return RuleNode("resource", tuple(group or "" for group in match.groups()))


def _parse_operation(reader: _RuleParser) -> RuleNode:
    reader.take_keyword("op")
    name, start = reader.take_word(), reader.at
    if reader.accept_keyword("interval"):
        try:
            return RuleNode("op", (name, reader.take_here(_INTERVAL)[1]))
        except RuleSyntaxError:
            reader.at = start
    return RuleNode("op", (name, ""))


_READINGS: tuple[Callable[[_RuleParser], RuleNode], ...] = (
    _parse_date,
    _parse_range,
    _parse_date_spec,
    _parse_defined,
    _parse_comparison,
    _parse_resource,
    _parse_operation,
)
