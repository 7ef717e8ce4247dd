"""The saved film shows the same as the living picture: who hears whom, and what runs twice."""

from __future__ import annotations

from hasim.export.animated_svg import render_animated_svg
from hasim.session import Session
from hasim.views.animation import build_animation


def saved(nodes: int, *cuts: tuple[str, str]) -> str:
    """The film of a service on the first machine, while paths are cut."""
    names = [f"node{number}" for number in range(1, nodes + 1)]
    configured = "property stonith-enabled=false\nprimitive db ocf:pacemaker:Dummy\nlocation at db 100: node1"
    session = Session("two-servers", nodes=names, configure=configured)
    session.settle()
    before, begun = session.world, len(session.history)
    for pair in cuts:
        session.fault("cut", between=list(pair))
    session.settle()
    return render_animated_svg(build_animation(before, session.history[begun:], "en").frames, "en")


def test_many_machines_have_a_line_that_says_who_hears_whom() -> None:
    rooms = [(one, other) for one in ("node1", "node2") for other in ("node3", "node4", "node5")]
    assert "[node1 – node2] ✂ [node3 – node4 – node5]" in saved(5, *rooms)
    assert "✂" not in saved(2, ("node1", "node2"))


def test_what_runs_twice_is_drawn_twice() -> None:
    assert saved(2, ("node1", "node2")).count(">runs twice<") == 2
