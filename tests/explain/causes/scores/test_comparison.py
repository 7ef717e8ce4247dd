"""Tests for comparing a resource's scores across nodes."""

import pytest

from hasim import Session
from hasim.core.cib import INFINITY
from hasim.explain.causes.scores import ResourceScores, compare_scores, list_primitives

pytestmark = pytest.mark.slow

KILL = "kill -9 $(cat /etc/httpd/run/httpd.pid)"


@pytest.fixture(scope="module")
def start() -> Session:
    return Session("tutorial")


def compare(session: Session, resource: str) -> ResourceScores:
    cib = session.cib()
    assert cib is not None
    return compare_scores(cib, int(session.world.now), resource)


def test_comparison_accepts_primitives_but_not_groups(start: Session) -> None:
    assert list_primitives(start.cib(), int(start.world.now)) == ["vip", "httpd", "ping:0", "ping:1"]  # type: ignore[arg-type]
    with pytest.raises(KeyError, match="no such resource"):
        compare(start, "web")


@pytest.mark.parametrize("resource", ["vip", "httpd"])
def test_assigned_node_matches_running_node(start: Session, resource: str) -> None:
    session = start.fork("test")
    for _ in range(3):
        found = compare(session, resource)
        assert session.running()[resource] == [found.node]
        assert found.actions == ()
        session.run("node1", KILL)
        session.settle()
    found = compare(session, resource)
    assert found.node == "node2"
    loser = next(breakdown for breakdown in found.breakdowns if breakdown.node == "node1")
    assert found.compute_margin(loser) == INFINITY


def test_planned_stop_waits_for_later_group_member(start: Session) -> None:
    session = start.fork("test")
    session.run("node1", "crm resource stop web")
    due = {action.name: action for action in compare(session, "vip").actions}
    assert due["stop vip"].waits_for == ("stop httpd",)
