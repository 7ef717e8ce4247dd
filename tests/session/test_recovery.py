"""Tests that mistakes fail as they do on real nodes and leave the session usable."""

import pytest

from hasim import Session
from hasim.course.lessons.registry import load_step
from hasim.simulator.linux.kernel_modules import has_watchdog

SWITCH = "crm --force configure primitive sw stonith:fence_apc params ip=192.168.0.250 "

ADD_FENCE_DEVICE = (
    "crm configure primitive switch stonith:fence_apc params ip=192.168.0.250 username=apc password=apc "
    'pcmk_host_map="node1:1;node2:2" op monitor interval=60s'
)


def test_masked_unit_fails_to_start_and_resource_moves() -> None:
    session = Session("two-servers")
    session.run("node1", "systemctl mask httpd")
    session.run("node1", "crm configure property stonith-enabled=false")
    session.run("node1", "crm --force configure primitive web systemd:httpd")
    session.wait(60)
    assert session.running()["web"] == ["node2"]
    assert "Unable to invoke systemd DBus method" in session.run("node1", "crm_mon -1").stdout


def test_masked_unit_is_not_restarted() -> None:
    session = Session("two-servers")
    session.run("node1", "pkill -9 pacemakerd")
    session.run("node1", "systemctl mask pacemaker")
    session.wait(60)
    assert "Failed to schedule restart job" in session.run("node1", "journalctl -u pacemaker").stdout


@pytest.mark.slow
@pytest.mark.parametrize("path", ["/run", "/var/lib/pacemaker", "/var/log/pacemaker/pacemaker.log"])
def test_cluster_keeps_running_with_unwritable_path(path: str) -> None:
    session = Session("tutorial")
    session.run("node2", f"rm -rf {path}; ln -s {path} {path}")
    session.run("node1", "crm node standby node1")
    assert session.wait(60).settled


@pytest.mark.slow
@pytest.mark.parametrize(
    "command", ["crm_attribute -n batch-limit -v many", "mkdir -p /etc/modules-load.d/softdog.conf"]
)
def test_node_reboots_after_invalid_setting(command: str) -> None:
    session = Session("tutorial")
    session.run("node1", command)
    session.power("node1", on=False)
    session.power("node1", on=True)
    assert session.running()["httpd"] == ["node2"]


@pytest.mark.parametrize("number", ["①", "²", "９", "9" * 5000], ids=["circled", "superscript", "wide", "long"])
def test_kill_rejects_unusual_digits(number: str) -> None:
    result = Session("bare").run("node1", f"kill -{number} 1")
    assert result.exit == 1
    assert "invalid signal specification" in result.stderr


@pytest.mark.parametrize("options", [{}, {"os": "ubuntu", "interface": "ens33"}])
def test_ifup_keeps_addresses_of_active_interface(options: dict[str, str]) -> None:
    session = Session._from_header({"hasim": 1, "scenario": "bare", **options})
    before = session.run("node1", "ip address add 192.168.0.9/24 dev ens33; ip -br address").stdout
    assert session.run("node1", "ifup ens33 && ip -br address").stdout == before


@pytest.mark.slow
def test_repeated_cib_push_is_rejected_and_keeps_status() -> None:
    session = Session("tutorial")
    session.run("node1", "pcs cluster cib draft; pcs -f draft resource create extra ocf:pacemaker:Dummy")
    assert session.run("node1", "pcs cluster cib-push draft").exit == 0
    session.settle()
    before = session.cib("node1")
    assert "older than existing" in session.run("node1", "pcs cluster cib-push draft").stderr
    assert session.cib("node1") is before


def test_number_too_long_to_convert_is_refused() -> None:
    result = Session("bare").run("node1", f"tail -{'9' * 5000} /etc/hosts")
    assert (result.exit, result.stderr) == (3, "not simulated by hasim: numbers with hundreds of digits\n")


def test_corosync_journal_shows_membership_changes() -> None:
    session = Session("two-servers")
    session.power("node2", on=False)
    assert "Members left" in session.run("node1", "journalctl -u corosync").stdout


@pytest.mark.parametrize(
    ("login", "starts"),
    [("username=apc password=apc", True), ("username=apc password=abc", False), ("login=root passwd=apc", False)],
)
def test_power_switch_checks_credentials(login: str, starts: bool) -> None:
    session = Session("two-servers")
    session.run("node1", SWITCH + login)
    session.settle()
    assert bool(session.running()["sw"]) == starts


def test_wrong_password_fails_on_command_line() -> None:
    session = Session("two-servers")
    session.run("node1", "yum install -y fence-agents")
    result = session.run("node1", "fence_apc -a 192.168.0.250 -l apc -p abc -o status -n 2")
    assert result.exit == 1
    assert result.stderr.endswith(" ERROR: Unable to connect/login to fencing device\n\n\n")


@pytest.mark.slow
@pytest.mark.parametrize("password", ["password=abc", ""])
def test_fencing_step_requires_correct_password(password: str) -> None:
    session = Session("tutorial")
    session.run("node1", ADD_FENCE_DEVICE.replace("password=apc", password))
    session.run("node1", "crm configure property stonith-enabled=true no-quorum-policy=stop")
    session.settle()
    assert not load_step("fencing/device").evaluate(session).done


def test_pcs_reports_directory_in_place_of_corosync_conf() -> None:
    session = Session("two-servers")
    session.run("node1", "rm /etc/corosync/corosync.conf; mkdir /etc/corosync/corosync.conf")
    result = session.run("node1", "pcs cluster config")
    assert (result.exit, "Is a directory" in result.stderr) == (1, True)


@pytest.mark.parametrize(
    "line",
    [
        "ln -s {unit} {unit}",
        "ln -s /missing/file {unit}",
        "mkdir -p {unit}.d/a.conf",
        "mkdir {unit}.d; ln -s b {unit}.d/a.conf",
    ],
)
def test_node_boots_with_unreadable_unit_file(line: str) -> None:
    session = Session("two-servers")
    assert session.run("node1", line.format(unit="/etc/systemd/system/corosync.service")).exit == 0
    session.power("node1", on=False)
    session.power("node1", on=True)
    assert session.run("node1", "hostname").stdout == "node1\n"


def test_unresolvable_path_is_not_a_watchdog() -> None:
    session = Session("two-servers")
    session.run("node1", "modprobe softdog; ln -s /root/loop /root/loop")
    machine = session.world.machines["node1"]
    assert has_watchdog(machine)
    assert not has_watchdog(machine, "/missing/watchdog")
    assert not has_watchdog(machine, "/root/loop")
