"""The "Your turn" steps and the pacing of lesson 1."""

import asyncio
import os
from collections.abc import Callable, Iterator
from itertools import takewhile
from pathlib import Path
from unittest.mock import patch

import pytest

from hasim.course import ExerciseError
from hasim.course.lessons.compiled import get_lesson
from hasim.course.lessons.progress import list_cards
from hasim.course.lessons.registry import load_step
from hasim.i18n import translate
from hasim.lab import Board, kernel, your_turn
from hasim.lab.lesson import follower
from hasim.lab.lesson.step import StepPanel
from hasim.lab.magics import predict
from hasim.lab.page import skip_card
from hasim.lab.panels.terminal import TerminalPane
from hasim.lab.record import RECORD
from tests.support.exercise_cases import define_activity
from tests.support.lesson_kernel import LessonKernel, open_kernel, read_code_cells

NOTICE = "hasim-checkpoint"


@pytest.fixture
def lesson(request: pytest.FixtureRequest) -> Iterator[LessonKernel]:
    """Lesson 1 after its first kill."""
    with open_kernel(read_code_cells(getattr(request, "param", "en"), "01-failover")) as opened:
        opened.run("start", "kill-1")
        yield opened


def open_step(lesson: LessonKernel, cell_id: str) -> tuple[StepPanel, str]:
    """Run the cell of a step as a learner would, and return its panel and output."""
    spy = patch.object(StepPanel, "display", autospec=True, side_effect=StepPanel.display)
    with patch.dict(os.environ, HASIM_PREDICT="on"), spy as display:
        output = lesson.run(cell_id)
    return display.call_args.args[0], output


def type_commands(board: Board, node: str, *lines: str) -> None:
    pane = TerminalPane(board.controller, node, "en")
    for number, line in enumerate(lines):
        pane.handle_request({"id": str(number), "request": {"type": "submit", "text": line}})


OWN_SOLUTIONS: dict[str, Callable[[Board], object]] = {
    "kill-2": lambda board: board.view.toolbar._kill.click(),
    "kill-node2-2": lambda board: type_commands(board, "node2", "killall -9 httpd", "crm_mon -1", "pkill -KILL httpd"),
    "cleanup-node1": lambda board: board.view.toolbar._cleanup.click(),
    "move-force": lambda board: [board.view.toolbar._move.click() for _ in range(2)],
    "unmove": lambda board: type_commands(board, "node2", "crm_resource --clear -r web"),
}


@pytest.mark.exhaustive
@pytest.mark.slow
@pytest.mark.parametrize("lesson", ["en", "en-pcs"], indirect=True)
def test_own_solutions_complete_every_step_without_notice(lesson: LessonKernel) -> None:
    cell_ids = list(lesson.cells)
    assert [name for name in cell_ids if lesson.cells[name].startswith("your_turn")] == list(OWN_SOLUTIONS)
    for cell_id in cell_ids[2 : cell_ids.index("unmove") + 1]:
        if cell_id in OWN_SOLUTIONS:
            panel, output = open_step(lesson, cell_id)
            assert panel.status == "open"
            OWN_SOLUTIONS[cell_id](lesson.board)
            assert "Done" in panel.card.html, cell_id
        else:
            output = lesson.run(cell_id)
        assert NOTICE not in output, cell_id
    assert NOTICE not in lesson.run_source("plot-history", lesson.cells["plot-history"])


@pytest.mark.slow
@pytest.mark.parametrize(
    ("setting", "is_solved", "is_kept"),
    [
        ("property batch-limit=5", True, True),
        ("property batch-limit=5", False, False),
        ("primitive extra Dummy op monitor interval=10s", True, False),
    ],
)
def test_correct_solution_is_kept_if_lesson_works_on_it(
    lesson: LessonKernel, setting: str, is_solved: bool, is_kept: bool
) -> None:
    open_step(lesson, "kill-2")
    type_commands(lesson.board, "node1", f"crm configure {setting}", *["pkill -9 httpd"] * is_solved)
    output = lesson.run("kill-3")
    assert (NOTICE not in output) == (setting in lesson.session.dumps()) == is_kept
    assert ("Your solution was correct" in output) == (is_solved and not is_kept)


