"""Lesson 14: the cell outputs match the lesson text."""

import pytest

from tests.support.lesson_runner import LessonRunner, get_cell_output


@pytest.mark.slow
def test_output_matches_text(lessons: LessonRunner) -> None:
    notebook = lessons.run("en", "14-your-cluster.ipynb")
    assert "vip runs on beta" in get_cell_output(notebook, "alpha-dies")
