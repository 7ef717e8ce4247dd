"""Convert intervals and timeouts such as ``10s``, ``1min`` or ``PT5M`` to milliseconds."""

import re

from hasim.util.caching import cache_by_value

_PLAIN = re.compile(r"\s*([0-9]+)(?:\.[0-9]*)?\s*([a-zA-Z]*)\s*$")
_MILLISECONDS = {
    **dict.fromkeys(("", "s", "sec"), 1000.0),
    **dict.fromkeys(("ms", "msec"), 1.0),
    **dict.fromkeys(("us", "usec"), 0.001),
    **dict.fromkeys(("m", "min"), 60_000.0),
    **dict.fromkeys(("h", "hr"), 3_600_000.0),
}
_ISO_PART = re.compile(r"(T)|([0-9]+)(?:[.,][0-9]*)?([A-Z])")
_SECONDS_PER_DAY = 86_400
_MAX_DURATION_MS = 2**32 - 1
"""The maximum interval. Pacemaker stores intervals in 32 bits, which is about 49.7 days."""
_ISO_SECONDS = {
    "Y": 365 * _SECONDS_PER_DAY,
    "M": 30 * _SECONDS_PER_DAY,
    "W": 7 * _SECONDS_PER_DAY,
    "D": _SECONDS_PER_DAY,
    "H": 3600,
    "S": 1,
}


def parse_duration(text: str | None) -> int:
    """Parse a duration into milliseconds, returning 0 if it is invalid or negative.

    A plain number is in seconds; decimals are ignored. ISO 8601 durations are parsed leniently. Anything longer
    than about 49.7 days is clamped to that limit.

    >>> [parse_duration(text) for text in ("10", "1.5s", "2min", "P1DT1M", "x")]
    [10000, 1000, 120000, 86460000, 0]
    """
    duration = read_duration(text)
    return 0 if duration is None else duration


@cache_by_value(1024)
def read_duration(text: str | None, limit_ms: int = _MAX_DURATION_MS) -> int | None:
    """Parse a duration as `parse_duration` does, but return None for invalid text."""
    if not text:
        return None
    if text[0] == "P":
        return _parse_iso_duration(text, limit_ms)
    match = _PLAIN.match(text)
    factor = _MILLISECONDS.get(match[2].lower()) if match else None
    if match is None or factor is None:
        return None
    amount = int(match[1][:18])  # Further digits would only exceed the limit.
    return min(int(amount * factor), limit_ms)


def _parse_iso_duration(text: str, limit_ms: int) -> int | None:
    """Parse a duration such as ``P1DT30M`` into milliseconds. M means months before the T, and minutes after it."""
    seconds, in_time, position = 0, False, 1
    while position < len(text):
        match = _ISO_PART.match(text, position)
        if match is None:
            return None
        position = match.end()
        time_marker, amount, letter = match.groups()
        if time_marker:
            in_time = True
            continue
        unit = 60 if in_time and letter == "M" else _ISO_SECONDS.get(letter)
        if unit is None:
            return None
        seconds += int(amount[:15]) * unit
    return min(seconds * 1000, limit_ms) if position > 1 else None


def to_seconds(milliseconds: int) -> int:
    """Convert milliseconds to whole seconds, rounding half up, with a minimum of 1 for positive values.

    >>> to_seconds(0), to_seconds(1), to_seconds(1499), to_seconds(1500)
    (0, 1, 1, 2)
    """
    if milliseconds <= 0:
        return 0
    return max(1, (milliseconds + 500) // 1000)
