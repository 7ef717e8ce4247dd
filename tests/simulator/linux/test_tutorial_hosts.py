"""Tests for the networks, package names, and stock files that tutorials assume."""

from functools import cache
from typing import Any

import pytest

from hasim import Session
from tests.support.commands import run_command

SECOND_LINK = ["10.0.0.11", "10.0.0.12", "172.16.5.1/30", "172.16.5.2/30"]
IFCFG = "/etc/sysconfig/network-scripts/ifcfg"
CREATE = "pcs resource create r"


@cache
def build(os: str, scenario: str = "bare") -> Session:
    return Session(scenario, os=os)


@pytest.mark.parametrize(
    ("os", "line", "status", "text"),
    [
        ("ubuntu", "/etc/init.d/ssh stop; systemctl is-active ssh", 3, "inactive"),
        ("ubuntu", "/etc/init.d/networking restart", 0, "no effect"),
        ("ubuntu", "/etc/init.d/corosync start", 127, "No such file"),
        ("el7", "yum -y install https://x.org/haproxy18-1.8.1-5.el7.x86_64.rpm; which haproxy", 0, "sbin/haproxy"),
        ("el9", "dnf -y install mariadb105-server && systemctl start mariadb", 0, "in place of mariadb105-server"),
        ("el7", "yum -y install rh-nginx118-nginx && nginx -t", 0, "successful"),
        ("ubuntu", "apt install -y haproxy=2.8.1 php8.1-mysql", 0, "using php-mysql"),
        ("el9", "dnf -y install keepalived; systemctl enable --now keepalived", 0, "is a placeholder"),
        ("el9", "dnf -y install rabbitmq-server; rabbitmq-plugins list", 3, "rabbitmq-server was skipped"),
        ("el9", "dnf -y install pacemaker-doc; systemctl start pacemaker", 5, "not found"),
        ("el9", "repoquery --requires pacemaker", 0, "corosync\n"),
        ("el9", "dnf repoquery --whatrequires corosync", 0, "pcs-"),
        ("el9", "sed -i s/a/b/ /etc/rsyslog.conf && echo x > /etc/security/limits.d/x.conf", 0, ""),
        ("el9", "nmcli con mod eth1 ipv4.method manual", 3, 'interface=["eth0", "eth1"]'),
        ("el9", "nmcli con mod 'System eth0' ipv4.method manual", 0, "no effect"),
        ("el9", "ip addr show enp0s8", 3, 'interface="enp0s8"'),
        ("sles15", "zypper in -y crmsh; crm cluster init -y -i eth1", 3, 'interface="eth1"'),
        ("el9", "ip addr show eht0", 1, "does not exist"),
        ("el7", f"echo GATEWAY=192.168.0.1 >> {IFCFG}-eth0; systemctl restart network", 0, "no effect"),
        ("el7", f"echo ONBOOT=yes > {IFCFG}-eth1; systemctl restart network", 3, "links=2"),
        ("el7", f"sed -i s/201/77/ {IFCFG}-eth0; nmcli con reload", 3, "192.168.0.77"),
        ("ubuntu", "netplan apply", 0, "no effect"),
        ("ubuntu", "sed -i s/201/77/ /etc/netplan/*; netplan apply", 3, "addresses="),
        ("el9", "ping -c1 db.example.local", 3, "not a simulated host"),
    ],
)
def test_tutorial_command_returns_expected_status_and_text(os: str, line: str, status: int, text: str) -> None:
    assert text in run_command(build(os).fork(), line, status=status)


@pytest.mark.parametrize("host", ["8.8.8.8", "www.example.org"])
def test_internet_hosts_respond_only_while_gateway_is_reachable(host: str) -> None:
    session = build("el9", "two-servers").fork()
    assert "internet is not simulated" in run_command(session, f"ping -c1 {host}")
    run_command(session, f"pcs property set stonith-enabled=false; {CREATE} ocf:pacemaker:ping host_list={host} clone")
    assert 'value="1"' in run_command(session, "sleep 30; attrd_updater -Q -n pingd")
    session.fault("unplug", node="node1")
    run_command(session, f"ping -c1 {host}", status=1)
    assert 'value="0"' in run_command(session, "sleep 90; attrd_updater -Q -n pingd")


