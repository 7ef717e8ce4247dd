"""Tests that Check enforces each stated requirement and accepts equivalent actions."""

import pytest

from hasim import Session
from hasim.course import load_task
from hasim.views.animation import build_animation
from tests.support.exercise_cases import is_met

pytestmark = pytest.mark.slow

COLOCATION = "crm configure colocation together {score}: {server} {address}"
ORDER = "crm configure order in-turn {kind}: {address} {server} symmetrical={symmetrical}"


@pytest.mark.parametrize(
    ("score", "kind", "symmetrical", "passes"),
    [
        ("inf", "Mandatory", "true", True),
        ("inf", "Optional", "true", False),
        ("inf", "Mandatory", "false", False),
        ("inf", "", "", False),
        ("5000", "Mandatory", "true", False),
    ],
)
def test_exam_requires_mandatory_constraints(score: str, kind: str, symmetrical: str, passes: bool) -> None:
    task = load_task("exam/build")
    values = {**task.values, "score": score, "kind": kind, "symmetrical": symmetrical}
    constraints = [COLOCATION, ORDER] if kind else [COLOCATION]
    replacement = "; ".join(constraints).format_map(values)
    for line in task.exercise.list_solution("crm"):
        task.session.apply(line | {"run": replacement} if " group " in line.get("run", "") else line)
    task.session.settle()
    assert bool(task.check()) is passes


@pytest.mark.parametrize(
    ("delays", "passes"),
    [
        ('pcmk_delay_base="{node1}:{delay}s;{node2}:{delay};{node3}:{delay}000ms"', True),
        ('pcmk_delay_base="{node1}:{delay}s;{node2}:{delay}s"', False),
        ("pcmk_delay_base={delay} pcmk_delay_max=60", False),
    ],
)
def test_exam_judges_the_fence_delay_of_each_node(delays: str, passes: bool) -> None:
    task = load_task("exam/protect")
    plain, changed = (text.format_map(task.values) for text in ("pcmk_delay_base={delay}", delays))
    for line in task.exercise.list_solution("crm"):
        task.session.apply(line | {"run": line["run"].replace(plain, changed)} if "run" in line else line)
    task.session.settle()
    assert bool(task.check()) is passes


@pytest.mark.parametrize(
    ("line", "is_crash"),
    [("echo c > /proc/sysrq-trigger", True), ("echo b > /proc/sysrq-trigger", True), ("poweroff", False)],
)
def test_kernel_crash_is_a_power_test_and_not_a_shutdown(line: str, is_crash: bool) -> None:
    session = Session("tutorial")
    before = session.world
    session.run("node1", line)
    session.settle()
    assert is_met(session, event={"kind": "fault", "fault": "power-off", "node": "node1"}) is is_crash
    summary = build_animation(before, session.history, "en").summary
    assert summary.startswith("node1 crashed") is is_crash
    assert ("shut down" in summary) is not is_crash
