"""Tests for pcsd authentication and quorum devices on clusters built from bare servers."""

from collections.abc import Sequence

import pytest

from hasim import Session
from hasim.replay.terminal import Terminal
from tests.support.commands import run_command

pytestmark = pytest.mark.slow

NODES = ("ash", "elm", "oak")
AUTH = "pcs host auth ash elm -u hacluster -p acorn"
SETUP = "pcs cluster setup grove ash elm --start --enable"
ADD_DEVICE = "pcs quorum device add model net host=oak algorithm=ffsplit"


def prepare(session: Session, nodes: Sequence[str] = NODES) -> Session:
    for node in nodes:
        session.run(node, "systemctl disable --now firewalld; dnf config-manager --set-enabled highavailability")
        run_command(session, "dnf install -y pcs pacemaker corosync-qdevice corosync-qnetd", node)
        run_command(session, "echo acorn | passwd --stdin hacluster && systemctl enable --now pcsd", node)
    return session


def count_votes(session: Session, node: str = "ash") -> int:
    session.settle()
    return int(session.run(node, "corosync-quorumtool").stdout.partition("Total votes:")[2].split()[0])


@pytest.fixture
def servers() -> Session:
    return prepare(Session("bare", os="el9", nodes=NODES))


@pytest.fixture
def pcs_cluster(servers: Session) -> Session:
    run_command(servers, f"{AUTH} && {SETUP} --wait")
    return servers


@pytest.fixture
def qdevice_cluster(pcs_cluster: Session) -> Session:
    run_command(pcs_cluster, "pcs qdevice setup model net --enable --start", "oak")
    run_command(pcs_cluster, f"pcs host auth oak -u hacluster -p acorn && {ADD_DEVICE}")
    return pcs_cluster


@pytest.mark.parametrize(
    ("mistake", "message"),
    [
        ("echo other | passwd --stdin hacluster", "Error: elm: Username and/or password is incorrect"),
        ("sed -i /^hacluster/d /etc/shadow", "Error: elm: Username and/or password is incorrect"),
        ("systemctl stop pcsd", "Error: Unable to communicate with elm"),
        ("systemctl start firewalld", "Error: Unable to communicate with elm"),
    ],
)
def test_authentication_fails_with_bad_password_or_connection(servers: Session, mistake: str, message: str) -> None:
    run_command(servers, mistake, "elm")
    assert run_command(servers, AUTH, status=1).splitlines() == ["ash: Authorized", message]
    assert run_command(servers, SETUP, status=1).splitlines() == [
        "Error: Host 'elm' is not known to pcs, try to authenticate the host using 'pcs host auth elm' command",
        "No addresses specified for host 'ash', using 'ash'",
        "Error: At least 1 and at most 8 addresses must be specified for a node, 0 addresses specified for node 'elm'",
        "Error: All nodes must have the same number of addresses; node 'ash' has 1 address; node 'elm' has 0 addresses",
        "Error: Errors have occurred, therefore pcs is unable to continue",
    ]


@pytest.mark.parametrize("rule", ["--add-service=high-availability", "--add-port=2224/tcp"])
def test_authentication_succeeds_with_firewall_rule(servers: Session, rule: str) -> None:
    run_command(servers, f"systemctl start firewalld && firewall-cmd {rule}", "elm")
    assert "elm: Authorized" in run_command(servers, AUTH)


def test_credentials_are_read_from_stdin(servers: Session) -> None:
    assert "a cell cannot answer prompts" in run_command(servers, "pcs host auth ash elm")
    assert run_command(servers, r"printf 'hacluster\nacorn\n' | pcs host auth oak") == "oak: Authorized\n"
    run_command(servers, r"printf 'hacluster\nwrong\n' | pcs host auth oak", status=1)


@pytest.mark.parametrize(("typed", "answer"), [("acorn", "elm: Authorized"), ("walnut", "password is incorrect")])
def test_terminal_prompts_for_passwords(servers: Session, typed: str, answer: str) -> None:
    terminal = Terminal(servers, "ash")
    terminal.submit(f"pcs host auth elm\nhacluster\n{typed}")
    assert answer in terminal.text
    terminal.submit(f"passwd hacluster\n{typed}\n{typed}")
    run_command(servers, "pcs host auth ash -u hacluster -p acorn", status=int(typed != "acorn"))


