"""Follow each flawed answer of the core path with the remaining solutions, as a learner would.

A later step must pass, or repeat the earlier warning with a way out. A checkpoint must say why it resets the cluster.
"""

import os
import re
import tomllib
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import Any
from unittest.mock import patch

import pytest

from hasim.course.lessons.compiled import LESSONS, load_builtin
from hasim.course.lessons.registry import list_ids, load_step
from hasim.i18n import translate
from hasim.lab.lesson.step import StepPanel
from hasim.session import SessionError
from tests.support import ROOT
from tests.support.exercise_cases import parse_answer
from tests.support.lesson_kernel import LessonKernel, open_kernel, read_code_cells

pytestmark = pytest.mark.slow

LAST_CORE_LESSON = 11
STORED = tomllib.loads((ROOT / "tests/course/harm/step_answers.toml").read_text(encoding="utf-8"))
NOTICE = "hasim-checkpoint"
BLOCKED = translate("warning.blocked", "en")
EARLIER_WARNING = translate("warning.earlier", "en", warning="")


def iter_flawed_answers() -> Iterator[Any]:
    for lesson in (each for each in LESSONS if each.number <= LAST_CORE_LESSON):
        for name, table in load_builtin()[lesson.name]["activities"].items():
            if name not in list_ids("step"):
                continue
            stored = {key: parse_answer(case["steps"]) for key, case in STORED.get(name, {}).items() if "harm" in case}
            for key, answer in (stored | table.get("wrong", {})).items():
                yield pytest.param(lesson.name, name, answer, id=f"{name}-{key}")


def open_step(lesson: LessonKernel, cell_id: str) -> tuple[StepPanel, str]:
    spy = patch.object(StepPanel, "display", autospec=True, side_effect=StepPanel.display)
    with patch.dict(os.environ, HASIM_PREDICT="on"), spy as display:
        output = lesson.run(cell_id)
    return display.call_args.args[0], output


def apply_answer(lesson: LessonKernel, name: str, answer: Any) -> None:
    with suppress(SessionError):  # A command cannot run on a node that is off.
        for data in load_step(name).parse_inputs(answer, nodes=lesson.session.nodes):
            lesson.session.apply(data)
    lesson.board.controller.refresh()


def find_step(source: str) -> str:
    match = re.search(r'your_turn\("(.+)"\)', source)
    return match[1] if match else ""


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(("notebook", "name", "answer"), list(iter_flawed_answers()))
def test_flawed_answer_leads_to_no_dead_end(notebook: str, name: str, answer: Any) -> None:
    cells = read_code_cells("en", notebook)
    steps = {cell_id: find_step(source) for cell_id, source in cells.items()}
    ids = list(cells)
    first = list(steps.values()).index(name)
    last = max(index for index, cell_id in enumerate(ids) if steps[cell_id])
    with open_kernel(cells) as lesson:
        lesson.run(ids[0])
        if name.startswith("project/"):  # It has no checkpoints to jump to.
            lesson.run(*ids[1:first])
        panel, _ = open_step(lesson, ids[first])
        apply_answer(lesson, name, answer)
        if panel.status != "done":
            assert answer in load_step(name).table.get("wrong", {}).values(), "a stored answer must pass"
            return
        for cell_id in ids[first + 1 : last + 1]:
            if later := steps[cell_id]:
                panel, output = open_step(lesson, cell_id)
            else:
                output = lesson.run(cell_id)
            if NOTICE in output:  # From here on, the lesson runs as recorded.
                assert re.search("which needs the state|However, ", output)
                return
            if later and not follow_step(lesson, panel, later):
                return


def follow_step(lesson: LessonKernel, panel: StepPanel, name: str) -> bool:
    """Solve a step, and return whether that was possible on the learner's own cluster."""
    solution, opening_html = load_step(name).variant["solution"], panel.card.html
    if name.startswith("project/"):  # Show me must keep the learner's own cluster.
        panel.card.click("show")
        assert (panel.status, "replaced" in panel.card.html) == ("done", False), f"{name} is a dead end"
        assert EARLIER_WARNING not in opening_html
    if panel.status != "done":
        apply_answer(lesson, name, solution)
    if panel.status == "done":
        assert BLOCKED not in opening_html, f"{name} is not blocked"
        return True
    assert EARLIER_WARNING in opening_html, f"{name} is a dead end"
    panel.card.click("checkpoint")
    apply_answer(lesson, name, solution)
    assert panel.status == "done", f"the lesson's cluster does not help in {name}"
    return False


def test_blocked_step_repeats_the_warning_until_it_is_resolved(tmp_path: Path) -> None:
    cells = read_code_cells("en", "30-workshop")
    with open_kernel(cells, autosave=tmp_path) as lesson:
        lesson.run("start")
        open_step(lesson, "banned-1")
        apply_answer(
            lesson, find_step(cells["banned-1"]), "crm resource meta httpd set migration-threshold 2\npkill -9 httpd"
        )
    with open_kernel(cells, autosave=tmp_path) as lesson:
        lesson.run("start")
        panel, _ = open_step(lesson, "banned-2")
        warning = panel.card.html.partition(EARLIER_WARNING)[2]
        origin, cure = re.findall("<code>(.*?)</code>", warning)[:2]
        assert origin == "crm resource meta httpd set migration-threshold 2"
        apply_answer(lesson, find_step(cells["banned-2"]), cure)
        assert EARLIER_WARNING not in panel.card.html
        panel.restart()
        assert EARLIER_WARNING in panel.card.html


