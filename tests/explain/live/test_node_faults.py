"""Tests for what a diagnosis says about nodes, fencing, quorum devices, SBD, and storage."""

import pytest

from hasim import Session
from hasim.i18n import translate
from hasim.replay.history.node_states import NodeStateReader

pytestmark = pytest.mark.slow

APP = "primitive app ocf:pacemaker:Dummy op monitor interval=10s\nlocation home app 100: node1\n"
UNFENCED = APP + "property stonith-enabled=false\n"
PDU = 'primitive pdu stonith:fence_apc params ip=192.168.0.250 username=apc password=apc pcmk_host_map="{}"\n'
FENCED = APP + PDU.format("node1:1;node2:2")
BMC = (
    "primitive f{0} stonith:fence_ipmilan params ip=192.168.0.10{0} username=admin password=admin "
    "pcmk_host_list=node{0}\n"
)
RESTART = ("systemctl stop pacemaker corosync", "systemctl start pacemaker")
FILE_SYSTEM = "pcs resource create fs Filesystem device=/dev/sdb1 directory=/srv/data fstype=xfs"


def run(session: Session, nodes: str, *lines: str) -> Session:
    for line in lines:
        for node in nodes.split():
            session.run(node, line)
        session.settle()
    return session


def build(configure: str) -> Session:
    return Session("two-servers", configure=configure)


def list_causes(session: Session) -> list[str]:
    return [finding.cause for finding in session.diagnose()]


@pytest.mark.parametrize(
    ("hosts", "expected"),
    [
        ("db1:1;db2:2", "unable to fence node1 and node2: no fence device has that exact node name"),
        ("node1:1", "unable to fence node2: no fence device has that exact node name"),
        ("node1:2;node2:1", translate("hidden_cause.wrong-victim", "en", device="pdu", node="node1", victim="node2")),
        ("node1:1;node2:12", translate("hidden_cause.no-plug", "en", device="pdu", node="node2", plug=12)),
    ],
)
def test_wrong_host_map_is_reported_before_a_node_fails(hosts: str, expected: str) -> None:
    assert expected in list_causes(build(APP + PDU.format(hosts)))[0]


def test_working_fencing_is_not_reported() -> None:
    session = build(FENCED)
    assert list_causes(session) == []
    session.power("node2", on=False, settle=False)
    assert "unable to fence" not in " ".join(list_causes(session))


def test_agent_is_needed_on_the_surviving_node_and_fencing_is_repeated_after_its_repair() -> None:
    session = run(build(FENCED), "node2", "mv /usr/sbin/fence_apc /root/")
    assert translate("unprotected.no-agent", "en", nodes="node1", devices="pdu") in list_causes(session)[0]
    session.power("node1", on=False)
    session.wait(200)
    assert "the fence agent for pdu is not installed" in session.why("app").cause
    assert not any("again" in str(remedy) for remedy in session.remedies("app"))

    explanation = run(session, "node2", "mv /root/fence_apc /usr/sbin/").why("app")
    assert "not installed" not in explanation.cause
    assert "the last attempt failed" in explanation.cause
    assert run(session, "node2", *explanation.remedies[0].pcs).running()["app"] != []


def test_failed_fencing_names_only_the_device_of_that_node() -> None:
    session = build(APP + BMC.format(1) + BMC.format(2))
    session.fault("broken", node="node1")
    session.wait(90)
    cause = session.why("app").cause
    assert cause.startswith("The management controller at 192.168.0.101")
    assert "devices: f1)" in cause


def test_node_is_powered_on_only_if_it_is_off() -> None:
    session = run(build(UNFENCED), "node2", RESTART[0])
    assert str(session.remedies("app", "node2")[0]).startswith("start the cluster services on node2")
    session.power("node2", on=False)
    assert str(session.remedies("app", "node2")[0]).startswith("power on node2")


def test_masked_pacemaker_is_the_cause_although_corosync_runs() -> None:
    session = run(build(UNFENCED), "node2", "systemctl stop pacemaker; systemctl mask pacemaker")
    first = session.diagnose()[0]
    assert "pacemaker.service is masked on node2" in first.cause
    assert list_causes(run(session, "node2", *first.remedies[0].commands)) == []


