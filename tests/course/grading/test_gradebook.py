"""Tests for the CSV gradebook."""

import csv
import io
from dataclasses import replace

import pytest

from hasim.course.grading.autograde import SessionGrade
from hasim.course.grading.gradebook import BOM, LearnerGrades, format_gradebook
from hasim.i18n import translate


def format_rows(*learners: LearnerGrades, lang: str = "en") -> list[list[str]]:
    text = format_gradebook(learners, {"exam/build": 100, "exam/find": 50}, lang)
    assert text.startswith(BOM)
    return list(csv.reader(io.StringIO(text.removeprefix(BOM))))


def create_grade(points: int, *, work: str = "", misconception: str = "") -> SessionGrade:
    return SessionGrade(
        "",
        "exam/build",
        points == 100,
        points=points,
        actions=tuple(f"{work} {step}" for step in range(4) if work),
        misconception=misconception,
    )


def test_best_attempt_at_a_task_counts() -> None:
    sessions = (create_grade(50, work="1"), create_grade(100, work="2"), SessionGrade("", "exam/find", points=33))
    heading, row = format_rows(LearnerGrades("hanako", sessions))
    assert heading[:4] == ["learner", "exam/build", "exam/find", "total"]
    assert row == ["hanako", "100", "33", "133", "150", "", "", ""]


def test_first_answer_to_a_quiz_counts_and_conflicts_are_reported() -> None:
    wrong, right = (replace(create_grade(points), is_quiz=True) for points in (0, 100))
    first_wrong, first_right = (replace(grade, is_first_answer=True) for grade in (wrong, right))
    assert format_rows(LearnerGrades("hanako", (wrong, first_right)))[1][1] == "100"
    row = format_rows(LearnerGrades("hanako", (first_right, first_wrong)))[1]
    assert row[1] == "0"
    assert row[7] == translate("grade.conflict", "en", exercise="exam/build", points="0, 100")


def test_sample_solution_is_reported_unless_an_unaided_attempt_is_as_good() -> None:
    assisted = replace(create_grade(100), uses_solution=True)
    row = format_rows(LearnerGrades("taro", (assisted, create_grade(50))))[1]
    assert (row[1], row[7]) == ("100", "exam/build: used a sample solution (Show me)")
    assert format_rows(LearnerGrades("taro", (assisted, create_grade(100))))[1][7] == ""


def test_remaining_misconception_is_listed() -> None:
    assert format_rows(LearnerGrades("taro", (create_grade(50, misconception="apart"),)))[1][5] == "exam/build: apart"


def test_learner_without_submission_has_row() -> None:
    assert format_rows(LearnerGrades("jiro", (), ("no hand-in found",)))[1] == [
        "jiro",
        "",
        "",
        "",
        "150",
        "",
        "",
        "no hand-in found",
    ]


def test_identical_work_is_flagged() -> None:
    names = ("hanako", "taro", "jiro")
    table = format_rows(
        *(LearnerGrades(name, (create_grade(100, work="1"),)) for name in names),
        LearnerGrades("ai", (create_grade(100, work="2"),)),
    )
    assert [row[6] for row in table[1:]] == [
        "exam/build: taro and jiro",
        "exam/build: hanako and jiro",
        "exam/build: hanako and taro",
        "",
    ]


def test_cells_are_sanitized() -> None:
    row = format_rows(LearnerGrades("=1+1", (), ("-2\n@3", "\udcff")))[1]
    assert (row[0], row[7]) == ("'=1+1", "'-2\ufffd@3; \ufffd")


@pytest.mark.parametrize("name", ["＝1+1", "\u3000＋1", "＠SUM(1)", "－2"])
def test_full_width_formula_is_escaped(name: str) -> None:
    assert format_rows(LearnerGrades(name, (), ()))[1][0] == f"'{name}"


def test_header_is_translated_to_japanese() -> None:
    assert format_rows(lang="ja")[0][0] == "学習者"
