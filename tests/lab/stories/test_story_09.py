"""Lesson 9: the cell outputs match the lesson text."""

import pytest

from tests.support.lesson_runner import LessonRunner, get_cell_output


@pytest.mark.slow
def test_output_matches_text(lessons: LessonRunner) -> None:
    notebook = lessons.run("en", "09-quorum.ipynb")
    expected = {
        "cut": "vip runs on node1 and node2",
        "merge": "vip runs on node2",
        "unplug": "db runs on node1",
        "alone": "vip is not running on any node",
    }
    assert [] == [cell for cell, truth in expected.items() if truth not in get_cell_output(notebook, cell)]
    assert get_cell_output(notebook, "device-cut").split("vip runs on ")[1].strip() in ("node1", "node2")
