"""Tests that grading replays a saved session and rejects forged headers."""

import json

import pytest

from hasim.core.cib import Cib
from hasim.course import get_exercise, grade_session
from hasim.i18n import translate
from tests.support.exercise_cases import define_activity, list_solution

pytestmark = pytest.mark.slow

NAME = "failover/bring-back"


def dump_solution() -> str:
    session = get_exercise(NAME).setup.create_session("en", NAME)
    for entry in list_solution(NAME):
        session.apply(entry)
    return session.dumps()


def test_solution_is_graded() -> None:
    grade = grade_session("hanako", dump_solution())
    assert ("hanako", NAME, True, 5, 5, "", 6, "") == (
        grade.learner,
        grade.exercise,
        grade.done,
        grade.goals_met,
        grade.goals,
        grade.misconception,
        grade.inputs,
        grade.remark,
    )
    assert grade.seconds > 0


def test_misconception_is_reported() -> None:
    session = get_exercise(NAME).setup.create_session("ja", NAME)
    session.run("node1", "crm_mon -1")
    assert not grade_session("taro", session.dumps()).misconception
    session.run("node1", "crm resource move web node1")
    assert "move-before-cleanup" == grade_session("taro", session.dumps()).misconception


def test_quiz_answer_is_reevaluated() -> None:
    question = get_exercise("failover/one-more")
    session = question.setup.create_session("en", question.name)
    assert "no answer" == grade_session("a", session.dumps()).remark
    session.replay.header["answer"] = "nowhere"
    assert grade_session("a", session.dumps()).done
    session.replay.header["answer"] = "node2"
    assert "restarted-in-place" == grade_session("a", session.dumps()).misconception


def test_different_setup_is_rejected() -> None:
    head, *rest = dump_solution().splitlines()
    right = json.loads(head)
    for other in ({"prepared": right["prepared"][2:]}, {"prepared": []}, {"scenario": "two-servers"}):
        text = "\n".join([json.dumps(right | other), *rest])
        assert grade_session("a", text).remark == translate("grade.wrong-initial-state", "en")


def test_invalid_session_is_reported() -> None:
    assert grade_session("a", "not a session").remark.startswith("cannot be loaded: ")
    assert grade_session("a", '{"hasim": 1, "scenario": "tutorial"}\n').remark == translate("grade.no-exercise", "en")
    unknown = '{"hasim": 1, "scenario": "tutorial", "exercise": "x/y"}\n'
    assert grade_session("a", unknown).remark.startswith("unknown exercise;")
    assert grade_session("a", unknown + '{"wait": 1}\n' * 5001).remark.startswith("more than")


FORGED = {
    "configure": "primitive a ocf:pacemaker:Dummy",
    "cib": str(Cib.empty().text()),
    "nodes": ["node1", "node2", "node3"],
    "dialect": "3.0",
    "start": "2001-01-01T00:00:00",
    "timezone": "Asia/Tokyo",
}


@pytest.mark.parametrize("name", FORGED)
@pytest.mark.parametrize("task", ["exam/build", "exam/maintain", NAME])
def test_forged_header_is_rejected(task: str, name: str) -> None:
    session = get_exercise(task).setup.create_session("en", task)
    head, *rest = session.dumps().splitlines()
    forged = json.dumps({**json.loads(head), name: FORGED[name]})
    assert grade_session("a", "\n".join([forged, *rest])).remark == translate("grade.wrong-initial-state", "en")


def test_solution_in_header_is_rejected() -> None:
    built = get_exercise("exam/build").setup.create_session("en", "exam/build")
    for entry in list_solution("exam/build"):
        built.apply(entry)
    cib = built.cib()
    assert cib is not None
    head = json.dumps({**built.replay.header, "cib": cib.text()})
    assert (False, 0) == ((grade := grade_session("a", head)).done, grade.points)


@pytest.mark.parametrize("lang", ["xx", [], {"a": 1}, None])
def test_invalid_language_does_not_affect_grade(lang: object) -> None:
    head, *rest = dump_solution().splitlines()
    assert grade_session("a", "\n".join([json.dumps({**json.loads(head), "lang": lang}), *rest])).points == 100


def test_wrong_exam_number_is_rejected() -> None:
    text = get_exercise("exam/maintain", 7).setup.create_session("en", "exam/maintain").dumps()
    assert grade_session("a", text).remark == "the work on exam/maintain with exam number 7 does not count for exam 1"
    assert grade_session("a", text, exam=7).remark == ""


def test_initially_met_goals_earn_no_points() -> None:
    session = get_exercise("exam/maintain").setup.create_session("en", "exam/maintain")
    session.wait(1)
    grade = grade_session("a", session.dumps())
    assert (grade.goals_met > 0, grade.points) == (True, 0)


def test_truncated_last_line_is_ignored() -> None:
    assert grade_session("a", dump_solution() + '{"at": "node1", "ru').points == 100


def test_actions_omit_waits() -> None:
    session = get_exercise(NAME).setup.create_session("ja", NAME)
    assert grade_session("a", session.dumps()).actions == ()
    for entry in list_solution(NAME):
        session.wait(3)
        session.apply(entry)
    assert grade_session("a", session.dumps()).actions == grade_session("b", dump_solution()).actions != ()


@pytest.mark.parametrize(("nodes", "points", "unmet"), [(["node1", "node2"], 50, [2, 3]), (["node1"], 75, [3])])
def test_broken_goal_does_not_cancel_met_goal(nodes: list[str], points: int, unmet: list[int]) -> None:
    goals = [
        {"node": {"name": "node1", "state": "standby"}},
        {"runs": {"resource": "httpd", "on": "node2"}},
        {"runs": {"resource": "httpd", "on": "node1"}},
    ]
    name = define_activity("mine/move", title="Move", text="Move it.", setup="tutorial", goals=goals, solution="")
    session = get_exercise(name).setup.create_session("en", name)
    for node in nodes:
        session.standby(node)
    grade = grade_session("ann", session.dumps())
    assert (grade.points, [number for number, _ in grade.unmet_goals]) == (points, unmet)
    assert grade.actions == tuple(f"node1# crm node standby {node}" for node in nodes)


@pytest.mark.parametrize("key", ["exercise", "scenario", "version", "revision", "answer", "seed"])
def test_grade_repeats_little_of_submission(key: str) -> None:
    header = get_exercise("failover/one-more").setup.create_session("en", "failover/one-more").replay.header
    assert len(repr(grade_session("a", json.dumps(header | {key: "x" * 10_000})))) < 1_400


def test_grading_does_not_look_for_warnings(monkeypatch: pytest.MonkeyPatch) -> None:
    """They cost a quarter of the time, and no output shows them."""
    monkeypatch.setattr("hasim.course.activities.task.Task._list_warnings", None)
    task = get_exercise("failover/bring-back")
    session = task.setup.create_session(name=task.name)
    for entry in task.list_solution("crm", session.nodes):
        session.apply(entry)
    assert grade_session("", session.dumps()).points == 100
