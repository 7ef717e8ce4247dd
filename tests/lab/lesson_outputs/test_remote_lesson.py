"""Tests that the cell outputs of lesson 19 match its text."""

import pytest

from tests.support.lesson_runner import LessonRunner, get_check_output


@pytest.mark.slow
def test_plot_shows_the_whole_outage(lessons: LessonRunner) -> None:
    assert "16.1 min" in get_check_output(lessons.run("en", "19-remote.ipynb"), "whole-outage")
