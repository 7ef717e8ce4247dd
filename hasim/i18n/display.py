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


def format_seconds(seconds: float) -> str:
    """Format a downtime to a tenth of a second, without a unit. An outage is never rounded to zero.

    Examples
    --------
    >>> [format_seconds(seconds) for seconds in (0, 0.01, 0.45, 12.0)]
    ['0', '0.1', '0.5', '12']
    """
    milliseconds = round(seconds * 1000)  # Sums that differ by a floating-point error must round alike.
    tenths = max((milliseconds + 50) // 100, 1) if milliseconds else 0
    return f"{tenths / 10:.1f}".removesuffix(".0")
