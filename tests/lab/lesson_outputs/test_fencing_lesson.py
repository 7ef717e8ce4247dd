"""Tests that the cell outputs of lesson 8 match its text."""

import re

import pytest

from tests.support.lesson_runner import LessonRunner, get_cell_output


@pytest.mark.slow
def test_output_matches_text(lessons: LessonRunner) -> None:
    notebook = lessons.run("en", "08-fencing.ipynb")
    expected = {
        "cut": "node2 was fenced",  # Without the delay, it won the race.
        "dead": "stays down until manual recovery",
    }
    assert [] == [
        cell for cell, truth in expected.items() if not get_cell_output(notebook, cell).rstrip().endswith(truth)
    ]
    history = get_cell_output(notebook, "history")
    assert re.search(r"reboot of node2 successful: delegate=node1, .* origin=node1", history)
    assert "node2 will be fenced: peer is no longer part of the cluster" in history
    assert "Node node1: UNCLEAN (offline)" in get_cell_output(notebook, "confirm")
