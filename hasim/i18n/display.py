"""Plain-text display of objects in IPython and Jupyter."""

from collections.abc import Callable
from typing import Any, Final
from unicodedata import east_asian_width

from hasim.i18n import translate
from hasim.util.caching import cache_by_value

UNIT_SECONDS: Final = {"seconds": 1, "minutes": 60, "hours": 3600, "days": 86_400}
_MIN_COUNTS: Final = {"days": 2, "hours": 2, "minutes": 5}
"""The least value in each unit. A recovery stays in seconds, like the intervals and timeouts that it consists of."""
UNIT_PATTERN: Final = r"(?<=\d) (?:[秒分日件]|時間|(?:s|min|h|d|seconds?|minutes?|hours?|days?)(?![a-z]))"
"""A regular expression for a space and a unit after a number, with which they must stay on one line."""


def display_text(value: object, printer: Any, cycle: bool) -> None:
    """Implement `_repr_pretty_`: show `str(value)` as the result of a cell, and its repr inside a container."""
    printer.text(repr(value) if len(printer.stack) > 1 else str(value))


def truncate(text: str, limit: int = 120) -> str:
    """Truncate text to at most `limit` characters, ending it with an ellipsis if it was shortened."""
    return text if len(text) <= limit else text[: limit - 1] + "…"


@cache_by_value(1024)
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


def choose_time_unit(seconds: float) -> str:
    """Return the key of `UNIT_SECONDS` in which a duration is easiest to read."""
    return next((unit for unit, count in _MIN_COUNTS.items() if seconds >= count * UNIT_SECONDS[unit]), "seconds")


def format_duration(seconds: float, lang: str) -> str:
    """Format a duration to a tenth of a suitable unit.

    Examples
    --------
    >>> [format_duration(seconds, "en") for seconds in (0.01, 130, 900, 119_054.9, 2_000_000)]
    ['0.1 s', '130 s', '15 min', '33.1 h', '23.1 d']
    """
    seconds = float(format_seconds(seconds))  # Captions pass rounded values, and must agree with the plots.
    unit = choose_time_unit(seconds)
    return translate(f"duration.{unit}", lang, number=format_seconds(seconds / UNIT_SECONDS[unit]))


def subtract_duplicated(seconds: float, duplicated: float) -> float:
    """Return the rest of a downtime of `seconds`, such that both parts add up to the total after rounding.

    Examples
    --------
    >>> subtract_duplicated(11.42, 0.56)
    10.8
    """
    down = round(seconds - duplicated, 3)
    if duplicated and down >= 0.1:
        return max(round(float(format_seconds(seconds)) - float(format_seconds(duplicated)), 1), 0.1)
    return down


def format_downtime_parts(
    seconds: float, duplicated: float, lang: str, format_part: Callable[[float, str], str] = format_duration
) -> str:
    """Format a downtime of `seconds`, for `duplicated` of which the service was not down but on too many nodes.

    Examples
    --------
    >>> [format_downtime_parts(*pair, "en") for pair in [(5, 0), (52, 52), (57, 52)]]
    ['down 5 s', 'on two nodes 52 s', '57 s: down 5 s, on two nodes 52 s']
    >>> format_downtime_parts(11.42, 0.56, "en")
    '11.4 s: down 10.8 s, on two nodes 0.6 s'
    """
    down = subtract_duplicated(seconds, duplicated)
    down_text = translate("duration.down", lang, duration=format_part(down, lang))
    if not duplicated:
        return down_text
    duplicated_text = translate("duration.duplicated", lang, duration=format_part(duplicated, lang))
    if down <= 0:
        return duplicated_text
    total = format_part(seconds, lang)
    return translate("duration.parts", lang, total=total, down=down_text, duplicated=duplicated_text)
