"""Tests that the numbers and results in the text of lessons 20 and 21 match the cell outputs."""

import re

import pytest

from tests.support.lesson_runner import LessonRunner, get_cell_output

pytestmark = [pytest.mark.slow, pytest.mark.exhaustive(sample=1), pytest.mark.parametrize("edition", ["en", "en-pcs"])]


def test_mean_outage_is_half_of_monitor_interval(lessons: LessonRunner, edition: str) -> None:
    notebook = lessons.run(edition, "20-tuning.ipynb")
    (table,) = (cell.outputs[0].data["text/plain"] for cell in notebook.cells if cell.id == "sweep")
    rows = [[float(value) for value in line.split()] for line in table.splitlines()[2:]]
    assert [row[0] for row in rows] == [5, 10, 30, 60]
    for interval, _, mean, longest in rows:
        assert mean == pytest.approx(interval / 2, rel=0.3)
        assert 0.8 * interval <= longest <= interval + 1
    (table,) = (cell.outputs[0].data["text/plain"] for cell in notebook.cells if cell.id == "grid")
    intervals = [float(value) for value in table.splitlines()[0].split()[1:]]
    for threshold, *totals in (map(float, line.split()) for line in table.splitlines()[2:]):
        assert totals == pytest.approx([interval * threshold for interval in intervals], rel=0.15)
    assert re.search(r"\b4[45]\.\d seconds", get_cell_output(notebook, "crash"))
    assert "not running on any node" in get_cell_output(notebook, "two-crashes")
    assert "not running on any node" in get_cell_output(notebook, "no-room")


def test_agent_is_idempotent_and_failed_stop_blocks_resource(lessons: LessonRunner, edition: str) -> None:
    notebook = lessons.run(edition, "21-ocf-agent.ipynb")
    assert re.findall(r"(?m)^\w+: (\d)$", get_cell_output(notebook, "by-hand")) == list("7000007")
    assert get_cell_output(notebook, "crash").rstrip(".\n").endswith(" is 1")
    assert "FAILED node1 (blocked)" in get_cell_output(notebook, "blocked")
