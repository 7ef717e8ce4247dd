"""Tests for parsing booleans and integers, and for sorting node names."""

from functools import cmp_to_key

import pytest
from hypothesis import given
from hypothesis import strategies as st

from hasim.core.cib.value_parsing import is_true, natural_key, parse_boolean, parse_integer


@pytest.mark.parametrize(("text", "expected"), [("TRUE", True), ("y", True), ("Off", False), ("0", False), ("2", None)])
def test_parse_boolean_is_case_insensitive(text: str, expected: bool | None) -> None:
    assert parse_boolean(text) is expected
    assert is_true(text) is (expected is True)


@pytest.mark.parametrize(("text", "expected"), [("7", 7), (" -7x", -7), ("+7", 7), ("x7", None), ("", None)])
def test_parse_integer_ignores_trailing_text(text: str, expected: int | None) -> None:
    assert parse_integer(text) == expected


def _compare_names(left: str, right: str) -> int:
    """Compare two names character by character, as a reference implementation of natural order."""
    i = j = 0
    while i < len(left) and j < len(right):
        if left[i].isdigit() and right[j].isdigit():
            runs = []
            for text, start in ((left, i), (right, j)):
                end = start
                while end < len(text) and text[end].isdigit():
                    end += 1
                runs.append(text[start:end])
            values = int(runs[0]), int(runs[1])
            if values[0] != values[1]:
                return values[0] - values[1]
            if len(runs[0]) != len(runs[1]):
                return len(runs[0]) - len(runs[1])
            i, j = i + len(runs[0]), j + len(runs[1])
        else:
            pair = left[i].lower(), right[j].lower()
            if pair[0] != pair[1]:
                return -1 if pair[0] < pair[1] else 1
            i, j = i + 1, j + 1
    return (i < len(left)) - (j < len(right))


@pytest.mark.slow
@given(st.lists(st.text("aB-0129.z", min_size=1, max_size=6)))
def test_natural_key_matches_reference_comparison(names: list[str]) -> None:
    assert sorted(names, key=natural_key) == sorted(names, key=cmp_to_key(_compare_names))
