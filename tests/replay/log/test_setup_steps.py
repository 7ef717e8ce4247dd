"""Tests that setup inputs are part of a session's initial state rather than its history."""

from typing import Any

import pytest

from hasim.session import Session, SessionError

BROKEN: dict[str, Any] = {
    "hasim": 1,
    "scenario": "tutorial",
    "prepared": [{"at": "node1", "run": "crm node standby node1"}, {"settle": True}],
}


def reload(session: Session) -> Session:
    return Session.loads(session.dumps())


@pytest.mark.slow
def test_setup_cannot_be_undone() -> None:
    for session in (
        Session._from_header(BROKEN),
        reload(Session._from_header(BROKEN)),
        Session._from_header(BROKEN).fork("other"),
    ):
        assert not session.replay.can_undo
        assert not session.undo()
        session.run("node2", "crm resource status")
        session.reset()
        session.replay.seek(-1)
        assert (session.history, session.running()["httpd"]) == ((), ["node2"])


@pytest.mark.slow
def test_shell_history_is_cleared() -> None:
    session = reload(Session._from_header(BROKEN))
    assert session.run("node1", "history").stdout.split() == ["1", "history"]


def test_setup_appears_in_timeline_but_not_events() -> None:
    header = BROKEN | {"prepared": [{"at": "node1", "run": "pkill -9 httpd"}, {"wait": 30}]}
    session = Session._from_header(header)
    assert [count for _, _, _, count, _ in session.replay.timeline().fail_counts] == [1]
    assert len(session.events()) == 0


@pytest.mark.parametrize("given", ["crm node standby node1", [{"at": "node9", "run": "true"}], [1]])
def test_invalid_setup_raises(given: Any) -> None:
    with pytest.raises(SessionError):
        Session._from_header(BROKEN | {"prepared": given})
