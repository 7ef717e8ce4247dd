"""What is derived from a timeline is computed once, and never mixed up with that of another."""

from hasim import Session
from hasim.util.caching import clear_identity_caches
from hasim.views.timeline_series import build_placement


def test_each_timeline_has_its_own_series() -> None:
    clear_identity_caches()  # A cache that fills up is emptied.
    session = Session("tutorial")
    before = session.replay.timeline()
    placement = build_placement(before, "httpd")
    session.standby("node1")
    assert build_placement(session.replay.timeline(), "httpd").current.nodes == ("node2",)
    assert build_placement(before, "httpd") is placement
    assert placement.current.nodes == ("node1",)
