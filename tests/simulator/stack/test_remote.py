"""Tests for remote nodes, guest nodes, and bundles in a running cluster.

They cover cases that the recordings in `tests/data/remote-sessions` do not.
"""

from collections.abc import Callable

import pytest

from hasim.i18n import LANGUAGES
from hasim.importers import parse_config
from hasim.session import Session
from hasim.simulator.stack.status.records import FenceSuccessRecord

pytestmark = pytest.mark.slow

REMOTE = """\
property stonith-enabled=false no-quorum-policy=ignore
primitive web1 ocf:pacemaker:remote params server=192.168.0.204 op monitor interval=10s timeout=15s
primitive app ocf:pacemaker:Dummy op monitor interval=10s
location app-there app 100: web1
location web1-here web1 50: node1
"""
GUEST = """\
property stonith-enabled=false no-quorum-policy=ignore
primitive vm VirtualDomain params config=/etc/libvirt/qemu/g1.xml op monitor interval=10s \
    meta remote-node=g1 allow-migrate=true
primitive app ocf:pacemaker:Dummy op monitor interval=10s
location app-there app 100: g1
location vm-here vm 50: node1
"""
BUNDLE = """\
<cib><configuration><crm_config><cluster_property_set id="o">
<nvpair id="o1" name="stonith-enabled" value="false"/></cluster_property_set></crm_config><nodes/><resources>
<bundle id="site"><podman image="web" replicas="2"/><network ip-range-start="192.168.0.231" host-interface="ens33"
 host-netmask="24"><port-mapping id="p" port="80"/></network><primitive id="httpd" class="ocf" provider="heartbeat"
 type="apache"><instance_attributes id="i"><nvpair id="i1" name="configfile" value="/etc/httpd/conf/httpd.conf"/>
</instance_attributes><operations><op id="m" name="monitor" interval="10s"/></operations></primitive></bundle>
</resources><constraints/></configuration><status/></cib>"""


MACHINE = "<domain type='kvm'><name>g1</name></domain>\n"


def create_guest_cluster() -> Session:
    """Return a two-node cluster that runs the virtual machine g1 as a guest node."""
    session = Session("two-servers")
    for node in session.nodes:
        session.run(node, "dnf install -y libvirt qemu-kvm && systemctl start libvirtd")
        session.write(node, "/etc/libvirt/qemu/g1.xml", MACHINE)
    session.write("node1", "/root/guest.crm", GUEST)
    return apply_and_settle(session, {"at": "node1", "run": "crm configure load update /root/guest.crm"})


def apply_and_settle(session: Session, *inputs: dict[str, object]) -> Session:
    for given in (*inputs, {"settle": True}):
        session.apply(given)
    return session


def get_agreed_nodes(session: Session, resource: str) -> list[str]:
    """Return the nodes that run a resource, asserting that the cluster status agrees with the machines."""
    view = session.view()
    assert view is not None
    assert sorted(view.resources[resource]) == session.running()[resource]
    return session.running()[resource]


def test_remote_connection_fails_with_mismatched_authkey() -> None:
    session = Session("two-servers", remotes=["web1"])
    session.run("web1", "echo other > /etc/pacemaker/authkey")
    session.write("node1", "/root/site.crm", REMOTE)
    apply_and_settle(session, {"at": "node1", "run": "crm configure load update /root/site.crm"})
    view = session.view()
    assert view is not None
    assert view.nodes["web1"] == "offline"
    assert "Key was rejected by service" in session.run("node1", "crm_mon -1r").stdout


def test_remote_node_commands_are_proxied_through_cluster_node() -> None:
    session = Session("two-servers", remotes=["web1"], configure=REMOTE)
    assert session.run("web1", "crm_mon -1r").stdout == session.run("node2", "crm_mon -1r").stdout.partition("\n")[2]
    assert session.run("web1", "crm_node -n").stdout == "web1\n"
    session.run("web1", "crm_attribute -n size -v 5 -l reboot")
    view = session.view()
    assert view is not None
    assert view.attributes["web1"] == {"size": "5"}


def test_firewall_blocks_remote_connection() -> None:
    session = Session("two-servers", remotes=["web1"])
    session.run("web1", "systemctl start firewalld")
    session.write("node1", "/root/site.crm", REMOTE)
    apply_and_settle(session, {"at": "node1", "run": "crm configure load update /root/site.crm"})
    assert get_agreed_nodes(session, "app") != ["web1"]
    session.run("web1", "firewall-cmd --add-port=3121/tcp")
    apply_and_settle(session, {"at": "node1", "run": "crm resource cleanup web1"})
    assert get_agreed_nodes(session, "app") == ["web1"]


