"""The quick copy of a value is the copy that dataclasses would make."""

from __future__ import annotations

import dataclasses

import pytest

from hasim import Session
from hasim.util.fast_replace import replace


def test_a_changed_copy_is_that_of_dataclasses() -> None:
    machine = Session("tutorial").world.machines["node1"]
    copy = replace(machine, booted=7, gateway="")
    assert copy == dataclasses.replace(machine, booted=7, gateway="")
    assert copy.files is machine.files
    assert machine.booted != 7


def test_an_unknown_field_is_refused() -> None:
    with pytest.raises(TypeError, match="'color'"):
        replace(Session("tutorial").world, color="red")


def test_a_value_that_does_more_at_its_birth_is_refused() -> None:
    @dataclasses.dataclass(frozen=True, slots=True)
    class Checked:
        size: int

        def __post_init__(self) -> None:
            if self.size < 0:
                raise ValueError

    with pytest.raises(TypeError, match="does more"):
        replace(Checked(1), size=-1)
