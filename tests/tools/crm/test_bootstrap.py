"""Tests for ``crm cluster init``, ``join``, ``remove``, ``crash_test``, and csync2 on bare servers."""

from __future__ import annotations

from functools import cache

import pytest

from hasim import Session
from hasim.replay.terminal import Terminal

NODES = ["ash", "elm", "oak"]
VIP = "10.7.0.50"
CONF, SBD = "/etc/corosync/corosync.conf", "/etc/sysconfig/sbd"


def run(session: Session, node: str, line: str, status: int = 0) -> str:
    result = session.run(node, line)
    assert result.exit == status, result.stdout + result.stderr
    return result.stdout + result.stderr


@cache
def install(dialect: str = "2.1") -> Session:
    addresses = [f"10.7.0.{number}/24" for number in (11, 12, 13)]
    session = Session("bare", os="sles15", dialect=dialect, nodes=NODES, addresses=addresses)
    for node in NODES:
        run(session, node, "zypper install -y -t pattern ha_sles && zypper install -y corosync-qdevice corosync-qnetd")
    return session


@cache
def bootstrap(options: str = f"-s /dev/sde -A {VIP}", dialect: str = "2.1") -> Session:
    session = install(dialect).fork()
    run(session, "ash", f"crm cluster init -y --name grove {options}")
    run(session, "elm", "crm cluster join -y -c ash")
    assert session.settle()
    return session


def list_nodes(session: Session, node: str = "ash") -> str:
    """Return the node states that crm_mon shows."""
    lines = run(session, node, "crm_mon -1").splitlines()
    return " ".join(line.strip(" *") for line in lines if "Online:" in line or "OFFLINE" in line)


@pytest.mark.parametrize(("dialect", "options"), [("1.1", "-u"), ("1.1", "-U"), ("2.1", "-U"), ("3.0", "-i eth0")])
def test_two_nodes_form_cluster_without_fencing(dialect: str, options: str) -> None:
    session = bootstrap(options, dialect).fork()
    assert list_nodes(session) == "Online: [ ash elm ]"
    assert "stonith-enabled=false" in run(session, "elm", "crm configure show")
    assert run(session, "ash", f"cat {CONF}") == run(session, "elm", f"cat {CONF}")


def test_join_adapts_quorum_and_timeouts_to_two_nodes() -> None:
    session = bootstrap().fork()
    shown = run(session, "elm", f"crm configure show; cat {SBD}; corosync-quorumtool; sbd -d /dev/sde dump")
    expected = "cluster-name=grove pcmk_delay_max=30s stonith-timeout=83 migration-threshold=3 SBD_DELAY_START=71 2Node"
    assert [word for word in expected.split() if word not in shown] == []


def test_third_node_can_join_and_be_removed_permanently() -> None:
    session = bootstrap().fork()
    run(session, "oak", "ha-cluster-join -y -c 10.7.0.12")
    assert list_nodes(session) == "Online: [ ash elm oak ]"
    assert "pcmk_delay_max" not in run(session, "ash", "crm configure show")
    assert "Removing self requires --force" in run(session, "oak", "crm cluster remove -y oak", 1)
    run(session, "oak", "crm cluster remove --force oak")
    run(session, "elm", "crm cluster restart")
    session.settle()
    assert list_nodes(session) == "Online: [ ash elm ]"
    assert "2Node" in run(session, "ash", "corosync-quorumtool")
    run(session, "ash", f"grep -e oak {CONF} /etc/csync2/csync2.cfg", 1)


def test_init_joins_additional_nodes_with_diskless_sbd() -> None:
    session = install().fork()
    run(session, "ash", "crm cluster init -y -S -N elm -N oak -A 10.7.0.50")
    assert list_nodes(session) == "Online: [ ash elm oak ]"
    assert "successfully fenced" in run(session, "ash", "crm cluster crash_test --fence-node oak")


def test_init_stages_build_complete_cluster() -> None:
    session = install().fork()
    for stage in ("ssh", "csync2", "corosync", "sbd -s /dev/sde", "cluster", f"admin -A {VIP}"):
        run(session, "ash", f"crm cluster init -y {stage}")
    session.settle()
    assert session.running() == {"stonith-sbd": ["ash"], "admin-ip": ["ash"]}


@pytest.mark.parametrize("when", ["init", "later"])
def test_quorum_device_keeps_single_node_quorate(when: str) -> None:
    session = bootstrap("--qnetd-hostname oak" if when == "init" else "-u").fork()
    if when == "later":
        run(session, "ash", "crm cluster init qdevice -y --qnetd-hostname=oak")
    session.settle()
    assert "grove" in run(session, "ash", "crm corosync status qnetd")
    survivor = session.fork()
    survivor.fault("power-off", node="elm")
    survivor.settle()
    assert "Flags:            Quorate Qdevice" in run(survivor, "ash", "corosync-quorumtool")
    run(session, "ash", "crm cluster remove --qdevice -y")
    assert "Flags:            2Node Quorate WaitForAll \n" in run(session, "elm", "corosync-quorumtool")


