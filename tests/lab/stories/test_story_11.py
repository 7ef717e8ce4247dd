"""Lesson 11: the cell outputs match the lesson text."""

import pytest

from tests.support.lesson_runner import LessonRunner, get_cell_output


@pytest.mark.slow
def test_output_matches_text(lessons: LessonRunner) -> None:
    notebook = lessons.run("en", "11-maintenance.ipynb")
    expected = {
        "online": "httpd runs on node2",
        "kill-unseen": "httpd is not running on any node",
        "end-maintenance": "the fail count of httpd on node2 is 1",
        "stop-software": "vip runs on node1 and node2",
    }
    assert [] == [cell for cell, truth in expected.items() if truth not in get_cell_output(notebook, cell)]
    assert "httpd\t(ocf:heartbeat:apache):\t Started node2 (unmanaged)" in get_cell_output(
        notebook, "maintenance-screen"
    )
