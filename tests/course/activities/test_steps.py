"""Tests that every built-in "Your turn" step is solved by its solution in the lesson that uses it."""

import re
from collections.abc import Iterator
from itertools import product
from typing import Any

import pytest

from hasim import Session
from hasim.course.lessons.checkpoints import FOLDER, SUFFIX, RecordedCell, parse_cells
from hasim.course.lessons.compiled import LESSONS, load_builtin
from hasim.course.lessons.registry import list_ids, load_step
from hasim.simulator.stack.status import records

RECORDINGS = {
    path.name.removesuffix(SUFFIX): parse_cells(path.read_text("utf-8")) for path in FOLDER.glob(f"*{SUFFIX}")
}


def find_step_id(cell: RecordedCell) -> str:
    match = re.search(r'your_turn\("(.+)"\)', cell.source)
    return match[1] if match else ""


EDITIONS = sorted(name for name, cells in RECORDINGS.items() if any(map(find_step_id, cells)))


def test_every_step_is_valid_and_used_by_a_lesson() -> None:
    used = {find_step_id(cell) for cells in RECORDINGS.values() for cell in cells} - {""}
    assert used == set(list_ids("step"))
    assert all(load_step(step_id).list_hints("en") for step_id in used)


@pytest.mark.exhaustive(sample=4)
@pytest.mark.parametrize("edition", EDITIONS)
def test_recording_contains_current_solutions(edition: str) -> None:
    """If this test fails, run ``hasim build --force`` on the lesson's source."""
    tools = edition.rpartition(".")[2]
    for cell in RECORDINGS[edition]:
        if cell.header:
            session = Session._from_header(cell.header)
        if step_id := find_step_id(cell):
            solution = [data for data in load_step(step_id).list_inputs(session, tools) if "settle" not in data]
            recorded = [data for data in cell.inputs if not data.keys() & {"pause", "settle"}]
            assert len(solution) == len(recorded), step_id
            assert all(data.items() <= kept.items() for data, kept in zip(solution, recorded, strict=True)), step_id


@pytest.mark.slow
@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize("edition", EDITIONS)
def test_step_is_unsolved_before_its_solution_and_solved_after_it(edition: str) -> None:
    cells = RECORDINGS[edition]
    last = max(index for index, cell in enumerate(cells) if find_step_id(cell))
    for cell in cells[: last + 1]:
        if cell.header:
            session = Session._from_header(cell.header)
        step_id, since = find_step_id(cell), len(session.history)
        assert not (step_id and load_step(step_id).evaluate_since(session, since).done), step_id
        for data in cell.inputs:
            session.apply(data)
        if step_id:
            result = load_step(step_id).evaluate_since(session, since)
            assert result.done, (step_id, result.hint)


@pytest.mark.parametrize(("tools", "other"), [("crm", r"\bpcs\b"), ("pcs", r"\bcrm(sh| )")])
def test_steps_of_core_lessons_do_not_mention_the_other_tool(tools: str, other: str) -> None:
    topics = {topic for lesson in LESSONS if lesson.is_core for topic in lesson.topics}
    steps = [load_step(name, tools) for name in list_ids("step") if name.partition("/")[0] in topics]
    for step, lang in product(steps, ("en", "ja")):
        texts = [step.text.render(lang), *step.list_hints(lang), *(goal.hint.render(lang) for goal in step.goals)]
        assert not re.search(other, " ".join(texts)), step.name


def iter_events(condition: Any) -> Iterator[dict[str, Any]]:
    """Yield the arguments of each ``event`` condition that must hold."""
    if isinstance(condition, list):
        for item in condition:
            yield from iter_events(item)
    elif isinstance(condition, dict):
        if event := condition.get("event"):
            yield event if isinstance(event, dict) else {"kind": event}
        yield from iter_events([condition.get(key) for key in ("all", "any", "after")])


def test_goal_about_a_resource_event_names_the_resource() -> None:
    """Otherwise, a failure of any other resource meets the goal."""
    classes = (each for each in vars(records).values() if "resource" in getattr(each, "__dataclass_fields__", ()))
    kinds = {getattr(each, "kind", "") for each in classes}
    assert "ban" in kinds
    for lesson in load_builtin().values():
        for name, table in lesson["activities"].items():
            for event in iter_events(table.get("goals")):
                assert event["kind"] not in kinds or "resource" in event, name


@pytest.mark.slow
@pytest.mark.exhaustive
def test_closed_firewall_is_not_blamed_on_the_group() -> None:
    cells = RECORDINGS["10-final-project.crm"]
    session = Session._from_header(cells[0].header)
    for cell in cells[: [cell.id for cell in cells].index("website") + 1]:
        for data in cell.inputs:
            session.apply(data)
    for node in session.nodes:
        session.run(node, "firewall-cmd --remove-service=http")
    step = load_step("project/website")
    assert [is_met for _, is_met in step.evaluate(session).goals] == [False, True, False, True, True]
    session.run("node1", "crm configure delete web")
    session.settle()
    assert not step.goals[3].is_met(session)
