"""Tests for scheduler log messages about fencing, and for self-fencing after quorum loss."""

import json

import pytest

from hasim.session import Session
from tests.support import DATA

SWITCH = (
    'primitive switch stonith:fence_apc params ip=192.168.0.250 username=apc pcmk_host_map="node1:1;node2:2;node3:3"\n'
    "primitive app ocf:pacemaker:Dummy op monitor interval=10s\n"
    "location prefer app 50: node3\n"
)


def create_cluster(dialect: str = "2.1", policy: str = "stop") -> Session:
    session = Session("two-servers", dialect=dialect, nodes=["node1", "node2", "node3"], configure=SWITCH)
    session.run("node1", f"crm_attribute -n stonith-action -v off; crm_attribute -n no-quorum-policy -v {policy}")
    session.settle()
    return session


@pytest.mark.slow
@pytest.mark.parametrize(
    ("dialect", "reason", "decision"),
    [
        ("1.1", "termination was requested", "Scheduling Node node3 for STONITH"),
        ("2.1", "termination was requested", "Scheduling node node3 for fencing"),
        ("3.0", "fencing was requested", "Scheduling node node3 for fencing"),
    ],
)
def test_fencing_logs_reason_decision_and_pe_warn_file_in_order(dialect: str, reason: str, decision: str) -> None:
    session = create_cluster(dialect)
    session.run("node1", "attrd_updater -N node3 -n terminate -U true")
    session.settle()
    log = session.run("node1", "journalctl").stdout
    assert log.index(f"Cluster node node3 will be fenced: {reason}") < log.index(decision) < log.index("pe-warn-0.bz2")


def test_node_is_logged_as_unclean_without_quorum() -> None:
    session = create_cluster()
    session.fault("power-off", node="node2")
    session.fault("power-off", node="node3")
    session.settle()
    log = session.run("node1", "journalctl").stdout
    assert "Cluster node node3 is unclean: peer is no longer part of the cluster" in log
    assert "Unclean nodes will not be fenced until quorum is attained" in log
    assert "Scheduling node" not in log


@pytest.mark.slow
@pytest.mark.parametrize(
    ("dialect", "policy", "stays_on"),
    [("1.1", "suicide", False), ("3.0", "fence", False), ("3.0", "suicide", False), ("2.1", "fence", True)],
)
def test_last_node_self_fences_if_release_supports_policy(dialect: str, policy: str, stays_on: bool) -> None:
    session = create_cluster(dialect, policy)
    session.fault("power-off", node="node2")
    session.fault("power-off", node="node3")
    session.settle()
    assert session.world.machines["node1"].on == stays_on


def test_node_that_never_had_quorum_does_not_self_fence() -> None:
    session = create_cluster(policy="suicide")
    for node in session.nodes:
        session.fault("power-off", node=node)
    session.power("node1", on=True)
    assert session.world.machines["node1"].on
    assert not session.view("node1").quorate


@pytest.mark.slow
def test_remote_node_fencing_reason_is_logged() -> None:
    path = DATA / "remote-sessions" / "fenced-power.session.jsonl"
    head, *lines = map(json.loads, path.read_text("utf-8").splitlines())
    session = Session._from_header(head)
    for line in lines:
        session.apply(line)
    log = session.run("node1", "journalctl").stdout
    assert "Remote node remote1 will be fenced: remote connection is unrecoverable" in log
    assert "Scheduling node remote1 for fencing" in log
