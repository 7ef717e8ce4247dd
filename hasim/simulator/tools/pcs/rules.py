"""Parse the rules of pcs commands, and build their elements.

A rule consists of expressions joined by ``and``, ``or`` and parentheses. pcs reads the expressions of location
constraints and of defaults with different grammars and reports different errors, so each has a subclass of the parser.
"""

import re
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass

from hasim.core.cib import Element
from hasim.core.cib.dates import parse_date
from hasim.simulator.tools.pcs.errors import PcsError
from hasim.simulator.tools.pcs.ids import make_unique_id, sanitize_id

Pairs = tuple[tuple[str, str], ...]

TYPE_PATTERNS = {
    "string": re.compile(r"(?s).*"),
    "integer": re.compile(r"[-+]?\d+"),
    "number": re.compile(r"[-+]?(\d+|\d*\.\d+|\d+\.\d*)([eE][+-]?\d+)?"),
    "version": re.compile(r"\d+(\.\d+)*"),
}
_OPERATORS = ("and", "or")
_COMPARISONS = ("eq", "ne", "lt", "gt", "lte", "gte")
_PREFIXES = ("defined", "not_defined")
_KEYWORDS = (*_OPERATORS, *_COMPARISONS, *_PREFIXES, *TYPE_PATTERNS, "in_range", "to", "date-spec", "duration", *"()")
_DATE_PARTS = ("hours", "monthdays", "weekdays", "yeardays", "months", "weeks", "years", "weekyears", "moon")
_LIMITS = {"hours": (0, 23), "monthdays": (0, 31), "weekdays": (1, 7), "yeardays": (1, 366), "months": (1, 12)}
_LIMITS |= {"weeks": (1, 53), "weekyears": (1, 53), "moon": (0, 7)}
_DATE_PART_TAGS = {"date_spec": ("date_spec", "datespec"), "in_range": ("duration", "duration")}
"""Maps each date operation to the tag and ID suffix of the element that holds the date parts."""


class RuleSyntaxError(Exception):
    """Raised for an invalid rule. Location rules set a message, and defaults rules set the error offset `at`."""

    def __init__(self, message: str = "", at: int = 0) -> None:
        super().__init__(message)
        self.at = at


@dataclass(frozen=True, slots=True)
class RuleNode:
    """A parsed rule or expression, with the tag and the attributes of its element."""

    tag: str
    attributes: dict[str, str]
    children: tuple[RuleNode, ...] = ()
    date_parts: Pairs = ()

    def walk(self) -> Iterator[RuleNode]:
        """Yield this node and its descendants."""
        yield self
        for child in self.children:
            yield from child.walk()


def _join(operator: str, *children: RuleNode) -> RuleNode:
    return RuleNode("rule", {"boolean-op": operator}, children)


def _make_date(operation: str, start: str = "", end: str = "", date_parts: Pairs = ()) -> RuleNode:
    dates = {name: date for name, date in (("start", start), ("end", end)) if date}
    return RuleNode("date_expression", {"operation": operation, **dates}, date_parts=date_parts)


def _make_date_comparison(operation: str, date: str) -> RuleNode:
    return _make_date(operation, start=date) if operation == "gt" else _make_date(operation, end=date)


class _RuleParser(ABC):
    """A recursive-descent parser; `at` is its position in the input. Its methods raise RuleSyntaxError."""

    at = 0

    @abstractmethod
    def parse_term(self) -> RuleNode:
        """Parse one expression, or a rule in parentheses."""

    @abstractmethod
    def parse_next(self, left: RuleNode) -> tuple[str, RuleNode] | None:
        """Parse an operator and its right operand, or return None if the rule ends."""

    def parse_boolean(self) -> RuleNode:
        """Parse terms joined by ``and`` and ``or``, which have the same precedence and associate to the left."""
        left, previous = self.parse_term(), ""
        while following := self.parse_next(left):
            operator, right = following
            left, previous = _join(operator, *(left.children if operator == previous else [left]), right), operator
        return left