def test_frozen_corosync_is_not_a_network_partition() -> None:
    session = run(build(UNFENCED), "node2", "pkill -STOP corosync")
    session.wait(40)
    cause = translate("explain.join.frozen", "en", nodes="node2")
    assert session.why("node2").cause.startswith(translate("situation.missing", "en", subject="node2", causes=cause))


def test_edited_quorum_settings_only_need_a_restart() -> None:
    edit = "sed -i 's/two_node: ./two_node: {}/' /etc/corosync/corosync.conf"
    session = run(build(UNFENCED), "node1 node2", edit.format(0), *RESTART)
    run(session, "node2", RESTART[0])
    assert "restarted" not in session.why("app").cause
    assert "Corosync on node1 has not been restarted" in run(session, "node1", edit.format(1)).why("app").cause


def test_stopped_quorum_device_is_reported_before_and_after_quorum_is_lost() -> None:
    session = build(UNFENCED)
    run(session, "node1", "pcs quorum device add model net host=192.168.0.252 algorithm=ffsplit")
    assert list_causes(session) == []
    run(session, "node1", "systemctl stop corosync-qdevice")
    edited = run(session.fork(), "node1", "sed -i s/192.168.0.252/192.168.0.1/ /etc/corosync/corosync.conf")
    assert "Corosync on node1 has not been restarted" in list_causes(edited)[0]
    assert "corosync-qdevice is not running on node1" in list_causes(session)[0]
    first = run(session, "node2", RESTART[0]).diagnose()[0]
    assert first.cause.startswith("app is not running: corosync-qdevice is not running on node1")
    (repair,) = (remedy for remedy in first.remedies if "qdevice" in str(remedy))
    assert run(session, "node1", *repair.commands).running()["app"] == ["node1"]


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ("true", "has no watchdog device at /dev/watchdog"),
        ("modprobe softdog; echo SBD_DEVICE=/dev/sde >> /etc/sysconfig/sbd", "/dev/sde has not been initialized"),
        ("modprobe softdog; echo SBD_DEVICE=/dev/sdz >> /etc/sysconfig/sbd", "cannot read a shared disk at /dev/sdz"),
    ],
)
def test_sbd_keeps_pacemaker_from_starting(line: str, expected: str) -> None:
    session = run(build(UNFENCED), "node2", f"{line}; systemctl enable sbd", *RESTART)
    assert expected in list_causes(session)[0]


def test_watchdog_fencing_needs_no_device() -> None:
    session = Session("two-servers", nodes=["node1", "node2", "node3"], configure=APP)
    run(session, "node1 node2 node3", "modprobe softdog; systemctl enable sbd")
    assert list_causes(session)[0].startswith(translate("hidden_cause.sbd-idle", "en", nodes="node1, node2, and node3"))
    run(session, "node1 node2 node3", *RESTART)
    assert "requires stonith-watchdog-timeout" in list_causes(session)[0]
    run(session, "node1", "crm configure property stonith-watchdog-timeout=100")
    assert list_causes(session) == []
    session.apply({"fault": "power-off", "node": "node1"})
    session.wait(30)
    assert session.why("node1").cause_keys == {"unclean"}


def test_fatal_exit_of_pacemaker_comes_first() -> None:
    session = run(build(UNFENCED), "node1", "crm_attribute --name stonith-watchdog-timeout --update 10")
    session.wait(30)
    assert list_causes(session)[0].startswith("Pacemaker on node1 and node2 exited with the error “stonith-watchdog")


def test_missing_file_system_is_reported_until_it_is_created() -> None:
    session = run(build(UNFENCED), "node1", FILE_SYSTEM)
    first = session.diagnose()[0].headline[0]
    assert (first.key, first.fields) == ("storage.blank", {"device": "/dev/sdb1", "nodes": ["node1", "node2"]})
    assert list_causes(run(session, "node1", "mkfs.ext4 /dev/sdb1"))[0].startswith("/dev/sdb1 contains ext4, but")
    assert list_causes(run(session, "node1", "mkfs.xfs -f /dev/sdb1"))[0].startswith("fs is not running")


