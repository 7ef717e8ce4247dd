"""Tests for the generator of slips."""

import pytest

from scripts.slips import KIND_WEIGHTS, STATUS_COMMAND, Slip, generate_slip

BEFORE_PROGRAM = ("node1:", "node2:", "&&", "|")


@pytest.fixture(scope="module")
def slips() -> list[Slip]:
    return [generate_slip(seed) for seed in range(300)]


@pytest.mark.slow
def test_slips_are_repeatable_and_cover_every_kind_and_edition(slips: list[Slip]) -> None:
    assert generate_slip(7) == slips[7]
    assert {slip.kind for slip in slips} == set(KIND_WEIGHTS)
    assert {slip.section.split("-")[-2] for slip in slips} == {"crm", "pcs"}


def test_sessions_first_differ_at_a_command_that_changes_something(slips: list[Slip]) -> None:
    for slip in slips:
        original = slip.unslipped[slip.index]
        assert slip.lines[: slip.index] == slip.unslipped[: slip.index]
        assert slip.lines != slip.unslipped
        assert slip.original == f"{original['at']}: {original['run']}"
        assert not STATUS_COMMAND.match(original["run"])
        assert slip.lines[-1] == slip.unslipped[-1] == {"settle": True}


def test_misspelling_changes_one_argument(slips: list[Slip]) -> None:
    for slip in (slip for slip in slips if slip.kind == "misspelled"):
        words, typed = slip.original.split(), slip.changed.split()
        (position,) = (index for index, pair in enumerate(zip(words, typed, strict=True)) if pair[0] != pair[1])
        assert words[position - 1] not in BEFORE_PROGRAM
        if words[position - 2] in BEFORE_PROGRAM:  # Elsewhere, "pcs" is the name of a package.
            assert words[position - 1] not in ("crm", "pcs", "systemctl")