class _LocationRuleParser(_RuleParser):
    """A word-based parser that stops at the first error. A word that is not an expression gets the tag "literal"."""

    def __init__(self, words: Sequence[str]) -> None:
        self.words = [token for word in words for token in re.findall(r"[()]|[^()]+", word) or [word]]

    def peek(self) -> str | None:
        return self.words[self.at] if self.at < len(self.words) else None

    def take(self) -> str:
        if (word := self.peek()) is None:
            raise RuleSyntaxError("unexpected end of rule")
        self.at += 1
        return word

    def take_literal(self, context: str = "") -> str:
        if (word := self.take()) in _KEYWORDS:
            raise RuleSyntaxError(f"unexpected '{word}'{context}")
        return word

    def expect(self, expected: str) -> None:
        if self.peek() is None:
            raise RuleSyntaxError(f"missing '{expected}'")
        if (word := self.take()) != expected:
            raise RuleSyntaxError(f"expecting '{expected}', got '{word}'")

    def parse(self) -> RuleNode:
        tree = self.parse_boolean()
        if self.peek() is not None:
            raise RuleSyntaxError(f"unexpected '{self.peek()}'")
        if tree.tag == "literal":
            listed = "', '".join([*_COMPARISONS, "in_range", *_PREFIXES, "date-spec"])
            raise RuleSyntaxError(f"missing one of '{listed}'")
        return _flatten(tree) if tree.tag == "rule" else RuleNode("rule", {}, (tree,))

    def parse_next(self, left: RuleNode) -> tuple[str, RuleNode] | None:
        if self.peek() not in _OPERATORS:
            return None
        operator = self.take()
        if left.tag == "literal":
            raise RuleSyntaxError(f"unexpected '{left.attributes['word']}' before '{operator}'")
        if (right := self.parse_term()).tag == "literal":
            raise RuleSyntaxError(f"unexpected '{right.attributes['word']}' after '{operator}'")
        return operator, right

    def parse_term(self) -> RuleNode:
        word = self.take() if self.peek() in ("(", *_PREFIXES, "date-spec") else self.take_literal()
        if word == "(":
            inner = self.parse_boolean()
            self.expect(")")
            return inner
        if word in _PREFIXES:
            return RuleNode("expression", {"operation": word, "attribute": self.take_literal(f" after '{word}'")})
        if word == "date-spec":
            return _make_date("date_spec", date_parts=self.parse_date_parts(word))
        if self.peek() == "in_range":
            return self.parse_range(word)
        return self.parse_comparison(word) if self.peek() in _COMPARISONS else RuleNode("literal", {"word": word})

    def parse_comparison(self, left: str) -> RuleNode:
        attributes = {"operation": (operation := self.take()), "attribute": left}
        if self.peek() in TYPE_PATTERNS:
            type_, value = self.take(), self.take()
            if not TYPE_PATTERNS[type_].fullmatch(value.removesuffix("\n")):
                raise RuleSyntaxError(f"invalid {type_} value '{value}'")
            return RuleNode("expression", {**attributes, "type": type_, "value": value})
        value = self.take_literal()
        if left != "date" or operation not in ("gt", "lt"):
            return RuleNode("expression", {**attributes, "value": value})
        if parse_date(value) is None:
            raise RuleSyntaxError(f"'{value}' is not an ISO 8601 date")
        return _make_date_comparison(operation, value)

    def parse_range(self, left: str) -> RuleNode:
        self.take()
        if left != "date":
            raise RuleSyntaxError(f"unexpected '{left}' before 'in_range'")
        dates = [self.take_literal()]
        self.expect("to")
        date_parts = self.parse_date_parts(self.take()) if self.peek() == "duration" else ()
        dates += [] if date_parts else [self.take_literal()]
        for date in dates:
            if parse_date(date) is None:
                raise RuleSyntaxError(f"invalid date '{date}' in 'in_range ... to'")
        return _make_date("in_range", dates[0], "" if date_parts else dates[1], date_parts)

    def parse_date_parts(self, keyword: str) -> Pairs:
        if self.peek() is None:
            raise RuleSyntaxError("unexpected end of rule")
        parts: dict[str, str] = {}
        while (self.peek() or "").partition("=")[0] in _DATE_PARTS:
            name, sign, value = (word := self.take()).partition("=")
            if not value:
                raise RuleSyntaxError(f"missing {'value' if sign else '=value'} after '{word}' in {keyword}")
            parts[name] = value
        if not parts:
            listed = "=', '".join(_DATE_PARTS)
            raise RuleSyntaxError(f"missing one of '{listed}=' in {keyword}")
        for name, value in parts.items():
            numbers, (low, high) = parse_date_range(value), _LIMITS.get(name, (0, 10**9))
            if not (value.isdecimal() if keyword == "duration" else numbers and low <= numbers[0] <= high):
                raise RuleSyntaxError(f"invalid {name} '{value}' in '{keyword}'")
        return tuple(parts.items())


