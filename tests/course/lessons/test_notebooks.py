"""Tests for detecting a notebook's language and command language."""

from pathlib import Path

import pytest

from hasim.course.lessons.notebooks import (
    detect_command_language,
    detect_system_language,
    find_lessons_folder,
    language,
)


@pytest.fixture(autouse=True)
def plain(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.chdir(tmp_path)
    for name in ("JPY_SESSION_NAME", "HASIM_LANG", "HASIM_TOOLS", "LC_ALL", "LC_MESSAGES", "LANG"):
        monkeypatch.delenv(name, raising=False)


def test_notebook_folder_sets_language(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("HASIM_LANG", "en")
    monkeypatch.setenv("JPY_SESSION_NAME", "/home/me/hasim-lessons/ja/01-failover.ipynb")
    assert language() == "ja"


@pytest.mark.parametrize(
    ("folder", "lang", "typed"), [("ja", "ja", "crm"), ("ja-pcs", "ja", "pcs"), ("en-pcs", "en", "pcs")]
)
def test_notebook_folder_sets_command_language(
    folder: str, lang: str, typed: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("JPY_SESSION_NAME", f"/home/me/hasim-lessons/{folder}/01-failover.ipynb")
    monkeypatch.setenv("HASIM_TOOLS", "pcs")
    assert (language(), detect_command_language()) == (lang, typed)


def test_language_falls_back_to_working_directory(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    (tmp_path / "ja").mkdir()
    monkeypatch.chdir(tmp_path / "ja")
    assert language() == "ja"


@pytest.mark.parametrize(("length", "expected"), [(None, "ja"), (100, "en")], ids=["complete", "truncated"])
def test_lesson_outside_its_folder_keeps_its_language(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path, length: int | None, expected: str
) -> None:
    copy = tmp_path / "download.ipynb"
    copy.write_bytes((find_lessons_folder() / "ja" / "01-failover.ipynb").read_bytes()[:length])
    monkeypatch.setenv("JPY_SESSION_NAME", str(copy))
    monkeypatch.setenv("LANG", "en_US.UTF-8")
    assert language() == expected


def test_lesson_in_the_folder_of_another_edition_keeps_its_own(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    copy = tmp_path / "en" / "mine.ipynb"
    copy.parent.mkdir()
    copy.write_bytes((find_lessons_folder() / "ja-pcs" / "23-exam.ipynb").read_bytes())
    monkeypatch.setenv("JPY_SESSION_NAME", str(copy))
    assert (language(), detect_command_language()) == ("ja", "pcs")


def test_language_falls_back_to_environment_then_locale(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("LANG", "ja_JP.UTF-8")
    assert language() == "ja"
    monkeypatch.setenv("HASIM_LANG", "en")
    assert language() == "en"


@pytest.mark.parametrize(("value", "expected"), [("ja_JP.UTF-8", "ja"), ("de_DE.UTF-8", "en"), ("C", "en")])
def test_unsupported_locale_falls_back_to_english(monkeypatch: pytest.MonkeyPatch, value: str, expected: str) -> None:
    monkeypatch.setenv("LC_ALL", value)
    assert detect_system_language() == expected


def test_lab_exports_are_callables() -> None:
    from hasim.lab import Board, language, use

    assert [callable(export) for export in (Board, language, use)] == [True] * 3