@pytest.mark.slow
def test_return_to_an_earlier_cell_does_not_blame_the_solution(lesson: LessonKernel) -> None:
    open_step(lesson, "kill-2")
    lesson.board.kill("httpd")
    lesson.run("kill-3")
    output = lesson.run("kill-3")
    assert NOTICE in output
    assert "Your solution was correct" not in output


@pytest.mark.slow
def test_card_mentions_a_change_until_it_is_committed(lesson: LessonKernel) -> None:
    panel, _ = open_step(lesson, "kill-node2-2")
    mentions = []
    for number, line in enumerate(["crm configure", "property batch-limit=5", "show", "commit"]):
        panel.card.handle_request({"id": str(number), "request": {"type": "submit", "text": line}})
        assert panel.card.content
        mentions.append("has not been committed" in panel.card.content["details"])
    assert mentions == [False, True, True, False]


@pytest.mark.slow
def test_warning_disappears_with_its_cause(lesson: LessonKernel) -> None:
    panel, _ = open_step(lesson, "kill-2")
    type_commands(lesson.board, "node1", "systemctl enable httpd", "pkill -9 httpd")
    assert (panel.status, "httpd is enabled" in panel.card.html) == ("done", True)
    type_commands(lesson.board, "node1", "systemctl disable httpd")
    assert (panel.status, "Warning" in panel.card.html) == ("done", False)


@pytest.mark.slow
def test_step_with_warning_can_be_started_over(lesson: LessonKernel) -> None:
    panel, _ = open_step(lesson, "kill-2")
    type_commands(lesson.board, "node1", "systemctl enable httpd", "pkill -9 httpd")
    panel.card.click("restart")
    assert (panel.status, "enable httpd" in lesson.session.dumps()) == ("open", False)


@pytest.mark.slow
def test_checkpoint_is_offered_if_harm_blocks_the_next_step() -> None:
    with open_kernel(read_code_cells("en", "30-workshop")) as lesson:
        first, _ = open_step(lesson, "banned-1")
        type_commands(lesson.board, "node1", "crm resource meta httpd set migration-threshold 2", "pkill -9 httpd")
        second, _ = open_step(lesson, "banned-2")
        assert (first.status, "Warning" in first.card.html) == ("done", True)
        assert "checkpoint" in second.card.actions
        second.card.click("checkpoint")
        type_commands(lesson.board, "node1", "pkill -9 httpd")
        assert (second.status, len(lesson.board.controller.branches.names)) == ("done", 2)


@pytest.mark.slow
def test_cluster_is_switched_before_question_is_asked(lesson: LessonKernel) -> None:
    open_step(lesson, "kill-2")
    type_commands(
        lesson.board, "node1", "crm configure primitive extra Dummy op monitor interval=10s", "pkill -9 httpd"
    )
    with patch.dict(os.environ, HASIM_PREDICT="on"):
        assert "additional resource named extra" in lesson.run("kill-3").partition("hasim-predict")[0]
    assert "primitive extra" not in lesson.session.dumps()
    predict._pending[-1].submit("node2")
    assert lesson.session.running()["httpd"] == ["node2"]


@pytest.mark.slow
def test_extra_failure_is_kept_until_lesson_needs_the_fail_count(lesson: LessonKernel) -> None:
    panel, _ = open_step(lesson, "move-force")
    lesson.board.kill("httpd")
    OWN_SOLUTIONS["move-force"](lesson.board)
    assert panel.status == "done"
    assert "fail count of httpd on node2 is 1 instead of 0" in lesson.run("trap-3")


