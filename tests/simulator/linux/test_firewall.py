"""Tests for packet filtering with firewalld, ufw, and iptables."""

from functools import cache

import pytest

from hasim import Session
from hasim.simulator.linux.network.reachability import connect
from hasim.simulator.stack import Simulation, World, settle
from hasim.simulator.stack.corosync.totem import find_partitions
from tests.support.machines import run_shell

FIREWALLD = "systemctl start firewalld; firewall-cmd"
UFW = "ufw --force enable; ufw"
RICH = """--add-rich-rule='rule family="ipv4" \\\n source address="{}" port port="7789" protocol="tcp" {}'"""


@cache
def build_world(os: str = "el9", scenario: str = "bare") -> World:
    return Session(scenario, os=os).world


def is_open(sim: Simulation, port: int = 7789) -> bool:
    """Return whether node2 can connect to a TCP port of node1."""
    return connect(sim, "node2", "192.168.0.201", port) == "node1"


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        (f"{FIREWALLD} --add-port={{80,7789}}/tcp", True),
        (f"{FIREWALLD} --zone public --add-port 7788-7799/tcp", True),
        (f"{FIREWALLD} --add-port=7789/udp", False),
        (f"{FIREWALLD} --zone=work --add-port=7789/tcp", False),
        (f"{FIREWALLD} --permanent --add-port=7789/tcp", False),
        (f"{FIREWALLD} --add-port=7789/tcp; firewall-cmd --reload", False),
        (f"{FIREWALLD} {RICH.format('192.168.0.202', 'accept')}", True),
        (f"{FIREWALLD} {RICH.format('192.168.0.0/24', 'accept')} --permanent; firewall-cmd --reload", True),
        (f"{FIREWALLD} {RICH.format('192.168.0.9', 'accept')}", False),
        (f"{FIREWALLD} --add-port=7789/tcp {RICH.format('192.168.0.202', 'drop')}", False),
        (f"{FIREWALLD} --zone=trusted --add-source=192.168.0.0/24", True),
        (f"{FIREWALLD} --zone=trusted --add-source=10.0.0.0/8", False),
        (f"{FIREWALLD} --zone=trusted --change-interface=eth0", True),
        (f"{FIREWALLD} --set-default-zone=trusted", True),
        (f"{FIREWALLD} --add-port=7789/tcp --panic-on", False),
        (f"{FIREWALLD} --direct --add-rule ipv4 filter INPUT 0 -p tcp --dport 7789 -j ACCEPT", True),
        (f"{FIREWALLD} --state; iptables -I INPUT -j ACCEPT", False),
        ("iptables -A INPUT -s node2 -j DROP", False),
        ("iptables -A INPUT -s 192.168.0.9 -j DROP", True),
        ("iptables -A OUTPUT -d 192.168.0.202 -j DROP", False),
        ("iptables -A INPUT -i eth1 -j DROP", True),
        ("iptables -A INPUT -j DROP; iptables -A INPUT -j ACCEPT", False),
        ("iptables -A INPUT -j DROP; iptables -I INPUT -p tcp -m multiport --dports 80,7000:8000 -j ACCEPT", True),
        ("iptables -A INPUT -j DROP; iptables -D INPUT -j DROP", True),
        ("iptables -A INPUT -j DROP; iptables -D INPUT 1", True),
        ("iptables -A INPUT -j DROP; iptables --flush", True),
        ("iptables -P INPUT DROP; iptables -A INPUT -m state --state RELATED,ESTABLISHED -j ACCEPT", False),
        (
            "iptables -A INPUT -p tcp --dport 7789 -j REJECT; iptables-save > f; iptables -F; iptables-restore < f",
            False,
        ),
        ("iptables -A INPUT -j DROP; nft flush ruleset", True),
    ],
)
def test_rules_allow_or_block_connection(line: str, expected: bool) -> None:
    sim = Simulation(build_world())
    assert run_shell(sim, f"set -e; systemctl stop firewalld; {line}").exit == 0
    assert is_open(sim) == expected


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ("ufw deny 7789", True),
        (f"{UFW} allow OpenSSH", False),
        (f"{UFW} allow 7789", True),
        (f"{UFW} allow 7788:7790/tcp", True),
        (f"{UFW} allow from 192.168.0.0/24", True),
        (f"{UFW} allow proto tcp from 192.168.0.202 to any port 7789 comment drbd", True),
        (f"{UFW} allow from 192.168.0.9 to any port 7789", False),
        (f"{UFW} allow 7789; ufw delete allow 7789", False),
        (f"{UFW} allow 7789; ufw insert 1 deny from 192.168.0.202", False),
        (f"{UFW} default allow incoming", True),
        (f"{UFW} disable", True),
    ],
)
def test_ufw_rules_survive_a_reboot(line: str, expected: bool) -> None:
    sim = Simulation(build_world("ubuntu"))
    assert run_shell(sim, f"set -e; {line}").exit == 0
    assert is_open(sim) == expected
    run_shell(sim, "reboot")
    settle(sim)
    assert is_open(sim) == expected


