"""Lesson 8: the model does what its text tells."""

from pathlib import Path

import pytest

from tests.support.lesson_runs import printed, run


@pytest.mark.slow
def test_the_site_goes_where_the_text_tells(tmp_path: Path) -> None:
    notebook = run("en", "08-network.ipynb", tmp_path)
    told = {"lost": "on node2", "gateway": "nowhere", "lost-again": "on node2", "missing": "on node2"}
    assert [] == [cell for cell, truth in told.items() if f"vip runs {truth}" not in printed(notebook, cell)]
    missing = printed(notebook, "missing-screen")
    assert missing.count(": 1000") == 1
    assert 'host="node1" value="1000"' in missing
    assert printed(notebook, "refresh").count(": 1000") == 2
