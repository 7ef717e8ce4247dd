"""Tests that the exercise panel shows goals and hints without revealing the solution."""

import random
import re
from dataclasses import replace
from pathlib import Path

import pytest

from hasim.course import Question, get_exercise, grade_session
from hasim.course.lessons.selections import list_incident_ids
from hasim.export.report import render_report
from hasim.i18n import translate
from hasim.lab import incident
from hasim.lab.lesson.exercise import exercise
from hasim.lab.lesson.exercise_panel import ExercisePanel
from hasim.lab.lesson.recorded_attempts import get_first_answer, identify_attempt
from hasim.lab.lesson.saved_result import parse_result
from hasim.lab.model import autosave
from hasim.lab.model.branches import BranchSet
from hasim.lab.panels.events import iter_event_rows
from hasim.lab.panels.history import render_history
from hasim.lab.panels.terminal import TerminalPanel
from hasim.lab.record import RECORD
from hasim.lab.widgets.equivalent_commands import find_last_equivalents
from tests.support.exercise_cases import list_solution, revise_activity, typed

pytestmark = pytest.mark.slow


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(("lang", "hint"), [("en", "but a cleanup does"), ("ja", "クリーンアップが必要")])
def test_task_shows_goals_and_hint(lang: str, hint: str) -> None:
    panel = exercise("failover/bring-back", lang=lang)
    assert (panel.card.html.count("○"), "check" in panel.card.actions) == (5, False)
    panel.board.controller.wait(1)
    assert [panel.card.html.count(mark) for mark in "○✘"] == [2, 0]
    assert hint not in panel.card.html
    panel.card.click("next_hint")
    assert hint in panel.card.html
    for entry in list_solution("failover/bring-back"):
        panel.session.apply(entry)
    panel.board.controller.refresh()
    assert RECORD.get_attempt(identify_attempt(panel.exercise))
    assert list(panel.card.actions) == ["restart"]


def test_show_me_earns_nothing_and_is_reported(folder: Path) -> None:
    panel = cell("failover/bring-back")
    panel.board.cleanup("httpd")
    world = panel.session.world
    panel.card.click("show")
    assert panel.session.running()["httpd"] == ["node1"]
    (file,) = folder.glob("*.hasim.jsonl")
    assert not grade_session("", file.read_text(encoding="utf-8")).done
    panel.board.controller.fork_branch("mine")
    assert not panel.check()
    assert (panel.session.world, RECORD.get_attempt(identify_attempt(panel.exercise))) == (world, "")
    panel.restart()
    for entry in list_solution("failover/bring-back"):
        panel.session.apply(entry)
    panel.check()
    assert grade_session("", RECORD.get_attempt(identify_attempt(panel.exercise))).uses_solution


@pytest.mark.parametrize("name", list_incident_ids())
@pytest.mark.exhaustive(sample=1)
def test_board_does_not_reveal_setup(name: str) -> None:
    board = incident(name, seed=0, lang="en").board
    session = board.session
    for key in ("terminal", "events", "inputs"):
        board.view.panels.open(key)
    panes = TerminalPanel(board.controller, "en").panes
    assert [pane.state["history"] for pane in panes] == [[], []]
    # The diagram also shows that a node is off.
    assert [line for pane in panes for line in pane.text.splitlines() if "is not running" not in line] == []
    assert list(iter_event_rows(session)) == []
    assert find_last_equivalents(session) == ()
    assert "crm " not in render_history(session, "en")
    assert "crm " not in render_report(session, "en").partition('<section id="file"')[0]
    start = session.world
    for back in (
        board.undo,
        lambda: board.controller.seek(-1),
    ):
        back()
        assert board.session.world is start


def test_restart_restores_initial_state() -> None:
    panel = exercise("failover/bring-back", lang="en")
    start = panel.session.world
    panel.session.run("node1", "crm node standby node2")
    panel.restart()
    assert panel.session.world is start
    assert "✘" not in panel.card.html


def test_quiz_stores_answer_and_plays_inputs() -> None:
    panel = exercise("failover/one-more", lang="en")
    panel.check()
    assert not panel.card.actions["check"].callback
    panel.select("node2")
    assert '"answer": "node2"' in panel.session.dumps()
    assert panel.check().done is False
    assert "Hint: " in panel.card.html
    panel.select("nowhere")
    panel.play()
    assert panel.check().done is True
    assert [] == panel.session.running()["httpd"]


def test_unknown_exercise_lists_valid_ids() -> None:
    with pytest.raises(KeyError, match="failover/bring-back"):
        exercise("no/such", lang="en")


