"""Tests for the outages that an HTTP client of the virtual IP observes."""

import pytest

from hasim import Session
from tests.support.client_outages import find_client_outages

pytestmark = pytest.mark.slow


def test_healthy_cluster_has_no_outage() -> None:
    session = Session("tutorial")
    session.wait(3600)
    assert find_client_outages(session.records()) == []


def test_killed_server_causes_outage_until_recovery() -> None:
    session = Session("tutorial")
    session.wait(5)
    session.run("node1", "kill -9 $(cat /etc/httpd/run/httpd.pid)")
    session.run("node1", "killall -9 httpd")
    session.settle()
    session.wait(1)  # Settling does not wait for the client's next request.
    [outage] = find_client_outages(session.records())
    assert outage.seen == "connection refused"
    assert outage.address == "192.168.0.203"
    assert outage.end is not None
    assert 1 <= outage.end - outage.start <= 10 + 5


def test_node_loss_causes_short_outage() -> None:
    session = Session("tutorial")
    session.fault("power-off", node="node1")
    session.settle()
    [outage] = find_client_outages(session.records())
    assert outage.end is not None
    assert outage.seen.startswith("timeout")
    assert 2 <= outage.end - outage.start <= 6
    table = session.downtime()
    assert [2 <= float(value) <= 6 for value in table["seconds"]] == [True]


def test_partition_is_reported_as_duplicate_address() -> None:
    session = Session("tutorial")
    session.fault("cut", between=["node1", "node2"])
    session.settle()
    [outage] = find_client_outages(session.records())
    assert (outage.seen, outage.end) == ("double address", None)
    session.fault("heal", between=["node1", "node2"])
    session.settle()
    [outage] = find_client_outages(session.records())
    assert outage.end is not None


def test_client_keeps_polling_address_removed_from_config() -> None:
    session = Session("tutorial")
    session.run("node1", "crm configure property maintenance-mode=true; sleep 5; crm --force configure delete vip")
    session.wait(10)
    assert find_client_outages(session.records()) == []  # The address is still assigned to the interface.
    session.run("node1", "ip addr del 192.168.0.203/24 dev ens33")
    session.wait(60)
    [outage] = find_client_outages(session.records())
    assert (outage.address, outage.end) == ("192.168.0.203", None)


def test_client_switches_to_new_address() -> None:
    session = Session("tutorial")
    for line in ("crm resource stop web", "crm resource param vip set ip 192.168.0.204", "crm resource start web"):
        session.run("node1", line)
        session.settle()
    session.wait(5)
    [outage] = find_client_outages(session.records())
    assert outage.end is not None
    assert [r.details["address"] for r in session.records() if r.kind == "client"][-1] == "192.168.0.204"
