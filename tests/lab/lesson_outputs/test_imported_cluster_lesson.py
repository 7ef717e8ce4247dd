"""Tests that the cell outputs of lesson 14 match its text."""

import re

import pytest

from tests.support.lesson_runner import LessonRunner, get_cell_output, get_check_output


@pytest.mark.slow
def test_output_matches_text(lessons: LessonRunner) -> None:
    notebook = lessons.run("en", "14-your-cluster.ipynb")
    assert "erp was down for 11.3 seconds" in get_cell_output(notebook, "alpha-dies")
    assert re.search(r"backup .* 28\.\d+$", get_check_output(notebook, "downtime"))
    assert "fs is assigned to beta (-900 on alpha and 4000 on beta)" in get_check_output(notebook, "scores")
