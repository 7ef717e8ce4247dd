"""Rules with dates are read in the time zone of the session, as the DC reads them."""

from __future__ import annotations

from hasim import Session
from hasim.pacemaker.cluster_status import unpack_cached
from tests.explain.cib_builders import NOW, build_cluster, build_primitive

EVENING = "location l d rule -inf: date spec hours=18-20"


def test_an_answer_agrees_with_the_decision_of_the_cluster() -> None:
    statements = f"primitive d Dummy\n{EVENING}\nproperty stonith-enabled=false"
    start = "2026-05-03T18:30:00+09:00"
    session = Session("two-servers", timezone="Asia/Tokyo", start=start, configure=statements)
    session.settle()
    assert session.running() == {"d": []}
    assert session.why("d").cause.startswith("d runs nowhere: the constraint l keeps d off")
    assert session.why("d", "node1").score == -1_000_000
    assert set(session.scores()["score"]) == {-1_000_000}
    assert [each.subject for each in session.diagnose()] == ["d"]


def test_what_shows_a_failure_has_the_time_that_the_learner_reads() -> None:
    session = Session("tutorial", dialect="1.1", timezone="Asia/Tokyo", start="2020-05-03T09:00:00+09:00")
    for _ in range(3):
        session.run("node1", "pkill -9 httpd")
        session.settle()
    (line,) = [each for each in session.why("httpd").evidence if each.startswith("monitor of httpd on node1")]
    assert " at 2020-05-03 09:00:" in line
    assert " JST: not running" in line


def test_the_same_configuration_is_kept_apart_by_time_zone() -> None:
    cib = build_cluster(build_primitive("d"), {"n1": ""})
    found = [unpack_cached(cib, NOW, name) for name in ("UTC", "Asia/Tokyo", "UTC")]
    assert found[0] is found[2] is not found[1]
