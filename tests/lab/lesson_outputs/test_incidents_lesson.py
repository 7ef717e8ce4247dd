"""Tests that the investigation in lesson 15 matches its text."""

import pytest

from hasim import Session
from hasim.course.lessons.checkpoints import get_builtin_path, parse_cells
from hasim.replay.sandbox import simulate
from tests.support.exercise_cases import is_met


@pytest.mark.slow
def test_backup_fences_the_node_only_before_the_repair() -> None:
    cells = parse_cells(get_builtin_path("15-incidents", "crm").read_text(encoding="utf-8"))
    session = Session._from_header(next(cell.header for cell in cells if cell.header))
    replay = session.run("node1", "crm_simulate -Ssx /var/lib/pacemaker/pengine/pe-warn-0.bz2").stdout
    assert "FAILED node1" in replay
    assert "httpd allocation score on node1: -INFINITY" in replay
    backup = {"at": "node2", "run": "pkill -STOP httpd; sleep 45; pkill -CONT httpd"}
    assert is_met(simulate(session, backup), fenced="node2")
    repaired = simulate(session, {"at": "node1", "run": "crm configure set httpd.stop.timeout 60s"}, backup)
    assert not is_met(repaired, fenced="node2")
    assert is_met(repaired, served={"by": "node2"}, fail_count={"resource": "httpd", "on": "node2", "count": 1})
