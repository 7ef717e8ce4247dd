"""Tests that the cell outputs of lesson 4 match its text."""

import re

import pytest

from tests.support.lesson_runner import LessonRunner, get_cell_output


@pytest.mark.slow
@pytest.mark.exhaustive
@pytest.mark.parametrize("edition", ["en", "en-pcs"])
def test_output_matches_text(lessons: LessonRunner, edition: str) -> None:
    notebook = lessons.run(edition, "04-resources-and-groups.ipynb")
    assert re.findall(r"(\w+)(?:\* | \(required\))", get_cell_output(notebook, "agents")) == ["ip"]
    assert ("Blind faith" in get_cell_output(notebook, "create-vip")) == (edition == "en")
    assert re.findall(r"Started (\w+)", get_cell_output(notebook, "apart")) == ["node1", "node2"]
    assert "Connection refused" in get_cell_output(notebook, "apart")
    assert "httpd is not running" in get_cell_output(notebook, "stop-vip")
    assert "target-role=Stopped" in get_cell_output(notebook, "show-vip")
    assert "httpd is not running" in get_cell_output(notebook, "typo")
    for node in ("node1", "node2"):
        assert f"httpd start on {node} returned 'not installed'" in get_cell_output(notebook, "failed-starts")
    reasons = re.findall(r"ocf-exit-reason:(.*)", get_cell_output(notebook, "failed-starts"))
    assert "shop.cnf not found" in reasons[0]
    assert "shop.conf not found" in get_cell_output(notebook, "fix-typo")
    assert re.findall(r"Started (\w+)", get_cell_output(notebook, "enable")) == ["node1"]
    assert "node1 and node2" in get_cell_output(notebook, "enable")
