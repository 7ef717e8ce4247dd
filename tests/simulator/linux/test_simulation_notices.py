"""Tests for the notices about differences between simulated and real servers."""

import re

import pytest

from hasim import Session
from tests.support.commands import run_for_stderr

AUTH = "pcs host auth node1 node2 -u hacluster -p secret"
ALLOW = "firewall-cmd --permanent --add-service=high-availability && firewall-cmd --reload"
INSTALL = "dnf --enablerepo=highavailability install -y"


@pytest.fixture
def servers() -> Session:
    session = Session("bare", os="el9")
    for node in ("node1", "node2"):
        run_for_stderr(
            session, f"{INSTALL} pcs pacemaker crmsh; systemctl start pcsd; chpasswd <<< hacluster:secret", node
        )
    return session


@pytest.fixture
def pcs_cluster(servers: Session) -> Session:
    run_for_stderr(servers, f"{AUTH} && pcs cluster setup demo node1 node2 --start")
    servers.settle()
    return servers


@pytest.mark.slow
def test_host_auth_warns_about_unconfigured_firewall(servers: Session) -> None:
    (notice,) = (line for line in run_for_stderr(servers, AUTH).splitlines() if line.startswith("hasim:"))
    assert re.search(f"node2.*real server would block 2224/tcp.*{ALLOW}", notice)
    assert "filters nothing" in run_for_stderr(servers, "firewall-cmd --list-services", "node2")
    assert run_for_stderr(servers, ALLOW, "node2").endswith("has started to enforce its rules\n")
    assert "hasim" not in run_for_stderr(servers, AUTH) + run_for_stderr(
        servers, "firewall-cmd --state; firewall-cmd --reload", "node2"
    )


@pytest.mark.slow
@pytest.mark.parametrize(
    ("line", "is_blocked"),
    [
        ("firewall-cmd -q --add-service=http", True),
        ("systemctl restart firewalld", True),
        ("firewall-cmd --add-service=high-availability", False),
    ],
)
def test_firewall_enforcement_is_announced_and_explained(pcs_cluster: Session, line: str, is_blocked: bool) -> None:
    notice = run_for_stderr(pcs_cluster, line, "node2")
    assert ("enforce its rules" in notice, ALLOW in notice) == (True, is_blocked)
    run_for_stderr(pcs_cluster, "sleep 30")
    text = str(pcs_cluster.why("node2"))
    for service in ("Corosync (5405/udp)", "pcsd (2224/tcp)"):
        assert (f"firewall on node2 blocks {service}" in text) == is_blocked
    assert "firewall on node1" not in text


def test_why_reports_peer_firewall_in_japanese() -> None:
    session = Session("tutorial", lang="ja")
    run_for_stderr(session, "iptables -A INPUT -p udp -j DROP")
    assert "node1 のファイアウォールが Corosync（5405/udp）を遮断" in str(session.why("node2"))


@pytest.mark.slow
def test_crm_cluster_init_reports_unconfigured_firewall(servers: Session) -> None:
    assert "firewalld on node1 was not filtering traffic" in run_for_stderr(servers, "crm cluster init -y")
    assert "would block" not in run_for_stderr(servers, "crm cluster join -y -c node1", "node2")


@pytest.mark.slow
def test_crm_cluster_join_warns_about_blocked_port(servers: Session) -> None:
    run_for_stderr(servers, f"{AUTH} && pcs cluster setup demo node1 --start && sleep 30")
    assert re.search("node1.*would block 5405/udp", run_for_stderr(servers, "crm cluster join -y -c node1", "node2"))


@pytest.mark.slow
def test_placeholder_daemon_prints_notice(pcs_cluster: Session) -> None:
    run_for_stderr(pcs_cluster, "dnf install -y squid nginx")
    assert "squid.service is a placeholder that listens on port 3128" in run_for_stderr(
        pcs_cluster, "systemctl start squid"
    )
    assert "placeholder" not in run_for_stderr(pcs_cluster, "systemctl stop squid; systemctl start nginx")
    assert "squid is a placeholder in hasim" in run_for_stderr(pcs_cluster, "pcs resource create proxy systemd:squid")


def test_placeholder_daemon_started_by_installation_prints_notice() -> None:
    assert "squid.service is a placeholder" in run_for_stderr(Session("bare", os="ubuntu"), "apt install -y squid")


def test_config_check_prints_notice_about_limited_validation() -> None:
    session = Session("bare", os="el9")
    run_for_stderr(session, "dnf install -y nginx haproxy")
    for line in ("nginx -t", "haproxy -c -f /etc/haproxy/haproxy.cfg"):
        assert "only the syntax and the directives that hasim simulates" in run_for_stderr(session, line)


@pytest.mark.slow
def test_pcs_deduplicates_default_nginx_monitor_intervals(pcs_cluster: Session) -> None:
    # pcs 0.11.5 prints the same warning, because the agent declares two monitors with an interval of 60s.
    warning = "Warning: changing a monitor operation interval from 60s to 61 to make the operation unique\n"
    assert warning in run_for_stderr(pcs_cluster, "pcs resource create proxy ocf:heartbeat:nginx")


@pytest.mark.parametrize("os", ["el7", "el9", "el10"])
def test_program_reports_the_version_of_its_package(os: str) -> None:
    session = Session("bare", os=os)
    programs = {"pcs": "pcs", "pacemaker": "pacemakerd", "crmsh": "crm", "drbd-utils": "drbdadm", "lvm2": "lvm"}
    run_for_stderr(session, f"{'yum install -y' if os == 'el7' else INSTALL} {' '.join(programs)}")
    for package, program in programs.items():
        version = session.run("node1", f"rpm -q {package}").stdout.split("-")[-2]
        assert version in session.run("node1", f"{program} {'' if program == 'lvm' else '--'}version").stdout


@pytest.mark.parametrize("dialect", ["2.1", "3.0"])
def test_missing_syslog_points_to_journalctl(dialect: str) -> None:
    session = Session("bare", dialect=dialect)
    for program in ("cat", "tail", "tail -f", "grep pacemaker", "less"):
        result = session.run("node1", f"{program} /var/log/messages")
        assert (3, True) == (result.exit, "use journalctl" in result.stderr), program


def test_installing_without_the_repository_says_that_a_real_server_needs_it() -> None:
    session = Session("bare", os="el9")
    assert "--enablerepo=highavailability" in run_for_stderr(session, "dnf install -y pacemaker", "node1")
    assert not run_for_stderr(session, f"{INSTALL} pacemaker", "node2")


def test_reload_signals_the_main_process() -> None:
    session = Session("bare", os="el9")
    run_for_stderr(session, "dnf install -y nginx; systemctl start nginx; sed -i s/80/8080/ /etc/nginx/nginx.conf")
    assert session.run("node1", "curl -s localhost:8080").exit
    run_for_stderr(session, "systemctl reload nginx && curl -s localhost:8080")


@pytest.mark.parametrize(("host", "is_missing"), [("192.168.0.77", False), ("192.168.0.78", True)])
def test_floating_address_is_a_simulated_ping_target(host: str, is_missing: bool) -> None:
    session = Session("two-servers", os="el9")
    session.run("node1", "pcs resource create address IPaddr2 ip=192.168.0.77")
    result = session.run("node1", f"pcs resource create probe ocf:pacemaker:ping host_list={host}")
    assert ("gets no response" in result.stdout + result.stderr) == is_missing
