"""Tests for explanations of why a resource was started on its current node."""

import pytest

from hasim.session import Session

pytestmark = pytest.mark.slow


def test_explanation_uses_decision_of_quorate_partition() -> None:
    configuration = "property stonith-enabled=true\nprimitive db ocf:pacemaker:Dummy\nlocation home db 100: node3\n"
    session = Session("two-servers", nodes=["node1", "node2", "node3"], configure=configuration)
    for line in (
        "modprobe softdog; systemctl enable sbd; systemctl stop pacemaker corosync",
        "systemctl start pacemaker",
    ):
        for node in session.nodes:
            session.run(node, line)
        session.settle()
    session.run("node1", "crm configure property stonith-watchdog-timeout=10")
    session.settle()
    session.fault("unplug", node="node3")
    session.settle()
    assert session.running()["db"] == ["node1"]
    assert "no quorum" not in str(session.why("db"))
