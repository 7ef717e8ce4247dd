"""Parse location, colocation, order, and rsc_ticket statements, and resource sets like ``a ( b c:start ) [ d e ]``."""

import re
from collections.abc import Sequence

from hasim.core.cib import Element
from hasim.simulator.tools.crm.language.parser.cursor import StatementSyntaxError, TokenCursor
from hasim.simulator.tools.crm.language.parser.resources import parse_value_and_suffix
from hasim.simulator.tools.crm.language.parser.rules import ROLE, parse_rules
from hasim.simulator.tools.crm.language.parser.scores import SCORE, parse_order_kind, parse_score
from hasim.simulator.tools.crm.language.parser.tokenizer import Token

_CLOSING = {"(": ")", "[": "]"}
_FLAGS = ("sequential", "require-all")
_TRUE = ("yes", "true", "on", "1")
_FALSE = ("no", "false", "off", "0")
EMPTY_MARK = "_rsc_set_"
"""A marker that forces the next one or two resources to be parsed as a set rather than a simple constraint."""


def parse_resource_sets(cursor: TokenCursor, words: Sequence[Token], suffix: str) -> list[Element]:
    """Parse the resource sets in `words`. `suffix` ("role" or "action") names the value that may follow a colon."""
    return _ResourceSetParser(cursor, suffix).read(_split_brackets(words))


def _split_brackets(words: Sequence[Token]) -> list[Token]:
    """Split brackets from the resource names that they are attached to."""
    tokens: list[Token] = []
    for word in words:
        text = word.text
        if len(text) > 1 and text[0] in _CLOSING:
            middle = word.start + 1
            tokens += [Token(text[0], word.start, middle), Token(text[1:], middle, word.end)]
        elif len(text) > 1 and text[-1] in _CLOSING.values():
            middle = max(word.end - 1, word.start)
            tokens += [Token(text[:-1], word.start, middle), Token(text[-1], middle, word.end)]
        else:
            tokens.append(word)
    return tokens


class _ResourceSetParser:
    """Groups resources into sets. A bracket or a different role or action starts a new set."""

    def __init__(self, cursor: TokenCursor, suffix: str) -> None:
        self.cursor = cursor
        self.suffix = suffix
        self.sets: list[Element] = []
        self.members: list[Element] = []
        self.role = ""
        self.opened = ""
        self.sequential = self.require_all = True

    def make_error(self, message: str, word: Token | None = None) -> StatementSyntaxError:
        return StatementSyntaxError(message, self.cursor.words, word, self.suffix)

    def read(self, words: Sequence[Token]) -> list[Element]:
        for word in words:
            if word.text in _CLOSING:
                self.open(word)
            elif word.text in _CLOSING.values():
                self.close(word)
            elif "=" in word.text:
                self.read_flag(word)
            elif word.text != EMPTY_MARK:
                self.read_member(word.text)
        if self.opened:
            raise self.make_error("Unmatched opening bracket", words[-1])
        self.save()
        return self.sets

    def open(self, word: Token) -> None:
        self.save()
        if self.opened:
            raise self.make_error("Cannot nest resource sets", word)
        self.opened = word.text
        self.sequential = False
        self.require_all = word.text != "["

    def close(self, word: Token) -> None:
        if not self.members:
            raise self.make_error("Empty resource set", word)
        self.save()
        if not self.opened:
            raise self.make_error("Unmatched closing bracket", word)
        if word.text != _CLOSING[self.opened]:
            raise self.make_error("Mismatched closing bracket", word)
        self.opened = ""
        self.sequential = self.require_all = True

    def read_flag(self, word: Token) -> None:
        parts = word.text.split("=")
        if len(parts) != 2:
            raise self.make_error(f"Extra = in {word.text}", word)
        if parts[0] not in _FLAGS:
            raise self.make_error("Unknown attribute", word)
        if parts[1].lower() not in (*_TRUE, *_FALSE):
            raise self.make_error(f"Not a boolean: {parts[1]}", word)
        value = parts[1].lower() in _TRUE
        if parts[0] == "sequential":
            self.sequential = value
        else:
            self.require_all = value

    def read_member(self, text: str) -> None:
        resource, colon, typed = text.partition(":")
        role = self.validate_suffix(typed, text) if colon else ""
        if role != self.role:
            self.save()
            self.role = role
        self.members.append(Element("resource_ref", {"id": resource}))

    def validate_suffix(self, typed: str, text: str) -> str:
        schema = self.cursor.context.schema
        if self.suffix == "role":
            typed = self.cursor.context.normalize_role(typed)
        candidates = schema.actions if self.suffix == "action" else schema.roles
        for candidate in candidates:
            if candidate.lower() == typed.lower():
                return candidate
        raise self.make_error(f"Invalid {self.suffix} for {text}")

    def save(self) -> None:
        if not self.members:
            return
        attributes: dict[str, str] = {}
        if not self.require_all:
            attributes["require-all"] = "false"
        if not self.sequential:
            attributes["sequential"] = "false"
        if self.role:
            attributes[self.suffix] = self.role
        self.sets.append(Element("resource_set", attributes, tuple(self.members)))
        self.members = []
        self.role = ""


