"""Lesson 9: the model does what its text tells."""

import pytest

from tests.support.lesson_runner import LessonRunner, get_cell_output


@pytest.mark.slow
def test_one_side_two_sides_and_none(lessons: LessonRunner) -> None:
    notebook = lessons.run("en", "09-quorum.ipynb")
    told = {
        "cut": "vip runs on node1 and node2",
        "merge": "vip runs on node2",
        "unplug": "db runs on node1",
        "alone": "vip runs nowhere",
    }
    assert [] == [cell for cell, truth in told.items() if truth not in get_cell_output(notebook, cell)]
    assert get_cell_output(notebook, "device-cut").split("vip runs on ")[1].strip() in ("node1", "node2")
