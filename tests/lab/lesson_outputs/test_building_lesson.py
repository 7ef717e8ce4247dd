"""Tests that the cell outputs of lesson 22 match its text."""

import re

import pytest

from hasim import Session
from hasim.course.lessons.checkpoints import get_builtin_path, parse_cells
from tests.support.lesson_runner import LessonRunner, get_cell_output, get_check_output

LESSON = "22-centos7-walkthrough.ipynb"
STATES = {
    "configure": ("Started node1", "Started node1", {}),
    "kill-once": ("Started node1", "Started node1", {"node1": "1"}),
    "fail-over": ("Started node2", "Started node2", {"node1": "3"}),
    "kill-node2": ("Started node2", "Stopped", {"node1": "3", "node2": "3"}),
    "cleanup-node2": ("Started node2", "Started node2", {"node1": "3"}),
    "move-force": ("Started node1", "Started node1", {}),
    "kill-again": ("Started node1", "Stopped", {"node1": "3"}),
    "unmove": ("Started node2", "Started node2", {"node1": "3"}),
    "erase": ({},),
}
"""The state of vip, the state of httpd, and the fail counts that the article reports after each cell."""


def parse_status(output: str) -> tuple[object, ...]:
    states = re.findall(r"\(ocf::heartbeat:\w+\):\s+(.+)", output)
    return *states, dict(re.findall(r"Node (\w+):\n +httpd: migration-threshold=3 fail-count=(\d+)", output))


@pytest.mark.slow
def test_output_matches_text(lessons: LessonRunner) -> None:
    notebook = lessons.run("en", LESSON)
    assert get_cell_output(notebook, "exclude").count(":exclude=") == 4
    assert get_cell_output(notebook, "install").count("Complete!") == 4
    assert get_cell_output(notebook, "fail-fast").count("softdog\n") == 2
    assert "httpd runs on node1" in get_cell_output(notebook, "configure")
    healthy = get_cell_output(notebook, "healthy")
    assert healthy.count(": 1000") == 2
    assert "This is node1." in healthy
    assert "failed over to node1" in get_check_output(notebook, "fail-fast-test")
    assert re.search(r"was down for [2-9](\.\d)? seconds", get_cell_output(notebook, "fail-fast-test"))
    assert "ERROR" not in get_cell_output(notebook, "erase")


@pytest.mark.slow
@pytest.mark.parametrize("tools", ["crm", "pcs"])
def test_states_match_article(tools: str) -> None:
    cells = parse_cells(get_builtin_path(LESSON.removesuffix(".ipynb"), tools).read_text(encoding="utf-8"))
    session, states = Session._from_header(cells[0].header), {}
    for cell in cells:
        for data in cell.inputs:
            session.apply(data)
        if cell.id in STATES:
            status = session.fork().run("node1", "crm_mon -Af1").stdout
            assert "Online: [ node1 node2 ]" in status
            assert "cli-" not in status
            states[cell.id] = parse_status(status)
    assert states == STATES


@pytest.mark.exhaustive(sample=1)
@pytest.mark.slow
@pytest.mark.parametrize("edition", ["en", "ja-pcs"])
def test_cells_print_fail_counts_and_stopped_resources(edition: str, lessons: LessonRunner) -> None:
    notebook = lessons.run(edition, LESSON)
    for cell, cause in [
        ("status-once", "kill-once"),
        ("status-failed-over", "fail-over"),
        ("status-stopped", "kill-node2"),
        ("status-banned", "kill-again"),
    ]:
        assert parse_status(get_cell_output(notebook, cell)) == STATES[cause]


@pytest.mark.exhaustive(sample=1)
@pytest.mark.slow
@pytest.mark.parametrize("edition", ["en", "ja-pcs"])
def test_forced_move_leaves_two_constraints(edition: str, lessons: LessonRunner) -> None:
    notebook = lessons.run(edition, LESSON)
    assert "last node in the cluster" in get_cell_output(notebook, "move-force")
    assert set(re.findall(r"cli-[\w-]+", get_cell_output(notebook, "show"))) == {
        "cli-ban-web-on-node2",
        "cli-prefer-web",
    }
