"""Tests for the "own" scenario: generated servers and stub agents."""

import warnings
from collections.abc import Sequence

import pytest

from hasim.core.cib import Cib
from hasim.replay.scenarios.host_requirements import HostRequirements
from hasim.session import Session
from hasim.simulator.stack.agents.stub import get_pid_file
from tests.support.cib_xml import cib, nvpairs, primitive, promotable


def import_session(
    resources: str, nodes: Sequence[str] = ("db-1.example.com", "db_2", "db3"), **properties: str
) -> Session:
    return Session("own", cib=cib(resources, nodes, **properties))


def get_roles(session: Session, resource: str) -> dict[str, str]:
    view = session.view()
    assert view is not None
    return view.resources[resource]


def get_failcounts(session: Session) -> dict[str, dict[str, int]]:
    view = session.view()
    assert view is not None
    return view.failcounts


@pytest.mark.slow
def test_machines_use_configured_names() -> None:
    assert import_session("").nodes == ("db-1.example.com", "db_2", "db3")


def test_stub_agent_fails_when_killed() -> None:
    session = import_session(primitive("sap", "ocf:heartbeat:SAPInstance"), **{"no-quorum-policy": "ignore"})
    (node,) = get_roles(session, "sap")
    assert session.running()["sap"] == [node]
    assert "SAPInstance" in session.run(node, "ps -ef").stdout
    session.run(node, f"kill -9 $(cat {get_pid_file('sap')})")
    assert session.running()["sap"] == []
    session.settle()
    assert get_failcounts(session) == {"sap": {node: 1}}
    assert session.running()["sap"] == [node]


def test_promotable_stub_fails_over() -> None:
    session = import_session(promotable(primitive("pg", "ocf:heartbeat:pgsql"), "pg-clone"))
    before = [node for node, role in get_roles(session, "pg").items() if role == "Promoted"]
    session.fault("power-off", node=before[0])
    session.settle()
    after = [node for node, role in get_roles(session, "pg").items() if role == "Promoted"]
    assert len(before) == len(after) == 1
    assert before != after


def test_interface_is_created_for_virtual_ip_network() -> None:
    session = import_session(primitive("vip", "ocf:heartbeat:IPaddr2", ip="10.1.2.3", cidr_netmask="24"))
    (node,) = get_roles(session, "vip")
    assert "inet 10.1.2.3/24" in session.run(node, "ip addr").stdout
    assert get_failcounts(session) == {}


def test_interface_is_created_from_nic_parameter() -> None:
    session = import_session(
        primitive("vip", "ocf:heartbeat:IPaddr2", ip="10.1.2.3", cidr_netmask="32", nic="bond0.17")
    )
    (node,) = get_roles(session, "vip")
    assert "bond0.17" in session.run(node, "ip addr").stdout
    assert get_failcounts(session) == {}


@pytest.mark.slow
def test_virtual_ip_is_not_assigned_to_any_machine() -> None:
    session = import_session(primitive("vip", "ocf:heartbeat:IPaddr2", ip="192.168.0.201"))
    assert "192.168.0.201" not in session.world.network.addresses.values()
    assert len(get_roles(session, "vip")) == 1


def test_ipv6_address_uses_stub() -> None:
    document = Cib.parse(cib(primitive("six", "ocf:heartbeat:IPaddr2", ip="2001:db8::1")))
    assert HostRequirements(document).stub_agents == {"ocf:heartbeat:IPaddr2"}
    assert len(get_roles(import_session(primitive("six", "ocf:heartbeat:IPaddr2", ip="2001:db8::1")), "six")) == 1


@pytest.mark.parametrize("agent", ["systemd:haproxy", "systemd:getty@tty1", "service:nginx", "lsb:cassandra"])
def test_units_and_init_scripts_are_installed(agent: str) -> None:
    session = import_session(primitive("x", agent))
    (node,) = get_roles(session, "x")
    assert session.running()["x"] == [node]
    assert get_failcounts(session) == {}


