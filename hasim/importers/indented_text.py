"""Parse indented text, name-value pairs and parenthesized annotations, as printed by pcs."""

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import Final

_PAIR: Final = re.compile(r"""(?<!\S)([^\s=()]+)=("(?:\\.|[^"\\])*"(?!\S)|'[^']*'(?!\S)|.*?(?=\s+[^\s=()]+=|$))""")
_ANNOTATION: Final = re.compile(r"\(([\w-]+)(?:[:=]\s*([^()]*))?\)")
_ID: Final = re.compile(r"(?:^|(?<!\s)\s+)\((?:id:\s*)?([^\s()]+)\)$")
_SHOWN_ID: Final = re.compile(r"(?<!\s)\s+\(id:\s*[^\s()]+\)$")
"""Matches the id that ``pcs config --full`` appends to a name-value pair."""
_CONTINUATION_INDENT: Final = 4
"""The extra indentation of a wrapped line. Child lines are indented less."""


@dataclass(slots=True)
class IndentedLine:
    """A line and the lines nested under it."""

    text: str
    children: list[IndentedLine] = field(default_factory=list)

    @property
    def label(self) -> str:
        """The text before the first colon."""
        return self.text.partition(":")[0]

    @property
    def value(self) -> str:
        """The text after the first colon."""
        return self.text.partition(":")[2].strip()

    @property
    def full_text(self) -> str:
        """The line and all its descendants, joined by spaces."""
        return " ".join([self.text, *(child.full_text for child in self.children)])

    def collect_pairs(self) -> dict[str, str]:
        """Return the name-value pairs in this line and in its unlabeled children."""
        pairs = parse_pairs(self.value)
        for child in self.children:
            if re.match(r"[^\s:]+=", child.text):
                pairs |= parse_pairs(_SHOWN_ID.sub("", child.full_text))
        return pairs


def parse_outline(text: str) -> list[IndentedLine]:
    """Parse indented text into a forest of lines."""
    root = IndentedLine("")
    ancestors: list[tuple[int, IndentedLine]] = [(-1, root)]
    for raw in text.expandtabs().split("\n"):
        if not raw.strip():
            continue
        indent, line = len(raw) - len(raw.lstrip()), IndentedLine(raw.strip())
        while ancestors[-1][0] >= indent:
            ancestors.pop()
        parent_indent, parent = ancestors[-1]
        if indent == parent_indent + _CONTINUATION_INDENT and parent is not root:
            parent.text += line.text if parent.text.endswith("-") else f" {line.text}"
            continue
        parent.children.append(line)
        ancestors.append((indent, line))
    return root.children


def parse_pairs(text: str) -> dict[str, str]:
    r"""Parse name-value pairs, whose values may be quoted or contain spaces.

    >>> parse_pairs('ip=10.0.0.1 options="a b=c" note=one or two')
    {'ip': '10.0.0.1', 'options': 'a b=c', 'note': 'one or two'}
    """
    return dict(_iter_pairs(text))


def _iter_pairs(text: str) -> Iterator[tuple[str, str]]:
    for name, value in _PAIR.findall(text):
        quote = value[:1] if len(value) > 1 and value[:1] == value[-1:] and value[0] in "\"'" else ""
        yield name, value[1:-1].replace('\\"', '"') if quote else value


def split_id(text: str) -> tuple[str, str]:
    """Split off a trailing parenthesized id, which is "" if there is none."""
    match = _ID.search(text)
    return (text[: match.start()], match[1]) if match is not None else (text, "")


def split_annotations(text: str) -> tuple[str, Mapping[str, str]]:
    """Split off annotations such as ``(score:5)`` and ``(id: x)``, and return them by name."""
    return " ".join(_ANNOTATION.sub(" ", text).split()), {
        name: value.strip() for name, value in _ANNOTATION.findall(text)
    }
