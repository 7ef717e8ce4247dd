"""What was done before a session begins is part of its starting point, not of its history."""

from typing import Any

import pytest

from hasim.session import Session, SessionError

BROKEN: dict[str, Any] = {
    "hasim": 1,
    "scenario": "tutorial",
    "prepared": [{"at": "node1", "run": "crm node standby node1"}, {"settle": True}],
}


def again(session: Session) -> Session:
    return Session.loads(session.dumps())


def test_nothing_goes_back_behind_the_start() -> None:
    for session in (
        Session.from_header(BROKEN),
        again(Session.from_header(BROKEN)),
        Session.from_header(BROKEN).fork("other"),
    ):
        assert not session.can_undo
        assert not session.undo()
        session.run("node2", "crm resource status")
        session.reset()
        session.seek(-1)
        assert (session.history, session.running()["httpd"]) == ((), ["node2"])


def test_the_shells_do_not_tell_what_was_typed_before() -> None:
    session = again(Session.from_header(BROKEN))
    assert session.run("node1", "history").stdout.split() == ["1", "history"]


def test_what_happened_before_still_explains_the_state() -> None:
    head = BROKEN | {"prepared": [{"at": "node1", "run": "pkill -9 httpd"}, {"wait": 30}]}
    session = Session.from_header(head)
    assert [count for _, _, _, count, _ in session.timeline().fail_counts] == [1]
    assert len(session.events()) == 0


@pytest.mark.parametrize("given", ["crm node standby node1", [{"at": "node9", "run": "true"}], [1]])
def test_what_cannot_be_played_is_refused(given: Any) -> None:
    with pytest.raises(SessionError):
        Session.from_header(BROKEN | {"prepared": given})
