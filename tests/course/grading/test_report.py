"""Tests of the class report, on a class of 30 with a planted mistake and two planted copies."""

import json
import re
from pathlib import Path

import pytest

from hasim.cli import main
from hasim.course import get_exercise, grade_submissions, load_task
from hasim.course.grading.assignment import GradingOptions
from hasim.course.grading.autograde import SessionGrade
from hasim.course.grading.feedback_pages import name_pages
from hasim.course.grading.gradebook import LearnerGrades
from hasim.course.grading.report import ClassReport
from hasim.course.learner.record import METADATA_KEY, NotebookRecord
from hasim.course.lessons.selections import list_test_ids
from hasim.replay.files.autosave_journal import ATTEMPT_KEY

TASK, INCIDENT = "failover/bring-back", "incidents/no-failover"
CLEANUP, MOVE, CLEAR = "crm resource cleanup web", "crm resource move web node1 force", "crm resource clear web"
DETOUR = ["crm statsu", CLEANUP, "crm_mon -1 | tail -3", MOVE, CLEAR]


def play(lines: list[str], name: str = TASK, seed: int = 0) -> str:
    attempt = load_task(name, seed)
    if name == INCIDENT:
        attempt.solve()
        attempt.session.replay.header[ATTEMPT_KEY] = {"hints": seed % 4}
    for line in lines:
        attempt.session.run(attempt.session.nodes[0], line)
        attempt.session.settle()
    return attempt.session.dumps()


def submit(path: Path, sessions: list[str], answers: dict[str, object]) -> None:
    record = NotebookRecord({str(index): text for index, text in enumerate(sessions)}, answers=answers)
    path.parent.mkdir(exist_ok=True)
    path.write_text(json.dumps({"cells": [], "metadata": {METADATA_KEY: record.to_json()}}), encoding="utf-8")


def write_class(folder: Path) -> None:
    work = [play(DETOUR), play([*DETOUR, "ls"]), *[play([CLEANUP, MOVE, CLEAR])] * 8]
    work += [*[play([CLEANUP])] * 4, *[play([CLEANUP, MOVE])] * 9, *[play([])] * 7]
    incidents = {2: [play([], INCIDENT, 4712)], 3: [play(["ls"], INCIDENT, 4712)], 4: [play([], INCIDENT, 815)]}
    for index, text in enumerate(work):
        node = "node1" if index % 3 else "node2"
        answer = {
            "question": "Where will httpd run?",
            "answer": node,
            "correct": node == "node2",
            "cell": "pkill -9 httpd",
            "truth": "node2",
        }
        submit(folder / f"learner{index:02}.ipynb", [text, *incidents.get(index, ())], {"predict:kill-3:1": answer})


@pytest.mark.exhaustive
@pytest.mark.slow
def test_report_names_common_mistake_first_and_flags_copies(tmp_path: Path) -> None:
    write_class(tmp_path)
    report = grade_submissions(tmp_path)
    first = [TASK, "only the original location constraint remains", 9, 23, "move-without-clear"]
    assert report.unmet_goals().iloc[0].tolist() == first
    assert report.wrong_answers().values.tolist() == [
        ["pkill -9 httpd", "Where will httpd run?", "node1", "node2", 20, 30]
    ]
    pairs = report.similar_work()[["learner", "other", "same_seed"]].values.tolist()
    assert pairs == [["learner02", "learner03", True], ["learner00", "learner01", False]]
    assert report.hints().values.tolist() == [[INCIDENT, "learner04", 3, False]]
    assert report.points().count().tolist() == [30, 3]
    page = report.to_html()
    assert "The constraint that the move created" in page
    assert (
        page.index("only the original") < page.index("the website runs on node1") < page.index("learner02, learner03")
    )


@pytest.mark.parametrize(("unmet", "expected"), [((4,), ["no-threshold"]), ((4, 7), ["", ""])])
def test_misconception_is_not_blamed_for_every_unmet_goal(unmet: tuple[int, ...], expected: list[str]) -> None:
    goals = tuple((number, f"goal {number}") for number in unmet)
    grade = SessionGrade("ann", "exam/build", misconception="no-threshold", unmet_goals=goals, actions=("ls",))
    report = ClassReport([LearnerGrades("ann", (grade,))], GradingOptions(7))
    assert report.unmet_goals()["misconception"].tolist() == expected


