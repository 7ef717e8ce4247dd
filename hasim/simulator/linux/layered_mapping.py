"""An immutable mapping whose changed copies take little time and memory, however large it is."""

from collections.abc import Collection, ItemsView, Iterator, KeysView, Mapping, ValuesView
from itertools import compress
from operator import is_not
from typing import Any, Final, overload

from hasim.util.caching import cache_by_identity

MAX_LAYER_ITEMS: Final = 48
"""The number of changed keys above which a copy gets a base of its own."""


class LayeredMapping[Value](Mapping[str, Value]):
    """A base that copies share, and a small layer of changes. The keys have the order that they would have in a dict.

    The mapping takes over the dict that it is given. No value may be None.

    >>> LayeredMapping({"a": 1, "b": 2}).without(["a"]).with_items({"a": 3, "b": 4})
    {'b': 4, 'a': 3}
    """

    __slots__ = ("_base", "_layer", "_removed")

    def __init__(self, base: dict[str, Value]) -> None:
        self._base = base
        self._layer: dict[str, Value] = {}
        self._removed: frozenset[str] = frozenset()
        """The keys that have lost their place in the base. The layer may have added them again."""

    def with_items(self, items: dict[str, Value]) -> LayeredMapping[Value]:
        """Return a copy with items added or replaced."""
        return self._derive(self._layer | items, self._removed)

    def without(self, keys: Collection[str]) -> LayeredMapping[Value]:
        """Return a copy without these keys."""
        layer = self._layer.copy()
        for key in keys:
            layer.pop(key, None)
        return self._derive(layer, self._removed.union(key for key in keys if key in self._base))

    def _derive(self, layer: dict[str, Value], removed: frozenset[str]) -> LayeredMapping[Value]:
        copy: LayeredMapping[Value] = object.__new__(LayeredMapping)
        copy._base, copy._layer, copy._removed = self._base, layer, removed
        return copy if len(layer) + len(removed) <= MAX_LAYER_ITEMS else LayeredMapping(_merge(copy))

    def list_changed_keys(self, other: LayeredMapping[Value]) -> list[str]:
        """Return the keys that only one mapping has, or whose values are not the same object. A key may be repeated."""
        if self._base is not other._base:
            return _list_changed_keys(_merge(self), _merge(other))
        keys = _list_changed_keys(self._layer, other._layer)
        if self._removed is not other._removed:
            keys += self._removed ^ other._removed
        return [key for key in keys if self.get(key) is not other.get(key)]

    @overload
    def get(self, key: str, /) -> Value | None: ...
    @overload
    def get[Default](self, key: str, default: Value | Default, /) -> Value | Default: ...
    def get(self, key: str, default: object = None, /) -> object:
        """Return the value of a key, or `default`."""
        if key in self._layer:
            return self._layer[key]
        return default if key in self._removed else self._base.get(key, default)

    def __getitem__(self, key: str) -> Value:
        value = self.get(key)
        if value is None:
            raise KeyError(key)
        return value

    def __contains__(self, key: object) -> bool:
        return key in self._layer or (key in self._base and key not in self._removed)

    def __iter__(self) -> Iterator[str]:
        return iter(_merge(self))

    def __len__(self) -> int:
        added = sum(key in self._removed or key not in self._base for key in self._layer)
        return len(self._base) - len(self._removed) + added

    def __repr__(self) -> str:
        return repr(_merge(self))

    def keys(self) -> KeysView[str]:
        """Return the keys, as quickly as a dict does."""
        return _merge(self).keys()

    def values(self) -> ValuesView[Value]:
        """Return the values, as quickly as a dict does."""
        return _merge(self).values()

    def items(self) -> ItemsView[str, Value]:
        """Return the items, as quickly as a dict does."""
        return _merge(self).items()


class WatchedMapping[Value](LayeredMapping[Value]):
    """A view of a mapping that appends each key that is looked up to `keys_read`. Any other use sets that to None."""

    __slots__ = ("_mapping", "keys_read")

    def __init__(self, mapping: LayeredMapping[Value]) -> None:
        self._mapping = mapping
        self.keys_read: list[str] | None = []

    def __getattr__(self, name: str) -> Any:
        # The inherited methods get here, because the slots of the base class are not set.
        self.keys_read = None
        return getattr(self._mapping, name)

    def get(self, key: str, default: Any = None, /) -> Any:
        """Return the value of a key, or `default`."""
        if self.keys_read is not None:
            self.keys_read.append(key)
        return self._mapping.get(key, default)

    def __contains__(self, key: object) -> bool:
        return isinstance(key, str) and self.get(key) is not None


def _merge(mapping: LayeredMapping[Any]) -> dict[str, Any]:
    if isinstance(mapping, WatchedMapping):
        mapping.keys_read = None
    return _merge_layers(mapping)


@cache_by_identity(32)
def _merge_layers(mapping: LayeredMapping[Any]) -> dict[str, Any]:
    items = mapping._base.copy()
    for key in mapping._removed:
        del items[key]
    items.update(mapping._layer)
    return items


def _list_changed_keys(old: dict[str, Any], new: dict[str, Any]) -> list[str]:
    """Compare two dicts by the identity of their values, without running Python code for the unchanged ones."""
    changed = list(compress(old, map(is_not, old.values(), map(new.get, old), strict=False)))
    if len(old) != len(new) or not all(map(new.__contains__, changed)):  # Otherwise, no key was added.
        changed += new.keys() - old.keys()
    return changed
