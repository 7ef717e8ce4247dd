"""Indented text as a tree of lines, and the name-value pairs and remarks in brackets that such lines consist of."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import Final

_PAIR: Final = re.compile(r"""(?<!\S)([^\s=()]+)=("(?:\\.|[^"\\])*"(?!\S)|'[^']*'(?!\S)|.*?(?=\s+[^\s=()]+=|$))""")
_ANNOTATION: Final = re.compile(r"\(([\w-]+)(?:[:=]\s*([^()]*))?\)")
_ID: Final = re.compile(r"(?:^|\s+)\((?:id:\s*)?([^\s()]+)\)$")
_SHOWN_ID: Final = re.compile(r"\s+\(id:\s*[^\s()]+\)$")
"""What `pcs config --full` writes after a pair."""
_CONTINUATION_INDENT: Final = 4
"""By how much pcs indents the rest of a line that was too long for the terminal; what stands below a line has less."""


@dataclass(slots=True)
class IndentedLine:
    """A line, and the lines below it that are indented more."""

    text: str
    children: list[IndentedLine] = field(default_factory=list)

    @property
    def label(self) -> str:
        """What the line says it is about, which ends with the first colon: `Clone` of `Clone: web-clone`."""
        return self.text.partition(":")[0]

    @property
    def value(self) -> str:
        """What stands after the first colon."""
        return self.text.partition(":")[2].strip()

    @property
    def full_text(self) -> str:
        """The line with all lines below it as one text."""
        return " ".join([self.text, *(each.full_text for each in self.children)])

    def collect_pairs(self) -> dict[str, str]:
        """The pairs after the colon, and those on the lines below that have no colon in front."""
        found = parse_pairs(self.value)
        for each in self.children:
            if re.match(r"[^\s:]+=", each.text):
                found |= parse_pairs(_SHOWN_ID.sub("", each.full_text))
        return found


def parse_outline(text: str) -> list[IndentedLine]:
    """The lines of a text that are indented least, with the others below them."""
    top = IndentedLine("")
    above: list[tuple[int, IndentedLine]] = [(-1, top)]
    for written in text.expandtabs().split("\n"):
        if not written.strip():
            continue
        indent, line = len(written) - len(written.lstrip()), IndentedLine(written.strip())
        while above[-1][0] >= indent:
            above.pop()
        over, last = above[-1]
        if indent == over + _CONTINUATION_INDENT and last is not top:
            last.text += line.text if last.text.endswith("-") else f" {line.text}"
            continue
        last.children.append(line)
        above.append((indent, line))
    return top.children


def parse_pairs(text: str) -> dict[str, str]:
    r"""The pairs in a text; a value with spaces may have quotation marks.

    >>> pairs('ip=10.0.0.1 options="a b=c" note=one or two')
    {'ip': '10.0.0.1', 'options': 'a b=c', 'note': 'one or two'}
    """
    return dict(_iter_pairs(text))


def _iter_pairs(text: str) -> Iterator[tuple[str, str]]:
    for name, value in _PAIR.findall(text):
        quote = value[:1] if len(value) > 1 and value[:1] == value[-1:] and value[0] in "\"'" else ""
        yield name, value[1:-1].replace('\\"', '"') if quote else value


def split_id(text: str) -> tuple[str, str]:
    """A text without the id in brackets at its end, and that id; "" for none."""
    found = _ID.search(text)
    return (text[: found.start()], found[1]) if found is not None else (text, "")


def split_annotations(text: str) -> tuple[str, Mapping[str, str]]:
    """A text without its remarks in brackets, and these by name, such as `(score:5)` and `(id: x)`."""
    return " ".join(_ANNOTATION.sub(" ", text).split()), {
        name: value.strip() for name, value in _ANNOTATION.findall(text)
    }
