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
    "Identifier,Full name,Status,Grade,Maximum grade,"
    "Last modified (submission),Last modified (grade),Feedback comments\n"
    'Participant 11,Ann Lee,Submitted,,10.00,-,"Friday, 8 January 2027, 9:00 AM","Good,\nthanks"\n'
    "Participant 12,Bo Kim,No submission,7.50,10.00,-,-,\n"
)
MOODLE_UPLOAD = (
    'Identifier,Full name,Grade,Last modified (grade)\nParticipant 11,Ann Lee,8.33,"Friday, 8 January 2027, 9:00 AM"\n'
)
GERMAN_MOODLE = (
    "ID,Vollständiger Name,Status,Bewertung,Bestwertung,Zuletzt geändert (Bewertung)\n"
    'Teilnehmer/in11,Ann Lee,Abgegeben,,"{0}",-\n'
    'Teilnehmer/in12,Bo Kim,-,7,"{0}",-\n'
)
GERMAN_UPLOAD = "ID,Vollständiger Name,Bewertung,Zuletzt geändert (Bewertung)\nTeilnehmer/in11,Ann Lee,8.33,-\n"
CANVAS = (
    "Student,ID,Section,Notes,Quiz (7),{} (8),Current Score\n,,,,,Manual Posting,\n"
    '    Points Possible,,,,5.00,60.00,(read only)\n"Lee, Ann",101,A,new,,,80\n"Kim, Bo",102,A,,3.00,45.00,74\n'
)
CANVAS_UPLOAD = 'Student,ID,Section,{}\nPoints Possible,,,{}\n"Lee, Ann",101,A,{}\n'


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
    ("roster", "options", "upload"),
    [
        (MOODLE, [], MOODLE_UPLOAD),
        (GERMAN_MOODLE.format("10,00"), [], GERMAN_UPLOAD),
        (GERMAN_MOODLE.format("10"), [], GERMAN_UPLOAD),
        (
            "Full name,Identifier,Maximum grade,Grade,Last modified (grade)\nAnn Lee,Participant 11,10,,-\n",
            [],
            "Full name,Identifier,Grade,Last modified (grade)\nAnn Lee,Participant 11,8.33,-\n",
        ),
        (CANVAS.format("Week 1"), [], CANVAS_UPLOAD.format("hasim lesson 1", "120.00", "100.00")),
        (CANVAS.format("Week 1"), ["--assignment", "week 1"], CANVAS_UPLOAD.format("Week 1 (8)", "60.00", "50.00")),
        (CANVAS.format("Quiz"), ["--assignment", "Quiz (7)"], CANVAS_UPLOAD.format("Quiz (7)", "5.00", "4.17")),
        (CANVAS.format("hasim lesson 1"), [], CANVAS_UPLOAD.format("hasim lesson 1 (8)", "60.00", "50.00")),
    ],
    ids=["moodle", "german", "no-decimals", "reordered", "canvas-new", "canvas-named", "canvas-number", "canvas-again"],
)
def test_upload_has_only_this_grade_of_the_graded_learners(roster: str, options: list[str], upload: str) -> None:
    assert grade("--lessons", "1", *options, roster=roster) == 0
    assert Path("grades-upload.csv").read_text("utf-8") == upload


@pytest.mark.parametrize(
    ("name", "roster", "message"),
    [
        ("Week 2", CANVAS.format("Week 1"), '"Quiz (7)", "Week 1 (8)"'),
        ("Current Score", CANVAS.format("Week 1"), "names no assignment"),
        ("Quiz", CANVAS.format("Quiz"), "names several"),
        ("Quiz", MOODLE, "Canvas"),
    ],
)
def test_assignment_must_be_one_of_the_export(
    name: str, roster: str, message: str, capsys: pytest.CaptureFixture[str]
) -> None:
    assert grade("--lessons", "1", "--assignment", name, roster=roster) == 64
    assert message in capsys.readouterr().err
    assert not Path("grades.csv").exists()


def test_next_step_is_printed(capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch) -> None:
    grade("--lessons", "1", roster=CANVAS.format("Week 1"))
    errors = capsys.readouterr().err
    assert 'add --assignment with one of: "Quiz (7)", "Week 1 (8)"' in errors
    assert "must be graded in points" in errors
    monkeypatch.setattr(WorkerPool, "grade", lambda pool, text: SessionGrade("", TASK))
    grade("--lessons", "1", "--replace", roster=MOODLE)
    errors = capsys.readouterr().err
    assert 'choose "Upload grading worksheet"' in errors
    assert "tick" not in errors
    assert "a grade of 0, so check these learners afterward: Ann Lee\n" in errors
    assert "Ann Lee,0.00," in Path("grades-upload.csv").read_text("utf-8")


