"""Tests for stonith_admin and the fencing sections of crm_mon, based on output from a real cluster."""

import pytest

from hasim.session import Session
from tests.simulator.tools.pacemaker.fenced_cluster import create_fenced_cluster


def test_stonith_admin_lists_and_queries_devices() -> None:
    session = create_fenced_cluster()
    for node in ("node1", "node2"):
        assert session.run(node, "stonith_admin -L").stdout == "apc\n1 fence device found\n"
    assert session.run("node1", "stonith_admin -l node2").stdout == "apc\n1 fence device found\n"
    assert session.run("node1", "stonith_admin -l nodeX").stdout == "0 fence devices found\n"
    assert session.run("node1", "stonith_admin -s apc").stdout == "1\nnode1\n2\nnode2\n4 fence targets found\n"
    missing = session.run("node1", "stonith_admin -s nope")
    assert (missing.stderr, missing.exit) == ("Couldn't list targets: No such device\n", 105)
    assert session.run("node1", "stonith_admin -Q apc").exit == 0
    assert session.run("node1", "stonith_admin -Q nope").exit == 105


def test_fencing_history_is_listed_and_cleaned_up() -> None:
    session = create_fenced_cluster()
    assert session.run("node1", "stonith_admin -H '*'").stdout == "0 events found\n"
    assert session.run("node1", "stonith_admin -h node2").stdout == "Node node2 has never been fenced\n"
    unknown = session.run("node1", "stonith_admin -B nodeX -t 5")
    assert (unknown.stderr, unknown.exit) == ("stonith_admin: Couldn't fence nodeX: No such device\n", 105)
    done = session.run("node1", "stonith_admin -B node2")
    assert (done.stdout, done.stderr, done.exit) == ("", "", 0)
    (line, count) = session.run("node1", "stonith_admin -H node2").stdout.splitlines()
    assert line.startswith("reboot of node2 successful: delegate=node1, client=stonith_admin.")
    assert "origin=node1, last-successful='2026-11-23 02:00:" in line
    assert count == "1 event found"
    lines = session.run("node1", "stonith_admin -H '*' -V").stdout.splitlines()
    assert [text.partition(":")[0] for text in lines] == [
        "reboot of node2 successful",
        "reboot of nodeX failed",
        "2 events found",
    ]
    assert session.run("node1", "stonith_admin -h node2").stdout.startswith("Node node2 last fenced at: Mon Nov 23 02:")
    cleaned = session.run("node1", "stonith_admin -H '*' --cleanup").stdout
    assert cleaned == "cleaning up fencing-history for node *\n"
    assert session.run("node1", "stonith_admin -H '*' -V").stdout == "0 events found\n"


def section(screen: str, title: str) -> list[str]:
    """Return the lines of one section of crm_mon."""
    parts = [part for part in screen.split("\n\n") if part.startswith(title)]
    return parts[0].splitlines()[1:] if parts else []


@pytest.mark.slow
def test_crm_mon_shows_pending_fencing_and_history() -> None:
    session = create_fenced_cluster()
    session.fault("power-off", node="node2")
    session.wait(4)
    screen = session.run("node1", "crm_mon -1").stdout
    assert "  * Node node2: UNCLEAN (offline)\n" in screen
    assert "Started node2 (UNCLEAN)" in screen
    (pending,) = section(screen, "Pending Fencing Actions:")
    assert pending.startswith("  * reboot of node2 for pacemaker-controld.")
    assert pending.endswith("@node1 last pending")
    (pending,) = section(session.run("node1", "crm_mon -1m").stdout, "Fencing History:")
    assert pending.endswith("@node1 pending")
    session.settle()
    assert "Fencing" not in session.run("node1", "crm_mon -1").stdout
    (done,) = section(session.run("node1", "crm_mon -1m").stdout, "Fencing History:")
    assert done.startswith("  * reboot of node2 by node1 for pacemaker-controld.")
    assert "@node1 successful at 2026-11-23 02:00:" in done


@pytest.mark.slow
def test_failed_fencing_can_be_confirmed_manually() -> None:
    session = create_fenced_cluster()
    session.fault("host-down", host="192.168.0.250")
    session.fault("power-off", node="node2")
    session.settle()
    (failed,) = section(session.run("node1", "crm_mon -1").stdout, "Failed Fencing Actions:")
    assert failed.startswith("  * reboot of node2 by node1 for pacemaker-controld.")
    assert "@node1 last failed at 2026-11-23 02:" in failed
    assert len(section(session.run("node1", "crm_mon -1m").stdout, "Failed Fencing Actions:")) == 10
    again = session.run("node1", "stonith_admin -B node2")
    assert (again.stderr, again.exit) == ("stonith_admin: Couldn't fence node2: No data available\n", 1)
    assert session.run("node1", "stonith_admin --confirm node2").exit == 0
    session.settle()
    screen = session.run("node1", "crm_mon -1m").stdout
    assert "  * OFFLINE: [ node2 ]\n" in screen
    assert "* d\t(ocf:pacemaker:Dummy):\t Started node1\n" in screen
    assert section(screen, "Fencing History:")[0].startswith("  * turning off of node2 by a human for stonith_admin.")


