"""Tests for steps that vary between tutorials: firewalls, host names, package sources, and legacy syntax."""

import pytest

from hasim import Session
from tests.support.guides import parse_guide, play_guide

PCSD = "all$ yum install -y pcs; passwd hacluster; systemctl start pcsd"


def play(steps: str, os: str = "el9", nodes: str = "a,b", scenario: str = "bare") -> None:
    lines = [f"head: scenario={scenario} os={os} nodes={nodes}", *map(str.strip, steps.splitlines())]
    play_guide(parse_guide("\n".join(lines)))


@pytest.mark.parametrize(
    ("line", "is_open"),
    [
        ("firewall-cmd --state; firewall-cmd --list-all", True),
        ("firewall-cmd --add-service=http", False),
        ("firewall-cmd --permanent --add-service=high-availability", False),
        ("firewall-cmd --add-service=high-availability", True),
        ("systemctl start firewalld", False),
    ],
)
def test_firewalld_filters_traffic_only_after_being_configured(line: str, is_open: bool) -> None:
    play(f"""{PCSD}
        b$ {line}
        a{"" if is_open else "?"}$ nc -z b 2224""")


def test_unconfigured_firewalld_stays_open_after_reboot() -> None:
    play(f"""{PCSD}
        b$ systemctl enable pcsd; reboot
        wait
        a$ sleep 120; nc -zv b 2224
        = Connected to 192.168.0.202:2224
        a?$ nc -zv b 2225
        = Connection refused""")


@pytest.mark.slow
def test_cluster_setup_warns_about_unknown_name_and_address() -> None:
    play(f"""{PCSD}
        all$ echo 192.168.0.202 b-ring >> /etc/hosts
        a$ pcs host auth a b-ring; pcs cluster setup c a addr=172.16.0.1 b-ring
        = will call this node b; to call it b-ring
        = no node has the address 172.16.0.1
        a$ pcs host auth b; pcs cluster setup c a b --force
        ! hasim: the cluster
        ! hasim: no node""")


def test_drbd_identifies_node_by_static_hostname() -> None:
    hosts = "on a { address 192.168.0.201:7790; } on b { address 192.168.0.202:7790; }"
    steps = f"""a-cr$ yum install -y drbd-utils; echo 192.168.0.201 a >> /etc/hosts
        a-cr$ echo 'resource r0 {{ device /dev/drbd0; disk /dev/sdd; {hosts} }}' > /etc/drbd.d/r0.res
        a-cr?$ drbdadm create-md r0
        a-cr$ hostnamectl set-hostname a && drbdadm create-md r0 && drbdadm up r0 && drbdadm primary --force r0
        a-cr$ drbdsetup /dev/drbd0 secondary && drbdsetup status -vs
        = role:Secondary"""
    play(steps, nodes="a-cr,b-cr")


def test_postgresql_installs_from_upstream_repository() -> None:
    play("""a$ dnf install -y postgresql15-server && /usr/pgsql-15/bin/postgresql-15-setup initdb
        a?$ createdb shop
        a$ systemctl start postgresql-15 && createdb shop
        = CREATE DATABASE has no effect
        a$ systemctl stop postgresql-15; /usr/pgsql-15/bin/initdb --no-locale /srv/db
        a$ /usr/pgsql-15/bin/pg_ctl -D /srv/db restart; /usr/pgsql-15/bin/pg_ctl -D /srv/db reload
        = server started server signaled""")


@pytest.mark.slow
def test_postgresql_runs_after_installation_on_debian() -> None:
    steps = """all$ apt install -y postgresql-14; sudo -u postgres psql -t -c 'select pg_is_in_recovery()'
        all$ systemctl disable --now postgresql; ls /etc/postgresql/14/main/pg_hba.conf
        a$ crm configure property stonith-enabled=false
        a$ B=/usr/lib/postgresql/14/bin
        a$ crm configure primitive db pgsql params pgdata=/var/lib/postgresql/14/main pgctl=$B/pg_ctl
        a$ crm configure location here db inf: a
        runs db a"""
    play(steps, os="ubuntu", scenario="two-servers")