def test_double_mount_is_reported() -> None:
    session = run(build(UNFENCED), "node1", "mkfs.xfs /dev/sdb1", FILE_SYSTEM)
    assert list_causes(session) == []
    run(session, "node1 node2", "mkdir /mnt/copy; mount /dev/sdb1 /mnt/copy")
    assert "/dev/sdb1 is mounted on node1 and node2 at the same time" in list_causes(session)[0]


def test_new_drbd_resource_needs_its_first_synchronization() -> None:
    session = build_drbd()
    assert "its first synchronization has not been started" in list_causes(session)[0]
    assert "DRBD" not in " ".join(list_causes(run(session, "node1", "drbdadm primary --force r0")))


def build_drbd(name: str = "r0") -> Session:
    hosts = "".join(f"on node{number} {{ address 192.168.0.20{number}:7788; }} " for number in (1, 2))
    write = (
        f"echo 'resource r0 {{ device /dev/drbd0; disk /dev/sdd; meta-disk internal; {hosts}}}' > /etc/drbd.d/r0.res"
    )
    session = run(build(UNFENCED), "node1 node2", "dnf install -y drbd-utils", write, "drbdadm create-md r0")
    create = f"pcs resource create data ocf:linbit:drbd drbd_resource={name} promotable notify=true"
    return run(session, "node1", create)


def test_standalone_drbd_is_reported_until_it_is_connected() -> None:
    session = run(run(build_drbd(), "node1", "drbdadm primary --force r0"), "node2", "drbdadm disconnect r0")
    assert "r0 is StandAlone on node2" in " ".join(list_causes(session))
    assert "StandAlone" not in " ".join(list_causes(run(session, "node2", "drbdadm connect r0")))


def test_failed_notification_does_not_keep_an_instance_from_stopping() -> None:
    session = build_drbd("wrong")
    assert "FAILED" not in session.run("node1", "crm_mon -1").stdout
    assert list_causes(session)[0].startswith("data is not running")


@pytest.mark.parametrize(
    "ban", ["location away pdu -inf: node2", "property symmetric-cluster=false\nlocation spare app 0: node2"]
)
def test_allowing_a_banned_fence_device_is_the_first_remedy(ban: str) -> None:
    session = build(f"{FENCED}{ban}\n")
    session.power("node1", on=False)
    session.wait(90)
    first = session.diagnose()[0]
    assert first.subject == "app"
    assert first.remedies[0].commands[0].startswith(("crm configure delete away", "crm configure location pdu-"))
    run(session, "node2", *first.remedies[0].commands).wait(60)
    assert "UNCLEAN" not in session.run("node2", "crm_mon -1").stdout
    assert session.running()["app"] != []


def test_service_is_explained_before_a_fence_device() -> None:
    device = PDU.format("node1:1;node2:2").replace("password=apc", "password=wrong")
    session = build(f"{device}{APP}location one app -inf: node1\nlocation two app -inf: node2\n")
    assert [finding.subject for finding in session.diagnose()][:2] == ["app", "pdu"]


def test_fence_device_has_no_finding_that_only_repeats_those_of_the_nodes() -> None:
    session = run(build(FENCED), "node1", "pcs node standby --all")
    assert [finding.subject for finding in session.diagnose()] == ["app", "node1", "node2"]


def test_wrong_victim_is_named_although_another_fencing_has_followed() -> None:
    session = build(APP + PDU.format("node1:1;node2:1"))
    session.fault("unplug", node="node2")
    session.wait(150)
    expected = translate("hidden_cause.wrong-victim", "en", device="pdu", node="node2", victim="node1")
    assert expected in list_causes(session)[0]