def test_setup_uses_authenticated_address(servers: Session) -> None:
    address = servers.world.network.addresses["elm"]
    run_command(servers, f"pcs host auth ash elm addr={address} -u hacluster -p acorn && {SETUP} --wait")
    assert f"ring0_addr: {address}" in run_command(servers, "cat /etc/corosync/corosync.conf")
    assert count_votes(servers) == 2


def test_setup_validates_and_applies_transport_options(servers: Session) -> None:
    run_command(servers, AUTH)
    assert "not a valid link_mode value" in run_command(servers, f"{SETUP} transport knet link_mode=fast", status=1)
    run_command(servers, f"{SETUP} transport knet link_mode=passive crypto cipher=aes128")
    text = run_command(servers, "pcs cluster config", "elm")
    assert "Transport Options:\n  link_mode: passive\nCrypto Options:\n  cipher: aes128\n  hash: sha256\n" in text


def test_remote_commands_require_pcsd_but_not_ssh(pcs_cluster: Session) -> None:
    run_command(pcs_cluster, "systemctl stop sshd")
    assert "ash: Cluster Enabled" in run_command(pcs_cluster, "pcs cluster enable --all", "elm")
    run_command(pcs_cluster, "systemctl stop pcsd")
    assert "pcsd: inactive/enabled" in run_command(pcs_cluster, "pcs status")
    assert "  ash: Offline\n  elm: Online" in run_command(pcs_cluster, "pcs cluster status", "elm")
    assert "check if pcsd is running there" in run_command(pcs_cluster, "pcs cluster stop ash", "elm", status=1)
    run_command(pcs_cluster, "pcs cluster stop")


def test_deauth_requires_new_authentication(pcs_cluster: Session) -> None:
    run_command(pcs_cluster, "pcs host deauth elm")
    assert "elm: Unable to authenticate" in run_command(pcs_cluster, "pcs pcsd status", status=2)
    assert "Nodes to authorize: elm" in run_command(pcs_cluster, "pcs cluster auth -u hacluster -p acorn")
    run_command(pcs_cluster, "pcs pcsd status")


def test_node_add_requires_authentication(pcs_cluster: Session) -> None:
    assert "Host 'oak' is not known to pcs" in run_command(pcs_cluster, "pcs cluster node add oak --start", status=1)
    run_command(pcs_cluster, "pcs host auth oak -u hacluster -p acorn && pcs cluster node add oak --start --enable")
    assert count_votes(pcs_cluster, "oak") == 3
    for node in NODES:
        run_command(pcs_cluster, "pcs pcsd status", node)


@pytest.mark.parametrize(("os", "is_sticky"), [("el7", False), ("el9", True), ("el10", True), (None, False)])
def test_default_stickiness_depends_on_os(os: str | None, is_sticky: bool) -> None:
    assert (
        '"build-resource-stickiness"' in run_command(Session("two-servers", os=os), "cibadmin -Q", "node1")
    ) is is_sticky


@pytest.mark.parametrize(
    ("node", "failure", "repair"),
    [
        ("oak", "pcs qdevice stop net --force", "pcs qdevice start net"),
        ("oak", "systemctl start firewalld", "firewall-cmd --add-service=high-availability"),
        ("oak", "ip link set eth0 down", "ip link set eth0 up"),
        ("ash", "systemctl stop corosync-qdevice", "systemctl start corosync-qdevice"),
    ],
)
def test_device_vote_is_lost_and_restored(qdevice_cluster: Session, node: str, failure: str, repair: str) -> None:
    assert count_votes(qdevice_cluster) == 3
    run_command(qdevice_cluster, failure, node)
    assert count_votes(qdevice_cluster) == 2
    run_command(qdevice_cluster, repair, node)
    assert count_votes(qdevice_cluster) == 3


def test_device_vote_is_lost_while_qnetd_host_is_off(qdevice_cluster: Session) -> None:
    qdevice_cluster.power("oak", on=False)
    assert count_votes(qdevice_cluster) == 2
    assert "State:\t\t\tConnect failed" in run_command(qdevice_cluster, "pcs quorum device status")
    qdevice_cluster.power("oak", on=True)
    assert count_votes(qdevice_cluster) == 3


