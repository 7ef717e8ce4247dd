"""Tests that a varied sample solution passes exactly if the words of its task allow it."""

import re

import pytest

from hasim.course import load_task
from hasim.course.activities.factory import build_task
from hasim.course.lessons.registry import get_table, list_ids, load_step
from hasim.replay.sandbox import simulate
from tests.support.constraint_variants import CONSTRAINT, iter_variants

pytestmark = pytest.mark.slow

ANY_COLOCATION = r"^crm configure (group|colocation) |configure order "
"""The variants that keep two resources together. These tasks ask for no order, and their tests cannot separate them."""

ALLOWED = {
    # The task asks for no order, and an optional one stops nothing.
    "resources/create-mailer": r"^without crm configure order |Optional:",
    "resources/intranet": r"^crm configure colocation |configure order ",
    "project/website": ANY_COLOCATION,
    "project/acceptance": ANY_COLOCATION,
    # Its stickiness outweighs a finite score.
    "building/finish": r"^crm configure (group|colocation \S+ inf:) |configure order ",
    "scores/home": r" inf: ",
    "together/apart": r"-100: dns1 dns2",
    # The solution checks the file twice.
    "moving/preview": r"^without crm_verify",
    # A start after a promotion is always in the same transition.
    "clones/follow": r"Optional: pgs:promote vip:start",
    # The commit is implicit at the end of a script.
    "storage/nfs": r"^without commit",
    # The task asks for the same node, and does not say which resource follows the other.
    "exam/build": r" inf: entry www",
    # Either constraint lets the website run on the last node.
    "incidents/batch-job-survives": r"-1000: events reports|-inf: reports events",
    "incidents/started-but-refused": r" inf: clinic-ip clinic-httpd",
}
"""For each task, a pattern for the descriptions of the variants that its text allows."""


def list_tasks_with_constraints() -> list[str]:
    tasks = [load_step(name) for name in list_ids("step")]
    tasks += [build_task(name, get_table(name), 0) for name in (*list_ids("exercise"), *list_ids("incident"))]
    names = []
    for task in tasks:
        texts = (data.get("run", data.get("text", "")) for data in task.list_solution())
        if any(map(CONSTRAINT.search, texts)):
            names.append(task.name)
    return names


@pytest.mark.exhaustive
def test_tasks_in_the_table_have_constraints() -> None:
    assert set(ALLOWED) <= set(list_tasks_with_constraints())


@pytest.mark.exhaustive
@pytest.mark.parametrize("name", list_tasks_with_constraints())
def test_only_the_allowed_variants_pass_without_a_warning(name: str) -> None:
    start = load_task(name)
    solution = [data for data in start.exercise.list_solution("crm", start.session.nodes) if "settle" not in data]
    passed = []
    allowed = []
    for description, inputs in iter_variants(solution):
        result = start.exercise.evaluate(simulate(start.session, *inputs))
        if result.done and not result.warnings:
            passed.append(description)
        if name in ALLOWED and re.search(ALLOWED[name], description):
            allowed.append(description)
    assert passed == allowed
