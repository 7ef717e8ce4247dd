"""Parser for one shell word: quotes, escapes, and ``$`` and backquote expansions."""

import re
from collections.abc import Callable

from hasim.simulator.linux.shell import syntax_tree
from hasim.util.execution_budget import enter_nested

_ENDS = frozenset(" \t\n;&|<>()")
_NAME = re.compile(r"[A-Za-z_]\w*|[0-9?$#@*!-]")
_BRACED = re.compile(r"[A-Za-z_]\w*|[0-9]+|[?$#@*!-]")
_INDIRECT = re.compile(r"!(\w+)(\}?)")
_LITERAL_IN_QUOTES = re.compile(r"""'|\\[^$`"\\}\n]""")
_PARAMETER_OPERATORS = (
    ":-",
    ":=",
    ":+",
    ":?",
    "##",
    "%%",
    "//",
    "-",
    "=",
    "+",
    "?",
    "#",
    "%",
    "/",
    "^^",
    ",,",
    "^",
    ",",
    ":",
)
_ANSI = {"n": "\n", "t": "\t", "r": "\r", "a": "\a", "b": "\b", "e": "\x1b", "\\": "\\", "'": "'", '"': '"'}


Parse = Callable[[str, int, bool], tuple[syntax_tree.CommandList, int]]
"""A function that parses commands from a start position and returns them with their end position.

Parsing ends at the end of the text or, if the third argument is true, at the closing parenthesis.
"""


class ShellSyntaxError(Exception):
    """A line that bash would reject. The message is bash's error text without the program name."""


class IncompleteInputError(ShellSyntaxError):
    """A line that ends inside a quote or a compound command, so that more lines could complete it."""


class UnsupportedSyntaxError(Exception):
    """Raised for a shell feature that is not simulated. The message names the feature."""


def make_unmatched_error(quote: str) -> ShellSyntaxError:
    return IncompleteInputError(f"unexpected EOF while looking for matching `{quote}'")


