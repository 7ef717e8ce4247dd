"""The positions of the keys in a TOML document and the causes of its errors, which `tomllib` does not report."""

import re
import tomllib
import unicodedata
from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import suppress
from difflib import SequenceMatcher
from itertools import product
from typing import Any, NamedTuple

from hasim.course.errors import KeyPath

_KEY = re.compile(r"""(?:"(?:\\.|[^"\\])*"|'[^']*'|[^="'])+""")
_MAX_OPEN_BRACKETS = 4
_ASSIGNMENT = re.compile(r"\s*(?:[\w.-]+\s*=|\[\[?[\w.-]+\]\]?\s*$)")
_ADVICE = {
    "Invalid value": "put text in straight double quotes, and write true and false in lowercase",
    "Expected '=' after a key": "write each line as key = value",
    "Illegal character '\\n'": 'close the quotes on this line, or use """ for a text of several lines',
    "Unescaped '\\'": "use single quotes around a text with backslashes",
    "Expected newline": "use single quotes around a text with double quotes, and square brackets around a list",
    "Cannot overwrite a value": "this key already has a value",
    "Cannot declare": "start each item of a list with double brackets, as in [[goals]]",
    "Unclosed array": "separate the items with commas, and end the list with ]",
    "Unclosed inline table": "separate the keys with commas, and end the table with } on the same line",
    "Invalid initial character for a key part": "a table in braces must be on one line, without a final comma",
}
"""The rule behind each message of `tomllib`, by the start of the message."""


class TomlStatement(NamedTuple):
    """A table header, an assignment, or a line with neither. Only an assignment has a `key`, which is as written."""

    line_index: int
    text: str
    path: KeyPath = ()
    key: str = ""


def split_statements(document: str) -> Iterator[TomlStatement]:
    r"""Yield the statements of a document, with their full key paths.

    >>> [statement.path for statement in split_statements("[[a]]\n[[a]]\nb.c = [\n]")]
    [('a', 0), ('a', 1), ('a', 1, 'b', 'c')]
    """
    lines = document.split("\n")
    start = 0
    table: KeyPath = ()
    lengths: Counter[KeyPath] = Counter()  # The number of items so far in each array of tables.
    # Extend the text from `start` line by line until it parses, which makes it one statement.
    for end in range(1, len(lines) + 1):
        text = "\n".join(lines[start:end])
        try:
            value = tomllib.loads(text)
        except tomllib.TOMLDecodeError:
            continue  # The statement goes on in the next line.
        if text.lstrip().startswith("["):  # A header, which changes the current table.
            is_array_item = text.lstrip().startswith("[[")
            table = _resolve_header(_list_keys(value), is_array_item, lengths)
            yield TomlStatement(start, text, table)
        elif value and (match := _KEY.match(text)):  # An assignment.
            keys = _list_keys(tomllib.loads(f"{match[0]}= 0"))  # A dummy value keeps out the keys of an inline table.
            yield TomlStatement(start, text, table + keys, match[0].rstrip())
        else:  # A comment or a blank line.
            yield TomlStatement(start, text)
        start = end


def _resolve_header(keys: KeyPath, is_array_item: bool, lengths: Counter[KeyPath]) -> KeyPath:
    """Return the path of a table header, with the index after each array. A new item is counted in `lengths`.

    For example, ``[goals.runs]`` after the second ``[[goals]]`` has the path ("goals", 1, "runs").
    """
    path: KeyPath = ()
    for depth, key in enumerate(keys, 1):
        path += (key,)
        if is_array_item and depth == len(keys):
            lengths[path] += 1
        if lengths[path]:  # The name of an array stands for its latest item.
            latest_index = lengths[path] - 1
            path += (latest_index,)
    return path


