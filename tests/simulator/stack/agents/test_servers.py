"""Tests for nginx, HAProxy, MariaDB, and other servers, started manually, by systemd, or by the cluster."""

import pytest

from hasim import Session
from hasim.simulator.linux.os_profile import PROFILES
from hasim.simulator.linux.packages.daemon_packages import list_daemon_packages
from hasim.simulator.linux.services.servers.lifecycle import SERVER_PROGRAMS
from hasim.simulator.stack.agents.ipaddr2 import list_shares
from tests.support.commands import run_for_stdout

VIP = "192.168.0.203"
HAPROXY = """\
defaults
    mode http
frontend front
    bind *:8000
    default_backend back
backend back
    balance roundrobin
    server one node1:80 check
    server two node2:80 check
listen sql
    mode tcp
    bind *:3307
    server one node2:3306
"""


def run_failing(session: Session, line: str, node: str = "node1") -> str:
    result = session.run(node, line)
    assert result.exit not in (0, 3, 70), line
    return result.stderr


def install(packages: str, os: str = "el9") -> Session:
    """Return a cluster without fencing, with the packages installed and each node's name as its index page."""
    session = Session("two-servers", os=os)
    installer = {"ubuntu": "apt", "sles15": "zypper"}.get(os, "yum")
    root = {"ubuntu": "/var/www/html", "sles15": "/srv/www/htdocs"}.get(os, "/usr/share/nginx/html")
    for node in ("node1", "node2"):
        run_for_stdout(session, f"{installer} install -y {packages}", node)
        run_for_stdout(session, f"mkdir -p {root}; echo {node} > {root}/index.html", node)
    run_for_stdout(session, "crm_attribute -n stonith-enabled -v false")
    return session


def add_group(session: Session, agent: str) -> None:
    run_for_stdout(session, f"crm configure primitive vip IPaddr2 ip={VIP} cidr_netmask=32")
    run_for_stdout(session, f"crm configure primitive app {agent} op monitor interval=10s")
    run_for_stdout(session, "crm configure group site vip app")
    session.settle()


@pytest.mark.slow
@pytest.mark.parametrize(
    ("os", "agent"),
    [("el7", "ocf:heartbeat:nginx"), ("sles15", "systemd:nginx"), ("el10", "service:nginx"), ("ubuntu", "lsb:nginx")],
)
def test_nginx_recovers_and_fails_over(os: str, agent: str) -> None:
    session = install("nginx", os)
    for node in ("node1", "node2"):
        run_for_stdout(session, "systemctl disable --now nginx", node)
    add_group(session, agent)
    assert run_for_stdout(session, f"curl -s {VIP}", "node2") == "node1\n"
    assert "Server: nginx" in run_for_stdout(session, f"curl -sI {VIP}")
    session.kill("app", settle=False)
    assert ("Couldn't connect" if os == "ubuntu" else "refused") in run_failing(session, f"curl {VIP}")
    session.wait(20)
    assert session.view("node1").failcounts["app"] == {"node1": 1}
    assert 5 < session.downtime("site").seconds.iloc[-1] < 12
    session.power("node1", on=False)
    assert run_for_stdout(session, f"curl -s {VIP}", "node2") == "node2\n"


def test_nginx_reads_configuration() -> None:
    session = install("nginx")
    run_for_stdout(session, "systemctl start nginx; mkdir /srv/a; echo virtual > /srv/a/index.html")
    run_for_stdout(session, "systemctl start nginx", "node2")
    site = "server { listen 80; server_name node1; root /srv/a; location /far/ { proxy_pass http://node2/; } }"
    session.write("node1", "/etc/nginx/conf.d/a.conf", site.removesuffix("}"))
    assert 'expecting "}" in /etc/nginx/conf.d/a.conf' in run_failing(session, "nginx -t")
    session.write("node1", "/etc/nginx/conf.d/a.conf", site + "\nserver { listen 81; return 200 ok; }")
    assert run_for_stdout(session, "curl -s node1") == "node1\n"
    run_for_stdout(session, "nginx -t && nginx -s reload")
    assert run_for_stdout(session, "curl -s node1; curl -s node1/far/; curl -s node1:81") == "virtual\nnode2\nok"
    assert "404" in run_failing(session, "curl -f node1/missing")
    run_for_stdout(session, "nginx -s stop", "node2")
    assert "502" in run_failing(session, "curl -f node1/far/")


