"""Tests that attempts keep their points after hasim or a lesson changes, and that forgeries gain nothing."""

import csv
import json
from pathlib import Path
from typing import Any

import pytest

from hasim import Session
from hasim.cli import main
from hasim.course import get_exercise, grade_session, grade_submissions
from hasim.course.activities.factory import build_activity
from hasim.course.activities.revisions import archive_release, compute_revision, read_revisions, update_archive
from hasim.course.authoring.schema import compile_activity
from hasim.course.grading.autograde import GradeStatus, SessionGrade
from hasim.course.grading.gradebook import LearnerGrades, format_gradebook
from hasim.course.lessons.compiled import COMPILED_FORMAT, read_compiled
from hasim.course.lessons.registry import find_revisions
from hasim.course.questions.quiz import Question
from hasim.data import load_toml
from scripts.save_attempts import find_missing, read_attempts, solve_activity
from tests.support.exercise_cases import define_activity, revise_activity

SAVED = read_attempts()
MOVE: dict[str, Any] = {
    "title": "Move",
    "text": "Move the website.",
    "setup": "tutorial",
    "goals": {"runs": {"resource": "httpd", "on": "node2"}},
    "solution": "crm node standby node1",
}
SOLVED = [{"at": "node1", "run": MOVE["solution"]}, {"settle": True}]
LESSON = """# Week 3

```{task} move
title = "Move"
text = "Move the website."
setup.inputs = "touch /tmp/first"
goals.runs = { resource = "httpd", on = "node2" }
solution = "crm node standby node1"
```

```{task} night
title = "Night"
text = "The website is down."
values.target = ["{group}", "{server}"]
trigger = "crm resource stop {target}"
solution = "crm resource start {target}"
```
"""


def edit_header(text: str, **changes: object) -> str:
    """Change the header of a session file. None removes a key."""
    header, _, inputs = text.partition("\n")
    edited = {key: value for key, value in (json.loads(header) | changes).items() if value is not None}
    return f"{json.dumps(edited)}\n{inputs}"


def test_every_revision_has_saved_attempt() -> None:
    assert not find_missing(), "run: python -m scripts.save_attempts"


@pytest.mark.slow
def test_saved_attempts_still_have_their_setups() -> None:
    for key, text in SAVED.items():
        name, revision = key.split("@")
        header = json.loads(text.partition("\n")[0])
        activity = build_activity(name, find_revisions(name)[revision], header.get("exam", header.get("seed", 0)))
        assert (activity.setup.revision, activity.setup.matches_header(header, name)) == (revision, True), key


@pytest.mark.slow
@pytest.mark.parametrize("key", SAVED)
@pytest.mark.exhaustive(sample=3)
def test_solved_activity_can_be_shared(key: str) -> None:
    session = Session.loads(SAVED[key])
    assert session.mask_secrets().running() == session.running()


@pytest.mark.slow
@pytest.mark.parametrize("key", SAVED)
@pytest.mark.exhaustive(sample=3)
def test_saved_attempt_keeps_its_points(key: str) -> None:
    grade = grade_session("", SAVED[key])
    assert (grade.remark, grade.unmet_goals, grade.points) == ("", (), grade.max_points)


def test_archive_keeps_every_revision_but_no_rewording() -> None:
    tables = [MOVE | {"removes": ["vip"]}, MOVE | {"setup": "bare"}, MOVE, MOVE | {"setup": "bare"}]
    compiled: dict[str, Any] = {}
    for activities in (*({"mine/move": table} for table in tables), {}):
        compiled = {"activities": activities, "revisions": update_archive(compiled, activities)}
    assert read_revisions(compiled, "mine/move") == {compute_revision(table): table for table in tables}
    reworded = MOVE | {"text": "Go.", "goals": MOVE["goals"] | {"text": "moved"}, "solution": "crm resource ban web"}
    assert update_archive({"activities": {"mine/move": MOVE}}, {"mine/move": reworded}) == {}


def test_only_released_revisions_of_builtin_activity_are_kept() -> None:
    tables = [MOVE | {"removes": [name]} for name in ("draft", "released", "second-draft", "current")]
    compiled: dict[str, Any] = {}
    for table in tables:
        activities = {"mine/move": table}
        compiled = {"activities": activities, "revisions": update_archive(compiled, activities, is_draft=True)}
        if table is tables[1]:
            compiled["revisions"] = archive_release(compiled)
            assert update_archive(compiled, activities, is_draft=True) == compiled["revisions"]
    assert list(read_revisions(compiled, "mine/move").values()) == [tables[1], tables[3]]


