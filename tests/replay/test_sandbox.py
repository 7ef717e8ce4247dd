"""Tests for trying inputs on a copy of a cluster."""

import pytest

from hasim import Session
from hasim.analysis import OutageSearch
from hasim.replay.sandbox import Sandbox, simulate

pytestmark = pytest.mark.slow


def test_apply_stops_at_failed_command() -> None:
    sandbox = Sandbox(Session("tutorial").world)
    assert not sandbox.apply({"wait": 1}, {"at": "node1", "run": "false"}, {"wait": 1})
    assert len(sandbox.inputs) == 2


def test_simulate_returns_replayable_fork() -> None:
    session = Session("tutorial")
    fork = simulate(session, {"at": "node1", "run": "false"}, {"fault": "power-off", "node": "node1"})
    assert fork.running()["httpd"] == Session.loads(fork.dumps()).running()["httpd"] == ["node2"]
    assert session.history == ()


def test_outage_search_does_not_advance_session() -> None:
    session = Session("tutorial")
    session.wait(5)
    session.undo()
    OutageSearch(session)
    assert (session.history, session.replay.can_redo) == ((), True)