def explain_syntax_error(document: str, error: tomllib.TOMLDecodeError) -> tuple[int, str]:
    """Return the index of the line that makes a document invalid, and the reason."""
    # The message looks like "Invalid value (at line 3, column 8)".
    reason, _, position = str(error).rpartition(" (at ")
    lines = document.split("\n")
    # The invalid statement starts after the last one that parses.
    start = sum(statement.text.count("\n") + 1 for statement in split_statements(document))
    # The message has a line and a column, except at the end of the document.
    index = len(lines)
    column = 0
    if numbers := re.findall(r"\d+", position):
        index, column = (int(number) - 1 for number in numbers)
    # The parser notices an unclosed quote or bracket only in a later statement. An "Unescaped" backslash is reported
    # where it is, even if that line of a string looks like an assignment.
    is_at_end = index >= len(lines)
    is_in_next_statement = not is_at_end and _ASSIGNMENT.match(lines[index]) and "Unescaped" not in reason
    if start < index and (is_at_end or is_in_next_statement):
        return start, "the quotes or brackets that open on this line are not closed"
    character = lines[index][column : column + 1]
    if not character.isascii() and not character.isalpha():  # Such as a curly quote or a full-width space.
        name = unicodedata.name(character, "unnamed").lower()
        return index, f"replace {character!r} ({name}) with its ASCII form"
    advice = [text for prefix, text in _ADVICE.items() if reason.startswith(prefix)]
    return index, "; ".join([reason, *advice])


def _list_keys(value: Any) -> KeyPath:
    """Return the keys of nested tables that have one key each, such as ("a", "b") for ``{"a": {"b": 0}}``."""
    if not (value and isinstance(value, dict)):
        return ()
    ((key, item),) = value.items()
    return key, *_list_keys(item)


def find_line_index(document: str, path: Sequence[str | int], quote: str = "", name: str = "") -> int | None:
    r"""Return the index of the line that is closest to a key path, or None if even the first key is absent.

    Within a value of several lines, this is the line that most resembles `quote`, or else the first that has `name`.

    >>> find_line_index("a = [\n1,\n2,\n]", ("a", 1)), find_line_index("a = '''\nls\npwd'''", ("a",), "pwd")
    (2, 2)
    """

    def count_shared_keys(statement: TomlStatement) -> int:
        """Return the length of the common prefix of `path` and a statement's path."""
        # A single table can stand for an array of one, so the index 0 is left out.
        wanted_keys = [key for key in path if key]
        actual_keys = [key for key in statement.path if key]
        count = 0
        for wanted, actual in zip(wanted_keys, actual_keys, strict=False):
            if wanted != actual:
                break
            count += 1
        return count

    closest = max(split_statements(document), key=count_shared_keys, default=TomlStatement(0, ""))
    if not count_shared_keys(closest):
        return None
    lines = closest.text.split("\n")
    start = 0
    if closest.key and len(lines) > 1:
        # The statement is an assignment of several lines, so follow the rest of the path into its value.
        start = _find_item(lines, path[len(closest.path) :])
    offset = find_text_index(lines[start:], quote, name) or 0
    return closest.line_index + start + offset


def find_text_index(lines: Sequence[str], quote: str = "", name: str = "") -> int | None:
    """Return the index of the line that most resembles `quote`, or else of the first that has the word `name`."""
    if quote:
        ratios = [SequenceMatcher(None, quote.strip(), line.strip(" \"',{}")).ratio() for line in lines]
        return ratios.index(max(ratios))
    pattern = re.compile(rf"(?<![\w-]){re.escape(name)}(?![\w-])")
    return next((index for index, line in enumerate(lines) if name and pattern.search(line)), None)


def _find_item(lines: Sequence[str], path: Sequence[str | int]) -> int:
    """Return the index of the line of an assignment on which the item at `path` in its value begins."""
    depths = []  # How many keys of the path exist after each line.
    for count in range(1, len(lines) + 1):
        beginning = "\n".join(lines[:count])
        # `_parse_incomplete` expects the key of the assignment to be "value".
        value = _parse_incomplete(_KEY.sub("value ", beginning, count=1))
        depths.append(_count_existing_keys(value, path))
    # The item begins on the first line after which the most keys exist.
    return depths.index(max(depths))


def _count_existing_keys(value: Any, path: Sequence[str | int]) -> int:
    """Return how many keys of a path can be followed into nested tables and lists."""
    count = 0
    with suppress(LookupError, TypeError):
        for key in path:
            if isinstance(value, str):  # An index would select a character.
                break
            value = value[key]
            count += 1
    return count


def _parse_incomplete(text: str) -> Any:
    """Parse the beginning of ``value = ...`` by trying each way to close its quotes and brackets, or return None."""
    for count in range(_MAX_OPEN_BRACKETS + 1):
        for quote, brackets in product(("", '"""', "'''"), product("]}", repeat=count)):
            closing = quote + "".join(brackets)
            with suppress(tomllib.TOMLDecodeError):
                return tomllib.loads(f"{text}\n{closing}")["value"]
    return None
