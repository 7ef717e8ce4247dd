"""Immutable dataclasses for the values that the simulator creates by the thousand."""

from dataclasses import dataclass, field
from typing import dataclass_transform


@dataclass_transform(frozen_default=True, field_specifiers=(field,))
def value_class[Value](cls: type[Value]) -> type[Value]:
    """Make a hashable dataclass with slots, whose fields must not be assigned.

    Only the type checker enforces that. With ``frozen=True``, creating a value would take five times as long.
    """
    return dataclass(cls, slots=True, unsafe_hash="__hash__" not in vars(cls))