def test_remote_shutdown_drains_node_and_reconnects_later() -> None:
    session = Session("two-servers", remotes=["web1"], configure=REMOTE, dialect="3.0")
    assert session.run("web1", "systemctl stop pacemaker_remote && ls /run/*.state").exit  # No state files remain.
    session.run("web1", "systemctl start pacemaker_remote")
    assert get_agreed_nodes(apply_and_settle(session), "app") == ["node1"]
    assert get_agreed_nodes(apply_and_settle(session, {"wait": 901}), "app") == ["web1"]


def test_remote_node_that_was_never_connected_is_not_fenced_forever() -> None:
    switch = 'stonith:fence_apc params ip=192.168.0.250 username=apc password=apc pcmk_host_map="web1:3"'
    fenced = REMOTE.replace("stonith-enabled=false", "stonith-enabled=true")
    session = Session("two-servers", remotes=["web1"], configure=f"{fenced}primitive switch {switch}")
    session.run("node1", "pcs cluster stop --all")
    session.apply({"fault": "broken", "node": "web1", "keep_bmc": True})
    session.run("node1", "pcs cluster start --all")
    session.apply({"wait": 300})
    fenced_nodes = [record.node for record in session.world.records if isinstance(record, FenceSuccessRecord)]
    assert fenced_nodes == ["web1", "web1"]  # The connection fails to start on each of the two nodes.


def test_probe_restores_the_lost_state_of_a_remote_node() -> None:
    session = Session("two-servers", remotes=["web1"], configure=REMOTE)
    session.run("node1", """cibadmin --delete --xml-text '<node_state id="web1"/>'""")
    apply_and_settle(session, {"at": "node1", "run": "crm_attribute --name any --update 1"})
    assert get_agreed_nodes(session, "app") == ["web1"]


def test_guest_node_follows_virtual_machine_lifecycle() -> None:
    session = create_guest_cluster()
    assert (get_agreed_nodes(session, "vm"), get_agreed_nodes(session, "app")) == (["node1"], ["g1"])
    booted = session.world.machines["g1"].booted
    apply_and_settle(session, {"at": "node1", "run": "crm resource move vm node2"})
    assert (get_agreed_nodes(session, "vm"), get_agreed_nodes(session, "app")) == (["node2"], ["g1"])
    assert session.world.machines["g1"].booted == booted  # Live migration does not reboot the guest.
    apply_and_settle(session, {"fault": "power-off", "node": "node2"})
    assert not session.world.machines["node2"].on
    assert session.world.machines["g1"].booted != booted or not session.world.machines["g1"].on
    apply_and_settle(session, {"at": "node1", "run": "crm resource stop vm"})
    assert not session.world.machines["g1"].on
    assert get_agreed_nodes(session, "app") == ["node1"]


def test_bundle_serves_pages_from_containers() -> None:
    session = Session("two-servers", cib=BUNDLE)
    assert get_agreed_nodes(session, "httpd") == ["site-0", "site-1"]
    pages = [session.run("node1", f"curl -s http://192.168.0.{n}/").stdout for n in (231, 232)]
    assert all("<html>" in page for page in pages)
    apply_and_settle(session, {"at": "site-0", "run": "pkill -9 httpd"})
    assert get_agreed_nodes(session, "httpd") == ["site-0", "site-1"]
    apply_and_settle(session, {"fault": "power-off", "node": "node2"})
    assert len(get_agreed_nodes(session, "httpd")) == 1


@pytest.mark.parametrize(
    "started",
    [
        create_guest_cluster,
        lambda: Session("two-servers", cib=BUNDLE),
        lambda: Session("two-servers", configure=REMOTE, remotes=["web1"]),
    ],
)
def test_import_resumes_from_recorded_status(started: Callable[[], Session]) -> None:
    real = started()
    cib = real.cib()
    assert cib is not None
    taken = parse_config(cib.text())
    assert all(
        found.describe_handling(lang) and found.describe_consequence(lang)
        for found in taken.notes
        for lang in LANGUAGES
    )
    own = apply_and_settle(Session._from_header(taken.build_header()))
    view, before = own.view(), real.view()
    assert view is not None
    assert before is not None
    assert (view.nodes, view.resources, view.failcounts) == (before.nodes, before.resources, {})
    assert own.running() == real.running()


def test_remotes_from_cib_and_argument_are_combined() -> None:
    cib = (
        '<cib><configuration><crm_config/><nodes><node id="1" uname="node1"/></nodes><resources>'
        '<primitive id="r1" class="ocf" provider="pacemaker" type="remote"/></resources><constraints/></configuration>'
        "<status/></cib>"
    )
    assert {"r1", "another"} <= set(Session("own", cib=cib, remotes=["another"]).world.machines)