@pytest.mark.slow
def test_nginx_status_page_is_checked_at_depth_10() -> None:
    session = install("nginx")
    run_for_stdout(session, "crm configure primitive app nginx op monitor interval=10s OCF_CHECK_LEVEL=10")
    run_for_stdout(session, "crm configure rsc_defaults migration-threshold=1")
    session.write("node2", "/etc/nginx/default.d/status.conf", "location /nginx_status { stub_status; }")
    session.wait(60)
    assert session.running()["app"] == ["node2"]


def test_server_fails_to_bind_used_port_or_missing_address() -> None:
    session = install("nginx httpd haproxy")
    run_for_stdout(session, "systemctl start httpd")
    assert "98: Address already in use" in run_failing(session, "nginx")
    run_for_stdout(session, "systemctl stop httpd; nginx")
    run_failing(session, "systemctl start httpd")
    session.write("node1", "/root/h.cfg", f"listen web\n bind {VIP}:8000\n")
    assert "Cannot assign requested address" in run_failing(session, "haproxy -f h.cfg")
    run_for_stdout(session, "sysctl -w net.ipv4.ip_nonlocal_bind=1 && haproxy -f h.cfg")


@pytest.mark.slow
def test_haproxy_balances_between_reachable_backends() -> None:
    session = install("nginx haproxy mariadb-server")
    url = "https://raw.githubusercontent.com/someone/cluster-agents/master/haproxy"
    assert "no such resource agent" in run_failing(session, "crm configure primitive app ocf:heartbeat:haproxy")
    for node in ("node1", "node2"):
        session.write(node, "/etc/haproxy/haproxy.cfg", HAPROXY)
        assert (
            run_for_stdout(session, "haproxy -c -f /etc/haproxy/haproxy.cfg", node) == "Configuration file is valid\n"
        )
        run_for_stdout(session, f"cd /usr/lib/ocf/resource.d/heartbeat; curl -O {url}; chmod +x haproxy", node)
        run_for_stdout(session, "systemctl start nginx mariadb", node)
    add_group(session, "ocf:heartbeat:haproxy")
    assert [run_for_stdout(session, f"curl -s {VIP}:8000") for _ in range(3)] == ["node1\n", "node2\n", "node1\n"]
    assert run_for_stdout(session, f"mysql -h {VIP} -P 3307 -Ne 'select @@hostname'") == "node2\n"
    run_for_stdout(session, "systemctl stop nginx", "node2")
    assert [run_for_stdout(session, f"curl -s {VIP}:8000") for _ in range(2)] == ["node1\n", "node1\n"]
    run_for_stdout(session, "systemctl stop nginx")
    assert "503" in run_failing(session, f"curl -f {VIP}:8000")
    session.write("node1", "/tmp/h.cfg", HAPROXY.replace("backend back\n    balance", "backend other\n    balance"))
    assert "unable to find required default_backend" in run_failing(session, "haproxy -c -f /tmp/h.cfg")