def test_unplugged_node_with_the_address_explains_the_outage() -> None:
    session = Session("two-servers", nodes=["node1"], configure="property stonith-enabled=false")
    address = "pcs resource create vip IPaddr2 ip=192.168.0.210 cidr_netmask=24 --group web"
    run(session, "node1", address, "pcs resource create httpd apache --group web").fault("unplug", node="node1")
    assert translate("situation.outage.unplugged", "en", nodes="node1") in list_causes(session)[0]


def test_excessive_expected_votes_are_named() -> None:
    edit = "sed -i 's/two_node: 1/expected_votes: 5/' /etc/corosync/corosync.conf"
    session = run(build(UNFENCED), "node1 node2", edit, *RESTART)
    session.wait(60)
    first = session.diagnose()[0]
    assert "sets expected_votes to 5, but its members have only 2 votes" in first.cause
    assert len(first.remedies) == 1
    run(session, "node1 node2", "sed -i /expected_votes/d /etc/corosync/corosync.conf", *RESTART).wait(60)
    assert list_causes(session) == []


def test_firewall_keeps_a_node_from_an_external_quorum_device() -> None:
    session = build(UNFENCED)
    add = "pcs quorum device add model net host=192.168.0.252 algorithm=ffsplit"
    run(session, "node1", add, "iptables -A OUTPUT -p tcp --dport 5403 -j DROP")
    run(session, "node2", RESTART[0]).wait(60)
    assert list_causes(session)[0].startswith("app is not running: corosync-qdevice on node1 cannot reach")


def test_packaged_cluster_of_a_quorum_server_is_not_a_partition() -> None:
    session = Session("bare", os="ubuntu", nodes=["arbiter", "node1", "node2"])
    run(session, "node1 node2", "apt install -y pacemaker pcs corosync-qdevice && pcs cluster destroy")
    run(session, "arbiter", "apt install -y corosync-qnetd pcs")
    run(session, "arbiter node1 node2", "echo hacluster:acorn | chpasswd && systemctl start pcsd")
    run(
        session,
        "node1",
        "pcs host auth arbiter node1 node2 -u hacluster -p acorn && pcs cluster setup pair node1 node2 --start",
        "pcs quorum device add model net host=arbiter algorithm=ffsplit",
        "pcs property set stonith-enabled=false && pcs resource create app ocf:pacemaker:Dummy",
    )
    assert session.world.stacks["arbiter"].cib is not None
    assert list_causes(session) == []
    assert NodeStateReader().read(session.world)["node1"] == "online"

    session.power("node1", on=False)
    text = str(session.why("app"))
    assert "node1 lost power" in text
    assert "arbiter" not in text
    assert "partitioned" not in text


def test_watchdog_reset_of_the_survivor_is_named() -> None:
    session = run(build(APP), "node1 node2", "modprobe softdog; echo softdog > /etc/modules-load.d/dog.conf")
    run(session, "node1 node2", "systemctl enable sbd", *RESTART).wait(60)
    run(session, "node1", "crm configure property stonith-watchdog-timeout=10").power("node1", on=False)
    session.wait(120)
    event = translate("event.watchdog.alone", "en", node="node2")
    assert list_causes(session)[0].startswith(translate("hidden_cause.earlier", "en", event=event))


def test_sbd_with_a_disk_is_not_called_watchdog_only() -> None:
    session = run(build(APP), "node1", "sbd -d /dev/sdc create")
    prepare = "modprobe softdog; systemctl enable sbd; echo SBD_DEVICE=/dev/sdc >> /etc/sysconfig/sbd"
    run(session, "node1 node2", prepare, *RESTART).wait(60)
    assert list_causes(session)[0].endswith(translate("unprotected.disabled", "en", nodes="node1 and node2"))


INSTALL = (
    "dnf install -y --enablerepo=highavailability pacemaker pcs",
    "systemctl enable --now pcsd",
    "echo practice | passwd --stdin hacluster",
)
AUTHENTICATE = "pcs host auth node1 node2 -u hacluster -p practice"


