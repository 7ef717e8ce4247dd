"""Tests for the incident panels and the Board's investigation mode."""

from collections.abc import Callable
from datetime import date, timedelta
from pathlib import Path
from typing import Any

import pytest

from hasim.course import TaskAttempt, grade_session
from hasim.course.activities.incidents import HINT_STAGES
from hasim.course.learner.spaced_repetition import PracticeAttempt, read_attempts, recommend_exercise, record_attempt
from hasim.course.lessons.selections import list_incident_ids
from hasim.export.markdown import render_markdown
from hasim.lab import exercise, incident, on_call, practice
from hasim.lab.dock import DOCK
from hasim.lab.lesson.incident import IncidentPanel
from hasim.lab.lesson.recorded_attempts import identify_attempt
from hasim.lab.magics import shell
from hasim.lab.model import autosave
from hasim.lab.panels.shortcuts import HANDLED_KEYS
from hasim.lab.record import RECORD
from hasim.replay.log.steps import _clear_shell_histories
from tests.lab.board_inspection import get_widget_states
from tests.lab.card_layout import find_problems
from tests.lab.lab_page import LabPage
from tests.lab.terminal_pane import PaneDriver
from tests.support.exercise_cases import define_activity, revise_activity

pytestmark = pytest.mark.slow

NAME = "incidents/no-failover"


@pytest.fixture
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("HASIM_AUTOSAVE", str(tmp_path))
    seeds = iter(range(5, 100, 5))
    monkeypatch.setattr("hasim.lab.lesson.incident.randbelow", lambda _: next(seeds))
    return tmp_path


def run_cell(function: Callable[..., object], *args: Any, **options: Any) -> IncidentPanel:
    autosave._boards_per_cell.clear()
    panel = function(*args, lang="en", **options)
    assert isinstance(panel, IncidentPanel)
    return panel


def solve(panel: IncidentPanel) -> None:
    TaskAttempt(panel.exercise, panel.session).solve()
    assert panel.check()


def test_investigation_reveals_nothing(capsys: pytest.CaptureFixture[str]) -> None:
    panel = incident(NAME, seed=0)
    view, values = panel.board.view, panel.exercise.values
    shell.post_run_cell()
    capsys.readouterr()
    shell.pre_run_cell()
    shell.on(values["home"], "crm resource cleanup >/dev/null")
    shell.post_run_cell()
    assert len(capsys.readouterr().out.splitlines()) == 1
    before = get_widget_states(panel.board)
    assert values["group"] not in "".join(before)
    for key in HANDLED_KEYS:
        view._handle_input({"key": key})
    view._handle_input({"selection": "overflow", "item": "next"})
    panel.session.fault("unplug", node=values["home"])
    panel.board.controller.refresh()
    assert get_widget_states(panel.board) == before
    assert not view.controller.panel, "the card already has a terminal"


