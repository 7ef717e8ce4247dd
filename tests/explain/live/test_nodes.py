"""What `why` says first about a node."""

import pytest

from hasim import Cluster, Session

pytestmark = pytest.mark.slow


def build_cluster(count, **settings):
    cluster = Cluster([f"node{number + 1}" for number in range(count)], **settings)
    cluster.add_resource("web")
    return cluster


def test_online_node_without_quorum_counts_its_votes():
    cluster = build_cluster(4)
    assert "quorum" not in cluster.why("node1").cause
    cluster.partition(["node1", "node2"])
    assert "no quorum with only 2 of 4 votes" in cluster.why("node1").cause


def test_fencing_keeps_its_reason_after_unrelated_actions():
    cluster = build_cluster(4, fencing=True)
    cluster.partition(["node1"])
    before = cluster.why("node1").cause
    assert "token timeout" in before
    cluster.standby("node4")
    cluster.kill("web")
    assert cluster.why("node1").cause == before


def test_past_fencing_does_not_explain_a_later_absence():
    cluster = build_cluster(3, fencing=True)
    cluster.power("node3", on=False)
    cluster.power("node3", on=True)
    cluster.standby("node3")
    assert cluster.why("node3").cause.startswith("node3 is in standby")


def test_failed_stop_comes_before_the_standby_that_asked_for_it():
    cluster = Cluster(["east", "west"], fencing=True)
    for node in cluster.nodes:
        unit = "[Service]\nExecStart=/usr/bin/sleep infinity\nExecStop=/usr/bin/sleep 90\n"
        cluster.write(node, "/etc/systemd/system/slow.service", unit)
        cluster.run(node, "systemctl daemon-reload")
    cluster.run("east", "pcs resource create slow systemd:slow op stop timeout=30s")
    cluster.settle()
    (host,) = cluster.running()["slow"]
    cluster.standby(host)
    event = cluster.why(host).reaction.event
    assert "stop operation of slow" in event
    assert "standby" not in event


@pytest.mark.parametrize(("started", "is_blamed"), [("node1", False), ("node1 node2", True)])
def test_wait_for_all_is_blamed_only_if_the_votes_would_be_enough(started, is_blamed):
    cluster = build_cluster(3)
    for command in ("cluster stop --all", "quorum update wait_for_all=1", f"cluster start {started}"):
        assert cluster.run("node1", f"pcs {command}").exit == 0
    cluster.wait(60)
    assert ("wait_for_all" in cluster.why("web").cause) == is_blamed


def test_member_that_escapes_the_maintenance_of_its_group_is_named():
    session = Session("tutorial")
    session.run("node1", "crm resource maintenance web")
    assert "still managed" not in str(session.why("vip"))
    session.run("node1", "crm resource maintenance httpd off")
    assert "httpd is still managed" in str(session.why("vip"))


def test_fencings_that_follow_separate_faults_are_no_loop():
    cluster = build_cluster(2, fencing=True)
    for node in ("node2", "node1"):
        cluster.power(node, on=False)
        cluster.power(node, on=True)
    cluster.power("node2", on=False)
    assert list(cluster.events().query("kind == 'fenced'").node) == ["node2", "node1", "node2"]
    assert "fencing each other" not in str(cluster.why("node2"))


def test_cleanup_keeps_the_reason_for_a_failover():
    session = Session("tutorial")
    for _ in range(3):
        session.kill("httpd")
    session.cleanup("httpd")
    assert "migration threshold" in session.why("httpd").cause


def test_move_from_a_healthy_node_does_not_read_as_a_failover():
    cluster = build_cluster(3, fencing=True)
    assert cluster.running()["web"] == ["node2"]
    cluster.power("node1", on=False)
    assert "from node2 to node3" in cluster.why("web").cause
