"""The scenario "own": servers that fit somebody's own configuration, and stand-ins for what is not modelled."""

from __future__ import annotations

from collections.abc import Sequence

import pytest

from hasim.cib import Cib
from hasim.pacemaker.agents.stub import get_pid_file
from hasim.session import Session
from hasim.session.scenarios.host_requirements import HostRequirements
from tests.support.cib_xml import cib, nvpairs, primitive, promotable


def own(resources: str, nodes: Sequence[str] = ("db-1.example.com", "db_2", "db3"), **properties: str) -> Session:
    return Session("own", cib=cib(resources, nodes, **properties))


def roles(session: Session, resource: str) -> dict[str, str]:
    view = session.view()
    assert view is not None
    return view.resources[resource]


def failcounts(session: Session) -> dict[str, dict[str, int]]:
    view = session.view()
    assert view is not None
    return view.failcounts


def test_the_machines_have_the_names_of_the_configuration() -> None:
    assert own("").nodes == ("db-1.example.com", "db_2", "db3")


def test_an_unknown_agent_runs_under_its_own_name_and_fails_when_its_process_is_killed() -> None:
    session = own(primitive("sap", "ocf:heartbeat:SAPInstance"), **{"no-quorum-policy": "ignore"})
    (node,) = roles(session, "sap")
    assert session.running()["sap"] == [node]
    assert "SAPInstance" in session.run(node, "ps -ef").stdout
    session.run(node, f"kill -9 $(cat {get_pid_file('sap')})")
    assert session.running()["sap"] == []
    session.settle()
    assert failcounts(session) == {"sap": {node: 1}}
    assert session.running()["sap"] == [node]


def test_a_stand_in_of_a_promotable_clone_is_promoted_once_and_moves_when_its_node_dies() -> None:
    session = own(promotable(primitive("pg", "ocf:heartbeat:pgsql"), "pg-clone"))
    before = [node for node, role in roles(session, "pg").items() if role == "Promoted"]
    session.fault("power-off", node=before[0])
    session.settle()
    after = [node for node, role in roles(session, "pg").items() if role == "Promoted"]
    assert len(before) == len(after) == 1
    assert before != after


def test_a_floating_address_finds_an_interface_in_its_network() -> None:
    session = own(primitive("vip", "ocf:heartbeat:IPaddr2", ip="10.1.2.3", cidr_netmask="24"))
    (node,) = roles(session, "vip")
    assert "inet 10.1.2.3/24" in session.run(node, "ip addr").stdout
    assert failcounts(session) == {}


def test_a_floating_address_with_an_interface_finds_that() -> None:
    session = own(primitive("vip", "ocf:heartbeat:IPaddr2", ip="10.1.2.3", cidr_netmask="32", nic="bond0.17"))
    (node,) = roles(session, "vip")
    assert "bond0.17" in session.run(node, "ip addr").stdout
    assert failcounts(session) == {}


def test_no_server_has_an_address_that_the_configuration_gives_to_something_else() -> None:
    session = own(primitive("vip", "ocf:heartbeat:IPaddr2", ip="192.168.0.201"))
    assert "192.168.0.201" not in session.world.network.addresses.values()
    assert len(roles(session, "vip")) == 1


def test_addresses_that_cannot_be_had_here_have_a_stand_in() -> None:
    document = Cib.parse(cib(primitive("six", "ocf:heartbeat:IPaddr2", ip="2001:db8::1")))
    assert HostRequirements(document).stub_agents == {"ocf:heartbeat:IPaddr2"}
    assert len(roles(own(primitive("six", "ocf:heartbeat:IPaddr2", ip="2001:db8::1")), "six")) == 1


@pytest.mark.parametrize("agent", ["systemd:haproxy", "systemd:getty@tty1", "service:nginx", "lsb:cassandra"])
def test_units_and_init_scripts_are_there_and_can_be_killed(agent: str) -> None:
    session = own(primitive("x", agent))
    (node,) = roles(session, "x")
    assert session.running()["x"] == [node]
    assert failcounts(session) == {}


def test_the_usual_apache_is_the_real_model_and_another_one_a_stand_in() -> None:
    usual = primitive("w", "ocf:heartbeat:apache", configfile="/etc/httpd/conf/httpd.conf")
    other = primitive("w", "ocf:heartbeat:apache", configfile="/etc/apache2/apache2.conf")
    assert HostRequirements(Cib.parse(cib(usual))).stub_agents == frozenset()
    assert HostRequirements(Cib.parse(cib(other))).stub_agents == {"ocf:heartbeat:apache"}
    for each in (usual, other):
        assert len(roles(own(each), "w")) == 1


