"""Tests that the build notices a requirement that is not checked, and a hint that does not work."""

import tomllib
from pathlib import Path

import pytest

from hasim import Session
from hasim.cli import main
from hasim.course.authoring.schema import compile_activity
from hasim.course.authoring.self_test import verify_activity
from hasim.course.errors import TableError

pytestmark = pytest.mark.slow

LIMIT = """
text = "Set the migration threshold of `httpd` to 2."
solution = "crm resource meta httpd set migration-threshold 2"
goals.resource = { id = "httpd", meta.migration-threshold = 2 }
"""
LOOSE = """
text = "Allow 10 failures."
solution = "pcs resource meta httpd migration-threshold=10"
goals.resource = { id = "httpd", meta.migration-threshold.min = 4 }
"""
STANDBY = 'wrong.a = ["crm resource meta httpd set migration-threshold 2", { standby = "node2" }]\n'
CAUTION = 'cautions = { text = "Leave it online.", node.state = "online" }\n'
PROHIBITION = 'text = "Set the threshold to 2, and leave node2 online."\n'
TWO_GOALS = 'goals = [{ runs = "web" }, { resource = { id = "httpd", meta.migration-threshold = 2 } }]\n'
EXERCISE = 'title = "Limit"\nsetup = "tutorial"\n'
FIVE = 'wrong.a = "crm resource meta httpd set migration-threshold 5"\n'


def verify(changes: str) -> None:
    table = tomllib.loads(LIMIT) | tomllib.loads(changes)
    verify_activity("mine/a", compile_activity("mine/a", table), ["crm"], Session("tutorial"))


@pytest.mark.parametrize(
    ("changes", "message"),
    [
        (
            LOOSE,
            "^goals: the text asks for '10', but the solution also passes with '15'",
        ),
        (PROHIBITION, "^text: .*'leave node2 online'"),
        (PROHIBITION + 'forbids.a = "leave node2 online"', "^forbids.a: unknown wrong answer"),
        (STANDBY + CAUTION + 'forbids.a = "leave node2 online"', "^forbids.a: the text does not contain"),
        (CAUTION + STANDBY.replace("wrong", "alternatives"), "caution"),
        (FIVE + 'repairs.a = "crm configure delete httpd"', "^repairs.a: .*fails"),
        (FIVE + 'repairs.a = "crm_mon -1"', "^repairs.a: .*still the same"),
        (TWO_GOALS + 'hints = "Set it."', "^hints: .*belongs to no goal"),
        (TWO_GOALS.replace('runs = "web"', 'runs = "web", needs = 2'), "needs: .*only the goals above"),
        (EXERCISE + 'misconceptions.a = { hint = "Set it.", unmet = [1] }', "^misconceptions.a: this holds before"),
        (FIVE + 'repairs.a = "start over"', "^repairs.a: .*neither Start over nor Undo"),
    ],
)
def test_gap_is_reported(changes: str, message: str) -> None:
    with pytest.raises(TableError, match=message):
        verify(changes)


@pytest.mark.parametrize(
    "changes",
    [
        PROHIBITION + STANDBY + CAUTION + 'forbids.a = "leave node2 online"\nrepairs.a = { online = "node2" }',
        'text = "You do not know why a node without quorum should keep running. Set the threshold to 2."',
    ],
)
def test_checked_task_passes(changes: str) -> None:
    verify(changes)


def test_own_lesson_builds_with_a_warning(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    source = tmp_path / "week3.md"
    task = LIMIT.replace("to 2.", "to 2 without moving it.")
    source.write_text(f"# Week 3\n\n```{{task}} limit{task}```\n", encoding="utf-8")
    assert main(["build", str(source)]) == 0
    assert "week3.md:4: warning: nothing shows" in capsys.readouterr().err
    assert source.with_suffix(".ipynb").exists()


def test_failed_solution_is_reported_with_the_reason_for_the_placement() -> None:
    move = """
        text = "Move the website."
        solution = "crm configure location there web 100: node2"
        goals.runs = { resource = "httpd", on = "node2" }
    """
    with pytest.raises(TableError, match=r"(?s)does not meet these goals.*\nWhy: httpd runs on node1.*stickiness"):
        verify(move)