def test_device_breaks_tie_after_restart(qdevice_cluster: Session) -> None:
    run_command(qdevice_cluster, "pcs cluster stop --all && pcs cluster start --all --wait")
    qdevice_cluster.fault("cut", between=["ash", "elm"])
    assert [count_votes(qdevice_cluster, node) for node in ("ash", "elm")] == [2, 1]
    assert "NACK" in run_command(qdevice_cluster, "corosync-qnetd-tool -lv", "oak")
    qdevice_cluster.power("ash", on=False)
    assert count_votes(qdevice_cluster, "elm") == 2


def test_quorum_device_can_be_updated_and_removed(qdevice_cluster: Session) -> None:
    assert "currently being used by cluster(s): 'grove'" in run_command(
        qdevice_cluster, "pcs qdevice stop net", "oak", status=1
    )
    assert "already defined" in run_command(qdevice_cluster, ADD_DEVICE, status=1)
    assert "not simulated by hasim" in run_command(
        qdevice_cluster, "pcs quorum device update heuristics mode=on", status=3
    )
    assert "  votes: 1\n  Model: net\n    algorithm: ffsplit\n" in run_command(qdevice_cluster, "pcs quorum config")
    run_command(qdevice_cluster, "pcs quorum device update model algorithm=lms")
    assert "Algorithm:\t\tLMS" in run_command(qdevice_cluster, "pcs qdevice status net", "oak")
    assert count_votes(qdevice_cluster) == 3
    run_command(qdevice_cluster, "pcs quorum device remove")
    assert "2Node Quorate" in run_command(qdevice_cluster, "pcs quorum status", "elm")
    assert "Can't connect to QDevice socket" in run_command(qdevice_cluster, "pcs quorum device status", status=1)
    run_command(qdevice_cluster, "pcs qdevice destroy net", "oak")
    assert "not been initialized" in run_command(qdevice_cluster, "pcs qdevice start net", "oak", status=1)


def test_device_add_requires_prepared_host(pcs_cluster: Session) -> None:
    assert "Unable to authenticate to oak" in run_command(pcs_cluster, ADD_DEVICE, status=1)
    run_command(pcs_cluster, "pcs host auth oak -u hacluster -p acorn")
    assert "not been initialized" in run_command(pcs_cluster, ADD_DEVICE, status=1)
    assert "Device" not in run_command(pcs_cluster, "pcs quorum config")


def test_external_qnetd_host_needs_no_preparation() -> None:
    session = Session("two-servers", os="el9")
    run_command(session, "yum remove -y corosync-qdevice", "node2")
    assert "No such file" in run_command(session, ADD_DEVICE.replace("oak", "192.168.0.252"), "node1", status=1)
    run_command(session, "yum install -y corosync-qdevice", "node2")
    run_command(session, ADD_DEVICE.replace("oak", "192.168.0.252"), "node1")
    assert count_votes(session, "node2") == 3


def test_quorum_device_is_refused_if_expected_votes_excludes_it() -> None:
    session = Session("two-servers")
    for node in session.nodes:
        run_command(session, "sed -i 's/two_node: 1/&\\nexpected_votes: 2/' /etc/corosync/corosync.conf", node)
    run_command(session, ADD_DEVICE.replace("oak", "192.168.0.252"), "node1", status=1)
    assert "expected_votes is too low" in run_command(session, "journalctl -u corosync", "node1")
    assert count_votes(session, "node2") == 2


@pytest.mark.parametrize(("first", "option"), [("true", " --force"), ("pcs cluster destroy", "")])
def test_setup_on_ubuntu_must_replace_default_cluster(first: str, option: str) -> None:
    session = Session("bare", os="ubuntu", nodes=NODES)
    for node in NODES:
        run_command(session, "apt update && apt install -y pacemaker pcs && echo hacluster:acorn | chpasswd", node)
    run_command(session, AUTH)
    refusal = run_command(session, SETUP, status=1)
    assert "found to be running" in refusal
    assert "configuration files have been found" in refusal
    assert "Some nodes are already in a cluster" in refusal
    for node in NODES[:2]:
        run_command(session, f"{first} && apt install -y corosync-qdevice", node)
    run_command(session, f"{SETUP}{option} --wait")
    assert "node1" not in run_command(session, "pcs status")
    run_command(session, "apt install -y corosync-qnetd", "oak")
    run_command(session, f"pcs host auth oak -u hacluster -p acorn && {ADD_DEVICE}")
    assert count_votes(session) == 3
