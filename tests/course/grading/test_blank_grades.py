"""Tests that work that could not be graded is retried, and is never reported as a zero."""

import json
from pathlib import Path
from unittest.mock import Mock

import pytest

from hasim.cli import main
from hasim.course.grading import runner
from hasim.course.grading.assignment import GradingOptions
from hasim.course.grading.autograde import GradeStatus, SessionGrade, mark_ungraded
from hasim.course.grading.gradebook import LearnerGrades, format_gradebook
from hasim.course.grading.report import grade_submissions
from hasim.course.grading.submitted_files import LearnerSubmission, SubmittedSession
from hasim.course.grading.workers import WorkerPool, create_aborted_grade

TASK = "failover/bring-back"
SOLVED = SessionGrade("", TASK, done=True, points=100)
PARTIAL = SessionGrade("", TASK, points=50)
TIMEOUT = create_aborted_grade("grading did not finish within 200 s")
SESSION = json.dumps({"hasim": 1, "exercise": TASK, "lang": "ja"})


@pytest.fixture
def run(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Mock:
    """Write one submission, and replace the grading subprocess."""
    monkeypatch.chdir(tmp_path)
    Path("ann.jsonl").write_text(SESSION, encoding="utf-8")
    mock = Mock()
    monkeypatch.setattr(WorkerPool, "grade", mock)
    return mock


def test_aborted_session_is_retried_after_the_others(run: Mock, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(runner, "MAX_WORKERS", 1)
    run.side_effect = [TIMEOUT, SOLVED, SOLVED]
    submissions = [LearnerSubmission(name, sessions=[SubmittedSession(name, name)]) for name in "ab"]
    learners = runner.grade_class(submissions, GradingOptions(), Mock())
    assert [call.args[0] for call in run.call_args_list] == ["a", "b", "a"]
    rows = format_gradebook(learners, {TASK: 100}).splitlines()[1:]
    assert rows == ["a,100,100,100,,,", "b,100,100,100,,,"]


@pytest.mark.parametrize(
    ("graded", "exercise", "status", "cells"),
    [
        ([PARTIAL], TASK, GradeStatus.ABORTED, ["", ""]),
        ([PARTIAL], TASK, GradeStatus.EXERCISE_ERROR, ["", ""]),
        ([PARTIAL], "", GradeStatus.FAILED, ["", ""]),
        ([PARTIAL], "other/task", GradeStatus.OTHER_VERSION, ["50", ""]),
        ([PARTIAL], TASK, GradeStatus.REJECTED, ["50", "50"]),
        ([SOLVED], TASK, GradeStatus.ABORTED, ["100", "100"]),
        ([], TASK, GradeStatus.REJECTED, ["", ""]),
        ([], TASK, GradeStatus.UNANSWERED, ["", ""]),
    ],
)
def test_points_and_total_are_blank_only_if_unknown(
    graded: list[SessionGrade], exercise: str, status: GradeStatus, cells: list[str]
) -> None:
    learner = LearnerGrades("ann", (*graded, mark_ungraded(SessionGrade("", exercise), "why", status)))
    assert format_gradebook([learner], {TASK: 100}).splitlines()[1].split(",")[1:3] == cells


@pytest.mark.slow
def test_timeout_is_blank_in_every_output(run: Mock, capsys: pytest.CaptureFixture[str]) -> None:
    run.return_value = TIMEOUT
    remark = "ann.jsonl: grading did not finish within 200 s"
    assert main(["grade", "ann.jsonl", "--lang", "en", "-o", "grades.csv"]) == 2
    assert f"left blank ({remark})" in capsys.readouterr().err
    assert Path("grades.csv").read_text("utf-8").splitlines()[1] == f"ann,,,100,,,{remark}"
    assert Path("grades.html").read_text("utf-8").count(">?<") == 2
    assert "合計は未確定" in Path("grades-feedback/ann.html").read_text("utf-8")
    with pytest.warns(UserWarning, match=remark):
        assert grade_submissions("ann.jsonl").points()[TASK].isna().all()
    assert main(["class", "."]) == 0
    assert TASK not in capsys.readouterr().out.partition("!")[0]


@pytest.mark.slow
def test_feedback_keeps_points_if_its_translation_times_out(run: Mock) -> None:
    run.side_effect = [SOLVED, TIMEOUT, TIMEOUT]
    assert main(["grade", "ann.jsonl", "--lang", "en", "-o", "grades.csv"]) == 0
    assert "100 of 100" in Path("grades-feedback/ann.html").read_text("utf-8")
