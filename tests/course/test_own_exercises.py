"""Tests for the verification, error reporting, and grading of instructor-written exercises."""

import csv
import json
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from hasim.cli import main
from hasim.course import (
    ClusterQuestion,
    ExerciseError,
    Misconception,
    Question,
    Task,
    TaskGoal,
    grade_session,
    load_exercise_file,
    predicates,
)
from hasim.session import Session

SOLUTION = "crm node standby node1"
FILE = """\
from hasim.course import Task
goal = TaskGoal("移動した", lambda s: print("noise") or {})
task = Task("授業/移動", "移動", "httpd を移動してください。", [goal])
"""
MOVED = 's.running()["httpd"] == ["node2"]'


def create_task(predicate: Callable[[Session], Any] | None = None, **options: Any) -> Task:
    goal = TaskGoal("moved", predicate or (lambda s: s.running()["httpd"] == ["node2"]))
    arguments = {"name": "mine/move", "title": "Move", "text": "Move it.", "goals": [goal]}
    return Task(**arguments | options)


def test_verified_solution_gets_full_points() -> None:
    task = create_task()
    for solution in (SOLUTION, lambda s: s.power("node1", False)):
        assert grade_session("a", task.verify(solution).dumps(), exercises=[task]).points == 100


@pytest.mark.parametrize(
    ("predicate", "solution", "message"),
    [
        (lambda s: s.running()["httpd"], SOLUTION, "without any action"),
        (None, "crm node standby node2", "does not meet these goals:\n. moved"),
        (None, "crm node standby node9", "failed: crm node standby node9"),
        (lambda s: s.runing(), SOLUTION, "AttributeError"),
        (lambda: True, SOLUTION, "TypeError"),
    ],
)
def test_verify_reports_defects(predicate: Any, solution: str, message: str) -> None:
    with pytest.raises(ExerciseError, match=message):
        create_task(predicate).verify(solution, lang="en")


@pytest.mark.parametrize(
    ("predicate", "name"),
    [
        (lambda s: s.running()["htpd"] == ["node2"], "htpd"),
        (lambda s: s.running().get("apache") == ["node2"], "apache"),
        (lambda s: "apache" not in s.fork().running(), "apache"),
        (lambda s: s.running()["web"], "web"),
        (lambda s: s.running()["httpd"] == ["nod2"], "nod2"),
        (lambda s: "node3" not in s.running()["httpd"], "node3"),
        (lambda s: s.running()["httpd"] == ["server2"], "server2"),
        (lambda s: s.running()["httpd"] != ["node2 "], "node2 "),
        (lambda s: s.running()["httpd"] == ["vip"], "vip"),
        (lambda s: "beta" in s.running()["httpd"], "beta"),
        (lambda s: s.running()["httpd"][0] != "beta", "beta"),
        (lambda s: sorted(s.running()["httpd"]) == ["beta"], "beta"),
        (lambda s: any(node in ("node2", "beta") for node in s.running()["httpd"]), "beta"),
        (lambda s: s.running()["httpd"] == "node2", "node2"),
        (lambda s: s.view().dc == "beta", "beta"),
        (lambda s: s.view().nodes["node1"] == "Standby", "Standby"),
        (lambda s: s.view().resources["httpd"].get("node1") == "Master", "Master"),
        (lambda s: s.view().resources["httpd"] == {"beta": "Started"}, "beta"),
        (lambda s: s.view().resources["httpd"] == {"node1": "started"}, "started"),
        (lambda s: s.view("alpha").quorate, "alpha"),
        (lambda s: s.world.machines["alpha"].on, "alpha"),
        (lambda s: predicates.get_fail_count(s, "apache", "node1") == 0, "apache"),
        (lambda s: predicates.get_fail_count(s, "httpd", "alpha") == 0, "alpha"),
        (lambda s: predicates.get_node_state(s, "alpha") == "offline", "alpha"),
    ],
)
def test_mistyped_name_raises_exercise_error(predicate: Any, name: str) -> None:
    with pytest.raises(ExerciseError, match=f"mine/move.*moved.*'{name}'"):
        create_task(predicate).validate()


def test_state_and_fault_names_are_not_reported_as_typos() -> None:
    create_task(
        lambda s: s.view().nodes["node1"] == "online" and s.apply({"fault": "unplug", "node": "node1"})
    ).validate()