@pytest.mark.slow
def test_node_can_request_own_fencing() -> None:
    session = create_fenced_cluster()
    result = session.run("node1", "stonith_admin -B node1")
    assert result.exit == 255
    session.settle()
    (line,) = section(session.run("node2", "crm_mon -1m").stdout, "Fencing History:")
    assert line.startswith("  * reboot of node1 by node2 for stonith_admin.")
    assert "@node1 successful" in line


@pytest.mark.slow
def test_crm_node_fence_reboots_node() -> None:
    session = create_fenced_cluster()
    result = session.run("node1", "crm -F node fence node2")
    assert (result.stdout, result.stderr, result.exit) == ("", "", 0)
    session.settle()
    assert "reboot of node2 successful" in session.run("node1", "stonith_admin -H node2").stdout


@pytest.mark.slow
def test_fencing_history_uses_legacy_format_in_1_1() -> None:
    session = create_fenced_cluster("1.1")
    session.fault("power-off", node="node2")
    session.settle()
    screen = session.run("node1", "crm_mon -1m").stdout
    assert "\nFencing History:\n* reboot of node2 successful: delegate=node1, client=crmd." in screen


def test_stonith_admin_fails_without_cluster() -> None:
    session = Session("bare")
    assert session.run("node1", "stonith_admin -L").exit == 127
    session = create_fenced_cluster()
    session.run("node1", "systemctl stop pacemaker")
    result = session.run("node1", "stonith_admin -L")
    assert (result.stderr, result.exit) == (
        "Could not connect to fencer: Transport endpoint is not connected\n",
        102,
    )
    assert session.run("node1", "stonith_admin -F").stderr == "stonith_admin: Missing argument for -F\n"
    assert session.run("node1", "stonith_admin").exit == 64


@pytest.mark.slow
def test_unreachable_device_and_fencer_crash_are_listed_as_failures() -> None:
    session = create_fenced_cluster()
    session.fault("host-down", host="192.168.0.250")
    session.wait(70)
    session.settle()
    failures = section(session.run("node1", "crm_mon -1").stdout, "Failed Resource Actions:")
    assert len(failures) == 2
    result = " could not be executed (Timed Out: Fence agent did not complete within 20s) at "
    assert all(text.startswith("  * apc start on node") and result in text for text in failures)
    session = create_fenced_cluster()
    session.run("node1", "kill -9 $(pidof pacemaker-fenced)")
    session.settle()
    screen = session.run("node1", "crm_mon -1").stdout
    assert section(screen, "Failed Resource Actions:") == [
        "  * apc 60s-interval monitor on node1 could not be executed (Error: Lost connection to fencer)"
        + section(screen, "Failed Resource Actions:")[0].partition("fencer)")[2]
    ]
    assert "* apc\t(stonith:fence_apc):\t Started node1\n" in screen


@pytest.mark.parametrize(
    ("dialect", "setting", "times_out"), [("2.1", "", True), ("2.1", "false", False), ("1.1", "", False)]
)
def test_disable_timeout_decides_how_unreachable_switch_fails(dialect: str, setting: str, times_out: bool) -> None:
    session = create_fenced_cluster(dialect)
    if setting:
        session.run("node1", f"crm resource param apc set disable_timeout {setting}")
    session.fault("host-down", host="192.168.0.250")
    session.wait(180)
    status = session.run("node1", "crm_mon -1f").stdout
    assert "fail-count=1000000" in status
    assert ("Timed Out" in status) == times_out


@pytest.mark.slow
def test_wrong_password_makes_fence_device_time_out() -> None:
    session = Session("tutorial")
    session.run(
        "node1", "crm configure primitive apc stonith:fence_apc params ip=192.168.0.250 username=apc password=x"
    )
    session.wait(60)
    assert "Timed Out: Fence agent did not complete within 20s" in session.run("node1", "crm_mon -1").stdout


def test_fence_agent_on_command_line_keeps_its_login_timeout() -> None:
    session = create_fenced_cluster()
    session.run("node1", "yum install -y fence-agents")
    session.fault("host-down", host="192.168.0.250")
    start_ms = session.world.time
    result = session.run("node1", "fence_apc -a 192.168.0.250 -l apc -p apc -o monitor")
    assert "Unable to connect/login" in result.stderr
    assert 5000 <= session.world.time - start_ms < 6000
