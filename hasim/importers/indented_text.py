"""Indented text as a tree of lines, and the name-value pairs and remarks in brackets that such lines consist of."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import Final

_PAIR: Final = re.compile(r"""(?<!\S)([^\s=()]+)=("(?:\\.|[^"\\])*"(?!\S)|'[^']*'(?!\S)|.*?(?=\s+[^\s=()]+=|$))""")
_REMARK: Final = re.compile(r"\(([\w-]+)(?:[:=]\s*([^()]*))?\)")
_ID: Final = re.compile(r"(?:^|\s+)\((?:id:\s*)?([^\s()]+)\)$")
_SHOWN_ID: Final = re.compile(r"\s+\(id:\s*[^\s()]+\)$")
"""What `pcs config --full` writes after a pair."""
_WRAPPED: Final = 4
"""By how much pcs indents the rest of a line that was too long for the terminal; what stands below a line has less."""


@dataclass(slots=True)
class Line:
    """A line, and the lines below it that are indented more."""

    text: str
    below: list[Line] = field(default_factory=list)

    @property
    def head(self) -> str:
        """What the line says it is about, which ends with the first colon: `Clone` of `Clone: web-clone`."""
        return self.text.partition(":")[0]

    @property
    def rest(self) -> str:
        """What stands after the first colon."""
        return self.text.partition(":")[2].strip()

    @property
    def whole(self) -> str:
        """The line with all lines below it as one text."""
        return " ".join([self.text, *(each.whole for each in self.below)])

    def pairs(self) -> dict[str, str]:
        """The pairs after the colon, and those on the lines below that have no colon in front."""
        found = pairs(self.rest)
        for each in self.below:
            if re.match(r"[^\s:]+=", each.text):
                found |= pairs(_SHOWN_ID.sub("", each.whole))
        return found


def outline(text: str) -> list[Line]:
    """The lines of a text that are indented least, with the others below them."""
    top = Line("")
    above: list[tuple[int, Line]] = [(-1, top)]
    for written in text.expandtabs().split("\n"):
        if not written.strip():
            continue
        indent, line = len(written) - len(written.lstrip()), Line(written.strip())
        while above[-1][0] >= indent:
            above.pop()
        over, last = above[-1]
        if indent == over + _WRAPPED and last is not top:
            last.text += line.text if last.text.endswith("-") else f" {line.text}"
            continue
        last.below.append(line)
        above.append((indent, line))
    return top.below


def pairs(text: str) -> dict[str, str]:
    r"""The pairs in a text; a value with spaces may have quotation marks.

    >>> pairs('ip=10.0.0.1 options="a b=c" note=one or two')
    {'ip': '10.0.0.1', 'options': 'a b=c', 'note': 'one or two'}
    """
    return dict(_split(text))


def _split(text: str) -> Iterator[tuple[str, str]]:
    for name, value in _PAIR.findall(text):
        quote = value[:1] if len(value) > 1 and value[:1] == value[-1:] and value[0] in "\"'" else ""
        yield name, value[1:-1].replace('\\"', '"') if quote else value


def named(text: str) -> tuple[str, str]:
    """A text without the id in brackets at its end, and that id; "" for none."""
    found = _ID.search(text)
    return (text[: found.start()], found[1]) if found is not None else (text, "")


def remarks(text: str) -> tuple[str, Mapping[str, str]]:
    """A text without its remarks in brackets, and these by name, such as `(score:5)` and `(id: x)`."""
    return " ".join(_REMARK.sub(" ", text).split()), {name: value.strip() for name, value in _REMARK.findall(text)}
