"""Tests for the commands that tutorials use to prepare and inspect a host."""

from functools import cache

import pytest

from hasim import Session
from hasim.simulator.linux.accounts import check_password
from hasim.simulator.linux.machine import PowerState
from hasim.simulator.linux.packages.executables import NO_EFFECT_PATHS
from hasim.simulator.stack import Simulation, World, settle
from tests.support.machines import create_simulation, run_shell


@cache
def build_world() -> World:
    return Session("two-servers", os="el9").world


@pytest.mark.parametrize(
    ("line", "stdout"),
    [
        ("ssh node2 -- uname -n", "node2\n"),
        ("ssh -p 22 root@192.168.0.202 -t 'hostname -s'", "node2\n"),
        ("ssh -o StrictHostKeyChecking=no node2 <<EOF\nhostname\nEOF", "node2\n"),
        ("echo 192.168.0.202 b.example.com b >> /etc/hosts; sshpass -p x ssh b hostname", "node2\n"),
        ("mkdir .ssh; printf 'Host b\\n User root\\n HostName node2\\n' > .ssh/config; ssh b hostname", "node2\n"),
        ("ssh-keygen -qN '' -C me; ssh-copy-id node2 >&2; ssh node2 cut -d\\'' '\\' -f3 .ssh/authorized_keys", "me\n"),
        ("ssh node2 'touch a.x b.x c.y'; mkdir d; scp 'node2:~/*.x' d; ls d", "a.x\nb.x\n"),
        ('ssh node2 ssh-keygen -q -N \\"\\" >&2; scp node2:.ssh/id_rsa .ssh/k; ls .ssh', "k\n"),
        ("mkdir d; touch d/f; rsync -avz d/ node2:e; rsync -a d node2:e; ssh node2 ls e", "d\nf\n"),
        ("sudo -i; sudo su -; sudo A=1 printenv A", "1\n"),
        ("echo a | sudo tee f; sudo -E bash -c 'cat f'", "a\na\n"),
        ("sudo -u hacluster whoami; su - hacluster -c 'id -gn'; whoami", "hacluster\nhaclient\nroot\n"),
        ("sudo -i <<EOF\nhostname\nEOF", "node1\n"),
        ("hostnamectl set-hostname node1.example.com; hostname -f; uname -n", "node1.example.com\nnode1\n"),
        ("getent hosts node2", "192.168.0.202   node2\n"),
        ("useradd a; usermod -aG haclient a; id a", "uid=1000(a) gid=1000(a) groups=1000(a),189(haclient)\n"),
        ("groupadd -g 70 g; useradd -r -g g a; getent passwd a", "a:x:999:70::/home/a:/bin/bash\n"),
        ("sysctl -qw net.ipv4.ip_nonlocal_bind=1; cat /proc/sys/net/ipv4/ip_nonlocal_bind", "1\n"),
        ("echo 'vm.swappiness = 5' >> /etc/sysctl.conf; sysctl -p", "vm.swappiness = 5\n"),
        ("ps axf | grep -c '\\\\_ .*/pacemaker-'", "6\n"),
        ("ss -ulnp | grep -c ':5405 .*corosync'; ss -tln | grep -c 5405 || true", "1\n0\n"),
        ("systemctl start httpd; netstat -tlnp | grep -c ':80 .*/httpd'; lsof -i :80 | grep -c ^httpd", "1\n1\n"),
        ("ip a add 10.0.0.5/8 dev eth0; ifconfig | grep -c 10.0.0.5; nmcli dev show | grep -c 10.0.0.5", "0\n1\n"),
        ("chkconfig httpd on; systemctl is-enabled httpd", "enabled\n"),
        ("ln -s sshd.service /lib/systemd/system/other.service; systemctl is-active other", "active\n"),
        ("logger -t a ' error: x'; logger -t a y; journalctl -t a -p err | grep -o '.$'", "x\n"),
        ("pacemakerd --features | grep -o 'Supporting v[0-9.]*'", "Supporting v3.16.1\n"),
    ],
)
def test_admin_command_prints_expected_output(line: str, stdout: str) -> None:
    result = run_shell(Simulation(build_world()), line)
    assert (result.stdout, result.exit) == (stdout, 0), result.stderr


