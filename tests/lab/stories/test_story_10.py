"""Lesson 10: the model does what its text tells."""

import pytest

from tests.support.lesson_runner import LessonRunner, get_cell_output


@pytest.mark.slow
def test_fencing_makes_certain(lessons: LessonRunner) -> None:
    notebook = lessons.run("en", "10-fencing.ipynb")
    told = {"cut": "vip runs on node1", "stop-fails": "slow runs on node1", "dead": "vip runs nowhere"}
    assert [] == [cell for cell, truth in told.items() if not get_cell_output(notebook, cell).rstrip().endswith(truth)]
    assert "ERROR" not in get_cell_output(notebook, "device")
    assert get_cell_output(notebook, "confirm").strip()
