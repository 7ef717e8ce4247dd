"""Tests for redundant Corosync links."""

import pytest

from hasim import Session
from tests.support.commands import run_command


def count_members(session: Session) -> int:
    return len(run_command(session, "crm_node -p").split())


@pytest.mark.slow
@pytest.mark.parametrize("dialect", ["1.1", "2.1"])
def test_membership_survives_loss_of_one_link(dialect: str) -> None:
    session = Session("two-servers", dialect=dialect, links=2)
    assert count_members(session) == 2
    session.fault("cut", between=["node1", "node2"])
    session.wait(30)
    assert count_members(session) == 2
    assert session.view().nodes == {"node1": "online", "node2": "online"}
    session.fault("cut", between=["node1", "node2"], link=1)
    session.wait(30)
    assert count_members(session) == 1
    session.fault("heal", between=["node1", "node2"], link=1)
    session.wait(30)
    assert count_members(session) == 2


def test_tools_show_status_of_each_link() -> None:
    session = Session("two-servers", links=2)
    session.fault("unplug", node="node2", link=1)
    first, second = run_command(session, "corosync-cfgtool -s").split("LINK ID ")[1:]
    assert "192.168.0.201" in first
    assert "disconnected" not in first
    assert "192.168.1.201" in second
    assert "disconnected" in second
    assert "LINK: 1 udp (192.168.1.201->192.168.1.202) enabled disconnected" in run_command(
        session, "corosync-cfgtool -n"
    )
    assert "[KNET  ] link: host: 2 link: 1 is down" in run_command(session, "cat /var/log/cluster/corosync.log")


def test_second_network_carries_non_corosync_traffic() -> None:
    session = Session("two-servers", links=2)
    session.fault("cut", between=["node1", "node2"])
    assert session.run("node1", "ping -c1 192.168.0.202").exit != 0
    assert session.run("node1", "ping -c1 192.168.1.202").exit == 0


def test_second_ring_requires_second_network() -> None:
    session = Session("two-servers")
    for node in session.nodes:
        session.run(node, "systemctl stop pacemaker corosync")
        edit = "s/ring0_addr: 192.168.0.\\(.*\\)/&\\n ring1_addr: 192.168.1.\\1/; s/udp/knet/"
        session.run(node, f"sed -i '{edit}' /etc/corosync/corosync.conf")
    result = session.run("node1", "systemctl start corosync")
    assert result.exit == 3
    assert "without a second network" in result.stderr
