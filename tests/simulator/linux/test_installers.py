"""Tests for the package managers and base images of the OS profiles."""

import pytest

from hasim import Session
from hasim.replay.terminal import PromptMode, Terminal
from hasim.simulator.linux.os_profile import DEFAULT_PROFILE, PROFILES, OsProfile
from hasim.simulator.linux.packages.catalog import get_catalog
from tests.support.commands import run_for_stdout

INSTALL = {"el7": "yum install", "el9": "dnf install", "sles15": "zypper in", "ubuntu": "apt install"}


@pytest.mark.parametrize("os", [DEFAULT_PROFILE, *PROFILES.values()], ids=lambda os: os.name)
def test_every_dependency_is_in_the_catalog(os: OsProfile) -> None:
    catalog = get_catalog(os.dialect, os)
    names = [package.name for package in catalog]
    assert {name for package in catalog for name in package.requires} <= set(names)
    assert not os.is_stock or len(names) == len(set(names))


@pytest.mark.parametrize(
    ("os", "managers", "release"),
    [
        ("el7", "rpm yum", "centos 7"),
        ("el9", "dnf rpm yum", "almalinux 9.2"),
        ("sles15", "rpm zypper", "sles 15"),
        ("debian12", "apt dpkg", "debian 12"),
        ("ubuntu", "apt dpkg", "ubuntu 24.04"),
    ],
)
def test_profile_has_only_native_package_managers(os: str, managers: str, release: str) -> None:
    session = Session("bare", os=os)
    found = session.run("node1", "which apt dnf dpkg rpm yum zypper httpd apache2 crm_mon").stdout
    assert found.replace("/usr/bin/", "").split() == managers.split()
    assert run_for_stdout(session, ". /etc/os-release; echo $ID $VERSION_ID; ls /root") == f"{release}\n"


def test_debian_starts_a_one_node_cluster_that_crmsh_cannot_replace() -> None:
    session = Session("bare", os="debian12")
    assert not run_for_stdout(session, "which firewall-cmd ufw netplan; true")
    run_for_stdout(session, "apt-get install -y pacemaker")
    assert (
        run_for_stdout(session, "which crm fence_apc; systemctl is-active corosync") == "/usr/sbin/fence_apc\nactive\n"
    )
    assert "4.4.1-1+deb12u1" in run_for_stdout(session, "apt-get install -y crmsh")
    for line in ("crm cluster init -y", "crm cluster join -y -c node2"):
        assert "not simulated" in session.run("node1", line).stderr


def test_training_servers_claim_no_real_distribution() -> None:
    output = run_for_stdout(Session("two-servers"), "cat /etc/*-release; dnf install -y nginx")
    assert "Training Server" in output
    assert "Dependencies resolved." in output
    assert not any(word in output for word in ("CentOS", "fastestmirror"))


def test_enterprise_linux_starts_with_firewalld_and_selinux() -> None:
    line = "systemctl is-active firewalld; getenforce"
    assert run_for_stdout(Session("bare", os="el9"), line) == "active\nEnforcing\n"
    assert run_for_stdout(Session("two-servers", os="el9"), line) == "inactive\nEnforcing\n"


@pytest.mark.parametrize(
    ("os", "line", "programs"),
    [
        ("el7", "yum -q install pcs drbd84-utils kmod-drbd84 --enablerepo=elrepo -y", "pcs drbdadm"),
        ("el9", "dnf --nobest --enablerepo highavailability install pacemaker 'fence-agents-*' crmsh", "crm_mon crm"),
        ("el10", "dnf group install 'High Availability'", "pcs corosync"),
        ("el10", "dnf install @resilient-storage", "mkfs.gfs2"),
        ("sles15", "zypper --non-interactive in -t pattern ha_sles", "crm sbd ha-cluster-init drbdadm"),
        ("ubuntu", "DEBIAN_FRONTEND=noninteractive apt-get -qq install crmsh dlm-controld", "crm corosync dlm_tool"),
    ],
)
def test_installation_in_cell_provides_programs(os: str, line: str, programs: str) -> None:
    session = Session("bare", os=os)
    assert session.run("node1", f"which {programs}").stdout == ""
    result = session.run("node1", line)
    assert (result.exit, result.stderr) == (0, "")
    run_for_stdout(session, f"which {programs}")


