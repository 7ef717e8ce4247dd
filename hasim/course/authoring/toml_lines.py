"""The positions of the keys in a valid TOML document, which `tomllib` does not report."""

from __future__ import annotations

import re
import tomllib
from collections import Counter
from collections.abc import Iterator, Sequence
from itertools import takewhile
from typing import Any, NamedTuple

from hasim.course.errors import KeyPath

_KEY = re.compile(r"""(?:"(?:\\.|[^"\\])*"|'[^']*'|[^="'])+""")


class Statement(NamedTuple):
    """A table header, an assignment, or a line with neither. Only an assignment has a `key`, which is as written."""

    line_index: int
    text: str
    path: KeyPath = ()
    key: str = ""


def split_statements(document: str) -> Iterator[Statement]:
    r"""Yield the statements of a document, with their full key paths.

    >>> [statement.path for statement in split_statements("[[a]]\n[[a]]\nb.c = [\n]")]
    [('a', 0), ('a', 1), ('a', 1, 'b', 'c')]
    """
    lines, start = document.split("\n"), 0
    table: KeyPath = ()
    lengths: Counter[KeyPath] = Counter()
    for end in range(1, len(lines) + 1):
        text = "\n".join(lines[start:end])
        try:
            value = tomllib.loads(text)
        except tomllib.TOMLDecodeError:
            continue
        if text.lstrip().startswith("["):
            keys, table = _list_keys(value), ()
            for depth, key in enumerate(keys, 1):
                table += (key,)
                lengths[table] += depth == len(keys) and text.lstrip().startswith("[[")
                table += (lengths[table] - 1,) if lengths[table] else ()
            yield Statement(start, text, table)
        elif value and (match := _KEY.match(text)):
            yield Statement(start, text, table + _list_keys(tomllib.loads(f"{match[0]}= 0")), match[0].rstrip())
        else:
            yield Statement(start, text)
        start = end


def _list_keys(value: Any) -> KeyPath:
    if not (value and isinstance(value, dict)):
        return ()
    ((key, item),) = value.items()
    return key, *_list_keys(item)


def find_line_index(document: str, path: Sequence[str | int]) -> int | None:
    """Return the index of the line that is closest to a key path, or None if even the first key is absent."""

    def count_shared_keys(statement: Statement) -> int:
        # A single table can stand for an array of one.
        pairs = zip(filter(None, path), filter(None, statement.path), strict=False)
        return len(list(takewhile(lambda pair: pair[0] == pair[1], pairs)))

    closest = max(split_statements(document), key=count_shared_keys, default=Statement(0, ""))
    return closest.line_index if count_shared_keys(closest) else None
