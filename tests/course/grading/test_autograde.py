"""Grading plays a saved session again and believes nothing else."""

import json

import pytest

from hasim.cib import Cib
from hasim.course import get_exercise, grade_session
from hasim.course.exercise import TaskExercise, TaskGoal
from hasim.i18n import Message
from tests.support.exercise_cases import cases

NAME = "failover/bring-back"


def solved() -> str:
    session = get_exercise(NAME).setup.create_session("en", NAME)
    for each in cases()[NAME].right:
        session.apply(each)
    return session.dumps()


def test_a_solution_gets_its_grade() -> None:
    found = grade_session("hanako", solved())
    assert ("hanako", NAME, True, 5, 5, "", 6, "") == (
        found.learner,
        found.exercise,
        found.done,
        found.goals_met,
        found.goals,
        found.misconception,
        found.inputs,
        found.remark,
    )
    assert found.seconds > 0


def test_a_wrong_answer_is_named() -> None:
    session = get_exercise(NAME).setup.create_session("ja", NAME)
    assert "counted-forever" == grade_session("taro", session.dumps()).misconception


def test_an_answer_to_a_question_is_judged_anew() -> None:
    question = get_exercise("failover/one-more")
    session = question.setup.create_session("en", question.name)
    assert "no answer" == grade_session("a", session.dumps()).remark
    session.header["answer"] = "nowhere"
    assert grade_session("a", session.dumps()).done
    session.header["answer"] = "node2"
    assert "restarted-in-place" == grade_session("a", session.dumps()).misconception


def test_a_session_that_begins_elsewhere_gets_nothing() -> None:
    head, *rest = solved().splitlines()
    right = json.loads(head)
    for other in ({"prepared": right["prepared"][2:]}, {"prepared": []}, {"scenario": "two-servers"}):
        text = "\n".join([json.dumps(right | other), *rest])
        assert "it does not begin where the exercise begins" == grade_session("a", text).remark


def test_nonsense_is_remarked_upon() -> None:
    assert grade_session("a", "not a session").remark.startswith("no session: ")
    assert "a session without an exercise" == grade_session("a", '{"hasim": 1, "scenario": "tutorial"}\n').remark
    unknown = '{"hasim": 1, "scenario": "tutorial", "exercise": "x/y"}\n'
    assert "no such exercise" == grade_session("a", unknown).remark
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
def test_a_head_that_says_more_than_the_true_one_gets_nothing(task: str, name: str) -> None:
    session = get_exercise(task).setup.create_session("en", task)
    head, *rest = session.dumps().splitlines()
    forged = json.dumps({**json.loads(head), name: FORGED[name]})
    assert "it does not begin where the exercise begins" == grade_session("a", "\n".join([forged, *rest])).remark


def test_a_whole_configuration_in_the_head_is_not_the_learners_work() -> None:
    built = get_exercise("exam/build").setup.create_session("en", "exam/build")
    for each in cases()["exam/build"].right:
        built.apply(each)
    found = built.cib()
    assert found is not None
    head = json.dumps({**built.header, "cib": found.text()})
    assert (False, 0) == ((one := grade_session("a", head)).done, one.points)


@pytest.mark.parametrize("lang", ["xx", [], {"a": 1}, None])
def test_an_odd_language_changes_no_grade(lang: object) -> None:
    head, *rest = solved().splitlines()
    assert grade_session("a", "\n".join([json.dumps({**json.loads(head), "lang": lang}), *rest])).points == 100


def test_the_exam_of_another_number_gets_nothing() -> None:
    text = get_exercise("exam/maintain", 7).setup.create_session("en", "exam/maintain").dumps()
    assert grade_session("a", text).remark == "begun with another number of the exam than 1"
    assert grade_session("a", text, exam=7).remark == ""


def test_what_is_so_at_the_start_earns_no_points() -> None:
    session = get_exercise("exam/maintain").setup.create_session("en", "exam/maintain")
    session.wait(1)
    found = grade_session("a", session.dumps())
    assert (found.goals_met > 0, found.points) == (True, 0)


def test_the_piece_of_a_line_that_a_killed_kernel_left_is_dropped() -> None:
    assert grade_session("a", solved() + '{"at": "node1", "ru').points == 100


def test_the_same_work_has_the_same_mark_however_long_it_took() -> None:
    session = get_exercise(NAME).setup.create_session("ja", NAME)
    assert grade_session("a", session.dumps()).fingerprint == ""
    for each in cases()[NAME].right:
        session.wait(3)
        session.apply(each)
    assert grade_session("a", session.dumps()).fingerprint == grade_session("b", solved()).fingerprint != ""


def test_a_task_that_begins_with_all_goals_met_gives_no_points_for_losing_one(monkeypatch: pytest.MonkeyPatch) -> None:
    words = Message("leave it alone")
    task = TaskExercise(
        "leave", words, words, goals=(TaskGoal(words, lambda session: not session.history),), misconceptions=()
    )
    monkeypatch.setattr("hasim.course.grading.autograde.load_exercises", lambda exam: {"leave": task})
    session = task.setup.create_session("en", "leave")
    session.wait(1)
    found = grade_session("a", session.dumps())
    assert (found.remark, found.done, found.points) == ("", False, 0)
