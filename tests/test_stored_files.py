"""The files that earlier releases wrote open with the same clusters, progress, and points.

``scripts/store_release.py`` wrote each folder in ``data/releases``. Never regenerate one.
"""

import json
import shutil
from pathlib import Path
from typing import Any
from zipfile import ZipFile

import pytest

from hasim import Session
from hasim.course import load_task
from hasim.course.learner.copies import parse_copy
from hasim.course.learner.record import find_record_data
from scripts.store_release import NOTEBOOKS, describe_cluster, describe_notebook, read_points
from tests.support import ROOT
from tests.support.lesson_kernel import open_kernel

RELEASES = sorted((ROOT / "tests" / "data" / "releases").iterdir())
pytestmark = [pytest.mark.slow, pytest.mark.parametrize("release", RELEASES, ids=lambda path: path.name)]


def read_expected(release: Path) -> Any:
    return json.loads((release / "expected.json").read_bytes())


def test_session_and_link(release: Path) -> None:
    link = (release / "link.txt").read_text(encoding="utf-8")
    for session in (Session.load(release / "session.jsonl"), Session.from_link(link)):
        assert describe_cluster(session) == read_expected(release)["session"]
        assert session.replay.mismatch is None


@pytest.mark.parametrize("name", NOTEBOOKS)
def test_notebook(release: Path, name: str) -> None:
    assert describe_notebook(release / name) == read_expected(release)["notebooks"][name]
    copy = parse_copy(find_record_data(json.loads((release / name).read_bytes())))
    assert not copy.is_damaged
    assert copy.record.changes == copy.claimed  # Otherwise, its checksum no longer holds.


@pytest.mark.exhaustive(sample=1)
def test_download(release: Path, tmp_path: Path) -> None:
    expected = read_expected(release)
    with ZipFile(release / "download.zip") as archive:
        archive.extractall(tmp_path)
    assert {name: describe_notebook(tmp_path / "hasim-lessons" / name) for name in NOTEBOOKS} == expected["notebooks"]
    assert read_points(release / "download.zip") == expected["points"]
    assert read_points(release / "download.zip", "--exam", "1") == expected["exam_points"]


def test_compiled_lesson(release: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    shutil.copytree(release / "lesson", tmp_path, dirs_exist_ok=True)
    monkeypatch.chdir(tmp_path)
    notebook = json.loads((tmp_path / "week1.ipynb").read_bytes())
    cells = {cell["id"]: "".join(cell["source"]) for cell in notebook["cells"] if cell["cell_type"] == "code"}
    with open_kernel(cells) as lesson:
        assert "httpd runs on node2" in lesson.run(*cells)
        for name in ("week1/move", "week1/outage"):
            task = load_task(name)
            assert not task.check()
            task.solve()
            assert task.check()
