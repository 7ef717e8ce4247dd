"""Build animations and check their invariants."""

import json

from hasim.session import Session
from hasim.views.animation import ClusterAnimation
from hasim.views.cluster_builder import build_cluster_view
from tests.support.caption_oracle import check_narration
from tests.support.input_strategies import Data

MAX_FRAMES, MAX_DURATION_MS = 8, 10_000


def animate(session: Session, *inputs: Data, lang: str = "en") -> ClusterAnimation:
    """Apply inputs to a session, validate the captions of their animation, and return the animation."""
    before, start = session.world, len(session.history)
    for data in inputs:
        session.apply(data)
    return check_narration(before, session.history[start:], lang)


def run_and_settle(line: str, node: str = "node1") -> tuple[Data, Data]:
    """Return the inputs that run a command and let the cluster settle."""
    return {"at": node, "run": line}, {"settle": True}


def check_invariants(animation: ClusterAnimation, session: Session, lang: str) -> None:
    """Assert the properties that every animation must have."""
    frames = animation.frames
    assert 1 <= len(frames) <= MAX_FRAMES
    assert sum(frame.duration for frame in frames) <= MAX_DURATION_MS
    assert frames[-1].view == build_cluster_view(session.world)
    assert frames[-1].view.time == session.world.time
    times = [frame.view.time for frame in frames]
    assert times == sorted(times)
    assert all(frame.text for frame in frames) or len(frames) == 1
    assert bool(animation.summary) == bool(frames[-1].text)
    json.dumps([frame.to_json(lang) for frame in frames])
