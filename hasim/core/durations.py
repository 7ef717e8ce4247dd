"""The one reader of the durations that the public API accepts."""

from datetime import timedelta
from numbers import Integral, Real
from typing import Final, TypeAlias

from hasim.core.cib.duration import read_duration
from hasim.util.numpy_values import convert_timedelta64

_MAX_MS: Final = timedelta.max // timedelta(milliseconds=1)
Duration: TypeAlias = float | str | timedelta
"""A number of seconds, a ``timedelta``, or a Pacemaker duration such as "2min" or "P30D"."""


def read_seconds(value: object) -> float | None:
    """Return a `Duration` as a built-in number of seconds, or None if it is not one. The caller checks the range.

    A text with a fraction is rejected, because Pacemaker would silently drop that.

    Examples
    --------
    >>> [read_seconds(value) for value in (90, timedelta(seconds=1.5), "2min", "P1Y", "1.5h", True)]
    [90, 1.5, 120, 31536000, None, None]
    """
    value = convert_timedelta64(value)
    if isinstance(value, str):
        has_fraction = "." in value or "," in value
        milliseconds = None if has_fraction else read_duration(value, limit_ms=_MAX_MS)
        if milliseconds is None:
            return None
        value = timedelta(milliseconds=milliseconds)
    if isinstance(value, timedelta):
        seconds = value.total_seconds()
        return int(seconds) if seconds.is_integer() else seconds
    if isinstance(value, bool) or not isinstance(value, Real):
        return None
    return int(value) if isinstance(value, Integral) else float(value)
