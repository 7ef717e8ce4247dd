"""Tests for the functions that the JupyterLab extension calls."""

import json
from pathlib import Path

import pytest

from hasim.lab import page
from tests.support.lesson_runner import NOTEBOOKS

LESSON = "ja-pcs/01-failover.ipynb"


@pytest.mark.parametrize(
    ("path", "addition", "file", "expected"),
    [
        (LESSON, "", "notes.txt", True),
        (f"notebooks/{LESSON}", "", "notes.txt", True),
        (LESSON, "; import os", "notes.txt", False),
        (LESSON, "", "matplotlib.py", False),
        (LESSON, "", "numpy/__init__.pyc", False),
        ("ann-pcs/01-failover.ipynb", "", "notes.txt", False),
        ("ja-pcs/ann.ipynb", "", "notes.txt", False),
    ],
)
def test_only_installed_code_runs_automatically(
    path: str, addition: str, file: str, expected: bool, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    cells = json.loads((NOTEBOOKS / LESSON).read_bytes())["cells"]
    first, *others = ("".join(cell["source"]) for cell in cells if cell["cell_type"] == "code")
    (tmp_path / file).parent.mkdir(exist_ok=True)
    (tmp_path / file).touch()
    sent: list[page.KernelReport] = []
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(page, "send_to_page", lambda _, report: sent.append(report))
    page.report_state(path, [first + addition, *others])
    (report,) = sent
    assert (first + addition in report["installed"] and not report["has_local_modules"]) == expected