@pytest.mark.slow
def test_extra_failure_before_correct_answer_keeps_cluster() -> None:
    with open_kernel(read_code_cells("en", "04-resources-and-groups")) as lesson:
        lesson.run("start")
        open_step(lesson, "group")
        lesson.board.kill("httpd")
        type_commands(lesson.board, "node1", "crm configure group web vip httpd")
        assert "hasim-checkpoint" not in lesson.run("stop-vip", "show-vip") + open_step(lesson, "threshold")[1]
        assert lesson.board.controller.branches.names == ("main",)


@pytest.mark.slow
def test_step_stays_open_when_previous_cell_runs_again(lesson: LessonKernel) -> None:
    panel, _ = open_step(lesson, "kill-2")
    lesson.run("kill-1")
    assert (panel.status, "hint" in panel.card.actions) == ("open", True)
    lesson.board.kill("httpd")
    assert "Done" in panel.card.html


@pytest.mark.exhaustive(sample=1)
@pytest.mark.slow
@pytest.mark.parametrize("earlier", ["kill-1", "kill-2", "kill-3"])
def test_earlier_cell_pauses_step_and_keeps_attempt(lesson: LessonKernel, earlier: str) -> None:
    panel, _ = open_step(lesson, "kill-node2-2")
    lesson.board.kill("httpd")
    with patch.dict(os.environ, HASIM_PREDICT="on"):
        lesson.run(earlier)
    predict.run_pending_cell()
    assert (panel.status, list(panel.card.actions)) == ("open", ["resume"])
    panel.card.click("resume")
    lesson.board.kill("httpd")  # The second of two failures.
    assert "Done" in panel.card.html


@pytest.mark.slow
def test_new_attempt_resumes_paused_step(lesson: LessonKernel) -> None:
    panel, _ = open_step(lesson, "kill-2")
    lesson.board.power("node1", False)
    lesson.run("kill-1")
    type_commands(lesson.board, "node1", "crm_mon -1")
    assert list(panel.card.actions) == ["resume"]
    lesson.board.kill("httpd")
    assert panel.status == "done"
    assert NOTICE not in lesson.run("kill-3")


@pytest.mark.exhaustive(sample=1)
@pytest.mark.slow
@pytest.mark.parametrize(
    ("cell_id", "act", "blocker"),
    [
        ("kill-2", lambda board: (board.standby("node1"), board.kill("httpd")), "standby"),
        ("kill-2", lambda board: board.power("node1", False), "power off node1"),
        ("kill-2", lambda board: board.standby("node2"), ""),
        ("kill-node2-2", lambda board: board.kill("httpd"), ""),
    ],
    ids=["standby", "power-off", "harmless", "half-done"],
)
def test_step_suggests_start_over_if_solution_no_longer_works(
    lesson: LessonKernel, cell_id: str, act: Callable[[Board], object], blocker: str
) -> None:
    panel, _ = open_step(lesson, cell_id)

    async def attempt() -> None:
        act(lesson.board)
        assert "was a mistake" not in panel.card.html  # The trial must not delay the click.
        await asyncio.sleep(0.01)

    with patch("hasim.lab.lesson.step.TRIAL_DELAY_SECONDS", 0):
        asyncio.run(attempt())
    assert ("was a mistake" in panel.card.html) == bool(blocker)
    assert blocker in panel.card.html.partition("was a mistake")[0].rpartition("If ")[2]
    panel.card.click("restart")
    assert "was a mistake" not in panel.card.html


@pytest.mark.slow
def test_lookup_is_not_a_failed_attempt(lesson: LessonKernel) -> None:
    panel, _ = open_step(lesson, "kill-node2-2")
    type_commands(lesson.board, "node2", "crm ra info apache", "crm_mon -1", "ls /missing")
    assert "✘" not in panel.card.html
    type_commands(lesson.board, "node2", "pkill -9 httpd", "crm_mon -1")
    assert "Not yet" in panel.card.html
    type_commands(lesson.board, "node2", "crm_mon -1 | grep missing")
    assert "✘" not in panel.card.html


