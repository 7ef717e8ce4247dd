"""Memoization by object identity. Successive CIBs share their unchanged elements, so the same objects recur."""

from collections.abc import Callable, Sequence
from functools import wraps
from typing import Any
from weakref import WeakKeyDictionary

_CACHES: WeakKeyDictionary[Callable[..., Any], dict[int, Any]] = WeakKeyDictionary()


def cache_by_identity[Argument, Value](
    maxsize: int,
) -> Callable[[Callable[[Argument], Value]], Callable[[Argument], Value]]:
    """Memoize a pure function of one argument by `id`; the cache is emptied when it reaches `maxsize` entries.

    Callers must not mutate the results. The cache keeps each argument alive so that its `id` cannot be reused, so
    choose a small `maxsize` for large arguments.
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

        _CACHES[wrapper] = cache
        return wrapper

    return decorate


def map_cached[Argument, Value](function: Callable[[Argument], Value], arguments: Sequence[Argument]) -> list[Value]:
    """Apply a function of `cache_by_identity` to each argument. A known result is found without a call."""
    cache = _CACHES[function]
    return [entry[1] if (entry := cache.get(id(argument))) else function(argument) for argument in arguments]


def clear_identity_caches() -> None:
    """Empty all identity caches, for example before measuring memory."""
    for cache in _CACHES.values():
        cache.clear()
