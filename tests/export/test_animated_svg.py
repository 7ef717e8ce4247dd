"""The animated SVG shows connectivity and duplicate instances as the cluster view does."""

from __future__ import annotations

from hasim.export.animated_svg import render_animated_svg
from hasim.session import Session
from hasim.views.animation import build_animation


def render_cuts(nodes: int, *cuts: tuple[str, str]) -> str:
    """Render the animation of cutting links while a resource runs on the first node."""
    names = [f"node{number}" for number in range(1, nodes + 1)]
    config = "property stonith-enabled=false\nprimitive db ocf:pacemaker:Dummy\nlocation at db 100: node1"
    session = Session("two-servers", nodes=names, configure=config)
    session.settle()
    before, start = session.world, len(session.history)
    for pair in cuts:
        session.fault("cut", between=list(pair))
    session.settle()
    return render_animated_svg(build_animation(before, session.history[start:], "en").frames, "en")


def test_connectivity_is_shown_for_more_than_two_nodes() -> None:
    cuts = [(a, b) for a in ("node1", "node2") for b in ("node3", "node4", "node5")]
    assert "[node1 – node2] ✂ [node3 – node4 – node5]" in render_cuts(5, *cuts)
    assert "✂" not in render_cuts(2, ("node1", "node2"))


def test_duplicate_instance_is_drawn_twice() -> None:
    assert render_cuts(2, ("node1", "node2")).count(">multiple active<") == 2
