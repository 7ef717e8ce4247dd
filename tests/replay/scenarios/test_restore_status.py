"""Tests that a session restored from a status section matches the original cluster."""

import pytest

from hasim.importers import parse_config
from hasim.session import Session

pytestmark = pytest.mark.slow

CONFIGURATION = """\
node 1: alpha
node 2: beta
node 3: gamma
primitive vip IPaddr2 params ip=10.1.2.3 cidr_netmask=24 op monitor interval=10s
primitive web apache params configfile=/etc/httpd/conf/httpd.conf op monitor interval=10s
primitive task systemd:haproxy op monitor interval=30s
primitive db ocf:heartbeat:pgsql op monitor interval=10s op monitor interval=9s role=Promoted
primitive ping ocf:pacemaker:ping params host_list="10.9.9.1 10.9.9.2" multiplier=100 dampen=1s op monitor interval=10s
primitive st stonith:fence_ipmilan params ip=10.1.0.9 pcmk_host_list="alpha beta" op monitor interval=60s
clone pings ping
ms dbs db
group shop vip web
location shop-home shop 50: alpha
location fence-home st 50: alpha
property stonith-enabled=true no-quorum-policy=ignore
"""


def run_crm_mon(session: Session) -> str:
    """Return crm_mon's output, starting at the node list."""
    node = next(name for name in session.nodes if session.view(name))
    return session.run(node, "crm_mon -1rfA").stdout.partition("Node List:")[2]


def reimport(session: Session) -> Session:
    """Import the session's current CIB into a new session."""
    return Session._from_header(
        parse_config(
            session.run(next(node for node in session.nodes if session.view(node)), "cibadmin -Q").stdout
        ).build_header()
    )


@pytest.fixture(scope="module")
def healthy() -> Session:
    session = Session._from_header(parse_config(CONFIGURATION).build_header())
    session.settle()
    return session


SCENARIOS = {
    "nothing": [],
    "a crash": [("alpha", "kill -9 $(cat /var/run/httpd/httpd.pid)")],
    "a start that fails": [
        ("alpha", "echo Nonsense > /etc/httpd/conf/httpd.conf"),
        ("alpha", "kill -9 $(pidof httpd)"),
    ],
    "standby until reboot": [("alpha", "crm_standby -N beta -l reboot -v on")],
    "maintenance": [("alpha", "crm configure property maintenance-mode=true")],
    "a node that left": [("gamma", "systemctl stop pacemaker corosync")],
    "a move": [("alpha", "crm resource move shop beta")],
}


@pytest.mark.parametrize("name", SCENARIOS)
def test_restored_status_matches_and_is_stable(healthy: Session, name: str) -> None:
    session = healthy.fork(name)
    for node, line in SCENARIOS[name]:
        session.run(node, line)
    session.settle()
    resumed = reimport(session)
    assert run_crm_mon(resumed) == run_crm_mon(session)
    assert resumed.running() == session.running()
    resumed.settle()
    assert resumed.running() == session.running()


def test_lost_node_is_initially_unclean(healthy: Session) -> None:
    session = healthy.fork("lost")
    session.fault("host-down", host="10.1.0.9")
    session.fault("power-off", node="gamma")
    session.settle()
    resumed = reimport(session)
    view = resumed.view()
    assert view is not None
    assert view.nodes == {"alpha": "online", "beta": "online", "gamma": "unclean"}


def test_failed_start_persists_until_cleanup(healthy: Session) -> None:
    session = healthy.fork("failed")
    for line in ("echo Nonsense > /etc/httpd/conf/httpd.conf", "kill -9 $(pidof httpd)"):
        session.run("alpha", line)
    session.settle()
    resumed = reimport(session)
    assert "alpha" in str(resumed.why("web"))
    resumed.run("alpha", "crm_attribute -t status -N alpha -n 'fail-count-web#start_0' -D")
    resumed.run("alpha", "crm configure delete shop-home")
    resumed.settle()
    assert resumed.running()["web"] == ["beta"]
    resumed.run("alpha", "crm resource cleanup shop")
    resumed.run("alpha", "crm resource move shop alpha")
    resumed.settle()
    assert resumed.running()["web"] == ["alpha"]


def test_ping_attributes_are_reproduced(healthy: Session) -> None:
    session = healthy.fork("ping")
    session.fault("unreachable", node="beta", host="10.9.9.2")
    session.settle()
    resumed = reimport(session)
    resumed.settle()
    view = resumed.view()
    assert view is not None
    assert {node: view.attributes[node]["pingd"] for node in resumed.nodes} == {
        "alpha": "200",
        "beta": "100",
        "gamma": "200",
    }


def test_promotion_scores_are_restored(healthy: Session) -> None:
    session = healthy.fork("unfit")
    view = session.view()
    assert view is not None
    promoted = next(node for node, role in view.resources["db"].items() if role == "Promoted")
    text = session.run("alpha", "cibadmin -Q").stdout.replace(
        'name="master-db" value="5"', 'name="master-db" value="-INFINITY"'
    )
    resumed = Session._from_header(parse_config(text).build_header())
    resumed.fault("power-off", node=promoted)
    resumed.settle()
    view = resumed.view()
    assert view is not None
    assert view.resources["db"][promoted] == "Promoted"  # The node was fenced and has rejoined.