def _flatten(rule: RuleNode) -> RuleNode:
    """Merge each nested rule into its parent if they have the same operator."""
    children: list[RuleNode] = []
    for child in map(_flatten, rule.children):
        children += child.children if child.attributes == rule.attributes else [child]
    return RuleNode(rule.tag, rule.attributes, tuple(children), rule.date_parts)


class _DefaultsRuleParser(_RuleParser):
    """A character-based backtracking parser. It prefers the longest match and reports the rightmost error."""

    def __init__(self, text: str) -> None:
        self.text = text

    def skip_space(self) -> int:
        self.at = len(self.text) - len(self.text[self.at :].lstrip())
        return self.at

    def take(self, pattern: str = r"[^\s()]+") -> re.Match[str]:
        match = re.compile(pattern).match(self.text, self.skip_space())
        if match is None:
            raise RuleSyntaxError(at=self.at)
        self.at = match.end()
        return match

    def take_keyword(self, *words: str) -> str:
        return self.take(rf"(?ai:{'|'.join(words)})(?![\w$])")[0].lower()

    def attempt[T](self, parse: Callable[[], T]) -> T | None:
        """Return the result of `parse`, or None without consuming input if it fails."""
        start = self.at
        try:
            return parse()
        except RuleSyntaxError:
            self.at = start
            return None

    def parse(self) -> RuleNode:
        tree = self.parse_boolean()
        self.take(r"\Z")
        return tree if tree.tag == "rule" else _join("and", tree)

    def parse_next(self, left: RuleNode) -> tuple[str, RuleNode] | None:
        return self.attempt(lambda: (self.take_keyword(*_OPERATORS), self.parse_term()))

    def parse_term(self) -> RuleNode:
        start = furthest = self.skip_space()
        if self.attempt(lambda: self.take(r"\(")):
            inner = self.parse_boolean()
            self.take(r"\)")
            return inner
        readings: dict[int, RuleNode] = {}
        dates = (self.parse_date, self.parse_range, self.parse_date_spec)
        for parse in (*dates, self.parse_defined, self.parse_comparison, self.parse_resource, self.parse_operation):
            self.at = start
            try:
                node = parse()
                readings.setdefault(self.at, node)
            except RuleSyntaxError as error:
                furthest = max(furthest, error.at)
        if not readings:
            raise RuleSyntaxError(at=furthest)
        self.at = max(readings)
        return readings[self.at]

    def parse_date(self) -> RuleNode:
        self.take_keyword("date")
        return _make_date_comparison(self.take_keyword("gt", "lt"), self.take()[0])

    def parse_range(self) -> RuleNode:
        self.take_keyword("date")
        self.take_keyword("in_range")
        start, _ = self.attempt(lambda: (self.take()[0], self.take_keyword("to"))) or ("", self.take_keyword("to"))
        if duration := self.attempt(lambda: self.parse_date_parts("duration")):
            return _make_date("in_range", start, date_parts=duration)
        return _make_date("in_range", start, self.take()[0])

    def parse_date_spec(self) -> RuleNode:
        return _make_date("date_spec", date_parts=self.parse_date_parts("date-spec"))

    def parse_date_parts(self, keyword: str) -> Pairs:
        self.take_keyword(keyword)
        parts = []
        while match := self.attempt(lambda: self.take(r"([^=\s()]+)=\s*([^\s()]+)")):
            parts.append((match[1], match[2]))
        if not parts:
            raise RuleSyntaxError(at=self.take(r"[^=\s()]+").end())
        self.skip_space()
        return tuple(parts)

    def parse_defined(self) -> RuleNode:
        operation = self.take_keyword(*_PREFIXES)
        return RuleNode("expression", {"attribute": self.take()[0], "operation": operation})

    def parse_comparison(self) -> RuleNode:
        attributes = {"attribute": self.take()[0], "operation": self.take_keyword(*_COMPARISONS)}
        type_ = self.attempt(lambda: self.take_keyword(*TYPE_PATTERNS))
        return RuleNode("expression", {**attributes, "value": self.take()[0], **({"type": type_} if type_ else {})})

    def parse_resource(self) -> RuleNode:
        self.take_keyword("resource")
        match = self.take(r"(?P<class>[^\s:()]*):(?P<provider>[^\s:()]*):(?P<type>[^\s:()]*)")
        return RuleNode("rsc_expression", {name: value for name, value in match.groupdict().items() if value})

    def parse_operation(self) -> RuleNode:
        self.take_keyword("op")
        name, interval = self.take()[0], self.attempt(lambda: self.take(r"(?ai:interval)=\s*([0-9]+[A-Za-z]*)"))
        return RuleNode("op_expression", {"name": name, **({"interval": interval[1]} if interval else {})})