@pytest.mark.slow
def test_command_without_effect_is_a_failed_attempt(lesson: LessonKernel) -> None:
    panel, _ = open_step(lesson, "kill-node2-2")
    type_commands(lesson.board, "node2", "crm node online node2")
    assert "Not yet" in panel.card.html
    assert "✘" not in panel.card.html


@pytest.mark.slow
def test_terminal_opens_on_the_node_of_the_step(lesson: LessonKernel) -> None:
    solution = [{"at": "node2", "run": "touch x"}]
    step = define_activity("mine/where", text="Find.", node="node1", goals={"probe": "ls x"}, solution=solution)
    assert StepPanel(load_step(step), lesson.board.view, kernel.CURRENT.lesson).card._node == "node1"


@pytest.mark.slow
def test_lookup_is_an_attempt_if_step_asks_for_one(lesson: LessonKernel) -> None:
    goals = {"ran": "crm_mon"}
    lesson.shell.user_ns["step"] = define_activity("mine/status", text="Look.", goals=goals, solution="crm_mon -1")
    lesson.cells["added"] = "your_turn(step)"
    panel, _ = open_step(lesson, "added")
    type_commands(lesson.board, "node1", "uname")
    assert "Not yet" in panel.card.html
    assert "✘" not in panel.card.html


@pytest.mark.slow
def test_later_cell_closes_paused_step(lesson: LessonKernel) -> None:
    panel, _ = open_step(lesson, "kill-node2-2")
    lesson.run("kill-1", "kill-node2-3")
    assert panel.status == "skipped"


@pytest.mark.slow
def test_unfinished_step_continues_in_new_kernel(tmp_path: Path) -> None:
    for expected in ("open", "done"):  # The step needs two failures.
        with open_kernel(read_code_cells("en", "01-failover"), autosave=tmp_path) as lesson:
            lesson.run("start")
            panel, _ = open_step(lesson, "kill-node2-2")
            lesson.board.kill("httpd")
            assert panel.status == expected


@pytest.mark.slow
def test_correct_solution_is_kept_in_new_kernel(tmp_path: Path) -> None:
    cells = read_code_cells("en", "01-failover")
    with open_kernel(cells, autosave=tmp_path) as lesson:
        lesson.run("start", "kill-1")
        open_step(lesson, "kill-2")
        type_commands(lesson.board, "node1", "crm configure property batch-limit=5", "pkill -9 httpd")
    with open_kernel(cells, autosave=tmp_path) as lesson:
        assert NOTICE not in lesson.run("start", "kill-3")
        assert "batch-limit=5" in lesson.session.dumps()


@pytest.mark.slow
def test_undoing_the_setup_does_not_solve_step() -> None:
    with open_kernel(read_code_cells("en", "04-resources-and-groups")) as lesson:
        lesson.run("start", "enable")
        panel, _ = open_step(lesson, "disable-unit")
        while "node2" in lesson.session.running()["mailer"]:
            lesson.board.undo()
        type_commands(lesson.board, "node2", "uptime")
        assert panel.status == "open"
        assert "You have undone" in panel.card.html
        panel.card.click("restart")
        type_commands(lesson.board, "node2", "systemctl disable --now mailer")
        assert panel.status == "done"


@pytest.mark.slow
def test_undone_solution_is_not_called_correct(lesson: LessonKernel) -> None:
    open_step(lesson, "kill-2")
    lesson.board.kill("httpd")
    lesson.board.undo()
    assert "was correct" not in lesson.run("kill-3")


@pytest.mark.slow
def test_skip_applies_solution_without_notice(lesson: LessonKernel) -> None:
    panel, _ = open_step(lesson, "kill-node2-2")
    lesson.board.kill("httpd")
    skip_card()
    assert panel.status == "skipped"
    assert NOTICE not in lesson.run("kill-node2-3")
    panel.card.click("restart")
    assert "Skipped" not in panel.card.html


@pytest.mark.slow
def test_skip_of_step_is_not_undone_by_earlier_question(lesson: LessonKernel) -> None:
    open_step(lesson, "kill-node2-2")
    with patch.dict(os.environ, HASIM_PREDICT="on"):
        lesson.run("kill-3")
    skip_card()
    assert lesson.session.view().failcounts["httpd"] == {"node1": 3, "node2": 2}


