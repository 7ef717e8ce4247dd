"""Tests for diagnoses of a wrong idea that a futile repair has followed."""

import pytest

from hasim import Session
from hasim.i18n import translate

pytestmark = pytest.mark.slow

NO_FENCING = "property stonith-enabled=false\n"
PDU = 'primitive pdu stonith:fence_apc params ip={ip} username=apc password=apc pcmk_host_map="{hosts}"\n'
CLONE = "primitive app ocf:pacemaker:Dummy\nclone apps app\n"


def build(configure: str, *lines: str) -> Session:
    session = Session("two-servers", configure=configure)
    for line in lines:
        session.run("node1", line)
        session.settle()
    return session


def lose_node(node: str, ip: str, hosts: str) -> Session:
    session = build(PDU.format(ip=ip, hosts=hosts) + CLONE)
    session.power(node, on=False)
    session.wait(90)
    return session


@pytest.mark.parametrize("node", ["node1", "node2"])
def test_failing_fencing_promises_neither_a_fencing_nor_a_stop(node: str) -> None:
    session = lose_node(node, "192.168.0.250", "db1:1;db2:2")
    text = "\n".join(map(str, session.diagnose()))
    assert f"{node} needs fencing because" in text
    assert "will be" not in text


def test_missing_outlet_comes_first() -> None:
    first = lose_node("node2", "192.168.0.250", "node1:11;node2:12").diagnose()[0].headline[0]
    assert (first.key, first.fields) == ("hidden_cause.no-plug", {"device": "pdu", "node": "node2", "plug": "12"})


def test_wrong_address_of_a_fence_device_comes_first_and_once() -> None:
    first = lose_node("node2", "10.0.0.9", "node1:1;node2:2").why("pdu")
    assert first.cause.startswith("pdu cannot work because hasim does not simulate a fence device at 10.0.0.9")
    assert str(first).count("does not simulate") == 1
    assert "outlet" not in first.cause


@pytest.mark.parametrize(("ip", "netmask"), [("192.168.10.210", 24), ("192.168.0.210", 16)])
def test_address_outside_the_subnet_is_named(ip: str, netmask: int) -> None:
    session = build(NO_FENCING, f"pcs resource create vip IPaddr2 ip={ip} cidr_netmask={netmask}")
    assert session.diagnose()[0].cause.startswith(f"The address of vip ({ip}/{netmask}) was not within the subnet")


@pytest.mark.parametrize(("line", "hosts"), [("crm node standby node1", ["node2"]), ("crm resource stop app", [])])
def test_short_stop_timeout_is_blamed_instead_of_the_probe_after_it(line: str, hosts: list[str]) -> None:
    slow = "primitive app ocf:pacemaker:Dummy params op_sleep=3 op stop interval=0 timeout=2\n"
    session = build(NO_FENCING + slow, line)
    first = session.diagnose()[0]
    assert first.cause.startswith(translate("hidden_cause.timeout", "en", resource="app", text="op stop timeout=2"))
    for command in first.remedies[0].commands:
        assert session.run("node1", command).exit == 0
        session.settle()
    assert session.running()["app"] == hosts


@pytest.mark.parametrize("node", ["node1", "node2"])
def test_clone_is_unmanaged_only_on_the_node_in_maintenance(node: str) -> None:
    cause = build(NO_FENCING + CLONE, f"crm node maintenance {node}").why("apps").cause
    assert cause.startswith(f"app is active on {node} but unmanaged")


STORAGE = """\
primitive lvm LVM-activate params vgname=vg vg_access_mode=system_id
primitive fs Filesystem params device="/dev/{group}/data" directory="/srv" fstype=xfs
"""


@pytest.mark.parametrize("order", ["group data fs lvm", "order wrong Mandatory: fs lvm"])
def test_storage_that_starts_after_its_user_is_named(order: str) -> None:
    first = build(f"{NO_FENCING}{STORAGE.format(group='vg')}{order}\n", "pcs resource cleanup").why("fs")
    assert translate("hidden_cause.storage-order", "en", resource="fs", text="lvm") in first.cause
    assert "make fs start after lvm" in str(first)


@pytest.mark.parametrize(("group", "members"), [("other", "fs lvm"), ("vg", "lvm fs")])
def test_order_of_unrelated_or_earlier_storage_is_not_blamed(group: str, members: str) -> None:
    session = build(f"{NO_FENCING}{STORAGE.format(group=group)}group data {members}\n", "pcs resource cleanup")
    assert session.running()["fs"] == []
    assert "configured to start before" not in str(session.why("fs"))


def test_wrong_own_address_in_the_nodelist_is_named() -> None:
    session = Session("tutorial")
    for line in ("crm cluster stop", "sed -i s/0.202/0.212/ /etc/corosync/corosync.conf", "crm cluster start"):
        session.run("node2", line)
        session.settle()
    assert "lists the node itself as 192.168.0.212, but its address is 192.168.0.202" in session.diagnose()[0].cause


def test_probe_does_not_hide_the_short_monitor_timeout_that_it_inherits() -> None:
    slow = "primitive app ocf:pacemaker:Dummy params op_sleep=3 meta migration-threshold=1"
    session = build(NO_FENCING, f"crm configure {slow} op monitor interval=10s timeout=1s")
    session.wait(60)
    first = session.diagnose()[0]
    assert first.cause.startswith(translate("hidden_cause.timeout", "en", resource="app", text="op monitor timeout=1s"))
    for command in first.remedies[0].commands:
        assert session.run("node1", command).exit == 0
    session.wait(60)
    assert session.running()["app"]


