"""Tests for process, network, remote access, and system information commands."""

import pytest

from hasim.simulator.linux.packages.executables import BASE_PROGRAMS
from hasim.simulator.linux.programs.registry import lookup
from hasim.simulator.stack import apply_fault
from tests.support.machines import create_simulation, run_shell


def test_kill_reports_invalid_arguments() -> None:
    """Cover a nonexistent process, a non-numeric argument, and a missing argument."""
    sim = create_simulation()
    assert "-bash: kill: (99999) - No such process\n" == run_shell(sim, "kill 99999").stderr
    assert "-bash: kill: abc: arguments must be process or job IDs\n" == run_shell(sim, "kill abc").stderr
    assert 2 == run_shell(sim, "kill -9 $(cat /none 2>/dev/null)").exit
    assert 0 == run_shell(sim, "kill -9 $(pidof crond); ! pidof crond").exit


def test_ps_pgrep_and_pidof_agree() -> None:
    sim = create_simulation()
    pid = run_shell(sim, "pidof chronyd").stdout.strip()
    assert pid == run_shell(sim, "pgrep -x chronyd").stdout.strip()
    assert [pid] == [line.split()[1] for line in run_shell(sim, "ps aux | grep chronyd").stdout.splitlines()]
    assert f"{pid} /usr/sbin/chronyd" == run_shell(sim, "ps -eo pid,args | grep chronyd").stdout.strip()


def test_ping_reports_packet_loss() -> None:
    """Pinging an unreachable host also advances the simulated time."""
    sim = create_simulation()
    assert "2 packets transmitted, 2 received, 0% packet loss" in run_shell(sim, "ping -c 2 192.168.0.1").stdout
    apply_fault(sim, "unreachable", {"node": "node1", "host": "192.168.0.1"})
    before = sim.time
    result = run_shell(sim, "ping -c 3 -W 1 192.168.0.1")
    assert 1 == result.exit
    assert "3 packets transmitted, 0 received, 100% packet loss" in result.stdout
    assert sim.time - before >= 3000
    assert 2 == run_shell(sim, "ping -c1 nowhere").exit


def test_ip_addr_adds_lists_and_deletes_secondary_address() -> None:
    sim = create_simulation()
    run_shell(sim, "ip addr add 192.168.0.203/24 brd 192.168.0.255 dev ens33")
    listing = run_shell(sim, "ip addr show ens33").stdout
    assert "    inet 192.168.0.203/24 brd 192.168.0.255 scope global secondary ens33\n" in listing
    short = [
        run_shell(sim, f"ip {options} dev ens33").stdout for options in ("-o addr show", "-4 addr show", "-o link show")
    ]
    assert short[0].splitlines()[0] == (
        "2: ens33    inet 192.168.0.201/24 brd 192.168.0.255 scope global ens33"
        "\\       valid_lft forever preferred_lft forever"
    )
    assert ["ether" in each for each in short] == [False, False, True]
    assert [each.count("\n") for each in short] == [2, 5, 1]
    assert 0 == run_shell(sim, "ping -c1 192.168.0.203", "node2").exit
    assert "RTNETLINK answers: File exists\n" == run_shell(sim, "ip addr add 192.168.0.203/24 dev ens33").stderr
    run_shell(sim, "ip addr del 192.168.0.203/24 dev ens33")
    assert 1 == run_shell(sim, "ping -c1 -W1 192.168.0.203", "node2").exit


def test_scp_and_ssh_work_between_nodes() -> None:
    """scp preserves the file mode, and ssh returns the remote exit status."""
    sim = create_simulation()
    run_shell(sim, "echo secret > key; chmod 400 key; scp key node2:/etc/key")
    assert "-r--------" == run_shell(sim, "ls -l /etc/key", "node2").stdout[:10]
    result = run_shell(sim, "ssh node2 'hostname; cat /etc/key; exit 7'; echo $?")
    assert "node2\nsecret\n7\n" == result.stdout
    assert "secret\n" == run_shell(sim, "scp root@node1:key /tmp/; cat /tmp/key", "node2").stdout


def test_ssh_is_refused_without_sshd() -> None:
    sim = create_simulation()
    run_shell(sim, "systemctl stop sshd", "node2")
    for line in ("ssh node2 hostname", "scp /etc/hosts node2:/tmp"):
        assert "ssh: connect to host node2 port 22: Connection refused" in run_shell(sim, line).stderr


