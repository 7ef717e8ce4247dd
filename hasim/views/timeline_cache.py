"""Memoization for each timeline. The lanes, blocks and pages of one plot ask for the same series many times."""

from collections.abc import Callable, Hashable
from functools import wraps
from typing import Any, Concatenate

from hasim.replay.history.timeline import Timeline
from hasim.util.caching import cache_by_identity


@cache_by_identity(3)  # A plot may read a recent part and the whole, or those of two sessions.
def _get_results(_timeline: Timeline) -> dict[Hashable, Any]:
    return {}


def cache_for_timeline[**Arguments, Value](
    function: Callable[Concatenate[Timeline, Arguments], Value],
) -> Callable[Concatenate[Timeline, Arguments], Value]:
    """Memoize a pure function of a timeline and hashable arguments. Callers must not modify the results."""

    @wraps(function)
    def wrapper(timeline: Timeline, /, *args: Arguments.args, **kwargs: Arguments.kwargs) -> Value:
        results = _get_results(timeline)
        key = function, args, *kwargs.items()
        if key not in results:
            results[key] = function(timeline, *args, **kwargs)
        value: Value = results[key]
        return value

    return wrapper
