"""Lesson 5: the scores tell what its text tells."""

import pytest

from tests.support.lesson_runner import LessonRunner, printed


@pytest.mark.slow
def test_the_scores_tell_what_the_text_tells(lessons: LessonRunner) -> None:
    notebook = lessons.run("en", "05-scores.ipynb")
    for cell, truth in {"location": "db runs on node3", "wish": "app runs on node2", "ban": "db runs on node1"}.items():
        assert truth in printed(notebook, cell)
    assert "app on node1: 100" in printed(notebook, "bill")
    assert "app on node2: 200" in printed(notebook, "bill")
    assert "INFO: Move constraint created" in printed(notebook, "move")
    assert "db runs on node1" in printed(notebook, "move")
    assert printed(notebook, "bill-move").count(": INFINITY\n") == 2