def test_unplugged_node_is_unreachable() -> None:
    sim = create_simulation()
    apply_fault(sim, "unplug", {"node": "node2"})
    result = run_shell(sim, "ssh node2 true")
    assert ("ssh: connect to host node2 port 22: No route to host\n", 255) == (result.stderr, result.exit)
    assert 7 == run_shell(sim, "curl -s http://192.168.0.202/").exit


def test_default_firewall_allows_ssh_and_blocks_http() -> None:
    """Services that are added permanently are allowed after a reload."""
    sim = create_simulation()
    run_shell(sim, "systemctl start httpd")
    assert 0 == run_shell(sim, "curl -s http://192.168.0.201/", "node2").exit
    run_shell(sim, "systemctl start firewalld")
    assert (7, 0) == (
        run_shell(sim, "curl -s http://192.168.0.201/", "node2").exit,
        run_shell(sim, "ssh node1 true", "node2").exit,
    )
    assert sim.machines["node1"].is_blocking("5405/udp")
    run_shell(sim, "firewall-cmd --permanent --add-service=http --add-service=high-availability; firewall-cmd --reload")
    assert 0 == run_shell(sim, "curl -s http://192.168.0.201/", "node2").exit
    assert not sim.machines["node1"].is_blocking("5405/udp")


def test_corosync_port_can_be_opened_and_made_permanent() -> None:
    """Opening the port is equivalent to adding the service, and --runtime-to-permanent saves the rule."""
    sim = create_simulation()
    run_shell(sim, "systemctl start firewalld; firewall-cmd --add-port=5405/tcp --add-port=5400-5404/udp")
    assert sim.machines["node1"].is_blocking("5405/udp")
    run_shell(sim, "firewall-cmd --add-port=5404-5405/udp")
    assert not sim.machines["node1"].is_blocking("5405/udp")
    assert 0 == run_shell(sim, "firewall-cmd --runtime-to-permanent; firewall-cmd --reload").exit
    assert not sim.machines["node1"].is_blocking("5405/udp")


def test_setenforce_fails_when_selinux_is_disabled() -> None:
    result = run_shell(create_simulation(), "getenforce; setenforce 1")
    assert ("Disabled\n", "setenforce: SELinux is disabled\n", 1) == (result.stdout, result.stderr, result.exit)


def test_modprobe_softdog_creates_watchdog_device() -> None:
    sim = create_simulation()
    assert 0 == run_shell(sim, "modprobe softdog && test -c /dev/watchdog && lsmod | grep -q softdog").exit
    assert "modprobe: FATAL: Module nonsense not found.\n" == run_shell(sim, "modprobe nonsense").stderr


def test_sleep_advances_simulated_time() -> None:
    sim = create_simulation()
    run_shell(sim, "sleep 2; sleep 1m")
    assert 62_000 == sim.time


def test_date_and_identity_commands_print_simulated_values() -> None:
    result = run_shell(create_simulation(), "date; date +%Y-%m-%dT%H:%M:%S; hostname; whoami; uname -s; id -u")
    assert "Sun May  3 00:00:00 UTC 2020\n2020-05-03T00:00:00\nnode1\nroot\nLinux\n0\n" == result.stdout


@pytest.mark.parametrize(
    ("line", "stderr"),
    [
        ("cat /none", "cat: /none: No such file or directory\n"),
        ("cat /etc", "cat: /etc: Is a directory\n"),
        ("cp /none /tmp", "cp: cannot stat '/none': No such file or directory\n"),
        ("cp /etc /tmp", "cp: omitting directory '/etc'\n"),
        ("mv /none /tmp", "mv: cannot stat '/none': No such file or directory\n"),
        ("rm /none", "rm: cannot remove '/none': No such file or directory\n"),
        ("rm /etc", "rm: cannot remove '/etc': Is a directory\n"),
        ("mkdir /etc", "mkdir: cannot create directory '/etc': File exists\n"),
        ("mkdir /a/b", "mkdir: cannot create directory '/a/b': No such file or directory\n"),
        ("rmdir /etc", "rmdir: failed to remove '/etc': Directory not empty\n"),
        ("ls -z", "ls: invalid option -- 'z'\nTry 'ls --help' for more information.\n"),
        ("cd /none", "-bash: cd: /none: No such file or directory\n"),
        ("echo x > /none/y", "-bash: /none/y: No such file or directory\n"),
        ("echo x > /etc", "-bash: /etc: Is a directory\n"),
        ("/etc/hosts", "-bash: /etc/hosts: Permission denied\n"),
        ("./none", "-bash: ./none: No such file or directory\n"),
        ("which none", "/usr/bin/which: no none in (/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/root/bin)\n"),
    ],
)
def test_file_commands_print_expected_errors(line: str, stderr: str) -> None:
    assert stderr == run_shell(create_simulation(), line).stderr


