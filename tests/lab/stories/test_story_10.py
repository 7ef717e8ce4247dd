"""Lesson 10: the model does what its text tells."""

import pytest

from tests.support.lesson_runner import LessonRunner, printed


@pytest.mark.slow
def test_fencing_makes_certain(lessons: LessonRunner) -> None:
    notebook = lessons.run("en", "10-fencing.ipynb")
    told = {"cut": "vip runs on node1", "stop-fails": "slow runs on node1", "dead": "vip runs nowhere"}
    assert [] == [cell for cell, truth in told.items() if not printed(notebook, cell).rstrip().endswith(truth)]
    assert "ERROR" not in printed(notebook, "device")
    assert printed(notebook, "confirm").strip()
