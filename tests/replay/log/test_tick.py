"""Tests that `ReplayAccessor.tick` merges consecutive waits without changing the outcome."""

from dataclasses import fields
from typing import Any

import pytest

from hasim.replay.log import steps
from hasim.session import Session


@pytest.mark.slow
@pytest.mark.parametrize(
    "cause",
    [
        {"at": "node1", "run": "pkill -9 httpd"},
        {"at": "node1", "run": "crm node standby node1"},
        {"fault": "power-off", "node": "node1"},
        {"fault": "cut", "between": ["node1", "node2"]},
    ],
)
def test_replay_of_merged_ticks_reproduces_world(cause: dict[str, Any]) -> None:
    session = Session("tutorial")
    session.apply(cause)
    for seconds in (0.1, 0.5, 0.7) * 30:
        session.replay.tick(seconds)
    assert len(session.history) == 2
    replayed = Session.loads(session.dumps())
    assert replayed.replay.mismatch is None
    assert replayed.events().equals(session.events())
    for name in (field.name for field in fields(session.world) if field.name not in ("stacks", "records")):
        assert getattr(replayed.world, name) == getattr(session.world, name), name
    assert [replayed.cib(node) for node in session.nodes] == [session.cib(node) for node in session.nodes]


def test_tick_is_not_merged_into_explicit_wait() -> None:
    session = Session("bare")
    session.wait(5)
    session.replay.tick(1)
    assert [step.input.to_json()["wait"] for step in session.history] == [5, 1]


def test_ticks_with_many_events_are_split_but_undone_together(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(steps, "_MAX_MERGED_EVENTS", 10)
    session = Session("tutorial")
    session.kill("httpd", settle=False)
    for _ in range(20):
        session.replay.tick(1)
    assert 2 < len(session.history) < 20
    session.undo()
    assert session.history == ()