@pytest.mark.slow
@pytest.mark.parametrize("lang", ["en", "ja"])
def test_submission_cannot_inject_into_or_inflate_page(tmp_path: Path, lang: str) -> None:
    attack = "<script>\ud800" * 100
    answers: dict[str, object] = {
        f"predict:{index}": {"question": attack, "answer": attack, "correct": False, "cell": [1]}
        for index in range(2000)
    }
    submit(tmp_path / "class" / "eve.ipynb", [], answers | {"predict:damaged": 7})
    assert main(["grade", str(tmp_path / "class"), "-o", str(tmp_path / "grades.csv"), "--lang", lang]) == 0
    page = (tmp_path / "grades.html").read_text(encoding="utf-8")
    assert "&lt;script" in page
    assert "<script" not in page
    assert len(page) < 30_000


@pytest.mark.exhaustive
@pytest.mark.slow
def test_each_learner_gets_feedback_in_own_language(tmp_path: Path) -> None:
    attack, quiz = "echo '`<script>`<img src=x>'", get_exercise("failover/one-more")
    answered = quiz.setup.create_session(name=quiz.name)
    answered.replay.header["first_answer"] = "node2"
    submit(tmp_path / "ann&.ipynb", [play([CLEANUP, attack]), answered.dumps()], {})
    submit(tmp_path / "ken.ipynb", [play([CLEANUP, MOVE]).replace('"lang": "en"', '"lang": "ja"')], {})
    (tmp_path / "grades-feedback").mkdir()  # An earlier run has left it.
    assert main(["grade", str(tmp_path), "-o", str(tmp_path / "grades.csv")]) == 0
    ann, ken = (path.read_text("utf-8") for path in sorted((tmp_path / "grades-feedback").iterdir()))
    report = (tmp_path / "grades.html").read_text("utf-8")
    for page in (ann, report):
        for text in ("ann&amp;", CLEANUP, "&lt;img", "<li>the website runs on node1", "a cleanup moves nothing"):
            assert text in page
        assert "<dt>Correct answer</dt><dd>nowhere" in page
        assert not any(tag in page for tag in ("<script", "<img"))
    assert "Total points: 50 of 120" in ann
    assert "<b>50</b>" in report
    assert (MOVE in ann, MOVE in ken, MOVE in report) == (False, True, True)
    hint = get_exercise(TASK).table["misconceptions"]["move-without-clear"]["hint"]
    assert (hint["ja"][:20] in ken, hint["en"][:20] in ken, "未達成の目標" in ken) == (True, False, True)


def test_progress_counts_the_feedback_that_is_translated(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    submit(tmp_path / "ann.ipynb", [play([CLEANUP])], {})
    submit(tmp_path / "ken.ipynb", [play([CLEANUP, MOVE]).replace('"lang": "en"', '"lang": "ja"')], {})
    assert main(["grade", str(tmp_path), "-o", str(tmp_path / "grades.csv")]) == 0
    progress = [line for line in capsys.readouterr().err.splitlines() if re.fullmatch(r".+: \d+ of \d+", line)]
    assert progress == ["Grading: 2 of 2", "Translating feedback: 1 of 1"]
    assert len(list((tmp_path / "grades-feedback").iterdir())) == 2


def test_feedback_files_stay_in_folder_and_apart() -> None:
    names = ["../../x", "X", "x-2", "..", "山田 花子", "a" * 300]
    stems = ["x", "X-2", "x-2-2", "_", "山田_花子", "a" * 50]
    assert list(name_pages(names)) == [f"{stem}.html" for stem in stems]


@pytest.mark.slow
@pytest.mark.parametrize("lines", [[], ["ls"]])
def test_exercise_counts_toward_the_maximum_only_if_someone_has_worked_on_it(lines: list[str], tmp_path: Path) -> None:
    incident = load_task(INCIDENT).session
    for line in lines:
        incident.run(incident.nodes[0], line)
    submit(tmp_path / "ann.ipynb", [play([CLEANUP])], {})
    submit(tmp_path / "bob.ipynb", [incident.dumps()], {})
    assert list(grade_submissions(tmp_path).max_points) == ([TASK, INCIDENT] if lines else [TASK])


def test_short_test_is_reported_apart_from_the_homework() -> None:
    grades = [SessionGrade("", name, done=name.startswith("after/"), is_quiz=True) for name in list_test_ids()]
    report = ClassReport([LearnerGrades("ann", tuple(grades)), LearnerGrades("bo")], GradingOptions())
    assert report.wrong_answers().empty
    assert report.short_test().drop(columns="question").sum().tolist() == [0, 8, 8, 8]
    _, section = report.to_html().split('id="test"')
    assert "0% correct before the course and 100% after it" in section
    assert ("ann</th><td>0%</td><td>100%</td>" in section, "bo</th>" in section) == (True, False)
