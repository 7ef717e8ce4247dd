"""Tests that the cards agree with the model-labelled answers in this folder; see `tests.support.tutor`."""

import pytest

from hasim.course.lessons.registry import list_ids
from tests.support.tutor import FOLDER, Answer, describe_trial, follow_answer, read_answers, try_answer

pytestmark = pytest.mark.slow

ANSWERS = [answer for path in sorted(FOLDER.glob("*.toml")) for answer in read_answers(path)]
CLEAN_PASSES = [answer for answer in ANSWERS if answer.verdict == "pass" and answer.task in list_ids("step")]


@pytest.mark.exhaustive(sample=6)
@pytest.mark.parametrize("answer", ANSWERS, ids=str)
def test_answer_gets_its_verdict(answer: Answer) -> None:
    trial = try_answer(answer)
    assert trial.verdict == answer.verdict, list(describe_trial(trial))


@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize("answer", CLEAN_PASSES, ids=str)
def test_later_cells_work_after_a_clean_pass(answer: Answer) -> None:
    assert follow_answer(answer) == []
