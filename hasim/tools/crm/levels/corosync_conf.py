"""Reading and changing a corosync.conf as crm does it.

The written file has crm's own layout: a tab for each level, an empty line after each section and before comments.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass, replace

_SECTION = re.compile(r"(\w+)\s*{")
_VALUE = re.compile(r"(\w+):\s*([\S ]+)")


@dataclass(frozen=True, slots=True)
class ConfToken:
    """A comment, the beginning or end of a section, or a value; `path` is dotted, and empty for comments and ends."""

    kind: str
    path: str = ""
    key: str = ""
    value: str = ""

    def __str__(self) -> str:
        return {"comment": self.key, "begin": f"{self.key} {{", "end": "}", "value": f"{self.key}: {self.value}"}[
            self.kind
        ]


class CorosyncConfError(Exception):
    """The text is not a valid corosync.conf, or a change is not possible in it."""


def _tokenize(text: str) -> Iterator[ConfToken]:
    path: list[str] = []
    text = text.lstrip()
    while text:
        if text[0] == "#":
            line, _, text = text.partition("\n")
            yield ConfToken("comment", key=line)
        elif text[0] == "}":
            text = text[1:]
            yield ConfToken("end")
            path = path[:-1]
        elif match := _SECTION.match(text):
            path = [*path, match[1]]
            text = text[match.end() :]
            yield ConfToken("begin", ".".join(path), match[1])
        elif match := _VALUE.match(text):
            text = text[match.end() :]
            yield ConfToken("value", ".".join([*path, match[1]]), match[1], match[2])
        else:
            raise CorosyncConfError(f"Parse error at [..{text[:16]}..]")
        text = text.lstrip()


class CorosyncConf:
    """A corosync.conf as a list of tokens. Raises CorosyncConfError if the text cannot be parsed."""

    def __init__(self, text: str) -> None:
        self.pieces = list(_tokenize(text))

    def get_all(self, path: str) -> list[str]:
        """Return all values with a path such as ``totem.token``."""
        return [token.value for token in self.pieces if token.kind == "value" and token.path == path]

    def count(self, path: str) -> int:
        """Return the number of sections and values with this path."""
        return sum(token.path == path for token in self.pieces)

    def _find_section_end(self, start: int) -> int:
        depth = 0
        for index in range(start + 1, len(self.pieces)):
            depth += {"begin": 1, "end": -1}.get(self.pieces[index].kind, 0)
            if depth < 0:
                return index
        raise CorosyncConfError(f"Unterminated section at {start}")

    def _find(self, path: str, start: int = 0) -> int:
        return next((index for index in range(start, len(self.pieces)) if self.pieces[index].path == path), -1)

    def add(self, path: str, pieces: list[ConfToken]) -> None:
        """Insert tokens at the end of the first section with this path, if there is one."""
        start = self._find(path)
        if start >= 0:
            end = self._find_section_end(start)
            self.pieces[end:end] = pieces

    def set(self, path: str, value: str) -> None:
        """Change a value, or add it to its section. Raises CorosyncConfError if the path is a section."""
        index = self._find(path)
        if index < 0:
            section, _, key = path.rpartition(".")
            pieces = [ConfToken("value", path, key, value)]
            if section:
                self.add(section, pieces)
            else:
                self.pieces += pieces
            return
        if self.pieces[index].kind != "value":
            raise CorosyncConfError(f"{path} is not a value")
        self.pieces[index] = replace(self.pieces[index], value=value)

    def remove_section(self, path: str, key: str, value: str) -> bool:
        """Remove the first section with this path in which `key` has this value; False if there is none."""
        start = self._find(path)
        while start >= 0:
            end = self._find_section_end(start)
            if any(token.path == f"{path}.{key}" and token.value == value for token in self.pieces[start:end]):
                del self.pieces[start : end + 1]
                return True
            start = self._find(path, end + 1)
        return False

    def to_text(self) -> str:
        """Return the text of the file."""
        parts: list[str] = []
        depth = 0
        last = ""
        for piece in self.pieces:
            depth -= depth > 0 and piece.kind == "end"
            if piece.kind == "comment" and last not in ("", "comment"):
                parts.append("\n")
            parts.append("\t" * depth + f"{piece}\n" + ("\n" if piece.kind == "end" else ""))
            depth += piece.kind == "begin"
            last = piece.kind
        return "".join(parts)
