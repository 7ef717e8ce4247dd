"""Accept NumPy's scalars as arguments, without importing NumPy."""

import sys
from datetime import timedelta
from typing import Any


def convert_timedelta64(value: Any) -> Any:
    """Return a ``numpy.timedelta64`` as a ``timedelta`` (NaT as NaN), and any other value unchanged.

    NumPy registers that type as an integer, so it would otherwise pass for a number, whatever its unit.
    """
    numpy = sys.modules.get("numpy")
    if numpy is None or not isinstance(value, numpy.timedelta64):
        return value
    converted = value.astype("timedelta64[ms]").item()
    return converted if isinstance(converted, timedelta) else numpy.nan
