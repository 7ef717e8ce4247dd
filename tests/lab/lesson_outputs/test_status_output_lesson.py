"""Tests that the cell outputs of lesson 2 match its text."""

import re

import pytest

from tests.support.lesson_runner import LessonRunner, get_cell_output, get_check_output


@pytest.mark.slow
def test_output_matches_text(lessons: LessonRunner) -> None:
    notebook = lessons.run("en", "02-status-and-logs.ipynb")
    assert "Clone Set: clone_ping" in get_cell_output(notebook, "status")
    for part in ("Node Attributes:", "Migration Summary:", "Last change:", "partition with quorum"):
        assert part in get_cell_output(notebook, "screen")
    assert "fail count of httpd on node1 is 0" in get_cell_output(notebook, "stop-httpd")
    brief, full = get_cell_output(notebook, "look-httpd").split("crm_mon -1r ")
    assert "httpd" not in brief
    assert "1 member inactive" in brief
    assert "Stopped (disabled)" in full
    log = get_cell_output(notebook, "log").partition("-f1")[2]  # The command repeats the messages.
    steps = (
        "expected 'ok' but got 'not running'",
        "Setting fail-count",
        "Actions: Recover",
        "Result of stop",
        "Result of start",
        "-> S_IDLE",
    )
    places = [log.index(step) for step in steps]
    assert places == sorted(places)
    assert log.count("notice:") == len(steps)
    plan = get_cell_output(notebook, "plan")
    assert re.search(r"Recover +vip.*\n.*Restart +httpd", plan)
    assert "httpd: migration-threshold=3 fail-count=1 " in plan
    dc_log, other_log = get_cell_output(notebook, "two-logs").split("@node2")
    assert "node1 -> node2" in dc_log
    assert "node1 -> node2" not in other_log


@pytest.mark.exhaustive(sample=1)
@pytest.mark.slow
@pytest.mark.parametrize("edition", ["en", "ja-pcs"])
def test_outage_lasts_about_one_monitor_interval(edition: str, lessons: LessonRunner) -> None:
    notebook = lessons.run(edition, "02-status-and-logs.ipynb")
    output = get_cell_output(notebook, "kill-now")
    assert "httpd\t(ocf:heartbeat:apache):\t Started node1" in output
    assert "Connection refused" in output
    caption = get_check_output(notebook, "kill-now").splitlines()[0]  # A description of the figure may follow.
    (downtime,) = re.findall(r"\d+\.\d", caption)
    assert 9 < float(downtime) < 11
