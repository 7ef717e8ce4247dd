"""Tests for the autosave files that count beside a submitted notebook."""

import shutil
from pathlib import Path

import pytest

from hasim.course.grading.submissions import find_submissions
from hasim.lab import record
from tests.support.record_page import HEADER, RecordPage, write_record


@pytest.fixture(params=["folder", "class archive", "own archive"])
def packing(request: pytest.FixtureRequest) -> str:
    return str(request.param)


def read_graded(folder: Path, packing: str) -> str:
    """Submit a learner's folder, and return the text of all sessions that would be graded."""
    submissions = folder.parent
    if packing == "class archive":
        (folder.parent / "other").mkdir()
        submissions = Path(shutil.make_archive(str(folder.parent), "zip", folder.parent))
    elif packing == "own archive":
        shutil.make_archive(str(folder), "zip", folder)
        shutil.rmtree(folder)
    (submission,) = (each for each in find_submissions([str(submissions)]).submissions if each.learner == folder.name)
    return "".join(session.text for session in submission.sessions)


@pytest.fixture
def bob(tmp_path: Path) -> Path:
    (tmp_path / "class" / "bob").mkdir(parents=True)
    return tmp_path / "class" / "bob"


def test_autosave_that_continues_the_notebook_counts(bob: Path, packing: str) -> None:
    page = RecordPage(bob / "week 1.ipynb")
    page.type_command("SAVED")
    page.save()
    page.type_command("UNSAVED")
    assert "UNSAVED" in read_graded(bob, packing)


@pytest.mark.parametrize("name", ["a.ipynb", "renamed.ipynb"])
@pytest.mark.parametrize("is_blank", [False, True])
def test_autosave_of_another_learner_does_not_count(bob: Path, packing: str, name: str, is_blank: bool) -> None:
    own = RecordPage(bob.parents[1] / "own" / name)
    own.type_command("BOB")
    RecordPage(bob / "a.ipynb").type_command("ALICE")
    (bob / "a.ipynb").unlink()
    write_record(bob / name, None if is_blank else own.record)
    graded = read_graded(bob, packing)
    assert ("BOB" in graded, "ALICE" in graded) == (not is_blank, False)


def test_autosave_beside_a_damaged_notebook_does_not_count(bob: Path, packing: str) -> None:
    RecordPage(bob / "a.ipynb").type_command("ALICE")
    (bob / "a.ipynb").write_text("{")
    assert read_graded(bob, packing) == ""


def test_opening_a_submission_changes_nothing_in_it(bob: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Opening makes a backup of the other learner's autosave, and the instructor is now in that folder."""
    RecordPage(bob / "a.ipynb").type_command("ALICE")
    (before,) = find_submissions([str(bob.parent)]).submissions
    assert RecordPage(bob / "a.ipynb").backup
    monkeypatch.chdir(bob)
    (after,) = find_submissions([str(bob.parent)]).submissions
    assert (after.sessions, after.unused, after.remarks) == (before.sessions, before.unused, before.remarks)


def test_files_that_are_submitted_by_themselves_count(bob: Path, packing: str) -> None:
    (bob / "first").mkdir()
    RecordPage(bob / "first" / "a.ipynb").type_command("AUTOSAVE")
    (bob / "first" / "a.ipynb").unlink()
    write_record(bob / "a.ipynb", None)
    (bob / "saved.hasim.jsonl").write_text(HEADER + '{"at": "node1", "run": "echo EXPORTED"}\n')
    graded = read_graded(bob, packing)
    assert ("AUTOSAVE" in graded, "EXPORTED" in graded) == (True, True)


def test_session_that_is_too_large_for_the_notebook_counts(bob: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(record, "MAX_SESSION_CHARACTERS", 10)
    page = RecordPage(bob / "a.ipynb")
    page.type_command("LARGE")
    page.save()
    assert "LARGE" not in page.path.read_text()
    assert "LARGE" in read_graded(bob, "folder")
