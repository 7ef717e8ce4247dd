"""Tests that explanations evaluate date rules in the session's time zone."""

import pytest

from hasim import Session
from hasim.simulator.stack.status.cluster_status import unpack_cached
from tests.explain.cib_builders import NOW, build_cluster, build_primitive

pytestmark = pytest.mark.slow

EVENING = "location l d rule -inf: date spec hours=18-20"


def test_explanation_agrees_with_cluster_decision() -> None:
    statements = f"primitive d Dummy\n{EVENING}\nproperty stonith-enabled=false"
    start = "2026-05-03T18:30:00+09:00"
    session = Session("two-servers", timezone="Asia/Tokyo", start=start, configure=statements)
    session.settle()
    assert session.running() == {"d": []}
    assert session.why("d").cause.startswith("d is not running: the constraint l bans d from")
    assert session.why("d", "node1").score == -1_000_000
    assert set(session.scores()["score"]) == {-1_000_000}
    assert [explanation.subject for explanation in session.diagnose() if explanation.causes] == ["d"]


def test_evidence_uses_local_time() -> None:
    session = Session("tutorial", dialect="1.1", timezone="Asia/Tokyo", start="2020-05-03T09:00:00+09:00")
    for _ in range(3):
        session.run("node1", "pkill -9 httpd")
        session.settle()
    (line,) = [line for line in session.why("httpd").evidence if line.startswith("monitor of httpd on node1")]
    assert " at 2020-05-03 09:00:" in line
    assert " JST: not running" in line


def test_unpack_cache_is_keyed_by_time_zone() -> None:
    cib = build_cluster(build_primitive("d"), {"n1": ""})
    found = [unpack_cached(cib, NOW, name) for name in ("UTC", "Asia/Tokyo", "UTC")]
    assert found[0] is found[2] is not found[1]
