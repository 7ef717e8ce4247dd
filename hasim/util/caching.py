"""The caches of the simulation and the views, and the switch that turns all of them off.

A cache skips a call whose inputs are unchanged, so no result may depend on it. Callers must not modify what it
returns. An object that keeps its own earlier results reuses them only if `CACHES_ARE_ON`.
"""

import os
from collections import deque
from collections.abc import Callable, Sequence
from functools import lru_cache, wraps
from typing import Any, Final
from weakref import WeakKeyDictionary

CACHES_ARE_ON: Final = os.environ.get("HASIM_CACHES") != "off"
"""Tests set the variable for a whole process, so that no call has to look at the switch."""
_IDENTITY_CACHES: WeakKeyDictionary[Callable[..., Any], dict[int, Any]] = WeakKeyDictionary()


def cache_by_value[Value](maxsize: int) -> Callable[[Callable[..., Value]], Callable[..., Value]]:
    """Memoize a pure function of hashable arguments, as :func:`functools.lru_cache` does."""
    return lru_cache(maxsize if CACHES_ARE_ON else 0)


def cache_by_identity[Argument, Value](
    maxsize: int,
) -> Callable[[Callable[[Argument], Value]], Callable[[Argument], Value]]:
    """Memoize a pure function of one argument by `id`; the cache is emptied when it reaches `maxsize` entries.

    Successive worlds share their unchanged parts, so the same objects recur. The cache keeps each argument alive so
    that its `id` cannot be reused, so choose a small `maxsize` for large arguments.
    """

    def decorate(function: Callable[[Argument], Value]) -> Callable[[Argument], Value]:
        cache: dict[int, tuple[Argument, Value]] = {}

        @wraps(function)
        def wrapper(argument: Argument) -> Value:
            entry = cache.get(id(argument))
            if entry is None:
                if len(cache) >= maxsize:
                    cache.clear()
                entry = cache[id(argument)] = argument, function(argument)
            return entry[1]

        chosen = wrapper if CACHES_ARE_ON else function
        _IDENTITY_CACHES[chosen] = cache
        return chosen

    return decorate


def map_cached[Argument, Value](function: Callable[[Argument], Value], arguments: Sequence[Argument]) -> list[Value]:
    """Apply a function of `cache_by_identity` to each argument. A known result is found without a call."""
    cache = _IDENTITY_CACHES[function]
    return [entry[1] if (entry := cache.get(id(argument))) else function(argument) for argument in arguments]


def make_recent_results(maxsize: int) -> deque[Any]:
    """Return a list of recent inputs and results, for a caller that must compare the inputs itself."""
    return deque(maxlen=maxsize if CACHES_ARE_ON else 0)


def clear_identity_caches() -> None:
    """Empty all identity caches, for example before measuring memory."""
    for cache in _IDENTITY_CACHES.values():
        cache.clear()
