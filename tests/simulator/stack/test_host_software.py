"""Tests that resources and tools depend on what is installed and configured on a node, as they do on real nodes."""

from functools import cache

import pytest

from hasim import Session
from hasim.data import load_toml

DEVICE = "ip=192.168.0.250 username=apc password=apc pcmk_host_map='node1:1;node2:2'"
AGENT = "OCF_ROOT=/usr/lib/ocf OCF_RESOURCE_INSTANCE=httpd /usr/lib/ocf/resource.d/heartbeat/apache"


@cache
def build_enterprise_cluster() -> Session:
    """Return a new cluster on Enterprise Linux 9 without fence agents."""
    session = Session("bare", os="el9")
    for node in session.nodes:
        session.run(node, "dnf install -y pcs pacemaker httpd; echo hacluster:x | chpasswd; systemctl start pcsd")
    session.run("node1", "pcs host auth node1 node2 -u hacluster -p x; pcs cluster setup c node1 node2 --start")
    session.settle()
    assert session.run("node1", "pcs property set stonith-enabled=false").exit == 0
    return session


@pytest.mark.parametrize(
    ("package", "agent", "is_installed"),
    [
        ("httpd", "fence_apc", False),
        ("httpd", "external/ipmi", False),
        ("fence-agents-virsh", "fence_apc", False),
        ("fence-agents-all", "fence_virsh", False),
        ("fence-agents-all", "fence_apc", True),
        ("fence-agents-virsh", "fence_virsh", True),
        ("fence-agents-ipmilan", "fence_ilo4", True),
    ],
)
def test_fence_agent_needs_its_package(package: str, agent: str, is_installed: bool) -> None:
    session = build_enterprise_cluster().fork()
    session.run("node1", f"dnf install -y {package}")
    assert (agent in session.run("node1", "pcs stonith list").stdout.split()) == is_installed
    assert ("is not installed" in session.run("node1", f"pcs stonith create d {agent}").stderr) != is_installed


def test_refusal_names_the_package_of_the_fence_agent() -> None:
    result = build_enterprise_cluster().fork().run("node1", f"pcs stonith create pdu fence_apc {DEVICE}")
    assert "fence-agents-apc on every node" in result.stderr


@pytest.mark.slow
def test_only_a_node_with_the_agent_can_start_a_device_and_fence() -> None:
    session = build_enterprise_cluster().fork()
    session.run("node2", "dnf install -y fence-agents-apc")
    session.run("node2", f"pcs stonith create pdu fence_apc {DEVICE}; pcs constraint location pdu prefers node1=100")
    session.settle()
    failure = "pdu start on node1 could not be executed (Not installed: /usr/sbin/fence_apc: No such file or directory)"
    assert failure in session.run("node1", "crm_mon -1").stdout
    session.fault("power-off", node="node2")
    assert session.run("node1", "stonith_admin --reboot node2").exit != 0
    session.run("node1", "dnf install -y fence-agents-apc")
    assert session.run("node1", "stonith_admin --reboot node2").exit == 0


def test_running_cluster_has_the_fence_agents_as_commands() -> None:
    result = Session("tutorial").run("node1", "fence_apc -a 192.168.0.250 -l apc -p apc -o list")
    assert result.stdout == "1,node1\n2,node2\n"


@pytest.mark.parametrize("has_directive", [False, True])
def test_apache_agent_sees_the_server_of_systemd_only_through_a_configured_pid_file(has_directive: bool) -> None:
    session = build_enterprise_cluster().fork()
    if has_directive:
        session.run("node1", "echo PidFile /run/httpd/httpd.pid >> /etc/httpd/conf/httpd.conf")
    session.run("node1", "systemctl start httpd")
    assert session.run("node1", f"{AGENT} monitor").exit == (0 if has_directive else 7)


def test_apache_agent_names_its_own_pid_file_after_the_resource() -> None:
    session = build_enterprise_cluster().fork()
    session.run("node1", "pcs resource create pages ocf:heartbeat:apache")
    session.settle()
    (node,) = session.running()["pages"]
    assert session.run(node, "kill -0 $(cat /var/run/httpd-pages.pid)").exit == 0