@pytest.mark.parametrize(
    "predicate",
    [
        lambda s: s.view().attributes["node1"].get("pingd") is None,
        lambda s: "Web" not in s.run("node1", "echo httpd2").stdout,
        lambda s: s.running()["httpd"][0] in s.run("node1", "echo on node1").stdout.split(),
        lambda s: s.view().resources["httpd"].get("node2", "absent") == "absent",
        lambda s: s.view().resources["httpd"] == {"node1": "Started"},
        lambda s: s.running()["httpd"] == s.running()["vip"] != [],
        lambda s: set(s.running()["ping"]) == {"node1", "node2"},
        lambda s: s.power(s.running()["httpd"][0], on=False) or s.running()["httpd"] == ["node2"],
        lambda s: s.standby(s.view().dc) or "standby" in s.view().nodes.values(),
        lambda s: s.run(s.view().dc, "crm_mon -1").exit == 0 and s.dumps(),
    ],
)
def test_valid_goal_passes_validation_and_is_met(predicate: Any) -> None:
    task = create_task(predicate)
    task.validate()
    assert task.evaluate(Session("tutorial")).done


def test_typo_in_conditional_branch_is_reported_by_verify() -> None:
    with pytest.raises(ExerciseError, match="'htpd'"):
        create_task(lambda s: s.history and s.running()["htpd"]).verify(SOLUTION)


def test_typo_in_removes_raises_exercise_error() -> None:
    with pytest.raises(ExerciseError, match=r"removes.*'htpd'"):
        create_task(removes=["htpd"]).validate()


def test_missing_resource_or_cluster_fails_goal_without_error() -> None:
    created = create_task(lambda s: s.running()["db"] and s.why("db"), creates=["db"])
    assert created.evaluate(Session("tutorial")).done is False
    created.verify("crm configure primitive db ocf:pacemaker:Dummy")

    session = Session("tutorial")
    session.run("node1", "crm --force configure delete web httpd")
    session.settle()
    assert "httpd" not in session.running()
    for predicate in (None, lambda s: s.why("web")):
        assert create_task(predicate).evaluate(session).goals[0] == ("moved", False)
    is_gone = lambda s: "httpd" not in s.running()  # noqa: E731
    assert [create_task(is_gone, removes=names).evaluate(session).done for names in ([], ["httpd"])] == [False, True]

    for node in session.nodes:
        session.power(node, False)
    assert create_task(lambda s: s.view().quorate).evaluate(session).done is False


@pytest.mark.parametrize("line", ["[1]", "null", '"settle"'])
def test_non_object_line_in_submission_gets_remark(line: str) -> None:
    task = create_task()
    text = f"{task.setup.create_session(name=task.name).dumps()}{line}\n"
    assert "line 2: an input must be an object" in grade_session("a", text, exercises=[task]).remark


def test_goal_cannot_modify_learner_session() -> None:
    session = Session("tutorial")
    create_task(lambda s: s.power("node1", False)).evaluate(session)
    assert not session.history


def test_hint_text_is_not_translated_or_formatted() -> None:
    hint = Misconception("idle", lambda s: True, "exercise.check {0} %s")
    result = create_task(misconceptions=[hint]).evaluate(Session("tutorial"), lang="ja")
    assert result.hint == "exercise.check {0} %s"


def test_imported_and_prepared_cluster_is_graded() -> None:
    start = Session.from_config("pcs resource create httpd ocf:pacemaker:Dummy\npcs property set stonith-enabled=false")
    start.standby("node2")
    task = create_task(setup=start)
    start.online("node2")
    with pytest.raises(ExerciseError):
        task.verify(SOLUTION)
    solved = task.verify("crm node online node2\n" + SOLUTION)
    assert grade_session("a", solved.mask_secrets().dumps(), exercises=[task]).points == 100


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ({"goals": [lambda s: True]}, "list of TaskGoal"),
        ({"goals": []}, "no goals"),
        ({"title": None}, "title must be a string"),
        ({"name": 1}, "name must be a string"),
        ({"name": ""}, "must not be empty"),
        ({"setup": {}}, "setup must be a Session"),
        ({"misconceptions": "hint"}, "list of Misconception"),
    ],
)
def test_invalid_arguments_are_rejected(options: dict[str, Any], message: str) -> None:
    with pytest.raises((TypeError, ExerciseError), match=message):
        create_task(**options)