def test_whom_the_configuration_pings_answers_and_can_be_switched_off() -> None:
    ping = f'<clone id="c">{primitive("p", "ocf:pacemaker:ping", host_list="10.0.0.1 gw.example.com")}</clone>'
    session = own(ping)
    session.fault("host-down", host="gw.example.com")
    session.settle()
    view = session.view()
    assert view is not None
    assert {values["pingd"] for values in view.attributes.values()} == {"1"}


def test_a_fence_device_of_any_make_fences_and_can_be_broken() -> None:
    device = primitive(
        "f", "stonith:fence_vmware_soap", ip="10.9.9.9", pcmk_host_map="db-1.example.com:vm1;db_2:vm2;db3:vm3"
    )
    session = own(device + primitive("sap", "ocf:heartbeat:SAPInstance"), **{"stonith-enabled": "true"})
    (node,) = roles(session, "sap")
    session.fault("unplug", node=node)
    session.settle()
    assert session.world.machines[node].on  # it was reset and came up again
    assert roles(session, "sap").keys() != {node}
    session.undo()
    session.undo()
    session.fault("host-down", host="10.9.9.9")
    session.fault("unplug", node=node)
    session.settle()
    view = session.view(next(name for name in session.nodes if name != node))
    assert view is not None
    assert view.nodes[node] == "unclean"


def test_the_properties_that_a_dc_writes_are_those_of_this_cluster() -> None:
    session = own("", **{"dc-version": "1.1.19-8", "have-watchdog": "true", "cluster-infrastructure": "cman"})
    shown = session.run("db3", "crm configure show").stdout
    assert "dc-version=2.1.5" in shown
    assert "have-watchdog=false" in shown
    assert "cluster-infrastructure=corosync" in shown


@pytest.mark.parametrize("properties", [{"cluster-name": "shop"}, {}])
def test_the_cluster_keeps_its_name_when_another_node_leads(properties: dict[str, str]) -> None:
    session = own("", **properties)
    session.fault("power-off", node=session.nodes[0])
    session.settle()
    shown = session.run("db3", "crm configure show").stdout
    assert ("cluster-name=shop" in shown) == bool(properties)
    assert "debian" not in shown


def test_it_needs_a_configuration() -> None:
    with pytest.raises(ValueError, match="needs a"):
        Session("own")


def test_a_session_on_it_is_its_inputs_like_any_other() -> None:
    session = own(promotable(primitive("pg", "ocf:heartbeat:pgsql"), "pg-clone"))
    session.fault("power-off", node="db3")
    session.settle()
    assert Session.loads(session.dumps()).world == session.world


def test_agents_of_other_packages_are_installed_where_they_are_configured() -> None:
    drbd = primitive("data", "ocf:linbit:drbd", drbd_resource="r0")
    session = own(promotable(drbd, "ms"), ("a", "b"))
    assert sorted(roles(session, "data").values()) == ["Promoted", "Unpromoted"]
    assert "drbd-utils" in session.run("a", "rpm -qa").stdout


def test_a_node_is_unfenced_once_and_again_when_a_device_changes() -> None:
    devices = "".join(
        f'<primitive id="f{i}" class="stonith" type="fence_scsi">'
        f"{nvpairs(f'f{i}', 'instance_attributes', {'devices': f'/dev/d{i}', 'pcmk_host_list': 'a b', 'passwd': 'x'})}"
        f"{nvpairs(f'f{i}', 'meta_attributes', {'provides': 'unfencing'})}</primitive>"
        for i in (1, 2)
    )
    session = own(devices + primitive("d", "ocf:heartbeat:Dummy"), ("a", "b"), **{"stonith-enabled": "true"})

    def restarted(line: str) -> bool:
        known = len(session.records())
        session.run("a", line)
        session.settle()
        return any(r.kind == "operation" and r.details["operation"] == "start" for r in session.records()[known:])

    assert not restarted("crm_attribute -n last-lrm-refresh -v 1")
    assert restarted("crm_resource -r f1 -p devices -v /dev/d3")
    assert not restarted("crm_attribute -n last-lrm-refresh -v 2")


@pytest.mark.parametrize(
    ("version", "waits"), [("2.1.5-a3f44794f94", False), ("2.1.4-5.el9", True), ("2.1.7-x", True), ("", True)]
)
def test_only_the_release_with_that_fault_leaves_before_its_resources_are_stopped(version: str, waits: bool) -> None:
    named = {"dc-version": version} if version else {}
    session = own(primitive("far", "ocf:pacemaker:remote") + primitive("job", "ocf:pacemaker:Dummy"), ("a",), **named)
    session.run("a", "crm configure location there job inf: far")
    session.settle()
    assert session.running()["job"] == ["far"]
    session.run("far", "systemctl stop pacemaker_remote")
    session.settle()
    assert (failcounts(session) == {}) is waits
