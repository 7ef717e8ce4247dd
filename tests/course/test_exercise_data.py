"""Tests for building exercises from the data file."""

import re
import tomllib
from pathlib import Path
from typing import Any

import pytest

from hasim.course.errors import ExerciseError
from hasim.course.registry import load_exercises
from hasim.data import load_toml
from tests.support.exercise_cases import ExerciseCase, extend_case


def test_every_table_belongs_to_an_exercise() -> None:
    assert load_toml("exercises").keys() <= load_exercises().keys()


def test_hint_without_predicate_is_an_error() -> None:
    with pytest.raises(ExerciseError, match="repaired-not-told"):
        load_task("remote/key", goals=(), misconceptions={"cleaned-the-symptom": bool})


def test_answer_without_hint_is_an_error() -> None:
    with pytest.raises(ExerciseError, match="misspelled"):
        load_quiz("scores/sum", answers={"misspelled": lambda before, after: "node1"})


@pytest.fixture
def example(monkeypatch: pytest.MonkeyPatch) -> dict[str, Any]:
    """The table of the task in the reference page, which replaces the data file."""
    page = (Path(__file__).parents[2] / "docs/how-to/extend.md").read_text(encoding="utf-8")
    tables = tomllib.loads(re.findall(r"## Tasks.*?```toml(.*?)```", page, re.DOTALL)[0])
    monkeypatch.setattr("hasim.course.exercise_data.load_toml", lambda name: tables)
    return tables["failures/limit"]


@pytest.mark.exhaustive
def test_data_task_accepts_solutions_and_detects_misconceptions(example: dict[str, Any]) -> None:
    (task,) = load_data_tasks()
    case, start = extend_case(ExerciseCase(task.name), example), task.setup.create_session()
    assert task.evaluate(start).hint == "migration-threshold of httpd is 3, not 2."
    for name, inputs in {"right": case.right, **case.also_right, **case.wrong}.items():
        session = start.fork()
        for entry in inputs:
            session.apply(entry)
        result = task.evaluate(session)
        assert (result.done, result.misconception) == ((False, name) if name in case.wrong else (True, ""))


def test_unknown_key_in_data_task_is_an_error(example: dict[str, Any]) -> None:
    example["solutoin"] = ""
    with pytest.raises(ExerciseError, match=r"failures/limit.*solutoin"):
        load_data_tasks()