@pytest.mark.parametrize("name", ["app", "apps"])
def test_colocated_clone_is_kept_off_a_node_by_the_colocation_and_not_by_its_limits(name: str) -> None:
    base = "primitive base ocf:pacemaker:Dummy\nlocation home base inf: node1\n"
    text = str(build(NO_FENCING + CLONE + base + "colocation together inf: apps base\n").why(name, "node2"))
    assert "together" in text
    assert "clone-max" not in text


def test_clone_min_above_the_number_of_nodes_is_named() -> None:
    clone = CLONE.replace("apps app", "apps app meta clone-min=3")
    session = build(NO_FENCING + clone + "primitive web ocf:pacemaker:Dummy\norder late Mandatory: apps web\n")
    assert "3 instances of apps (clone-min=3, constraint late), but only 2 can run" in session.diagnose()[0].cause


def test_colocation_with_the_unpromoted_role_names_the_role() -> None:
    clone = "primitive db ocf:pacemaker:Stateful\nclone dbs db meta promotable=true promoted-max=2\n"
    reader = "primitive app ocf:pacemaker:Dummy\ncolocation reader inf: app:Started dbs:Unpromoted\n"
    session = build(NO_FENCING + clone + reader)
    session.wait(30)
    assert "app must run with an unpromoted instance of dbs" in session.why("app").cause


@pytest.mark.parametrize(("value", "is_misordered"), [("16", True), ("4", False)])
def test_string_comparison_is_named_if_it_reverses_the_order_of_numbers(value: str, is_misordered: bool) -> None:
    session = build(
        NO_FENCING + "primitive app ocf:pacemaker:Dummy\n",
        *(f"pcs node attribute {node} ram={value}" for node in ("node1", "node2")),
        "pcs constraint location app rule score=-INFINITY ram lt string 8",
    )
    assert ("as strings, not as numbers" in session.diagnose()[0].cause) is is_misordered


def test_long_fencing_delay_comes_first() -> None:
    session = build(PDU.format(ip="192.168.0.250 pcmk_delay_base=3600", hosts="node1:1;node2:2") + CLONE)
    session.power("node2", on=False)
    session.wait(90)
    assert "for node2 is configured to wait up to 3600 seconds" in session.diagnose()[0].cause


def test_cipher_and_hash_are_named_together_if_both_differ() -> None:
    session = Session("bare", os="el9")
    for node in session.nodes:
        session.run(node, "dnf install -y --enablerepo=highavailability pacemaker pcs; systemctl stop firewalld")
        session.run(node, "systemctl start pcsd; echo practice | passwd --stdin hacluster")
    session.run("node1", "pcs host auth node1 node2 -u hacluster -p practice; pcs cluster setup demo node1 node2")
    session.run("node2", "sed -i 's/aes256/none/;s/sha256/none/' /etc/corosync/corosync.conf")
    session.run("node1", "pcs cluster start --all")
    session.wait(60)
    assert "crypto_cipher/crypto_hash differs" in session.diagnose()[0].cause


def test_website_without_an_address_has_no_url() -> None:
    session = Session("tutorial")
    session.run("node1", "crm resource param vip delete ip")
    session.settle()
    assert session.diagnose()[0].cause.startswith("vip is not running")


def test_refusal_quotes_the_error_instead_of_a_warning() -> None:
    session = build(NO_FENCING, "pcs property set expected-quorum-votes=1 --force")
    assert "It reported: Error: Unable to update cib" in session.diagnose()[0].cause


@pytest.mark.parametrize("has_password", [False, True])
def test_missing_password_precedes_the_failed_authentication(has_password: bool) -> None:
    session = Session("bare", os="el9")
    lines = ["dnf install -y --enablerepo=highavailability pacemaker pcs", "systemctl enable --now pcsd"]
    lines += ["systemctl stop firewalld", *["echo secret | passwd --stdin hacluster"] * has_password]
    for node in session.nodes:
        for line in lines:
            session.run(node, line)
    session.run("node1", "pcs host auth node1 node2 -u hacluster -p wrong")
    assert ("hacluster has no password on node1 and node2" in session.diagnose()[0].cause) != has_password


@pytest.mark.parametrize(("device", "exists"), [("vg/lv", True), ("mapper/vg-lv", True), ("vg/other", False)])
def test_inactive_logical_volume_is_named(device: str, exists: bool) -> None:
    lines = ["pvcreate /dev/sdc", "vgcreate vg /dev/sdc", "lvcreate -n lv -L 1G vg", "vgchange -an vg"]
    create = f"pcs resource create fs Filesystem device=/dev/{device} directory=/srv fstype=xfs"
    session = build(NO_FENCING, *lines, create)
    session.wait(90)
    first = session.diagnose()[0]
    assert first.cause.startswith(f"The logical volume /dev/{device} is not active") == exists


def test_rule_that_opts_no_node_in_is_shown() -> None:
    rule = "location both app rule 100: #uname eq node1 and #uname eq node2\n"
    session = build(f"{NO_FENCING.strip()} symmetric-cluster=false\nprimitive app ocf:pacemaker:Dummy\n{rule}")
    assert "location both app" in str(session.diagnose()[0])


def test_score_without_terms_claims_nothing_more() -> None:
    session = build(f"{NO_FENCING}primitive app ocf:pacemaker:Dummy\n")
    assert str(session.why("app", "node1")) == "app on node1: 0"
