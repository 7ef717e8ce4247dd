"""The one reader of the durations that the public API accepts."""

import re
from datetime import timedelta
from numbers import Integral, Real
from typing import Final

from hasim.core.cib.duration import read_duration
from hasim.util.numpy_values import convert_timedelta64

_MAX_MS: Final = timedelta.max // timedelta(milliseconds=1)
_PRINTED_DURATION: Final = re.compile(r"\s*([0-9]{1,15}(?:\.[0-9]+)?|a(?= year))\s*(\w+)\s*")
_PRINTED_UNIT_SECONDS: Final = {
    **dict.fromkeys(("s", "秒"), 1),
    **dict.fromkeys(("min", "分"), 60),
    **dict.fromkeys(("h", "時間"), 3600),
    **dict.fromkeys(("d", "日"), 86_400),
    **dict.fromkeys(("year", "years", "年"), 365 * 86_400),
}
type Duration = float | str | timedelta
"""A number of seconds, a ``timedelta``, a text as hasim prints it ("1.5 h", "30 d"), or a Pacemaker duration."""


def _read_milliseconds(text: str) -> int | None:
    """Return the length of a duration as hasim prints it or as Pacemaker reads it, or None if it is neither."""
    match = _PRINTED_DURATION.fullmatch(text)
    if match and match[2] in _PRINTED_UNIT_SECONDS:
        number = 1 if match[1] == "a" else float(match[1])
        return min(round(1000 * number * _PRINTED_UNIT_SECONDS[match[2]]), _MAX_MS)
    has_fraction = "." in text or "," in text  # Pacemaker would silently drop it.
    return None if has_fraction else read_duration(text, limit_ms=_MAX_MS)


def read_seconds(value: object) -> float | None:
    """Return a `Duration` as a built-in number of seconds, or None if it is not one. The caller checks the range.

    Examples
    --------
    >>> [read_seconds(value) for value in (90, timedelta(seconds=1.5), "2min", "1.5 h", "30 d", "P1Y", "PT1.5H", True)]
    [90, 1.5, 120, 5400, 2592000, 31536000, None, None]
    """
    value = convert_timedelta64(value)
    if isinstance(value, str):
        milliseconds = _read_milliseconds(value)
        if milliseconds is None:
            return None
        value = timedelta(milliseconds=milliseconds)
    if isinstance(value, timedelta):
        seconds = value.total_seconds()
        return int(seconds) if seconds.is_integer() else seconds
    if isinstance(value, bool) or not isinstance(value, Real):
        return None
    return int(value) if isinstance(value, Integral) else float(value)