@pytest.mark.parametrize(
    ("os", "prompt", "is_default_yes"),
    [
        ("el9", "Is this ok [y/N]: ", False),
        ("sles15", "Continue? [y/n/v/...? shows all options] (y): ", True),
        ("ubuntu", "Do you want to continue? [Y/n] ", True),
    ],
)
@pytest.mark.parametrize("answer", ["", "n"])
def test_installation_prompts_in_terminal(os: str, prompt: str, is_default_yes: bool, answer: str) -> None:
    session = Session("bare", os=os)
    terminal = Terminal(session, "node1")
    terminal.submit(f"{INSTALL[os]} corosync")
    assert terminal.mode == PromptMode(prompt)
    terminal.submit(answer)
    assert ("corosync" in session.world.machines["node1"].packages) == (is_default_yes and not answer)


@pytest.mark.parametrize(
    ("os", "name", "status", "message"),
    [
        ("el9", "pacemakr", 1, "Unable to find a match: pacemakr"),
        ("el9", "apache2", 1, "Unable to find a match: apache2"),
        ("sles15", "corosnyc", 104, "No provider of 'corosnyc' found."),
        ("ubuntu", "httpd", 100, "Unable to locate package httpd"),
    ],
)
def test_unknown_package_aborts_transaction(os: str, name: str, status: int, message: str) -> None:
    session = Session("bare", os=os)
    result = session.run("node1", f"{INSTALL[os]} sbd {name}")
    assert (result.exit, message in result.stderr) == (status, True)
    assert "sbd" not in session.world.machines["node1"].packages


@pytest.mark.parametrize("os", INSTALL)
def test_uncataloged_packages_are_skipped_with_notice(os: str) -> None:
    session = Session("bare", os=os)
    result = session.run("node1", f"{INSTALL[os]} pcp sbd mysql-router")
    notice = "hasim: skipping what is not in this simulation's package catalog: pcp mysql-router\n"
    assert (result.exit, result.stderr) == (0, notice)
    assert "sbd" in session.world.machines["node1"].packages


@pytest.mark.parametrize(
    ("os", "line"),
    [
        ("el7", "yum-config-manager --add-repo https://repo.example/ha.repo"),
        ("el7", "rpm -Uvh http://repo.example/elrepo-release-7.0-2.el7.elrepo.noarch.rpm && rpm -q elrepo-release"),
        ("el7", "yum install -y epel-release && sed -i s/enabled=1/enabled=0/ /etc/yum.repos.d/epel.repo"),
        ("el7", "cd /etc/yum.repos.d && wget -q https://repo.example/ha.repo && yum repolist"),
        ("el9", "dnf config-manager --set-enabled highavailability"),
        ("el9", "dnf install https://repo.example/EL-$(rpm -E %rhel)/pgdg-redhat-repo-latest.noarch.rpm"),
        ("el9", "rpm --import https://repo.example/KEY"),
        ("el10", "subscription-manager repos --enable=highavailability-rpms"),
        ("sles15", "SUSEConnect -p sle-ha/15.5/x86_64 -r CODE"),
        ("sles15", "zypper --gpg-auto-import-keys ar -f https://repo.example/ ha"),
        ("ubuntu", "add-apt-repository -y ppa:example/drbd"),
    ],
)
def test_repository_commands_print_one_notice(os: str, line: str) -> None:
    result = Session("bare", os=os).run("node1", line)
    assert (result.exit, result.stderr.count("\n"), "has no effect" in result.stderr) == (0, 1, True)


@pytest.mark.parametrize(
    ("os", "query", "removal"),
    [
        ("el9", "dnf list installed sbd", "dnf remove sbd"),
        ("el9", "rpm -qa 'sb*' | grep sbd", "rpm -e sbd"),
        ("sles15", "zypper se -i sbd", "zypper rm sbd"),
        ("ubuntu", "dpkg -L sbd | grep /etc/default/sbd", "apt purge sbd"),
        ("ubuntu", "apt list --installed | grep ^sbd/", "apt remove sbd"),
    ],
)
def test_package_queries_reflect_installation_and_removal(os: str, query: str, removal: str) -> None:
    session = Session("bare", os=os)
    run_for_stdout(session, f"{INSTALL[os]} sbd && {query} && {removal}")
    assert session.run("node1", query).exit != 0


def test_rpm_eval_prints_major_release() -> None:
    assert run_for_stdout(Session("bare", os="el10"), "rpm -E %rhel; rpm --eval '%{rhel}'") == "10\n10\n"


