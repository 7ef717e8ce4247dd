"""The errors that report an author's mistakes."""

from collections.abc import Iterable
from difflib import get_close_matches

KeyPath = tuple[str | int, ...]
"""The keys and list indexes that lead to a value in a table."""


class ExerciseError(ValueError):
    """Raised if an exercise is defined incorrectly. It indicates a mistake by the author, not the learner."""


class TableError(ExerciseError):
    """A mistake at a known place in a table. `quote` resembles the faulty line, if the value there has several.

    >>> print(TableError(("goals", 0, "runs"), "expected a table"))
    goals[0].runs: expected a table
    """

    def __init__(self, path: KeyPath, reason: str, quote: str = "") -> None:
        super().__init__(path, reason, quote)
        self.path = path
        self.reason = reason
        self.quote = quote

    def __str__(self) -> str:
        place = "".join(f"[{key}]" if isinstance(key, int) else f".{key}" for key in self.path).removeprefix(".")
        return f"{place}: {self.reason}" if place else self.reason


def describe_unknown(kind: str, name: object, known: Iterable[object]) -> str:
    """Say that a name is unknown, and give the nearest valid one or else all of them."""
    choices = {str(choice).lower(): str(choice) for choice in known}
    if matches := get_close_matches(str(name).lower(), choices, n=1):
        return f"unknown {kind} {name!r}; did you mean {choices[matches[0]]!r}?"
    if choices:
        return f"unknown {kind} {name!r}; choose from: {', '.join(choices.values())}"
    return f"unknown {kind} {name!r}"
