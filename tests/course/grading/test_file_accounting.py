"""Tests that ``hasim grade`` says what became of every submitted file, and of work on another exam."""

import csv
import json
import shutil
from pathlib import Path

import pytest

from hasim.cli import main
from hasim.course.grading.autograde import SessionGrade, grade_session
from hasim.course.grading.gradebook import LearnerGrades, format_gradebook
from hasim.course.grading.submitted_files import read_exercise_name
from hasim.course.grading.workers import WorkerPool
from hasim.course.learner.record import METADATA_KEY, NotebookRecord

pytestmark = pytest.mark.slow


def dump_notebook(*exercises: str) -> str:
    sessions = {name: json.dumps({"hasim": 1, "exercise": name}) for name in exercises}
    return json.dumps({"cells": [], "metadata": {METADATA_KEY: NotebookRecord(sessions).to_json()}})


EXAM, LESSON, BLANK = dump_notebook("exam/build"), dump_notebook("failover/bring-back"), dump_notebook()


@pytest.fixture(autouse=True)
def _pass_every_session(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def grade(_: object, text: str) -> SessionGrade:
        return SessionGrade("", read_exercise_name(text) or "", done=True, points=100)

    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(WorkerPool, "grade", grade)


def write_class(files: dict[str, str]) -> None:
    """Write the folder ``class`` and the archive ``class.zip``."""
    for name, text in files.items():
        Path("class", name).parent.mkdir(parents=True, exist_ok=True)
        Path("class", name).write_text(text, encoding="utf-8")
    shutil.make_archive("class", "zip", "class")


@pytest.mark.parametrize("path", ["class", "class.zip"])
def test_exactly_the_uncounted_files_are_listed(path: str, capsys: pytest.CaptureFixture[str]) -> None:
    uncounted = {
        "bo.html": "",
        ".cy.ipynb": EXAM,
        "ann/playground.hasim.jsonl": '{"hasim": 1}',
        "ann/essay.pdf": "",
        **{f"ann/blank-{number}.ipynb": BLANK for number in range(30)},
    }
    quiet = {"ann/exam.ipynb": EXAM, "ann/lesson.ipynb": LESSON, "di.ipynb": EXAM, ".DS_Store": "", "ann/.DS_Store": ""}
    write_class(uncounted | quiet)
    assert main(["grade", path, "--exam", "7", "--lang", "en"]) == 2  # The hidden notebook has no owner.
    errors = capsys.readouterr().err
    assert [name for name in uncounted | quiet if Path(name).name in errors] == list(uncounted)


@pytest.mark.parametrize("path", ["class", "class.zip"])
@pytest.mark.parametrize(
    "files",
    [
        {"lesson_1_20231236_lee.ipynb": LESSON, "lesson_1_20231237_kim.ipynb": EXAM},
        {"week.ipynb.lee.ipynb": LESSON, "week.ipynb.kim.ipynb": EXAM},
        {"group/lee.ipynb": LESSON, "group/kim.ipynb": LESSON},
    ],
)
def test_merged_files_are_named(path: str, files: dict[str, str], capsys: pytest.CaptureFixture[str]) -> None:
    write_class(files | {"di.ipynb": EXAM})
    main(["grade", path, "--lang", "en"])
    output = capsys.readouterr()
    notice = "counted as the work of one learner: " + ", ".join(sorted(Path(name).name for name in files))
    assert notice in output.out
    assert notice in output.err


def test_expected_files_cause_no_notice(capsys: pytest.CaptureFixture[str]) -> None:
    other = dump_notebook("scores/home")
    moodle = {"Bo_1_assignsubmission_file_a.ipynb": other, "Bo_1_assignsubmission_file_b.ipynb": LESSON}
    write_class({**moodle, "roster.csv": "Bo", "grades.csv": "", "grades.html": ""})
    assert main(["grade", "class", "--roster", "class/roster.csv", "-o", "class/grades.csv"]) == 0
    shutil.rmtree("class")
    write_class({"ann/hasim-lessons/a.ipynb": LESSON, "ann/hasim-lessons/b.ipynb": BLANK})
    assert main(["grade", "class/*/hasim-lessons"]) == 0
    assert "hasim: " not in capsys.readouterr().err


def test_untouched_lesson_folder_is_named_instead_of_its_files(capsys: pytest.CaptureFixture[str]) -> None:
    write_class({"ann/hasim-lessons/a.ipynb": LESSON, "bo/hasim-lessons/b.ipynb": BLANK})
    assert main(["grade", "class/*/hasim-lessons", "--lang", "en"]) == 0
    errors = capsys.readouterr().err
    assert "bo: no homework in hasim-lessons" in errors
    assert "b.ipynb" not in errors


def grade_files(files: dict[str, str], capsys: pytest.CaptureFixture[str], *options: str) -> tuple[int, str, list[str]]:
    """Return the exit status, the gradebook, and the notices for a class."""
    shutil.rmtree("class", ignore_errors=True)
    Path("class/cy").mkdir(parents=True)
    write_class(files)
    status = main(["grade", "class", "--lang", "en", *options])
    output = capsys.readouterr()
    return status, output.out, [line for line in output.err.splitlines() if line.startswith("hasim: ")]


def test_exam_changes_nothing_in_the_gradebook_of_the_homework(capsys: pytest.CaptureFixture[str]) -> None:
    homework = {"ann/a.ipynb": LESSON, "bo/a.ipynb": LESSON}
    exams = {"ann/exam.ipynb": EXAM, "ann/exam-2.ipynb": EXAM}
    status, gradebook, notices = grade_files(homework, capsys)
    assert (status, notices) == (0, [])
    notice = "hasim: work on the exam was left out; to grade it, use --exam NUMBER"
    assert grade_files(homework | exams, capsys) == (status, gradebook, [notice])


def test_homework_changes_nothing_in_the_gradebook_of_the_exam(
    capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    # A row without points would list the progress in the lessons.
    monkeypatch.setattr(WorkerPool, "grade", lambda pool, text: SessionGrade("", "exam/build"))
    record = NotebookRecord(answers={"done:01-failover:kill-2": True})
    steps = json.dumps({"cells": [], "metadata": {METADATA_KEY: record.to_json()}})
    homework = {"ann/a.ipynb": LESSON, "ann/a-2.ipynb": LESSON, "ann/b.ipynb": steps, "ann/07-quorum.ipynb": BLANK}
    alone = grade_files({"ann/exam.ipynb": EXAM}, capsys, "--exam", "7")
    assert grade_files({"ann/exam.ipynb": EXAM} | homework, capsys, "--exam", "7") == alone


def test_lesson_submitted_instead_of_exam_is_not_zero(capsys: pytest.CaptureFixture[str]) -> None:
    write_class({"ann.ipynb": LESSON})
    assert main(["grade", "class", "--exam", "7", "--lang", "en"]) == 0
    (row,) = csv.DictReader(capsys.readouterr().out.splitlines())
    assert (row["total"], row["remarks"]) == ("", "no exam tasks in ann.ipynb")


@pytest.mark.parametrize("exercise", ["exam/build", "before/limit"])
def test_hand_in_without_homework_is_not_zero(exercise: str, capsys: pytest.CaptureFixture[str]) -> None:
    status, gradebook, _ = grade_files({"ann.ipynb": dump_notebook(exercise), "bo.ipynb": LESSON}, capsys)
    rows = [(row["total"], row["remarks"]) for row in csv.DictReader(gradebook.splitlines())]
    assert (status, rows) == (0, [("", "no homework in ann.ipynb"), ("100", ""), ("", "no hand-in found")])


def test_short_test_has_columns_but_is_not_in_the_total(capsys: pytest.CaptureFixture[str]) -> None:
    files = {"ann/a.ipynb": LESSON, "ann/b.ipynb": dump_notebook("before/limit", "after/limit")}
    grade_files(files, capsys, "-o", "grades.csv")
    row, _ = csv.DictReader(Path("grades.csv").read_text("utf-8-sig").splitlines())
    assert [row[column] for column in ("before/limit", "after/limit", "total", "out of")] == ["100"] * 4
    feedback, report = Path("grades-feedback/ann.html").read_text("utf-8"), Path("grades.html").read_text("utf-8")
    assert "Total points: 100 of 100" in feedback
    assert feedback.count("not part of the total") == 2
    homework, short_test = report.split("Short test (not part of the total)")
    assert ("failover/bring-back" in homework, "before/limit" in homework) == (True, False)
    assert (short_test.count("1 of 1"), "failover/bring-back" in short_test) == (2, False)


def test_feedback_on_the_short_test_alone_reports_no_missing_total(capsys: pytest.CaptureFixture[str]) -> None:
    grade_files({"ann.ipynb": dump_notebook("before/limit")}, capsys, "-o", "grades.csv")
    assert "no total yet" not in Path("grades-feedback/ann.html").read_text("utf-8")


def test_feedback_of_an_absent_learner_names_no_other_file(capsys: pytest.CaptureFixture[str]) -> None:
    Path("roster.txt").write_text("Cy\n", encoding="utf-8")
    _, _, notices = grade_files({"stranger.ipynb": LESSON}, capsys, "--roster", "roster.txt", "-o", "grades.csv")
    assert "stranger.ipynb: not counted" in notices[0]
    feedback = Path("grades-feedback/Cy.html").read_text("utf-8")
    assert "no total yet" in feedback
    assert "stranger" not in feedback


@pytest.mark.parametrize(
    ("number", "practice_inputs", "exam_inputs", "cells"),
    [
        (2, 1, None, ["100", "", ""]),
        (2, 1, 0, ["100", "", ""]),
        (2, 1, 1, ["100", "0", "100"]),
        (2, 0, None, ["100", "", "100"]),
        (1, 1, None, ["100", "", "100"]),  # A slip under the practice number.
    ],
)
def test_total_is_blank_if_a_task_has_work_only_in_another_exam(
    number: int, practice_inputs: int, exam_inputs: int | None, cells: list[str]
) -> None:
    header = json.dumps({"hasim": 1, "exercise": "exam/protect", "exam": number}) + "\n"
    practice = grade_session("", header + '{"at": "node1", "run": "true"}\n' * practice_inputs, exam=4711)
    grades = [SessionGrade("", "exam/build", done=True, points=100, inputs=9), practice]
    if exam_inputs is not None:
        grades.append(SessionGrade("", "exam/protect", inputs=exam_inputs))
    table = format_gradebook([LearnerGrades("ann", tuple(grades))], {"exam/build": 100, "exam/protect": 100})
    assert table.splitlines()[1].split(",")[1:4] == cells
