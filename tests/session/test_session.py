"""Tests for undo, redo, forking, saving and loading."""

import json
from pathlib import Path

import pytest

from hasim import Session, __version__
from hasim.session import ReplayError, ReplayMismatch, SessionError

KILL = "kill -9 $(cat /etc/httpd/run/httpd.pid)"


def state(session: Session) -> str:
    """Serialize the observable state of a session."""
    steps = [step.to_json() for step in session.history]
    cibs = [cib.text() for node in session.nodes if (cib := session.cib(node)) is not None]
    return json.dumps([steps, cibs, session.time, session.running()])


@pytest.fixture(scope="module")
def killed() -> Session:
    session = Session("tutorial")
    session.run("node1", KILL)
    session.settle()
    return session


@pytest.mark.slow
def test_kill_is_counted_and_recovered(killed: Session) -> None:
    view = killed.view()
    assert view is not None
    assert {"httpd": {"node1": 1}} == view.failcounts
    assert ["node1"] == killed.running()["httpd"]
    assert [("node1", "httpd", 1, "failure")] == [row[1:] for row in killed.replay.timeline().fail_counts]


def test_replay_is_deterministic(killed: Session) -> None:
    again = Session.loads(killed.dumps())
    assert state(killed) == state(again)
    assert killed.dumps() == again.dumps()


def test_undo_then_redo_restores_state(killed: Session) -> None:
    session = killed.fork("undo")
    before = state(session)
    assert session.undo()
    assert session.undo()
    assert not session.undo()
    assert {} == session.view().failcounts  # type: ignore[union-attr]
    assert session.redo()
    assert session.redo()
    assert not session.redo()
    assert before == state(session)


def test_new_input_clears_redo_stack(killed: Session) -> None:
    session = killed.fork("other")
    session.undo()
    assert session.replay.can_redo
    session.wait(1)
    assert not session.replay.can_redo


def test_forks_are_independent(killed: Session) -> None:
    before = state(killed)
    fork = killed.fork("fork")
    fork.run("node1", KILL)
    fork.settle()
    assert before == state(killed)
    assert {"httpd": {"node1": 2}} == fork.view().failcounts  # type: ignore[union-attr]


def test_step_stops_at_next_visible_event(killed: Session) -> None:
    session = killed.fork("step")
    session.run("node1", KILL)
    step = session.step()
    assert step is not None
    assert step.records
    assert {step.records[-1].time} == {step.world.time}
    assert 0 < session.time - killed.time <= 20


def test_save_and_load_round_trip(killed: Session, tmp_path: Path) -> None:
    file = str(tmp_path / "kept.jsonl")
    killed.save(file)
    assert state(killed) == state(Session.load(file))


def test_command_on_unknown_node_raises_and_leaves_session_unchanged(killed: Session) -> None:
    before = killed.dumps()
    with pytest.raises(SessionError, match="node9"):
        killed.run("node9", "ls")
    assert before == killed.dumps()


def test_tables_report_events_fail_counts_and_scores(killed: Session) -> None:
    assert ["time", "node", "kind", "text"] == list(killed.events().columns)
    assert [1] == list(killed.failcounts()["fail_count"])
    scores = killed.scores()
    row = scores[(scores.resource == "vip") & (scores.node == "node1")].iloc[-1]
    assert 1_000_000 == row["score"]


def test_why_returns_score_breakdown_for_node(killed: Session) -> None:
    breakdown = killed.why("vip", "node1")
    assert breakdown.score == 1_000_000
    assert "stickiness" in {cause.kind for cause in breakdown.causes}
    with pytest.raises(KeyError):
        killed.why("nothing", "node1")


def test_seek_preserves_redo_stack(killed: Session) -> None:
    session = killed.fork("travel")
    before = state(session)
    session.replay.seek(0)
    assert () == session.history
    assert killed.history == session.replay.redo_stack
    session.replay.seek(1)
    assert (killed.history[:1], killed.history[1:]) == (session.history, session.replay.redo_stack)
    session.replay.seek(99)
    assert before == state(session)
    session.replay.seek(-1)
    assert killed.history == session.replay.redo_stack


@pytest.mark.slow
def test_replay_mismatch_is_reported(killed: Session) -> None:
    """An upgrade can change the outcome of a saved session."""
    assert Session.loads(killed.dumps()).replay.mismatch is None
    text = killed.dumps()
    other = text.replace('"run": "kill', '"run": "systemctl stop corosync; kill').replace(__version__, "0.0.1")
    assert Session.loads(other).replay.mismatch == ReplayMismatch(1, "0.0.1")


def test_replay_error_includes_partial_session(killed: Session) -> None:
    with pytest.raises(ReplayError, match="line 4: ") as refusal:
        Session.loads(killed.dumps() + '{"fault": "earthquake"}\n')
    assert refusal.value.partial_session.dumps() == killed.dumps()


def test_lone_surrogate_can_be_saved(tmp_path: Path) -> None:
    """Browsers send a lone surrogate for a truncated emoji."""
    session = Session("bare")
    assert session.run("node1", "echo \ud83d\ude00 \ud83d").stdout == "\U0001f600 \ufffd\n"
    session.apply({"wait": 1, "remark": "\ud83d"})
    session.save(str(tmp_path / "s"))
    assert Session.load(str(tmp_path / "s")).dumps() == session.dumps()


@pytest.mark.parametrize(
    "header",
    [
        {"lang": "de"},
        {"lang": ["en"]},
        {"scenario": ["bare"]},
        {"start": "9999-12-31"},
        {"start": "0001-01-01"},
        {"configure": "\ud83d"},
    ],
)
def test_invalid_header_error_names_the_key(header: dict[str, object]) -> None:
    with pytest.raises(ValueError, match=next(iter(header)) if "lang" not in header else "lang"):
        Session.loads(json.dumps({"hasim": 1, "scenario": "bare", **header}))
