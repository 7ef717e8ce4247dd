"""Lesson 14: the model does what its text tells."""

from pathlib import Path

import pytest

from tests.support.lesson_runs import printed, run


@pytest.mark.slow
def test_the_site_stays_where_it_went(tmp_path: Path) -> None:
    notebook = run("en", "14-your-cluster.ipynb", tmp_path)
    assert "vip runs on beta" in printed(notebook, "alpha-dies")
