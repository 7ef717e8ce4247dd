"""Cached sample sessions and configurations for plotting tests."""

from functools import cache

from benchmarks.generated_clusters import generate_cluster
from hasim.core.cib import Cib, Unsupported
from hasim.session import Session
from tests import support

KILL = "kill -9 $(cat /etc/httpd/run/httpd.pid)"
SAMPLE_NAMES = ("settled", "failover", "outage", "split", "sixteen", "halfway", "expiring")


@cache
def get_sample_session(name: str) -> Session:
    """Return the named sample session."""
    session = Session("tutorial", nodes=[f"node{n}" for n in range(1, 17)] if name == "sixteen" else None)
    if name in ("failover", "outage"):
        for _ in range(3):
            session.run("node1", KILL)
            session.settle()
    if name == "outage":
        session.wait(600)
        session.fault("power-off", node="node2")
        session.settle()
        session.run("node1", "crm resource cleanup httpd")
        session.settle()
    if name == "expiring":
        session.run("node1", "crm resource meta httpd set failure-timeout 60s")
        session.settle()
        session.run("node1", KILL)
        session.settle()
    if name == "split":
        session.fault("cut", between=["node1", "node2"])
        session.settle()
    if name == "sixteen":
        session.fault("power-off", node="node1")
        session.settle()
    if name == "halfway":
        session.run("node1", "crm node standby node1")
        while session.step() is not None:
            controller = session.world.stacks["node1"].controller or session.world.stacks["node2"].controller
            if controller is not None and controller.run is not None and controller.run.pending:
                break
    return session


@cache
def build_large_cib() -> Cib:
    """Return a cluster of 32 nodes and 250 resources."""
    return generate_cluster(32, 250)


RECORDED = tuple(path.stem for path in support.list_recordings("pacemaker-cts/xml", "*.xml"))[::14]
"""A sample of the regression suite's configurations."""


@cache
def load_recorded_cib(name: str) -> Cib:
    """Return the named configuration from the regression suite."""
    return Cib.parse(support.require_shared("pacemaker-cts", "xml", f"{name}.xml").read_text(encoding="utf-8"))


def is_supported(cib: Cib) -> bool:
    """Return whether the scheduler supports this configuration."""
    from hasim.views.session_protocol import find_scheduler_input

    try:
        scheduler_input = find_scheduler_input(cib)
        assert scheduler_input is not None
        assert scheduler_input.decision is not None
    except Unsupported:
        return False
    return True
