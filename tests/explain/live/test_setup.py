"""Tests that explanations name the mistake that keeps machines from forming a cluster."""

import pytest

from hasim import Session
from hasim.core.errors import SessionError

pytestmark = pytest.mark.slow

CONF = "/etc/corosync/corosync.conf"
RESTART = "systemctl stop pacemaker corosync; systemctl start pacemaker"


def run(session: Session, line: str, *nodes: str) -> None:
    for node in nodes or session.nodes:
        session.run(node, line)
    session.wait(30)
    session.settle()


def apply_first_remedy(session: Session, subject: str) -> None:
    for change in session.remedies(subject)[0].changes:
        assert session.run(change.node, change.crm).exit == 0
    session.settle()


@pytest.mark.parametrize(
    ("dialect", "line", "cause"),
    [
        ("2.1", "systemctl start firewalld", "the firewall on node2 blocks Corosync (5405/udp)"),
        ("2.1", "iptables -A OUTPUT -p udp -j DROP", "the firewall on node2 blocks Corosync (5405/udp)"),
        # Unless it is in standby, the isolated node starts IPaddr2, which brings the interface up again.
        ("2.1", "crm -w node standby; ip link set ens33 down", "node2 does not have its cluster address 192.168.0.202"),
        ("2.1", f"echo oops >> {CONF}; {RESTART}", "Corosync cannot start on node2 (parser error"),
        (
            "1.1",
            f"sed -i 's/bindnetaddr:.*/bindnetaddr: 10.0.0.0/' {CONF}; {RESTART}",
            "matches bindnetaddr (10.0.0.0)",
        ),
        ("1.1", f"sed -i 's/mcastaddr:.*/mcastaddr: 239.9.9.9/' {CONF}; {RESTART}", "mcastaddr/mcastport differs"),
    ],
)
@pytest.mark.exhaustive(sample=3)
def test_mistake_on_missing_node_is_in_first_line(dialect: str, line: str, cause: str) -> None:
    session = Session("tutorial", dialect=dialect)
    run(session, line, "node2")
    for subject in ("node1", "node2", "vip"):
        assert cause in session.why(subject).cause
    assert session.remedies("web", "node2")[0].changes[0].key.startswith("join.")
    assert "。" in session.why("node2", lang="ja").cause


def test_firewall_remedy_lets_node_join() -> None:
    session = Session("two-servers")
    run(session, "systemctl start firewalld", "node2")
    apply_first_remedy(session, "node2")
    assert session.why("node2").cause.startswith("node2 is online")
    assert "firewall" not in str(session.why("node2"))


def test_each_step_of_pcs_setup_is_diagnosed() -> None:
    session = Session("bare", os="el9")
    assert "the cluster software is not installed on node1 and node2" in session.why("node1").cause
    run(session, "dnf -y --enablerepo=highavailability install pcs pacemaker; systemctl start firewalld")
    assert "pcsd is not running on node1 and node2" in session.why("vip").cause
    apply_first_remedy(session, "node1")
    assert "the firewall on node1 and node2 blocks pcsd (2224/tcp)" in session.diagnose()[0].cause
    apply_first_remedy(session, "node1")
    assert "hacluster has no password on node1 and node2" in session.why("node2").cause
    assert "pcs host auth" not in str(session.why("node2"))
    run(session, "echo practice | passwd --stdin hacluster")
    assert "pcs has not been authenticated to node1 and node2" in session.why("node2").cause
    assert session.remedies("web", "node2")
    with pytest.raises(SessionError, match="The cluster is not running") as caught:
        session.why("web", "node2")
    assert not isinstance(caught.value, KeyError)


def test_removed_node_is_explained() -> None:
    session = Session("tutorial")
    run(session, "pcs cluster node remove node2 --force", "node1")
    assert session.why("node2").cause.startswith("node2 is not in the cluster configuration on node1")
    assert session.why("vip", "node2").score is None
    assert "pcs cluster node add" in str(session.remedies("web", "node2")[0])
    assert "node2" not in session.why("vip").cause
    assert session.diagnose() == []


def test_separate_clusters_are_traced_to_node_list() -> None:
    session = Session("two-servers")
    for number, node in enumerate(session.nodes, 1):
        entry = f"node {{\nname: {node}\nnodeid: {number}\nring0_addr: 192.168.0.20{number}\n}}"
        quorum = "quorum {\nprovider: corosync_votequorum\n}"
        session.write(node, CONF, f"totem {{\nversion: 2\n}}\nnodelist {{\n{entry}\n}}\n{quorum}\n")
    run(session, "systemctl stop pacemaker corosync; rm -f /var/lib/pacemaker/cib/*")
    run(session, "systemctl start pacemaker")
    assert "corosync.conf on node1 does not list node2" in session.why("node1").cause
    assert "so the nodes form separate clusters" in session.why("node2").cause
    assert [explanation.subject for explanation in session.diagnose()] == ["node2"]


def test_missing_quorum_provider_is_in_first_line() -> None:
    session = Session("tutorial")
    run(session, "systemctl stop pacemaker corosync")
    run(session, f"sed -i '/provider:/d' {CONF}; systemctl start pacemaker")
    assert "does not set a quorum provider" in session.why("vip").cause
    assert "provider: corosync_votequorum" in str(session.why("vip", lang="ja"))


@pytest.mark.parametrize(("started", "is_blamed"), [("a", False), ("ab", True), ("abc", False)])
@pytest.mark.exhaustive(sample=1)
def test_extra_nodelist_entry_is_blamed_only_if_it_costs_quorum(started: str, is_blamed: bool) -> None:
    session = Session.from_config("primitive app Dummy\nproperty stonith-enabled=false", nodes=["a", "b", "c"])
    run(session, "systemctl stop pacemaker corosync")
    text = session.run("a", f"grep -v expected_votes {CONF}").stdout
    for node in started:
        session.write(node, CONF, text.replace("nodelist {", "nodelist {\nnode {\nring0_addr: 10.9.9.9\nnodeid: 9\n}"))
    run(session, "systemctl start pacemaker", *started)
    assert ("extra entries (10.9.9.9)" in session.why("app").cause) == is_blamed


def test_missing_agent_is_named() -> None:
    session = Session("tutorial")
    run(session, "pcs resource create job ocf:heartbeat:Dumy --force", "node1")
    assert "its resource agent, ocf:heartbeat:Dumy, was not installed" in session.why("job").cause
