"""What the goals of the lessons say about unfinished work."""

import re

import pytest

from hasim.course import load_task
from hasim.course.activities.factory import classify_table
from hasim.course.lessons.compiled import load_builtin
from hasim.replay.sandbox import simulate

pytestmark = pytest.mark.slow

RETREAT = re.compile(r"\b(delete (?!command)|to retry|start over|click undo)", re.IGNORECASE)
STEPS = [
    name
    for lesson in load_builtin().values()
    for name, table in lesson["activities"].items()
    if classify_table(table) == "step" and RETREAT.search(str(table["goals"]))
]


@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize("name", STEPS)
def test_unfinished_solution_is_not_told_to_go_back(name: str) -> None:
    attempt = load_task(name)
    task, session = attempt.exercise, attempt.session
    for data in task.list_inputs(session):
        assert not RETREAT.search(task.evaluate(session).hint)
        session = simulate(session, data)


@pytest.mark.exhaustive
@pytest.mark.parametrize(("name", "device"), [("project/fencing", "switch"), ("project/acceptance", "pdu")])
def test_priority_fencing_delay_needs_a_priority(name: str, device: str) -> None:
    attempt = load_task(name)
    attempt.solve()
    attempt.session.run("node1", f"crm resource param {device} delete pcmk_delay_base")
    attempt.session.run("node1", f"crm resource param {device} delete pcmk_delay_max")
    attempt.session.run("node1", "crm configure property priority-fencing-delay=15s")
    attempt.session.settle()
    assert "only if resources have a priority" in attempt.check().hint
    attempt.session.run("node1", "crm configure rsc_defaults priority=1")
    attempt.session.settle()
    assert (result := attempt.check()), result.hint