_PATTERN = re.compile(r"/(.+)/")
_ATTRIBUTE = re.compile(r"\$?([^=]+)=(.*)")
_NODE_ATTRIBUTE = re.compile(r"node-attribute=(.+)", re.I)
_SYMMETRICAL = re.compile(r"symmetrical=(true|false|yes|no|on|off)", re.I)
_LOSS_POLICY = re.compile(r"loss-policy=(stop|demote|fence|freeze)", re.I)


def parse_location(cursor: TokenCursor) -> Element:
    """Parse ``location ID {RSC | /REGEX/ | { RSC... }} [role=R] {SCORE: NODE | rule...}``."""
    attributes = {"id": cursor.take_identifier()}
    children: list[Element] = []
    pattern = cursor.accept(_PATTERN)
    if pattern is not None:
        attributes["rsc-pattern"] = pattern[1]
    elif cursor.accept_word("{"):
        children += _parse_braced(cursor)
    else:
        attributes["rsc"] = cursor.take_resource()
    while match := cursor.accept(_ATTRIBUTE):
        attributes[match[1]] = cursor.context.normalize_role(match[2]) if match[1] == "role" else match[2]
    score = cursor.accept(SCORE)
    if score is not None:
        attributes |= parse_score(score[1])
        attributes["node"] = cursor.take_identifier()
        role = cursor.accept(ROLE)
        if role is not None:
            attributes["role"] = cursor.context.normalize_role(role[1])
        return Element("rsc_location", attributes, tuple(children))
    rules = parse_rules(cursor)
    if not rules:
        raise cursor.make_error("expected <score>: <node> or <rule> [<rule> ...]")
    return Element("rsc_location", attributes, (*children, *rules))


def _parse_braced(cursor: TokenCursor) -> list[Element]:
    words = []
    while cursor.remaining and cursor.next != "}":
        words.append(cursor.words[cursor.position])
        cursor.take()
    if not cursor.accept_word("}"):
        raise cursor.make_error("Expected }")
    if not words:
        raise cursor.make_error("Empty resource set")
    return parse_resource_sets(cursor, words, "role")


def parse_colocation(cursor: TokenCursor) -> Element:
    """Parse ``colocation ID SCORE: RSC[:ROLE] WITH[:ROLE] [node-attribute=A]``, or sets."""
    attributes = {"id": cursor.take_identifier()}
    attributes |= parse_score(cursor.expect(SCORE, "Expected <score>:")[1])
    node_attribute = cursor.take_last(_NODE_ATTRIBUTE)
    if node_attribute is not None:
        attributes["node-attribute"] = node_attribute[1].lower()
    return _parse_related(cursor, "rsc_colocation", attributes, "role", ("rsc", "with-rsc"))


def parse_order(cursor: TokenCursor) -> Element:
    """Parse ``order ID [KIND:|SCORE:] FIRST[:ACTION] THEN[:ACTION] [symmetrical=B]``, or sets."""
    attributes = {"id": cursor.take_identifier()}
    score = cursor.accept(SCORE)
    if score is not None:
        attributes |= parse_order_kind(cursor, score[1])
    symmetrical = cursor.take_last(_SYMMETRICAL)
    if symmetrical is not None:
        attributes["symmetrical"] = "true" if symmetrical[1].lower() in ("true", "yes", "on") else "false"
    return _parse_related(cursor, "rsc_order", attributes, "action", ("first", "then"))


def parse_ticket(cursor: TokenCursor) -> Element:
    """Parse ``rsc_ticket ID TICKET: RSC[:ROLE]... [loss-policy=P]``."""
    attributes = {"id": cursor.take_identifier()}
    attributes["ticket"] = cursor.expect(SCORE, "Expected <ticket-id>:")[1]
    policy = cursor.take_last(_LOSS_POLICY)
    if policy is not None:
        attributes["loss-policy"] = policy[1]
    return _parse_related(cursor, "rsc_ticket", attributes, "role", ("rsc",))


def _parse_related(
    cursor: TokenCursor, tag: str, attributes: dict[str, str], suffix: str, names: tuple[str, ...]
) -> Element:
    """Parse a simple constraint if one word remains for each of `names`. Otherwise, parse resource sets."""
    if cursor.remaining == len(names):
        for name in names:
            attributes |= _parse_member(cursor, name, suffix)
        return Element(tag, attributes)
    sets = parse_resource_sets(cursor, cursor.take_rest(), suffix)
    if not sets:
        raise cursor.make_error(f"Expected {' '.join([f'<rsc>[:<{suffix}>]'] * len(names))} | resource_sets")
    return Element(tag, attributes, tuple(sets))


def _parse_member(cursor: TokenCursor, name: str, suffix: str) -> dict[str, str]:
    resource, typed = parse_value_and_suffix(cursor)
    if not typed:
        return {name: resource}
    if suffix == "role":
        typed = cursor.context.normalize_role(typed)
    schema = cursor.context.schema
    candidates = schema.actions if suffix == "action" else schema.roles
    for candidate in candidates:
        if candidate.lower() == typed.lower():
            return {name: resource, f"{name}-{suffix}": candidate}
    if typed.isdecimal():
        return {name: resource, f"{name}-instance": typed}
    raise cursor.make_error(f"Invalid {suffix} '{typed}' for '{resource}'")