@pytest.mark.parametrize(
    ("line", "status", "message"),
    [
        ("hostnamectl set-hostname other", 3, "nodes="),
        ("scp node2:/etc/hosts no/k", 1, 'scp: open local "no/k": No such file or directory'),
        ("scp node2:/etc/hosts no/", 1, 'scp: open local "no/": Is a directory'),
        ("scp /etc/hosts node2:no/k", 1, 'scp: dest open "no/k": No such file or directory\nscp: failed to upload'),
        ("scp /etc/hosts node2:no/", 1, 'scp: dest open "no/": Failure'),
        ("scp node2:/missing k", 1, "scp: /missing: No such file or directory"),
        ("nmcli con mod eth0 ipv4.addresses 10.0.0.1/24", 3, "addresses="),
        ("nmcli con mod eth0 ipv4.addresses 192.168.0.201/24 ipv4.method manual", 0, "no effect"),
        ("timedatectl set-timezone Asia/Tokyo", 0, "no effect"),
        ("systemctl disable --now ntpd", 0, "no effect"),
        ("systemctl stop network", 3, "ifdown"),
        ("systemctl start pacemakr", 5, "not found"),
        ("systemctl list-dependencies", 3, "not simulated"),
        ("ssh-copy-id node2", 1, "No identities"),
        ("sudo -u nobody2 true", 1, "unknown user"),
        ("sysctl -w nett.ipv4.ip_forward=1", 255, "cannot stat"),
        ("ping -c1 8.8.8.8", 0, "internet"),
        ("wget http://example.com/f", 3, "internet access"),
        ("ping -c1 node2.example.com", 2, "not known"),
    ],
)
def test_unsupported_or_invalid_command_prints_message(line: str, status: int, message: str) -> None:
    result = run_shell(Simulation(build_world()), line)
    assert (result.exit, message in result.stderr) == (status, True), result.stderr


def test_no_op_programs_print_notice() -> None:
    benches = [Simulation(Session("bare", os=os).world) for os in ("el9", "ubuntu", "sles15")]
    for package, path in ((package, path) for package, paths in NO_EFFECT_PATHS.items() for path in paths):
        name = path.rpartition("/")[2]
        result = run_shell(next(sim for sim in benches if package in sim.machines["node1"].packages), f"{name} -a x")
        assert (result.exit, result.stderr) == (0, f"hasim: {name} has no effect in this simulation\n")


@pytest.mark.parametrize(
    ("line", "accepted"),
    [
        ("true", []),
        ("echo a | passwd --stdin hacluster", ["a"]),
        ("printf 'a\\na\\n' | passwd hacluster", ["a"]),
        ("printf 'a\\nb\\n' | passwd hacluster", []),
        ("echo hacluster:b | chpasswd", ["b"]),
        ("passwd hacluster", ["a", "b"]),
    ],
)
def test_passwords_are_stored(line: str, accepted: list[str]) -> None:
    sim = create_simulation()
    run_shell(sim, f"useradd hacluster; {line}")
    assert [text for text in "ab" if check_password(sim.machines["node1"], "hacluster", text)] == accepted


def test_only_configured_kernel_parameters_survive_a_reboot() -> None:
    sim = create_simulation()
    run_shell(sim, "sysctl -w vm.swappiness=1; echo net.ipv4.ip_forward=1 > /etc/sysctl.d/a.conf; reboot")
    settle(sim)
    assert run_shell(sim, "sysctl -n vm.swappiness net.ipv4.ip_forward").stdout == "60\n1\n"


@pytest.mark.parametrize(
    ("line", "power"),
    [
        ("echo c > /proc/sysrq-trigger", PowerState.OFF),
        ("sysctl kernel.panic=5; echo c | sudo tee /proc/sysrq-trigger", PowerState.BOOTING),
        ("echo b > /proc/sysrq-trigger", PowerState.BOOTING),
    ],
)
def test_sysrq_stops_the_machine(line: str, power: PowerState) -> None:
    sim = create_simulation()
    assert run_shell(sim, line).exit == 255
    assert sim.machines["node1"].power is power


def test_short_names_of_fully_qualified_nodes_resolve() -> None:
    session = Session("bare", nodes=["a.example.com", "b.example.com"])
    assert session.run("a.example.com", "ssh b 'hostname; hostname -s'").stdout == "b.example.com\nb\n"
