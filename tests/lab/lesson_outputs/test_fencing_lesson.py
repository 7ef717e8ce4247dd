"""Tests that the cell outputs of lesson 8 match its text."""

import re

import pytest

from tests.support.lesson_runner import LessonRunner, get_cell_output, get_check_output


@pytest.mark.slow
def test_output_matches_text(lessons: LessonRunner) -> None:
    notebook = lessons.run("en", "08-fencing.ipynb")
    expected = {
        "cut": "node2 was fenced",  # Without the delay, it won the race.
        "stop-fails": "node2 was fenced",
        "dead": "stays down until manual recovery",
    }
    assert [] == [
        cell for cell, truth in expected.items() if not get_cell_output(notebook, cell).rstrip().endswith(truth)
    ]
    race = re.findall(r"(?m)^\d+ +([\d.]+) +(node\d) +(fenc\w+)", get_check_output(notebook, "race"))
    assert [row[1:] for row in race] == [("node1", "fencing"), ("node2", "fencing"), ("node1", "fenced")]
    assert float(race[1][0]) - float(race[0][0]) < 1
    assert "slow failed over to node1" in get_check_output(notebook, "stop-fails")
    history = get_cell_output(notebook, "history")
    assert re.search(r"reboot of node2 successful: delegate=node1, .* origin=node1", history)
    assert "node2 will be fenced: peer is no longer part of the cluster" in history
    assert "Node node1: UNCLEAN (offline)" in get_cell_output(notebook, "confirm")
