"""Tests that the cards agree with the model-labelled answers in this folder; see `tests.support.tutor`."""

import os
import subprocess
import sys

import pytest

from hasim.course.lessons.registry import list_ids
from tests.support import ROOT
from tests.support.tutor import FOLDER, Answer, describe_trial, follow_answer, read_answers, try_answer

pytestmark = pytest.mark.slow

FILES = {path: read_answers(path) for path in sorted(FOLDER.glob("*.toml"))}
ANSWERS = [answer for answers in FILES.values() for answer in answers]
TASK_PATHS = {answer.task: path for path, answers in FILES.items() for answer in answers}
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


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("task", TASK_PATHS)
def test_texts_do_not_depend_on_the_hash_seed(task: str) -> None:
    command = [sys.executable, "-m", "tests.support.tutor", "run", TASK_PATHS[task], task]
    first, *others = (
        subprocess.check_output(command, cwd=ROOT, env=os.environ | {"PYTHONHASHSEED": seed}) for seed in "012"
    )
    assert b"message: " in first
    assert others == [first, first]
