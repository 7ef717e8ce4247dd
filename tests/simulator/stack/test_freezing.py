"""Tests for SIGSTOP and SIGCONT cases that the recorded sessions do not cover."""

import pickle

import pytest

from hasim.session import Session

FREEZE = "kill -STOP $(pidof {})".format


def list_frozen(session: Session, node: str = "node1") -> list[str]:
    return [process.name for process in session.world.machines[node].processes.by_pid.values() if process.stopped]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("dialect", "command"),
    [
        ("2.1", "kill -19 $(pidof corosync)"),
        ("2.1", "kill -s stop $(pidof corosync)"),
        ("2.1", "pkill --signal=SIGSTOP corosync"),
        ("1.1", "killall -STOP corosync"),
        ("3.0", "kill -sigstop $(pidof corosync)"),
    ],
)
def test_frozen_corosync_causes_split_brain_until_sigcont(dialect: str, command: str) -> None:
    session = Session("tutorial", dialect=dialect)
    assert session.run("node1", command).exit == 0
    assert session.settle()
    assert session.running()["vip"] == ["node1", "node2"]
    assert (session.view("node1").nodes["node2"], session.view("node2").nodes["node1"]) == ("online", "offline")
    session.run("node1", "pkill -CONT corosync")
    session.settle()
    assert len(session.running()["vip"]) == 1
    assert session.view("node1").dc == session.view("node2").dc


@pytest.mark.parametrize(
    ("dialect", "before", "command"),
    [
        ("2.1", "true", FREEZE("corosync chronyd")),
        ("2.1", "true", "pkill -STOP pacemaker"),
        ("2.1", "true", "killall -19 httpd sshd"),
        ("2.1", FREEZE("pacemakerd"), FREEZE("pacemaker-execd")),
        ("1.1", "true", FREEZE("lrmd")),
    ],
)
def test_unsupported_freeze_is_rejected_before_any_signal(dialect: str, before: str, command: str) -> None:
    session = Session("tutorial", dialect=dialect)
    session.run("node1", before)
    frozen = list_frozen(session)
    result = session.run("node1", command)
    assert (result.exit, list_frozen(session)) == (3, frozen)
    assert result.stderr.startswith("not simulated by hasim: freezing ")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("daemon", "command"),
    [
        ("corosync", "corosync-quorumtool"),
        ("corosync", "corosync-cfgtool -s"),
        ("corosync", "corosync-cmapctl"),
        ("corosync", "crm node standby"),
        ("pacemakerd", "crm_mon -1"),
        ("pacemaker-based", "cibadmin -Q"),
        ("pacemaker-based", "pcs status"),
        ("pacemaker-attrd", "attrd_updater -n a -Q"),
        ("pacemaker-controld", "crmadmin -S node1"),
        ("pacemaker-fenced", "stonith_admin -L"),
    ],
)
def test_command_that_waits_for_frozen_daemon_is_rejected(daemon: str, command: str) -> None:
    session = Session("tutorial")
    session.run("node1", FREEZE(daemon))
    result = session.run("node1", command)
    assert result.exit == 3
    assert "waits for a frozen daemon on node1" in result.stderr


def test_daemons_ignore_terminal_stop_signals() -> None:
    session = Session("tutorial")
    assert session.run("node1", "killall -TSTP corosync chronyd").exit == 0
    assert list_frozen(session) == []


@pytest.mark.parametrize(
    ("dialect", "message"), [("2.1", "to ipc after 5 tries"), ("3.0", "after 5 attempts and will now be killed")]
)
def test_frozen_daemon_is_killed_after_fifth_failed_check(dialect: str, message: str) -> None:
    session = Session("tutorial", dialect=dialect)
    session.run("node2", FREEZE("pacemaker-schedulerd"))
    session.wait(29)
    assert list_frozen(session, "node2") == ["pacemaker-schedulerd"]
    session.wait(8)
    assert list_frozen(session, "node2") == []
    assert message in session.run("node2", "journalctl").stdout


def test_frozen_pacemakerd_respawns_daemon_only_after_sigcont() -> None:
    session = Session("tutorial")
    session.run("node2", FREEZE("pacemakerd") + "; kill -9 $(pidof pacemaker-schedulerd); sleep 60")
    assert session.run("node2", "pidof pacemaker-schedulerd").exit == 1
    assert session.run("node2", "pkill -CONT pacemakerd; sleep 1; pidof pacemaker-schedulerd").exit == 0


def test_systemd_resumes_frozen_service_to_stop_it() -> None:
    session = Session("tutorial")
    session.run("node1", FREEZE("pacemakerd"))
    assert session.run("node1", "systemctl stop pacemaker").exit == 0
    session.settle()
    assert session.running()["vip"] == ["node2"]


def test_shutdown_without_corosync_leaves_resources_running() -> None:
    session = Session("tutorial")
    session.run("node1", FREEZE("corosync"))
    session.run("node1", "systemctl stop pacemaker")
    assert session.world.time // 60_000 == 20
    assert session.run("node1", "pidof pacemakerd").exit == 1
    assert session.running()["vip"] == ["node1", "node2"]


def test_frozen_web_server_counts_as_outage() -> None:
    session = Session("tutorial")
    session.run("node1", "killall -STOP httpd; sleep 5; killall -CONT httpd")
    session.settle()
    assert session.downtime("httpd")["seconds"].tolist() == [5]


@pytest.mark.slow
@pytest.mark.parametrize(("timeout", "is_killed"), [(20, False), (24, False), (30, True), (60, True)])
def test_apache_agent_kills_a_frozen_server_if_its_timeout_allows(timeout: int, is_killed: bool) -> None:
    """The results are those of the agent from resource-agents 4.12 with Apache 2.4."""
    session = Session("tutorial")
    session.run("node1", f"crm configure op_defaults timeout={timeout}s; pkill -STOP -x httpd")
    session.settle()
    assert session.view().failcounts["httpd"] == {"node1": 1 if is_killed else 1_000_000}
    assert bool(list_frozen(session)) is not is_killed


@pytest.mark.slow
def test_backlog_can_be_pickled() -> None:
    session = Session("tutorial")
    session.run("node1", FREEZE("corosync") + "; pkill -9 httpd; sleep 20")
    stack = session.world.stacks["node1"]
    assert stack.backlog
    assert pickle.loads(pickle.dumps(stack.backlog)) == stack.backlog


@pytest.mark.slow
def test_power_cycle_recovers_frozen_node() -> None:
    session = Session("tutorial")
    session.run("node1", FREEZE("corosync"))
    session.power("node1", on=False)
    session.power("node1", on=True)
    assert session.view("node2").nodes == {"node1": "online", "node2": "online"}
