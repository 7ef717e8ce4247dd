"""Tests for ``crm cluster init``, ``join``, ``remove``, ``crash_test``, and csync2 on bare servers."""

from functools import cache

import pytest

from hasim import Session
from hasim.replay.terminal import Terminal
from tests.support.commands import run_command

pytestmark = pytest.mark.slow

NODES = ["ash", "elm", "oak"]
VIP = "10.7.0.50"
CONF, SBD = "/etc/corosync/corosync.conf", "/etc/sysconfig/sbd"


@cache
def install(dialect: str = "2.1") -> Session:
    addresses = [f"10.7.0.{number}/24" for number in (11, 12, 13)]
    session = Session("bare", os="sles15", dialect=dialect, nodes=NODES, addresses=addresses)
    for node in NODES:
        run_command(
            session, "zypper install -y -t pattern ha_sles && zypper install -y corosync-qdevice corosync-qnetd", node
        )
    return session


@cache
def bootstrap(options: str = f"-s /dev/sde -A {VIP}", dialect: str = "2.1") -> Session:
    session = install(dialect).fork()
    run_command(session, f"crm cluster init -y --name grove {options}", "ash")
    run_command(session, "crm cluster join -y -c ash", "elm")
    assert session.settle()
    return session


def list_nodes(session: Session, node: str = "ash") -> str:
    """Return the node states that crm_mon shows."""
    lines = run_command(session, "crm_mon -1", node).splitlines()
    return " ".join(line.strip(" *") for line in lines if "Online:" in line or "OFFLINE" in line)


@pytest.mark.parametrize(("dialect", "options"), [("1.1", "-u"), ("1.1", "-U"), ("2.1", "-U"), ("3.0", "-i eth0")])
def test_two_nodes_form_cluster_without_fencing(dialect: str, options: str) -> None:
    session = bootstrap(options, dialect).fork()
    assert list_nodes(session) == "Online: [ ash elm ]"
    assert "stonith-enabled=false" in run_command(session, "crm configure show", "elm")
    assert run_command(session, f"cat {CONF}", "ash") == run_command(session, f"cat {CONF}", "elm")


def test_join_adapts_quorum_and_timeouts_to_two_nodes() -> None:
    session = bootstrap().fork()
    shown = run_command(session, f"crm configure show; cat {SBD}; corosync-quorumtool; sbd -d /dev/sde dump", "elm")
    expected = "cluster-name=grove pcmk_delay_max=30s stonith-timeout=83 migration-threshold=3 SBD_DELAY_START=71 2Node"
    assert [word for word in expected.split() if word not in shown] == []


def test_third_node_can_join_and_be_removed_permanently() -> None:
    session = bootstrap().fork()
    run_command(session, "ha-cluster-join -y -c 10.7.0.12", "oak")
    assert list_nodes(session) == "Online: [ ash elm oak ]"
    assert "pcmk_delay_max" not in run_command(session, "crm configure show", "ash")
    assert "Removing self requires --force" in run_command(session, "crm cluster remove -y oak", "oak", status=1)
    run_command(session, "crm cluster remove --force oak", "oak")
    run_command(session, "crm cluster restart", "elm")
    session.settle()
    assert list_nodes(session) == "Online: [ ash elm ]"
    assert "2Node" in run_command(session, "corosync-quorumtool", "ash")
    run_command(session, f"grep -e oak {CONF} /etc/csync2/csync2.cfg", "ash", status=1)


def test_init_joins_additional_nodes_with_diskless_sbd() -> None:
    session = install().fork()
    run_command(session, "crm cluster init -y -S -N elm -N oak -A 10.7.0.50", "ash")
    assert list_nodes(session) == "Online: [ ash elm oak ]"
    assert "successfully fenced" in run_command(session, "crm cluster crash_test --fence-node oak", "ash")


def test_init_stages_build_complete_cluster() -> None:
    session = install().fork()
    for stage in ("ssh", "csync2", "corosync", "sbd -s /dev/sde", "cluster", f"admin -A {VIP}"):
        run_command(session, f"crm cluster init -y {stage}", "ash")
    session.settle()
    assert session.running() == {"stonith-sbd": ["ash"], "admin-ip": ["ash"]}


