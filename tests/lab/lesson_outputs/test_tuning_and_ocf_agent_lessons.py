"""Tests that the numbers and results in the text of lessons 20 and 21 match the cell outputs."""

import re

import pytest
from nbformat import NotebookNode

from tests.support.lesson_runner import LessonRunner, get_cell_output

pytestmark = [pytest.mark.slow, pytest.mark.exhaustive(sample=1), pytest.mark.parametrize("edition", ["en", "en-pcs"])]


def test_outage_is_mostly_detection_time(lessons: LessonRunner, edition: str) -> None:
    notebook = lessons.run(edition, "20-tuning.ipynb")
    assert re.search(r"\b4[45]\.\d seconds", get_cell_output(notebook, "crash"))
    assert "not running on any node" in get_cell_output(notebook, "two-crashes")
    assert "not running on any node" in get_cell_output(notebook, "no-room")


def read_alt_text(notebook: NotebookNode, cell_id: str) -> str:
    (text,) = (cell.outputs[-1].metadata["image/png"]["alt"] for cell in notebook.cells if cell.id == cell_id)
    return str(text)


def test_wait_for_all_makes_two_nodes_no_better_than_three(lessons: LessonRunner, edition: str) -> None:
    notebook = lessons.run(edition, "20-tuning.ipynb")
    assert "not running on any node" in get_cell_output(notebook, "both-fail")
    one, two, three = map(int, re.findall(r"nodes?: (\d+) d", read_alt_text(notebook, "node-counts")))
    assert one > 3 * two
    assert two == three
    chain = read_alt_text(notebook, "chain")
    assert "all nodes down, 87 h" in chain
    assert "(wait_for_all), 155 h" in chain


def test_fencing_or_a_third_node_prevents_the_split_brain(lessons: LessonRunner, edition: str) -> None:
    notebook = lessons.run(edition, "20-tuning.ipynb")
    assert "node1 and node2" in get_cell_output(notebook, "cut")
    unprotected, *others = re.findall(r"(?:on|off): (\d+) (\w+)", read_alt_text(notebook, "fencing"))
    assert unprotected == ("2", "h")
    assert [unit == "s" and int(number) < 60 for number, unit in others] == [True] * 3


def test_threshold_of_three_beats_one_and_infinity(lessons: LessonRunner, edition: str) -> None:
    notebook = lessons.run(edition, "20-tuning.ipynb")
    assert re.search(r"\b2\d\.\d seconds", get_cell_output(notebook, "crash-loop"))
    _, one, three, infinity = read_alt_text(notebook, "thresholds").split("Migration threshold: ")
    assert re.match(r"1: [\d.]+ h .* banned by fail counts", one)
    assert re.match(r"3: \d+ min ", three)
    assert re.match(r"INFINITY: \d+ h .* endless restarts", infinity)


def test_agent_is_idempotent_and_failed_stop_blocks_resource(lessons: LessonRunner, edition: str) -> None:
    notebook = lessons.run(edition, "21-ocf-agent.ipynb")
    assert re.findall(r"(?m)^\w+: (\d)$", get_cell_output(notebook, "by-hand")) == list("7000007")
    assert get_cell_output(notebook, "crash").rstrip(".\n").endswith(" is 1")
    assert "FAILED node1 (blocked)" in get_cell_output(notebook, "blocked")
