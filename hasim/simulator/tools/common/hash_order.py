"""The order in which the real tools list items that they keep in a GLib hash table with string keys.

Simulated tools use it to print their lists in the same order.
"""

from collections.abc import Callable, Iterable

_PRIMES = {8: 7, 16: 13, 32: 31, 64: 61, 128: 127, 256: 251, 512: 509}


def _hash(text: str) -> int:
    """Return the 32-bit string hash ``value * 31 + byte``, as inferred from the output of the real tools."""
    value = 0
    for byte in text.encode():
        value = (value * 31 + byte) & 0xFFFFFFFF
    return value


def sort_in_hash_order[T](items: Iterable[T], key: Callable[[T], str], *, as_list: bool = False) -> list[T]:
    """Sort items in the iteration order of a GLib hash table, assuming that they were inserted in the given order.

    With `as_list`, use the reverse order, as `g_hash_table_get_values()` does.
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