@pytest.mark.parametrize("when", ["init", "later"])
def test_quorum_device_keeps_single_node_quorate(when: str) -> None:
    session = bootstrap("--qnetd-hostname oak" if when == "init" else "-u").fork()
    if when == "later":
        run_command(session, "crm cluster init qdevice -y --qnetd-hostname=oak", "ash")
    session.settle()
    assert "grove" in run_command(session, "crm corosync status qnetd", "ash")
    survivor = session.fork()
    survivor.fault("power-off", node="elm")
    survivor.settle()
    assert "Flags:            Quorate Qdevice" in run_command(survivor, "corosync-quorumtool", "ash")
    run_command(session, "crm cluster remove --qdevice -y", "ash")
    assert "Flags:            2Node Quorate WaitForAll \n" in run_command(session, "corosync-quorumtool", "elm")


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
    assert message in run_command(session, f"crm cluster {line}", "ash", status=1)
    run_command(session, f"test -e {CONF}", "ash", status=1)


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
    assert "elm" in run_command(session, "sbd -d /dev/sdb1 list", "ash")


def test_cluster_commands_apply_to_all_nodes() -> None:
    session = bootstrap().fork()
    assert "[elm]\nelm" in run_command(session, "crm cluster run 'uname -n'", "ash")
    run_command(session, "echo a > /etc/note; crm cluster copy /etc/note; echo b > /etc/note", "ash")
    assert "-a\n+b" in run_command(session, "crm cluster diff /etc/note", "ash")
    assert "Name: fir" in run_command(
        session, "crm cluster rename fir && crm corosync reload && crm cluster status", "ash"
    )
    run_command(session, "crm cluster stop --all", "ash")
    assert not any(stack.corosync for stack in session.world.stacks.values())
    run_command(session, "crm cluster start --all", "elm")
    session.settle()
    assert list_nodes(session) == "Online: [ ash elm ]"


def test_crash_test_triggers_restart_or_fencing() -> None:
    session = bootstrap().fork()
    assert "is restarted" in run_command(session, "crm cluster crash_test --kill-pacemakerd", "ash")
    session.settle()
    assert '"ash" was successfully fenced by "elm"' in run_command(
        session, "crm cluster crash_test --fence-node ash", "elm"
    )
    session.settle()
    assert session.running()["admin-ip"] == ["elm"]
    boots = {node: session.world.machines[node].booted for node in NODES}
    session.run("elm", "crm cluster crash_test --split-brain-iptables")
    session.settle()
    assert sum(session.world.machines[node].booted != boots[node] for node in NODES) == 1
    assert list_nodes(session) == "Online: [ ash elm ]"
    assert "Require stonith enabled" in run_command(
        bootstrap("-u").fork(), "crm cluster crash_test --kill-sbd", "ash", status=1
    )


def test_csync2_copies_changes_and_reports_conflicts() -> None:
    session = bootstrap().fork()
    assert f"Updating {SBD} on elm" in run_command(session, f"echo '# one' >> {SBD}; csync2 -xv", "ash")
    assert "Updating" not in run_command(session, f"grep one {SBD} && csync2 -xv", "elm")
    run_command(session, f"echo '# theirs' >> {SBD}", "elm")
    assert "also marked dirty" in run_command(session, f"echo '# ours' >> {SBD}; csync2 -x", "ash", status=1)
    run_command(session, f"csync2 -f {SBD}; csync2 -x", "ash")
    assert run_command(session, f"tail -n 1 {SBD}", "elm") == "# ours\n"


def test_stonith_lists_cluster_glue_plugins() -> None:
    session = install().fork()
    plugins = run_command(session, "stonith -L", "ash").split()
    assert ("external/sbd" in plugins, "fence_sbd" in plugins) == (True, False)
    assert "sbd_device" in run_command(session, "stonith -t external/sbd -n", "ash")
