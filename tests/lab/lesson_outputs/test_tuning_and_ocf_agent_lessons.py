"""Tests that the numbers and results in the text of lessons 20 and 21 match the cell outputs."""

import re

import pytest
from nbformat import NotebookNode

from hasim import Session
from hasim.analysis.random_failures import FailureModel
from tests.support.lesson_runner import LessonRunner, get_cell_output

HOUR_SECONDS, DAY_SECONDS = 3600, 24 * 3600
YEAR_SECONDS = 365 * DAY_SECONDS

pytestmark = [pytest.mark.slow, pytest.mark.exhaustive(sample=1), pytest.mark.parametrize("edition", ["en", "en-pcs"])]


def read_result(notebook: NotebookNode, cell_id: str) -> str:
    """Return the text of the last object that a cell displays."""
    (text,) = (cell.outputs[-1].data["text/plain"] for cell in notebook.cells if cell.id == cell_id)
    return str(text)


def read_table(notebook: NotebookNode, cell_id: str) -> list[list[float]]:
    table = read_result(notebook, cell_id)
    return [[float(value) for value in line.split()] for line in table.splitlines()[1:]]


def test_outage_is_mostly_detection_time(lessons: LessonRunner, edition: str) -> None:
    notebook = lessons.run(edition, "20-tuning.ipynb")
    ((_, _, detection, recovery),) = read_table(notebook, "events")
    assert recovery < 1 < 44 < detection <= 46
    assert "the failure is detected sooner" in read_result(notebook, "what-if")
    assert re.search(r"\b4[45]\.\d seconds", get_cell_output(notebook, "crash"))
    assert "not running on any node" in get_cell_output(notebook, "two-crashes")
    assert "not running on any node" in get_cell_output(notebook, "no-room")


def test_fail_counts_add_up_without_timeout_or_administrator(lessons: LessonRunner, edition: str) -> None:
    never, hourly = read_table(lessons.run(edition, "20-tuning.ipynb"), "crashes")
    assert never[-1] * HOUR_SECONDS > YEAR_SECONDS / 2
    assert 120 <= hourly[-1] * HOUR_SECONDS < 600
    attended = Session("tutorial").simulate_failures(YEAR_SECONDS, resource_mttf=30 * DAY_SECONDS, runs=2)
    assert HOUR_SECONDS < attended.runs.downtime.mean() < 10 * HOUR_SECONDS


def test_wait_for_all_makes_two_nodes_no_better_than_three(lessons: LessonRunner, edition: str) -> None:
    notebook = lessons.run(edition, "20-tuning.ipynb")
    (plot,) = (cell.outputs[-1].metadata["image/png"]["alt"] for cell in notebook.cells if cell.id == "study")
    (two, two_textbook), (three, three_textbook) = re.findall(r"(\d+) h a year \(textbook: (\d+) h\)", plot)
    assert (two_textbook, three_textbook) == ("88", "245")
    assert [int(two), int(three)] == pytest.approx([245, 245], rel=0.1)
    assert "two_node implies wait_for_all" in read_result(notebook, "worst")

    # The tie is not due to the seed: it also holds for the rule of wait_for_all over a thousand years.
    model = FailureModel(1000 * YEAR_SECONDS, 27 * DAY_SECONDS, 3 * DAY_SECONDS, None, None, seed=0)
    up_count, has_quorum, since, downtime = 2, True, 0.0, 0.0
    for event in model.draw_events(0, ["node1", "node2"], ()):
        if not has_quorum:
            downtime += event.time - since
        up_count += 1 if event.kind == "repair" else -1
        has_quorum, since = up_count == 2 or (has_quorum and up_count == 1), event.time
    assert downtime / 1000 == pytest.approx(245 * HOUR_SECONDS, rel=0.1)


def test_agent_is_idempotent_and_failed_stop_blocks_resource(lessons: LessonRunner, edition: str) -> None:
    notebook = lessons.run(edition, "21-ocf-agent.ipynb")
    assert re.findall(r"(?m)^\w+: (\d)$", get_cell_output(notebook, "by-hand")) == list("7000007")
    assert get_cell_output(notebook, "crash").rstrip(".\n").endswith(" is 1")
    assert "FAILED node1 (blocked)" in get_cell_output(notebook, "blocked")
