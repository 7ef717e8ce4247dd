"""Parses resource sets of constraints, such as ``a ( b c:start ) [ d e ]``."""

from __future__ import annotations

from collections.abc import Sequence

from hasim.cib import Element
from hasim.tools.crmsh.parser.cursor import StatementSyntaxError, TokenCursor
from hasim.tools.crmsh.parser.tokenizer import Token

_CLOSING = {"(": ")", "[": "]"}
_FLAGS = ("sequential", "require-all")
_TRUE = ("yes", "true", "on", "1")
_FALSE = ("no", "false", "off", "0")
EMPTY_MARK = "_rsc_set_"
"""Marks the following one or two resources as a set; without it they would be read as a constraint without sets."""


def parse_resource_sets(cursor: TokenCursor, words: Sequence[Token], suffix: str) -> list[Element]:
    """Parse the sets in `words`. `suffix` says what may follow a resource after a colon: "role" or "action"."""
    return _ResourceSetParser(cursor, suffix).read(_split_brackets(words))


def _split_brackets(words: Sequence[Token]) -> list[Token]:
    """Return the words with brackets that touch a resource split off."""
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
    """Collects resources into sets; another role or action, or a bracket, begins a new set."""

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
        for candidate in schema.actions if self.suffix == "action" else schema.roles:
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
