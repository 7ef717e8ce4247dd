"""Crash loops and slow starts."""

from datetime import timedelta

import pytest

from hasim import Cluster, Session

pytestmark = pytest.mark.slow


def build_cluster(**settings):
    cluster = Cluster(["a", "b"])
    cluster.add_resource("web", **settings)
    return cluster


@pytest.mark.parametrize("resource", ["vip", "httpd", "ping"])
def test_crash_loop_settles_at_the_threshold(resource):
    session = Session("tutorial")
    session.fault("crash-loop", node="node1", resource=resource)
    assert "node1" not in session.running()[resource]
    assert session.settle()
    assert session.running()[resource] == ["node2"]
    assert session.fail_count(resource, "node1") == 3


def test_each_crash_is_an_outage_that_a_monitor_detects():
    cluster = build_cluster(migration_threshold=3)
    cluster.fault("crash-loop", node="a", resource="web")
    cluster.settle()
    outages = Session.loads(cluster.dumps()).downtime()
    assert list(outages["trigger"]) == ["web crashed on a"] * 3
    assert (outages["detection"] > 9).all()
    assert "no restart or cleanup cures" in str(cluster.why("web"))
    assert not any(remedy.commands for remedy in cluster.why("web").remedies)  # A cleanup only follows the repair.


def test_crash_during_a_monitor_does_not_hide_the_outage():
    session = Session("tutorial")
    session.fault("crash-loop", node="node1", resource="ping")
    session.wait(100)
    assert session.running()["httpd"] == ["node2"]
    assert session.downtime("web")["seconds"].sum() > 0


def test_crash_loop_survives_a_reboot_until_it_is_repaired():
    cluster = build_cluster(migration_threshold=1, preferred_node="a")
    cluster.fault("crash-loop", node="a", resource="web")
    cluster.power("a", on=False)
    cluster.power("a", on=True)
    assert cluster.fail_count("web", "a") == 1
    cluster.fault("crash-loop-end", node="a", resource="web")
    cluster.cleanup("web")
    assert cluster.running() == {"web": ["a"]}


@pytest.mark.parametrize("resource", ["web", "unknown", None])
def test_crash_loop_needs_a_primitive(resource):
    session = Session("tutorial")
    with pytest.raises(ValueError, match=r"primitive|resource"):
        session.fault("crash-loop", node="node1", resource=resource)
    assert not session.history


@pytest.mark.parametrize("seconds", [2.5, 595, 900])
def test_resource_is_down_while_it_starts(seconds):
    cluster = build_cluster(start_time=timedelta(seconds=seconds))
    cluster.kill("web")
    cluster.move("web", "b")
    outages = Session.loads(cluster.dumps()).downtime()
    assert list(outages["recovery"]) == pytest.approx([seconds, seconds], abs=0.5)
    assert cluster.fail_count("web", "a") == 1


def test_verb_returns_during_an_endless_loop_of_slow_starts():
    cluster = build_cluster(start_time=900)
    cluster.fault("crash-loop", node="b", resource="web")
    cluster.move("web", "b")
    assert not cluster.history[-1].settled


@pytest.mark.parametrize("value", [-1, float("nan"), float("inf"), True, "soon", None])
def test_invalid_start_time_is_rejected(value):
    with pytest.raises(ValueError, match="start_time must be"):
        build_cluster(start_time=value)