@pytest.mark.parametrize(
    ("command", "is_replaced"), [("crm_mon -1", False), ("crm resource meta httpd set migration-threshold 9", True)]
)
def test_show_me_says_if_it_sets_an_attempt_aside(command: str, is_replaced: bool) -> None:
    with open_kernel(read_code_cells("en", "01-failover")) as lesson:
        lesson.run("start", "kill-1")
        panel, _ = open_step(lesson, "kill-2")
        apply_answer(lesson, "failover/kill", command)
        panel.card.click("show")
        assert panel.status == "done"
        assert ("set aside" in panel.card.html, "Experiment 1" in panel.card.html) == (is_replaced, is_replaced)


def test_example_whose_output_is_missing_runs_on_the_checkpoint() -> None:
    with open_kernel(read_code_cells("en", "02-status-and-logs")) as lesson:
        lesson.run("start")
        panel, _ = open_step(lesson, "standby")
        apply_answer(lesson, "screens/standby", "crm node standby node2\ncrm node standby node1\ncrm node online node2")
        assert panel.status == "done"
        output = lesson.run("two-logs")
        assert "discusses the output of “grep" in output
        assert re.search(r"Move +httpd +\( node1 -> node2", output)


def test_sample_solution_uses_own_ids_and_no_typo_is_blamed() -> None:
    answers = {
        "stickiness": ["rsc_defaults stickiness=200", "rsc_defaults resource-stickiness=200"],
        "outweigh": ["location first mail 200: node2", "location second mail 50: node2"],
    }
    cells = read_code_cells("en", "05-scores-and-constraints")
    ids = list(cells)
    with open_kernel(cells) as lesson:
        for cell_id in ids[: ids.index("remove")]:
            if cell_id in answers:
                open_step(lesson, cell_id)
                apply_answer(lesson, find_step(cells[cell_id]), [f"crm configure {line}" for line in answers[cell_id]])
            else:
                assert NOTICE not in lesson.run(cell_id)
        panel, _ = open_step(lesson, "remove")
        assert "Warning" not in panel.card.html
        panel.card.click("show")
        assert (panel.status, "Warning" in panel.card.html) == ("done", False)
        assert "db-prefers-node3 first second" in lesson.session.dumps()


@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize(
    ("edition", "command"),
    [
        ("en", "crm configure location mine mail 500: node2"),
        ("en", "crm configure location mine mail rule 400: '#uname' eq node2"),
        ("en-pcs", "pcs constraint location mail prefers node2=201"),
        ("en-pcs", "pcs constraint location mail rule score=400 '#uname' eq node2"),
    ],
)
def test_unattended_steps_continue_with_own_constraint(edition: str, command: str) -> None:
    cells = read_code_cells(edition, "05-scores-and-constraints")
    with open_kernel(cells) as lesson:
        for cell_id in list(cells)[: list(cells).index("exercise-home")]:
            if cell_id == "outweigh":
                panel, _ = open_step(lesson, cell_id)
                apply_answer(lesson, "constraints/outweigh", command)
                assert panel.status == "done"
            else:
                assert NOTICE not in lesson.run(cell_id), cell_id


def test_blocked_step_repeats_only_the_warning_that_blocks_it() -> None:
    harmless, blocking = "systemctl enable httpd", "crm resource meta httpd set migration-threshold 2"
    cells = read_code_cells("en", "30-workshop")
    with open_kernel(cells) as lesson:
        lesson.run("start")
        panel, _ = open_step(lesson, "banned-1")
        apply_answer(lesson, find_step(cells["banned-1"]), [harmless, blocking, "pkill -9 httpd"])
        assert "httpd is enabled" in panel.card.html
        panel, _ = open_step(lesson, "banned-2")
        assert ("httpd is enabled" in panel.card.html, blocking in panel.card.html) == (False, True)


def hand_over_after(lesson: LessonKernel, change: str) -> None:
    """Change node2 during a network partition, and power it off. The change takes effect when node2 returns."""
    lesson.run("start", "pair")
    open_step(lesson, "run-alone")
    solution = load_step("quorum/run-alone").variant["solution"]
    apply_answer(lesson, "quorum/run-alone", [{"at": "node2", "run": change}, solution])


@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize(
    ("change", "expected"),
    [
        ("crm resource ban web node2", ["takeover"]),
        ("crm resource move web node1", []),
        ("crm node standby node2", ["together"]),
        ("crm resource stop web", ["together"]),
        ("systemctl disable --now pacemaker corosync", ["together"]),
    ],
)
def test_change_without_a_warning_is_reported_where_it_blocks_a_step(change: str, expected: list[str]) -> None:
    cells = read_code_cells("en", "07-quorum")
    ids = list(cells)
    blocked = []
    with open_kernel(cells) as lesson:
        hand_over_after(lesson, change)
        for cell_id in ids[ids.index("together") : ids.index("takeover") + 1]:
            name = find_step(cells[cell_id])
            if not name:
                lesson.run(cell_id)
                continue
            panel, _ = open_step(lesson, cell_id)
            if BLOCKED in panel.card.html:
                blocked.append(cell_id)
                panel.card.click("checkpoint")
            assert follow_step(lesson, panel, name)
    assert blocked == expected


def test_node_in_standby_is_not_said_to_need_power() -> None:
    name, advice = "quorum/wait-for-all", "node2 needs power"
    heal, power_on, _ = load_step(name).variant["solution"]
    with open_kernel(read_code_cells("en", "07-quorum")) as lesson:
        hand_over_after(lesson, "crm node standby node2")
        panel, _ = open_step(lesson, "together")
        apply_answer(lesson, name, [heal])
        assert advice in panel.card.html
        apply_answer(lesson, name, [power_on])
        assert advice not in panel.card.html
