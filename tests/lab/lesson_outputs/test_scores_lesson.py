"""Tests that the cell outputs of lesson 5 match its text."""

import re

import pytest

from tests.support.lesson_runner import LessonRunner, get_cell_output, get_check_output

pytestmark = pytest.mark.slow

LESSON = "05-scores-and-constraints.ipynb"


def test_placement_matches_text(lessons: LessonRunner) -> None:
    notebook = lessons.run("en", LESSON)
    answers = {
        "location": "db runs on node3",
        "wish": "node2 has the highest score for app",
        "ban": "the score of db on node3 is -INFINITY",
        "order": "app runs on node2",
        "crash-db": "app and db were stopped or restarted",
    }
    assert [cell for cell, answer in answers.items() if answer not in get_cell_output(notebook, cell)] == []
    assert "mail moved to node1" in get_check_output(notebook, "location")
    assert "db moved to node1" in get_check_output(notebook, "ban")
    assert "app moved to node1" in get_check_output(notebook, "colocation")
    assert "db runs on node1; app runs on node2; mail runs on node2" in get_check_output(notebook, "remove")


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("edition", ["en", "ja-pcs"])
def test_scores_match_text(lessons: LessonRunner, edition: str) -> None:
    output = get_cell_output(lessons.run(edition, LESSON), "simulate")
    assert set(re.findall(r"(\w+) allocation score on (\w+): ([1-9]\d*)", output)) == {
        ("db", "node3", "300"),
        ("app", "node1", "100"),
        ("app", "node2", "200"),
        ("mail", "node1", "200"),
    }
