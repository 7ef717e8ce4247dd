"""Bills side by side: the winner, the margin, and what is due."""

from __future__ import annotations

import pytest

from hasim import Session
from hasim.cib import INFINITY
from hasim.explain.scores import ResourceScores, compare_scores, list_primitives

KILL = "kill -9 $(cat /etc/httpd/run/httpd.pid)"


@pytest.fixture(scope="module")
def start() -> Session:
    return Session("tutorial")


def asked(session: Session, resource: str) -> ResourceScores:
    cib = session.cib()
    assert cib is not None
    return compare_scores(cib, int(session.timestamp()), resource)


def test_every_primitive_and_instance_can_be_compared(start: Session) -> None:
    assert list_primitives(start.cib(), int(start.timestamp())) == ["vip", "httpd", "ping:0", "ping:1"]  # type: ignore[arg-type]
    with pytest.raises(KeyError, match="no such resource"):
        asked(start, "web")


@pytest.mark.parametrize("resource", ["vip", "httpd"])
def test_the_winner_is_where_it_truly_runs(start: Session, resource: str) -> None:
    session = start.fork("test")
    for _ in range(3):
        found = asked(session, resource)
        assert session.running()[resource] == [found.node]
        assert found.actions == ()
        session.run("node1", KILL)
        session.settle()
    found = asked(session, resource)
    assert found.node == "node2"
    loser = next(each for each in found.breakdowns if each.node == "node1")
    assert found.compute_margin(loser) == INFINITY


def test_a_stop_that_is_due_waits_for_the_member_above(start: Session) -> None:
    session = start.fork("test")
    session.run("node1", "crm resource stop web")
    due = {deed.name: deed for deed in asked(session, "vip").actions}
    assert due["stop vip"].waits_for == ("stop httpd",)
