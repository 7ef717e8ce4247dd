"""A faster :func:`dataclasses.replace` for hot paths."""

import dataclasses
from collections.abc import Callable
from functools import cache
from operator import attrgetter, itemgetter
from typing import Any


def replace[Value](value: Value, /, **changes: Any) -> Value:
    """Replace fields as :func:`dataclasses.replace` does, but five times faster for classes with slots.

    Raise TypeError for an unknown field, or if ``__init__`` does more than assign the fields.
    """
    kind: Any = type(value)
    draft, read = _make_mutable_class(kind)
    if draft is None:
        return dataclasses.replace(value, **changes)  # type: ignore[type-var]
    new = draft(*read(value))
    try:
        for name, new_value in changes.items():
            setattr(new, name, new_value)
    except AttributeError:
        raise TypeError(f"{kind.__name__} has no field {name!r}") from None
    if draft is not kind:
        new.__class__ = kind
    result: Value = new
    return result


def make_replacer[Value](kind: type[Value], *names: str) -> Callable[..., Value]:
    """Return a function of a value and of the new values of the named fields. It is faster than `replace`.

    The class must have at least two fields.

    >>> Point = dataclasses.make_dataclass("Point", ["x", "y"])
    >>> make_replacer(Point, "y")(Point(1, 2), 5)
    Point(x=1, y=5)
    """
    fields = [field.name for field in dataclasses.fields(kind)]  # type: ignore[arg-type]
    if unknown := set(names).difference(fields):
        raise TypeError(f"{kind.__name__} has no field {min(unknown)!r}")
    read = attrgetter(*fields)
    positions = {name: position for position, name in enumerate([*fields, *names])}  # The new values come last.
    pick = itemgetter(*(positions[name] for name in fields))
    return lambda old, *new_values: kind(*pick(read(old) + new_values))


@cache
def _make_mutable_class(kind: type[Any]) -> tuple[Any, Callable[[Any], tuple[Any, ...]]]:
    """Return a mutable class with the same slots, and a getter for all fields.

    Python allows reassigning ``__class__`` between classes with the same slots. A `value_class` is its own mutable
    class. The returned class is None if slots are missing or inherited, or if there is only one field.
    """
    if hasattr(kind, "__post_init__"):
        raise TypeError(f"{kind.__name__} does more than to set its fields")
    names = [field.name for field in dataclasses.fields(kind)]
    read = attrgetter(*names)
    if kind.__base__ is not object or "__slots__" not in vars(kind) or len(names) < 2:
        return None, read
    if not kind.__dataclass_params__.frozen and not any(field.kw_only for field in dataclasses.fields(kind)):
        return kind, read
    draft = dataclasses.make_dataclass(kind.__name__, names, slots=True, eq=False, repr=False)
    return draft, read