def test_quiz_is_validated_and_graded() -> None:
    def create_quiz(*question: str, node: str = "node1", **options: Any) -> Question:
        inputs = [{"fault": "power-off", "node": node}, {"settle": True}]
        return Question("mine/quiz", "Quiz", "What happens?", inputs, ClusterQuestion(*question), **options)

    quiz = create_quiz("dc")
    session = quiz.setup.create_session(name=quiz.name)
    session.set_metadata("answer", "node2")
    assert grade_session("a", session.dumps(), exercises=[quiz]).points == 100
    for broken, message in (
        (create_quiz("where", "htpd"), "'htpd'"),
        (create_quiz("were", "httpd"), "'were'"),
        (create_quiz("dc", node="nod1"), "'nod1'"),
        (create_quiz("dc", choices=["node1"]), "not among its choices"),
    ):
        with pytest.raises(ExerciseError, match=message):
            broken.validate()


def write_notebook(path: Path, *sources: str) -> None:
    cells = [{"cell_type": "code", "source": source.splitlines(keepends=True)} for source in sources]
    path.write_text(json.dumps({"cells": cells}), encoding="utf-8")


def test_only_exercise_cells_of_notebook_are_executed(tmp_path: Path) -> None:
    path, first = tmp_path / "course.ipynb", FILE.format(MOVED)
    write_notebook(path, "1 / 0", first, "%%writefile other.py\n" + first, first.replace("授業/", "other/"))
    assert [task.name for task in load_exercise_file(path)] == ["授業/移動", "other/移動"]
    write_notebook(path, "from hasim.course import *", "task = Task()")
    with pytest.raises(ExerciseError, match=r"cell 2, line 1: NameError.*\n.*same cell"):
        load_exercise_file(path)


@pytest.mark.parametrize(
    ("name", "text", "status", "message"),
    [
        ("missing.py", None, 66, "No such file"),
        ("mine.py", "\ntask = (", 65, "line 2: SyntaxError"),
        ("mine.py", "raise SystemExit(0)", 65, "line 1: SystemExit"),
        ("mine.py", "x = 1", 65, "defines no exercises"),
        ("mine.ipynb", "[]", 65, "valid notebook"),
        ("alice.jsonl", "{}", 65, "must be a Python file"),
        ("mine.py", FILE.format('s.running()["htpd"]'), 65, "'htpd'"),
        ("mine.py", FILE.format(MOVED).replace("授業/移動", "scores/home"), 65, "built-in"),
        ("mine.py", FILE.format(MOVED) + "more = [Task(task.name, '', '', goal)]", 65, "Two exercises"),
    ],
)
def test_grade_rejects_invalid_exercise_file(
    tmp_path: Path, capsys: pytest.CaptureFixture[str], name: str, text: str | None, status: int, message: str
) -> None:
    if text is not None:
        (tmp_path / name).write_text(text, encoding="utf-8")
    assert main(["grade", str(tmp_path), "--exercises", str(tmp_path / name), "--lang", "en"]) == status
    output = capsys.readouterr()
    assert (output.out, name in output.err, message in output.err) == ("", True, True)


@pytest.mark.slow
def test_goal_exception_affects_only_one_learner(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    path, folder = tmp_path / "mine.py", tmp_path / "class"
    path.write_text(FILE.format('not s.downtime().empty and 1 / len(s.running()["httpd"])'), encoding="utf-8")
    (task,) = load_exercise_file(path)
    folder.mkdir()
    session = task.verify(SOLUTION)
    session.save(folder / "alice.jsonl")
    session.standby("node2")
    session.save(folder / "bob.jsonl")
    session.set_metadata("exercise", str(path))
    session.save(folder / "carol.jsonl")
    capsys.readouterr()
    assert main(["grade", str(folder), "--exercises", str(path), "--lang", "en"]) == 65
    output = capsys.readouterr()
    header, *rows = csv.reader(output.out.splitlines())
    assert [header[1], *(row[1] for row in rows)] == ["授業/移動", "100", "", ""]
    assert "ZeroDivisionError" in output.err
    assert ("ZeroDivisionError" in rows[1][-1], "--exercises" in rows[2][-1]) == (True, True)