@pytest.mark.parametrize(
    ("agent", "hint"),
    [
        ("IPaddr2 ip=192.168.0.99 nic=eth1", 'interface="eth1"'),
        ("IPaddr2 ip=10.9.9.9", "addresses="),
        ("IPaddr2 ip=192.168.0.99 nic=eth0", ""),
        ("IPaddr2 ip=192.168.0.99 nic=eth0:1", ""),
        ("IPaddr2 ip=192.168.0.99 nic=eth1:1", 'interface="eth1"'),
        ("ocf:pacemaker:ping host_list=192.168.0.254", "gateway, 192.168.0.1"),
        ("ocf:pacemaker:ping host_list='192.168.0.1 node2 1.1.1.1'", ""),
    ],
)
def test_resource_for_missing_network_gets_hint(agent: str, hint: str) -> None:
    text = run_command(build("el9", "two-servers").fork(), f"{CREATE} {agent}")
    assert hint in text
    assert ("hasim: warning" in text) == bool(hint)


@pytest.mark.parametrize("interface", [["eth0", "eth1"], "eth0,eth1"])
def test_session_arguments_configure_second_link(interface: str | list[str]) -> None:
    session = Session("bare", os="el9", interface=interface, addresses=SECOND_LINK)
    assert "172.16.5.1/30" in run_command(session, "ip -br addr show eth1")
    run_command(session, "ping -c1 172.16.5.2 && nmcli con mod eth1 ipv4.addresses 172.16.5.1/30 && nmcli con reload")


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        ({"addresses": [f"10.0.0.{n}" for n in range(11, 15)]}, "a different subnet"),
        ({"addresses": SECOND_LINK, "links": 1}, "links must be 2"),
        ({"interface": ["eth0", "eth0"]}, "second link"),
        ({"interface": ["eth0", "eth1", "eth2"]}, "interface"),
    ],
)
def test_invalid_second_link_is_rejected(arguments: dict[str, Any], message: str) -> None:
    with pytest.raises(ValueError, match=message):
        Session("bare", **arguments)


@pytest.mark.parametrize(
    ("edit", "hint"),
    [
        ("s/name: node/name: web/", 'nodes=["web1", "web2"]'),
        ("s/ring0_addr: .*/ring0_addr: 10.9.9.1/", "addresses="),
    ],
)
def test_mismatched_nodelist_suggests_session_argument(edit: str, hint: str) -> None:
    line = f"systemctl stop corosync; sed -i '{edit}' /etc/corosync/corosync.conf; systemctl start corosync"
    assert hint in run_command(build("el9", "two-servers").fork(), line, status=3)


def test_galera_starts_but_reports_no_wsrep_status() -> None:
    session = build("el9").fork()
    run_command(
        session, "dnf -y install mariadb-server-galera; printf '[galera]\\nwsrep_on=ON\\n' > /etc/my.cnf.d/g.cnf"
    )
    assert "replication is not simulated" in run_command(session, "galera_new_cluster && systemctl is-active mariadb")
    result = session.run("node1", "mysql -e \"SHOW STATUS LIKE 'wsrep_cluster_size'\"")
    assert (result.exit, result.stdout, "no wsrep status" in result.stderr) == (0, "", True)


@pytest.mark.parametrize(
    ("server", "check", "edit", "directive"),
    [
        ("nginx", "nginx -t", "echo 'location ~ php$ { }' > /etc/nginx/default.d/x.conf", "location ~ php$"),
        (
            "haproxy",
            "haproxy -c -f /etc/haproxy/haproxy.cfg",
            "echo 'acl lan src 10.0.0.0/8' >> /etc/haproxy/haproxy.cfg",
            "acl lan src",
        ),
    ],
)
def test_ignored_routing_is_reported(server: str, check: str, edit: str, directive: str) -> None:
    session = build("el9").fork()
    assert "not simulated" not in run_command(session, f"dnf -y install {server}; {check}")
    assert directive in run_command(session, f"{edit}; {check}")
    assert directive in run_command(session, f"systemctl start {server}")
