"""Tests for causes that the cluster's status does not show."""

import pytest

from hasim import Session
from hasim.analysis import OutageSearch
from hasim.analysis.diagnosis import diagnose_inactive
from hasim.analysis.fault_injection import inject_disturbance
from hasim.analysis.faults import Disturbance
from hasim.simulator.stack.status.service_availability import find_services

pytestmark = pytest.mark.slow

CONF = "/etc/corosync/corosync.conf"
NODES = "node 1: a\nnode 2: b\n"
BASE = NODES + "property stonith-enabled=false\n"
APP = "primitive app ocf:pacemaker:Dummy op monitor interval=10\n"
VIP = "primitive vip IPaddr2 params ip=10.0.0.50 cidr_netmask=24 op monitor interval=10\n"
BLOCK_HTTP = "iptables -A INPUT -p tcp --dport 80 -s 192.168.0.10 -j DROP"


def run(session: Session, line: str, *nodes: str) -> None:
    for node in nodes or session.nodes:
        session.run(node, line)
    session.settle()


@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize("tool", ["crm", "pcs"])
@pytest.mark.parametrize(
    ("text", "resource", "wrong", "corrected"),
    [
        (APP + "rsc_defaults migration-treshold=2", "app", "treshold", 'name="migration-threshold" value="2"'),
        (APP + "property migration-threshold=2", "app", "", 'name="migration-threshold" value="2"'),
        (APP + "rsc_defaults is-managed=ture", "app", '"ture"', 'name="is-managed" value="true"'),
        (APP.replace("op ", "meta failure-timout=60 op "), "app", "timout", 'name="failure-timeout" value="60"'),
        (APP.replace("op ", "params failure-timeout=60 op "), "app", "", 'name="failure-timeout" value="60"'),
        (VIP.replace("netmask", "netmsk"), "vip", "netmsk", 'name="cidr_netmask" value="24"'),
        (VIP.replace("op ", "cidr_netmsk=16 op "), "vip", "netmsk", 'name="cidr_netmask" value="24"'),
    ],
)
def test_remedy_corrects_ignored_option(text: str, resource: str, wrong: str, corrected: str, tool: str) -> None:
    session = Session.from_config(BASE + text)
    (finding,) = session.diagnose()
    assert "is ignored" in finding.cause
    (remedy,) = finding.remedies
    assert remedy in session.remedies(resource)
    assert remedy.describe("ja") != remedy.describe("en")
    (command,) = remedy.commands if tool == "crm" else remedy.pcs
    assert session.run("a", command).exit == 0
    session.settle()
    assert session.diagnose() == []
    cib = session.run("a", "cibadmin -Q").stdout
    assert corrected in cib
    assert not wrong or wrong not in cib


def test_remedy_does_not_show_password() -> None:
    session = Session.from_config(NODES + "primitive f stonith:fence_apc params ip=10.0.0.9 username=u\n")
    run(session, "crm_resource -r f -p pasword -v hunter2", "a")
    text = "\n".join(map(str, session.diagnose()))
    assert "rename pasword to password" in text
    assert "hunter2" not in text


@pytest.mark.exhaustive
def test_firewall_makes_web_server_unavailable() -> None:
    session = Session("tutorial")
    run(session, BLOCK_HTTP)
    session.wait(5)
    group, first, *_ = session.why("web").headline
    assert (group.key, first.key) == ("situation.group.running", "hidden_cause.firewall")
    assert first.fields == {"node": "node1", "port": "80/tcp", "resource": "httpd"}
    assert len(session.diagnose()) == 1
    assert list(session.downtime("web").reason) == ["unreachable"]
    search = OutageSearch(session)
    assert search.inactive == ("web",)
    assert "blocks 80/tcp" in diagnose_inactive(search.initial_world, search.inactive, "en").cause
    run(session, "iptables -F")
    assert session.diagnose() == []


def test_failover_behind_firewall_is_an_outage() -> None:
    session = Session("tutorial")
    run(session, BLOCK_HTTP, "node2")
    result = inject_disturbance(session.world, Disturbance("power-off", "node1"), find_services(session.world))
    assert result is not None
    assert [outcome.service for outcome in result.outages] == ["web"]


def test_firewall_on_other_port_is_harmless() -> None:
    session = Session("tutorial")
    run(session, BLOCK_HTTP.replace("80", "8080"))
    assert session.diagnose() == []
    assert session.downtime("web").empty