def test_apache_uses_stub_only_with_custom_config_file() -> None:
    usual = primitive("w", "ocf:heartbeat:apache", configfile="/etc/httpd/conf/httpd.conf")
    other = primitive("w", "ocf:heartbeat:apache", configfile="/etc/apache2/apache2.conf")
    assert HostRequirements(Cib.parse(cib(usual))).stub_agents == frozenset()
    assert HostRequirements(Cib.parse(cib(other))).stub_agents == {"ocf:heartbeat:apache"}
    for resource in (usual, other):
        assert len(get_roles(import_session(resource), "w")) == 1


def test_ping_targets_exist_and_can_fail() -> None:
    ping = f'<clone id="c">{primitive("p", "ocf:pacemaker:ping", host_list="10.0.0.1 gw.example.com")}</clone>'
    session = import_session(ping)
    session.fault("host-down", host="gw.example.com")
    session.settle()
    view = session.view()
    assert view is not None
    assert {values["pingd"] for values in view.attributes.values()} == {"1"}


@pytest.mark.slow
def test_stub_fence_device_fences_unless_unreachable() -> None:
    device = primitive(
        "f", "stonith:fence_vmware_soap", ip="10.9.9.9", pcmk_host_map="db-1.example.com:vm1;db_2:vm2;db3:vm3"
    )
    session = import_session(device + primitive("sap", "ocf:heartbeat:SAPInstance"), **{"stonith-enabled": "true"})
    (node,) = get_roles(session, "sap")
    session.fault("unplug", node=node)
    session.settle()
    assert session.world.machines[node].on  # The node was reset and has rebooted.
    assert get_roles(session, "sap").keys() != {node}
    session.undo()
    session.undo()
    session.fault("host-down", host="10.9.9.9")
    session.fault("unplug", node=node)
    session.settle()
    view = session.view(next(name for name in session.nodes if name != node))
    assert view is not None
    assert view.nodes[node] == "unclean"


def test_import_replaces_dc_managed_properties() -> None:
    session = import_session(
        "", **{"dc-version": "1.1.19-8", "have-watchdog": "true", "cluster-infrastructure": "cman"}
    )
    shown = session.run("db3", "crm configure show").stdout
    assert "dc-version=2.1.5" in shown
    assert "have-watchdog=false" in shown
    assert "cluster-infrastructure=corosync" in shown


@pytest.mark.slow
@pytest.mark.parametrize("properties", [{"cluster-name": "shop"}, {}])
def test_cluster_name_survives_dc_change(properties: dict[str, str]) -> None:
    session = import_session("", **properties)
    session.fault("power-off", node=session.nodes[0])
    session.settle()
    shown = session.run("db3", "crm configure show").stdout
    assert ("cluster-name=shop" in shown) == bool(properties)
    assert "debian" not in shown


def test_imported_scenario_requires_cib() -> None:
    with pytest.raises(ValueError, match="needs a"):
        Session("own")


@pytest.mark.slow
def test_session_round_trip() -> None:
    session = import_session(promotable(primitive("pg", "ocf:heartbeat:pgsql"), "pg-clone"))
    session.fault("power-off", node="db3")
    session.settle()
    assert Session.loads(session.dumps()).world == session.world


@pytest.mark.slow
def test_agent_packages_are_installed() -> None:
    drbd = primitive("data", "ocf:linbit:drbd", drbd_resource="r0", ignore_missing_notifications="true")
    session = import_session(promotable(drbd, "ms"), ("a", "b"))
    assert sorted(get_roles(session, "data").values()) == ["Promoted", "Unpromoted"]
    assert "drbd-utils" in session.run("a", "rpm -qa").stdout


