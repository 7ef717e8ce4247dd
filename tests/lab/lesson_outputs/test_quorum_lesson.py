"""Tests that the cell outputs of lesson 7 match its text."""

import re

import pytest

from tests.support.lesson_runner import LessonRunner, get_cell_output, get_check_output


@pytest.mark.slow
def test_output_matches_text(lessons: LessonRunner) -> None:
    notebook = lessons.run("en", "07-quorum.ipynb")
    expected = {
        "cut": "vip runs on node1 and node2",
        "unplug": "node1 and node2 have quorum",
        "pair-cut": "node1 and node2 have quorum",
        "alone": "only node2 has quorum",
        "device-cut": "only node1 has quorum",
    }
    assert [] == [
        cell for cell, truth in expected.items() if not get_cell_output(notebook, cell).rstrip().endswith(truth)
    ]
    for cell, total in (("votes", "2"), ("votes-node3", "1"), ("device-votes", "3")):
        votes = re.findall(r"(?m)^(?:Expected votes|Total votes|Quorum): +(\d)", get_cell_output(notebook, cell))
        assert votes == ["3", total, "2"]
    assert "split brain" in get_check_output(notebook, "pair-cut")
    assert "split brain" not in get_check_output(notebook, "device-cut")