@pytest.mark.slow
@pytest.mark.parametrize(("os", "agent"), [("el7", "ocf:heartbeat:mysql"), ("el9", "systemd:mysql")])
def test_database_moves_with_filesystem(os: str, agent: str) -> None:
    session = install("mariadb-server", os)
    run_for_stdout(
        session, "mkfs.xfs /dev/sdb1 && mount /dev/sdb1 /mnt && mysql_install_db --datadir=/mnt && umount /mnt"
    )
    run_for_stdout(
        session, "crm configure primitive fs Filesystem device=/dev/sdb1 directory=/var/lib/mysql fstype=xfs"
    )
    run_for_stdout(session, f"crm configure primitive vip IPaddr2 ip={VIP}")
    run_for_stdout(session, f"crm configure primitive app {agent} meta target-role=Stopped op monitor interval=10s")
    run_for_stdout(session, "crm configure group site fs vip app; crm resource start app")
    session.settle()
    run_for_stdout(session, "mysql -u root -psecret <<EOF\nCREATE DATABASE shop;\nGRANT ALL ON shop.* TO 'a'@'%';\nEOF")
    assert session.world.machines["node1"].is_active("mariadb.service") == agent.startswith("systemd")
    assert "busy" in run_failing(session, "umount /var/lib/mysql")
    assert "ERROR 2002" in run_failing(session, "mysqladmin ping", "node2")
    session.standby("node1")
    output = run_for_stdout(session, f"mysql -h {VIP} -N -e 'SELECT @@hostname; SHOW DATABASES'")
    assert output.split() == ["node2", "information_schema", "mysql", "performance_schema", "shop"]
    session.kill("app", settle=False)
    assert "ERROR 2003" in run_failing(session, f"mysql -h {VIP} -e 'SELECT 1'")
    session.wait(30)
    assert run_for_stdout(session, f"mysqladmin -h {VIP} ping") == "mysqld is alive\n"
    result = session.run("node2", "mysql -e 'CREATE TABLE t (a INT)' shop")
    assert (result.exit, "not simulated by hasim" in result.stderr) == (3, True)


@pytest.mark.slow
def test_mysql_agent_requires_server_and_data_directory() -> None:
    session = install("haproxy")
    run_for_stdout(session, "yum install -y mariadb-server", "node2")
    run_for_stdout(session, "crm configure primitive db mysql")
    session.settle()
    status = run_for_stdout(session, "crm_mon -1")
    assert "couldn't find command" in status
    assert "/var/lib/mysql/mysql does not exist" in status
    run_for_stdout(session, "crm resource param db set enable_creation 1; crm resource cleanup db")
    session.settle()
    assert session.running()["db"] == ["node2"]


def test_galera_is_promoted_without_replication() -> None:
    session = install("mariadb-server")
    create = "pcs resource create db galera enable_creation=1 wsrep_cluster_address=gcomm://node1,node2"
    assert "Replication is not simulated" in session.run("node1", f"{create} promotable promoted-max=2").stderr
    session.settle()
    assert session.view("node1").resources["db"] == {"node1": "Promoted", "node2": "Promoted"}
    assert session.run("node1", "mysql -e 'create database shop'").exit == 3


def test_debian_database_listens_on_loopback_only() -> None:
    session = install("mariadb-server", "ubuntu")
    assert "| node1      |" in run_for_stdout(session, "mysql -e 'select @@hostname'")
    assert "ERROR 2003" in run_failing(session, "mysql -h node1", "node2")
    run_for_stdout(
        session, "sed -i s/127.0.0.1/0.0.0.0/ /etc/mysql/mariadb.conf.d/50-server.cnf; systemctl restart mysql"
    )
    run_for_stdout(session, "mysql -h node1", "node2")


def test_cluster_adopts_database_started_by_systemd() -> None:
    session = install("mysql-server", "ubuntu")
    run_for_stdout(session, "crm configure primitive db mysql op monitor interval=10s")
    session.settle()
    (node,) = session.running()["db"]
    session.kill("db")
    session.wait(20)
    assert session.view("node1").failcounts["db"] == {node: 1}


