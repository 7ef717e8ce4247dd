"""Tokenizer for command lines, with one token of lookahead.

Here-documents are read at the end of the line that contains their redirection.
"""

import re
from dataclasses import dataclass

from hasim.simulator.linux.shell.syntax_tree import LiteralText, Word
from hasim.simulator.linux.shell.word_parser import (
    IncompleteInputError,
    Parse,
    ShellSyntaxError,
    UnsupportedSyntaxError,
    WordReader,
    read_here_document,
)

_OPERATORS = (
    "&>>", "<<<", "<<-", ";;", "&&", "||", "|&", "&>", ">>", "<<", ">&", "<&", ">|", "<>",
    "\n", ";", "&", "|", "<", ">", "(", ")",
)  # fmt: skip
REDIRECTIONS = frozenset({"<", ">", ">>", ">|", "<>", "<&", ">&", "&>", "&>>", "<<", "<<-", "<<<"})
RESERVED = frozenset(
    {
        *("!", "[[", "case", "do", "done", "elif", "else", "esac", "fi", "for", "function", "if", "in", "then"),
        *("time", "until", "while", "{", "}"),
    }
)


@dataclass(frozen=True, slots=True)
class ShellToken:
    """A shell token: an operator or a word. An empty operator marks the end of the text.

    ``start`` is its position in the text; ``fd`` is the number written before a redirection.
    """

    text: str
    start: int
    word: Word | None = None
    fd: int | None = None

    @property
    def reserved(self) -> str:
        """The text of the token if it is a single unquoted literal, otherwise ""."""
        if self.word is not None and len(self.word) == 1:
            part = self.word[0]
            if isinstance(part, LiteralText) and not part.quoted and part.text in RESERVED:
                return part.text
        return ""


class ShellTokenReader:
    """A tokenizer. The ``parse`` callback parses the commands inside substitutions."""

    def __init__(self, text: str, parse: Parse, place: int = 0) -> None:
        self.text = text
        self.parse = parse
        self.place = place
        self.documents: list[tuple[int, str, bool, bool]] = []
        self.bodies: dict[int, Word] = {}
        self.numbers = 0
        self.token = self._next()

    def _next(self) -> ShellToken:
        self._skip_blanks()
        start = self.place
        if start >= len(self.text):
            self._read_documents()
            return ShellToken("", start)
        number = re.compile(r"\d+(?=[<>])").match(self.text, start)
        if number:
            self.place = number.end()
        if self.text.startswith(";&", start):
            raise UnsupportedSyntaxError(";& in case")
        for operator in _OPERATORS:
            if self.text.startswith(operator, self.place):
                self.place += len(operator)
                if operator == "\n":
                    self._read_documents()
                return ShellToken(operator, start, fd=int(number.group()) if number else None)
        self.place = start
        reader = WordReader(self.text, self.place, self.parse)
        word = reader.read_word()
        self.place = reader.place
        return ShellToken(self.text[start : self.place], start, word)

    def _skip_blanks(self) -> None:
        while self.place < len(self.text):
            if self.text[self.place] in " \t":
                self.place += 1
            elif self.text.startswith("\\\n", self.place):
                self.place += 2
            elif self.text[self.place] == "#":
                end = self.text.find("\n", self.place)
                self.place = len(self.text) if end < 0 else end
            else:
                return

    def advance(self) -> ShellToken:
        """Advance to the next token and return the previous one."""
        token = self.token
        self.token = self._next()
        return token

    def make_syntax_error(self) -> ShellSyntaxError:
        """Return bash's syntax error for the current token."""
        if not self.token.text and self.token.word is None:
            return IncompleteInputError("syntax error: unexpected end of file")
        shown = "newline" if self.token.text == "\n" else self.token.text
        return ShellSyntaxError(f"syntax error near unexpected token `{shown}'")

    def _read_documents(self) -> None:
        """Read the here-documents for the redirections on the line that just ended."""
        for key, delimiter, strip, literal in self.documents:
            text, self.place = read_here_document(self.text, self.place, delimiter, strip)
            reader = WordReader(text, 0, self.parse)
            self.bodies[key] = (LiteralText(text, True),) if literal else reader.read_document()
        self.documents = []

    def _expect(self, reserved: str) -> None:
        if self.token.reserved != reserved:
            raise self.make_syntax_error()
        self.advance()

    def _skip_newlines(self) -> None:
        while self.token.text == "\n" and self.token.word is None:
            self.advance()
