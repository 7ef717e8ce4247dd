"""Tests that a right answer passes without a warning if the learner also does what the task or its hints say."""

import json
import re
import tomllib
from collections.abc import Iterator
from itertools import product
from pathlib import Path
from typing import Any, NamedTuple

import pytest

from hasim.course import Task, load_task
from hasim.course.activities.factory import build_task
from hasim.course.lessons.checkpoints import get_builtin_path, parse_cells
from hasim.course.lessons.registry import get_table, list_ids, load_builtin
from hasim.course.solutions import list_items
from hasim.course.variants import TOOLS
from hasim.replay.log.board_actions import resolve_input
from hasim.replay.sandbox import hide_history, simulate
from hasim.session import Session
from tests.support.detours import Place, Walk
from tests.support.tutor import SEED

pytestmark = pytest.mark.slow

TOLD = tomllib.loads(Path(__file__).with_name("told_commands.toml").read_text(encoding="utf-8"))
LOOK = "crm_mon -1rfA"
"""Many hints ask for a look at the status, so every answer begins with one."""
COMMAND = re.compile(
    r"(?<=`)(?:crm|pcs)(?: [a-z][a-z-]+){1,2}"
    r"|(?<![\w/.-])(?:crm_[a-z]+|corosync-\w+(?:tool|ctl)|cibadmin|attrd_updater|stonith_admin|journalctl|curl|sudo)\b"
)


class Case(NamedTuple):
    lesson: str
    name: str
    tools: str
    position: int = 0
    """The cell of a step."""

    def __str__(self) -> str:
        return f"{self.lesson[:2]}-{self.name}-{self.tools}"


def list_cases() -> Iterator[Case]:
    """Yield every task in both editions. A step of the workshop has another cluster than in its lesson."""
    exercises = set(list_ids("exercise"))
    for (lesson, compiled), tools in product(load_builtin().items(), TOOLS):
        yield from (Case(lesson, name, tools) for name in compiled["activities"] if name in exercises)
        if (path := get_builtin_path(lesson, tools)).exists():
            for position, cell in enumerate(parse_cells(path.read_text("utf-8"))):
                if cell.kind == "step":
                    yield Case(lesson, cell.source.split('"')[1], tools, position)


def build_case(case: Case) -> Task:
    return build_task(case.name, get_table(case.name), SEED, case.tools)


def open_cluster(case: Case, task: Task) -> Session:
    if not task.is_step:
        return load_task(case.name, SEED).session
    session = Walk(Place(case.lesson, case.tools, case.name, case.position)).session
    return hide_history(session, len(session.history))


def read_additions(task: Task, key: str, tools: str) -> list[Any]:
    text = json.dumps(TOLD.get(task.name, {}).get(key, []))
    return list(list_items(json.loads(re.sub(r"\{(\w+)\}", lambda match: task.values[match[1]], text)), tools=tools))


CASES = list(list_cases())


@pytest.mark.exhaustive(sample=4)
@pytest.mark.parametrize("case", CASES, ids=str)
def test_following_the_texts_earns_no_warning(case: Case) -> None:
    task = build_case(case)
    session = open_cluster(case, task)
    node = next(name for name in session.nodes if session.world.machines[name].on)
    inputs = [{"at": node, "run": LOOK}]
    if before := read_additions(task, "before", case.tools):
        inputs += task.parse_inputs(before, case.tools, session.nodes)
    inputs += task.list_solution(case.tools, session.nodes)
    if after := read_additions(task, "after", case.tools):
        inputs += task.parse_inputs(after, case.tools, session.nodes)
    for data in inputs:
        session = simulate(session, resolve_input(dict(data), session.world, case.tools), settle=False)
    result = task.evaluate(session)
    assert (result.done, result.warnings) == (True, ()), result.hint


def test_every_command_in_a_text_is_tried() -> None:
    missing = []
    for case in CASES:
        task = build_case(case)
        if task.incident:  # The exam hides its hints.
            continue
        hints = [each.hint.render("en") for each in (*task.goals, *task.misconceptions)]
        texts = "\n".join([task.text.render("en"), *task.list_hints("en"), *hints])
        tried = f"{LOOK} {task.variant['solution']} {TOLD.get(case.name)}"
        missing += [f"{case}: {command}" for command in set(COMMAND.findall(texts)) if command not in tried]
    assert missing == []
    assert TOLD.keys() <= {case.name for case in CASES}