@pytest.mark.parametrize(
    ("line", "message"),
    [
        ("init -y -s /dev/nosuch", "doesn't look like a block device"),
        ("init -y -s /dev/sdd", "is not a shared disk"),
        ("init -y -s /dev/sde -S", "Can't use -s and -S"),
        ("init -y -A 10.7.0.12", "Address already in use"),
        ("init -y -i eht0", "invalid choice"),
        ("init -y --qnetd-hostname ash", "must be a remote one"),
        ("init -y admin -A 10.7.0.50", "Cluster is inactive"),
        ("join", "a cell cannot answer questions"),
        ("join -y -c elm", "Cluster is inactive on elm"),
        ("join -y -c nosuch", "unreachable"),
    ],
)
def test_invalid_arguments_fail_before_any_change(line: str, message: str) -> None:
    session = install().fork()
    assert message in run(session, "ash", f"crm cluster {line}", 1)
    run(session, "ash", f"test -e {CONF}", 1)


def test_init_and_join_prompt_in_terminal() -> None:
    session = install().fork()
    first, second = Terminal(session, "ash"), Terminal(session, "elm")
    for reply in ("crm cluster init", "10.9.9.9", "", "", "y", "/dev/sdb1", "y", "y", VIP, "n"):
        first.submit(reply)
    for reply in ("crm cluster join", "10.7.0.11", ""):
        second.submit(reply)
    assert "Address must be a local address" in first.text
    assert list_nodes(session) == "Online: [ ash elm ]"
    assert session.running() == {"stonith-sbd": ["ash"], "admin-ip": ["ash"]}
    assert "elm" in run(session, "ash", "sbd -d /dev/sdb1 list")


def test_cluster_commands_apply_to_all_nodes() -> None:
    session = bootstrap().fork()
    assert "[elm]\nelm" in run(session, "ash", "crm cluster run 'uname -n'")
    run(session, "ash", "echo a > /etc/note; crm cluster copy /etc/note; echo b > /etc/note")
    assert "-a\n+b" in run(session, "ash", "crm cluster diff /etc/note")
    assert "Name: fir" in run(session, "ash", "crm cluster rename fir && crm corosync reload && crm cluster status")
    run(session, "ash", "crm cluster stop --all")
    assert not any(stack.corosync for stack in session.world.stacks.values())
    run(session, "elm", "crm cluster start --all")
    session.settle()
    assert list_nodes(session) == "Online: [ ash elm ]"


def test_crash_test_triggers_restart_or_fencing() -> None:
    session = bootstrap().fork()
    assert "is restarted" in run(session, "ash", "crm cluster crash_test --kill-pacemakerd")
    session.settle()
    assert '"ash" was successfully fenced by "elm"' in run(session, "elm", "crm cluster crash_test --fence-node ash")
    session.settle()
    assert session.running()["admin-ip"] == ["elm"]
    boots = {node: session.world.machines[node].booted for node in NODES}
    session.run("elm", "crm cluster crash_test --split-brain-iptables")
    session.settle()
    assert sum(session.world.machines[node].booted != boots[node] for node in NODES) == 1
    assert list_nodes(session) == "Online: [ ash elm ]"
    assert "Require stonith enabled" in run(bootstrap("-u").fork(), "ash", "crm cluster crash_test --kill-sbd", 1)


def test_csync2_copies_changes_and_reports_conflicts() -> None:
    session = bootstrap().fork()
    assert f"Updating {SBD} on elm" in run(session, "ash", f"echo '# one' >> {SBD}; csync2 -xv")
    assert "Updating" not in run(session, "elm", f"grep one {SBD} && csync2 -xv")
    run(session, "elm", f"echo '# theirs' >> {SBD}")
    assert "also marked dirty" in run(session, "ash", f"echo '# ours' >> {SBD}; csync2 -x", 1)
    run(session, "ash", f"csync2 -f {SBD}; csync2 -x")
    assert run(session, "elm", f"tail -n 1 {SBD}") == "# ours\n"


def test_stonith_lists_cluster_glue_plugins() -> None:
    session = install().fork()
    plugins = run(session, "ash", "stonith -L").split()
    assert ("external/sbd" in plugins, "fence_sbd" in plugins) == (True, False)
    assert "sbd_device" in run(session, "ash", "stonith -t external/sbd -n")
