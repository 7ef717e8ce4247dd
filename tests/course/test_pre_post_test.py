"""The two short tests ask about the same ideas, and what was right before the course is wrong after it."""

import pytest

from hasim.course.pre_post_test import AFTER, BEFORE, LESSONS, build_test

PAIRS = list(zip(build_test(BEFORE), build_test(AFTER), strict=True))


@pytest.mark.parametrize("pair", PAIRS, ids=lambda pair: pair[0].name)
def test_remembering_the_first_answer_does_not_help(pair: tuple) -> None:  # type: ignore[type-arg]
    before, after = (each.solve() for each in pair)
    assert before != after
    assert [each.name.partition("/")[2] for each in pair] == [pair[0].name.partition("/")[2]] * 2


def test_each_question_names_its_lesson() -> None:
    assert len(LESSONS) == len(PAIRS)
