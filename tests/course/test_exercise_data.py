"""Tests for building exercises from the data file."""

import pytest

from hasim.course.exercise import ExerciseError
from hasim.course.exercise_data import load_quiz, load_task
from hasim.course.registry import load_exercises
from hasim.data import load_toml


def test_every_table_belongs_to_an_exercise() -> None:
    assert load_toml("exercises").keys() <= load_exercises().keys()


def test_hint_without_predicate_is_an_error() -> None:
    with pytest.raises(ExerciseError, match="repaired-not-told"):
        load_task("remote/key", goals=(), misconceptions={"cleaned-the-symptom": bool})


def test_answer_without_hint_is_an_error() -> None:
    with pytest.raises(ExerciseError, match="misspelled"):
        load_quiz("scores/sum", answers={"misspelled": lambda before, after: "node1"})
