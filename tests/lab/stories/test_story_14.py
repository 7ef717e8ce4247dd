"""Lesson 14: the model does what its text tells."""

import pytest

from tests.support.lesson_runner import LessonRunner, get_cell_output


@pytest.mark.slow
def test_the_site_stays_where_it_went(lessons: LessonRunner) -> None:
    notebook = lessons.run("en", "14-your-cluster.ipynb")
    assert "vip runs on beta" in get_cell_output(notebook, "alpha-dies")
