"""Tests for naming the assignment, and for the files that go back to Moodle, Canvas, and the learners."""

import csv
import json
from pathlib import Path

import pytest

from hasim.cli import main
from hasim.course import get_exercise, grade_session, grade_submissions
from hasim.course.grading.assignment import GradingOptions, parse_lessons
from hasim.course.grading.autograde import SessionGrade
from hasim.course.grading.submitted_files import read_exercise_name
from hasim.course.grading.workers import WorkerPool

pytestmark = pytest.mark.slow

TASK, QUIZ, OTHER = "failover/bring-back", "failover/one-more", "scores/home"
MOODLE = (
    "Identifier,Full name,Status,Grade,Maximum grade,Last modified (grade),Feedback comments\n"
    'Participant 11,Ann Lee,Submitted,{},10.00,-,"Good,\nthanks"\n'
    "Participant 12,Bo Kim,No submission,7.50,10.00,-,\n"
)
GERMAN_MOODLE = (
    "ID,Vollständiger Name,Status,Bewertung,Bestwertung,Zuletzt geändert (Bewertung)\n"
    'Teilnehmer/in11,Ann Lee,Abgegeben,{},"10,00",-\n'
    'Teilnehmer/in12,Bo Kim,-,"7,50","10,00",-\n'
)
CANVAS = 'Student,ID,Section,Quiz (7){}\nPoints Possible,,,5.00{}\n"Lee, Ann",101,A,4.00{}\n"Kim, Bo",102,A,3.00{}\n'


@pytest.fixture(autouse=True)
def _pass_every_session(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def grade(_: object, text: str) -> SessionGrade:
        return SessionGrade("", read_exercise_name(text) or "", done=True, points=100)

    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(WorkerPool, "grade", grade)
    hand_in("Ann Lee", TASK)


def hand_in(learner: str, exercise: str) -> None:
    path = Path("class", learner, f"{Path(exercise).name}.jsonl")
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(json.dumps({"hasim": 1, "exercise": exercise}), encoding="utf-8")


def grade(*options: str, roster: str = "") -> int:
    if roster:
        Path("roster.csv").write_text(roster, encoding="utf-8")
        options += ("--roster", "roster.csv")
    return main(["grade", "class", *options, "-o", "grades.csv"])


def read_rows() -> list[dict[str, str]]:
    return list(csv.DictReader(Path("grades.csv").read_text("utf-8-sig").splitlines()))


def test_lessons_fix_the_columns_and_the_maximum(capsys: pytest.CaptureFixture[str]) -> None:
    hand_in("Ann Lee", OTHER)
    hand_in("Bo Kim", OTHER)
    assert grade("--lessons", "1") == 0
    ann, bo = read_rows()
    assert list(ann.items())[1:5] == [(TASK, "100"), (QUIZ, ""), ("total", "100"), ("out of", "120")]
    assert (bo["total"], bo["remarks"]) == ("", "no work on the assignment in home.jsonl")
    assert f"not part of the assignment: {OTHER}" in capsys.readouterr().err
    with pytest.warns(UserWarning, match="assignment"):
        assert grade_submissions("class", lessons=[1]).tasks == [TASK, QUIZ]


def test_a_lesson_includes_its_incidents_but_no_removed_task() -> None:
    options = GradingOptions(lessons=parse_lessons("12, 5-6"))
    assert "incidents/no-failover" in options.list_tasks()
    assert "clones/rejoin" not in options.list_tasks()
    assert options.format_title() == "hasim lessons 5-6,12"


@pytest.mark.parametrize("text", ["", "0", "4-1", "1,,2", "one", "23", "1-999", "none", "1 --exam 7"])
def test_invalid_assignment_is_a_usage_error(text: str) -> None:
    assert grade("--lessons", *text.split(" ")) == 64


@pytest.mark.exhaustive
def test_every_own_lesson_is_graded() -> None:
    question = 'title = "A"\ntext = "Where?"\ninputs = { fault = "power-off", node = "node1" }\nask = "where httpd"'
    for name in ("week2", "week3"):
        Path(f"{name}.md").write_text(f"# A lesson\n\n```{{question}} power\n{question}\n```\n", encoding="utf-8")
        assert main(["build", f"{name}.md"]) == 0
    assert grade("--lessons", "none", "--exercises", "week2.md", "--exercises", "week3.md") == 0
    assert list(read_rows()[0])[1:4] == ["week2/power", "week3/power", "total"]


def test_any_exam_number_is_accepted_if_none_is_given() -> None:
    text = get_exercise("exam/build", 4711).setup.create_session(name="exam/build").dumps()
    assert [grade_session("", text, exam=number).status for number in (None, 1)] == ["graded", "rejected"]


@pytest.mark.parametrize(
    ("roster", "upload"),
    [
        (MOODLE.format(""), MOODLE.format("8.33")),
        (GERMAN_MOODLE.format('"7,50"'), GERMAN_MOODLE.format("8.33")),
        (CANVAS.format(*[""] * 4), CANVAS.format(",hasim lesson 1", ",120.00", ",100.00", ",")),
        (
            CANVAS.format(",hasim lesson 1 (8)", ",60.00", ",", ",45.00"),
            CANVAS.format(",hasim lesson 1 (8)", ",60.00", ",50.00", ",45.00"),
        ),
    ],
    ids=["moodle", "moodle-de", "canvas", "canvas-again"],
)
def test_upload_changes_only_the_grades_of_graded_learners(roster: str, upload: str) -> None:
    assert grade("--lessons", "1", roster=roster) == 0
    assert Path("grades-upload.csv").read_text("utf-8") == upload


def test_upload_needs_an_assignment_and_an_owner_for_every_file(capsys: pytest.CaptureFixture[str]) -> None:
    assert grade(roster=MOODLE.format("")) == 0
    assert "name the assignment" in capsys.readouterr().err
    assert grade("--lessons", "1", roster=MOODLE.format("").replace("10.00", "Pass")) == 0
    assert "no maximum grade" in capsys.readouterr().err
    assert not Path("grades-upload.csv").exists()
    assert grade("--lessons", "1", roster=MOODLE.format("")) == 0
    hand_in("Group A_12_assignsubmission_file", TASK)
    assert grade("--lessons", "1", roster=MOODLE.format("")) == 2
    assert [row["total"] for row in read_rows()] == ["100", ""]
    assert not Path("grades-upload.csv").exists()


def test_two_users_are_not_merged_into_the_one_on_the_roster() -> None:
    for name in ("Bo Kim_12", "Bo Kim_13"):
        hand_in(f"{name}_assignsubmission_file", TASK)
    assert grade(roster="Ann Lee\nBo Kim\n") == 2
    assert [row["total"] for row in read_rows()] == ["100", ""]


def test_only_the_pages_of_an_earlier_run_are_removed() -> None:
    grade(roster="Ann Lee\nBo\n")
    folder = Path("grades-feedback")
    (folder / "Bo with notes.html").write_bytes((folder / "Bo.html").read_bytes())
    grade(roster="Ann Lee\n")
    assert sorted(path.name for path in folder.iterdir()) == ["Ann_Lee.html", "Bo with notes.html"]
