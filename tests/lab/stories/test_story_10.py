"""Lesson 10: the cell outputs match the lesson text."""

import pytest

from tests.support.lesson_runner import LessonRunner, get_cell_output


@pytest.mark.slow
def test_output_matches_text(lessons: LessonRunner) -> None:
    notebook = lessons.run("en", "10-fencing.ipynb")
    expected = {
        "cut": "vip runs on node1",
        "stop-fails": "slow runs on node1",
        "dead": "vip is not running on any node",
    }
    assert [] == [
        cell for cell, truth in expected.items() if not get_cell_output(notebook, cell).rstrip().endswith(truth)
    ]
    assert "ERROR" not in get_cell_output(notebook, "device")
    assert get_cell_output(notebook, "confirm").strip()