def parse_date_range(value: str) -> list[int]:
    """Parse ``N`` or an ascending range ``N-M`` into a list of numbers, which is empty for an invalid value."""
    numbers = list(map(int, value.split("-"))) if re.fullmatch(r"\d+(-\d+)?", value) else []
    return numbers if len(numbers) < 2 or numbers[0] < numbers[1] else []


def parse_defaults_rule(text: str) -> RuleNode:
    """Parse the rule of a set of defaults, without checking its values. Raises RuleSyntaxError."""
    return _DefaultsRuleParser(text).parse()


def build_defaults_rule(rule: RuleNode, parent_id: str, used: set[str]) -> Element:
    """Return the element of a rule for an attribute set. Its ids are added to `used`."""
    return _build_element(rule, f"{parent_id}-rule", used, sanitize_id).with_attributes({"score": "INFINITY"})


def build_location_rule(words: Sequence[str], id: str, used: set[str]) -> Element:
    """Build a location rule element without a score, and add its IDs to `used`. Raises PcsError."""
    if not words:
        raise PcsError("no rule expression was specified")
    try:
        return _build_element(_LocationRuleParser(words).parse(), id, used, str)
    except RuleSyntaxError as error:
        raise PcsError(f"'{' '.join(words)}' is not a valid rule expression: {error}") from error


def _build_element(node: RuleNode, wanted_id: str, used: set[str], sanitize: Callable[[str], str]) -> Element:
    used.add(id := make_unique_id(sanitize(wanted_id), used))
    children = []
    for child in node.children:
        element = _build_element(child, f"{id}-{_get_id_suffix(child)}", used, sanitize)
        children.append(element.with_attributes({"score": "0"}) if child.tag == "rule" else element)
    if node.date_parts:
        tag, suffix = _DATE_PART_TAGS[node.attributes["operation"]]
        children.append(_build_element(RuleNode(tag, dict(node.date_parts)), f"{id}-{suffix}", used, sanitize))
    return Element(node.tag, {"id": id, **node.attributes}, tuple(children))


def _get_id_suffix(node: RuleNode) -> str:
    if node.tag == "rsc_expression":
        return f"rsc-{'-'.join(node.attributes.values())}"
    if node.tag == "op_expression":
        return f"op-{node.attributes['name']}"
    return "rule" if node.tag == "rule" else "expr"