def test_rewording_a_released_activity_leaves_the_archive_unchanged() -> None:
    released: dict[str, Any] = {"activities": {"mine/move": MOVE}}
    released["revisions"] = archive_release(released)
    reworded = {"mine/move": MOVE | {"text": "Go."}}
    assert update_archive(released, reworded, is_draft=True) == released["revisions"]


@pytest.mark.slow
@pytest.mark.parametrize("change", [{"setup": {"inputs": "touch /tmp/a"}}, {"goals": {"not": {"runs": "httpd"}}}])
def test_passed_attempt_survives_change(change: dict[str, Any]) -> None:
    name = define_activity("mine/move", **MOVE)
    text = solve_activity(get_exercise(name))
    revise_activity(name, **change)
    grade = grade_session("", text)
    assert (grade.points, grade.is_superseded) == (100, True)
    assert grade.revision_remark.startswith("made with an earlier revision")
    assert grade_session("", edit_header(text, revision=None)).points == 0


def play_for_part_of_points(name: str) -> str:
    """Return an attempt that meets some goals, or a wrong first answer that was corrected afterward."""
    activity = get_exercise(name)
    session = activity.setup.create_session(name=name)
    if isinstance(activity, Question):
        session.replay.header.update(first_answer="node2", answer=activity.solve(), verdict={"done": True})
        return session.dumps()
    for entry in activity.list_solution()[:-2]:
        session.apply(entry)
    session.replay.header.update(attempt={"hints": 1}, verdict={"done": False})
    return session.dumps()


@pytest.mark.exhaustive
@pytest.mark.slow
@pytest.mark.parametrize("name", ["failover/one-more", "mine/move", "exam/build", "incidents/no-failover"])
@pytest.mark.usefixtures("memoized_trials")
def test_no_edit_of_header_raises_grade(name: str) -> None:
    define_activity("mine/move", **MOVE | {"solution": [MOVE["solution"], "true"]})  # The attempt solves this draft.
    revise_activity("mine/move", goals=[MOVE["goals"], {"node": {"name": "node2", "state": "standby"}}])
    text = play_for_part_of_points(name)
    header, honest = json.loads(text.partition("\n")[0]), grade_session("", text)
    assert (honest.status, honest.done) == (GradeStatus.GRADED, False)
    forged = {"done": True, "points": 100, "max_points": 1000, "goals": [], "prepared": SOLVED, "seed": 2, "exam": 2}
    forgeries = {}  # Several edits give the same file.
    for key, value in (header | forged).items():
        shortened = value[:-1] if isinstance(value, str | list) else None
        # Grading a long attempt is slow, so malformed values are tried only where its header is special.
        is_special = key in ("seed", "exam") or name in ("mine/move", "failover/one-more")
        malformed = ("", "9.0", 0, True, [], {"done": True}) if is_special else ()
        for edit in (None, shortened, value, *malformed):
            forgeries[edit_header(text, **{key: edit})] = key, edit
    for forgery, change in forgeries.items():
        assert grade_session("", forgery).points <= honest.points, change


