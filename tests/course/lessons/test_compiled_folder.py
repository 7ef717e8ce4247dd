"""Tests that the files beside a learner's notebook do not lead hasim out of their folder."""

import json
import sys
from copy import deepcopy
from datetime import date
from pathlib import Path

import pytest

from hasim.course.learner.spaced_repetition import LOG_FILE, PracticeAttempt, record_attempt
from hasim.course.lessons.compiled import list_own_lessons, load_builtin, read_lesson

pytestmark = pytest.mark.skipif(sys.platform == "win32", reason="not applicable: links need a privilege on Windows")


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    """A learner's folder, inside that of an instructor who has a lesson."""
    (tmp_path / "x.lesson.json").write_text(json.dumps(load_builtin()["01-failover"]), encoding="utf-8")
    (tmp_path / "x.crm.checkpoints.jsonl").write_text("SECRET", encoding="utf-8")
    assert read_lesson(tmp_path, "x").read_checkpoints() == "SECRET"
    (tmp_path / "learner").mkdir()
    return tmp_path / "learner"


def test_lesson_elsewhere_is_not_read(folder: Path) -> None:
    (folder / "x.lesson.json").symlink_to("../x.lesson.json")
    assert list_own_lessons(folder) == []
    for name in ("x", "../x"):
        with pytest.raises(OSError, match="not a file in the lesson's folder"):
            read_lesson(folder, name)


@pytest.mark.parametrize("tools", ["crm", "up/../../x.crm"])
def test_checkpoints_elsewhere_are_not_read(folder: Path, tools: str) -> None:
    compiled = deepcopy(load_builtin()["01-failover"])
    compiled["lesson"]["tools"] = [tools]
    (folder / "x.lesson.json").write_text(json.dumps(compiled), encoding="utf-8")
    (folder / "x.crm.checkpoints.jsonl").symlink_to("../x.crm.checkpoints.jsonl")
    (folder / "x.up").mkdir()
    with pytest.raises(OSError, match="not a file in the lesson's folder"):
        read_lesson(folder, "x").read_checkpoints()


def test_practice_log_is_not_written_through_a_link(folder: Path) -> None:
    target = folder.parent / "x.crm.checkpoints.jsonl"
    (folder / LOG_FILE).symlink_to(target)
    with pytest.raises(OSError, match="symbolic link"):
        record_attempt(folder, PracticeAttempt("failover/one-more", date(2026, 3, 2), True, False))
    assert target.read_text(encoding="utf-8") == "SECRET"
