"""Tests that the steps of the optional lessons accept equivalent solutions and reject typical mistakes."""

from functools import cache

import pytest

from hasim import Session
from hasim.course.checkpoints import get_builtin_path, parse_cells
from hasim.course.lessons import LESSONS
from hasim.course.registry import load_step
from hasim.course.solutions import Solution, parse_solution

VIP = "pcs resource create vip ocf:heartbeat:IPaddr2 ip=192.168.0.203 --group store"
ATTEMPTS = [
    ("clones/limit", "crm resource meta worker set clone-max 2", True),  # The tool updates the parent clone.
    ("clones/limit", "crm node standby node1", False),
    ("clones/unlock", "ssh node2 rm /var/lib/pgsql/tmp/PGSQL.lock", False),
    ("network/stickiness", "crm resource meta httpd set resource-stickiness 100", False),
    ("network/refresh", "crm_attribute -N node1 -n default_ping_set -v 1000", False),
    ("own/export", "pcs cluster cib", True),
    ("own/fail-back", "crm resource ban erp beta", False),
    ("own/fail-back", ["crm resource ban erp beta", "crm resource clear erp"], True),
    ("own/other-node", "crm node standby beta", False),
    ("storage/address", f"{VIP} --before fs", False),
    ("storage/write", "echo hello > /srv/web/news", False),
    ("watchdog/prepare", "ssh node3 'modprobe softdog; systemctl enable sbd; systemctl stop corosync'", False),
    ("watchdog/timeout", "crm configure property stonith-enabled=false", False),
    ("watchdog/timeout", "crm configure property stonith-watchdog-timeout=10s", True),
    ("links/restore", [{"fault": "heal", "between": ["node1", "node2"]}], False),
    ("links/prepare", "ssh node2 'chmod +x /usr/local/bin/tell; touch /var/log/told'", False),
    ("links/prepare", "ssh node2 'chmod 755 /usr/local/bin/tell; touch /var/log/told; chmod 666 /var/log/told'", True),
    ("remote/reconnect", "crm resource cleanup app", False),
    ("tuning/expire", "crm resource cleanup httpd", False),
    ("agents/executable", "chmod +x /usr/lib/ocf/resource.d/local/Worker", False),
    ("agents/repair", "rm /run/worker.pid; crm resource cleanup worker", False),
]


@cache
def replay_lesson(topic: str) -> dict[str, Session]:
    """Return the cluster at the start of each step of a topic's lesson, by step id."""
    lesson = next(lesson for lesson in LESSONS if topic in lesson.topics)
    starts = {}
    for cell in parse_cells(get_builtin_path(lesson.name, "crm").read_text("utf-8")):
        if cell.header:
            session = Session.from_header(cell.header)
        if cell.source.startswith("your_turn"):
            starts[cell.source.split('"')[1]] = session.fork(cell.id)
        for data in cell.inputs:
            session.apply(data)
    return starts


@pytest.mark.slow
@pytest.mark.exhaustive
@pytest.mark.parametrize(("step_id", "attempt", "is_accepted"), ATTEMPTS)
def test_step_judges_attempt(step_id: str, attempt: Solution, is_accepted: bool) -> None:
    step, session = load_step(step_id), replay_lesson(step_id.partition("/")[0])[step_id].fork("attempt")
    since = len(session.history)
    assert not step.evaluate_since(session, since).done
    for data in parse_solution(attempt, session.nodes):
        assert session.apply(data).result.exit == 0
        session.settle()
    result = step.evaluate_since(session, since)
    assert result.done == is_accepted, result.hint
    assert is_accepted or result.hint