@pytest.mark.slow
def test_debian_services_have_init_scripts() -> None:
    steps = """all$ apt install -y apache2; /etc/init.d/apache2 stop
        wait
        a$ crm configure property stonith-enabled=false
        a$ crm configure primitive web lsb:apache2 op monitor interval=10s
        a$ crm configure location here web inf: a
        runs web a
        a$ systemctl is-active apache2"""
    play(f"a$ apt install -y pacemaker\n{steps}", os="ubuntu")


def test_early_el7_syntax_is_accepted() -> None:
    steps = """a$ pcs property set crmd-transition-delay=2s
        a$ pcs resource create extra IPaddr2 params ip=192.168.0.99 && pcs resource show extra
        = Attributes: ip=192.168.0.99
        a$ grep transport /etc/corosync/corosync.conf.example.udpu
        = udpu"""
    play(steps, os="el7", scenario="two-servers")


def test_no_op_setup_commands_succeed() -> None:
    play("""a$ dnf install -y targetcli ntp && systemctl enable --now target ntpd
        a$ targetcli iscsi/ create iqn.2020-01.example:disk
        = already sees the shared disks
        a$ openssl req -x509 -keyout k.pem -out /tmp/c.pem && ls k.pem /tmp/c.pem
        a?$ openssl genrsa -out /nowhere/k.pem
        a$ nmcli con add type ethernet con-name lan ifname eth0 ipv4.addresses 192.168.0.201/24
        a$ nmcli device reapply eth0; firewall-cmd --add-service=squid && lvcreate -n x -L +8M /dev/mapper/almalinux
        a$ date -s 12:00
        = has no effect""")


def test_ping_prints_hostname_only_for_named_target() -> None:
    play("""a$ sed -i '1i 192.168.0.1 router.example router' /etc/hosts; ping -c1 router
        = from router.example (192.168.0.1): icmp_seq=1
        a$ ping -n -c1 router; ping -c1 192.168.0.1
        ! router.example""")


def test_auxiliary_units_are_installed_with_service() -> None:
    steps = """a?$ systemctl disable apache-htcacheclean
        a$ apt install -y apache2; systemctl disable --now apache2.service apache-htcacheclean.service
        = has no effect
        a$ systemctl is-active apache2 | grep inactive"""
    play(steps, os="ubuntu")


@pytest.mark.parametrize(("os", "program"), [("sles15", "zypper"), ("ubuntu", "apt-cache"), ("el9", "dnf")])
def test_empty_package_search_mentions_catalog(os: str, program: str) -> None:
    play(f"a$ {program} search libltdl\n= simulation's package catalog", os=os)


def test_fence_device_accepts_ssh_key_but_rejects_login() -> None:
    session = Session(scenario="bare", os="el9", nodes=["a", "b"], power_switch="192.168.0.77")
    assert session.run("a", "ssh-keygen; ssh-copy-id root@192.168.0.77").exit == 0
    assert session.run("a", "ssh 192.168.0.77 uptime").exit == 3
    assert session.run("a", "ssh-copy-id 192.168.0.78").exit == 255


@pytest.mark.slow
def test_missing_sbd_device_prints_symlink_hint() -> None:
    disk = "/dev/disk/by-id/scsi-1234"
    steps = f"""all$ dnf install -y sbd
        a?$ sbd -d {disk} create
        = ln -s /dev/sdc {disk}
        a?$ pcs stonith sbd enable device={disk}
        = ln -s /dev/sdc {disk}
        a$ ln -s /dev/sdc {disk} && sbd -d {disk} create"""
    play(steps, scenario="two-servers")


@pytest.mark.slow
@pytest.mark.parametrize("line", ["pcs resource create z systemd:graylog", "crm configure primitive z systemd:graylog"])
def test_service_resource_error_names_skipped_package(line: str) -> None:
    session = Session(scenario="two-servers", os="el9", nodes=["a", "b"])
    session.run("a", "dnf install -y graylog-server; pcs property set stonith-enabled=false")
    assert "package graylog-server" in session.run("a", line).stderr
    session.settle()
    assert "package graylog-server" in str(session.why("z"))


