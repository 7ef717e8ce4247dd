"""The latest decisions of the scheduler, so that the same question is not worked out again.

A scheduler is often asked twice about the same CIB in the same second, and more often still where somebody tries
several events on one cluster, since different events leave the same CIB behind.
"""

from __future__ import annotations

from datetime import tzinfo
from typing import Final

from hasim.cib import Cib
from hasim.pacemaker.scheduler.decide import Decision, schedule

MAX_ENTRIES: Final = 64
"""Decisions that are kept; then it begins anew."""
LARGE: Final = 500
"""Actions of a decision that is not kept, since it needs some megabytes."""

_cache: dict[tuple[tuple[int, int, int], int, tzinfo], tuple[Cib, Decision]] = {}


def schedule_cached(cib: Cib, now: int, zone: tzinfo) -> Decision:
    """As :func:`hasim.pacemaker.scheduler.decide.schedule`. The decision is shared, so nobody may change it."""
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
