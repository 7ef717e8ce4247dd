"""Tests that the final project continues on the learner's own cluster, and that this cluster is graded."""

import os
from pathlib import Path
from unittest.mock import patch

import pytest

from hasim.course import Task, grade_session
from hasim.course.activities.acceptance import find_improvement, list_cases, sum_downtime
from hasim.course.activities.factory import build_activity
from hasim.course.goals.queries import measure_downtime
from hasim.course.lessons.project import build_sample_project
from hasim.course.lessons.registry import get_table, load_step
from hasim.lab.lesson.project_panel import ProjectPanel
from hasim.lab.lesson.recorded_attempts import identify_attempt
from hasim.lab.lesson.step import StepPanel
from hasim.lab.record import RECORD
from hasim.replay.log.inputs import SOLUTION_KEY
from hasim.replay.sandbox import hide_history
from tests.support.lesson_kernel import LessonKernel, open_kernel, read_code_cells

pytestmark = pytest.mark.slow
NOTICE = "hasim-checkpoint"
OWN_DEVICE = "pcs stonith create mine fence_apc ip=192.168.0.250 username=apc password=apc pcmk_delay_max=15 "
OWN_DEVICE += "'pcmk_host_map=node1:1;node2:2'"


def open_step(lesson: LessonKernel, cell_id: str) -> StepPanel:
    """Run the cell of a milestone as a learner would, check that it resets nothing, and return its panel."""
    spy = patch.object(StepPanel, "display", autospec=True, side_effect=StepPanel.display)
    history = lesson.session.history
    with patch.dict(os.environ, HASIM_PREDICT="on"), spy as display:
        assert NOTICE not in lesson.run(cell_id)
    assert lesson.session.history == history
    panel: StepPanel = display.call_args.args[0]
    return panel


def test_learner_cluster_persists_and_is_graded() -> None:
    with open_kernel(read_code_cells("en-pcs", "10-final-project")) as lesson:
        lesson.run("start", "cluster")
        panel = open_step(lesson, "fencing")
        lesson.run_source("added", f"%%on node1\n{OWN_DEVICE}")
        assert "Done" in panel.card.html
        assert not any(SOLUTION_KEY in step.input.metadata for step in lesson.session.history)
        open_step(lesson, "website").show_solution()
        assert set(lesson.session.running()) == {"mine", "vip", "httpd"}
        lesson.run_source("hand-in", f"panel = {lesson.cells['exercise-acceptance']}")
        exercise = lesson.shell.user_ns["panel"]
        assert exercise.board is lesson.board
        assert exercise.check().done
        grade = grade_session("kim", RECORD.get_attempt(identify_attempt(exercise.exercise)))
    assert (grade.exercise, grade.points, grade.remark) == ("project/acceptance", 100, "")
    assert grade.uses_solution


@pytest.mark.exhaustive
def test_card_says_why_no_report_was_created() -> None:
    with open_kernel(read_code_cells("en", "10-final-project")) as lesson:
        lesson.run("start", "cluster")
        lesson.session.run("node1", "echo password=CANARY | grep CAN")
        for milestone in ("fencing", "website"):
            open_step(lesson, milestone).show_solution()
        lesson.run_source("hand-in", f"panel = {lesson.cells['exercise-acceptance']}")
        panel = lesson.shell.user_ns["panel"]
        assert panel.check().done
        panel.create_report()
        assert "No report was created" in panel.card.html


@pytest.mark.exhaustive
def test_solution_that_does_not_fit_keeps_own_cluster_as_branch() -> None:
    with open_kernel(read_code_cells("en", "10-final-project")) as lesson:
        lesson.run("start")
        lesson.session.run("node1", "echo mine > /root/notes")
        panel = open_step(lesson, "fencing")
        panel.show_solution()
        assert "Done" in panel.card.html
        assert all(text in panel.card.html for text in ("was replaced", "left this goal unmet", "Experiment 1"))
        lesson.board.controller.switch_branch("Experiment 1")
        assert lesson.session.run("node1", "cat /root/notes").stdout == "mine\n"
        open_step(lesson, "website")
        assert lesson.board.controller.branches.name == "Experiment 1"


