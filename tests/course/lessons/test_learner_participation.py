"""Tests that the learner performs at least half of the changes to the cluster in each core lesson.

After editing a lesson, run them with ``--exhaustive -k LESSON``. By default, only the first lesson is replayed.
"""

import json

import pytest

from hasim.course.lessons.checkpoints import RecordedCell, _is_wait, get_builtin_path, is_read_only, parse_cells
from hasim.course.lessons.compiled import LESSONS
from hasim.session import Session

LESSONS_WITH_STEPS = {
    "01-failover",
    "02-status-and-logs",
    "03-cluster-setup",
    "04-resources-and-groups",
    "05-scores-and-constraints",
    "06-failure-handling",
    "07-quorum",
    "08-fencing",
    "09-maintenance",
    "10-final-project",
    "11-real-machines",
}
"""The core lessons that have "Your turn" steps so far."""
MIN_STEP_COUNT = 4
EACH_LESSON = pytest.mark.parametrize("lesson", sorted(LESSONS_WITH_STEPS))
EACH_EDITION = pytest.mark.parametrize("tools", ["crm", "pcs"])


def read_recording(lesson: str, tools: str) -> list[RecordedCell]:
    return parse_cells(get_builtin_path(lesson, tools).read_text(encoding="utf-8"))


def is_step(cell: RecordedCell) -> bool:
    return cell.source.startswith("your_turn(")


def list_changing_cells(cells: list[RecordedCell]) -> list[RecordedCell]:
    """Replay a recording, and return the cells that do more than create a cluster, wait, or run read-only commands."""
    changing = []
    for cell in cells:
        if cell.header:
            session = Session.loads(json.dumps(cell.header) + "\n")
        changes = []
        for entry in cell.inputs:
            before, step = session.world, session.apply(entry)
            changes.append(not (_is_wait(step.input.action) or is_read_only(before, step)))
        if any(changes) and not cell.header:
            changing.append(cell)
    return changing


def test_listed_lessons_are_core_lessons() -> None:
    assert {lesson.name for lesson in LESSONS if lesson.is_core} >= LESSONS_WITH_STEPS


@pytest.mark.slow
def test_waits_and_read_only_commands_are_not_changes() -> None:
    commands = {
        "status": "crm_mon -1",
        "kill": "pkill -9 httpd",
        "edit": "echo 192.168.0.9 backup >> /etc/hosts",
        "standby": "crm node standby node2",
    }
    cells = [
        RecordedCell("start", "", header={"hasim": 1, "scenario": "tutorial"}),
        RecordedCell("wait", "", [{"wait": 5}]),
        *(RecordedCell(name, "", [{"at": "node1", "run": command}]) for name, command in commands.items()),
    ]
    assert [cell.id for cell in list_changing_cells(cells)] == ["kill", "edit", "standby"]


@EACH_EDITION
@EACH_LESSON
def test_lesson_has_enough_steps(lesson: str, tools: str) -> None:
    assert sum(map(is_step, read_recording(lesson, tools))) >= MIN_STEP_COUNT


@pytest.mark.slow
@pytest.mark.exhaustive(sample=1)
@EACH_EDITION
@EACH_LESSON
def test_learner_makes_at_least_half_of_the_changes(lesson: str, tools: str) -> None:
    changing = list_changing_cells(read_recording(lesson, tools))
    steps = [cell.id for cell in changing if is_step(cell)]
    examples = [cell.id for cell in changing if not is_step(cell)]
    assert len(steps) >= len(examples), f"steps: {steps}, other cells that change the cluster: {examples}"
