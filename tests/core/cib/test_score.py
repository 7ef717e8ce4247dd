"""Tests for score arithmetic and parsing."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from hasim.core.cib.score import INFINITY, add, format_score, parse_score

scores = st.integers(-INFINITY, INFINITY) | st.sampled_from([-INFINITY, INFINITY])


@pytest.mark.slow
@given(scores, scores)
def test_addition_is_commutative_and_bounded(left: int, right: int) -> None:
    assert add(left, right) == add(right, left)
    assert -INFINITY <= add(left, right) <= INFINITY


@given(scores)
def test_negative_infinity_absorbs_any_score(score: int) -> None:
    assert add(-INFINITY, score) == -INFINITY


@pytest.mark.slow
@given(st.integers(1 - INFINITY, INFINITY))
def test_infinity_absorbs_any_score_except_negative_infinity(score: int) -> None:
    assert add(INFINITY, score) == INFINITY


@given(scores)
def test_format_and_parse_round_trip(score: int) -> None:
    assert parse_score(format_score(score)) == score


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("INFINITY", INFINITY),
        ("+INFINITY", INFINITY),
        ("-INFINITY", -INFINITY),
        ("infinity", 7),  # Case-sensitive.
        ("5000000", INFINITY),
        ("-12 and more", -12),
        ("", 7),
        (None, 7),
    ],
)
def test_parse_score_clamps_or_returns_default(text: str | None, expected: int) -> None:
    assert parse_score(text, 7) == expected