def test_ls_long_format_shows_file_metadata() -> None:
    sim = create_simulation()
    run_shell(sim, "mkdir d; cd d; echo 12345 > file; ln -s file link; mkdir sub; chmod 600 file")
    lines = run_shell(sim, "ls -l").stdout.splitlines()
    assert "total 8" == lines[0]
    assert [
        "-rw------- 1 root root    6 May  3 00:00 file",
        "lrwxrwxrwx 1 root root    4 May  3 00:00 link -> file",
        "drwxr-xr-x 2 root root 4096 May  3 00:00 sub",
    ] == lines[1:]


def test_find_filters_by_name_type_and_depth() -> None:
    sim = create_simulation()
    result = run_shell(
        sim,
        "mkdir -p t/a/b; touch t/x.conf t/a/y.conf t/a/b/z.txt; find t -name '*.conf'; find t -maxdepth 1 -type d",
    )
    assert "t/a/y.conf\nt/x.conf\nt\nt/a\n" == result.stdout


def test_free_converts_units() -> None:
    sim = create_simulation()
    totals = {
        flag: run_shell(sim, f"free {flag}").stdout.splitlines()[1].split()[1] for flag in ("", "-b", "-m", "-g", "-h")
    }
    assert {"": "1014756", "-b": "1039110144", "-m": "990", "-g": "0", "-h": "990M"} == totals


def test_sudo_service_and_man_delegate_to_other_commands() -> None:
    sim = create_simulation()
    assert "node1\n" == run_shell(sim, "sudo hostname").stdout
    assert run_shell(sim, "systemctl status sshd.service").stdout == run_shell(sim, "service sshd status").stdout
    assert "Redirecting to /bin/systemctl status sshd.service\n" == run_shell(sim, "service sshd status").stderr
    assert run_shell(sim, "crm_verify --help").stdout == run_shell(sim, "man crm_verify").stdout


def test_env_sets_variables_for_one_command() -> None:
    sim = create_simulation()
    assert "1\n\n" == run_shell(sim, "env A=1 bash -c 'echo $A'; echo $A").stdout
    assert "A=2\n" == run_shell(sim, "A=1 env A=2 env | grep ^A=").stdout


def test_base_programs_are_simulated_or_reported_as_unsupported() -> None:
    """A "command not found" error would wrongly suggest that a real server lacks the program."""
    sim = create_simulation()
    for path in [path for paths in BASE_PROGRAMS.values() for path in paths]:
        name = path.rpartition("/")[2]
        if lookup(name) is None:
            found = run_shell(sim, f"{path} x")
            assert (f"not simulated by hasim: the program {path}\n", 3) == (found.stderr, found.exit)


@pytest.mark.parametrize(
    ("down", "up"),
    [
        ("ifdown ens33", "ifup ens33"),
        ("nmcli con down ens33", "nmcli connection up ens33"),
        ("nmcli device disconnect ens33", "nmcli dev connect ens33"),
    ],
)
def test_deactivating_connection_removes_added_addresses(down: str, up: str) -> None:
    """Reactivation restores only the configured address."""
    sim = create_simulation()
    own = sim.machines["node1"].addresses
    run_shell(sim, "ip addr add 192.168.0.203/24 dev ens33")
    assert 0 == run_shell(sim, down).exit
    assert () == sim.machines["node1"].addresses
    assert 0 != run_shell(sim, down).exit
    assert 1 == run_shell(sim, "ping -c1 192.168.0.1").exit or 2 == run_shell(sim, "ping -c1 192.168.0.1").exit
    assert 0 == run_shell(sim, up).exit
    assert own == sim.machines["node1"].addresses


def test_ifup_restores_deleted_permanent_address() -> None:
    sim = create_simulation()
    own = sim.machines["node1"].addresses
    assert 0 == run_shell(sim, f"ip addr del {own[0]}/24 dev ens33").exit
    assert () == sim.machines["node1"].addresses
    assert 0 == run_shell(sim, "ifup ens33").exit
    assert own == sim.machines["node1"].addresses


def test_ifdown_works_without_network_manager_but_nmcli_fails() -> None:
    sim = create_simulation()
    run_shell(sim, "systemctl stop NetworkManager")
    assert 8 == run_shell(sim, "nmcli con down ens33").exit
    assert 0 == run_shell(sim, "ifdown ens33").exit
    assert () == sim.machines["node1"].addresses
    assert 0 == run_shell(sim, "ifup ens33; ping -c1 192.168.0.1").exit
