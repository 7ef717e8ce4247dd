"""A read-only mapping that takes little memory, because it shares most of its items with an earlier one."""

from __future__ import annotations

from collections.abc import ItemsView, Iterator, KeysView, Mapping, Sequence, ValuesView
from itertools import batched
from operator import is_
from typing import Any, Final

from hasim.core.cib.identity_cache import cache_by_identity

_CHUNK_ITEMS: Final = 32

type _Chunks = tuple[tuple[Any, ...], ...]


class PackedMapping[Value](Mapping[str, Value]):
    """The items of a mapping in their order, in chunks. A chunk that `earlier` also has is stored only once.

    Reading unpacks the items, and only the mappings that were read last stay unpacked.

    >>> dict(PackedMapping({"b": 1, "a": 2}, earlier=None))
    {'b': 1, 'a': 2}
    """

    __slots__ = ("_keys", "_values")

    def __init__(self, items: Mapping[str, Value], earlier: PackedMapping[Value] | None) -> None:
        self._keys: _Chunks = _share_chunks(list(items), earlier._keys if earlier is not None else ())
        self._values: _Chunks = _share_chunks(list(items.values()), earlier._values if earlier is not None else ())

    def __getitem__(self, key: str) -> Value:
        value: Value = _unpack(self)[key]
        return value

    def __iter__(self) -> Iterator[str]:
        return iter(_unpack(self))

    def __len__(self) -> int:
        return sum(map(len, self._keys))

    def keys(self) -> KeysView[str]:
        """Return the keys, as quickly as a dict does."""
        return _unpack(self).keys()

    def values(self) -> ValuesView[Value]:
        """Return the values, as quickly as a dict does."""
        return _unpack(self).values()

    def items(self) -> ItemsView[str, Value]:
        """Return the items, as quickly as a dict does."""
        return _unpack(self).items()


@cache_by_identity(64)
def _unpack(packed: PackedMapping[Any]) -> dict[str, Any]:
    items: dict[str, Any] = {}
    for keys, values in zip(packed._keys, packed._values, strict=True):
        items.update(zip(keys, values, strict=True))
    return items


def _share_chunks(items: Sequence[Any], earlier: _Chunks) -> _Chunks:
    chunks = list(batched(items, _CHUNK_ITEMS, strict=False))
    for index, (new, old) in enumerate(zip(chunks, earlier, strict=False)):
        if len(new) == len(old) and all(map(is_, new, old, strict=True)):
            chunks[index] = old
    return tuple(chunks)
