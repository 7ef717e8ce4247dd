"""Tests for instructor-written exercises and demos in the notebook."""

from pathlib import Path

import pytest

from hasim.course import TaskAttempt
from hasim.lab import demo, exercise, incident
from hasim.lab.autosave_folder import ENV_VARIABLE
from hasim.session import Session, SessionError
from tests.support.exercise_cases import define_activity

pytestmark = pytest.mark.slow


def test_work_is_saved_and_restored(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv(ENV_VARIABLE, str(tmp_path))
    monkeypatch.setattr("hasim.lab.model.autosave._boards_per_cell", boards := {})
    goal, setup = {"node": {"state": "online"}}, {"inputs": "crm node standby node2"}
    task = define_activity(
        "授業/復帰", title="復帰", text="node2 を戻してください。", setup=setup, goals=goal, solution=""
    )
    panel = exercise(task, lang="ja")
    assert panel.check().done is False
    panel.session.online("node2")
    assert panel.check().done
    boards.clear()
    assert exercise(task, lang="ja").check().done


def test_incident_needs_no_hints_or_evidence() -> None:
    trigger, solution = "crm resource stop {group}", "crm resource start {group}"
    panel = incident(
        define_activity("mine/down", title="Down", text="Help!", trigger=trigger, solution=solution), lang="en"
    )
    panel.card.click("next_hint")
    assert "crm resource start" not in panel.card.html
    panel.show_hint()
    assert "crm resource start" in panel.card.html
    assert panel.was_helped
    TaskAttempt(panel.exercise, panel.session).solve()
    assert panel.check()
    assert "Downtime" in panel.get_debrief()
    assert "evidence" not in panel.get_debrief()


def test_quiz_offers_the_choices_of_its_question() -> None:
    inputs = [{"at": "node1", "run": "crm resource stop httpd"}, {"settle": True}]
    panel = exercise(
        define_activity("mine/quiz", title="Quiz", text="How long?", inputs=inputs, ask="downtime"), lang="en"
    )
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
