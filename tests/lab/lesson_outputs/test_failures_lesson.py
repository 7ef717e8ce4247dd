"""Tests that the cell outputs of lesson 6 match its text."""

import pytest

from tests.support.lesson_runner import LessonRunner, get_cell_output, get_check_output


@pytest.mark.slow
def test_output_matches_text(lessons: LessonRunner) -> None:
    notebook = lessons.run("en", "06-failure-handling.ipynb")
    expected = {
        "wait": "the fail count of httpd on node1 is 0",
        "kill-broken": "the fail count of httpd on node1 is INFINITY",
        "standby": "slow runs on node1",
        "kill-standby": "slow runs on node1",
    }
    assert [] == [
        cell for cell, truth in expected.items() if not get_cell_output(notebook, cell).rstrip().endswith(truth)
    ]
    assert "failed over to node2" in get_check_output(notebook, "kill-broken")
    assert "fail-count=1000000 " in get_cell_output(notebook, "after-broken")
    assert "httpd start on node1 could not be executed" in get_cell_output(notebook, "after-broken")
    assert "Syntax OK" in get_cell_output(notebook, "repair")
    assert "returned 0 (ok)" in get_cell_output(notebook, "test-start")
    assert "Started node2" in get_cell_output(notebook, "test-start")


@pytest.mark.exhaustive(sample=1)
@pytest.mark.slow
@pytest.mark.parametrize("edition", ["en", "ja-pcs"])
def test_status_shows_blocked_resource_and_reason_for_standby(lessons: LessonRunner, edition: str) -> None:
    notebook = lessons.run(edition, "06-failure-handling.ipynb")
    assert "FAILED node1 (blocked)" in get_cell_output(notebook, "after-standby")
    assert "node2: standby (on-fail)" in get_cell_output(notebook, "after-on-fail")
