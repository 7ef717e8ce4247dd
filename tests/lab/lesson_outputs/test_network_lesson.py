"""Tests that the cell outputs of lesson 13 match its text."""

import pytest

from tests.support.lesson_runner import LessonRunner, get_cell_output, get_check_output


@pytest.mark.slow
def test_output_matches_text(lessons: LessonRunner) -> None:
    notebook = lessons.run("en", "13-network-monitoring.ipynb")
    expected = {
        "lost": "the fail count of ping on node1 is 0",
        "gateway": "vip is not running on any node",
        "lost-again": "node2 has the highest score for vip",
        "missing": "httpd and vip were stopped or restarted",
    }
    assert [] == [
        cell for cell, truth in expected.items() if not get_cell_output(notebook, cell).rstrip().endswith(truth)
    ]
    for cell in ("lost", "lost-again", "missing"):
        assert "moved to node2" in get_check_output(notebook, cell)
    missing = get_cell_output(notebook, "missing-screen")
    assert missing.count(": 1000") == 1
    assert 'host="node1" value="1000"' in missing
    assert get_cell_output(notebook, "refresh").count(": 1000") == 2