@pytest.mark.parametrize("os", ["el9", "ubuntu"])
def test_simple_servers_listen_on_default_ports(os: str) -> None:
    packages = [
        package
        for package in list_daemon_packages(PROFILES[os].dialect, PROFILES[os])
        if package.version == "1-1" and package.programs[0] in SERVER_PROGRAMS
    ]
    session = install(" ".join(package.name for package in packages), os)
    units = [path.rpartition("/")[2] for package in packages for path in package.files if path.endswith(".service")]
    run_for_stdout(session, f"systemctl start {' '.join(units)}")
    sockets = run_for_stdout(session, "ss -tln")
    assert all(f":{port} " in sockets for port in (21, 25, 53, 143, 445, 3128, 6379, 8080, 10051, 11211))


def test_apache_without_statusurl_accepts_any_response() -> None:
    session = install("httpd")
    run_for_stdout(
        session, "rm /etc/httpd/conf.d/server-status.conf; sed -i 's/^Listen 80/Listen 81/' /etc/httpd/conf/httpd.conf"
    )
    run_for_stdout(session, "crm configure primitive web apache")
    session.settle()
    assert session.running()["web"] == ["node1"]


@pytest.mark.slow
def test_unique_clone_shares_address_between_nodes() -> None:
    session = Session("two-servers")
    run_for_stdout(session, "pcs property set stonith-enabled=false; pcs resource create web systemd:httpd clone")
    clone = "clone clone-max=2 clone-node-max=2 globally-unique=true"
    run_for_stdout(
        session, f"pcs resource create vip IPaddr2 ip={VIP} clusterip_hash=sourceip op monitor interval=5s {clone}"
    )
    session.settle()
    assert session.running()["vip"] == ["node1", "node2"]
    session.standby("node2")
    assert list_shares(session.world.machines["node1"], VIP) in (["0", "1"], ["1", "0"])
    session.online("node2")
    run_for_stdout(session, "pcs resource meta vip resource-stickiness=0")
    session.wait(20)
    assert session.running()["vip"] == ["node1", "node2"]
    assert not session.view("node1").failcounts


@pytest.mark.parametrize(("mask", "shown"), [("32", "/32"), ("255.255.255.0", "/24"), ("99", None)])
def test_ipaddr2_applies_netmask_and_label(mask: str, shown: str | None) -> None:
    session = Session("two-servers")
    run_for_stdout(session, "pcs property set stonith-enabled=false")
    run_for_stdout(session, f"pcs resource create vip IPaddr2 ip={VIP} cidr_netmask={mask} nic=ens33 iflabel=0")
    session.settle()
    line = next((line for line in run_for_stdout(session, "ip addr").splitlines() if VIP in line), None)
    assert line is None if shown is None else f"{VIP}{shown}" in line and line.endswith("ens33:0")


@pytest.mark.slow
def test_fence_agents_run_from_shell() -> None:
    session = Session("two-servers", os="el9", power_switch="10.0.0.1")
    run_for_stdout(session, "dnf install -y fence-agents-all")
    assert [line.split()[::2] for line in run_for_stdout(session, "fence_xvm -o list").splitlines()] == [
        ["node1", "on"],
        ["node2", "on"],
    ]
    assert run_for_stdout(session, "fence_apc_snmp --ip=10.0.0.1 -l apc -p apc -o status -n 2") == "Status: ON\n"
    assert 'power_switch="10.0.0.2"' in run_failing(session, "fence_ipmilan -P -a 10.0.0.2 -o status")
    run_for_stdout(session, "pcs stonith create vms fence_xvm pcmk_host_map='node1:vm1;node2:vm2'")
    run_for_stdout(session, "fence_xvm -o off -H vm2")
    run_for_stdout(session, "dnf install -y fence-agents-virsh")
    result = session.run("node1", "fence_virsh -a 10.0.0.1 -l root -p secret -n node2 -o status")
    assert (result.exit, result.stdout) == (2, "Status: OFF\n")


def test_init_script_has_the_actions_that_pacemaker_lists_for_it() -> None:
    session = install("nginx", "ubuntu")
    run_for_stdout(session, "pcs resource create app lsb:nginx op restart timeout=30s force-reload timeout=30s")
    assert 'name="force-reload"' in run_for_stdout(session, "cibadmin --query")
