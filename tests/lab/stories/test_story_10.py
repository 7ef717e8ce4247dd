"""Lesson 10: the model does what its text tells."""

from pathlib import Path

import pytest

from tests.support.lesson_runs import printed, run


@pytest.mark.slow
def test_fencing_makes_certain(tmp_path: Path) -> None:
    notebook = run("en", "10-fencing.ipynb", tmp_path)
    told = {"cut": "vip runs on node1", "stop-fails": "slow runs on node1", "dead": "vip runs nowhere"}
    assert [] == [cell for cell, truth in told.items() if not printed(notebook, cell).rstrip().endswith(truth)]
    assert "ERROR" not in printed(notebook, "device")
    assert printed(notebook, "confirm").strip()