@pytest.mark.slow
def test_skipped_question_is_practice_and_leaves_the_next_one_open(lesson: LessonKernel) -> None:
    with patch.dict(os.environ, HASIM_PREDICT="on"):
        lesson.run("kill-3", "kill-node2-3", "kill-3")
        later, skipped = predict._pending
        assert lesson.session.running()["httpd"] == ["node1"]
        skipped.card.click("choice:node2")
        assert "✔ Correct" in skipped.card.html
        assert lesson.board.predictions().empty
        assert predict._pending == [later]
        later.submit("node1")
        assert "answer again" in later.card.html  # The cluster had to be reset for this question.
        later.submit("node1")
    assert ["practice" in prompt.card.html for prompt in (skipped, later)] == [True, False]
    assert ["answer" in predict.RECORD.get_answer(prompt._key) for prompt in (skipped, later)] == [False, True]


@pytest.mark.slow
def test_question_stays_open_until_later_cell_runs(lesson: LessonKernel) -> None:
    with patch.dict(os.environ, HASIM_PREDICT="on"):
        lesson.run("kill-3", "kill-1")
        lesson.run_source("added", "1 + 1")
        assert len(predict._pending) == 1
        lesson.run("kill-node2-2")
    assert predict._pending == []


OWN_FENCING = {
    "device": "crm configure primitive switch stonith:fence_apc params username=apc password=apc ip=192.168.0.250 "
    "pcmk_host_map='node1:1;node2:2' op monitor interval=30s",
    "enable": "crm configure property no-quorum-policy=stop stonith-enabled=yes",
    "delay": "crm resource param switch set pcmk_delay_base node1:15s",
}


@pytest.mark.exhaustive
@pytest.mark.slow
def test_fencing_lesson_keeps_own_configuration_and_scrollback() -> None:
    with open_kernel(read_code_cells("en", "08-fencing")) as lesson:
        for cell_id in takewhile(lambda name: not name.startswith("exercise"), lesson.cells):
            if not lesson.cells[cell_id].startswith("your_turn"):
                assert NOTICE not in lesson.run(cell_id), cell_id
                continue
            panel, output = open_step(lesson, cell_id)
            if cell_id == "delay":
                lesson.board.fault("heal", between=["node1", "node2"])
                assert OWN_FENCING["device"] in panel.card.text
                assert panel.card.earlier_lines == panel.card.text.count("\n")
            if cell_id in OWN_FENCING:
                panel.card.handle_request({"id": "", "request": {"type": "submit", "text": OWN_FENCING[cell_id]}})
            else:
                panel.show_solution()
            assert (panel.status, NOTICE in output) == ("done", False), cell_id
        assert lesson.board.controller.branches.names == ("main",)


@pytest.mark.slow
def test_cluster_with_own_ssh_key_is_kept() -> None:
    with open_kernel(read_code_cells("en", "11-real-machines")) as lesson:
        lesson.run("start")
        panel, _ = open_step(lesson, "both")
        key = "/root/.ssh/fence_key"
        commands = f'ssh-keygen -q -t ed25519 -N "" -f {key}', f"ssh-copy-id -i {key} root@192.168.0.251"
        type_commands(lesson.board, "node2", "crm_mon -1", *commands, "crm resource cleanup")
        assert panel.status == "done"
        assert NOTICE not in lesson.run("freeze")


@pytest.mark.slow
def test_added_cell_can_complete_step(lesson: LessonKernel) -> None:
    panel, _ = open_step(lesson, "kill-2")
    lesson.run_source("added", "session.kill('httpd')")
    assert "Done" in panel.card.html


@pytest.mark.slow
def test_hints_appear_one_at_a_time(lesson: LessonKernel) -> None:
    panel, _ = open_step(lesson, "kill-2")
    for count in (1, 2):
        panel.card.click("hint")
        assert panel.card.html.count("Hint:") == count
    assert not panel.card.actions["hint"].callback


