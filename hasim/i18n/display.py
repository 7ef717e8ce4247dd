"""Plain-text display of objects in IPython and Jupyter."""

from typing import Any
from unicodedata import east_asian_width


def display_text(value: object, printer: Any, cycle: bool) -> None:
    """Implement `_repr_pretty_`: show `str(value)` as the result of a cell, and its repr inside a container."""
    printer.text(repr(value) if len(printer.stack) > 1 else str(value))


def truncate(text: str, limit: int = 120) -> str:
    """Truncate text to at most `limit` characters, ending it with an ellipsis if it was shortened."""
    return text if len(text) <= limit else text[: limit - 1] + "…"


def measure_width(text: str) -> int:
    """Return the length of a text in half-width characters."""
    return sum(2 if east_asian_width(character) in "WF" else 1 for character in text)