def test_exception_is_shown_in_result_area(monkeypatch: pytest.MonkeyPatch) -> None:
    panel = exercise("failover/bring-back", lang="en")
    monkeypatch.setattr(panel, "_evaluate", None)
    panel.card.click("next_hint")
    assert "TypeError" in panel.card.html


def test_hints_can_be_disabled() -> None:
    panel = exercise("failover/bring-back", lang="en", hints=False)
    verdict = panel.check()
    assert verdict.hint
    assert verdict.hint not in panel.card.html
    assert list(panel.card.actions) == ["check", "restart"]
    assert "not met" in panel.card.html


def test_exam_number_is_saved() -> None:
    one, two = (exercise("exam/build", lang="en", hints=False, exam=number) for number in (1, 2))
    assert one.exercise.text != two.exercise.text
    assert '"exam": 2' in two.session.dumps()


def test_quiz_answer_is_autosaved_and_graded(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("HASIM_AUTOSAVE", str(tmp_path))
    panel = exercise("failover/one-more", lang="en")
    panel.select("nowhere")
    (file,) = tmp_path.glob("*.jsonl")
    assert grade_session("hanako", file.read_text(encoding="utf-8")).done
    panel.select("node2")
    assert "restarted-in-place" == grade_session("hanako", file.read_text(encoding="utf-8")).misconception


@pytest.fixture
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("HASIM_AUTOSAVE", str(tmp_path))
    return tmp_path


def cell(name: str, lang: str = "en") -> ExercisePanel:
    """Simulate running an exercise's cell."""
    autosave._boards_per_cell.clear()
    return exercise(name, lang=lang)


@pytest.mark.parametrize(("tools", "command"), [("crm", "crm resource"), ("pcs", "pcs resource")])
def test_feedback_quotes_a_quiz_in_its_edition(
    folder: Path, monkeypatch: pytest.MonkeyPatch, tools: str, command: str
) -> None:
    monkeypatch.setenv("HASIM_TOOLS", tools)
    panel = cell("failover/one-more")
    panel.select("node2")
    panel.check()
    monkeypatch.delenv("HASIM_TOOLS")  # The instructor's computer does not know the edition.
    for text in (panel.session.dumps(), RECORD.get_attempt(identify_attempt(panel.exercise))):
        assert command in grade_session("hanako", text).question


@pytest.mark.parametrize("is_connected", [True, False])
def test_each_exam_number_keeps_its_own_work(folder: Path, monkeypatch: pytest.MonkeyPatch, is_connected: bool) -> None:
    def open_task(number: int) -> ExercisePanel:
        autosave._boards_per_cell.clear()
        panel = exercise("exam/build", lang="en", hints=False, exam=number)
        assert f"Exam number {number}<" in panel.card.html
        assert panel.session.replay.header["exam"] == number
        return panel

    monkeypatch.setattr(autosave, "get_cell_id", lambda: "task-1")
    monkeypatch.setattr(RECORD, "is_connected", is_connected)
    for number in (7, 4711, 1):
        open_task(number).session.run("node1", f"echo {number}")
    for number in (7, 4711, 1):
        assert re.findall(r"echo (\d+)", open_task(number).session.dumps()) == [str(number)]


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(
    ("lang", "notice"), [("en", "previous work has been restored"), ("ja", "前回の作業内容を復元")]
)
def test_rerun_restores_task(folder: Path, lang: str, notice: str) -> None:
    name = "failover/bring-back"
    panel = cell(name, lang)
    assert notice not in panel.card.html
    for entry in list_solution(name):
        panel.session.apply(entry)
    solved = panel.check()
    assert solved.done
    again = cell(name, lang)
    assert (again.result, again.session.world) == (solved, panel.session.world)
    assert notice in again.card.html
    again.restart()
    assert again.session.world == again.session.replay.initial_world
    restarted = cell(name, lang)
    assert (restarted.result, restarted.session.history) == (None, ())
    assert len(list(folder.glob("*.hasim.jsonl"))) == 1


def test_rerun_shows_the_card_as_it_was(folder: Path) -> None:
    panel = cell("together/apart")
    panel.session.run("node1", "crm resource unmanage dns1")
    result = panel.check()
    panel.session.wait(1)
    again = cell("together/apart")
    assert again.result == replace(result, trial=())
    assert again._render_goals() == panel._render_goals()
    assert "Hint: " not in panel.card.html + again.card.html
    again.session.run("node1", "crm resource manage dns1")
    again.board.controller.refresh()
    check_card_comes_back(again)
    panel = cell("together/apart")
    panel.show_hint()
    panel = check_card_comes_back(panel)
    panel.board.undo()
    panel.board.standby("node1")  # The checked inputs are no longer in the history.
    check_card_comes_back(panel)


def check_card_comes_back(panel: ExercisePanel) -> ExercisePanel:
    def describe(each: ExercisePanel) -> object:
        buttons = {key: action.callback is not None for key, action in each.card.actions.items()}
        return each._render_goals(), each._render_hints(), each._render_verdict(), buttons

    before = describe(panel)
    again = cell(panel.exercise.name)
    assert describe(again) == before
    return again


def test_rerun_during_a_trial_returns_to_the_cluster_and_its_last_result(folder: Path) -> None:
    panel = cell("together/apart")
    panel.check()
    for entry in (*list_solution("together/apart"), *typed("node1", "systemctl disable pacemaker")):
        panel.session.apply(entry)
    result, world = panel.check(), panel.session.world
    panel.card.click("watch")
    again = cell("together/apart")
    assert (again.result, again.session.world) == (replace(result, trial=()), world)
    assert "restart" in again.card.actions
    assert "branch" not in str(again.board.controller.outcome)


def test_rerun_restores_quiz_answer_and_result(folder: Path) -> None:
    panel = cell("failover/one-more")
    panel.select("node2")
    unchecked = cell("failover/one-more")
    assert (unchecked.answer, unchecked.result) == ("node2", None)
    assert unchecked.card.actions["choice:node2"].is_selected
    wrong = unchecked.check()
    checked = cell("failover/one-more")
    assert (checked.answer, checked.result) == ("node2", wrong)
    checked.select("nowhere")
    assert cell("failover/one-more").result is None


def test_passed_attempt_survives_undo_start_over_and_new_kernel(folder: Path) -> None:
    name, passed = "failover/bring-back", "You have passed this exercise"
    panel = cell(name)
    panel.check()
    assert passed not in panel.card.html
    for entry in list_solution(name):
        panel.session.apply(entry)
    panel.check()
    panel.board.controller.seek(1)
    assert not panel.check().done
    panel.restart()
    assert passed in panel.card.html
    RECORD.reset()
    assert passed in cell(name).card.html
    assert grade_session("", RECORD.get_attempt(identify_attempt(panel.exercise))).points == 100


def grade_kept_attempts(name: str, exam: int = 1) -> list[float]:
    return [grade_session("", RECORD.get_attempt(key), exam=exam).points for key in RECORD.list_attempts(name)]


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("seed", range(6))
@pytest.mark.parametrize("hints", [True, False])  # With hints, this task is checked after every change.
def test_only_the_best_checked_attempt_is_kept(folder: Path, hints: bool, seed: int) -> None:
    name, rng = "failover/bring-back", random.Random(seed)
    lines = ["crm resource cleanup httpd", "crm node standby node2", "crm node online node2", "crm resource stop web"]
    panel, best = exercise(name, lang="en", hints=hints), 0.0
    for action in rng.choices([*lines, "undo", "restart", "new kernel"], weights=[4, 3, 3, 1, 1, 1, 1], k=10):
        if action == "new kernel":
            RECORD.reset()
            autosave._boards_per_cell.clear()
            panel = exercise(name, lang="en", hints=hints)
        elif action == "restart":
            panel.restart()
        elif action == "undo":
            panel.board.controller.seek(max(len(panel.session.history) - 2, 0))
        else:
            for entry in typed("node1", action):
                panel.session.apply(entry)
            panel.board.controller.refresh()
        if not hints:
            panel.check()
        points = grade_session("", panel.session.dumps()).points
        best = max(best, points)
        assert grade_kept_attempts(name) in ([[best]] if best else [[0], []]), action
        if best < 100:
            note = translate("exercise.better_kept", "en", percentage=f"{best:g}")
            assert (note in panel.card.html) == (points < best), action


def test_card_says_that_a_better_attempt_counts(folder: Path) -> None:
    note = translate("exercise.better_kept", "en", percentage=87)
    panel = open_harmed_exam_task()
    assert note not in panel.card.html
    panel.restart()
    assert note in panel.card.html
    panel.check()
    assert note in panel.card.html
    for entry in get_exercise("exam/protect", 4711).list_solution():
        panel.session.apply(entry)
    assert panel.check()
    assert note not in panel.card.html


def open_harmed_exam_task() -> ExercisePanel:
    autosave._boards_per_cell.clear()
    panel = exercise("exam/protect", lang="en", exam=4711, hints=False)
    if not panel.session.history:
        harm = typed(panel.session.nodes[0], "crm configure property startup-fencing=false")
        for entry in (*get_exercise("exam/protect", 4711).list_solution(), *harm):
            panel.session.apply(entry)
        panel.check()
    return panel


def test_exam_card_names_the_harm_and_keeps_the_points_after_start_over(folder: Path) -> None:
    assert "startup-fencing" in open_harmed_exam_task().card.html
    RECORD.reset()
    panel = open_harmed_exam_task()
    assert "startup-fencing" in panel.card.html
    panel.restart()
    panel.session.run(panel.session.nodes[0], "crm_mon -1")
    panel.check()
    assert translate("exercise.passed", "en") not in panel.card.html
    assert grade_kept_attempts("exam/protect", 4711) == [87]


def test_exported_exercise_shows_passed_solution_after_start_over() -> None:
    panel = exercise("failover/bring-back", lang="en")
    assert "Not checked yet" in panel.card.copy._html
    panel.session.write("node1", "/root/notes", "<plan>")
    panel.session.fault("host-down", host="192.168.0.1")
    panel.session.fault("host-up", host="192.168.0.1")
    for entry in list_solution("failover/bring-back"):
        panel.session.apply(entry)
    assert panel.check().done
    panel.restart()
    for expected in (
        "You have passed",
        "# crm resource cleanup",
        "/root/notes\n    &lt;plan",
        "(bring up 192.168.0.1)",
    ):
        assert expected in panel.card.copy._html


def test_each_exam_number_has_its_own_attempt() -> None:
    assert identify_attempt(get_exercise("exam/build", 1)) != identify_attempt(get_exercise("exam/build", 2))


def test_first_checked_answer_counts_in_record_and_session_file(folder: Path) -> None:
    for answer in ("node2", "nowhere"):
        RECORD.reset()
        panel = cell("failover/one-more")
        panel.restart()
        panel.select(answer)
        panel.check()
    assert "Correct." in panel.card.html
    assert "Your first answer (node2)" in panel.card.html
    for text in (panel.session.dumps(), RECORD.get_attempt(identify_attempt(panel.exercise))):
        assert grade_session("", text).misconception == "restarted-in-place"


def test_simulate_requires_a_checked_answer() -> None:
    panel = exercise("failover/one-more", lang="en")
    panel.card.click("choice:node1")
    assert not panel.session.history
    panel.card.click("check")
    assert (get_first_answer(panel.exercise), panel.session.running()["httpd"]) == ("node1", [])


def test_incomplete_replay_clears_result(folder: Path) -> None:
    panel = cell("failover/bring-back")
    for entry in list_solution("failover/bring-back"):
        panel.session.apply(entry)
    panel.check()
    (file,) = folder.glob("*.hasim.jsonl")
    head, *rest = file.read_text(encoding="utf-8").splitlines()
    file.write_text("\n".join([head, *rest[:-2], '{"wait": "long"}', ""]), encoding="utf-8")
    assert "verdict" not in cell("failover/bring-back").session.replay.header


@pytest.mark.parametrize("saved", [None, "done", [], {}, {"marks": [1]}, {"marks": [["a", True]]}])
def test_invalid_saved_result_is_ignored(saved: object) -> None:
    assert parse_result(saved) is None


def test_return_from_a_resumed_trial_shows_the_learners_cluster() -> None:
    panel = exercise("failover/bring-back", lang="en")
    session, controller = panel.session, panel.board.controller
    # A resumed Board lists the displayed branch first.
    sessions = {"test copy": session.fork("test copy"), controller.branches.name: session}
    controller.replace_branches(BranchSet.from_sessions(sessions, "test copy", "en"))
    assert panel.session is not session
    panel.leave_trial()
    assert panel.session is session
    assert "test copy" not in controller.branches.names


def test_failed_trial_plays_on_a_temporary_branch() -> None:
    panel = exercise("failover/bring-back", lang="en")
    session, branches = panel.session, panel.board.controller.branches
    for entry in (*list_solution("failover/bring-back"), *typed("node1", "pcs resource op remove httpd monitor")):
        session.apply(entry)
    world = session.world
    assert "watch" not in panel.card.actions
    panel.check()

    panel.card.click("watch")
    assert (branches.name, panel.session.running()["httpd"]) == ("test copy", [])
    assert list(panel.card.actions) == ["return"]
    panel.board.controller.cleanup("httpd")
    assert "changes to it are discarded" in panel.board.view._note.value

    panel.card.click("return")
    assert not panel.board.view._note.value
    assert (panel.session, session.world, len(branches.names)) == (session, world, 1)
    assert "return" not in panel.card.actions

    panel.watch_trial()
    assert "No recurring monitor" in panel.check().hint
    assert panel.session is session


@pytest.mark.parametrize(("lang", "label"), [("en", "node1 and node2"), ("ja", "node1 と node2")])
def test_choice_of_several_nodes_is_formatted_as_a_list(lang: str, label: str) -> None:
    quiz = get_exercise("screens/truth")
    assert isinstance(quiz, Question)
    assert quiz.format_choice("node1,node2", lang) == label


def test_work_survives_revised_setup(folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(autosave, "get_cell_id", lambda: "exercise")
    name = "failover/bring-back"
    panel = cell(name)
    panel.show_hint()
    for entry in list_solution(name):
        panel.session.apply(entry)
    assert panel.check()
    revise_activity(name, setup={"inputs": "crm node standby node1"})
    again = cell(name)
    assert "has changed since" in again.card.html
    grade = grade_session("", again.session.dumps())
    assert (grade.points, grade.hints) == (100, 1)
    again.restart()
    assert again.session.replay.header["revision"] == get_exercise(name).setup.revision
    assert translate("exercise.passed", "en") in again.card.html


def test_result_is_shown_only_for_the_goals_that_were_checked(folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(autosave, "get_cell_id", lambda: "exercise")
    name = "failover/bring-back"
    panel = cell(name)
    for entry in list_solution(name):
        panel.session.apply(entry)
    assert panel.check()
    assert cell(name).result
    revise_activity(name, goals={"property": {"batch-limit": 5}})
    again = cell(name)
    assert not again.result
    assert grade_session("", again.session.dumps()).points == 100
    again.session.run("node1", "crm configure property batch-limit=5")
    assert again.check()
    assert cell(name).result


def test_first_answer_stays_with_its_revision(folder: Path) -> None:
    name = "failover/one-more"
    panel = cell(name)
    panel.select("nowhere")
    panel.check()
    revise_activity(name, inputs="true")
    again = cell(name)
    assert again.check()
    assert grade_session("", again.session.dumps()).points == 20


def test_playing_a_quiz_does_not_log_a_jump_in_the_history() -> None:
    panel = exercise("failover/one-more", lang="en")
    panel.play()
    assert not panel.board.controller.outcome.lines


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(("lang", "reason"), [("en", "removes constraints, not fail counts"), ("ja", "制約だけで")])
def test_correct_answer_is_explained_and_opens_what_if(lang: str, reason: str) -> None:
    panel = exercise("failover/one-more", lang=lang)
    for answer, is_correct in (("node1", False), ("nowhere", True), ("node2", False)):
        panel.card.click(f"choice:{answer}")
        assert reason not in panel.card.html
        assert panel.board.controller.what_if_obstacle
        panel.card.click("check")
        assert (reason in panel.card.html) == is_correct
        assert bool(panel.board.controller.what_if_obstacle) != is_correct


@pytest.mark.parametrize("hints", [True, False])
def test_what_if_is_available_after_a_pass_except_in_a_test(hints: bool) -> None:
    panel = exercise("failover/bring-back", lang="en", hints=hints)
    assert panel.board.controller.what_if_obstacle
    for entry in list_solution("failover/bring-back"):
        panel.session.apply(entry)
    assert panel.check()
    panel.board.controller.toggle_what_if()
    assert panel.board.controller.what_if_open == hints
    panel.restart()
    assert panel.board.controller.what_if_obstacle
    assert not panel.board.controller.what_if_open


@pytest.mark.exhaustive
def test_adopted_alternative_affects_neither_the_grade_nor_the_next_attempt(folder: Path) -> None:
    panel = cell("failover/bring-back")
    for entry in list_solution("failover/bring-back"):
        panel.session.apply(entry)
    assert panel.check()
    assert not cell("failover/bring-back").board.controller.what_if_obstacle
    panel = cell("failover/bring-back")
    panel.board.controller.adopt(panel.session.what_if(node_count=3).alternative)
    assert grade_session("", RECORD.get_attempt(identify_attempt(panel.exercise))).done
    panel.card.click("restart")
    assert panel.exercise.setup.is_origin_of(panel.session)


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("name", ["clones/rejoin", "links/one-left"])
def test_removed_exercise_still_opens_in_a_saved_notebook(name: str) -> None:
    panel = exercise(name, lang="en")
    if isinstance(panel.exercise, Question):
        panel.select(panel.exercise.solve())
    else:
        for entry in panel.exercise.list_solution():
            panel.session.apply(entry)
    assert panel.check()
    assert grade_session("", RECORD.get_attempt(identify_attempt(panel.exercise))).done