@pytest.mark.exhaustive
def test_why_names_unmonitored_client_network() -> None:
    session = Session.from_config(BASE + VIP, links=2)
    (node,) = session.running()["vip"]
    session.fault("unplug", node=node)
    session.wait(60)
    assert session.running()["vip"] == [node]
    assert session.why("vip").cause.startswith(f"{node} has lost the network that clients use")


@pytest.mark.exhaustive
@pytest.mark.parametrize("node", ["a", "b"])
def test_why_names_frozen_corosync(node: str) -> None:
    session = Session.from_config(BASE + APP + f"location home app 10: {node}")
    session.run(node, "killall -STOP corosync")
    session.wait(40)
    assert session.running()["app"] == ["a", "b"]
    cause = session.why("app").cause
    assert cause.startswith(f"Corosync on {node} is not responding")
    assert "stonith-enabled=false" in cause


@pytest.mark.exhaustive
def test_why_explains_storage_fencing() -> None:
    device = 'primitive f stonith:fence_scsi params pcmk_host_list="a b" devices=/dev/sdb meta provides=unfencing\n'
    session = Session.from_config(NODES + device + APP)
    run(session, "pcs stonith fence a", "b")
    session.wait(30)
    assert "does not restart the machine" in session.why("a").cause
    run(session, "reboot", "a")
    session.wait(120)
    assert "does not restart the machine" not in session.why("a").cause


@pytest.mark.exhaustive
def test_why_explains_reboot_before_fencing_is_confirmed() -> None:
    session = Session.from_config(NODES + APP + "primitive f stonith:external/sbd\nproperty stonith-timeout=200")
    run(session, "systemctl stop pacemaker corosync; systemctl enable pacemaker")
    run(session, ". /etc/sysconfig/sbd; sbd -d $SBD_DEVICE -1 60 -4 120 create", "a")
    run(session, "systemctl start pacemaker")
    session.wait(60)
    run(session, "crm -F node fence b", "a")
    session.wait(400)
    assert "SBD_DELAY_START" in session.why("b").cause


def test_why_names_changed_parameter_throughout_restart() -> None:
    session = Session("tutorial")
    session.run("node1", "crm resource param vip set cidr_netmask 25")
    situations = set()
    while (explanation := session.why("httpd")).situation != "running":
        assert "parameters of vip have changed" in explanation.cause
        situations.add(explanation.situation)
        session.wait(0.25)
    assert situations == {"restarts", "starts"}
    session.settle()
    assert "parameters of vip have changed" in session.why("vip").cause


@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize(
    ("old", "new", "message", "cause"),
    [
        (" ring0_addr", "\xa0ring0_addr", 'store key "nodelist.node.0.\xa0ring0_addr"', "U+00A0"),
        (" two_node", "\u3000two_node", 'store key "quorum.\u3000two_node"', "U+3000"),
        ("two_node", "two node", 'store key "quorum.two node"', "quorum.two node"),
        ("192.168.0.202", "node2", "failed to parse node address 'node2'", "/etc/hosts has no entry for node2"),
    ],
)
def test_corosync_rejects_unreadable_configuration(old: str, new: str, message: str, cause: str) -> None:
    """The messages are those of Corosync 3.1.7."""
    session = Session("two-servers")
    run(session, "systemctl stop pacemaker corosync; rm /etc/hosts")
    session.write("node1", CONF, session.run("node1", f"cat {CONF}").stdout.replace(old, new))
    assert session.run("node1", "systemctl start corosync").exit
    assert message in session.run("node1", "journalctl -u corosync").stdout
    assert cause in session.diagnose()[0].cause


def test_pcs_rejects_agent_whose_file_is_missing() -> None:
    session = Session("two-servers")
    session.run("node1", "rm /usr/lib/ocf/resource.d/heartbeat/Dummy")
    assert "is not installed" in session.run("node1", "pcs resource create d ocf:heartbeat:Dummy").stderr
    assert session.run("node2", "pcs resource create d ocf:heartbeat:Dummy").exit == 0


@pytest.mark.exhaustive
def test_stopped_pcsd_precedes_default_one_node_clusters() -> None:
    session = Session("bare", os="ubuntu")
    run(session, "apt-get install -y pacemaker pcs; systemctl stop pcsd")
    assert session.diagnose()[0].causes[0].key == "join.pcsd"
    run(session, "systemctl start pcsd")
    assert session.diagnose()[0].causes[0].key == "join.packaged"
