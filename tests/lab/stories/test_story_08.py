"""Lesson 8: the cell outputs match the lesson text."""

import pytest

from tests.support.lesson_runner import LessonRunner, get_cell_output


@pytest.mark.slow
def test_output_matches_text(lessons: LessonRunner) -> None:
    notebook = lessons.run("en", "08-network.ipynb")
    expected = {"lost": "on node2", "gateway": "nowhere", "lost-again": "on node2", "missing": "on node2"}
    assert [] == [
        cell for cell, truth in expected.items() if f"vip runs {truth}" not in get_cell_output(notebook, cell)
    ]
    missing = get_cell_output(notebook, "missing-screen")
    assert missing.count(": 1000") == 1
    assert 'host="node1" value="1000"' in missing
    assert get_cell_output(notebook, "refresh").count(": 1000") == 2
