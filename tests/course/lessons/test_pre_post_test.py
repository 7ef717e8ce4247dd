"""Tests that the pre-test and post-test cover the same concepts with different answers."""

from collections import Counter

import pytest

from hasim.course.lessons.selections import AFTER, BEFORE, build_test

PAIRS = list(zip(build_test(BEFORE), build_test(AFTER), strict=True))


@pytest.mark.slow
@pytest.mark.parametrize("pair", PAIRS, ids=lambda pair: pair[0].name)
def test_answers_differ_between_phases(pair: tuple) -> None:  # type: ignore[type-arg]
    before, after = (quiz.solve() for quiz in pair)
    assert before != after
    assert [quiz.name.partition("/")[2] for quiz in pair] == [pair[0].name.partition("/")[2]] * 2


@pytest.mark.slow
def test_constant_answer_shows_no_learning_gain() -> None:
    before, after = (Counter(quiz.solve() for quiz in build_test(phase)) for phase in (BEFORE, AFTER))
    assert all(abs(after[answer] - before[answer]) <= 1 for answer in before | after)
    assert max((before | after).values()) <= 3


def test_each_question_names_its_lesson() -> None:
    assert len(PAIRS) == 8
    assert all(before.table["lesson"] == after.table["lesson"] for before, after in PAIRS)
