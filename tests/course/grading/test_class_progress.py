"""Tests for the class progress table."""

import os
import sys
import time
from pathlib import Path

import pytest

from hasim import Session
from hasim.cli import main
from hasim.course import SessionGrade, get_exercise
from hasim.course.grading.class_progress import (
    LearnerProgress,
    SavedSessionFile,
    format_progress_table,
    summarize_progress,
)


def dump_session(*lines: str) -> str:
    session = Session("bare")
    for line in lines:
        session.run("node1", line)
    return session.dumps()


def test_progress_uses_newest_file_unless_a_task_was_passed() -> None:
    files = [
        SavedSessionFile("01-failover.ab12.hasim.jsonl", 3000, SessionGrade("", "l01/a", done=True)),
        SavedSessionFile("02-quorum.cd34.hasim.jsonl", 420, SessionGrade("", "l02/b", misconception="waits")),
        SavedSessionFile("02-quorum.copy.hasim.jsonl", 900, SessionGrade("", "l02/b", misconception="earlier")),
        SavedSessionFile("01-failover.restarted.hasim.jsonl", 2000, SessionGrade("", "l01/a")),
    ]
    progress = summarize_progress("hanako", files, dump_session("ls", "crm_mon -1"))
    assert progress == LearnerProgress("hanako", 7, "02-quorum", 1, ("l02/b: waits",), "crm_mon -1")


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


def test_class_command_prints_progress_table(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    (tmp_path / "taro").mkdir()
    home = tmp_path / "hanako" / "hasim-lessons"
    home.mkdir(parents=True)
    file = home / "03-screens.ab12.hasim.jsonl"
    file.write_text(dump_session("crm_mon -1") + '{"at": "node1", "ru', encoding="utf-8")
    os.utime(file, (time.time() - 600,) * 2)
    assert main(["class", str(tmp_path)]) == 0
    _, first, second = capsys.readouterr().out.splitlines()
    assert first.split()[:2] == ["-", "taro"]
    assert second.split() == ["10", "hanako", "03-screens", "crm_mon", "-1"]
    assert main(["class", str(tmp_path / "none")]) == 66
    assert main(["class"]) == 64


@pytest.mark.exhaustive(sample=1)
@pytest.mark.slow
@pytest.mark.skipif(sys.platform == "win32", reason="not applicable: Windows has no FIFOs or devices")
@pytest.mark.parametrize("command", ["class", "grade"])
def test_unusable_files_are_reported_per_learner(
    command: str, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    reasons = {
        "fifo": "not a regular file",
        "zero": "symbolic link",
        "dangling": "symbolic link",
        "huge": "larger than 8 MiB",
        "binary": "cannot be read",
        "deep": "too deeply nested folders",
    }
    files = {name: tmp_path / name / "a.jsonl" for name in (*reasons, "notepad")}
    for path in files.values():
        path.parent.mkdir()
    os.mkfifo(files["fifo"])
    files["zero"].symlink_to("/dev/zero")
    files["dangling"].symlink_to(tmp_path / "nowhere")
    files["huge"].touch()
    os.truncate(files["huge"], 2**30)
    files["binary"].write_bytes(b"\x81 \xff\xfd" * 9)
    files["deep"].parent.joinpath(*"d" * 30).mkdir(parents=True)
    header = get_exercise("failover/bring-back").setup.create_session("en", "failover/bring-back").dumps()
    files["notepad"].write_bytes(
        (header + '{"at": "node1", "run": "crm resource move web node1 # 世界"}\n').encode("utf-8-sig")
    )
    (tmp_path / "notepad" / "practice.jsonl").write_text("{}")
    assert main([command, str(tmp_path)]) == (2 if command == "grade" else 0)
    lines = capsys.readouterr().out.splitlines()[1:]
    rows = {line.split(",")[0] if command == "grade" else line.split()[1]: line for line in lines}
    assert [] == [rows[name] for name, reason in reasons.items() if reason not in rows[name]]
    assert "move-before-cleanup" in rows["notepad"]
    assert "jsonl" not in rows["notepad"]
