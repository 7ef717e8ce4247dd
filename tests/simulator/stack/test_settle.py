"""Tests that settling waits for pending work and one run of each monitor, but not for the next recheck."""

from math import inf

import pytest

from hasim import Cluster
from hasim.session import Session
from hasim.simulator.stack import Simulation
from hasim.simulator.stack.settle import settle
from hasim.util.execution_budget import limit_work

pytestmark = pytest.mark.slow


def test_settle_during_monitor_does_not_wait_for_ban_expiry() -> None:
    session = Session("tutorial")
    session.settle()
    session.run("node1", "crm_resource --ban -r web -N node1 --lifetime PT5M")
    assert session.settle()
    session.run("node1", "crm configure show")  # A monitor is running when this command ends.
    started_at = session.time
    assert session.settle()
    assert session.time - started_at < 15


def test_looking_ahead_on_an_idle_cluster_counts_no_work() -> None:
    def measure(resource_count: int) -> float:
        cluster = Cluster(2)
        for number in range(resource_count):
            cluster.add_resource(f"app{number}", monitor_interval=1 + 60 * number)
        with limit_work(inf) as meter:
            assert settle(Simulation(cluster.world), quick=True)
        return meter.steps

    assert measure(1) == measure(4) == 0
