"""Build animations and check their invariants."""

import json
import re

from hasim.session import Session
from hasim.views.animation import ClusterAnimation, build_animation
from hasim.views.cluster_builder import build_cluster_view
from tests.support.input_strategies import Data

MAX_FRAMES, MAX_DURATION_MS = 8, 10_000
FORMATTING_ARTIFACT = re.compile(r"[{}\[\]|]|None|\bfilm\.|\.\.|。。|、。| [,.;。、]|1000000|  |^ |^[がをにはで]")
"""Matches unformatted fields, message keys and stray punctuation."""


def animate(session: Session, *inputs: Data, lang: str = "en") -> ClusterAnimation:
    """Apply inputs to a session and return their animation."""
    before, start = session.world, len(session.history)
    for data in inputs:
        session.apply(data)
    return build_animation(before, session.history[start:], lang)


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
    for text in (animation.summary, *(frame.text for frame in frames)):
        assert not FORMATTING_ARTIFACT.search(text.replace(" | ", " ")), text
    assert all(frame.text for frame in frames) or len(frames) == 1
    assert bool(animation.summary) == bool(frames[-1].text)
    json.dumps([frame.to_json(lang) for frame in frames])
