"""Tests that the cell outputs of lesson 12 match its text."""

import pytest

from tests.support.lesson_runner import LessonRunner, get_cell_output, get_check_output


@pytest.mark.slow
def test_output_matches_text(lessons: LessonRunner) -> None:
    notebook = lessons.run("en", "12-clones.ipynb")
    expected = {
        "standby": "worker runs on node1 and node3",
        "crash": "pg is promoted on node2",
        "cleanup-alone": "the fail count of pg on node1 is INFINITY",
        "rejoin": "pg is promoted on node2",
    }
    assert [] == [
        cell for cell, truth in expected.items() if not get_cell_output(notebook, cell).rstrip().endswith(truth)
    ]
    assert "worker stopped on node1" in get_check_output(notebook, "clone-max")
    assert "vip moved to node2" in get_check_output(notebook, "crash")
    assert "data may be inconsistent" in get_cell_output(notebook, "reason")
    assert "pg started on node1" in get_check_output(notebook, "rejoin")
