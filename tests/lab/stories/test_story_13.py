"""Lesson 13: the model does what its text tells."""

import pytest

from tests.support.lesson_runner import LessonRunner, get_cell_output


@pytest.mark.slow
def test_what_moves_leave_behind(lessons: LessonRunner) -> None:
    notebook = lessons.run("en", "13-moving.ipynb")
    told = {"cleanup": "on node2", "last-node": "nowhere", "lifetime": "on node1"}
    assert [] == [cell for cell, truth in told.items() if f"httpd runs {truth}" not in get_cell_output(notebook, cell)]
    assert "last node in the cluster" in get_cell_output(notebook, "ban")
    assert "location cli-prefer-web" in get_cell_output(notebook, "lifetime")
    assert "has been removed" in get_cell_output(notebook, "pcs-move")
    assert get_cell_output(notebook, "pcs-move").split()[-1] == "0"
