"""Tests that the cell outputs of lesson 9 match its text."""

import re

import pytest

from tests.support.lesson_runner import LessonRunner, get_cell_output


@pytest.mark.slow
def test_output_matches_text(lessons: LessonRunner) -> None:
    notebook = lessons.run("en", "09-maintenance.ipynb")
    expected = {
        "standby": "web was down for 1.5 seconds",
        "cleanup": "node2 has the highest score for vip",
        "ban": "httpd is not running on any node",
        "kill-unseen": "the fail count of httpd on node1 is 0",
        "kill-unmanaged": "the fail count of httpd on node1 is 1",
        "copy": "httpd runs on node1",
    }
    assert [] == [
        cell for cell, truth in expected.items() if not get_cell_output(notebook, cell).rstrip().endswith(truth)
    ]
    assert "cli-prefer-web" in get_cell_output(notebook, "constraints")
    assert "last node in the cluster" in get_cell_output(notebook, "ban")
    status = get_cell_output(notebook, "maintenance-screen")
    assert "httpd\t(ocf:heartbeat:apache):\t Started node1 (unmanaged)" in status
    simulation = get_cell_output(notebook, "copy")
    assert re.findall(r"Move +(\w+) +\( node1 -> node2 \)", simulation) == ["vip", "httpd"]
    assert "--verbose\n[root@node1 ~]# crm_simulate" in simulation