@pytest.mark.slow
def test_hints_of_the_next_goal_wait_for_another_click() -> None:
    with open_kernel(read_code_cells("en", "06-failure-handling")) as lesson:
        lesson.run("start")
        panel, _ = open_step(lesson, "policy")
        panel.card.click("hint")
        assert panel.card.html.count("Hint:") == 1
        type_commands(lesson.board, "node1", "crm resource meta httpd set migration-threshold 2")
        assert "Hint:" not in panel.card.html
        panel.card.click("hint")
        assert "says how long a failure counts" in panel.card.html


@pytest.mark.slow
def test_show_me_solves_step_after_a_wrong_attempt(lesson: LessonKernel) -> None:
    panel, _ = open_step(lesson, "kill-2")
    lesson.board.standby("node1")
    panel.show_solution()
    assert (panel.status, "sample solution" in panel.card.html) == ("done", True)
    assert "node1# pkill -9 httpd" in panel.card.html
    assert NOTICE not in lesson.run("kill-3")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("line", "output"), [("crm_mon -Af", "Migration Summary"), ("uname", "Linux"), ("journalctl -f", "pacemaker")]
)
def test_finished_card_keeps_last_output(lesson: LessonKernel, line: str, output: str) -> None:
    lesson.shell.user_ns["step"] = define_activity(
        "mine/look", text="Look.", goals={"ran": {"status": {}}}, solution=line
    )
    lesson.cells["added"] = "your_turn(step)"
    for _ in range(2):  # The second card must not start inside the first one's program.
        panel, _output = open_step(lesson, "added")
        panel.card.handle_request({"id": "", "request": {"type": "submit", "text": line}})
        assert output in panel.card.html.partition("<details open>")[2]


@pytest.mark.slow
def test_finished_card_shows_reply_only_after_its_question(lesson: LessonKernel) -> None:
    panel, _ = open_step(lesson, "kill-2")
    type_commands(lesson.board, "node1", "read -p 'Sure? ' reply", "certainly", "pkill -9 httpd")
    assert "Sure? certainly" in panel.card.html
    assert panel.card.html.count("certainly") == 1


@pytest.mark.slow
def test_failed_command_after_harmless_change_does_not_suggest_start_over(lesson: LessonKernel) -> None:
    panel, _ = open_step(lesson, "kill-2")
    type_commands(lesson.board, "node1", "crm configure property batch-limit=5", "false")
    assert "start over" not in panel.card.html.lower()


@pytest.mark.slow
def test_step_counts_as_done_unless_it_is_skipped(lesson: LessonKernel) -> None:
    open_step(lesson, "kill-2")
    skip_card()
    assert not RECORD.get_answer(list_cards(get_lesson(1))["kill-2"])
    open_step(lesson, "kill-2")
    lesson.board.kill("httpd")
    assert RECORD.get_answer(list_cards(get_lesson(1))["kill-2"])


@pytest.mark.slow
def test_command_on_wrong_node_is_reported(lesson: LessonKernel) -> None:
    panel, _ = open_step(lesson, "kill-node2-2")
    type_commands(lesson.board, "node1", "pkill -9 httpd")
    assert "failed on node1 (exit status 1)" in panel.card.html
    type_commands(lesson.board, "node2", "pkill -9 httpd")
    assert translate("condition.fail_count", "en", resource="httpd", node="node2", actual=1) in panel.card.html


@pytest.mark.slow
def test_answer_of_a_query_is_no_failure(lesson: LessonKernel) -> None:
    panel, _ = open_step(lesson, "kill-node2-2")
    type_commands(lesson.board, "node1", "systemctl is-active httpd")
    assert 3 in [step.result.exit for step in lesson.board.session.history]
    assert "exit status" not in panel.card.html


