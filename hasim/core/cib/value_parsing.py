"""Parse booleans and integers, and sort node names, as Pacemaker does."""

import re

from hasim.util.caching import cache_by_value

_TRUE = frozenset({"true", "on", "yes", "y", "1"})
_FALSE = frozenset({"false", "off", "no", "n", "0"})
_INTEGER = re.compile(r"\s*([+-]?[0-9]+)")
_RUN = re.compile(r"[0-9]+|[^0-9]")
_DIGIT = ord("0")


def parse_boolean(text: str | None) -> bool | None:
    """Parse a Boolean case-insensitively, or return None if it is invalid.

    >>> parse_boolean("On"), parse_boolean("n"), parse_boolean("maybe")
    (True, False, None)
    """
    if text is None:
        return None
    lowered = text.lower()
    if lowered in _TRUE:
        return True
    return False if lowered in _FALSE else None


def is_true(text: str | None) -> bool:
    """Return whether the text is a Boolean with the value true."""
    return text is not None and text.lower() in _TRUE


def is_number(text: str) -> bool:
    """Return whether the text consists of 1 to 100 ASCII digits, so that `int` and `float` can convert it.

    Use this instead of `str.isdigit` and `str.isdecimal`, which accept digits that the real programs reject.

    >>> is_number("042"), is_number("-1"), is_number("\\u2460"), is_number("9" * 5000)
    (True, False, False, False)
    """
    return text.isascii() and text.isdigit() and len(text) <= 100


@cache_by_value(1024)
def parse_integer(text: str | None) -> int | None:
    """Parse the leading integer of `text`, allowing whitespace and a sign, or return None if there is none.

    >>> parse_integer(" 12abc"), parse_integer("abc")
    (12, None)
    """
    match = _INTEGER.match(text) if text else None
    return int(match[1][:30]) if match else None


@cache_by_value(1024)
def natural_key(name: str) -> tuple[tuple[int, int, int], ...]:
    """Return a sort key for the order in which nodes are listed.

    Digit runs compare numerically, with the shorter run first on a tie. Other characters compare case-insensitively,
    and a prefix sorts before the longer name.

    >>> sorted(["node10", "Node9", "node09", "node"], key=natural_key)
    ['node', 'Node9', 'node09', 'node10']
    """
    return tuple(
        (_DIGIT, int(run[:30]), len(run)) if "0" <= run[0] <= "9" else (ord(run), 0, 0)
        for run in _RUN.findall(name.lower())
    )
