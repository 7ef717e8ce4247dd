"""Lesson 12: the cell outputs match the lesson text."""

import pytest

from tests.support.lesson_runner import LessonRunner, get_cell_output


@pytest.mark.slow
def test_output_matches_text(lessons: LessonRunner) -> None:
    notebook = lessons.run("en", "12-clones.ipynb")
    expected = {
        "standby": "worker runs on node1 and node3",  # the DC's entry came last, so its instance had the highest number
        "crash": "vip runs on node2",
        "cleanup-alone": "pg runs on node2",
    }
    assert [] == [cell for cell, truth in expected.items() if truth not in get_cell_output(notebook, cell)]
    assert "data may be inconsistent" in get_cell_output(notebook, "reason")
    assert "Cleaned up pg" in get_cell_output(notebook, "rejoin")