@pytest.mark.slow
def test_start_over_reverts_an_overshoot_and_keeps_it(lesson: LessonKernel) -> None:
    panel, _ = open_step(lesson, "kill-2")
    assert not panel.card.actions["restart"].callback
    type_commands(lesson.board, "node1", "pkill -9 httpd; sleep 20; pkill -9 httpd")
    panel.card.click("restart")
    assert panel.status == "open"
    assert lesson.board.controller.branches.names == ("main", "Experiment 1")
    lesson.board.kill("httpd")
    assert "Done" in panel.card.html


@pytest.mark.slow
def test_saved_copy_of_open_step_is_marked_as_open(lesson: LessonKernel) -> None:
    _, output = open_step(lesson, "kill-2")
    assert 'data-hasim-card="open"' in output


@pytest.mark.slow
def test_skipped_step_is_not_completed_by_later_cells(lesson: LessonKernel) -> None:
    panel, _ = open_step(lesson, "kill-2")
    assert NOTICE in lesson.run("kill-3")
    assert "Skipped" in panel.card.html
    assert lesson.session.running()["httpd"] == ["node2"]
    panel.card.click("restart")
    lesson.board.kill("httpd")
    assert panel.status == "done"


@pytest.mark.slow
@pytest.mark.usefixtures("lesson")
def test_unattended_step_rejects_solution_that_misses_its_goal() -> None:
    with pytest.raises(ExerciseError, match="does not meet the goals"):
        your_turn(define_activity("mine/never", text="Do it.", goals={"fenced": "node2"}, solution="true"))


@pytest.mark.slow
@pytest.mark.parametrize("uses_button", [False, True])
def test_website_is_mostly_up_until_first_failover(lesson: LessonKernel, uses_button: bool) -> None:
    for cell_id in ("kill-2", "kill-3"):
        if uses_button:
            lesson.board.view.toolbar._kill.click()
        else:
            lesson.run(cell_id)
    outages = lesson.session.downtime("web")["seconds"]
    assert len(outages) == 3
    assert outages.sum() < lesson.session.time / 3


@pytest.mark.slow
def test_click_pauses_but_session_method_does_not(lesson: LessonKernel) -> None:
    start = len(lesson.session.history)
    lesson.board.kill("httpd")
    assert lesson.session.history[start].input.is_pause
    lesson.board.undo()
    assert len(lesson.session.history) == start
    lesson.session.kill("httpd")
    assert not any(step.input.is_pause for step in lesson.session.history[start:])


@pytest.mark.slow
def test_cell_after_undo_keeps_its_recorded_timing(lesson: LessonKernel) -> None:
    start = len(lesson.session.history)
    lesson.board.kill("httpd")
    lesson.board.undo()
    lesson.run("kill-2")
    assert lesson.session.history[start].input.is_pause


@pytest.mark.slow
def test_solution_can_write_files_inject_faults_and_wait(
    lesson: LessonKernel, capsys: pytest.CaptureFixture[str]
) -> None:
    solution = [
        {"at": "all", "write": "/etc/motd", "text": "Hi"},
        {"fault": "power-off", "node": "node2"},
        {"wait": 900},
    ]
    your_turn(define_activity("mine/off", text="Do it.", goals={"not": {"powered": "node2"}}, solution=solution))
    assert "(save /etc/motd on node2)\nHi\n(power off node2)\n(wait 900 s)\n" in capsys.readouterr().out
    assert lesson.session.run("node1", "cat /etc/motd").stdout == "Hi"
    assert not lesson.session.world.machines["node2"].on


def open_question(lesson: LessonKernel, cell_id: str) -> tuple[predict.PredictionPrompt, str]:
    spy = patch.object(predict.PredictionPrompt, "display", autospec=True, side_effect=predict.PredictionPrompt.display)
    with patch.dict(os.environ, HASIM_PREDICT="on"), spy as display:
        output = lesson.run(cell_id)
    return display.call_args.args[0], output