def set_up_with_pcs() -> Session:
    session = run(Session("bare", os="el9"), "node1 node2", *INSTALL)
    run(session, "node1", AUTHENTICATE, "pcs cluster setup demo node1 node2 --start").wait(60)
    return run(session, "node1", "pcs property set stonith-enabled=false")


@pytest.mark.parametrize(
    ("lines", "expected"),
    [
        ((), "pcs is not installed on node2"),
        (INSTALL[:1], "pcsd is not running on node2"),
        ((*INSTALL, "firewall-cmd --add-service=http"), "the firewall on node2 blocks pcsd"),
    ],
)
def test_failed_authentication_names_what_the_peer_lacks(lines: tuple[str, ...], expected: str) -> None:
    session = run(run(Session("bare", os="el9"), "node2", *lines), "node1", *INSTALL, AUTHENTICATE)
    assert expected in list_causes(session)[0]


def test_failed_dependency_of_pacemaker_is_named() -> None:
    session = run(Session("bare", os="el9"), "node1 node2", *INSTALL, "systemctl start pacemaker")
    assert "corosync.conf does not exist on node1" in list_causes(session)[0]


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ("sed -i s/192.168.0.201/192.168.0.21/ /etc/hosts", "/etc/hosts on node2 maps node1 to 192.168.0.21,"),
        ("sed -i s/192.168.0.202/127.0.1.1/ /etc/hosts", "loopback"),
        ("rm /etc/corosync/authkey; touch /etc/corosync/authkey", "Could only read 0 bits of minimum 1024 bits"),
    ],
)
def test_file_that_keeps_a_restarted_node_out_is_named(line: str, expected: str) -> None:
    session = run(set_up_with_pcs(), "node2", line, *RESTART)
    session.wait(60)
    causes = list_causes(session)
    assert expected in causes[0]
    assert "does not list" not in " ".join(causes)


def test_powered_off_remote_node_is_explained_once() -> None:
    remote = "primitive web1 ocf:pacemaker:remote params server=192.168.0.204 op monitor interval=10s\n"
    session = Session("two-servers", remotes=["web1"], configure=UNFENCED + remote)
    session.power("web1", on=False)
    session.wait(300)
    assert [finding.subject for finding in session.diagnose()].count("web1") == 1


@pytest.mark.exhaustive
def test_fencing_loop_ends_when_its_resource_is_deleted() -> None:
    session = run(build(FENCED), "node1 node2", "systemctl enable corosync pacemaker")
    session.write("node2", "/usr/lib/ocf/resource.d/pacemaker/Dummy", "#!/bin/sh\nexit 1\n")
    session.run("node2", "chmod +x /usr/lib/ocf/resource.d/pacemaker/Dummy; crm resource refresh app")
    session.wait(300)
    assert "fencing loop" in list_causes(session)[0]
    session.run("node1", "crm --force configure delete home app")
    assert session.cib().by_id("app") is None
    assert "fencing loop" not in " ".join(list_causes(session))


@pytest.mark.parametrize(("policy", "is_offered"), [("stop", False), ("ignore", True)])
def test_fence_device_is_suggested_only_to_a_partition_that_may_fence(policy: str, is_offered: bool) -> None:
    session = Session("two-servers", nodes=["node1", "node2", "node3"], configure=f"property no-quorum-policy={policy}")
    session.power("node2", on=False)
    session.power("node3", on=False)
    session.wait(60)
    findings = [str(finding) for finding in session.diagnose() if "UNCLEAN" in finding.cause]
    assert findings
    assert any("as a fence device" in text for text in findings) == is_offered


def test_disabled_device_that_covers_the_lost_node_is_the_first_remedy() -> None:
    session = run(build(APP + BMC.format(1) + BMC.format(2)), "node1", "pcs stonith disable f1 f2")
    session.power("node1", on=False)
    session.wait(60)
    assert "primitive f1 " in str(session.diagnose()[0])
    remedies = session.remedies("app")
    assert not any("f2" in str(remedy) for remedy in remedies)
    assert remedies[0].commands == ("crm resource start f1",)
    run(session, "node2", *remedies[0].commands).wait(120)
    assert session.running()["app"]
