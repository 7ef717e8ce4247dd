"""Tests for the events that the learner steps through: their states, log lines, and messages."""

import pytest

from hasim.session import Session
from hasim.views.animation import AnimationEvent, build_animation, frames
from hasim.views.animation.events import DrawnMessage
from tests.support.fence_race import FENCE_RACE_SETUP

pytestmark = pytest.mark.slow


def list_events(session: Session, start: int = 0, lang: str = "en") -> list[AnimationEvent]:
    before = session.history[start - 1].world if start else session.replay.initial_world
    return [event for frame in build_animation(before, session.history[start:], lang).frames for event in frame.events]


def find_event(events: list[AnimationEvent], text: str) -> AnimationEvent:
    (event,) = [event for event in events if text in event.text]
    return event


def get_state(event: AnimationEvent, resource: str) -> str:
    assert event.view is not None
    return next(item.state for item in event.view.instances if item.resource.id == resource)


@pytest.mark.parametrize("dialect", ["1.1", "2.1"])
def test_each_event_of_a_restart_has_its_own_state_and_log_line(dialect: str) -> None:
    session = Session("tutorial", dialect=dialect)
    session.kill("httpd")
    events = list_events(session)
    killed, detected, stopping, restarted = (
        find_event(events, text) for text in ("was killed", "detected", "began to stop", "restarted")
    )
    assert [get_state(event, "httpd") for event in (killed, stopping, restarted)] == ["dead", "pending", "running"]
    assert killed.log == ""
    assert "Result of monitor operation for httpd on node1" in detected.log
    assert "Initiating stop operation httpd_stop_0" in stopping.log
    assert "Result of start operation for httpd on node1" in restarted.log
    assert detected.log in session.run("node1", "journalctl --no-pager").stdout
    assert [event.messages for event in events if event.messages] == [(DrawnMessage("monitor", "node1", "httpd"),)]


def test_fence_race_lists_lost_token_and_both_requests() -> None:
    session = Session("tutorial")
    session.run("node1", FENCE_RACE_SETUP)
    session.settle()
    start = len(session.history)
    session.fault("cut", between=["node1", "node2"])
    session.settle()
    events = list_events(session, start)
    token = events[1]
    assert token.text == "The Corosync token did not reach node1 and node2 in time."
    assert f"token timed out ({token.time - events[0].time}ms)" in token.log
    assert token.messages == (DrawnMessage("token", "node1"), DrawnMessage("token", "node2"))
    first, second = (find_event(events, f"requested fencing of {node}") for node in ("node2", "node1"))
    requests = [[item["request"] for item in event.to_json("en")["fencing"]] for event in (first, second)]
    assert requests == [["request: fence node2"], ["request: fence node2", "request: fence node1"]]
    assert "Delaying 'reboot' action targeting node1 using switch for 15s" in second.log
    assert first.text == "node1 requested fencing of node2."
    assert second.text == "node2 requested fencing of node1, but the request was delayed by 15 s."
    elected = find_event(events, "node2 was elected DC").to_json("en")
    assert [node["dc"] for node in elected["nodes"]] == [True, True]
    fenced = find_event(events, "node2 was fenced")
    assert "Peer node2 was terminated" in fenced.log
    assert "UNCLEAN" not in str(fenced.to_json("en"))


def test_token_is_not_lost_if_link_is_restored_in_time() -> None:
    session = Session("tutorial")
    session.fault("cut", between=["node1", "node2"])
    session.wait(0.2)
    session.fault("heal", between=["node1", "node2"])
    session.wait(10)
    assert not any("token" in event.text for event in list_events(session))


def test_events_beyond_limit_share_states_of_frames(monkeypatch: pytest.MonkeyPatch) -> None:
    session = Session("tutorial")
    session.kill("httpd")
    complete = list_events(session)
    monkeypatch.setattr(frames, "MAX_EVENT_VIEWS", 2)
    limited = list_events(session)
    assert [event.text for event in limited] == [event.text for event in complete]
    assert "nodes" not in find_event(limited, "began to stop").to_json("en")
