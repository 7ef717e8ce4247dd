"""The backups of Remove My Work take all of one notebook's files out of its folder, and lose none."""

from pathlib import Path

import pytest

from hasim.lab import page, removed_work
from hasim.lab.removed_work import RemovedWork

OWN_FILES = ("a.1f.record.json", "a.lesson.earlier-1.hasim.jsonl", "a.2e.backup.json", "replaced/a.0123abcd.ipynb.bak")
OTHER_FILES = ("ab.1f.record.json", "replaced/a.b.0123abcd.ipynb.bak")


@pytest.fixture
def hidden(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Return the hidden folder beside the notebook ``a.ipynb``."""
    folder = tmp_path / "lesson" / ".hasim"
    (folder / "replaced").mkdir(parents=True)
    for name in (*OWN_FILES, *OTHER_FILES):
        (folder / name).write_text(name)
    monkeypatch.setenv("JUPYTER_DATA_DIR", str(tmp_path / "data"))
    monkeypatch.setenv("JPY_SESSION_NAME", "a.ipynb")
    for module in ("hasim.lab.autosave_folder", removed_work.__name__):
        monkeypatch.setattr(f"{module}.get_notebook_folder", lambda: folder.parent)
    return folder


def list_files(folder: Path) -> set[str]:
    return {path.read_text() for path in folder.rglob("*") if path.is_file() and path.name != ".gitignore"}


def test_files_leave_the_folder_and_come_back(hidden: Path) -> None:
    removed = RemovedWork("a.ipynb")
    removed.keep("first", is_displaced=False)
    removed.delete_autosaves()
    assert list_files(hidden.parent) == set(OTHER_FILES)
    assert RemovedWork("ab.ipynb").report() == {"can_restore": False, "is_unread": False}
    assert removed.report() == {"can_restore": True, "is_unread": True}
    number, text = removed.read_last()
    removed.restore_autosaves(number)
    removed.discard(number)
    assert text == "first"
    assert all((hidden / name).read_text() == name for name in OWN_FILES)
    assert removed.report() == {"can_restore": False, "is_unread": False}


def test_restoring_again_reaches_every_removal(hidden: Path) -> None:
    removed = RemovedWork("a.ipynb")
    for text in ("first", "second"):
        removed.keep(text, is_displaced=False)
    shown = ["third"]
    for _ in range(3):
        number, text = removed.read_last()
        removed.keep(shown[-1], is_displaced=True)
        removed.discard(number)
        shown.append(text)
    assert shown == ["third", "second", "first", "third"]


def test_linked_file_is_neither_copied_nor_deleted(hidden: Path, tmp_path: Path) -> None:
    (tmp_path / "private").write_text("private")
    (hidden / "a.3d.record.json").symlink_to(tmp_path / "private")
    removed = RemovedWork("a.ipynb")
    removed.keep("first", is_displaced=False)
    removed.delete_autosaves()
    assert "private" not in list_files(tmp_path / "data")
    assert (tmp_path / "private").exists()


def test_nothing_is_removed_without_a_whole_backup(hidden: Path, tmp_path: Path) -> None:
    page.receive_notebook_part(0, '{"cells": ')
    with pytest.raises(ValueError, match="Expecting value"):
        page.remove_work("a.ipynb", False)
    (tmp_path / "data").write_text("not a folder")
    page.receive_notebook_part(0, "{}")
    with pytest.raises(NotADirectoryError):
        page.remove_work("a.ipynb", False)
    assert list_files(hidden) == {*OWN_FILES, *OTHER_FILES}
