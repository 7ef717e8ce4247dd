"""The order in which the real tools list items that they keep in a GLib hash table with string keys.

Simulated tools use it to print their lists in the same order.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import TypeVar

T = TypeVar("T")

_PRIMES = {8: 7, 16: 13, 32: 31, 64: 61, 128: 127, 256: 251, 512: 509}


def _hash(text: str) -> int:
    """Return the 32-bit string hash of the real tools: value * 31 + byte for each byte. Inferred from their output."""
    value = 0
    for byte in text.encode():
        value = (value * 31 + byte) & 0xFFFFFFFF
    return value


def sort_in_hash_order(items: Iterable[T], key: Callable[[T], str], *, as_list: bool = False) -> list[T]:
    """Return the items in the order in which GLib iterates over a hash table into which they were inserted one by one.

    `as_list` gives the order of `g_hash_table_get_values()` instead, which is the reverse.
    """
    ordered = list(items)
    size = next(size for size in _PRIMES if len(ordered) * 3 <= size * 2 or size == max(_PRIMES))
    slots: dict[int, T] = {}
    for item in ordered:
        index, step = ((_hash(key(item)) * 11) & 0xFFFFFFFF) % _PRIMES[size], 0
        while index in slots:
            step += 1
            index = (index + step) & (size - 1)
        slots[index] = item
    return [slots[index] for index in sorted(slots, reverse=as_list)]