@pytest.mark.slow
def test_package_outside_catalog_has_stub_unit() -> None:
    steps = """all$ dnf install -y mysql-router; systemctl disable mysqlrouter
        a$ pcs property set stonith-enabled=false; pcs resource create relay systemd:mysqlrouter
        = stub
        runs relay a
        a$ pcs node standby a
        runs relay b
        b$ pkill mysqlrouter; systemctl is-active mysqlrouter || echo stopped
        = stopped"""
    play(steps, scenario="two-servers")


@pytest.mark.parametrize("install", ["yum -y install", "yum -y localinstall", "rpm -ivh"])
def test_missing_package_file_counts_as_downloaded(install: str) -> None:
    steps = f"""a?$ {install} repo.rpm
        a$ {install} /tmp/pacemaker-repo-1.1.21-1.1.el7.x86_64.rpm
        = was downloaded
        a$ yum -y install pacemaker-all && which crm_mon"""
    play(steps, os="el7")


@pytest.mark.parametrize(
    ("package", "setup", "unit", "data", "marker"),
    [
        ("postgresql-server", "postgresql-setup", "postgresql", "data", "recovery.conf"),
        ("postgresql96-server", "/usr/pgsql-9.6/bin/postgresql96-setup", "postgresql-9.6", "9.6/data", "recovery.conf"),
        ("postgresql12-server", "/usr/pgsql-12/bin/postgresql-12-setup", "postgresql-12", "12/data", "standby.signal"),
    ],
)
def test_postgres_standby_marker_depends_on_version(
    package: str, setup: str, unit: str, data: str, marker: str
) -> None:
    data = f"/var/lib/pgsql/{data}"
    steps = f"""all$ yum install -y {package}
        a$ {setup} initdb && systemctl start {unit}
        b$ sudo -u postgres pg_basebackup -h 192.168.0.201 -D {data} -R
        b$ systemctl start {unit} && ls {data}/{marker}
        a$ psql -At -c 'select application_name, client_addr from pg_stat_replication'
        = walreceiver|192.168.0.202
        b$ $(find /usr -name pg_ctl) promote -D {data} && psql -At -c 'select pg_is_in_recovery()' | grep -x f
        b?$ ls {data}/{marker}"""
    play(steps, os="el7")


@pytest.mark.parametrize("line", ["su - postgres", "su -l postgres", "sudo su - postgres", "sudo -iu postgres"])
def test_login_shell_changes_directory_until_exit(line: str) -> None:
    play(f"""a$ dnf install -y postgresql-server; cd /tmp; {line}
        a$ (exit); echo $PWD ~
        = /var/lib/pgsql /var/lib/pgsql
        a$ exit; echo $PWD ~
        = /tmp /root""")


@pytest.mark.slow
def test_paf_fails_over_with_recovery_template() -> None:
    data = "/var/lib/pgsql/9.6/data"
    steps = f"""all$ yum install -y postgresql96-server resource-agents-paf
        a$ /usr/pgsql-9.6/bin/postgresql96-setup initdb && systemctl start postgresql-9.6
        b$ sudo -u postgres pg_basebackup -h 192.168.0.201 -D {data}
        a$ systemctl stop postgresql-9.6
        all$ echo "primary_conninfo = 'host=192.168.0.201 application_name=$(hostname)'" > {data}/recovery.conf.pcmk
        all$ echo standby_mode = on >> {data}/recovery.conf.pcmk
        a$ pcs property set stonith-enabled=false
        a$ pcs resource create db pgsqlms bindir=/usr/pgsql-9.6/bin pgdata={data} op monitor interval=15s \\
        > role=Master monitor interval=16s role=Slave --master notify=true
        wait
        a$ ls {data}/recovery.done
        b$ ls {data}/recovery.conf
        a$ sleep 20; pcs cluster standby a
        wait
        b$ psql -At -c 'select pg_is_in_recovery()' | grep -x f"""
    play(steps, os="el7", scenario="two-servers")


@pytest.mark.slow
def test_pcs_0_9_authenticates_in_both_directions() -> None:
    steps = f"""{PCSD}
        a$ pcs cluster auth a b --local
        b?$ pcs cluster setup --name c a b
        a$ pcs cluster auth a b --force
        ! Already
        b$ pcs cluster auth a b
        = a: Already authorized
        b$ pcs cluster setup --name c a b"""
    play(steps, os="el7")