@pytest.mark.slow
@pytest.mark.parametrize(
    ("site", "status"),
    [
        ("http://127.0.0.1", 0),
        ("HTTP://127.0.0.1", 0),
        ("127.0.0.1", 0),
        ("http://a:b@127.0.0.1", 0),
        ("http://node1", 0),
        ("http://node2", 1),
        ("https://127.0.0.1", 1),
        ("https://127.0.0.1:80", 1),
        ("htp://127.0.0.1", 1),
        ("http://nosuch", 1),
        ("http://127.0.0.1:x", 1),
    ],
)
def test_apache_agent_reads_the_whole_status_url(site: str, status: int) -> None:
    command = f"OCF_RESKEY_statusurl={site}/server-status {AGENT} monitor"
    assert Session("tutorial").run("node1", command).exit == status


def test_ignored_parameter_is_reported() -> None:
    result = Session("tutorial").run("node1", "pcs resource update httpd use_ipv6=true")
    assert "does not simulate the effect of use_ipv6 on httpd" in result.stderr


@pytest.mark.slow
def test_ignored_parameters_exist() -> None:
    for agent, names in load_toml("ignored_parameters").items():
        assert set(names) <= set(load_toml("agents")[agent]["parameters"]), agent


def test_unsimulated_directive_is_reported_with_the_page() -> None:
    session = Session("tutorial")
    assert session.run("node1", "curl -s http://localhost/").stderr == ""
    session.run("node2", "echo 'Redirect / http://example.com/' > /etc/httpd/conf.d/moved.conf; systemctl start httpd")
    assert "Redirect in Apache's configuration is not simulated" in session.run("node2", "curl -s localhost").stderr


@pytest.mark.slow
def test_start_of_a_missing_unit_is_not_executed() -> None:
    session = Session("tutorial")
    session.run("node1", "pcs resource create unit systemd:nosuch")
    session.settle()
    failure = "could not be executed (Not installed: systemd unit nosuch not found)"
    assert failure in session.run("node1", "crm_mon -1").stdout


@pytest.mark.slow
@pytest.mark.parametrize(
    "command",
    [
        "crm configure property default-resource-stickiness=100",
        "pcs property set is-managed-default=false --force",
        "crm_attribute --name stonith_enabled --update false",
        "pcs resource meta httpd isolation-wrapper=docker",
    ],
)
@pytest.mark.parametrize("dialect", ["1.1", "2.1"])
def test_pacemaker_2_rejects_removed_options(command: str, dialect: str) -> None:
    session = Session("tutorial", dialect=dialect)
    before = session.run("node1", "cibadmin --query --scope configuration").stdout
    session.run("node1", command)
    assert (session.run("node1", "cibadmin --query --scope configuration").stdout == before) == (dialect == "2.1")


@pytest.mark.slow
@pytest.mark.parametrize(
    "text",
    [
        "primitive d Dummy\nproperty stonith-enabled=false expected-quorum-votes=2",
        "pcs resource create d ocf:heartbeat:Dummy\npcs property set stonith-enabled=false expected-quorum-votes=2",
    ],
)
def test_imported_configuration_with_a_removed_option_stays_editable(text: str) -> None:
    session = Session.from_config(text, dialect="2.1")
    assert "expected-quorum-votes" in session.run(session.nodes[0], "cibadmin --query").stdout
    assert session.run(session.nodes[0], "crm_attribute --name batch-limit --update 3").exit == 0


@pytest.mark.slow
@pytest.mark.parametrize(
    "cause", ["node maintenance node1", "resource unmanage httpd", "property set maintenance-mode=true"]
)
def test_pcs_refuses_to_move_an_unmanaged_resource(cause: str) -> None:
    session = Session("tutorial")
    session.run("node1", f"pcs {cause}")
    session.settle()
    assert session.run("node1", "pcs resource move web node2").stderr == "Error: 'web' is unmanaged\n"


@pytest.mark.parametrize("program", ["pgrep", "pkill"])
def test_only_one_process_pattern_is_accepted(program: str) -> None:
    result = Session("tutorial").run("node1", f"{program} httpd sshd")
    assert (result.exit, result.stderr.splitlines()[0]) == (2, f"{program}: only one pattern can be provided")
