"""Changed copies of frozen values, for what is done thousands of times a second."""

from __future__ import annotations

import dataclasses
from collections.abc import Callable
from functools import cache
from operator import attrgetter
from typing import Any, TypeVar

Value = TypeVar("Value")


def replace(value: Value, /, **changes: Any) -> Value:
    """As :func:`dataclasses.replace`, in a fifth of the time if the class has slots.

    TypeError for a field that there is not, and for a class whose ``__init__`` does more than to set its fields.
    """
    kind: Any = type(value)
    draft, read = _draft(kind)
    if draft is None:
        return dataclasses.replace(value, **changes)  # type: ignore[type-var]
    new = draft(*read(value))
    try:
        for name, one in changes.items():
            setattr(new, name, one)
    except AttributeError:
        raise TypeError(f"{kind.__name__} has no field {name!r}") from None
    new.__class__ = kind
    found: Value = new
    return found


@cache
def _draft(kind: type[Any]) -> tuple[Any, Callable[[Any], tuple[Any, ...]]]:
    """A class with the same fields that is not frozen, and a function that reads all fields of a value.

    Python lets an object change its class for one with the same slots. There is no such class for one that inherits
    slots, and none is needed for a single field.
    """
    if hasattr(kind, "__post_init__"):
        raise TypeError(f"{kind.__name__} does more than to set its fields")
    names = [one.name for one in dataclasses.fields(kind)]
    read = attrgetter(*names)
    if kind.__base__ is not object or "__slots__" not in vars(kind) or len(names) < 2:
        return None, read
    draft = dataclasses.make_dataclass(kind.__name__, names, slots=True, eq=False, repr=False)
    return draft, read