def test_open_step_is_the_same_after_a_restart(tmp_path: Path) -> None:
    cells = read_code_cells("en", "10-final-project")
    device = "primitive switch stonith:fence_apc ip=192.168.0.250 username=apc password=acp"
    with open_kernel(cells, autosave=tmp_path) as lesson:
        lesson.run("start")
        first = open_step(lesson, "cluster")
        lesson.session.run("node1", "firewall-cmd --permanent --add-port=3306/tcp")
        for data in load_step("project/cluster").list_solution(nodes=lesson.session.nodes):
            lesson.session.apply(data)
        lesson.board.controller.refresh()
        assert "Warning" in first.card.html
        panel, start = open_step(lesson, "fencing"), len(lesson.session.history)
        lesson.run_source("added", f"%%on node1\ncrm configure {device}")
        panel.card.click("hint")
        html = panel.card.html
        assert html.index("rejects the username or password") < html.index("device takes ip, username")
        assert "it needs a fence device" not in html
    with open_kernel(cells, autosave=tmp_path) as lesson:
        lesson.run("start")
        open_step(lesson, "cluster")
        panel = open_step(lesson, "fencing")
        assert panel.card.html == html
        panel.card.click("restart")
        assert len(lesson.session.history) == start


def open_acceptance_test(lesson: LessonKernel) -> ProjectPanel:
    lesson.run_source("hand-in", f"panel = {lesson.cells['exercise-acceptance']}")
    panel: ProjectPanel = lesson.shell.user_ns["panel"]
    return panel


@pytest.mark.exhaustive
def test_passed_acceptance_test_has_the_same_table_after_a_restart(tmp_path: Path) -> None:
    cells = read_code_cells("en", "10-final-project")
    with open_kernel(cells, autosave=tmp_path) as lesson:
        lesson.run("start", "cluster", "fencing", "website")
        panel, world = open_acceptance_test(lesson), lesson.session.world
        panel.card.click("check")
        assert panel.session.world is not world
        panel.card.click("skip_test")
        assert panel.session.world is world
        html = panel.card.html
        assert all(text in html for text in ("survived all 8 faults", "node2 loses power", "no longer start on node2"))
        assert "apt-get" not in html
        assert isinstance(panel.exercise, Task)
        for case in list_cases(panel.exercise, panel.session, "en"):
            seen_by_client = measure_downtime(hide_history(case.after, len(case.before.history)))
            assert case.downtime_seconds == pytest.approx(seen_by_client), case.trial.name
        panel.board.standby("node1")
        panel.card.click("replay_test")
    with open_kernel(cells, autosave=tmp_path) as lesson:
        lesson.run("start")
        assert open_acceptance_test(lesson).card.html == html


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("flaw", "advice", "cure"),
    [
        (
            "pcs resource update httpd op monitor interval=60s",
            "monitor interval of 5 s",
            "pcs resource update httpd op monitor interval=5s; pcs resource update vip op monitor interval=5s",
        ),
        (
            "pcs stonith update switch 'pcmk_delay_base=node1:45s;node2:0s'",
            "pcmk_delay_base=node1:5s;node2:0s",
            "pcs stonith update switch 'pcmk_delay_base=node1:5s;node2:0s'",
        ),
    ],
)
def test_following_the_advice_gives_the_promised_downtime(flaw: str, advice: str, cure: str) -> None:
    task = build_activity("project/acceptance", get_table("project/acceptance"), tools="pcs")
    assert isinstance(task, Task)
    session = build_sample_project("pcs")
    assert not session.run("node1", flaw).exit
    session.settle()
    cases = list_cases(task, session, "en")
    improvement = find_improvement(cases, "en")
    assert improvement
    assert advice in improvement.description
    assert not session.run("node1", cure).exit
    session.settle()
    cured = list_cases(task, session, "en")
    assert [case.trial.is_survived for case in cured] == [True] * len(cases)
    assert sum_downtime(cured) == pytest.approx(improvement.downtime_seconds, abs=1)


def test_acceptance_test_stops_at_the_fault_that_is_not_survived() -> None:
    with open_kernel(read_code_cells("en-pcs", "10-final-project")) as lesson:
        lesson.run("start", "cluster", "fencing", "website")
        lesson.session.run("node1", "pcs resource ban web node2")
        panel, world = open_acceptance_test(lesson), lesson.session.world
        panel.card.click("check")
        panel.card.click("skip_test")
        last_row = panel.card.html.rpartition("<tr")[2].partition("</tr>")[0]
        assert "not survived" in last_row
        assert "power" in last_row  # Although fencing restarts node1, and the website returns there.
        assert panel.session.running()["httpd"] == []
        panel.card.click("return")
        assert panel.session.world is world
        assert len(lesson.board.controller.branches.names) == 1
