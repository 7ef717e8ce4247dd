"""Tests for the fast equivalent of `dataclasses.replace`."""

import dataclasses

import pytest

from hasim import Session
from hasim.util.fast_replace import replace


def test_replace_matches_dataclasses_replace() -> None:
    machine = Session("tutorial").world.machines["node1"]
    copy = replace(machine, broken=True, gateway="")
    assert copy == dataclasses.replace(machine, broken=True, gateway="")
    assert copy.files is machine.files
    assert machine.booted != 7


def test_unknown_field_raises() -> None:
    with pytest.raises(TypeError, match="'color'"):
        replace(Session("tutorial").world, color="red")


def test_dataclass_with_post_init_is_rejected() -> None:
    @dataclasses.dataclass(frozen=True, slots=True)
    class Checked:
        size: int

        def __post_init__(self) -> None:
            if self.size < 0:
                raise ValueError

    with pytest.raises(TypeError, match="does more"):
        replace(Checked(1), size=-1)
