"""Tests that Why? gives only verified causes for promoted roles and clone instances."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from hasim import Cluster, Session
from tests.support.cib_strategies import make_settings

pytestmark = pytest.mark.slow

AGENT_SCORE = "promotion score from the resource agent"
DUMMY = "ocf:pacemaker:Dummy op monitor interval=10s"


def build_database(node_count: int = 2, stickiness: int | str = 0) -> Cluster:
    cluster = Cluster(node_count, stickiness=stickiness)
    cluster.add_resource("db")
    cluster.add_clone("dbs", "db", promotable=True)
    for name in ("ip", "app"):
        cluster.add_resource(name, migration_threshold=1)
        cluster.run("node1", f"crm configure colocation {name}-with-primary inf: {name} dbs:Promoted")
        cluster.settle()
    return cluster


@make_settings(10)
@given(node_count=st.integers(2, 3), stickiness=st.sampled_from([0, 100, "INFINITY"]), is_ban=st.booleans())
def test_dependent_that_took_the_primary_along_is_named(node_count: int, stickiness: int | str, is_ban: bool) -> None:
    cluster = build_database(node_count, stickiness)
    (home,) = cluster.running()["ip"]
    if is_ban:
        cluster.ban("ip", home)
    else:
        cluster.kill("ip")
    assert cluster.running()["ip"] not in ([], [home])
    for name in ("dbs", "app"):
        summary = cluster.why(name).summary
        assert (f"cli-ban-ip-on-{home}" if is_ban else "ip reached its migration threshold") in summary
        assert AGENT_SCORE not in summary
    assert "ip-with-primary" in cluster.why("dbs").summary
    cluster.cleanup("ip")
    assert "fail count 1" not in cluster.why("dbs").summary


def test_agent_score_is_named_if_it_decides() -> None:
    assert AGENT_SCORE in build_database().why("dbs").summary


@pytest.mark.parametrize(("lang", "words"), [("en", "promoted on node1 and node2"), ("ja", "同時に昇格")])
def test_two_primaries_are_reported(lang: str, words: str) -> None:
    cluster = build_database()
    assert words not in str(cluster.why("dbs", lang=lang))
    cluster.partition(["node1"], ["node2"])
    assert words in cluster.why("dbs", lang=lang).summary


def test_clone_that_restarts_is_told_the_ordering() -> None:
    lines = [
        "property stonith-enabled=false",
        f"primitive first {DUMMY} meta resource-stickiness=100",
        f"primitive worker {DUMMY}",
        "clone workers worker",
        "order start-up Mandatory: first workers",
    ]
    session = Session("two-servers", nodes=["a", "b", "c"], configure="\n".join(lines))
    session.standby(session.running()["first"][0])
    summary = session.why("workers").summary
    assert "restarted worker" in summary
    assert "starts only after first (constraint start-up)" in summary


def test_ban_that_changes_nothing_is_not_the_cause_of_a_missing_instance() -> None:
    lines = ["property stonith-enabled=false", f"primitive job {DUMMY}", "clone jobs job meta clone-max=2"]
    session = Session("two-servers", nodes=["a", "b", "c"], configure="\n".join([*lines, "location no jobs -inf: c"]))
    assert session.why("jobs").causes[0].key == "limit"
