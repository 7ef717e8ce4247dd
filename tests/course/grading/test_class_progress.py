"""The class progress table."""

from __future__ import annotations

import os
import time
from pathlib import Path

import pytest

from hasim import Session
from hasim.cli import main
from hasim.course import SessionGrade
from hasim.course.grading.class_progress import (
    LearnerProgress,
    SavedSessionFile,
    format_progress_table,
    summarize_progress,
)


def saved(name: str, minutes: float, *lines: str) -> SavedSessionFile:
    session = Session("bare")
    for line in lines:
        session.run("node1", line)
    return SavedSessionFile(name, minutes * 60, session.dumps())


def test_progress_uses_newest_file() -> None:
    files = [
        saved("01-failover.ab12.hasim.jsonl", 50, "ls"),
        saved("02-quorum.cd34.hasim.jsonl", 7, "ls", "crm_mon -1"),
    ]
    grades = {
        files[0].name: SessionGrade("", "l01/a", done=True),
        files[1].name: SessionGrade("", "l02/b", misconception="waits"),
    }
    progress = summarize_progress("hanako", files, lambda file: grades[file.name])
    assert progress == LearnerProgress("hanako", 7, "02-quorum", 1, 2, ("l02/b: waits",), "crm_mon -1")


def test_table_is_sorted_by_idle_time() -> None:
    rows = [
        LearnerProgress("a", 1, "x"),
        LearnerProgress("花子", 9, "y", last_action="\x1b[2J" + "z" * 99),
        LearnerProgress("c"),
    ]
    lines = format_progress_table(rows, "en").splitlines()
    assert [line.split()[1] for line in lines[1:]] == ["c", "花子", "a"]
    assert "\x1b" not in lines[2]
    assert len(lines[2]) < 120


def test_class_command(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    (tmp_path / "taro").mkdir()
    home = tmp_path / "hanako" / "hasim-lessons"
    home.mkdir(parents=True)
    file = home / "03-screens.ab12.hasim.jsonl"
    file.write_text(saved("", 0, "crm_mon -1").text + '{"at": "node1", "ru', encoding="utf-8")
    os.utime(file, (time.time() - 600,) * 2)
    assert main(["class", str(tmp_path)]) == 0
    _, first, second = capsys.readouterr().out.splitlines()
    assert first.split()[:2] == ["-", "taro"]
    assert second.split() == ["10", "hanako", "03-screens", "crm_mon", "-1"]
    assert main(["class", str(tmp_path / "none")]) == 66
    assert main(["class"]) == 64
