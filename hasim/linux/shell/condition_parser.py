"""Parser for conditions inside ``[[ ]]``, with ``!``, ``&&``, ``||`` and parentheses."""

from __future__ import annotations

from hasim.linux.execution_budget import enter_nested
from hasim.linux.shell.conditions import BINARY, UNARY
from hasim.linux.shell.syntax_tree import CompoundCondition, Condition, LiteralText, SimpleCondition, Word
from hasim.linux.shell.tokens import ShellTokenReader
from hasim.linux.shell.word_parser import WordReader


class ConditionParser(ShellTokenReader):
    """A recursive-descent parser for conditions."""

    def parse_or(self) -> Condition:
        """Parse a whole condition: parts joined by ``||``."""
        parts = [self._both()]
        while self._operator("||"):
            parts.append(self._both())
        return parts[0] if len(parts) == 1 else CompoundCondition("||", tuple(parts))

    def _both(self) -> Condition:
        parts = [self._negation()]
        while self._operator("&&"):
            parts.append(self._negation())
        return parts[0] if len(parts) == 1 else CompoundCondition("&&", tuple(parts))

    def _operator(self, text: str) -> bool:
        matched = self.token.word is None and self.token.text == text
        if matched:
            self.advance()
            self._skip_newlines()
        return matched

    def _negation(self) -> Condition:
        with enter_nested():
            return self._one()

    def _one(self) -> Condition:
        if self.token.reserved == "!":
            self.advance()
            return CompoundCondition("!", (self._negation(),))
        if self._operator("("):
            inner = self.parse_or()
            if not self._operator(")"):
                raise self.make_syntax_error()
            return inner
        return self._primary()

    def _primary(self) -> Condition:
        first = self._operand()
        operator = _plain(first)
        if operator in UNARY and self.token.word is not None and self.token.text != "]]":
            return SimpleCondition(operator, (self._operand(),))
        text = self.token.text
        if text == "=~":
            return SimpleCondition("=~", (first, self._expression_word()))
        if text in BINARY:
            self.advance()
            return SimpleCondition(text, (first, self._operand()))
        return SimpleCondition("", (first,))

    def _operand(self) -> Word:
        word = self.token.word
        if word is None or self.token.text == "]]":
            raise self.make_syntax_error()
        self.advance()
        return word

    def _expression_word(self) -> Word:
        """Read the regular expression after ``=~``, in which parentheses and ``|`` are not operators of the shell."""
        self._skip_blanks()
        reader = WordReader(self.text, self.place, self.parse)
        word = reader.read_word(frozenset(" \t\n"))
        self.place = reader.place
        self.token = self._next()
        return word


def _plain(word: Word) -> str:
    """Return a word's text if it is one unquoted literal, else ""."""
    part = word[0] if len(word) == 1 else None
    return part.text if isinstance(part, LiteralText) and not part.quoted else ""
