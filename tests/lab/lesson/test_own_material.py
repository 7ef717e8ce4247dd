"""Tests for instructor-written exercises and demos in the notebook."""

from pathlib import Path

import pytest

from hasim.course import ClusterQuestion, ExerciseError, Question, Task, grade_session
from hasim.lab import demo, exercise
from hasim.lab.autosave_folder import ENV_VARIABLE
from hasim.session import Session, SessionError


def test_work_is_saved_restored_and_graded(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv(ENV_VARIABLE, str(tmp_path))
    monkeypatch.setattr("hasim.lab.model.autosave._boards_per_cell", boards := {})
    start = Session("tutorial")
    start.standby("node2")
    goal = TaskGoal("node2 がオンライン", lambda s: s.view().nodes["node2"] == "online")
    task = Task("授業/復帰", "復帰", "node2 を戻してください。", [goal], setup=start)
    panel = exercise(task, lang="ja")
    assert panel.check().done is False
    panel.session.online("node2")
    assert panel.check().done
    (path,) = tmp_path.glob("*.hasim.jsonl")
    assert grade_session("a", path.read_text(encoding="utf-8"), exercises=[task]).points == 100
    boards.clear()
    assert exercise(task, lang="ja").check().done


def test_authoring_errors_are_not_shown_as_learner_failures() -> None:
    with pytest.raises(ExerciseError, match="'htpd'"):
        exercise(Task("mine/a", "A", "", [TaskGoal("runs", lambda s: s.running()["htpd"])]))
    with pytest.raises(ExerciseError, match="scores/home"):
        exercise(Task("scores/home", "A", "", [TaskGoal("runs", lambda s: False)]))
    goal = TaskGoal("runs", lambda s: s.history and s.running()["apache"])
    panel = exercise(Task("mine/a", "A", "", [goal]), lang="en")
    panel.session.wait(1)
    panel.card.click("check")
    assert (panel.result, "instructor" in panel.card.html, "apache" in panel.card.html) == (None, True, True)


def test_quiz_offers_the_choices_of_its_question() -> None:
    inputs = [{"at": "node1", "run": "crm resource stop httpd"}, {"settle": True}]
    panel = exercise(Question("mine/quiz", "Quiz", "How long?", inputs, ClusterQuestion("downtime")), lang="en")
    panel.card.click(next(key for key, action in panel.card.actions.items() if action.label == "until manual recovery"))
    assert panel.check().done


def test_demo_plays_a_list_of_steps() -> None:
    start = Session("tutorial")
    board = demo([{"note": "電源を切ります。", "fault": "power-off", "node": "node1"}], session=start, lang="en")
    board.controller.lecture.next_scene()
    assert board.controller.lecture.note == {"en": "電源を切ります。"}
    assert (board.session.running()["httpd"], start.history) == (["node2"], ())


def test_demo_plays_a_saved_session_without_notes(tmp_path: Path) -> None:
    session = Session("tutorial")
    session.standby("node1")
    session.save(tmp_path / "mine.jsonl")
    board = demo(tmp_path / "mine.jsonl")
    assert board.session.running()["httpd"] == ["node1"]
    board.controller.lecture.next_scene()
    assert board.session.running()["httpd"] == ["node2"]


def test_invalid_demo_is_rejected(tmp_path: Path) -> None:
    (path := tmp_path / "mine.jsonl").write_text(Session("tutorial").dumps() + "[1]\n", encoding="utf-8")
    with pytest.raises(SessionError, match="step 1: a step must be an object"):
        demo(path)
    with pytest.raises(SessionError, match=r"step 2: .*'nod1'"):
        demo([{"at": "node1", "run": "ls"}, {"fault": "power-off", "node": "nod1"}])
    with pytest.raises(TypeError, match="list of dict"):
        demo(["crm_mon -1"])  # type: ignore[list-item]
    with pytest.raises(FileNotFoundError):
        demo("missing.jsonl")
    with pytest.raises(ValueError, match="list of steps"):
        demo("01-failover", session=Session("tutorial"))
