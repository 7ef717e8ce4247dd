"""The time at which a CIB was taken."""

from __future__ import annotations

from typing import Final

from hasim.cib.document import Cib
from hasim.cib.values import parse_integer

DEFAULT_NOW: Final = 1_777_798_800
"""2026-05-03T09:00:00Z: the start of sessions for which no time is given."""


def read_timestamp(cib: Cib) -> int:
    """The time at which a CIB was taken, in epoch seconds.

    This is its ``execution-date`` or else the time of the last recorded operation, so that failures are as old as they
    were then; `DEFAULT_NOW` if the CIB records neither.
    """
    told = parse_integer(cib.root.get("execution-date"))
    if told is not None:
        return max(0, min(told, 253_402_300_799))
    dates = (parse_integer(one.get("last-rc-change")) or 0 for one in cib.status.walk() if one.tag == "lrm_rsc_op")
    return min(max(dates, default=0), 253_402_300_799) or DEFAULT_NOW