@pytest.mark.exhaustive(sample=1)
@pytest.mark.slow
@pytest.mark.parametrize("kills", [3, 4])
def test_kills_before_first_cell_are_credited(kills: int) -> None:
    with open_kernel(read_code_cells("en", "01-failover")) as lesson, patch.dict(os.environ, HASIM_PREDICT="on"):
        lesson.run("start")
        for _ in range(kills):
            lesson.board.kill("httpd")
        world = lesson.session.world
        assert "You have already done this" in lesson.run("kill-1")
        step, _ = open_step(lesson, "kill-2")
        assert (step.status, step.card.html.count("pkill"), ">1 of " in step.card.html) == ("done", 1, True)
        question, _ = open_question(lesson, "kill-3")
        assert "Result: httpd runs on node2." in question.card.html
        assert (question.card.actions, lesson.board.controller.prediction_log.graded) == ({}, [])
        step, _ = open_step(lesson, "kill-node2-2")
        assert (step.status, lesson.session.world is world) == ("open", True)
        for _ in range(5 - kills):
            lesson.board.kill("httpd")
        assert step.status == "done"
        assert lesson.board.controller.branches.names == ("main",)


@pytest.mark.slow
def test_open_question_becomes_observation_when_learner_does_it(lesson: LessonKernel) -> None:
    lesson.run("kill-2")
    question, _ = open_question(lesson, "kill-3")
    with patch.dict(os.environ, HASIM_PREDICT="on"):
        lesson.board.kill("httpd")
    assert "Result: httpd runs on node2." in question.card.html
    assert NOTICE not in open_step(lesson, "kill-node2-2")[1]


@pytest.mark.slow
@pytest.mark.parametrize(("answer", "verdict"), [("node2", "Correct"), ("node1", "answer again")])
def test_correct_answer_survives_experiment(lesson: LessonKernel, answer: str, verdict: str) -> None:
    lesson.run("kill-2")
    question, _ = open_question(lesson, "kill-3")
    lesson.board.standby("node2")
    question.submit(answer)
    assert verdict in question.card.html
    assert len(lesson.board.controller.branches.names) == 2
    predict._pending.clear()


@pytest.mark.slow
@pytest.mark.parametrize("cell_id", ["kill-2", "kill-3"])
def test_card_that_opens_by_itself_leaves_experiment_alone(lesson: LessonKernel, cell_id: str) -> None:
    lesson.board.standby("node1")
    world = lesson.session.world
    with patch.dict(os.environ, HASIM_PREDICT="on"), patch.object(follower, "is_unrequested", return_value=True):
        output = lesson.run(cell_id)
    assert ('data-hasim-card="deferred"' in output, "hasim-card-title" in output) == (True, False)
    assert lesson.session.world is world
    assert NOTICE in lesson.run(cell_id)


@pytest.mark.slow
def test_shown_solution_is_recorded_only_after_own_attempt(lesson: LessonKernel) -> None:
    panel, _ = open_step(lesson, "kill-2")
    with patch.object(type(RECORD), "keep_answer") as keep_answer:
        panel.card.click("show")
        keep_answer.assert_not_called()
        panel.card.click("restart")
        assert panel.status == "open"
        lesson.board.kill("httpd")
    keep_answer.assert_called_once_with(list_cards(get_lesson(1))["kill-2"], True)


@pytest.mark.slow
def test_failed_command_marks_goal(lesson: LessonKernel) -> None:
    panel, _ = open_step(lesson, "kill-2")
    type_commands(lesson.board, "node1", "pkill -9 htpd")
    assert "✘" in panel.card.html


@pytest.mark.slow
@pytest.mark.parametrize("settings", [{"migration_threshold": 1}, {"node_count": 3}])
def test_step_offers_way_back_from_adopted_alternative(lesson: LessonKernel, settings: dict[str, int]) -> None:
    panel, _ = open_step(lesson, "kill-2")
    lesson.board.controller.adopt(lesson.board.session.what_if(**settings).alternative)
    assert "other settings" in panel.card.html
    panel.restart()
    lesson.board.kill("httpd")
    assert panel.status == "done"