class WordReader:
    """A parser for the word at position ``place`` in ``text``. The ``parse`` callback parses substituted commands."""

    def __init__(self, text: str, place: int, parse: Parse) -> None:
        self.text = text
        self.place = place
        self.parse = parse

    def read_word(self, ends: frozenset[str] = _ENDS) -> syntax_tree.Word:
        """Read the word at the current position, up to a character in ``ends``."""
        parts: list[syntax_tree.Part] = []
        while self.place < len(self.text) and self.text[self.place] not in ends:
            parts += self._read_piece()
        return _merge_literals(parts)

    def read_document(self) -> syntax_tree.Word:
        """Read the whole text as a here-document body, in which expansions apply and quotes are literal."""
        return _merge_literals(self._read_quoted_parts(None))

    def _read_piece(self) -> list[syntax_tree.Part]:
        char = self.text[self.place]
        if char == "'":
            return [self._read_single_quoted()]
        if char == '"':
            self.place += 1
            return self._read_quoted_parts('"') or [syntax_tree.LiteralText("", True)]
        if char == "\\":
            return self._escape()
        if char == "$":
            return self._read_dollar(False)
        if char == "`":
            return [self._read_backquotes(False)]
        self.place += 1
        return [syntax_tree.LiteralText(char)]

    def _read_single_quoted(self) -> syntax_tree.LiteralText:
        end = self.text.find("'", self.place + 1)
        if end < 0:
            raise make_unmatched_error("'")
        text, self.place = self.text[self.place + 1 : end], end + 1
        return syntax_tree.LiteralText(text, True)

    def _escape(self) -> list[syntax_tree.Part]:
        following = self.text[self.place + 1 : self.place + 2]
        self.place += 2
        return [] if following == "\n" else [syntax_tree.LiteralText(following or "\\", True)]

    def _read_quoted_parts(self, quote: str | None) -> list[syntax_tree.Part]:
        """Read up to the closing double quote. If ``quote`` is None, read all remaining text as in a here-document."""
        parts: list[syntax_tree.Part] = []
        while self.place < len(self.text):
            char = self.text[self.place]
            if char == quote:
                self.place += 1
                return parts
            if char == "\\" and self.text[self.place + 1 : self.place + 2] in (*"$`\\\n", quote):
                following = self.text[self.place + 1]
                self.place += 2
                if following != "\n":
                    parts.append(syntax_tree.LiteralText(following, True))
            elif char == "$":
                parts += self._read_dollar(True)
            elif char == "`":
                parts.append(self._read_backquotes(True))
            else:
                parts.append(syntax_tree.LiteralText(char, True))
                self.place += 1
        if quote is not None:
            raise make_unmatched_error(quote)
        return parts

    @enter_nested()
    def _read_dollar(self, quoted: bool) -> list[syntax_tree.Part]:
        start = self.place
        rest = self.text[start + 1 : start + 3]
        if rest.startswith("(("):
            end = find_arithmetic_end(self.text, start + 3)
            if end is not None:
                inner = WordReader(self.text[start + 3 : end], 0, self.parse).read_document()
                self.place = end + 2
                return [syntax_tree.ArithmeticExpansion(inner, quoted)]
        if rest.startswith("("):
            return [self._read_substitution(quoted)]
        if rest.startswith("{"):
            return [self._read_braced(quoted)]
        if rest.startswith("'") and not quoted:
            self.place += 1
            return [self._read_ansi_c_string()]
        if rest.startswith('"') and not quoted:
            self.place += 2
            return self._read_quoted_parts('"')
        name = _NAME.match(self.text, start + 1)
        if name is None:
            self.place += 1
            return [syntax_tree.LiteralText("$", quoted)]
        self.place = name.end()
        return [syntax_tree.ParameterExpansion(name.group(), quoted)]

    def _read_substitution(self, quoted: bool) -> syntax_tree.CommandSubstitution:
        body, self.place = self.parse(self.text, self.place + 2, True)
        return syntax_tree.CommandSubstitution(body, quoted)

    def _read_backquotes(self, quoted: bool) -> syntax_tree.CommandSubstitution:
        match = re.compile(r"(?:[^`\\]|\\.)*", re.DOTALL).match(self.text, self.place + 1)
        end = match.end() if match else self.place
        if end >= len(self.text):
            raise make_unmatched_error("`")
        body = re.sub(r'\\([$`\\"])' if quoted else r"\\([$`\\])", r"\1", self.text[self.place + 1 : end])
        self.place = end + 1
        return syntax_tree.CommandSubstitution(self.parse(body, 0, False)[0], quoted)

    def _read_braced(self, quoted: bool) -> syntax_tree.ParameterExpansion:
        start = self.place
        self.place += 2
        if indirect := _INDIRECT.match(self.text, self.place):
            if not indirect[2]:
                raise UnsupportedSyntaxError("indirect expansion with an operator or a subscript")
            self.place = indirect.end()
            return syntax_tree.ParameterExpansion(indirect[1], quoted, "indirect")
        length = self.text.startswith("#", self.place) and not self.text.startswith("#}", self.place)
        name = _BRACED.match(self.text, self.place + length)
        if name is None:
            raise ShellSyntaxError(f"{self.text[start:]}: bad substitution")
        self.place = name.end()
        subscript = None
        if self.text.startswith("[", self.place):
            self.place += 1
            subscript = self.read_word(frozenset("]"))
            self.place += 1
        argument: syntax_tree.Word = ()
        if length:
            operator = "length"
        else:
            operator = next((o for o in _PARAMETER_OPERATORS if self.text.startswith(o, self.place)), "")
            self.place += len(operator)
            argument = self._read_argument(quoted and operator[-1] in "-=+?") if operator else ()
        if not self.text.startswith("}", self.place):
            raise (
                make_unmatched_error("}")
                if self.place >= len(self.text)
                else ShellSyntaxError(f"{self.text[start:]}: bad substitution")
            )
        self.place += 1
        return syntax_tree.ParameterExpansion(name.group(), quoted, operator, argument, subscript)

    def _read_argument(self, quoted: bool) -> syntax_tree.Word:
        """Read the word after an operator; if it is ``quoted``, single quotes and most backslashes are literal."""
        parts: list[syntax_tree.Part] = []
        while self.place < len(self.text) and self.text[self.place] != "}":
            if quoted and _LITERAL_IN_QUOTES.match(self.text, self.place):
                parts.append(syntax_tree.LiteralText(self.text[self.place], True))
                self.place += 1
            else:
                parts += self._read_piece()
        return _merge_literals(parts)

    def _read_ansi_c_string(self) -> syntax_tree.LiteralText:
        """Read ``$'...'``, with C's escapes."""
        text, self.place = "", self.place + 1
        while self.place < len(self.text) and self.text[self.place] != "'":
            char = self.text[self.place]
            if char == "\\":
                self.place += 1
                char = _ANSI.get(self.text[self.place : self.place + 1], "\\" + self.text[self.place : self.place + 1])
            text += char
            self.place += 1
        if self.place >= len(self.text):
            raise make_unmatched_error("'")
        self.place += 1
        return syntax_tree.LiteralText(text, True)


def _merge_literals(parts: list[syntax_tree.Part]) -> syntax_tree.Word:
    """Return the parts as a word, with adjacent literals of the same quoting merged."""
    result: list[syntax_tree.Part] = []
    for part in parts:
        last = result[-1] if result else None
        if (
            isinstance(part, syntax_tree.LiteralText)
            and isinstance(last, syntax_tree.LiteralText)
            and part.quoted == last.quoted
        ):
            result[-1] = syntax_tree.LiteralText(last.text + part.text, part.quoted)
        else:
            result.append(part)
    return tuple(result)


def find_arithmetic_end(text: str, place: int) -> int | None:
    """Return the position of the ``))`` that ends the arithmetic expression at ``place``, or None."""
    depth = 0
    while place < len(text):
        if depth == 0 and text.startswith("))", place):
            return place
        depth += (text[place] == "(") - (text[place] == ")")
        if depth < 0:
            return None
        place += 1
    return None


def read_here_document(text: str, place: int, delimiter: str, strip: bool) -> tuple[str, int]:
    """Return the text of the here-document that begins at ``place``, and the position of the line after its delimiter.

    If the delimiter is missing, the document extends to the end, as in bash (which warns about it in a script).
    """
    lines: list[str] = []
    while place < len(text):
        end = text.find("\n", place)
        line, place = (text[place:], len(text)) if end < 0 else (text[place:end], end + 1)
        line = line.lstrip("\t") if strip else line
        if line == delimiter:
            break
        lines.append(line + "\n")
    return "".join(lines), place
