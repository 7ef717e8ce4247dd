"""Build animations and check their invariants."""

import json
import re

from hasim.session import Session
from hasim.views.animation import ClusterAnimation, build_animation
from hasim.views.collect import build_cluster_view
from tests.support.input_strategies import Data

MAX_FRAMES, MAX_DURATION_MS = 8, 10_000
FORMATTING_ARTIFACT = re.compile(r"[{}\[\]|]|None|\bfilm\.|\.\.|。。|、。| [,.;。、]|1000000|  |^ |^[がをにはで]")
"""Traces of a program in a text."""


def animate(session: Session, *given: Data, lang: str = "en") -> ClusterAnimation:
    """The film of some inputs, played on."""
    before, begun = session.world, len(session.history)
    for each in given:
        session.apply(each)
    return build_animation(before, session.history[begun:], lang)


def run_and_settle(line: str, node: str = "node1") -> tuple[Data, Data]:
    """What a cell does: a command, and the cluster left to settle."""
    return {"at": node, "run": line}, {"settle": True}


def check_invariants(found: ClusterAnimation, session: Session, lang: str) -> None:
    """What holds of every film."""
    frames = found.frames
    assert 1 <= len(frames) <= MAX_FRAMES
    assert sum(frame.duration for frame in frames) <= MAX_DURATION_MS
    assert frames[-1].view == build_cluster_view(session.world)
    assert frames[-1].view.time == session.world.time
    times = [frame.view.time for frame in frames]
    assert times == sorted(times)
    for text in (found.summary, *(frame.text for frame in frames)):
        assert not FORMATTING_ARTIFACT.search(text.replace(" | ", " ")), text
    assert all(frame.text for frame in frames) or len(frames) == 1
    assert bool(found.summary) == bool(frames[-1].text)
    json.dumps([frame.to_json(lang) for frame in frames])