def test_investigation_has_power_time_and_undo() -> None:
    panel = incident(NAME, seed=0)
    node, power_on, power_off, wait, undo, terminal = panel.board.view.toolbar.widget.children
    terminal.click()
    assert panel.board.controller.terminal_open
    panel.session.run(node.value, "crm configure property stonith-action=off")
    start = panel.session.time
    wait.click()
    assert panel.session.time == pytest.approx(start + 60)
    for button, is_off in ((power_on, False), (power_off, True), (power_on, False), (undo, True)):
        button.click()
        assert (panel.session.world.machines[node.value].power == "off") == is_off


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("tools", ["crm", "pcs"])
def test_hints_come_in_stages(tools: str, folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("HASIM_TOOLS", tools)
    panel = run_cell(incident, NAME)
    for stage in HINT_STAGES:
        text = render_markdown(panel._format_hint(stage))
        assert text not in panel.card.html
        panel.show_hint()
        assert text in panel.card.html
        assert panel.board.controller.investigating == (stage in ("look", "notice"))
        # Only the last hint lists the commands of the sample solution.
        assert ("viewed the sample solution" in panel.card.html) == (stage == "fix")
    assert f"# {tools} resource clear" in panel.card.html
    solve(panel)
    assert [attempt.status for attempt in read_attempts(folder)] == ["failed", "helped"]


def test_goals_are_shown_before_the_first_check() -> None:
    assert "the service is available" in incident(NAME, seed=0, lang="en").card.html


@pytest.mark.slow
def test_card_says_what_remains_of_a_repair() -> None:
    panel = incident("incidents/node-stays-offline", seed=0)
    values = panel.exercise.values
    panel.session.run(values["home"], f"scp /etc/corosync/authkey {values['peer']}:/etc/corosync/")
    result = panel.check()
    assert "has not been restarted" in panel._observations[-1]
    assert not result.trial


def test_without_hints_investigation_never_ends() -> None:
    panel = incident(NAME, seed=0, hints=False)
    panel.show_hint()
    solve(panel)
    assert (panel.get_debrief(), panel.board.controller.investigating) == ("", True)
    assert exercise("exam/build", hints=False).board.controller.investigating


def test_watch_is_offered_only_after_repair() -> None:
    panel = incident(NAME, seed=0)
    panel.board.cleanup(panel.exercise.values["server"])
    assert panel.exercise.evaluate(panel.session).trial
    assert not panel.check().trial
    TaskAttempt(panel.exercise, panel.session).solve()
    values = panel.exercise.values
    panel.session.run(values["home"], f"crm resource param {values['fence']} set password wrong")
    assert panel.check().trial
    panel.watch_trial()
    assert not panel.board.controller.investigating
    panel.leave_trial()
    assert panel.board.controller.investigating


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("is_restoring", [False, True])
def test_rerun_resumes_variant_and_hints(is_restoring: bool, folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(type(DOCK), "resuming", is_restoring)
    run_cell(incident, NAME).open_new_session()
    run_cell(incident, NAME).show_hint()
    again = run_cell(incident, NAME)
    assert (again.exercise.seed, again.session.replay.header["seed"], again.hint_count) == (6, 6, 1)
    fixed = run_cell(incident, NAME, seed=2)
    assert (fixed.session.replay.header["seed"], fixed.hint_count) == (2, 0)


def test_edited_file_starts_new_attempt(folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("HASIM_PREDICT", "off")
    for signal in ("-9", "-KILL"):
        name = define_activity("mine/night", title="Night", text="Down.", trigger=f"pkill {signal} httpd", solution="")
        panel = run_cell(incident, name)
        assert (panel.exercise.seed, panel.hint_count) == (0, 0)
        panel.show_hint()


def test_debrief_and_replay_preserve_attempt(folder: Path) -> None:
    panel = run_cell(incident, NAME)
    broken = panel.session.world
    solve(panel)
    repaired = panel.session.world
    assert grade_session("", RECORD.get_attempt(identify_attempt(panel.exercise))).done
    for text in ("never cleared", "fail-count=3", "crm resource clear", ": 0 s", "](06-"):
        assert text in panel.get_debrief()
    panel.replay_history()
    assert all(panel.session.running().values())
    for text in ("Before", "During", "During", "During"):
        panel.session.run(panel.session.nodes[0], "crm node standby")
        panel.replay_next_step()
        assert text in panel.card.html
    assert not panel.card.actions["next_step"].callback
    assert _clear_shell_histories(panel.session.world) == broken
    again = run_cell(incident, NAME)
    assert again.session.world == repaired
    assert again.get_debrief() == panel.get_debrief()
    again.restart()
    assert (again.get_debrief(), again.board.controller.investigating) == ("", True)


@pytest.mark.parametrize(
    ("log", "expected"),
    [
        ("", "a"),
        ("a+", "b"),
        ("a-", "d"),
        ("a?", "d"),
        ("a- a+", "b"),
        ("a? d+", "b"),
        ("a? d+ b+", "a"),
        ("b+ a+ c+ d+ x-", "b"),
    ],
)
def test_recommendation_follows_misses(log: str, expected: str) -> None:
    attempts = [PracticeAttempt(item[0], date(2026, 3, 2), item[1] != "-", item[1] == "?") for item in log.split()]
    assert recommend_exercise({"a": "quorum", "b": "storage", "c": "fencing", "d": "quorum"}, attempts) == expected


def test_on_call_opens_any_incident_and_shows_progress(folder: Path) -> None:
    panel = on_call(lang="en")
    assert panel.table.html.count("<button") == len(list_incident_ids())
    panel.table.handle_message({"value": NAME})
    solve(panel)
    assert panel.table.html.count("✔ Solved") == 1
    again = run_cell(on_call)
    assert (again.exercise.name, again.result) == (NAME, panel.result)


def test_practice_reviews_incident_in_new_variant(folder: Path) -> None:
    record_attempt(folder, PracticeAttempt(NAME, date.today(), False))
    later = date.today() + timedelta(60)
    first = run_cell(practice, today=later)
    first.check()
    second = run_cell(practice, today=later)
    assert (second.exercise.name, second.exercise.seed, second.result) == (NAME, first.exercise.seed + 1, None)


@pytest.mark.browser
def test_repair_in_terminal_leads_to_debrief(lab_page: LabPage) -> None:
    page, terminal = lab_page.page, PaneDriver(lab_page.page, within=".hasim-terminal-slot")
    page.set_viewport_size({"width": 1366, "height": 680})
    lab_page.open_lab(f"from hasim.lab import incident\nincident({NAME!r}, seed=0)")
    page.click(".hasim-exercise-next_hint")
    lab_page.wait_for_text(".jp-OutputArea", "Where to look:")
    page.click(".hasim-exercise-check")
    page.wait_for_selector(".hasim-card-verdict > *")
    page.click(".hasim-terminal-link")
    terminal.root.locator(".hasim-terminal-input:focus").wait_for(state="attached")
    assert terminal.root.bounding_box()["height"] > 480
    assert page.locator(".hasim-terminal").count() == 1
    assert find_problems(page.locator(".hasim-live .hasim-card")) == []
    for entry in incident(NAME, seed=0).exercise.variant["solution"]["crm"]:
        terminal.run(entry)
    assert page.locator(".hasim-diagram, .hasim-plot").count() == 0
    terminal.run("echo kept")
    for _ in ("notice", "cause"):
        page.locator(".hasim-exercise-next_hint").dispatch_event("click")
    PaneDriver(page, within=".hasim-card").wait_for_text("echo kept")
    page.click(".hasim-exercise-check")
    lab_page.wait_for_text(".jp-OutputArea", "fail-count=3")
    lab_page.wait_for_board()


def test_attempt_resumes_after_values_change(folder: Path) -> None:
    panel = run_cell(incident, NAME)
    panel.show_hint()
    revise_activity(NAME, values=panel.exercise.table["values"] | {"prefix": ["new"]})
    again = run_cell(incident, NAME)
    assert (again.session.nodes, again.hint_count) == (panel.session.nodes, 1)
    solve(again)
    assert grade_session("", again.session.dumps()).points == 100
    again.restart()
    assert again.session.nodes == ("new1", "new2")
