"""Tests for diagnoses of a wrong idea that a futile repair has followed."""

from __future__ import annotations

import pytest

from hasim import Session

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
    cause = lose_node("node2", "192.168.0.250", "node1:11;node2:12").diagnose()[0].cause
    assert cause.startswith("The fence device pdu asks for the outlet or virtual machine 12 to fence node2")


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
    assert first.cause.startswith("The timeout of app is too short (op stop timeout=2).")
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
    assert "fs needs the storage that lvm provides, but it is configured to start before lvm." in first.cause
    assert "make fs start after lvm" in str(first)
    assert "install what is missing" not in str(first)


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
    assert "no ring0_addr in its corosync.conf is the node's own address" in session.diagnose()[0].cause