def test_yum_repository_options_work_without_os_profile() -> None:
    session = Session("bare")
    assert session.run("node1", "yum -y --disablerepo='*' install sbd").exit == 1
    assert session.run("node1", "yum -y --exclude='sb*' list sbd available").exit == 1
    run_for_stdout(
        session, "yum -y --disablerepo='*' --enablerepo=base,extras install sbd drbd84-utils && which sbd drbdadm"
    )


def install_on_ubuntu() -> Session:
    """Return two Ubuntu servers with pcs installed. The installation starts a single-node cluster on each server."""
    session = Session("bare", os="ubuntu")
    for node in ("node1", "node2"):
        run_for_stdout(session, "apt install pcs; echo hacluster:secret | chpasswd", node)
    assert session.settle()
    return session


@pytest.mark.slow
def test_pcs_setup_requires_destroying_default_apt_cluster() -> None:
    session = install_on_ubuntu()
    assert "Online: [ node2 ]" in run_for_stdout(session, "crm_mon -1", "node2")
    assert "Started Corosync" in run_for_stdout(session, "cat /var/log/syslog")
    run_for_stdout(session, "pcs host auth node1 node2 -u hacluster -p secret")
    assert "use --force" in session.run("node1", "pcs cluster setup web node1 node2").stderr
    for node in ("node1", "node2"):
        run_for_stdout(session, "systemctl stop pacemaker corosync", node)
    assert "configuration files have been found" in session.run("node1", "pcs cluster setup web node1 node2").stderr
    for node in ("node1", "node2"):
        run_for_stdout(session, "pcs cluster destroy", node)
    run_for_stdout(session, "pcs cluster setup web node1 node2")


@pytest.mark.slow
@pytest.mark.parametrize("ids", [(1, 2), (2, 1), (11, 12)])
def test_default_cluster_adopts_node_ids_from_new_nodelist(ids: tuple[int, int]) -> None:
    session = install_on_ubuntu()
    entries = "".join(f"node {{\nring0_addr: node{n}\nnodeid: {id_}\n}}\n" for n, id_ in enumerate(ids, 1))
    conf = f"totem {{\nversion: 2\n}}\nquorum {{\nprovider: corosync_votequorum\n}}\nnodelist {{\n{entries}}}\n"
    for node in ("node2", "node1"):
        session.write(node, "/etc/corosync/corosync.conf", conf)
        run_for_stdout(session, "systemctl restart corosync pacemaker", node)
    assert session.settle()
    found = sorted((entry.get("uname"), int(entry.id)) for entry in session.cib().nodes.children)
    assert found == [("node1", ids[0]), ("node2", ids[1])]


@pytest.mark.slow
@pytest.mark.parametrize(("os", "process"), [("el7", "httpd"), ("sles15", "httpd"), ("ubuntu", "apache2")])
def test_apache_agent_works_on_each_distribution(os: str, process: str) -> None:
    session = Session("two-servers", os=os)
    run_for_stdout(
        session,
        "crm configure property stonith-enabled=false; crm configure primitive web apache op monitor interval=5",
    )
    assert session.settle()
    assert "node1" in run_for_stdout(session, f"pgrep {process} > /dev/null && curl -s localhost")
    session.kill("web")
    assert (session.view().failcounts, session.running()["web"]) == ({"web": {"node1": 1}}, ["node1"])


def test_a2ensite_and_a2dismod_change_configuration() -> None:
    session = Session("bare", os="ubuntu")
    assert "It works" in run_for_stdout(
        session, "apt install apache2 > /dev/null; curl -sf localhost/server-status localhost"
    )
    site = "<VirtualHost *:80>\nDocumentRoot /var/www/shop\n</VirtualHost>\n"
    session.write("node1", "/etc/apache2/sites-available/shop.conf", site)
    run_for_stdout(session, "mkdir /var/www/shop; echo shop > /var/www/shop/index.html")
    run_for_stdout(
        session, "a2dissite 000-default && a2ensite shop.conf && a2dismod status && systemctl restart apache2"
    )
    assert run_for_stdout(session, "curl -s localhost") == "shop\n"
    assert session.run("node1", "curl -sf localhost/server-status").exit == 22
    assert session.run("node1", "a2ensite typo").stderr == "ERROR: Site typo does not exist!\n"