@pytest.mark.slow
def test_unfencing_repeats_only_when_device_changes() -> None:
    devices = "".join(
        f'<primitive id="f{i}" class="stonith" type="fence_scsi">'
        f"{nvpairs(f'f{i}', 'instance_attributes', {'devices': f'/dev/d{i}', 'pcmk_host_list': 'a b', 'passwd': 'x'})}"
        f"{nvpairs(f'f{i}', 'meta_attributes', {'provides': 'unfencing'})}</primitive>"
        for i in (1, 2)
    )
    session = import_session(devices + primitive("d", "ocf:heartbeat:Dummy"), ("a", "b"), **{"stonith-enabled": "true"})

    def restarted(line: str) -> bool:
        known = len(session.records())
        session.run("a", line)
        session.settle()
        return any(
            record.kind == "operation" and record.details["operation"] == "start"
            for record in session.records()[known:]
        )

    assert not restarted("crm_attribute -n last-lrm-refresh -v 1")
    assert restarted("crm_resource -r f1 -p devices -v /dev/d3")
    assert not restarted("crm_attribute -n last-lrm-refresh -v 2")


@pytest.mark.parametrize(
    ("version", "waits"), [("2.1.5-a3f44794f94", False), ("2.1.4-5.el9", True), ("2.1.7-x", True), ("", True)]
)
def test_remote_shutdown_causes_failures_depending_on_release(version: str, waits: bool) -> None:
    named = {"dc-version": version} if version else {}
    session = import_session(
        primitive("far", "ocf:pacemaker:remote") + primitive("job", "ocf:pacemaker:Dummy"), ("a",), **named
    )
    session.run("a", "crm configure location there job inf: far")
    session.settle()
    assert session.running()["job"] == ["far"]
    session.run("far", "systemctl stop pacemaker_remote")
    session.settle()
    assert (get_failcounts(session) == {}) is waits


@pytest.mark.slow
@pytest.mark.filterwarnings("ignore::UserWarning")
@pytest.mark.parametrize(
    ("rest", "reason"),
    [
        ("params drbd_resource=r0", "should enable notify"),
        ("params drbd_resource=r0\nms disks disk", "should enable notify"),
        ("\nms disks disk meta notify=true", "No resource name specified"),
    ],
    ids=["primitive", "no-notify", "no-name"],
)
def test_misconfigured_drbd_does_not_start(rest: str, reason: str) -> None:
    session = Session.from_config(f"primitive disk ocf:linbit:drbd {rest}\nproperty stonith-enabled=false")
    assert session.running()["disk"] == []
    assert reason in session.why("disk").cause


@pytest.mark.slow
@pytest.mark.parametrize("line", ["primitive own ocf:heartbeat:acme", "property default-resource-stickiness=100"])
def test_crm_reports_no_error_about_what_the_import_has_arranged(line: str) -> None:
    with warnings.catch_warnings():
        warnings.simplefilter("ignore")
        session = Session.from_config(f"property stonith-enabled=false\nprimitive job Dummy\n{line}")
    assert "ERROR" not in str(session.run("node1", "crm configure primitive more ocf:pacemaker:Dummy"))
    assert "ERROR" in str(session.run("node1", "crm configure primitive typo ocf:pacemaker:Dumy"))


@pytest.mark.slow
def test_cloned_stub_is_down_while_the_address_is_on_a_node_without_it() -> None:
    session = Session.from_config(
        "property stonith-enabled=false\nprimitive addr IPaddr2 params ip=192.0.2.10 cidr_netmask=24\n"
        "primitive proxy nginx op monitor interval=60s\nclone proxies proxy\ncolocation with inf: addr proxies"
    )
    (host,) = session.running()["addr"]
    session.kill("proxy", next(node for node in session.nodes if node != host))
    assert session.downtime("proxies").empty
    session.kill("proxy", host)
    assert session.downtime("proxies")["seconds"].sum() > 1


def test_import_with_a_newer_schema_than_its_version_accepts_changes() -> None:
    job = primitive("job", "ocf:pacemaker:Stateful").replace('name="monitor"', 'name="monitor" role="Promoted"')
    session = Session.from_config(cib(promotable(job, "jobs"), **{"dc-version": "1.1.19"}))
    node = session.nodes[0]
    session.standby(node)
    assert node not in get_roles(session, "job")
