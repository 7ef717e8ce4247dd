"""A cache of recent scheduler decisions.

The scheduler often runs twice on the same CIB in the same second, especially during an outage search, where
different faults lead to the same CIB.
"""

from __future__ import annotations

from datetime import tzinfo
from typing import Final

from hasim.cib import Cib
from hasim.pacemaker.scheduler.decide import Decision, schedule

MAX_ENTRIES: Final = 64
"""Number of cached decisions at which the cache is cleared."""
LARGE: Final = 500
"""Actions of a decision that is not kept, since it needs some megabytes."""

_cache: dict[tuple[tuple[int, int, int], int, tzinfo], tuple[Cib, Decision]] = {}


def schedule_cached(cib: Cib, now: int, zone: tzinfo) -> Decision:
    """Call :func:`hasim.pacemaker.scheduler.decide.schedule` with caching. The result must not be modified."""
    key = cib.version, now, zone
    known = _cache.get(key)
    if known is not None and known[0] == cib:
        return known[1]
    decision = schedule(cib, now, zone=zone)
    if len(decision.actions) < LARGE:
        if len(_cache) >= MAX_ENTRIES:
            _cache.clear()
        _cache[key] = cib, decision
    return decision