@pytest.mark.parametrize(
    ("roster", "arguments", "reason"),
    [
        (MOODLE, "-o grades.csv", "add --lessons"),
        (MOODLE, "--lessons 1", "add -o"),
        (MOODLE, "--lessons 5 -o grades.csv", "nobody has a total"),
        (MOODLE.replace("10.00", "Pass"), "--lessons 1 -o grades.csv", "no maximum grade"),
        (MOODLE.replace("Maximum grade", "Scale").replace("10.00", "5"), "--lessons 1 -o grades.csv", "no maximum"),
        (GERMAN_MOODLE.format("1\n2\n3\n4\n5"), "--lessons 1 -o grades.csv", "no maximum grade"),
        (GERMAN_MOODLE.format("1 2 3 4 5"), "--lessons 1 -o grades.csv", "no maximum grade"),
        (GERMAN_MOODLE.format("100\n200"), "--lessons 1 -o grades.csv", "no maximum grade"),
        (GERMAN_MOODLE.format("10").replace("(Bewertung)", ""), "--lessons 1 -o grades.csv", "lacks a column"),
        (CANVAS.format("A").replace("60.00", "0.00"), "--lessons 1 --assignment A -o grades.csv", "no maximum grade"),
        ("Ann Lee\n", "--lessons 1 -o grades.csv", "neither a Moodle"),
    ],
)
def test_missing_upload_has_a_reason(
    roster: str, arguments: str, reason: str, capsys: pytest.CaptureFixture[str]
) -> None:
    Path("roster.csv").write_text(roster, encoding="utf-8")
    assert main(["grade", "class", "--roster", "roster.csv", *arguments.split()]) == 0
    assert reason in capsys.readouterr().err
    assert not Path("grades-upload.csv").exists()


def test_upload_needs_an_owner_for_every_file() -> None:
    assert grade("--lessons", "1", roster=MOODLE) == 0
    hand_in("Group A_12_assignsubmission_file", TASK)
    assert grade("--lessons", "1", roster=MOODLE) == 2
    assert [row["total"] for row in read_rows()] == ["100", ""]
    assert not Path("grades-upload.csv").exists()


@pytest.mark.parametrize(
    "folder",
    [
        "Cy Diaz_77_assignsubmission_file",
        "Bo Kim_77_assignsubmission_file/Bo Kim",
        "Group A_77_assignsubmission_file/Bo Kim",
    ],
)
def test_file_of_another_user_withholds_nothing(folder: str, capsys: pytest.CaptureFixture[str]) -> None:
    hand_in(folder, TASK)
    assert grade("--lessons", "1", roster=MOODLE) == 2
    assert "its user number is not on the roster" in capsys.readouterr().err
    assert Path("grades-upload.csv").read_text("utf-8") == MOODLE_UPLOAD


def test_row_without_an_id_is_left_out_unless_work_has_its_name(capsys: pytest.CaptureFixture[str]) -> None:
    assert grade(roster="name,email\nPoints,\nAnn Lee,\nBo Kim,bk@example.org\n") == 0
    assert [row["learner"] for row in read_rows()] == ["Ann Lee", "Bo Kim"]
    errors = capsys.readouterr().err
    assert "2 learners" in errors
    assert "Points: left out" in errors


def test_second_run_may_add_work_but_not_lose_a_task() -> None:
    grade()
    hand_in("Ann Lee", OTHER)
    assert grade() == 0
    assert grade("--lessons", "5") == 73


def test_late_work_leaves_the_other_pages_in_a_named_folder() -> None:
    grade("--feedback", "pages", roster="Ann Lee\nBo Kim\n")
    page = Path("pages/Ann_Lee.html").read_bytes()
    Path("class/Ann Lee").rename("class/Bo Kim")
    assert main(["grade", "class", "--roster", "roster.csv", "--feedback", "pages", "-o", "late.csv"]) == 0
    assert Path("pages/Ann_Lee.html").read_bytes() == page
    assert TASK in Path("pages/Bo_Kim.html").read_text("utf-8")


def test_learners_are_named_without_a_roster(capsys: pytest.CaptureFixture[str]) -> None:
    hand_in("Bo Kim", TASK)
    grade()
    assert "2 learners were taken from the paths: Ann Lee; Bo Kim\n" in capsys.readouterr().err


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
