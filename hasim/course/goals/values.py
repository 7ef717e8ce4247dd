"""Compare the values in a cluster's configuration with those that a condition expects."""

import re
from collections.abc import Mapping
from typing import Any, Final

from hasim.core.cib.duration import read_duration
from hasim.core.cib.score import parse_score
from hasim.core.cib.value_parsing import parse_boolean
from hasim.core.roles import Role
from hasim.course.errors import ExerciseError
from hasim.course.variants import Table

_INTEGER: Final = re.compile(r"[+-]?([0-9]+|INFINITY)")


def matches_value(actual: str, expected: Any) -> bool:
    """Return whether Pacemaker reads a text as an expected value, one of a list, or a value in a range.

    >>> matches_value("yes", True), matches_value("3600", "1h"), matches_value("35min", {"min": "1h"})
    (True, True, False)
    """
    if isinstance(expected, list):
        return any(matches_value(actual, item) for item in expected)
    if isinstance(expected, bool):
        return parse_boolean(actual) is expected
    if isinstance(expected, Mapping):
        return _is_in_range(actual, expected)
    number = _parse_number(actual)
    text = format_value(expected)
    # A role can have two names, such as "Master" and "Promoted".
    role = Role.parse(actual)
    is_same_role = role is not Role.UNKNOWN and role is Role.parse(text)
    if actual == text or is_same_role:
        return True
    return number is not None and number == _parse_number(text)


def _is_in_range(actual: str, bounds: Table) -> bool:
    """Return whether a text is a number between ``min`` and ``max``. Without either, any nonempty text matches."""
    number = _parse_number(actual)
    limits = {key: _parse_number(format_value(limit)) for key, limit in bounds.items()}
    unknown_keys = limits.keys() - {"min", "max"}
    if unknown_keys or None in limits.values():
        raise ExerciseError(f"a range has only a numeric min and max: {bounds}")
    if not limits:
        return bool(actual)
    if number is None:
        return False
    return bool(limits.get("min", number) <= number <= limits.get("max", number))


def is_duration(expected: Any) -> bool:
    """Return whether an expected value, or a limit of it, has a unit of time."""
    if isinstance(expected, Mapping):
        return any(map(is_duration, expected.values()))
    return isinstance(expected, str) and expected[-1:].isalpha() and read_duration(expected) is not None


def _parse_number(text: str) -> Any:
    """Return a score, or a duration in seconds, or None."""
    if _INTEGER.fullmatch(text):
        return parse_score(text)
    milliseconds = read_duration(text)
    return None if milliseconds is None else milliseconds / 1000


def format_value(value: Any) -> str:
    """Return a value of a table as Pacemaker spells it, such as "true" or "-INFINITY"."""
    if isinstance(value, bool):
        return str(value).lower()
    return re.sub(r"^([+-]?)inf$", r"\1INFINITY", str(value))
