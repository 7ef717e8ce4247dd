"""Split text into logical lines and tokens.

A line that ends with a backslash continues in the next one. Words are separated by whitespace and quoted as in a POSIX
shell: single quotes are literal, a backslash escapes a quote or a backslash within double quotes, and an unquoted
backslash escapes any character. There are no comments inside a line.
"""

import re
from dataclasses import dataclass

_PLAIN = re.compile(r"""[^\s'"\\]+""")
_PLAIN_IN_QUOTES = re.compile(r"""[^'"\\]+""")


class QuoteError(ValueError):
    """Raised for an unclosed quote or a trailing backslash."""


@dataclass(frozen=True, slots=True)
class Token:
    """An unquoted word and its position in the line. `line[start:end]` is the word as typed."""

    text: str
    start: int = 0
    end: int = 0


def split_logical_lines(text: str) -> list[str]:
    """Split text into stripped, non-empty lines, joining any continuation lines."""
    lines: list[str] = []
    begun = ""
    for physical in text.split("\n"):
        stripped = physical.strip()
        if stripped.endswith("\\"):
            begun += stripped.rstrip("\\")
        else:
            lines.append((begun + stripped).strip())
            begun = ""
    lines.append(begun)
    return [line for line in lines if line]


def tokenize(line: str) -> list[Token]:
    """Return the words of a line. Raises QuoteError for an unclosed quote or a backslash at the end."""
    words: list[Token] = []
    position = 0
    while position < len(line):
        if line[position].isspace():
            position += 1
            continue
        start = position
        text, position = _read_token(line, position)
        words.append(Token(text, start, position))
    return words


def _read_token(line: str, position: int) -> tuple[str, int]:
    pieces: list[str] = []
    while position < len(line) and not line[position].isspace():
        if plain := _PLAIN.match(line, position):
            pieces.append(plain[0])
            position = plain.end()
            continue
        character = line[position]
        if character in "'\"":
            text, position = _read_quoted(line, position)
            pieces.append(text)
        else:
            if position + 1 >= len(line):
                raise QuoteError("No escaped character")
            pieces.append(line[position + 1])
            position += 2
    return "".join(pieces), position


def _read_quoted(line: str, position: int) -> tuple[str, int]:
    quote = line[position]
    position += 1
    pieces: list[str] = []
    while position < len(line):
        if plain := _PLAIN_IN_QUOTES.match(line, position):
            pieces.append(plain[0])
            position = plain.end()
            continue
        character = line[position]
        if character == quote:
            return "".join(pieces), position + 1
        if quote == '"' and character == "\\" and position + 1 >= len(line):
            raise QuoteError("No escaped character")
        if quote == '"' and character == "\\" and line[position + 1] in ('"', "\\"):
            position += 1
            character = line[position]
        pieces.append(character)
        position += 1
    raise QuoteError("No closing quotation")
