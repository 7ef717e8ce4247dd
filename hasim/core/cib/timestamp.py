"""Determine when a CIB was saved."""

from typing import Final

from hasim.core.cib.document import Cib
from hasim.core.cib.value_parsing import parse_integer

DEFAULT_NOW: Final = 1_777_798_800
"""2026-05-03T09:00:00Z, the default start time of a session."""
_MAX_EPOCH_SECONDS: Final = 253_402_300_799
"""The end of the year 9999, which is the limit of `datetime`."""


def read_timestamp(cib: Cib) -> int:
    """Return the CIB's time in epoch seconds.

    This is the ``execution-date`` if present, then the time of the last operation, and finally `DEFAULT_NOW`.
    """
    execution_date = parse_integer(cib.root.get("execution-date"))
    if execution_date is not None:
        return max(0, min(execution_date, _MAX_EPOCH_SECONDS))
    dates = (
        parse_integer(entry.get("last-rc-change")) or 0 for entry in cib.status.walk() if entry.tag == "lrm_rsc_op"
    )
    return min(max(dates, default=0), _MAX_EPOCH_SECONDS) or DEFAULT_NOW
