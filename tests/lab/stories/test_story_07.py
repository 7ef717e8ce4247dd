"""Lesson 7: the model does what its text tells."""

import pytest

from tests.support.lesson_runner import LessonRunner, get_cell_output


@pytest.mark.slow
def test_failures_lead_to_what_the_text_tells(lessons: LessonRunner) -> None:
    notebook = lessons.run("en", "07-failures.ipynb")
    assert "the fail count of httpd on node1 is 0" in get_cell_output(notebook, "wait")
    assert "httpd runs on node2" in get_cell_output(notebook, "kill-broken")
    assert "fail-count=1000000 " in get_cell_output(notebook, "after-broken")
    assert "httpd start on node1 could not be executed" in get_cell_output(notebook, "after-broken")
    assert "Syntax OK" in get_cell_output(notebook, "repair")
    assert "slow runs on node1" in get_cell_output(notebook, "standby")
    assert "Cleaned up slow on node1" in get_cell_output(notebook, "more-time")