@pytest.mark.exhaustive
@pytest.mark.slow
def test_earlier_revision_is_remarked_on_in_every_output(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    earlier = compile_activity("mine/move", MOVE)
    current = {"mine/move": earlier | {"points": 5, "goals": [MOVE["goals"], {"not": {"runs": "httpd"}}]}}
    archive = update_archive({"activities": {"mine/move": earlier}}, current)
    lesson = tmp_path / "mine.lesson.json"
    compiled = {"format": COMPILED_FORMAT, "lesson": {}, "activities": current, "demos": {}, "revisions": archive}
    lesson.write_text(json.dumps(compiled), encoding="utf-8")
    (folder := tmp_path / "class").mkdir()
    (folder / "ann.jsonl").write_text(solve_activity(build_activity("mine/move", earlier)), encoding="utf-8")
    assert main(["grade", str(folder), "--exercises", str(lesson), "-o", str(tmp_path / "grades.csv")]) == 0
    assert main(["class", str(folder), "--exercises", str(lesson)]) == 0
    outputs = [
        (tmp_path / name).read_text("utf-8") for name in ("grades.csv", "grades.html", "grades-feedback/ann.html")
    ]
    assert outputs[0].splitlines()[1].startswith("ann,5,5,5,")
    outputs += [capsys.readouterr().out, *grade_submissions(folder, exercises=lesson).remarks()["remark"]]
    remark = f"mine/move: made with an earlier revision ({compute_revision(earlier)}); points by the current one: 2.5"
    assert [remark in text for text in outputs] == [True] * 5


@pytest.mark.slow
def test_corrected_goal_applies_to_earlier_attempt() -> None:
    name = define_activity("mine/move", **MOVE | {"goals": {"not": {"runs": "httpd"}}})
    text = solve_activity(get_exercise(name))
    revise_activity(name, goals=MOVE["goals"])
    assert grade_session("", text).points == 100


@pytest.mark.parametrize(
    ("claim", "remark"),
    [
        ({"prepared": SOLVED, "version": "9.0"}, "hasim 9.0,"),
        ({"prepared": SOLVED, "revision": "abc"}, "revision abc)"),
        ({"prepared": SOLVED, "revision": None}, "revision unknown)"),
        ({"revision": "abc", "goals": []}, "revision abc)"),
        ({"version": "9.0", "verdict": {"done": True}}, "hasim 9.0,"),
        ({"version": "9.0", "hasim": 2}, "hasim 9.0,"),
        ({"version": "9.0", "exercise": "new/task"}, "hasim 9.0,"),
    ],
)
def test_other_version_is_named_and_earns_nothing(claim: dict[str, Any], remark: str) -> None:
    name = define_activity("mine/move", **MOVE)
    grade = grade_session("", edit_header(get_exercise(name).setup.create_session(name=name).dumps(), **claim))
    assert (grade.status, grade.done, grade.points) == (GradeStatus.OTHER_VERSION, False, 0)
    assert remark in grade.remark.partition("made with another version")[2]


def test_other_version_is_not_reported_as_zero() -> None:
    other = SessionGrade("kim", "mine/move", remark="other", status=GradeStatus.OTHER_VERSION)
    learner = LearnerGrades("kim", (other, SessionGrade("kim", "mine/move")))
    assert format_gradebook([learner], {"mine/move": 100}).splitlines()[1].startswith("kim,,,")


@pytest.mark.slow
@pytest.mark.exhaustive
def test_class_is_graded_after_lesson_changes(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    source, compiled = Path("week3.md"), Path("week3.lesson.json")
    source.write_text(LESSON, encoding="utf-8")
    assert main(["build", "week3.md"]) == 0
    tasks = [build_activity(name, table, 41) for name, table in read_compiled(compiled)["activities"].items()]
    for number, task in enumerate(tasks):
        text = solve_activity(task)
        header, *inputs = text.splitlines()
        forged = edit_header(header, prepared=[*task.setup.inputs, *map(json.loads, inputs)])
        for learner, submitted in {"ann": text, "eve": forged, "kim": edit_header(forged, version="9.0")}.items():
            Path("class", learner).mkdir(parents=True, exist_ok=True)
            Path("class", learner, f"{number}.jsonl").write_text(submitted, encoding="utf-8")

    def check_gradebook(revised_tasks: int) -> None:
        assert main(["grade", "class", "--exercises", "week3.md", "-o", "grades.csv"]) == 2
        ann, eve, kim = rows = list(csv.DictReader(Path("grades.csv").read_text(encoding="utf-8-sig").splitlines()))
        assert [[row[task.name] for task in tasks] for row in rows] == [["100", "100"], ["", ""], ["", ""]]
        assert (ann["remarks"].count("earlier revision"), kim["total"]) == (revised_tasks, "")
        assert "initial state" in eve["remarks"]
        assert "made with another version (hasim 9.0" in kim["remarks"]

    shared = load_toml("incident_bases")["values"]
    monkeypatch.setitem(shared, "group", [*shared["group"], "bakery"])
    source.write_text(LESSON.replace("first", "second").replace('"{server}"', '"{server}", "{vip}"'), encoding="utf-8")
    check_gradebook(0)
    assert main(["build", "week3.md"]) == 0
    for task in tasks:
        assert build_activity(task.name, read_compiled(compiled)["activities"][task.name], 41).setup != task.setup
    check_gradebook(2)