@pytest.mark.parametrize(("save", "expected"), [("true", True), ("service iptables save", False)])
def test_iptables_rules_survive_a_reboot_only_if_saved(save: str, expected: bool) -> None:
    sim = Simulation(build_world())
    run_shell(sim, "dnf install -y iptables-services; systemctl disable firewalld; systemctl enable iptables")
    run_shell(sim, f"iptables -A INPUT -p tcp --dport 7789 -j DROP; {save}; reboot")
    settle(sim)
    assert is_open(sim) == expected


@pytest.mark.parametrize(
    ("rule", "answers_ping"),
    [("INPUT -s 192.168.0.202", False), ("OUTPUT -p udp --dport 5405", True)],
)
def test_drop_rule_partitions_cluster(rule: str, answers_ping: bool) -> None:
    sim = Simulation(build_world(scenario="two-servers"))
    run_shell(sim, f"iptables -A {rule} -j DROP")
    assert find_partitions(sim) == [("node1",), ("node2",)]
    assert (run_shell(sim, "ping -c1 -W1 node2").exit == 0) == answers_ping
    run_shell(sim, "iptables -F")
    assert find_partitions(sim) == [("node1", "node2")]


@pytest.mark.parametrize(
    ("line", "status"),
    [
        ("firewall-cmd --add-service=high-availabilty", 101),
        ("firewall-cmd --add-port=80", 102),
        ("firewall-cmd --add-source=nowhere", 105),
        ("firewall-cmd --zone=nowhere --list-all", 112),
        ("firewall-cmd --query-port=80/tcp", 1),
        ("firewall-cmd --add-rich-rule='rule source NOT address=10.0.0.1 drop'", 3),
        ("iptables -D INPUT -j DROP", 1),
        ("iptables -A INPUT --dport 80 -j DROP", 2),
        ("iptables -A INPUT ! -s 10.0.0.1 -j DROP", 3),
        ("iptables -A INPUT -p 17 -j DROP", 3),
        ("iptables -t nat -A PREROUTING -j DNAT", 3),
        ("nft add rule inet filter input drop", 3),
    ],
)
def test_rejected_rule_leaves_chains_unchanged(line: str, status: int) -> None:
    sim = Simulation(build_world())
    assert run_shell(sim, line).exit == status
    assert sim.machines["node1"].chains == build_world().machines["node1"].chains


def test_list_all_shows_the_runtime_configuration() -> None:
    sim = Simulation(build_world())
    run_shell(sim, "firewall-cmd --add-service=http --add-port=7789/tcp; firewall-cmd --permanent --add-service=nfs")
    lines = run_shell(sim, "firewall-cmd --list-all").stdout.splitlines()
    assert {"public (active)", "  services: dhcpv6-client http ssh", "  ports: 7789/tcp"} <= set(lines)


@pytest.mark.parametrize(
    ("options", "message", "status"),
    [
        ("--add-service=ssh", "Warning: ALREADY_ENABLED: 'ssh' already in 'public'", 0),
        ("--permanent --add-service=ssh", "Warning: ALREADY_ENABLED: ssh", 0),
        ("--remove-port=80/tcp", "Warning: NOT_ENABLED: '80:tcp' not in 'public'", 0),
        ("--add-service=htpt", "Error: INVALID_SERVICE: htpt", 101),
        (
            "--permanent --add-service=htpt",
            "Error: INVALID_SERVICE: Zone 'public': 'htpt' not among existing services",
            101,
        ),
    ],
)
def test_repeated_or_misspelled_setting_is_reported(options: str, message: str, status: int) -> None:
    result = Session("bare", os="el9").run("node1", f"{FIREWALLD} {options}")
    assert (result.stderr.splitlines()[-1], result.exit) == (message, status)
