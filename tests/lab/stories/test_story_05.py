"""Lesson 5: the cell outputs match the lesson text."""

import pytest

from tests.support.lesson_runner import LessonRunner, get_cell_output


@pytest.mark.slow
def test_output_matches_text(lessons: LessonRunner) -> None:
    notebook = lessons.run("en", "05-scores.ipynb")
    for cell, truth in {"location": "db runs on node3", "wish": "app runs on node2", "ban": "db runs on node1"}.items():
        assert truth in get_cell_output(notebook, cell)
    assert "app on node1: 100" in get_cell_output(notebook, "bill")
    assert "app on node2: 200" in get_cell_output(notebook, "bill")
    assert "INFO: Move constraint created" in get_cell_output(notebook, "move")
    assert "db runs on node1" in get_cell_output(notebook, "move")
    assert get_cell_output(notebook, "bill-move").count(": INFINITY\n") == 2
